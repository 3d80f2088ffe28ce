//! One run: interleaves the plan's scheduled actions with the kernel's event queue.
//!
//! What the plan wants at a moment happens before any event of that moment. A run is a value: a
//! clone is a checkpoint, with its agenda, its observation and its judge.

mod forget_facts;
mod in_flight_steps;
mod initial_applies;
mod kubectl_step;
mod predicate_bookmarks;
mod scheduled_actions;
mod skip_inspection;
mod steering;

use std::sync::{Arc, OnceLock};

use crate::api::Object;
use crate::cluster::ActorRole;
use crate::cluster::BuildError;
use crate::cluster::Cluster;
use crate::cluster::build;
use crate::kernel::Digest;
use crate::kernel::Livelock;
use crate::kernel::NoopObserver;
use crate::kernel::Observer;
use crate::kernel::Sim;
use crate::kernel::SimTime;
use crate::kernel::Slot;
use crate::kernel::Span;
use crate::kernel::{Detail, OrderedMap};
use crate::observe::InvariantViolation;
use crate::observe::Observation;
use crate::scenario::context::{ActiveFaults, StepContext};
use crate::scenario::plan::Plan;
use crate::wire::kube_proxy_messages::ProxyIn;

use super::action_journal::{UserAction, UserActions};
use super::cluster_spec::{
    has, is_flow_control, is_gateway, is_ingress, is_network_policy, is_registration, stage,
};
use super::etcd_properties;
use super::guarantees::Guarantees;
use super::judge::{Judge, Outcome};
use super::verdict::{Status, Verdict};
use in_flight_steps::Requests;
use predicate_bookmarks::Waiting;
use scheduled_actions::{Due, Rank};

/// From so many nodes on only what a verdict needs is observed: the story of 150,000 pods is for
/// nobody to read, and it would fill the memory.
pub(super) const LARGE_CLUSTER: usize = 500;

/// Steps after which a run that is watched sorts its new keys.
const ORDER_EVERY: u64 = 256;

/// How a run is begun.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// The seed; none means the plan's.
    pub seed: Option<u64>,
    /// Whether it is observed: without it there is no verdict, only a digest.
    pub observe: bool,
}

impl Default for Options {
    fn default() -> Self {
        Options { seed: None, observe: true }
    }
}

/// A run under way.
#[derive(Clone, Debug)]
pub struct Run {
    plan: Arc<Plan>,
    actions: UserActions,
    sim: Sim<Cluster>,
    agenda: OrderedMap<(SimTime, Rank, u32), Due>,
    entries: u32,
    active: ActiveFaults,
    seen: Option<Box<Observation>>,
    judge: Judge,
    guarantees: Option<Box<Guarantees>>,
    bookmarks: OrderedMap<usize, SimTime>,
    waiting: Waiting,
    requests: Requests,
    /// The report at the plan's end, once somebody has asked for it.
    final_report: OnceLock<Arc<Report>>,
    /// Agenda entries and deliveries so far: the address of this state.
    steps: u64,
}

/// What is left of a run at its end.
#[derive(Clone, Debug)]
pub struct Report {
    /// The fingerprint.
    pub digest: Digest,
    /// Deliveries.
    pub delivered: u64,
    /// The last moment.
    pub end: SimTime,
    /// The seed.
    pub seed: u64,
    /// What became of each expectation, in their order.
    pub outcomes: Vec<Outcome>,
    /// Laws that were broken: bugs of ours.
    pub violations: Vec<InvariantViolation>,
    /// Bookmarks that were reached, by their number.
    pub bookmarks: OrderedMap<usize, SimTime>,
    /// Passed, failed or inconclusive, with the reasons and assumptions.
    pub verdict: Arc<Verdict>,
}

impl Report {
    /// Whether the verdict is [`Status::Passed`].
    #[must_use]
    pub fn passed(&self) -> bool {
        self.verdict.status == Status::Passed
    }
}

impl Run {
    /// Begins a run: builds the cluster and starts every process.
    ///
    /// Errors: the plan's cluster cannot be built; a checked plan's can.
    pub fn new(plan: Arc<Plan>, options: Options) -> Result<Run, BuildError> {
        let seed = options.seed.unwrap_or(plan.seed);
        let spec = stage(&plan);
        let mut sim = build(&spec, seed)?;
        let detail = if !options.observe {
            Detail::Nothing
        } else if plan.cluster.nodes.len() > LARGE_CLUSTER {
            Detail::Brief
        } else {
            Detail::Full
        };
        sim.observe(detail);
        let directory = sim.world().directory().clone();
        let mut seen = options.observe.then(|| Box::new(Observation::new(directory, detail)));
        let judge = Judge::new(plan.expect.iter().map(|expectation| expectation.value.clone()));
        let waiting = Waiting::of(&plan);
        if let Some(seen) =
            seen.as_mut().filter(|_| judge.needs_details() || waiting.needs_details())
        {
            seen.keep_details();
        }
        if let Some(seen) = seen.as_mut().filter(|_| spec.etcd_members > 0) {
            seen.know(&sim.world().everything());
            seen.allow_lease_reads(etcd_properties::lease_reads(&plan));
            if etcd_properties::are_wanted(&plan) {
                seen.enable_etcd_checks(sim.world());
            }
        }
        sim.boot();
        if let Some(snapshot) = &spec.snapshot {
            let machines =
                snapshot.silent().filter_map(|name| sim.world().directory().machine(name));
            let dead: Vec<Slot> = machines.flat_map(|machine| machine.slots.clone()).collect();
            // It happened before the run: nobody is told.
            sim.observe(Detail::Nothing);
            dead.into_iter().for_each(|slot| sim.crash(slot));
            sim.observe(detail);
        }
        let mut run = Run {
            guarantees: Guarantees::of(&plan),
            plan,
            actions: UserActions::default(),
            sim,
            agenda: OrderedMap::new(),
            entries: 0,
            active: ActiveFaults::default(),
            seen,
            judge,
            bookmarks: OrderedMap::new(),
            waiting,
            requests: Requests::default(),
            final_report: OnceLock::new(),
            steps: 0,
        };
        run.fill_agenda();
        run.flush();
        Ok(run)
    }

    /// The plan.
    #[must_use]
    pub fn plan(&self) -> &Arc<Plan> {
        &self.plan
    }

    /// What a person does in it besides the plan.
    #[must_use]
    pub fn actions(&self) -> &UserActions {
        &self.actions
    }

    /// The stage, to look at.
    #[must_use]
    pub fn sim(&self) -> &Sim<Cluster> {
        &self.sim
    }

    /// Whether the cluster is so large that only what a verdict needs is observed.
    #[must_use]
    pub fn is_large(&self) -> bool {
        self.plan.cluster.nodes.len() > LARGE_CLUSTER
    }

    /// What was seen; none in a run without observers.
    #[must_use]
    pub fn seen(&self) -> Option<&Observation> {
        self.seen.as_deref()
    }

    /// Somebody is going to look at it frame by frame: in a large cluster etcd's keys are counted as
    /// they come.
    pub(super) fn be_watched(&mut self) {
        let large = self.is_large() && self.sim.world().etcd().len() > 0;
        if let Some(seen) = self.seen.as_mut().filter(|_| large) {
            seen.count_keys(&self.sim.world().everything());
        }
    }

    /// Sorts the keys that came since the last time, which the next look would have to do otherwise:
    /// after a long way there are so many that it takes several frames.
    pub(super) fn keep_order(&self) {
        let Some(seen) = self.seen().filter(|seen| seen.folders.is_some()) else { return };
        if self.steps.is_multiple_of(ORDER_EVERY) {
            seen.model.keep_order();
            // Any range will do, and nothing stands in this one.
            let _ = self.sim.world().stored_pairs("//");
        }
    }

    /// The moment.
    #[must_use]
    pub fn now(&self) -> SimTime {
        self.sim.now()
    }

    /// Whether the plan's end is reached, or time does not go on.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.sim.now() >= self.plan.until || self.sim.standstill().is_some()
    }

    /// One thing more: an entry of the agenda or one event. False at the plan's end.
    pub fn step(&mut self) -> bool {
        self.step_until(self.plan.until)
    }

    /// Plays up to `until`, at most to the plan's end.
    pub fn play_until(&mut self, until: SimTime) {
        let until = until.min(self.plan.until);
        while self.step_until(until) {}
        self.wait_until(until);
        self.flush();
    }

    /// Plays `span` beyond the plan's end, for what comes after a settled run.
    pub fn play_on(&mut self, span: Span) {
        let until = self.sim.now() + span;
        while self.step_until(until) {}
        self.wait_until(until);
        self.flush();
    }

    /// Plays to the plan's end and judges.
    pub fn finish(&mut self) -> Report {
        self.play_until(self.plan.until);
        self.report()
    }

    /// The verdict as it would be if the run ended now.
    #[must_use]
    pub fn report(&self) -> Report {
        if !self.is_over() {
            return self.make_report();
        }
        Report::clone(self.final_report.get_or_init(|| Arc::new(self.make_report())))
    }

    /// What would become of each expectation if the run ended now; cheaper than a whole report.
    #[doc(hidden)]
    #[must_use]
    pub fn outcomes(&self) -> Vec<Outcome> {
        let Some(seen) = self.seen() else { return Vec::new() };
        let mut outcomes = self.judge.verdict(self.sim.now(), seen);
        self.guarantees.iter().for_each(|own| own.judge(&self.sim, seen, &mut outcomes));
        outcomes
    }

    /// How often an expectation was evaluated so far.
    #[doc(hidden)]
    #[must_use]
    pub fn evaluations(&self) -> u64 {
        self.judge.evaluations()
    }

    fn make_report(&self) -> Report {
        let outcomes = self.outcomes();
        let violations = self.seen.as_ref().map(|seen| seen.invariants.violations().to_vec());
        let mut violations = violations.unwrap_or_default();
        violations.extend(etcd_properties::violations(self));
        violations.extend(self.sim.standstill().map(|found| self.time_stands_still(found)));
        Report {
            verdict: Arc::new(Verdict::of(self, &outcomes, &violations)),
            digest: self.sim.digest(),
            delivered: self.sim.delivered(),
            end: self.sim.now(),
            seed: self.sim.seed(),
            outcomes,
            violations,
            bookmarks: self.bookmarks.clone(),
        }
    }

    fn time_stands_still(&self, found: Livelock) -> InvariantViolation {
        let who = self.sim.world().directory().name(found.slot);
        let seen = format!("{who} is woken without end: {} events at one moment", found.deliveries);
        let event = self.sim.last_event();
        InvariantViolation { law: "time goes on", at: found.at, event, seen }
    }

    /// Steps since the beginning: agenda entries and deliveries.
    #[must_use]
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// Bookmarks that were reached, by their number.
    #[must_use]
    pub fn bookmarks(&self) -> &OrderedMap<usize, SimTime> {
        &self.bookmarks
    }

    /// Puts what a person does on the agenda and gives its moment.
    ///
    /// That is the next nanosecond and not now: a plan's steps come before the events of their
    /// moment, and some of this moment's may be over. So a scenario with this step is the same run.
    pub(super) fn act(&mut self, action: UserAction) -> SimTime {
        let at = self.sim.now() + Span::nanos(1);
        self.put(at, Due::Action(self.actions.len()));
        self.actions.push(at, action);
        at
    }

    /// Takes over the user actions that `all` has beyond this run's own, and puts them on the
    /// agenda.
    pub(super) fn take_actions(&mut self, all: &UserActions) {
        let known = self.actions.len();
        if all.len() == known {
            return;
        }
        for (number, at, _) in all.since(known) {
            assert!(at > self.sim.now(), "checkpoints beyond a user action are forgotten");
            self.put(at, Due::Action(number));
        }
        self.actions = all.clone();
    }

    /// Lets time pass in which nothing is due.
    pub(super) fn wait_until(&mut self, at: SimTime) {
        if at != self.sim.now() {
            self.final_report.take();
        }
        self.pass_edges(self.sim.next_at().map_or(at, |next| next.min(at)));
        self.sim.advance_to(at);
    }

    /// One step that is due at `until` or before; false when there is none.
    pub(super) fn step_until(&mut self, until: SimTime) -> bool {
        let moved = self.one_step(until);
        if moved {
            if !self.requests.is_idle() {
                self.advance_requests();
            }
            self.steps += 1;
            self.final_report.take();
        }
        moved
    }

    fn one_step(&mut self, until: SimTime) -> bool {
        let next_event = self.sim.next_at();
        let next_due = self.agenda.first_key_value().map(|((at, _, _), _)| *at);
        let due_first = next_due.is_some_and(|due| next_event.is_none_or(|event| due <= event));
        if due_first {
            let Some(at) = next_due.filter(|at| *at <= until) else { return false };
            self.wait_until(at);
            self.carry_out();
            return true;
        }
        let Some(at) = next_event.filter(|at| *at <= until) else { return false };
        self.pass_edges(at);
        match &mut self.seen {
            Some(seen) => {
                let moved = seen.watch_step(&mut self.sim);
                self.look();
                moved
            }
            None => self.sim.step(&mut NoopObserver),
        }
    }

    fn hands<'r>(&'r mut self, objects: &'r [Object]) -> StepContext<'r> {
        self.start_watchers_of(objects);
        StepContext::new(&mut self.sim, &mut self.active, objects)
    }

    /// Components watch webhooks, policies and routes only once there are any: the run is cheaper so.
    fn start_watchers_of(&mut self, objects: &[Object]) {
        if objects.iter().any(is_registration) {
            self.sim.world_mut().watch_registrations();
        }
        if objects.iter().any(is_flow_control) {
            self.sim.world_mut().watch_flow_control();
        }
        type Told = (fn(&Object) -> bool, ProxyIn);
        let roles: [Told; 3] = [
            (is_network_policy, ProxyIn::Guard),
            (is_ingress, ProxyIn::Lead),
            (is_gateway, ProxyIn::Route),
        ];
        for (is_it, tell) in roles {
            if objects.iter().any(is_it) && !has(&self.plan, is_it) {
                let counts = self.sim.world().directory().counts();
                let proxies = (0..counts.nodes).map(|n| counts.slot(ActorRole::Proxy(n)));
                for proxy in proxies {
                    self.sim.inject(proxy, tell.clone());
                }
            }
        }
    }

    fn flush(&mut self) {
        match &mut self.seen {
            Some(seen) => self.sim.flush(seen.as_mut()),
            None => self.sim.flush(&mut NoopObserver),
        }
        self.look();
    }

    /// Opens and closes the windows that are due before anything happens at `next`.
    fn pass_edges(&mut self, next: SimTime) {
        let Some(seen) = &self.seen else { return };
        self.judge.advance(next, seen);
        if let Some(guarantees) = &mut self.guarantees {
            guarantees.advance(next, &self.sim, seen);
        }
        let reached = self.waiting.advance(next, seen);
        reached.into_iter().for_each(|number| self.reach(number));
    }

    /// Lets the judge and the waiting bookmarks evaluate what has changed.
    fn look(&mut self) {
        let Some(seen) = &self.seen else { return };
        let now = self.sim.now();
        if self.judge.is_due(now, seen) {
            self.judge.look(now, seen);
        }
        if let Some(guarantees) = &mut self.guarantees {
            guarantees.look(&self.sim, seen);
        }
        let reached = self.waiting.look(now, seen);
        reached.into_iter().for_each(|number| self.reach(number));
    }

    /// Plays every tick of every probe, for tests that sleeping changes nothing. Call it before the first step.
    #[doc(hidden)]
    pub fn keep_probes_awake(&mut self) {
        self.sim.world_mut().keep_probes_awake();
    }

    /// Numbers an intervention that changes nothing, for tests that a digest notices it.
    pub fn disturb(&mut self) {
        self.final_report.take();
        self.sim.intervene(Slot::OUTSIDE, 99);
    }
}

/// A run can be moved to another thread.
const _: fn() = || {
    fn is_send<T: Send>() {}
    is_send::<Run>();
    fn observes<T: Observer<Cluster>>() {}
    observes::<Observation>();
};
