//! Parts of a script that run in their own process: subshells, pipelines, background jobs.

use prova_shell::grammar::{Node, Word};

use super::command_duration_models::{Argument, contains_word};
use super::interpreter::{
    BackgroundJob, CommandPosition, Interpreter, PossibleExit, ShellFlow, Termination,
};
use super::script_stdout::CapturedOutput;

/// The exit code after SIGKILL: 128 + 9.
const KILLED: i32 = 137;

/// Whether the command is `grep` without `-v`, which fails on empty input.
fn is_non_inverted_grep(node: &Node) -> bool {
    let Node::Simple(command) = node else { return false };
    let mut words = command.words.iter().map(Word::as_literal);
    let is_search =
        words.next().flatten().is_some_and(|arg| contains_word("egrep fgrep grep", arg));
    let inverts = |arg: &str| arg.starts_with('-') && !arg.starts_with("--") && arg.contains('v');
    is_search && !words.any(|arg| arg.is_some_and(|arg| inverts(arg) || arg == "--invert-match"))
}

impl Interpreter<'_> {
    /// Runs a block in a subshell. Only its exit status affects the parent shell.
    pub(super) fn run_in_subshell(
        &mut self,
        position: CommandPosition,
        run: impl FnOnce(&mut Self) -> ShellFlow,
    ) -> ShellFlow {
        let flow = self.run_isolated(run);
        if flow == ShellFlow::Next { self.apply_errexit(position) } else { flow }
    }

    fn run_isolated(&mut self, run: impl FnOnce(&mut Self) -> ShellFlow) -> ShellFlow {
        let (options, variables) = (self.options, self.variables.clone());
        let (functions, jobs) = (self.functions.clone(), self.jobs.clone());
        let changes = self.changes;
        let flow = run(self);
        (self.options, self.variables, self.changes) = (options, variables, changes);
        (self.functions, self.jobs) = (functions, jobs);
        match flow {
            ShellFlow::End(Termination::Exits(_)) => ShellFlow::Next,
            ShellFlow::Return | ShellFlow::Break(_) | ShellFlow::Continue(_) => ShellFlow::Next,
            ShellFlow::Next | ShellFlow::End(Termination::Never | Termination::Unknown) => flow,
        }
    }

    /// Runs a pipeline. It finishes when its last command exits, unless an earlier command runs forever.
    pub(super) fn run_pipeline(&mut self, nodes: &[Node], position: CommandPosition) -> ShellFlow {
        let (start, mut end, mut blocked) = (self.elapsed, self.elapsed, None);
        let (mut failed, mut is_silent) = (Some(0), false);
        let (outer, mut piped) = (self.output.take(), None::<String>);
        for (index, node) in nodes.iter().enumerate() {
            self.elapsed = start;
            self.output = outer.as_ref().map(|_| CapturedOutput::default());
            let writes_yes = matches!(node, Node::Simple(command)
                if command.words.first().and_then(Word::as_literal) == Some("yes"));
            let flow = self.run_isolated(|shell| shell.run_node(node, position));
            let printed = self.output.take().map(|output| output.text);
            piped = piped.and_then(|input| self.apply_pipe_filter(node, &input)).or(printed);
            // `yes` exits when its reader closes the pipe.
            if let ShellFlow::End(termination) = flow
                && !(writes_yes && index + 1 < nodes.len())
            {
                blocked = Some(termination);
            } else {
                end = end.max(self.elapsed);
            }
            // Without a response, `grep` finds no match: `redis-cli ping | grep PONG`.
            if self.status.is_none() && is_silent && is_non_inverted_grep(node) {
                self.status = Some(1);
            }
            is_silent = self.missing_service.is_some() && self.status.is_some_and(|code| code != 0);
            failed = if self.status == Some(0) { failed } else { self.status };
        }
        (self.elapsed, self.output) = (end, outer);
        match piped {
            Some(text) => self.print(&text),
            None => self.print_unknown_placeholder(),
        }
        if let Some(termination) = blocked {
            return ShellFlow::End(termination);
        }
        if self.options.pipefail {
            self.status = failed;
        }
        self.apply_errexit(position)
    }

    pub(super) fn run_in_background(&mut self, node: &Node) -> ShellFlow {
        let mut job = self.clone();
        let flow = job.run_node(node, CommandPosition { last: true, is_condition: true });
        let exit = PossibleExit {
            after: job.elapsed,
            termination: job.resolve_termination(flow),
            depends_on: None,
        };
        self.print_unknown_placeholder();
        self.jobs_started += 1;
        self.jobs.push(BackgroundJob { pid: self.jobs_started, exit });
        self.listens_after = self.listens_after.or(job.listens_after);
        self.ports = std::mem::take(&mut job.ports);
        self.files.has_untracked |= job.files.has_untracked;
        self.uncertain |= job.uncertain;
        self.steps = job.steps;
        self.status = Some(0);
        ShellFlow::Next
    }

    /// Runs the `wait` builtin in the forms `wait`, `wait $!` and `wait -n`.
    pub(super) fn run_wait(
        &mut self,
        arguments: &[Argument],
        position: CommandPosition,
    ) -> ShellFlow {
        // Traps run immediately during `wait`.
        self.longest = super::Span::ZERO;
        self.status = Some(0);
        if arguments.iter().any(|arg| arg.as_deref() == Some("-n")) {
            let first = (0..self.jobs.len()).min_by_key(|index| self.jobs[*index].exit_time());
            return first.map_or(ShellFlow::Next, |first| self.wait_for_job(first, position));
        }
        let pids: Option<Vec<usize>> =
            arguments.iter().map(|arg| arg.as_deref()?.parse().ok()).collect();
        let pids = pids.filter(|pids| !pids.is_empty());
        for pid in pids.iter().flatten() {
            let Some(job) = self.jobs.iter().position(|job| job.pid == *pid) else {
                self.status = Some(127);
                continue;
            };
            let flow = self.wait_for_job(job, CommandPosition { is_condition: true, ..position });
            if flow != ShellFlow::Next {
                return flow;
            }
        }
        if pids.is_some() {
            return self.apply_errexit(position);
        }
        while !self.jobs.is_empty() {
            let flow = self.wait_for_job(0, CommandPosition { is_condition: true, ..position });
            if flow != ShellFlow::Next {
                return flow;
            }
        }
        // There was no PID argument, or it was unknown.
        self.status = arguments.is_empty().then_some(0);
        ShellFlow::Next
    }

    fn wait_for_job(&mut self, job: usize, position: CommandPosition) -> ShellFlow {
        let PossibleExit { after, termination, .. } = self.jobs.remove(job).exit;
        match termination {
            Termination::Exits(code) => {
                self.elapsed = self.elapsed.max(after);
                self.status = Some(code);
                self.apply_errexit(position)
            }
            Termination::Never | Termination::Unknown => ShellFlow::End(termination),
        }
    }

    /// Runs `kill $!` or `kill -0 $!`. Returns false if the target is not a background job.
    pub(super) fn run_kill(&mut self, arguments: &[Argument]) -> bool {
        let words = || arguments.iter().flatten().map(String::as_str);
        let pid = words().next_back().and_then(|arg| arg.parse::<usize>().ok());
        let job = self.jobs.iter_mut().find(|job| Some(job.pid) == pid);
        let Some(job) = job else { return false };
        let runs = job.exit_time() > self.elapsed;
        let signal = words().next().unwrap_or_default();
        // Counts as a state change, because polling again may give a different result.
        self.changes += 1;
        if runs && signal != "-0" {
            let hard = ["-9", "-KILL", "-SIGKILL"].contains(&signal);
            let termination = Termination::Exits(if hard { KILLED } else { super::TERMINATED });
            job.exit = PossibleExit { after: self.elapsed, termination, depends_on: None };
        }
        self.status = Some(i32::from(!runs));
        true
    }
}

impl BackgroundJob {
    fn exit_time(&self) -> super::Span {
        match self.exit.termination {
            Termination::Exits(_) => self.exit.after,
            Termination::Never | Termination::Unknown => super::Span::MAX,
        }
    }
}
