//! A deployment without Kubernetes: plain machines, a Docker engine on each, and an administrator.
//!
//! Nobody here keeps a wish and compares it with what there is. A container runs because somebody
//! typed `docker run`; when it ends, it is down until somebody sees it and types again. The machines
//! below, their containers, the links and the customers are the same actors as with Kubernetes, so
//! that the two worlds differ in nothing but who looks after them.
//!
//! | file | what lives there |
//! |---|---|
//! | `manual_deployment_config` | the containers to run and the administrator's schedule |
//! | `docker` | the Docker engine of one machine, its network, its script |
//! | `manual_repair_actor` | the administrator: inspects and repairs, sequentially and not at night |
//! | `administrator_activity` | the administrator's activity and beliefs, for observers |
//!
//! Layer: 3
//! Imports: kernel, api, wire

mod administrator_activity;
mod docker;
mod manual_deployment_config;
mod manual_repair_actor;

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{SimTime, Slot, Start};
use crate::wire::Cx;
use crate::wire::Note;
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::manual_deployment_messages::{Address, Hand, HandNote, HostsIn};

pub use administrator_activity::{Doing, Known, Line, Watch};
use docker::Docker;
pub use manual_deployment_config::{ByHand, Container, Script};
use manual_repair_actor::Person;

/// Everybody of that world who has no successor in a cluster.
#[derive(Clone, Debug)]
pub struct Hosts {
    person: Person,
    machines: Vec<Docker>,
}

/// A machine: its name, the Docker engine on it, and what runs its containers.
pub type Seat = (Str, Slot, Slot);

impl Hosts {
    /// A person and machines on which nothing runs yet.
    #[must_use]
    pub fn new(plan: &Arc<ByHand>, machines: &[Seat], person: Slot) -> Self {
        let docker = |seat: &Seat| Docker::new(plan, seat, person);
        Hosts {
            person: Person::new(plan.clone(), machines),
            machines: machines.iter().map(docker).collect(),
        }
    }

    /// The person sits down.
    pub fn start_person(&mut self, cx: &mut Cx<'_>, _start: Start) {
        self.person.start(cx);
    }

    /// The Docker engine of a machine is started, by the number of the machine.
    pub fn start_machine(&mut self, cx: &mut Cx<'_>, number: usize, _start: Start) {
        if let Some(machine) = self.machines.get_mut(number) {
            machine.start(cx);
        }
    }

    /// The person leaves for good: what was in hand stays half done.
    pub fn crash_person(&mut self) {
        self.person.crash();
    }

    /// A machine loses power, by its number.
    pub fn crash_machine(&mut self, number: usize) {
        if let Some(machine) = self.machines.get_mut(number) {
            machine.crash();
        }
    }

    /// The person as somebody would see who looks on.
    #[must_use]
    pub fn watch(&self, now: SimTime) -> Watch {
        self.person.watch(now)
    }

    /// The table of addresses on a machine, by the number of the machine, held against the truth.
    #[must_use]
    pub fn table(&self, number: usize) -> Vec<Line> {
        let line = |(service, said): (&Str, &Address)| Line {
            service: service.clone(),
            said: said.clone(),
            is_there: self.machines.iter().any(|other| other.has(said)),
        };
        let table = self.machines.get(number).into_iter().flat_map(|machine| machine.table());
        let lines = table.flat_map(|(service, all)| all.iter().map(move |said| (service, said)));
        lines.map(line).collect()
    }

    /// The person is told something.
    pub fn tell_person(&mut self, cx: &mut Cx<'_>, from: Slot, msg: HostsIn) {
        self.person.handle(cx, from, msg);
    }

    /// The Docker engine of a machine is told something, by the number of the machine.
    pub fn tell_machine(&mut self, cx: &mut Cx<'_>, number: usize, msg: HostsIn) {
        if let Some(machine) = self.machines.get_mut(number) {
            machine.handle(cx, msg);
        }
    }

    /// What runs the containers of a machine answers its Docker engine.
    pub fn answer_machine(&mut self, cx: &mut Cx<'_>, number: usize, msg: KubeletIn) {
        if let (Some(machine), KubeletIn::Runtime(reply)) = (self.machines.get_mut(number), msg) {
            machine.answered(cx, reply);
        }
    }
}

/// Tells the observers what was done or found.
fn note(cx: &mut Cx<'_>, what: Hand, machine: &Str, container: &Str) {
    note_many(cx, what, machine, (container, 1));
}

/// The same of several containers; the first one is named.
fn note_many(cx: &mut Cx<'_>, what: Hand, machine: &Str, (container, count): (&Str, usize)) {
    cx.note(|| {
        Note::Hand(Box::new(HandNote {
            what,
            machine: machine.clone(),
            container: container.clone(),
            count,
        }))
    });
}
