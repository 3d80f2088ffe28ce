//! The shells and volumes of one pod. They do not depend on the event loop, so a reader can advance a copy to
//! the current time without changing the simulation.

use std::cell::Cell;
use std::sync::Arc;

use prova_shell::{
    Event, Files, Flavour, Host, Lookup, Mount, NetworkReply, Pid, ProcessTable, User, Volume,
};

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::api::{Object, Pod, Str};
use crate::images::Catalog;
use crate::images::commands::{
    ContainerImage, Launch, ProgramHistory, ProgramRole, ScriptPrograms,
};
use crate::images::crash::Crash;
use crate::kernel::{OrderedMap, Shared, SimTime, Span, Timer};
use crate::wire::cri::{ContainerId, ContainerIndex};

use super::handlers::Handler;
use super::log::Log;
use super::running_servers::RunningServers;

/// The first process of a container.
pub(super) const MAIN: Pid = 1;
/// The maximum number of overdue iterations of an unobserved loop that are run in one batch. After that, most
/// of the remaining time is skipped.
pub const MAX_CATCH_UP_ROUNDS: u64 = 20_000;
/// The cost of one busy-loop iteration, counted against `MAX_CATCH_UP_ROUNDS`. Other iterations cost 1.
const BUSY_ROUND_COST: u64 = 200;
/// After this many iterations without input or side effects, an endless loop no longer gets a timer and runs
/// only on demand.
const QUIET_ROUNDS: u32 = 8;
const MAX_FAILED_HOSTS: usize = 16;
/// The delay before a waiting process is notified of another container's file write.
pub(super) const FILE_EVENT_DELAY: Span = Span::millis(1);

#[derive(Clone, Debug, Default)]
pub(super) struct PodProcesses {
    pub(super) containers: OrderedMap<ContainerId, ContainerShell>,
    pub(super) volumes: Vec<Volume>,
    /// The index in `volumes` of each pod volume, storage and root file system, by name.
    pub(super) volume_indexes: OrderedMap<Str, usize>,
    /// The API objects from which the volumes are built.
    pub(super) objects: Vec<Object>,
    /// The pod with its current labels and annotations.
    pub(super) current_pod: Option<Arc<Pod>>,
    pub(super) timer: Timer,
    pub(super) timer_at: Option<SimTime>,
    /// Incremented on every change, so that a reader can detect that its copy is out of date.
    pub(super) revision: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ContainerShell {
    pub(super) setup: Arc<ContainerSetup>,
    pub(super) table: ProcessTable,
    pub(super) log: Shared<Log>,
    pub(super) handlers: Vec<Handler>,
    pub(super) schedule: Schedule,
    pub(super) history: ProgramHistory,
    pub(super) servers: RunningServers,
    /// Whether PID 1 has received the kubelet's SIGTERM.
    pub(super) is_signalled: bool,
    /// The ID, host and port of the script's latest request.
    pub(super) last_request: Option<(u64, String, u16)>,
    /// The hosts that the script has failed to reach.
    pub(super) failed_hosts: Vec<(String, u16)>,
    /// Whether a variable that the manifest does not set was assumed to be unset.
    pub(super) has_guessed_variable: bool,
    /// The latest crash of a program that the script started, with the time of the exit.
    pub(super) crash: Option<(SimTime, Arc<Crash>)>,
}

/// The properties of a container that do not change after it starts.
#[derive(Debug)]
pub(super) struct ContainerSetup {
    pub(super) pod: Arc<Pod>,
    pub(super) index: ContainerIndex,
    pub(super) launch: Launch,
    pub(super) role: ProgramRole,
    pub(super) mounts: Vec<Mount>,
    pub(super) user: User,
    pub(super) hostname: String,
    pub(super) flavour: Flavour,
    pub(super) dialect: prova_shell::Dialect,
    /// Whether the command is a single `sleep`.
    pub(super) is_sleep: bool,
}

/// The state that determines when a container's processes next run.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Schedule {
    pub(super) wake_at: Option<SimTime>,
    pub(super) ended_at: Option<SimTime>,
    pub(super) is_busy: bool,
    /// Whether the command affects only its log and the pod's files.
    pub(super) is_self_contained: bool,
    /// Whether the command is in an endless loop that only a signal can end.
    pub(super) is_looping: bool,
    pub(super) quiet_rounds: u32,
    watches_files: bool,
}

impl Schedule {
    fn due(&self) -> Option<SimTime> {
        self.wake_at.filter(|at| self.ended_at.is_none_or(|end| *at <= end))
    }

    pub(super) fn wake_by(&mut self, at: SimTime) {
        self.wake_at = Some(self.wake_at.map_or(at, |planned| planned.min(at)));
    }
}

pub(super) fn unix_seconds(at: SimTime) -> i64 {
    (EPOCH_UNIX_SECS + at.as_secs()).cast_signed()
}

impl ContainerShell {
    /// Replaces a finished script with a placeholder process, which runs until the container's `AppModel`
    /// ends it.
    pub(super) fn make_opaque(&mut self) {
        self.table = ProcessTable::new();
        self.table.spawn_opaque(self.setup.launch.spawn.argv.clone());
    }

    /// Returns the host and port of the script's request if this is the first failure to reach that host.
    pub(super) fn note_reply(&mut self, id: u64, reply: &NetworkReply) -> Option<(String, u16)> {
        let has_failed = matches!(
            reply,
            NetworkReply::NoName
                | NetworkReply::NoServer
                | NetworkReply::Refused { .. }
                | NetworkReply::TimedOut { .. }
        );
        let (_, host, port) = self.last_request.take_if(|(number, ..)| *number == id)?;
        let is_new = has_failed
            && self.failed_hosts.len() < MAX_FAILED_HOSTS
            && self.failed_hosts.iter().all(|(known, _)| *known != host);
        self.failed_hosts.extend(is_new.then(|| (host.clone(), port)));
        is_new.then_some((host, port))
    }

    /// Runs the container's processes. A program that the shell does not simulate behaves as described in the
    /// catalogue of known programs.
    fn run(
        &mut self,
        image: ContainerImage<'_>,
        volumes: &mut [Volume],
        at: SimTime,
    ) -> prova_shell::Progress {
        let (setup, handlers) = (&*self.setup, &self.handlers);
        let programs = ScriptPrograms {
            image,
            launch: &setup.launch.spawn,
            role: setup.role,
            now: at,
            is_probe: &|session| {
                handlers.iter().any(|handler| handler.pid == session && handler.is_probe())
            },
            history: Cell::new(self.history),
            started: Cell::default(),
            crash: Cell::default(),
        };
        // Treat `ps` as not simulated during a probe or hook if the container runs an unknown program,
        // because the process list would omit the processes that this program starts.
        let hides_processes = !handlers.is_empty()
            && (self.servers.container().is_some()
                || self.table.is_opaque(MAIN) && !setup.is_sleep);
        let lookup = |name: &str| {
            let found = image.lookup(name, programs.history.get());
            if found == Lookup::Simulated && name == "ps" && hides_processes {
                Lookup::Unknown
            } else {
                found
            }
        };
        let progress = self.table.run(&mut Host {
            now: at.as_nanos(),
            epoch_seconds: unix_seconds(SimTime::ZERO),
            files: Files { volumes, mounts: &setup.mounts, user: &setup.user },
            hostname: &setup.hostname,
            flavour: setup.flavour,
            dialect: if self.history.has_prepared {
                image.dialect(self.history)
            } else {
                setup.dialect
            },
            lookup: &lookup,
            models: Some(&|call, files| programs.model(call, files)),
        });
        self.history = programs.history.get();
        self.servers.announced.extend(programs.started.take());
        if let Some(crash) = programs.crash.take() {
            self.crash = Some((at + crash.after, Arc::new(crash)));
        }
        progress
    }
}

impl PodProcesses {
    /// A version number that changes with every file write.
    pub(super) fn files_version(&self) -> u64 {
        self.volumes.iter().map(Volume::version).sum()
    }

    /// Whether the pod runs a reverse proxy, which may forward a request for the pod's own address to another
    /// pod.
    pub(super) fn has_proxy(&self) -> bool {
        self.containers
            .values()
            .any(|shell| shell.servers.nginx().is_some_and(|nginx| nginx.is_proxy()))
    }

    /// The container that must run next, if it is due by `now`.
    pub(super) fn next_due(&self, now: SimTime) -> Option<(SimTime, ContainerId)> {
        let all =
            self.containers.iter().filter_map(|(id, shell)| Some((shell.schedule.due()?, *id)));
        all.min().filter(|(at, _)| *at <= now)
    }

    /// The next time at which the processes must run because the cluster or a client could observe their
    /// effects.
    pub(super) fn next_timer(&self, has_sessions: bool) -> Option<SimTime> {
        let running = || self.containers.values().filter(|shell| shell.schedule.ended_at.is_none());
        let is_observed = has_sessions
            || running().any(|shell| {
                !shell.handlers.is_empty()
                    || shell.schedule.watches_files && !shell.schedule.is_self_contained
            });
        let needs_timer = |schedule: &Schedule| {
            is_observed
                || !(schedule.is_self_contained && schedule.is_looping)
                || schedule.quiet_rounds < QUIET_ROUNDS
        };
        let wakes = running()
            .map(|shell| shell.schedule)
            .filter(needs_timer)
            .filter_map(|next| next.wake_at);
        wakes
            .chain(running().flat_map(|shell| &shell.handlers).map(|handler| handler.deadline))
            .min()
    }

    /// Wakes the processes that wait for a file change, except those in the container that made the change.
    pub(super) fn notify_of_write(&mut self, now: SimTime, writer: Option<ContainerId>) {
        for (_, shell) in self.containers.iter_mut().filter(|(id, _)| Some(**id) != writer) {
            if shell.schedule.watches_files {
                shell.schedule.wake_by(now + FILE_EVENT_DELAY);
            }
            if writer.is_none() {
                shell.schedule.quiet_rounds = 0;
            }
        }
    }

    /// Runs all processes that are due up to `now`, in time order. Returns their events, omitting output
    /// events from before `now`.
    pub(super) fn advance(&mut self, catalog: &Catalog, now: SimTime) -> Vec<(ContainerId, Event)> {
        let (mut events, mut cost, mut first) = (Vec::new(), 0, None);
        while let Some((at, id)) = self.next_due(now) {
            let new = self.run_container(catalog, id, at).into_iter();
            let new = new.filter(|event| at == now || !matches!(event, Event::Output { .. }));
            events.extend(new.map(|event| (id, event)));
            let is_busy = self.containers.get(&id).is_some_and(|shell| shell.schedule.is_busy);
            cost += if is_busy { BUSY_ROUND_COST } else { 1 };
            let began = *first.get_or_insert(at);
            if cost > MAX_CATCH_UP_ROUNDS {
                self.skip_rounds(now, at.since(began).scaled(1, 20));
                (cost, first) = (0, None);
            }
        }
        events
    }

    /// Fast-forwards overdue loops, so that only their iterations in the last `span` before `now` are run.
    fn skip_rounds(&mut self, now: SimTime, span: Span) {
        for shell in self.containers.values_mut() {
            let resume_at = shell.schedule.ended_at.unwrap_or(now).saturating_sub(span);
            if shell.schedule.due().is_some_and(|at| at < resume_at) {
                shell.schedule.wake_at = Some(resume_at);
                shell
                    .log
                    .notice(resume_at, "output omitted: rounds of an endless loop were skipped");
            }
        }
    }

    fn run_container(&mut self, catalog: &Catalog, id: ContainerId, at: SimTime) -> Vec<Event> {
        let version = self.files_version();
        let Some(shell) = self.containers.get_mut(&id) else { return Vec::new() };
        let setup = shell.setup.clone();
        let Some(image) = ContainerImage::new(catalog, &setup.pod, setup.index) else {
            shell.schedule.wake_at = None;
            return Vec::new();
        };
        let progress = shell.run(image, &mut self.volumes, at);
        shell.schedule.is_looping = shell.schedule.is_self_contained
            && (shell.schedule.is_looping || shell.table.is_in_endless_loop(MAIN));
        let schedule = &mut shell.schedule;
        schedule.wake_at = progress.wake_at.map(SimTime::from_nanos).filter(|_| at < SimTime::MAX);
        schedule.wake_at = schedule.wake_at.map(|next| next.max(at + Span::nanos(1)));
        (schedule.is_busy, schedule.watches_files) = (progress.is_busy, progress.watches_files);
        schedule.quiet_rounds = schedule.quiet_rounds.saturating_add(1);
        for event in &progress.events {
            if let Event::Output { session: MAIN, bytes, .. } = event {
                shell.log.write(at, bytes);
                continue;
            } else if let Event::ProgramStarted { session, program } = event {
                shell.on_program_started(at, (*session, *program));
            } else {
                shell.log.explain(at, event);
            }
            shell.schedule.quiet_rounds = 0;
        }
        shell.forget_ended_programs();
        let is_input = !(shell.schedule.is_self_contained && shell.schedule.is_looping);
        if self.files_version() != version {
            self.notify_of_write(at, Some(id));
            if is_input {
                self.containers.values_mut().for_each(|shell| shell.schedule.quiet_rounds = 0);
            }
        }
        progress.events
    }
}
