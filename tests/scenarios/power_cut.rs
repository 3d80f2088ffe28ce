//! Compares the intervals and lost requests of the scenario `node-failure` with two recordings of three real nodes.
//!
//! `.ci/real-node` made the records. Every seed must agree with both.

use std::ops::Range;
use std::sync::{Arc, LazyLock};

use prova_api::{Lease, ObjectKey, Pod, TaintEffect};
use prova_kernel::SimTime;
use prova_observe::{CommittedState, FactKind};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, load};
use prova_wire::Note;

use crate::common::RepositoryFiles;
use crate::intervals::{
    HEARTBEAT_PERIOD, NODE_MONITOR_PERIOD, SEEDS, is_node_ready, is_tainted, named, state, wait_for,
};

const SCENARIO: &str = "scenarios/node-failure.ron";
const RECORDS: [&str; 2] = ["first", "second"];
const MANUAL_HEADING: &str = "## A power cut on three real nodes";

/// The allowance for API requests and watch events on a busy machine, in seconds like the periods below.
const LATENCY: f64 = 1.0;
/// The `periodSeconds` of the database's readiness probe.
const PROBE_PERIOD: f64 = 5.0;
/// kube-proxy's `minSyncPeriod`.
const PROXY_SYNC_PERIOD: f64 = 1.0;
/// The power cut can come at any phase of the heartbeats, and they at any phase of the controller's checks.
const DETECTION_TOLERANCE: f64 = HEARTBEAT_PERIOD + NODE_MONITOR_PERIOD + LATENCY;
const OUTAGE_TOLERANCE: f64 = DETECTION_TOLERANCE + PROBE_PERIOD;

/// The moments of the failure, in seconds since the start of the scenario.
struct Milestones {
    power_cut: f64,
    last_heartbeat: f64,
    unknown: f64,
    endpoint_removed: f64,
    tainted: f64,
    evicted: f64,
    replaced: f64,
    restored: f64,
}

/// The requests of one client.
#[derive(Default)]
struct Requests {
    /// The number of served requests in each second.
    served: Vec<f64>,
    /// The times at which the lost requests were sent.
    lost: Vec<f64>,
}

impl Requests {
    fn lost_in(&self, window: &Range<f64>) -> f64 {
        self.lost.iter().filter(|sent| window.contains(sent)).count() as f64
    }

    fn lost_outside(&self, window: &Range<f64>) -> f64 {
        self.lost.len() as f64 - self.lost_in(window)
    }

    /// The percentage of lost requests in the whole seconds between two times.
    fn percent_lost(&self, from: f64, until: f64) -> f64 {
        let window = from.ceil()..until.floor();
        let mut served = 0.0;
        for (second, count) in self.served.iter().enumerate() {
            if window.contains(&(second as f64)) {
                served += count;
            }
        }

        let lost = self.lost_in(&window);
        100.0 * lost / (lost + served)
    }

    fn total(&self) -> f64 {
        self.served.iter().sum::<f64>() + self.lost.len() as f64
    }
}

/// What happened on the real cluster, or in one run of Prova.
struct Outcome {
    milestones: Milestones,
    pages: Requests,
    orders: Requests,
}

/// One measurement. Its name is the first cell of a row in the manual.
struct Figure {
    name: &'static str,
    value: f64,
    /// How far Prova's value may be from a real one.
    tolerance: f64,
    decimals: usize,
}

fn intervals(at: &Milestones) -> Vec<Figure> {
    let interval = |name, from: f64, to: f64, tolerance| Figure {
        name,
        value: to - from,
        tolerance,
        decimals: 1,
    };
    let one_check = NODE_MONITOR_PERIOD + LATENCY;
    vec![
        interval("Last heartbeat → `Unknown`", at.last_heartbeat, at.unknown, one_check),
        interval("Power cut → `Unknown`", at.power_cut, at.unknown, DETECTION_TOLERANCE),
        interval("`Unknown` → endpoint not ready", at.unknown, at.endpoint_removed, LATENCY),
        interval("`Unknown` → `NoExecute` taint", at.unknown, at.tainted, LATENCY),
        interval("`NoExecute` taint → eviction", at.tainted, at.evicted, LATENCY),
        interval("Eviction → new database created", at.evicted, at.replaced, LATENCY),
        interval("New database created → ready", at.replaced, at.restored, PROBE_PERIOD + LATENCY),
        interval("Power cut → database ready", at.power_cut, at.restored, OUTAGE_TOLERANCE),
    ]
}

/// Three standard deviations of the difference between two counts of random arrivals with that mean.
fn count_noise(mean: f64) -> f64 {
    3.0 * (2.0 * mean).sqrt()
}

fn losses(Outcome { milestones: at, pages, orders }: &Outcome) -> Vec<Figure> {
    let figure = |name, value, tolerance: f64| Figure {
        name,
        value,
        tolerance: tolerance.ceil(),
        decimals: 0,
    };

    // A request that is in flight at the power cut is lost too.
    let first_loss = at.power_cut - LATENCY;
    let page_outage = first_loss..at.endpoint_removed + PROXY_SYNC_PERIOD + LATENCY;
    let order_outage = first_loss..at.restored + LATENCY;

    // A third of 20 pages a second is lost for about 50 s, and 2 orders a second for about 360 s.
    let (page_loss_rate, order_loss_rate) = (20.0 / 3.0, 2.0);
    let page_tolerance = page_loss_rate * DETECTION_TOLERANCE + count_noise(page_loss_rate * 50.0);
    let order_tolerance = order_loss_rate * OUTAGE_TOLERANCE + count_noise(order_loss_rate * 360.0);
    // Each of at least 800 pages goes to n2 with a probability of a third. The difference of two such percentages has
    // a standard deviation of 2.4.
    let percent_tolerance = 3.0 * 2.4;

    let percent_of_pages = pages.percent_lost(at.power_cut, at.unknown);
    let percent_of_orders = orders.percent_lost(at.power_cut, at.restored - LATENCY);
    vec![
        figure("Pages sent", pages.total(), count_noise(10_000.0)),
        figure("Pages lost", pages.lost.len() as f64, page_tolerance),
        figure("Pages lost until `Unknown`, in %", percent_of_pages, percent_tolerance),
        figure("Pages lost at other times", pages.lost_outside(&page_outage), 0.0),
        figure("Orders sent", orders.total(), count_noise(1_000.0)),
        figure("Orders lost", orders.lost.len() as f64, order_tolerance),
        figure("Orders lost until the database is ready, in %", percent_of_orders, 0.0),
        figure("Orders lost at other times", orders.lost_outside(&order_outage), 0.0),
    ]
}

fn figures(outcome: &Outcome) -> Vec<Figure> {
    let mut figures = intervals(&outcome.milestones);
    figures.extend(losses(outcome));
    figures
}

/// The file that `.ci/real-node/inside/power_cut.py` writes.
#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
struct Record {
    power_cut: f64,
    changes: Vec<Change>,
    traffic: RecordedTraffic,
}

#[derive(serde::Deserialize)]
struct Change {
    at: f64,
    object: String,
    field: String,
    value: String,
}

#[derive(serde::Deserialize)]
struct RecordedTraffic {
    pages: RecordedRequests,
    orders: RecordedRequests,
}

#[derive(serde::Deserialize)]
struct RecordedRequests {
    /// The number of requests in each second.
    sent: Vec<f64>,
    /// For each reason, the times at which the lost requests were sent.
    lost: std::collections::BTreeMap<String, Vec<f64>>,
}

impl RecordedRequests {
    fn to_requests(&self) -> Requests {
        let lost = self.lost.values().flatten().copied().collect();
        let mut requests = Requests { served: Vec::new(), lost };
        for (second, sent) in self.sent.iter().enumerate() {
            let start = second as f64;
            requests.served.push(sent - requests.lost_in(&(start..start + 1.0)));
        }
        requests
    }
}

impl Record {
    fn load(name: &str) -> Record {
        let path = format!("tests/differential/node/power-cut/{name}.json");
        let text = RepositoryFiles.read(&path).expect("a stored record");
        serde_json::from_str(&text).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    /// The first time after the power cut at which a field took a value. `object` is the start of a name.
    fn time_of(&self, object: &str, field: &str, value: &str) -> f64 {
        let found = self.changes.iter().find(|change| {
            change.at > self.power_cut
                && change.object.starts_with(object)
                && change.field == field
                && change.value == value
        });
        found.unwrap_or_else(|| panic!("{field} of {object} never becomes {value:?}")).at
    }

    fn to_outcome(&self) -> Outcome {
        let heartbeat = self.changes.iter().rfind(|change| change.object == "lease/n2");
        let milestones = Milestones {
            power_cut: self.power_cut,
            last_heartbeat: heartbeat.expect("a renewal").at,
            unknown: self.time_of("node/n2", "Ready", "Unknown"),
            endpoint_removed: self.time_of("service/frontend", "readyEndpoints", "2"),
            tainted: self.time_of("node/n2", "taints", "NoExecute,NoSchedule"),
            evicted: self.time_of("pod/database-", "terminating", "True"),
            // A new pod has no node yet.
            replaced: self.time_of("pod/database-", "node", ""),
            restored: self.time_of("service/database", "readyEndpoints", "1"),
        };
        let RecordedTraffic { pages, orders } = &self.traffic;
        Outcome { milestones, pages: pages.to_requests(), orders: orders.to_requests() }
    }
}

/// The repository's files, with the scenario under the conditions of the records: the version is 1.34, the images
/// are on the nodes already, and the clients run on n1.
struct RecordedConditions;

impl Sources for RecordedConditions {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let mut text = RepositoryFiles.read(name)?;
        if name != SCENARIO {
            return Ok(text);
        }

        for (old, new) in [
            ("cluster: (", r#"cluster: (kubernetes: "1.34","#),
            ("(size: ", r#"(pull: "0s", size: "#),
            ("rate: ", r#"from: node("n1"), rate: "#),
        ] {
            assert!(text.contains(old), "{SCENARIO} no longer contains {old:?}");
            text = text.replace(old, new);
        }
        Ok(text)
    }
}

fn database_pods(state: &CommittedState) -> impl Iterator<Item = &Pod> {
    state.of::<Pod>().filter(|pod| pod.metadata.name.starts_with("database-"))
}

fn simulate_milestones(mut run: Run) -> Milestones {
    let frontend = ObjectKey::new("default", "frontend");
    let database = ObjectKey::new("default", "database");
    let is_terminating = |pod: &Pod| pod.metadata.deletion_timestamp.is_some();

    let power_cut = run.plan().steps[0].at;
    run.play_until(power_cut);
    let unknown = wait_for(&mut run, |state| !is_node_ready(state));
    let heartbeat = named::<Lease>(state(&run), "n2").spec.renew_time.expect("a renewal").0;
    // The endpoint and the taint change in any order, so one is awaited in a copy of the run.
    let removed = wait_for(&mut run.clone(), |state| state.ready_endpoints(&frontend) == 2);
    let tainted = wait_for(&mut run, |state| is_tainted(state, TaintEffect::NoExecute));
    let evicted = wait_for(&mut run, |state| database_pods(state).any(is_terminating));
    let replaced = wait_for(&mut run, |state| database_pods(state).count() == 2);
    let restored = wait_for(&mut run, |state| state.ready_endpoints(&database) == 1);

    Milestones {
        power_cut: power_cut.as_secs_f64(),
        last_heartbeat: heartbeat.as_secs_f64(),
        unknown: unknown.as_secs_f64(),
        endpoint_removed: removed.as_secs_f64(),
        tainted: tainted.as_secs_f64(),
        evicted: evicted.as_secs_f64(),
        replaced: replaced.as_secs_f64(),
        restored: restored.as_secs_f64(),
    }
}

/// The pages and the orders.
fn simulate_requests(mut run: Run) -> [Requests; 2] {
    let plan = run.plan().clone();
    let mut clients = [Requests::default(), Requests::default()];
    for second in 1..=plan.until.as_secs() {
        run.play_until(SimTime::from_secs(second));
        let metrics = &run.seen().expect("an observed run").metrics;
        for (traffic, requests) in plan.traffic.iter().zip(&mut clients) {
            let (served, _) = metrics.requests_of(Some(&traffic.name.value));
            let served_before: f64 = requests.served.iter().sum();
            requests.served.push(served as f64 - served_before);
        }
    }

    for (_, fact) in run.seen().expect("an observed run").facts.iter() {
        let FactKind::Noted(Note::Request(request)) = &fact.what else { continue };
        for (traffic, requests) in plan.traffic.iter().zip(&mut clients) {
            if request.lost.is_some() && request.client == traffic.name.value.as_str() {
                requests.lost.push(fact.at.as_secs_f64() - request.took.as_secs_f64());
            }
        }
    }
    clients
}

fn simulate(seed: u64, settings: &[&str]) -> Vec<Figure> {
    let settings = settings.iter().map(|setting| (*setting).to_owned()).collect();
    let overrides = Overrides { seed: Some(seed), settings, ..Overrides::default() };
    let loaded = load(&[SCENARIO], &overrides, &RecordedConditions);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");

    let milestones = simulate_milestones(run.clone());
    let [pages, orders] = simulate_requests(run);
    figures(&Outcome { milestones, pages, orders })
}

/// The figures of each record.
static REAL: LazyLock<[Vec<Figure>; 2]> =
    LazyLock::new(|| RECORDS.map(|name| figures(&Record::load(name).to_outcome())));

/// The figures of each seed, from 1 on.
static SIMULATED: LazyLock<Vec<Vec<Figure>>> = LazyLock::new(|| {
    let seeds: Vec<u64> = (1..=SEEDS).collect();
    crate::side_by_side::parallel_map(&seeds, |seed| simulate(*seed, &[]))
});

/// Describes each figure that is too far from a record's.
fn differences(simulated: &[Figure]) -> Vec<String> {
    let mut found = Vec::new();
    for (record, real) in RECORDS.iter().zip(&*REAL) {
        for (Figure { name, value, tolerance, .. }, real) in simulated.iter().zip(real) {
            let real = real.value;
            let agrees = (value - real).abs() <= *tolerance;
            if !agrees {
                found.push(format!("{name}: {value:.2}, but {real:.2} in the {record} record"));
            }
        }
    }
    found
}

#[test]
fn node_failure_agrees_with_three_real_nodes() {
    let mut failures = Vec::new();
    for (seed, figures) in (1..).zip(SIMULATED.iter()) {
        failures.extend(differences(figures).iter().map(|found| format!("seed {seed}: {found}")));
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn other_settings_disagree_with_the_real_nodes() {
    for (setting, figure) in [
        ("node-monitor-grace-period=40s", "Last heartbeat → `Unknown`:"),
        ("default-unreachable-toleration-seconds=298", "`NoExecute` taint → eviction:"),
        ("node-monitor-grace-period=120s", "Pages lost:"),
        ("default-unreachable-toleration-seconds=150", "Orders lost:"),
    ] {
        let found = differences(&simulate(1, &[setting]));
        assert!(found.iter().any(|line| line.starts_with(figure)), "{setting}: {found:?}");
    }
}

fn format_range(runs: &[Vec<Figure>], index: usize) -> String {
    let mut values: Vec<f64> = runs.iter().map(|figures| figures[index].value).collect();
    values.sort_by(f64::total_cmp);

    let decimals = runs[0][index].decimals;
    let lowest = format!("{:.decimals$}", values[0]);
    let highest = format!("{:.decimals$}", values[values.len() - 1]);
    if lowest == highest { lowest } else { format!("{lowest}–{highest}") }
}

/// The manual's page, with today's figures in the first table under [`MANUAL_HEADING`].
pub(crate) fn with_current_table(page: &str) -> String {
    let mut table = "| Figure | Kubernetes | Prova | Tolerance |\n|---|---|---|---|\n".to_owned();
    for (index, Figure { name, tolerance, decimals, .. }) in REAL[0].iter().enumerate() {
        let real = format_range(&*REAL, index);
        let simulated = format_range(&SIMULATED, index);
        table += &format!("| {name} | {real} | {simulated} | {tolerance:.decimals$} |\n");
    }

    let heading = page.find(MANUAL_HEADING).expect("the heading");
    let start = heading + page[heading..].find("\n|").expect("a table") + 1;
    let end = start + page[start..].find("\n\n").expect("text after the table") + 1;
    format!("{}{table}{}", &page[..start], &page[end..])
}
