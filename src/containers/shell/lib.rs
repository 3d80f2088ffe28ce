//! A POSIX shell with processes, files and common commands, on a virtual clock. It behaves as BusyBox's `sh`,
//! as dash or as bash.
//!
//! A [`ProcessTable`] is a state machine without clock, disk or network. Its owner calls
//! [`ProcessTable::run`] with a [`Host`] and handles the [`Event`]s. A clone is a checkpoint.
//!
//! | File | Contents |
//! |---|---|
//! | `host` | what the owner of a process table provides and receives |
//! | `limits` | the limits on memory and work |
//! | `grammar` | the parser and its syntax tree |
//! | `arithmetic` `pattern` | arithmetic expressions; glob patterns |
//! | `evaluator` | the shell: expansion, control flow, builtins |
//! | `process_table` | sessions, scheduling, signals |
//! | `program_model` `unknown` | programs that are not simulated; unknown text, statuses and guesses |
//! | `streams` | file descriptors, pipes and open files |
//! | `command` | the interface that commands implement |
//! | `utilities` | the commands that concern processes, and `echo`, `printf` and `test` |
//! | `commands` | the commands that concern files, text and the network |
//! | `files` | volumes, mounts and permissions |
//! | `network` | requests and replies |
//! | `line_editor` | editing and history, for the terminals in front of a shell |

use prova_kernel as kernel;

pub mod arithmetic;
mod command;
pub mod commands;
mod evaluator;
pub mod files;
pub mod grammar;
mod host;
pub mod limits;
pub mod line_editor;
pub mod network;
pub mod pattern;
mod process_table;
mod program_model;
mod streams;
mod unknown;
mod utilities;

pub use files::{Files, Mount, User, Volume};
pub use host::{
    Dialect, Event, Flavour, Host, Lookup, NotSimulated, Pid, Progress, Spawn, Stdin, Stream,
    signals,
};
pub use network::{NetworkReply, NetworkRequest};
pub use process_table::{DecodedScript, ProcessTable};
pub use program_model::{
    Certainty, OutputTarget, Position, ProgramBehavior, ProgramCall, ProgramModels,
    RequiredRequest, Wrapper, is_endless_device,
};
pub use unknown::{Guess, GuessKind, UNKNOWN_WORD, is_unknown};
pub use utilities::is_simulated;

/// Follows an error that a carriage return caused, if the message itself does not show the character.
pub const CRLF_NOTICE: &str = "[prova] this error comes from CRLF line ends";
