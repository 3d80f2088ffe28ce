//! Applying several file arguments in order, and validation against their CRDs.

use std::path::PathBuf;

use super::ExpectedOutcome::Inconclusive;
use crate::{dir_with_file, process_exit_code, prova, stderr_text, stdout_text};

const DEFINITION: &str = r#"
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shops.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Shop, plural: shops, singular: shop, listKind: ShopList}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties: {spec: {type: object, properties: {size: {type: integer}}}}
"#;

const SHOP: &str = "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\nspec: {size: 3}\n";

/// No Shop can be created until the webhook is ready, which takes a few seconds.
const WEBHOOK: &str = r#"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: shops}
webhooks:
  - name: shops.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {namespace: default, name: guard}}
    rules: [{apiGroups: [example.com], apiVersions: ["*"], operations: [CREATE], resources: [shops]}]
---
apiVersion: v1
kind: Service
metadata: {name: guard}
spec: {selector: {app: guard}, ports: [{port: 443, targetPort: 80}]}
---
apiVersion: v1
kind: Pod
metadata: {name: guard, labels: {app: guard}}
spec: {containers: [{name: guard, image: nginx, ports: [{containerPort: 80}]}]}
"#;

fn create_dir(name: &str) -> PathBuf {
    let dir = dir_with_file(name, "shop.yaml", SHOP);
    std::fs::write(dir.join("crd.yaml"), DEFINITION).unwrap();
    dir
}

fn run(args: &[&str], dir: &PathBuf) -> (i32, String) {
    let output = prova(&[&["run", "--lang", "en", "--until", "4m"], args].concat(), dir);
    (process_exit_code(&output), stdout_text(&output) + &stderr_text(&output))
}

#[test]
fn manifest_files_are_applied_in_command_line_order() {
    let dir = create_dir("arguments");
    let (exit, text) = run(&["crd.yaml", "shop.yaml"], &dir);
    assert_eq!(exit, 0, "{text}");
    let (_, verbose) = run(&["crd.yaml", "shop.yaml", "-v"], &dir);
    assert_eq!(verbose.matches("❯ kubectl: kubectl apply").count(), 2, "{verbose}");
    assert!(text.contains("kubectl apply runs 2 times"), "{text}");
    // kubectl resolves all kinds in a directory before it creates the first object.
    let (exit, text) = run(&["."], &dir);
    assert_eq!(exit, 1, "{text}");
    assert!(text.contains("no matches for kind \"Shop\"") && text.contains("prova run . --seed"));
    let assert_unknown_kind = |files: &[&str]| {
        let (exit, text) = run(files, &dir);
        assert!(exit == 1 && text.contains("no matches for kind \"Shop\""), "{exit}: {text}");
    };
    assert_unknown_kind(&["shop.yaml", "crd.yaml"]);
    // Pass the files of the same directory individually, as a shell glob would.
    std::fs::write(dir.join("z.yaml"), "# nothing\n").unwrap();
    assert_unknown_kind(&["crd.yaml", "shop.yaml", "z.yaml"]);
}

#[test]
fn apply_waits_for_webhook_readiness_before_next_manifest() {
    let dir = create_dir("webhooks");
    std::fs::write(dir.join("guard.yaml"), format!("{DEFINITION}{WEBHOOK}")).unwrap();
    let (exit, text) = run(&["guard.yaml", "shop.yaml"], &dir);
    assert!(!text.contains("failed calling webhook"), "{text}");
    // The webhook's response is unknown.
    assert_eq!(exit, 7, "{text}");
    assert!(text.contains("? Shop/default/a: ValidatingWebhookConfiguration/shops"), "{text}");
}

#[test]
fn check_validates_custom_resources_against_their_crd() {
    let dir = create_dir("defined");
    std::fs::write(dir.join("wrong.yaml"), SHOP.replace("size", "seize")).unwrap();
    let check = |files: &[&str]| prova(&[&["check", "--lang", "en"], files].concat(), &dir);
    assert_eq!(process_exit_code(&check(&["crd.yaml", "shop.yaml"])), 0);
    let invalid = check(&["crd.yaml", "wrong.yaml"]);
    assert_eq!(process_exit_code(&invalid), 3);
    assert!(
        stderr_text(&invalid).contains("wrong.yaml:4:8")
            && stderr_text(&invalid).contains("`size`")
    );
}

#[test]
fn verdict_is_inconclusive_when_service_may_select_operator_managed_pods() {
    // The operator may create the pods behind the Service.
    let text = r##"(title: "t", until: "2m", apply: [inline(r#"
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {selector: {shop: a}, ports: [{port: 80}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: operator}
rules: [{apiGroups: [apps], resources: [deployments], verbs: ["*"]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: operator}
subjects: [{kind: ServiceAccount, name: default, namespace: default}]
---
apiVersion: v1
kind: Pod
metadata: {name: operator}
spec: {containers: [{name: operator, image: "example/operator"}]}
"#)])"##;
    let dir = dir_with_file("brings", "a.ron", text);
    let output = prova(&["run", "a.ron", "--lang", "en"], &dir);
    assert_eq!(
        Inconclusive("Service/default/shop: spec.selector").describe_mismatch(&output),
        None
    );
}
