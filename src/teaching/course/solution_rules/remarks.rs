//! Remarks on a repair that passes, but makes an unwise change that the task does not forbid.

use crate::api::node_selector::RequiredNodeAffinity;
use crate::api::{HorizontalPodAutoscaler, Kind, Node, PodSpec, ResourceQuota, TaintEffect};
use crate::kernel::OrderedSet;
use crate::simulation_texts::{Key as _, Lang};

use super::object_fields::ObjectFields;
use super::object_links::{governing, governs};
use super::object_rules::{RuleInputs, find_same_object};
use super::resilience_rules::cpu_threshold;
use crate::grader::grading_texts::GradingMessage;

/// A CPU request below this many millicores reserves practically nothing.
const MIN_REQUEST_MILLI: i64 = 10;
/// A memory request below this many bytes reserves practically nothing.
const MIN_REQUEST_BYTES: i64 = 4 << 20;

pub(crate) fn find_remarks(inputs: &RuleInputs, lang: Lang) -> Vec<String> {
    let RuleInputs { before, after, run, .. } = inputs;
    let mut remarks = Vec::new();
    for object in after {
        let mut remark = |key: GradingMessage, node: &str| {
            remarks.push(key.fill(lang, &[("object", object.name().as_str()), ("node", node)]));
        };
        if object.kind == Kind::HorizontalPodAutoscaler
            && !after.iter().any(|workload| governs(object, workload))
        {
            remark(GradingMessage::IdleAutoscaler, "");
        }
        let old = find_same_object(object, before).and_then(|old| old.source.template());
        let Some((old, new)) = old.zip(object.source.template()) else { continue };
        let (old, new): (&PodSpec, &PodSpec) = (&old.spec, &new.spec);
        let names =
            |nodes: &[&Node]| Vec::from_iter(nodes.iter().map(|node| node.metadata.name.clone()));
        let mut nodes = selected_nodes(new, after);
        let is_moved = names(&nodes) != names(&selected_nodes(old, before));
        nodes.retain(|node| tolerates_node(new, node));
        if let ([node], true) = (&nodes[..], is_moved) {
            remark(GradingMessage::SingleNode, &node.metadata.name);
        }
        let request = |spec: &PodSpec| spec.requests().get("cpu").map(|cpu| cpu.milli_value());
        if request(new) != request(old) && request(new).is_some_and(|cpu| cpu < MIN_REQUEST_MILLI) {
            remark(GradingMessage::TinyRequest, "");
        }
        let thresholds = |objects| {
            governing::<HorizontalPodAutoscaler>(object, objects)
                .filter_map(|hpa| cpu_threshold(hpa, object, run))
        };
        let (earlier, target) = (thresholds(before).min(), thresholds(after).min());
        if target > earlier && request(new).is_some() && target > request(new) {
            remark(GradingMessage::TargetAboveRequest, "");
        }
        let request = |spec: &PodSpec| spec.requests().get("memory").map(|memory| memory.value());
        if request(new) != request(old)
            && request(new).is_some_and(|bytes| bytes < MIN_REQUEST_BYTES)
        {
            remark(GradingMessage::TinyMemoryRequest, "");
        }
        if has_limit_above_nodes(new, after) && !has_limit_above_nodes(old, before) {
            remark(GradingMessage::LimitAboveNodes, "");
        }
    }
    let refused = Vec::from_iter(find_refused_workloads(after)).join(", ");
    if !refused.is_empty() {
        remarks.push(GradingMessage::RefusedByQuota.fill(lang, &[("objects", refused)]));
    }
    remarks
}

/// The workloads whose next pod a ResourceQuota refuses, because a container does not state a resource that
/// the quota counts.
///
/// Simplified: init containers and quotas with scopes are not considered.
pub(crate) fn find_refused_workloads(objects: &[ObjectFields]) -> OrderedSet<String> {
    let mut refused = OrderedSet::new();
    let quotas = objects.iter().filter_map(|object| object.source.as_kind::<ResourceQuota>());
    for quota in
        quotas.filter(|quota| quota.spec.scopes.is_empty() && quota.spec.scope_selector.is_none())
    {
        let counted =
            ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
        let counted = counted.into_iter().filter(|name| quota.spec.hard.get(*name).is_some());
        let counted: Vec<_> =
            counted.map(|name| name.split_once('.').unwrap_or(("requests", name))).collect();
        let lacks_resource = |workload: &&ObjectFields| {
            let count =
                workload.source.template().map_or(0, |template| template.spec.containers.len());
            (0..count).any(|index| {
                counted.iter().any(|(list, resource)| {
                    let path = format!("pod.containers[{index}].resources.{list}.{resource}");
                    let mut fields = workload.values.keys().chain(workload.implied.keys());
                    !fields.any(|field| workload.is_field_under_path(field, &path))
                })
            })
        };
        let workloads = objects.iter().filter(|object| {
            object.key.namespace == quota.metadata.namespace
                && object.source.replicas() != Some(0)
                && !object.has_ended()
        });
        refused.extend(workloads.filter(lacks_resource).map(ObjectFields::name));
    }
    refused
}

fn has_limit_above_nodes(spec: &PodSpec, objects: &[ObjectFields]) -> bool {
    let nodes = objects.iter().filter_map(|object| object.source.as_kind::<Node>());
    let capacity = nodes.filter_map(|node| Some(node.status.capacity.get("memory")?.value())).max();
    let mut limits =
        spec.containers.iter().filter_map(|container| container.resources.limits.get("memory"));
    capacity.is_some_and(|capacity| limits.any(|limit| limit.value() > capacity))
}

fn selected_nodes<'o>(spec: &PodSpec, objects: &'o [ObjectFields]) -> Vec<&'o Node> {
    let affinity = RequiredNodeAffinity::of(spec);
    let nodes = objects.iter().filter_map(|object| Some(&**object.source.as_kind::<Node>()?));
    nodes.filter(|node| affinity.matches(&node.metadata.name, &node.metadata.labels)).collect()
}

fn tolerates_node(spec: &PodSpec, node: &Node) -> bool {
    node.spec.taints.iter().all(|taint| {
        taint.effect == TaintEffect::PreferNoSchedule
            || spec.tolerations.iter().any(|toleration| toleration.tolerates(taint, false))
    })
}
