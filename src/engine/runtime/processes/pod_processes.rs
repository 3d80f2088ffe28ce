//! The shells and volumes of one pod. They need no event context, so a reader can run a copy up to the
//! present without changing the world.

use std::sync::Arc;

use prova_shell::{
    Event, Files, Flavour, Host, Lookup, Mount, Pid, ProcessTable, Spawn, User, Volume,
};

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::api::{Object, Pod, Str};
use crate::kernel::{OrderedMap, Shared, SimTime, Span, Timer};
use crate::programs::Catalog;
use crate::programs::shell::ContainerImage;
use crate::runtime::container_process::PlannedExit;
use crate::wire::cri::{ContainerId, ContainerIndex};

use super::handlers::Handler;
use super::log::Log;

/// The first process of a container.
pub(super) const MAIN: Pid = 1;
/// The rounds of an unobserved loop that are run at once. Most of the time beyond them is skipped.
pub const MAX_CATCH_UP_ROUNDS: u64 = 20_000;
/// A round of a loop without a pause counts as this many.
const BUSY_ROUND_COST: u64 = 200;
/// An endless loop needs no timer after this many rounds without input or effect.
const QUIET_ROUNDS: u32 = 8;
/// How soon a waiting process sees another container's write.
pub(super) const FILE_EVENT_DELAY: Span = Span::millis(1);

#[derive(Clone, Debug, Default)]
pub(super) struct PodProcesses {
    pub(super) containers: OrderedMap<ContainerId, ContainerShell>,
    pub(super) volumes: Vec<Volume>,
    /// The index in `volumes` of each pod volume, storage and root file system, by name.
    pub(super) volume_indexes: OrderedMap<Str, usize>,
    /// The API objects that the volumes are made from.
    pub(super) objects: Vec<Object>,
    /// The pod with its current labels and annotations.
    pub(super) current_pod: Option<Arc<Pod>>,
    pub(super) timer: Timer,
    pub(super) timer_at: Option<SimTime>,
    /// Grows with every change, so that a reader knows when its copy is out of date.
    pub(super) revision: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ContainerShell {
    pub(super) setup: Arc<ContainerSetup>,
    pub(super) table: ProcessTable,
    pub(super) log: Shared<Log>,
    pub(super) handlers: Vec<Handler>,
    pub(super) schedule: Schedule,
    /// Whether a session or hook changed something that the prediction does not know of.
    pub(super) is_modified: bool,
    /// Whether a script was cut short, whose rest may have installed programs.
    pub(super) is_incomplete: bool,
    /// The predicted response to the SIGTERM that the script is handling.
    pub(super) predicted_stop: Option<PlannedExit>,
}

/// What is fixed when a container starts.
#[derive(Debug)]
pub(super) struct ContainerSetup {
    pub(super) pod: Arc<Pod>,
    pub(super) index: ContainerIndex,
    pub(super) spawn: Spawn,
    pub(super) unknown_variables: Vec<String>,
    pub(super) has_image_variables: bool,
    pub(super) mounts: Vec<Mount>,
    pub(super) user: User,
    pub(super) hostname: String,
    pub(super) flavour: Flavour,
}

/// When a container's processes must run.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Schedule {
    pub(super) wake_at: Option<SimTime>,
    pub(super) ended_at: Option<SimTime>,
    pub(super) is_busy: bool,
    /// Whether the command is an endless loop that affects only its log and the pod's files.
    pub(super) is_self_contained: bool,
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
    /// Replaces a script that has ended by a process that only the prediction ends.
    pub(super) fn make_opaque(&mut self) {
        self.table = ProcessTable::new();
        self.table.spawn_opaque(self.setup.spawn.argv.clone());
    }

    /// Whether the part of the script that was not run may have installed a program.
    pub(super) fn may_have_installed(&self, name: &str) -> bool {
        self.is_incomplete && super::mentions(&self.setup.spawn.argv, name)
    }
}

impl PodProcesses {
    /// A number that changes with every write.
    pub(super) fn files_version(&self) -> u64 {
        self.volumes.iter().map(Volume::version).sum()
    }

    /// The container that must run next, if it is due by `now`.
    pub(super) fn next_due(&self, now: SimTime) -> Option<(SimTime, ContainerId)> {
        let all =
            self.containers.iter().filter_map(|(id, shell)| Some((shell.schedule.due()?, *id)));
        all.min().filter(|(at, _)| *at <= now)
    }

    /// When something may happen that the cluster or a client can notice.
    pub(super) fn next_timer(&self, has_sessions: bool) -> Option<SimTime> {
        let running = || self.containers.values().filter(|shell| shell.schedule.ended_at.is_none());
        let is_observed = has_sessions
            || running().any(|shell| {
                !shell.handlers.is_empty()
                    || shell.schedule.watches_files && !shell.schedule.is_self_contained
            });
        let needs_timer = |schedule: &Schedule| {
            is_observed || !schedule.is_self_contained || schedule.quiet_rounds < QUIET_ROUNDS
        };
        let wakes = running()
            .map(|shell| shell.schedule)
            .filter(needs_timer)
            .filter_map(|next| next.wake_at);
        wakes
            .chain(running().flat_map(|shell| &shell.handlers).map(|handler| handler.deadline))
            .min()
    }

    /// Lets the processes that wait for files see a change, except those of the container that made it.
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

    /// Runs all that is due up to `now`, in order. Of the output, only that of `now` is returned.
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

    /// Pauses the overdue loops, so that they run only for the last `span` before `now`.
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
        let (setup, is_incomplete) = (&*shell.setup, shell.is_incomplete);
        let image = ContainerImage::new(catalog, &setup.pod, setup.index);
        let lookup = |name: &str| match image.map(|image| image.lookup(name)) {
            Some(Lookup::Missing) if is_incomplete && super::mentions(&setup.spawn.argv, name) => {
                Lookup::Simulated
            }
            found => found.unwrap_or(Lookup::Unknown),
        };
        let progress = shell.table.run(&mut Host {
            now: at.as_nanos(),
            epoch_seconds: unix_seconds(SimTime::ZERO),
            files: Files { volumes: &mut self.volumes, mounts: &setup.mounts, user: &setup.user },
            hostname: &setup.hostname,
            flavour: setup.flavour,
            lookup: &lookup,
        });
        let schedule = &mut shell.schedule;
        schedule.wake_at = progress.wake_at.map(SimTime::from_nanos).filter(|_| at < SimTime::MAX);
        schedule.wake_at = schedule.wake_at.map(|next| next.max(at + Span::nanos(1)));
        (schedule.is_busy, schedule.watches_files) = (progress.is_busy, progress.watches_files);
        schedule.quiet_rounds = schedule.quiet_rounds.saturating_add(1);
        for event in &progress.events {
            if let Event::Output { session: MAIN, bytes, .. } = event {
                shell.log.write(at, bytes);
            } else if let (Event::NotSimulated { session: MAIN, what }, Some(image)) =
                (event, image)
            {
                shell.log.not_simulated(at, (catalog, image), what);
            } else {
                schedule.quiet_rounds = 0;
            }
        }
        let is_input = !schedule.is_self_contained;
        if self.files_version() != version {
            self.notify_of_write(at, Some(id));
            if is_input {
                self.containers.values_mut().for_each(|shell| shell.schedule.quiet_rounds = 0);
            }
        }
        progress.events
    }
}
