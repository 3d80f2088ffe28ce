//! Interns pod specs: pods of one template on one node share one copy.
//!
//! Admission completes the spec of every new pod, and a binding writes the node into it: each time a
//! copy is made. Here the copies that are equal become one again, which nobody can see.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, PodSpec, Str};
use crate::kernel::{Shared, SharedMap};

use super::actor::ApiServer;

/// The spec that was stored last for each node; for pods without one, under the empty name.
#[derive(Clone, Debug, Default)]
pub(super) struct Specs(SharedMap<Str, Shared<PodSpec>>);

impl Specs {
    /// Lets a pod that is about to be stored share the spec of the one before it.
    pub(super) fn share(&mut self, object: &mut Object) {
        let Object::Pod(pod) = object else { return };
        match self.0.get(&pod.spec.node_name) {
            Some(known) if known.is(&pod.spec) => {}
            Some(known) if *known == pod.spec => Arc::make_mut(pod).spec = known.clone(),
            Some(_) | None => {
                self.0.insert(pod.spec.node_name.clone(), pod.spec.clone());
            }
        }
    }
}

impl ApiServer {
    /// Lets a new object name its namespace by the very text that the Namespace has, so that keys of one
    /// namespace are compared without reading it. Pods and Events have it from those that they are of.
    pub(super) fn share_namespace(&self, object: &mut Object) {
        if matches!(object, Object::Pod(_) | Object::Event(_)) {
            return;
        }
        let key = ObjectKey::new(Str::new(), object.meta().namespace.clone());
        if let Some(known) = self.caches[Kind::Namespace.index()].get(&key) {
            object.meta_mut().namespace = known.object.meta().name.clone();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Pod;

    #[test]
    fn equal_specs_of_one_node_become_one() {
        let mut specs = Specs::default();
        let mut stored = |node: &'static str, priority: i32| {
            let mut pod = Pod::default();
            (pod.spec.node_name, pod.spec.priority) = (node.into(), priority);
            let mut object = Object::from(pod);
            specs.share(&mut object);
            let Object::Pod(pod) = object else { panic!("a pod") };
            assert_eq!((pod.spec.node_name.as_str(), pod.spec.priority), (node, priority));
            pod
        };
        let pods = [stored("a", 0), stored("b", 0), stored("a", 0), stored("a", 1)];
        let same = |one: usize, other: usize| std::ptr::eq(&*pods[one].spec, &*pods[other].spec);
        assert!(same(0, 2) && !same(0, 1) && !same(0, 3));
    }
}
