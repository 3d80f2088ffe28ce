//! Finds the one cause behind many errors of a manifest: pasted characters, or Helm's own output.

use super::document_to_object::{Manifest, parse};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::scenario::limits;
use crate::scenario::lookalike_characters::{self, Lookalike};
use crate::scenario::source::{FileId, Place, SourceFile, Span};
use crate::scenario::syntax_tree::Node;
use crate::texts::diagnostics::input::{self, CharacterName};
use crate::texts::diagnostics::yaml_syntax;

/// How lines begin that Helm prints around the manifests.
const HELM_LINES: [&str; 9] = [
    "Pulled: ",
    "Digest: sha256:",
    "LAST DEPLOYED: ",
    "WARNING: ",
    "Hang tight while",
    "Deleting outdated charts",
    "coalesce.go:",
    "install.go:",
    "walk.go:",
];

/// The findings of a manifest with errors, with their cause in place of what follows from it.
pub(super) fn explained(file: &SourceFile, part: Place, found: Diagnostics) -> Diagnostics {
    if part.span.end - part.span.start > limits::OBJECT_BYTES {
        return found;
    }
    let causes = helm(file, part).or_else(|| markup(file, part, &found));
    let causes = causes.or_else(|| lookalikes(file, part, &found));
    let Some(causes) = causes else {
        return found;
    };
    let mut found = Diagnostics::new();
    found.extend(causes);
    found
}

fn helm(file: &SourceFile, part: Place) -> Option<Vec<Diagnostic>> {
    let mut start = part.span.start;
    for line in file.slice(part.span).split_inclusive('\n') {
        if let Some(words) = HELM_LINES.iter().find(|words| line.starts_with(**words)) {
            let place = Place { span: Span::new(start, start + words.trim_end().len()), ..part };
            return Some(vec![Diagnostic::error(&input::HELM_OUTPUT, place)]);
        }
        start += line.len();
    }
    None
}

/// A fence of Markdown, or a comment as in C, at or right above an error. Elsewhere such a line
/// may be the content of a ConfigMap.
fn markup(file: &SourceFile, part: Place, found: &Diagnostics) -> Option<Vec<Diagnostic>> {
    let errors = found.iter().filter(|it| it.severity == Severity::Error);
    let first = errors.min_by_key(|it| it.place.span.start)?;
    if std::ptr::eq(first.code, &yaml_syntax::YAML_FENCE) {
        return Some(vec![first.clone()]);
    }
    let line = file.line_of(first.place.span.start);
    let is_syntax = first.code.code.starts_with("P01");
    [line, line - usize::from(is_syntax)].into_iter().find_map(|line| {
        let text = file.line(line);
        let rest =
            Some(text.trim_start()).filter(|it| it.starts_with("// ") || it.starts_with("/*"))?;
        let at = file.line_start(line) + text.len() - rest.len();
        let place = Place { span: Span::new(at, at + 2), ..part };
        (at >= part.span.start).then(|| vec![Diagnostic::error(&input::C_STYLE_COMMENT, place)])
    })
}

/// Reads the text again without its lookalikes: errors that vanish were caused by them. So a
/// no-break space in a description is never blamed for a typing error elsewhere.
fn lookalikes(file: &SourceFile, part: Place, found: &Diagnostics) -> Option<Vec<Diagnostic>> {
    let (text, replaced) = lookalike_characters::repaired(file.slice(part.span));
    if replaced.is_empty() {
        return None;
    }
    let repaired = SourceFile::new(file.name.as_str(), text);
    let (_, again) = parse(&repaired, Place { span: repaired.whole(), ..part });
    let line = |at: usize| file.line_of(at) + 1 - file.line_of(part.span.start);
    let key = |it: &Diagnostic| (it.code.code, line(it.place.span.start));
    let before: OrderedSet<_> = found.iter().map(key).collect();
    let after: OrderedSet<_> =
        again.iter().map(|it| (it.code.code, repaired.line_of(it.place.span.start))).collect();
    let errors = found.iter().filter(|it| it.severity == Severity::Error).map(key);
    let vanished: OrderedSet<usize> =
        errors.filter(|key| !after.contains(key)).map(|(_, line)| line).collect();
    let first = *vanished.first()?;
    let replaced = replaced.into_iter().map(|(at, letter)| (part.span.start + at, letter));
    let mut causes = OrderedMap::new();
    for (at, letter) in replaced.clone().filter(|(at, _)| vanished.contains(&line(*at))) {
        causes.entry(Lookalike::of(letter)).or_insert((at, letter));
    }
    if causes.is_empty() {
        let (at, letter) = replaced.min_by_key(|(at, _)| line(*at).abs_diff(first))?;
        // Errors vanish, too, where the repair has broken the syntax.
        let broke = after.difference(&before).any(|(code, _)| code.starts_with("P01"));
        if broke {
            return None;
        }
        causes.insert(Lookalike::of(letter), (at, letter));
    }
    let causes = causes.into_values();
    let causes =
        causes.filter_map(|(at, letter)| lookalike_characters::error(letter, (part.file, at)));
    Some(causes.chain(found.iter().filter(|it| after.contains(&key(it))).cloned()).collect())
}

/// Warns of lookalikes that break no rule and still change a value: `image: “nginx”`.
pub(super) fn harmless_looking(
    (file, id): (&SourceFile, FileId),
    manifest: &Manifest,
) -> Vec<Diagnostic> {
    let mut first = OrderedMap::new();
    manifest.objects.iter().for_each(|object| suspects(file, &object.node, &mut first));
    let warning = |(name, span): (CharacterName, Span)| {
        Diagnostic::warning(&input::LOOKALIKE_IN_VALUE, Place { file: id, span })
            .arg("place", format!("{}:{}", file.name, file.line_of(span.start)))
            .arg("name", name)
    };
    first.into_iter().map(warning).collect()
}

fn suspects(file: &SourceFile, node: &Node, first: &mut OrderedMap<CharacterName, Span>) {
    let keys = node.entries().iter().map(|entry| (entry.key.as_str(), entry.key_span));
    for (text, span) in keys.chain(node.text().map(|text| (text, node.span))) {
        if let Some(name) = suspect(text, file.slice(span)) {
            first.entry(name).or_insert(span);
        }
    }
    let values = node.entries().iter().map(|entry| &entry.value);
    node.items().iter().chain(values).for_each(|part| suspects(file, part, first));
}

/// Prose may hold any character; at the edge of an unquoted value, or within a single word, these
/// are accidents.
fn suspect(text: &str, written: &str) -> Option<CharacterName> {
    if text.is_ascii() || written.is_ascii() || text.contains('\n') {
        return None;
    }
    let (is_plain, is_word) = (!written.starts_with(['"', '\'']), !text.contains(' '));
    let is_quote = |letter| Lookalike::of(letter) == Some(Lookalike::Quote);
    text.char_indices().find_map(|(at, letter)| {
        let (kind, name) = lookalike_characters::classify(letter)?;
        let is_edge = at == 0 || at + letter.len_utf8() == text.len();
        let is_accident = match kind {
            Lookalike::Space => is_edge && (is_plain || is_word),
            // Joiners and direction marks belong to emoji and to scripts such as Arabic.
            Lookalike::Invisible => name != CharacterName::Formatting && (is_edge || is_word),
            Lookalike::Quote => is_plain && at == 0 && text.ends_with(is_quote),
            Lookalike::Dash => is_word && at == 0 && text.ends_with(char::is_alphanumeric),
        };
        is_accident.then_some(name)
    })
}
