//! The `etcd` storm: etcd alone under a client load, faults and membership changes, checked against
//! the properties of Raft and etcd.
//!
//! Source: etcd-io/etcd:tests/robustness; tigerbeetle/tigerbeetle:src/vopr.zig.
//!
//! | file | what lives there |
//! |---|---|
//! | `topology` | members and settings, and the smaller ones |
//! | `schedule` | a run's load and its mix of patterns |
//! | `faults` | the patterns of faults |
//! | `membership` | the patterns that change or destroy members |
//! | `ending` | the healing and the checks of liveness |
//! | `situations` | the rare situations |

mod ending;
mod faults;
mod membership;
mod schedule;
mod situations;
mod topology;

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::lab::{Run, etcd_evidence};
use crate::observe::BrokenProperty;
use crate::texts::Lang;
use crate::wire::etcd_properties::Property;

use super::draw::percent;
use super::plan::Plan;
use super::{Kind, Violation};
use schedule::Members;
use topology::Topology;

pub(super) const KIND: Kind =
    Kind { name: "etcd", time: Span::secs(30), situations: situations::ALL, draw };

/// The first step may come when the first leader is elected.
const START: Span = Span::secs(2);

fn draw(random: &mut Stream, time: Span) -> Plan {
    let mut topology = Topology::draw(random);
    let mut steps = schedule::draw(random, &topology, time, Members::Replaced);
    if percent(random, 15) {
        topology = topology.for_one_pattern(random);
        steps = schedule::draw_one_pattern(random, &topology, time);
    } else if percent(random, 12) {
        steps = schedule::draw(random, &topology, time, Members::Resized);
    }
    topology.lease_reads = percent(random, 12);
    Plan::new(Arc::new(topology), steps)
}

/// Adds the safety properties that a run has broken without an excuse. Once an old disk has split the
/// history, neither etcd nor Kubernetes above it promises anything.
pub(super) fn judge(run: &Run, violations: &mut Vec<Violation>) {
    let of_history = [
        Property::ElectionSafety,
        Property::LogMatching,
        Property::LeaderCompleteness,
        Property::StateMachineSafety,
    ];
    let splits = |own: &&BrokenProperty| own.excuse.is_some() && of_history.contains(&own.property);
    if let Some(split) = run.broken_properties().iter().filter(splits).map(|own| own.at).min() {
        violations.retain(|own| own.at_ns < split.as_nanos());
    }
    for broken in run.broken_properties().iter().filter(|own| own.excuse.is_none()) {
        let property = broken.property.name().to_owned();
        if violations.iter().all(|own| own.property != property) {
            let (at_ns, seen) = (broken.at.as_nanos(), etcd_evidence(broken, Lang::En));
            let seen_in_turkish = Some(etcd_evidence(broken, Lang::Tr));
            violations.push(Violation { property, at_ns, seen, seen_in_turkish });
        }
    }
}
