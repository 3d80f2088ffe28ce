//! Caches the results of node-local plugins for pods of the same shape.
//!
//! The pods of a template ask for the same, and a node changes only when a pod comes or goes: most
//! answers are known already. Here they lie close together, while the nodes themselves take more
//! memory than a processor has near at hand; that is what keeps a cycle cheap in a large cluster.
//!
//! An answer counts until the node's [number of changes](super::cluster_snapshot::Snapshot::changes_of) is
//! another one. The memory serves one profile.

use std::sync::Arc;

use crate::api::Toleration;

use super::node_info::{NodeId, PodInfo};
use super::plugin_list::{PLUGINS, PluginId};
use super::resource_amounts::PodRequests;

/// So many shapes are remembered; the one unused for longest gives way.
const SHAPES_MAX: usize = 4;

/// An answer, and the node's number of changes when it was given; 0 when there is none yet.
type Answer = (u32, i32);

/// The answers, by shape.
#[derive(Clone, Debug, Default)]
pub(super) struct Memory {
    shapes: Vec<Shape>,
    /// The shape of the pod that is being decided on.
    present: usize,
    clock: u64,
}

/// Pods that such a plugin cannot tell apart, and what was said of nodes for them.
#[derive(Clone, Debug)]
struct Shape {
    requests: PodRequests,
    tolerations: Arc<[Toleration]>,
    used: u64,
    /// The numbers of changes at which the nodes suited.
    suited: Vec<u32>,
    /// By plugin.
    scores: Vec<Vec<Answer>>,
}

impl Memory {
    /// From now on a pod like this is being decided on.
    pub(super) fn turn_to(&mut self, pod: &PodInfo, nodes: usize) {
        self.clock += 1;
        let tolerations = &pod.pod.spec.tolerations;
        let is_like = |it: &Shape| it.requests == pod.requests && it.tolerations == *tolerations;
        let known = self.shapes.iter().position(is_like);
        self.present = known.unwrap_or_else(|| {
            let shape = Shape {
                requests: pod.requests.clone(),
                tolerations: tolerations.clone(),
                used: 0,
                suited: Vec::new(),
                scores: vec![Vec::new(); PLUGINS.len()],
            };
            if self.shapes.len() < SHAPES_MAX {
                self.shapes.push(shape);
                return self.shapes.len() - 1;
            }
            let oldest = (0..self.shapes.len()).min_by_key(|place| self.shapes[*place].used);
            let place = oldest.unwrap_or(0);
            self.shapes[place] = shape;
            place
        });
        let shape = &mut self.shapes[self.present];
        shape.used = self.clock;
        if shape.suited.len() < nodes {
            shape.suited.resize(nodes, 0);
        }
    }

    /// Whether the node is known to suit.
    #[inline]
    pub(super) fn suits(&self, node: NodeId, changes: u32) -> bool {
        self.shapes[self.present].suited.get(node.index()) == Some(&changes)
    }

    /// The node suits, as it is now.
    #[inline]
    pub(super) fn has_suited(&mut self, node: NodeId, changes: u32) {
        if let Some(known) = self.shapes[self.present].suited.get_mut(node.index()) {
            *known = changes;
        }
    }

    /// The scores that a plugin has given.
    pub(super) fn scores_of(&mut self, plugin: PluginId) -> Scores<'_> {
        let shape = &mut self.shapes[self.present];
        let known = &mut shape.scores[plugin as usize];
        known.resize(shape.suited.len(), (0, 0));
        Scores(known)
    }
}

/// The scores of one plugin for pods of one shape.
pub(super) struct Scores<'a>(&'a mut [Answer]);

impl Scores<'_> {
    /// The node's score; `find` is asked when it has changed since.
    #[inline]
    pub(super) fn get(&mut self, node: NodeId, changes: u32, find: impl FnOnce() -> i64) -> i64 {
        let Some(known) = self.0.get_mut(node.index()) else { return find() };
        if known.0 == changes {
            return i64::from(known.1);
        }
        let score = find();
        if let Ok(small) = i32::try_from(score) {
            *known = (changes, small);
        }
        score
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Pod;

    fn pod(milli_cpu: i64) -> PodInfo {
        let mut info = PodInfo::of(Arc::new(Pod::default()));
        info.requests.requested.milli_cpu = milli_cpu;
        info
    }

    #[test]
    fn an_answer_counts_until_the_node_changes_and_for_pods_of_the_same_shape() {
        let mut memory = Memory::default();
        let node = NodeId(3);
        memory.turn_to(&pod(100), 5);
        assert!(!memory.suits(node, 1));
        memory.has_suited(node, 1);
        let fit = PluginId::NodeResourcesFit;
        assert_eq!(memory.scores_of(fit).get(node, 1, || 70), 70);
        memory.turn_to(&pod(200), 5);
        assert!(!memory.suits(node, 1));
        assert_eq!(memory.scores_of(fit).get(node, 1, || 60), 60);
        memory.turn_to(&pod(100), 5);
        assert!(memory.suits(node, 1) && !memory.suits(node, 2));
        assert_eq!(memory.scores_of(fit).get(node, 1, || 0), 70);
        assert_eq!(memory.scores_of(fit).get(node, 2, || 50), 50);
    }

    #[test]
    fn the_shape_unused_for_longest_gives_way() {
        let mut memory = Memory::default();
        for milli_cpu in [1, 2, 3, 4, 1, 5] {
            memory.turn_to(&pod(milli_cpu), 1);
            memory.has_suited(NodeId(0), 1);
        }
        memory.turn_to(&pod(1), 1);
        assert!(memory.suits(NodeId(0), 1));
        memory.turn_to(&pod(2), 1);
        assert!(!memory.suits(NodeId(0), 1));
    }
}
