//! Simulates the `nginx` command as a process in the simulated shell.

use std::sync::Arc;

use prova_shell::{
    Certainty, Files, Guess, GuessKind, NotSimulated, ProgramBehavior, ProgramCall, signals,
};

use crate::kernel::Span;
use crate::models::nginx::startup::{self, Launch, StartupError};
use crate::servers::version_suffix;

use super::failures::required_privileges::dropped_capability;
use super::filesystem::container_filesystem::ContainerFs;
use super::script_programs::{MAIN, ScriptPrograms, StartedProgram};

/// The time until nginx exits if it fails to start.
const TIME_TO_EXIT: Span = Span::millis(500);

fn succeed(error: String) -> ProgramBehavior {
    ProgramBehavior {
        duration: Some(0),
        error,
        output: Some(String::new()),
        ..ProgramBehavior::default()
    }
}

impl ScriptPrograms<'_> {
    pub(super) fn model_nginx(
        &self,
        call: &ProgramCall<'_>,
        files: &mut Files<'_>,
        (fs, uses_entrypoint): (ContainerFs<'_>, bool),
    ) -> Option<ProgramBehavior> {
        let has = |options: &[&str]| call.argv.iter().any(|word| options.contains(&word.as_str()));
        let signal = call.argv.iter().skip_while(|word| *word != "-s").nth(1).map(String::as_str);
        if has(&["-v", "-V"]) {
            return Some(succeed(format!(
                "nginx version: nginx{}\n",
                version_suffix(&fs.container.image)
            )));
        } else if matches!(signal, Some("quit" | "stop")) {
            return Some(ProgramBehavior {
                signal: Some(("nginx".to_owned(), signals::QUIT)),
                ..succeed(String::new())
            });
        }
        let is_start = signal.is_none() && !has(&["-t", "-T"]);
        let launch =
            Launch { image: &fs.container.image, uses_entrypoint: uses_entrypoint && is_start };
        let loaded = startup::load(call, files, launch, self.unix_time()).and_then(|startup| {
            let dropped = dropped_capability(fs).filter(|_| is_start && !call.is_user_changed);
            let message =
                "chown(\"/var/cache/nginx/client_temp\", 101) failed (1: Operation not permitted)";
            dropped.map_or(Ok(startup), |reason| {
                Err(StartupError { message: message.to_owned(), reason })
            })
        });
        let startup = match loaded {
            Ok(startup) => startup,
            Err(StartupError { message, reason }) => {
                let after = if call.session == MAIN { TIME_TO_EXIT } else { Span::ZERO };
                let line = format!("nginx: [emerg] {message}");
                let failure =
                    self.fail(call, reason.exits(1, after).printing(&line), Some(line + "\n"));
                return Some(ProgramBehavior { output: Some(String::new()), ..failure });
            }
        };
        let certainty = match startup.unknown {
            None if has(&["-T"]) && !call.assumes => return None,
            None => match &startup.config.assumed {
                Some(_) if !call.assumes && signal.is_none() => return None,
                Some(path) => Certainty::Assumed(Guess::new(GuessKind::Configuration, path)),
                None => Certainty::Known,
            },
            Some(_) if !call.assumes && signal.is_none() => return None,
            Some(NotSimulated::File(path)) => {
                Certainty::Assumed(Guess::new(GuessKind::File, &path))
            }
            Some(what) => Certainty::Skipped(what),
        };
        let (behavior, mut started) = match signal {
            None if is_start => self.server(fs, startup.is_daemon),
            None => (
                succeed("nginx: configuration file test is successful\n".to_owned()),
                StartedProgram::default(),
            ),
            Some(_) => (
                succeed(String::new()),
                StartedProgram { is_reload: true, ..StartedProgram::default() },
            ),
        };
        if is_start || signal == Some("reload") {
            (started.ports, started.nginx) =
                (Some(startup.config.ports()), Some(Arc::new(startup.config)));
        }
        let output = (!has(&["-T"])).then(String::new);
        Some(self.announce(
            call,
            ProgramBehavior { requests: startup.requests, certainty, output, ..behavior },
            started,
        ))
    }
}
