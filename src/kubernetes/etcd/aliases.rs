//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod etcd {
    pub use crate::request_routing as route;
    pub use crate::request_validation as validation;
    pub use crate::request_validation as check;
    pub use crate::{MemberDisk as Disk, MemberSet as Members};
}

pub(crate) mod etcd_request_routing {
    pub use crate::request_routing::RequestRoute as Route;
}

pub(crate) mod etcd_store {
    pub use crate::store::{ApplyOutcome as Applied, KeyVersions as Versions, MvccStore as Store};
}

pub(crate) mod etcd_watch {
    pub use crate::watch::WatchResponses as Outgoing;
}
