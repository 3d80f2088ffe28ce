//! Tests each kind of exercise, predictions, quizzes and progress in the workbench.

use prova_course::lesson_progress::{AnswerOutcome, LessonProgress};
use prova_course::quiz::localized_quiz;
use prova_dashboard::hosting::LESSONS_FILE;
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use super::{Bench, assert_has, items};
use crate::compatibility::{repository_file, stored_files};
use crate::page::expect_string;

fn exercise(id: &str) -> Value {
    json!({"do": "exercise", "id": id})
}

#[test]
fn a_manifest_passes_only_after_the_last_seed_and_only_while_it_is_right() {
    let mut bench = Bench::open(exercise("09-a"));
    assert!(bench.verdict().is_null() && bench.files.is_empty());
    let start = bench.state["files"][0].clone();
    let save = |text: &Value| json!({"do": "save", "files": {expect_string(&start["name"]): text}});
    bench.send(save(&json!("kind: [")));
    assert_eq!(bench.verdict()["status"], "invalid");
    bench.call(save(&json!(repository_file(
        "scenarios/exercises/09-a-bos-rehber/solution/servis.yaml"
    ))));
    bench.tick_while(|state| state["exercise"]["verdict"]["seeds"].is_null());
    assert_has(&bench.verdict()["summary"], "Provisional");
    assert_eq!(bench.state["progress"]["exercises"]["09-a-bos-rehber"], "tried");
    bench.tick_while(|state| state["exercise"]["verdict"]["status"] == "grading");
    assert_eq!(bench.verdict()["status"], "passed");
    assert_eq!(
        bench.verdict()["seeds"]["done"],
        prova_dashboard::exercise_panel::SeedResults::all()
    );
    assert_eq!(bench.state["progress"]["exercises"]["09-a-bos-rehber"], "done");
    let answers =
        |bench: &Bench| bench.reload(json!({"do": "layout"})).state["progress"]["answers"].clone();
    assert_eq!(answers(&bench), json!({}));
    bench.send(save(&start["text"]));
    assert_eq!(answers(&bench), json!({"09-a-bos-rehber": "failing"}));
    assert_eq!(bench.verdict()["status"], "failed");
    assert!(bench.state["exercise"]["debrief"].is_null());
}

#[test]
fn a_correction_has_the_neutral_label_of_the_terminal() {
    let mut bench = Bench::open(exercise("01-a"));
    let start = items(&bench.state["files"]).iter().find(|file| file["label"] == "bilet.yaml");
    let start = start.expect("the starter file").clone();
    let text = expect_string(&start["text"]).replace("replicas: 1", "replicas: 3");
    bench.send(json!({"do": "save", "files": {expect_string(&start["name"]): text}}));
    let note = expect_string(&bench.verdict()["note"]);
    assert!(note.starts_with("Note: ") && note.contains("app: bilet"), "{note}");
}

#[test]
fn a_solved_exercise_on_elections_shows_raft() {
    let mut bench = Bench::open(exercise("12-a"));
    assert_has(&bench.state["exercise"]["questions"][0]["options"], "etcd-1");
    let names = items(&bench.state["exercise"]["questions"]).iter();
    let answers: Value =
        names.map(|question| expect_string(&question["name"])).zip(["etcd-2", "2"]).collect();
    bench.send(json!({"do": "check", "answers": answers}));
    assert_eq!(bench.verdict()["status"], "passed");
    let shown = items(&bench.state["picture"]["views"]).iter().find(|view| view["current"] == true);
    assert_eq!(shown.expect("a view")["key"], "raft:");
}

#[test]
fn questions_offer_their_choices_and_are_graded_together() {
    let mut bench = Bench::open(exercise("01-b"));
    assert_has(&bench.state["exercise"]["questions"][0]["options"], "cluster");
    let names: Vec<_> = items(&bench.state["exercise"]["questions"])
        .iter()
        .map(|question| expect_string(&question["name"]))
        .collect();
    let check = |answers: &str| json!({"do": "check", "answers": names.iter().zip(answers.split(' ')).collect::<Value>()});
    bench.send(check("you"));
    assert!(bench.state["exercise"]["questions"][1]["error"].is_string() && bench.files.is_empty());
    bench.send(check("you you you you"));
    assert_eq!(bench.verdict()["status"], "failed");
    bench.send(check("cluster you cluster you"));
    assert_eq!(bench.reload(exercise("01-b")).verdict()["status"], "passed");
}

#[test]
fn an_incident_hides_its_views_allows_only_kubectl_and_survives_a_reload() {
    let mut bench = Bench::open(exercise("03-x"));
    bench.send(json!({"do": "select", "key": "node:n1"}));
    assert!(["picture", "objects", "selection"].iter().all(|part| bench.state[part].is_null()));
    bench.rest();
    bench.send(json!({"do": "check"}));
    assert_eq!(bench.verdict()["status"], "failed");
    (0..3).for_each(|_| bench.send(json!({"do": "hint"})));
    assert_eq!(bench.state["picture"]["breaks"], json!([]));
    assert!(
        bench.state["selection"].is_object() && bench.state["selection"]["explanation"].is_null()
    );
    assert!(
        items(&bench.state["selection"]["actions"])
            .iter()
            .all(|action| action["command"].is_string())
    );
    bench.run("kubectl set image deployment/kampanya kampanya=nginx:alpine");

    let mut bench = bench.reload(exercise("03-x"));
    assert_has(&bench.terminal.text(), "image updated");
    assert_eq!(bench.verdict()["status"], "passed");
    bench.send(json!({"do": "reset"}));
    assert!(!bench.terminal.text().contains("image updated"));
    bench.send(json!({"do": "check"}));
    assert_eq!(bench.verdict()["status"], "failed");
}

#[test]
fn an_incident_reopens_in_the_state_that_a_command_waited_for() {
    let mut bench = Bench::open(exercise("03-x"));
    bench.run("kubectl run probe --image=nginx");
    assert_has(&bench.run("kubectl wait --for=condition=Ready pod/probe"), "condition met");
    let mut bench = bench.reload(exercise("03-x"));
    assert_has(&bench.run("kubectl exec probe -- sh -c 'echo in-$(hostname)'"), "in-probe");
}

#[test]
fn answers_join_the_progress_of_release_0_2() {
    let mut bench = Bench::with_files(stored_files(), exercise("09-a"));
    assert_has(&bench.state["files"], "app: my-guess");
    assert_eq!(bench.state["progress"]["last"], "02-kumenin-haritasi");
    assert_eq!(bench.state["exercise"]["state"], "tried");
    assert_eq!(bench.files, stored_files());

    let question = localized_quiz("01", Lang::En).unwrap().value.unwrap().remove(0);
    for (index, option) in question.options().iter().enumerate() {
        bench.send(
            json!({"do": "quiz", "chapter": "1", "id": "1-1", "answer": (index + 1).to_string()}),
        );
        assert_eq!(bench.take_event("quiz")["right"], option.starts_with("Always"));
    }
    for option in [0, 1] {
        bench.send(json!({"do": "predict", "chapter": "01", "name": "gece", "option": option}));
    }
    bench.send(json!({"do": "read", "chapter": "1", "finished": true}));
    let expected = json!({"read": true, "guesses": {"gece": 1}, "quiz": {"1-1": true}});
    assert_eq!(bench.state["progress"]["chapters"]["01-orkestra-sefi"], expected);
    let mut stored = LessonProgress::parse(&bench.files[LESSONS_FILE]).unwrap();
    assert_eq!(stored.of("01-orkestra-sefi").predictions.get("gece"), Some(&AnswerOutcome::Wrong));
    assert_eq!(stored.chapters.len(), 2);
}
