//! A script's standard output, as read by `$(…)`, the next command of a pipeline, or the log.
//!
//! Simplified: only the output of `echo`, `getent hosts` and `redis-cli ping` is known, and the only
//! supported filters are `awk '{ print $1 }'` and `head -n 1`. Error messages of commands such as `cp` or
//! `mkdir` are omitted.
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.6.3; getent(1);
//! redis.io/docs/latest/commands/ping.

use prova_shell::grammar::Node;

use super::command_duration_models::{Argument, CommandModel, contains_word};
use super::interpreter::{CommandPosition, Interpreter, ShellFlow, Termination};
use super::syntax_analysis::Redirections;

/// A placeholder for unknown, possibly empty output.
pub(super) const UNKNOWN_OUTPUT: char = '…';
/// A placeholder for an unknown, non-empty word.
pub(super) const UNKNOWN_WORD: char = '\u{fffc}';

/// Commands that print nothing on success without `-v`.
const SILENT_COMMANDS: &str =
    ": chgrp chmod chown cp false ln mkdir mv rm rmdir sleep sync touch true";
/// Longer output is truncated from the start.
const MAX_OUTPUT_BYTES: usize = 8 << 10;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct CapturedOutput {
    pub(super) text: String,
    pub(super) includes_stderr: bool,
}

impl CapturedOutput {
    fn append(&mut self, text: &str) {
        // Collapse consecutive placeholders.
        let text = if self.text.ends_with(UNKNOWN_OUTPUT) {
            text.trim_start_matches(UNKNOWN_OUTPUT)
        } else {
            text
        };
        self.text.push_str(text);
        if self.text.len() > MAX_OUTPUT_BYTES {
            self.text =
                format!("{UNKNOWN_OUTPUT}{}", tail_within_bytes(&self.text, MAX_OUTPUT_BYTES / 2));
        }
    }
}

/// Returns at most the last `bytes` bytes of `text`, starting at a character boundary.
pub(super) fn tail_within_bytes(text: &str, bytes: usize) -> &str {
    let mut starts = text.char_indices().map(|(offset, _)| offset);
    starts.find(|offset| text.len() - offset <= bytes).map_or("", |offset| &text[offset..])
}

/// Returns the value unless it contains [`UNKNOWN_WORD`].
pub(super) fn value_if_fully_known(value: &Argument) -> Argument {
    value.clone().filter(|arg| !arg.contains(UNKNOWN_WORD))
}

pub(super) fn echo_output(arguments: &[Argument]) -> String {
    let unknown = UNKNOWN_OUTPUT.to_string();
    let words: Vec<&str> = arguments.iter().map(|arg| arg.as_deref().unwrap_or(&unknown)).collect();
    // Shells differ in how they handle backslashes and other options.
    let is_plain = |words: &[&str]| {
        !words.first().is_some_and(|first| ["-e", "-E", "-ne", "-en"].contains(first))
            && !words.iter().any(|word| word.contains('\\'))
    };
    match words.as_slice() {
        ["-n", rest @ ..] if is_plain(rest) => rest.join(" "),
        rest if is_plain(rest) => rest.join(" ") + "\n",
        _ => unknown + "\n",
    }
}

impl Interpreter<'_> {
    pub(super) fn print(&mut self, text: &str) {
        if let Some(output) = &mut self.output {
            output.append(text);
        }
    }

    pub(super) fn print_unknown_placeholder(&mut self) {
        self.print(UNKNOWN_OUTPUT.encode_utf8(&mut [0; 4]));
    }

    /// Prints the modeled output of a command that is about to run.
    pub(super) fn print_command_output(
        &mut self,
        name: &str,
        arguments: &[Argument],
        model: &CommandModel,
    ) {
        // `command -v` prints a program's path instead of running it.
        if name == "command"
            && matches!(arguments.first(), Some(Some(arg)) if arg == "-v" || arg == "-V")
        {
            return self.print_unknown_placeholder();
        }
        // The wrapped command or script prints its own output.
        if self.output.is_none()
            || matches!(model, CommandModel::Wraps(..) | CommandModel::Script(_))
        {
            return;
        }
        let words: Vec<Option<&str>> = arguments.iter().map(Option::as_deref).collect();
        let answers =
            if let CommandModel::Contacts(need) = model { (self.lookup)(need) } else { None };
        let is_verbose =
            || words.iter().flatten().any(|arg| arg.starts_with('-') && arg.contains('v'));
        match (name.rsplit('/').next().unwrap_or(name), words.as_slice(), answers) {
            ("echo", ..) => self.print(&echo_output(arguments)),
            ("getent", [Some("hosts"), _], Some(true)) => {
                self.print(&format!("{UNKNOWN_WORD} {UNKNOWN_WORD}\n"));
            }
            ("getent", [Some("hosts"), _], Some(false)) => {}
            ("redis-cli", [.., Some("ping" | "PING")], _)
                if answers == Some(true) || *model == CommandModel::AssumedSuccess =>
            {
                self.print("PONG\n");
            }
            (program, ..) if contains_word(SILENT_COMMANDS, program) && !is_verbose() => {}
            _ => self.print_unknown_placeholder(),
        }
    }

    /// Runs a block with stdout captured, and stderr too if `with_stderr` is set.
    pub(super) fn run_captured(
        &mut self,
        with_stderr: bool,
        run: impl FnOnce(&mut Self) -> ShellFlow,
    ) -> ShellFlow {
        let Some(output) =
            self.output.as_mut().filter(|output| with_stderr && !output.includes_stderr)
        else {
            return run(self);
        };
        output.includes_stderr = true;
        let flow = run(self);
        self.output.iter_mut().for_each(|output| output.includes_stderr = false);
        flow
    }

    /// Runs a block whose output is redirected.
    pub(super) fn run_uncaptured(&mut self, run: impl FnOnce(&mut Self) -> ShellFlow) -> ShellFlow {
        let output = self.output.take();
        let flow = run(self);
        self.output = output;
        flow
    }

    pub(super) fn is_captured(&self, redirections: &Redirections<'_>) -> bool {
        let includes_stderr = self.output.as_ref().is_some_and(|output| output.includes_stderr);
        !redirections.to_file && (includes_stderr || !redirections.to_stderr)
    }

    /// Keeps the common prefix of two branches' output. `same_flow` is true if both continue at the same
    /// point.
    pub(super) fn merge_branch_output(&mut self, other: Option<CapturedOutput>, same_flow: bool) {
        let (Some(output), Some(other)) = (&mut self.output, other) else {
            self.output = None;
            return;
        };
        if *output != other || !same_flow {
            let pairs = output.text.chars().zip(other.text.chars());
            let same =
                pairs.take_while(|(left, right)| left == right).map(|(left, _)| left.len_utf8());
            let same = same.sum();
            output.text.truncate(same);
            self.print_unknown_placeholder();
        }
    }

    /// The output of a pipeline stage for `input`, if known.
    pub(super) fn apply_pipe_filter(&mut self, node: &Node, input: &str) -> Option<String> {
        let Node::Simple(command) = node else { return None };
        if input.contains(UNKNOWN_OUTPUT) || Redirections::of(&command.redirects).moves_stdout() {
            return None;
        }
        let words: Vec<String> =
            command.words.iter().map(|word| self.expand_word(word)).collect::<Option<_>>()?;
        let first =
            |line: &str| format!("{}\n", line.split_whitespace().next().unwrap_or_default());
        match words.concat().replace(' ', "").as_str() {
            "awk{print$1}" => Some(input.lines().map(first).collect()),
            "head-n1" | "head-1" => Some(input.split_inclusive('\n').take(1).collect()),
            _ => None,
        }
    }

    /// Evaluates `$(…)` if it is certain to exit and all its output is known. Time advances only in that
    /// case.
    pub(super) fn run_substitution(&mut self, node: &Node) -> Argument {
        let mut inner = Box::new(self.clone());
        (inner.output, inner.alternative_exits) = (Some(CapturedOutput::default()), Vec::new());
        (inner.uncertain, inner.expansion_failed) = (false, false);
        let flow = inner.run_node(node, CommandPosition { last: false, is_condition: false });
        self.steps = inner.steps;
        let ends = !matches!(flow, ShellFlow::End(Termination::Never | Termination::Unknown));
        // Under `set -e` a failure could exit the script, which is not modeled.
        let is_harmless = inner.status == Some(0) || !self.options.errexit;
        let is_sure = ends && is_harmless && !inner.uncertain && inner.alternative_exits.is_empty();
        let text =
            inner.output.filter(|output| is_sure && !output.text.contains(UNKNOWN_OUTPUT))?.text;
        (self.elapsed, self.first_failed_lookup, self.missing_service) =
            (inner.elapsed, inner.first_failed_lookup, inner.missing_service);
        Some(text.trim_end_matches('\n').to_owned())
    }
}
