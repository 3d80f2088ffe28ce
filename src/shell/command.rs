//! The interface that commands implement.
//!
//! A command is a [`Start`] function. Most finish there and return [`Step::Exit`]. One that has to wait returns
//! [`resume`] with a closure, whose captured variables are its state.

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
    /// Call again as soon as the output has drained. Long output is written in pieces of about `PIPE_BYTES`.
    Continue,
    /// Call again at this time, or when something arrives that this step asked for in vain: input, a reply, a
    /// child's exit, a change of files. The call may come early.
    Wait(Option<u64>),
    /// Call this from now on, starting at once.
    Become(Box<dyn Command>),
}

/// Why a command ends early.
#[derive(Clone, Debug)]
pub(crate) enum Stop {
    /// Prints `NAME: message` to standard error and exits with the code.
    Failed(i32, String),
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

/// Continues with `step`, which is called until it exits.
pub(crate) fn resume(
    step: impl FnMut(&mut Context) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    Ok(Step::Become(Box::new(step)))
}

/// Calls `finish` with the whole standard input.
pub(crate) fn with_stdin(
    mut finish: impl FnMut(&mut Context, Vec<u8>) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    let mut input = Vec::new();
    resume(move |cx| match cx.read() {
        Input::Data(_) if input.len() > MAX_BUFFER_BYTES => {
            Err(Stop::Failed(1, "out of memory".into()))
        }
        Input::Data(bytes) => {
            input.extend(bytes);
            Ok(Step::Continue)
        }
        Input::Pending => Ok(Step::Wait(None)),
        Input::End => finish(cx, std::mem::take(&mut input)),
    })
}

/// The result of reading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Input {
    /// Never empty.
    Data(Vec<u8>),
    /// Return [`Step::Wait`].
    Pending,
    End,
}
