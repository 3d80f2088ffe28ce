//! Why a command failed, independently of the wording of its error message.

/// Of several errors of one command, the cause that is listed first counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailureCause {
    /// What the command names does not exist: an object, a resource type, a container, a taint or an etcd member.
    NoTarget,
    /// The workload's history lacks the revision. It may have been pruned, or may never have existed.
    NoRevision,
    /// The cluster refused the command or did not answer, or the state of the object does not allow the change.
    Refused,
    /// kubectl cannot make a request from the command's arguments.
    Invalid,
}
