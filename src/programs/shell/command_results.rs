//! The outcomes of the programs that a script runs.

use prova_shell::grammar::{is_name_char, parse_script};

use crate::kernel::Span;

use super::builtins::MAX_DEPTH;
use super::command_duration_models::{
    Argument, CommandModel, contains_word, may_create_files, model_command,
};
use super::container_filesystem::{ContainerFs, is_invalid_program_name};
use super::daemonizing_servers::{Daemonizes, daemon_behavior, listen_port};
use super::interpreter::{CommandPosition, Interpreter, ShellFlow, ShellOptions, Termination};
use super::program_argument_checks::{self, ProgramInvocation};
use super::script_stdout::value_if_fully_known;
use super::{ServiceDependency, contacted_hosts, required_privileges, required_startup_files};

/// The assumed duration of an unknown program that is not the last command.
const SETUP_COMMAND_TIME: Span = Span::secs(1);
/// The exit code for "command not found".
pub(super) const NOT_FOUND: i32 = 127;
/// Shell builtins that the `builtins` module does not handle.
pub(super) const BUILTINS: &str = ". : [[ bg builtin command dirs disown echo enable false fg getopts help history jobs kill \
    mapfile popd printf pushd pwd read readarray source suspend test times true type ulimit umask \
    unalias";
/// Package managers, which require root.
const INSTALLERS: &str = "apk apt apt-get dnf microdnf yum";
/// Commands that create files which are not tracked.
const FILE_CREATING_COMMANDS: &str = "base64 bzip2 chroot cp cpio dd fallocate git gunzip gzip install ln mkfifo mktemp mount mv \
    openssl patch rsync split ssh-keygen tar truncate unxz unzip xargs xz";

impl Interpreter<'_> {
    pub(super) fn run_external(
        &mut self,
        name: &str,
        arguments: &[Argument],
        position: CommandPosition,
    ) -> ShellFlow {
        // Only `echo` can use a partly unknown argument.
        let known_args: Vec<Argument> = arguments.iter().map(value_if_fully_known).collect();
        let arguments = if name == "echo" { arguments } else { &known_args };
        if !contains_word(BUILTINS, name) && self.is_program_missing(name) {
            self.print_unknown_placeholder();
            self.status = Some(NOT_FOUND);
            return self.apply_errexit(position);
        }
        if let Some(code) = self.startup_failure_code(name, arguments) {
            self.print_unknown_placeholder();
            self.status = Some(code);
            return self.apply_errexit(position);
        }
        self.invalidate_assigned_variables(name, arguments);
        if contains_word(INSTALLERS, name) && self.fs.is_some_and(|fs| fs.is_not_root()) {
            self.status = Some(1);
            return self.apply_errexit(position);
        }
        if self.fs.is_some_and(|fs| {
            required_privileges::is_chown_or_chmod_denied(fs, (name, arguments), &self.files)
        }) {
            self.status = Some(1);
            return self.apply_errexit(position);
        }
        let localhost = contacted_hosts::implicit_localhost_target(name, arguments)
            .filter(|_| self.defaults_to_localhost());
        let mut model = localhost
            .map_or_else(|| model_command(name, arguments, self.stdin), CommandModel::Contacts);
        if let CommandModel::Done { code: code @ None, .. } = &mut model
            && name.contains("python")
        {
            *code = self.python_exit_code(arguments);
        }
        self.print_command_output(name, arguments, &model);
        // Check the required input file before applying any writes.
        if let CommandModel::RequiresFile(file, code) = &model
            && self.is_file_missing(file)
        {
            self.status = Some(*code);
            return self.apply_errexit(position);
        }
        let port = listen_port(name, arguments);
        if let Some(port) = port {
            self.start_listening(port);
        }
        if !self.apply_file_changes(name, arguments) {
            self.status = Some(1);
            return self.apply_errexit(position);
        }
        match daemon_behavior(name, arguments, self.fs) {
            Some(Daemonizes::Yes) => {
                if port.is_none() {
                    self.start_listening(None);
                }
                self.status = Some(0);
                return ShellFlow::Next;
            }
            Some(Daemonizes::Maybe) => {
                self.uncertain = true;
                return self.run_unknown_program(position);
            }
            None => {}
        }
        if matches!(model, CommandModel::Done { code: None, .. }) {
            self.unknown_command = Some(name.to_owned());
        }
        self.apply_model(model, (arguments, port), position)
    }

    /// Whether a client with no host argument connects to `localhost`.
    ///
    /// Simplified: only checked in probes and hooks, because the container's main command may get a host from
    /// its image.
    fn defaults_to_localhost(&self) -> bool {
        let has_host_env = |fs: ContainerFs<'_>| {
            let mut env = fs.container.env.iter();
            !fs.container.env_from.is_empty()
                || env.any(|var| {
                    contacted_hosts::POSTGRES_HOST_VARIABLES.contains(&var.name.as_str())
                })
        };
        self.is_exec && self.fs.is_some_and(|fs| !has_host_env(fs))
    }

    /// The exit code if a required file is known to be missing or an argument is rejected.
    fn startup_failure_code(&self, name: &str, arguments: &[Argument]) -> Option<i32> {
        let fs = self.fs?;
        let program = Some(name.rsplit('/').next().unwrap_or(name));
        let (variables, has_more) = (&self.variables, self.has_more);
        let invocation = ProgramInvocation { name: program, words: arguments, variables, has_more };
        if let Some((code, true)) = program_argument_checks::argument_failure(fs, invocation) {
            return Some(code);
        }
        let words: Vec<Option<&str>> = arguments.iter().map(Option::as_deref).collect();
        let (file, code) = required_startup_files::find_missing_file(fs, name, &words)?;
        (!self.files.has_untracked && self.files.exists(file) != Some(true)).then_some(code)
    }

    /// Records the files that a program creates or removes. Returns false if a file cannot be created.
    fn apply_file_changes(&mut self, name: &str, arguments: &[Argument]) -> bool {
        match name.rsplit('/').next().unwrap_or(name) {
            "rm" | "unlink" => self.record_file_existence(arguments, false),
            "touch" | "tee"
                if arguments.iter().flatten().any(|arg| self.is_file_creation_blocked(arg)) =>
            {
                return false;
            }
            "touch" | "tee" | "mkdir" => self.record_file_existence(arguments, true),
            program => {
                self.files.has_untracked |=
                    contains_word(FILE_CREATING_COMMANDS, program) || may_create_files(program)
            }
        }
        true
    }

    /// Updates the interpreter state with a command's modeled behavior.
    fn apply_model(
        &mut self,
        model: CommandModel,
        (arguments, port): (&[Argument], Option<Option<i32>>),
        position: CommandPosition,
    ) -> ShellFlow {
        match model {
            CommandModel::Done { duration, code } => {
                self.elapsed += duration;
                self.longest = self.longest.max(duration);
                self.status = code;
            }
            CommandModel::AssumedSuccess => (self.status, self.assumes_success) = (None, true),
            CommandModel::RunsForever => {
                self.longest = Span::MAX;
                return ShellFlow::End(Termination::Never);
            }
            CommandModel::GeneratesLoad(load) => {
                (self.load, self.longest) = (load, Span::MAX);
                return ShellFlow::End(Termination::Never);
            }
            CommandModel::Unknown if port.is_some() => return self.run_unmodeled_step(position),
            CommandModel::Unknown => return self.run_unknown_program(position),
            CommandModel::Contacts(need) => {
                let reachable = self.check_reachable(need);
                self.status = reachable.map(|reachable| i32::from(!reachable));
                self.assumes_success = reachable.is_none();
            }
            CommandModel::Reads(files) => {
                let exists: Vec<Option<bool>> =
                    files.iter().map(|file| self.file_exists(file)).collect();
                // If it is unknown whether a file exists, assume that it does.
                (self.status, self.assumes_success) = if exists.contains(&Some(false)) {
                    (Some(1), false)
                } else if exists.contains(&None) {
                    (None, true)
                } else {
                    (Some(0), false)
                };
            }
            CommandModel::Wraps(first, timeout) => {
                // Apply the variable assignments in `env NAME=value program`.
                let assignments =
                    arguments.iter().take(first).flatten().filter_map(|arg| arg.split_once('='));
                for (name, value) in assignments.filter(|(name, _)| name.chars().all(is_name_char))
                {
                    self.set_variable(name, Some(value.to_owned()));
                }
                return self.run_with_timeout(
                    arguments.get(first..).unwrap_or_default(),
                    timeout,
                    position,
                );
            }
            CommandModel::RequiresFile(..) => {
                return if port.is_some() {
                    self.run_unmodeled_step(position)
                } else {
                    self.run_unknown_program(position)
                };
            }
            CommandModel::Script(script) => {
                return self.run_in_subshell(position, |shell| {
                    shell.options = ShellOptions::default();
                    shell.invalidate_arguments();
                    shell.run_script(&script, position)
                });
            }
        }
        self.apply_errexit(position)
    }

    /// Checks whether a Service is reachable, and records the first one that is not.
    pub(super) fn check_reachable(&mut self, need: ServiceDependency) -> Option<bool> {
        let reachable = (self.lookup)(&need);
        if reachable == Some(false) {
            self.first_failed_lookup.get_or_insert(self.elapsed);
            self.missing_service.get_or_insert(need);
        }
        reachable
    }

    /// Whether a file or directory exists, if known.
    pub(super) fn file_exists(&self, path: &str) -> Option<bool> {
        let initial =
            || self.fs?.has_file(path).filter(|exists| *exists || !self.files.has_untracked);
        self.files.exists(path.trim_end_matches('/')).or_else(initial)
    }

    /// Whether an input file is known to be missing.
    fn is_file_missing(&self, file: &str) -> bool {
        let is_plain = file.chars().all(|ch| is_name_char(ch) || "./- ".contains(ch));
        let relative = file.trim_start_matches("./");
        if self.files.exists(relative) == Some(true) {
            return false;
        }
        if file.starts_with('/') {
            return is_plain && self.file_exists(file) == Some(false);
        }
        // The working directory is known only if the image or the manifest specifies it.
        let folder = self.fs.filter(|_| !self.changed_dir).and_then(|fs| fs.working_dir());
        is_plain
            && folder.is_some_and(|folder| {
                let path = format!("{}/{relative}", folder.trim_end_matches('/'));
                self.file_exists(&path) == Some(false)
            })
    }

    /// Whether the file's directory is known to be missing or not writable.
    pub(super) fn is_file_creation_blocked(&self, file: &str) -> bool {
        let folder = file.rsplit_once('/').map(|(folder, _)| folder);
        file.starts_with('/')
            && (folder.is_some_and(|folder| self.file_exists(folder) == Some(false))
                || self.fs.is_some_and(|fs| fs.is_unwritable(file)))
    }

    fn start_listening(&mut self, port: Option<i32>) {
        self.listens_after.get_or_insert(self.elapsed);
        if !self.ports.contains(&port) {
            self.ports.push(port);
        }
    }

    /// Whether a program is known to be missing.
    pub(super) fn is_program_missing(&self, name: &str) -> bool {
        if is_invalid_program_name(name) {
            return true;
        }
        let initial = self.fs.and_then(|fs| fs.has_program(name));
        // An earlier command may have installed the program, unless the image can never have it.
        let may_be_installed =
            self.files.has_untracked && !self.fs.is_some_and(|fs| fs.can_never_have_program(name));
        initial == Some(false) && !may_be_installed && self.files.exists(name) != Some(true)
    }

    fn run_with_timeout(
        &mut self,
        words: &[Argument],
        timeout: Option<Span>,
        position: CommandPosition,
    ) -> ShellFlow {
        let start = self.elapsed;
        if self.depth > MAX_DEPTH {
            self.uncertain = true;
            return self.run_unknown_program(position);
        }
        self.depth += 1;
        let flow = self.run_command(words, position);
        self.depth -= 1;
        let Some(timeout) = timeout else { return flow };
        if matches!(flow, ShellFlow::End(Termination::Never | Termination::Unknown))
            || self.elapsed > start + timeout
        {
            self.elapsed = start + timeout;
            self.status = Some(124);
            return self.apply_errexit(position);
        }
        flow
    }

    pub(super) fn run_script(&mut self, script: &str, position: CommandPosition) -> ShellFlow {
        match parse_script(script) {
            Ok(node) => self.run_node(&node, position),
            Err(_) => self.run_unknown_program(position),
        }
    }

    /// Under `set -e`, a failure exits the script unless the status is used as a condition.
    pub(super) fn apply_errexit(&mut self, position: CommandPosition) -> ShellFlow {
        match self.status {
            None if self.options.errexit && !position.is_condition && !self.assumes_success => {
                if let Some(value) = self.unknown_value.clone() {
                    self.record_alternative_exit(Termination::Exits(1), self.elapsed, Some(value));
                }
                ShellFlow::Next
            }
            Some(code) if code != 0 && self.options.errexit && !position.is_condition => {
                ShellFlow::End(Termination::Exits(code))
            }
            _ => ShellFlow::Next,
        }
    }

    /// An unknown program is assumed to be the main process if it is the last command, and a setup step
    /// otherwise.
    pub(super) fn run_unknown_program(&mut self, position: CommandPosition) -> ShellFlow {
        self.start_listening(None);
        self.run_unmodeled_step(position)
    }

    fn run_unmodeled_step(&mut self, position: CommandPosition) -> ShellFlow {
        self.files.has_untracked = true;
        self.print_unknown_placeholder();
        if position.last {
            self.longest = Span::MAX;
            return ShellFlow::End(Termination::Unknown);
        }
        if position.is_condition {
            (self.status, self.assumes_success) = (None, true);
        } else {
            self.record_alternative_exit(Termination::Unknown, self.elapsed, None);
            self.status = Some(0);
        }
        self.elapsed += SETUP_COMMAND_TIME;
        ShellFlow::Next
    }
}
