//! Links and browser storage written by release 0.2.0 open with their content intact.

use prova_course::{ExerciseState, learner_progress};
use prova_dashboard::hosting::PROGRESS_FILE;
use serde_json::json;

use crate::page::{StoredFiles, TestPage, upload_json};

const KEY_PREFIX: &str = "prova:file:";
const SESSION: &str = ".prova/oturum.ron";

pub(crate) fn repository_file(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../../../{path}", env!("CARGO_MANIFEST_DIR"))).expect(path)
}

pub(crate) fn load_fixture(name: &str) -> StoredFiles {
    fixture_of("0.2.0", name)
}

pub(crate) fn fixture_of(version: &str, name: &str) -> StoredFiles {
    let text = repository_file(&format!("tests/compatibility/{version}/browser/{name}"));
    serde_json::from_str(&text).expect("a JSON object of strings")
}

fn open_link(name: &str) -> TestPage {
    open_link_of("0.2.0", name)
}

/// Opens a link and confirms the version mismatch notice.
fn open_link_of(version: &str, name: &str) -> TestPage {
    let mut page = TestPage::open(&fixture_of(version, "links.json")[name]);
    if page.frame["run"].is_null() {
        let fragment = page.take_output("message")["anyway"].clone();
        page.send(json!({"link": {"fragment": fragment, "anyway": true}}));
    }
    page
}

pub(crate) fn stored_files() -> StoredFiles {
    stored_files_of("0.2.0")
}

pub(crate) fn stored_files_of(version: &str) -> StoredFiles {
    let entries = fixture_of(version, "local-storage.json").into_iter();
    entries.map(|(key, text)| (key.replacen(KEY_PREFIX, "", 1), text)).collect()
}

#[track_caller]
fn assert_prints(page: &mut TestPage, command: &str, expected: &str) {
    page.enter_line(command);
    assert!(page.screen().contains(expected), "{}", page.screen());
}

#[test]
fn a_link_to_a_built_in_scenario_restores_its_seed_view_and_steps() {
    let mut page = open_link("built-in");
    let link = page.share_link();
    for part in ["&scenario=first-pod&", "&seed=7&", "&at=25s&", "&view=objects&"] {
        assert!(link.contains(part), "{part}: {link}");
    }
    page.press_button("kubectl");
    assert_prints(&mut page, "get node n1", "SchedulingDisabled");
    assert_prints(&mut page, "get configmap note -o yaml", "color: blue");
}

#[test]
fn a_link_opens_at_its_time_although_its_release_took_more_steps() {
    let link = open_link_of("0.14.0", "restarted").share_link();
    assert!(link.contains("&at=100.828s&") && !link.contains("&step=7453&"), "{link}");
}

#[test]
fn saved_link_restores_manifest_and_pod_label() {
    assert_prints(&mut open_link("manifest"), ":kubectl get pods --show-labels", "color=blue");
}

#[test]
fn lesson_progress_and_edits_are_restored_from_browser_storage() {
    let script = repository_file("book/theme/workbench/workspace.js");
    assert!(script.contains(&format!("{KEY_PREFIX:?}")), "the page reads keys with another prefix");
    let lesson = TestPage::with_files(stored_files(), "");
    let screen = lesson.screen();
    assert!(screen.contains("Chapter 2 ") && screen.contains(" 2/"), "{screen}");
    assert_eq!(lesson.files, stored_files());

    let mut page = TestPage::with_files(stored_files(), "exercise=09-a");
    page.press_button("edit");
    assert!(page.take_output("edit")["files"].to_string().contains("app: my-guess"));
    let progress = learner_progress::parse(PROGRESS_FILE, &page.files[PROGRESS_FILE]).value;
    assert_eq!(progress.expect("valid progress").state("09-a-bos-rehber"), ExerciseState::Tried);
}

#[test]
fn opening_a_stored_session_replays_its_api_requests() {
    let mut page = TestPage::with_files(stored_files(), "home");
    let session = upload_json(SESSION, &page.files[SESSION]);
    page.send(json!({"add": {"files": [session], "purpose": "open"}}));
    page.enter_line(":goto 25s");
    assert_prints(&mut page, ":kubectl get pods --show-labels", "color=blue");
}
