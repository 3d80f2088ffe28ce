//! Namespace controller: deletes the contents of a terminating namespace, then finalizes it.
//!
//! A sync re-reads the namespace, lists every kind in it, deletes the objects and lists again. If nothing
//! remains, it removes the `kubernetes` finalizer; otherwise it requeues to allow for pod grace periods.
//! While an APIService is unavailable its kinds cannot be listed, so the namespace stays Terminating after
//! the rest is deleted.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: objects are deleted one by one; upstream uses `deletecollection`.
//! Source: kubernetes/kubernetes:pkg/controller/namespace/{namespace_controller.go,
//! deletion/namespaced_resources_deleter.go}.

use crate::api::small_core_kinds::FINALIZER_KUBERNETES;
use crate::api::{Condition, Kind, Namespace, Object, ObjectKey, Str, Time};
use crate::client::RetryLimit;
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{
    ApiCall, ApiOk, DeleteOptions, ListWatchScope, ObjectPart, Patch, VerbAndSubresource,
};

use super::api_service_availability;
use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, NextStep, QueueHandle, ReconcilePlan, is_failure,
    response_object,
};
use super::informers::InformerEvent;

/// The delay before cleanup starts, so that every API server has observed the deletion.
/// Source: kubernetes/kubernetes:pkg/controller/namespace/namespace_controller.go
/// `namespaceDeletionGracePeriod`.
pub const NAMESPACE_DELETION_GRACE_PERIOD: Span = Span::secs(5);
/// The maximum retry backoff.
/// Source: kubernetes/kubernetes:pkg/controller/namespace/namespace_controller.go.
const RETRY_MAX: Span = Span::secs(60);

#[derive(Clone, Debug)]
pub struct NamespaceController;

/// The step of the sync that is waiting for API responses.
#[derive(Clone, Debug)]
pub enum NamespaceSyncPhase {
    /// Re-reading the namespace.
    Fresh,
    /// Listing the objects in the namespace.
    List(Object),
    /// Deleting the objects in the namespace.
    Delete(Object),
    /// The controller is listing the objects that remain in the namespace.
    Count(Object),
}

impl Controller for NamespaceController {
    type Key = ObjectKey;
    type Progress = NamespaceSyncPhase;

    const NAME: &'static str = "namespace-controller";
    const KINDS: &'static [Kind] = &[Kind::Namespace];

    fn new(_config: &Config) -> Self {
        NamespaceController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_namespace_syncs
    }

    fn retry_limit() -> RetryLimit {
        RetryLimit { max: RETRY_MAX, qps: 0, ..RetryLimit::default() }
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call)
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if change.new.as_ref().is_some_and(|namespace| namespace.meta().is_terminating()) {
            queue.add_after(change.key(), NAMESPACE_DELETION_GRACE_PERIOD);
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<NamespaceSyncPhase> {
        let cached = view.caches.get::<Namespace>(key);
        if !cached.is_some_and(|namespace| namespace.metadata.is_terminating()) {
            return ReconcilePlan::done();
        }
        let call = ApiCall::Get { kind: Kind::Namespace, key: key.clone() };
        ReconcilePlan::then(vec![call], NamespaceSyncPhase::Fresh)
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        progress: NamespaceSyncPhase,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<NamespaceSyncPhase> {
        if results.iter().any(is_failure) {
            return ReconcilePlan::retry();
        }
        match progress {
            NamespaceSyncPhase::Fresh => match results.first().and_then(response_object) {
                Some(object) if needs_finalizing(object) => ReconcilePlan::then(
                    list_calls_for_all_kinds(view, &key.name),
                    NamespaceSyncPhase::List(object.clone()),
                ),
                Some(_) | None => ReconcilePlan::done(),
            },
            NamespaceSyncPhase::List(namespace) => {
                let calls = listed_objects(&results).map(build_delete_call).collect();
                ReconcilePlan::then(calls, NamespaceSyncPhase::Delete(namespace))
            }
            NamespaceSyncPhase::Delete(namespace) => ReconcilePlan::then(
                list_calls_for_all_kinds(view, &key.name),
                NamespaceSyncPhase::Count(namespace),
            ),
            NamespaceSyncPhase::Count(namespace) => finalize_if_empty(view, &namespace, &results),
        }
    }
}

fn needs_finalizing(object: &Object) -> bool {
    let namespace = object.as_kind::<Namespace>();
    namespace.is_some_and(|namespace| {
        namespace.metadata.is_terminating()
            && namespace.spec.finalizers.contains(&FINALIZER_KUBERNETES)
    })
}

/// Lists every kind of object in a namespace, custom ones included.
fn list_calls_for_all_kinds(view: &ControllerView<'_>, namespace: &Str) -> Vec<ApiCall> {
    let scope = ListWatchScope { namespace: Some(namespace.clone()), ..ListWatchScope::default() };
    let kinds = Kind::ALL.into_iter().chain(view.caches.custom_kinds());
    let kinds = kinds.filter(|kind| kind.is_namespaced());
    kinds.map(|kind| ApiCall::List { kind, scope: scope.clone() }).collect()
}

fn listed_objects(results: &[CallResult]) -> impl Iterator<Item = &Object> {
    results.iter().flat_map(|result| match result {
        Ok(ApiOk::List { items, .. }) => &items[..],
        Ok(ApiOk::Object(_) | ApiOk::Token(_) | ApiOk::Done) | Err(_) => &[],
    })
}

fn build_delete_call(object: &Object) -> ApiCall {
    let options = DeleteOptions { uid: Some(object.meta().uid), ..DeleteOptions::default() };
    ApiCall::Delete { kind: object.kind(), key: object.key(), options }
}

/// The conditions that describe the namespace's remaining contents.
///
/// Source: kubernetes/kubernetes:pkg/controller/namespace/deletion/status_condition_utils.go.
fn deletion_conditions(results: &[CallResult], undiscovered: &[String]) -> Vec<Condition> {
    let mut kinds: OrderedMap<String, usize> = OrderedMap::new();
    let mut finalizers: OrderedMap<&Str, usize> = OrderedMap::new();
    for object in listed_objects(results) {
        let facts = object.kind().facts();
        *kinds.entry(format!("{}.{}", facts.plural, facts.group())).or_default() += 1;
        for finalizer in &object.meta().finalizers {
            *finalizers.entry(finalizer).or_default() += 1;
        }
    }
    let condition = |kind: &'static str, is_true: bool, reason: &'static str, message: String| {
        Condition::new(kind.into(), is_true, reason.into(), message.into())
    };
    let remaining: Vec<String> = kinds
        .iter()
        .map(|(kind, count)| format!("{kind} has {count} resource instances"))
        .collect();
    let blocking: Vec<String> = finalizers
        .iter()
        .map(|(name, count)| format!("{name} in {count} resource instances"))
        .collect();
    let (content, finalizing) = (
        format!("Some resources are remaining: {}", remaining.join(", ")),
        format!("Some content in the namespace has finalizers remaining: {}", blocking.join(", ")),
    );
    let removed = "All content successfully removed".to_owned();
    let finalized = "All content-preserving finalizers finished".to_owned();
    let parsed = "All legacy kube types successfully parsed".to_owned();
    let deleted = "All content successfully deleted, may be waiting on finalization".to_owned();
    vec![
        discovery_condition(undiscovered),
        condition(
            "NamespaceDeletionGroupVersionParsingFailure",
            false,
            "ParsedGroupVersions",
            parsed,
        ),
        condition("NamespaceDeletionContentFailure", false, "ContentDeleted", deleted),
        if remaining.is_empty() {
            condition("NamespaceContentRemaining", false, "ContentRemoved", removed)
        } else {
            condition("NamespaceContentRemaining", true, "SomeResourcesRemain", content)
        },
        if blocking.is_empty() {
            condition("NamespaceFinalizersRemaining", false, "ContentHasNoFinalizers", finalized)
        } else {
            condition("NamespaceFinalizersRemaining", true, "SomeFinalizersRemain", finalizing)
        },
    ]
}

/// Builds the namespace condition that lists the API group versions for which discovery failed.
///
/// Source: as above, `ProcessDiscoverResourcesErr`; kubernetes/client-go:discovery
/// `ErrGroupDiscoveryFailed`, `StaleGroupVersionError`.
fn discovery_condition(undiscovered: &[String]) -> Condition {
    let kind = arcstr::literal!("NamespaceDeletionDiscoveryFailure");
    if undiscovered.is_empty() {
        let message = "All resources successfully discovered".into();
        return Condition::new(kind, false, "ResourcesDiscovered".into(), message);
    }
    let stale = |name: &String| format!("{name}: stale GroupVersion discovery: {name}");
    let message = format!(
        "Discovery failed for some groups, {} failing: unable to retrieve the complete list of \
         server APIs: {}",
        undiscovered.len(),
        undiscovered.iter().map(stale).collect::<Vec<_>>().join(", ")
    );
    Condition::new(kind, true, "DiscoveryFailed".into(), message.into())
}

/// Patches the conditions if any changed.
fn conditions_patch_call(
    namespace: &Object,
    desired: Vec<Condition>,
    now: Time,
) -> Option<ApiCall> {
    let mut conditions = namespace.conditions().cloned().unwrap_or_default();
    let mut changed = false;
    for condition in desired {
        changed |= conditions.set(condition, now);
    }
    let patch = Box::new(Patch::Conditions(conditions.0.to_vec()));
    changed.then(|| ApiCall::Patch { kind: Kind::Namespace, key: namespace.key(), patch })
}

/// Finalizes an empty namespace. Otherwise requeues after half the longest grace period, or with backoff if
/// discovery failed.
fn finalize_if_empty(
    view: &ControllerView<'_>,
    namespace: &Object,
    results: &[CallResult],
) -> ReconcilePlan<NamespaceSyncPhase> {
    let grace = |object: &Object| {
        let seconds = object.meta().deletion_grace_period_seconds.unwrap_or(0);
        u64::try_from(seconds).unwrap_or(0)
    };
    let undiscovered = api_service_availability::unavailable_group_versions(view.caches);
    let next = if undiscovered.is_empty() {
        let longest = listed_objects(results).map(grace).max();
        longest.map(|longest| NextStep::Done { after: Some(Span::secs(longest / 2 + 1)) })
    } else {
        Some(NextStep::Retry)
    };
    if let Some(next) = next {
        let call =
            conditions_patch_call(namespace, deletion_conditions(results, &undiscovered), view.now);
        return ReconcilePlan {
            reason: None,
            calls: call.into_iter().collect(),
            events: Vec::new(),
            next,
        };
    }
    let Some(namespace) = namespace.as_kind::<Namespace>() else { return ReconcilePlan::done() };
    let mut finished = Namespace::clone(namespace);
    finished.spec.finalizers.retain(|finalizer| *finalizer != FINALIZER_KUBERNETES);
    ReconcilePlan::last(vec![ApiCall::Update {
        object: finished.into(),
        part: ObjectPart::Finalize,
    }])
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, replica_set};
    use super::*;
    use crate::api::{ConfigMap, ObjectMeta, Pod, ReplicaSet};

    #[test]
    fn namespace_is_removed_after_its_contents_are_deleted() {
        let mut harness = Harness::with_controller::<NamespaceController>();
        let mut namespace = Namespace::default();
        namespace.metadata.name = "default".into();
        namespace.spec.finalizers.push(FINALIZER_KUBERNETES);
        harness.create(namespace);
        harness.create(replica_set("web", 1));
        harness.create(ConfigMap {
            metadata: ObjectMeta::named("default", "c"),
            ..Default::default()
        });
        harness
            .create(ConfigMap { metadata: ObjectMeta::named("other", "c"), ..Default::default() });
        let mut pod = Pod { metadata: ObjectMeta::named("default", "p"), ..Pod::default() };
        pod.spec.node_name = "n1".into();
        let pod = harness.create(pod);
        let now = Time(harness.now);
        harness.modify::<Namespace>(&ObjectKey::new("", "default"), |namespace| {
            namespace.metadata.deletion_timestamp = Some(now);
        });
        harness.advance_clock(Span::secs(4));
        assert_eq!(harness.take_writes(), [""; 0]);
        harness.advance_clock(Span::secs(2));
        // Only the pod remains, because of its grace period.
        assert_eq!(
            (harness.list_objects::<ReplicaSet>().len(), harness.list_objects::<ConfigMap>().len()),
            (0, 1)
        );
        assert_eq!(
            (harness.list_objects::<Pod>().len(), harness.list_objects::<Namespace>().len()),
            (1, 1)
        );
        harness.remove(Kind::Pod, &pod.key());
        harness.advance_clock(Span::secs(16));
        assert!(harness.list_objects::<Namespace>().is_empty());
    }
}
