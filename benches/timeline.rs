//! Measures checkpointing, seeking, stepping back and checkpoint memory in a 30-minute run with 100 nodes and
//! 3,000 pods.
//!
//! Seek times are also printed relative to replaying from the start.
//!
//! Run with `cargo bench --bench timeline`. `cargo test` runs a small version.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

use std::sync::Arc;
use std::time::Instant;

use prova_kernel::{SimTime, Span};
use prova_runner::{RunOptions, Timeline};
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, Plan, load};

/// The benchmark uses the same allocator as the `prova` binary, because cloning a simulation allocates many
/// small objects of only a few sizes.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

struct SingleScenarioSource(String);

impl Sources for SingleScenarioSource {
    fn read(&self, _name: &str) -> Result<String, ReadError> {
        Ok(self.0.clone())
    }
}

fn build_plan(nodes: u32, deployments: u32, replicas: u32, minutes: u32) -> Arc<Plan> {
    let text = format!(
        r##"(title: "zaman yolculuğu", until: "{minutes}m",
    cluster: (control_planes: 3, etcd: 3, nodes: [(name: "n", count: {nodes})], settings: {{
        "kube-controller-manager.kube-api-qps": 200, "kube-controller-manager.kube-api-burst": 200,
    }}),
    apply: [many(inline(r#"
apiVersion: apps/v1
kind: Deployment
metadata: {{name: "app-{{app}}"}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: "app-{{app}}"}}}}
  template:
    metadata: {{labels: {{app: "app-{{app}}"}}}}
    spec: {{containers: [{{name: c, image: "nginx:1", resources: {{requests: {{cpu: 10m}}}}}}]}}
"#), {{"app": {deployments}}})],
)"##
    );
    let loaded = load(&["bench.ron"], &Overrides::default(), &SingleScenarioSource(text));
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics)))
}

/// Returns 0 if the system does not report resident memory.
fn resident_mib() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kib = line.and_then(|line| line.split_whitespace().next()?.parse::<u64>().ok());
    kib.unwrap_or(0) / 1024
}

fn elapsed_ms(start: Instant) -> f64 {
    start.elapsed().as_secs_f64() * 1e3
}

fn main() {
    let tiny = !std::env::args().any(|arg| arg == "--bench");
    let plan = if tiny { build_plan(3, 2, 3, 1) } else { build_plan(100, 30, 100, 30) };
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).expect("a checked plan");
    let start = Instant::now();
    timeline.explore_all();
    let run_ms = elapsed_ms(start);
    let frontier = timeline.frontier();
    println!(
        "played {} steps in {run_ms:.0} ms, {} checkpoints, {} MiB, digest {}",
        frontier.step,
        timeline.checkpoints(),
        resident_mib(),
        timeline.known().sim().digest()
    );
    let start = Instant::now();
    let clone = timeline.known().clone();
    println!("checkpoint  {:>8.2} ms", elapsed_ms(start));
    drop(clone);
    let mut worst: f64 = 0.0;
    let end = plan.until.as_nanos();
    for percent in [97, 3, 50, 51, 20, 99, 1, 75, 33, 66] {
        let start = Instant::now();
        timeline.seek(SimTime::ZERO + Span::nanos(end / 100 * percent));
        worst = worst.max(elapsed_ms(start));
    }
    println!("worst seek  {worst:>8.2} ms, {:.4} of playing it all", worst / run_ms);
    let start = Instant::now();
    timeline.back();
    println!("step back   {:>8.2} ms", elapsed_ms(start));
}
