//! Tests saving sessions that do not match a scenario file, because they have removed steps, only manifests
//! or command-line overrides. Each saved session must replay identically.

use std::sync::Arc;

use prova_course::LearnerProgress;
use prova_dashboard::app::{App, DisplayOptions, HostEffect, LoadedScenario};
use prova_kernel::Digest;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{InMemorySources, Sources as _};
use prova_scenario::source_from_arguments::{ScenarioSource, scenario_source};
use prova_scenario::{Overrides, Plan, load};

use crate::common;
use crate::stage::{digest_of, keys, open};

const SHOP: &str = "scenarios/manifests/shop/frontend.yaml";

fn final_digest(plan: Plan) -> Digest {
    Run::new(Arc::new(plan), RunOptions::default()).expect("a run").finish().digest
}

/// Loads the command-line inputs as the program does.
fn load_arguments(names: &[&str], overrides: &Overrides) -> (Plan, ScenarioSource) {
    let loaded = load(names, overrides, &common::RepositoryFiles);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let source = scenario_source(names, overrides, &plan, &common::RepositoryFiles)
        .expect("a text that plays it");
    (plan, source)
}

fn open_app(plan: Plan, ScenarioSource { name, text }: ScenarioSource) -> App {
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    let (plan, text) = (Arc::new(plan), Some(text));
    app.open(LoadedScenario { name, text, plan, lesson: None }).expect("a checked plan is built");
    app
}

/// Asserts that the saved session replays to the current final digest.
fn check_saved(app: &mut App, context: &str) -> String {
    keys(app, "end");
    let text = app.session("benim.ron").unwrap_or_else(|| panic!("{context} is not saved"));
    assert_eq!(Some(digest_of(&text)), app.digest(), "{context}: {text}");
    text
}

#[test]
fn branch_with_a_removed_step_is_saved() {
    let source = common::RepositoryFiles.read("scenarios/reconcile.ron").expect("a scenario");
    let steps = common::load_builtin_plan("reconcile").steps.len();
    let mut digests = std::collections::BTreeSet::new();
    for number in 0..steps {
        let mut app = open("reconcile", DisplayOptions::default());
        keys(&mut app, "c");
        keys(&mut app, &"down ".repeat(2 + number));
        keys(&mut app, "enter");
        let text = check_saved(&mut app, "a branch without a step");
        assert!(text.lines().count() < source.lines().count(), "{text}");
        digests.insert(app.digest().map(|digest| digest.to_string()));
    }
    assert_eq!(digests.len(), steps, "each is another run");
    // Change a flag, remove a step, add an action, then remove that action.
    let mut app = open("node-failure", DisplayOptions::default());
    keys(
        &mut app,
        ": ayar space default-unreachable-toleration-seconds=30 enter c down down enter",
    );
    let before = check_saved(&mut app, "a flag and no step");
    keys(&mut app, "g 30s enter : eylem space crash(node(\"n1\")) enter");
    let done = check_saved(&mut app, "an action besides");
    assert!(done.contains("crash(node(\"n1\"))") && !before.contains("crash(node(\"n1\"))"));
    let steps = common::load_builtin_plan("node-failure").steps.len() - 1;
    keys(&mut app, "c");
    keys(&mut app, &"down ".repeat(2 + steps));
    keys(&mut app, "enter");
    assert_eq!(check_saved(&mut app, "the action left out"), before);
}

#[test]
fn session_saves_manifests_and_command_line_overrides() {
    let set = vec!["kube-controller-manager.node-monitor-grace-period=20s".to_owned()];
    let all = Overrides {
        seed: Some(3),
        until: Some("90s".to_owned()),
        nodes: Some(4),
        settings: set.clone(),
        ..Overrides::default()
    };
    let short = Overrides { until: Some("90s".to_owned()), ..Overrides::default() };
    let flag = Overrides { settings: set, ..Overrides::default() };
    let cases: [(&[&str], &Overrides); 6] = [
        // With the shorter duration, this scenario ends before its last steps run.
        (&["scenarios/reconcile.ron"], &short),
        (&[SHOP], &short),
        (&[SHOP], &all),
        (&["scenarios/first-pod.ron"], &all),
        (&["scenarios/leader-election.ron"], &flag),
        (&["scenarios/first-pod.ron", SHOP], &Overrides::default()),
    ];
    for (names, overrides) in cases {
        let (plan, source) = load_arguments(names, overrides);
        let text = source.text.clone();
        let mut app = open_app(plan.clone(), source);
        assert_eq!(app.session("benim.ron"), None, "nothing was done: {text}");
        keys(&mut app, "g 15s enter : eylem space crash(target:node(\"n1\"),for:\"20s\") enter");
        check_saved(&mut app, &format!("{names:?} {overrides:?}"));
        assert_ne!(app.digest(), Some(final_digest(plan)), "the action makes another run");
    }
}

#[test]
fn generated_scenario_file_is_validated_against_loaded_plan() {
    let names = ["scenarios/leader-election.ron"];
    let flag = Overrides { nodes: Some(2), ..Overrides::default() };
    let (_, written_well) = load_arguments(&names, &flag);
    assert!(written_well.text.contains("count: 2"), "{}", written_well.text);
    // Check the text against a different plan.
    let other = Plan::clone(&common::load_builtin_plan("leader-election"));
    assert_eq!(scenario_source(&names, &flag, &other, &common::RepositoryFiles), None);
    // A piped manifest is inlined.
    let pipe = common::RepositoryFiles.read(SHOP).expect("a manifest");
    let texts = InMemorySources::new().with("stdin.yaml", pipe);
    let loaded = load(&["stdin.yaml"], &Overrides::default(), &texts).value.expect("a plan");
    let piped =
        scenario_source(&["stdin.yaml"], &Overrides::default(), &loaded, &texts).expect("a text");
    let reloaded = load(&[&piped.name], &Overrides::default(), &|name: &str| {
        if name == piped.name { Ok(piped.text.clone()) } else { texts.read(name) }
    });
    assert_eq!(reloaded.value.expect("a plan").objects, loaded.objects);
}

#[test]
fn manually_applied_manifest_is_saved_in_the_session() {
    let mut app = open("node-failure", DisplayOptions::default());
    let action = "apply(\"manifests/shop/frontend.yaml\")";
    keys(&mut app, &format!("g 15s enter : eylem space {action} enter"));
    assert_eq!(app.effects(), [HostEffect::Apply(action.to_owned())]);
    app.apply(action, &common::RepositoryFiles);
    assert!(check_saved(&mut app, "an apply").contains("frontend.yaml"));
}

/// The sample was saved by version 0.1.0 and uses every menu action.
#[test]
fn session_saved_by_an_older_version_loads_without_errors() {
    let name = "tests/samples/session-0.1.0.ron";
    let loaded = load(&[name], &Overrides::default(), &common::RepositoryFiles);
    assert!(!loaded.has_errors(), "{:?}", loaded.diagnostics);
    assert_eq!(loaded.value.expect("a plan").steps.len(), 21);
}
