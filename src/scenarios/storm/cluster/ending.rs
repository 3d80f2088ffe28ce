//! The final phase of a `cluster` storm: repairs lasting changes, deploys a canary to test the control plane,
//! and checks convergence.

use crate::kernel::Span;
use crate::scenario::expect::guarantee::Property;
use crate::storm::plan::{ConvergenceTimeout, PropertyCheck, RecoveryPhase, StormStep};

use super::START;
use super::steps::{
    TAINT, finalizer_removal_action, is_data_destroying_step, replace_member_steps, target_member,
};
use super::topology::ClusterTopology;
use super::workloads::WorkloadFeature;

/// The delay between the end of the last fault and the repairs.
const REPAIR_DELAY: Span = Span::secs(20);

/// The short convergence timeout, which is sufficient for most runs.
const SHORT_TIMEOUT: Span = Span::secs(75);

/// The long convergence timeout, which is sufficient for every run. It exceeds the maximum work queue backoff
/// of 1,000 s.
/// Source: kubernetes/client-go:util/workqueue/default_rate_limiters.go.
const LONG_TIMEOUT: Span = Span::mins(20);

/// With the long timeout, repairs are repeated after this delay in case they failed.
const REPEAT_AFTER: Span = Span::mins(3);

/// How long the cluster must stay converged.
const STABLE_FOR: Span = Span::secs(10);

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

pub(super) fn build_recovery_phase(
    topology: &ClusterTopology,
    steps: &[StormStep],
    timeout: ConvergenceTimeout,
) -> RecoveryPhase {
    let faults_end = steps.iter().map(StormStep::end_time).max().unwrap_or(START);
    let first = Span::secs(faults_end.as_secs()) + REPAIR_DELAY;
    let mut healing = repair_steps(topology, steps, first);
    let settled = match timeout {
        ConvergenceTimeout::Short => first + SHORT_TIMEOUT,
        ConvergenceTimeout::Long => {
            healing.extend(repair_steps(topology, steps, first + REPEAT_AFTER));
            first + REPEAT_AFTER + LONG_TIMEOUT
        }
    };
    RecoveryPhase {
        steps: healing,
        checks: build_property_checks(steps, settled),
        until: settled + STABLE_FOR,
    }
}

fn repair_steps(topology: &ClusterTopology, steps: &[StormStep], at: Span) -> Vec<StormStep> {
    let has_step = |start: String| steps.iter().any(|step| step.source.starts_with(&start));
    let mut repairs = Vec::new();
    for node in topology.nodes() {
        repairs.extend(has_step(format!("drain({node:?}")).then(|| format!("uncordon({node:?})")));
        repairs.extend(
            has_step(format!("taint({node:?}")).then(|| format!("untaint({node:?}, {TAINT:?})")),
        );
    }
    for workload in &topology.workloads {
        let (target, replicas) = (workload.reference(), workload.replicas);
        repairs.extend(
            has_step(format!("scale({target:?}")).then(|| format!("scale({target:?}, {replicas})")),
        );
        repairs.extend(
            workload
                .has_feature(WorkloadFeature::Finalizer)
                .then(|| finalizer_removal_action(workload)),
        );
    }
    // A paused member handles SIGTERM on resume, possibly after the step's `for` has elapsed.
    if has_step("stop_member".into()) && has_step("pause(".into()) {
        repairs.extend((1..=topology.etcd).map(|member| format!("recover(etcd({member}))")));
    }
    repairs.push(CANARY.to_owned());
    let mut repairs: Vec<StormStep> =
        repairs.into_iter().map(|source| StormStep::new(at, source)).collect();
    let changes_members =
        |step: &&StormStep| is_data_destroying_step(step) || step.source.starts_with("etcdctl(");
    if let Some(member) = steps.iter().filter(changes_members).find_map(target_member) {
        let pause = Span::secs(6);
        repairs.extend(replace_member_steps(member, (at + pause, pause), false));
    }
    repairs
}

fn build_property_checks(steps: &[StormStep], settled: Span) -> Vec<PropertyCheck> {
    let is_fault = |step: &&StormStep| step.fault.is_some() || step.source.starts_with("etcdctl(");
    let healthy_until = steps.iter().find(is_fault).map(|step| step.at);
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
        PropertyCheck {
            property,
            call: format!("guarantee({property:?}"),
            from,
            until,
            is_liveness,
        }
    };
    let property = "new-pods-start";
    let call = format!("always(that: ready(\"deployment/canary\"), note: {property:?}");
    let canary = PropertyCheck { property, call, from: settled, until: None, is_liveness: true };
    Property::ALL.iter().map(guarantee).chain([canary]).collect()
}
