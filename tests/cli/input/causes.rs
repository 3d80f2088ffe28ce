//! Each error is reported once, with its cause and location, and never quotes non-manifest content.

use super::{CONFIG_MAP, WEB, check_files, check_manifest, check_scenario};

#[test]
fn pasted_unicode_character_gives_exactly_one_diagnostic() {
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
    for (valid, invalid, diagnostic) in rows {
        let result = check_manifest(&WEB.replace(valid, invalid));
        assert_eq!(result.diagnostics, [diagnostic], "{invalid:?}\n{}", result.rendered);
    }
}

#[test]
fn missing_space_after_a_colon_is_reported_at_that_colon() {
    for (valid, invalid, diagnostic) in [
        ("replicas: 2", "replicas:2", "P0101 8:11"),
        ("replicas: 2", "replicas:2  # a: b\n\n  # c", "P0101 8:11"),
        ("kind: ", "kind:", "P0101 2:5"),
        ("- name: ", "- name:", "P0101 18:15"),
        ("image: ", "image:", "P0101 19:16"),
    ] {
        let result = check_manifest(&WEB.replace(valid, invalid));
        assert_eq!(result.diagnostics, [diagnostic], "{invalid:?}\n{}", result.rendered);
        assert!(result.rendered.contains("a space is missing after"), "{}", result.rendered);
    }
    let only_line = check_manifest(&WEB.replace("app: web", "app:web")).rendered;
    assert_eq!(only_line.matches("write a space between").count(), 2, "{only_line}");
    let other =
        check_manifest(&format!("{WEB}          args:\n            - a:b\n         x: y\n"));
    assert!(!other.is_accepted && !other.rendered.contains("space is"), "{}", other.rendered);
}

#[test]
fn unicode_in_string_values_is_accepted_and_does_not_mask_other_errors() {
    let prose = WEB.replace("\"Mağaza önü\"", "Note\u{a0}:\u{a0}il dit “oui” – 5\u{a0}€");
    assert_eq!(check_manifest(&prose).diagnostics, [""; 0]);
    assert_eq!(check_manifest(&prose.replace("replicas", "replcas")).diagnostics, ["P0201 8:3"]);
    let both = WEB.replace("replicas: 2", "replicas: 2\u{a0}").replace("image", "imagee");
    let result = check_manifest(&both).diagnostics;
    assert!(result[0] == "P0116 8:14" && result.contains(&"P0201 19:11".to_owned()), "{result:?}");
}

#[test]
fn lookalike_character_accepted_by_kubectl_gets_a_warning() {
    for (image, name) in [
        ("“nginx:1.27”", "curly quotes"),
        ("\"nginx\u{200b}:1.27\"", "zero-width space"),
        ("nginx:1.27\u{a0}", "no-break space"),
    ] {
        let result = check_manifest(&WEB.replace("\"nginx:1.27\"", image));
        assert!(result.is_accepted && result.rendered.contains(name), "{}", result.rendered);
        assert_eq!(result.diagnostics, ["P0122 19:18"]);
    }
}

#[test]
fn pasted_unicode_character_in_a_scenario_is_reported() {
    for (fields, diagnostic) in [
        ("until: “2m”, notes: “a”", "P0120 1:21"),
        ("until: \"2m”,\nnotes: \"a\"", "P0120 1:24"),
        ("\u{200b}until: \"2m\", se\u{200b}ed: 1", "P0119 1:14"),
        (
            "apply: [inline(r#\"\napiVersion: v1\nkind: Namespace\nmetadata:\n\u{a0} name: a\"#)]",
            "P0116 5:1",
        ),
    ] {
        let result = check_scenario(fields);
        assert_eq!(result.diagnostics, [diagnostic], "{}", result.rendered);
    }
    assert!(check_scenario("until: \"2m\u{200b}\"").rendered.contains("U+200B"));
    assert_eq!(
        check_files(&[("a.ron", "```ron\n(title: \"t\")\n```\n")]).diagnostics,
        ["P0115 1:1"]
    );
}

#[test]
fn markdown_fences_and_slash_comments_are_reported() {
    assert_eq!(
        check_manifest(&format!("```yaml\n{WEB}---\n{WEB}```\n")).diagnostics,
        ["P0115 1:1"]
    );
    assert_eq!(
        check_manifest(&WEB.replace("  replicas", "  // two\n  replicas")).diagnostics,
        ["P0127 8:3"]
    );
    assert_eq!(
        check_manifest("// exported\n{\n  \"kind\": \"Pod\"\n}\n").diagnostics,
        ["P0127 1:1"]
    );
}

#[test]
fn helm_status_lines_are_reported() {
    let pulled = "Pulled: example.com/web:1\nDigest: sha256:ab\n---\n";
    assert_eq!(check_manifest(&format!("{pulled}{WEB}")).diagnostics, ["P0123 1:1"]);
    assert_eq!(check_manifest(&format!("{CONFIG_MAP}{pulled}{WEB}")).diagnostics, ["P0123 4:1"]);
    let dry_run =
        format!("NAME: web\nLAST DEPLOYED: now\nMANIFEST:\n---\n{WEB}\nNOTES:\n1. Get it:\n  x\n");
    assert_eq!(check_manifest(&dry_run).diagnostics, ["P0123 2:1"]);
}

#[test]
fn diagnostics_never_quote_non_manifest_files() {
    let quoting =
        format!("hunter2: 1\nhunter2: !hunter2 a\n---\nhunter2\n---\n{CONFIG_MAP}dta: 1\n");
    for notes in ["password: hunter2\n", "hunter2: a: b\n", "{\"hunter2\": 1}", &quoting] {
        for fields in [
            "apply: [\"../notes.txt\"]",
            "apply: [many(\"../notes.txt\", {\"n\": 2})]",
            "steps: [(at: \"9s\", do: apply(\"../notes.txt\"))]",
            "cluster: (from: \"../notes.txt\")",
        ] {
            let scenario = format!("(title: \"t\", {fields})");
            let result = check_files(&[("a.ron", &scenario), ("../notes.txt", notes)]);
            assert!(
                !result.is_accepted && !result.rendered.contains("hunter2"),
                "{}",
                result.rendered
            );
        }
    }
    let result = check_files(&[("a.ron", "(title: \"t\", apply: [\"b\"])"), ("b", &quoting)]);
    assert!(result.rendered.contains("| dta: 1"), "its manifests are quoted: {}", result.rendered);
}
