//! The interface between a process table and its owner (the code that runs it): inputs and events.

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
    pub const USR1: u8 = 10;
    pub const PIPE: u8 = 13;
    pub const TERM: u8 = 15;
    pub const CONT: u8 = 18;
    pub const STOP: u8 = 19;
    pub const WINCH: u8 = 28;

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

/// The clock, files and callbacks that processes use during one call of `ProcessTable::run`.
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

/// The shell implementation that `sh` refers to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dialect {
    /// The image's shell is unknown. It is assumed to support the syntax of both BusyBox and bash.
    #[default]
    Unknown,
    /// BusyBox's shell, ash.
    Ash,
    /// Debian's dash. `has_pipefail` is `None` if its version is unknown.
    Dash { has_pipefail: Option<bool> },
}

/// The implementation, such as BusyBox or GNU, whose messages and output formats the commands use.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Flavour {
    #[default]
    Busybox,
    /// BusyBox 1.28, whose `nslookup` many tutorials show.
    Busybox128,
    Gnu,
}

/// Whether a program exists in the image, and whether this package or the table's owner runs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lookup {
    /// This package simulates the program if it implements it. Otherwise this is treated as `Unknown`.
    Simulated,
    /// Like `Simulated`, but the image is only assumed to contain the program.
    Assumed,
    /// The image does not contain the program, so the command exits with 127.
    Missing,
    /// The owner of the process table runs the program when it receives [`Event::External`].
    External,
    /// The program's behavior is unknown, so running it causes [`Event::NotSimulated`].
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

/// The parameters for starting a session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Spawn {
    pub argv: Vec<String>,
    /// The whole environment, including `PATH`, `HOME` and `HOSTNAME`.
    pub env: Vec<(String, String)>,
    /// The working directory. If it is empty, `/` is used.
    pub cwd: String,
    pub stdin: Stdin,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    Stdout,
    Stderr,
}

/// A program, feature, file, host or output that is not simulated. `Display` prints only its name, such as
/// `grep -P`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotSimulated {
    /// A program, with its arguments.
    Program(Vec<String>),
    /// An option or another feature of a simulated command, or of `sh`.
    Feature { command: String, feature: String },
    /// A file or directory of the image.
    File(String),
    /// A host outside the cluster, or a server whose response is unknown.
    Host(String),
    /// The name of a program or variable whose unknown output or value a script branches on.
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
    /// Output of a session. Background processes may still write after their session has exited. Writes to
    /// `/proc/1/fd/1` are reported as output of session 1.
    Output { session: Pid, stream: Stream, bytes: Vec<u8> },
    /// A shell on a terminal waits for a line.
    Prompt { session: Pid, continuation: bool, cwd: String },
    /// The session's first process has ended. When PID 1 ends, all other sessions exit with 137.
    Exited { session: Pid, code: i32 },
    /// A network request. The owner may reply with `ProcessTable::answer`, or let it time out. `id` is unique
    /// in the table.
    Network { session: Pid, id: u64, request: NetworkRequest },
    /// Asks the owner to run this program, and to call `ProcessTable::external_exit` when it has finished.
    External { session: Pid, pid: Pid, argv: Vec<String>, env: Vec<(String, String)>, cwd: String },
    /// An external program was killed.
    Cancelled { pid: Pid },
    /// `kill` signaled a process of another session, or an opaque (not simulated) process. The owner decides
    /// how an opaque process reacts.
    Signalled { pid: Pid, signal: u8, is_opaque: bool },
    /// Processes were stopped so that the script does not branch on an unknown result. A shell on a terminal
    /// abandons the current line, or only the background job. Otherwise the whole session ends: PID 1 becomes
    /// an opaque (not simulated) process, and any other session exits with 126.
    NotSimulated { session: Pid, what: NotSimulated },
    /// The session continues with an assumed result. `is_decisive` is true if the script's control flow
    /// depends on it.
    Assumed { session: Pid, guess: Guess, is_decisive: bool },
    /// The session skipped a feature that is not simulated, and continues.
    Skipped { session: Pid, what: NotSimulated },
    /// The process `program` has started to run according to the model that the owner provided.
    ProgramStarted { session: Pid, program: Pid },
}

/// The result of `ProcessTable::run`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Progress {
    pub events: Vec<Event>,
    /// The latest time at which `run` must be called again. A loop whose iterations have no effect is
    /// suspended and does not request a wake-up.
    pub wake_at: Option<u64>,
    /// Whether a process is in a busy loop, which uses one CPU core.
    pub is_busy: bool,
    /// Whether a process waits for a file to change. If so, call `run` again after every external change to a
    /// mounted volume.
    pub watches_files: bool,
}
