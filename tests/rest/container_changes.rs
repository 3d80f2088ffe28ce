//! Tests changing a container's image and adding ephemeral containers in a running pod.

use serde_json::{Value, json};

use crate::session::{EMPTY, RestSession};

const POD: &str = "/api/v1/namespaces/default/pods/p";

#[track_caller]
fn kubectl(session: &mut RestSession, line: &str) -> String {
    let (code, output) = session.run_kubectl(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}

fn session_with_pod(image: &str, policy: &str) -> RestSession {
    let mut session = RestSession::new(EMPTY);
    let resources = json!({"limits": {"cpu": "100m", "memory": "200Mi"}});
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {
        "restartPolicy": policy, "containers": [{"name": "c", "image": image, "resources": resources}]}});
    assert_eq!(session.send("POST", "/api/v1/namespaces/default/pods", &pod).0, 201);
    session.advance(40);
    session
}

fn status_after(session: &mut RestSession, seconds: u64) -> Value {
    session.advance(seconds);
    session.get(POD).1["status"].take()
}

fn add_ephemeral_container(session: &mut RestSession, container: &Value) -> (u16, Value) {
    let patch = json!({"spec": {"ephemeralContainers": [container]}});
    let content = ("application/strategic-merge-patch+json", &patch);
    session.send_as("PATCH", &format!("{POD}/ephemeralcontainers"), content)
}

#[test]
fn new_image_restarts_the_container_under_every_policy() {
    for policy in ["Always", "OnFailure", "Never"] {
        let mut session = session_with_pod("nginx:1.27", policy);
        kubectl(&mut session, "set image pod/p c=nginx:1.28");
        let status = status_after(&mut session, 60);
        let container = &status["containerStatuses"][0];
        assert_eq!(
            json!([
                status["phase"],
                container["image"],
                container["restartCount"],
                container["ready"]
            ]),
            json!(["Running", "nginx:1.28", 1, true]),
            "{policy}"
        );
        assert!(kubectl(&mut session, "get events").contains("Container c definition changed"));
    }
}

#[test]
fn image_that_cannot_be_pulled_stops_the_container() {
    for (policy, phase, state) in
        [("Always", "Running", "waiting"), ("Never", "Succeeded", "terminated")]
    {
        let mut session = session_with_pod("nginx:1.27", policy);
        kubectl(&mut session, "set image pod/p c=registry.invalid/web:1");
        let status = status_after(&mut session, 60);
        assert_eq!(status["phase"], phase);
        assert!(status["containerStatuses"][0]["state"][state].is_object(), "{status}");
    }
}

#[test]
fn corrected_image_runs_without_waiting_for_the_backoff() {
    for image in ["registry.invalid/web:1", "busybox:1.36"] {
        let mut session = session_with_pod(image, "Always");
        assert_eq!(status_after(&mut session, 360)["containerStatuses"][0]["ready"], false);
        kubectl(&mut session, "set image pod/p c=nginx:1.27");
        assert_eq!(
            status_after(&mut session, 30)["containerStatuses"][0]["ready"],
            true,
            "{image}"
        );
    }
}

#[test]
fn ephemeral_containers_run_once_and_leave_the_rest_of_the_status_alone() {
    let mut session = session_with_pod("nginx:1.27", "Always");
    let before = status_after(&mut session, 0);
    kubectl(&mut session, "create secret generic words --from-literal WORD=hello");
    for (name, script) in [("once", "echo $WORD; exit 3"), ("stays", "sleep 9999")] {
        let container = json!({"name": name, "image": "busybox:1.36", "command": ["sh", "-c", script],
            "envFrom": [{"secretRef": {"name": "words"}}], "targetContainerName": "c"});
        let (code, response) = add_ephemeral_container(&mut session, &container);
        assert_eq!(code, 200, "{response}");
        session.advance(40);
    }
    kubectl(&mut session, "label pod p a=b");
    let mut status = status_after(&mut session, 60);
    let list =
        status.as_object_mut().and_then(|fields| fields.remove("ephemeralContainerStatuses"));
    let list = list.expect("statuses");
    assert_eq!(status, before);
    assert_eq!(list[0]["state"]["terminated"]["exitCode"], 3, "{list}");
    assert_eq!(list[0]["restartCount"], 0);
    assert!(list[1]["state"]["running"].is_object(), "{list}");
    assert!(kubectl(&mut session, "logs p -c once").contains("hello\n"));
    assert_eq!(kubectl(&mut session, "exec p -c stays -- printenv WORD"), "hello\n");
    kubectl(&mut session, "delete pod p");
    session.assert_replays();
}

#[test]
fn ephemeral_containers_are_validated_and_admitted() {
    let mut session = session_with_pod("nginx:1.27", "Always");
    kubectl(&mut session, "label namespace default pod-security.kubernetes.io/enforce=baseline");
    assert_eq!(
        add_ephemeral_container(&mut session, &json!({"name": "old", "image": "alpine"})).0,
        200
    );
    for (field, value, error) in [
        ("name", json!("c"), "ephemeralContainers[1].name: Duplicate value"),
        ("name", json!("old"), "\"old\" may not be changed"),
        ("image", json!(""), "ephemeralContainers[1].image: Required value"),
        ("ports", json!([{"containerPort": 80}]), "ports: Forbidden"),
        ("targetContainerName", json!("old"), "targetContainerName: Not found"),
        ("volumeMounts", json!([{"name": "v", "mountPath": "/v"}]), "name: Not found"),
        ("securityContext", json!({"privileged": true}), "violates PodSecurity"),
    ] {
        let mut container = json!({"name": "new", "image": "busybox"});
        container[field] = value;
        let (_, response) = add_ephemeral_container(&mut session, &container);
        assert!(
            response["message"].as_str().is_some_and(|text| text.contains(error)),
            "{response}"
        );
    }
}
