//! What several arguments do, and what their definitions refuse.

use std::path::PathBuf;

use super::Expected::Inconclusive;
use crate::{code, err, out, prova, with};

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

/// No shop can be made until somebody answers, which takes some seconds.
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

fn place(name: &str) -> PathBuf {
    let place = with(name, "shop.yaml", SHOP);
    std::fs::write(place.join("crd.yaml"), DEFINITION).unwrap();
    place
}

fn run(words: &[&str], place: &PathBuf) -> (i32, String) {
    let output = prova(&[&["run", "--lang", "en", "--until", "4m"], words].concat(), place);
    (code(&output), out(&output) + &err(&output))
}

#[test]
fn arguments_are_applied_one_after_the_other() {
    let place = place("arguments");
    let (found, text) = run(&["crd.yaml", "shop.yaml"], &place);
    assert_eq!(found, 0, "{text}");
    assert_eq!(text.matches("❯ kubectl apply").count(), 2, "{text}");
    assert!(text.contains("kubectl apply runs 2 times"), "{text}");
    // kubectl looks up all kinds of a folder before it makes the first object.
    let (found, text) = run(&["."], &place);
    assert_eq!(found, 1, "{text}");
    assert!(text.contains("no matches for kind \"Shop\"") && text.contains("prova run . --seed"));
    let assert_unknown_kind = |files: &[&str]| {
        let (exit, text) = run(files, &place);
        assert!(exit == 1 && text.contains("no matches for kind \"Shop\""), "{exit}: {text}");
    };
    assert_unknown_kind(&["shop.yaml", "crd.yaml"]);
    // So a shell names the folder.
    std::fs::write(place.join("z.yaml"), "# nothing\n").unwrap();
    assert_unknown_kind(&["crd.yaml", "shop.yaml", "z.yaml"]);
}

#[test]
fn what_comes_later_waits_for_webhooks() {
    let place = place("webhooks");
    std::fs::write(place.join("guard.yaml"), format!("{DEFINITION}{WEBHOOK}")).unwrap();
    let (found, text) = run(&["guard.yaml", "shop.yaml"], &place);
    assert!(!text.contains("failed calling webhook"), "{text}");
    // What the webhook answers nobody knows.
    assert_eq!(found, 7, "{text}");
    assert!(text.contains("? Shop/default/a: ValidatingWebhookConfiguration/shops"), "{text}");
}

#[test]
fn a_definition_refuses_before_the_run() {
    let place = place("defined");
    std::fs::write(place.join("wrong.yaml"), SHOP.replace("size", "seize")).unwrap();
    let check = |files: &[&str]| prova(&[&["check", "--lang", "en"], files].concat(), &place);
    assert_eq!(code(&check(&["crd.yaml", "shop.yaml"])), 0);
    let wrong = check(&["crd.yaml", "wrong.yaml"]);
    assert_eq!(code(&wrong), 3);
    assert!(err(&wrong).contains("wrong.yaml:4:8") && err(&wrong).contains("`size`"));
}

#[test]
fn what_a_program_could_still_bring_leaves_a_scenario_open() {
    // The definition's program makes the pods behind the Service.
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
    let place = with("brings", "a.ron", text);
    let output = prova(&["run", "a.ron", "--lang", "en"], &place);
    assert_eq!(Inconclusive("Service/default/shop: spec.selector").mismatch(&output), None);
}
