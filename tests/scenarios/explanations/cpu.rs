//! Tests of what a verdict and its diagnosis say about requests and probes that wait for CPU.

use prova_narration::explanation::explain_failure;
use prova_runner::Run;
use prova_scenario::source::Sources as _;
use prova_ui_texts::Lang;

use crate::common::RepositoryFiles;

use super::{deployment, run_until, scenario_of};

const SERVICE: &str = "{apiVersion: v1, kind: Service, metadata: {name: web}, \
                       spec: {selector: {app: web}, ports: [{port: 80}]}}";
const NEIGHBOR: &str = "{apiVersion: v1, kind: Pod, metadata: {name: hog}, spec: {containers: [{name: hog, \
                        image: alexeiled/stress-ng, args: [--cpu, '1'], resources: {requests: {cpu: 700m}}}]}}";
const P99: &str = r#"requests(p99_at_most: "100ms")"#;

/// One pod `web` and its clients, on a node with one core.
#[derive(Clone, Copy)]
struct Load {
    image: &'static str,
    /// Further fields of the container.
    container: &'static str,
    request_cpu: &'static str,
    /// The rate and further fields of the client.
    traffic: &'static str,
    neighbor: &'static str,
    steps: &'static str,
    expect: &'static str,
}

const LIGHT: Load = Load {
    image: "shop/web:v1",
    container: "",
    request_cpu: "30ms",
    traffic: "rate: constant(1), even: true",
    neighbor: "",
    steps: "",
    expect: "",
};

impl Load {
    fn run(self, seed: u64) -> Run {
        let web = deployment(&format!("image: '{}', {}", self.image, self.container), "");
        let Load { request_cpu, traffic, expect, .. } = self;
        let modeled = if self.image.starts_with("k8s.gcr.io") { self.image } else { "shop/web" };
        let fields = format!(
            r#"seed: {seed}, until: "3m", expect: [{expect}],
            cluster: (nodes: [(name: "n", count: 1, cpu: "1")], images: {{"{modeled}": (request_cpu: "{request_cpu}")}}),
            traffic: [(name: "users", service: "web", start: "40s", {traffic})]"#
        );
        let documents: Vec<&str> =
            [&web, SERVICE, self.neighbor].into_iter().filter(|text| !text.is_empty()).collect();
        let scenario = scenario_of(&documents, self.steps)
            .replace(r#"until: "20m", cluster: (nodes: [(name: "n", count: 2)])"#, &fields);
        let mut run = run_until(&scenario, &[], 0);
        run.finish();
        run
    }

    /// The diagnosis with which the failed verdict begins.
    fn diagnosis(self) -> String {
        let run = self.run(1);
        let report = run.report();
        assert!(!report.passed(), "the run passes");
        let explanation = explain_failure(&run, &report, Lang::En).unwrap_or_default();
        let lines = explanation.findings().into_iter().map(|(_, finding)| finding.text.as_str());
        lines.collect::<Vec<_>>().join("\n")
    }
}

#[test]
fn missed_latency_bound_names_the_limit_that_throttled() {
    let container = "resources: {limits: {cpu: 130m}}";
    let text = Load { container, expect: P99, ..LIGHT }.diagnosis();
    assert!(text.contains("waiting for CPU in deployment/web"), "{text}");
    assert!(text.contains("resources.limits.cpu: 130m") && !text.contains("fully used"), "{text}");
}

#[test]
fn missed_latency_bound_names_the_full_node_and_not_a_limit_that_was_never_reached() {
    let container = "resources: {requests: {cpu: 100m}, limits: {cpu: 500m}}";
    let text = Load { container, neighbor: NEIGHBOR, expect: P99, ..LIGHT }.diagnosis();
    assert!(
        text.contains("the CPU of n1 (1000m) was fully used") && !text.contains("limits"),
        "{text}"
    );
}

#[test]
fn missed_latency_bound_names_the_neighbor_that_still_fills_the_node() {
    let container = "resources: {requests: {cpu: 100m}}";
    let text = Load { container, neighbor: NEIGHBOR, expect: P99, ..LIGHT }.diagnosis();
    assert!(text.contains("pod/hog uses the most"), "{text}");
}

#[test]
fn latency_bound_that_is_missed_without_any_wait_is_not_blamed_on_cpu() {
    let container = "resources: {limits: {cpu: 500m}}";
    let text = Load { container, request_cpu: "120ms", expect: P99, ..LIGHT }.diagnosis();
    assert!(!text.contains("CPU"), "{text}");
}

#[test]
fn liveness_kill_under_overload_names_the_limit() {
    let container = "resources: {limits: {cpu: 200m}}, livenessProbe: {tcpSocket: {port: 80}}";
    let steps = r#"(at: "160s", do: load_change("users", constant(0)))"#;
    let text = Load { container, traffic: "rate: constant(20)", steps, ..LIGHT }.diagnosis();
    assert!(
        text.contains("livenessProbe") && text.contains("resources.limits.cpu: 200m"),
        "{text}"
    );
}

#[test]
fn reported_wait_is_no_longer_than_the_overload() {
    let text = Load { neighbor: NEIGHBOR, traffic: "rate: constant(100)", ..LIGHT }.diagnosis();
    let (_, rest) = text.split_once("requests queue for ").unwrap_or_else(|| panic!("{text}"));
    let seconds: f64 = rest.split(' ').next().and_then(|word| word.parse().ok()).expect("seconds");
    assert!((1.0..=140.0).contains(&seconds), "{text}");
}

#[test]
fn slow_requests_at_less_than_half_of_the_limit_pass_with_every_seed() {
    let load = Load {
        container: "resources: {limits: {cpu: 500m}}",
        request_cpu: "500ms",
        traffic: r#"rate: constant(0.4), timeout: "30s""#,
        ..LIGHT
    };
    for seed in 1..=20 {
        assert!(load.run(seed).report().passed(), "seed {seed}");
    }
}

#[test]
fn traffic_costs_the_cpu_time_in_the_catalogue_unless_the_scenario_states_one() {
    let usage = |image: &'static str| {
        let traffic = "rate: constant(4), even: true";
        let run = Load { image, traffic, request_cpu: "5ms", ..LIGHT }.run(1);
        let runtime = run.sim().world().runtime("n1").expect("a machine");
        let mut usage = runtime.recent_cpu_usage(run.now());
        usage.find(|(pod, _)| pod.metadata.name.starts_with("web-")).expect("the pod").1
    };
    let milli = usage("registry.k8s.io/hpa-example");
    assert!((350..=450).contains(&milli), "{milli}m");
    let milli = usage("k8s.gcr.io/hpa-example");
    assert!((15..=25).contains(&milli), "{milli}m");
}

/// The 99th percentile in milliseconds, for the first six cells of a row of the manual's table.
fn simulated_p99(cells: &[&str]) -> u64 {
    let &[replicas, cost, rate, request, limit, neighbor, ..] = cells else { panic!("{cells:?}") };
    let limits = if limit.is_empty() { String::new() } else { format!("limits: {{cpu: {limit}}}") };
    let requests =
        if request.is_empty() { String::new() } else { format!("requests: {{cpu: {request}}},") };
    let container = format!("image: shop/web:v1, resources: {{{requests} {limits}}}");
    let web = deployment(&container, "")
        .replace("spec: {selector", &format!("spec: {{replicas: {replicas}, selector"));
    let hog = NEIGHBOR.replace("700m", neighbor);
    let documents = [web.as_str(), SERVICE, &hog];
    let fields = format!(
        r#"cluster: (nodes: [(name: "n", count: 1, cpu: "1")],
            images: {{"shop/web": (request_cpu: "{cost}", request_wait: "0ms")}}),
        traffic: [(name: "users", service: "web", rate: constant({rate}), start: "40s", timeout: "10s")]"#
    );
    let scenario = scenario_of(&documents[..if neighbor.is_empty() { 2 } else { 3 }], "")
        .replace(r#"cluster: (nodes: [(name: "n", count: 2)])"#, &fields);
    let run = run_until(&scenario, &[], 340);
    let client = run.seen().expect("an observed run").metrics.clients.values().next();
    client.and_then(|client| client.latency.percentile(99)).expect("latencies").as_millis()
}

#[test]
fn latencies_in_the_manual_are_those_of_a_run_and_near_those_of_linux() {
    let manual = RepositoryFiles.read("book/manual/what-is-simulated.md").expect("the manual");
    let table = manual.lines().skip_while(|line| !line.ends_with("| Linux | Prova |")).skip(2);
    let rows: Vec<&str> = table.take_while(|line| line.starts_with('|')).collect();
    assert_eq!(rows.len(), 7);

    let millis = |cell: &str| cell.trim_end_matches(" ms").parse::<u64>().expect("milliseconds");
    let (mut documented, mut simulated, mut percents) = (Vec::new(), Vec::new(), Vec::new());
    for row in rows {
        let cells: Vec<&str> = row.split('|').skip(1).map(str::trim).collect();
        let (linux, p99) = (millis(cells[6]), simulated_p99(&cells));
        percents.push((p99 * 100 + linux / 2) / linux);
        documented.push(millis(cells[7]));
        simulated.push(p99);
    }
    assert_eq!(documented, simulated);
    assert_eq!((percents.iter().min(), percents.iter().max()), (Some(&83), Some(&151)));
    assert!(manual.contains("0.83 to 1.51 times"));
}

#[test]
fn wait_behind_the_pods_own_requests_is_not_blamed_on_its_cpu_request() {
    let container = "resources: {requests: {cpu: 100m}}";
    let text = Load { container, traffic: "rate: constant(20)", expect: P99, ..LIGHT }.diagnosis();
    assert!(text.contains("earlier requests had all the CPU of n1"), "{text}");
    assert!(!text.contains("requests.cpu"), "{text}");
}

#[test]
fn overload_names_the_autoscaler_whose_target_the_limit_keeps_out_of_reach() {
    let neighbor = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: \
        {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 4, metrics: \
        [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 120}}}]}}";
    let container = "resources: {limits: {cpu: 200m}}";
    let text = Load { container, neighbor, traffic: "rate: constant(20)", ..LIGHT }.diagnosis();
    assert!(text.contains("cannot scale up on CPU"), "{text}");
}
