//! How the cost of a run grows: each axis is played at one size and at ten times that size.
//!
//! A run is timed as `prova run` plays it, from loading to the verdict. Ten times the size should cost
//! at most twelve times as much; the ratio of delivered events is printed beside that of the times.
//!
//! `cargo bench --bench growth [-- AXIS…]`; in `cargo test` it runs tiny.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

use std::sync::Arc;
use std::time::Instant;

use prova::kernel::{SimTime, Span};
use prova::lab::{Options, Run};
use prova::scenario::source::Texts;
use prova::scenario::{Overrides, load};
use serde_json::{Value, json};

/// Raised client rates, so that the work ends within the run.
const FAST: &str = r#"{
    "kube-controller-manager.kube-api-qps": 1000, "kube-controller-manager.kube-api-burst": 2000,
    "kube-scheduler.kube-api-qps": 1000, "kube-scheduler.kube-api-burst": 2000,
    "max-requests-inflight": 3000, "max-mutating-requests-inflight": 1000,
    "quota-backend-bytes": 8589934592}"#;
const HOSTNAME: &str = "kubernetes.io/hostname";

/// One generated scenario.
#[derive(Default)]
struct Case {
    objects: Vec<Value>,
    nodes: usize,
    etcd_members: usize,
    /// None: five minutes, with raised client rates.
    hours: Option<usize>,
    requests_per_second: usize,
    scale_steps: usize,
}

/// A name, the smaller size, and the scenario of a size.
type Axis = (&'static str, usize, fn(usize) -> Case);

const AXES: &[Axis] = &[
    ("hours", 1, |n| hours(n, Vec::new())),
    ("hours-etcd3", 1, |n| Case { etcd_members: 3, ..hours(n, Vec::new()) }),
    ("hours-probes", 1, |n| hours(n, vec![probed(deployment("web", 200)), service("web")])),
    ("hours-cron", 1, |n| hours(n, each(10, |app| vec![cron_job(app)]).objects)),
    ("nodes", 100, |n| Case { nodes: n, ..case(Vec::new()) }),
    ("pods", 100, |n| case(vec![deployment("web", n)])),
    ("pods-service", 100, |n| case(vec![deployment("web", n), service("web")])),
    ("pending", 100, |n| {
        case(vec![with(deployment("web", n), "nodeSelector", json!({"no": "where"}))])
    }),
    ("deployments", 100, |n| each(n, |app| vec![deployment(app, 2)])),
    ("services", 100, |n| each(n, |app| vec![deployment(app, 2), service(app)])),
    ("namespaces", 100, |n| each(n, in_own_namespace)),
    ("policies", 100, |n| with_clients(each(n, |app| vec![deployment(app, 2), policy(app)]), 100)),
    ("budgets", 100, |n| each(n, |app| vec![deployment(app, 2), budget(app)])),
    ("autoscalers", 100, |n| each(n, |app| vec![deployment(app, 2), autoscaler(app)])),
    ("statefulsets", 100, |n| each(n, |app| vec![stateful_set(app, 2)])),
    ("claims", 100, |n| case(vec![stateful_set("db", n)])),
    ("jobs", 100, |n| each(n, |app| vec![object("batch/v1", "Job", app, job_spec(app, 1))])),
    ("completions", 100, |n| case(vec![object("batch/v1", "Job", "many", job_spec("many", n))])),
    ("cronjobs", 20, |n| each(n, |app| vec![cron_job(app)])),
    ("anti-affinity", 100, |n| each(n, |app| vec![apart(app, 2)])),
    ("anti-affinity-wide", 100, |n| Case { nodes: n, ..case(vec![apart("web", n)]) }),
    ("spread", 100, |n| each(n, |app| vec![spread(app)])),
    ("rate", 100, |n| with_clients(case(Vec::new()), n)),
    ("steps", 100, |n| Case { scale_steps: n, ..with_clients(case(Vec::new()), 0) }),
];

fn case(objects: Vec<Value>) -> Case {
    Case { objects, nodes: 50, etcd_members: 1, ..Case::default() }
}

fn hours(hours: usize, objects: Vec<Value>) -> Case {
    Case { nodes: 10, hours: Some(hours), ..case(objects) }
}

/// The objects of `apps` applications.
fn each(apps: usize, objects_of: fn(&str) -> Vec<Value>) -> Case {
    case((0..apps).flat_map(|app| objects_of(&format!("a{app}"))).collect())
}

/// Adds a web application, and clients that call it.
fn with_clients(mut case: Case, requests_per_second: usize) -> Case {
    case.objects.extend([deployment("web", 10), service("web")]);
    Case { requests_per_second, ..case }
}

fn object(api_version: &str, kind: &str, name: &str, spec: Value) -> Value {
    json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, "spec": spec})
}

fn selector(app: &str) -> Value {
    json!({"matchLabels": {"app": app}})
}

fn template(app: &str, image: &str) -> Value {
    let container = json!({"name": "c", "image": image, "ports": [{"containerPort": 80}],
        "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}}});
    json!({"metadata": {"labels": {"app": app}}, "spec": {"containers": [container]}})
}

fn deployment(app: &str, replicas: usize) -> Value {
    let template = template(app, "grow/app:v1");
    let spec = json!({"replicas": replicas, "selector": selector(app), "template": template});
    object("apps/v1", "Deployment", app, spec)
}

/// Sets a field in the pod spec of a workload.
fn with(mut workload: Value, field: &str, value: Value) -> Value {
    workload["spec"]["template"]["spec"][field] = value;
    workload
}

fn probed(mut workload: Value) -> Value {
    workload["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] =
        json!({"httpGet": {"path": "/", "port": 80}});
    workload
}

fn apart(app: &str, replicas: usize) -> Value {
    let term = json!({"labelSelector": selector(app), "topologyKey": HOSTNAME});
    let rule = json!({"requiredDuringSchedulingIgnoredDuringExecution": [term]});
    with(deployment(app, replicas), "affinity", json!({"podAntiAffinity": rule}))
}

fn spread(app: &str) -> Value {
    let constraint = json!({"labelSelector": selector(app), "topologyKey": HOSTNAME, "maxSkew": 1,
        "whenUnsatisfiable": "ScheduleAnyway"});
    with(deployment(app, 2), "topologySpreadConstraints", json!([constraint]))
}

fn in_own_namespace(app: &str) -> Vec<Value> {
    let mut workload = deployment(app, 2);
    workload["metadata"]["namespace"] = app.into();
    vec![object("v1", "Namespace", app, json!({})), workload]
}

fn service(app: &str) -> Value {
    object("v1", "Service", app, json!({"selector": {"app": app}, "ports": [{"port": 80}]}))
}

fn policy(app: &str) -> Value {
    let rules = json!([{"from": [{"podSelector": selector(app)}]}, {"ports": [{"port": 80}]}]);
    let spec = json!({"podSelector": selector("web"), "ingress": rules});
    object("networking.k8s.io/v1", "NetworkPolicy", app, spec)
}

fn budget(app: &str) -> Value {
    let spec = json!({"maxUnavailable": 1, "selector": selector(app)});
    object("policy/v1", "PodDisruptionBudget", app, spec)
}

fn autoscaler(app: &str) -> Value {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": app});
    let spec = json!({"scaleTargetRef": target, "minReplicas": 2, "maxReplicas": 4});
    object("autoscaling/v2", "HorizontalPodAutoscaler", app, spec)
}

fn stateful_set(app: &str, replicas: usize) -> Value {
    let mut template = template(app, "grow/app:v1");
    template["spec"]["containers"][0]["volumeMounts"] =
        json!([{"name": "data", "mountPath": "/data"}]);
    let claim = json!({"metadata": {"name": "data"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}});
    let spec = json!({"replicas": replicas, "serviceName": app, "podManagementPolicy": "Parallel",
        "selector": selector(app), "template": template, "volumeClaimTemplates": [claim]});
    object("apps/v1", "StatefulSet", app, spec)
}

fn job_spec(app: &str, completions: usize) -> Value {
    let mut template = template(app, "grow/task:v1");
    template["spec"]["restartPolicy"] = "Never".into();
    let parallelism = completions.div_ceil(10);
    json!({"template": template, "completions": completions, "parallelism": parallelism})
}

fn cron_job(app: &str) -> Value {
    let spec = json!({"schedule": "* * * * *", "jobTemplate": {"spec": job_spec(app, 1)}});
    object("batch/v1", "CronJob", app, spec)
}

impl Case {
    /// The scenario file.
    fn text(&self) -> String {
        let Case { nodes, etcd_members, requests_per_second, scale_steps, .. } = self;
        let (until, settings) = self.hours.map_or(("5m".into(), FAST), |n| (format!("{n}h"), "{}"));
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
        format!(
            r#"(title: "growth", until: "{until}", apply: [{apply}], traffic: [{clients}], steps: [{steps}],
            cluster: (etcd: {etcd_members}, settings: {settings},
                nodes: [(name: "n", count: {nodes}, cpu: "16", memory: "64Gi")],
                images: {{"grow/app": (start: "300ms", ports: [80]),
                    "grow/task": (start: "300ms", runs_for: "10s")}}))"#
        )
    }
}

/// Plays a scenario to its end, or to `stop` before it: the seconds that took, and the events delivered.
fn play(text: &str, stop: SimTime) -> (f64, u64) {
    let start = Instant::now();
    let loaded = load(&["case.ron"], &Overrides::default(), &Texts::new().with("case.ron", text));
    let plan = Arc::new(loaded.value.expect("a generated scenario is valid"));
    let end = plan.until.min(stop);
    let mut run = Run::new(plan, Options::default()).expect("a checked plan is built");
    while run.now() < end {
        run.play_until(end.min(run.now() + Span::secs(10)));
        run.forget_facts();
    }
    let report = run.report();
    assert!(report.violations.is_empty(), "{:?}", report.violations);
    (start.elapsed().as_secs_f64(), report.delivered)
}

fn main() {
    let tiny = !std::env::args().any(|arg| arg == "--bench");
    let chosen: Vec<String> = std::env::args().skip(1).filter(|it| !it.starts_with('-')).collect();
    let stop = if tiny { SimTime::from_secs(6) } else { SimTime::MAX };
    println!("axis                  size   seconds   size   seconds    ratio   of events");
    for (name, size, case) in AXES {
        if !chosen.is_empty() && !chosen.iter().any(|axis| axis == name) {
            continue;
        }
        let (small, large) = if tiny { (1, 2) } else { (*size, size * 10) };
        let [one, ten] = [small, large].map(|size| play(&case(size).text(), stop));
        let (ratio, events) = (ten.0 / one.0, ten.1 as f64 / one.1 as f64);
        println!(
            "{name:<20} {small:>5} {:>9.2} {large:>6} {:>9.2} {ratio:>8.1} {events:>11.1}",
            one.0, ten.0
        );
    }
}
