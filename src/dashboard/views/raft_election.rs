//! The Raft view as a picture: election timeouts, votes, logs and messages in flight.

use std::ops::RangeInclusive;

use crate::cluster::Role as Seating;
use crate::dashboard::page_model::{Block, Page, Target, Text};
use crate::dashboard::picture::{Ballot, Headline, Picture, Seat, Standing, Ticket, Word};
use crate::dashboard::view_context::Scene;
use crate::kernel::{OrderedSet, SimTime, Slot, Span};
use crate::observe::{BrokenProperty, Delivery};
use crate::raft::{Index, NodeId, Role as RaftRole};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Headline as W;
use crate::wire::etcd::member_number;

use super::map::{is_cut, last_step_sentence, leader, recent_events, standing};

/// So many entries of the logs are shown.
const LOG: u64 = 9;
/// A message is not longer on its way than this, unless its way is slow.
const AHEAD: Span = Span::millis(20);
/// Steps that are looked ahead for messages on their way.
const STEPS: usize = 600;

/// The members as a picture.
pub(super) fn page(scene: &Scene<'_>) -> Page {
    let ballot = ballot(scene);
    let title = Text::plain(ballot.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Ballot(Box::new(ballot)))] }
}

/// Whether members vote at this moment.
pub(super) fn is_under_way(scene: &Scene<'_>) -> bool {
    let mut members = scene.run.sim().world().etcd().zip(slots(scene));
    let asks = members.any(|(member, slot)| {
        let role = member.node().role();
        super::shared_helpers::is_alive(scene, slot)
            && matches!(role, RaftRole::Candidate | RaftRole::PreCandidate)
    });
    let last = scene.seen.tape.deliveries().next_back();
    asks || last.is_some_and(|last| last.word.contains("Vote"))
}

/// The members' processes, in their order.
pub(super) fn slots(scene: &Scene<'_>) -> Vec<Slot> {
    let count = scene.seen.directory.counts().etcd_members;
    (0..count).map(|number| scene.seen.directory.slot(Seating::Etcd(number))).collect()
}

/// The first property of etcd that broke in the last second.
pub(super) fn recent_violation<'s>(scene: &Scene<'s>) -> Option<&'s BrokenProperty> {
    let now = scene.run.now();
    let mut all = scene.run.broken_properties().iter();
    all.find(|own| own.at <= now && now < own.at + Span::secs(1))
}

/// So many indexes of the logs: the last ones, or up to the one after that which a violation names.
pub(super) fn log_window(scene: &Scene<'_>, length: u64) -> RangeInclusive<Index> {
    let members = scene.run.sim().world().etcd();
    let end = members.map(|member| member.node().last().index).max().unwrap_or(0);
    let mut values = recent_violation(scene).into_iter().flat_map(|own| &own.values);
    let named = values.find(|(name, _)| *name == "index").and_then(|(_, it)| it.parse().ok());
    let last = named.map_or(end, |index: Index| end.min(index + 1));
    last.saturating_sub(length - 1).max(1)..=last
}

pub(super) fn ballot(scene: &Scene<'_>) -> Ballot {
    let world = scene.run.sim().world();
    let slots = slots(scene);
    let (first, last) = log_window(scene, LOG).into_inner();
    let seats =
        world.etcd().zip(&slots).map(|(member, slot)| seat(scene, member, *slot, first..=last));
    let majority = world.etcd().next().map_or(0, |member| member.node().voters().majority());
    let mut ballot = Ballot {
        head: Headline::default(),
        seats: seats.collect(),
        majority,
        first,
        events: recent_events::entries(scene),
        messages: messages(scene, &slots),
    };
    ballot.head = headline(&ballot, scene.lang);
    ballot.head.step = last_step_sentence::sentence(scene);
    ballot
}

fn seat(
    scene: &Scene<'_>,
    member: &crate::etcd::Member,
    slot: Slot,
    window: RangeInclusive<Index>,
) -> Seat {
    let (node, directory) = (member.node(), &scene.seen.directory);
    let stands = standing(scene, (slot, member), leader(scene));
    let time_left = node.election_timeout().filter(|timeout| *timeout > 0).map(|timeout| {
        let left = u64::from(timeout.saturating_sub(node.election_elapsed()));
        left * 1_000 / u64::from(timeout)
    });
    let name = |id: NodeId| {
        let number = u32::try_from(member_number(id.0).checked_sub(1)?).ok()?;
        Some(directory.name(directory.slot(Seating::Etcd(number))))
    };
    Seat {
        target: Target::Process(slot),
        name: directory.name(slot),
        standing: stands,
        is_cut: is_cut(scene, slot),
        led: stands != Standing::Leader && node.role() == RaftRole::Leader,
        asks_first: node.role() == RaftRole::PreCandidate,
        term: node.term(),
        patience: time_left.filter(|_| stands == Standing::Follower),
        votes: node.votes().iter().filter(|(_, granted)| *granted).count(),
        voted: node.vote().and_then(name).filter(|_| stands == Standing::Follower),
        log: window.map(|index| node.term_at(index)).collect(),
        commit: node.commit(),
    }
}

fn headline(ballot: &Ballot, lang: Lang) -> Headline {
    let find = |standing| ballot.seats.iter().find(|seat| seat.standing == standing);
    let (says, more) = if let Some(seat) = find(Standing::Candidate) {
        let votes = |seat: &&Seat| !matches!(seat.standing, Standing::Learner | Standing::Removed);
        let key = if seat.asks_first { W::Probes } else { W::Asks };
        let args =
            [("all", ballot.seats.iter().filter(votes).count()), ("majority", ballot.majority)];
        let args = args.map(|(name, count)| (name, count.to_string()));
        (key.fill(lang, &[("name", seat.name.as_str())]), W::AsksMore.fill(lang, &args))
    } else if let Some(seat) = find(Standing::Leader) {
        let args = [("name", seat.name.to_string()), ("term", seat.term.to_string())];
        (W::Leads.fill(lang, &args), W::LeadsMore.text(lang).to_owned())
    } else {
        (W::Leaderless.text(lang).to_owned(), W::NoLeaderMore.text(lang).to_owned())
    };
    let cut = ballot.seats.iter().filter(|seat| seat.is_cut).map(|seat| seat.name.as_str());
    let cut = cut.collect::<Vec<_>>().join(", ");
    let more = if cut.is_empty() { more } else { W::MemberCut.fill(lang, &[("names", cut)]) };
    Headline { says, more, step: String::new() }
}

/// What is on its way between members: sent up to now, and not there yet. The run itself says so: a
/// copy of it is played on a little.
fn messages(scene: &Scene<'_>, slots: &[Slot]) -> Vec<Ticket> {
    let now = scene.run.now();
    let mut found: Vec<Ticket> = Vec::new();
    let arrived = scene.seen.tape.deliveries().next_back().filter(|last| last.at == now);
    found.extend(arrived.and_then(|delivery| ticket(delivery, slots, 1_000)));
    if !scene.run.is_large() {
        let mut ahead = scene.run.clone();
        for _ in 0..STEPS {
            if !ahead.step() || ahead.now() > now + AHEAD {
                break;
            }
        }
        let seen = ahead.seen();
        let tape = seen.iter().flat_map(|seen| seen.tape.deliveries());
        for delivery in tape.filter(|one| one.at >= now) {
            let Some(mut ticket) = ticket(delivery, slots, 0) else { continue };
            // What was sent by an event that is over, and has not arrived, is on its way.
            let known = &scene.seen.tape;
            let Some(sent) = known.sent_at(delivery) else { continue };
            if known.delivery(delivery.id).is_none() {
                ticket.way = part(now, sent, delivery.at).min(if ticket.lost { 600 } else { 999 });
                found.push(ticket);
            }
        }
    }
    // Votes come first; of one way and direction one message is seen.
    found.sort_by_key(|one| matches!(one.word, Word::Write | Word::Have | Word::Lead));
    let mut taken = OrderedSet::new();
    found.retain(|one| taken.insert((one.from, one.to)));
    found
}

fn part(now: SimTime, sent: SimTime, arrives: SimTime) -> u64 {
    let whole = arrives.since(sent).as_nanos().max(1);
    now.since(sent).as_nanos().saturating_mul(1_000) / whole
}

pub(super) fn ticket(delivery: &Delivery, slots: &[Slot], way: u64) -> Option<Ticket> {
    let place = |slot: Slot| slots.iter().position(|one| *one == slot);
    let (from, to) = (place(delivery.from)?, place(delivery.to)?);
    let word = match delivery.word {
        "RequestPreVote" => Word::WouldYou,
        "RequestVote" => Word::Vote,
        "PreVoteGranted" | "VoteGranted" => Word::Yes,
        "PreVoteRefused" | "VoteRefused" => Word::No,
        "Heartbeat" => Word::Lead,
        "AppendEntries" => Word::Write,
        "AppendAccepted" => Word::Have,
        _ => return None,
    };
    let lost = delivery.lost.is_some();
    let way = if lost { way.min(600) } else { way };
    (from != to).then_some(Ticket { from, to, word, way, lost })
}
