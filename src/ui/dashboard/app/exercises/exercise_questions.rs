//! Prompts for the answers to an exercise's questions and writes them into the learner's file.

use crate::course::exercise_schema::{ExerciseQuestion, ExpectedAnswer};
use crate::course::prediction_checks::shuffled_options;
use crate::course::typed_answers::parse_quantity;
use crate::dashboard::app::HostEffect;
use crate::dashboard::app::menus::prompt_actions::MenuAction;
use crate::dashboard::app::menus::prompt_overlay::{MenuItem, PromptKind, PromptOverlay};
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::GradingStatus;
use crate::dashboard::page_model::{Role, Text};
use crate::kernel::OrderedSet;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::escaping::quote_ron_string;

use super::Exercises;
use super::open_exercise::ExerciseSession;

impl PromptOverlay {
    pub(in crate::app) fn has_answer(&self) -> bool {
        matches!(self.kind, PromptKind::Answer(_))
            && (self.selected.is_some() || !self.typed.is_empty())
    }
}

impl Exercises {
    pub(super) fn has_unanswered_question(&self) -> bool {
        let status = self.exercise_session.as_ref().map(|session| &session.status);
        let Some(GradingStatus::Judged(attempt)) = status else { return false };
        !attempt.verdict.open.is_empty()
    }

    pub(crate) fn has_questions(&self) -> bool {
        self.exercise_session.as_ref().is_some_and(|session| session.exercise.kind.answers())
    }

    pub(crate) fn question_name<'a>(&'a self, name: &'a str, file: &str) -> &'a str {
        self.exercise_session.as_ref().map_or(name, |session| session.exercise.name_in(name, file))
    }

    /// Opens an input line for a question, with a list of its choices. The answer is written to the learner's file.
    pub(super) fn prompt_for_answer(&self, ui: &mut UiState, name: &str) {
        let lang = ui.display.lang;
        let question = |session: &ExerciseSession| {
            session.exercise.questions.iter().find(|question| question.name == name).cloned()
        };
        let Some(question) = self.exercise_session.as_deref().and_then(question) else { return };
        let choices =
            self.exercise().map(|exercise| exercise.choices(&question)).unwrap_or_default();
        let help = match &question.is {
            ExpectedAnswer::Measure(_) | ExpectedAnswer::Count(_) | ExpectedAnswer::Near(_)
                if question.unit != "s" =>
            {
                ExercisePanelText::AnswerCount
            }
            ExpectedAnswer::First(_)
            | ExpectedAnswer::Measure(_)
            | ExpectedAnswer::Count(_)
            | ExpectedAnswer::Near(_) => ExercisePanelText::AnswerNumber,
            ExpectedAnswer::Text(expected) if expected.is.parse::<u64>().is_ok() => {
                ExercisePanelText::AnswerCount
            }
            ExpectedAnswer::Text(_) => ExercisePanelText::AnswerWord,
            ExpectedAnswer::Order(_) => ExercisePanelText::AnswerOrder,
        };
        let (title, label) =
            (ExercisePanelText::AnswerTitle.text(lang), ExercisePanelText::AnswerLabel.text(lang));
        let help =
            if choices.is_empty() { help.text(lang) } else { GuidedPathText::ChooseOne.text(lang) };
        let item = |(number, word): (usize, String)| {
            let label = Text::new(Role::Key, format!("{number}) ")).and(Role::Plain, word.as_str());
            MenuItem::new(
                label,
                Text::default(),
                MenuAction::Answer { question: name.to_owned(), word },
            )
        };
        let items = (1..).zip(choices).map(item).collect();
        ui.open_prompt_with_title(PromptKind::Answer(name.to_owned()), title, Some(label), items);
        if let Some(overlay) = &mut ui.overlay {
            overlay.text = vec![Text::plain(question.ask.as_str())];
            if let ExpectedAnswer::Order(ordered) = &question.is {
                let offered = shuffled_options(&ordered.is).into_iter().enumerate();
                let line = |(index, word): (usize, String)| {
                    let args = [("number", (index + 1).to_string()), ("word", word)];
                    Text::plain(ExercisePanelText::Offered.fill(lang, &args))
                };
                overlay.text.extend(offered.map(line));
            }
            overlay.text.push(Text::new(Role::Faint, help));
        }
    }

    /// Errors: the question does not exist or expects another type of answer.
    pub(crate) fn answer_question(
        &mut self,
        ui: &mut UiState,
        name: &str,
        input: &str,
    ) -> Result<(), String> {
        let lang = ui.display.lang;
        let Some(session) = &self.exercise_session else { return Ok(()) };
        let unwritable = || ui.words().text(ExercisePanelText::AnswerUnwritable);
        let question = session.exercise.questions.iter().find(|question| question.name == name);
        let question = question.ok_or_else(unwritable)?;
        // The number of a choice arrives as text if it was pasted, or typed in plain mode.
        let choices = session.exercise.choices(question);
        let choice =
            input.parse::<usize>().ok().and_then(|number| choices.get(number.checked_sub(1)?));
        let input = choice.map_or(input, String::as_str);
        session.exercise.check_choice(question, input)?;
        let value = parse_answer(question, input).map_err(|message| {
            let count = match &question.is {
                ExpectedAnswer::Order(ordered) => ordered.is.len(),
                ExpectedAnswer::First(_)
                | ExpectedAnswer::Measure(_)
                | ExpectedAnswer::Count(_)
                | ExpectedAnswer::Near(_)
                | ExpectedAnswer::Text(_) => 1,
            };
            message.fill(lang, &[("count", count.to_string())])
        })?;
        let (file, name) = (session.exercise.desk_file(), name.to_owned());
        ui.effects.push(HostEffect::Answer { file, name, value });
        Ok(())
    }
}

/// Converts user input to the value to write to the answer file.
///
/// Errors: a message that names the expected type of answer.
fn parse_answer(question: &ExerciseQuestion, input: &str) -> Result<String, ExercisePanelText> {
    let quoted = |word: &str| quote_ron_string(word.trim());
    match &question.is {
        ExpectedAnswer::Order(ordered) => {
            let offered = shuffled_options(&ordered.is);
            // A number selects the option with that number.
            let word = |part: &str| {
                let number =
                    part.trim().parse::<usize>().ok().and_then(|number| number.checked_sub(1));
                number.map_or_else(
                    || Some(part.trim().to_owned()),
                    |index| offered.get(index).cloned(),
                )
            };
            // Commas between numbers are optional: `3 1 2`, or `312` with fewer than ten options.
            let spaced: String = match input.split_whitespace().collect::<Vec<_>>().as_slice() {
                _ if !input.chars().all(|ch| ch.is_ascii_digit() || ch == ' ') => input.into(),
                [digits] if offered.len() < 10 => {
                    digits.chars().map(String::from).collect::<Vec<_>>().join(",")
                }
                numbers => numbers.join(","),
            };
            let words: Option<Vec<String>> = spaced.split(',').map(word).collect();
            let words = words.ok_or(ExercisePanelText::WantsWords)?;
            let unique: OrderedSet<&String> = words.iter().collect();
            if words.len() != ordered.is.len() || unique.len() != words.len() {
                return Err(ExercisePanelText::WantsWords);
            }
            let words: Vec<String> = words.iter().map(|word| quoted(word)).collect();
            Ok(format!("[{}]", words.join(", ")))
        }
        ExpectedAnswer::Text(expected)
            if expected.is.parse::<u64>().is_ok() && !input.contains(char::is_numeric) =>
        {
            Err(ExercisePanelText::WantsNumber)
        }
        ExpectedAnswer::Text(_) => Ok(quoted(input)),
        ExpectedAnswer::First(_)
        | ExpectedAnswer::Measure(_)
        | ExpectedAnswer::Count(_)
        | ExpectedAnswer::Near(_) => {
            // Default to seconds, because a teacher may omit the unit in a question about a duration.
            let unit = if question.unit.is_empty() { "s" } else { &question.unit };
            let number = parse_quantity(input, unit).filter(|number| *number >= 0.0);
            number.map(|number| number.to_string()).ok_or(ExercisePanelText::WantsNumber)
        }
    }
}
