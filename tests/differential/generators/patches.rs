//! JSON, merge and strategic merge patches, updates, dry runs and lists.

use super::*;
use crate::situation::{JSON_PATCH, MERGE, STRATEGIC, with_kind_and_name};

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    if rng.variant(3) == 0 {
        add_config_map_patch_steps(situation, rng)
    } else {
        add_deployment_patch_steps(situation, rng)
    }
}

/// The Deployment is paused, so its controller writes only the status.
fn add_deployment_patch_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut template = make_pod("web", 1, true);
    template["spec"] = json!({
        "containers": [
            {"name": "main", "image": "app:v1", "args": ["-a", "-b"], "ports": [{"containerPort": 80}],
             "env": [{"name": "A", "value": "1"}, {"name": "B", "value": "2"}]},
            {"name": "proxy", "image": "app:v2"},
        ],
        "volumes": [{"name": "data", "configMap": {"name": "settings"}}],
        "tolerations": [{"key": "a", "operator": "Exists"}],
    });
    let mut deployment = make_workload(1, template);
    deployment["spec"]["paused"] = json!(true);
    deployment["metadata"] = json!({"labels": {"app": "web"}, "finalizers": [FINALIZER]});
    situation.create(DEPLOYMENT, "web", deployment);
    for _ in 0..6 {
        let (content_type, patch) = match rng.next_below(7) {
            0 | 1 => (JSON_PATCH, json_patch(rng)),
            2 => (MERGE, plain_patch(rng)),
            3 | 4 => (STRATEGIC, plain_patch(rng)),
            _ => (STRATEGIC, directive_patch(rng)),
        };
        let name = if rng.sample_one_in(8) { "web?dryRun=All" } else { "web" };
        situation.patch(content_type, DEPLOYMENT, name, patch);
    }
    situation.send("GET", DEPLOYMENT, "web", Value::Null);
}

fn pod_spec_patch(spec: Value) -> Value {
    json!({"spec": {"template": {"spec": spec}}})
}

fn main_container_patch(mut container: Value) -> Value {
    container["name"] = json!("main");
    pod_spec_patch(json!({"containers": [container]}))
}

fn plain_patch(rng: &mut SplitMix64) -> Value {
    rng.pick(&[
        main_container_patch(json!({"image": "app:v3"})),
        main_container_patch(json!({"image": "app:v4", "args": ["-c"]})),
        main_container_patch(json!({"env": [{"name": "C", "value": "3"}, {"name": "A", "value": "9"}]})),
        main_container_patch(json!({"image": "app:v1", "ports": [{"containerPort": 443, "name": "https"}]})),
        main_container_patch(json!({"image": "app:v1", "resources": {"limits": {"cpu": "0.5", "memory": "1024Mi"}}})),
        pod_spec_patch(json!({"containers": [{"name": "logger", "image": "app:v5"}]})),
        pod_spec_patch(json!({"tolerations": [{"key": "b", "operator": "Exists"}]})),
        pod_spec_patch(json!({"volumes": [{"name": "data", "secret": {"secretName": "password"}}]})),
        json!({"metadata": {"labels": {"app": null, "tier": "front"}, "finalizers": ["example.com/more"]}}),
        json!({"spec": {"replicas": null, "minReadySeconds": 5}}),
        json!({"spec": {"strategy": {"type": "Recreate"}}}),
        json!({"spec": {"replica": 3}}),
        json!({"status": {"replicas": 7}, "metadata": {"annotations": {"note": "x"}}}),
    ])
}

fn directive_patch(rng: &mut SplitMix64) -> Value {
    rng.pick(&[
        pod_spec_patch(json!({"containers": [{"name": "proxy", "$patch": "delete"}]})),
        main_container_patch(json!({"env": [{"name": "A", "$patch": "delete"}]})),
        main_container_patch(json!({"env": [{"name": "Z", "value": "0"}, {"$patch": "replace"}]})),
        main_container_patch(json!({"$setElementOrder/env": [{"name": "B"}, {"name": "A"}]})),
        pod_spec_patch(json!({"$setElementOrder/containers": [{"name": "proxy"}, {"name": "main"}]})),
        pod_spec_patch(json!({"volumes": [{"name": "data", "$retainKeys": ["name", "secret"], "secret": {"secretName": "password"}}]})),
        json!({"spec": {"strategy": {"$retainKeys": ["type"], "type": "Recreate"}}}),
        json!({"metadata": {"$deleteFromPrimitiveList/finalizers": [FINALIZER]}}),
        json!({"metadata": {"labels": {"$patch": "replace", "only": "this"}}}),
    ])
}

fn json_patch(rng: &mut SplitMix64) -> Value {
    let main = |rest: &str| format!("/spec/template/spec/containers/0{rest}");
    rng.pick_json(json!([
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

fn add_config_map_patch_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    for (name, tier) in [("alpha", "front"), ("beta", "back"), ("gamma", "front")] {
        let body = json!({"metadata": {"labels": {"tier": tier}}, "data": {"a": "1", "b": "2"}});
        situation.create(CONFIG_MAP, name, body);
    }
    for _ in 0..8 {
        let name = rng.pick(&["alpha", "alpha", "beta", "absent"]);
        let config_map = |metadata: Value| {
            with_kind_and_name(CONFIG_MAP, name, json!({"metadata": metadata, "data": {"c": "3"}}))
        };
        match rng.next_below(11) {
            0 => situation.send("PUT", CONFIG_MAP, name, config_map(json!({}))),
            1 => {
                situation.send("PUT", CONFIG_MAP, name, config_map(json!({"resourceVersion": "1"})))
            }
            2 => situation.send("PUT", CONFIG_MAP, "gamma", config_map(json!({}))),
            3 => situation.add_merge_patch_step(
                CONFIG_MAP,
                name,
                json!({"data": {"a": null, "d": "4"}}),
            ),
            4 => situation.add_merge_patch_step(CONFIG_MAP, name, json!({"immutable": true})),
            5 => situation.create(CONFIG_MAP, &format!("{name}?dryRun=All"), json!({})),
            6 => situation.delete(CONFIG_MAP, &format!("{name}{}", rng.pick(&["", "?dryRun=All"]))),
            7 => situation.delete(CONFIG_MAP, "?labelSelector=tier%3Dback"),
            _ => {
                let query = rng.pick(&[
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
