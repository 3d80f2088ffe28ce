//! Tests of a request loop in a pod: its rate, and how the verdict and the explanation of a rescale name it.

use prova_kernel::{SimTime, Span};
use prova_runner::Run;

use super::overload::assumptions;
use super::reasons::check;
use super::{deployment, run_until, scenario_of};

const SERVICE: &str = "{apiVersion: v1, kind: Service, metadata: {name: web}, \
                       spec: {selector: {app: web}, ports: [{port: 80}]}}";
const LOOP: &str = "while true; do wget -q -O- http://web; done";
const AUTOSCALE: &str =
    r#"(at: "30s", do: kubectl("autoscale deployment web --cpu=50% --min=1 --max=10")),"#;

/// A step that runs a script in a new pod.
fn start(at: &str, name: &str, script: &str) -> String {
    format!(
        r#"(at: "{at}", do: kubectl("run {name} --image=busybox:1.36 --restart=Never -- sh -c '{script}'")),"#
    )
}

fn scenario(image: &str, steps: &str) -> String {
    let container = format!(
        "image: '{image}', ports: [{{containerPort: 80}}], \
         resources: {{requests: {{cpu: 200m}}, limits: {{cpu: 500m}}}}"
    );
    scenario_of(&[&deployment(&container, ""), SERVICE], steps)
}

/// The steps of Kubernetes' walkthrough, with `more` steps.
fn walkthrough(more: &str) -> String {
    let steps = format!("{AUTOSCALE} {} {more}", start("4m", "generator", LOOP));
    scenario("registry.k8s.io/hpa-example", &steps)
}

/// The CPU time of the requests from pods in the half minute from `secs`.
fn requested_cpu(run: &Run, secs: u64) -> Span {
    let period = SimTime::from_secs(secs)..SimTime::from_secs(secs + 30);
    let requests = run.seen().expect("an observed run").reasons.pod_requests();
    let requests = requests.filter(|requests| period.contains(&requests.first_at));
    requests.fold(Span::ZERO, |total, requests| total + requests.cpu)
}

#[test]
fn request_loop_keeps_its_rate() {
    // The second loop needs more steps in a second than the budget refills.
    let longer = "while true; do wget -q -O- http://web; date; echo a; echo b; echo c; done";
    for script in [LOOP, longer] {
        let run = run_until(&scenario("nginx:1.27", &start("30s", "load", script)), &[], 160);
        let [early, late] = [30, 120].map(|secs| requested_cpu(&run, secs).as_millis());
        assert!(early > 7_000 && late.abs_diff(early) < early / 20, "{script}: {early}, {late}");
        assert!(!assumptions(&run).contains("budget"), "{script}");
    }
}

#[test]
fn verdict_says_that_the_budget_slowed_parallel_loops() {
    let script = format!("for i in 1 2 3 4 5 6 7 8; do {LOOP} & done; wait");
    let run = run_until(&scenario("nginx:1.27", &start("30s", "load", &script)), &[], 90);
    let text = assumptions(&run);
    assert!(
        text.contains("slowed the requests of pod/load") && text.contains("`traffic`"),
        "{text}"
    );
}

#[test]
fn scale_up_is_put_down_to_the_load_generator_and_not_to_the_autoscaler() {
    let phrases =
        ["pod/generator began to send requests", "!horizontalpodautoscaler/web was created"];
    let explanation = check(&walkthrough(""), 290, "pod/web", &phrases);
    let root = explanation.root().expect("a cause");
    assert!(root.text.contains("kubectl run generator"), "{root:?}");
}

#[test]
fn scale_down_is_put_down_to_the_end_of_the_load_generator() {
    let scenario = walkthrough(r#"(at: "7m", do: kubectl("delete pod generator"))"#);
    check(&scenario, 900, "hpa/web", &["pod/generator stopped sending requests"]);
}

#[test]
fn autoscaler_that_is_created_under_a_load_is_the_cause_and_the_generator_is_named() {
    let steps = start("30s", "generator", LOOP) + &AUTOSCALE.replace("30s", "3m");
    let phrases = ["requests came from pod/generator", "horizontalpodautoscaler/web was created"];
    check(&scenario("registry.k8s.io/hpa-example", &steps), 205, "pod/web", &phrases);
}

#[test]
fn pod_that_only_polls_is_not_called_a_load_generator() {
    let poll = start("245s", "monitor", "while sleep 10; do wget -q -O- http://web; done");
    check(&walkthrough(&poll), 290, "pod/web", &["pod/generator began", "!monitor"]);
}
