//! Tabs, languages, resets and imports share one workspace, and lose nothing of it.

use prova_course::embedded_assets::exercise_ids;
use prova_course::exercise_schema::localized_exercise;
use prova_dashboard::app::App;
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use super::{Bench, assert_has, first_pod, items};
use crate::page::{MANIFEST, StoredFiles, upload_json};

const EXAM: &str = "8WRE-30RT-A31C-S7XM-59AM-0ZG1";

fn exercise(id: &str) -> Value {
    json!({"do": "exercise", "id": id})
}

impl Bench {
    fn follow(&mut self, other: &Bench) {
        for (name, text) in &other.files {
            self.files.insert(name.clone(), text.clone());
            self.send(json!({"do": "stored", "name": name, "text": text, "conflict": false}));
        }
    }

    pub(super) fn import(&mut self, files: &StoredFiles) {
        let uploads = Vec::from_iter(files.iter().map(|(name, text)| upload_json(name, text)));
        self.send(json!({"do": "import", "files": uploads}));
    }
}

#[test]
fn a_stale_tab_follows_the_run_of_another_and_stores_nothing_by_that() {
    let [mut stale, mut other] = [(); 2].map(|()| Bench::open(first_pod("1/a")));
    other.run("kubectl create configmap theirs");
    stale.follow(&other);
    stale.rest();
    assert_eq!(stale.files, other.files);
    stale.run("kubectl get pods");
    assert_has(&stale.reload(first_pod("1/a")).run("kubectl get cm -o name"), "configmap/theirs");
}

#[test]
fn a_reset_keeps_the_run() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.run("kubectl create configmap mine");
    let name = ".prova/workbench-run-1-a-first-pod.json";
    let run = bench.files[name].clone();
    bench.send(json!({"do": "reset"}));
    assert_eq!((bench.files.get(name), &bench.files[&format!("{name}.eski")]), (None, &run));
}

#[test]
fn files_outside_the_working_folder_survive_a_reload() {
    for place in [first_pod("1/a"), exercise("01-a"), exercise("03-x")] {
        let mut bench = Bench::open(place.clone());
        bench.run("mkdir /tmp/own; cd /tmp/own; echo one > a.txt; echo two > ~/b.txt");
        assert_has(&bench.reload(place).run("echo $(cat a.txt)-$(cat ~/b.txt)"), "one-two");
    }
}

#[test]
fn a_file_that_is_named_like_a_kept_version_survives_a_reload() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.run("echo one > a.eski; echo two > a.eski~; echo three > a.gelen-2");
    let line = "echo $(cat a.eski)-$(cat a.eski~)-$(cat a.gelen-2)";
    assert_has(&bench.reload(first_pod("1/a")).run(line), "one-two-three");
}

#[test]
fn experiments_on_an_exercise_last_until_its_next_check() {
    let list = "kubectl get configmaps -o name";
    let mut bench = Bench::open(exercise("01-a"));
    bench.run("kubectl create configmap mine");
    let mut bench = bench.reload(exercise("01-a"));
    assert_has(&bench.run(list), "configmap/mine");
    let mut bench = bench.reload(exercise("01-a"));
    bench.send(json!({"do": "save", "files": {"bilet.yaml": MANIFEST}}));
    assert!(!bench.reload(exercise("01-a")).run(list).contains("configmap/mine"));
}

#[test]
fn an_edit_applies_to_the_translation_of_its_manifest() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.send(json!({"do": "save", "files": {"mine.yaml": "# edited"}}));
    let mut translated = first_pod("1/a");
    translated["files"]["mine.yaml"] = json!(format!("# Çeviri\n{MANIFEST}"));
    assert_eq!(bench.reload(translated).state["files"][0]["text"], "# edited");
}

#[test]
fn both_edits_that_an_earlier_release_stored_for_one_file_are_migrated() {
    let edits = [("tr", "# first"), ("en", "# second")]
        .map(|(original, text)| json!({"name": "mine.yaml", "original": original, "text": text}));
    let files =
        StoredFiles::from([(".prova/workbench-files-1.json".into(), json!(edits).to_string())]);
    let bench = Bench::with_files(files, first_pod("1/a"));
    let expected = [("mine.yaml", "# second"), ("mine.yaml.eski", "# first")]
        .map(|(name, text)| (format!(".prova/files/1/{name}"), text.to_owned()));
    assert_eq!(bench.files, StoredFiles::from(expected));
}

#[test]
fn a_command_that_breaks_a_repair_withdraws_its_pass() {
    let mut bench = Bench::open(exercise("03-x"));
    bench.run("kubectl set image deployment/kampanya kampanya=nginx:alpine\ncheck");
    bench.run("kubectl get pods");
    assert_eq!(bench.verdict()["status"], "passed");
    bench.run("kubectl delete deployment kampanya");
    assert_eq!(bench.verdict()["status"], "failed");
}

#[test]
fn kept_versions_and_other_files_of_an_exercise_are_no_answers() {
    let mut bench = Bench::open(exercise("01-a"));
    bench.send(json!({"do": "save", "files": {"bilet.yaml": "# first", "notes.yaml": "# notes"}}));
    bench.send(json!({"do": "reset"}));
    bench.send(json!({"do": "save", "files": {"bilet.yaml": "# second"}}));
    bench.send(json!({"do": "contents"}));
    let answers = bench.take_event("contents")["answers"].to_string();
    assert!(answers.contains("/bilet.yaml\"") && answers.contains("revision.txt"), "{answers}");
    assert!(!answers.contains("eski") && !answers.contains("notes"), "{answers}");
}

#[test]
fn an_imported_starter_file_is_no_version_of_an_answer() {
    let mut started_over = Bench::open(exercise("01-a"));
    started_over.send(json!({"do": "save", "files": {"bilet.yaml": "# first"}}));
    started_over.send(json!({"do": "reset"}));
    let mut bench = Bench::open(exercise("01-a"));
    bench.send(json!({"do": "save", "files": {"bilet.yaml": MANIFEST}}));
    bench.import(&started_over.files);
    let texts = bench.files.iter().filter(|(name, _)| name.contains("bilet.yaml"));
    assert_eq!(Vec::from_iter(texts.map(|(_, text)| text)), [MANIFEST, "# first"]);
}

#[test]
fn an_exam_without_work_never_displaces_one_with_work() {
    let name = format!("exam-{EXAM}.json");
    let open = json!({"do": "exam", "code": EXAM, "part": 0});
    let finished = crate::compatibility::stored_files_of("0.3.0")[&name].clone();
    let mut bench = Bench::open(open);
    let empty = bench.files[&name].clone();
    for text in [&finished, &empty] {
        bench.import(&StoredFiles::from([("my exam (1).json".to_owned(), text.clone())]));
        assert_eq!(bench.state["exam"]["parts"][1]["passed"], true);
    }
}

#[test]
fn the_reset_of_an_exam_part_is_undone_without_touching_the_other_part() {
    let open = |part: usize| json!({"do": "exam", "code": EXAM, "part": part});
    let name = format!("exam-{EXAM}.json");
    let mut bench = Bench::open(open(0));
    bench.run("kubectl create configmap first");
    bench.send(json!({"do": "reset"}));
    bench.send(open(1));
    bench.run("kubectl create configmap second");
    assert!(!bench.files[&name].contains("first"));
    bench.send(json!({"do": "restore_exam", "name": format!("{name}.eski"), "part": 0}));
    assert!(bench.files[&name].contains("first") && bench.files[&name].contains("second"));
}

#[test]
fn the_options_of_every_question_have_the_same_keys_in_both_languages() {
    for id in exercise_ids() {
        let [turkish, english] = [Lang::Tr, Lang::En].map(|lang| {
            let view = App::task_view(&localized_exercise(id, lang).unwrap().value.unwrap(), None);
            Vec::from_iter(items(&view["questions"]).iter().map(|question| {
                std::collections::BTreeSet::from_iter(
                    items(&question["keys"]).iter().map(Value::to_string),
                )
            }))
        });
        assert_eq!(turkish, english, "{id}");
    }
}

#[test]
fn a_word_is_no_attempt_at_a_question_that_asks_for_a_number() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.send(json!({"do": "quiz", "chapter": "5", "id": "5-4", "answer": "abc"}));
    assert_has(&bench.take_event("unreadable"), "number");
    assert!(bench.files.is_empty());
}

#[test]
fn a_request_loop_is_stored_compactly_and_restored_whole() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.run("kubectl expose pod ilk-pod --port=80 --type=NodePort");
    bench.run("port=$(kubectl get svc ilk-pod -o jsonpath={..nodePort})");
    bench.run("while true; do curl -s n1:$port > /dev/null; done &");
    bench.run("sleep 120; kill %1; kubectl create configmap after");
    let stored = &bench.files[".prova/workbench-run-1-a-first-pod.json"];
    assert!(stored.contains("again") && stored.len() < 10_000, "{} bytes", stored.len());
    let list = "kubectl get configmap after -o yaml";
    let restored = bench.reload(first_pod("1/a")).run(list);
    assert_has(&restored, "uid: ");
    assert_has(&bench.run(list), &restored);
}

#[test]
fn the_history_is_shared_by_scenes_and_merged_by_an_import() {
    let [mut first, mut second] = ["1/a", "2/a"].map(|id| Bench::open(first_pod(id)));
    first.run("echo from-$((1 + 1))");
    second.run("echo other");
    second.import(&first.files);
    let mut bench = second.reload(first_pod("3/a"));
    for key in ["\x1b[A", "\x1b[A", "\r"] {
        bench.input(key);
    }
    assert_has(&bench.terminal.text(), "from-2");
}
