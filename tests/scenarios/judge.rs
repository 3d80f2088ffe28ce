//! Compares the incremental expectation checker with a naive one that evaluates every predicate after every
//! event.

use std::sync::Arc;

use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use prova_kernel::{SimTime, Span};
use prova_runner::{ExpectationOutcome, Run, RunOptions, holds};
use prova_scenario::expect::Expectation;
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};

const MANIFEST: &str = r#"
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {terminationGracePeriodSeconds: 1, containers: [{name: c, image: "web:1"}]}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: work}
spec:
  completions: 3
  template:
    spec: {restartPolicy: Never, containers: [{name: c, image: busybox, command: [sleep, "3"]}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: look}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: ada}]
"#;

/// Each step changes the value of some of the predicates in [`LEAVES`]. The steps that change the Deployment
/// are scheduled between whole seconds, so that they are not in progress when an expectation's time window
/// opens. The naive checker would not wait for them to finish.
const STEPS: &str = r#"
    (at: "12s", do: write(of: "deployment/web", path: "/tmp/a", text: "x")),
    (at: "14s", do: snapshot_save("a")),
    (at: "15500ms", do: scale("deployment/web", 4)),
    (at: "18s", do: etcdctl("put k 1")),
    (at: "20s", do: cordon("n1")),
    (at: "22500ms", do: set_image("deployment/web", "web:2")),
    (at: "25s", do: uncordon("n1")),
    (at: "27s", do: delete("rolebinding/look")),
    (at: "30s", do: crash(leader(etcd), for: "3s")),
    (at: "38s", do: delete("service/web")),
    (at: "40s", do: snapshot_restore(name: "a", bump_revision: 1000000)),
"#;

const UNTIL_MS: u64 = 50_000;

const LEAVES: [&str; 24] = [
    r#"ready("deployment/web")"#,
    r#"available("replicaset/web-*", 3)"#,
    r#"ready("pod/web-*")"#,
    r#"ready("node/*", 3)"#,
    r#"rolled_out("deployment/web")"#,
    r#"pods(of: "deployment/web", ready: true, exactly: 2)"#,
    r#"pods(of: "deployment/w*", at_least: 5)"#,
    r#"pods(of: "deployment/web", on: "n2", at_least: 2)"#,
    r#"pods(of: "service/web", ready: true, at_least: 3)"#,
    r#"pods(of: "job/work", phase: Running, at_least: 1)"#,
    r#"pods(of: "namespace/def*", phase: Pending, at_least: 1)"#,
    r#"pods(of: "node/n1", at_least: 4)"#,
    r#"pods(ready: false, at_least: 2)"#,
    r#"condition(of: "job/work", kind: "Complete", is: True)"#,
    r#"field(of: "replicaset/web-*", path: "spec.replicas", is: 2)"#,
    r#"exists("service/web")"#,
    r#"endpoints(service: "web", exactly: 2)"#,
    r#"cordoned("n1")"#,
    r#"leader(etcd)"#,
    r#"event(reason: "Killing", about: "pod/web-*")"#,
    r#"event(reason: "Completed", about: "job/work")"#,
    r#"can(user: "ada", verb: "get", resource: "pods")"#,
    r#"answer(to: "etcdctl put")"#,
    r#"data(of: "deployment/web", path: "/tmp/a")"#,
];

fn plan(steps: &str, traffic: &str, expectations: &[String]) -> Arc<Plan> {
    let text = format!(
        r##"(title: "t", until: "{UNTIL_MS}ms", apply: [inline(r#"{MANIFEST}"#)], steps: [{steps}],
        cluster: (etcd: 3, nodes: [(name: "n", count: 2)]), traffic: [{traffic}], expect: [{}])"##,
        expectations.join(",\n")
    );
    let loaded =
        load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text));
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics)))
}

fn start_run(plan: Arc<Plan>, seed: u64) -> Run {
    Run::new(plan, RunOptions { seed: Some(seed), observe: true }).expect("a checked plan is built")
}

#[derive(Clone, Debug)]
enum Formula {
    Leaf(usize),
    Not(Box<Formula>),
    All(Vec<Formula>),
    Any(Vec<Formula>),
}

impl Formula {
    fn to_ron(&self) -> String {
        let list =
            |parts: &[Formula]| parts.iter().map(Formula::to_ron).collect::<Vec<_>>().join(", ");
        match self {
            Formula::Leaf(number) => LEAVES[*number].to_owned(),
            Formula::Not(part) => format!("not({})", part.to_ron()),
            Formula::All(parts) => format!("all([{}])", list(parts)),
            Formula::Any(parts) => format!("any([{}])", list(parts)),
        }
    }

    fn holds(&self, leaves: &[bool]) -> bool {
        match self {
            Formula::Leaf(number) => leaves[*number],
            Formula::Not(part) => !part.holds(leaves),
            Formula::All(parts) => parts.iter().all(|part| part.holds(leaves)),
            Formula::Any(parts) => parts.iter().any(|part| part.holds(leaves)),
        }
    }
}

#[derive(Clone, Debug)]
struct ExpectationCase {
    operator: &'static str,
    condition: Formula,
    consequence: Formula,
    from_ms: u64,
    length_ms: u64,
}

fn cases() -> impl Strategy<Value = Vec<ExpectationCase>> {
    let formula = (0..LEAVES.len()).prop_map(Formula::Leaf).prop_recursive(2, 5, 3, |inner| {
        prop_oneof![
            inner.clone().prop_map(|part| Formula::Not(Box::new(part))),
            prop::collection::vec(inner.clone(), 1..4).prop_map(Formula::All),
            prop::collection::vec(inner, 1..4).prop_map(Formula::Any),
        ]
    });
    let operator = prop::sample::select(vec!["always", "never", "eventually", "settles", "before"]);
    // Windows that start on a whole second coincide with scenario steps. Windows that last only a few
    // milliseconds contain no events.
    let from = prop_oneof![(0..49u64).prop_map(|secs| secs * 1_000), 0..49_000u64];
    let length = prop_oneof![1..5u64, (1..20u64).prop_map(|secs| secs * 1_000), 1..UNTIL_MS];
    let case = (operator, formula.clone(), formula, from, length);
    let case =
        case.prop_map(|(operator, condition, consequence, from_ms, length_ms)| ExpectationCase {
            operator,
            condition,
            consequence,
            from_ms,
            length_ms: length_ms.min(UNTIL_MS - from_ms),
        });
    prop::collection::vec(case, if crate::size::is_full() { 600 } else { 150 })
}

/// The values of all leaf predicates at the start of the run and after each event that changed any of them.
type LeafHistory = Vec<(SimTime, Vec<bool>)>;

impl ExpectationCase {
    fn to_ron(&self) -> String {
        let ExpectationCase { operator, condition, consequence, from_ms, length_ms } = self;
        let end = match *operator {
            "before" => {
                return format!(
                    "before(first: {}, then: {})",
                    condition.to_ron(),
                    consequence.to_ron()
                );
            }
            "always" | "never" => format!(r#"until: "{}ms""#, from_ms + length_ms),
            _ => format!(r#"within: "{length_ms}ms""#),
        };
        format!(r#"{operator}(that: {}, from: "{from_ms}ms", {end})"#, condition.to_ron())
    }

    /// Returns when the expectation was met, or when an `always` or `never` was violated.
    fn evaluate_naively(&self, history: &LeafHistory) -> Result<Option<SimTime>, Option<SimTime>> {
        let start =
            SimTime::ZERO + Span::millis(if self.operator == "before" { 0 } else { self.from_ms });
        let end = start + Span::millis(self.length_ms);
        let opening = history.iter().rposition(|(at, _)| *at <= start).expect("a first state");
        let states = history[opening..].iter().map(|(at, leaves)| (start.max(*at), leaves));
        let first = |formula: &Formula, expected: bool| {
            states.clone().find(|(_, leaves)| formula.holds(leaves) == expected).map(|(at, _)| at)
        };
        let met_at = match self.operator {
            "always" | "never" => {
                let broken =
                    first(&self.condition, self.operator == "never").filter(|at| *at < end);
                return broken.map_or(Ok(None), |at| Err(Some(at)));
            }
            "eventually" => first(&self.condition, true).filter(|at| *at <= end),
            "settles" => {
                let stretch =
                    states.clone().rev().take_while(|(_, leaves)| self.condition.holds(leaves));
                stretch.last().map(|(at, _)| at).filter(|at| *at <= end)
            }
            _ => first(&self.condition, true)
                .filter(|at| first(&self.consequence, true) >= Some(*at)),
        };
        met_at.map(Some).ok_or(None)
    }
}

fn record_history(seed: u64) -> LeafHistory {
    let plan = plan(STEPS, "", &LEAVES.map(|leaf| format!("eventually(that: {leaf})")));
    let mut run = start_run(plan.clone(), seed);
    let mut history = LeafHistory::new();
    loop {
        let observation = run.seen().expect("the run is observed");
        let truth = |expectation: &Expectation| matches!(expectation, Expectation::Eventually(eventually) if holds(&eventually.that, observation));
        let leaves: Vec<bool> =
            plan.expect.iter().map(|expectation| truth(&expectation.value)).collect();
        if history.last().is_none_or(|(_, last)| *last != leaves) {
            history.push((run.now(), leaves));
        }
        if !run.step() {
            return history;
        }
    }
}

#[test]
fn incremental_evaluation_matches_naive_evaluation() {
    let mut runner = TestRunner::deterministic();
    for seed in 1..=crate::size::cases(1, 3) {
        let history = record_history(seed);
        for (number, leaf) in LEAVES.iter().enumerate() {
            let changes = history.windows(2).any(|pair| pair[0].1[number] != pair[1].1[number]);
            assert!(changes, "{leaf} never changes, so it tests nothing");
        }
        let cases = cases().new_tree(&mut runner).expect("a strategy without filters").current();
        let texts: Vec<String> = cases.iter().map(ExpectationCase::to_ron).collect();
        let outcomes = start_run(plan(STEPS, "", &texts), seed).finish().outcomes;
        assert_eq!(outcomes.len(), cases.len());
        for (case, outcome) in cases.iter().zip(outcomes) {
            let actual = match outcome {
                ExpectationOutcome::Held(at) => Ok(at),
                ExpectationOutcome::Broken(finding) => {
                    Err(["always", "never"].contains(&case.operator).then_some(finding.at))
                }
            };
            assert_eq!(actual, case.evaluate_naively(&history), "seed {seed}: {}", case.to_ron());
        }
    }
}

#[test]
fn expectation_is_reevaluated_only_when_its_inputs_change() {
    let expectations = [
        r#"always(that: ready("deployment/web"), from: "20s", until: "45s")"#,
        r#"never(that: any([event(reason: "Killing"), cordoned("n2")]), from: "20s", until: "45s")"#,
        r#"requests(lost_at_most: 0, from: "20s", until: "45s")"#,
    ];
    let traffic = r#"(name: "c", service: "web", rate: constant(20), start: "15s")"#;
    let steps = r#"(at: "30s", do: cordon("n1"))"#;
    let mut run = start_run(plan(steps, traffic, &expectations.map(str::to_owned)), 1);
    assert!(run.finish().passed());
    assert_eq!(
        run.evaluation_count(),
        2 * expectations.len() as u64,
        "only at both ends of each window"
    );
}

#[test]
fn latency_bound_applies_only_to_requests_in_its_window() {
    let expectations = [("15s", "25s"), ("30s", "35s"), ("42s", "50s")].map(|(from, until)| {
        format!(r#"requests(p99_at_most: "200ms", from: "{from}", until: "{until}")"#)
    });
    let traffic = r#"(name: "c", service: "web", rate: constant(20), start: "15s")"#;
    let steps = r#"(at: "28s", do: slow_app(of: "deployment/web", by: "500ms", for: "10s"))"#;
    let report = start_run(plan(steps, traffic, &expectations), 1).finish();
    let broken: Vec<bool> = report.outcomes.iter().map(ExpectationOutcome::is_broken).collect();
    assert_eq!(broken, [false, true, false]);
}
