//! `--shard`, `--out` and `--merge`.

use std::fs;
use std::process::Stdio;

use super::{SHORT, fresh, says, sweep};
use crate::{BREAKS, code, err, out, scenario};

/// Compares each form on one machine with the merge of a folder that is all that is left.
fn merges_as_one_machine(name: &str, text: &str, job: &str, forms: &[&str], wanted: i32) -> String {
    let place = fresh(name, text);
    let whole: Vec<_> = forms.iter().map(|form| sweep(&format!("{job} {form}"), &place)).collect();
    // Indexes from 0, in another language than the merge.
    for index in 0..2 {
        says(&format!("{job} --shard {index}/2 --out o --lang tr"), &place, 0, &["yazıldı"]);
    }
    fs::remove_file(place.join("a.ron")).unwrap();
    for (form, whole) in forms.iter().zip(&whole) {
        let merged = sweep(&format!("--merge o {form}"), &place);
        assert_eq!((code(whole), code(&merged)), (wanted, wanted), "{form}: {}", err(&merged));
        assert!(!out(whole).is_empty());
        assert_eq!((out(&merged), err(&merged)), (out(whole), err(whole)), "{form}");
    }
    whole.iter().map(out).collect()
}

#[test]
fn a_merge_of_several_series_equals_one_machine_in_every_form() {
    let job = "a.ron --seeds 4..6 --measure events-delivered --measure write-gap --until 4s \
               --nodes 2 --set pre-vote=false --set node-monitor-period=4s --bug no-check-quorum \
               --vary election-timeout=500ms --vary election-timeout=1s";
    let forms = ["--plot", "--json", "--csv", "--plot - --lang tr"];
    let all = merges_as_one_machine("shards-forms", SHORT, job, &forms, 0);
    for part in ["4 – 6 · election-timeout=1s", r#""setting":"election-timeout=500ms""#, "<svg"]
    {
        assert!(all.contains(part), "{part}\n{all}");
    }
    assert!(all.contains(",digest,setting\n4,events-delivered,1,"), "{all}");
}

#[test]
fn a_merge_fails_and_shrinks_as_one_machine() {
    let (text, forms) = (scenario(BREAKS), ["--shrink", "--json"]);
    let all = merges_as_one_machine("shards-failed", &text, "a.ron --seeds 1..2", &forms, 1);
    assert!(all.contains("seeds: 1, 2") && all.contains("It is assumed"), "{all}");
    assert!(all.contains("(seed 1)") || all.contains("seed 1 "), "{all}");
}

#[test]
fn a_merge_is_inconclusive_as_one_machine() {
    let volume =
        "      volumes: [{name: v, hostPath: {path: /d, type: Directory}}]\n      containers:";
    let text = scenario(BREAKS).replace("      containers:", volume);
    // One seed, so that the second shard is empty.
    merges_as_one_machine("shards-open", &text, "a.ron --seeds 7", &[""], 7);
}

#[test]
fn unusable_shards_are_named_with_commands_that_make_them() {
    let place = fresh("shards-unusable", SHORT);
    let job = "a.ron --seeds 1..7 --measure elections";
    let file = |folder: &str, index: u32| place.join(format!("{folder}/shard-{index}-of-7.jsonl"));
    for index in [1, 3, 6] {
        says(&format!("{job} --shard {index}/7 --out o"), &place, 0, &["written"]);
    }
    says(&format!("{job} --shard 1/7 --out o"), &place, 0, &["skipped"]);
    says(&format!("{job} --shard 4/7 --out options --set pre-vote=false"), &place, 0, &[]);
    fs::write(place.join("a.ron"), SHORT.replace("3s", "4s")).unwrap();
    says(&format!("{job} --shard 5/7 --out content"), &place, 0, &[]);
    says(&format!("{job} --shard 5/7 --out o"), &place, 6, &["another job", "other content"]);
    fs::write(place.join("a.ron"), SHORT).unwrap();
    fs::copy(file("options", 4), file("o", 4)).unwrap();
    fs::copy(file("content", 5), file("o", 5)).unwrap();
    fs::copy(file("o", 1), file("o", 7)).unwrap();
    fs::copy(file("o", 1), place.join("o/shard-1-of-2.jsonl")).unwrap();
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
    let said = says("--merge o", &place, 6, &parts);
    for command in said.lines().filter_map(|line| line.trim().strip_prefix("prova sweep ")) {
        says(command, &place, 0, &["written"]);
    }
    let merged = sweep(&format!("{job} --merge o --csv"), &place);
    assert_eq!((code(&merged), out(&merged).lines().count()), (0, 8), "{}", err(&merged));
    fs::write(file("o", 1), text(1).replace(r#""values":[[1]]"#, r#""values":[[2]]"#)).unwrap();
    says("--merge o", &place, 6, &["not finished: 1\n", "damaged"]);
}

#[test]
fn shards_that_start_at_once_share_a_new_folder() {
    let place = fresh("shards-at-once", SHORT);
    let start = |shard: &str| {
        let mut command = crate::program::command();
        command.args(["sweep", "a.ron", "--seeds", "1..3", "--out", "new/o", "--shard", shard]);
        command.current_dir(&place).stderr(Stdio::null()).spawn().unwrap()
    };
    for mut child in ["0/3", "1/3", "2/3", "3/3"].map(start) {
        assert!(child.wait().unwrap().success());
    }
    assert_eq!(fs::read_dir(place.join("new/o")).unwrap().count(), 4);
    assert!(out(&sweep("--merge new/o", &place)).contains("3 seeds: 1 – 3"));
}

#[test]
fn a_folder_of_another_job_or_version_is_refused() {
    let place = fresh("shards-other", SHORT);
    let job = "a.ron --seeds 1 --shard 1/1 --out o";
    says(&format!("{job} --json"), &place, 0, &["prova sweep --merge o --json"]);
    says("a.ron --seeds 1 --shard 1/2 --out o", &place, 6, &["split into 1 shard\n"]);
    says(
        "a.ron --seeds 2 --merge o",
        &place,
        6,
        &["other options (prova sweep a.ron --seeds 1..1"],
    );
    let file = place.join("o/prova-job.json");
    let text = fs::read_to_string(&file).unwrap();
    for (old, new, part) in [
        (r#""build":""#, r#""build":"9."#, "merge with that version"),
        (r#""verb":"sweep""#, r#""verb":"storm""#, "prova storm --merge o"),
        (r#""shards":1"#, r#""shards":0"#, "damaged"),
        ("short", "other", "damaged"),
        ("}}", "", "damaged"),
    ] {
        fs::write(&file, text.replace(old, new)).unwrap();
        says("--merge o", &place, 6, &[part]);
    }
    says(job, &place, 0, &["skipped"]);
    assert_eq!(code(&sweep("--merge o", &place)), 0);
}

#[test]
fn wrong_shard_options_are_refused_and_write_nothing() {
    let place = fresh("shards-usage", SHORT);
    for word in ["3", "5/4", "0/0", "/4", "a/b", "1/100001", "1/2/3"] {
        says(&format!("a.ron --out o --shard {word}"), &place, 2, &[word, "INDEX/COUNT"]);
    }
    for (line, wanted, part) in [
        ("a.ron --shard 1/2", 2, "--out"),
        ("a.ron --out o", 2, "--shard"),
        ("a.ron --shard 1/2 --out o --merge o", 2, "--merge"),
        ("--merge o --seeds 1..5", 2, "leave out --seeds"),
        ("--merge o", 6, "prova-job.json"),
        ("a.ron --shard 1/2 --out a.ron", 6, "cannot write"),
        ("a.ron --shard 1/2 --out o --vary pre-vot=false", 3, "pre-vote"),
    ] {
        says(line, &place, wanted, &[part]);
    }
    assert!(!place.join("o").exists());
}
