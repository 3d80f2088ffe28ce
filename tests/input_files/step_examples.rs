//! Tests the examples that errors in steps show.

use prova_scenario::load::parse_action;
use prova_scenario::render_diagnostics::render_all_with_summary;
use prova_scenario::source::InMemorySources;
use prova_scenario::steps::Action;
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

const POD: &str = "{apiVersion: v1, kind: Pod, metadata: {name: db}, spec: {containers: [{name: db, image: nginx}]}}";
const WEB: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'shop/web:v1'}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: '0 0 * * *'
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: busybox}]}}}}
";

/// The diagnostics of a scenario with these actions, if it does not load.
fn errors(actions: &[&str]) -> Option<String> {
    let steps = (10..).zip(actions).map(|(at, action)| format!("(at: \"{at}s\", do: {action})"));
    let scenario = format!(
        r#"(title: "t", until: "5m", cluster: (etcd: 3, nodes: [(name: "n", count: 2)]),
        apply: ["web.yaml", "pod.yaml"], traffic: [(name: "users", service: "web", rate: constant(1))],
        steps: [{}])"#,
        Vec::from_iter(steps).join(",\n")
    );
    let sources =
        InMemorySources::new().with("t.ron", scenario).with("web.yaml", WEB).with("pod.yaml", POD);
    let loaded = load(&["t.ron"], &Overrides::default(), &sources);
    loaded
        .has_errors()
        .then(|| render_all_with_summary(&loaded.diagnostics, &loaded.files, Lang::En))
}

fn example_of(word: &str) -> String {
    let printed = errors(&[&format!("{word}(wrong: 1)")]).expect(word);
    let example = printed.lines().find_map(|line| line.rsplit_once("example: "));
    example.expect(&printed).1.to_owned()
}

#[test]
fn every_step_shows_an_example_that_loads() {
    let prerequisites = [
        ("recover", r#"crash(node("n1"))"#),
        ("resume", "pause(etcd(1))"),
        ("heal", "partition([etcd(1)], [etcd(2)])"),
        ("snapshot_restore", r#"snapshot_save("nightly")"#),
    ];
    let mut failures = Vec::new();
    for word in Action::WORDS {
        let example = example_of(word);
        assert!(example.starts_with(&format!("{word}(")), "{word}: {example}");
        let before =
            prerequisites.iter().filter(|(step, _)| step == word).map(|(_, action)| *action);
        failures.extend(errors(&Vec::from_iter(before.chain([example.as_str()]))));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_guessed_step_shows_the_right_one_and_not_all_the_others() {
    for (guess, expected) in [
        (r#"drain(node("n1"))"#, r#"example: drain("n1")"#),
        (r#"drain("node/n1")"#, r#"example: drain("n1")"#),
        ("drain", r#"example: drain("n1")"#),
        (r#"restart(node("n2"))"#, r#"`recover(node("n2"))`"#),
        (r#"node_drain("n1")"#, "the nearest steps: drain, "),
        (r#"scael("deployment/web", 2)"#, "example: scale("),
        (r#"kill_node("n1")"#, "the nearest steps: crash, "),
        (r#"disconnect(node("n1"))"#, "example: partition("),
        (r#"isolate_node("n1")"#, "the nearest steps: partition, "),
        ("reconnect()", "example: heal()"),
        ("zzz()", "the nearest steps: "),
    ] {
        let printed = errors(&[guess]).expect(guess);
        assert!(printed.contains(expected) && !printed.contains("torn_write"), "{printed}");
    }
    assert!(parse_action("drain(1)", Lang::Tr).is_err_and(|error| error.contains("örnek: drain(")));
    let in_manifest = errors(&[r#"apply(inline("kind: Pod"))"#]).expect("an error");
    assert!(!in_manifest.contains("example: apply"), "{in_manifest}");
}
