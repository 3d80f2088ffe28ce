//! Carries out the dashboard's effects on the browser's files, or passes them on to the page.

use prova_course::exercise_revision::workspace_path;
use prova_dashboard::app::Effect;
use prova_dashboard::hosting;
use prova_dashboard::page_model::Role;
use prova_run::scenario::insert_source_entry::rebase_paths;
use prova_run::scenario::load::is_manifest;
use prova_run::scenario::text_encoding::decode;
use prova_texts::Key as _;
use prova_texts::dashboard::exercise_panel::ExercisePanelText;
use prova_texts::dashboard::kubectl::KubectlPromptText;

use crate::host::Host;
use crate::moments::self_contained;
use crate::protocol::{Document, Output};
use crate::store::{Everything, file_name};
use crate::texts::Web;

/// The name of the text of `kubectl edit`.
pub(crate) const EDITED: &str = "kubectl-edit.yaml";
/// A larger session is not stored: a browser gives a site about 5 MiB, which the learner's files need.
const SESSION_BYTES_MAX: usize = 128 << 10;

type Files = Result<Vec<(String, Vec<u8>)>, String>;

impl Host {
    /// True if there was an effect.
    pub(crate) fn carry_out(&mut self) -> bool {
        let had_effects = self.app.wants();
        while self.app.wants() {
            self.app.effects().into_iter().for_each(|effect| self.effect(effect));
        }
        self.grader.follow(&self.app);
        if self.app.unsaved_lessons().is_some() {
            self.merge_lessons(true);
        }
        self.keep_session();
        had_effects
    }

    fn effect(&mut self, effect: Effect) {
        let lang = self.lang();
        match effect {
            Effect::Quit => self.app.go_home(),
            Effect::Sit(id) => self.grader.open(&id, &mut self.app, &mut self.store),
            Effect::Again => self.grader.reset(&mut self.app, &mut self.store),
            Effect::Edit(name) => self.edit(name),
            Effect::Progress(id) => self.save_record(&id),
            Effect::Answer { file, name, value } => {
                let text = self.store.text(&file).unwrap_or_default();
                match hosting::with_answer(&self.app, text, (&name, &value)) {
                    Some(text) => self.write(&file, &text),
                    None => self.app.tell(
                        Role::Bad,
                        self.app.words().text(ExercisePanelText::AnswerUnwritable),
                    ),
                }
            }
            Effect::Write { file, text } => self.write(&file, &text),
            Effect::Journal { file, text } => self.store.put(&file, &text),
            Effect::Apply(words) => self.apply(&words),
            Effect::Save { name, .. } => self.download_as(file_name(&name)),
            Effect::ReadManifests(name) if name == "-" => {
                self.app.provide(Err(KubectlPromptText::NoStdin.text(lang).to_owned()));
            }
            Effect::ReadManifests(name) => self.app.provide(self.manifests(&name)),
            Effect::ReadFile(name) => {
                let file = self.file(&name).map(|bytes| vec![(name.clone(), bytes)]);
                self.app.provide(file.ok_or_else(|| missing(&name)));
            }
            Effect::EditText(text) => self.outputs.push(Output::EditObject { name: EDITED, text }),
            Effect::Serve | Effect::StopServing => {
                self.app.tell(Role::Warning, Web::Serve.text(lang));
            }
        }
    }

    pub(crate) fn everything(&self) -> Everything<'_> {
        Everything::of(&self.store)
    }

    /// The files as the open run has read them.
    ///
    /// Invariant: links, downloads and stored sessions take their files from here, so that none holds
    /// the secrets of a dump.
    pub(crate) fn files_of_run(&self) -> Everything<'_> {
        Everything::of_run(&self.store, self.app.done().map(|[run, ..]| run))
    }

    fn apply(&mut self, words: &str) {
        let (before, sources) = (self.app.done(), Everything::of(&self.store));
        self.app.apply(words, &sources);
        let texts = sources.into_texts();
        if let Some([run, ..]) = self.app.done().filter(|done| Some(*done) != before) {
            self.store.keep_applied(run, texts);
        }
    }

    /// Replaces a stored file. One of the open exercise is graded like any save.
    pub(crate) fn write(&mut self, name: &str, text: &str) {
        self.grader.follow(&self.app);
        self.store.put(name, text);
        self.grader.changed(name, &mut self.app, &self.store, true);
    }

    pub(crate) fn edited(&mut self, text: String) {
        self.app.provide(Ok(vec![(EDITED.to_owned(), text.into_bytes())]));
    }

    /// Opens the learner's files in the editor, with those that are only given to be read.
    fn edit(&mut self, name: String) {
        let Some(exercise) = &self.grader.exercise else { return };
        let own = exercise.learner_paths();
        let document = |(name, handout): (String, String)| Document {
            text: self.store.text(&name).map_or(handout, str::to_owned),
            readonly: !own.contains(&name),
            name,
        };
        let files = exercise.handouts().into_iter().map(document).collect();
        self.outputs.push(Output::Edit { name, files });
    }

    /// A file that kubectl names, which may lie in the folder of the open exercise.
    fn file(&self, name: &str) -> Option<Vec<u8>> {
        let name = name.trim_start_matches("./");
        let own = || self.store.bytes(&workspace_path(self.grader.exercise.as_ref()?, name));
        self.store.bytes(name).or_else(own)
    }

    /// What `-f` names: a file, or the manifests in a folder. Dropped files lie in `.`.
    fn manifests(&self, name: &str) -> Files {
        if name.contains("://") {
            return Err(format!("unable to read URL {name:?}: download it and drop the file here"));
        }
        let text = |name: &str| Some((name.to_owned(), decode(self.file(name)?).text.into_bytes()));
        let folder = name.trim_start_matches("./").trim_end_matches('/');
        let is_inside = |file: &&String| {
            let own = file.rsplit_once('/').map_or("", |(folder, _)| folder);
            (own == folder || own.is_empty() && folder == ".") && is_manifest(file) == Some(true)
        };
        let inside = self.store.names().filter(is_inside).filter_map(|file| text(file));
        let files: Vec<_> = text(name).into_iter().chain(inside).collect();
        if files.is_empty() { Err(missing(name)) } else { Ok(files) }
    }

    /// Stores what the user has done to a run, so that a closed tab or a crash does not lose it.
    /// Every run has a file of its own.
    fn keep_session(&mut self) {
        let known = self.session.as_ref().map(|(done, _)| *done);
        let Some(done) = self.app.done().filter(|done| Some(*done) != known) else { return };
        let same_run = self.session.take().filter(|(before, _)| before[0] == done[0]);
        let name = same_run.map_or_else(|| self.store.unused(".prova/oturum", ".ron"), |it| it.1);
        let text = self.app.session("session.ron");
        let text = text.and_then(|text| self_contained(&text, "session.ron", &self.files_of_run()));
        let text = text.and_then(|text| rebase_paths(&text, "session.ron", &name));
        self.unstored = None;
        match text {
            Some(text) if text.len() <= SESSION_BYTES_MAX => self.store.put(&name, &text),
            Some(_) => {
                self.unstored = Some(done);
                if self.warned_run.replace(done[0]) != Some(done[0]) {
                    let size = [("size", (SESSION_BYTES_MAX >> 10).to_string())];
                    let text = Web::NotStored.fill(self.lang(), &size);
                    self.outputs.push(Output::Unstored { text });
                }
            }
            None => {}
        }
        self.session = Some((done, name));
    }
}

/// kubectl's message, in English like all of them.
fn missing(name: &str) -> String {
    format!("the path {name:?} does not exist: drop the file on this page first")
}
