//! Executes the dashboard's effects on browser storage, or forwards them to the page.

use prova_course::exercise_revision::workspace_path;
use prova_dashboard::app::HostEffect;
use prova_dashboard::hosting;
use prova_dashboard::page_model::Role;
use prova_scenario::load::classify_manifest_name;
use prova_ui_texts::Key as _;
use prova_ui_texts::dashboard::exercise_panel::ExercisePanelText;
use prova_ui_texts::shell::ShellText;

use crate::host::BrowserHost;
use crate::protocol::{EditorDocument, PageCommand};
use crate::store::{BrowserSources, file_name};
use crate::texts::WebMessage;

pub(crate) const KUBECTL_EDIT_FILE: &str = "kubectl-edit.yaml";
/// The name prefix that identifies an editor document as a file from the shell.
pub(crate) const SHELL_FILE_PREFIX: &str = "./";

type ReadFilesResult = Result<Vec<(String, Vec<u8>)>, String>;

impl BrowserHost {
    /// Executes the pending effects. Returns whether there were any.
    pub(crate) fn execute_effects(&mut self) -> bool {
        let had_effects = self.app.wants();
        while self.app.wants() {
            self.app.effects().into_iter().for_each(|effect| self.execute_effect(effect));
        }
        self.grader.clear_if_closed(&self.app);
        self.store_new_history();
        if self.app.take_unsaved_lessons().is_some() {
            self.merge_lessons(true);
        }
        had_effects
    }

    fn execute_effect(&mut self, effect: HostEffect) {
        let lang = self.lang();
        match effect {
            HostEffect::Quit => self.app.show_course_overview(),
            HostEffect::Sit(id) => self.grader.open_exercise(&id, &mut self.app, &mut self.store),
            HostEffect::Again => self.grader.restore_starter_files(&mut self.app, &mut self.store),
            HostEffect::Edit(name) => {
                self.outputs.push(PageCommand::Edit { name, files: self.exercise_documents() })
            }
            HostEffect::Progress(id) => self.save_record(&id),
            HostEffect::Answer { file, name, value } => {
                let text = self.store.text(&file).unwrap_or_default();
                match hosting::file_text_with_answer(&self.app, text, (&name, &value)) {
                    Some(text) => self.write_and_grade_file(&file, &text),
                    None => self.app.tell(
                        Role::Bad,
                        self.app.words().text(ExercisePanelText::AnswerUnwritable),
                    ),
                }
            }
            HostEffect::Write { file, text } => self.write_and_grade_file(&file, &text),
            HostEffect::Journal { file, text } => self.store.store_with_starter_files(&file, &text),
            HostEffect::Apply(source) => self.apply_source(&source),
            HostEffect::Save { name, .. } => self.download_current_branch(file_name(&name)),
            HostEffect::ListFolder(name) => self.app.provide(Ok(self.list_folder(&name))),
            HostEffect::ListForCompletion(name) => {
                self.app.complete_with(Ok(self.list_folder(&name)))
            }
            HostEffect::WriteFile { name, bytes, .. } => self.write_shell_file(name, bytes),
            HostEffect::EditFile { name, text, .. } => {
                self.outputs.push(PageCommand::EditObject {
                    name: format!("{SHELL_FILE_PREFIX}{name}"),
                    text,
                });
            }
            HostEffect::ReadManifests(name) => self.app.provide(self.read_manifests(&name)),
            HostEffect::ReadFile(name) => {
                let file = self.read_file(&name).map(|bytes| vec![(name.clone(), bytes)]);
                self.app.provide(file.ok_or_else(|| not_found_message(&name)));
            }
            HostEffect::EditText(text) => self
                .outputs
                .push(PageCommand::EditObject { name: KUBECTL_EDIT_FILE.to_owned(), text }),
            HostEffect::Serve | HostEffect::StopServing => {
                self.app.tell(Role::Warning, WebMessage::Serve.text(lang));
            }
        }
    }

    pub(crate) fn all_sources(&self) -> BrowserSources<'_> {
        BrowserSources::new(&self.store)
    }

    /// Returns the source files with the contents that they had when the current run read them.
    ///
    /// Invariant: links, downloads and stored sessions get their files from this method, so they never
    /// contain secrets from a cluster dump.
    pub(crate) fn sources_for_open_run(&self) -> BrowserSources<'_> {
        BrowserSources::for_run(&self.store, self.app.done().map(|[run, ..]| run))
    }

    fn apply_source(&mut self, source: &str) {
        let (before, sources) = (self.app.done(), BrowserSources::new(&self.store));
        self.app.apply(source, &sources);
        let texts = sources.into_texts();
        if let Some([run, ..]) = self.app.done().filter(|done| Some(*done) != before) {
            self.store.record_applied_texts(run, texts);
        }
    }

    /// Replaces a stored file, and grades it if it belongs to the open exercise.
    pub(crate) fn write_and_grade_file(&mut self, name: &str, text: &str) {
        self.grader.clear_if_closed(&self.app);
        if self.store.text(name) != Some(text) {
            self.keep_passing_answer(name);
        }
        self.store.store_with_starter_files(name, text);
        self.grader.on_file_changed(name, &mut self.app, &self.store, true);
    }

    pub(crate) fn finish_kubectl_edit(&mut self, text: String) {
        self.app.provide(Ok(vec![(KUBECTL_EDIT_FILE.to_owned(), text.into_bytes())]));
    }

    /// The learner's files and the read-only reference files.
    pub(crate) fn exercise_documents(&self) -> Vec<EditorDocument> {
        let Some(exercise) = &self.grader.exercise else { return Vec::new() };
        let editable = exercise.learner_paths();
        let document = |(name, handout): (String, String)| EditorDocument {
            text: self.store.text(&name).map_or(handout, str::to_owned),
            readonly: !editable.contains(&name),
            name,
        };
        exercise.starter_files().into_iter().map(document).collect()
    }

    fn list_folder(&self, folder: &str) -> Vec<(String, Vec<u8>)> {
        let prefix = if folder == "." { String::new() } else { format!("{folder}/") };
        let names = self
            .store
            .names()
            .filter_map(|name| name.strip_prefix(&prefix)?.split_inclusive('/').next());
        names.map(|name| (name.to_owned(), Vec::new())).collect()
    }

    /// Saves a file to browser storage if it belongs to the open exercise. Otherwise, offers it as a
    /// download.
    fn write_shell_file(&mut self, name: String, bytes: Vec<u8>) {
        let Ok(text) = String::from_utf8(bytes) else {
            return self.app.provide(Err(ShellText::NotText.text(self.lang()).to_owned()));
        };
        // Answer the shell first. Grading opens another run, which would stop a command that is still waiting
        // for this answer.
        self.app.provide(Ok(Vec::new()));
        if self
            .grader
            .exercise
            .as_ref()
            .is_some_and(|exercise| name.starts_with(&workspace_path(exercise, "")))
        {
            return self.write_and_grade_file(&name, &text);
        }
        self.outputs
            .push(PageCommand::Download { name: file_name(&name).to_owned(), text: text.clone() });
        self.store.dropped.insert(name, text.into_bytes());
    }

    /// Reads a file for kubectl, falling back to the open exercise's folder.
    fn read_file(&self, name: &str) -> Option<Vec<u8>> {
        let name = name.trim_start_matches("./");
        let in_exercise =
            || self.store.file_bytes(&workspace_path(self.grader.exercise.as_ref()?, name));
        self.store.file_bytes(name).or_else(in_exercise)
    }

    /// Reads the `-f` argument: a file, or the manifests in a folder. Dropped files are in `.`.
    fn read_manifests(&self, name: &str) -> ReadFilesResult {
        if name.contains("://") {
            return Err(format!("unable to read URL {name:?}: download it and drop the file here"));
        }
        let read = |name: &str| Some((name.to_owned(), self.read_file(name)?));
        let folder = name.trim_start_matches("./").trim_end_matches('/');
        let is_inside = |file: &&String| {
            let parent = file.rsplit_once('/').map_or("", |(folder, _)| folder);
            (parent == folder || parent.is_empty() && folder == ".")
                && classify_manifest_name(file) == Some(true)
        };
        let files = self.store.names().filter(is_inside).filter_map(|file| read(file));
        let files: Vec<_> = read(name).into_iter().chain(files).collect();
        if files.is_empty() { Err(not_found_message(name)) } else { Ok(files) }
    }
}

/// kubectl's own message, which is not localized.
fn not_found_message(name: &str) -> String {
    format!("the path {name:?} does not exist: drop the file on this page first")
}
