//! The kinds of intervention: changes to a simulation that are not the delivery of a message.
//!
//! The digest includes the kind, so that a crash and a pause of one actor at one time give different digests.
//!
//! Invariant: the numbers are distinct, and never change, because recordings hold digests.

pub(crate) const CRASH: u64 = 1;
pub(crate) const RESTART: u64 = 2;
pub(crate) const PAUSE: u64 = 3;
pub(crate) const RESUME: u64 = 4;
pub(crate) const POWER_ON: u64 = 5;
pub(crate) const POWER_OFF: u64 = 6;

/// A scenario reports the start or the end of a fault.
pub const REPORT_FAULT: u64 = 10;
/// A network fault reaches the end of its duration.
pub const HEAL_LINK: u64 = 20;
/// A disk gets another fsync latency.
pub const SET_FSYNC: u64 = 21;
/// A fault changes the state of an etcd member.
pub const CHANGE_MEMBER: u64 = 22;
/// The request or command of a step starts or finishes.
pub const REQUEST_STEP: u64 = 30;
/// A client outside the simulation sends a request.
pub const EXTERNAL_REQUEST: u64 = 31;
/// Nothing changes except the digest.
pub const NO_OP: u64 = 99;
