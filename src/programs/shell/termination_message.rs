//! A container's termination message: a file, or the tail of its log.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go `getTerminationMessage`,
//! `readLastStringFromContainerLogs`.
//! Simplified: only the last `echo` to the file counts. In a log, `…` marks unknown output.

use crate::api::Str;

use super::CommandBehavior;
use super::command_duration_models::Argument;
use super::container_filesystem::ContainerFs;
use super::interpreter::Interpreter;
use super::script_stdout::{UNKNOWN_OUTPUT, UNKNOWN_WORD, echo_output, tail_within_bytes};

/// Source: kubernetes/api:core/v1/types.go `TerminationMessagePathDefault`.
const DEFAULT_PATH: &str = "/dev/termination-log";
/// Source: kubernetes/kubernetes:pkg/kubelet/container/runtime.go `MaxContainerTerminationMessageLength`.
const MAX_MESSAGE_BYTES: usize = 4096;
/// Source: the same file, `MaxContainerTerminationMessageLogLength`.
const MAX_LOG_BYTES: usize = 2048;
/// Source: the same file, `MaxContainerTerminationMessageLogLines`.
const MAX_LOG_LINES: usize = 80;

impl Interpreter<'_> {
    pub(super) fn is_termination_message_path(&self, file: &str) -> bool {
        let path = self.fs.and_then(|fs| fs.untyped_field("terminationMessagePath"));
        file == path.unwrap_or(DEFAULT_PATH)
    }
}

/// Whether the policy is `FallbackToLogsOnError`.
pub(super) fn should_capture_log(fs: Option<ContainerFs<'_>>) -> bool {
    fs.is_some_and(|fs| {
        fs.untyped_field("terminationMessagePolicy") == Some("FallbackToLogsOnError")
    })
}

/// The text that a command writes to the termination message file.
pub(super) fn message_from_command(command: &[Argument]) -> Str {
    let text = match command.split_first() {
        Some((Some(name), arguments)) if name == "echo" => echo_output(arguments),
        Some(_) | None => UNKNOWN_OUTPUT.to_string(),
    };
    tail_within_bytes(&text, MAX_MESSAGE_BYTES).into()
}

/// Truncates a log to the kubelet's limits.
pub(super) fn message_from_log_tail(log: &str) -> Str {
    let lines: Vec<&str> = log.split_inclusive('\n').collect();
    let last = lines[lines.len().saturating_sub(MAX_LOG_LINES)..].concat();
    tail_within_bytes(&last, MAX_LOG_BYTES).into()
}

/// Returns `None` if the whole message is unknown.
pub(super) fn format_message(message: &str) -> Option<Str> {
    let message = message.replace(UNKNOWN_WORD, &UNKNOWN_OUTPUT.to_string());
    message.chars().any(|ch| ch != UNKNOWN_OUTPUT && !ch.is_whitespace()).then(|| message.into())
}

impl CommandBehavior {
    /// Sets the log line that explains the failure as the termination message.
    pub(super) fn with_error_message(
        self,
        line: &str,
        fs: Option<ContainerFs<'_>>,
    ) -> CommandBehavior {
        let is_read = self.is_sure && !line.is_empty() && should_capture_log(fs);
        CommandBehavior {
            last_words: is_read.then(|| format!("{line}\n{UNKNOWN_OUTPUT}").into()),
            ..self
        }
    }
}
