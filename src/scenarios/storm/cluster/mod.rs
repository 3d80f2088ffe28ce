//! The `cluster` storm: workloads and users' actions under faults, checked against Kubernetes' own
//! guarantees.
//!
//! | File | Contents |
//! |---|---|
//! | `topology` | machines and settings, and their shrinking |
//! | `workloads` | the workloads and their manifests |
//! | `steps` | faults, user actions and etcd membership changes |
//! | `ending` | final repairs and checks |
//! | `situations` | the rare situations |

mod ending;
mod situations;
mod steps;
mod topology;
mod workloads;

use std::sync::Arc;

use crate::kernel::{Span, Stream};

use super::StormKind;
use super::plan::StormPlan;
use topology::ClusterTopology;

pub(super) const KIND: StormKind = StormKind {
    name: "cluster",
    time: Span::secs(60),
    situations: situations::ALL,
    generate: generate_plan,
};

/// The earliest step time, by which most pods are ready.
const START: Span = Span::secs(15);

fn generate_plan(rng: &mut Stream, time: Span) -> StormPlan {
    let topology = Arc::new(ClusterTopology::generate(rng));
    let steps = steps::generate_steps(rng, &topology, time);
    StormPlan::new(topology, steps)
}
