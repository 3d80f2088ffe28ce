//! Tests that a class gets the same rows however it is packed and named, and that the later hand-in counts.

use std::io::{Cursor, Write as _};
use std::path::Path;

use proptest::prelude::*;
use prova_course::embedded_assets;
use prova_ui_texts::Lang;
use serde_json::Value;
use zip::write::SimpleFileOptions;

use crate::class_files::{entry, zip_of};
use crate::teachers::{run_prova, test_dir, write_file};

pub(crate) const EXERCISE: &str = "01-b-gece-nobeti";
/// Uploads under the students' own names.
const OWN_NAMES: [&str; 5] = ["ayse.zip", "burak", "Çağla Er.zip", "deniz.k", "2604.zip"];
/// Uploads that are named after the workspace or the exercise.
const OTHER_NAMES: [&str; 7] = [
    "alistirmalar.zip",
    "Alıştırmalar - Ece.zip",
    "alistirmalar (1).zip",
    "alistirmalar_fatma",
    "Alıştırmalar",
    "01-b-gul",
    "01-b-hakan.zip",
];

type File = (String, Vec<u8>);

pub(crate) fn answer(is_right: bool) -> String {
    let path = embedded_assets::exercise_file_path(EXERCISE, "solution.ron");
    let right = embedded_assets::text(&path).unwrap();
    if is_right { right.to_owned() } else { right.replace("siz", "küme") }
}

fn answer_path() -> String {
    format!("alistirmalar/{EXERCISE}/answer.ron")
}

/// A folder or zip file. One that is named after the exercise is that exercise's folder.
fn upload(name: &str, is_right: bool) -> Vec<File> {
    let files = if name.starts_with("01-b") {
        let task = embedded_assets::exercise_file_path(EXERCISE, "exercise.ron");
        let exercise =
            prova_course::localized_exercise(EXERCISE, Lang::Tr).unwrap().value.expect(&task);
        let revision = prova_course::exercise_revision::fingerprint(&exercise);
        vec![entry("answer.ron", &answer(is_right)), entry("revision.txt", &revision)]
    } else {
        vec![entry(&answer_path(), &answer(is_right))]
    };
    if name.ends_with(".zip") {
        vec![(name.to_owned(), zip_of(files))]
    } else {
        inside(name, &files)
    }
}

fn inside(folder: &str, files: &[File]) -> Vec<File> {
    files.iter().map(|(path, bytes)| (format!("{folder}/{path}"), bytes.clone())).collect()
}

fn write_all(files: &[File], dir: &Path) {
    for (path, bytes) in files {
        std::fs::create_dir_all(dir.join(path).parent().unwrap()).unwrap();
        std::fs::write(dir.join(path), bytes).unwrap();
    }
}

/// Each student's name and first result, and all that was printed.
pub(crate) fn grade(line: &str, dir: &Path) -> (Vec<String>, String) {
    let (exit, printed) = run_prova(line, &["--json", "--lang", "en"], dir);
    assert_eq!(exit, 0, "{printed}");
    let report: Value = serde_json::from_str(printed.lines().next().unwrap()).unwrap();
    let row = |row: &Value| format!("{} {}", row["name"], row["exercises"][0]["result"]);
    let rows = report["students"].as_array().unwrap().iter().map(row);
    (rows.map(|row| row.replace('"', "")).collect(), printed)
}

proptest! {
    #![proptest_config(crate::size::proptest_config(4, 60))]

    #[test]
    fn every_student_gets_one_row_however_the_class_is_packed(
        own_names in proptest::sample::subsequence(OWN_NAMES.to_vec(), 2..=3),
        other_names in proptest::sample::subsequence(OTHER_NAMES.to_vec(), 1..=3),
        marks in any::<[bool; 6]>(),
    ) {
        let (mut files, mut expected) = (Vec::new(), Vec::new());
        for (name, is_right) in own_names.iter().chain(&other_names).zip(marks) {
            files.extend(upload(name, is_right));
            let result = if is_right { "passed" } else { "failed" };
            expected.push(format!("{} {result}", name.trim_end_matches(".zip")));
        }
        expected.sort_unstable();

        let dir = test_dir("layouts-property");
        let wrapped = inside("class", &files);
        write_all(&inside("outer", &wrapped), &dir);
        std::fs::write(dir.join("class.zip"), zip_of(wrapped.clone())).unwrap();
        std::fs::write(dir.join("download.zip"), zip_of(wrapped)).unwrap();
        for input in ["outer/class", "outer", "class.zip", "download.zip"] {
            let mut rows = grade(&format!("grade {input}"), &dir).0;
            rows.sort_unstable();
            prop_assert_eq!(&rows, &expected, "{}", input);
        }
    }
}

#[test]
fn names_of_the_workspace_hide_no_class_and_split_no_student() {
    for (uploads, expected) in [
        ("x/alistirmalar.zip x/ben.zip", "alistirmalar ben"),
        (
            "x/alistirmalar.zip x/alistirmalar_a.zip x/alistirmalar_b",
            "alistirmalar alistirmalar_a alistirmalar_b",
        ),
        ("Alıştırmalar-1/ada.zip Alıştırmalar-1/ben", "ada ben"),
        ("alistirmalar/ada.zip alistirmalar/ben.zip alistirmalar/can", "ada ben can"),
        ("01-b-gece-nobeti/ada.zip 01-b-gece-nobeti/ben.zip 01-b-gece-nobeti/can", "ada ben can"),
        ("x/A_1_assignsubmission_file.zip x/ben", "A_1_assignsubmission_file ben"),
        ("ada/alistirmalar.zip ada/alistirmalar_son.zip", "ada"),
        ("Alıştırmalar/ada.zip Alıştırmalar/ben.zip", "ada ben"),
        (
            "A_1_assignsubmission_file/a.zip A_1_assignsubmission_onlinetext/b",
            "A_1_assignsubmission_file",
        ),
    ] {
        let dir = test_dir("layouts-names");
        for path in uploads.split(' ') {
            let (folder, name) = path.split_once('/').unwrap();
            write_all(&inside(folder, &upload(name, true)), &dir.join("class"));
        }
        let expected = Vec::from_iter(expected.split(' ').map(|name| format!("{name} passed")));
        assert_eq!(grade("grade class", &dir).0, expected, "{uploads}");
    }
}

#[test]
fn an_ambiguous_layout_gives_the_command_for_the_other_reading() {
    for (first, detected, other) in [
        ("try1", &["final passed", "try1 passed"][..], &["ada passed"][..]),
        ("alistirmalar", &["ada passed"], &["alistirmalar passed", "final passed"]),
    ] {
        let dir = test_dir("layouts-ambiguous");
        let files = inside("ada", &[upload(first, true), upload("final.zip", true)].concat());
        write_all(&files, &dir.join("class"));
        std::fs::write(dir.join("class.zip"), zip_of(files)).unwrap();
        for input in ["class", "class.zip"] {
            let (rows, printed) = grade(&format!("grade {input} 01-b --class erik"), &dir);
            assert!(rows == detected && !printed.contains("erik"), "{printed}");
            let command = printed.lines().find_map(|line| line.split_once("run: prova "));
            let (rows, printed) = grade(command.expect(&printed).1, &dir);
            assert!(rows == other && !printed.contains("was taken as"), "{printed}");
        }
        assert_eq!(run_prova("grade class --students-in ben", &[], &dir).0, 2);
    }
}

fn three_uploads() -> Vec<File> {
    ["ada.zip", "ben.zip", "can.zip"].map(|name| upload(name, true)).concat()
}

#[test]
fn a_class_beside_its_own_zip_has_one_row_for_each_student() {
    let files = inside("Odev", &three_uploads());
    for zipped in [files.clone(), three_uploads()] {
        let dir = test_dir("layouts-own-zip");
        write_all(&files, &dir.join("class"));
        std::fs::write(dir.join("class/Odev.zip"), zip_of(zipped)).unwrap();
        assert_eq!(grade("grade class", &dir).0, ["ada passed", "ben passed", "can passed"]);
    }
}

#[test]
fn a_class_beside_another_upload_gets_a_command_that_keeps_the_options() {
    for sibling in [upload("late.zip", true), vec![entry("notes/a.txt", "")]] {
        let dir = test_dir("layouts-sibling");
        write_all(&[inside("Odev", &three_uploads()), sibling].concat(), &dir.join("class"));
        let printed = grade("grade class --class erik --run-programs", &dir).1;
        let command = "run: prova grade class --class WORD --run-programs --students-in Odev";
        assert!(printed.contains(command) && !printed.contains("erik"), "{printed}");
        for folder in ["Odev", "class/Odev", "./class/Odev/"] {
            let rows = grade(&format!("grade class --students-in {folder}"), &dir).0;
            assert_eq!(rows[..3], ["ada passed", "ben passed", "can passed"], "{folder}");
        }
    }
}

#[test]
fn a_class_with_an_extra_level_beside_another_upload_gets_the_command_too() {
    let files = inside("Odev", &three_uploads());
    let unpacked = inside("Odev", &files);
    let zipped = vec![("Odev.zip".to_owned(), zip_of(files))];
    for (class, folder) in [(unpacked, "Odev/Odev"), (zipped, "Odev.zip/Odev")] {
        let dir = test_dir("layouts-extra-level");
        write_all(&[class, upload("late.zip", true)].concat(), &dir.join("class"));
        let command = format!("grade class --students-in {folder}");
        let printed = grade("grade class", &dir).1;
        assert!(printed.contains(&format!("run: prova {command}")), "{printed}");
        let rows = grade(&command, &dir).0;
        assert_eq!(rows, ["ada passed", "ben passed", "can passed", "late passed"]);
    }
}

#[test]
fn copies_of_an_exercise_in_a_workspace_are_one_student() {
    let dir = test_dir("layouts-copies");
    for suffix in ["", " - Copy", " - Copy (2)"] {
        write_all(&upload(&format!("{EXERCISE}{suffix}"), true), &dir.join("ada/alistirmalar"));
    }
    assert_eq!(grade("grade ada", &dir).0, ["ada passed"]);
}

#[test]
fn an_unpacked_answer_has_the_time_of_its_zip_unless_it_was_changed() {
    let dir = test_dir("layouts-unpacked");
    let (right, wrong) = (answer(true), answer(false));
    for (name, last, unpacked) in [("ada", &right, &wrong), ("ben", &wrong, &right)] {
        let files = [("odev.zip", dated_zip(&wrong, 0)), ("odev_son.zip", dated_zip(last, 30))];
        write_all(&files.map(|(file, bytes)| (format!("class/{name}/{file}"), bytes)), &dir);
        write_file(&dir, &format!("class/{name}/odev/{}", answer_path()), unpacked);
    }
    assert_eq!(grade("grade class", &dir).0, ["ada passed", "ben passed"]);
}

/// A zip file whose answer was saved at this minute after ten o'clock.
pub(crate) fn dated_zip(text: &str, minute: u8) -> Vec<u8> {
    let time = zip::DateTime::from_date_and_time(2026, 3, 2, 10, minute, 0).unwrap();
    let options = SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    archive.start_file(answer_path(), options.last_modified_time(time)).unwrap();
    archive.write_all(text.as_bytes()).unwrap();
    archive.finish().unwrap().into_inner()
}

#[test]
fn the_later_answer_counts_unless_it_is_untouched_or_barely_later() {
    let dir = test_dir("layouts-later");
    let (right, wrong) = (answer(true), answer(false));
    let start = embedded_assets::exercise_file_path(EXERCISE, "start.ron");
    let untouched = embedded_assets::text(&start).unwrap().to_owned();
    for (name, first, second, minute) in [
        ("ada", &wrong, &right, 2),
        ("ben", &right, &wrong, 30),
        ("can", &right, &untouched, 30),
        ("ece", &right, &wrong, 1),
    ] {
        let files = [("a.zip", dated_zip(first, 0)), ("b.zip", dated_zip(second, minute))];
        write_all(&files.map(|(file, bytes)| (format!("class/{name}/{file}"), bytes)), &dir);
    }
    // A file on the disk is saved now, which is long after the date in the zip.
    write_all(&[("class/gul/alistirmalar.zip".to_owned(), dated_zip(&wrong, 0))], &dir);
    write_file(&dir, &format!("class/gul/son/{EXERCISE}/answer.ron"), &right);

    let (rows, printed) = grade("grade class", &dir);
    assert_eq!(rows.join(", "), "ada passed, ben failed, can passed, ece passed, gul passed");
    let graded = |path: &str| format!("the mark is that of class/{path}/alistirmalar/{EXERCISE}");
    assert!(
        printed.contains(&(graded("ben/b.zip") + ", whose answer was saved later")),
        "{printed}"
    );
    assert!(printed.contains(&(graded("ece/a.zip") + "; these copies")), "{printed}");
}

#[test]
fn the_table_is_in_turkish_order_and_explains_its_zeros() {
    let dir = test_dir("layouts-table");
    let names =
        ["ali", "Cem", "Çağla", "Işık", "İpek", "Oya", "Ömer", "Suna", "S\u{327}ule", "Zeki"];
    for name in names {
        write_file(&dir, &format!("class/{name}/odev.docx"), "");
    }
    write_all(&upload("Zeki", true), &dir.join("class"));
    let printed = run_prova("grade class 2 --lang en", &[], &dir).1;
    let rows = printed.lines().skip(1).take(names.len()).filter_map(|line| line.split(' ').next());
    assert_eq!(Vec::from_iter(rows), names, "{printed}");
    assert!(printed.contains("were not graded: class/Oya/odev.docx"), "{printed}");
    assert!(
        printed.contains("chosen exercises: 20-a, ") && printed.contains("in: 01-b."),
        "{printed}"
    );
    assert!(!run_prova("grade class 01 --lang en", &[], &dir).1.contains("nobody"));
}

#[test]
fn a_table_of_any_release_is_replaced_by_one_that_ends_with_the_remarks() {
    let dir = test_dir("layouts-out");
    write_all(&upload("ada", true), &dir.join("class"));
    write_file(&dir, "class/ben.rar", "Rar!");
    for ending in ["", ",ungraded", ",ungraded,remarks"] {
        write_file(&dir, "marks.csv", &format!("student,passed,of,{EXERCISE}{ending}\n"));
        assert_eq!(run_prova("grade class --out marks.csv", &[], &dir).0, 0);
    }
    assert_eq!(run_prova("grade class --out marks.csv", &[], &dir).0, 0);
    let table = std::fs::read_to_string(dir.join("marks.csv")).unwrap();
    let rows =
        ";Notlandırılmayan;Açıklama (Prova)\r\nada;1;1;geçti;0;\r\nben;0;1;notlandırılmadı;1;";
    let (_, remarks) = table.split_once(rows).expect(&table);
    assert!(remarks.contains("class/ben.rar: "), "{table}");
}

#[test]
fn an_older_table_with_a_teachers_own_remarks_is_not_replaced() {
    let dir = test_dir("layouts-out-own-remarks");
    write_all(&upload("ada", true), &dir.join("class"));
    for headings in [
        format!("Ad Soyad;geçti;Alıştırma Sayısı;{EXERCISE};Notlandırılmayan;Açıklama"),
        format!("student;passed;of;{EXERCISE};ungraded;remarks"),
    ] {
        let table = format!("\u{feff}{headings}\r\nada;1;1;passed;0;late\r\n");
        write_file(&dir, "marks.csv", &table);
        assert_eq!(run_prova("grade class --out marks.csv", &[], &dir).0, 6, "{headings}");
        assert_eq!(std::fs::read_to_string(dir.join("marks.csv")).unwrap(), table);
    }
}
