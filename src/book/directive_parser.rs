//! Directives in a chapter: `{{#word arguments}}`, some with a text and `{{/word}}` behind it.

/// One directive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directive<'t> {
    /// `an`, `iddia`, `sahne`, …: `book/README.md` has them all.
    pub word: &'t str,
    /// What stands behind the word.
    pub args: &'t str,
    /// The text up to `{{/word}}`, for the words that have one.
    pub body: Option<&'t str>,
    /// The line on which it begins, from 1.
    pub line: usize,
}

/// A chapter, cut at its directives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part<'t> {
    /// Markdown as it is.
    Text(&'t str),
    /// A directive.
    Directive(Directive<'t>),
}

/// Directives that enclose a text.
const WITH_BODY: &[&str] =
    &["iddia", "tahmin", "sayi", "elle", "yanit", "manifest", "kubectl", "sekil"];

impl Directive<'_> {
    /// Whether its text is a listing, which holds no directives and is no prose.
    pub(super) fn is_literal(&self) -> bool {
        matches!(self.word, "manifest" | "kubectl")
    }
}

/// Where a slice of `text` begins in it.
pub(super) fn offset_of(text: &str, slice: &str) -> usize {
    slice.as_ptr().addr().saturating_sub(text.as_ptr().addr()).min(text.len())
}

/// The line of `text` on which a slice of it begins, from 1.
pub(super) fn line_of(text: &str, slice: &str) -> usize {
    text.get(..offset_of(text, slice)).unwrap_or_default().matches('\n').count() + 1
}

/// The marks of directives that are never closed or never opened, each with its line.
pub(super) fn strays(text: &str) -> Vec<(usize, &str)> {
    let bodies = directives(text).filter(|one| !one.is_literal()).filter_map(|one| one.body);
    let mut found = Vec::new();
    for part in std::iter::once(text).chain(bodies).flat_map(parts) {
        let Part::Text(prose) = part else { continue };
        for (at, _) in prose.match_indices("{{#").chain(prose.match_indices("{{/")) {
            let mark = prose[at..].lines().next().unwrap_or_default();
            if !in_code(&text[..offset_of(text, mark)]) {
                found.push((line_of(text, mark), mark));
            }
        }
    }
    found
}

/// Cuts a chapter at its directives; what is never closed stays text.
///
/// Code blocks are passed over, so that the book can show a directive.
#[must_use]
pub fn parts(text: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let (mut told, mut at) = (0, 0);
    while let Some(found) = text[at..].find("{{#") {
        let start = at + found;
        let Some((directive, end)) = read(text, start).filter(|_| !in_code(&text[..start])) else {
            at = start + 3;
            continue;
        };
        if told < start {
            parts.push(Part::Text(&text[told..start]));
        }
        parts.push(Part::Directive(directive));
        (told, at) = (end, end);
    }
    if told < text.len() {
        parts.push(Part::Text(&text[told..]));
    }
    parts
}

/// All directives of a chapter, also those inside the text of another.
pub fn directives(text: &str) -> impl Iterator<Item = Directive<'_>> {
    let mut all = Vec::new();
    for part in parts(text) {
        let Part::Directive(directive) = part else { continue };
        let body = directive.body.filter(|_| !directive.is_literal());
        let inside = body.into_iter().flat_map(directives);
        let below = body.map_or(0, |body| line_of(text, body) - 1);
        let inside: Vec<Directive<'_>> =
            inside.map(|one| Directive { line: one.line + below, ..one }).collect();
        all.push(directive);
        all.extend(inside);
    }
    all.into_iter()
}

fn read(text: &str, start: usize) -> Option<(Directive<'_>, usize)> {
    let inside = start + 3;
    let close = inside + text[inside..].find("}}")?;
    let said = &text[inside..close];
    let (word, args) = said.split_once(char::is_whitespace).unwrap_or((said, ""));
    let mut end = close + 2;
    let mut body = None;
    if WITH_BODY.contains(&word) {
        let closing = format!("{{{{/{word}}}}}");
        let length = text[end..].find(&closing)?;
        // Otherwise a block that lacks its end would swallow the next one.
        if text[end..end + length].contains(&format!("{{{{#{word} ")) {
            return None;
        }
        body = Some(text[end..end + length].trim());
        end += length + closing.len();
    }
    let line = text[..start].matches('\n').count() + 1;
    Some((Directive { word, args: args.trim(), body, line }, end))
}

/// Whether a fenced block is open at the end of `before`.
fn in_code(before: &str) -> bool {
    before.lines().filter(|line| line.trim_start().starts_with("```")).count() % 2 == 1
}

/// Splits arguments at blanks, but keeps what stands in quotes: `a yer="b c"` is `a`, `yer=b c`.
#[must_use]
pub fn words(args: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut quoted = false;
    for letter in args.chars() {
        match letter {
            '"' => quoted = !quoted,
            letter if letter.is_whitespace() && !quoted => words.push(String::new()),
            letter => {
                if let Some(word) = words.last_mut() {
                    word.push(letter);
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
    fn a_chapter_is_cut_at_its_directives() {
        let text = "bir\n{{#an s \"yer imi\"}}\niki {{#iddia s: never(x)}}\nDoğru.\n{{/iddia}} üç";
        let found = parts(text);
        assert_eq!(found.len(), 5);
        let all: Vec<Directive<'_>> = directives(text).collect();
        assert_eq!((all[0].word, all[0].line), ("an", 2));
        assert_eq!(words(all[0].args), ["s", "yer imi"]);
        assert_eq!((all[1].args, all[1].body, all[1].line), ("s: never(x)", Some("Doğru."), 3));
    }

    #[test]
    fn a_number_inside_a_claim_is_found_too() {
        let text = "bir\n{{#iddia s: never(x)}}{{#sayi fark}}49{{/sayi}} saniye{{/iddia}}";
        let all: Vec<Directive<'_>> = directives(text).collect();
        assert_eq!((all[1].word, all[1].args, all[1].body), ("sayi", "fark", Some("49")));
        assert_eq!(all[1].line, 2);
    }

    #[test]
    fn code_and_open_ends_stay_text() {
        let text = "```\n{{#an s x}}\n```\n{{#iddia s: hiç kapanmaz}} son";
        assert_eq!(parts(text), [Part::Text(text)]);
    }
}
