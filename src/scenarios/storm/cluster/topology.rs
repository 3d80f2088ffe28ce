//! The machines and settings of a cluster storm.

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::storm::draw::{pick_random_value, sample_bool_with_percent};
use crate::storm::plan::{ConvergenceTimeout, RecoveryPhase, StormSetup, StormStep};

use super::workloads::{self, StormWorkload};

const ZONES: [&str; 3] = ["a", "b", "c"];

/// Millicores per node for the network plugin, DNS and the canary.
const SYSTEM_CPU: u64 = 350;

/// The settings that a run may change, each with its probability in percent and its possible values. Most of
/// them shorten long timeouts so that the timeouts expire while other faults are active.
const SETTINGS: &[(&[&str], u32, [&str; 2])] = &[
    (&["node-monitor-grace-period"], 80, ["20s", "30s"]),
    (
        &["default-unreachable-toleration-seconds", "default-not-ready-toleration-seconds"],
        85,
        ["5", "15"],
    ),
    (&["evictionPressureTransitionPeriod"], 95, ["10s", "20s"]),
    (&["crashLoopBackOff.maxContainerRestartPeriod", "maxImageBackOff"], 90, ["10s", "20s"]),
    (&["kubelet.shutdownGracePeriod"], 40, ["5s", "10s"]),
    (&["etcd-compaction-interval"], 40, ["10s", "30s"]),
    (&["snapshot-count", "snapshot-catchup-entries"], 40, ["50", "200"]),
];

#[derive(Clone, Debug)]
pub(super) struct ClusterTopology {
    pub(super) control_planes: u64,
    pub(super) etcd: u64,
    pub(super) external_etcd: bool,
    pub(super) workers: usize,
    zones: usize,
    /// Whether etcd's heartbeat interval is five times longer. Heartbeats are most of a run's events.
    slow_heartbeats: bool,
    /// The names and values of the settings chosen from [`SETTINGS`].
    settings: Vec<(&'static [&'static str], &'static str)>,
    pub(super) workloads: Vec<StormWorkload>,
}

impl ClusterTopology {
    pub(super) fn generate(rng: &mut Stream) -> ClusterTopology {
        let (control_planes, etcd) = pick_random_value(
            rng,
            [(1, 1), (1, 1), (1, 1), (1, 3), (2, 1), (2, 3), (2, 3), (3, 3), (3, 3), (2, 5)],
        );
        let workers = pick_random_value(rng, [2, 2, 3, 3, 4, 5]);
        let setting =
            |(names, share, values): &(&'static [&'static str], u32, [&'static str; 2])| {
                sample_bool_with_percent(rng, *share)
                    .then(|| (*names, pick_random_value(rng, *values)))
            };
        let settings = SETTINGS.iter().filter_map(setting).collect();
        ClusterTopology {
            control_planes,
            etcd,
            external_etcd: etcd != control_planes || sample_bool_with_percent(rng, 30),
            workers,
            zones: pick_random_value(rng, [1, 2, 3]),
            slow_heartbeats: sample_bool_with_percent(rng, 70),
            settings,
            workloads: workloads::generate(rng),
        }
    }

    pub(super) fn nodes(&self) -> Vec<String> {
        (1..=self.workers).map(|number| format!("n{number}")).collect()
    }

    /// Returns the CPU per node in millicores, which is just enough for all pods and rollouts. Losing a node
    /// leaves some pods pending, but all pods must fit once the cluster has recovered.
    fn node_cpu(&self) -> u64 {
        let sum =
            |cpu_of: fn(&StormWorkload) -> u64| self.workloads.iter().map(cpu_of).sum::<u64>();
        let share =
            sum(StormWorkload::movable_cpu).div_ceil(u64::try_from(self.workers).unwrap_or(1));
        let largest = self.workloads.iter().map(|workload| workload.cpu).max().unwrap_or(0);
        SYSTEM_CPU
            + sum(StormWorkload::daemon_cpu)
            + (share + largest).max(sum(StormWorkload::pinned_cpu))
    }

    fn with_change(&self, change: impl FnOnce(&mut ClusterTopology)) -> ClusterTopology {
        let mut smaller = self.clone();
        change(&mut smaller);
        smaller
    }
}

impl StormSetup for ClusterTopology {
    fn cluster_fields(&self) -> Vec<String> {
        let cpu = self.node_cpu();
        let node = |(name, zone): (String, &&str)| {
            let zone = if self.zones > 1 { format!(", zone: {zone:?}") } else { String::new() };
            format!("\n            (name: {name:?}, cpu: \"{cpu}m\", memory: \"8Gi\"{zone}),")
        };
        let zones = ZONES.iter().take(self.zones).cycle();
        let nodes: String = self.nodes().into_iter().zip(zones).map(node).collect();
        let mut fields = vec![
            format!("control_planes: {}", self.control_planes),
            format!("etcd: {}", self.etcd),
        ];
        fields.extend(self.external_etcd.then(|| "external_etcd: true".to_owned()));
        fields.extend([format!("nodes: [{nodes}\n        ]"), "addons: []".to_owned()]);
        let images: Vec<String> =
            self.workloads.iter().filter_map(StormWorkload::image_entry).collect();
        let images: String = images.iter().map(|image| format!("\n            {image},")).collect();
        fields.extend((!images.is_empty()).then(|| format!("images: {{{images}\n        }}")));
        fields
    }

    fn settings(&self) -> Vec<(&'static str, String)> {
        let slow = [("heartbeat-interval", "500ms"), ("election-timeout", "2500ms")];
        let pairs = self
            .settings
            .iter()
            .flat_map(|(names, value)| names.iter().map(|name| (*name, *value)));
        let all = pairs.chain(slow.into_iter().filter(|_| self.slow_heartbeats));
        all.map(|(name, value)| (name, value.to_owned())).collect()
    }

    fn extra_scenario_fields(&self) -> Vec<String> {
        let yaml = workloads::render_manifests(&self.workloads);
        (!yaml.is_empty())
            .then(|| format!("apply: [inline(r#\"\n{yaml}\"#)]"))
            .into_iter()
            .collect()
    }

    fn earliest_step_time(&self) -> Span {
        super::START
    }

    fn recovery_phase(&self, steps: &[StormStep], timeout: ConvergenceTimeout) -> RecoveryPhase {
        super::ending::build_recovery_phase(self, steps, timeout)
    }

    fn shrink_candidates(&self) -> Vec<Arc<dyn StormSetup>> {
        let mut candidates = Vec::new();
        for index in 0..self.workloads.len() {
            candidates.push(self.with_change(|topology| {
                topology.workloads.remove(index);
            }));
        }
        let mut offer = |applies: bool, change: fn(&mut ClusterTopology)| {
            candidates.extend(applies.then(|| self.with_change(change)));
        };
        offer(self.etcd > 1, |topology| topology.etcd -= 2);
        offer(self.control_planes > 1, |topology| topology.control_planes -= 1);
        offer(self.external_etcd, |topology| topology.external_etcd = false);
        offer(self.zones > 1, |topology| topology.zones = 1);
        offer(self.workers > 1, |topology| topology.workers -= 1);
        offer(self.slow_heartbeats, |topology| topology.slow_heartbeats = false);
        for index in 0..self.settings.len() {
            candidates.push(self.with_change(|topology| {
                topology.settings.remove(index);
            }));
        }
        for (index, workload) in self.workloads.iter().enumerate() {
            let smaller = workload.shrink_candidates().into_iter();
            candidates.extend(
                smaller.map(|smaller| {
                    self.with_change(|topology| topology.workloads[index] = smaller)
                }),
            );
        }
        candidates.into_iter().map(|topology| Arc::new(topology) as Arc<dyn StormSetup>).collect()
    }
}
