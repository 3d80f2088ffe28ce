//! The configuration of a manual deployment: its containers and the administrator's schedule.

use crate::api::Str;
use crate::kernel::Span;

/// A shop on plain machines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ByHand {
    /// Every container, machine by machine, as the person has planned it.
    pub containers: Vec<Container>,
    /// Services that customers call: they are published on the machines where they run, and stand in no
    /// table of addresses.
    pub doors: Vec<Str>,
    /// How often the person looks at all machines while awake.
    pub looks_every: Span,
    /// How long one task takes, from reading the screen to the last key. They come one after the other.
    pub task_takes: Span,
    /// When the person sleeps: from, until; counted from the beginning of the run, in the order of time.
    pub asleep: Vec<(Span, Span)>,
    /// The script on every machine, if there is one.
    pub script: Option<Script>,
}

/// A container and its machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Container {
    /// Its name, which no other has.
    pub name: Str,
    /// What it is called by others: `backend`.
    pub service: Str,
    /// What runs.
    pub image: Str,
    /// Its machine.
    pub machine: Str,
    /// Whether Docker starts it again when it ends or the machine is back (`--restart=always`).
    pub restarts: bool,
    /// When the person sets out to start it; none means before the shop opens.
    pub at: Option<Span>,
}

/// A script that cron runs on every machine: it starts what it finds down, if it knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Script {
    /// How often it runs.
    pub every: Span,
    /// The services whose containers somebody wrote into it.
    pub starts: Vec<Str>,
}

impl ByHand {
    /// When the person wakes up, if asleep `since` the beginning.
    #[must_use]
    pub fn sleeps_until(&self, since: Span) -> Option<Span> {
        let night = self.asleep.iter().find(|(from, until)| *from <= since && since < *until);
        night.map(|(_, until)| *until)
    }

    /// Whether containers of one machine have to call a service that is on others only: then somebody
    /// must write down where.
    #[must_use]
    pub fn needs_table(&self, machine: &str) -> bool {
        self.containers.iter().any(|own| self.is_far(machine, &own.service))
    }

    /// Whether a service is not on this machine, and others are to call it.
    #[must_use]
    pub fn is_far(&self, machine: &str, service: &str) -> bool {
        let here = |own: &Container| own.machine == machine && own.service == service;
        !self.doors.iter().any(|door| door == service) && !self.containers.iter().any(here)
    }
}
