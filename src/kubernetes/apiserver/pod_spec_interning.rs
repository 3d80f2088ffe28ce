//! Interns pod specs: pods of one template on one node share one copy.
//!
//! Admission and binding each copy a pod's spec. Equal copies are merged again here, with no observable
//! effect.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, PodSpec, Str};
use crate::kernel::{Shared, SharedMap};

use super::actor::ApiServer;

/// The most recently stored pod spec for each node. Unscheduled pods are stored under an empty node name.
#[derive(Clone, Debug, Default)]
pub(super) struct PodSpecInterner(SharedMap<Str, Shared<PodSpec>>);

impl PodSpecInterner {
    /// Makes a pod share the previous pod's spec if they are equal.
    pub(super) fn intern(&mut self, object: &mut Object) {
        let Object::Pod(pod) = object else { return };
        match self.0.get(&pod.spec.node_name) {
            Some(cached) if cached.is(&pod.spec) => {}
            Some(cached) if *cached == pod.spec => Arc::make_mut(pod).spec = cached.clone(),
            Some(_) | None => {
                self.0.insert(pod.spec.node_name.clone(), pod.spec.clone());
            }
        }
    }
}

impl ApiServer {
    /// Makes a new object share the Namespace's name string, so keys can be compared by pointer. Pods and
    /// Events already inherit it from their source objects.
    pub(super) fn intern_namespace(&self, object: &mut Object) {
        if matches!(object, Object::Pod(_) | Object::Event(_)) {
            return;
        }
        let key = ObjectKey::new(Str::new(), object.meta().namespace.clone());
        if let Some(cached) = self.caches[Kind::Namespace.index()].get(&key) {
            object.meta_mut().namespace = cached.object.meta().name.clone();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Pod;

    #[test]
    fn equal_specs_on_a_node_share_one_allocation() {
        let mut interner = PodSpecInterner::default();
        let mut stored = |node: &'static str, priority: i32| {
            let mut pod = Pod::default();
            (pod.spec.node_name, pod.spec.priority) = (node.into(), priority);
            let mut object = Object::from(pod);
            interner.intern(&mut object);
            let Object::Pod(pod) = object else { panic!("a pod") };
            assert_eq!((pod.spec.node_name.as_str(), pod.spec.priority), (node, priority));
            pod
        };
        let pods = [stored("a", 0), stored("b", 0), stored("a", 0), stored("a", 1)];
        let same = |left: usize, right: usize| std::ptr::eq(&*pods[left].spec, &*pods[right].spec);
        assert!(same(0, 2) && !same(0, 1) && !same(0, 3));
    }
}
