//! Inspects a shell's stack to find out which commands its script runs next.

use super::builtins::{is_builtin, is_listed};
use super::{Frame, Shell};
use crate::grammar::{Node, RedirectKind, SimpleCommand, WhileLoop, Word, parse_script};
use crate::host::Pid;
use crate::program_model::Position;
use crate::utilities::{is_simulated, parse_duration};

/// Commands that scripts typically run after their main program has exited, to report the result or clean up.
const HARMLESS_COMMANDS: &str = ": [ [[ date echo exit false kill printf return rm test true wait";
/// The longest `sleep` that is treated as cleanup. A longer `sleep` is assumed to be there to keep the
/// container running.
const MAX_HARMLESS_SLEEP_NANOS: u64 = 600_000_000_000;

fn earliest<'n>(nodes: impl IntoIterator<Item = &'n Node>) -> Position {
    nodes.into_iter().map(before).min().unwrap_or(Position::Last)
}

/// Returns the `Position` that a program has if `node` runs after it.
fn before(node: &Node) -> Position {
    match node {
        Node::Simple(command) => before_simple(command),
        Node::Test(_) | Node::Arithmetic(_) | Node::Function { .. } => Position::BeforeHarmless,
        Node::List(nodes) | Node::Pipe(nodes) => earliest(nodes.iter()),
        Node::Chain(first, rest) => before(first).min(earliest(rest.iter().map(|(_, node)| node))),
        Node::Not(inner) | Node::Background(inner, _) | Node::Subshell(inner) => before(inner),
        Node::Redirected(inner, _) | Node::For { body: inner, .. } => {
            before(inner).min(Position::BeforeSimulated)
        }
        Node::If(parts) => earliest([&parts.0, &parts.1, &parts.2]),
        Node::While(inner) => earliest([&inner.test, &inner.body]).min(Position::BeforeSimulated),
        Node::Case { arms, .. } => earliest(arms.iter().map(|(_, body)| body)),
    }
}

fn before_simple(command: &SimpleCommand) -> Position {
    let mut words =
        command.words.iter().map(Word::as_literal).skip_while(|word| *word == Some("exec"));
    let writes = command.redirects.iter().any(|redirect| redirect.kind != RedirectKind::Duplicate);
    let name = match words.next() {
        None => ":",
        Some(path) => path.and_then(|path| path.rsplit('/').next()).unwrap_or("?"),
    };
    let duration = words.next().flatten().and_then(parse_duration);
    let is_short_sleep =
        name == "sleep" && duration.is_some_and(|nanos| nanos < MAX_HARMLESS_SLEEP_NANOS);
    if (is_listed(HARMLESS_COMMANDS, name) || is_short_sleep) && !writes {
        Position::BeforeHarmless
    } else if (is_builtin(name) || is_simulated(name)) && !name.ends_with("sh") {
        Position::BeforeSimulated
    } else {
        Position::Earlier
    }
}

impl Shell {
    /// The position of a child process in this shell's script.
    pub(crate) fn position_of(&self, child: Pid) -> Position {
        match self.stack.last() {
            Some((Frame::Children(pids), _)) if pids.contains(&child) => {}
            Some((Frame::Capture(pid, _), _)) if *pid == child => return Position::Earlier,
            Some(_) | None => return Position::Background,
        }
        let positions = self.stack.iter().map(|(frame, _)| match frame {
            Frame::Run(node) => before(node),
            Frame::List(nodes, next) => earliest(&nodes[*next..]),
            // The commands after `||` run only if the program fails.
            Frame::Chain(rest, next) => {
                earliest(rest[*next..].iter().filter(|(is_and, _)| *is_and).map(|(_, node)| node))
            }
            Frame::Branch(parts) => earliest([&parts.1, &parts.2]),
            Frame::While(_) | Frame::For { .. } | Frame::Lines(_) => Position::BeforeSimulated,
            Frame::Script(text, offset) => {
                parse_script(&text[*offset..]).map_or(Position::Earlier, |node| before(&node))
            }
            Frame::EndTrap(_) | Frame::Exit(_) | Frame::Capture(..) => Position::Earlier,
            Frame::Negate
            | Frame::Check
            | Frame::Cleanup(_)
            | Frame::Children(_)
            | Frame::Wait(_)
            | Frame::Read(_) => Position::Last,
        });
        positions.min().unwrap_or(Position::Last)
    }

    /// Whether the shell is in an infinite loop, which only a signal can end.
    pub(crate) fn is_in_endless_loop(&self) -> bool {
        !self.has_option('e') && self.is_in_unconditional_loop()
    }

    pub(crate) fn is_in_while_loop(&self) -> bool {
        self.stack.iter().any(|(frame, _)| matches!(frame, Frame::While(_)))
    }

    /// Whether the shell is in a loop that only a signal or, with `set -e`, a failure can end.
    pub(crate) fn is_in_unconditional_loop(&self) -> bool {
        self.stack.iter().any(|(frame, _)| matches!(frame, Frame::While(running) if self.is_unconditional(&running.definition)))
    }

    pub(super) fn is_unconditional(&self, definition: &WhileLoop) -> bool {
        !definition.until && always_succeeds(&definition.test) && !self.may_leave(&definition.body)
    }

    fn may_leave(&self, node: &Node) -> bool {
        let any = |nodes: &[Node]| nodes.iter().any(|node| self.may_leave(node));
        match node {
            Node::Simple(command) => command.words.first().is_some_and(|word| {
                word.as_literal().is_none_or(|name| {
                    is_listed(". break eval exec exit kill return set source", name)
                        || self.scope.functions.contains_key(name)
                })
            }),
            Node::Test(_) | Node::Arithmetic(_) => false,
            Node::List(nodes) | Node::Pipe(nodes) => any(nodes),
            Node::Chain(first, rest) => {
                self.may_leave(first) || rest.iter().any(|(_, node)| self.may_leave(node))
            }
            Node::Not(inner)
            | Node::Background(inner, _)
            | Node::Subshell(inner)
            | Node::Redirected(inner, _)
            | Node::For { body: inner, .. } => self.may_leave(inner),
            Node::If(parts) => {
                [&parts.0, &parts.1, &parts.2].iter().any(|node| self.may_leave(node))
            }
            Node::While(inner) => self.may_leave(&inner.test) || self.may_leave(&inner.body),
            Node::Case { arms, .. } => arms.iter().any(|(_, body)| self.may_leave(body)),
            Node::Function { .. } => true,
        }
    }
}

fn always_succeeds(test: &Node) -> bool {
    if let Node::List(nodes) = test {
        return matches!(&nodes[..], [only] if always_succeeds(only));
    }
    let Node::Simple(command) = test else { return false };
    let words: Option<Vec<&str>> = command.words.iter().map(Word::as_literal).collect();
    matches!(words.as_deref(), Some(["true" | ":" | "sleep", ..] | ["[", _, "]"]))
}
