//! What an experiment must preserve to pass.

/// The mildest damage that fails a loss or a drain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailOn {
    /// Any time without a ready pod. The default for losses.
    Outage,
    /// Only damage that the cluster does not repair by itself. The default for drains.
    Lasting,
}
