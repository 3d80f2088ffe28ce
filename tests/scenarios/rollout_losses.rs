//! The requests that a rollout loses, which depend on kube-proxy's sync period and on when a server closes its port.

use std::sync::Arc;

use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

const SCENARIO: &str = r##"(
    title: "t", until: "2m", seed: SEED, cluster: (nodes: [(name: "n", count: 2)], CLUSTER),
    apply: [inline(r#"
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
 strategy: {type: STRATEGY}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c,
 readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}, CONTAINER}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}"#)],
    traffic: [(name: "clients", service: "web", rate: constant(20), even: true, start: "55s")],
    steps: [(at: "60s", do: restart("deployment/web"))],
)"##;

const NGINX: &str = "image: nginx:1.27";

/// The requests that are lost when the only pod is replaced, summed over five seeds.
fn lost_requests(strategy: &str, container: &str, cluster: &str) -> u64 {
    let text = SCENARIO.replace("STRATEGY", strategy).replace("CONTAINER", container);
    let mut lost = 0;
    for seed in 1..=5 {
        let text = text.replace("CLUSTER", cluster).replace("SEED", &seed.to_string());
        let sources = InMemorySources::new().with("a.ron", text);
        let loaded = load(&["a.ron"], &Overrides::default(), &sources);
        let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
        let until = plan.until;
        let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a cluster");
        run.play_until(until);
        lost += run.seen().expect("an observed run").metrics.requests_of(None).1;
    }
    lost
}

#[test]
fn rollout_without_a_pre_stop_hook_loses_requests_from_1_34_on() {
    let lost = lost_requests("RollingUpdate", NGINX, "");
    assert!((50..=100).contains(&lost), "{lost}");

    let with_burst = lost_requests("RollingUpdate", NGINX, r#"kubernetes: "1.33""#);
    assert!(with_burst < lost / 2, "{with_burst}");
}

#[test]
fn pre_stop_sleep_saves_the_requests() {
    let container = format!("{NGINX}, lifecycle: {{preStop: {{sleep: {{seconds: 5}}}}}}");
    assert_eq!(lost_requests("RollingUpdate", &container, ""), 0);
}

#[test]
fn server_that_does_not_get_sigterm_serves_until_it_is_killed() {
    let container = r#"image: "busybox:1.36", command: [sh, -c, "echo ok > /index.html; httpd -f -p 80 -h /; exit"]"#;
    assert_eq!(lost_requests("RollingUpdate", container, ""), 0);

    // Of the 30 s of the grace period, none is an outage.
    let lost = lost_requests("Recreate", container, "");
    assert!((1..5 * 200).contains(&lost), "{lost}");
}
