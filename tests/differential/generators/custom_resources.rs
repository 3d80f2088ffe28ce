//! Custom resources: schemas, defaults, pruning, validation rules, subresources and deletion.

use super::*;
use crate::situation::{APPLY, STRATEGIC, with_kind_and_name};

const NAME: &str = "widgets.$NS.example.com";

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    situation.create(CRD, NAME, random_crd(rng));
    situation.settle();
    situation.create(
        WIDGET,
        "alpha",
        json!({"spec": {"size": 2, "owner": "ayse"}, "status": {"phase": "New"}}),
    );
    for _ in 0..7 {
        match rng.next_below(10) {
            0 | 1 => situation.create(
                WIDGET,
                rng.pick(&["beta", "gamma", "delta?fieldValidation=Strict"]),
                json!({"spec": random_spec(rng)}),
            ),
            2..=4 => set_spec(situation, WIDGET, "alpha", random_spec(rng)),
            5 => {
                let patch = json!({"spec": {"size": 3}, "status": {"phase": "Ready", "size": 2}});
                situation.add_merge_patch_step(WIDGET, rng.pick(&["alpha", "alpha/status"]), patch);
            }
            6 => scale(situation, WIDGET, "alpha", rng.pick(&[4, 5])),
            7 => situation.patch(STRATEGIC, WIDGET, "alpha", json!({"spec": {"size": 1}})),
            8 => situation.send(
                "PUT",
                WIDGET,
                "alpha",
                with_kind_and_name(WIDGET, "alpha", json!({"spec": {"size": 1}})),
            ),
            _ => {
                let body = with_kind_and_name(
                    WIDGET,
                    "alpha",
                    json!({"spec": {"parts": [{"name": rng.pick(&["lid", "base"])}]}}),
                );
                situation.patch(APPLY, WIDGET, "alpha?fieldManager=alice", body);
            }
        }
    }
    if rng.sample_one_in(2) {
        set_finalizers(situation, WIDGET, "alpha", &[FINALIZER]);
        situation.delete(WIDGET, "alpha");
        situation.settle();
        set_finalizers(situation, WIDGET, "alpha", &[]);
    }
    situation.settle();
    if rng.sample_one_in(3) {
        situation.delete(CRD, NAME);
        situation.wait_until(CRD, NAME, "/metadata/name", Value::Null);
        situation.send("GET", WIDGET, "alpha", Value::Null);
    }
}

/// A spec with at most one validation error, since the order of several is undefined.
fn random_spec(rng: &mut SplitMix64) -> Value {
    rng.pick_json(json!([
        {"size": 5, "color": "red"},
        {"size": 11},
        {"size": "large"},
        {"size": 1, "color": "pink"},
        {"size": 1, "color": null},
        {"size": null},
        {"size": 1, "unknown": true},
        {"size": 1, "owner": "Ali!"},
        {"size": 1, "owner": "ali"},
        {"size": 1, "extra": {"anything": [1, "two"]}},
        {"size": 1, "parts": [{"name": "lid"}, {"name": "base", "count": 3}]},
        {"size": 1, "parts": [{"name": "lid"}, {"name": "lid"}]},
    ]))
}

fn random_crd(rng: &mut SplitMix64) -> Value {
    let part = json!({"type": "object", "required": ["name"], "properties": {"name": {"type": "string"}, "count": {"type": "integer", "default": 1}}});
    let mut spec = json!({"type": "object", "required": ["size"], "properties": {
        "size": {"type": "integer", "minimum": 0, "maximum": 10},
        "color": {"type": "string", "enum": ["red", "blue"], "default": "blue"},
        "owner": {"type": "string", "pattern": "^[a-z]+$", "maxLength": 20},
        "extra": {"type": "object", "x-kubernetes-preserve-unknown-fields": true},
        "parts": {"type": "array", "items": part, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"]},
    }});
    if rng.sample_one_in(3) {
        spec["x-kubernetes-validations"] =
            json!([{"rule": "self.size >= oldSelf.size", "message": "size may not shrink"}]);
    }
    let status = json!({"type": "object", "properties": {"phase": {"type": "string"}, "size": {"type": "integer"}}});
    let schema = match rng.variant(6) {
        0 => json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true}),
        _ => json!({"type": "object", "properties": {"spec": spec, "status": status}}),
    };
    let scale = json!({"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"});
    let subresources = rng.pick_json(
        json!([{}, {"status": {}}, {"status": {}, "scale": scale}, {"status": {}, "scale": scale}]),
    );
    let version = json!({"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": schema}, "subresources": subresources});
    json!({"spec": {
        "group": "$NS.example.com", "scope": "Namespaced", "versions": [version],
        "names": {"kind": "Widget", "plural": "widgets"},
    }})
}
