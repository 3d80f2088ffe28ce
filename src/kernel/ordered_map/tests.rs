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

/// Whether it has what the standard library's map has, in each form in which one can ask.
fn agree(map: &mut OrderedMap<u16, u16>, model: &mut BTreeMap<u16, u16>) {
    assert_eq!((map.len(), map.is_empty()), (model.len(), model.is_empty()));
    assert!(map.iter().eq(model.iter()) && map.iter().rev().eq(model.iter().rev()));
    assert!(map.keys().eq(model.keys()) && map.values().eq(model.values()));
    assert!(map.iter_mut().eq(model.iter_mut()));
    assert_eq!(map.iter().len(), model.len());
    assert_eq!(map.first_key_value(), model.first_key_value());
    assert_eq!(map.last_key_value(), model.last_key_value());
    // The digest of a run hears this.
    assert_eq!(hash_of(map), hash_of(model));
    assert_eq!(format!("{map:?}"), format!("{model:?}"));
    assert!(map.clone().into_iter().eq(model.clone()));
}

/// From both ends in turn: the two must meet.
fn from_both_ends<T>(mut all: impl DoubleEndedIterator<Item = T>) -> Vec<T> {
    let mut seen = Vec::new();
    while let Some(first) = all.next() {
        seen.push(first);
        seen.extend(all.next_back());
    }
    seen
}

proptest! {
    #[test]
    fn it_does_what_the_standard_librarys_does(
        steps in prop::collection::vec((0u8..12, 0u16..900, 0u16..900), 0..1500)
    ) {
        let (mut map, mut model) = (OrderedMap::new(), BTreeMap::new());
        for (what, key, other) in steps {
            match what {
                0..=4 => prop_assert_eq!(map.insert(key, other), model.insert(key, other)),
                5 | 6 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                7 => {
                    let of_map = map.entry(key).and_modify(|it| *it += 1).or_insert(other);
                    prop_assert_eq!(of_map, model.entry(key).and_modify(|it| *it += 1).or_insert(other));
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
                    prop_assert_eq!(from_both_ends(map.range(from..=to)), from_both_ends(model.range(from..=to)));
                    prop_assert_eq!(map.range(from..to).len(), model.range(from..to).count());
                    prop_assert!(map.range_mut(from..=to).eq(model.range_mut(from..=to)));
                }
                10 if key % 8 == 0 => {
                    let (mut rest, mut of_model) = (map.split_off(&key), model.split_off(&key));
                    agree(&mut rest, &mut of_model);
                    agree(&mut map, &mut model);
                    map.extend(rest);
                    model.extend(of_model);
                }
                11 if key % 8 == 0 => {
                    map.retain(|own, _| own % 5 != other % 5);
                    model.retain(|own, _| own % 5 != other % 5);
                }
                _ => {}
            }
        }
        agree(&mut map, &mut model);
    }

    #[test]
    fn a_set_does_what_the_standard_librarys_does(
        members in prop::collection::vec(0u16..300, 0..400), others in prop::collection::vec(0u16..300, 0..400),
    ) {
        let sets = |of: &[u16]| (of.iter().copied().collect::<OrderedSet<_>>(), of.iter().copied().collect::<BTreeSet<_>>());
        let ((own, model), (other, of_model)) = (sets(&members), sets(&others));
        prop_assert!(own.iter().eq(&model) && own.difference(&other).eq(model.difference(&of_model)));
        prop_assert_eq!(own.is_subset(&other), model.is_subset(&of_model));
        prop_assert_eq!((own.first(), own.last(), hash_of(&own)), (model.first(), model.last(), hash_of(&model)));
        prop_assert_eq!(own < other, model < of_model);
    }
}

#[test]
fn pieces_are_filled_in_whatever_order_keys_come() {
    let map: OrderedMap<usize, ()> = (0..PIECE * 10).map(|key| (key, ())).collect();
    assert_eq!(map.pieces.len(), 10);
    let down = (PIECE..PIECE * 100).rev().map(|key| (key, ()));
    let map: OrderedMap<usize, ()> = (0..PIECE).map(|key| (key, ())).chain(down).collect();
    assert!(map.pieces.len() <= 200, "each piece is half full or better: {}", map.pieces.len());
}
