//! Tests that explanations give the reasons that the scheduler, the controllers and the cluster autoscaler
//! recorded.

use prova_api::{Kind, ObjectKey};
use prova_kernel::Span;
use prova_narration::explanation::{Explanation, Subject, WaitKind, explain, waits_before};
use prova_ui_texts::Lang;

use super::{explain_named, run_until};

const THREE_NODES: &str = r#"nodes: [(name: "n", count: 3)]"#;
const AUTOSCALED: &str = r#"addons: [cluster_autoscaler], nodes: [(name: "n", cpu: "2"),
    (name: "extra", cpu: "2", autoscale: (min: 0, max: 1, boot: "30s"))]"#;

fn scenario(cluster: &str, documents: &[&str], steps: &str) -> String {
    let apply: String = documents.iter().map(|text| format!("inline(r#\"{text}\"#),")).collect();
    format!(
        r#"(title: "t", until: "1h", cluster: ({cluster}), apply: [{apply}], steps: [{steps}])"#
    )
}

/// A workload `web`. `spec`, `pod` and `container` are further fields in YAML's flow style.
fn workload(kind: &str, spec: &str, pod: &str, container: &str) -> String {
    format!(
        "{{apiVersion: apps/v1, kind: {kind}, metadata: {{name: web}}, spec: {{selector: {{matchLabels: \
         {{app: web}}}}, template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, \
         image: 'nginx:1.27', {container}}}], {pod}}}}}, {spec}}}}}"
    )
}

fn text(explanation: &Explanation) -> String {
    let findings = explanation.findings().into_iter().map(|(_, finding)| finding.text.clone());
    let links = explanation.chain.iter().map(|link| link.text.clone());
    let waits = explanation.waits().into_iter().map(|wait| wait.reason.clone());
    findings.chain(links).chain(waits).collect::<Vec<_>>().join("\n")
}

/// Checks that the English explanation contains each phrase, or lacks it if the phrase starts with `!`. Also
/// checks that neither language has unfilled placeholders.
#[track_caller]
pub(super) fn check(scenario: &str, secs: u64, subject: &str, phrases: &[&str]) -> Explanation {
    let run = run_until(scenario, &[], secs);
    let explanation = explain_named(&run, subject, Lang::En);
    let (english, turkish) = (text(&explanation), text(&explain_named(&run, subject, Lang::Tr)));
    for phrase in phrases {
        let absent = phrase.strip_prefix('!');
        assert_eq!(
            english.contains(absent.unwrap_or(phrase)),
            absent.is_none(),
            "{phrase}:\n{english}"
        );
    }
    let both = format!("{english}\n{turkish}");
    let is_placeholder = |rest: &str| {
        rest.split_once('}').is_some_and(|(name, _)| name.chars().all(char::is_alphabetic))
    };
    assert!(!both.split('{').skip(1).any(is_placeholder), "{both}");
    explanation
}

#[test]
fn each_node_is_compared_with_the_labels_that_it_lacks() {
    let nodes = r#"nodes: [(name: "x", labels: {"tier": "gold"}), (name: "y", labels: {"gpu": "yes", "tier": "tin"}),
        (name: "z", labels: {"gpu": "yes", "tier": "lead"})]"#;
    let web = workload("Deployment", "", "nodeSelector: {tier: gold, gpu: 'yes'}", "");
    let phrases =
        ["requires gpu=yes, and there is no such label on x", "y (tier=tin)", "z (tier=lead)"];
    check(&scenario(nodes, &[&web], ""), 60, "pod/web", &phrases);
}

#[test]
fn the_rule_that_rejected_a_node_is_named_and_not_the_first_one() {
    let selector = "labelSelector: {matchLabels: {app: web}}";
    let hard = format!("whenUnsatisfiable: DoNotSchedule, {selector}");
    let spread = format!(
        "topologySpreadConstraints: [{{maxSkew: 9, topologyKey: kubernetes.io/os, {hard}}}, \
         {{maxSkew: 1, minDomains: 4, topologyKey: kubernetes.io/hostname, {hard}}}]"
    );
    let anti = format!(
        "affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: [{{topologyKey: \
         kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: other}}}}}}, {{topologyKey: \
         kubernetes.io/hostname, {selector}}}]}}}}"
    );
    let cases = [
        (
            spread,
            ["maxSkew 1 over kubernetes.io/hostname", "1 matching pod there", "!kubernetes.io/os"],
        ),
        (anti, ["podAntiAffinity", "a pod with app=web", "!app=other"]),
    ];
    for (pod, phrases) in cases {
        let web = workload("Deployment", "replicas: 4", &pod, "");
        check(&scenario(THREE_NODES, &[&web], ""), 60, "deployment/web", &phrases);
    }
}

#[test]
fn a_pod_that_tolerates_a_cordon_is_named() {
    let steps = r#"(at: "30s", do: cordon("n1")), (at: "40s", do: scale("deployment/web", 3))"#;
    for (pod, phrase) in [
        (
            "tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]",
            "came after the cordon",
        ),
        ("", "!came after the cordon"),
    ] {
        let web = workload("Deployment", "replicas: 0", pod, "");
        check(&scenario(THREE_NODES, &[&web], steps), 90, "node/n1", &[phrase]);
    }
}

#[test]
fn a_scale_down_names_the_criterion_that_decided() {
    let web = workload("Deployment", "replicas: 3", "", "");
    let scale =
        |at: u32, count: u32| format!(r#"(at: "{at}s", do: scale("deployment/web", {count})),"#);
    let one_node = r#"nodes: [(name: "n")]"#;
    let cases = [
        (THREE_NODES, scale(100, 4) + &scale(130, 3), "same node goes first (2 against 1)"),
        (one_node, scale(100, 4) + &scale(130, 3), "became ready most recently"),
        (THREE_NODES, scale(130, 2), "the UID decided"),
        (THREE_NODES, scale(100, 2) + &scale(130, 3), "!rather than"),
    ];
    for (nodes, steps, phrase) in cases {
        check(&scenario(nodes, &[&web], &steps), 200, "deployment/web", &[phrase]);
    }
    let run = run_until(&scenario(one_node, &[&web], &(scale(100, 4) + &scale(130, 3))), &[], 200);
    let facts = run.seen().expect("an observed run").facts.iter();
    let mut chains = facts.map(|(id, _)| text(&explain(&run, &Subject::Fact(id), Lang::En)));
    assert!(chains.any(|chain| chain.contains("chose it rather than pod/web-")));
}

#[test]
fn a_held_rollout_names_its_limit_and_the_dead_node() {
    let steps = |kind: &str| {
        format!(
            r#"(at: "60s", do: crash(node("n3"))), (at: "130s", do: set_image("{kind}/web", "nginx:1.28"))"#
        )
    };
    let surge = "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}";
    let cases = [
        ("DaemonSet", "", "maxUnavailable (1) is used up by pod/web-"),
        (
            "StatefulSet",
            "replicas: 3, serviceName: web",
            "OrderedReady, the next step waits for pod/web-",
        ),
        (
            "Deployment",
            "replicas: 3, strategy: {type: Recreate}",
            "until the old ones are gone: pod/web-",
        ),
    ];
    for (kind, spec, limit) in cases {
        let subject = format!("{}/web", kind.to_lowercase());
        let web = workload(kind, spec, "", "");
        let scenario = scenario(THREE_NODES, &[&web], &steps(&kind.to_lowercase()));
        check(&scenario, 300, &subject, &[limit, " on n3", "the machine n3 is down", "!by hand"]);
    }
    let later = r#"(at: "700s", do: set_image("daemonset/web", "nginx:1.28"))"#;
    let slow = workload("DaemonSet", &format!("minReadySeconds: 600, {surge}"), "", "");
    let phrases = ["maxSurge (1) is used up by pod/web-", "minReadySeconds"];
    check(&scenario(THREE_NODES, &[&slow], later), 800, "daemonset/web", &phrases);
}

#[test]
fn a_finished_rollout_is_explained_by_its_longest_hold() {
    let probe = "readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 15}";
    let strategy = "replicas: 3, strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}";
    let steps = r#"(at: "60s", do: crash(node("n3"))), (at: "61s", do: set_image("deployment/web", "nginx:1.28"))"#;
    let scenario = scenario(THREE_NODES, &[&workload("Deployment", strategy, "", probe)], steps);
    let phrases = ["made no progress", "maxUnavailable (1)", " on n3", "node n3 crashed"];
    let explanation = check(&scenario, 900, "deployment/web", &phrases);
    let waits = explanation.waits().into_iter().filter(|wait| wait.kind == WaitKind::Blocked);
    let longest = waits.filter_map(|wait| Some(wait.until?.since(wait.since))).max();
    assert!(longest > Some(Span::mins(5)), "{longest:?}");
}

#[test]
fn the_cluster_autoscaler_says_why_it_adds_no_node() {
    let class = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: -11}";
    let cases = [
        (
            "priorityClassName: low",
            "1200m",
            "priority, -11, is below the cutoff for expendable pods, -10",
        ),
        ("", "1200m", "the group extra is at its maximum"),
        ("", "3", "would not fit a new node of the group extra either (Insufficient cpu)"),
    ];
    for (pod, cpu, phrase) in cases {
        let requests = format!("resources: {{requests: {{cpu: {cpu}}}}}");
        let web = workload("Deployment", "replicas: 3", pod, &requests);
        check(&scenario(AUTOSCALED, &[class, &web], ""), 200, "deployment/web", &[phrase]);
    }
}

#[test]
fn the_cluster_autoscaler_says_why_it_keeps_or_removes_a_node() {
    let big = workload("Deployment", "replicas: 2", "", "resources: {requests: {cpu: 1200m}}");
    let shrink = r#"(at: "200s", do: scale("deployment/web", 0))"#;
    let bare = "{apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: {nodeSelector: \
        {kubernetes.io/hostname: extra1}, containers: [{name: c, image: nginx}]}}";
    let (plain, blocked) =
        (scenario(AUTOSCALED, &[&big], shrink), scenario(AUTOSCALED, &[&big, bare], shrink));
    check(
        &plain,
        190,
        "node/extra1",
        &["keeps the node", "above scale-down-utilization-threshold (0.5)"],
    );
    check(
        &blocked,
        400,
        "node/extra1",
        &["no controller would recreate pod/bare", "recheck-timeout"],
    );
    let unneeded =
        check(&plain, 400, "node/extra1", &["found the node unneeded", "scale-down-unneeded-time"]);
    let wait = unneeded.waits().into_iter().find(|wait| wait.kind == WaitKind::ScaleDown);
    let due = wait.and_then(|wait| wait.until).expect("a deadline").as_secs();
    for (secs, is_kept) in [(due - 1, true), (due + 120, false)] {
        let run = run_until(&plain, &[], secs);
        let key = ObjectKey::new("", "extra1");
        let model = &run.seen().expect("an observed run").model;
        assert_eq!(model.get(Kind::Node, &key).is_some(), is_kept, "at {secs} s");
        let subject = Subject::Object(Kind::Node, key);
        let text = text(&explain(&run, &subject, Lang::En));
        assert!(text.contains("found the node unneeded"), "{text}");
    }
}

#[test]
fn the_out_of_service_taint_is_not_put_down_to_the_eviction_rate() {
    let web = workload("StatefulSet", "replicas: 3, serviceName: web", "", "");
    let steps = r#"(at: "60s", do: crash(node("n3"))), 
        (at: "200s", do: kubectl("taint node n3 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"))"#;
    let run = run_until(&scenario(THREE_NODES, &[&web], steps), &[], 400);
    let facts = run.seen().expect("an observed run").facts.iter();
    let mut waits = facts.flat_map(|(id, _)| waits_before(&run, id, Lang::En)).peekable();
    assert!(waits.peek().is_some());
    assert!(waits.all(|wait| wait.kind != WaitKind::NodeEvictionRate));
}
