//! The outcome of a probe.

/// The result of a probe or lifecycle hook.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProbeOutcome {
    /// The probe succeeded.
    Success,
    /// The connection was refused.
    Refused,
    /// The container reported a failure.
    Unhealthy,
    /// The probe timed out.
    TimedOut,
    /// The HTTP path does not exist.
    NotFound,
    /// The server responded in a different protocol.
    Misunderstood,
    /// The probe could not run because its executable is missing.
    Errored,
}
