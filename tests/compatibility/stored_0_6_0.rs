//! Tests that a session with typed `etcdctl`, and the exam files of release 0.6.0, still load and behave the same.
//!
//! Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_6_0.rs`, and lesson positions in
//! `tests/dashboard/lesson_content.rs`.

use crate::folder::{TestDir, split_args};
use crate::stored_0_2_0::run_ok;

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.6.0", name)
}

#[test]
fn typed_etcdctl_commands_keep_their_answers() {
    let output = samples("answers").run("run session.ron");
    for answer in [
        "answer: /course/teacher ada",
        // This transfer names no endpoint, and the first member is a follower.
        "answer: Leadership transferred from 3 to 1",
        "answer: etcd-1: revision 517, DB size 678304 B, in use 678304 B, leader etcd-1, raft term 2,",
        "answer: Leadership transferred from 1 to 2",
        "answer: etcd-1, started, learner=false; etcd-2, started, learner=false; etcd-3,",
        "answer: lease 00010000000000e9 granted with TTL(600s)",
        "a snapshot of etcd was saved: backup.db",
        "the leader of etcd (etcd-2) crashed",
    ] {
        assert!(output.contains(answer), "{answer}: {output:?}");
    }
}

#[test]
fn a_session_restores_its_keys_and_the_pod_that_it_names() {
    let script = "etcdctl get /course --prefix\nkubectl get pods -l inspected=true -o name\n";
    let output =
        samples("session").run_with_stdin(&split_args("shell session.ron --at 45s"), script);
    assert_eq!(output.stdout, "/course/teacher\nada\npod/web-f9f6ccfdf-b477w\n", "{output:?}");
}

#[test]
fn lists_with_row_numbers_or_reformatted_ids_give_the_same_codes() {
    let folder = samples("codes");
    for list in ["numbered", "class"] {
        let options = "--secret plum-kettle-march --topics services --parts 1";
        run_ok(&folder, &format!("exam {list}.csv {options} --out {list}-again.csv"));
        let [stored, issued] =
            ["codes", "again"].map(|name| folder.read_file(&format!("{list}-{name}.csv")));
        assert_eq!(issued, stored);
    }
}

#[test]
fn a_handed_in_file_gets_the_same_grade() {
    let grades = run_ok(&samples("grade"), "grade handed-in --exam class-codes.csv --csv");
    assert!(grades.contains("Ada Lovelace,20230001,,,100,100,graded,"), "{grades:?}");
}
