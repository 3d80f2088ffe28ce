//! `TaintNodesByCondition`: taints a new node so that it gets no pods until it is ready.
//!
//! The node lifecycle controller removes the taint when the Ready condition turns True.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/nodetaint/admission.go.

use std::sync::Arc;

use crate::api::well_known_constants::TAINT_NOT_READY;
use crate::api::{Kind, Node, Object, Taint, TaintEffect};

use super::{Attributes, Plugin, Stop};

/// The plugin.
pub(super) struct TaintNodesByCondition;

impl Plugin for TaintNodesByCondition {
    fn minds(&self, kind: Kind) -> bool {
        kind == Kind::Node
    }

    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        if let Some(Object::Node(node)) = object
            && call.makes_object()
        {
            taint(node);
        }
        Ok(())
    }
}

/// Adds the taint `node.kubernetes.io/not-ready:NoSchedule` to a new node.
fn taint(node: &mut Arc<Node>) {
    let taints = &mut Arc::make_mut(node).spec.taints;
    let is_known =
        |taint: &Taint| taint.key == TAINT_NOT_READY && taint.effect == TaintEffect::NoSchedule;
    if !taints.iter().any(is_known) {
        let effect = TaintEffect::NoSchedule;
        taints.push(Taint { key: TAINT_NOT_READY, effect, ..Taint::default() });
    }
}
