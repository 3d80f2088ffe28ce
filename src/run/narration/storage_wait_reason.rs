//! Explains why a pod is waiting for storage: the missing link between pod, claim, volume and node.

use crate::api::pod::NodeSelector;
use crate::api::{
    Kind, Node, Object, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource as _,
    StorageClass, Str, VolumeAttachment,
};
use crate::observe::CommittedState;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::StorageStatusText;

/// How the storage of a pod or a claim stands: a sentence for each claim.
pub(super) fn links(object: &Object, model: &CommittedState, lang: Lang) -> Vec<String> {
    if let Object::Pod(pod) = object {
        return pod.claim_names().map(|claim| of_pod(pod, &claim, model, lang)).collect();
    }
    if let Object::PersistentVolumeClaim(claim) = object {
        return vec![of_claim(claim, model, lang).unwrap_or_else(|| has(claim, lang))];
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

fn has(claim: &PersistentVolumeClaim, lang: Lang) -> String {
    let args = [("claim", &claim.metadata.name), ("volume", &claim.spec.volume_name)];
    StorageStatusText::Bound.fill(lang, &args.map(|(key, value)| (key, value.to_string())))
}

fn of_pod(pod: &Pod, name: &Str, model: &CommittedState, lang: Lang) -> String {
    let Some(claim) = get::<PersistentVolumeClaim>(model, &pod.metadata.namespace, name) else {
        return StorageStatusText::Missing.fill(lang, &[("claim", name.to_string())]);
    };
    if let Some(why) = of_claim(claim, model, lang) {
        return why;
    }
    let volume = &claim.spec.volume_name;
    let Some(own) = get::<PersistentVolume>(model, &Str::new(), volume) else {
        return has(claim, lang);
    };
    let node = &pod.spec.node_name;
    if node.is_empty() {
        return out_of_reach(own, model, lang).unwrap_or_else(|| has(claim, lang));
    }
    let all = || {
        model.of::<VolumeAttachment>().filter(|it| it.spec.source.persistent_volume_name == *volume)
    };
    let here = all().any(|it| it.spec.node_name == *node && it.status.attached);
    let args = |other: &str| {
        [("volume", volume.to_string()), ("node", node.to_string()), ("other", other.to_owned())]
    };
    if own.attacher().is_none() || here {
        return has(claim, lang);
    }
    match all().find(|it| it.spec.node_name != *node) {
        Some(other) => StorageStatusText::Elsewhere.fill(lang, &args(&other.spec.node_name)),
        None => StorageStatusText::Comes.fill(lang, &args("")),
    }
}

/// Why a claim has no volume; none when it has one.
fn of_claim(claim: &PersistentVolumeClaim, model: &CommittedState, lang: Lang) -> Option<String> {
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

/// A volume that no machine reaches which takes pods: its zone is gone, or its machine.
fn out_of_reach(volume: &PersistentVolume, model: &CommittedState, lang: Lang) -> Option<String> {
    let wanted = volume.spec.node_affinity.as_ref()?.required.as_ref()?;
    let takes_pods = |node: &&Node| {
        !node.spec.unschedulable
            && node.status.conditions.is_true(&crate::api::well_known_constants::READY)
    };
    let mut nodes = model.all(Kind::Node).filter_map(Node::of).map(AsRef::as_ref);
    if nodes.any(|node: &Node| {
        takes_pods(&node) && volume.is_near(&node.metadata.name, &node.metadata.labels)
    }) {
        return None;
    }
    let args = [("volume", volume.metadata.name.to_string()), ("place", place(wanted))];
    Some(StorageStatusText::OutOfReach.fill(lang, &args))
}

/// `topology.kubernetes.io/zone=a`.
fn place(wanted: &NodeSelector) -> String {
    let all = wanted.node_selector_terms.iter().flat_map(|term| &term.match_expressions);
    let told = all.map(|own| format!("{}={}", own.key, own.values.join("|")));
    told.collect::<Vec<_>>().join(", ")
}
