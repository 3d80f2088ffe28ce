//! Creates placeholders for objects that a dump references but omits: Secrets and ConfigMaps with
//! the required keys, service accounts, claims, classes, namespaces and owners.
//!
//! A placeholder Secret or ConfigMap has the annotation `prova/placeholder`. The first manifest for it replaces its
//! keys and its type.

use serde_json::{Value as Json, json};

use crate::api::omitted_values::{
    OMITTED_BASE64, OMITTED_VALUE, PLACEHOLDER_ANNOTATION, is_placeholder, looks_omitted,
};
use crate::api::persistent_volume_claim::BIND_COMPLETED;
use crate::api::pod_volumes::KeyToPath;
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::well_known_constants::{NS_DEFAULT, NS_KUBE_NODE_LEASE, NS_KUBE_SYSTEM};
use crate::api::{Kind, Object, ObjectKey, Pod, PodSpec, Resource as _, Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet, fnv};

/// The ConfigMap that exists in every namespace.
const ROOT_CA: &str = "kube-root-ca.crt";
/// The waiting reason of a container whose ConfigMap or Secret is missing.
const CONFIG_ERROR_REASON: &str = "CreateContainerConfigError";

/// The referenced objects and their required keys.
type ReferencedKeys = OrderedMap<(Kind, ObjectKey), OrderedSet<Str>>;

/// Adds placeholders for objects that the dump references but omits, and returns their names.
pub(crate) fn add_placeholders(objects: &mut Vec<Object>) -> Vec<String> {
    let mut generated = super::reconstruct_owners::reconstruct_owners(objects);
    super::link_replica_sets::adopt_replica_sets(&mut generated, objects);
    let existing: OrderedSet<(Kind, ObjectKey)> =
        objects.iter().chain(&generated).map(|object| (object.kind(), object.key())).collect();
    let mut required = ReferencedKeys::new();
    for object in objects.iter() {
        if let Some(spec) = object.pod_spec() {
            collect_config_refs(spec, &object.meta().namespace, &mut required);
            collect_other_refs(spec, &object.meta().namespace, &mut required);
        }
    }
    let missing = find_configs_reported_missing(objects);
    let exists = |(kind, key): &(Kind, ObjectKey)| {
        let is_built_in = *kind == Kind::ConfigMap && key.name == ROOT_CA
            || *kind == Kind::ServiceAccount && key.name == DEFAULT_SERVICE_ACCOUNT;
        is_built_in || existing.contains(&(*kind, key.clone()))
    };
    required.retain(|id, _| !exists(id) && !missing.contains(id) && !is_deleted(id, &existing));
    for ((kind, key), keys) in required {
        let user = find_class_user(objects, kind, &key.name);
        generated.extend(Object::from_json(kind, placeholder_json(kind, &key, (&keys, user))));
    }
    let all: Vec<&Object> = objects.iter().chain(&generated).collect();
    let volumes = super::missing_volumes::generate_missing_storage(&all);
    generated.extend(volumes);
    let mut names: Vec<String> =
        generated.iter().map(|object| format!("{} {}", object.kind(), object.key())).collect();
    let namespaces = [NS_DEFAULT, NS_KUBE_SYSTEM, NS_KUBE_NODE_LEASE].into_iter();
    let namespaces = namespaces
        .chain(objects.iter().chain(&generated).map(|object| object.meta().namespace.clone()));
    let namespaces: OrderedSet<Str> = namespaces.filter(|name| !name.is_empty()).collect();
    for name in namespaces {
        let key = ObjectKey::new("", name);
        if !existing.contains(&(Kind::Namespace, key.clone())) {
            names.push(format!("{} {key}", Kind::Namespace));
            let json = placeholder_json(Kind::Namespace, &key, (&OrderedSet::new(), None));
            generated.extend(Object::from_json(Kind::Namespace, json));
        }
    }
    for object in &mut generated {
        object.complete();
    }
    objects.append(&mut generated);
    objects.iter_mut().for_each(mark_omitted_data);
    names
}

/// Gives the marker to the values of a Secret or ConfigMap that the dump omits.
fn mark_omitted_data(object: &mut Object) {
    if let Object::Secret(secret) = object {
        // Redaction left these values empty, which would make a program fail for lack of its password.
        let marked =
            |value: &Str| if value.is_empty() { OMITTED_BASE64.into() } else { value.clone() };
        let data = secret.data.iter().map(|(key, value)| (key.clone(), marked(value))).collect();
        std::sync::Arc::make_mut(secret).data = data;
    } else if let Object::ConfigMap(map) = object
        && is_placeholder(&map.metadata)
    {
        // A dump of a run that started from a dump has its placeholders, with `.` as their values.
        let marked =
            |value: &Str| if looks_omitted(value) { OMITTED_VALUE.into() } else { value.clone() };
        let data = map.data.iter().map(|(key, value)| (key.clone(), marked(value))).collect();
        std::sync::Arc::make_mut(map).data = data;
    }
}

fn placeholder_json(
    kind: Kind,
    key: &ObjectKey,
    (keys, user): (&OrderedSet<Str>, Option<&PodSpec>),
) -> Json {
    let uid = Uid::new(fnv::hash_64(&format!("{kind}/{key}")));
    let mut json = json!({"metadata": {
        "name": key.name.as_str(), "namespace": key.namespace.as_str(), "uid": uid.to_string(),
    }});
    let marker = if kind == Kind::Secret { OMITTED_BASE64 } else { OMITTED_VALUE };
    let data: serde_json::Map<String, Json> =
        keys.iter().map(|key| (key.to_string(), Json::from(marker))).collect();
    let rest = if matches!(kind, Kind::ConfigMap | Kind::Secret) {
        json["metadata"]["annotations"] = json!({ PLACEHOLDER_ANNOTATION: "true" });
        json!({ "data": data })
    } else if kind == Kind::PriorityClass {
        let policy = user.and_then(|spec| spec.rest.get("preemptionPolicy")?.as_str());
        json!({"value": user.map_or(0, |spec| spec.priority), "preemptionPolicy": policy.unwrap_or("PreemptLowerPriority")})
    } else if kind == Kind::PersistentVolumeClaim {
        json!({
            "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "", "volumeMode": "Filesystem",
                "resources": {"requests": {"storage": "1Gi"}}, "volumeName": format!("pv-{}", key.name)},
            "status": {"phase": "Bound", "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}},
        })
    } else if kind == Kind::RuntimeClass {
        let overhead = user.map(|spec| spec.overhead.clone()).unwrap_or_default();
        json!({"handler": "runc", "overhead": {"podFixed": overhead}})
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

/// Collects the ConfigMaps and Secrets that a pod requires.
pub fn collect_config_refs(spec: &PodSpec, namespace: &Str, required: &mut ReferencedKeys) {
    let mut require = |kind: Kind, name: &Str, optional: Option<bool>, keys: Vec<&Str>| {
        if optional != Some(true) && !name.is_empty() {
            let key = ObjectKey::new(namespace.clone(), name.clone());
            required.entry((kind, key)).or_default().extend(keys.into_iter().cloned());
        }
    };
    for container in spec.init_containers.iter().chain(&*spec.containers) {
        for from in &container.env_from {
            for (kind, source) in
                [(Kind::ConfigMap, &from.config_map_ref), (Kind::Secret, &from.secret_ref)]
            {
                source
                    .iter()
                    .for_each(|source| require(kind, &source.name, source.optional, Vec::new()));
            }
        }
        for from in container.env.iter().filter_map(|var| var.value_from.as_deref()) {
            for (kind, source) in
                [(Kind::ConfigMap, &from.config_map_key_ref), (Kind::Secret, &from.secret_key_ref)]
            {
                source.iter().for_each(|source| {
                    require(kind, &source.name, source.optional, vec![&source.key])
                });
            }
        }
    }
    for volume in spec.volumes.iter() {
        // Without `items`, a `subPath` names a key.
        let keys = |items: &[KeyToPath]| -> Vec<Str> {
            let containers = spec.init_containers.iter().chain(&*spec.containers);
            let mounts = containers.flat_map(|container| &container.volume_mounts);
            let files = mounts.filter(|mount| mount.name == volume.name && items.is_empty());
            let files = files.map(|mount| &mount.sub_path).filter(|path| !path.is_empty());
            items.iter().map(|item| &item.key).chain(files).cloned().collect()
        };
        if let Some(source) = &volume.config_map {
            require(
                Kind::ConfigMap,
                &source.name,
                source.optional,
                keys(&source.items).iter().collect(),
            );
        }
        if let Some(source) = &volume.secret {
            require(
                Kind::Secret,
                &source.secret_name,
                source.optional,
                keys(&source.items).iter().collect(),
            );
        }
        for part in volume.projected.iter().flat_map(|source| &source.sources) {
            for (kind, source) in
                [(Kind::ConfigMap, &part.config_map), (Kind::Secret, &part.secret)]
            {
                let Some(source) = source else { continue };
                require(kind, &source.name, source.optional, keys(&source.items).iter().collect());
            }
        }
    }
}

/// Collects referenced ServiceAccounts, claims, RuntimeClasses and PriorityClasses.
pub(crate) fn collect_other_refs(spec: &PodSpec, namespace: &Str, required: &mut ReferencedKeys) {
    let claims = spec.volumes.iter().filter_map(|volume| volume.persistent_volume_claim.as_ref());
    let claims = claims.map(|source| (Kind::PersistentVolumeClaim, &source.claim_name));
    let account = (Kind::ServiceAccount, &spec.service_account_name);
    for (kind, name) in claims.chain([account]).filter(|(_, name)| !name.is_empty()) {
        required.entry((kind, ObjectKey::new(namespace.clone(), name.clone()))).or_default();
    }
    if let Some(class) = spec.rest.get("runtimeClassName").and_then(Json::as_str) {
        required.entry((Kind::RuntimeClass, ObjectKey::new("", class))).or_default();
    }
    if !spec.priority_class_name.is_empty() {
        let key = ObjectKey::new("", spec.priority_class_name.clone());
        required.entry((Kind::PriorityClass, key)).or_default();
    }
}

/// Finds a pod that uses a PriorityClass or RuntimeClass. Admission copied the class's values into the pod,
/// so the class can be reconstructed from it.
fn find_class_user<'o>(objects: &'o [Object], kind: Kind, name: &str) -> Option<&'o PodSpec> {
    let mut specs = objects.iter().filter_map(Pod::of).map(|pod| &*pod.spec);
    if kind == Kind::PriorityClass {
        specs.find(|spec| spec.priority_class_name == name)
    } else if kind == Kind::RuntimeClass {
        specs.find(|spec| spec.rest.get("runtimeClassName").is_some_and(|class| class == name))
    } else {
        None
    }
}

/// Whether an object is missing because it was deleted, rather than because its kind was not dumped. This is
/// assumed if the dump has other classes of that kind, or the namespace's default ServiceAccount or root CA
/// ConfigMap.
fn is_deleted((kind, key): &(Kind, ObjectKey), existing: &OrderedSet<(Kind, ObjectKey)>) -> bool {
    let has = |name: &str| existing.contains(&(*kind, ObjectKey::new(key.namespace.clone(), name)));
    let is_class = matches!(kind, Kind::PriorityClass | Kind::RuntimeClass)
        && !key.name.starts_with("system-");
    is_class && existing.iter().any(|(other, _)| other == kind)
        || *kind == Kind::ServiceAccount && has(&DEFAULT_SERVICE_ACCOUNT)
        || *kind == Kind::ConfigMap && has(ROOT_CA)
}

/// ConfigMaps and Secrets that container statuses report as missing.
fn find_configs_reported_missing(objects: &[Object]) -> OrderedSet<(Kind, ObjectKey)> {
    let mut missing = OrderedSet::new();
    for pod in objects.iter().filter_map(Pod::of) {
        let status = &pod.status;
        let all = status.init_container_statuses.iter().chain(&status.container_statuses);
        let waiting = all.filter_map(|container| container.state.waiting.as_ref());
        for waiting in waiting.filter(|state| state.reason == CONFIG_ERROR_REASON) {
            for (kind, word) in [(Kind::ConfigMap, "configmap \""), (Kind::Secret, "secret \"")] {
                let name =
                    waiting.message.split_once(word).and_then(|(_, rest)| rest.split_once('"'));
                if let Some((name, _)) = name {
                    missing.insert((kind, ObjectKey::new(pod.metadata.namespace.clone(), name)));
                }
            }
        }
    }
    missing
}
