//! Runs a command in the simulated shell without a cluster, to predict its duration and exit code.
//!
//! Simplified: the files of ConfigMaps, Secrets and shared volumes are unknown, as are all server responses.
//!
//! The container runtime, the explanations and the default scenario use these predictions. The verdict relies on
//! them in two ways:
//!
//! - To find caveats. For a workload of a cluster dump, it also checks whether the version in the dump had the same
//!   caveat.
//! - To predict a Job's duration: whether `concurrencyPolicy: Replace` would delete it before it completes, or
//!   whether it would exceed the deadline that it has in the dump.

use std::cell::Cell;

use prova_shell::files::{Content, Inode};
use prova_shell::network::{ASSUMED_HEADER, NameRecord};
use prova_shell::{
    Event, Files, Host, Lookup, Mount, NetworkReply, NetworkRequest, NotSimulated, Pid,
    ProcessTable, Spawn, Stdin, UNKNOWN_WORD, Volume,
};

use crate::api::Str;
use crate::kernel::{SimTime, Span};

use super::contacted_hosts::classify_host;
use super::exits_without_command::endless_behavior;
use super::filesystem::container_image::{ContainerImage, Launch};
use super::image_defaults::is_always_restarted;
use super::script_programs::{MAIN, ProgramHistory, ProgramRole, ScriptPrograms, StartedProgram};
use super::{CommandBehavior, FileChanges, ProcessEnd, ServiceLookup, SigtermResponse};

/// A command that has not exited after this many rounds (calls of `run_round`) is assumed to run forever.
const MAX_ROUNDS: u32 = 1500;
/// The number of rounds that one round of a busy loop uses up from the round limit.
const BUSY_ROUND_COST: u32 = 800;
/// The number of rounds after which the dry run stops in an endless loop, or after SIGTERM.
const FEW_ROUNDS: u32 = 20;
const MAX_FILE_CHANGES: usize = 32;
/// The arbitrary IP address that is returned for every name that resolves.
const ADDRESS: &str = "10.96.0.2";

#[derive(Clone)]
struct DryRun<'a> {
    image: ContainerImage<'a>,
    spawn: &'a Spawn,
    lookup: ServiceLookup<'a>,
    table: ProcessTable,
    session: Pid,
    volumes: Vec<Volume>,
    mounts: Vec<Mount>,
    now: SimTime,
    history: ProgramHistory,
    announced: Vec<StartedProgram>,
    /// The started programs that may listen on a port.
    servers: Vec<StartedProgram>,
    /// The programs whose duration is unknown, each with its start time.
    main_programs: Vec<(Pid, SimTime)>,
    behavior: CommandBehavior,
    exit_code: Option<i32>,
    is_assumed: bool,
    log: Vec<u8>,
}

/// Predicts the behavior of a container's script with a dry run.
pub(super) fn run_command(
    image: ContainerImage<'_>,
    launch: &Launch,
    lookup: ServiceLookup<'_>,
) -> CommandBehavior {
    let mut run = DryRun::new(image, launch, lookup, ProcessTable::new());
    let longest_wait = run.finish(MAX_ROUNDS);
    let main = run.main_programs.iter().find(|(pid, _)| run.table.is_program_running(*pid));
    let has_handler = run.table.handles(MAIN, image.stop_signal());
    let term = match longest_wait {
        _ if has_handler && main.is_some_and(|(pid, _)| *pid == MAIN) => SigtermResponse::Unknown,
        Some(waiting) => waiting.terminate(),
        None => image.response_without_handler(),
    };
    let end = match (run.exit_code, main) {
        (Some(code), _) => ProcessEnd::Exits(run.now.since(SimTime::ZERO), code),
        (None, Some((_, since))) => ProcessEnd::Unknown(since.since(SimTime::ZERO)),
        (None, None) if run.table.is_opaque(MAIN) => {
            ProcessEnd::Unknown(run.now.since(SimTime::ZERO))
        }
        (None, None) => ProcessEnd::Never,
    };
    let last_words = run.termination_message();
    let hangs_on = run
        .behavior
        .hangs_on
        .take()
        .filter(|_| !is_always_restarted(image.fs.spec, image.fs.index));
    let term = if run.table.is_opaque(MAIN) { SigtermResponse::Unknown } else { term };
    CommandBehavior { end, term, last_words, hangs_on, ..run.behavior }
}

/// Predicts the servers that a container's script starts if every Service answers.
pub(super) fn started_servers(image: ContainerImage<'_>) -> Vec<StartedProgram> {
    let launch = image.launch_with_links(image.fs.container, None);
    let mut run = DryRun::new(image, &launch, &|_| Some(true), ProcessTable::new());
    run.finish(MAX_ROUNDS);
    run.servers
}

/// Predicts the duration and the exit code of an exec probe or lifecycle hook.
pub(super) fn run_exec(
    image: ContainerImage<'_>,
    launch: &Launch,
    files: &FileChanges,
    lookup: ServiceLookup<'_>,
) -> (Option<Span>, Option<i32>) {
    let mut table = ProcessTable::new();
    table.spawn_opaque(Vec::new());
    let mut run = DryRun::new(image, launch, lookup, table);
    if files.has_untracked {
        run.volumes.iter_mut().for_each(|volume| super::allow_unknown_files(volume, "", 0, false));
    }
    for (path, _, inode) in &files.changes {
        match inode {
            Some(inode) => run.volumes[0].insert(path, inode.clone()),
            None => run.volumes[0].remove(path),
        }
    }
    run.finish(MAX_ROUNDS);
    let is_known = run.behavior.is_sure && !run.is_assumed;
    (
        run.exit_code.map(|_| run.now.since(SimTime::ZERO)),
        run.exit_code.filter(|code| is_known || *code != 0 && run.behavior.is_sure),
    )
}

impl<'a> DryRun<'a> {
    fn new(
        image: ContainerImage<'a>,
        launch: &'a Launch,
        lookup: ServiceLookup<'a>,
        mut table: ProcessTable,
    ) -> Self {
        let stdin = if table.process_count() == 0 { launch.spawn.stdin } else { Stdin::Closed };
        let session = launch.start(&mut table, Spawn { stdin, ..launch.spawn.clone() });
        // The date on which the real container runs is unknown, but elapsed time is known.
        table.hide_calendar();
        let (volumes, mounts) = create_files(image);
        let behavior = endless_behavior();
        DryRun {
            image,
            spawn: &launch.spawn,
            lookup,
            table,
            session,
            volumes,
            mounts,
            behavior,
            now: SimTime::ZERO,
            history: ProgramHistory::default(),
            announced: Vec::new(),
            servers: Vec::new(),
            main_programs: Vec::new(),
            exit_code: None,
            is_assumed: false,
            log: Vec::new(),
        }
    }

    /// Runs until the command exits or `max_rounds` is reached. Returns a snapshot from the start of the
    /// longest wait.
    fn finish(&mut self, max_rounds: u32) -> Option<Self> {
        let (mut rounds, mut longest) = (0, None::<(Span, Self)>);
        while rounds < max_rounds && self.exit_code.is_none() {
            let (wake_at, is_busy) = self.run_round();
            rounds += if is_busy { BUSY_ROUND_COST } else { 1 };
            let wait = wake_at.map_or(Span::MAX, |at| at.since(self.now));
            if self.exit_code.is_some() {
                break;
            } else if longest.as_ref().is_none_or(|(span, _)| wait > *span) {
                longest = Some((wait, self.clone()));
            }
            let is_endless = rounds > FEW_ROUNDS && self.table.is_in_endless_loop(self.session);
            let Some(at) = wake_at.filter(|at| !is_endless && at.as_secs() < 100 * 365 * 86_400)
            else {
                break;
            };
            self.now = at;
        }
        self.behavior.is_sure &= rounds < max_rounds;
        longest.map(|(_, state)| state)
    }

    fn terminate(mut self) -> SigtermResponse {
        let signal = self.image.stop_signal();
        if !self.table.handles(MAIN, signal) {
            return self.image.response_without_handler();
        }
        let since = self.now;
        self.table.signal(MAIN, signal);
        self.finish(FEW_ROUNDS);
        self.exit_code.map_or(SigtermResponse::Nothing, |code| {
            SigtermResponse::Ends(self.now.since(since), code)
        })
    }

    /// Runs the processes once. Returns the next wake-up time, and whether a process is in a busy loop.
    fn run_round(&mut self) -> (Option<SimTime>, bool) {
        let (image, root) = (self.image, self.volumes[0].clone());
        let programs = ScriptPrograms {
            image,
            launch: self.spawn,
            role: ProgramRole::default(),
            now: self.now,
            is_probe: &|_| false,
            history: Cell::new(self.history),
            started: Cell::default(),
            crash: Cell::default(),
        };
        let progress = self.table.run(&mut Host {
            now: self.now.as_nanos(),
            epoch_seconds: crate::api::meta::EPOCH_UNIX_SECS.cast_signed(),
            files: Files { volumes: &mut self.volumes, mounts: &self.mounts, user: &image.user() },
            hostname: &image.hostname(),
            flavour: image.flavour(),
            dialect: image.dialect(self.history),
            lookup: &|name| {
                if name == "kubectl" {
                    Lookup::Unknown
                } else {
                    image.lookup(name, programs.history.get())
                }
            },
            models: Some(&|call, files| programs.model(call, files)),
        });
        self.history = programs.history.get();
        self.announced.extend(programs.started.take());
        self.record_file_changes(&root);
        let has_requests =
            progress.events.iter().any(|event| matches!(event, Event::Network { .. }));
        progress.events.into_iter().for_each(|event| self.apply(event));
        (
            if has_requests { Some(self.now) } else { progress.wake_at.map(SimTime::from_nanos) },
            progress.is_busy && !has_requests,
        )
    }

    fn apply(&mut self, event: Event) {
        match event {
            Event::Output { bytes, .. } if self.log.len() < 1 << 20 => self.log.extend(bytes),
            Event::Exited { session, code } if session == self.session => {
                self.exit_code = Some(code)
            }
            Event::Network { id, request, .. } => {
                let reply = self.answer(&request);
                self.table.answer(id, reply);
            }
            Event::Assumed { guess, is_decisive: true, .. } => self.depend_on(guess.subject),
            Event::NotSimulated { what, .. } | Event::Skipped { what, .. } => {
                self.depend_on(what.to_string())
            }
            Event::Assumed { guess, .. } => self.is_assumed |= !guess.kind.is_about_image(),
            Event::ProgramStarted { program, .. } => {
                let Some(index) = self.announced.iter().position(|started| started.pid == program)
                else {
                    return;
                };
                let (started, behavior) = (self.announced.remove(index), &mut self.behavior);
                if let Some(ports) = &started.ports {
                    let earlier = if behavior.serves.is_none() {
                        Some(Vec::new())
                    } else {
                        behavior.ports.take()
                    };
                    behavior.ports = earlier
                        .zip(ports.clone())
                        .map(|(earlier, ports)| [earlier, ports].concat());
                    behavior.serves.get_or_insert(self.now.since(SimTime::ZERO));
                }
                if started.load != super::StressLoad::default() {
                    behavior.load = started.load;
                }
                self.main_programs
                    .extend(started.container.is_some().then_some((program, self.now)));
                self.servers.extend(started.ports.is_some().then_some(started));
            }
            Event::Output { .. }
            | Event::Exited { .. }
            | Event::Prompt { .. }
            | Event::External { .. }
            | Event::Cancelled { .. }
            | Event::Signalled { .. } => {}
        }
    }

    fn depend_on(&mut self, subject: String) {
        self.behavior.is_sure = false;
        // An empty subject refers to a response body, which is the only unknown value without a named source.
        self.behavior.hangs_on.get_or_insert(if subject.is_empty() {
            "response".to_owned()
        } else {
            subject
        });
    }

    fn answer(&mut self, request: &NetworkRequest) -> NetworkReply {
        let (host, port) = request.destination();
        let need = classify_host(host, (port > 0).then_some(port.into()), port > 0);
        let is_reachable = need.as_ref().and_then(self.lookup);
        let address = ADDRESS.to_owned();
        match (is_reachable, request) {
            (Some(false), _) => {
                self.behavior.in_vain.get_or_insert(self.now.since(SimTime::ZERO));
                self.behavior.asks = self.behavior.asks.take().or(need);
                if port > 0 { NetworkReply::Refused { address } } else { NetworkReply::NoName }
            }
            (Some(true), NetworkRequest::Resolve { name }) => {
                NetworkReply::Records(vec![NameRecord {
                    name: name.trim_end_matches('.').to_owned(),
                    kind: "A",
                    data: address,
                }])
            }
            (Some(true), NetworkRequest::Connect { .. } | NetworkRequest::Ping { .. }) => {
                NetworkReply::Connected { address }
            }
            (Some(true), NetworkRequest::Http { .. }) => {
                let headers = vec![(ASSUMED_HEADER.to_owned(), String::new())];
                NetworkReply::Http { address, status: 200, headers, body: UNKNOWN_WORD.into() }
            }
            (None, _) if need.is_none() && host.ends_with(".cluster.local.") => {
                NetworkReply::NoName
            }
            (None, _) => {
                NetworkReply::NotSimulated(NotSimulated::Host(host.to_owned()).to_string())
            }
        }
    }

    fn record_file_changes(&mut self, before: &Volume) {
        let (after, files) = (&self.volumes[0], &mut self.behavior.files);
        files.has_untracked |= self.history.has_prepared || files.changes.len() >= MAX_FILE_CHANGES;
        if files.has_untracked || before.version() == after.version() {
            return;
        }
        for (from, other, exists) in [(after, before, true), (before, after, false)] {
            let changed = from.descendants("").into_iter().filter(|(path, inode)| {
                inode.is_file() && other.get(path).map_or(true, |other| exists && other != *inode)
            });
            files.changes.extend(changed.map(|(path, inode)| {
                (format!("/{path}"), self.now.since(SimTime::ZERO), exists.then(|| inode.clone()))
            }));
        }
    }

    fn termination_message(&self) -> Option<Str> {
        let file = self.volumes[0].get("dev/termination-log").map(Inode::bytes).unwrap_or_default();
        let reads_log =
            self.exit_code.is_some_and(|code| code != 0) && self.image.fs.reads_message_from_log();
        let lines: Vec<&[u8]> =
            self.log.split_inclusive(|byte| *byte == b'\n').filter(|_| reads_log).collect();
        super::termination_message(
            file,
            &lines[lines.len().saturating_sub(super::MAX_MESSAGE_LINES)..].concat(),
        )
    }
}

/// Creates a volume for the root file system and for each volume mount.
fn create_files(image: ContainerImage<'_>) -> (Vec<Volume>, Vec<Mount>) {
    let (fs, namespace) = (image.fs, image.pod.metadata.namespace.as_str());
    let namespace = if namespace.is_empty() { "default" } else { namespace };
    let mut root = image.root_volume(0);
    let resolver = format!(
        "search {namespace}.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\n"
    );
    for (path, text) in [
        ("etc/resolv.conf", resolver.as_str()),
        ("var/run/secrets/kubernetes.io/serviceaccount/namespace", namespace),
    ] {
        root.insert(path, Inode::file(text.as_bytes()));
    }
    for path in [
        "etc/hostname",
        "etc/hosts",
        "var/run/secrets/kubernetes.io/serviceaccount/token",
        "var/run/secrets/kubernetes.io/serviceaccount/ca.crt",
    ] {
        root.insert(path, Inode::new(Content::ImageFile, 0o644));
    }
    let (mut volumes, mut mounts) = (Vec::new(), image.mount_root(&mut root, 0, 0));
    volumes.push(root);
    for mount in &fs.container.volume_mounts {
        let is_empty = fs.is_in_empty_volume(&mount.mount_path);
        let is_file = !mount.sub_path.is_empty() && !is_empty && mount.sub_path.contains('.');
        let content = if is_empty {
            Content::Directory
        } else if is_file {
            Content::ImageFile
        } else {
            Content::ImageDirectory
        };
        let path = prova_shell::files::absolute_path("/", &mount.mount_path);
        mounts.push(Mount {
            read_only: fs.is_read_only(mount),
            path,
            volume: volumes.len(),
            sub_path: String::new(),
        });
        volumes.push(Volume::new(Inode::new(content, 0o777)));
    }
    (volumes, mounts)
}
