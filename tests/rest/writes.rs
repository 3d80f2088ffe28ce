//! Writes: verbs, patches, subresources, dry runs and identities.

use prova_apimachinery::message::{Caller, Credential, JSON, Request};
use serde_json::{Value, json};

use crate::session::{
    APPLY, CONFIG_MAPS, DEPLOYMENTS, EMPTY, MERGE, RestSession, body, config_map, make_deployment,
};

fn field_managers(object: &Value) -> Vec<&str> {
    let entries = object["metadata"]["managedFields"].as_array().into_iter().flatten();
    entries.filter_map(|entry| entry["manager"].as_str()).collect()
}

#[test]
fn creating_a_deployment_starts_its_pods() {
    let mut session = RestSession::new(EMPTY);
    let target = format!("{DEPLOYMENTS}?fieldManager=test");
    let (code, created) = session.send("POST", &target, &make_deployment("web", 2));
    assert_eq!((code, field_managers(&created)), (201, vec!["test"]));
    assert_eq!(created["spec"]["revisionHistoryLimit"], 10);
    session.advance(30);
    let (_, found) = session.get(&format!("{DEPLOYMENTS}/web"));
    assert_eq!(
        (&found["status"]["readyReplicas"], field_managers(&found)),
        (&json!(2), vec!["test", "kube-controller-manager"])
    );
    let (code, duplicate) = session.send("POST", &target, &make_deployment("web", 2));
    assert_eq!((code, &duplicate["reason"]), (409, &json!("AlreadyExists")));
    session.assert_replays();
}

#[test]
fn strategic_merge_and_json_patches_apply_correctly() {
    let mut session = RestSession::new(EMPTY);
    session.send("POST", DEPLOYMENTS, &make_deployment("web", 1));
    let target = format!("{DEPLOYMENTS}/web");
    let env = json!({"spec": {"template": {"spec": {"containers": [{"name": "main", "env": [{"name": "A"}]}]}}}});
    let (_, merged) =
        session.send_as("PATCH", &target, ("application/strategic-merge-patch+json", &env));
    let container = &merged["spec"]["template"]["spec"]["containers"][0];
    assert_eq!(
        (&container["image"], &container["env"][0]["name"]),
        (&json!("registry.k8s.io/pause:3.9"), &json!("A"))
    );
    let (code, replaced) = session.send_as("PATCH", &target, (MERGE, &env));
    assert_eq!(
        (code, &replaced["details"]["causes"][0]["reason"]),
        (422, &json!("FieldValueRequired"))
    );
    let operations = json!([{"op": "replace", "path": "/spec/replicas", "value": 4}]);
    let (_, scaled) =
        session.send_as("PATCH", &target, ("application/json-patch+json", &operations));
    assert_eq!(
        (&scaled["spec"]["replicas"], &scaled["metadata"]["generation"]),
        (&json!(4), &json!(3))
    );
    session.assert_replays();
}

#[test]
fn a_write_that_changes_nothing_keeps_the_resource_version() {
    let mut session = RestSession::new(EMPTY);
    session.send("POST", DEPLOYMENTS, &make_deployment("web", 1));
    session.advance(30);
    for target in [&format!("{DEPLOYMENTS}/web"), "/api/v1/nodes/n1", "/api/v1/namespaces/default"]
    {
        let (_, before) = session.get(target);
        let (code, after) = session.send("PUT", target, &before);
        assert_eq!((code, after), (200, before));
    }
}

#[test]
fn a_stale_update_is_a_conflict() {
    let mut session = RestSession::new(EMPTY);
    let (_, mut first) = session.send("POST", CONFIG_MAPS, &config_map("a", &json!({"k": "1"})));
    let target = format!("{CONFIG_MAPS}/a");
    session.send_as("PATCH", &target, (MERGE, &json!({"data": {"k": "2"}})));
    first["data"]["k"] = "3".into();
    assert_eq!(session.send("PUT", &target, &first).0, 409);
    let precondition =
        json!({"preconditions": {"resourceVersion": first["metadata"]["resourceVersion"]}});
    assert_eq!(session.send("DELETE", &target, &precondition).0, 409);
    assert_eq!(session.get(&target).1["data"]["k"], "2");
}

#[test]
fn server_side_apply_conflicts_when_another_manager_owns_replicas() {
    let mut session = RestSession::new(EMPTY);
    let apply = format!("{DEPLOYMENTS}/web?fieldManager=helm");
    assert_eq!(session.send_as("PATCH", &apply, (APPLY, &make_deployment("web", 1))).0, 201);
    let scale = format!("{DEPLOYMENTS}/web/scale?fieldManager=me");
    let (_, scaled) = session.send_as("PATCH", &scale, (MERGE, &json!({"spec": {"replicas": 3}})));
    assert_eq!((&scaled["kind"], &scaled["spec"]["replicas"]), (&json!("Scale"), &json!(3)));
    let (code, conflict) = session.send_as("PATCH", &apply, (APPLY, &make_deployment("web", 1)));
    assert_eq!((code, &conflict["details"]["causes"][0]["field"]), (409, &json!(".spec.replicas")));
    let (code, forced) = session.send_as(
        "PATCH",
        &format!("{apply}&force=true"),
        (APPLY, &make_deployment("web", 1)),
    );
    assert_eq!(
        (code, &forced["spec"]["replicas"], field_managers(&forced)),
        (200, &json!(1), vec!["helm"])
    );
    session.assert_replays();
}

#[test]
fn a_dry_run_is_validated_and_stores_nothing() {
    let mut session = RestSession::new(EMPTY);
    let (dry, object) = (format!("{CONFIG_MAPS}?dryRun=All"), config_map("a", &json!({})));
    assert_eq!(session.send("POST", &dry, &object).0, 201);
    assert_eq!(session.get(&format!("{CONFIG_MAPS}/a")).0, 404);
    assert_eq!(session.send("POST", &dry, &config_map("Bad_Name", &json!({}))).0, 422);
    session.send("POST", CONFIG_MAPS, &object);
    assert_eq!(session.send("POST", &dry, &object).0, 409);
    assert_eq!(
        session.send("DELETE", &format!("{CONFIG_MAPS}/a"), &json!({"dryRun": ["All"]})).0,
        200
    );
    assert_eq!(session.get(&format!("{CONFIG_MAPS}/a")).0, 200);
}

#[test]
fn unknown_field_warns_by_default_and_fails_with_strict_validation() {
    let mut session = RestSession::new(EMPTY);
    let mut object = config_map("a", &json!({}));
    object["colour"] = "red".into();
    let (code, refused) =
        session.send("POST", &format!("{CONFIG_MAPS}?fieldValidation=Strict"), &object);
    assert_eq!(code, 400, "{refused}");
    let response =
        session.send_and_await_response(Request::new("POST", CONFIG_MAPS).with_body(JSON, &object));
    assert_eq!(
        (response.status, &response.warnings[..]),
        (201, &["unknown field \"colour\"".to_owned()][..])
    );
    assert_eq!(body(&response).get("colour"), None);
}

#[test]
fn deleting_a_collection_deletes_what_the_selector_matches() {
    let mut session = RestSession::new(EMPTY);
    for (name, tier) in [("a", "x"), ("b", "y"), ("c", "x")] {
        let mut object = config_map(name, &json!({}));
        object["metadata"]["labels"] = json!({"tier": tier});
        session.send("POST", CONFIG_MAPS, &object);
    }
    let (code, deleted) =
        session.send("DELETE", &format!("{CONFIG_MAPS}?labelSelector=tier%3Dx"), &json!({}));
    assert_eq!((code, deleted["items"].as_array().map(Vec::len)), (200, Some(2)));
    let codes = ["a", "b", "c"].map(|name| session.get(&format!("{CONFIG_MAPS}/{name}")).0);
    assert_eq!(codes, [404, 200, 404]);
    session.assert_replays();
}

#[test]
fn deleting_deployment_keeps_replica_set_only_with_orphan_policy() {
    let mut session = RestSession::new(EMPTY);
    for (name, policy, left) in [("a", "Orphan", 1), ("b", "Foreground", 0), ("c", "Background", 0)]
    {
        session.send("POST", DEPLOYMENTS, &make_deployment(name, 1));
        session.advance(10);
        session.send(
            "DELETE",
            &format!("{DEPLOYMENTS}/{name}"),
            &json!({"propagationPolicy": policy}),
        );
        session.advance(60);
        let (_, sets) =
            session.get(&format!("/apis/apps/v1/replicasets?labelSelector=app%3D{name}"));
        assert_eq!(sets["items"].as_array().map(Vec::len), Some(left), "{policy}");
        assert_eq!(session.get(&format!("{DEPLOYMENTS}/{name}")).0, 404, "{policy}");
    }
}

#[test]
fn write_is_authorized_as_the_calling_user() {
    let mut session = RestSession::new(EMPTY);
    let account = "/api/v1/namespaces/default/serviceaccounts/default/token";
    let (_, issued) = session.send("POST", account, &json!({"spec": {}}));
    let token = issued["status"]["token"].as_str().expect("a token").to_owned();
    let create = |credential| Request {
        caller: Caller { credential, ..Caller::default() },
        ..Request::new("POST", CONFIG_MAPS).with_body(JSON, &config_map("a", &json!({})))
    };
    let refused = session.send_and_await_response(create(Credential::Token(token.clone())));
    let message = body(&refused)["message"].to_string();
    assert!(
        refused.status == 403 && message.contains("serviceaccount:default:default"),
        "{message}"
    );
    session
        .run_kubectl("create rolebinding edit --clusterrole=edit --serviceaccount=default:default");
    session.advance(1);
    assert_eq!(session.send_and_await_response(create(Credential::Token(token))).status, 201);
    session.assert_replays();
}

#[test]
fn a_write_without_credentials_changes_nothing() {
    let mut session = RestSession::new(EMPTY);
    let before = (session.timeline.run().sim().digest(), session.timeline.cursor());
    for (credential, code) in [(Credential::Anonymous, 403), (Credential::Token("x.y".into()), 401)]
    {
        for (method, target) in [
            ("POST", CONFIG_MAPS),
            ("DELETE", "/api/v1/nodes/n1"),
            ("DELETE", "/api/v1/nodes/none"),
        ] {
            let caller = Caller { credential: credential.clone(), ..Caller::default() };
            let request =
                Request { caller, ..Request::new(method, target).with_body(JSON, &json!([])) };
            assert_eq!(session.send_and_await_response(request).status, code, "{method} {target}");
        }
    }
    assert_eq!((session.timeline.run().sim().digest(), session.timeline.cursor()), before);
}

#[test]
fn scaling_records_no_manager_when_replicas_is_unowned() {
    let mut session = RestSession::new(EMPTY);
    let apply = format!("{DEPLOYMENTS}/web?fieldManager=helm");
    let mut unscaled = make_deployment("web", 1);
    unscaled["spec"].as_object_mut().expect("a spec").remove("replicas");
    session.send_as("PATCH", &apply, (APPLY, &unscaled));
    let scale = format!("{DEPLOYMENTS}/web/scale?fieldManager=me");
    session.send_as("PATCH", &scale, (MERGE, &json!({"spec": {"replicas": 3}})));
    let (_, scaled) = session.get(&format!("{DEPLOYMENTS}/web"));
    assert_eq!((&scaled["spec"]["replicas"], field_managers(&scaled)), (&json!(3), vec!["helm"]));
    assert_eq!(session.send_as("PATCH", &apply, (APPLY, &make_deployment("web", 2))).0, 200);
}

#[test]
fn an_unsupported_enum_value_is_invalid_and_names_its_field() {
    let mut session = RestSession::new(EMPTY);
    session.send("POST", DEPLOYMENTS, &make_deployment("web", 1));
    let patch = json!({"spec": {"template": {"spec": {"restartPolicy": "Sometimes"}}}});
    let (code, status) = session.send_as("PATCH", &format!("{DEPLOYMENTS}/web"), (MERGE, &patch));
    let message = r#"Deployment.apps "web" is invalid: spec.template.spec.restartPolicy: Unsupported value: "Sometimes": supported values: "Always", "OnFailure", "Never""#;
    assert_eq!((code, &status["message"]), (422, &json!(message)));
    assert_eq!(status["details"]["causes"][0]["reason"], "FieldValueNotSupported");
}

#[test]
fn an_unsupported_enum_value_is_not_confused_with_a_valid_use_of_the_same_word() {
    let mut session = RestSession::new(EMPTY);
    let mut deployment = make_deployment("web", 1);
    // `In` is valid in a label selector, which is decoded first, but not in a toleration.
    let requirement = json!({"key": "app", "operator": "In", "values": ["web"]});
    deployment["spec"]["selector"]["matchExpressions"] = json!([requirement]);
    deployment["spec"]["template"]["spec"]["tolerations"] = json!([{"key": "a", "operator": "In"}]);
    let (code, status) = session.send("POST", DEPLOYMENTS, &deployment);
    let field = json!("spec.template.spec.tolerations[0].operator");
    assert_eq!((code, &status["details"]["causes"][0]["field"]), (422, &field), "{status}");
}

#[test]
fn a_pod_without_pull_secrets_gets_those_of_its_service_account() {
    let mut session = RestSession::new(EMPTY);
    for line in [
        "create serviceaccount builder",
        r#"patch serviceaccount default -p '{"imagePullSecrets":[{"name":"shared"}]}'"#,
        r#"patch serviceaccount builder -p '{"imagePullSecrets":[{"name":"build"}]}'"#,
    ] {
        assert_eq!(session.run_kubectl(line).0, 0, "{line}");
    }
    session.advance(1);
    for (mut spec, expected) in [
        (json!({}), "shared"),
        (json!({"serviceAccountName": "builder"}), "build"),
        (json!({"imagePullSecrets": [{"name": "mine"}]}), "mine"),
    ] {
        spec["containers"] = json!([{"name": "main", "image": "nginx:1.27"}]);
        let pod = json!({"metadata": {"name": expected}, "spec": spec});
        let (_, created) = session.send("POST", "/api/v1/namespaces/default/pods", &pod);
        assert_eq!(created["spec"]["imagePullSecrets"], json!([{"name": expected}]));
    }
}
