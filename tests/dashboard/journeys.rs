//! Journeys: in a large cluster keys live on while the run is on its way, in a small one a key is
//! answered at once.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova::course::LearnerProgress;
use prova::dashboard::app::{App, DisplayOptions, LoadedScenario};
use prova::dashboard::key_press::{Key, KeyPress, parse_key_sequence};
use prova::kernel::{Digest, SimTime, Span};
use prova::lab::{Run, RunOptions, Timeline};
use prova::scenario::source::InMemorySources;
use prova::scenario::{Overrides, Plan, load};

use crate::stage::{keys, open, open_text, planned, screen_text, settle};

/// More nodes than anything is played ahead for; little happens to them.
fn large() -> (Arc<Plan>, App) {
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

/// Keys, and no time passes.
fn only_keys(app: &mut App, line: &str) {
    parse_key_sequence(line).into_iter().for_each(|press| app.press(press));
}

/// The number of steps in the top line.
fn step(app: &mut App) -> u64 {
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
fn every_long_way_in_a_large_cluster_can_be_left_and_ends_where_it_should() {
    let (plan, mut app) = large();
    app.press(KeyPress::of(Key::End));
    assert!(app.is_chasing() && app.screen().top.letters().contains("gidiyor"));
    app.tick(Span::ZERO);
    // Views and questions work on the way.
    only_keys(&mut app, "2 ? esc");
    app.press(KeyPress::of(Key::Esc));
    assert!(!app.is_chasing(), "it is left");
    assert!(notice(&mut app).contains("Yarıda durduruldu"), "{}", notice(&mut app));
    let half = step(&mut app);
    assert!(half > 0 && app.digest() == Some(digest_at(&plan, half)), "{half}");
    keys(&mut app, "end");
    let end = Run::new(plan.clone(), RunOptions::default()).expect("a run").finish().digest;
    assert_eq!(app.digest(), Some(end));
    let last = step(&mut app);
    assert!(last > 30_000, "{last} steps are no long way");
    // Back by one step and to a step: from the beginning, there are no checkpoints.
    for (line, wanted) in [("left", last - 1), ("g #20000 enter", 20_000), ("home", 0)] {
        only_keys(&mut app, line);
        assert_eq!(app.is_chasing(), wanted > 0, "{line}");
        settle(&mut app);
        assert_eq!(step(&mut app), wanted, "{line}");
        assert_eq!(app.digest(), Some(digest_at(&plan, wanted)), "{line}");
    }
    // The end is known: going there needs no playing at all.
    only_keys(&mut app, "end");
    assert!(!app.is_chasing());
    assert_eq!(app.digest(), Some(end));
}

#[test]
fn a_search_in_a_large_cluster_is_gone_in_bites() {
    let (plan, mut app) = large();
    let mut timeline = Timeline::new(plan, RunOptions::default()).expect("a run");
    timeline.seek(SimTime::ZERO + Span::secs(5));
    let words = "condition(of: \"node/n400\", kind: \"Ready\", is: True)";
    let ready = prova::scenario::load::predicate(words, prova::texts::Lang::Tr).expect("a word");
    keys(&mut app, "g 5s enter");
    only_keys(&mut app, "g ilk space Ready=True space node/n400 enter");
    assert!(app.is_chasing());
    settle(&mut app);
    let found = timeline.first(&ready).expect("it becomes ready");
    assert_eq!(step(&mut app), found.step);
    assert!(notice(&mut app).contains("şimdi"), "{}", notice(&mut app));
    // What never holds leads back to where the search began.
    keys(&mut app, "g ilk space Nonsense enter");
    assert_eq!(step(&mut app), found.step);
    assert!(notice(&mut app).contains("hiç doğru olmuyor"), "{}", notice(&mut app));
}

#[test]
fn a_branch_of_a_large_cluster_is_played_to_the_present_and_compared_on_its_way() {
    let (plan, mut app) = large();
    keys(&mut app, "end");
    only_keys(&mut app, ": tohum space 7 enter");
    assert!(app.is_chasing() && notice(&mut app).contains("2. dal"), "{}", notice(&mut app));
    settle(&mut app);
    let options = RunOptions { seed: Some(7), ..RunOptions::default() };
    let other = Run::new(plan, options).expect("a run").finish().digest;
    assert_eq!(app.digest(), Some(other));
    // Both go to the middle; the first branch follows in bites.
    keys(&mut app, "g 20s enter");
    only_keys(&mut app, "f enter");
    assert!(app.is_chasing() && screen_text(&mut app).contains("gidiyor"));
    app.press(KeyPress::of(Key::Esc));
    assert!(!app.is_chasing(), "the comparison is closed");
    keys(&mut app, "f enter");
    assert!(!app.is_chasing() && screen_text(&mut app).contains("Fark"));
}

#[test]
fn in_a_small_cluster_a_key_is_answered_at_once() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "end");
    let mut seen = BTreeMap::new();
    for line in ["home", "g 300s enter", "left", "g 110s enter", "shift+left", "g #5000 enter"] {
        only_keys(&mut app, line);
        assert!(!app.is_chasing(), "{line}");
        seen.insert(app.digest().map(|digest| digest.to_string()), line);
    }
    assert_eq!(seen.len(), 6, "{seen:?}");
}

/// More pods and keys than a page reads one by one.
const CROWD: &str = r#"(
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
fn what_is_counted_of_a_crowd_is_what_is_there() {
    let plan = Arc::new(planned(CROWD));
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

    let mut app = open_text(CROWD, DisplayOptions { size: (120, 60), ..DisplayOptions::default() });
    let mut sees = |line: &str, said: &[&str]| {
        keys(&mut app, line);
        let text = screen_text(&mut app);
        assert!(said.iter().all(|words| text.contains(words)), "{line}: {said:?}\n{text}");
    };
    sees("g 30s enter :etcd enter", &["pods/", "minions/", "502 anahtar"]);
    sees("/ pods enter", &["pods/", "alt klasörlerin"]);
    // The last of all by name, and all of one state.
    sees(": pods space takim-2/uygulama-9- enter", &["Pod (100+)", "takim-2/uygulama-9-"]);
    sees(": pods space running enter", &["Pod (200+)"]);
    sees(": pods space Pending enter", &["Pod (0+)"]);
    sees("1 down enter", &["501 düğümden 55 tanesi"]);
}
