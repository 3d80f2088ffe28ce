//! Runs compound commands, and parks (suspends) loops whose iterations change nothing.

use std::sync::Arc;

use super::{Cleanup, Expanded, Frame, Scope, Shell};
use crate::command::{Context, Step, Stop};
use crate::grammar::{Node, WhileLoop, Word};
use crate::host::Pid;
use crate::limits::{BURST_STEPS, MAX_DEFINITIONS};
use crate::pattern::Pattern;
use crate::process_table::{Environment, Revision};
use crate::unknown::{self, GuessKind};
use crate::utilities::test;

/// The number of iterations after which a loop has nearly used up the `BURST_STEPS` budget.
const LONG_LOOP: u64 = BURST_STEPS.unsigned_abs() / 25;

#[derive(Clone, Debug)]
pub(super) struct RunningLoop {
    pub(super) definition: Arc<WhileLoop>,
    pub(super) is_testing: bool,
    /// The status of the last iteration.
    status: i32,
    iterations: u64,
    /// The state at the end of the last iteration, and the virtual time at which that iteration ended.
    previous: Option<(LoopState, u64)>,
}

/// The state that determines what a loop iteration does. If an iteration leaves it unchanged, the next
/// iteration will behave identically.
#[derive(Clone, Debug, PartialEq, Eq)]
struct LoopState {
    activity: u64,
    revision: Revision,
    children: Vec<Pid>,
    scope: Scope,
    env: Environment,
}

impl Shell {
    /// Invariant: only variables may change until the last word is expanded, because the command restarts
    /// after each command substitution.
    pub(super) fn start_node(&mut self, cx: &mut Context, node: &Node) -> Expanded<Step> {
        match node.clone() {
            Node::Simple(command) => return self.start_simple(cx, &command),
            Node::Test(words) => {
                self.scope.status = self.extended_test(cx, &words)?;
                self.push(Frame::Check);
            }
            Node::Arithmetic(expression) => {
                let text = self.expand_text(cx, &expression.word)?;
                self.scope.status = match self.calculate(cx, &text) {
                    // An error in `((…))` only fails the command, unlike an error in `$((…))`.
                    Err(Stop::Failed(_, message)) => {
                        self.report(cx, &message);
                        1
                    }
                    value => (value? == 0).into(),
                };
                self.push(Frame::Check);
            }
            Node::List(nodes) if nodes.is_empty() => self.scope.status = 0,
            Node::List(nodes) => self.continue_list(nodes, 0),
            Node::Chain(first, rest) => {
                self.test_before(Node::clone(&first), Frame::Chain(rest, 0))
            }
            Node::Not(inner) => self.test_before(Node::clone(&inner), Frame::Negate),
            Node::If(parts) => self.test_before(parts.0.clone(), Frame::Branch(parts)),
            Node::Pipe(nodes) => self.start_foreground(cx, &nodes)?,
            Node::Subshell(inner) => self.start_foreground(cx, &[Node::clone(&inner)])?,
            Node::Background(inner, text) => self.start_job(cx, &inner, text)?,
            Node::Redirected(inner, redirects) => {
                let targets = self.expand_targets(cx, &redirects)?;
                self.push(Frame::Cleanup(Cleanup::Restore(
                    cx.current().saved_descriptors.len(),
                    Vec::new(),
                )));
                let is_open = self.redirect(cx, &redirects, targets)?;
                self.push(if is_open { Frame::Run(Node::clone(&inner)) } else { Frame::Check });
            }
            Node::While(definition) => {
                let test = definition.test.clone();
                let running = RunningLoop {
                    definition,
                    is_testing: true,
                    status: 0,
                    iterations: 0,
                    previous: None,
                };
                self.test_before(test, Frame::While(running.into()));
            }
            Node::For { name, words, body } => {
                let items = self.expand_words(cx, &words, false)?;
                if items.is_empty() {
                    self.scope.status = 0;
                }
                self.push(Frame::For { name, items: items.into(), next: 0, body });
            }
            Node::Case { word, arms } => return self.start_case(cx, &word, &arms),
            Node::Function { name, body } => {
                if self.scope.functions.len() >= MAX_DEFINITIONS {
                    return Err(Stop::Limit(2, "too many functions".into()).into());
                }
                Arc::make_mut(&mut self.scope.functions).insert(name, body);
                self.scope.status = 0;
            }
        }
        Ok(Step::Continue)
    }

    pub(super) fn continue_list(&mut self, nodes: Arc<[Node]>, index: usize) {
        let Some(node) = nodes.get(index).cloned() else { return };
        if index + 1 < nodes.len() {
            self.push(Frame::List(nodes, index + 1));
        }
        self.push(Frame::Run(node));
    }

    fn start_case(
        &mut self,
        cx: &mut Context,
        word: &Word,
        arms: &[(Vec<Word>, Node)],
    ) -> Expanded<Step> {
        let mut text = self.expand_text(cx, word)?;
        if text.contains([unknown::OUTPUT, unknown::VALUE]) {
            return Err(Stop::from(cx.unknown_output()).into());
        } else if unknown::is_unknown(&text) {
            text = text.replace(unknown::IMAGE_VALUE, "");
            test::guess_variable_is_unset(cx);
            cx.rely_on_last_guess();
        }
        for (patterns, body) in arms {
            for pattern in patterns {
                let pattern = self.expand_pattern(cx, pattern)?;
                if Pattern::new(&pattern).matches(cx, &text)? {
                    self.push(Frame::Run(body.clone()));
                    return Ok(Step::Continue);
                }
            }
        }
        Ok(self.finish(0))
    }

    /// `[[ … ]]`. Simplified: as in BusyBox, all words are expanded first.
    fn extended_test(&mut self, cx: &mut Context, words: &[Word]) -> Expanded<i32> {
        let mut arguments = Vec::new();
        let mut is_pattern = false;
        for word in words {
            arguments.push(if is_pattern {
                self.expand_pattern(cx, word)?
            } else {
                self.expand_text(cx, word)?
            });
            is_pattern = matches!(word.as_literal(), Some("=" | "==" | "!=" | "=~"));
        }
        Ok(test::evaluate(cx, &arguments, true)?)
    }

    pub(super) fn continue_while(
        &mut self,
        cx: &mut Context,
        mut running: Box<RunningLoop>,
    ) -> Step {
        let definition = running.definition.clone();
        if std::mem::take(&mut running.is_testing) {
            if (self.scope.status & 0xff == 0) == definition.until {
                return self.finish(running.status);
            }
            self.push(Frame::While(running));
            self.push(Frame::Run(definition.body.clone()));
            return Step::Continue;
        }
        (running.status, running.is_testing) = (self.scope.status, true);
        let period = self.detect_repetition(cx, &mut running);
        self.test_before(definition.test.clone(), Frame::While(running));
        self.stack
            .extend(definition.step.clone().map(|step| (Frame::Run(Node::Arithmetic(step)), true)));
        match period {
            Some(0) => return cx.park(0),
            // Record the period, so that a `sleep` of exactly this duration suspends the loop until something
            // changes.
            Some(period) => cx.process().repetition = Some((cx.revision(), period)),
            None => {}
        }
        Step::Continue
    }

    /// Returns the duration of the last iteration if that iteration changed no state.
    fn detect_repetition(&self, cx: &mut Context, running: &mut RunningLoop) -> Option<u64> {
        let previous = running.previous.take();
        running.iterations += 1;
        // Saving the state forces the next assignment to copy all variables, so a long loop is checked only
        // on every eighth iteration.
        let is_sampled = running.iterations < 4 || running.iterations.is_multiple_of(8);
        if previous.is_none() && !is_sampled {
            return None;
        }
        let children = cx.table.live().filter(|child| child.parent == cx.current().pid);
        let state = LoopState {
            children: children.map(|child| child.pid).collect(),
            activity: cx.activity(),
            revision: cx.revision(),
            scope: self.scope.clone(),
            env: cx.current().env.clone(),
        };
        // After about `LONG_LOOP` iterations, the step budget slows down a loop that a real shell finishes
        // almost instantly, so the loop's duration is reported as a guess.
        let is_counting = previous
            .as_ref()
            .is_some_and(|(before, at)| *at == cx.now() && before.env != state.env);
        if running.iterations % LONG_LOOP == 1
            && running.iterations > 1
            && is_counting
            && cx.assumes()
            && !self.is_unconditional(&running.definition)
        {
            cx.guess(GuessKind::Duration, if running.definition.until { "until" } else { "while" });
            cx.rely_on_last_guess();
        }
        let since = previous.filter(|previous| previous.0 == state).map(|previous| previous.1);
        running.previous = is_sampled.then_some((state, cx.now()));
        since.map(|since| cx.now().saturating_sub(since))
    }

    /// Implements `break` and `continue`.
    pub(super) fn leave_loops(&mut self, cx: &mut Context, count: usize, continues: bool) -> Step {
        let frames = self.stack.iter().map(|(frame, _)| frame).enumerate().rev();
        let loops =
            frames.filter(|(_, frame)| matches!(frame, Frame::While(_) | Frame::For { .. }));
        if let Some((index, _)) = loops.take(count).last() {
            self.unwind(cx, index + usize::from(continues));
            if let Some((Frame::While(running), _)) = self.stack.get_mut(index) {
                running.is_testing = false;
            }
        }
        self.finish(0)
    }
}
