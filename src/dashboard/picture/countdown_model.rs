//! The model of the countdowns that every layer may show.

use crate::dashboard::page_model::Target;
use crate::kernel::Span;
use crate::texts::dashboard::views::map_layers::LayerLabel;

/// What Kubernetes waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timeout {
    /// Pods tolerate a `NoExecute` taint of their node.
    Toleration,
    /// A deleted pod may still end by itself.
    GracePeriod,
    /// A crashed container waits for its restart.
    BackOff,
    /// A disk stays attached to a node that does not answer.
    Detach,
}

impl Timeout {
    /// What happens at its end, in a word.
    #[must_use]
    pub const fn label(self) -> LayerLabel {
        match self {
            Timeout::Toleration => LayerLabel::Eviction,
            Timeout::GracePeriod => LayerLabel::Kill,
            Timeout::BackOff => LayerLabel::Restart,
            Timeout::Detach => LayerLabel::Detach,
        }
    }
}

/// A wait whose end is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Countdown {
    /// What is waited for.
    pub timeout: Timeout,
    /// The node or the pod that it is shown at.
    pub at: Target,
    /// The name of that node or pod.
    pub name: String,
    /// The time that is left.
    pub left: Span,
    /// The whole wait.
    pub whole: Span,
}

impl Countdown {
    /// The seconds that are left, rounded up: zero means that the wait is over.
    #[must_use]
    pub fn secs(&self) -> u64 {
        self.left.as_nanos().div_ceil(1_000_000_000)
    }
}
