//! Tests that healthy dumps, in the variants that real clusters and tools produce, stay unchanged without
//! faults.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_api::{Kind, Pod, Resource as _};
use prova_runner::{Run, RunOptions, Verdict, VerdictCause, VerdictStatus};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};
use serde_json::{Value, json};

const CREATED_AT: &str = "2026-03-20T09:00:00Z";

fn uid(name: &str) -> String {
    let number =
        name.bytes().fold(7_u32, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte.into()));
    format!("{number:08x}-0000-4000-8000-000000000000")
}

fn make_object((version, kind): (&str, &str), name: &str, spec: &Value, status: &Value) -> Value {
    let mut metadata = json!({"name": name, "uid": uid(name), "resourceVersion": "5", "creationTimestamp": CREATED_AT});
    if kind != "Node" {
        metadata["namespace"] = "default".into();
    }
    json!({"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec, "status": status})
}

fn with_owner(
    mut object: Value,
    (version, kind, name): (&str, &str, &str),
    labels: &Value,
) -> Value {
    let owner = json!({"apiVersion": version, "kind": kind, "name": name, "uid": uid(name), "controller": true});
    object["metadata"]["ownerReferences"] = json!([owner]);
    object["metadata"]["labels"] = labels.clone();
    object
}

fn pod_spec() -> Value {
    let requests = |cpu, memory| json!({"requests": {"cpu": cpu, "memory": memory}, "limits": {"memory": memory}});
    json!({
        "initContainers": [{"name": "prepare", "image": "prepare:1"}],
        "containers": [
            {"name": "app", "image": "app:1", "resources": requests("400m", "100Mi"),
                "readinessProbe": {"httpGet": {"port": 8080}}},
            {"name": "agent", "image": "agent:1", "resources": requests("100m", "300Mi")},
        ],
    })
}

fn pod(name: &str, number: usize) -> Value {
    let mut spec = pod_spec();
    spec["nodeName"] = "one".into();
    spec["tolerations"] = json!([{"key": "added-by-admission", "operator": "Exists"}]);
    let running = |name| json!({"name": name, "ready": true, "started": true, "state": {"running": {"startedAt": CREATED_AT}}});
    let ended =
        json!({"terminated": {"exitCode": 0, "startedAt": CREATED_AT, "finishedAt": CREATED_AT}});
    let status = json!({
        "phase": "Running", "podIP": format!("10.244.7.{}", number + 2),
        "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": CREATED_AT}],
        "initContainerStatuses": [{"name": "prepare", "ready": true, "state": ended}],
        "containerStatuses": [running("app"), running("agent")],
    });
    make_object(("v1", "Pod"), name, &spec, &status)
}

/// One node with a static pod and a Deployment of four pods.
fn healthy_dump() -> Vec<Value> {
    let size = json!({"cpu": "4", "memory": "8Gi", "pods": "110"});
    let status = json!({"capacity": size, "allocatable": size, "nodeInfo": {"kubeletVersion": "v1.33.1"},
        "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": "2026-03-20T10:00:00Z"}]});
    let node = make_object(("v1", "Node"), "one", &json!({}), &status);
    let mut mirror = with_owner(pod("relay-one", 9), ("v1", "Node", "one"), &json!({}));
    mirror["metadata"]["annotations"] = json!({"kubernetes.io/config.mirror": "5a1"});
    let workload = |kind, name, labels: &Value| {
        let spec = json!({"replicas": 4, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod_spec()}});
        let status = json!({"replicas": 4, "readyReplicas": 4, "availableReplicas": 4, "updatedReplicas": 4});
        make_object(("apps/v1", kind), name, &spec, &status)
    };
    let labels = json!({"app": "web", "pod-template-hash": "7c9"});
    let set = with_owner(
        workload("ReplicaSet", "web-7c9", &labels),
        ("apps/v1", "Deployment", "web"),
        &labels,
    );
    let replica = |number| {
        with_owner(
            pod(&format!("web-7c9-p{number}"), number),
            ("apps/v1", "ReplicaSet", "web-7c9"),
            &labels,
        )
    };
    let mut all = vec![node, mirror, workload("Deployment", "web", &json!({"app": "web"})), set];
    all.extend((0..4).map(replica));
    all
}

fn to_list_json(items: &[Value]) -> String {
    json!({"apiVersion": "v1", "kind": "List", "items": items}).to_string()
}

fn load_plan(dump: &str, scenario: Option<&str>) -> Plan {
    let sources =
        InMemorySources::new().with("dump.json", dump).with("s.ron", scenario.unwrap_or_default());
    let name = if scenario.is_some() { "s.ron" } else { "dump.json" };
    let until = scenario.is_none().then(|| "7m".to_owned());
    let loaded = load(&[name], &Overrides { until, ..Overrides::default() }, &sources);
    loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics))
}

/// Runs a plan and asserts that every expectation holds.
fn run_and_assert(label: &str, plan: Plan) -> Run {
    assert!(!plan.expect.is_empty() && plan.caveats.is_empty(), "{label}: {:?}", plan.caveats);
    let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
    let report = run.finish();
    assert!(
        report.outcomes.iter().all(|outcome| !outcome.is_broken()),
        "{label}: {:?}",
        report.outcomes
    );
    assert!(report.violations.is_empty(), "{label}: {:?}", report.violations);
    run
}

fn run_scenario(dump: &[Value], rest: &str) -> Run {
    let scenario = format!("(title: \"t\", cluster: (from: \"dump.json\"), {rest})");
    run_and_assert(rest, load_plan(&to_list_json(dump), Some(&scenario)))
}

/// Asserts that only the five pods of [`healthy_dump`] exist, and that they are ready and have never
/// restarted.
fn assert_pods_unchanged(label: &str, dump: &str) {
    let run = run_and_assert(label, load_plan(dump, None));
    let stored = run.sim().world().stored(Kind::Pod);
    let state = |pod: &Arc<Pod>| {
        let restarts: i32 =
            pod.status.container_statuses.iter().map(|status| status.restart_count).sum();
        (pod.metadata.name.to_string(), (pod.is_ready() && !pod.status.pod_ip.is_empty(), restarts))
    };
    let found: BTreeMap<_, _> = stored.iter().filter_map(Pod::of).map(state).collect();
    let names = ["relay-one", "web-7c9-p0", "web-7c9-p1", "web-7c9-p2", "web-7c9-p3"];
    assert_eq!(found, BTreeMap::from(names.map(|name| (name.to_owned(), (true, 0)))), "{label}");
    assert_eq!(
        run.seen().expect("it is observed").metrics.created.get(&Kind::Pod),
        None,
        "{label}"
    );
    assert_eq!(prova_runner::unhealthy_objects(&run).len(), 0, "{label}");
}

fn remove_field(value: &mut Value, field: &str) {
    if let Some(fields) = value.as_object_mut() {
        fields.remove(field);
        fields.values_mut().for_each(|child| remove_field(child, field));
    } else if let Some(items) = value.as_array_mut() {
        items.iter_mut().for_each(|child| remove_field(child, field));
    }
}

#[test]
fn pods_stay_unchanged_when_the_dump_omits_a_field() {
    let fields = "started ready state startedAt containerStatuses initContainerStatuses conditions \
                  phase podIP capacity allocatable nodeInfo resourceVersion";
    for field in fields.split(' ') {
        let mut dump = healthy_dump();
        dump.iter_mut().for_each(|object| remove_field(object, field));
        assert_pods_unchanged(field, &to_list_json(&dump));
    }
}

#[test]
fn timestamps_with_any_utc_offset_are_equivalent() {
    for time in ["09:00:00+00:00", "14:30:00+05:30", "01:00:00.123456-08:00"] {
        assert_pods_unchanged(time, &to_list_json(&healthy_dump()).replace("09:00:00Z", time));
    }
}

#[test]
fn deployment_keeps_its_pods_without_a_replica_set_or_with_an_old_api_group() {
    let mut dump = healthy_dump();
    dump.retain(|object| object["kind"] != "ReplicaSet");
    assert_pods_unchanged("no ReplicaSet", &to_list_json(&dump));
    let mut dump = healthy_dump();
    dump[2]["apiVersion"] = "extensions/v1beta1".into();
    dump[3]["apiVersion"] = "extensions/v1beta1".into();
    assert_pods_unchanged("extensions", &to_list_json(&dump));
}

#[test]
fn terminating_pod_in_a_dump_is_removed_without_failing_the_run() {
    let mut terminating = pod("leaving", 20);
    terminating["metadata"]["deletionTimestamp"] = "2026-03-20T10:00:20Z".into();
    terminating["metadata"]["deletionGracePeriodSeconds"] = 30.into();
    assert_pods_unchanged(
        "terminating",
        &to_list_json(&[healthy_dump(), vec![terminating]].concat()),
    );
}

#[test]
fn ready_status_overrides_behavior_inferred_from_the_image() {
    // The heap size exceeds the container's memory limit or, if there is no limit, the node's memory.
    for has_limits in [true, false] {
        let mut dump = healthy_dump();
        for pod in dump.iter_mut().filter(|object| object["kind"] == "Pod") {
            pod["spec"]["containers"][0]["command"] =
                json!(["java", "-Xms4g", "-Xmx4g", "-jar", "a.jar"]);
            if !has_limits {
                remove_field(pod, "limits");
            }
        }
        assert_pods_unchanged(&format!("limits: {has_limits}"), &to_list_json(&dump));
    }
}

#[test]
fn new_replica_passes_probes_if_the_dumped_container_was_ready() {
    // nginx listens on port 8080 only if it is configured to, and the dump does not include that
    // configuration.
    let dump: Vec<Value> = healthy_dump()
        .iter()
        .map(|object| {
            serde_json::from_str(&object.to_string().replace("app:1", "nginx:1")).expect("JSON")
        })
        .collect();
    run_scenario(
        &dump,
        r#"until: "3m", steps: [(at: "1m", do: delete("pod/web-7c9-p0"))], expect: [
            always(that: ready("deployment/web", 4), until: "1m"),
            always(that: ready("deployment/web", 4), from: "2m")]"#,
    );
}

#[test]
fn static_pod_reserves_resources_and_survives_mirror_deletion_and_reboot() {
    // The static pod requests 0.5 of the node's 4 CPUs, which leaves room for 7 replicas.
    run_scenario(
        &healthy_dump(),
        r#"until: "5m", steps: [
            (at: "10s", do: scale("deployment/web", 8)), (at: "1m", do: delete("pod/relay-one")),
            (at: "2m", do: crash(node("one"), for: "20s"))],
        expect: [
            eventually(that: ready("deployment/web", 7), within: "1m"), never(that: ready("deployment/web", 8)),
            always(that: ready("pod/relay-one"), from: "70s", until: "2m"),
            always(that: ready("pod/relay-one"), from: "4m")]"#,
    );
}

fn make_hpa(resource: &str, current: &Value) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": 60});
    let spec = json!({"minReplicas": 1, "maxReplicas": 7,
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
        "behavior": {"scaleDown": {"stabilizationWindowSeconds": 30}},
        "metrics": [{"type": "Resource", "resource": {"name": resource, "target": target}}]});
    let measured =
        json!([{"type": "Resource", "resource": {"name": resource, "current": current}}]);
    let status = json!({"currentReplicas": 4, "desiredReplicas": 4, "currentMetrics": measured});
    make_object(("autoscaling/v2", "HorizontalPodAutoscaler"), "scaler", &spec, &status)
}

#[test]
fn an_autoscaler_at_its_target_keeps_its_replicas() {
    for (resource, current) in [
        ("cpu", json!({"averageValue": "290m"})),
        ("cpu", json!({"averageUtilization": 58})),
        ("cpu", json!({})),
        // This value exceeds the memory limit of the first container.
        ("memory", json!({"averageValue": "240Mi"})),
    ] {
        let dump = [healthy_dump(), vec![make_hpa(resource, &current)]].concat();
        assert_pods_unchanged(&format!("{resource} {current}"), &to_list_json(&dump));
    }
}

#[test]
fn workload_load_persists_across_a_rollout() {
    let dump = [healthy_dump(), vec![make_hpa("cpu", &json!({"averageValue": "150m"}))]].concat();
    run_scenario(
        &dump,
        r#"until: "10m", steps: [(at: "4m", do: set_image("deployment/web", "app:2", container: "app"))],
        expect: [always(that: field(of: "deployment/web", path: "spec.replicas", is: 2), from: "2m")]"#,
    );
}

#[test]
fn unreadable_objects_make_expectations_inconclusive() {
    let plan_of = |scenario| {
        let mut dump = healthy_dump();
        dump[2]["spec"]["replicas"] = "many".into();
        load_plan(&to_list_json(&dump), scenario)
    };
    assert_eq!(plan_of(None).caveats.len(), 1);
    let scenario =
        r#"(title: "t", cluster: (from: "dump.json"), expect: [never(that: cordoned("one"))])"#;
    let plan = plan_of(Some(scenario));
    assert!(plan.is_open(&plan.expect[0].value, false));
}

/// Runs the given steps on a cluster dump without any expectations, and returns the verdict.
fn verdict_after(dump: &[Value], steps: &str) -> Arc<Verdict> {
    let scenario =
        format!(r#"(title: "t", until: "3m", cluster: (from: "dump.json"), steps: [{steps}])"#);
    let plan = Arc::new(load_plan(&to_list_json(dump), Some(&scenario)));
    Run::new(plan, RunOptions::default()).expect("a checked plan is built").finish().verdict
}

#[test]
fn run_from_unhealthy_dump_fails_only_on_new_problems() {
    let mut degraded = healthy_dump();
    // The fifth replica fits on no node.
    for workload in &mut degraded[2..4] {
        workload["spec"]["replicas"] = 5.into();
        workload["spec"]["template"]["spec"]["nodeSelector"] = json!({"disk": "none"});
    }
    let alone = verdict_after(&degraded, "");
    assert_eq!(alone.status, VerdictStatus::Passed, "{alone:?}");
    assert!(matches!(alone.remarks[..], [VerdictCause::DownInDump(_)]), "{alone:?}");
    let delete = r#"(at: "30s", do: delete("pod/web-7c9-p0"))"#;
    assert_eq!(verdict_after(&degraded, delete).status, VerdictStatus::Failed);

    let mut without_owners = healthy_dump();
    without_owners.drain(1..4);
    assert_eq!(verdict_after(&without_owners, "").status, VerdictStatus::Passed);
    let cordoned = format!(r#"(at: "20s", do: cordon("one")), {delete}"#);
    let tolerating = |object: &mut Value| {
        drop(object["spec"].as_object_mut().map(|spec| spec.remove("tolerations")))
    };
    without_owners.iter_mut().for_each(tolerating);
    assert_eq!(verdict_after(&without_owners, &cordoned).status, VerdictStatus::Failed);
}

#[test]
fn replacement_for_a_running_pod_from_a_dump_starts_successfully() {
    // This image is known to need a password. The dump lists neither its Secret nor the RuntimeClass.
    let dump = serde_json::to_string(&healthy_dump()).expect("JSON");
    let mysql = r#""mysql:8","env":[{"name":"MYSQL_ROOT_PASSWORD","valueFrom":{"secretKeyRef":{"name":"s","key":"k"}}}]"#;
    let dump = dump
        .replace(r#""agent:1""#, mysql)
        .replace(r#""initContainers":"#, r#""runtimeClassName":"fast","initContainers":"#);
    let dump: Vec<Value> = serde_json::from_str(&dump).expect("JSON");
    let verdict = verdict_after(&dump, r#"(at: "30s", do: delete("pod/web-7c9-p0"))"#);
    assert_eq!(verdict.status, VerdictStatus::Passed, "{verdict:?}");
}
