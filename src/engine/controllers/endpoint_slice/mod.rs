//! EndpointSlice controller: maintains the endpoints of every Service, in slices of at most 100.
//!
//! | file | what lives there |
//! |---|---|
//! | `pods_to_endpoints` | pods to endpoints; the Services that select a pod |
//! | `reconciler` | from endpoints to slices, with as few writes as possible |
//! | `topology_hints` | zone hints |
//! | `slice_version_tracker` | writes not yet seen in the cache |
//! | `changes_since_sync` | pods changed since the last sync |
//!
//! A Service without endpoints keeps one empty slice. A Service without a selector, and an
//! ExternalName, is none of this controller's business. When somebody else changes a slice, the
//! Service is looked at a second later, so that many such changes cost one look.
//!
//! Soft state: what was written and not seen yet; which Services select which labels; which pods
//! changed since the last look at a Service.
//!
//! Simplified: one address family; no annotation with the time of the
//! change that caused a write; slices are found by their owner instead of by their labels.
//!
//! Source: kubernetes/kubernetes:pkg/controller/endpointslice/endpointslice_controller.go.

pub mod changes_since_sync;
pub mod pods_to_endpoints;
pub mod reconciler;
pub mod slice_version_tracker;
pub mod topology_hints;

#[doc(hidden)]
pub use crate::aliases::controllers_endpoint_slice::*;

use std::sync::Arc;

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{
    EndpointSlice, Kind, Node, Object, ObjectKey, ObjectReference, Pod, Resource, Service, Str,
};
use crate::client::RetryLimit;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Part};

use super::config::Config;
use super::controller_trait::{
    Answer, Controller, PendingEvent, Plan, Queue, View, answered_object, is_failure,
};
use super::informers::{Change, Sides};
use super::replicaset::is_namespace_terminating;
use changes_since_sync::{Extent, Known, Sources};
use pods_to_endpoints::{Selectors, Wanted};
use reconciler::{Changes, MANAGED_BY, MANAGED_BY_LABEL};
use slice_version_tracker::{Shown, Tracker};

/// Between a change of a slice by somebody else and the look at its Service.
/// Source: kubernetes/kubernetes:pkg/controller/endpointslice/endpointslice_controller.go
/// `endpointSliceChangeMinSyncDelay`.
const SLICE_CHANGE_DELAY: Span = Span::secs(1);
/// Delay after the first failure of a Service.
/// Source: same file, `defaultSyncBackOff`.
const RETRY_BASE: Span = Span::secs(1);
/// Longest delay after failures of a Service.
/// Source: same file, `maxSyncBackOff`.
const RETRY_MAX: Span = Span::secs(1000);

const FAILED_TO_UPDATE: Str = arcstr::literal!("FailedToUpdateEndpointSlices");

/// The EndpointSlice controller.
#[derive(Clone, Debug, Default)]
pub struct EndpointSliceController {
    selectors: Selectors,
    tracker: Tracker,
    known: OrderedMap<ObjectKey, Known>,
    /// How often a node went or moved to another zone.
    nodes: u64,
}

/// The calls under way, in their order: slices are made, changed, and deleted.
#[derive(Clone, Debug)]
pub struct Writing {
    service: ObjectReference,
    /// How many are made or changed.
    written: usize,
    /// Those that are deleted.
    deleted: Vec<Arc<EndpointSlice>>,
    /// Whether the work must be repeated even if all goes well.
    again: bool,
}

impl Controller for EndpointSliceController {
    type Key = ObjectKey;
    type Progress = Writing;

    const NAME: &'static str = "endpointslice-controller";
    const EVENT_SOURCE: &'static str = "endpoint-slice-controller";
    const KINDS: &'static [Kind] = &[Kind::Service, Kind::Pod, Kind::EndpointSlice, Kind::Node];
    /// Source: kubernetes/kubernetes:pkg/controller/endpointslice/endpointslice_controller.go.
    const MAX_RETRIES: Option<u32> = Some(15);
    /// Measured: `syncService` of Kubernetes 1.20 takes 18 to 22 µs of processor time for each of
    /// 100 to 4,000 pods (Go 1.19, one core of a server), since it prints and hashes every endpoint
    /// and its ports. So does the present one.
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

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Pod>() {
            self.pod_changed(view, (old, new), queue);
        } else if let Some((old, new)) = change.of::<Service>() {
            self.selectors.change(old.map(Arc::as_ref), new.map(Arc::as_ref));
            queue.add(change.key());
        } else if let Some(sides) = change.of::<EndpointSlice>() {
            self.slice_changed(view, sides, queue);
        } else if let Some((Some(old), new)) = change.of::<Node>() {
            // As upstream, nobody looks at a Service because of it; but the next look sees it.
            let zone = |node: &Arc<Node>| node.metadata.labels.get(&LABEL_ZONE).cloned();
            let same = new.is_some_and(|new| zone(new) == zone(old));
            self.nodes += u64::from(!same);
        }
    }

    /// Upstream goes through all pods of the namespace for each Service.
    fn looks_through(&self, view: &View<'_>, key: &ObjectKey) -> usize {
        let Some(service) = view.caches.get::<Service>(key) else { return 0 };
        view.caches.count_pods_with(&key.namespace, &service.spec.selector)
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Writing> {
        let Some(service) = view.caches.get::<Service>(key) else {
            self.tracker.forget(key);
            self.known.remove(key);
            return Plan::done();
        };
        if !pods_to_endpoints::selects(service) {
            return Plan::done();
        }
        let existing: Vec<Arc<EndpointSlice>> = view
            .caches
            .controlled_by::<EndpointSlice>(service.metadata.uid)
            .filter(|slice| !slice.metadata.is_terminating())
            .filter(|slice| slice.metadata.labels.get(&MANAGED_BY_LABEL) == Some(&MANAGED_BY))
            .cloned()
            .collect();
        let shown = self.tracker.compare(key, existing.iter().map(Arc::as_ref));
        if shown == Shown::Stale {
            return Plan::retry();
        }
        let known = self.known.entry(key.clone()).or_default();
        let sources = Sources { service: service.metadata.resource_version, nodes: self.nodes };
        let extent = known.look(sources, &existing, shown == Shown::Own);
        let wanted = wanted(view, service, &extent);
        let again = wanted.misses_node;
        let max = usize::try_from(view.config.max_endpoints_per_slice).unwrap_or(1);
        let mut changes = reconciler::changes(service, &existing, (wanted, &extent), max);
        let told = topology_hints::hint(
            view,
            service,
            (existing.as_slice(), &mut changes),
            &mut known.is_shared_out,
        );
        if matches!(extent, Extent::All) {
            existing.iter().for_each(|slice| self.tracker.wrote(key, slice));
        }
        if again || service.metadata.is_terminating() || service.shares_out_by_zone() {
            known.doubt();
        }
        write(service, changes, again).saying(told)
    }

    fn resume(
        &mut self,
        _view: &View<'_>,
        key: &ObjectKey,
        progress: Writing,
        answers: Vec<Answer>,
    ) -> Plan<Writing> {
        let (written, deleted) = answers.split_at(progress.written.min(answers.len()));
        for slice in written.iter().filter_map(answered_object).filter_map(EndpointSlice::of) {
            self.tracker.wrote(key, slice);
        }
        for (slice, answer) in progress.deleted.iter().zip(deleted) {
            if !is_failure(answer) {
                self.tracker.deleted(key, slice);
            }
        }
        if answers.iter().any(is_failure) {
            self.known.entry(key.clone()).or_default().doubt();
        }
        let failed = |answer: &&Answer| is_failure(answer);
        let failures = answers.iter().filter(failed).filter_map(|answer| answer.as_ref().err());
        // Nothing can be made in a namespace that is being deleted, and nothing need be.
        let Some(status) = failures.into_iter().find(|status| !is_namespace_terminating(status))
        else {
            return if progress.again { Plan::retry() } else { Plan::done() };
        };
        let why = &status.message;
        let message = format!("Error updating Endpoint Slices for Service {key}: {why}");
        let event = PendingEvent::warning(progress.service, FAILED_TO_UPDATE, message);
        Plan::retry().saying(vec![event])
    }
}

impl EndpointSliceController {
    fn pod_changed(
        &mut self,
        view: &View<'_>,
        (old, new): (Option<&Arc<Pod>>, Option<&Arc<Pod>>),
        queue: &mut Queue<'_, ObjectKey>,
    ) {
        let delay = view.config.endpointslice_updates_batch_period;
        let relabelled = match (old, new) {
            (Some(old), Some(new)) => old.metadata.labels != new.metadata.labels,
            (Some(_) | None, _) => false,
        };
        let differs = pods_to_endpoints::differ(old.map(Arc::as_ref), new.map(Arc::as_ref));
        if !relabelled && !differs {
            return;
        }
        // Other labels alone are nothing to a Service that selects the pod as before.
        // Source: kubernetes/endpointslice:util/controller_utils.go `determineNeededServiceUpdates`.
        let mut indifferent = OrderedSet::new();
        if let (Some(old), Some(new), false) = (old, new, differs) {
            let selecting = |pod: &Arc<Pod>| -> OrderedSet<ObjectKey> {
                let meta = &pod.metadata;
                self.selectors.selecting(&meta.namespace, &meta.labels).collect()
            };
            indifferent = selecting(old);
            let after = selecting(new);
            indifferent.retain(|service| after.contains(service));
        }
        for pod in [new, old.filter(|_| relabelled || new.is_none())].into_iter().flatten() {
            let meta = &pod.metadata;
            let selecting = self.selectors.selecting(&meta.namespace, &meta.labels);
            for service in selecting.filter(|service| !indifferent.contains(service)) {
                if let Some(known) = self.known.get_mut(&service) {
                    known.pod_changed(&meta.name);
                }
                queue.add_after(service, delay);
            }
        }
    }

    /// A slice changed: unless that is the echo of this controller's own write, its Service is
    /// looked at.
    fn slice_changed(
        &mut self,
        view: &View<'_>,
        (old, new): Sides<'_, EndpointSlice>,
        queue: &mut Queue<'_, ObjectKey>,
    ) {
        let Some(slice) = new.or(old) else { return };
        let labels = &slice.metadata.labels;
        let Some(name) = labels.get(&SERVICE_NAME_LABEL) else { return };
        if labels.get(&MANAGED_BY_LABEL) != Some(&MANAGED_BY) {
            return;
        }
        let namespace = slice.metadata.namespace.clone();
        let service = ObjectKey { namespace, name: name.clone() };
        if let Some(known) = self.known.get_mut(&service) {
            known.slice_changed(old.map(Arc::as_ref), new.map(Arc::as_ref));
        }
        let surprise = if new.is_none() {
            self.tracker.gone(&service, slice)
        } else {
            self.tracker.surprises(&service, slice)
        };
        if surprise {
            let delay = SLICE_CHANGE_DELAY.max(view.config.endpointslice_updates_batch_period);
            queue.add_after(service, delay);
        }
    }
}

/// The endpoints that must stand in the slices of a Service, as far as the look goes.
fn wanted(view: &View<'_>, service: &Service, extent: &Extent) -> Wanted {
    let (namespace, selector) = (&service.metadata.namespace, &service.spec.selector);
    let node_of = |name: &Str| {
        view.caches.get::<Node>(&ObjectKey { namespace: Str::new(), name: name.clone() })
    };
    match extent {
        Extent::All => {
            pods_to_endpoints::wanted(service, view.caches.pods_with(namespace, selector), node_of)
        }
        Extent::Changed { pods, .. } => {
            let pod = |name: &Str| {
                view.caches
                    .get::<Pod>(&ObjectKey { namespace: namespace.clone(), name: name.clone() })
            };
            let selected = |pod: &&Arc<Pod>| pod.metadata.labels.contains_all(selector);
            pods_to_endpoints::wanted(
                service,
                pods.iter().filter_map(pod).filter(selected),
                node_of,
            )
        }
    }
}

/// The calls that bring the slices of a Service about.
fn write(service: &Service, changes: Changes, again: bool) -> Plan<Writing> {
    let object = |slice: EndpointSlice| Object::EndpointSlice(Arc::new(slice));
    let mut calls = Vec::new();
    // A Service that is being deleted gets no new slices.
    if !service.metadata.is_terminating() {
        calls.extend(changes.create.into_iter().map(|new| ApiCall::Create { object: object(new) }));
    }
    let update = |slice| ApiCall::Update { object: object(slice), part: Part::Main };
    calls.extend(changes.update.into_iter().map(update));
    let written = calls.len();
    calls.extend(changes.delete.iter().map(|slice| ApiCall::Delete {
        kind: Kind::EndpointSlice,
        key: slice.key(),
        options: DeleteOptions::default(),
    }));
    let service = ObjectReference::to(Kind::Service, &service.metadata);
    Plan::then(calls, Writing { service, written, deleted: changes.delete, again })
}

#[cfg(test)]
mod tests;
