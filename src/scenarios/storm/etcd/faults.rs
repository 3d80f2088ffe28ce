//! Fault patterns for processes, disks, clocks and the network.
//!
//! Durations are percentages of the election timeout.

use crate::kernel::Span;
use crate::storm::draw::{pick_random_value, sample_bool_with_percent};

use super::schedule::{FaultPattern, FaultSchedule, LEADER, etcd_target, format_member_list};

/// The patterns for any cluster, with their weights.
pub(super) const PATTERNS: &[(FaultPattern, usize)] = &[
    (schedule_process_fault, 4),
    (schedule_quick_restarts, 2),
    (schedule_power_loss, 2),
    (schedule_slow_disks, 3),
    (schedule_disk_failure, 2),
    (schedule_clock_fault, 2),
    (schedule_maintenance, 2),
];

/// The patterns that need at least two members.
pub(super) const NETWORK_PATTERNS: &[(FaultPattern, usize)] = &[
    (inject_partition, 4),
    (inject_flapping_partition, 2),
    (schedule_slow_links, 3),
    (schedule_message_faults, 2),
    (fault_each_new_leader, 4),
    (schedule_slow_election, 4),
    (one_way_isolated_leader, 4),
];

fn schedule_process_fault(schedule: &mut FaultSchedule<'_>) {
    let word = pick_random_value(schedule.rng, ["crash", "crash", "pause", "pause", "stop_member"]);
    let target = schedule.random_target();
    schedule.push_random_duration_fault(word, &target, (20, 700));
}

/// Members restart before any timeout fires, losing their unsynced data.
fn schedule_quick_restarts(schedule: &mut FaultSchedule<'_>) {
    for _ in 0..schedule.rng.between(2, 6) {
        let target = schedule.random_target();
        schedule.push_random_duration_fault("crash", &target, (1, 10));
        schedule.advance_by_random_duration(2, 100);
    }
}

/// All members go down at once, and come back one by one.
fn schedule_power_loss(schedule: &mut FaultSchedule<'_>) {
    let is_torn = sample_bool_with_percent(schedule.rng, 30);
    for member in schedule.topology.all_members() {
        schedule.push_random_duration_fault(
            if is_torn { "torn_write" } else { "crash" },
            &etcd_target(member),
            (10, 300),
        );
    }
}

fn schedule_slow_disks(schedule: &mut FaultSchedule<'_>) {
    let fsync = pick_random_value(schedule.rng, [20, 50, 120, 400, 1_500, 4_000, 9_000]);
    let (duration, first) = (schedule.random_duration(200, 1_500), schedule.random_member());
    let share = pick_random_value(schedule.rng, [0, 50, 100]);
    for member in schedule.topology.all_members() {
        if member == first || sample_bool_with_percent(schedule.rng, share) {
            schedule.push_timed_fault(
                "slow_disk",
                &format!("{}, \"{fsync}ms\"", etcd_target(member)),
                duration,
            );
        }
    }
}

fn schedule_disk_failure(schedule: &mut FaultSchedule<'_>) {
    let (word, target) = (
        pick_random_value(schedule.rng, ["torn_write", "full_etcd_disk"]),
        schedule.random_target(),
    );
    schedule.push_random_duration_fault(word, &target, (30, 500));
}

fn schedule_clock_fault(schedule: &mut FaultSchedule<'_>) {
    let target = schedule.random_target();
    if sample_bool_with_percent(schedule.rng, 60) {
        let direction = pick_random_value(schedule.rng, ["faster", "slower"]);
        let share = pick_random_value(schedule.rng, ["0.05", "0.5", "0.9"]);
        schedule.push_random_duration_fault(
            "clock_drift",
            &format!("{target}, {direction}: {share}"),
            (200, 1_500),
        );
    } else {
        let (back, monotonic) = (
            sample_bool_with_percent(schedule.rng, 50),
            sample_bool_with_percent(schedule.rng, 70),
        );
        let offset = schedule.random_duration(50, 400);
        schedule.push_fault(&format!(
            "clock_jump({target}, by: \"{offset}\", back: {back}, monotonic: {monotonic})"
        ));
    }
}

fn schedule_maintenance(schedule: &mut FaultSchedule<'_>) {
    let member = schedule.random_member();
    match schedule.rng.below(4) {
        0 => schedule.push_etcdctl_step(&format!("defrag --endpoints=etcd-{member}")),
        1 => schedule.push_etcdctl_step("compact $rev"),
        _ => schedule.push_etcdctl_step(&format!("move-leader etcd-{member}")),
    }
}

/// Generates partition arguments. Members on neither side can reach both sides.
fn random_partition(schedule: &mut FaultSchedule<'_>) -> String {
    let first = schedule.random_member();
    let second = schedule.random_peer(first);
    let choices = pick_random_value(schedule.rng, [[1, 1], [0, 1], [0, 1], [1, 2], [2, 2]]);
    let mut sides = [Vec::new(), Vec::new(), Vec::new()];
    for member in schedule.topology.all_members() {
        let index = match member {
            _ if member == first => 0,
            _ if member == second => 1,
            _ => pick_random_value(schedule.rng, choices),
        };
        sides[index].push(member);
    }
    let [left, right, _bridge] = sides;
    with_random_direction(schedule, &format_member_list(&left), &format_member_list(&right))
}

/// Randomly makes the partition one-way or two-way.
fn with_random_direction(schedule: &mut FaultSchedule<'_>, left: &str, right: &str) -> String {
    match schedule.rng.below(4) {
        0 => format!("{left}, {right}, one_way: true"),
        1 => format!("{right}, {left}, one_way: true"),
        _ => format!("{left}, {right}"),
    }
}

fn inject_partition(schedule: &mut FaultSchedule<'_>) {
    let cut = random_partition(schedule);
    schedule.push_random_duration_fault("partition", &cut, (100, 1_000));
}

fn inject_flapping_partition(schedule: &mut FaultSchedule<'_>) {
    let (cut, period) = (random_partition(schedule), schedule.random_duration(40, 300));
    for _ in 0..schedule.rng.between(3, 6) {
        schedule.push_timed_fault("partition", &cut, period);
        schedule.now += period;
        schedule.advance_by_random_duration(5, 100);
    }
}

/// Slows one peer link of a member, all of its peer links, or its client link.
fn schedule_slow_links(schedule: &mut FaultSchedule<'_>) {
    let member = schedule.random_member();
    let (latency, jitter) = (schedule.random_duration(2, 120), schedule.random_duration(0, 50));
    let loss = pick_random_value(schedule.rng, ["0", "0", "0.05", "0.3"]);
    let ends = match schedule.rng.below(5) {
        0 => vec!["outside".to_owned()],
        1 | 2 => vec![etcd_target(schedule.random_peer(member))],
        _ => schedule.other_members(member).into_iter().map(etcd_target).collect(),
    };
    let duration = schedule.random_duration(200, 1_200);
    for end in ends {
        let options = format!("latency: \"{latency}\", jitter: \"{jitter}\", loss: {loss}");
        schedule.push_timed_fault(
            "slow_link",
            &format!("{}, {end}, {options}", etcd_target(member)),
            duration,
        );
    }
}

fn schedule_message_faults(schedule: &mut FaultSchedule<'_>) {
    let (target, duration) = (schedule.random_target(), schedule.random_duration(300, 1_500));
    duplicate_or_reorder(schedule, Some(&target), duration);
}

/// Duplicates or reorders the Raft messages of one member, or of all.
pub(super) fn duplicate_or_reorder(
    schedule: &mut FaultSchedule<'_>,
    target: Option<&str>,
    duration: Span,
) {
    let word = pick_random_value(
        schedule.rng,
        ["duplicate_messages", "duplicate_messages", "reorder_messages"],
    );
    let (share, delay) =
        (pick_random_value(schedule.rng, ["0.1", "0.3", "0.6"]), schedule.random_duration(5, 200));
    let target = target.map(|target| format!("target: {target}, ")).unwrap_or_default();
    schedule.push_timed_fault(
        word,
        &format!("{target}share: {share}, delay: \"{delay}\""),
        duration,
    );
}

/// Injects a fault into each new leader soon after its election.
fn fault_each_new_leader(schedule: &mut FaultSchedule<'_>) {
    let word = pick_random_value(schedule.rng, ["crash", "pause", "partition", "partition"]);
    let members = format_member_list(&schedule.topology.all_members());
    for _ in 0..schedule.rng.between(2, 5) {
        let cut = with_random_direction(schedule, &format!("[{LEADER}]"), &members);
        schedule.push_random_duration_fault(
            word,
            if word == "partition" { &cut } else { LEADER },
            (150, 400),
        );
        schedule.advance_by_random_duration(150, 350);
    }
}

/// Slows the links so that an election has several candidates, and restarts voters during it.
fn schedule_slow_election(schedule: &mut FaultSchedule<'_>) {
    let duration = schedule.random_duration(500, 800);
    schedule.reserve_time(duration);
    let delay = schedule.random_duration(80, 200);
    schedule.push_timed_fault(
        "reorder_messages",
        &format!("share: 1, delay: \"{delay}\""),
        duration,
    );
    schedule.push_random_duration_fault("crash", LEADER, (1, 10));
    schedule.advance_by_random_duration(80, 150);
    for _ in 0..schedule.rng.between(4, 12) {
        let member = schedule.random_member();
        schedule.push_random_duration_fault("crash", &etcd_target(member), (1, 4));
        schedule.advance_by_random_duration(5, 70);
    }
}

/// Drops the leader's outgoing messages, while delayed duplicate responses make it appear to still have a
/// quorum. The leader is fully partitioned from the minority members, one of which may become the next
/// leader.
pub(super) fn one_way_isolated_leader(schedule: &mut FaultSchedule<'_>) {
    let (delay, duration) =
        (schedule.random_duration(400, 700), schedule.random_duration(400, 600));
    schedule.reserve_time(delay + duration);
    let leader = schedule.topology.members;
    schedule.push_etcdctl_step(&format!("move-leader etcd-{leader}"));
    schedule.push_timed_fault(
        "duplicate_messages",
        &format!("share: 1, delay: \"{delay}\""),
        duration,
    );
    schedule.advance_by_random_duration(150, 300);
    let (isolated, minority) = (
        format_member_list(&[leader]),
        schedule.topology.minority_members().rev().collect::<Vec<_>>(),
    );
    let others = format_member_list(&schedule.other_members(leader));
    schedule.push_timed_fault(
        "partition",
        &format!("{isolated}, {others}, one_way: true"),
        duration,
    );
    if !minority.is_empty() {
        schedule.push_timed_fault(
            "partition",
            &format!("{isolated}, {}", format_member_list(&minority)),
            duration,
        );
    }
}

/// Partitions and pauses the leader, then resumes it before it learns that a new leader was elected.
pub(super) fn schedule_leader_pause(schedule: &mut FaultSchedule<'_>) {
    schedule.advance_by_random_duration(100, 300);
    let members = format_member_list(&schedule.topology.all_members());
    schedule.push_random_duration_fault("partition", &format!("[{LEADER}], {members}"), (500, 600));
    schedule.push_random_duration_fault("pause", LEADER, (200, 400));
}

/// Isolates two members alternately while the others catch up slowly, so that each becomes leader with
/// uncommitted entries from earlier terms.
///
/// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 8.
pub(super) fn schedule_alternating_leaders(schedule: &mut FaultSchedule<'_>) {
    let length = schedule.random_duration(2_000, 2_400);
    schedule.reserve_time(length);
    let first = schedule.random_member();
    let second = schedule.random_peer(first);
    let slow: Vec<u64> =
        schedule.other_members(first).into_iter().filter(|member| *member != second).collect();
    let fsync = schedule.random_duration(8, 25);
    schedule.push_etcdctl_step(&format!("move-leader etcd-{first}"));
    for member in slow {
        schedule.push_timed_fault(
            "slow_disk",
            &format!("{}, \"{fsync}\"", etcd_target(member)),
            length,
        );
    }
    schedule.advance_by_random_duration(100, 400);
    for member in [first, second].into_iter().cycle().take(6) {
        let (others, duration) = (
            format_member_list(&schedule.other_members(member)),
            schedule.random_duration(250, 400),
        );
        schedule.push_timed_fault(
            "partition",
            &format!("[{}], {others}", etcd_target(member)),
            duration,
        );
        schedule.now += duration;
    }
}

/// Ends the fault sequence by forcing an election among members whose logs differ.
pub(super) fn end_without_a_leader(schedule: &mut FaultSchedule<'_>) {
    let duration = schedule.random_duration(50, 100);
    schedule.start_before_end(duration);
    let member = schedule.random_member();
    schedule.push_timed_fault(
        "partition",
        &format!(
            "[{}], {}",
            etcd_target(member),
            format_member_list(&schedule.other_members(member))
        ),
        duration,
    );
    schedule.start_before_end(Span::millis(10));
    schedule.push_timed_fault("crash", LEADER, duration);
}
