//! Removes the scenario's later steps from a lesson's run. Where they stay, announces them once the user has
//! changed the run, because the two add up.

use crate::course::script_end::cut_script;
use crate::dashboard::app::App;
use crate::dashboard::app::host::workbench_access::is_etcdctl_read;
use crate::dashboard::app::menus::action_menu::is_fault;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::page_model::Role;
use crate::kernel::{SimTime, Span, StableSort as _};
use crate::narration::fact_sentence::describe_target;
use crate::narration::number_format::compact_timestamp;
use crate::scenario::plan::PlannedStep;
use crate::scenario::steps::{StepEffect, action_label};
use crate::ui_texts::dashboard::views::election::ScriptedFaultText;
use crate::ui_texts::{Key as _, Lang};

/// How long before a scripted step the clock stops. The margin leaves time for a few requests.
const STOP_MARGIN: Span = Span::millis(500);

/// A step's note or, if it has none, its action and target in plain words.
fn step_name(step: &PlannedStep, lang: Lang) -> String {
    if !step.note.is_empty() {
        return step.note.clone();
    }
    let action = &step.action.value;
    if let Some(command) = action.typed_command() {
        return command.to_owned();
    }
    let target = describe_target(&action.subject(), lang);
    format!("{} {target}", action_label(action.word(), lang)).trim_end().to_owned()
}

fn describe_fault(key: ScriptedFaultText, step: &PlannedStep, lang: Lang) -> String {
    key.fill(lang, &[("at", compact_timestamp(lang, step.at)), ("fault", step_name(step, lang))])
}

/// A step of the scenario or, if `at` is later than that step, the end of its fault.
struct ScriptedStep<'plan> {
    at: SimTime,
    step: &'plan PlannedStep,
}

impl ScriptedStep<'_> {
    fn describe(&self, key: ScriptedFaultText, lang: Lang) -> String {
        let mut step = step_name(self.step, lang);
        if self.at > self.step.at {
            step = ScriptedFaultText::Ends.fill(lang, &[("fault", step)]);
        }
        key.fill(lang, &[("at", compact_timestamp(lang, self.at)), ("step", step)])
    }
}

impl OpenScenario {
    /// Removes the scenario's steps after `at`. If there are any, the run starts again at time zero.
    pub(in crate::app) fn end_script_at(&mut self, at: SimTime) {
        let source = self.live.current_branch().source();
        let Some(cut) = cut_script(self.timeline().run().plan(), source, at) else { return };
        // Cannot fail: this cluster has been built before.
        let _ = self.live.restart(cut.plan, cut.text);
        self.stop();
    }

    /// The scenario's changes and recoveries after `after`, including the end of each fault that has a duration.
    /// An unsolved exercise keeps them secret.
    fn scripted_steps(&self, after: SimTime) -> Vec<ScriptedStep<'_>> {
        let mut steps = Vec::new();
        for step in self.timeline().run().plan().steps.iter().filter(|_| !self.spoilers.is_unsolved)
        {
            steps.push(ScriptedStep { at: step.at, step });
            if let StepEffect::Begins { lasting: Some(lasting), .. } = step.action.value.effect() {
                steps.push(ScriptedStep { at: step.at + lasting.0, step });
            }
        }
        steps.retain(|next| next.at > after && !is_etcdctl_read(&next.step.action.value));
        steps.stable_sort_by_key(|next| next.at);
        steps
    }

    /// The time at which the clock stops for the first scripted step after `after`, and its announcement.
    pub(in crate::app) fn stop_before_scripted_step(
        &self,
        after: SimTime,
        lang: Lang,
    ) -> Option<(SimTime, String)> {
        let next = self.scripted_steps(after).into_iter().next()?;
        Some((
            next.at.saturating_sub(STOP_MARGIN),
            next.describe(ScriptedFaultText::StoppedBefore, lang),
        ))
    }

    /// A sentence for each scripted step between `since` and the cursor.
    pub(in crate::app) fn scripted_steps_since(&self, since: SimTime, lang: Lang) -> Vec<String> {
        let passed = self.scripted_steps(since).into_iter().filter(|step| step.at <= self.now());
        passed.map(|step| step.describe(ScriptedFaultText::Meanwhile, lang)).collect()
    }

    /// The scenario's faults that follow the user's first fault. An unsolved exercise keeps them secret.
    pub(in crate::app) fn later_scripted_faults(&self) -> impl Iterator<Item = &PlannedStep> {
        let mut actions = self.timeline().actions().iter().filter(|_| !self.spoilers.is_unsolved);
        let first_fault =
            actions.find(|(_, action)| is_fault(action.action.word())).map(|(at, _)| at);
        let steps = self.timeline().run().plan().steps.iter();
        steps.filter(move |step| {
            first_fault.is_some_and(|first_fault| first_fault < step.at)
                && is_fault(step.action.value.word())
        })
    }
}

impl App {
    /// Removes the scenario's steps after `at` from a run that the user has not changed yet.
    pub fn end_script_at(&mut self, at: SimTime) {
        if let Some(session) = &mut self.ui.session {
            session.end_script_at(at);
        }
    }

    /// Names the latest fault that the scenario has added to the user's, or else the next one.
    pub fn scripted_fault_notice(&self) -> Option<String> {
        let session = self.ui.session.as_ref()?;
        let past = session.later_scripted_faults().filter(|step| step.at <= session.now());
        match past.max_by_key(|step| step.at) {
            Some(step) => {
                Some(describe_fault(ScriptedFaultText::Added, step, self.ui.display.lang))
            }
            None => self.next_scripted_fault_notice(),
        }
    }

    fn next_scripted_fault_notice(&self) -> Option<String> {
        let session = self.ui.session.as_ref()?;
        let ahead = session.later_scripted_faults().filter(|step| step.at > session.now());
        let step = ahead.min_by_key(|step| step.at)?;
        Some(describe_fault(ScriptedFaultText::Ahead, step, self.ui.display.lang))
    }

    /// The time at which the clock stops for the first scripted step that is more than `STOP_MARGIN` ahead.
    pub fn next_scripted_stop(&self) -> Option<SimTime> {
        let session = self.ui.session.as_ref()?;
        let next = session.scripted_steps(session.now() + STOP_MARGIN).into_iter().next()?;
        Some(next.at.saturating_sub(STOP_MARGIN))
    }

    /// The announcement of a scripted step whose stop the clock has reached, and which has yet to happen.
    pub fn imminent_step_notice(&self) -> Option<String> {
        let session = self.ui.session.as_ref()?;
        let (at, notice) =
            session.stop_before_scripted_step(session.now(), self.ui.display.lang)?;
        (at <= session.now()).then_some(notice)
    }

    /// Warns of the next scripted fault. Called after the user has injected a fault.
    pub(in crate::app) fn announce_next_scripted_fault(&mut self) {
        if let Some(text) = self.next_scripted_fault_notice() {
            self.ui.notify(Role::Warning, text);
        }
    }

    /// Names the scripted fault at which playback has paused, if there is one.
    pub(in crate::app) fn announce_current_scripted_fault(&mut self) {
        let Some(session) = &self.ui.session else { return };
        if session.later_scripted_faults().any(|step| step.at == session.now())
            && let Some(text) = self.scripted_fault_notice()
        {
            self.ui.notify(Role::Warning, text);
        }
    }
}
