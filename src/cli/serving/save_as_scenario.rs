//! Saves a served timeline and its abandoned branches as scenarios.

use std::io::ErrorKind;
use std::path::{Component, Path};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::kernel::{OrderedMap, SimTime};
use crate::lab::{Run, Timeline};
use crate::scenario::Overrides;
use crate::scenario::insert_source_entry::{rebase_paths, with_field};
use crate::scenario::load::load;
use crate::scenario::source::{ReadError, Sources as _};
use crate::scenario::source_from_arguments::{ScenarioSource, scenario_source};
use crate::texts::cli::CliMessage;
use crate::texts::serve::ServeCommandText;
use crate::texts::{Key as _, Lang};

use crate::cli::input_sources::{InputSources, check_extension};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::{atomic_write, owner_only_file};
use crate::cli::prepared_run::PreparedPlan;

/// The state, besides the timeline, that is needed to save a session.
#[derive(Debug)]
pub(crate) struct ServedSession {
    /// The scenario source without the steps added during this session, or `None` if the scenario cannot be
    /// expressed as text.
    scenario: Option<ScenarioSource>,
    /// The end time of the original scenario. A saved session never ends before this time, so that the whole
    /// scenario remains valid.
    until: SimTime,
    /// The latest state of each abandoned branch.
    branches: Vec<Run>,
}

#[derive(Debug, Deserialize, Serialize)]
#[serde(rename = "Saved")]
pub(crate) struct SavedScenarioFile {
    file: String,
    /// The digest that `prova run` produces for the file.
    digest: String,
    /// False if the file must be corrected before it can run.
    valid: bool,
}

impl SavedScenarioFile {
    pub(super) fn to_json(&self) -> Value {
        json!(self)
    }

    /// The message that reports the saved file.
    pub(crate) fn text(&self, lang: Lang) -> String {
        let key = if self.valid { ServeCommandText::Saved } else { ServeCommandText::SavedInvalid };
        key.fill(lang, &[("file", &self.file), ("digest", &self.digest)])
    }
}

impl ServedSession {
    pub(crate) fn new(prepared: &PreparedPlan) -> ServedSession {
        let names: Vec<&str> = prepared.names.iter().map(String::as_str).collect();
        let scenario =
            scenario_source(&names, &prepared.overrides, &prepared.plan, &prepared.sources);
        ServedSession { scenario, until: prepared.plan.until, branches: Vec::new() }
    }

    /// The scenario's path, against which its manifests are resolved.
    pub(super) fn name(&self) -> &str {
        self.scenario.as_ref().map_or("", |scenario| &scenario.name)
    }

    /// Keeps a branch that is about to be replaced, unless it has no user actions.
    pub(super) fn keep_branch(&mut self, timeline: &Timeline) {
        if !timeline.actions().is_empty() {
            self.branches.push(timeline.known().clone());
        }
    }

    pub(super) fn branch_count(&self) -> usize {
        self.branches.len()
    }

    /// Whether the session has actions or branches beyond the scenario.
    pub(crate) fn is_changed(&self, timeline: &Timeline) -> bool {
        !timeline.actions().is_empty() || !self.branches.is_empty()
    }

    /// Checks that a session can be saved under this name.
    ///
    /// Errors: a localized message.
    pub(crate) fn check_can_save(
        &self,
        timeline: &Timeline,
        file: &str,
        lang: Lang,
    ) -> Result<(), String> {
        if let Some(error) = check_extension(file, lang) {
            return Err(error);
        }
        if let Some(file) =
            self.file_names(file).find(|file| atomic_write::is_path_taken(Path::new(file)))
        {
            return Err(CliMessage::FileThere.fill(lang, &[("file", file)]));
        }
        self.scenario_text(timeline.known(), file, lang).map(drop)
    }

    /// An unused file name under `.prova`.
    pub(crate) fn unused_name(&self) -> String {
        let is_free = |name: &String| {
            !self.file_names(name).any(|file| atomic_write::is_path_taken(Path::new(&file)))
        };
        let mut names = (1..=u32::MAX).map(|number| format!(".prova/serve-{number}.ron"));
        names.find(is_free).unwrap_or_default()
    }

    /// Writes the session to `file` and each branch beside it. Requests may hold Secrets, so only
    /// the owner can read the files.
    ///
    /// Errors: a localized message.
    pub(crate) fn save(
        &self,
        timeline: &Timeline,
        file: &str,
        lang: Lang,
    ) -> Result<Vec<SavedScenarioFile>, String> {
        self.check_can_save(timeline, file, lang)?;
        let runs = std::iter::once(timeline.known()).chain(&self.branches);
        let mut saved_files = Vec::new();
        for (run, file) in runs.zip(self.file_names(file)) {
            let text = self.scenario_text(run, &file, lang)?;
            owner_only_file::create(Path::new(&file), text.as_bytes()).map_err(|error| {
                if error.kind() == ErrorKind::AlreadyExists {
                    CliMessage::FileThere.fill(lang, &[("file", &file)])
                } else {
                    write_error_mapper(&file)(error).text(lang)
                }
            })?;
            saved_files.push((run, file, text));
        }
        // Running to the end can be slow, so all files are written first.
        let saved = |(run, file, text): (&Run, String, String)| {
            let mut run = run.clone();
            run.play_until(self.end_time(&run));
            let valid = is_valid_scenario(&relative_to_cwd(&file), &text, lang);
            SavedScenarioFile { file, digest: run.sim().digest().to_string(), valid }
        };
        Ok(saved_files.into_iter().map(saved).collect())
    }

    /// Returns the file names under which the session and its branches are saved.
    fn file_names(&self, file: &str) -> impl Iterator<Item = String> + use<> {
        let stem = Path::new(file).with_extension("").to_string_lossy().into_owned();
        let branches =
            (1..=self.branches.len()).map(move |number| format!("{stem}-branch-{number}.ron"));
        std::iter::once(file.to_owned()).chain(branches)
    }

    fn end_time(&self, run: &Run) -> SimTime {
        run.actions().iter().map(|(at, _)| at).fold(run.now().max(self.until), SimTime::max)
    }

    /// Renders a run as scenario source for `file`.
    fn scenario_text(&self, run: &Run, file: &str, lang: Lang) -> Result<String, String> {
        let unsavable = || ServeCommandText::Unsavable.text(lang).to_owned();
        let ScenarioSource { name, text } = self.scenario.as_ref().ok_or_else(unsavable)?;
        let until = format!("\"{}\"", self.end_time(run).since(SimTime::ZERO));
        let text = with_field(text, &["until"], &until);
        let text = text.and_then(|text| run.actions().written_into(&text)).ok_or_else(unsavable)?;
        let file = relative_to_cwd(file);
        // A scenario saved outside the working directory must refer to its manifests by absolute path.
        let absolute =
            std::path::absolute(name).ok().filter(|_| !atomic_write::is_contained_path(&file));
        let name = absolute.map_or_else(|| name.clone(), |path| format_with_forward_slashes(&path));
        rebase_paths(&text, &name, &file).ok_or_else(unsavable)
    }
}

/// Makes a path relative to the working directory if it is inside it, as a user would pass it to `prova run`.
fn relative_to_cwd(file: &str) -> String {
    let folder = std::env::current_dir().unwrap_or_default();
    let path = Path::new(file).strip_prefix(folder).unwrap_or(Path::new(file));
    let parts = path.components().filter(|part| *part != Component::CurDir);
    format_with_forward_slashes(&parts.collect::<std::path::PathBuf>())
}

fn format_with_forward_slashes(path: &Path) -> String {
    path.to_string_lossy().replace(std::path::MAIN_SEPARATOR, "/")
}

fn is_valid_scenario(file: &str, text: &str, lang: Lang) -> bool {
    let disk = InputSources::new(lang);
    let sources = |name: &str| -> Result<String, ReadError> {
        if name == file { Ok(text.to_owned()) } else { disk.read(name) }
    };
    load(&[file], &Overrides::default(), &sources).value.is_some()
}

/// Creates a session that resolves manifests but cannot be saved. Only the dashboard knows the scenario
/// source of each of its branches.
pub(crate) fn create_unsavable_session(name: &str, timeline: &Timeline) -> ServedSession {
    ServedSession::new(&PreparedPlan {
        plan: timeline.run().plan().clone(),
        names: vec![name.to_owned()],
        overrides: Overrides::default(),
        sources: InputSources::from_recorded_texts(OrderedMap::from([(
            name.to_owned(),
            String::new(),
        )])),
        remarks: Vec::new(),
    })
}
