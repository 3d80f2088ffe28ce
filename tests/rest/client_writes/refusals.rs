//! Writes that a real API server refuses.

use super::*;
use crate::session::{APPLY, CONFIG_MAPS, DEPLOYMENTS, EMPTY, body, make_deployment};

#[test]
fn invalid_updates_are_refused_with_their_cause() {
    let mut session = RestSession::new(EMPTY);
    let jobs = "/apis/batch/v1/namespaces/default/jobs";
    let mut template = pod("a");
    template["spec"]["restartPolicy"] = "Never".into();
    create(
        &mut session,
        jobs,
        &json!({"metadata": {"name": "a"}, "spec": {"suspend": true, "template": template}}),
    );
    create(&mut session, DEPLOYMENTS, &make_deployment("a", 0));
    let failed = json!({"conditions": [{"type": "Failed", "status": "True"}]});
    for (target, change, cause) in [
        (format!("{jobs}/a/status"), json!({"status": failed}), "without the FailureTarget"),
        (
            format!("{DEPLOYMENTS}/a/status"),
            json!({"status": {"updatedReplicas": 1}}),
            "greater than status.replicas",
        ),
        (
            format!("{jobs}/a"),
            json!({"metadata": {"deletionTimestamp": "2027-01-01T00:00:00Z"}}),
            "immutable",
        ),
        (format!("{jobs}/a?fieldValidation=strict"), json!({}), "fieldValidation: Unsupported"),
    ] {
        assert_refused(session.send_as("PATCH", &target, (MERGE, &change)), 422, cause);
    }
    let definition = kiln_definition(&json!({}), &json!({}));
    create(&mut session, DEFINITIONS, &definition);
    let target = format!("{DEFINITIONS}/kilns.example.com");
    assert_refused(
        session.send("PUT", &target, &definition),
        422,
        "must be specified for an update",
    );
}

#[test]
fn invalid_creations_are_refused_with_their_cause() {
    let mut session = RestSession::new(EMPTY);
    let events = "/apis/events.k8s.io/v1/namespaces/default/events";
    assert_refused(
        session.send("POST", events, &json!({"metadata": {"name": "a"}})),
        422,
        "eventTime: Required value, type: Invalid",
    );
    let mut gone = make_deployment("a", 0);
    gone["metadata"]["uid"] = "gone".into();
    let target = format!("{DEPLOYMENTS}/a?fieldManager=test");
    assert_refused(session.send_as("PATCH", &target, (APPLY, &gone)), 409, "uid mismatch");
    let text =
        br#"{"metadata": {"name": "a"}, "data": {"name": "\"k\": {", "k": "1", "\u006b": "2"}}"#;
    let [strict, lenient] = ["Strict", "Warn"].map(|mode| {
        let request = Request::new("POST", format!("{CONFIG_MAPS}?fieldValidation={mode}"));
        session.send_and_await_response(Request { body: text.to_vec(), ..request })
    });
    assert_refused((strict.status, body(&strict)), 400, r#"error: duplicate field "data.k""#);
    assert_eq!(lenient.warnings, [r#"duplicate field "data.k""#]);
}

#[test]
fn duplicate_keys_in_yaml_are_refused_under_strict_validation() {
    let response = RestSession::new(EMPTY).send_and_await_response(Request {
        body: b"metadata: {name: a}\ndata: {k: a, k: b}".to_vec(),
        content_type: "application/yaml".to_owned(),
        ..Request::new("POST", format!("{CONFIG_MAPS}?fieldValidation=Strict"))
    });
    assert_refused((response.status, body(&response)), 400, r#"key "k" already set"#);
}

#[test]
fn size_limits_count_stored_bytes() {
    let mut session = RestSession::new(EMPTY);
    let secrets = "/api/v1/namespaces/default/secrets";
    let secret =
        |size: usize| json!({"metadata": {"name": "a"}, "stringData": {"k": "x".repeat(size)}});
    assert_refused(session.send("POST", secrets, &secret((1 << 20) + 1)), 422, "Too long");
    create(&mut session, secrets, &secret(1 << 20));
    let mut large = pod("a");
    large["spec"]["containers"][0]["args"] = json!(["x".repeat(1_600_000)]);
    assert_refused(session.send("POST", PODS, &large), 500, "request is too large");
}

#[test]
fn a_node_port_must_be_in_the_range_and_free() {
    let mut session = RestSession::new(EMPTY);
    let ports =
        |port: u16| json!([{"name": "a", "port": 80}, {"name": "b", "port": 81, "nodePort": port}]);
    let service = |name: &str, port: u16| json!({"metadata": {"name": name}, "spec": {"type": "NodePort", "ports": ports(port)}});
    let outside =
        "spec.ports[1].nodePort: Invalid value: 8080: provided port is not in the valid range";
    assert_refused(session.send("POST", SERVICES, &service("a", 8080)), 422, outside);
    create(&mut session, SERVICES, &service("a", 30_080));
    let (target, change) = (format!("{SERVICES}/a"), json!({"spec": {"ports": ports(8080)}}));
    assert_refused(session.send_as("PATCH", &target, (MERGE, &change)), 422, outside);
    let taken = "spec.ports[1].nodePort: Invalid value: 30080: provided port is already allocated";
    assert_refused(session.send("POST", SERVICES, &service("b", 30_080)), 422, taken);
}

#[test]
fn a_health_check_port_is_held_while_needed_and_shifts_no_later_service() {
    let balancer = |name: &str, policy: &str| {
        json!({"metadata": {"name": name},
            "spec": {"type": "LoadBalancer", "externalTrafficPolicy": policy, "ports": [{"port": 80}]}})
    };
    let (mut session, mut other) = (RestSession::new(EMPTY), RestSession::new(EMPTY));
    let local = create(&mut session, SERVICES, &balancer("a", "Local"));
    let port = local["spec"]["healthCheckNodePort"].as_u64().expect("a port");
    assert!((30_000..=32_767).contains(&port));
    create(&mut other, SERVICES, &balancer("a", "Cluster"));
    assert_eq!(
        create(&mut session, SERVICES, &balancer("b", "Cluster"))["spec"],
        create(&mut other, SERVICES, &balancer("b", "Cluster"))["spec"]
    );
    let mut rival = balancer("c", "Local");
    rival["spec"]["healthCheckNodePort"] = port.into();
    assert_refused(session.send("POST", SERVICES, &rival), 500, "already allocated");
    let mut clash = balancer("d", "Local");
    clash["spec"]["healthCheckNodePort"] = 31_000.into();
    clash["spec"]["ports"][0]["nodePort"] = 31_000.into();
    assert_refused(session.send("POST", SERVICES, &clash), 500, "NodePort 31000");
    let change = json!({"spec": {"externalTrafficPolicy": "Cluster"}});
    patch(&mut session, &format!("{SERVICES}/a"), &change);
    create(&mut session, SERVICES, &rival);
}

#[test]
fn a_missing_selector_and_an_empty_one_have_different_errors() {
    let mut session = RestSession::new(EMPTY);
    let daemon_sets = "/apis/apps/v1/namespaces/default/daemonsets";
    for (target, selector, cause) in [
        (DEPLOYMENTS, Value::Null, "[spec.selector: Required value, spec.template.metadata.labels"),
        (DEPLOYMENTS, json!({}), "empty selector is invalid for deployment"),
        (daemon_sets, Value::Null, "is invalid: spec.template.metadata.labels"),
    ] {
        let template = &make_deployment("web", 1)["spec"]["template"];
        let spec = json!({"selector": selector, "template": template});
        let workload = json!({"metadata": {"name": "web"}, "spec": spec});
        assert_refused(session.send("POST", target, &workload), 422, cause);
    }
}
