//! Turns a chapter's passages into lesson steps: reading, predictions, playback, commands, exercises and
//! quiz questions.

use crate::kernel::{OrderedMap, OrderedSet, SimTime};
use crate::simulation_texts::Lang;

use super::chapter::{
    Chapter, ChapterPassage, FrontMatter, PassageKind, ScenarioBookmark, chapter_source,
    parse_with_figures, strip_checkbox,
};
use super::directive_parser::parse_all_directives;
use super::figure_steps::{FigureStep, load_figure_step};
use super::lesson_scenes::build_stage_watch_step;
use super::markdown_to_blocks::{TextBlock, parse_blocks_keeping_backticks};
use super::optional_sections::{optional_heading, split_sections};
use super::quiz::{self, Quiz};
use super::scene_marks::SceneMarks;
use crate::assets::glossary::annotate_for_terminal;
use crate::assets::ron_loader::render_load_errors;

/// The heading level used for the file name that is displayed above a manifest.
pub const FILE_NAME_LEVEL: u8 = 7;
/// The level of the headings that begin a chapter's sections.
const SECTION_LEVEL: u8 = 2;

#[derive(Clone, Debug, PartialEq)]
pub struct Lesson {
    pub front_matter: FrontMatter,
    /// The language of the lesson text. Falls back to Turkish if there is no translation.
    pub lang: Lang,
    /// The steps; the last one is the summary.
    pub steps: Vec<LessonStep>,
    /// The headings of the chapter, by the index of the step at which they begin.
    pub headings: OrderedMap<usize, String>,
    /// The indices of the steps in optional sections.
    pub optional: OrderedSet<usize>,
    /// The chapter's manifests with their file names, in order.
    pub manifests: Vec<(String, String)>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum LessonStep {
    /// Text to read.
    Read(Vec<TextBlock>),
    /// A prediction made before a run.
    Predict(Prediction),
    /// Plays part of a run, then shows a passage.
    Watch(WatchStep),
    /// A step that suggests kubectl commands for the learner to run.
    Kubectl(CommandsStep),
    /// A run that the learner changes with buttons.
    Figure(FigureStep),
    /// A step that opens the exercise with this ID.
    Exercise(String),
    /// A question of the quiz.
    Question(Quiz),
    /// The chapter's results.
    Summary,
}

impl LessonStep {
    /// The scenario, bookmark and marks of a step that shows a moment of a scenario's script.
    pub fn scene(&self) -> Option<(&str, Option<&str>, &SceneMarks)> {
        if let LessonStep::Kubectl(CommandsStep { moment, marks, .. }) = self {
            return Some((&moment.scenario, Some(&moment.bookmark), marks));
        }
        let LessonStep::Watch(watch) = self else { return None };
        Some((&watch.scenario, watch.marks.after.as_deref().or(watch.to.as_deref()), &watch.marks))
    }
}

/// A question with options, asked before the run shows the answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    /// The name of the prediction within its chapter.
    pub name: String,
    pub question: Vec<TextBlock>,
    pub options: Vec<String>,
    /// The right option, if the chapter marks one.
    pub correct: Option<usize>,
}

impl Prediction {
    /// The indices of the options, in display order.
    pub fn order(&self) -> Vec<usize> {
        super::option_order::display_order(&self.name, self.options.len())
    }
}

/// A segment of a run to play.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WatchStep {
    pub scenario: String,
    /// The start time of the book's animated scene, if this segment belongs to one.
    pub from: Option<SimTime>,
    /// The bookmark or time at which the search for a frame matching `marks` starts. `None` means the end of
    /// the run.
    pub to: Option<String>,
    /// The text shown at the end of the segment.
    pub passage: Vec<TextBlock>,
    /// The prediction whose outcome is revealed by this segment of the run.
    pub answers: Option<Prediction>,
    pub marks: SceneMarks,
}

/// Commands for the kubectl prompt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandsStep {
    /// The scenario and the bookmark or time at which the commands are run.
    pub moment: ScenarioBookmark,
    pub lines: Vec<String>,
    /// The paragraph that introduces the commands.
    pub before: String,
    /// The paragraphs that explain the commands' output.
    pub after: Vec<String>,
    /// The number of manifests that precede the commands in the chapter.
    pub manifests: usize,
    pub marks: SceneMarks,
}

impl Lesson {
    /// The index of the first step after `step` that is not optional. The summary never is.
    pub fn next_required_step(&self, step: usize) -> usize {
        let mut next = step + 1;
        while self.optional.contains(&next) {
            next += 1;
        }
        next
    }

    /// Finds the last manifest called `name` among the first `shown_count` manifests. If there is none,
    /// searches the remaining manifests.
    pub fn find_manifest(&self, name: &str, shown_count: usize) -> Option<&str> {
        let name = name.strip_prefix("./").unwrap_or(name);
        let (before, after) = self.manifests.split_at(shown_count.min(self.manifests.len()));
        let found = before.iter().rev().chain(after).find(|(file_name, _)| file_name == name);
        found.map(|(_, text)| text.as_str())
    }
}

/// Loads a chapter's lesson. Returns `None` for an unknown chapter.
///
/// Errors: the chapter or its quiz cannot be parsed.
pub fn load_lesson(id: &str, lang: Lang) -> Option<Result<Lesson, String>> {
    let (path, text, text_lang) = chapter_source(id, lang)?;
    let text = annotate_for_terminal(text, text_lang);
    let loaded = parse_with_figures(&path, &text, Some(text_lang));
    let Some(chapter) = &loaded.value else { return Some(Err(render_load_errors(&loaded, lang))) };
    let questions = match quiz::localized_quiz(id, lang) {
        Some(quiz) if quiz.value.is_none() => return Some(Err(render_load_errors(&quiz, lang))),
        quiz => quiz.and_then(|quiz| quiz.value).unwrap_or_default(),
    };
    let mut figures = Vec::new();
    for passage in &chapter.passages {
        let PassageKind::Figure(id) = &passage.kind else { continue };
        match load_figure_step(id, lang) {
            Ok(figure) => figures.push(figure),
            Err(error) => return Some(Err(format!("{path}:{}: {error}", passage.marks.line))),
        }
    }
    Some(Ok(Lesson { lang: text_lang, ..build_lesson(chapter, &text, questions, &figures) }))
}

pub fn prediction_names(id: &str) -> Vec<String> {
    let text = chapter_source(id, Lang::Tr).map_or("", |(_, text, _)| text);
    let predictions = parse_all_directives(text).filter(|directive| directive.word == "tahmin");
    predictions
        .filter_map(|directive| directive.args.split_whitespace().next())
        .map(str::to_owned)
        .collect()
}

fn build_lesson(
    chapter: &Chapter,
    text: &str,
    questions: Vec<Quiz>,
    figures: &[FigureStep],
) -> Lesson {
    let stage_view = |passage| {
        let watch = build_stage_watch_step(&chapter.head.id, passage, false)?;
        Some((watch.scenario, watch.marks.view?))
    };
    let lesson = Lesson {
        front_matter: chapter.head.clone(),
        lang: Lang::Tr,
        steps: Vec::new(),
        headings: OrderedMap::new(),
        optional: OrderedSet::new(),
        manifests: Vec::new(),
    };
    let views = chapter.passages.iter().filter_map(stage_view).collect();
    let optional_headings = split_sections(text).into_iter().filter_map(optional_heading);
    let mut builder = LessonBuilder {
        chapter,
        lesson,
        questions,
        figures,
        views,
        optional_headings: optional_headings.flat_map(parse_blocks_keeping_backticks).collect(),
        is_optional: false,
        prediction: None,
        result: None,
    };
    (0..chapter.passages.len()).for_each(|index| builder.add_passage(index));
    let result = builder.result.take();
    builder.add_step(result.map(LessonStep::Watch));
    builder.add_unplaced_exercises();
    let LessonBuilder { mut lesson, questions, .. } = builder;
    lesson.steps.extend(questions.into_iter().map(LessonStep::Question));
    lesson.steps.push(LessonStep::Summary);
    lesson
}

struct LessonBuilder<'c> {
    chapter: &'c Chapter,
    lesson: Lesson,
    /// The questions that have no step yet.
    questions: Vec<Quiz>,
    figures: &'c [FigureStep],
    /// The dashboard view that each of the chapter's scenes uses, keyed by scenario name.
    views: OrderedMap<String, String>,
    optional_headings: Vec<TextBlock>,
    /// Whether the current section is optional.
    is_optional: bool,
    /// The prediction that the next animated scene answers.
    prediction: Option<Prediction>,
    /// The step that answers a prediction without an animated scene. It is added after the passages that
    /// describe the same run.
    result: Option<WatchStep>,
}

impl LessonBuilder<'_> {
    fn add_passage(&mut self, index: usize) {
        let passage = &self.chapter.passages[index];
        let scenario =
            passage.moment.as_ref().filter(|_| !passage.is_answer).map(|moment| &moment.scenario);
        let result = self.result.take_if(|result| scenario != Some(&result.scenario));
        self.add_step(result.map(LessonStep::Watch));
        let mut blocks = passage.blocks.as_slice();
        if matches!(blocks, [TextBlock::Quiz(_)] | [_, TextBlock::Quiz(_)]) {
            self.add_unplaced_exercises();
        }
        while let [TextBlock::Heading(level @ ..FILE_NAME_LEVEL, text), rest @ ..] = blocks {
            if *level == SECTION_LEVEL {
                self.is_optional = self.optional_headings.contains(&blocks[0]);
            }
            let heading = self.lesson.headings.entry(self.lesson.steps.len()).or_default();
            heading.extend([if heading.is_empty() { "" } else { " · " }, text]);
            blocks = rest;
        }
        let step = match (&passage.kind, &passage.moment, blocks) {
            (PassageKind::Prediction(name), ..) => {
                Some(self.predict_step(parse_prediction(name, blocks), index))
            }
            (PassageKind::Stage(..), ..) => {
                let watch = build_stage_watch_step(
                    &self.chapter.head.id,
                    passage,
                    self.prediction.is_some(),
                );
                watch.map(|watch| {
                    LessonStep::Watch(WatchStep { answers: self.prediction.take(), ..watch })
                })
            }
            (PassageKind::Figure(id), ..) => self.figure_step(id, blocks),
            (PassageKind::FigureAnswer, ..) => {
                self.set_figure_answer(blocks);
                None
            }
            (PassageKind::Commands(moment), ..) => Some(self.kubectl_step(moment, passage, blocks)),
            (PassageKind::Text, Some(ScenarioBookmark { scenario, bookmark }), _) => {
                let mut marks = passage.marks.clone();
                marks.view = marks.view.or_else(|| self.views.get(scenario).cloned());
                let (scenario, to, passage) =
                    (scenario.clone(), Some(bookmark.clone()), blocks.to_vec());
                Some(LessonStep::Watch(WatchStep {
                    scenario,
                    to,
                    passage,
                    marks,
                    ..WatchStep::default()
                }))
            }
            (PassageKind::Text, None, [TextBlock::Exercise(id)]) => {
                Some(LessonStep::Exercise(id.clone()))
                    .filter(|step| !self.lesson.steps.contains(step))
            }
            (PassageKind::Text, None, [TextBlock::Quiz(id)]) => {
                let position = self.questions.iter().position(|question| question.id == *id);
                position.map(|position| LessonStep::Question(self.questions.remove(position)))
            }
            (PassageKind::Text, None, _) => Some(LessonStep::Read(blocks.to_vec())),
        };
        self.add_step(step);
        for pair in blocks.windows(2) {
            if let [TextBlock::Heading(FILE_NAME_LEVEL, name), TextBlock::Code(lines)] = pair {
                self.lesson.manifests.push((name.clone(), lines.join("\n") + "\n"));
            }
        }
    }

    fn add_step(&mut self, step: Option<LessonStep>) {
        if self.is_optional && step.is_some() {
            self.lesson.optional.insert(self.lesson.steps.len());
        }
        self.lesson.steps.extend(step);
    }

    /// Adds the exercises that only the front matter names. They come before the quiz.
    fn add_unplaced_exercises(&mut self) {
        for id in &self.chapter.head.exercises {
            let (block, step) = (TextBlock::Exercise(id.clone()), LessonStep::Exercise(id.clone()));
            let is_placed =
                self.chapter.passages.iter().any(|passage| passage.blocks.last() == Some(&block));
            if !is_placed && !self.lesson.steps.contains(&step) {
                self.lesson.steps.push(step);
            }
        }
    }

    /// Builds the step for the prediction in the passage at `index`, and decides which run shows the answer.
    fn predict_step(&mut self, prediction: Prediction, index: usize) -> LessonStep {
        let Chapter { head, passages } = self.chapter;
        let ahead = passages.iter().skip(index + 1);
        let mut ahead =
            ahead.take_while(|passage| !matches!(passage.kind, PassageKind::Prediction(_)));
        let answers = Some(prediction.clone());
        if ahead.clone().any(|passage| build_stage_watch_step(&head.id, passage, true).is_some()) {
            self.prediction = answers;
        } else {
            let narrated = ahead.find_map(|passage| Some(&passage.moment.as_ref()?.scenario));
            let scenario = narrated.or(head.scenarios.first()).cloned();
            self.result =
                scenario.map(|scenario| WatchStep { scenario, answers, ..WatchStep::default() });
        }
        LessonStep::Predict(prediction)
    }

    fn figure_step(&self, id: &str, caption: &[TextBlock]) -> Option<LessonStep> {
        let figure = self.figures.iter().find(|figure| figure.id == id)?;
        Some(LessonStep::Figure(FigureStep { caption: caption.to_vec(), ..figure.clone() }))
    }

    /// The answer belongs to the step of the latest figure, so that it appears only after the student has acted.
    fn set_figure_answer(&mut self, answer: &[TextBlock]) {
        let is_figure = |step: &&mut LessonStep| matches!(step, LessonStep::Figure(_));
        if let Some(LessonStep::Figure(figure)) = self.lesson.steps.iter_mut().rfind(is_figure) {
            figure.answer = answer.to_vec();
        }
    }

    /// The paragraphs around the commands are shown in the prompt, beside their output.
    fn kubectl_step(
        &self,
        moment: &ScenarioBookmark,
        passage: &ChapterPassage,
        blocks: &[TextBlock],
    ) -> LessonStep {
        let (mut before, mut lines, mut after) = (String::new(), None, Vec::new());
        for block in blocks {
            match (block, &lines) {
                (TextBlock::Code(commands), _) => lines = Some(commands.clone()),
                (TextBlock::Text(text), None) => before.clone_from(text),
                (TextBlock::Text(text), Some(_)) => after.push(text.clone()),
                _ => {}
            }
        }
        let (moment, marks, lines) =
            (moment.clone(), passage.marks.clone(), lines.unwrap_or_default());
        let manifests = self.lesson.manifests.len();
        LessonStep::Kubectl(CommandsStep { moment, lines, before, after, manifests, marks })
    }
}

fn parse_prediction(name: &str, blocks: &[TextBlock]) -> Prediction {
    let mut prediction = Prediction {
        name: name.to_owned(),
        question: Vec::new(),
        options: Vec::new(),
        correct: None,
    };
    for block in blocks {
        if let TextBlock::Item(option) = block {
            let (option, is_right) = strip_checkbox(option);
            prediction.correct =
                prediction.correct.or(is_right.then_some(prediction.options.len()));
            prediction.options.push(option.to_owned());
        } else {
            prediction.question.push(block.clone());
        }
    }
    prediction
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe_steps(body: &str) -> Vec<String> {
        let text = format!("<!-- ders (id: \"99-x\", title: \"X\", minutes: 1) -->\n# X\n{body}");
        let chapter = parse_with_figures("x.md", &text, None).value.expect("a chapter");
        let line = |step: &LessonStep| match step {
            LessonStep::Read(blocks) => format!("read {:?}", blocks.last().expect("text")),
            LessonStep::Predict(prediction) => {
                format!("predict {:?} {:?}", prediction.options, prediction.correct)
            }
            LessonStep::Watch(watch) if watch.answers.is_some() => {
                format!("result {}", watch.scenario)
            }
            LessonStep::Watch(watch) => format!("watch {:?}", watch.passage),
            LessonStep::Kubectl(commands) => {
                format!("kubectl {} {:?} {:?}", commands.before, commands.lines, commands.after)
            }
            LessonStep::Figure(figure) => format!("figure {}", figure.id),
            LessonStep::Exercise(id) => format!("exercise {id}"),
            LessonStep::Question(_) | LessonStep::Summary => "end".to_owned(),
        };
        let lesson = build_lesson(&chapter, &text, Vec::new(), &[]);
        let heading =
            |index| lesson.headings.get(&index).map_or(String::new(), |text| format!("{text}: "));
        lesson.steps.iter().enumerate().map(|(index, step)| heading(index) + &line(step)).collect()
    }

    #[test]
    fn chapter_is_converted_to_ordered_lesson_steps_without_corrections() {
        let body = "A\n\n{{#tahmin p}}\nQ?\n\n* one\n* [x] two\n{{/tahmin}}\n{{#an s \"0s\"}}\nZ\n## H\n{{#yanit p}}\nB\n\n\
            {{#an s \"first\"}}\nC\n\n{{#an s \"last\"}}\nD\n{{/yanit}}\n\n## K\nE\n\n\
            {{#kubectl s \"9s\"}}\nkubectl get \\\n  pods\n# shows: x\n{{/kubectl}}\n\nF\n\n\
            ## Notes\nwrong\n\n{{#duzeltme B1}}\n\n## Do\nG\n\n{{#alistirma 99-a}}\n\n## Limits\nI\n";
        let expected = [
            "read Text(\"A\")",
            "predict [\"one\", \"two\"] Some(1)",
            "watch [Text(\"Z\")]",
            "result s",
            "H: read Text(\"B\")",
            "watch [Text(\"C\")]",
            "watch [Text(\"D\")]",
            "K: kubectl E [\"kubectl get pods\"] [\"F\"]",
            "Do: read Text(\"G\")",
            "exercise 99-a",
            "Limits: read Text(\"I\")",
            "end",
        ];
        assert_eq!(describe_steps(body), expected);
    }

    #[test]
    fn text_after_an_unclosed_directive_is_preserved() {
        assert_eq!(describe_steps("{{#manifest a.yaml}}\nA\n"), ["read Text(\"A\")", "end"]);
    }
}
