//! The autoscaling settings of a group of cloud machines.

use serde::Deserialize;

use crate::kernel::Span as TimeSpan;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// The cluster autoscaler's settings for a node group: `(min: 1, max: 5, boot: "90s")`.
///
/// Without the `cluster_autoscaler` add-on, the group stays at `count` nodes.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Autoscale {
    /// The minimum number of nodes. Default: 1.
    #[serde(default = "super::defaults::default_count")]
    pub min: u32,
    /// The maximum number of nodes.
    pub max: Spanned<u32>,
    /// The time from a scale-up request until the kubelet starts. Default: 90 s; real clouds take one to
    /// three minutes.
    #[serde(default = "default_boot_duration")]
    pub boot: Duration,
    /// The cloud provider's capacity for this machine type. Default: unlimited.
    #[serde(default)]
    pub available: Option<u32>,
}

fn default_boot_duration() -> Duration {
    Duration(TimeSpan::secs(90))
}
