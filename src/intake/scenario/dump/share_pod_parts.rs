//! Lets the pods of a dump share what is equal in them, as pods made from one template do.

use std::sync::Arc;

use crate::api::Object;

/// Gives a pod the equal parts of the pod before it; `kubectl` lists the pods of a workload together.
///
/// Containers and volumes are not shared: their quantities are equal even when written differently.
pub(super) fn share(object: &mut Object, before: &Object) {
    let (Object::Pod(pod), Object::Pod(before)) = (object, before) else { return };
    let pod = Arc::make_mut(pod);
    let (meta, spec) = (&mut pod.metadata, &mut *pod.spec);
    same(&mut meta.namespace, &before.metadata.namespace);
    same(&mut meta.generate_name, &before.metadata.generate_name);
    same(&mut meta.labels, &before.metadata.labels);
    same(&mut meta.annotations, &before.metadata.annotations);
    same(&mut meta.owner_references, &before.metadata.owner_references);
    same(&mut spec.node_selector, &before.spec.node_selector);
    same(&mut spec.affinity, &before.spec.affinity);
    same(&mut spec.tolerations, &before.spec.tolerations);
    same(&mut spec.topology_spread_constraints, &before.spec.topology_spread_constraints);
    same(&mut spec.rest, &before.spec.rest);
}

fn same<T: Clone + PartialEq>(own: &mut T, other: &T) {
    if own == other {
        *own = other.clone();
    }
}
