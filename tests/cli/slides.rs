//! Tests `prova frame --form slides`: what the file holds, and what it must not hold.

use std::path::PathBuf;

use base64::Engine as _;

use super::{dir_with_file, process_exit_code, prova, stderr_text, stdout_text};

const PNG: &[u8] = b"\x89PNG\r\n\x1a\n-inside-";
const WEB: &str = r#"
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2,
 selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
 spec: {containers: [{name: c, image: "nginx:1"}]}}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: swordfish, user: web}}"#;

fn scenario(fields: &str) -> String {
    format!(r##"(title: "A <b>title", apply: [inline(r#"{WEB}"#)], {fields})"##)
}

fn slides(dir: &PathBuf, options: &[&str]) -> (String, String) {
    let output =
        prova(&[&["frame", "a.ron", "--lang", "en", "--form", "slides"], options].concat(), dir);
    assert_eq!(process_exit_code(&output), 0, "{output:?}");
    (stdout_text(&output), stderr_text(&output))
}

#[test]
fn slides_keep_text_as_text_and_embed_only_images_of_the_notes_folder() {
    let fields = r#"until: "2m", steps: [(at: "30s", do: crash(node("n2")))],
        bookmarks: [(name: "ask", at: "40s", note: "Is <script>n2</script> Ready?")]"#;
    let dir = dir_with_file("slides-notes", "a.ron", &scenario(fields));
    std::fs::create_dir_all(dir.join("notes/files")).unwrap();
    std::fs::write(dir.join("notes/files/a b.png"), PNG).unwrap();
    std::fs::write(dir.join("notes/files/wiki.png"), PNG).unwrap();
    std::fs::write(dir.join("notes/key.png"), "private key").unwrap();
    std::fs::write(dir.join("outside.png"), b"\x89PNG\r\n\x1a\n-outside").unwrap();
    let notes = "## Node controller\n\nIt counts <img onerror=x> missing heartbeats.\n\
        ![a](../outside.png) ![b](key.png) ![c](https://example.com/c.png)\n![d](files/a%20b.png) ![[wiki.png]]\n";
    std::fs::write(dir.join("notes/n.md"), notes).unwrap();

    for lesson in ["notes", "notes/n.md"] {
        let (html, warnings) = slides(&dir, &["--lesson", lesson]);
        for text in [
            "A &lt;b&gt;title",
            "Is &lt;script&gt;n2&lt;/script&gt; Ready?",
            "It counts &lt;img onerror=x&gt; missing",
        ] {
            assert!(html.contains(text), "{text}");
        }
        let embedded = format!(
            "src=\"data:image/png;base64,{}\"",
            base64::engine::general_purpose::STANDARD.encode(PNG)
        );
        assert_eq!((html.matches(" src=").count(), html.matches(&embedded).count()), (2, 2));
        assert_eq!(warnings.matches("is not in the slides").count(), 3, "{warnings}");
        assert!(html.contains(&format!(
            "<code>prova dashboard a.ron --lesson {lesson} --lang en --projector --at 40s</code>"
        )));
        assert_eq!(html.matches("<svg class=\"wide\"").count(), html.matches("<h2").count());
    }
}

#[test]
fn no_slide_shows_the_value_of_a_secret() {
    let steps = r#"(at: "20s", do: kubectl("create secret generic new --from-literal=pin=hunter22")),
        (at: "22s", do: kubectl("create secret generic db --from-literal=pin=never-stored")),
        (at: "24s", do: etcdctl("get /registry/secrets/default/db")),
        (at: "26s", do: etcdctl("put copy swordfish"), note: "It was swordfish"),
        (at: "27s", do: etcdctl("put /registry/secrets/default/x in-etcd")),
        (at: "28s", do: kubectl("delete secret new"))"#;
    let cluster = r#"cluster: (control_planes: 3, etcd: 3, nodes: [(name: "n", count: 2)])"#;
    let dir = dir_with_file(
        "slides-secrets",
        "a.ron",
        &scenario(&format!("until: \"40s\", {cluster}, steps: [{steps}]")),
    );
    let (html, _) = slides(&dir, &[]);
    assert!(html.contains("already exists"));
    for value in ["swordf", "c3dvcmRmaXNo", "hunter22", "never-stored", "in-etcd"] {
        assert!(!html.contains(value), "{value}");
    }
    assert!(
        html.contains("kubectl create secret generic new --from-literal=pin=***")
            && html.contains("web 2")
    );
}

#[test]
fn long_run_is_summarised_and_says_so() {
    let steps: Vec<String> =
        (20..100).map(|at| format!(r#"(at: "{at}s", do: etcdctl("put k {at}"))"#)).collect();
    let fields = format!(
        r#"until: "2m", steps: [{}], bookmarks: [(name: "late", at: "97500ms", note: "Kept?")]"#,
        steps.join(", ")
    );
    let (html, _) = slides(&dir_with_file("slides-long", "a.ron", &scenario(&fields)), &[]);
    assert_eq!(html.matches("<h2").count(), 60);
    assert!(html.contains("82 stops are summarised in 60 slides") && html.contains("Kept?"));
}

#[test]
fn large_cluster_gets_the_picture_of_the_dashboard() {
    let dir = dir_with_file("slides-large", "a.ron", &scenario(r#"until: "30s""#));
    let (html, _) = slides(&dir, &["--nodes", "20"]);
    assert!(
        html.contains("<img alt=\"\" src=\"data:image/svg+xml;base64,")
            && html.contains("--nodes 20 --at")
    );

    let output = prova(&["frame", "a.ron", "--lang", "en", "--form", "slides", "--at", "5s"], &dir);
    assert_eq!(process_exit_code(&output), 2);
    assert!(stderr_text(&output).contains("remove --at"));
}
