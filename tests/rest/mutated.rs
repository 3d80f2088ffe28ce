//! Seeded random and mutated requests never panic, and every error is a `Status`.

use prova_apimachinery::message::{Credential, JSON, Request};
use prova_kernel::{Purpose, Slot, Stream};
use prova_runner::ClientOutput;
use serde_json::{Value, json};

use crate::session::{APPLY, EMPTY, MERGE, RestSession, body, config_map, make_deployment};

/// Requests per cluster. Many succeed, so the cluster is recreated before all of its objects are deleted.
const BATCH: u64 = 500;

const QUERIES: [&str; 20] = [
    "dryRun=All",
    "dryRun=",
    "fieldManager=m",
    "fieldManager=%ff",
    "force=true",
    "fieldValidation=Strict",
    "watch=true",
    "watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true",
    "resourceVersion=1",
    "resourceVersion=18446744073709551615",
    "limit=1",
    "limit=-1",
    "continue=e30",
    "labelSelector=app+in+(a,",
    "labelSelector=app",
    "fieldSelector=metadata.name%3Da",
    "fieldSelector=%",
    "gracePeriodSeconds=9223372036854775807",
    "propagationPolicy=Foreground",
    "command=env&tailLines=-1",
];
const SUBRESOURCES: [&str; 9] =
    ["status", "scale", "eviction", "binding", "token", "log", "exec", "resize", "finalize"];
const PATCHES: [&str; 4] =
    [MERGE, APPLY, "application/strategic-merge-patch+json", "application/json-patch+json"];

fn make_object(version: &str, kind: &str, spec: Value) -> Value {
    let metadata = json!({"name": "a", "labels": {"app": "a"}});
    json!({"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec})
}

fn pod_spec() -> Value {
    let probe = json!({"tcpSocket": {"port": 80}, "periodSeconds": 5, "timeoutSeconds": 1, "failureThreshold": 3, "initialDelaySeconds": 1});
    json!({"restartPolicy": "Never", "terminationGracePeriodSeconds": 1, "activeDeadlineSeconds": 100,
        "tolerations": [{"key": "k", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 5}],
        "containers": [{"name": "c", "image": "busybox", "command": ["sh", "-c", "sleep 5"], "livenessProbe": probe,
            "ports": [{"containerPort": 80}], "resources": {"requests": {"cpu": "100m", "memory": "1Mi"}}}]})
}

fn sample_crd() -> Value {
    let mut definition = make_object(
        "apiextensions.k8s.io/v1",
        "CustomResourceDefinition",
        json!({
        "group": "example.com", "scope": "Namespaced", "names": {"plural": "gears", "kind": "Gear"},
        "versions": [{"name": "v1", "served": true, "storage": true,
            "subresources": {"status": {}, "scale": {"specReplicasPath": ".spec.n", "statusReplicasPath": ".status.n"}},
            "additionalPrinterColumns": [{"name": "N", "type": "integer", "jsonPath": ".spec.n"}],
            "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}),
    );
    definition["metadata"]["name"] = "gears.example.com".into();
    definition
}

/// Returns valid objects from API groups other than the core group.
fn grouped_objects() -> Vec<(&'static str, Value)> {
    let job = json!({"backoffLimit": 1, "completions": 2, "ttlSecondsAfterFinished": 5, "activeDeadlineSeconds": 50, "template": {"spec": pod_spec()}});
    let mut workload = make_deployment("a", 1)["spec"].clone();
    workload["minReadySeconds"] = 1.into();
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"});
    vec![
        (
            "/apis/apps/v1/namespaces/default/deployments",
            make_object("apps/v1", "Deployment", workload.clone()),
        ),
        (
            "/apis/apps/v1/namespaces/default/statefulsets",
            make_object("apps/v1", "StatefulSet", workload.clone()),
        ),
        (
            "/apis/apps/v1/namespaces/default/daemonsets",
            make_object("apps/v1", "DaemonSet", workload),
        ),
        (
            "/apis/batch/v1/namespaces/default/cronjobs",
            make_object(
                "batch/v1",
                "CronJob",
                json!({"schedule": "* * * * *", "startingDeadlineSeconds": 10, "jobTemplate": {"spec": job}}),
            ),
        ),
        ("/apis/batch/v1/namespaces/default/jobs", make_object("batch/v1", "Job", job)),
        (
            "/apis/policy/v1/namespaces/default/poddisruptionbudgets",
            make_object(
                "policy/v1",
                "PodDisruptionBudget",
                json!({"minAvailable": 1, "selector": {}}),
            ),
        ),
        (
            "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers",
            make_object(
                "autoscaling/v1",
                "HorizontalPodAutoscaler",
                json!({"minReplicas": 1, "maxReplicas": 2, "targetCPUUtilizationPercentage": 50, "scaleTargetRef": target}),
            ),
        ),
        (
            "/apis/coordination.k8s.io/v1/namespaces/default/leases",
            make_object(
                "coordination.k8s.io/v1",
                "Lease",
                json!({"leaseDurationSeconds": 5, "renewTime": "2026-01-01T00:00:00.000000Z"}),
            ),
        ),
        (
            "/apis/example.com/v1/namespaces/default/gears",
            make_object("example.com/v1", "Gear", json!({"n": 1})),
        ),
    ]
}

/// Returns valid core API objects and a CRD, each with its collection path. All of them are named `a`.
fn core_objects() -> Vec<(&'static str, Value)> {
    vec![
        ("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", sample_crd()),
        ("/api/v1/namespaces/default/configmaps", config_map("a", &json!({"k": "v"}))),
        ("/api/v1/namespaces/default/pods", make_object("v1", "Pod", pod_spec())),
        (
            "/api/v1/namespaces/default/services",
            make_object(
                "v1",
                "Service",
                json!({"type": "NodePort", "selector": {"app": "a"}, "ports": [{"port": 80, "targetPort": 80}]}),
            ),
        ),
        (
            "/api/v1/namespaces/default/serviceaccounts",
            make_object("v1", "ServiceAccount", json!({"expirationSeconds": 600})),
        ),
        (
            "/api/v1/namespaces/default/persistentvolumeclaims",
            make_object(
                "v1",
                "PersistentVolumeClaim",
                json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}),
            ),
        ),
        (
            "/api/v1/namespaces/default/resourcequotas",
            make_object("v1", "ResourceQuota", json!({"hard": {"pods": "40"}})),
        ),
        (
            "/api/v1/nodes",
            make_object("v1", "Node", json!({"taints": [{"key": "k", "effect": "NoExecute"}]})),
        ),
        ("/api/v1/namespaces", make_object("v1", "Namespace", json!({}))),
    ]
}

fn pick<'a, T>(rng: &mut Stream, items: &'a [T]) -> &'a T {
    &items[rng.index(items.len())]
}

fn edge_case_value(rng: &mut Stream) -> Value {
    let numbers =
        [0, -1, 1, 2, 65_536, i64::from(i32::MAX), i64::from(i32::MIN), i64::MAX, i64::MIN];
    let texts = [
        "",
        "a",
        "ğ\u{0}",
        "100%",
        "-1",
        "9e99",
        "8Ei",
        "9999-12-31T23:59:59Z",
        "0001-01-01T00:00:00Z",
        "../..",
    ];
    match rng.index(8) {
        0..=2 => (*pick(rng, &numbers)).into(),
        3..=5 => (*pick(rng, &texts)).into(),
        _ => pick(
            rng,
            &[
                json!(null),
                json!([]),
                json!({}),
                json!([null]),
                json!(true),
                json!(1.5),
                json!({"$patch": "delete"}),
            ],
        )
        .clone(),
    }
}

/// Replaces one value, most often a leaf.
fn mutate(rng: &mut Stream, value: &mut Value) {
    let children: Vec<&mut Value> = match value {
        Value::Object(fields) => fields.values_mut().collect(),
        Value::Array(items) => items.iter_mut().collect(),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => Vec::new(),
    };
    if children.is_empty() || rng.index(16) == 0 {
        return *value = edge_case_value(rng);
    }
    let index = rng.index(children.len());
    children.into_iter().skip(index).take(1).for_each(|child| mutate(rng, child));
}

fn random_request(
    rng: &mut Stream,
    session: &mut RestSession,
    corpus: &[(&str, Value)],
) -> Request {
    let (collection, valid) = pick(rng, corpus);
    let method = *pick(
        rng,
        &["GET", "POST", "POST", "PUT", "PUT", "PATCH", "PATCH", "PATCH", "DELETE", "HEAD"],
    );
    let named = format!("{collection}/{}", valid["metadata"]["name"].as_str().unwrap_or_default());
    let mut json = valid.clone();
    if method == "PUT"
        && let Some(ClientOutput::Response(stored)) =
            session.send_and_await_output(Request::new("GET", &named))
        && stored.status == 200
    {
        json = body(&stored);
    }
    for _ in 0..rng.index(3) {
        let part = *pick(rng, &["/spec", "/spec", "/spec", "/status", "/metadata", ""]);
        json.pointer_mut(part).into_iter().for_each(|part| mutate(rng, part));
    }
    let mut target = match (method, rng.index(8)) {
        (_, 0 | 1) => format!("{named}/{}", pick(rng, &SUBRESOURCES)),
        ("POST", _) | ("GET", 2..=5) => (*collection).to_owned(),
        _ => named,
    };
    target += "?fieldManager=test";
    (0..rng.index(3)).for_each(|_| target += &format!("&{}", pick(rng, &QUERIES)));
    let content_type = if method == "PATCH" { pick(rng, &PATCHES) } else { JSON };
    if content_type == PATCHES[3] {
        let paths = ["", "/spec", "/spec/x/-", "/metadata/name", "/metadata", "/status"];
        let operation = pick(rng, &["add", "copy", "move", "remove", "replace", "test"]);
        json = json!([{"op": operation, "path": pick(rng, &paths), "from": pick(rng, &paths), "value": edge_case_value(rng)}]);
    }
    let mut request = Request::new(method, target).with_body(content_type, &json);
    match rng.index(24) {
        0 => request.body.truncate(rng.index(request.body.len())),
        1 => request.target.truncate(rng.index(request.target.len())),
        2 => request.content_type = "application/vnd.kubernetes.protobuf".into(),
        3 => {
            request.caller.impersonate_user =
                (*pick(rng, &["system:node:n1", "system:kube-scheduler", "/"])).into()
        }
        4 => request.caller.credential = Credential::Anonymous,
        5..=9 => request.accept = "application/json;as=Table;v=v1;g=meta.k8s.io".into(),
        _ => {}
    }
    request
}

#[test]
fn mutated_requests_never_panic() {
    let (count, first_seed, corpus) = (
        crate::size::cases(1_000, 3_000),
        crate::size::seed(),
        [core_objects(), grouped_objects()].concat(),
    );
    let (mut accepted, mut refused) = (0, 0);
    for seed in first_seed..first_seed + count.div_ceil(BATCH) {
        eprintln!("PROVA_SEED={seed}");
        let mut rng = Stream::new(seed, Slot(0), Purpose::named("requests"));
        let mut session = RestSession::new(EMPTY);
        for (collection, object) in &corpus {
            assert_eq!(session.send("POST", collection, object).0, 201, "{collection}");
        }
        for sent in 0..BATCH {
            let request = random_request(&mut rng, &mut session, &corpus);
            if let Some(ClientOutput::Response(response)) =
                session.send_and_await_output(request.clone())
            {
                let is_error = response.status >= 400;
                // A path that belongs to no API group returns a plain text response, as on a real API
                // server.
                let is_status = || response.status == 404 || body(&response)["kind"] == "Status";
                assert!(!is_error || is_status(), "{request:?}");
                *(if is_error { &mut refused } else { &mut accepted }) += 1;
            }
            session.cancel_last_request();
            if sent % 25 == 0 {
                session.advance(4);
            }
        }
    }
    assert!(accepted > count / 8 && refused > count / 8, "{accepted} accepted, {refused} refused");
}
