//! The `etcd` storm runs a standalone etcd cluster with client load, faults and membership changes, and
//! checks the guarantees of Raft and etcd.
//!
//! Source: etcd-io/etcd:tests/robustness; tigerbeetle/tigerbeetle:src/vopr.zig.
//!
//! | File | Contents |
//! |---|---|
//! | `topology` | members, settings and shrink candidates |
//! | `schedule` | the client load and the choice of fault patterns |
//! | `faults` | fault patterns |
//! | `membership` | membership changes and data loss |
//! | `ending` | recovery and liveness checks |
//! | `situations` | detection of rare situations |
//!
//! A run draws the following:
//!
//! - Members: 1 to 7, most often 3 or 5. One may become a learner after 6 s.
//! - Settings: An election timeout of 500 ms or 1 s; pre-vote and the initial tick advance on or off. Some runs take
//!   a snapshot every 5 to 100 entries, and some limit the size of appends and the number in flight. Of the runs
//!   without an injected bug, 12 % use lease reads.
//! - Load: 5 to 45 operations per second on 1 to 20 keys, in one of five mixes, with up to two watchers.
//! - Faults: One to nine patterns, each 2 to 8 times a minute. A quarter of the runs with several members also
//!   duplicate or reorder messages throughout.
//!
//! Instead of this mix, 15 % of the runs have three members, a busy load and only one pattern: a muted leader, a
//! paused leader, or alternating leaders.
//!
//! These are the patterns:
//!
//! - Processes: A crash, pause or orderly stop; restarts within 100 ms; a power loss of all members.
//! - Disks and clocks: Slow, torn and full disks; drift and jumps.
//! - Network: Two-way, one-way, bridge and flapping partitions; slow and lossy links; duplicated and reordered
//!   messages.
//! - Faults of new leaders: Each new leader crashes, pauses or is cut off.
//! - Paused leader: The leader is cut off and paused, and resumes before it learns of its successor. This pattern
//!   occurs only by itself.
//! - Slow election: Voters restart while vote requests are in flight.
//! - Muted leader: The leader's messages are dropped, while late copies of old answers still reach it.
//! - Alternating leaders: Two members are cut off in turn while the others catch up slowly, as in figure 8 of the
//!   Raft paper.
//! - Maintenance: `move-leader`, `compact`, `defrag`.
//! - Membership: A member is replaced, as a voter or a learner, while another is away; two changes at once; a lost,
//!   corrupt or old disk.
//! - Resizing: In a tenth of the runs, in place of Membership, the cluster shrinks to two members or to one, and
//!   grows again.
//!
//! Only a fixed minority loses its data, so the others are a quorum of every configuration. A cluster grows at most
//! to its first size.

mod ending;
mod faults;
mod membership;
mod schedule;
mod situations;
mod topology;

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::observe::PropertyViolation;
use crate::runner::{Run, describe_etcd_violation};
use crate::ui_texts::Lang;
use crate::wire::etcd_properties::Property;

use super::draw::sample_bool_with_percent;
use super::plan::StormPlan;
use super::{StormKind, StormViolation};
use schedule::MembershipMode;
use topology::EtcdTopology;

pub(super) const KIND: StormKind = StormKind {
    name: "etcd",
    time: Span::secs(30),
    situations: situations::ALL,
    generate: generate_plan,
};

/// The earliest step time, by which the first leader is elected.
const START: Span = Span::secs(2);

fn generate_plan(rng: &mut Stream, time: Span) -> StormPlan {
    let mut topology = EtcdTopology::generate(rng);
    let mut steps = schedule::generate_steps(rng, &topology, time, MembershipMode::Replaced);
    if sample_bool_with_percent(rng, 15) {
        topology = topology.adapt_for_single_pattern(rng);
        steps = schedule::generate_single_pattern(rng, &topology, time);
    } else if sample_bool_with_percent(rng, 12) {
        steps = schedule::generate_steps(rng, &topology, time, MembershipMode::Resized);
    }
    topology.lease_reads = sample_bool_with_percent(rng, 12);
    StormPlan::new(Arc::new(topology), steps)
}

/// Adds the safety violations that are not an expected result of a fault. Once a stale disk has caused the
/// history to diverge, no etcd or Kubernetes guarantee applies.
pub(super) fn add_safety_violations(run: &Run, violations: &mut Vec<StormViolation>) {
    let log_properties = [
        Property::ElectionSafety,
        Property::LogMatching,
        Property::LeaderCompleteness,
        Property::StateMachineSafety,
    ];
    let splits = |broken: &&PropertyViolation| {
        broken.excuse.is_some() && log_properties.contains(&broken.property)
    };
    if let Some(split) = run.broken_properties().iter().filter(splits).map(|broken| broken.at).min()
    {
        violations.retain(|violation| violation.at_ns < split.as_nanos());
    }
    for broken in run.broken_properties().iter().filter(|broken| broken.excuse.is_none()) {
        let property = broken.property.name().to_owned();
        if violations.iter().all(|violation| violation.property != property) {
            let (at_ns, seen) = (broken.at.as_nanos(), describe_etcd_violation(broken, Lang::En));
            let seen_in_turkish = Some(describe_etcd_violation(broken, Lang::Tr));
            violations.push(StormViolation { property, at_ns, seen, seen_in_turkish });
        }
    }
}
