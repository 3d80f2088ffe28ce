//! Decides how certain the modeled result of a script's program is.

use prova_shell::files::absolute_path;
use prova_shell::{Certainty, Files, Guess, GuessKind, NotSimulated, ProgramCall};

use super::command_duration_models::{contains_word, is_check};
use super::has_shared_pid_namespace;
use super::process_model::{Lifetime, Process};
use super::script_programs::ScriptPrograms;

/// The commands that inspect or signal other processes.
const PROCESS_COMMANDS: &str = "fuser kill killall pgrep pidof pkill ps top";

impl ScriptPrograms<'_> {
    /// Determines whether the program's result is assumed or guessed, in the cases where this depends on its
    /// arguments or files.
    pub(super) fn certainty(
        &self,
        call: &ProgramCall<'_>,
        files: &Files<'_>,
        process: &Process<'_>,
        lifetime: &Lifetime,
    ) -> Option<Certainty> {
        let name = process.name();
        let assume = |kind, subject| {
            if is_check(name) {
                Certainty::Guessed(Guess::new(kind, subject))
            } else {
                Certainty::Assumed(Guess::new(kind, subject))
            }
        };
        let is_ending = matches!(lifetime, Lifetime::Exits(..));
        match call.reason {
            _ if contains_word(PROCESS_COMMANDS, name)
                && has_shared_pid_namespace(self.image.fs.spec) =>
            {
                let feature = "with shareProcessNamespace or hostPID".to_owned();
                Some(Certainty::Skipped(NotSimulated::Feature {
                    command: name.to_owned(),
                    feature,
                }))
            }
            NotSimulated::Feature { .. }
                if process.port(lifetime).is_none()
                    || is_ending
                    || !contains_word("nc ncat netcat", name) =>
            {
                Some(Certainty::Skipped(call.reason.clone()))
            }
            NotSimulated::File(path)
                if is_check(name) && files.holds_output(&absolute_path(call.cwd, path)) =>
            {
                Some(Certainty::UnknownInput)
            }
            // `ls` succeeds for an existing directory, even if some of the entries are unknown.
            NotSimulated::File(path) if name == "ls" && files.stat(path).is_ok() => {
                Some(Certainty::Known)
            }
            NotSimulated::File(path) if is_ending => Some(assume(GuessKind::File, path)),
            NotSimulated::Host(address) if is_ending => Some(assume(GuessKind::Response, address)),
            NotSimulated::Program(_) if is_check(name) && prova_shell::is_simulated(name) => {
                Some(Certainty::UnknownInput)
            }
            NotSimulated::Program(_)
            | NotSimulated::Feature { .. }
            | NotSimulated::File(_)
            | NotSimulated::Host(_)
            | NotSimulated::Output(_) => None,
        }
    }
}
