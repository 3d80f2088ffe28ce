//! The limits: what lies beyond them is refused, and the largest real cluster lies within them.

use prova::scenario::limits::{
    self, DOCUMENTS, FILE_BYTES, FINDINGS_SHOWN, OBJECT_BYTES, OBJECT_VALUES, SCALAR_BYTES,
};
use serde_json::json;

use super::{SETTINGS, checked, manifest, parsed, scenario_with};
use crate::{code, err, folder, prova};

#[test]
fn the_manual_lists_every_limit_with_its_value() {
    let rows = include_str!("../../../book/manual/limits.md").lines().filter_map(|line| {
        let mut cells = line.strip_prefix("| `")?.split('|');
        let (name, value) = (cells.next()?.trim_matches([' ', '`']), cells.next()?.trim());
        let (number, unit) = value.strip_suffix(" MiB").map_or((value, 1), |it| (it, 1 << 20));
        Some((name, number.replace(',', "").parse::<u128>().unwrap() * unit))
    });
    assert_eq!(rows.collect::<Vec<_>>(), limits::ALL);
}

/// 5,000 nodes and 150,000 pods with their owners are 200,750 objects: 556 MB of YAML, or 1.3 GB
/// of JSON as `kubectl` indents it.
#[test]
fn the_limits_of_a_file_admit_the_largest_supported_cluster() {
    let of = |name| limits::ALL.iter().find(|(own, _)| *own == name).unwrap().1;
    assert!(of("FILE_BYTES") > 1_400_000_000 && of("DOCUMENTS") > 200_750 && of("NODES") > 5_000);
    // Values are numbered in 32 bits, and each takes at least two bytes.
    assert!(of("FILE_BYTES") / 2 < u128::from(u32::MAX));
}

#[test]
fn the_limits_of_an_object_apply_to_each_item_of_a_list() {
    let count = 20;
    let (text, values) =
        ("x".repeat(OBJECT_BYTES / (count - 1)), vec![1; OBJECT_VALUES / (count - 1)]);
    let item = json!({"metadata": {}, "text": text, "values": values}).to_string();
    let items = vec![item; count];
    let as_json = format!("{{\"items\": [{}]}}", items.join(","));
    for list in [&as_json, &format!("items:\n- {}\n", items.join("\n- "))] {
        let (read, codes) = parsed(list);
        assert_eq!((read[0]["items"].as_array().unwrap().len(), codes), (count, vec![]));
    }
    assert_eq!(parsed(&as_json.replace("items", "other")).1, ["P0109"]);
}

#[test]
fn aliases_are_counted_in_bytes_and_levels_and_for_the_whole_file() {
    let long = format!("a: &a {}\nb: [{}]\n", "x".repeat(100_000), "*a, ".repeat(200));
    let wrap = |inner: &str| format!("{}{inner}{}", "[".repeat(60), "]".repeat(60));
    let deep = format!("a: &a {}\nb: {}\n", wrap("x"), wrap("*a"));
    let allowed = format!("a: &a {}\nb: [{}]\n---\n", "x".repeat(100_000), "*a, ".repeat(150));
    assert_eq!(parsed(&allowed).1, [""; 0]);
    for text in [long, deep, allowed.repeat(30)] {
        assert_eq!(parsed(&text).1, ["P0109"]);
    }
}

#[test]
fn a_text_beyond_a_limit_gets_one_finding_with_its_line() {
    let value = |bytes| format!("{SETTINGS}data:\n  a: {}\n", "x".repeat(bytes));
    let rows = [
        (value(SCALAR_BYTES + 1), "P0118 5:6".to_owned()),
        (value(OBJECT_BYTES), "P0109 3:1".to_owned()),
        (format!("{SETTINGS}{}", "---\n".repeat(DOCUMENTS)), format!("P0117 {}:1", DOCUMENTS + 3)),
        (format!("{}\n", "log ".repeat(250)).repeat(OBJECT_BYTES / 1000), "P0007 1:1".to_owned()),
    ];
    for (text, finding) in rows {
        let found = manifest(&text);
        assert_eq!(found.findings, [finding], "{}", found.shown);
        assert!(found.shown.len() < 1000, "{}", found.shown);
    }
    let long = "1,".repeat(limits::RON_TOKENS / 2 + 1);
    assert!(checked(&[("a.ron", &long)]).shown.contains("P0166"));
}

#[test]
fn a_file_that_is_too_large_or_endless_is_not_read() {
    let place = folder("input-large");
    let sparse = std::fs::File::create(place.join("a.yaml")).unwrap();
    sparse.set_len(FILE_BYTES as u64 + 1).unwrap();
    let names: &[&str] = if cfg!(unix) { &["a.yaml", "/dev/zero"] } else { &["a.yaml"] };
    for name in names {
        let output = prova(&["check", name, "--lang", "en"], &place);
        assert!(code(&output) == 6 && err(&output).contains("at most"), "{}", err(&output));
    }
    std::fs::remove_file(place.join("a.yaml")).unwrap();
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
        let found = scenario_with(fields);
        let own: Vec<&str> = found.findings.iter().map(|it| &it[..5]).collect();
        assert_eq!((own.as_slice(), found.is_accepted), (codes, is_accepted), "{}", found.shown);
    }
}

#[test]
fn long_values_and_many_errors_are_shown_in_short() {
    let long = manifest(&format!("{SETTINGS}? {}\n: 1\n", "k".repeat(200_000)));
    assert!(!long.is_accepted && long.shown.len() < 2000, "{}", long.shown.len());
    let many = manifest(&format!("{SETTINGS}dta: 1\n---\n").repeat(300));
    assert_eq!(many.shown.matches("error[").count(), FINDINGS_SHOWN);
    assert!(many.shown.ends_with("250 more, not shown\n\n300 errors\n"), "{}", many.shown);
}

#[test]
fn a_script_goes_on_after_a_substitution_beyond_the_depth_limit() {
    let exit_of = |depth: usize| {
        let script = format!("echo {}true{}; exit 3", "$( ".repeat(depth), " )".repeat(depth));
        let container = json!({"name": "c", "image": "busybox", "command": ["sh", "-c", script]});
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
            "spec": {"containers": [container]}});
        let place = crate::with("input-shell", "a.json", &pod.to_string());
        code(&prova(&["run", "-q", "--until", "40s", "a.json"], &place))
    };
    assert_eq!([exit_of(limits::SHELL_DEPTH as usize), exit_of(30_000)], [1, 1]);
}
