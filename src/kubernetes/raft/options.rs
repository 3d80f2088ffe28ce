//! Optional Raft node behavior: read mode, election timeout range, leader removal and injected bugs.

use super::bugs::Bug;
use super::config::Config;

/// How a leader confirms its leadership before serving a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum ReadConfirmationMode {
    /// A quorum must acknowledge a heartbeat sent after the read arrived. Does not rely on clocks.
    #[default]
    Safe,
    /// A quorum must have acknowledged a heartbeat sent within the last election timeout.
    ///
    /// Safe only while all members tick at the same rate and none is paused.
    /// Source: dissertation 6.4.1; etcd-io/raft:raft.go `ReadOnlyLeaseBased`.
    Lease,
}

/// Selects which events reset the election timer, besides campaigns, leader messages and granted votes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum ElectionTimerResetPolicy {
    /// Follows etcd: the timer is also reset on every new term and after a lost election. A new random
    /// timeout is chosen only on those events and when an election starts.
    ///
    /// Source: etcd-io/raft:raft.go `reset`.
    #[default]
    Etcd,
    /// Follows the Raft paper: no other event resets the timer, so a candidate with a short log cannot delay
    /// others. Every reset picks a new random timeout.
    ///
    /// Source: Raft paper, figure 2.
    Paper,
}

/// Optional behavior in addition to [`Config`]. Start from `Options::default()` and set fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// How reads are confirmed. `Lease` needs `check_quorum`, and all members must agree on it.
    pub read_only: ReadConfirmationMode,
    /// The maximum election timeout in ticks, inclusive. The minimum is `election_tick`.
    ///
    /// Default: `None`, which means `2 * election_tick - 1`.
    pub max_election_tick: Option<u32>,
    /// The rule for resetting the election timer.
    pub election_timer: ElectionTimerResetPolicy,
    /// Whether a leader that is removed or demoted becomes a follower at once.
    ///
    /// Default: true. Source: etcd-io/raft:raft.go `Config.StepDownOnRemoval`, false there.
    pub step_down_on_removal: bool,
    /// Whether a leader rejects a membership change if an earlier one may not have been applied yet.
    ///
    /// Default: true. If this is disabled, the state machine must reject overlapping membership changes
    /// itself.
    /// Source: etcd-io/raft:raft.go `Config.DisableConfChangeValidation`.
    pub validate_conf_changes: bool,
    /// The deliberate bug to enable. Default: none.
    pub bug: Option<Bug>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            read_only: ReadConfirmationMode::Safe,
            max_election_tick: None,
            election_timer: ElectionTimerResetPolicy::Etcd,
            step_down_on_removal: true,
            validate_conf_changes: true,
            bug: None,
        }
    }
}

impl Options {
    /// Checks the options against the configuration that they extend.
    ///
    /// Errors: returns a message that identifies the invalid option.
    pub fn validate(&self, config: &Config) -> Result<(), &'static str> {
        if self.read_only == ReadConfirmationMode::Lease && !config.check_quorum {
            Err("lease reads need check_quorum")
        } else if self.max_election_tick.is_some_and(|max| max < config.election_tick) {
            Err("max_election_tick must be at least election_tick")
        } else {
            Ok(())
        }
    }

    /// The number of possible election timeout values.
    pub(super) fn timeout_choices(&self, config: &Config) -> u32 {
        let min = config.election_tick;
        self.max_election_tick.map_or(min, |max| max - min + 1)
    }
}
