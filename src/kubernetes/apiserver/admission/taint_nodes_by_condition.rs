//! `TaintNodesByCondition`: taints a new node so that it gets no pods until it is ready.
//!
//! The node lifecycle controller removes the taint when the Ready condition turns True.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/nodetaint/admission.go.

use std::sync::Arc;

use crate::api::well_known_constants::TAINT_NOT_READY;
use crate::api::{Kind, Node, Object, Taint, TaintEffect};

use super::{AdmissionStop, Attributes, Plugin};

pub(super) struct TaintNodesByCondition;

impl Plugin for TaintNodesByCondition {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::Node
    }

    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        if let Some(Object::Node(node)) = object
            && call.is_object_creation()
        {
            add_not_ready_taint(node);
        }
        Ok(())
    }
}

/// Adds the taint `node.kubernetes.io/not-ready:NoSchedule` to a new node.
fn add_not_ready_taint(node: &mut Arc<Node>) {
    let taints = &mut Arc::make_mut(node).spec.taints;
    let is_not_ready =
        |taint: &Taint| taint.key == TAINT_NOT_READY && taint.effect == TaintEffect::NoSchedule;
    if !taints.iter().any(is_not_ready) {
        let effect = TaintEffect::NoSchedule;
        taints.push(Taint { key: TAINT_NOT_READY, effect, ..Taint::default() });
    }
}
