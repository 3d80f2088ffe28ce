//! An error names its cause once, at its place, and quotes nothing of what is no manifest.

use super::{SETTINGS, WEB, checked, manifest, scenario_with};

#[test]
fn a_pasted_character_is_the_one_finding_of_a_manifest() {
    let rows = [
        ("  ", "\u{a0}\u{a0}", "P0116 4:1"),
        ("  ", "\u{2003}\u{2003}", "P0119 4:1"),
        ("replicas: 2", "replicas:\u{a0}2", "P0116 8:12"),
        ("replicas: 2", "replicas: 2\u{a0}", "P0116 8:14"),
        ("\n  name: web", "\n  name: web\u{202f}", "P0116 4:12"),
        ("replicas", "\u{200b}replicas", "P0119 8:3"),
        ("kind", "ki\u{ad}nd", "P0119 2:3"),
        ("Deployment", "“Deployment”", "P0120 2:7"),
        ("1.27\"", "1.27”", "P0120 19:29"),
        ("- name", "– name", "P0121 18:9"),
    ];
    for (right, wrong, finding) in rows {
        let found = manifest(&WEB.replace(right, wrong));
        assert_eq!(found.findings, [finding], "{wrong:?}\n{}", found.shown);
    }
}

#[test]
fn a_character_in_prose_is_not_blamed_and_other_errors_stay() {
    let prose = WEB.replace("\"Mağaza önü\"", "Note\u{a0}:\u{a0}il dit “oui” – 5\u{a0}€");
    assert_eq!(manifest(&prose).findings, [""; 0]);
    assert_eq!(manifest(&prose.replace("replicas", "replcas")).findings, ["P0201 8:3"]);
    let both = WEB.replace("replicas: 2", "replicas: 2\u{a0}").replace("image", "imagee");
    let found = manifest(&both).findings;
    assert!(found[0] == "P0116 8:14" && found.contains(&"P0201 19:11".to_owned()), "{found:?}");
}

#[test]
fn a_lookalike_that_kubectl_would_send_is_warned_of() {
    for (image, name) in [
        ("“nginx:1.27”", "curly quotes"),
        ("\"nginx\u{200b}:1.27\"", "zero-width space"),
        ("nginx:1.27\u{a0}", "no-break space"),
    ] {
        let found = manifest(&WEB.replace("\"nginx:1.27\"", image));
        assert!(found.is_accepted && found.shown.contains(name), "{}", found.shown);
        assert_eq!(found.findings, ["P0122 19:18"]);
    }
}

#[test]
fn a_pasted_character_is_named_in_a_scenario() {
    for (fields, finding) in [
        ("until: “2m”, notes: “a”", "P0120 1:21"),
        ("until: \"2m”,\nnotes: \"a\"", "P0120 1:24"),
        ("\u{200b}until: \"2m\", se\u{200b}ed: 1", "P0119 1:14"),
        (
            "apply: [inline(r#\"\napiVersion: v1\nkind: Namespace\nmetadata:\n\u{a0} name: a\"#)]",
            "P0116 5:1",
        ),
    ] {
        let found = scenario_with(fields);
        assert_eq!(found.findings, [finding], "{}", found.shown);
    }
    assert!(scenario_with("until: \"2m\u{200b}\"").shown.contains("U+200B"));
    assert_eq!(checked(&[("a.ron", "```ron\n(title: \"t\")\n```\n")]).findings, ["P0115 1:1"]);
}

#[test]
fn fences_and_foreign_comments_are_named() {
    assert_eq!(manifest(&format!("```yaml\n{WEB}---\n{WEB}```\n")).findings, ["P0115 1:1"]);
    assert_eq!(
        manifest(&WEB.replace("  replicas", "  // two\n  replicas")).findings,
        ["P0127 8:3"]
    );
    assert_eq!(manifest("// exported\n{\n  \"kind\": \"Pod\"\n}\n").findings, ["P0127 1:1"]);
}

#[test]
fn lines_of_helm_are_named() {
    let pulled = "Pulled: example.com/web:1\nDigest: sha256:ab\n---\n";
    assert_eq!(manifest(&format!("{pulled}{WEB}")).findings, ["P0123 1:1"]);
    assert_eq!(manifest(&format!("{SETTINGS}{pulled}{WEB}")).findings, ["P0123 4:1"]);
    let dry_run =
        format!("NAME: web\nLAST DEPLOYED: now\nMANIFEST:\n---\n{WEB}\nNOTES:\n1. Get it:\n  x\n");
    assert_eq!(manifest(&dry_run).findings, ["P0123 2:1"]);
}

#[test]
fn a_scenario_shows_no_line_of_what_is_no_manifest() {
    let quoting = format!("hunter2: 1\nhunter2: !hunter2 a\n---\nhunter2\n---\n{SETTINGS}dta: 1\n");
    for notes in ["password: hunter2\n", "hunter2: a: b\n", "{\"hunter2\": 1}", &quoting] {
        for fields in [
            "apply: [\"../notes.txt\"]",
            "apply: [many(\"../notes.txt\", {\"n\": 2})]",
            "steps: [(at: \"9s\", do: apply(\"../notes.txt\"))]",
            "cluster: (from: \"../notes.txt\")",
        ] {
            let scenario = format!("(title: \"t\", {fields})");
            let found = checked(&[("a.ron", &scenario), ("../notes.txt", notes)]);
            assert!(!found.is_accepted && !found.shown.contains("hunter2"), "{}", found.shown);
        }
    }
    let found = checked(&[("a.ron", "(title: \"t\", apply: [\"b\"])"), ("b", &quoting)]);
    assert!(found.shown.contains("| dta: 1"), "its manifests are quoted: {}", found.shown);
}
