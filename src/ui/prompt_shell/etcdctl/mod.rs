//! Runs etcdctl as a process in the student's shell.
//!
//! Each command is journaled as an `etcdctl` or `snapshot_save` step, and prints what that step receives.

mod arguments;
mod output;

use std::sync::Arc;

use prova_shell::files::absolute_path;
use prova_shell::{Pid, Stream};
use prova_user_commands::EtcdctlOutput;

use crate::kernel::{SimTime, Span};
use crate::runner::{Timeline, UserAction};
use crate::scenario::load::parse_action;
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;
use crate::wire::etcd::{EtcdResponse, member_number};
use crate::wire::etcdctl_commands::EtcdctlCommandLine;

use super::Workstation;
use super::programs::{Job, Program, Turn};
use arguments::{Arguments, BAD_ARGUMENTS, BAD_CONNECTION, INTERRUPTED, INVALID_INPUT, error};
use output::{EndpointStatus, client_url};

const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
/// How far a command that does not end moves the clock, so that its first lines appear with a paused clock.
const CONNECT_TIME: Span = Span::millis(100);
/// The sections of a transaction, as `txn --interactive` asks for them.
const TXN_PROMPTS: [&str; 3] =
    ["compares:\n", "success requests (get, put, del):\n", "failure requests (get, put, del):\n"];

#[derive(Debug)]
pub(super) struct EtcdctlProcess {
    pid: Pid,
    cwd: String,
    args: Arguments,
    /// The endpoints as they were typed.
    endpoints: Vec<String>,
    /// The member at each endpoint. Empty for the default endpoint, where the step chooses a member.
    members: Vec<u64>,
    input: Vec<u8>,
    prompt_count: usize,
    step: Option<RunningStep>,
}

#[derive(Debug)]
pub(super) struct RunningStep {
    text: String,
    started_at: SimTime,
    /// The IDs of its commands in the cluster's etcdctl log: one per endpoint for `endpoint status` and
    /// `defrag`, otherwise one.
    ids: Vec<u64>,
    /// The last output of each command that has ended.
    exits: Vec<Option<Arc<EtcdctlOutput>>>,
    /// How many entries of the cluster's log of etcdctl output this process has read.
    log_position: usize,
}

impl EtcdctlProcess {
    /// The step, if it would otherwise keep running without this process.
    pub(super) fn into_endless_step(self) -> Option<RunningStep> {
        self.step.filter(|_| self.args.is_endless())
    }
}

impl RunningStep {
    /// Reads the new log entries. Returns what a command that keeps running has printed.
    fn read_log(&mut self, timeline: &Timeline) -> String {
        let (log, mut text) = (timeline.run().sim().world().etcdctl_log(), String::new());
        for (id, entry) in log.from(self.log_position.min(log.len())) {
            let Some(index) = self.ids.iter().position(|other| other == id) else { continue };
            match &**entry {
                EtcdctlOutput::Started => {}
                EtcdctlOutput::Events(events) => {
                    text.extend(events.iter().map(output::format_event))
                }
                EtcdctlOutput::Line(line) => text.extend([line, "\n"]),
                EtcdctlOutput::Exited(..) => self.exits[index] = Some(entry.clone()),
            }
        }
        self.log_position = log.len();
        text
    }

    fn has_ended(&self) -> bool {
        self.exits.iter().all(Option::is_some)
    }
}

/// The member that listens at an endpoint, such as `https://etcd-2:2379` or `cp-2:2379`. The loopback address
/// stands for the first machine.
fn member_at(endpoint: &str, timeline: &Timeline) -> Option<u64> {
    let world = timeline.run().sim().world();
    let host = endpoint.split_once("://").map_or(endpoint, |(_, host)| host).trim_end_matches('/');
    let host = host.strip_suffix(":2379").unwrap_or(host).trim_matches(['[', ']']);
    let has_address = |name: &str| world.runtime(name).is_some_and(|node| *node.address() == *host);
    let host = world.node_names().find(|name| has_address(name)).map_or(host, |name| name.as_str());
    let number = match host.strip_prefix("etcd-").or(host.strip_prefix("cp-")) {
        Some(number) => number.parse().ok()?,
        None if ["127.0.0.1", "localhost", "::1"].contains(&host) => 1,
        None => return None,
    };
    (1..=world.etcd().len() as u64).contains(&number).then_some(number)
}

impl Workstation {
    pub(super) fn start_etcdctl(&mut self, job: &mut Job, timeline: &Timeline) -> Turn {
        if self.is_incident {
            return Turn::Fail(1, ShellText::NoEtcdctlInIncident.text(self.lang).to_owned());
        } else if !self.admit_command() {
            return Turn::Blocked;
        }
        let variable = |name: &str| {
            let set = job.command.env.iter().find(|(key, value)| key == name && !value.is_empty());
            set.map(|(_, value)| value.as_str())
        };
        if let Some(version) = variable("ETCDCTL_API").filter(|version| *version != "3") {
            return Turn::NotSimulated(format!("ETCDCTL_API={version}"));
        }
        let args = match Arguments::parse(job.args()) {
            Ok(Some(args)) => args,
            Ok(None) => {
                let help =
                    ShellText::EtcdctlHelp.fill(self.lang, &[("commands", arguments::usage())]);
                self.table.external_output(job.pid, Stream::Stdout, (help + "\n").as_bytes());
                return Turn::Exit(0);
            }
            Err(turn) => return turn,
        };
        let etcd = timeline.run().sim().world().etcd();
        let cluster: Vec<u64> =
            (1..).zip(etcd).filter(|(_, member)| !member.is_removed()).map(|(id, _)| id).collect();
        if cluster.is_empty() {
            return Turn::Fail(1, ShellText::NoEtcd.text(self.lang).to_owned());
        }
        let urls: Vec<String> = cluster.into_iter().map(client_url).collect();
        let typed =
            args.value("--endpoints").or(variable("ETCDCTL_ENDPOINTS")).unwrap_or(DEFAULT_ENDPOINT);
        let endpoints = if args.has("--cluster") {
            urls.clone()
        } else {
            typed.split(',').map(str::to_owned).collect()
        };
        let members =
            endpoints.iter().map(|endpoint| member_at(endpoint, timeline).ok_or(endpoint));
        let mut members = match members.collect::<Result<Vec<u64>, _>>() {
            Ok(members) => members,
            Err(endpoint) => {
                let values = [("endpoint", endpoint.clone()), ("endpoints", urls.join(","))];
                return Turn::Fail(1, ShellText::NoEtcdMember.fill(self.lang, &values));
            }
        };
        if matches!(&endpoints[..], [only] if only.contains("127.0.0.1") || only.contains("localhost"))
        {
            members.clear();
        }
        job.program = Program::Etcdctl(Box::new(EtcdctlProcess {
            pid: job.pid,
            cwd: job.command.cwd.clone(),
            args,
            endpoints,
            members,
            input: Vec::new(),
            prompt_count: 0,
            step: None,
        }));
        Turn::Active
    }

    pub(super) fn run_etcdctl(
        &mut self,
        process: &mut EtcdctlProcess,
        timeline: &mut Timeline,
    ) -> Turn {
        let Some(step) = &mut process.step else {
            let started = if process.args.command == "snapshot save" {
                self.save_snapshot(process, timeline)
            } else {
                self.read_step_text(process)
                    .and_then(|text| self.start_step(process, &text, timeline))
            };
            return started.unwrap_or_else(|turn| turn);
        };
        if timeline.run().now() < step.started_at {
            // `rewind` has undone the step.
            return Turn::Exit(1);
        }
        let text = step.read_log(timeline);
        if !text.is_empty() {
            self.table.external_output(process.pid, Stream::Stdout, text.as_bytes());
            return Turn::Active;
        } else if !step.has_ended() {
            return Turn::Blocked;
        }
        let exits: Vec<_> = step.exits.drain(..).flatten().collect();
        self.print_result(process, &exits, timeline)
    }

    /// Returns the text of the step, once the standard input that the command needs has been read.
    fn read_step_text(&mut self, process: &mut EtcdctlProcess) -> Result<String, Turn> {
        let EtcdctlProcess { pid, args, input, members, prompt_count, .. } = process;
        let lacks_value =
            args.command == "put" && args.operands.len() == 1 && !args.has("--ignore-value");
        if !lacks_value && args.command != "txn" {
            return Ok(args.step_text(members));
        }
        let (bytes, has_ended) = self.table.external_stdin(*pid);
        let mut waiting = if bytes.is_empty() { Turn::Blocked } else { Turn::Active };
        input.extend(bytes);
        let text = String::from_utf8_lossy(input);
        let sections = text.lines().filter(|line| line.trim().is_empty()).count();
        while args.has("--interactive") && *prompt_count < TXN_PROMPTS.len().min(sections + 1) {
            self.table.external_output(*pid, Stream::Stdout, TXN_PROMPTS[*prompt_count].as_bytes());
            (*prompt_count, waiting) = (*prompt_count + 1, Turn::Active);
        }
        if !has_ended && (lacks_value || sections < TXN_PROMPTS.len()) {
            Err(waiting)
        } else if text.as_bytes() != input.as_slice() {
            Err(Turn::NotSimulated(format!("{} < BINARY", args.command)))
        } else if lacks_value && text.is_empty() {
            Err(error(BAD_ARGUMENTS, arguments::PUT_NEEDS_VALUE))
        } else if lacks_value {
            args.operands.push(text.into_owned());
            Ok(args.step_text(members))
        } else if sections < TXN_PROMPTS.len() {
            Err(error(INVALID_INPUT, "EOF"))
        } else {
            Ok(format!("{}\n{text}", args.step_text(members)))
        }
    }

    /// Journals the step, and runs the cluster until the command ends, which its timeout bounds.
    fn start_step(
        &mut self,
        process: &mut EtcdctlProcess,
        text: &str,
        timeline: &mut Timeline,
    ) -> Result<Turn, Turn> {
        let EtcdctlProcess { args, endpoints, .. } = &*process;
        // A step has no `--`, and would take such an operand for a flag.
        if let Some(operand) = args.operands.iter().find(|operand| operand.starts_with("--")) {
            return Err(Turn::NotSimulated(format!(
                "{} -- {}",
                args.command,
                operand.lines().next().unwrap_or_default()
            )));
        }
        let code = if args.command == "txn" { INVALID_INPUT } else { BAD_ARGUMENTS };
        let text = text.parse::<EtcdctlCommandLine>().map_err(|why| error(code, why))?.text;
        let log_position = timeline.run().sim().world().etcdctl_log().len();
        self.journal_step("etcdctl", &text, timeline)?;
        let log = timeline.run().sim().world().etcdctl_log().from(log_position);
        let starts = log.filter(|(_, entry)| matches!(**entry, EtcdctlOutput::Started));
        let mut ids: Vec<u64> = starts.map(|(id, _)| *id).collect();
        // Steps of the scenario that are due at the same time have started first.
        let count =
            if ["endpoint status", "defrag"].contains(&args.command) { endpoints.len() } else { 1 };
        ids.drain(..ids.len().saturating_sub(count));
        let (started_at, exits) = (timeline.run().now(), vec![None; ids.len()]);
        let mut step = RunningStep { text, started_at, ids, exits, log_position };
        if args.is_endless() {
            timeline.seek((started_at + CONNECT_TIME).min(timeline.end()));
        }
        while !args.is_endless() && !step.has_ended() && timeline.forward() {
            step.read_log(timeline);
        }
        process.step = Some(step);
        Ok(Turn::Active)
    }

    fn journal_step(
        &mut self,
        name: &str,
        argument: &str,
        timeline: &mut Timeline,
    ) -> Result<(), Turn> {
        if timeline.run().now() >= timeline.end() {
            return Err(Turn::Fail(1, ShellText::RunHasEnded.text(self.lang).to_owned()));
        }
        let words = format!("{name}({argument:?})");
        let action = parse_action(&words, self.lang).map_err(|why| error(BAD_ARGUMENTS, &why))?;
        self.branches.extend(timeline.act_on_new_branch(UserAction::new(action, words)));
        Ok(())
    }

    /// Journals the Ctrl-C of each `watch` and `lease keep-alive` whose process has ended.
    pub(super) fn stop_interrupted_steps(&mut self, timeline: &mut Timeline) {
        for mut step in std::mem::take(&mut self.interrupted_steps) {
            // The newest command with this text will end, so its process takes over this one.
            let running = self.jobs.values_mut().filter_map(|job| {
                let Program::Etcdctl(process) = &mut job.program else { return None };
                process
                    .step
                    .as_mut()
                    .filter(|other| other.text == step.text && other.ids > step.ids)
            });
            if let Some(newest) = running.max_by_key(|other| other.started_at) {
                std::mem::swap(&mut newest.ids, &mut step.ids);
            }
            // After the end of the run there is nothing left to stop.
            let _ = self.journal_step("etcdctl", &format!("{} --for=0s", step.text), timeline);
        }
    }

    /// Simplified: the step saves the first running member, whatever the endpoint. The data stays in the run,
    /// and the file only names the step that restores it.
    fn save_snapshot(
        &mut self,
        process: &EtcdctlProcess,
        timeline: &mut Timeline,
    ) -> Result<Turn, Turn> {
        let name = process.args.operands.concat();
        if process.endpoints.len() > 1 {
            let endpoints = process.endpoints.join(" ");
            let message = format!(
                "snapshot must be requested to one selected node, not multiple [{endpoints}]"
            );
            return Err(error(INTERRUPTED, &message));
        }
        let path = absolute_path(&process.cwd, &name);
        if !self.ensure_loaded(&path) {
            return Ok(Turn::Blocked);
        }
        self.journal_step("snapshot_save", &name, timeline)?;
        let (run, now) = (timeline.run(), timeline.run().now());
        if run.active_faults().snapshot_time(&name) != Some(now) {
            return Err(error(INTERRUPTED, "context deadline exceeded"));
        }
        let content = format!("snapshot_restore({name:?})\n");
        self.files.write(&path, content.as_bytes(), now).map_err(|why| {
            let why = why.to_string().to_lowercase();
            error(INTERRUPTED, &format!("could not open {name}.part (open {name}.part: {why})"))
        })?;
        self.table.external_output(
            process.pid,
            Stream::Stdout,
            format!("Snapshot saved at {name}\n").as_bytes(),
        );
        Ok(Turn::Exit(0))
    }

    fn print_result(
        &mut self,
        process: &EtcdctlProcess,
        exits: &[Arc<EtcdctlOutput>],
        timeline: &Timeline,
    ) -> Turn {
        let EtcdctlProcess { pid, args, endpoints, .. } = process;
        let (mut stdout, mut errors, mut statuses) = (String::new(), Vec::new(), Vec::new());
        for (endpoint, exit) in endpoints.iter().zip(exits) {
            let EtcdctlOutput::Exited(answer, response) = &**exit else { continue };
            match (answer, response) {
                (Ok(_), Some(EtcdResponse::Status(status))) => {
                    let mut etcd = timeline.run().sim().world().etcd();
                    let member =
                        etcd.find(|member| member_number(member.id().0) == status.header.member_id);
                    let info = member.and_then(|member| member.store().member(member.id().0));
                    statuses.push(EndpointStatus {
                        endpoint,
                        status,
                        is_learner: info.is_some_and(|info| info.learner),
                    });
                }
                (Ok(_), Some(EtcdResponse::Defragment(_))) => {
                    stdout += &format!("Finished defragmenting etcd member[{endpoint}]\n");
                }
                (Ok(answer), Some(response)) => {
                    stdout += &output::format_response(args, response, answer)
                }
                (Ok(answer), None) => stdout += &format!("{answer}\n"),
                (Err(answer), _) => {
                    let why = answer.trim_start_matches("Error: ");
                    errors.push(match args.command {
                        "endpoint status" => {
                            format!("Failed to get the status of endpoint {endpoint} ({why})")
                        }
                        "defrag" => format!("Failed to defragment etcd member[{endpoint}] ({why})"),
                        "move-leader" if why.starts_with("no leader endpoint") => {
                            let message =
                                format!("no leader endpoint given at [{}]", endpoints.join(" "));
                            return error(BAD_ARGUMENTS, &message);
                        }
                        _ => answer.replace("; Error: ", "\nError: "),
                    });
                }
            }
        }
        if args.command == "endpoint status" {
            stdout = output::format_statuses(args.format, &statuses);
        }
        self.table.external_output(*pid, Stream::Stdout, stdout.as_bytes());
        let code = match args.command {
            "watch" => INTERRUPTED,
            "lease keep-alive" | "lease timetolive" | "lease list" => BAD_CONNECTION,
            _ => 1,
        };
        if errors.is_empty() { Turn::Exit(0) } else { Turn::Fail(code, errors.join("\n")) }
    }
}
