//! The end of a `cluster` storm: an administrator undoes what does not end by itself, a new Deployment
//! proves that the control plane works, and the cluster must converge.

use crate::kernel::Span;
use crate::scenario::expect::guarantee::Property;
use crate::storm::plan::{Check, Ending, Patience, Step};

use super::START;
use super::steps::{TAINT, destroys_data, member_of, release, replacement};
use super::topology::Topology;
use super::workloads::Extra;

/// From the end of the last fault until the administrator acts.
const RECOVERY: Span = Span::secs(20);

/// From then until the cluster has converged, in most runs.
const SHORT: Span = Span::secs(75);

/// The same in every run: it is longer than the longest backoff of a work queue, 1,000 s.
/// Source: kubernetes/client-go:util/workqueue/default_rate_limiters.go.
const LONG: Span = Span::mins(20);

/// With long patience the administrator repeats the commands after so long, in case they failed.
const REPEAT_AFTER: Span = Span::mins(3);

/// For how long the cluster must stay converged.
const STABLE: Span = Span::secs(10);

const CANARY: &str = r##"apply(inline(r#"
apiVersion: apps/v1
kind: Deployment
metadata: {name: canary}
spec:
  selector: {matchLabels: {app: canary}}
  template:
    metadata: {labels: {app: canary}}
    spec: {containers: [{name: main, image: "shop/canary:v1"}]}
"#))"##;

pub(super) fn of(topology: &Topology, steps: &[Step], patience: Patience) -> Ending {
    let calm = steps.iter().map(Step::end).max().unwrap_or(START);
    let first = Span::secs(calm.as_secs()) + RECOVERY;
    let mut healing = repairs(topology, steps, first);
    let settled = match patience {
        Patience::Short => first + SHORT,
        Patience::Long => {
            healing.extend(repairs(topology, steps, first + REPEAT_AFTER));
            first + REPEAT_AFTER + LONG
        }
    };
    Ending { steps: healing, checks: checks(steps, settled), until: settled + STABLE }
}

fn repairs(topology: &Topology, steps: &[Step], at: Span) -> Vec<Step> {
    let has = |start: String| steps.iter().any(|step| step.words.starts_with(&start));
    let mut all = Vec::new();
    for node in topology.nodes() {
        all.extend(has(format!("drain({node:?}")).then(|| format!("uncordon({node:?})")));
        all.extend(has(format!("taint({node:?}")).then(|| format!("untaint({node:?}, {TAINT:?})")));
    }
    for workload in &topology.workloads {
        let (of, replicas) = (workload.reference(), workload.replicas);
        all.extend(has(format!("scale({of:?}")).then(|| format!("scale({of:?}, {replicas})")));
        all.extend(workload.has(Extra::Finalizer).then(|| release(workload)));
    }
    // A paused member takes its SIGTERM when it goes on, perhaps after the step's `for`.
    if has("stop_member".into()) && has("pause(".into()) {
        all.extend((1..=topology.etcd).map(|member| format!("recover(etcd({member}))")));
    }
    all.push(CANARY.to_owned());
    let mut all: Vec<Step> = all.into_iter().map(|words| Step::new(at, words)).collect();
    let changes_members = |step: &&Step| destroys_data(step) || step.words.starts_with("etcdctl(");
    if let Some(member) = steps.iter().filter(changes_members).find_map(member_of) {
        let pause = Span::secs(6);
        all.extend(replacement(member, (at + pause, pause), false));
    }
    all
}

fn checks(steps: &[Step], settled: Span) -> Vec<Check> {
    let is_trouble = |step: &&Step| step.fault.is_some() || step.words.starts_with("etcdctl(");
    let healthy_until = steps.iter().find(is_trouble).map(|step| step.at);
    let guarantee = |property: &Property| {
        let (is_liveness, until) = match property {
            Property::ReplicasConverged | Property::EndpointsConverged => (true, None),
            Property::NoSurplusPods => (false, healthy_until),
            Property::NodeNotOvercommitted
            | Property::OnePodPerOrdinal
            | Property::BudgetsHonored
            | Property::FinalizersHonored => (false, None),
        };
        let (property, from) = (property.name(), if is_liveness { settled } else { Span::ZERO });
        Check { property, call: format!("guarantee({property:?}"), from, until, is_liveness }
    };
    let property = "new-pods-start";
    let call = format!("always(that: ready(\"deployment/canary\"), note: {property:?}");
    let canary = Check { property, call, from: settled, until: None, is_liveness: true };
    Property::ALL.iter().map(guarantee).chain([canary]).collect()
}
