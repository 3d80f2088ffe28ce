//! Server-side apply: shared fields, conflicts, force, removal, and other writes in between.

use super::*;
use crate::situation::{APPLY, with_kind_and_name};

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let (kind, fields, update): (ResourceKind, fn(&mut SplitMix64) -> Value, Value) =
        match rng.variant(3) {
            0 => (CONFIG_MAP, config_map, json!({"data": {"a": "edited"}})),
            1 => (SERVICE, random_service, json!({"metadata": {"labels": {"tier": "edited"}}})),
            _ => (DEPLOYMENT, deployment, json!({"spec": {"replicas": 9}})),
        };
    for round in 0..7 {
        let manager = if round == 0 { "alice" } else { rng.pick(&["alice", "bob"]) };
        let options = match if round == 0 { 0 } else { rng.next_below(12) } {
            1..=3 => "&force=true",
            4 => "&force=true&dryRun=All",
            5 if kind == DEPLOYMENT => {
                situation.add_merge_patch_step(
                    kind,
                    "web/scale?fieldManager=scaler",
                    json!({"spec": {"replicas": 4}}),
                );
                continue;
            }
            5 | 6 => {
                situation.add_merge_patch_step(kind, "web?fieldManager=editor", update.clone());
                continue;
            }
            _ => "",
        };
        let body = with_kind_and_name(kind, "web", fields(rng));
        situation.patch(APPLY, kind, &format!("web?fieldManager={manager}{options}"), body);
    }
    if rng.sample_one_in(4) {
        situation.patch(APPLY, kind, "web", with_kind_and_name(kind, "web", fields(rng)));
    }
    situation.send("GET", kind, "web", Value::Null);
}

/// Returns a map with a random subset of three keys, each set to one of two values.
fn random_data(rng: &mut SplitMix64) -> Value {
    let mut map = json!({});
    let certain = rng.pick(&["a", "b", "c"]);
    for key in ["a", "b", "c"] {
        if key == certain || rng.sample_one_in(2) {
            map[key] = json!(rng.pick(&["1", "1", "2"]));
        }
    }
    map
}

fn random_metadata(rng: &mut SplitMix64) -> Value {
    rng.pick_json(json!([{}, {"labels": {"tier": "front"}}, {"labels": {"tier": "back"}}, {"labels": {"team": "shop"}}]))
}

fn config_map(rng: &mut SplitMix64) -> Value {
    let mut metadata = random_metadata(rng);
    if rng.sample_one_in(3) {
        metadata["finalizers"] = json!([rng.pick(&[FINALIZER, "example.com/audit"])]);
    }
    json!({"metadata": metadata, "data": random_data(rng)})
}

fn random_service(rng: &mut SplitMix64) -> Value {
    let port = rng.pick_json(json!([
        {"name": "http", "port": 80, "targetPort": 8080},
        {"name": "http", "port": 80, "targetPort": 9090},
        {"name": "dns", "port": 53, "protocol": "UDP"},
    ]));
    let mut spec = json!({"ports": [port]});
    if rng.sample_one_in(2) {
        // A selector is atomic: it has one owner, unlike labels.
        spec["selector"] = rng.pick_json(json!([{"app": "web"}, {"tier": "front"}]));
    }
    json!({"metadata": random_metadata(rng), "spec": spec})
}

/// A paused Deployment, so that its controller writes only the status.
fn deployment(rng: &mut SplitMix64) -> Value {
    let mut template = make_pod("web", rng.pick(&[1, 1, 2]), true);
    let container = &mut template["spec"]["containers"][0];
    match rng.next_below(4) {
        0 => container["name"] = json!("proxy"),
        1 => {
            container["env"] =
                json!([{"name": rng.pick(&["A", "B"]), "value": rng.pick(&["1", "2"])}])
        }
        2 => container["args"] = json!([rng.pick(&["-a", "-b"])]),
        _ => {}
    }
    let mut spec =
        json!({"paused": true, "selector": {"matchLabels": {"app": "web"}}, "template": template});
    if rng.sample_one_in(2) {
        spec["replicas"] = json!(2 + rng.next_below(2));
    }
    json!({"spec": spec})
}
