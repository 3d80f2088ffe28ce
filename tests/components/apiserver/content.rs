//! Objects round-trip through the API server, and every field affects the digest.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::Index;
use prova_api::{Kind, Object, Quantity, ServiceAccount, Str, well_known_constants};
use prova_kernel::Digest;
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, load};
use prova_wire::api::{ApiCall, ApiOk, DeleteOptions, ObjectPart, Patch};
use prova_wire::apiserver_messages::ApiServerIn;
use prova_wire::kubectl_messages::{DrainFlags, KubectlCommand, KubectlIn};
use serde_json::{Value, json};

use super::harness::ApiServerHarness;
use super::{ADMIN, start_cluster};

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

struct RepositoryFiles;

impl Sources for RepositoryFiles {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
        std::fs::read_to_string(root.join(name))
            .map_err(|error| ReadError::Other(error.to_string()))
    }
}

/// Every object of the manifests, with the JSON from its last-applied annotation.
fn load_manifests() -> Vec<(Object, Value)> {
    let loaded = load(MANIFESTS, &Overrides::default(), &RepositoryFiles);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let last_applied = |object: &Object| {
        let annotations = &object.meta().annotations;
        let text = annotations
            .get(&well_known_constants::ANNOTATION_LAST_APPLIED)
            .expect("kubectl's note");
        serde_json::from_str(text).expect("JSON")
    };
    plan.objects.iter().map(|object| (object.clone(), last_applied(object))).collect()
}

fn running_pod() -> Value {
    serde_json::from_str(RUNNING_POD).expect("JSON")
}

/// A harness with the default ServiceAccount, so that pods can be created.
fn harness_with_service_account() -> ApiServerHarness {
    let mut harness = start_cluster(1, 1);
    let metadata = prova_api::ObjectMeta::named("default", "default");
    let account = ServiceAccount { metadata };
    call_for_object(&mut harness, ApiCall::Create { object: account.into() });
    harness
}

/// Calls the server and returns the object in the response.
fn call_for_object(harness: &mut ApiServerHarness, call: ApiCall) -> Object {
    match harness.call((0, 0), ADMIN, call) {
        Some(Ok(ApiOk::Object(object))) => object,
        other => panic!("refused: {other:?}"),
    }
}

fn get_json(harness: &mut ApiServerHarness, object: &Object) -> Value {
    call_for_object(harness, ApiCall::Get { kind: object.kind(), key: object.key() }).to_json()
}

/// Collects the values of `expected` that are not in `found`. Quantities are compared by value, since the API
/// server normalizes them; nulls are ignored.
fn collect_differences(found: &Value, expected: &Value, path: &str, lost: &mut Vec<String>) {
    match (found, expected) {
        (_, Value::Null) => {}
        (Value::Object(found), Value::Object(expected)) => {
            for (name, value) in expected {
                let nothing = Value::Null;
                let actual = found.get(name).unwrap_or(&nothing);
                collect_differences(actual, value, &format!("{path}.{name}"), lost);
            }
        }
        (Value::Array(found), Value::Array(expected)) if found.len() == expected.len() => {
            for (index, (found, expected)) in found.iter().zip(expected).enumerate() {
                collect_differences(found, expected, &format!("{path}[{index}]"), lost);
            }
        }
        (found, expected) if found == expected => {}
        (found, expected) => {
            let amount = |value: &Value| -> Option<Quantity> {
                let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                text.parse().ok()
            };
            if amount(expected).is_none() || amount(found) != amount(expected) {
                lost.push(format!("{path}: {expected} became {found}"));
            }
        }
    }
}

#[test]
fn applied_objects_round_trip() {
    let mut harness = harness_with_service_account();
    let mut lost = Vec::new();
    let mut kinds = BTreeSet::new();
    for (object, expected) in load_manifests() {
        if object.kind().is_namespaced() && object.key().namespace != "default" {
            continue;
        }
        call_for_object(&mut harness, ApiCall::Create { object: object.clone() });
        let found = get_json(&mut harness, &object);
        collect_differences(&found, &expected, &object.kind().to_string(), &mut lost);
        kinds.insert(object.kind().name());
    }
    assert!(lost.is_empty(), "{lost:#?}");
    assert!(kinds.len() > 20, "{kinds:?}");
}

/// The fields that the server sets.
const SERVER_FIELDS: &[&str] =
    &["uid", "resourceVersion", "creationTimestamp", "generation", "managedFields"];

fn without_server_fields(mut json: Value) -> Value {
    if let Some(meta) = json["metadata"].as_object_mut() {
        SERVER_FIELDS.iter().for_each(|field| drop(meta.remove(*field)));
    }
    json
}

#[test]
fn running_pod_round_trips() {
    let mut harness = harness_with_service_account();
    let expected = running_pod();
    let mut object = Object::from_json(Kind::Pod, expected.clone()).expect("a pod");
    object.meta_mut().resource_version = 0;
    let created = call_for_object(&mut harness, ApiCall::Create { object: object.clone() });
    // The status is a subresource.
    let mut reported = object.clone();
    reported.meta_mut().uid = created.meta().uid;
    call_for_object(&mut harness, ApiCall::Update { object: reported, part: ObjectPart::Status });
    let found = without_server_fields(get_json(&mut harness, &object));
    let expected = without_server_fields(expected);
    let mut differences = Vec::new();
    collect_differences(&found, &expected, "lost", &mut differences);
    collect_differences(&expected, &found, "invented", &mut differences);
    assert!(differences.is_empty(), "{differences:#?}");
}

fn collect_leaf_pointers(json: &Value, pointer: &str, found: &mut Vec<String>) {
    match json {
        Value::Object(fields) => {
            for (name, value) in fields {
                let name = name.replace('~', "~0").replace('/', "~1");
                collect_leaf_pointers(value, &format!("{pointer}/{name}"), found);
            }
        }
        Value::Array(items) => {
            for (index, value) in items.iter().enumerate() {
                collect_leaf_pointers(value, &format!("{pointer}/{index}"), found);
            }
        }
        Value::Null => {}
        Value::Bool(_) | Value::Number(_) | Value::String(_) => found.push(pointer.to_owned()),
    }
}

/// Inserts, removes or replaces one character.
fn mutate_text(text: &str, at: Index, mutation: u8) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    let index = at.index(chars.len() + 1);
    match (mutation % 4, chars.get(index).copied()) {
        (0, Some(ch)) => chars[index] = if ch == '1' { '2' } else { '1' },
        (1, Some(_)) => drop(chars.remove(index)),
        (2, _) => chars.push('\0'),
        _ => chars.insert(index, 'x'),
    }
    chars.into_iter().collect()
}

/// Changes one value of an object. Returns `None` if the result is invalid or equivalent.
fn mutate_object(
    object: &Object,
    which: Index,
    at: Index,
    mutation: u8,
) -> Option<(String, Object)> {
    let mut json = object.to_json();
    let mut pointers = Vec::new();
    collect_leaf_pointers(&json, "", &mut pointers);
    pointers.retain(|pointer| pointer != "/kind");
    let pointer = pointers[which.index(pointers.len())].clone();
    let value = json.pointer_mut(&pointer)?;
    *value = match &*value {
        Value::Bool(flag) => json!(!flag),
        Value::Number(number) => json!(number.as_i64()? + 1),
        Value::String(text) => json!(mutate_text(text, at, mutation)),
        Value::Null | Value::Array(_) | Value::Object(_) => return None,
    };
    let new_value = json.pointer(&pointer)?.clone();
    let kind = Kind::in_version(json["apiVersion"].as_str()?, json["kind"].as_str()?);
    let other = Object::from_json(kind, json).ok()?;
    // Some values are equivalent, such as `1000m` and `1`.
    let serialized = other.to_json();
    (serialized.pointer(&pointer) != object.to_json().pointer(&pointer))
        .then_some((format!("{pointer} = {new_value}"), other))
}

fn command_digest(command: KubectlCommand) -> Digest {
    let mut digest = Digest::default();
    KubectlIn::Do(Box::new(command)).digest(&mut digest);
    digest
}

/// The digest of a short run that creates the object.
fn run_digest(harness: &ApiServerHarness, object: Object) -> Digest {
    let mut harness = harness.clone();
    harness.send((0, 0), ADMIN, ApiCall::Create { object });
    harness.advance_by(prova_kernel::Span::secs(1));
    harness.sim.digest()
}

/// Strings over a small alphabet, so that near-duplicates are common.
fn string_strategy() -> impl Strategy<Value = Str> {
    "[ab\0]{0,9}".prop_map(Str::from)
}

fn command_strategy() -> impl Strategy<Value = KubectlCommand> {
    let key = || {
        (string_strategy(), string_strategy())
            .prop_map(|(namespace, name)| prova_api::ObjectKey::new(namespace, name))
    };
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
        (kind(), key(), string_strategy(), string_strategy()).prop_map(
            |(kind, key, container, image)| {
                KubectlCommand::SetImage { of: (kind, key), container, image }
            }
        ),
        (key(), 0i64..3).prop_map(|(deployment, revision)| KubectlCommand::RolloutUndo {
            deployment,
            revision
        }),
        (key(), any::<bool>())
            .prop_map(|(deployment, paused)| KubectlCommand::RolloutPause { deployment, paused }),
        (kind(), key()).prop_map(|target| KubectlCommand::RolloutRestart { of: target }),
        (string_strategy(), any::<bool>())
            .prop_map(|(node, unschedulable)| KubectlCommand::Cordon { node, unschedulable }),
        (string_strategy(), any::<(bool, bool)>(), prop::option::of(0i64..3)).prop_map(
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
        (kind(), key(), string_strategy(), prop::option::of(string_strategy())).prop_map(
            |(kind, key, label, value)| { KubectlCommand::Label { kind, key, label, value } }
        ),
    ]
}

fn patch_strategy() -> impl Strategy<Value = Patch> {
    let pairs =
        || prop::collection::vec((string_strategy(), prop::option::of(string_strategy())), 0..3);
    prop_oneof![
        (string_strategy(), string_strategy()).prop_map(|(name, value)| {
            Patch::Merge(json!({"metadata": {"labels": {name.as_str(): value.as_str()}}}))
        }),
        string_strategy()
            .prop_map(|node| Patch::Unscheduled { conditions: Vec::new(), nominated: Some(node) }),
        pairs().prop_map(Patch::Labels),
        pairs().prop_map(Patch::Annotations),
        (0..3).prop_map(Patch::Scale),
        any::<bool>().prop_map(Patch::Unschedulable),
        prop::collection::vec(string_strategy(), 0..3).prop_map(Patch::RemoveFinalizers),
        (string_strategy(), any::<bool>()).prop_map(|(reason, flag)| {
            let status = if flag { "True" } else { "False" };
            Patch::Conditions(vec![deserialize_json(
                json!({"type": "Ready", "status": status, "reason": reason.as_str()}),
            )])
        }),
        (string_strategy(), string_strategy(), any::<bool>()).prop_map(|(key, value, adds)| {
            let taint =
                json!({"key": key.as_str(), "value": value.as_str(), "effect": "NoSchedule"});
            let (some, none) = (vec![deserialize_json(taint)], Vec::new());
            let (add, remove) = if adds { (some, none) } else { (none, some) };
            Patch::Taints { add, remove }
        }),
        (string_strategy(), any::<bool>(), prop::option::of(string_strategy())).prop_map(
            |(name, adopt, finalizer)| {
                let owner = deserialize_json(json!({"apiVersion": "apps/v1", "kind": "ReplicaSet",
                "name": name.as_str(), "uid": UID}));
                Patch::Owner { owner, adopt, uid: deserialize_json(json!(UID)), finalizer }
            }
        ),
    ]
}

const UID: &str = "00000000-0000-4000-8000-000000000001";

fn deserialize_json<T: serde::de::DeserializeOwned>(json: Value) -> T {
    serde_json::from_value(json).expect("the form of the API")
}

/// A patch, delete or evict call.
fn mutating_call_strategy() -> impl Strategy<Value = (String, ApiCall)> {
    let call = (string_strategy(), patch_strategy(), prop::option::of(0i64..2), 0..3).prop_map(
        |(name, patch, grace_period_seconds, which)| {
            let key = prova_api::ObjectKey::new("default", name);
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
    #![proptest_config(ProptestConfig { failure_persistence: None, ..crate::size::proptest_config(16, 64) })]

    #[test]
    fn changing_any_field_changes_the_digest(
        which in any::<Index>(), changes in prop::collection::vec(any::<(Index, Index, u8)>(), 100),
    ) {
        let mut objects: Vec<Object> = load_manifests().into_iter().map(|(object, _)| object).collect();
        objects.push(Object::from_json(Kind::Pod, running_pod()).expect("a pod"));
        let object = which.get(&objects);
        let digest = command_digest(KubectlCommand::Apply(vec![object.clone()]));
        for (field, at, mutation) in changes {
            if let Some((pointer, other)) = mutate_object(object, field, at, mutation) {
                let other = command_digest(KubectlCommand::Apply(vec![other]));
                prop_assert_ne!(digest, other, "{} {}: {}", object.kind(), object.key(), pointer);
            }
        }
    }

    #[test]
    fn different_commands_have_different_digests(first in command_strategy(), other in command_strategy()) {
        prop_assert_eq!(first == other, command_digest(first) == command_digest(other));
    }

    #[test]
    fn different_calls_have_different_digests(first in mutating_call_strategy(), other in mutating_call_strategy()) {
        let same = first.0 == other.0;
        let [first, other] = [first, other].map(|(_, call)| {
            let request = prova_wire::api::ApiRequest { id: 1, user: ADMIN.into(), login: None, call, spelled: None };
            let mut digest = Digest::default();
            ApiServerIn::Request(Box::new(request)).digest(&mut digest);
            digest
        });
        prop_assert_eq!(same, first == other);
    }
}

#[test]
fn changing_a_stored_value_changes_the_run_digest() {
    let harness = harness_with_service_account();
    let objects = load_manifests();
    let mut maps =
        objects.iter().map(|(object, _)| object).filter(|object| object.kind() == Kind::ConfigMap);
    let map = maps.next().cloned().expect("a ConfigMap");
    let digest = run_digest(&harness, map.clone());
    assert_eq!(run_digest(&harness, map.clone()), digest);
    let mut json = map.to_json();
    for value in json["data"].as_object_mut().expect("values").values_mut() {
        *value = json!("another");
    }
    let other = Object::from_json(Kind::ConfigMap, json).expect("a ConfigMap");
    assert_ne!(run_digest(&harness, other), digest);
}
