//! The dashboard in a page: its state, and the dispatch of requests.

use std::collections::BTreeSet;

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::cells::Hit;
use prova_dashboard::default_key_bindings::{Command, find_binding_by_name};
use prova_dashboard::key_press::{KeyPress, parse_key};
use prova_dashboard::theme::{THEMES, Theme};
use prova_dashboard::{hosting, plain_text_renderer};
use prova_run::kernel::Span;
use prova_run::scenario::limits::{FRAME_COLUMNS, FRAME_ROWS};
use prova_texts::Lang;
use serde_json::{Value, json};

use crate::frame;
use crate::grader::Grader;
use crate::link_limits::STEPS_MAX;
use crate::protocol::{Input, Output, Request, Start};
use crate::store::Store;

/// The most real time that one tick makes up for.
const TICK_MILLIS_MAX: u64 = 250;

#[derive(Debug)]
pub(crate) struct Host {
    pub(crate) app: App,
    pub(crate) store: Store,
    pub(crate) grader: Grader,
    pub(crate) outputs: Vec<Output>,
    /// The digest that a link names for the moment that is being played to.
    pub(crate) expected_digest: Option<String>,
    /// The steps that a link may play.
    pub(crate) link_steps: u64,
    /// What is left of them while a link opens.
    pub(crate) link_steps_left: Option<u64>,
    /// [`App::done`] when the session was last stored, and the name of its file.
    pub(crate) session: Option<([usize; 3], String)>,
    /// [`App::done`] of a session that is too large to be stored, until it is downloaded.
    pub(crate) unstored: Option<[usize; 3]>,
    /// The run of which the reader was told that.
    pub(crate) warned_run: Option<usize>,
    /// Stored files of a later version, of which the reader was told.
    pub(crate) refused: BTreeSet<&'static str>,
    hits: Vec<Hit>,
    is_dirty: bool,
}

fn theme(is_dark: bool) -> &'static Theme {
    Theme::named(if is_dark { "dark" } else { "light" }).unwrap_or(&THEMES[0])
}

impl Host {
    pub(crate) fn start(start: Start) -> Host {
        let look = DisplayOptions {
            lang: Lang::from_code(&start.lang).unwrap_or_default(),
            theme: theme(start.dark),
            still: start.still,
            ..DisplayOptions::default()
        };
        let mut host = Host {
            app: App::new(look, prova_course::LearnerProgress::default()),
            store: Store::new(start.files),
            grader: Grader::default(),
            outputs: Vec::new(),
            expected_digest: None,
            link_steps: start.link_steps.unwrap_or(STEPS_MAX).min(STEPS_MAX),
            link_steps_left: None,
            session: None,
            unstored: None,
            warned_run: None,
            refused: BTreeSet::new(),
            hits: Vec::new(),
            is_dirty: true,
        };
        host.app.set_in_browser();
        host.resize(start.size.unwrap_or(look.size));
        host.merge_progress();
        host.merge_lessons(false);
        host.open_link(&start.fragment, false);
        host
    }

    pub(crate) fn lang(&self) -> Lang {
        self.app.look().lang
    }

    /// Shows a message above the screen, until the reader closes it.
    pub(crate) fn message(&mut self, text: String, bad: bool) {
        self.outputs.push(Output::Message { text, bad, anyway: None });
    }

    pub(crate) fn warn(&mut self, text: String) {
        self.message(text, true);
    }

    /// The page shows the key bar as buttons, so that row lies below its edge.
    fn resize(&mut self, (columns, rows): (u16, u16)) {
        self.app.resize(columns.clamp(1, FRAME_COLUMNS), rows.clamp(1, FRAME_ROWS) + 1);
    }

    pub(crate) fn handle(&mut self, request: Request) {
        let was_dirty = std::mem::replace(&mut self.is_dirty, true);
        let is_query = matches!(request, Request::Check { .. } | Request::Address);
        self.is_dirty = was_dirty || !is_query;
        match request {
            Request::Tick { millis, idle } => self.is_dirty = self.tick(millis, idle) || was_dirty,
            Request::Size(columns, rows) => self.resize((columns, rows)),
            Request::Dark(is_dark) => self.app.display_options_mut().theme = theme(is_dark),
            Request::Link { fragment, anyway } => self.open_link(&fragment, anyway),
            Request::Address => self.address(),
            Request::Share => self.share(),
            Request::Download => self.download(),
            Request::Add { files, purpose } => self.add(files, purpose),
            Request::Import(files) => self.import_uploads(files),
            Request::Check { name, text } => self.check(&name, &text),
            Request::Save { name, text } => self.write(&name, &text),
            Request::Edited(text) => self.edited(text),
            Request::Stored { name, text, conflict } => {
                self.stored_elsewhere(&name, text, conflict);
            }
            Request::Input(input) => self.input(input),
        }
    }

    fn input(&mut self, input: Input) {
        // The reader's own move leads elsewhere than a link.
        self.expected_digest = None;
        match input {
            Input::Key(name) => {
                parse_key(&name).into_iter().for_each(|press| self.app.press(press))
            }
            Input::Type(text) => {
                for letter in text.chars().filter(|letter| !letter.is_control()) {
                    self.app.press(KeyPress::letter(letter));
                }
            }
            Input::Paste(text) => self.app.paste(&text),
            Input::Button(name) => self.button(&name),
            Input::Click { column, row } => {
                hosting::click(&mut self.app, &self.hits, (column, row), false);
            }
            Input::Choose(number) => {
                if let Some((focus, stop)) =
                    plain_text_renderer::sentence_target(&self.app.screen(), number)
                {
                    self.app.stand(focus, &stop);
                    self.app.point(focus, &stop);
                }
            }
            Input::Scroll(lines) => {
                let command = if lines < 0 { Command::Up } else { Command::Down };
                (0..lines.unsigned_abs().min(FRAME_ROWS)).for_each(|_| self.app.command(command));
            }
            Input::Scrub(share) => self.app.scrub(share),
            Input::Stop => self.app.stop_seeking(),
        }
    }

    fn button(&mut self, name: &str) {
        match find_binding_by_name(name).map(|row| row.command) {
            Some(Command::Lessons) => self.app.go_home(),
            Some(command) => self.app.press_button(command),
            None => self.warn(format!("no command is called {name}")),
        }
    }

    /// True if the screen has changed.
    fn tick(&mut self, millis: u64, is_idle: bool) -> bool {
        let passed = Span::millis(millis.min(TICK_MILLIS_MAX));
        let has_moved = self.app.is_busy() && self.app.tick(passed);
        self.count_link_steps(self.app.steps_per_tick());
        let is_idle = is_idle && !self.app.is_busy();
        self.grader.step(&mut self.app, &self.store, is_idle) || has_moved
    }

    /// Carries out the dashboard's effects. The response has a frame if it is wanted and new.
    pub(crate) fn respond(&mut self, draws: bool) -> Value {
        self.is_dirty |= self.carry_out() | self.compare_digests();
        self.link_steps_left.take_if(|_| !self.app.is_chasing());
        let app = &mut self.app;
        let is_settled = !app.is_busy() && !self.grader.is_awaited();
        let frame = (self.is_dirty && (draws || is_settled)).then(|| {
            self.is_dirty = false;
            frame::of(app, &mut self.hits)
        });
        let explores = app.is_busy() && !app.is_playing();
        json!({
            "frame": frame,
            "writes": self.store.take_writes(),
            "outputs": std::mem::take(&mut self.outputs),
            "busy": app.is_busy() || self.is_dirty,
            "urgent": explores || app.is_chasing() || app.is_behind() || self.grader.is_awaited(),
            "seeking": app.is_chasing(),
            "unstored": self.unstored.is_some() && self.unstored == app.done(),
            "grading": self.grader.progress(),
        })
    }
}
