//! A learner whose exercise has changed is told so, keeps their work and is not blamed.

use prova::course::{Progress, State, exercise, progress, revision, shelf};
use serde_json::{Value, json};

use crate::folder::{Folder, Output, words};
use crate::stored::{KEYS, PROGRESS};

const CHANGED: &str = "This exercise has changed since you began";
const MAY_HAVE: &str = "This exercise may have changed";
const BLAME: &str = "must stay as it was";

/// The teacher's exercise in the course of 0.1.0, and the learner's copy of it.
const ID: &str = "21-a-ikinci-kasa";
const START: &str = "course/scenarios/exercises/21-a-ikinci-kasa/start.ron";
const RULES: &str = "course/scenarios/exercises/21-a-ikinci-kasa/exercise.ron";
const TASK: &str = "course/scenarios/exercises/21-a-ikinci-kasa/text.md";
const OWN: &str = "alistirmalar/21-a-ikinci-kasa/scenario.ron";

fn learn(folder: &Folder, flags: &str) -> Output {
    folder.run(&format!("learn 21-a --course course {flags}"))
}

fn graded(output: &Output) -> Value {
    output.json()["exercises"][0].clone()
}

fn progress(folder: &Folder) -> Progress {
    progress::parse(PROGRESS, &folder.text(PROGRESS)).value.unwrap()
}

/// A folder in which this version has laid the teacher's exercise out.
fn begun(name: &str) -> Folder {
    let folder = Folder::of_release(name);
    folder.write(KEYS, "()");
    assert_eq!(learn(&folder, "--reset").code, 0);
    folder
}

fn move_the_fault(folder: &Folder, file: &str) {
    folder.replace(file, "at: \"60s\"", "at: \"70s\"");
}

#[test]
fn a_changed_exercise_is_announced_without_blame_and_nothing_is_lost() {
    let folder = begun("changed");
    folder.replace(OWN, "replicas: 1", "replicas: 2");
    move_the_fault(&folder, START);
    let before = (folder.text(OWN), progress(&folder));
    for flags in ["--once", "--line"] {
        let output = learn(&folder, flags);
        assert!(output.says(CHANGED) && output.says(&format!("learn {ID} --reset")), "{output:?}");
        assert!(output.code == 1 && !output.says(BLAME), "{output:?}");
    }
    let output = learn(&folder, "--once --json");
    let grade = graded(&output);
    assert_eq!((&grade["result"], &grade["changed"]), (&json!("failed"), &json!(true)));
    assert!(output.says(CHANGED) && output.says("--reset") && !output.says(BLAME), "{output:?}");
    assert_eq!((folder.text(OWN), progress(&folder)), before);

    assert!(learn(&folder, "--reset").says("scenario.ron.eski-2"));
    assert_eq!(folder.text(&format!("{OWN}.eski-2")), before.0);
    folder.replace(OWN, "replicas: 1", "replicas: 2");
    let output = learn(&folder, "--once");
    assert!(output.code == 0 && !output.says("has changed"), "{output:?}");
}

#[test]
fn the_dashboard_announces_it_until_the_learner_begins_again() {
    let folder = begun("dashboard");
    move_the_fault(&folder, START);
    let open = |keys: &str| folder.run_with(&words("dashboard --plain --course course"), keys);
    let output = open("l\n21-a\n");
    assert!(output.says(CHANGED) && output.says("r: begins the current"), "{output:?}");
    assert!(!output.says(BLAME), "{output:?}");
    open("l\n21-a\nr\nselect 4\nenter\n");
    assert!(folder.text(OWN).contains("70s"));
    let output = open("l\n21-a\n");
    assert!(output.says("İkinci kasa") && !output.says(CHANGED), "{output:?}");
}

#[test]
fn a_change_of_the_checks_counts_and_a_change_of_prose_does_not() {
    let folder = begun("prose");
    folder.replace(RULES, "Kaç kasa isteniyor?", "Kaç kasa gerekir?");
    folder.replace(RULES, "Her an hazır", "Her zaman hazır");
    folder.write(TASK, "Bir kasa daha açın.\n");
    let start = folder.text(START).replace("Kantin", "Okul kantini").replace('\n', "\r\n");
    folder.write(START, &format!("// Yeni bir açıklama.\r\n{start}"));
    assert_eq!(graded(&learn(&folder, "--once --json"))["changed"], false);
    folder.replace(RULES, "from: \"45s\"", "from: \"40s\"");
    assert!(learn(&folder, "--once").says(CHANGED));
}

#[test]
fn a_learner_who_changes_what_must_stay_is_told_that() {
    let folder = begun("own-change");
    move_the_fault(&folder, OWN);
    let output = learn(&folder, "--once");
    assert!(output.says(BLAME) && !output.says("This exercise"), "{output:?}");
    assert_eq!(progress(&folder).exercises[ID].attempts, 2);
}

#[test]
fn an_own_exercise_begun_under_0_1_0_is_judged_by_what_its_folder_shows() {
    let folder = Folder::of_release("own-unchanged");
    assert!(!learn(&folder, "--once").says("This exercise"));
    // From then on its revision is known.
    move_the_fault(&folder, START);
    assert!(learn(&folder, "--once").says(CHANGED));

    let folder = Folder::of_release("own-start");
    move_the_fault(&folder, START);
    let output = learn(&folder, "--once");
    assert!(output.says(MAY_HAVE) && output.says("--reset") && !output.says(BLAME), "{output:?}");
    assert_eq!(graded(&learn(&folder, "--once --json"))["changed"], Value::Null);

    let folder = Folder::of_release("own-task");
    folder.write(TASK, "Üç kasa açın.\n");
    assert!(learn(&folder, "--once").says(CHANGED));
    learn(&folder, "--reset");
    assert_eq!(folder.text(&format!("alistirmalar/{ID}/text.md")), "Üç kasa açın.\n");
}

#[test]
fn a_solution_that_no_longer_passes_stays_done() {
    let folder = begun("solved");
    folder.replace(OWN, "replicas: 1", "replicas: 2");
    assert_eq!(learn(&folder, "--once").code, 0);
    let before = progress(&folder);
    folder.replace(RULES, "\"deployment/kasa\", 1", "\"deployment/kasa\", 2");
    // As under 0.1.0, only the progress knows.
    folder.remove(&format!("alistirmalar/{ID}/revision.txt"));
    let output = learn(&folder, "--once");
    assert!(output.code == 1 && output.says("solved the exercise before"), "{output:?}");
    assert_eq!((before.state(ID), progress(&folder)), (State::Done, before));
}

#[test]
fn a_file_of_an_earlier_revision_is_recognized_by_its_content() {
    for (id, file) in [
        ("03-a-sirala", "answer.ron"),
        ("12-b-oy-bolunmesi", "scenario.ron"),
        ("12-c-bolunmeyi-kur", "scenario.ron"),
    ] {
        let folder = Folder::empty("earlier");
        let once = || folder.run(&format!("learn {id} --once"));
        assert!(!once().says("This exercise"), "{id}");
        let earlier = shelf::text(&shelf::path_of(id, "earlier.ron")).unwrap();
        folder.write(&format!("alistirmalar/{id}/{file}"), earlier);
        let output = once();
        assert!(output.says(CHANGED) && !output.says(BLAME), "{output:?}");
    }
}

#[test]
fn a_built_in_exercise_begun_under_0_1_0_has_changed_if_its_fingerprint_has() {
    let released = include_str!("../../src/course/revisions-0.1.0.txt");
    assert_eq!(released.lines().count(), 69);
    let folder = Folder::empty("built-in");
    let mut unchanged = 0;
    for (id, begun) in released.lines().filter_map(|line| line.split_once(' ')) {
        let exercise = exercise(id).unwrap().value.unwrap();
        folder.write(&revision::workspace_path(&exercise, "text.md"), exercise.text());
        let is_same = revision::fingerprint(&exercise) == begun;
        let found = revision::RevisionStatus::from_workspace(&exercise, &folder);
        assert_eq!(found.notice().is_none(), is_same, "{id}");
        unchanged += usize::from(is_same);
    }
    assert!(unchanged > 0);
}

#[test]
fn fingerprints_are_made_as_learners_folders_hold_them() {
    let folder = begun("fingerprint");
    assert_eq!(folder.text(&format!("alistirmalar/{ID}/revision.txt")), "be35aaaf4f398d49\n");
}

#[test]
fn verify_takes_as_many_seeds_as_sweep() {
    let folder = Folder::empty("seeds");
    let verify = folder.run("learn --verify --seeds 1000001");
    let sweep = folder.run("sweep first-pod --seeds 1..1000001");
    assert!(verify.says("at most"), "{verify:?}");
    assert_eq!((verify.code, verify.stderr), (2, sweep.stderr));
}
