//! The clock of the open run, and the faults that the student injects.
//!
//! In an incident, the dashboard advances the clock instead of this module, because the time must be recorded
//! in the incident's journal.

use prova_dashboard::fault_toggles::{STEP_GAP, aftermath_span, scaling_stop};
use prova_figures::format_clock;
use prova_kernel::{SimTime, Span};
use prova_prompt_shell::{Status, next_job_turn};
use prova_ui_texts::Key as _;
use serde_json::{Value, json};

use super::opening::PLAYBACK_SECS;
use super::request::{Moment, Script};
use super::{Source, Step, Workbench};
use crate::texts::WebMessage;

/// The tick intervals in real time: during an animation, while a command waits, and for an incident's clock.
const FRAME_MILLIS: u64 = 80;
const POLL_MILLIS: u64 = 200;
const CLOCK_MILLIS: u64 = 2_000;
/// The playback speeds, in virtual milliseconds per second: while a command waits, after a write, and after a
/// fault is injected on the map. The last is the fastest, because a failed node's pods are replaced only
/// after six minutes.
const WAITING_PACE: u64 = 10_000;
const WRITE_PACE: u64 = 2_000;
const FAULT_PACE: u64 = 28_000;

pub(super) fn time_of(millis: u64) -> SimTime {
    SimTime::from_nanos(millis.saturating_mul(1_000_000))
}

/// Converts a time to milliseconds. Rounds up, so that seeking to the result includes the events at `at`.
pub(super) fn millis_of(at: SimTime) -> u64 {
    at.as_nanos().div_ceil(1_000_000)
}

impl Workbench {
    pub(super) fn now(&self) -> SimTime {
        self.host.app.timeline().map_or(SimTime::ZERO, |(_, timeline)| timeline.cursor().at)
    }

    pub(super) fn end(&self) -> SimTime {
        self.host.app.timeline().map_or(SimTime::ZERO, |(_, timeline)| timeline.end())
    }

    pub(super) fn steps(&self) -> Vec<Step> {
        let actions = self
            .host
            .app
            .timeline()
            .into_iter()
            .flat_map(|(_, timeline)| timeline.actions().iter());
        actions.map(|(at, action)| (at.as_nanos(), action.words.clone())).collect()
    }

    pub(super) fn replace_steps(&mut self, steps: &[Step], end: SimTime) -> Result<(), String> {
        self.host.app.replace_actions(steps, end)?;
        self.forget_derived_runs();
        self.open.known_steps = self.steps();
        self.open.undo_counts.retain(|count| *count < steps.len());
        Ok(())
    }

    /// Drops the fork and the other state derived from the run's steps. Called when the steps have changed.
    fn forget_derived_runs(&mut self) {
        if self.close_fork().is_some() {
            self.open.spec.from = self.open.spec.from.min(millis_of(self.now()));
        }
        (self.open.spec.whole_chart, self.open.has_rewritten_past) = (None, false);
    }

    fn has_script_begun(&self) -> bool {
        let timeline = self.host.app.timeline();
        timeline.is_some_and(|(_, line)| {
            line.run().plan().steps.iter().any(|step| step.at <= self.now())
        })
    }

    fn is_command_waiting(&self) -> bool {
        matches!(self.host.app.shell_status(), Status::Waiting(_) | Status::Sleeping(_))
    }

    pub(super) fn wake_millis(&self) -> Option<u64> {
        let app = &self.host.app;
        if app.is_chasing()
            || self.open.is_stale
            || self.next_unchecked_part().is_some()
            || self.is_fork_behind()
            || app.is_prompt_busy()
            || self.host.grader.is_awaited_or_reviewing()
        {
            Some(0)
        } else if self.open.is_playing {
            Some(if self.shows_picture { FRAME_MILLIS } else { POLL_MILLIS })
        } else if self.is_command_waiting() {
            Some(POLL_MILLIS)
        } else {
            app.is_playing().then_some(CLOCK_MILLIS)
        }
    }

    pub(super) fn tick(&mut self, millis: u64) {
        let millis = millis.min(CLOCK_MILLIS);
        let (is_waiting, now) = (self.is_command_waiting(), self.now());
        let after =
            |pace: u64| {
                time_of(millis_of(now).saturating_add(
                    pace.saturating_mul(millis.min(2 * POLL_MILLIS)).div_ceil(1_000),
                ))
            };
        let host = &mut self.host;
        if host.app.is_chasing() {
            host.app.tick(Span::ZERO);
            host.charge_link_step_budget(host.app.steps_per_tick());
        } else if host.grader.is_awaited_or_reviewing() {
            host.grader.grade_next_seed(&mut host.app, &host.store, true);
        } else if host.app.is_playing() {
            host.app.tick(Span::millis(millis));
        } else if is_waiting {
            self.advance_for_command(after(WAITING_PACE));
        } else if self.open.is_playing && self.open.hold_millis > millis {
            self.open.hold_millis -= millis;
        } else if self.open.is_playing {
            self.find_result_before(after(self.open.spec.pace));
            let until = time_of(self.open.spec.until).min(self.end());
            let result = self.open.result_at.filter(|at| now < *at && !self.is_changed());
            let until = result.map_or(until, |at| at.min(until));
            let stop = self.host.app.next_scripted_stop().filter(|_| self.is_changed());
            let until = self.open.settles_at.or(stop).map_or(until, |at| at.min(until));
            let until = self.scaling_stop_after(now).map_or(until, |at| at.min(until));
            let to = after(self.pace_toward(result)).min(until).max(now);
            if self.open.spec.kind == "raft" && self.shows_picture {
                self.open.hold_millis = self.host.app.advance_to_election_step(to).as_millis();
            } else {
                self.play_to(to);
            }
            // An election that the student has caused ends on its finished diagram.
            let is_decided = self.open.hold_millis > 0
                && self.is_changed()
                && self.host.app.is_at_election_result();
            let is_scaled = self.scaling_stop_after(now).is_some_and(|at| at <= self.now());
            self.open.is_playing = self.now() < until && !is_decided && !is_scaled;
        } else if host.app.is_prompt_busy() {
            host.app.advance_to(now);
        } else if host.app.advance_replays() {
            self.open.drawn = None;
        }
    }

    /// Advances the clock. A background job, such as a request loop, gets each of its turns on the way.
    fn play_to(&mut self, to: SimTime) {
        while self.host.app.has_background_write() {
            let (before, turn) = (self.now(), next_job_turn(self.now()));
            if turn > to {
                break;
            }
            self.host.app.advance_to(turn);
            if self.now() <= before || next_job_turn(turn) > to {
                return;
            }
        }
        self.host.app.advance_to(to);
    }

    /// Whether the open run is a lesson's step whose buttons change the load of an autoscaler.
    fn is_scaling_step(&self) -> bool {
        let Source::Scene(source) = &self.open.source else { return false };
        source.script == Script::Cut && !source.buttons.is_empty() && self.open.spec.kind == "chart"
    }

    fn scaling_stop_after(&self, after: SimTime) -> Option<SimTime> {
        let (_, timeline) = self.host.app.timeline().filter(|_| self.is_scaling_step())?;
        scaling_stop(timeline.run(), after)
    }

    /// The playback speed. A stage in slow motion speeds up after its end, because its result may be far ahead.
    fn pace_toward(&self, result: Option<SimTime>) -> u64 {
        if let (Source::Scene(request), Some(result)) = (&self.open.source, result)
            && let Some(Moment::Millis(end)) = request.until
            && millis_of(self.now()) >= end
        {
            return self.open.spec.pace.max(millis_of(result).saturating_sub(end) / PLAYBACK_SECS);
        }
        self.open.spec.pace
    }

    fn advance_for_command(&mut self, to: SimTime) {
        if !self.host.app.extend_run() && self.now() >= self.end() {
            self.host.app.stop_shell_command();
            return self.host.warn(WebMessage::RunOver.text(self.host.lang()).to_owned());
        }
        self.host.app.advance_to(to);
    }

    pub(super) fn set_playing(&mut self, is_on: bool) {
        if self.host.app.is_in_incident() {
            return self.host.app.set_playing(is_on);
        }
        (self.open.hold_millis, self.open.is_following) = (0, false);
        self.open.is_playing = is_on && self.host.app.timeline().is_some();
        if is_on && self.open.fault_notice.is_some() {
            self.play_aftermath();
        } else if is_on && millis_of(self.now()) >= self.open.spec.until {
            if self.open.is_touched && self.open.spec.until + 1 < millis_of(self.end()) {
                self.play_aftermath();
            } else {
                self.host.app.seek(time_of(self.open.spec.from), None);
            }
        }
    }

    pub(super) fn scrub(&mut self, millis: u64) {
        (self.open.is_playing, self.host.expected_digest) = (false, None);
        self.open.is_following = false;
        self.host.app.stop_shell_command();
        self.find_result_before(time_of(millis));
        self.host.app.seek(time_of(millis.min(self.open.spec.until)), None);
    }

    fn play_aftermath(&mut self) {
        let span = aftermath_span(Span::millis(self.open.spec.pace), self.is_scaling_step());
        let aftermath = millis_of(self.now()).saturating_add(span.as_millis());
        self.open.spec.until =
            self.open.spec.until.max(aftermath).min(millis_of(self.end()).saturating_sub(1));
        self.open.is_playing = true;
    }

    /// Changes the playback speed, unless the scene sets it explicitly.
    fn adapt_pace(&mut self, pace: u64) {
        if !matches!(&self.open.source, Source::Scene(shown) if shown.pace.is_some()) {
            self.open.spec.pace = pace;
        }
    }

    /// Moves the slider with the clock, and continues playback after a write so that its effect is visible.
    pub(super) fn follow_changes(&mut self) {
        self.open.spec.until = self.open.spec.until.max(millis_of(self.now()));
        let steps = self.steps();
        let imminent = self.host.app.imminent_step_notice().filter(|_| self.is_changed());
        if self.open.known_steps != steps && !self.host.app.is_in_incident() {
            let pairs = steps.iter().zip(&self.open.known_steps);
            let kept = pairs.take_while(|(new, old)| new == old).count();
            self.keep_discarded_steps(kept);
            self.open.known_steps = steps;
            self.forget_derived_runs();
            if self.host.app.has_changed_since(kept) {
                self.adapt_pace(WRITE_PACE);
                // A link and an exercise have no lesson, so their clock plays for a fixed time.
                if !matches!(self.open.source, Source::Scene(_)) {
                    self.play_aftermath();
                    self.open.is_playing = imminent.is_none();
                }
            }
        }
        self.follow_change_playback();
        let notice = imminent.filter(|_| !self.open.is_playing);
        if self.open.fault_notice != notice {
            (self.open.fault_notice, self.open.drawn) = (notice, None);
        }
    }

    /// Plays as far as a lesson in the terminal would after the student's own command.
    fn follow_change_playback(&mut self) {
        // The next command has ended a playback that is still marked as playing here.
        let is_playing =
            self.open.is_playing && self.open.settles_at.is_none_or(|at| self.now() < at);
        let until = self.host.app.change_playback_end(is_playing);
        if std::mem::replace(&mut self.open.settles_at, until) != until {
            self.open.is_playing = until.is_some();
            self.open.spec.until = self.open.spec.until.max(until.map_or(0, millis_of));
        }
    }

    pub(super) fn remove_script(&mut self) {
        self.host.app.remove_scripted_steps();
        self.open.is_unscripted = true;
    }

    pub(super) fn end_script_at(&mut self, at: SimTime) {
        self.host.app.end_script_at(at);
        self.open.script_end = Some(at);
    }

    /// Whether injecting this fault removes the scenario's scripted steps. Once the script has begun, only a
    /// node fault removes it. A recovery, or a fault on a pod that the script created, would make no sense
    /// without the script's effects.
    fn replaces_script(&self, fault: &[String]) -> bool {
        let Source::Scene(shown) = &self.open.source else { return false };
        let breaks_node = |step: &String| step.contains("node(") && !step.starts_with("recover");
        let is_first = !self.open.is_unscripted && !self.is_changed();
        shown.script == Script::Replaceable
            && is_first
            && (!self.has_script_begun() || fault.iter().all(breaks_node))
    }

    /// Injects or clears a fault. Any steps after the current time are discarded, as they are for an API
    /// write.
    pub(super) fn perform(&mut self, fault: &[String]) -> Result<(), String> {
        self.open.is_playing &= self.open.settles_at.is_none();
        self.follow_change_playback();
        let (now, mut steps) = (self.now(), self.steps());
        let replaces_script = self.replaces_script(fault);
        let rewrites_past = replaces_script && self.has_script_begun();
        if replaces_script {
            self.remove_script();
        }
        if replaces_script || steps.iter().any(|(at, _)| *at > now.as_nanos()) {
            steps.retain(|(at, _)| *at <= now.as_nanos());
            self.keep_discarded_steps(steps.len());
            self.replace_steps(&steps, self.end())?;
            self.host.app.seek(now, None);
        }
        self.finish_seek();
        self.begin_change();
        for step in fault {
            self.host.app.perform_step(step)?;
            if fault.len() > 1 {
                self.host.app.advance_to(self.now() + STEP_GAP);
            }
        }
        self.open.known_steps = self.steps();
        self.forget_derived_runs();
        self.open.has_rewritten_past = rewrites_past;
        let is_about_node = fault.iter().any(|step| step.contains("node("));
        self.adapt_pace(if is_about_node {
            FAULT_PACE
        } else {
            self.open.spec.pace.min(WRITE_PACE)
        });
        self.play_aftermath();
        Ok(())
    }

    /// Completes a pending seek, so that the student's next action happens at the intended time.
    pub(super) fn finish_seek(&mut self) {
        while self.host.app.is_chasing() && self.host.app.shell_status() == Status::Ready {
            self.tick(0);
        }
    }

    pub(super) fn is_changed(&self) -> bool {
        !self.host.app.is_in_incident() && self.steps() != self.open.given_steps
    }

    pub(super) fn player_view(&self) -> Value {
        let (app, spec) = (&self.host.app, &self.open.spec);
        let id = if let Source::Scene(shown) = &self.open.source { Some(&shown.id) } else { None };
        app.timeline().map_or(Value::Null, |_| {
            json!({
                "scene": id, "at": millis_of(self.now()), "from": spec.from, "until": spec.until,
                "clock": format_clock(self.host.lang(), self.now().since(SimTime::ZERO), spec),
                "playing": self.open.is_playing || app.is_playing(), "seeking": app.is_chasing(),
                "result": self.open.result_at.map(millis_of), "changed": self.is_changed(), "running": app.shell_status() != Status::Ready,
                "editing": app.shell_status() == Status::NeedsHost,
            })
        })
    }
}
