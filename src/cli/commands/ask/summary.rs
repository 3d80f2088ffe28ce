//! The summary by workload with which a report of several answers starts.
