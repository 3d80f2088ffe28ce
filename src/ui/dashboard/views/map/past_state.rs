//! Reads the state at the time of a fact from the facts up to it, so that a sentence about the past does not change.

use crate::api::well_known_constants::LABEL_POD_TEMPLATE_HASH;
use crate::api::{Kind, Object, ObjectKey, ObjectMeta};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::observe::{Fact, FactId, FactKind};

/// A search of the history gives up after this many facts.
const SEARCHED_FACTS_MAX: usize = 200_000;

/// The ID after the last fact.
pub(super) fn end_of_facts(cx: &ViewContext<'_>) -> FactId {
    FactId(u32::try_from(cx.seen.facts.len()).unwrap_or(u32::MAX))
}

/// The facts before `end`, latest first.
pub(super) fn facts_before<'s>(
    cx: &ViewContext<'s>,
    end: FactId,
) -> impl Iterator<Item = (FactId, &'s Fact)> + use<'s> {
    let facts = &cx.seen.facts;
    let ids = (0..end.0).rev().take(SEARCHED_FACTS_MAX).map(FactId);
    ids.filter_map(|id| Some((id, facts.get(id)?)))
}

/// An object as it was at the fact `id`, or last was before its deletion.
pub(super) fn object_at<'s>(
    cx: &ViewContext<'s>,
    kind: Kind,
    key: &ObjectKey,
    id: FactId,
) -> Option<&'s Object> {
    let last = cx.seen.facts.newest(kind, key)?.min(id);
    facts_before(cx, FactId(last.0 + 1)).find_map(|(_, fact)| match &fact.what {
        FactKind::Changed(change) if change.kind == kind && change.key == *key => change.either(),
        FactKind::Changed(_) | FactKind::Noted(_) => None,
    })
}

/// The name of a pod's workload. It is read from the pod alone, because its ReplicaSet may be gone by now.
pub(super) fn workload_name(pod: &ObjectMeta) -> String {
    // A mirror pod is owned by its node and belongs to no workload.
    let Some(owner) = pod.controller().filter(|owner| owner.kind != Kind::Node) else {
        return display_key(&pod.key());
    };
    let hash = pod.labels.get(&LABEL_POD_TEMPLATE_HASH);
    let deployment =
        hash.and_then(|hash| owner.name.strip_suffix(hash.as_str())?.strip_suffix('-'));
    display_key(&ObjectKey::new(pod.namespace.clone(), deployment.unwrap_or(&owner.name)))
}
