//! Property tests that compare etcd's store with a model that keeps a full map per revision.

use std::collections::BTreeMap;
use std::sync::Arc;

use proptest::collection::vec;
use proptest::prelude::*;
use prova_etcd::request_validation::RequestLimits;
use prova_etcd::store::{MvccStore, StoreConfig};
use prova_etcd::watch::WatchHub;
use prova_kernel::SimTime;
use prova_wire::etcd::{
    CompactRequest, Compare, CompareOp, CompareTarget, DeleteRangeRequest, EtcdRequest, Event,
    KeyRange, KeyValue, Mutation, PutRequest, RangeFilter, RangeRequest, RequestOp, Revision,
    SortOrder, SortTarget, TxnRequest, WatchCreateRequest,
};

mod model;

use model::{KeyValueMap, StoreModel};

/// One step of a random history.
#[derive(Debug, Clone)]
enum HistoryStep {
    Change(Mutation),
    /// Compacts at this many revisions below the latest.
    Compact(Revision),
}

const KEYS: [&str; 8] = ["a", "ab", "b", "k/1", "k/2", "k/22", "k0", "z"];

fn key_strategy() -> impl Strategy<Value = &'static str> {
    prop::sample::select(KEYS.to_vec())
}

fn key_range_strategy() -> impl Strategy<Value = KeyRange> {
    prop_oneof![
        4 => key_strategy().prop_map(KeyRange::single),
        2 => (key_strategy(), key_strategy()).prop_map(|(first, second)| KeyRange::until(first, second)),
        2 => prop::sample::select(vec!["", "k", "k/", "a", "y"]).prop_map(KeyRange::prefix),
        1 => key_strategy().prop_map(KeyRange::from_key),
    ]
}

fn put_strategy() -> impl Strategy<Value = PutRequest> {
    (key_strategy(), "[xyz]{0,2}", prop_oneof![6 => Just(0_i64), 1 => 1..4_i64]).prop_map(
        |(key, value, lease)| {
            let mut put = PutRequest::new(key, value.as_str());
            put.lease = lease;
            put
        },
    )
}

fn compare_strategy() -> impl Strategy<Value = Compare> {
    use CompareOp::{Equal, Greater, Less, NotEqual};
    let op = prop::sample::select(vec![Equal, NotEqual, Greater, Less]);
    let target = prop_oneof![
        (0..4_i64).prop_map(CompareTarget::Version),
        (0..20_i64).prop_map(CompareTarget::Create),
        (0..20_i64).prop_map(CompareTarget::Mod),
        (0..4_i64).prop_map(CompareTarget::Lease),
        "[xyz]{0,2}".prop_map(|text| CompareTarget::Value(text.into())),
    ];
    (key_range_strategy(), op, target).prop_map(|(range, op, target)| Compare { range, op, target })
}

fn operation_strategy() -> impl Strategy<Value = RequestOp> {
    prop_oneof![
        3 => put_strategy().prop_map(RequestOp::Put),
        2 => key_range_strategy().prop_map(|r| RequestOp::DeleteRange(DeleteRangeRequest::new(r))),
        1 => (key_range_strategy(), 0..20_i64).prop_map(|(range, revision)| {
            RequestOp::Range(RangeRequest { revision, ..RangeRequest::new(range) })
        }),
    ]
}

fn txn_strategy() -> impl Strategy<Value = TxnRequest> {
    (
        vec(compare_strategy(), 0..3),
        vec(operation_strategy(), 0..4),
        vec(operation_strategy(), 0..4),
    )
        .prop_map(|(compare, success, failure)| TxnRequest { compare, success, failure })
        .prop_filter("a shape that the server accepts", |txn| {
            RequestLimits::default().check(&EtcdRequest::Txn(txn.clone())).is_ok()
        })
}

fn history_step_strategy() -> impl Strategy<Value = HistoryStep> {
    prop_oneof![
        6 => put_strategy().prop_map(|put| HistoryStep::Change(Mutation::Put(Arc::new(put)))),
        3 => key_range_strategy().prop_map(|range| {
            HistoryStep::Change(Mutation::DeleteRange(Arc::new(DeleteRangeRequest::new(range))))
        }),
        3 => txn_strategy().prop_map(|txn| HistoryStep::Change(Mutation::Txn(Arc::new(txn)))),
        1 => (1..4_i64).prop_map(|id| HistoryStep::Change(Mutation::LeaseGrant { id, ttl: 10 })),
        1 => (1..4_i64).prop_map(|id| HistoryStep::Change(Mutation::LeaseRevoke(id))),
        1 => (-1..6_i64).prop_map(HistoryStep::Compact),
    ]
}

fn range_request_strategy() -> impl Strategy<Value = RangeRequest> {
    let order = prop_oneof![
        prop::sample::select(vec![
            (SortOrder::Ascend, SortTarget::Key),
            (SortOrder::Descend, SortTarget::Key),
            (SortOrder::Ascend, SortTarget::Version),
            (SortOrder::Ascend, SortTarget::Create),
            (SortOrder::Ascend, SortTarget::Mod),
            (SortOrder::Ascend, SortTarget::Value),
        ]),
        Just((SortOrder::None, SortTarget::Key)),
    ];
    (key_range_strategy(), -1..30_i64, 0..5_i64, order, any::<bool>(), (0..9_i64, 0..9_i64))
        .prop_map(|(range, revision, limit, (sort_order, sort_target), count_only, (min, max))| {
            RangeRequest {
                revision,
                limit,
                sort_order,
                sort_target,
                count_only,
                filter: RangeFilter {
                    min_mod_revision: min,
                    max_create_revision: max,
                    ..RangeFilter::default()
                },
                ..RangeRequest::new(range)
            }
        })
}

fn mutation(step: &HistoryStep, now: Revision) -> Mutation {
    match step {
        HistoryStep::Change(mutation) => mutation.clone(),
        HistoryStep::Compact(back) => {
            Mutation::Compact(CompactRequest { revision: now - back, physical: true })
        }
    }
}

/// Runs a history on the store and the model, compares each step, and collects all watch events.
fn run_history(
    steps: &[HistoryStep],
) -> Result<(MvccStore, StoreModel, Vec<Event>), TestCaseError> {
    let mut store = MvccStore::new(StoreConfig::default());
    let mut model = StoreModel::new();
    let mut watches = WatchHub::default();
    watches.create(
        &store,
        0_u8,
        WatchCreateRequest { prev_kv: true, ..WatchCreateRequest::new(KeyRange::all()) },
    );
    let mut live = Vec::new();
    for step in steps {
        let mutation = mutation(step, model.revision());
        let before = model.revision();
        let accepted = model.apply(&mutation);
        let applied = store.apply(&mutation, SimTime::ZERO);
        prop_assert_eq!(applied.result().is_ok(), accepted, "{:?}", mutation);
        prop_assert_eq!(store.revision(), model.revision(), "{:?}", mutation);
        prop_assert_eq!(applied.events().is_empty(), model.revision() == before);
        if !applied.events().is_empty() {
            for (_, response) in watches.notify(store.revision(), applied.events()) {
                live.extend(response.events.iter().cloned());
            }
        }
    }
    Ok((store, model, live))
}

/// Applies watch events to the given key-value pairs, one revision at a time.
fn replay(mut pairs: KeyValueMap, events: &[Event]) -> BTreeMap<Revision, KeyValueMap> {
    let mut states = BTreeMap::new();
    for event in events {
        let kv = &event.kv;
        if kv.is_tombstone() {
            pairs.remove(&*kv.key);
        } else {
            pairs.insert(kv.key.to_string(), KeyValue::clone(kv));
        }
        states.insert(kv.mod_revision, pairs.clone());
    }
    states
}

proptest! {
    #![proptest_config(crate::size::proptest_config(64, 400))]

    #[test]
    fn reads_match_the_model_at_every_uncompacted_revision(
        steps in vec(history_step_strategy(), 0..40), reads in vec(range_request_strategy(), 1..20),
    ) {
        let (store, model, _) = run_history(&steps)?;
        for revision in model.compacted.max(1)..=model.revision() {
            let all = RangeRequest { revision, ..RangeRequest::new(KeyRange::all()) };
            let got: Vec<_> = store.range(&all)?.kvs.iter().map(|kv| KeyValue::clone(kv)).collect();
            prop_assert_eq!(got, model.state_at(revision).values().cloned().collect::<Vec<_>>());
        }
        for read in &reads {
            let got = store.range(read).ok().map(|response| {
                let kvs = response.kvs.iter().map(|kv| KeyValue::clone(kv)).collect::<Vec<_>>();
                (kvs, response.count, response.more)
            });
            prop_assert_eq!(got, model.range(read), "{:?}", read);
        }
    }

    #[test]
    fn watch_from_an_uncompacted_revision_returns_all_later_changes(
        steps in vec(history_step_strategy(), 0..40), range in key_range_strategy(),
    ) {
        let (store, model, live) = run_history(&steps)?;
        let mut watches = WatchHub::default();
        for start in model.compacted.max(2)..=model.revision() {
            let request = WatchCreateRequest { start_revision: start, prev_kv: true, ..WatchCreateRequest::new(range.clone()) };
            let out = watches.create(&store, 0_u8, request);
            let events: Vec<Event> = out.iter().flat_map(|(_, r)| r.events.clone()).collect();
            let in_range = |kv: &KeyValue| range.contains(&kv.key);
            let mut before = model.state_at(start - 1).clone();
            before.retain(|_, kv| in_range(kv));
            for (revision, pairs) in replay(before, &events) {
                let mut model_pairs = model.state_at(revision).clone();
                model_pairs.retain(|_, kv| in_range(kv));
                prop_assert_eq!(pairs, model_pairs, "from {} at {}", start, revision);
            }
            // A watch that was open from the start received the same events in the same order.
            let expected: Vec<Event> = live
                .iter()
                .filter(|event| event.kv.mod_revision >= start && in_range(&event.kv))
                .map(|event| {
                    let has_prev_kv = event.kv.mod_revision > model.compacted;
                    Event { prev_kv: event.prev_kv.clone().filter(|_| has_prev_kv), ..event.clone() }
                })
                .collect();
            prop_assert_eq!(events, expected);
        }
    }

    #[test]
    fn watch_from_a_compacted_revision_is_cancelled(steps in vec(history_step_strategy(), 0..40)) {
        let (store, model, _) = run_history(&steps)?;
        for start in 1..model.compacted {
            let mut watches = WatchHub::default();
            let request = WatchCreateRequest { start_revision: start, ..WatchCreateRequest::new(KeyRange::all()) };
            let out = watches.create(&store, 0_u8, request);
            prop_assert_eq!(out.len(), 2);
            prop_assert!(out[0].1.created && !out[0].1.canceled);
            prop_assert!(out[1].1.canceled && out[1].1.compact_revision == model.compacted);
            prop_assert!(watches.is_empty());
        }
    }

    #[test]
    fn every_event_has_the_correct_prev_kv(steps in vec(history_step_strategy(), 0..40)) {
        let (_, model, live) = run_history(&steps)?;
        for event in live {
            let before = model.state_at(event.kv.mod_revision - 1).get(&*event.kv.key);
            prop_assert_eq!(event.prev_kv.as_deref(), before);
        }
    }

    #[test]
    fn store_hashes_match_only_for_equal_histories(
        steps in vec(history_step_strategy(), 0..30), more in put_strategy(),
    ) {
        let (mut first, ..) = run_history(&steps)?;
        let (second, ..) = run_history(&steps)?;
        prop_assert_eq!(first.hash_kv(0)?, second.hash_kv(0)?);
        let mut put = more;
        put.lease = 0;
        let applied = first.apply(&Mutation::Put(Arc::new(put)), SimTime::ZERO);
        prop_assert!(applied.result().is_ok());
        prop_assert_ne!(first.hash_kv(0)?.hash, second.hash_kv(0)?.hash);
        let same = first.hash_kv(second.revision())?;
        prop_assert_eq!(same.hash, second.hash_kv(0)?.hash, "up to the same revision");
    }

    #[test]
    fn cloned_store_is_independent_of_the_original(
        steps in vec(history_step_strategy(), 0..20), original_steps in vec(history_step_strategy(), 0..10), clone_steps in vec(history_step_strategy(), 0..10),
    ) {
        let (mut original, ..) = run_history(&steps)?;
        let mut clone = original.clone();
        for step in &clone_steps {
            clone.apply(&mutation(step, clone.revision()), SimTime::ZERO);
        }
        for step in &original_steps {
            original.apply(&mutation(step, original.revision()), SimTime::ZERO);
        }
        let together = |tail: &[HistoryStep]| run_history(&[&steps, tail].concat());
        prop_assert_eq!(original.hash_kv(0)?, together(&original_steps)?.0.hash_kv(0)?);
        prop_assert_eq!(clone.hash_kv(0)?, together(&clone_steps)?.0.hash_kv(0)?);
        let events = |store: &MvccStore| {
            let oldest = store.compacted().max(1);
            store.events_since(oldest, &KeyRange::all()).collect::<Vec<_>>()
        };
        prop_assert_eq!(events(&original), events(&together(&original_steps)?.0));
        prop_assert_eq!(events(&clone), events(&together(&clone_steps)?.0));
    }

    #[test]
    fn compaction_frees_unreachable_versions(steps in vec(history_step_strategy(), 0..40)) {
        let (mut store, model, _) = run_history(&steps)?;
        let compact = CompactRequest { revision: store.revision(), physical: true };
        store.apply(&Mutation::Compact(compact), SimTime::ZERO);
        let alive = model.state_at(model.revision());
        prop_assert_eq!(store.known_keys(), alive.len());
        let bytes: usize = alive.values().map(|kv| 64 + kv.key.len() + kv.value.size()).sum();
        prop_assert_eq!(store.db_size_in_use(), bytes as u64);
        store.defragment();
        prop_assert_eq!(store.db_size(), bytes as u64);
    }
}
