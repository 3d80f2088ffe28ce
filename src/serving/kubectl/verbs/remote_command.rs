//! The client side of `pods/exec` and `pods/attach`: relays input and output until the process exits.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use prova_api::command_failure::{ErrorDetail, FailureCause};
use prova_apimachinery::message::{EXEC_RESULT, JSON, Request};
use serde_json::{Value, json};

use crate::api_client::{decode_json_body, with_query};
use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, fail};
use crate::go_formatting::url_encode;
use crate::invocation_state_machine::{IoReply, IoRequest};
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::target_pod::{container_names, pod_path};

const NO_TERMINAL: &str = "Unable to use a TTY - input is not a terminal or the right kind of file";

/// The exit code of a process that was interrupted with Ctrl-C.
const INTERRUPTED: i32 = 130;

pub(super) struct RemoteCommand<'a> {
    pub(super) pod: &'a Value,
    pub(super) container: &'a str,
    /// The command to execute. If it is empty, the client attaches to the container's main process.
    pub(super) command: &'a [String],
    pub(super) streams: Streams<'a>,
}

/// How the process's standard input and output are connected.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Streams<'a> {
    OutputOnly,
    Piped,
    Terminal,
    /// The input is these bytes, and the output is returned instead of printed.
    Captured(&'a [u8]),
}

#[derive(Clone, Default)]
struct Relay {
    partial_line: Vec<u8>,
    captured: Vec<u8>,
    /// Whether the remote process is reading. Input is consumed only then, so that the user's next commands
    /// are not sent to it.
    wants_input: bool,
}

impl Streams<'_> {
    /// Selects the streams for `--stdin` and `--tty`. Falls back to a pipe if a TTY is requested but standard
    /// input is not a terminal.
    pub(super) fn choose(cx: &mut Context<'_>, has_stdin: bool, wants_tty: bool) -> Self {
        if !has_stdin {
            return Streams::OutputOnly;
        } else if wants_tty && cx.replay.environment.is_terminal {
            return Streams::Terminal;
        } else if wants_tty && !cx.args.is_flag_enabled("quiet") {
            cx.eprintln(NO_TERMINAL);
        }
        Streams::Piped
    }
}

pub(super) fn check_exit_code(code: i32) -> Result {
    match code {
        0 => Ok(()),
        _ => Err(Error::Exit(format!("command terminated with exit code {code}"), code)),
    }
}

fn input_body(bytes: &[u8]) -> Value {
    match str::from_utf8(bytes) {
        Ok(text) if !text.contains('\0') => json!({"stdin": text}),
        Ok(_) | Err(_) => json!({"stdinBase64": BASE64_STANDARD.encode(bytes)}),
    }
}

fn post(cx: &mut Context<'_>, target: &str, body: &Value) -> Result<Value> {
    let request = Request { accept: EXEC_RESULT.to_owned(), ..Request::new("POST", target) };
    cx.send(if body.is_null() { request } else { request.with_body(JSON, body) })
}

impl RemoteCommand<'_> {
    /// Returns the exit code and the captured output.
    pub(super) fn run(&self, cx: &mut Context<'_>) -> Result<(i32, Vec<u8>)> {
        let subresource = if self.command.is_empty() { "attach" } else { "exec" };
        let path = format!("{}/{subresource}", pod_path(self.pod));
        let mut body = Value::Null;
        let streams = match self.streams {
            Streams::OutputOnly | Streams::Captured([]) => "stderr=true&stdout=true",
            Streams::Piped => "stderr=true&stdin=true&stdout=true",
            Streams::Terminal => "stdin=true&stdout=true&tty=true",
            Streams::Captured(input) => {
                body = input_body(input);
                body["eof"] = true.into();
                "stderr=true&stdin=true&stdout=true"
            }
        };
        let command: String =
            self.command.iter().map(|word| format!("command={}&", url_encode(word))).collect();
        let target = format!("{path}?{command}container={}&{streams}", url_encode(self.container));
        let result = post(cx, &target, &body).catch_failure()?.map_err(|error| {
            // The API server answers 400, not 404, for a container that the pod lacks.
            let is_missing = !container_names(self.pod).contains(&self.container);
            if is_missing { error.with_cause(FailureCause::NoTarget) } else { error }
        })?;
        let mut relay = Relay::default();
        if !result.has_value_at("session") {
            return Ok((self.receive(cx, &mut relay, &result)?.unwrap_or(1), relay.captured));
        }
        let session = with_query(&path, &[("session", &result.display_at("session"))]);
        cx.send_with_retries(&Request::new("GET", &session), IoRequest::Open)?;
        cx.repeat_until_done(relay, |cx, relay| {
            let code = self.relay_once(cx, relay, &session)?;
            Ok(code.map(|code| (code, std::mem::take(&mut relay.captured))))
        })
    }

    fn relay_once(
        &self,
        cx: &mut Context<'_>,
        relay: &mut Relay,
        session: &str,
    ) -> Result<Option<i32>> {
        let reply = cx.request_io(|| IoRequest::Interact { wants_input: relay.wants_input })?;
        let body = if let IoReply::Data(bytes) = &*reply {
            relay.partial_line.extend(bytes);
            for line in
                std::mem::take(&mut relay.partial_line).split_inclusive(|byte| *byte == b'\n')
            {
                if !line.ends_with(b"\n") {
                    relay.partial_line.extend(line);
                } else if let Some(code) = self.receive(cx, relay, &decode_json_body(line)?)? {
                    return Ok(Some(code));
                }
            }
            return Ok(None);
        } else if let IoReply::Input(bytes) = &*reply {
            input_body(bytes)
        } else if *reply == IoReply::InputEnd {
            json!({"eof": true})
        } else if *reply != IoReply::Interrupt {
            return fail("lost connection to pod");
        } else if self.streams == Streams::Terminal {
            json!({"interrupt": true})
        } else {
            drop(post(cx, session, &json!({"hangUp": true})).catch_failure()?);
            return Err(Error::Exit(String::new(), INTERRUPTED));
        };
        relay.wants_input = false;
        // Ignore 404: the process has just exited, and the output stream will report its exit code.
        post(cx, session, &body).ignore_not_found().map(|_| None)
    }

    /// Prints one message from the server, and returns its exit code if it has one.
    fn receive(
        &self,
        cx: &mut Context<'_>,
        relay: &mut Relay,
        message: &Value,
    ) -> Result<Option<i32>> {
        let binary = BASE64_STANDARD.decode(message.str_at("stdoutBase64")).unwrap_or_default();
        if let Streams::Captured(_) = self.streams {
            relay.captured.extend(message.str_at("stdout").bytes().chain(binary));
        } else if binary.is_empty() {
            cx.print(message.str_at("stdout"))?;
        } else {
            cx.request_io(|| IoRequest::WriteStdout(binary))?;
        }
        cx.eprint(message.str_at("stderr"));
        cx.print(message.str_at("prompt"))?;
        if message.has_value_at("notSimulated") {
            cx.add_error_detail(ErrorDetail::NotSimulated);
        }
        relay.wants_input |= message.is_true("reading")
            && matches!(self.streams, Streams::Piped | Streams::Terminal);
        Ok(message["exitCode"].as_i64().map(|code| i32::try_from(code).unwrap_or(1)))
    }
}
