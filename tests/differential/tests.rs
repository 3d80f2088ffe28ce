//! Tests that the comparison can fail, that normalisation hides only randomness, and that the records are
//! current.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};

use crate::allowed::AllowedDifferences;
use crate::client::{HttpsClient, Response};
use crate::commands::{
    self, GeneratorSelection, compare_records, stable_records, stored_records, test_case_for,
};
use crate::driver::{self, ControlPlane, TIMED_OUT};
use crate::generators::GENERATORS;
use crate::names::NameNormalizer;
use crate::normalize::Normalizer;
use crate::record::{self, CaseRecord};
use crate::situation::{HttpRequest, RecordDetailLevel, TestCase};
use crate::{Result, kinds};

const REAL: &str = r#"= jobs:1 00000000
> POST Job/work => 201
> rest
Job/work {"spec":{"parallelism":2},"status":{"active":2}}
events:Job/work {"SuccessfulCreate":"Created pod: work-xxxxx"}
> PATCH Job/work => 422 Invalid: field is immutable
> rest
Job/work {"status":{"active":null,"succeeded":2}}
"#;

const OTHER_WORDING: &str = r#"
[[difference]]
what = "The wording of a refusal"
reason = "An example."
version = "1.34"
rules = [{ place = '^response:PATCH', real = 'is immutable', prova = 'may not change' }]
"#;

fn parse_records(text: &str) -> Vec<CaseRecord> {
    record::parse(text).unwrap()
}

fn compare_with_real_cluster(actual: &str, allowed: &str) -> Result<String> {
    compare_records(
        &parse_records(REAL),
        &parse_records(actual),
        AllowedDifferences::parse(allowed).unwrap(),
        true,
        "again",
    )
}

#[test]
fn identical_records_pass_the_comparison() {
    assert_eq!(
        compare_with_real_cluster(REAL, "").unwrap(),
        "1 of 1 situations agree with the real control plane"
    );
}

#[test]
fn changed_field_is_reported_with_its_path_and_a_repro_command() {
    let report =
        compare_with_real_cluster(&REAL.replace(r#""succeeded":2"#, r#""succeeded":1"#), "")
            .unwrap_err();
    let expected = "jobs:1\n  step 4, after PATCH Job/work: Job/work.status.succeeded\n    \
                    real    2\n    Prova   1\n  repeat: again jobs:1\n0 of 1 situations";
    assert!(report.starts_with(expected), "{report}");
}

#[test]
fn comparison_fails_on_changed_event_status_code_or_field_type() {
    for (from, to, path) in [
        (
            "events:Job/work {\"SuccessfulCreate\":\"Created pod: work-xxxxx\"}\n",
            "",
            "events:Job/work.SuccessfulCreate",
        ),
        ("=> 201", "=> 200", "response:POST Job/work"),
        ("\"parallelism\":2", "\"parallelism\":\"2\"", "Job/work.spec.parallelism"),
        ("\"succeeded\":2}}\n", "\"succeeded\":2}}\nPod/extra {}\n", "Pod/extra"),
        ("\"succeeded\":2}}\n", "\"succeeded\":2}}\n> rest\n", "number of steps"),
    ] {
        let report = compare_with_real_cluster(&REAL.replace(from, to), "").unwrap_err();
        assert!(report.contains(path), "{path}\n{report}");
    }
    assert!(compare_with_real_cluster("", "").unwrap_err().contains("was not played"));
    assert!(compare_records(&[], &[], AllowedDifferences::parse("").unwrap(), false, "").is_err());
}

#[test]
fn allowed_difference_must_match_exactly() {
    assert!(
        compare_with_real_cluster(&REAL.replace("is immutable", "may not change"), OTHER_WORDING)
            .is_ok()
    );
    let more = REAL.replace("422 Invalid: field is immutable", "400 Invalid: field may not change");
    assert!(compare_with_real_cluster(&more, OTHER_WORDING).unwrap_err().contains("0 of 1"));
}

#[test]
fn unused_allowed_difference_fails_only_a_full_run() {
    let report = compare_with_real_cluster(REAL, OTHER_WORDING).unwrap_err();
    assert!(report.contains("no longer occurs") && report.contains("The wording of a refusal"));
    let allowed = AllowedDifferences::parse(OTHER_WORDING).unwrap();
    assert!(
        compare_records(&parse_records(REAL), &parse_records(REAL), allowed, false, "").is_ok()
    );
}

#[test]
fn allowlist_entry_requires_reason_version_and_rules() {
    for key in ["reason", "version", "rules"] {
        let error = AllowedDifferences::parse(&OTHER_WORDING.replace(key, "other")).err().unwrap();
        assert!(error.contains(key), "{error}");
    }
    assert!(commands::load_allowed_differences().is_ok());
}

#[test]
fn stable_records_excludes_flaky_and_timed_out_results() {
    let first = parse_records(REAL);
    assert_eq!(stable_records(&first, &first).0.len(), 1);
    assert!(stable_records(&first, &parse_records(&REAL.replace("201", "409"))).0.is_empty());
    assert!(stable_records(&first, &[]).0.is_empty());
    let stuck = parse_records(&REAL.replace("> rest", &format!("> rest => {TIMED_OUT}")));
    assert!(stable_records(&stuck, &stuck).0.is_empty());
}

#[test]
fn record_round_trips_through_text() {
    assert_eq!(parse_records(REAL)[0].to_text(), REAL);
    assert_eq!(
        parse_records(REAL)[0].steps[3].state["Job/work"]["status"],
        json!({"succeeded": 2})
    );
    assert!(record::parse("> rest\n").unwrap_err().contains("line 1"));
}

#[test]
fn stored_records_are_current_and_cover_all_generators() {
    let all = stored_records().unwrap();
    let mut listings = BTreeSet::new();
    for record in &all {
        let situation = test_case_for(record).unwrap();
        assert_eq!(situation.steps.len(), record.steps.len(), "{}", record.name);
        listings.insert(situation.format_steps());
    }
    assert!(listings.len() >= 550, "{} different situations", listings.len());
    for generator in &GENERATORS {
        let matching =
            all.iter().filter(|record| record.generator_and_seed().unwrap().0 == generator.name);
        assert!(matching.count() >= 15, "{}", generator.name);
    }
    assert!(
        test_case_for(&parse_records(REAL)[0]).unwrap_err().contains("record-differential jobs 1")
    );
}

#[test]
fn invalid_generator_selection_is_rejected() {
    for selection in ["job", "jobs:", "jobs:9..1", "jobs:1..99999999"] {
        assert!(GeneratorSelection::parse(selection).is_err(), "{selection}");
    }
}

#[test]
fn client_rejects_a_non_loopback_server() {
    for server in ["https://192.0.2.1:6443", "https://example.com:6443", "http://127.0.0.1:6443"] {
        let error =
            HttpsClient::from_text(&format!("- cluster:\n    server: {server}\n")).err().unwrap();
        assert!(error.contains("is not https://127.0.0.1"), "{error}");
    }
}

#[test]
fn generated_values_are_replaced_and_literal_values_are_kept() {
    let mut names = NameNormalizer::new("jobs-1");
    names.register_hash("5d8f7c9b64");
    assert_eq!(
        names.normalize_text(
            "pod \"jobs-1/web-5d8f7c9b64-x2k9q\" at 10.244.1.7, not web-alpha at 192.0.2.1."
        ),
        "pod \"$NS/web-hash1-xxxxx\" at <ip>, not web-alpha at 192.0.2.1."
    );
    assert_eq!(names.normalize_text("0b1f6a52-1c3e-4d5f-8a9b-0123456789ab"), "<uid>");
    assert_eq!(names.normalize_text("2026-01-01T00:00:05Z"), "<time>");
}

#[test]
fn normalizer_merges_pods_that_differ_only_in_generated_fields() {
    let pod = |suffix: &str, node: &str, ready: &str| {
        json!({"kind": "Pod", "metadata": {"name": format!("web-{suffix}"), "uid": suffix}, "spec": {"nodeName": node},
               "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": ready}]}})
    };
    let observe =
        |pods: &[Value]| Normalizer::new("test", RecordDetailLevel::Behavior).observe(pods, &[]);
    let state = observe(&[pod("bbbbb", "n1", "True"), pod("ccccc", "n2", "True")]);
    assert_eq!(state["Pod/web-xxxxx"]["copies"], 2);
    assert_eq!(state, observe(&[pod("zzzzz", "n3", "True"), pod("ddddd", "n3", "True")]));
    assert_ne!(state, observe(&[pod("bbbbb", "n1", "True"), pod("ccccc", "n2", "False")]));
}

/// A server on which every object exists after a given number of settle steps.
struct SlowServer {
    settles_left: u32,
}

impl ControlPlane for SlowServer {
    fn send(&mut self, request: &HttpRequest) -> Result<Response> {
        let name = request.path.rsplit('/').next();
        let exists = self.settles_left == 0 || name == Some("default");
        let body = if exists { json!({"metadata": {"name": name}}) } else { json!({}) };
        Ok(Response { code: 200, warnings: Vec::new(), body })
    }

    fn settle(&mut self) -> Result<Duration> {
        self.settles_left = self.settles_left.saturating_sub(1);
        Ok(Duration::from_secs(30))
    }
}

#[test]
fn wait_until_succeeds_or_times_out() {
    let mut situation = TestCase::new("test", 1, &[], RecordDetailLevel::Behavior);
    situation.delete(kinds::POD, "web");
    situation.wait_until(kinds::POD, "web", "/metadata/name", json!("web"));
    for (settles_left, response) in [(6, ""), (1000, TIMED_OUT)] {
        let records =
            driver::run_cases(&mut SlowServer { settles_left }, &[situation.clone()]).unwrap();
        assert_eq!(records[0].steps[3].response, response);
    }
}
