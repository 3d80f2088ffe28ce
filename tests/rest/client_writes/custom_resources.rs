//! Custom resources: schema changes, generations, scaling, and the deletion of their definition.

use super::*;
use crate::session::EMPTY;

#[test]
fn a_new_schema_applies_on_reading_and_is_not_a_new_generation() {
    let mut session = RestSession::new(EMPTY);
    create(
        &mut session,
        DEFINITIONS,
        &kiln_definition(&json!({"old": {"type": "integer"}}), &json!({})),
    );
    create(&mut session, KILNS, &kiln("a", &json!({"old": 1})));
    let upgraded =
        kiln_definition(&json!({"heat": {"type": "integer", "default": 900}}), &json!({}));
    patch(&mut session, &format!("{DEFINITIONS}/kilns.example.com"), &upgraded);
    let target = format!("{KILNS}/a");
    assert_eq!(session.get(&target).1["spec"], json!({"heat": 900}));
    let labeled = patch(&mut session, &target, &json!({"metadata": {"labels": {"a": "b"}}}));
    assert_eq!(labeled["metadata"]["generation"], 1);
    let with_status = patch(&mut session, &target, &json!({"status": {"hot": true}}));
    assert_eq!(with_status["metadata"]["generation"], 2);
}

#[test]
fn a_custom_resource_needs_its_type_and_must_fit_in_etcd() {
    let mut session = RestSession::new(EMPTY);
    let embedded = json!({"type": "object", "x-kubernetes-embedded-resource": true,
        "x-kubernetes-preserve-unknown-fields": true});
    let fields = json!({"load": {"type": "array", "items": embedded}, "note": {"type": "string"}});
    create(&mut session, DEFINITIONS, &kiln_definition(&fields, &json!({})));
    for (object, code, cause) in [
        (json!({"metadata": {"name": "a"}}), 400, "'Kind' is missing"),
        (kiln("a", &json!({"load": [{"apiVersion": "v1"}]})), 422, "spec.load[0].kind: Required"),
        (kiln("a", &json!({"note": "x".repeat(1_600_000)})), 500, "too large"),
    ] {
        assert_refused(session.send("POST", KILNS, &object), code, cause);
    }
}

#[test]
fn a_deleted_definition_waits_for_the_finalizers_of_its_objects() {
    let mut session = RestSession::new(EMPTY);
    create(&mut session, DEFINITIONS, &kiln_definition(&json!({}), &json!({})));
    create(&mut session, KILNS, &kiln("held", &json!({})));
    create(&mut session, KILNS, &kiln("free", &json!({})));
    let (held, definition) = (format!("{KILNS}/held"), format!("{DEFINITIONS}/kilns.example.com"));
    patch(&mut session, &held, &json!({"metadata": {"finalizers": ["example.com/cool"]}}));
    session.send("DELETE", &definition, &json!({}));
    session.advance(12);
    assert_eq!((session.get(&definition).0, session.get(&format!("{KILNS}/free")).0), (200, 404));
    assert_refused(session.send("POST", KILNS, &kiln("late", &json!({}))), 403, "is terminating");
    patch(&mut session, &held, &json!({"metadata": {"finalizers": null}}));
    session.advance(6);
    assert_eq!(session.get(&definition).0, 404);
    // A CRD without custom resources is deleted at once, even while the clock is paused.
    create(&mut session, DEFINITIONS, &kiln_definition(&json!({}), &json!({})));
    session.send("DELETE", &definition, &json!({}));
    assert_eq!(session.get(&definition).0, 404);
}

#[test]
fn budgets_and_autoscalers_use_the_scale_subresource() {
    let budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
    let scalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
    let scale =
        json!({"scale": {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}});
    for (subresources, expected_pods, size) in [(scale, 2, 4), (json!({}), 0, 2)] {
        let mut session = RestSession::new(EMPTY);
        let fields = json!({"size": {"type": "integer"}, "replicas": {"type": "integer"}});
        create(&mut session, DEFINITIONS, &kiln_definition(&fields, &subresources));
        let owner = create(&mut session, KILNS, &kiln("a", &json!({"size": 2, "replicas": 7})));
        let mut owned = pod("a");
        owned["metadata"]["ownerReferences"] = json!([{"apiVersion": "example.com/v1", "kind": "Kiln",
            "name": "a", "uid": owner["metadata"]["uid"], "controller": true}]);
        create(&mut session, PODS, &owned);
        create(
            &mut session,
            budgets,
            &json!({"metadata": {"name": "a"}, "spec": {"maxUnavailable": 1, "selector": {}}}),
        );
        session.advance(10);
        assert_eq!(session.get(&format!("{budgets}/a")).1["status"]["expectedPods"], expected_pods);
        let scaler = json!({"metadata": {"name": "a"}, "spec": {"minReplicas": 4, "maxReplicas": 6,
            "scaleTargetRef": {"apiVersion": "example.com/v1", "kind": "Kiln", "name": "a"}}});
        create(&mut session, scalers, &scaler);
        session.advance(35);
        assert_eq!(session.get(&format!("{KILNS}/a")).1["spec"]["size"], size);
        let status = session.get(&format!("{scalers}/a")).1["status"].to_string();
        assert!(
            status.contains(if size == 4 { "InvalidSelector" } else { "FailedGetScale" }),
            "{status}"
        );
    }
}
