//! Standard command-line features: help, version, man page, JUnit reports, hints.

use std::path::PathBuf;
use std::process::Output;

use serde_json::Value;

use crate::{
    FAILING, MANIFEST, PASSING, dir_with_file, folder, process_exit_code, prova, scenario,
    stderr_text, stdout_text,
};

fn run_in_english(line: &str, dir: &PathBuf) -> Output {
    let args: Vec<&str> = ["--lang", "en"].into_iter().chain(line.split(' ')).collect();
    prova(&args, dir)
}

/// Runs `a.ron` with `--junit` and returns the exit code and the report.
fn run_with_junit(name: &str, text: &str, more: &str) -> (i32, String) {
    let dir = dir_with_file(name, "a.ron", text);
    std::fs::write(dir.join("r.xml"), "").unwrap();
    let output = run_in_english(&format!("run a.ron --junit r.xml {more}"), &dir);
    (process_exit_code(&output), std::fs::read_to_string(dir.join("r.xml")).unwrap())
}

fn assert_contains_all(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn help_and_version_subcommands_match_their_flags() {
    let dir = folder("conventions");
    for (verb, option) in [
        ("help", "--help"),
        ("help run", "run --help"),
        ("yardim calistir", "run --help"),
        ("version", "--version"),
        ("surum", "--version"),
    ] {
        let output = run_in_english(verb, &dir);
        assert_eq!(
            (process_exit_code(&output), stdout_text(&output)),
            (0, stdout_text(&run_in_english(option, &dir))),
            "{verb}"
        );
    }
    let unknown = run_in_english("help swep", &dir);
    assert_eq!(process_exit_code(&unknown), 2);
    assert_contains_all(&stderr_text(&unknown), &["unknown command `swep`", "sweep"]);
}

#[test]
fn turkish_aliases_appear_only_in_turkish_help() {
    let dir = folder("conventions");
    for (line, alias) in [("help", "calistir"), ("help", "kitap"), ("help run", "--tohum")] {
        assert!(!stdout_text(&run_in_english(line, &dir)).contains(alias), "{alias}");
        assert_contains_all(
            &stdout_text(&prova(&line.split(' ').collect::<Vec<_>>(), &dir)),
            &[alias],
        );
    }
}

#[test]
fn only_turkish_completions_offer_turkish_values() {
    let dir = folder("conventions");
    for shell in ["bash", "zsh", "fish"] {
        let script = stdout_text(&run_in_english(&format!("completions {shell}"), &dir));
        assert_contains_all(&script, &["always", "svg"]);
        for word in ["otomatik", "kapali", "metin", "denetle", "calistir", "tohum"] {
            assert!(!script.contains(word), "{shell}: {word}");
        }
        assert_contains_all(
            &stdout_text(&prova(&["completions", shell], &dir)),
            &["otomatik", "metin"],
        );
    }
}

#[test]
fn list_shows_titles_in_the_selected_language() {
    let dir = folder("conventions");
    let entries = |output: Output| {
        let value: Value = serde_json::from_str(&stdout_text(&output)).unwrap();
        assert_eq!(value["schema"], "prova.list/1");
        value["scenarios"].as_array().unwrap().clone()
    };
    let turkish = entries(prova(&["liste", "--json"], &dir));
    let translated = entries(run_in_english("list --json", &dir));
    assert!(turkish.contains(&serde_json::json!({"name": "node-failure", "title": "Düğüm ölümü"})));
    let text = stdout_text(&run_in_english("list", &dir));
    let names: Vec<&str> =
        text.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next()).collect();
    assert_eq!(names.len(), turkish.len());
    assert_eq!(names[..3], ["node-failure", "leader-election", "scale-up"]);
    let storage = text.split("\n\n").find(|group| group.starts_with("16. ")).unwrap();
    assert_contains_all(storage, &["persistent-volume", "zonal-volume"]);
    assert_contains_all(&text, &["  Node failure\n"]);
    for entry in translated {
        let title = entry["title"].as_str().unwrap();
        assert!(!title.is_empty() && !title.contains(['ı', 'ş', 'ğ', 'ü']), "{entry}");
    }
}

#[test]
fn help_groups_the_verbs_and_keeps_rare_options_for_the_long_form() {
    let dir = folder("conventions");
    let help = stdout_text(&run_in_english("--help", &dir));
    let group = |heading: &str| help.split("\n\n").find(|text| text.starts_with(heading)).unwrap();
    assert!(
        group("For students").contains("\n  learn ")
            && group("For teachers").contains("\n  grade ")
    );
    assert!(
        group("For scenarios").contains("\n  run ") && group("For your own").contains("\n  ask ")
    );
    assert!(stdout_text(&prova(&["-h"], &dir)).contains("For English, add --lang en"));
    let [short, long] =
        ["run -h", "run --help"].map(|line| stdout_text(&run_in_english(line, &dir)));
    assert!(
        short.contains("--seed") && !short.contains("--bug") && long.contains("--bug"),
        "{short}"
    );
}

#[test]
fn the_man_page_has_the_commands_and_their_options() {
    let dir = folder("conventions");
    let page = stdout_text(&run_in_english("man", &dir));
    assert!(page.starts_with(".TH PROVA 1 "), "{page}");
    assert_contains_all(
        &page,
        &[".SS prova run FILE", ".SS prova list", r"\fB\-\-junit\fR \fIFILE\fR"],
    );
    assert_eq!(page.matches(r"\fB\-\-lang\fR").count(), 1);
    let turkish = stdout_text(&prova(&["kilavuz"], &dir));
    assert!(turkish.contains("calistir") && turkish.is_ascii(), "{turkish}");
}

#[test]
fn a_junit_report_has_a_test_case_for_each_expectation() {
    let text = scenario(&format!("{PASSING}, {FAILING}")).replace("deneme", r#"<a> & \"b\"\n"#);
    let (exit, xml) = run_with_junit("junit-failed", &text, "-q");
    assert_eq!(exit, 1, "{xml}");
    assert_contains_all(
        &xml,
        &[
            r#"<testsuite name="&lt;a&gt; &amp; &quot;b&quot;"#,
            r#"tests="2" failures="1" errors="0" skipped="0""#,
            r#"name="1. web hazır olur"/>"#,
            "name=\"2. dokuz kopya\">\n      <failure message=",
            r#"<property name="status" value="failed"/>"#,
        ],
    );
}

#[test]
fn junit_report_escapes_control_characters() {
    let text = scenario(PASSING).replace("deneme", r"a\u{1}b");
    let (exit, xml) = run_with_junit("junit-control", &text, "-q");
    assert_eq!(exit, 0, "{xml}");
    assert!(xml.contains(r"a\u0001b") && !xml.contains('\u{1}'), "{xml}");
}

#[test]
fn an_inconclusive_expectation_is_skipped_with_its_reason() {
    let volume =
        "      volumes: [{name: v, hostPath: {path: /data, type: Directory}}]\n      containers:";
    let (exit, xml) =
        run_with_junit("junit-open", &scenario(FAILING).replace("      containers:", volume), "-q");
    assert_eq!(exit, 7, "{xml}");
    assert_contains_all(
        &xml,
        &["dokuz kopya\">\n      <skipped message=", "Deployment/default/web"],
    );
    assert!(xml.lines().all(|line| !(line.contains("<testcase") && line.ends_with("/>"))), "{xml}");
}

#[test]
fn rejected_manifest_is_reported_as_a_junit_failure() {
    let manifest = MANIFEST.replace("name: web}", "name: web, namespace: absent}");
    let output = run_in_english(
        "run a.yaml --until 30s --junit -",
        &dir_with_file("junit-refused", "a.yaml", &manifest),
    );
    assert_eq!(process_exit_code(&output), 1, "{}", stderr_text(&output));
    assert!(
        stdout_text(&output).starts_with("<?xml")
            && stdout_text(&output).ends_with("</testsuites>\n")
    );
    assert_contains_all(&stdout_text(&output), &["<failure message=", "not found"]);
}

#[test]
fn invalid_input_is_an_error_in_the_junit_report() {
    for more in ["-q", "--json"] {
        let (exit, xml) = run_with_junit("junit-invalid", "(title: 7", more);
        assert_eq!(exit, 3);
        assert_contains_all(
            &xml,
            &[r#"tests="1" failures="0" errors="1""#, "<error message=", "--&gt; a.ron:1"],
        );
    }
}

#[test]
fn junit_report_does_not_overwrite_other_file_types() {
    let dir = dir_with_file("junit-files", "a.ron", &scenario(PASSING));
    std::fs::write(dir.join("pom.xml"), "<project/>").unwrap();
    for (expected, options) in [
        (0, "--junit r.xml --record r.jsonl"),
        (0, "--junit r.xml"),
        (6, "--junit pom.xml"),
        (6, "--junit a.ron"),
        (6, "--junit r.jsonl"),
        (6, "--record r.xml"),
        (2, "--junit both --trace both"),
    ] {
        let output = run_in_english(&format!("run a.ron -q {options}"), &dir);
        assert_eq!(process_exit_code(&output), expected, "{options}: {}", stderr_text(&output));
    }
    assert_eq!(std::fs::read_to_string(dir.join("pom.xml")).unwrap(), "<project/>");
}

#[test]
fn common_mistakes_suggest_the_intended_command() {
    let dir = dir_with_file("mistakes", "a.ron", &scenario(PASSING));
    assert_eq!(process_exit_code(&run_in_english("run a.ron -q --record r.jsonl", &dir)), 0);
    for (expected, line, hint) in [
        (2, "apply -f x.yaml --filename=y.yaml", "prova run x.yaml y.yaml"),
        (2, "run -f x.yaml", "prova run x.yaml"),
        (2, "compare one.yaml", "needs exactly two"),
        (3, "run r.jsonl", "prova replay r.jsonl"),
    ] {
        let output = run_in_english(line, &dir);
        assert_eq!(process_exit_code(&output), expected, "{line}");
        assert_contains_all(&stderr_text(&output), &[hint]);
    }
}

#[test]
fn english_output_pluralizes_counts_correctly() {
    let dir = dir_with_file("plurals", "a.ron", &scenario(PASSING));
    let story = stdout_text(&run_in_english("run a.ron", &dir));
    assert_contains_all(&story, &["1 etcd member · 2 worker nodes"]);
    assert!(!story.contains("pod(s)"), "{story}");
}

#[test]
fn english_hints_suggest_english_commands_and_kubectl_equivalents() {
    let dir = folder("conventions");
    for (line, expected, unwanted) in [
        ("lst", "did you mean: list\n", "liste"),
        ("run first-pod --tohun 1", "did you mean: --seed", "tohum"),
        ("run first-pod -o yaml", "-- get pods -o yaml", "did you mean"),
        ("explain pods", "Unlike kubectl explain", "did you mean"),
        ("explain first-pod --set typo=1", "typo", "kubectl explain"),
    ] {
        let text = stderr_text(&run_in_english(line, &dir));
        assert!(text.contains(expected) && !text.contains(unwanted), "{line}: {text}");
    }
}
