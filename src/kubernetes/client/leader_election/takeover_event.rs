//! The `LeaderElection` Event of a candidate that takes over a Lease.
//!
//! Simplified: the first leader of a run records no Event, because that would shift the etcd revisions of
//! every run. A leader that loses its Lease exits before it records "stopped leading".
//! Source: kubernetes/client-go:tools/leaderelection/resourcelock/leaselock.go `RecordEvent`.

use crate::api::{Kind, ObjectReference, Str};
use crate::wire::Cx;
use crate::{ApiClient, EventDetails, EventRecorder, EventsConfig};

use super::LeaderElector;

impl LeaderElector {
    /// Records a `LeaderElection` Event for this candidate, unless it is the first holder of the Lease.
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
            // A temporary recorder is enough: it passes this Event to the client immediately, and there are
            // no repeats to aggregate, because each identity becomes leader at most once.
            let mut recorder = EventRecorder::new(EventsConfig::new(component, Str::new()));
            recorder.record(cx, client, &involved, EventDetails::normal("LeaderElection", message));
        }
    }
}
