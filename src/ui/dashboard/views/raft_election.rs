//! The Raft view as a picture: election timeouts, votes, logs and messages in flight.

use std::ops::RangeInclusive;

use crate::cluster::ActorRole;
use crate::dashboard::page_model::{Block, Page, Target, Text};
use crate::dashboard::picture::{
    ElectionMember, ElectionMessage, ElectionMessageKind, ElectionPicture, EtcdMemberState,
    Headline, Picture,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{OrderedSet, SimTime, Slot, Span, StableSort as _};
use crate::observe::{Delivery, PropertyViolation};
use crate::raft::{Index, NodeId, Role as RaftRole};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::wire::etcd::member_number;

use super::map::{current_leader, is_partitioned, last_step_sentence, member_role, recent_events};

/// The number of log entries shown per member.
const LOG_ENTRIES: u64 = 9;
/// An upper bound on a message's transit time, except on slow links.
const LOOKAHEAD: Span = Span::millis(20);
/// The maximum number of steps simulated ahead to find in-flight messages.
const LOOKAHEAD_STEPS_MAX: usize = 600;

pub(super) fn build_page(cx: &ViewContext<'_>) -> Page {
    let picture = build_picture(cx);
    let title = Text::plain(picture.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Ballot(Box::new(picture)))] }
}

pub(super) fn is_election_in_progress(cx: &ViewContext<'_>) -> bool {
    let mut members = cx.run.sim().world().etcd().zip(member_slots(cx));
    let has_candidate = members.any(|(member, slot)| {
        let role = member.node().role();
        super::shared_helpers::is_process_running(cx, slot)
            && matches!(role, RaftRole::Candidate | RaftRole::PreCandidate)
    });
    let last = cx.seen.tape.deliveries().next_back();
    has_candidate || last.is_some_and(|last| last.word.contains("Vote"))
}

pub(super) fn member_slots(cx: &ViewContext<'_>) -> Vec<Slot> {
    let count = cx.seen.directory.counts().etcd_members;
    (0..count).map(|number| cx.seen.directory.slot(ActorRole::Etcd(number))).collect()
}

/// Whether the disk of the member with this index has been slowed down.
pub(super) fn has_slow_disk(cx: &ViewContext<'_>, index: usize) -> bool {
    let member = cx.run.sim().world().etcd_member(index);
    member.is_some_and(|member| member.disk().fsync() != member.config().fsync)
}

/// The first etcd property that was violated within the last second.
pub(super) fn recent_violation<'s>(cx: &ViewContext<'s>) -> Option<&'s PropertyViolation> {
    let now = cx.run.now();
    let mut violations = cx.run.broken_properties().iter();
    violations.find(|violation| violation.at <= now && now < violation.at + Span::secs(1))
}

/// Returns the range of `length` log indexes to display. It ends at the latest entry, or just after the entry
/// at which a violation occurred.
pub(super) fn visible_log_index_range(cx: &ViewContext<'_>, length: u64) -> RangeInclusive<Index> {
    let members = cx.run.sim().world().etcd();
    let end = members.map(|member| member.node().last().index).max().unwrap_or(0);
    let mut values = recent_violation(cx).into_iter().flat_map(|violation| &violation.values);
    let violated =
        values.find(|(name, _)| *name == "index").and_then(|(_, value)| value.parse().ok());
    let last = violated.map_or(end, |index: Index| end.min(index + 1));
    last.saturating_sub(length - 1).max(1)..=last
}

pub(super) fn build_picture(cx: &ViewContext<'_>) -> ElectionPicture {
    let world = cx.run.sim().world();
    let slots = member_slots(cx);
    let (first, last) = visible_log_index_range(cx, LOG_ENTRIES).into_inner();
    let members = world
        .etcd()
        .zip(&slots)
        .map(|(member, slot)| build_election_member(cx, member, *slot, first..=last));
    let majority = world.etcd().next().map_or(0, |member| member.node().voters().majority());
    let mut picture = ElectionPicture {
        head: Headline::default(),
        seats: members.collect(),
        majority,
        first,
        events: recent_events::recent_entries(cx),
        messages: in_flight_messages(cx, &slots),
    };
    picture.head = build_headline(cx, &picture);
    picture.head.step = last_step_sentence::describe_last_step(cx);
    picture
}

fn build_election_member(
    cx: &ViewContext<'_>,
    member: &crate::etcd::Member,
    slot: Slot,
    window: RangeInclusive<Index>,
) -> ElectionMember {
    let (node, directory) = (member.node(), &cx.seen.directory);
    let role = member_role(cx, (slot, member), current_leader(cx));
    let time_left = node.election_timeout().filter(|timeout| *timeout > 0).map(|timeout| {
        let left = u64::from(timeout.saturating_sub(node.election_elapsed()));
        left * 1_000 / u64::from(timeout)
    });
    let name = |id: NodeId| {
        let number = u32::try_from(member_number(id.0).checked_sub(1)?).ok()?;
        Some(directory.name(directory.slot(ActorRole::Etcd(number))))
    };
    ElectionMember {
        target: Target::Process(slot),
        name: directory.name(slot),
        standing: role,
        is_cut: is_partitioned(cx, slot),
        led: role != EtcdMemberState::Leader && node.role() == RaftRole::Leader,
        asks_first: node.role() == RaftRole::PreCandidate,
        term: node.term(),
        patience: time_left.filter(|_| role == EtcdMemberState::Follower),
        votes: node.votes().iter().filter(|(_, granted)| *granted).count(),
        voted: node.vote().and_then(name).filter(|_| role == EtcdMemberState::Follower),
        log: window.map(|index| node.term_at(index)).collect(),
        commit: node.commit(),
    }
}

fn build_headline(cx: &ViewContext<'_>, picture: &ElectionPicture) -> Headline {
    let lang = cx.lang;
    let find = |role| picture.seats.iter().find(|member| member.standing == role);
    let voters = picture.seats.iter().filter(|member| {
        !matches!(member.standing, EtcdMemberState::Learner | EtcdMemberState::Removed)
    });
    let all = voters.clone().count();
    let alive = voters.filter(|member| !member.standing.is_down()).count();
    let (summary, detail) = if alive < picture.majority.min(all) {
        let args = [("alive", alive.to_string()), ("all", all.to_string())];
        (
            PictureHeadline::NoMajority.fill(lang, &args),
            PictureHeadline::NoMajorityMore.text(lang).to_owned(),
        )
    } else if let Some(member) = find(EtcdMemberState::Candidate) {
        let key = if member.asks_first { PictureHeadline::Probes } else { PictureHeadline::Asks };
        let args = [("all", all), ("majority", picture.majority)];
        let args = args.map(|(name, count)| (name, count.to_string()));
        (
            key.fill(lang, &[("name", member.name.as_str())]),
            PictureHeadline::AsksMore.fill(lang, &args),
        )
    } else if let Some(member) = find(EtcdMemberState::Leader) {
        let args = [("name", member.name.to_string()), ("term", member.term.to_string())];
        let slow = picture.seats.iter().enumerate().filter(|(index, _)| has_slow_disk(cx, *index));
        let slow: Vec<&str> = slow.map(|(_, member)| member.name.as_str()).collect();
        let key =
            if slow.is_empty() { PictureHeadline::LeadsMore } else { PictureHeadline::SlowMembers };
        (PictureHeadline::Leads.fill(lang, &args), key.fill(lang, &[("names", slow.join(", "))]))
    } else {
        (
            PictureHeadline::Leaderless.text(lang).to_owned(),
            PictureHeadline::NoLeaderMore.text(lang).to_owned(),
        )
    };
    let isolated =
        picture.seats.iter().filter(|member| member.is_cut).map(|member| member.name.as_str());
    let isolated = isolated.collect::<Vec<_>>().join(", ");
    let detail = if isolated.is_empty() {
        detail
    } else {
        PictureHeadline::MemberCut.fill(lang, &[("names", isolated)])
    };
    Headline { says: summary, more: detail, step: String::new() }
}

/// Finds the messages in flight between members by running a copy of the simulation briefly ahead.
fn in_flight_messages(cx: &ViewContext<'_>, slots: &[Slot]) -> Vec<ElectionMessage> {
    let now = cx.run.now();
    let mut found: Vec<ElectionMessage> = Vec::new();
    let arrived = cx.seen.tape.deliveries().next_back().filter(|last| last.at == now);
    found.extend(arrived.and_then(|delivery| to_election_message(delivery, slots, 1_000)));
    if !cx.run.is_large() {
        let mut ahead = cx.run.clone();
        for _ in 0..LOOKAHEAD_STEPS_MAX {
            if !ahead.step() || ahead.now() > now + LOOKAHEAD {
                break;
            }
        }
        let observation = ahead.seen();
        let deliveries = observation.iter().flat_map(|observation| observation.tape.deliveries());
        for delivery in deliveries.filter(|delivery| delivery.at >= now) {
            let Some(mut message) = to_election_message(delivery, slots, 0) else { continue };
            // A message is in flight if a past event sent it and it has not arrived.
            let history = &cx.seen.tape;
            let Some(sent) = history.sent_at(delivery) else { continue };
            if history.delivery(delivery.id).is_none() {
                message.way = progress_permille(now, sent, delivery.at).min(if message.lost {
                    600
                } else {
                    999
                });
                found.push(message);
            }
        }
    }
    // Show one message per link and direction, preferring votes.
    found.stable_sort_by_key(|message| {
        matches!(
            message.word,
            ElectionMessageKind::Write | ElectionMessageKind::Have | ElectionMessageKind::Lead
        )
    });
    let mut links = OrderedSet::new();
    found.retain(|message| links.insert((message.from, message.to)));
    found
}

fn progress_permille(now: SimTime, sent: SimTime, arrives: SimTime) -> u64 {
    let total = arrives.since(sent).as_nanos().max(1);
    now.since(sent).as_nanos().saturating_mul(1_000) / total
}

pub(super) fn to_election_message(
    delivery: &Delivery,
    slots: &[Slot],
    progress: u64,
) -> Option<ElectionMessage> {
    let index_of = |slot: Slot| slots.iter().position(|other| *other == slot);
    let (from, to) = (index_of(delivery.from)?, index_of(delivery.to)?);
    let kind = match delivery.word {
        "RequestPreVote" => ElectionMessageKind::WouldYou,
        "RequestVote" => ElectionMessageKind::Vote,
        "PreVoteGranted" | "VoteGranted" => ElectionMessageKind::Yes,
        "PreVoteRefused" | "VoteRefused" => ElectionMessageKind::No,
        "Heartbeat" => ElectionMessageKind::Lead,
        "AppendEntries" => ElectionMessageKind::Write,
        "AppendAccepted" => ElectionMessageKind::Have,
        _ => return None,
    };
    let lost = delivery.lost.is_some();
    let progress = if lost { progress.min(600) } else { progress };
    (from != to).then_some(ElectionMessage { from, to, word: kind, way: progress, lost })
}
