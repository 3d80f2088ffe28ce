//! A container's termination message: a file, or the tail of its log.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go `getTerminationMessage`,
//! `readLastStringFromContainerLogs`.
//! Simplified: only the last `echo` into the file counts. In a log `…` stands for what programs print of which
//! nothing is known.

use crate::api::Str;

use super::Behavior;
use super::command_duration_models::Argument;
use super::container_filesystem::Inside;
use super::interpreter::Play;
use super::script_stdout::{SOME_WORD, UNKNOWN, echoed, tail};

/// Source: kubernetes/api:core/v1/types.go `TerminationMessagePathDefault`.
const FILE: &str = "/dev/termination-log";
/// Source: kubernetes/kubernetes:pkg/kubelet/container/runtime.go `MaxContainerTerminationMessageLength`.
const BYTES_MAX: usize = 4096;
/// Source: the same file, `MaxContainerTerminationMessageLogLength`.
const LOG_BYTES_MAX: usize = 2048;
/// Source: the same file, `MaxContainerTerminationMessageLogLines`.
const LOG_LINES_MAX: usize = 80;

impl Play<'_> {
    /// Whether the container's last words are taken from this file.
    pub(super) fn is_for_last_words(&self, file: &str) -> bool {
        let told = self.inside.and_then(|inside| inside.told("terminationMessagePath"));
        file == told.unwrap_or(FILE)
    }
}

/// Whether the log speaks for a container that fails and has left nothing in the file, or a client
/// reads it.
pub(super) fn falls_back(inside: Option<Inside<'_>>) -> bool {
    inside.is_some_and(|own| {
        own.is_log_read || own.told("terminationMessagePolicy") == Some("FallbackToLogsOnError")
    })
}

/// What a command writes into the file.
pub(super) fn printed(command: &[Argument]) -> Str {
    let text = match command.split_first() {
        Some((Some(name), arguments)) if name == "echo" => echoed(arguments),
        Some(_) | None => UNKNOWN.to_string(),
    };
    tail(&text, BYTES_MAX).into()
}

/// As much of a log as the kubelet takes.
pub(super) fn end_of(log: &str) -> Str {
    let lines: Vec<&str> = log.split_inclusive('\n').collect();
    let last = lines[lines.len().saturating_sub(LOG_LINES_MAX)..].concat();
    tail(&last, LOG_BYTES_MAX).into()
}

/// Last words as they are shown; none when nothing of them is known.
pub(super) fn shown(words: &str) -> Option<Str> {
    let words = words.replace(SOME_WORD, &UNKNOWN.to_string());
    words.chars().any(|own| own != UNKNOWN && !own.is_whitespace()).then(|| words.into())
}

impl Behavior {
    /// The same course of an image that ends with an error, with the line of its log that says why.
    pub(super) fn saying(self, line: &str, inside: Option<Inside<'_>>) -> Behavior {
        let is_read = self.is_sure && !line.is_empty() && falls_back(inside);
        Behavior { last_words: is_read.then(|| format!("{line}\n{UNKNOWN}").into()), ..self }
    }
}
