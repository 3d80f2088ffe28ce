//! The patterns of faults that strike processes, disks, clocks and the network.
//!
//! Durations are in hundredths of the election timeout.

use crate::kernel::Span;
use crate::storm::draw::{one_of, percent};

use super::schedule::{LEADER, Pattern, Schedule, etcd, side};

/// The patterns for any cluster, with their weights.
pub(super) const PATTERNS: &[(Pattern, usize)] = &[
    (process_fault, 4),
    (quick_restarts, 2),
    (power_loss, 2),
    (slow_disks, 3),
    (failing_disk, 2),
    (wrong_clock, 2),
    (maintenance, 2),
];

/// Those that need a second member.
pub(super) const OF_THE_NETWORK: &[(Pattern, usize)] = &[
    (partition, 4),
    (flapping, 2),
    (slow_links, 3),
    (disturbed_messages, 2),
    (leader_hunt, 4),
    (slow_election, 4),
    (muted_leader, 4),
];

fn process_fault(all: &mut Schedule<'_>) {
    let word = one_of(all.random, ["crash", "crash", "pause", "pause", "stop_member"]);
    let target = all.target();
    all.fault_for(word, &target, (20, 700));
}

/// Members are back before anybody misses them, with only what they had synced.
fn quick_restarts(all: &mut Schedule<'_>) {
    for _ in 0..all.random.between(2, 6) {
        let target = all.target();
        all.fault_for("crash", &target, (1, 10));
        all.wait(2, 100);
    }
}

/// All members go down at once, and come back one by one.
fn power_loss(all: &mut Schedule<'_>) {
    let tears = percent(all.random, 30);
    for member in all.topology.everybody() {
        all.fault_for(if tears { "torn_write" } else { "crash" }, &etcd(member), (10, 300));
    }
}

fn slow_disks(all: &mut Schedule<'_>) {
    let fsync = one_of(all.random, [20, 50, 120, 400, 1_500, 4_000, 9_000]);
    let (lasting, first) = (all.timeouts(200, 1_500), all.member());
    let share = one_of(all.random, [0, 50, 100]);
    for member in all.topology.everybody() {
        if member == first || percent(all.random, share) {
            all.fault("slow_disk", &format!("{}, \"{fsync}ms\"", etcd(member)), lasting);
        }
    }
}

fn failing_disk(all: &mut Schedule<'_>) {
    let (word, target) = (one_of(all.random, ["torn_write", "full_etcd_disk"]), all.target());
    all.fault_for(word, &target, (30, 500));
}

fn wrong_clock(all: &mut Schedule<'_>) {
    let target = all.target();
    if percent(all.random, 60) {
        let way = one_of(all.random, ["faster", "slower"]);
        let share = one_of(all.random, ["0.05", "0.5", "0.9"]);
        all.fault_for("clock_drift", &format!("{target}, {way}: {share}"), (200, 1_500));
    } else {
        let (back, monotonic) = (percent(all.random, 50), percent(all.random, 70));
        let by = all.timeouts(50, 400);
        all.strike(&format!(
            "clock_jump({target}, by: \"{by}\", back: {back}, monotonic: {monotonic})"
        ));
    }
}

fn maintenance(all: &mut Schedule<'_>) {
    let member = all.member();
    match all.random.below(4) {
        0 => all.etcdctl(&format!("defrag --endpoints=etcd-{member}")),
        1 => all.etcdctl("compact $rev"),
        _ => all.etcdctl(&format!("move-leader etcd-{member}")),
    }
}

/// The arguments of a partition. Members on neither side are a bridge between the two.
fn cut(all: &mut Schedule<'_>) -> String {
    let first = all.member();
    let second = all.other(first);
    let places = one_of(all.random, [[1, 1], [0, 1], [0, 1], [1, 2], [2, 2]]);
    let mut sides = [Vec::new(), Vec::new(), Vec::new()];
    for member in all.topology.everybody() {
        let place = match member {
            _ if member == first => 0,
            _ if member == second => 1,
            _ => one_of(all.random, places),
        };
        sides[place].push(member);
    }
    let [one, other, _bridge] = sides;
    directed(all, &side(&one), &side(&other))
}

/// Cuts both directions, or one of them.
fn directed(all: &mut Schedule<'_>, one: &str, other: &str) -> String {
    match all.random.below(4) {
        0 => format!("{one}, {other}, one_way: true"),
        1 => format!("{other}, {one}, one_way: true"),
        _ => format!("{one}, {other}"),
    }
}

fn partition(all: &mut Schedule<'_>) {
    let cut = cut(all);
    all.fault_for("partition", &cut, (100, 1_000));
}

fn flapping(all: &mut Schedule<'_>) {
    let (cut, period) = (cut(all), all.timeouts(40, 300));
    for _ in 0..all.random.between(3, 6) {
        all.fault("partition", &cut, period);
        all.now += period;
        all.wait(5, 100);
    }
}

/// One link of a member, or all of them; or its link to the clients.
fn slow_links(all: &mut Schedule<'_>) {
    let member = all.member();
    let (latency, jitter) = (all.timeouts(2, 120), all.timeouts(0, 50));
    let loss = one_of(all.random, ["0", "0", "0.05", "0.3"]);
    let ends = match all.random.below(5) {
        0 => vec!["outside".to_owned()],
        1 | 2 => vec![etcd(all.other(member))],
        _ => all.others(member).into_iter().map(etcd).collect(),
    };
    let lasting = all.timeouts(200, 1_200);
    for end in ends {
        let how = format!("latency: \"{latency}\", jitter: \"{jitter}\", loss: {loss}");
        all.fault("slow_link", &format!("{}, {end}, {how}", etcd(member)), lasting);
    }
}

fn disturbed_messages(all: &mut Schedule<'_>) {
    let (target, lasting) = (all.target(), all.timeouts(300, 1_500));
    disturb_messages(all, Some(&target), lasting);
}

/// Duplicates or reorders the Raft messages of one member, or of all.
pub(super) fn disturb_messages(all: &mut Schedule<'_>, target: Option<&str>, lasting: Span) {
    let word = one_of(all.random, ["duplicate_messages", "duplicate_messages", "reorder_messages"]);
    let (share, delay) = (one_of(all.random, ["0.1", "0.3", "0.6"]), all.timeouts(5, 200));
    let target = target.map(|target| format!("target: {target}, ")).unwrap_or_default();
    all.fault(word, &format!("{target}share: {share}, delay: \"{delay}\""), lasting);
}

/// Each new leader is struck soon after its election.
fn leader_hunt(all: &mut Schedule<'_>) {
    let word = one_of(all.random, ["crash", "pause", "partition", "partition"]);
    let everybody = side(&all.topology.everybody());
    for _ in 0..all.random.between(2, 5) {
        let cut = directed(all, &format!("[{LEADER}]"), &everybody);
        all.fault_for(word, if word == "partition" { &cut } else { LEADER }, (150, 400));
        all.wait(150, 350);
    }
}

/// An election over slow links, so that it has several candidates, while its voters restart.
fn slow_election(all: &mut Schedule<'_>) {
    let lasting = all.timeouts(500, 800);
    all.make_room(lasting);
    let delay = all.timeouts(80, 200);
    all.fault("reorder_messages", &format!("share: 1, delay: \"{delay}\""), lasting);
    all.fault_for("crash", LEADER, (1, 10));
    all.wait(80, 150);
    for _ in 0..all.random.between(4, 12) {
        let member = all.member();
        all.fault_for("crash", &etcd(member), (1, 4));
        all.wait(5, 70);
    }
}

/// Nobody hears the leader any more, while late copies of old answers tell it that it still leads.
/// It hears nothing of the minority, from which its successor may come.
pub(super) fn muted_leader(all: &mut Schedule<'_>) {
    let (delay, lasting) = (all.timeouts(400, 700), all.timeouts(400, 600));
    all.make_room(delay + lasting);
    let leader = all.topology.members;
    all.etcdctl(&format!("move-leader etcd-{leader}"));
    all.fault("duplicate_messages", &format!("share: 1, delay: \"{delay}\""), lasting);
    all.wait(150, 300);
    let (one, minority) = (side(&[leader]), all.topology.minority().rev().collect::<Vec<_>>());
    let others = side(&all.others(leader));
    all.fault("partition", &format!("{one}, {others}, one_way: true"), lasting);
    if !minority.is_empty() {
        all.fault("partition", &format!("{one}, {}", side(&minority)), lasting);
    }
}

/// The leader is cut off and paused, and goes on before it can hear of its successor.
pub(super) fn frozen_leader(all: &mut Schedule<'_>) {
    all.wait(100, 300);
    let everybody = side(&all.topology.everybody());
    all.fault_for("partition", &format!("[{LEADER}], {everybody}"), (500, 600));
    all.fault_for("pause", LEADER, (200, 400));
}

/// Two members are cut off in turn, while the others catch up slowly, so that each of the two leads
/// with entries of earlier terms that no quorum has.
///
/// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 8.
pub(super) fn alternating_leaders(all: &mut Schedule<'_>) {
    let length = all.timeouts(2_000, 2_400);
    all.make_room(length);
    let first = all.member();
    let second = all.other(first);
    let slow: Vec<u64> = all.others(first).into_iter().filter(|own| *own != second).collect();
    let fsync = all.timeouts(8, 25);
    all.etcdctl(&format!("move-leader etcd-{first}"));
    for member in slow {
        all.fault("slow_disk", &format!("{}, \"{fsync}\"", etcd(member)), length);
    }
    all.wait(100, 400);
    for member in [first, second].into_iter().cycle().take(6) {
        let (others, lasting) = (side(&all.others(member)), all.timeouts(250, 400));
        all.fault("partition", &format!("[{}], {others}", etcd(member)), lasting);
        all.now += lasting;
    }
}

/// The faults end with an election among members whose logs differ.
pub(super) fn end_without_a_leader(all: &mut Schedule<'_>) {
    let lasting = all.timeouts(50, 100);
    all.before_the_end(lasting);
    let member = all.member();
    all.fault("partition", &format!("[{}], {}", etcd(member), side(&all.others(member))), lasting);
    all.before_the_end(Span::millis(10));
    all.fault("crash", LEADER, lasting);
}
