//! Tests of exercises, kubectl file access and stored progress.

use prova_course::learner_progress::parse;
use prova_course::lesson_progress::LessonProgress;
use prova_course::{ExerciseState, LearnerProgress, embedded_assets};
use prova_dashboard::hosting::{LESSONS_FILE, PROGRESS_FILE};
use serde_json::json;

use crate::page::{MANIFEST, StoredFiles, TestPage, expect_string, upload_json};

const EXERCISE: &str = "09-a-bos-rehber";
const FILE: &str = "alistirmalar/09-a-bos-rehber/servis.yaml";

fn exercise_file(id: &str, file: &str) -> &'static str {
    embedded_assets::text(&embedded_assets::exercise_file_path(id, file))
        .expect("a file of the exercise")
}

fn stored_progress(page: &TestPage) -> LearnerProgress {
    parse(PROGRESS_FILE, &page.files[PROGRESS_FILE]).value.expect("the program reads it")
}

fn solved_progress(id: &str) -> String {
    let mut progress = LearnerProgress::default();
    progress.solved(id, "", 20);
    progress.to_text()
}

#[test]
fn solved_exercise_persists_across_page_reload() {
    let mut page = TestPage::open("exercise=09-a");
    page.press_button("edit");
    let edit = page.take_output("edit");
    assert!(
        edit["files"].as_array().is_some_and(|files| files.iter().any(|file| file["name"] == FILE))
    );
    let solution = exercise_file(EXERCISE, "solution/servis.yaml");
    page.send(json!({"check": {"name": FILE, "text": solution.replace("port: 80", "port: x")}}));
    assert_eq!(page.take_output("diagnostics")["found"][0]["line"], 9);
    page.send(json!({"save": {"name": FILE, "text": solution.replace("app: vitrin", "app: x")}}));
    assert_eq!(stored_progress(&page).state(EXERCISE), ExerciseState::Tried);
    page.send(json!({"save": {"name": FILE, "text": solution}}));
    let record = stored_progress(&page).of(EXERCISE).clone();
    assert_eq!((record.state, record.attempts, record.seeds), (ExerciseState::Done, 2, 20));

    let mut reloaded = TestPage::with_files(page.files.clone(), "exercise=09-a");
    assert_eq!(reloaded.files, page.files);
    reloaded.press_button("begin again");
    reloaded.press_key("down");
    reloaded.press_key("Enter");
    assert_eq!(reloaded.files[&format!("{FILE}.eski")], solution, "a reset keeps the old file");
}

#[test]
fn incident_exercise_can_be_solved_from_the_kubectl_prompt() {
    let id = "05-x-geri-gelen-pod";
    let mut page = TestPage::open("exercise=05-x");
    for line in exercise_file(id, "solution.sh").lines().filter(|line| line.starts_with(['k', 's']))
    {
        page.enter_line(line);
    }
    page.enter_line("check");
    assert_eq!(stored_progress(&page).state(id), ExerciseState::Done, "{}", page.screen());
}

#[test]
fn kubectl_applies_a_dropped_file_and_edits_an_object() {
    let mut page = TestPage::open("scenario=first-pod&at=20s");
    page.press_button("kubectl");
    page.enter_line("apply -f mine.yaml");
    assert!(page.screen().contains("does not exist"), "{}", page.screen());
    page.send(json!({"add": {"files": [upload_json("mine.yaml", MANIFEST)], "purpose": "drop"}}));
    page.enter_line("apply -f .");
    assert!(page.screen().contains("pod/mine created"), "{}", page.screen());
    page.enter_line("edit pod mine");
    let object = expect_string(&page.take_output("edit_object")["text"]);
    page.send(json!({"check": {"name": "kubectl-edit.yaml", "text": object}}));
    assert_eq!(page.take_output("diagnostics")["found"], json!([]));
    page.send(json!({"edited": object.replace("image: nginx:1.27", "image: nginx:1.28")}));
    assert!(page.screen().contains("pod/mine edited"), "{}", page.screen());
    page.enter_line(":serve");
    assert!(expect_string(&page.frame["notice"]).contains("installed program"));
}

#[test]
fn shell_edits_the_exercise_file_and_downloads_others() {
    let mut page = TestPage::open("exercise=09-a");
    page.press_button("kubectl");
    page.enter_line("echo *.yaml > ~/list.txt; save ~/list.txt");
    assert!(expect_string(&page.take_output("download")["text"]).contains("servis.yaml"));
    page.enter_line("vi servis.yaml");
    assert!(expect_string(&page.take_output("edit_object")["text"]).contains("kind: Service"));
    page.send(json!({"edited": exercise_file(EXERCISE, "solution/servis.yaml")}));
    assert_eq!(stored_progress(&page).state(EXERCISE), ExerciseState::Done);
}

#[test]
fn lesson_position_survives_a_reload() {
    let mut page = TestPage::open("lesson=2");
    page.press_key("x");
    assert!(page.files[LESSONS_FILE].contains("step: 1"), "{:?}", page.files);
    assert_eq!(TestPage::with_files(page.files.clone(), "").screen(), page.screen());
}

#[test]
fn progress_from_another_tab_and_from_an_import_is_merged() {
    let mut page = TestPage::with_files(
        StoredFiles::from([(PROGRESS_FILE.to_owned(), solved_progress("01-a"))]),
        "home",
    );
    page.send(json!({"stored": {"name": PROGRESS_FILE, "text": solved_progress("02-a"), "conflict": true}}));
    page.send(json!({"import": [upload_json("ilerleme (1).ron", &solved_progress("03-a"))]}));
    assert_eq!(
        ["01-a", "02-a", "03-a"].map(|id| stored_progress(&page).state(id)),
        [ExerciseState::Done; 3]
    );
}

#[test]
fn import_does_not_overwrite_existing_files() {
    let mut page =
        TestPage::with_files(StoredFiles::from([(FILE.to_owned(), "mine".to_owned())]), "home");
    page.send(json!({"import": [upload_json(&format!("work/{FILE}"), "theirs"), upload_json("a.txt", "")]}));
    assert_eq!([&page.files[FILE], &page.files[&format!("{FILE}.gelen")]], ["mine", "theirs"]);
    let message = page.read_message_text();
    assert!(
        message.contains("yours here stays: 09-a") && message.contains("a.txt is neither"),
        "{message}"
    );
}

#[test]
fn corrupt_progress_file_is_backed_up_and_newer_format_is_not_overwritten() {
    let damaged = solved_progress("01-a") + "(";
    let page = TestPage::with_files(
        StoredFiles::from([(PROGRESS_FILE.to_owned(), damaged.clone())]),
        "home",
    );
    assert_eq!(page.files[&format!("{PROGRESS_FILE}.bozuk")], damaged);
    assert_eq!(stored_progress(&page).state("01-a"), ExerciseState::Done);

    let later =
        StoredFiles::from([(PROGRESS_FILE.to_owned(), "(version: 99, exercises: {})".to_owned())]);
    let mut page = TestPage::with_files(later.clone(), "home");
    assert!(page.read_message_text().contains("later version"));
    page.send(json!({"import": [upload_json("ilerleme.ron", &solved_progress("03-a"))]}));
    assert_eq!(page.files, later);
}

const CHAPTER: &str = "03-bir-podun-dogusu";

/// Serialized lesson progress at step 2 of chapter 3.
fn serialized_lesson_progress(guesses: &[(&str, usize)]) -> String {
    let mut lessons = LessonProgress { last: CHAPTER.to_owned(), ..LessonProgress::default() };
    let record = lessons.of(CHAPTER);
    (record.step, record.reached) = (2, 2);
    record.guesses.extend(guesses.iter().map(|(name, option)| ((*name).to_owned(), *option)));
    lessons.to_text()
}

fn stored_lessons(page: &TestPage) -> LessonProgress {
    LessonProgress::parse(&page.files[LESSONS_FILE]).expect("the program reads it")
}

#[test]
fn opening_a_quiz_keeps_the_lesson_position() {
    let mut page = TestPage::with_files(
        StoredFiles::from([(LESSONS_FILE.to_owned(), serialized_lesson_progress(&[]))]),
        "quiz=3",
    );
    page.send(json!({"link": {"fragment": "lesson=4", "anyway": false}}));
    page.press_key("x");
    let stored = stored_lessons(&page);
    assert!(stored.last.starts_with("04"), "{stored:?}");
    assert_eq!((stored.chapters[CHAPTER].step, stored.chapters[CHAPTER].reached), (2, 2));
}

#[test]
fn import_keeps_local_predictions() {
    let mut page = TestPage::with_files(
        StoredFiles::from([(LESSONS_FILE.to_owned(), serialized_lesson_progress(&[("a", 1)]))]),
        "home",
    );
    page.send(json!({"import": [upload_json("dersler.ron", &serialized_lesson_progress(&[("a", 0), ("b", 2)]))]}));
    let guesses = &stored_lessons(&page).chapters[CHAPTER].guesses;
    assert_eq!([guesses["a"], guesses["b"]], [1, 2]);
}

#[test]
fn session_too_large_for_browser_storage_warns_once_and_is_marked_unsaved() {
    let large = format!("{MANIFEST}{}", "# padding\n".repeat(110_000));
    let mut page = TestPage::open("home");
    page.send(json!({"add": {"files": [upload_json("large.yaml", &large)], "purpose": "open"}}));
    assert_eq!(page.state["unstored"], false, "nothing was changed yet");
    page.enter_line(":crash(node(\"n1\"))");
    assert!(expect_string(&page.take_output("unstored")["text"]).contains("larger than 1 MiB"));
    assert!(page.state["unstored"] == true && page.files.is_empty());
    page.send(json!("download"));
    assert_eq!(page.state["unstored"], false);
    page.enter_line(":crash(node(\"n2\"))");
    assert_eq!(page.state["unstored"], true);
    assert!(page.outputs.iter().all(|output| output["do"] != "unstored"));
}

#[test]
fn exported_editor_manifest_can_be_imported() {
    let mut page = TestPage::open("home");
    page.send(json!({"import": [upload_json("manifest.yaml", MANIFEST)]}));
    assert_eq!(page.files["manifest.yaml"], MANIFEST);
}

#[test]
fn the_typed_manifest_and_a_file_of_its_name_stay_apart() {
    let named = |name: &str| MANIFEST.replace("name: mine", &format!("name: {name}"));
    let drop =
        json!({"add": {"files": [upload_json("manifest.yaml", &named("own"))], "purpose": "keep"}});
    let write =
        json!({"input": {"paste": format!("cat > manifest.yaml <<E\n{}E\n", named("own"))}});
    for request in [drop, write] {
        let mut page = TestPage::open("scenario=first-pod&at=20s");
        page.press_button("kubectl");
        page.send(request);
        page.send(json!({"typed": {"text": named("typed"), "purpose": "apply"}}));
        assert!(page.screen().contains("pod/typed created"), "{}", page.screen());
        page.enter_line("apply -f manifest.yaml");
        assert!(page.screen().contains("pod/own created"), "{}", page.screen());
        assert_eq!(page.files["manifest.yaml"], named("typed"));
        assert_eq!(page.files[".prova/files/dashboard/manifest.yaml"], named("own"));
    }
}

#[test]
fn only_an_exercise_with_files_offers_the_editor() {
    for (id, is_editable) in [("01-a", true), ("01-b", false), ("03-x", false)] {
        let page = TestPage::open(&format!("exercise={id}"));
        assert_eq!(
            (&page.frame["editable"], &page.frame["solved"]),
            (&json!(is_editable), &json!(false)),
            "{id}"
        );
    }
}

#[test]
fn name_of_a_lost_pod_is_light_on_dark_red() {
    let page = TestPage::open("scenario=node-failure&at=130s");
    let rows = page.frame["rows"].as_array().expect("rows");
    let mut runs = rows.iter().flat_map(|row| row.as_array().expect("runs"));
    let name = runs.find(|run| run[3] == 0xa5_0026 && expect_string(&run[0]).contains("database"));
    assert_eq!(name.expect("a name on red")[2], 0xee_f2f5);
}

#[test]
fn the_prompt_reports_its_scroll_position() {
    let mut page = TestPage::open("exercise=05-x");
    page.enter_line("kubectl get nodes -o yaml");
    let above = page.frame["scrollback"]["above"].as_u64().expect("a count");
    assert!(above > 7 && page.frame["scrollback"]["below"] == 0);
    page.send(json!({"input": {"scroll": -7}}));
    assert_eq!(page.frame["scrollback"]["above"], above - 7);
    assert_eq!(page.frame["scrollback"]["below"], 7);
}

#[test]
fn a_phone_shows_the_whole_headline_and_the_hop_that_fails() {
    let mut page = TestPage::open("scenario=node-failure&at=75s");
    page.send(json!({"size": [48, 22]}));
    let rows = page.frame["rows"].to_string();
    assert!(rows.contains("know yet.") && rows.contains("\" database \""), "{}", page.screen());
}

const QUESTIONS: &str = "01-b-gece-nobeti";
const ANSWER: &str = "alistirmalar/01-b-gece-nobeti/answer.ron";

fn page_with_answers(answers: &[&str]) -> TestPage {
    let mut page = TestPage::open("exercise=01-b");
    for text in answers {
        page.send(json!({"save": {"name": ANSWER, "text": text}}));
    }
    TestPage::with_files(page.files, "home")
}

#[test]
fn an_export_warns_only_of_a_solved_exercise_that_no_longer_passes() {
    let right = exercise_file(QUESTIONS, "solution.ron");
    let mut page = page_with_answers(&[right]);
    for (text, is_failing) in [
        (right.to_owned(), false),
        (right.replace("siz", "küme"), true),
        (format!("// A note.\n{right}"), false),
    ] {
        page.send(json!({"save": {"name": ANSWER, "text": text}}));
        page.outputs.clear();
        page.send(json!("export"));
        assert_eq!(json!(page.outputs).to_string().contains("01-b "), is_failing, "{text}");
    }
}

#[test]
fn an_import_prefers_the_answer_that_passes_and_keeps_the_other() {
    let right = exercise_file(QUESTIONS, "solution.ron");
    let (wrong, also_right) = (right.replace("siz", "küme"), format!("// A note.\n{right}"));
    let other_right = format!("// Another note.\n{right}");
    let (wrong, also_right, other_right) = (&*wrong, &*also_right, &*other_right);
    for (here, there, suffix, aside) in [
        (vec![wrong], vec![right], "eski", wrong),
        (vec![also_right, wrong], vec![right], "eski", wrong),
        (vec![right], vec![right, wrong], "gelen", wrong),
        (vec![also_right], vec![other_right], "gelen", other_right),
    ] {
        let (mut page, other) = (page_with_answers(&here), page_with_answers(&there));
        let uploads = other.files.iter().rev().map(|(name, text)| upload_json(name, text));
        page.send(json!({"import": Vec::from_iter(uploads)}));
        let is_kept = |(name, text): (&String, &String)| name.contains(suffix) && text == aside;
        assert!(page.files.iter().any(is_kept), "{:?}", page.files);
        assert_eq!(page.files[ANSWER], if aside == wrong { right } else { also_right });
        assert!(page.read_message_text().contains("Kept versions"));
    }
}
