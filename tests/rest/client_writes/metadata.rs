//! UIDs, finalizers, the metadata of subresource writes, and fields that are derived on reading.

use prova_apimachinery::message::{Caller, Credential};
use prova_apimachinery::secret_tokens;
use prova_kernel::SimTime;
use prova_runner::ClientOutput;

use super::*;
use crate::session::{CONFIG_MAPS, DEPLOYMENTS, EMPTY, body, make_deployment};

#[test]
fn a_uid_may_be_any_text() {
    let mut session = RestSession::new(EMPTY);
    let owners =
        json!([{"apiVersion": "example.com/v1", "kind": "Kiln", "name": "a", "uid": "kiln-1"}]);
    create(
        &mut session,
        CONFIG_MAPS,
        &json!({"metadata": {"name": "a", "ownerReferences": owners}}),
    );
    let target = format!("{CONFIG_MAPS}/a");
    let patched = patch(&mut session, &target, &json!({"data": {"a": "b"}}));
    assert_eq!(patched["metadata"]["ownerReferences"], owners);
    let options = json!({"preconditions": {"uid": "kiln-2"}});
    assert_refused(session.send("DELETE", &target, &options), 409, "precondition (kiln-2)");
    let events = "/api/v1/namespaces/default/events";
    let involved = json!({"kind": "Pod", "namespace": "default", "name": "a", "uid": "pod-1"});
    create(&mut session, events, &json!({"metadata": {"name": "a"}, "involvedObject": involved}));
    let (_, selected) = session.get(&format!("{events}?fieldSelector=involvedObject.uid=pod-1"));
    assert_eq!(selected["items"][0]["involvedObject"]["uid"], "pod-1");
}

#[test]
fn finalizers_choose_the_propagation_unless_the_request_does() {
    let mut session = RestSession::new(EMPTY);
    for (name, finalizer, policy, expected) in [
        ("a", "orphan", None, (404, false)),
        ("b", "foregroundDeletion", None, (200, true)),
        ("c", "orphan", Some("Background"), (404, true)),
    ] {
        let owner = create(
            &mut session,
            CONFIG_MAPS,
            &json!({"metadata": {"name": name, "finalizers": [finalizer]}}),
        );
        let dependent = json!({"metadata": {"name": format!("{name}-part"), "finalizers": ["example.com/hold"],
            "ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": name,
                "uid": owner["metadata"]["uid"], "blockOwnerDeletion": true}]}});
        create(&mut session, CONFIG_MAPS, &dependent);
        let target = format!("{CONFIG_MAPS}/{name}");
        session.send("DELETE", &target, &json!({"propagationPolicy": policy}));
        session.advance(2);
        let (_, dependent) = session.get(&format!("{target}-part"));
        let is_deleted = dependent["metadata"]["deletionTimestamp"].is_string();
        assert_eq!((session.get(&target).0, is_deleted), expected, "{name}");
    }
}

#[test]
fn status_writes_and_bindings_carry_metadata() {
    let mut session = RestSession::new(EMPTY);
    let mut unscheduled = pod("a");
    unscheduled["spec"]["schedulerName"] = "none".into();
    create(&mut session, PODS, &unscheduled);
    create(&mut session, DEPLOYMENTS, &make_deployment("a", 0));
    let change = json!({"metadata": {"labels": {"x": "1"}, "annotations": {"x": "2"}}});
    for (collection, label) in [(PODS, json!("1")), (DEPLOYMENTS, Value::Null)] {
        let metadata = &patch(&mut session, &format!("{collection}/a/status"), &change)["metadata"];
        assert_eq!(
            (&metadata["labels"]["x"], &metadata["annotations"]["x"]),
            (&label, &json!("2"))
        );
    }
    let (target, invalid) =
        (format!("{PODS}/a/status"), json!({"metadata": {"labels": {"x": "a b"}}}));
    assert_refused(session.send_as("PATCH", &target, (MERGE, &invalid)), 422, "metadata.labels");
    let binding =
        json!({"metadata": {"name": "a", "annotations": {"y": "3"}}, "target": {"name": "n1"}});
    create(&mut session, &format!("{PODS}/a/binding"), &binding);
    assert_eq!(session.get(&target).1["metadata"]["annotations"], json!({"x": "2", "y": "3"}));
}

#[test]
fn a_lenient_json_patch_answers_with_metadata_if_requested() {
    let mut session = RestSession::new(EMPTY);
    create(
        &mut session,
        CONFIG_MAPS,
        &json!({"metadata": {"name": "a", "finalizers": ["a.io/1", "a.io/2"]}}),
    );
    let operations = json!([{"op": "test", "path": "/data", "value": null},
        {"op": "replace", "path": "/data", "value": {"a": "b"}}, {"op": "remove", "path": "/metadata/finalizers/-2"}]);
    let mut request =
        Request::new("PATCH", format!("{CONFIG_MAPS}/a")).with_body(JSON_PATCH, &operations);
    request.accept = format!("{JSON};as=PartialObjectMetadata;g=meta.k8s.io;v=v1");
    let patched = body(&session.send_and_await_response(request.clone()));
    assert_eq!(patched["kind"], "PartialObjectMetadata");
    assert_eq!(patched["metadata"]["finalizers"], json!(["a.io/2"]));
    assert_eq!(session.send_and_await_response(request).status, 422);
}

#[test]
fn aggregated_roles_show_the_rules_of_their_parts() {
    let mut session = RestSession::new(EMPTY);
    let roles = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
    let part = json!({"metadata": {"name": "a", "labels": {"rbac.authorization.k8s.io/aggregate-to-edit": "true"}},
        "rules": [{"apiGroups": ["example.com"], "resources": ["kilns"], "verbs": ["get"]}]});
    create(&mut session, roles, &part);
    let has_rule =
        |name| session.get(&format!("{roles}/{name}")).1["rules"].to_string().contains("kilns");
    assert_eq!(["view", "edit", "admin"].map(has_rule), [false, true, true]);
}

#[test]
fn the_token_of_a_secret_authenticates_until_the_secret_is_deleted() {
    let mut session = RestSession::new(EMPTY);
    let secrets = "/api/v1/namespaces/default/secrets";
    let secret = json!({"type": "kubernetes.io/service-account-token",
        "metadata": {"name": "a", "annotations": {"kubernetes.io/service-account.name": "default"}}});
    create(&mut session, secrets, &secret);
    session.advance(1);
    let token =
        secret_tokens::unsigned_token(&session.get(&format!("{secrets}/a")).1).expect("a token");
    let caller = Caller { credential: Credential::Token(token), ..Caller::default() };
    let request = Request { caller, ..Request::new("GET", PODS) };
    let denied = session.send_and_await_response(request.clone());
    assert_refused((denied.status, body(&denied)), 403, "system:serviceaccount:default:default");
    session.send("DELETE", &format!("{secrets}/a"), &json!({}));
    create(&mut session, secrets, &secret);
    session.advance(1);
    assert_eq!(session.send_and_await_response(request).status, 401);
}

#[test]
fn a_watch_from_a_future_version_waits_unless_the_version_was_rewound() {
    let mut session = RestSession::new(EMPTY);
    let seen = session.get(CONFIG_MAPS).1["metadata"]["resourceVersion"].take();
    session.timeline.seek(SimTime::from_secs(20));
    for (version, ends) in [("9999999", false), (seen.as_str().expect("a version"), true)] {
        session.send_and_await_output(Request::new(
            "GET",
            format!("{CONFIG_MAPS}?watch=1&resourceVersion={version}"),
        ));
        assert_eq!(session.unread.iter().any(|(_, output)| *output == ClientOutput::End), ends);
    }
}
