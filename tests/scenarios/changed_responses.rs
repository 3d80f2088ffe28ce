//! Tests that a node, which remembers that a server answers `/`, notices when that answer changes.

use std::sync::Arc;

use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

const SCENARIO: &str = r#"(title: "t", until: "80s",
    apply: [
        inline("{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {containers: [{name: a, image: nginx}]}}"),
        inline("{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}"),
    ],
    traffic: [(name: "c", service: "web", rate: constant(20), start: "20s")],
    steps: [
        (at: "40s", do: kubectl("exec web -- mv /usr/share/nginx/html/index.html /tmp")),
        (at: "60s", do: kubectl("exec web -- mv /tmp/index.html /usr/share/nginx/html")),
    ],
    expect: [
        requests(lost_at_most: 0, until: "40s"),
        requests(lost_at_least: 300, from: "40s", until: "60s"),
        requests(lost_at_most: 0, from: "62s"),
    ],
)"#;

#[test]
fn requests_fail_exactly_while_the_page_is_missing() {
    let sources = InMemorySources::new().with("t.ron", SCENARIO);
    let loaded = load(&["t.ron"], &Overrides::default(), &sources);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let report = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan").finish();
    assert!(report.passed(), "{report:?}");
}
