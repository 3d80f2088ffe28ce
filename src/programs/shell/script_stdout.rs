//! A script's standard output, as read by `$(…)`, the next command of a pipeline, or the log.
//!
//! Simplified: of programs only `echo`, `getent hosts` and `redis-cli ping` print something that is known, and
//! only `awk '{ print $1 }'` and `head -n 1` pass something on. What a failing `cp` or `mkdir` complains of is
//! left out.
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.6.3; getent(1);
//! redis.io/docs/latest/commands/ping.

use super::command_duration_models::{Argument, Ran, is_in};
use super::interpreter::{Flow, Place, Play, Way};
use super::parser::{Command, Node};

/// Stands where something was printed that nobody knows; perhaps nothing was.
pub(super) const UNKNOWN: char = '…';
/// Stands for a word of which only this is known: it is not empty.
pub(super) const SOME_WORD: char = '\u{fffc}';

/// Programs that print nothing when all goes well, unless they are asked to (`-v`).
const SILENT: &str = ": chgrp chmod chown cp false ln mkdir mv rm rmdir sleep sync touch true";
/// Of a longer output only the end is kept \[bytes\].
const BYTES_MAX: usize = 8 << 10;

/// What has been printed so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Output {
    pub(super) text: String,
    /// The reader gets the standard error, too.
    pub(super) has_errors: bool,
    /// The text goes to a transcript instead.
    pub(super) is_log: bool,
}

impl Output {
    fn add(&mut self, text: &str) {
        // Two unknown things are one.
        let text =
            if self.text.ends_with(UNKNOWN) { text.trim_start_matches(UNKNOWN) } else { text };
        self.text.push_str(text);
        if self.text.len() > BYTES_MAX {
            self.text = format!("{UNKNOWN}{}", tail(&self.text, BYTES_MAX / 2));
        }
    }
}

/// The end of a text, of at most so many bytes.
pub(super) fn tail(text: &str, bytes: usize) -> &str {
    let mut starts = text.char_indices().map(|(place, _)| place);
    starts.find(|place| text.len() - place <= bytes).map_or("", |place| &text[place..])
}

/// A value, unless a part of it is [`SOME_WORD`].
pub(super) fn plain(value: &Argument) -> Argument {
    value.clone().filter(|own| !own.contains(SOME_WORD))
}

/// What `echo` prints.
pub(super) fn echoed(arguments: &[Argument]) -> String {
    let unknown = UNKNOWN.to_string();
    let words: Vec<&str> = arguments.iter().map(|own| own.as_deref().unwrap_or(&unknown)).collect();
    // Shells differ in what they make of backslashes and of other options.
    let is_plain = |own: &[&str]| {
        !own.first().is_some_and(|first| ["-e", "-E", "-ne", "-en"].contains(first))
            && !own.iter().any(|word| word.contains('\\'))
    };
    match words.as_slice() {
        ["-n", said @ ..] if is_plain(said) => said.join(" "),
        said if is_plain(said) => said.join(" ") + "\n",
        _ => unknown + "\n",
    }
}

impl Play<'_> {
    /// Something is printed.
    pub(super) fn print(&mut self, text: &str) {
        if self.is_logging() {
            self.record_print(text);
        } else if let Some(output) = &mut self.output {
            output.add(text);
        }
    }

    /// Something is printed that nobody knows.
    pub(super) fn print_unknown(&mut self) {
        self.print(UNKNOWN.encode_utf8(&mut [0; 4]));
    }

    /// A program is about to do what `ran` says.
    pub(super) fn print_of(&mut self, name: &str, arguments: &[Argument], ran: &Ran) {
        // `command -v` names a program instead of running it.
        if name == "command"
            && matches!(arguments.first(), Some(Some(own)) if own == "-v" || own == "-V")
        {
            return self.print_unknown();
        }
        // What these run prints for itself.
        if self.output.is_none() || matches!(ran, Ran::Runs(..) | Ran::Script(_)) {
            return;
        }
        let words: Vec<Option<&str>> = arguments.iter().map(Option::as_deref).collect();
        if let Some(text) = self.recorded_output(name.rsplit('/').next().unwrap_or(name), &words) {
            return self.print(&text);
        }
        let answers = if let Ran::Asks(need) = ran { (self.sight)(need) } else { None };
        let is_verbose =
            || words.iter().flatten().any(|own| own.starts_with('-') && own.contains('v'));
        match (name.rsplit('/').next().unwrap_or(name), words.as_slice(), answers) {
            ("echo", ..) => self.print(&echoed(arguments)),
            ("getent", [Some("hosts"), _], Some(true)) => {
                self.print(&format!("{SOME_WORD} {SOME_WORD}\n"));
            }
            ("getent", [Some("hosts"), _], Some(false)) => {}
            ("redis-cli", [.., Some("ping" | "PING")], _)
                if answers == Some(true) || *ran == Ran::Hopes =>
            {
                self.print("PONG\n");
            }
            (own, ..) if is_in(SILENT, own) && !is_verbose() => {}
            _ => self.print_unknown(),
        }
    }

    /// Plays a part whose output reaches the reader; `with_errors`: its errors do, too.
    pub(super) fn heard(
        &mut self,
        with_errors: bool,
        part: impl FnOnce(&mut Self) -> Flow,
    ) -> Flow {
        let Some(output) = self.output.as_mut().filter(|own| with_errors && !own.has_errors) else {
            return part(self);
        };
        output.has_errors = true;
        let flow = part(self);
        self.output.iter_mut().for_each(|own| own.has_errors = false);
        flow
    }

    /// Plays a part whose output goes elsewhere.
    pub(super) fn unheard(&mut self, part: impl FnOnce(&mut Self) -> Flow) -> Flow {
        let output = self.output.take();
        let flow = part(self);
        self.output = output;
        flow
    }

    /// Whether what a command prints reaches the reader.
    pub(super) fn is_heard(&self, command: &Command) -> bool {
        let has_errors = self.output.as_ref().is_some_and(|own| own.has_errors);
        !command.to_file && (has_errors || !command.to_errors)
    }

    /// Two ways of a script come together: what they have printed alike is known. `are_alike`: both go on at
    /// the same place.
    pub(super) fn join_output(&mut self, other: Option<Output>, are_alike: bool) {
        let (Some(own), Some(other)) = (&mut self.output, other) else {
            self.output = None;
            return;
        };
        if *own != other || !are_alike {
            let pairs = own.text.chars().zip(other.text.chars());
            let same = pairs.take_while(|(one, two)| one == two).map(|(one, _)| one.len_utf8());
            let same = same.sum();
            own.text.truncate(same);
            self.print_unknown();
        }
    }

    /// What a later command of a pipe makes of what it reads, where that is known.
    pub(super) fn passed_on(&mut self, node: &Node, input: &str) -> Option<String> {
        let Node::Command(command) = node else { return None };
        if input.contains(UNKNOWN) || command.to_file || command.to_errors {
            return None;
        }
        let words: Vec<String> =
            command.words.iter().map(|word| self.expand(word)).collect::<Option<_>>()?;
        let first =
            |line: &str| format!("{}\n", line.split_whitespace().next().unwrap_or_default());
        match words.concat().replace(' ', "").as_str() {
            "awk{print$1}" => Some(input.lines().map(first).collect()),
            "head-n1" | "head-1" => Some(input.split_inclusive('\n').take(1).collect()),
            _ => None,
        }
    }

    /// What `$(…)` comes to, if all that it prints is known and it surely ends; only then does it take its time.
    pub(super) fn substituted(&mut self, node: &Node) -> Argument {
        let mut inner = Box::new(self.clone());
        (inner.output, inner.others) = (Some(Output::default()), Vec::new());
        (inner.unsure, inner.is_broken) = (false, false);
        let flow = inner.node(node, Place { last: false, asked: false });
        self.steps = inner.steps;
        let ends = !matches!(flow, Flow::End(Way::Never | Way::Unknown));
        // With `set -e` its failure may end the script, and that is not played.
        let is_harmless = inner.status == Some(0) || !self.options.strict;
        let is_sure = ends && is_harmless && !inner.unsure && inner.others.is_empty();
        let text = inner.output.filter(|own| is_sure && !own.text.contains(UNKNOWN))?.text;
        (self.elapsed, self.in_vain, self.asks) = (inner.elapsed, inner.in_vain, inner.asks);
        Some(text.trim_end_matches('\n').to_owned())
    }
}
