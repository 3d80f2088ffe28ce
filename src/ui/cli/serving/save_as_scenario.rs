//! Saves a served timeline and its abandoned branches as scenarios.

use std::io::ErrorKind;
use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::kernel::{OrderedMap, SimTime};
use crate::runner::{Run, Timeline};
use crate::scenario::Overrides;
use crate::scenario::inline_manifests::inline_scenario;
use crate::scenario::insert_source_entry::{field_span, with_field};
use crate::scenario::load::load;
use crate::scenario::source_from_arguments::{ScenarioSource, scenario_source};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::input_sources::{InputSources, check_extension, list_dir};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::growing_scenario::format_until;
use crate::cli::output::{atomic_write, private_files};
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::read_text_file;
use crate::cli::scenario_paths::relocate;
use crate::cli::windows_support::display_path;
use crate::cli::workspace_root::{STATE_DIR, locate};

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
    pub(super) branches: Vec<Run>,
    /// The shell's kubeconfig, once it has differed from the scenario's.
    pub(super) kubeconfig: Option<String>,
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

    pub(crate) fn name(&self) -> &str {
        &self.file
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
        let scenario =
            scenario.map(|source| inline_scenario(source, &prepared.plan, &prepared.sources));
        ServedSession {
            scenario,
            until: prepared.plan.until,
            branches: Vec::new(),
            kubeconfig: None,
        }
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

    /// Records the shell's kubeconfig, which holds the current namespace.
    pub(super) fn set_kubeconfig(&mut self, kubeconfig: Option<&str>, run: &Run) {
        let saved = self.kubeconfig.as_deref().or(run.plan().kubeconfig.as_deref());
        if saved != kubeconfig {
            self.kubeconfig = kubeconfig.map(str::to_owned);
        }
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
        let mut names = (1..=u32::MAX).map(|number| locate(&format!(".prova/serve-{number}.ron")));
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
        for (run, file) in runs.zip(self.file_names(file)) {
            self.create_file(run, &file, lang)?;
        }
        Ok(self.describe_files(timeline.known(), self.file_names(file), lang))
    }

    pub(super) fn create_file(&self, run: &Run, file: &str, lang: Lang) -> Result<(), String> {
        let text = self.scenario_text(run, file, lang)?;
        private_files::create(Path::new(file), text.as_bytes()).map_err(|error| {
            if error.kind() == ErrorKind::AlreadyExists {
                CliMessage::FileThere.fill(lang, &[("file", file)])
            } else {
                write_error_mapper(file)(error).text(lang)
            }
        })
    }

    /// Returns the digest and validity of the files saved for `run` and for each branch (a history abandoned
    /// by rewinding the clock). This simulates each run to its end, which can be slow.
    pub(super) fn describe_files(
        &self,
        run: &Run,
        files: impl Iterator<Item = String>,
        lang: Lang,
    ) -> Vec<SavedScenarioFile> {
        let describe = |(run, file): (&Run, String)| {
            let mut run = run.clone();
            run.play_until(self.end_time(&run));
            let loaded = load(&[file.as_str()], &Overrides::default(), &InputSources::new(lang));
            SavedScenarioFile {
                file,
                digest: run.sim().digest().to_string(),
                valid: loaded.value.is_some(),
            }
        };
        std::iter::once(run).chain(&self.branches).zip(files).map(describe).collect()
    }

    /// Returns the file names under which the session and its branches are saved.
    fn file_names(&self, file: &str) -> impl Iterator<Item = String> {
        let branches = (1..=self.branches.len()).map(move |number| branch_name(file, number));
        std::iter::once(file.to_owned()).chain(branches)
    }

    /// The end time to write to the saved scenario.
    ///
    /// Invariant: `run` is at the latest time that its branch has reached, so all its actions have been
    /// performed.
    pub(super) fn end_time(&self, run: &Run) -> SimTime {
        run.now().max(self.until)
    }

    /// Renders a run as scenario source for `file`.
    pub(super) fn scenario_text(
        &self,
        run: &Run,
        file: &str,
        lang: Lang,
    ) -> Result<String, String> {
        let unsavable = || ServeCommandText::Unsavable.text(lang).to_owned();
        let ScenarioSource { name, text } = self.scenario.as_ref().ok_or_else(unsavable)?;
        let until = format_until(self.end_time(run));
        let has_clock = field_span(text, "clock").is_some();
        let mut text = with_field(text, &["until"], &until);
        if run.now() < self.until || has_clock {
            text = text.and_then(|text| with_field(&text, &["clock"], &format_until(run.now())));
        }
        if let Some(kubeconfig) = &self.kubeconfig {
            text = text
                .and_then(|text| with_field(&text, &["kubeconfig"], &format!("{kubeconfig:?}")));
        }
        let text = text.and_then(|text| run.session_source(&text)).ok_or_else(unsavable)?;
        relocate(&text, name, file).ok_or_else(unsavable)
    }
}

pub(super) fn branch_name(file: &str, number: usize) -> String {
    format!("{}-branch-{number}.ron", Path::new(file).with_extension("").display())
}

/// The file that holds the absolute path of the last session that the user named with `--save`.
const LAST_NAMED_SESSION: &str = ".prova/last-session";

/// Lets [`newest_session`] find a session that is not in `.prova`. An error is ignored, because the
/// user can still open the session by its name.
pub(super) fn remember_named_session(file: &str) {
    if let Ok(path) = std::path::absolute(file) {
        let record = locate(LAST_NAMED_SESSION);
        let _ = private_files::replace(Path::new(&record), display_path(&path).as_bytes());
    }
}

/// The session of `shell` or `serve` that was written last. The `.prova` of the current folder counts too, because
/// releases before 0.13.0 saved sessions there even in a subfolder of a workspace.
pub(crate) fn newest_session() -> Option<String> {
    let folders = [locate(STATE_DIR), STATE_DIR.to_owned()];
    let names = folders.iter().flat_map(|folder| list_dir(folder).unwrap_or_default());
    let numbered = names.filter_map(|name| {
        let number: u32 = name.rsplit_once("/serve-")?.1.strip_suffix(".ron")?.parse().ok()?;
        Some((number, name))
    });
    let named = read_text_file::read(locate(LAST_NAMED_SESSION)).ok().map(|name| {
        let here = std::env::current_dir().unwrap_or_default();
        (0, Path::new(&name).strip_prefix(here).map_or_else(|_| name.clone(), display_path))
    });
    let sessions = numbered.chain(named).filter_map(|(number, name)| {
        let metadata = std::fs::metadata(&name).ok().filter(|metadata| metadata.len() > 0)?;
        Some((metadata.modified().ok(), number, name))
    });
    sessions.max().map(|(_, _, name)| name)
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
        warnings: Vec::new(),
    })
}
