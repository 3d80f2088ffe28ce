//! The states of a replay in which a problem cannot show.
//!
//! Without the recovery of its node, a database never starts, and so never misses an order. That replay lacks
//! the problem, but does not prove that the recovery caused it.

use crate::api::{Kind, ObjectKey, Str};
use crate::cluster::ElectionGroup;
use crate::explanation::Condition;
use crate::explanation::explainer::Explainer;
use crate::runner::Run;
use crate::simulation_texts::Lang;

use super::sighting::Sighting;

/// What may keep a replay from showing a problem.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Obstacles {
    /// The control plane does not work, so commands fail and statuses are stale.
    pub(super) has_outage: bool,
    /// The diagnosis of the problem's object reports something that would hide the problem.
    pub(super) has_other_problem: bool,
    /// The problem is a loss of requests, and no request has ended.
    pub(super) lacks_requests: bool,
    /// The problem is lost data, and no pod that could miss it is ready.
    pub(super) lacks_ready_pod: bool,
}

impl Obstacles {
    pub(super) const fn is_any(self) -> bool {
        self.has_outage || self.has_other_problem || self.lacks_requests || self.lacks_ready_pod
    }
}

impl Sighting {
    /// Whether this replay has an obstacle that the unchanged replay, which shows the problem, does not have.
    pub(super) fn has_new_obstacle(&self, unchanged: &Sighting) -> bool {
        self.obstacles.has_outage && !unchanged.obstacles.has_outage
            || self.obstacles.has_other_problem && self.class != unchanged.class
            || self.obstacles.lacks_requests && !unchanged.obstacles.lacks_requests
            || self.obstacles.lacks_ready_pod && !unchanged.obstacles.lacks_ready_pod
    }
}

/// Whether the control plane has an outage that no election will end.
pub(super) fn has_lasting_outage(run: &Run) -> bool {
    let Some(explainer) = Explainer::new(run, Lang::En) else { return false };
    let has_no_process = |group| {
        let members = explainer.members(group);
        !members.is_empty() && !members.iter().any(|slot| explainer.is_running(*slot))
    };
    explainer.write_outage().is_some_and(|outage| outage.condition != Condition::NoEtcdLeader)
        || has_no_process(ElectionGroup::Scheduler)
        || has_no_process(ElectionGroup::Controllers)
}

/// Whether a workload or a Service has a ready pod that is not terminating.
pub(super) fn has_ready_pod(run: &Run, kind: Kind, key: &ObjectKey) -> bool {
    let Some(observation) = run.seen() else { return false };
    let pods = observation.model.pods_of(kind, key);
    pods.iter().any(|pod| pod.is_ready() && !pod.metadata.is_terminating())
}

/// The number of requests of a client, or of all clients, that were served or lost.
pub(super) fn finished_requests(run: &Run, client: Option<&Str>) -> u64 {
    let clients = run.seen().into_iter().flat_map(|observation| &observation.metrics.clients);
    let counted = clients.filter(|(name, _)| client.is_none_or(|client| client == *name));
    counted.map(|(_, counts)| counts.served + counts.lost()).sum()
}
