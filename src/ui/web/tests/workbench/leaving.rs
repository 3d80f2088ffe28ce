//! What a scene takes along to a reload, and to the full dashboard.

use serde_json::json;

use super::{Bench, assert_has, first_pod};
use crate::page::{MANIFEST, TestPage, expect_string};

#[test]
fn a_long_output_leaves_the_commands_before_it_in_the_stored_transcript() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.run("echo first-$((1 + 1))\nseq 5000\necho last-$((1 + 2))");
    let stored = bench.files[".prova/workbench-run-1-a-first-pod.json"].clone();
    assert!(stored.len() < 20_000, "{} bytes", stored.len());
    let reloaded = bench.reload(first_pod("1/a"));
    for part in
        ["$ echo first", "first-2", "$ seq 5000\n… (this part", "5000\n$ echo last", "last-3"]
    {
        assert_has(&reloaded.terminal.text(), part);
    }
    assert_eq!(reloaded.files, bench.files);
}

#[test]
fn a_command_sees_the_draft_of_a_scene_that_has_just_opened() {
    let draft = |base: &str, text: &str| json!({"base": base, "text": text}).to_string();
    let name = ".prova/drafts/.prova/files/1/mine.yaml";
    let mut bench = Bench::open(first_pod("1/a"));
    for drafts in
        [json!({name: draft(MANIFEST, "# edited")}), json!({name: draft(MANIFEST, "# lapsed")})]
    {
        bench.send(json!({"do": "run", "text": "true", "drafts": drafts}));
        assert_has(&bench.run("cat mine.yaml"), "# edited");
    }
}

#[test]
fn a_run_that_fits_no_link_reaches_the_dashboard_with_its_files() {
    let mut request = first_pod("playground");
    request["script"] = json!("removed");
    let mut bench = Bench::open(request);
    let random = |index: u64| format!("{:016x}", index.pow(5).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let noise: String = (0..4_000).map(random).collect();
    bench.send(json!({"do": "save", "files": {"noise.txt": noise}}));
    bench.run("kubectl create configmap large --from-file=noise.txt; echo own-note > note.txt");
    bench.send(json!({"do": "share"}));
    assert_has(&bench.take_event("share")["why"], "does not fit");
    bench.send(json!({"do": "download"}));
    assert_has(&bench.take_event("download")["text"], "large");

    bench.files.insert(".prova/files/dashboard/note.txt".to_owned(), "earlier".to_owned());
    let mut bench = bench.reload(first_pod("playground"));
    bench.send(json!({"do": "hand_over"}));
    let answer = bench.take_event("hand_over");
    assert_has(&answer["note"], "note.txt");
    assert_eq!(bench.files[".prova/files/dashboard/note.txt.eski"], "earlier");
    let mut page = TestPage::with_files(bench.files, &expect_string(&answer["fragment"]));
    page.press_button("kubectl");
    page.enter_line("cat note.txt; kubectl get configmaps -o name");
    assert_has(&page.screen(), "own-note");
    assert_has(&page.screen(), "configmap/large");
}

#[test]
fn a_request_loop_sends_as_often_while_the_clock_plays_as_during_a_sleep() {
    let mut bench = Bench::open(first_pod("1/a"));
    bench.run("kubectl expose pod ilk-pod --port=80 --type=NodePort");
    bench.run("port=$(kubectl get svc ilk-pod -o jsonpath={..nodePort}); sleep 5");
    bench.run("while true; do curl -s n1:$port > /dev/null; echo >> sent; done &");
    let mut rate = |act: fn(&mut Bench)| {
        bench.send(json!({"do": "play", "on": false}));
        bench.run("cat /dev/null > sent");
        let before = bench.state["player"]["at"].as_u64().expect("a time");
        act(&mut bench);
        let millis = bench.state["player"]["at"].as_u64().expect("a time") - before;
        bench.files[".prova/files/1/sent"].len() as u64 * 10_000 / millis
    };
    let asleep = rate(|bench| drop(bench.run("sleep 5")));
    let playing = rate(|bench| {
        bench.send(json!({"do": "play", "on": true}));
        (0..5).for_each(|_| bench.call(json!({"do": "tick", "millis": 400})));
    });
    assert!(asleep > 20 && playing * 10 > asleep * 8, "{playing} against {asleep} in 10 s");
}
