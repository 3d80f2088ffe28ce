//! Decides which objects of the cluster itself are folded into one row.

use crate::api::{Object, ObjectKey, Time, rbac, well_known_constants};
use crate::dashboard::page_model::{Block, Link, Role, Target, Text};
use crate::dashboard::view_context::Scene;
use crate::observe::{PodState, What};
use crate::wire::Note;

use super::shared_helpers::{availability, pod_state};

/// What the name of an unfolded page ends with.
pub(super) const UNFOLDED: &str = "/system";

/// Whether an object lives in one of the namespaces that Kubernetes reserves.
///
/// Source: kubernetes.io/docs/concepts/overview/working-with-objects/namespaces, the prefix `kube-`.
pub(super) fn is_system(key: &ObjectKey) -> bool {
    key.namespace.starts_with("kube-")
}

/// The row that stands for what is folded; it opens the page called `name` with everything in it.
pub(super) fn folded_row(name: &str, text: String) -> Block {
    let target = Some(Target::Named(format!("{name}{UNFOLDED}")));
    let text = Text::new(Role::Faint, text);
    Block::Chain(vec![Link { target, depth: 0, at: String::new(), text }])
}

/// Tells which system objects stay in sight.
pub(super) struct Fold<'s> {
    scene: &'s Scene<'s>,
    /// The scenario's title, and the faults and commands that were aimed at the system.
    mentions: Vec<String>,
}

impl<'s> Fold<'s> {
    pub(super) fn new(scene: &'s Scene<'s>) -> Self {
        let aimed = scene.seen.facts.iter().filter_map(|(_, fact)| match &fact.what {
            What::Noted(Note::Fault { target, .. }) => Some(target.as_str()),
            What::Noted(Note::Kubectl { command, .. }) => Some(command.as_str()),
            What::Noted(_) | What::Changed(_) => None,
        });
        let system = well_known_constants::NS_KUBE_SYSTEM;
        let aimed = aimed.filter(|text| text.contains(system.as_str()));
        let all = aimed.chain([scene.run.plan().title.as_str()]);
        Fold { scene, mentions: all.map(str::to_lowercase).collect() }
    }

    /// Whether an object is the system's, healthy, and not what the scenario is about.
    pub(super) fn hides(&self, object: &Object) -> bool {
        let key = object.key();
        let is_role = object.kind().group() == crate::api::Kind::Role.group();
        let is_of_system =
            is_system(&key) || is_role && rbac::is_default_object(object.kind(), &key);
        is_of_system && self.is_healthy(object) && !self.is_subject(object)
    }

    /// The same for what a row or a cell stands for.
    pub(super) fn hides_target(&self, target: Option<&Target>) -> bool {
        matches!(target, Some(Target::Object(kind, key))
            if self.scene.seen.model.get(*kind, key).is_some_and(|object| self.hides(object)))
    }

    fn is_healthy(&self, object: &Object) -> bool {
        if let Object::Pod(pod) = object {
            let role = pod_state(pod, &self.scene.seen.model).0;
            return role == Role::Good || role != Role::Bad && PodState::of(pod).ended;
        }
        availability(object).is_none_or(|(have, wanted)| have >= wanted)
    }

    /// Whether the scenario names it or its workload, or it is a pod that was born after a fault.
    fn is_subject(&self, object: &Object) -> bool {
        let meta = object.meta();
        let born = meta.creation_timestamp.map(|Time(at)| at);
        let is_new = self.scene.seen.facts.first_fault().is_some_and(|at| born >= Some(at));
        // `coredns-5d78c-x2x4z` belongs to `coredns`; the `kube` of `kube-proxy` names nothing.
        let stems =
            std::iter::successors(Some(meta.name.as_str()), |name| Some(name.rsplit_once('-')?.0));
        let label = meta.labels.iter().find(|(key, _)| *key == "k8s-app").map(|it| it.1.as_str());
        let mut names = stems.take(3).chain(label).filter(|name| name.len() > "system".len());
        is_new && matches!(object, Object::Pod(_))
            || names.any(|name| self.mentions.iter().any(|text| text.contains(name)))
    }
}
