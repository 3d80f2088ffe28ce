//! Reads the state of an animation's lanes from a run at one point in time.

use crate::api::{EndpointSlice, Kind, Object, ObjectKey};
use crate::cluster::Role as Seat;
use crate::kernel::{ActorState, SimTime, Span};
use crate::lab::{Run, holds};
use crate::observe::Delivery;
use crate::raft::Role as RaftRole;
use crate::scenario::expect::predicate::{Pods, Predicate};

use super::animation_model::Sight;
use super::chapter_ron_schema::{Messages, Rules, Shows, Tone, Whole};
use super::scenario_measurements::files_written;

/// More pods than that in a lane are not counted.
const PODS_MAX: u64 = 60;
/// Over so much time a load is smoothed.
const SMOOTH: Span = Span::secs(30);

/// What a lane remembers of earlier looks.
pub(super) struct Memory {
    /// Answered and lost requests at each look.
    asked: Vec<(u64, u64)>,
    /// The newest entry of all logs before the stage began.
    newest: u64,
    /// The time between two looks.
    step: Span,
    /// When the stage began.
    began: SimTime,
    /// When the last look was.
    looked: SimTime,
    /// Messages so far.
    sent: u64,
}

impl Memory {
    /// Before the first look.
    pub(super) fn new(run: &Run, shows: &Shows, step: Span) -> Memory {
        Memory {
            asked: vec![asks(run, shows)],
            newest: newest(run),
            step,
            began: run.now(),
            looked: run.now(),
            sent: 0,
        }
    }

    /// Answered and lost requests of the last looks, and how many looks these were.
    fn since(&self, looks: usize) -> ((u64, u64), u64) {
        let last = self.asked.len().saturating_sub(1);
        let first = last.saturating_sub(looks);
        let ((served, lost), (before, lost_before)) = (self.asked[last], self.asked[first]);
        let looks = u64::try_from(last - first).unwrap_or(u64::MAX);
        ((served - before, lost - lost_before), looks)
    }
}

/// Answered and lost requests so far, for a lane that shows them.
fn asks(run: &Run, shows: &Shows) -> (u64, u64) {
    let (Shows::Requests(client) | Shows::Load(client)) = shows else { return (0, 0) };
    run.seen().map_or((0, 0), |seen| seen.metrics.requests_of(Some(client)))
}

/// Whether something holds now.
pub(super) fn is_so(predicate: &Predicate, run: &Run) -> bool {
    run.seen().is_some_and(|seen| holds(predicate, seen).0)
}

/// What a lane shows now.
pub(super) fn look(run: &Run, shows: &Shows, memory: &mut Memory) -> Sight {
    memory.asked.push(asks(run, shows));
    let sight = sight(run, shows, memory);
    memory.looked = run.now();
    sight
}

fn sight(run: &Run, shows: &Shows, memory: &mut Memory) -> Sight {
    match shows {
        Shows::States(states) => {
            let holds = |when: &Predicate| is_so(when, run);
            let state = states.iter().find(|state| state.when.as_ref().is_none_or(holds));
            state.map_or_else(|| said("", Tone::Off), |state| said(&state.say, state.tone))
        }
        Shows::Pods(pods) => number(count(run, pods)),
        Shows::Field(whole) => field(run, whole).map_or_else(|| said("yok", Tone::Off), number),
        Shows::Requests(_) => answered(memory.since(1).0),
        Shows::Load(_) => load(memory),
        Shows::Process(name) => process(run, name),
        Shows::Member(number) => member(run, *number),
        Shows::Disk(number) => disk(run, *number, memory.newest + 1),
        Shows::Messages(messages) => {
            memory.sent += sent(run, messages, memory.looked);
            let tone = if memory.sent == 0 { Tone::Off } else { Tone::Waiting };
            Sight { say: memory.sent.to_string(), tone, size: Some(memory.sent) }
        }
        Shows::Files(pod) => {
            let found = run.seen().and_then(|seen| files_written(seen, pod, memory.began));
            found.map_or_else(|| said("eski", Tone::Waiting), |_| said("yeni", Tone::Good))
        }
        Shows::Rules(rules) => addresses(run, rules),
    }
}

fn said(say: &str, tone: Tone) -> Sight {
    Sight { say: say.to_owned(), tone, size: None }
}

fn number(number: u64) -> Sight {
    let tone = if number == 0 { Tone::Bad } else { Tone::Good };
    Sight { say: number.to_string(), tone, size: Some(number) }
}

/// Messages that arrived after the last look. The tape forgets the oldest, so looks must be close.
fn sent(run: &Run, messages: &Messages, after: SimTime) -> u64 {
    let directory = run.sim().world().directory();
    let (from, to) = (directory.find(&messages.from), directory.find(&messages.to));
    let is_meant = |one: &&Delivery| {
        let about = one.object.as_ref().map_or("", |(_, key)| key.name.as_str());
        Some(one.from) == from
            && Some(one.to) == to
            && one.lost.is_none()
            && about.starts_with(&messages.about)
    };
    let Some(seen) = run.seen() else { return 0 };
    let late = seen.tape.deliveries().rev().take_while(|one| one.at > after);
    late.filter(is_meant).count() as u64
}

/// How many pods fit, asked as the scenario language asks.
pub(super) fn count(run: &Run, pods: &Pods) -> u64 {
    let at_least = |least: &u64| {
        let asked = Pods { at_least: Some(*least), ..pods.clone() };
        is_so(&Predicate::Pods(asked), run)
    };
    (1..=PODS_MAX).take_while(at_least).last().unwrap_or(0)
}

fn field(run: &Run, whole: &Whole) -> Option<u64> {
    found(run, whole)?.as_u64()
}

/// What stands in a field now.
pub(super) fn found(run: &Run, whole: &Whole) -> Option<serde_json::Value> {
    let of = &whole.of.value;
    let key = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
    let json = run.seen()?.model.get(of.kind, &key).map(Object::to_json)?;
    Some(whole.path.find(&json).clone())
}

/// Requests since the last look. A single lost one among many is no outage.
fn answered((served, lost): (u64, u64)) -> Sight {
    match (served, lost) {
        (0, 0) => said("istek yok", Tone::Off),
        (0, _) => said("hepsi kayboluyor", Tone::Bad),
        (served, lost) if lost * 10 > served => said("bir bölümü kayboluyor", Tone::Bad),
        (_, _) => said("yanıt buluyor", Tone::Good),
    }
}

/// Requests in a second, in round numbers and over some time: no two seconds see the same.
fn load(memory: &Memory) -> Sight {
    let looks = SMOOTH.as_nanos() / memory.step.as_nanos().max(1);
    let ((served, lost), looks) = memory.since(usize::try_from(looks).unwrap_or(1).max(1));
    let millis = (memory.step * looks).as_millis().max(1);
    let in_second = (served + lost) * 1000 / millis;
    let round = if in_second < 50 { 5 } else { 10 };
    let in_second = (in_second + round / 2) / round * round;
    let tone = if in_second == 0 { Tone::Off } else { Tone::Waiting };
    Sight { say: in_second.to_string(), tone, size: Some(in_second) }
}

/// Whether an entry of the log is on the disk of this member.
fn disk(run: &Run, number: usize, entry: u64) -> Sight {
    let world = run.sim().world();
    match world.etcd_member(number.saturating_sub(1)) {
        Some(_) if newest(run) < entry => said("boşta", Tone::Off),
        Some(member) if member.node().stable_index() >= entry => said("yazdı", Tone::Good),
        Some(_) => said("yazıyor", Tone::Waiting),
        None => said("yok", Tone::Off),
    }
}

/// The newest entry of all logs.
fn newest(run: &Run) -> u64 {
    run.sim().world().etcd().map(|member| member.node().last().index).max().unwrap_or(0)
}

fn process(run: &Run, name: &str) -> Sight {
    let directory = run.sim().world().directory();
    // A container runtime that is down leaves its containers and their machine alone.
    let node = name.strip_prefix("containerd@").or(name.strip_prefix("cri-o@"));
    let runtime = node.and_then(|node| run.sim().world().runtime(node));
    if runtime.is_some_and(|runtime| !runtime.daemon_up()) {
        return said("kapalı", Tone::Bad);
    }
    match directory.find(name).map(|slot| run.sim().state(slot)) {
        Some(ActorState::Running) => said("çalışıyor", Tone::Good),
        Some(ActorState::Paused) => said("donmuş", Tone::Bad),
        Some(ActorState::Crashed) => said("kapalı", Tone::Bad),
        None => said("yok", Tone::Off),
    }
}

fn member(run: &Run, number: usize) -> Sight {
    let sim = run.sim();
    let place = number.saturating_sub(1);
    let seat = u32::try_from(place).map(Seat::Etcd);
    let Some((member, seat)) = sim.world().etcd_member(place).zip(seat.ok()) else {
        return said("yok", Tone::Off);
    };
    if sim.state(sim.world().directory().slot(seat)) == ActorState::Crashed {
        return said("kapalı", Tone::Off);
    }
    let node = member.node();
    let (role, tone) = match node.role() {
        RaftRole::Leader => ("★ lider", Tone::Good),
        RaftRole::Candidate => ("◆ aday", Tone::Bad),
        RaftRole::PreCandidate => ("◇ soruyor", Tone::Waiting),
        RaftRole::Follower => ("takipçi", Tone::Waiting),
    };
    said(&format!("{role}, dönem {}", node.term()), tone)
}

/// How many of the addresses that a node knows still have a ready pod behind them.
fn addresses(run: &Run, rules: &Rules) -> Sight {
    let key = ObjectKey::new("default", rules.service.as_str());
    let Some(known) = run.sim().world().rules_on(&rules.node, &key) else {
        return said("kural yok", Tone::Off);
    };
    let ends =
        known.slices.iter().flat_map(|slice: &std::sync::Arc<EndpointSlice>| &slice.endpoints);
    let pods: Vec<ObjectKey> = ends
        .filter(|end| end.conditions.ready)
        .filter_map(|end| end.target_ref.as_ref().map(|pod| pod.key()))
        .collect();
    let is_ready = |pod: &&ObjectKey| {
        let found = run.seen().and_then(|seen| seen.model.get(Kind::Pod, pod));
        matches!(found, Some(Object::Pod(pod)) if pod.is_ready())
    };
    let (good, all) = (pods.iter().filter(is_ready).count(), pods.len());
    let tone = if good == all && all > 0 { Tone::Good } else { Tone::Bad };
    Sight { say: format!("açık adres: {good}/{all}"), tone, size: Some(good as u64) }
}
