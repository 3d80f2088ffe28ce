//! EndpointSlice controller: maintains the endpoints of every Service, in slices of at most 100.
//!
//! | File | Contents |
//! |---|---|
//! | `pods_to_endpoints` | converting pods to endpoints, and finding the Services that select a pod |
//! | `reconciler` | packing endpoints into slices with as few writes as possible |
//! | `topology_hints` | zone hints |
//! | `slice_version_tracker` | writes not yet seen in the cache |
//! | `changes_since_sync` | pods changed since the last sync |
//!
//! A Service without endpoints keeps one empty slice. ExternalName Services and those without a selector are
//! ignored. When another client changes a slice, its Service is synced a second later, to batch such changes.
//!
//! Soft state: the controller keeps three things in memory: its writes that are not yet in the cache, the
//! selector index, and the pods that changed since each Service's last sync.
//!
//! Simplified: only one address family is supported, the last-change-trigger-time annotation is not set, and
//! slices are looked up by owner instead of by label.
//!
//! Source: kubernetes/kubernetes:pkg/controller/endpointslice/endpointslice_controller.go.

pub mod changes_since_sync;
pub mod pods_to_endpoints;
pub mod reconciler;
pub mod slice_version_tracker;
pub mod topology_hints;

use std::sync::Arc;

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{
    EndpointSlice, Kind, Node, Object, ObjectKey, ObjectReference, Pod, Resource, Service, Str,
};
use crate::client::RetryLimit;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, PendingEvent, QueueHandle, ReconcilePlan, is_failure,
    response_object,
};
use super::informers::{InformerEvent, ObjectVersionPair};
use super::replicaset::is_namespace_terminating;
use changes_since_sync::{InputVersions, ServiceChanges, SyncScope};
use pods_to_endpoints::{DesiredEndpoints, ServiceSelectors};
use reconciler::{MANAGED_BY, MANAGED_BY_LABEL, SliceChanges};
use slice_version_tracker::{SliceCacheState, SliceVersionTracker};

/// The delay between an external change to a slice and the sync of its Service.
/// Source: kubernetes/kubernetes:pkg/controller/endpointslice/endpointslice_controller.go
/// `endpointSliceChangeMinSyncDelay`.
const SLICE_CHANGE_DELAY: Span = Span::secs(1);
/// The initial retry delay after a failed sync.
/// Source: same file, `defaultSyncBackOff`.
const RETRY_BASE: Span = Span::secs(1);
/// The maximum retry delay.
/// Source: same file, `maxSyncBackOff`.
const RETRY_MAX: Span = Span::secs(1000);

const FAILED_TO_UPDATE: Str = arcstr::literal!("FailedToUpdateEndpointSlices");

#[derive(Clone, Debug, Default)]
pub struct EndpointSliceController {
    selectors: ServiceSelectors,
    tracker: SliceVersionTracker,
    service_changes: OrderedMap<ObjectKey, ServiceChanges>,
    /// The number of node deletions and zone changes.
    node_changes: u64,
}

/// The in-flight calls, in order: creates, updates, deletes.
#[derive(Clone, Debug)]
pub struct PendingSliceWrites {
    service: ObjectReference,
    /// The number of creates and updates.
    write_count: usize,
    deleted: Vec<Arc<EndpointSlice>>,
    /// Whether to retry even if all calls succeed.
    needs_retry: bool,
}

impl Controller for EndpointSliceController {
    type Key = ObjectKey;
    type Progress = PendingSliceWrites;

    const NAME: &'static str = "endpointslice-controller";
    const EVENT_SOURCE: &'static str = "endpoint-slice-controller";
    const KINDS: &'static [Kind] = &[Kind::Service, Kind::Pod, Kind::EndpointSlice, Kind::Node];
    /// Source: kubernetes/kubernetes:pkg/controller/endpointslice/endpointslice_controller.go.
    const MAX_RETRIES: Option<u32> = Some(15);
    /// Measured: in Kubernetes 1.20, `syncService` takes 18 to 22 µs of CPU time per pod for 100 to 4,000
    /// pods (Go 1.19, one server core), because it formats and hashes every endpoint and its ports. The
    /// current version does too.
    /// Source: kubernetes/endpointslice:util/endpointset.go `hashEndpoint`.
    const LOOK_TIME: Span = Span::micros(20);

    fn new(_config: &Config) -> Self {
        EndpointSliceController::default()
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_service_endpoint_syncs
    }

    fn retry_limit() -> RetryLimit {
        RetryLimit { base: RETRY_BASE, max: RETRY_MAX, ..RetryLimit::default() }
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.on_pod_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<Service>() {
            self.selectors.change(old.map(Arc::as_ref), new.map(Arc::as_ref));
            queue.add(change.key());
        } else if let Some(sides) = change.of::<EndpointSlice>() {
            self.on_slice_changed(view, sides, queue);
        } else if let Some((old, new)) = change.of::<Node>() {
            let zone = |node: &Arc<Node>| node.metadata.labels.get(&LABEL_ZONE).cloned();
            let moved = old.map(zone) != new.map(zone);
            self.node_changes += u64::from(moved && old.is_some());
            // Other Services see the change at their next sync. Source: `checkNodeTopologyDistribution`.
            let is_eligible = |node: &Arc<Node>| topology_hints::is_eligible_for_hints(node);
            if moved || old.map(is_eligible) != new.map(is_eligible) {
                for (key, tracked) in &self.service_changes {
                    if tracked.has_zone_hints && topology_hints::is_overloaded(view, key) {
                        queue.add(key.clone());
                    }
                }
            }
        }
    }

    /// Upstream scans all pods in the namespace for each Service.
    fn looks_through(&self, view: &ControllerView<'_>, key: &ObjectKey) -> usize {
        let Some(service) = view.caches.get::<Service>(key) else { return 0 };
        view.caches.count_pods_with(&key.namespace, &service.spec.selector)
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<PendingSliceWrites> {
        let Some(service) = view.caches.get::<Service>(key) else {
            self.tracker.forget(key);
            self.service_changes.remove(key);
            return ReconcilePlan::done();
        };
        if !pods_to_endpoints::has_pod_selector(service) {
            return ReconcilePlan::done();
        }
        let existing: Vec<Arc<EndpointSlice>> = view
            .caches
            .controlled_by::<EndpointSlice>(service.metadata.uid)
            .filter(|slice| !slice.metadata.is_terminating())
            .filter(|slice| slice.metadata.labels.get(&MANAGED_BY_LABEL) == Some(&MANAGED_BY))
            .cloned()
            .collect();
        let cache_state = self.tracker.compare(key, existing.iter().map(Arc::as_ref));
        if cache_state == SliceCacheState::Stale {
            return ReconcilePlan::retry();
        }
        let tracked = self.service_changes.entry(key.clone()).or_default();
        let versions =
            InputVersions { service: service.metadata.resource_version, nodes: self.node_changes };
        let scope = tracked.look(versions, &existing, cache_state == SliceCacheState::Own);
        let desired = desired_endpoints(view, service, &scope);
        let needs_retry = desired.misses_node;
        let max = usize::try_from(view.config.max_endpoints_per_slice).unwrap_or(1);
        let mut changes =
            reconciler::plan_slice_changes(service, &existing, (desired, &scope), max);
        let events = topology_hints::update_hints(
            view,
            service,
            (existing.as_slice(), &mut changes),
            &mut tracked.has_zone_hints,
        );
        if matches!(scope, SyncScope::All) {
            existing.iter().for_each(|slice| self.tracker.wrote(key, slice));
        }
        if needs_retry || service.metadata.is_terminating() || service.shares_out_by_zone() {
            tracked.doubt();
        }
        plan_slice_writes(service, changes, needs_retry).with_events(events)
    }

    fn resume(
        &mut self,
        _view: &ControllerView<'_>,
        key: &ObjectKey,
        progress: PendingSliceWrites,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<PendingSliceWrites> {
        let (writes, deleted) = results.split_at(progress.write_count.min(results.len()));
        for slice in writes.iter().filter_map(response_object).filter_map(EndpointSlice::of) {
            self.tracker.wrote(key, slice);
        }
        for (slice, result) in progress.deleted.iter().zip(deleted) {
            if !is_failure(result) {
                self.tracker.deleted(key, slice);
            }
        }
        if results.iter().any(is_failure) {
            self.service_changes.entry(key.clone()).or_default().doubt();
        }
        let failed = |result: &&CallResult| is_failure(result);
        let failures = results.iter().filter(failed).filter_map(|result| result.as_ref().err());
        // Creation fails in a terminating namespace, which is not an error.
        let Some(status) = failures.into_iter().find(|status| !is_namespace_terminating(status))
        else {
            return if progress.needs_retry {
                ReconcilePlan::retry()
            } else {
                ReconcilePlan::done()
            };
        };
        let error = &status.message;
        let message = format!("Error updating Endpoint Slices for Service {key}: {error}");
        let event = PendingEvent::warning(progress.service, FAILED_TO_UPDATE, message);
        ReconcilePlan::retry().with_events(vec![event])
    }
}

impl EndpointSliceController {
    fn on_pod_changed(
        &mut self,
        view: &ControllerView<'_>,
        (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        let delay = view.config.endpointslice_updates_batch_period;
        let relabelled = match (old, new) {
            (Some(old), Some(new)) => old.metadata.labels != new.metadata.labels,
            (Some(_) | None, _) => false,
        };
        let differs =
            pods_to_endpoints::has_endpoint_changed(old.map(Arc::as_ref), new.map(Arc::as_ref));
        if !relabelled && !differs {
            return;
        }
        // A label-only change does not affect Services that still select the pod.
        // Source: kubernetes/endpointslice:util/controller_utils.go `determineNeededServiceUpdates`.
        let mut unaffected = OrderedSet::new();
        if let (Some(old), Some(new), false) = (old, new, differs) {
            let selecting = |pod: &Arc<Pod>| -> OrderedSet<ObjectKey> {
                let meta = &pod.metadata;
                self.selectors.selecting(&meta.namespace, &meta.labels).collect()
            };
            unaffected = selecting(old);
            let after = selecting(new);
            unaffected.retain(|service| after.contains(service));
        }
        for pod in [new, old.filter(|_| relabelled || new.is_none())].into_iter().flatten() {
            let meta = &pod.metadata;
            let selecting = self.selectors.selecting(&meta.namespace, &meta.labels);
            for service in selecting.filter(|service| !unaffected.contains(service)) {
                if let Some(tracked) = self.service_changes.get_mut(&service) {
                    tracked.pod_changed(&meta.name);
                }
                queue.add_after(service, delay);
            }
        }
    }

    /// Enqueues the slice's Service, unless this controller made the change.
    fn on_slice_changed(
        &mut self,
        view: &ControllerView<'_>,
        (old, new): ObjectVersionPair<'_, EndpointSlice>,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        let Some(slice) = new.or(old) else { return };
        let labels = &slice.metadata.labels;
        let Some(name) = labels.get(&SERVICE_NAME_LABEL) else { return };
        if labels.get(&MANAGED_BY_LABEL) != Some(&MANAGED_BY) {
            return;
        }
        let namespace = slice.metadata.namespace.clone();
        let service = ObjectKey { namespace, name: name.clone() };
        if let Some(tracked) = self.service_changes.get_mut(&service) {
            tracked.slice_changed(old.map(Arc::as_ref), new.map(Arc::as_ref));
        }
        let unexpected = if new.is_none() {
            self.tracker.gone(&service, slice)
        } else {
            self.tracker.surprises(&service, slice)
        };
        if unexpected {
            // The pods of a deleted slice have not changed, so an incremental sync would omit them.
            if new.is_none()
                && let Some(tracked) = self.service_changes.get_mut(&service)
            {
                tracked.doubt();
            }
            let delay = SLICE_CHANGE_DELAY.max(view.config.endpointslice_updates_batch_period);
            queue.add_after(service, delay);
        }
    }
}

/// The Service's desired endpoints within the scope of the sync.
fn desired_endpoints(
    view: &ControllerView<'_>,
    service: &Service,
    scope: &SyncScope,
) -> DesiredEndpoints {
    let (namespace, selector) = (&service.metadata.namespace, &service.spec.selector);
    let node_of = |name: &Str| {
        view.caches.get::<Node>(&ObjectKey { namespace: Str::new(), name: name.clone() })
    };
    match scope {
        SyncScope::All => pods_to_endpoints::desired_endpoints(
            service,
            view.caches.pods_with(namespace, selector),
            node_of,
        ),
        SyncScope::Changed { pods, .. } => {
            let pod = |name: &Str| {
                view.caches
                    .get::<Pod>(&ObjectKey { namespace: namespace.clone(), name: name.clone() })
            };
            let selected = |pod: &&Arc<Pod>| pod.metadata.labels.contains_all(selector);
            pods_to_endpoints::desired_endpoints(
                service,
                pods.iter().filter_map(pod).filter(selected),
                node_of,
            )
        }
    }
}

/// Builds the API calls that apply `changes`.
fn plan_slice_writes(
    service: &Service,
    changes: SliceChanges,
    needs_retry: bool,
) -> ReconcilePlan<PendingSliceWrites> {
    let object = |slice: EndpointSlice| Object::EndpointSlice(Arc::new(slice));
    let mut calls = Vec::new();
    // Do not create slices for a terminating Service.
    if !service.metadata.is_terminating() {
        calls.extend(changes.create.into_iter().map(|new| ApiCall::Create { object: object(new) }));
    }
    let update = |slice| ApiCall::Update { object: object(slice), part: ObjectPart::Main };
    calls.extend(changes.update.into_iter().map(update));
    let write_count = calls.len();
    calls.extend(changes.delete.iter().map(|slice| ApiCall::Delete {
        kind: Kind::EndpointSlice,
        key: slice.key(),
        options: DeleteOptions::default(),
    }));
    let service = ObjectReference::to(Kind::Service, &service.metadata);
    ReconcilePlan::then(
        calls,
        PendingSliceWrites { service, write_count, deleted: changes.delete, needs_retry },
    )
}

#[cfg(test)]
mod tests;
