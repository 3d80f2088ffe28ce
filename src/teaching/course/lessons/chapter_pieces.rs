//! Splits the body of a chapter at its headings and at the directives that lessons act on.

use crate::scenario::source::Span;

use super::chapter::ScenarioBookmark;

/// A part of a chapter's body.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ChapterPiece {
    /// The line of a heading.
    Heading(String),
    /// Markdown with inline directives.
    Text(String),
    /// An `an` (bookmark) directive, or its span if it is malformed, and the view that it names.
    Moment(Result<ScenarioBookmark, Span>, Option<String>),
    /// A `tahmin` (prediction) directive, with its name and Markdown.
    Prediction(String, String),
    /// A `sahne` (scene) directive, with its name and view.
    Stage(String, Option<String>),
    /// The start of a `yanit` (answer) block.
    AnswerBegins,
    /// The end of a `yanit` block.
    AnswerEnds,
    /// A `manifest` directive, with its file name and literal text.
    Manifest(String, String),
    /// A `kubectl` directive, with its bookmark and commands.
    Kubectl(ScenarioBookmark, Vec<String>),
}

/// Splits a chapter body that starts at byte `offset` of its file. Sections that correct the course notes are
/// omitted.
pub(super) fn split_chapter(body: &str, offset: usize) -> Vec<ChapterPiece> {
    let (mut pieces, mut rest, mut is_fenced) = (Vec::new(), body, false);
    while let Some(line) = rest.split_inclusive('\n').next() {
        let trimmed = line.trim();
        is_fenced ^= trimmed.starts_with("```");
        let start = offset + body.len() - rest.len();
        let found = if is_fenced { None } else { parse_directive(rest, line, start) };
        let length = found.as_ref().map_or(line.len(), |(_, length)| *length);
        match (found, pieces.last_mut()) {
            (Some((piece, _)), _) => pieces.push(piece),
            (None, _) if !is_fenced && is_heading(trimmed) => {
                pieces.push(ChapterPiece::Heading(line.to_owned()));
            }
            (None, Some(ChapterPiece::Text(text))) => text.push_str(line),
            (None, _) if trimmed.is_empty() => {}
            (None, _) => pieces.push(ChapterPiece::Text(line.to_owned())),
        }
        rest = &rest[length..];
    }
    remove_correction_sections(pieces)
}

fn is_heading(line: &str) -> bool {
    line.starts_with('#') && line.trim_start_matches('#').starts_with(' ')
}

/// Parses the directive at the start of `line`, the first line of `rest`, and returns its length in bytes.
fn parse_directive(rest: &str, line: &str, start: usize) -> Option<(ChapterPiece, usize)> {
    let indent = line.len() - line.trim_start().len();
    let tag = line.trim_start().strip_prefix("{{")?;
    let (inner, _) = tag.split_once("}}").unwrap_or((tag, ""));
    let (word, args) = inner.split_once(' ').unwrap_or((inner, ""));
    let (args, opened) = (args.trim(), (indent + inner.len() + 4).min(line.len()));
    let enclosed = |close: &str| {
        let (text, _) = rest.get(opened..)?.split_once(close)?;
        Some((text.trim_start_matches(['\r', '\n']), opened + text.len() + close.len()))
    };
    let (args, view) = args
        .rsplit_once(" view=")
        .map_or((args, None), |(args, view)| (args, Some(view.to_owned())));
    let name = || args.split_whitespace().next().unwrap_or_default().to_owned();
    Some(match word {
        "#an" => {
            let span = Span::new(start, start + line.trim_end().len());
            let moment = parse_bookmark(args).filter(|_| line.trim_end().ends_with("}}"));
            (ChapterPiece::Moment(moment.ok_or(span), view), line.len())
        }
        "#sahne" => (ChapterPiece::Stage(name(), view), opened),
        "#yanit" => (ChapterPiece::AnswerBegins, opened),
        "/yanit" => (ChapterPiece::AnswerEnds, opened),
        "#tahmin" => {
            let (text, length) = enclosed("{{/tahmin}}")?;
            (ChapterPiece::Prediction(name(), text.to_owned()), length)
        }
        "#manifest" => {
            let (text, length) = enclosed("{{/manifest}}")?;
            (ChapterPiece::Manifest(name(), text.to_owned()), length)
        }
        "#kubectl" => {
            let (text, length) = enclosed("{{/kubectl}}")?;
            (ChapterPiece::Kubectl(parse_bookmark(args)?, parse_commands(text)), length)
        }
        _ => return None,
    })
}

/// Parses directive arguments of the form `SCENARIO "BOOKMARK"`.
fn parse_bookmark(args: &str) -> Option<ScenarioBookmark> {
    let (scenario, bookmark) = args.split_once(char::is_whitespace)?;
    let bookmark = bookmark.trim().trim_matches('"');
    let moment = ScenarioBookmark { scenario: scenario.to_owned(), bookmark: bookmark.to_owned() };
    (!bookmark.is_empty()).then_some(moment)
}

/// Extracts the commands from a code block. Comments are skipped, because they contain checks that run when
/// the book is built.
fn parse_commands(text: &str) -> Vec<String> {
    let text = text.replace("\r\n", "\n");
    let joined = text.split("\\\n").map(str::trim).collect::<Vec<_>>().join(" ");
    let lines = joined.lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect()
}

fn remove_correction_sections(pieces: Vec<ChapterPiece>) -> Vec<ChapterPiece> {
    let corrects = |piece: &ChapterPiece| matches!(piece, ChapterPiece::Text(text) if text.contains("{{#duzeltme "));
    let sections = pieces.chunk_by(|_, next| !matches!(next, ChapterPiece::Heading(_)));
    // Always keep the chapter's first section.
    let retained = sections
        .enumerate()
        .filter(|(index, section)| *index == 0 || !section.iter().any(corrects));
    retained.flat_map(|(_, section)| section).cloned().collect()
}

/// Returns a prediction option without its checkbox, and whether it is marked correct.
pub(super) fn strip_checkbox(option: &str) -> (&str, bool) {
    let marked = option.strip_prefix("[x]").or_else(|| option.strip_prefix("[X]"));
    (marked.or_else(|| option.strip_prefix("[ ]")).unwrap_or(option).trim_start(), marked.is_some())
}
