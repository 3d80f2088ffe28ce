//! The list of all exit codes.

use std::process::ExitCode;

/// The exit status of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CliExit {
    /// 0: success.
    Success,
    /// 1: an expectation failed.
    Failed,
    /// 2: the command line is invalid.
    Usage,
    /// 3: a scenario or manifest is invalid.
    Invalid,
    /// 4: a replay differs from its recording.
    Mismatch,
    /// 5: an engine invariant was violated, which is a bug in Prova.
    Bug,
    /// 6: a file cannot be read or written.
    Io,
    /// 7: something that is not simulated could change the result, or something was not tested.
    Inconclusive,
    /// The exit code of the built-in kubectl. For `kubectl exec`, this is the exit code of the executed
    /// command.
    Kubectl(u8),
}

// 130 (interrupted) comes from the shell: SIGINT keeps its default action.

impl CliExit {
    pub(super) fn code(self) -> u8 {
        match self {
            CliExit::Success => 0,
            CliExit::Failed => 1,
            CliExit::Usage => 2,
            CliExit::Invalid => 3,
            CliExit::Mismatch => 4,
            CliExit::Bug => 5,
            CliExit::Io => 6,
            CliExit::Inconclusive => 7,
            CliExit::Kubectl(code) => code,
        }
    }
}

impl From<CliExit> for ExitCode {
    fn from(exit: CliExit) -> ExitCode {
        ExitCode::from(exit.code())
    }
}
