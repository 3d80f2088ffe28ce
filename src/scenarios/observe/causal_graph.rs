//! The causal graph of facts, cheap to clone.
//!
//! As in `petgraph`'s adjacency lists, every edge belongs to two linked lists: one for its cause and one for
//! its consequence. Unlike in `petgraph`, clones of the graph share their storage.

use crate::kernel::ChunkedList;

use super::facts::FactId;

const NO_EDGE: u32 = u32::MAX;

/// The index of an edge's source.
const CAUSE: usize = 0;
/// The index of an edge's target.
const CONSEQUENCE: usize = 1;

/// An edge's two facts, and the next edge in each fact's list.
#[derive(Clone, Copy, Debug)]
struct CausalEdge {
    facts: [u32; 2],
    next: [u32; 2],
}

/// The edges between facts; there is at most one from a fact to another.
#[derive(Clone, Debug, Default)]
pub(super) struct CausalGraph {
    /// The heads of each fact's outgoing and incoming edge lists.
    heads: ChunkedList<[u32; 2]>,
    edges: ChunkedList<CausalEdge>,
}

impl CausalGraph {
    pub(super) fn add_node(&mut self) {
        self.heads.push([NO_EDGE; 2]);
    }

    /// The direct causes of a fact, newest edge first.
    pub(super) fn causes(&self, id: FactId) -> impl Iterator<Item = FactId> {
        self.edges_at(id, CONSEQUENCE).map(|(_, edge)| FactId(edge.facts[CAUSE]))
    }

    /// The direct consequences of a fact, newest edge first.
    pub(super) fn consequences(&self, id: FactId) -> impl Iterator<Item = FactId> {
        self.edges_at(id, CAUSE).map(|(_, edge)| FactId(edge.facts[CONSEQUENCE]))
    }

    /// Adds an edge unless it already exists.
    pub(super) fn add_edge(&mut self, cause: FactId, consequence: FactId) {
        if self.causes(consequence).any(|existing| existing == cause) {
            return;
        }
        let index = u32::try_from(self.edges.len()).unwrap_or(NO_EDGE);
        let next =
            [self.first_edge_index(cause, CAUSE), self.first_edge_index(consequence, CONSEQUENCE)];
        self.edges.push(CausalEdge { facts: [cause.0, consequence.0], next });
        self.set_first_edge_index(cause, CAUSE, index);
        self.set_first_edge_index(consequence, CONSEQUENCE, index);
    }

    /// Removes an edge. Its slot is not reused.
    pub(super) fn remove_edge(&mut self, cause: FactId, consequence: FactId) {
        self.unlink(cause, CAUSE, consequence);
        self.unlink(consequence, CONSEQUENCE, cause);
    }

    /// Removes the edge to `other` from one of a fact's lists.
    fn unlink(&mut self, id: FactId, end: usize, other: FactId) {
        let mut previous = None;
        let found = self.edges_at(id, end).find(|(index, edge)| {
            let found = edge.facts[1 - end] == other.0;
            if !found {
                previous = Some(*index);
            }
            found
        });
        let Some((_, edge)) = found else { return };
        match previous {
            None => self.set_first_edge_index(id, end, edge.next[end]),
            Some(previous) => {
                if let Some(previous) = self.edges.get_mut(previous as usize) {
                    previous.next[end] = edge.next[end];
                }
            }
        }
    }

    /// Iterates over a fact's outgoing or incoming edges, with their indices.
    fn edges_at(&self, id: FactId, end: usize) -> impl Iterator<Item = (u32, CausalEdge)> {
        let mut next = self.first_edge_index(id, end);
        std::iter::from_fn(move || {
            let index = next;
            let edge = *self.edges.get(index as usize)?;
            next = edge.next[end];
            Some((index, edge))
        })
    }

    fn first_edge_index(&self, id: FactId, end: usize) -> u32 {
        self.heads.get(id.0 as usize).map_or(NO_EDGE, |heads| heads[end])
    }

    fn set_first_edge_index(&mut self, id: FactId, end: usize, edge: u32) {
        if let Some(heads) = self.heads.get_mut(id.0 as usize) {
            heads[end] = edge;
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::kernel::OrderedSet;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn causal_graph_matches_reference_edge_set(steps in prop::collection::vec((any::<bool>(), 0u32..12, 0u32..12), 0..200)) {
            let mut graph = CausalGraph::default();
            (0..12).for_each(|_| graph.add_node());
            let mut model = OrderedSet::new();
            for (add, cause, consequence) in steps {
                let (from, to) = (FactId(cause), FactId(consequence));
                if add {
                    graph.add_edge(from, to);
                    model.insert((cause, consequence));
                } else {
                    graph.remove_edge(from, to);
                    model.remove(&(cause, consequence));
                }
            }
            for id in 0..12 {
                let mut causes: Vec<u32> = graph.causes(FactId(id)).map(|fact| fact.0).collect();
                causes.sort_unstable();
                let expected: Vec<u32> =
                    model.iter().filter(|(_, to)| *to == id).map(|(from, _)| *from).collect();
                prop_assert_eq!(causes, expected);
                let mut effects: Vec<u32> =
                    graph.consequences(FactId(id)).map(|fact| fact.0).collect();
                effects.sort_unstable();
                let expected: Vec<u32> =
                    model.iter().filter(|(from, _)| *from == id).map(|(_, to)| *to).collect();
                prop_assert_eq!(effects, expected);
            }
        }
    }
}
