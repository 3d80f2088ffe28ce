//! The configuration of a manual deployment: its containers and the administrator's schedule.

use crate::api::Str;
use crate::kernel::Span;

/// An application deployed manually on plain machines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ManualDeployment {
    /// All planned containers, grouped by machine.
    pub containers: Vec<ManualContainer>,
    /// The public services. They are published on their own machines and omitted from the address tables.
    pub doors: Vec<Str>,
    /// How often the administrator checks all machines while awake.
    pub looks_every: Span,
    /// The duration of one manual task. Tasks run sequentially.
    pub task_takes: Span,
    /// The administrator's sleep periods, as sorted start and end offsets from the start of the run.
    pub asleep: Vec<(Span, Span)>,
    /// The restart script installed on every machine, if any.
    pub script: Option<RestartScript>,
}

/// A container and its machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ManualContainer {
    /// The unique container name.
    pub name: Str,
    /// The service name that other containers use, such as `backend`.
    pub service: Str,
    pub image: Str,
    pub machine: Str,
    /// Whether Docker restarts it after an exit or a reboot (`--restart=always`).
    pub restarts: bool,
    /// When the administrator starts it. `None` means during the initial setup.
    pub at: Option<Span>,
}

/// A cron script on every machine that restarts the listed services' stopped containers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RestartScript {
    /// The interval between runs.
    pub every: Span,
    /// The services that the script restarts.
    pub starts: Vec<Str>,
}

impl ManualDeployment {
    /// When the administrator wakes up, if asleep at offset `since`.
    pub fn sleeps_until(&self, since: Span) -> Option<Span> {
        let night = self.asleep.iter().find(|(from, until)| *from <= since && since < *until);
        night.map(|(_, until)| *until)
    }

    /// Whether the machine needs an address table, because an internal service runs only elsewhere.
    pub fn needs_table(&self, machine: &str) -> bool {
        self.containers.iter().any(|container| self.is_far(machine, &container.service))
    }

    /// Whether `service` is internal and does not run on `machine`.
    pub fn is_far(&self, machine: &str, service: &str) -> bool {
        let is_local = |container: &ManualContainer| {
            container.machine == machine && container.service == service
        };
        !self.doors.iter().any(|public| public == service) && !self.containers.iter().any(is_local)
    }
}
