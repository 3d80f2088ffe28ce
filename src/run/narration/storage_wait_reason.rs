//! Explains why a pod is waiting for storage by checking its claims, their volumes and the nodes that can
//! access them.

use crate::api::pod::NodeSelector;
use crate::api::{
    Kind, Node, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource as _,
    StorageClass, Str, VolumeAttachment,
};
use crate::observe::CommittedState;
use crate::texts::verdict::StorageStatusText;
use crate::texts::{Key as _, Lang};

/// Describes the storage status of a pod or claim, one sentence per claim.
pub(super) fn describe_storage(object: &Object, model: &CommittedState, lang: Lang) -> Vec<String> {
    if let Object::Pod(pod) = object {
        return pod
            .claim_names()
            .map(|claim| describe_pod_claim(pod, &claim, model, lang))
            .collect();
    }
    if let Object::PersistentVolumeClaim(claim) = object {
        return vec![
            unbound_reason(claim, model, lang).unwrap_or_else(|| describe_bound(claim, lang)),
        ];
    }
    Vec::new()
}

fn get<'m, R: crate::api::Resource>(
    model: &'m CommittedState,
    namespace: &Str,
    name: &Str,
) -> Option<&'m R> {
    let key = ObjectKey { namespace: namespace.clone(), name: name.clone() };
    model.get(R::KIND, &key).and_then(R::of).map(AsRef::as_ref)
}

fn describe_bound(claim: &PersistentVolumeClaim, lang: Lang) -> String {
    let args = [("claim", &claim.metadata.name), ("volume", &claim.spec.volume_name)];
    StorageStatusText::Bound.fill(lang, &args.map(|(key, value)| (key, value.to_string())))
}

fn describe_pod_claim(pod: &Pod, name: &Str, model: &CommittedState, lang: Lang) -> String {
    let Some(claim) = get::<PersistentVolumeClaim>(model, &pod.metadata.namespace, name) else {
        return StorageStatusText::Missing.fill(lang, &[("claim", name.to_string())]);
    };
    if let Some(reason) = unbound_reason(claim, model, lang) {
        return reason;
    }
    let volume = &claim.spec.volume_name;
    let Some(pv) = get::<PersistentVolume>(model, &Str::new(), volume) else {
        return describe_bound(claim, lang);
    };
    let node = &pod.spec.node_name;
    if node.is_empty() {
        return unreachable_reason(pv, model, lang).unwrap_or_else(|| describe_bound(claim, lang));
    }
    let all = || {
        model
            .of::<VolumeAttachment>()
            .filter(|attachment| attachment.spec.source.persistent_volume_name == *volume)
    };
    let is_attached =
        all().any(|attachment| attachment.spec.node_name == *node && attachment.status.attached);
    let args = |other: &str| {
        [("volume", volume.to_string()), ("node", node.to_string()), ("other", other.to_owned())]
    };
    if pv.attacher().is_none() || is_attached {
        return describe_bound(claim, lang);
    }
    match all().find(|attachment| attachment.spec.node_name != *node) {
        Some(other) => StorageStatusText::Elsewhere.fill(lang, &args(&other.spec.node_name)),
        None => StorageStatusText::Comes.fill(lang, &args("")),
    }
}

/// The reason a claim is unbound, or `None` if it is bound.
fn unbound_reason(
    claim: &PersistentVolumeClaim,
    model: &CommittedState,
    lang: Lang,
) -> Option<String> {
    if claim.is_bound() {
        return None;
    }
    let args = [
        ("claim", claim.metadata.name.to_string()),
        ("class", claim.class().to_owned()),
        ("volume", claim.spec.volume_name.to_string()),
    ];
    let class = get::<StorageClass>(model, &Str::new(), &claim.class().into());
    let key = if claim.status.phase == "Lost" {
        StorageStatusText::Lost
    } else if !claim.spec.volume_name.is_empty() {
        StorageStatusText::Named
    } else if claim.class().is_empty() {
        StorageStatusText::NoClass
    } else if let Some(class) = class {
        let chosen = crate::api::persistent_volume_claim::SELECTED_NODE;
        let waits = class.waits() && claim.metadata.annotations.get(&chosen).is_none();
        match (waits, class.provisions()) {
            (_, false) => StorageStatusText::ByHand,
            (true, true) => StorageStatusText::Waits,
            (false, true) => StorageStatusText::Made,
        }
    } else {
        StorageStatusText::UnknownClass
    };
    Some(key.fill(lang, &args))
}

/// Reports a volume that no schedulable node can access, because its zone or node is down.
fn unreachable_reason(
    volume: &PersistentVolume,
    model: &CommittedState,
    lang: Lang,
) -> Option<String> {
    let selector = volume.spec.node_affinity.as_ref()?.required.as_ref()?;
    let is_schedulable = |node: &&Node| {
        !node.spec.unschedulable
            && node.status.conditions.is_true(&crate::api::well_known_constants::READY)
    };
    let mut nodes = model.all(Kind::Node).filter_map(Node::of).map(AsRef::as_ref);
    if nodes.any(|node: &Node| {
        is_schedulable(&node) && volume.is_near(&node.metadata.name, &node.metadata.labels)
    }) {
        return None;
    }
    let args =
        [("volume", volume.metadata.name.to_string()), ("place", format_node_selector(selector))];
    Some(StorageStatusText::OutOfReach.fill(lang, &args))
}

/// Formats a node selector, such as `topology.kubernetes.io/zone=a`.
fn format_node_selector(selector: &NodeSelector) -> String {
    let all = selector.node_selector_terms.iter().flat_map(|term| &term.match_expressions);
    let terms = all.map(|expr| format!("{}={}", expr.key, expr.values.join("|")));
    terms.collect::<Vec<_>>().join(", ")
}
