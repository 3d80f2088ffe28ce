//! The home page: the learner's progress through the course, and the list of scenarios.

use std::sync::LazyLock;

use crate::course::chapter::{FrontMatter, localized_chapter};
use crate::course::lesson_progress::{AnswerOutcome, ChapterRecord};
use crate::course::scenario_translations::ScenarioTranslations;
use crate::course::{ExerciseState, chapter, embedded_assets, exercise, lesson_steps, quiz};
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::{Block, Column, Page, Role, Row, Table, Target, Text, Tier};
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::guided_path::Path;
use crate::texts::{Key as _, Lang};

use super::Lessons;

/// What the overview needs of a chapter.
#[derive(Debug)]
pub(super) struct Outline {
    pub(super) head: FrontMatter,
    /// Its title in English.
    english: String,
    /// The names of its predictions, and the ids of its questions.
    predictions: Vec<String>,
    questions: Vec<String>,
    /// The ids of those of its exercises that are incidents.
    incidents: Vec<String>,
}

impl Outline {
    pub(super) fn title(&self, lang: Lang) -> &str {
        if lang == Lang::En { &self.english } else { &self.head.title }
    }
}

impl Lessons {
    /// What can be opened.
    pub(crate) fn home_page(&self, ui: &UiState, exercises: &Exercises) -> Page {
        if self.guide.is_some() {
            return Page::default();
        }
        let lang = ui.look.lang;
        let column = |head: &str, from: Tier, least: u16, share: u16| Column {
            head: head.to_owned(),
            from,
            least,
            share,
            right: false,
        };
        let lessons = Table {
            columns: vec![
                Column { right: true, ..column("", Tier::Small, 2, 0) },
                column(Say::HomeLesson.text(lang), Tier::Small, 24, 1),
                column(Path::ColumnLesson.text(lang), Tier::Small, 5, 0),
                column(Path::ColumnPrediction.text(lang), Tier::Normal, 5, 0),
                column(Path::ColumnExercises.text(lang), Tier::Small, 5, 0),
                column(Path::ColumnIncidents.text(lang), Tier::Normal, 5, 0),
                column(Path::ColumnQuiz.text(lang), Tier::Small, 5, 0),
                column(Say::HomeMinutes.text(lang), Tier::Wide, 6, 0),
                column(Say::HomeScenario.text(lang), Tier::Wide, 16, 0),
            ],
            rows: self.lesson_rows(ui, exercises),
            empty: String::new(),
        };
        let scenarios = Table {
            columns: vec![
                column(Say::HomeName.text(lang), Tier::Small, 20, 0),
                column(Say::HomeTitle.text(lang), Tier::Small, 20, 1),
            ],
            rows: scenario_rows(ui.look.lang),
            empty: String::new(),
        };
        let intro = ui.words().text(Say::HomeIntro);
        Page {
            title: Text::plain(Say::HomeTop.text(lang)),
            blocks: vec![
                Block::Prose(vec![Text::new(Role::Faint, Path::Overview.text(lang))]),
                Block::Table(lessons),
                Block::Heading(Text::new(Role::Title, Say::HomeScenarios.text(lang))),
                Block::Prose(vec![Text::plain(intro)]),
                Block::Table(scenarios),
                Block::Prose(drafts(ui)),
            ],
        }
    }

    fn lesson_rows(&self, ui: &UiState, exercises: &Exercises) -> Vec<Row> {
        let current = self.current_chapter(exercises);
        let rows = outlines().iter().filter(|outline| !outline.head.draft).map(|outline| {
            let head = &outline.head;
            let mut cells =
                vec![Text::plain(number_of(&head.id)), Text::plain(outline.title(ui.look.lang))];
            let [lesson, guesses, exercise_tally, quiz] = self.standing(ui, exercises, outline);
            let solved = outline
                .incidents
                .iter()
                .filter(|id| exercises.progress().state(id) == ExerciseState::Done);
            let incidents = tally(ui, (solved.count(), outline.incidents.len()));
            cells.extend([lesson, guesses, exercise_tally, incidents, quiz]);
            cells.push(Text::plain(head.minutes.to_string()));
            cells.push(Text::new(Role::Faint, head.scenarios.first().cloned().unwrap_or_default()));
            let target = Target::Named(format!("lesson/{}", head.id));
            Row { target: Some(target), cells, now: head.id == current }
        });
        rows.collect()
    }

    /// How far the learner is in a chapter's lesson, predictions, exercises and quiz.
    pub(super) fn standing(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        outline: &Outline,
    ) -> [Text; 4] {
        let (lang, ascii, none) = (ui.look.lang, ui.look.ascii, ChapterRecord::default());
        let record = self.lessons.chapters.get(&outline.head.id).unwrap_or(&none);
        let lesson = match (record.is_read, record.reached) {
            (true, _) => Text::state(Role::Good, Path::Read.text(lang), ascii),
            (false, 0) => Text::new(Role::Waiting, Role::Waiting.sign(ascii).unwrap_or_default()),
            (false, _) => Text::state(Role::Starting, Path::Begun.text(lang), ascii),
        };
        let guesses = outline.predictions.iter().fold(Text::default(), |text, name| {
            match record.predictions.get(name) {
                Some(AnswerOutcome::Right) => text.and(Role::Good, "✔ "),
                Some(AnswerOutcome::Wrong) => text.and(Role::Warning, "✖ "),
                Some(AnswerOutcome::Made) => text.and(Role::Plain, "● "),
                None => text.and(Role::Waiting, "○ "),
            }
        });
        let [exercises, quiz] = self.counts(exercises, outline).map(|count| tally(ui, count));
        [lesson, guesses, exercises, quiz]
    }

    /// The solved exercises and the rightly answered questions of a chapter, each with their number.
    fn counts(&self, exercises: &Exercises, outline: &Outline) -> [(usize, usize); 2] {
        let (exercise_ids, questions) = (&outline.head.exercises, &outline.questions);
        let solved =
            exercise_ids.iter().filter(|id| exercises.progress().state(id) == ExerciseState::Done);
        let answers = self.lessons.chapters.get(&outline.head.id).map(|record| &record.quiz);
        let is_right =
            |id: &&String| answers.and_then(|all| all.get(*id)) == Some(&AnswerOutcome::Right);
        [
            (solved.count(), exercise_ids.len()),
            (questions.iter().filter(is_right).count(), questions.len()),
        ]
    }

    /// The same for the whole course, in a sentence.
    pub(super) fn course_totals(&self, ui: &UiState, exercises: &Exercises) -> String {
        type DoneOfAll = (usize, usize);
        let total = |pick: fn([DoneOfAll; 2]) -> DoneOfAll| {
            let all = outlines().iter().map(|outline| pick(self.counts(exercises, outline)));
            let (done, all) = all.fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
            format!("{done}/{all}")
        };
        let args = [("exercises", total(|[own, _]| own)), ("questions", total(|[_, own]| own))];
        Path::CourseTotals.fill(ui.look.lang, &args)
    }

    /// The chapter in which the learner stopped. For one who has only done exercises, it is the
    /// chapter of the first that is still open.
    pub(super) fn current_chapter(&self, exercises: &Exercises) -> String {
        let all = || outlines().iter().map(|outline| &outline.head).filter(|head| !head.draft);
        let is_open = |id: &String| {
            !matches!(exercises.progress().state(id), ExerciseState::Done | ExerciseState::Skipped)
        };
        let last = all().find(|head| head.id == self.lessons.last);
        let open = || all().find(|head| head.exercises.iter().any(is_open));
        last.or_else(open).or(all().next()).map(|head| head.id.clone()).unwrap_or_default()
    }
}

/// The chapters of which only the goals are written yet.
fn drafts(ui: &UiState) -> Vec<Text> {
    let drafts = outlines().iter().filter(|outline| outline.head.draft);
    let titles: Vec<String> = drafts.map(|it| numbered(it, ui.look.lang)).collect();
    if titles.is_empty() {
        return Vec::new();
    }
    let text = Say::HomeDrafts.fill(ui.look.lang, &[("chapters", titles.join(" · "))]);
    vec![Text::new(Role::Faint, text)]
}

/// So many of all, with the sign of their state; nothing where there are none.
fn tally(ui: &UiState, (done, all): (usize, usize)) -> Text {
    let role = match done {
        _ if all == 0 => return Text::default(),
        0 => Role::Waiting,
        _ if done < all => Role::Starting,
        _ => Role::Good,
    };
    Text::state(role, format!("{done}/{all}"), ui.look.ascii)
}

/// The chapters in their order. Reading all of them takes longer than a frame, so it is done once.
pub(super) fn outlines() -> &'static [Outline] {
    fn outline(id: &str) -> Option<Outline> {
        let head = chapter(id)?.value?.head;
        let translated = localized_chapter(id, Lang::En).and_then(|loaded| loaded.value);
        let english = translated.as_ref().map_or(&head, |it| &it.head).name(Lang::En).to_owned();
        let questions = quiz::of_chapter(id).and_then(|loaded| loaded.value).unwrap_or_default();
        let questions = questions.into_iter().map(|question| question.id).collect();
        let incidents = head.exercises.iter().filter(|id| is_incident(id)).cloned().collect();
        Some(Outline {
            head,
            english,
            predictions: lesson_steps::prediction_names(id),
            questions,
            incidents,
        })
    }
    static OUTLINES: LazyLock<Vec<Outline>> = LazyLock::new(|| {
        let paths = embedded_assets::chapters();
        let ids = paths.iter().filter_map(|path| path.rsplit('/').next()?.strip_suffix(".md"));
        ids.filter_map(outline).collect()
    });
    &OUTLINES
}

/// The first screen waits for this, so only a file that has the word is parsed.
fn is_incident(id: &str) -> bool {
    let text = embedded_assets::text(&embedded_assets::path_of(id, "exercise.ron"));
    text.is_some_and(|text| text.contains("incident"))
        && exercise(id).and_then(|loaded| loaded.value).is_some_and(|it| it.incident.is_some())
}

/// `3` for `03-bir-podun-dogusu`.
pub(super) fn number_of(id: &str) -> &str {
    let number = id.split('-').next().unwrap_or_default();
    number.strip_prefix('0').unwrap_or(number)
}

/// `14 Arıza Günü`.
fn numbered(outline: &Outline, lang: Lang) -> String {
    format!("{:>2} {}", number_of(&outline.head.id), outline.title(lang))
}

fn scenario_rows(lang: Lang) -> Vec<Row> {
    let texts = ScenarioTranslations::of(lang);
    let rows = embedded_assets::scenarios().into_iter().map(|(name, title)| Row {
        target: Some(Target::Named(format!("scenario/{name}"))),
        cells: vec![Text::plain(name), Text::plain(texts.said(&title).unwrap_or(&title))],
        now: false,
    });
    rows.collect()
}
