//! Tests the sorted map against `BTreeMap`.

use crate::OrderedMap;

use proptest::prelude::*;

use super::*;

fn collect_entries(map: &SortedMap<String, u16>) -> Vec<(String, u16)> {
    map.iter().map(|(key, value)| (key.to_string(), *value)).collect()
}

proptest! {
    #[test]
    fn sorted_map_behaves_like_btree_map(
        steps in proptest::collection::vec((any::<bool>(), 0..400_u16), 0..1500),
    ) {
        let mut map = SortedMap::default();
        let mut model = OrderedMap::new();
        let (mut snapshot, mut snapshot_pairs) = (SortedMap::default(), Vec::new());
        for (step, (insert, n)) in steps.iter().enumerate() {
            let key = format!("{n}");
            // The map grows during the first half of the steps and shrinks during the second half.
            if *insert || step < 500 {
                let number = u16::try_from(step).unwrap_or(u16::MAX);
                if n % 3 == 0 && !model.contains_key(&key) {
                    map.add(key.clone(), number);
                    model.insert(key, number);
                    prop_assert_eq!(map.len(), model.len());
                    continue;
                }
                let before = map.insert(key.clone(), number);
                prop_assert_eq!(before, model.insert(key, number));
            } else {
                prop_assert_eq!(map.remove(key.as_str()), model.remove(&key));
            }
            if let Some(value) = map.get_mut(format!("{}", n / 2).as_str()) {
                *value /= 2;
            }
            model.entry(format!("{}", n / 2)).and_modify(|value| *value /= 2);
            if step == 700 {
                (snapshot, snapshot_pairs) = (map.clone(), collect_entries(&map));
            }
        }
        prop_assert_eq!(map.len(), model.len());
        prop_assert_eq!(collect_entries(&map), model.clone().into_iter().collect::<Vec<_>>());
        for start in ["1", "15", "2x", "399"] {
            prop_assert_eq!(map.get(start), model.get(start));
        }
        for start in ["", "1", "15", "2x", "399", "4", "~"] {
            let actual: Vec<_> = map.from(start).map(|(k, v)| (k.to_string(), *v)).collect();
            let expected = model.range(start.to_owned()..);
            prop_assert_eq!(actual, expected.map(|(k, v)| (k.clone(), *v)).collect::<Vec<_>>());
        }
        prop_assert_eq!(collect_entries(&snapshot), snapshot_pairs, "a clone stays as it was");
    }
}

#[test]
fn pending_entries_are_readable_in_key_order() {
    let mut map: SortedMap<u32, u32> = SortedMap::default();
    for n in [5, 1, 9] {
        map.insert(n, n);
    }
    map.eager = EagerInsertBudget::default();
    [7, 3, 2].into_iter().for_each(|n| map.add(n, n));
    assert_eq!((map.pending.len(), map.len()), (3, 6));
    assert_eq!((map.get(&3), map.get(&4)), (Some(&3), None));
    assert!(map.keys().eq(&[1, 2, 3, 5, 7, 9]) && map.from(&3).count() == 4);
    map.add(4, 4);
    assert!(map.pending.is_empty(), "somebody has read");
    assert!(map.keys().eq(&[1, 2, 3, 4, 5, 7, 9]));
}

/// A key that counts how often it is compared.
#[derive(Clone, Debug)]
struct CountingKey(u32, Arc<AtomicU32>);

impl Ord for CountingKey {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.1.fetch_add(1, Ordering::Relaxed);
        self.0.cmp(&other.0)
    }
}

impl PartialOrd for CountingKey {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for CountingKey {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for CountingKey {}

#[test]
fn repeated_reads_sort_pending_entries_once() {
    const KEYS: u32 = 4096;
    let comparisons = Arc::new(AtomicU32::new(0));
    let key = |n: u32| CountingKey(n, Arc::clone(&comparisons));
    let mut map = SortedMap::default();
    (0..KEYS).for_each(|n| map.add(key(n.reverse_bits()), n));
    assert_eq!(map.pending.len(), KEYS as usize);
    for n in 0..KEYS {
        assert_eq!(map.get(&key(n.reverse_bits())), Some(&n));
        let next = map.from(&key(n.reverse_bits())).next();
        assert_eq!(next.map(|(_, value)| *value), Some(n));
    }
    // Expect dozens of comparisons per key, not thousands.
    let comparisons = comparisons.load(Ordering::Relaxed);
    assert!(comparisons < 100 * KEYS, "{comparisons}");
}

#[test]
fn inserting_sorted_keys_uses_minimum_number_of_chunks() {
    let mut map: SortedMap<String, ()> = SortedMap::default();
    assert_eq!(map.pop_first(), None);
    for n in 0..10 * MAX_CHUNK_LEN {
        map.insert(format!("{n:06}"), ());
    }
    assert_eq!(map.chunks.len(), 10);
    for n in 0..10 * MAX_CHUNK_LEN - 1 {
        assert_eq!(map.remove(format!("{n:06}").as_str()), Some(()));
    }
    assert_eq!((map.chunks.len(), map.len()), (1, 1));
    assert_eq!(map.pop_first(), Some((format!("{:06}", 10 * MAX_CHUNK_LEN - 1), ())));
    assert!(map.is_empty() && map.pop_first().is_none());
}
