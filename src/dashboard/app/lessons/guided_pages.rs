//! What each step of the guided path shows.

use crate::course::chapter::ProseBlock;
use crate::course::exercise_schema::localized_exercise;
use crate::course::lesson_steps::{LessonStep, Prediction, WatchStep};
use crate::course::quiz::{Quiz, QuizKind};
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::lesson_pages::pages;
use crate::dashboard::exercise_panel::word;
use crate::dashboard::lesson_card::{LessonCard, Paragraph, Place, Row};
use crate::dashboard::lesson_prose::prose;
use crate::dashboard::page_model::{Role, Text};
use crate::texts::Key as _;
use crate::texts::dashboard::guided_path::Path;

use super::Lessons;
use super::guided_answers::{Form, Input};
use super::guided_path::Guide;
use super::home_page::{number_of, outlines};

/// The parts of a chapter, in the order of the step indicator.
const PARTS: [Path; 9] = [
    Path::PartRead,
    Path::PartPredict,
    Path::PartWatch,
    Path::PartResult,
    Path::PartExplanation,
    Path::PartKubectl,
    Path::PartExercise,
    Path::PartQuiz,
    Path::PartSummary,
];

impl Lessons {
    /// The pages of the current step.
    pub(super) fn step_pages(
        &self,
        ui: &UiState,
        kubectl: &Prompt,
        exercises: &Exercises,
    ) -> Vec<Vec<Row>> {
        let (Some(guide), place) = (&self.guide, card_place(ui, kubectl, exercises)) else {
            return Vec::new();
        };
        let all = if place == Place::Nowhere {
            Vec::new()
        } else {
            self.step_text(ui, exercises, guide, place)
        };
        pages(&all, place, ui.look.size)
    }

    /// The guided path's part of the screen.
    pub(crate) fn lesson_card(
        &self,
        ui: &UiState,
        kubectl: &Prompt,
        exercises: &Exercises,
    ) -> Option<LessonCard> {
        let (guide, lang) = (self.guide.as_ref()?, ui.look.lang);
        let (steps, mut all) = (&guide.lesson.steps, self.step_pages(ui, kubectl, exercises));
        let count = all.len();
        let chosen = all.iter().position(|rows| rows.iter().any(|row| row.is_chosen));
        let page = chosen.unwrap_or(guide.page).min(count.saturating_sub(1));
        let here = if guide.phase.is_watching() { Path::PartWatch } else { guide.part(guide.step) };
        let mut own: Vec<Path> = (0..steps.len()).map(|place| guide.part(place)).collect();
        own.extend(
            steps
                .iter()
                .any(|it| matches!(it, LessonStep::WatchStep(_)))
                .then_some(Path::PartWatch),
        );
        let parts = PARTS.iter().filter(|part| own.contains(part));
        let numbers = [("page", (page + 1).to_string()), ("pages", count.to_string())];
        Some(LessonCard {
            chapter: Path::Chapter
                .fill(lang, &[("number", number_of(&guide.lesson.front_matter.id))]),
            title: guide.lesson.front_matter.name(lang).to_owned(),
            parts: parts.map(|part| (part.text(lang).to_owned(), *part == here)).collect(),
            count: format!("{}/{}", guide.step + 1, steps.len()),
            place: card_place(ui, kubectl, exercises),
            heading: self.card_heading(ui, guide),
            page: if count > 1 { Path::PageOf.fill(lang, &numbers) } else { String::new() },
            rows: all.get_mut(page).map(std::mem::take).unwrap_or_default(),
        })
    }

    fn guess(&self, guide: &Guide, asked: &Prediction) -> Option<usize> {
        self.lessons.chapters.get(&guide.lesson.front_matter.id)?.guesses.get(&asked.name).copied()
    }

    fn card_heading(&self, ui: &UiState, guide: &Guide) -> Text {
        let (lang, LessonStep::WatchStep(watch)) = (ui.look.lang, guide.current()) else {
            return Text::default();
        };
        if guide.phase.is_watching() {
            return Text::new(Role::Title, Path::Watching.text(lang));
        }
        let Some(asked) = &watch.answers else {
            let (word, stage) = (watch.to.as_deref().unwrap_or_default(), ui.stage.as_ref());
            let mut all = stage.iter().flat_map(|stage| &stage.timeline().run().plan().bookmarks);
            let name = all.find(|bookmark| bookmark.is_called(word));
            let state = |name: &str| Text::state(Role::Mark, name, ui.look.ascii);
            return name.map(|bookmark| state(&bookmark.name.value)).unwrap_or_default();
        };
        let (role, say) = match self.guess(guide, asked).zip(asked.correct) {
            Some((guess, right)) if guess == right => (Role::Good, Path::GuessedRight),
            Some(_) => (Role::Warning, Path::GuessedWrong),
            None => return Text::new(Role::Title, Path::ResultTitle.text(lang)),
        };
        Text::state(role, say.text(lang), ui.look.ascii)
    }

    fn step_text(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        guide: &Guide,
        place: Place,
    ) -> Vec<Paragraph> {
        let trouble = guide.trouble.as_ref().and_then(|why| why.lines().next());
        let mut all: Vec<Paragraph> =
            trouble.map(|why| Paragraph::of(Text::new(Role::Bad, why))).into_iter().collect();
        let is_read = matches!(guide.current(), LessonStep::Read(_));
        if guide.lesson.lang != ui.look.lang && is_read {
            all.push(say(ui, Role::Warning, Path::Untranslated));
        }
        all.extend(match guide.current() {
            LessonStep::Read(blocks) => prose(blocks, ui.look.size.0),
            LessonStep::Predict(asked) => prediction_text(ui, guide, asked),
            LessonStep::WatchStep(watch) => self.watch_text(ui, guide, watch, place),
            LessonStep::Kubectl(_) if ui.stage.is_none() => Vec::new(),
            LessonStep::Kubectl(_) => vec![say(ui, Role::Plain, Path::PromptClosed)],
            LessonStep::Exercise(id) => self.exercise_text(ui, exercises, guide, id),
            LessonStep::Question(question) => question_text(ui, guide, question),
            LessonStep::Summary => self.summary_text(ui, exercises, guide),
        });
        if guide.step == 0 && is_read && self.neighbour(-1).is_none() {
            all.push(say(ui, Role::Faint, Path::Welcome));
        }
        all
    }

    fn watch_text(
        &self,
        ui: &UiState,
        guide: &Guide,
        watch: &WatchStep,
        place: Place,
    ) -> Vec<Paragraph> {
        let columns = ui.look.size.0;
        let Some(asked) = watch.answers.as_ref().filter(|_| !guide.phase.is_watching()) else {
            return match (guide.phase.is_watching(), watch.passage.is_empty()) {
                (true, _) => Vec::new(),
                (false, true) => vec![say(ui, Role::Faint, Path::Watched)],
                (false, false) => prose(&watch.passage, columns),
            };
        };
        let option = |place: Option<usize>| asked.options.get(place?).map(String::as_str);
        let guess = option(self.guess(guide, asked));
        let guess = guess.unwrap_or(Path::NoGuess.text(ui.look.lang));
        let mut all = vec![named(ui, Path::YourGuess, Role::Plain, guess)];
        all.push(match option(asked.correct) {
            Some(right) => named(ui, Path::Outcome, Role::Strong, right),
            None => say(ui, Role::Plain, Path::CompareYourself).joined(),
        });
        let mut question = asked.question.clone();
        if let Some(ProseBlock::Text(text)) = question.first_mut()
            && let Some(rest) = text.strip_prefix(Path::PredictLead.text(guide.lesson.lang))
        {
            *text = rest.trim_start().to_owned();
        }
        let whole = [prose(&question, columns), all.clone()].concat();
        if pages(&whole, place, ui.look.size).len() == 1 { whole } else { all }
    }

    fn exercise_text(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        guide: &Guide,
        id: &str,
    ) -> Vec<Paragraph> {
        let lang = ui.look.lang;
        let exercise = localized_exercise(id, lang).and_then(|loaded| loaded.value);
        let title = exercise.as_ref().map_or(id, |exercise| &exercise.title).to_owned();
        let args = [&guide.among_its_kind()[..], &[("title", title)]].concat();
        let is_incident = exercise.as_ref().is_some_and(|exercise| exercise.incident.is_some());
        let heading = if is_incident { Path::IncidentOf } else { Path::ExerciseOf };
        let mut all = vec![Paragraph::of(Text::new(Role::Title, heading.fill(lang, &args)))];
        if let Some(exercise) = &exercise {
            let (role, state) = word(exercises.progress().state(id));
            let args = [("minutes", exercise.minutes.to_string()), ("id", id.to_owned())];
            let about = format!(" · {}", Path::ExerciseAbout.fill(lang, &args));
            let state = Text::state(role, state.text(lang), ui.look.ascii);
            all.push(Paragraph::of(state.and(Role::Faint, about)).joined());
            let how = match ui.is_in_browser {
                true => crate::texts::dashboard::exercise_panel::Task::NeedsInstalled.pair(),
                false => Path::ExerciseInShell.pair(),
            };
            let shell = || Paragraph::of(Text::plain(how.fill(lang, &args)));
            all.extend(exercise.program.is_some().then(shell));
            all.extend(is_incident.then(|| say(ui, Role::Plain, Path::IncidentAbout)));
        }
        let options =
            self.exercise_options(ui, exercises, id).into_iter().map(|it| it.text(lang).to_owned());
        all.extend(option_paragraphs(ui, &guide.form, Input::One, &options.collect::<Vec<_>>()));
        all
    }

    fn summary_text(&self, ui: &UiState, exercises: &Exercises, guide: &Guide) -> Vec<Paragraph> {
        let (lang, id) = (ui.look.lang, &guide.lesson.front_matter.id);
        let outline = |id: &str| outlines().iter().find(|outline| outline.head.id == id);
        let mut all = vec![say(ui, Role::Title, Path::ChapterDone)];
        let names =
            [Path::ColumnLesson, Path::ColumnPrediction, Path::ColumnExercises, Path::ColumnQuiz];
        let cells =
            outline(id).map(|outline| self.standing(ui, exercises, outline)).unwrap_or_default();
        for (name, text) in names.into_iter().zip(cells).filter(|(_, text)| !text.0.is_empty()) {
            let is_joined = all.len() > 1;
            all.push(Paragraph { text, is_joined, ..named(ui, name, Role::Plain, "") });
        }
        all.push(say(ui, Role::Faint, Path::Revisit));
        if let Some(next) = self.neighbour(1).and_then(outline) {
            let next = Path::NextChapter.fill(lang, &[("title", next.title(lang))]);
            all.push(Paragraph::of(Text::new(Role::Strong, next)));
        } else {
            all.push(say(ui, Role::Title, Path::CourseDone));
            all.push(Paragraph::of(Text::plain(self.course_totals(ui, exercises))));
            all.push(say(ui, Role::Plain, Path::AfterCourse));
        }
        all
    }
}

fn card_place(ui: &UiState, kubectl: &Prompt, exercises: &Exercises) -> Place {
    if exercises.is_open() || kubectl.is_in_kubectl(ui) {
        Place::Nowhere
    } else if ui.stage.is_some() {
        Place::Below
    } else {
        Place::Page
    }
}

fn say(ui: &UiState, role: Role, text: Path) -> Paragraph {
    Paragraph::of(Text::new(role, ui.words().text(text)))
}

/// Numbered options, and how they are chosen.
fn option_paragraphs(
    ui: &UiState,
    form: &Form,
    input: Input,
    options: &[String],
) -> Vec<Paragraph> {
    let option = |(place, text): (usize, &String)| {
        let turn = form.marked.iter().position(|marked| *marked == place);
        let mark = match (input, turn) {
            (Input::Several, Some(_)) => "[x] ".to_owned(),
            (Input::Order, Some(turn)) => format!("[{}] ", turn + 1),
            (Input::Several | Input::Order, None) => "[ ] ".to_owned(),
            (Input::One | Input::Number | Input::Word, _) => String::new(),
        };
        let is_chosen = form.cursor == Some(place);
        let sign = if is_chosen { Role::Act.sign(ui.look.ascii) } else { None };
        let lead = Text::new(Role::Key, format!("{} {}) {mark}", sign.unwrap_or(" "), place + 1));
        let text = Text::plain(text.as_str());
        Paragraph { lead, text, is_joined: place > 0, is_chosen, ..Paragraph::default() }
    };
    let how = match input {
        Input::One => Path::ChooseOne,
        Input::Several => Path::ChooseSeveral,
        Input::Order => Path::ChooseOrder,
        Input::Number => Path::TypeNumber,
        Input::Word => Path::TypeWord,
    };
    let mut all: Vec<Paragraph> = options.iter().enumerate().map(option).collect();
    all.push(say(ui, Role::Faint, how));
    all.extend(form.is_warned.then(|| say(ui, Role::Warning, Path::Unanswered).joined()));
    all
}

fn prediction_text(ui: &UiState, guide: &Guide, asked: &Prediction) -> Vec<Paragraph> {
    let columns = ui.look.size.0;
    let mut all = prose(&asked.question, columns);
    all.iter_mut().flat_map(|one| &mut one.text.0).for_each(|it| it.role = Role::Strong);
    if !asked.options.is_empty() {
        all.extend(option_paragraphs(ui, &guide.form, Input::One, &asked.options));
    }
    // The situation stays in sight, as far as there is room. One row is left for the warning.
    let before = guide.step.checked_sub(1).and_then(|step| guide.lesson.steps.get(step));
    let Some(LessonStep::Read(blocks)) = before else { return all };
    let size = (columns, ui.look.size.1.saturating_sub(u16::from(!guide.form.is_warned)));
    let with = |from: usize| [prose(&blocks[from..], columns), all.clone()].concat();
    let mut longer = (0..blocks.len()).map(with);
    longer.find(|text| pages(text, Place::Page, size).len() == 1).unwrap_or_else(|| all.clone())
}

/// A value behind its name, in a column with others.
fn named(ui: &UiState, name: Path, role: Role, value: &str) -> Paragraph {
    let lead = Text::new(Role::Faint, format!("{:<13}", format!("{}:", name.text(ui.look.lang))));
    Paragraph { lead, ..Paragraph::of(Text::new(role, value)) }.joined()
}

fn question_text(ui: &UiState, guide: &Guide, question: &Quiz) -> Vec<Paragraph> {
    let (lang, input, options) = (ui.look.lang, Input::of(question), question.options());
    let number = Text::new(Role::Title, Path::QuestionOf.fill(lang, &guide.among_its_kind()));
    let ask = Text::new(Role::Strong, question.ask.as_str());
    let mut all = vec![Paragraph::of(number), Paragraph::of(ask)];
    let Some(given) = &guide.form.given else {
        let unit = if let QuizKind::Number(it) = &question.kind { &it.unit } else { "" };
        let line = Text::state(Role::Act, &guide.form.typed, ui.look.ascii);
        let line = line.and(Role::Key, "▏").and(Role::Faint, format!(" {unit}"));
        all.extend(input.is_typed().then(|| Paragraph::of(line)));
        return [all, option_paragraphs(ui, &guide.form, input, &options)].concat();
    };
    let (role, verdict) = match (given.is_empty(), question.accepts(given)) {
        (true, _) => (Role::Waiting, Path::Passed),
        (false, true) => (Role::Good, Path::Right),
        (false, false) => (Role::Bad, Path::Wrong),
    };
    all.push(Paragraph::of(Text::state(role, verdict.text(lang), ui.look.ascii)));
    if verdict == Path::Wrong {
        let option = |number: &str| options.get(number.parse::<usize>().ok()?.checked_sub(1)?);
        let chosen: Vec<&str> = given.split(',').filter_map(option).map(String::as_str).collect();
        let chosen = chosen.join(if input == Input::Order { " → " } else { "; " });
        let own = if input.is_typed() { given } else { &chosen };
        all.push(named(ui, Path::YourAnswer, Role::Plain, own));
    }
    all.push(named(ui, Path::RightAnswer, Role::Strong, &question.solution(lang)));
    let notes = question.notes(given).into_iter().map(|note| Text::new(Role::Warning, note));
    all.extend(notes.chain([Text::plain(question.why.as_str())]).map(Paragraph::of));
    all
}
