//! The lesson panel beside the run: its passages, with the one for the current time highlighted.

use crate::course::Chapter;
use crate::course::chapter::{ChapterPassage as Told, FrontMatter, ProseBlock, source};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::lab::Mark;
use crate::narration::number_format;
use crate::scenario::schema::Bookmark;
use crate::texts::Key as _;
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::guided_path::Path;
use crate::texts::{Lang, fold};

use super::effective_keymap::Words;
use super::page_model::{Block, Page, Passage, Role, Target, Text};

/// Moments of two runs that lie closer together are the same for a chapter, which rounds to seconds.
const ALIKE: Span = Span::millis(100);

/// The characters of a title that fit on the panel.
const TITLE_MAX: usize = 26;

/// A chapter that is read beside a run.
#[derive(Clone, Copy, Debug)]
pub struct Reading<'r> {
    /// The chapter.
    pub lesson: &'r Chapter,
    /// The short name of the scenario that is played.
    pub scenario: &'r str,
    /// Its bookmarks, as the plan has them.
    pub bookmarks: &'r [Bookmark],
    /// The marks of the run that is seen.
    pub marks: &'r [Mark],
    /// On a branch, the marks of the run that the chapter was written for.
    pub original: Option<&'r [Mark]>,
    /// Where the reader stands.
    pub now: SimTime,
    /// The furthest moment that the reader has seen.
    pub reached: SimTime,
    /// An exercise asks what the chapter tells of another run.
    pub secret: bool,
    /// What the reader predicted, by the bookmark.
    pub bets: &'r OrderedMap<String, Span>,
    /// The reader's words.
    pub words: Words<'r>,
}

/// What the reader is asked before it happens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// The last bookmark that the chapter spoke of.
    pub since: String,
    /// The one that comes next.
    pub name: String,
}

impl Question {
    /// In a sentence.
    #[must_use]
    pub fn text(&self, lang: Lang) -> String {
        let args = [("since", self.since.as_str()), ("name", self.name.as_str())];
        Say::BetHow.fill(lang, &args)
    }

    /// Takes out the sentences that name the awaited moment together with a figure.
    fn withhold_answer(&self, block: &mut ProseBlock) {
        let ProseBlock::Text(text) = block else { return };
        let name = fold(&self.name);
        let answers =
            |own: &str| own.contains(|it: char| it.is_ascii_digit()) && fold(own).contains(&name);
        if answers(text) {
            *text = sentences(text).filter(|own| !answers(own)).collect::<Vec<_>>().join(" ");
        }
    }
}

impl<'r> Reading<'r> {
    /// The name of the passage's bookmark, if it speaks of this scenario.
    fn own(&self, told: &'r Told) -> Option<&'r str> {
        let moment = told.moment.as_ref().filter(|moment| moment.scenario == self.scenario)?;
        // A chapter names it in Turkish; the plan has it in the reader's language.
        let known = self.bookmarks.iter().find(|known| known.is_called(&moment.bookmark));
        Some(known.map_or(&moment.bookmark, |known| &known.name.value))
    }

    fn at(&self, bookmark: &str) -> Option<SimTime> {
        moment_of(self.marks, bookmark)
    }

    /// Whether the chapter has passages about this scenario.
    fn is_tied(&self) -> bool {
        self.lesson.passages.iter().any(|told| self.own(told).is_some())
    }

    /// How many passages may be read: those behind a moment that the reader has not seen would tell
    /// what is still to be guessed.
    fn open(&self) -> usize {
        let all = &self.lesson.passages;
        let strange = self.secret && !self.is_tied();
        let ahead = |told: &Told| match self.own(told) {
            Some(name) => self.at(name).is_none_or(|at| at > self.reached),
            None => strange && told.moment.is_some(),
        };
        all.iter().position(ahead).unwrap_or(all.len())
    }

    /// What is to be predicted now: how long it takes until the next bookmark whose moment nobody
    /// planned.
    #[must_use]
    pub fn question(&self) -> Option<Question> {
        let (read, ahead) = self.lesson.passages.split_at(self.open());
        let name = self.own(ahead.first()?)?;
        let since = read.iter().rev().find_map(|told| self.own(told))?;
        let of = |bookmark: &&Bookmark| bookmark.name.value == name;
        let unplanned = self.bookmarks.iter().find(of)?.first.is_some();
        let open = unplanned && !self.bets.contains_key(name);
        open.then(|| Question { since: since.to_owned(), name: name.to_owned() })
    }

    /// The passage that speaks of the moment.
    fn here(&self) -> Option<usize> {
        let passages = self.lesson.passages.iter().enumerate();
        let reached = passages.filter_map(|(place, told)| {
            let at = self.at(self.own(told)?).filter(|at| *at <= self.now)?;
            Some((at, place))
        });
        reached.max().map(|(_, place)| place)
    }

    /// How the passage of the moment begins, for where there is no room for all of it.
    #[must_use]
    pub fn in_short(&self) -> Option<String> {
        const SENTENCES: usize = 2;
        let told = self.lesson.passages.get(self.here()?)?;
        let first = told
            .blocks
            .iter()
            .find_map(|block| if let ProseBlock::Text(text) = block { Some(text) } else { None })?;
        Some(sentences(first).take(SENTENCES).collect::<Vec<_>>().join(" "))
    }

    /// The page.
    #[must_use]
    pub fn page(&self) -> Page {
        let lang = self.words.lang;
        // Before the first moment the lesson speaks of, its opening is where the reader is.
        let here = self.here().unwrap_or(0);
        let open = self.open();
        let told = self.lesson.passages.iter().take(open).enumerate();
        let mut passages: Vec<Passage> =
            told.map(|(place, told)| self.passage(told, place == here)).collect();
        // The heading of what is still hidden may be the answer to what was just asked.
        if let Some(last) = passages.last_mut().filter(|_| open < self.lesson.passages.len()) {
            last.lines.pop_if(|line| line.0.iter().all(|piece| piece.role == Role::Title));
        }
        let plain = |key: Say| Passage {
            lines: vec![Text::new(Role::Accent, self.words.text(key))],
            ..Passage::default()
        };
        if let Some(question) = self.question() {
            let name = format!("bet/{}", question.name);
            let how = Text::new(Role::Faint, self.words.text(Say::BetKeys));
            passages.push(Passage {
                target: Some(Target::Named(name)),
                at: Say::BetHead.text(lang).to_owned(),
                now: false,
                lines: vec![Text::new(Role::Strong, question.text(lang)), how],
            });
        } else if open < self.lesson.passages.len() {
            let say = match self.here() {
                _ if !self.is_tied() => Say::LessonAfter,
                Some(_) => Say::LessonGoesOn,
                None => Say::LessonBegins,
            };
            passages.push(plain(say));
        }
        // A narrow panel would cut the whole title, so the text begins with it.
        let whole = self.lesson.head.name(lang);
        let short = whole.split(':').next().filter(|short| short.chars().count() <= TITLE_MAX);
        let mut opening = Vec::new();
        opening.extend((short != Some(whole)).then(|| Text::new(Role::Title, whole)));
        if self.here().is_none() && self.is_tied() {
            // However long the opening is: one key begins.
            opening.push(Text::new(Role::Accent, self.words.text(Say::LessonBegins)));
        }
        if source(&self.lesson.head.id, lang).is_some_and(|(.., written)| written != lang) {
            opening.push(Text::new(Role::Warning, Path::Untranslated.text(lang)));
        }
        if let Some(first) = passages.first_mut() {
            first.lines.splice(..0, opening);
        }
        let title = Text::plain(short.unwrap_or_default());
        Page { title, blocks: vec![Block::Passages(passages)] }
    }

    fn passage(&self, told: &Told, now: bool) -> Passage {
        let lang = self.words.lang;
        let own = self.own(told);
        let at = own.and_then(|name| self.at(name));
        let (target, label) = moment(told, own, at, lang);
        // Commands that open what is open already are of no use here.
        let is_said =
            |block: &&ProseBlock| !matches!(block, ProseBlock::Code(_)) || !self.is_tied();
        // The title stands on the panel.
        let title = &self.lesson.head.title;
        let is_title =
            |block: &ProseBlock| matches!(block, ProseBlock::Heading(_, it) if it == title);
        let told = told.blocks.iter().filter(is_said).filter(|block| !is_title(block));
        let mut blocks: Vec<ProseBlock> = told.cloned().collect();
        if let Some(question) = self.question() {
            blocks.iter_mut().for_each(|block| question.withhold_answer(block));
        }
        let name = own.unwrap_or_default();
        let mut lines = match self.original {
            Some(original) if own.is_some() => self.on_branch(name, original, blocks),
            Some(_) | None => paragraphs(&blocks, self.words),
        };
        if self.bets.contains_key(name)
            && let Some(came) = self.came_of(name)
        {
            lines.insert(0, Text::new(Role::Strong, came));
        }
        Passage { target, at: label, now, lines }
    }

    /// A passage on a branch: the branch's own times beside those of the original run, and what the chapter
    /// says without times. A moment that nobody planned and that came as before keeps its first paragraph.
    fn on_branch(&self, name: &str, original: &[Mark], mut blocks: Vec<ProseBlock>) -> Vec<Text> {
        let lang = self.words.lang;
        let (at, then) = (self.at(name), moment_of(original, name));
        let mut lines = Vec::new();
        if let Some((then, at)) = then.zip(at) {
            let args = [
                ("then", number_format::moment(lang, then)),
                ("at", number_format::moment(lang, at)),
            ];
            lines.push(Text::new(Role::Strong, Say::BranchMoment.fill(lang, &args)));
            let before = Reading { marks: original, ..*self }.since(name, then);
            if let Some(((since, came), (_, took))) = self.since(name, at).zip(before) {
                let [came, took] = [came, took].map(|own| number_format::span(lang, own));
                let args = [("since", since), ("came", &came), ("took", &took)];
                lines.push(Text::plain(Say::BranchTook.fill(lang, &args)));
            }
        }
        let bookmark = self.bookmarks.iter().find(|own| own.name.value == name);
        let came_alike =
            then.zip(at).is_some_and(|(then, at)| then.max(at).since(then.min(at)) < ALIKE);
        let holds = came_alike && bookmark.is_some_and(|own| own.first.is_some());
        if let Some(own) = bookmark.filter(|own| !holds && !own.note.is_empty()) {
            lines.push(Text::plain(own.note.as_str()));
        }
        let later = blocks.split_off(usize::from(holds).min(blocks.len()));
        blocks.extend(timeless(later));
        lines.extend(paragraphs(&blocks, self.words));
        lines
    }

    /// How long it took until the passage of the moment, where that was to be predicted.
    #[must_use]
    pub fn came(&self) -> Option<String> {
        let name = self.own(self.lesson.passages.get(self.here()?)?)?;
        let unplanned = self.bookmarks.iter().find(|bookmark| bookmark.name.value == name)?;
        unplanned.first.as_ref()?;
        self.came_of(name)
    }

    /// How long it took until a bookmark, beside what the reader predicted.
    fn came_of(&self, name: &str) -> Option<String> {
        let (lang, at) = (self.words.lang, self.at(name)?);
        let (since, span) = self.since(name, at)?;
        let came = number_format::span(lang, span);
        Some(match self.bets.get(name) {
            Some(bet) => {
                let args = [("bet", number_format::short(lang, *bet)), ("came", came)];
                Say::BetCame.fill(lang, &args)
            }
            None => {
                let args = [("since", since.to_owned()), ("name", name.to_owned()), ("came", came)];
                Say::Took.fill(lang, &args)
            }
        })
    }

    /// The bookmark that the chapter told before, and how long after it this one came.
    fn since(&self, name: &str, at: SimTime) -> Option<(&'r str, Span)> {
        let own = self.lesson.passages.iter().filter_map(|told| self.own(told));
        let before = own.take_while(|own| *own != name).last()?;
        Some((before, at.since(self.at(before)?.min(at))))
    }
}

fn moment_of(marks: &[Mark], name: &str) -> Option<SimTime> {
    marks.iter().find(|mark| mark.name == name).map(|mark| mark.at)
}

/// A text sentence by sentence; `60.` ends none.
pub(super) fn sentences(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let text = rest.trim_start();
        if text.is_empty() {
            return None;
        }
        let ends = text.match_indices(['.', '!', '?']).find(|(place, sign)| {
            let behind = &text[place + sign.len()..];
            let number = text[..*place].ends_with(|letter: char| letter.is_ascii_digit());
            let capital = behind.trim_start().starts_with(|letter: char| !letter.is_lowercase());
            (behind.is_empty() || behind.starts_with(char::is_whitespace)) && capital && !number
        });
        let end = ends.map_or(text.len(), |(place, sign)| place + sign.len());
        rest = &text[end..];
        Some(&text[..end])
    })
}

/// The blocks without the paragraphs that tell times or counts of another run; what single sentences
/// leave behind makes no sense.
fn timeless(blocks: Vec<ProseBlock>) -> Vec<ProseBlock> {
    let lasts = |sentence: &&str| {
        let folded = fold(sentence);
        let timed =
            ["saniye", "dakika", "second", "minute"].iter().any(|word| folded.contains(word));
        !timed && !sentence.contains(|letter: char| letter.is_ascii_digit())
    };
    let kept = |text: &str| if lasts(&text) { text.to_owned() } else { String::new() };
    let blocks = blocks.into_iter().filter_map(|block| match &block {
        ProseBlock::Text(text) => Some(ProseBlock::Text(kept(text))),
        ProseBlock::Item(text) => Some(ProseBlock::Item(kept(text))),
        ProseBlock::Row(_) | ProseBlock::Code(_) => None,
        ProseBlock::Heading(..)
        | ProseBlock::Quote(_)
        | ProseBlock::Exercise(_)
        | ProseBlock::Quiz(_) => Some(block),
    });
    let empty = |block: &ProseBlock| matches!(block, ProseBlock::Text(text) | ProseBlock::Item(text) if text.is_empty());
    blocks.filter(|block| !empty(block)).collect()
}

/// What a passage is tied to, and the words for it.
fn moment(
    told: &Told,
    own: Option<&str>,
    at: Option<SimTime>,
    lang: Lang,
) -> (Option<Target>, String) {
    let Some(moment) = &told.moment else { return (None, String::new()) };
    let Some(own) = own else {
        let name = format!("passage/{}/{}", moment.scenario, moment.bookmark);
        let label = format!("{}: {}", moment.scenario, moment.bookmark);
        return (Some(Target::Named(name)), label);
    };
    match at {
        Some(at) => {
            let label = format!("{} · {own}", number_format::moment(lang, at));
            (Some(Target::Moment(at)), label)
        }
        None => (None, Say::NotReached.fill(lang, &[("name", own)])),
    }
}

/// Blocks of text as lines that a renderer wraps.
#[must_use]
pub fn paragraphs(blocks: &[ProseBlock], words: Words<'_>) -> Vec<Text> {
    let mut lines = Vec::new();
    for block in blocks {
        match block {
            ProseBlock::Heading(_, text) => lines.push(Text::new(Role::Title, text.as_str())),
            ProseBlock::Text(text) => lines.push(Text::plain(text.as_str())),
            ProseBlock::Item(text) => {
                lines.push(Text::new(Role::Faint, "- ").and(Role::Plain, text.as_str()))
            }
            ProseBlock::Quote(text) => lines.push(Text::new(Role::Accent, text.as_str())),
            ProseBlock::Code(code) => {
                lines.extend(code.iter().map(|line| Text::new(Role::Faint, format!("  {line}"))));
            }
            ProseBlock::Row(cells) => lines.push(Text::plain(cells.join("  ·  "))),
            ProseBlock::Exercise(id) => {
                let text = words.fill(Say::ExerciseHere, &[("id", id.as_str())]);
                lines.push(Text::state(Role::Act, text, false));
            }
            ProseBlock::Quiz(id) => {
                let text = words.fill(Say::QuizHere, &[("id", id.as_str())]);
                lines.push(Text::state(Role::Unknown, text, false));
            }
        }
    }
    lines
}

/// A chapter that begins with another run, for who plays this one: the scenario's own notes open it,
/// and only the passages about the scenario follow.
#[must_use]
pub fn retold(chapter: Chapter, scenario: &str, (title, notes): (&str, &str)) -> Chapter {
    // More of the notes would tell what is still to be seen.
    const OPENING: usize = 2;
    let text = notes.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut parts = sentences(&text);
    let opening = parts.by_ref().take(OPENING).collect::<Vec<_>>().join(" ");
    let rest = parts.collect::<Vec<_>>().join(" ");
    let own = |told: &Told| told.moment.as_ref().is_some_and(|moment| moment.scenario == scenario);
    let own = chapter.passages.into_iter().filter(own);
    let first = Told { moment: None, blocks: vec![ProseBlock::Text(opening)] };
    let mut passages: Vec<Told> = std::iter::once(first).chain(own).collect();
    if let Some(last) = passages.last_mut().filter(|_| !rest.is_empty()) {
        last.blocks.push(ProseBlock::Text(rest));
    }
    let title = title.to_owned();
    Chapter { head: FrontMatter { en: title.clone(), title, ..chapter.head }, passages }
}

/// What stands in the lesson's place when no chapter speaks of the scenario: its own notes. Only how
/// it begins, while the rest would tell what is still to be seen.
#[must_use]
pub fn notes_page(title: &str, notes: &str, seen: bool, words: Words<'_>) -> Page {
    let mut lines: Vec<Text> = Vec::new();
    let mut paragraph = String::new();
    for line in notes.lines().map(str::trim).chain([""]) {
        if (line.is_empty() || line.starts_with("* ")) && !paragraph.is_empty() {
            lines.push(Text::plain(std::mem::take(&mut paragraph)));
        }
        if !paragraph.is_empty() {
            paragraph.push(' ');
        }
        paragraph.push_str(line);
    }
    if lines.is_empty() {
        lines.push(Text::new(Role::Faint, words.text(Say::NoNotes)));
    }
    if !seen && lines.len() > 1 {
        lines.truncate(1);
        lines.push(Text::new(Role::Accent, words.text(Say::NotesGoOn)));
    }
    Page { title: Text::plain(title), blocks: vec![Block::Prose(lines)] }
}

#[cfg(test)]
mod tests;
