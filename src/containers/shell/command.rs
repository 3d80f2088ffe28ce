//! The interface that commands implement.
//!
//! A command is a [`Start`] function. Most commands finish within that function and return [`Step::Exit`]. A
//! command that has to wait calls [`resume`] with a closure, and keeps its state in the variables that the
//! closure captures.

use std::fmt;

use crate::host::NotSimulated;
use crate::limits::MAX_BUFFER_BYTES;
pub(crate) use crate::process_table::Context;

/// Starts a command. The arguments do not include its name.
pub(crate) type Start = fn(&mut Context, &[String]) -> Outcome;

pub(crate) type Outcome = Result<Step, Stop>;

/// What a command does next.
#[derive(Debug)]
pub(crate) enum Step {
    Exit(i32),
    /// Call the command again as soon as its output has been read. Long output is written in pieces of about
    /// `PIPE_BYTES`.
    Continue,
    /// Call the command again at this time, or when an event that it waits for occurs: input, a network
    /// reply, a child's exit or a file change. The call may come earlier.
    Wait(Option<u64>),
    /// Replace the running command with this one, and call it immediately.
    Become(Box<dyn Command>),
}

/// Why a command ends early.
#[derive(Clone, Debug)]
pub(crate) enum Stop {
    /// Prints `NAME: message` to standard error and exits with the code.
    Failed(i32, String),
    /// Like `Failed`, but caused by one of the simulator's [limits](crate::limits).
    Limit(i32, String),
    NotSimulated(NotSimulated),
}

impl From<NotSimulated> for Stop {
    fn from(what: NotSimulated) -> Self {
        Self::NotSimulated(what)
    }
}

/// A running command.
pub(crate) trait Command: Send + Sync {
    fn step(&mut self, cx: &mut Context) -> Outcome;
    fn duplicate(&self) -> Box<dyn Command>;
}

impl<F: FnMut(&mut Context) -> Outcome + Clone + Send + Sync + 'static> Command for F {
    fn step(&mut self, cx: &mut Context) -> Outcome {
        self(cx)
    }

    fn duplicate(&self) -> Box<dyn Command> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Command> {
    fn clone(&self) -> Self {
        self.as_ref().duplicate()
    }
}

impl fmt::Debug for dyn Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Command")
    }
}

/// Continues the command by calling `step` repeatedly until it exits.
pub(crate) fn resume(
    step: impl FnMut(&mut Context) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    Ok(Step::Become(Box::new(step)))
}

/// Reads standard input to its end, then calls `finish` with the data.
pub(crate) fn with_stdin(
    mut finish: impl FnMut(&mut Context, Vec<u8>) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    let mut input = Vec::new();
    resume(move |cx| match cx.read() {
        Input::Data(_) if input.len() > MAX_BUFFER_BYTES => {
            Err(Stop::Limit(1, "out of memory".into()))
        }
        Input::Data(bytes) => {
            input.extend(bytes);
            Ok(Step::Continue)
        }
        Input::Pending => Ok(Step::Wait(None)),
        Input::End => finish(cx, std::mem::take(&mut input)),
    })
}

/// The result of reading from an input stream.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Input {
    /// The bytes that were read. Never empty.
    Data(Vec<u8>),
    /// No input is available yet, so the command should return [`Step::Wait`].
    Pending,
    End,
}
