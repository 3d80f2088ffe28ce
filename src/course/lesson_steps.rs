//! A chapter as the steps of the guided path: read, predict, watch, try, practise, answer.

use prova_book::STAGES;

use crate::kernel::SimTime;
use crate::scenario::scalar_types::Duration;
use crate::texts::Lang;

use super::chapter::{Head, Moment, body_of, parse, source};
use super::chapter_pieces::{Piece, pieces, unmarked};
use super::markdown_to_blocks::{Block, blocks_with_code as blocks};
use super::quiz::{self, Quiz};
use super::ron_loader::{Reading, errors};

/// The level of the heading that names a manifest above its text.
pub const FILE_NAME_LEVEL: u8 = 7;

/// So many paragraphs after a block of commands are read beside its output.
const COMMENTS_MAX: usize = 2;

/// The stages whose still shows the wait, and whose end shows the outcome of their prediction.
const ANSWERED_AT_THE_END: [(&str, &str); 6] = [
    ("05", "kacan-olay"),
    ("10", "tarif"),
    ("12", "secim"),
    ("13", "iki-lider"),
    ("14", "sessizlik"),
    ("16", "silinen-talep"),
];

/// A chapter in steps.
#[derive(Clone, Debug, PartialEq)]
pub struct Lesson {
    /// Its front matter.
    pub head: Head,
    /// The language of its text, which is Turkish where there is no translation.
    pub lang: Lang,
    /// The steps; the last one is the summary.
    pub steps: Vec<Step>,
    /// Its manifests by file name, in their order.
    pub manifests: Vec<(String, String)>,
}

/// One step.
#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    /// Text to read.
    Read(Vec<Block>),
    /// A guess before a run.
    Predict(Prediction),
    /// A stretch of a run, and what is said at its end.
    Watch(Watch),
    /// Commands to try.
    Kubectl(Commands),
    /// An exercise, by its id.
    Exercise(String),
    /// A question of the quiz.
    Question(Quiz),
    /// How the chapter went.
    Summary,
}

/// A question with options, asked before the run shows the answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    /// Its name in the chapter.
    pub name: String,
    /// The question.
    pub question: Vec<Block>,
    /// The options.
    pub options: Vec<String>,
    /// The right option, if the chapter marks one.
    pub right: Option<usize>,
}

/// A stretch of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Watch {
    /// The scenario.
    pub scenario: String,
    /// Where its stage begins, if it is part of one.
    pub from: Option<SimTime>,
    /// A bookmark or a time; none is the end of the run.
    pub to: Option<String>,
    /// The passage of that moment.
    pub passage: Vec<Block>,
    /// The prediction that the stretch answers.
    pub answers: Option<Prediction>,
}

/// Commands for the kubectl prompt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Commands {
    /// The scenario, and a bookmark or a time.
    pub moment: Moment,
    /// The lines.
    pub lines: Vec<String>,
    /// The paragraph that introduces them.
    pub before: String,
    /// The paragraphs that comment on their output.
    pub after: Vec<String>,
    /// How many of the chapter's manifests stand before them.
    pub manifests: usize,
}

impl Lesson {
    /// The manifest of a name as it was last shown among the first `shown`, or else a later one.
    #[must_use]
    pub fn manifest(&self, name: &str, shown: usize) -> Option<&str> {
        let name = name.strip_prefix("./").unwrap_or(name);
        let (before, after) = self.manifests.split_at(shown.min(self.manifests.len()));
        let found = before.iter().rev().chain(after).find(|(own, _)| own == name);
        found.map(|(_, text)| text.as_str())
    }
}

/// The lesson of a chapter; none if there is no such chapter.
///
/// Errors: the chapter or its quiz cannot be read, in words.
#[must_use]
pub fn lesson(id: &str, lang: Lang) -> Option<Result<Lesson, String>> {
    let (path, text, written) = source(id, lang)?;
    let loaded = parse(&path, text);
    let Some(chapter) = &loaded.value else { return Some(Err(errors(&loaded, lang))) };
    let questions = match quiz::spoken(id, lang) {
        Some(quiz) if quiz.value.is_none() => return Some(Err(errors(&quiz, lang))),
        quiz => quiz.and_then(|quiz| quiz.value).unwrap_or_default(),
    };
    let body = super::glossary::for_terminal(body_of(text), written);
    let mut lesson = of_text(chapter.head.clone(), &body, questions);
    lesson.lang = written;
    Some(Ok(lesson))
}

/// The names of a chapter's predictions.
#[must_use]
pub fn predictions(id: &str) -> Vec<String> {
    let text = source(id, Lang::Tr).map_or("", |(_, text, _)| text);
    let name = |piece| if let Piece::Prediction(name, _) = piece { Some(name) } else { None };
    pieces(body_of(text), 0).into_iter().filter_map(name).collect()
}

fn of_text(head: Head, body: &str, questions: Vec<Quiz>) -> Lesson {
    let exercises = head.exercises.clone();
    let lesson = Lesson { head, lang: Lang::Tr, steps: Vec::new(), manifests: Vec::new() };
    let mut builder = Builder { lesson, text: Vec::new(), exercises, section: 0, practice: None };
    let mut rest = pieces(body, 0);
    rest.reverse();
    while let Some(piece) = rest.pop() {
        builder.take(piece, &mut rest);
    }
    builder.flush();
    let Builder { mut lesson, exercises, practice, .. } = builder;
    // The section that introduces the exercises stands directly before them.
    if let Some((from, to)) = practice
        && let Some(tail) = lesson.steps.get_mut(from..)
    {
        tail.rotate_left(to.map_or(0, |to| to - from).min(tail.len()));
    }
    lesson.steps.extend(exercises.into_iter().map(Step::Exercise));
    lesson.steps.extend(questions.into_iter().map(Step::Question));
    lesson.steps.push(Step::Summary);
    lesson
}

struct Builder {
    lesson: Lesson,
    /// What is read next.
    text: Vec<Block>,
    exercises: Vec<String>,
    /// The first step of the current section.
    section: usize,
    /// The steps of the section that names the first exercise.
    practice: Option<(usize, Option<usize>)>,
}

impl Builder {
    /// Takes a piece, and what belongs to it from `rest`, whose last piece comes next.
    fn take(&mut self, piece: Piece, rest: &mut Vec<Piece>) {
        match piece {
            Piece::Heading(line) => {
                self.flush();
                self.section = self.lesson.steps.len();
                if let Some((_, to @ None)) = &mut self.practice {
                    *to = Some(self.section);
                }
                // The title stands above every page.
                self.text = blocks(&line);
                self.text.retain(|block| !matches!(block, Block::Heading(1, _)));
            }
            Piece::Text(text) => self.read(blocks(&text)),
            Piece::Manifest(name, text) => {
                self.text.push(Block::Heading(FILE_NAME_LEVEL, name.clone()));
                self.text.push(Block::Code(text.lines().map(str::to_owned).collect()));
                self.lesson.manifests.push((name, text));
            }
            Piece::Moment(Ok(moment)) => {
                let (watch, more) = passage(moment, None, rest.pop_if(is_text));
                self.push(Step::Watch(watch));
                self.read(more);
            }
            Piece::Prediction(name, text) => self.predict(prediction(name, &text), rest),
            Piece::Stage(name) => {
                if let Some(watch) = stage(&self.lesson.head.id, &name, false) {
                    self.push(Step::Watch(watch));
                }
            }
            Piece::Kubectl(moment, lines) => self.kubectl(moment, lines, rest),
            Piece::Moment(Err(_)) | Piece::AnswerBegins | Piece::AnswerEnds => {}
        }
    }

    fn read(&mut self, all: Vec<Block>) {
        for block in all {
            if let Block::Exercise(id) = block {
                self.practice.get_or_insert((self.section, None));
                if !self.exercises.contains(&id) {
                    self.exercises.push(id);
                }
            } else if !matches!(block, Block::Quiz(_)) {
                self.text.push(block);
            }
        }
    }

    fn has_text(&self) -> bool {
        self.text.iter().any(|block| !matches!(block, Block::Heading(..)))
    }

    /// The text so far becomes a step. A heading alone waits for its text.
    fn flush(&mut self) {
        if self.has_text() {
            self.lesson.steps.push(Step::Read(std::mem::take(&mut self.text)));
        }
    }

    fn push(&mut self, step: Step) {
        self.flush();
        self.lesson.steps.push(step);
    }

    /// The question, the run with the passages of the first section about it, and the result.
    /// Whatever else follows the question comes after these, so no answer precedes its run.
    fn predict(&mut self, asked: Prediction, rest: &mut Vec<Piece>) {
        self.push(Step::Predict(asked.clone()));
        let ahead = rest.iter().rev().take_while(|piece| !matches!(piece, Piece::Prediction(..)));
        let staged = ahead.clone().position(|piece| matches!(piece, Piece::Stage(_)));
        let told = ahead.clone().find_map(|piece| moment_in(piece).map(|it| it.scenario.clone()));
        let head = &self.lesson.head;
        let staged = staged.and_then(|place| {
            let Piece::Stage(name) = rest.remove(rest.len() - 1 - place) else { return None };
            stage(&head.id, &name, true)
        });
        let whole =
            |scenario| Watch { scenario, from: None, to: None, passage: vec![], answers: None };
        let Some(mut last) = staged.or(told.or(head.scenarios.first().cloned()).map(whole)) else {
            return;
        };
        for place in told_meanwhile(rest, &last.scenario) {
            let Some(moment) = rest.get(place).and_then(moment_in).cloned() else { continue };
            let text = place
                .checked_sub(1)
                .and_then(|next| rest.get_mut(next))
                .filter(|it| matches!(it, Piece::Text(_)));
            let text = text.map(|text| std::mem::replace(text, Piece::AnswerEnds));
            let (watch, more) = passage(moment, last.from, text);
            self.push(Step::Watch(watch));
            self.read(more);
            // It is told, and its place does nothing.
            rest[place] = Piece::AnswerEnds;
        }
        last.answers = Some(asked);
        self.push(Step::Watch(last));
    }

    /// The paragraphs around the commands are shown in the prompt, beside their output.
    fn kubectl(&mut self, moment: Moment, lines: Vec<String>, rest: &mut Vec<Piece>) {
        let is_paragraph = |block: &mut Block| matches!(block, Block::Text(_));
        let mut before = self.text.pop_if(is_paragraph);
        if before.is_none()
            && !self.has_text()
            && let Some(Step::Watch(watch)) = self.lesson.steps.last_mut()
            && watch.passage.len() > 1
        {
            before = watch.passage.pop_if(is_paragraph);
        }
        let mut following = match rest.pop_if(is_text) {
            Some(Piece::Text(text)) => blocks(&text),
            Some(_) | None => Vec::new(),
        };
        let leads_on = matches!(rest.last(), Some(Piece::Kubectl(..) | Piece::Manifest(..)));
        let comment = |block: &Block| match block {
            Block::Text(text) if !text.ends_with(':') => Some(text.clone()),
            Block::Heading(..)
            | Block::Text(_)
            | Block::Item(_)
            | Block::Quote(_)
            | Block::Code(_)
            | Block::Row(_)
            | Block::Exercise(_)
            | Block::Quiz(_) => None,
        };
        // The last paragraph introduces the next listing.
        let most = COMMENTS_MAX.min(following.len().saturating_sub(usize::from(leads_on)));
        let after: Vec<String> = following.iter().take(most).map_while(comment).collect();
        following.drain(..after.len());
        let before = if let Some(Block::Text(text)) = before { text } else { String::new() };
        let manifests = self.lesson.manifests.len();
        self.push(Step::Kubectl(Commands { moment, lines, before, after, manifests }));
        self.read(following);
    }
}

fn is_text(piece: &mut Piece) -> bool {
    matches!(piece, Piece::Text(_))
}

fn moment_in(piece: &Piece) -> Option<&Moment> {
    if let Piece::Moment(Ok(moment)) = piece { Some(moment) } else { None }
}

/// The places in `rest` of the passages that are told while a prediction's run plays. The last one
/// of an answer explains the result, so it waits for it.
fn told_meanwhile(rest: &[Piece], scenario: &str) -> Vec<usize> {
    let (mut found, mut headings, mut is_answer, mut ends_in_answer) = (vec![], 0, false, false);
    for (place, piece) in rest.iter().enumerate().rev() {
        headings += usize::from(matches!(piece, Piece::Heading(_)));
        is_answer = (is_answer || *piece == Piece::AnswerBegins) && *piece != Piece::AnswerEnds;
        let is_other = moment_in(piece).is_some_and(|moment| moment.scenario != scenario);
        if headings > 1 || is_other || matches!(piece, Piece::Prediction(..)) {
            break;
        }
        if moment_in(piece).is_some() {
            found.push(place);
            ends_in_answer = is_answer;
        }
    }
    found.pop_if(|_| ends_in_answer);
    found
}

/// The stretch that ends at a moment, with the prose that follows it, and the blocks that need a page.
fn passage(moment: Moment, from: Option<SimTime>, text: Option<Piece>) -> (Watch, Vec<Block>) {
    let mut passage = if let Some(Piece::Text(text)) = text { blocks(&text) } else { Vec::new() };
    let is_prose = |block: &&Block| matches!(block, Block::Text(_) | Block::Quote(_));
    let mut prose = passage.iter().take_while(is_prose).count();
    // A paragraph stays with the list or the code that it introduces.
    if prose > 1 && prose < passage.len() {
        prose -= 1;
    }
    let more = passage.split_off(prose);
    let Moment { scenario, bookmark } = moment;
    (Watch { scenario, from, to: Some(bookmark), passage, answers: None }, more)
}

fn prediction(name: String, text: &str) -> Prediction {
    let mut asked = Prediction { name, question: Vec::new(), options: Vec::new(), right: None };
    for block in blocks(text) {
        if let Block::Item(option) = block {
            let (option, is_right) = unmarked(&option);
            asked.right = asked.right.or(is_right.then_some(asked.options.len()));
            asked.options.push(option.to_owned());
        } else {
            asked.question.push(block);
        }
    }
    asked
}

/// The stretch of a run that a stage of the book shows. A result stops at the stage's still, since
/// most stages go on until everything is repaired.
fn stage(chapter: &str, name: &str, is_result: bool) -> Option<Watch> {
    let number = chapter.split('-').next()?;
    let text = STAGES.get_file(format!("{number}.ron"))?.contents_utf8()?;
    let mut reading = Reading::default();
    let file = reading.add("", text);
    let tree = reading.tree(file)?;
    let mut stages = tree.get("stages")?.items().iter();
    let stage = stages.find(|stage| stage.get("id").and_then(|id| id.text()) == Some(name))?;
    let field = |key: &str| stage.get(key).and_then(|value| value.text()).map(str::to_owned);
    let from = field("from")?.parse::<Duration>().ok().map(|from| SimTime::ZERO + from.0);
    let is_still = is_result && !ANSWERED_AT_THE_END.contains(&(number, name));
    Some(Watch {
        scenario: field("run")?,
        from,
        to: field(if is_still { "still" } else { "until" }),
        passage: vec![],
        answers: None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outline(body: &str) -> Vec<String> {
        let text = format!("<!-- ders (id: \"99-x\", title: \"X\", minutes: 1) -->\n# X\n{body}");
        let head = parse("x.md", &text).value.expect("a chapter").head;
        let line = |step: &Step| match step {
            Step::Read(blocks) => format!("read {:?}", blocks.last().expect("text")),
            Step::Predict(it) => format!("predict {:?} {:?}", it.options, it.right),
            Step::Watch(it) if it.answers.is_some() => format!("result {}", it.scenario),
            Step::Watch(it) => format!("watch {:?}", it.passage),
            Step::Kubectl(it) => format!("kubectl {} {:?} {:?}", it.before, it.lines, it.after),
            Step::Exercise(id) => format!("exercise {id}"),
            Step::Question(_) | Step::Summary => "end".to_owned(),
        };
        of_text(head, body_of(&text), Vec::new()).steps.iter().map(line).collect()
    }

    #[test]
    fn an_answer_follows_its_run_and_corrections_are_no_step() {
        let body = "A\n\n{{#tahmin p}}\nQ?\n\n* one\n* [x] two\n{{/tahmin}}\n\n## H\n{{#yanit p}}\nB\n\n\
            {{#an s \"first\"}}\nC\n\n{{#an s \"last\"}}\nD\n{{/yanit}}\n\n## K\nE\n\n\
            {{#kubectl s \"9s\"}}\nkubectl get \\\n  pods\n# shows: x\n{{/kubectl}}\n\nF\n\n\
            ## Notes\nwrong\n\n{{#duzeltme B1}}\n\n## Do\nG\n\n{{#alistirma 99-a}}\n\n## Limits\nI\n";
        let wanted = [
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
        assert_eq!(outline(body), wanted);
    }

    #[test]
    fn a_directive_that_is_never_closed_costs_no_text() {
        assert_eq!(outline("{{#manifest a.yaml}}\nA\n"), ["read Text(\"A\")", "end"]);
    }
}
