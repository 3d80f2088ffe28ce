//! Streams: lines of a log, events of a watch, and waiting for the state of one object.

use prova_protocol::message::Request;
use serde_json::Value;

use crate::api_client::{decode, items_of, with_query};
use crate::context::{Context, unexpected_answer};
use crate::error::{Catch, Error, Result};
use crate::invocation_state_machine::{Answer, Need};
use crate::json_field_access::Json;

/// Why reading from a stream has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stop {
    Satisfied,
    Ended,
    TimedOut,
}

/// What a wait is told about its object; `None` means that it does not exist. Returns whether the
/// wait is over.
pub(crate) type Check<'a> = dyn FnMut(&mut Context<'_>, Option<&Value>) -> Result<bool> + 'a;

impl Context<'_> {
    /// Opens a stream and hands each line, with its newline, to `on_line` until that returns true.
    pub(crate) fn stream<S: Clone + Send + Sync + 'static>(
        &mut self,
        request: &Request,
        deadline_nanos: Option<i64>,
        state: S,
        mut on_line: impl FnMut(&mut Self, &mut S, &[u8]) -> Result<bool>,
    ) -> Result<Stop> {
        self.exchange(request, Need::Open)?;
        self.repeat((Vec::<u8>::new(), state), |cx, (pending, state)| {
            let left = deadline_nanos.map(|deadline| deadline.saturating_sub(cx.now_nanos).max(0));
            let timeout_millis = left.map(|nanos| nanos.unsigned_abs().div_ceil(1_000_000));
            let answer = cx.ask(|| Need::Read { timeout_millis })?;
            if *answer == Answer::TimedOut {
                return Ok(Some(Stop::TimedOut));
            }
            if *answer == Answer::End || *answer == Answer::Refused {
                let is_satisfied = !pending.is_empty() && on_line(cx, state, pending)?;
                return Ok(Some(if is_satisfied { Stop::Satisfied } else { Stop::Ended }));
            }
            let Answer::Data(bytes) = &*answer else { return Err(unexpected_answer()) };
            pending.extend(bytes);
            for line in std::mem::take(pending).split_inclusive(|byte| *byte == b'\n') {
                if !line.ends_with(b"\n") {
                    pending.extend(line);
                } else if on_line(cx, state, line)? {
                    return Ok(Some(Stop::Satisfied));
                }
            }
            Ok((left == Some(0)).then_some(Stop::TimedOut))
        })
    }

    /// Follows one object of a collection until `check` is satisfied. False at the deadline.
    ///
    /// Like an informer, it lists again when the watch ends or cannot be opened.
    pub(crate) fn await_object(
        &mut self,
        collection: &str,
        name: &str,
        deadline_nanos: Option<i64>,
        check: &mut Check<'_>,
    ) -> Result<bool> {
        let selector = format!("metadata.name={name}");
        let target = with_query(collection, &[("fieldSelector", &selector)]);
        // The resource version that was checked last: a new list does not repeat its output.
        self.repeat(None::<String>, |cx, checked| {
            match cx.list_and_watch(&target, deadline_nanos, checked, check).caught()? {
                Ok(Stop::Satisfied) => return Ok(Some(true)),
                Ok(Stop::TimedOut) => return Ok(Some(false)),
                Ok(Stop::Ended) | Err(Error::Exit(..)) => {}
                Err(error) if matches!(error.code(), 410 | 429 | 500..) => {}
                Err(error) => return Err(error),
            }
            if deadline_nanos.is_some_and(|deadline| cx.now_nanos >= deadline) {
                return Ok(Some(false));
            }
            cx.sleep(1000)?;
            Ok(None)
        })
    }

    fn list_and_watch(
        &mut self,
        target: &str,
        deadline_nanos: Option<i64>,
        checked: &mut Option<String>,
        check: &mut Check<'_>,
    ) -> Result<Stop> {
        let list = self.get(target)?;
        let version = list.text("metadata.resourceVersion").to_owned();
        let object = items_of(list).pop();
        let seen = object.as_ref().map(|object| object.text("metadata.resourceVersion"));
        let seen = Some(seen.unwrap_or_default().to_owned());
        if std::mem::replace(checked, seen.clone()) != seen && check(self, object.as_ref())? {
            return Ok(Stop::Satisfied);
        }
        let target = with_query(target, &[("resourceVersion", &version), ("watch", "true")]);
        self.stream(&Request::new("GET", target), deadline_nanos, (), |cx, (), line| {
            let event = decode(line)?;
            match event.text("type") {
                "ADDED" | "MODIFIED" => check(cx, Some(&event["object"])),
                "DELETED" => check(cx, None),
                "ERROR" => Err(Error::Status(event["object"].clone())),
                _ => Ok(false),
            }
        })
    }
}
