//! Holds the browser dashboard's state and dispatches requests.

use std::collections::BTreeSet;

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::cells::ClickableRegion;
use prova_dashboard::default_key_bindings::{Command, find_binding_by_name};
use prova_dashboard::key_press::{KeyPress, parse_key};
use prova_dashboard::theme::{THEMES, Theme};
use prova_dashboard::{hosting, plain_text_renderer};
use prova_kernel::Span;
use prova_scenario::limits::{FRAME_COLUMNS, FRAME_ROWS};
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use crate::frame;
use crate::grader::IncrementalGrader;
use crate::labels::Labels;
use crate::link_limits::STEPS_MAX;
use crate::own_files::PromptFiles;
use crate::protocol::{PageCommand, PageInput, PageRequest, StartRequest};
use crate::sessions::OpenSession;
use crate::solved_answers::SolvedAnswers;
use crate::store::BrowserStore;

/// The maximum elapsed real time that one tick processes, in milliseconds.
const TICK_MILLIS_MAX: u64 = 250;

#[derive(Debug)]
pub(crate) struct BrowserHost {
    pub(crate) app: App,
    pub(crate) store: BrowserStore,
    pub(crate) grader: IncrementalGrader,
    pub(crate) solved_answers: SolvedAnswers,
    pub(crate) outputs: Vec<PageCommand>,
    /// The expected state digest at the target time of the link that is being opened.
    pub(crate) expected_digest: Option<String>,
    /// The maximum number of steps that a link may run.
    pub(crate) link_steps: u64,
    /// The remaining step budget while a link opens.
    pub(crate) link_steps_left: Option<u64>,
    /// The page's wall clock, in seconds since 1970.
    pub(crate) unix_seconds: u64,
    pub(crate) session: Option<OpenSession>,
    /// The files of the dashboard's prompt, as they were last stored.
    pub(crate) prompt_files: PromptFiles,
    /// The name under which the prompt finds the editor's manifest, while a file of its own has the usual one.
    pub(crate) typed_alias: Option<String>,
    /// The value of [`App::done`] for a session that is too large to store. It is cleared when the session is
    /// downloaded.
    pub(crate) unstored: Option<[usize; 3]>,
    /// The run for which the size warning was already shown.
    pub(crate) warned_run: Option<usize>,
    /// Stored files with a newer format that the user was already warned about.
    pub(crate) refused: BTreeSet<&'static str>,
    hits: Vec<ClickableRegion>,
    is_dirty: bool,
}

fn select_theme(is_dark: bool) -> &'static Theme {
    Theme::named(if is_dark { "dark" } else { "light" }).unwrap_or(&THEMES[0])
}

impl BrowserHost {
    pub(crate) fn start(start: StartRequest) -> BrowserHost {
        let fragment = start.fragment.clone();
        let mut host = BrowserHost::new(start);
        host.store.show_dashboard_files();
        host.open_link(&fragment, false);
        host
    }

    /// Creates the browser front end of the dashboard, with no scenario or exercise open.
    pub(crate) fn new(start: StartRequest) -> BrowserHost {
        let options = DisplayOptions {
            lang: Lang::from_code(&start.lang).unwrap_or_default(),
            theme: select_theme(start.dark),
            still: start.still,
            ..DisplayOptions::default()
        };
        let mut host = BrowserHost {
            app: App::new(options, prova_course::LearnerProgress::default()),
            store: BrowserStore::new(start.files),
            grader: IncrementalGrader::default(),
            solved_answers: SolvedAnswers::default(),
            outputs: Vec::new(),
            expected_digest: None,
            link_steps: start.link_steps.unwrap_or(STEPS_MAX).min(STEPS_MAX),
            link_steps_left: None,
            unix_seconds: 0,
            session: None,
            prompt_files: PromptFiles::new(),
            typed_alias: None,
            unstored: None,
            warned_run: None,
            refused: BTreeSet::new(),
            hits: Vec::new(),
            is_dirty: true,
        };
        host.app.enable_browser_mode();
        host.resize(start.size.unwrap_or(options.size));
        host.merge_progress();
        host.merge_lessons(false);
        host.load_history();
        host
    }

    pub(crate) fn lang(&self) -> Lang {
        self.app.look().lang
    }

    /// Shows a message above the screen until the user closes it.
    pub(crate) fn show_message(&mut self, text: String, bad: bool) {
        self.outputs.push(PageCommand::Message { text, bad, anyway: None });
    }

    pub(crate) fn warn(&mut self, text: String) {
        self.show_message(text, true);
    }

    /// Adds a hidden row for the key bar, which the page shows as buttons.
    fn resize(&mut self, (columns, rows): (u16, u16)) {
        self.app.resize(columns.clamp(1, FRAME_COLUMNS), rows.clamp(1, FRAME_ROWS) + 1);
    }

    pub(crate) fn handle(&mut self, request: PageRequest) {
        let was_dirty = std::mem::replace(&mut self.is_dirty, true);
        let is_query = matches!(request, PageRequest::Check { .. } | PageRequest::Address);
        self.is_dirty = was_dirty || !is_query;
        match request {
            PageRequest::Tick { millis, idle } => {
                self.is_dirty = self.tick(millis, idle) || was_dirty
            }
            PageRequest::Size(columns, rows) => self.resize((columns, rows)),
            PageRequest::Dark(is_dark) => {
                self.app.display_options_mut().theme = select_theme(is_dark)
            }
            PageRequest::Link { fragment, anyway } => self.open_link(&fragment, anyway),
            PageRequest::Address => self.update_address(),
            PageRequest::Share => self.show_share_links(),
            PageRequest::Download => self.download_session(),
            PageRequest::Add { files, purpose } => self.add_files(files, purpose),
            PageRequest::Typed { text, purpose } => self.use_typed_manifest(text, purpose),
            PageRequest::Unchecked(files) => self.store.unchecked = files,
            PageRequest::KeepAnswer(name) => self.keep_passing_answer(&name),
            PageRequest::Import(files) => self.import_uploads(files),
            PageRequest::Export => self.check_export(),
            PageRequest::Contents => self.list_contents(),
            PageRequest::RestoreExam { name, part } => {
                if let Err(error) = self.restore_exam(&name, part) {
                    self.warn(error.text(self.lang()));
                }
            }
            PageRequest::Check { name, text } => self.validate_text(&name, &text),
            PageRequest::Save { name, text } => self.write_and_grade_file(&name, &text),
            PageRequest::Edited(text) => self.finish_kubectl_edit(text),
            PageRequest::Stored { name, text, conflict } => {
                self.on_storage_changed(&name, text, conflict);
            }
            PageRequest::Input(input) => self.handle_input(input),
        }
    }

    pub(crate) fn list_contents(&mut self) {
        self.store.load_unchecked();
        let (labels, sessions) = (Labels::new(&self.store, self.lang()), self.session_titles());
        let title = |(name, text): (&String, &String)| {
            let title = sessions[name].as_str().filter(|title| !title.is_empty());
            (name.clone(), title.map_or_else(|| labels.row(name, text), str::to_owned))
        };
        let titles = self.store.files_in("").into_iter().map(title).collect();
        self.outputs.push(PageCommand::Contents { answers: self.store.answer_names(), titles });
    }

    fn handle_input(&mut self, input: PageInput) {
        // After user input, the run may differ from the one in the link, so skip the digest check.
        self.expected_digest = None;
        match input {
            PageInput::Key(name) => {
                parse_key(&name).into_iter().for_each(|press| self.app.press(press))
            }
            PageInput::Type(text) => {
                for ch in text.chars().filter(|ch| !ch.is_control()) {
                    self.app.press(KeyPress::letter(ch));
                }
            }
            PageInput::Paste(text) => self.app.paste(&text),
            PageInput::Button(name) => self.press_button(&name),
            PageInput::Click { column, row } => {
                hosting::handle_click(&mut self.app, &self.hits, (column, row), false);
            }
            PageInput::Choose(number) => {
                if let Some((focus, stop)) =
                    plain_text_renderer::sentence_target(&self.app.screen(), number)
                {
                    self.app.stand(focus, &stop);
                    self.app.point(focus, &stop);
                }
            }
            PageInput::Scroll(lines) => {
                let command = if lines < 0 { Command::Up } else { Command::Down };
                (0..lines.unsigned_abs().min(FRAME_ROWS)).for_each(|_| self.app.command(command));
            }
            PageInput::Scrub(share) => self.app.scrub(share),
            PageInput::Stop => self.app.stop_seeking(),
        }
    }

    fn press_button(&mut self, name: &str) {
        match find_binding_by_name(name).map(|row| row.command) {
            Some(Command::Lessons) => self.app.show_course_overview(),
            Some(command) => self.app.press_button(command),
            None => self.warn(format!("no command is called {name}")),
        }
    }

    /// Advances by the elapsed real time. Returns whether the screen changed.
    fn tick(&mut self, millis: u64, is_idle: bool) -> bool {
        let elapsed = Span::millis(millis.min(TICK_MILLIS_MAX));
        let has_moved = self.app.is_busy() && self.app.tick(elapsed);
        self.charge_link_step_budget(self.app.steps_per_tick());
        let is_idle = is_idle && !self.app.is_busy();
        self.grader.grade_next_seed(&mut self.app, &self.store, is_idle) || has_moved
    }

    /// Executes pending effects and builds the response, with a frame if one is needed and has changed.
    pub(crate) fn build_response(&mut self, draws: bool) -> Value {
        self.is_dirty |= self.execute_effects() | self.compare_digests();
        self.autosave_session();
        self.store_prompt_files();
        self.link_steps_left.take_if(|_| !self.app.is_chasing());
        let app = &mut self.app;
        let is_settled = !app.is_busy() && !self.grader.is_awaited();
        let frame = (self.is_dirty && (draws || is_settled)).then(|| {
            self.is_dirty = false;
            frame::render_frame(app, &mut self.hits)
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
