//! A deployment without Kubernetes: plain machines, a Docker engine on each, and an administrator.
//!
//! Nothing here reconciles desired and actual state. A container runs because the administrator ran `docker
//! run`, and after it exits it stays down until the administrator restarts it. Machines, containers, links
//! and clients are the same actors as in a Kubernetes run, so only the management differs.
//!
//! | File | Contents |
//! |---|---|
//! | `manual_deployment_config` | the containers to run and the administrator's schedule |
//! | `docker` | one machine's Docker engine, name resolution and restart script |
//! | `manual_repair_actor` | the administrator, who checks and repairs machines sequentially while awake |
//! | `administrator_activity` | the administrator's current task and last observations |

use prova_api as api;
use prova_kernel as kernel;
use prova_wire as wire;

mod administrator_activity;
mod docker;
mod manual_deployment_config;
mod manual_repair_actor;

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{SimTime, Slot, StartReason};
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::manual_deployment_messages::{
    ContainerAddress, ManualAction, ManualActionNote, ManualDeploymentMessage,
};
use crate::wire::{Cx, Note};

pub use administrator_activity::{
    AddressTableRow, AdminActivity, CurrentAdminTask, MachineObservation,
};
use docker::Docker;
pub use manual_deployment_config::{ManualContainer, ManualDeployment, RestartScript};
use manual_repair_actor::Administrator;

/// The actors that exist only in a manual deployment.
#[derive(Clone, Debug)]
pub struct ManualDeploymentActors {
    admin: Administrator,
    machines: Vec<Docker>,
}

/// A machine's name and the slots of its Docker engine and container runtime.
pub type DockerHost = (Str, Slot, Slot);

impl ManualDeploymentActors {
    /// Creates the administrator and empty machines.
    pub fn new(plan: &Arc<ManualDeployment>, machines: &[DockerHost], admin: Slot) -> Self {
        let docker = |host: &DockerHost| Docker::new(plan, host, admin);
        ManualDeploymentActors {
            admin: Administrator::new(plan.clone(), machines),
            machines: machines.iter().map(docker).collect(),
        }
    }

    /// Starts the administrator actor.
    pub fn start_person(&mut self, cx: &mut Cx<'_>, _start: StartReason) {
        self.admin.start(cx);
    }

    /// Starts the Docker engine of machine `number`.
    pub fn start_machine(&mut self, cx: &mut Cx<'_>, number: usize, _start: StartReason) {
        if let Some(machine) = self.machines.get_mut(number) {
            machine.start(cx);
        }
    }

    /// Stops the administrator and abandons all tasks.
    pub fn crash_person(&mut self) {
        self.admin.crash();
    }

    /// Simulates a power loss on machine `number`.
    pub fn crash_machine(&mut self, number: usize) {
        if let Some(machine) = self.machines.get_mut(number) {
            machine.crash();
        }
    }

    /// The administrator's current activity, for observers.
    pub fn watch(&self, now: SimTime) -> AdminActivity {
        self.admin.activity(now)
    }

    /// The address table of machine `number`, with each entry checked against the running containers.
    pub fn table(&self, number: usize) -> Vec<AddressTableRow> {
        let line = |(service, address): (&Str, &ContainerAddress)| AddressTableRow {
            service: service.clone(),
            said: address.clone(),
            is_there: self.machines.iter().any(|other| other.has_running_container_at(address)),
        };
        let table = self.machines.get(number).into_iter().flat_map(|machine| machine.table());
        let lines = table.flat_map(|(service, addresses)| {
            addresses.iter().map(move |address| (service, address))
        });
        lines.map(line).collect()
    }

    /// Delivers a message to the administrator.
    pub fn tell_person(&mut self, cx: &mut Cx<'_>, from: Slot, msg: ManualDeploymentMessage) {
        self.admin.handle(cx, from, msg);
    }

    /// Delivers a message to the Docker engine of machine `number`.
    pub fn tell_machine(&mut self, cx: &mut Cx<'_>, number: usize, msg: ManualDeploymentMessage) {
        if let Some(machine) = self.machines.get_mut(number) {
            machine.handle(cx, msg);
        }
    }

    /// Delivers a container runtime reply to the Docker engine of machine `number`.
    pub fn answer_machine(&mut self, cx: &mut Cx<'_>, number: usize, msg: KubeletIn) {
        if let (Some(machine), KubeletIn::Runtime(reply)) = (self.machines.get_mut(number), msg) {
            machine.on_runtime_reply(cx, reply);
        }
    }
}

/// Reports an action or observation to the observers.
fn report_action(cx: &mut Cx<'_>, action: ManualAction, machine: &Str, container: &Str) {
    report_action_with_count(cx, action, machine, (container, 1));
}

/// Reports an action that affects `count` containers. The report includes the name of the first container.
fn report_action_with_count(
    cx: &mut Cx<'_>,
    action: ManualAction,
    machine: &Str,
    (container, count): (&Str, usize),
) {
    cx.note(|| {
        Note::Hand(Box::new(ManualActionNote {
            what: action,
            machine: machine.clone(),
            container: container.clone(),
            count,
        }))
    });
}
