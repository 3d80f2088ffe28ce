//! Tests how missed seeds decide a mark, and that they give a remark.

use std::path::{Path, PathBuf};

use prova_course::exercise_attempt::{FIRST_SEED, MORE_SEEDS, class_seeds};
use serde_json::Value;

use crate::teachers::{run_prova, test_dir, write_file};

const EXERCISE: &str = "23-a-luck";
const WORD: &str = "erik";
const DEMAND: &str = "The pod has a known name";
const SCENARIO: &str = r##"(title: "Luck", until: "15s", cluster: (nodes: [(name: "n")]), apply: [inline(r#"
    {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
     template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "nginx:1"}]}}}}"#)])"##;

/// For each seed, a predicate that holds only on that seed, which decides the name of the pod.
fn predicates(seeds: impl Iterator<Item = u64>, dir: &Path) -> Vec<String> {
    let predicate = |seed| {
        let line = format!("kubectl answer.ron --seed {seed} -- get pods -o name");
        format!("exists({:?})", run_prova(&line, &[], dir).1.trim())
    };
    seeds.map(predicate).collect()
}

/// A class with one answer.
fn class_dir(name: &str) -> PathBuf {
    let dir = test_dir(name);
    write_file(&dir, "answer.ron", SCENARIO);
    write_file(&dir, &format!("class/ada/alistirmalar/{EXERCISE}/scenario.ron"), SCENARIO);
    dir
}

/// Writes an exercise that the answer passes on just the seeds of these predicates.
fn write_exercise(predicates: &[String], dir: &Path) {
    let exercise = format!(
        r#"(id: "{EXERCISE}", chapter: "01-orkestra-sefi", title: "Luck", kind: O, minutes: 1, hints: [],
            checks: [(name: "name", that: eventually(that: any([{}]), note: "{DEMAND}"))])"#,
        predicates.join(", ")
    );
    for (file, text) in [("exercise.ron", &*exercise), ("text.md", "Luck"), ("start.ron", "()")] {
        write_file(dir, &format!("course/scenarios/exercises/{EXERCISE}/{file}"), text);
    }
}

fn grade(options: &str, dir: &Path) -> String {
    run_prova(&format!("grade class --course course --lang en {options}"), &[], dir).1
}

#[test]
fn an_answer_may_miss_a_quarter_of_the_secret_seeds_and_no_more() {
    let dir = class_dir("secret-seeds");
    let public = predicates(FIRST_SEED..=*MORE_SEEDS.end(), &dir);
    let secret = predicates(class_seeds(WORD, EXERCISE).take(15), &dir);
    for (missed, result, exit) in [(6, "failed", 1), (5, "passed", 0)] {
        write_exercise(&[&public, &secret[..20 - missed]].concat(), &dir);
        let line = format!("learn 23-a --once --json --class {WORD} --course ../../course");
        let (code, printed) = run_prova(&line, &[], &dir.join("class/ada"));
        assert!(code == exit && printed.contains(DEMAND), "{printed}");

        let printed = grade(&format!("--class {WORD} --json"), &dir);
        let report: Value = serde_json::from_str(&printed).expect(&printed);
        let mark = &report["students"][0]["exercises"][0];
        assert!(mark["result"] == result && mark["seeds"]["passed"] == 20, "{mark}");
        let remark = mark["remarks"].as_array().unwrap().last().unwrap().as_str().unwrap();
        assert!(remark.starts_with(&format!("fails on {missed} of 20 secret seeds")), "{remark}");
        assert!(remark.contains(DEMAND), "{remark}");
        assert!(class_seeds(WORD, EXERCISE).all(|seed| !printed.contains(&seed.to_string())));
    }
}

#[test]
fn one_missed_public_seed_fails_with_a_remark_in_every_form_of_output() {
    let dir = class_dir("public-seeds");
    write_exercise(&predicates(FIRST_SEED..*MORE_SEEDS.end(), &dir), &dir);
    let remark = format!("fails on 1 of 20 public seeds: “{DEMAND}”");
    for options in ["--json", "--html page"] {
        let printed = grade(options, &dir);
        assert!(printed.contains(&remark), "{options}: {printed}");
    }
    let table = grade("--csv", &dir);
    assert!(table.contains("ada,0,1,failed") && table.contains(&remark), "{table}");
    assert!(std::fs::read_to_string(dir.join("page")).unwrap().contains(&remark));
}
