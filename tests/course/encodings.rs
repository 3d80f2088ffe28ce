//! Tests what teachers and students get for a file that was saved in a code page.

use prova_course::embedded_assets;
use serde_json::Value;

use crate::teachers::{run_prova, test_dir, write_file};

#[test]
fn a_class_list_that_is_not_utf8_is_refused_with_the_way_out() {
    let dir = test_dir("encodings-list");
    let unmarked = "Can\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (list, place) in [(b"Can\nAy\xfee\n".to_vec(), "a.csv:2:"), (unmarked, "a.csv:1:")] {
        std::fs::write(dir.join("a.csv"), list).unwrap();
        let (exit, printed) = run_prova("exam a.csv --secret plum --lang en", &[], &dir);
        assert_eq!(exit, 3, "{printed}");
        for part in [place, "“CSV UTF-8”", ".xlsx"] {
            assert!(printed.contains(part), "{printed}");
        }
    }
}

#[test]
fn a_table_of_codes_that_is_not_utf8_is_neither_used_nor_overwritten() {
    let dir = test_dir("encodings-table");
    write_file(&dir, "a.csv", "Can\nAyşe\n");
    write_file(&dir, "in/Can/notes.txt", "");
    let issue = || run_prova("exam a.csv --secret plum --lang en --out codes.csv", &[], &dir);
    assert_eq!(issue().0, 0);
    let table = std::fs::read_to_string(dir.join("codes.csv")).unwrap();
    let (before, after) = table.split_once('ş').unwrap();
    let saved = [before.as_bytes(), b"\xfe", after.as_bytes()].concat();
    std::fs::write(dir.join("codes.csv"), &saved).unwrap();

    let (exit, printed) = issue();
    assert!(exit == 6 && printed.contains("line 3 is not UTF-8"), "{printed}");
    assert_eq!(std::fs::read(dir.join("codes.csv")).unwrap(), saved);
    let (exit, printed) = run_prova("grade in --exam codes.csv --lang en", &[], &dir);
    assert!(exit == 3 && printed.contains("codes.csv:3:"), "{printed}");
}

#[test]
fn a_workbook_is_not_overwritten_and_gets_no_advice_on_encodings() {
    let dir = test_dir("encodings-workbook-out");
    write_file(&dir, "a.csv", "Can\n");
    std::fs::write(dir.join("a.xlsx"), b"PK\x03\x04\x14\0\xfe").unwrap();
    let (exit, printed) = run_prova("exam a.csv --secret plum --lang en --out a.xlsx", &[], &dir);
    assert!(exit == 6 && printed.contains("not the kind of file"), "{printed}");
}

#[test]
fn looking_at_an_incident_keeps_a_journal_with_invalid_bytes() {
    let dir = test_dir("encodings-journal");
    assert_eq!(run_prova("learn 03-x -- create configmap note", &[], &dir).0, 0);
    let mut folders = std::fs::read_dir(dir.join("alistirmalar")).unwrap();
    let journal = folders.next().unwrap().unwrap().path().join("journal.txt");
    let saved = [b"# \xf6dev\n".to_vec(), std::fs::read(&journal).unwrap()].concat();
    std::fs::write(&journal, &saved).unwrap();

    let (exit, printed) = run_prova("learn 03-x --lang en -- get configmap note", &[], &dir);
    assert!(exit == 0 && printed.contains("P0008"), "{printed}");
    assert_eq!(std::fs::read(&journal).unwrap(), saved);
}

#[test]
fn an_answer_with_invalid_bytes_passes_or_is_not_graded() {
    const ID: &str = "05-b-olay-kayboldu";
    let dir = test_dir("encodings-answer");
    let file = format!("ada/alistirmalar/{ID}/answer.ron");
    write_file(&dir, &file, "");
    let asset =
        |name| embedded_assets::text(&embedded_assets::exercise_file_path(ID, name)).unwrap();
    for (comment, answer, result) in [
        (&b"// \xf6dev\n"[..], asset("solution.ron"), "passed"),
        (b"// \xf6dev\n", asset("start.ron"), "not-graded"),
        (b"// \xf6dev\n", "(", "not-graded"),
        (b"(\0\n\0", "", "not-graded"),
        (b"\0\x01\x02", "", "invalid"),
        ("// \u{fffd}dev\n".as_bytes(), asset("start.ron"), "failed"),
    ] {
        std::fs::write(dir.join(&file), [comment, answer.as_bytes()].concat()).unwrap();
        let (_, printed) = run_prova("learn 05-b --once --json --lang en", &[], &dir.join("ada"));
        let report: Value = serde_json::from_str(&printed).expect(&printed);
        assert_eq!(report["exercises"][0]["result"], result, "{printed}");

        let (_, table) = run_prova("grade . 05-b --csv --lang en", &[], &dir);
        assert!(table.contains(&format!(",1,{result},")), "{table}");
        let (_, shown) = run_prova("learn 05-b --once --lang en", &[], &dir.join("ada"));
        for output in [printed, table, shown] {
            // Only some outputs show the advice of the error P0009.
            if result != "invalid" {
                assert_eq!(output.contains("UTF-8"), result != "failed", "{output}");
            }
        }
    }
}

#[test]
fn notes_with_invalid_bytes_get_the_warning() {
    let dir = test_dir("encodings-notes");
    write_file(&dir, "notes/a.md", "");
    std::fs::write(dir.join("notes/a.md"), b"# Pod\nd\xfc\xf0\xfcm\n").unwrap();
    for notes in ["notes", "notes/a.md"] {
        let (_, printed) =
            run_prova("dashboard first-pod --plain --lang en --lesson", &[notes], &dir);
        assert!(printed.contains("a.md:2:2: ") && printed.contains("P0008"), "{printed}");
    }
}
