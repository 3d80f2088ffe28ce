//! Decides from a run's settings, objects and facts whether a reason can be true. It uses no diagnosis.

use prova_api::{Event, Kind, Object, Pod, Resource as _};
use prova_cluster::ElectionGroup;
use prova_kernel::{ActorState, SimTime, Span};
use prova_narration::explanation::{Phase, Wait, WaitKind};
use prova_observe::FactKind;
use prova_runner::Run;
use prova_scenario::settings;
use prova_wire::setting_definition::SettingValue as _;
use prova_wire::{FaultEffect, FaultKind, Note};

/// The time that requests, work queues and timestamps in whole seconds add to a timer.
const LATENCY: Span = Span::secs(3);

fn setting(run: &Run, name: &str) -> Span {
    let value = run.plan().cluster.settings.get(name);
    Span::read(value.unwrap_or(&settings::find(name).unwrap().default)).unwrap()
}

/// The durations that a sentence states, in their order.
fn durations(text: &str) -> Vec<Span> {
    let words: Vec<&str> = text.split(' ').map(|word| word.trim_matches([',', ';', ':'])).collect();
    let pairs = words.windows(2).filter(|pair| ["s", "ms"].contains(&pair[1]));
    pairs.filter_map(|pair| Span::read(&pair.concat().replace(',', ""))).collect()
}

/// Each version of an object that the run has written, with its time and the previous version.
fn versions(run: &Run) -> impl Iterator<Item = (SimTime, Option<&Object>, &Object)> {
    run.seen().unwrap().facts.iter().filter_map(|(_, fact)| {
        let FactKind::Changed(change) = &fact.what else { return None };
        Some((fact.at, change.old.as_ref(), change.new.as_ref()?))
    })
}

/// The durations that the kubelets report for their pulls of the image of a wait.
pub(super) fn pull_times(run: &Run, wait: &Wait) -> Vec<Span> {
    let events = versions(run).filter_map(|(_, _, new)| Event::of(new));
    let times = events.filter_map(|event| {
        event.message.split('"').nth(1).filter(|image| wait.reason.contains(image))?;
        Span::read(event.message.split_once(" including waiting")?.0.rsplit('(').next()?)
    });
    times.collect()
}

/// The longest time for which the reason of a wait can account, or `None` if the reason states no duration.
pub(super) fn max_length(run: &Run, wait: &Wait) -> Option<Span> {
    let stated = durations(&wait.reason);
    let length = match wait.kind {
        WaitKind::Blocked | WaitKind::InitContainer => return None,
        WaitKind::NodeGracePeriod => {
            let period = setting(run, "kube-controller-manager.node-monitor-period");
            Span::read(&wait.value).unwrap() + period * 2
        }
        WaitKind::NodeEvictionRate => {
            let interval = format!("{:.0}s", 1.0 / wait.value.parse::<f64>().unwrap());
            Span::read(&interval).unwrap() * (run.plan().cluster.nodes.len() as u64 + 1)
        }
        // A candidate notices the last renewal and the expiry at attempts that are up to 2.2 periods apart.
        WaitKind::Lease => match &wait.setting {
            Some(name) => {
                stated[0] + setting(run, &name.replace("lease-duration", "retry-period")) * 5
            }
            // A program's Lease has no setting. Its times are in the scenario's only image with an election.
            None => {
                let mut images = run.plan().cluster.images.values();
                let election = images.find_map(|image| image.leader_election.as_ref()).unwrap();
                election.lease_duration.value.0 + election.retry_period.value.0 * 5
            }
        },
        WaitKind::ElectionTimeout => {
            let range = wait.value.split_once("..").and_then(|(_, max)| Span::read(max));
            let has_failed =
                ["campaign failed", "was split"].iter().any(|words| wait.reason.contains(words));
            let campaigns = if has_failed { 4 } else { 1 };
            return Some(range.unwrap_or_else(|| stated[1]).scaled(5, 4) * campaigns);
        }
        WaitKind::RestartBackOff | WaitKind::JobBackOff => stated[1],
        WaitKind::ImageBackOff => Span::mins(5),
        WaitKind::ProbeThreshold => stated[0] * (wait.value.parse::<u64>().unwrap() + 1),
        WaitKind::FirstProbe => *stated.first()? + *stated.last()? * 2,
        WaitKind::ImagePull => pull_times(run, wait).into_iter().max()?,
        WaitKind::Schedule => stated.first().copied().or_else(|| {
            let minutes = wait.value.strip_suffix(" * * * *")?;
            Some(Span::mins(if minutes == "*" {
                1
            } else {
                minutes.strip_prefix("*/")?.parse().ok()?
            }))
        })?,
        // By default, these components check every 10 or 15 s.
        WaitKind::StabilizationWindow | WaitKind::PressureTransition | WaitKind::ScaleDown => {
            stated[0] + Span::secs(15)
        }
        WaitKind::Toleration
        | WaitKind::Detach
        | WaitKind::Boot
        | WaitKind::TerminationGracePeriod
        | WaitKind::LoadBalancer
        | WaitKind::TimeToLive => *stated.first()?,
    };
    Some(length.scaled(11, 10) + LATENCY)
}

/// Whether a fault of this kind has been injected more recently than any of its targets has recovered.
fn is_in_effect(run: &Run, wanted: FaultKind) -> bool {
    let mut targets = None;
    for (_, fact) in run.seen().unwrap().facts.iter() {
        let FactKind::Noted(Note::Fault { kind, effect, pods, .. }) = &fact.what else { continue };
        let is_end = *effect == FaultEffect::Mends && *kind == FaultKind::Heal;
        if *kind == wanted {
            targets = Some(pods.first());
        } else if is_end && targets == Some(pods.first()) {
            targets = None;
        }
    }
    targets.is_some()
}

/// Whether a pod that has restarted fails again or is deleted at about this time or later.
fn fails_again(finished: &Run, at: SimTime) -> bool {
    let restarts =
        |pod: &Pod| pod.status.container_statuses.iter().map(|one| one.restart_count).sum::<i32>();
    let later = versions(finished).filter(|(time, ..)| *time + LATENCY * 2 >= at);
    let mut pods = later.filter_map(|(_, old, new)| Pod::of(old?).zip(Pod::of(new)));
    pods.any(|(old, new)| {
        restarts(new) > restarts(old)
            || restarts(new) > 0 && (!new.is_ready() || new.metadata.is_terminating())
    })
}

/// The number of pods of a Deployment that have neither ended nor been deleted.
pub(super) fn active_pods(run: &Run, deployment: &Object) -> i32 {
    let pods = run.seen().unwrap().model.pods_of(Kind::Deployment, &deployment.key());
    pods.iter().map(|pod| i32::from(!pod.is_terminal() && !pod.metadata.is_terminating())).sum()
}

/// The words of a phase that are false at the present time of `run`, which is inside that phase.
pub(super) fn false_claim(run: &Run, finished: &Run, phase: &Phase) -> Option<&'static str> {
    let (text, sim, model) = (&phase.text, run.sim(), &run.seen().unwrap().model);
    let has_no_leader =
        |group| sim.world().leader(group, |slot| sim.state(slot) == ActorState::Running).is_none();
    let is_recent = || {
        let times = durations(text.split("the kubelet reported").next().unwrap());
        SimTime::ZERO + *times.last().unwrap() + LATENCY >= phase.since
    };
    let has_count = |deployment: &Object| {
        let rest = text.split_once(&format!("/{} has ", deployment.meta().name));
        let count = rest.and_then(|(_, rest)| rest.split_once(" of ")?.0.parse::<i32>().ok());
        count.is_none_or(|count| count == active_pods(run, deployment))
    };
    let lacks_pods = |one: &Object| Some(active_pods(run, one)) < one.replicas();
    let claims: [(&str, &dyn Fn() -> bool); 12] = [
        ("the registry does not answer", &|| is_in_effect(run, FaultKind::ImagePullFailure)),
        ("the registry does not serve", &|| is_in_effect(run, FaultKind::ImagePullFailure)),
        ("answers slowly", &|| is_in_effect(run, FaultKind::SlowApp)),
        ("the program hangs", &|| is_in_effect(run, FaultKind::Hang)),
        ("reports that it is not ready", &|| is_in_effect(run, FaultKind::NotReady)),
        ("keeps restarting", &|| phase.until == finished.now() || fails_again(finished, run.now())),
        ("no controller manager leads", &|| has_no_leader(ElectionGroup::Controllers)),
        ("no scheduler leads", &|| has_no_leader(ElectionGroup::Scheduler)),
        ("while it tolerates", &|| !has_no_leader(ElectionGroup::Controllers)),
        ("starting one after another", &|| {
            model.of::<Pod>().any(|pod| !pod.is_ready())
                || model.all(Kind::Deployment).any(lacks_pods)
        }),
        ("the kubelet reported", &is_recent),
        (" has ", &|| model.all(Kind::Deployment).all(has_count)),
    ];
    claims.iter().find(|(words, holds)| text.contains(words) && !holds()).map(|(words, _)| *words)
}
