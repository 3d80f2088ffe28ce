//! That the comparison can fail, that normalisation hides only chance, and that the records are current.

use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};

use crate::Result;
use crate::allowed::Allowed;
use crate::client::{Client, Response};
use crate::commands::{self, Selection, agreed, judge, situation_of, stored};
use crate::driver::{self, Server, TIMED_OUT};
use crate::generators::GENERATORS;
use crate::kinds;
use crate::names::Names;
use crate::normalize::Normalizer;
use crate::record::{self, Record};
use crate::situation::{Detail, Request, Situation};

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

fn records(text: &str) -> Vec<Record> {
    record::parse(text).unwrap()
}

fn verdict(played: &str, allowed: &str) -> Result<String> {
    judge(&records(REAL), &records(played), Allowed::parse(allowed).unwrap(), true, "again")
}

#[test]
fn equal_records_agree() {
    assert_eq!(verdict(REAL, "").unwrap(), "1 of 1 situations agree with the real control plane");
}

#[test]
fn a_changed_field_fails_with_its_place_and_the_command_that_repeats_it() {
    let report = verdict(&REAL.replace(r#""succeeded":2"#, r#""succeeded":1"#), "").unwrap_err();
    let expected = "jobs:1\n  step 4, after PATCH Job/work: Job/work.status.succeeded\n    \
                    real    2\n    Prova   1\n  repeat: again jobs:1\n0 of 1 situations";
    assert!(report.starts_with(expected), "{report}");
}

#[test]
fn every_other_change_of_a_record_fails() {
    for (from, to, place) in [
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
        let report = verdict(&REAL.replace(from, to), "").unwrap_err();
        assert!(report.contains(place), "{place}\n{report}");
    }
    assert!(verdict("", "").unwrap_err().contains("was not played"));
    assert!(judge(&[], &[], Allowed::parse("").unwrap(), false, "").is_err());
}

#[test]
fn an_allowed_difference_passes_only_as_it_is_written() {
    assert!(verdict(&REAL.replace("is immutable", "may not change"), OTHER_WORDING).is_ok());
    let more = REAL.replace("422 Invalid: field is immutable", "400 Invalid: field may not change");
    assert!(verdict(&more, OTHER_WORDING).unwrap_err().contains("0 of 1"));
}

#[test]
fn an_allowed_difference_that_does_not_occur_fails_the_whole_test_only() {
    let report = verdict(REAL, OTHER_WORDING).unwrap_err();
    assert!(report.contains("no longer occurs") && report.contains("The wording of a refusal"));
    let allowed = Allowed::parse(OTHER_WORDING).unwrap();
    assert!(judge(&records(REAL), &records(REAL), allowed, false, "").is_ok());
}

#[test]
fn an_allowed_difference_needs_a_reason_a_version_and_a_rule() {
    for key in ["reason", "version", "rules"] {
        let error = Allowed::parse(&OTHER_WORDING.replace(key, "other")).err().unwrap();
        assert!(error.contains(key), "{error}");
    }
    assert!(commands::allowed().is_ok());
}

#[test]
fn only_a_record_that_repeats_is_kept() {
    let first = records(REAL);
    assert_eq!(agreed(&first, &first).0.len(), 1);
    assert!(agreed(&first, &records(&REAL.replace("201", "409"))).0.is_empty());
    assert!(agreed(&first, &[]).0.is_empty());
    let stuck = records(&REAL.replace("> rest", &format!("> rest => {TIMED_OUT}")));
    assert!(agreed(&stuck, &stuck).0.is_empty());
}

#[test]
fn a_record_is_written_as_it_was_read() {
    assert_eq!(records(REAL)[0].to_text(), REAL);
    assert_eq!(records(REAL)[0].moments[3].state["Job/work"]["status"], json!({"succeeded": 2}));
    assert!(record::parse("> rest\n").unwrap_err().contains("line 1"));
}

#[test]
fn the_stored_records_are_of_todays_generators_and_cover_them_all() {
    let all = stored().unwrap();
    let mut listings = BTreeSet::new();
    for record in &all {
        let situation = situation_of(record).unwrap();
        assert_eq!(situation.steps.len(), record.moments.len(), "{}", record.name);
        listings.insert(situation.listing());
    }
    assert!(listings.len() >= 300, "{} different situations", listings.len());
    for generator in &GENERATORS {
        let own =
            all.iter().filter(|record| record.generator_and_seed().unwrap().0 == generator.name);
        assert!(own.count() >= 15, "{}", generator.name);
    }
    assert!(situation_of(&records(REAL)[0]).unwrap_err().contains("record-differential jobs 1"));
}

#[test]
fn a_bad_selection_is_refused() {
    for words in ["job", "jobs:", "jobs:9..1", "jobs:1..99999999"] {
        assert!(Selection::parse(words).is_err(), "{words}");
    }
}

#[test]
fn the_client_refuses_a_server_that_is_not_on_loopback() {
    for server in ["https://192.0.2.1:6443", "https://example.com:6443", "http://127.0.0.1:6443"] {
        let error =
            Client::from_text(&format!("- cluster:\n    server: {server}\n")).err().unwrap();
        assert!(error.contains("is not https://127.0.0.1"), "{error}");
    }
}

#[test]
fn generated_values_in_text_are_replaced_and_written_ones_stay() {
    let mut names = Names::new("jobs-1");
    names.learn_hash("5d8f7c9b64");
    assert_eq!(
        names.replace(
            "pod \"jobs-1/web-5d8f7c9b64-x2k9q\" at 10.244.1.7, not web-alpha at 192.0.2.1."
        ),
        "pod \"$NS/web-hash1-xxxxx\" at <ip>, not web-alpha at 192.0.2.1."
    );
    assert_eq!(names.replace("0b1f6a52-1c3e-4d5f-8a9b-0123456789ab"), "<uid>");
    assert_eq!(names.replace("2026-01-01T00:00:05Z"), "<time>");
}

#[test]
fn pods_that_differ_only_by_chance_are_counted_and_others_are_not() {
    let pod = |suffix: &str, node: &str, ready: &str| {
        json!({"kind": "Pod", "metadata": {"name": format!("web-{suffix}"), "uid": suffix}, "spec": {"nodeName": node},
               "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": ready}]}})
    };
    let observe = |pods: &[Value]| Normalizer::new("test", Detail::Behavior).observe(pods, &[]);
    let state = observe(&[pod("bbbbb", "n1", "True"), pod("ccccc", "n2", "True")]);
    assert_eq!(state["Pod/web-xxxxx"]["copies"], 2);
    assert_eq!(state, observe(&[pod("zzzzz", "n3", "True"), pod("ddddd", "n3", "True")]));
    assert_ne!(state, observe(&[pod("bbbbb", "n1", "True"), pod("ccccc", "n2", "False")]));
}

/// A server on which every object exists after a number of rests.
struct Late {
    rests_left: u32,
}

impl Server for Late {
    fn send(&mut self, request: &Request) -> Result<Response> {
        let name = request.path.rsplit('/').next();
        let exists = self.rests_left == 0 || name == Some("default");
        let body = if exists { json!({"metadata": {"name": name}}) } else { json!({}) };
        Ok(Response { code: 200, warnings: Vec::new(), body })
    }

    fn rest(&mut self) -> Result<Duration> {
        self.rests_left = self.rests_left.saturating_sub(1);
        Ok(Duration::from_secs(30))
    }
}

#[test]
fn a_rest_waits_for_its_condition_but_not_for_ever() {
    let mut situation = Situation::new("test", 1, &[], Detail::Behavior);
    situation.delete(kinds::POD, "web");
    situation.rest_until(kinds::POD, "web", "/metadata/name", json!("web"));
    for (rests_left, response) in [(6, ""), (1000, TIMED_OUT)] {
        let records = driver::play(&mut Late { rests_left }, &[situation.clone()]).unwrap();
        assert_eq!(records[0].moments[3].response, response);
    }
}
