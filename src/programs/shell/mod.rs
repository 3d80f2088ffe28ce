//! A model of a container's command, as far as it decides when the container exits.
//!
//! Programs are not run, but `false`, `sleep 5` and `sh -c "prepare; exit 3"` say by themselves how
//! they end, and an image without a program of its own ends at once. So a small reader of shell
//! scripts plays the command over the time that it takes. What only an image knows is left to the
//! image.
//!
//! | file | what lives there |
//! |---|---|
//! | `lexer` `parser` `arithmetic` | lexer, parser, arithmetic |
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
//! | `failures_after_startup` | programs that start but fail at their work |
//! | `probe_responses` `known_health_ports` | probe responses and health ports of well-known servers |
//! | `script_stdout` `termination_message` | a script's output; the termination message |
//! | `transcript` `endless_loop_transcript` `exec` | what a command printed and wrote, for `logs`; the command of `exec` |
//! | `python_exit_codes` | small programs whose exit code follows from their environment |
//! | `daemonizing_servers` | servers that daemonize |
//! | `skipped_entrypoint_failures` | servers without the entry point of their image |
//! | `localhost_bound_servers` | servers that bind to `127.0.0.1` |
//!
//! Simplified: no files but those that a script makes and removes by name.

mod arithmetic;
mod builtins;
mod command_duration_models;
mod command_results;
mod contacted_hosts;
mod container_filesystem;
mod control_flow;
mod daemonizing_servers;
mod endless_loop_transcript;
mod environment;
mod exec;
mod exits_without_command;
mod expansion;
mod failures_after_startup;
mod image_contents;
mod image_defaults;
mod interpreter;
mod known_health_ports;
mod lexer;
mod localhost_bound_servers;
mod new_volume_failures;
mod parser;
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
mod termination_message;
#[cfg(test)]
mod tests;
mod transcript;

use crate::Catalog;
use crate::api::{ObjectMeta, PodSpec, Str};
use crate::container_index::ContainerIndex;
use crate::kernel::Span;

use command_duration_models::Argument;
use container_filesystem::Inside;
use environment::Environment;
#[doc(hidden)]
pub use exec::{Finished, Host, execute};
pub use failures_after_startup::falters;
pub use image_defaults::{is_namesake, is_server, is_set, is_told_file, ports, serves};
use interpreter::{Play, Reached, Trap, Way};
pub use known_health_ports::{answers as answers_health, opens_by_options};
pub use localhost_bound_servers::is_local;
#[doc(hidden)]
pub use parser::DEPTH_MAX as NESTING_MAX;
pub use probe_responses::refuses;
pub use service_env_vars::Links;
pub use stress_resource_usage::Load;
#[doc(hidden)]
pub use transcript::{Effect, Subject, Transcript, transcript};

/// Whether a Service can be found, or answers; none when nobody can tell.
pub type ServiceLookup<'s> = &'s dyn Fn(&Need) -> Option<bool>;

/// Exit code of a container whose program is not there.
/// Source: containerd/containerd:internal/cri/server/container_start.go `errorStartExitCode`.
pub const NOT_STARTED: i32 = 128;

/// The name under which a program reaches its own pod.
pub const HERE: &str = "localhost";

/// A Service that a command asks for, or [`HERE`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Need {
    /// One of its pods; none means any.
    pub pod: Option<String>,
    /// Its name.
    pub service: String,
    /// Its namespace; none means the pod's own.
    pub namespace: Option<String>,
    /// The port; none means any.
    pub port: Option<i32>,
    /// Whether somebody must answer; else its name must be found.
    pub answers: bool,
}

/// How the program of a container ends by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// After so long, with this code.
    Exits(Span, i32),
    /// Never.
    Never,
    /// After so long, something begins that only its image knows.
    Unknown(Span),
}

/// What SIGTERM does to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Term {
    /// Only its image knows.
    Unknown,
    /// Nothing: a first process without a handler for the signal does not get it.
    /// Source: man7.org/linux/man-pages/man7/pid_namespaces.7.html.
    Nothing,
    /// It ends after at most so long, with this code.
    Ends(Span, i32),
}

/// What the command of a container does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Behavior {
    /// Whether its program is there at all.
    pub starts: bool,
    /// How it ends.
    pub end: End,
    /// Whether the end is sure; else a test decides that nobody can answer here.
    pub is_sure: bool,
    /// What decides whether it succeeds and nobody knows, of a container that is there to end: a
    /// value as the script has it, or a program whose result it is.
    pub hangs_on: Option<String>,
    /// What SIGTERM does.
    pub term: Term,
    /// When something in it was started that can listen on a port; none means never.
    pub serves: Option<Span>,
    /// Its ports, if its command tells all of them.
    pub ports: Option<Vec<i32>>,
    /// What a load generator in it takes.
    pub load: Load,
    /// When it first asked in vain for a Service.
    pub in_vain: Option<Span>,
    /// For which Service that was.
    pub asks: Option<Need>,
    /// All Services that it asked for, with what it found; whoever plays it again fills this in.
    pub heard: Vec<(Need, Option<bool>)>,
    /// Files that it makes and removes.
    pub files: Files,
    /// What it leaves for the kubelet to read at that end.
    pub last_words: Option<Str>,
}

/// Files that a command makes and removes, with the moments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Files {
    changes: Vec<(String, Span, bool)>,
    /// Something ran that may have made others.
    others: bool,
}

/// So many changes are remembered.
const CHANGES_MAX: usize = 32;

impl Files {
    fn change(&mut self, file: String, at: Span, there: bool) {
        if self.changes.len() >= CHANGES_MAX {
            self.others = true;
        } else if self.is_there(&file) != Some(there) {
            self.changes.push((file, at, there));
        }
    }

    /// Whether a file is there after all changes; none when nothing was heard of it.
    fn is_there(&self, file: &str) -> Option<bool> {
        let mut last = self.changes.iter().rev();
        let known = last.find(|(known, ..)| known == file).map(|(.., there)| *there);
        // Who makes a file has its folder.
        let holds =
            |known: &str| known.strip_prefix(file).is_some_and(|rest| rest.starts_with('/'));
        known.or_else(|| {
            self.changes.iter().any(|(own, _, there)| *there && holds(own)).then_some(true)
        })
    }

    /// The files of a container whose command says nothing of them.
    #[must_use]
    pub fn at_start(catalog: &Catalog, spec: &PodSpec, index: ContainerIndex) -> Self {
        let is_known = Inside::of(catalog, spec, index).is_some_and(|own| own.is_known());
        Files { changes: Vec::new(), others: !is_known }
    }

    /// The same, when something else may have made others.
    #[must_use]
    pub fn and_others(self, others: bool) -> Self {
        Files { others: self.others || others, ..self }
    }

    /// The files as they are after so long.
    #[must_use]
    pub fn after(&self, span: Span) -> Self {
        let changes = self.changes.iter().filter(|(_, at, _)| *at <= span).cloned().collect();
        Files { changes, others: self.others }
    }
}

/// Plays the command of a container; `sight` tells whether a Service is there.
#[must_use]
pub fn course(
    catalog: &Catalog,
    place: (&PodSpec, ContainerIndex),
    meta: &ObjectMeta,
    sight: ServiceLookup<'_>,
) -> Option<Behavior> {
    course_among(catalog, place, meta, (sight, None))
}

/// The same with `links`: the Services that there were when the container was made, whose variables it has.
/// None: they are unknown.
#[must_use]
pub fn course_among(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    meta: &ObjectMeta,
    (sight, links): (ServiceLookup<'_>, Option<Links<'_>>),
) -> Option<Behavior> {
    interpret(catalog, (spec, index), meta, (sight, links), None)
}

/// The same; `recorder` gets what the command prints and writes.
fn interpret(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    meta: &ObjectMeta,
    (sight, links): (ServiceLookup<'_>, Option<Links<'_>>),
    recorder: Option<&transcript::Recorder<'_>>,
) -> Option<Behavior> {
    let container = index.of(spec)?;
    let environment = Environment::of(catalog, container, (meta, spec), links);
    let is_log = recorder.is_some();
    let inside = Inside::of(catalog, spec, index).map(|own| own.with_log_read(is_log));
    let refused = required_privileges::refused(catalog, spec, index);
    let misled = || exits_without_command::misled(inside?, &environment);
    let fails = || skipped_entrypoint_failures::fails(inside?);
    let denied = || new_volume_failures::fails(inside?);
    if let Some(course) = refused.or_else(misled).or_else(denied).or_else(fails) {
        return Some(course);
    }
    let told = environment.command(&container.args);
    let unread = inside.and_then(|inside| required_startup_files::unread(inside, &told));
    if unread.is_some() {
        return unread;
    }
    let Some(words) = image_defaults::command(catalog, container) else {
        let ends = exits_without_command::ends(inside?, &environment);
        return ends.or_else(|| failures_after_startup::gives_up(catalog, container, sight));
    };
    let mut play = Play::new(sight, image_defaults::has_stdin(spec, index));
    play.inside = inside;
    if let Some(recorder) = recorder {
        recorder.has_command.set(true);
        play.recorder = Some(recorder);
    }
    let log =
        script_stdout::Output { has_errors: true, is_log, ..script_stdout::Output::default() };
    play.output = termination_message::falls_back(inside).then_some(log);
    let words = environment.command(&words);
    (play.variables, play.has_more) = (environment.variables, environment.has_more);
    play.has_links = environment.has_links;
    if let Some(host) = environment::host_name(meta, spec) {
        play.variables.entry("HOSTNAME".to_owned()).or_insert(Some(host));
    }
    play.namespace = meta.namespace.to_string();
    let stays = image_defaults::is_to_stay(spec, index);
    let mut way = play.whole(&words);
    if way == Way::Exits(NOT_STARTED)
        && container.command.is_empty()
        && image_defaults::has_entry(catalog, container)
    {
        // The image's own script has started, and does not find it.
        way = Way::Exits(command_results::NOT_FOUND);
        play.starts = true;
    }
    let first = !shares_processes(spec);
    Some(finish(play, way, (stays, first)))
}

/// Whether a program of a container is a file of a ConfigMap or Secret that nobody may run.
#[must_use]
pub fn is_barred(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    program: &str,
) -> bool {
    Inside::of(catalog, spec, index).is_some_and(|own| own.is_not_executable(program))
}

/// How long a command takes that is run beside a container's program, and its result.
///
/// `files` are those that the program has made or removed so far. No time: it never ends. No code:
/// nobody can tell. [`NOT_STARTED`]: there is no such program.
#[must_use]
pub fn beside(
    catalog: &Catalog,
    place: (&PodSpec, ContainerIndex),
    command: &[Str],
    files: Files,
    sight: ServiceLookup<'_>,
) -> (Option<Span>, Option<i32>) {
    let mut play = Play::new(sight, false);
    play.inside = Inside::of(catalog, place.0, place.1);
    play.is_beside = true;
    play.files = files;
    let words: Vec<Argument> = command.iter().map(|word| Some(word.to_string())).collect();
    match play.whole(&words) {
        Way::Exits(code) => {
            let is_known = !play.unsure && !play.unsure_code;
            (Some(play.elapsed), play.status.filter(|_| is_known).map(|_| code))
        }
        Way::Never => (None, None),
        Way::Unknown => (Some(play.elapsed), None),
    }
}

/// Chooses among the ends that a command can come to.
fn finish(play: Play<'_>, way: Way, (stays, first): (bool, bool)) -> Behavior {
    let is_good = |way: &Way| match way {
        Way::Exits(code) => !stays && *code == 0,
        Way::Never => stays,
        Way::Unknown => true,
    };
    let last = Reached { after: play.elapsed, way, by: None };
    let better = play.others.iter().find(|other| is_good(&other.way) && !is_good(&last.way));
    let early = play.others.iter().any(|other| other.way == Way::Exits(0));
    let is_sure = !play.unsure
        && if stays {
            better.is_none() && !(is_good(&last.way) && early)
        } else {
            !play.unsure_code
        };
    let Reached { after, way, by } = better.cloned().unwrap_or_else(|| last.clone());
    let hangs_on = if stays {
        None
    } else if play.unsure_code || matches!(way, Way::Exits(_)) && play.has_open_result() {
        play.blank.or(play.teller)
    } else {
        // Another end is bad, or would have been if a value were another one.
        let all = play.others.iter().chain(std::iter::once(&last));
        let mut bad = all.filter(|other| is_good(&other.way) != is_good(&way));
        bad.find_map(|other| other.by.clone().or_else(|| by.clone()))
    };
    let term = match (&way, play.trap) {
        (Way::Unknown, None) => Term::Unknown,
        (_, Some(Trap::Exits(code))) if play.longest < Span::MAX => Term::Ends(play.longest, code),
        (_, None) if !first => Term::Ends(Span::ZERO, TERMINATED),
        _ => Term::Nothing,
    };
    let end = match way {
        Way::Exits(code) => End::Exits(after, code),
        Way::Never => End::Never,
        Way::Unknown => End::Unknown(after),
    };
    let ports: Option<Vec<i32>> = play.ports.iter().copied().collect();
    let ports = ports.filter(|ports| !ports.is_empty());
    let Play { starts, serves, load, in_vain, asks, files, last_words, output, .. } = play;
    let log = output.filter(|_| way == last.way && !matches!(way, Way::Exits(0)));
    let last_words = last_words.or_else(|| Some(termination_message::end_of(&log?.text)));
    let last_words = last_words.and_then(|own| termination_message::shown(&own));
    Behavior {
        starts,
        ports,
        end,
        is_sure,
        hangs_on,
        term,
        serves,
        load,
        in_vain,
        asks,
        heard: Vec::new(),
        files,
        last_words: last_words.filter(|_| is_sure && !play.unsure_code),
    }
}

/// Exit code of a process that SIGTERM ended: 128 + 15.
pub const TERMINATED: i32 = 143;

/// Whether the first process of the sandbox is the pause container's, or the node's own.
fn shares_processes(spec: &PodSpec) -> bool {
    ["shareProcessNamespace", "hostPID"]
        .iter()
        .any(|field| spec.rest.get(field).and_then(serde_json::Value::as_bool) == Some(true))
}
