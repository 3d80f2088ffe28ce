//! The lesson panel, which shows a chapter's passages next to the simulation and highlights the passage for
//! the current time.

use crate::course::Chapter;
use crate::course::chapter::{ChapterPassage, TextBlock, is_untranslated, strip_checkbox};
use crate::course::lesson_steps::FILE_NAME_LEVEL;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::narration::number_format;
use crate::runner::TimeMarker;
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::Bookmark;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang, fold_case_and_diacritics};

use super::effective_keymap::MessageFormatter;
use super::page_model::{Block, Page, PassageView, Role, Target, Text};

mod scenario_notes;

pub(crate) use scenario_notes::replace_introduction;
pub use scenario_notes::{adapt_chapter_to_scenario, notes_page};

const MAX_TITLE_CHARS: usize = 26;

/// What precedes each line of a listing.
pub(crate) const CODE_MARGIN: &str = "│ ";

/// Begins a line of the user's own notes. Such lines keep their indentation, and no blank lines are put between
/// them.
pub(crate) fn note_line(indent: usize) -> Text {
    Text::new(Role::Key, " ".repeat(indent))
}

/// The indentation of a line that [`note_line`] began.
pub(crate) fn note_line_indent(text: &Text) -> Option<usize> {
    let first = text.0.first().filter(|first| first.role == Role::Key)?;
    first.text.bytes().all(|byte| byte == b' ').then_some(first.text.len())
}

/// The inputs for showing a chapter beside a run.
#[derive(Clone, Copy, Debug)]
pub struct LessonPanel<'r> {
    /// The chapter to show.
    pub lesson: &'r Chapter,
    /// The short name of the current scenario.
    pub scenario: &'r str,
    /// The bookmarks in the scenario's plan.
    pub bookmarks: &'r [Bookmark],
    /// The timeline markers of the current run.
    pub marks: &'r [TimeMarker],
    /// The timeline markers of the original run that the chapter describes. Set only when a different branch
    /// is being viewed. No passage is then current, because its text may be false of that branch.
    pub original: Option<&'r [TimeMarker]>,
    /// The time of the cursor.
    pub now: SimTime,
    /// The latest time that the user has seen.
    pub reached: SimTime,
    /// Whether to hide passages about other runs, because an exercise asks about them.
    pub secret: bool,
    /// The user's predictions, by bookmark name.
    pub bets: &'r OrderedMap<String, Span>,
    /// The message formatter.
    pub words: MessageFormatter<'r>,
}

/// Asks the user to predict the time between two bookmarks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PredictionPrompt {
    /// The last bookmark that the chapter has covered.
    pub since: String,
    /// The name of the bookmark whose time the user is asked to predict.
    pub name: String,
}

impl PredictionPrompt {
    /// Formats the question.
    pub fn text(&self, lang: Lang) -> String {
        let args = [("since", self.since.as_str()), ("name", self.name.as_str())];
        DashboardText::BetHow.fill(lang, &args)
    }

    /// Removes sentences that contain both the bookmark's name and a number.
    fn redact_answer(&self, block: &mut TextBlock) {
        let TextBlock::Text(text) = block else { return };
        let name = fold_case_and_diacritics(&self.name);
        let answers = |sentence: &str| {
            sentence.contains(|ch: char| ch.is_ascii_digit())
                && fold_case_and_diacritics(sentence).contains(&name)
        };
        if answers(text) {
            *text = split_sentences(text)
                .filter(|sentence| !answers(sentence))
                .collect::<Vec<_>>()
                .join(" ");
        }
    }
}

impl<'r> LessonPanel<'r> {
    /// The name of the passage's bookmark, if the passage is about this scenario.
    fn passage_bookmark(&self, passage: &'r ChapterPassage) -> Option<&'r str> {
        let moment = passage.moment.as_ref().filter(|moment| moment.scenario == self.scenario)?;
        // Chapters use the Turkish name, while the plan has the name in the user's language.
        let bookmark = self.bookmarks.iter().find(|bookmark| bookmark.is_called(&moment.bookmark));
        Some(bookmark.map_or(&moment.bookmark, |bookmark| &bookmark.name.value))
    }

    fn bookmark_time(&self, bookmark: &str) -> Option<SimTime> {
        let fixed_time = || Some(SimTime::ZERO + bookmark.parse::<Duration>().ok()?.0);
        mark_time(self.marks, bookmark).or_else(fixed_time)
    }

    /// The bookmark names that passages refer to, excluding fixed times. Only these have predictions.
    fn named_bookmarks(&self) -> impl Iterator<Item = &'r str> {
        let names =
            self.lesson.passages.iter().filter_map(|passage| self.passage_bookmark(passage));
        names.filter(|name| self.bookmarks.iter().any(|bookmark| bookmark.name.value == *name))
    }

    fn is_reached(&self, bookmark: &str) -> bool {
        self.bookmark_time(bookmark).is_some_and(|at| at <= self.reached)
    }

    /// Whether the chapter has passages about this scenario.
    fn covers_scenario(&self) -> bool {
        self.lesson.passages.iter().any(|passage| self.passage_bookmark(passage).is_some())
    }

    /// Whether a passage is visible. A passage about a time that the user has not reached is hidden, because
    /// it would reveal answers. The text that follows such a passage is hidden too, as is a prediction's
    /// answer that precedes it.
    fn is_visible(&self, index: usize) -> bool {
        let hides_other_runs = self.secret && !self.covers_scenario();
        let is_ahead = |passage: &ChapterPassage| match self.passage_bookmark(passage) {
            Some(name) => !self.is_reached(name),
            None => hides_other_runs && passage.moment.is_some(),
        };
        let (before, rest) = self.lesson.passages.split_at(index);
        let Some(passage) = rest.first() else { return false };
        if let Some(name) = self.passage_bookmark(passage) {
            return self.is_reached(name);
        }
        let next = rest.iter().find(|next| next.moment.is_some());
        let next = next.filter(|_| passage.is_answer || passage.moment.is_some());
        !before.iter().chain(next).any(is_ahead)
    }

    /// Returns the prediction to ask for, if the next bookmark depends on a condition and the user has not
    /// yet predicted its time.
    pub fn question(&self) -> Option<PredictionPrompt> {
        let name = self.named_bookmarks().find(|name| !self.is_reached(name))?;
        let since = self.named_bookmarks().take_while(|earlier| *earlier != name).last()?;
        let is_named = |bookmark: &&Bookmark| bookmark.name.value == name;
        let unplanned = self.bookmarks.iter().find(is_named)?.first.is_some();
        let open = unplanned && !self.bets.contains_key(name);
        open.then(|| PredictionPrompt { since: since.to_owned(), name: name.to_owned() })
    }

    /// The index of the latest passage whose time the cursor has reached.
    pub(crate) fn latest_passage(&self) -> Option<usize> {
        let passages = self.lesson.passages.iter().enumerate();
        let reached = passages.filter_map(|(index, passage)| {
            let at =
                self.bookmark_time(self.passage_bookmark(passage)?).filter(|at| *at <= self.now)?;
            Some((at, index))
        });
        reached.max().map(|(_, index)| index)
    }

    /// The index of the passage that describes the cursor's time. Before the first bookmark, that is the
    /// introduction.
    fn current_passage(&self) -> Option<usize> {
        self.original.is_none().then(|| self.latest_passage().unwrap_or(0))
    }

    /// The first sentences of the current passage, for narrow screens.
    pub fn in_short(&self) -> Option<String> {
        const SENTENCES: usize = 2;
        let passage = self.lesson.passages.get(self.current_passage()?)?;
        let first = passage
            .blocks
            .iter()
            .find_map(|block| if let TextBlock::Text(text) = block { Some(text) } else { None })?;
        let mut text = TextBlock::Text(first.replace('`', ""));
        self.question().iter().for_each(|question| question.redact_answer(&mut text));
        let TextBlock::Text(text) = text else { return None };
        Some(split_sentences(&text).take(SENTENCES).collect::<Vec<_>>().join(" "))
    }

    /// Builds the panel's page.
    pub fn page(&self) -> Page {
        self.page_with_question(self.question())
    }

    pub(super) fn page_with_question(&self, question: Option<PredictionPrompt>) -> Page {
        let lang = self.words.lang;
        let current = self.current_passage();
        let all = self
            .lesson
            .passages
            .iter()
            .enumerate()
            .filter(|(_, passage)| !passage.blocks.is_empty());
        let (visible, hidden): (Vec<_>, Vec<_>) =
            all.partition(|(index, _)| self.is_visible(*index));
        let mut passages: Vec<PassageView> = visible
            .into_iter()
            .map(|(index, passage)| self.render_passage(passage, Some(index) == current))
            .collect();
        let plain = |key: DashboardText| PassageView {
            lines: vec![Text::new(Role::Accent, self.words.text(key))],
            ..PassageView::default()
        };
        if let Some(question) = question {
            let name = format!("bet/{}", question.name);
            let help = Text::new(Role::Faint, self.words.text(DashboardText::BetKeys));
            passages.push(PassageView {
                target: Some(Target::Named(name)),
                at: DashboardText::BetHead.text(lang).to_owned(),
                now: false,
                lines: vec![Text::new(Role::Strong, question.text(lang)), help],
            });
        } else if !hidden.is_empty() {
            let message = if self.covers_scenario() {
                DashboardText::LessonGoesOn
            } else {
                DashboardText::LessonAfter
            };
            passages.push(plain(message));
        }
        // Repeat the full title in the text, because a narrow panel truncates it.
        let full_title = self.lesson.head.name(lang);
        let short = match self.original {
            Some(_) => Some(DashboardText::InOriginalRun.text(lang)),
            None => full_title.split(':').next(),
        };
        let short = short.filter(|short| short.chars().count() <= MAX_TITLE_CHARS);
        let mut opening = Vec::new();
        opening.extend((short != Some(full_title)).then(|| Text::new(Role::Title, full_title)));
        if current.is_some() && self.latest_passage().is_none() && self.covers_scenario() {
            // Put the start hint first, so that a long introduction does not hide it.
            opening.push(Text::new(Role::Accent, self.words.text(DashboardText::LessonBegins)));
        }
        if is_untranslated(&self.lesson.head.id, lang) {
            opening.push(Text::new(Role::Warning, GuidedPathText::Untranslated.text(lang)));
        }
        if let Some(first) = passages.first_mut() {
            first.lines.splice(..0, opening);
        }
        let title = Text::plain(short.unwrap_or_default());
        Page { title, blocks: vec![Block::Passages(passages)] }
    }

    fn render_passage(&self, passage: &ChapterPassage, now: bool) -> PassageView {
        let lang = self.words.lang;
        let bookmark = self.passage_bookmark(passage);
        let at = bookmark.and_then(|name| self.bookmark_time(name));
        // In a branch, a bookmark has no time in its label, because the text below is about another run.
        let is_undated = |name: &&str| self.original.is_some() && name.parse::<Duration>().is_err();
        let (target, label) = match bookmark.filter(is_undated) {
            Some(name) => (None, name.to_owned()),
            None => passage_target_and_label(passage, bookmark, at, lang),
        };
        // Omit the commands for opening the scenario, which is already open.
        let opens_scenario = |block: &TextBlock| matches!(block, TextBlock::Code(lines) if lines.iter().all(|line| line.starts_with("prova ")));
        let is_shown = |block: &&TextBlock| !(self.covers_scenario() && opens_scenario(block));
        let mut blocks: Vec<TextBlock> =
            passage.blocks.iter().filter(is_shown).map(plain_block).collect();
        if let Some(question) = self.question() {
            blocks.iter_mut().for_each(|block| question.redact_answer(block));
        }
        let name = bookmark.unwrap_or_default();
        let mut lines = prose_to_lines(&blocks, self.words);
        if let Some(times) = self.compare_times(name) {
            lines.insert(0, Text::new(Role::Strong, times));
        }
        if self.bets.contains_key(name)
            && let Some(elapsed) = self.describe_elapsed(name)
        {
            lines.insert(0, Text::new(Role::Strong, elapsed));
        }
        PassageView { target, at: label, now, lines }
    }

    fn is_conditional(&self, name: &str) -> bool {
        self.bookmarks.iter().any(|mark| mark.name.value == name && mark.first.is_some())
    }

    /// Gives the times of a conditional bookmark that both the branch and the original run have reached.
    fn compare_times(&self, name: &str) -> Option<String> {
        let (lang, original) = (self.words.lang, self.original?);
        let time = |marks| Some(number_format::compact_timestamp(lang, mark_time(marks, name)?));
        let args = [("then", time(original)?), ("at", time(self.marks)?)];
        (self.is_conditional(name) && self.is_reached(name))
            .then(|| DashboardText::BranchMoment.fill(lang, &args))
    }

    /// Describes how long it took to reach the latest passage's bookmark, if it is conditional.
    pub fn came(&self) -> Option<String> {
        let name = self.passage_bookmark(self.lesson.passages.get(self.latest_passage()?)?)?;
        self.describe_elapsed(name).filter(|_| self.is_conditional(name))
    }

    /// Describes how long it took to reach a bookmark, along with the user's prediction.
    fn describe_elapsed(&self, name: &str) -> Option<String> {
        let (lang, at) = (self.words.lang, self.bookmark_time(name)?);
        let (since, span) = self.time_since_previous_bookmark(name, at)?;
        let elapsed = number_format::compact_duration(lang, span);
        Some(match self.bets.get(name) {
            Some(prediction) => {
                let args = [
                    ("bet", number_format::compact_duration(lang, *prediction)),
                    ("came", elapsed),
                ];
                DashboardText::BetCame.fill(lang, &args)
            }
            None => {
                let args =
                    [("since", since.to_owned()), ("name", name.to_owned()), ("came", elapsed)];
                DashboardText::Took.fill(lang, &args)
            }
        })
    }

    /// Returns the chapter's previous bookmark and the time since it, unless the run reached it later.
    fn time_since_previous_bookmark(&self, name: &str, at: SimTime) -> Option<(&'r str, Span)> {
        self.named_bookmarks().find(|bookmark| *bookmark == name)?;
        let before = self.named_bookmarks().take_while(|bookmark| *bookmark != name).last()?;
        Some((before, at.since(self.bookmark_time(before).filter(|since| *since <= at)?)))
    }
}

fn mark_time(marks: &[TimeMarker], name: &str) -> Option<SimTime> {
    marks.iter().find(|mark| mark.name == name).map(|mark| mark.at)
}

/// Removes the backticks of inline code, and the checkbox that marks the right option of a prediction.
fn plain_block(block: &TextBlock) -> TextBlock {
    let plain = |text: &str| text.replace('`', "");
    match block {
        TextBlock::Heading(FILE_NAME_LEVEL, text) | TextBlock::Quote(text) => {
            TextBlock::Quote(plain(text))
        }
        TextBlock::Heading(level, text) => TextBlock::Heading(*level, plain(text)),
        TextBlock::Text(text) => TextBlock::Text(plain(text)),
        TextBlock::Item(text) => TextBlock::Item(plain(strip_checkbox(text).0)),
        TextBlock::Row(cells) => TextBlock::Row(cells.iter().map(|cell| plain(cell)).collect()),
        TextBlock::Code(_) | TextBlock::Exercise(_) | TextBlock::Quiz(_) => block.clone(),
    }
}

/// Splits text into sentences. An ordinal such as `60.` does not end a sentence.
pub(super) fn split_sentences(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let text = rest.trim_start();
        if text.is_empty() {
            return None;
        }
        let ends = text.match_indices(['.', '!', '?']).find(|(index, sign)| {
            let after = &text[index + sign.len()..];
            let number = text[..*index].ends_with(|ch: char| ch.is_ascii_digit());
            let capital = after.trim_start().starts_with(|ch: char| !ch.is_lowercase());
            (after.is_empty() || after.starts_with(char::is_whitespace)) && capital && !number
        });
        let end = ends.map_or(text.len(), |(index, sign)| index + sign.len());
        rest = &text[end..];
        Some(&text[..end])
    })
}

fn passage_target_and_label(
    passage: &ChapterPassage,
    bookmark: Option<&str>,
    at: Option<SimTime>,
    lang: Lang,
) -> (Option<Target>, String) {
    let Some(moment) = &passage.moment else { return (None, String::new()) };
    let Some(bookmark) = bookmark else {
        let name = format!("passage/{}/{}", moment.scenario, moment.bookmark);
        let label = format!("{}: {}", moment.scenario, moment.bookmark);
        return (Some(Target::Named(name)), label);
    };
    match at {
        Some(at) => {
            let time = number_format::compact_timestamp(lang, at);
            let is_time = bookmark.parse::<Duration>().is_ok();
            let label = if is_time { time } else { format!("{time} · {bookmark}") };
            (Some(Target::Moment(at)), label)
        }
        None => (None, DashboardText::NotReached.fill(lang, &[("name", bookmark)])),
    }
}

/// Converts prose blocks to unwrapped lines.
pub fn prose_to_lines(blocks: &[TextBlock], words: MessageFormatter<'_>) -> Vec<Text> {
    let mut lines = Vec::new();
    for block in blocks {
        match block {
            TextBlock::Heading(_, text) => lines.push(Text::new(Role::Title, text.as_str())),
            TextBlock::Text(text) => lines.push(Text::plain(text.as_str())),
            TextBlock::Item(text) => {
                lines.push(Text::new(Role::Faint, "- ").and(Role::Plain, text.as_str()))
            }
            TextBlock::Quote(text) => lines.push(Text::new(Role::Accent, text.as_str())),
            TextBlock::Code(code) => {
                lines.extend(
                    code.iter().map(|line| {
                        Text::new(Role::Faint, CODE_MARGIN).and(Role::Key, line.as_str())
                    }),
                );
            }
            TextBlock::Row(cells) => lines.push(Text::plain(cells.join("  ·  "))),
            TextBlock::Exercise(id) => {
                let text = words.fill(DashboardText::ExerciseHere, &[("id", id.as_str())]);
                lines.push(Text::state(Role::Act, text, false));
            }
            TextBlock::Quiz(id) => {
                let text = words.fill(DashboardText::QuizHere, &[("id", id.as_str())]);
                lines.push(Text::state(Role::Unknown, text, false));
            }
        }
    }
    lines
}

#[cfg(test)]
mod tests;
