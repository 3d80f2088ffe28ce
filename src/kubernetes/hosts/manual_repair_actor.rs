//! The human administrator: inspects the machines, finds failures, and repairs them one at a time.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot, Span, Timer};
use crate::wire::Cx;
use crate::wire::manual_deployment_messages::{
    AddressTable, ContainerAddress, ContainerListEntry, HostsTimer, ManualAction,
    ManualDeploymentMessage, SET_UP_AT,
};

use super::administrator_activity::{AdminActivity, CurrentAdminTask, MachineObservation};
use super::manual_deployment_config::ManualDeployment;
use super::{DockerHost, report_action, report_action_with_count};

/// The time allowed for image pulls before the administrator records the addresses.
const FIRST_CHECK_DELAY: Span = Span::secs(55);
const RESPONSE_TIMEOUT: Span = Span::secs(10);

#[derive(Clone, Debug)]
pub(super) struct Administrator {
    plan: Arc<ManualDeployment>,
    machines: Vec<ManagedMachine>,
    /// Each container's address at the last check.
    addresses: OrderedMap<Str, ContainerAddress>,
    check_timer: Timer,
    task_timer: Timer,
    tasks: VecDeque<AdminTask>,
    asleep: bool,
    setup_done: bool,
}

/// The administrator's view of a machine.
#[derive(Clone, Debug)]
struct ManagedMachine {
    name: Str,
    docker: Slot,
    responded: bool,
    unresponsive: bool,
    /// The time of the last response, and the running and total container counts.
    last_status: Option<(SimTime, usize, usize)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum AdminTask {
    /// Start the container with this index.
    Start(usize),
    /// Copy the address table to the machine with this index.
    Copy(usize),
}

impl Administrator {
    pub(super) fn new(plan: Arc<ManualDeployment>, machines: &[DockerHost]) -> Self {
        let hosts = machines.iter().map(|(name, docker, _)| ManagedMachine {
            name: name.clone(),
            docker: *docker,
            responded: true,
            unresponsive: false,
            last_status: None,
        });
        Administrator {
            plan,
            machines: hosts.collect(),
            addresses: OrderedMap::new(),
            check_timer: Timer::default(),
            task_timer: Timer::default(),
            tasks: VecDeque::new(),
            asleep: false,
            setup_done: false,
        }
    }

    pub(super) fn start(&mut self, cx: &mut Cx<'_>) {
        cx.after(SET_UP_AT, ManualDeploymentMessage::Timer(HostsTimer::SetUp(0)));
        for (number, container) in (0..).zip(&self.plan.containers) {
            if let Some(at) = container.at {
                cx.after(at, ManualDeploymentMessage::Timer(HostsTimer::Planned(number)));
            }
        }
    }

    pub(super) fn crash(&mut self) {
        self.tasks.clear();
        (self.check_timer, self.task_timer) = (Timer::default(), Timer::default());
    }

    pub(super) fn activity(&self, now: SimTime) -> AdminActivity {
        let since = now.since(SimTime::ZERO);
        let asleep_until = self.plan.sleeps_until(since).map(|until| SimTime::ZERO + until);
        let current =
            self.tasks.front().filter(|_| self.task_timer.armed()).map(|task| match task {
                AdminTask::Start(index) => {
                    CurrentAdminTask::Starts(self.plan.containers[*index].name.clone())
                }
                AdminTask::Copy(index) => {
                    CurrentAdminTask::Copies(self.machines[*index].name.clone())
                }
            });
        let hosts = self.machines.iter().map(|machine| {
            let (up, total) = machine.last_status.map_or((0, 0), |(_, up, total)| (up, total));
            let checked_at = machine.last_status.map(|(at, ..)| at);
            MachineObservation {
                machine: machine.name.clone(),
                looked: checked_at,
                silent: machine.unresponsive,
                up,
                of: total,
            }
        });
        let waiting = self.tasks.len() - usize::from(current.is_some());
        AdminActivity { asleep_until, doing: current, waiting, machines: hosts.collect() }
    }

    pub(super) fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: ManualDeploymentMessage) {
        match msg {
            ManualDeploymentMessage::Listed(list) => self.on_container_list(cx, from, &list),
            ManualDeploymentMessage::Timer(HostsTimer::SetUp(stage)) => {
                self.run_setup_stage(cx, stage)
            }
            ManualDeploymentMessage::Timer(HostsTimer::Look(ticket))
                if self.check_timer.rings(ticket) =>
            {
                self.check_machines(cx)
            }
            ManualDeploymentMessage::Timer(HostsTimer::Missed) => self.mark_unresponsive(cx),
            ManualDeploymentMessage::Timer(HostsTimer::Done(ticket))
                if self.task_timer.rings(ticket) =>
            {
                if let Some(task) = self.tasks.pop_front() {
                    self.execute_task(cx, &task);
                }
                self.start_next_task(cx);
            }
            ManualDeploymentMessage::Timer(HostsTimer::Planned(number)) => {
                self.enqueue_task(AdminTask::Start(number as usize));
                self.start_next_task(cx);
            }
            ManualDeploymentMessage::Timer(_)
            | ManualDeploymentMessage::Start(..)
            | ManualDeploymentMessage::Table(_)
            | ManualDeploymentMessage::List => {}
        }
    }

    /// The initial setup: starts all containers, records their addresses and distributes the tables.
    ///
    /// Simplified: these commands take no time, since traffic starts only afterwards.
    fn run_setup_stage(&mut self, cx: &mut Cx<'_>, stage: u8) {
        match stage {
            0 => {
                let plan = self.plan.clone();
                for container in plan.containers.iter().filter(|container| container.at.is_none()) {
                    self.send_start_command(
                        cx,
                        (&container.machine, &container.name),
                        ManualAction::SetUp,
                    );
                }
                cx.after(FIRST_CHECK_DELAY, ManualDeploymentMessage::Timer(HostsTimer::SetUp(1)));
            }
            1 => {
                self.request_container_lists(cx);
                cx.after(RESPONSE_TIMEOUT, ManualDeploymentMessage::Timer(HostsTimer::SetUp(2)));
            }
            _ => {
                for index in 0..self.machines.len() {
                    if self.plan.needs_table(&self.machines[index].name) {
                        report_action(
                            cx,
                            ManualAction::FirstTable,
                            &self.machines[index].name,
                            &Str::new(),
                        );
                        self.send_address_table(cx, index);
                    }
                }
                self.setup_done = true;
                self.schedule_check(cx, self.plan.looks_every);
            }
        }
    }

    fn send_start_command(
        &self,
        cx: &mut Cx<'_>,
        (machine, container): (&Str, &Str),
        action: ManualAction,
    ) {
        if let Some(host) = self.machines.iter().find(|host| host.name == *machine) {
            cx.stream(host.docker, ManualDeploymentMessage::Start(container.clone(), action));
        }
    }

    fn send_address_table(&self, cx: &mut Cx<'_>, index: usize) {
        let mut table = AddressTable::new();
        for container in &self.plan.containers {
            if let Some(address) = self.addresses.get(&container.name)
                && self.plan.is_far(&self.machines[index].name, &container.service)
            {
                table.entry(container.service.clone()).or_default().push(address.clone());
            }
        }
        cx.stream(self.machines[index].docker, ManualDeploymentMessage::Table(Arc::new(table)));
    }

    fn schedule_check(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.check_timer.arm(cx, wait, |ticket| {
            ManualDeploymentMessage::Timer(HostsTimer::Look(ticket)).into()
        });
    }

    /// Checks all machines, or postpones the check until the administrator wakes up.
    fn check_machines(&mut self, cx: &mut Cx<'_>) {
        let since = cx.now().since(SimTime::ZERO);
        if let Some(morning) = self.plan.sleeps_until(since) {
            if !std::mem::replace(&mut self.asleep, true) {
                report_action(cx, ManualAction::Slept, &Str::new(), &Str::new());
            }
            return self.schedule_check(cx, morning.saturating_sub(since));
        }
        if std::mem::take(&mut self.asleep) {
            report_action(cx, ManualAction::Woke, &Str::new(), &Str::new());
        }
        self.machines.iter_mut().for_each(|machine| machine.responded = false);
        self.request_container_lists(cx);
        cx.after(RESPONSE_TIMEOUT, ManualDeploymentMessage::Timer(HostsTimer::Missed));
        self.schedule_check(cx, self.plan.looks_every);
        self.start_next_task(cx);
    }

    fn request_container_lists(&self, cx: &mut Cx<'_>) {
        for machine in &self.machines {
            cx.stream(machine.docker, ManualDeploymentMessage::List);
        }
    }

    /// Marks the machines that did not respond. No commands are sent to them.
    fn mark_unresponsive(&mut self, cx: &mut Cx<'_>) {
        for machine in &mut self.machines {
            let unresponsive = !machine.responded;
            if unresponsive && !machine.unresponsive {
                report_action(cx, ManualAction::FoundSilent, &machine.name, &Str::new());
            }
            machine.unresponsive = unresponsive;
        }
    }

    /// Handles a machine's `docker ps` output.
    fn on_container_list(&mut self, cx: &mut Cx<'_>, from: Slot, list: &[ContainerListEntry]) {
        let Some(machine) = self.machines.iter_mut().find(|host| host.docker == from) else {
            return;
        };
        (machine.responded, machine.unresponsive) = (true, false);
        let up = list.iter().filter(|line| !line.address.is_empty()).count();
        machine.last_status = Some((cx.now(), up, list.len()));
        let machine = machine.name.clone();
        let mut moved: OrderedSet<Str> = OrderedSet::new();
        let mut down: Vec<&Str> = Vec::new();
        for line in list {
            let found =
                self.plan.containers.iter().position(|container| container.name == line.container);
            let Some(index) = found else { continue };
            if line.address.is_empty() {
                if self.setup_done && self.enqueue_task(AdminTask::Start(index)) {
                    down.push(&line.container);
                }
                continue;
            }
            let address = ContainerAddress {
                container: line.container.clone(),
                machine: machine.clone(),
                address: line.address.clone(),
            };
            let previous = self.addresses.insert(line.container.clone(), address.clone());
            if self.setup_done && previous != Some(address) {
                let service = &self.plan.containers[index].service;
                if self.machines.iter().any(|other| self.plan.is_far(&other.name, service)) {
                    moved.insert(service.clone());
                    report_action(cx, ManualAction::FoundMoved, &machine, &line.container);
                }
            }
        }
        if let Some(first) = down.first() {
            report_action_with_count(cx, ManualAction::FoundDown, &machine, (first, down.len()));
        }
        for index in 0..self.machines.len() {
            let is_remote = |service: &Str| self.plan.is_far(&self.machines[index].name, service);
            if moved.iter().any(is_remote) {
                self.enqueue_task(AdminTask::Copy(index));
            }
        }
        self.start_next_task(cx);
    }

    /// Adds a task to the queue. Returns `false` if it is already queued.
    fn enqueue_task(&mut self, task: AdminTask) -> bool {
        let new = !self.tasks.contains(&task);
        if new {
            self.tasks.push_back(task);
        }
        new
    }

    /// Starts the next task if the administrator is awake and idle.
    fn start_next_task(&mut self, cx: &mut Cx<'_>) {
        let since = cx.now().since(SimTime::ZERO);
        let awake = self.plan.sleeps_until(since).is_none();
        if awake && !self.tasks.is_empty() && !self.task_timer.armed() {
            self.task_timer.arm(cx, self.plan.task_takes, |ticket| {
                ManualDeploymentMessage::Timer(HostsTimer::Done(ticket)).into()
            });
        }
    }

    /// Completes a task by sending its command to the machine.
    fn execute_task(&mut self, cx: &mut Cx<'_>, task: &AdminTask) {
        let plan = self.plan.clone();
        let machine = match task {
            AdminTask::Start(index) => &plan.containers[*index].machine,
            AdminTask::Copy(index) => &self.machines[*index].name,
        };
        if self.machines.iter().any(|host| host.unresponsive && host.name == *machine) {
            return; // The first check after the machine recovers queues the task again.
        }
        match task {
            AdminTask::Start(index) => {
                let container = &plan.containers[*index];
                self.send_start_command(
                    cx,
                    (&container.machine, &container.name),
                    ManualAction::Started,
                );
            }
            AdminTask::Copy(index) => {
                report_action(cx, ManualAction::Copied, &self.machines[*index].name, &Str::new());
                self.send_address_table(cx, *index);
            }
        }
    }
}
