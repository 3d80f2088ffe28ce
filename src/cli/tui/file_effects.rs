//! Executes the effects that the dashboard requests of its host: writing, watching and editing
//! files, and serving.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;

use crate::dashboard::app::{App, Effect};
use crate::dashboard::hosting::with_answer;
use crate::dashboard::page_model::Role;
use crate::texts::Key as _;
use crate::texts::cli::Talk;
use crate::texts::dashboard::exercise_panel::Task;
use crate::texts::dashboard::kubectl::Kubectl;
use crate::texts::output_files::Output;
use crate::texts::version_compatibility::Compatibility;

use crate::cli::exercises::learner_workspace;
use crate::cli::exercises::watcher::Watch;
use crate::cli::exercises::{lesson_progress_file, user_data};
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources;
use crate::cli::input_sources::Shelf;
use crate::cli::kubectl_files;
use crate::cli::output::console::Screen;
use crate::cli::output::file_error::{Trouble, trouble};
use crate::cli::tui::server::Server;
use crate::cli::tui::session_files::{self, SESSION, Session};

/// What the host goes on with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Next {
    /// With the next key.
    On,
    /// It ends.
    End,
    /// It gives the terminal to an editor for this file.
    Edit(String),
    /// It gives the terminal to an editor for this text, and the result to kubectl.
    EditText(String),
}

/// What a write was for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Purpose {
    /// The record of this exercise.
    Progress(String),
    /// This file of the learner's.
    Work(String),
    /// The session, under whatever name.
    Save,
}

/// The files of one dashboard.
#[derive(Debug)]
pub(in crate::cli) struct Host {
    /// The learner's file.
    pub(in crate::cli) watch: Watch,
    /// The session.
    pub(in crate::cli) session: Session,
    /// The server of `:serve`.
    pub(in crate::cli) server: Server,
    /// The writes that failed and did not succeed later.
    failed: BTreeMap<Purpose, Trouble>,
    /// [`App::done`] when the session was saved by name.
    saved: Option<[usize; 3]>,
    /// The user knows that the place in the lessons cannot be stored.
    has_warned: bool,
}

impl Host {
    /// Nothing is watched or written yet.
    pub(in crate::cli) fn new() -> Host {
        let (session, failed) = (Session::default(), BTreeMap::new());
        Host {
            watch: Watch::new(),
            session,
            server: Server::default(),
            failed,
            saved: None,
            has_warned: false,
        }
    }

    /// Carries out what the dashboard wants; says what is to be done with the terminal.
    pub(in crate::cli) fn carry_out(&mut self, app: &mut App) -> Next {
        let mut next = Next::On;
        self.keep_course(app);
        for effect in app.effects() {
            match effect {
                Effect::Quit => next = Next::End,
                Effect::Sit(id) => self.watch.sit(&id, app),
                Effect::Again => self.watch.again(app),
                Effect::Edit(file) if next == Next::On => next = Next::Edit(file),
                Effect::Edit(_) => {}
                Effect::Progress(id) => {
                    let written = learner_workspace::save_one(app.progress(), &id);
                    self.note(app, Purpose::Progress(id), written);
                }
                Effect::Apply(words) => app.apply(&words, &Shelf::new(app.look().lang)),
                Effect::Write { file, text } => self.write(app, &file, &text),
                Effect::Journal { file, text } => {
                    let written = learner_workspace::put(&file, &text).map_err(trouble(&file));
                    self.note(app, Purpose::Work(file), written);
                    self.watch.pass_over();
                }
                Effect::Answer { file, name, value } => self.answer(app, &file, (&name, &value)),
                Effect::Save { name, text } => self.save(app, &name, &text),
                Effect::ReadManifests(name) if name == "-" => {
                    app.provide(Err(Kubectl::NoStdin.text(app.look().lang).to_owned()));
                }
                Effect::ReadManifests(name) => {
                    app.provide(kubectl_files::manifests(&self.watch.located(&name)))
                }
                Effect::ReadFile(name) => app.provide(kubectl_files::file(&name)),
                Effect::EditText(text) if next == Next::On => next = Next::EditText(text),
                Effect::EditText(_) => {}
                Effect::Serve => self.server.start(app),
                Effect::StopServing => self.server.stop(app),
            }
        }
        next
    }

    /// Stores the place in the lessons and the language. A read-only folder is mentioned once.
    fn keep_course(&mut self, app: &mut App) {
        if let Some(lang) = app.unsaved_language() {
            user_data::keep_language(lang);
        }
        if let Some(Err(why)) = app.unsaved_lessons().map(lesson_progress_file::save)
            && !std::mem::replace(&mut self.has_warned, true)
        {
            app.tell(Role::Warning, why.text(app.look().lang));
        }
    }

    /// Keeps the session for the last time and says where, if `announce`; names what is lost.
    pub(in crate::cli) fn close(mut self, app: &App, announce: bool, screen: &mut Screen) -> Exit {
        let lang = screen.lang;
        let mut exit = Exit::Fine;
        match self.session.close(app) {
            Ok(true) if self.session.beside.is_some() => {
                if let Some((file, why)) = &self.session.beside {
                    screen.complain(&why.text(lang));
                    screen.complain(&Compatibility::SessionBeside.fill(lang, &[("file", file)]));
                }
            }
            Ok(true) if announce => {
                screen.talk(&Talk::SessionKept.fill(lang, &[("file", SESSION)]));
            }
            Err(why) if self.saved != app.done() => {
                let text = Output::SessionUnkept.fill(lang, &[("why", why.text(lang))]);
                screen.complain(&format!("{}: {text}", Talk::Error.text(lang)));
                exit = Exit::Files;
            }
            Ok(_) | Err(_) => {}
        }
        for file in self.session.moved() {
            screen.talk(&Output::FormerSession.fill(lang, &[("file", file)]));
        }
        for why in self.failed.values() {
            exit = why.told(screen);
        }
        exit
    }

    /// Shows a failure and remembers it for the end; true when the write succeeded.
    fn note(&mut self, app: &mut App, purpose: Purpose, written: Result<(), Trouble>) -> bool {
        let Err(why) = written else {
            self.failed.remove(&purpose);
            return true;
        };
        app.tell(Role::Bad, why.text(app.look().lang));
        self.failed.insert(purpose, why);
        false
    }

    fn save(&mut self, app: &mut App, name: &str, text: &str) {
        let lang = app.look().lang;
        if let Some(why) = input_sources::wrong_ending(name, lang) {
            return app.tell(Role::Bad, why);
        }
        let written = session_files::create(Path::new(name), text.as_bytes());
        if written.as_ref().is_err_and(|why| why.kind() == ErrorKind::AlreadyExists) {
            app.tell(Role::Bad, Talk::FileThere.fill(lang, &[("file", name)]));
        } else if self.note(app, Purpose::Save, written.map_err(trouble(name))) {
            app.saved();
            self.saved = app.done();
            app.tell(Role::Good, Talk::Wrote.fill(lang, &[("file", name)]));
        }
    }

    /// An answer goes into the file as it is now: what was saved meanwhile stays.
    fn answer(&mut self, app: &mut App, file: &str, (name, value): (&str, &str)) {
        let text = crate::cli::read_text_file::read(file).ok();
        let text = text.and_then(|text| with_answer(app, &text, (name, value)));
        let Some(text) = text else {
            app.tell(Role::Bad, app.words().text(Task::AnswerUnwritable));
            return;
        };
        self.write(app, file, &text);
    }

    /// The learner's file gets another text, and is judged like any save.
    fn write(&mut self, app: &mut App, file: &str, text: &str) {
        let written = learner_workspace::put(file, text).map_err(trouble(file));
        if self.note(app, Purpose::Work(file.to_owned()), written) {
            self.watch.look(app);
        }
    }
}
