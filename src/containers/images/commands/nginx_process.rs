//! Simulates the `nginx` command as a process in the simulated shell.

use std::sync::Arc;

use prova_shell::{
    Certainty, Files, Guess, GuessKind, NotSimulated, ProgramBehavior, ProgramCall, signals,
};

use crate::kernel::Span;
use crate::models::nginx::startup;
use crate::servers::version_suffix;

use super::failures::required_privileges::lacks_capability;
use super::filesystem::container_filesystem::ContainerFs;
use super::script_programs::{MAIN, ScriptPrograms, StartedProgram};

/// The time until nginx exits if it fails to start.
const TIME_TO_EXIT: Span = Span::millis(500);

fn exit(exit_code: i32, error: String) -> ProgramBehavior {
    ProgramBehavior {
        duration: Some(0),
        exit_code,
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
            return Some(exit(
                0,
                format!("nginx version: nginx{}\n", version_suffix(&fs.container.image)),
            ));
        } else if matches!(signal, Some("quit" | "stop")) {
            return Some(ProgramBehavior {
                signal: Some(("nginx".to_owned(), signals::QUIT)),
                ..exit(0, String::new())
            });
        }
        let is_start = signal.is_none() && !has(&["-t", "-T"]);
        let loaded = startup::load(call, files, uses_entrypoint && is_start, self.unix_time()).and_then(|startup| {
            let is_denied = is_start && !call.is_user_changed && lacks_capability(fs);
            let error = "chown(\"/var/cache/nginx/client_temp\", 101) failed (1: Operation not permitted)";
            if is_denied { Err(error.to_owned()) } else { Ok(startup) }
        });
        let startup = match loaded {
            Ok(startup) => startup,
            Err(error) => {
                let duration = Some(if call.session == MAIN { TIME_TO_EXIT.as_nanos() } else { 0 });
                return Some(ProgramBehavior {
                    duration,
                    ..exit(1, format!("nginx: [emerg] {error}\n"))
                });
            }
        };
        let certainty = match startup.unknown {
            None if has(&["-T"]) && !call.assumes => return None,
            None => Certainty::Known,
            Some(_) if !call.assumes && signal.is_none() => return None,
            Some(NotSimulated::File(path)) => {
                Certainty::Assumed(Guess::new(GuessKind::File, &path))
            }
            Some(what) => Certainty::Skipped(what),
        };
        let (behavior, mut started) = match signal {
            None if is_start => self.server(fs, startup.is_daemon),
            None => (
                exit(0, "nginx: configuration file test is successful\n".to_owned()),
                StartedProgram::default(),
            ),
            Some(_) => (
                exit(0, String::new()),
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
