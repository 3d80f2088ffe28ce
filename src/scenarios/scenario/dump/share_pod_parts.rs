//! Shares identical fields between the pods in a cluster dump, in the same way as for pods created from one
//! template.

use std::sync::Arc;

use crate::api::Object;

/// Shares fields with the previous pod; `kubectl` lists a workload's pods together.
///
/// Containers and volumes are not shared, because their quantities can compare as equal even when they are
/// formatted differently.
pub(super) fn share_equal_fields(object: &mut Object, previous: &Object) {
    let (Object::Pod(pod), Object::Pod(previous)) = (object, previous) else { return };
    let pod = Arc::make_mut(pod);
    let (meta, spec) = (&mut pod.metadata, &mut *pod.spec);
    share_if_equal(&mut meta.namespace, &previous.metadata.namespace);
    share_if_equal(&mut meta.generate_name, &previous.metadata.generate_name);
    share_if_equal(&mut meta.labels, &previous.metadata.labels);
    share_if_equal(&mut meta.annotations, &previous.metadata.annotations);
    share_if_equal(&mut meta.owner_references, &previous.metadata.owner_references);
    share_if_equal(&mut spec.node_selector, &previous.spec.node_selector);
    share_if_equal(&mut spec.affinity, &previous.spec.affinity);
    share_if_equal(&mut spec.tolerations, &previous.spec.tolerations);
    share_if_equal(
        &mut spec.topology_spread_constraints,
        &previous.spec.topology_spread_constraints,
    );
    share_if_equal(&mut spec.rest, &previous.spec.rest);
}

fn share_if_equal<T: Clone + PartialEq>(field: &mut T, other: &T) {
    if field == other {
        *field = other.clone();
    }
}
