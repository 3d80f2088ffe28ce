//! Splits the body of a chapter at its headings and at the directives that lessons act on.

use crate::scenario::source::Span;

use super::chapter::Moment;

/// A part of a chapter's body.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Piece {
    /// The line of a heading.
    Heading(String),
    /// Markdown with inline directives.
    Text(String),
    /// `an`, or where a malformed one stands.
    Moment(Result<Moment, Span>),
    /// `tahmin`: its name and its Markdown.
    Prediction(String, String),
    /// `sahne`, by its name.
    Stage(String),
    /// `yanit` begins.
    AnswerBegins,
    /// `yanit` ends.
    AnswerEnds,
    /// `manifest`: its file name and its literal text.
    Manifest(String, String),
    /// `kubectl`: its moment and its commands.
    Kubectl(Moment, Vec<String>),
}

/// The pieces of a body that begins at byte `offset` of its file, without the sections that
/// correct the course notes.
pub(super) fn pieces(body: &str, offset: usize) -> Vec<Piece> {
    let (mut all, mut rest, mut is_fenced) = (Vec::new(), body, false);
    while let Some(line) = rest.split_inclusive('\n').next() {
        let trimmed = line.trim();
        is_fenced ^= trimmed.starts_with("```");
        let start = offset + body.len() - rest.len();
        let found = if is_fenced { None } else { directive(rest, line, start) };
        let length = found.as_ref().map_or(line.len(), |(_, length)| *length);
        match (found, all.last_mut()) {
            (Some((piece, _)), _) => all.push(piece),
            (None, _) if !is_fenced && is_heading(trimmed) => {
                all.push(Piece::Heading(line.to_owned()));
            }
            (None, Some(Piece::Text(text))) => text.push_str(line),
            (None, _) if trimmed.is_empty() => {}
            (None, _) => all.push(Piece::Text(line.to_owned())),
        }
        rest = &rest[length..];
    }
    without_corrections(all)
}

fn is_heading(line: &str) -> bool {
    line.starts_with('#') && line.trim_start_matches('#').starts_with(' ')
}

/// The directive that `line`, the first of `rest`, begins with, and how many bytes it takes.
fn directive(rest: &str, line: &str, start: usize) -> Option<(Piece, usize)> {
    let indent = line.len() - line.trim_start().len();
    let tag = line.trim_start().strip_prefix("{{")?;
    let (inner, _) = tag.split_once("}}").unwrap_or((tag, ""));
    let (word, args) = inner.split_once(' ').unwrap_or((inner, ""));
    let (args, opened) = (args.trim(), (indent + inner.len() + 4).min(line.len()));
    let enclosed = |close: &str| {
        let (text, _) = rest.get(opened..)?.split_once(close)?;
        Some((text.trim_start_matches(['\r', '\n']), opened + text.len() + close.len()))
    };
    let name = || args.split_whitespace().next().unwrap_or_default().to_owned();
    Some(match word {
        "#an" => {
            let place = Span::new(start, start + line.trim_end().len());
            let moment = moment_of(args).filter(|_| line.trim_end().ends_with("}}"));
            (Piece::Moment(moment.ok_or(place)), line.len())
        }
        "#sahne" => (Piece::Stage(name()), opened),
        "#yanit" => (Piece::AnswerBegins, opened),
        "/yanit" => (Piece::AnswerEnds, opened),
        "#tahmin" => {
            let (text, length) = enclosed("{{/tahmin}}")?;
            (Piece::Prediction(name(), text.to_owned()), length)
        }
        "#manifest" => {
            let (text, length) = enclosed("{{/manifest}}")?;
            (Piece::Manifest(name(), text.to_owned()), length)
        }
        "#kubectl" => {
            let (text, length) = enclosed("{{/kubectl}}")?;
            (Piece::Kubectl(moment_of(args)?, commands(text)), length)
        }
        _ => return None,
    })
}

/// `SCENARIO "BOOKMARK"`.
fn moment_of(args: &str) -> Option<Moment> {
    let (scenario, bookmark) = args.split_once(char::is_whitespace)?;
    let bookmark = bookmark.trim().trim_matches('"');
    let moment = Moment { scenario: scenario.to_owned(), bookmark: bookmark.to_owned() };
    (!bookmark.is_empty()).then_some(moment)
}

/// The command lines of a block. Its comments are checks for the book's build.
fn commands(text: &str) -> Vec<String> {
    let text = text.replace("\r\n", "\n");
    let joined = text.split("\\\n").map(str::trim).collect::<Vec<_>>().join(" ");
    let lines = joined.lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned).collect()
}

fn without_corrections(all: Vec<Piece>) -> Vec<Piece> {
    let corrects =
        |piece: &Piece| matches!(piece, Piece::Text(text) if text.contains("{{#duzeltme "));
    let sections = all.chunk_by(|_, next| !matches!(next, Piece::Heading(_)));
    // The opening of a chapter stays, whatever it holds.
    let kept = sections.enumerate().filter(|(place, own)| *place == 0 || !own.iter().any(corrects));
    kept.flat_map(|(_, section)| section).cloned().collect()
}

/// An option of a prediction without its mark, and whether it is marked as the right one.
pub(super) fn unmarked(option: &str) -> (&str, bool) {
    let marked = option.strip_prefix("[x]").or_else(|| option.strip_prefix("[X]"));
    (marked.or_else(|| option.strip_prefix("[ ]")).unwrap_or(option).trim_start(), marked.is_some())
}
