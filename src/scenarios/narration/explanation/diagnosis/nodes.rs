//! Diagnoses a node: the actual state of its machine, its status in Kubernetes, and its drain.

use crate::api::well_known_constants::{self as names, NS_KUBE_NODE_LEASE};
use crate::api::{
    ConditionStatus, Kind, Lease, Node, ObjectKey, Pod, Resource as _, Str, Taint, TaintEffect,
};
use crate::cluster::{ActorRole, DaemonState};
use crate::kernel::{ActorState, Slot};
use crate::observe::{FactId, PodStateGroup};
use crate::runner::Run;
use crate::simulation_texts::diagnosis::NodeDiagnosis;
use crate::simulation_texts::waits::WaitText;
use crate::wire::cloud_provider_messages::{MachineEventKind, MachineNote};
use crate::wire::{FaultKind, Note};

use super::explainer::grouped;
use super::waits::WaitKind;
use super::{Args, Condition, Explainer, Finding, FindingLevel, list, name};

crate::simulation_texts::texts! {
    enum RemovalText {
        Removed { tr: "küme ölçekleyicisi {node} makinesini kaldırdı, ama Node nesnesi henüz silinmedi", en: "the cluster autoscaler has removed the machine {node}, but its Node is not deleted yet" },
    }
}

const NODE_GRACE_PERIOD: &str = "kube-controller-manager.node-monitor-grace-period";

/// The taint of a node that the cluster autoscaler is removing.
pub(crate) const TO_BE_DELETED: &str = "ToBeDeletedByClusterAutoscaler";

/// An actual fault on a machine, regardless of its reported status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MachineFault {
    /// The machine is powered off.
    Dead,
    /// The machine is frozen.
    Frozen,
    /// The machine is partitioned from the API servers.
    Cut,
    /// The kubelet is frozen, but the pods keep running.
    KubeletFrozen,
    /// The kubelet is down, but the pods keep running.
    KubeletDead,
    /// containerd is down, but pods and heartbeats continue.
    RuntimeDead,
    /// containerd hangs, but pods and heartbeats continue.
    RuntimeFrozen,
    /// kube-proxy is down or frozen. Its existing rules remain.
    ProxyDead,
}

/// The most severe fault on a machine.
pub fn machine_fault(run: &Run, name: &str) -> Option<MachineFault> {
    let (sim, directory) = (run.sim(), run.sim().world().directory());
    let machine = directory.machine(name)?;
    let find = |is_wanted: fn(ActorRole) -> bool| {
        machine.slots.iter().copied().find(|slot| directory.role(*slot).is_some_and(is_wanted))
    };
    let kubelet = find(|role| matches!(role, ActorRole::Kubelet(_)))?;
    let runtime = find(|role| matches!(role, ActorRole::Runtime(_)))?;
    match sim.state(runtime) {
        ActorState::Crashed => return Some(MachineFault::Dead),
        ActorState::Paused => return Some(MachineFault::Frozen),
        ActorState::Running => {}
    }
    let is_severed = |role: ActorRole| sim.links().severs(kubelet, directory.slot(role));
    let servers = (0..directory.counts().control_planes).map(ActorRole::ApiServer);
    let mut servers =
        servers.filter(|role| sim.state(directory.slot(*role)) == ActorState::Running).peekable();
    // The load balancer only picks the server of a new connection, so an open connection works without it.
    let cannot_connect = || is_severed(ActorRole::Balancer) && !has_recent_heartbeat(run, name);
    if servers.peek().is_some() && (servers.all(is_severed) || cannot_connect()) {
        return Some(MachineFault::Cut);
    }
    // In a large cluster, only the runtimes of nodes that have had a fault are inspected.
    let is_untouched =
        || run.is_large() && run.seen().is_some_and(|seen| seen.facts.fault_on(name).is_none());
    match sim.state(kubelet) {
        ActorState::Crashed => return Some(MachineFault::KubeletDead),
        ActorState::Paused => return Some(MachineFault::KubeletFrozen),
        ActorState::Running => {}
    }
    let daemon = if is_untouched() { None } else { sim.world().daemon_state(runtime) };
    match daemon {
        Some(DaemonState::Stopped) => Some(MachineFault::RuntimeDead),
        Some(DaemonState::Hung) => Some(MachineFault::RuntimeFrozen),
        Some(DaemonState::Running) | None => {
            let proxy = find(|role| matches!(role, ActorRole::Proxy(_)))?;
            (sim.state(proxy) != ActorState::Running).then_some(MachineFault::ProxyDead)
        }
    }
}

/// Whether a node's Lease was renewed less than a third of the Lease duration ago. The kubelet's renewal
/// interval is a quarter of that duration.
fn has_recent_heartbeat(run: &Run, node: &str) -> bool {
    let stored = run.sim().world().find(Kind::Lease, &ObjectKey::new(NS_KUBE_NODE_LEASE, node));
    stored.as_ref().and_then(Lease::of).is_some_and(|lease| {
        let duration = u64::from(lease.spec.lease_duration_seconds.unsigned_abs());
        lease.spec.renew_time.is_some_and(|at| run.now().since(at.0).as_secs() * 3 < duration)
    })
}

pub(super) fn format_taint(taint: &Taint) -> String {
    let value = if taint.value.is_empty() { String::new() } else { format!("={}", taint.value) };
    format!("{}{value}:{}", taint.key, taint.effect.name())
}

/// The faults that use up memory, disk space or inodes, and PIDs.
const PRESSURE_FAULTS: [&[FaultKind]; 3] = [
    &[FaultKind::MemoryLeak],
    &[FaultKind::FillDisk, FaultKind::FillInodes],
    &[FaultKind::ProcessLeak],
];

impl<'r> Explainer<'r> {
    /// The kubelet and the container runtime of a node.
    pub(crate) fn node_agents(&self, node: &str) -> Vec<Slot> {
        let directory = &self.observation.directory;
        let slots = directory.machine(node).into_iter().flat_map(|machine| &machine.slots);
        let is_agent = |slot: &Slot| {
            matches!(directory.role(*slot), Some(ActorRole::Kubelet(_) | ActorRole::Runtime(_)))
        };
        slots.copied().filter(is_agent).collect()
    }

    fn fault_finding(&self, node: &Str, fault: MachineFault) -> Finding {
        let key = match fault {
            MachineFault::Dead => NodeDiagnosis::MachineDown,
            MachineFault::Frozen => NodeDiagnosis::MachineFrozen,
            MachineFault::Cut => NodeDiagnosis::Partitioned,
            MachineFault::KubeletFrozen | MachineFault::KubeletDead => NodeDiagnosis::KubeletDown,
            MachineFault::RuntimeDead => NodeDiagnosis::RuntimeDown,
            MachineFault::RuntimeFrozen => NodeDiagnosis::RuntimeHung,
            MachineFault::ProxyDead => NodeDiagnosis::ProxyDown,
        };
        let faults = self.faults_behind(node, fault).unwrap_or_default();
        self.problem(key, &[("node", node)])
            .classified(Condition::Machine(fault))
            .caused_by(faults.last().copied().or_else(|| self.observation.facts.fault_on(node)))
            .recorded(faults)
    }

    /// The fault that has stopped a machine with its pods, if it is down or frozen.
    pub(crate) fn machine_stop(&self, node: &str) -> Option<FactId> {
        let fault = machine_fault(self.run, node).filter(|fault| *fault <= MachineFault::Frozen)?;
        self.faults_behind(node, fault)?.pop()
    }

    /// The recorded faults that put a machine into this state, earliest first.
    fn faults_behind(&self, node: &str, fault: MachineFault) -> Option<Vec<FactId>> {
        let directory = &self.observation.directory;
        let mut roles = directory.machine(node)?.slots.iter().map(|slot| directory.role(*slot));
        let number = roles.find_map(|role| match role {
            Some(ActorRole::Runtime(number)) => Some(number),
            Some(_) | None => None,
        })?;
        let runtime = directory.slot(ActorRole::Runtime(number));
        let kubelet = directory.slot(ActorRole::Kubelet(number));
        let stop = match fault {
            MachineFault::Dead | MachineFault::Frozen => self.stop_fault(runtime),
            MachineFault::KubeletFrozen | MachineFault::KubeletDead => self.stop_fault(kubelet),
            MachineFault::RuntimeDead => self.daemon_fault(runtime, FaultKind::Crash),
            MachineFault::RuntimeFrozen => self.daemon_fault(runtime, FaultKind::Pause),
            MachineFault::ProxyDead => self.stop_fault(directory.slot(ActorRole::Proxy(number))),
            MachineFault::Cut => return Some(self.cuts_from_api_servers(kubelet)),
        };
        Some(vec![stop?])
    }

    /// The partitions that cut a kubelet off from all running API servers, with the stops of the servers that it
    /// could still reach. Otherwise the partitions that cut it off from their load balancer.
    fn cuts_from_api_servers(&self, kubelet: Slot) -> Vec<FactId> {
        let (running, stopped): (Vec<Slot>, Vec<Slot>) =
            self.api_servers().into_iter().partition(|server| self.is_running(*server));
        let mut faults = self.cutting_faults(kubelet, &running, running.len());
        if faults.is_empty() {
            let balancer = self.observation.directory.slot(ActorRole::Balancer);
            return self.cutting_faults(kubelet, &[balancer], 1);
        }

        let links = self.run.sim().links();
        for server in stopped.into_iter().filter(|server| !links.severs(kubelet, *server)) {
            let Some(stop) = self.stop_fault(server) else { return Vec::new() };
            faults.push(stop);
        }
        faults.sort_unstable();
        faults.dedup();
        faults
    }

    /// The fault, if any, that had stopped a node's heartbeats before `fault` occurred. For example, the kubelet
    /// crashed before its machine did.
    fn earlier_silence(&self, node: &str, fault: Option<MachineFault>) -> Option<FactId> {
        let present = self.faults_behind(node, fault?)?.pop()?;
        self.silencing_faults(node, Some(present)).pop()
    }

    /// The recorded faults that first stopped a node's heartbeats, if they precede `before` and are still in force.
    /// A machine that is cut off and then crashes is Unknown because of the partition.
    fn silencing_faults(&self, node: &str, before: Option<FactId>) -> Vec<FactId> {
        let states = [MachineFault::KubeletDead, MachineFault::Cut];
        let faults = states.into_iter().filter_map(|state| self.faults_behind(node, state));
        let earlier = faults.filter(|faults| faults.last().is_some_and(|id| Some(*id) < before));
        earlier.min_by_key(|faults| faults.last().copied()).unwrap_or_default()
    }

    /// The latest note of the cloud provider that satisfies `matches`.
    pub(crate) fn machine_note(
        &self,
        before: FactId,
        matches: impl Fn(&MachineNote) -> bool,
    ) -> Option<(FactId, &'r MachineNote)> {
        let mut notes =
            self.notes(before).take_while(|_| !self.run.plan().cluster.groups.is_empty());
        notes.find_map(|(id, note)| {
            let Note::Machine(machine) = note else { return None };
            matches(machine).then_some((id, &**machine))
        })
    }

    /// A machine that the cloud provider is still starting.
    pub(super) fn booting_machine(&self, node: &Str) -> Option<Finding> {
        let id = self.observation.facts.newest(Kind::Node, &ObjectKey::new("", node.clone()))?;
        let Note::Machine(note) = self.note(id)? else { return None };
        let finding =
            self.in_progress(NodeDiagnosis::Booting, &[("node", node)]).caused_by(Some(id));
        let finding = finding
            .about(Kind::Node, &ObjectKey::new("", node.clone()))
            .classified(Condition::NodeBooting);
        (note.what == MachineEventKind::Ordered)
            .then(|| finding.waiting(self.boot_wait(&note.group, self.time_of(id))))
    }

    /// Reports a machine that is still running although its Node object was deleted.
    fn deleted_node(&self, key: &ObjectKey, fault: Option<MachineFault>) -> Option<Finding> {
        let (deletion, world) =
            (self.observation.facts.newest(Kind::Node, key)?, self.run.sim().world());
        let exists = world.runtime_of(&key.name).is_some_and(|slot| !world.has_no_machine(slot));
        let finding =
            self.problem(NodeDiagnosis::Deleted, &[("node", &key.name)]).caused_by(Some(deletion));
        let condition = if fault.is_some() { Condition::Other } else { Condition::NodeDeleted };
        let finding = finding.recorded(self.deleting_command(Kind::Node, key));
        let finding = finding.because(fault.map(|fault| self.fault_finding(&key.name, fault)));
        (exists && fault != Some(MachineFault::Dead))
            .then(|| finding.about(Kind::Node, key).classified(condition))
    }

    /// The fault that had silenced a machine before its Node was deleted, if it is still in force.
    pub(crate) fn fault_before_deletion(&self, node: &Str) -> Option<Finding> {
        let key = ObjectKey::new("", node.clone());
        let deletion =
            self.latest_change(self.end(), (Kind::Node, &key), |change| change.new.is_none())?;
        let fault = machine_fault(self.run, node)?;
        let finding = self.fault_finding(node, fault).about(Kind::Node, &key);
        let is_earlier = finding.recorded.last().is_some_and(|id| *id < deletion);
        (is_earlier && fault < MachineFault::RuntimeDead).then_some(finding)
    }

    /// Whether the cluster autoscaler has returned a node's machine. Its Node remains for about a minute.
    pub(super) fn is_removed(&self, node: &str) -> bool {
        let world = self.run.sim().world();
        let is_marked =
            |node: &Node| node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED);
        self.get::<Node>("", node).is_some_and(is_marked)
            && world.runtime_of(node).is_some_and(|slot| world.has_no_machine(slot))
    }

    pub(super) fn node_problem(&self, node_name: &Str) -> Option<Finding> {
        if self.is_removed(node_name) {
            let finding = self.in_progress(RemovalText::Removed, &[("node", node_name)]);
            let finding = finding.classified(Condition::Machine(MachineFault::Dead));
            return Some(finding.about(Kind::Node, &ObjectKey::new("", node_name.clone())));
        }
        let key = ObjectKey::new("", node_name.clone());
        let fault = machine_fault(self.run, node_name);
        let machine = || fault.map(|fault| self.fault_finding(node_name, fault));
        let Some(node) = self.get::<Node>("", node_name) else {
            return if self.run.plan().manual_deployment.is_some() {
                machine()
            } else {
                self.booting_machine(node_name).or_else(|| self.deleted_node(&key, fault))
            };
        };
        let ready = node.status.conditions.get(&names::READY);
        let status = ready.map(|condition| condition.status);
        let heartbeat = || self.last_renewal(&NS_KUBE_NODE_LEASE, node_name);
        let changed = || {
            self.transition(self.end(), &key, |node: &Node| {
                node.status.conditions.status(&names::READY) == status
            })
        };
        let finding = match status {
            Some(ConditionStatus::Unknown) => {
                let marked = changed();
                // Heartbeats need neither containerd nor kube-proxy.
                let silence = machine().filter(|_| fault < Some(MachineFault::RuntimeDead));
                let faults = silence.as_ref().map(|_| self.silencing_faults(node_name, marked));
                let finding = self.unknown_node(node_name, silence).caused_by(marked);
                finding.recorded(faults.unwrap_or_default())
            }
            Some(ConditionStatus::False) | None => {
                let message = ready.map(|condition| condition.message.as_str()).unwrap_or_default();
                let finding = self.in_progress(
                    NodeDiagnosis::NotReady,
                    &[("node", node_name), ("message", &message)],
                );
                finding
                    .caused_by(changed().filter(|_| fault.is_none()))
                    .because(machine())
                    .classified_at(FindingLevel::InProgress, Condition::NodeNotReady)
            }
            Some(ConditionStatus::True)
                if fault.is_some_and(|fault| fault < MachineFault::RuntimeDead) =>
            {
                let outage = self.controller_outage();
                let wait = heartbeat()
                    .filter(|_| outage.is_none())
                    .map(|at| self.node_grace_wait(at, self.end()));
                self.problem(NodeDiagnosis::Undetected, &[("node", node_name)])
                    .caused_by(self.earlier_silence(node_name, fault))
                    .waiting(wait)
                    .because(machine())
                    .because(outage)
            }
            Some(ConditionStatus::True) => machine().or_else(|| self.pressure(node))?,
        };
        Some(finding.about(Kind::Node, &key))
    }

    /// Says why a node's Ready condition is Unknown. `fault` is the finding about its machine, if any.
    fn unknown_node(&self, node: &Str, fault: Option<Finding>) -> Finding {
        let rejection = self.kubelet_rejection(node, self.end()).map(|id| {
            self.problem(NodeDiagnosis::CertificateExpired, &[("node", node)])
                .caused_by(Some(id))
                .classified(Condition::KubeletRejected)
        });
        let past_fault = self.process_fault(&self.node_agents(node), self.end());
        let past_fault = past_fault.or_else(|| self.observation.facts.fault_on(node));
        let has_returned = fault.is_none() && rejection.is_none() && past_fault.is_some();
        let reason = fault.or(rejection).or_else(|| self.write_outage());
        let text = if reason.is_some() { NodeDiagnosis::Unknown } else { NodeDiagnosis::Late };
        let grace = self.span(self.duration_setting(NODE_GRACE_PERIOD));
        self.problem(text, &[("node", node), ("value", &grace)])
            .classified(if has_returned { Condition::NodeReturned } else { Condition::Other })
            .because(reason)
    }

    /// The rejection of a kubelet's credentials, after which it cannot renew its Lease.
    pub(crate) fn kubelet_rejection(&self, node: &str, before: FactId) -> Option<FactId> {
        let user = format!("system:node:{node}");
        self.latest_note(before, |note| matches!(note, Note::Denied(denial) if denial.user == user))
    }

    fn pressure(&self, node: &Node) -> Option<Finding> {
        let kinds = [names::MEMORY_PRESSURE, names::DISK_PRESSURE, names::PID_PRESSURE];
        let index = kinds.iter().position(|kind| node.status.conditions.is_true(kind))?;
        let (condition, node_name) = (&kinds[index], &node.metadata.name);
        let fault = self.latest_note(self.end(), |note| {
            let Note::Fault { kind, machines, pods, .. } = note else { return false };
            let ran_here = |key| {
                self.transition(self.end(), key, |pod: &Pod| pod.spec.node_name == *node_name)
                    .is_some()
            };
            PRESSURE_FAULTS[index].contains(kind)
                && (machines.contains(node_name) || pods.iter().any(ran_here))
        });
        let cause = self.transition(self.end(), &node.metadata.key(), |node: &Node| {
            node.status.conditions.is_true(condition)
        });
        let ended = self.run.sim().world().kubelet_on(node_name)?.past_shortages()[index];
        let setting = "kubelet.evictionPressureTransitionPeriod";
        let wait = ended
            .map(|at| self.timer((WaitKind::PressureTransition, WaitText::Pressure), at, setting));
        let text =
            if wait.is_some() { NodeDiagnosis::PastPressure } else { NodeDiagnosis::Pressure };
        let finding = self.problem(text, &[("node", node_name), ("condition", condition)]);
        Some(finding.caused_by(cause.or(fault)).waiting(wait).classified(Condition::NodePressure))
    }

    pub(super) fn cordon(&self, nodes: &[&Node]) -> Option<Finding> {
        let key = nodes.first()?.metadata.key();
        let finding = self.problem(
            NodeDiagnosis::Cordoned,
            &[("names", &list(nodes.iter().map(|node| &node.metadata.name)))],
        );
        let cause = self.transition(self.end(), &key, |node: &Node| node.spec.unschedulable);
        Some(finding.about(Kind::Node, &key).field("spec.unschedulable").caused_by(cause))
    }

    /// Reports the pods that were scheduled on a cordoned node because they tolerate its unschedulable taint.
    fn arrivals(&self, node: &Str, cordon: FactId) -> Option<Finding> {
        let key = names::TAINT_UNSCHEDULABLE;
        let taint = Taint { key, effect: TaintEffect::NoSchedule, ..Taint::default() };
        let pods = self.model.pods_on(node).filter(|pod| {
            let bound = || {
                self.transition(self.end(), &pod.metadata.key(), |pod: &Pod| {
                    pod.spec.node_name == *node
                })
            };
            pod.spec.tolerations.iter().any(|toleration| toleration.tolerates(&taint, true))
                && bound().is_some_and(|id| id > cordon && self.updated::<Pod>(id).is_some())
        });
        let pods = list(pods.map(|pod| name(Kind::Pod, &pod.metadata.key())));
        let args: Args<'_> = &[("pods", &pods), ("taint", &taint.key)];
        (!pods.is_empty()).then(|| self.remark(NodeDiagnosis::ToleratesCordon, args))
    }

    /// Reports which pods can be scheduled on a node, and when its current pods will be evicted.
    pub(super) fn node_remarks(&self, node: &Node, is_well: bool) -> Vec<Finding> {
        let node_name = &node.metadata.name;
        let cordon = node.spec.unschedulable.then(|| self.cordon(&[node])).flatten();
        let arrivals = cordon.as_ref().and_then(|cordon| self.arrivals(node_name, cordon.cause?));
        let cordon = cordon.map(|cordon| cordon.at_level(FindingLevel::Remark));
        let mut remarks: Vec<Finding> = cordon.into_iter().chain(arrivals).collect();
        let taints =
            node.spec.taints.iter().filter(|taint| !taint.key.starts_with("node.kubernetes.io/"));
        for (forbids, taints) in grouped(taints, |taint| taint.effect.forbids_placing()) {
            let key =
                if forbids { NodeDiagnosis::Tainted } else { NodeDiagnosis::PreferablyAvoided };
            let added =
                taints.first().and_then(|first| self.taint_added(node_name, first, self.end()));
            let remark =
                self.remark(key, &[("taints", &list(taints.into_iter().map(format_taint)))]);
            remarks.push(remark.field("spec.taints").caused_by(added));
        }
        remarks.extend(
            self.next_eviction(node)
                .map(|wait| self.remark(NodeDiagnosis::NotEvictedYet, &[]).waiting(Some(wait))),
        );
        if remarks.is_empty() && is_well {
            let requested = PodStateGroup::asked(self.model.tally().on(node_name));
            let allocatable =
                node.status.allocatable.get(&names::CPU).map_or(0, |cpu| cpu.milli_value());
            let args: Args<'_> = &[
                ("count", &requested.pods),
                ("used", &self.cores(requested.cpu)),
                ("all", &self.cores(allocatable)),
            ];
            remarks.push(self.remark(NodeDiagnosis::TakesPods, args));
        }
        remarks.extend(self.scale_down_remark(&node.metadata, self.now));
        remarks
    }
}
