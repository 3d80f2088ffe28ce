//! End-to-end tests of the `prova` binary: arguments, output and exit codes.
//!
//! Scenarios here are small, so that the whole file runs in seconds without optimisation.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};

use prova_scenario::source::{ReadError, Sources};
use serde_json::Value;

#[path = "../common/allocator.rs"]
mod allocator;
mod ask;
mod catalog;
mod command_spellings;
mod container_scripts;
mod control_plane;
mod conventions;
mod copied_scenarios;
mod dashboard_command;
mod differential;
mod etcd_storm;
mod etcdctl;
mod explained;
mod flags;
mod input;
mod judged;
#[path = "../common/links.rs"]
mod links;
mod manual;
mod one_answer;
mod output;
mod packaging;
mod printed_commands;
mod processes;
#[path = "../common/program.rs"]
mod program;
mod prompt_options;
mod prompt_steps;
mod proxies_and_tokens;
mod replayed;
mod same_inputs;
mod serve;
mod server_settings;
mod shell;
#[path = "../side_by_side/mod.rs"]
mod side_by_side;
#[path = "../common/size.rs"]
pub mod size;
mod slides;
mod storm;
mod story;
mod subfolders;
mod sweep;
mod untested;

/// Two pods of one Deployment, ready within seconds.
const MANIFEST: &str = r#"
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "nginx:1"}]
"#;

fn scenario(expect: &str) -> String {
    format!(
        r##"(title: "deneme", until: "30s", cluster: (nodes: [(name: "n", count: 2)]),
            apply: [inline(r#"{MANIFEST}"#)],
            steps: [(at: "20s", do: crash(kubelet("n1")))],
            expect: [{expect}])"##
    )
}

const PASSING: &str = r#"eventually(that: ready("deployment/web", 2), note: "web hazır olur")"#;
const FAILING: &str =
    r#"eventually(that: ready("deployment/web", 9), within: "25s", note: "dokuz kopya")"#;

fn folder(name: &str) -> PathBuf {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("cli").join(name);
    std::fs::create_dir_all(&path).unwrap();
    path
}

/// The files of a folder, for a test that loads them without starting the program.
struct FolderSources<'a>(&'a Path);

impl Sources for FolderSources<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        std::fs::read_to_string(self.0.join(name)).map_err(|_| ReadError::NotFound)
    }
}

fn prova(args: &[&str], dir: &PathBuf) -> Output {
    let mut command = crate::program::command();
    command.args(args).current_dir(dir).env_remove("PROVA_LANG").env_remove("NO_COLOR");
    command.stdin(Stdio::null()).output().unwrap()
}

fn process_exit_code(output: &Output) -> i32 {
    output.status.code().unwrap_or(-1)
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn stderr_text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// Sends a signal such as `TERM`. Windows has no such signals.
fn send_signal(signal: &str, child: &std::process::Child) {
    let line = format!("kill -{signal} {}", child.id());
    assert!(std::process::Command::new("sh").args(["-c", &line]).status().unwrap().success());
}

fn dir_with_file(name: &str, file: &str, text: &str) -> PathBuf {
    let dir = folder(name);
    std::fs::write(dir.join(file), text).unwrap();
    dir
}

#[test]
fn help_defaults_to_turkish_and_supports_english() {
    let dir = folder("help");
    let turkish = prova(&["--help"], &dir);
    assert_eq!(process_exit_code(&turkish), 0);
    assert!(
        stdout_text(&turkish).contains("Kullanım:") && stdout_text(&turkish).contains("calistir")
    );
    let english = prova(&["--lang", "en", "--help"], &dir);
    assert!(
        stdout_text(&english).contains("Usage:") && !stdout_text(&english).contains("Kullanım")
    );
    for command in ["run", "replay", "sweep", "explain", "check", "completions"] {
        let page = prova(&[command, "-h"], &dir);
        assert_eq!(process_exit_code(&page), 0, "{command}");
        assert!(stdout_text(&page).contains("Kullanım: prova"), "{command}");
    }
}

#[test]
fn passing_run_exits_with_0_and_prints_a_digest() {
    let dir = dir_with_file("fine", "a.ron", &scenario(PASSING));
    let first = prova(&["run", "a.ron"], &dir);
    assert_eq!(process_exit_code(&first), 0, "{}{}", stdout_text(&first), stderr_text(&first));
    let text = stdout_text(&first);
    for part in ["1/1 beklenti tuttu", "hepsi hazır: web 2", "çöktü", "prova run a.ron --seed 1"]
    {
        assert!(text.contains(part), "{part}\n{text}");
    }
    assert!(!text.contains('\u{1b}'), "no colour in a pipe");
    assert_eq!(text, stdout_text(&prova(&["run", "a.ron"], &dir)), "the same run, the same words");
    let colored = prova(&["run", "a.ron", "--renk=her-zaman"], &dir);
    assert!(stdout_text(&colored).contains('\u{1b}'));
    let plain = prova(&["calistir", "a.ron", "--duz"], &dir);
    assert!(!stdout_text(&plain).contains(['●', '✖', '✔', '▲', '○']), "{}", stdout_text(&plain));
    assert!(stdout_text(&plain).contains(" sorun: arıza:"));
    let verbose = stdout_text(&prova(&["calistir", "a.ron", "--duz", "-v"], &dir));
    assert!(verbose.contains("tuttu: web hazır") && !verbose.contains('✔'), "{verbose}");
}

#[test]
fn failed_expectation_exits_with_1_and_shows_the_observed_value() {
    let dir = dir_with_file("broken", "a.ron", &scenario(FAILING));
    let output = prova(&["run", "a.ron"], &dir);
    assert_eq!(process_exit_code(&output), 1);
    for part in ["dokuz kopya", "beklenen", "en az 9 kopyayla", "görülen: 2 hazır"] {
        assert!(stdout_text(&output).contains(part), "{part}\n{}", stdout_text(&output));
    }
}

#[test]
fn invalid_arguments_exit_with_2_and_a_hint() {
    let dir = folder("usage");
    for (args, part) in [
        (vec!["run", "--sed", "3"], "--seed"),
        (vec!["rum", "x.ron"], "run"),
        (vec!["first-pod"], "prova run first-pod"),
        (vec!["run", "--seed", "x"], "--seed"),
        (vec!["sweep"], "eksik"),
        (vec!["sweep", "first-pod", "--seeds", "9..1"], "9..1"),
        (vec!["sweep", "first-pod", "--measure", "write-gp"], "write-gap"),
        (vec!["explain", "P9999"], "P9999"),
        (vec!["explain", "first-pod", "nonsense/x"], "nonsense/x"),
    ] {
        let output = prova(&args, &dir);
        assert_eq!(process_exit_code(&output), 2, "{args:?}: {}", stderr_text(&output));
        assert!(stderr_text(&output).contains(part), "{args:?}: {}", stderr_text(&output));
        assert!(stdout_text(&output).is_empty(), "{args:?}");
    }
}

#[test]
fn invalid_scenario_exits_with_3_and_shows_the_location() {
    let text = scenario(PASSING).replace("crash(kubelet(\"n1\"))", "crash(kubelet(\"n7\"))");
    let dir = dir_with_file("invalid", "a.ron", &text);
    for args in [["run", "a.ron"], ["check", "a.ron"], ["denetle", "a.ron"]] {
        let output = prova(&args, &dir);
        assert_eq!(process_exit_code(&output), 3);
        assert!(
            stderr_text(&output).contains("a.ron:14:51") && stderr_text(&output).contains('^'),
            "{}",
            stderr_text(&output)
        );
    }
    let json = prova(&["check", "a.ron", "--json"], &dir);
    let found: Value = serde_json::from_str(&stdout_text(&json)).unwrap();
    assert_eq!(found[0]["schema"], "prova.diagnostic/1");
    assert_eq!(found[0]["severity"], "error");
}

#[test]
fn until_flag_leaves_later_expectations_inconclusive() {
    let late = r#"eventually(that: ready("deployment/web", 2), from: "25s", note: "sonradan")"#;
    let text = scenario(&format!("{PASSING}, {late}"));
    let dir = dir_with_file("earlier-end", "kisa.ron", &text);
    let short = prova(&["run", "kisa.ron", "--until", "15s", "--json"], &dir);
    assert_eq!(process_exit_code(&short), 7, "{}{}", stdout_text(&short), stderr_text(&short));
    let report: Value = serde_json::from_str(stdout_text(&short).lines().last().unwrap()).unwrap();
    assert_eq!(report["untested"][0]["code"], "window-cut", "{report}");
    let full = prova(&["run", "kisa.ron", "--json"], &dir);
    let report: Value = serde_json::from_str(stdout_text(&full).lines().last().unwrap()).unwrap();
    assert_eq!(report["expectations"].as_array().map(Vec::len), Some(2), "{report}");
}

#[test]
fn file_error_exits_with_6_and_suggests_a_similar_name() {
    let dir = dir_with_file("files", "senaryo.ron", &scenario(PASSING));
    let output = prova(&["run", "senryo.ron"], &dir);
    assert_eq!(process_exit_code(&output), 6);
    assert!(stderr_text(&output).contains("senaryo.ron"), "{}", stderr_text(&output));
    assert_eq!(
        process_exit_code(&prova(&["run", "senaryo.ron", "--trace", "no/such/folder"], &dir)),
        6
    );
    assert_eq!(process_exit_code(&prova(&["replay", "nothing.jsonl"], &dir)), 6);
    assert_eq!(process_exit_code(&prova(&["replay", "senaryo.ron"], &dir)), 6);
}

#[test]
fn the_report_has_stable_keys() {
    let dir = dir_with_file("json", "a.ron", &scenario(PASSING));
    let output = prova(&["run", "a.ron", "--json"], &dir);
    assert_eq!(process_exit_code(&output), 0);
    let report: Value = serde_json::from_str(&stdout_text(&output)).unwrap();
    assert_eq!(report["schema"], "prova.report/1");
    assert_eq!(report["verdict"], "passed");
    assert_eq!(report["seed"], 1);
    assert_eq!(report["end_ns"], 30_000_000_000u64);
    assert_eq!(report["expectations"][0]["kind"], "eventually");
    assert_eq!(report["expectations"][0]["held"], true);
    assert_eq!(report["counts"]["pods_ready"], 2);
    assert_eq!(report["digest"].as_str().unwrap().len(), 16);
    for key in [
        "title",
        "files",
        "kubernetes",
        "nodes",
        "events_delivered",
        "bookmarks",
        "requests",
        "remarks",
    ] {
        assert!(!report[key].is_null(), "{key}");
    }
}

#[test]
fn manifest_from_stdin_runs_on_a_default_cluster() {
    let dir = folder("stdin");
    let mut command = crate::program::command();
    command.args(["run", "-", "--nodes", "1", "--until", "30s", "-q"]).current_dir(&dir);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(MANIFEST.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(process_exit_code(&output), 0, "{}", stdout_text(&output));
    assert!(stdout_text(&output).starts_with("Sonuç: 1/1"), "{}", stdout_text(&output));
}

#[test]
fn third_party_manifests_run_unmodified() {
    let dir = dir_with_file(
        "taken",
        "shop.yaml",
        &format!("{MANIFEST}---\n{MANIFEST}").replace("name: web}", "name: web, namespace: shop}"),
    );
    std::fs::write(dir.join("notes.yaml"), "# only a comment\n").unwrap();
    let run = |args: &[&str]| {
        let args = [&["run", "--lang", "en", "--until", "30s", "--nodes", "2"], args].concat();
        prova(&args, &dir)
    };
    let missing = run(&["."]);
    assert_eq!(process_exit_code(&missing), 1, "{}", stdout_text(&missing));
    let created = run(&[".", "--create-namespace"]);
    assert_eq!(
        process_exit_code(&created),
        0,
        "{}{}",
        stdout_text(&created),
        stderr_text(&created)
    );
    assert!(
        stdout_text(&created).contains("--create-namespace"),
        "the command that plays it again"
    );

    let address = run(&["https://example.com/shop.yaml"]);
    assert_eq!(process_exit_code(&address), 6);
    assert!(stderr_text(&address).contains("curl -L https://example.com/shop.yaml | prova run -"));
}

/// Writes a `kubectl` that prints the manifest for `kustomize -- shop`, and returns a `PATH` that finds it.
#[cfg(unix)]
fn write_fake_kubectl(dir: &Path) -> String {
    use std::os::unix::fs::PermissionsExt as _;
    let program = dir.join("kubectl");
    let script = "#!/bin/sh\n[ \"$*\" = 'kustomize -- shop' ] || exit 9\ncat built.txt\n";
    std::fs::write(&program, script).unwrap();
    std::fs::set_permissions(&program, std::fs::Permissions::from_mode(0o755)).unwrap();
    format!("{}:/bin:/usr/bin", dir.display())
}

#[cfg(windows)]
fn write_fake_kubectl(dir: &Path) -> String {
    let script = "@echo off\r\nif not \"%*\"==\"kustomize -- shop\" exit 9\r\ntype built.txt\r\n";
    std::fs::write(dir.join("kubectl.cmd"), script).unwrap();
    std::path::absolute(dir).unwrap().display().to_string()
}

#[test]
fn kustomize_directory_is_built_by_the_installed_kubectl() {
    let dir = dir_with_file("kustomize", "built.txt", MANIFEST);
    let run = |path: &str, folder: &str| {
        let mut command = crate::program::command();
        command.args(["run", "--lang", "en", "--until", "30s", "-k", folder]).current_dir(&dir);
        command.env("PATH", path).stdin(Stdio::null()).output().unwrap()
    };
    let path = write_fake_kubectl(&dir);
    let output = run(&path, "shop");
    assert_eq!(process_exit_code(&output), 0, "{}{}", stdout_text(&output), stderr_text(&output));
    assert!(stdout_text(&output).contains("prova run -k shop"));
    assert_eq!(process_exit_code(&run(&path, "elsewhere")), 6);
    let alone = run("/nowhere", "shop");
    assert_eq!(process_exit_code(&alone), 6);
    assert!(
        stderr_text(&alone).contains("kubectl kustomize shop | prova run -"),
        "{}",
        stderr_text(&alone)
    );
}

#[test]
fn unsimulated_feature_makes_an_expectation_inconclusive() {
    let policy = r#"
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec: {podSelector: {}}
"#;
    let enclosed = MANIFEST.replace("name: web}", "name: enclosed}").replace(
        "      containers:",
        "      volumes: [{name: v, hostPath: {path: /data, type: Directory}}]\n      containers:",
    );
    let text = |more: &str| {
        scenario(&format!("{FAILING}, eventually(that: leader(etcd))"))
            .replace("apply: [", &format!("apply: [inline(r#\"{more}\"#), "))
    };
    let dir = dir_with_file("open", "policy.ron", &text(policy));
    std::fs::write(dir.join("enclosed.ron"), text(&enclosed)).unwrap();
    assert_eq!(
        process_exit_code(&prova(&["run", "policy.ron"], &dir)),
        1,
        "no request asks the policy"
    );
    let open = prova(&["run", "enclosed.ron", "--lang", "en"], &dir);
    assert_eq!(process_exit_code(&open), 7, "{}", stdout_text(&open));
    assert!(stdout_text(&open).contains("Deployment/default/enclosed"), "{}", stdout_text(&open));
}

#[test]
fn trace_replays_without_its_files_and_exits_with_4_if_modified() {
    let dir = dir_with_file("replay", "a.ron", &scenario(PASSING));
    assert_eq!(
        process_exit_code(&prova(
            &["run", "a.ron", "-q", "--trace", "t.jsonl", "--record", "r.jsonl"],
            &dir
        )),
        0
    );
    std::fs::remove_file(dir.join("a.ron")).unwrap();
    for file in ["t.jsonl", "r.jsonl"] {
        let output = prova(&["replay", file], &dir);
        assert_eq!(
            process_exit_code(&output),
            0,
            "{file}: {}{}",
            stdout_text(&output),
            stderr_text(&output)
        );
    }
    let trace = std::fs::read_to_string(dir.join("t.jsonl")).unwrap();
    for line in trace.lines() {
        let value: Value = serde_json::from_str(line).unwrap();
        assert!(
            value.get("what").is_some()
                || value.get("checkpoint").is_some()
                || value["prova"] == "recording"
        );
    }
    // A different seed in the header changes the run, so the first digest already differs.
    let changed = trace.replacen("\"seed\":1", "\"seed\":2", 1);
    std::fs::write(dir.join("u.jsonl"), changed).unwrap();
    let output = prova(&["oynat", "u.jsonl"], &dir);
    assert_eq!(process_exit_code(&output), 4);
    assert!(stdout_text(&output).contains("10,000 s anında farklı"), "{}", stdout_text(&output));
    let json: Value =
        serde_json::from_str(&stdout_text(&prova(&["replay", "u.jsonl", "--json"], &dir))).unwrap();
    assert_eq!(json["same"], false);
    assert_eq!(json["difference"]["after_ns"], 0);
}

#[test]
fn sweep_results_are_independent_of_thread_count() {
    let dir = dir_with_file("sweep", "a.ron", &scenario(PASSING));
    let args =
        ["sweep", "a.ron", "--seeds", "1..4", "--measure", "pods-created", "--json", "--threads"];
    let sweep = |threads: &'static str| {
        let output = prova(&[&args[..], &[threads]].concat(), &dir);
        assert_eq!(process_exit_code(&output), 0, "{}", stderr_text(&output));
        stdout_text(&output)
    };
    assert_eq!(sweep("1"), sweep("3"));
    let value: Value = serde_json::from_str(&sweep("2")).unwrap();
    assert_eq!(value["measure"], "pods-created");
    assert_eq!(value["unit"], "1");
    assert_eq!(value["n"], 4);
    assert_eq!(value["samples"].as_array().unwrap().len(), 4);
    for key in ["min", "p10", "p25", "median", "p75", "p90", "p99", "max", "mean"] {
        assert!(value["quantiles"][key].is_number(), "{key}");
    }
    let csv =
        prova(&["tara", "a.ron", "--seeds", "1..2", "--measure", "pods-created", "--csv"], &dir);
    assert_eq!(stdout_text(&csv).lines().count(), 3);
    let broken = dir_with_file("sweep-broken", "a.ron", &scenario(FAILING));
    let output = prova(&["sweep", "a.ron", "--seeds", "1..2", "--measure", "elections"], &broken);
    assert_eq!(process_exit_code(&output), 1);
    assert!(stdout_text(&output).contains("tohumlar: 1, 2"), "{}", stdout_text(&output));
}

#[test]
fn explain_shows_state_causes_and_diagnostic_codes() {
    let dir = dir_with_file("explain", "a.ron", &scenario(PASSING));
    let output = prova(&["explain", "a.ron", "--at", "15s", "pod/web"], &dir);
    assert_eq!(process_exit_code(&output), 0, "{}", stderr_text(&output));
    for part in ["pod/web-", "Running", "Neden?", "çünkü", "kubectl apply"] {
        assert!(stdout_text(&output).contains(part), "{part}\n{}", stdout_text(&output));
    }
    let missing = prova(&["explain", "a.ron", "pod/wob"], &dir);
    assert_eq!(process_exit_code(&missing), 2);
    assert!(stderr_text(&missing).contains("pod/web-"), "{}", stderr_text(&missing));
    let page = prova(&["acikla", "P0201"], &dir);
    assert_eq!(process_exit_code(&page), 0);
    assert!(stdout_text(&page).starts_with("P0201"));
    let json = prova(&["explain", "a.ron", "deployment/web", "--json"], &dir);
    let value: Value = serde_json::from_str(&stdout_text(&json)).unwrap();
    assert_eq!(value["schema"], "prova.explain/1");
}

/// Builds a scenario in which one machine loses power while serving traffic. `deployment` defines how the
/// containers are managed.
fn power_loss_scenario(deployment: &str) -> String {
    format!(
        r##"(title: "elektrik", until: "8m", cluster: (nodes: [(name: "n1")]), {deployment},
            traffic: [(name: "m", service: "web", rate: constant(1), start: "90s")],
            steps: [
                (at: "2m", do: crash(node("n1"))), (at: "3m", do: recover(node("n1"))),
            ])"##
    )
}

#[test]
fn compare_names_the_databases_and_the_seed_as_reasons_for_a_difference() {
    let names = ["before-kubernetes-two", "with-kubernetes-two"];
    let dir = dir_with_file("compare-limits", "empty", "");
    let output = prova(&["compare", names[0], names[1], "--until", "10m", "--lang", "en"], &dir);
    let text = stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        text.contains("2 databases on the left and 1 on the right"),
        "{text}{}",
        stderr_text(&output)
    );
    assert!(text.contains("one seed (1)") && !text.contains("only difference"), "{text}");
}

#[test]
fn compare_reports_higher_downtime_for_non_kubernetes_baseline() {
    let service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\n\
                   spec: {selector: {app: web}, ports: [{port: 80}]}";
    let by_hand = r#"before_kubernetes: (containers: [(name: "web", image: "nginx:1")],
        looks_every: "1m", task_takes: "30s")"#;
    let dir = dir_with_file("compare", "elle.ron", &power_loss_scenario(by_hand));
    let manifests = format!("{MANIFEST}\n---\n{service}\n").replace("replicas: 2", "replicas: 1");
    let manifests = format!("apply: [inline(r#\"{manifests}\"#)]");
    dir_with_file("compare", "kume.ron", &power_loss_scenario(&manifests));
    let output = prova(&["compare", "elle.ron", "kume.ron", "--json"], &dir);
    assert_eq!(process_exit_code(&output), 0, "{}{}", stdout_text(&output), stderr_text(&output));
    let table: Value = serde_json::from_str(&stdout_text(&output)).unwrap();
    assert_eq!(table["differing"], serde_json::json!([]), "{table}");
    let metric = |run: usize, key: &str| table["runs"][run][key].as_u64().unwrap();
    assert_eq!((metric(0, "human_actions"), metric(1, "human_actions")), (1, 0), "{table}");
    // The power is off for one minute, and manual recovery adds the time to detect and repair the failure.
    assert!((55_000..75_000).contains(&metric(1, "downtime_ms")), "{table}");
    assert!(metric(0, "downtime_ms") >= metric(1, "downtime_ms") + 30_000, "{table}");
    assert!(metric(0, "requests_lost") > metric(1, "requests_lost"), "{table}");
}

#[test]
fn non_kubernetes_scenario_reports_failed_machines_and_lost_requests() {
    let by_hand = r#"before_kubernetes: (containers: [(name: "web", image: "nginx:1")],
        looks_every: "1m", task_takes: "30s")"#;
    let dir = dir_with_file("by-hand", "elle.ron", &power_loss_scenario(by_hand));
    let run = |more: &[&str]| {
        let args: Vec<&str> =
            ["run", "elle.ron", "--lang", "en"].into_iter().chain(more.iter().copied()).collect();
        prova(&args, &dir)
    };
    let recovered = run(&[]);
    assert_eq!(
        process_exit_code(&recovered),
        0,
        "{}{}",
        stdout_text(&recovered),
        stderr_text(&recovered)
    );
    assert!(!stdout_text(&recovered).contains("etcd"), "{}", stdout_text(&recovered));
    let dead = run(&["--until", "170s"]);
    assert_eq!(process_exit_code(&dead), 1, "{}", stdout_text(&dead));
    for part in ["n1 is off, and 1 container", "web-n1", "m: 10 of the last 10 requests"] {
        assert!(stdout_text(&dead).contains(part), "{part}\n{}", stdout_text(&dead));
    }
    let back = run(&["--until", "185s"]);
    assert!(stdout_text(&back).contains("n1 is up, but 1 of its"), "{}", stdout_text(&back));
}

#[test]
fn non_kubernetes_scenario_serves_direct_and_multi_hop_requests() {
    let world = r#"(title: "iki kapı", until: "4m", cluster: (nodes: [(name: "n", count: 2)]),
        before_kubernetes: (containers: [
            (name: "web", image: "nginx:1", on: ["n1"]), (name: "api", image: "nginx:1", on: ["n2"]),
        ]),
        traffic: [
            (name: "a", service: "web", through: ["api"], rate: constant(1), start: "2m"),
            (name: "b", service: "api", rate: constant(1), start: "2m"),
        ],
        expect: [requests(lost_at_most: 0)])"#;
    let dir = dir_with_file("two-doors", "kapi.ron", world);
    let output = prova(&["run", "kapi.ron"], &dir);
    assert_eq!(process_exit_code(&output), 0, "{}{}", stdout_text(&output), stderr_text(&output));
}

#[test]
fn completions_include_the_commands() {
    let dir = folder("completions");
    for shell in ["bash", "zsh", "fish"] {
        let output = prova(&["completions", shell], &dir);
        assert_eq!(process_exit_code(&output), 0);
        assert!(stdout_text(&output).contains("sweep"), "{shell}");
    }
}

#[test]
fn closed_stdout_is_not_an_error() {
    let dir = folder("closed");
    let mut command = crate::program::command();
    command.args(["run", "first-pod", "-v"]).current_dir(&dir);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!(process_exit_code(&output), 0, "{}", stderr_text(&output));
    assert!(!stderr_text(&output).contains("panicked"), "{}", stderr_text(&output));
}

#[test]
fn built_in_scenario_is_copied_with_its_manifests() {
    let dir = folder("copied");
    let _ = std::fs::remove_dir_all(&dir);
    let dir = folder("copied");
    let copied = prova(&["new", "a/mine.ron", "--from", "rolling-update"], &dir);
    assert_eq!(process_exit_code(&copied), 0, "{}", stdout_text(&copied));
    let manifest = dir.join("a/manifests/shop/frontend.yaml");
    assert!(stdout_text(&copied).contains("a/manifests/shop/frontend.yaml") && manifest.exists());
    assert_eq!(process_exit_code(&prova(&["check", "a/mine.ron"], &dir)), 0);
    // Existing files are kept, even if another scenario uses the same manifest.
    std::fs::write(&manifest, "own").unwrap();
    assert_eq!(
        process_exit_code(&prova(&["new", "a/mine.ron", "--from", "rolling-update"], &dir)),
        6
    );
    assert_eq!(
        process_exit_code(&prova(&["new", "a/next.ron", "--from", "node-failure"], &dir)),
        0
    );
    assert_eq!(std::fs::read_to_string(&manifest).unwrap(), "own");
    assert_eq!(process_exit_code(&prova(&["new", "b.ron", "--from", "node-failur"], &dir)), 6);
}
