//! The question that a process table asks about a program that it does not simulate, and its owner's answer.

use crate::files::Files;
use crate::host::{NotSimulated, Pid};
use crate::network::NetworkRequest;
use crate::unknown::Guess;

/// Returns how a program behaves, or `None` if that is unknown. It may change files as the program would.
pub type ProgramModels<'a> =
    &'a dyn Fn(&ProgramCall<'_>, &mut Files<'_>) -> Option<ProgramBehavior>;

/// What its script runs after a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Position {
    /// Another program that is not simulated, or a command that needs its output.
    Earlier,
    /// Only simulated commands, or a loop.
    BeforeSimulated,
    /// Only commands such as `echo` and `exit`.
    BeforeHarmless,
    Last,
    /// The script does not wait for it.
    Background,
}

/// A program that is about to run.
#[derive(Debug)]
pub struct ProgramCall<'a> {
    pub pid: Pid,
    pub session: Pid,
    pub argv: &'a [String],
    /// The exported variables. A value is `None` if it is unknown.
    pub env: Vec<(String, Option<String>)>,
    pub cwd: &'a str,
    pub position: Position,
    /// Whether its input is that of a session which has not closed it.
    pub has_stdin: bool,
    /// Whether a command such as `gosu` has started it as another user.
    pub is_user_changed: bool,
    /// Whether its session may go on with a result that is only assumed.
    pub assumes: bool,
    /// Why it is not simulated. For a simulated command, this is what it did not know.
    pub reason: &'a NotSimulated,
}

/// How well a program's result is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Certainty {
    #[default]
    Known,
    Assumed(Guess),
    /// It checks something, so the other result is as likely.
    Guessed(Guess),
    /// It checks text that is unknown.
    UnknownInput,
    /// The result depends on a feature that is not simulated.
    Skipped(NotSimulated),
}

/// A command that runs another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wrapper {
    /// The index in `argv` of the command that it runs.
    pub first: usize,
    /// Whether it stays as the command's parent and passes signals on.
    pub is_init: bool,
    pub changes_user: bool,
}

/// A request without whose success a program exits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequiredRequest {
    pub request: NetworkRequest,
    /// Whether an answer that the name does not exist is a failure.
    pub needs_name: bool,
    pub error: String,
    pub exit_code: i32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProgramBehavior {
    /// If set, nothing else applies.
    pub wraps: Option<Wrapper>,
    pub requests: Vec<RequiredRequest>,
    /// In nanoseconds. `None` if it keeps running.
    pub duration: Option<u64>,
    pub exit_code: i32,
    pub certainty: Certainty,
    /// Its standard output, if that is known.
    pub output: Option<String>,
    pub error: String,
    /// Whether it leaves a daemon behind.
    pub detaches: bool,
    /// The nanoseconds from SIGTERM to its exit, and its exit code then. `None` if it has no handler.
    pub on_termination: Option<(u64, i32)>,
    /// The name of the processes that it signals, and the signal.
    pub signal: Option<(String, u8)>,
    /// Whether the owner wants [`Event::ProgramStarted`](crate::Event::ProgramStarted).
    pub is_announced: bool,
}
