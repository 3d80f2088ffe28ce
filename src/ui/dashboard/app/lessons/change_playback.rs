//! The clock at a lesson's prompt, in the terminal and in the browser.
//!
//! After the student's own change, the clock plays until that change has settled. It stops before each step of
//! the scenario, and before a state that the lesson shows has passed. A command that sleeps or waits goes on,
//! and the prompt names the steps that it passed.
//!
//! Invariant: a suggested command starts no playback, because its output was checked at a fixed time.

use std::collections::VecDeque;

use crate::api::{Kind, Str};
use crate::cluster::ElectionGroup;
use crate::course::block_commands::OutputCheck;
use crate::dashboard::app::App;
use crate::dashboard::app::host::workbench_access::is_etcdctl_read;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::open_scenario_state::{ComparisonBase, OpenScenario};
use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::Role;
use crate::dashboard::views::elections::Election;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::narration::number_format::rounded_duration;
use crate::observe::{FactId, FactKind};
use crate::runner::{Run, UserAction};
use crate::scenario::steps::Action;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::LessonNavigator;

const MAX_SETTLE_SECS: u64 = 30;
/// How long the clock plays after the last write, so that watchers such as kube-proxy can act on it.
const PROPAGATION_SECS: u64 = 3;
/// How long a command may block in a front end without a clock. It exceeds a pod's default grace period.
const MAX_WAIT: Span = Span::secs(40);

type WriteTimes = OrderedMap<(Kind, Str), Vec<SimTime>>;

#[derive(Debug, Default)]
pub(super) struct ChangePlayback {
    /// The lesson's commands that have not been run yet.
    pub(super) suggestions: Vec<String>,
    /// The book's check of each of `suggestions`. It is empty in the browser, whose page shows the book's output.
    checks: VecDeque<OutputCheck>,
    /// The check of the suggested command that is running.
    running_check: Option<OutputCheck>,
    /// The run before the student's own commands that no playback has followed yet.
    baseline: Option<Run>,
    /// While a command runs, the time up to which the scenario's steps were reported.
    reported_until: Option<SimTime>,
    /// Whether the running command is `watch`, which would erase a report.
    is_redrawing: bool,
    /// The time and the number of actions before an own command that began during an election.
    election_moment: Option<(SimTime, usize)>,
    playback: Option<Playback>,
}

#[derive(Debug)]
struct Playback {
    from: SimTime,
    until: SimTime,
    /// Why the playback ends before the change has settled.
    reason: Option<String>,
}

impl ChangePlayback {
    pub(super) fn new(suggestions: Vec<String>, checks: Vec<OutputCheck>) -> ChangePlayback {
        ChangePlayback { suggestions, checks: checks.into(), ..ChangePlayback::default() }
    }

    fn until(&self) -> Option<SimTime> {
        self.playback.as_ref().map(|playback| playback.until)
    }

    /// Removes the next suggestion if `line` is that command, and returns whether it is.
    fn take_suggestion(&mut self, line: &str) -> bool {
        // The word `kubectl` is optional, and a flag takes its value after a space or an equals sign.
        let words = |command: &str| -> Vec<String> {
            let words = command.lines().take(1).flat_map(|line| line.split([' ', '=']));
            let words = words.filter(|word| !word.is_empty());
            words.skip_while(|word| ["kubectl", "k"].contains(word)).map(str::to_owned).collect()
        };
        let is_next = self.suggestions.first().is_some_and(|next| words(next) == words(line));
        if is_next {
            self.suggestions.remove(0);
            self.running_check = self.checks.pop_front();
        }
        is_next
    }

    /// Says so if a suggested command has ended with another result than in the book. Returns whether it did.
    pub(super) fn report_different_output(
        &mut self,
        ui: &UiState,
        kubectl: &mut KubectlPrompt,
    ) -> bool {
        let Some((exit_code, output)) = kubectl.last_result() else { return false };
        let Some(check) = self.running_check.take() else { return false };
        if check.is_empty() || check.find_mismatch(exit_code, output).is_none() {
            return false;
        }
        let text = ui.words().text(GuidedPathText::OutputDiffers);
        kubectl.print_wrapped(Role::Warning, &text, ui.display.size.0);
        true
    }

    fn enter_line(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt, line: &str) {
        self.report_different_output(ui, kubectl);
        self.report_steps(ui, kubectl);
        self.skip_playback(ui, kubectl);
        let is_suggested = self.take_suggestion(line);
        // An own command can outlast the election for which the suggestion was written. If it has only read,
        // turning the clock back discards nothing.
        let moment = self.election_moment.take_if(|_| is_suggested);
        let actions = ui.session.as_ref().map(|session| session.timeline().actions().len());
        let has_returned =
            moment.is_some_and(|(at, count)| actions == Some(count) && kubectl.return_to(ui, at));
        kubectl.enter_line(line);
        let Some(run) = ui.session.as_ref().map(|session| session.timeline().run()) else { return };
        // A check tells afterwards whether the output did differ, so the command needs no warning.
        let may_differ = moment.is_some() && !is_electing(run) && self.running_check.is_none();
        if has_returned || may_differ {
            let text =
                if has_returned { GuidedPathText::Returned } else { GuidedPathText::ElectionOver };
            let text = text.fill(ui.display.lang, &[("at", ui.format_current_time())]);
            kubectl.print_wrapped(Role::Warning, &text, ui.display.size.0);
        }
        if line.contains("sleep") {
            self.election_moment = None;
        } else if !is_suggested && is_electing(run) {
            self.election_moment.get_or_insert((run.now(), run.actions().len()));
        }
        self.baseline =
            (!is_suggested).then(|| self.baseline.take().unwrap_or_else(|| run.clone()));
        (self.reported_until, self.is_redrawing) = (Some(run.now()), line.starts_with("watch "));
    }

    /// Names the scenario's steps that the running command has passed. Returns whether there were any.
    fn report_steps(&mut self, ui: &UiState, kubectl: &mut KubectlPrompt) -> bool {
        let (Some(since), Some(session)) = (&mut self.reported_until, &ui.session) else {
            return false;
        };
        let notices = session.scripted_steps_since(*since, ui.display.lang);
        notices
            .iter()
            .for_each(|text| kubectl.print_wrapped(Role::Warning, text, ui.display.size.0));
        *since = session.now();
        !notices.is_empty()
    }

    /// Jumps to the end of the playback, so that the next command runs at the same time however fast it comes.
    fn skip_playback(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt) {
        if let (Some(until), Some(session)) = (self.until(), &mut ui.session) {
            let until = until.max(session.now());
            session.stop();
            session.timeline_mut().seek(until);
            self.end_playback(ui, kubectl);
        }
    }

    /// Says how far the clock has played, and why no further. Returns whether there was a playback.
    fn end_playback(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt) -> bool {
        let (Some(playback), Some(session)) = (self.playback.take(), &mut ui.session) else {
            return false;
        };
        let (now, lang, columns) = (session.now(), ui.display.lang, ui.display.size.0);
        session.playback.stop_at = None;
        if let Some(reason) = playback.reason.filter(|_| now == playback.until) {
            kubectl.print_wrapped(Role::Warning, &reason, columns);
        }
        let span = rounded_duration(lang, now.since(playback.from.min(now)));
        let has_played = playback.from < now && now <= playback.until;
        let text =
            if has_played { GuidedPathText::ClockPlayed } else { GuidedPathText::ClockPaused };
        kubectl.print_wrapped(Role::Faint, &text.fill(lang, &[("span", span)]), columns);
        true
    }

    /// Starts or ends the playback, whose clock the front end advances. Returns true if it printed anything.
    fn update(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt, is_playing: bool) -> bool {
        if ui.client_position().is_none() {
            return false;
        }
        let is_running = kubectl.has_running_command() || kubectl.is_reading();
        let mut has_printed = !is_playing && self.end_playback(ui, kubectl);
        has_printed |= !(is_running && self.is_redrawing) && self.report_steps(ui, kubectl);
        if is_running {
            return has_printed;
        }
        let Some(session) = &ui.session else { return has_printed };
        let now = session.now();
        self.reported_until = None;
        self.election_moment.take_if(|(at, _)| *at >= now);
        // A clock that the student or an API client has started keeps running.
        let may_play = !is_playing && !session.usage.is_served && !session.is_large_cluster();
        let baseline = self.baseline.take().filter(|_| may_play && kubectl.has_keyboard_focus(ui));
        let Some(baseline) = baseline else { return has_printed };
        self.playback = self.plan_playback(session, baseline, ui.display.lang);
        self.until() == Some(now) && self.end_playback(ui, kubectl) || has_printed
    }

    /// The playback after the actions that `baseline` lacks. Returns `None` if they change nothing.
    ///
    /// Both runs are simulated ahead, because a quiet period proves nothing: a probe or an autoscaler reacts
    /// many seconds later, and the scenario changes other objects in the meantime.
    fn plan_playback(&self, session: &OpenScenario, baseline: Run, lang: Lang) -> Option<Playback> {
        let (run, has_suggestion) = (session.timeline().run(), !self.suggestions.is_empty());
        let last_action_at = |run: &Run| run.actions().iter().last().map(|(at, _)| at);
        if last_action_at(run) == last_action_at(&baseline) {
            return None;
        }
        let (from, now) = (baseline.now(), run.now());
        let election = (is_electing(&baseline) && is_electing(run)).then_some(now);
        let limit = (now + Span::secs(MAX_SETTLE_SECS)).min(run.plan().until);
        let writes = [run.clone(), baseline].map(|run| write_times(run, from, limit));
        let settled = settled_at(run, from, &writes, has_suggestion)?.min(limit);
        let pod_change = first_unrelated_pod_change(&writes, now).filter(|_| has_suggestion);
        let with_reason = |at: Option<SimTime>, text: GuidedPathText| {
            at.map(|at| (at, text.text(lang).to_owned()))
        };
        let stops = [
            with_reason(election, GuidedPathText::StoppedInElection),
            session.stop_before_scripted_step(now, lang),
            with_reason(pod_change, GuidedPathText::StoppedForSuggestions),
        ];
        // A suggestion that would have run before a stop must still do so.
        let stops = stops.into_iter().flatten().map(|(at, reason)| {
            let reserve = sleep_offsets(&self.suggestions).filter(|offset| now + *offset <= at);
            (at.saturating_sub(reserve.last().unwrap_or(Span::ZERO)).max(now), reason)
        });
        let (stop, reason) =
            stops.filter(|(at, _)| *at <= settled).min_by_key(|stop| stop.0).unzip();
        Some(Playback { from: now, until: stop.unwrap_or(settled), reason })
    }
}

/// Whether a leader is missing, and its election would end by itself.
fn is_electing(run: &Run) -> bool {
    let groups = [ElectionGroup::Etcd, ElectionGroup::Scheduler, ElectionGroup::Controllers];
    let mut elections =
        run.seen().into_iter().flat_map(|seen| groups.map(|group| Election::latest(seen, group)));
    elections.any(|election| election.is_takeover() && election.can_be_won(run))
}

/// The time that has passed after each `sleep` command in `lines`.
fn sleep_offsets(lines: &[String]) -> impl Iterator<Item = Span> {
    let commands = lines.iter().flat_map(|line| line.split([';', '&']));
    let secs =
        commands.filter_map(|command| command.trim().strip_prefix("sleep ")?.parse::<u16>().ok());
    secs.scan(Span::ZERO, |total, secs| {
        *total += Span::secs(secs.into());
        Some(*total)
    })
}

/// The last moment before a pod changes that would also change without the student's actions.
fn first_unrelated_pod_change(
    [changed, unchanged]: &[WriteTimes; 2],
    now: SimTime,
) -> Option<SimTime> {
    let unrelated = changed.iter().filter(|(object, times)| {
        object.0 == Kind::Pod && unchanged.get(*object).map(Vec::len) == Some(times.len())
    });
    let first = unrelated.filter_map(|(_, times)| times.iter().find(|at| **at > now)).min();
    first.map(|at| at.saturating_sub(Span::secs(1)))
}

/// When the actions after `from` have taken effect. While a suggested command remains, objects that change in
/// both runs are not waited for, because that command may be meant to show them in transition.
fn settled_at(
    run: &Run,
    from: SimTime,
    [changed, unchanged]: &[WriteTimes; 2],
    has_suggestion: bool,
) -> Option<SimTime> {
    let now = run.now();
    let own_writes =
        run.actions().iter().filter(|(at, action)| *at > from && is_unrecorded_write(action));
    let last_write = changed
        .iter()
        .filter(|(object, times)| unchanged.get(*object).map(Vec::len) != Some(times.len()))
        .filter_map(|(object, times)| {
            let is_awaited = !has_suggestion || !unchanged.contains_key(object);
            times.iter().copied().rfind(|at| is_awaited || *at <= now)
        })
        .chain(own_writes.map(|(at, _)| at))
        .max()?;
    let settled = (last_write + Span::secs(PROPAGATION_SECS)).max(now);
    let secs = settled.since(now).as_secs();
    (secs > 0).then(|| now + Span::secs(secs))
}

/// Whether an action is a write that may leave no fact: one to etcd, or an update of a pod such as a label.
fn is_unrecorded_write(action: &UserAction) -> bool {
    let Action::Request(request) = &action.action else {
        return matches!(action.action, Action::Etcdctl(_)) && !is_etcdctl_read(&action.action);
    };
    ["PATCH", "PUT"].contains(&request.method.value.as_str())
        && !request.path.value.contains("dryRun=")
        && request.path.value.contains("/pods/")
}

/// The times after `from` and up to `until` at which each object is written.
fn write_times(mut run: Run, from: SimTime, until: SimTime) -> WriteTimes {
    run.play_on(until.since(run.now().min(until)));
    let mut times = WriteTimes::new();
    let Some(observation) = run.seen() else { return times };
    let facts = (0..).map_while(|id| observation.facts.get(FactId(id)));
    for fact in facts.filter(|fact| fact.at > from) {
        if let FactKind::Changed(change) = &fact.what
            && !matches!(change.kind, Kind::Lease | Kind::Event)
        {
            // Any creation shifts the generated names that follow it, so only their prefixes are comparable.
            let prefix = change.either().map(|object| &object.meta().generate_name);
            let name = prefix.filter(|prefix| !prefix.is_empty()).unwrap_or(&change.key.name);
            times.entry((change.kind, name.clone())).or_default().push(fact.at);
        }
    }
    times
}

impl LessonNavigator {
    /// Runs a line at the prompt outside an exercise.
    pub(in crate::app) fn enter_line(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut KubectlPrompt,
        line: &str,
    ) {
        match self.change_playback.as_mut().filter(|_| !kubectl.is_reading()) {
            Some(clock) => clock.enter_line(ui, kubectl, line),
            None => kubectl.enter_line(line),
        }
    }

    /// Lets the dashboard's own clock do the playback. Returns true if the screen changed.
    pub(super) fn play_change(&mut self, ui: &mut UiState, kubectl: &mut KubectlPrompt) -> bool {
        let Some(clock) = &mut self.change_playback else { return false };
        let is_playing = ui.session.as_ref().is_some_and(|session| session.playback.playing);
        let has_printed = clock.update(ui, kubectl, is_playing);
        let until = clock.until().filter(|_| !is_playing && ui.client_position().is_some());
        if let Some(session) = ui.session.as_mut().filter(|_| until.is_some()) {
            (session.playback.stop_at, session.playback.pace) = (until, PlaybackSpeed::default());
            session.play();
        }
        has_printed || until.is_some()
    }
}

impl App {
    /// Gives the prompt of the open run a lesson's clock, and the commands that the lesson suggests.
    pub fn suggest_commands(&mut self, commands: Vec<String>) {
        self.lessons.change_playback = Some(ChangePlayback::new(commands, Vec::new()));
    }

    /// Counts the next suggestion as run if `line` is that command.
    pub fn skip_suggestion(&mut self, line: &str) {
        self.lessons.change_playback.iter_mut().for_each(|clock| _ = clock.take_suggestion(line));
    }

    /// The time up to which a front end that advances the clock itself must play after the student's change.
    pub fn change_playback_end(&mut self, is_playing: bool) -> Option<SimTime> {
        let clock = self.lessons.change_playback.as_mut()?;
        clock.update(&mut self.ui, &mut self.kubectl, is_playing);
        clock.until()
    }

    /// Stops a jump that the student began before returning to a lesson's prompt. A command then runs at the
    /// time on the screen, and does not block the dashboard until the jump ends.
    pub(in crate::app) fn stop_seek_at_lesson_prompt(&mut self) {
        let is_idle = self.is_at_prompt()
            && !self.exercises.is_open()
            && !self.kubectl.has_running_command()
            && self.lessons.guide.as_ref().is_some_and(|guide| !guide.phase.is_seeking());
        let session =
            self.ui.session.as_ref().filter(|session| is_idle && !session.playback.playing);
        if session.is_some_and(|session| session.seeking.pending.is_some()) {
            self.ui.stop_playback();
        }
    }

    /// Plays at once what the clock of a lesson's prompt would play in real time: a blocking command, and
    /// then the effect of the student's change.
    pub fn settle_lesson_prompt(&mut self) {
        let now =
            |app: &App| app.ui.session.as_ref().map_or(SimTime::ZERO, |session| session.now());
        if !self.lessons.is_active()
            || self.exercises.is_open()
            || !self.is_at_prompt()
            || self.is_served()
        {
            return;
        }
        let limit = now(self) + MAX_WAIT;
        self.tick(Span::ZERO);
        while self.is_chasing()
            || self.is_playing() && self.kubectl.needs_clock() && now(self) < limit
        {
            // A comparison of branches would first simulate both to their end, and block the keys until then.
            if let Some(session) = &mut self.ui.session {
                session.comparison.take_if(|base| matches!(base, ComparisonBase::Branch(_)));
            }
            self.tick(Span::millis(4));
        }
        if let Some(clock) = &mut self.lessons.change_playback {
            clock.skip_playback(&mut self.ui, &mut self.kubectl);
            self.tick(Span::ZERO);
        }
    }
}
