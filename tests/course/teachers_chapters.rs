//! Tests that `prova learn --verify` runs a teacher's own chapter.

use crate::teachers::{run_prova, test_dir, write_file};

const CHAPTER: &str = r#"<!-- ders
(id: "23-own", title: "Own", minutes: 5, scenarios: ["own"], exercises: ["01-b-gece-nobeti"])
-->
# Three nodes wait for 20 seconds with a {{#terim widget}}
{{#tahmin own}}
What happens?

* Nothing
* [x] A node is cordoned
{{/tahmin}}
{{#an own "closed"}}
{{#iddia own: never(that: cordoned("n2"))}}The other stays open.{{/iddia}}
{{#manifest menu.yaml}}
apiVersion: v1 # This comment makes the line wider than the built-in chapters may have it.
kind: ConfigMap
metadata: {name: menu}
{{/manifest}}
{{#kubectl own "15s" shows="1 node cordoned"}}
kubectl get nodes
# shows: SchedulingDisabled
{{/kubectl}}
{{#alistirma 01-a-sefe-devredin}}
{{#sinama 23-1}}
"#;
const SCENARIO: &str = r#"(title: "Own", until: "20s", cluster: (nodes: [(name: "n", count: 2)]),
    steps: [(at: "10s", do: cordon("n1"))], bookmarks: [(name: "closed", first: cordoned("n1"))],
    expect: [eventually(that: cordoned("n1"))],
)"#;
const QUIZ: &str = r#"[(id: "23-1", ask: "Which?", kind: Short(["n1"]), why: "It is cordoned.")]"#;

/// Verifies the course after one replacement in its files.
fn verify(name: &str, folder: &str, from: &str, to: &str) -> (i32, String) {
    let dir = test_dir(name);
    write_file(&dir, &format!("book/src/{folder}23-own.md"), &CHAPTER.replace(from, to));
    write_file(&dir, &format!("book/quizzes/{folder}23.ron"), QUIZ);
    write_file(&dir, "scenarios/own.ron", &SCENARIO.replace(from, to));
    run_prova("learn 23 --verify --course . --lang en", &[], &dir)
}

#[test]
fn a_sound_chapter_in_one_language_need_not_follow_the_editorial_rules() {
    for (folder, from, to) in [("", "\n", "\r\n"), ("", "* [x]", "- [X]"), ("en/", "", "")] {
        let (exit, printed) = verify("own-sound", folder, from, to);
        assert!(exit == 0 && printed.contains("1 chapter run"), "{to:?}: {printed}");
    }
    let (exit, printed) = verify("own-sound", "en/", "get nodes", "get node n9");
    assert!(exit == 1 && printed.contains("book/src/en/23-own.md:19:"), "{printed}");
}

#[test]
fn each_mistake_is_reported_once_with_its_line() {
    for (from, to, location) in [
        ("[\"own\"]", "[\"onw\"]", "md:2: there is no scenario"),
        ("01-b-gece", "01-b-gunduz", "md:2: there is no exercise"),
        ("[x] ", "", "md:5:"),
        ("* Nothing", "* [x] Nothing", "md:5:"),
        ("an own", "an onw", "md:11: there is no scenario"),
        ("own \"closed\"", "own \"shut\"", "md:11:"),
        ("first: cordoned(\"n1\")", "first: cordoned(\"n2\")", "md:11:"),
        ("never(", "eventually(", "md:12: the claim is false"),
        ("never(", "nevr(", "md:12: the claim cannot be read"),
        ("{{/iddia}}", "", "md:12:"),
        ("{name: menu}", "{name: menu, lables: {}}", "md:14:"),
        ("kubectl own", "kubectl onw", "md:18: there is no scenario"),
        ("1 node cordoned", "2 node cordoned", "md:18:"),
        ("get nodes", "get node n9", "md:19:"),
        ("SchedulingDisabled", "NotReady", "md:19:"),
        ("01-a-sefe-devredin", "23-z", "md:22: there is no exercise"),
        ("sinama 23-1", "sinama 23-2", "md:23: there is no question"),
        ("sinama 23-1", "sahne own", "md:23: there is no stage"),
        ("sinama", "quiz", "md:23: there is no directive"),
        ("eventually(", "never(", "own.ron:3: the expectation does not hold"),
    ] {
        let (exit, printed) = verify("own-mistakes", "", from, to);
        let count = printed
            .lines()
            .filter(|line| line.starts_with("book/") || line.starts_with("scenarios/"))
            .count();
        assert!(exit == 1 && printed.contains(location) && count == 1, "{to}: {printed}");
    }
}

#[test]
fn an_exercise_that_is_left_out_is_a_warning_and_a_misspelt_one_an_error() {
    let dir = test_dir("own-left-out");
    for (id, expected) in [("23-a-later", 0), ("01-b-gece-nobet", 1)] {
        let head = format!("(id: \"23-own\", title: \"Own\", minutes: 5, exercises: [\"{id}\"])");
        let chapter = format!("<!-- ders\n{head}\n-->\n{{{{#alistirma {id}}}}}\n");
        write_file(&dir, "book/src/23-own.md", &chapter);
        let (exit, printed) = run_prova("learn --verify --course . --lang en", &[], &dir);
        assert!(exit == expected && printed.contains("md:4: there is no exercise"), "{printed}");
        assert!(!printed.contains("nothing is wrong"), "{printed}");
    }
}
