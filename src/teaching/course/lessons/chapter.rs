//! Parses a book chapter into front matter and passages linked to scenario bookmarks.

use serde::Deserialize;

use crate::scenario::LoadOutcome;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::source::{SourceLocation, Span};
use crate::simulation_texts::Lang;
use crate::simulation_texts::diagnostics::course as codes;

use super::chapter_pieces::{ChapterPiece, split_chapter, strip_checkbox};
use super::markdown_to_blocks::{self, TextBlock};
use crate::assets::embedded_assets;
use crate::assets::ron_loader::RonLoader;

const FRONT_MATTER_START: &str = "<!-- ders";
const FRONT_MATTER_END: &str = "-->";

/// The front matter of a chapter.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Head")]
pub struct FrontMatter {
    /// The chapter ID, which is also its file name.
    pub id: String,
    /// The title of the chapter.
    pub title: String,
    /// The English title.
    #[serde(default)]
    pub en: String,
    /// The estimated duration in minutes.
    pub minutes: u32,
    /// The scenarios that the chapter runs.
    #[serde(default)]
    pub scenarios: Vec<String>,
    /// The IDs of prerequisite chapters.
    #[serde(default)]
    pub needs: Vec<String>,
    /// The IDs of the chapter's exercises.
    #[serde(default)]
    pub exercises: Vec<String>,
    /// Whether only the chapter's goals have been written.
    #[serde(default)]
    pub draft: bool,
}

impl FrontMatter {
    /// The title in the given language.
    pub fn name(&self, lang: Lang) -> &str {
        if lang == Lang::En && !self.en.is_empty() { &self.en } else { &self.title }
    }
}

/// A bookmarked point in a scenario's run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioBookmark {
    /// The name of the scenario.
    pub scenario: String,
    /// The name of the bookmark.
    pub bookmark: String,
}

/// A group of paragraphs, optionally linked to a bookmark.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChapterPassage {
    /// The bookmark that the passage describes.
    pub moment: Option<ScenarioBookmark>,
    /// The content of the passage.
    pub blocks: Vec<TextBlock>,
}

/// A parsed chapter of the book.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The front matter.
    pub head: FrontMatter,
    /// The passages, in reading order.
    pub passages: Vec<ChapterPassage>,
}

pub use super::markdown_to_blocks::TextBlock as ProseBlock;

#[doc(hidden)]
pub use crate::aliases::chapter::*;

/// Parses a chapter. Errors include their line and column.
pub fn parse(name: &str, text: &str) -> LoadOutcome<Chapter> {
    let mut loader = RonLoader::default();
    let Some((from, to)) = front_matter_range(text) else {
        let file = loader.add_source_file(name, text);
        let location = SourceLocation { file, span: Span::new(0, 0) };
        loader
            .diagnostics
            .push(Diagnostic::error(&codes::MISSING_CHAPTER_HEADER, location).arg("file", name));
        return loader.finish(None);
    };
    // Blank out everything but the front matter, so that error positions match the file.
    let blank = |part: &str| -> String {
        part.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect()
    };
    let masked = format!("{}{}{}", blank(&text[..from]), &text[from..to], blank(&text[to..]));
    let id = loader.add_source_file(name, &masked);
    let head: Option<FrontMatter> = loader.deserialize(id, "ders");
    let body = to + text[to..].find(FRONT_MATTER_END).map_or(0, |at| at + FRONT_MATTER_END.len());
    let file_id = loader.add_source_file(name, text);
    let (passages, invalid) = parse_passages(&text[body..], body);
    for span in invalid {
        let location = SourceLocation { file: file_id, span };
        let found = text[span.start..span.end].to_owned();
        loader
            .diagnostics
            .push(Diagnostic::error(&codes::BAD_MOMENT, location).arg("found", found));
    }
    loader.finish(head.map(|head| Chapter { head, passages }))
}

/// The byte range of the RON front matter.
fn front_matter_range(text: &str) -> Option<(usize, usize)> {
    let from = text.find(FRONT_MATTER_START)? + FRONT_MATTER_START.len();
    let to = from + text[from..].find(FRONT_MATTER_END)?;
    Some((from, to))
}

pub(super) fn strip_front_matter(text: &str) -> &str {
    front_matter_range(text).map_or(text, |(_, to)| &text[to + FRONT_MATTER_END.len()..])
}

/// Returns the passages of a chapter body and the spans of invalid directives.
///
/// If an answer block has no bookmark, it is moved after the next passage that has one.
fn parse_passages(body: &str, offset: usize) -> (Vec<ChapterPassage>, Vec<Span>) {
    let (mut passages, mut invalid) = (Vec::new(), Vec::new());
    let (mut open, mut deferred) =
        (ChapterPassage { moment: None, blocks: Vec::new() }, Vec::new());
    let mut is_answer = false;
    for piece in split_chapter(body, offset) {
        let is_tied = open.moment.is_some();
        let ends_passage =
            is_tied && matches!(piece, ChapterPiece::Heading(_) | ChapterPiece::AnswerEnds);
        if ends_passage || matches!(piece, ChapterPiece::Moment(..)) {
            let next = ChapterPassage { moment: None, blocks: Vec::new() };
            passages.push(std::mem::replace(&mut open, next));
        }
        is_answer =
            (is_answer || piece == ChapterPiece::AnswerBegins) && piece != ChapterPiece::AnswerEnds;
        if ends_passage && !is_answer {
            open.blocks.append(&mut deferred);
        }
        if let ChapterPiece::Moment(moment, _) = &piece {
            open.moment = moment.clone().inspect_err(|span| invalid.push(*span)).ok();
        }
        let target =
            if is_answer && open.moment.is_none() { &mut deferred } else { &mut open.blocks };
        target.extend(panel_blocks(piece));
    }
    open.blocks.append(&mut deferred);
    passages.push(open);
    passages.retain(|passage| !passage.blocks.is_empty());
    (passages, invalid)
}

/// Returns the text blocks that the lesson panel displays for one part of a chapter.
fn panel_blocks(piece: ChapterPiece) -> Vec<TextBlock> {
    let without_mark = |block| match &block {
        TextBlock::Item(option) => TextBlock::Item(strip_checkbox(option).0.to_owned()),
        TextBlock::Heading(..)
        | TextBlock::Text(_)
        | TextBlock::Quote(_)
        | TextBlock::Code(_)
        | TextBlock::Row(_)
        | TextBlock::Exercise(_)
        | TextBlock::Quiz(_) => block,
    };
    match piece {
        ChapterPiece::Heading(text) | ChapterPiece::Text(text) => {
            markdown_to_blocks::parse_blocks(&text)
        }
        ChapterPiece::Prediction(_, text) => {
            markdown_to_blocks::parse_blocks(&text).into_iter().map(without_mark).collect()
        }
        ChapterPiece::Manifest(name, text) => {
            vec![TextBlock::Quote(name), TextBlock::Code(text.lines().map(str::to_owned).collect())]
        }
        ChapterPiece::Kubectl(_, lines) => vec![TextBlock::Code(lines)],
        ChapterPiece::Moment(..)
        | ChapterPiece::Stage(..)
        | ChapterPiece::AnswerBegins
        | ChapterPiece::AnswerEnds => Vec::new(),
    }
}

/// Loads an embedded chapter.
pub fn chapter(id: &str) -> Option<LoadOutcome<Chapter>> {
    localized_chapter(id, Lang::Tr)
}

/// Loads an embedded chapter in `lang`, falling back to Turkish.
#[doc(hidden)]
pub fn localized_chapter(id: &str, lang: Lang) -> Option<LoadOutcome<Chapter>> {
    let (path, text, text_lang) = chapter_source(id, lang)?;
    Some(parse(&path, &crate::assets::glossary::annotate_for_terminal(text, text_lang)))
}

/// The path, text and actual language of the best available version of a chapter.
#[doc(hidden)]
pub fn chapter_source(id: &str, lang: Lang) -> Option<(String, &'static str, Lang)> {
    let [turkish, english] = ["", "en/"].map(|folder| format!("book/src/{folder}{id}.md"));
    let original = embedded_assets::text(&turkish)?;
    // The built-in translation does not apply to a custom chapter with the same ID.
    let is_replaced = embedded_assets::is_custom(&turkish) && !embedded_assets::is_custom(&english);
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
    fn parses_chapter_into_passages_with_bookmarks() {
        let loaded = parse("14-x.md", TEXT);
        assert_eq!(loaded.diagnostics, []);
        let chapter = loaded.value.expect("a chapter");
        let moments: Vec<Option<&str>> = chapter
            .passages
            .iter()
            .map(|passage| passage.moment.as_ref().map(|moment| moment.bookmark.as_str()))
            .collect();
        assert_eq!(moments, [None, Some("çökme"), None]);
        assert_eq!(chapter.passages[1].blocks[0], TextBlock::Text("Elektrik kesildi.".to_owned()));
        assert_eq!(chapter.passages[1].blocks[2], TextBlock::Item("iki".to_owned()));
        assert_eq!(chapter.passages[2].blocks[1], TextBlock::Quiz("14-1".to_owned()));
    }

    #[test]
    fn prediction_answer_is_hidden_until_after_the_run() {
        let prediction =
            "{{#tahmin p}}\nNe olur?\n\n* [x] a\n{{/tahmin}}\n{{#yanit p}}\nGizli.\n{{/yanit}}\n";
        let text = TEXT.replace("{{#an ", &format!("{prediction}{{{{#an "));
        let passages = parse("14-x.md", &text).value.expect("a chapter").passages;
        assert_eq!(passages[0].blocks.last(), Some(&TextBlock::Item("a".to_owned())));
        assert_eq!(passages[2].blocks[0], TextBlock::Text("Gizli.".to_owned()));
    }

    #[test]
    fn errors_report_their_line_numbers() {
        let invalid = TEXT.replace("minutes", "minuts").replace("\"çökme\"}}", "}}");
        let loaded = parse("14-x.md", &invalid);
        let lines: Vec<usize> = loaded
            .diagnostics
            .iter()
            .filter_map(|error| Some((error, loaded.files.get(error.place.file)?)))
            .map(|(error, file)| file.position(error.place.span.start).line)
            .collect();
        assert!(lines.contains(&2) && lines.contains(&7), "{lines:?}");
        assert!(parse("x.md", "# Yok").has_errors());
    }
}
