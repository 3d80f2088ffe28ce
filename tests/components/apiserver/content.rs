//! What was written is what is stored: it comes back whole, and the digest sees all of it.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::Index;
use prova::api::{Kind, Object, Quantity, ServiceAccount, Str, well_known_constants};
use prova::kernel::Digest;
use prova::scenario::source::{ReadError, Sources};
use prova::scenario::{Overrides, load};
use prova::wire::api::{ApiCall, ApiOk, DeleteOptions, ObjectPart, Patch};
use prova::wire::apiserver_messages::ApiServerIn;
use prova::wire::kubectl_messages::{DrainFlags, KubectlCommand, KubectlIn};
use serde_json::{Value, json};

use super::harness::Stage;
use super::{ADMIN, begin};

/// A pod as `kubectl get pod -o json` shows it.
const RUNNING_POD: &str = include_str!("../../samples/running-pod.json");

/// Manifests of the repository.
const MANIFESTS: &[&str] = &[
    "scenarios/manifests/shop/autoscaling.yaml",
    "scenarios/manifests/shop/backend.yaml",
    "scenarios/manifests/shop/cache.yaml",
    "scenarios/manifests/shop/database.yaml",
    "scenarios/manifests/shop/frontend.yaml",
    "tests/samples/kinds.yaml",
];

struct Files;

impl Sources for Files {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
        std::fs::read_to_string(root.join(name)).map_err(|why| ReadError::Other(why.to_string()))
    }
}

/// Every object of the manifests, with the JSON that was written: kubectl leaves it beside them.
fn applied() -> Vec<(Object, Value)> {
    let loaded = load(MANIFESTS, &Overrides::default(), &Files);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let written = |object: &Object| {
        let annotations = &object.meta().annotations;
        let text = annotations
            .get(&well_known_constants::ANNOTATION_LAST_APPLIED)
            .expect("kubectl's note");
        serde_json::from_str(text).expect("JSON")
    };
    plan.objects.iter().map(|object| (object.clone(), written(object))).collect()
}

fn running_pod() -> Value {
    serde_json::from_str(RUNNING_POD).expect("JSON")
}

/// A stage in which pods can be made.
fn with_account() -> Stage {
    let mut stage = begin(1, 1);
    let metadata = prova::api::ObjectMeta::named("default", "default");
    let account = ServiceAccount { metadata };
    put(&mut stage, ApiCall::Create { object: account.into() });
    stage
}

/// Calls the server and takes the object that it shows.
fn put(stage: &mut Stage, call: ApiCall) -> Object {
    match stage.call((0, 0), ADMIN, call) {
        Some(Ok(ApiOk::Object(object))) => object,
        other => panic!("refused: {other:?}"),
    }
}

fn stored(stage: &mut Stage, object: &Object) -> Value {
    put(stage, ApiCall::Get { kind: object.kind(), key: object.key() }).to_json()
}

/// Whether everything of `written` is in `found`. Quantities count by value, as the API server
/// writes them anew; a null is nothing.
fn holds(found: &Value, written: &Value, path: &str, lost: &mut Vec<String>) {
    match (found, written) {
        (_, Value::Null) => {}
        (Value::Object(found), Value::Object(written)) => {
            for (name, value) in written {
                let nothing = Value::Null;
                let own = found.get(name).unwrap_or(&nothing);
                holds(own, value, &format!("{path}.{name}"), lost);
            }
        }
        (Value::Array(found), Value::Array(written)) if found.len() == written.len() => {
            for (place, (found, written)) in found.iter().zip(written).enumerate() {
                holds(found, written, &format!("{path}[{place}]"), lost);
            }
        }
        (found, written) if found == written => {}
        (found, written) => {
            let amount = |value: &Value| -> Option<Quantity> {
                let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                text.parse().ok()
            };
            if amount(written).is_none() || amount(found) != amount(written) {
                lost.push(format!("{path}: {written} became {found}"));
            }
        }
    }
}

#[test]
fn what_was_applied_comes_back_whole() {
    let mut stage = with_account();
    let mut lost = Vec::new();
    let mut kinds = BTreeSet::new();
    for (object, written) in applied() {
        if object.kind().is_namespaced() && object.key().namespace != "default" {
            continue;
        }
        put(&mut stage, ApiCall::Create { object: object.clone() });
        let found = stored(&mut stage, &object);
        holds(&found, &written, &object.kind().to_string(), &mut lost);
        kinds.insert(object.kind().name());
    }
    assert!(lost.is_empty(), "{lost:#?}");
    assert!(kinds.len() > 20, "{kinds:?}");
}

/// The fields that the server gives anew.
const SERVER: &[&str] =
    &["uid", "resourceVersion", "creationTimestamp", "generation", "managedFields"];

fn without_server_fields(mut json: Value) -> Value {
    if let Some(meta) = json["metadata"].as_object_mut() {
        SERVER.iter().for_each(|field| drop(meta.remove(*field)));
    }
    json
}

#[test]
fn a_running_pod_comes_back_as_it_was() {
    let mut stage = with_account();
    let written = running_pod();
    let mut object = Object::from_json(Kind::Pod, written.clone()).expect("a pod");
    object.meta_mut().resource_version = 0;
    let made = put(&mut stage, ApiCall::Create { object: object.clone() });
    // The status is a part of its own.
    let mut reported = object.clone();
    reported.meta_mut().uid = made.meta().uid;
    put(&mut stage, ApiCall::Update { object: reported, part: ObjectPart::Status });
    let found = without_server_fields(stored(&mut stage, &object));
    let written = without_server_fields(written);
    let mut differences = Vec::new();
    holds(&found, &written, "lost", &mut differences);
    holds(&written, &found, "invented", &mut differences);
    assert!(differences.is_empty(), "{differences:#?}");
}

/// The places of all values that are no lists or maps.
fn leaves(json: &Value, pointer: &str, found: &mut Vec<String>) {
    match json {
        Value::Object(fields) => {
            for (name, value) in fields {
                let name = name.replace('~', "~0").replace('/', "~1");
                leaves(value, &format!("{pointer}/{name}"), found);
            }
        }
        Value::Array(items) => {
            for (place, value) in items.iter().enumerate() {
                leaves(value, &format!("{pointer}/{place}"), found);
            }
        }
        Value::Null => {}
        Value::Bool(_) | Value::Number(_) | Value::String(_) => found.push(pointer.to_owned()),
    }
}

/// The same text with one letter more, less or other.
fn altered(text: &str, at: Index, how: u8) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    let place = at.index(letters.len() + 1);
    match (how % 4, letters.get(place).copied()) {
        (0, Some(letter)) => letters[place] = if letter == '1' { '2' } else { '1' },
        (1, Some(_)) => drop(letters.remove(place)),
        (2, _) => letters.push('\0'),
        _ => letters.insert(place, 'x'),
    }
    letters.into_iter().collect()
}

/// An object and the same with one value changed; none when no object has that value.
fn changed(object: &Object, which: Index, at: Index, how: u8) -> Option<(String, Object)> {
    let mut json = object.to_json();
    let mut places = Vec::new();
    leaves(&json, "", &mut places);
    places.retain(|place| place != "/kind");
    let place = places[which.index(places.len())].clone();
    let value = json.pointer_mut(&place)?;
    *value = match &*value {
        Value::Bool(is) => json!(!is),
        Value::Number(number) => json!(number.as_i64()? + 1),
        Value::String(text) => json!(altered(text, at, how)),
        Value::Null | Value::Array(_) | Value::Object(_) => return None,
    };
    let written = json.pointer(&place)?.clone();
    let kind = Kind::in_version(json["apiVersion"].as_str()?, json["kind"].as_str()?);
    let other = Object::from_json(kind, json).ok()?;
    // Some texts mean the same: `1000m` and `1`.
    let shown = other.to_json();
    (shown.pointer(&place) != object.to_json().pointer(&place))
        .then_some((format!("{place} = {written}"), other))
}

fn of_command(command: KubectlCommand) -> Digest {
    let mut digest = Digest::default();
    KubectlIn::Do(Box::new(command)).digest(&mut digest);
    digest
}

/// The digest of a short play in which an object is made.
fn of_play(stage: &Stage, object: Object) -> Digest {
    let mut stage = stage.clone();
    stage.send((0, 0), ADMIN, ApiCall::Create { object });
    stage.run(prova::kernel::Span::secs(1));
    stage.sim.digest()
}

/// A text of few letters, so that texts are nearly the same.
fn word() -> impl Strategy<Value = Str> {
    "[ab\0]{0,9}".prop_map(Str::from)
}

fn command() -> impl Strategy<Value = KubectlCommand> {
    let key = || (word(), word()).prop_map(|(space, name)| prova::api::ObjectKey::new(space, name));
    let kind = || prop::sample::select(vec![Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet]);
    prop_oneof![
        (kind(), key(), prop::option::of(0i64..3)).prop_map(|(kind, key, grace)| {
            KubectlCommand::Delete { kind, key, grace_period_seconds: grace }
        }),
        (kind(), key(), 0..3).prop_map(|(kind, key, replicas)| KubectlCommand::Scale {
            kind,
            key,
            replicas
        }),
        (kind(), key(), word(), word()).prop_map(|(kind, key, container, image)| {
            KubectlCommand::SetImage { of: (kind, key), container, image }
        }),
        (key(), 0i64..3).prop_map(|(deployment, revision)| KubectlCommand::RolloutUndo {
            deployment,
            revision
        }),
        (key(), any::<bool>())
            .prop_map(|(deployment, paused)| KubectlCommand::RolloutPause { deployment, paused }),
        (kind(), key()).prop_map(|of| KubectlCommand::RolloutRestart { of }),
        (word(), any::<bool>())
            .prop_map(|(node, unschedulable)| KubectlCommand::Cordon { node, unschedulable }),
        (word(), any::<(bool, bool)>(), prop::option::of(0i64..3)).prop_map(
            |(node, (force, disable_eviction), grace_period_seconds)| {
                let flags = DrainFlags {
                    force,
                    disable_eviction,
                    grace_period_seconds,
                    ..DrainFlags::default()
                };
                KubectlCommand::Drain { node, flags }
            }
        ),
        (kind(), key(), word(), prop::option::of(word())).prop_map(|(kind, key, label, value)| {
            KubectlCommand::Label { kind, key, label, value }
        }),
    ]
}

fn patch() -> impl Strategy<Value = Patch> {
    let pairs = || prop::collection::vec((word(), prop::option::of(word())), 0..3);
    prop_oneof![
        (word(), word()).prop_map(|(name, value)| {
            Patch::Merge(json!({"metadata": {"labels": {name.as_str(): value.as_str()}}}))
        }),
        word()
            .prop_map(|node| Patch::Unscheduled { conditions: Vec::new(), nominated: Some(node) }),
        pairs().prop_map(Patch::Labels),
        pairs().prop_map(Patch::Annotations),
        (0..3).prop_map(Patch::Scale),
        any::<bool>().prop_map(Patch::Unschedulable),
        prop::collection::vec(word(), 0..3).prop_map(Patch::RemoveFinalizers),
        (word(), any::<bool>()).prop_map(|(reason, is)| {
            let status = if is { "True" } else { "False" };
            Patch::Conditions(vec![read(
                json!({"type": "Ready", "status": status, "reason": reason.as_str()}),
            )])
        }),
        (word(), word(), any::<bool>()).prop_map(|(key, value, adds)| {
            let taint =
                json!({"key": key.as_str(), "value": value.as_str(), "effect": "NoSchedule"});
            let (some, none) = (vec![read(taint)], Vec::new());
            let (add, remove) = if adds { (some, none) } else { (none, some) };
            Patch::Taints { add, remove }
        }),
        (word(), any::<bool>(), prop::option::of(word())).prop_map(|(name, adopt, finalizer)| {
            let owner = read(json!({"apiVersion": "apps/v1", "kind": "ReplicaSet",
                "name": name.as_str(), "uid": UID}));
            Patch::Owner { owner, adopt, uid: read(json!(UID)), finalizer }
        }),
    ]
}

const UID: &str = "00000000-0000-4000-8000-000000000001";

fn read<T: serde::de::DeserializeOwned>(json: Value) -> T {
    serde_json::from_value(json).expect("the form of the API")
}

/// A call that changes an object without bringing one.
fn change() -> impl Strategy<Value = (String, ApiCall)> {
    let call = (word(), patch(), prop::option::of(0i64..2), 0..3).prop_map(
        |(name, patch, grace_period_seconds, which)| {
            let key = prova::api::ObjectKey::new("default", name);
            let options = DeleteOptions { grace_period_seconds, ..DeleteOptions::default() };
            match which {
                0 => ApiCall::Patch { kind: Kind::Pod, key, patch: Box::new(patch) },
                1 => ApiCall::Delete { kind: Kind::Pod, key, options },
                _ => ApiCall::Evict { pod: key, options },
            }
        },
    );
    call.prop_map(|call| (format!("{call:?}"), call))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn another_value_in_any_field_is_another_digest(
        which in any::<Index>(), changes in prop::collection::vec(any::<(Index, Index, u8)>(), 100),
    ) {
        let mut objects: Vec<Object> = applied().into_iter().map(|(object, _)| object).collect();
        objects.push(Object::from_json(Kind::Pod, running_pod()).expect("a pod"));
        let object = which.get(&objects);
        let own = of_command(KubectlCommand::Apply(vec![object.clone()]));
        for (field, at, how) in changes {
            if let Some((place, other)) = changed(object, field, at, how) {
                let other = of_command(KubectlCommand::Apply(vec![other]));
                prop_assert_ne!(own, other, "{} {}: {}", object.kind(), object.key(), place);
            }
        }
    }

    #[test]
    fn another_command_is_another_digest(one in command(), other in command()) {
        prop_assert_eq!(one == other, of_command(one) == of_command(other));
    }

    #[test]
    fn another_change_is_another_digest(one in change(), other in change()) {
        let same = one.0 == other.0;
        let [one, other] = [one, other].map(|(_, call)| {
            let request = prova::wire::api::ApiRequest { id: 1, user: ADMIN.into(), login: None, call, spelled: None };
            let mut digest = Digest::default();
            ApiServerIn::Request(Box::new(request)).digest(&mut digest);
            digest
        });
        prop_assert_eq!(same, one == other);
    }
}

#[test]
fn a_stored_object_with_another_value_is_another_run() {
    let stage = with_account();
    let objects = applied();
    let mut maps =
        objects.iter().map(|(object, _)| object).filter(|it| it.kind() == Kind::ConfigMap);
    let map = maps.next().cloned().expect("a ConfigMap");
    let own = of_play(&stage, map.clone());
    assert_eq!(of_play(&stage, map.clone()), own);
    let mut json = map.to_json();
    for value in json["data"].as_object_mut().expect("values").values_mut() {
        *value = json!("another");
    }
    let other = Object::from_json(Kind::ConfigMap, json).expect("a ConfigMap");
    assert_ne!(of_play(&stage, other), own);
}
