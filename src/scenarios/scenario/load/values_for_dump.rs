//! Reads a run's manifests ahead of its dump, for the values that the dump may keep, and marks the omitted values in
//! manifests that were exported from a cluster.

use super::ScenarioLoader;
use super::namespace_option::takes_namespace;
use crate::api::Kind;
use crate::api::omitted_values::{PLACEHOLDER_ANNOTATION, looks_omitted};
use crate::api::well_known_constants::NS_DEFAULT;
use crate::dump::{ManifestValues, mark_object};
use crate::manifest::Manifest;
use crate::plan::step_manifest;
use crate::schema::{Scenario, Step};
use crate::source::FileId;
use crate::steps::Action;

/// A scenario, with the name and the ID of its file.
pub(super) type ScenarioInFile<'s> = (&'s Scenario, (&'s str, FileId));

/// Whether a live session recorded the step. Such a step has a time that is not a whole number of microseconds.
pub(super) fn is_recorded(step: &Step) -> bool {
    !step.at.value.0.as_nanos().is_multiple_of(1_000)
}

/// The value of `--namespace` in a `kubectl` step.
fn namespace_flag(step: &Step) -> Option<&str> {
    let Action::Kubectl(kubectl) = &step.action.value else { return None };
    let words = kubectl.command.value.split([' ', '=']).filter(|word| !word.is_empty());
    words.skip_while(|word| !matches!(*word, "-n" | "--namespace")).nth(1)
}

impl ScenarioLoader<'_> {
    /// Collects the values of the named manifests and of the scenario's. Errors are reported when the manifests are
    /// loaded to be applied.
    pub(super) fn read_manifest_values(
        &mut self,
        names: &[&str],
        scenario: Option<ScenarioInFile<'_>>,
    ) {
        let sources = self.sources;
        let read = |name: &str| sources.read(name);
        let mut loader = ScenarioLoader { files: self.files.clone(), ..ScenarioLoader::new(&read) };
        let mut values = ManifestValues::default();
        let mut add = |manifests: Vec<Manifest>, flag: Option<&str>| {
            for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
                let namespace = item.object.meta().namespace.as_str();
                values.add(item, flag.filter(|_| namespace == NS_DEFAULT).unwrap_or(namespace));
            }
        };
        let namespace = self.namespace.as_deref();
        add(loader.load_arguments(names, &[], 0), namespace);
        if let Some((scenario, from)) = scenario {
            for entry in &scenario.apply {
                add(loader.load_apply_entry(from, entry), namespace);
            }
            // The live session read its dump before it knew the steps that it recorded.
            for step in scenario.steps.iter().filter(|step| !is_recorded(step)) {
                if let Some(entry) = step_manifest(&step.action.value) {
                    let flag = if takes_namespace(step) { namespace } else { namespace_flag(step) };
                    add(loader.load_apply_entry(from, entry), flag);
                }
            }
        }
        self.manifest_values = values;
    }

    /// Loads the manifests of a step. Those of a recorded step are redacted as they were in the live session.
    pub(super) fn load_step_manifests(
        &mut self,
        from: (&str, FileId),
        step: &Step,
    ) -> Option<Vec<Manifest>> {
        let entry = step_manifest(&step.action.value)?;
        if !is_recorded(step) {
            let mut manifests = self.load_apply_entry(from, entry);
            if takes_namespace(step) {
                self.set_namespace(&mut manifests);
            }
            return Some(manifests);
        }
        let values = std::mem::take(&mut self.manifest_values);
        let manifests = self.load_apply_entry(from, entry);
        self.manifest_values = values;
        Some(manifests)
    }

    /// Gives the marker to the values of placeholders and, if the manifest `is_exported`, to its redacted values.
    pub(super) fn mark_omitted_values(&self, manifest: &mut Manifest, is_exported: bool) {
        let filler = self.manifest_values.filler();
        for object in manifest.objects.iter_mut().map(|item| &mut item.object) {
            if object.meta().annotations.get(PLACEHOLDER_ANNOTATION).is_some() {
                mark_object(object, &|_, value| looks_omitted(value));
            } else if is_exported && !matches!(object.kind(), Kind::ConfigMap | Kind::Secret) {
                mark_object(object, &|_, value| value == filler);
            }
        }
    }
}
