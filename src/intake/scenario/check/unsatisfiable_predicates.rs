//! Refuses predicates about objects that could never satisfy them, so that what is accepted can be
//! evaluated.

use super::Check;
use super::name_resolution::POD_OWNERS;
use crate::api::Kind;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::syntax_tree::spanned::Spanned;

/// The kinds that are ready, or count ready replicas.
const READY: &[Kind] = &[
    Kind::Pod,
    Kind::Node,
    Kind::Deployment,
    Kind::ReplicaSet,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::ReplicationController,
];

impl Check<'_> {
    /// The object of `ready` or `available`.
    pub(in crate::scenario) fn readiness(&mut self, of: &Spanned<ObjectRef>) {
        if self.of_kind(of, READY) {
            self.object(of);
        }
    }

    /// The object of `pods`: one that controls, selects, runs or contains pods. A custom resource may
    /// control some.
    pub(in crate::scenario) fn pod_source(&mut self, of: &Spanned<ObjectRef>) {
        let kinds = [POD_OWNERS, &[Kind::CronJob, Kind::Service, Kind::Node, Kind::Namespace]];
        if matches!(of.value.kind, Kind::Custom(_)) || self.of_kind(of, &kinds.concat()) {
            self.object(of);
        }
    }

    /// The object of `condition`.
    pub(in crate::scenario) fn conditions(&mut self, of: &Spanned<ObjectRef>) {
        self.object(of);
        let path = Spanned { value: "status.conditions".to_owned().into(), span: of.span };
        self.field(of, &path);
    }
}
