//! Tests the input box for answers to exercises: sequences of questions, keyboard shortcuts, units and
//! multiple-choice answers.

use prova_course::typed_answers::parse_quantity;
use prova_dashboard::app::{App, DisplayOptions, GradingUpdate, HostEffect};
use prova_dashboard::plain_text_renderer::sentences;

use crate::exercises::{open_exercise, save};
use crate::stage::{keys, screen_text};

fn open(id: &str) -> App {
    let mut app = open_exercise(id, "start.ron", DisplayOptions::default());
    app.effects();
    app
}

/// Types the keys without waiting for the grader. Returns the resulting effects, with answers formatted as
/// `name=value`.
fn type_keys(app: &mut App, line: &str) -> Vec<String> {
    app.effects();
    keys(app, line);
    let describe = |effect| {
        if let HostEffect::Answer { name, value, .. } = effect {
            format!("{name}={}", value.trim_matches('"'))
        } else {
            format!("{effect:?}")
        }
    };
    app.effects().into_iter().map(describe).collect()
}

fn verdict(app: &mut App, id: &str, file: &str) -> String {
    save(app, id, file, 0);
    sentences(&app.screen()).join("\n")
}

#[test]
fn answers_beside_an_open_run_never_become_hot_keys() {
    let mut app = open("01-d-catallanan-veri");
    let written = type_keys(&mut app, "enter 0 enter 2 enter database enter");
    assert!(written.len() == 3 && written[2].ends_with("=database"), "{written:?}");
    app.news(GradingUpdate::Judging);
    assert_eq!(type_keys(&mut app, "quorum enter küme enter"), [""; 0]);
    assert!(app.screen().overlay.is_none() && screen_text(&mut app).contains("Esc kısayollar"));
    assert_eq!(type_keys(&mut app, "esc q"), ["Quit"]);
}

#[test]
fn typing_on_the_task_opens_the_box() {
    for (id, line, expected) in [
        ("01-b-gece-nobeti", "küme enter", "cokme=küme"),
        ("01-d-catallanan-veri", "3 enter", "kayip=3"),
        ("02-b-kim-canli", "tab 3 esc n3 enter", "dugum=n3"),
        ("12-a-kim-lider-olur", "etcd-2 enter", "lider=etcd-2"),
    ] {
        assert_eq!(type_keys(&mut open(id), line), [expected], "{id}");
    }
}

#[test]
fn escape_lets_one_hot_key_through() {
    let mut app = open("01-c-bakim-gecesi");
    keys(&mut app, "esc h esc");
    assert_eq!(app.progress().exercises["01-c-bakim-gecesi"].hint, 1);
    assert_eq!(type_keys(&mut app, "evet enter"), ["acik=evet"]);
}

#[test]
fn commands_typed_while_an_incident_loads_reach_its_prompt() {
    let (mut app, id) = (open("01-c-bakim-gecesi"), "03-x-acilmayan-sayfa");
    app.sit(id).expect("an exercise");
    assert_eq!(type_keys(&mut app, "echo space early enter kubectl"), [""; 0]);
    save(&mut app, id, "", 0);
    keys(&mut app, "space get");
    assert_eq!(app.screen().console.expect("the prompt").input.0, "kubectl get");
    assert!(screen_text(&mut app).contains("$ echo early"));
}

#[test]
fn box_opens_before_the_file_has_been_read() {
    let mut app = open("01-d-catallanan-veri");
    app.news(GradingUpdate::Judging);
    assert_eq!(type_keys(&mut app, "enter 0 enter 2 enter cache enter").len(), 3);
}

#[test]
fn two_way_answers_are_judged_and_corrected_together() {
    let id = "01-b-gece-nobeti";
    let mut app = open(id);
    assert_eq!(type_keys(&mut app, "enter Kubernetes enter"), [""; 0]);
    assert!(screen_text(&mut app).contains("seçeneklerden biri değil"));
    assert_eq!(type_keys(&mut app, "esc enter KUME enter siz enter you enter siz enter").len(), 4);
    let text =
        verdict(&mut app, id, r#"(cokme: "küme", elektrik: "siz", kopya: "siz", surum: "siz")"#);
    assert!(text.contains("en az biri yanlış") && !text.contains("kopyayı?"), "{text}");
    assert!(!screen_text(&mut app).contains("yanıtınızı bekliyor"));
    let written = type_keys(&mut app, "küme enter siz enter küme enter siz enter");
    assert_eq!(written, ["cokme=küme", "elektrik=siz", "kopya=küme", "surum=siz"]);
}

#[test]
fn choices_are_picked_with_digits_and_arrows_and_kept_with_enter() {
    let id = "01-b-gece-nobeti";
    let mut app = open(id);
    let written = type_keys(&mut app, "1 enter 7 enter 2 enter down down enter 1 2 enter");
    assert_eq!(written, ["cokme=küme", "elektrik=siz", "kopya=siz", "surum=siz"]);
    let text =
        verdict(&mut app, id, r#"(cokme: "küme", elektrik: "siz", kopya: "siz", surum: "siz")"#);
    assert!(text.contains("4 yanıtınızdan en az biri") && !text.contains("0/1"), "{text}");
    let written = type_keys(&mut app, "enter enter enter 1 enter enter");
    assert_eq!(written, ["cokme=küme", "elektrik=siz", "kopya=küme", "surum=siz"]);
}

#[test]
fn hint_key_needs_no_escape_unless_an_answer_begins_with_it() {
    for (id, line, hints) in [
        ("01-b-gece-nobeti", "h", 1),
        ("01-b-gece-nobeti", "enter h", 1),
        ("01-c-bakim-gecesi", "h", 0),
    ] {
        let mut app = open(id);
        keys(&mut app, line);
        assert_eq!(app.progress().exercises.get(id).map_or(0, |record| record.hint), hints, "{id}");
    }
}

#[test]
fn minutes_are_understood_in_the_box_and_in_the_file() {
    let id = "01-c-bakim-gecesi";
    let mut app = open(id);
    assert_eq!(
        type_keys(&mut app, "enter evet enter 52 space dk enter"),
        ["acik=evet", "kesinti=3120"]
    );
    let text = verdict(&mut app, id, r#"(acik: "evet", kesinti: 52)"#);
    assert!(text.contains("saniye olarak anlaşıldı") && !text.contains("Not: "), "{text}");
    assert!(
        verdict(&mut app, id, r#"(acik: "evet", kesinti: "52 dakika")"#).contains("hepsi tuttu")
    );
}

#[test]
fn quantities_take_their_own_unit_or_any_unit_of_time() {
    for (typed, unit, expected) in [
        ("1,5 SAAT", "s", Some(5400.0)),
        ("1 minute and 30 sec.", "s", Some(90.0)),
        ("500ms", "s", Some(0.5)),
        ("\"52m\"", "s", Some(3120.0)),
        ("2 sn", "ms", Some(2000.0)),
        ("%40", "%", Some(40.0)),
        ("3 üye", "üye", Some(3.0)),
        ("3 dk", "pod", None),
        ("1 dk 30", "s", None),
        ("inf", "s", None),
        ("dk", "s", None),
    ] {
        assert_eq!(parse_quantity(typed, unit), expected, "{typed}");
    }
}
