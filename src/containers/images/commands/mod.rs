//! The behavior of a container's command, and of the programs that a script starts.
//!
//! The shell of `prova-shell` runs scripts, and queries this module for each program that it does not
//! simulate. The container runtime queries this module if such a program is the container's command.
//!
//! | File | Contents |
//! |---|---|
//! | `process_model` `direct_start` | one process; a container whose command needs no shell |
//! | `script_programs` `unknown_programs` `program_certainty` `nginx_process` `busybox_httpd` `symbolic_links` `file_effects` | the programs that a script starts, and their writes |
//! | `server_settings` | mounted configuration files and bind addresses |
//! | `stop_signals` | the signal that stops a container, and the programs that ignore it |
//! | `dry_run` | a bounded run of the shell without a cluster |
//! | `environment` `service_env_vars` | a program's environment; Service environment variables |
//! | `command_duration_models` | models of well-known commands |
//! | `stress_resource_usage` `stress_sizes` `endless_reads` | resource usage of load generators, and of commands that read an endless device |
//! | `load_tools` | tools such as `hey`, whose requests are not simulated |
//! | `contacted_hosts` | commands that wait for a Service |
//! | `image_defaults` `exits_without_command` | the default commands of images |
//! | `data_directories` | where databases keep their data, and which versions read it |
//! | `failures/` | why well-known programs fail |
//! | `filesystem/` | the executables and files of an image |
//! | `listeners/` | where well-known servers listen, and their answers to probes |
//! | `interpreters` | Python and other languages, whose scripts are not run |
//! | `daemonizing_servers` | servers that daemonize |

mod busybox_httpd;
mod command_duration_models;
mod contacted_hosts;
mod daemonizing_servers;
mod data_directories;
mod direct_start;
mod dry_run;
mod endless_reads;
mod environment;
mod equal_predictions;
mod exits_without_command;
mod failures;
mod file_effects;
mod filesystem;
mod image_defaults;
mod interpreters;
mod listeners;
mod load_tools;
mod nginx_process;
mod process_model;
mod program_certainty;
mod script_programs;
mod server_settings;
mod service_env_vars;
mod stop_signals;
mod stress_resource_usage;
mod stress_sizes;
mod symbolic_links;
#[cfg(test)]
mod tests;
mod unknown_programs;

use crate::Catalog;
use crate::api::{ObjectMeta, Pod, PodSpec, Str};
use crate::container_index::ContainerIndex;
use crate::crash::Crash;
use crate::kernel::Span;

pub use busybox_httpd::httpd_response;
pub use contacted_hosts::classify_host;
pub use data_directories::{
    can_read_data_of, data_directories, has_database_files, is_database_server,
    uninitialized_data_directory,
};
use environment::Environment;
pub use environment::{expand_references, variable_value};
pub use failures::failures_after_startup::runtime_probe_failure;
pub use file_effects::allow_unknown_files;
use filesystem::container_filesystem::ContainerFs;
pub use filesystem::container_image::{ContainerImage, Launch, MainProgram, is_plain_sleep};
pub use image_defaults::{
    first_arg_is_operand, is_long_running, is_private_lookalike, is_server, known_ports,
    may_override_ports,
};
pub use interpreters::is_interpreter;
pub use listeners::known_health_ports::{is_port_opened_by_options, is_serving_health_checks};
pub use listeners::localhost_bound_servers::is_bound_only_to_localhost;
pub use listeners::localhost_bound_servers::{LoopbackBind, is_loopback};
pub use listeners::probe_responses::known_probe_failure;
pub use listeners::server_arguments::with_predicted_server;
pub(crate) use listeners::server_arguments::words_outside_script;
pub use prova_shell::limits;
pub use script_programs::{ProgramHistory, ProgramRole, ScriptPrograms, StartedProgram};
pub use server_settings::{ServerSettings, has_port_variable};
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

/// How a process responds to SIGTERM, or to the stop signal of its image.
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
    /// The files that the command creates and removes.
    pub files: FileChanges,
    /// The termination message.
    pub last_words: Option<Str>,
    /// The modeled crash that ends the process. A script's crashes are reported by [`ScriptPrograms`].
    pub crash: Option<Crash>,
}

/// A timestamped log of the files that a command creates and removes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileChanges {
    /// The changes. Each is a path, a time and the new inode, which is `None` if the file was removed.
    changes: Vec<(String, Span, Option<prova_shell::files::Inode>)>,
    /// Whether a program may have created files that are not in `changes`.
    has_untracked: bool,
}

impl FileChanges {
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

    /// Whether an executable that the image lacks may have been created.
    fn may_have(&self, fs: ContainerFs<'_>, path: &str) -> bool {
        let is_created =
            self.changes.iter().any(|(file, _, inode)| inode.is_some() && file == path);
        is_created
            || self.has_untracked && fs.has_known_contents() && !fs.can_never_have_program(path)
    }

    /// The changes made up to `span` after the start.
    #[must_use]
    pub fn after(&self, span: Span) -> Self {
        let changes = self.changes.iter().filter(|(_, at, _)| *at <= span).cloned().collect();
        FileChanges { changes, has_untracked: self.has_untracked }
    }
}

/// Predicts the behavior of a container's command, using a dry run if the command is a script. `lookup`
/// reports whether a Service is reachable.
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
    let fs = ContainerFs::new(catalog, spec, index)?;
    if fs.main_program() != MainProgram::Script {
        let environment = Environment::for_container(catalog, fs.container, (meta, spec), links);
        return direct_start::direct_behavior(fs, &environment, lookup);
    }
    let pod = Pod { metadata: meta.clone(), spec: spec.clone().into(), ..Pod::default() };
    let image = ContainerImage::new(catalog, &pod, index)?;
    Some(dry_run::run_command(image, &image.launch_with_links(fs.container, links), lookup))
}

/// Whether a container's command runs in the simulated shell.
pub fn is_script(catalog: &Catalog, spec: &PodSpec, index: ContainerIndex) -> bool {
    ContainerFs::new(catalog, spec, index)
        .is_some_and(|fs| fs.main_program() == MainProgram::Script)
}

/// Whether a container runs the official nginx image with a custom configuration, which the simulation
/// parses.
pub fn has_nginx_configuration(catalog: &Catalog, container: &crate::api::Container) -> bool {
    crate::models::nginx::image_files::is_customized(container)
        && catalog.mirrored(&container.image).is(crate::ProgramModel::Nginx)
}

impl CommandBehavior {
    /// The initial behavior of a script: it listens on no port, and runs until the simulated shell reports
    /// its exit.
    pub fn of_script() -> Self {
        exits_without_command::endless_behavior()
    }
}

/// The maximum number of log lines in a termination message.
/// Source: kubernetes/kubernetes:pkg/kubelet/container/runtime.go `MaxContainerTerminationMessageLogLines`.
pub const MAX_MESSAGE_LINES: usize = 80;

/// A container's termination message: the end of its termination message file, or else the end of the given
/// log lines.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/container/runtime.go `MaxContainerTerminationMessageLength`,
/// `MaxContainerTerminationMessageLogLength`.
pub fn termination_message(file: &[u8], log: &[u8]) -> Option<Str> {
    let (bytes, max_bytes) = if file.is_empty() { (log, 2048) } else { (file, 4096) };
    let message = String::from_utf8_lossy(&bytes[bytes.len().saturating_sub(max_bytes)..]);
    (!message.is_empty()).then(|| Str::from(&*message))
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
    let (spec, index) = container;
    let Some(fs) = ContainerFs::new(catalog, spec, index) else { return (Some(Span::ZERO), None) };
    if command.first().is_some_and(|path| fs.lacks_executable(path) && !files.may_have(fs, path)) {
        return (Some(Span::ZERO), Some(NOT_STARTED));
    } else if let Some(seconds) = command.get(1).filter(|_| is_plain_sleep(command)) {
        return seconds
            .parse()
            .map_or((None, None), |seconds| (Some(Span::secs(seconds)), Some(0)));
    }
    let pod = Pod { spec: spec.clone().into(), ..Pod::default() };
    let Some(image) = ContainerImage::new(catalog, &pod, index) else {
        return (Some(Span::ZERO), None);
    };
    let mut launch = image.launch_with_links(fs.container, None);
    launch.spawn.argv = command.iter().map(Str::to_string).collect();
    dry_run::run_exec(image, &launch, &files, lookup)
}

/// The exit code of a process killed by SIGTERM: 128 + 15.
pub const TERMINATED: i32 = 143;

/// Whether the container shares the PID namespace of the pod or the node.
pub fn has_shared_pid_namespace(spec: &PodSpec) -> bool {
    ["shareProcessNamespace", "hostPID"]
        .iter()
        .any(|field| spec.rest.get(field).and_then(serde_json::Value::as_bool) == Some(true))
}
