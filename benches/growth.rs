//! Measures how run time scales. Each scenario dimension is measured at a base size and at ten times that
//! size.
//!
//! A run is timed like `prova run`, from loading to the verdict. Ten times the size should cost at most
//! twelve times as much. The ratio of delivered events is printed next to the ratio of times.
//!
//! Run with `cargo bench --bench growth [-- AXIS…]`. `cargo test` runs a small version.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

use std::sync::Arc;
use std::time::Instant;

use prova_kernel::{SimTime, Span};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use serde_json::{Value, json};

/// Raises the client rate limits so that the workload finishes within the run.
const HIGH_RATE_SETTINGS: &str = r#"{
    "kube-controller-manager.kube-api-qps": 1000, "kube-controller-manager.kube-api-burst": 2000,
    "kube-scheduler.kube-api-qps": 1000, "kube-scheduler.kube-api-burst": 2000,
    "max-requests-inflight": 3000, "max-mutating-requests-inflight": 1000,
    "quota-backend-bytes": 8589934592}"#;
const HOSTNAME: &str = "kubernetes.io/hostname";

#[derive(Default)]
struct GrowthCase {
    objects: Vec<Value>,
    nodes: usize,
    devices_per_node: usize,
    etcd_members: usize,
    /// The duration of the run in hours. If `None`, the run lasts five minutes and uses raised client rate
    /// limits.
    hours: Option<usize>,
    requests_per_second: usize,
    scale_steps: usize,
    /// The CPU time of a request in milliseconds, if it is not the default.
    request_cpu_millis: Option<usize>,
}

/// A dimension to scale: its name, its base size, and a function that builds the scenario for a given size.
type GrowthAxis = (&'static str, usize, fn(usize) -> GrowthCase);

const AXES: &[GrowthAxis] = &[
    ("hours", 1, |n| long_running_case(n, Vec::new())),
    ("hours-etcd3", 1, |n| GrowthCase { etcd_members: 3, ..long_running_case(n, Vec::new()) }),
    ("hours-probes", 1, |n| {
        long_running_case(
            n,
            vec![with_readiness_probe(make_deployment("web", 200)), make_service("web")],
        )
    }),
    ("hours-cron", 1, |n| {
        long_running_case(n, case_with_apps(10, |app| vec![cron_job(app)]).objects)
    }),
    ("nodes", 100, |n| GrowthCase { nodes: n, ..default_case(Vec::new()) }),
    ("pods", 100, |n| default_case(vec![make_deployment("web", n)])),
    ("pods-service", 100, |n| default_case(vec![make_deployment("web", n), make_service("web")])),
    ("pending", 100, |n| {
        default_case(vec![with_pod_field(
            make_deployment("web", n),
            "nodeSelector",
            json!({"no": "where"}),
        )])
    }),
    ("pending-devices", 100, pods_waiting_for_devices),
    ("deployments", 100, |n| case_with_apps(n, |app| vec![make_deployment(app, 2)])),
    ("services", 100, |n| {
        case_with_apps(n, |app| vec![make_deployment(app, 2), make_service(app)])
    }),
    ("namespaces", 100, |n| case_with_apps(n, app_with_namespace)),
    ("policies", 100, |n| {
        with_clients(
            case_with_apps(n, |app| vec![make_deployment(app, 2), network_policy(app)]),
            100,
        )
    }),
    ("budgets", 100, |n| {
        case_with_apps(n, |app| vec![make_deployment(app, 2), disruption_budget(app)])
    }),
    ("autoscalers", 100, |n| case_with_apps(n, |app| vec![make_deployment(app, 2), make_hpa(app)])),
    ("statefulsets", 100, |n| case_with_apps(n, |app| vec![stateful_set(app, 2)])),
    ("claims", 100, |n| default_case(vec![stateful_set("db", n)])),
    ("jobs", 100, |n| {
        case_with_apps(n, |app| vec![make_manifest("batch/v1", "Job", app, job_spec(app, 1))])
    }),
    ("completions", 100, |n| {
        default_case(vec![make_manifest("batch/v1", "Job", "many", job_spec("many", n))])
    }),
    ("cronjobs", 20, |n| case_with_apps(n, |app| vec![cron_job(app)])),
    ("anti-affinity", 100, |n| case_with_apps(n, |app| vec![anti_affinity_deployment(app, 2)])),
    ("anti-affinity-wide", 100, |n| GrowthCase {
        nodes: n,
        ..default_case(vec![anti_affinity_deployment("web", n)])
    }),
    ("spread", 100, |n| case_with_apps(n, |app| vec![topology_spread_deployment(app)])),
    ("rate", 100, |n| with_clients(default_case(Vec::new()), n)),
    ("overloaded", 10, |n| overloaded_node(n, None)),
    ("overloaded-limits", 10, |n| overloaded_node(n, Some("100m"))),
    ("steps", 100, |n| GrowthCase { scale_steps: n, ..with_clients(default_case(Vec::new()), 0) }),
];

fn default_case(objects: Vec<Value>) -> GrowthCase {
    GrowthCase { objects, nodes: 50, etcd_members: 1, ..GrowthCase::default() }
}

fn long_running_case(hours: usize, objects: Vec<Value>) -> GrowthCase {
    GrowthCase { nodes: 10, hours: Some(hours), ..default_case(objects) }
}

fn case_with_apps(apps: usize, objects_of: fn(&str) -> Vec<Value>) -> GrowthCase {
    default_case((0..apps).flat_map(|app| objects_of(&format!("a{app}"))).collect())
}

/// Adds a web application, and clients that call it.
fn with_clients(mut case: GrowthCase, requests_per_second: usize) -> GrowthCase {
    case.objects.extend([make_deployment("web", 10), make_service("web")]);
    GrowthCase { requests_per_second, ..case }
}

/// All pods run on one node, and each gets requests for two cores.
fn overloaded_node(pods: usize, cpu_limit: Option<&str>) -> GrowthCase {
    let mut web = make_deployment("web", pods);
    if let Some(cpu) = cpu_limit {
        web["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"] =
            json!({"cpu": cpu});
    }
    GrowthCase {
        nodes: 1,
        requests_per_second: 10 * pods,
        request_cpu_millis: Some(200),
        ..default_case(vec![web, make_service("web")])
    }
}

/// Each pod claims one device, and the cluster has only six.
fn pods_waiting_for_devices(pods: usize) -> GrowthCase {
    let manifest = |kind, spec| make_manifest("resource.k8s.io/v1", kind, "gpu", spec);
    let requests = json!([{"name": "gpu", "exactly": {"deviceClassName": "gpu"}}]);
    let claims = json!([{"name": "gpu", "resourceClaimTemplateName": "gpu"}]);
    let objects = vec![
        manifest("DeviceClass", json!({})),
        manifest("ResourceClaimTemplate", json!({"spec": {"devices": {"requests": requests}}})),
        with_pod_field(make_deployment("web", pods), "resourceClaims", claims),
    ];
    GrowthCase { nodes: 3, devices_per_node: 2, ..default_case(objects) }
}

fn make_manifest(api_version: &str, kind: &str, name: &str, spec: Value) -> Value {
    json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, "spec": spec})
}

fn app_selector(app: &str) -> Value {
    json!({"matchLabels": {"app": app}})
}

fn pod_template(app: &str, image: &str) -> Value {
    let container = json!({"name": "c", "image": image, "ports": [{"containerPort": 80}],
        "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}}});
    json!({"metadata": {"labels": {"app": app}}, "spec": {"containers": [container]}})
}

fn make_deployment(app: &str, replicas: usize) -> Value {
    let template = pod_template(app, "grow/app:v1");
    let spec = json!({"replicas": replicas, "selector": app_selector(app), "template": template});
    make_manifest("apps/v1", "Deployment", app, spec)
}

/// Sets a field in the pod spec of a workload.
fn with_pod_field(mut workload: Value, field: &str, value: Value) -> Value {
    workload["spec"]["template"]["spec"][field] = value;
    workload
}

fn with_readiness_probe(mut workload: Value) -> Value {
    workload["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] =
        json!({"httpGet": {"path": "/", "port": 80}});
    workload
}

fn anti_affinity_deployment(app: &str, replicas: usize) -> Value {
    let term = json!({"labelSelector": app_selector(app), "topologyKey": HOSTNAME});
    let rule = json!({"requiredDuringSchedulingIgnoredDuringExecution": [term]});
    with_pod_field(make_deployment(app, replicas), "affinity", json!({"podAntiAffinity": rule}))
}

fn topology_spread_deployment(app: &str) -> Value {
    let constraint = json!({"labelSelector": app_selector(app), "topologyKey": HOSTNAME, "maxSkew": 1,
        "whenUnsatisfiable": "ScheduleAnyway"});
    with_pod_field(make_deployment(app, 2), "topologySpreadConstraints", json!([constraint]))
}

fn app_with_namespace(app: &str) -> Vec<Value> {
    let mut workload = make_deployment(app, 2);
    workload["metadata"]["namespace"] = app.into();
    vec![make_manifest("v1", "Namespace", app, json!({})), workload]
}

fn make_service(app: &str) -> Value {
    make_manifest("v1", "Service", app, json!({"selector": {"app": app}, "ports": [{"port": 80}]}))
}

fn network_policy(app: &str) -> Value {
    let rules = json!([{"from": [{"podSelector": app_selector(app)}]}, {"ports": [{"port": 80}]}]);
    let spec = json!({"podSelector": app_selector("web"), "ingress": rules});
    make_manifest("networking.k8s.io/v1", "NetworkPolicy", app, spec)
}

fn disruption_budget(app: &str) -> Value {
    let spec = json!({"maxUnavailable": 1, "selector": app_selector(app)});
    make_manifest("policy/v1", "PodDisruptionBudget", app, spec)
}

fn make_hpa(app: &str) -> Value {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": app});
    let spec = json!({"scaleTargetRef": target, "minReplicas": 2, "maxReplicas": 4});
    make_manifest("autoscaling/v2", "HorizontalPodAutoscaler", app, spec)
}

fn stateful_set(app: &str, replicas: usize) -> Value {
    let mut template = pod_template(app, "grow/app:v1");
    template["spec"]["containers"][0]["volumeMounts"] =
        json!([{"name": "data", "mountPath": "/data"}]);
    let claim = json!({"metadata": {"name": "data"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}});
    let spec = json!({"replicas": replicas, "serviceName": app, "podManagementPolicy": "Parallel",
        "selector": app_selector(app), "template": template, "volumeClaimTemplates": [claim]});
    make_manifest("apps/v1", "StatefulSet", app, spec)
}

fn job_spec(app: &str, completions: usize) -> Value {
    let mut template = pod_template(app, "grow/task:v1");
    template["spec"]["restartPolicy"] = "Never".into();
    let parallelism = completions.div_ceil(10);
    json!({"template": template, "completions": completions, "parallelism": parallelism})
}

fn cron_job(app: &str) -> Value {
    let spec = json!({"schedule": "* * * * *", "jobTemplate": {"spec": job_spec(app, 1)}});
    make_manifest("batch/v1", "CronJob", app, spec)
}

impl GrowthCase {
    fn to_ron(&self) -> String {
        let GrowthCase { nodes, etcd_members, requests_per_second, scale_steps, .. } = self;
        let (until, settings) =
            self.hours.map_or(("5m".into(), HIGH_RATE_SETTINGS), |n| (format!("{n}h"), "{}"));
        let objects: Vec<String> = self.objects.iter().map(Value::to_string).collect();
        let apply = format!("inline(r#\"\n{}\n\"#)", objects.join("\n---\n"));
        let apply = if objects.is_empty() { "" } else { &apply };
        let clients = format!(
            r#"(name: "users", service: "web", rate: constant({requests_per_second}), start: "30s")"#
        );
        let clients = if *requests_per_second == 0 { "" } else { &clients };
        let step = |n: usize| {
            let (at, replicas) = (30_000 + n * 240_000 / scale_steps, 10 + n % 2);
            format!(r#"(at: "{at}ms", do: scale("deployment/web", {replicas}))"#)
        };
        let steps = (0..*scale_steps).map(step).collect::<Vec<_>>().join(", ");
        let devices = match self.devices_per_node {
            0 => String::new(),
            count => format!(r#", devices: [(driver: "gpu.example.com", count: {count})]"#),
        };
        let request_cpu = self
            .request_cpu_millis
            .map_or_else(String::new, |millis| format!(r#", request_cpu: "{millis}ms""#));
        format!(
            r#"(title: "growth", until: "{until}", apply: [{apply}], traffic: [{clients}], steps: [{steps}],
            cluster: (etcd: {etcd_members}, settings: {settings},
                nodes: [(name: "n", count: {nodes}, cpu: "16", memory: "64Gi"{devices})],
                images: {{"grow/app": (start: "300ms", ports: [80]{request_cpu}),
                    "grow/task": (start: "300ms", runs_for: "10s")}}))"#
        )
    }
}

/// Runs a scenario until it ends or reaches `stop`. Returns the elapsed seconds and the event count.
fn time_scenario(text: &str, stop: SimTime) -> (f64, u64) {
    let start = Instant::now();
    let loaded =
        load(&["case.ron"], &Overrides::default(), &InMemorySources::new().with("case.ron", text));
    let plan = Arc::new(loaded.value.expect("a generated scenario is valid"));
    let end = plan.until.min(stop);
    let mut run = Run::new(plan, RunOptions::default()).expect("a checked plan is built");
    while run.now() < end {
        run.play_until(end.min(run.now() + Span::secs(10)));
        run.prune_facts();
    }
    let report = run.report();
    assert!(report.violations.is_empty(), "{:?}", report.violations);
    (start.elapsed().as_secs_f64(), report.delivered)
}

fn main() {
    let tiny = !std::env::args().any(|arg| arg == "--bench");
    let selected: Vec<String> =
        std::env::args().skip(1).filter(|arg| !arg.starts_with('-')).collect();
    let stop = if tiny { SimTime::from_secs(6) } else { SimTime::MAX };
    println!("axis                  size   seconds   size   seconds    ratio   of events");
    for (name, size, case) in AXES {
        if !selected.is_empty() && !selected.iter().any(|axis| axis == name) {
            continue;
        }
        let (small, large) = if tiny { (1, 2) } else { (*size, size * 10) };
        let [small_run, large_run] =
            [small, large].map(|size| time_scenario(&case(size).to_ron(), stop));
        let (ratio, events) = (large_run.0 / small_run.0, large_run.1 as f64 / small_run.1 as f64);
        println!(
            "{name:<20} {small:>5} {:>9.2} {large:>6} {:>9.2} {ratio:>8.1} {events:>11.1}",
            small_run.0, large_run.0
        );
    }
}
