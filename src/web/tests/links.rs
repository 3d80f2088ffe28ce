//! Links and downloaded sessions: what they replay, and what they cannot do.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use prova::course::embedded_assets::Shelf;
use prova::lab::{Options, Run};
use prova::scenario::source::Sources as _;
use prova::scenario::{Overrides, load};
use serde_json::json;

use crate::page::{Files, MANIFEST, Page, text, upload};

fn with_text(scenario: &str) -> String {
    let packed = miniz_oxide::deflate::compress_to_vec_zlib(scenario.as_bytes(), 6);
    format!("text={}", URL_SAFE_NO_PAD.encode(packed))
}

/// A run with another seed, a fault and a write of kubectl, standing within an instant.
fn changed() -> Page {
    let mut page = Page::open("scenario=first-pod&at=20s&view=objects");
    page.enter(":seed 7");
    page.enter(":crash(node(\"n1\"))");
    page.enter(":kubectl create configmap mine --from-literal=a=b");
    page.enter(":goto 25s");
    page.button("step");
    page
}

#[test]
fn a_link_replays_forks_faults_and_kubectl_to_the_same_digest_and_stores_nothing() {
    let mut page = changed();
    let link = page.link();
    assert!(
        link.contains("&scenario=first-pod&seed=7&do=") && link.contains("view=objects"),
        "{link}"
    );
    let mut opened = Page::open(&link);
    assert_eq!(opened.digest(), page.digest());
    assert!(text(&opened.frame["notice"]).contains("the same digest"));
    assert_eq!(opened.files, Files::new());
    assert_eq!(Page::open(&opened.link()).digest(), page.digest(), "it can be shared again");
    assert_ne!(Page::open("scenario=first-pod&seed=7&at=25s").digest(), page.digest());
}

#[test]
fn the_downloaded_and_the_stored_session_play_to_the_same_end() {
    let mut page = changed();
    page.send(json!({"add": {"files": [upload("my pod.yaml", MANIFEST)], "purpose": "keep"}}));
    page.enter(":apply(\"my pod.yaml\")");
    page.send(json!({"input": {"scrub": 10_000}}));
    page.send(json!("download"));
    let downloaded = text(&page.output("download")["text"]);
    for (name, session) in
        [("s.ron", &downloaded), (".prova/oturum.ron", &page.files[".prova/oturum.ron"])]
    {
        let sources =
            |file: &str| if file == name { Ok(session.clone()) } else { Shelf.read(file) };
        let plan = load(&[name], &Overrides::default(), &sources).value.expect("a scenario");
        let report = Run::new(plan.into(), Options::default()).expect("a cluster").finish();
        assert_eq!(report.digest.to_string(), page.digest(), "{name}");
    }
    assert_eq!(Page::open(&page.link()).digest(), page.digest());
}

#[test]
fn a_session_of_the_installed_program_opens_with_the_files_that_it_names() {
    let session = r#"(title: "t", until: "30s", apply: ["../mine.yaml", "../scenarios/manifests/shop/cache.yaml"])"#;
    let files = [upload("oturum.ron", session)];
    let mut page = Page::open("home");
    page.send(json!({"add": {"files": [upload("mine.yaml", MANIFEST)], "purpose": "keep"}}));
    page.send(json!({"add": {"files": files, "purpose": "drop"}}));
    page.enter(":goto 20s");
    assert_eq!(Page::open(&page.link()).digest(), page.digest());
}

#[test]
fn a_dropped_scenario_with_its_manifests_applies_each_once() {
    let scenario = r#"(title: "t", until: "30s", apply: ["manifests/mine.yaml"])"#;
    let files = [upload("s.ron", scenario), upload("mine.yaml", MANIFEST)];
    let mut page = Page::open("home");
    page.send(json!({"add": {"files": files, "purpose": "drop"}}));
    page.send(json!("download"));
    assert_eq!(text(&page.output("download")["text"]).matches("name: mine").count(), 1);
}

#[test]
fn a_pasted_manifest_travels_in_the_link() {
    let mut page = Page::open("home");
    page.send(json!({"add": {"files": [upload("pasted.yaml", MANIFEST)], "purpose": "drop"}}));
    page.enter(":goto 20s");
    let mut opened = Page::open(&page.link());
    assert_eq!(opened.digest(), page.digest());
    opened.enter(":kubectl get pods");
    assert!(opened.screen().contains("mine "), "{}", opened.screen());
}

#[test]
fn a_link_that_is_cut_off_or_changed_says_so() {
    let link = changed().link();
    for end in (link.find('&').expect("a version") + 1..link.len()).step_by(7) {
        let message = Page::open(&link[..end]).message();
        assert!(message.contains("damaged"), "{end}: {message}");
    }
    let other_seed = link.replace("seed=7", "seed=8");
    assert!(Page::open(&other_seed).message().contains("differs from the one that was shared"));
    for fragment in ["nonsense", "scenario=%zz", "seed=1", "scenario=first-pod&seed=-1"] {
        assert!(Page::open(fragment).message().contains("damaged"), "{fragment}");
    }
    for fragment in ["scenario=no-such", "scenario=first-pod&lesson=99", "lesson=99", "exercise=0"]
    {
        assert!(Page::open(fragment).message().contains("does not have"), "{fragment}");
    }
}

#[test]
fn a_link_of_another_version_plays_only_when_asked() {
    let mut page = Page::open("v=9.9.9-12345678&scenario=first-pod&new=1&at=5s");
    let message = page.output("message");
    assert!(text(&message["text"]).contains("9.9.9") && page.frame["run"].is_null());
    page.send(json!({"link": {"fragment": message["anyway"], "anyway": true}}));
    assert_eq!(page.digest(), Page::open("scenario=first-pod&at=5s").digest());
}

#[test]
fn a_link_is_bounded_in_length_size_machines_and_time() {
    let long = format!("scenario={}", "a".repeat(40_000));
    for fragment in [long, with_text(&" ".repeat(2 << 20))] {
        assert!(Page::open(&fragment).message().contains("too large"));
    }
    let wide = r#"(title: "t", until: "1m", cluster: (nodes: [(name: "n", count: 300)]))"#;
    for scenario in [wide, r#"(title: "t", until: "25h")"#] {
        let mut page = Page::open(&with_text(scenario));
        let message = page.message();
        assert!(
            message.contains("at most 200 machines") && page.frame["run"].is_null(),
            "{message}"
        );
    }
}

#[test]
fn a_link_reads_no_stored_file() {
    let files = Files::from([("alistirmalar/x/own.yaml".to_owned(), MANIFEST.to_owned())]);
    let link = with_text(r#"(title: "t", until: "1m", apply: ["alistirmalar/x/own.yaml"])"#);
    assert!(Page::with(files, &link).message().contains("cannot be loaded"));
}

#[test]
fn links_to_lessons_quizzes_and_exercises_open_them_and_store_nothing() {
    for (fragment, shown) in [("lesson=3", "3"), ("quiz=3", "1) "), ("exercise=09-a", "Service")] {
        let page = Page::open(fragment);
        assert!(page.screen().contains(shown), "{fragment}: {}", page.screen());
        assert_eq!(page.files, Files::new(), "{fragment}");
    }
    assert!(Page::open("exercise=05-d").message().contains("needs the installed program"));
}
