//! Two indexes that answer label queries without a scan: [`LabelIndex`] finds what a selector
//! selects, and [`SelectorIndex`] finds the selectors that select a label set.
//!
//! Both answer in the order of their keys, so the result never depends on how it was found. Clones
//! share whatever neither of them changes.

use crate::api::{LabelRequirement, LabelSelector, Labels, Operator, Str};
use crate::kernel::{OrderedMap, Shared, SharedMap};

/// Labels that every pod of a set has for itself. Pods are told apart by them, so they would make
/// a class of its own of each.
///
/// Source: kubernetes/api:apps/v1/types.go `StatefulSetPodNameLabel`, `PodIndexLabel`;
/// batch/v1/types.go `JobCompletionIndexAnnotation`.
pub(crate) const OWN_LABELS: [&str; 3] = [
    "statefulset.kubernetes.io/pod-name",
    "apps.kubernetes.io/pod-index",
    "batch.kubernetes.io/job-completion-index",
];

/// The labels that a pod shares with others of its kind.
pub(crate) fn shared_labels(labels: &Labels) -> Labels {
    let mut shared = labels.clone();
    for key in OWN_LABELS.into_iter().filter(|key| labels.get(key).is_some()) {
        shared = shared.without(key);
    }
    shared
}

/// A property that label sets are filed under.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Term {
    /// Every label set of a namespace.
    Any(Str),
    /// Those with a key.
    Key(Str, Str),
    /// Those with a key and a value.
    Pair(Str, Str, Str),
}

/// The terms that a label set has.
fn terms_of(namespace: &Str, labels: &Labels) -> impl Iterator<Item = Term> {
    let of_label = |(key, value): (&Str, &Str)| {
        let pair = Term::Pair(namespace.clone(), key.clone(), value.clone());
        [Term::Key(namespace.clone(), key.clone()), pair]
    };
    std::iter::once(Term::Any(namespace.clone())).chain(labels.iter().flat_map(of_label))
}

/// Entries by term. An empty bucket is removed.
#[derive(Clone, Debug)]
struct Buckets<K, V>(SharedMap<Term, Shared<OrderedMap<K, V>>>);

impl<K: Ord + Clone, V: Clone> Buckets<K, V> {
    fn insert(&mut self, term: &Term, key: K, value: V) {
        self.0.get_or_default(term).insert(key, value);
    }

    fn remove(&mut self, term: &Term, key: &K) {
        let Some(bucket) = self.0.get_mut(term) else { return };
        bucket.remove(key);
        if bucket.is_empty() {
            self.0.remove(term);
        }
    }

    fn count(&self, terms: &[Term]) -> usize {
        terms.iter().filter_map(|term| self.0.get(term)).map(|bucket| bucket.len()).sum()
    }

    /// The keys under `terms` whose values fit, sorted.
    fn find(&self, terms: impl Iterator<Item = Term>, fits: impl Fn(&V) -> bool) -> Vec<&K> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let entries = terms.filter_map(|term| self.0.get(&term)).flat_map(|bucket| bucket.iter());
        let mut found: Vec<&K> = entries.filter(|(_, it)| fits(it)).map(|(key, _)| key).collect();
        found.sort_unstable();
        found.dedup();
        found
    }

    /// Terms of which every selected label set has one: those of the requirement with the fewest
    /// entries, so that a label that everything shares costs nothing.
    fn narrowest(&self, namespace: &Str, selector: Requirements<'_>) -> Vec<Term> {
        let pair =
            |key: &Str, value: &Str| Term::Pair(namespace.clone(), key.clone(), value.clone());
        let of_expression =
            |LabelRequirement { key, operator, values }: &LabelRequirement| match operator {
                Operator::In => Some(values.iter().map(|value| pair(key, value)).collect()),
                Operator::Exists | Operator::Gt | Operator::Lt => {
                    Some(vec![Term::Key(namespace.clone(), key.clone())])
                }
                Operator::NotIn | Operator::DoesNotExist => None,
            };
        let pairs = selector.0.iter().map(|(key, value)| vec![pair(key, value)]);
        let choices = pairs.chain(selector.1.iter().filter_map(of_expression));
        let best = choices.min_by_key(|terms| self.count(terms));
        best.unwrap_or_else(|| vec![Term::Any(namespace.clone())])
    }
}

/// The pairs and the expressions of a selector.
pub(crate) type Requirements<'s> = (&'s Labels, &'s [LabelRequirement]);

/// The requirements of a selector.
pub(crate) fn requirements(selector: &LabelSelector) -> Requirements<'_> {
    (&selector.match_labels, &selector.match_expressions)
}

/// Label sets, each under a key, to be found by selectors.
#[derive(Clone, Debug)]
pub(crate) struct LabelIndex<K>(Buckets<K, Labels>);

impl<K> Default for LabelIndex<K> {
    fn default() -> Self {
        LabelIndex(Buckets(SharedMap::default()))
    }
}

impl<K: Ord + Clone> LabelIndex<K> {
    /// Adds a key that is not in the namespace yet.
    pub(crate) fn insert(&mut self, namespace: &Str, key: &K, labels: &Labels) {
        for term in terms_of(namespace, labels) {
            self.0.insert(&term, key.clone(), labels.clone());
        }
    }

    /// Removes a key; `labels` are those that it was added with.
    pub(crate) fn remove(&mut self, namespace: &Str, key: &K, labels: &Labels) {
        terms_of(namespace, labels).for_each(|term| self.0.remove(&term, key));
    }

    /// The keys of a namespace whose labels meet all requirements, sorted.
    pub(crate) fn selected(&self, namespace: &Str, selector: Requirements<'_>) -> Vec<&K> {
        if self.0.0.is_empty() {
            return Vec::new();
        }
        let fits = |labels: &Labels| {
            labels.contains_all(selector.0) && selector.1.iter().all(|it| it.matches(labels))
        };
        self.0.find(self.0.narrowest(namespace, selector).into_iter(), fits)
    }

    /// How many label sets [`Self::selected`] has to test.
    pub(crate) fn candidates(&self, namespace: &Str, selector: Requirements<'_>) -> usize {
        self.0.count(&self.0.narrowest(namespace, selector))
    }
}

/// Selectors, each under a key, to be found by label sets.
#[derive(Clone, Debug)]
pub(crate) struct SelectorIndex<K> {
    buckets: Buckets<K, LabelSelector>,
    /// Each selector, and the terms that it is filed under.
    filed: SharedMap<(Str, K), (LabelSelector, Vec<Term>)>,
}

impl<K> Default for SelectorIndex<K> {
    fn default() -> Self {
        SelectorIndex { buckets: Buckets(SharedMap::default()), filed: SharedMap::default() }
    }
}

impl<K: Ord + Clone + std::hash::Hash> SelectorIndex<K> {
    /// Sets or removes the selector of a key. Returns whether that changed anything.
    pub(crate) fn set(
        &mut self,
        namespace: &Str,
        key: K,
        selector: Option<&LabelSelector>,
    ) -> bool {
        let place = (namespace.clone(), key);
        if self.filed.get(&place).map(|(known, _)| known) == selector {
            return false;
        }
        if let Some((_, terms)) = self.filed.remove(&place) {
            terms.iter().for_each(|term| self.buckets.remove(term, &place.1));
        }
        if let Some(selector) = selector {
            let terms = self.buckets.narrowest(namespace, requirements(selector));
            for term in &terms {
                self.buckets.insert(term, place.1.clone(), selector.clone());
            }
            self.filed.insert(place, (selector.clone(), terms));
        }
        true
    }

    /// The selector of a key.
    pub(crate) fn get(&self, namespace: &Str, key: &K) -> Option<&LabelSelector> {
        self.filed.get(&(namespace.clone(), key.clone())).map(|(selector, _)| selector)
    }

    /// The keys of a namespace whose selectors select `labels`, sorted.
    pub(crate) fn selecting(&self, namespace: &Str, labels: &Labels) -> Vec<&K> {
        self.buckets.find(terms_of(namespace, labels), |selector| selector.matches(labels))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn word() -> impl Strategy<Value = Str> {
        prop::sample::select(vec!["a", "b", "1", "2"]).prop_map(Str::from)
    }

    fn labels(most: usize) -> impl Strategy<Value = Labels> {
        prop::collection::vec((word(), word()), 0..=most).prop_map(Labels::from_iter)
    }

    fn selector() -> impl Strategy<Value = LabelSelector> {
        use Operator::{DoesNotExist, Exists, Gt, In, Lt, NotIn};
        let operator = prop::sample::select(vec![In, NotIn, Exists, DoesNotExist, Gt, Lt]);
        let expression = (word(), operator, prop::collection::vec(word(), 0..4))
            .prop_map(|(key, operator, values)| LabelRequirement { key, operator, values });
        (labels(1), prop::collection::vec(expression, 0..3)).prop_map(
            |(match_labels, match_expressions)| LabelSelector { match_labels, match_expressions },
        )
    }

    fn place() -> impl Strategy<Value = (Str, u8)> {
        (prop::sample::select(vec!["x", "y"]).prop_map(Str::from), 0u8..6)
    }

    proptest! {
        #[test]
        fn the_label_index_finds_what_a_scan_finds(
            steps in prop::collection::vec((place(), prop::option::of(labels(4)), selector()), 0..30)
        ) {
            let (mut index, mut all) = (LabelIndex::default(), OrderedMap::new());
            for ((namespace, key), labels, selector) in steps {
                if let Some(old) = all.remove(&(namespace.clone(), key)) {
                    index.remove(&namespace, &key, &old);
                }
                if let Some(labels) = labels {
                    index.insert(&namespace, &key, &labels);
                    all.insert((namespace.clone(), key), labels);
                }
                let scan = all.iter().filter(|(at, it)| at.0 == namespace && selector.matches(it));
                let scan: Vec<&u8> = scan.map(|(at, _)| &at.1).collect();
                prop_assert_eq!(index.selected(&namespace, requirements(&selector)), scan);
            }
            all.iter().for_each(|((namespace, key), labels)| index.remove(namespace, key, labels));
            prop_assert!(index.0.0.is_empty());
        }

        #[test]
        fn the_selector_index_finds_what_a_scan_finds(
            steps in prop::collection::vec((place(), prop::option::of(selector()), labels(4)), 0..30)
        ) {
            let (mut index, mut all) = (SelectorIndex::default(), OrderedMap::new());
            for ((namespace, key), selector, labels) in steps {
                let old = all.remove(&(namespace.clone(), key));
                prop_assert_eq!(index.set(&namespace, key, selector.as_ref()), old != selector);
                all.extend(selector.map(|selector| ((namespace.clone(), key), selector)));
                let scan = all.iter().filter(|(at, it)| at.0 == namespace && it.matches(&labels));
                let scan: Vec<&u8> = scan.map(|(at, _)| &at.1).collect();
                prop_assert_eq!(index.selecting(&namespace, &labels), scan);
            }
            for (namespace, key) in all.keys() {
                index.set(namespace, *key, None);
            }
            prop_assert!(index.buckets.0.is_empty() && index.filed.is_empty());
        }
    }

    #[test]
    fn a_query_tests_no_more_entries_when_many_share_a_label() {
        let namespace = Str::from("default");
        let of = |app: u32| Labels::from_iter([("a-tier", "web".into()), ("app", app.to_string())]);
        let (mut sets, mut selectors) = (LabelIndex::default(), SelectorIndex::default());
        for app in 0..1000 {
            sets.insert(&namespace, &app, &of(app));
            selectors.set(&namespace, app, Some(&LabelSelector::of(of(app))));
        }
        assert_eq!(sets.candidates(&namespace, (&of(7), &[])), 1);
        let terms: Vec<Term> = terms_of(&namespace, &of(7)).collect();
        assert!(selectors.buckets.count(&terms) <= 2);
    }
}
