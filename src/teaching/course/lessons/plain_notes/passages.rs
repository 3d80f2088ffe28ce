//! Finds the passage on each subject. Only titles are matched, never the text below them.

use std::ops::Range;

use crate::kernel::OrderedMap;

use super::line_kinds::{looks_like_code, without_marker, yaml_value};
use super::obsidian_markup::strip_obsidian_markup;
use super::opening::plain_text;
use super::subjects::{Fit, Subject, TitleMatcher, names_task};
use super::{LineKind, NoteLine, PlainNotes, heading_text};

/// A title with fewer words of prose below it explains nothing.
const PROSE_WORDS_MIN: usize = 4;
/// The length of a title, including the address of a link in it.
const TITLE_BYTES_MAX: usize = 240;
const SEPARATORS: [&str; 8] = [":", "-->", "->", "=>", "→", "—", " - ", " – "];

/// A heading with its section, or a list item or paragraph with a title.
#[derive(Debug, PartialEq, Eq)]
pub struct NotePassage {
    /// The indexes of the passage's lines, beginning with that of its title.
    pub lines: Range<usize>,
    /// The title, without its numbering.
    pub title: String,
    /// The start of the prose, which is enough for a caption.
    pub opening: String,
}

/// Where a title stands. The preferred form sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum TitleForm {
    Heading,
    /// Obsidian shows the name of a file as its title, so many notes do not repeat it.
    FileName,
    /// The start of a list item or paragraph, before a separator.
    Lead,
    /// A bold line, or a list item with only nested lines below it.
    WholeLine,
    /// A line without markup that has only a name.
    PlainLine,
}

struct Title<'t> {
    text: &'t str,
    form: TitleForm,
    /// The rest of the line.
    body: &'t str,
}

impl PlainNotes {
    /// For each subject, prefers an exact title, then a heading, and then the earliest.
    pub(super) fn find_passages(&self) -> OrderedMap<Subject, NotePassage> {
        let matcher = TitleMatcher::new();
        let mut ranks: OrderedMap<Subject, (Fit, TitleForm)> = OrderedMap::new();
        let mut passages = OrderedMap::new();
        let mut headings: Vec<(usize, &str)> = Vec::new();
        for (index, line) in self.lines.iter().enumerate() {
            let level = section_level(line);
            headings.retain(|(outer, _)| level.is_none_or(|level| *outer < level));
            let plain_title = || {
                let text = self.plain_title_at(index, &matcher)?;
                Some(Title { text, form: TitleForm::PlainLine, body: "" })
            };
            let Some(title) = self.title_at(index).or_else(plain_title) else { continue };
            let parent = headings.last().map_or("", |(_, text)| *text);
            // Level 0 is the name of a file, which says too little about each of its lines.
            let is_below_heading =
                level.is_none() && headings.last().is_some_and(|(outer, _)| *outer > 0);
            headings.extend(level.map(|level| (level, title.text)));

            for (subject, fit) in title.subjects(&matcher, parent) {
                if is_below_heading && names_task(parent) {
                    break;
                }
                let rank = (fit, title.form);
                if ranks.get(&subject).is_some_and(|best| *best <= rank) {
                    continue;
                }
                let Some(passage) = self.passage_at(index, &title, &matcher) else { break };
                ranks.insert(subject, rank);
                passages.insert(subject, passage);
            }
        }
        passages
    }

    fn title_at(&self, index: usize) -> Option<Title<'_>> {
        let line = &self.lines[index];
        let source = self.source(line);
        let (text, form) = match line.kind {
            LineKind::FileName => {
                let name = source.rsplit('/').next().unwrap_or(source);
                (name.rsplit_once('.').map_or(name, |(stem, _)| stem), TitleForm::FileName)
            }
            LineKind::Heading(_) => (heading_text(source), TitleForm::Heading),
            LineKind::Item | LineKind::Text => {
                let text = without_marker(source);
                // An item with a checkbox is a task.
                if text.starts_with("[ ]") || text.starts_with("[x]") {
                    return None;
                }
                if let Some((text, body)) = split_title(text) {
                    let title = Title { text, form: TitleForm::Lead, body };
                    return (!self.continues_sentence(index)).then_some(title);
                }
                let is_bold = text.starts_with("**") && text.ends_with("**");
                if line.kind == LineKind::Text && !is_bold || text.ends_with('.') {
                    return None;
                }
                (text, TitleForm::WholeLine)
            }
            LineKind::Blank
            | LineKind::Rule
            | LineKind::Row
            | LineKind::Code { .. }
            | LineKind::Literal => return None,
        };
        (text.len() <= TITLE_BYTES_MAX).then_some(Title { text, form, body: "" })
    }

    /// Whether a line is the rest of a sentence that was wrapped.
    pub(super) fn continues_sentence(&self, index: usize) -> bool {
        let (Some(before), line) = (self.lines[..index].last(), &self.lines[index]) else {
            return false;
        };
        if line.kind != LineKind::Text || !matches!(before.kind, LineKind::Text | LineKind::Item) {
            return false;
        }
        let before = self.source(before);
        self.source(line).starts_with(char::is_lowercase)
            && before.ends_with(|ch: char| ch.is_alphabetic() || ch == ',')
            && before.split(' ').nth(PROSE_WORDS_MIN).is_some()
            && split_title(without_marker(before)).is_none()
    }

    /// Returns `None` if the title has too little prose below it.
    fn passage_at(
        &self,
        index: usize,
        title: &Title<'_>,
        matcher: &TitleMatcher,
    ) -> Option<NotePassage> {
        let mut end = match section_level(&self.lines[index]) {
            Some(level) => self.section_end(index, level),
            None if title.form == TitleForm::PlainLine => self.plain_section_end(index, matcher),
            None => self.item_end(index, title),
        };
        while matches!(self.lines[end - 1].kind, LineKind::Blank | LineKind::Rule) {
            end -= 1;
        }

        let body = if looks_like_code(title.body) { "" } else { title.body };
        let prose_at = |at: usize| if at == index { body } else { self.prose(at) };
        let mut words = 0;
        (index..end).find(|at| {
            words += count_prose_words(prose_at(*at));
            words >= PROSE_WORDS_MIN
        })?;

        // A line such as "Overview:" is no sentence to show in a caption.
        let starts_with = |words_min: usize| {
            (index..end).find(|at| {
                count_prose_words(prose_at(*at)) >= if *at == index { 1 } else { words_min }
            })
        };
        let first = starts_with(3).or_else(|| starts_with(1))?;
        let opening = self.opening(prose_at(first), first..end);
        Some(NotePassage { lines: index..end, title: title.shown(), opening })
    }

    fn section_end(&self, index: usize, level: usize) -> usize {
        let is_next = |line: &NoteLine| section_level(line).is_some_and(|next| next <= level);
        let rest = &self.lines[index + 1..];
        index + 1 + rest.iter().position(is_next).unwrap_or(rest.len())
    }

    /// An item or paragraph includes the lines that are nested in it or continue it. A paragraph that only
    /// introduces something also includes the list, code or paragraph that follows.
    fn item_end(&self, index: usize, title: &Title<'_>) -> usize {
        let first = &self.lines[index];
        let is_paragraph = first.kind == LineKind::Text;
        let introduces = is_paragraph && (title.body.is_empty() || title.body.ends_with(':'));
        let mut end = index + 1;
        for (next, line) in self.lines.iter().enumerate().skip(index + 1) {
            let belongs = match line.kind {
                LineKind::Blank => continue,
                LineKind::FileName | LineKind::Heading(_) | LineKind::Rule => false,
                LineKind::Text if line.indent <= first.indent => {
                    let continues = next == end && (is_paragraph || title.form == TitleForm::Lead);
                    (continues || introduces && end == index + 1) && self.title_at(next).is_none()
                }
                LineKind::Text
                | LineKind::Item
                | LineKind::Row
                | LineKind::Code { .. }
                | LineKind::Literal => {
                    line.indent > first.indent || introduces && line.indent == first.indent
                }
            };
            if !belongs {
                break;
            }
            end = next + 1;
        }
        end
    }

    /// The text of a line without its bullet, or nothing if it is a heading or code.
    pub(super) fn prose(&self, index: usize) -> &str {
        let line = &self.lines[index];
        if !matches!(line.kind, LineKind::Text | LineKind::Item) {
            return "";
        }
        let source = self.source(line);
        let is_nested_field = line.indent > 0 && yaml_value(source).is_some();
        if is_nested_field || looks_like_code(source) { "" } else { without_marker(source) }
    }
}

impl Title<'_> {
    fn subjects(&self, matcher: &TitleMatcher, parent: &str) -> Vec<(Subject, Fit)> {
        // Other markup is punctuation, which the matcher drops by itself.
        let has_address = self.text.bytes().any(|byte| matches!(byte, b'[' | b'<' | b'&' | b'%'));
        let text: &str = if has_address { &plain_text(self.text) } else { self.text };
        let mut found = matcher.subjects_of(text, parent);
        match self.form {
            TitleForm::FileName | TitleForm::Lead | TitleForm::WholeLine | TitleForm::PlainLine => {
                found.retain(|(_, fit)| *fit == Fit::Exact);
            }
            // Either half of "Part 3: Kubelet" or "Kubelet: the node agent" can be the name.
            TitleForm::Heading if found.is_empty() => {
                let Some((left, right)) = split_title(text) else { return found };
                for (half, other) in [(left, right), (right, left)] {
                    // The other half is read like a remark in parentheses, where it can still rule the name out.
                    let name = half.split('(').next().unwrap_or(half);
                    let exact = matcher.subjects_of(name, parent);
                    if exact.is_empty() || names_task(other) {
                        continue;
                    }
                    for (subject, fit) in matcher.subjects_of(&format!("{name} ({other})"), parent)
                    {
                        if fit == Fit::Exact && exact.contains(&(subject, fit)) {
                            found.push((subject, Fit::Loose));
                        }
                    }
                }
            }
            TitleForm::Heading => {}
        }
        found
    }

    fn shown(&self) -> String {
        let text = plain_text(self.text).replace("**", "");
        let text = text.trim_start_matches(|ch: char| !ch.is_alphabetic());
        text.trim_end_matches([':', '*', '_', '=', '`', ' ']).to_owned()
    }
}

/// The level of the section that a line begins. A file is level 0.
fn section_level(line: &NoteLine) -> Option<usize> {
    if let LineKind::Heading(level) = line.kind {
        return Some(level);
    }
    (line.kind == LineKind::FileName).then_some(0)
}

/// Splits a line into its title and the rest, at the first separator that follows a letter.
pub(super) fn split_title(text: &str) -> Option<(&str, &str)> {
    let start = text.find(char::is_alphabetic)?;
    let bytes = text.as_bytes();
    for at in start..bytes.len().min(TITLE_BYTES_MAX) {
        // The last byte value begins the arrow and the dashes.
        let may_separate = match bytes[at] {
            b':' | b'-' | b'=' | 0xe2 => true,
            b' ' => matches!(bytes.get(at + 1), Some(b'-' | 0xe2)),
            _ => false,
        };
        if !may_separate {
            continue;
        }
        let Some(rest) = SEPARATORS.iter().find_map(|sign| text[at..].strip_prefix(sign)) else {
            continue;
        };
        // This colon is part of a URL, a port or a time.
        if bytes[at] == b':' && rest.starts_with(|ch: char| ch == '/' || ch.is_ascii_digit()) {
            continue;
        }
        return Some((&text[..at], rest.trim_start_matches(['*', '_', '=']).trim_start()));
    }
    None
}

/// Counts the words of a line outside code, links, images, tags and comments, up to the number that a passage needs.
fn count_prose_words(text: &str) -> usize {
    let text = strip_obsidian_markup(text).text;
    let mut count = 0;
    let mut closing: Option<char> = None;
    // A bracket that is never closed, as in a terminal's color codes, hides no words.
    let (has_link, has_tag) = (text.contains(']'), text.contains('>'));
    for word in text.split_whitespace() {
        let mut is_prose = false;
        for (offset, ch) in word.char_indices() {
            match (closing, ch) {
                (Some(sign), _) if sign == ch => closing = None,
                (Some(_), _) => {}
                (None, '`') => closing = Some('`'),
                (None, '[') if has_link => closing = Some(']'),
                (None, '<') if has_tag && word.len() > 1 => closing = Some('>'),
                (None, '(') if word[..offset].ends_with(']') => closing = Some(')'),
                (None, _) => is_prose |= ch.is_alphabetic(),
            }
        }
        count += usize::from(is_prose && !word.starts_with(['-', '#']) && !word.contains("://"));
        if count == PROSE_WORDS_MIN {
            break;
        }
    }
    count
}

#[cfg(test)]
mod tests {
    use super::super::NotesFile;
    use super::super::tests::notes_of;
    use super::*;

    fn caption(notes: &PlainNotes, subject: Subject) -> Option<String> {
        let passage = notes.passages.get(&subject)?;
        Some(format!("{}|{}", passage.title, passage.opening))
    }

    #[test]
    fn headings_items_and_paragraphs_with_a_title_are_passages() {
        for text in [
            "## 2. Kubelet:\n\n![](a.png)\n\nIt runs the pods.",
            "Kubelet\r\n=======\r\nIt runs\r\nthe pods.",
            "1. **Kubelet:** \n\t+ It runs the pods.\n2. Other: a b c d",
            "- **Kubelet**: It runs the **pods**.",
            "* `Kubelet` - It runs the pods.",
            "Pod -> One or more containers\nKubelet -> It runs the pods.",
            "> Kubelet — It runs the pods.",
            "- [Kubelet](https://a.example/b): It runs the pods.",
            "- [[nodes/agent|Kubelet]] – It runs the pods.",
            "**Kubelet**\n\nIt runs the pods.",
            "Kubelet:\n- It runs the pods.",
            "- Kubelet\n  - It runs the pods.",
            "==Kubelet:== It runs the pods.",
            "> [!abstract] Kubelet: It runs the pods.",
            "# Kubelet %%to do%%\nIt runs the pods.",
        ] {
            let found = caption(&notes_of(text), Subject::Kubelet);
            assert_eq!(found.as_deref(), Some("Kubelet|It runs the pods."), "{text}");
        }
        let colored = notes_of("# Kubelet\n\u{1b}[31mIt runs the pods.");
        assert_eq!(colored.passages().count(), 1);
        let notes = notes_of("# Bölüm 3: Zamanlayıcı\nŞunu yapar:\n\n- Poda uygun düğümü seçer.");
        let expected = "Bölüm 3: Zamanlayıcı|Poda uygun düğümü seçer.";
        assert_eq!(caption(&notes, Subject::Scheduler).as_deref(), Some(expected));
    }

    #[test]
    fn body_text_code_and_empty_sections_are_no_passages() {
        for text in [
            "The kubelet runs the pods of a node.",
            "- Kubelet, düğümdeki podları başlatır ve izler.",
            "All of this work is done by the\nkubelet: it runs the pods.",
            "## Kubelet\n\n## Pod\nOne or more containers together.",
            "## Kubelet\nRuns the pods.",
            "## Kubelet\n![a b c d](e.png)\n- [one two three four](f.md)\n`a b c d`",
            "## Kubelet\n```\none two three four\n```\nsudo systemctl restart kubelet now",
            "```sh\n# Kubelet\nkubelet: it runs the pods\n```",
            "---\nkubelet: it runs the pods\n---",
            "<!--\n# Kubelet\nIt runs the pods.\n-->",
            "service:\n  name: web\n  note: the front of our shop",
            "- kubelet\n- etcd\nThese run on different machines.",
            "- [ ] Kubelet: read the chapter again",
            "# Questions\n- Scheduler: which of these is the default one?",
            "## CPU Scheduler\nIt picks the next thread.",
            "Schedule: every day at five",
            "1. **Enable leader election**: only one copy should act.",
            "## Kubelet\nSoon %%write this part after the exam%%",
            "## Troubleshooting: kubelet\nRead the journal first, always.",
            "## Autoscaling: the cluster's nodes\nIt adds more machines.",
        ] {
            assert_eq!(notes_of(text).passages().next(), None, "{text}");
        }
        let lease = notes_of("# Scheduler\n## Leader election\nOne of them holds a Lease.");
        assert_eq!(caption(&lease, Subject::LeaderElection), None);
    }

    #[test]
    fn exact_title_is_preferred_then_heading_then_the_earliest() {
        let opening = |text: &str| {
            notes_of(text).passages.get(&Subject::Etcd).map(|passage| passage.opening.clone())
        };
        let (loose, item) = ("# etcd cluster\nloose a b c\n# x\n", "- etcd: item a b c\n");
        let headings = "# etcd\nfirst a b c\n# etcd\nsecond a b c\n";
        assert_eq!(opening(loose).as_deref(), Some("loose a b c"));
        assert_eq!(opening(&format!("{loose}{item}")).as_deref(), Some("item a b c"));
        assert_eq!(opening(&format!("{loose}{item}{headings}")).as_deref(), Some("first a b c"));
    }

    #[test]
    fn passage_ends_with_its_section_item_or_file() {
        let files = [
            ("a.md", "## Raft\none two\n### Terms\nthree four\n\n## Pod\nfive\n```\nunclosed"),
            ("b.md", "- etcd: one two\n  - three four\n- Pod: five"),
            ("nodes/Kubelet.md", "---\ntags: [k8s]\n---\nIt runs the pods."),
        ];
        let files = files.map(|(name, text)| NotesFile::new(name, text.to_owned()));
        let notes = PlainNotes::from_folder(files.into());
        let lines = |subject| notes.passages.get(&subject).map(|passage| passage.lines.clone());
        assert_eq!(lines(Subject::Raft), Some(1..5));
        assert_eq!(lines(Subject::Etcd), Some(11..13));
        assert_eq!(lines(Subject::Kubelet), Some(15..20));
        assert_eq!(notes.file_name(15), "nodes/Kubelet.md");
        assert_eq!(caption(&notes, Subject::Kubelet).as_deref(), Some("Kubelet|It runs the pods."));
    }
}
