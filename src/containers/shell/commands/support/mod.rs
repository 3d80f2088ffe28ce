//! The code that commands share. Each command imports it as a whole.

pub(super) mod archive;
mod file_access;
pub(super) mod http;
mod input;
mod options;
pub(super) mod posix_regex;

pub(super) use file_access::*;
pub(super) use input::{Flow, Item, Unit, filter, lines, without_newline};
pub(super) use options::Options;

pub(super) use crate::command::{Context, Input, Outcome, Step, Stop, resume};
pub(super) use crate::files::{Content, Device, FileError, Inode};
pub(super) use crate::host::{Flavour, NotSimulated};
use crate::limits::MAX_BUFFER_BYTES;
pub(super) use crate::network::{NetworkReply, NetworkRequest};

pub(super) const SECOND_NANOS: u64 = 1_000_000_000;

pub(super) fn is_gnu(cx: &Context) -> bool {
    cx.flavour == Flavour::Gnu
}

/// Ends the command with a message and exit code 1.
pub(super) fn failure(message: impl Into<String>) -> Stop {
    Stop::Failed(1, message.into())
}

pub(super) fn exit(is_success: bool) -> Outcome {
    Ok(Step::Exit(i32::from(!is_success)))
}

pub(super) fn print_line(cx: &mut Context, line: impl AsRef<[u8]>) {
    cx.print([line.as_ref(), b"\n"].concat());
}

/// Fails if `size_bytes` exceeds the memory limit for one command.
pub(super) fn check_memory(size_bytes: usize) -> Result<(), Stop> {
    if size_bytes > MAX_BUFFER_BYTES {
        return Err(Stop::Limit(
            1,
            format!("out of memory (at most {} MiB at once)", MAX_BUFFER_BYTES >> 20),
        ));
    }
    Ok(())
}

/// Converts a count to `usize`. It saturates, so that a large count has the same effect on 32-bit targets.
pub(super) fn to_usize(count: u64) -> usize {
    usize::try_from(count).unwrap_or(usize::MAX)
}

/// The decimal number at the start of a text, if any.
pub(super) fn leading_number(text: &str) -> Option<f64> {
    let text = text.trim_start();
    let size = text.bytes().take(64).take_while(|byte| b"0123456789+-.".contains(byte)).count();
    (1..=size).rev().find_map(|end| text[..end].parse().ok())
}

/// Returns the character for the escape sequence that consists of a backslash and `ch`.
pub(super) fn escaped(ch: char) -> char {
    "abtnvfr".chars().zip('\x07'..).find(|(name, _)| *name == ch).map_or(ch, |(_, control)| control)
}

/// Sends a network request and calls `finish` with the reply, or with `TimedOut` if the timeout expires.
pub(crate) fn exchange(
    cx: &mut Context,
    request: NetworkRequest,
    timeout_nanos: u64,
    finish: impl FnMut(&mut Context, NetworkReply) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    exchange_with_connect_timeout(cx, request, timeout_nanos, timeout_nanos, finish)
}

/// Like [`exchange`], with a second timeout for a request whose packets are dropped. A server that is only slow
/// has accepted the connection, so that timeout does not apply to it.
///
/// Simplified: a program that hangs counts as dropping packets, although its kernel would accept the connection.
pub(crate) fn exchange_with_connect_timeout(
    cx: &mut Context,
    request: NetworkRequest,
    timeout_nanos: u64,
    connect_timeout_nanos: u64,
    mut finish: impl FnMut(&mut Context, NetworkReply) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    let connect_deadline = cx.now().saturating_add(connect_timeout_nanos);
    // Source: resolv.conf(5), the default of `timeout`.
    let resolver_deadline = cx.now().saturating_add(5 * SECOND_NANOS).min(connect_deadline);
    let mut deadline = cx.now().saturating_add(timeout_nanos);
    let mut at_deadline = NetworkReply::TimedOut { address: String::new() };
    let subject = cx.assumes().then(|| request.subject());
    cx.send(request);
    resume(move |cx| {
        let reply = cx.reply();
        if let (Some(subject), Some(NetworkReply::Http { headers, .. })) = (&subject, &reply)
            && http::header(headers, crate::network::ASSUMED_HEADER).is_some()
        {
            cx.guess(crate::GuessKind::Response, subject);
        }
        match reply {
            Some(NetworkReply::NotSimulated(what)) => {
                return Err(NotSimulated::Host(subject.clone().unwrap_or(what)).into());
            }
            Some(reply @ NetworkReply::TimedOut { .. }) => {
                (at_deadline, deadline) = (reply, deadline.min(connect_deadline))
            }
            Some(reply @ NetworkReply::NoServer) => {
                (at_deadline, deadline) = (reply, deadline.min(resolver_deadline))
            }
            Some(reply) => return finish(cx, reply),
            None => {}
        }
        if cx.now() < deadline {
            Ok(Step::Wait(Some(deadline)))
        } else {
            finish(cx, at_deadline.clone())
        }
    })
}

/// Suspends the command and continues it at the given virtual time.
pub(super) fn at_time(
    time: u64,
    mut finish: impl FnMut(&mut Context) -> Outcome + Clone + Send + Sync + 'static,
) -> Outcome {
    resume(move |cx| if cx.now() < time { Ok(Step::Wait(Some(time))) } else { finish(cx) })
}
