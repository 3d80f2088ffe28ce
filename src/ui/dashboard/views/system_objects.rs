//! Decides which system objects are collapsed into one row.

use crate::api::{Object, ObjectKey, Time, rbac, well_known_constants};
use crate::dashboard::page_model::{Block, ChainLink, Role, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::observe::{FactKind, PodState};
use crate::wire::Note;

use super::shared_helpers::{available_and_desired_replicas, pod_state};

/// The name suffix of a page that shows system objects.
pub(super) const EXPANDED_SUFFIX: &str = "/system";

/// Whether an object lives in one of the namespaces that Kubernetes reserves.
///
/// Source: kubernetes.io/docs/concepts/overview/working-with-objects/namespaces, the prefix `kube-`.
pub(super) fn is_in_system_namespace(key: &ObjectKey) -> bool {
    key.namespace.starts_with("kube-")
}

/// Builds the placeholder row for collapsed system objects. The row links to the expanded version of the page
/// `name`.
pub(super) fn collapsed_row(name: &str, text: String) -> Block {
    let target = Some(Target::Named(format!("{name}{EXPANDED_SUFFIX}")));
    let text = Text::new(Role::Faint, text);
    Block::Chain(vec![ChainLink { target, depth: 0, at: String::new(), text }])
}

/// Decides which system objects stay visible.
pub(super) struct SystemObjectFilter<'s> {
    cx: &'s ViewContext<'s>,
    /// The scenario's title, and the faults and commands that mention `kube-system`.
    mentions: Vec<String>,
}

impl<'s> SystemObjectFilter<'s> {
    pub(super) fn new(cx: &'s ViewContext<'s>) -> Self {
        let targets = cx.seen.facts.iter().filter_map(|(_, fact)| match &fact.what {
            FactKind::Noted(Note::Fault { target, .. }) => Some(target.to_string()),
            FactKind::Noted(Note::Kubectl { command, .. }) => Some(command.sent.to_string()),
            FactKind::Noted(_) | FactKind::Changed(_) => None,
        });
        let system = well_known_constants::NS_KUBE_SYSTEM;
        let targets = targets.filter(|text| text.contains(system.as_str()));
        let texts = targets.chain([cx.run.plan().title.clone()]);
        SystemObjectFilter { cx, mentions: texts.map(|text| text.to_lowercase()).collect() }
    }

    /// Whether an object is a healthy system object that is irrelevant to the scenario.
    pub(super) fn should_hide_object(&self, object: &Object) -> bool {
        let key = object.key();
        let is_role = object.kind().group() == crate::api::Kind::Role.group();
        let is_builtin =
            is_in_system_namespace(&key) || is_role && rbac::is_default_object(object.kind(), &key);
        is_builtin && self.is_healthy(object) && !self.is_relevant_to_scenario(object)
    }

    /// Whether the object that a row or cell links to should be hidden. See `should_hide_object`.
    pub(super) fn is_target_hidden(&self, target: Option<&Target>) -> bool {
        matches!(target, Some(Target::Object(kind, key))
            if self.cx.seen.model.get(*kind, key).is_some_and(|object| self.should_hide_object(object)))
    }

    fn is_healthy(&self, object: &Object) -> bool {
        if let Object::Pod(pod) = object {
            let role = pod_state(pod, &self.cx.seen.model).0;
            return role == Role::Good || role != Role::Bad && PodState::of(pod).ended;
        }
        available_and_desired_replicas(object)
            .is_none_or(|(available, desired)| available >= desired)
    }

    /// Whether the scenario mentions the object or its workload, or the object is a pod created after a
    /// fault.
    fn is_relevant_to_scenario(&self, object: &Object) -> bool {
        let meta = object.meta();
        let created = meta.creation_timestamp.map(|Time(at)| at);
        let is_new = self.cx.seen.facts.first_fault().is_some_and(|at| created >= Some(at));
        // `coredns-5d78c-x2x4z` matches `coredns`. Short prefixes, such as `kube` in `kube-proxy`, are
        // ignored.
        let stems =
            std::iter::successors(Some(meta.name.as_str()), |name| Some(name.rsplit_once('-')?.0));
        let label =
            meta.labels.iter().find(|(key, _)| *key == "k8s-app").map(|label| label.1.as_str());
        let mut names = stems.take(3).chain(label).filter(|name| name.len() > "system".len());
        is_new && matches!(object, Object::Pod(_))
            || names.any(|name| self.mentions.iter().any(|text| text.contains(name)))
    }
}
