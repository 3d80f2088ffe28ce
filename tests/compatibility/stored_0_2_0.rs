//! Tests that a sample of every file format of release 0.2.0 still loads with its content intact.
//!
//! No test compares a stored digest, because digests change with the engine. Links and browser
//! storage are tested in `src/ui/web/tests/compatibility.rs`.

use prova_course::lesson_progress::{AnswerOutcome, LessonProgress};
use prova_course::{ExerciseState, learner_answers, learner_progress};
use prova_dashboard::default_key_bindings::Command;
use prova_dashboard::key_bindings_parser;
use prova_dashboard::key_press::KeyPress;
use serde_json::{Value, json};

use crate::folder::{CommandOutput, TestDir};
use crate::stored::{KEYS, PROGRESS, SESSION, load_plan, steps};

/// Runs a command that must exit with 0.
#[track_caller]
pub(crate) fn run_ok(folder: &TestDir, command: &str) -> CommandOutput {
    let output = folder.run(command);
    assert_eq!(output.code, 0, "{command}: {output:?}");
    output
}

fn first_json_line(folder: &TestDir, file: &str) -> Value {
    folder.read_file(file).lines().next().unwrap().parse().unwrap()
}

#[test]
fn a_scenario_loads_every_section_and_passes() {
    let folder = TestDir::from_0_2_0("scenario");
    let plan = load_plan(&folder, "scenario.ron");
    assert_eq!(plan.title, "What the scenario is called, in one line");
    assert_eq!((plan.until.as_secs(), plan.cluster.nodes.len(), plan.objects.len()), (600, 3, 2));
    assert_eq!(steps(&plan), [(60_000_000_000, "crash"), (180_000_000_000, "scale")]);
    assert_eq!((plan.traffic.len(), plan.expect.len(), plan.bookmarks.len()), (1, 2, 1));
    assert_eq!(plan.cluster.settings["kube-scheduler.kube-api-qps"], "50");
    run_ok(&folder, "run scenario.ron --quiet");
}

#[test]
fn dashboard_and_serve_sessions_replay_their_requests_and_steps() {
    let folder = TestDir::from_0_2_0("sessions");
    run_ok(&folder, "new copy.ron --from-session");
    for (file, node) in [(SESSION, "n1"), ("copy.ron", "n1"), (".prova/serve-1.ron", "n2")] {
        let command = format!("kubectl {file} -- get configmap/note node/{node} -o json");
        let list = run_ok(&folder, &command).json();
        assert_eq!(list["items"][0]["data"]["color"], "blue", "{file}");
        assert_eq!(list["items"][1]["spec"]["unschedulable"], true, "{file}");
    }
}

/// At 30 s the session labels one pod of each Deployment and deletes the other. The templates of
/// `limited` (from a manifest) and `created` (from a request) have limits but no requests, so a
/// change in defaulting would change the hash in their pods' names.
#[test]
fn serve_session_replays_with_unchanged_pod_names() {
    let folder = TestDir::from_0_2_0("serve");
    let pods = |time: &str, selector: &str| -> Vec<String> {
        let command =
            format!("kubectl .prova/serve-1.ron --at {time} -- get pods -o name -l {selector}");
        run_ok(&folder, &command).stdout.lines().map(str::to_owned).collect()
    };
    let (before, after) = (pods("29s", "app"), pods("40s", "app"));
    let (survivors, deleted): (Vec<_>, Vec<_>) =
        before.into_iter().partition(|pod| after.contains(pod));
    for names in [&survivors, &deleted] {
        let owners: Vec<_> = names.iter().filter_map(|pod| pod.split('-').next()).collect();
        assert_eq!(owners, ["pod/created", "pod/limited", "pod/web"], "{after:?}");
    }
    assert_eq!(pods("40s", "inspected=true"), survivors);
}

/// The pod template of `21-x` has limits but no requests.
#[test]
fn incident_journal_replays_with_unchanged_pod_names() {
    let folder = TestDir::from_0_2_0("journals");
    for (incident, label, prefix) in [
        ("05-x", "inspected=true", "pod/vitrin-"),
        ("21-x --course course", "quarantine=true", "pod/limited-"),
    ] {
        let pods =
            run_ok(&folder, &format!("learn {incident} -- get pods -o name -l {label}")).stdout;
        assert!(pods.starts_with(prefix) && pods.lines().count() == 1, "{incident}: {pods}");
        let grade = run_ok(&folder, &format!("learn {incident} --once --json")).json();
        assert_eq!(grade["exercises"][0]["result"], "passed", "{grade}");
    }
}

#[test]
fn exercise_progress_keeps_every_record_when_another_is_added() {
    let folder = TestDir::from_0_2_0("progress");
    let read = || learner_progress::parse(PROGRESS, &folder.read_file(PROGRESS)).value.unwrap();
    let before = read();
    assert_eq!(before.to_text(), folder.read_file(PROGRESS));
    let states: Vec<ExerciseState> = before.exercises.values().map(|record| record.state).collect();
    assert_eq!(
        states,
        [
            ExerciseState::Done,
            ExerciseState::New,
            ExerciseState::Skipped,
            ExerciseState::Tried,
            ExerciseState::Done
        ]
    );
    run_ok(&folder, "learn 12-a --hint");
    let mut after = read();
    assert_eq!(after.exercises.remove("12-a-kim-lider-olur").map(|record| record.hint), Some(1));
    assert_eq!(after, before);
}

#[test]
fn lesson_progress_keeps_its_quiz_results() {
    let text = TestDir::from_0_2_0("lessons").read_file(".prova/dersler.ron");
    let lessons = LessonProgress::parse(&text).unwrap();
    assert_eq!(lessons.chapters["21-kantin"].quiz["21-1"], AnswerOutcome::Right);
    assert_eq!(lessons.to_text(), text);
}

#[test]
fn stored_key_bindings_load_in_turkish_and_english() {
    let folder = TestDir::from_0_2_0("keys");
    for file in [KEYS, "keys.en.ron"] {
        let loaded = key_bindings_parser::parse_bindings_file(file, &folder.read_file(file));
        let keys = loaded.value.unwrap_or_else(|| panic!("{file}: {:?}", loaded.diagnostics));
        let commands =
            [Command::Play, Command::Kubectl, Command::Layer, Command::Serve, Command::StopServing];
        for (key, command) in "pABCD".chars().zip(commands) {
            assert_eq!(keys.command_of(KeyPress::letter(key)), Some(command), "{file}");
        }
    }
}

#[test]
fn answers_with_english_names_are_loaded_and_graded() {
    let folder = TestDir::from_0_2_0("answers");
    let answers =
        learner_answers::load("alistirmalar/14-a-dugum-zaman-cizgisi/answer.ron", &folder);
    let answers = answers.value.unwrap();
    let lines = answers.iter().map(|(name, answer)| format!("{name} {}", answer.shown()));
    assert_eq!(lines.collect::<Vec<_>>(), ["eviction 348", "noticed 48", "ready 352"]);
    // The correct times depend on the engine, so the answers need not pass.
    let grade = folder.run("learn 14-a --once");
    assert!(
        ["48", "348", "352"]
            .iter()
            .all(|seconds| grade.contains(&format!("prediction {seconds} s"))),
        "{grade:?}"
    );
}

#[test]
fn a_recording_and_a_trace_replay_with_their_inputs_and_flags() {
    let (samples, folder) = (TestDir::from_0_2_0("recordings"), TestDir::empty("0.2.0-replay"));
    let header = first_json_line(&samples, "trace.jsonl");
    samples.write("etcd.ron", header["texts"]["etcd.ron"].as_str().unwrap());
    let record =
        "shop.yaml --catalog catalog --nodes 1 --until 30s --set system-pods=false --record";
    for (file, checkpoints, args) in
        [("recording.jsonl", 3, record), ("trace.jsonl", 1, "etcd.ron --trace")]
    {
        folder.write(file, &samples.read_file(file));
        let replay = folder.run(&format!("replay {file} --json")).json();
        assert_eq!(replay["checkpoints"], checkpoints, "{file}");
        assert_eq!(replay["recorded_by"]["version"], "0.2.0", "{file}");

        // Replaying with the stored header reproduces the current engine's digests only if every header
        // field is applied.
        samples.run(&format!("run {args} new-{file} --seed 7 --quiet"));
        let current = samples.read_file(&format!("new-{file}"));
        let events = current.split_once('\n').unwrap().1;
        folder.write(file, &format!("{}\n{events}", first_json_line(&samples, file)));
        assert_eq!(run_ok(&folder, &format!("replay {file} --json")).json()["same"], true);
    }
}

#[test]
fn custom_course_from_v0_2_0_loads_and_runs() {
    let folder = TestDir::from_0_2_0("course");
    for (command, code, text) in [
        ("frame kantin --lesson 21-kantin --form plain", 0, "Kantin"),
        ("quiz 21", 1, "Çöken kasayı kim yeniden başlatır?"),
        ("learn --list", 0, "Quarantine a pod"),
        ("learn 21-b --hint", 0, "How many pods are there?"),
        ("learn --verify --seeds 1", 0, "2 exercises"),
    ] {
        let output = folder.run(&format!("{command} --course course"));
        assert!(output.code == code && output.contains(text), "{command}: {output:?}");
    }
}

#[test]
fn stored_manifest_solution_passes_and_exercise_is_reported_unchanged() {
    let folder = TestDir::from_0_2_0("manifest");
    let grade = run_ok(&folder, "learn 21-b --once --json --course course").json();
    assert_eq!(grade["exercises"][0]["result"], "passed", "{grade}");
    assert_eq!(grade["exercises"][0]["changed"], false, "{grade}");
}

#[test]
fn stored_image_catalog_entry_still_controls_container_behavior() {
    let folder = TestDir::from_0_2_0("catalog");
    let manifest = folder.read_file("shop.yaml");
    let env = "env: [{name: DATABASE_URL, value: db}],";
    for (fields, code, text) in [
        (String::new(), 1, "Error, 1"),
        (format!("{env} securityContext: {{runAsNonRoot: true}},"), 0, "all ready: shop 1"),
        (format!("{env} resources: {{limits: {{memory: 64Mi}}}},"), 1, "OOMKilled"),
    ] {
        folder.write("shop.yaml", &manifest.replace("name: app,", &format!("name: app, {fields}")));
        let output = folder.run("run shop.yaml --catalog catalog --until 90s");
        assert!(output.code == code && output.contains(text), "{fields}: {output:?}");
    }
}

#[test]
fn merging_shards_from_an_older_release_warns_about_the_version() {
    let folder = TestDir::from_0_2_0("shards");
    for (verb, field, expected) in
        [("sweep", "samples", json!([4, 4, 4])), ("storm", "faults", json!(14))]
    {
        let output = run_ok(&folder, &format!("{verb} --merge {verb} --json"));
        assert_eq!(output.json()[field], expected);
        assert!(output.contains("are from Prova 0.2.0+"), "{output:?}");
    }
}

#[test]
fn manifest_with_a_placeholder_certificate_request_still_loads() {
    let folder = TestDir::from_0_2_0("placeholder-request");
    let manifest = "apiVersion: certificates.k8s.io/v1\nkind: CertificateSigningRequest\nmetadata: {name: ayse}\n\
        spec: {request: YWJj, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}\n";
    folder.write("request.yaml", manifest);
    assert!(folder.run("kubectl request.yaml -- get csr -o name").stdout.ends_with("/ayse\n"));
}
