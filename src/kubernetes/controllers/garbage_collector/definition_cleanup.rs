//! Deletes the objects of a terminating CustomResourceDefinition, then removes its finalizer.
//!
//! Simplified: upstream runs this controller in the API server, and updates the `Terminating` condition.
//! Source: kubernetes/apiextensions-apiserver:pkg/controller/finalizer/crd_finalizer.go.

use crate::api::Object;
use crate::api::custom_resources::CLEANUP_FINALIZER;
use crate::kernel::Span;
use crate::wire::api::{ApiCall, ApiOk, DeletionPropagation, ListWatchScope};

use super::super::controller_trait::{CallResult, ControllerView, ReconcilePlan, is_failure};
use super::{
    GcPhase, ObjectIdentity, build_delete_call, is_awaiting_finalizer, remove_finalizer_call,
};

/// How often to check whether the finalizers of the remaining objects have been removed.
const POLL_PERIOD: Span = Span::secs(5);

/// Lists a terminating CRD's custom resources directly from the API server, because the cache for that kind
/// may not have synced yet.
pub(super) fn list_instances(
    view: &ControllerView<'_>,
    id: &ObjectIdentity,
) -> ReconcilePlan<GcPhase> {
    if let Some(Object::Stored(crd)) = view.caches.object(id.kind, &id.key)
        && is_awaiting_finalizer(&crd.metadata, &CLEANUP_FINALIZER)
        && let Some(definition) = crd.definition()
    {
        let list = ApiCall::List { kind: definition.kind(), scope: ListWatchScope::default() };
        return ReconcilePlan::then(vec![list], GcPhase::Fresh);
    }
    ReconcilePlan::done()
}

/// Continues the cleanup when the list request or the delete requests have returned.
pub(super) fn resume(
    view: &ControllerView<'_>,
    id: &ObjectIdentity,
    results: &[CallResult],
) -> ReconcilePlan<GcPhase> {
    let items = match results {
        [Ok(ApiOk::List { items, .. })] => items,
        _ if results.iter().any(is_failure) => return ReconcilePlan::retry(),
        _ if results.iter().any(Result::is_ok) => return list_instances(view, id),
        _ => return ReconcilePlan::done_until(POLL_PERIOD),
    };
    let live = items.iter().filter(|object| !object.meta().is_terminating());
    let calls: Vec<ApiCall> =
        live.map(|object| build_delete_call(object, DeletionPropagation::Background)).collect();
    if items.is_empty() {
        ReconcilePlan::last(vec![remove_finalizer_call(id, CLEANUP_FINALIZER)])
    } else if calls.is_empty() {
        ReconcilePlan::done_until(POLL_PERIOD)
    } else {
        ReconcilePlan::then(calls, GcPhase::Fresh)
    }
}
