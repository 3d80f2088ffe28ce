//! Incrementally sums pod usage per ResourceQuota, so that a sync need not scan all pods.

use std::sync::Arc;

use crate::api::quantity::QuantityFormat;
use crate::api::quota_usage::{is_resource_consumed_by, object_quota_usage};
use crate::api::{
    Kind, Object, ObjectKey, Pod, Quantity, ResourceList, ResourceQuota, Str, Time, Uid,
};
use crate::kernel::{OrderedMap, OrderedSet, Shared, SimTime, Span};

use super::{Caches, InformerEvent};

/// The total pod usage counted against one ResourceQuota. It is valid as long as no terminating pod has
/// exceeded its grace period.
#[derive(Clone, Debug)]
pub(super) struct QuotaTotals {
    quota: Arc<ResourceQuota>,
    /// The nonzero sums by resource and quantity format.
    sums: OrderedMap<(Str, QuantityFormat), i128>,
    /// Terminating pods, ordered by the end of their grace period.
    terminating: Shared<OrderedSet<(SimTime, Uid)>>,
}

impl QuotaTotals {
    fn update_pod(&mut self, object: &Object, is_added: bool) {
        let Object::Pod(pod) = object else { return };
        if !self.quota.counts(object) {
            return;
        }
        if let Some(Time(until)) = pod.metadata.deletion_timestamp.filter(|_| !pod.is_terminal()) {
            let grace = pod.metadata.deletion_grace_period_seconds.unwrap_or(0);
            let grace = Span::secs(u64::try_from(grace).unwrap_or(0));
            let entry = (until + grace, pod.metadata.uid);
            if is_added {
                self.terminating.insert(entry);
            } else {
                self.terminating.remove(&entry);
            }
        }
        // Compute the usage at time zero, when no deletion grace period can have expired.
        for (name, amount) in object_quota_usage(object, Time(SimTime::ZERO)) {
            if !self.quota.spec.hard.contains_key(&name) {
                continue;
            }
            let key = (name, amount.format);
            let sum = self.sums.entry(key.clone()).or_default();
            *sum = if is_added {
                sum.wrapping_add(amount.nano)
            } else {
                sum.wrapping_sub(amount.nano)
            };
            if *sum == 0 {
                self.sums.remove(&key);
            }
        }
    }
}

impl Caches {
    /// Adds a quota's pod usage to `used`.
    ///
    /// Returns `None` if all pods must be scanned. This happens if a grace period may have expired, or if the
    /// quantities use different formats, because the first quantity determines the format of the sum.
    pub(crate) fn with_pod_usage(
        &self,
        quota: &ObjectKey,
        mut used: ResourceList,
        now: Time,
    ) -> Option<ResourceList> {
        let totals = self.quota_totals.get(&quota.namespace)?.get(&quota.name)?;
        if totals.terminating.first().is_some_and(|(until, _)| now.0 > *until) {
            return None;
        }
        for ((name, format), nano) in &totals.sums {
            let amount = used.get_mut(name).filter(|amount| amount.nano == 0 && *nano > 0)?;
            *amount = Quantity { nano: *nano, format: *format };
        }
        Some(used)
    }

    pub(super) fn index_quotas(&mut self, change: &InformerEvent) {
        if let Some((old, new)) = change.of::<ResourceQuota>() {
            if old.map(|quota| &quota.spec) != new.map(|quota| &quota.spec) {
                self.recount_quota(&change.key(), new);
            }
        } else if change.kind() == Kind::Pod
            && let Some(quotas) = self.quota_totals.get_mut(&change.object().meta().namespace)
        {
            for totals in quotas.values_mut() {
                change.old.iter().for_each(|pod| totals.update_pod(pod, false));
                change.new.iter().for_each(|pod| totals.update_pod(pod, true));
            }
        }
    }

    fn recount_quota(&mut self, key: &ObjectKey, quota: Option<&Arc<ResourceQuota>>) {
        let mut quotas = self.quota_totals.remove(&key.namespace).unwrap_or_default();
        quotas.remove(&key.name);
        if let Some(quota) = quota
            && quota.spec.hard.keys().any(|name| is_resource_consumed_by(name, Kind::Pod))
        {
            let (sums, terminating) = (OrderedMap::new(), Shared::default());
            let mut totals = QuotaTotals { quota: quota.clone(), sums, terminating };
            for pod in self.in_namespace::<Pod>(&key.namespace) {
                totals.update_pod(&Object::Pod(pod.clone()), true);
            }
            quotas.insert(key.name.clone(), totals);
        }
        if !quotas.is_empty() {
            self.quota_totals.insert(key.namespace.clone(), quotas);
        }
    }
}
