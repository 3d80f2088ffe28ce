//! A chapter of the book: its front matter, and passages tied to points in time of runs.

use serde::Deserialize;

use crate::scenario::Loaded;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::source::{Place, Span};
use crate::texts::Lang;
use crate::texts::diagnostics::course as codes;

use super::chapter_pieces::{Piece, pieces, unmarked};
use super::embedded_assets;
use super::markdown_to_blocks::{self, Block};
use super::ron_loader::Reading;

/// What opens the head of a chapter.
const OPEN: &str = "<!-- ders";
/// What closes it.
const CLOSE: &str = "-->";

/// The head of a chapter.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Head {
    /// Its id, which is the name of its file.
    pub id: String,
    /// Its title.
    pub title: String,
    /// Its title in English.
    #[serde(default)]
    pub en: String,
    /// How long it takes \[minutes\].
    pub minutes: u32,
    /// The scenarios it plays.
    #[serde(default)]
    pub scenarios: Vec<String>,
    /// Ids of chapters to read before.
    #[serde(default)]
    pub needs: Vec<String>,
    /// Ids of its exercises.
    #[serde(default)]
    pub exercises: Vec<String>,
    /// Only its goals are written yet.
    #[serde(default)]
    pub draft: bool,
}

impl Head {
    /// Its title in a language.
    #[must_use]
    pub fn name(&self, lang: Lang) -> &str {
        if lang == Lang::En && !self.en.is_empty() { &self.en } else { &self.title }
    }
}

/// A moment of a scenario's run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The scenario.
    pub scenario: String,
    /// Its bookmark.
    pub bookmark: String,
}

/// Some paragraphs, tied to a moment or not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passage {
    /// The moment.
    pub moment: Option<Moment>,
    /// The text.
    pub blocks: Vec<Block>,
}

/// A chapter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// Its head.
    pub head: Head,
    /// Its passages in their order.
    pub passages: Vec<Passage>,
}

pub use super::markdown_to_blocks::Block as ProseBlock;

/// Reads a chapter; every error stands at its line and column.
#[must_use]
pub fn parse(name: &str, text: &str) -> Loaded<Chapter> {
    let mut reading = Reading::default();
    let Some((from, to)) = head_of(text) else {
        let file = reading.add(name, text);
        let place = Place { file, span: Span::new(0, 0) };
        reading.found.push(Diagnostic::error(&codes::NO_HEAD, place).arg("file", name));
        return reading.done(None);
    };
    // Everything but the head becomes blanks, so that its places are those of the file.
    let blank = |part: &str| -> String {
        part.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect()
    };
    let masked = format!("{}{}{}", blank(&text[..from]), &text[from..to], blank(&text[to..]));
    let id = reading.add(name, &masked);
    let head: Option<Head> = reading.value(id, "ders");
    let body = to + text[to..].find(CLOSE).map_or(0, |at| at + CLOSE.len());
    let whole = reading.add(name, text);
    let (passages, wrong) = passages(&text[body..], body);
    for span in wrong {
        let place = Place { file: whole, span };
        let found = text[span.start..span.end].to_owned();
        reading.found.push(Diagnostic::error(&codes::BAD_MOMENT, place).arg("found", found));
    }
    reading.done(head.map(|head| Chapter { head, passages }))
}

/// Where the RON of the head stands.
fn head_of(text: &str) -> Option<(usize, usize)> {
    let from = text.find(OPEN)? + OPEN.len();
    let to = from + text[from..].find(CLOSE)?;
    Some((from, to))
}

/// What follows the head of a chapter.
pub(super) fn body_of(text: &str) -> &str {
    head_of(text).map_or(text, |(_, to)| &text[to + CLOSE.len()..])
}

/// The passages of a body, and the directives that make no sense.
///
/// The text of an answer that is tied to no moment is held back until a passage that is.
fn passages(body: &str, offset: usize) -> (Vec<Passage>, Vec<Span>) {
    let (mut passages, mut wrong) = (Vec::new(), Vec::new());
    let (mut open, mut held) = (Passage { moment: None, blocks: Vec::new() }, Vec::new());
    let mut is_answer = false;
    for piece in pieces(body, offset) {
        let is_tied = open.moment.is_some();
        let leaves = is_tied && matches!(piece, Piece::Heading(_) | Piece::AnswerEnds);
        if leaves || matches!(piece, Piece::Moment(_)) {
            let next = Passage { moment: None, blocks: Vec::new() };
            passages.push(std::mem::replace(&mut open, next));
        }
        is_answer = (is_answer || piece == Piece::AnswerBegins) && piece != Piece::AnswerEnds;
        if leaves && !is_answer {
            open.blocks.append(&mut held);
        }
        if let Piece::Moment(moment) = &piece {
            open.moment = moment.clone().inspect_err(|place| wrong.push(*place)).ok();
        }
        let target = if is_answer && open.moment.is_none() { &mut held } else { &mut open.blocks };
        target.extend(shown(piece));
    }
    open.blocks.append(&mut held);
    passages.push(open);
    passages.retain(|passage| !passage.blocks.is_empty());
    (passages, wrong)
}

/// What the panel beside a run shows of a piece.
fn shown(piece: Piece) -> Vec<Block> {
    let without_mark = |block| match &block {
        Block::Item(option) => Block::Item(unmarked(option).0.to_owned()),
        Block::Heading(..)
        | Block::Text(_)
        | Block::Quote(_)
        | Block::Code(_)
        | Block::Row(_)
        | Block::Exercise(_)
        | Block::Quiz(_) => block,
    };
    match piece {
        Piece::Heading(text) | Piece::Text(text) => markdown_to_blocks::blocks(&text),
        Piece::Prediction(_, text) => {
            markdown_to_blocks::blocks(&text).into_iter().map(without_mark).collect()
        }
        Piece::Manifest(name, text) => {
            vec![Block::Quote(name), Block::Code(text.lines().map(str::to_owned).collect())]
        }
        Piece::Kubectl(_, lines) => vec![Block::Code(lines)],
        Piece::Moment(_) | Piece::Stage(_) | Piece::AnswerBegins | Piece::AnswerEnds => Vec::new(),
    }
}

/// A chapter that travels with the program.
#[must_use]
pub fn chapter(id: &str) -> Option<Loaded<Chapter>> {
    chapter_in(id, Lang::Tr)
}

/// The same in a language; in Turkish where there is no translation.
#[doc(hidden)]
#[must_use]
pub fn chapter_in(id: &str, lang: Lang) -> Option<Loaded<Chapter>> {
    let (path, text, written) = source(id, lang)?;
    Some(parse(&path, &super::glossary::for_terminal(text, written)))
}

/// The path and the text of a chapter for a reader of `lang`, and the language that it is in.
#[doc(hidden)]
#[must_use]
pub fn source(id: &str, lang: Lang) -> Option<(String, &'static str, Lang)> {
    let [turkish, english] = ["", "en/"].map(|folder| format!("book/src/{folder}{id}.md"));
    let original = embedded_assets::text(&turkish)?;
    // The built-in translation is not that of a teacher's chapter with the same id.
    let is_replaced = embedded_assets::is_own(&turkish) && !embedded_assets::is_own(&english);
    match embedded_assets::text(&english).filter(|_| lang == Lang::En && !is_replaced) {
        Some(text) => Some((english, text, Lang::En)),
        None => Some((turkish, original, Lang::Tr)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "<!-- ders\n( id: \"14-x\", title: \"Arıza\", minutes: 45 )\n-->\n# Arıza\nGiriş *metni*.\n\n{{#an node-failure \"çökme\"}}\nElektrik {{#iddia node-failure: a}}kesildi{{/iddia}}.\n\n- bir\n- iki\n\n## Sonra\n{{#sinama 14-1}}\nSon.\n";

    #[test]
    fn passages_are_tied_to_moments_until_the_next_heading() {
        let loaded = parse("14-x.md", TEXT);
        assert_eq!(loaded.diagnostics, []);
        let chapter = loaded.value.expect("a chapter");
        let moments: Vec<Option<&str>> = chapter
            .passages
            .iter()
            .map(|one| one.moment.as_ref().map(|moment| moment.bookmark.as_str()))
            .collect();
        assert_eq!(moments, [None, Some("çökme"), None]);
        assert_eq!(chapter.passages[1].blocks[0], Block::Text("Elektrik kesildi.".to_owned()));
        assert_eq!(chapter.passages[1].blocks[2], Block::Item("iki".to_owned()));
        assert_eq!(chapter.passages[2].blocks[1], Block::Quiz("14-1".to_owned()));
    }

    #[test]
    fn neither_the_mark_nor_the_answer_of_a_prediction_precedes_the_run() {
        let asked =
            "{{#tahmin p}}\nNe olur?\n\n* [x] a\n{{/tahmin}}\n{{#yanit p}}\nGizli.\n{{/yanit}}\n";
        let text = TEXT.replace("{{#an ", &format!("{asked}{{{{#an "));
        let passages = parse("14-x.md", &text).value.expect("a chapter").passages;
        assert_eq!(passages[0].blocks.last(), Some(&Block::Item("a".to_owned())));
        assert_eq!(passages[2].blocks[0], Block::Text("Gizli.".to_owned()));
    }

    #[test]
    fn errors_stand_at_their_line() {
        let wrong = TEXT.replace("minutes", "minuts").replace("\"çökme\"}}", "}}");
        let loaded = parse("14-x.md", &wrong);
        let lines: Vec<usize> = loaded
            .diagnostics
            .iter()
            .filter_map(|one| Some((one, loaded.files.get(one.place.file)?)))
            .map(|(one, file)| file.position(one.place.span.start).line)
            .collect();
        assert!(lines.contains(&2) && lines.contains(&7), "{lines:?}");
        assert!(parse("x.md", "# Yok").has_errors());
    }
}
