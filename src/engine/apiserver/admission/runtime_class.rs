//! `RuntimeClass`: a pod names a way of running containers that the cluster must know.
//!
//! Simplified: the overhead and the node selector of the class are not added.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/runtimeclass/admission.go.

use crate::api::{Kind, Object, ObjectKey};

use super::super::status::forbidden;
use super::{Attributes, Plugin, Stop};

/// The plugin.
pub(super) struct RuntimeClass;

impl Plugin for RuntimeClass {
    fn minds(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` for a class that is not there.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let Some(Object::Pod(pod)) = object.filter(|_| call.makes_object()) else { return Ok(()) };
        let name = pod.spec.rest.get("runtimeClassName").and_then(|name| name.as_str());
        let Some(name) = name.filter(|name| !name.is_empty()) else { return Ok(()) };
        let (kind, key) = (Kind::RuntimeClass, ObjectKey::new("", name));
        if call.known.caches[kind.index()].get(&key).is_some() {
            return Ok(());
        }
        match call.known.beside.read_of(kind, &key) {
            Some(Some(_)) => Ok(()),
            Some(None) => {
                let why = format!("pod rejected: RuntimeClass {name:?} not found");
                Err(forbidden(Kind::Pod, &pod.metadata.name, &why).into())
            }
            None => Err(Stop::Ask(kind, key)),
        }
    }
}
