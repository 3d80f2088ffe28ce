//! The Raft view as a picture: election timers, votes, the steps of the latest election, and the logs.

use std::ops::RangeInclusive;

use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::{Block, Page, Target, Text};
use crate::dashboard::picture::{
    ElectionMember, ElectionMessage, ElectionMessageKind, ElectionPicture, ElectionRow,
    ElectionTimer, EtcdMemberState, Headline, Picture, VoteMark,
};
use crate::dashboard::view_context::ViewContext;
use crate::etcd::Member;
use crate::kernel::{OrderedSet, SimTime, Slot, Span};
use crate::observe::{Delivery, PropertyViolation};
use crate::raft::{Index, Role as RaftRole};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::{PictureHeadline, PictureLabel};
use crate::ui_texts::dashboard::views::election::{ElectionPartText, ElectionStep, ElectionText};

use super::elections::rows::{build_rows, index_of};
use super::elections::{Election, lease, logs, slow_links, waiting, writes};
use super::headline;
use super::map::{
    current_leader, is_partitioned, last_step_sentence, member_role, role_label,
    voters_without_process,
};

/// An upper bound on a message's transit time, except on slow links.
const LOOKAHEAD: Span = Span::millis(20);
/// The maximum number of steps simulated ahead to find in-flight messages.
const LOOKAHEAD_STEPS_MAX: usize = 600;
/// The length of `ElectionMember::log`.
const LOG_ENTRIES: u64 = 9;

pub(super) fn build_page(cx: &ViewContext<'_>) -> Page {
    page_of(cx, &Election::shown(cx.seen))
}

pub(super) fn page_of<'c>(cx: &ViewContext<'c>, election: &Election<'c>) -> Page {
    picture_page(build_picture(cx, election))
}

pub(super) fn picture_page(picture: ElectionPicture) -> Page {
    let title = Text::plain(picture.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Ballot(Box::new(picture)))] }
}

/// The headline of etcd's tables. It describes etcd even while the picture shows a Lease election.
pub(super) fn etcd_headline(cx: &ViewContext<'_>) -> Headline {
    build_picture(cx, &Election::latest(cx.seen, ElectionGroup::Etcd)).head
}

pub(super) fn is_election_in_progress(cx: &ViewContext<'_>) -> bool {
    let election = Election::shown(cx.seen);
    let has_begun = election.is_takeover() || !election.events.is_empty();
    has_begun && election.can_be_won(cx.run)
        || election.is_takeover() && election.phase.ended == Some(cx.run.now())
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

pub(super) fn build_picture<'c>(cx: &ViewContext<'c>, election: &Election<'c>) -> ElectionPicture {
    let mut picture = match election.group {
        ElectionGroup::Etcd => build_raft_picture(cx, election),
        ElectionGroup::Scheduler | ElectionGroup::Controllers => lease::build_picture(cx, election),
    };
    let is_step = election.events.last().is_some_and(|last| last.at == cx.run.now());
    if !is_step {
        picture.head.step = last_step_sentence::describe_last_step(cx);
    }
    picture
}

fn build_raft_picture<'c>(cx: &ViewContext<'c>, election: &Election<'c>) -> ElectionPicture {
    let (world, leader) = (cx.run.sim().world(), current_leader(cx));
    let members = || world.etcd().zip(&election.slots);
    let roles = members().map(|(member, slot)| member_role(cx, (*slot, member), leader));
    let is_voter = |role| !matches!(role, EtcdMemberState::Learner | EtcdMemberState::Removed);
    let voters: Vec<usize> =
        roles.enumerate().filter(|(_, role)| is_voter(*role)).map(|(index, _)| index).collect();
    let is_recent = election.is_recent(cx.run.now());
    let rows = build_rows(cx, election, &voters);
    let shows_messages = !is_recent && rows.iter().all(|row| !row.is_current);
    let shows_waiting_write = match writes::shown_write(cx, election) {
        Some(write) => write.committed.is_none(),
        None => {
            election.phase.ended.is_none()
                && rows.iter().any(|row| row.step == ElectionStep::Unreplicated)
        }
    };
    let mut picture = ElectionPicture {
        majority: world.etcd_voters().majority(),
        slow_links: slow_links::slow_links(cx, &election.slots),
        rows,
        is_recent,
        is_takeover: election.is_takeover(),
        messages: if shows_messages { in_flight_messages(cx, &election.slots) } else { Vec::new() },
        waiting: waiting::describe_waiting(cx, election, shows_waiting_write),
        first: *visible_log_index_range(cx, LOG_ENTRIES).start(),
        ..ElectionPicture::default()
    };
    logs::choose_columns(cx, &mut picture);
    for (index, (member, slot)) in members().enumerate() {
        let mut seat = build_member(cx, &picture, member, *slot);
        if seat.standing.is_down() && election.phase.old_leader == Some(index) {
            (seat.led, seat.note) = (true, ElectionText::WasLeader.text(cx.lang).to_owned());
        }
        // The simulation keeps the last state of a member whose disk is lost, but that log exists nowhere.
        if seat.standing.is_down() && world.has_lost_its_disk(*slot) {
            seat.log.iter_mut().chain(&mut seat.column_terms).for_each(|term| *term = None);
            (seat.last, seat.commit) = (0, 0);
            seat.log_note = ElectionText::DiskLost.text(cx.lang).to_owned();
        }
        if seat.standing == EtcdMemberState::Candidate {
            seat.ballots = voters.iter().map(|voter| candidate_mark(member, *voter)).collect();
            seat.ballots.extend(voters_without_process(cx).iter().map(|_| VoteMark::Missing));
        } else if is_recent && election.phase.winner == Some(index) && !seat.standing.is_down() {
            seat.ballots = voters.iter().map(|voter| winner_mark(&picture.rows, *voter)).collect();
            // Use the number of voters at the time of the win. A voter without a process is not in
            // `voters`, and may have been added after the election.
            let win = picture.rows.iter().rfind(|row| row.step == ElectionStep::Won);
            let victory =
                win.and_then(|row| cx.seen.elections.victory(row.at, member.node().term()));
            let count = victory.map_or(0, |victory| victory.voter_count);
            seat.ballots.resize(count.max(voters.len()), VoteMark::Missing);
        }
        picture.seats.push(seat);
    }
    picture.head = build_headline(cx, election, &picture);
    picture
}

fn build_member(
    cx: &ViewContext<'_>,
    picture: &ElectionPicture,
    member: &Member,
    slot: Slot,
) -> ElectionMember {
    let (node, lang) = (member.node(), cx.lang);
    let standing = member_role(cx, (slot, member), current_leader(cx));
    let led = standing != EtcdMemberState::Leader && node.role() == RaftRole::Leader;
    let is_follower = standing == EtcdMemberState::Follower && !led;
    let timer = node.election_timeout().filter(|_| is_follower).map(|timeout| {
        let longest = timeout.max(node.config().election_tick.saturating_mul(2) - 1);
        ElectionTimer { elapsed: node.election_elapsed(), timeout, longest }
    });
    // Omit a vote for an earlier leader, because it would be drawn in place of the timer.
    let vote = node.vote().map(index_of).filter(|candidate| {
        let is_candidate =
            |row: &ElectionRow| (row.step, row.lane) == (ElectionStep::Candidate, *candidate);
        let is_for_other = *candidate != index_of(node.id());
        let is_newest = cx.run.sim().world().etcd().all(|other| other.node().term() <= node.term());
        is_follower
            && is_for_other
            && is_newest
            && picture.is_recent
            && picture.rows.iter().any(is_candidate)
    });
    let name_of = |index: usize| Some(cx.seen.directory.name(*member_slots(cx).get(index)?));
    let note =
        vote.and_then(name_of).map(|name| PictureLabel::VotedFor.fill(lang, &[("name", name)]));
    ElectionMember {
        role: role_label(cx, slot, member),
        is_cut: is_partitioned(cx, slot),
        led,
        asks_first: node.role() == RaftRole::PreCandidate,
        term: node.term(),
        timer,
        note: note.unwrap_or_default(),
        votes: node.votes().iter().filter(|(_, is_granted)| *is_granted).count(),
        voted: node.vote().map(index_of).and_then(name_of).filter(|_| is_follower),
        patience: timer.map(|timer| 1_000 - timer.permille()),
        log: visible_log_index_range(cx, LOG_ENTRIES).map(|index| node.term_at(index)).collect(),
        column_terms: picture.columns.iter().map(|index| node.term_at((*index)?)).collect(),
        last: node.last().index,
        commit: node.commit(),
        log_note: logs::describe_log(cx, member),
        ..ElectionMember::new(Target::Process(slot), cx.seen.directory.name(slot), standing)
    }
}

fn candidate_mark(candidate: &Member, voter: usize) -> VoteMark {
    let node = candidate.node();
    match node.votes().iter().find(|(id, _)| index_of(*id) == voter) {
        Some((_, true)) => VoteMark::Granted,
        Some((_, false)) => VoteMark::Refused,
        None if voter == index_of(node.id()) => VoteMark::Saving,
        None => VoteMark::Missing,
    }
}

/// A leader discards its vote tally, so the votes are read from the `Won` row.
fn winner_mark(rows: &[ElectionRow], voter: usize) -> VoteMark {
    let win = rows.iter().rfind(|row| row.step == ElectionStep::Won);
    let ballot = win.and_then(|row| row.ballots.iter().find(|(other, _)| *other == voter));
    ballot.map_or(VoteMark::Missing, |(_, mark)| *mark)
}

/// Shortens a list of more than two members to `etcd-1,3,4,5`, so that it fits in a headline.
fn join_names<'a>(
    cx: &ViewContext<'_>,
    members: impl Iterator<Item = &'a ElectionMember>,
) -> String {
    let names: Vec<&str> = members.map(|member| member.name.as_str()).collect();
    match names[..] {
        [first, second] => {
            ElectionText::Both.fill(cx.lang, &[("first", first), ("second", second)])
        }
        _ => names.join(",").replace(",etcd-", ","),
    }
}

pub(super) fn build_headline(
    cx: &ViewContext<'_>,
    election: &Election<'_>,
    picture: &ElectionPicture,
) -> Headline {
    let lang = cx.lang;
    let voters = picture.seats.iter().filter(|member| {
        !matches!(member.standing, EtcdMemberState::Learner | EtcdMemberState::Removed)
    });
    let unstarted = voters_without_process(cx);
    let all = voters.clone().count() + unstarted.len();
    let alive = voters.filter(|member| !member.standing.is_down()).count();
    if alive < picture.majority.min(all) {
        let args = [("alive", alive.to_string()), ("all", all.to_string())];
        let summary = PictureHeadline::NoMajority.fill(lang, &args);
        let detail = if unstarted.is_empty() {
            PictureHeadline::NoMajorityMore
        } else {
            PictureHeadline::UnstartedMore
        };
        return headline::new(summary, detail.fill(lang, &[("names", unstarted.join(", "))]));
    }
    let subject = picture.headline_member().filter(|member| !member.standing.is_down());
    let (summary, detail) = match subject {
        Some(leader) if leader.standing == EtcdMemberState::Leader => {
            describe_leader(cx, picture, leader)
        }
        Some(_) => {
            let args = [("all", all.to_string()), ("majority", picture.majority.to_string())];
            (describe_candidates(cx, picture), PictureHeadline::AsksMore.fill(lang, &args))
        }
        None => (PictureHeadline::Leaderless.text(lang).to_owned(), describe_timers(cx, picture)),
    };
    let isolated = join_names(cx, picture.seats.iter().filter(|member| member.is_cut));
    let stale = picture.seats.iter().find(|member| member.led && member.is_cut);
    let is_open = election.phase.ended.is_none();
    let step = picture.rows.last().filter(|row| is_open && row.step >= ElectionStep::TimedOut);
    let stepped_down =
        picture.rows.last().filter(|row| row.is_current && row.step == ElectionStep::LosesQuorum);
    let detail = if let Some(row) = step.or(picture.erasure()).or(stepped_down) {
        row.sentence.clone()
    } else if let Some(write) = writes::shown_write(cx, election) {
        writes::describe_write(cx, write)
    } else if let Some(member) = stale {
        ElectionText::StaleLeader.fill(lang, &[("name", member.name.as_str())])
    } else if isolated.is_empty() {
        detail
    } else {
        PictureHeadline::MemberCut.fill(lang, &[("names", isolated)])
    };
    headline::new(summary, detail)
}

/// Lists the followers' timers while they wait for a leader.
fn describe_timers(cx: &ViewContext<'_>, picture: &ElectionPicture) -> String {
    let timer =
        |member: &ElectionMember| Some(format!("{} {}", member.name, member.timer?.ticks()?));
    let timers: Vec<String> = picture.seats.iter().filter_map(timer).collect();
    if timers.is_empty() || !picture.is_takeover {
        return PictureHeadline::NoLeaderMore.text(cx.lang).to_owned();
    }
    ElectionText::Timers.fill(cx.lang, &[("timers", timers.join(", "))])
}

/// Names the candidates that can reach a majority, or else the member that campaigned last.
fn describe_candidates(cx: &ViewContext<'_>, picture: &ElectionPicture) -> String {
    let candidates = picture
        .seats
        .iter()
        .enumerate()
        .filter(|(_, member)| member.standing == EtcdMemberState::Candidate);
    let rivals = candidates
        .clone()
        .map(|(_, member)| member)
        .filter(|member| !member.asks_first && !member.is_cut);
    if rivals.clone().count() > 1 {
        return ElectionText::Rivals.fill(cx.lang, &[("names", join_names(cx, rivals))]);
    }
    let latest = candidates.max_by_key(|(index, member)| {
        (
            !member.is_cut,
            !member.asks_first,
            picture.rows.iter().rposition(|row| row.lane == *index),
        )
    });
    latest.map_or_else(String::new, |(_, member)| {
        let key = if member.asks_first { PictureHeadline::Probes } else { PictureHeadline::Asks };
        key.fill(cx.lang, &[("name", member.name.as_str())])
    })
}

/// Names the leader and, after a recent takeover, says why it won and who refused.
fn describe_leader(
    cx: &ViewContext<'_>,
    picture: &ElectionPicture,
    leader: &ElectionMember,
) -> (String, String) {
    let lang = cx.lang;
    let template = if picture.shows_terms() {
        PictureHeadline::Leads.pair()
    } else {
        ElectionPartText::Leads.pair()
    };
    let summary = template
        .fill(lang, &[("name", leader.name.to_string()), ("term", leader.term.to_string())]);
    if leader.ballots.is_empty() || !picture.is_takeover {
        let slow = picture.seats.iter().enumerate().filter(|(index, _)| has_slow_disk(cx, *index));
        let slow = join_names(cx, slow.map(|(_, member)| member));
        if let Some(link) = picture.slow_links.first().filter(|_| slow.is_empty()) {
            return (summary, link.sentence(lang));
        }
        let key =
            if slow.is_empty() { PictureHeadline::LeadsMore } else { PictureHeadline::SlowMembers };
        return (summary, key.fill(lang, &[("names", slow)]));
    }
    let refusals = || picture.rows.iter().filter(|row| row.is_refusal());
    let has_own_vote = |(index, _): &(usize, &ElectionMember)| {
        refusals().any(|row| {
            row.step == ElectionStep::RefusesOwnVote
                && row.peers.iter().any(|peer| peer.0 == *index)
        })
    };
    let rivals = picture.seats.iter().enumerate().filter(has_own_vote).map(|(_, member)| member);
    let is_leader = |row: &&ElectionRow| picture.seats.get(row.lane) == Some(leader);
    let first_timeout = picture.rows.iter().find(|row| row.step == ElectionStep::TimedOut);
    let detail = if rivals.clone().count() > 1 {
        ElectionText::SplitVote.fill(lang, &[("names", join_names(cx, rivals))])
    } else if let Some(refusal) = refusals().max_by_key(|row| row.priority) {
        refusal.sentence.clone()
    } else {
        let win = picture.rows.iter().rfind(|row| row.step == ElectionStep::Won);
        let race = first_timeout.filter(is_leader).map(|_| ElectionText::WonRace.text(lang));
        let sentences = race.into_iter().chain(win.map(|row| row.sentence.as_str()));
        sentences.collect::<Vec<_>>().join(" ")
    };
    let key = if refusals().next().is_some() {
        ElectionText::WonVotes
    } else {
        ElectionText::WonUnrefused
    };
    let args = [("votes", leader.votes().to_string()), ("all", leader.ballots.len().to_string())];
    (format!("{summary} {}", key.fill(lang, &args)), detail)
}

/// Finds the messages in flight between members by running a copy of the simulation briefly ahead.
fn in_flight_messages(cx: &ViewContext<'_>, slots: &[Slot]) -> Vec<ElectionMessage> {
    let now = cx.run.now();
    let mut found: Vec<ElectionMessage> = Vec::new();
    let arrived = cx.seen.message_log.deliveries().next_back().filter(|last| last.at == now);
    found.extend(arrived.and_then(|delivery| to_election_message(delivery, slots, 1_000)));
    if !cx.run.is_large() {
        let mut ahead = cx.run.clone();
        for _ in 0..LOOKAHEAD_STEPS_MAX {
            if !ahead.step() || ahead.now() > now + LOOKAHEAD {
                break;
            }
        }
        let observation = ahead.seen();
        let deliveries =
            observation.iter().flat_map(|observation| observation.message_log.deliveries());
        for delivery in deliveries.filter(|delivery| delivery.at >= now) {
            let Some(mut message) = to_election_message(delivery, slots, 0) else { continue };
            // A message is in flight if a past event sent it and it has not arrived.
            let history = &cx.seen.message_log;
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
    // Show one message per link and direction.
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
