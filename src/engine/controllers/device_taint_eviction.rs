//! Device taint eviction controller: evicts pods whose claims hold a device with a NoExecute taint,
//! when the claims' tolerations expire.
//!
//! Soft state: when the pods of each such claim go. A new manager counts anew from its start.
//!
//! Simplified: a taint without `timeAdded` counts from the moment when it is first seen on a claim. A rule gets
//! no condition `EvictionInProgress`, and no Event says that an eviction is called off.
//! Source: kubernetes/kubernetes:pkg/controller/devicetainteviction/device_taint_eviction.go.

use std::sync::Arc;

use serde_json::Value;

use crate::api::device_taint_rule::DeviceTaint;
use crate::api::device_taints::{DeviceToleration, NO_EXECUTE, taints_of};
use crate::api::resource_claims::{DeviceId, claim_allocation, reserved_for};
use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Condition, Kind, Object, ObjectKey, Pod, Time, Uid};
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, DeleteOptions, Patch};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View, Voice, is_failure};
use super::informers::Change;

/// A pod that has its claim is bound a moment later; then it is looked at again.
const UNTIL_BOUND: Span = Span::secs(1);
/// A longer toleration has no end here \[s\]: a hundred years.
const SECONDS_MAX: u64 = 100 * 365 * 86_400;

/// The device taint eviction controller.
#[derive(Clone, Debug, Default)]
pub struct DeviceTaintEvictionController {
    /// When the pods of a claim go, by the claim.
    due: OrderedMap<ObjectKey, Time>,
    /// Whether any device was ever tainted; in most clusters none is, and no claim need be looked at.
    has_seen_taints: bool,
}

/// Whether it is a rule, or a slice with a tainted device.
fn taints_devices(object: &Object) -> bool {
    let devices = object.meta().rest.at("/spec/devices").and_then(Value::as_array);
    object.kind() == Kind::DeviceTaintRule
        || devices.is_some_and(|all| all.iter().any(|own| own.get("taints").is_some()))
}

/// The entry of a device in its slice.
fn entry<'v>(view: &View<'v>, id: &DeviceId) -> Option<&'v Value> {
    let mut slices = view.caches.all_stored(Kind::ResourceSlice);
    slices.find_map(|slice| {
        let spec = slice.meta().rest.get("spec")?;
        if spec["driver"] != id.driver.as_str() || spec["pool"]["name"] != id.pool.as_str() {
            return None;
        }
        spec["devices"].as_array()?.iter().find(|own| own["name"] == id.device.as_str())
    })
}

/// How long a taint with NoExecute is borne; none: for ever. Only a toleration that names this effect counts.
///
/// Source: device_taint_eviction.go `claimEvictionTime`.
fn borne(taint: &DeviceTaint, tolerations: &[DeviceToleration]) -> Option<Span> {
    let used = tolerations.iter().filter(|own| own.effect == NO_EXECUTE && own.tolerates(taint));
    let times: Vec<i64> = used.map(|own| own.toleration_seconds).collect::<Option<_>>()?;
    let seconds = times.into_iter().min().and_then(|own| u64::try_from(own).ok()).unwrap_or(0);
    (seconds <= SECONDS_MAX).then(|| Span::secs(seconds))
}

/// When the pods of a claim must go; none: they may stay.
fn eviction_time(view: &View<'_>, claim: &Object) -> Option<Time> {
    let rules: Vec<&Object> = view.caches.all_stored(Kind::DeviceTaintRule).collect();
    let mut times = Vec::new();
    for device in claim_allocation(claim)?.devices.results {
        let taints = taints_of(&device.id, entry(view, &device.id).unwrap_or(&Value::Null), &rules);
        for taint in taints.iter().filter(|own| own.effect == NO_EXECUTE) {
            let since = taint.time_added.unwrap_or(view.now);
            times.extend(borne(taint, &device.tolerations).map(|span| Time(since.0 + span)));
        }
    }
    times.into_iter().min()
}

/// The pods that a claim is kept for and that are not leaving yet.
fn users<'v>(view: &View<'v>, claim: &Object) -> Vec<&'v Arc<Pod>> {
    let (meta, uids) = (claim.meta(), reserved_for(claim));
    let entries = meta.rest.at("/status/reservedFor").and_then(Value::as_array);
    let names = entries.into_iter().flatten().filter_map(|own| own["name"].as_str());
    let pods = names
        .filter_map(|name| view.caches.get::<Pod>(&ObjectKey::new(meta.namespace.clone(), name)));
    pods.filter(|pod| uids.contains(&pod.metadata.uid) && !pod.metadata.is_terminating()).collect()
}

impl Controller for DeviceTaintEvictionController {
    /// A claim.
    type Key = ObjectKey;
    /// The pods that are marked; now they are deleted.
    type Progress = Vec<(ObjectKey, Uid)>;

    const NAME: &'static str = "device-taint-eviction-controller";
    const KINDS: &'static [Kind] =
        &[Kind::DeviceTaintRule, Kind::ResourceClaim, Kind::ResourceSlice];

    fn new(_config: &Config) -> Self {
        DeviceTaintEvictionController::default()
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        self.has_seen_taints |= change.new.iter().any(taints_devices);
        if !self.has_seen_taints {
            return;
        }
        let is_tainted = |claim: &&Object| eviction_time(view, claim).is_some();
        if change.kind() != Kind::ResourceClaim {
            self.due.keys().for_each(|key| queue.add(key.clone()));
            let claims = view.caches.all_stored(Kind::ResourceClaim);
            claims.filter(is_tainted).for_each(|claim| queue.add(claim.key()));
        } else if self.due.contains_key(&change.key())
            || change.new.iter().any(|own| is_tainted(&own))
        {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Self::Progress> {
        let claim = view.caches.object(Kind::ResourceClaim, key);
        let Some((claim, time)) =
            claim.and_then(|own| Some((own.clone(), eviction_time(view, &own)?)))
        else {
            self.due.remove(key);
            return Plan::done();
        };
        let due = self.due.get(key).map_or(time, |known| time.min(*known));
        self.due.insert(key.clone(), due);
        if due > view.now {
            return Plan::done_until(due.0.since(view.now.0));
        }
        let users = users(view, &claim);
        let (mut calls, mut events, mut marked) = (Vec::new(), Vec::new(), Vec::new());
        for pod in users.iter().filter(|pod| !pod.spec.node_name.is_empty()) {
            let mut voice = Voice::about(Kind::Pod, &pod.metadata);
            voice.say("DeviceTaintManagerEviction", "Marking for deletion");
            events.extend(voice.take());
            let reason = arcstr::literal!("DeletionByDeviceTaintManager");
            let message = arcstr::literal!("Device Taint manager: deleting due to NoExecute taint");
            let mut condition = Condition::new(DISRUPTION_TARGET, true, reason, message);
            condition.last_transition_time = Some(view.now);
            let (key, patch) = (pod.metadata.key(), Box::new(Patch::Conditions(vec![condition])));
            calls.push(ApiCall::Patch { kind: Kind::Pod, key: key.clone(), patch });
            marked.push((key, pod.metadata.uid));
        }
        match (marked.is_empty(), users.is_empty()) {
            (false, _) => Plan::then(calls, marked).saying(events),
            (true, false) => Plan::done_until(UNTIL_BOUND),
            (true, true) => Plan::done(),
        }
    }

    fn resume(
        &mut self,
        _: &View<'_>,
        _: &ObjectKey,
        marked: Self::Progress,
        answers: Vec<Answer>,
    ) -> Plan<Self::Progress> {
        if answers.iter().any(is_failure) {
            return Plan::retry();
        }
        let delete = |(key, uid): (ObjectKey, Uid)| {
            let options = DeleteOptions { uid: Some(uid), ..DeleteOptions::default() };
            ApiCall::Delete { kind: Kind::Pod, key, options }
        };
        // Another pod of the claim may not have been bound yet.
        Plan { calls: marked.into_iter().map(delete).collect(), ..Plan::done_until(UNTIL_BOUND) }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_taint_is_borne_for_the_shortest_time_unless_a_toleration_has_none() {
        let taint =
            DeviceTaint { key: "hot".into(), effect: NO_EXECUTE.into(), ..DeviceTaint::default() };
        let of = |all: Value| borne(&taint, &DeviceToleration::of(&json!({"tolerations": all})));
        let during = |seconds: Value| json!({"key": "hot", "effect": NO_EXECUTE, "tolerationSeconds": seconds});
        assert_eq!(of(json!([])), Some(Span::ZERO));
        assert_eq!(of(json!([during(json!(60)), during(json!(20))])), Some(Span::secs(20)));
        assert_eq!(of(json!([during(json!(-5))])), Some(Span::ZERO));
        assert_eq!(of(json!([during(json!(20)), during(Value::Null)])), None);
        assert_eq!(of(json!([{"operator": "Exists"}])), Some(Span::ZERO));
    }
}
