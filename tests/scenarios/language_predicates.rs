//! Runs the table `language_predicates.txt`, and checks that it covers every predicate and expectation.
//!
//! Each paragraph of the table is one run, which all its rows share. `#` begins a comment.
//!
//! | Line | Meaning |
//! |---|---|
//! | `with FIELD: VALUE` | a field of the scenario |
//! | `at TIME ACTION` | a step |
//! | `EXPECTATION => RESULT` | a row |
//!
//! A result is `passed`, `failed` or `inconclusive`. Then come the code of the finding or remark, the codes of the
//! warnings, and after `?` the finding's suggestion.

use std::sync::Arc;

use prova_runner::{Run, RunOptions, RunReport, VerdictCause};
use prova_scenario::diagnostic::Diagnostic;
use prova_scenario::expect::EXPECTATIONS;
use prova_scenario::load::LoadOutcome;
use prova_scenario::source::{InMemorySources, Sources as _};
use prova_scenario::{Overrides, Plan, load};
use prova_ui_texts::Lang;

use crate::common::RepositoryFiles;
use crate::side_by_side::parallel_map;

/// The predicates that always have something to examine, because the loader checks all their arguments.
const NEVER_EMPTY: [&str; 1] = ["cordoned"];

fn read_file(extension: &str) -> String {
    let path = format!("tests/scenarios/language_predicates.{extension}");
    RepositoryFiles.read(&path).expect(&path)
}

fn load_scenario(fields: &str) -> LoadOutcome<Plan> {
    let sources = InMemorySources::new()
        .with("app.yaml", read_file("yaml"))
        .with("t.ron", format!("(title: \"t\", {fields})"));
    load(&["t.ron"], &Overrides::default(), &sources)
}

#[derive(Default)]
struct SharedRun {
    fields: String,
    steps: String,
    rows: Vec<Row>,
}

struct Row {
    expectation: String,
    result: String,
}

fn read_table() -> Vec<SharedRun> {
    let mut runs = Vec::new();
    for paragraph in read_file("txt").split("\n\n") {
        let mut run = SharedRun::default();
        for line in paragraph.lines().filter(|line| !line.starts_with('#')) {
            if let Some(field) = line.strip_prefix("with ") {
                run.fields += &format!("{field},\n");
            } else if let Some(step) = line.strip_prefix("at ") {
                let (at, action) = step.split_once(' ').expect(line);
                run.steps += &format!("(at: \"{at}\", do: {action}),\n");
            } else {
                let (expectation, result) = line.split_once(" => ").expect(line);
                run.rows.push(Row { expectation: expectation.into(), result: result.into() });
            }
        }
        runs.push(run);
    }
    runs
}

impl SharedRun {
    fn load(&self, expectations: &[&str]) -> (Plan, Vec<Diagnostic>) {
        let SharedRun { fields, steps, .. } = self;
        let expect = expectations.join(",\n");
        let loaded = load_scenario(&format!("{fields} steps: [{steps}], expect: [{expect}]"));
        let messages: Vec<String> =
            loaded.diagnostics.iter().map(|diagnostic| diagnostic.message(Lang::En)).collect();
        (loaded.value.unwrap_or_else(|| panic!("{messages:#?}")), loaded.diagnostics)
    }

    /// Describes each row whose result differs from the table.
    fn mismatches(&self) -> Vec<String> {
        let expectations: Vec<&str> = self.rows.iter().map(|row| &*row.expectation).collect();
        let (plan, diagnostics) = self.load(&expectations);
        let plan = Arc::new(plan);
        let report = Run::new(plan.clone(), RunOptions::default()).expect("a cluster").finish();

        let mut mismatches = Vec::new();
        for (number, row) in self.rows.iter().enumerate() {
            let span = plan.expect[number].span;
            let warnings = diagnostics.iter().filter(|warning| {
                warning.place.file == Default::default()
                    && (span.start..span.end).contains(&warning.place.span.start)
            });
            let actual = describe_result(&report, number, warnings);
            if actual != row.result {
                let outcome = &report.outcomes[number];
                mismatches.push(format!("{} => {actual}\n    {outcome:?}", row.expectation));
            }
        }

        // A suggested expectation must be ready to paste.
        let suggestions = self.rows.iter().filter_map(|row| row.result.split_once(" ? "));
        let suggestions = suggestions.map(|(_, text)| text).filter(|text| text.ends_with(')'));
        self.load(&suggestions.collect::<Vec<_>>());
        mismatches
    }
}

fn describe_result<'d>(
    report: &RunReport,
    number: usize,
    warnings: impl Iterator<Item = &'d Diagnostic>,
) -> String {
    let remarks = report.verdict.remarks.iter().filter_map(|remark| {
        let VerdictCause::Untested(found) = remark else { return None };
        Some(found)
    });
    let mut findings = report.verdict.untested().chain(remarks);
    let finding = findings.find(|found| found.expectation == Some(number));
    for lang in [Lang::Tr, Lang::En] {
        let text = finding.map(|found| found.text(lang)).unwrap_or_default();
        assert!(!text.contains('{'), "a placeholder is not filled: {text}");
    }

    let mut words = vec![report.verdict.expectation(number).word()];
    words.extend(finding.map(|found| found.code));
    words.extend(warnings.map(|warning| warning.code.code));
    if let Some(suggestion) = finding.and_then(|found| found.suggestion.as_deref()) {
        words.extend(["?", suggestion]);
    }
    words.join(" ")
}

#[test]
fn every_row_has_its_result() {
    let mismatches = parallel_map(&read_table(), SharedRun::mismatches).concat();
    assert!(mismatches.is_empty(), "the runs give\n{}", mismatches.join("\n"));
}

/// The keywords of all predicates, as the parser lists them for an unknown one.
fn predicate_keywords() -> Vec<String> {
    let loaded = load_scenario("expect: [always(that: unknown())]");
    let arguments = loaded.diagnostics[0].words(Lang::En);
    let (_, choices) = arguments.iter().find(|(name, _)| *name == "choices").expect("the choices");
    choices.split(", ").map(str::to_owned).collect()
}

#[test]
fn table_shows_every_predicate_true_false_and_with_nothing_to_examine() {
    let rows: Vec<Row> = read_table().into_iter().flat_map(|run| run.rows).collect();
    let has_row = |beginnings: &[String], is_result: &dyn Fn(&str) -> bool| {
        let is_about = |row: &Row| beginnings.iter().any(|text| row.expectation.starts_with(text));
        rows.iter().any(|row| is_about(row) && is_result(&row.result))
    };
    let is_inconclusive = |result: &str| result.starts_with("inconclusive");
    let mut missing = Vec::new();
    let mut require = |keyword: &str, asserting: &[String], any: &[String]| {
        for status in ["passed", "failed"] {
            if !has_row(asserting, &|result| result == status) {
                missing.push(format!("{keyword}: {status}"));
            }
        }
        if !NEVER_EMPTY.contains(&keyword) && !has_row(any, &is_inconclusive) {
            missing.push(format!("{keyword}: inconclusive"));
        }
    };

    let keywords = predicate_keywords();
    assert!(keywords.len() >= 24, "{keywords:?}");
    for keyword in &keywords {
        // Under the first three, `passed` shows that the predicate is true and `failed` that it is false.
        let beginnings = ["always", "eventually", "settles", "never"]
            .map(|expectation| format!("{expectation}(that: {keyword}("));
        require(keyword, &beginnings[..3], &beginnings);
    }
    for keyword in EXPECTATIONS {
        let beginnings = [format!("{keyword}(")];
        require(keyword, &beginnings, &beginnings);
    }
    assert!(missing.is_empty(), "add these rows to language_predicates.txt: {missing:#?}");
}

#[test]
fn amount_in_the_wrong_unit_gets_a_warning_and_its_correction_gets_none() {
    let step = |action: &str| format!("steps: [(at: \"30s\", do: {action})]");
    let node = |field: &str| format!("cluster: (nodes: [(name: \"n1\", {field})])");
    let image = |field: &str| format!("cluster: (images: {{\"shop\": ({field})}})");
    for (fields, written, meant) in [
        (step(r#"memory_leak("deployment/web", "@")"#), "2000m", "2000Mi"),
        (step(r#"fill_disk("deployment/web", by: "@")"#), "500", "500Mi"),
        (step(r#"slow_link(node("n1"), node("n2"), latency: "@")"#), "200m", "200ms"),
        (step(r#"slow_disk(etcd(1), "@")"#), "1m", "1ms"),
        (step(r#"slow_app("deployment/web", "@")"#), "300m", "300ms"),
        (step(r#"resize("deployment/web", requests: {"cpu": "@"})"#), "500", "500m"),
        (step(r#"resize("deployment/web", limits: {"memory": "@"})"#), "512m", "512Mi"),
        (node(r#"cpu: "@""#), "4Gi", "4"),
        (node(r#"cpu: "@""#), "500M", "500m"),
        (node(r#"memory: "@""#), "16", "16Gi"),
        (image(r#"request_cpu: "@""#), "20m", "20ms"),
        (image(r#"start: "@""#), "500m", "500ms"),
        (
            r#"traffic: [(name: "c", service: "web", rate: constant(1), timeout: "@")]"#.into(),
            "500m",
            "500ms",
        ),
        (r#"expect: [requests(p99_at_most: "@")]"#.into(), "250m", "250ms"),
    ] {
        let suggestions = |amount: &str| {
            let text = format!("apply: [\"app.yaml\"], {}", fields.replace('@', amount));
            let loaded = load_scenario(&text);
            assert!(loaded.value.is_some(), "{text}: {:?}", loaded.diagnostics);
            let warnings =
                loaded.diagnostics.into_iter().filter(|found| found.code.code == "P0590");
            warnings
                .map(|warning| warning.help_text(Lang::En).unwrap_or_default())
                .collect::<Vec<_>>()
        };
        assert_eq!(suggestions(written), [format!("example: \"{meant}\"")], "{fields}");
        assert!(suggestions(meant).is_empty(), "{fields}");
    }
}
