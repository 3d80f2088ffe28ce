//! The output of an `exec` or `attach` session, as one result or as a stream of JSON lines.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_api::Pod;
use prova_node::runtime::{Session, SessionOutput};
use prova_wire::process_messages::SessionId;
use serde_json::{Value, json};

use super::container::{KubeletUnreachableReason, connect_to_kubelet};
use crate::{RestContext, StreamChunk};

pub(super) const CONNECTION_LOST: &str = "lost connection to pod";
/// The size at which a chunk of the output stream is ended.
const CHUNK_BYTES: usize = 512 << 10;

/// Streams a session's output from the beginning.
#[derive(Clone, Debug)]
pub(crate) struct SessionFollower {
    pod: Arc<Pod>,
    id: SessionId,
    offset: usize,
    /// The session's input count when the client was last notified that the session is waiting for input.
    announced_input: Option<u64>,
}

impl SessionFollower {
    pub(super) const fn new(pod: Arc<Pod>, id: SessionId) -> SessionFollower {
        SessionFollower { pod, id, offset: 0, announced_input: None }
    }

    pub(crate) fn poll(&mut self, env: RestContext<'_>) -> StreamChunk {
        let runtime = connect_to_kubelet(env, &self.pod);
        if matches!(runtime, Err(KubeletUnreachableReason::TimedOut)) {
            return StreamChunk::default();
        }
        let runtime = runtime.ok().filter(|_| crate::is_listening(env));
        let Some(session) = runtime.and_then(|runtime| runtime.session(self.id)) else {
            return StreamChunk {
                bytes: failure_lines(&format!("error: {CONNECTION_LOST}")),
                is_last: true,
            };
        };
        let mut bytes = Vec::new();
        let first_kept = session.output_end() - session.output_from(self.offset).count();
        if std::mem::replace(&mut self.offset, first_kept) < first_kept {
            bytes.extend(line(&json!({"stderr": "[prova] earlier output was dropped\n"})));
        }
        for output in session.output_from(first_kept) {
            if bytes.len() >= CHUNK_BYTES {
                return StreamChunk { bytes, is_last: false };
            }
            self.offset += 1;
            bytes.extend(line(&match output {
                SessionOutput::Stdout(data) => with_stdout(json!({}), data),
                SessionOutput::Stderr(data) => json!({"stderr": String::from_utf8_lossy(data)}),
                SessionOutput::Prompt(text) => json!({"prompt": text}),
            }));
        }
        let inputs = session.input_count;
        if session.exit_code.is_some() {
            bytes.extend(line(&exit_status(session)));
        } else if session.is_reading_stdin && self.announced_input.replace(inputs) != Some(inputs) {
            bytes.extend(line(&json!({"reading": true})));
        }
        StreamChunk { bytes, is_last: session.exit_code.is_some() }
    }

    /// The final lines of the stream if the simulation was rewound, which ends the session.
    pub(crate) fn expire() -> Vec<u8> {
        failure_lines("[prova] the clock went back, so this session has ended")
    }
}

/// The result of a session that has ended.
pub(super) fn whole_result(session: &Session) -> Value {
    let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
    for output in session.output_from(0) {
        match output {
            SessionOutput::Stdout(data) => stdout.extend_from_slice(data),
            SessionOutput::Stderr(data) => stderr.extend_from_slice(data),
            SessionOutput::Prompt(text) => stdout.extend(text.bytes()),
        }
    }
    let mut result = with_stdout(exit_status(session), &stdout);
    result["stderr"] = String::from_utf8_lossy(&stderr).into();
    result
}

fn exit_status(session: &Session) -> Value {
    let mut status = json!({"exitCode": session.exit_code});
    if let Some(what) = &session.not_simulated {
        status["notSimulated"] = what.as_str().into();
    }
    status
}

fn with_stdout(mut object: Value, data: &[u8]) -> Value {
    match std::str::from_utf8(data) {
        Ok(text) => object["stdout"] = text.into(),
        Err(_) => object["stdoutBase64"] = STANDARD.encode(data).into(),
    }
    object
}

fn failure_lines(message: &str) -> Vec<u8> {
    [line(&json!({"stderr": format!("{message}\n")})), line(&json!({"exitCode": 1}))].concat()
}

fn line(object: &Value) -> Vec<u8> {
    format!("{object}\n").into_bytes()
}
