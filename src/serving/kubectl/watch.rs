//! Reads streaming responses (logs and watch events), and waits for an object to reach a state.

use prova_apimachinery::message::Request;
use serde_json::Value;

use crate::api_client::{decode_json_body, into_list_items, with_query};
use crate::context::{Context, unexpected_reply_error};
use crate::error::{Error, Result, VerbResultExt};
use crate::invocation_state_machine::{IoReply, IoRequest};
use crate::json_field_access::JsonFieldAccess;

/// Why reading from a stream has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StreamOutcome {
    Satisfied,
    Ended,
    TimedOut,
}

/// Receives the current object, or `None` if it does not exist, and returns whether the wait is over.
pub(crate) type WaitPredicate<'a> =
    dyn FnMut(&mut Context<'_>, Option<&Value>) -> Result<bool> + 'a;

impl Context<'_> {
    /// Opens a stream and passes each line, including its newline, to `on_line` until it returns true.
    pub(crate) fn stream_lines<S: Clone + Send + Sync + 'static>(
        &mut self,
        request: &Request,
        deadline_nanos: Option<i64>,
        state: S,
        mut on_line: impl FnMut(&mut Self, &mut S, &[u8]) -> Result<bool>,
    ) -> Result<StreamOutcome> {
        self.send_with_retries(request, IoRequest::Open)?;
        self.repeat_until_done((Vec::<u8>::new(), state), |cx, (pending, state)| {
            let remaining =
                deadline_nanos.map(|deadline| deadline.saturating_sub(cx.now_nanos).max(0));
            let timeout_millis = remaining.map(|nanos| nanos.unsigned_abs().div_ceil(1_000_000));
            let answer = cx.request_io(|| IoRequest::Read { timeout_millis })?;
            if *answer == IoReply::TimedOut {
                return Ok(Some(StreamOutcome::TimedOut));
            }
            if *answer == IoReply::End || *answer == IoReply::Refused {
                let is_satisfied = !pending.is_empty() && on_line(cx, state, pending)?;
                return Ok(Some(if is_satisfied {
                    StreamOutcome::Satisfied
                } else {
                    StreamOutcome::Ended
                }));
            }
            let IoReply::Data(bytes) = &*answer else { return Err(unexpected_reply_error()) };
            pending.extend(bytes);
            for line in std::mem::take(pending).split_inclusive(|byte| *byte == b'\n') {
                if !line.ends_with(b"\n") {
                    pending.extend(line);
                } else if on_line(cx, state, line)? {
                    return Ok(Some(StreamOutcome::Satisfied));
                }
            }
            Ok((remaining == Some(0)).then_some(StreamOutcome::TimedOut))
        })
    }

    /// Watches one object until `check` is satisfied. Returns false on timeout.
    ///
    /// Like an informer, this function lists the object again if the watch ends or cannot be opened.
    pub(crate) fn await_object(
        &mut self,
        collection: &str,
        name: &str,
        deadline_nanos: Option<i64>,
        check: &mut WaitPredicate<'_>,
    ) -> Result<bool> {
        let selector = format!("metadata.name={name}");
        let target = with_query(collection, &[("fieldSelector", &selector)]);
        // The state is the last checked resource version, so that a relist does not repeat output.
        self.repeat_until_done(None::<String>, |cx, checked| {
            match cx.list_and_watch(&target, deadline_nanos, checked, check).catch_failure()? {
                Ok(StreamOutcome::Satisfied) => return Ok(Some(true)),
                Ok(StreamOutcome::TimedOut) => return Ok(Some(false)),
                Ok(StreamOutcome::Ended) | Err(Error::Exit(..)) => {}
                Err(error) if matches!(error.status_code(), 410 | 429 | 500..) => {}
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
        check: &mut WaitPredicate<'_>,
    ) -> Result<StreamOutcome> {
        let list = self.get(target)?;
        let version = list.str_at("metadata.resourceVersion").to_owned();
        let object = into_list_items(list).pop();
        let current = object.as_ref().map(|object| object.str_at("metadata.resourceVersion"));
        let current = Some(current.unwrap_or_default().to_owned());
        if std::mem::replace(checked, current.clone()) != current && check(self, object.as_ref())? {
            return Ok(StreamOutcome::Satisfied);
        }
        let target = with_query(target, &[("resourceVersion", &version), ("watch", "true")]);
        self.stream_lines(&Request::new("GET", target), deadline_nanos, (), |cx, (), line| {
            let event = decode_json_body(line)?;
            match event.str_at("type") {
                "ADDED" | "MODIFIED" => check(cx, Some(&event["object"])),
                "DELETED" => check(cx, None),
                "ERROR" => Err(Error::Status(event["object"].clone(), None)),
                _ => Ok(false),
            }
        })
    }
}
