//! Device taint eviction controller: evicts pods whose claims hold a device with a NoExecute taint,
//! when the claims' tolerations expire.
//!
//! Soft state: the eviction time of each affected claim is kept only in memory, so the timers start over when
//! the controller manager restarts.
//!
//! Simplified: a taint without `timeAdded` counts from when it is first seen on a claim. Rules get no
//! `EvictionInProgress` condition, and no Event reports a cancelled eviction.
//! Source: kubernetes/kubernetes:pkg/controller/devicetainteviction/device_taint_eviction.go.

use std::sync::Arc;

use serde_json::Value;

use crate::api::device_taint_rule::DeviceTaint;
use crate::api::device_taints::{DeviceToleration, NO_EXECUTE, collect_device_taints};
use crate::api::resource_claims::{DeviceId, claim_allocation, reserved_pod_uids};
use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Condition, Kind, Object, ObjectKey, Pod, Time, Uid};
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Patch};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan, is_failure,
};
use super::informers::InformerEvent;

/// The delay before rechecking a pod that is not bound yet. A pod is bound shortly after its claim is
/// reserved.
const UNBOUND_POD_RECHECK_DELAY: Span = Span::secs(1);
/// Tolerations longer than a hundred years are treated as unlimited.
const MAX_TOLERATION_SECONDS: u64 = 100 * 365 * 86_400;

#[derive(Clone, Debug, Default)]
pub struct DeviceTaintEvictionController {
    /// Keyed by claim.
    eviction_times: OrderedMap<ObjectKey, Time>,
    /// Whether any device was ever tainted. Lets most clusters skip checking claims.
    has_seen_taints: bool,
}

/// Whether the object is a DeviceTaintRule or a ResourceSlice with a tainted device.
fn has_device_taints(object: &Object) -> bool {
    let devices = object.meta().rest.at("/spec/devices").and_then(Value::as_array);
    object.kind() == Kind::DeviceTaintRule
        || devices
            .is_some_and(|devices| devices.iter().any(|device| device.get("taints").is_some()))
}

/// Finds a device in its ResourceSlice.
fn find_device<'v>(view: &ControllerView<'v>, id: &DeviceId) -> Option<&'v Value> {
    let mut slices = view.caches.all_stored(Kind::ResourceSlice);
    slices.find_map(|slice| {
        let spec = slice.meta().rest.get("spec")?;
        if spec["driver"] != id.driver.as_str() || spec["pool"]["name"] != id.pool.as_str() {
            return None;
        }
        spec["devices"].as_array()?.iter().find(|device| device["name"] == id.device.as_str())
    })
}

/// How long a NoExecute taint is tolerated; `None` means forever. Only tolerations with an explicit NoExecute
/// effect count.
///
/// Source: device_taint_eviction.go `claimEvictionTime`.
fn toleration_duration(taint: &DeviceTaint, tolerations: &[DeviceToleration]) -> Option<Span> {
    let matching = tolerations
        .iter()
        .filter(|toleration| toleration.effect == NO_EXECUTE && toleration.tolerates(taint));
    let times: Vec<i64> =
        matching.map(|toleration| toleration.toleration_seconds).collect::<Option<_>>()?;
    let seconds =
        times.into_iter().min().and_then(|seconds| u64::try_from(seconds).ok()).unwrap_or(0);
    (seconds <= MAX_TOLERATION_SECONDS).then(|| Span::secs(seconds))
}

/// When the claim's pods must be evicted, if ever.
fn eviction_time(view: &ControllerView<'_>, claim: &Object) -> Option<Time> {
    let rules: Vec<&Object> = view.caches.all_stored(Kind::DeviceTaintRule).collect();
    let mut times = Vec::new();
    for device in claim_allocation(claim)?.devices.results {
        let taints = collect_device_taints(
            &device.id,
            find_device(view, &device.id).unwrap_or(&Value::Null),
            &rules,
        );
        for taint in taints.iter().filter(|taint| taint.effect == NO_EXECUTE) {
            let since = taint.time_added.unwrap_or(view.now);
            times.extend(
                toleration_duration(taint, &device.tolerations).map(|span| Time(since.0 + span)),
            );
        }
    }
    times.into_iter().min()
}

/// The non-terminating pods that the claim is reserved for.
fn consuming_pods<'v>(view: &ControllerView<'v>, claim: &Object) -> Vec<&'v Arc<Pod>> {
    let (meta, uids) = (claim.meta(), reserved_pod_uids(claim));
    let entries = meta.rest.at("/status/reservedFor").and_then(Value::as_array);
    let names = entries.into_iter().flatten().filter_map(|consumer| consumer["name"].as_str());
    let pods = names
        .filter_map(|name| view.caches.get::<Pod>(&ObjectKey::new(meta.namespace.clone(), name)));
    pods.filter(|pod| uids.contains(&pod.metadata.uid) && !pod.metadata.is_terminating()).collect()
}

impl Controller for DeviceTaintEvictionController {
    /// The key of a ResourceClaim.
    type Key = ObjectKey;
    /// The pods that were marked with DisruptionTarget and are deleted next.
    type Progress = Vec<(ObjectKey, Uid)>;

    const NAME: &'static str = "device-taint-eviction-controller";
    const KINDS: &'static [Kind] =
        &[Kind::DeviceTaintRule, Kind::ResourceClaim, Kind::ResourceSlice];

    fn new(_config: &Config) -> Self {
        DeviceTaintEvictionController::default()
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        self.has_seen_taints |= change.new.iter().any(has_device_taints);
        if !self.has_seen_taints {
            return;
        }
        let is_tainted = |claim: &&Object| eviction_time(view, claim).is_some();
        if change.kind() != Kind::ResourceClaim {
            self.eviction_times.keys().for_each(|key| queue.add(key.clone()));
            let claims = view.caches.all_stored(Kind::ResourceClaim);
            claims.filter(is_tainted).for_each(|claim| queue.add(claim.key()));
        } else if self.eviction_times.contains_key(&change.key())
            || change.new.iter().any(|claim| is_tainted(&claim))
        {
            queue.add(change.key());
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<Self::Progress> {
        let claim = view.caches.object(Kind::ResourceClaim, key);
        let Some((claim, time)) =
            claim.and_then(|claim| Some((claim.clone(), eviction_time(view, &claim)?)))
        else {
            self.eviction_times.remove(key);
            return ReconcilePlan::done();
        };
        let due = self.eviction_times.get(key).map_or(time, |previous| time.min(*previous));
        self.eviction_times.insert(key.clone(), due);
        if due > view.now {
            return ReconcilePlan::done_until(due.0.since(view.now.0));
        }
        let users = consuming_pods(view, &claim);
        let (mut calls, mut events, mut marked) = (Vec::new(), Vec::new(), Vec::new());
        for pod in users.iter().filter(|pod| !pod.spec.node_name.is_empty()) {
            let mut builder = EventBuilder::about(Kind::Pod, &pod.metadata);
            builder.say("DeviceTaintManagerEviction", "Marking for deletion");
            events.extend(builder.take());
            let reason = arcstr::literal!("DeletionByDeviceTaintManager");
            let message = arcstr::literal!("Device Taint manager: deleting due to NoExecute taint");
            let mut condition = Condition::new(DISRUPTION_TARGET, true, reason, message);
            condition.last_transition_time = Some(view.now);
            let (key, patch) = (pod.metadata.key(), Box::new(Patch::Conditions(vec![condition])));
            calls.push(ApiCall::Patch { kind: Kind::Pod, key: key.clone(), patch });
            marked.push((key, pod.metadata.uid));
        }
        match (marked.is_empty(), users.is_empty()) {
            (false, _) => ReconcilePlan::then(calls, marked).with_events(events),
            (true, false) => ReconcilePlan::done_until(UNBOUND_POD_RECHECK_DELAY),
            (true, true) => ReconcilePlan::done(),
        }
    }

    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        _: &ObjectKey,
        marked: Self::Progress,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<Self::Progress> {
        if answers.iter().any(is_failure) {
            return ReconcilePlan::retry();
        }
        let delete = |(key, uid): (ObjectKey, Uid)| {
            let options = DeleteOptions { uid: Some(uid), ..DeleteOptions::default() };
            ApiCall::Delete { kind: Kind::Pod, key, options }
        };
        // Another pod that uses the claim may not have been bound to a node yet.
        ReconcilePlan {
            reason: None,
            calls: marked.into_iter().map(delete).collect(),
            ..ReconcilePlan::done_until(UNBOUND_POD_RECHECK_DELAY)
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn shortest_toleration_applies_unless_one_is_unlimited() {
        let taint =
            DeviceTaint { key: "hot".into(), effect: NO_EXECUTE.into(), ..DeviceTaint::default() };
        let duration = |tolerations: Value| {
            toleration_duration(&taint, &DeviceToleration::of(&json!({"tolerations": tolerations})))
        };
        let toleration = |seconds: Value| json!({"key": "hot", "effect": NO_EXECUTE, "tolerationSeconds": seconds});
        assert_eq!(duration(json!([])), Some(Span::ZERO));
        assert_eq!(
            duration(json!([toleration(json!(60)), toleration(json!(20))])),
            Some(Span::secs(20))
        );
        assert_eq!(duration(json!([toleration(json!(-5))])), Some(Span::ZERO));
        assert_eq!(duration(json!([toleration(json!(20)), toleration(Value::Null)])), None);
        assert_eq!(duration(json!([{"operator": "Exists"}])), Some(Span::ZERO));
    }
}
