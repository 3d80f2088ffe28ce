//! Label sets and label selectors.
//!
//! Label sets are shared, so all pods created from a template point to the same set. In a cluster with
//! 150,000 pods, labels are matched far more often than they are changed.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize, Serializer};

use super::meta::Str;
use crate::kernel::OrderedMap;

/// A set of `key: value` pairs, sorted by key; also used for annotations and node selectors.
///
/// An empty set does not allocate, since most objects have no annotations and many have no labels.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "OrderedMap<Str, Str>")]
pub struct Labels(#[serde(serialize_with = "serialize_as_map")] Option<Arc<Vec<(Str, Str)>>>);

impl From<OrderedMap<Str, Str>> for Labels {
    fn from(pairs: OrderedMap<Str, Str>) -> Self {
        Labels::from_sorted(pairs.into_iter().collect())
    }
}

impl Hash for Labels {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.pairs().hash(state);
    }
}

fn serialize_as_map<S: Serializer>(
    pairs: &Option<Arc<Vec<(Str, Str)>>>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let pairs = pairs.iter().flat_map(|pairs| pairs.iter());
    serializer.collect_map(pairs.map(|(key, value)| (key, value)))
}

impl Labels {
    /// The empty set.
    pub const EMPTY: Labels = Labels(None);

    /// `pairs` must be sorted by key and have no duplicate keys.
    fn from_sorted(pairs: Vec<(Str, Str)>) -> Self {
        Labels((!pairs.is_empty()).then(|| Arc::new(pairs)))
    }

    #[inline]
    fn pairs(&self) -> &[(Str, Str)] {
        self.0.as_ref().map_or(&[], |pairs| pairs.as_slice())
    }

    /// Whether the set is empty.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// The value of `key`.
    #[inline]
    pub fn get(&self, key: &str) -> Option<&Str> {
        // A linear search is fast: sets are small, and most keys differ in length.
        self.pairs().iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    /// All pairs, sorted by key.
    pub fn iter(&self) -> impl Iterator<Item = (&Str, &Str)> {
        self.pairs().iter().map(|(key, value)| (key, value))
    }

    /// Returns the number of pairs.
    pub fn len(&self) -> usize {
        self.pairs().len()
    }

    /// Returns a copy with `key` set to `value`.
    #[must_use]
    pub fn with(&self, key: impl Into<Str>, value: impl Into<Str>) -> Labels {
        let (key, value) = (key.into(), value.into());
        let mut pairs = self.pairs().to_vec();
        match pairs.binary_search_by(|(name, _)| name.cmp(&key)) {
            Ok(index) => pairs[index].1 = value,
            Err(index) => pairs.insert(index, (key, value)),
        }
        Labels::from_sorted(pairs)
    }

    /// Returns a copy without `key`.
    #[must_use]
    pub fn without(&self, key: &str) -> Labels {
        Labels::from_sorted(self.pairs().iter().filter(|(name, _)| name != key).cloned().collect())
    }

    /// Whether every pair of `subset` is in this set (an empty `subset` is in every set).
    #[inline]
    pub fn contains_all(&self, subset: &Labels) -> bool {
        match (&self.0, &subset.0) {
            (Some(pairs), Some(subset)) if Arc::ptr_eq(pairs, subset) => true,
            _ => subset.iter().all(|(key, value)| self.get(key) == Some(value)),
        }
    }
}

impl<K: Into<Str>, V: Into<Str>> FromIterator<(K, V)> for Labels {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(pairs: I) -> Self {
        let pairs = pairs.into_iter().map(|(key, value)| (key.into(), value.into()));
        pairs.collect::<OrderedMap<Str, Str>>().into()
    }
}

/// The operator of a requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operator {
    /// The value is in the list.
    In,
    /// The key is missing or its value is not in the list.
    NotIn,
    /// The key is present.
    Exists,
    /// The key is missing.
    DoesNotExist,
    /// The label's value is an integer greater than the given value. Only node affinity supports this
    /// operator.
    Gt,
    /// The label's value is an integer less than the given value. Only node affinity supports this operator.
    Lt,
}

/// One requirement on a label set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[serde(rename = "Requirement")]
pub struct LabelRequirement {
    /// The label key.
    #[serde(default)]
    pub key: Str,
    /// The comparison operator.
    pub operator: Operator,
    /// The values to compare with.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<Str>,
}

impl LabelRequirement {
    /// Whether `labels` meet this requirement.
    pub fn matches(&self, labels: &Labels) -> bool {
        self.matches_value(labels.get(&self.key).map(Str::as_str))
    }

    /// Whether a label value meets this requirement. `None` means that the label is absent.
    pub fn matches_value(&self, value: Option<&str>) -> bool {
        let listed = |value: &str| self.values.iter().any(|entry| entry == value);
        let integers = || {
            let bound: i64 = self.values.first()?.parse().ok()?;
            Some((value?.parse::<i64>().ok()?, bound))
        };
        match self.operator {
            Operator::In => value.is_some_and(listed),
            Operator::NotIn => !value.is_some_and(listed),
            Operator::Exists => value.is_some(),
            Operator::DoesNotExist => value.is_none(),
            Operator::Gt => integers().is_some_and(|(value, bound)| value > bound),
            Operator::Lt => integers().is_some_and(|(value, bound)| value < bound),
        }
    }
}

/// A label selector in manifest form. All labels and expressions must match.
///
/// An empty selector matches everything. A missing selector (`Option::None`) matches nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LabelSelector {
    /// The labels that must be present.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub match_labels: Labels,
    /// Requirements that must hold.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_expressions: Vec<LabelRequirement>,
}

impl LabelSelector {
    /// Creates an equality-based selector.
    pub fn of(match_labels: Labels) -> Self {
        LabelSelector { match_labels, match_expressions: Vec::new() }
    }

    /// Whether the selector is empty and so matches everything.
    pub fn is_empty(&self) -> bool {
        self.match_labels.is_empty() && self.match_expressions.is_empty()
    }

    /// Whether the selector matches `labels`.
    pub fn matches(&self, labels: &Labels) -> bool {
        labels.contains_all(&self.match_labels)
            && self.match_expressions.iter().all(|requirement| requirement.matches(labels))
    }
}
