//! Splits a file of notes into lines, and tells headings, list items and code from other text.

use std::ops::Range;

use crate::images::reference::contains_word;

const TAB_COLUMNS: usize = 4;
/// A file that starts with `---` has front matter only if it is closed within this many lines.
const FRONT_MATTER_LINES_MAX: usize = 100;
/// A longer line above a rule is a paragraph, not an underlined heading.
const UNDERLINED_BYTES_MAX: usize = 80;
/// The first words of lines that are taken for commands.
const COMMANDS: &str = "$ alias apt apt-get cat crictl curl docker echo etcdctl export grep helm journalctl \
    k kubeadm kubectl ls minikube ssh sudo systemctl wget";
/// Programs and Dockerfile instructions that can also begin a sentence, so they need an argument such as a path.
const AMBIGUOUS_COMMANDS: &str = "awk base64 cd chmod chown cp dig dnf find git ip iptables jq ln mkdir mount mv \
    openssl podman printf rm rsync scp sed tail tar touch xargs yum ADD CMD COPY ENTRYPOINT ENV RUN WORKDIR";
/// A line with fewer words is not taken for a sentence.
const SENTENCE_WORDS_MIN: usize = 4;

/// What a line of notes is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// The name above a file of a folder.
    FileName,
    /// An empty line.
    Blank,
    /// A heading and its level, from 1.
    Heading(usize),
    /// The first line of a list item.
    Item,
    /// A line such as `---` or `=====`.
    Rule,
    /// A row of a table.
    Row,
    /// A line between code fences.
    Code {
        /// The indentation of the opening fence.
        fence_indent: usize,
    },
    /// Front matter or a comment, which is shown but is never a passage.
    Literal,
    /// Any other line.
    Text,
}

/// One line of notes.
#[derive(Clone, Debug)]
pub struct NoteLine {
    /// What the line is.
    pub kind: LineKind,
    /// The indentation in columns.
    pub indent: usize,
    /// The index of the line's file.
    pub(super) file: usize,
    /// The bytes of the file that follow the indentation.
    pub(super) span: Range<usize>,
}

/// The block that earlier lines have opened.
#[derive(Clone, Copy)]
enum OpenBlock<'t> {
    None,
    Table,
    Fence { fence: &'t str, indent: usize },
    Literal { ending: &'static str },
}

/// Appends the lines of a file to `lines`.
pub(super) fn split_lines(file: usize, text: &str, lines: &mut Vec<NoteLine>) {
    let first = lines.len();
    let front_matter_end = front_matter_length(text);
    let mut block = OpenBlock::None;
    let mut offset = 0;
    for source in text.trim_end().split('\n') {
        let (indent, content) = split_indent(source);
        let start = offset + source.len() - content.len();
        let content = content.trim_end_matches([' ', '\t', '\u{a0}']);
        let is_front_matter = offset < front_matter_end;
        offset += source.len() + 1;

        let previous_block = block;
        let kind =
            if is_front_matter { Some(LineKind::Literal) } else { block.read(content, indent) };
        let Some(kind) = kind else { continue };
        let previous = lines[first..].last().map_or(LineKind::Blank, |line| line.kind);
        if kind == LineKind::Blank && previous == LineKind::Blank {
            continue;
        }
        let indent = match kind {
            LineKind::Code { fence_indent } => indent.max(fence_indent),
            LineKind::Blank => 0,
            LineKind::FileName
            | LineKind::Heading(_)
            | LineKind::Item
            | LineKind::Rule
            | LineKind::Row
            | LineKind::Literal
            | LineKind::Text => indent,
        };
        if kind == LineKind::Row && is_table_delimiter(content) {
            // Only this line shows that the one before it is the table's header.
            if let Some(header) = lines[first..].last_mut()
                && header.kind == LineKind::Text
                && text[header.span.clone()].contains('|')
            {
                header.kind = LineKind::Row;
                continue;
            }
        }
        let shown = block.shown_range(previous_block, content);
        lines.push(NoteLine { kind, indent, file, span: start + shown.start..start + shown.end });
    }
    correct_headings(text, &mut lines[first..]);
}

impl<'t> OpenBlock<'t> {
    /// Returns the kind of the next line, or `None` for a code fence with nothing to show beside it.
    fn read(&mut self, content: &'t str, indent: usize) -> Option<LineKind> {
        match *self {
            OpenBlock::Fence { fence, indent: fence_indent } => {
                let closing = content.trim_start_matches(['>', ' ']);
                let is_closed = closing.starts_with(fence)
                    && closing.bytes().all(|byte| byte == fence.as_bytes()[0]);
                if !is_closed {
                    if ends_with_fence(content, fence) {
                        *self = OpenBlock::None;
                    }
                    return Some(LineKind::Code { fence_indent });
                }
                *self = OpenBlock::None;
                return None;
            }
            OpenBlock::Literal { ending } => {
                if content.contains(ending) {
                    *self = OpenBlock::None;
                }
                return Some(LineKind::Literal);
            }
            OpenBlock::Table if content.contains('|') => return Some(LineKind::Row),
            OpenBlock::Table | OpenBlock::None => *self = OpenBlock::None,
        }

        let text = without_marker(content);
        if let Some(fence) = opening_fence(text) {
            *self = OpenBlock::Fence { fence, indent: indent + content.len() - text.len() };
            if has_several_words(&text[fence.len()..]) {
                return Some(LineKind::Code { fence_indent: indent });
            }
            return content.starts_with(|ch: char| ch.is_ascii_digit()).then_some(LineKind::Item);
        }
        // Obsidian writes its comments between `%%`.
        for (opening, ending) in [("<!--", "-->"), ("%%", "%%")] {
            let Some(rest) = content.strip_prefix(opening) else { continue };
            if !rest.contains(ending) {
                *self = OpenBlock::Literal { ending };
            }
            return Some(LineKind::Literal);
        }
        if is_table_delimiter(content) {
            *self = OpenBlock::Table;
            return Some(LineKind::Row);
        }
        Some(kind_outside_blocks(content, indent))
    }

    /// The bytes of the line just read, without a fence at either end. `previous` is the block before that line.
    fn shown_range(self, previous: OpenBlock<'_>, content: &str) -> Range<usize> {
        if matches!(previous, OpenBlock::Fence { .. }) {
            let is_open = matches!(self, OpenBlock::Fence { .. });
            let code = if is_open { content } else { content.trim_end_matches('`').trim_end() };
            return 0..code.len();
        }
        let OpenBlock::Fence { fence, .. } = self else { return 0..content.len() };
        let Some((marker, info)) = content.split_once(fence) else { return 0..content.len() };
        if !has_several_words(info) {
            return 0..marker.trim_end().len();
        }
        let start = if marker.is_empty() { content.len() - info.trim_start().len() } else { 0 };
        start..content.len()
    }
}

/// An info string of one word names a language. A longer one is often the first line of the code.
fn has_several_words(info: &str) -> bool {
    info.split_whitespace().nth(1).is_some()
}

/// Whether a line of code also closes its block. Tildes do not count, because compilers underline with them.
fn ends_with_fence(content: &str, fence: &str) -> bool {
    let code = content.trim_end_matches('`');
    content[code.len()..].starts_with(fence)
        && code.contains(char::is_alphanumeric)
        && !code.contains(fence)
}

fn kind_outside_blocks(content: &str, indent: usize) -> LineKind {
    let Some(first) = content.bytes().next() else { return LineKind::Blank };
    let repeats = content.bytes().take_while(|byte| *byte == first).count();
    let rest = &content.as_bytes()[repeats..];
    if rest.is_empty() && repeats >= 3 && b"-=_*#".contains(&first) {
        return LineKind::Rule;
    }
    if first == b'#' && repeats <= 6 && indent < TAB_COLUMNS && !rest.is_empty() {
        // `#word` is a tag, but `##word` is a heading that lacks its space.
        if repeats > 1 || rest[0] == b' ' || rest[0] == b'\t' {
            return LineKind::Heading(repeats);
        }
    }
    if strip_list_marker(content).is_some() { LineKind::Item } else { LineKind::Text }
}

/// Finds the headings that are underlined, and the comments of unfenced code that only look like headings.
fn correct_headings(text: &str, lines: &mut [NoteLine]) {
    for index in (0..lines.len()).rev() {
        let (before, line) = (lines[..index].last(), &lines[index]);
        let after = lines.get(index + 1);
        let is_code = |line: &NoteLine| {
            matches!(line.kind, LineKind::Text | LineKind::Item)
                && looks_like_code(&text[line.span.clone()])
        };
        let is_comment = |line: &NoteLine| {
            line.kind == LineKind::Literal && text[line.span.clone()].starts_with('#')
        };
        if line.kind == LineKind::Heading(1)
            && after.is_some_and(|after| is_code(after) || is_comment(after))
            && !is_followed_by_prose(text, lines, index)
        {
            lines[index].kind = LineKind::Literal;
            continue;
        }

        let Some(rule) = after.filter(|after| after.kind == LineKind::Rule) else { continue };
        let stands_alone = before.is_none_or(|before| {
            matches!(before.kind, LineKind::Blank | LineKind::Rule | LineKind::Literal)
        });
        let is_title = line.kind == LineKind::Text
            && line.span.len() <= UNDERLINED_BYTES_MAX
            && !text[line.span.clone()].ends_with('.')
            && !is_code(line);
        let level = "=-".find(&text[rule.span.start..=rule.span.start]);
        if let Some(level) = level.filter(|_| stands_alone && is_title) {
            lines[index].kind = LineKind::Heading(level + 1);
        }
    }
}

/// Whether a sentence follows a heading before the next blank line, or anywhere below the heading of a file's
/// first line. The search ends at the next heading or comment.
fn is_followed_by_prose(text: &str, lines: &[NoteLine], heading: usize) -> bool {
    for line in &lines[heading + 1..] {
        let content = &text[line.span.clone()];
        let is_comment = line.kind == LineKind::Literal && content.starts_with('#');
        let ends_paragraph = line.kind == LineKind::Blank && heading > 0;
        if is_comment || ends_paragraph || matches!(line.kind, LineKind::Heading(_)) {
            return false;
        }
        if matches!(line.kind, LineKind::Text | LineKind::Item) && is_sentence(content) {
            return true;
        }
    }
    false
}

fn is_sentence(content: &str) -> bool {
    let text = without_marker(content);
    let words = text.split_whitespace().filter(|word| word.contains(char::is_lowercase));
    words.count() >= SENTENCE_WORDS_MIN
        && (text.starts_with(char::is_uppercase) || ends_sentence(text))
        && !text.starts_with('#')
        && yaml_value(text).is_none()
        && !looks_like_code(content)
}

/// Whether a line ends with a period that is not a path, as it is in `cp a .` and `cd ..`.
fn ends_sentence(text: &str) -> bool {
    text.strip_suffix('.').is_some_and(|rest| !rest.ends_with([' ', '.', '/']))
}

fn front_matter_length(text: &str) -> usize {
    let mut lines = text.split_inclusive('\n').take(FRONT_MATTER_LINES_MAX);
    let Some(first) = lines.next().filter(|line| line.trim_end() == "---") else { return 0 };
    let mut length = first.len();
    for line in lines {
        // Notes may also begin with a rule, which a blank line or a heading follows.
        if length == first.len() && (line.trim().is_empty() || line.starts_with('#')) {
            return 0;
        }
        length += line.len();
        if matches!(line.trim_end(), "---" | "...") {
            return length;
        }
    }
    0
}

/// Returns the indentation in columns, and the rest of the line.
fn split_indent(line: &str) -> (usize, &str) {
    let mut columns = 0;
    for (offset, ch) in line.char_indices() {
        match ch {
            ' ' | '\u{a0}' => columns += 1,
            '\t' => columns += TAB_COLUMNS - columns % TAB_COLUMNS,
            // Files that were joined keep their byte order marks.
            '\u{feff}' => {}
            _ => return (columns, &line[offset..]),
        }
    }
    (0, "")
}

fn opening_fence(text: &str) -> Option<&str> {
    if !text.starts_with("```") && !text.starts_with("~~~") {
        return None;
    }
    let sign = if text.starts_with('`') { '`' } else { '~' };
    let info = text.trim_start_matches(sign);
    // A long row of tildes underlines a title.
    let is_underline = sign == '~' && info.is_empty() && text.len() > 4;
    (!info.contains(sign) && !is_underline).then(|| &text[..text.len() - info.len()])
}

fn is_table_delimiter(content: &str) -> bool {
    content.bytes().all(|byte| matches!(byte, b'|' | b'-' | b':' | b' '))
        && content.contains('|')
        && (content.contains("--") || content.contains(":-"))
}

fn strip_list_marker(content: &str) -> Option<&str> {
    if let Some(rest) = content.strip_prefix(['-', '*', '+', '•', '◦', '▪', '●']) {
        return rest.starts_with([' ', '\t', '\u{a0}']).then(|| rest.trim_start());
    }
    let digits = content.bytes().take_while(u8::is_ascii_digit).count();
    let rest = content[digits..].strip_prefix(['.', ')'])?;
    (digits > 0 && !rest.starts_with(|ch: char| ch.is_ascii_digit())).then(|| rest.trim_start())
}

/// A line without the signs of a quotation and without its bullet or number.
pub(super) fn without_marker(content: &str) -> &str {
    let text = content.trim_start_matches(['>', ' ']);
    strip_list_marker(text).unwrap_or(text)
}

/// The value of a line that has the form of a YAML field, such as `restartPolicy: Never`.
pub(super) fn yaml_value(text: &str) -> Option<&str> {
    let is_key_byte = |byte: &u8| byte.is_ascii_alphanumeric() || b"_-./".contains(byte);
    let rest = text[text.bytes().take_while(is_key_byte).count()..].strip_prefix(':')?;
    let is_field = text.starts_with(|ch: char| ch.is_ascii_lowercase())
        && (rest.is_empty() || rest.starts_with(' '));
    is_field.then(|| rest.trim_start())
}

/// Whether a line outside code fences is a command, a row of its output, a cron line or a field of YAML.
pub(super) fn looks_like_code(content: &str) -> bool {
    let is_cron_field = |field: &&str| field.chars().all(|ch| "*/,-0123456789".contains(ch));
    if content.split_whitespace().take_while(is_cron_field).nth(4).is_some() {
        return true;
    }
    let text = without_marker(content);
    if let Some(value) = yaml_value(text) {
        return value.starts_with(['[', '{', '"', '\''])
            || value.split(' ').nth(2).is_none()
            || text.starts_with("command:") && is_command(value);
    }
    let has_columns = text.split("   ").filter(|cell| !cell.is_empty()).nth(2).is_some();
    has_columns || is_command(text.strip_prefix("RUN ").unwrap_or(text))
}

fn is_command(text: &str) -> bool {
    let Some((program, arguments)) = text.split_once(' ') else { return false };
    if contains_word(COMMANDS, program) {
        return true;
    }
    if ends_sentence(text) {
        return false;
    }
    match program {
        "for" | "while" | "until" => {
            text.ends_with("; do") || text.contains("; do ") && text.contains("; done")
        }
        "if" => text.ends_with("; then") || text.contains("; then ") && text.ends_with("; fi"),
        _ if contains_word(AMBIGUOUS_COMMANDS, program) => {
            arguments.split(' ').take(3).any(is_shell_argument) || has_substitution(text)
        }
        _ => text.starts_with(|ch: char| ch.is_ascii_lowercase()) && has_substitution(text),
    }
}

/// Whether a word is an option, a path, a variable or the start of a JSON array.
fn is_shell_argument(word: &str) -> bool {
    let is_option = word.starts_with('-')
        && word.trim_start_matches('-').starts_with(|ch: char| ch.is_ascii_alphabetic());
    let starts = ["/", "./", "../", "~/", "$", "[\""];
    is_option || word.len() > 1 && starts.iter().any(|start| word.starts_with(*start))
}

/// Whether the first backticks hold a command whose output becomes part of a file name or a value. Prose also
/// attaches backticks to a word, but around a single term.
fn has_substitution(text: &str) -> bool {
    let Some((before, rest)) = text.split_once('`') else { return false };
    let Some((command, _)) = rest.split_once('`') else { return false };
    before.ends_with(['-', '_', '/', '=', '.'])
        && (command.contains(' ') || contains_word("date hostname pwd whoami", command))
}

#[cfg(test)]
mod tests {
    use super::LineKind::{Blank, Code, Heading, Item, Literal, Rule, Text};
    use super::*;

    #[test]
    fn lines_are_told_apart() {
        let code = Code { fence_indent: 0 };
        let cases: [(&str, &[LineKind]); 14] = [
            ("#tag\n# A\n###B\n    # c", &[Text, Heading(1), Heading(3), Text]),
            ("A\n===\n\nB\n---", &[Heading(1), Rule, Blank, Heading(2), Rule]),
            ("kind: Pod\n---", &[Text, Rule]),
            ("a\n# Service\nkind: Service", &[Text, Literal, Text]),
            ("a\n# A\nrole: b\nIt watches the nodes.", &[Text, Heading(1), Text, Text]),
            ("# A\nssh into it\n\nIt runs the pods.", &[Heading(1), Text, Blank, Text]),
            ("a\n# b\nls c\n\nIt lists the files.", &[Text, Literal, Text, Blank, Text]),
            ("```sh\n/// ```\nls a```\n## b", &[code, code, Heading(2)]),
            ("- a\n1.b\n2) c\n1.5 d\n-e", &[Item, Item, Item, Text, Text]),
            ("~~~\n# a\n```\n~~~\n# b", &[code, code, Heading(1)]),
            ("- ```sh\n  # a\n  ```\n```b```", &[Code { fence_indent: 2 }, Text]),
            ("---\na: b\n---\n<!--\n# c\n-->", &[Literal; 6]),
            ("---\n# a\n---", &[Rule, Heading(1), Rule]),
            (" \n\n", &[]),
        ];
        for (text, expected) in cases {
            let mut lines = Vec::new();
            split_lines(0, text, &mut lines);
            assert_eq!(lines.iter().map(|line| line.kind).collect::<Vec<_>>(), expected, "{text}");
        }
    }
}
