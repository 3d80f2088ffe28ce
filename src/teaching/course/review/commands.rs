//! Splits a journal (the record of a learner's repair) into the commands that changed the cluster.

use std::ops::Range;

use serde_json::{Value, json};

use crate::exercises::incident_journal::split_heredoc;
use crate::grader::grading_texts::GradingMessage;
use crate::scenario::load::parse_action;
use crate::scenario::steps::Action;
use crate::simulation_texts::{Key as _, Lang};

const READING_VERBS: [&str; 9] =
    ["auth", "describe", "events", "get", "history", "logs", "status", "top", "wait"];
const MAX_LABEL_CHARS: usize = 160;

#[derive(Clone, Debug)]
pub(super) struct JournalCommand {
    /// The command line that the learner typed, or the API request if no command line was recorded.
    pub(super) label: String,
    lines: Range<usize>,
    /// The index range of this command's steps among the steps that the journal adds to the scenario.
    pub(super) steps: Range<usize>,
    /// Whether the command is a line of a script, which takes simulated time, rather than a group of recorded
    /// requests.
    is_script: bool,
}

pub(super) struct Journal<'j> {
    lines: Vec<&'j str>,
    pub(super) commands: Vec<JournalCommand>,
}

fn shorten(text: &str) -> String {
    let mut label: String =
        text.replace(char::is_control, " ").chars().take(MAX_LABEL_CHARS).collect();
    label.extend((text.chars().count() > MAX_LABEL_CHARS).then_some('…'));
    label
}

/// A recorded request as its method and path, with its body on the next line.
fn describe_request(line: &str) -> String {
    let Ok(Action::Request(request)) = parse_action(line, Lang::En) else { return line.to_owned() };
    let body = request.body.as_ref().map(|body| format!("\n{}", body.value)).unwrap_or_default();
    format!("{} {}{body}", request.method.value, request.path.value)
}

/// Returns the journal's commands that changed the cluster as JSON, without truncation. Each entry has the
/// typed `text` (empty for a request from a real kubectl) and the recorded `requests`.
pub fn whole_commands(journal: &str) -> Value {
    let journal = Journal::parse(journal);
    let whole = |command: &JournalCommand| {
        let lines = &journal.lines[command.lines.clone()];
        if command.is_script {
            return json!({"text": lines.join("\n"), "requests": []});
        }
        let text = lines.first().and_then(|line| line.trim().strip_prefix('#')).unwrap_or_default();
        let requests =
            lines.iter().map(|line| line.trim()).filter(|line| line.starts_with("request("));
        json!({"text": text.trim(), "requests": requests.map(describe_request).collect::<Value>()})
    };
    journal.commands.iter().map(whole).collect()
}

impl<'j> Journal<'j> {
    pub(super) fn parse(text: &'j str) -> Journal<'j> {
        let lines: Vec<&str> = text.trim_start_matches('\u{feff}').lines().collect();
        let is_head = |line: &str| {
            [Lang::Tr, Lang::En].iter().any(|lang| GradingMessage::JournalHead.text(*lang) == line)
        };
        let mut commands: Vec<JournalCommand> = Vec::new();
        // `comment` is the pending comment that labels the next request. `is_continued` is true while further
        // requests belong to the previous command.
        let (mut comment, mut is_continued, mut next) = (None, false, 0);
        let mut step = 0;
        while let Some(line) = lines.get(next).map(|line| line.trim()) {
            let index = next;
            next += 1;
            if let Some(text) = line.strip_prefix('#').filter(|_| !is_head(line)) {
                comment = Some((index, text.trim()));
            } else if line.starts_with("request(") {
                step += 1;
                match (commands.last_mut().filter(|_| is_continued), comment) {
                    (Some(last), None) => (last.lines.end, last.steps.end) = (next, step),
                    _ => {
                        let has_time = index > 0 && lines[index - 1].starts_with("at ");
                        let (start, label) =
                            comment.unwrap_or((index - usize::from(has_time), line));
                        commands.push(JournalCommand {
                            label: shorten(label),
                            lines: start..next,
                            steps: step - 1..step,
                            is_script: false,
                        });
                        is_continued = comment.take().is_some();
                    }
                }
            } else if let Some(("kubectl" | "k", args)) = line.split_once(char::is_whitespace) {
                step += 1;
                if let Some((_, end)) = split_heredoc(args) {
                    next += lines[next..]
                        .iter()
                        .position(|line| line.trim() == end)
                        .map_or(0, |body| body + 1);
                }
                if !args.split_whitespace().take(4).any(|word| READING_VERBS.contains(&word)) {
                    commands.push(JournalCommand {
                        label: shorten(line),
                        lines: index..next,
                        steps: step - 1..step,
                        is_script: true,
                    });
                }
                (comment, is_continued) = (None, false);
            }
        }
        Journal { lines, commands }
    }

    /// The journal truncated just before the command at `index`.
    pub(super) fn before(&self, index: usize) -> Option<String> {
        let command = self.commands.get(index)?;
        let time = self.lines[command.lines.clone()]
            .iter()
            .find(|line| !command.is_script && line.starts_with("at "));
        Some(
            self.lines[..command.lines.start]
                .iter()
                .chain(time)
                .fold(String::new(), |text, line| text + line + "\n"),
        )
    }
}
