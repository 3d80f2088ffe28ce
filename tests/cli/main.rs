//! The program as its users meet it: words in, text and exit codes out.
//!
//! Scenarios here are small, so that the whole file runs in seconds without optimisation.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::io::Write;
use std::path::PathBuf;
use std::process::{Output, Stdio};

use serde_json::Value;

mod ask;
mod catalog;
mod control_plane;
mod conventions;
mod dashboard_command;
mod differential;
mod etcd_storm;
mod explained;
mod flags;
mod input;
mod judged;
mod manual;
#[cfg(target_os = "linux")]
mod output;
mod packaging;
#[path = "../common/program.rs"]
mod program;
#[cfg(unix)]
mod serve;
mod storm;
mod sweep;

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

const HOLDS: &str = r#"eventually(that: ready("deployment/web", 2), note: "web hazır olur")"#;
const BREAKS: &str =
    r#"eventually(that: ready("deployment/web", 9), within: "25s", note: "dokuz kopya")"#;

fn folder(name: &str) -> PathBuf {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("cli").join(name);
    std::fs::create_dir_all(&path).unwrap();
    path
}

fn prova(words: &[&str], place: &PathBuf) -> Output {
    let mut command = crate::program::command();
    command.args(words).current_dir(place).env_remove("PROVA_LANG").env_remove("NO_COLOR");
    command.stdin(Stdio::null()).output().unwrap()
}

fn code(output: &Output) -> i32 {
    output.status.code().unwrap_or(-1)
}

fn out(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn err(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn with(name: &str, file: &str, text: &str) -> PathBuf {
    let place = folder(name);
    std::fs::write(place.join(file), text).unwrap();
    place
}

#[test]
fn help_is_turkish_unless_english_is_asked_for() {
    let place = folder("help");
    let turkish = prova(&["--help"], &place);
    assert_eq!(code(&turkish), 0);
    assert!(out(&turkish).contains("Kullanım:") && out(&turkish).contains("calistir"));
    let english = prova(&["--lang", "en", "--help"], &place);
    assert!(out(&english).contains("Usage:") && !out(&english).contains("Kullanım"));
    for command in ["run", "replay", "sweep", "explain", "check", "completions"] {
        let page = prova(&[command, "-h"], &place);
        assert_eq!(code(&page), 0, "{command}");
        assert!(out(&page).contains("Kullanım: prova"), "{command}");
    }
}

#[test]
fn a_run_that_keeps_its_promises_ends_with_0_and_a_digest() {
    let place = with("fine", "a.ron", &scenario(HOLDS));
    let first = prova(&["run", "a.ron"], &place);
    assert_eq!(code(&first), 0, "{}{}", out(&first), err(&first));
    let text = out(&first);
    for part in ["1/1 beklenti tuttu", "web: 2 pod hazır", "çöktü", "prova run a.ron --seed 1"]
    {
        assert!(text.contains(part), "{part}\n{text}");
    }
    assert!(!text.contains('\u{1b}'), "no colour in a pipe");
    assert_eq!(text, out(&prova(&["run", "a.ron"], &place)), "the same run, the same words");
    let painted = prova(&["run", "a.ron", "--renk=her-zaman"], &place);
    assert!(out(&painted).contains('\u{1b}'));
    let plain = prova(&["calistir", "a.ron", "--duz"], &place);
    assert!(!out(&plain).contains(['●', '✖', '✔', '▲', '○']), "{}", out(&plain));
    assert!(out(&plain).contains(" sorun: arıza:") && out(&plain).contains("tuttu: web hazır"));
}

#[test]
fn a_broken_expectation_ends_with_1_and_says_what_was_seen() {
    let place = with("broken", "a.ron", &scenario(BREAKS));
    let output = prova(&["run", "a.ron"], &place);
    assert_eq!(code(&output), 1);
    for part in ["dokuz kopya", "beklenen", "görülen", "hazır olan 2, istenen 9"] {
        assert!(out(&output).contains(part), "{part}\n{}", out(&output));
    }
}

#[test]
fn nonsense_on_the_command_line_ends_with_2_and_a_hint() {
    let place = folder("usage");
    for (words, part) in [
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
        let output = prova(&words, &place);
        assert_eq!(code(&output), 2, "{words:?}: {}", err(&output));
        assert!(err(&output).contains(part), "{words:?}: {}", err(&output));
        assert!(out(&output).is_empty(), "{words:?}");
    }
}

#[test]
fn an_invalid_scenario_ends_with_3_and_points_at_the_word() {
    let text = scenario(HOLDS).replace("crash(kubelet(\"n1\"))", "crash(kubelet(\"n7\"))");
    let place = with("invalid", "a.ron", &text);
    for words in [["run", "a.ron"], ["check", "a.ron"], ["denetle", "a.ron"]] {
        let output = prova(&words, &place);
        assert_eq!(code(&output), 3);
        assert!(
            err(&output).contains("a.ron:14:51") && err(&output).contains('^'),
            "{}",
            err(&output)
        );
    }
    let json = prova(&["check", "a.ron", "--json"], &place);
    let found: Value = serde_json::from_str(&out(&json)).unwrap();
    assert_eq!(found[0]["schema"], "prova.diagnostic/1");
    assert_eq!(found[0]["severity"], "error");
}

#[test]
fn an_earlier_end_leaves_out_what_would_come_later_and_warns() {
    let late = r#"eventually(that: ready("deployment/web", 2), from: "25s", note: "sonradan")"#;
    let text = scenario(&format!("{HOLDS}, {late}"));
    let place = with("earlier-end", "kisa.ron", &text);
    let short = prova(&["run", "kisa.ron", "--until", "15s", "--json"], &place);
    assert_eq!(code(&short), 0, "{}{}", out(&short), err(&short));
    let told: Value = serde_json::from_str(out(&short).lines().last().unwrap()).unwrap();
    assert_eq!(told["expectations"].as_array().map(Vec::len), Some(1), "{told}");
    let whole = prova(&["run", "kisa.ron", "--json"], &place);
    let told: Value = serde_json::from_str(out(&whole).lines().last().unwrap()).unwrap();
    assert_eq!(told["expectations"].as_array().map(Vec::len), Some(2), "{told}");
}

#[test]
fn file_trouble_ends_with_6_and_offers_a_neighbour() {
    let place = with("files", "senaryo.ron", &scenario(HOLDS));
    let output = prova(&["run", "senryo.ron"], &place);
    assert_eq!(code(&output), 6);
    assert!(err(&output).contains("senaryo.ron"), "{}", err(&output));
    assert_eq!(code(&prova(&["run", "senaryo.ron", "--trace", "no/such/folder"], &place)), 6);
    assert_eq!(code(&prova(&["replay", "nothing.jsonl"], &place)), 6);
    assert_eq!(code(&prova(&["replay", "senaryo.ron"], &place)), 6);
}

#[test]
fn the_report_has_stable_keys() {
    let place = with("json", "a.ron", &scenario(HOLDS));
    let output = prova(&["run", "a.ron", "--json"], &place);
    assert_eq!(code(&output), 0);
    let report: Value = serde_json::from_str(&out(&output)).unwrap();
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
fn a_manifest_from_stdin_is_rehearsed_on_a_default_cluster() {
    let place = folder("stdin");
    let mut command = crate::program::command();
    command.args(["run", "-", "--nodes", "1", "--until", "30s", "-q"]).current_dir(&place);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(MANIFEST.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(code(&output), 0, "{}", out(&output));
    assert!(out(&output).starts_with("Sonuç: 1/1"), "{}", out(&output));
}

#[test]
fn other_peoples_manifests_are_taken_as_they_come() {
    let place = with(
        "taken",
        "shop.yaml",
        &format!("{MANIFEST}---\n{MANIFEST}").replace("name: web}", "name: web, namespace: shop}"),
    );
    std::fs::write(place.join("notes.yaml"), "# only a comment\n").unwrap();
    let run = |words: &[&str]| {
        let words = [&["run", "--lang", "en", "--until", "30s", "--nodes", "2"], words].concat();
        prova(&words, &place)
    };
    let missing = run(&["."]);
    assert_eq!(code(&missing), 1, "{}", out(&missing));
    let made = run(&[".", "--create-namespace"]);
    assert_eq!(code(&made), 0, "{}{}", out(&made), err(&made));
    assert!(out(&made).contains("--create-namespace"), "the command that plays it again");

    let address = run(&["https://example.com/shop.yaml"]);
    assert_eq!(code(&address), 6);
    assert!(err(&address).contains("curl -L https://example.com/shop.yaml | prova run -"));
}

#[cfg(unix)]
#[test]
fn a_kustomize_folder_is_put_together_by_an_installed_program() {
    use std::os::unix::fs::PermissionsExt as _;
    let place = with(
        "kustomize",
        "kubectl",
        &format!(
            "#!/bin/sh\n[ \"$*\" = 'kustomize -- shop' ] || exit 9\ncat <<'END'\n{MANIFEST}END\n"
        ),
    );
    let program = place.join("kubectl");
    std::fs::set_permissions(&program, std::fs::Permissions::from_mode(0o755)).unwrap();
    let run = |path: &str, folder: &str| {
        let mut command = crate::program::command();
        command.args(["run", "--lang", "en", "--until", "30s", "-k", folder]).current_dir(&place);
        command.env("PATH", path).stdin(Stdio::null()).output().unwrap()
    };
    let path = format!("{}:/bin:/usr/bin", place.display());
    let played = run(&path, "shop");
    assert_eq!(code(&played), 0, "{}{}", out(&played), err(&played));
    assert!(out(&played).contains("prova run -k shop"));
    assert_eq!(code(&run(&path, "elsewhere")), 6);
    let alone = run("/nowhere", "shop");
    assert_eq!(code(&alone), 6);
    assert!(err(&alone).contains("kubectl kustomize shop | prova run -"), "{}", err(&alone));
}

#[test]
fn what_is_not_simulated_makes_an_expectation_open() {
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
        scenario(&format!("{BREAKS}, eventually(that: leader(etcd))"))
            .replace("apply: [", &format!("apply: [inline(r#\"{more}\"#), "))
    };
    let place = with("open", "policy.ron", &text(policy));
    std::fs::write(place.join("enclosed.ron"), text(&enclosed)).unwrap();
    assert_eq!(code(&prova(&["run", "policy.ron"], &place)), 1, "no request asks the policy");
    let open = prova(&["run", "enclosed.ron", "--lang", "en"], &place);
    assert_eq!(code(&open), 7, "{}", out(&open));
    assert!(out(&open).contains("Deployment/default/enclosed"), "{}", out(&open));
}

#[test]
fn a_trace_replays_without_its_files_and_a_changed_one_ends_with_4() {
    let place = with("replay", "a.ron", &scenario(HOLDS));
    assert_eq!(
        code(&prova(&["run", "a.ron", "-q", "--trace", "t.jsonl", "--record", "r.jsonl"], &place)),
        0
    );
    std::fs::remove_file(place.join("a.ron")).unwrap();
    for file in ["t.jsonl", "r.jsonl"] {
        let output = prova(&["replay", file], &place);
        assert_eq!(code(&output), 0, "{file}: {}{}", out(&output), err(&output));
    }
    let trace = std::fs::read_to_string(place.join("t.jsonl")).unwrap();
    for line in trace.lines() {
        let value: Value = serde_json::from_str(line).unwrap();
        assert!(
            value.get("what").is_some()
                || value.get("checkpoint").is_some()
                || value["prova"] == "recording"
        );
    }
    // Another seed in the header is another run: the very first digest tells.
    let changed = trace.replacen("\"seed\":1", "\"seed\":2", 1);
    std::fs::write(place.join("u.jsonl"), changed).unwrap();
    let output = prova(&["oynat", "u.jsonl"], &place);
    assert_eq!(code(&output), 4);
    assert!(out(&output).contains("10,000 s anında farklı"), "{}", out(&output));
    let json: Value =
        serde_json::from_str(&out(&prova(&["replay", "u.jsonl", "--json"], &place))).unwrap();
    assert_eq!(json["same"], false);
    assert_eq!(json["difference"]["after_ns"], 0);
}

#[test]
fn a_sweep_is_the_same_for_any_number_of_threads() {
    let place = with("sweep", "a.ron", &scenario(HOLDS));
    let words =
        ["sweep", "a.ron", "--seeds", "1..4", "--measure", "pods-created", "--json", "--threads"];
    let of = |threads: &'static str| {
        let output = prova(&[&words[..], &[threads]].concat(), &place);
        assert_eq!(code(&output), 0, "{}", err(&output));
        out(&output)
    };
    assert_eq!(of("1"), of("3"));
    let value: Value = serde_json::from_str(&of("2")).unwrap();
    assert_eq!(value["measure"], "pods-created");
    assert_eq!(value["unit"], "1");
    assert_eq!(value["n"], 4);
    assert_eq!(value["samples"].as_array().unwrap().len(), 4);
    for key in ["min", "p10", "p25", "median", "p75", "p90", "p99", "max", "mean"] {
        assert!(value["quantiles"][key].is_number(), "{key}");
    }
    let csv =
        prova(&["tara", "a.ron", "--seeds", "1..2", "--measure", "pods-created", "--csv"], &place);
    assert_eq!(out(&csv).lines().count(), 3);
    let broken = with("sweep-broken", "a.ron", &scenario(BREAKS));
    let output = prova(&["sweep", "a.ron", "--seeds", "1..2", "--measure", "elections"], &broken);
    assert_eq!(code(&output), 1);
    assert!(out(&output).contains("tohumlar: 1, 2"), "{}", out(&output));
}

#[test]
fn explain_tells_a_state_its_causes_and_the_pages_of_codes() {
    let place = with("explain", "a.ron", &scenario(HOLDS));
    let output = prova(&["explain", "a.ron", "--at", "15s", "pod/web"], &place);
    assert_eq!(code(&output), 0, "{}", err(&output));
    for part in ["pod/web-", "Running", "Neden?", "çünkü", "kubectl apply"] {
        assert!(out(&output).contains(part), "{part}\n{}", out(&output));
    }
    let missing = prova(&["explain", "a.ron", "pod/wob"], &place);
    assert_eq!(code(&missing), 2);
    assert!(err(&missing).contains("pod/web-"), "{}", err(&missing));
    let page = prova(&["acikla", "P0201"], &place);
    assert_eq!(code(&page), 0);
    assert!(out(&page).starts_with("P0201"));
    let json = prova(&["explain", "a.ron", "deployment/web", "--json"], &place);
    let value: Value = serde_json::from_str(&out(&json)).unwrap();
    assert_eq!(value["schema"], "prova.explain/1");
}

/// The same machine, customers and loss of power; `who` looks after the containers.
fn power_is_lost(who: &str) -> String {
    format!(
        r##"(title: "elektrik", until: "8m", cluster: (nodes: [(name: "n1")]), {who},
            traffic: [(name: "m", service: "web", rate: constant(1), start: "90s")],
            steps: [
                (at: "2m", do: crash(node("n1"))), (at: "3m", do: recover(node("n1"))),
            ])"##
    )
}

#[test]
fn a_shop_without_kubernetes_stands_beside_the_same_shop_with_it() {
    let service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\n\
                   spec: {selector: {app: web}, ports: [{port: 80}]}";
    let by_hand = r#"before_kubernetes: (containers: [(name: "web", image: "nginx:1")],
        looks_every: "1m", task_takes: "30s")"#;
    let place = with("compare", "elle.ron", &power_is_lost(by_hand));
    let manifests = format!("{MANIFEST}\n---\n{service}\n").replace("replicas: 2", "replicas: 1");
    let manifests = format!("apply: [inline(r#\"{manifests}\"#)]");
    with("compare", "kume.ron", &power_is_lost(&manifests));
    let output = prova(&["compare", "elle.ron", "kume.ron", "--json"], &place);
    assert_eq!(code(&output), 0, "{}{}", out(&output), err(&output));
    let table: Value = serde_json::from_str(&out(&output)).unwrap();
    assert_eq!(table["differing"], serde_json::json!([]), "{table}");
    let of = |run: usize, what: &str| table["runs"][run][what].as_u64().unwrap();
    assert_eq!((of(0, "human_actions"), of(1, "human_actions")), (1, 0), "{table}");
    // One minute without power; by hand, the look and the typing come on top.
    assert!((55_000..75_000).contains(&of(1, "downtime_ms")), "{table}");
    assert!(of(0, "downtime_ms") >= of(1, "downtime_ms") + 30_000, "{table}");
    assert!(of(0, "requests_lost") > of(1, "requests_lost"), "{table}");
}

#[test]
fn a_shop_without_kubernetes_is_judged_by_its_machines_and_customers() {
    let by_hand = r#"before_kubernetes: (containers: [(name: "web", image: "nginx:1")],
        looks_every: "1m", task_takes: "30s")"#;
    let place = with("by-hand", "elle.ron", &power_is_lost(by_hand));
    let run = |more: &[&str]| {
        let words: Vec<&str> =
            ["run", "elle.ron", "--lang", "en"].into_iter().chain(more.iter().copied()).collect();
        prova(&words, &place)
    };
    let mended = run(&[]);
    assert_eq!(code(&mended), 0, "{}{}", out(&mended), err(&mended));
    assert!(!out(&mended).contains("etcd"), "{}", out(&mended));
    let dead = run(&["--until", "170s"]);
    assert_eq!(code(&dead), 1, "{}", out(&dead));
    for part in ["n1 is off, and 1 container", "web-n1", "m: 10 of the last 10 requests"] {
        assert!(out(&dead).contains(part), "{part}\n{}", out(&dead));
    }
    let back = run(&["--until", "185s"]);
    assert!(out(&back).contains("n1 is up, but 1 of its"), "{}", out(&back));
}

#[test]
fn a_service_without_kubernetes_is_found_by_other_machines_whoever_calls_it_besides() {
    let world = r#"(title: "iki kapı", until: "4m", cluster: (nodes: [(name: "n", count: 2)]),
        before_kubernetes: (containers: [
            (name: "web", image: "nginx:1", on: ["n1"]), (name: "api", image: "nginx:1", on: ["n2"]),
        ]),
        traffic: [
            (name: "a", service: "web", through: ["api"], rate: constant(1), start: "2m"),
            (name: "b", service: "api", rate: constant(1), start: "2m"),
        ],
        expect: [requests(lost_at_most: 0)])"#;
    let place = with("two-doors", "kapi.ron", world);
    let output = prova(&["run", "kapi.ron"], &place);
    assert_eq!(code(&output), 0, "{}{}", out(&output), err(&output));
}

#[test]
fn completions_know_the_commands() {
    let place = folder("completions");
    for shell in ["bash", "zsh", "fish"] {
        let output = prova(&["completions", shell], &place);
        assert_eq!(code(&output), 0);
        assert!(out(&output).contains("sweep"), "{shell}");
    }
}

#[test]
fn a_reader_that_goes_away_is_no_trouble() {
    let place = folder("closed");
    let mut command = crate::program::command();
    command.args(["run", "first-pod", "-v"]).current_dir(&place);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!(code(&output), 0, "{}", err(&output));
    assert!(!err(&output).contains("panicked"), "{}", err(&output));
}

#[test]
fn a_built_in_scenario_is_copied_with_its_manifests_and_plays() {
    let place = folder("copied");
    let _ = std::fs::remove_dir_all(&place);
    let place = folder("copied");
    let copied = prova(&["new", "a/mine.ron", "--from", "rolling-update"], &place);
    assert_eq!(code(&copied), 0, "{}", out(&copied));
    let manifest = place.join("a/manifests/shop/frontend.yaml");
    assert!(out(&copied).contains("a/manifests/shop/frontend.yaml") && manifest.exists());
    assert_eq!(code(&prova(&["check", "a/mine.ron"], &place)), 0);
    // What is there stays, also where another scenario reads the same manifest.
    std::fs::write(&manifest, "own").unwrap();
    assert_eq!(code(&prova(&["new", "a/mine.ron", "--from", "rolling-update"], &place)), 6);
    assert_eq!(code(&prova(&["new", "a/next.ron", "--from", "node-failure"], &place)), 0);
    assert_eq!(std::fs::read_to_string(&manifest).unwrap(), "own");
    assert_eq!(code(&prova(&["new", "b.ron", "--from", "node-failur"], &place)), 6);
}
