//! Creates placeholders for objects that a dump references but omits: Secrets and ConfigMaps with
//! the required keys, service accounts, claims, classes, namespaces and owners.

use serde_json::{Value as Json, json};

use crate::api::persistent_volume_claim::BIND_COMPLETED;
use crate::api::pod_volumes::KeyToPath;
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::well_known_constants::{NS_DEFAULT, NS_KUBE_NODE_LEASE, NS_KUBE_SYSTEM};
use crate::api::{Kind, Object, ObjectKey, Pod, PodSpec, Resource as _, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet, fnv};

/// What every namespace has by itself.
const ROOT_CA: &str = "kube-root-ca.crt";
/// The reason to wait of a container that misses a ConfigMap or a Secret.
const MISSES_SOURCE: &str = "CreateContainerConfigError";

/// What is referred to, with the keys that are asked for.
type Wanted = OrderedMap<(Kind, ObjectKey), OrderedSet<Str>>;

/// Adds what is missing; gives its names.
pub(in crate::scenario) fn add(objects: &mut Vec<Object>) -> Vec<String> {
    let mut made = owners(objects);
    super::link_replica_sets::adopt(&mut made, objects);
    let known: OrderedSet<(Kind, ObjectKey)> =
        objects.iter().chain(&made).map(|object| (object.kind(), object.key())).collect();
    let mut wanted = Wanted::new();
    for object in objects.iter() {
        if let Some(spec) = object.pod_spec() {
            sources(spec, &object.meta().namespace, &mut wanted);
            others(spec, &object.meta().namespace, &mut wanted);
        }
    }
    let missing = truly_missing(objects);
    let is_there = |(kind, key): &(Kind, ObjectKey)| {
        let own = *kind == Kind::ConfigMap && key.name == ROOT_CA
            || *kind == Kind::ServiceAccount && key.name == DEFAULT_SERVICE_ACCOUNT;
        own || known.contains(&(*kind, key.clone()))
    };
    wanted.retain(|place, _| !is_there(place) && !missing.contains(place));
    let priorities = priorities(objects);
    for ((kind, key), keys) in wanted {
        let priority = priorities.get(&key.name).copied().unwrap_or_default();
        made.extend(Object::from_json(kind, stand_in(kind, &key, (&keys, priority))));
    }
    let all: Vec<&Object> = objects.iter().chain(&made).collect();
    let volumes = super::missing_volumes::missing(&all);
    made.extend(volumes);
    let mut names: Vec<String> =
        made.iter().map(|object| format!("{} {}", object.kind(), object.key())).collect();
    let homes = [NS_DEFAULT, NS_KUBE_SYSTEM, NS_KUBE_NODE_LEASE].into_iter();
    let homes = homes.chain(objects.iter().chain(&made).map(|it| it.meta().namespace.clone()));
    let homes: OrderedSet<Str> = homes.filter(|name| !name.is_empty()).collect();
    for name in homes {
        let key = ObjectKey::new("", name);
        if !known.contains(&(Kind::Namespace, key.clone())) {
            names.push(format!("{} {key}", Kind::Namespace));
            let json = stand_in(Kind::Namespace, &key, (&OrderedSet::new(), 0));
            made.extend(Object::from_json(Kind::Namespace, json));
        }
    }
    for object in &mut made {
        object.complete();
    }
    objects.append(&mut made);
    names
}

/// An object that is known by its name alone.
fn stand_in(kind: Kind, key: &ObjectKey, (keys, priority): (&OrderedSet<Str>, i32)) -> Json {
    let uid = Uid::new(fnv::hash_64(&format!("{kind}/{key}")));
    let mut json = json!({"metadata": {
        "name": key.name.as_str(), "namespace": key.namespace.as_str(), "uid": uid.to_string(),
    }});
    let data: serde_json::Map<String, Json> =
        keys.iter().map(|key| (key.to_string(), Json::from(""))).collect();
    let rest = if matches!(kind, Kind::ConfigMap | Kind::Secret) {
        json!({ "data": data })
    } else if kind == Kind::PriorityClass {
        json!({ "value": priority })
    } else if kind == Kind::PersistentVolumeClaim {
        json!({
            "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "", "volumeMode": "Filesystem",
                "resources": {"requests": {"storage": "1Gi"}}, "volumeName": format!("pv-{}", key.name)},
            "status": {"phase": "Bound", "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}},
        })
    } else if kind == Kind::RuntimeClass {
        json!({"handler": "runc"})
    } else if kind == Kind::Namespace {
        json!({"spec": {"finalizers": ["kubernetes"]}, "status": {"phase": "Active"}})
    } else {
        json!({})
    };
    if kind == Kind::PersistentVolumeClaim {
        json["metadata"]["annotations"] = json!({ BIND_COMPLETED.as_str(): "yes" });
    }
    if let (Some(json), Json::Object(rest)) = (json.as_object_mut(), rest) {
        json.extend(rest);
    }
    json
}

/// ConfigMaps and Secrets that containers and volumes cannot do without.
fn sources(spec: &PodSpec, namespace: &Str, wanted: &mut Wanted) {
    let mut want = |kind: Kind, name: &Str, optional: Option<bool>, keys: Vec<&Str>| {
        if optional != Some(true) && !name.is_empty() {
            let key = ObjectKey::new(namespace.clone(), name.clone());
            wanted.entry((kind, key)).or_default().extend(keys.into_iter().cloned());
        }
    };
    for container in spec.init_containers.iter().chain(&*spec.containers) {
        for from in &container.env_from {
            for (kind, own) in
                [(Kind::ConfigMap, &from.config_map_ref), (Kind::Secret, &from.secret_ref)]
            {
                own.iter().for_each(|own| want(kind, &own.name, own.optional, Vec::new()));
            }
        }
        for from in container.env.iter().filter_map(|own| own.value_from.as_deref()) {
            for (kind, own) in
                [(Kind::ConfigMap, &from.config_map_key_ref), (Kind::Secret, &from.secret_key_ref)]
            {
                own.iter().for_each(|own| want(kind, &own.name, own.optional, vec![&own.key]));
            }
        }
    }
    let keys =
        |items: &'_ [KeyToPath]| items.iter().map(|item| item.key.clone()).collect::<Vec<_>>();
    for volume in spec.volumes.iter() {
        if let Some(own) = &volume.config_map {
            want(Kind::ConfigMap, &own.name, own.optional, keys(&own.items).iter().collect());
        }
        if let Some(own) = &volume.secret {
            want(Kind::Secret, &own.secret_name, own.optional, keys(&own.items).iter().collect());
        }
        for part in volume.projected.iter().flat_map(|own| &own.sources) {
            for (kind, own) in [(Kind::ConfigMap, &part.config_map), (Kind::Secret, &part.secret)] {
                let Some(own) = own else { continue };
                want(kind, &own.name, own.optional, keys(&own.items).iter().collect());
            }
        }
    }
}

/// Accounts, claims, runtime classes and priorities.
fn others(spec: &PodSpec, namespace: &Str, wanted: &mut Wanted) {
    let claims = spec.volumes.iter().filter_map(|own| own.persistent_volume_claim.as_ref());
    let claims = claims.map(|own| (Kind::PersistentVolumeClaim, &own.claim_name));
    let account = (Kind::ServiceAccount, &spec.service_account_name);
    for (kind, name) in claims.chain([account]).filter(|(_, name)| !name.is_empty()) {
        wanted.entry((kind, ObjectKey::new(namespace.clone(), name.clone()))).or_default();
    }
    if let Some(class) = spec.rest.get("runtimeClassName").and_then(Json::as_str) {
        wanted.entry((Kind::RuntimeClass, ObjectKey::new("", class))).or_default();
    }
    if !spec.priority_class_name.is_empty() {
        let key = ObjectKey::new("", spec.priority_class_name.clone());
        wanted.entry((Kind::PriorityClass, key)).or_default();
    }
}

/// What each priority class is worth, by the pods that have it.
fn priorities(objects: &[Object]) -> OrderedMap<Str, i32> {
    let pods = objects.iter().filter_map(Pod::of).map(|pod| &pod.spec);
    pods.map(|spec| (spec.priority_class_name.clone(), spec.priority)).collect()
}

/// ConfigMaps and Secrets that a container waits for: they are not there.
fn truly_missing(objects: &[Object]) -> OrderedSet<(Kind, ObjectKey)> {
    let mut missing = OrderedSet::new();
    for pod in objects.iter().filter_map(Pod::of) {
        let status = &pod.status;
        let all = status.init_container_statuses.iter().chain(&status.container_statuses);
        let waiting = all.filter_map(|own| own.state.waiting.as_ref());
        for waiting in waiting.filter(|own| own.reason == MISSES_SOURCE) {
            for (kind, word) in [(Kind::ConfigMap, "configmap \""), (Kind::Secret, "secret \"")] {
                let name = waiting.message.split_once(word).and_then(|(_, it)| it.split_once('"'));
                if let Some((name, _)) = name {
                    missing.insert((kind, ObjectKey::new(pod.metadata.namespace.clone(), name)));
                }
            }
        }
    }
    missing
}

/// ReplicaSets and ReplicationControllers that own pods and were not listed: as many replicas as there
/// are, of the template that the pods show. Other owners of Kubernetes' own kinds are let go of, since
/// their pods would be taken for orphans.
fn owners(objects: &mut [Object]) -> Vec<Object> {
    let known: OrderedSet<Uid> = objects.iter().map(|object| object.meta().uid).collect();
    let mut made: OrderedMap<Uid, (Kind, Json)> = OrderedMap::new();
    for object in objects {
        let owners = object.meta().owner_references.clone();
        for owner in owners.into_iter().filter(|owner| !known.contains(&owner.uid)) {
            if matches!(owner.kind, Kind::Custom(_)) {
                continue;
            }
            let pod = object.as_kind::<Pod>().filter(|_| owner.controller);
            let sets = matches!(owner.kind, Kind::ReplicaSet | Kind::ReplicationController);
            let Some(pod) = pod.filter(|_| sets) else {
                object.meta_mut().owner_references.retain(|it| it.uid != owner.uid);
                continue;
            };
            let count = i64::from(!pod.is_terminal() && !pod.metadata.is_terminating());
            if let Some((_, json)) = made.get_mut(&owner.uid) {
                let replicas = json["spec"]["replicas"].as_i64().unwrap_or_default() + count;
                json["spec"]["replicas"] = replicas.into();
                json["status"]["replicas"] = replicas.into();
                continue;
            }
            let labels = serde_json::to_value(&pod.metadata.labels).unwrap_or_default();
            let mut spec = object.to_json()["spec"].take();
            spec.as_object_mut().map(|spec| spec.remove("nodeName"));
            let of_set = owner.kind == Kind::ReplicaSet;
            let selector = if of_set { json!({ "matchLabels": labels }) } else { labels.clone() };
            let meta = object.meta();
            let json = json!({
                "metadata": {"name": owner.name.as_str(), "namespace": meta.namespace.as_str(),
                    "uid": owner.uid.to_string(), "labels": labels, "generation": 1},
                "spec": {"replicas": count, "selector": selector,
                    "template": {"metadata": {"labels": labels}, "spec": spec}},
                "status": {"replicas": count, "observedGeneration": 1},
            });
            made.insert(owner.uid, (owner.kind, json));
        }
    }
    made.into_values().filter_map(|(kind, json)| Object::from_json(kind, json).ok()).collect()
}
