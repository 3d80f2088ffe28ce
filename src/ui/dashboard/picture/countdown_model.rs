//! The model of timeout countdowns, shared by all layers.

use crate::dashboard::page_model::Target;
use crate::kernel::Span;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeoutKind {
    /// The toleration period for a `NoExecute` taint.
    Toleration,
    /// A deleted pod's termination grace period.
    GracePeriod,
    /// The restart backoff of a crashed container.
    BackOff,
    /// The wait before a disk is detached from an unresponsive node.
    Detach,
}

impl TimeoutKind {
    /// A short label for what happens on expiry.
    pub const fn expiry_label(self) -> LayerLabel {
        match self {
            TimeoutKind::Toleration => LayerLabel::Eviction,
            TimeoutKind::GracePeriod => LayerLabel::Kill,
            TimeoutKind::BackOff => LayerLabel::Restart,
            TimeoutKind::Detach => LayerLabel::Detach,
        }
    }
}

/// A running timeout.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Countdown {
    pub timeout: TimeoutKind,
    /// The node or pod that displays the countdown.
    pub target: Target,
    /// The name of that node or pod.
    pub name: String,
    pub remaining: Span,
    pub total: Span,
}

impl Countdown {
    /// The remaining seconds, rounded up so that zero means expired.
    pub fn remaining_secs(&self) -> u64 {
        self.remaining.as_nanos().div_ceil(1_000_000_000)
    }
}
