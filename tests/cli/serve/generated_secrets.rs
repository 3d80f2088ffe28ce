//! Tests that `prova serve` creates the Secrets that installed programs would generate in a real cluster.

use serde_json::{Value, json};

use super::{Request, ServerProcess, empty_dir};

#[test]
fn secret_of_a_deleted_hook_is_supplied_to_a_later_pod() {
    let server = ServerProcess::start(empty_dir("generated-secret"), &[]);
    let create = |version: &str, kind: &str, mut body: Value| {
        (body["apiVersion"], body["kind"], body["metadata"]) =
            (version.into(), kind.into(), json!({"name": "a"}));
        let root = if version == "v1" { "api" } else { "apis" };
        let target = format!("/{root}/{version}/namespaces/default/{}s", kind.to_lowercase());
        let (status, answer) =
            server.send(&Request::new("POST", target).with_body("application/json", &body));
        assert_eq!(status, 201, "{answer}");
    };
    let rbac = "rbac.authorization.k8s.io/v1";
    create(
        rbac,
        "Role",
        json!({"rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["create"]}]}),
    );
    let account = json!({"kind": "ServiceAccount", "name": "default", "namespace": "default"});
    let role = json!({"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "a"});
    create(rbac, "RoleBinding", json!({"roleRef": role, "subjects": [account]}));
    let hook =
        json!({"name": "a", "image": "shop/keygen:1", "args": ["create", "--secret-name=keys"]});
    create(
        "batch/v1",
        "Job",
        json!({"spec": {"template": {"spec": {"restartPolicy": "Never", "containers": [hook]}}}}),
    );
    let delete = Request::new(
        "DELETE",
        "/apis/batch/v1/namespaces/default/jobs/a?propagationPolicy=Background",
    );
    assert_eq!(server.send(&delete).0, 200);
    let env = ["keys", "other"].map(
        |name| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": name, "key": "auth"}}}),
    );
    create(
        "v1",
        "Pod",
        json!({"spec": {"containers": [{"name": "a", "image": "nginx", "env": env}]}}),
    );
    let (_, secret) = server.get("/api/v1/namespaces/default/secrets/keys");
    assert!(secret["data"]["auth"].is_string(), "{secret}");
    assert_eq!(server.get("/api/v1/namespaces/default/secrets/other").0, 404);
}
