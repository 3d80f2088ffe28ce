//! Tests of the rule by which a pod is overloaded, and of what the verdict and the diagnosis then say.

use prova_kernel::SimTime;
use prova_narration::explanation::explain_failure;
use prova_narration::verdict::{describe_assumption, describe_cause};
use prova_runner::{Run, VerdictStatus};
use prova_ui_texts::Lang;

use super::reasons::check;
use super::run_until;

const LIMIT: &str = "resources: {requests: {cpu: 200m}, limits: {cpu: 500m}}";
const CPU: &str =
    "{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}";
const MEMORY: &str = "{type: Resource, resource: {name: memory, \
                      target: {type: AverageValue, averageValue: 10Gi}}}";

/// A Deployment `web`, its Service and one client.
#[derive(Clone, Copy)]
struct Shop<'a> {
    replicas: u32,
    /// Further fields of the container `web`, and further containers.
    container: &'a str,
    sidecars: &'a str,
    /// The fields of the image's description.
    image: &'a str,
    /// The rate and further fields of the client.
    traffic: &'a str,
    /// A further document.
    other: &'a str,
    /// Further fields of the scenario.
    fields: &'a str,
}

/// One pod, which can serve ten requests a second and gets twenty.
const SHOP: Shop<'static> = Shop {
    replicas: 1,
    container: LIMIT,
    sidecars: "",
    image: r#"request_cpu: "50ms""#,
    traffic: "rate: constant(20)",
    other: "",
    fields: "",
};

fn autoscaler(max: u32, metrics: &str) -> String {
    format!(
        "{{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {{name: web}}, spec: \
         {{scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}, maxReplicas: {max}, \
         metrics: [{metrics}]}}}}"
    )
}

impl Shop<'_> {
    fn scenario(self, secs: u64) -> String {
        let Shop { replicas, container, sidecars, image, traffic, other, fields } = self;
        format!(
            r##"(title: "t", until: "{secs}s", {fields}
            cluster: (nodes: [(name: "n", count: 2, cpu: "4")], images: {{"shop/web": ({image})}}),
            apply: [inline(r#"
{other}
---
{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{replicas: {replicas},
  selector: {{matchLabels: {{app: web}}}}, template: {{metadata: {{labels: {{app: web}}}},
  spec: {{containers: [{{name: web, image: "shop/web:v1", ports: [{{containerPort: 80}}], {container}}}, {sidecars}]}}}}}}}}
---
{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}}}
"#)],
            traffic: [(name: "users", service: "web", start: "40s", {traffic})])"##
        )
    }

    fn run(self, secs: u64) -> Run {
        let mut run = run_until(&self.scenario(secs), &[], 0);
        run.finish();
        run
    }

    /// The seeds and the end times, from four to five minutes, at which the verdict is not `expected`.
    fn wrong_verdicts(self, expected: VerdictStatus) -> Vec<(u64, u64)> {
        let mut wrong = Vec::new();
        for seed in 1..=5 {
            let fields = format!("seed: {seed},");
            let mut run = run_until(&Shop { fields: &fields, ..self }.scenario(600), &[], 0);
            for secs in (240..300).step_by(3) {
                run.play_until(SimTime::from_secs(secs));
                if run.report().verdict.status != expected {
                    wrong.push((seed, secs));
                }
            }
        }
        wrong
    }
}

/// The reasons of the verdict, and the diagnosis with which it begins.
fn failure(run: &Run) -> String {
    let report = run.report();
    let reasons = report.verdict.reasons.iter();
    let mut lines: Vec<String> =
        reasons.map(|reason| describe_cause(&reason.cause, run, &report, Lang::En)).collect();
    let explanation = explain_failure(run, &report, Lang::En).expect("a failure");
    lines.extend(explanation.findings().into_iter().map(|(_, finding)| finding.text.clone()));
    lines.join("\n")
}

pub(super) fn assumptions(run: &Run) -> String {
    let assumptions = run.report().verdict.assumptions.clone();
    let texts = assumptions.iter().map(|assumption| describe_assumption(assumption, Lang::En));
    texts.collect::<Vec<_>>().join("\n")
}

#[test]
fn pods_at_70_and_80_percent_of_their_limits_pass_whenever_the_run_ends() {
    for rate in [42, 48] {
        let traffic = format!(r#"rate: constant({rate}), timeout: "10s""#);
        let shop = Shop { replicas: 6, traffic: &traffic, ..SHOP };
        assert_eq!(shop.wrong_verdicts(VerdictStatus::Passed), [], "{rate} requests a second");
    }
}

#[test]
fn pods_at_110_percent_of_their_limits_fail_whenever_the_run_ends() {
    // These clients lose no request, so only the overload can fail the run.
    let shop = Shop { replicas: 2, traffic: r#"rate: constant(22), timeout: "5m""#, ..SHOP };
    assert_eq!(shop.wrong_verdicts(VerdictStatus::Failed), []);
}

fn flapping_container() -> String {
    format!("{LIMIT}, readinessProbe: {{httpGet: {{path: /, port: 80}}}}")
}

#[test]
fn single_pod_that_flaps_under_its_load_fails_whenever_the_run_ends() {
    let container = flapping_container();
    let image = r#"request_cpu: "100ms""#;
    let shop = Shop { container: &container, image, traffic: "rate: constant(7)", ..SHOP };
    assert_eq!(shop.wrong_verdicts(VerdictStatus::Failed), []);
}

#[test]
fn queue_that_has_drained_is_told_in_the_past_tense_until_the_pod_has_recovered() {
    let container = flapping_container();
    let fields = r#"steps: [(at: "80s", do: load_change("users", constant(1)))],"#;
    let shop = Shop { container: &container, fields, ..SHOP };
    // The queue has drained by 95 s, and the pod is ready again at its next probe.
    let past = ["its readiness probe timed out behind queued requests", "!requests queue for"];
    check(&shop.scenario(600), 100, "pod/web", &past);
    assert!(shop.run(150).report().passed());
}

#[test]
fn raising_the_limit_of_a_running_pod_speeds_up_its_queued_requests() {
    // The 400 requests that arrive by 60 s take 40 s at 500m.
    let served_by_70_secs = |limit: &str| {
        let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {containers: \
            [{name: web, image: 'shop/web:v1', resources: {requests: {cpu: 200m}, limits: {cpu: 500m}}}]}}";
        let patch = format!(
            r#"{{"spec":{{"containers":[{{"name":"web","resources":{{"limits":{{"cpu":"{limit}"}}}}}}]}}}}"#
        );
        let fields = format!(
            r##"steps: [(at: "60s", do: kubectl(r#"patch pod web --subresource resize -p '{patch}'"#))],"##
        );
        let traffic = r#"rate: constant(20), even: true, until: "60s", timeout: "5m""#;
        let shop = Shop { replicas: 0, other: pod, traffic, fields: &fields, ..SHOP };
        let run = run_until(&shop.scenario(600), &[], 70);
        let client = run.seen().expect("an observed run").metrics.clients.values().next();
        client.expect("a client").served
    };
    let (unchanged, raised) = (served_by_70_secs("500m"), served_by_70_secs("2"));
    assert!((295..=305).contains(&unchanged), "{unchanged}");
    assert!((399..=401).contains(&raised), "{raised}");
}

#[test]
fn overload_of_every_pod_is_told_as_such_with_the_maximum_of_the_autoscaler() {
    let scaler = autoscaler(3, CPU);
    let shop = Shop { other: &scaler, traffic: "rate: constant(45)", ..SHOP };
    let text = failure(&shop.run(240));
    assert!(text.contains("deployment/web: all 3 pods are overloaded"), "{text}");
    assert!(text.contains("maxReplicas allowed no more") && !text.contains("a pod of"), "{text}");
    check(
        &shop.scenario(600),
        240,
        "service/web",
        &["all 3 pods are overloaded", "!a failing pod"],
    );
}

#[test]
fn container_without_a_request_is_named_although_another_metric_works() {
    let scaler = autoscaler(8, &format!("{CPU}, {MEMORY}"));
    let sidecars = "{name: logs, image: 'shop/logs:v1'}";
    let phrases = ["cannot scale on CPU", "container logs of deployment/web has no"];
    let overloaded = Shop { other: &scaler, sidecars, ..SHOP };
    check(&overloaded.scenario(600), 120, "pod/web", &phrases);
    let calm = Shop { traffic: "rate: constant(1)", ..overloaded };
    check(&calm.scenario(600), 120, "hpa/web", &phrases);
}

#[test]
fn sidecar_whose_request_keeps_the_utilization_low_is_named() {
    let scaler = autoscaler(8, CPU);
    let diagnose = |request: &str, phrases: &[&str]| {
        let sidecars = format!(
            "{{name: logs, image: 'shop/logs:v1', resources: {{requests: {{cpu: {request}}}}}}}"
        );
        let shop = Shop { other: &scaler, sidecars: &sidecars, ..SHOP };
        check(&shop.scenario(600), 50, "pod/web", phrases);
    };
    diagnose("1800m", &["horizontalpodautoscaler/web", "logs has 1800m", "uses only 25%"]);
    diagnose("10m", &["is overloaded", "!container logs"]);
}

#[test]
fn metric_with_the_highest_proposal_is_named_as_the_one_that_decides() {
    let scaler = autoscaler(8, &format!("{MEMORY}, {CPU}"));
    let shop = Shop { other: &scaler, traffic: "rate: constant(8)", ..SHOP };
    check(&shop.scenario(600), 200, "hpa/web", &["CPU decides", "!Memory decides"]);
}

#[test]
fn slow_answers_name_the_limit_range_that_set_the_limit() {
    let other = "{apiVersion: v1, kind: LimitRange, metadata: {name: small}, \
                 spec: {limits: [{type: Container, default: {cpu: 130m}}]}}";
    let fields = r#"expect: [requests(p99_at_most: "100ms")],"#;
    let traffic = "rate: constant(1), even: true";
    let text = failure(&Shop { container: "", other, traffic, fields, ..SHOP }.run(120));
    assert!(text.contains("throttled") && text.contains("limitrange/small"), "{text}");
}

#[test]
fn assumed_cpu_time_of_a_request_is_stated_where_it_can_decide_the_verdict() {
    let is_stated = |shop: Shop<'_>| assumptions(&shop.run(90)).contains("shop/web:v1 5 ms");
    let (scaler, bound) = (autoscaler(8, CPU), r#"expect: [requests(p99_at_most: "1s")],"#);
    let calm = Shop { image: "", ..SHOP };
    let overloaded = Shop { traffic: "rate: constant(120)", ..calm };

    assert!(is_stated(overloaded));
    assert!(is_stated(Shop { other: &scaler, ..calm }));
    assert!(is_stated(Shop { fields: bound, ..calm }));
    assert!(!is_stated(calm));
    assert!(!is_stated(Shop { image: r#"request_cpu: "5ms""#, ..overloaded }));
}

#[test]
fn autoscaler_computes_nothing_while_no_controller_manager_leads() {
    let scaler = autoscaler(1, CPU);
    let fields = r#"steps: [(at: "70s", do: crash(controller_manager(1), for: "60s"))],"#;
    let scenario = Shop { other: &scaler, fields, ..SHOP }.scenario(600);
    for subject in ["pod/web", "hpa/web"] {
        check(&scenario, 100, subject, &["computes nothing", "!computes every"]);
        check(&scenario, 200, subject, &["computes every", "!computes nothing"]);
    }
}
