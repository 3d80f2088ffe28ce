//! Tests `prova explain` without `--at`: problems that have ended, several independent problems, and the
//! question that `prova run` suggests.

use std::path::PathBuf;

use serde_json::Value;

use super::{assert_contains_all, dir_with_file, folder, prova, run_ok, stdout_text};

/// One replica behind a Service. The words in capitals are placeholders.
const SHOP: &str = r#"
{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop}, spec: {selector: {matchLabels: {app: shop}},
 template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: c, image: "nginx:1.27", CONTAINER}], POD}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80}]}}"#;
const BUYERS: &str =
    r#"traffic: [(name: "buyers", service: "shop", rate: constant(5), start: "30s")],"#;
const OUTAGE: &str = r#"steps: [(at: "60s", do: crash(node("n1"), for: "30s"))],"#;

fn shop(container: &str, pod: &str) -> String {
    SHOP.replace("CONTAINER", container).replace("POD", pod)
}

fn scenario(name: &str, manifest: &str, fields: &str) -> PathBuf {
    let text = format!(
        r##"(title: "t", until: "4m", cluster: (nodes: [(name: "n1")]), apply: [inline(r#"{manifest}"#)], {fields})"##
    );
    dir_with_file(&format!("earlier-{name}"), "a.ron", &text)
}

fn explain(dir: &PathBuf, args: &[&str]) -> String {
    run_ok(&[&["explain", "a.ron"], args].concat(), dir)
}

/// The output of `prova run`, and the answer to the question that it suggests.
fn run_and_ask(name: &str, dir: &PathBuf) -> (String, Option<String>) {
    let story = stdout_text(&prova(&["run", name, "--lang", "en", "--plain"], dir));
    let question = story.split_once("Ask why").and_then(|(_, rest)| rest.split_once("prova "));
    let question = question.and_then(|(_, rest)| rest.split(['#', '\n']).next());
    let answer = question.map(|words| run_ok(&words.split_whitespace().collect::<Vec<_>>(), dir));
    (story, answer)
}

#[test]
fn kill_by_a_probe_is_told_although_the_pod_stays_ready() {
    let container = r#"command: [sh, -c, "trap 'exit 0' TERM; [ -e /d/ran ] && touch /tmp/ok; touch /d/ran; sleep 999 & wait"],
        livenessProbe: {exec: {command: [cat, /tmp/ok]}}, volumeMounts: [{name: d, mountPath: /d}]"#;
    let manifest = shop(container, "volumes: [{name: d, emptyDir: {}}]");
    let dir = scenario("killed", manifest.split("---").next().expect("a Deployment"), "");

    let (story, _) = run_and_ask("a.ron", &dir);
    assert_contains_all(&story, &["failed liveness probe, will be restarted"]);
    let text = explain(&dir, &[]);
    assert_contains_all(&text, &["Earlier problems", "killing a container that failed its probe"]);
}

#[test]
fn kill_by_a_probe_is_told_under_the_restart_policy_never() {
    let pod = r#"{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: Never,
        containers: [{name: c, image: "nginx:1.27", livenessProbe: {tcpSocket: {port: 81}}}]}}"#;
    let (story, _) = run_and_ask("a.ron", &scenario("never", pod, ""));
    assert_contains_all(&story, &["Container c failed liveness probe, will be stopped"]);
}

#[test]
fn liveness_probe_on_an_undeclared_port_name_is_diagnosed() {
    let dir = scenario("port-name", &shop("livenessProbe: {httpGet: {port: http}}", ""), "");
    let text = explain(&dir, &[]);
    assert_contains_all(&text, &["cannot run the livenessProbe", "has no port named http"]);
}

#[test]
fn outage_that_has_ended_is_explained_for_everything_that_it_hit() {
    let dir = scenario("outage", &shop("", ""), &[BUYERS, OUTAGE].concat());
    for subject in
        [&[][..], &["buyers"], &["service/shop"], &["deployment/shop"], &["pod/shop"], &["node/n1"]]
    {
        let text = explain(&dir, subject);
        let (end, past) = text.split_once("cause: at 60 s: fault: node n1 crashed").expect(&text);
        assert!(end.contains("at 240.000 s") && !text.contains("is as wanted"), "{text}");
        assert!(!text.contains("Why?") && !past.contains("cause: at"), "{text}");
        assert_contains_all(&text, &["node-monitor-grace-period", "before it ended, at 90 s"]);
    }
    assert!(!explain(&dir, &["etcd"]).contains("Earlier problems"));
    let later = explain(&dir, &["--at", "3m"]);
    assert_contains_all(&later, &["No problem is visible now", "node n1 crashed"]);
}

#[test]
fn earlier_problems_account_for_every_lost_request() {
    let dir = scenario("json", &shop("", ""), &[BUYERS, OUTAGE].concat());
    let document: Value = serde_json::from_str(&explain(&dir, &["buyers", "--json"])).unwrap();
    let problems = document["earlier"].as_array().unwrap();
    let number_after = |text: &Value, word: &str| -> u64 {
        let (_, rest) = text.as_str().unwrap().split_once(word).unwrap();
        rest.split(' ').next().unwrap().parse().unwrap()
    };
    let lost: u64 = problems.iter().map(|problem| number_after(&problem["text"], " lost ")).sum();
    assert_eq!(lost, number_after(&document["remarks"][0]["text"], " lost "), "{document}");
    assert!(lost > 100 && document["diagnosis"] == serde_json::json!([]), "{document}");
    let seconds = |time: &Value| time.as_u64().unwrap() / 1_000_000_000;
    assert!((60..66).contains(&seconds(&problems[0]["since_ns"])), "{document}");
    assert!((60..=90).contains(&seconds(&document["worst"]["at_ns"])), "{document}");
    assert_eq!(document["worst"]["failed_run"], false);
}

#[test]
fn outage_is_told_by_its_phases() {
    let answer = run_ok(&["explain", "node-failure", "orders"], &folder("earlier-phases"));
    let phases: Vec<&str> = answer.split(" lost: ").collect();
    assert_eq!(phases.len(), 4, "{answer}");
    assert_contains_all(phases[0], &["783 of 1,052", "node n2 crashed", "62–104 s (42 s), 73"]);
    assert_contains_all(phases[1], &["node-monitor-grace-period", "104–404 s (300 s), 682"]);
    assert_contains_all(
        phases[2],
        &["default-unreachable-toleration-seconds", "404–418 s (14 s), 28"],
    );
    assert_contains_all(
        phases[3],
        &["is starting, and waits for its image, then its readinessProbe"],
    );
}

#[test]
fn each_cause_stands_under_its_own_problem() {
    let dir = folder("earlier-causes");
    let answer = run_ok(&["explain", "leader-election"], &dir);
    let problems =
        ["etcd-3 is down", "scheduler-3 is down", "etcd has no leader", "no scheduler leads"];
    for (problem, at) in problems.into_iter().zip([60, 100, 60, 100]) {
        let cause = answer.split_once(problem).and_then(|(_, rest)| rest.split_once("cause: "));
        assert!(cause.expect(&answer).1.starts_with(&format!("at {at} s")), "{problem}: {answer}");
    }
    let backend = run_ok(&["explain", "leader-election", "deployment/backend"], &dir);
    assert!(backend.contains("cause: at 100 s") && !backend.contains("etcd"), "{backend}");
}

#[test]
fn shortened_list_of_earlier_problems_has_the_latest() {
    let crash =
        |at: u32, length: u32| format!(r#"(at: "{at}s", do: crash(node("n1"), for: "{length}s"))"#);
    let steps = [crash(35, 20), crash(85, 20), crash(135, 20), crash(190, 4)].join(", ");
    let dir = scenario("latest", &shop("", ""), &format!("{BUYERS} steps: [{steps}],"));
    let text = explain(&dir, &["--at", "239s"]);
    assert_contains_all(&text, &["cause: at 190 s", "1 more problem"]);
}

#[test]
fn phases_name_the_quorum_the_back_off_and_the_repair() {
    let dir = folder("earlier-reasons");
    for (args, part, falsehood) in [
        (&["quorum-loss"][..], "etcd-1 is down, etcd-2 is down", "reached, because etcd-1 is down"),
        (&["quorum-loss", "deployment/frontend"], "the command failed", "whatever the load"),
        (&["quorum-loss", "etcd"], "was elected leader", "between 1 s and 2 s"),
        (&["scheduler-stopped", "scheduler"], "6–61 s", "Earlier problems: 6–45 s"),
        (
            &["stale-candidate", "--seed", "5"],
            "the first campaign failed: ",
            "cause: at 61 s: healed",
        ),
        (&["pod-life", "pod/cokuyor"], "containerBackOffPeriod", "is starting"),
        (&["rolling-update", "deployment/frontend"], "before it ended, at 420 s", "Why?"),
        (&["missing-config", "pod/firin", "--at", "64s"], "became available", "cannot start"),
    ] {
        let answer = run_ok(&[&["explain"], args].concat(), &dir);
        assert!(answer.contains(part) && !answer.contains(falsehood), "{answer}");
    }
}

#[test]
fn time_between_two_outages_belongs_to_no_phase() {
    let steps = r#"steps: [(at: "60s", do: memory_leak(of: "deployment/shop", by: "600Mi", over: "60s"))],"#;
    let container = "resources: {limits: {memory: 256Mi}}, readinessProbe: {httpGet: {path: /, port: 80}, initialDelaySeconds: 3}";
    let dir = scenario("gap", &shop(container, ""), &[BUYERS, steps].concat());
    let document: Value = serde_json::from_str(&explain(&dir, &["buyers", "--json"])).unwrap();
    let problems = document["earlier"].as_array().unwrap().iter();
    let phases: Vec<&Value> = problems.flat_map(|one| one["phases"].as_array().unwrap()).collect();
    assert!(phases.len() >= 2, "{document}");
    // The client sends five requests a second, and loses all of them while its only pod is down.
    for phase in phases {
        let nanos = phase["until_ns"].as_u64().unwrap() - phase["since_ns"].as_u64().unwrap();
        assert!(phase["lost"].as_u64().unwrap() >= 3 * (nanos / 1_000_000_000), "{phase}");
    }
}

#[test]
fn start_of_the_cluster_is_no_problem() {
    for subject in ["daemonset/kube-system/kube-proxy", "deployment/kube-system/coredns"] {
        let answer = run_ok(&["explain", "first-pod", subject], &folder("earlier-start"));
        assert!(answer.contains(subject) && !answer.contains("Earlier problems"), "{answer}");
    }
}

#[test]
fn run_with_only_scaling_tells_what_the_autoscalers_did() {
    let answer = run_ok(&["explain", "scale-up", "--at", "11m"], &folder("earlier-scaling"));
    assert_contains_all(
        &answer,
        &["deployment/frontend from 3 to 12 pods (maxReplicas)", "the load rose"],
    );
}

#[test]
fn run_without_problems_is_as_wanted() {
    let steps = r#"steps: [(at: "60s", do: scale("deployment/shop", 3))],"#;
    let text = explain(
        &scenario(
            "well",
            &shop("readinessProbe: {tcpSocket: {port: 80}}", ""),
            &[BUYERS, steps].concat(),
        ),
        &[],
    );
    assert!(text.ends_with("Everything is as wanted."), "{text}");
}

#[test]
fn question_of_a_failed_run_explains_the_expectation_or_command() {
    let ready = r#"expect: [always(that: ready("deployment/shop", 1), from: "30s")],"#;
    let image = r#"steps: [(at: "60s", do: container_crash(of: "deployment/shop"))],"#;
    let probe = "readinessProbe: {httpGet: {path: /, port: 80}, initialDelaySeconds: 5}";
    let lost = [BUYERS, OUTAGE, "expect: [requests(lost_at_most: 0)],"].concat();
    let command = r#"steps: [(at: "40s", do: crash(apiserver(1), for: "40s")), (at: "50s", do: scale("deployment/shop", 2))],"#;
    let too_many = r#"expect: [eventually(that: ready("deployment/shop", 2), within: "1m")],"#;
    for (fields, parts) in [
        ([image, ready].concat(), ["an expectation was not met", "container c"]),
        (lost, ["an expectation was not met", "node n1 crashed"]),
        (command.to_owned(), ["the command failed (kubectl scale", "no API server runs"]),
        (too_many.to_owned(), ["an expectation was not met", "deployment/shop"]),
    ] {
        let (story, answer) = run_and_ask("a.ron", &scenario("failed", &shop(probe, ""), &fields));
        let answer = answer.expect(&story);
        assert!(!answer.contains("is as wanted"), "{answer}");
        assert_contains_all(answer.split_once("What failed the run").expect(&answer).1, &parts);
    }
}

#[test]
fn question_of_a_built_in_scenario_leads_to_its_point() {
    let dir = folder("earlier-built-in");
    let points = [
        ("stale-candidate", "etcd at"),
        ("etcd-member", "etcd-1 is down"),
        ("node-failure", "database"),
        ("api-server-down", "crashed"),
    ];
    let without_chain = [
        // The problem is a step itself.
        ("secret-at-rest", "nobody could read it: k8s:enc:aescbc:v1:key1"),
        ("slow-disks", "the disk of etcd-3 takes 400 ms instead of 3 ms"),
        // No recorded cause leads back to a step.
        ("cluster-autoscaler", "has removed the machine yedek1"),
        ("cluster-autoscaler", "found the node unneeded"),
        ("stale-read", "cause: at 60 s: fault: the network is partitioned"),
    ];
    for (name, point) in points.into_iter().chain(without_chain) {
        let (story, answer) = run_and_ask(name, &dir);
        assert_contains_all(&answer.expect(&story), &[point]);
    }
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios")).unwrap();
    let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    let names = names.filter_map(|name| Some(name.strip_suffix(".ron")?.to_owned()));
    let names = names.filter(|name| without_chain.iter().all(|(scenario, _)| scenario != name));
    for name in crate::size::sample(names.collect::<std::collections::BTreeSet<_>>(), 1) {
        let Some(answer) = run_and_ask(&name, &dir).1 else { continue };
        let is_empty =
            answer.contains("Everything is as wanted") || answer.starts_with("endpointslice/");
        // Without Kubernetes a lost request has no diagnosis, so its reason is the error that the client saw.
        let reasons: &[&str] = if name.starts_with("before-kubernetes") {
            &["the requests fail ("]
        } else {
            &["Why?", " because ", "the command failed"]
        };
        assert!(!is_empty && reasons.iter().any(|part| answer.contains(part)), "{name}: {answer}");
    }
}

#[test]
fn machines_that_fail_together_each_have_their_own_cause_and_recovery() {
    let answer = run_ok(&["explain", "before-kubernetes-twenty"], &folder("two-machines"));
    for name in ["n17", "n18"] {
        let expected = format!(
            "the machine {name} is down cause: at 300 s: fault: node {name} crashed \
             the last step before it ended, at 600 s: started again: node {name}"
        );
        assert_contains_all(&answer, &[&expected]);
    }
}

#[test]
fn each_of_several_slow_disks_has_its_step_named_as_a_cause() {
    let dir = folder("several-slow-disks");
    for subject in ["cluster", "etcd"] {
        let answer = run_ok(&["explain", "slow-disks", subject], &dir);
        let causes: Vec<&str> = answer.split(" cause: ").skip(1).collect();
        assert_eq!(causes.len(), 3, "{answer}");
        for member in ["etcd-5", "etcd-4", "etcd-3"] {
            assert!(answer.contains(&format!("a disk is slow: member {member}")), "{answer}");
        }
        assert!(!answer.contains("together"), "{answer}");
    }
}

#[test]
fn lost_lease_is_not_blamed_on_the_last_slow_disk_alone() {
    let dir = folder("two-slow-disks");
    let steps =
        r#"(at: "60s", do: slow_disk(etcd(1), "3s")), (at: "70s", do: slow_disk(etcd(2), "3s"))"#;
    let cluster = r#"(etcd: 5, nodes: [(name: "n", count: 1)])"#;
    let text = format!(r#"(title: "t", until: "100s", cluster: {cluster}, steps: [{steps}])"#);
    std::fs::write(dir.join("disks.ron"), text).unwrap();
    let answer = run_ok(&["explain", "disks.ron", "scheduler", "--at", "95s"], &dir);
    assert_contains_all(&answer, &["no scheduler leads", "the disk of etcd-1 takes 3 s"]);
}

#[test]
fn blocked_connection_is_reported_until_the_policy_goes() {
    let manifest = shop("", "")
        + r#"
---
{apiVersion: v1, kind: Pod, metadata: {name: caller, labels: {app: caller}}, spec: {containers: [{name: c, image: busybox,
 command: [sh, -c, "sleep 15; while true; do wget -q -T 2 -O- http://shop >/dev/null 2>&1; sleep 10; done"]}]}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: only-http},
 spec: {podSelector: {matchLabels: {app: caller}}, policyTypes: [Egress], egress: [{ports: [{port: 80}]}]}}"#;
    let dir = scenario(
        "policy",
        &manifest,
        r#"steps: [(at: "200s", do: delete("networkpolicy/only-http"))],"#,
    );
    for subject in ["pod/caller", "cluster"] {
        let text = explain(&dir, &[subject, "--at", "190s"]);
        assert_contains_all(&text, &["cannot reach service/shop", "networkpolicy/only-http", "53"]);
        assert!(!text.contains("is as wanted"), "{text}");
        let later = explain(&dir, &[subject, "--at", "210s"]);
        assert!(!later.split("Earlier problems").next().unwrap().contains("only-http"), "{later}");
        assert_contains_all(&explain(&dir, &[subject]), &["Earlier problems", "only-http"]);
    }
}

#[test]
fn second_independent_problem_is_listed_too() {
    let missing = "envFrom: [{configMapRef: {name: shop-settings}}]";
    let probe = "readinessProbe: {httpGet: {path: /ready, port: 80}}";
    let other_port =
        |manifest: String| manifest.replace("[{port: 80}]", "[{port: 80, targetPort: 3000}]");
    for (manifest, subject, parts) in [
        (
            shop(missing, "").replace("selector: {app: shop}", "selector: {app: shops}"),
            "service/shop",
            ["app=shops", "shop-settings"],
        ),
        (other_port(shop(probe, "")), "service/shop", ["/ready", "3000"]),
        (other_port(shop(probe, "")), "cluster", ["/ready", "3000"]),
        (
            shop(missing, "nodeSelector: {disk: fast}"),
            "deployment/shop",
            ["disk=fast", "shop-settings"],
        ),
    ] {
        assert_contains_all(&explain(&scenario("second", &manifest, ""), &[subject]), &parts);
    }
    let single = explain(&scenario("second", &shop(missing, ""), ""), &["service/shop"]);
    assert_eq!(single.matches("shop-settings does not exist").count(), 1, "{single}");
}

#[test]
fn custom_resource_is_explained_through_its_operator() {
    let dir = folder("earlier-operator");
    let explain = |subject, at| run_ok(&["explain", "operator", subject, "--at", at], &dir);
    assert_contains_all(
        &explain("prometheus/ana", "50s"),
        &["no operator for the kind Prometheus"],
    );
    for subject in ["prometheus/ana", "prometheuses.monitoring.coreos.com/default/an"] {
        let parts = ["wants 3 replicas", "still has 2", "prometheus-operator is scaled to zero"];
        assert_contains_all(&explain(subject, "220s"), &parts);
    }
    let later = explain("prometheus/ana", "290s");
    assert!(!later.split("Earlier problems").next().unwrap().contains("wants"), "{later}");
}

#[test]
fn story_folds_pods_that_are_evicted_in_turn() {
    let taint = r#"steps: [(at: "STEP", do: taint("n1", key: "a", effect: NoExecute))],"#;
    let toleration =
        "tolerations: [{key: a, operator: Exists, effect: NoExecute, tolerationSeconds: 20}]";
    for (pod, at, max) in [("nodeName: n1", "210s", 1), (toleration, "30s", 3)] {
        let dir = scenario("evicted", &shop("", pod), &taint.replace("STEP", at));
        let story = stdout_text(&prova(&["run", "a.ron", "--lang", "en"], &dir));
        assert!((1..=max).contains(&story.matches("(TaintManagerEviction)").count()), "{story}");
        assert!(story.matches("1 pod replaced").count() <= max, "{story}");
    }
}

#[test]
fn healed_partition_is_named_by_its_sides() {
    let story = run_ok(&["run", "stale-candidate"], &folder("earlier-heal"));
    assert!(story.contains("healed: member etcd-1 ✂") && !story.contains("yalnız"), "{story}");
}

#[test]
fn no_phase_spans_the_time_in_which_a_pod_serves_between_two_crashes() {
    let container = "resources: {limits: {memory: 128Mi}}, \
                     readinessProbe: {httpGet: {port: 80}, periodSeconds: 5, initialDelaySeconds: 45}";
    let leak = r#"(at: "60s", do: memory_leak("deployment/shop", by: "400Mi", over: "300s"))"#;
    let fields = format!("{} steps: [{leak}],", BUYERS.replace("30s", "70s"));
    let dir = scenario("recovery", &shop(container, ""), &fields);
    let get = ["kubectl", "a.ron", "--at", "220s", "--", "get", "deployment", "shop"];
    assert_contains_all(&stdout_text(&prova(&get, &dir)), &["1/1"]);
    let history = explain(&dir, &["buyers", "--until", "6m", "--json"]);
    let history: Value = serde_json::from_str(&history).unwrap();
    let phases = history["ongoing"][0]["phases"].as_array().unwrap();
    let is_in_phase = |secs: u64| {
        let at = Some(secs * 1_000_000_000);
        phases
            .iter()
            .any(|phase| (phase["since_ns"].as_u64()..phase["until_ns"].as_u64()).contains(&at))
    };
    assert_eq!([170, 220, 270].map(is_in_phase), [true, false, true], "{phases:#?}");
}
