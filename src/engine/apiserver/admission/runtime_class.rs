//! `RuntimeClass`: requires a pod's RuntimeClass to exist, and applies its overhead and scheduling
//! constraints.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/runtimeclass/admission.go.

use std::sync::Arc;

use serde::de::DeserializeOwned;

use crate::api::{Kind, Labels, Object, ObjectKey, Pod, ResourceList, Toleration, toleration};

use super::super::status_errors::forbidden;
use super::{Attributes, Plugin, Stop};

const OTHER_OVERHEAD: &str =
    "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";
const NO_OVERHEAD: &str =
    "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";

/// The plugin.
pub(super) struct RuntimeClass;

impl Plugin for RuntimeClass {
    fn minds(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` for a class that is not there, and for a pod that contradicts its class.
    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        let Some(Object::Pod(pod)) = object.filter(|_| call.makes_object()) else { return Ok(()) };
        let Some(class) = class_of(call, pod)? else { return Ok(()) };
        let overhead: ResourceList = field(&class, "/overhead/podFixed");
        let selector: Labels = field(&class, "/scheduling/nodeSelector");
        let tolerations: Vec<Toleration> = field(&class, "/scheduling/tolerations");
        if !overhead.is_empty() && pod.spec.overhead != overhead {
            if !pod.spec.overhead.is_empty() {
                return Err(refused(pod, OTHER_OVERHEAD));
            }
            Arc::make_mut(pod).spec.overhead = overhead;
        }
        for (key, value) in selector.iter() {
            match pod.spec.node_selector.get(key) {
                Some(own) if own == value => {}
                Some(own) => {
                    let why = format!(
                        "conflict: runtimeClass.scheduling.nodeSelector[{key}] = {value}; \
                         pod.spec.nodeSelector[{key}] = {own}"
                    );
                    return Err(refused(pod, &why));
                }
                None => {
                    let wider = pod.spec.node_selector.with(key, value);
                    Arc::make_mut(pod).spec.node_selector = wider;
                }
            }
        }
        if !tolerations.is_empty() {
            let all = toleration::merge_tolerations(&pod.spec.tolerations, &tolerations);
            Arc::make_mut(pod).spec.tolerations = all.into();
        }
        Ok(())
    }

    /// Errors: `Forbidden` for an overhead that is not that of the class.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let Some(Object::Pod(pod)) = object.filter(|_| call.makes_object()) else { return Ok(()) };
        let class = class_of(call, pod)?;
        let overhead: ResourceList =
            class.map(|own| field(&own, "/overhead/podFixed")).unwrap_or_default();
        if pod.spec.overhead == overhead {
            return Ok(());
        }
        Err(refused(pod, if overhead.is_empty() { NO_OVERHEAD } else { OTHER_OVERHEAD }))
    }
}

/// The class that a pod names; none if it names none.
fn class_of(call: &Attributes<'_>, pod: &Pod) -> Result<Option<Object>, Stop> {
    let name = pod.spec.rest.get("runtimeClassName").and_then(|name| name.as_str());
    let Some(name) = name.filter(|name| !name.is_empty()) else { return Ok(None) };
    let class = call.find_object(Kind::RuntimeClass, ObjectKey::new("", name))?;
    let missing = || refused(pod, &format!("pod rejected: RuntimeClass {name:?} not found"));
    class.ok_or_else(missing).map(Some)
}

/// What stands at a place in a class; nothing if it is missing.
fn field<T: DeserializeOwned + Default>(class: &Object, pointer: &str) -> T {
    let found = class.meta().rest.at(pointer);
    found.and_then(|own| T::deserialize(own).ok()).unwrap_or_default()
}

fn refused(pod: &Pod, why: &str) -> Stop {
    forbidden(Kind::Pod, &pod.metadata.name, why).into()
}
