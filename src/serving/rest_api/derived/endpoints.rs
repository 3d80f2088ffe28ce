//! Derives a Service's Endpoints from its EndpointSlices.
//!
//! Simplified: the resource version is the newest of the Service and its slices. The object disappears when
//! the selector is removed, and is not truncated at 1,000 addresses.
//! Source: kubernetes/kubernetes:pkg/controller/endpoint/endpoints_controller.go `syncService`.

use std::collections::{BTreeMap, BTreeSet};

use prova_api::service::{Endpoint, EndpointPort, SERVICE_NAME_LABEL, ServiceType};
use prova_api::{EndpointSlice, Kind, Labels, Object, ObjectKey, Service};
use prova_apiserver::etcd_keys::{self, key_prefix_for_kind};
use prova_kernel::StableSort as _;
use prova_wire::etcd::{Key, KeyRange, KeyValue, Revision};
use serde_json::{Value, json};

use crate::etcd_reads::EtcdReader;

/// A generated name keeps this many characters of its prefix.
/// Source: kubernetes/apiserver:pkg/storage/names/generate.go `MaxGeneratedNameLength`.
const MAX_NAME_PREFIX: usize = 58;

/// The key of the object of another kind with the same namespace and name.
fn convert_key(key: &str, from: Kind, to: Kind) -> Option<Key> {
    let name = key.strip_prefix(key_prefix_for_kind(from))?;
    Some(format!("{}{name}", key_prefix_for_kind(to)).into())
}

/// The Endpoints key for each Service.
pub(super) fn candidate_keys(storage: EtcdReader<'_>, revision: Revision) -> BTreeSet<Key> {
    let range = KeyRange::prefix(key_prefix_for_kind(Kind::Service));
    let services = storage.range(&range, revision);
    services.filter_map(|pair| convert_key(&pair.key, Kind::Service, Kind::Endpoints)).collect()
}

/// The key of the Endpoints that a change of a Service or a slice may affect.
pub(super) fn affected_key(storage: EtcdReader<'_>, change: &KeyValue) -> Option<Key> {
    if !change.key.starts_with(key_prefix_for_kind(Kind::EndpointSlice)) {
        return convert_key(&change.key, Kind::Service, Kind::Endpoints);
    }
    let meta = storage.previous_version(change).unwrap_or(change).value.as_object()?.meta();
    let name = meta.labels.get(&SERVICE_NAME_LABEL)?.clone();
    Some(etcd_keys::key(Kind::Endpoints, &ObjectKey { namespace: meta.namespace.clone(), name }))
}

/// Builds a Service's Endpoints from its EndpointSlices, keeping the metadata of `stored` if it exists.
/// Returns `None` if the control plane does not manage Endpoints for this Service.
pub fn derive_endpoints(
    service: &Service,
    slices: &[&EndpointSlice],
    stored: Option<&Object>,
) -> Option<Object> {
    let (meta, spec) = (&service.metadata, &service.spec);
    if !is_api_service(service)
        && (spec.selector.is_empty() || spec.kind == ServiceType::ExternalName)
    {
        return None;
    }
    let mut object = match stored {
        Some(stored) => stored.clone(),
        None => {
            let key = etcd_keys::key(Kind::Endpoints, &meta.key());
            let metadata = json!({
                "namespace": meta.namespace, "name": meta.name, "creationTimestamp": meta.creation_timestamp,
                "uid": super::stable_uid(&format!("{key}/{}", meta.uid)),
            });
            let mut object =
                Object::from_json(Kind::Endpoints, json!({"metadata": metadata})).ok()?;
            object.meta_mut().labels = labels(service);
            object
        }
    };
    let managed: Vec<&EndpointSlice> =
        slices.iter().copied().filter(|slice| is_managed_slice(service, slice)).collect();
    let subsets = subsets(&managed, !spec.ports.is_empty());
    object.meta_mut().rest.set("subsets", (!subsets.is_empty()).then(|| subsets.into()));
    Some(object)
}

/// Derives Endpoints from etcd. A stored object keeps its labels until the Service or a slice changes.
pub(super) fn derive(storage: EtcdReader<'_>, key: &Key, revision: Revision) -> Option<KeyValue> {
    let pair = storage.pair_at(&convert_key(key, Kind::Endpoints, Kind::Service)?, revision)?;
    let service = pair.value.as_object()?.as_kind::<Service>()?;
    let meta = &service.metadata;
    let name = meta.name.get(..MAX_NAME_PREFIX).unwrap_or(&meta.name);
    let range = KeyRange::prefix(etcd_keys::key(
        Kind::EndpointSlice,
        &ObjectKey::new(meta.namespace.as_str(), name),
    ));
    let (mut slices, mut newest) = (Vec::new(), pair.mod_revision);
    for pair in storage.range(&range, revision) {
        let slice = pair.value.as_object().and_then(Object::as_kind::<EndpointSlice>);
        if let Some(slice) = slice.filter(|slice| is_managed_slice(service, slice)) {
            slices.push(&**slice);
            newest = newest.max(pair.mod_revision);
        }
    }
    let stored = storage.pair_at(key, revision);
    let mut object =
        derive_endpoints(service, &slices, stored.and_then(|stored| stored.value.as_object()))?;
    if stored.is_some_and(|stored| stored.mod_revision < newest) {
        object.meta_mut().labels = labels(service);
    }
    // If the object is stored, report its stored resource version, because an update is checked against that
    // version.
    Some(super::key_value(key, object, stored.map_or(newest, |stored| stored.mod_revision)))
}

fn is_api_service(service: &Service) -> bool {
    service.metadata.namespace == "default" && service.metadata.name == "kubernetes"
}

fn is_managed_slice(service: &Service, slice: &EndpointSlice) -> bool {
    let labels = &slice.metadata.labels;
    let manager = labels.get("endpointslice.kubernetes.io/managed-by");
    labels.get(&SERVICE_NAME_LABEL) == Some(&service.metadata.name)
        && manager.map_or(is_api_service(service), |name| name == "endpointslice-controller.k8s.io")
}

fn labels(service: &Service) -> Labels {
    if is_api_service(service) {
        return Labels::default().with("endpointslice.kubernetes.io/skip-mirror", "true");
    }
    let labels =
        service.metadata.labels.with("endpoints.kubernetes.io/managed-by", "endpoint-controller");
    if service.spec.is_headless() {
        labels.with("service.kubernetes.io/headless", "")
    } else {
        labels
    }
}

/// Groups the ports that have the same addresses.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/endpoints/util.go `RepackSubsets`.
fn subsets(slices: &[&EndpointSlice], has_ports: bool) -> Vec<Value> {
    let mut by_port: BTreeMap<Option<&EndpointPort>, Vec<&Endpoint>> = BTreeMap::new();
    for slice in slices {
        // Omit terminating pods unless they are reported as ready, which happens only with
        // `publishNotReadyAddresses`.
        let listed = slice
            .endpoints
            .iter()
            .filter(|endpoint| endpoint.conditions.ready || !endpoint.conditions.terminating);
        for port in slice.ports.iter().map(Some).chain(slice.ports.is_empty().then_some(None)) {
            by_port.entry(port).or_default().extend(listed.clone());
        }
    }
    let mut groups: Vec<(Vec<&Endpoint>, Vec<&EndpointPort>)> = Vec::new();
    for (port, mut endpoints) in by_port {
        // Omit pods that have none of the Service's named ports. They appear in an EndpointSlice, but not in
        // the Endpoints.
        if endpoints.is_empty() || port.is_none() && has_ports {
            continue;
        }
        endpoints.stable_sort_by(|left, right| left.addresses.cmp(&right.addresses));
        endpoints.dedup();
        match groups.iter_mut().find(|(others, _)| *others == endpoints) {
            Some((_, ports)) => ports.extend(port),
            None => groups.push((endpoints, port.into_iter().collect())),
        }
    }
    groups.iter().map(|(endpoints, ports)| subset(endpoints, ports)).collect()
}

fn subset(endpoints: &[&Endpoint], ports: &[&EndpointPort]) -> Value {
    let addresses = |ready: bool| -> Value {
        let selected = endpoints.iter().filter(|endpoint| endpoint.conditions.ready == ready);
        selected
            .map(|endpoint| {
                let mut target = json!(endpoint.target_ref);
                if let Some(fields) = target.as_object_mut() {
                    fields.remove("apiVersion");
                }
                without_empty_fields(json!({
                    "ip": endpoint.addresses.first(), "hostname": endpoint.hostname,
                    "nodeName": endpoint.node_name, "targetRef": target,
                }))
            })
            .collect()
    };
    without_empty_fields(
        json!({"addresses": addresses(true), "notReadyAddresses": addresses(false), "ports": ports}),
    )
}

fn without_empty_fields(mut json: Value) -> Value {
    if let Some(fields) = json.as_object_mut() {
        fields.retain(|_, value| !value.is_null() && *value != "" && *value != json!([]));
    }
    json
}
