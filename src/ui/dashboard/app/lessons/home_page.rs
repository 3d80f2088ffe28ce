//! The home page: the learner's progress through the course, and the list of scenarios.

use std::sync::{LazyLock, OnceLock};

use crate::course::chapter::{FrontMatter, chapter_source, localized_front_matter};
use crate::course::chapter_time::ChapterTime;
use crate::course::lesson_progress::{AnswerOutcome, ChapterRecord};
use crate::course::optional_sections::{optional_arguments, optional_exercises};
use crate::course::scenario_translations::ScenarioTranslations;
use crate::course::short_course::SHORT_COURSE;
use crate::course::{
    ExerciseState, embedded_assets, lesson_steps, localized_chapter, localized_exercise, quiz,
};
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::{
    Block, Column, Page, PageRow, Role, SizeTier, Table, Target, Text,
};
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::LessonNavigator;
use super::notes_pages::{notes_link, notes_page};
use super::scores::Score;

/// The chapter data shown in the overview.
#[derive(Debug)]
pub(super) struct ChapterOutline {
    pub(super) head: FrontMatter,
    english_title: String,
    /// The names of the chapter's predictions. `questions` has the ids of its quiz questions.
    predictions: Vec<String>,
    questions: Vec<String>,
    /// The ids of the exercises that are incidents.
    incidents: Vec<String>,
    optional_predictions: Vec<&'static str>,
    optional_questions: Vec<&'static str>,
    optional_exercises: Vec<&'static str>,
    /// Computed on first use, because that parses all the chapter's exercises.
    time: OnceLock<ChapterTime>,
}

impl ChapterOutline {
    pub(super) fn title(&self, lang: Lang) -> &str {
        if lang == Lang::En { &self.english_title } else { &self.head.title }
    }

    fn exercise_score(&self, ids: &[String], exercises: &Exercises) -> Score {
        let is_solved = |id: &str| exercises.progress().state(id) == ExerciseState::Done;
        Score::count(ids, &self.optional_exercises, &is_solved)
    }

    pub(super) fn time(&self) -> ChapterTime {
        *self.time.get_or_init(|| ChapterTime::of_embedded(&self.head))
    }
}

impl LessonNavigator {
    /// Lists the chapters and scenarios.
    pub(crate) fn home_page(&self, ui: &UiState, exercises: &Exercises) -> Page {
        if self.guide.is_some() {
            return Page::default();
        } else if let Some(page) = notes_page(ui) {
            return page;
        }
        let lang = ui.display.lang;
        let column = |head: &str, from: SizeTier, min: u16, share: u16| Column {
            head: head.to_owned(),
            from,
            least: min,
            share,
            right: false,
        };
        let lessons = Table {
            columns: vec![
                Column { right: true, ..column("", SizeTier::Small, 2, 0) },
                column(DashboardText::HomeLesson.text(lang), SizeTier::Small, 24, 1),
                column(GuidedPathText::ColumnLesson.text(lang), SizeTier::Small, 5, 0),
                column(GuidedPathText::ColumnPrediction.text(lang), SizeTier::Normal, 5, 0),
                column(GuidedPathText::ColumnExercises.text(lang), SizeTier::Small, 5, 0),
                column(GuidedPathText::ColumnIncidents.text(lang), SizeTier::Normal, 5, 0),
                column(GuidedPathText::ColumnQuiz.text(lang), SizeTier::Small, 5, 0),
                column(DashboardText::HomeMinutes.text(lang), SizeTier::Wide, 6, 0),
                column(DashboardText::HomeScenario.text(lang), SizeTier::Wide, 16, 0),
            ],
            rows: self.lesson_rows(ui, exercises),
            empty: String::new(),
        };
        let scenarios = Table {
            columns: vec![
                column(DashboardText::HomeName.text(lang), SizeTier::Small, 20, 0),
                column(DashboardText::HomeTitle.text(lang), SizeTier::Small, 20, 1),
            ],
            rows: scenario_rows(ui.display.lang),
            empty: String::new(),
        };
        let intro = ui.words().text(DashboardText::HomeIntro);
        let route = SHORT_COURSE.map(chapter_number).join(", ");
        Page {
            title: Text::plain(DashboardText::HomeTop.text(lang)),
            blocks: vec![
                Block::Prose(vec![
                    Text::new(Role::Faint, GuidedPathText::Overview.text(lang)),
                    Text::plain(GuidedPathText::ShortCourse.fill(lang, &[("chapters", route)])),
                ]),
                Block::Table(lessons),
                Block::Chain(vec![notes_link(
                    "",
                    Text::plain(DashboardText::HomeNotes.text(lang)),
                )]),
                Block::Heading(Text::new(Role::Title, DashboardText::HomeScenarios.text(lang))),
                Block::Prose(vec![Text::plain(intro)]),
                Block::Table(scenarios),
                Block::Prose(draft_chapters_note(ui)),
            ],
        }
    }

    fn lesson_rows(&self, ui: &UiState, exercises: &Exercises) -> Vec<PageRow> {
        let current = self.current_chapter(exercises);
        let rows = chapter_outlines().iter().filter(|outline| !outline.head.draft).map(|outline| {
            let head = &outline.head;
            let mark = if SHORT_COURSE.contains(&head.id.as_str()) { "*" } else { "" };
            let mut cells = vec![
                Text::plain(format!("{mark}{}", chapter_number(&head.id))),
                Text::plain(outline.title(ui.display.lang)),
            ];
            let [lesson, guesses] = self.lesson_cells(ui, outline);
            let ascii = ui.display.ascii;
            let [exercise_tally, quiz] =
                self.chapter_scores(exercises, outline).map(|score| score.cell(ascii));
            let incidents = outline.exercise_score(&outline.incidents, exercises).cell(ascii);
            cells.extend([lesson, guesses, exercise_tally, incidents, quiz]);
            let time = outline.time();
            let exercise_minutes = time.exercises.saturating_add(time.optional_exercises);
            let args =
                [("lesson", time.lesson.to_string()), ("exercises", exercise_minutes.to_string())];
            cells.push(Text::plain(GuidedPathText::Minutes.fill(ui.display.lang, &args)));
            cells.push(Text::new(Role::Faint, head.scenarios.first().cloned().unwrap_or_default()));
            let target = Target::Named(format!("lesson/{}", head.id));
            PageRow { target: Some(target), cells, now: head.id == current }
        });
        rows.collect()
    }

    /// The learner's progress in a chapter's lesson and in its predictions.
    pub(super) fn lesson_cells(&self, ui: &UiState, outline: &ChapterOutline) -> [Text; 2] {
        let (lang, ascii, empty) = (ui.display.lang, ui.display.ascii, ChapterRecord::default());
        let record = self.lessons.chapters.get(&outline.head.id).unwrap_or(&empty);
        let lesson = match (record.is_read, record.reached) {
            (true, _) => Text::state(Role::Good, GuidedPathText::Read.text(lang), ascii),
            (false, 0) => Text::new(Role::Waiting, Role::Waiting.sign(ascii).unwrap_or_default()),
            (false, _) => Text::state(Role::Starting, GuidedPathText::Started.text(lang), ascii),
        };
        let guesses = outline.predictions.iter().fold(Text::default(), |text, name| {
            match record.predictions.get(name) {
                Some(AnswerOutcome::Right) => text.and(Role::Good, "✔ "),
                Some(AnswerOutcome::Wrong) => text.and(Role::Warning, "✖ "),
                Some(AnswerOutcome::Made) => text.and(Role::Plain, "● "),
                None if outline.optional_predictions.contains(&name.as_str()) => text,
                None => text.and(Role::Waiting, "○ "),
            }
        });
        [lesson, guesses]
    }

    /// The scores of a chapter's exercises and of its quiz.
    pub(super) fn chapter_scores(
        &self,
        exercises: &Exercises,
        outline: &ChapterOutline,
    ) -> [Score; 2] {
        let answers = self.lessons.chapters.get(&outline.head.id).map(|record| &record.quiz);
        let is_right =
            |id: &str| answers.and_then(|answers| answers.get(id)) == Some(&AnswerOutcome::Right);
        [
            outline.exercise_score(&outline.head.exercises, exercises),
            Score::count(&outline.questions, &outline.optional_questions, &is_right),
        ]
    }

    /// Sums the exercise and quiz scores of the chapters whose ID is `included`.
    pub(super) fn course_totals(
        &self,
        lang: Lang,
        exercises: &Exercises,
        included: fn(&str) -> bool,
    ) -> String {
        let (mut solved, mut answered) = (Score::default(), Score::default());
        for outline in chapter_outlines().iter().filter(|outline| included(&outline.head.id)) {
            let [exercise_score, quiz_score] = self.chapter_scores(exercises, outline);
            solved.include(exercise_score);
            answered.include(quiz_score);
        }
        let args = [("exercises", solved.total(lang)), ("questions", answered.total(lang))];
        GuidedPathText::CourseTotals.fill(lang, &args)
    }

    /// The chapter where the learner left off, or else the first chapter with an unfinished exercise.
    pub(super) fn current_chapter(&self, exercises: &Exercises) -> String {
        let chapters =
            || chapter_outlines().iter().map(|outline| &outline.head).filter(|head| !head.draft);
        let is_open = |id: &String| {
            !matches!(exercises.progress().state(id), ExerciseState::Done | ExerciseState::Skipped)
        };
        let last = chapters().find(|head| head.id == self.lessons.last);
        let open = || chapters().find(|head| head.exercises.iter().any(is_open));
        last.or_else(open).or(chapters().next()).map(|head| head.id.clone()).unwrap_or_default()
    }
}

fn draft_chapters_note(ui: &UiState) -> Vec<Text> {
    let drafts = chapter_outlines().iter().filter(|outline| outline.head.draft);
    let titles: Vec<String> =
        drafts.map(|outline| numbered_title(outline, ui.display.lang)).collect();
    if titles.is_empty() {
        return Vec::new();
    }
    let text = DashboardText::HomeDrafts.fill(ui.display.lang, &[("chapters", titles.join(" · "))]);
    vec![Text::new(Role::Faint, text)]
}

/// The chapters in order. Cached, because loading them takes longer than a frame.
pub(super) fn chapter_outlines() -> &'static [ChapterOutline] {
    fn load_outline(id: &str) -> Option<ChapterOutline> {
        let head = localized_chapter(id, Lang::Tr)?.value?.head;
        let translated = localized_front_matter(id, Lang::En);
        let english_title = translated.as_ref().unwrap_or(&head).name(Lang::En).to_owned();
        let questions =
            quiz::localized_quiz(id, Lang::Tr).and_then(|loaded| loaded.value).unwrap_or_default();
        let questions = questions.into_iter().map(|question| question.id).collect();
        let incidents = head.exercises.iter().filter(|id| is_incident(id)).cloned().collect();
        let (_, text, _) = chapter_source(id, Lang::Tr)?;
        Some(ChapterOutline {
            head,
            english_title,
            predictions: lesson_steps::prediction_names(id),
            questions,
            incidents,
            optional_predictions: optional_arguments(text, "tahmin"),
            optional_questions: optional_arguments(text, "sinama"),
            optional_exercises: optional_exercises(text),
            time: OnceLock::new(),
        })
    }
    static OUTLINES: LazyLock<Vec<ChapterOutline>> = LazyLock::new(|| {
        let paths = embedded_assets::chapter_paths();
        let ids = paths.iter().filter_map(|path| path.rsplit('/').next()?.strip_suffix(".md"));
        ids.filter_map(load_outline).collect()
    });
    &OUTLINES
}

pub(super) fn find_outline(id: &str) -> Option<&'static ChapterOutline> {
    chapter_outlines().iter().find(|outline| outline.head.id == id)
}

/// Whether an exercise is an incident. To keep startup fast, only files that contain "incident" are parsed.
fn is_incident(id: &str) -> bool {
    let text = embedded_assets::text(&embedded_assets::exercise_file_path(id, "exercise.ron"));
    text.is_some_and(|text| text.contains("incident"))
        && localized_exercise(id, Lang::Tr)
            .and_then(|loaded| loaded.value)
            .is_some_and(|exercise| exercise.incident.is_some())
}

/// Extracts the chapter number from a chapter ID. For example, returns `3` for `03-bir-podun-dogusu`.
pub(super) fn chapter_number(id: &str) -> &str {
    let number = id.split('-').next().unwrap_or_default();
    number.strip_prefix('0').unwrap_or(number)
}

/// Formats a chapter's number and title, such as `14 Arıza Günü`.
fn numbered_title(outline: &ChapterOutline, lang: Lang) -> String {
    format!("{:>2} {}", chapter_number(&outline.head.id), outline.title(lang))
}

fn scenario_rows(lang: Lang) -> Vec<PageRow> {
    let texts = ScenarioTranslations::of(lang);
    let rows = embedded_assets::scenarios().into_iter().map(|(name, title)| PageRow {
        target: Some(Target::Named(format!("scenario/{name}"))),
        cells: vec![Text::plain(name), Text::plain(texts.said(&title).unwrap_or(&title))],
        now: false,
    });
    rows.collect()
}
