//! Builds the page content for each step of the guided path.

use crate::course::chapter::{TextBlock, is_untranslated};
use crate::course::exercise_schema::localized_exercise;
use crate::course::lesson_steps::{LessonStep, Prediction, WatchStep};
use crate::course::quiz::{Quiz, QuizKind};
use crate::course::scenario_translations::bookmark_name;
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::lesson_pages::paginate;
use crate::dashboard::exercise_panel::state_label;
use crate::dashboard::lesson_card::{CardPlacement, LessonCard, LessonRow, Paragraph};
use crate::dashboard::lesson_prose::blocks_to_paragraphs;
use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;

use super::LessonNavigator;
use super::figure_card::{FigureCard, figure_heading};
use super::guided_answers::{AnswerForm, AnswerInputKind};
use super::guided_path::GuidedPath;
use super::home_page::{chapter_number, find_outline};

/// The parts of a chapter, in the order of the step indicator.
const PARTS: [GuidedPathText; 10] = [
    GuidedPathText::PartRead,
    GuidedPathText::PartPredict,
    GuidedPathText::PartWatch,
    GuidedPathText::PartResult,
    GuidedPathText::PartExplanation,
    GuidedPathText::PartFigure,
    GuidedPathText::PartKubectl,
    GuidedPathText::PartExercise,
    GuidedPathText::PartQuiz,
    GuidedPathText::PartSummary,
];

impl LessonNavigator {
    pub(super) fn step_pages(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        exercises: &Exercises,
    ) -> Vec<Vec<LessonRow>> {
        let (Some(guide), placement) = (&self.guide, card_placement(ui, kubectl, exercises)) else {
            return Vec::new();
        };
        let paragraphs = if placement == CardPlacement::Nowhere {
            Vec::new()
        } else if let LessonStep::Figure(figure) = guide.current_step() {
            return FigureCard::new(ui, guide, figure).pages;
        } else {
            self.build_step_paragraphs(ui, exercises, guide, placement)
        };
        paginate(&paragraphs, placement, ui.display.size)
    }

    /// Builds the lesson card for the current step.
    pub(crate) fn lesson_card(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        exercises: &Exercises,
    ) -> Option<LessonCard> {
        let (guide, lang) = (self.guide.as_ref()?, ui.display.lang);
        let (steps, mut step_pages) =
            (&guide.lesson.steps, self.step_pages(ui, kubectl, exercises));
        let count = step_pages.len();
        let selected_page = step_pages.iter().position(|rows| rows.iter().any(|row| row.is_chosen));
        // The summary's options are preselected, and must not hide the pages before them.
        let selected_page = selected_page.filter(|_| *guide.current_step() != LessonStep::Summary);
        let page = selected_page.unwrap_or(guide.page).min(count.saturating_sub(1));
        let current = if guide.phase.is_watching() {
            GuidedPathText::PartWatch
        } else {
            guide.step_label(guide.step)
        };
        let mut step_parts: Vec<GuidedPathText> =
            (0..steps.len()).map(|index| guide.step_label(index)).collect();
        step_parts.extend(
            steps
                .iter()
                .any(|step| matches!(step, LessonStep::Watch(_)))
                .then_some(GuidedPathText::PartWatch),
        );
        let parts = PARTS.iter().filter(|part| step_parts.contains(part));
        let (index, count) = guide.page_position(ui, page, count);
        let numbers = [("page", (index + 1).to_string()), ("pages", count.to_string())];
        Some(LessonCard {
            chapter: GuidedPathText::Chapter
                .fill(lang, &[("number", chapter_number(&guide.lesson.front_matter.id))]),
            title: guide.lesson.front_matter.name(lang).to_owned(),
            parts: parts.map(|part| (part.text(lang).to_owned(), *part == current)).collect(),
            count: format!("{}/{}", guide.step + 1, steps.len()),
            optional: self.optional_label(ui, kubectl, exercises),
            place: card_placement(ui, kubectl, exercises),
            heading: self.card_heading(ui, guide),
            page: if count > 1 {
                GuidedPathText::PageOf.fill(lang, &numbers)
            } else {
                String::new()
            },
            rows: step_pages.get_mut(page).map(std::mem::take).unwrap_or_default(),
            has_buttons: self.figure_step_index().is_some(),
        })
    }

    /// Says that the current step is optional, and which key skips it. Empty for a required step.
    fn optional_label(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        exercises: &Exercises,
    ) -> String {
        if !self.is_step_optional() {
            return String::new();
        }
        ui.words().text(if exercises.is_open() || self.is_expecting_text_answer(ui, exercises) {
            GuidedPathText::Optional
        } else if kubectl.has_keyboard_focus(ui) {
            GuidedPathText::OptionalSkipAtPrompt
        } else {
            GuidedPathText::OptionalSkip
        })
    }

    fn saved_prediction(&self, guide: &GuidedPath, prediction: &Prediction) -> Option<usize> {
        self.lessons
            .chapters
            .get(&guide.lesson.front_matter.id)?
            .guesses
            .get(&prediction.name)
            .copied()
    }

    fn card_heading(&self, ui: &UiState, guide: &GuidedPath) -> Text {
        if let LessonStep::Figure(figure) = guide.current_step() {
            return figure_heading(ui, guide, figure);
        }
        let (lang, LessonStep::Watch(watch)) = (ui.display.lang, guide.current_step()) else {
            let outline = find_outline(&guide.lesson.front_matter.id).filter(|_| guide.step == 0);
            let time = outline.map(|outline| outline.time().text(ui.display.lang));
            return time.map_or_else(Text::default, |time| Text::new(Role::Faint, time));
        };
        if guide.phase.is_watching() {
            return Text::new(Role::Title, GuidedPathText::Watching.text(lang));
        }
        let Some(prediction) = &watch.answers else {
            let (word, session) = (watch.to.as_deref().unwrap_or_default(), ui.session.as_ref());
            let mut bookmarks =
                session.iter().flat_map(|session| &session.timeline().run().plan().bookmarks);
            let name = bookmarks.find(|bookmark| bookmark.is_called(word));
            let state = |name: &str| Text::state(Role::Mark, name, ui.display.ascii);
            let is_named = watch.marks.after.is_some() && !word.starts_with(char::is_numeric);
            let own_name = is_named.then(|| bookmark_name(lang, word));
            let name = name.map(|bookmark| bookmark.name.value.as_str()).or(own_name.as_deref());
            let rewound = watch.marks.rewinds.then(|| GuidedPathText::Rewound.text(lang));
            let parts: Vec<&str> = name.into_iter().chain(rewound).collect();
            return if parts.is_empty() { Text::default() } else { state(&parts.join(" · ")) };
        };
        let (role, message) = match self.saved_prediction(guide, prediction).zip(prediction.correct)
        {
            Some((guess, correct)) if guess == correct => {
                (Role::Good, GuidedPathText::GuessedRight)
            }
            Some(_) => (Role::Warning, GuidedPathText::GuessedWrong),
            None => return Text::new(Role::Title, GuidedPathText::ResultTitle.text(lang)),
        };
        Text::state(role, message.text(lang), ui.display.ascii)
    }

    fn build_step_paragraphs(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        guide: &GuidedPath,
        placement: CardPlacement,
    ) -> Vec<Paragraph> {
        let error = guide.error.as_ref().and_then(|error| error.lines().next());
        let mut paragraphs: Vec<Paragraph> =
            error.map(|error| Paragraph::new(Text::new(Role::Bad, error))).into_iter().collect();
        let is_read = matches!(guide.current_step(), LessonStep::Read(_));
        if is_read && is_untranslated(&guide.lesson.front_matter.id, ui.display.lang) {
            paragraphs.push(message_paragraph(ui, Role::Warning, GuidedPathText::Untranslated));
        }
        let heading = guide.lesson.headings.get(&guide.step).filter(|_| !guide.phase.is_watching());
        let heading = heading.map(|text| TextBlock::Heading(2, text.clone()));
        paragraphs.extend(blocks_to_paragraphs(heading.as_slice(), ui.display.size.0));
        paragraphs.extend(match guide.current_step() {
            LessonStep::Read(blocks) => blocks_to_paragraphs(blocks, ui.display.size.0),
            LessonStep::Predict(prediction) => build_prediction_paragraphs(ui, guide, prediction),
            LessonStep::Watch(watch) => self.build_watch_paragraphs(ui, guide, watch, placement),
            LessonStep::Figure(_) => Vec::new(),
            LessonStep::Kubectl(_) if ui.session.is_none() => Vec::new(),
            LessonStep::Kubectl(_) => {
                vec![message_paragraph(ui, Role::Plain, GuidedPathText::PromptClosed)]
            }
            LessonStep::Exercise(id) => self.build_exercise_paragraphs(ui, exercises, guide, id),
            LessonStep::Question(question) => build_question_paragraphs(ui, guide, question),
            LessonStep::Summary => self.build_summary_paragraphs(ui, exercises, guide),
        });
        if guide.step == 0 && is_read && self.chapter_at_offset(-1).is_none() {
            paragraphs.push(message_paragraph(ui, Role::Faint, GuidedPathText::Welcome));
        }
        paragraphs
    }

    fn build_watch_paragraphs(
        &self,
        ui: &UiState,
        guide: &GuidedPath,
        watch: &WatchStep,
        index: CardPlacement,
    ) -> Vec<Paragraph> {
        let columns = ui.display.size.0;
        let Some(prediction) = watch.answers.as_ref().filter(|_| !guide.phase.is_watching()) else {
            return match (guide.phase.is_watching(), watch.passage.is_empty()) {
                (true, _) => self.build_paragraphs_while_watching(ui, guide, index),
                (false, true) => vec![message_paragraph(ui, Role::Faint, GuidedPathText::Watched)],
                (false, false) => blocks_to_paragraphs(&watch.passage, columns),
            };
        };
        let option = |index: Option<usize>| prediction.options.get(index?).map(String::as_str);
        let guess = option(self.saved_prediction(guide, prediction));
        let guess = guess.unwrap_or(GuidedPathText::NoGuess.text(ui.display.lang));
        let mut paragraphs =
            vec![render_labeled_value(ui, GuidedPathText::YourGuess, Role::Plain, guess)];
        paragraphs.push(match option(prediction.correct) {
            Some(correct) => {
                render_labeled_value(ui, GuidedPathText::Outcome, Role::Strong, correct)
            }
            None => message_paragraph(ui, Role::Plain, GuidedPathText::CompareYourself)
                .joined_to_previous(),
        });
        let combined =
            [question_paragraphs(guide, prediction, columns), paragraphs.clone()].concat();
        if paginate(&combined, index, ui.display.size).len() == 1 { combined } else { paragraphs }
    }

    /// Builds the text shown during playback: the pending prediction, or else the text that the learner has
    /// just read.
    fn build_paragraphs_while_watching(
        &self,
        ui: &UiState,
        guide: &GuidedPath,
        placement: CardPlacement,
    ) -> Vec<Paragraph> {
        let (lang, columns) = (ui.display.lang, ui.display.size.0);
        let is_result = |step: &&LessonStep| {
            matches!(step, LessonStep::Watch(WatchStep { answers: Some(_), .. }))
        };
        let mut earlier = guide.lesson.steps.iter().take(guide.step).rev();
        let open = earlier.clone().take_while(|step| !is_result(step)).find_map(|step| {
            if let LessonStep::Predict(prediction) = step { Some(prediction) } else { None }
        });
        // The passage about another scenario would contradict the picture.
        let scenario = guide.current_step().scene().map(|run| run.0);
        let is_same = |step: &&LessonStep| step.scene().is_none_or(|run| Some(run.0) == scenario);
        let mut paragraphs = match (open, earlier.next().filter(is_same)) {
            (Some(prediction), _) => {
                let guess = self
                    .saved_prediction(guide, prediction)
                    .and_then(|index| prediction.options.get(index));
                let guess = guess.map_or(GuidedPathText::NoGuess.text(lang), String::as_str);
                let guess =
                    render_labeled_value(ui, GuidedPathText::YourGuess, Role::Strong, guess);
                [question_paragraphs(guide, prediction, columns), vec![guess]].concat()
            }
            (
                None,
                Some(
                    LessonStep::Read(blocks) | LessonStep::Watch(WatchStep { passage: blocks, .. }),
                ),
            ) => {
                let last = blocks.iter().rfind(|block| matches!(block, TextBlock::Text(_)));
                blocks_to_paragraphs(last.cloned().as_slice(), columns)
            }
            (None, _) => Vec::new(),
        };
        paragraphs.push(message_paragraph(ui, Role::Faint, GuidedPathText::WatchTheRun));
        // The text must fit on one page. The hint is dropped first, and is shown alone if no other paragraph
        // fits.
        let fits =
            |paragraphs: &&[Paragraph]| paginate(paragraphs, placement, ui.display.size).len() == 1;
        let (text, hint) = paragraphs.split_at(paragraphs.len() - 1);
        let shorter = (0..text.len()).map(|first| &text[first..]);
        std::iter::once(&paragraphs[..]).chain(shorter).find(fits).unwrap_or(hint).to_vec()
    }

    fn build_exercise_paragraphs(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        guide: &GuidedPath,
        id: &str,
    ) -> Vec<Paragraph> {
        let lang = ui.display.lang;
        let exercise = localized_exercise(id, lang).and_then(|loaded| loaded.value);
        let title = exercise.as_ref().map_or(id, |exercise| &exercise.title).to_owned();
        let args = [&guide.step_number_args()[..], &[("title", title)]].concat();
        let is_incident = exercise.as_ref().is_some_and(|exercise| exercise.incident.is_some());
        let heading =
            if is_incident { GuidedPathText::IncidentOf } else { GuidedPathText::ExerciseOf };
        let mut paragraphs =
            vec![Paragraph::new(Text::new(Role::Title, heading.fill(lang, &args)))];
        if let Some(exercise) = &exercise {
            let (role, state) = state_label(exercises.progress().state(id));
            let args = [("minutes", exercise.minutes.to_string()), ("id", id.to_owned())];
            let details = format!(" · {}", GuidedPathText::ExerciseAbout.fill(lang, &args));
            let state = Text::state(role, state.text(lang), ui.display.ascii);
            paragraphs.push(Paragraph::new(state.and(Role::Faint, details)).joined_to_previous());
            let help = match ui.is_in_browser {
                true => {
                    crate::ui_texts::dashboard::exercise_panel::ExercisePanelText::NeedsInstalled
                        .pair()
                }
                false => GuidedPathText::ExerciseInShell.pair(),
            };
            let shell = || Paragraph::new(Text::plain(help.fill(lang, &args)));
            paragraphs.extend(exercise.program.is_some().then(shell));
            paragraphs.extend(
                is_incident
                    .then(|| message_paragraph(ui, Role::Plain, GuidedPathText::IncidentAbout)),
            );
        }
        let options = self
            .exercise_options(ui, exercises, id)
            .into_iter()
            .map(|option| option.text(lang).to_owned());
        paragraphs.extend(option_paragraphs(
            ui,
            &guide.form,
            AnswerInputKind::SingleChoice,
            &options.collect::<Vec<_>>(),
        ));
        paragraphs
    }
}

/// The paragraphs of a prediction's question, without the `PredictLead` prefix.
fn question_paragraphs(
    guide: &GuidedPath,
    prediction: &Prediction,
    columns: u16,
) -> Vec<Paragraph> {
    let mut question = prediction.question.clone();
    if let Some(TextBlock::Text(text)) = question.first_mut()
        && let Some(rest) = text.strip_prefix(GuidedPathText::PredictLead.text(guide.lesson.lang))
    {
        *text = rest.trim_start().to_owned();
    }
    blocks_to_paragraphs(&question, columns)
}

fn card_placement(ui: &UiState, kubectl: &KubectlPrompt, exercises: &Exercises) -> CardPlacement {
    if exercises.is_open() || kubectl.has_keyboard_focus(ui) {
        CardPlacement::Nowhere
    } else if ui.session.is_some() {
        CardPlacement::Below
    } else {
        CardPlacement::Page
    }
}

pub(super) fn message_paragraph(ui: &UiState, role: Role, text: GuidedPathText) -> Paragraph {
    Paragraph::new(Text::new(role, ui.words().text(text)))
}

/// Renders the numbered options and the instructions for choosing.
pub(super) fn option_paragraphs(
    ui: &UiState,
    form: &AnswerForm,
    input: AnswerInputKind,
    options: &[String],
) -> Vec<Paragraph> {
    let option = |(index, text): (usize, &String)| {
        let position = form.marked.iter().position(|marked| *marked == index);
        let mark = match (input, position) {
            (AnswerInputKind::MultipleChoice, Some(_)) => "[x] ".to_owned(),
            (AnswerInputKind::Order, Some(position)) => format!("[{}] ", position + 1),
            (AnswerInputKind::MultipleChoice | AnswerInputKind::Order, None) => "[ ] ".to_owned(),
            (
                AnswerInputKind::SingleChoice | AnswerInputKind::Number | AnswerInputKind::Word,
                _,
            ) => String::new(),
        };
        let is_chosen = form.cursor == Some(index);
        let sign = if is_chosen { Role::Act.sign(ui.display.ascii) } else { None };
        let lead = Text::new(Role::Key, format!("{} {}) {mark}", sign.unwrap_or(" "), index + 1));
        let text = Text::plain(text.as_str());
        Paragraph { lead, text, is_joined: index > 0, is_chosen, ..Paragraph::default() }
    };
    let help = match input {
        AnswerInputKind::SingleChoice => GuidedPathText::ChooseOne,
        AnswerInputKind::MultipleChoice => GuidedPathText::ChooseSeveral,
        AnswerInputKind::Order => GuidedPathText::ChooseOrder,
        AnswerInputKind::Number => GuidedPathText::TypeNumber,
        AnswerInputKind::Word => GuidedPathText::TypeWord,
    };
    let mut paragraphs: Vec<Paragraph> = options.iter().enumerate().map(option).collect();
    paragraphs.push(message_paragraph(ui, Role::Faint, help));
    paragraphs.extend(form.is_warned.then(|| {
        message_paragraph(ui, Role::Warning, GuidedPathText::Unanswered).joined_to_previous()
    }));
    paragraphs
}

fn build_prediction_paragraphs(
    ui: &UiState,
    guide: &GuidedPath,
    prediction: &Prediction,
) -> Vec<Paragraph> {
    let columns = ui.display.size.0;
    let mut paragraphs = blocks_to_paragraphs(&prediction.question, columns);
    paragraphs
        .iter_mut()
        .flat_map(|paragraph| &mut paragraph.text.0)
        .for_each(|span| span.role = Role::Strong);
    if !prediction.options.is_empty() {
        let shown =
            prediction.order().into_iter().filter_map(|index| prediction.options.get(index));
        paragraphs.extend(option_paragraphs(
            ui,
            &guide.form,
            AnswerInputKind::SingleChoice,
            &shown.cloned().collect::<Vec<_>>(),
        ));
    }
    // Keep as much of the preceding text as fits. One row is reserved for the warning.
    let before = guide.step.checked_sub(1).and_then(|step| guide.lesson.steps.get(step));
    let before = before.filter(|_| !guide.lesson.headings.contains_key(&guide.step));
    let Some(LessonStep::Read(blocks)) = before else { return paragraphs };
    let size = (columns, ui.display.size.1.saturating_sub(u16::from(!guide.form.is_warned)));
    let with_context =
        |from: usize| [blocks_to_paragraphs(&blocks[from..], columns), paragraphs.clone()].concat();
    // Repeat at most the last block of a chapter's introduction, and never all of it. Otherwise the chapter's first two
    // pages could show the same text.
    let first = if guide.step == 1 { blocks.len().saturating_sub(1).max(1) } else { 0 };
    let mut candidates = (first..blocks.len()).map(with_context);
    candidates
        .find(|text| paginate(text, CardPlacement::Page, size).len() == 1)
        .unwrap_or_else(|| paragraphs.clone())
}

/// Renders a label and a value, aligned in columns.
pub(super) fn render_labeled_value(
    ui: &UiState,
    name: GuidedPathText,
    role: Role,
    value: &str,
) -> Paragraph {
    let lead =
        Text::new(Role::Faint, format!("{:<13}", format!("{}:", name.text(ui.display.lang))));
    Paragraph { lead, ..Paragraph::new(Text::new(role, value)) }.joined_to_previous()
}

fn build_question_paragraphs(ui: &UiState, guide: &GuidedPath, question: &Quiz) -> Vec<Paragraph> {
    let (lang, input, options) =
        (ui.display.lang, AnswerInputKind::for_question(question), question.options());
    let number =
        Text::new(Role::Title, GuidedPathText::QuestionOf.fill(lang, &guide.step_number_args()));
    let ask = Text::new(Role::Strong, question.ask.as_str());
    let mut paragraphs = vec![Paragraph::new(number), Paragraph::new(ask)];
    let Some(answer) = &guide.form.submitted else {
        let unit = if let QuizKind::Number(number) = &question.kind { &number.unit } else { "" };
        let line = Text::state(Role::Act, &guide.form.typed, ui.display.ascii);
        let line = line.and(Role::Key, "▏").and(Role::Faint, format!(" {unit}"));
        paragraphs.extend(input.is_text_input().then(|| Paragraph::new(line)));
        return [paragraphs, option_paragraphs(ui, &guide.form, input, &options)].concat();
    };
    let (role, verdict) = match (answer.is_empty(), question.accepts(answer)) {
        (true, _) => (Role::Waiting, GuidedPathText::Passed),
        (false, true) => (Role::Good, GuidedPathText::Right),
        (false, false) => (Role::Bad, GuidedPathText::Wrong),
    };
    paragraphs.push(Paragraph::new(Text::state(role, verdict.text(lang), ui.display.ascii)));
    if verdict == GuidedPathText::Wrong {
        let option = |number: &str| options.get(number.parse::<usize>().ok()?.checked_sub(1)?);
        let chosen: Vec<&str> = answer.split(',').filter_map(option).map(String::as_str).collect();
        let chosen = chosen.join(if input == AnswerInputKind::Order { " → " } else { "; " });
        let answer_text = if input.is_text_input() { answer } else { &chosen };
        paragraphs.push(render_labeled_value(
            ui,
            GuidedPathText::YourAnswer,
            Role::Plain,
            answer_text,
        ));
    }
    paragraphs.push(render_labeled_value(
        ui,
        GuidedPathText::RightAnswer,
        Role::Strong,
        &question.solution(lang),
    ));
    paragraphs.push(Paragraph::new(Text::plain(question.why.as_str())));
    let notes = question.notes(answer, lang).into_iter();
    paragraphs.extend(notes.map(|note| Paragraph::new(Text::new(Role::Warning, note))));
    paragraphs
}
