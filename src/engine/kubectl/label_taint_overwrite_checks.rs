//! What `kubectl taint` and `kubectl label` refuse without `--overwrite`, after they have read the
//! object.
//!
//! Source: kubernetes/kubectl:pkg/cmd/{taint/taint,label/label}.go; the messages are those of
//! kubectl 1.34.3.

use crate::api::{Node, Object, Resource as _, Str, Taint};
use crate::wire::api::Patch;

/// Why kubectl does not send `patch` for this object; none when it does.
pub(super) fn refusal(object: &Object, patch: &Patch) -> Option<Str> {
    if let Patch::Taints { add, remove } = patch {
        return taint_refusal(Node::of(object)?, add, remove);
    }
    let Patch::Labels(changes) = patch else { return None };
    changes.iter().find_map(|(key, wanted)| {
        let present = object.meta().labels.get(key)?;
        (wanted.as_ref()? != present).then(|| {
            arcstr::format!(
                "error: '{key}' already has a value ({present}), and --overwrite is false"
            )
        })
    })
}

fn taint_refusal(node: &Node, add: &[Taint], remove: &[Taint]) -> Option<Str> {
    let is_there = |taint: &&Taint| {
        node.spec.taints.iter().any(|own| own.key == taint.key && own.effect == taint.effect)
    };
    if let Some(taint) = add.iter().find(is_there) {
        return Some(arcstr::format!(
            "error: node {} already has {} taint(s) with same effect(s) and --overwrite is false",
            node.metadata.name,
            taint.key
        ));
    }
    let Taint { key, effect, .. } = remove.iter().find(|taint| !is_there(taint))?;
    Some(arcstr::format!("error: taint \"{key}:{}\" not found", effect.name()))
}
