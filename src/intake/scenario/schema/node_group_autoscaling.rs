//! The autoscaling settings of a group of cloud machines.

use serde::Deserialize;

use crate::kernel::Span as TimeSpan;
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;

/// What a cluster autoscaler may do with a group of machines: `(min: 1, max: 5, boot: "90s")`.
///
/// Nothing comes of it without the add-on `cluster_autoscaler`: then the group has `count` machines for
/// ever.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Autoscale {
    /// It leaves at least so many. Default: 1.
    #[serde(default = "super::defaults::one")]
    pub min: u32,
    /// It orders at most so many.
    pub max: Spanned<u32>,
    /// From the order until the machine's kubelet begins. Default: 90 s; clouds take one to three minutes.
    #[serde(default = "boot")]
    pub boot: Duration,
    /// How many machines of this sort the cloud has at all. Default: as many as are wanted.
    #[serde(default)]
    pub available: Option<u32>,
}

fn boot() -> Duration {
    Duration(TimeSpan::secs(90))
}
