//! Decides what a scenario is about from its steps, expectations, bookmarks and clients.
//!
//! Each of them votes for a subject. A step counts for more than a check, since it is what the
//! reader watches. The machines win a tie, so the map stays quiet where nothing asks for a layer.

use crate::api::Kind;
use crate::dashboard::picture::Topic;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::steps::Action;
use crate::scenario::target::{Election, Target};

const STEP: usize = 3;
const CHECK: usize = 2;

const KINDS: [(Topic, &[Kind]); 3] = [
    (Topic::Services, &[Kind::Service, Kind::EndpointSlice]),
    (Topic::Configuration, &[Kind::ConfigMap, Kind::Secret]),
    (
        Topic::Volumes,
        &[Kind::PersistentVolumeClaim, Kind::PersistentVolume, Kind::VolumeAttachment],
    ),
];

/// The reasons of Events.
const REASONS: [(Topic, &[&str]); 4] = [
    (Topic::Machines, &["NodeNotReady", "Evicted", "BackOff"]),
    (
        Topic::Components,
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
    (Topic::Services, &["EnsuringLoadBalancer", "EnsuredLoadBalancer"]),
    (
        Topic::Volumes,
        &["FailedAttachVolume", "SuccessfulAttachVolume", "FailedBinding", "ProvisioningFailed"],
    ),
];

/// The words of steps.
const STEPS: [(Topic, &[&str]); 3] = [
    (
        Topic::Machines,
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
    (Topic::Components, &["put_manifest", "use_context", "flood", "renew_certificates"]),
    (Topic::Volumes, &["write"]),
];

fn listed<T: PartialEq>(table: &[(Topic, &[T])], item: &T) -> Option<Topic> {
    table.iter().find(|(_, all)| all.contains(item)).map(|(subject, _)| *subject)
}

pub(super) fn of(plan: &Plan) -> Topic {
    let mut votes = vec![(Topic::Machines, 1)];
    votes.extend(plan.steps.iter().filter_map(of_step));
    let mut open: Vec<&Predicate> =
        plan.bookmarks.iter().filter_map(|own| Some(&own.first.as_ref()?.value)).collect();
    for expectation in &plan.expect {
        match &expectation.value {
            Expectation::Always(own) | Expectation::Never(own) => open.push(&own.that),
            Expectation::Eventually(own) | Expectation::Settles(own) => open.push(&own.that),
            Expectation::Before(own) => open.extend([&own.first, &own.then]),
            Expectation::Count(own) => {
                let Events::Event(filter) = &own.of;
                votes.extend(of_event(filter).map(|subject| (subject, CHECK)));
            }
            Expectation::Guarantee(_) | Expectation::Requests(_) | Expectation::Upkeep(_) => {}
        }
    }
    while let Some(predicate) = open.pop() {
        votes.extend(of_predicate(predicate, &mut open).map(|subject| (subject, CHECK)));
    }
    // Clients that stand in different places, or call different Services, are there to be compared.
    if plan.traffic.len() > 1 && plan.traffic.iter().all(|own| own.through.is_empty()) {
        votes.push((Topic::Services, plan.traffic.len()));
    }
    let runtimes = || plan.cluster.nodes.iter().map(|node| &node.runtime);
    if runtimes().zip(runtimes().skip(1)).any(|(one, next)| one != next) {
        votes.push((Topic::Components, STEP));
    }
    let sum = |subject: &Topic| -> usize {
        votes.iter().filter(|(own, _)| own == subject).map(|(_, weight)| weight).sum()
    };
    Topic::ALL.into_iter().rev().max_by_key(sum).unwrap_or_default()
}

fn of_step(step: &PlannedStep) -> Option<(Topic, usize)> {
    let action = &step.action.value;
    let subject = if let Action::Crash(own) = action {
        return Some(of_target(&own.target.value));
    } else if let Action::Pause(own) = action {
        return Some(of_target(&own.target.value));
    } else if let Action::Delete(own) = action {
        listed(&KINDS, &own.of.value.kind)
    } else if let Some(first) = step.objects.first() {
        // A whole application comes with its Service and its configuration, and is about neither.
        listed(&KINDS, &first.kind())
            .filter(|_| step.objects.iter().all(|own| listed(&KINDS, &own.kind()).is_some()))
    } else {
        listed(&STEPS, &action.word())
    };
    subject.map(|subject| (subject, STEP))
}

/// Whoever stops one program and not its machine asks about that program.
fn of_target(target: &Target) -> (Topic, usize) {
    match target {
        Target::Node(_) | Target::Zone(_) | Target::HostOf(_) | Target::Outside => {
            (Topic::Machines, STEP)
        }
        Target::Etcd(_) | Target::Leader(Election::Etcd) => (Topic::Machines, 2 * STEP),
        Target::Proxy(_) => (Topic::Services, 2 * STEP),
        Target::ControlPlane(_)
        | Target::Apiserver(_)
        | Target::Scheduler(_)
        | Target::ControllerManager(_)
        | Target::Kubelet(_)
        | Target::Runtime(_)
        | Target::Leader(Election::Scheduler | Election::ControllerManager) => {
            (Topic::Components, 2 * STEP)
        }
    }
}

fn of_event(filter: &EventFilter) -> Option<Topic> {
    let reason = filter.reason.as_ref().and_then(|own| listed(&REASONS, &own.value.as_str()));
    reason.or_else(|| listed(&KINDS, &filter.about.as_ref()?.value.kind))
}

/// The subject of a predicate; the parts of a compound one are added to `open`.
fn of_predicate<'p>(predicate: &'p Predicate, open: &mut Vec<&'p Predicate>) -> Option<Topic> {
    match predicate {
        Predicate::All(parts) | Predicate::Any(parts) => open.extend(parts),
        Predicate::Not(part) => open.push(part),
        Predicate::Data(_) => return Some(Topic::Volumes),
        Predicate::Endpoints(_) => return Some(Topic::Services),
        Predicate::Can(_) | Predicate::WhoCan(_) | Predicate::Audited(_) => {
            return Some(Topic::Components);
        }
        Predicate::Event(filter) => return of_event(filter),
        Predicate::Exists(own) => return listed(&KINDS, &own.of.value.kind),
        Predicate::Field(own) => return listed(&KINDS, &own.of.value.kind),
        Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Leader(Election::Etcd)
        | Predicate::Holds(_)
        | Predicate::Etcd(_)
        | Predicate::Linearizable(_) => {
            return Some(Topic::Machines);
        }
        Predicate::Leader(Election::Scheduler | Election::ControllerManager) => {
            return Some(Topic::Components);
        }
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
