//! Tests of causal chains ("Neden?"): every reported cause is real, and no unrelated fact appears.

use crate::common;

use std::sync::Arc;

use prova_api::{Kind, ObjectKey, Pod, Resource as _};
use prova_kernel::SimTime;
use prova_observe::{
    Fact, FactId, Observation, build_causal_chain, describe_fact, explain_with_blocker,
};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, load};

/// Two overlapping faults: a node crashes, and the scheduler is paused a second later.
const TWO_FAULTS: &str = r#"(
    title: "İki arıza",
    until: "3m",
    cluster: (nodes: [(name: "n", count: 3)]),
    apply: ["manifests/shop/frontend.yaml"],
    traffic: [(name: "müşteriler", service: "frontend", rate: constant(20), start: "45s")],
    steps: [
        (at: "60s", do: crash(node("n2"))),
        (at: "61s", do: pause(target: scheduler(1), for: "20s")),
    ],
)"#;

/// Two containers on one node that exit within one kubelet relist period.
const TWO_CRASHES: &str = r#"(
    title: "İki çökme",
    until: "1m",
    cluster: (nodes: [(name: "n", count: 1)]),
    apply: [
        inline(r"{apiVersion: v1, kind: Pod, metadata: {name: ayva}, spec: {containers: [{name: a, image: 'a:1'}]}}"),
        inline(r"{apiVersion: v1, kind: Pod, metadata: {name: nar}, spec: {containers: [{name: a, image: 'a:1'}]}}"),
    ],
    steps: [
        (at: "30s", do: container_crash("pod/ayva")),
        (at: "30s100ms", do: container_crash("pod/nar")),
    ],
)"#;

/// Three pods: one fits on the only node, one triggers a scale-up, and one stays unschedulable.
const UNSCHEDULABLE: &str = r#"(
    title: "Yer yok",
    until: "90s",
    cluster: (
        nodes: [
            (name: "n1", cpu: "1"),
            (name: "ek", cpu: "1", autoscale: (min: 0, max: 1, boot: "20s")),
        ],
        addons: [cluster_autoscaler],
    ),
    apply: [
        inline(r"{apiVersion: v1, kind: Pod, metadata: {name: ayva}, spec: {containers: [{name: a, image: 'a:1', resources: {requests: {cpu: 800m}}}]}}"),
        inline(r"{apiVersion: v1, kind: Pod, metadata: {name: nar}, spec: {containers: [{name: a, image: 'a:1', resources: {requests: {cpu: 800m}}}]}}"),
        inline(r"{apiVersion: v1, kind: Pod, metadata: {name: karpuz}, spec: {containers: [{name: a, image: 'a:1', resources: {requests: {cpu: 5}}}]}}"),
    ],
)"#;

/// Provides the repository's files and the additional scenarios that these tests define.
struct TestSources;

impl Sources for TestSources {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        match name {
            "scenarios/two.ron" => Ok(TWO_FAULTS.to_owned()),
            "scenarios/crashes.ron" => Ok(TWO_CRASHES.to_owned()),
            "scenarios/no-place.ron" => Ok(UNSCHEDULABLE.to_owned()),
            _ => common::RepositoryFiles.read(name),
        }
    }
}

fn run_until(mut run: Run, secs: u64) -> Run {
    run.play_until(SimTime::from_secs(secs));
    run
}

fn run_at(name: &str, secs: u64) -> Run {
    let run = Run::new(common::load_builtin_plan(name), RunOptions::default())
        .expect("a checked plan is built");
    run_until(run, secs)
}

/// Formats a fact as in the trace: `pod.ready default/web-1 ready=false`.
fn format_fact(observation: &Observation, fact: &Fact) -> String {
    let entries = describe_fact(fact, &observation.directory);
    let line = |entry: &prova_observe::FactFields| {
        let object = entry.object.as_ref().map(|(kind, key)| format!("{kind} {key}"));
        let fields = entry.fields.iter().map(|(name, value)| format!("{name}={value}"));
        let fields: Vec<String> = fields.collect();
        format!("{} {} {}", entry.what, object.unwrap_or_default(), fields.join(" "))
    };
    entries.iter().map(line).collect::<Vec<_>>().join("; ")
}

/// The facts whose text contains all of `words`.
fn find_facts(observation: &Observation, words: &[&str]) -> Vec<FactId> {
    let matches = |fact: &Fact| {
        let text = format_fact(observation, fact);
        words.iter().all(|word| text.contains(word))
    };
    let found = observation.facts.iter().filter(|(_, fact)| matches(fact)).map(|(id, _)| id);
    let found: Vec<FactId> = found.collect();
    assert!(!found.is_empty(), "no fact says {words:?}");
    found
}

/// The reported causes of a fact, nearest first.
fn direct_causes(observation: &Observation, id: FactId) -> Vec<String> {
    let facts = observation.facts.causes(id).filter_map(|cause| observation.facts.get(cause));
    facts.map(|fact| format_fact(observation, fact)).collect()
}

/// The formatted causal chain of a fact, without the fact itself.
fn causal_chain(observation: &Observation, id: FactId) -> Vec<String> {
    let reasons = build_causal_chain(&observation.facts, id).into_iter().skip(1);
    reasons
        .filter_map(|reason| observation.facts.get(reason.fact))
        .map(|fact| format_fact(observation, fact))
        .collect()
}

#[test]
fn objects_applied_together_are_not_reported_as_causes_of_each_other() {
    let run = run_at("node-failure", 20);
    let observation = run.seen().expect("the run is observed");
    let mut applied = 0;
    for kind in ["Deployment", "Service"] {
        for id in find_facts(observation, &["object.created", &format!(" {kind} default/")]) {
            if observation.facts.get(id).is_some_and(|fact| fact.at < SimTime::from_secs(5)) {
                continue; // the Service of the API server itself
            }
            let causes = direct_causes(observation, id);
            assert!(
                matches!(causes.as_slice(), [only] if only.contains("kubectl apply")),
                "{id:?}: {causes:#?}"
            );
            applied += 1;
        }
    }
    assert_eq!(applied, 8);
}

/// The output of `explain` for an object, formatted as in the trace.
fn explain_at(name: &str, secs: u64, kind: Kind, object: &str) -> Vec<String> {
    explain_object(&run_at(name, secs), kind, object)
}

fn explain_object(run: &Run, kind: Kind, object: &str) -> Vec<String> {
    let observation = run.seen().expect("the run is observed");
    let key = ObjectKey::new(if kind == Kind::Node { "" } else { "default" }, object);
    let reasons = explain_with_blocker(observation, (kind, &key), run.now());
    reasons
        .iter()
        .filter_map(|reason| observation.facts.get(reason.fact))
        .map(|fact| format_fact(observation, fact))
        .collect()
}

#[test]
fn scale_up_is_caused_by_an_unschedulable_pod() {
    let loaded = load(&["scenarios/no-place.ron"], &Overrides::default(), &TestSources);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:#?}", loaded.diagnostics));
    let run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
    let run = run_until(run, 80);
    let node = explain_object(&run, Kind::Node, "ek1");
    for part in ["machine.booted", "machine.ordered", "pod.unschedulable", "kubectl apply"] {
        assert!(node.iter().any(|line| line.contains(part)), "{part}: {node:#?}");
    }
    let pod = explain_object(&run, Kind::Pod, "karpuz");
    assert!(pod[1].contains("NotTriggerScaleUp"), "{pod:#?}");
    assert!(pod[1].contains("1 max node group size reached"), "{pod:#?}");
}

#[test]
fn explain_names_the_blocking_pdb_or_quota() {
    let drain = explain_at("disruption-budget", 90, Kind::Node, "n2");
    assert!(drain[0].contains("pod.held"), "{drain:#?}");
    assert!(drain[1].contains("PodDisruptionBudget default/frontend"), "{drain:#?}");
    assert!(drain.last().is_some_and(|last| last.contains("kubectl drain n2")), "{drain:#?}");
    // After the drain, nothing blocks the node.
    let after_drain = explain_at("disruption-budget", 200, Kind::Node, "n2");
    assert!(!after_drain[0].contains("pod.held"), "{after_drain:#?}");
    let short = explain_at("resource-quota", 200, Kind::Deployment, "kiosk");
    assert!(short[0].contains("FailedCreate"), "{short:#?}");
    assert!(short[1].contains("ResourceQuota default/cap"), "{short:#?}");
}

#[test]
fn eviction_is_caused_by_the_node_taint() {
    let run = run_at("node-failure", 430);
    let observation = run.seen().expect("the run is observed");
    for id in find_facts(observation, &["object.terminating", "Pod default/"]) {
        let links = causal_chain(observation, id);
        let [taint, node, fault] = links.as_slice() else { panic!("{links:#?}") };
        assert!(taint.contains("node.tainted Node n2") && taint.contains("NoExecute"), "{taint}");
        assert!(node.contains("node.ready Node n2 status=Unknown"), "{node}");
        assert!(fault.contains("fault  name=crash"), "{fault}");
    }
    for id in find_facts(observation, &["TaintManagerEviction"]) {
        assert!(
            causal_chain(observation, id).iter().any(|link| link.contains("node.tainted")),
            "{id:?}"
        );
    }
    // The pods of an unreachable node become unready because of the node's status.
    for id in find_facts(observation, &["pod.ready", "ready=false", "node=n2"]) {
        let causes = direct_causes(observation, id);
        assert!(
            matches!(causes.as_slice(), [only] if only.starts_with("node.ready Node n2")),
            "{causes:#?}"
        );
    }
}

#[test]
fn pod_binding_is_caused_by_its_scheduling_decision() {
    let mut count = 0;
    for name in common::sampled_scenario_names() {
        let run = run_at(&name, 60);
        let observation = run.seen().expect("the run is observed");
        let bound = observation
            .facts
            .iter()
            .filter(|(_, fact)| format_fact(observation, fact).contains("pod.bound"));
        for (id, _) in bound {
            let text = format_fact(observation, observation.facts.get(id).expect("a fact"));
            let pod = text.split(' ').nth(2).expect("a pod").to_owned();
            let causes = direct_causes(observation, id);
            let prefix = format!("scheduler.decision Pod {pod} ");
            // If a volume had to be provisioned first, the cause is the pod's last claim.
            let (namespace, pod_name) = pod.split_once('/').expect("a namespace");
            let key = ObjectKey::new(namespace, pod_name);
            let object = observation.model.get(Kind::Pod, &key).and_then(Pod::of);
            let volumes = object.map(|pod| pod.spec.volumes.iter()).into_iter().flatten();
            // An ephemeral volume's claim is named after the pod and the volume.
            let claims: Vec<String> = volumes
                .map(|volume| match &volume.persistent_volume_claim {
                    Some(claim) => claim.claim_name.to_string(),
                    None => format!("{pod_name}-{}", volume.name),
                })
                .map(|claim| format!("object.columns PersistentVolumeClaim {namespace}/{claim} "))
                .collect();
            let is_claim = |only: &String| claims.iter().any(|prefix| only.starts_with(prefix));
            assert!(
                matches!(causes.as_slice(), [only] if only.starts_with(&prefix) || is_claim(only)),
                "{name}: {text}: {causes:#?}"
            );
            count += 1;
        }
    }
    assert!(count > 20, "{count} pods were bound");
}

#[test]
fn process_crash_and_restart_are_attributed_to_their_scenario_steps() {
    let run = run_at("fault-tour", 1_000);
    let observation = run.seen().expect("the run is observed");
    for (word, fault) in [("process.crashed", "name=crash"), ("process.started", "name=recover")] {
        for id in find_facts(observation, &[word]) {
            let causes = direct_causes(observation, id);
            assert!(matches!(causes.as_slice(), [only] if only.contains(fault)), "{causes:#?}");
        }
    }
    for (id, _) in observation.facts.iter() {
        assert!(
            !direct_causes(observation, id).iter().any(|cause| cause.starts_with("bookmark")),
            "{id:?}"
        );
    }
}

#[test]
fn pod_ready_event_is_not_attributed_to_other_pods() {
    for name in ["node-failure", "fault-tour"] {
        let run = run_at(name, 130);
        let observation = run.seen().expect("the run is observed");
        for id in find_facts(observation, &["pod.ready"]) {
            let text = format_fact(observation, observation.facts.get(id).expect("a fact"));
            let pod = text.split(' ').nth(2).expect("a pod").to_owned();
            for cause in direct_causes(observation, id) {
                let is_unrelated = cause.contains(" Pod ") && !cause.contains(&pod);
                assert!(!is_unrelated, "{name}: {text}: {cause}");
            }
        }
    }
}

#[test]
fn lost_request_is_caused_by_the_fault_on_its_target() {
    let loaded = load(&["scenarios/two.ron"], &Overrides::default(), &TestSources);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:#?}", loaded.diagnostics));
    let run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
    let run = run_until(run, 100);
    let observation = run.seen().expect("the run is observed");
    // The request was lost before it reached a proxy rule, so its cause is the fault injected into the
    // destination node.
    for id in find_facts(observation, &["request.lost", "pod= node=n2 reason=timed-out"]) {
        let causes = direct_causes(observation, id);
        assert!(
            matches!(causes.as_slice(), [only] if only.contains("name=crash target=node(\"n2\")")),
            "{causes:#?}"
        );
    }
    let lost = find_facts(observation, &["request.lost"]);
    let is_unrelated = |id: &FactId| {
        direct_causes(observation, *id).iter().any(|cause| cause.contains("name=pause"))
    };
    assert!(!lost.iter().any(is_unrelated), "the scheduler answers no request of a client");
}

#[test]
fn request_timeout_is_caused_by_the_hang_fault() {
    let run = run_at("fault-tour", 135);
    let observation = run.seen().expect("the run is observed");
    for id in find_facts(observation, &["request.lost", "reason=timed-out"]) {
        let causes = direct_causes(observation, id);
        assert!(
            matches!(causes.as_slice(), [only] if only.contains("fault  name=hang")),
            "{causes:#?}"
        );
    }
    let newest = observation.facts.newest(Kind::Service, &ObjectKey::new("default", "frontend"));
    assert!(newest.is_some());
}

#[test]
fn simultaneous_container_crashes_have_separate_causes() {
    let loaded = load(&["scenarios/crashes.ron"], &Overrides::default(), &TestSources);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:#?}", loaded.diagnostics));
    let run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
    let run = run_until(run, 40);
    let observation = run.seen().expect("the run is observed");
    for pod in ["ayva", "nar"] {
        for id in find_facts(observation, &["pod.restarted", &format!("Pod default/{pod} ")]) {
            let links = causal_chain(observation, id);
            let target = format!("target=pod/{pod}");
            assert!(links.last().is_some_and(|link| link.contains(&target)), "{pod}: {links:#?}");
        }
    }
}

#[test]
fn changes_from_a_snapshot_restore_are_attributed_to_it() {
    for (kind, object) in [(Kind::Deployment, "cache"), (Kind::StatefulSet, "orders")] {
        let explanation = explain_at("etcd-backup", 300, kind, object).join("\n");
        assert!(explanation.contains("snapshot_restore"), "{explanation}");
    }
}

#[test]
fn simultaneous_commands_are_attributed_to_their_own_objects() {
    for name in ["depo", "kasa"] {
        let explanation = explain_at("secret-at-rest", 250, Kind::Secret, name).join("\n");
        assert!(explanation.contains(&format!("get secret {name}")), "{explanation}");
    }
}
