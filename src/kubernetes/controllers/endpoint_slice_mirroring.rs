//! EndpointSlice mirroring controller: copies the Endpoints of a Service without a selector into
//! EndpointSlices, one for each address family and set of ports.
//!
//! The Endpoints object owns the slices, so the garbage collector deletes them when that object is deleted.
//!
//! Soft state: the controller tracks in memory the slices that it has created but that are not yet in the
//! cache.
//!
//! Simplified: no Event is recorded for skipped addresses.
//! Source: kubernetes/kubernetes:pkg/controller/endpointslicemirroring.

use std::sync::Arc;

use serde_json::Value;

use crate::api::service::{Endpoint, EndpointConditions, EndpointPort, SERVICE_NAME_LABEL};
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{
    EndpointSlice, Kind, Object, ObjectKey, ObjectMeta, Resource as _, Service, Str,
    json_deserializer,
};
use crate::client::RetryLimit;
use crate::kernel::{OrderedMap, Span, StableSort as _};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart};

use super::config::Config;
use super::controller_ref_manager::owner_reference;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::endpoint_slice::reconciler::MANAGED_BY_LABEL;
use super::expectations::Expectations;
use super::informers::InformerEvent;

const MANAGED_BY: Str = arcstr::literal!("endpointslicemirroring-controller.k8s.io");
const SKIP_MIRROR_LABEL: &str = "endpointslice.kubernetes.io/skip-mirror";
/// The annotation that identifies an Endpoints object as a leader election lock.
const LEADER_ANNOTATION: &str = "control-plane.alpha.kubernetes.io/leader";
const TRIGGER_TIME_ANNOTATION: &str = "endpoints.kubernetes.io/last-change-trigger-time";
/// Source: `--mirroring-max-endpoints-per-subset`.
const MAX_ENDPOINTS: usize = 1_000;

#[derive(Clone, Debug, Default)]
pub(super) struct EndpointSliceMirroringController {
    expectations: Expectations,
}

impl Controller for EndpointSliceMirroringController {
    /// The key shared by an Endpoints object and its Service.
    type Key = ObjectKey;
    /// The number of create requests, which come first in the list of pending API calls.
    type Progress = usize;

    const NAME: &'static str = "endpointslice-mirroring-controller";
    const ACCOUNT: &'static str = "endpointslicemirroring-controller";
    const KINDS: &'static [Kind] = &[Kind::Endpoints, Kind::Service, Kind::EndpointSlice];
    const MAX_RETRIES: Option<u32> = Some(15);

    fn new(_config: &Config) -> Self {
        EndpointSliceMirroringController::default()
    }

    fn retry_limit() -> RetryLimit {
        RetryLimit { base: Span::secs(1), max: Span::secs(100), ..RetryLimit::default() }
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if change.kind() == Kind::EndpointSlice {
            let meta = change.object().meta();
            let name = meta.labels.get(&SERVICE_NAME_LABEL).filter(|_| is_mirrored(meta));
            let Some(name) = name else { return };
            let key = ObjectKey::new(meta.namespace.clone(), name.clone());
            if change.old.is_none() {
                self.expectations.creation_observed(&key);
            }
            queue.add(key);
        } else if view.caches.object(Kind::Endpoints, &change.key()).is_some() {
            queue.add(change.key());
        } else if change.kind() == Kind::Endpoints {
            self.expectations.forget(&change.key());
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<usize> {
        let Some(endpoints) = view.caches.object(Kind::Endpoints, key) else {
            return ReconcilePlan::done();
        };
        if !self.expectations.satisfied(key, view.now) {
            return ReconcilePlan::done();
        }
        let meta = endpoints.meta();
        let service = view.caches.get::<Service>(key);
        let mirrors = service.is_some_and(|service| service.spec.selector.is_empty())
            && meta.labels.get(SKIP_MIRROR_LABEL).is_none_or(|skip| skip != "true")
            && meta.annotations.get(LEADER_ANNOTATION).is_none();
        let desired = if mirrors { mirrored_slices(&endpoints) } else { Vec::new() };
        let existing = view.caches.controlled_by::<EndpointSlice>(meta.uid);
        let existing = existing.filter(|slice| is_mirrored(&slice.metadata));
        let (mut create, others) = plan_slice_calls(desired, existing.collect());
        if meta.is_terminating() {
            create.clear();
        }
        let created = create.len();
        self.expectations.expect_creations(key, created, view.now);
        ReconcilePlan::then(create.into_iter().chain(others).collect(), created)
    }

    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        key: &ObjectKey,
        created: usize,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<usize> {
        let failed = answers.iter().take(created).filter(|answer| answer.is_err()).count();
        self.expectations.creations_observed(key, failed);
        super::finish_after_create(&answers)
    }
}

fn is_mirrored(slice: &ObjectMeta) -> bool {
    slice.labels.get(&MANAGED_BY_LABEL) == Some(&MANAGED_BY)
}

fn array_field<'v>(owner: &'v Value, field: &str) -> impl Iterator<Item = &'v Value> + use<'v> {
    owner.get(field).and_then(Value::as_array).into_iter().flatten()
}

/// Builds the unnamed slices that mirror an Endpoints object.
fn mirrored_slices(endpoints: &Object) -> Vec<EndpointSlice> {
    type EndpointsByAddress = OrderedMap<Vec<Str>, Endpoint>;
    let mut groups: OrderedMap<(&str, Vec<EndpointPort>), EndpointsByAddress> = OrderedMap::new();
    let raw = endpoints.to_json();
    for subset in array_field(&raw, "subsets") {
        let mut ports: Vec<EndpointPort> =
            array_field(subset, "ports").filter_map(parse_port).collect();
        ports.stable_sort();
        for (list, ready) in [("addresses", true), ("notReadyAddresses", false)] {
            for endpoint in
                array_field(subset, list).filter_map(|address| parse_endpoint(address, ready))
            {
                let is_v6 = endpoint.addresses.iter().any(|address| address.contains(':'));
                let family = if is_v6 { "IPv6" } else { "IPv4" };
                let group = groups.entry((family, ports.clone())).or_default();
                if group.len() < MAX_ENDPOINTS {
                    group.insert(endpoint.addresses.clone(), endpoint);
                }
            }
        }
    }
    let metadata = slice_metadata(endpoints.meta());
    let slices = groups.into_iter().map(|((family, ports), group)| EndpointSlice {
        metadata: metadata.clone(),
        address_type: family.into(),
        endpoints: group.into_values().collect(),
        ports,
    });
    slices.collect()
}

fn slice_metadata(endpoints: &ObjectMeta) -> ObjectMeta {
    let labels = endpoints.labels.with(SERVICE_NAME_LABEL, endpoints.name.clone());
    let annotations = endpoints.annotations.without(&ANNOTATION_LAST_APPLIED);
    ObjectMeta {
        generate_name: arcstr::format!("{}-", endpoints.name),
        namespace: endpoints.namespace.clone(),
        labels: labels.with(MANAGED_BY_LABEL, MANAGED_BY),
        annotations: annotations.without(TRIGGER_TIME_ANNOTATION),
        owner_references: vec![owner_reference(Kind::Endpoints, endpoints)].into(),
        ..ObjectMeta::default()
    }
}

fn parse_port(raw: &Value) -> Option<EndpointPort> {
    let mut port: EndpointPort = json_deserializer::read(raw).ok()?;
    if port.protocol.is_empty() {
        port.protocol = arcstr::literal!("TCP");
    }
    Some(port)
}

fn parse_endpoint(address: &Value, ready: bool) -> Option<Endpoint> {
    let text = |field: &str| address.get(field).and_then(Value::as_str).map(Str::from);
    Some(Endpoint {
        addresses: vec![text("ip")?],
        // Upstream leaves `serving` unset, which consumers treat as equal to `ready`.
        conditions: EndpointConditions { ready, serving: ready, terminating: false },
        hostname: text("hostname").unwrap_or_default(),
        node_name: text("nodeName").unwrap_or_default(),
        target_ref: address
            .get("targetRef")
            .and_then(|target| json_deserializer::read(target).ok()),
        ..Endpoint::default()
    })
}

/// The create calls and other calls that turn `existing` into `desired`. Obsolete slices are reused within
/// their address family.
fn plan_slice_calls(
    desired: Vec<EndpointSlice>,
    mut existing: Vec<&Arc<EndpointSlice>>,
) -> (Vec<ApiCall>, Vec<ApiCall>) {
    let mut missing = Vec::new();
    for slice in desired {
        match existing.iter().position(|current| is_up_to_date(current, &slice)) {
            Some(index) => _ = existing.remove(index),
            None => missing.push(slice),
        }
    }
    let (mut create, mut others) = (Vec::new(), Vec::new());
    for mut slice in missing {
        match existing.iter().position(|current| current.address_type == slice.address_type) {
            Some(index) => {
                let current = existing.remove(index);
                let ObjectMeta { labels, annotations, .. } = slice.metadata;
                slice.metadata = ObjectMeta { labels, annotations, ..current.metadata.clone() };
                others.push(ApiCall::Update { object: slice.into(), part: ObjectPart::Main });
            }
            None => create.push(ApiCall::Create { object: slice.into() }),
        }
    }
    others.extend(existing.into_iter().map(|slice| ApiCall::Delete {
        kind: Kind::EndpointSlice,
        key: slice.key(),
        options: DeleteOptions::default(),
    }));
    (create, others)
}

/// Ignores the order of ports and endpoints, which is arbitrary in slices from a real cluster.
fn is_up_to_date(current: &EndpointSlice, desired: &EndpointSlice) -> bool {
    fn endpoint_comparison_key(endpoint: &Endpoint) -> (&[Str], bool, &Str, &Str) {
        (&endpoint.addresses, endpoint.conditions.ready, &endpoint.hostname, &endpoint.node_name)
    }
    let (mut ports, mut endpoints) = (current.ports.clone(), current.endpoints.clone());
    ports.stable_sort();
    endpoints.stable_sort_by(|a, b| a.addresses.cmp(&b.addresses));
    current.address_type == desired.address_type
        && current.metadata.labels == desired.metadata.labels
        && current.metadata.annotations == desired.metadata.annotations
        && ports == desired.ports
        && endpoints
            .iter()
            .map(endpoint_comparison_key)
            .eq(desired.endpoints.iter().map(endpoint_comparison_key))
}
