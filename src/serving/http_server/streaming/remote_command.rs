//! Connects the WebSocket of `exec` or `attach` to a session. Each message starts with its channel's number.
//!
//! Source: kubernetes/apimachinery:pkg/util/remotecommand/constants.go.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_apimachinery::message::Request;
use serde_json::{Value, json};

use super::terminal::{Terminal, TerminalInput};
use super::upgraded_socket::{PendingSocket, Received, Socket};
use super::{CONNECTION_LOST, Subresource, bytes_field};
use crate::request_handler::OwnerResponse;
use crate::server_limits::MAX_SESSION_INPUT_BYTES;

const STDIN: u8 = 0;
const STDOUT: u8 = 1;
const STDERR: u8 = 2;
const STATUS: u8 = 3;
const RESIZE: u8 = 4;
const CLOSE: u8 = 255;

struct RemoteCommand {
    socket: Socket,
    subresource: Subresource,
    /// The query string of the client's request.
    options: String,
    /// The query string that identifies the session.
    session: String,
    terminal: Option<Terminal>,
    input_bytes: usize,
}

/// Serves an `exec` or `attach` connection. `result` is the API's response, which contains either the
/// command's complete output or the ID of a running session.
pub(super) async fn serve(
    socket: PendingSocket,
    subresource: Subresource,
    options: String,
    result: Value,
) -> Option<()> {
    let (session, has_session) =
        (format!("session={}", result["session"]), !result["session"].is_null());
    let hang_up = json!({"hangUp": true});
    let Some(socket) = socket.open().await else {
        return subresource.post(&session, &hang_up).await.ok().map(drop);
    };
    let terminal = is_enabled(&options, "tty").then(Terminal::default);
    let mut command =
        RemoteCommand { socket, subresource, options, session, terminal, input_bytes: 0 };
    let outcome = if has_session {
        command.relay().await
    } else {
        command.show(&result).await.map(Option::unwrap_or_default)
    };
    if has_session && outcome.is_err() {
        let _ = command.subresource.post(&command.session, &hang_up).await;
    }
    // Wait for the terminal size message, because kubectl prints an error if the socket closes before it has
    // sent that message.
    if outcome.is_ok() && command.terminal.as_ref().is_some_and(|terminal| terminal.width == 0) {
        command.socket.skip_message().await;
    }
    // `attach` reports no exit code, because `kubectl run -i` would interpret it as a failure to attach.
    // Source: kubernetes/kubelet:pkg/cri/streaming/remotecommand/attach.go `ServeAttach`.
    let is_attach = command.subresource.path.ends_with("/attach");
    let status = match outcome.map(|code| if is_attach { 0 } else { code }) {
        Ok(0) => json!({"metadata": {}, "status": "Success"}),
        Ok(code) => json!({
            "metadata": {}, "status": "Failure", "reason": "NonZeroExitCode",
            "message": format!("command terminated with non-zero exit code: exit status {code}"),
            "details": {"causes": [{"reason": "ExitCode", "message": code.to_string()}]},
        }),
        Err(message) => {
            json!({"metadata": {}, "status": "Failure", "reason": "InternalError", "message": message})
        }
    };
    command.write(STATUS, status.to_string().as_bytes()).await.ok()?;
    command.socket.close().await
}

/// Source: kubernetes/apimachinery:pkg/runtime/conversion.go `Convert_Slice_string_To_bool`.
fn is_enabled(query: &str, name: &str) -> bool {
    let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    pairs
        .find(|(key, _)| *key == name)
        .is_some_and(|(_, value)| value != "0" && !value.eq_ignore_ascii_case("false"))
}

impl RemoteCommand {
    /// Relays input and output until the session ends, and returns its exit code.
    async fn relay(&mut self) -> Result<i64, String> {
        let follow = Request::new("GET", format!("{}?{}", self.subresource.path, self.session));
        let (OwnerResponse::Stream(_, mut chunks), _departure) =
            self.subresource.send(follow).await?
        else {
            return Err(CONNECTION_LOST.to_owned());
        };
        loop {
            let chunk = match self.socket.receive_or(&mut chunks).await {
                Received::Cluster(chunk) => Some(chunk.ok_or(CONNECTION_LOST)?),
                Received::Client(message) => {
                    self.on_message(&message.ok_or(CONNECTION_LOST)?).await?;
                    // Check for output too, so that continuous input cannot delay it indefinitely.
                    chunks.try_recv().ok()
                }
            };
            for line in chunk
                .as_ref()
                .map_or(&[][..], |chunk| &chunk.bytes)
                .split_inclusive(|byte| *byte == b'\n')
            {
                if let Some(code) =
                    self.show(&serde_json::from_slice(line).unwrap_or_default()).await?
                {
                    return Ok(code);
                }
            }
            self.edit_line().await?;
        }
    }

    async fn on_message(&mut self, message: &[u8]) -> Result<(), String> {
        self.input_bytes += message.len();
        if self.input_bytes > MAX_SESSION_INPUT_BYTES {
            return Err(format!(
                "[prova] a session takes at most {} MiB of input",
                MAX_SESSION_INPUT_BYTES >> 20
            ));
        }
        match (message, &mut self.terminal) {
            ([STDIN, keys @ ..], Some(terminal)) => terminal.type_keys(keys),
            ([CLOSE, STDIN], Some(terminal)) => terminal.close(),
            ([RESIZE, size @ ..], Some(terminal)) => {
                let size: Value = serde_json::from_slice(size).unwrap_or_default();
                terminal.width =
                    size["Width"].as_u64().and_then(|width| width.try_into().ok()).unwrap_or(0);
            }
            ([STDIN, bytes @ ..], None) => {
                let text = std::str::from_utf8(bytes).map(|text| json!({"stdin": text}));
                self.send_input(
                    text.unwrap_or_else(|_| json!({"stdinBase64": STANDARD.encode(bytes)})),
                )
                .await?;
            }
            ([CLOSE, STDIN], None) => self.send_input(json!({"eof": true})).await?,
            _ => {}
        }
        Ok(())
    }

    async fn edit_line(&mut self) -> Result<(), String> {
        let Some((echo, input)) = self.terminal.as_mut().map(Terminal::edit) else {
            return Ok(());
        };
        self.write(STDOUT, echo.as_bytes()).await?;
        self.send_input(match input {
            Some(TerminalInput::Line(line)) => json!({"stdin": line}),
            Some(TerminalInput::Interrupt) => json!({"interrupt": true}),
            Some(TerminalInput::EndOfFile) => json!({"eof": true}),
            None => return Ok(()),
        })
        .await
    }

    async fn send_input(&mut self, input: Value) -> Result<(), String> {
        self.subresource.post(&self.session, &input).await.map(drop)
    }

    /// Sends the client the output from a complete result or from one line of the session's stream. Returns
    /// the exit code if the command has exited.
    async fn show(&mut self, output: &Value) -> Result<Option<i64>, String> {
        for (channel, name) in [(STDOUT, "stdout"), (STDERR, "stderr"), (STDOUT, "prompt")] {
            let bytes = bytes_field(output, name);
            if let Some(terminal) = &mut self.terminal {
                terminal.is_reading |= output["reading"] == true;
                let bytes = terminal.display(&bytes);
                self.write(STDOUT, &bytes).await?;
            } else if is_enabled(&self.options, name) {
                self.write(channel, &bytes).await?;
            }
        }
        Ok(output["exitCode"].as_i64())
    }

    async fn write(&mut self, channel: u8, bytes: &[u8]) -> Result<(), String> {
        for piece in bytes.chunks(32 << 10) {
            self.socket.send([&[channel], piece].concat()).await.ok_or(CONNECTION_LOST)?;
        }
        Ok(())
    }
}
