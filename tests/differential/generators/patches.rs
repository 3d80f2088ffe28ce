//! JSON, merge and strategic merge patches, updates, dry runs and lists.

use super::*;
use crate::situation::{JSON_PATCH, MERGE, STRATEGIC, object};

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    if dice.variant(3) == 0 { config_maps(situation, dice) } else { deployment(situation, dice) }
}

/// It is paused, so its controller writes nothing but the status.
fn deployment(situation: &mut Situation, dice: &mut Dice) {
    let mut template = pod("web", 1, true);
    template["spec"] = json!({
        "containers": [
            {"name": "main", "image": "app:v1", "args": ["-a", "-b"], "ports": [{"containerPort": 80}],
             "env": [{"name": "A", "value": "1"}, {"name": "B", "value": "2"}]},
            {"name": "proxy", "image": "app:v2"},
        ],
        "volumes": [{"name": "data", "configMap": {"name": "settings"}}],
        "tolerations": [{"key": "a", "operator": "Exists"}],
    });
    let mut deployment = workload(1, template);
    deployment["spec"]["paused"] = json!(true);
    deployment["metadata"] = json!({"labels": {"app": "web"}, "finalizers": [HOLD]});
    situation.create(DEPLOYMENT, "web", deployment);
    for _ in 0..6 {
        let (content_type, patch) = match dice.below(7) {
            0 | 1 => (JSON_PATCH, json_patch(dice)),
            2 => (MERGE, plain_patch(dice)),
            3 | 4 => (STRATEGIC, plain_patch(dice)),
            _ => (STRATEGIC, directive(dice)),
        };
        let name = if dice.one_in(8) { "web?dryRun=All" } else { "web" };
        situation.patch(content_type, DEPLOYMENT, name, patch);
    }
    situation.send("GET", DEPLOYMENT, "web", Value::Null);
}

fn in_pod(spec: Value) -> Value {
    json!({"spec": {"template": {"spec": spec}}})
}

fn in_main(mut container: Value) -> Value {
    container["name"] = json!("main");
    in_pod(json!({"containers": [container]}))
}

fn plain_patch(dice: &mut Dice) -> Value {
    dice.pick(&[
        in_main(json!({"image": "app:v3"})),
        in_main(json!({"image": "app:v4", "args": ["-c"]})),
        in_main(json!({"env": [{"name": "C", "value": "3"}, {"name": "A", "value": "9"}]})),
        in_main(json!({"image": "app:v1", "ports": [{"containerPort": 443, "name": "https"}]})),
        in_main(json!({"image": "app:v1", "resources": {"limits": {"cpu": "0.5", "memory": "1024Mi"}}})),
        in_pod(json!({"containers": [{"name": "logger", "image": "app:v5"}]})),
        in_pod(json!({"tolerations": [{"key": "b", "operator": "Exists"}]})),
        in_pod(json!({"volumes": [{"name": "data", "secret": {"secretName": "password"}}]})),
        json!({"metadata": {"labels": {"app": null, "tier": "front"}, "finalizers": ["example.com/more"]}}),
        json!({"spec": {"replicas": null, "minReadySeconds": 5}}),
        json!({"spec": {"strategy": {"type": "Recreate"}}}),
        json!({"spec": {"replica": 3}}),
        json!({"status": {"replicas": 7}, "metadata": {"annotations": {"note": "x"}}}),
    ])
}

fn directive(dice: &mut Dice) -> Value {
    dice.pick(&[
        in_pod(json!({"containers": [{"name": "proxy", "$patch": "delete"}]})),
        in_main(json!({"env": [{"name": "A", "$patch": "delete"}]})),
        in_main(json!({"env": [{"name": "Z", "value": "0"}, {"$patch": "replace"}]})),
        in_main(json!({"$setElementOrder/env": [{"name": "B"}, {"name": "A"}]})),
        in_pod(json!({"$setElementOrder/containers": [{"name": "proxy"}, {"name": "main"}]})),
        in_pod(json!({"volumes": [{"name": "data", "$retainKeys": ["name", "secret"], "secret": {"secretName": "password"}}]})),
        json!({"spec": {"strategy": {"$retainKeys": ["type"], "type": "Recreate"}}}),
        json!({"metadata": {"$deleteFromPrimitiveList/finalizers": [HOLD]}}),
        json!({"metadata": {"labels": {"$patch": "replace", "only": "this"}}}),
    ])
}

fn json_patch(dice: &mut Dice) -> Value {
    let main = |rest: &str| format!("/spec/template/spec/containers/0{rest}");
    dice.among(json!([
        [{"op": "replace", "path": main("/image"), "value": "app:v6"}],
        [{"op": "add", "path": main("/args/-"), "value": "-z"}],
        [{"op": "remove", "path": main("/env/0")}],
        [{"op": "remove", "path": "/spec/nothing"}],
        [{"op": "test", "path": "/spec/replicas", "value": 1}, {"op": "replace", "path": "/spec/replicas", "value": 2}],
        [{"op": "test", "path": "/spec/replicas", "value": 8}],
        [{"op": "copy", "from": main("/image"), "path": main("/workingDir")}],
        [{"op": "add", "path": "/metadata/labels/example.com~1team", "value": "shop"}],
        [{"op": "replace", "path": "/spec/selector/matchLabels/app", "value": "other"}],
    ]))
}

fn config_maps(situation: &mut Situation, dice: &mut Dice) {
    for (name, tier) in [("alpha", "front"), ("beta", "back"), ("gamma", "front")] {
        let body = json!({"metadata": {"labels": {"tier": tier}}, "data": {"a": "1", "b": "2"}});
        situation.create(CONFIG_MAP, name, body);
    }
    for _ in 0..8 {
        let name = dice.pick(&["alpha", "alpha", "beta", "absent"]);
        let whole = |metadata: Value| {
            object(CONFIG_MAP, name, json!({"metadata": metadata, "data": {"c": "3"}}))
        };
        match dice.below(11) {
            0 => situation.send("PUT", CONFIG_MAP, name, whole(json!({}))),
            1 => situation.send("PUT", CONFIG_MAP, name, whole(json!({"resourceVersion": "1"}))),
            2 => situation.send("PUT", CONFIG_MAP, "gamma", whole(json!({}))),
            3 => situation.merge(CONFIG_MAP, name, json!({"data": {"a": null, "d": "4"}})),
            4 => situation.merge(CONFIG_MAP, name, json!({"immutable": true})),
            5 => situation.create(CONFIG_MAP, &format!("{name}?dryRun=All"), json!({})),
            6 => {
                situation.delete(CONFIG_MAP, &format!("{name}{}", dice.pick(&["", "?dryRun=All"])))
            }
            7 => situation.delete(CONFIG_MAP, "?labelSelector=tier%3Dback"),
            _ => {
                let query = dice.pick(&[
                    "?labelSelector=tier%3Dfront",
                    "?labelSelector=tier+notin+(front),tier",
                    "?labelSelector=!tier",
                    "?fieldSelector=metadata.name!%3Dalpha",
                    "?fieldSelector=data.a%3D1",
                    "?limit=2",
                ]);
                situation.send("GET", CONFIG_MAP, query, Value::Null);
            }
        }
    }
    situation.send("GET", CONFIG_MAP, "", Value::Null);
}
