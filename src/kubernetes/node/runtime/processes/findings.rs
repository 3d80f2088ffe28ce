//! Collects the assumptions made about programs, and the features that could not be simulated, for the
//! verdict.

use prova_shell::{Event, Guess, GuessKind};

use crate::api::{Kind, ObjectKey, Pod, Str};
use crate::images::commands::{MainProgram, ProcessEnd, is_server};
use crate::kernel::Span;
use crate::runtime::Runtime;
use crate::runtime::container_process::CommandMode;
use crate::wire::cpu_waits::RequestCostEffect;
use crate::wire::cri::ContainerId;

use super::pod_processes::MAIN;

/// An assumption or an unsimulated feature in a container, which the verdict reports.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProgramFinding {
    /// The simulation continued based on an assumption.
    Assumed(Guess),
    /// A script's control flow depended on an assumption, so a failure of the script is inconclusive.
    ReliedOn(Str, Guess),
    /// The container with this name needed something that is not simulated.
    NotSimulated(Str, String),
    /// The script of the container with this name exited. The exit does not count as a failure,
    /// because the script may only lack something that the cluster dump omits.
    ExcusedExit(Str),
    /// Requests to this image took `cpu` each, which the scenario does not state.
    AssumedRequestCost { image: Str, cpu: Span, effect: RequestCostEffect },
    /// The shell's budget of steps delayed the requests of a script.
    DelayedRequests,
    /// The load tool with this name ran, and sent no request.
    UnsentLoad(&'static str),
}

/// Identifies a pod's controller, or the pod itself if it has no controller.
pub type WorkloadId = (Kind, ObjectKey);

pub(in crate::runtime) fn workload_of(pod: &Pod) -> WorkloadId {
    let meta = &pod.metadata;
    let (kind, name) =
        meta.controller().map_or((Kind::Pod, &meta.name), |owner| (owner.kind, &owner.name));
    (kind, ObjectKey::new(meta.namespace.clone(), name.clone()))
}

/// Whether a container's command can exit, inferred from its current state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandProgress {
    /// It is a known server, sleeps forever or is in an infinite loop.
    Endless,
    /// It is in a loop that ends on a condition.
    InLoop,
}

impl Runtime {
    /// Classifies a command that may never exit. Returns `None` if the container is not running, or if its
    /// command is neither known to be endless nor in a loop.
    pub fn command_progress(&self, id: ContainerId) -> Option<CommandProgress> {
        let process = self.containers.get(&id).filter(|process| process.is_running())?;
        let (catalog, image) = (&self.config.catalog, self.image_of(id)?);
        if process.mode != CommandMode::Evaluated {
            let is_known = image.main_program() != MainProgram::Unknown
                || is_server(catalog, image.container());
            return (is_known && process.model.runs_for.is_none())
                .then_some(CommandProgress::Endless);
        }
        // A script has no shell until its container has started.
        let shell = self.shell(id)?;
        let is_known = self.server_container(id).is_none_or(|program| is_server(catalog, program));
        if is_known && shell.table.never_completes(MAIN) {
            return Some(CommandProgress::Endless);
        }
        shell.table.is_in_while_loop(MAIN).then_some(CommandProgress::InLoop)
    }

    pub(in crate::runtime) fn record_finding(
        &mut self,
        id: ContainerId,
        finding: impl FnOnce(Str) -> ProgramFinding,
    ) {
        let Some((process, sandbox)) = self.process_and_sandbox(id) else { return };
        let spec = &sandbox.pod.spec;
        let is_ephemeral = usize::from(process.index.0)
            >= spec.init_containers.len() + spec.regular_containers().len();
        let is_proven = process.known_healthy && process.mode != CommandMode::Evaluated;
        let Some(container) = process.index.of(spec).filter(|_| !is_proven && !is_ephemeral) else {
            return;
        };
        let (workload, finding) = (workload_of(&sandbox.pod), finding(container.name.clone()));
        self.add_finding(workload, finding);
    }

    pub(in crate::runtime) fn add_finding(
        &mut self,
        workload: WorkloadId,
        finding: ProgramFinding,
    ) {
        self.processes.changes.get_or_insert_default().findings.push((workload, finding));
    }

    /// Records it if the shell's budget of steps has delayed the request that a container is sending.
    pub(super) fn record_delayed_request(&mut self, id: ContainerId) {
        if self.shell_mut(id).is_some_and(|shell| shell.table.take_delayed_request())
            && let Some((_, sandbox)) = self.process_and_sandbox(id)
        {
            let workload = workload_of(&sandbox.pod);
            self.add_finding(workload, ProgramFinding::DelayedRequests);
        }
    }

    pub(in crate::runtime) fn record_guess(
        &mut self,
        id: ContainerId,
        kind: GuessKind,
        subject: &str,
    ) {
        self.record_finding(id, |_| ProgramFinding::Assumed(Guess::new(kind, subject)));
    }

    /// Records a finding if the event reports an assumption or an unsimulated feature in a container's
    /// command, probes or hooks.
    pub(super) fn record_event(&mut self, id: ContainerId, event: &Event) {
        let is_described =
            self.containers.get(&id).is_some_and(|process| process.mode == CommandMode::Overridden);
        if is_described && super::sessions::session_of(event) == Some(MAIN) {
            return;
        }
        let is_automatic = |session| {
            session == MAIN
                || self.shell(id).is_some_and(|shell| {
                    shell.handlers.iter().any(|handler| handler.pid == session)
                })
        };
        if let Event::ProgramStarted { .. } = event
            && let Some(tool) = self.shell(id).and_then(|shell| shell.history.load_tool)
        {
            self.record_finding(id, |_| ProgramFinding::UnsentLoad(tool));
        } else if let Event::Assumed { guess, is_decisive, .. } = event {
            let guess = guess.clone();
            if guess.kind == GuessKind::Variable
                && let Some(shell) = self.shell_mut(id)
            {
                shell.has_guessed_variable = true;
            }
            self.record_finding(id, |name| {
                if *is_decisive {
                    ProgramFinding::ReliedOn(name, guess)
                } else {
                    ProgramFinding::Assumed(guess)
                }
            });
        } else if let Event::Skipped { session, what } | Event::NotSimulated { session, what } =
            event
            && is_automatic(*session)
        {
            self.record_finding(id, |name| {
                ProgramFinding::NotSimulated(
                    name,
                    Guess::new(GuessKind::Exit, &what.to_string()).subject,
                )
            });
        }
    }

    /// Records it if a container's command is a load tool.
    pub(in crate::runtime) fn record_load_tool(&mut self, id: ContainerId) -> Option<()> {
        let tool = self.image_of(id)?.load_tool()?;
        if self.containers.get(&id)?.can_start() {
            self.record_finding(id, |_| ProgramFinding::UnsentLoad(tool));
        }
        Some(())
    }

    /// Records that a script in a language such as Python does what its container's role suggests.
    pub(in crate::runtime) fn record_assumed_script(&mut self, id: ContainerId) -> Option<()> {
        let (process, sandbox) = self.process_and_sandbox(id)?;
        matches!(process.behavior.as_ref()?.end, ProcessEnd::Unknown(_)).then_some(())?;
        let image = self.image_of(id)?;
        let name = image
            .interpreter()
            .filter(|_| !self.is_exit_overridden(&sandbox.pod, image.container()))?;
        let ends = process.model.runs_for.is_some();
        self.record_guess(id, if ends { GuessKind::Exit } else { GuessKind::Server }, &name);
        Some(())
    }

    /// Records that an unknown program's successful exit or its duration was only assumed from its container's
    /// role, such as init container.
    pub(in crate::runtime) fn record_assumed_end(&mut self, id: ContainerId, kind: GuessKind) {
        let Some(((process, sandbox), image)) = self.process_and_sandbox(id).zip(self.image_of(id))
        else {
            return;
        };
        let container = image.container();
        if process.mode == CommandMode::Opaque
            && !process.terminating
            && image.main_program() == MainProgram::Unknown
            && image.interpreter().is_none()
            && !self.is_exit_overridden(&sandbox.pod, container)
        {
            let name = container.command.first().unwrap_or(&container.image).clone();
            self.record_guess(id, kind, &name);
        }
    }
}
