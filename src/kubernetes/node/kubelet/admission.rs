//! Kubelet admission: checks that a pod bound to this node can run on it.
//!
//! The kubelet repeats the scheduler's checks, because a second scheduler, static placement or a changed node
//! can invalidate them.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/lifecycle/predicate.go.

use crate::api::pod::{Affinity, NodeSelectorTerm};
use crate::api::toleration::find_untolerated_taint;
use crate::api::{Node, Pod, PodSpec, ResourceList, Str, Taint, TaintEffect, well_known_constants};

use super::status::compute_pod_phase::is_sidecar;

/// The total resource requests of a pod.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AdmissionRequests {
    /// The CPU request in millicores.
    pub cpu_milli: i64,
    /// The memory request in bytes.
    pub memory: i64,
    /// The number of pods; 1 for a single pod.
    pub pods: i64,
}

/// The reason why the kubelet rejected a pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AdmissionRejection {
    /// The machine-readable reason, such as `OutOfcpu` or `NodeAffinity`.
    pub reason: Str,
    /// A human-readable explanation.
    pub message: Str,
}

impl AdmissionRequests {
    /// Computes a pod's requests: the larger of all containers plus sidecars and any init container plus the
    /// sidecars before it, plus the overhead.
    ///
    /// Source: kubernetes/component-helpers:resource/helpers.go `PodRequests`.
    pub fn of(spec: &PodSpec) -> Self {
        if spec.states_resources() {
            return AdmissionRequests {
                pods: 1,
                ..AdmissionRequests::from_resource_list(&spec.requests())
            };
        }
        let mut sidecars = AdmissionRequests::default();
        let mut max_init = AdmissionRequests::default();
        for container in &*spec.init_containers {
            let requests = AdmissionRequests::from_resource_list(&container.resources.requests);
            if is_sidecar(container) {
                sidecars = sidecars.plus(requests);
                max_init = max_init.max_per_resource(sidecars);
            } else {
                max_init = max_init.max_per_resource(sidecars.plus(requests));
            }
        }
        let lists = spec.containers.iter().map(|container| &container.resources.requests);
        let all =
            lists.fold(sidecars, |sum, list| sum.plus(AdmissionRequests::from_resource_list(list)));
        let mut requests = all
            .max_per_resource(max_init)
            .plus(AdmissionRequests::from_resource_list(&spec.overhead));
        requests.pods = 1;
        requests
    }

    fn from_resource_list(list: &ResourceList) -> Self {
        AdmissionRequests {
            cpu_milli: list
                .get(&well_known_constants::CPU)
                .map_or(0, |amount| amount.milli_value()),
            memory: list.get(&well_known_constants::MEMORY).map_or(0, |amount| amount.value()),
            pods: 0,
        }
    }

    /// Adds two sets of resource requests, saturating on overflow.
    #[must_use]
    pub const fn plus(self, other: AdmissionRequests) -> Self {
        AdmissionRequests {
            cpu_milli: self.cpu_milli.saturating_add(other.cpu_milli),
            memory: self.memory.saturating_add(other.memory),
            pods: self.pods.saturating_add(other.pods),
        }
    }

    fn max_per_resource(self, other: AdmissionRequests) -> Self {
        AdmissionRequests {
            cpu_milli: self.cpu_milli.max(other.cpu_milli),
            memory: self.memory.max(other.memory),
            pods: self.pods.max(other.pods),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct HostPortBinding<'s> {
    address: &'s str,
    protocol: &'s str,
    port: i32,
}

/// The host ports of a pod's regular containers and sidecars.
fn host_ports(spec: &PodSpec) -> impl Iterator<Item = HostPortBinding<'_>> {
    let sidecars = spec.init_containers.iter().filter(|container| is_sidecar(container));
    let ports = spec.containers.iter().chain(sidecars).flat_map(|container| &container.ports);
    ports.filter(|port| port.host_port > 0).map(|port| HostPortBinding {
        address: if port.host_ip.is_empty() { "0.0.0.0" } else { &port.host_ip },
        protocol: if port.protocol.is_empty() { "TCP" } else { &port.protocol },
        port: port.host_port,
    })
}

/// Rejects a pod whose host ports conflict with one of `others`.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodeports/node_ports.go `Fits`.
pub(super) fn check_host_port_conflicts<'s>(
    spec: &PodSpec,
    others: impl Iterator<Item = &'s PodSpec>,
) -> Result<(), AdmissionRejection> {
    let requested: Vec<HostPortBinding<'_>> = host_ports(spec).collect();
    let clashes = |taken: &HostPortBinding<'_>| {
        requested.iter().any(|port| {
            let all = port.address == "0.0.0.0" || taken.address == "0.0.0.0";
            (all || port.address == taken.address)
                && (port.protocol, port.port) == (taken.protocol, taken.port)
        })
    };
    if !requested.is_empty() && others.flat_map(host_ports).any(|taken| clashes(&taken)) {
        let message = "node(s) didn't have free ports for the requested pod ports";
        return Err(predicate_failure("NodePorts", message));
    }
    Ok(())
}

/// Rejects a pod that cannot run on `node`, where other pods already request `used`.
///
/// Errors: the first failed check, in this order: resources, node affinity, `NoExecute` taints.
pub fn check_pod_admission(
    pod: &Pod,
    node: &Node,
    used: AdmissionRequests,
) -> Result<(), AdmissionRejection> {
    let requests = AdmissionRequests::of(&pod.spec);
    check_resources(requests, &node.status.allocatable, used)?;
    if !matches_node_affinity(&pod.spec, node) {
        let message = "node(s) didn't match Pod's node affinity/selector";
        return Err(predicate_failure("NodeAffinity", message));
    }
    let is_no_execute = |taint: &Taint| taint.effect == TaintEffect::NoExecute;
    match find_untolerated_taint(&node.spec.taints, &pod.spec.tolerations, false, is_no_execute) {
        Some(_) => Err(predicate_failure(
            "TaintToleration",
            "node(s) had taints that the pod didn't tolerate",
        )),
        None => Ok(()),
    }
}

fn predicate_failure(name: &'static str, message: &str) -> AdmissionRejection {
    let message = format!("Predicate {name} failed: {message}");
    AdmissionRejection { reason: Str::from(name), message: Str::from(message) }
}

/// Checks that the requests fit on the node. The error names the first insufficient resource.
pub(super) fn check_resources(
    requests: AdmissionRequests,
    allocatable: &ResourceList,
    used: AdmissionRequests,
) -> Result<(), AdmissionRejection> {
    let amount = |name: &str| allocatable.get(name);
    let cpu = amount(&well_known_constants::CPU).map_or(0, |cpu| cpu.milli_value());
    let memory = amount(&well_known_constants::MEMORY).map_or(0, |memory| memory.value());
    let pods = amount(&well_known_constants::PODS).map_or(i64::MAX, |pods| pods.value());
    let rows = [
        (well_known_constants::PODS, requests.pods, used.pods, pods),
        (well_known_constants::CPU, requests.cpu_milli, used.cpu_milli, cpu),
        (well_known_constants::MEMORY, requests.memory, used.memory, memory),
    ];
    for (name, requested, used, capacity) in rows {
        if requested > 0 && requested > capacity - used {
            let message = format!(
                "Node didn't have enough resource: {name}, requested: {requested}, used: {used}, capacity: {capacity}"
            );
            let reason = Str::from(format!("OutOf{name}"));
            return Err(AdmissionRejection { reason, message: Str::from(message) });
        }
    }
    Ok(())
}

/// Whether the node matches the pod's node selector and required node affinity.
fn matches_node_affinity(spec: &PodSpec, node: &Node) -> bool {
    let labels = &node.metadata.labels;
    let affinity = spec.affinity.as_deref();
    let affinity = affinity.and_then(|Affinity { node_affinity, .. }| node_affinity.as_ref());
    let required = affinity
        .and_then(|affinity| affinity.required_during_scheduling_ignored_during_execution.as_ref());
    labels.contains_all(&spec.node_selector)
        && required.is_none_or(|selector| {
            selector.node_selector_terms.iter().any(|term| term_matches(term, node))
        })
}

fn term_matches(term: &NodeSelectorTerm, node: &Node) -> bool {
    let empty = term.match_expressions.is_empty() && term.match_fields.is_empty();
    let name = Some(node.metadata.name.as_str());
    !empty
        && term
            .match_expressions
            .iter()
            .all(|requirement| requirement.matches(&node.metadata.labels))
        && term.match_fields.iter().all(|requirement| {
            requirement.key == "metadata.name" && requirement.matches_value(name)
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Container, Labels, Quantity, Toleration};

    fn make_container(cpu_milli: i64) -> Container {
        let mut container = Container::default();
        container
            .resources
            .requests
            .insert(well_known_constants::CPU, Quantity::from_milli(cpu_milli));
        container
    }

    fn make_node() -> Node {
        let mut node = Node::default();
        node.metadata.labels = Labels::default().with("disk", "ssd");
        node.status.allocatable.insert(well_known_constants::CPU, Quantity::from_milli(1000));
        node
    }

    fn make_pod(cpu_milli: i64) -> Pod {
        let mut pod = Pod::default();
        pod.spec.containers = vec![make_container(cpu_milli)].into();
        pod
    }

    #[test]
    fn pod_that_does_not_fit_is_rejected_with_the_upstream_message() {
        let used = AdmissionRequests { cpu_milli: 600, ..AdmissionRequests::default() };
        assert_eq!(check_pod_admission(&make_pod(400), &make_node(), used), Ok(()));
        let rejection =
            check_pod_admission(&make_pod(500), &make_node(), used).expect_err("it does not fit");
        assert_eq!(rejection.reason, "OutOfcpu");
        let expected =
            "Node didn't have enough resource: cpu, requested: 500, used: 600, capacity: 1000";
        assert_eq!(rejection.message, expected);
    }

    #[test]
    fn selector_mismatch_and_untolerated_taint_reject_the_pod() {
        let mut selective = make_pod(1);
        selective.spec.node_selector = Labels::default().with("disk", "hdd");
        let none = AdmissionRequests::default();
        let reason = |pod: &Pod, node: &Node| {
            check_pod_admission(pod, node, none).map_err(|rejection| rejection.reason)
        };
        assert_eq!(reason(&selective, &make_node()), Err("NodeAffinity".into()));
        let mut tainted = make_node();
        let taint = Taint { key: "k".into(), effect: TaintEffect::NoExecute, ..Taint::default() };
        tainted.spec.taints.push(taint);
        assert_eq!(reason(&make_pod(1), &tainted), Err("TaintToleration".into()));
        let mut tolerant = make_pod(1);
        let exists = Toleration { operator: "Exists".into(), ..Toleration::default() };
        tolerant.spec.tolerations = vec![exists].into();
        assert_eq!(reason(&tolerant, &tainted), Ok(()));
        // The `Lt` operator is behind a disabled feature gate.
        let less = Toleration { key: "k".into(), operator: "Lt".into(), ..Toleration::default() };
        tolerant.spec.tolerations = vec![less].into();
        assert_eq!(reason(&tolerant, &tainted), Err("TaintToleration".into()));
    }

    #[test]
    fn conflicting_host_ports_are_rejected() {
        let pod = |port: i32, address: &str| {
            let json = serde_json::json!({"containers": [
                {"ports": [{"containerPort": 80, "hostPort": port, "hostIP": address}]},
            ]});
            serde_json::from_value::<PodSpec>(json).expect("a pod's spec")
        };
        let rows = [
            (pod(80, ""), pod(80, ""), false),
            (pod(80, ""), pod(81, ""), true),
            (pod(80, "10.0.0.1"), pod(80, ""), false),
            (pod(80, "10.0.0.1"), pod(80, "10.0.0.2"), true),
            (pod(0, ""), pod(0, ""), true),
        ];
        for (spec, other, fits) in rows {
            let result = check_host_port_conflicts(&spec, [&other].into_iter());
            assert_eq!(result.is_ok(), fits, "{result:?}");
        }
    }

    #[test]
    fn init_container_requests_include_earlier_sidecars() {
        let sidecar = Container {
            restart_policy: Some(crate::api::pod::RestartPolicy::Always),
            ..make_container(100)
        };
        let mut pod = make_pod(200);
        pod.spec.init_containers = vec![sidecar, make_container(500)].into();
        assert_eq!(AdmissionRequests::of(&pod.spec).cpu_milli, 600);
    }
}
