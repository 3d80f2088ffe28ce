//! Range reads: revision, sorting, limit and filters, applied in etcd's order.
//!
//! Source: etcd-io/etcd:server/etcdserver/txn/range.go.

use std::cmp::Ordering;
use std::sync::Arc;

use super::MvccStore;
use crate::kernel::StableSort as _;
use crate::wire::etcd::{
    EtcdError, KeyRange, KeyValue, RangeFilter, RangeRequest, RangeResponse, ResponseHeader,
    Revision, SortOrder, SortTarget, Value,
};

impl MvccStore {
    /// Reads a key range.
    ///
    /// Errors: the revision is in the future or has been compacted.
    pub fn range(&self, request: &RangeRequest) -> Result<RangeResponse, EtcdError> {
        self.range_at(request, self.revision)
    }

    /// Reads a key range as of `current`, which inside a write transaction is the pending revision.
    pub(super) fn range_at(
        &self,
        request: &RangeRequest,
        current: Revision,
    ) -> Result<RangeResponse, EtcdError> {
        let at = self.resolve_revision(request.revision, current)?;
        let mut response =
            RangeResponse { header: ResponseHeader::at(current), ..RangeResponse::default() };
        if request.count_only {
            response.count = count_to_i64(self.versions.index.range(&request.range, at).count());
            return Ok(response);
        }
        let limit = usize::try_from(request.limit).unwrap_or(0);
        // Sorting and filtering require all key-value pairs. Otherwise, fetching one pair beyond the limit
        // is enough to set the `more` flag.
        let needs_all = request.sort_order != SortOrder::None || !request.filter.is_none();
        let fetch = if limit == 0 || needs_all { usize::MAX } else { limit.saturating_add(1) };
        let (mut kvs, total) = self.fetch_range(&request.range, at, fetch);
        response.count = count_to_i64(total);
        kvs.retain(|kv| matches_filter(&request.filter, kv));
        sort_key_values(&mut kvs, request.sort_order, request.sort_target);
        if limit > 0 && kvs.len() > limit {
            kvs.truncate(limit);
            response.more = true;
        }
        if request.keys_only {
            kvs.iter_mut().for_each(drop_value);
        }
        response.kvs = kvs;
        Ok(response)
    }

    /// The first `fetch` pairs in a range at a revision, and the total count.
    fn fetch_range(
        &self,
        range: &KeyRange,
        at: Revision,
        fetch: usize,
    ) -> (Vec<Arc<KeyValue>>, usize) {
        let mut matches = self.versions.index.range(range, at);
        let kvs: Vec<_> = matches.by_ref().take(fetch).cloned().collect();
        let total = kvs.len() + matches.count();
        (kvs, total)
    }

    /// Resolves a requested revision, and checks that it is neither compacted nor in the future.
    pub(super) fn resolve_revision(
        &self,
        revision: Revision,
        current: Revision,
    ) -> Result<Revision, EtcdError> {
        let at = if revision <= 0 { current } else { revision };
        if at > current {
            Err(EtcdError::FutureRev)
        } else if at < self.compacted() {
            Err(EtcdError::Compacted)
        } else {
            Ok(at)
        }
    }
}

fn matches_filter(filter: &RangeFilter, kv: &KeyValue) -> bool {
    let within = |value: Revision, min: Revision, max: Revision| {
        (min == 0 || value >= min) && (max == 0 || value <= max)
    };
    within(kv.mod_revision, filter.min_mod_revision, filter.max_mod_revision)
        && within(kv.create_revision, filter.min_create_revision, filter.max_create_revision)
}

/// Sorts key-value pairs with a stable sort. The input must already be ordered by key.
///
/// Simplified: etcd's sort is unstable.
fn sort_key_values(kvs: &mut [Arc<KeyValue>], order: SortOrder, target: SortTarget) {
    let compare: fn(&KeyValue, &KeyValue) -> Ordering = match target {
        SortTarget::Key => |a, b| a.key.cmp(&b.key),
        SortTarget::Version => |a, b| a.version.cmp(&b.version),
        SortTarget::Create => |a, b| a.create_revision.cmp(&b.create_revision),
        SortTarget::Mod => |a, b| a.mod_revision.cmp(&b.mod_revision),
        SortTarget::Value => |a, b| a.value.cmp(&b.value),
    };
    match order {
        SortOrder::None | SortOrder::Ascend if target == SortTarget::Key => {}
        SortOrder::None | SortOrder::Ascend => kvs.stable_sort_by(|a, b| compare(a, b)),
        SortOrder::Descend => kvs.stable_sort_by(|a, b| compare(b, a)),
    }
}

fn drop_value(kv: &mut Arc<KeyValue>) {
    if !kv.value.is_empty() {
        *kv = Arc::new(KeyValue { value: Value::empty(), ..KeyValue::clone(kv) });
    }
}

fn count_to_i64(n: usize) -> i64 {
    i64::try_from(n).expect("fewer than 2^63 keys")
}
