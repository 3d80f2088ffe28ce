//! Finds the other workloads that an autoscaler measures, because the selector of its target matches their pods.

use crate::api::{HorizontalPodAutoscaler, Kind, LabelSelector, Object, printer_columns};
use crate::fact_sentence::object_name;
use crate::kernel::SimTime;
use crate::runner::Run;
use crate::simulation_texts::autoscaling::ScalingCauseText;
use crate::simulation_texts::{Key as _, Lang};
use crate::story::list_names;

use super::scale_target;

/// The kinds whose pods keep running.
const KINDS: [Kind; 6] = [
    Kind::Deployment,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::ReplicaSet,
    Kind::ReplicationController,
    Kind::Pod,
];

/// The selector by which an autoscaler finds the pods to measure.
fn target_selector(run: &Run, scaler: &HorizontalPodAutoscaler) -> Option<LabelSelector> {
    let (kind, key) = scale_target(scaler);
    let target = run.seen()?.model.get(kind, &key)?;
    // The selector of a custom resource is elsewhere, and the owner of a target has the same pods.
    if !KINDS.contains(&kind) || target.meta().controller().is_some() {
        return None;
    }
    let selector = target.to_json()["spec"]["selector"].clone();
    if kind == Kind::ReplicationController {
        return serde_json::from_value(selector).ok().map(LabelSelector::of);
    }
    serde_json::from_value(selector).ok()
}

/// Whether an object is a workload or a bare pod other than the target, whose pods `selector` matches.
fn is_also_measured(
    object: &Object,
    scaler: &HorizontalPodAutoscaler,
    selector: &LabelSelector,
) -> bool {
    let meta = object.meta();
    let labels = object.template().map_or(&meta.labels, |template| &template.metadata.labels);
    KINDS.contains(&object.kind())
        && meta.namespace == scaler.metadata.namespace
        && meta.controller().is_none()
        && selector.matches(labels)
        && (object.kind(), object.key()) != scale_target(scaler)
}

/// Names the other workloads that the autoscaler measured at `at`, if there are any.
pub(crate) fn describe_other_workloads(
    run: &Run,
    scaler: &HorizontalPodAutoscaler,
    at: SimTime,
    lang: Lang,
) -> Option<String> {
    let (model, selector) = (&run.seen()?.model, target_selector(run, scaler)?);
    let mut names = Vec::new();
    for kind in KINDS {
        for object in model.in_namespace(kind, &scaler.metadata.namespace) {
            let existed = object.meta().creation_timestamp.is_none_or(|created| created.0 <= at);
            if existed && is_also_measured(object, scaler, &selector) {
                names.push(object_name(kind, &object.key()));
            }
        }
    }
    if names.is_empty() {
        return None;
    }
    let (kind, key) = scale_target(scaler);
    let args = [
        ("target", object_name(kind, &key)),
        ("selector", printer_columns::selector(&selector)),
        ("names", list_names(lang, names)),
    ];
    Some(ScalingCauseText::OtherWorkloads.fill(lang, &args))
}
