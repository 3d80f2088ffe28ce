//! Finds the commands of a run that failed.

use crate::Run;
use crate::api::{Kind, Object};
use crate::kernel::OrderedSet;
use crate::observe::{FactId, FactKind};
use crate::wire::{FaultEffect, Note};

use super::{ControlPlaneOutage, control_plane_outage};

/// How a command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandFailure {
    /// kubectl or etcdctl returned this error.
    Answer(String),
    /// A disk or file step, such as a restore, had no effect. Holds the ID of the recorded fact that explains
    /// why.
    Step(FactId),
}

/// The failed commands of a run without expectations, where every rejection is unexpected.
///
/// Errors about a namespace missing from the files are skipped: it is usually created separately, a warning
/// was already shown, and affected workloads fail anyway. They do count if nothing was accepted, or if the
/// files create the namespace too late.
pub fn failed_commands(run: &Run) -> impl Iterator<Item = CommandFailure> {
    let observation = run.seen().filter(|_| run.plan().is_bare);
    let exists = |object: &Object| {
        observation.is_some_and(|observation| {
            observation.model.get(object.kind(), &object.key()).is_some()
        })
    };
    let any_applied = run.plan().objects.iter().any(exists);
    let namespaces =
        run.plan().objects.iter().filter(|namespace| namespace.kind() == Kind::Namespace);
    // A scenario has no implicit expectation that would miss a workload or a Service.
    let needed = run.plan().objects.iter().filter(|object| {
        run.plan().expect.is_empty()
            && (object.pod_spec().is_some() || object.kind() == Kind::Service)
    });
    let in_files: OrderedSet<&str> = (namespaces.map(|namespace| namespace.meta().name.as_str()))
        .chain(needed.map(|object| object.meta().namespace.as_str()))
        .collect();
    observation.into_iter().flat_map(|observation| observation.facts.iter()).filter_map(
        move |(id, fact)| {
            if let FactKind::Noted(Note::Fault { effect: FaultEffect::Fails, name, .. }) =
                &fact.what
            {
                // A restore completes when the missing machines come back.
                let is_done = *name == "snapshot_minority"
                    && control_plane_outage(run) != Some(ControlPlaneOutage::Writes);
                return (!is_done).then_some(CommandFailure::Step(id));
            }
            let FactKind::Noted(Note::Kubectl { command, outcome: Some(Err(error)) }) = &fact.what
            else {
                return None;
            };
            // A `request` step replays a client request, and conflicts are normal for clients.
            if command.split(' ').nth(1).is_some_and(|path| path.starts_with("/api")) {
                return None;
            }
            let was_warned = |line: &&str| {
                let namespace = line.strip_prefix("namespaces \"");
                let namespace = namespace.and_then(|rest| rest.strip_suffix("\" not found"));
                any_applied && namespace.is_some_and(|namespace| !in_files.contains(namespace))
            };
            let lines: Vec<&str> = error.lines().filter(|line| !was_warned(line)).collect();
            (!lines.is_empty()).then(|| CommandFailure::Answer(lines.join("; ")))
        },
    )
}
