//! Plays the clock after the student's own change at a lesson's prompt, until that change has settled.
//!
//! Invariant: a suggested command starts no playback, because its output was checked at a fixed time.

use crate::api::{Kind, Str};
use crate::dashboard::app::App;
use crate::dashboard::app::host::workbench_access::is_etcdctl_read;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::Role;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::narration::number_format::rounded_duration;
use crate::observe::{FactId, FactKind};
use crate::runner::{Run, UserAction};
use crate::scenario::steps::Action;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

const MAX_SETTLE_SECS: u64 = 30;
/// How long the clock plays after the last write, so that watchers such as kube-proxy can act on it.
const PROPAGATION_SECS: u64 = 3;
/// How long a command may block in a front end without a clock. It exceeds a pod's default grace period.
const MAX_WAIT: Span = Span::secs(40);

#[derive(Debug, Default)]
pub(super) struct ChangePlayback {
    /// Whether the running command is the one that the lesson suggested.
    pub(super) is_suggested: bool,
    /// The run before the current command.
    baseline: Option<Run>,
    /// The time at which the current playback began.
    started_at: Option<SimTime>,
    /// The announcement of a scripted fault, to print when the clock stops.
    fault_notice: Option<String>,
    /// The last announcement that was printed. The next change plays through that fault.
    announced: Option<String>,
}

impl ChangePlayback {
    /// Starts or ends the playback. Returns true if the screen changed.
    pub(super) fn update(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut KubectlPrompt,
        has_suggestion: bool,
    ) -> bool {
        let (display, has_focus) = (ui.display, kubectl.has_keyboard_focus(ui));
        let session = ui.session.as_mut().filter(|session| session.seek.is_none());
        let Some(session) = session.filter(|session| !session.is_large_cluster()) else {
            return false;
        };
        let was_playing = session.playing;
        let stop = session.stop_at.take_if(|_| !was_playing);
        if let Some(stop) = stop {
            let (now, started_at) = (session.now(), self.started_at.take());
            if let Some(from) = started_at.filter(|from| *from < now) {
                let span = rounded_duration(display.lang, now.since(from));
                let text = GuidedPathText::ClockPlayed.fill(display.lang, &[("span", span)]);
                kubectl.print_wrapped(Role::Faint, &text, display.size.0);
            }
            if let Some(notice) = self.fault_notice.take().filter(|_| now == stop) {
                kubectl.print_wrapped(Role::Warning, &notice, display.size.0);
                self.announced = Some(notice);
            }
        }
        if kubectl.has_running_command() || kubectl.is_reading() {
            if was_playing && !self.is_suggested && session.stop_at.is_none() {
                (session.stop_at, self.fault_notice) =
                    self.next_stop(session, display.lang).unzip();
            }
            return stop.is_some();
        }
        let is_own = !std::mem::take(&mut self.is_suggested) && has_focus;
        // A clock that the student or an API client has started keeps running.
        let may_play = !session.is_served && (!was_playing || self.started_at.is_some());
        let run = session.timeline().run();
        let baseline = self.baseline.replace(run.clone()).filter(|_| is_own && may_play);
        let until = baseline.and_then(|baseline| settled_at(run, baseline, has_suggestion));
        until.inspect(|until| self.play(session, *until, display.lang)).or(stop).is_some()
    }

    /// A `sleep` may have passed the usual stop before a fault. The clock then stops at once.
    fn next_stop(&self, session: &OpenScenario, lang: Lang) -> Option<(SimTime, String)> {
        match session.imminent_fault_notice(lang) {
            Some(notice) if self.announced.as_ref() != Some(&notice) => {
                Some((session.now(), notice))
            }
            Some(_) | None => session.stop_before_scripted_fault(lang),
        }
    }

    fn play(&mut self, session: &mut OpenScenario, until: SimTime, lang: Lang) {
        let (stop, notice) = self.next_stop(session, lang).filter(|(at, _)| *at <= until).unzip();
        self.fault_notice = notice;
        self.started_at.get_or_insert(session.now());
        session.stop_at = stop.or(Some(until));
        session.pace = PlaybackSpeed::default();
        session.play();
    }
}

/// When the actions that `baseline` lacks have taken effect. Returns `None` if they change nothing.
///
/// Both runs are simulated ahead, because a quiet period proves nothing: a probe or an autoscaler reacts
/// many seconds later, and the scenario changes other objects in the meantime. While a suggested command
/// remains, those objects are not waited for, because that command may be meant to show them in transition.
fn settled_at(run: &Run, baseline: Run, has_suggestion: bool) -> Option<SimTime> {
    let (from, now) = (baseline.now(), run.now());
    let last_action_at = |run: &Run| run.actions().iter().last().map(|(at, _)| at);
    if last_action_at(run) == last_action_at(&baseline) {
        return None;
    }
    let own_writes =
        run.actions().iter().filter(|(at, action)| *at > from && is_unrecorded_write(action));
    let limit = (now + Span::secs(MAX_SETTLE_SECS)).min(run.plan().until);
    let [changed, unchanged] = [run.clone(), baseline].map(|run| write_times(run, from, limit));
    let last_write = changed
        .iter()
        .filter(|(object, times)| unchanged.get(*object).map(Vec::len) != Some(times.len()))
        .filter_map(|(object, times)| {
            let is_awaited = !has_suggestion || !unchanged.contains_key(object);
            times.iter().copied().rfind(|at| is_awaited || *at <= now)
        })
        .chain(own_writes.map(|(at, _)| at))
        .max()?;
    let settled = (last_write + Span::secs(PROPAGATION_SECS)).clamp(now, limit.max(now));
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
fn write_times(
    mut run: Run,
    from: SimTime,
    until: SimTime,
) -> OrderedMap<(Kind, Str), Vec<SimTime>> {
    run.play_on(until.since(run.now().min(until)));
    let mut times: OrderedMap<_, Vec<SimTime>> = OrderedMap::new();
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

impl App {
    /// Stops a jump that the student began before returning to a lesson's prompt. A command then runs at the
    /// time on the screen, and does not block the dashboard until the jump ends.
    pub(in crate::app) fn stop_seek_at_lesson_prompt(&mut self) {
        let is_idle = self.lessons.is_in_kubectl_step(&self.ui, &self.kubectl)
            && !self.kubectl.has_running_command()
            && self.lessons.guide.as_ref().is_some_and(|guide| !guide.phase.is_seeking());
        let session = self.ui.session.as_ref().filter(|session| is_idle && !session.playing);
        if session.is_some_and(|session| session.seek.is_some()) {
            self.ui.stop_playback();
        }
    }

    /// Plays at once what the clock of a lesson's prompt would play in real time: a blocking command, and
    /// then the effect of the student's change.
    #[doc(hidden)]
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
            self.tick(Span::millis(4));
        }
        let is_settling = self
            .lessons
            .guide
            .as_ref()
            .is_some_and(|guide| guide.change_playback.started_at.is_some());
        if let Some(session) = self.ui.session.as_mut().filter(|_| is_settling)
            && let Some(until) = session.stop_at
        {
            let until = until.max(session.now());
            session.stop();
            session.timeline_mut().seek(until);
            self.tick(Span::ZERO);
        }
    }
}
