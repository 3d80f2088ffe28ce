//! Diagnoses an unscheduled pod by comparing its requirements with each node that the scheduler filtered out.

use crate::api::pod::DEFAULT_SCHEDULER;
use crate::api::well_known_constants::POD_SCHEDULED;
use crate::api::{Kind, Node, Pod, Quantity, Str, Taint};
use crate::cluster::ElectionGroup;
use crate::kernel::StableSort as _;
use crate::observe::is_system_pod;
use crate::scenario::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnosis::SchedulingDiagnosis;
use crate::wire::Note;
use crate::wire::cloud_provider_messages::{MachineEventKind, MachineNote};
use crate::wire::observer_notes::SchedulingDecisionNote;

use super::explainer::{format_labels, format_requirement, format_selector};
use super::nodes::format_taint;
use super::{Args, Explainer, Finding, FindingLevel, MachineFault, list, machine_fault};

const CONTROL_PLANE_TAINT: &str = "node-role.kubernetes.io/control-plane";
/// The number of nodes that are compared with the pod for each reason.
const MAX_COMPARED_NODES: usize = 200;

/// The nodes that one filter plugin rejected with one message.
struct Rejection<'r> {
    plugin: &'static str,
    message: &'r str,
    nodes: Vec<&'r Node>,
}

fn node_names(nodes: &[&Node]) -> String {
    list(nodes.iter().map(|node| &node.metadata.name))
}

impl<'r> Explainer<'r> {
    pub(super) fn scheduling_reasons(&self, pod: &Pod) -> Vec<Finding> {
        let spec = &pod.spec;
        if !spec.scheduling_gates.is_empty() {
            let gates = list(spec.scheduling_gates.iter().map(|gate| &gate.name));
            return vec![
                self.problem(SchedulingDiagnosis::Gated, &[("names", &gates)])
                    .field("spec.schedulingGates"),
            ];
        }
        let outage = || self.write_outage().or_else(|| self.group_outage(ElectionGroup::Scheduler));
        let Some(condition) = pod.status.conditions.get(&POD_SCHEDULED) else {
            let is_known = spec.scheduler_name == DEFAULT_SCHEDULER
                || self.setting("kube-scheduler.profiles").contains(spec.scheduler_name.as_str());
            if !is_known {
                return vec![
                    self.problem(
                        SchedulingDiagnosis::UnknownScheduler,
                        &[("name", &spec.scheduler_name)],
                    )
                    .field("spec.schedulerName"),
                ];
            }
            return outage().or_else(|| self.claim_problem(pod)).into_iter().collect();
        };
        let key = pod.metadata.key();
        let decision =
            self.notes(self.end()).take_while(|_| !self.run.is_large()).find_map(|(_, note)| {
                let Note::Decision(decision) = note else { return None };
                (decision.pod == key).then_some(&**decision)
            });
        let rejections = decision.map(|decision| self.rejections(decision)).unwrap_or_default();
        let claim = self
            .claim_problem(pod)
            .filter(|claim| claim.level == FindingLevel::Problem || rejections.is_empty());
        let mut reasons: Vec<Finding> = claim.into_iter().collect();
        if reasons.is_empty() {
            reasons.extend(
                rejections.iter().flat_map(|rejection| self.rejection_findings(pod, rejection)),
            );
        }
        if reasons.is_empty() {
            let message = condition.message.split(" preemption:").next().unwrap_or_default();
            let key = if message.contains("(pod is not owner)") {
                SchedulingDiagnosis::ForeignClaim
            } else {
                SchedulingDiagnosis::Reports
            };
            reasons.push(self.problem(key, &[("message", &message)]));
        }
        if !pod.status.nominated_node_name.is_empty() {
            reasons.push(self.in_progress(
                SchedulingDiagnosis::Preempting,
                &[("node", &pod.status.nominated_node_name)],
            ));
        }
        reasons.extend(self.absent_machines_remark());
        let has_priorities = || {
            self.model
                .of::<Pod>()
                .any(|other| other.spec.priority != spec.priority && !is_system_pod(other))
        };
        let has_no_victims =
            condition.message.contains("No preemption victims") && !self.is_crowded();
        if has_no_victims && pod.status.nominated_node_name.is_empty() && has_priorities() {
            reasons
                .push(self.remark(SchedulingDiagnosis::NoVictims, &[("priority", &spec.priority)]));
        }
        reasons.extend(self.new_node_outlook(pod).into_iter().chain(outage()));
        reasons
    }

    /// The machines that are down because of a fault and have no Node object.
    fn absent_machines_remark(&self) -> Option<Finding> {
        let machines = self.observation.directory.machines().iter().take(MAX_COMPARED_NODES);
        let absent = list(machines.map(|machine| &machine.name).filter(|name| {
            self.get::<Node>("", name).is_none()
                && machine_fault(self.run, name) == Some(MachineFault::Dead)
                && self.observation.facts.fault_on(name).is_some()
        }));
        (!absent.is_empty())
            .then(|| self.remark(SchedulingDiagnosis::AbsentMachines, &[("names", &absent)]))
    }

    /// Groups the filtered nodes. Failed nodes come first, because the cluster had enough nodes before they
    /// failed.
    fn rejections(&self, decision: &'r SchedulingDecisionNote) -> Vec<Rejection<'r>> {
        let mut groups: Vec<Rejection<'r>> = Vec::new();
        for (node, plugin, message) in &decision.filtered {
            let Some(node) = self.get::<Node>("", node) else { continue };
            match groups
                .iter_mut()
                .find(|group| group.plugin == *plugin && *message == group.message)
            {
                Some(group) if group.nodes.len() < MAX_COMPARED_NODES => group.nodes.push(node),
                Some(_) => {}
                None => groups.push(Rejection { plugin, message, nodes: vec![node] }),
            }
        }
        groups.stable_sort_by_key(|group| {
            let has_failed = group.message.contains("node.kubernetes.io/")
                || group.plugin == "NodeUnschedulable";
            (
                group.message.contains(CONTROL_PLANE_TAINT),
                !has_failed,
                group.plugin == "NodeAffinity",
            )
        });
        groups
    }

    fn rejection_findings(&self, pod: &Pod, rejection: &Rejection<'r>) -> Vec<Finding> {
        let (nodes, names) = (&rejection.nodes[..], node_names(&rejection.nodes));
        let finding = match rejection.plugin {
            "NodeResourcesFit" => {
                let resources = rejection
                    .message
                    .split(", ")
                    .map(|text| text.strip_prefix("Insufficient ").unwrap_or("pods"));
                return resources
                    .filter_map(|resource| self.insufficient(pod, nodes, resource))
                    .collect();
            }
            "NodeAffinity" => Some(self.label_mismatch(pod, nodes)),
            "TaintToleration" => self.untolerated_taint(pod, nodes),
            "NodeUnschedulable" => self.cordon(nodes),
            "NodePorts" => {
                let ports = pod.spec.containers.iter().flat_map(|container| &container.ports);
                let ports = list(ports.map(|port| port.host_port).filter(|port| *port > 0));
                Some(
                    self.problem(
                        SchedulingDiagnosis::HostPort,
                        &[("names", &names), ("ports", &ports)],
                    )
                    .field("ports.hostPort"),
                )
            }
            "InterPodAffinity" => self.pod_affinity(pod, &names, rejection.message),
            "PodTopologySpread" => {
                let mut constraints = pod.spec.topology_spread_constraints.iter();
                constraints.find(|constraint| constraint.when_unsatisfiable == "DoNotSchedule").map(
                    |constraint| {
                        let key = if rejection.message.contains("missing required label") {
                            SchedulingDiagnosis::SpreadLabel
                        } else {
                            SchedulingDiagnosis::Spread
                        };
                        let args: Args<'_> = &[
                            ("names", &names),
                            ("key", &constraint.topology_key),
                            ("skew", &constraint.max_skew),
                        ];
                        self.problem(key, args).field("spec.topologySpreadConstraints")
                    },
                )
            }
            "DynamicResources" if rejection.message.contains("cannot allocate") => {
                Some(self.device_shortage(pod, &names))
            }
            "VolumeBinding" if rejection.message.contains("free storage") => {
                self.storage_shortage(pod)
            }
            "VolumeRestrictions" if rejection.message.contains("ReadWriteOncePod") => {
                self.exclusive_claim(pod)
            }
            "VolumeBinding" | "VolumeZone" => self.unreachable_volume(pod, &names),
            _ => None,
        };
        vec![finding.unwrap_or_else(|| {
            self.problem(
                SchedulingDiagnosis::Filtered,
                &[("names", &names), ("message", &rejection.message)],
            )
        })]
    }

    /// Compares the pod's resource request with the node that has the most of that resource available.
    fn insufficient(&self, pod: &Pod, nodes: &[&Node], resource: &str) -> Option<Finding> {
        let requested = |pod: &Pod| match resource {
            "pods" => 1_000,
            _ => pod.spec.requests().get(resource).map_or(0, Quantity::milli_value),
        };
        let amounts = nodes.iter().map(|node| {
            let allocatable =
                node.status.allocatable.get(resource).map_or(0, Quantity::milli_value);
            let pods = self.model.pods_on(&node.metadata.name).filter(|pod| !pod.is_terminal());
            (
                pods.map(requested).fold(allocatable, i64::saturating_sub),
                allocatable,
                &node.metadata.name,
            )
        });
        let (free, allocatable, node) = amounts.rev().max_by_key(|(free, ..)| *free)?;
        let amount = |milli: i64| match resource {
            "cpu" => format!("{} CPU", self.cores(milli.max(0))),
            "memory" | "ephemeral-storage" => format!("{}Mi", (milli.max(0) / 1_000) >> 20),
            _ => (milli.max(0) / 1_000).to_string(),
        };
        let args: Args<'_> = &[
            ("resource", &resource),
            ("wanted", &amount(requested(pod))),
            ("free", &amount(free)),
            ("all", &amount(allocatable)),
            ("node", node),
            ("names", &node_names(nodes)),
        ];
        Some(
            self.problem(
                if resource == "pods" {
                    SchedulingDiagnosis::TooManyPods
                } else {
                    SchedulingDiagnosis::Insufficient
                },
                args,
            )
            .field("resources.requests"),
        )
    }

    fn label_mismatch(&self, pod: &Pod, nodes: &[&Node]) -> Finding {
        let selector = &pod.spec.node_selector;
        let affinity =
            pod.spec.affinity.as_ref().and_then(|affinity| affinity.node_affinity.as_ref());
        let required = affinity.and_then(|affinity| {
            affinity.required_during_scheduling_ignored_during_execution.as_ref()
        });
        let requirements = || {
            required
                .into_iter()
                .flat_map(|required| &required.node_selector_terms)
                .flat_map(|term| &term.match_expressions)
        };
        let is_selector = nodes.iter().any(|node| !node.metadata.labels.contains_all(selector));
        let (field, wanted, keys): (_, _, Vec<&str>) = if is_selector {
            (
                "spec.nodeSelector",
                format_labels(selector),
                selector.iter().map(|(key, _)| key.as_str()).collect(),
            )
        } else {
            let keys = requirements().map(|requirement| requirement.key.as_str()).collect();
            ("spec.affinity.nodeAffinity", list(requirements().map(format_requirement)), keys)
        };
        let is_related = |key: &Str| {
            keys.contains(&key.as_str())
                || !key.contains("kubernetes.io")
                    && !find_similar_words(key, keys.iter().copied()).is_empty()
        };
        let labels = nodes.iter().flat_map(|node| node.metadata.labels.iter());
        let found = list(
            labels.filter(|(key, _)| is_related(key)).map(|(key, value)| format!("{key}={value}")),
        );
        let args: Args<'_> = &[
            ("field", &field),
            ("wanted", &wanted),
            ("names", &node_names(nodes)),
            ("found", &found),
        ];
        self.problem(
            if found.is_empty() {
                SchedulingDiagnosis::NoLabel
            } else {
                SchedulingDiagnosis::OtherLabel
            },
            args,
        )
        .field(field)
    }

    fn untolerated_taint(&self, pod: &Pod, nodes: &[&Node]) -> Option<Finding> {
        let (node, tolerations) = (nodes.first()?, &pod.spec.tolerations);
        let mut taints = node.spec.taints.iter().filter(|taint| taint.effect.forbids_placing());
        let taint = taints.find(|taint| {
            !tolerations.iter().any(|toleration| toleration.tolerates(taint, true))
        })?;
        let args: Args<'_> = &[("names", &node_names(nodes)), ("taint", &format_taint(taint))];
        if taint.key == CONTROL_PLANE_TAINT {
            return Some(self.remark(SchedulingDiagnosis::ControlPlane, args));
        }
        let is_automatic = taint.key.starts_with("node.kubernetes.io/");
        let near_miss = tolerations
            .iter()
            .find(|toleration| toleration.key == taint.key && !is_automatic)
            .map(|toleration| {
                let effect = toleration.effect.unwrap_or(taint.effect);
                let value =
                    if toleration.operator == "Exists" { &taint.value } else { &toleration.value };
                let tolerated =
                    format_taint(&Taint { value: value.clone(), effect, ..taint.clone() });
                self.problem(SchedulingDiagnosis::OtherToleration, &[("taint", &tolerated)])
                    .about(Kind::Pod, &pod.metadata.key())
                    .field("spec.tolerations")
            });
        let reason = near_miss
            .or_else(|| is_automatic.then(|| self.node_problem(&node.metadata.name)).flatten());
        let added =
            self.taint_added(&node.metadata.name, taint, self.end()).filter(|_| reason.is_none());
        let finding = self
            .problem(SchedulingDiagnosis::Untolerated, args)
            .about(Kind::Node, &node.metadata.key())
            .field("spec.taints");
        Some(finding.caused_by(added).because(reason))
    }

    fn pod_affinity(&self, pod: &Pod, names: &str, message: &str) -> Option<Finding> {
        let affinity = pod.spec.affinity.as_ref().filter(|_| !message.contains("existing pods"))?;
        let (key, field, rules) = if message.contains("anti-affinity") {
            (
                SchedulingDiagnosis::AntiAffinity,
                "spec.affinity.podAntiAffinity",
                &affinity.pod_anti_affinity,
            )
        } else {
            (SchedulingDiagnosis::Affinity, "spec.affinity.podAffinity", &affinity.pod_affinity)
        };
        let term = rules.as_ref()?.required_during_scheduling_ignored_during_execution.first()?;
        let selector = term.label_selector.as_ref().map(format_selector).unwrap_or_default();
        Some(
            self.problem(
                key,
                &[("names", &names), ("selector", &selector), ("key", &term.topology_key)],
            )
            .field(field),
        )
    }

    /// What the cluster autoscaler does for an unscheduled pod.
    fn new_node_outlook(&self, pod: &Pod) -> Option<Finding> {
        let verdict = self.event(&pod.metadata, |event| {
            ["NotTriggerScaleUp", "TriggeredScaleUp"].contains(&event.reason.as_str())
        });
        if let Some(event) = verdict.filter(|event| event.reason == "NotTriggerScaleUp") {
            return Some(
                self.problem(SchedulingDiagnosis::NoScaleUp, &[("message", &event.message)]),
            );
        }
        let is_booting = |note: &MachineNote| {
            note.what == MachineEventKind::Ordered && self.get::<Node>("", &note.machine).is_none()
        };
        self.booting_machine(&self.machine_note(self.end(), is_booting)?.1.machine)
    }
}
