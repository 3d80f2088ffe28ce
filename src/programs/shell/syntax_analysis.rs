//! What the interpreter reads off a script's syntax tree without evaluating it.

use prova_shell::grammar::{Node, Redirect, RedirectKind, Word};

/// Where a command's output goes.
#[derive(Debug, Default)]
pub(super) struct Redirections<'a> {
    /// The files that are opened for writing.
    pub(super) writes: Vec<&'a Word>,
    /// Whether stdout is redirected to a file.
    pub(super) to_file: bool,
    /// Whether stdout is redirected to stderr.
    pub(super) to_stderr: bool,
    /// Whether stderr is redirected to stdout.
    pub(super) merges_stderr: bool,
}

impl<'a> Redirections<'a> {
    pub(super) fn of(redirects: &'a [Redirect]) -> Self {
        let mut all = Self::default();
        for redirect in redirects {
            let (is_stdout, target) = (redirect.fd == 1, redirect.target().as_literal());
            match redirect.kind {
                RedirectKind::Write | RedirectKind::Overwrite | RedirectKind::Append => {
                    all.to_stderr |= is_stdout && target == Some("/dev/stderr");
                    all.to_file |=
                        is_stdout && !matches!(target, Some("/dev/stderr" | "/dev/stdout"));
                    all.writes.push(redirect.target());
                }
                RedirectKind::Duplicate if target == Some("1") => all.merges_stderr |= !is_stdout,
                RedirectKind::Duplicate => all.to_stderr |= is_stdout,
                RedirectKind::Read | RedirectKind::ReadWrite | RedirectKind::Text => {}
            }
        }
        all
    }

    pub(super) const fn moves_stdout(&self) -> bool {
        self.to_file || self.to_stderr
    }
}

/// Whether a test always has the same result: `true`, `:`, `[ 1 ]`.
pub(super) fn is_constant_condition(test: &[Node]) -> bool {
    let [Node::Simple(command)] = test else { return false };
    command.words.iter().all(|word| word.as_literal().is_some())
        && matches!(
            command.words.first().and_then(Word::as_literal),
            Some("true" | "false" | ":" | "[" | "test")
        )
}

pub(super) fn can_exit_loop(node: &Node) -> bool {
    match node {
        Node::Simple(command) => match command.words.first().map(Word::as_literal) {
            Some(Some(name)) => ["exit", "break", "return", "exec", "eval"].contains(&name),
            Some(None) => true,
            None => false,
        },
        Node::Test(_) | Node::Arithmetic(_) => false,
        Node::List(nodes) | Node::Pipe(nodes) => nodes.iter().any(can_exit_loop),
        Node::Chain(first, rest) => {
            can_exit_loop(first) || rest.iter().any(|(_, node)| can_exit_loop(node))
        }
        Node::Not(node)
        | Node::Background(node, _)
        | Node::Subshell(node)
        | Node::Redirected(node, _) => can_exit_loop(node),
        Node::If(parts) => {
            can_exit_loop(&parts.0) || can_exit_loop(&parts.1) || can_exit_loop(&parts.2)
        }
        Node::While(inner) => can_exit_loop(&inner.test) || can_exit_loop(&inner.body),
        Node::For { body, .. } => can_exit_loop(body),
        Node::Case { arms, .. } => arms.iter().any(|(_, body)| can_exit_loop(body)),
        Node::Function { .. } => true,
    }
}
