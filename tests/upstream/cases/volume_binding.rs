//! `k8s/volume_binding`: which volume a claim gets, and where a pod can have its claims.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova::api::persistent_volume::best_match;
use prova::api::{
    Kind, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, Resource, StorageClass, Str,
};
use prova::controllers::volume_binder::{VolumeBinderController, VolumeBinderKey};
use prova::scheduler::framework::{FilterPlugin, PreFiltered};
use prova::scheduler::plugins::volume_binding::VolumeBinding;
use prova::scheduler::volume_binder::VolumeChoice;
use serde_json::{Value, json};

use super::case::{Case, same, text_or};
use super::fixtures::{self, list};
use super::world::World;

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let volumes: Result<Vec<Arc<PersistentVolume>>, String> =
        list(&input["volumes"]).map(|own| read(Kind::PersistentVolume, volume(own))).collect();
    let volumes = volumes?;
    let one = || read::<PersistentVolumeClaim>(Kind::PersistentVolumeClaim, claim(&input["claim"]));
    match case.kind() {
        "match" => {
            let found = best_match(one()?.as_ref(), volumes.iter(), input["waits"] == true);
            let found = found.map(|own| own.metadata.name.as_str());
            same("volume", &found, &expect["volume"].as_str())
        }
        "satisfies" => {
            let claim = one()?;
            let got = volumes.first().map(|own| own.mismatch(&claim).is_none());
            same("satisfies", &got, &expect["satisfies"].as_bool())
        }
        "pod" => place(input, volumes, expect),
        "sync" => sync(input, volumes, expect),
        _ => case.unknown_kind(),
    }
}

fn read<R: Resource>(kind: Kind, json: Value) -> Result<Arc<R>, String> {
    let mut object = Object::from_json(kind, json).map_err(|why| why.to_string())?;
    object.complete();
    object.as_kind::<R>().cloned().ok_or_else(|| format!("not a {kind}"))
}

/// A list of access modes by their short names.
fn modes(value: &Value) -> Vec<&str> {
    let long = |short: &Value| match short.as_str() {
        Some("RWO") => "ReadWriteOnce",
        Some("ROX") => "ReadOnlyMany",
        Some("RWX") => "ReadWriteMany",
        Some("RWOP") => "ReadWriteOncePod",
        Some(_) | None => "",
    };
    list(value).map(long).collect()
}

/// The identity that stands for a short text; none for none.
fn uid(value: &Value) -> Value {
    let bits = value
        .as_str()
        .unwrap_or("")
        .bytes()
        .fold(0, |sum: u64, byte| sum.wrapping_mul(31) + u64::from(byte));
    if bits == 0 { Value::Null } else { prova::api::Uid::new(bits).to_string().into() }
}

/// The JSON without the fields that are null.
fn stated(json: Value) -> Value {
    let Value::Object(fields) = json else { return json };
    fields
        .into_iter()
        .filter(|(_, own)| !own.is_null())
        .map(|(key, own)| (key, stated(own)))
        .collect()
}

/// `{name, size, modes?, class?, block?, labels?, claim?: [name, uid?], phase?, near?: {label: value},
/// attributes?, leaving?}`
fn volume(value: &Value) -> Value {
    let near = value["near"].as_object().map(|near| {
        let of = |(key, value): (&String, &Value)| {
            json!({"key": key, "operator": "In", "values": [value]})
        };
        let expressions: Vec<Value> = near.iter().map(of).collect();
        json!({"required": {"nodeSelectorTerms": [{"matchExpressions": expressions}]}})
    });
    let owner = value["claim"].as_array().map(|own| {
        json!({"namespace": "myns", "name": own[0], "uid": uid(own.get(1).unwrap_or(&Value::Null))})
    });
    let leaving = (value["leaving"] == true).then_some("2026-01-01T00:00:00Z");
    stated(json!({
        "metadata": {"name": value["name"], "labels": value["labels"], "deletionTimestamp": leaving},
        "spec": {"capacity": {"storage": value["size"]}, "accessModes": modes(&value["modes"]),
            "storageClassName": value["class"], "claimRef": owner, "nodeAffinity": near,
            "volumeMode": (value["block"] == true).then_some("Block"),
            "volumeAttributesClassName": value["attributes"]},
        "status": {"phase": text_or(value, "phase", "Available")},
    }))
}

/// `{name, uid?, size, modes?, class?, block?, selector?: {label: value}, volume?, complete?, phase?,
/// selected_node?, attributes?}`
fn claim(value: &Value) -> Value {
    let selector = value["selector"].as_object().map(|labels| json!({"matchLabels": labels}));
    let complete = (value["complete"] == true).then_some("yes");
    stated(json!({
        "metadata": {"namespace": "myns", "name": value["name"], "uid": uid(&value["uid"]),
            "annotations": {"pv.kubernetes.io/bind-completed": complete,
                "volume.kubernetes.io/selected-node": value["selected_node"]}},
        "spec": {"accessModes": modes(&value["modes"]), "storageClassName": value["class"],
            "resources": {"requests": {"storage": value["size"]}}, "selector": selector,
            "volumeName": value["volume"], "volumeAttributesClassName": value["attributes"],
            "volumeMode": (value["block"] == true).then_some("Block")},
        "status": {"phase": text_or(value, "phase", "Pending")},
    }))
}

/// `{name, provisioner?, waits?, only?: {label: [values]}}`
fn class(value: &Value) -> Value {
    let only = value["only"].as_object().map(|only| {
        let of = |(key, values): (&String, &Value)| json!({"key": key, "values": values});
        json!([{"matchLabelExpressions": only.iter().map(of).collect::<Vec<_>>()}])
    });
    let mode = if value["waits"] == true { "WaitForFirstConsumer" } else { "Immediate" };
    stated(json!({"metadata": {"name": value["name"]}, "provisioner": value["provisioner"],
        "volumeBindingMode": mode, "allowedTopologies": only}))
}

/// A pod with these claims on a node: what the plugin says, and what the claims would get.
fn place(input: &Value, volumes: Vec<Arc<PersistentVolume>>, expect: &Value) -> Result<(), String> {
    let node = &input["node"];
    let node = fixtures::node(text_or(node, "name", "node1"), fixtures::labels(&node["labels"]));
    let mut snapshot = fixtures::snapshot(vec![node], Vec::new());
    for own in volumes {
        snapshot.claims.set_volume(&own.metadata.name.clone(), Some(own));
    }
    for own in list(&input["classes"]) {
        let own = read::<StorageClass>(Kind::StorageClass, class(own))?;
        snapshot.claims.set_class(&own.metadata.name.clone(), Some(own));
    }
    for own in list(&input["claims"]) {
        let own = read::<PersistentVolumeClaim>(Kind::PersistentVolumeClaim, claim(own))?;
        snapshot.claims.set_claim(own.metadata.key(), Some(own));
    }
    let mounted = if input["mounts"].is_null() { &input["claims"] } else { &input["mounts"] };
    let mount = |own: &Value| {
        let name = own.as_str().unwrap_or_else(|| text_or(own, "name", ""));
        json!({"name": name, "persistentVolumeClaim": {"claimName": name}})
    };
    let mounts: Vec<Value> = list(mounted).map(mount).collect();
    let pod =
        json!({"metadata": {"namespace": "myns", "name": "pod"}, "spec": {"volumes": mounts}});
    let pod = read::<prova::api::Pod>(Kind::Pod, pod)?;
    let info = fixtures::info(prova::api::Pod::clone(&pod));
    let state = match VolumeBinding.pre_filter(&info, &mut snapshot) {
        PreFiltered::Skip => return same("filter", &json!("skipped"), &expect["filter"]),
        PreFiltered::Rejected(refusal) => {
            return same("refused", &json!(refusal.reason.texts()), &expect["refused"]);
        }
        PreFiltered::Ready(state) | PreFiltered::Only(state, _) => state,
    };
    let id = snapshot.order()[0];
    let verdict = VolumeBinding.filter(&state, &info, snapshot.node(id));
    let reasons = verdict.err().map(|refusal| refusal.reason.texts()).unwrap_or_default();
    same("filter", &json!(reasons), &expect["filter"])?;
    if !expect["gets"].is_object() {
        return Ok(());
    }
    let info = snapshot.node(id);
    let labels = info.labels().cloned().unwrap_or_default();
    let choices = state.choose(&info.name, &labels).unwrap_or_default();
    let name = |choice: VolumeChoice| match choice {
        VolumeChoice::Volume(own) => own.metadata.name.clone(),
        VolumeChoice::Provision => Str::from("new"),
    };
    let claims = state.waiting.iter().map(|own| own.claim.metadata.name.to_string());
    let got: BTreeMap<String, String> =
        claims.zip(choices.into_iter().map(|own| name(own).to_string())).collect();
    same("volumes", &json!(got), &expect["gets"])
}

/// The binder looks at the first claim, or at the first volume.
fn sync(input: &Value, volumes: Vec<Arc<PersistentVolume>>, expect: &Value) -> Result<(), String> {
    let mut world = World::new();
    let first = volumes.first().map(|own| own.metadata.name.clone()).unwrap_or_default();
    volumes.into_iter().for_each(|own| world.put(Object::PersistentVolume(own)));
    for own in list(&input["classes"]) {
        world.put(Object::StorageClass(read(Kind::StorageClass, class(own))?));
    }
    let mut looked_at = VolumeBinderKey::Volume(ObjectKey::new("", first));
    for own in list(&input["claims"]) {
        let own = read::<PersistentVolumeClaim>(Kind::PersistentVolumeClaim, claim(own))?;
        if text_or(input, "look_at", "claim") == "claim" {
            looked_at = VolumeBinderKey::Claim(own.metadata.key());
        }
        world.put(Object::PersistentVolumeClaim(own));
    }
    world.look(&mut VolumeBinderController, &looked_at);
    let told: Vec<&str> = world.said.iter().map(|own| own.reason.as_str()).collect();
    same("events", &json!(told), &expect["events"])?;
    let claims = world.caches.all::<PersistentVolumeClaim>().iter();
    let claims = claims.map(|own| {
        json!([
            own.metadata.name.as_str(),
            own.spec.volume_name.as_str(),
            own.status.phase.as_str()
        ])
    });
    same("claims", &Value::from(claims.collect::<Vec<_>>()), &expect["claims"])?;
    let volumes = world.caches.all::<PersistentVolume>().iter().map(|own| {
        let owner = own.claim().map(|key| key.name.to_string()).unwrap_or_default();
        json!([own.metadata.name.as_str(), owner, own.status.phase.as_str()])
    });
    same("volumes", &Value::from(volumes.collect::<Vec<_>>()), &expect["volumes"])
}
