//! What rustdoc shows under `prova::observe` in release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::observe { Alike Answers Asked Backlog BrokenProperty Call Change ClientWays Delivery Disks Fact FactFields FactId Facts Flow
        Folder Folders Health History Invariants Latency MessageLog Metrics Model Observation Operation PodState Reason RequestCounts
        Situation TRACE_SCHEMA Tally Upkeep Violation Way Ways What audit_json chain columns explain explain_held is_of_system lost_name
        role_name tell trace_lines used }
}

exhaustive_enums! {
    [] observe::Health { Good {} Starting {} Waiting {} Bad {} Unknown {} }
    [] observe::What { Changed { 0: Box<observe::Change> } Noted { 0: wire::Note } }
}

variants! {
    [] observe::Situation { SplitVote {} DeposedLeader {} DeposedLeaderAsked {} LeaderTransfer {} SnapshotInstalled {} LogTruncated {}
        UnsyncedEntriesLost {} OldTermCommitted {} MembershipChange {} MembershipChangeUnderPartition {} LeaseExpired {} WatchResumed {}
        WatchCompacted {} TimedOutWriteApplied {} StaleSerializableRead {} TxnConflict {} }
}

exhaustive_structs! {
    [] observe::Alike { state: observe::PodState, pods: usize, asked: observe::Asked }
    [] observe::Answers { served: u32, lost: u32 }
    [] observe::Asked { cpu: i64, memory: i64, pods: i64 }
    [] observe::Call { at: kernel::SimTime, server: kernel::Slot, note: Arc<wire::observer_notes::CallNote> }
    [] observe::Change { revision: wire::etcd::Revision, kind: api::Kind, key: api::ObjectKey, old: Option<api::Object>, new:
        Option<api::Object> }
    [] observe::ClientWays { served: Option<Arc<observe::Way>>, lost: Option<Arc<observe::Way>>, pods: kernel::OrderedMap<api::Str, u64> }
    [] observe::Delivery { id: kernel::EventId, cause: kernel::EventId, at: kernel::SimTime, from: kernel::Slot, to: kernel::Slot, word:
        &'static str, chore: &'static str, object: Option<(api::Kind, api::ObjectKey)>, lost: Option<kernel::LostWhy> }
    [] observe::Fact { at: kernel::SimTime, event: kernel::EventId, actor: kernel::Slot, what: observe::What }
    [] observe::FactFields { what: &'static str, object: Option<(api::Kind, api::ObjectKey)>, fields: Vec<(&'static str, String)> }
    [] observe::FactId { 0: u32 }
    [] observe::Folder { keys: usize, sealed: usize, newest: wire::etcd::Revision }
    [] observe::Operation { command: api::Str, began: u64, ended: Option<(u64, Result<api::Str, api::Str>)> }
    [] observe::PodState { health: observe::Health, word: std::borrow::Cow<'static, str>, ended: bool, ready: bool }
    [] observe::Reason { fact: observe::FactId, depth: u32 }
    [] observe::Violation { law: &'static str, at: kernel::SimTime, event: kernel::EventId, seen: String }
    [] observe::Way { hops: Vec<Arc<wire::request_hop::Hop>>, at: kernel::SimTime, end: wire::observer_notes::RequestNote }
}

public_fields! {
    [] observe::BrokenProperty { property: wire::etcd_properties::Property, at: kernel::SimTime, event: kernel::EventId, evidence:
        observe::Evidence, values: Vec<(&'static str, String)>, excuse: Option<&'static str> }
    [] observe::Metrics { requests: kernel::OrderedMap<api::ObjectKey, observe::RequestCounts>, served_by:
        kernel::OrderedMap<api::ObjectKey, kernel::OrderedMap<api::Str, u64>>, ways: kernel::OrderedMap<(api::Str, (api::Kind,
        api::ObjectKey), api::ObjectKey), observe::RequestCounts>, clients: kernel::OrderedMap<api::Str, observe::RequestCounts>, events:
        kernel::OrderedMap<api::Str, u64>, created: kernel::OrderedMap<api::Kind, u64>, deleted: kernel::OrderedMap<api::Kind, u64>,
        refused: kernel::OrderedMap<u16, u64>, write_latency: observe::Latency, elections: u64, raft_leader: Option<u64>, leaderless_since:
        Option<kernel::SimTime>, leaderless: Vec<(kernel::SimTime, kernel::Span)> }
    [] observe::Observation { directory: cluster::Directory, model: observe::Model, folders: Option<observe::Folders>, facts:
        observe::Facts, metrics: observe::Metrics, upkeep: observe::Upkeep, flow: observe::Flow, ways: observe::Ways, invariants:
        observe::Invariants, tape: observe::MessageLog, disks: observe::Disks, answers: kernel::Chunks<(api::Str, Result<api::Str,
        api::Str>)>, history: observe::History, trail: kernel::Chunks<(kernel::SimTime, Arc<wire::audit_event::AuditEvent>)> }
    [] observe::RequestCounts { served: u64, near: u64, lost: kernel::OrderedMap<wire::observer_notes::RequestLost, u64>, latency:
        observe::Latency, lost_between: Option<(kernel::SimTime, kernel::SimTime)> }
    [] observe::Upkeep { set_up: u64, actions: u64, stretches: Vec<(kernel::SimTime, kernel::SimTime)> }
}

implements! {
    observe::Alike: Clone, Eq, PartialEq, Send, Sync, Debug;
    observe::Answers: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    observe::Asked: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    observe::Backlog: Clone, Default, Send, Sync, Debug;
    observe::BrokenProperty: Clone, Eq, PartialEq, Send, Sync, Debug;
    observe::Call: Clone, Send, Sync, Debug;
    observe::Change: Clone, Send, Sync, Debug;
    observe::ClientWays: Clone, Default, Send, Sync, Debug;
    observe::Delivery: Clone, Send, Sync, Debug;
    observe::Disks: Clone, Default, Send, Sync, Debug;
    observe::Fact: Clone, Send, Sync, Debug;
    observe::FactFields: Clone, Eq, PartialEq, Send, Sync, Debug;
    observe::FactId: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    observe::Facts: Clone, Default, Send, Sync, Debug;
    observe::Flow: Clone, Default, Send, Sync, Debug;
    observe::Folder: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    observe::Folders: Clone, Default, Send, Sync, Debug;
    observe::Health: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    observe::History: Clone, Default, Send, Sync, Debug;
    observe::Invariants: Clone, Default, Send, Sync, Debug;
    observe::Latency: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    observe::MessageLog: Clone, Default, Send, Sync, Debug;
    observe::Metrics: Clone, Default, Send, Sync, Debug;
    observe::Model: Clone, Default, Send, Sync, Debug;
    observe::Observation: Clone, Send, Sync, kernel::Observer<cluster::Cluster>, Debug;
    observe::Operation: Clone, Eq, PartialEq, Send, Sync, Debug;
    observe::PodState: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    observe::Reason: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    observe::RequestCounts: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    observe::Situation: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    observe::Tally: Clone, Default, Send, Sync, Debug;
    observe::Upkeep: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    observe::Violation: Clone, Eq, PartialEq, Send, Sync, Debug;
    observe::Way: Clone, Send, Sync, Debug;
    observe::Ways: Clone, Default, Send, Sync, Debug;
    observe::What: Clone, Send, Sync, Debug;
}

items! {
    fn check(a: &[observe::Alike]) -> observe::Asked { observe::Alike::asked(a) }
    const fn check(a: observe::Answers) -> u32 { observe::Answers::all(a) }
    fn check(a: &api::Pod) -> observe::Asked { observe::Asked::of(a) }
    fn check(a: observe::Asked, b: observe::Asked) -> observe::Asked { observe::Asked::and(a, b) }
    fn check(a: &observe::Backlog) -> impl Iterator<Item = &api::ObjectKey> { observe::Backlog::waiting(a) }
    fn check(a: &observe::Backlog) -> Option<(usize, &api::ObjectKey)> { observe::Backlog::failing(a) }
    fn check(a: &observe::Backlog) -> impl Iterator<Item = (&api::ObjectKey, &[api::Str])> { observe::Backlog::rolling(a) }
    fn check(a: &observe::Backlog) -> impl Iterator<Item = &api::ObjectKey> { observe::Backlog::bare_sets(a) }
    fn check(a: &observe::Change) -> Option<&api::Object> { observe::Change::either(a) }
    fn check(a: &observe::Delivery) -> bool { observe::Delivery::is_timer(a) }
    fn check(a: &observe::Disks) -> Vec<u64> { observe::Disks::databases(a) }
    fn check(a: &observe::Disks, b: &api::Str) -> Option<u64> { observe::Disks::orders_by_hand(a, b) }
    fn check<'this>(a: &'this observe::Disks, b: &observe::Model, c: (&api::Pod, Option<&str>), d: &str) -> Option<&'this api::Str> {
        observe::Disks::read(a, b, c, d) }
    fn check(a: &observe::Fact, b: api::Kind, c: &api::ObjectKey) -> bool { observe::Fact::is_about(a, b, c) }
    fn check<'this>(a: &'this observe::FactFields, b: &str) -> Option<&'this str> { observe::FactFields::field(a, b) }
    fn check(a: &observe::Facts, b: observe::FactId) -> bool { observe::Facts::is_beginning(a, b) }
    fn check(a: bool) -> observe::Facts { observe::Facts::new(a) }
    fn check(a: &observe::Facts) -> usize { observe::Facts::len(a) }
    fn check(a: &observe::Facts) -> bool { observe::Facts::is_empty(a) }
    fn check(a: &observe::Facts, b: observe::FactId) -> Option<&observe::Fact> { observe::Facts::get(a, b) }
    fn check(a: &observe::Facts) -> impl Iterator<Item = (observe::FactId, &observe::Fact)> { observe::Facts::iter(a) }
    fn check(a: &observe::Facts, b: observe::FactId) -> impl Iterator<Item = observe::FactId> { observe::Facts::causes(a, b) }
    fn check(a: &observe::Facts, b: observe::FactId) -> impl Iterator<Item = observe::FactId> { observe::Facts::consequences(a, b) }
    fn check(a: &observe::Facts, b: api::Kind, c: &api::ObjectKey) -> Option<observe::FactId> { observe::Facts::newest(a, b, c) }
    fn check(a: &observe::Facts, b: &str) -> Option<observe::FactId> { observe::Facts::fault_on(a, b) }
    fn check(a: &observe::Facts, b: kernel::EventId) -> Option<observe::FactId> { observe::Facts::behind(a, b) }
    fn check(a: &observe::Facts) -> Option<kernel::SimTime> { observe::Facts::first_fault(a) }
    fn check(a: &observe::Flow) -> impl Iterator<Item = observe::Answers> { observe::Flow::seconds(a) }
    fn check(a: &observe::Flow, b: kernel::SimTime) -> kernel::OrderedMap<api::Str, observe::Answers> { observe::Flow::of_late(a, b) }
    fn check(a: &observe::Flow, b: kernel::SimTime) -> observe::Answers { observe::Flow::sum_of_late(a, b) }
    fn check(a: &observe::Folders, b: &str) -> observe::Folder { observe::Folders::whole(a, b) }
    fn check<'f>(a: &'f observe::Folders, b: &'f str) -> kernel::OrderedMap<&'f str, observe::Folder> { observe::Folders::inside(a, b) }
    fn check<'this>(a: &'this observe::Folders, b: &str) -> impl Iterator<Item = &'this api::Str> { observe::Folders::keys_in(a, b) }
    fn check(a: &observe::History) -> &[observe::Operation] { observe::History::operations(a) }
    fn check(a: &observe::Invariants) -> &[observe::Violation] { observe::Invariants::violations(a) }
    fn check(a: &mut observe::Latency, b: kernel::Span) { observe::Latency::add(a, b) }
    fn check(a: &observe::Latency) -> u64 { observe::Latency::count(a) }
    fn check(a: &observe::Latency, b: u64) -> Option<kernel::Span> { observe::Latency::percentile(a, b) }
    fn check(a: bool) -> observe::MessageLog { observe::MessageLog::new(a) }
    fn check(a: &observe::MessageLog) -> impl DoubleEndedIterator<Item = &observe::Delivery> { observe::MessageLog::deliveries(a) }
    fn check(a: &observe::MessageLog) -> impl DoubleEndedIterator<Item = &observe::Call> { observe::MessageLog::calls(a) }
    fn check(a: &observe::MessageLog, b: kernel::EventId) -> Option<&observe::Delivery> { observe::MessageLog::delivery(a, b) }
    fn check(a: &observe::MessageLog, b: kernel::EventId) -> Option<&observe::Call> { observe::MessageLog::call(a, b) }
    fn check(a: &observe::MessageLog, b: &observe::Delivery) -> Option<kernel::SimTime> { observe::MessageLog::sent_at(a, b) }
    fn check(a: bool) -> observe::Metrics { observe::Metrics::new(a) }
    fn check(a: &observe::Metrics) -> kernel::Span { observe::Metrics::write_gap(a) }
    fn check(a: &observe::Metrics, b: kernel::SimTime) -> impl Iterator<Item = (kernel::SimTime, kernel::Span)> {
        observe::Metrics::leaderless_until(a, b) }
    fn check(a: &observe::Metrics) -> Option<kernel::SimTime> { observe::Metrics::last_unready_end(a) }
    fn check(a: &observe::Metrics) -> (u64, u64) { observe::Metrics::all_requests(a) }
    fn check(a: &observe::Metrics, b: Option<&str>) -> (u64, u64) { observe::Metrics::requests_of(a, b) }
    fn check(a: &observe::Metrics, b: Option<&str>) -> u64 { observe::Metrics::near_of(a, b) }
    fn check(a: &observe::Metrics, b: Option<&str>, c: kernel::SimTime) -> u64 { observe::Metrics::pods_since(a, b, c) }
    fn check(a: &observe::Metrics, b: Option<&str>, c: u64) -> Option<kernel::Span> { observe::Metrics::latency(a, b, c) }
    fn check(a: &observe::Metrics, b: kernel::SimTime, c: kernel::SimTime, d: impl Fn(&api::Event) -> bool) -> u64 {
        observe::Metrics::events_between(a, b, c, d) }
    fn check(a: &observe::Metrics, b: u64, c: (kernel::SimTime, kernel::SimTime), d: impl Fn(&api::Event) -> bool) ->
        Option<(kernel::SimTime, &api::Event)> { observe::Metrics::event_beyond(a, b, c, d) }
    fn check(a: &observe::Metrics) -> Option<String> { observe::Metrics::raft_leader_known(a) }
    fn check(a: &observe::Metrics, b: &str) -> Option<String> { observe::Metrics::lease_leader(a, b) }
    fn check(a: &mut observe::Metrics, b: &str, c: &str) { observe::Metrics::holder_lost(a, b, c) }
    fn check(a: &mut observe::Metrics, b: kernel::SimTime, c: u64) { observe::Metrics::leader_lost(a, b, c) }
    fn check(a: bool) -> observe::Model { observe::Model::new(a) }
    fn check(a: &observe::Model) -> wire::etcd::Revision { observe::Model::revision(a) }
    fn check(a: &observe::Model) -> wire::etcd::Revision { observe::Model::writes(a) }
    fn check(a: &mut observe::Model, b: kernel::SimTime, c: &wire::observer_notes::AppliedRevision) -> Vec<observe::Change> {
        observe::Model::apply(a, b, c) }
    fn check(a: &observe::Model, b: api::PodPhase) -> u64 { observe::Model::in_phase(a, b) }
    fn check<'this>(a: &'this observe::Model, b: api::Kind, c: &api::ObjectKey) -> Option<&'this api::Str> { observe::Model::seal(a, b, c) }
    fn check(a: &observe::Model) { observe::Model::keep_order(a) }
    fn check<'this>(a: &'this observe::Model, b: api::Kind, c: &api::ObjectKey) -> Option<&'this api::Object> { observe::Model::get(a, b, c)
        }
    fn check<'this>(a: &'this observe::Model, b: api::Kind, c: api::KeyRef<'_>) -> Option<&'this api::Object> { observe::Model::named(a, b,
        c) }
    fn check(a: &observe::Model, b: api::Kind, c: &api::ObjectKey) -> Option<(kernel::SimTime, wire::etcd::Revision)> {
        observe::Model::changed(a, b, c) }
    fn check(a: &observe::Model, b: api::Kind) -> impl Iterator<Item = &api::Object> { observe::Model::all(a, b) }
    fn check(a: &observe::Model, b: api::Kind) -> impl Iterator<Item = &api::ObjectKey> { observe::Model::keys(a, b) }
    fn check<'this>(a: &'this observe::Model, b: api::Kind, c: &api::Str) -> impl Iterator<Item = &'this api::Object> {
        observe::Model::in_namespace(a, b, c) }
    fn check<R: api::Resource>(a: &observe::Model) -> impl Iterator<Item = &R> { observe::Model::of::<R>(a) }
    fn check(a: &observe::Model) -> impl Iterator<Item = &api::Object> { observe::Model::everything(a) }
    fn check(a: &observe::Model, b: &api::ObjectKey) -> Vec<wire::dns_records_and_queries::Record> { observe::Model::records(a, b) }
    fn check<'this>(a: &'this observe::Model, b: &api::ObjectKey) -> Vec<&'this Arc<api::EndpointSlice>> { observe::Model::slices_of(a, b) }
    fn check(a: &observe::Model, b: &api::ObjectKey) -> usize { observe::Model::ready_endpoints(a, b) }
    fn check(a: &observe::Model, b: api::Kind) -> usize { observe::Model::count(a, b) }
    fn check(a: &observe::Model) -> &observe::Backlog { observe::Model::backlog(a) }
    fn check(a: &observe::Model) -> &observe::Tally { observe::Model::tally(a) }
    fn check<'this>(a: &'this observe::Model, b: &api::Str) -> impl Iterator<Item = &'this api::Pod> { observe::Model::pods_on(a, b) }
    fn check<'this>(a: &'this observe::Model, b: api::Kind, c: &api::ObjectKey) -> Vec<&'this api::Pod> { observe::Model::pods_of(a, b, c) }
    fn check(a: &observe::Model, b: &api::Object, c: impl Fn(api::PodPhase, bool) -> bool) -> Option<u64> { observe::Model::count_pods_of(a,
        b, c) }
    fn check(a: cluster::Directory, b: kernel::Detail) -> observe::Observation { observe::Observation::new(a, b) }
    fn check(a: &mut observe::Observation, b: &wire::observer_notes::AppliedRevision) { observe::Observation::know(a, b) }
    fn check(a: &mut observe::Observation, b: &wire::observer_notes::AppliedRevision) { observe::Observation::count_keys(a, b) }
    fn check(a: &observe::Observation) -> u64 { observe::Observation::changes(a) }
    fn check(a: &mut observe::Observation, b: &mut kernel::Sim<cluster::Cluster>) -> bool { observe::Observation::watch_step(a, b) }
    fn check(a: &api::Pod) -> observe::PodState { observe::PodState::of(a) }
    fn check(a: &observe::RequestCounts) -> u64 { observe::RequestCounts::lost(a) }
    fn check(a: &observe::RequestCounts) -> (u32, u32) { observe::RequestCounts::lately(a) }
    fn check(a: &observe::RequestCounts) -> u64 { observe::RequestCounts::availability(a) }
    fn check() { let _: &[observe::Situation] = observe::Situation::ALL; }
    const fn check(a: observe::Situation) -> &'static str { observe::Situation::name(a) }
    const _: u32 = observe::TRACE_SCHEMA;
    fn check(a: &observe::Tally) -> impl Iterator<Item = (&api::Str, &[observe::Alike])> { observe::Tally::nodes(a) }
    fn check<'this>(a: &'this observe::Tally, b: &str) -> &'this [observe::Alike] { observe::Tally::on(a, b) }
    fn check<'this>(a: &'this observe::Tally, b: &api::Str) -> impl Iterator<Item = &'this api::ObjectKey> { observe::Tally::keys_on(a, b) }
    fn check(a: &observe::Upkeep, b: kernel::SimTime) -> kernel::Span { observe::Upkeep::downtime(a, b) }
    fn check<'this>(a: &'this observe::Ways, b: &str) -> Option<&'this observe::ClientWays> { observe::Ways::of(a, b) }
    fn check(a: kernel::SimTime, b: &wire::audit_event::AuditEvent) -> serde_json::Value { observe::audit_json(a, b) }
    fn check(a: &observe::Facts, b: observe::FactId) -> Vec<observe::Reason> { observe::chain(a, b) }
    fn check(a: &api::Object, b: api::Time) -> Vec<String> { observe::columns(a, b) }
    fn check(a: &observe::Facts, b: api::Kind, c: &api::ObjectKey, d: kernel::SimTime) -> Vec<observe::Reason> { observe::explain(a, b, c,
        d) }
    fn check(a: &observe::Observation, b: (api::Kind, &api::ObjectKey), c: kernel::SimTime) -> Vec<observe::Reason> {
        observe::explain_held(a, b, c) }
    fn check(a: &api::Pod) -> bool { observe::is_of_system(a) }
    fn check(a: wire::observer_notes::RequestLost) -> &'static str { observe::lost_name(a) }
    fn check(a: wire::observer_notes::RaftRole) -> &'static str { observe::role_name(a) }
    fn check(a: &observe::Fact, b: &cluster::Directory) -> Vec<observe::FactFields> { observe::tell(a, b) }
    fn check(a: &observe::Facts, b: observe::FactId, c: &cluster::Directory) -> Vec<String> { observe::trace_lines(a, b, c) }
    fn check(a: &api::ResourceQuota) -> String { observe::used(a) }
}
