//! How the shell continues when an exit status or a value is unknown. See [`crate::unknown`].

use super::builtins::is_listed;
use super::{Frame, Shell};
use crate::command::{Context, Stop};
use crate::host::NotSimulated;
use crate::unknown::{self, GuessKind, STATUS_ASSUMED, STATUS_GUESSED, STATUS_UNKNOWN};

/// Builtins that can be skipped, because no simulated command depends on their effects.
const HARMLESS_BUILTINS: &str = "complete disown history shopt times ulimit";

impl Shell {
    /// Checks whether the next frame branches on an uncertain exit status. Reports the guess, or stops the
    /// script if the status cannot be assumed.
    pub(super) fn check_status(&self, cx: &mut Context, frame: &Frame) -> Result<(), Stop> {
        let status = self.scope.status;
        // `&&` and `set -e` are not treated as branches: if the program failed, contrary to the assumption,
        // the whole script would fail too.
        let is_choice = match frame {
            Frame::Chain(rest, next) => rest[*next..].iter().any(|(is_and, _)| !is_and),
            Frame::Check if self.has_option('e') && !self.is_tested => false,
            Frame::Branch(_) => true,
            Frame::While(running) if running.is_testing => true,
            Frame::Run(_)
            | Frame::List(..)
            | Frame::Negate
            | Frame::While(_)
            | Frame::For { .. }
            | Frame::Check
            | Frame::Cleanup(_)
            | Frame::EndTrap(_)
            | Frame::Exit(_)
            | Frame::Script(..)
            | Frame::Lines(_)
            | Frame::Children(_)
            | Frame::Capture(..)
            | Frame::Wait(_)
            | Frame::Read(_) => return Ok(()),
        };
        if status & STATUS_UNKNOWN != 0 && !ignores_status(frame) {
            return Err(cx.unknown_output().into());
        } else if is_choice || status & STATUS_GUESSED != 0 || status & 0xff != 0 {
            cx.rely_on_last_guess();
        }
        Ok(())
    }

    /// Returns the exit status of a builtin that cannot run because an argument is unknown, or `None` if it
    /// can run.
    pub(super) fn status_for_unknown_arguments(
        cx: &mut Context,
        name: &str,
        arguments: &[String],
    ) -> Option<i32> {
        let first = arguments.iter().position(|word| unknown::is_unknown(word))?;
        let has_unknown_name =
            arguments[first].split_once('=').is_none_or(|(name, _)| unknown::is_unknown(name));
        match name {
            "." | "source" | "export" if has_unknown_name => cx.variables().is_incomplete = true,
            "eval" if arguments[0].starts_with(unknown::MARKERS) => {
                cx.variables().is_incomplete = true
            }
            "printf" if first == 0 || arguments[0].contains(['d', 'f']) => cx.print_unknown(),
            "kill" if cx.shares_processes() => cx.skip_feature(NotSimulated::Feature {
                command: name.into(),
                feature: "with shareProcessNamespace or hostPID".into(),
            }),
            "cd" | "kill" | "let" | "shift" | "umask" | "wait" => {}
            _ => return None,
        }
        Some(STATUS_ASSUMED)
    }

    /// Returns the exit status to assume for a builtin that needed something that is not simulated.
    pub(super) fn assume_builtin(cx: &mut Context, name: &str, what: NotSimulated) -> i32 {
        match &what {
            NotSimulated::File(path) => {
                // Sourcing an unknown file could set any variable, so mark the set of variables as
                // incomplete.
                cx.variables().is_incomplete |= is_listed(". source", name);
                cx.guess(GuessKind::File, path);
                STATUS_ASSUMED
            }
            NotSimulated::Program(argv) if is_listed("command type", name) => {
                cx.guess(GuessKind::File, &argv.concat());
                cx.set_unknown_source(name);
                cx.print_unknown();
                STATUS_GUESSED
            }
            NotSimulated::Program(_) if is_listed(HARMLESS_BUILTINS, name) => 0,
            NotSimulated::Output(_) => STATUS_UNKNOWN,
            NotSimulated::Program(_) | NotSimulated::Feature { .. } | NotSimulated::Host(_) => {
                cx.set_unknown_source(name);
                cx.skip_feature(what);
                STATUS_UNKNOWN
            }
        }
    }
}

/// Whether the rest of the frame is `|| true` or `|| :`.
fn ignores_status(frame: &Frame) -> bool {
    let Frame::Chain(rest, next) = frame else { return false };
    let [(false, crate::grammar::Node::Simple(command))] = &rest[*next..] else { return false };
    matches!(command.words.first().and_then(|word| word.as_literal()), Some("true" | ":"))
}
