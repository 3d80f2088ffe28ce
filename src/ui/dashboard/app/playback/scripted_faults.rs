//! Announces the scenario's own faults once the user has changed the run, because the two add up.

use crate::dashboard::app::App;
use crate::dashboard::app::menus::action_menu::is_fault;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::page_model::Role;
use crate::kernel::{SimTime, Span};
use crate::narration::number_format::compact_timestamp;
use crate::scenario::plan::PlannedStep;
use crate::scenario::steps::action_label;
use crate::ui_texts::dashboard::views::election::ScriptedFaultText;
use crate::ui_texts::{Key as _, Lang};

/// How long before a scripted fault the clock stops. The margin leaves time for a few requests.
const STOP_MARGIN: Span = Span::millis(500);

fn describe_fault(key: ScriptedFaultText, step: &PlannedStep, lang: Lang) -> String {
    let action = &step.action.value;
    let fault = match step.note.is_empty() {
        true => format!("{} {}", action_label(action.word(), lang), action.whom()),
        false => step.note.clone(),
    };
    key.fill(lang, &[("at", compact_timestamp(lang, step.at)), ("fault", fault)])
}

impl OpenScenario {
    fn first_scripted_fault_after(&self, at: SimTime) -> Option<&PlannedStep> {
        let steps = self.timeline().run().plan().steps.iter().filter(|_| !self.is_unsolved);
        steps
            .filter(|step| step.at > at && is_fault(step.action.value.word()))
            .min_by_key(|step| step.at)
    }

    pub(in crate::app) fn stop_before_scripted_fault(
        &self,
        lang: Lang,
    ) -> Option<(SimTime, String)> {
        let step = self.first_scripted_fault_after(self.now() + STOP_MARGIN)?;
        let notice = describe_fault(ScriptedFaultText::StoppedBefore, step, lang);
        Some((step.at.saturating_sub(STOP_MARGIN), notice))
    }

    pub(in crate::app) fn imminent_fault_notice(&self, lang: Lang) -> Option<String> {
        let step = self.first_scripted_fault_after(self.now())?;
        (step.at <= self.now() + STOP_MARGIN)
            .then(|| describe_fault(ScriptedFaultText::StoppedBefore, step, lang))
    }

    /// The scenario's faults that follow the user's first fault. An unsolved exercise keeps them secret.
    pub(in crate::app) fn later_scripted_faults(&self) -> impl Iterator<Item = &PlannedStep> {
        let mut actions = self.timeline().actions().iter().filter(|_| !self.is_unsolved);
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
    /// Names the latest fault that the scenario has added to the user's, or else the next one.
    #[doc(hidden)]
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

    /// The time at which the clock stops when it plays after the student's change, and the announcement of the
    /// scripted fault that follows. Once the clock has reached that time, this returns the next such stop.
    #[doc(hidden)]
    pub fn stop_before_scripted_fault(&self) -> Option<(SimTime, String)> {
        self.ui.session.as_ref()?.stop_before_scripted_fault(self.ui.display.lang)
    }

    /// The announcement of a scripted fault whose stop the clock has reached, and which has yet to happen.
    #[doc(hidden)]
    pub fn imminent_fault_notice(&self) -> Option<String> {
        self.ui.session.as_ref()?.imminent_fault_notice(self.ui.display.lang)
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
