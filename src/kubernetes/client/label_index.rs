//! Indexes for label queries. [`LabelIndex`] finds the label sets that match a selector, and
//! [`SelectorIndex`] finds the selectors that match a label set.
//!
//! Both return results in key order, so the lookup strategy never affects the result. Clones are
//! copy-on-write.

use crate::api::{LabelRequirement, LabelSelector, Labels, Operator, Str};
use crate::kernel::{OrderedMap, Shared, SharedMap};

/// Labels that are unique to each pod of a workload. They would prevent grouping pods by their labels.
///
/// Source: kubernetes/api:apps/v1/types.go `StatefulSetPodNameLabel`, `PodIndexLabel`;
/// batch/v1/types.go `JobCompletionIndexAnnotation`.
pub const PER_POD_LABELS: [&str; 3] = [
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
    "batch.kubernetes.io/job-completion-index",
];

/// Returns the labels without `PER_POD_LABELS`.
pub fn shared_labels(labels: &Labels) -> Labels {
    let mut shared = labels.clone();
    for key in PER_POD_LABELS.into_iter().filter(|key| labels.get(key).is_some()) {
        shared = shared.without(key);
    }
    shared
}

/// A key of the inverted index under which label sets are stored.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum LabelTerm {
    /// Matches every label set in the given namespace.
    Any(Str),
    /// Matches the label sets in a namespace that contain the given label key.
    Key(Str, Str),
    /// Matches the label sets in a namespace that contain the given label key and value.
    Pair(Str, Str, Str),
}

fn index_terms(namespace: &Str, labels: &Labels) -> impl Iterator<Item = LabelTerm> {
    let label_terms = |(key, value): (&Str, &Str)| {
        let pair = LabelTerm::Pair(namespace.clone(), key.clone(), value.clone());
        [LabelTerm::Key(namespace.clone(), key.clone()), pair]
    };
    std::iter::once(LabelTerm::Any(namespace.clone())).chain(labels.iter().flat_map(label_terms))
}

/// An inverted index that maps each `LabelTerm` to its entries. A term is removed when it has no entries
/// left.
#[derive(Clone, Debug)]
struct InvertedIndex<K, V>(SharedMap<LabelTerm, Shared<OrderedMap<K, V>>>);

impl<K: Ord + Clone, V: Clone> InvertedIndex<K, V> {
    fn insert(&mut self, term: &LabelTerm, key: K, value: V) {
        self.0.get_or_default(term).insert(key, value);
    }

    fn remove(&mut self, term: &LabelTerm, key: &K) {
        let Some(bucket) = self.0.get_mut(term) else { return };
        bucket.remove(key);
        if bucket.is_empty() {
            self.0.remove(term);
        }
    }

    fn count_entries(&self, terms: &[LabelTerm]) -> usize {
        terms.iter().filter_map(|term| self.0.get(term)).map(|bucket| bucket.len()).sum()
    }

    /// Returns the keys that are indexed under `terms` and whose values satisfy `matches`, in sorted order.
    fn find_matching_keys(
        &self,
        terms: impl Iterator<Item = LabelTerm>,
        matches: impl Fn(&V) -> bool,
    ) -> Vec<&K> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let entries = terms.filter_map(|term| self.0.get(&term)).flat_map(|bucket| bucket.iter());
        let mut found: Vec<&K> =
            entries.filter(|(_, value)| matches(value)).map(|(key, _)| key).collect();
        found.sort_unstable();
        found.dedup();
        found
    }

    /// Returns the index terms of the selector requirement with the fewest candidates, which avoids very
    /// common labels. Every matching label set is indexed under one of these terms.
    fn most_selective_terms(
        &self,
        namespace: &Str,
        selector: SelectorRequirements<'_>,
    ) -> Vec<LabelTerm> {
        let pair =
            |key: &Str, value: &Str| LabelTerm::Pair(namespace.clone(), key.clone(), value.clone());
        let expression_terms =
            |LabelRequirement { key, operator, values }: &LabelRequirement| match operator {
                Operator::In => Some(values.iter().map(|value| pair(key, value)).collect()),
                Operator::Exists | Operator::Gt | Operator::Lt => {
                    Some(vec![LabelTerm::Key(namespace.clone(), key.clone())])
                }
                Operator::NotIn | Operator::DoesNotExist => None,
            };
        let pairs = selector.0.iter().map(|(key, value)| vec![pair(key, value)]);
        let choices = pairs.chain(selector.1.iter().filter_map(expression_terms));
        let best = choices.min_by_key(|terms| self.count_entries(terms));
        best.unwrap_or_else(|| vec![LabelTerm::Any(namespace.clone())])
    }
}

/// A selector's `matchLabels` and `matchExpressions`.
pub(crate) type SelectorRequirements<'s> = (&'s Labels, &'s [LabelRequirement]);

pub fn selector_requirements(selector: &LabelSelector) -> SelectorRequirements<'_> {
    (&selector.match_labels, &selector.match_expressions)
}

/// Finds the keys whose labels match a selector.
#[derive(Clone, Debug)]
pub struct LabelIndex<K>(InvertedIndex<K, Labels>);

impl<K> Default for LabelIndex<K> {
    fn default() -> Self {
        LabelIndex(InvertedIndex(SharedMap::default()))
    }
}

impl<K: Ord + Clone> LabelIndex<K> {
    /// Adds a key with its labels. The key must not already be indexed in this namespace.
    pub fn insert(&mut self, namespace: &Str, key: &K, labels: &Labels) {
        for term in index_terms(namespace, labels) {
            self.0.insert(&term, key.clone(), labels.clone());
        }
    }

    /// Removes a key. `labels` must be the labels it was inserted with.
    pub fn remove(&mut self, namespace: &Str, key: &K, labels: &Labels) {
        index_terms(namespace, labels).for_each(|term| self.0.remove(&term, key));
    }

    /// Returns the sorted keys in a namespace whose labels satisfy all requirements of the selector.
    pub fn matching_keys(&self, namespace: &Str, selector: SelectorRequirements<'_>) -> Vec<&K> {
        if self.0.0.is_empty() {
            return Vec::new();
        }
        let matches = |labels: &Labels| {
            labels.contains_all(selector.0)
                && selector.1.iter().all(|requirement| requirement.matches(labels))
        };
        self.0.find_matching_keys(
            self.0.most_selective_terms(namespace, selector).into_iter(),
            matches,
        )
    }

    /// The number of label sets that [`Self::matching_keys`] must test.
    pub(crate) fn candidate_count(
        &self,
        namespace: &Str,
        selector: SelectorRequirements<'_>,
    ) -> usize {
        self.0.count_entries(&self.0.most_selective_terms(namespace, selector))
    }
}

/// Finds the keys whose selectors match a label set.
#[derive(Clone, Debug)]
pub struct SelectorIndex<K> {
    buckets: InvertedIndex<K, LabelSelector>,
    /// Each selector, with the terms that it is indexed under.
    entries: SharedMap<(Str, K), (LabelSelector, Vec<LabelTerm>)>,
}

impl<K> Default for SelectorIndex<K> {
    fn default() -> Self {
        SelectorIndex {
            buckets: InvertedIndex(SharedMap::default()),
            entries: SharedMap::default(),
        }
    }
}

impl<K: Ord + Clone + std::hash::Hash> SelectorIndex<K> {
    /// Sets or removes the selector of a key. Returns whether that changed anything.
    pub fn set_selector(
        &mut self,
        namespace: &Str,
        key: K,
        selector: Option<&LabelSelector>,
    ) -> bool {
        let entry_key = (namespace.clone(), key);
        if self.entries.get(&entry_key).map(|(existing, _)| existing) == selector {
            return false;
        }
        if let Some((_, terms)) = self.entries.remove(&entry_key) {
            terms.iter().for_each(|term| self.buckets.remove(term, &entry_key.1));
        }
        if let Some(selector) = selector {
            let terms =
                self.buckets.most_selective_terms(namespace, selector_requirements(selector));
            for term in &terms {
                self.buckets.insert(term, entry_key.1.clone(), selector.clone());
            }
            self.entries.insert(entry_key, (selector.clone(), terms));
        }
        true
    }

    pub fn get(&self, namespace: &Str, key: &K) -> Option<&LabelSelector> {
        self.entries.get(&(namespace.clone(), key.clone())).map(|(selector, _)| selector)
    }

    /// The sorted keys in a namespace whose selectors match `labels`.
    pub fn matching_selectors(&self, namespace: &Str, labels: &Labels) -> Vec<&K> {
        self.buckets
            .find_matching_keys(index_terms(namespace, labels), |selector| selector.matches(labels))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn arb_label_string() -> impl Strategy<Value = Str> {
        prop::sample::select(vec!["a", "b", "1", "2"]).prop_map(Str::from)
    }

    fn arb_labels(max: usize) -> impl Strategy<Value = Labels> {
        prop::collection::vec((arb_label_string(), arb_label_string()), 0..=max)
            .prop_map(Labels::from_iter)
    }

    fn arb_selector() -> impl Strategy<Value = LabelSelector> {
        use Operator::{DoesNotExist, Exists, Gt, In, Lt, NotIn};
        let operator = prop::sample::select(vec![In, NotIn, Exists, DoesNotExist, Gt, Lt]);
        let expression =
            (arb_label_string(), operator, prop::collection::vec(arb_label_string(), 0..4))
                .prop_map(|(key, operator, values)| LabelRequirement { key, operator, values });
        (arb_labels(1), prop::collection::vec(expression, 0..3)).prop_map(
            |(match_labels, match_expressions)| LabelSelector { match_labels, match_expressions },
        )
    }

    fn arb_namespaced_key() -> impl Strategy<Value = (Str, u8)> {
        (prop::sample::select(vec!["x", "y"]).prop_map(Str::from), 0u8..6)
    }

    proptest! {
        #[test]
        fn label_index_matches_a_full_scan(
            steps in prop::collection::vec((arb_namespaced_key(), prop::option::of(arb_labels(4)), arb_selector()), 0..30)
        ) {
            let (mut index, mut model) = (LabelIndex::default(), OrderedMap::new());
            for ((namespace, key), labels, selector) in steps {
                if let Some(old) = model.remove(&(namespace.clone(), key)) {
                    index.remove(&namespace, &key, &old);
                }
                if let Some(labels) = labels {
                    index.insert(&namespace, &key, &labels);
                    model.insert((namespace.clone(), key), labels);
                }
                let scan = model.iter().filter(|(key, labels)| key.0 == namespace && selector.matches(labels));
                let scan: Vec<&u8> = scan.map(|(key, _)| &key.1).collect();
                prop_assert_eq!(index.matching_keys(&namespace, selector_requirements(&selector)), scan);
            }
            model.iter().for_each(|((namespace, key), labels)| index.remove(namespace, key, labels));
            prop_assert!(index.0.0.is_empty());
        }

        #[test]
        fn selector_index_matches_a_full_scan(
            steps in prop::collection::vec((arb_namespaced_key(), prop::option::of(arb_selector()), arb_labels(4)), 0..30)
        ) {
            let (mut index, mut model) = (SelectorIndex::default(), OrderedMap::new());
            for ((namespace, key), selector, labels) in steps {
                let old = model.remove(&(namespace.clone(), key));
                prop_assert_eq!(index.set_selector(&namespace, key, selector.as_ref()), old != selector);
                model.extend(selector.map(|selector| ((namespace.clone(), key), selector)));
                let scan = model.iter().filter(|(key, selector)| key.0 == namespace && selector.matches(&labels));
                let scan: Vec<&u8> = scan.map(|(key, _)| &key.1).collect();
                prop_assert_eq!(index.matching_selectors(&namespace, &labels), scan);
            }
            for (namespace, key) in model.keys() {
                index.set_selector(namespace, *key, None);
            }
            prop_assert!(index.buckets.0.is_empty() && index.entries.is_empty());
        }
    }

    #[test]
    fn widely_shared_label_does_not_increase_query_cost() {
        let namespace = Str::from("default");
        let app_labels =
            |app: u32| Labels::from_iter([("a-tier", "web".into()), ("app", app.to_string())]);
        let (mut sets, mut selectors) = (LabelIndex::default(), SelectorIndex::default());
        for app in 0..1000 {
            sets.insert(&namespace, &app, &app_labels(app));
            selectors.set_selector(&namespace, app, Some(&LabelSelector::of(app_labels(app))));
        }
        assert_eq!(sets.candidate_count(&namespace, (&app_labels(7), &[])), 1);
        let terms: Vec<LabelTerm> = index_terms(&namespace, &app_labels(7)).collect();
        assert!(selectors.buckets.count_entries(&terms) <= 2);
    }
}
