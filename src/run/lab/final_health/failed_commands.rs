//! Finds the commands of a run that failed.

use crate::api::{Kind, Object};
use crate::kernel::OrderedSet;
use crate::lab::Run;
use crate::observe::{FactId, FactKind};
use crate::wire::{FaultEffect, Note};

use super::{Halt, halt};

/// How a command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// kubectl or etcdctl answered with this error.
    Answer(String),
    /// A step that works on files and disks, such as a restore, did nothing: this fact tells why.
    Step(FactId),
}

/// The commands that failed in a run without expectations: there nobody expects a refusal.
///
/// A namespace that is not in the files is usually made elsewhere, and a note has said so before the
/// run; whatever lacks its pods because of it is red anyway. When nothing at all was accepted, or when
/// the files do make the namespace, only too late, it is a refusal like any other.
pub fn failed(run: &Run) -> impl Iterator<Item = Failure> {
    let seen = run.seen().filter(|_| run.plan().is_bare);
    let is_there = |object: &Object| {
        seen.is_some_and(|seen| seen.model.get(object.kind(), &object.key()).is_some())
    };
    let some_came = run.plan().objects.iter().any(is_there);
    let namespaces = run.plan().objects.iter().filter(|it| it.kind() == Kind::Namespace);
    let in_files: OrderedSet<&str> = namespaces.map(|it| it.meta().name.as_str()).collect();
    seen.into_iter().flat_map(|seen| seen.facts.iter()).filter_map(move |(id, fact)| {
        if let FactKind::Noted(Note::Fault { effect: FaultEffect::Fails, name, .. }) = &fact.what {
            // A restore is done when the machines that it lacked come back.
            let is_done = *name == "snapshot_minority" && halt(run) != Some(Halt::Writes);
            return (!is_done).then_some(Failure::Step(id));
        }
        let FactKind::Noted(Note::Kubectl { command, outcome: Some(Err(why)) }) = &fact.what else {
            return None;
        };
        // A `request` step repeats what a client sent, and clients meet conflicts in normal operation.
        if command.split(' ').nth(1).is_some_and(|path| path.starts_with("/api")) {
            return None;
        }
        let foretold = |line: &&str| {
            let namespace = line.strip_prefix("namespaces \"");
            let namespace = namespace.and_then(|rest| rest.strip_suffix("\" not found"));
            some_came && namespace.is_some_and(|namespace| !in_files.contains(namespace))
        };
        let lines: Vec<&str> = why.lines().filter(|line| !foretold(line)).collect();
        (!lines.is_empty()).then(|| Failure::Answer(lines.join("; ")))
    })
}
