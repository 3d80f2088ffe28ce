//! The index of a container in its pod.

use crate::api::{Container, PodSpec};

/// The index of a container in its pod, with init containers first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ContainerIndex(pub u16);

impl ContainerIndex {
    /// Looks up the container in `spec`.
    #[inline]
    pub fn of(self, spec: &PodSpec) -> Option<&Container> {
        let index = usize::from(self.0);
        match index.checked_sub(spec.init_containers.len()) {
            None => spec.init_containers.get(index),
            Some(rest) => spec.containers.get(rest),
        }
    }

    /// If `runAsNonRoot` is true, returns `Some` with the effective `runAsUser`.
    ///
    /// Source: kubernetes/kubernetes:pkg/securitycontext/util.go `DetermineEffectiveSecurityContext`.
    pub fn must_not_be_root(self, spec: &PodSpec) -> Option<Option<i64>> {
        let setting = |field: &str| self.secured(spec, field);
        let required = setting("runAsNonRoot").and_then(serde_json::Value::as_bool) == Some(true);
        required.then(|| setting("runAsUser").and_then(serde_json::Value::as_i64))
    }

    /// A field of the container's `securityContext`, falling back to the pod's.
    pub fn secured<'s>(self, spec: &'s PodSpec, field: &str) -> Option<&'s serde_json::Value> {
        if spec.rest.is_empty() {
            return None;
        }
        let index = usize::from(self.0);
        let (list, index) = match index.checked_sub(spec.init_containers.len()) {
            None => ("initContainers", index),
            Some(rest) => ("containers", rest),
        };
        let of_container =
            spec.rest.get(list).and_then(|list| list.get(index)?.get("securityContext"));
        let find = |context: Option<&'s serde_json::Value>| {
            field.split('/').try_fold(context?, |value, name| value.get(name))
        };
        find(of_container).or_else(|| find(spec.rest.get("securityContext")))
    }

    /// Whether this is an init container.
    #[inline]
    pub fn is_init(self, spec: &PodSpec) -> bool {
        usize::from(self.0) < spec.init_containers.len()
    }
}
