//! Sums what pods use of each ResourceQuota as they change, so that a sync need not walk them.

use std::sync::Arc;

use crate::api::quantity::Format;
use crate::api::quota_usage::{is_used_by, usage};
use crate::api::{
    Kind, Object, ObjectKey, Pod, Quantity, ResourceList, ResourceQuota, Str, Time, Uid,
};
use crate::kernel::{OrderedMap, OrderedSet, Shared, SimTime, Span};

use super::{Caches, Change};

/// What the pods of a namespace use of one quota, while none of them is overdue.
#[derive(Clone, Debug)]
pub(super) struct QuotaTotals {
    quota: Arc<ResourceQuota>,
    /// The sums by resource and by the format that the amounts are written in; none is zero.
    sums: OrderedMap<(Str, Format), i128>,
    /// The pods that are being deleted and have not ended, by when they are overdue.
    leaving: Shared<OrderedSet<(SimTime, Uid)>>,
}

impl QuotaTotals {
    fn count(&mut self, object: &Object, is_added: bool) {
        let Object::Pod(pod) = object else { return };
        if !self.quota.counts(object) {
            return;
        }
        if let Some(Time(until)) = pod.metadata.deletion_timestamp.filter(|_| !pod.is_terminal()) {
            let grace = pod.metadata.deletion_grace_period_seconds.unwrap_or(0);
            let grace = Span::secs(u64::try_from(grace).unwrap_or(0));
            let entry = (until + grace, pod.metadata.uid);
            if is_added {
                self.leaving.insert(entry);
            } else {
                self.leaving.remove(&entry);
            }
        }
        // At the start of time no pod is overdue.
        for (name, amount) in usage(object, Time(SimTime::ZERO)) {
            if !self.quota.spec.hard.contains_key(&name) {
                continue;
            }
            let place = (name, amount.format);
            let sum = self.sums.entry(place.clone()).or_default();
            *sum = if is_added {
                sum.wrapping_add(amount.nano)
            } else {
                sum.wrapping_sub(amount.nano)
            };
            if *sum == 0 {
                self.sums.remove(&place);
            }
        }
    }
}

impl Caches {
    /// Adds what the pods use of a quota to what other objects use.
    ///
    /// None: the pods must be walked, because one may be overdue, or because amounts are written in
    /// several formats and the first decides that of the sum.
    pub(crate) fn with_pod_usage(
        &self,
        quota: &ObjectKey,
        mut used: ResourceList,
        now: Time,
    ) -> Option<ResourceList> {
        let totals = self.quota_totals.get(&quota.namespace)?.get(&quota.name)?;
        if totals.leaving.first().is_some_and(|(until, _)| now.0 > *until) {
            return None;
        }
        for ((name, format), nano) in &totals.sums {
            let known = used.get_mut(name).filter(|known| known.nano == 0 && *nano > 0)?;
            *known = Quantity { nano: *nano, format: *format };
        }
        Some(used)
    }

    pub(super) fn index_quotas(&mut self, change: &Change) {
        if let Some((old, new)) = change.of::<ResourceQuota>() {
            if old.map(|it| &it.spec) != new.map(|it| &it.spec) {
                self.recount_quota(&change.key(), new);
            }
        } else if change.kind() == Kind::Pod
            && let Some(quotas) = self.quota_totals.get_mut(&change.object().meta().namespace)
        {
            for totals in quotas.values_mut() {
                change.old.iter().for_each(|pod| totals.count(pod, false));
                change.new.iter().for_each(|pod| totals.count(pod, true));
            }
        }
    }

    fn recount_quota(&mut self, key: &ObjectKey, quota: Option<&Arc<ResourceQuota>>) {
        let mut quotas = self.quota_totals.remove(&key.namespace).unwrap_or_default();
        quotas.remove(&key.name);
        if let Some(quota) = quota
            && quota.spec.hard.keys().any(|name| is_used_by(name, Kind::Pod))
        {
            let (sums, leaving) = (OrderedMap::new(), Shared::default());
            let mut totals = QuotaTotals { quota: quota.clone(), sums, leaving };
            for pod in self.in_namespace::<Pod>(&key.namespace) {
                totals.count(&Object::Pod(pod.clone()), true);
            }
            quotas.insert(key.name.clone(), totals);
        }
        if !quotas.is_empty() {
            self.quota_totals.insert(key.namespace.clone(), quotas);
        }
    }
}
