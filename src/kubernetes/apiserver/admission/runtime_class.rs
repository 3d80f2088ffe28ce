//! `RuntimeClass`: requires a pod's RuntimeClass to exist, and applies its overhead and scheduling
//! constraints.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/runtimeclass/admission.go.

use std::sync::Arc;

use serde::de::DeserializeOwned;

use crate::api::{Kind, Labels, Object, ObjectKey, Pod, ResourceList, Toleration, toleration};

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Plugin};

const OVERHEAD_MISMATCH: &str =
    "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";
const NO_OVERHEAD: &str =
    "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";

pub(super) struct RuntimeClass;

impl Plugin for RuntimeClass {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` if the class does not exist or the pod conflicts with it.
    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        let Some(Object::Pod(pod)) = object.filter(|_| call.is_object_creation()) else {
            return Ok(());
        };
        let Some(class) = find_class(call, pod)? else { return Ok(()) };
        let overhead: ResourceList = field_or_default(&class, "/overhead/podFixed");
        let selector: Labels = field_or_default(&class, "/scheduling/nodeSelector");
        let tolerations: Vec<Toleration> = field_or_default(&class, "/scheduling/tolerations");
        if !overhead.is_empty() && pod.spec.overhead != overhead {
            if !pod.spec.overhead.is_empty() {
                return Err(pod_forbidden_error(pod, OVERHEAD_MISMATCH));
            }
            Arc::make_mut(pod).spec.overhead = overhead;
        }
        for (key, value) in selector.iter() {
            match pod.spec.node_selector.get(key) {
                Some(existing) if existing == value => {}
                Some(existing) => {
                    let reason = format!(
                        "conflict: runtimeClass.scheduling.nodeSelector[{key}] = {value}; \
                         pod.spec.nodeSelector[{key}] = {existing}"
                    );
                    return Err(pod_forbidden_error(pod, &reason));
                }
                None => {
                    let merged = pod.spec.node_selector.with(key, value);
                    Arc::make_mut(pod).spec.node_selector = merged;
                }
            }
        }
        if !tolerations.is_empty() {
            let merged = toleration::merge_tolerations(&pod.spec.tolerations, &tolerations);
            Arc::make_mut(pod).spec.tolerations = merged.into();
        }
        Ok(())
    }

    /// Errors: `Forbidden` if the pod's overhead differs from the class's.
    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let Some(Object::Pod(pod)) = object.filter(|_| call.is_object_creation()) else {
            return Ok(());
        };
        let class = find_class(call, pod)?;
        let overhead: ResourceList =
            class.map(|class| field_or_default(&class, "/overhead/podFixed")).unwrap_or_default();
        if pod.spec.overhead == overhead {
            return Ok(());
        }
        Err(pod_forbidden_error(
            pod,
            if overhead.is_empty() { NO_OVERHEAD } else { OVERHEAD_MISMATCH },
        ))
    }
}

/// Looks up the pod's RuntimeClass, if it specifies one.
fn find_class(call: &Attributes<'_>, pod: &Pod) -> Result<Option<Object>, AdmissionStop> {
    let name = pod.spec.rest.get("runtimeClassName").and_then(|name| name.as_str());
    let Some(name) = name.filter(|name| !name.is_empty()) else { return Ok(None) };
    let class = call.find_object(Kind::RuntimeClass, ObjectKey::new("", name))?;
    let missing =
        || pod_forbidden_error(pod, &format!("pod rejected: RuntimeClass {name:?} not found"));
    class.ok_or_else(missing).map(Some)
}

/// Deserializes the field at a JSON pointer, or returns the default.
fn field_or_default<T: DeserializeOwned + Default>(class: &Object, pointer: &str) -> T {
    let found = class.meta().rest.at(pointer);
    found.and_then(|json| T::deserialize(json).ok()).unwrap_or_default()
}

fn pod_forbidden_error(pod: &Pod, reason: &str) -> AdmissionStop {
    forbidden(Kind::Pod, &pod.metadata.name, reason).into()
}
