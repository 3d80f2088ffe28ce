//! Custom resources: schemas, defaults, pruning, validation rules, subresources and deletion.

use super::*;
use crate::situation::{APPLY, STRATEGIC, object};

const NAME: &str = "widgets.$NS.example.com";

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    situation.create(DEFINITION, NAME, definition(dice));
    situation.rest();
    situation.create(
        WIDGET,
        "alpha",
        json!({"spec": {"size": 2, "owner": "ayse"}, "status": {"phase": "New"}}),
    );
    for _ in 0..7 {
        match dice.below(10) {
            0 | 1 => situation.create(
                WIDGET,
                dice.pick(&["beta", "gamma", "delta?fieldValidation=Strict"]),
                json!({"spec": spec(dice)}),
            ),
            2..=4 => set_spec(situation, WIDGET, "alpha", spec(dice)),
            5 => {
                let patch = json!({"spec": {"size": 3}, "status": {"phase": "Ready", "size": 2}});
                situation.merge(WIDGET, dice.pick(&["alpha", "alpha/status"]), patch);
            }
            6 => scale(situation, WIDGET, "alpha", dice.pick(&[4, 5])),
            7 => situation.patch(STRATEGIC, WIDGET, "alpha", json!({"spec": {"size": 1}})),
            8 => situation.send(
                "PUT",
                WIDGET,
                "alpha",
                object(WIDGET, "alpha", json!({"spec": {"size": 1}})),
            ),
            _ => {
                let body = object(
                    WIDGET,
                    "alpha",
                    json!({"spec": {"parts": [{"name": dice.pick(&["lid", "base"])}]}}),
                );
                situation.patch(APPLY, WIDGET, "alpha?fieldManager=alice", body);
            }
        }
    }
    if dice.one_in(2) {
        set_finalizers(situation, WIDGET, "alpha", &[HOLD]);
        situation.delete(WIDGET, "alpha");
        situation.rest();
        set_finalizers(situation, WIDGET, "alpha", &[]);
    }
    situation.rest();
    if dice.one_in(3) {
        situation.delete(DEFINITION, NAME);
        situation.rest_until(DEFINITION, NAME, "/metadata/name", Value::Null);
        situation.send("GET", WIDGET, "alpha", Value::Null);
    }
}

/// Each has at most one fault: the order of several is not defined.
fn spec(dice: &mut Dice) -> Value {
    dice.among(json!([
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

fn definition(dice: &mut Dice) -> Value {
    let part = json!({"type": "object", "required": ["name"], "properties": {"name": {"type": "string"}, "count": {"type": "integer", "default": 1}}});
    let mut spec = json!({"type": "object", "required": ["size"], "properties": {
        "size": {"type": "integer", "minimum": 0, "maximum": 10},
        "color": {"type": "string", "enum": ["red", "blue"], "default": "blue"},
        "owner": {"type": "string", "pattern": "^[a-z]+$", "maxLength": 20},
        "extra": {"type": "object", "x-kubernetes-preserve-unknown-fields": true},
        "parts": {"type": "array", "items": part, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"]},
    }});
    if dice.one_in(3) {
        spec["x-kubernetes-validations"] =
            json!([{"rule": "self.size >= oldSelf.size", "message": "size may not shrink"}]);
    }
    let status = json!({"type": "object", "properties": {"phase": {"type": "string"}, "size": {"type": "integer"}}});
    let schema = match dice.variant(6) {
        0 => json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true}),
        _ => json!({"type": "object", "properties": {"spec": spec, "status": status}}),
    };
    let scale = json!({"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"});
    let subresources = dice.among(
        json!([{}, {"status": {}}, {"status": {}, "scale": scale}, {"status": {}, "scale": scale}]),
    );
    let version = json!({"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": schema}, "subresources": subresources});
    json!({"spec": {
        "group": "$NS.example.com", "scope": "Namespaced", "versions": [version],
        "names": {"kind": "Widget", "plural": "widgets"},
    }})
}
