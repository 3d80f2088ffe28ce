//! A user's own notes: their lines, and the passages that follow a run.
//!
//! Notes are read line by line and not as one Markdown document, because they often hold YAML, commands and cron
//! lines without a code fence, which a Markdown parser would turn into lists, headings and emphasis.
//!
//! | File | Contents |
//! |---|---|
//! | `line_kinds` | splits a file into headings, list items, code and text |
//! | `inline_markup` | the markup within a line: emphasis, links and images |
//! | `obsidian_markup` | callouts, highlights and comments, which a caption leaves out |
//! | `subjects` | the components that notes explain, and the titles that name them |
//! | `passages` | finds the passage on each subject |
//! | `plain_titles` | titles that are plain lines, and the end of their passages |
//! | `opening` | the start of a passage's prose, for a caption |
//! | `cues` `turns` | the facts that call for a passage; the time at which each passage is shown |

mod cues;
mod inline_markup;
mod line_kinds;
mod obsidian_markup;
mod opening;
mod passages;
mod plain_titles;
mod subjects;
mod turns;

use crate::kernel::OrderedMap;

pub use inline_markup::{NoteImage, to_single_line};
pub use line_kinds::{LineKind, NoteLine};
pub use passages::NotePassage;
pub use turns::NoteTurn;

use inline_markup::{LinkStyle, render_with_images};
use line_kinds::{looks_like_code, split_lines};
use subjects::Subject;

/// A line that only draws a rule is cut to this length, so that it takes one row of a narrow panel.
const RULE_CHARS_MAX: usize = 32;

/// One file of notes.
#[derive(Debug)]
pub struct NotesFile {
    name: String,
    text: String,
}

impl NotesFile {
    /// `name` is the path within the folder of notes, with `/` between its parts.
    pub fn new(name: &str, mut text: String) -> NotesFile {
        if text.contains('\r') {
            text = text.replace("\r\n", "\n").replace('\r', "\n");
        }
        NotesFile { name: to_single_line(name), text }
    }

    /// The name, without control characters.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The text, with `\n` as its only line ending.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Drops the text beyond either limit. Returns whether there was any.
    pub fn truncate(&mut self, bytes_max: usize, lines_max: usize) -> bool {
        let length: usize = self.text.split_inclusive('\n').take(lines_max).map(str::len).sum();
        let mut end = length.min(bytes_max);
        while !self.text.is_char_boundary(end) {
            end -= 1;
        }
        let is_shortened = end < self.text.len();
        self.text.truncate(end);
        is_shortened
    }
}

/// The lines of one or more files of notes, with their best passage on each subject.
#[derive(Debug)]
pub struct PlainNotes {
    files: Vec<NotesFile>,
    lines: Vec<NoteLine>,
    passages: OrderedMap<Subject, NotePassage>,
}

impl PlainNotes {
    /// Reads a single file.
    pub fn from_file(file: NotesFile) -> PlainNotes {
        let mut lines = Vec::new();
        split_lines(0, &file.text, &mut lines);
        PlainNotes::with_passages(vec![file], lines)
    }

    /// Reads the files of a folder, each below its name.
    pub fn from_folder(files: Vec<NotesFile>) -> PlainNotes {
        let mut lines = Vec::new();
        for (index, file) in files.iter().enumerate() {
            let name = NoteLine { kind: LineKind::FileName, indent: 0, file: index, span: 0..0 };
            if index > 0 {
                lines.push(NoteLine { kind: LineKind::Blank, file: index - 1, ..name.clone() });
            }
            lines.push(name);
            split_lines(index, &file.text, &mut lines);
        }
        PlainNotes::with_passages(files, lines)
    }

    fn with_passages(files: Vec<NotesFile>, lines: Vec<NoteLine>) -> PlainNotes {
        let mut notes = PlainNotes { files, lines, passages: OrderedMap::new() };
        notes.passages = notes.find_passages();
        notes
    }

    /// The lines to show. Code fences are left out, and so are repeated blank lines.
    pub fn lines(&self) -> &[NoteLine] {
        &self.lines
    }

    /// The passages that a run can show.
    pub fn passages(&self) -> impl Iterator<Item = &NotePassage> {
        self.passages.values()
    }

    /// The name of the file that holds a line. Beyond the last line, that is the last file.
    pub fn file_name(&self, line: usize) -> &str {
        let file = self.lines.get(line).map(|line| &self.files[line.file]);
        file.or(self.files.last()).map_or("", NotesFile::name)
    }

    /// A line as it was written, without its indentation.
    pub fn source(&self, line: &NoteLine) -> &str {
        let file = &self.files[line.file];
        if line.kind == LineKind::FileName { &file.name } else { &file.text[line.span.clone()] }
    }

    /// A line as it is shown, without its indentation and without control characters. `image` is the word that
    /// labels an image.
    pub fn shown_text(&self, line: &NoteLine, image: &str) -> String {
        self.shown_text_with_images(line, image).0
    }

    /// Like [`PlainNotes::shown_text`], with the images whose labels stand in that text.
    pub fn shown_text_with_images(&self, line: &NoteLine, image: &str) -> (String, Vec<NoteImage>) {
        let source = self.source(line);
        let style = LinkStyle::WithAddress { image };
        let (text, images) = match line.kind {
            LineKind::Heading(_) => render_with_images(heading_text(source), style),
            LineKind::Item | LineKind::Text if !looks_like_code(source) => {
                render_with_images(source, style)
            }
            LineKind::Row => {
                render_with_images(&source.split_whitespace().collect::<Vec<_>>().join(" "), style)
            }
            LineKind::Rule => (source.chars().take(RULE_CHARS_MAX).collect(), Vec::new()),
            LineKind::FileName
            | LineKind::Blank
            | LineKind::Item
            | LineKind::Text
            | LineKind::Code { .. }
            | LineKind::Literal => (source.to_owned(), Vec::new()),
        };
        // The text is escaped last, because an entity such as `&#27;` also yields a control character.
        (to_single_line(&text), images)
    }
}

/// A heading without the number signs around it.
fn heading_text(source: &str) -> &str {
    let text = source.trim_start_matches('#').trim_start();
    text.trim_end_matches('#').strip_suffix(' ').unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    pub(super) fn notes_of(text: &str) -> PlainNotes {
        PlainNotes::from_file(NotesFile::new("notes.md", text.to_owned()))
    }

    fn shown(text: &str) -> String {
        let notes = notes_of(text);
        let show = |line: &NoteLine| " ".repeat(line.indent) + &notes.shown_text(line, "image");
        notes.lines().iter().map(show).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn yaml_commands_and_cron_lines_are_shown_as_written() {
        for text in [
            "rules:\n- apiGroups: [\"*\"]\n  resources: [\"*\"]\n  verbs: ['*', '*']",
            "kind: Pod\n---\n# the second object\nkind: Job",
            "args:\n- |\n  run\n- |-\n  stop",
            "# nightly\n# and hourly\n* * * * * backup\n*/5 * * * * sync\n0 0 * * * clean\nRuns at */2 */3 * * *",
            "kubectl get pods \\\n  -o jsonpath='{.items[*].spec.containers[*].image}'",
            "Then find . -name *web* and ls **/a **/b, or 2**3 and 4**5",
            "- __address__\nSee __init__.py, _tmp_ and MY_APP_NAME",
            "Open C:\\Users\\me\\.kube\\_old or \\\\server\\share, and grep 'a\\.b\\*'",
            "Names match [a-z]([-a-z0-9]*[a-z0-9])?",
            "{{#alistirma 01-a}} {{/x}}\nlogs <pod-name>\n<!-- ders (id: 1) -->",
            "---\ntags: [a_b, \"**c**\"]\n---\nSee [[Node|the node]] and if [[ -f x ]]",
            "tar czf backup-`date +%F`.tgz /data\nzip logs-`hostname`.zip a",
            "for f in **/a; do rm **x**; done",
            "RUN echo `hostname` a&amp;b\ncommand: echo the host is `hostname` now",
            "> [!NOTE]\n> one\n> two",
        ] {
            assert_eq!(shown(text), text);
        }
    }

    #[test]
    fn markup_is_removed_and_images_are_named() {
        for (text, expected) in [
            ("## 1. Node ##\n\n\n\n+ **Node**'lar `a*b`", "1. Node\n\n+ Node'lar a*b"),
            ("- *Lider:* a\n- _Node Controller_ - b", "- Lider: a\n- Node Controller - b"),
            ("3. a\r4. b\r\n\t- [x] c", "3. a\n4. b\n    - [x] c"),
            (
                "![](a/b.png) ![c](data:image/png;base64,AA) ![[d e.png|300]]",
                "[image: b.png] [image: c, image/png] [image: d e.png]",
            ),
            ("<img alt=\"a\" src=\"x/b\" />\nc", "[image: a, b]\nc"),
            ("find the **leader** of `Pod`s", "find the leader of Pods"),
            ("a non-`root` user may `get`/`list`", "a non-root user may get/list"),
            ("RUN adds a **layer**", "RUN adds a layer"),
            ("```kubectl get pods -A\nls a```\n## b", "kubectl get pods -A\nls a\nb"),
            ("1. ```sh\n   ls\n   ```", "1.\n   ls"),
            ("[a](b.md) <https://c.example>", "a (b.md) https://c.example"),
            ("| a   | **b** |\n|---|:-:|\n| c | d |", "| a | b |\n| c | d |"),
            ("````md\n```\n**a**\n\n\n```\n````\n**b**", "```\n**a**\n\n\n```\nb"),
            ("\u{1b}[2J &#27;c&#10;`\u{9b}`\u{202e}", "\\u001b[2J \\u001bc \\u009b\\u202e"),
        ] {
            assert_eq!(shown(text), expected);
        }
    }

    #[test]
    fn file_is_truncated_at_a_line_or_a_character() {
        let truncated = |bytes_max, lines_max| {
            let mut file = NotesFile::new("a", "ç\nğ\n".to_owned());
            (file.truncate(bytes_max, lines_max), file.text)
        };
        assert_eq!(truncated(6, 2), (false, "ç\nğ\n".to_owned()));
        assert_eq!(truncated(4, 2), (true, "ç\n".to_owned()));
        assert_eq!(truncated(6, 1), (true, "ç\n".to_owned()));
    }
}
