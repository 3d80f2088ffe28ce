//! Tests that compare the ordered map and set with those of the standard library.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use proptest::prelude::*;

use super::*;

fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Asserts that every accessor returns the same result as on the `BTreeMap`.
fn assert_matches_model(map: &mut OrderedMap<u16, u16>, model: &mut BTreeMap<u16, u16>) {
    assert_eq!((map.len(), map.is_empty()), (model.len(), model.is_empty()));
    assert!(map.iter().eq(model.iter()) && map.iter().rev().eq(model.iter().rev()));
    assert!(map.keys().eq(model.keys()) && map.values().eq(model.values()));
    assert!(map.iter_mut().eq(model.iter_mut()));
    assert_eq!(map.iter().len(), model.len());
    assert_eq!(map.first_key_value(), model.first_key_value());
    assert_eq!(map.last_key_value(), model.last_key_value());
    // The run's digest depends on this hash.
    assert_eq!(hash_of(map), hash_of(model));
    assert_eq!(format!("{map:?}"), format!("{model:?}"));
    assert!(map.clone().into_iter().eq(model.clone()));
}

/// Alternates between `next` and `next_back` until they meet.
fn collect_from_both_ends<T>(mut iter: impl DoubleEndedIterator<Item = T>) -> Vec<T> {
    let mut items = Vec::new();
    while let Some(first) = iter.next() {
        items.push(first);
        items.extend(iter.next_back());
    }
    items
}

proptest! {
    #[test]
    fn map_matches_btree_map(
        steps in prop::collection::vec((0u8..12, 0u16..900, 0u16..900), 0..1500)
    ) {
        let (mut map, mut model) = (OrderedMap::new(), BTreeMap::new());
        for (op, key, other) in steps {
            match op {
                0..=4 => prop_assert_eq!(map.insert(key, other), model.insert(key, other)),
                5 | 6 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                7 => {
                    let actual = map.entry(key).and_modify(|value| *value += 1).or_insert(other);
                    prop_assert_eq!(actual, model.entry(key).and_modify(|value| *value += 1).or_insert(other));
                }
                8 => {
                    prop_assert_eq!(map.get(&key), model.get(&key));
                    prop_assert_eq!(map.pop_first(), model.pop_first());
                }
                9 => {
                    let (from, to) = (key.min(other), key.max(other));
                    prop_assert!(map.range(from..to).eq(model.range(from..to)));
                    prop_assert!(map.range(from..=to).rev().eq(model.range(from..=to).rev()));
                    prop_assert!(map.range(..to).eq(model.range(..to)) && map.range(from..).eq(model.range(from..)));
                    prop_assert_eq!(collect_from_both_ends(map.range(from..=to)), collect_from_both_ends(model.range(from..=to)));
                    prop_assert_eq!(map.range(from..to).len(), model.range(from..to).count());
                    prop_assert!(map.range_mut(from..=to).eq(model.range_mut(from..=to)));
                }
                10 if key % 8 == 0 => {
                    let (mut rest, mut model_rest) = (map.split_off(&key), model.split_off(&key));
                    assert_matches_model(&mut rest, &mut model_rest);
                    assert_matches_model(&mut map, &mut model);
                    map.extend(rest);
                    model.extend(model_rest);
                }
                11 if key % 8 == 0 => {
                    map.retain(|key, _| key % 5 != other % 5);
                    model.retain(|key, _| key % 5 != other % 5);
                }
                _ => {}
            }
        }
        assert_matches_model(&mut map, &mut model);
    }

    #[test]
    fn set_matches_btree_set(
        members in prop::collection::vec(0u16..300, 0..400), others in prop::collection::vec(0u16..300, 0..400),
    ) {
        let sets = |values: &[u16]| (values.iter().copied().collect::<OrderedSet<_>>(), values.iter().copied().collect::<BTreeSet<_>>());
        let ((set, model), (other, other_model)) = (sets(&members), sets(&others));
        prop_assert!(set.iter().eq(&model) && set.difference(&other).eq(model.difference(&other_model)));
        prop_assert_eq!(set.is_subset(&other), model.is_subset(&other_model));
        prop_assert_eq!((set.first(), set.last(), hash_of(&set)), (model.first(), model.last(), hash_of(&model)));
        prop_assert_eq!(set < other, model < other_model);
    }
}

#[test]
fn chunks_stay_half_full_in_any_insertion_order() {
    let map: OrderedMap<usize, ()> = (0..MAX_CHUNK_LEN * 10).map(|key| (key, ())).collect();
    assert_eq!(map.chunks.len(), 10);
    let descending = (MAX_CHUNK_LEN..MAX_CHUNK_LEN * 100).rev().map(|key| (key, ()));
    let map: OrderedMap<usize, ()> =
        (0..MAX_CHUNK_LEN).map(|key| (key, ())).chain(descending).collect();
    assert!(map.chunks.len() <= 200, "each piece is half full or better: {}", map.chunks.len());
}
