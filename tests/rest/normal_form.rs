//! Tests that defaults are applied where Kubernetes applies them, and that different ways of writing the same
//! value are treated as equal.

use serde_json::{Value, json};

use crate::session::{
    APPLY, CONFIG_MAPS, DEPLOYMENTS, EMPTY, MERGE, RestSession, config_map, make_deployment,
};

const PODS: &str = "/api/v1/namespaces/default/pods";
const REPLICA_SETS: &str = "/apis/apps/v1/namespaces/default/replicasets";
const REVISIONS: &str = "/apis/apps/v1/namespaces/default/controllerrevisions";

/// A Deployment and a StatefulSet whose pod template has limits but no requests, and explicit zero values.
fn workloads() -> String {
    let mut web = make_deployment("web", 1);
    web["spec"]["template"]["spec"] = json!({"hostNetwork": true, "hostPID": false, "imagePullSecrets": [],
        "containers": [{"name": "main", "image": "nginx:1", "tty": false, "workingDir": "",
            "ports": [{"containerPort": 80}], "resources": {"limits": {"cpu": "500m"}},
            "readinessProbe": {"httpGet": {"port": 80}}}]});
    format!(
        "{web}\n---\n{}",
        web.to_string().replace("Deployment", "StatefulSet").replace("web", "db")
    )
}

/// Starts a cluster with the manifest `first`, and applies the manifests in `others` as scenario steps.
fn session_applying(first: &str, others: &[&str]) -> RestSession {
    let step = |(second, text)| format!(r##"(at: "{second}s", do: apply(inline(r#"{text}"#))),"##);
    let steps: String = (15..).step_by(4).zip(others).map(step).collect();
    RestSession::new(&format!(
        r##"(title: "t", until: "5m", cluster: (nodes: [(name: "n", count: 3)]),
            apply: [inline(r#"{first}"#)], steps: [{steps}])"##
    ))
}

fn list_field(session: &mut RestSession, collection: &str, pointer: &str) -> Vec<Value> {
    let (_, list) = session.get(collection);
    let items = list["items"].as_array().expect("a list").iter();
    items.map(|item| item.pointer(pointer).cloned().unwrap_or_default()).collect()
}

#[test]
fn template_hashes_are_those_of_release_0_2_0() {
    let next = workloads()
        .replace("nginx:1", "nginx:2")
        .replace(r#""port":80"#, r#""port":80,"scheme":"HTTP""#);
    let mut session = session_applying(&workloads(), &[&next]);
    let mut names = |collection| list_field(&mut session, collection, "/metadata/name");
    assert_eq!(names(REPLICA_SETS), ["web-5487c9f7dc", "web-d9c447cfc"]);
    assert_eq!(names(REVISIONS), ["db-56bc7fcf", "db-79fd54dbc5"]);
    assert_eq!(names(PODS), ["db-0", "web-d9c447cfc-wz6rq"]);
}

#[test]
fn requests_of_pods_follow_a_lowered_limit() {
    let mut session = session_applying(&workloads(), &[&workloads().replace("500m", "200m")]);
    let requests = "/spec/containers/0/resources/requests/cpu";
    assert_eq!(list_field(&mut session, PODS, requests), ["200m", "200m"]);
    assert_eq!(
        list_field(&mut session, DEPLOYMENTS, &format!("/spec/template{requests}")),
        [Value::Null]
    );
}

#[test]
fn recorded_change_of_a_limit_replays_under_the_current_rules() {
    let mut session = session_applying(&workloads(), &[]);
    assert_eq!(session.run_kubectl("set resources deployment/web --limits=cpu=200m").0, 0);
    session.assert_replays();
}

#[test]
fn applying_another_spelling_creates_no_revision() {
    let respelled =
        workloads().replace(r#""hostPID":false"#, r#""restartPolicy":"""#).replace("tty", "stdin");
    let changed = respelled.replace("nginx:1", "nginx:2");
    let mut session = session_applying(&workloads(), &[&respelled, &changed, &respelled]);
    let revision = "/metadata/annotations/deployment.kubernetes.io~1revision";
    assert_eq!(list_field(&mut session, DEPLOYMENTS, revision), ["3"]);
    for collection in [REPLICA_SETS, REVISIONS] {
        assert_eq!(list_field(&mut session, collection, "/metadata/name").len(), 2, "{collection}");
    }
}

#[test]
fn apply_step_takes_merge_keys_from_the_table_of_types() {
    // Unlike a Service's ports, an EndpointSlice's ports have no merge key, so the whole list is replaced.
    let slice = |ports: Value| {
        json!({"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": {"name": "dns"},
            "addressType": "IPv4", "endpoints": [], "ports": ports}).to_string()
    };
    let first = slice(json!([{"name": "udp", "port": 53, "protocol": "UDP"}]));
    let ports = json!([{"name": "udp", "port": 53, "protocol": "UDP"},
        {"name": "web", "port": 80, "protocol": "TCP"}, {"name": "tcp", "port": 53, "protocol": "TCP"}]);
    let mut session = session_applying(&first, &[&slice(ports.clone())]);
    assert_eq!(
        session.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/dns").1["ports"],
        ports
    );
}

#[test]
fn repeated_apply_with_empty_server_fields_writes_nothing() {
    let mut session = RestSession::new(EMPTY);
    let service = json!({"apiVersion": "v1", "kind": "Service", "status": {"loadBalancer": {}},
        "metadata": {"name": "web", "creationTimestamp": null},
        "spec": {"clusterIP": "", "ports": [{"port": 80, "targetPort": ""}]}});
    let target = "/api/v1/namespaces/default/services/web?fieldManager=test";
    let (_, created) = session.send_as("PATCH", target, (APPLY, &service));
    assert_eq!(created["spec"]["ports"][0]["targetPort"], 80);
    session.advance(2);
    assert_eq!(session.send_as("PATCH", target, (APPLY, &service)), (200, created));
}

#[test]
fn false_in_an_owner_reference_lasts_as_long_as_the_reference() {
    let mut session = RestSession::new(EMPTY);
    let (_, owner) = session.send("POST", CONFIG_MAPS, &config_map("owner", &json!({})));
    let references = json!([{"apiVersion": "v1", "kind": "ConfigMap", "name": "owner",
        "uid": owner["metadata"]["uid"], "controller": false}]);
    let mut dependent = config_map("dependent", &json!({}));
    dependent["metadata"]["ownerReferences"] = references.clone();
    session.send("POST", CONFIG_MAPS, &dependent);
    let target = format!("{CONFIG_MAPS}/dependent");
    let (_, patched) = session.send_as("PATCH", &target, (MERGE, &json!({"data": {"a": "1"}})));
    assert_eq!(patched["metadata"]["ownerReferences"], references);
    session.send(
        "DELETE",
        &format!("{CONFIG_MAPS}/owner"),
        &json!({"propagationPolicy": "Orphan"}),
    );
    session.advance(5);
    let (code, orphan) = session.get(&target);
    assert_eq!((code, orphan["metadata"].get("ownerReferences")), (200, None));
}

#[test]
fn allocatable_defaults_to_the_capacity_in_a_status_write() {
    let mut session = RestSession::new(EMPTY);
    session.send("POST", "/api/v1/nodes", &json!({"metadata": {"name": "spare"}}));
    let patch = json!({"status": {"capacity": {"cpu": "3"}}});
    let (_, node) = session.send_as("PATCH", "/api/v1/nodes/spare/status", (MERGE, &patch));
    assert_eq!(node["status"]["allocatable"], json!({"cpu": "3"}));
}

#[test]
fn every_reference_in_openapi_v2_has_a_typed_definition() {
    let (_, document) = RestSession::new(EMPTY).get("/openapi/v2");
    let claim = &document["definitions"]["io.k8s.api.core.v1.PersistentVolumeClaim"];
    assert_eq!(claim["x-kubernetes-group-version-kind"][0]["kind"], "PersistentVolumeClaim");
    assert_eq!(
        claim["properties"]["spec"]["$ref"],
        "#/definitions/io.k8s.api.core.v1.PersistentVolumeClaimSpec"
    );
    for text in document.to_string().split(r##""$ref":"#"##).skip(1) {
        let pointer = text.split('"').next().unwrap();
        let definition = document.pointer(pointer).expect(pointer);
        assert!(definition["type"].is_string() || pointer.contains("PropsOr"), "{pointer}");
    }
}
