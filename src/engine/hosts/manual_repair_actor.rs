//! The human administrator: inspects the machines, finds failures, and repairs them one at a time.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::Str;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot, Span, Timer};
use crate::wire::Cx;
use crate::wire::manual_deployment_messages::{
    Address, Hand, HostsIn, HostsTimer, Listed, SET_UP_AT, Table,
};

use super::administrator_activity::{Doing, Known, Watch};
use super::manual_deployment_config::ByHand;
use super::{Seat, note, note_many};

/// How long images are fetched before the person writes the addresses down.
const FIRST_LOOK: Span = Span::secs(55);
/// How long a machine may take to answer.
const PATIENCE: Span = Span::secs(10);

/// Whoever looks after the machines.
#[derive(Clone, Debug)]
pub(super) struct Person {
    plan: Arc<ByHand>,
    machines: Vec<Machine>,
    /// The spreadsheet: where each container was when the person last looked.
    sheet: OrderedMap<Str, Address>,
    look: Timer,
    hands: Timer,
    tasks: VecDeque<Task>,
    asleep: bool,
    opened: bool,
}

/// A machine, as the person knows it.
#[derive(Clone, Debug)]
struct Machine {
    name: Str,
    docker: Slot,
    answered: bool,
    silent: bool,
    /// When it last answered, how many containers ran, and how many there were.
    seen: Option<(SimTime, usize, usize)>,
}

/// Something to do.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Task {
    /// Start a container, by its place in the plan.
    Start(usize),
    /// Copy the table of addresses to a machine, by its place.
    Copy(usize),
}

impl Person {
    pub(super) fn new(plan: Arc<ByHand>, machines: &[Seat]) -> Self {
        let known = machines.iter().map(|(name, docker, _)| Machine {
            name: name.clone(),
            docker: *docker,
            answered: true,
            silent: false,
            seen: None,
        });
        Person {
            plan,
            machines: known.collect(),
            sheet: OrderedMap::new(),
            look: Timer::default(),
            hands: Timer::default(),
            tasks: VecDeque::new(),
            asleep: false,
            opened: false,
        }
    }

    pub(super) fn start(&mut self, cx: &mut Cx<'_>) {
        cx.after(SET_UP_AT, HostsIn::Timer(HostsTimer::SetUp(0)));
        for (number, own) in (0..).zip(&self.plan.containers) {
            if let Some(at) = own.at {
                cx.after(at, HostsIn::Timer(HostsTimer::Planned(number)));
            }
        }
    }

    pub(super) fn crash(&mut self) {
        self.tasks.clear();
        (self.look, self.hands) = (Timer::default(), Timer::default());
    }

    pub(super) fn watch(&self, now: SimTime) -> Watch {
        let since = now.since(SimTime::ZERO);
        let asleep_until = self.plan.sleeps_until(since).map(|until| SimTime::ZERO + until);
        let doing = self.tasks.front().filter(|_| self.hands.armed()).map(|task| match task {
            Task::Start(place) => Doing::Starts(self.plan.containers[*place].name.clone()),
            Task::Copy(place) => Doing::Copies(self.machines[*place].name.clone()),
        });
        let known = self.machines.iter().map(|machine| {
            let (up, of) = machine.seen.map_or((0, 0), |(_, up, of)| (up, of));
            let looked = machine.seen.map(|(at, ..)| at);
            Known { machine: machine.name.clone(), looked, silent: machine.silent, up, of }
        });
        let waiting = self.tasks.len() - usize::from(doing.is_some());
        Watch { asleep_until, doing, waiting, machines: known.collect() }
    }

    pub(super) fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: HostsIn) {
        match msg {
            HostsIn::Listed(list) => self.read(cx, from, &list),
            HostsIn::Timer(HostsTimer::SetUp(stage)) => self.set_up(cx, stage),
            HostsIn::Timer(HostsTimer::Look(ticket)) if self.look.rings(ticket) => self.look(cx),
            HostsIn::Timer(HostsTimer::Missed) => self.miss(cx),
            HostsIn::Timer(HostsTimer::Done(ticket)) if self.hands.rings(ticket) => {
                if let Some(task) = self.tasks.pop_front() {
                    self.carry_out(cx, &task);
                }
                self.next_task(cx);
            }
            HostsIn::Timer(HostsTimer::Planned(number)) => {
                self.take_on(Task::Start(number as usize));
                self.next_task(cx);
            }
            HostsIn::Timer(_) | HostsIn::Start(..) | HostsIn::Table(_) | HostsIn::List => {}
        }
    }

    /// The first day: start everything, write down where it is, tell every machine.
    ///
    /// Simplified: the commands take no time, since the shop opens only afterwards.
    fn set_up(&mut self, cx: &mut Cx<'_>, stage: u8) {
        match stage {
            0 => {
                let plan = self.plan.clone();
                for own in plan.containers.iter().filter(|own| own.at.is_none()) {
                    self.type_start(cx, (&own.machine, &own.name), Hand::SetUp);
                }
                cx.after(FIRST_LOOK, HostsIn::Timer(HostsTimer::SetUp(1)));
            }
            1 => {
                self.ask_all(cx);
                cx.after(PATIENCE, HostsIn::Timer(HostsTimer::SetUp(2)));
            }
            _ => {
                for place in 0..self.machines.len() {
                    if self.plan.needs_table(&self.machines[place].name) {
                        note(cx, Hand::FirstTable, &self.machines[place].name, &Str::new());
                        self.type_table(cx, place);
                    }
                }
                self.opened = true;
                self.look_later(cx, self.plan.looks_every);
            }
        }
    }

    fn type_start(&self, cx: &mut Cx<'_>, (machine, container): (&Str, &Str), what: Hand) {
        if let Some(known) = self.machines.iter().find(|known| known.name == *machine) {
            cx.stream(known.docker, HostsIn::Start(container.clone(), what));
        }
    }

    fn type_table(&self, cx: &mut Cx<'_>, place: usize) {
        let mut table = Table::new();
        for own in &self.plan.containers {
            if let Some(address) = self.sheet.get(&own.name)
                && self.plan.is_far(&self.machines[place].name, &own.service)
            {
                table.entry(own.service.clone()).or_default().push(address.clone());
            }
        }
        cx.stream(self.machines[place].docker, HostsIn::Table(Arc::new(table)));
    }

    fn look_later(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.look.arm(cx, wait, |ticket| HostsIn::Timer(HostsTimer::Look(ticket)).into());
    }

    /// Looks at all machines; who sleeps does so in the morning.
    fn look(&mut self, cx: &mut Cx<'_>) {
        let since = cx.now().since(SimTime::ZERO);
        if let Some(morning) = self.plan.sleeps_until(since) {
            if !std::mem::replace(&mut self.asleep, true) {
                note(cx, Hand::Slept, &Str::new(), &Str::new());
            }
            return self.look_later(cx, morning.saturating_sub(since));
        }
        if std::mem::take(&mut self.asleep) {
            note(cx, Hand::Woke, &Str::new(), &Str::new());
        }
        self.machines.iter_mut().for_each(|machine| machine.answered = false);
        self.ask_all(cx);
        cx.after(PATIENCE, HostsIn::Timer(HostsTimer::Missed));
        self.look_later(cx, self.plan.looks_every);
        self.next_task(cx);
    }

    fn ask_all(&self, cx: &mut Cx<'_>) {
        for machine in &self.machines {
            cx.stream(machine.docker, HostsIn::List);
        }
    }

    /// Whoever has not answered is silent. There is nothing to type on such a machine.
    fn miss(&mut self, cx: &mut Cx<'_>) {
        for machine in &mut self.machines {
            let silent = !machine.answered;
            if silent && !machine.silent {
                note(cx, Hand::FoundSilent, &machine.name, &Str::new());
            }
            machine.silent = silent;
        }
    }

    /// Reads what `docker ps` says of a machine.
    fn read(&mut self, cx: &mut Cx<'_>, from: Slot, list: &[Listed]) {
        let Some(machine) = self.machines.iter_mut().find(|known| known.docker == from) else {
            return;
        };
        (machine.answered, machine.silent) = (true, false);
        let up = list.iter().filter(|line| !line.address.is_empty()).count();
        machine.seen = Some((cx.now(), up, list.len()));
        let machine = machine.name.clone();
        let mut moved: OrderedSet<Str> = OrderedSet::new();
        let mut down: Vec<&Str> = Vec::new();
        for line in list {
            let found = self.plan.containers.iter().position(|own| own.name == line.container);
            let Some(place) = found else { continue };
            if line.address.is_empty() {
                if self.opened && self.take_on(Task::Start(place)) {
                    down.push(&line.container);
                }
                continue;
            }
            let address = Address {
                container: line.container.clone(),
                machine: machine.clone(),
                address: line.address.clone(),
            };
            let known = self.sheet.insert(line.container.clone(), address.clone());
            if self.opened && known != Some(address) {
                let service = &self.plan.containers[place].service;
                if self.machines.iter().any(|other| self.plan.is_far(&other.name, service)) {
                    moved.insert(service.clone());
                    note(cx, Hand::FoundMoved, &machine, &line.container);
                }
            }
        }
        if let Some(first) = down.first() {
            note_many(cx, Hand::FoundDown, &machine, (first, down.len()));
        }
        for place in 0..self.machines.len() {
            let far = |service: &Str| self.plan.is_far(&self.machines[place].name, service);
            if moved.iter().any(far) {
                self.take_on(Task::Copy(place));
            }
        }
        self.next_task(cx);
    }

    /// Puts a task at the end of the list; false when it stands there already.
    fn take_on(&mut self, task: Task) -> bool {
        let new = !self.tasks.contains(&task);
        if new {
            self.tasks.push_back(task);
        }
        new
    }

    /// Begins with the next task, if the hands are free.
    fn next_task(&mut self, cx: &mut Cx<'_>) {
        let since = cx.now().since(SimTime::ZERO);
        let awake = self.plan.sleeps_until(since).is_none();
        if awake && !self.tasks.is_empty() && !self.hands.armed() {
            self.hands.arm(cx, self.plan.task_takes, |ticket| {
                HostsIn::Timer(HostsTimer::Done(ticket)).into()
            });
        }
    }

    /// The last key of a task: now the machine is told.
    fn carry_out(&mut self, cx: &mut Cx<'_>, task: &Task) {
        let plan = self.plan.clone();
        let machine = match task {
            Task::Start(place) => &plan.containers[*place].machine,
            Task::Copy(place) => &self.machines[*place].name,
        };
        if self.machines.iter().any(|known| known.silent && known.name == *machine) {
            return; // there is nothing to type on: the next look at the living machine finds it again
        }
        match task {
            Task::Start(place) => {
                let own = &plan.containers[*place];
                self.type_start(cx, (&own.machine, &own.name), Hand::Started);
            }
            Task::Copy(place) => {
                note(cx, Hand::Copied, &self.machines[*place].name, &Str::new());
                self.type_table(cx, *place);
            }
        }
    }
}
