//! Computes an object's resource usage and checks it against matching quotas.
//!
//! Used by the API server during admission and by the quota controller when it recalculates usage.
//!
//! Source: kubernetes/kubernetes:pkg/quota/v1/evaluator/core/{pods,services,
//! persistent_volume_claims,registry}.go; kubernetes/apiserver:pkg/quota/v1/generic/evaluator.go,
//! pkg/admission/plugin/resourcequota/controller.go.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use serde::Deserialize;

use crate::kernel::{OrderedMap, OrderedSet, Span};

use crate::api::labels::LabelRequirement;
use crate::api::quantity::QuantityFormat;
use crate::api::resource_quota::ScopeRequirement;
use crate::api::service::ServiceType;
use crate::api::{
    Container, Kind, Object, PersistentVolumeClaim, Pod, Quantity, ResourceList, ResourceQuota,
    Service, Str, Time, pod_resources,
};

/// The kinds whose object count quota can also be written as just the plural name, without the `count/`
/// prefix.
/// Source: pkg/quota/v1/evaluator/core/registry.go, `legacyObjectCountAliases`.
const LEGACY_COUNT_KINDS: [Kind; 4] =
    [Kind::ConfigMap, Kind::ResourceQuota, Kind::ReplicationController, Kind::Secret];

/// Resources that every container must specify if a quota limits them.
/// Source: pkg/quota/v1/evaluator/core/pods.go, `validationSet`.
const REQUIRED_IF_LIMITED: [&str; 6] =
    ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];

/// The resources that pods use, other than `count/pods`.
const POD_RESOURCES: [&str; 10] = [
    "pods",
    "cpu",
    "memory",
    "ephemeral-storage",
    "requests.cpu",
    "requests.memory",
    "requests.ephemeral-storage",
    "limits.cpu",
    "limits.memory",
    "limits.ephemeral-storage",
];

/// The text that follows the StorageClass name in the name of a per-class quota resource.
const STORAGE_CLASS_SUFFIX: &str = ".storageclass.storage.k8s.io/";

/// Returns a name such as `count/pods` or `count/deployments.apps`.
fn object_count_resource(kind: Kind) -> Str {
    let group = kind.group();
    let dot = if group.is_empty() { "" } else { "." };
    format!("count/{}{dot}{group}", kind.plural()).into()
}

/// Whether objects of `kind` can consume the quota resource `name`.
pub fn is_resource_consumed_by(name: &str, kind: Kind) -> bool {
    if name.starts_with("count/") {
        return name == object_count_resource(kind);
    }
    if kind == Kind::Pod {
        let extended = name.strip_prefix("requests.").is_some_and(|rest| rest.contains('/'));
        let pages = name.trim_start_matches("requests.").starts_with("hugepages-");
        return POD_RESOURCES.contains(&name)
            || extended && !name.contains(STORAGE_CLASS_SUFFIX)
            || pages;
    }
    if kind == Kind::Service {
        return ["services", "services.nodeports", "services.loadbalancers"].contains(&name);
    }
    if kind == Kind::PersistentVolumeClaim {
        let base = name.split_once(STORAGE_CLASS_SUFFIX).map_or(name, |(_, base)| base);
        return ["persistentvolumeclaims", "requests.storage"].contains(&base);
    }
    LEGACY_COUNT_KINDS.contains(&kind) && name == kind.plural()
}

fn quantity_from_count(number: usize) -> Quantity {
    Quantity::from_units(i64::try_from(number).unwrap_or(i64::MAX), QuantityFormat::DecimalSI)
}

/// Returns the quota usage of an object.
pub fn object_quota_usage(object: &Object, now: Time) -> ResourceList {
    let kind = object.kind();
    let mut used = ResourceList::from([(object_count_resource(kind), quantity_from_count(1))]);
    if LEGACY_COUNT_KINDS.contains(&kind) {
        used.insert(kind.plural().into(), quantity_from_count(1));
    }
    if let Object::Pod(pod) = object
        && counts_toward_quota(pod, now)
    {
        let spec = pod.counted_spec();
        used.extend(pod_compute_usage(&spec.requests(), &spec.limits()));
    }
    if let Object::Service(service) = object {
        used.extend(service_usage(service));
    }
    if let Object::PersistentVolumeClaim(claim) = object {
        used.extend(claim_usage(claim));
    }
    used
}

/// Whether a pod's resources count toward the quota. Pods in a terminal phase and pods whose deletion grace
/// period has expired are excluded.
fn counts_toward_quota(pod: &Pod, now: Time) -> bool {
    let meta = &pod.metadata;
    let overdue = meta.deletion_timestamp.zip(meta.deletion_grace_period_seconds);
    let overdue = overdue.is_some_and(|(Time(until), grace)| {
        now.0 > until + Span::secs(u64::try_from(grace).unwrap_or(0))
    });
    !pod.is_terminal() && !overdue
}

fn pod_compute_usage(requests: &ResourceList, limits: &ResourceList) -> ResourceList {
    let mut used = ResourceList::from([("pods".into(), quantity_from_count(1))]);
    for (name, amount) in requests {
        let standard = ["cpu", "memory", "ephemeral-storage"].contains(&name.as_str());
        if standard || name.starts_with("hugepages-") {
            used.insert(name.clone(), *amount);
        }
        if standard || name.starts_with("hugepages-") || name.contains('/') {
            used.insert(format!("requests.{name}").into(), *amount);
        }
    }
    for (name, amount) in limits {
        if ["cpu", "memory", "ephemeral-storage"].contains(&name.as_str()) {
            used.insert(format!("limits.{name}").into(), *amount);
        }
    }
    used
}

/// Returns the quota usage of a Service. Node ports are counted even before they are allocated, unless the
/// Service disables their allocation.
///
/// Source: pkg/quota/v1/evaluator/core/services.go `Usage`.
fn service_usage(service: &Service) -> ResourceList {
    let ports = &service.spec.ports;
    let balanced = service.spec.kind == ServiceType::LoadBalancer;
    let node_ports = match service.spec.kind {
        ServiceType::LoadBalancer
            if service.metadata.rest.at("/spec/allocateLoadBalancerNodePorts")
                == Some(&false.into()) =>
        {
            ports.iter().filter(|port| port.node_port != 0).count()
        }
        ServiceType::LoadBalancer | ServiceType::NodePort => ports.len(),
        ServiceType::ClusterIP | ServiceType::ExternalName => 0,
    };
    ResourceList::from([
        ("services".into(), quantity_from_count(1)),
        ("services.nodeports".into(), quantity_from_count(node_ports)),
        ("services.loadbalancers".into(), quantity_from_count(usize::from(balanced))),
    ])
}

/// Returns the larger of a claim's requested and allocated storage, in whole bytes.
///
/// Source: pkg/quota/v1/evaluator/core/persistent_volume_claims.go `getStorageUsage`.
fn storage_usage(claim: &PersistentVolumeClaim) -> Option<Quantity> {
    let mut requested = claim.spec.resources.requests.get("storage").copied()?;
    requested.round_up(0);
    let allocated = claim.metadata.rest.at("/status/allocatedResources/storage");
    let allocated = allocated.and_then(|value| Quantity::deserialize(value).ok());
    Some(allocated.map_or(requested, |allocated| requested.max(allocated)))
}

fn claim_usage(claim: &PersistentVolumeClaim) -> ResourceList {
    let storage = storage_usage(claim);
    let class = Some(claim.class()).filter(|class| !class.is_empty());
    let prefixes = class.map(|class| format!("{class}{STORAGE_CLASS_SUFFIX}"));
    let mut used = ResourceList::new();
    for prefix in std::iter::once(String::new()).chain(prefixes) {
        used.insert(format!("{prefix}persistentvolumeclaims").into(), quantity_from_count(1));
        if let Some(storage) = storage {
            used.insert(format!("{prefix}requests.storage").into(), storage);
        }
    }
    used
}

/// The only quota scope that applies to PersistentVolumeClaims.
/// Source: kubernetes/kubernetes:pkg/quota/v1/evaluator/core/persistent_volume_claims.go.
const VOLUME_ATTRIBUTES: &str = "VolumeAttributesClass";

impl ResourceQuota {
    /// Whether `object` matches the quota's scopes.
    pub fn counts(&self, object: &Object) -> bool {
        self.scope_requirements().all(|scope| {
            if let Object::Pod(pod) = object {
                return is_in_scope(pod, &scope);
            }
            let Object::PersistentVolumeClaim(claim) = object else { return false };
            let class = claim.metadata.rest.at("/spec/volumeAttributesClassName");
            scope.scope_name == VOLUME_ATTRIBUTES
                && class_matches_scope(&scope, class.and_then(|class| class.as_str()))
        })
    }

    /// Returns the total usage of `objects` for the resources that the quota limits.
    pub fn used_by(&self, objects: impl Iterator<Item = Object>, now: Time) -> ResourceList {
        let zero = |name: &Str| (name.clone(), Quantity::default());
        let mut used: ResourceList = self.spec.hard.keys().map(zero).collect();
        for object in objects.filter(|object| self.counts(object)) {
            for (name, amount) in object_quota_usage(&object, now) {
                if let Some(total) = used.get_mut(&name) {
                    *total = total.plus(amount);
                }
            }
        }
        used
    }

    /// Returns the resources in `status.hard` that apply to `kind`.
    fn limited_resources(&self, kind: Kind) -> OrderedSet<&Str> {
        self.status.hard.keys().filter(|name| is_resource_consumed_by(name, kind)).collect()
    }

    /// Returns the total usage after `object` is created or replaces `old`, or `None` if it does not grow.
    ///
    /// Errors: the quota is exceeded or required resources are unspecified. Messages match Kubernetes.
    pub fn charge(
        &self,
        object: &Object,
        old: Option<&Object>,
        now: Time,
    ) -> Result<Option<ResourceList>, String> {
        self.try_charge(object, old, now)
            .map_err(|violation| violation.message(&self.metadata.name))
    }

    /// Like [`ResourceQuota::charge`], but the error contains the compared values.
    #[doc(hidden)]
    pub fn try_charge(
        &self,
        object: &Object,
        old: Option<&Object>,
        now: Time,
    ) -> Result<Option<ResourceList>, QuotaViolation> {
        let bounds = self.limited_resources(object.kind());
        if bounds.is_empty() || !self.counts(object) {
            return Ok(None);
        }
        if let Object::Pod(pod) = object
            && let Some(missing) = describe_missing_resources(pod, &bounds)
        {
            return Err(QuotaViolation::Unspecified(missing));
        }
        if bounds.iter().any(|bound| !self.status.used.contains_key(*bound)) {
            let bounds: Vec<&str> = bounds.iter().map(|bound| bound.as_str()).collect();
            return Err(QuotaViolation::UsageUnknown(bounds.join(",")));
        }
        let mut requested = object_quota_usage(object, now);
        // If the old object was outside the quota's scope, count the entire usage of the new object.
        let old = old.filter(|old| self.counts(old));
        for (name, before) in old.map(|old| object_quota_usage(old, now)).unwrap_or_default() {
            if let Some(amount) = requested.get_mut(&name) {
                *amount = amount.minus(before);
            }
        }
        requested.retain(|name, amount| amount.nano > 0 && self.status.hard.contains_key(name));
        let mut next = self.status.used.clone();
        pod_resources::add_resources(&mut next, &requested);
        let exceeded: Vec<&Str> =
            requested.keys().filter(|name| next[*name] > self.status.hard[*name]).collect();
        if exceeded.is_empty() {
            return Ok((!requested.is_empty()).then_some(next));
        }
        let show = |list: &ResourceList| {
            let texts: Vec<String> =
                exceeded.iter().map(|name| format!("{name}={}", list[*name])).collect();
            texts.join(",")
        };
        let (used, hard) = (show(&self.status.used), show(&self.status.hard));
        Err(QuotaViolation::Exceeded { requested: show(&requested), used, hard })
    }
}

/// Why a quota rejects an object. Each value is a list of resources.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuotaViolation {
    Unspecified(String),
    UsageUnknown(String),
    Exceeded { requested: String, used: String, hard: String },
}

impl QuotaViolation {
    /// Kubernetes' message for the quota `name`.
    pub fn message(&self, name: &str) -> String {
        match self {
            Self::Unspecified(missing) => format!("failed quota: {name}: must specify {missing}"),
            Self::UsageUnknown(resources) => {
                format!("status unknown for quota: {name}, resources: {resources}")
            }
            Self::Exceeded { requested, used, hard } => format!(
                "exceeded quota: {name}, requested: {requested}, used: {used}, limited: {hard}"
            ),
        }
    }
}

/// Lists required resources that containers omit: `limits.cpu for: a,b; requests.cpu for: a`.
///
/// Returns `None` if the pod sets pod-level resources.
/// Source: pkg/quota/v1/evaluator/core/pods.go, `Constraints`.
fn describe_missing_resources(pod: &Pod, bounds: &OrderedSet<&Str>) -> Option<String> {
    if pod.spec.states_resources() {
        return None;
    }
    let mut missing: OrderedMap<&str, OrderedSet<&str>> = OrderedMap::new();
    let specified = |container: &Container| {
        pod_compute_usage(&container.resources.requests, &container.resources.limits)
    };
    for container in pod.spec.containers.iter().chain(&*pod.spec.init_containers) {
        let specified = specified(container);
        for name in bounds.iter().filter(|name| REQUIRED_IF_LIMITED.contains(&name.as_str())) {
            if !specified.contains_key(*name) {
                missing.entry(name).or_default().insert(&container.name);
            }
        }
    }
    let texts = missing.into_iter().map(|(name, containers)| {
        format!("{name} for: {}", containers.into_iter().collect::<Vec<_>>().join(","))
    });
    let texts: Vec<String> = texts.collect();
    (!texts.is_empty()).then(|| texts.join("; "))
}

fn class_matches_scope(scope: &ScopeRequirement, class: Option<&str>) -> bool {
    let ScopeRequirement { operator, values, .. } = scope.clone();
    let class = class.filter(|name| !name.is_empty());
    LabelRequirement { key: Str::new(), operator, values }.matches_value(class)
}

fn is_in_scope(pod: &Pod, scope: &ScopeRequirement) -> bool {
    let best_effort = || pod.spec.qos_class() == crate::api::pod::QosClass::BestEffort;
    let terminating = pod.spec.active_deadline_seconds.is_some_and(|seconds| seconds >= 0);
    match scope.scope_name.as_str() {
        "Terminating" => terminating,
        "NotTerminating" => !terminating,
        "BestEffort" => best_effort(),
        "NotBestEffort" => !best_effort(),
        "PriorityClass" => class_matches_scope(scope, Some(pod.spec.priority_class_name.as_str())),
        "CrossNamespacePodAffinity" => pod.spec.affinity.as_ref().is_some_and(|affinity| {
            let both = [&affinity.pod_affinity, &affinity.pod_anti_affinity];
            both.into_iter()
                .flatten()
                .any(crate::api::pod_affinity::PodAffinity::crosses_namespaces)
        }),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::api::Resource;

    fn parse_object(kind: Kind, json: Value) -> Object {
        Object::from_json(kind, json).expect("an object")
    }

    #[test]
    fn update_that_moves_a_pod_into_a_quota_scope_counts_against_the_quota() {
        let json = json!({"metadata": {"name": "q"}, "spec": {"scopes": ["Terminating"]},
            "status": {"hard": {"pods": "1"}, "used": {"pods": "1"}}});
        let quota = parse_object(Kind::ResourceQuota, json);
        let quota = ResourceQuota::of(&quota).expect("a quota");
        let untimed = parse_object(Kind::Pod, json!({"spec": {}}));
        let timed = parse_object(Kind::Pod, json!({"spec": {"activeDeadlineSeconds": 30}}));
        let charge = |new, old| quota.charge(new, Some(old), Time::default());
        assert_eq!(charge(&timed, &timed), Ok(None));
        assert_eq!(charge(&untimed, &timed), Ok(None));
        let error = "exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1";
        assert_eq!(charge(&timed, &untimed), Err(error.to_owned()));
    }

    #[test]
    fn pvc_quota_tracks_storage_requests_but_not_storage_limits() {
        let uses = |name| is_resource_consumed_by(name, Kind::PersistentVolumeClaim);
        assert!(uses("gold.storageclass.storage.k8s.io/requests.storage"));
        assert!(!uses("gold.storageclass.storage.k8s.io/limits.storage"));
    }
}
