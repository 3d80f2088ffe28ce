//! The part of the task panel that shows the verdict.

use crate::course::exercise_schema::{ExerciseQuestion, localized_exercise};
use crate::course::grading::{CheckResult, Submission};
use crate::course::learner_answers::LearnerAnswer;
use crate::course::{ExerciseAttempt, ExerciseState};
use crate::dashboard::screen_model::floor_to_tenth;
use crate::narration::number_format;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::{Key as _, localize_decimal};

use super::super::page_model::{Block, ChainLink, Role, Text};
use super::{SeedResults, TaskItem, TaskPanel, fails_on_one_value};

impl TaskPanel<'_> {
    pub(super) fn push_verdict(&self, attempt: &ExerciseAttempt, blocks: &mut Vec<Block>) {
        let (lang, verdict) = (self.words.lang, &attempt.verdict);
        if !verdict.open.is_empty() {
            let message = if attempt.runs.is_empty() {
                ExercisePanelText::Predict
            } else {
                ExercisePanelText::Answers
            };
            blocks.push(self.status_block(Role::Waiting, message.text(lang)));
            blocks.push(Block::Chain(self.question_list(&attempt.work)));
            return;
        }
        let passed = verdict.lines.iter().filter(|line| line.held).count();
        let args = [("held", passed.to_string()), ("all", verdict.lines.len().to_string())];
        let is_provisional = self.seeds.is_provisional(attempt);
        let head = if is_provisional {
            Text::state(Role::Starting, ExercisePanelText::HeldSoFar.fill(lang, &args), self.ascii)
        } else if self.seeds.broken.is_some() {
            Text::state(Role::Warning, ExercisePanelText::HeldFirst.fill(lang, &args), self.ascii)
        } else if verdict.passed() {
            let message = if attempt.wants_seeds() {
                ExercisePanelText::HeldFirst
            } else {
                ExercisePanelText::Held
            };
            Text::state(Role::Good, message.fill(lang, &args), self.ascii)
        } else if verdict.joined_answers().is_some() {
            Text::state(Role::Bad, ExercisePanelText::NotRightYet.text(lang), self.ascii)
        } else {
            Text::state(Role::Bad, ExercisePanelText::NotHeld.fill(lang, &args), self.ascii)
        };
        let mut texts = vec![head];
        // Don't report a mistake before the first attempt.
        if let Some((_, note)) = verdict.note.as_ref().filter(|_| self.record.attempts > 0) {
            let note = ExercisePanelText::MistakeNote.fill(lang, &[("note", note.as_str())]);
            texts.push(Text::state(Role::Warning, note, self.ascii));
        }
        blocks.push(Block::Prose(texts));
        let numbered = verdict.lines.iter().enumerate();
        let links = numbered
            .flat_map(|(number, line)| self.check_result_links(TaskItem::Line(number), line));
        blocks.push(Block::Chain(links.collect()));
        let is_value_failure = |line: &CheckResult| fails_on_one_value(self.exercise, line);
        if attempt.wants_seeds() && !verdict.lines.iter().any(is_value_failure) {
            self.push_seed_results(verdict.passed(), blocks);
        }
        if self.record.state == ExerciseState::Done
            && !is_provisional
            && self.seeds.broken.is_none()
        {
            self.push_debrief(&verdict.why(self.exercise, lang), blocks);
        }
    }

    /// Lists each question with its current answer.
    fn question_list(&self, work: &Submission) -> Vec<ChainLink> {
        let answer_to = |question: &ExerciseQuestion| {
            let Submission::Answers(answers) = work else { return None };
            let answer = answers.get(&question.name)?;
            match answer {
                LearnerAnswer::Hole => None,
                LearnerAnswer::Number(_) => {
                    Some(localize_decimal(self.words.lang, &answer.shown()))
                }
                LearnerAnswer::Text(_) | LearnerAnswer::List(_) => Some(answer.shown()),
            }
        };
        let question_links = |question: &ExerciseQuestion| {
            let target = TaskItem::Question(question.name.clone()).target();
            let under = match answer_to(question) {
                Some(answer) => {
                    let answer = format!("{answer} {}", question.unit);
                    let text = ExercisePanelText::Given
                        .fill(self.words.lang, &[("answer", answer.trim())]);
                    Text::state(Role::Good, text, self.ascii)
                }
                None => Text::state(
                    Role::Waiting,
                    ExercisePanelText::NoAnswer.text(self.words.lang),
                    self.ascii,
                ),
            };
            let link = |depth: u32, text: Text| ChainLink {
                target: Some(target.clone()),
                depth,
                at: String::new(),
                text,
            };
            [link(0, Text::plain(question.ask.as_str())), link(1, under)]
        };
        self.exercise.questions.iter().flat_map(question_links).collect()
    }

    /// Shows whether a check passed and, if not, the evidence.
    pub(crate) fn check_result_links(&self, item: TaskItem, line: &CheckResult) -> Vec<ChainLink> {
        let lang = self.words.lang;
        let role = if line.held { Role::Good } else { Role::Bad };
        let target = Some(item.target());
        let link = |depth: u32, text: Text| ChainLink {
            target: target.clone(),
            depth,
            at: String::new(),
            text,
        };
        let at = line.at.map(|at| number_format::compact_timestamp(lang, floor_to_tenth(at)));
        let expectation = match &at {
            Some(at) if line.held && line.sides.is_none() => {
                let args = [("demand", line.demand.as_str()), ("at", at.as_str())];
                ExercisePanelText::At.fill(lang, &args)
            }
            Some(_) | None => line.demand.clone(),
        };
        // Show passed checks in faint text, so that failures stand out.
        let passed = Text::state(role, "", self.ascii).and(Role::Faint, expectation.as_str());
        let mut links = vec![link(
            0,
            if line.held { passed } else { Text::state(role, expectation, self.ascii) },
        )];
        let mut under = |text: String| links.push(link(1, Text::plain(text)));
        if let Some((submitted, _)) = &line.sides {
            under(line.seen.to_string());
            let first = self.record.first.get(&line.name);
            // The stored number uses a decimal point, and the displayed answer includes its unit.
            let first = first.map(|first| localize_decimal(lang, first));
            if let Some(first) = first.filter(|first| !submitted.starts_with(first.as_str())) {
                let question =
                    self.exercise.questions.iter().find(|question| question.name == line.name);
                let unit = question.map_or("", |question| question.unit.as_str());
                let answer = format!("{first} {unit}");
                under(ExercisePanelText::FirstGuess.fill(lang, &[("answer", answer.trim())]));
            }
            return links;
        }
        if line.held {
            return links;
        }
        if let Some(case) = &line.case {
            under(ExercisePanelText::InCase.fill(lang, &[("case", case.as_str())]));
        }
        match at {
            Some(at) => {
                under(
                    ExercisePanelText::Seen
                        .fill(lang, &[("at", at), ("seen", line.seen.to_string())]),
                );
            }
            None if line.seen.is_empty() => {}
            None => {
                under(ExercisePanelText::SeenPlain.fill(lang, &[("seen", line.seen.to_string())]))
            }
        }
        if let Some(object) = &line.object {
            under(ExercisePanelText::About.fill(lang, &[("object", object.as_str())]));
        }
        links
    }

    /// Reports whether the result depends on the seed.
    fn push_seed_results(&self, first_passed: bool, blocks: &mut Vec<Block>) {
        let (lang, seeds) = (self.words.lang, self.seeds);
        let passed = u64::try_from(seeds.passed.len()).unwrap_or(u64::MAX);
        let total = SeedResults::all();
        let args = [
            ("played", seeds.played.to_string()),
            ("passed", passed.to_string()),
            ("all", total.to_string()),
        ];
        if let Some((seed, lines)) = &seeds.broken {
            let text = ExercisePanelText::SeedBroken.fill(lang, &[("seed", seed.to_string())]);
            blocks.push(self.status_block(Role::Bad, &text));
            let failed = lines.iter().enumerate().filter(|(_, line)| !line.held);
            let links = failed
                .flat_map(|(number, line)| self.check_result_links(TaskItem::Seed(number), line));
            // Omit the count of passing seeds, because grading stops at the first failing seed.
            return blocks.push(Block::Chain(links.collect()));
        }
        let (role, message) = match (seeds.is_done(), passed) {
            (false, _) => (Role::Starting, ExercisePanelText::SeedsRun),
            (true, passed) if passed == total && first_passed => {
                (Role::Good, ExercisePanelText::SeedsAll)
            }
            (true, passed) if passed == total => (Role::Warning, ExercisePanelText::SeedsFirst),
            (true, 0) => (Role::Unknown, ExercisePanelText::SeedsNone),
            (true, _) => (Role::Warning, ExercisePanelText::SeedsSome),
        };
        blocks.push(self.status_block(role, &message.fill(lang, &args)));
    }

    fn push_debrief(&self, explanation: &str, blocks: &mut Vec<Block>) {
        blocks.push(self.status_block(Role::Good, &self.words.text(ExercisePanelText::Done)));
        let lang = self.words.lang;
        for (key, text) in [
            (ExercisePanelText::WhyItWorked, explanation),
            (ExercisePanelText::InRealClusters, self.exercise.debrief.real.text(lang)),
        ] {
            blocks.push(Block::Heading(Text::new(Role::Title, key.text(lang))));
            blocks.push(Block::Prose(vec![Text::plain(text)]));
        }
        let title =
            |id: &str| localized_exercise(id, self.words.lang)?.value.map(|next| next.title);
        if let Some((id, title)) = self.next.and_then(|id| Some((id, title(id)?))) {
            let text = ExercisePanelText::Next.fill(self.words.lang, &[("title", title.as_str())]);
            blocks.push(Block::Chain(vec![ChainLink {
                target: Some(TaskItem::Exercise(id.to_owned()).target()),
                depth: 0,
                at: String::new(),
                text: Text::state(Role::Act, text, self.ascii),
            }]));
        }
    }
}
