//! Rejects predicates that their object could never satisfy.

use super::ScenarioChecker;
use super::name_resolution::POD_OWNERS;
use crate::api::Kind;
use crate::scalar_types::ObjectRef;
use crate::syntax_tree::spanned::Spanned;

/// The kinds that report readiness or ready replicas.
const READY_KINDS: &[Kind] = &[
    Kind::Pod,
    Kind::Node,
    Kind::Deployment,
    Kind::ReplicaSet,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::ReplicationController,
];

impl ScenarioChecker<'_> {
    /// Checks the object of a `ready` or `available` predicate.
    pub(crate) fn check_readiness_target(&mut self, reference: &Spanned<ObjectRef>) {
        if self.check_kind_is_one_of(reference, READY_KINDS) {
            self.object(reference);
        }
    }

    /// Checks that the object of a `pods` predicate can control, select, run or contain pods. Custom
    /// resources are allowed.
    pub(crate) fn check_pod_source(&mut self, reference: &Spanned<ObjectRef>) {
        let kinds = [POD_OWNERS, &[Kind::CronJob, Kind::Service, Kind::Node, Kind::Namespace]];
        if matches!(reference.value.kind, Kind::Custom(_))
            || self.check_kind_is_one_of(reference, &kinds.concat())
        {
            self.object(reference);
        }
    }

    pub(crate) fn check_condition_target(&mut self, reference: &Spanned<ObjectRef>) {
        self.object(reference);
        let path = Spanned { value: "status.conditions".to_owned().into(), span: reference.span };
        self.field(reference, &path);
    }
}
