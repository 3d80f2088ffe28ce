//! Finds the titles in notes that have no markup, where a name such as `Kubelet` stands on a line of its own.

use super::line_kinds::{looks_like_code, without_marker};
use super::passages::split_title;
use super::subjects::{Fit, TitleMatcher};
use super::{LineKind, PlainNotes};

/// A longer line is no title. This is enough for "2. What is the Horizontal Pod Autoscaler (HPA)?".
const TITLE_WORDS_MAX: usize = 8;
/// A line of at most this many words is taken for a title even in lower case.
const SHORT_TITLE_WORDS_MAX: usize = 2;
/// A line with one of these is code, a link, a tag or part of a sentence, like `[Service]` and `#kubelet`.
const NOT_IN_TITLES: &str = "[]{}<>/\\=#|,;:\"$@";

impl PlainNotes {
    /// The text of a line that is only a subject's name, unless it ends a sentence or a list of names.
    pub(super) fn plain_title_at(&self, index: usize, matcher: &TitleMatcher) -> Option<&str> {
        let text = self.short_line(index).filter(|text| is_name(text, matcher))?;
        let is_title_before = |distance: usize| {
            index.checked_sub(distance).is_some_and(|before| self.looks_like_title(before, matcher))
        };
        let previous = index.checked_sub(1).and_then(|before| self.short_line(before));
        // One other title may stand directly above, as "Worker node" does above "Kubelet".
        let is_listed = previous.is_some_and(|previous| is_name(previous, matcher))
            || is_title_before(1) && is_title_before(2);
        (!is_listed && !self.is_wrapped_line(index, matcher)).then_some(text)
    }

    /// The passage of a plain title ends at the next line that may be a title, whatever its subject.
    pub(super) fn plain_section_end(&self, index: usize, matcher: &TitleMatcher) -> usize {
        let ends_section = |next: &usize| {
            let line = &self.lines[*next];
            match line.kind {
                LineKind::FileName | LineKind::Heading(_) | LineKind::Rule => true,
                LineKind::Text if line.indent <= self.lines[index].indent => {
                    let lead = split_title(without_marker(self.source(line)));
                    self.looks_like_title(*next, matcher)
                        || lead.is_some_and(|(title, _)| is_name(title, matcher))
                }
                LineKind::Text
                | LineKind::Blank
                | LineKind::Item
                | LineKind::Row
                | LineKind::Code { .. }
                | LineKind::Literal => false,
            }
        };
        (index + 1..self.lines.len()).find(ends_section).unwrap_or(self.lines.len())
    }

    fn looks_like_title(&self, index: usize, matcher: &TitleMatcher) -> bool {
        let Some(text) = self.short_line(index) else { return false };
        let is_short = text.split_whitespace().count() <= SHORT_TITLE_WORDS_MAX;
        let is_capitalized =
            !text.split_whitespace().any(|word| word.starts_with(char::is_lowercase));
        (is_short || is_capitalized || text.ends_with('?') || is_name(text, matcher))
            && !self.is_wrapped_line(index, matcher)
    }

    /// Whether a line continues the sentence above it. A lower-case first letter normally shows that, but
    /// a name such as `etcd` has one as a title too. So an unindented name between two list items is a title.
    fn is_wrapped_line(&self, index: usize, matcher: &TitleMatcher) -> bool {
        if !self.continues_sentence(index) {
            return false;
        }
        let Some([before, line, after]) = self.lines.get(index - 1..index + 2) else { return true };
        let is_between_items = before.kind == LineKind::Item
            && after.kind == LineKind::Item
            && line.indent <= before.indent;
        !(is_between_items && self.short_line(index).is_some_and(|text| is_name(text, matcher)))
    }

    /// The text of a line that has only a few words, and is neither a sentence nor code.
    fn short_line(&self, index: usize) -> Option<&str> {
        let line = &self.lines[index];
        // Equals signs at the ends are a highlight or an ornament.
        let text = self.source(line).trim_matches(['=', ' ']);
        let is_short = line.kind == LineKind::Text
            && text.split_whitespace().nth(TITLE_WORDS_MAX).is_none()
            && text.contains(char::is_alphabetic)
            && !text.ends_with(['.', '!'])
            && !text.contains(|ch| NOT_IN_TITLES.contains(ch))
            && !looks_like_code(text);
        is_short.then_some(text)
    }
}

/// Whether a text is a subject's name. One in parentheses does not count, because it may follow any remark.
fn is_name(text: &str, matcher: &TitleMatcher) -> bool {
    let name = text.split('(').next().unwrap_or(text);
    matcher.subjects_of(name, "").iter().any(|(_, fit)| *fit == Fit::Exact)
}
