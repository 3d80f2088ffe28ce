//! An open incident: one running cluster, the prompt's own words, and the journal of its writes.
//!
//! Invariant: the verdict comes from the journal alone, and only API requests reach the journal.

use std::sync::Arc;

use crate::course::grading_texts::GradingMessage;
use crate::course::{Submission, incident_journal};
use crate::dashboard::app::Effect;
use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::open_scenario_state::{Opened, Stage};
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::exercise_panel::Standing;
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::screen_model::Focus;
use crate::kernel::{SimTime, Span};
use crate::texts::incidents::Incidents;
use crate::texts::{Key as _, fold};

use super::Exercises;

/// The hint with which the views open; they tell causes.
const VIEWS_OPEN_AT: u64 = 3;
/// How far the run reaches at first; it is extended when it gets there.
const HORIZON: Span = Span::mins(30);
/// The clock stops this long after the last command, since every verdict replays all of the time.
const IDLE_MAX: Span = Span::mins(2);
/// The longest `sleep`.
const SLEEP_MAX: Span = Span::mins(10);

/// Commands that change the run by other means than kubectl, or leave it for another.
const NOT_KUBECTL: [Command; 6] = [
    Command::Menu,
    Command::Fork,
    Command::Branches,
    Command::Seeds,
    Command::Save,
    Command::Compare,
];
/// Commands that show the run, besides the keys of the views.
const REVEALING: [Command; 12] = [
    Command::Layer,
    Command::LastView,
    Command::List,
    Command::Panel,
    Command::Why,
    Command::Raw,
    Command::Goto,
    Command::Marks,
    Command::NextFact,
    Command::PreviousFact,
    Command::Filter,
    Command::Out,
];

/// The journal, as far as the running cluster has been written into it.
#[derive(Debug, Default)]
pub(super) struct Journal {
    text: String,
    clock: SimTime,
    /// How many of the timeline's actions are in it.
    recorded: usize,
    /// The last command line, until one of its writes is recorded, and when it was typed.
    command: String,
    typed_at: SimTime,
    /// The text that is being checked.
    checked: Option<String>,
}

impl Exercises {
    pub(super) fn is_in_incident(&self) -> bool {
        self.sitting.as_ref().is_some_and(|sitting| sitting.exercise.incident.is_some())
    }

    /// Whether nothing but kubectl may show the cluster.
    pub(crate) fn is_sealed(&self) -> bool {
        let record =
            self.sitting.as_ref().and_then(|it| self.progress.exercises.get(&it.exercise.id));
        self.is_in_incident() && !self.is_done() && record.is_none_or(|it| it.hint < VIEWS_OPEN_AT)
    }

    /// The headline while the learner has a cause to find: in an incident, or before a first attempt.
    pub(crate) fn unsought_cause(&self, ui: &UiState) -> Option<Headline> {
        let (sitting, stage) = (self.sitting.as_ref()?, ui.stage.as_ref()?);
        let is_untried = sitting.is_untried && stage.focus == Focus::Task && !self.is_in_incident();
        let key = if self.is_sealed() {
            Incidents::Headline
        } else {
            is_untried.then_some(Incidents::Untried)?
        };
        Some(Headline { says: key.text(ui.look.lang).to_owned(), ..Headline::default() })
    }

    /// Refuses a command that an incident does not allow, and says why.
    pub(crate) fn refuses_in_incident(&self, ui: &mut UiState, command: Command) -> bool {
        let reveals = matches!(command, Command::View(_)) || REVEALING.contains(&command);
        let key = if self.is_in_incident() && NOT_KUBECTL.contains(&command) {
            Incidents::OnlyKubectl
        } else if self.is_sealed() && reveals && ui.stage.is_some() {
            Incidents::Sealed
        } else {
            return false;
        };
        ui.tell(Role::Unknown, key.fill(ui.look.lang, &[("rung", VIEWS_OPEN_AT.to_string())]));
        true
    }

    /// Shows the verdict on a journal. The cluster runs on, unless the journal is another than its own.
    pub(super) fn show_incident(&mut self, ui: &mut UiState, kubectl: &mut Prompt, is_asked: bool) {
        let Some(sitting) = &mut self.sitting else { return };
        let Standing::Judged(attempt) = &sitting.standing else { return };
        let Submission::Scenario(both) = &attempt.work else { return };
        let (verdict, journal) = (attempt.verdict.clone(), &mut sitting.journal);
        let is_own = journal.checked.take().is_some_and(|it| it == sitting.text)
            || journal.text == sitting.text;
        if ui.stage.is_none() || !is_own {
            let clock = both.0.until;
            let mut plan = incident_journal::live_plan(&both.0, clock + HORIZON);
            plan.title.clone_from(&sitting.exercise.title);
            *journal = Journal {
                text: sitting.text.clone(),
                clock,
                typed_at: clock,
                ..Journal::default()
            };
            let (name, lesson) =
                (sitting.exercise.desk_file(), Some(sitting.exercise.chapter.clone()));
            // The judge has built this very cluster: it is not refused here.
            let Ok(mut stage) =
                Stage::new(Opened { name, text: None, plan: Arc::new(plan), lesson })
            else {
                return;
            };
            stage.branches.iter_mut().for_each(|branch| branch.given = None);
            stage.timeline_mut().seek(clock);
            stage.focus = Focus::Task;
            ui.stage = Some(Box::new(stage));
            ui.opened += 1;
            kubectl.reset();
            kubectl.open_kubectl(ui, self.prompt_greeting());
            self.print_task(ui, kubectl);
            self.resume_incident(ui);
        }
        if verdict.passed() {
            kubectl.close();
            ui.set_playing(false);
        } else if is_asked {
            for line in &verdict.lines {
                let role = if line.held { Role::Good } else { Role::Bad };
                let seen = if line.held || line.seen.is_empty() {
                    String::new()
                } else {
                    format!(" ({})", line.seen)
                };
                let text = Text::state(role, format!("{}{seen}", line.demand), ui.look.ascii);
                kubectl.remark(role, &text.letters());
            }
            verdict.note.iter().for_each(|(_, note)| kubectl.remark(Role::Warning, note));
        }
        if let (Some(stage), Some(sitting)) = (&mut ui.stage, &self.sitting) {
            stage.task_pane = sitting.pane.clone();
        }
    }

    /// Prints the task at the prompt, which covers the panel on a small screen.
    pub(super) fn print_task(&self, ui: &UiState, kubectl: &mut Prompt) {
        let Some(sitting) = &self.sitting else { return };
        let text = sitting.exercise.text().trim_start_matches("# ").replace('`', "");
        let (title, task) = text.split_once('\n').unwrap_or_default();
        kubectl.print_section(title, task);
        kubectl.note(Role::Faint, Incidents::AtPrompt.text(ui.look.lang));
    }

    /// Carries out a word of the prompt that is not kubectl's; false for a line that is.
    pub(crate) fn incident_line(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut Prompt,
        line: &str,
    ) -> bool {
        if !self.is_in_incident() {
            return false;
        }
        self.resume_incident(ui);
        let (lang, (word, rest)) = (ui.look.lang, line.split_once(' ').unwrap_or((line, "")));
        let word = fold(word);
        if !["check", "denetle", "hint", "ipucu", "task", "gorev", "sleep"].contains(&word.as_str())
        {
            self.sitting.iter_mut().for_each(|it| it.journal.command = format!("kubectl {line}"));
            return false;
        }
        kubectl.echo(line);
        match (word.as_str(), incident_journal::parse_sleep_duration(rest), &mut ui.stage) {
            ("check" | "denetle", ..) => {
                kubectl.note(Role::Faint, Incidents::Checking.text(lang));
                self.record_incident(ui, true);
            }
            ("hint" | "ipucu", ..) => self.next_hint(ui),
            ("sleep", Some(span), Some(stage)) => {
                let at = (stage.now() + span.min(SLEEP_MAX)).min(stage.timeline().end());
                stage.timeline_mut().seek(at);
                self.resume_incident(ui);
                self.record_incident(ui, false);
            }
            ("sleep", ..) => {
                kubectl.remark(Role::Warning, GradingMessage::InvalidDuration.text(lang))
            }
            _ => self.print_task(ui, kubectl),
        }
        true
    }

    /// Lets the clock run from the present.
    fn resume_incident(&mut self, ui: &mut UiState) {
        self.leave_the_past(ui);
        if let (Some(stage), Some(sitting)) = (&ui.stage, &mut self.sitting) {
            sitting.journal.typed_at = stage.now();
        }
        ui.set_speed(1);
        ui.set_playing(true);
    }

    /// Nothing may be written before what the journal holds.
    pub(crate) fn leave_the_past(&self, ui: &mut UiState) {
        let (Some(stage), Some(sitting)) = (&mut ui.stage, &self.sitting) else { return };
        if sitting.exercise.incident.is_some() && stage.now() < sitting.journal.clock {
            stage.stop();
            stage.timeline_mut().seek(sitting.journal.clock);
        }
    }

    /// After a key, a tick or a request: records new writes, and looks after the clock.
    pub(crate) fn tend_incident(&mut self, ui: &mut UiState, kubectl: &Prompt) {
        let (is_sealed, is_used) = (self.is_sealed(), ui.is_served() || kubectl.is_waiting());
        let (Some(stage), Some(sitting)) = (&mut ui.stage, &mut self.sitting) else { return };
        if sitting.exercise.incident.is_none() {
            return;
        }
        // As a served run, it is not played ahead and gets a later end when it needs one.
        (stage.is_served, stage.saved) = (true, true);
        stage.extend("");
        if is_sealed {
            stage.focus = Focus::Task;
        }
        let journal = &mut sitting.journal;
        if is_used || stage.playing && stage.now() > journal.typed_at + IDLE_MAX {
            journal.typed_at = stage.now();
            stage.playing &= is_used;
        }
        if stage.timeline().actions().len() > journal.recorded {
            self.record_incident(ui, false);
        }
    }

    /// Has the host write the journal up to now, and judge it if `is_checked`.
    fn record_incident(&mut self, ui: &mut UiState, is_checked: bool) {
        let (Some(stage), Some(sitting)) = (&ui.stage, &mut self.sitting) else { return };
        let (journal, actions) = (&mut sitting.journal, stage.timeline().actions());
        let (command, new) =
            (std::mem::take(&mut journal.command), actions.iter().skip(journal.recorded));
        journal.text = incident_journal::append_requests(
            &journal.text,
            &command,
            new,
            (journal.clock, stage.now()),
        );
        (journal.clock, journal.recorded) = (journal.clock.max(stage.now()), actions.len());
        let (file, text) = (sitting.exercise.desk_file(), journal.text.clone());
        if is_checked {
            journal.checked = Some(text.clone());
        }
        ui.effects.push(if is_checked {
            Effect::Write { file, text }
        } else {
            Effect::Journal { file, text }
        });
    }
}
