//! Prompts for the answers to an exercise's questions and writes them into the learner's file.

use crate::course::exercise_schema::{ExerciseQuestion, ExpectedAnswer};
use crate::course::prediction_checks::shuffled_options;
use crate::dashboard::app::Effect;
use crate::dashboard::app::prompt_overlay::Ask;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::Standing;
use crate::dashboard::page_model::{Role, Text};
use crate::kernel::OrderedSet;
use crate::scenario::scalar_types::Duration;
use crate::texts::dashboard::exercise_panel::Task as Say;
use crate::texts::{Key as _, Lang};

use super::Exercises;
use super::open_exercise::Sitting;

impl Exercises {
    /// Whether a question of the exercise waits for its answer.
    pub(super) fn is_unanswered(&self) -> bool {
        let standing = self.sitting.as_ref().map(|sitting| &sitting.standing);
        let Some(Standing::Judged(attempt)) = standing else { return false };
        !attempt.verdict.open.is_empty()
    }

    /// Whether the exercise asks questions.
    pub(super) fn has_answers(&self) -> bool {
        self.sitting.as_ref().is_some_and(|sitting| sitting.exercise.kind.answers())
    }

    pub(crate) fn question_in<'a>(&'a self, name: &'a str, file: &str) -> &'a str {
        self.sitting.as_ref().map_or(name, |sitting| sitting.exercise.name_in(name, file))
    }

    /// A question is answered in a line of input; the answer goes into the learner's file.
    pub(super) fn ask_answer(&self, ui: &mut UiState, name: &str) {
        let lang = ui.look.lang;
        let question = |sitting: &Sitting| {
            sitting.exercise.questions.iter().find(|question| question.name == name).cloned()
        };
        let Some(question) = self.sitting.as_deref().and_then(question) else { return };
        let task = self.sitting.as_ref().map_or("", |sitting| sitting.exercise.text());
        let choices = if let ExpectedAnswer::Text(worded) = &question.is {
            choices(task, &worded.is, lang)
        } else {
            None
        };
        let how = match &question.is {
            ExpectedAnswer::Measure(_) | ExpectedAnswer::Count(_) | ExpectedAnswer::Near(_)
                if question.unit.is_empty() =>
            {
                Say::AnswerCount
            }
            ExpectedAnswer::First(_)
            | ExpectedAnswer::Measure(_)
            | ExpectedAnswer::Count(_)
            | ExpectedAnswer::Near(_) => Say::AnswerNumber,
            ExpectedAnswer::Text(worded) if worded.is.parse::<u64>().is_ok() => Say::AnswerCount,
            ExpectedAnswer::Text(_) if choices.is_some() => Say::AnswerChoice,
            ExpectedAnswer::Text(_) => Say::AnswerWord,
            ExpectedAnswer::Order(_) => Say::AnswerOrder,
        };
        let (title, label) = (Say::AnswerTitle.text(lang), Say::AnswerLabel.text(lang));
        ui.ask_titled(Ask::Answer(question.name.clone()), title, Some(label), Vec::new());
        if let Some(overlay) = &mut ui.overlay {
            overlay.text = vec![Text::plain(question.ask.as_str())];
            if let ExpectedAnswer::Order(ordered) = &question.is {
                let offered = shuffled_options(&ordered.is).into_iter().enumerate();
                let line = |(place, word): (usize, String)| {
                    let args = [("number", (place + 1).to_string()), ("word", word)];
                    Text::plain(Say::Offered.fill(lang, &args))
                };
                overlay.text.extend(offered.map(line));
            }
            let how = how.fill(lang, &[("choices", choices.unwrap_or_default())]);
            overlay.text.push(Text::new(Role::Faint, how));
        }
    }

    /// Errors: there is no such question, or it wants another kind of answer.
    pub(crate) fn answer_question(
        &mut self,
        ui: &mut UiState,
        name: &str,
        typed: &str,
    ) -> Result<(), String> {
        let lang = ui.look.lang;
        let Some(sitting) = &self.sitting else { return Ok(()) };
        let unwritable = || ui.words().text(Say::AnswerUnwritable);
        let question = sitting.exercise.questions.iter().find(|question| question.name == name);
        let question = question.ok_or_else(unwritable)?;
        let value = value_of(question, typed).map_err(|say| {
            let wanted = match &question.is {
                ExpectedAnswer::Order(ordered) => ordered.is.len(),
                ExpectedAnswer::First(_)
                | ExpectedAnswer::Measure(_)
                | ExpectedAnswer::Count(_)
                | ExpectedAnswer::Near(_)
                | ExpectedAnswer::Text(_) => 1,
            };
            say.fill(lang, &[("count", wanted.to_string())])
        })?;
        let (file, name) = (sitting.exercise.desk_file(), name.to_owned());
        ui.effects.push(Effect::Answer { file, name, value });
        if let Some(sitting) = &mut self.sitting {
            sitting.answers = true;
        }
        Ok(())
    }
}

/// The words among which an answer is chosen: yes and no, or the code words of the task's last
/// sentence that offers the right one beside others.
fn choices(task: &str, right: &str, lang: Lang) -> Option<String> {
    let either = Say::YesOrNo.text(lang);
    if either.split(" · ").any(|word| word == right) {
        return Some(either.to_owned());
    }
    let task = task.replace('\n', " ");
    let sentences = task.rsplit(". ").flat_map(|part| part.rsplit("? "));
    let mut words = sentences.map(|it| it.split('`').skip(1).step_by(2).collect::<Vec<_>>());
    words.find(|words| words.len() > 1 && words.contains(&right)).map(|words| words.join(" · "))
}

/// A typed answer as the learner's file writes it.
///
/// Errors: what kind of answer the question wants instead.
fn value_of(question: &ExerciseQuestion, typed: &str) -> Result<String, Say> {
    let quoted =
        |word: &str| format!("\"{}\"", word.trim().replace('\\', "\\\\").replace('"', "\\\""));
    match &question.is {
        ExpectedAnswer::Order(ordered) => {
            let offered = shuffled_options(&ordered.is);
            // A number stands for the word that was offered with it.
            let word = |part: &str| {
                let number = part.trim().parse::<usize>().ok().and_then(|one| one.checked_sub(1));
                number.map_or_else(|| Some(part.trim().to_owned()), |it| offered.get(it).cloned())
            };
            // Numbers need no comma: `3 1 2`, and `312` where there are fewer than ten.
            let spaced: String = match typed.split_whitespace().collect::<Vec<_>>().as_slice() {
                _ if !typed.chars().all(|one| one.is_ascii_digit() || one == ' ') => typed.into(),
                [one] if offered.len() < 10 => {
                    one.chars().map(String::from).collect::<Vec<_>>().join(",")
                }
                many => many.join(","),
            };
            let words: Option<Vec<String>> = spaced.split(',').map(word).collect();
            let words = words.ok_or(Say::WantsWords)?;
            let each: OrderedSet<&String> = words.iter().collect();
            if words.len() != ordered.is.len() || each.len() != words.len() {
                return Err(Say::WantsWords);
            }
            let words: Vec<String> = words.iter().map(|word| quoted(word)).collect();
            Ok(format!("[{}]", words.join(", ")))
        }
        ExpectedAnswer::Text(_) => Ok(quoted(typed)),
        ExpectedAnswer::First(_)
        | ExpectedAnswer::Measure(_)
        | ExpectedAnswer::Count(_)
        | ExpectedAnswer::Near(_) => {
            // People write a decimal comma.
            let number = typed.trim().replace(',', ".");
            let span = number.parse::<Duration>();
            match number.parse::<f64>() {
                Ok(value) if value.is_finite() && value >= 0.0 => Ok(number),
                Ok(_) => Err(Say::WantsNumber),
                Err(_) if span.is_ok() => Ok(quoted(&number)),
                Err(_) => Err(Say::WantsNumber),
            }
        }
    }
}
