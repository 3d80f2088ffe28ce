//! The `Describe` trait: the kind-specific behavior that each kind's file implements.
//!
//! Generic code calls these methods instead of matching on the kind. Each method has a default implementation
//! for kinds that do not need it.

use std::sync::Arc;

use super::conditions::Conditions;
use super::kind_metadata::KindMetadata;
use super::pod::{PodSpec, PodTemplateSpec};
use super::printer_columns::Column;
use super::validation::FieldError;

/// The replica counts and rollout state of a workload.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WorkloadProgress {
    /// The desired number of pods.
    pub wanted: i32,
    /// The current number of pods.
    pub have: i32,
    /// The number of ready pods.
    pub ready: i32,
    /// The number of available pods.
    pub available: i32,
    /// The number of pods with the latest template.
    pub updated: i32,
    /// Whether the rollout is complete, as defined by `kubectl rollout status`.
    pub rolled_out: bool,
}

/// The metadata, defaulting and validation of one kind.
///
/// Source of the names: kubernetes/apiserver:pkg/registry/rest/{create,update}.go.
pub trait Describe: Clone + 'static {
    /// The kind's names, scope and etcd prefix.
    const FACTS: KindMetadata;

    /// The columns of `kubectl get`. If empty, name and age are shown.
    const COLUMNS: &'static [Column<Self>] = &[];

    /// The approximate size of an object in etcd, in bytes.
    ///
    /// Simplified: this is an estimate, because objects are not serialized during a run.
    const TYPICAL_SIZE: usize = 500;

    /// Returns the status conditions.
    fn conditions(&self) -> Option<&Conditions> {
        None
    }

    /// Returns the status conditions mutably.
    fn conditions_mut(&mut self) -> Option<&mut Conditions> {
        None
    }

    /// Returns the pod template.
    fn template(&self) -> Option<&PodTemplateSpec> {
        None
    }

    /// Returns the spec of the pod or pod template, with its JSON path.
    fn pod_spec(&self) -> Option<(&'static [&'static str], &PodSpec)> {
        Some((&["spec", "template", "spec"], &self.template()?.spec))
    }

    /// Returns the spec of the pod or pod template mutably.
    fn pod_spec_mut(&mut self) -> Option<&mut PodSpec> {
        None
    }

    /// Returns the desired replica count, for kinds with a `scale` subresource.
    fn replicas(&self) -> Option<i32> {
        None
    }

    /// Sets the desired replica count. Returns `false` if the kind has none.
    fn set_replicas(&mut self, _replicas: i32) -> bool {
        false
    }

    /// Returns the rollout progress, for workload kinds.
    fn progress(&self) -> Option<WorkloadProgress> {
        None
    }

    /// Resets the status of a new object, discarding the one sent by the client.
    fn prepare_for_create(&mut self) {}

    /// Preserves server-managed fields, such as allocated addresses, on update.
    fn prepare_for_update(&mut self, _stored: &Self) {}

    /// Copies the status of `from`.
    fn take_status(&mut self, _from: &Self) {}

    /// Whether the specs are equal.
    fn same_spec(&self, _other: &Self) -> bool {
        true
    }

    /// Applies defaults. The object is copied only if it changes.
    fn complete(_this: &mut Arc<Self>) {}

    /// Validates the object, except for its metadata.
    fn check(&self, _errors: &mut Vec<FieldError>) {}

    /// Validates the object as an update of `stored`.
    fn check_update(&self, _stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
    }
}

/// Implements the `Describe` methods for a status with conditions.
macro_rules! status_with_conditions {
    () => {
        fn conditions(&self) -> Option<&$crate::api::Conditions> {
            Some(&self.status.conditions)
        }

        fn conditions_mut(&mut self) -> Option<&mut $crate::api::Conditions> {
            Some(&mut self.status.conditions)
        }

        fn take_status(&mut self, from: &Self) {
            self.status = from.status.clone();
        }
    };
}
pub(super) use status_with_conditions;

/// Implements the `Describe` methods for a kind with a pod template and a replica count.
macro_rules! replicas_of_a_template {
    () => {
        fn template(&self) -> Option<&$crate::api::PodTemplateSpec> {
            Some(&self.spec.template)
        }

        fn pod_spec_mut(&mut self) -> Option<&mut $crate::api::PodSpec> {
            Some(&mut self.spec.template.spec)
        }

        fn replicas(&self) -> Option<i32> {
            Some(self.spec.replicas)
        }

        fn set_replicas(&mut self, replicas: i32) -> bool {
            self.spec.replicas = replicas;
            true
        }

        fn prepare_for_create(&mut self) {
            self.status = Default::default();
        }

        fn same_spec(&self, other: &Self) -> bool {
            self.spec == other.spec
        }
    };
}
pub(super) use replicas_of_a_template;
