//! Tests which RBAC verb grants access to each subresource.

use prova_apimachinery::message::{Caller, JSON, Request};
use serde_json::{Value, json};

use crate::session::{EMPTY, MERGE, RestSession, body};

const VERBS: [&str; 8] =
    ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"];
const METHODS: [(&str, &str); 5] = [
    ("get", "GET"),
    ("create", "POST"),
    ("update", "PUT"),
    ("patch", "PATCH"),
    ("delete", "DELETE"),
];
const CONNECTIONS: [&str; 3] = ["pods/exec", "pods/attach", "pods/portforward"];

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().expect("a list").iter()
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

/// The subresources that discovery lists, each with the path of its group and version.
fn subresources(session: &mut RestSession) -> Vec<(String, Value)> {
    let groups = session.get("/apis").1;
    let versions = items(&groups["groups"]).flat_map(|group| items(&group["versions"]));
    let paths = versions.map(|version| format!("/apis/{}", text(&version["groupVersion"])));
    let mut found = Vec::new();
    for path in paths.chain(["/api/v1".to_owned()]) {
        let list = session.get(&path).1;
        let nested = items(&list["resources"]).filter(|item| text(&item["name"]).contains('/'));
        found.extend(nested.map(|item| (path.clone(), item.clone())));
    }
    found
}

/// Creates a user for each verb, who is named after it and may use only that verb on `resources`.
fn grant_single_verbs(session: &mut RestSession, resources: &[&str]) {
    for verb in VERBS {
        let rules = json!([{"apiGroups": ["*"], "resources": resources, "verbs": [verb]}]);
        let role = json!({"metadata": {"name": verb}, "rules": rules});
        let path = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
        assert_eq!(session.send("POST", path, &role).0, 201);
        let line = format!("create clusterrolebinding {verb} --clusterrole {verb} --user {verb}");
        assert_eq!(session.run_kubectl(&line).0, 0);
    }
    session.advance(1);
}

fn as_user(user: &str, request: Request) -> Request {
    Request { caller: Caller { impersonate_user: user.to_owned(), ..Caller::default() }, ..request }
}

#[test]
fn each_method_of_each_subresource_is_opened_by_exactly_one_verb() {
    let mut session = RestSession::new(EMPTY);
    let found = subresources(&mut session);
    let names: Vec<&str> = found.iter().map(|(_, resource)| text(&resource["name"])).collect();
    assert!(names.len() > 40 && CONNECTIONS.iter().all(|name| names.contains(name)), "{names:?}");
    grant_single_verbs(&mut session, &names);
    let mut wrong = Vec::new();
    for ((group, resource), name) in found.iter().zip(names) {
        let scope = if resource["namespaced"] == true { "/namespaces/default" } else { "" };
        let path = format!("{group}{scope}/{}", name.replace('/', "/absent/"));
        let is_served = |verb: &str| items(&resource["verbs"]).any(|served| served == verb);
        for (verb, method) in METHODS.into_iter().filter(|(verb, _)| is_served(verb)) {
            let media_type = if method == "PATCH" { MERGE } else { JSON };
            let request = Request::new(method, &path)
                .with_body(media_type, &json!({"metadata": {"name": "absent"}}));
            let allowed = VERBS.into_iter().filter(|user| {
                session.send_and_await_response(as_user(user, request.clone())).status != 403
            });
            let allowed: Vec<&str> = allowed.collect();
            if allowed != [if CONNECTIONS.contains(&name) { "create" } else { verb }] {
                wrong.push(format!("{method} {name}: {allowed:?}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn only_create_reads_a_file_of_a_pod() {
    let mut session = RestSession::new(EMPTY);
    session.run_kubectl("run vault --image=busybox:1.36 -- sleep 1d");
    session.advance(20);
    grant_single_verbs(&mut session, &["pods", "pods/exec"]);
    let path =
        "/api/v1/namespaces/default/pods/vault/exec?command=cat&command=/etc/hostname&stdout=true";
    for (user, method) in VERBS.into_iter().flat_map(|user| [(user, "GET"), (user, "POST")]) {
        let response = session.send_and_await_response(as_user(user, Request::new(method, path)));
        let expected = if user == "create" { (200, json!("vault\n")) } else { (403, Value::Null) };
        assert_eq!(
            (response.status, body(&response)["stdout"].take()),
            expected,
            "{user} {method}"
        );
    }
}
