//! The machines and settings of a `cluster` storm.

use std::sync::Arc;

use crate::kernel::{Span, Stream};
use crate::storm::draw::{one_of, percent};
use crate::storm::plan::{Ending, Patience, Setup, Step};

use super::workloads::{self, Workload};

const ZONES: [&str; 3] = ["a", "b", "c"];

/// CPU for the network plugin, DNS and the canary on each node \[m\].
const SYSTEM_CPU: u64 = 350;

/// Settings with the share of runs that have them \[%\] and their values. Most shorten a wait of minutes,
/// so that what follows it happens while other faults still last.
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
pub(super) struct Topology {
    pub(super) control_planes: u64,
    pub(super) etcd: u64,
    pub(super) external_etcd: bool,
    pub(super) workers: usize,
    zones: usize,
    /// Whether etcd's heartbeats are five times as far apart. They are most of a run's events.
    slow_heartbeats: bool,
    /// Entries of [`SETTINGS`]: the names and their value.
    settings: Vec<(&'static [&'static str], &'static str)>,
    pub(super) workloads: Vec<Workload>,
}

impl Topology {
    pub(super) fn draw(random: &mut Stream) -> Topology {
        let (control_planes, etcd) = one_of(
            random,
            [(1, 1), (1, 1), (1, 1), (1, 3), (2, 1), (2, 3), (2, 3), (3, 3), (3, 3), (2, 5)],
        );
        let workers = one_of(random, [2, 2, 3, 3, 4, 5]);
        let setting =
            |(names, share, values): &(&'static [&'static str], u32, [&'static str; 2])| {
                percent(random, *share).then(|| (*names, one_of(random, *values)))
            };
        let settings = SETTINGS.iter().filter_map(setting).collect();
        Topology {
            control_planes,
            etcd,
            external_etcd: etcd != control_planes || percent(random, 30),
            workers,
            zones: one_of(random, [1, 2, 3]),
            slow_heartbeats: percent(random, 70),
            settings,
            workloads: workloads::draw(random),
        }
    }

    pub(super) fn nodes(&self) -> Vec<String> {
        (1..=self.workers).map(|number| format!("n{number}")).collect()
    }

    /// Just enough CPU for all pods and their rollouts while every node works \[m\]. So a lost node leaves
    /// pods pending, and a healed cluster has no excuse.
    fn node_cpu(&self) -> u64 {
        let sum = |of: fn(&Workload) -> u64| self.workloads.iter().map(of).sum::<u64>();
        let share = sum(Workload::movable_cpu).div_ceil(u64::try_from(self.workers).unwrap_or(1));
        let largest = self.workloads.iter().map(|own| own.cpu).max().unwrap_or(0);
        SYSTEM_CPU + sum(Workload::daemon_cpu) + (share + largest).max(sum(Workload::pinned_cpu))
    }

    fn with(&self, change: impl FnOnce(&mut Topology)) -> Topology {
        let mut smaller = self.clone();
        change(&mut smaller);
        smaller
    }
}

impl Setup for Topology {
    fn cluster(&self) -> Vec<String> {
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
        let images: Vec<String> = self.workloads.iter().filter_map(Workload::image).collect();
        let images: String = images.iter().map(|own| format!("\n            {own},")).collect();
        fields.extend((!images.is_empty()).then(|| format!("images: {{{images}\n        }}")));
        fields
    }

    fn settings(&self) -> Vec<(&'static str, String)> {
        let slow = [("heartbeat-interval", "500ms"), ("election-timeout", "2500ms")];
        let each =
            self.settings.iter().flat_map(|(names, value)| names.iter().map(|it| (*it, *value)));
        let all = each.chain(slow.into_iter().filter(|_| self.slow_heartbeats));
        all.map(|(name, value)| (name, value.to_owned())).collect()
    }

    fn load(&self) -> Vec<String> {
        let yaml = workloads::manifests(&self.workloads);
        (!yaml.is_empty())
            .then(|| format!("apply: [inline(r#\"\n{yaml}\"#)]"))
            .into_iter()
            .collect()
    }

    fn start(&self) -> Span {
        super::START
    }

    fn ending(&self, steps: &[Step], patience: Patience) -> Ending {
        super::ending::of(self, steps, patience)
    }

    fn simpler(&self) -> Vec<Arc<dyn Setup>> {
        let mut all = Vec::new();
        for place in 0..self.workloads.len() {
            all.push(self.with(|own| {
                own.workloads.remove(place);
            }));
        }
        let mut offer = |applies: bool, change: fn(&mut Topology)| {
            all.extend(applies.then(|| self.with(change)));
        };
        offer(self.etcd > 1, |own| own.etcd -= 2);
        offer(self.control_planes > 1, |own| own.control_planes -= 1);
        offer(self.external_etcd, |own| own.external_etcd = false);
        offer(self.zones > 1, |own| own.zones = 1);
        offer(self.workers > 1, |own| own.workers -= 1);
        offer(self.slow_heartbeats, |own| own.slow_heartbeats = false);
        for place in 0..self.settings.len() {
            all.push(self.with(|own| {
                own.settings.remove(place);
            }));
        }
        for (place, workload) in self.workloads.iter().enumerate() {
            let smaller = workload.simpler().into_iter();
            all.extend(smaller.map(|smaller| self.with(|own| own.workloads[place] = smaller)));
        }
        all.into_iter().map(|own| Arc::new(own) as Arc<dyn Setup>).collect()
    }
}
