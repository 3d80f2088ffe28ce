//! What a script leaves in the file from which the kubelet takes a container's last words.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go `getTerminationMessage`.
//! Simplified: only the last `echo` into the file counts. There are no logs that `FallbackToLogsOnError`
//! could fall back on.

use crate::api::Str;

use super::play::Play;
use super::tools::Argument;

/// Source: kubernetes/api:core/v1/types.go `TerminationMessagePathDefault`.
const FILE: &str = "/dev/termination-log";
/// Source: kubernetes/kubernetes:pkg/kubelet/container/runtime.go `MaxContainerTerminationMessageLength`.
const BYTES_MAX: usize = 4096;

impl Play<'_> {
    /// Whether the container's last words are taken from this file.
    pub(super) fn is_for_last_words(&self, file: &str) -> bool {
        let told = self.inside.and_then(|inside| inside.told("terminationMessagePath"));
        file == told.unwrap_or(FILE)
    }
}

/// What a command prints, where that is known.
pub(super) fn printed(command: &[Argument]) -> Option<Str> {
    let words: Vec<&str> = command.iter().map(Option::as_deref).collect::<Option<_>>()?;
    let text = match words.as_slice() {
        ["echo", "-n", said @ ..] => said.join(" "),
        ["echo", said @ ..] if !said.first().is_some_and(|own| own.starts_with('-')) => {
            said.join(" ") + "\n"
        }
        _ => return None,
    };
    (text.len() <= BYTES_MAX).then(|| text.into())
}
