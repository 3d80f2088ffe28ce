//! Loads the manifests for the `fits` question, and builds placeholders for referenced objects that the dump
//! omits.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::omitted_values::{PLACEHOLDER_ANNOTATION, shown_json};
use crate::api::{Kind, Object, ObjectKey};
use crate::ask::script::{ScenarioScript, ScriptAction, ScriptStep};
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::{localize, survey};
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::load::{assumed_definitions, load_manifests};
use crate::scenario::plan::{APPLY_AT, Plan};
use crate::scenario::source::ReadError;
use crate::ui_texts::diagnostics::charts::{self, ChartText};

use super::FitExperiment;

impl ClusterDumpStudy {
    /// A plan with one step for each file of manifests.
    pub(crate) fn plan_with_manifests(&self) -> Result<Arc<Plan>, AskError> {
        let step = |file: &String| ScriptStep {
            at: APPLY_AT,
            action: ScriptAction::Apply(file.clone()),
            note: String::new(),
        };
        let steps = self.inputs.manifests.iter().map(step).collect();
        // Add a placeholder expectation. A plan without expectations would produce warnings intended for a
        // different type of verdict.
        let expect = vec!["eventually(that: leader(etcd))".to_owned()];
        self.load_plan(&ScenarioScript { steps, expect, ..self.base.clone() })
    }
}

impl FitExperiment {
    pub(super) fn load(
        study: &ClusterDumpStudy,
        arguments: Vec<String>,
    ) -> Result<FitExperiment, AskError> {
        let name = arguments.join(", ");
        let plan = study.plan_with_manifests()?;
        let objects: Vec<Object> =
            plan.steps.iter().flat_map(|step| step.objects.clone()).collect();
        if objects.is_empty() {
            return Err(AskError::NotApplicable(localize!(
                study.lang,
                ChartText::NothingToApply,
                file = name
            )));
        }
        let files = study.inputs.manifests.iter().zip(&plan.steps);
        let files = files
            .filter(|(_, step)| !step.objects.is_empty())
            .map(|(file, _)| file.clone())
            .collect();
        let subjects = plan
            .caveats
            .iter()
            .filter(|caveat| caveat.turn != CaveatKind::Brings)
            .map(Caveat::subject);
        let unsimulated = subjects
            .filter(|subject| matches!(subject.kind, Kind::Custom(_)))
            .map(|subject| {
                let namespace =
                    if subject.namespace.is_empty() { "default" } else { &subject.namespace };
                ObjectKey::new(namespace, subject.name.as_str())
            })
            .filter(|key| !study.is_ignored(key))
            .collect();
        let (stubs, remarks) = (build_stubs(study, &objects), loader_remarks(study));
        Ok(FitExperiment { arguments, name, files, remarks, objects, stubs, unsimulated })
    }
}

/// Returns notes about the Helm hooks that were skipped and the names that were generated.
fn loader_remarks(study: &ClusterDumpStudy) -> Vec<String> {
    let names: Vec<&str> = study.inputs.manifests.iter().map(String::as_str).collect();
    let read = |name: &str| study.inputs.texts.get(name).cloned().ok_or(ReadError::NotFound);
    let diagnostics = load_manifests(&names, &read).diagnostics.into_iter();
    let remarks = diagnostics.filter(|diagnostic| charts::ALL.contains(&diagnostic.code));
    remarks.map(|diagnostic| format!("{}.", diagnostic.message(study.lang))).collect()
}

/// Builds empty ConfigMaps, Secrets and ServiceAccounts, and CRDs for undefined custom kinds.
fn build_stubs(study: &ClusterDumpStudy, objects: &[Object]) -> Vec<(String, Value)> {
    let mut placeholders = study.dump().placeholders_for(objects);
    // If the dump lists a kind, it shows that the object is missing.
    placeholders.retain(|object| !study.snapshot().dumped_kinds.contains(&object.kind()));
    let empty = placeholders.into_iter().map(|object| {
        let (kind, key) = (object.kind(), object.key());
        let metadata = json!({"name": key.name.as_str(), "namespace": key.namespace.as_str()});
        let mut json = json!({"apiVersion": "v1", "kind": kind.name(), "metadata": metadata});
        if let Some(data) = object.to_json().get("data") {
            json["data"] = shown_json(data.clone());
        }
        if kind != Kind::ServiceAccount {
            json["metadata"]["annotations"] = json!({ PLACEHOLDER_ANNOTATION: "true" });
        }
        (survey::workload_name(&(kind, key)), json)
    });
    let definitions = assumed_definitions(objects, &study.snapshot().objects).into_iter();
    empty.chain(definitions.map(|(name, json)| (format!("crd/{name}"), json))).collect()
}
