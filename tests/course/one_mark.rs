//! Student, teacher and CI see one mark, and looking at a hand-in changes nothing.

use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

use prova_course::embedded_assets;
use prova_course::exam::{ExamFile, ExamSettings};

use crate::class_layouts::{EXERCISE, answer, grade};
use crate::exams::repaired;
use crate::teachers::{run_prova, test_dir, write_file};

/// Runs Prova in `dir` as the user whose data folder is `data`.
fn run_as(data: &Path, line: &str, dir: &Path) -> (i32, String) {
    std::fs::create_dir_all(dir).unwrap();
    let mut command = crate::program::command();
    command.args(line.split(' ')).args(["--lang", "en"]).current_dir(dir);
    let output = command.env("XDG_DATA_HOME", data).env_remove("PROVA_CLASS").output().unwrap();
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), printed)
}

fn answer_path() -> String {
    format!("alistirmalar/{EXERCISE}/answer.ron")
}

fn read(dir: &Path, name: &str) -> String {
    std::fs::read_to_string(dir.join(name)).unwrap_or_default()
}

#[test]
#[cfg_attr(windows, ignore = "needs symbolic links, which Wine 8.0 lacks")]
fn student_ci_and_teacher_follow_the_same_links() {
    let dir = test_dir("one-mark-links");
    let (class, folder) = (dir.join("class"), format!("alistirmalar/{EXERCISE}"));
    write_file(&class, &format!("ada/{}", answer_path()), &answer(true));
    write_file(&class, &format!("ben/{folder}/second.ron"), &answer(true));
    write_file(&class, "can/mine.ron", &answer(true));
    for (name, link, target, result) in [
        ("ben", answer_path(), format!("ben/{folder}/second.ron"), "not-graded"),
        ("can", answer_path(), "can/mine.ron".to_owned(), "not-graded"),
        ("ece", answer_path(), format!("ada/{}", answer_path()), "not-graded"),
        ("gul", folder.clone(), format!("ada/{folder}"), "not-graded"),
    ] {
        let student = class.join(name);
        std::fs::create_dir_all(student.join(&link).parent().unwrap()).unwrap();
        crate::links::symlink(&class.join(target), &student.join(link));

        let (exit, printed) = run_prova("learn 01-b --once", &[], &student);
        assert_eq!(exit == 0, result == "passed", "{name}: {printed}");
        let printed = run_prova("learn 01-b --once --json", &[], &student).1;
        assert!(printed.contains(&format!(r#""result":"{result}""#)), "{name}: {printed}");
        let (rows, printed) = grade("grade class 01-b", &dir);
        assert!(rows.contains(&format!("{name} {result}")), "{printed}");
    }
}

#[test]
fn a_file_that_is_not_handed_in_does_not_count_for_the_student() {
    let (dir, id) = (test_dir("one-mark-outside"), "05-a-fazla-kopya");
    let solution = embedded_assets::text(&embedded_assets::exercise_file_path(id, "solution.ron"));
    let folder = dir.join("alistirmalar").join(id);
    for (file, counts) in
        [("extra.yaml", true), ("../../extra.yaml", false), (".extra.yaml", false)]
    {
        let text = solution.unwrap().replacen("apply: [", &format!("apply: [\"{file}\", "), 1);
        write_file(&folder, "scenario.ron", &text);
        write_file(&folder, file, "{apiVersion: v1, kind: ConfigMap, metadata: {name: extra}}");
        let printed = run_prova("learn 05-a --once --lang en", &[], &dir).1;
        assert_eq!(printed.contains("count for the mark"), !counts, "{file}: {printed}");
    }
}

#[test]
fn a_hand_in_neither_takes_progress_nor_gives_any() {
    let dir = test_dir("one-mark-progress");
    let (data, ada) = (dir.join("data"), dir.join("ada"));
    for line in ["learn 01-b --once", "learn 01-b --skip", "learn 01-b --solution"] {
        run_as(&data, line, &dir.join("own"));
    }
    let before = read(&data, "prova/ilerleme.ron");
    assert!(before.contains("skipped"), "{before}");

    write_file(&ada, &answer_path(), &answer(true));
    assert_eq!(run_as(&data, "learn 01-b --once", &ada).0, 0);
    assert!(!ada.join(answer_path()).with_file_name(".solution-shown").exists());
    assert_eq!(read(&data, "prova/ilerleme.ron"), before);

    for (name, folder) in [("ben", "Alistirmalar/"), ("can", ""), ("ece", "odev/alistirmalar/")] {
        let student = dir.join(name);
        write_file(&student, &format!("{folder}{EXERCISE}/answer.ron"), &answer(true));
        run_as(&data, "learn 01-b --once", &student);
        assert!(!student.join(answer_path()).with_file_name(".solution-shown").exists(), "{name}");
    }

    // A folder above one of the user's own workspaces is new too.
    let new = dir.join("new");
    run_as(&data, "learn 01-b --once", &new.join("course"));
    run_as(&data, "learn 01-b --once", &new);
    assert!(new.join(answer_path()).with_file_name(".solution-shown").exists());
    run_as(&data, "learn 02-a --skip", &new);
    assert!(read(&data, "prova/ilerleme.ron").contains("02-a"));
}

#[test]
fn a_handed_in_exam_file_does_not_take_the_teachers_repair() {
    let dir = test_dir("one-mark-exam");
    let settings =
        ExamSettings { topics: vec!["services".into()], level: 1, parts: 1, minutes: None };
    let code = settings.issue("plum", "ada").unwrap();
    let (data, ada) = (dir.join("data"), dir.join("ada"));
    write_file(&data, &format!("prova/exams/{}", code.file_name()), &repaired(code).to_text());
    write_file(&ada, &code.file_name(), &ExamFile::start(code, 1_000).to_text());

    for _ in 0..2 {
        let (exit, printed) = run_as(&data, &format!("exam {code} --check"), &ada);
        assert!(exit == 1 && printed.contains("has other work"), "{printed}");
    }
    assert_eq!(run_as(&data, &format!("exam {code} --check"), &dir.join("new")).0, 0);
}

#[test]
fn a_folder_beside_the_exercises_is_not_graded_by_the_surrounding_workspace() {
    let dir = test_dir("one-mark-surrounding");
    write_file(&dir, &answer_path(), &answer(true));
    for (folder, result) in [
        (String::new(), "passed"),
        (format!("{EXERCISE}/notes"), "passed"),
        ("practice-config-1-13".to_owned(), "passed"),
        ("class/ben".to_owned(), "missing"),
        (format!("{EXERCISE}-ben"), "missing"),
        ("ben".to_owned(), "missing"),
        ("01-b-ben".to_owned(), "missing"),
        ("23-a-own".to_owned(), "passed"),
    ] {
        let current = dir.join("alistirmalar").join(&folder);
        write_file(&current, "revision.txt", "1234\n");
        let printed = run_as(&dir.join("data"), "learn 01-b --once --json", &current).1;
        assert!(printed.contains(&format!(r#""result":"{result}""#)), "{folder}: {printed}");
    }
}

#[test]
fn an_exercise_of_another_course_is_reported_as_not_graded() {
    let dir = test_dir("one-mark-course");
    let ada = dir.join("class/ada");
    write_file(&ada, &answer_path(), &answer(true));
    write_file(&dir, &format!("class/ben/{}", answer_path()), &answer(true));
    write_file(&ada, "alistirmalar/2024-1-notlar/n.yaml", "kind: Pod\n");
    for name in ["23-a-own", "23-a-own-old", "backup", "practice-config-1-13", "exam-config-1-13"] {
        write_file(&ada, &format!("alistirmalar/{name}/revision.txt"), "1234\n");
        write_file(&ada, &format!("alistirmalar/{name}/web.yaml"), "kind: Pod\n");
    }

    for _ in 0..2 {
        let (exit, printed) = run_prova("grade class --out t.csv --lang en", &[], &dir);
        assert!(exit == 0 && printed.contains("`--course`"), "{printed}");
        assert!(read(&dir, "t.csv").contains("ada;1;2;passed;not-graded;1;"), "{printed}");
    }
    assert_eq!(grade("grade class 23", &dir).0, ["ada not-graded", "ben missing"]);
    assert!(!grade("grade class 01", &dir).1.contains("--course"));
}

#[test]
fn a_later_copy_that_passes_leaves_a_failing_answer_to_the_teacher() {
    let dir = test_dir("one-mark-copies");
    for (name, original, copy, copy_hour) in [
        ("ada", false, true, 3),
        ("ben", false, true, 1),
        ("can", false, false, 3),
        ("ece", true, false, 3),
    ] {
        for (folder, is_right, hour) in
            [("alistirmalar", original, 2), ("alistirmalar 2", copy, copy_hour)]
        {
            let path = format!("class/{name}/{folder}/{EXERCISE}/answer.ron");
            write_file(&dir, &path, &answer(is_right));
            let file = std::fs::File::options().write(true).open(dir.join(path)).unwrap();
            file.set_modified(UNIX_EPOCH + Duration::from_secs(1_700_000_000 + hour * 3_600))
                .unwrap();
        }
    }

    let (rows, printed) = grade("grade class", &dir);
    assert_eq!(rows, ["ada not-graded", "ben failed", "can failed", "ece passed"]);
    let both = format!(
        "ada/alistirmalar/{EXERCISE} does not pass, but the copy class/ada/alistirmalar 2/"
    );
    assert!(printed.contains(&both), "{printed}");
}

#[test]
fn a_table_is_not_written_under_the_name_of_a_workbook() {
    let dir = test_dir("one-mark-workbook");
    write_file(&dir, "list.csv", "Can\n");
    write_file(&dir, &format!("class/ada/{}", answer_path()), &answer(true));
    for line in ["exam list.csv --secret plum", "grade class"] {
        let (exit, printed) = run_prova(line, &["--out", "new.xlsx"], &dir);
        assert!(
            exit == 6 && printed.contains(".csv") && !dir.join("new.xlsx").exists(),
            "{printed}"
        );
    }
}
