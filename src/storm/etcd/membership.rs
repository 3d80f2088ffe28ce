//! The patterns that change the members or destroy their data. All but `resize` touch only the minority.

use crate::kernel::Span;
use crate::storm::draw::{one_of, percent};
use crate::storm::plan::Step;

use super::schedule::{Pattern, Schedule, etcd, side};

/// With their weights.
pub(super) const PATTERNS: &[(Pattern, usize)] =
    &[(replacement, 5), (simultaneous_changes, 2), (old_disk, 2)];

/// etcd refuses most changes until its members have been connected for five seconds.
pub(super) const HEALTHY_AT: Span = Span::secs(6);

/// The faults after which a member must be replaced.
const DESTROYS_DATA: [&str; 3] = ["lose_disk", "corrupt_disk", "old_disk"];

/// The member whose data a step destroys.
pub(super) fn destroyed_by(step: &Step) -> Option<u64> {
    step.fault.as_ref().filter(|fault| DESTROYS_DATA.contains(&fault.word()))?;
    digit_after(&step.words, "etcd(")
}

/// The member that a step adds, promotes or removes.
pub(super) fn changed_by(step: &Step) -> Option<u64> {
    digit_after(step.words.strip_prefix("etcdctl(\"member ")?, " etcd-")
}

fn digit_after(words: &str, start: &str) -> Option<u64> {
    words.split_once(start)?.1.get(..1)?.parse().ok()
}

fn victim(all: &mut Schedule<'_>) -> u64 {
    all.random.between(1, *all.topology.minority().end())
}

/// A member is a learner from as early as etcd allows.
pub(super) fn begin_with_a_learner(all: &mut Schedule<'_>) {
    all.now = HEALTHY_AT;
    all.etcdctl("member remove etcd-1");
    all.now += Span::millis(200);
    all.etcdctl("member add etcd-1 --learner");
    all.now += Span::millis(200);
    all.act("recover(etcd(1))".to_owned());
}

/// A member is replaced, perhaps while another one is away, and perhaps loses its new disk too.
fn replacement(all: &mut Schedule<'_>) {
    all.make_room(Span::secs(10));
    all.now = all.now.max(HEALTHY_AT);
    let (member, as_learner) = (victim(all), percent(all.random, 50));
    if percent(all.random, 50) {
        let word = one_of(all.random, ["lose_disk", "corrupt_disk"]);
        all.strike(&format!("{word}({})", etcd(member)));
        all.wait(50, 300);
    }
    all.etcdctl(&format!("member remove etcd-{member}"));
    all.wait(10, 150);
    all.etcdctl(&format!("member add etcd-{member}{}", if as_learner { " --learner" } else { "" }));
    all.wait(1, 100);
    let (other, lasting) = (all.other(member), all.timeouts(300, 900));
    match all.random.below(3) {
        0 => all.fault("crash", &etcd(other), lasting),
        1 => {
            let cut = format!("[{}], {}", etcd(other), side(&all.others(other)));
            all.fault("partition", &cut, lasting);
        }
        _ => {}
    }
    all.act(format!("recover({})", etcd(member)));
    all.wait(50, 250);
    if as_learner {
        all.etcdctl(&format!("member promote etcd-{member}"));
    }
    if percent(all.random, 50) {
        all.wait(20, 200);
        all.strike(&format!("lose_disk({})", etcd(member)));
        all.wait(10, 100);
        all.act(format!("recover({})", etcd(member)));
    }
}

/// The cluster shrinks to two members or to one, and grows again, one member at a time.
pub(super) fn resize(all: &mut Schedule<'_>) {
    let leaving = 1..=all.topology.members.saturating_sub(one_of(all.random, [1, 2, 2]));
    all.now = HEALTHY_AT;
    for member in leaving.clone() {
        all.etcdctl(&format!("member remove etcd-{member}"));
        all.wait(1, 100);
    }
    for member in leaving.rev() {
        let learner = one_of(all.random, ["", " --learner"]);
        all.etcdctl(&format!("member add etcd-{member}{learner}"));
        all.wait(1, 100);
        all.act(format!("recover({})", etcd(member)));
        all.wait(20, 100);
        if !learner.is_empty() {
            all.etcdctl(&format!("member promote etcd-{member}"));
        }
        all.now += Span::secs(one_of(all.random, [0, 5, 5]));
    }
}

/// Two administrators change the members at the same time.
fn simultaneous_changes(all: &mut Schedule<'_>) {
    all.now = all.now.max(HEALTHY_AT);
    let members = [victim(all), victim(all)];
    for change in ["remove", "add"] {
        for member in members {
            all.etcdctl(&format!("member {change} etcd-{member}"));
            all.now += Span::millis(one_of(all.random, [0, 1, 5]));
        }
        all.wait(50, 300);
    }
    for member in members {
        all.act(format!("recover({})", etcd(member)));
    }
}

/// It is outside Raft's fault model, so the checks excuse what follows from it, and nothing else.
fn old_disk(all: &mut Schedule<'_>) {
    let (member, after) = (victim(all), all.timeouts(20, 500));
    all.make_room(after);
    all.strike(&format!("old_disk({}, after: \"{after}\")", etcd(member)));
}
