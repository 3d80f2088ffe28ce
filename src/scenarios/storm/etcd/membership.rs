//! Fault patterns that change membership or destroy data. All except `resize` affect only the minority.

use crate::kernel::Span;
use crate::storm::draw::{pick_random_value, sample_bool_with_percent};
use crate::storm::plan::StormStep;

use super::schedule::{FaultPattern, FaultSchedule, etcd_target, format_member_list};

/// The membership patterns with their weights.
pub(super) const PATTERNS: &[(FaultPattern, usize)] =
    &[(replace_member, 5), (schedule_concurrent_changes, 2), (restore_stale_disk, 2)];

/// etcd rejects most membership changes until its members have been connected for five seconds.
pub(super) const HEALTHY_AT: Span = Span::secs(6);

/// The faults after which a member must be replaced.
const DESTROYS_DATA: [&str; 3] = ["lose_disk", "corrupt_disk", "old_disk"];

/// The member whose data a step destroys.
pub(super) fn destroyed_member(step: &StormStep) -> Option<u64> {
    step.fault.as_ref().filter(|fault| DESTROYS_DATA.contains(&fault.word()))?;
    digit_after(&step.source, "etcd(")
}

/// The member that a step adds, promotes or removes.
pub(super) fn changed_member(step: &StormStep) -> Option<u64> {
    digit_after(step.source.strip_prefix("etcdctl(\"member ")?, " etcd-")
}

fn digit_after(source: &str, start: &str) -> Option<u64> {
    source.split_once(start)?.1.get(..1)?.parse().ok()
}

fn random_minority_member(schedule: &mut FaultSchedule<'_>) -> u64 {
    schedule.rng.between(1, *schedule.topology.minority_members().end())
}

/// Makes a member a learner as early as etcd allows.
pub(super) fn begin_with_a_learner(schedule: &mut FaultSchedule<'_>) {
    schedule.now = HEALTHY_AT;
    schedule.push_etcdctl_step("member remove etcd-1");
    schedule.now += Span::millis(200);
    schedule.push_etcdctl_step("member add etcd-1 --learner");
    schedule.now += Span::millis(200);
    schedule.push_action("recover(etcd(1))".to_owned());
}

/// Replaces a member, sometimes while another is down, and sometimes destroys its new disk too.
fn replace_member(schedule: &mut FaultSchedule<'_>) {
    schedule.reserve_time(Span::secs(10));
    schedule.now = schedule.now.max(HEALTHY_AT);
    let (member, as_learner) =
        (random_minority_member(schedule), sample_bool_with_percent(schedule.rng, 50));
    if sample_bool_with_percent(schedule.rng, 50) {
        let word = pick_random_value(schedule.rng, ["lose_disk", "corrupt_disk"]);
        schedule.push_fault(&format!("{word}({})", etcd_target(member)));
        schedule.advance_by_random_duration(50, 300);
    }
    schedule.push_etcdctl_step(&format!("member remove etcd-{member}"));
    schedule.advance_by_random_duration(10, 150);
    schedule.push_etcdctl_step(&format!(
        "member add etcd-{member}{}",
        if as_learner { " --learner" } else { "" }
    ));
    schedule.advance_by_random_duration(1, 100);
    let (other, duration) = (schedule.random_peer(member), schedule.random_duration(300, 900));
    match schedule.rng.below(3) {
        0 => schedule.push_timed_fault("crash", &etcd_target(other), duration),
        1 => {
            let cut = format!(
                "[{}], {}",
                etcd_target(other),
                format_member_list(&schedule.other_members(other))
            );
            schedule.push_timed_fault("partition", &cut, duration);
        }
        _ => {}
    }
    schedule.push_action(format!("recover({})", etcd_target(member)));
    schedule.advance_by_random_duration(50, 250);
    if as_learner {
        schedule.push_etcdctl_step(&format!("member promote etcd-{member}"));
    }
    if sample_bool_with_percent(schedule.rng, 50) {
        schedule.advance_by_random_duration(20, 200);
        schedule.push_fault(&format!("lose_disk({})", etcd_target(member)));
        schedule.advance_by_random_duration(10, 100);
        schedule.push_action(format!("recover({})", etcd_target(member)));
    }
}

/// The cluster shrinks to two members or to one, and grows again, one member at a time.
pub(super) fn resize_cluster(schedule: &mut FaultSchedule<'_>) {
    let leaving =
        1..=schedule.topology.members.saturating_sub(pick_random_value(schedule.rng, [1, 2, 2]));
    schedule.now = HEALTHY_AT;
    for member in leaving.clone() {
        schedule.push_etcdctl_step(&format!("member remove etcd-{member}"));
        schedule.advance_by_random_duration(1, 100);
    }
    for member in leaving.rev() {
        let learner = pick_random_value(schedule.rng, ["", " --learner"]);
        schedule.push_etcdctl_step(&format!("member add etcd-{member}{learner}"));
        schedule.advance_by_random_duration(1, 100);
        schedule.push_action(format!("recover({})", etcd_target(member)));
        schedule.advance_by_random_duration(20, 100);
        if !learner.is_empty() {
            schedule.push_etcdctl_step(&format!("member promote etcd-{member}"));
        }
        schedule.now += Span::secs(pick_random_value(schedule.rng, [0, 5, 5]));
    }
}

/// Runs two membership changes concurrently.
fn schedule_concurrent_changes(schedule: &mut FaultSchedule<'_>) {
    schedule.now = schedule.now.max(HEALTHY_AT);
    let members = [random_minority_member(schedule), random_minority_member(schedule)];
    for change in ["remove", "add"] {
        for member in members {
            schedule.push_etcdctl_step(&format!("member {change} etcd-{member}"));
            schedule.now += Span::millis(pick_random_value(schedule.rng, [0, 1, 5]));
        }
        schedule.advance_by_random_duration(50, 300);
    }
    for member in members {
        schedule.push_action(format!("recover({})", etcd_target(member)));
    }
}

/// Restores an outdated copy of a member's disk. This is outside Raft's fault model, so the checks tolerate
/// the violations that it causes, but no others.
fn restore_stale_disk(schedule: &mut FaultSchedule<'_>) {
    let (member, after) = (random_minority_member(schedule), schedule.random_duration(20, 500));
    schedule.reserve_time(after);
    schedule.push_fault(&format!("old_disk({}, after: \"{after}\")", etcd_target(member)));
}
