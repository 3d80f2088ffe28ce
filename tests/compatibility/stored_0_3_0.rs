//! Tests that a sample of every file format that release 0.3.0 added still loads and behaves the same.
//!
//! The exam, the journal and the session each name a pod. Browser storage is tested in
//! `src/ui/web/tests/workbench/stored_0_3_0.rs`.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;

const CODE: &str = "8WRE-30RT-A31C-S7XM-59AM-0ZG1";
const OWN_INCIDENT: &str = "practice-canteen-1-5_257";

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.3.0", name)
}

#[test]
fn the_same_class_and_secret_word_give_the_same_codes() {
    let folder = samples("codes");
    let command = "exam class.csv --secret plum-kettle-march --topics services,config --minutes 60";
    let codes = run_ok(&folder, command).stdout;
    assert!(
        codes.contains(CODE) && codes.lines().eq(folder.read_file("codes.csv").lines()),
        "{codes}"
    );
}

#[test]
fn a_handed_in_file_earns_the_points_of_its_repaired_part() {
    let grades = run_ok(&samples("grade"), "grade handed-in --exam codes.csv --csv");
    assert!(grades.contains("ada@example.edu,,50,0,50,graded,"), "{grades:?}");
    assert!(grades.contains("cahit@example.edu,,0,0,0,missing,"), "{grades:?}");
}

#[test]
fn a_code_opens_the_pods_that_its_handed_in_file_names() {
    let folder = samples("exam");
    let pod = "transfers-58d9d94d6b-gh77m";
    assert!(folder.read_file(&format!("handed-in/exam-{CODE}.json")).contains(pod));
    run_ok(&folder, &format!("exam {CODE} --part 2 -- get pod {pod} -n finance-cvnn"));
}

#[test]
fn a_practice_journal_replays_its_repair_and_its_deletion() {
    let folder = samples("practice");
    let pods =
        run_ok(&folder, "practice services --seed 42 -- get pods -n metrics -l app=writer -o name");
    assert_eq!(pods.stdout, "pod/writer-fd97dffd-8lc8l\npod/writer-fd97dffd-vgh77\n");
    let grade = run_ok(&folder, "practice services --seed 42 --once --json").json();
    assert_eq!(grade["exercises"][0]["result"], "passed", "{grade}");
    let topics = run_ok(&folder, "practice --list --json").json();
    let solved = topics["topics"].as_array().unwrap().iter().filter(|topic| topic["solved"] == 1);
    assert!(solved.map(|topic| &topic["name"]).eq(["services"]), "{topics}");
}

#[test]
fn a_shell_session_replays_its_label_its_deletion_and_its_input_to_a_container() {
    let folder = samples("shell");
    let kubectl = |line: &str| run_ok(&folder, &format!("kubectl session.ron -- {line}")).stdout;
    assert_eq!(kubectl("get pods -o name -l inspected=true"), "pod/web-58d66c48db-9v769\n");
    assert_eq!(kubectl("get pods -o name -l !inspected"), "pod/web-58d66c48db-wz6rq\n");
    assert_eq!(kubectl("exec web-58d66c48db-9v769 -- cat /tmp/note"), "written in 0.3.0\n");
}

#[test]
fn a_cause_of_a_teacher_gives_the_same_incident_and_its_journal_repairs_it() {
    let folder = samples("cause");
    let command = "practice canteen --seed 5 --course course";
    assert_eq!(run_ok(&folder, &format!("{command} --json")).json()["id"], OWN_INCIDENT);
    run_ok(&folder, &format!("{command} --once --json"));
    folder.remove(&format!("alistirmalar/{OWN_INCIDENT}/journal.txt"));
    let replicas = "get deployment intake -n metrics -o jsonpath={.spec.replicas}";
    assert_eq!(run_ok(&folder, &format!("{command} -- {replicas}")).stdout, "0");
    assert_eq!(folder.run(&format!("{command} --once --json")).code, 1);
}
