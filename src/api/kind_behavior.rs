//! The `Describe` trait: the kind-specific behavior that each kind's file implements.
//!
//! Whoever must treat all kinds alike asks these questions and names no kind. Each has an answer
//! for kinds that have nothing to say to it.

use std::sync::Arc;

use super::conditions::Conditions;
use super::kind_metadata::Facts;
use super::pod::{PodSpec, PodTemplateSpec};
use super::printer_columns::Column;
use super::validation::FieldError;

/// How far a workload is with its pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// How many it should have.
    pub wanted: i32,
    /// How many there are.
    pub have: i32,
    /// Those that are ready.
    pub ready: i32,
    /// Those that have been ready long enough.
    pub available: i32,
    /// Those with the newest template.
    pub updated: i32,
    /// Whether a rollout is over, as `kubectl rollout status` says.
    pub rolled_out: bool,
}

/// The facts and rules of one kind.
///
/// Source of the names: kubernetes/apiserver:pkg/registry/rest/{create,update}.go.
pub trait Describe: Clone + 'static {
    /// Names, scope, place in etcd.
    const FACTS: Facts;

    /// The columns of `kubectl get`; with none it lists name and age.
    const COLUMNS: &'static [Column<Self>] = &[];

    /// About how many bytes an object takes in etcd.
    ///
    /// Simplified: a typical size; nobody serialises objects inside a run.
    const TYPICAL_SIZE: usize = 500;

    /// Its status conditions.
    fn conditions(&self) -> Option<&Conditions> {
        None
    }

    /// Its status conditions, to change.
    fn conditions_mut(&mut self) -> Option<&mut Conditions> {
        None
    }

    /// The template that pods are made from.
    fn template(&self) -> Option<&PodTemplateSpec> {
        None
    }

    /// The spec of the pod that it is or makes, and where that stands in the object's JSON.
    fn pod_spec(&self) -> Option<(&'static [&'static str], &PodSpec)> {
        Some((&["spec", "template", "spec"], &self.template()?.spec))
    }

    /// The spec of the pod that it is or makes, to change.
    fn pod_spec_mut(&mut self) -> Option<&mut PodSpec> {
        None
    }

    /// The wanted number of replicas, of kinds with a `scale` subresource.
    fn replicas(&self) -> Option<i32> {
        None
    }

    /// Sets the wanted number of replicas; whether there is one.
    fn set_replicas(&mut self, _replicas: i32) -> bool {
        false
    }

    /// How far it is with its pods, of kinds that make and replace pods.
    fn progress(&self) -> Option<Progress> {
        None
    }

    /// A new object gets the status that the server gives it, not the one that was sent.
    fn prepare_for_create(&mut self) {}

    /// A write of the main part keeps what is not its own, such as addresses that were given.
    fn prepare_for_update(&mut self, _stored: &Self) {}

    /// Takes over the status of `from`, and nothing else.
    fn take_status(&mut self, _from: &Self) {}

    /// Whether the wanted states are the same.
    fn same_spec(&self, _other: &Self) -> bool {
        true
    }

    /// Fills in what nobody stated; an object that lacks nothing stays shared.
    fn complete(_this: &mut Arc<Self>) {}

    /// Finds everything that is wrong with it, but for its metadata.
    fn check(&self, _errors: &mut Vec<FieldError>) {}

    /// Finds everything that is wrong with it as a change of `stored`.
    fn check_update(&self, _stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
    }
}

/// The answers of a kind whose status has conditions.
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

/// The answers of a kind that makes pods from a template, in the number of its replicas.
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
