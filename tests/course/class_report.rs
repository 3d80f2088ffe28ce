//! Tests what the class report shows, with and without the exam's secret word.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::path::Path;

use prova::course::exam::ExamCode;
use prova::course::practice;
use prova::texts::escaping::escape_xml;

use crate::handed_in::issue_codes;
use crate::teachers::{run_prova, test_dir, write_file};

fn page(options: &str, dir: &Path) -> String {
    let (exit, printed) = run_prova(&format!("grade in --html page.html {options}"), &[], dir);
    assert_eq!(exit, 0, "{printed}");
    std::fs::read_to_string(dir.join("page.html")).unwrap()
}

fn cause_of(code: ExamCode) -> String {
    practice::cause_names(&code.requests().unwrap()[0]).concat()
}

fn repair_of(code: ExamCode) -> String {
    practice::repair_script(&code.requests().unwrap()[0]).unwrap()
}

#[test]
fn causes_appear_only_for_codes_that_the_secret_word_fits() {
    let dir = test_dir("class-report-secret");
    let codes = issue_codes("=Ada Er\n\u{200e}Can Ak\n", &dir);
    std::fs::create_dir(dir.join("in")).unwrap();
    let hidden = page("--exam codes.csv", &dir)
        + &run_prova("grade in --exam codes.csv --json", &[], &dir).1;
    assert!(codes.iter().all(|code| !hidden.contains(&cause_of(*code))), "{hidden}");
    let shown = page("--exam codes.csv --secret plum --lang en", &dir);
    assert!(codes.iter().all(|code| shown.contains(&cause_of(*code))), "{shown}");
    assert!(!shown.contains("does not fit"), "{shown}");
    let (exit, printed) = run_prova("grade in --exam codes.csv --secret pear --lang en", &[], &dir);
    assert!(exit == 2 && printed.contains("fits no code"), "{printed}");

    // A student adds the real code to a list of their own.
    write_file(&dir, "me.csv", "Me\n");
    let list = run_prova("exam me.csv -q --secret pear --topics storage", &[], &dir).1;
    write_file(&dir, "mixed.csv", &format!("{list}=Ada Er,,,,{}\n", codes[0]));
    let mixed = page("--exam mixed.csv --secret pear --lang en", &dir);
    assert!(mixed.contains("does not fit") && !mixed.contains(&cause_of(codes[0])), "{mixed}");
    assert!(!mixed.contains(&escape_xml(repair_of(codes[0]).trim())), "{mixed}");
    write_file(&dir, "own.json", &crate::exams::repaired(codes[0]).to_text());
    assert_eq!(run_prova("grade own.json --secret pear --details-for me", &[], &dir).0, 2);
}
