//! Tests that an expectation passes only if it had something to evaluate, and that its predicates have their
//! documented meaning.

use std::sync::Arc;

use prova_runner::{ExpectationOutcome, Run, RunOptions, RunReport};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

const MANIFEST: &str = r#"
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, labels: {tier: front}}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec: {containers: [{name: main, image: "shop:1"}]}
---
{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: single}, spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: "shop:1"}]}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cacti.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Cactus, plural: cacti, shortNames: [cx]}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: ["", apps, example.com], resources: [pods, pods/log, nodes, deployments, cacti, ferns], verbs: [get, water]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: reader}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: User, name: ada}, {kind: User, name: "system:serviceaccount:ci:robot"}]
"#;

const CLIENT: &str =
    r#"name: "users", service: "shop", rate: constant(10), start: "15s", even: true"#;

/// Checks rows of the form `EXPECTATION => RESULT` in a 60 s scenario that is stopped after 40 s. `RESULT` is
/// either a status, or a finding's code followed by its suggested spelling.
fn assert_results(fields: &str, rows: &str) -> RunReport {
    let rows: Vec<_> =
        rows.trim().lines().map(|row| row.trim().split_once(" => ").expect("a row")).collect();
    let expect = rows.iter().map(|(expectation, _)| *expectation).collect::<Vec<_>>().join(",\n");
    let text = format!(
        r##"(title: "t", until: "60s", apply: [inline(r#"{MANIFEST}"#)], expect: [{expect}], {fields})"##
    );
    let overrides = Overrides { until: Some("40s".into()), ..Overrides::default() };
    let loaded = load(&["t.ron"], &overrides, &InMemorySources::new().with("t.ron", text));
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let report = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan").finish();
    let mut wrong = Vec::new();
    for (number, (expectation, expected)) in rows.into_iter().enumerate() {
        let actual = match report.verdict.untested().find(|found| found.expectation == Some(number))
        {
            Some(found) => {
                assert!(found.span.is_some(), "{expectation} has no place");
                format!("{} {}", found.code, found.suggestion.as_deref().unwrap_or_default())
            }
            None => report.verdict.expectation(number).word().to_owned(),
        };
        if actual.trim() != expected {
            wrong.push(format!("{expectation} => {actual}: {:?}", report.outcomes[number]));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    report
}

#[test]
fn missing_object_is_inconclusive_unless_its_absence_is_the_point() {
    assert_results(
        r#"steps: [(at: "20s", do: delete("pod/single"))]"#,
        r#"
        never(that: ready("pod/sohp-*")) => no-object pod/shop-*
        never(that: event(reason: "BackOff", about: "pod/shop")) => no-object pod/shop-*
        never(that: ready("pod/kube-system/shop-*")) => no-object pod/shop-*
        always(that: not(any([cordoned("n1"), rolled_out("deployment/sohp*")]))) => no-object deployment/shop*
        always(that: pods(of: "pod/sohp-*", at_most: 2)) => no-object pod/shop-*
        count(of: event(about: "pod/snigle"), at_most: 3) => no-object pod/single
        settles(that: not(exists("pod/snigle"))) => no-object pod/single
        never(that: all([exists("pod/snigle"), not(ready("pod/snigle"))])) => no-object pod/single
        eventually(that: not(ready("deployment/shop"))) => no-object
        before(first: endpoints("shop", exactly: 0), then: ready("pod/single")) => no-object
        never(that: condition("pod/single", "Ready", False), from: "30s") => no-object
        guarantee("budgets-honored") => no-object
        never(that: condition("pod/single", "Ready", False), from: "15s", until: "19s") => passed
        never(that: ready("pod/single"), from: "30s") => passed
        settles(that: not(exists("pod/single"))) => passed
        never(that: exists("pod/intruder")) => passed
        eventually(that: not(exists("pod/shop-*")), within: "500ms") => passed
        eventually(that: not(exists("pod/shop-*")), within: "30s") => no-object
        eventually(that: not(exists("pod/snigle")), within: "500ms") => no-object pod/single
        always(that: pods(of: "pod/intruder-*", exactly: 0)) => passed
        eventually(that: ready("pod/snigle")) => failed"#,
    );
}

#[test]
fn expectations_see_derived_endpoints() {
    assert_results(
        r#"steps: [(at: "25s", do: delete("service/shop"))]"#,
        r#"
        always(that: exists("endpoints/shop"), from: "10s", until: "24s") => passed
        never(that: exists("endpoints/sh*")) => failed
        settles(that: not(exists("endpoints/shop"))) => passed
        eventually(that: field("endpoints/shop", "subsets[0].ports[0].port", "80")) => passed
        never(that: field("endpoints/shop", "subsets[0].ports[0].port", "80")) => failed
        never(that: field("endpoints/shop", "subsets[0].ports[0].port", "81")) => passed"#,
    );
}

#[test]
fn cordons_restarts_and_takeovers_have_their_events() {
    assert_results(
        r#"steps: [
            (at: "10s", do: kubectl("cordon n1")), (at: "15s", do: kubectl("uncordon n1")),
            (at: "10s", do: crash(target: node("n2"), for: "5s")),
            (at: "10s", do: crash(target: kubelet("n3"), for: "5s")),
            (at: "10s", do: crash(target: scheduler(1), for: "1s")),
            (at: "10s", do: crash(target: controller_manager(1), for: "1s")),
        ]"#,
        r#"
        count(of: event(reason: "NodeNotSchedulable", about: "node/n1"), exactly: 1) => passed
        count(of: event(reason: "NodeSchedulable"), exactly: 1) => passed
        never(that: event(reason: "NodeNotSchedulable")) => failed
        count(of: event(reason: "Rebooted", about: "node/n2"), exactly: 1) => passed
        never(that: event(reason: "Rebooted", about: "node/n3")) => passed
        count(of: event(reason: "NodeAllocatableEnforced"), exactly: 2) => passed
        count(of: event(reason: "LeaderElection"), exactly: 2) => passed"#,
    );
}

#[test]
fn unknown_name_is_inconclusive() {
    assert_results(
        r#"steps: [(at: "20s", do: write("pod/single", "/tmp/note", "x")), (at: "20s", do: etcdctl("get color"))]"#,
        r#"
        never(that: condition("node/n1", "Raedy", False)) => unknown-condition Ready
        never(that: condition("deployment/shop", "Ready", False)) => unknown-condition
        never(that: condition("pod/single", "PodScheduled", False, "Unscheduable")) => unknown-reason Unschedulable
        never(that: condition("deployment/shop", "ReplicaFailure", True, "FailedCreate")) => passed
        never(that: event(reason: "OOMKilled")) => unknown-reason
        never(that: event(reason: "OOMKilling")) => unknown-reason
        never(that: event(reason: "DeploymentRollback")) => unknown-reason
        eventually(that: event(reason: "DeploymentRollback")) => unknown-reason
        never(that: event(reason: "NodeNotSchedulable")) => passed
        never(that: event(reason: "NodeAllocatableEnforced")) => unknown-reason
        count(of: event(reason: "LeaderElection"), at_least: 1) => unknown-reason
        count(of: event(reason: "LeaderElection"), exactly: 0, from: "2s") => unknown-reason
        count(of: event(reason: "LeaderElection"), exactly: 0, from: "10s") => passed
        count(of: event(reason: "LeaderElection"), at_least: 1, from: "10s") => failed
        never(that: event(reason: "LeaderElection"), from: "10s") => passed
        eventually(that: event(reason: "Evicted")) => failed
        never(that: event(reason: "BackOff", about: "deployment/shop")) => unknown-reason pod/shop-*
        never(that: event(reason: "BackOff", about: "pod/shop-*")) => passed
        never(that: event(reason: "ScalingReplicaSet", about: "pod/shop-*")) => unknown-reason
        count(of: event(reason: "FailedCreate", about: "deployment/shop"), at_most: 0) => unknown-reason
        never(that: event(reason: "FailedCreate", about: "replicaset/shop-*")) => passed
        never(that: field("pod/single", "spec.containers[1].image", "shop:2")) => unknown-name
        never(that: field("pod/single", "spec.containers[0].args[0]", "x")) => unknown-name
        never(that: field("pod/single", "spec.containers[0].image", "shop:2")) => passed
        never(that: field("pod/single", "metadata.ownerReferences[0].kind", "ReplicaSet")) => passed
        never(that: tainted("n1", "node.kubernetes.io/notready")) => unknown-name node.kubernetes.io/not-ready
        never(that: tainted("n1", "node.kubernetes.io/not-ready"), from: "20s") => passed
        never(that: field("pod/single", "status.phase", "Faild")) => unknown-name Failed
        never(that: field("deployment/shop", "metadata.labels.teir", "front")) => unknown-name tier
        never(that: field("deployment/shop", "metadata.labels.owner", "ada")) => passed
        never(that: data("pod/single", "/tpm/note")) => unknown-name /tmp/note
        never(that: data("pod/single", "/tmp/note", container: "mian")) => unknown-name main
        never(that: data("deployment/shop", "/tmp/note")) => passed
        never(that: answer("etcdctl gte", failed: true)) => no-command etcdctl get
        never(that: answer("etcdctl get", failed: true)) => passed
        always(that: linearizable("colour")) => no-request color
        always(that: linearizable("color")) => passed
        always(that: holds("linearizability")) => no-request
        requests(lost_at_most: 0) => no-request
        upkeep(downtime_at_most: "1s") => no-request"#,
    );
}

#[test]
fn window_that_the_end_of_the_run_cuts_off_is_inconclusive() {
    assert_results(
        "",
        r#"
        eventually(that: ready("deployment/shop"), from: "50s") => window-cut
        always(that: ready("deployment/shop", 9), from: "40s") => window-cut
        always(that: ready("deployment/shop"), from: "20s", until: "50s") => window-cut
        always(that: ready("deployment/shop", 9), from: "20s", until: "50s") => failed
        always(that: ready("deployment/shop"), from: "20s") => passed
        eventually(that: ready("deployment/shop"), within: "50s") => passed"#,
    );
}

#[test]
fn never_is_inconclusive_if_only_some_matches_of_a_pattern_fit() {
    assert_results(
        r#"steps: [(at: "25s", do: container_crash("deployment/shop", times: 9, pods: 1))]"#,
        r#"
        never(that: condition("pod/shop-*", "Ready", False), from: "20s") => partial-match
        always(that: not(field("pod/*", "metadata.name", "single")), from: "20s") => partial-match
        settles(that: not(field("pod/*", "metadata.name", "single"))) => partial-match
        settles(that: not(field("pod/*", "status.phase", "Pending"))) => passed
        never(that: condition("pod/shop-*", "Ready", False), from: "20s", until: "24s") => passed
        never(that: all([cordoned("n1"), condition("pod/shop-*", "Ready", False)])) => passed
        eventually(that: not(ready("pod/shop-*")), from: "20s") => passed
        never(that: pods(of: "pod/shop-*", ready: false, at_least: 1), from: "20s") => failed"#,
    );
}

#[test]
fn permissions_resolve_resources_as_kubectl_does() {
    let granted = "pod po Pod po/log pod/single deploy Deployment.apps deployments.v1.apps cacti cactus cx cx.example ferns.example.com";
    let row = |name| format!(r#"settles(that: can("ada", "get", "{name}")) => passed"#);
    let rows = granted.split(' ').map(row).collect::<Vec<_>>().join("\n")
        + r#"
        never(that: can("ada", "gte", "pods")) => unknown-verb get
        never(that: can("ada", "list", "/healthz")) => unknown-verb
        never(that: can("ada", "get", "secerts")) => unknown-resource secrets
        never(that: can("ada", "get", "pods/logs")) => unknown-resource log
        never(that: can("bob", "get", "pods/snigle")) => unknown-resource single
        never(that: can("ada", "get", "secrets/master-key")) => passed
        never(that: can("ada", "get", "pods", "defualt")) => no-object namespace/default
        always(that: who_can("get", "deployments.aps")) => unknown-resource deployments.apps
        never(that: any([can("ada", "get", "no"), can("ada", "get", "po/exec"), can("bob", "water", "cx")])) => passed
        always(that: who_can("get", "node")) => passed
        settles(that: who_can("get", "deploy", are: ["user/ada", "serviceaccount/ci/robot"])) => passed
        settles(that: any([who_can("get", "po"), who_can("get", "po", are: ["user/ada"])])) => failed"#;
    let report = assert_results("", &rows);
    let Some(ExpectationOutcome::Broken(failure)) = report.outcomes.last() else {
        panic!("it held")
    };
    assert_eq!(
        failure.observed.to_string(),
        "`who_can(get po)`: serviceaccount/ci/robot, user/ada"
    );
}

#[test]
fn rolled_out_waits_for_the_command_in_flight() {
    for (step, result) in [
        (r#"set_image("deployment/shop", "shop:2")"#, "failed"),
        (r#"kubectl("set image deploy/shop main=shop:2")"#, "failed"),
        (r#"set_image("deployment/shop", "shop:3")"#, "passed"),
        (r#"cordon("n1")"#, "passed"),
    ] {
        assert_results(
            &format!(
                r#"steps: [(at: "15s", do: image_pull_failure("shop:2")), (at: "20s", do: {step})]"#
            ),
            &format!(
                r#"eventually(that: rolled_out("deployment/shop"), from: "20s") => {result}
                eventually(that: rolled_out("deployment/shop"), from: "19s") => passed"#
            ),
        );
    }
}

#[test]
fn percentile_is_exact_and_counts_timeouts() {
    assert_results(
        &format!(
            r#"cluster: (images: {{"shop": (request_cpu: "1ms", request_wait: "131ms")}}), traffic: [({CLIENT})],
            steps: [(at: "30s", do: slow_app("deployment/shop", "3s", for: "1s"))]"#
        ),
        r#"
        requests(p99_at_most: "150ms", until: "29s") => passed
        requests(p99_at_most: "131ms", until: "29s") => failed
        requests(p99_at_most: "5s") => failed"#,
    );
}

#[test]
fn request_counts_for_the_window_in_which_it_began() {
    for (timeout, result) in [("2s", "failed"), ("1m", "requests-waiting")] {
        let report = assert_results(
            &format!(
                r#"traffic: [({CLIENT}, timeout: "{timeout}")], steps: [(at: "39s", do: hang("deployment/shop"))]"#
            ),
            &format!(
                r#"requests(lost_at_most: 0) => {result}
                requests(lost_at_most: 0, until: "39500ms") => {result}
                requests(lost_at_most: 0, until: "38s") => passed
                requests(lost_at_most: 0, until: "10s") => no-request"#
            ),
        );
        assert_eq!(report.end, prova_kernel::SimTime::from_secs(40));
    }
}

#[test]
fn rolled_out_does_not_pass_on_a_write_that_is_late_or_lost() {
    let update = r#"set_image("deployment/shop", "shop:2")"#;
    for (fault, step, result) in [
        (r#"slow_disk(etcd(1), "2s")"#, update, "failed"),
        ("pause(apiserver(1))", update, "old-spec"),
        ("pause(apiserver(1))", r#"cordon("n1")"#, "passed"),
    ] {
        assert_results(
            &format!(r#"steps: [(at: "24s", do: {fault}), (at: "25s", do: {step})]"#),
            &format!(
                r#"eventually(that: rolled_out("deployment/shop"), from: "25s", within: "1s") => {result}"#
            ),
        );
    }
}

#[test]
fn percentile_needs_a_bound_on_losses_if_many_requests_are_refused() {
    assert_results(
        &format!(r#"traffic: [({CLIENT})], steps: [(at: "25s", do: scale("deployment/shop", 0))]"#),
        r#"
        requests(p99_at_most: "1s") => requests-lost
        requests(p99_at_most: "1s", until: "24s") => passed
        requests(p99_at_most: "1s", lost_at_most: 500) => passed
        requests(p99_at_most: "1s", availability_at_least: 0.1) => passed"#,
    );
}
