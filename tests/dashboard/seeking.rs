//! Seeking: incremental and interruptible in a large cluster, immediate in a small one.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_course::LearnerProgress;
use prova_dashboard::app::{App, DisplayOptions, LoadedScenario};
use prova_dashboard::key_press::{Key, KeyPress, parse_key_sequence};
use prova_kernel::{Digest, SimTime, Span};
use prova_runner::{Run, RunOptions, Timeline};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};

use crate::stage::{keys, load_plan, open, open_text, screen_text, wait_for_seek};

/// A mostly idle cluster that is too large to simulate ahead.
fn large_cluster() -> (Arc<Plan>, App) {
    let text = "(title: \"büyük\", until: \"30s\", cluster: (nodes: [(name: \"n\", count: 501)]))";
    let loaded =
        load(&["b.ron"], &Overrides::default(), &InMemorySources::new().with("b.ron", text));
    let plan = Arc::new(loaded.value.expect("a scenario"));
    let (name, text) = ("b.ron".to_owned(), Some(text.to_owned()));
    let mut app = App::new(
        DisplayOptions { size: (160, 24), ..DisplayOptions::default() },
        LearnerProgress::default(),
    );
    app.open(LoadedScenario { name, text, plan: plan.clone(), lesson: None })
        .expect("a checked plan");
    (plan, app)
}

/// Presses keys without advancing time.
fn press_keys(app: &mut App, line: &str) {
    parse_key_sequence(line).into_iter().for_each(|press| app.press(press));
}

/// The number of steps in the top line.
fn displayed_step_count(app: &mut App) -> u64 {
    let top = app.screen().top.letters();
    let after = top.split("adım ").nth(1).expect("a step");
    let number = after.split("  ").next().expect("a number");
    number.replace('.', "").parse().expect("digits")
}

fn notice(app: &mut App) -> String {
    app.screen().notice.map(|notice| notice.letters()).unwrap_or_default()
}

fn digest_at(plan: &Arc<Plan>, step: u64) -> Digest {
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).expect("a run");
    timeline.seek_step(step);
    timeline.run().sim().digest()
}

#[test]
fn long_seek_is_cancelable_and_reaches_its_target() {
    let (plan, mut app) = large_cluster();
    app.press(KeyPress::of(Key::End));
    assert!(app.is_chasing() && app.screen().top.letters().contains("sarıyor"));
    app.tick(Span::ZERO);
    // Views and help work during a seek.
    press_keys(&mut app, "2 ? esc");
    app.press(KeyPress::of(Key::Esc));
    assert!(!app.is_chasing(), "it is left");
    assert!(notice(&mut app).contains("Yarıda durduruldu"), "{}", notice(&mut app));
    let half = displayed_step_count(&mut app);
    assert!(half > 0 && app.digest() == Some(digest_at(&plan, half)), "{half}");
    keys(&mut app, "end");
    let end = Run::new(plan.clone(), RunOptions::default()).expect("a run").finish().digest;
    assert_eq!(app.digest(), Some(end));
    let last = displayed_step_count(&mut app);
    assert!(last > 30_000, "{last} steps are no long way");
    // There are no checkpoints, so seeking backwards replays from the start.
    for (line, expected) in [("left", last - 1), ("g #20000 enter", 20_000), ("home", 0)] {
        press_keys(&mut app, line);
        assert_eq!(app.is_chasing(), expected > 0, "{line}");
        wait_for_seek(&mut app);
        assert_eq!(displayed_step_count(&mut app), expected, "{line}");
        assert_eq!(app.digest(), Some(digest_at(&plan, expected)), "{line}");
    }
    // The final state is cached, so seeking to it needs no simulation.
    press_keys(&mut app, "end");
    assert!(!app.is_chasing());
    assert_eq!(app.digest(), Some(end));
}

#[test]
fn search_in_a_large_cluster_runs_incrementally() {
    let (plan, mut app) = large_cluster();
    let mut timeline = Timeline::new(plan, RunOptions::default()).expect("a run");
    timeline.seek(SimTime::ZERO + Span::secs(5));
    let source = "condition(of: \"node/n400\", kind: \"Ready\", is: True)";
    let ready =
        prova_scenario::load::parse_predicate(source, prova_ui_texts::Lang::Tr).expect("a word");
    keys(&mut app, "g 5s enter");
    press_keys(&mut app, "g ilk space Ready=True space node/n400 enter");
    assert!(app.is_chasing());
    wait_for_seek(&mut app);
    let found = timeline.first(&ready).expect("it becomes ready");
    assert_eq!(displayed_step_count(&mut app), found.step);
    assert_eq!(notice(&mut app), "", "the clock shows where the search has stopped");
    // A search without a match returns to its starting point.
    keys(&mut app, "g ilk space Nonsense enter");
    assert_eq!(displayed_step_count(&mut app), found.step);
    assert!(notice(&mut app).contains("hiç sağlanmıyor"), "{}", notice(&mut app));
}

#[test]
fn branch_of_a_large_cluster_catches_up_incrementally() {
    let (plan, mut app) = large_cluster();
    keys(&mut app, "end");
    press_keys(&mut app, ": tohum space 7 enter");
    assert!(app.is_chasing() && notice(&mut app).contains("2. dal"), "{}", notice(&mut app));
    wait_for_seek(&mut app);
    let options = RunOptions { seed: Some(7), ..RunOptions::default() };
    let other = Run::new(plan, options).expect("a run").finish().digest;
    assert_eq!(app.digest(), Some(other));
    // Both branches seek to the middle; the first one does so incrementally.
    keys(&mut app, "g 20s enter");
    press_keys(&mut app, "f enter");
    assert!(app.is_chasing() && screen_text(&mut app).contains("sarıyor"));
    app.press(KeyPress::of(Key::Esc));
    assert!(!app.is_chasing(), "the comparison is closed");
    keys(&mut app, "f enter");
    assert!(!app.is_chasing() && screen_text(&mut app).contains("Fark"));
}

#[test]
fn seek_in_a_small_cluster_is_immediate() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "end");
    let mut digests = BTreeMap::new();
    for line in ["home", "g 300s enter", "left", "g 110s enter", "shift+left", "g #5000 enter"] {
        press_keys(&mut app, line);
        assert!(!app.is_chasing(), "{line}");
        digests.insert(app.digest().map(|digest| digest.to_string()), line);
    }
    assert_eq!(digests.len(), 6, "{digests:?}");
}

/// A scenario with more pods and etcd keys than a page can list individually.
const LARGE_CLUSTER: &str = r#"(
    title: "Kalabalık",
    until: "1m",
    cluster: (
        nodes: [(name: "n", count: 501, cpu: "8", memory: "32Gi")],
        addons: [],
        images: {"scale/app": (size: "20Mi", pull: "1s", start: "300ms")},
        settings: {
            "kube-controller-manager.kube-api-qps": 1000,
            "kube-scheduler.kube-api-qps": 1000,
        },
    ),
    apply: [
        many("scenarios/manifests/scale/namespace.yaml", {"ns": 2}),
        many("scenarios/manifests/scale/application.yaml", {"ns": 2, "app": 31}),
    ],
)"#;

#[test]
fn large_cluster_counts_match_the_store() {
    let plan = Arc::new(load_plan(LARGE_CLUSTER));
    let mut timeline = Timeline::new(plan, RunOptions::default()).expect("a run");
    timeline.seek(SimTime::ZERO + Span::secs(30));
    let run = timeline.run();
    let folders = run.seen().and_then(|seen| seen.folders.as_ref()).expect("keys are counted");
    let stored = |path: &str| run.sim().world().stored_pairs(&format!("{path}/"));
    assert!(stored("/registry").len() > 15_000);
    for (name, folder) in folders.inside("/registry") {
        let pairs = stored(&format!("/registry/{name}"));
        assert_eq!(folder.keys, pairs.len(), "{name}");
        assert!(pairs.iter().all(|pair| pair.mod_revision <= folder.newest), "{name}");
    }
    assert_eq!(folders.whole("/registry").keys, stored("/registry").len());

    let mut app =
        open_text(LARGE_CLUSTER, DisplayOptions { size: (120, 60), ..DisplayOptions::default() });
    let mut assert_shows = |line: &str, expected: &[&str]| {
        keys(&mut app, line);
        let text = screen_text(&mut app);
        assert!(expected.iter().all(|part| text.contains(part)), "{line}: {expected:?}\n{text}");
    };
    assert_shows("g 30s enter :etcd enter", &["pods/", "minions/", "502 anahtar"]);
    assert_shows("/ pods enter", &["pods/", "alt klasörlerin"]);
    // Filter for the last names in sort order, and by status.
    assert_shows(": pods space takim-2/uygulama-9- enter", &["Pod (100+)", "takim-2/uygulama-9-"]);
    assert_shows(": pods space running enter", &["Pod (200+)"]);
    assert_shows(": pods space Pending enter", &["Pod (0+)"]);
    assert_shows("1 down enter", &["501 düğümün 55'i"]);
}
