//! Models a container's command to predict when the container exits.
//!
//! Programs are not run, but the result of `false`, `sleep 5` or `sh -c "prepare; exit 3"` is evident, and an
//! image without a main program exits immediately. A small shell interpreter evaluates the command in
//! simulated time. Unknown programs are left to the image's model.
//!
//! | File | Contents |
//! |---|---|
//! | `syntax_analysis` `arithmetic` | the use of the parser and the arithmetic of `prova-shell` |
//! | `environment` `service_env_vars` | a program's environment; Service environment variables |
//! | `interpreter` `control_flow` `subshell` `builtins` `expansion` | the interpreter: time, results, exits |
//! | `command_duration_models` `command_results` | models of well-known commands, and their outcomes |
//! | `stress_resource_usage` | resource usage of load generators |
//! | `contacted_hosts` | commands that wait for a Service |
//! | `image_defaults` `exits_without_command` | the default commands of images |
//! | `required_privileges` `new_volume_failures` | required privileges; new volumes owned by root |
//! | `required_startup_files` | required files |
//! | `program_argument_checks` `service_env_conflicts` | invalid, required and conflicting settings |
//! | `container_filesystem` `image_contents` | a container's executables and files |
//! | `container_image` | the command, environment, user and root file system for the simulated shell |
//! | `failures_after_startup` | programs that fail after startup |
//! | `probe_responses` `known_health_ports` | probe responses and health ports of well-known servers |
//! | `script_stdout` `termination_message` | a script's output; the termination message |
//! | `python_exit_codes` | exit codes of small Python programs |
//! | `daemonizing_servers` | servers that daemonize |
//! | `skipped_entrypoint_failures` | servers started without their image's entrypoint |
//! | `localhost_bound_servers` | servers that bind to `127.0.0.1` |
//!
//! Simplified: only files that a script creates or removes by name are tracked.

mod arithmetic;
mod builtins;
mod command_duration_models;
mod command_results;
mod contacted_hosts;
mod container_filesystem;
mod container_image;
mod control_flow;
mod daemonizing_servers;
mod environment;
mod exits_without_command;
mod expansion;
mod failures_after_startup;
mod image_contents;
mod image_defaults;
mod interpreter;
mod known_health_ports;
mod localhost_bound_servers;
mod new_volume_failures;
mod probe_responses;
mod program_argument_checks;
mod python_exit_codes;
mod required_privileges;
mod required_startup_files;
mod script_stdout;
mod service_env_conflicts;
mod service_env_vars;
mod skipped_entrypoint_failures;
mod stress_resource_usage;
mod subshell;
mod syntax_analysis;
mod termination_message;
#[cfg(test)]
mod tests;

use crate::Catalog;
use crate::api::{ObjectMeta, PodSpec, Str};
use crate::container_index::ContainerIndex;
use crate::kernel::Span;

use command_duration_models::Argument;
use container_filesystem::ContainerFs;
#[doc(hidden)]
pub use container_image::{ContainerImage, Launch, MainProgram, is_plain_sleep};
use environment::Environment;
pub use failures_after_startup::runtime_probe_failure;
pub use image_defaults::{
    first_arg_is_operand, is_long_running, is_private_lookalike, is_server, known_ports,
    may_override_ports,
};
use interpreter::{Interpreter, PossibleExit, SigtermTrapEffect, Termination};
pub use known_health_ports::{
    is_port_opened_by_options, is_serving_health_checks as answers_health,
};
pub use localhost_bound_servers::is_bound_only_to_localhost;
pub use probe_responses::known_probe_failure;
#[doc(hidden)]
pub use prova_shell::limits::{self, MAX_SYNTAX_DEPTH as NESTING_MAX};
pub use service_env_vars::ServiceLinks;
pub use stress_resource_usage::StressLoad;

/// Returns whether a Service resolves or responds, or `None` if unknown.
pub type ServiceLookup<'s> = &'s dyn Fn(&ServiceDependency) -> Option<bool>;

/// The exit code of a container whose executable is missing.
/// Source: containerd/containerd:internal/cri/server/container_start.go `errorStartExitCode`.
pub const NOT_STARTED: i32 = 128;

/// The hostname that resolves to the program's own pod.
pub const LOCALHOST: &str = "localhost";

/// A Service that a command contacts, or [`LOCALHOST`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceDependency {
    /// The name of a specific pod behind the Service, or `None` if any pod is acceptable.
    pub pod: Option<String>,
    /// The name of the Service.
    pub service: String,
    /// The namespace of the Service. Defaults to the pod's namespace.
    pub namespace: Option<String>,
    /// The port, or `None` for any.
    pub port: Option<i32>,
    /// Whether a backend must respond. Otherwise the name only has to resolve.
    pub answers: bool,
}

/// How a container's process terminates if it is not signaled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessEnd {
    /// Exits after this duration with this code.
    Exits(Span, i32),
    /// Runs forever.
    Never,
    /// Starts a program with unknown behavior after this duration.
    Unknown(Span),
}

/// How a process responds to SIGTERM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SigtermResponse {
    /// The response depends on the image.
    Unknown,
    /// The signal is ignored, because PID 1 has no handler for it.
    /// Source: man7.org/linux/man-pages/man7/pid_namespaces.7.html.
    Nothing,
    /// Exits within this duration with this code.
    Ends(Span, i32),
}

/// The predicted behavior of a container's command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandBehavior {
    /// Whether the executable exists.
    pub starts: bool,
    /// How the process terminates.
    pub end: ProcessEnd,
    /// False if `end` depends on a condition that cannot be evaluated.
    pub is_sure: bool,
    /// For a run-to-completion container, the unknown value or program that determines whether it succeeds.
    pub hangs_on: Option<String>,
    /// The response to SIGTERM.
    pub term: SigtermResponse,
    /// When the first process that can listen on a port starts, if any.
    pub serves: Option<Span>,
    /// The listening ports, if the command specifies all of them.
    pub ports: Option<Vec<i32>>,
    /// The resource usage of a load generator in the command.
    pub load: StressLoad,
    /// The time of the first failed attempt to reach a Service.
    pub in_vain: Option<Span>,
    /// The first Service that could not be reached.
    pub asks: Option<ServiceDependency>,
    /// All Service lookups and their results. Filled in by callers that re-evaluate the command.
    pub heard: Vec<(ServiceDependency, Option<bool>)>,
    /// The files that the command creates and removes.
    pub files: FileChanges,
    /// The termination message.
    pub last_words: Option<Str>,
}

/// A timestamped log of the files that a command creates and removes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileChanges {
    changes: Vec<(String, Span, bool)>,
    /// Whether a program may have created files that are not in `changes`.
    has_untracked: bool,
}

const MAX_FILE_CHANGES: usize = 32;

impl FileChanges {
    fn record_change(&mut self, file: String, at: Span, exists: bool) {
        if self.changes.len() >= MAX_FILE_CHANGES {
            self.has_untracked = true;
        } else if self.exists(&file) != Some(exists) {
            self.changes.push((file, at, exists));
        }
    }

    /// Whether a file exists after all changes, or `None` if no change affects it.
    fn exists(&self, file: &str) -> Option<bool> {
        let mut last = self.changes.iter().rev();
        let state = last.find(|(path, ..)| path == file).map(|(.., exists)| *exists);
        // Creating a file implies that its directory exists.
        let is_child =
            |path: &str| path.strip_prefix(file).is_some_and(|rest| rest.starts_with('/'));
        state.or_else(|| {
            self.changes.iter().any(|(path, _, exists)| *exists && is_child(path)).then_some(true)
        })
    }

    /// The initial state of a container, with no recorded changes.
    pub fn at_start(catalog: &Catalog, spec: &PodSpec, index: ContainerIndex) -> Self {
        let is_known =
            ContainerFs::new(catalog, spec, index).is_some_and(|fs| fs.has_known_contents());
        FileChanges { changes: Vec::new(), has_untracked: !is_known }
    }

    /// Records that untracked files may exist if `has_untracked` is true.
    #[must_use]
    pub fn and_others(self, has_untracked: bool) -> Self {
        FileChanges { has_untracked: self.has_untracked || has_untracked, ..self }
    }

    /// The changes made up to `span` after the start.
    #[must_use]
    pub fn after(&self, span: Span) -> Self {
        let changes = self.changes.iter().filter(|(_, at, _)| *at <= span).cloned().collect();
        FileChanges { changes, has_untracked: self.has_untracked }
    }
}

/// Interprets a container's command. `lookup` reports whether a Service is reachable.
pub fn predict_behavior(
    catalog: &Catalog,
    container: (&PodSpec, ContainerIndex),
    meta: &ObjectMeta,
    lookup: ServiceLookup<'_>,
) -> Option<CommandBehavior> {
    predict_behavior_with_links(catalog, container, meta, (lookup, None))
}

/// Like `predict_behavior`, with the variables of the Services that existed when the container was created.
/// `links` is `None` if they are unknown.
pub fn predict_behavior_with_links(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    meta: &ObjectMeta,
    (lookup, links): (ServiceLookup<'_>, Option<ServiceLinks<'_>>),
) -> Option<CommandBehavior> {
    let container = index.of(spec)?;
    let environment = Environment::for_container(catalog, container, (meta, spec), links);
    let fs = ContainerFs::new(catalog, spec, index);
    let refused = required_privileges::privilege_failure(catalog, spec, index);
    let misconfigured = || exits_without_command::invalid_settings_failure(fs?, &environment);
    let fails = || skipped_entrypoint_failures::direct_start_failure(fs?);
    let denied = || new_volume_failures::new_volume_failure(fs?);
    if let Some(behavior) = refused.or_else(misconfigured).or_else(denied).or_else(fails) {
        return Some(behavior);
    }
    let args = environment.expand_command(&container.args);
    let missing_file = fs.and_then(|fs| required_startup_files::missing_file_failure(fs, &args));
    if missing_file.is_some() {
        return missing_file;
    }
    let Some(words) = image_defaults::effective_command(catalog, container) else {
        let ends = exits_without_command::default_command_exit(fs?, &environment);
        return ends
            .or_else(|| failures_after_startup::dependency_failure(catalog, container, lookup));
    };
    let mut shell = Interpreter::new(lookup, image_defaults::has_stdin(spec, index));
    shell.fs = fs;
    let log = script_stdout::CapturedOutput {
        includes_stderr: true,
        ..script_stdout::CapturedOutput::default()
    };
    shell.output = termination_message::should_capture_log(fs).then_some(log);
    let words = environment.expand_command(&words);
    (shell.variables, shell.has_more) = (environment.variables, environment.has_more);
    shell.has_links = environment.has_links;
    if let Some(host) = environment::host_name(meta, spec) {
        shell.variables.entry("HOSTNAME".to_owned()).or_insert(Some(host));
    }
    shell.namespace = meta.namespace.to_string();
    let restarts = image_defaults::is_always_restarted(spec, index);
    let mut termination = shell.run_to_completion(&words);
    if termination == Termination::Exits(NOT_STARTED)
        && container.command.is_empty()
        && image_defaults::has_entrypoint_script(catalog, container)
    {
        // The entrypoint script starts, then fails to find the executable.
        termination = Termination::Exits(command_results::NOT_FOUND);
        shell.starts = true;
    }
    let is_pid1 = !has_shared_pid_namespace(spec);
    Some(select_behavior(shell, termination, (restarts, is_pid1)))
}

/// Whether `program` is mounted from a ConfigMap or Secret without execute permission.
pub fn is_non_executable_mount(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    program: &str,
) -> bool {
    ContainerFs::new(catalog, spec, index).is_some_and(|fs| fs.is_not_executable(program))
}

/// Returns the duration and exit code of a command executed in a running container.
///
/// `files` holds the main process's changes so far. The duration is `None` if the command never exits. The
/// code is `None` if unknown, or [`NOT_STARTED`] if the executable is missing.
pub fn predict_exec(
    catalog: &Catalog,
    container: (&PodSpec, ContainerIndex),
    command: &[Str],
    files: FileChanges,
    lookup: ServiceLookup<'_>,
) -> (Option<Span>, Option<i32>) {
    let mut shell = Interpreter::new(lookup, false);
    shell.fs = ContainerFs::new(catalog, container.0, container.1);
    shell.is_exec = true;
    shell.files = files;
    let words: Vec<Argument> = command.iter().map(|word| Some(word.to_string())).collect();
    match shell.run_to_completion(&words) {
        Termination::Exits(code) => {
            let is_known = !shell.uncertain && !shell.uncertain_code;
            (Some(shell.elapsed), shell.status.filter(|_| is_known).map(|_| code))
        }
        Termination::Never => (None, None),
        Termination::Unknown => (Some(shell.elapsed), None),
    }
}

/// Selects one of the command's possible outcomes.
fn select_behavior(
    shell: Interpreter<'_>,
    termination: Termination,
    (restarts, is_pid1): (bool, bool),
) -> CommandBehavior {
    let is_expected = |termination: &Termination| match termination {
        Termination::Exits(code) => !restarts && *code == 0,
        Termination::Never => restarts,
        Termination::Unknown => true,
    };
    let last = PossibleExit { after: shell.elapsed, termination, depends_on: None };
    let better = shell
        .alternative_exits
        .iter()
        .find(|other| is_expected(&other.termination) && !is_expected(&last.termination));
    let early =
        shell.alternative_exits.iter().any(|other| other.termination == Termination::Exits(0));
    let is_sure = !shell.uncertain
        && if restarts {
            better.is_none() && !(is_expected(&last.termination) && early)
        } else {
            !shell.uncertain_code
        };
    let PossibleExit { after, termination, depends_on } =
        better.cloned().unwrap_or_else(|| last.clone());
    let term = sigterm_response(&shell, &termination, is_pid1);
    let hangs_on = if restarts {
        None
    } else if shell.uncertain_code
        || matches!(termination, Termination::Exits(_)) && shell.is_status_unknown()
    {
        shell.unknown_value.or(shell.unknown_command)
    } else {
        // Find the unknown value that determines whether the script succeeds or fails.
        let all = shell.alternative_exits.iter().chain(std::iter::once(&last));
        let mut bad =
            all.filter(|other| is_expected(&other.termination) != is_expected(&termination));
        bad.find_map(|other| other.depends_on.clone().or_else(|| depends_on.clone()))
    };
    let end = match termination {
        Termination::Exits(code) => ProcessEnd::Exits(after, code),
        Termination::Never => ProcessEnd::Never,
        Termination::Unknown => ProcessEnd::Unknown(after),
    };
    let ports: Option<Vec<i32>> = shell.ports.iter().copied().collect();
    let ports = ports.filter(|ports| !ports.is_empty());
    let Interpreter { starts, load, files, termination_message, output, .. } = shell;
    let log = output.filter(|_| {
        termination == last.termination && !matches!(termination, Termination::Exits(0))
    });
    let last_words = termination_message
        .or_else(|| Some(termination_message::message_from_log_tail(&log?.text)));
    let last_words = last_words.and_then(|message| termination_message::format_message(&message));
    CommandBehavior {
        starts,
        ports,
        end,
        is_sure,
        hangs_on,
        term,
        serves: shell.listens_after,
        load,
        in_vain: shell.first_failed_lookup,
        asks: shell.missing_service,
        heard: Vec::new(),
        files,
        last_words: last_words.filter(|_| is_sure && !shell.uncertain_code),
    }
}

fn sigterm_response(
    shell: &Interpreter<'_>,
    termination: &Termination,
    is_pid1: bool,
) -> SigtermResponse {
    match (termination, shell.trap) {
        (Termination::Unknown, None) => SigtermResponse::Unknown,
        (_, Some(SigtermTrapEffect::Exits(code))) if shell.longest < Span::MAX => {
            SigtermResponse::Ends(shell.longest, code)
        }
        (_, None) if !is_pid1 => SigtermResponse::Ends(Span::ZERO, TERMINATED),
        _ => SigtermResponse::Nothing,
    }
}

/// The exit code of a process killed by SIGTERM: 128 + 15.
pub const TERMINATED: i32 = 143;

/// Whether the container shares the PID namespace of the pod or the node.
#[doc(hidden)]
pub fn has_shared_pid_namespace(spec: &PodSpec) -> bool {
    ["shareProcessNamespace", "hostPID"]
        .iter()
        .any(|field| spec.rest.get(field).and_then(serde_json::Value::as_bool) == Some(true))
}
