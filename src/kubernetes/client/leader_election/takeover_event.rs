//! The `LeaderElection` Event of a candidate that takes over a Lease.
//!
//! Simplified: the first leader of a run writes none, because that would shift the etcd revisions of
//! every run. A leader that loses its Lease exits before it writes "stopped leading".
//! Source: kubernetes/client-go:tools/leaderelection/resourcelock/leaselock.go `RecordEvent`.

use crate::api::{Kind, ObjectReference, Str};
use crate::wire::Cx;
use crate::{ApiClient, EventDetails, EventRecorder, EventsConfig};

use super::LeaderElector;

impl LeaderElector {
    /// Records that this candidate has just become the leader, if another one led before.
    pub fn record_takeover<T: Clone + std::fmt::Debug>(
        &self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
        component: Str,
    ) {
        if let Some(lease) = &self.observed
            && lease.spec.lease_transitions > 0
        {
            let involved = ObjectReference::to(Kind::Lease, &lease.metadata);
            let message = format!("{} became leader", self.identity);
            // The recorder need not be kept: it hands an addition to the client at once, and no identity
            // wins twice.
            let mut recorder = EventRecorder::new(EventsConfig::new(component, Str::new()));
            recorder.record(cx, client, &involved, EventDetails::normal("LeaderElection", message));
        }
    }
}
