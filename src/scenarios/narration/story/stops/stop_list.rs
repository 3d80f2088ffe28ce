//! Follows a timeline, and collects the lines of its stops as the run advances.

use std::sync::Arc;

use crate::cluster::{ActorRole, ElectionGroup};
use crate::kernel::{KernelNote, SimTime, Span, StableSort as _};
use crate::observe::election_log::ElectionEvent;
use crate::observe::{Fact, FactId, FactKind, Observation};
use crate::runner::{Run, Timeline};
use crate::scenario::Plan;
use crate::scenario::steps::Action;
use crate::simulation_texts::Lang;
use crate::wire::etcd::EtcdRequest;
use crate::wire::{FaultEffect, Note};

use super::super::load_changes::{load_lines, performed_load_changes};
use super::super::story_line::StoryLine;
use super::super::timeline::START_UP_LIMIT;
use super::super::{BOOT_END, Story, TICK};
use super::Stop;
use super::grouping::{StopOptions, group_lines};
use super::lease_steps::LeaseSteps;
use super::raft_steps::RaftSteps;
use super::stop_lines::{LineBuilder, PlacedLine, election_view};
use super::unfolding::{BURST, Reading, boot_line, unfold_load};

/// The election log keeps only its latest events. If it has dropped some, it is read again at this interval.
const ELECTION_LOG_INTERVAL: Span = Span::secs(60);
const GROUPS: [ElectionGroup; 3] =
    [ElectionGroup::Etcd, ElectionGroup::Scheduler, ElectionGroup::Controllers];

/// The stops of one branch of a run, as far as it has been read.
///
/// Invariant: the stops up to [`StopList::settled_until`] do not depend on the portions in which the run was read.
pub struct StopList {
    plan: Arc<Plan>,
    seed: u64,
    action_count: usize,
    story: Story,
    read_until: SimTime,
    fact_count: u32,
    is_complete: bool,
    /// For each of `GROUPS`, the time of the last event that was read, and how many events of that time were.
    election_positions: [(SimTime, usize); 3],
    raft: RaftSteps,
    leases: [LeaseSteps; 2],
    builder: LineBuilder,
    finished: Vec<PlacedLine>,
    /// The lines that the story still holds.
    open: Vec<PlacedLine>,
}

impl std::fmt::Debug for StopList {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StopList").field("read_until", &self.read_until).finish_non_exhaustive()
    }
}

impl StopList {
    /// Creates the list for a timeline, of which it has read nothing yet.
    pub fn new(timeline: &Timeline, lang: Lang) -> StopList {
        let (run, plan) = (timeline.run(), timeline.run().plan());
        let mut story = Story::new(lang, plan);
        story.timeline.reading = Some(Reading::default());
        story.load = unfold_load(load_lines(plan, &performed_load_changes(run), plan.until, lang));
        let has_start_up = !plan.objects.is_empty() || plan.manual_deployment.is_some();
        if !has_start_up && plan.steps.iter().all(|step| step.at > BOOT_END) {
            story.load.push(boot_line(BOOT_END));
        }
        story.load.stable_sort_by_key(|line| line.from);
        story.load.reverse();

        story.action_times.extend(run.actions().iter().map(|(at, _)| at));
        StopList {
            plan: Arc::clone(plan),
            seed: run.sim().seed(),
            action_count: run.actions().len(),
            story,
            read_until: SimTime::ZERO,
            fact_count: 0,
            is_complete: false,
            election_positions: [(BOOT_END, 0); 3],
            raft: RaftSteps::default(),
            leases: Default::default(),
            builder: LineBuilder::default(),
            finished: Vec::new(),
            open: Vec::new(),
        }
    }

    pub fn lang(&self) -> Lang {
        self.story.lang
    }

    /// Reads the timeline up to its cursor. Returns whether the stops have changed.
    pub fn read_to_cursor(&mut self, timeline: &Timeline) -> bool {
        self.read(timeline, timeline.run())
    }

    /// Reads all of the timeline that has been simulated. Returns whether the stops have changed.
    pub fn read_ahead(&mut self, timeline: &Timeline) -> bool {
        // The clock of the cursor can be ahead of the last step of the furthest state.
        let is_cursor_ahead = timeline.cursor() > timeline.frontier();
        self.read(timeline, if is_cursor_ahead { timeline.run() } else { timeline.known() })
    }

    /// Whether the run has been read to its end.
    pub fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// The time before which no stop will be added, however the run goes on.
    pub fn settled_until(&self) -> SimTime {
        if self.is_complete {
            return SimTime::MAX;
        }
        let late_lines = self.read_until.saturating_sub(START_UP_LIMIT + TICK + BURST);
        self.story.start_up.since().map_or(late_lines, |since| since.min(late_lines))
    }

    /// The stops so far, in time order.
    pub fn stops(&self, options: StopOptions<'_>) -> Vec<Stop> {
        group_lines(self.finished.iter().chain(&self.open), &self.plan, options)
    }

    /// Starts again if the timeline is no longer the one that was read. An action after all that was read changes
    /// nothing, unless it changes the load, whose lines are made in advance.
    fn restart_if_outdated(&mut self, timeline: &Timeline) -> bool {
        let (run, actions) = (timeline.run(), timeline.actions());
        let is_same_run = Arc::ptr_eq(&self.plan, run.plan())
            && self.seed == run.sim().seed()
            && self.action_count <= actions.len();
        let is_later = |at: SimTime, action: &Action| {
            !self.is_complete
                && at >= self.read_until
                && !matches!(action, Action::LoadChange(_))
                && timeline
                    .known()
                    .seen()
                    .is_some_and(|seen| seen.facts.len() >= self.fact_count as usize)
        };
        let new_actions = || actions.iter_from(self.action_count);
        if !is_same_run || !new_actions().all(|(at, entry)| is_later(at, &entry.action)) {
            *self = StopList::new(timeline, self.lang());
            return true;
        }
        self.story.action_times.extend(new_actions().map(|(at, _)| at));
        self.action_count = actions.len();
        false
    }

    fn read(&mut self, timeline: &Timeline, run: &Run) -> bool {
        let has_restarted = self.restart_if_outdated(timeline);
        let Some(seen) = run.seen() else { return has_restarted };
        let total = u32::try_from(seen.facts.len()).unwrap_or(u32::MAX);
        if self.is_complete || run.now() < self.read_until || total < self.fact_count {
            return has_restarted;
        }

        let finished_before = self.finished.len();
        let mut held = Vec::new();
        for id in (self.fact_count..total).map(FactId) {
            let Some(fact) = seen.facts.get(id) else { continue };
            self.advance_clock(fact.at, &mut held);
            self.story.timeline.read_at(fact.at, Some(id));
            self.story.add_fact(id, fact, seen);
            self.story.timeline.record_main_clauses(self.story.lang);
            if may_change_quorum(fact, seen) {
                self.check_quorum(timeline, run, fact.at);
            }
        }
        self.fact_count = total;
        self.read_elections(timeline, run);
        self.advance_clock(run.now(), &mut held);
        if run.is_over() {
            self.story.timeline.read_at(run.now(), None);
            self.story.tick(run.now(), true);
            self.is_complete = true;
        }
        self.read_until = run.now();

        let lang = self.story.lang;
        self.finished.extend(held.iter().map(|line| self.builder.finish(line, run, lang)));
        let open = self.builder.preview(self.story.timeline.lines(), run, lang);
        let has_changed =
            has_restarted || self.finished.len() > finished_before || open != self.open;
        self.open = open;
        has_changed
    }

    /// Lets the story see each whole second up to `to`, so that it finds an outcome at the same time however
    /// the run is read. The lines that can no longer change are moved to `held`.
    fn advance_clock(&mut self, to: SimTime, held: &mut Vec<StoryLine>) {
        let story = &mut self.story;
        loop {
            let tick = story.last_tick + TICK;
            while let Some(line) = story.load.pop_if(|line| line.from <= tick.min(to)) {
                story.timeline.read_at(line.from, None);
                story.timeline.add(line);
            }
            if tick > to {
                return;
            }
            story.timeline.read_at(tick, None);
            story.tick(tick, false);
            story.series.forget_finished(tick);
            if tick.as_secs().is_multiple_of(START_UP_LIMIT.as_secs()) {
                story.forget_deleted_pods(tick);
            }
            held.extend(std::iter::from_fn(|| story.timeline.pop_finished(tick, SimTime::MAX)));
        }
    }

    /// Whether a quorum exists depends on the links, which only the state at that time tells.
    fn check_quorum(&mut self, timeline: &Timeline, run: &Run, at: SimTime) {
        if self.story.quorum_checked_at == at {
            return;
        }
        self.story.quorum_checked_at = at;
        self.story.timeline.read_at(at, None);
        // A large cluster has no checkpoint nearby.
        if run.is_large() {
            return self.story.check_quorum(run);
        }
        let mut preview = timeline.scout(at);
        while !preview.go_on(u64::MAX) {}
        self.story.check_quorum(preview.run());
    }

    fn read_elections(&mut self, timeline: &Timeline, run: &Run) {
        let Some(seen) = run.seen() else { return };
        let mut at = self.read_until + ELECTION_LOG_INTERVAL;
        while !run.is_large()
            && at < run.now()
            && may_lack_events(seen, at.saturating_sub(ELECTION_LOG_INTERVAL))
        {
            let mut preview = timeline.scout(at);
            while !preview.go_on(u64::MAX) {}
            preview.run().seen().into_iter().for_each(|earlier| self.read_election_log(earlier));
            at += ELECTION_LOG_INTERVAL;
        }
        self.read_election_log(seen);

        for line in self.story.elections.take_victories(run, self.story.lang) {
            self.story.timeline.read_at(line.from, line.outcome);
            self.story.timeline.add(line);
        }
    }

    fn read_election_log(&mut self, seen: &Observation) {
        for (index, group) in GROUPS.into_iter().enumerate() {
            let events = seen.elections.events(group);
            let (last_at, count) = self.election_positions[index];
            let first = events.partition_point(|event| event.at < last_at) + count;
            for event in events.iter().skip(first) {
                let position = &mut self.election_positions[index];
                *position = (event.at, if position.0 == event.at { position.1 + 1 } else { 1 });
                self.story.timeline.read_at(event.at, None);
                for line in self.election_lines(group, event, seen) {
                    self.story.timeline.add(line);
                }
            }
        }
    }

    fn election_lines(
        &mut self,
        group: ElectionGroup,
        event: &ElectionEvent,
        seen: &Observation,
    ) -> Vec<StoryLine> {
        let number = u32::try_from(event.member).unwrap_or(0);
        let (role, lease) = match group {
            ElectionGroup::Etcd => (ActorRole::Etcd(number), None),
            ElectionGroup::Scheduler => (ActorRole::Scheduler(number), Some(0)),
            ElectionGroup::Controllers => (ActorRole::Controllers(number), Some(1)),
        };
        let slot = seen.directory.slot(role);
        let (member, lang) = (seen.directory.name(slot), self.story.lang);
        let mut lines = match lease {
            Some(index) => {
                let view = election_view(group, seen);
                Vec::from_iter(self.leases[index].on_event(event, &member, view, lang))
            }
            // A single member elects itself at once.
            None if seen.directory.counts().etcd_members < 2 => Vec::new(),
            None => self.raft.on_event(event, &member, lang),
        };
        lines.iter_mut().for_each(|line| line.stop.process = Some(slot));
        lines
    }
}

/// Whether etcd's election log may have dropped events that came after `since`. A whole log begins with the
/// cluster's first election.
fn may_lack_events(seen: &Observation, since: SimTime) -> bool {
    let events = seen.elections.events(ElectionGroup::Etcd);
    events.front().is_some_and(|oldest| oldest.at > since.max(BOOT_END))
}

/// Whether a fact stops or starts a member of etcd, cuts or heals a link, or changes etcd's membership.
fn may_change_quorum(fact: &Fact, seen: &Observation) -> bool {
    let FactKind::Noted(note) = &fact.what else { return false };
    if seen.directory.counts().etcd_members < 2 {
        return false;
    }
    if let Note::Kernel(
        KernelNote::Crashed(slot)
        | KernelNote::Restarted(slot)
        | KernelNote::Paused(slot)
        | KernelNote::Resumed(slot),
    ) = note
    {
        return matches!(seen.directory.role(*slot), Some(ActorRole::Etcd(_)));
    }
    if let Note::Kubectl { command, outcome: Some(_) } = note {
        return matches!(command.etcd_request(), Some(EtcdRequest::Member(_)));
    }
    matches!(note, Note::Fault { effect: FaultEffect::Cuts | FaultEffect::Heals, .. })
}
