//! `ResourceQuota`: rejects writes that would exceed a namespace's quota.
//!
//! The new usage is first written to the quota with a conditional update, so two writes cannot both take the
//! remaining capacity. If the object is then rejected, the usage stays until the quota controller's next
//! sync.
//!
//! Simplified: upstream combines the pending quota usage updates of a namespace into one batch.
//! Source: kubernetes/apiserver:pkg/admission/plugin/resourcequota/{admission,controller}.go.

use crate::api::{Kind, Object, ResourceQuota};
use crate::wire::decision_reasons::AdmissionDenial;

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Operation, Plugin};

/// Whether a pod matches the `Terminating` quota scope. Setting a deadline moves a pod between scopes.
///
/// Source: kubernetes/kubernetes:pkg/quota/v1/evaluator/core/pods.go `Handles`.
fn has_deadline(object: &Object) -> bool {
    matches!(object, Object::Pod(pod) if pod.spec.active_deadline_seconds.is_some())
}

pub(super) struct ResourceQuotaPlugin;

impl Plugin for ResourceQuotaPlugin {
    /// Errors: `Forbidden` if a quota is exceeded or the usage cannot be determined.
    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let resizes = call.subresource == "resize";
        let Some(object) = object.filter(|_| call.subresource.is_empty() || resizes) else {
            return Ok(());
        };
        // These are the only kinds for which an update can increase quota usage.
        let can_grow = [Kind::Service, Kind::PersistentVolumeClaim].contains(&call.kind);
        let changes_scope = call.old.is_some_and(|old| has_deadline(old) != has_deadline(object));
        if call.operation == Operation::Update && !can_grow && !resizes && !changes_scope {
            return Ok(());
        }
        let mut first = None;
        for quota in call.list_in_namespace::<ResourceQuota>() {
            if call.has_completed_write(Kind::ResourceQuota, &quota.metadata.name) {
                continue;
            }
            let charged = quota.try_charge(object, call.old, call.now).map_err(|violation| {
                let name = &quota.metadata.name;
                forbidden(call.kind, &call.key.name, &violation.message(name))
                    .with_denial(AdmissionDenial::Quota(name.clone(), violation))
            })?;
            if let (Some(used), None) = (charged, &first) {
                let mut quota = ResourceQuota::clone(quota);
                quota.status.used = used;
                first = Some(Object::from(quota));
            }
        }
        first.map_or(Ok(()), |quota| Err(AdmissionStop::NeedsWrite(quota)))
    }
}
