//! The step of a StatefulSet sync that writes the status.

use crate::api::Resource as _;
use crate::api::{Kind, StatefulSet};
use crate::wire::api::{ApiCall, ObjectPart};

use super::super::super::controller_trait::{
    CallResult, ControllerView, ReconcilePlan, refetched_object,
};
use super::{StatefulSetPhase, StatefulSetSync};

impl StatefulSetSync {
    /// Writes the status if it changed.
    pub(super) fn update_status(
        self: Box<Self>,
        view: &ControllerView<'_>,
        is_retry: bool,
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        if self.status == self.set.status {
            return self.delete_old_revisions(view);
        }
        let mut set = StatefulSet::clone(&self.set);
        set.status = self.status.clone();
        let call = ApiCall::Update { object: set.into(), part: ObjectPart::Status };
        self.send_calls(vec![call], StatefulSetPhase::UpdateStatus(is_retry))
    }

    pub(super) fn on_status_updated(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        is_retry: bool,
        results: &[CallResult],
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        if results.iter().all(Result::is_ok) {
            return self.delete_old_revisions(view);
        }
        if is_retry {
            self.failed = true;
            return self.finish_sync(view);
        }
        let call = ApiCall::Get { kind: Kind::StatefulSet, key: self.set.key() };
        self.send_calls(vec![call], StatefulSetPhase::Reread)
    }

    pub(super) fn on_refetched(
        mut self: Box<Self>,
        view: &ControllerView<'_>,
        results: &[CallResult],
    ) -> ReconcilePlan<Box<StatefulSetSync>> {
        let Some(fresh) = refetched_object(results, self.set.as_ref()) else {
            return ReconcilePlan::retry().with_events(self.events.said);
        };
        self.set = fresh.clone();
        self.update_status(view, true)
    }
}
