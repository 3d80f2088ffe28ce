//! Answers `ListPodSandboxStats`: the usage of every running container since the previous call.
//!
//! Every node is scraped four times a minute, and its containers seldom change. So an earlier reply is
//! reused, and only its numbers are overwritten.

use std::sync::Arc;

use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, RuntimeReply, SandboxId};
use crate::wire::metrics_server_messages::{ContainerSample, PodSample};

use super::Runtime;

/// A reply to `ListPodSandboxStats`, with the IDs of the containers that it lists.
#[derive(Clone, Debug, Default)]
pub(super) struct StatsReply {
    containers: Vec<ContainerId>,
    samples: Arc<[PodSample]>,
}

struct Measurement {
    sandbox: SandboxId,
    container: ContainerId,
    cpu_milli: u64,
    memory_bytes: u64,
    window: Span,
}

impl Runtime {
    pub(super) fn send_sandbox_stats(&mut self, cx: &mut Cx<'_>) {
        let measured = self.measure_containers(cx.now());
        let ids = || measured.iter().map(|usage| usage.container);
        let pods = || measured.chunk_by(|a, b| a.sandbox == b.sandbox);
        // Reuse the second most recent reply, because the metrics server still holds a reference to the most
        // recent one.
        self.stats_replies.swap(0, 1);
        if !ids().eq(self.stats_replies[0].containers.iter().copied()) {
            let samples = pods().map(|pod| self.empty_sample(pod)).collect();
            self.stats_replies[0] = StatsReply { containers: ids().collect(), samples };
        }
        let samples = Arc::make_mut(&mut self.stats_replies[0].samples);
        samples.iter_mut().zip(pods()).for_each(|(sample, pod)| set_usage(sample, pod));
        let samples = self.stats_replies[0].samples.clone();
        self.reply(cx, self.config.call, RuntimeReply::Stats(samples));
    }

    /// Measures the running containers, pod by pod. Omits pods that have only just started.
    fn measure_containers(&mut self, now: SimTime) -> Vec<Measurement> {
        // Exclude terminating pods from the load imported from a cluster dump; autoscalers ignore them
        // anyway.
        let shares_load = !self.config.apps.by_owner.is_empty();
        let mut measured = Vec::with_capacity(self.containers.len());
        for (id, sandbox) in self.sandboxes.iter().filter(|(_, sandbox)| sandbox.ready) {
            let first = measured.len();
            for &container in &sandbox.containers {
                let Some(process) = self.containers.get_mut(&container) else { continue };
                if !process.is_running() || shares_load && process.terminating {
                    continue;
                }
                let (used, window) = process.measure_cpu(now);
                let cpu_milli = used.scaled(1000, window.as_nanos().max(1)).as_nanos();
                let (sandbox, memory_bytes) = (*id, process.memory);
                measured.push(Measurement { sandbox, container, cpu_milli, memory_bytes, window });
            }
            if measured[first..].iter().all(|usage| usage.window.is_zero()) {
                measured.truncate(first);
            }
        }
        measured
    }

    /// Creates a sample that has the names of a pod and its measured containers, but no usage figures yet.
    fn empty_sample(&self, measured: &[Measurement]) -> PodSample {
        let sandbox = measured.first().and_then(|usage| self.sandboxes.get(&usage.sandbox));
        let pod = &sandbox.expect("the sandbox was just measured").pod;
        let container = |usage: &Measurement| {
            let process = self.containers.get(&usage.container);
            let spec = process.and_then(|process| process.index.of(&pod.spec));
            let name = spec.map(|spec| spec.name.clone()).unwrap_or_default();
            ContainerSample { name, cpu_milli: 0, memory_bytes: 0 }
        };
        PodSample {
            pod: pod.metadata.key(),
            cpu_milli: 0,
            memory_bytes: 0,
            window: Span::ZERO,
            containers: measured.iter().map(container).collect(),
        }
    }
}

fn set_usage(sample: &mut PodSample, measured: &[Measurement]) {
    sample.cpu_milli = measured.iter().map(|usage| usage.cpu_milli).sum();
    sample.memory_bytes = measured.iter().map(|usage| usage.memory_bytes).sum();
    sample.window = measured.iter().map(|usage| usage.window).max().unwrap_or(Span::ZERO);
    for (container, usage) in sample.containers.iter_mut().zip(measured) {
        (container.cpu_milli, container.memory_bytes) = (usage.cpu_milli, usage.memory_bytes);
    }
}
