//! Quota evaluation: an object's usage, the quotas that match it, and whether it fits into them.
//!
//! The API server asks before it lets an object in, the quota controller when it counts again.
//!
//! Source: kubernetes/kubernetes:pkg/quota/v1/evaluator/core/{pods,services,
//! persistent_volume_claims,registry}.go; kubernetes/apiserver:pkg/quota/v1/generic/evaluator.go,
//! pkg/admission/plugin/resourcequota/controller.go.

use serde::Deserialize;

use crate::kernel::{OrderedMap, OrderedSet, Span};

use crate::api::labels::Requirement;
use crate::api::quantity::Format;
use crate::api::resource_quota::ScopeRequirement;
use crate::api::service::ServiceType;
use crate::api::{
    Container, Kind, Object, PersistentVolumeClaim, Pod, Quantity, ResourceList, ResourceQuota,
    Service, Str, Time, pod_resources,
};

/// Kinds whose objects are also counted under their plural alone.
/// Source: pkg/quota/v1/evaluator/core/registry.go, `legacyObjectCountAliases`.
const COUNTED_BY_NAME: [Kind; 4] =
    [Kind::ConfigMap, Kind::ResourceQuota, Kind::ReplicationController, Kind::Secret];

/// What every container must state once a quota bounds it.
/// Source: pkg/quota/v1/evaluator/core/pods.go, `validationSet`.
const MUST_BE_STATED: [&str; 6] =
    ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];

/// The resources that pods use besides their number.
const OF_PODS: [&str; 10] = [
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

/// What claims of one class are counted under ends so.
const OF_CLASS: &str = ".storageclass.storage.k8s.io/";

/// `count/pods`, `count/deployments.apps`.
fn count_name(kind: Kind) -> Str {
    let group = kind.group();
    let dot = if group.is_empty() { "" } else { "." };
    format!("count/{}{dot}{group}", kind.plural()).into()
}

/// Whether objects of `kind` can use something of the resource called `name`.
#[must_use]
pub fn is_used_by(name: &str, kind: Kind) -> bool {
    if name.starts_with("count/") {
        return name == count_name(kind);
    }
    if kind == Kind::Pod {
        let extended = name.strip_prefix("requests.").is_some_and(|rest| rest.contains('/'));
        let pages = name.trim_start_matches("requests.").starts_with("hugepages-");
        return OF_PODS.contains(&name) || extended && !name.contains(OF_CLASS) || pages;
    }
    if kind == Kind::Service {
        return ["services", "services.nodeports", "services.loadbalancers"].contains(&name);
    }
    if kind == Kind::PersistentVolumeClaim {
        let plain = name.split_once(OF_CLASS).map_or(name, |(_, plain)| plain);
        return ["persistentvolumeclaims", "requests.storage"].contains(&plain);
    }
    COUNTED_BY_NAME.contains(&kind) && name == kind.plural()
}

fn units(number: usize) -> Quantity {
    Quantity::from_units(i64::try_from(number).unwrap_or(i64::MAX), Format::DecimalSI)
}

/// What an object uses.
#[must_use]
pub fn usage(object: &Object, now: Time) -> ResourceList {
    let kind = object.kind();
    let mut used = ResourceList::from([(count_name(kind), units(1))]);
    if COUNTED_BY_NAME.contains(&kind) {
        used.insert(kind.plural().into(), units(1));
    }
    if let Object::Pod(pod) = object
        && is_charged(pod, now)
    {
        let spec = pod.counted_spec();
        used.extend(of_resources(&spec.requests(), &spec.limits()));
    }
    if let Object::Service(service) = object {
        used.extend(of_service(service));
    }
    if let Object::PersistentVolumeClaim(claim) = object {
        used.extend(of_claim(claim));
    }
    used
}

/// Whether a pod uses more than its name: not when it has ended, nor when it should be gone.
fn is_charged(pod: &Pod, now: Time) -> bool {
    let meta = &pod.metadata;
    let overdue = meta.deletion_timestamp.zip(meta.deletion_grace_period_seconds);
    let overdue = overdue.is_some_and(|(Time(until), grace)| {
        now.0 > until + Span::secs(u64::try_from(grace).unwrap_or(0))
    });
    !pod.is_terminal() && !overdue
}

fn of_resources(requests: &ResourceList, limits: &ResourceList) -> ResourceList {
    let mut used = ResourceList::from([("pods".into(), units(1))]);
    for (name, amount) in requests {
        let known = ["cpu", "memory", "ephemeral-storage"].contains(&name.as_str());
        if known || name.starts_with("hugepages-") {
            used.insert(name.clone(), *amount);
        }
        if known || name.starts_with("hugepages-") || name.contains('/') {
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

/// Ports of the nodes count before they are given out, unless a Service asks for none.
///
/// Source: pkg/quota/v1/evaluator/core/services.go `Usage`.
fn of_service(service: &Service) -> ResourceList {
    let ports = &service.spec.ports;
    let balanced = service.spec.kind == ServiceType::LoadBalancer;
    let open = match service.spec.kind {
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
        ("services".into(), units(1)),
        ("services.nodeports".into(), units(open)),
        ("services.loadbalancers".into(), units(usize::from(balanced))),
    ])
}

/// The storage that a claim uses, in whole bytes: what it wants, or what is set aside for it while
/// that is more.
///
/// Source: pkg/quota/v1/evaluator/core/persistent_volume_claims.go `getStorageUsage`.
fn storage_of(claim: &PersistentVolumeClaim) -> Option<Quantity> {
    let mut wanted = claim.spec.resources.requests.get("storage").copied()?;
    wanted.round_up(0);
    let set_aside = claim.metadata.rest.at("/status/allocatedResources/storage");
    let set_aside = set_aside.and_then(|own| Quantity::deserialize(own).ok());
    Some(set_aside.map_or(wanted, |set_aside| wanted.max(set_aside)))
}

fn of_claim(claim: &PersistentVolumeClaim) -> ResourceList {
    let storage = storage_of(claim);
    let class = Some(claim.class()).filter(|class| !class.is_empty());
    let prefixes = class.map(|class| format!("{class}{OF_CLASS}"));
    let mut used = ResourceList::new();
    for prefix in std::iter::once(String::new()).chain(prefixes) {
        used.insert(format!("{prefix}persistentvolumeclaims").into(), units(1));
        if let Some(storage) = storage {
            used.insert(format!("{prefix}requests.storage").into(), storage);
        }
    }
    used
}

/// The one scope that is about claims.
/// Source: kubernetes/kubernetes:pkg/quota/v1/evaluator/core/persistent_volume_claims.go.
const VOLUME_ATTRIBUTES: &str = "VolumeAttributesClass";

impl ResourceQuota {
    /// Whether what `object` uses counts here.
    #[must_use]
    pub fn counts(&self, object: &Object) -> bool {
        self.requirements().all(|scope| {
            if let Object::Pod(pod) = object {
                return is_in_scope(pod, &scope);
            }
            let Object::PersistentVolumeClaim(claim) = object else { return false };
            let class = claim.metadata.rest.at("/spec/volumeAttributesClassName");
            scope.scope_name == VOLUME_ATTRIBUTES
                && matches(&scope, class.and_then(|class| class.as_str()))
        })
    }

    /// The usage of all `objects`, for the bounds that the quota states.
    #[must_use]
    pub fn used_by(&self, objects: impl Iterator<Item = Object>, now: Time) -> ResourceList {
        let zero = |name: &Str| (name.clone(), Quantity::default());
        let mut used: ResourceList = self.spec.hard.keys().map(zero).collect();
        for object in objects.filter(|object| self.counts(object)) {
            for (name, amount) in usage(&object, now) {
                if let Some(known) = used.get_mut(&name) {
                    *known = known.plus(amount);
                }
            }
        }
        used
    }

    /// The bounds that hold now and that concern `kind`.
    fn bounds(&self, kind: Kind) -> OrderedSet<&Str> {
        self.status.hard.keys().filter(|name| is_used_by(name, kind)).collect()
    }

    /// What will be used when `object` comes, or takes the place of `old`; none: it changes nothing.
    ///
    /// Errors: there is no room, or the object does not say what it needs; worded as Kubernetes does.
    pub fn charge(
        &self,
        object: &Object,
        old: Option<&Object>,
        now: Time,
    ) -> Result<Option<ResourceList>, String> {
        let bounds = self.bounds(object.kind());
        let name = &self.metadata.name;
        if bounds.is_empty() || !self.counts(object) {
            return Ok(None);
        }
        if let Object::Pod(pod) = object
            && let Some(missing) = unstated(pod, &bounds)
        {
            return Err(format!("failed quota: {name}: must specify {missing}"));
        }
        if bounds.iter().any(|bound| !self.status.used.contains_key(*bound)) {
            let bounds: Vec<&str> = bounds.iter().map(|bound| bound.as_str()).collect();
            return Err(format!(
                "status unknown for quota: {name}, resources: {}",
                bounds.join(",")
            ));
        }
        let mut asked = usage(object, now);
        // What did not count here until now comes as a whole.
        let old = old.filter(|old| self.counts(old));
        for (name, before) in old.map(|old| usage(old, now)).unwrap_or_default() {
            if let Some(amount) = asked.get_mut(&name) {
                *amount = amount.minus(before);
            }
        }
        asked.retain(|name, amount| amount.nano > 0 && self.status.hard.contains_key(name));
        let mut next = self.status.used.clone();
        pod_resources::add(&mut next, &asked);
        let over: Vec<&Str> =
            asked.keys().filter(|name| next[*name] > self.status.hard[*name]).collect();
        if over.is_empty() {
            return Ok((!asked.is_empty()).then_some(next));
        }
        let show = |list: &ResourceList| {
            let texts: Vec<String> =
                over.iter().map(|name| format!("{name}={}", list[*name])).collect();
            texts.join(",")
        };
        let (used, hard) = (show(&self.status.used), show(&self.status.hard));
        let asked = show(&asked);
        Err(format!("exceeded quota: {name}, requested: {asked}, used: {used}, limited: {hard}"))
    }
}

/// What containers must state and do not: `limits.cpu for: a,b; requests.cpu for: a`.
///
/// Nothing when the pod states something for all of them.
/// Source: pkg/quota/v1/evaluator/core/pods.go, `Constraints`.
fn unstated(pod: &Pod, bounds: &OrderedSet<&Str>) -> Option<String> {
    if pod.spec.states_resources() {
        return None;
    }
    let mut missing: OrderedMap<&str, OrderedSet<&str>> = OrderedMap::new();
    let stated = |container: &Container| {
        of_resources(&container.resources.requests, &container.resources.limits)
    };
    for container in pod.spec.containers.iter().chain(&*pod.spec.init_containers) {
        let stated = stated(container);
        for name in bounds.iter().filter(|name| MUST_BE_STATED.contains(&name.as_str())) {
            if !stated.contains_key(*name) {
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

/// Whether the name of a class, or that there is none, is what a scope asks for.
fn matches(scope: &ScopeRequirement, class: Option<&str>) -> bool {
    let ScopeRequirement { operator, values, .. } = scope.clone();
    let class = class.filter(|name| !name.is_empty());
    Requirement { key: Str::new(), operator, values }.matches_value(class)
}

fn is_in_scope(pod: &Pod, scope: &ScopeRequirement) -> bool {
    let best_effort = || pod.spec.qos_class() == crate::api::pod::QosClass::BestEffort;
    let terminating = pod.spec.active_deadline_seconds.is_some_and(|seconds| seconds >= 0);
    match scope.scope_name.as_str() {
        "Terminating" => terminating,
        "NotTerminating" => !terminating,
        "BestEffort" => best_effort(),
        "NotBestEffort" => !best_effort(),
        "PriorityClass" => matches(scope, Some(pod.spec.priority_class_name.as_str())),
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

    fn read(kind: Kind, json: Value) -> Object {
        Object::from_json(kind, json).expect("an object")
    }

    #[test]
    fn what_comes_into_a_scope_counts_as_a_whole() {
        let json = json!({"metadata": {"name": "q"}, "spec": {"scopes": ["Terminating"]},
            "status": {"hard": {"pods": "1"}, "used": {"pods": "1"}}});
        let quota = read(Kind::ResourceQuota, json);
        let quota = ResourceQuota::of(&quota).expect("a quota");
        let endless = read(Kind::Pod, json!({"spec": {}}));
        let timed = read(Kind::Pod, json!({"spec": {"activeDeadlineSeconds": 30}}));
        let charge = |new, old| quota.charge(new, Some(old), Time::default());
        assert_eq!(charge(&timed, &timed), Ok(None));
        assert_eq!(charge(&endless, &timed), Ok(None));
        let full = "exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1";
        assert_eq!(charge(&timed, &endless), Err(full.to_owned()));
    }

    #[test]
    fn a_claim_uses_only_what_is_counted_of_claims() {
        let uses = |name| is_used_by(name, Kind::PersistentVolumeClaim);
        assert!(uses("gold.storageclass.storage.k8s.io/requests.storage"));
        assert!(!uses("gold.storageclass.storage.k8s.io/limits.storage"));
    }
}
