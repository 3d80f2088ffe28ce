//! The history of etcd client operations and their results, ordered by invocation and completion.

use std::sync::Arc;

use crate::api::Str;
use crate::wire::Note;
use crate::wire::etcd::EtcdRequest;
use crate::wire::etcdctl_commands::{Etcdctl, EtcdctlRequest};

/// One `etcdctl` command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// As it was typed.
    pub command: Str,
    /// Its beginning's place among all beginnings and ends.
    pub began: u64,
    /// Its end's place among them, and its answer; none while it waits.
    pub ended: Option<(u64, Result<Str, Str>)>,
}

/// All `etcdctl` commands of a run.
#[derive(Clone, Debug, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// The request of each operation, if it is a single one.
    requests: Vec<Option<Arc<EtcdRequest>>>,
    places: u64,
}

impl History {
    /// The commands, in the order in which they were typed.
    #[must_use]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// The commands that are a single request, each with that request.
    #[doc(hidden)]
    pub fn requests(&self) -> impl Iterator<Item = (&Operation, &EtcdRequest)> {
        let all = self.operations.iter().zip(&self.requests);
        all.filter_map(|(operation, request)| Some((operation, &**request.as_ref()?)))
    }

    /// A note was taken.
    ///
    /// Simplified: an answer names its command by the words. Where the same words wait twice, both
    /// count from the earlier beginning: that forgives more than the truth would, and never less.
    pub(super) fn note(&mut self, note: &Note) {
        let Note::Kubectl { command, outcome } = note else { return };
        if !command.starts_with("etcdctl ") {
            return;
        }
        self.places += 1;
        let waits = |one: &&mut Operation| one.ended.is_none() && one.command == *command;
        let waiting = self.operations.iter_mut().find(waits);
        match (outcome, waiting) {
            (Some(outcome), Some(waiting)) => waiting.ended = Some((self.places, outcome.clone())),
            (Some(_), None) => {}
            (None, waiting) => {
                let began = waiting.map_or(self.places, |earlier| earlier.began);
                self.operations.push(Operation { command: command.clone(), began, ended: None });
                self.requests.push(request_of(command).map(Arc::new));
            }
        }
    }
}

/// The request of a command line, if it is a single one.
fn request_of(command: &str) -> Option<EtcdRequest> {
    let EtcdctlRequest::Plain(request) = command.parse::<Etcdctl>().ok()?.request else {
        return None;
    };
    Some(request)
}
