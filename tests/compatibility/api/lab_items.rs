//! What rustdoc shows under `prova::lab` in release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::lab { Assumption CHECKPOINT_EVERY Cause Change Checkpoint Difference Distribution Failure FieldDifference Finding Found Goal Halt
        HostContainers HostFailure Judge LeaderStability MEASURES Mark MarkKind Measure Missing Moment ObjectDifference OperatingCost
        Options Outcome Reason Recording Report Run RunsBySeed Sample Scout Search SeedLine Status Sweep Timeline UserAction UserActions
        Verdict Why aboard can checkpoint compare differing_fields down each event_fits failed fallen first_difference halt holds measure
        policy_of quantiles record rule_target shrink stage sweep unanswered }
}

exhaustive_enums! {
    [] lab::Change { Nothing {} Setting { 0: String, 1: String } Seed { 0: u64 } WithoutStep { 0: usize } WithoutAction { 0: usize } Act {
        0: Box<lab::UserAction> } }
    [] lab::Failure { Answer { 0: String } Step { 0: observe::FactId } }
    [] lab::FieldDifference { Added {} Removed {} Changed { 0: Vec<(String, String, String)> } }
    [] lab::Found { NotYet {} At { 0: lab::Moment } Nothing {} }
    [] lab::Goal { Time { 0: kernel::SimTime } Step { 0: u64 } Fact { 0: observe::FactId } Back { 0: lab::Moment } }
    [] lab::Halt { Writes {} Controllers {} Scheduler {} }
    [] lab::HostFailure { Containers { machine: api::Str, is_off: bool, down: Vec<api::Str> } Client { name: api::Str, lost: u32, of: u32 }
        }
    [] lab::MarkKind { Step {} Bookmark {} Own {} Action {} }
    [] lab::Outcome { Held { 0: Option<kernel::SimTime> } Broken { 0: lab::Finding } }
    [] lab::Why { Pod { 0: api::ObjectKey } Again { 0: api::ObjectKey } Unnoticed { 0: api::ObjectKey } Unheeded {} TooFew { ready: i32,
        wanted: i32 } GaveUp { 0: api::Str } Nobody {} Closed { 0: i32 } NoNode {} NoTarget { 0: lab::Missing } NotScaling { 0: api::Str }
        NeverScaling { 0: api::Str } NoBackend { service: api::ObjectKey, alone: bool } NoPort { 0: api::ObjectKey, 1: api::Str } NotServed
        { 0: api::Str } Unbound { why: api::Str, alone: bool } Stuck { 0: Vec<api::Str> } }
}

variants! {
    [] lab::Assumption { ImagesCanBePulled { named: Vec<api::Str>, count: usize } DnsResolves {} ExternalStorageExists {} }
    [] lab::Cause { Expectation { 0: usize } Invariant { 0: observe::Violation } Property { 0: observe::BrokenProperty } Command { 0:
        lab::Failure } Drain { 0: tell::unfinished_drains::Drain } Object { 0: api::Kind, 1: api::ObjectKey, 2: lab::Why } DownInDump { 0:
        Vec<(api::Kind, api::ObjectKey)> } Host { 0: lab::HostFailure } RequestsWaiting { 0: api::Str, 1: usize } NeverExisted { 0:
        api::Kind, 1: api::ObjectKey } ControlPlane { 0: lab::Halt } Caveat { 0: scenario::caveats::Caveat } NotObserved {} }
    [] lab::Status { Passed {} Inconclusive {} Failed {} }
}

exhaustive_structs! {
    [] lab::Checkpoint { t_ns: u64, delivered: u64, digest: String }
    [] lab::Difference { after_ns: u64, at_ns: u64, recorded: lab::Checkpoint, found: lab::Checkpoint }
    [] lab::Distribution { n: usize, min: f64, p10: f64, p25: f64, median: f64, p75: f64, p90: f64, p99: f64, max: f64, mean: f64 }
    [] lab::Finding { at: kernel::SimTime, seen: String, about: Option<(api::Kind, api::ObjectKey)> }
    [] lab::HostContainers { is_off: bool, planned: usize, down: Vec<api::Str> }
    [] lab::Mark { at: kernel::SimTime, kind: lab::MarkKind, name: String, alias: String, whom: String, note: String }
    [] lab::Missing { kind: api::Kind, name: api::Str, alone: bool }
    [] lab::Moment { step: u64, at: kernel::SimTime }
    [] lab::ObjectDifference { kind: api::Kind, key: api::ObjectKey, difference: lab::FieldDifference, why: Option<observe::FactId> }
    [] lab::OperatingCost { downtime: kernel::Span, lost: u64, served: u64, actions: u64, set_up: u64, databases: u64, most: u64 }
    [] lab::Options { seed: Option<u64>, observe: bool }
    [] lab::Recording { v: u32, files: Vec<String>, seed: u64, overrides: Vec<(String, String)>, checkpoints: Vec<lab::Checkpoint> }
    [] lab::Report { digest: kernel::Digest, delivered: u64, end: kernel::SimTime, seed: u64, outcomes: Vec<lab::Outcome>, violations:
        Vec<observe::Violation>, bookmarks: kernel::OrderedMap<usize, kernel::SimTime>, verdict: Arc<lab::Verdict> }
    [] lab::Sample { seed: u64, digest: kernel::Digest, broken: Vec<usize>, down: usize, violations: usize, assumes_dns: bool, values:
        Vec<Vec<u64>>, verdict: Arc<lab::Verdict> }
    [] lab::SeedLine { seed: u64, held: Vec<(kernel::SimTime, kernel::SimTime)> }
    [] lab::Sweep { samples: Vec<lab::Sample> }
    [] lab::UserAction { words: String, action: scenario::steps::Action, objects: Vec<api::Object> }
}

public_fields! {
    [] lab::LeaderStability { campaigns: usize, elections: usize, leaderless: kernel::Span }
    [] lab::Measure { name: &'static str, unit: &'static str, about: &'static str }
    [] lab::Reason { status: lab::Status, cause: lab::Cause }
    [] lab::Verdict { status: lab::Status, reasons: Vec<lab::Reason>, remarks: Vec<lab::Cause>, assumptions: Vec<lab::Assumption> }
}

implements! {
    lab::Assumption: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Cause: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Change: Clone, PartialEq, Send, Sync, Debug;
    lab::Checkpoint: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug;
    lab::Difference: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Distribution: Clone, PartialEq, Send, Sync, Debug;
    lab::Failure: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::FieldDifference: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Finding: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Found: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    lab::Goal: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    lab::Halt: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    lab::HostContainers: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    lab::HostFailure: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Judge: Clone, Send, Sync, Debug;
    lab::LeaderStability: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    lab::Mark: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    lab::MarkKind: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    lab::Measure: Clone, Copy, Send, Sync, Debug;
    lab::Missing: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Moment: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    lab::ObjectDifference: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::OperatingCost: Clone, Copy, Eq, PartialEq, Send, Sync, Debug, Display;
    lab::Options: Clone, Copy, Default, Send, Sync, Debug;
    lab::Outcome: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Reason: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Recording: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug;
    lab::Report: Clone, Send, Sync, Debug;
    lab::Run: Clone, Send, Sync, Debug;
    lab::RunsBySeed: Send, Sync, Debug;
    lab::Sample: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Scout: Clone, Send, Sync, Debug;
    lab::Search: Clone, Send, Sync, Debug;
    lab::SeedLine: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Status: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    lab::Sweep: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Timeline: Clone, Send, Sync, Debug;
    lab::UserAction: Clone, PartialEq, Send, Sync, Debug;
    lab::UserActions: Clone, Default, Send, Sync, Debug;
    lab::Verdict: Clone, Eq, PartialEq, Send, Sync, Debug;
    lab::Why: Clone, Eq, PartialEq, Send, Sync, Debug;
}

items! {
    const _: kernel::Span = lab::CHECKPOINT_EVERY;
    fn check(a: &lab::Change) -> bool { lab::Change::begins_anew(a) }
    fn check(a: impl IntoIterator<Item = scenario::expect::Expectation>) -> lab::Judge { lab::Judge::new(a) }
    fn check(a: &lab::Judge, b: kernel::SimTime, c: &observe::Observation) -> bool { lab::Judge::is_due(a, b, c) }
    fn check(a: &mut lab::Judge, b: kernel::SimTime, c: &observe::Observation) { lab::Judge::look(a, b, c) }
    fn check(a: &lab::Judge, b: kernel::SimTime, c: &observe::Observation) -> Vec<lab::Outcome> { lab::Judge::verdict(a, b, c) }
    const _: &[lab::Measure] = lab::MEASURES;
    fn check(a: &lab::Mark, b: &str) -> bool { lab::Mark::is_called(a, b) }
    fn check(a: &lab::Measure, b: &lab::Run) -> Vec<u64> { lab::Measure::of(a, b) }
    fn check(a: &observe::Observation, b: kernel::SimTime) -> lab::OperatingCost { lab::OperatingCost::of(a, b) }
    const fn check(a: &lab::Outcome) -> bool { lab::Outcome::is_broken(a) }
    fn check(a: &lab::Report) -> bool { lab::Report::passed(a) }
    fn check(a: &lab::Run) -> &[observe::BrokenProperty] { lab::Run::broken_properties(a) }
    fn check(a: &lab::Run) -> Vec<observe::Situation> { lab::Run::reached_situations(a) }
    fn check(a: &lab::Run, b: kernel::SimTime) -> Option<lab::LeaderStability> { lab::Run::leader_stability(a, b) }
    fn check(a: &mut lab::Run) { lab::Run::check_etcd(a) }
    fn check(a: Arc<scenario::Plan>, b: lab::Options) -> Result<lab::Run, cluster::BuildError> { lab::Run::new(a, b) }
    fn check(a: &lab::Run) -> &Arc<scenario::Plan> { lab::Run::plan(a) }
    fn check(a: &lab::Run) -> &lab::UserActions { lab::Run::actions(a) }
    fn check(a: &lab::Run) -> &kernel::Sim<cluster::Cluster> { lab::Run::sim(a) }
    fn check(a: &lab::Run) -> bool { lab::Run::is_large(a) }
    fn check(a: &lab::Run) -> Option<&observe::Observation> { lab::Run::seen(a) }
    fn check(a: &lab::Run) -> kernel::SimTime { lab::Run::now(a) }
    fn check(a: &lab::Run) -> bool { lab::Run::is_over(a) }
    fn check(a: &mut lab::Run) -> bool { lab::Run::step(a) }
    fn check(a: &mut lab::Run, b: kernel::SimTime) { lab::Run::play_until(a, b) }
    fn check(a: &mut lab::Run, b: kernel::Span) { lab::Run::play_on(a, b) }
    fn check(a: &mut lab::Run) -> lab::Report { lab::Run::finish(a) }
    fn check(a: &lab::Run) -> lab::Report { lab::Run::report(a) }
    fn check(a: &lab::Run) -> u64 { lab::Run::steps(a) }
    fn check(a: &lab::Run) -> &kernel::OrderedMap<usize, kernel::SimTime> { lab::Run::bookmarks(a) }
    fn check(a: &mut lab::Run) { lab::Run::disturb(a) }
    fn check(a: &lab::Run, b: &scenario::expect::predicate::Predicate, c: std::ops::RangeInclusive<u64>) -> lab::RunsBySeed {
        lab::RunsBySeed::begin(a, b, c) }
    fn check(a: &mut lab::RunsBySeed, b: u64) -> Result<Option<Vec<lab::SeedLine>>, cluster::BuildError> { lab::RunsBySeed::go_on(a, b) }
    fn check(a: &lab::Sample) -> bool { lab::Sample::failed(a) }
    fn check(a: &mut lab::Scout, b: u64) -> bool { lab::Scout::go_on(a, b) }
    fn check(a: &lab::Scout) -> &lab::Run { lab::Scout::run(a) }
    const fn check(a: lab::Status) -> &'static str { lab::Status::word(a) }
    fn check(a: &lab::Sweep, b: usize) -> Vec<u64> { lab::Sweep::values(a, b) }
    fn check(a: &lab::Sweep) -> lab::Status { lab::Sweep::status(a) }
    fn check(a: &lab::Sweep) -> impl Iterator<Item = &lab::Sample> { lab::Sweep::failed(a) }
    fn check(a: &lab::Timeline, b: lab::Change) -> Result<lab::Timeline, cluster::BuildError> { lab::Timeline::fork(a, b) }
    fn check(a: &lab::Timeline, b: lab::Change) -> Result<lab::Timeline, cluster::BuildError> { lab::Timeline::fork_off(a, b) }
    fn check(a: &mut lab::Timeline, b: lab::Goal, c: u64) -> bool { lab::Timeline::go_on(a, b, c) }
    fn check(a: &mut lab::Timeline) { lab::Timeline::go_to_frontier(a) }
    fn check(a: &lab::Timeline, b: &scenario::expect::predicate::Predicate, c: bool) -> lab::Search { lab::Timeline::begin_search(a, b, c) }
    fn check(a: &mut lab::Timeline, b: &mut lab::Search, c: u64) -> lab::Found { lab::Timeline::search_on(a, b, c) }
    fn check(a: &lab::Timeline, b: kernel::SimTime) -> lab::Scout { lab::Timeline::scout(a, b) }
    fn check(a: Arc<scenario::Plan>, b: lab::Options) -> Result<lab::Timeline, cluster::BuildError> { lab::Timeline::new(a, b) }
    fn check(a: &lab::Timeline) -> &lab::Run { lab::Timeline::run(a) }
    fn check(a: &lab::Timeline) -> &lab::Run { lab::Timeline::known(a) }
    fn check(a: &lab::Timeline) -> lab::Moment { lab::Timeline::cursor(a) }
    fn check(a: &lab::Timeline) -> lab::Moment { lab::Timeline::frontier(a) }
    fn check(a: &lab::Timeline) -> usize { lab::Timeline::checkpoints(a) }
    fn check(a: &lab::Timeline) -> kernel::SimTime { lab::Timeline::end(a) }
    fn check(a: &lab::Timeline) -> bool { lab::Timeline::is_explored(a) }
    fn check(a: &mut lab::Timeline, b: u64) -> bool { lab::Timeline::explore(a, b) }
    fn check(a: &mut lab::Timeline) { lab::Timeline::explore_all(a) }
    fn check(a: &mut lab::Timeline, b: kernel::SimTime) { lab::Timeline::seek(a, b) }
    fn check(a: &mut lab::Timeline, b: u64) { lab::Timeline::seek_step(a, b) }
    fn check(a: &mut lab::Timeline) -> bool { lab::Timeline::forward(a) }
    fn check(a: &mut lab::Timeline) -> bool { lab::Timeline::back(a) }
    fn check(a: &mut lab::Timeline, b: impl Fn(observe::FactId, &observe::Fact) -> bool) -> Option<observe::FactId> {
        lab::Timeline::next_fact(a, b) }
    fn check(a: &mut lab::Timeline, b: impl Fn(observe::FactId, &observe::Fact) -> bool) -> Option<observe::FactId> {
        lab::Timeline::previous_fact(a, b) }
    fn check(a: &mut lab::Timeline, b: &scenario::expect::predicate::Predicate) -> Option<lab::Moment> { lab::Timeline::first(a, b) }
    fn check(a: &mut lab::Timeline, b: &scenario::expect::predicate::Predicate) -> Option<lab::Moment> { lab::Timeline::last(a, b) }
    fn check(a: &lab::Timeline) -> Vec<lab::Mark> { lab::Timeline::marks(a) }
    fn check(a: &mut lab::Timeline, b: impl Into<String>) { lab::Timeline::set_bookmark(a, b) }
    fn check(a: &mut lab::Timeline, b: &lab::Timeline) { lab::Timeline::take_bookmarks_of(a, b) }
    fn check(a: &mut lab::Timeline, b: lab::UserAction) { lab::Timeline::act(a, b) }
    fn check(a: &lab::Timeline) -> &lab::UserActions { lab::Timeline::actions(a) }
    fn check(a: scenario::steps::Action, b: impl Into<String>) -> lab::UserAction { lab::UserAction::new(a, b) }
    fn check(a: &lab::UserActions) -> usize { lab::UserActions::len(a) }
    fn check(a: &lab::UserActions) -> bool { lab::UserActions::is_empty(a) }
    fn check(a: &lab::UserActions) -> impl Iterator<Item = (kernel::SimTime, &lab::UserAction)> { lab::UserActions::iter(a) }
    fn check(a: &lab::UserActions, b: &str) -> Option<String> { lab::UserActions::written_into(a, b) }
    fn check(a: &lab::Verdict, b: usize) -> lab::Status { lab::Verdict::expectation(a, b) }
    fn check(a: &lab::Verdict) -> impl Iterator<Item = &scenario::caveats::Caveat> { lab::Verdict::caveats(a) }
    fn check(a: &lab::Verdict) -> bool { lab::Verdict::found_a_bug(a) }
    fn check(a: &lab::Why) -> bool { lab::Why::is_fault(a) }
    fn check(a: &lab::Run, b: &str) -> lab::HostContainers { lab::aboard(a, b) }
    fn check(a: &scenario::expect::predicate::Access, b: &observe::Model) -> (bool, String) { lab::can(a, b) }
    fn check(a: &lab::Run) -> lab::Checkpoint { lab::checkpoint(a) }
    fn check(a: &observe::Observation, b: &observe::Observation) -> Vec<lab::ObjectDifference> { lab::compare(a, b) }
    fn check(a: &api::Object, b: &api::Object) -> Vec<(String, String, String)> { lab::differing_fields(a, b) }
    fn check(a: &lab::Run) -> kernel::OrderedMap<(api::Kind, api::ObjectKey), lab::Why> { lab::down(a) }
    fn check<T: Send, R: Send>(a: Vec<T>, b: impl Fn(T) -> R + Send + Sync) -> Vec<R> { lab::each::<T, R>(a, b) }
    fn check(a: &scenario::expect::event_filter::EventFilter, b: &api::Event) -> bool { lab::event_fits(a, b) }
    fn check(a: &lab::Run) -> impl Iterator<Item = lab::Failure> { lab::failed(a) }
    fn check(a: &lab::Run) -> Vec<lab::HostFailure> { lab::fallen(a) }
    fn check(a: &[lab::Checkpoint], b: &[lab::Checkpoint]) -> Option<lab::Difference> { lab::first_difference(a, b) }
    fn check(a: &lab::Run) -> Option<lab::Halt> { lab::halt(a) }
    fn check(a: &scenario::expect::predicate::Predicate, b: &observe::Observation) -> (bool, String) { lab::holds(a, b) }
    fn check(a: &str) -> Option<&'static lab::Measure> { lab::measure(a) }
    fn check(a: &observe::Model) -> api::rbac::Policy { lab::policy_of(a) }
    fn check(a: &[u64]) -> Option<lab::Distribution> { lab::quantiles(a) }
    fn check(a: &mut lab::Run) -> Vec<lab::Checkpoint> { lab::record(a) }
    fn check(a: &str) -> api::rbac::Target<'_> { lab::rule_target(a) }
    fn check(a: &scenario::Plan, b: &lab::Sample) -> Result<Vec<usize>, cluster::BuildError> { lab::shrink(a, b) }
    fn check(a: &scenario::Plan) -> cluster::ClusterSpec { lab::stage(a) }
    fn check(a: &Arc<scenario::Plan>, b: std::ops::RangeInclusive<u64>, c: &[&lab::Measure], d: &(dyn Fn(&lab::Sample) + Sync)) ->
        Result<lab::Sweep, cluster::BuildError> { lab::sweep(a, b, c, d) }
    fn check(a: &lab::Run) -> impl Iterator<Item = lab::HostFailure> { lab::unanswered(a) }
}
