//! The errors that etcd returns, with the same messages as upstream.

use std::fmt;

/// The gRPC status code that goes with an error.
///
/// Source: etcd-io/etcd:api/v3rpc/rpctypes/error.go.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GrpcStatusCode {
    /// The request is invalid regardless of the state of the store.
    InvalidArgument,
    /// The revision is outside the stored history.
    OutOfRange,
    /// The requested entity does not exist.
    NotFound,
    /// The storage quota or the limit on unapplied entries is exceeded.
    ResourceExhausted,
    /// The member is not in the state the request needs.
    FailedPrecondition,
    /// The cluster is temporarily unable to serve requests. A retry may succeed.
    Unavailable,
    /// The operation was canceled.
    Canceled,
    /// The request timed out.
    DeadlineExceeded,
    /// Members disagree about the data.
    DataLoss,
    Unknown,
}

impl GrpcStatusCode {
    /// Returns the gRPC name of this status code.
    pub fn name(self) -> &'static str {
        match self {
            GrpcStatusCode::InvalidArgument => "InvalidArgument",
            GrpcStatusCode::OutOfRange => "OutOfRange",
            GrpcStatusCode::NotFound => "NotFound",
            GrpcStatusCode::ResourceExhausted => "ResourceExhausted",
            GrpcStatusCode::FailedPrecondition => "FailedPrecondition",
            GrpcStatusCode::Unavailable => "Unavailable",
            GrpcStatusCode::Canceled => "Canceled",
            GrpcStatusCode::DeadlineExceeded => "DeadlineExceeded",
            GrpcStatusCode::DataLoss => "DataLoss",
            GrpcStatusCode::Unknown => "Unknown",
        }
    }
}

/// An error returned by etcd. `Display` prints etcd's error message.
///
/// Source: etcd-io/etcd:api/v3rpc/rpctypes/error.go; the two last ones from
/// server/storage/mvcc/watcher.go.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EtcdError {
    EmptyKey,
    /// A put tried to keep the value or lease of a missing key.
    KeyNotFound,
    /// The put request sets `ignore_value` but also provides a value.
    ValueProvided,
    /// The put request sets `ignore_lease` but also provides a lease.
    LeaseProvided,
    /// A transaction has more than 128 operations or comparisons.
    TooManyOps,
    /// A transaction would change one key twice.
    DuplicateKey,
    /// A sort field or direction that does not exist.
    InvalidSortOption,
    /// The revision has been compacted.
    Compacted,
    /// The revision is in the future.
    FutureRev,
    /// The store reached its quota.
    NoSpace,
    LeaseNotFound,
    /// The lease ID is already in use.
    LeaseExists,
    /// The requested TTL exceeds the maximum.
    LeaseTtlTooLarge,
    /// The request is above 1.5 MiB.
    RequestTooLarge,
    /// Too many committed entries are waiting to be applied.
    TooManyRequests,
    /// The member does not know of a current leader.
    NoLeader,
    /// The request must be handled by the leader, and this member is not the leader.
    NotLeader,
    /// The leader changed while the request was in flight.
    LeaderChanged,
    /// The member is stopping.
    Stopped,
    /// The request was not applied in time.
    Timeout,
    /// The request timed out, and the leader failed while it was pending.
    TimeoutDueToLeaderFail,
    /// The request timed out, and the connection to the leader was lost while it was pending.
    TimeoutDueToConnectionLost,
    /// The leadership transfer timed out.
    TimeoutLeaderTransfer,
    /// No leader was available before the deadline.
    DeadlineExceeded,
    /// The cluster does not have enough healthy members.
    Unhealthy,
    MemberNotFound,
    /// The peer URL belongs to an existing member.
    PeerUrlExists,
    /// The membership change would leave the cluster with too few started members.
    NotEnoughStarted,
    /// Only a learner can be promoted.
    NotLearner,
    /// The learner has not caught up with the leader.
    LearnerNotReady,
    /// Only one learner is allowed.
    TooManyLearners,
    /// Members disagree about the data.
    Corrupt,
    /// A learner serves only serializable reads.
    NotSupportedForLearner,
    /// The transfer target cannot become leader.
    BadLeaderTransferee,
    /// Raft dropped the proposal because of a leadership transfer or the uncommitted size limit.
    ProposalDropped,
    /// The watch range is empty.
    EmptyWatcherRange,
    /// The watch ID is already in use on this stream.
    DuplicateWatchId,
}

impl EtcdError {
    fn code_and_message(self) -> (GrpcStatusCode, &'static str) {
        use GrpcStatusCode::{
            DataLoss, DeadlineExceeded, FailedPrecondition, InvalidArgument, NotFound, OutOfRange,
            ResourceExhausted, Unavailable, Unknown,
        };
        match self {
            Self::EmptyKey => (InvalidArgument, "etcdserver: key is not provided"),
            Self::KeyNotFound => (InvalidArgument, "etcdserver: key not found"),
            Self::ValueProvided => (InvalidArgument, "etcdserver: value is provided"),
            Self::LeaseProvided => (InvalidArgument, "etcdserver: lease is provided"),
            Self::TooManyOps => (InvalidArgument, "etcdserver: too many operations in txn request"),
            Self::DuplicateKey => {
                (InvalidArgument, "etcdserver: duplicate key given in txn request")
            }
            Self::InvalidSortOption => (InvalidArgument, "etcdserver: invalid sort option"),
            Self::Compacted => {
                (OutOfRange, "etcdserver: mvcc: required revision has been compacted")
            }
            Self::FutureRev => {
                (OutOfRange, "etcdserver: mvcc: required revision is a future revision")
            }
            Self::NoSpace => (ResourceExhausted, "etcdserver: mvcc: database space exceeded"),
            Self::LeaseNotFound => (NotFound, "etcdserver: requested lease not found"),
            Self::LeaseExists => (FailedPrecondition, "etcdserver: lease already exists"),
            Self::LeaseTtlTooLarge => (OutOfRange, "etcdserver: too large lease TTL"),
            Self::RequestTooLarge => (InvalidArgument, "etcdserver: request is too large"),
            Self::TooManyRequests => (ResourceExhausted, "etcdserver: too many requests"),
            Self::NoLeader => (Unavailable, "etcdserver: no leader"),
            Self::NotLeader => (FailedPrecondition, "etcdserver: not leader"),
            Self::LeaderChanged => (Unavailable, "etcdserver: leader changed"),
            Self::Stopped => (Unavailable, "etcdserver: server stopped"),
            Self::Timeout => (Unavailable, "etcdserver: request timed out"),
            Self::TimeoutDueToLeaderFail => (
                Unavailable,
                "etcdserver: request timed out, possibly due to previous leader failure",
            ),
            Self::TimeoutDueToConnectionLost => {
                (Unavailable, "etcdserver: request timed out, possibly due to connection lost")
            }
            Self::TimeoutLeaderTransfer => {
                (Unknown, "etcdserver: request timed out, leader transfer took too long")
            }
            Self::DeadlineExceeded => (DeadlineExceeded, "context deadline exceeded"),
            Self::Unhealthy => (Unavailable, "etcdserver: unhealthy cluster"),
            Self::MemberNotFound => (NotFound, "etcdserver: member not found"),
            Self::PeerUrlExists => (FailedPrecondition, "etcdserver: Peer URLs already exists"),
            Self::NotEnoughStarted => (
                FailedPrecondition,
                "etcdserver: re-configuration failed due to not enough started members",
            ),
            Self::NotLearner => {
                (FailedPrecondition, "etcdserver: can only promote a learner member")
            }
            Self::LearnerNotReady => (
                FailedPrecondition,
                "etcdserver: can only promote a learner member which is in sync with leader",
            ),
            Self::TooManyLearners => {
                (FailedPrecondition, "etcdserver: too many learner members in cluster")
            }
            Self::Corrupt => (DataLoss, "etcdserver: corrupt cluster"),
            Self::NotSupportedForLearner => {
                (Unavailable, "etcdserver: rpc not supported for learner")
            }
            Self::BadLeaderTransferee => (FailedPrecondition, "etcdserver: bad leader transferee"),
            Self::ProposalDropped => (Unknown, "raft proposal dropped"),
            Self::EmptyWatcherRange => (Unknown, "mvcc: watcher range is empty"),
            Self::DuplicateWatchId => {
                (Unknown, "mvcc: duplicate watch ID provided on the WatchStream")
            }
        }
    }

    /// The gRPC status code.
    pub fn code(self) -> GrpcStatusCode {
        self.code_and_message().0
    }

    /// Whether the error is due to unavailability rather than an invalid request.
    pub fn is_of_the_cluster(self) -> bool {
        matches!(self.code(), GrpcStatusCode::Unavailable | GrpcStatusCode::DeadlineExceeded)
    }
}

impl fmt::Display for EtcdError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code_and_message().1)
    }
}

impl std::error::Error for EtcdError {}
