//! Interprets a script without running its programs, to find its duration and exit status.
//!
//! When a condition cannot be evaluated, both branches are explored. An error exit is treated as a guard that
//! the script is expected to pass. Any other exit is recorded as an alternative outcome.

use std::sync::Arc;

use prova_shell::grammar::{Node, SimpleCommand};

use crate::api::Str;
use crate::kernel::{OrderedMap, Span};

use super::builtins::MAX_DEPTH;
use super::command_duration_models::{Argument, contains_word};
use super::container_filesystem::ContainerFs;
use super::script_stdout::CapturedOutput;
use super::stress_resource_usage::StressLoad;
use super::syntax_analysis::Redirections;
use super::{FileChanges, NOT_STARTED, ServiceDependency, ServiceLookup};

/// How a script terminates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Termination {
    Exits(i32),
    Never,
    /// The script reaches a program with unknown behavior.
    Unknown,
}

/// A possible outcome of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PossibleExit {
    pub(super) after: Span,
    pub(super) termination: Termination,
    /// The unknown value, if any, that determines whether the script exits this way.
    pub(super) depends_on: Option<String>,
}

/// The control flow after a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ShellFlow {
    Next,
    /// The script ran `break n` to exit `n` enclosing loops.
    Break(u32),
    /// The script ran `continue n` to start the next iteration of the n-th enclosing loop.
    Continue(u32),
    Return,
    End(Termination),
}

/// The syntactic position of a command.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CommandPosition {
    /// Whether this is the last command of the script.
    pub(super) last: bool,
    /// Whether the exit status is tested, so that `set -e` does not apply.
    pub(super) is_condition: bool,
}

/// The effect of a script's SIGTERM trap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SigtermTrapEffect {
    /// The script exits with this code.
    Exits(i32),
    Continues,
}

/// Options enabled with `set`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ShellOptions {
    /// `-e`: exit when a command fails.
    pub(super) errexit: bool,
    /// `-u`: exit on an unset variable.
    pub(super) nounset: bool,
    /// `-o pipefail`: a pipeline fails if any of its commands fails.
    pub(super) pipefail: bool,
}

#[derive(Clone, Debug)]
pub(super) struct BackgroundJob {
    /// The value of `$!`.
    pub(super) pid: usize,
    pub(super) exit: PossibleExit,
}

/// The state of a script during interpretation.
#[derive(Clone)]
pub(super) struct Interpreter<'s> {
    /// Checks whether a Service resolves or responds.
    pub(super) lookup: ServiceLookup<'s>,
    /// The container's file system, if known.
    pub(super) fs: Option<ContainerFs<'s>>,
    /// Whether the script runs alongside the main process, as probes and hooks do.
    pub(super) is_exec: bool,
    /// Whether the initial executable exists.
    pub(super) starts: bool,
    pub(super) stdin: bool,
    pub(super) termination_message: Option<Str>,
    /// Captured output, or `None` if it is not needed.
    pub(super) output: Option<CapturedOutput>,
    pub(super) elapsed: Span,
    /// The exit status of the last command, if known.
    pub(super) status: Option<i32>,
    /// Shell variables. Unknown values are `None`.
    pub(super) variables: OrderedMap<String, Option<String>>,
    /// Whether variables that are not in `variables` may be set.
    pub(super) has_more: bool,
    /// Whether `variables` includes the Service link variables.
    pub(super) has_links: bool,
    pub(super) namespace: String,
    /// The number of variable changes so far.
    pub(super) changes: u32,
    pub(super) files: FileChanges,
    /// Outcomes of branches whose condition could not be evaluated.
    pub(super) alternative_exits: Vec<PossibleExit>,
    /// The time of the first failed attempt to reach a Service.
    pub(super) first_failed_lookup: Option<Span>,
    pub(super) missing_service: Option<ServiceDependency>,
    pub(super) trap: Option<SigtermTrapEffect>,
    /// When the first process that can listen on a port started.
    pub(super) listens_after: Option<Span>,
    /// Listening ports. Unknown ports are `None`.
    pub(super) ports: Vec<Option<i32>>,
    /// The resource usage of a load generator in the script.
    pub(super) load: StressLoad,
    /// The duration of the longest foreground command, which delays a `trap` handler.
    pub(super) longest: Span,
    pub(super) functions: OrderedMap<String, Arc<Node>>,
    pub(super) jobs: Vec<BackgroundJob>,
    pub(super) jobs_started: usize,
    pub(super) options: ShellOptions,
    /// Whether interpretation hit a limit or the outcome depends on an unknown value.
    pub(super) uncertain: bool,
    /// Whether the exit code depends on an unknown value.
    pub(super) uncertain_code: bool,
    /// Whether the last status is unknown but probably zero.
    pub(super) assumes_success: bool,
    /// The source text of an unknown value in the last command.
    pub(super) unknown_value: Option<String>,
    /// Whether a required variable was unset, which aborts the script.
    pub(super) expansion_failed: bool,
    pub(super) changed_dir: bool,
    /// The program that produced the last status, if that status is unknown.
    pub(super) unknown_command: Option<String>,
    pub(super) steps: u32,
    pub(super) depth: u32,
}

/// Keywords and builtins that do not exist as executables.
const SHELL_KEYWORDS: &str = "! . break case continue eval exec exit export for if local return set shift source trap \
    unset until while { (";

/// Source: BusyBox ash. bash uses 127 and dash 2.
const UNSET_VARIABLE_EXIT_CODE: i32 = 2;

/// A script that runs more commands than this is assumed to run forever.
pub(super) const MAX_STEPS: u32 = 1500;

impl<'s> Interpreter<'s> {
    pub(super) fn new(lookup: ServiceLookup<'s>, stdin: bool) -> Self {
        Interpreter {
            lookup,
            fs: None,
            is_exec: false,
            starts: true,
            stdin,
            termination_message: None,
            output: None,
            elapsed: Span::ZERO,
            status: Some(0),
            variables: OrderedMap::new(),
            has_more: false,
            has_links: false,
            namespace: String::new(),
            changes: 0,
            files: FileChanges::default(),
            alternative_exits: Vec::new(),
            first_failed_lookup: None,
            missing_service: None,
            trap: None,
            listens_after: None,
            ports: Vec::new(),
            load: StressLoad::default(),
            longest: Span::ZERO,
            functions: OrderedMap::new(),
            jobs: Vec::new(),
            jobs_started: 0,
            options: ShellOptions::default(),
            uncertain: false,
            uncertain_code: false,
            assumes_success: false,
            unknown_value: None,
            expansion_failed: false,
            changed_dir: false,
            unknown_command: None,
            steps: 0,
            depth: 0,
        }
    }

    pub(super) fn run_to_completion(&mut self, words: &[Argument]) -> Termination {
        // The runtime executes the command directly, without a shell.
        if let Some(Some(name)) = words.first()
            && (contains_word(SHELL_KEYWORDS, name) || self.is_program_missing(name))
        {
            self.starts = false;
            return Termination::Exits(NOT_STARTED);
        }
        let flow = self.run_command(words, CommandPosition { last: true, is_condition: false });
        self.resolve_termination(flow)
    }

    pub(super) fn resolve_termination(&self, flow: ShellFlow) -> Termination {
        if let ShellFlow::End(termination) = flow {
            termination
        } else {
            Termination::Exits(self.status.unwrap_or(0))
        }
    }

    pub(super) fn set_variable(&mut self, name: &str, value: Argument) {
        if self.variables.get(name) != Some(&value) {
            self.changes += 1;
            self.variables.insert(name.to_owned(), value);
        }
    }

    pub(super) fn run_node(&mut self, node: &Node, position: CommandPosition) -> ShellFlow {
        if self.depth > MAX_DEPTH {
            self.uncertain = true;
            return self.run_unknown_program(position);
        }
        self.depth += 1;
        let flow = self.dispatch_node(node, position);
        self.depth -= 1;
        flow
    }

    fn dispatch_node(&mut self, node: &Node, position: CommandPosition) -> ShellFlow {
        match node {
            Node::Simple(command) => self.run_simple_command(command, position),
            Node::Test(words) => {
                self.clear_unknown_inputs();
                // An operator makes the result of the test unknown.
                let words: Vec<Argument> = words
                    .iter()
                    .map(|word| match word.as_literal() {
                        Some("&&" | "||" | "(" | ")" | "<" | ">") => None,
                        Some(_) | None => self.expand_word(word),
                    })
                    .collect();
                self.status = self.eval_test(&words);
                self.apply_errexit(position)
            }
            Node::Arithmetic(expr) => {
                self.clear_unknown_inputs();
                self.status = self.expand_arithmetic(expr).map(|value| i32::from(value == 0));
                self.apply_errexit(position)
            }
            Node::List(nodes) => self.run_list(nodes, position),
            Node::Chain(first, rest) => self.run_and_or(first, rest, position),
            Node::Not(node) => {
                let flow = self.run_node(node, CommandPosition { last: false, is_condition: true });
                self.status = self.status.map(|code| i32::from(code == 0));
                flow
            }
            Node::Pipe(nodes) => self.run_pipeline(nodes, position),
            Node::Background(node, _) => self.run_in_background(node),
            Node::Subshell(node) => {
                self.run_in_subshell(position, |shell| shell.run_node(node, position))
            }
            Node::Redirected(node, redirects) => {
                let redirections = Redirections::of(redirects);
                if !redirections.moves_stdout() && !redirections.merges_stderr {
                    return self.dispatch_node(node, position);
                }
                self.print_unknown_placeholder();
                self.run_uncaptured(|shell| shell.run_node(node, position))
            }
            Node::If(parts) => {
                let flow =
                    self.run_node(&parts.0, CommandPosition { last: false, is_condition: true });
                if flow != ShellFlow::Next {
                    return flow;
                }
                let otherwise = |shell: &mut Self| {
                    shell.status = Some(0);
                    shell.run_node(&parts.2, position)
                };
                self.branch_on_status(|shell| shell.run_node(&parts.1, position), otherwise)
            }
            Node::While(definition) => self.run_loop(definition, position),
            Node::For { name, words, body } => {
                self.run_for_each(name, words, (body, CommandPosition { last: false, ..position }))
            }
            Node::Case { word, arms } => {
                let value = self.expand_word(word);
                self.run_case(&value, arms, position)
            }
            Node::Function { name, body } => {
                self.functions.insert(name.to_string(), Arc::clone(body));
                self.status = Some(0);
                ShellFlow::Next
            }
        }
    }

    /// Runs a list such as `a && b || c`.
    fn run_and_or(
        &mut self,
        first: &Node,
        rest: &[(bool, Node)],
        position: CommandPosition,
    ) -> ShellFlow {
        // A command is still treated as the script's last command if it is followed only by `||` fallbacks.
        let last_and = rest.iter().rposition(|(and, _)| *and);
        let position_at = |before: usize| CommandPosition {
            last: position.last && last_and.is_none_or(|last| last < before),
            is_condition: position.is_condition || before < rest.len(),
        };
        let mut flow = self.run_node(first, position_at(0));
        for (before, (and, node)) in rest.iter().enumerate() {
            if flow != ShellFlow::Next {
                return flow;
            }
            let current = position_at(before + 1);
            if *and && std::mem::take(&mut self.assumes_success) && self.status.is_none() {
                self.status = Some(0);
            }
            flow = if *and {
                self.branch_on_status(|shell| shell.run_node(node, current), |_| ShellFlow::Next)
            } else {
                self.branch_on_status(|_| ShellFlow::Next, |shell| shell.run_node(node, current))
            };
        }
        flow
    }

    fn run_list(&mut self, nodes: &[Node], position: CommandPosition) -> ShellFlow {
        for (index, node) in nodes.iter().enumerate() {
            let last = position.last && index + 1 == nodes.len();
            let flow = self.run_node(node, CommandPosition { last, ..position });
            if flow != ShellFlow::Next {
                return flow;
            }
        }
        ShellFlow::Next
    }

    /// Runs the branch selected by the last status, or both branches if it is unknown.
    pub(super) fn branch_on_status(
        &mut self,
        on_success: impl FnOnce(&mut Self) -> ShellFlow,
        on_failure: impl FnOnce(&mut Self) -> ShellFlow,
    ) -> ShellFlow {
        match self.status {
            Some(0) => return on_success(self),
            Some(_) => return on_failure(self),
            None => {}
        }
        let depends_on = self.unknown_value.clone().filter(|_| !self.assumes_success);
        let unknown_command = self.unknown_command.clone();
        let mut other = self.clone();
        let shared = self.alternative_exits.len();
        let then_flow = on_success(self);
        // Both branches share the step budget, to bound scripts that branch at every step.
        other.steps = self.steps;
        let else_flow = on_failure(&mut other);
        self.steps = other.steps;
        let uncertain = self.uncertain || other.uncertain;
        (self.uncertain, other.uncertain) = (uncertain, uncertain);
        let more = other.alternative_exits.split_off(shared.min(other.alternative_exits.len()));
        self.alternative_exits.extend(more);
        let same_flow = then_flow == else_flow;
        match (then_flow, else_flow) {
            (ShellFlow::End(termination), flow) => {
                self.record_alternative_exit(termination, self.elapsed, depends_on);
                other.alternative_exits = std::mem::take(&mut self.alternative_exits);
                *self = other;
                flow
            }
            (flow, ShellFlow::End(termination)) => {
                self.record_alternative_exit(termination, other.elapsed, depends_on);
                flow
            }
            (ShellFlow::Next, flow) | (flow, _) => {
                let changed = |(name, value): (&String, &Option<String>)| {
                    (self.variables.get(name) != Some(value)).then(|| name.clone())
                };
                let changed: Vec<String> = other.variables.iter().filter_map(changed).collect();
                changed.iter().for_each(|name| self.set_variable(name, None));
                self.elapsed = self.elapsed.max(other.elapsed);
                self.merge_branch_output(other.output.take(), same_flow);
                if self.status != other.status || self.status.is_none() {
                    self.status = None;
                    self.assumes_success |= other.assumes_success;
                    (self.unknown_value, self.unknown_command) = (depends_on, unknown_command);
                }
                flow
            }
        }
    }

    /// Records a possible outcome, unless an equivalent one is already recorded.
    pub(super) fn record_alternative_exit(
        &mut self,
        termination: Termination,
        after: Span,
        depends_on: Option<String>,
    ) {
        if self.alternative_exits.iter().all(|exit| {
            exit.termination != termination || exit.depends_on.is_some() != depends_on.is_some()
        }) {
            self.alternative_exits.push(PossibleExit { after, termination, depends_on });
        }
    }

    /// Resets the tracking of unknown values before the next command.
    fn clear_unknown_inputs(&mut self) {
        (self.assumes_success, self.unknown_value, self.unknown_command) = (false, None, None);
    }

    /// Whether the last status is unknown and not assumed to be zero.
    pub(super) const fn is_status_unknown(&self) -> bool {
        self.status.is_none() && !self.assumes_success
    }

    fn run_simple_command(
        &mut self,
        command: &SimpleCommand,
        position: CommandPosition,
    ) -> ShellFlow {
        self.steps += 1;
        self.clear_unknown_inputs();
        for (name, value) in &command.assignments {
            let value = self.expand_word(value);
            self.set_variable(name, value);
        }
        let mut writes_message = false;
        let redirections = Redirections::of(&command.redirects);
        for file in &redirections.writes {
            if let Some(file) = self.expand_word(file) {
                if self.is_file_creation_blocked(&file) {
                    // The redirection fails, so the command does not run.
                    self.status = Some(1);
                    return self.apply_errexit(position);
                }
                writes_message |= self.is_termination_message_path(&file);
                self.files.record_change(file, self.elapsed, true);
            }
        }
        if command.words.is_empty() && !self.expansion_failed {
            self.status = Some(0);
            return ShellFlow::Next;
        }
        let mut words = Vec::new();
        command.words.iter().for_each(|word| self.expand_fields(word, &mut words));
        if std::mem::take(&mut self.expansion_failed) {
            self.status = Some(UNSET_VARIABLE_EXIT_CODE);
            return ShellFlow::End(Termination::Exits(UNSET_VARIABLE_EXIT_CODE));
        }
        if words.is_empty() {
            self.status = Some(0);
            return ShellFlow::Next;
        }
        if writes_message {
            self.termination_message =
                Some(super::termination_message::message_from_command(&words));
        }
        if self.is_captured(&redirections) {
            return self.run_captured(redirections.merges_stderr, |shell| {
                shell.run_command(&words, position)
            });
        }
        let flow = self.run_uncaptured(|shell| shell.run_command(&words, position));
        if words.len() == 1 && words[0].as_deref() == Some("exec") {
            // A bare `exec` redirects all later output.
            self.output = None;
        }
        flow
    }
}
