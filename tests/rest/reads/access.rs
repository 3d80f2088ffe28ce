//! Tests of read authorization and the review APIs.

use prova_apimachinery::message::{Caller, Credential, JSON, Request};
use serde_json::{Value, json};

use super::{CORE, GEARS, ReadCluster, body, items};

const AUTHORIZATION: &str = "/apis/authorization.k8s.io/v1";

fn impersonated_caller() -> Caller {
    Caller { impersonate_user: "jane".to_owned(), ..Caller::default() }
}

fn status_for(cluster: &ReadCluster, caller: &Caller, target: &str) -> u16 {
    cluster.send(&Request { caller: caller.clone(), ..Request::new("GET", target) }).status
}

fn post_review(cluster: &ReadCluster, caller: Caller, target: &str, spec: &Value) -> Value {
    let request = Request::new("POST", target).with_body(JSON, &json!({"spec": spec}));
    let response = cluster.send(&Request { caller, ..request });
    assert_eq!(response.status, 201, "{}", body(&response));
    body(&response)["status"].take()
}

#[test]
fn anonymous_caller_can_only_read_version_and_health() {
    let cluster = ReadCluster::new();
    let anonymous = Caller { credential: Credential::Anonymous, ..Caller::default() };
    for target in ["/version", "/healthz", "/livez", "/readyz"] {
        assert_eq!(status_for(&cluster, &anonymous, target), 200, "{target}");
    }
    let missing = "/apis/example.com/v1/bolts";
    for target in ["/", "/api", "/openapi/v3", "/api/v1/secrets?watch=1", GEARS, missing] {
        assert_eq!(status_for(&cluster, &anonymous, target), 403, "{target}");
    }
}

#[test]
fn resource_name_rule_allows_lists_that_select_that_name() {
    let cluster = ReadCluster::new();
    for (rest, expected) in [
        ("/one", 200),
        ("/two", 403),
        ("", 403),
        ("?fieldSelector=metadata.name=one", 200),
        ("?fieldSelector=metadata.name!=one", 403),
    ] {
        assert_eq!(
            status_for(&cluster, &impersonated_caller(), &format!("{CORE}/configmaps{rest}")),
            expected,
            "{rest}"
        );
    }
}

#[test]
fn access_reviews_agree_with_the_authorizer() {
    let cluster = ReadCluster::new();
    for (name, allowed) in [("one", true), ("two", false)] {
        let attributes =
            json!({"verb": "get", "resource": "configmaps", "namespace": "default", "name": name});
        let self_spec = json!({"resourceAttributes": attributes});
        let user_spec = json!({"user": "jane", "resourceAttributes": attributes});
        for (caller, path, spec) in [
            (impersonated_caller(), "selfsubjectaccessreviews", &self_spec),
            (Caller::default(), "subjectaccessreviews", &user_spec),
            (Caller::default(), "namespaces/default/localsubjectaccessreviews", &user_spec),
        ] {
            let status = post_review(&cluster, caller, &format!("{AUTHORIZATION}/{path}"), spec);
            assert_eq!(status["allowed"], allowed, "{path} {name}");
        }
    }
}

#[test]
fn rules_review_self_subject_review_and_token_review_succeed() {
    let cluster = ReadCluster::new();
    let target = format!("{AUTHORIZATION}/selfsubjectrulesreviews");
    let rules =
        post_review(&cluster, impersonated_caller(), &target, &json!({"namespace": "default"}));
    assert!(
        items(&rules["resourceRules"]).iter().any(|rule| rule["resourceNames"] == json!(["one"]))
    );
    let target = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    assert_eq!(
        post_review(&cluster, impersonated_caller(), target, &json!({}))["userInfo"]["username"],
        "jane"
    );
    let target = "/apis/authentication.k8s.io/v1/tokenreviews";
    let token = post_review(&cluster, Caller::default(), target, &json!({"token": "forged"}));
    assert_eq!(token, json!({"user": {}, "error": "invalid bearer token"}));
}
