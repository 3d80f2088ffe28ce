//! When an exercise changes, the learner is notified, keeps their work and gets no forbidden-edit error.

use prova_course::{
    ExerciseState, LearnerProgress, embedded_assets, exercise_revision, learner_progress,
    localized_exercise,
};
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use crate::folder::{CommandOutput, TestDir, split_args};
use crate::stored::{KEYS, PROGRESS};

const CHANGED: &str = "This exercise has changed since you began";
const MAYBE_CHANGED: &str = "This exercise may have changed";
const FORBIDDEN_EDIT: &str = "must stay as it was";

/// The ID of the teacher's exercise in the 0.1.0 sample course, and the location of the learner's copy.
const ID: &str = "21-a-ikinci-kasa";
const START: &str = "course/scenarios/exercises/21-a-ikinci-kasa/start.ron";
const RULES: &str = "course/scenarios/exercises/21-a-ikinci-kasa/exercise.ron";
const TASK: &str = "course/scenarios/exercises/21-a-ikinci-kasa/text.md";
const LEARNER_FILE: &str = "alistirmalar/21-a-ikinci-kasa/scenario.ron";

fn run_learn(folder: &TestDir, flags: &str) -> CommandOutput {
    folder.run(&format!("learn 21-a --course course {flags}"))
}

fn first_exercise_grade(output: &CommandOutput) -> Value {
    output.json()["exercises"][0].clone()
}

fn read_progress(folder: &TestDir) -> LearnerProgress {
    learner_progress::parse(PROGRESS, &folder.read_file(PROGRESS)).value.unwrap()
}

/// A directory in which the current version has set up the teacher's exercise.
fn started_exercise(name: &str) -> TestDir {
    let folder = TestDir::with_release_files(name);
    folder.write(KEYS, "()");
    assert_eq!(run_learn(&folder, "--reset").code, 0);
    folder
}

fn postpone_fault(folder: &TestDir, file: &str) {
    folder.replace(file, "at: \"60s\"", "at: \"70s\"");
}

#[test]
fn changed_exercise_is_reported_and_work_is_preserved() {
    let folder = started_exercise("changed");
    folder.replace(LEARNER_FILE, "replicas: 1", "replicas: 2");
    postpone_fault(&folder, START);
    let before = (folder.read_file(LEARNER_FILE), read_progress(&folder));
    for flags in ["--once", "--line"] {
        let output = run_learn(&folder, flags);
        assert!(
            output.contains(CHANGED) && output.contains(&format!("learn {ID} --reset")),
            "{output:?}"
        );
        assert!(output.code == 1 && !output.contains(FORBIDDEN_EDIT), "{output:?}");
    }
    let output = run_learn(&folder, "--once --json");
    let grade = first_exercise_grade(&output);
    assert_eq!((&grade["result"], &grade["changed"]), (&json!("failed"), &json!(true)));
    assert!(
        output.contains(CHANGED) && output.contains("--reset") && !output.contains(FORBIDDEN_EDIT),
        "{output:?}"
    );
    assert_eq!((folder.read_file(LEARNER_FILE), read_progress(&folder)), before);

    assert!(run_learn(&folder, "--reset").contains("scenario.ron.eski-2"));
    assert_eq!(folder.read_file(&format!("{LEARNER_FILE}.eski-2")), before.0);
    folder.replace(LEARNER_FILE, "replicas: 1", "replicas: 2");
    let output = run_learn(&folder, "--once");
    assert!(output.code == 0 && !output.contains("has changed"), "{output:?}");
}

#[test]
fn dashboard_reports_a_changed_exercise_until_reset() {
    let folder = started_exercise("dashboard");
    postpone_fault(&folder, START);
    let open =
        |keys: &str| folder.run_with_stdin(&split_args("dashboard --plain --course course"), keys);
    let output = open("l\n21-a\n");
    assert!(output.contains(CHANGED) && output.contains("r: begins the current"), "{output:?}");
    assert!(!output.contains(FORBIDDEN_EDIT), "{output:?}");
    open("l\n21-a\nr\nselect 4\nenter\n");
    assert!(folder.read_file(LEARNER_FILE).contains("70s"));
    let output = open("l\n21-a\n");
    assert!(output.contains("İkinci kasa") && !output.contains(CHANGED), "{output:?}");
}

#[test]
fn exercise_revision_changes_when_checks_are_edited_but_not_text() {
    let folder = started_exercise("prose");
    folder.replace(RULES, "Kaç kasa isteniyor?", "Kaç kasa gerekir?");
    folder.replace(RULES, "Her an hazır", "Her zaman hazır");
    folder.write(TASK, "Bir kasa daha açın.\n");
    let start = folder.read_file(START).replace("Kantin", "Okul kantini").replace('\n', "\r\n");
    folder.write(START, &format!("// Yeni bir açıklama.\r\n{start}"));
    assert_eq!(first_exercise_grade(&run_learn(&folder, "--once --json"))["changed"], false);
    folder.replace(RULES, "from: \"45s\"", "from: \"40s\"");
    assert!(run_learn(&folder, "--once").contains(CHANGED));
}

#[test]
fn editing_a_read_only_part_of_an_exercise_is_reported() {
    let folder = started_exercise("own-change");
    postpone_fault(&folder, LEARNER_FILE);
    let output = run_learn(&folder, "--once");
    assert!(output.contains(FORBIDDEN_EDIT) && !output.contains("This exercise"), "{output:?}");
    assert_eq!(read_progress(&folder).exercises[ID].attempts, 2);
}

#[test]
fn detects_changes_to_custom_exercise_started_in_older_release() {
    let folder = TestDir::with_release_files("own-unchanged");
    assert!(!run_learn(&folder, "--once").contains("This exercise"));
    // The first run recorded the exercise's revision, so later changes are detected.
    postpone_fault(&folder, START);
    assert!(run_learn(&folder, "--once").contains(CHANGED));

    let folder = TestDir::with_release_files("own-start");
    postpone_fault(&folder, START);
    let output = run_learn(&folder, "--once");
    assert!(
        output.contains(MAYBE_CHANGED)
            && output.contains("--reset")
            && !output.contains(FORBIDDEN_EDIT),
        "{output:?}"
    );
    assert_eq!(first_exercise_grade(&run_learn(&folder, "--once --json"))["changed"], Value::Null);

    let folder = TestDir::with_release_files("own-task");
    folder.write(TASK, "Üç kasa açın.\n");
    assert!(run_learn(&folder, "--once").contains(CHANGED));
    run_learn(&folder, "--reset");
    assert_eq!(folder.read_file(&format!("alistirmalar/{ID}/text.md")), "Üç kasa açın.\n");
}

#[test]
fn solved_exercise_stays_done_when_its_solution_no_longer_passes() {
    let folder = started_exercise("solved");
    folder.replace(LEARNER_FILE, "replicas: 1", "replicas: 2");
    assert_eq!(run_learn(&folder, "--once").code, 0);
    let before = read_progress(&folder);
    folder.replace(RULES, "\"deployment/kasa\", 1", "\"deployment/kasa\", 2");
    // Remove the revision file, so that only the progress file remains, as in release 0.1.0.
    folder.remove(&format!("alistirmalar/{ID}/revision.txt"));
    let output = run_learn(&folder, "--once");
    assert!(output.code == 1 && output.contains("solved the exercise before"), "{output:?}");
    assert_eq!((before.state(ID), read_progress(&folder)), (ExerciseState::Done, before));
}

#[test]
fn file_from_an_older_exercise_revision_is_detected_by_content() {
    for (id, file) in [
        ("03-a-sirala", "answer.ron"),
        ("12-b-oy-bolunmesi", "scenario.ron"),
        ("12-c-bolunmeyi-kur", "scenario.ron"),
    ] {
        let folder = TestDir::empty("earlier");
        let once = || folder.run(&format!("learn {id} --once"));
        assert!(!once().contains("This exercise"), "{id}");
        let earlier =
            embedded_assets::text(&embedded_assets::exercise_file_path(id, "earlier.ron")).unwrap();
        folder.write(&format!("alistirmalar/{id}/{file}"), earlier);
        let output = once();
        assert!(output.contains(CHANGED) && !output.contains(FORBIDDEN_EDIT), "{output:?}");
    }
}

#[test]
fn detects_changes_to_built_in_exercise_started_in_older_release() {
    let released = include_str!("../../src/teaching/course/exercises/revisions-0.1.0.txt");
    assert_eq!(released.lines().count(), 69);
    let folder = TestDir::empty("built-in");
    let mut unchanged = 0;
    for (id, begun) in released.lines().filter_map(|line| line.split_once(' ')) {
        let exercise = localized_exercise(id, Lang::Tr).unwrap().value.unwrap();
        folder.write(&exercise_revision::workspace_path(&exercise, "text.md"), exercise.text());
        // The runs of these exercises have changed, but their answers still pass.
        let is_equivalent = ["02-b", "09-f", "12-a", "14-c"].contains(&&id[..4]);
        let is_same = exercise_revision::fingerprint(&exercise) == begun || is_equivalent;
        let found = exercise_revision::RevisionStatus::from_workspace(&exercise, &folder);
        assert_eq!(found.notice().is_none(), is_same, "{id}");
        unchanged += usize::from(is_same);
    }
    assert!(unchanged > 0);
}

#[test]
fn exercise_of_0_12_0_counts_as_changed_only_if_an_answer_that_passed_can_fail() {
    let folder = TestDir::empty("begun-in-0.12.0");
    for (id, begun, is_changed) in [
        ("04-x-duran-yayin-hatti", "c303ce7428a2fa4a", false),
        ("06-x-baslamayan-rapor", "1bdf4e7b35319056", false),
        ("09-b-son-musteri", "42b1b82f1008e19c", true),
        ("09-y-stok-yanit-vermiyor", "71492de9afaf5035", true),
        ("10-x-kesilmeyen-faturalar", "4b7f8a8a5bbe953b", false),
        ("19-b-cronjob", "7321d17327735888", false),
    ] {
        let exercise = localized_exercise(id, Lang::Tr).unwrap().value.unwrap();
        folder.write(&exercise_revision::workspace_path(&exercise, "revision.txt"), begun);
        let found = exercise_revision::RevisionStatus::from_workspace(&exercise, &folder);
        assert_eq!(found.notice().is_some(), is_changed, "{id}");
    }
}

#[test]
fn exercise_fingerprint_is_stable() {
    let folder = started_exercise("fingerprint");
    assert_eq!(folder.read_file(&format!("alistirmalar/{ID}/revision.txt")), "be35aaaf4f398d49\n");
}

#[test]
fn verify_has_the_same_seed_limit_as_sweep() {
    let folder = TestDir::empty("seeds");
    let verify = folder.run("learn --verify --seeds 1000001");
    let sweep = folder.run("sweep first-pod --seeds 1..1000001");
    assert!(verify.contains("at most"), "{verify:?}");
    assert_eq!((verify.code, verify.stderr), (2, sweep.stderr));
}
