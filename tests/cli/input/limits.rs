//! Input that exceeds a limit is rejected, and the largest supported cluster is within the limits.

use prova_scenario::limits::{
    self, DOCUMENTS, FILE_BYTES, FINDINGS_SHOWN, OBJECT_BYTES, OBJECT_VALUES, SCALAR_BYTES,
};
use serde_json::json;

use super::{CONFIG_MAP, check_files, check_manifest, check_scenario, parse_documents};
use crate::{folder, process_exit_code, prova, stderr_text};

#[test]
fn the_manual_lists_every_limit_with_its_value() {
    let rows = include_str!("../../../book/manual/limits.md").lines().filter_map(|line| {
        let mut cells = line.strip_prefix("| `")?.split('|');
        let (name, value) = (cells.next()?.trim_matches([' ', '`']), cells.next()?.trim());
        let (number, unit) =
            value.strip_suffix(" MiB").map_or((value, 1), |number| (number, 1 << 20));
        Some((name, number.replace(',', "").parse::<u128>().unwrap() * unit))
    });
    assert_eq!(rows.collect::<Vec<_>>(), limits::ALL);
}

/// 5,000 nodes and 150,000 pods with their owners are 200,750 objects: 556 MB of YAML, or 1.3 GB
/// of JSON as `kubectl` indents it.
#[test]
fn file_limits_allow_the_largest_supported_cluster() {
    let limit = |name| limits::ALL.iter().find(|(key, _)| *key == name).unwrap().1;
    assert!(
        limit("FILE_BYTES") > 1_400_000_000
            && limit("DOCUMENTS") > 200_750
            && limit("NODES") > 5_000
    );
    // Value IDs are 32-bit integers, and each value takes at least two bytes of input.
    assert!(limit("FILE_BYTES") / 2 < u128::from(u32::MAX));
}

#[test]
fn object_size_limits_apply_per_list_item() {
    let count = 20;
    let (text, values) =
        ("x".repeat(OBJECT_BYTES / (count - 1)), vec![1; OBJECT_VALUES / (count - 1)]);
    let item = json!({"metadata": {}, "text": text, "values": values}).to_string();
    let items = vec![item; count];
    let as_json = format!("{{\"items\": [{}]}}", items.join(","));
    for list in [&as_json, &format!("items:\n- {}\n", items.join("\n- "))] {
        let (read, codes) = parse_documents(list);
        assert_eq!((read[0]["items"].as_array().unwrap().len(), codes), (count, vec![]));
    }
    assert_eq!(parse_documents(&as_json.replace("items", "other")).1, ["P0109"]);
}

#[test]
fn alias_expansion_is_limited_by_size_and_depth_per_file() {
    let long = format!("a: &a {}\nb: [{}]\n", "x".repeat(100_000), "*a, ".repeat(200));
    let wrap = |inner: &str| format!("{}{inner}{}", "[".repeat(60), "]".repeat(60));
    let deep = format!("a: &a {}\nb: {}\n", wrap("x"), wrap("*a"));
    let allowed = format!("a: &a {}\nb: [{}]\n---\n", "x".repeat(100_000), "*a, ".repeat(150));
    assert_eq!(parse_documents(&allowed).1, [""; 0]);
    for text in [long, deep, allowed.repeat(30)] {
        assert_eq!(parse_documents(&text).1, ["P0109"]);
    }
}

#[test]
fn input_over_a_limit_gets_one_diagnostic_with_its_line() {
    let value = |bytes| format!("{CONFIG_MAP}data:\n  a: {}\n", "x".repeat(bytes));
    let rows = [
        (value(SCALAR_BYTES + 1), "P0118 5:6".to_owned()),
        (value(OBJECT_BYTES), "P0109 3:1".to_owned()),
        (
            format!("{CONFIG_MAP}{}", "---\n".repeat(DOCUMENTS)),
            format!("P0117 {}:1", DOCUMENTS + 3),
        ),
        (format!("{}\n", "log ".repeat(250)).repeat(OBJECT_BYTES / 1000), "P0007 1:1".to_owned()),
    ];
    for (text, diagnostic) in rows {
        let result = check_manifest(&text);
        assert_eq!(result.diagnostics, [diagnostic], "{}", result.rendered);
        assert!(result.rendered.len() < 1000, "{}", result.rendered);
    }
    let long = "1,".repeat(limits::RON_TOKENS / 2 + 1);
    assert!(check_files(&[("a.ron", &long)]).rendered.contains("P0166"));
}

#[test]
fn oversized_or_infinite_file_is_rejected() {
    let dir = folder("input-large");
    let sparse = std::fs::File::create(dir.join("a.yaml")).unwrap();
    sparse.set_len(FILE_BYTES as u64 + 1).unwrap();
    let names: &[&str] = if cfg!(unix) { &["a.yaml", "/dev/zero"] } else { &["a.yaml"] };
    for name in names {
        let output = prova(&["check", name, "--lang", "en"], &dir);
        assert!(
            process_exit_code(&output) == 6 && stderr_text(&output).contains("at most"),
            "{}",
            stderr_text(&output)
        );
    }
    std::fs::remove_file(dir.join("a.yaml")).unwrap();
}

#[test]
fn rates_durations_and_counts_are_bounded() {
    let client = |rate: &str| {
        format!("apply: [\"web.yaml\"], traffic: [(name: \"c\", service: \"web\", rate: {rate})]")
    };
    let change = "steps: [(at: \"9s\", do: load_change(\"c\", constant(100001)))]";
    let job = |pods: u32| {
        format!(
            "apply: [inline(\"{{apiVersion: batch/v1, kind: Job, metadata: {{name: j}}, spec: {{parallelism: \
             {pods}, template: {{spec: {{restartPolicy: Never, containers: [{{name: c, image: a}}]}}}}}}}}\")]"
        )
    };
    let groups = "cluster: (nodes: [(name: \"a\", count: 15000), (name: \"b\", count: 15000)])";
    let copies = format!("apply: [many(inline(\"#{}\"), {{\"n\": 100000}})]", "x".repeat(6000));
    let rows: [(&str, &[&str], bool); 11] = [
        (&client("constant(100000)"), &[], true),
        (&client("constant(1000000000)"), &["P0540"], false),
        (&client("ramp(from: 1, to: 200000, over: \"1m\")"), &["P0540"], false),
        (&format!("{}, {change}", client("constant(1)")), &["P0540"], false),
        ("until: \"168h\"", &[], true),
        ("until: \"8760h\"", &["P0541"], true),
        (&job(1000), &["P0516"], true),
        (&job(2_000_000_000), &["P0516", "P0543"], false),
        (groups, &["P0517"], false),
        (&copies, &["P0542"], false),
        ("apply: [many(\"web.yaml\", {\"a\": 4000000000, \"b\": 0})]", &["P0521"], false),
    ];
    for (fields, codes, is_accepted) in rows {
        let result = check_scenario(fields);
        let actual: Vec<&str> =
            result.diagnostics.iter().map(|diagnostic| &diagnostic[..5]).collect();
        assert_eq!(
            (actual.as_slice(), result.is_accepted),
            (codes, is_accepted),
            "{}",
            result.rendered
        );
    }
}

#[test]
fn long_values_and_error_lists_are_truncated() {
    let long = check_manifest(&format!("{CONFIG_MAP}? {}\n: 1\n", "k".repeat(200_000)));
    assert!(!long.is_accepted && long.rendered.len() < 2000, "{}", long.rendered.len());
    let many = check_manifest(&format!("{CONFIG_MAP}dta: 1\n---\n").repeat(300));
    assert_eq!(many.rendered.matches("error[").count(), FINDINGS_SHOWN);
    assert!(many.rendered.ends_with("250 more, not shown\n\n300 errors\n"), "{}", many.rendered);
}

#[test]
fn too_deeply_nested_substitution_makes_the_verdict_inconclusive() {
    let exit_of = |depth: usize| {
        let script = format!("echo {}true{}; exit 3", "$( ".repeat(depth), " )".repeat(depth));
        let container = json!({"name": "c", "image": "busybox", "command": ["sh", "-c", script]});
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
            "spec": {"containers": [container]}});
        let dir = crate::dir_with_file("input-shell", "a.json", &pod.to_string());
        process_exit_code(&prova(&["run", "-q", "--until", "40s", "a.json"], &dir))
    };
    assert_eq!([exit_of(limits::SHELL_DEPTH as usize), exit_of(30_000)], [7, 7]);
}
