//! Server-side apply: shared fields, conflicts, force, removal, and other writes in between.

use super::*;
use crate::situation::{APPLY, object};

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    let (kind, fields, update): (Kind, fn(&mut Dice) -> Value, Value) = match dice.variant(3) {
        0 => (CONFIG_MAP, config_map, json!({"data": {"a": "edited"}})),
        1 => (SERVICE, service, json!({"metadata": {"labels": {"tier": "edited"}}})),
        _ => (DEPLOYMENT, deployment, json!({"spec": {"replicas": 9}})),
    };
    for round in 0..7 {
        let manager = if round == 0 { "alice" } else { dice.pick(&["alice", "bob"]) };
        let options = match if round == 0 { 0 } else { dice.below(12) } {
            1..=3 => "&force=true",
            4 => "&force=true&dryRun=All",
            5 if kind == DEPLOYMENT => {
                situation.merge(
                    kind,
                    "web/scale?fieldManager=scaler",
                    json!({"spec": {"replicas": 4}}),
                );
                continue;
            }
            5 | 6 => {
                situation.merge(kind, "web?fieldManager=editor", update.clone());
                continue;
            }
            _ => "",
        };
        let body = object(kind, "web", fields(dice));
        situation.patch(APPLY, kind, &format!("web?fieldManager={manager}{options}"), body);
    }
    if dice.one_in(4) {
        situation.patch(APPLY, kind, "web", object(kind, "web", fields(dice)));
    }
    situation.send("GET", kind, "web", Value::Null);
}

/// Some of three keys, each with one of two values.
fn data(dice: &mut Dice) -> Value {
    let mut map = json!({});
    let certain = dice.pick(&["a", "b", "c"]);
    for key in ["a", "b", "c"] {
        if key == certain || dice.one_in(2) {
            map[key] = json!(dice.pick(&["1", "1", "2"]));
        }
    }
    map
}

fn metadata(dice: &mut Dice) -> Value {
    dice.among(json!([{}, {"labels": {"tier": "front"}}, {"labels": {"tier": "back"}}, {"labels": {"team": "shop"}}]))
}

fn config_map(dice: &mut Dice) -> Value {
    let mut metadata = metadata(dice);
    if dice.one_in(3) {
        metadata["finalizers"] = json!([dice.pick(&[HOLD, "example.com/audit"])]);
    }
    json!({"metadata": metadata, "data": data(dice)})
}

fn service(dice: &mut Dice) -> Value {
    let port = dice.among(json!([
        {"name": "http", "port": 80, "targetPort": 8080},
        {"name": "http", "port": 80, "targetPort": 9090},
        {"name": "dns", "port": 53, "protocol": "UDP"},
    ]));
    let mut spec = json!({"ports": [port]});
    if dice.one_in(2) {
        // A selector is atomic: it has one owner, unlike labels.
        spec["selector"] = dice.among(json!([{"app": "web"}, {"tier": "front"}]));
    }
    json!({"metadata": metadata(dice), "spec": spec})
}

/// It is paused, so its controller writes nothing but the status.
fn deployment(dice: &mut Dice) -> Value {
    let mut template = pod("web", dice.pick(&[1, 1, 2]), true);
    let container = &mut template["spec"]["containers"][0];
    match dice.below(4) {
        0 => container["name"] = json!("proxy"),
        1 => {
            container["env"] =
                json!([{"name": dice.pick(&["A", "B"]), "value": dice.pick(&["1", "2"])}])
        }
        2 => container["args"] = json!([dice.pick(&["-a", "-b"])]),
        _ => {}
    }
    let mut spec =
        json!({"paused": true, "selector": {"matchLabels": {"app": "web"}}, "template": template});
    if dice.one_in(2) {
        spec["replicas"] = json!(2 + dice.below(2));
    }
    json!({"spec": spec})
}
