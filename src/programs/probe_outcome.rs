//! The outcome of a probe.

/// What a probe or a hook found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProbeOutcome {
    /// Good.
    Success,
    /// Nobody listens.
    Refused,
    /// An answer, but a bad one.
    Unhealthy,
    /// No answer in time.
    TimedOut,
    /// An HTTP server that has nothing at this path.
    NotFound,
    /// An answer in another protocol.
    Misunderstood,
    /// There is no such program, so that nothing was found out.
    Errored,
}
