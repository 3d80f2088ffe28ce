//! Every format stored by 0.1.0 (samples in `0.1.0/stored`) loads without data loss.

use prova_course::{ExerciseState, learner_answers, learner_progress};
use prova_dashboard::default_key_bindings::Command;
use prova_dashboard::key_bindings_parser;
use prova_dashboard::key_press::KeyPress;
use prova_scenario::{Overrides, Plan, load};

use crate::folder::TestDir;

pub(crate) const PROGRESS: &str = ".prova/ilerleme.ron";
pub(crate) const SESSION: &str = ".prova/oturum.ron";
pub(crate) const KEYS: &str = ".prova/tuslar.ron";

pub(crate) fn load_plan(folder: &TestDir, name: &str) -> Plan {
    let loaded = load(&[name], &Overrides::default(), folder);
    loaded.value.unwrap_or_else(|| panic!("{name}: {:?}", loaded.diagnostics))
}

pub(crate) fn steps(plan: &Plan) -> Vec<(u64, &str)> {
    plan.steps.iter().map(|step| (step.at.as_nanos(), step.action.value.word())).collect()
}

#[test]
fn stored_scenario_loads_completely_and_passes() {
    let folder = TestDir::with_release_files("scenario");
    let plan = load_plan(&folder, "scenario.ron");
    assert_eq!(plan.title, "Senaryonun tek satırlık adı");
    assert_eq!((plan.until.as_secs(), plan.cluster.nodes.len(), plan.objects.len()), (600, 3, 2));
    assert_eq!(steps(&plan), [(60_000_000_000, "crash"), (180_000_000_000, "scale")]);
    assert_eq!((plan.traffic.len(), plan.expect.len(), plan.bookmarks.len()), (1, 2, 1));
    assert_eq!(plan.cluster.settings["kube-scheduler.kube-api-qps"], "50");
    assert_eq!(folder.run("run scenario.ron --quiet").code, 0);
}

#[test]
fn stored_session_converts_to_a_scenario_that_includes_user_actions() {
    let folder = TestDir::with_release_files("session");
    assert_eq!(folder.run("new mine.ron --from-session").code, 0);
    for name in [SESSION, "mine.ron"] {
        let plan = load_plan(&folder, name);
        assert_eq!(steps(&plan), [(20_000_000_001, "cordon")], "{name}");
        assert_eq!((plan.objects.len(), plan.expect.len(), plan.bookmarks.len()), (2, 1, 1));
    }
    assert_eq!(folder.run("run mine.ron --quiet").code, 0);
}

#[test]
fn progress_keeps_existing_records_when_one_is_added() {
    let folder = TestDir::with_release_files("progress");
    let read = || learner_progress::parse(PROGRESS, &folder.read_file(PROGRESS)).value.unwrap();
    let before = read();
    assert_eq!(before.to_text(), folder.read_file(PROGRESS));
    let states: Vec<ExerciseState> = before.exercises.values().map(|record| record.state).collect();
    assert_eq!(
        states,
        [ExerciseState::Done, ExerciseState::New, ExerciseState::Skipped, ExerciseState::Tried]
    );
    assert_eq!(folder.run("learn 12-a --hint").code, 0);
    let mut after = read();
    assert_eq!(after.exercises.remove("12-a-kim-lider-olur").map(|record| record.hint), Some(1));
    assert_eq!(after, before);
}

#[test]
fn stored_key_bindings_load_in_both_languages() {
    let folder = TestDir::with_release_files("keys");
    for name in [KEYS, "keys.en.ron"] {
        let loaded = key_bindings_parser::parse_bindings_file(name, &folder.read_file(name));
        let keys = loaded.value.unwrap_or_else(|| panic!("{name}: {:?}", loaded.diagnostics));
        assert_eq!(keys.keys(Command::Play), [KeyPress::letter('p'), KeyPress::letter(' ')]);
        assert_eq!(keys.command_of(KeyPress::letter('ö')), Some(Command::NextFact));
        assert!(keys.keys(Command::Help).is_empty());
    }
}

#[test]
fn recording_and_trace_replay_their_embedded_inputs() {
    // The replay must read its inputs from the recording's header, because the original files are not in
    // this directory.
    let (stored, folder) =
        (TestDir::with_release_files("recorded"), TestDir::empty("recorded-alone"));
    for (name, checkpoints) in [("recording.jsonl", 3), ("trace.jsonl", 1)] {
        folder.write(name, &stored.read_file(name));
        let output = folder.run(&format!("replay {name} --json"));
        let json = output.json();
        assert_eq!(json["checkpoints"], checkpoints, "{name}");
        // Digests depend on the engine version, so either result is valid.
        assert_eq!(output.code, if json["same"] == true { 0 } else { 4 }, "{output:?}");
    }
}

#[test]
fn trace_replays_with_its_recorded_flags() {
    let folder = TestDir::with_release_files("flags");
    let header = |name: &str| {
        folder.read_file(name).lines().next().unwrap().parse::<serde_json::Value>().unwrap()
    };
    folder.write("short.ron", header("trace.jsonl")["texts"]["short.ron"].as_str().unwrap());
    let flags = "--seed 7 --nodes 1 --until 7s --set pre-vote=false --create-namespace";
    assert_eq!(folder.run(&format!("run short.ron --quiet --trace now.jsonl {flags}")).code, 0);
    // Combine the old header with newly recorded events. The replay matches only if the whole header was
    // parsed.
    let now = folder.read_file("now.jsonl");
    let events = now.split_once('\n').unwrap().1;
    folder.write("mixed.jsonl", &format!("{}\n{events}", header("trace.jsonl")));
    assert_eq!(folder.run("replay mixed.jsonl --json").json()["same"], true);
}

#[test]
fn stored_answers_load_completely() {
    let folder = TestDir::with_release_files("answers");
    let answers =
        learner_answers::load("alistirmalar/14-a-dugum-zaman-cizgisi/answer.ron", &folder);
    let answers = answers.value.unwrap();
    let formatted = answers.iter().map(|(name, answer)| format!("{name} {}", answer.shown()));
    assert_eq!(formatted.collect::<Vec<_>>(), ["fark_edilme 48", "hazir 352", "tahliye 348"]);
}

#[test]
fn custom_course_from_first_release_loads_and_runs() {
    let folder = TestDir::with_release_files("course");
    for (line, code, text) in [
        ("run kantin --quiet", 0, "digest"),
        ("frame kantin --lesson 21-kantin --form plain", 0, "Kantin"),
        ("quiz 21", 1, "Çöken kasayı kim yeniden başlatır?"),
        ("learn --list", 0, "İkinci kasa"),
        ("learn 21-a --once", 1, "Her an hazır bir kasa vardır"),
        ("learn --verify --seeds 2", 0, "1"),
    ] {
        let output = folder.run(&format!("{line} --course course"));
        assert!(output.code == code && output.contains(text), "{line}: {output:?}");
    }
}

/// Release 0.1.0 accepted `-w` as a key or a value.
#[test]
fn etcdctl_write_out_flag_warns_on_load_and_fails_at_runtime() {
    let folder = TestDir::empty("etcdctl-format");
    let scenario = r#"(title: "t", until: "20s", steps: [(at: "10s", do: etcdctl("put a -w"))],
        expect: [eventually(that: answer("etcdctl put", says: "--write-out", failed: true))])"#;
    folder.write("format.ron", scenario);
    let check = folder.run("check format.ron");
    assert!(check.code == 0 && check.contains("warning[P0531]"), "{check:?}");
    let run = folder.run("run format.ron");
    assert_eq!(run.code, 0, "{run:?}");

    folder.replace("format.ron", "put a -w", "put a");
    assert!(folder.run("check format.ron").contains("error[P0531]"));
}
