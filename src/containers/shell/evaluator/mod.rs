//! The shell. It keeps its work on an explicit stack, so it can pause and be cloned between any two steps.
//!
//! | File | Contents |
//! |---|---|
//! | `invocation` | the options of `sh` and `set`; reading scripts and typed lines |
//! | `control_flow` | compound commands; parking loops that repeat themselves |
//! | `simple_command` | assignments, redirections, functions, programs |
//! | `jobs` | subshells, pipelines, background jobs |
//! | `expansion` `fields` | parameters and substitutions; field splitting, globs and braces |
//! | `builtins` `variables` `read` | the commands that change the shell |
//! | `dialects` | the differences between dash, BusyBox's shell and bash |
//! | `assumptions` `lookahead` | continuing after an unknown result; a script's remaining commands |
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html

mod assumptions;
mod builtins;
mod control_flow;
mod dialects;
mod expansion;
mod fields;
mod invocation;
mod jobs;
mod lookahead;
mod read;
mod simple_command;
mod variables;

use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) use invocation::start;

use crate::command::{Context, Outcome, Step, Stop};
use crate::grammar::{Node, Syntax};
use crate::host::Pid;
use crate::limits::MAX_STACK_FRAMES;
use crate::process_table::Variable;
use crate::unknown::{STATUS_FLAGS, STATUS_UNKNOWN};

#[derive(Clone, Debug, Default)]
pub(crate) struct Shell {
    scope: Scope,
    /// The pending frames, each with the value that `is_tested` has while it runs.
    stack: Vec<(Frame, bool)>,
    /// Whether the current command is part of a condition, where `set -e` does not apply.
    is_tested: bool,
    jobs: Vec<jobs::Job>,
    last_job: Option<Pid>,
    random: u64,
    /// The output and status of the current command's finished substitutions. Expansion restarts from the
    /// beginning after each substitution, so the expansion code does not need to be resumable.
    substitutions: Vec<(String, i32)>,
    used_substitutions: usize,
    /// The previous values of the variables assigned in this step, which are restored when expansion
    /// restarts.
    undo: SavedVariables,
}

/// The shell state that a subshell inherits in addition to the process's environment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Scope {
    /// `$0`
    name: Arc<str>,
    arguments: Arc<[String]>,
    functions: Arc<BTreeMap<Arc<str>, Arc<Node>>>,
    aliases: Arc<BTreeMap<String, String>>,
    /// The aliases that are being expanded. They are not expanded again, which prevents recursion.
    active_aliases: Vec<String>,
    /// The letters of the options that are set.
    options: String,
    status: i32,
    pid: Pid,
    started_at: u64,
    syntax: Syntax,
    call_depth: usize,
}

impl Scope {
    fn is_bash(&self) -> bool {
        self.syntax == Syntax::Bash
    }

    fn is_dash(&self) -> bool {
        self.syntax == Syntax::Dash
    }
}

type SavedVariables = Vec<(String, Option<Variable>)>;

/// An entry on the shell's stack, which describes work that remains to be done.
#[derive(Clone, Debug)]
enum Frame {
    Run(Node),
    List(Arc<[Node]>, usize),
    Chain(Arc<[(bool, Node)]>, usize),
    Negate,
    Branch(Arc<(Node, Node, Node)>),
    While(Box<control_flow::RunningLoop>),
    For {
        name: Arc<str>,
        items: Arc<[String]>,
        next: usize,
        body: Arc<Node>,
    },
    /// Applies `set -e`.
    Check,
    Cleanup(Cleanup),
    /// Marks the end of a trap's action, and holds the exit status to restore.
    EndTrap(i32),
    Exit(i32),
    /// The text of a script, and the offset of the next command to parse.
    Script(Arc<str>, usize),
    /// Reads and runs commands from standard input.
    Lines(invocation::LineReader),
    /// Waits for foreground processes. Traps are deferred until these processes have exited.
    Children(Vec<Pid>),
    /// A command substitution and its output so far.
    Capture(Pid, Vec<u8>),
    Wait(jobs::Waiting),
    Read(Box<read::Reading>),
}

/// A cleanup action that runs when a command ends, even through `break`, `return` or an error.
#[derive(Clone, Debug)]
enum Cleanup {
    /// Restores file descriptors until this many saved ones remain, and undoes the assignments that prefixed
    /// the command.
    Restore(usize, SavedVariables),
    /// Restores the caller's arguments and the variables shadowed by `local` when a function returns.
    Function(Arc<[String]>, SavedVariables),
    /// Ends a script run with `.`, and restores the caller's arguments if the script was given its own.
    Source(Option<Arc<[String]>>),
    Alias,
}

/// The reason why a command was interrupted before it could start.
enum Interruption {
    /// The expansion needs the output of this command first.
    Substitute(Node),
    Stop(Stop),
}

impl From<Stop> for Interruption {
    fn from(stop: Stop) -> Self {
        Self::Stop(stop)
    }
}

type Expanded<T> = Result<T, Interruption>;

fn error(message: impl Into<String>) -> Stop {
    Stop::Failed(2, message.into())
}

impl Shell {
    pub(crate) fn status(&self) -> i32 {
        self.scope.status
    }

    pub(crate) fn aliases(&self) -> &BTreeMap<String, String> {
        &self.scope.aliases
    }

    pub(crate) fn is_between_commands(&self) -> bool {
        matches!(self.stack.last(), Some((Frame::Lines(reader), _)) if reader.size_bytes == 0)
    }

    pub(crate) fn step(&mut self, cx: &mut Context) -> Outcome {
        let untrapped = cx
            .current()
            .pending_signals
            .iter()
            .find(|signal| !cx.current().env.traps.contains_key(signal));
        if let Some(&signal) =
            untrapped.filter(|_| self.scope.is_bash() && cx.current().env.traps.contains_key(&0))
        {
            // Bash runs its `EXIT` trap at once, without waiting for the foreground command.
            cx.process().pending_signals.remove(&signal);
            return Ok(self.exit(cx, 128 + i32::from(signal)));
        }
        self.handle_signals(cx);
        self.undo.clear();
        let Some((frame, is_tested)) = self.stack.pop() else {
            return Ok(self.exit(cx, self.scope.status));
        };
        self.is_tested = is_tested;
        let is_command = matches!(frame, Frame::Run(_) | Frame::For { .. });
        let outcome = self.resume(cx, frame).map_err(|stop| cx.resolve_limit(stop));
        let Err(Stop::Failed(code, message)) = outcome else { return outcome };
        self.report(cx, &message);
        if self.scope.is_bash() && is_command && code == 2 && !cx.current().is_interactive {
            return Ok(self.skip_bash_line(cx));
        } else if !cx.current().is_interactive {
            return Ok(self.exit(cx, code));
        }
        self.abandon_line(cx, code);
        Ok(Step::Continue)
    }

    fn resume(&mut self, cx: &mut Context, frame: Frame) -> Outcome {
        let (succeeded, flags) = (self.scope.status & 0xff == 0, self.scope.status & STATUS_FLAGS);
        if flags != 0 {
            self.check_status(cx, &frame)?;
        }
        match frame {
            Frame::Run(node) => return self.attempt(cx, node),
            Frame::List(nodes, index) => self.continue_list(nodes, index),
            Frame::Chain(rest, index) => {
                if let Some(next) = (index..rest.len()).find(|next| rest[*next].0 == succeeded) {
                    let node = rest[next].1.clone();
                    if next + 1 < rest.len() {
                        self.test_before(node, Frame::Chain(rest, next + 1));
                    } else {
                        self.push(Frame::Run(node));
                    }
                } else {
                    // With an unknown status, only `|| true` can be skipped. The list succeeds in either
                    // case, so its status is now known.
                    self.scope.status &= !STATUS_UNKNOWN;
                }
            }
            Frame::Negate => self.scope.status = i32::from(succeeded) | flags,
            Frame::Branch(parts) => {
                self.push(Frame::Run(if succeeded { &parts.1 } else { &parts.2 }.clone()))
            }
            Frame::While(running) => return Ok(self.continue_while(cx, running)),
            Frame::For { name, items, next, body } => {
                if let Some(item) = items.get(next) {
                    self.assign(cx, &name, item)?;
                    self.push(Frame::For { name, items, next: next + 1, body: body.clone() });
                    self.push(Frame::Run(Node::clone(&body)));
                }
            }
            Frame::Check if succeeded || self.is_tested || !self.has_option('e') => {}
            Frame::Check => return Ok(self.exit(cx, self.scope.status)),
            Frame::Cleanup(cleanup) => self.clean_up(cx, cleanup),
            Frame::EndTrap(status) => self.scope.status = status,
            Frame::Exit(code) => return Ok(Step::Exit(code)),
            Frame::Script(text, offset) => self.continue_script(cx, &text, offset)?,
            Frame::Lines(reader) => return self.read_commands(cx, reader),
            Frame::Children(pids) => return Ok(self.await_children(cx, pids)),
            Frame::Capture(pid, output) => return self.capture(cx, pid, output),
            Frame::Wait(waiting) => return Ok(self.continue_wait(cx, waiting)),
            Frame::Read(reading) => return self.continue_read(cx, reading),
        }
        Ok(Step::Continue)
    }

    /// Starts a command. If it needs the output of a command substitution first, starts that instead and
    /// retries the command afterwards.
    fn attempt(&mut self, cx: &mut Context, node: Node) -> Outcome {
        if self.stack.len() > MAX_STACK_FRAMES {
            return Err(Stop::Limit(2, "commands or function calls are nested too deeply".into()));
        }
        self.used_substitutions = 0;
        let outcome = match self.start_node(cx, &node) {
            Ok(step) => Ok(step),
            Err(Interruption::Stop(stop)) => Err(stop),
            Err(Interruption::Substitute(body)) => {
                self.push(Frame::Run(node));
                let started = self.start_substitution(cx, body);
                restore_variables(cx, std::mem::take(&mut self.undo));
                return started;
            }
        };
        self.substitutions.clear();
        outcome
    }

    fn handle_signals(&mut self, cx: &mut Context) {
        if cx.current().abandon.is_none() && cx.current().pending_signals.is_empty() {
            return;
        }
        let top = self.stack.last().map(|(frame, _)| frame);
        if matches!(top, Some(Frame::Children(_) | Frame::Capture(..))) {
            return;
        }
        if let Some(status) = cx.process().abandon.take() {
            return self.abandon_line(cx, status);
        }
        if !self.substitutions.is_empty() {
            return;
        }
        let Some(signal) = cx.process().pending_signals.pop_first() else { return };
        if matches!(top, Some(Frame::Wait(_) | Frame::Read(_))) {
            self.scope.status =
                if matches!(top, Some(Frame::Wait(_))) { 128 + i32::from(signal) } else { 1 };
            self.stack.pop();
        }
        if let Some(action) = cx.current().env.traps.get(&signal) {
            self.is_tested = false;
            self.push(Frame::EndTrap(self.scope.status));
            self.push(Frame::Script(action.clone(), 0));
        }
    }

    /// Ends the shell, after its `EXIT` trap.
    fn exit(&mut self, cx: &mut Context, code: i32) -> Step {
        let Some(action) = cx.process().env.traps.remove(&0) else { return Step::Exit(code) };
        self.unwind(cx, 0);
        (self.scope.status, self.is_tested) = (code, false);
        self.push(Frame::Exit(code));
        self.push(Frame::Script(action, 0));
        Step::Continue
    }

    fn abandon_line(&mut self, cx: &mut Context, status: i32) {
        self.unwind(cx, 1);
        if let Some((Frame::Lines(reader), _)) = self.stack.first_mut() {
            *reader = invocation::LineReader::default();
        }
        self.scope.status = status;
    }

    /// Pops frames until only `depth` frames remain on the stack.
    fn unwind(&mut self, cx: &mut Context, depth: usize) {
        self.substitutions.clear();
        while self.stack.len() > depth {
            if let Some((Frame::Cleanup(cleanup), _)) = self.stack.pop() {
                self.clean_up(cx, cleanup);
            }
        }
    }

    fn clean_up(&mut self, cx: &mut Context, cleanup: Cleanup) {
        match cleanup {
            Cleanup::Restore(count, variables) => {
                while cx.current().saved_descriptors.len() > count
                    && let Some((fd, descriptor)) = cx.process().saved_descriptors.pop()
                {
                    cx.set_descriptor(fd, descriptor);
                }
                restore_variables(cx, variables);
            }
            Cleanup::Function(arguments, locals) => {
                self.scope.arguments = arguments;
                self.scope.call_depth -= 1;
                restore_variables(cx, locals);
            }
            Cleanup::Source(Some(arguments)) => self.scope.arguments = arguments,
            Cleanup::Source(None) => {}
            Cleanup::Alias => drop(self.scope.active_aliases.pop()),
        }
    }

    fn push(&mut self, frame: Frame) {
        self.stack.push((frame, self.is_tested));
    }

    /// Runs a condition, then `next`.
    fn test_before(&mut self, condition: Node, next: Frame) {
        self.push(next);
        self.stack.push((Frame::Run(condition), true));
    }

    fn finish(&mut self, status: i32) -> Step {
        self.scope.status = status;
        Step::Continue
    }

    fn has_option(&self, flag: char) -> bool {
        self.scope.options.contains(flag)
    }

    fn report(&self, cx: &mut Context, message: &str) {
        cx.eprint(format!("{}: {message}\n", self.scope.name));
    }
}

fn restore_variables(cx: &mut Context, saved: SavedVariables) {
    for (name, variable) in saved.into_iter().rev() {
        cx.variables().replace(&name, variable);
    }
}
