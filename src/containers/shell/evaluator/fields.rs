//! Turns a word into fields by field splitting, glob expansion and bash's brace expansion.

use super::variables::check_size;
use crate::command::{Context, Stop};
use crate::files::FileError;
use crate::grammar::{Part, Word};
use crate::host::{Event, NotSimulated};
use crate::limits::BYTES_PER_STEP;
use crate::pattern::Pattern;

pub(super) const DEFAULT_IFS: &str = " \t\n";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// Unquoted literal text, which may contain wildcards.
    Literal,
    Quoted,
    /// The result of an unquoted expansion, which may contain wildcards and is split into fields.
    Expansion,
    /// The boundary between two arguments in `$@`.
    Separator,
}

/// An expanded word.
#[derive(Default)]
pub(super) struct Pieces {
    pieces: Vec<(Origin, String)>,
    pub(super) size_bytes: usize,
}

/// The characters that separate fields.
pub(super) fn separators(cx: &Context) -> String {
    cx.current().env.variables.get("IFS").unwrap_or(DEFAULT_IFS).chars().take(128).collect()
}

impl Pieces {
    pub(super) fn push(&mut self, origin: Origin, text: impl Into<String>) {
        let text = text.into();
        self.size_bytes += text.len();
        self.pieces.push((origin, text));
    }

    pub(super) fn append(&mut self, other: Self) {
        self.size_bytes += other.size_bytes;
        self.pieces.extend(other.pieces);
    }

    pub(super) fn text(self) -> String {
        self.pieces.into_iter().map(|(_, text)| text).collect()
    }

    /// Returns the word as a pattern with its quoted characters escaped. The result is valid both as a glob
    /// and as a regular expression.
    pub(super) fn pattern(&self) -> String {
        let mut pattern = String::new();
        for (origin, text) in &self.pieces {
            for ch in text.chars() {
                pattern.extend(
                    (*origin == Origin::Quoted && r"\*?[]!^-.+(){}|$".contains(ch)).then_some('\\'),
                );
                pattern.push(ch);
            }
        }
        pattern
    }

    pub(super) fn into_fields(
        self,
        cx: &mut Context,
        globs: bool,
        into: &mut Vec<String>,
    ) -> Result<(), Stop> {
        for field in self.split(&separators(cx)) {
            let is_wild = |(origin, text): &(Origin, String)| {
                *origin != Origin::Quoted && text.contains(['*', '?', '['])
            };
            cx.charge_within_limit(32)?;
            let paths = if globs && field.pieces.iter().any(is_wild) {
                glob(cx, &field.pattern())?
            } else {
                Vec::new()
            };
            into.extend(paths.is_empty().then(|| field.text()));
            into.extend(paths);
        }
        Ok(())
    }

    fn split(self, separators: &str) -> Vec<Self> {
        let (mut fields, mut current) = (Vec::new(), None::<Self>);
        // Whether white space ended the previous field. If so, one following `IFS` character is part of the
        // same delimiter.
        let mut follows_space = false;
        for (origin, text) in self.pieces {
            match origin {
                Origin::Separator => fields.extend(current.take()),
                Origin::Literal if text.is_empty() => {}
                Origin::Literal | Origin::Quoted => {
                    current.get_or_insert_default().push(origin, text)
                }
                Origin::Expansion => {
                    for segment in text.split_inclusive(|ch| separators.contains(ch)) {
                        let content = segment.trim_end_matches(|ch| separators.contains(ch));
                        if !content.is_empty() {
                            current.get_or_insert_default().push(origin, content);
                        }
                        let Some(separator) = segment[content.len()..].chars().next() else {
                            break;
                        };
                        let is_space = DEFAULT_IFS.contains(separator);
                        let ends_field = current.is_some() || !is_space && !follows_space;
                        follows_space = is_space && (follows_space || ends_field);
                        fields.extend(ends_field.then(|| current.take().unwrap_or_default()));
                    }
                }
            }
        }
        fields.extend(current);
        fields
    }
}

/// Returns the paths that match a glob. If the directory's contents are unknown, returns a single unknown
/// path.
fn glob(cx: &mut Context, pattern: &str) -> Result<Vec<String>, Stop> {
    match matching_paths(cx, pattern) {
        Err(Stop::NotSimulated(what)) if cx.assumes() => {
            cx.set_unknown_source(&what.to_string());
            let directory = pattern.split(['*', '?', '[']).next().unwrap_or_default();
            Ok(vec![format!("{directory}{}", crate::unknown::VALUE)])
        }
        paths => paths,
    }
}

fn matching_paths(cx: &mut Context, pattern: &str) -> Result<Vec<String>, Stop> {
    // Simplified: the image is assumed to have no file that matches a URL, `[INFO]`, `ready?` or `{.items[*]}`.
    let is_prose = pattern.contains(['=', ':', '{']) || !pattern.contains(['*', '/']);
    if Pattern::new(pattern).as_literal().is_some() {
        return Ok(Vec::new());
    }
    let mut paths = vec![String::new()];
    for component in pattern.split_inclusive('/') {
        let (name, slash) = component.split_at(component.trim_end_matches('/').len());
        let matcher = Pattern::new(name);
        cx.charge_within_limit(paths.len().saturating_mul(component.len() + 8 * BYTES_PER_STEP))?;
        if let Some(literal) = matcher.as_literal() {
            paths.iter_mut().for_each(|path| path.extend([&literal, slash]));
            continue;
        }
        for prefix in std::mem::take(&mut paths) {
            let directory = cx.absolute(&format!("{prefix}."));
            let entries = if is_prose {
                // Report the unknown directory, so that the workstation can load it and rerun the command.
                if cx.is_workstation() && cx.files.list(&directory) == Err(FileError::Unknown) {
                    let (session, what) =
                        (cx.current().session, NotSimulated::File(directory.clone()));
                    cx.table.events.push(Event::Skipped { session, what });
                }
                cx.files.known_names(&directory)
            } else {
                cx.known(&directory, cx.files.list(&directory))?.unwrap_or_default()
            };
            for entry in entries {
                cx.charge_within_limit(prefix.len() + 2 * BYTES_PER_STEP)?;
                let is_hidden =
                    entry.starts_with('.') && !name.trim_start_matches('\\').starts_with('.');
                if !is_hidden && matcher.matches(cx, &entry)? {
                    paths.push(format!("{prefix}{entry}{slash}"));
                }
            }
        }
    }
    let mut found = Vec::new();
    for path in paths {
        let inode = cx.known(&path, cx.files.stat(&cx.absolute(&path)))?;
        found.extend(
            inode.is_ok_and(|inode| inode.is_directory() || !path.ends_with('/')).then_some(path),
        );
    }
    found.sort();
    Ok(found)
}

/// Expands `{a,b}` and `{1..3}`, if the word has braces. Simplified: braces may contain only plain text and
/// cannot be nested.
pub(super) fn expand_braces(cx: &mut Context, word: &Word) -> Result<Option<Vec<Word>>, Stop> {
    if !word.parts.iter().any(|part| matches!(part, Part::Text(text) if text.contains('{'))) {
        return Ok(None);
    }
    let mut words = vec![Word::default()];
    for part in &word.parts {
        cx.charge_within_limit(words.len() * BYTES_PER_STEP)?;
        let Part::Text(text) = part else {
            words.iter_mut().for_each(|word| word.parts.push(part.clone()));
            continue;
        };
        for segment in text.split_inclusive('}') {
            let braces = segment.strip_suffix('}').and_then(|segment| segment.rsplit_once('{'));
            let expanded = braces.and_then(|(before, inner)| Some((before, alternatives(inner)?)));
            let (before, items) = expanded.unwrap_or((segment, vec![String::new()]));
            let count = words.len().saturating_mul(items.len());
            check_size(count.saturating_mul(8))?;
            cx.charge_within_limit(
                count.saturating_mul(text.len() + BYTES_PER_STEP * (1 + words[0].parts.len())),
            )?;
            let extend = |word: &Word, item| Word {
                parts: [&word.parts[..], &[Part::Text(format!("{before}{item}"))]].concat(),
            };
            words = words
                .iter()
                .flat_map(|word| items.iter().map(move |item| extend(word, item)))
                .collect();
        }
    }
    Ok(Some(words))
}

fn alternatives(inner: &str) -> Option<Vec<String>> {
    if inner.contains(',') {
        return Some(inner.split(',').map(str::to_owned).collect());
    }
    let (first, rest) = inner.split_once("..")?;
    let (last, step) = rest.split_once("..").unwrap_or((rest, "1"));
    let step = i64::from(step.parse::<i32>().ok()?).abs().max(1);
    let code_of = |text: &str| {
        text.parse().ok().filter(char::is_ascii_alphabetic).map(|ch| i64::from(u32::from(ch)))
    };
    let letters = code_of(first).zip(code_of(last));
    let (from, to) = letters.or_else(|| first.parse().ok().zip(last.parse().ok()))?;
    let width = if first.len() > 1 && first.starts_with('0') {
        first.len().max(last.len()).min(64)
    } else {
        0
    };
    let numbers = std::iter::successors(Some(from), |number| {
        number.checked_add(if to < from { -step } else { step })
    });
    let show = |number: i64| match u8::try_from(number) {
        Ok(code) if letters.is_some() => char::from(code).to_string(),
        Ok(_) | Err(_) => format!("{number:0width$}"),
    };
    // Generate at most one item more than the limit allows, so that `check_size` rejects an oversized range.
    let numbers = numbers.take(crate::limits::MAX_VARIABLE_BYTES / 8 + 1);
    Some(
        numbers
            .take_while(|number| (from.min(to)..=from.max(to)).contains(number))
            .map(show)
            .collect(),
    )
}
