//! `ResourceQuota`: rejects writes that would exceed a namespace's quota.
//!
//! What an object will use is written into the quota first, over the version that was read, so that
//! two writes cannot both take the last place. When the object is refused after that, the quota
//! counts it until the quota controller looks again.
//!
//! Simplified: upstream charges the objects that wait for one namespace together.
//! Source: kubernetes/apiserver:pkg/admission/plugin/resourcequota/{admission,controller}.go.

use crate::api::{Kind, Object, ResourceQuota};

use super::super::status_errors::forbidden;
use super::{Attributes, Operation, Plugin, Stop};

/// Whether quotas with the scope `Terminating` count a pod. With a deadline it comes from one sort of
/// quotas to the other.
///
/// Source: kubernetes/kubernetes:pkg/quota/v1/evaluator/core/pods.go `Handles`.
fn has_deadline(object: &Object) -> bool {
    matches!(object, Object::Pod(pod) if pod.spec.active_deadline_seconds.is_some())
}

/// The plugin.
pub(super) struct ResourceQuotaPlugin;

impl Plugin for ResourceQuotaPlugin {
    /// Errors: `Forbidden` when a quota has no room, or cannot tell.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let resizes = call.subresource == "resize";
        let Some(object) = object.filter(|_| call.subresource.is_empty() || resizes) else {
            return Ok(());
        };
        // Only these can come to use more than before.
        let grows = [Kind::Service, Kind::PersistentVolumeClaim].contains(&call.kind);
        let moves = call.old.is_some_and(|old| has_deadline(old) != has_deadline(object));
        if call.operation == Operation::Update && !grows && !resizes && !moves {
            return Ok(());
        }
        let mut first = None;
        for quota in call.in_namespace::<ResourceQuota>() {
            if call.is_written(Kind::ResourceQuota, &quota.metadata.name) {
                continue;
            }
            let charged = quota
                .charge(object, call.old, call.now)
                .map_err(|why| forbidden(call.kind, &call.key.name, &why))?;
            if let (Some(used), None) = (charged, &first) {
                let mut quota = ResourceQuota::clone(quota);
                quota.status.used = used;
                first = Some(Object::from(quota));
            }
        }
        first.map_or(Ok(()), |quota| Err(Stop::First(quota)))
    }
}
