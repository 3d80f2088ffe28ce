//! Suspending and resuming a verb.
//!
//! A running command is part of a checkpoint, so it cannot be a thread or a future. Instead a verb
//! runs from its start at every step and is given the logged answers again, until it has a new
//! need. [`Context::repeat`] replaces the answers of finished iterations with the loop's state, so
//! that the cost of a step does not grow with the number of steps.
//!
//! Invariant: a verb depends only on its arguments and on what its context returns.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::Value;

use crate::argument_parser::Arguments;
use crate::error::{Catch, Error, Result, fail};
use crate::invocation_state_machine::{Answer, Need};
use crate::resource_discovery::Discovery;

/// What an invocation keeps between steps.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    started_nanos: i64,
    log: Vec<Entry>,
    pub(crate) discovery: Option<Arc<Discovery>>,
    warnings: BTreeSet<String>,
}

/// An answer, or the state of a loop.
#[derive(Clone, Debug)]
struct Entry {
    now_nanos: i64,
    value: Arc<dyn Any + Send + Sync>,
}

/// The result of a loop that has ended.
struct Finished<T>(T);

impl Memory {
    pub(crate) fn record(&mut self, now_nanos: i64, answer: Answer) {
        if matches!(answer, Answer::Start) {
            self.started_nanos = now_nanos;
        } else {
            self.log.push(Entry { now_nanos, value: Arc::new(answer) });
        }
    }
}

/// A verb's access to its arguments, its output and the outside.
pub(crate) struct Context<'a> {
    pub(crate) args: &'a Arguments,
    pub(crate) memory: &'a mut Memory,
    /// The time of the latest answer, in Unix nanoseconds.
    pub(crate) now_nanos: i64,
    position: usize,
    stdout: String,
    stderr: String,
}

impl<'a> Context<'a> {
    pub(crate) fn new(args: &'a Arguments, memory: &'a mut Memory) -> Context<'a> {
        let (stdout, stderr) = (String::new(), String::new());
        Context { args, now_nanos: memory.started_nanos, memory, position: 0, stdout, stderr }
    }

    pub(crate) fn into_output(self) -> (String, String) {
        (self.stdout, self.stderr)
    }

    /// Output before the last logged answer was printed in an earlier step.
    fn is_live(&self) -> bool {
        self.position >= self.memory.log.len()
    }

    /// Writes to standard output. It never fails; the result lets a verb end with it.
    pub(crate) fn print(&mut self, text: impl AsRef<str>) -> Result {
        if self.is_live() {
            self.stdout.push_str(text.as_ref());
        }
        Ok(())
    }

    /// Writes a line to standard output.
    pub(crate) fn say(&mut self, line: impl AsRef<str>) -> Result {
        self.print(line)?;
        self.print("\n")
    }

    pub(crate) fn print_error(&mut self, text: impl AsRef<str>) {
        if self.is_live() {
            self.stderr.push_str(text.as_ref());
        }
    }

    /// Writes a line to standard error.
    pub(crate) fn note(&mut self, line: impl AsRef<str>) {
        self.print_error(line);
        self.print_error("\n");
    }

    /// Prints a warning, unless the same one was printed before.
    pub(crate) fn warn(&mut self, warning: &str) {
        if self.is_live() && self.memory.warnings.insert(warning.to_owned()) {
            self.note(format!("Warning: {warning}"));
        }
    }

    fn next_entry(&mut self) -> Option<Arc<dyn Any + Send + Sync>> {
        let entry = self.memory.log.get(self.position)?;
        self.position += 1;
        self.now_nanos = entry.now_nanos;
        Some(entry.value.clone())
    }

    /// The answer to a need; suspends the verb when there is none yet.
    pub(crate) fn ask(&mut self, need: impl FnOnce() -> Need) -> Result<Arc<Answer>> {
        let entry = self.next_entry().ok_or_else(|| Error::Suspended(Box::new(need())))?;
        let answer = entry.downcast::<Answer>().map_err(|_| unexpected_answer())?;
        if let Answer::Failed(reason) = &*answer {
            return fail(reason);
        }
        Ok(answer)
    }

    /// Runs `body` and drops its answers. The caller keeps the result in the [`Memory`].
    pub(crate) fn unlogged<T>(&mut self, body: impl FnOnce(&mut Self) -> Result<T>) -> Result<T> {
        let start = self.position;
        let result = body(self)?;
        self.memory.log.truncate(start);
        self.position = start;
        Ok(result)
    }

    fn save(&mut self, position: usize, value: Arc<dyn Any + Send + Sync>) {
        self.memory.log.truncate(position);
        self.memory.log.push(Entry { now_nanos: self.now_nanos, value });
        self.position = position + 1;
    }

    /// Calls `body` until it returns a value. Only `state` passes from one iteration to the next.
    pub(crate) fn repeat<S, T>(
        &mut self,
        mut state: S,
        mut body: impl FnMut(&mut Self, &mut S) -> Result<Option<T>>,
    ) -> Result<T>
    where
        S: Clone + Send + Sync + 'static,
        T: Clone + Send + Sync + 'static,
    {
        let start = self.position;
        match self.next_entry() {
            None => self.save(start, Arc::new(state.clone())),
            Some(saved) => {
                if let Some(Finished(result)) = saved.downcast_ref::<Finished<T>>() {
                    return Ok(result.clone());
                }
                state = saved.downcast_ref::<S>().ok_or_else(unexpected_answer)?.clone();
            }
        }
        loop {
            if let Some(result) = body(self, &mut state)? {
                self.save(start, Arc::new(Finished(result.clone())));
                return Ok(result);
            }
            self.save(start, Arc::new(state.clone()));
        }
    }

    /// Runs `body`, and skips it in later steps once it has succeeded.
    pub(crate) fn once<T: Send + Sync + 'static>(
        &mut self,
        mut body: impl FnMut(&mut Self) -> Result<T>,
    ) -> Result<Arc<T>> {
        self.repeat((), |cx, ()| Ok(Some(Arc::new(body(cx)?))))
    }

    /// Calls `body` for every item, also after a failure, and returns the failures.
    pub(crate) fn each<T>(
        &mut self,
        items: &[T],
        mut body: impl FnMut(&mut Self, &T) -> Result,
    ) -> Result<Vec<Error>> {
        self.repeat((0, Vec::new()), |cx, (index, errors): &mut (usize, Vec<Error>)| {
            let Some(item) = items.get(*index) else { return Ok(Some(errors.clone())) };
            errors.extend(body(cx, item).caught()?.err());
            *index += 1;
            Ok(None)
        })
    }

    pub(crate) fn sleep(&mut self, millis: u64) -> Result {
        self.ask(|| Need::Sleep { millis }).map(drop)
    }

    pub(crate) fn file(&mut self, path: &str) -> Result<Vec<u8>> {
        let answer = self.ask(|| Need::File(path.to_owned()))?;
        let Answer::Bytes(bytes) = &*answer else { return Err(unexpected_answer()) };
        Ok(bytes.clone())
    }

    pub(crate) fn documents(&mut self, need: Need) -> Result<Vec<(String, Value)>> {
        let answer = self.ask(|| need)?;
        let Answer::Documents(documents) = &*answer else { return Err(unexpected_answer()) };
        Ok(documents.clone())
    }

    /// The moment at which a timeout that starts now ends; zero means no limit.
    pub(crate) fn deadline(&self, timeout_nanos: i64) -> Option<i64> {
        (timeout_nanos != 0).then(|| self.now_nanos.saturating_add(timeout_nanos))
    }
}

pub(crate) fn unexpected_answer() -> Error {
    Error::Message("the built-in kubectl got an answer that it did not ask for".to_owned())
}
