//! Infers a scenario's topic from its steps, expectations, bookmarks and clients.
//!
//! Each step, expectation, bookmark and client adds to a topic's score. Steps score higher than checks,
//! because the user watches them. A tie selects the machines layer, so the map shows an extra layer only when
//! needed.

use crate::api::Kind;
use crate::dashboard::picture::LayerKind;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::steps::Action;
use crate::scenario::target::{Election, FaultTarget};

const STEP_WEIGHT: usize = 3;
const CHECK_WEIGHT: usize = 2;

const TOPIC_KINDS: [(LayerKind, &[Kind]); 3] = [
    (LayerKind::Services, &[Kind::Service, Kind::EndpointSlice]),
    (LayerKind::Configuration, &[Kind::ConfigMap, Kind::Secret]),
    (
        LayerKind::Volumes,
        &[Kind::PersistentVolumeClaim, Kind::PersistentVolume, Kind::VolumeAttachment],
    ),
];

const TOPIC_EVENT_REASONS: [(LayerKind, &[&str]); 4] = [
    (LayerKind::Machines, &["NodeNotReady", "Evicted", "BackOff"]),
    (
        LayerKind::Components,
        &[
            "Scheduled",
            "Pulling",
            "Pulled",
            "Created",
            "Started",
            "SuccessfulCreate",
            "SuccessfulDelete",
            "FailedCreate",
        ],
    ),
    (LayerKind::Services, &["EnsuringLoadBalancer", "EnsuredLoadBalancer"]),
    (
        LayerKind::Volumes,
        &["FailedAttachVolume", "SuccessfulAttachVolume", "FailedBinding", "ProvisioningFailed"],
    ),
];

const TOPIC_STEP_NAMES: [(LayerKind, &[&str]); 3] = [
    (
        LayerKind::Machines,
        &[
            "partition",
            "shut_down",
            "drain",
            "hang",
            "not_ready",
            "memory_leak",
            "fill_disk",
            "set_image",
        ],
    ),
    (LayerKind::Components, &["put_manifest", "use_context", "flood", "renew_certificates"]),
    (LayerKind::Volumes, &["write"]),
];

fn lookup_topic<T: PartialEq>(table: &[(LayerKind, &[T])], key: &T) -> Option<LayerKind> {
    table.iter().find(|(_, keys)| keys.contains(key)).map(|(topic, _)| *topic)
}

pub(crate) fn infer_topic(plan: &Plan) -> LayerKind {
    let mut votes = vec![(LayerKind::Machines, 1)];
    votes.extend(plan.steps.iter().filter_map(weighted_topic_for_step));
    let mut pending: Vec<&Predicate> = plan
        .bookmarks
        .iter()
        .filter_map(|bookmark| Some(&bookmark.first.as_ref()?.value))
        .collect();
    for expectation in &plan.expect {
        match &expectation.value {
            Expectation::Always(check) | Expectation::Never(check) => pending.push(&check.that),
            Expectation::Eventually(check) | Expectation::Settles(check) => {
                pending.push(&check.that)
            }
            Expectation::Before(check) => pending.extend([&check.first, &check.then]),
            Expectation::Count(check) => {
                let Events::Event(filter) = &check.of;
                votes.extend(event_topic(filter).map(|topic| (topic, CHECK_WEIGHT)));
            }
            Expectation::Elections(check) => votes.push((election_topic(check.of), CHECK_WEIGHT)),
            Expectation::Guarantee(_) | Expectation::Requests(_) | Expectation::Upkeep(_) => {}
        }
    }
    while let Some(predicate) = pending.pop() {
        votes.extend(predicate_topic(predicate, &mut pending).map(|topic| (topic, CHECK_WEIGHT)));
    }
    // If the clients run in different locations or call different Services, assume that the scenario
    // compares those clients.
    if plan.traffic.len() > 1 && plan.traffic.iter().all(|client| client.through.is_empty()) {
        votes.push((LayerKind::Services, plan.traffic.len()));
    }
    let runtimes = || plan.cluster.nodes.iter().map(|node| &node.runtime);
    if runtimes().zip(runtimes().skip(1)).any(|(runtime, next)| runtime != next) {
        votes.push((LayerKind::Components, STEP_WEIGHT));
    }
    let sum = |topic: &LayerKind| -> usize {
        votes.iter().filter(|(vote, _)| vote == topic).map(|(_, weight)| weight).sum()
    };
    LayerKind::ALL.into_iter().rev().max_by_key(sum).unwrap_or_default()
}

fn weighted_topic_for_step(step: &PlannedStep) -> Option<(LayerKind, usize)> {
    let action = &step.action.value;
    let topic = if let Action::Crash(crash) = action {
        return Some(weighted_topic_for_fault_target(&crash.target.value));
    } else if let Action::Pause(pause) = action {
        return Some(weighted_topic_for_fault_target(&pause.target.value));
    } else if let Action::Delete(delete) = action {
        lookup_topic(&TOPIC_KINDS, &delete.of.value.kind)
    } else if let Some(first) = step.objects.first() {
        // Applying a complete application is not evidence that the scenario is about Services or
        // configuration.
        lookup_topic(&TOPIC_KINDS, &first.kind()).filter(|_| {
            step.objects.iter().all(|object| lookup_topic(&TOPIC_KINDS, &object.kind()).is_some())
        })
    } else {
        lookup_topic(&TOPIC_STEP_NAMES, &action.word())
    };
    topic.map(|topic| (topic, STEP_WEIGHT))
}

/// Returns the topic that a fault target suggests, and its weight. Stopping a single component rather than
/// its machine suggests that component's topic.
fn weighted_topic_for_fault_target(target: &FaultTarget) -> (LayerKind, usize) {
    match target {
        FaultTarget::Node(_)
        | FaultTarget::Zone(_)
        | FaultTarget::HostOf(_)
        | FaultTarget::MetricsServer
        | FaultTarget::Outside => (LayerKind::Machines, STEP_WEIGHT),
        FaultTarget::Etcd(_)
        | FaultTarget::Leader(Election::Etcd)
        | FaultTarget::Follower(Election::Etcd) => (LayerKind::Machines, 2 * STEP_WEIGHT),
        FaultTarget::Proxy(_) => (LayerKind::Services, 2 * STEP_WEIGHT),
        FaultTarget::ControlPlane(_)
        | FaultTarget::Apiserver(_)
        | FaultTarget::Scheduler(_)
        | FaultTarget::ControllerManager(_)
        | FaultTarget::Kubelet(_)
        | FaultTarget::Runtime(_)
        | FaultTarget::Leader(Election::Scheduler | Election::ControllerManager)
        | FaultTarget::Follower(Election::Scheduler | Election::ControllerManager) => {
            (LayerKind::Components, 2 * STEP_WEIGHT)
        }
    }
}

const fn election_topic(election: Election) -> LayerKind {
    match election {
        Election::Etcd => LayerKind::Machines,
        Election::Scheduler | Election::ControllerManager => LayerKind::Components,
    }
}

fn event_topic(filter: &EventFilter) -> Option<LayerKind> {
    let reason = filter
        .reason
        .as_ref()
        .and_then(|reason| lookup_topic(&TOPIC_EVENT_REASONS, &reason.value.as_str()));
    reason.or_else(|| lookup_topic(&TOPIC_KINDS, &filter.about.as_ref()?.value.kind))
}

/// Returns the topic of a predicate. Pushes the operands of a compound predicate onto `pending`.
fn predicate_topic<'p>(
    predicate: &'p Predicate,
    pending: &mut Vec<&'p Predicate>,
) -> Option<LayerKind> {
    match predicate {
        Predicate::All(parts) | Predicate::Any(parts) => pending.extend(parts),
        Predicate::Not(part) => pending.push(part),
        Predicate::Data(_) => return Some(LayerKind::Volumes),
        Predicate::Endpoints(_) => return Some(LayerKind::Services),
        Predicate::Can(_) | Predicate::WhoCan(_) | Predicate::Audited(_) => {
            return Some(LayerKind::Components);
        }
        Predicate::Event(filter) => return event_topic(filter),
        Predicate::Exists(check) => return lookup_topic(&TOPIC_KINDS, &check.of.value.kind),
        Predicate::Field(check)
            if check.path.value.to_string().contains("initContainerStatuses") =>
        {
            return Some(LayerKind::Containers);
        }
        Predicate::Field(check) => return lookup_topic(&TOPIC_KINDS, &check.of.value.kind),
        Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_)
        | Predicate::Linearizable(_) => {
            return Some(LayerKind::Machines);
        }
        Predicate::Leader(check) => return Some(election_topic(check.of)),
        Predicate::Ready(_)
        | Predicate::Available(_)
        | Predicate::RolledOut(_)
        | Predicate::Pods(_)
        | Predicate::Condition(_)
        | Predicate::Encrypted(_)
        | Predicate::Answer(_) => {}
    }
    None
}
