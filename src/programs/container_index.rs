//! The index of a container in its pod.

use crate::api::{Container, PodSpec};

/// Which container of a pod: the init containers are counted first, then the others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ContainerIndex(pub u16);

impl ContainerIndex {
    /// The container's place in the lists of `spec`.
    #[inline]
    #[must_use]
    pub fn of(self, spec: &PodSpec) -> Option<&Container> {
        let place = usize::from(self.0);
        match place.checked_sub(spec.init_containers.len()) {
            None => spec.init_containers.get(place),
            Some(rest) => spec.containers.get(rest),
        }
    }

    /// Whether it must not run as root, and then the user that its manifest names.
    ///
    /// Source: kubernetes/kubernetes:pkg/securitycontext/util.go `DetermineEffectiveSecurityContext`.
    #[must_use]
    pub fn must_not_be_root(self, spec: &PodSpec) -> Option<Option<i64>> {
        let said = |field: &str| self.secured(spec, field);
        let demanded = said("runAsNonRoot").and_then(serde_json::Value::as_bool) == Some(true);
        demanded.then(|| said("runAsUser").and_then(serde_json::Value::as_i64))
    }

    /// A field of its `securityContext`, or of the pod's.
    #[must_use]
    pub fn secured<'s>(self, spec: &'s PodSpec, field: &str) -> Option<&'s serde_json::Value> {
        if spec.rest.is_empty() {
            return None;
        }
        let place = usize::from(self.0);
        let (list, place) = match place.checked_sub(spec.init_containers.len()) {
            None => ("initContainers", place),
            Some(rest) => ("containers", rest),
        };
        let own = spec.rest.at(&format!("/{list}/{place}/securityContext/{field}"));
        own.or_else(|| spec.rest.at(&format!("/securityContext/{field}")))
    }

    /// Whether it stands among the init containers.
    #[inline]
    #[must_use]
    pub fn is_init(self, spec: &PodSpec) -> bool {
        usize::from(self.0) < spec.init_containers.len()
    }
}
