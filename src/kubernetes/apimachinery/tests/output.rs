//! Tests that YAML, JSONPath and time output match kubectl.

use prova_apimachinery::{jsonpath, time, yaml};
use serde_json::json;

use super::{Differences, parse_cases, str_or_empty};

#[test]
fn yaml_output_matches_kubectl() {
    let mut differences = Differences::default();
    for case in parse_cases(include_str!("records/yaml.jsonl")) {
        let (actual, real) = (yaml::to_string(&case["object"]), str_or_empty(&case["output"]));
        for (actual, real) in actual.split('\n').zip(real.split('\n')) {
            differences.compare("a line", &actual.into(), &real.into());
        }
        differences.compare("the length", &actual.len().into(), &real.len().into());
    }
    differences.assert_none();
}

#[test]
fn jsonpath_output_and_errors_match_kubectl() {
    let mut differences = Differences::default();
    let cases = parse_cases(include_str!("records/jsonpath.jsonl"));
    for case in &cases[1..] {
        let template = str_or_empty(&case["template"]);
        match jsonpath::render_template(template, &cases[0]["object"], case["strict"] == false) {
            Ok(output) => differences.compare(template, &output.into(), &case["output"]),
            Err(error) if str_or_empty(&case["error"]).contains(&error) => {}
            Err(error) => differences.compare(template, &error.into(), case),
        }
    }
    differences.assert_none();
}

#[test]
fn jsonpath_find_accepts_paths_with_or_without_braces() {
    let object = json!({"a": [{"b": 1}, {"b": 2}, {}]});
    for path in [".a[*].b", "{.a[*].b}"] {
        assert_eq!(jsonpath::find_values_at_path(path, &object).unwrap(), [&json!(1), &json!(2)]);
    }
    assert_eq!(jsonpath::find_values_at_path(".missing", &object).unwrap().len(), 0);
}

#[test]
fn exponential_jsonpath_template_hits_the_budget() {
    let template = format!("{{.a{}}}", "[0,0,0,0,0,0,0,0]".repeat(12));
    let object = json!({"a": [[[[[[[[[[[[1]]]]]]]]]]]]});
    let error = jsonpath::render_template(&template, &object, true).unwrap_err();
    assert_eq!(error, "the expression has too many results");
}

#[test]
fn timestamps_round_trip() {
    assert_eq!(time::parse("2026-01-01T03:00:00.5+03:00"), Some((1_767_225_600, 500_000_000)));
    assert_eq!(time::format(-1, Some(7)), "1969-12-31T23:59:59.000007Z");
    for seconds in (-62_135_596_800..253_402_300_799).step_by(99_999_989) {
        assert_eq!(time::parse(&time::format(seconds, None)), Some((seconds, 0)));
    }
    for bad in [
        "",
        "2026-02-29T00:00:00Z",
        "2026-01-01T24:00:00Z",
        "2026-01-01T00:00:00",
        "2026-01-01T00:00:0éZ",
    ] {
        assert_eq!(time::parse(bad), None, "{bad}");
    }
}

#[test]
fn human_duration_uses_coarser_units_for_longer_durations() {
    let seconds =
        [-2, -1, 119, 120, 599, 600, 10_799, 10_860, 28_800, 176_400, 691_200, 63_158_400];
    let expected = "<invalid> 0s 119s 2m 9m59s 10m 179m 3h1m 8h 2d1h 8d 2y1d";
    assert_eq!(seconds.map(time::human_duration).join(" "), expected);
}
