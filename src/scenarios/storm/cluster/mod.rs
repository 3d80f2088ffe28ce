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
//!
//! A run draws the following:
//!
//! - Control plane: 1 to 3 machines; 1, 3 or 5 etcd members, stacked or external.
//! - Nodes: 2 to 5 in up to 3 zones, with just enough CPU for all pods while every node works.
//! - Settings: Mostly shorter grace periods, tolerations and backoffs, so that their effects meet other faults;
//!   etcd's heartbeat, snapshots and compaction.
//! - Workloads: One or two Deployments, and possibly a StatefulSet, a DaemonSet, a Job and a bare pod; with or
//!   without Services, probes, budgets, finalizers and volumes.
//! - User actions: Scaling, rollouts, rollbacks, drains, taints; background, foreground and forced deletions.
//! - Faults: Each run enables about half of the kinds of fault. A fifth of its faults instead isolate a node, or
//!   pause or crash a leader.
//! - etcd's members: With three or more, one member may be replaced during the faults. Only that one may lose its
//!   data, because losing two could cost the quorum permanently.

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
