//! Predicts the behavior of one process from the tables of well-known commands.

use prova_shell::{OutputTarget, signals};

use crate::crash::{Crash, CrashKind};
use crate::kernel::{OrderedMap, Span};

use super::command_duration_models::{Argument, CommandModel, contains_word, model_command};
use super::daemonizing_servers::{Daemonizes, daemon_behavior, listen_port};
use super::endless_reads::{self, EndlessRead};
use super::failures::program_argument_checks::{ProgramInvocation, argument_failure};
use super::failures::required_startup_files::find_missing_file;
use super::filesystem::container_filesystem::ContainerFs;
use super::interpreters::is_interpreter;
use super::stress_resource_usage::StressLoad;

/// Package managers, which require root.
pub(super) const INSTALLERS: &str = "apk apt apt-get dnf microdnf yum";

/// A program with its arguments and environment.
#[derive(Clone, Copy)]
pub(super) struct Process<'a> {
    pub(super) path: &'a str,
    pub(super) arguments: &'a [Argument],
    pub(super) variables: &'a OrderedMap<String, Argument>,
    /// Whether variables that are not in `variables` may be set.
    pub(super) has_more: bool,
    pub(super) has_stdin: bool,
    pub(super) has_endless_stdin: bool,
    pub(super) stdout: OutputTarget,
    /// Returns whether a file exists, or `None` if that is unknown.
    pub(super) has_file: &'a dyn Fn(&str) -> Option<bool>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Lifetime {
    /// The process exits after this duration. The exit code is `None` if it depends on a condition that the
    /// command tests.
    Exits(Span, Option<i32>),
    Fails(Crash),
    /// The process runs forever, and has no SIGTERM handler.
    Forever(StressLoad),
    /// The process generates this load for this duration, and then succeeds.
    TimedLoad(StressLoad, Span),
    /// The process exits immediately and leaves a server running in the background.
    Daemonizes,
    /// The lifetime is unknown. It is inferred from the position in the script and from `ProgramRole`.
    Unknown,
    /// Like `Unknown`, but the process may daemonize, depending on its configuration.
    MayDaemonize,
}

/// Whether a command runs a script in another language than the shell's. Python's own web server is known.
pub(super) fn runs_script(path: &str, arguments: &[Argument]) -> bool {
    is_interpreter(path) && listen_port(path, arguments).flatten().is_none()
}

impl Process<'_> {
    pub(super) fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or(self.path)
    }

    /// Returns the port that the process listens on: `None` if it does not listen, and `Some(None)` if the
    /// port is unknown.
    pub(super) fn port(&self, lifetime: &Lifetime) -> Option<Option<i32>> {
        let may_listen =
            matches!(lifetime, Lifetime::Daemonizes | Lifetime::Unknown | Lifetime::MayDaemonize);
        let port = listen_port(self.path, self.arguments).or(may_listen.then_some(None));
        port.filter(|_| !matches!(lifetime, Lifetime::Fails(..)))
    }

    /// Parses the process name and the signal from a command such as `killall -QUIT nginx`.
    pub(super) fn signal_by_name(&self) -> Option<(String, u8)> {
        contains_word("killall pkill", self.name()).then_some(())?;
        match self.arguments {
            [Some(name)] => Some((name.clone(), signals::TERM)),
            [Some(option), Some(name)] => {
                Some((name.clone(), signals::parse(option.strip_prefix('-')?)?))
            }
            _ => None,
        }
    }

    pub(super) fn lifetime(&self, fs: ContainerFs<'_>) -> Lifetime {
        let (name, words) = (self.name(), self.arguments);
        let invocation = ProgramInvocation {
            name: Some(name),
            words,
            variables: self.variables,
            has_more: self.has_more,
        };
        if let Some(crash) = argument_failure(fs, invocation).filter(Crash::is_certain) {
            return Lifetime::Fails(crash);
        } else if contains_word(INSTALLERS, name) && fs.is_not_root() {
            return Lifetime::Fails(CrashKind::NeedsRoot.about(name).exits(1, Span::ZERO));
        }
        let known: Vec<Option<&str>> = words.iter().map(Option::as_deref).collect();
        let required = find_missing_file(fs, self.path, &known)
            .filter(|(file, _)| (self.has_file)(file) != Some(true));
        let missing = |file: &str, code| {
            Lifetime::Fails(
                CrashKind::MissingFile.about(file).with_value(name).exits(code, Span::ZERO),
            )
        };
        if let Some((file, code)) = required {
            return missing(file, code);
        }
        if endless_reads::classify(self) == Some(EndlessRead::NeverEnds) {
            return Lifetime::Forever(StressLoad { memory: None, cpu_milli: Some(1000) });
        }
        match (
            model_command(self.path, words, self.has_stdin),
            daemon_behavior(self.path, words, Some(fs)),
        ) {
            (CommandModel::RequiresFile(file, code), _)
                if (self.has_file)(&file) == Some(false) =>
            {
                missing(&file, code)
            }
            (_, Some(Daemonizes::Yes)) => Lifetime::Daemonizes,
            (_, Some(Daemonizes::Maybe)) => Lifetime::MayDaemonize,
            (CommandModel::Done { duration, code }, None) => Lifetime::Exits(duration, code),
            (CommandModel::Fails(crash), None) => Lifetime::Fails(crash),
            (CommandModel::RunsForever, None) => Lifetime::Forever(StressLoad::default()),
            (CommandModel::GeneratesLoad { load, timeout }, None) => match timeout {
                Some(duration) => Lifetime::TimedLoad(load, duration),
                None => Lifetime::Forever(load),
            },
            (CommandModel::Unknown | CommandModel::RequiresFile(..), None) => Lifetime::Unknown,
        }
    }
}
