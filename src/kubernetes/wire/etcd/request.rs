//! Client requests to an etcd member.

use super::key_range::KeyRange;
use super::kv::{Key, LeaseId, NO_LEASE, Revision, Value};
use super::membership::MemberChange;
use super::txn::TxnRequest;

/// A unary client request.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum EtcdRequest {
    Range(RangeRequest),
    Put(PutRequest),
    DeleteRange(DeleteRangeRequest),
    /// Evaluates the comparisons, then executes one of two lists of operations in a single revision.
    Txn(TxnRequest),
    /// Discard the history below a revision.
    Compact(CompactRequest),
    LeaseGrant(LeaseGrantRequest),
    /// Revokes a lease and deletes the keys attached to it.
    LeaseRevoke(LeaseId),
    /// Renew a lease once.
    LeaseKeepAlive(LeaseId),
    /// Get a lease's remaining TTL.
    LeaseTimeToLive(LeaseTimeToLiveRequest),
    /// List all leases.
    LeaseLeases,
    /// List, raise or clear alarms.
    Alarm(AlarmRequest),
    /// Hashes the history up to the given revision so that members can be compared. Revision 0 means the
    /// current revision.
    HashKv(Revision),
    Status,
    /// Give the space that compaction freed back to the file system.
    Defragment,
    /// Transfer leadership to the member with this ID.
    MoveLeader(u64),
    MemberList,
    /// Change the membership.
    Member(MemberChange),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Hash)]
pub enum SortOrder {
    /// Results are returned in storage order, which is ascending by key.
    #[default]
    None,
    Ascend,
    Descend,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Hash)]
pub enum SortTarget {
    #[default]
    Key,
    Version,
    /// The creation revision.
    Create,
    /// The revision of the last change.
    Mod,
    Value,
}

/// Inclusive revision bounds for the key-value pairs that a range request returns. A value of 0 means no
/// bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Hash)]
pub struct RangeFilter {
    pub min_mod_revision: Revision,
    pub max_mod_revision: Revision,
    pub min_create_revision: Revision,
    pub max_create_revision: Revision,
}

impl RangeFilter {
    /// Whether nothing is filtered.
    pub fn is_none(&self) -> bool {
        *self == RangeFilter::default()
    }
}

/// Reads a key range.
///
/// Source: etcd-io/etcd:api/etcdserverpb/rpc.proto, `RangeRequest`.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct RangeRequest {
    pub range: KeyRange,
    /// The revision to read at. A value of 0 or less reads the current revision.
    pub revision: Revision,
    /// The maximum number of pairs, applied after sorting; 0 or less means no limit.
    pub limit: i64,
    pub sort_order: SortOrder,
    /// Targets other than the key default to ascending order.
    pub sort_target: SortTarget,
    /// Whether to read the member's local, possibly stale state without contacting the leader.
    pub serializable: bool,
    /// Whether to return only the keys, without their values.
    pub keys_only: bool,
    /// Return only the count.
    pub count_only: bool,
    /// Filters pairs by revision. Does not affect the count.
    pub filter: RangeFilter,
}

impl RangeRequest {
    /// Creates a linearizable read of the whole range at the current revision, sorted by key.
    pub fn new(range: KeyRange) -> Self {
        RangeRequest {
            range,
            revision: 0,
            limit: 0,
            sort_order: SortOrder::None,
            sort_target: SortTarget::Key,
            serializable: false,
            keys_only: false,
            count_only: false,
            filter: RangeFilter::default(),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct PutRequest {
    /// The key, which must not be empty.
    pub key: Key,
    pub value: Value,
    /// The lease to attach to the key. [`NO_LEASE`] detaches the key from its current lease.
    pub lease: LeaseId,
    /// Whether to return the previous key-value pair.
    pub prev_kv: bool,
    /// Whether to keep the key's current value. If set, `value` must be empty.
    pub ignore_value: bool,
    /// Whether to keep the key's current lease. If set, the request must not specify a lease.
    pub ignore_lease: bool,
}

impl PutRequest {
    /// A plain put without a lease.
    pub fn new(key: impl Into<Key>, value: impl Into<Value>) -> Self {
        PutRequest {
            key: key.into(),
            value: value.into(),
            lease: NO_LEASE,
            prev_kv: false,
            ignore_value: false,
            ignore_lease: false,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct DeleteRangeRequest {
    pub range: KeyRange,
    /// Return the deleted pairs.
    pub prev_kv: bool,
}

impl DeleteRangeRequest {
    /// Creates a delete request that does not return the deleted key-value pairs.
    pub fn new(range: KeyRange) -> Self {
        DeleteRangeRequest { range, prev_kv: false }
    }
}

/// Discards the history below a revision. That revision stays readable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct CompactRequest {
    pub revision: Revision,
    /// Wait until the space is freed. Simplified: this is always immediate.
    pub physical: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct LeaseGrantRequest {
    /// The requested TTL in seconds, raised to the server's minimum.
    pub ttl: i64,
    /// The requested ID; [`NO_LEASE`] lets the server choose.
    pub id: LeaseId,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct LeaseTimeToLiveRequest {
    pub id: LeaseId,
    /// Whether to also list the keys attached to the lease.
    pub keys: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AlarmType {
    /// The quota is exceeded; only reads and deletes are allowed.
    NoSpace,
    /// The members' data is inconsistent; requests are rejected.
    Corrupt,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum AlarmAction {
    Get,
    Activate,
    Deactivate,
}

/// List, raise or clear alarms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct AlarmRequest {
    pub action: AlarmAction,
    /// The member the alarm belongs to; 0 for any.
    pub member_id: u64,
    /// `None` matches any alarm.
    pub alarm: Option<AlarmType>,
}
