//! The `cluster` storm: workloads and users' actions under faults, checked against Kubernetes' own
//! guarantees.
//!
//! | file | what lives there |
//! |---|---|
//! | `topology` | machines and settings, and the smaller ones |
//! | `workloads` | the workloads and their manifests |
//! | `steps` | faults, user actions and changes of etcd's members |
//! | `ending` | the healing and the checks |
//! | `situations` | the rare situations |

mod ending;
mod situations;
mod steps;
mod topology;
mod workloads;

use std::sync::Arc;

use crate::kernel::{Span, Stream};

use super::Kind;
use super::plan::Plan;
use topology::Topology;

pub(super) const KIND: Kind =
    Kind { name: "cluster", time: Span::secs(60), situations: situations::ALL, draw };

/// The first step may come when most pods are ready.
const START: Span = Span::secs(15);

fn draw(random: &mut Stream, time: Span) -> Plan {
    let topology = Arc::new(Topology::draw(random));
    let steps = steps::draw(random, &topology, time);
    Plan::new(topology, steps)
}
