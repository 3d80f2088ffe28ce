//! Import and Restore lose no work and lower no mark, and say what they did.

use prova_course::embedded_assets::{exercise_file_path, text};
use prova_course::exam::ExamFile;
use serde_json::{Value, json};

use super::{Bench, assert_has, first_pod};
use crate::page::StoredFiles;

const TICKETS: &str = "alistirmalar/01-a-sefe-devredin/bilet.yaml";
const REPAIR: &str = "kubectl set image deployment/kampanya kampanya=nginx:alpine";

fn exercise(id: &str) -> Value {
    json!({"do": "exercise", "id": id})
}

fn tickets(replicas: u8) -> String {
    let solution = text(&exercise_file_path("01-a-sefe-devredin", "solution/bilet.yaml"));
    solution.expect("a solution").replace("replicas: 3", &format!("replicas: {replicas}"))
}

fn is_unchecked(name: &str) -> bool {
    name.starts_with(".prova/drafts/") || name.starts_with(".prova/answers/")
}

impl Bench {
    fn send_unchecked(&mut self) {
        let mut files = self.files.clone();
        files.retain(|name, _| is_unchecked(name));
        self.send(json!({"do": "unchecked", "files": files}));
    }

    /// The files of an export, under their names in the archive.
    fn export(&mut self) -> StoredFiles {
        let path = |name: &String| match name.starts_with(".prova/") || !name.contains(".eski") {
            true => name.clone(),
            false => format!(".prova/workspace/{name}"),
        };
        let files = self.files.iter().map(|(name, text)| (path(name), text.clone())).collect();
        self.send_unchecked();
        self.send(json!({"do": "export"}));
        files
    }

    /// Returns the notice.
    fn import_from(&mut self, archive: &StoredFiles) -> String {
        self.send_unchecked();
        self.import(archive);
        self.notice()
    }

    fn notice(&mut self) -> String {
        self.take_event("message")["text"].as_str().expect("text").to_owned()
    }

    /// Another computer, which has imported this one's export.
    fn move_on(&mut self, request: Value) -> Bench {
        let mut other = Bench::open(json!({"do": "layout"}));
        other.import_from(&self.export());
        other.send(request);
        other
    }

    fn kept(&self) -> Vec<&str> {
        let names = self.files.keys().map(String::as_str);
        names.filter(|name| name.contains(".eski") || name.contains(".gelen")).collect()
    }

    fn check_tickets(&mut self, replicas: u8) {
        self.send(json!({"do": "save", "files": {"bilet.yaml": tickets(replicas)}}));
    }

    fn journal(&self) -> &str {
        let found = self.files.iter().find(|(name, _)| name.ends_with("/journal.txt"));
        found.expect("a journal").1
    }
}

#[test]
fn a_journal_that_continues_another_replaces_it_on_either_side() {
    let mut home = Bench::open(exercise("03-x"));
    home.run("kubectl create configmap first");
    // An export of 0.14.0 has no lineage.
    let earlier = home.files.clone();
    let mut school = home.reload(exercise("03-x"));
    school.run("kubectl create configmap second");
    let later = school.files.clone();

    let notice = home.import_from(&later);
    assert_has(&notice, "continues yours, and has replaced it: 03-x ");
    assert!(!notice.contains('/') && notice.lines().count() <= 3, "{notice}");
    assert_has(&school.import_from(&earlier), "further along");
    for bench in [&mut home, &mut school] {
        assert_eq!(bench.kept(), [""; 0]);
        assert_has(&bench.run("kubectl get configmaps -o name"), "configmap/second");
    }
}

#[test]
fn a_text_that_was_shortened_since_an_export_without_lineage_is_kept() {
    let mut home = Bench::open(exercise("01-a"));
    let longer = format!("{}# a remark\n", tickets(2));
    home.send(json!({"do": "save", "files": {"bilet.yaml": longer}}));
    let earlier = home.files.clone();
    home.check_tickets(2);

    home.import_from(&earlier);
    let mut texts = home.kept().into_iter().chain([TICKETS]).map(|name| &home.files[name]);
    assert!(texts.any(|text| *text == tickets(2)), "{:?}", home.kept());
}

#[test]
fn a_shorter_journal_stays_if_only_it_passes() {
    let mut home = Bench::open(exercise("03-x"));
    home.run(&format!("{REPAIR}\ncheck"));
    let (solved, journal) = (home.files.clone(), home.journal().to_owned());
    let mut school = home.reload(exercise("03-x"));
    school.run("kubectl delete deployment kampanya");
    assert_has(&home.import_from(&school.export()), "Only your answer here passes");
    assert_has(&school.import_from(&solved), "Only the imported answer passes");
    for bench in [home, school] {
        assert_eq!(bench.journal(), journal);
        assert!(bench.kept().iter().any(|name| bench.files[*name].contains("DELETE")));
    }
}

#[test]
fn an_edit_that_was_made_on_an_import_continues_the_exported_file() {
    let mut home = Bench::open(exercise("01-a"));
    home.check_tickets(1);
    let earlier = home.export();
    let mut school = home.move_on(exercise("01-a"));
    school.check_tickets(0);
    assert_has(&home.import_from(&school.export()), "continues yours");
    assert_has(&school.import_from(&earlier), "further along");
    for bench in [home, school] {
        assert_eq!(bench.files[TICKETS], tickets(0));
        assert_eq!(
            Vec::from_iter(bench.kept().iter().map(|name| &bench.files[*name])),
            [&tickets(1)]
        );
    }
}

#[test]
fn edits_on_both_sides_continue_nothing() {
    let mut home = Bench::open(first_pod("playground"));
    home.run("echo one > note.txt");
    let mut school = home.move_on(first_pod("playground"));
    school.run("echo school > note.txt");
    home.run("echo home > note.txt");
    assert_has(&home.import_from(&school.export()), "Playground: note.txt");
    let note =
        |suffix: &str| home.files[&format!(".prova/files/playground/note.txt{suffix}")].trim();
    assert_eq!([note(""), note(".gelen")], ["home", "school"]);
}

#[test]
fn a_draft_is_continued_like_a_file() {
    let name = format!(".prova/drafts/{TICKETS}");
    let draft = |replicas| json!({"base": "", "text": tickets(replicas)}).to_string();
    let mut home = Bench::open(exercise("01-a"));
    home.files.insert(name.clone(), draft(1));
    let mut school = home.move_on(exercise("01-a"));
    assert_has(&school.files[&name], "replicas: 1");
    school.files.insert(name.clone(), draft(2));
    home.import_from(&school.export());
    assert_has(&home.files[&name], "replicas: 2");
}

#[test]
fn unchecked_answers_hide_no_solved_answer_on_either_side() {
    let name = ".prova/answers/01-b-gece-nobeti/first.json";
    let solution = text(&exercise_file_path("01-b-gece-nobeti", "solution.ron"));
    let answer = ("alistirmalar/01-b-gece-nobeti/answer.ron", solution.expect("a solution"));
    let files =
        |(name, text): (&str, &str)| StoredFiles::from([(name.to_owned(), text.to_owned())]);
    let (solved, typed) = (files(answer), files((name, r#"{"value":"you"}"#)));
    for (here, there, suffix) in [(&typed, &solved, "eski"), (&solved, &typed, "gelen")] {
        let mut bench = Bench::with_files(here.clone(), exercise("01-b"));
        assert_has(&bench.import_from(there), "was set aside");
        assert!(!bench.files.contains_key(name));
        assert_eq!(bench.kept(), [format!("{name}.{suffix}")]);
    }
}

#[test]
fn a_check_keeps_the_passing_answer_that_it_replaces_and_no_other() {
    let mut bench = Bench::open(exercise("01-a"));
    for replicas in [0, 3, 1, 0] {
        bench.check_tickets(replicas);
    }
    let version = format!("{TICKETS}.eski");
    assert_eq!(bench.take_event("answer_kept")["version"], version);
    assert_eq!((bench.kept(), &bench.files[&version]), (vec![version.as_str()], &tickets(3)));
}

/// An exam of two parts with a time limit, and the command that repairs its second part.
const EXAM: &str = "8WRE-30RT-A31C-S7XM-59AM-0ZG1";
const EXAM_REPAIR: &str = r#"kubectl -n books-cvnn patch service/accounts -p '{"spec":{"ports":[{"port":8123,"targetPort":8123}]}}'"#;
const START: u64 = 1_800_000_000;

impl Bench {
    fn sit(minute: u64) -> Bench {
        let mut bench = Bench::open(json!({"do": "layout"}));
        bench.work(minute, 0, "true");
        bench
    }

    fn work(&mut self, minute: u64, part: usize, line: &str) {
        self.unix_millis = (START + minute * 60) * 1_000;
        self.send(json!({"do": "exam", "code": EXAM, "part": part}));
        self.run(line);
    }

    fn exam(&self) -> ExamFile {
        ExamFile::parse(&self.files[&format!("exam-{EXAM}.json")]).expect("an intact file")
    }

    fn has_in_exam(&self, part: usize, text: &str) -> bool {
        self.exam().journal(part).contains(text)
    }

    fn restore_kept_exam(&mut self) -> String {
        self.send(json!({"do": "restore_exam", "name": format!("exam-{EXAM}.json.eski")}));
        self.notice()
    }
}

fn exam_minutes() -> u64 {
    Bench::sit(0).exam().code().minutes().expect("a time limit")
}

#[test]
fn two_copies_of_an_exam_are_merged_by_part_on_the_earlier_clock() {
    let (mut home, mut school) = (Bench::sit(0), Bench::sit(2));
    home.work(1, 0, "kubectl create configmap home");
    school.work(3, 1, EXAM_REPAIR);
    let (from_home, from_school) = (home.export(), school.export());
    // Work that was done in time counts even if it is imported later.
    home.unix_millis += 1_000 * 3_600 * 24;
    assert_has(&home.import_from(&from_school), &format!("Added: Exam {EXAM}, part 2"));
    assert_has(&school.import_from(&from_home), "earlier start");
    for bench in [home, school] {
        assert!(bench.has_in_exam(0, "home") && bench.has_in_exam(1, "accounts"));
        assert_eq!(bench.exam().started(), START);
        assert!(bench.kept().iter().all(|name| !name.starts_with("exam-")));
    }
}

#[test]
fn a_later_start_elsewhere_brings_no_write_from_after_the_end() {
    let end = exam_minutes();
    let (mut home, mut school) = (Bench::sit(0), Bench::sit(end - 2));
    school.work(end - 1, 0, "kubectl create configmap in-time");
    school.work(end + 1, 1, EXAM_REPAIR);
    home.work(end + 2, 0, "true");
    let from_home = home.export();
    assert_has(
        &home.import_from(&school.export()),
        &format!("does not count: Exam {EXAM}, part 2"),
    );
    assert!(home.has_in_exam(0, "in-time") && !home.has_in_exam(1, "accounts"));
    assert!(home.files[&format!("exam-{EXAM}.json.gelen")].contains("accounts"));
    home.send(json!({"do": "restore_exam", "name": format!("exam-{EXAM}.json.gelen")}));
    assert_has(&home.notice(), "Time is up");

    let before = school.exam();
    assert_has(&school.import_from(&from_home), "cannot be merged");
    assert_eq!(school.exam(), before);
}

#[test]
fn a_later_write_that_breaks_a_part_does_not_replace_its_repair() {
    let mut home = Bench::sit(0);
    home.work(1, 1, EXAM_REPAIR);
    let mut school = home.move_on(json!({"do": "layout"}));
    school.work(2, 1, "kubectl -n books-cvnn delete service accounts");
    assert_has(&home.import_from(&school.export()), "Only your answer here passes");
    assert!(!home.has_in_exam(1, "DELETE"));
    assert!(home.files[&format!("exam-{EXAM}.json.gelen")].contains("DELETE"));
}

#[test]
fn restoring_a_kept_exam_changes_only_the_part_that_was_started_over() {
    let mut bench = Bench::sit(0);
    bench.work(1, 0, "kubectl create configmap first");
    bench.send(json!({"do": "reset"}));
    bench.work(2, 0, "kubectl create configmap second");
    bench.work(3, 1, EXAM_REPAIR);
    bench.send(json!({"do": "contents"}));
    let titles = bench.take_event("contents")["titles"].to_string();
    assert_has(&titles, &format!(".json.eski\":\"Exam {EXAM}, part 1\""));
    assert_has(&titles, &format!(".json.eski\":\"Exam {EXAM}, part 1: shell output\""));

    assert_has(&bench.restore_kept_exam(), &format!("Restored: Exam {EXAM}, part 1"));
    assert!(bench.has_in_exam(0, "first") && bench.has_in_exam(1, "accounts"));
    assert!(bench.files[&format!("exam-{EXAM}.json.eski-2")].contains("second"));
}

#[test]
fn a_whole_exam_that_an_earlier_release_kept_rolls_back_no_repair() {
    let mut bench = Bench::sit(0);
    bench.work(1, 1, "kubectl create configmap failing");
    let kept = bench.exam().to_text();
    bench.send(json!({"do": "reset"}));
    bench.work(2, 0, "kubectl create configmap other");
    bench.work(3, 1, EXAM_REPAIR);
    bench.files.insert(format!("exam-{EXAM}.json.eski"), kept.clone());
    let mut bench = bench.reload(json!({"do": "layout"}));
    let before = bench.exam();
    assert_has(&bench.restore_kept_exam(), "Not restored");
    assert_eq!((bench.exam(), &bench.files[&format!("exam-{EXAM}.json.eski")]), (before, &kept));
}
