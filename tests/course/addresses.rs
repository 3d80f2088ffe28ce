//! Holds the table `addresses.txt` against the traffic of a run, the grader, and `nc` in a pod.

use std::sync::Arc;

use prova_course::practice::{self, Request};
use prova_runner::{Run, RunOptions, VerdictStatus};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

use crate::practice::failed_checks;
use crate::side_by_side::parallel_map;

/// The Services of the incident that the grader judges, and a namespace that is named like a top-level domain.
const APPLICATION: &str = "
{apiVersion: v1, kind: Namespace, metadata: {name: dev}}
---
{apiVersion: v1, kind: Service, metadata: {name: other, namespace: dev}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: monitoring}}
---
{apiVersion: v1, kind: Pod, metadata: {name: tool, namespace: monitoring}, spec: {containers: [{name: c, image: busybox, command: [sleep, '999']}]}}
";

const COMPONENT: &str = "---
{apiVersion: v1, kind: Service, metadata: {name: NAME, namespace: monitoring}, spec: {selector: {app: NAME}, ports: [{port: 80}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME, namespace: monitoring}, spec: {selector: {matchLabels: {app: NAME}}, \
template: {metadata: {labels: {app: NAME}}, spec: {containers: [{name: c, image: nginx, env: [{name: UPSTREAM, value: 'http://aggregator'}]}]}}}}
";

/// What the traffic and `nc` find, in the words of the table.
fn results_of_run(set: &str, arguments: &str) -> [&'static str; 2] {
    let scenario = format!(
        r#"(title: "t", until: "70s", apply: ["a.yaml"], cluster: (nodes: [(name: "n1")]),
        traffic: [(name: "users", service: "monitoring/intake", through: ["monitoring/aggregator"],
            rate: constant(1), even: true, start: "30s")],
        steps: [(at: "35s", do: kubectl("{set}")),
            (at: "50s", do: kubectl("-n monitoring exec tool -- nc -z -w 2 {arguments}"))],
        expect: [requests(lost_at_most: 0, from: "60s")])"#
    );
    let components = ["intake", "aggregator"].map(|name| COMPONENT.replace("NAME", name));
    let manifests = format!("---{APPLICATION}{}", components.concat());
    let sources = InMemorySources::new().with("a.ron", scenario).with("a.yaml", manifests);
    let plan = load(&["a.ron"], &Overrides::default(), &sources).value.expect(set);
    let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan");
    let status = run.finish().verdict.status;
    let traffic = [(VerdictStatus::Passed, "served"), (VerdictStatus::Failed, "lost")]
        .into_iter()
        .find_map(|(other, word)| (other == status).then_some(word));
    let mut answers = run.seen().expect("an observed run").answers.from(0);
    let (_, answer) =
        answers.find(|(command, _)| command.to_string().contains(" nc ")).expect(arguments);
    let nc = match answer {
        Ok(text) | Err(text) if text.contains("not simulated") => "outside",
        Ok(_) => "served",
        Err(_) => "lost",
    };
    [traffic.unwrap_or("outside"), nc]
}

#[test]
fn run_grader_and_pod_read_an_address_alike() {
    // The first edition of the templates never changes, so the names of this incident stay.
    let request = Request { edition: 1, ..Request::new(Some("services"), 2, 901) };
    let repair = practice::repair_script(&request).expect("a repair");
    let lines = include_str!("addresses.txt").lines().filter(|line| !line.starts_with('#'));
    let rows: Vec<Vec<&str>> = lines.map(|line| line.split_whitespace().collect()).collect();
    // Grading takes far longer than a run.
    let graded = crate::size::sample(&rows, 4);
    let mismatches = parallel_map(&rows, |row| {
        let (expected, arguments) = (row[0], row[2..].join(" "));
        let set = format!("-n monitoring set env deployment/intake 'UPSTREAM={}'", row[1]);
        let results = results_of_run(&set, &arguments);
        let journal = format!("{repair}kubectl {set}\n");
        let failed = graded.contains(&row).then(|| failed_checks(&request, &journal));
        let agree = results == [expected; 2]
            && failed.as_ref().is_none_or(|failed| failed.is_empty() == (expected == "served"));
        (!agree).then(|| format!("{row:?}: traffic and nc {results:?}, failed checks {failed:?}"))
    });
    let mismatches: Vec<String> = mismatches.into_iter().flatten().collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
