//! The behavior that is specific to dash, which is `sh` in Debian and Ubuntu.
//!
//! Source: the output of dash 0.5.12-2 on Debian 12 for each of these cases.
//! Simplified: `&>` redirects both streams, and most error messages are worded as in BusyBox.

use super::builtins::is_listed;
use super::{Shell, error};
use crate::command::{Context, Stop};
use crate::host::Dialect;
use crate::unknown::GuessKind;
use crate::utilities::printf::unescape;

/// Builtins that other shells have but dash lacks. Dash looks these names up as programs.
const MISSING_BUILTINS: &str =
    "builtin declare disown let mapfile popd pushd readarray shopt source typeset";

impl Shell {
    pub(super) fn fail_as_missing(&self, cx: &mut Context, name: &str) -> i32 {
        self.report(cx, &format!("{name}: not found"));
        127
    }

    /// Handles a builtin that dash lacks or implements differently, and returns its exit status.
    pub(super) fn run_dash_builtin(
        &self,
        cx: &mut Context,
        name: &str,
        arguments: &[String],
    ) -> Option<i32> {
        let has = |word: &str| arguments.iter().any(|argument| argument == word);
        let (code, message) = match name {
            _ if is_listed(MISSING_BUILTINS, name) => return Some(self.fail_as_missing(cx, name)),
            "echo" => {
                let has_newline = arguments.first().is_none_or(|first| first != "-n");
                let (mut output, is_cut) =
                    unescape(&arguments[usize::from(!has_newline)..].join(" "), true);
                output.extend((has_newline && !is_cut).then_some(b'\n'));
                cx.print(output);
                return Some(0);
            }
            "[" | "test" if arguments.get(1).is_some_and(|word| word == "==") => {
                (2, format!("{name}: {}: unexpected operator", arguments[0]))
            }
            "trap" => {
                let signal = arguments
                    .iter()
                    .skip(1)
                    .find(|word| word.starts_with("SIG") || *word == "ERR")?;
                (1, format!("trap: {signal}: bad trap"))
            }
            "read" => (
                2,
                format!(
                    "read: Illegal option {}",
                    ["-t", "-n", "-d", "-s"].into_iter().find(|option| has(option))?
                ),
            ),
            _ => return None,
        };
        self.report(cx, &message);
        Some(code)
    }

    /// Fails if the shell is a version of dash that does not support `set -o pipefail`.
    pub(super) fn check_pipefail(&self, cx: &mut Context) -> Result<(), Stop> {
        match cx.dialect {
            Dialect::Dash { has_pipefail: Some(false) } if self.scope.is_dash => {
                return Err(error("Illegal option -o pipefail"));
            }
            Dialect::Dash { has_pipefail: None } if self.scope.is_dash && cx.assumes() => {
                cx.guess(GuessKind::ShellOption, "pipefail");
            }
            Dialect::Dash { .. } | Dialect::Ash | Dialect::Unknown => {}
        }
        Ok(())
    }
}
