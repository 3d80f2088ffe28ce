//! The actual state of a machine's containers, for outside observers.
//!
//! No component sees this: the cluster knows only what the kubelet tells of it.

use std::sync::Arc;

use crate::api::Pod;
use crate::kernel::{SimTime, Span};

use super::Runtime;
use super::sandbox::Sandbox;

/// How the programs of a pod stand.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Life {
    /// An image is on its way; so much of its time has passed \[thousandths\].
    Fetches(u64),
    /// They run and are not ready yet; so much of that time has passed \[thousandths\].
    Starts(u64),
    /// They work; a new request would wait so long for those before it.
    Works(Span),
    /// They work, and every answer is late.
    Lags,
    /// They run and answer nobody, or not as they should.
    Hangs,
    /// They were told to end.
    Ends,
    /// Nothing runs.
    Rests,
}

impl Runtime {
    /// The pods on this machine, and how they stand at `now`.
    pub fn aboard(&self, now: SimTime) -> impl Iterator<Item = (&Arc<Pod>, Life)> {
        let there = self.sandboxes.values().filter(|sandbox| sandbox.ready);
        there.map(move |sandbox| (&sandbox.pod, self.life(sandbox, now)))
    }

    fn life(&self, sandbox: &Sandbox, now: SimTime) -> Life {
        let part = |since: SimTime, of: Span| {
            let passed = now.since(since).as_nanos().saturating_mul(1_000);
            (passed / of.as_nanos().max(1)).min(1_000)
        };
        if let Some((began, takes)) = self.images.pull_of(sandbox.pod.metadata.uid) {
            return Life::Fetches(part(began, takes));
        }
        let processes = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let running: Vec<_> = processes.filter(|process| process.is_running()).collect();
        if running.is_empty() {
            return Life::Rests;
        }
        if running.iter().any(|process| process.terminating) {
            return Life::Ends;
        }
        let starts = running.iter().filter_map(|process| {
            let (since, takes) = (process.since()?, process.model.ready_after);
            (now < since + takes).then(|| part(since, takes))
        });
        if let Some(slowest) = starts.min() {
            return Life::Starts(slowest);
        }
        if sandbox.not_ready || running.iter().any(|process| process.hangs) {
            return Life::Hangs;
        }
        if !sandbox.slow.is_zero() {
            return Life::Lags;
        }
        let backlog = running.iter().map(|process| process.backlog(now)).max();
        Life::Works(backlog.unwrap_or_default())
    }
}
