//! Tests of defaults that appear in responses but are not stored by the simulation.

use serde_json::{Value, json};

use crate::session::{APPLY, DEPLOYMENTS, EMPTY, MERGE, RestSession, make_deployment};

const STRATEGIC: &str = "application/strategic-merge-patch+json";
const WEB: &str = "/apis/apps/v1/namespaces/default/deployments/web";

/// A Deployment with a probe and a volume, with their defaults either explicit or omitted.
fn web_deployment(explicit_defaults: bool) -> Value {
    let mut web = make_deployment("web", 1);
    let spec = &mut web["spec"]["template"]["spec"];
    spec["serviceAccountName"] = "default".into();
    spec["volumes"] = json!([{"name": "data", "configMap": {"name": "a", "optional": true}}]);
    spec["containers"][0]["readinessProbe"] = json!({"httpGet": {"port": 80}});
    if explicit_defaults {
        spec["dnsPolicy"] = "ClusterFirst".into();
        spec["securityContext"] = json!({});
        spec["serviceAccount"] = "default".into();
        spec["volumes"][0]["configMap"]["defaultMode"] = 420.into();
        spec["containers"][0]["terminationMessagePolicy"] = "File".into();
        spec["containers"][0]["readinessProbe"]["httpGet"]["path"] = "/".into();
    }
    web
}

fn session_with_deployment(web: &Value) -> RestSession {
    let mut session = RestSession::new(EMPTY);
    assert_eq!(session.send("POST", DEPLOYMENTS, web).0, 201);
    session.advance(20);
    session
}

fn items(session: &mut RestSession, target: &str) -> Vec<Value> {
    session.get(target).1["items"].as_array().cloned().expect("a list")
}

fn count_replica_sets(session: &mut RestSession) -> usize {
    session.advance(20);
    items(session, "/apis/apps/v1/namespaces/default/replicasets").len()
}

#[test]
fn explicit_and_omitted_defaults_give_the_same_template() {
    let [omitted, stated] = [false, true].map(|states| {
        session_with_deployment(&web_deployment(states)).get(WEB).1["spec"]["template"]["spec"]
            .take()
    });
    assert_eq!(omitted, stated);
    let container = &omitted["containers"][0];
    assert_eq!(container["terminationMessagePath"], "/dev/termination-log");
    assert_eq!(container["readinessProbe"]["httpGet"]["scheme"], "HTTP");
    assert_eq!(omitted["volumes"][0]["configMap"]["defaultMode"], 420);
    assert_eq!(omitted["securityContext"], json!({}));
}

#[test]
fn adding_or_omitting_a_default_does_not_start_a_rollout() {
    for explicit_defaults in [false, true] {
        let mut session = session_with_deployment(&web_deployment(explicit_defaults));
        let (_, served) = session.get(WEB);
        let (_, same) = session.send("PUT", WEB, &served);
        assert_eq!(same, served);
        // Each request changes a label, so that the server does not treat it as a no-op.
        let mut labelled = served.clone();
        labelled["metadata"]["labels"] = json!({"write": "put"});
        let label = json!({"metadata": {"labels": {"write": "patch"}}});
        let apply = format!("{WEB}?fieldManager=test");
        // A change of the annotations would raise the generation too.
        let mut replacement = web_deployment(!explicit_defaults);
        replacement["metadata"]["annotations"] = served["metadata"]["annotations"].clone();
        let writes = [
            session.send("PUT", WEB, &labelled),
            session.send_as("PATCH", WEB, (MERGE, &label)),
            session.send_as("PATCH", &apply, (APPLY, &web_deployment(!explicit_defaults))),
            session.send("PUT", WEB, &replacement),
        ];
        for (code, updated) in writes {
            assert_eq!((code, &updated["metadata"]["generation"]), (200, &json!(1)), "{updated}");
        }
        assert_eq!(count_replica_sets(&mut session), 1);
        session.assert_replays();
    }
}

#[test]
fn put_pod_with_new_label_succeeds_and_preserves_spec() {
    let mut session = session_with_deployment(&web_deployment(false));
    let pods = "/api/v1/namespaces/default/pods";
    let mut pod = items(&mut session, pods).remove(0);
    assert_eq!(pod["spec"]["serviceAccount"], "default");
    pod["metadata"]["labels"]["tier"] = "front".into();
    let target = format!("{pods}/{}", pod["metadata"]["name"].as_str().expect("a name"));
    let (code, updated) = session.send("PUT", &target, &pod);
    assert_eq!((code, &updated["spec"]), (200, &pod["spec"]), "{updated}");
}

#[test]
fn rollback_reuses_the_replica_set_after_a_defaulted_field_changed() {
    let probes = [json!({"httpGet": {"path": "/ready"}}), Value::Null];
    for (explicit_defaults, probe) in [false, true].into_iter().zip(probes) {
        let mut session = session_with_deployment(&web_deployment(explicit_defaults));
        let before = session.get(WEB).1["spec"]["template"].take();
        let spec = json!({"containers": [{"name": "main", "readinessProbe": probe}]});
        let patch = json!({"spec": {"template": {"spec": spec}}});
        assert_eq!(session.send_as("PATCH", WEB, (STRATEGIC, &patch)).0, 200);
        assert_eq!(count_replica_sets(&mut session), 2);
        assert_eq!(session.run_kubectl("rollout undo deployment/web").0, 0);
        assert_eq!(count_replica_sets(&mut session), 2);
        assert_eq!(session.get(WEB).1["spec"]["template"], before);
        session.assert_replays();
    }
}

#[test]
fn a_rollback_of_a_daemon_set_reuses_its_revision() {
    let mut session = RestSession::new(EMPTY);
    let mut set = web_deployment(false);
    set["kind"] = "DaemonSet".into();
    set["spec"].as_object_mut().expect("a spec").remove("replicas");
    assert_eq!(session.send("POST", "/apis/apps/v1/namespaces/default/daemonsets", &set).0, 201);
    for line in ["set image daemonset/web main=app:v2", "rollout undo daemonset/web"] {
        session.advance(20);
        assert_eq!(session.run_kubectl(line).0, 0, "{line}");
    }
    session.advance(20);
    let revisions = items(&mut session, "/apis/apps/v1/namespaces/default/controllerrevisions");
    let mut numbers: Vec<_> =
        revisions.iter().map(|revision| revision["revision"].as_i64()).collect();
    numbers.sort_unstable();
    assert_eq!(numbers, [Some(2), Some(3)]);
}

#[test]
fn deprecated_service_account_field_mirrors_service_account_name() {
    let mut session = session_with_deployment(&web_deployment(true));
    let patch = json!({"spec": {"template": {"spec": {"serviceAccountName": "other"}}}});
    let (_, patched) = session.send_as("PATCH", WEB, (MERGE, &patch));
    assert_eq!(patched["spec"]["template"]["spec"]["serviceAccount"], "other");
}
