//! What the owner of a process table provides and receives.

use std::fmt;

use crate::files::Files;
use crate::network::NetworkRequest;
use crate::program_model::ProgramModels;
use crate::unknown::Guess;

/// A process ID. A session is identified by the ID of its first process.
pub type Pid = u32;

/// Linux's signal numbers.
pub mod signals {
    pub const HUP: u8 = 1;
    pub const INT: u8 = 2;
    pub const QUIT: u8 = 3;
    pub const KILL: u8 = 9;
    pub const PIPE: u8 = 13;
    pub const TERM: u8 = 15;
    pub const CONT: u8 = 18;
    pub const STOP: u8 = 19;

    const NAMES: &str = "EXIT HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT \
        CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH POLL PWR SYS";

    /// The name without `SIG`. Number 0 is the shell's `EXIT`.
    pub fn name(signal: u8) -> Option<&'static str> {
        NAMES.split(' ').nth(signal.into())
    }

    /// Parses `15`, `TERM` or `SIGTERM`.
    pub fn parse(text: &str) -> Option<u8> {
        let upper = text.to_ascii_uppercase();
        let wanted = upper.strip_prefix("SIG").unwrap_or(&upper);
        (0..32).find(|&signal| text.parse() == Ok(signal) || name(signal) == Some(wanted))
    }
}

/// The surroundings of the processes during one call of `ProcessTable::run`.
pub struct Host<'a> {
    /// Virtual time in nanoseconds. It never decreases.
    pub now: u64,
    /// The Unix time in seconds at which `now` was 0.
    pub epoch_seconds: i64,
    pub files: Files<'a>,
    pub hostname: &'a str,
    pub flavour: Flavour,
    /// Called with the base name of each program that is not a builtin, a function or a script.
    pub lookup: &'a dyn Fn(&str) -> Lookup,
    pub dialect: Dialect,
    /// Called when a process runs a program, or needs a feature, that is not simulated.
    pub models: Option<ProgramModels<'a>>,
}

/// Which shell `sh` is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dialect {
    /// It accepts all that BusyBox's does.
    #[default]
    Unknown,
    /// The image has BusyBox.
    Ash,
    /// `has_pipefail` is `None` if the release is unknown.
    Dash { has_pipefail: Option<bool> },
}

/// Whose messages and formats the commands use.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Flavour {
    #[default]
    Busybox,
    /// BusyBox 1.28, whose `nslookup` many tutorials show.
    Busybox128,
    Gnu,
}

/// Whether a program exists, and who runs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lookup {
    /// This package runs it if it can. Otherwise the same as `Unknown`.
    Simulated,
    /// The image lacks it: exit code 127.
    Missing,
    /// The owner runs it: [`Event::External`].
    External,
    /// [`Event::NotSimulated`].
    Unknown,
}

/// The standard input of a session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stdin {
    #[default]
    Closed,
    Open,
    /// All three streams are a terminal. Echo and line editing are left to the client.
    Terminal,
}

/// How a session starts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Spawn {
    pub argv: Vec<String>,
    /// The whole environment, including `PATH`, `HOME` and `HOSTNAME`.
    pub env: Vec<(String, String)>,
    /// Empty means `/`.
    pub cwd: String,
    pub stdin: Stdin,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    Stdout,
    Stderr,
}

/// Something whose result Prova does not know. `Display` gives the bare subject, such as `grep -P`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotSimulated {
    /// A program, with its arguments.
    Program(Vec<String>),
    /// An option or another feature of a simulated command, or of `sh`.
    Feature { command: String, feature: String },
    /// A file or directory of the image.
    File(String),
    /// A host outside the cluster, or a server whose answer is unknown.
    Host(String),
    /// The output of this program, or this variable, on which a script branches.
    Output(String),
}

impl fmt::Display for NotSimulated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Program(argv) => f.write_str(argv.first().map_or("", String::as_str)),
            Self::Feature { command, feature } => write!(f, "{command} {feature}"),
            Self::File(name) | Self::Host(name) | Self::Output(name) => f.write_str(name),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// Background processes may write after their session has exited. `/proc/1/fd/1` is session 1's output.
    Output { session: Pid, stream: Stream, bytes: Vec<u8> },
    /// A shell on a terminal waits for a line.
    Prompt { session: Pid, continuation: bool, cwd: String },
    /// The session's first process has ended. When PID 1 ends, all other sessions exit with 137.
    Exited { session: Pid, code: i32 },
    /// Answer with `ProcessTable::answer`, or never. `id` is unique in the table.
    Network { session: Pid, id: u64, request: NetworkRequest },
    /// The owner runs this program and ends it with `ProcessTable::external_exit`.
    External { session: Pid, pid: Pid, argv: Vec<String>, env: Vec<(String, String)>, cwd: String },
    /// An external program was killed.
    Cancelled { pid: Pid },
    /// `kill` hit an opaque process, whose reaction is left to the owner, or a process of another session.
    Signalled { pid: Pid, signal: u8, is_opaque: bool },
    /// Processes were stopped so that no branch is taken on an unknown result. A shell on a terminal abandons
    /// its line, or only the background job. Elsewhere the whole session ends: PID 1 becomes opaque, and any
    /// other session exits with 126.
    NotSimulated { session: Pid, what: NotSimulated },
    /// The session goes on with a guess. It is decisive if the script's course depends on it.
    Assumed { session: Pid, guess: Guess, is_decisive: bool },
    /// The session goes on without a feature that is not simulated.
    Skipped { session: Pid, what: NotSimulated },
    /// The model that was given for the process `program` has begun to run.
    ProgramStarted { session: Pid, program: Pid },
}

/// The result of `ProcessTable::run`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Progress {
    pub events: Vec<Event>,
    /// When to run again at the latest. A loop that repeats itself without effect sets no time.
    pub wake_at: Option<u64>,
    /// A process computes without a pause, which takes a core.
    pub is_busy: bool,
    /// A process waits for a file to change, so run again whenever somebody else changes a mounted volume.
    pub watches_files: bool,
}
