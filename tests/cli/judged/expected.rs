//! The expected result of a run: its exit code and, unless it passes, the cause that it reports.

use std::process::Output;

use super::{FAILED, INCONCLUSIVE, PASSED};
use crate::{process_exit_code, stderr_text, stdout_text};

/// Each cause must match within one line of the output; `…` matches any text.
#[derive(Clone, Copy, Debug)]
pub(super) enum ExpectedOutcome {
    Passed,
    Failed(&'static str),
    /// A probe fails repeatedly with this message, which only `-v` prints. A single failure is
    /// normal while a container starts.
    FailedProbe(&'static str),
    /// The run is inconclusive, and the verdict reports this cause as a caveat.
    Inconclusive(&'static str),
    /// The input is rejected as invalid, and a diagnostic reports this cause.
    Refused(&'static str),
}

impl ExpectedOutcome {
    /// Describes how the output differs from this result, if it does.
    pub(super) fn describe_mismatch(self, output: &Output) -> Option<String> {
        let (exit_code, marker, cause) = match self {
            ExpectedOutcome::Passed => (PASSED, "", ""),
            ExpectedOutcome::Failed(cause) => (FAILED, "", cause),
            ExpectedOutcome::FailedProbe(cause) => (FAILED, "Unhealthy (4 times)", cause),
            ExpectedOutcome::Inconclusive(cause) => (INCONCLUSIVE, "? ", cause),
            ExpectedOutcome::Refused(cause) => (3, "error[", cause),
        };
        let (text, pattern) =
            (stdout_text(output) + &stderr_text(output), format!("{marker}…{cause}"));
        let has_cause = text.lines().any(|line| matches_pattern(line, &pattern));
        (process_exit_code(output) != exit_code || !has_cause).then(|| {
            format!("expected {self:?}, got exit code {}:\n{text}", process_exit_code(output))
        })
    }
}

fn matches_pattern(line: &str, pattern: &str) -> bool {
    pattern.split('…').try_fold(line, |rest, part| Some(rest.split_once(part)?.1)).is_some()
}
