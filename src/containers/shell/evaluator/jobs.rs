//! Subshells, pipelines, command substitutions and background jobs.

use std::sync::Arc;

use super::invocation::PIPEFAIL;
use super::{Frame, Shell, error};
use crate::command::{Context, Input, Outcome, Step, Stop};
use crate::grammar::Node;
use crate::host::{Pid, signals};
use crate::limits::{MAX_PROCESSES, MAX_VARIABLE_BYTES, PIPE_BYTES};
use crate::process_table::Body;
use crate::streams::Descriptor;

/// The file descriptor from which the shell reads the output of a command substitution. Its number is too
/// high for a redirection to refer to.
const CAPTURE_FD: u16 = 256;

#[derive(Clone, Debug)]
pub(super) struct Job {
    number: u64,
    pids: Vec<Pid>,
    text: Arc<str>,
}

/// The state of a running `wait` builtin.
#[derive(Clone, Debug)]
pub(super) struct Waiting {
    pids: Vec<Pid>,
    /// Whether `-n` was given, so that the exit of any one job ends the wait.
    is_for_any: bool,
    /// Whether `wait` was given any job or process ID. Without operands, it exits with 0.
    has_operands: bool,
}

fn is_running(cx: &Context, pids: &[Pid]) -> bool {
    cx.table.live().any(|process| pids.contains(&process.pid))
}

impl Shell {
    fn subshell(&self, cx: &mut Context, node: Node) -> Box<Self> {
        Box::new(Self {
            scope: self.scope.clone(),
            stack: vec![(Frame::Run(node), self.is_tested)],
            // A subshell inherits the job list, so that `kill $(jobs -p)` works.
            jobs: self.jobs.clone(),
            last_job: self.last_job,
            random: cx.random_seed(),
            ..Self::default()
        })
    }

    fn start_pipeline(
        &self,
        cx: &mut Context,
        nodes: &[Node],
        is_background: bool,
    ) -> Result<Vec<Pid>, Stop> {
        let has_job_control = cx.current().is_interactive;
        let mut input = is_background.then_some(Descriptor::Null);
        let mut pids = Vec::new();
        for (index, mut node) in nodes.iter().enumerate() {
            if let Node::Subshell(inner) = node {
                node = inner;
            }
            let pipe = (index + 1 < nodes.len()).then(|| cx.pipe());
            let shell = self.subshell(cx, node.clone());
            let child = cx.fork(Body::Shell(shell))?;
            child.env.descriptors.extend(input.map(|input| (0, input)));
            child.env.descriptors.extend(pipe.map(|pipe| (1, Descriptor::Writer(pipe))));
            input = pipe.map(Descriptor::Reader);
            pids.push(child.pid);
            child.is_in_background_job |= is_background;
            if is_background && has_job_control {
                child.group = pids[0];
            } else if is_background {
                child
                    .env
                    .traps
                    .extend([signals::INT, signals::QUIT].map(|signal| (signal, Arc::default())));
            }
        }
        Ok(pids)
    }

    pub(super) fn start_foreground(
        &mut self,
        cx: &mut Context,
        nodes: &[Node],
    ) -> Result<(), Stop> {
        let pids = self.start_pipeline(cx, nodes, false)?;
        self.push(Frame::Check);
        self.push(Frame::Children(pids));
        Ok(())
    }

    pub(super) fn await_children(&mut self, cx: &mut Context, pids: Vec<Pid>) -> Step {
        if is_running(cx, &pids) {
            self.push(Frame::Children(pids));
            return Step::Wait(None);
        }
        let codes = pids.into_iter().filter_map(|pid| cx.flagged_exit_code(pid));
        let status = codes.fold(0, |before, code| {
            if code & 0xff == 0 && before != 0 && self.has_option(PIPEFAIL) { before } else { code }
        });
        self.finish(status)
    }

    pub(super) fn start_substitution(&mut self, cx: &mut Context, body: Node) -> Outcome {
        let (pipe, mut shell) = (cx.pipe(), self.subshell(cx, body));
        // Only dash inherits `set -e` in a command substitution, and it does so even inside a condition.
        shell.set_option('e', self.scope.is_dash() && self.has_option('e'));
        shell.stack.iter_mut().for_each(|(_, is_tested)| *is_tested &= !self.scope.is_dash());
        let child = cx.fork(Body::Shell(shell))?;
        child.env.descriptors.insert(1, Descriptor::Writer(pipe));
        self.push(Frame::Capture(child.pid, Vec::new()));
        cx.set_descriptor(CAPTURE_FD, Some(Descriptor::Reader(pipe)));
        Ok(Step::Continue)
    }

    pub(super) fn capture(&mut self, cx: &mut Context, pid: Pid, mut output: Vec<u8>) -> Outcome {
        let mut input = cx.read_from(CAPTURE_FD, Some(PIPE_BYTES));
        while let Input::Data(bytes) = input {
            output.extend(bytes);
            input = cx.read_from(CAPTURE_FD, Some(PIPE_BYTES));
        }
        let is_open = input == Input::Pending && cx.current().abandon.is_none();
        if output.len() <= MAX_VARIABLE_BYTES && (is_open || is_running(cx, &[pid])) {
            self.push(Frame::Capture(pid, output));
            return Ok(Step::Wait(None));
        }
        cx.set_descriptor(CAPTURE_FD, None);
        super::variables::check_size(output.len())?;
        let text = String::from_utf8_lossy(&output).replace('\0', "");
        self.substitutions
            .push((text.trim_end_matches('\n').into(), cx.flagged_exit_code(pid).unwrap_or(0)));
        Ok(Step::Continue)
    }

    pub(super) fn start_job(
        &mut self,
        cx: &mut Context,
        node: &Node,
        text: Arc<str>,
    ) -> Result<(), Stop> {
        let nodes = if let Node::Pipe(nodes) = node { nodes } else { std::slice::from_ref(node) };
        let pids = self.start_pipeline(cx, nodes, true)?;
        if cx.current().is_interactive || self.jobs.len() > MAX_PROCESSES {
            self.jobs.retain(|job| is_running(cx, &job.pids));
        }
        self.last_job = pids.last().copied();
        self.jobs.push(Job {
            number: self.jobs.last().map_or(1, |job| job.number + 1),
            pids,
            text,
        });
        self.scope.status = 0;
        Ok(())
    }

    fn find_job(&self, name: &str) -> Result<&Job, Stop> {
        let job = match name {
            "" | "%" | "+" => self.jobs.last(),
            "-" => self.jobs.iter().nth_back(1),
            _ => self
                .jobs
                .iter()
                .rfind(|job| name.parse() == Ok(job.number) || job.text.starts_with(name)),
        };
        job.ok_or_else(|| error(format!("%{name}: no such job")))
    }

    /// Replaces each job ID such as `%1` with the job's process IDs, for `kill`.
    pub(super) fn resolve_jobs(
        &self,
        cx: &Context,
        arguments: &[String],
    ) -> Result<Vec<String>, Stop> {
        let mut resolved = Vec::new();
        for argument in arguments {
            let Some(name) = argument.strip_prefix('%') else {
                resolved.push(argument.clone());
                continue;
            };
            let pids = &self.find_job(name)?.pids;
            let members = cx
                .table
                .live()
                .filter(|process| pids.contains(&process.pid) || pids[0] == process.group);
            resolved.extend(members.map(|process| process.pid.to_string()));
            resolved.extend((!is_running(cx, pids)).then(|| pids[0].to_string()));
        }
        Ok(resolved)
    }

    pub(super) fn list_jobs(&self, cx: &mut Context, arguments: &[String]) -> Result<i32, Stop> {
        cx.has_effect = true;
        let running: Vec<&Job> = self.jobs.iter().filter(|job| is_running(cx, &job.pids)).collect();
        for (index, Job { number, pids, text }) in running.iter().enumerate() {
            let mark = ['+', '-', ' '][(running.len() - 1 - index).min(2)];
            match arguments.join(" ").as_str() {
                "" => cx.print(format!("[{number}]{mark}  {:<27}{text}\n", "Running")),
                "-l" => {
                    cx.print(format!("[{number}]{mark}  {} {:<22}{text}\n", pids[0], "Running"))
                }
                "-p" => cx.print(format!("{}\n", pids[0])),
                other => return Err(cx.unsupported(other)),
            }
        }
        Ok(0)
    }

    pub(super) fn start_wait(&mut self, cx: &mut Context, arguments: &[String]) -> Outcome {
        let is_for_any = arguments.first().is_some_and(|first| first == "-n");
        let operands = &arguments[is_for_any.into()..];
        let mut pids = Vec::new();
        for operand in operands {
            match operand.strip_prefix('%') {
                Some(name) => pids.extend(&self.find_job(name)?.pids),
                None => pids.push(super::builtins::number(operand)?),
            }
        }
        if operands.is_empty() {
            pids.extend(self.jobs.iter().flat_map(|job| &job.pids));
        }
        pids.retain(|pid| {
            cx.table.process(*pid).is_none_or(|child| child.parent == cx.current().pid)
        });
        self.push(Frame::Wait(Waiting { pids, is_for_any, has_operands: !operands.is_empty() }));
        Ok(Step::Continue)
    }

    pub(crate) fn is_in_wait(&self) -> bool {
        matches!(self.stack.last(), Some((Frame::Wait(_), _)))
    }

    pub(super) fn continue_wait(&mut self, cx: &mut Context, mut waiting: Waiting) -> Step {
        if let Some(&ended) =
            waiting.pids.iter().find(|pid| waiting.is_for_any && !is_running(cx, &[**pid]))
        {
            waiting.pids = vec![ended];
        }
        if is_running(cx, &waiting.pids) {
            self.push(Frame::Wait(waiting));
            return Step::Wait(None);
        }
        self.jobs.retain(|job| job.pids.last().is_none_or(|pid| !waiting.pids.contains(pid)));
        let code = waiting.pids.last().and_then(|pid| cx.current().exit_codes.get(pid)).copied();
        self.finish(if waiting.has_operands || waiting.is_for_any {
            code.unwrap_or(127)
        } else {
            0
        })
    }
}
