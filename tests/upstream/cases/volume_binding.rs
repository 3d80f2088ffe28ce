//! `k8s/volume_binding`: matching claims to volumes, and the scheduler's VolumeBinding filter.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_api::persistent_volume::find_best_volume;
use prova_api::{
    Kind, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, Resource, StorageClass, Str,
};
use prova_controllers::volume_binder::{VolumeBinderController, VolumeBinderKey};
use prova_scheduler::framework::{FilterPlugin, PreFiltered};
use prova_scheduler::plugins::volume_binding::VolumeBinding;
use prova_scheduler::volume_binder::VolumeChoice;
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures::{self, array_elements};
use super::world::ControllerHarness;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let volumes: Result<Vec<Arc<PersistentVolume>>, String> = array_elements(&input["volumes"])
        .map(|raw| parse_object(Kind::PersistentVolume, volume_json(raw)))
        .collect();
    let volumes = volumes?;
    let read_claim = || {
        parse_object::<PersistentVolumeClaim>(
            Kind::PersistentVolumeClaim,
            claim_json(&input["claim"]),
        )
    };
    match case.kind() {
        "match" => {
            let found =
                find_best_volume(read_claim()?.as_ref(), volumes.iter(), input["waits"] == true);
            let found = found.map(|volume| volume.metadata.name.as_str());
            check_eq("volume", &found, &expect["volume"].as_str())
        }
        "satisfies" => {
            let claim = read_claim()?;
            let got = volumes.first().map(|volume| volume.mismatch(&claim).is_none());
            check_eq("satisfies", &got, &expect["satisfies"].as_bool())
        }
        "pod" => check_pod_filter(input, volumes, expect),
        "sync" => sync(input, volumes, expect),
        _ => case.unknown_kind(),
    }
}

fn parse_object<R: Resource>(kind: Kind, json: Value) -> Result<Arc<R>, String> {
    let mut object = Object::from_json(kind, json).map_err(|error| error.to_string())?;
    object.complete();
    object.as_kind::<R>().cloned().ok_or_else(|| format!("not a {kind}"))
}

/// Expands abbreviated access modes such as `RWO` to their full names.
fn parse_access_modes(value: &Value) -> Vec<&str> {
    let long = |short: &Value| match short.as_str() {
        Some("RWO") => "ReadWriteOnce",
        Some("ROX") => "ReadOnlyMany",
        Some("RWX") => "ReadWriteMany",
        Some("RWOP") => "ReadWriteOncePod",
        Some(_) | None => "",
    };
    array_elements(value).map(long).collect()
}

/// Derives a UID from a short string; null if it is empty or absent.
fn uid(value: &Value) -> Value {
    let bits = value
        .as_str()
        .unwrap_or("")
        .bytes()
        .fold(0, |sum: u64, byte| sum.wrapping_mul(31) + u64::from(byte));
    if bits == 0 { Value::Null } else { prova_api::Uid::new(bits).to_string().into() }
}

fn without_nulls(json: Value) -> Value {
    let Value::Object(fields) = json else { return json };
    fields
        .into_iter()
        .filter(|(_, value)| !value.is_null())
        .map(|(key, value)| (key, without_nulls(value)))
        .collect()
}

/// Builds a PersistentVolume from the shorthand `{name, size, modes?, class?, block?, labels?, claim?: [name,
/// uid?], phase?, near?: {label: value}, attributes?, leaving?}`.
fn volume_json(value: &Value) -> Value {
    let near = value["near"].as_object().map(|near| {
        let convert = |(key, value): (&String, &Value)| {
            json!({"key": key, "operator": "In", "values": [value]})
        };
        let expressions: Vec<Value> = near.iter().map(convert).collect();
        json!({"required": {"nodeSelectorTerms": [{"matchExpressions": expressions}]}})
    });
    let owner = value["claim"].as_array().map(|raw| {
        json!({"namespace": "myns", "name": raw[0], "uid": uid(raw.get(1).unwrap_or(&Value::Null))})
    });
    let deleted_at = (value["leaving"] == true).then_some("2026-01-01T00:00:00Z");
    without_nulls(json!({
        "metadata": {"name": value["name"], "labels": value["labels"], "deletionTimestamp": deleted_at},
        "spec": {"capacity": {"storage": value["size"]}, "accessModes": parse_access_modes(&value["modes"]),
            "storageClassName": value["class"], "claimRef": owner, "nodeAffinity": near,
            "volumeMode": (value["block"] == true).then_some("Block"),
            "volumeAttributesClassName": value["attributes"]},
        "status": {"phase": text_or(value, "phase", "Available")},
    }))
}

/// Builds a PersistentVolumeClaim from the shorthand `{name, uid?, size, modes?, class?, block?, selector?:
/// {label: value}, volume?, complete?, phase?, selected_node?, attributes?}`.
fn claim_json(value: &Value) -> Value {
    let selector = value["selector"].as_object().map(|labels| json!({"matchLabels": labels}));
    let complete = (value["complete"] == true).then_some("yes");
    without_nulls(json!({
        "metadata": {"namespace": "myns", "name": value["name"], "uid": uid(&value["uid"]),
            "annotations": {"pv.kubernetes.io/bind-completed": complete,
                "volume.kubernetes.io/selected-node": value["selected_node"]}},
        "spec": {"accessModes": parse_access_modes(&value["modes"]), "storageClassName": value["class"],
            "resources": {"requests": {"storage": value["size"]}}, "selector": selector,
            "volumeName": value["volume"], "volumeAttributesClassName": value["attributes"],
            "volumeMode": (value["block"] == true).then_some("Block")},
        "status": {"phase": text_or(value, "phase", "Pending")},
    }))
}

/// Builds a StorageClass from the shorthand `{name, provisioner?, waits?, only?: {label: [values]}}`.
fn storage_class_json(value: &Value) -> Value {
    let only = value["only"].as_object().map(|only| {
        let convert = |(key, values): (&String, &Value)| json!({"key": key, "values": values});
        json!([{"matchLabelExpressions": only.iter().map(convert).collect::<Vec<_>>()}])
    });
    let mode = if value["waits"] == true { "WaitForFirstConsumer" } else { "Immediate" };
    without_nulls(json!({"metadata": {"name": value["name"]}, "provisioner": value["provisioner"],
        "volumeBindingMode": mode, "allowedTopologies": only}))
}

/// Checks the plugin's result for a pod on a node, and the volumes chosen for its claims.
fn check_pod_filter(
    input: &Value,
    volumes: Vec<Arc<PersistentVolume>>,
    expect: &Value,
) -> Result<(), String> {
    let node = &input["node"];
    let node = fixtures::node(text_or(node, "name", "node1"), fixtures::labels(&node["labels"]));
    let mut snapshot = fixtures::snapshot(vec![node], Vec::new());
    for volume in volumes {
        snapshot.claims.set_volume(&volume.metadata.name.clone(), Some(volume));
    }
    for raw in array_elements(&input["classes"]) {
        let storage_class =
            parse_object::<StorageClass>(Kind::StorageClass, storage_class_json(raw))?;
        snapshot.claims.set_class(&storage_class.metadata.name.clone(), Some(storage_class));
    }
    for raw in array_elements(&input["claims"]) {
        let pvc =
            parse_object::<PersistentVolumeClaim>(Kind::PersistentVolumeClaim, claim_json(raw))?;
        snapshot.claims.set_claim(pvc.metadata.key(), Some(pvc));
    }
    let mounted = if input["mounts"].is_null() { &input["claims"] } else { &input["mounts"] };
    let mount = |raw: &Value| {
        let name = raw.as_str().unwrap_or_else(|| text_or(raw, "name", ""));
        json!({"name": name, "persistentVolumeClaim": {"claimName": name}})
    };
    let mounts: Vec<Value> = array_elements(mounted).map(mount).collect();
    let pod =
        json!({"metadata": {"namespace": "myns", "name": "pod"}, "spec": {"volumes": mounts}});
    let pod = parse_object::<prova_api::Pod>(Kind::Pod, pod)?;
    let info = fixtures::pod_info(prova_api::Pod::clone(&pod));
    let state = match VolumeBinding.pre_filter(&info, &mut snapshot) {
        PreFiltered::Skip => return check_eq("filter", &json!("skipped"), &expect["filter"]),
        PreFiltered::Rejected(refusal) => {
            return check_eq("refused", &json!(refusal.reason.texts()), &expect["refused"]);
        }
        PreFiltered::Ready(state) | PreFiltered::Only(state, _) => state,
    };
    let id = snapshot.order()[0];
    let verdict = VolumeBinding.filter(&state, &info, snapshot.node(id));
    let reasons = verdict.err().map(|refusal| refusal.reason.texts()).unwrap_or_default();
    check_eq("filter", &json!(reasons), &expect["filter"])?;
    if !expect["gets"].is_object() {
        return Ok(());
    }
    let info = snapshot.node(id);
    let labels = info.labels().cloned().unwrap_or_default();
    let choices = state.choose(&info.name, &labels).unwrap_or_default();
    let name = |choice: VolumeChoice| match choice {
        VolumeChoice::Volume(volume) => volume.metadata.name.clone(),
        VolumeChoice::Provision => Str::from("new"),
    };
    let claims = state.waiting.iter().map(|pending| pending.claim.metadata.name.to_string());
    let got: BTreeMap<String, String> =
        claims.zip(choices.into_iter().map(|choice| name(choice).to_string())).collect();
    check_eq("volumes", &json!(got), &expect["gets"])
}

/// Runs one binder sync on the case's claim or first volume.
fn sync(input: &Value, volumes: Vec<Arc<PersistentVolume>>, expect: &Value) -> Result<(), String> {
    let mut world = ControllerHarness::new();
    let first = volumes.first().map(|volume| volume.metadata.name.clone()).unwrap_or_default();
    volumes.into_iter().for_each(|volume| world.put(Object::PersistentVolume(volume)));
    for raw in array_elements(&input["classes"]) {
        world.put(Object::StorageClass(parse_object(Kind::StorageClass, storage_class_json(raw))?));
    }
    let mut sync_key = VolumeBinderKey::Volume(ObjectKey::new("", first));
    for raw in array_elements(&input["claims"]) {
        let pvc =
            parse_object::<PersistentVolumeClaim>(Kind::PersistentVolumeClaim, claim_json(raw))?;
        if text_or(input, "look_at", "claim") == "claim" {
            sync_key = VolumeBinderKey::Claim(pvc.metadata.key());
        }
        world.put(Object::PersistentVolumeClaim(pvc));
    }
    world.sync(&mut VolumeBinderController, &sync_key);
    let reasons: Vec<&str> = world.events.iter().map(|event| event.reason.as_str()).collect();
    check_eq("events", &json!(reasons), &expect["events"])?;
    let claims = world.caches.all::<PersistentVolumeClaim>().iter();
    let claims = claims.map(|pvc| {
        json!([
            pvc.metadata.name.as_str(),
            pvc.spec.volume_name.as_str(),
            pvc.status.phase.as_str()
        ])
    });
    check_eq("claims", &Value::from(claims.collect::<Vec<_>>()), &expect["claims"])?;
    let volumes = world.caches.all::<PersistentVolume>().iter().map(|volume| {
        let owner = volume.claim().map(|key| key.name.to_string()).unwrap_or_default();
        json!([volume.metadata.name.as_str(), owner, volume.status.phase.as_str()])
    });
    check_eq("volumes", &Value::from(volumes.collect::<Vec<_>>()), &expect["volumes"])
}
