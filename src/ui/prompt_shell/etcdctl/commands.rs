//! Runs the commands that end by themselves, with one step for each request that the real program sends.
//!
//! Source: etcd-io/etcd v3.7.1:etcdctl/ctlv3/command/{ep,defrag,del,member,move_leader,snapshot}_command.go.

use prova_shell::Stream;
use prova_shell::files::absolute_path;

use crate::Workstation;
use crate::kernel::Span;
use crate::programs::Turn;
use crate::runner::Timeline;
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;
use crate::wire::etcd::{EtcdResponse, StatusResponse};

use super::arguments::{BAD_ARGUMENTS, Format, INTERRUPTED, error};
use super::output::{self, EndpointHealth, EndpointStatus, MINOR_VERSION, format_duration};
use super::{Endpoint, EtcdctlProcess, Reply, RunningStep, with_endpoints};

/// How long `del` waits before it deletes a range without `--range`.
const RANGE_DELETE_DELAY: Span = Span::secs(2);
/// The quota of a member whose `quota-backend-bytes` is 0.
const DEFAULT_QUOTA_BYTES: u64 = 2 << 30;

/// One run of a command. The clock moves until the command ends, which the timeout of each request bounds.
pub(super) struct Command<'a> {
    pub(super) workstation: &'a mut Workstation,
    pub(super) timeline: &'a mut Timeline,
    pub(super) process: &'a EtcdctlProcess,
}

impl Command<'_> {
    /// `text` is the step of a command that sends only one request.
    pub(super) fn run(&mut self, text: &str) -> Result<Turn, Turn> {
        let args = &self.process.args;
        match (args.command, &args.operands[..]) {
            ("endpoint status", _) => return self.endpoint_status(),
            ("endpoint health", _) => return self.endpoint_health(),
            ("defrag", _) => return self.defragment(),
            ("move-leader", _) => return self.move_leader(),
            ("snapshot save", [name]) => return self.save_snapshot(name),
            ("member list", _) if args.value("--consistency") == Some("s") => {
                return self.list_local_members();
            }
            // Simplified: the delay cannot be interrupted, because it takes no real time.
            ("del", [key, end]) if !args.has("--range") => {
                self.print(Stream::Stderr, &format!(
                    "Warning: Keys between {key:?} and {end:?} will be deleted. Please interrupt the command \
                     within next 2 seconds to cancel. You can provide `--range` flag to avoid the delay.\n"
                ));
                let deadline = self.timeline.run().now() + RANGE_DELETE_DELAY;
                self.timeline.seek(deadline.min(self.timeline.end()));
            }
            _ => {}
        }
        let reply = self.request(text, &[])?;
        Ok(self.workstation.print_reply(self.process, &reply))
    }

    fn print(&mut self, stream: Stream, text: &str) {
        self.workstation.table.external_output(self.process.pid, stream, text.as_bytes());
    }

    fn wait(&mut self, mut steps: Vec<RunningStep>) -> Result<Vec<Reply>, Turn> {
        while steps.iter().any(|step| step.reply.is_none()) {
            if !self.timeline.forward() {
                return Err(Turn::Fail(
                    1,
                    ShellText::RunHasEnded.text(self.workstation.lang).to_owned(),
                ));
            }
            for step in &mut steps {
                step.read_log(self.timeline);
            }
        }
        Ok(steps.into_iter().filter_map(|step| step.reply).collect())
    }

    /// Sends a request to the first of the endpoints that answers.
    fn request(&mut self, text: &str, endpoints: &[Endpoint]) -> Result<Reply, Turn> {
        let step = self.workstation.start_step(&with_endpoints(text, endpoints), self.timeline)?;
        Ok(self.wait(vec![step])?.remove(0))
    }

    fn status(&mut self, endpoint: &Endpoint) -> Result<Result<StatusResponse, String>, Turn> {
        let reply = self.request("endpoint status", endpoint.alone())?;
        let Some(EtcdResponse::Status(status)) = &reply.response else {
            return Ok(Err(reply.error().to_owned()));
        };
        Ok(Ok(StatusResponse::clone(status)))
    }

    /// The endpoints that each get the request. `--cluster` reads the member list, and so needs a quorum.
    fn targets(&mut self) -> Result<Vec<Endpoint>, Turn> {
        let EtcdctlProcess { args, endpoints, .. } = self.process;
        if !args.has("--cluster") {
            return Ok(endpoints.clone());
        }
        let reply = self.request("member list", endpoints)?;
        let Some(EtcdResponse::Members(list)) = &reply.response else {
            let why = reply.error();
            return Err(error(
                1,
                &format!("failed to fetch endpoints from etcd cluster member list: {why}"),
            ));
        };
        let started = list.members.iter().filter(|member| member.started);
        Ok(started.map(|member| Endpoint::of_member(member.id)).collect())
    }

    fn endpoint_status(&mut self) -> Result<Turn, Turn> {
        let (targets, mut statuses) = (self.targets()?, Vec::new());
        for target in &targets {
            let endpoint = target.url.as_str();
            match self.status(target)? {
                Ok(status) => {
                    let mut etcd = self.timeline.run().sim().world().etcd().zip(1_u64..);
                    let Some((member, _)) = etcd.find(|(_, id)| *id == status.header.member_id)
                    else {
                        continue;
                    };
                    let is_learner =
                        member.store().member(member.id().0).is_some_and(|info| info.learner);
                    let quota = Some(member.config().store.quota_bytes).filter(|bytes| *bytes > 0);
                    let quota_bytes = quota.unwrap_or(DEFAULT_QUOTA_BYTES);
                    statuses.push(EndpointStatus { endpoint, status, is_learner, quota_bytes });
                }
                Err(why) => self.print(
                    Stream::Stderr,
                    &format!("Failed to get the status of endpoint {endpoint} ({why})\n"),
                ),
            }
        }
        self.print(Stream::Stdout, &output::format_statuses(self.process.args.format, &statuses));
        Ok(Turn::Exit(i32::from(statuses.len() < targets.len())))
    }

    /// An endpoint is healthy if a linearizable read succeeds and no alarm is active.
    fn endpoint_health(&mut self) -> Result<Turn, Turn> {
        let (targets, mut results) = (self.targets()?, Vec::new());
        let reads = targets.iter().map(|target| with_endpoints("get health", target.alone()));
        let steps = reads.map(|text| self.workstation.start_step(&text, self.timeline));
        let steps = steps.collect::<Result<_, _>>()?;
        for (target, read) in targets.iter().zip(self.wait(steps)?) {
            let error = if read.answer.is_err() {
                read.error().to_owned()
            } else {
                output::alarm_error(&self.request("alarm list", target.alone())?)
            };
            results.push(EndpointHealth {
                endpoint: &target.url,
                took: format_duration(read.took),
                error,
            });
        }
        let format = self.process.args.format;
        self.print(Stream::Stdout, &output::format_health(format, &results));
        results.retain(|result| !result.error.is_empty());
        for EndpointHealth { endpoint, error, .. } in
            results.iter().filter(|_| format == Format::Simple)
        {
            self.print(
                Stream::Stderr,
                &format!("{endpoint} is unhealthy: failed to commit proposal: {error}\n"),
            );
        }
        Ok(if results.is_empty() { Turn::Exit(0) } else { error(1, "unhealthy cluster") })
    }

    fn defragment(&mut self) -> Result<Turn, Turn> {
        let mut code = 0;
        for target in self.targets()? {
            let reply = self.request("defrag", target.alone())?;
            let text = format!("etcd member[{}]. took {}", target.url, format_duration(reply.took));
            if reply.answer.is_ok() {
                self.print(Stream::Stdout, &format!("Finished defragmenting {text}\n"));
            } else {
                self.print(
                    Stream::Stderr,
                    &format!("Failed to defragment {text}. ({})\n", reply.error()),
                );
                code = 1;
            }
        }
        Ok(Turn::Exit(code))
    }

    fn move_leader(&mut self) -> Result<Turn, Turn> {
        let process = self.process;
        for endpoint in &process.endpoints {
            let status = self.status(endpoint)?.map_err(|why| error(1, &why))?;
            if status.leader == status.header.member_id {
                let leader = Endpoint::of_member(status.leader);
                let reply = self.request(&process.args.step_text(), &[leader])?;
                return Ok(self.workstation.print_reply(process, &reply));
            }
        }
        Err(error(BAD_ARGUMENTS, &format!("no leader endpoint given at [{}]", process.urls())))
    }

    /// Simplified: no step sends a serializable `MemberList`, so this reads the list of the first member that
    /// reports its status, even if that is a learner.
    fn list_local_members(&mut self) -> Result<Turn, Turn> {
        for endpoint in &self.process.endpoints {
            let Ok(StatusResponse { header, .. }) = self.status(endpoint)? else { continue };
            let etcd = self.timeline.run().sim().world().etcd();
            let member = etcd.zip(1_u64..).find(|(_, id)| *id == header.member_id);
            if let Some(EtcdResponse::Members(list)) =
                member.map(|(member, _)| member.store().member_list())
            {
                self.print(
                    Stream::Stdout,
                    &output::format_members(&self.process.args, &header, &list.members),
                );
                return Ok(Turn::Exit(0));
            }
        }
        Err(error(1, "context deadline exceeded"))
    }

    /// Simplified: the real program waits for its endpoint without a timeout. If the endpoint answers, the step
    /// saves the first running member. The data stays in the run, and the file only names the step that restores it.
    fn save_snapshot(&mut self, name: &str) -> Result<Turn, Turn> {
        let [endpoint] = &self.process.endpoints[..] else {
            let message = "snapshot must be requested to one selected node, not multiple";
            return Err(error(INTERRUPTED, &format!("{message} [{}]", self.process.urls())));
        };
        let path = absolute_path(&self.process.cwd, name);
        if !self.workstation.ensure_loaded(&path) {
            return Ok(Turn::Blocked);
        }
        self.status(endpoint)?.map_err(|why| error(INTERRUPTED, &why))?;
        self.workstation.journal_step("snapshot_save", name, self.timeline)?;
        let now = self.timeline.run().now();
        if self.timeline.run().active_faults().snapshot_time(name) != Some(now) {
            return Err(error(INTERRUPTED, "context deadline exceeded"));
        }
        let content = format!("snapshot_restore({name:?})\n");
        self.workstation.files.write(&path, content.as_bytes(), now).map_err(|why| {
            let why = why.to_string().to_lowercase();
            error(INTERRUPTED, &format!("could not open {name}.part (open {name}.part: {why})"))
        })?;
        self.print(
            Stream::Stdout,
            &format!("Snapshot saved at {name}\nServer version {MINOR_VERSION}.0\n"),
        );
        Ok(Turn::Exit(0))
    }
}
