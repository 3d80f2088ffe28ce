//! ResourceQuota controller: recalculates a namespace's usage after a deletion or a quota change.
//!
//! New objects are counted by the API server during admission.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: changes to Leases and Events are counted only at the next full resync.
//! Source: kubernetes/kubernetes:pkg/controller/resourcequota/{resource_quota_controller,
//! resource_quota_monitor}.go, pkg/quota/v1/install/update_filter.go.

use crate::api::quota_usage::{is_resource_consumed_by, object_quota_usage};
use crate::api::{Kind, Object, ObjectKey, Resource, ResourceQuota};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, ObjectPart};

use super::config::Config;
use super::controller_trait::{Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

#[derive(Clone, Debug)]
pub struct ResourceQuotaController;

impl Controller for ResourceQuotaController {
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "resourcequota-controller";
    const KINDS: &'static [Kind] = &[];

    fn new(_config: &Config) -> Self {
        ResourceQuotaController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_resource_quota_syncs
    }

    fn period(config: &Config) -> Option<Span> {
        Some(config.resource_quota_sync_period)
    }

    fn hears_of(kind: Kind) -> bool {
        kind.is_namespaced() && !matches!(kind, Kind::Event | Kind::Lease)
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let (Kind::ResourceQuota, Some(Object::ResourceQuota(new))) =
            (change.kind(), &change.new)
        {
            let old = change.old.as_ref().and_then(ResourceQuota::of);
            if old.is_none_or(|old| old.spec != new.spec) {
                queue.add(new.key());
            }
            return;
        }
        let Some(old) = &change.old else { return };
        for quota in view.caches.in_namespace::<ResourceQuota>(&old.meta().namespace) {
            let counts =
                quota.spec.hard.keys().any(|name| is_resource_consumed_by(name, old.kind()));
            let differs = || {
                change.new.as_ref().is_none_or(|new| {
                    quota.counts(new) != quota.counts(old)
                        || object_quota_usage(new, view.now) != object_quota_usage(old, view.now)
                })
            };
            if counts && differs() {
                queue.add(quota.key());
            }
        }
    }

    fn tick(&mut self, view: &ControllerView<'_>, queue: &mut QueueHandle<'_, ObjectKey>) {
        view.caches.all::<ResourceQuota>().iter().for_each(|quota| queue.add(quota.key()));
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(quota) = view.caches.get::<ResourceQuota>(key) else {
            return ReconcilePlan::done();
        };
        let hard = &quota.spec.hard;
        let used_by = |with_pods: bool| {
            let kinds = Kind::ALL.into_iter().chain(view.caches.custom_kinds());
            let kinds = kinds.filter(|kind| {
                (with_pods || *kind != Kind::Pod)
                    && kind.is_namespaced()
                    && hard.keys().any(|name| is_resource_consumed_by(name, *kind))
            });
            let objects = kinds.flat_map(|kind| view.caches.objects_in(kind, &key.namespace));
            quota.used_by(objects, view.now)
        };
        let used = view.caches.with_pod_usage(key, used_by(false), view.now);
        let used = used.unwrap_or_else(|| used_by(true));
        if quota.status.hard == *hard && quota.status.used == used {
            return ReconcilePlan::done();
        }
        let mut next = ResourceQuota::clone(quota);
        next.status.hard = hard.clone();
        next.status.used = used;
        ReconcilePlan::last(vec![ApiCall::Update {
            object: Object::from(next),
            part: ObjectPart::Status,
        }])
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;
    use serde_json::json;

    fn create_from_json(harness: &mut Harness, kind: Kind, json: serde_json::Value) {
        harness.create(Object::from_json(kind, json).expect("an object"));
        harness.run_until_idle();
    }

    #[test]
    fn usage_counts_existing_objects_and_drops_after_deletion() {
        let mut harness = Harness::with_controller::<ResourceQuotaController>();
        for name in ["a", "b"] {
            let container = json!({"name": "c", "resources": {"requests": {"cpu": "300m"}}});
            create_from_json(
                &mut harness,
                Kind::Pod,
                json!({"metadata": {"name": name, "namespace": "default"},
                "spec": {"containers": [container]}}),
            );
        }
        let hard = json!({"requests.cpu": "1", "pods": 5, "count/secrets": 3});
        create_from_json(
            &mut harness,
            Kind::ResourceQuota,
            json!({"metadata": {"name": "cap", "namespace": "default"},
            "spec": {"hard": hard}}),
        );
        let used = |harness: &Harness| {
            let quota =
                harness.get::<ResourceQuota>(&default_namespace_key("cap")).expect("a quota");
            ["requests.cpu", "pods", "count/secrets"]
                .map(|name| quota.status.used[name].to_string())
        };
        assert_eq!(used(&harness), ["600m", "2", "0"]);
        harness.remove(Kind::Pod, &default_namespace_key("a"));
        harness.run_until_idle();
        assert_eq!(used(&harness), ["300m", "1", "0"]);
    }
}
