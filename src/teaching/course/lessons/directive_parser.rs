//! Parses the directives in a chapter: `{{#word arguments}}`, optionally followed by a body and `{{/word}}`.

/// A parsed directive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directive<'t> {
    /// The directive's name, such as `an`, `iddia` or `sahne`. See `book/README.md` for the full list.
    pub word: &'t str,
    /// The arguments after the name.
    pub args: &'t str,
    /// The text up to `{{/word}}`, for directives that have a body.
    pub body: Option<&'t str>,
    /// The 1-based line on which the directive starts.
    pub line: usize,
}

/// A piece of a chapter: text or a directive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChapterPart<'t> {
    /// Plain Markdown.
    Text(&'t str),
    /// A directive.
    Directive(Directive<'t>),
}

/// The directives that have a body.
const WITH_BODY: &[&str] =
    &["iddia", "tahmin", "sayi", "elle", "yanit", "manifest", "kubectl", "sekil", "kurulu"];

impl Directive<'_> {
    /// Whether the body is a code listing, which is not scanned for directives or prose.
    pub fn is_literal(&self) -> bool {
        matches!(self.word, "manifest" | "kubectl")
    }
}

/// The byte offset of a subslice in `text`.
pub(super) fn subslice_offset(text: &str, slice: &str) -> usize {
    slice.as_ptr().addr().saturating_sub(text.as_ptr().addr()).min(text.len())
}

/// The 1-based line on which a subslice of `text` starts.
pub fn subslice_line_number(text: &str, slice: &str) -> usize {
    text.get(..subslice_offset(text, slice)).unwrap_or_default().matches('\n').count() + 1
}

/// The unmatched opening and closing tags, with their lines.
pub fn unmatched_tags(text: &str) -> Vec<(usize, &str)> {
    let bodies = parse_all_directives(text)
        .filter(|directive| !directive.is_literal())
        .filter_map(|directive| directive.body);
    let mut found = Vec::new();
    for part in std::iter::once(text).chain(bodies).flat_map(split_chapter) {
        let ChapterPart::Text(prose) = part else { continue };
        for (at, _) in prose.match_indices("{{#").chain(prose.match_indices("{{/")) {
            let tag = prose[at..].lines().next().unwrap_or_default();
            if !is_inside_code_block(&fence_offsets(text), subslice_offset(text, tag)) {
                found.push((subslice_line_number(text, tag), tag));
            }
        }
    }
    found
}

/// Splits a chapter into text and directives. An unclosed directive stays text.
///
/// Code blocks are skipped, so that the book can show directives.
pub fn split_chapter(text: &str) -> Vec<ChapterPart<'_>> {
    let mut parts = Vec::new();
    let (mut consumed, mut at, fences) = (0, 0, fence_offsets(text));
    while let Some(offset) = text[at..].find("{{#") {
        let start = at + offset;
        let Some((directive, end)) =
            parse_directive(text, start).filter(|_| !is_inside_code_block(&fences, start))
        else {
            at = start + 3;
            continue;
        };
        if consumed < start {
            parts.push(ChapterPart::Text(&text[consumed..start]));
        }
        parts.push(ChapterPart::Directive(directive));
        (consumed, at) = (end, end);
    }
    if consumed < text.len() {
        parts.push(ChapterPart::Text(&text[consumed..]));
    }
    parts
}

/// All directives of a chapter, including nested ones.
pub fn parse_all_directives(text: &str) -> impl Iterator<Item = Directive<'_>> {
    let mut found = Vec::new();
    for part in split_chapter(text) {
        let ChapterPart::Directive(directive) = part else { continue };
        let body = directive.body.filter(|_| !directive.is_literal());
        let nested = body.into_iter().flat_map(parse_all_directives);
        let line_offset = body.map_or(0, |body| subslice_line_number(text, body) - 1);
        let nested: Vec<Directive<'_>> =
            nested.map(|inner| Directive { line: inner.line + line_offset, ..inner }).collect();
        found.push(directive);
        found.extend(nested);
    }
    found.into_iter()
}

fn parse_directive(text: &str, start: usize) -> Option<(Directive<'_>, usize)> {
    let content_start = start + 3;
    let close = content_start + text[content_start..].find("}}")?;
    let tag = &text[content_start..close];
    let (word, args) = tag.split_once(char::is_whitespace).unwrap_or((tag, ""));
    let mut end = close + 2;
    let mut body = None;
    if WITH_BODY.contains(&word) {
        let closing = format!("{{{{/{word}}}}}");
        let length = text[end..].find(&closing)?;
        // Stop if the same directive opens again, so that an unclosed block does not include the next block.
        if text[end..end + length].contains(&format!("{{{{#{word} ")) {
            return None;
        }
        body = Some(text[end..end + length].trim());
        end += length + closing.len();
    }
    let line = text[..start].matches('\n').count() + 1;
    Some((Directive { word, args: args.trim(), body, line }, end))
}

/// The offsets of the lines that open or close a fenced block.
fn fence_offsets(text: &str) -> Vec<usize> {
    let fences = text.lines().filter(|line| line.trim_start().starts_with("```"));
    fences.map(|line| subslice_offset(text, line)).collect()
}

fn is_inside_code_block(fences: &[usize], offset: usize) -> bool {
    fences.partition_point(|fence| *fence < offset) % 2 == 1
}

/// Splits arguments at whitespace outside quotes: `a yer="b c"` becomes `a` and `yer=b c`.
pub fn split_args(args: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut quoted = false;
    for ch in args.chars() {
        match ch {
            '"' => quoted = !quoted,
            ch if ch.is_whitespace() && !quoted => words.push(String::new()),
            ch => {
                if let Some(word) = words.last_mut() {
                    word.push(ch);
                }
            }
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_directive_name_arguments_body_and_line_number() {
        let text = "bir\n{{#an s \"yer imi\"}}\niki {{#iddia s: never(x)}}\nDoğru.\n{{/iddia}} üç";
        let found = split_chapter(text);
        assert_eq!(found.len(), 5);
        let found: Vec<Directive<'_>> = parse_all_directives(text).collect();
        assert_eq!((found[0].word, found[0].line), ("an", 2));
        assert_eq!(split_args(found[0].args), ["s", "yer imi"]);
        assert_eq!(
            (found[1].args, found[1].body, found[1].line),
            ("s: never(x)", Some("Doğru."), 3)
        );
    }

    #[test]
    fn nested_directive_is_found() {
        let text = "bir\n{{#iddia s: never(x)}}{{#sayi fark}}49{{/sayi}} saniye{{/iddia}}";
        let found: Vec<Directive<'_>> = parse_all_directives(text).collect();
        assert_eq!((found[1].word, found[1].args, found[1].body), ("sayi", "fark", Some("49")));
        assert_eq!(found[1].line, 2);
    }

    #[test]
    fn unclosed_directives_and_directives_in_code_blocks_are_parsed_as_text() {
        let text = "```\n{{#an s x}}\n```\n{{#iddia s: hiç kapanmaz}} son";
        assert_eq!(split_chapter(text), [ChapterPart::Text(text)]);
    }
}
