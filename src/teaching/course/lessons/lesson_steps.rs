//! Splits a chapter into lesson steps: reading, predictions, playback, commands, exercises and quiz
//! questions.

use crate::kernel::{OrderedMap, SimTime};
use crate::simulation_texts::Lang;

use super::chapter::{FrontMatter, ScenarioBookmark, chapter_source, parse, strip_front_matter};
use super::chapter_pieces::{ChapterPiece, split_chapter, strip_checkbox};
use super::lesson_scenes::build_stage_watch_step;
use super::markdown_to_blocks::{TextBlock, parse_blocks_keeping_backticks as blocks};
use super::quiz::{self, Quiz};
use crate::assets::ron_loader::render_load_errors;

/// The heading level used for the file name that is displayed above a manifest.
pub const FILE_NAME_LEVEL: u8 = 7;

/// The maximum number of paragraphs after a command block that are shown beside its output.
const COMMENTS_MAX: usize = 2;

#[derive(Clone, Debug, PartialEq)]
pub struct Lesson {
    pub front_matter: FrontMatter,
    /// The language of the lesson text. Falls back to Turkish if there is no translation.
    pub lang: Lang,
    /// The steps; the last one is the summary.
    pub steps: Vec<LessonStep>,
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
    /// A step that opens the exercise with this ID.
    Exercise(String),
    /// A question of the quiz.
    Question(Quiz),
    /// The chapter's results.
    Summary,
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
    /// The bookmark or time to stop at. `None` means the end of the run.
    pub to: Option<String>,
    /// The text shown at the end of the segment.
    pub passage: Vec<TextBlock>,
    /// The prediction whose outcome is revealed by this segment of the run.
    pub answers: Option<Prediction>,
    /// The view to open, such as `raft:list`. With `None`, the scenario's default view is used.
    pub view: Option<String>,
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
}

impl Lesson {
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
    let loaded = parse(&path, text);
    let Some(chapter) = &loaded.value else { return Some(Err(render_load_errors(&loaded, lang))) };
    let questions = match quiz::localized_quiz(id, lang) {
        Some(quiz) if quiz.value.is_none() => return Some(Err(render_load_errors(&quiz, lang))),
        quiz => quiz.and_then(|quiz| quiz.value).unwrap_or_default(),
    };
    let body = crate::assets::glossary::annotate_for_terminal(strip_front_matter(text), text_lang);
    let body = super::lesson_figures::insert_figures(&body, text_lang);
    let mut lesson = build_lesson(chapter.head.clone(), &body, questions);
    lesson.lang = text_lang;
    Some(Ok(lesson))
}

pub fn prediction_names(id: &str) -> Vec<String> {
    let text = chapter_source(id, Lang::Tr).map_or("", |(_, text, _)| text);
    let name =
        |piece| if let ChapterPiece::Prediction(name, _) = piece { Some(name) } else { None };
    split_chapter(strip_front_matter(text), 0).into_iter().filter_map(name).collect()
}

fn build_lesson(front_matter: FrontMatter, body: &str, questions: Vec<Quiz>) -> Lesson {
    let exercises = front_matter.exercises.clone();
    let mut rest = split_chapter(body, 0);
    let stage_view = |piece: &ChapterPiece| {
        let ChapterPiece::Stage(name, view) = piece else { return None };
        let watch = build_stage_watch_step(&front_matter.id, name, view.clone(), false)?;
        Some((watch.scenario, watch.view?))
    };
    let views = rest.iter().filter_map(stage_view).collect();
    let lesson = Lesson { front_matter, lang: Lang::Tr, steps: Vec::new(), manifests: Vec::new() };
    let mut builder =
        LessonBuilder { lesson, text: Vec::new(), exercises, section: 0, practice: None, views };
    rest.reverse();
    while let Some(piece) = rest.pop() {
        builder.add_piece(piece, &mut rest);
    }
    builder.flush();
    let LessonBuilder { mut lesson, exercises, practice, .. } = builder;
    // Move the section that introduces the exercises directly before them.
    if let Some((from, to)) = practice
        && let Some(tail) = lesson.steps.get_mut(from..)
    {
        tail.rotate_left(to.map_or(0, |to| to - from).min(tail.len()));
    }
    lesson.steps.extend(exercises.into_iter().map(LessonStep::Exercise));
    lesson.steps.extend(questions.into_iter().map(LessonStep::Question));
    lesson.steps.push(LessonStep::Summary);
    lesson
}

struct LessonBuilder {
    lesson: Lesson,
    /// The text of the next `Read` step.
    text: Vec<TextBlock>,
    exercises: Vec<String>,
    /// The dashboard view that each of the chapter's scenes uses, keyed by scenario name.
    views: OrderedMap<String, String>,
    /// The first step of the current section.
    section: usize,
    /// The range of steps in the section that mentions the first exercise.
    practice: Option<(usize, Option<usize>)>,
}

impl LessonBuilder {
    /// Adds one part of the chapter to the lesson, and pops any related parts from the `rest` stack.
    fn add_piece(&mut self, piece: ChapterPiece, rest: &mut Vec<ChapterPiece>) {
        match piece {
            ChapterPiece::Heading(line) => {
                self.flush();
                self.section = self.lesson.steps.len();
                if let Some((_, to @ None)) = &mut self.practice {
                    *to = Some(self.section);
                }
                // Every page already shows the title.
                self.text = blocks(&line);
                self.text.retain(|block| !matches!(block, TextBlock::Heading(1, _)));
            }
            ChapterPiece::Text(text) => self.add_blocks(blocks(&text)),
            ChapterPiece::Manifest(name, text) => {
                self.text.push(TextBlock::Heading(FILE_NAME_LEVEL, name.clone()));
                self.text.push(TextBlock::Code(text.lines().map(str::to_owned).collect()));
                self.lesson.manifests.push((name, text));
            }
            ChapterPiece::Moment(Ok(moment), view) => {
                let view = view.or_else(|| self.views.get(&moment.scenario).cloned());
                let (watch, more) =
                    build_watch_step_with_passage(moment, None, rest.pop_if(is_text));
                self.push(LessonStep::Watch(WatchStep { view, ..watch }));
                self.add_blocks(more);
            }
            ChapterPiece::Prediction(name, text) => {
                self.add_prediction(parse_prediction(name, &text), rest)
            }
            ChapterPiece::Stage(name, view) => {
                if let Some(watch) =
                    build_stage_watch_step(&self.lesson.front_matter.id, &name, view, false)
                {
                    self.push(LessonStep::Watch(watch));
                }
            }
            ChapterPiece::Kubectl(moment, lines) => self.add_kubectl_step(moment, lines, rest),
            ChapterPiece::Moment(Err(_), _)
            | ChapterPiece::AnswerBegins
            | ChapterPiece::AnswerEnds => {}
        }
    }

    fn add_blocks(&mut self, content: Vec<TextBlock>) {
        for block in content {
            if let TextBlock::Exercise(id) = block {
                self.practice.get_or_insert((self.section, None));
                if !self.exercises.contains(&id) {
                    self.exercises.push(id);
                }
            } else if !matches!(block, TextBlock::Quiz(_)) {
                self.text.push(block);
            }
        }
    }

    fn has_text(&self) -> bool {
        self.text.iter().any(|block| !matches!(block, TextBlock::Heading(..)))
    }

    /// Turns the pending text into a step, unless it has only headings.
    fn flush(&mut self) {
        if self.has_text() {
            self.lesson.steps.push(LessonStep::Read(std::mem::take(&mut self.text)));
        }
    }

    fn push(&mut self, step: LessonStep) {
        self.flush();
        self.lesson.steps.push(step);
    }

    /// Adds three parts of a prediction: the question, the playback with the passages of its first section,
    /// and the result. All other content comes afterwards, so that the answer is not revealed before the
    /// playback.
    fn add_prediction(&mut self, pending: Prediction, rest: &mut Vec<ChapterPiece>) {
        self.push(LessonStep::Predict(pending.clone()));
        let ahead =
            rest.iter().rev().take_while(|piece| !matches!(piece, ChapterPiece::Prediction(..)));
        let staged = ahead.clone().position(|piece| matches!(piece, ChapterPiece::Stage(..)));
        let narrated = ahead
            .clone()
            .find_map(|piece| piece_bookmark(piece).map(|moment| moment.scenario.clone()));
        let front_matter = &self.lesson.front_matter;
        let staged = staged.and_then(|index| {
            let ChapterPiece::Stage(name, view) = rest.remove(rest.len() - 1 - index) else {
                return None;
            };
            build_stage_watch_step(&front_matter.id, &name, view, true)
        });
        let full_run = |scenario| WatchStep { scenario, ..WatchStep::default() };
        let Some(mut last) =
            staged.or(narrated.or(front_matter.scenarios.first().cloned()).map(full_run))
        else {
            return;
        };
        for index in passages_during_run(rest, &last.scenario) {
            let Some(ChapterPiece::Moment(Ok(moment), view)) = rest.get(index).cloned() else {
                continue;
            };
            let view = view.or_else(|| last.view.clone());
            let text = index
                .checked_sub(1)
                .and_then(|next| rest.get_mut(next))
                .filter(|piece| matches!(piece, ChapterPiece::Text(_)));
            let text = text.map(|text| std::mem::replace(text, ChapterPiece::AnswerEnds));
            let (watch, more) = build_watch_step_with_passage(moment, last.from, text);
            self.push(LessonStep::Watch(WatchStep { view, ..watch }));
            self.add_blocks(more);
            // Replace the consumed passage with a no-op.
            rest[index] = ChapterPiece::AnswerEnds;
        }
        last.answers = Some(pending);
        self.push(LessonStep::Watch(last));
    }

    /// The paragraphs around the commands are shown in the prompt, beside their output.
    fn add_kubectl_step(
        &mut self,
        moment: ScenarioBookmark,
        lines: Vec<String>,
        rest: &mut Vec<ChapterPiece>,
    ) {
        let is_paragraph = |block: &mut TextBlock| matches!(block, TextBlock::Text(_));
        let mut before = self.text.pop_if(is_paragraph);
        if before.is_none()
            && !self.has_text()
            && let Some(LessonStep::Watch(watch)) = self.lesson.steps.last_mut()
            && watch.passage.len() > 1
        {
            before = watch.passage.pop_if(is_paragraph);
        }
        let mut following = match rest.pop_if(is_text) {
            Some(ChapterPiece::Text(text)) => blocks(&text),
            Some(_) | None => Vec::new(),
        };
        let has_next_listing =
            matches!(rest.last(), Some(ChapterPiece::Kubectl(..) | ChapterPiece::Manifest(..)));
        let comment = |block: &TextBlock| match block {
            TextBlock::Text(text) if !text.ends_with(':') => Some(text.clone()),
            TextBlock::Heading(..)
            | TextBlock::Text(_)
            | TextBlock::Item(_)
            | TextBlock::Quote(_)
            | TextBlock::Code(_)
            | TextBlock::Row(_)
            | TextBlock::Exercise(_)
            | TextBlock::Quiz(_) => None,
        };
        // The last paragraph introduces the next listing.
        let max = COMMENTS_MAX.min(following.len().saturating_sub(usize::from(has_next_listing)));
        let after: Vec<String> = following.iter().take(max).map_while(comment).collect();
        following.drain(..after.len());
        let before = if let Some(TextBlock::Text(text)) = before { text } else { String::new() };
        let manifests = self.lesson.manifests.len();
        self.push(LessonStep::Kubectl(CommandsStep { moment, lines, before, after, manifests }));
        self.add_blocks(following);
    }
}

fn is_text(piece: &mut ChapterPiece) -> bool {
    matches!(piece, ChapterPiece::Text(_))
}

fn piece_bookmark(piece: &ChapterPiece) -> Option<&ScenarioBookmark> {
    if let ChapterPiece::Moment(Ok(moment), _) = piece { Some(moment) } else { None }
}

/// The indices in `rest` of the passages shown during a prediction's run. An answer's last passage explains
/// the result, so it is shown afterwards.
fn passages_during_run(rest: &[ChapterPiece], scenario: &str) -> Vec<usize> {
    let (mut found, mut headings, mut is_answer, mut ends_in_answer) = (vec![], 0, false, false);
    for (index, piece) in rest.iter().enumerate().rev() {
        headings += usize::from(matches!(piece, ChapterPiece::Heading(_)));
        is_answer = (is_answer || *piece == ChapterPiece::AnswerBegins)
            && *piece != ChapterPiece::AnswerEnds;
        let is_other = piece_bookmark(piece).is_some_and(|moment| moment.scenario != scenario);
        if headings > 1 || is_other || matches!(piece, ChapterPiece::Prediction(..)) {
            break;
        }
        if piece_bookmark(piece).is_some() {
            found.push(index);
            ends_in_answer = is_answer;
        }
    }
    found.pop_if(|_| ends_in_answer);
    found
}

/// Returns a step that plays the run up to `moment` and shows the accompanying text. Also returns the
/// remaining blocks, which need a separate page.
fn build_watch_step_with_passage(
    moment: ScenarioBookmark,
    from: Option<SimTime>,
    text: Option<ChapterPiece>,
) -> (WatchStep, Vec<TextBlock>) {
    let mut passage =
        if let Some(ChapterPiece::Text(text)) = text { blocks(&text) } else { Vec::new() };
    let is_prose = |block: &&TextBlock| matches!(block, TextBlock::Text(_) | TextBlock::Quote(_));
    let mut prose = passage.iter().take_while(is_prose).count();
    // A paragraph stays with the list or the code that it introduces.
    if prose > 1 && prose < passage.len() {
        prose -= 1;
    }
    let more = passage.split_off(prose);
    let ScenarioBookmark { scenario, bookmark } = moment;
    (WatchStep { scenario, from, to: Some(bookmark), passage, ..WatchStep::default() }, more)
}

fn parse_prediction(name: String, text: &str) -> Prediction {
    let mut prediction =
        Prediction { name, question: Vec::new(), options: Vec::new(), correct: None };
    for block in blocks(text) {
        if let TextBlock::Item(option) = block {
            let (option, is_right) = strip_checkbox(&option);
            prediction.correct =
                prediction.correct.or(is_right.then_some(prediction.options.len()));
            prediction.options.push(option.to_owned());
        } else {
            prediction.question.push(block);
        }
    }
    prediction
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe_steps(body: &str) -> Vec<String> {
        let text = format!("<!-- ders (id: \"99-x\", title: \"X\", minutes: 1) -->\n# X\n{body}");
        let front_matter = parse("x.md", &text).value.expect("a chapter").head;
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
            LessonStep::Exercise(id) => format!("exercise {id}"),
            LessonStep::Question(_) | LessonStep::Summary => "end".to_owned(),
        };
        build_lesson(front_matter, strip_front_matter(&text), Vec::new())
            .steps
            .iter()
            .map(line)
            .collect()
    }

    #[test]
    fn chapter_is_converted_to_ordered_lesson_steps_without_corrections() {
        let body = "A\n\n{{#tahmin p}}\nQ?\n\n* one\n* [x] two\n{{/tahmin}}\n\n## H\n{{#yanit p}}\nB\n\n\
            {{#an s \"first\"}}\nC\n\n{{#an s \"last\"}}\nD\n{{/yanit}}\n\n## K\nE\n\n\
            {{#kubectl s \"9s\"}}\nkubectl get \\\n  pods\n# shows: x\n{{/kubectl}}\n\nF\n\n\
            ## Notes\nwrong\n\n{{#duzeltme B1}}\n\n## Do\nG\n\n{{#alistirma 99-a}}\n\n## Limits\nI\n";
        let expected = [
            "read Text(\"A\")",
            "predict [\"one\", \"two\"] Some(1)",
            "watch [Text(\"C\")]",
            "result s",
            "read Text(\"B\")",
            "watch [Text(\"D\")]",
            "kubectl E [\"kubectl get pods\"] [\"F\"]",
            "read Text(\"I\")",
            "read Text(\"G\")",
            "exercise 99-a",
            "end",
        ];
        assert_eq!(describe_steps(body), expected);
    }

    #[test]
    fn text_after_an_unclosed_directive_is_preserved() {
        assert_eq!(describe_steps("{{#manifest a.yaml}}\nA\n"), ["read Text(\"A\")", "end"]);
    }
}
