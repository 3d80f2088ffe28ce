//! Measures the end-to-end cost of an event at 100 and 5,000 nodes, and the cost of a checkpoint.
//!
//! All components run: the API server, three etcd members on Raft, the scheduler, the controller manager,
//! kubelets, runtimes and proxies. The load is a Deployment that fills part of the cluster. Absolute times
//! depend on the machine, so the 5,000-node result is also printed relative to the 100-node result.
//!
//! The same Deployment also runs behind a Service, to check that updating every node's proxy adds little
//! cost. This is printed as a ratio too.
//!
//! With `--settled`, each filled cluster is timed for one more virtual hour.
//!
//! Run with `cargo bench --bench cluster [-- --settled]`. `cargo test` runs a small version.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

use std::sync::Arc;
use std::time::Instant;

use prova_api::pod::Container;
use prova_api::service::ServicePort;
use prova_api::{Deployment, LabelSelector, Labels, Object, ObjectMeta, PodPhase, Service};
use prova_cluster::{ActorRole, Cluster, ClusterSpec, build};
use prova_kernel::{Sim, Span};
use prova_wire::kubectl_messages::{KubectlCommand, KubectlIn};

/// Limits that are usually raised in clusters with thousands of nodes.
const SETTINGS: &[(&str, &str)] = &[
    ("kube-controller-manager.kube-api-qps", "1000"),
    ("kube-controller-manager.kube-api-burst", "1000"),
    ("kube-scheduler.kube-api-qps", "1000"),
    ("kube-scheduler.kube-api-burst", "1000"),
    ("kube-apiserver.max-requests-inflight", "4000"),
    ("kube-apiserver.max-mutating-requests-inflight", "2000"),
];

fn make_deployment(replicas: i32) -> Object {
    let labels = Labels::from_iter([("app", "filler")]);
    let mut filler =
        Deployment { metadata: ObjectMeta::named("default", "filler"), ..Deployment::default() };
    filler.spec.replicas = replicas;
    filler.spec.selector = LabelSelector::of(labels.clone());
    filler.spec.template.metadata.labels = labels;
    let container =
        Container { name: "c".into(), image: "shop/frontend:v1".into(), ..Container::default() };
    filler.spec.template.spec.containers = Arc::from([container]);
    filler.into()
}

fn make_service() -> Object {
    let mut service =
        Service { metadata: ObjectMeta::named("default", "filler"), ..Service::default() };
    service.spec.selector = Labels::from_iter([("app", "filler")]);
    service.spec.ports = vec![ServicePort { port: 80, ..ServicePort::default() }];
    service.into()
}

fn boot_cluster(nodes: usize) -> Sim<Cluster> {
    let settings = SETTINGS.iter().map(|(name, value)| ((*name).into(), (*value).into()));
    let spec = ClusterSpec {
        etcd_members: 3,
        control_planes: 3,
        metrics_server: false,
        settings: settings.collect(),
        ..ClusterSpec::with_workers(nodes)
    };
    let mut sim = build(&spec, 1).expect("the settings are real");
    sim.boot();
    sim
}

/// Applies `extra` and a Deployment, then runs until `pods` pods are running or ten virtual minutes pass.
/// Returns the simulation and the elapsed seconds.
fn run_until_pods_running(nodes: usize, pods: i32, extra: Option<Object>) -> (Sim<Cluster>, f64) {
    let mut sim = boot_cluster(nodes);
    let start = Instant::now();
    sim.run_for(Span::secs(10));
    let kubectl = sim.world().directory().slot(ActorRole::Kubectl);
    let command = KubectlCommand::Apply(extra.into_iter().chain([make_deployment(pods)]).collect());
    sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    for _ in 0..60 {
        sim.run_for(Span::secs(10));
        let stored = sim.world().stored(prova_api::Kind::Pod);
        let running = stored.iter().filter(
            |object| matches!(object, Object::Pod(pod) if pod.status.phase == PodPhase::Running),
        );
        if running.count() == usize::try_from(pods).unwrap_or(0) {
            break;
        }
    }
    (sim, start.elapsed().as_secs_f64())
}

/// Runs one idle virtual hour. Returns the wall-clock seconds and the number of events.
fn run_idle_hour(mut sim: Sim<Cluster>) -> (f64, u64) {
    let (start, before) = (Instant::now(), sim.delivered());
    sim.run_for(Span::mins(60));
    (start.elapsed().as_secs_f64(), sim.delivered() - before)
}

fn main() {
    let settled = std::env::args().any(|arg| arg == "--settled");
    let tiny = !std::env::args().any(|arg| arg == "--bench");
    let sizes: &[(usize, i32)] = if tiny { &[(3, 9)] } else { &[(100, 3_000), (5_000, 20_000)] };
    println!("nodes   pods     events       ns/event   ratio   clone ms   digest");
    let mut first = None;
    for (nodes, pods) in sizes {
        let (sim, seconds) = run_until_pods_running(*nodes, *pods, None);
        let nanos = seconds * 1e9 / sim.delivered() as f64;
        let base = *first.get_or_insert(nanos);
        let start = Instant::now();
        let clone = sim.clone();
        let clone_ms = start.elapsed().as_secs_f64() * 1e3;
        assert_eq!(clone.digest(), sim.digest());
        println!(
            "{nodes:>5}  {pods:>6}  {:>10}  {nanos:>10.0}   {:>5.2}  {clone_ms:>9.2}   {}",
            sim.delivered(),
            nanos / base,
            sim.digest()
        );
        drop(clone);
        let (with_service, service_seconds) =
            run_until_pods_running(*nodes, *pods, Some(make_service()));
        println!(
            "{nodes:>5}  behind a Service: {:.2} times the time, {:.2} times the events",
            service_seconds / seconds,
            with_service.delivered() as f64 / sim.delivered() as f64
        );
        drop(with_service);
        if settled || tiny {
            let (seconds, events) = run_idle_hour(sim);
            println!("{nodes:>5}  settled hour: {seconds:.1} s wall, {events} events");
        }
    }
}
