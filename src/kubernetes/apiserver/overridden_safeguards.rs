//! Reports the writes with which a client overrides a safeguard: a forced deletion, or the removal of a finalizer.

use crate::api::{Kind, Object};
use crate::wire::Cx;
use crate::wire::api::ApiCall;
use crate::wire::step_reports::{SafeguardOverride, StepReport};

use super::in_flight_requests::InFlightRequest;

/// Call this once a write is authorized and admitted. `new` is `None` if it removes the object.
///
/// The report precedes the transaction, because a write can take effect although its response never arrives.
pub(super) fn report_overrides(
    cx: &mut Cx<'_>,
    call: &InFlightRequest,
    old: Option<&Object>,
    new: Option<&Object>,
) {
    let (Some(client), Some(old)) = (call.client, old) else { return };
    if call.is_dry_run() {
        return;
    }
    let client = call.external.is_none().then_some(client);
    let uid = old.meta().uid;

    if let ApiCall::Delete { options, .. } | ApiCall::Evict { options, .. } = &call.request.call {
        if old.kind() == Kind::Pod && options.grace_period_seconds == Some(0) {
            let what = SafeguardOverride::ForcedDeletion;
            cx.note(|| StepReport::Override { client, uid, what }.into());
        }
        return;
    }
    for finalizer in old.meta().finalizers.iter() {
        if new.is_none_or(|new| !new.meta().finalizers.contains(finalizer)) {
            let what = SafeguardOverride::FinalizerRemoval(finalizer.clone());
            cx.note(|| StepReport::Override { client, uid, what }.into());
        }
    }
}
