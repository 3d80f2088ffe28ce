//! `--shard`, `--out` and `--merge`.

use std::fs;
use std::process::Stdio;

use super::{SHORT, assert_stderr, dir_with_scenario, run_sweep};
use crate::{FAILING, process_exit_code, scenario, stderr_text, stdout_text};

/// Asserts that merging from the shard directory alone gives the same output as an unsharded run, in each
/// format.
fn assert_merge_matches_unsharded(
    name: &str,
    text: &str,
    job: &str,
    forms: &[&str],
    expected: i32,
) -> String {
    let dir = dir_with_scenario(name, text);
    let unsharded: Vec<_> =
        forms.iter().map(|form| run_sweep(&format!("{job} {form}"), &dir)).collect();
    // Run the shards with zero-based indexes and in a different language than the merge.
    for index in 0..2 {
        assert_stderr(&format!("{job} --shard {index}/2 --out o --lang tr"), &dir, 0, &["yazıldı"]);
    }
    fs::remove_file(dir.join("a.ron")).unwrap();
    for (form, unsharded) in forms.iter().zip(&unsharded) {
        let merged = run_sweep(&format!("--merge o {form}"), &dir);
        assert_eq!(
            (process_exit_code(unsharded), process_exit_code(&merged)),
            (expected, expected),
            "{form}: {}",
            stderr_text(&merged)
        );
        assert!(!stdout_text(unsharded).is_empty());
        assert_eq!(
            (stdout_text(&merged), stderr_text(&merged)),
            (stdout_text(unsharded), stderr_text(unsharded)),
            "{form}"
        );
    }
    unsharded.iter().map(stdout_text).collect()
}

#[test]
fn merged_series_match_an_unsharded_run_in_every_format() {
    let job = "a.ron --seeds 4..6 --measure events-delivered --measure write-gap --until 4s \
               --nodes 2 --set pre-vote=false --set node-monitor-period=4s --bug no-check-quorum \
               --vary election-timeout=500ms --vary election-timeout=1s";
    let forms = ["--plot --shrink", "--json", "--csv", "--plot - --lang tr"];
    let all = assert_merge_matches_unsharded("shards-forms", SHORT, job, &forms, 0);
    for part in ["4 – 6 · election-timeout=1s", r#""setting":"election-timeout=500ms""#, "<svg"]
    {
        assert!(all.contains(part), "{part}\n{all}");
    }
    assert_eq!(all.matches("--shrink removed no step").count(), 2, "one for each setting: {all}");
    assert!(all.contains(",digest,setting\n4,events-delivered,1,"), "{all}");
}

#[test]
fn merged_shards_report_the_same_failure_as_an_unsharded_run() {
    let (text, forms) = (scenario(FAILING), ["--shrink", "--json"]);
    let all =
        assert_merge_matches_unsharded("shards-failed", &text, "a.ron --seeds 1..2", &forms, 1);
    assert!(all.contains("seeds: 1, 2") && all.contains("It is assumed"), "{all}");
    assert!(all.contains("(seed 1)") || all.contains("seed 1 "), "{all}");
}

#[test]
fn merged_shards_report_the_same_inconclusive_result_as_an_unsharded_run() {
    let volume =
        "      volumes: [{name: v, hostPath: {path: /d, type: Directory}}]\n      containers:";
    let text = scenario(FAILING).replace("      containers:", volume);
    // One seed, so that the second shard is empty.
    assert_merge_matches_unsharded("shards-open", &text, "a.ron --seeds 7..7", &[""], 7);
}

#[test]
fn unusable_shards_are_reported_with_commands_to_rerun_them() {
    let dir = dir_with_scenario("shards-unusable", SHORT);
    let job = "a.ron --seeds 1..7 --measure elections";
    let file = |folder: &str, index: u32| dir.join(format!("{folder}/shard-{index}-of-7.jsonl"));
    for index in [1, 3, 6] {
        assert_stderr(&format!("{job} --shard {index}/7 --out o"), &dir, 0, &["written"]);
    }
    assert_stderr(&format!("{job} --shard 1/7 --out o"), &dir, 0, &["skipped"]);
    assert_stderr(&format!("{job} --shard 4/7 --out options --set pre-vote=false"), &dir, 0, &[]);
    fs::write(dir.join("a.ron"), SHORT.replace("3s", "4s")).unwrap();
    assert_stderr(&format!("{job} --shard 5/7 --out content"), &dir, 0, &[]);
    assert_stderr(
        &format!("{job} --shard 5/7 --out o"),
        &dir,
        6,
        &["another job", "other content"],
    );
    fs::write(dir.join("a.ron"), SHORT).unwrap();
    fs::copy(file("options", 4), file("o", 4)).unwrap();
    fs::copy(file("content", 5), file("o", 5)).unwrap();
    fs::copy(file("o", 1), file("o", 7)).unwrap();
    fs::copy(file("o", 1), dir.join("o/shard-1-of-2.jsonl")).unwrap();
    let text = |index| fs::read_to_string(file("o", index)).unwrap();
    fs::write(file("o", 3), &text(3)[..text(3).len() - 9]).unwrap();
    fs::write(file("o", 6), text(6).replace(r#""build":""#, r#""build":"9."#)).unwrap();
    let parts = [
        "not finished: 2-7\n",
        "2/7: the file is missing",
        "3/7: the file is cut off",
        "4/7: the file is from another job: it has other options",
        "5/7: the file is from another job: its input files had other content",
        "6/7: the file is from another job: it was written by Prova 9.",
        "7/7: the file is cut off or damaged",
        "shard-1-of-2.jsonl is not one of this job's shards",
    ];
    let stderr = assert_stderr("--merge o", &dir, 6, &parts);
    for command in stderr.lines().filter_map(|line| line.trim().strip_prefix("prova sweep ")) {
        assert_stderr(command, &dir, 0, &["written"]);
    }
    let merged = run_sweep(&format!("{job} --merge o --csv"), &dir);
    assert_eq!(
        (process_exit_code(&merged), stdout_text(&merged).lines().count()),
        (0, 8),
        "{}",
        stderr_text(&merged)
    );
    fs::write(file("o", 1), text(1).replace(r#""values":[[1]]"#, r#""values":[[2]]"#)).unwrap();
    assert_stderr("--merge o", &dir, 6, &["not finished: 1\n", "damaged"]);
}

#[test]
fn concurrent_shards_share_a_new_directory() {
    let dir = dir_with_scenario("shards-at-once", SHORT);
    let start = |shard: &str| {
        let mut command = crate::program::command();
        command.args(["sweep", "a.ron", "--seeds", "1..3", "--out", "new/o", "--shard", shard]);
        command.current_dir(&dir).stderr(Stdio::null()).spawn().unwrap()
    };
    for mut child in ["0/3", "1/3", "2/3", "3/3"].map(start) {
        assert!(child.wait().unwrap().success());
    }
    assert_eq!(fs::read_dir(dir.join("new/o")).unwrap().count(), 4);
    assert!(stdout_text(&run_sweep("--merge new/o", &dir)).contains("3 seeds: 1 – 3"));
}

#[test]
fn shard_directory_from_another_job_or_version_is_rejected() {
    let dir = dir_with_scenario("shards-other", SHORT);
    let job = "a.ron --seeds 1 --shard 1/1 --out o";
    assert_stderr(&format!("{job} --json"), &dir, 0, &["prova sweep --merge o --json"]);
    assert_stderr("a.ron --seeds 1 --shard 1/2 --out o", &dir, 6, &["split into 1 shard\n"]);
    assert_stderr(
        "a.ron --seeds 2 --merge o",
        &dir,
        6,
        &["other options (prova sweep a.ron --seeds 1..1"],
    );
    let file = dir.join("o/prova-job.json");
    let text = fs::read_to_string(&file).unwrap();
    for (old, new, part) in [
        (r#""build":""#, r#""build":"9."#, "merge with that version"),
        (r#""verb":"sweep""#, r#""verb":"storm""#, "prova storm --merge o"),
        (r#""shards":1"#, r#""shards":0"#, "damaged"),
        ("short", "other", "damaged"),
        ("}}", "", "damaged"),
    ] {
        fs::write(&file, text.replace(old, new)).unwrap();
        assert_stderr("--merge o", &dir, 6, &[part]);
    }
    assert_stderr(job, &dir, 0, &["skipped"]);
    assert_eq!(process_exit_code(&run_sweep("--merge o", &dir)), 0);
}

#[test]
fn invalid_shard_options_are_rejected_without_writing_files() {
    let dir = dir_with_scenario("shards-usage", SHORT);
    for word in ["3", "5/4", "0/0", "/4", "a/b", "1/100001", "1/2/3"] {
        assert_stderr(&format!("a.ron --out o --shard {word}"), &dir, 2, &[word, "INDEX/COUNT"]);
    }
    for (line, expected, part) in [
        ("a.ron --shard 1/2", 2, "--out"),
        ("a.ron --out o", 2, "--shard"),
        ("a.ron --shard 1/2 --out o --merge o", 2, "--merge"),
        ("--merge o --seeds 1..5", 2, "leave out --seeds"),
        ("--merge o", 6, "prova-job.json"),
        ("a.ron --shard 1/2 --out a.ron", 6, "cannot write"),
        ("a.ron --shard 1/2 --out o --vary pre-vot=false", 3, "pre-vote"),
    ] {
        assert_stderr(line, &dir, expected, &[part]);
    }
    assert!(!dir.join("o").exists());
}
