//! The identity of a StatefulSet pod: its name, ordinal and claims.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::pod_volumes::{PersistentVolumeClaimVolumeSource, Volume};
use crate::api::stateful_set::{StatefulSetSpec, UpdateStrategyType};
use crate::api::{Kind, Object, ObjectMeta, Pod, PodTemplateSpec, StatefulSet, Str};

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_revisions::LABEL_REVISION;

/// The label that holds the pod's name, so that a Service can select a single pod.
/// Source: kubernetes/api:apps/v1/types.go `StatefulSetPodNameLabel`.
pub const LABEL_POD_NAME: Str = arcstr::literal!("statefulset.kubernetes.io/pod-name");
/// The label that holds the pod's ordinal. Source: as above, `PodIndexLabel`.
pub const LABEL_POD_INDEX: Str = arcstr::literal!("apps.kubernetes.io/pod-index");

/// Splits a pod name into StatefulSet name and ordinal. Returns `("", -1)` if there is no ordinal.
pub fn parse_set_name_and_ordinal(name: &str) -> (&str, i32) {
    match name.rsplit_once('-') {
        Some((parent, digits))
            if !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit()) =>
        {
            (parent, digits.parse().unwrap_or(-1))
        }
        Some(_) | None => ("", -1),
    }
}

/// The pod's ordinal, or -1.
pub fn ordinal(pod: &Pod) -> i32 {
    parse_set_name_and_ordinal(&pod.metadata.name).1
}

/// Whether the pod's name belongs to the StatefulSet.
pub fn is_member_of(set: &StatefulSet, pod: &Pod) -> bool {
    parse_set_name_and_ordinal(&pod.metadata.name).0 == set.metadata.name
}

/// Whether `ordinal` is within the desired range.
pub fn is_in_range(spec: &StatefulSetSpec, ordinal: i32) -> bool {
    let start = spec.start();
    ordinal >= start && ordinal - start < spec.replicas
}

/// Whether the pod's name, namespace and name label match the StatefulSet.
pub fn has_matching_identity(set: &StatefulSet, pod: &Pod) -> bool {
    let meta = &pod.metadata;
    let (parent, ordinal) = parse_set_name_and_ordinal(&meta.name);
    ordinal >= 0
        && parent == set.metadata.name
        && meta.name == format!("{}-{ordinal}", set.metadata.name)
        && meta.namespace == set.metadata.namespace
        && meta.labels.get(&LABEL_POD_NAME) == Some(&meta.name)
}

fn template_name(template: &Value) -> &str {
    template["metadata"]["name"].as_str().unwrap_or_default()
}

fn claim_name(set: &StatefulSet, template: &Value, ordinal: i32) -> Str {
    format!("{}-{}-{ordinal}", template_name(template), set.metadata.name).into()
}

pub(super) fn claim_names(set: &StatefulSet, ordinal: i32) -> impl Iterator<Item = Str> {
    set.spec.volume_claim_templates.iter().map(move |template| claim_name(set, template, ordinal))
}

pub(super) fn build_claims(set: &StatefulSet, ordinal: i32) -> Vec<Object> {
    let claim = |template: &Value| {
        let mut json = template.clone();
        let name = claim_name(set, template, ordinal);
        if !json.get("metadata").is_some_and(Value::is_object) {
            json["metadata"] = json!({});
        }
        json["metadata"]["name"] = name.as_str().into();
        json["metadata"]["namespace"] = set.metadata.namespace.as_str().into();
        for (key, value) in set.spec.selector.match_labels.iter() {
            json["metadata"]["labels"][key.as_str()] = value.as_str().into();
        }
        Object::from_json(Kind::PersistentVolumeClaim, json).ok()
    };
    set.spec.volume_claim_templates.iter().filter_map(claim).collect()
}

/// Whether the pod has a volume for each of its claims.
pub fn has_all_claim_volumes(set: &StatefulSet, pod: &Pod) -> bool {
    let ordinal = ordinal(pod);
    let has_volume = |template: &Value| {
        let mut volumes = pod.spec.volumes.iter();
        let volume = volumes.find(|volume| volume.name == *template_name(template));
        let claim = volume.and_then(|volume| volume.persistent_volume_claim.as_ref());
        claim.is_some_and(|claim| claim.claim_name == claim_name(set, template, ordinal))
    };
    ordinal >= 0 && set.spec.volume_claim_templates.iter().all(has_volume)
}

/// Sets the pod's name, namespace and identity labels.
pub fn update_identity(set: &StatefulSet, pod: &mut Pod) {
    let ordinal = ordinal(pod);
    let name: Str = format!("{}-{ordinal}", set.metadata.name).into();
    let meta = &mut pod.metadata;
    meta.labels =
        meta.labels.with(LABEL_POD_NAME, name.clone()).with(LABEL_POD_INDEX, ordinal.to_string());
    meta.name = name;
    meta.namespace = set.metadata.namespace.clone();
}

/// Adds a volume for each claim, replacing volumes of the same name.
pub fn update_storage(set: &StatefulSet, pod: &mut Pod) {
    let templates = &set.spec.volume_claim_templates;
    if templates.is_empty() {
        return;
    }
    let ordinal = ordinal(pod);
    let claim_volume = |template: &Value| {
        let claim_name = claim_name(set, template, ordinal);
        let claim = PersistentVolumeClaimVolumeSource { claim_name, read_only: false };
        Volume {
            name: template_name(template).into(),
            persistent_volume_claim: Some(Arc::new(claim)),
            ..Volume::default()
        }
    };
    let mut volumes: Vec<Volume> = templates.iter().map(claim_volume).collect();
    // Keep the untyped fields of the other volumes aligned with their new positions.
    let untyped = pod.spec.rest.get("volumes").and_then(Value::as_array).cloned();
    let mut rest = vec![Value::Null; volumes.len()];
    for (index, volume) in pod.spec.volumes.iter().enumerate() {
        if !templates.iter().any(|template| volume.name == *template_name(template)) {
            volumes.push(volume.clone());
            rest.push(
                untyped
                    .as_ref()
                    .and_then(|untyped| untyped.get(index))
                    .cloned()
                    .unwrap_or_default(),
            );
        }
    }
    pod.spec.volumes = volumes.into();
    if untyped.is_some() {
        pod.spec.rest.set("volumes", Some(Value::Array(rest)));
    }
}

/// Builds the pod for `ordinal` from `template`.
pub fn new_pod(set: &StatefulSet, template: &PodTemplateSpec, ordinal: i32) -> Pod {
    let metadata = ObjectMeta {
        name: format!("{}-{ordinal}", set.metadata.name).into(),
        generate_name: format!("{}-", set.metadata.name).into(),
        namespace: set.metadata.namespace.clone(),
        labels: template.metadata.labels.clone(),
        annotations: template.metadata.annotations.clone(),
        owner_references: vec![owner_reference(Kind::StatefulSet, &set.metadata)].into(),
        ..ObjectMeta::default()
    };
    let mut pod = Pod { metadata, spec: template.spec.clone(), ..Pod::default() };
    update_identity(set, &mut pod);
    pod.spec.rest.set("hostname", Some(pod.metadata.name.as_str().into()));
    let service = &set.spec.service_name;
    pod.spec.rest.set("subdomain", (!service.is_empty()).then(|| service.as_str().into()));
    update_storage(set, &mut pod);
    pod
}

/// A template with the name of its revision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TemplateRevision {
    /// The name of the ControllerRevision, which pods carry as a label.
    pub revision: Str,
    pub template: PodTemplateSpec,
}

/// Builds a pod from the current or the update revision, depending on its ordinal.
pub fn new_versioned_pod(
    set: &StatefulSet,
    (current, update): (&TemplateRevision, &TemplateRevision),
    ordinal: i32,
) -> Pod {
    let spec = &set.spec;
    let strategy = &spec.update_strategy;
    let keeps_current = match &strategy.rolling_update {
        Some(bounds) => ordinal < spec.start().saturating_add(bounds.partition),
        None => {
            strategy.kind == UpdateStrategyType::RollingUpdate
                && ordinal < spec.start().saturating_add(set.status.current_replicas)
        }
    };
    let version = if keeps_current { current } else { update };
    let mut pod = new_pod(set, &version.template, ordinal);
    pod.metadata.labels = pod.metadata.labels.with(LABEL_REVISION, version.revision.clone());
    pod
}

/// The pod's revision label, or an empty string.
pub fn pod_revision_label(pod: &Pod) -> &str {
    pod.metadata.labels.get(&LABEL_REVISION).map_or("", Str::as_str)
}
