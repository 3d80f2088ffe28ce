//! Tests `prova grade` on a directory of student submissions.

use prova_course::embedded_assets;
use serde_json::Value;

use crate::teachers::{run_prova, test_dir, write_file};

const QUESTION: &str = "05-b-olay-kayboldu";
const PROGRAM: &str = "05-d-kendi-denetleyicin";

fn create_submissions_dir(name: &str) -> std::path::PathBuf {
    let dir = test_dir(name);
    let asset = |file| {
        embedded_assets::text(&embedded_assets::exercise_file_path(QUESTION, file)).expect(file)
    };
    let answer = format!("alistirmalar/{QUESTION}/answer.ron");
    write_file(&dir, &format!("sinif/Ayşe/odev/{answer}"), asset("solution.ron"));
    write_file(&dir, &format!("sinif/=1+1, x;@y/{answer}"), asset("yanlis.ron"));
    write_file(&dir, &format!("sinif/can/{answer}"), "(");
    write_file(&dir, &format!("sinif/can/alistirmalar/{PROGRAM}/src/main.rs"), "fn main() {}");
    write_file(&dir, "sinif/deniz/notlar.txt", "");
    dir
}

#[test]
fn csv_grades_escape_formula_like_names() {
    let (code, output) = run_prova("grade sinif --csv", &[], &create_submissions_dir("class-csv"));
    let expected = [
        &format!("\u{feff}student,passed,of,{QUESTION},{PROGRAM},ungraded,remarks\n"),
        "\"'=1+1, x;'@y\",0,2,failed,missing,0,",
        "Ayşe,1,2,passed,missing,0,",
        "can,0,2,invalid,not-graded,1,\"05-b: ",
        "deniz,0,2,missing,missing,0,",
    ];
    let mut remarks = output.as_str();
    for start in expected {
        assert!(remarks.starts_with(start), "{output}");
        remarks = remarks.split_once('\n').expect(&output).1;
    }
    let subjects = Vec::from_iter(remarks.lines().filter_map(|line| line.split(':').next()));
    assert_eq!(code, 0);
    assert!(subjects.ends_with(&["can, 05-b", "can, 05-d", "deniz"]), "{output}");
}

#[test]
fn text_and_json_report_why_a_submission_was_not_graded() {
    let dir = create_submissions_dir("class-text");
    let (_, output) = run_prova("--lang en grade sinif 05-d", &[], &dir);
    assert!(output.contains("can, 05-d: add --run-programs"), "{output}");
    assert!(output.contains("deniz: has no folder `alistirmalar`"), "{output}");
    let (_, output) = run_prova("grade sinif 05-b --json", &[], &dir);
    let grades: Value = serde_json::from_str(&output).expect(&output);
    assert_eq!(grades["students"][1]["passed"], 1, "{output}");
    assert!(grades["students"][2]["exercises"][0]["why"].is_string(), "{output}");
    assert!(!dir.join("sinif/can/.prova").exists());
}

#[test]
fn a_solution_shown_before_solving_is_remarked_even_without_the_progress_file() {
    let dir = create_submissions_dir("class-shown");
    let answer = format!("alistirmalar/{QUESTION}/answer.ron");
    let (honest, copier) = (dir.join("sinif/Ayşe/odev"), dir.join("sinif/can"));
    run_prova("learn 05-b --skip", &[], &copier);
    let solution = run_prova("learn 05-b --solution", &[], &copier).1;
    let lines: Vec<&str> = solution.lines().filter(|line| !line.trim().starts_with("//")).collect();
    [&honest, &copier].iter().for_each(|folder| write_file(folder, &answer, &lines.join("\n")));
    std::fs::remove_dir_all(copier.join(".prova")).unwrap();
    assert_eq!(run_prova("learn 05-b --once", &[], &honest).0, 0);
    assert_eq!(run_prova("learn 05-b --solution", &[], &honest).0, 0);
    let (_, output) = run_prova("grade sinif 05-b --plain --lang en", &[], &dir);
    assert!(output.contains(&format!("* can, {QUESTION}: the solution was shown")), "{output}");
    assert!(output.contains("+*") && !output.contains("* Ayşe"), "{output}");
}

#[test]
fn copied_journals_are_remarked_but_independent_and_empty_ones_are_not() {
    let dir = test_dir("class-copies");
    let ids = embedded_assets::exercise_ids();
    let id = ids.iter().find(|id| id.starts_with("03-x")).unwrap();
    let script = embedded_assets::text(&embedded_assets::exercise_file_path(id, "solution.sh"));
    let write = "kubectl create configmap note";
    let journals = [
        format!("at 600.25s\n{write}\nat 610s\n"),
        format!("# mine\r\nat 600.25s\r\n{write}\r\nat 620s\r\n"),
        format!("at 601s\n{write}\n"),
        "at 600s\n".to_owned(),
        "at 600s\n".to_owned(),
        script.unwrap().to_owned(),
    ];
    for (name, journal) in journals.iter().enumerate() {
        write_file(&dir, &format!("sinif/{name}/alistirmalar/{id}/journal.txt"), journal);
    }
    let grades: Value =
        serde_json::from_str(&run_prova("grade sinif --json", &[], &dir).1).unwrap();
    let column = |field: &str| {
        Value::from_iter((0..6).map(|row| grades["students"][row]["exercises"][0][field].clone()))
    };
    assert_eq!(column("same_journal_as").to_string(), r#"[["1"],["0"],[],[],[],[]]"#);
    assert_eq!(column("solution_shown").to_string(), "[false,false,false,false,false,true]");
}

#[test]
fn grade_fails_for_an_unknown_exercise_or_a_directory_without_students() {
    let dir = create_submissions_dir("class-errors");
    assert_eq!(run_prova("grade sinif 99", &[], &dir).0, 2);
    assert_eq!(run_prova("grade sinif/deniz", &[], &dir).0, 6);
    assert_eq!(run_prova("grade yok", &[], &dir).0, 6);
}
