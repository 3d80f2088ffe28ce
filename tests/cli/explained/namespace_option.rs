//! `-n` selects the object that `explain` describes.

use super::{dir_with_file, run_ok};

const NAMESAKES: &str = r#"(title: "t", until: "30s", steps: [(at: "10s", do: kubectl("run web --image=nginx:1.27"))],
apply: [inline(r"
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: shop},
 spec: {nodeSelector: {disk: none}, containers: [{name: c, image: 'nginx:1.27'}]}}
")])"#;

#[test]
fn namespace_option_selects_the_object_unless_its_name_has_a_namespace() {
    let dir = dir_with_file("explain-namespace", "a.ron", NAMESAKES);
    let explained = |words: &[&str]| {
        let output = run_ok(&[&["explain", "a.ron", "--json"], words].concat(), &dir);
        let document: serde_json::Value = serde_json::from_str(&output).expect("JSON");
        document["object"].as_str().expect("a name").to_owned()
    };

    assert_eq!(explained(&["pod/web"]), "pod/web");
    assert_eq!(explained(&["pod/web", "-n", "shop"]), "pod/shop/web");
    assert_eq!(explained(&["web", "-n", "shop"]), "pod/shop/web");
    assert_eq!(explained(&["pod/default/web", "-n", "shop"]), "pod/web");
}
