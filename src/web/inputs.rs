//! Files that the user drops, pastes or edits: opening them, and their diagnostics.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_course::embedded_assets::WorkspaceSources;
use prova_course::scenario_translations::ScenarioTranslations;
use prova_course::{load_submission, ron_loader};
use prova_dashboard::app::LoadedScenario;
use prova_dashboard::page_model::Role;
use prova_run::scenario::diagnostic::{Diagnostic, Severity};
use prova_run::scenario::limits::FINDINGS_SHOWN;
use prova_run::scenario::load::{is_manifest, manifests};
use prova_run::scenario::render_diagnostics::to_json;
use prova_run::scenario::source::Sources;
use prova_run::scenario::source_from_arguments::scenario_source;
use prova_run::scenario::text_encoding::decode;
use prova_run::scenario::{Overrides, load};
use prova_texts::Key as _;
use prova_texts::escaping::shell_quote;

use crate::effects::EDITED;
use crate::host::Host;
use crate::moments::self_contained;
use crate::progress::kind_of;
use crate::protocol::{Output, Purpose, Upload};
use crate::texts::Web;

/// A larger text with errors is not opened in the editor.
const REPAIR_BYTES_MAX: usize = 2 << 20;
/// Characters of the errors of a load that are shown in a message.
const QUOTED_MAX: usize = 4_000;

impl Host {
    fn decoded(&mut self, files: Vec<Upload>) -> Vec<(String, Vec<u8>)> {
        let mut all = Vec::new();
        for Upload { name, bytes } in files {
            match STANDARD.decode(bytes) {
                Ok(bytes) => all.push((name, bytes)),
                Err(_) => self.warn(Web::Unreadable.fill(self.lang(), &[("file", name)])),
            }
        }
        all
    }

    pub(crate) fn import_uploads(&mut self, files: Vec<Upload>) {
        let files = self.decoded(files).into_iter();
        self.import(files.map(|(name, bytes)| (name, decode(bytes).text)).collect());
    }

    /// Takes files in. Those that hold a progress are merged into the stored one.
    pub(crate) fn add(&mut self, files: Vec<Upload>, purpose: Purpose) {
        let (mut names, mut progress) = (Vec::new(), Vec::new());
        for (name, bytes) in self.decoded(files) {
            let text = String::from_utf8_lossy(&bytes);
            if kind_of(&text).is_some() {
                progress.push((name, text.into_owned()));
            } else {
                self.store.dropped.insert(name.clone(), bytes);
                names.push(name);
            }
        }
        if !progress.is_empty() {
            self.import(progress);
        }
        let Some(first) = names.first() else { return };
        let lang = self.lang();
        let has_scenario = names.iter().any(|name| is_manifest(name) == Some(false));
        let waits = self.app.is_at_prompt() && !has_scenario;
        match purpose {
            Purpose::Apply => {
                let files: String =
                    names.iter().map(|it| format!(" -f {}", shell_quote(it))).collect();
                if !self.app.run_at_prompt(&format!("apply{files}")) {
                    self.warn(Web::NoRun.text(lang).to_owned());
                }
            }
            Purpose::Drop if !waits => self.open_files(&names),
            Purpose::Open => self.open_files(&names),
            Purpose::Drop | Purpose::Keep => {
                self.app.tell(Role::Mark, Web::Added.fill(lang, &[("file", shell_quote(first))]));
            }
        }
    }

    /// Opens manifests, a dump, a scenario or a session. What has errors goes to the editor.
    fn open_files(&mut self, names: &[String]) {
        let (lang, overrides, sources) = (self.lang(), Overrides::default(), self.everything());
        let mut names: Vec<&str> = names.iter().map(String::as_str).collect();
        // A manifest that the scenario names is not applied a second time.
        let scenario = names.iter().find(|name| is_manifest(name) == Some(false));
        let scenario = scenario.and_then(|name| sources.read(name).ok()).unwrap_or_default();
        let is_named =
            |name: &str| ["\"", "/"].iter().any(|it| scenario.contains(&format!("{it}{name}\"")));
        names.retain(|name| is_manifest(name) == Some(false) || !is_named(name));
        let loaded = load(&names, &overrides, &sources);
        let why: String = ron_loader::errors(&loaded, lang).chars().take(QUOTED_MAX).collect();
        let Some(mut plan) = loaded.value else {
            let first = loaded.diagnostics.iter().find(|it| it.severity == Severity::Error);
            let file = first.and_then(|found| loaded.files.get(found.place.file));
            let file = file.filter(|file| file.text.len() <= REPAIR_BYTES_MAX);
            if let Some(file) = file.filter(|it| names == [it.name.as_str()]) {
                let (name, text) = (file.name.clone(), file.text.clone());
                self.outputs.push(Output::Repair { name, text });
            }
            return self.warn(why);
        };
        let written = scenario_source(&names, &overrides, &plan, &sources);
        // Now, while the sources know a dump without its secrets.
        let text = written.as_ref().and_then(|it| self_contained(&it.text, &it.name, &sources));
        let name = written.map_or_else(|| names.concat(), |it| it.name);
        let name = crate::store::file_name(&name).to_owned();
        ScenarioTranslations::of(lang).put_into(&mut plan);
        (self.expected_digest, self.link_steps_left) = (None, None);
        self.app.hush();
        if let Err(why) =
            self.app.open(LoadedScenario { name, text, plan: Arc::new(plan), lesson: None })
        {
            self.warn(why);
        }
    }

    /// The diagnostics of a text as if it were saved.
    pub(crate) fn check(&mut self, name: &str, text: &str) {
        let everything = self.everything();
        let sources =
            |file: &str| if file == name { Ok(text.to_owned()) } else { everything.read(file) };
        let exercise = self.grader.exercise.as_ref();
        let exercise = exercise.filter(|it| it.learner_paths().iter().any(|own| own == name));
        let (mut found, files): (Vec<Diagnostic>, _) = if let Some(exercise) = exercise {
            let loaded = load_submission(
                exercise,
                &exercise.desk_file(),
                &WorkspaceSources { disk: &sources },
            );
            (loaded.diagnostics, loaded.files)
        } else if name == EDITED {
            let loaded = manifests(&[name], &sources);
            (loaded.diagnostics, loaded.files)
        } else {
            let loaded = load(&[name], &Overrides::default(), &sources);
            (loaded.diagnostics, loaded.files)
        };
        // A warning would give the answer of an exercise away, and one object of a cluster lacks all others.
        let is_strict = exercise.is_some() || name == EDITED;
        found.retain(|it| {
            files.get(it.place.file).is_some_and(|file| file.name == name)
                && (it.severity == Severity::Error || !is_strict)
        });
        let found = found.iter().take(FINDINGS_SHOWN).map(|it| to_json(it, &files, self.lang()));
        let found = found.collect();
        self.outputs.push(Output::Diagnostics { found });
    }
}
