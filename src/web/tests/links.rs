//! Links and downloaded sessions: what they replay, and what they cannot do.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use prova_course::embedded_assets::EmbeddedSources;
use prova_run::lab::{Run, RunOptions};
use prova_run::scenario::source::Sources as _;
use prova_run::scenario::{Overrides, load};
use prova_web::Engine;
use serde_json::{Value, json};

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
        let sources = |file: &str| {
            if file == name { Ok(session.clone()) } else { EmbeddedSources.read(file) }
        };
        let plan = load(&[name], &Overrides::default(), &sources).value.expect("a scenario");
        let report = Run::new(plan.into(), RunOptions::default()).expect("a cluster").finish();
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
fn a_link_is_bounded_in_objects_replicas_steps_and_requests() {
    let shop = r#"apply: ["scenarios/manifests/shop/frontend.yaml"]"#;
    let step = |words: &str| format!(r#"(at: "10s", do: {words}),"#);
    let client =
        |rps| format!(r#"traffic: [(name: "c", service: "frontend", rate: constant({rps}))]"#);
    let map =
        |name: &str| format!("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: c{name}}}\n");
    let maps: String = (0..2_001).map(|number| map(&number.to_string())).collect();
    let workload =
        EmbeddedSources.read("scenarios/manifests/shop/frontend.yaml").expect("built in");
    let workload = workload.replace("replicas: ", "replicas: 9000");
    let faster = step(r#"load_change(traffic: "c", rate: constant(9000))"#);
    let cases = [
        (
            format!("{shop}, steps: [{}]", step(r#"scale("deployment/frontend", 1000000)"#)),
            "replicas",
        ),
        (format!("apply: [inline(r#\"{workload}\"#)]"), "2000 replicas"),
        (format!("{shop}, {}", client(9_000)), "5000 requests"),
        (format!("{shop}, {}, steps: [{faster}]", client(5_000)), "5000 requests"),
        (format!("steps: [{}]", step("heal").repeat(1_001)), "1000 scenario steps"),
        (format!("apply: [inline({maps:?})]"), "2000 objects"),
        (
            format!(r#"apply: [many(manifest: inline({:?}), numbers: {{"n": 9}})]"#, map("{n}")),
            "`many`",
        ),
    ];
    for (fields, said) in cases {
        let mut page = Page::open(&with_text(&format!(r#"(title: "t", until: "1m", {fields})"#)));
        let message = page.message();
        assert!(message.starts_with("A link may") && message.contains(said), "{said}: {message}");
        assert!(page.frame["run"].is_null(), "{said}");
    }
    let allowed = format!(r#"(title: "t", until: "1m", {shop}, {})"#, client(5_000));
    assert!(!Page::open(&with_text(&allowed)).frame["run"].is_null());
}

#[test]
fn a_link_stops_at_its_limit_of_steps_and_says_so() {
    let day = with_text(r#"(title: "t", until: "24h")"#);
    for at in ["86000s", "first%20NodeNotReady"] {
        let mut page = Page::starting(Files::new(), &format!("{day}&at={at}"), Some(45_000));
        assert_eq!(page.state["seeking"], true, "{at}: the first response does not wait for it");
        page.settle();
        assert!(page.message().contains("not reached in 45000 simulation steps"), "{at}");
        let tick = json!({"dashboard": {"tick": {"millis": 0, "idle": true}}});
        (0..3).for_each(|_| page.call(&tick));
        assert_eq!(page.state["busy"], false, "{at}: nothing is played ahead");
    }
}

#[test]
fn stop_ends_the_seek_of_a_link() {
    let link = with_text(r#"(title: "t", until: "24h")"#) + "&at=86000s";
    let mut page = Page::starting(Files::new(), &link, None);
    page.call(&json!({"dashboard": {"input": "stop"}}));
    assert_eq!(page.state["seeking"], false);
    assert!(!page.frame["run"].is_null());
}

#[test]
fn the_link_of_a_figure_names_its_version_and_opens() {
    let spec =
        json!({"scenario": "first-pod", "kind": "map", "from": 0, "until": 20_000, "pace": 1_000});
    let request = json!({"figure": {"spec": spec, "at": 10_000}}).to_string();
    let frame: Value = serde_json::from_str(&Engine::new().call(&request)).expect("JSON");
    let link = text(&frame["link"]);
    let page = Page::open(&link);
    assert_eq!(page.digest(), Page::open("scenario=first-pod&at=10s").digest());
    assert!(page.outputs.is_empty(), "{:?}", page.outputs);
    assert!(Page::open(&link.replace("&v=", "&v=9")).message().contains("was made with"));
}

#[test]
fn the_secrets_of_an_applied_dump_reach_no_link_stored_file_or_download() {
    // "marked-secret" in Base64.
    const MARKED: &str = "bWFya2VkLXNlY3JldA==";
    let export = format!(
        "apiVersion: v1\nkind: Secret\nmetadata:\n  name: exported\n  namespace: default\n  \
         resourceVersion: \"812\"\n  uid: 0b0e7c52-6f0c-4a4e-9d55-0a3c1d2e4f60\ndata:\n  password: {MARKED}\n"
    );
    let add = json!({"add": {"files": [upload("s.yaml", &export)], "purpose": "keep"}});
    let mut page = Page::open("scenario=first-pod&at=20s");
    page.send(add.clone());
    page.enter(":apply(\"s.yaml\")");
    // Adding the file again must not bring its secrets back.
    page.send(add);
    page.enter(":crash(node(\"n1\"))");
    page.enter(":goto 25s");
    let link = page.link();
    let packed = link.split('&').find_map(|pair| pair.strip_prefix("text=")).expect("a text");
    let packed = URL_SAFE_NO_PAD.decode(packed).expect("Base64");
    let linked = miniz_oxide::inflate::decompress_to_vec_zlib(&packed).expect("zlib");
    page.send(json!("download"));
    let downloaded = text(&page.output("download")["text"]);
    let stored = page.files.values().cloned().collect();
    for kept in [String::from_utf8(linked).expect("text"), downloaded, stored] {
        assert!(kept.contains("name: exported") && !kept.contains(MARKED), "{kept}");
    }
    assert_eq!(Page::open(&link).digest(), page.digest());
}

#[test]
fn a_link_reads_no_stored_file() {
    let files = Files::from([("alistirmalar/x/own.yaml".to_owned(), MANIFEST.to_owned())]);
    let link = with_text(r#"(title: "t", until: "1m", apply: ["alistirmalar/x/own.yaml"])"#);
    assert!(Page::with(files, &link).message().contains("cannot be loaded"));
}

#[test]
fn links_to_lessons_quizzes_and_exercises_open_them_and_store_nothing() {
    for (fragment, shown) in
        [("lesson=3", "How a Pod Is Born"), ("quiz=3", "1) "), ("exercise=09-a", "Service")]
    {
        let page = Page::open(fragment);
        assert!(page.screen().contains(shown), "{fragment}: {}", page.screen());
        assert_eq!(page.files, Files::new(), "{fragment}");
    }
    assert!(Page::open("exercise=05-d").message().contains("needs the installed program"));
}
