//! Metrics of a run: requests, availability, time without a leader, and recovery.
//!
//! Integers only; a percentage is made where it is shown.

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::Resource as _;
use crate::api::Str;
use crate::kernel::NoteRecord;
use crate::kernel::SimTime;
use crate::kernel::Span;
use crate::kernel::{Chunks, OrderedMap, OrderedSet};
use crate::wire::Note;
use crate::wire::observer_notes::{RaftNote, RaftRole, RequestLost, RequestNote};

use super::committed_state::{Change, is_of_system};
use super::latency_histogram::Latency;

/// What became of the requests to one Service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestCounts {
    /// Answered.
    pub served: u64,
    /// Answered by a pod on the client's own machine; counted by client only.
    pub near: u64,
    /// Lost, by reason.
    pub lost: OrderedMap<RequestLost, u64>,
    /// How long the answered ones took.
    pub latency: Latency,
    /// When the first and the last one was lost.
    pub lost_between: Option<(SimTime, SimTime)>,
    /// The last ones, the newest in the lowest bit: 1 is lost.
    last: u16,
}

/// So many requests are the last ones of a client.
const LAST: u64 = 10;

impl RequestCounts {
    /// How many were lost.
    #[must_use]
    pub fn lost(&self) -> u64 {
        self.lost.values().sum()
    }

    /// Of the last requests (ten, if there were so many): how many were lost, and how many these are.
    #[must_use]
    pub fn lately(&self) -> (u32, u32) {
        let all = (self.served + self.lost()).min(LAST);
        let lost = self.last & ((1 << all) - 1);
        (lost.count_ones(), u32::try_from(all).unwrap_or(0))
    }

    /// Counts one request.
    fn add(&mut self, at: SimTime, took: Span, lost: Option<RequestLost>) {
        self.last = self.last << 1 | u16::from(lost.is_some());
        match lost {
            None => {
                self.served += 1;
                self.latency.add(took);
            }
            Some(why) => {
                *self.lost.entry(why).or_default() += 1;
                let first = self.lost_between.map_or(at, |(first, _)| first);
                self.lost_between = Some((first, at));
            }
        }
    }

    /// Answered ones in a hundred thousand; all of them when there were none.
    #[must_use]
    pub fn availability(&self) -> u64 {
        let all = self.served + self.lost();
        (self.served * 100_000).checked_div(all).unwrap_or(100_000)
    }
}

/// The figures of a run.
#[derive(Clone, Debug, Default)]
pub struct Metrics {
    /// Events are counted, but not kept.
    brief: bool,
    /// Further Events are not kept, though the rest is not brief.
    pub(super) drops_events: bool,
    /// Requests by Service.
    pub requests: OrderedMap<ObjectKey, RequestCounts>,
    /// How many of them each pod answered: by Service, then by the pod's name.
    pub served_by: OrderedMap<ObjectKey, OrderedMap<Str, u64>>,
    /// Requests that an ingress controller sent on, by host and path, by the Ingress or route, and by
    /// Service.
    pub ways: OrderedMap<(Str, (Kind, ObjectKey), ObjectKey), RequestCounts>,
    /// When each pod last answered a client: by the client, then by the pod's name.
    answered: OrderedMap<Str, OrderedMap<Str, SimTime>>,
    /// The same by client.
    pub clients: OrderedMap<Str, RequestCounts>,
    /// Events (the Kubernetes kind) by reason.
    pub events: OrderedMap<Str, u64>,
    /// Every Event with the moments at which it was written, for windows.
    told: Chunks<(SimTime, u64, std::sync::Arc<crate::api::Event>)>,
    /// The last role and leader that each etcd member told.
    roles: OrderedMap<u64, (u64, RaftRole, u64)>,
    /// Who holds each leader-election Lease.
    leading: OrderedMap<Str, Str>,
    /// Objects created and deleted, by kind; the cluster's own pods (`kube-system`) are left out.
    pub created: OrderedMap<Kind, u64>,
    /// See `created`.
    pub deleted: OrderedMap<Kind, u64>,
    /// Calls that were refused, by HTTP code.
    pub refused: OrderedMap<u16, u64>,
    /// How long mutating calls took inside the API servers.
    pub write_latency: Latency,
    /// Elections won.
    pub elections: u64,
    /// The present Raft leader.
    pub raft_leader: Option<u64>,
    /// Since when there is no leader, while there is none.
    pub leaderless_since: Option<SimTime>,
    /// Every stretch without a leader that is over: from, how long. See [`Metrics::leaderless_until`].
    pub leaderless: Vec<(SimTime, Span)>,
    /// Whether such a stretch lasts until every member knows the new leader, as in an election trial.
    waits_for_followers: bool,
    /// Pods that are bound and neither ready nor ended, and when there was last one.
    unready: u64,
    last_unready_end: Option<SimTime>,
    /// The newest revision of etcd, when it was written, and the longest time between two.
    revision: i64,
    last_write: Option<SimTime>,
    longest_gap: Span,
}

impl Metrics {
    /// No figures yet; brief ones count Events without keeping them.
    #[must_use]
    pub fn new(brief: bool) -> Self {
        Metrics { brief, ..Metrics::default() }
    }

    /// The longest time between two committed writes.
    #[must_use]
    pub fn write_gap(&self) -> Span {
        self.longest_gap
    }

    /// Every stretch without a leader until `now`, the one that still lasts, too: from, how long.
    pub fn leaderless_until(&self, now: SimTime) -> impl Iterator<Item = (SimTime, Span)> {
        let open = self.leaderless_since.map(|since| (since, now.since(since)));
        self.leaderless.iter().copied().chain(open)
    }

    /// When the last stretch ended in which some placed pod was not ready; none while one is.
    #[must_use]
    pub fn last_unready_end(&self) -> Option<SimTime> {
        self.last_unready_end.filter(|_| self.unready == 0)
    }

    /// All requests of all Services together.
    #[must_use]
    pub fn all_requests(&self) -> (u64, u64) {
        let sum = |of: fn(&RequestCounts) -> u64| self.requests.values().map(of).sum();
        (sum(|counts| counts.served), sum(RequestCounts::lost))
    }

    /// A note was taken.
    pub(super) fn note(&mut self, noted: &NoteRecord<Note>) {
        match &noted.note {
            Note::Request(request) => {
                let of_service = self.requests.entry(request.service.clone()).or_default();
                of_service.add(noted.at, request.took, request.lost);
                if let Some(led) = &request.led {
                    let by = (led.kind, led.by.clone());
                    let way = (led.rule.clone(), by, led.service.clone());
                    self.ways.entry(way).or_default().add(noted.at, request.took, request.lost);
                }
                if let (None, Some(pod), false) = (request.lost, &request.pod, self.brief) {
                    let of_pods = self.served_by.entry(request.service.clone()).or_default();
                    *of_pods.entry(pod.name.clone()).or_default() += 1;
                    let answered = self.answered.entry(request.client.clone()).or_default();
                    answered.insert(pod.name.clone(), noted.at);
                }
                let of_client = self.clients.entry(request.client.clone()).or_default();
                of_client.add(noted.at, request.took, request.lost);
            }
            Note::Leading { lease, identity, leads } => {
                if *leads {
                    self.leading.insert(lease.clone(), identity.clone());
                } else if self.leading.get(lease) == Some(identity) {
                    self.leading.remove(lease);
                }
            }
            Note::Call(call) => {
                if let Some((reason, _)) = &call.refused {
                    *self.refused.entry(reason.code()).or_default() += 1;
                } else if call.version > 0 {
                    self.write_latency.add(call.took);
                }
            }
            Note::Raft(RaftNote::Role { member, term, role, leader }) => {
                let [member, leader] = [*member, *leader].map(crate::wire::etcd::member_number);
                self.roles.insert(member, (*term, *role, leader));
                self.role(noted.at, member, *role);
            }
            Note::Fault { name: "election_trial", .. } => self.waits_for_followers = true,
            Note::Applied(applied) => self.write(noted.at, applied.revision),
            Note::Restored(restored) => self.revision = restored.revision,
            Note::Kernel(_)
            | Note::Raft(_)
            | Note::Decision(_)
            | Note::Rules { .. }
            | Note::Hop(_)
            | Note::Files { .. }
            | Note::Wrote { .. }
            | Note::Waits { .. }
            | Note::Kubectl { .. }
            | Note::Hand(_)
            | Note::Machine(_)
            | Note::EvictionRefused { .. }
            | Note::Denied(_)
            | Note::Warned(_)
            | Note::Audited(_)
            | Note::Fault { .. }
            | Note::Bookmark(_)
            | Note::EtcdClient(_)
            | Note::Because(_) => {}
        }
    }

    /// Served and lost requests of one client, or of all.
    #[must_use]
    pub fn requests_of(&self, client: Option<&str>) -> (u64, u64) {
        match client {
            None => self.all_requests(),
            Some(name) => {
                self.clients.get(name).map_or((0, 0), |counts| (counts.served, counts.lost()))
            }
        }
    }

    /// A request was answered by a pod on the client's own machine.
    pub(super) fn near(&mut self, request: &RequestNote) {
        self.clients.entry(request.client.clone()).or_default().near += 1;
    }

    /// How many answers of one client, or of all, came from the client's own machine.
    #[must_use]
    pub fn near_of(&self, client: Option<&str>) -> u64 {
        let clients = self.clients.iter();
        let own = clients.filter(|(name, _)| client.is_none_or(|client| client == name.as_str()));
        own.map(|(_, counts)| counts.near).sum()
    }

    /// How many different pods have answered one client, or any, since a moment.
    #[must_use]
    pub fn pods_since(&self, client: Option<&str>, from: SimTime) -> u64 {
        let clients = self.answered.iter();
        let own = clients.filter(|(name, _)| client.is_none_or(|client| client == name.as_str()));
        let pods = own.flat_map(|(_, pods)| pods).filter(|(_, at)| **at >= from);
        pods.map(|(pod, _)| pod).collect::<OrderedSet<_>>().len() as u64
    }

    /// A percentile of the answers' times, of one client or the slowest of all.
    #[must_use]
    pub fn latency(&self, client: Option<&str>, percent: u64) -> Option<Span> {
        let of = |counts: &RequestCounts| counts.latency.percentile(percent);
        match client {
            None => self.clients.values().filter_map(of).max(),
            Some(name) => self.clients.get(name).and_then(of),
        }
    }

    /// How many Events between two moments fit.
    #[must_use]
    pub fn events_between(
        &self,
        from: SimTime,
        until: SimTime,
        fits: impl Fn(&crate::api::Event) -> bool,
    ) -> u64 {
        let inside = self.told.iter().filter(|(at, _, _)| *at >= from && *at <= until);
        inside.filter(|(_, _, event)| fits(event)).map(|(_, more, _)| more).sum()
    }

    /// The fitting Event between two moments that is one more than `most`, and its moment.
    pub fn event_beyond(
        &self,
        most: u64,
        (from, until): (SimTime, SimTime),
        fits: impl Fn(&crate::api::Event) -> bool,
    ) -> Option<(SimTime, &crate::api::Event)> {
        let mut count = 0;
        let inside = self.told.iter().filter(|(at, _, _)| *at >= from && *at <= until);
        let mut fitting = inside.filter(|(_, _, event)| fits(event));
        fitting.find_map(|(at, more, event)| {
            count += more;
            (count > most).then_some((*at, &**event))
        })
    }

    /// The Raft leader, when it is one that a majority of the members knows.
    #[must_use]
    pub fn raft_leader_known(&self) -> Option<String> {
        let leader = self.raft_leader?;
        let knows = self.roles.values().filter(|(_, _, known)| *known == leader).count();
        (knows * 2 > self.roles.len()).then(|| format!("etcd-{leader}"))
    }

    /// Who holds a leader-election Lease, when somebody does.
    #[must_use]
    pub fn lease_leader(&self, lease: &str) -> Option<String> {
        self.leading.get(lease).map(ToString::to_string)
    }

    /// A process is gone: a Lease that it held is held by nobody until somebody takes it.
    pub fn holder_lost(&mut self, host: &str, lease: &str) {
        let of_host = |identity: &Str| {
            identity.strip_prefix(host).is_some_and(|rest| rest.is_empty() || rest.starts_with('_'))
        };
        if self.leading.get(lease).is_some_and(of_host) {
            self.leading.remove(lease);
        }
    }

    /// The member that led is gone (crashed): nobody tells so but its silence.
    pub fn leader_lost(&mut self, at: SimTime, member: u64) {
        self.roles.remove(&member);
        self.leader_gone(at, member);
        self.end_leaderless(at);
    }

    fn leader_gone(&mut self, at: SimTime, member: u64) {
        if self.raft_leader == Some(member) {
            self.raft_leader = None;
            self.leaderless_since.get_or_insert(at);
        }
    }

    fn role(&mut self, at: SimTime, member: u64, role: RaftRole) {
        if role == RaftRole::Leader {
            self.elections += 1;
            self.raft_leader = Some(member);
        } else {
            self.leader_gone(at, member);
        }
        self.end_leaderless(at);
    }

    fn end_leaderless(&mut self, at: SimTime) {
        let Some((leader, since)) = self.raft_leader.zip(self.leaderless_since) else { return };
        if !self.waits_for_followers || self.roles.values().all(|(_, _, known)| *known == leader) {
            self.leaderless_since = None;
            self.leaderless.push((since, at.since(since)));
        }
    }

    /// An object was there before the run.
    pub(super) fn know(&mut self, change: &Change) {
        self.unready += u64::from(is_unready(change.new.as_ref()));
    }

    /// A member has applied a revision; one that catches up repeats old ones.
    fn write(&mut self, at: SimTime, revision: i64) {
        if revision > self.revision {
            self.revision = revision;
            let gap = self.last_write.replace(at).map_or(Span::ZERO, |last| at.since(last));
            self.longest_gap = self.longest_gap.max(gap);
        }
    }

    /// An object changed.
    pub(super) fn change(&mut self, at: SimTime, change: &Change) {
        self.count_unready(at, change);
        let of_system = |object: &Object| Pod::of(object).is_some_and(|pod| is_of_system(pod));
        match (&change.old, &change.new) {
            (None, Some(own)) | (Some(own), None) if of_system(own) => {}
            (None, Some(_)) => *self.created.entry(change.kind).or_default() += 1,
            (Some(_), None) => *self.deleted.entry(change.kind).or_default() += 1,
            _ => {}
        }
        self.count_event(at, change);
    }

    /// Whether a placed pod is ready now, and was before.
    pub(super) fn count_unready(&mut self, at: SimTime, change: &Change) {
        match (is_unready(change.old.as_ref()), is_unready(change.new.as_ref())) {
            (false, true) => self.unready += 1,
            (true, false) => {
                self.unready = self.unready.saturating_sub(1);
                self.last_unready_end = Some(at);
            }
            (false, false) | (true, true) => {}
        }
    }

    fn count_event(&mut self, at: SimTime, change: &Change) {
        if let Some(Object::Event(event)) = &change.new {
            let before = match &change.old {
                Some(Object::Event(old)) => old.count,
                _ => 0,
            };
            let more = u64::try_from(event.count.max(1) - before).unwrap_or(0);
            *self.events.entry(event.reason.clone()).or_default() += more;
            if !self.brief && !self.drops_events {
                self.told.push((at, more, event.clone()));
            }
        }
    }
}

/// Whether it is a pod that is to be ready and is not.
fn is_unready(object: Option<&Object>) -> bool {
    let pod = object.and_then(Pod::of);
    pod.is_some_and(|pod| !pod.is_ready() && !pod.is_terminal() && !pod.metadata.is_terminating())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stretch_without_a_leader_counts_before_it_is_over() {
        let at = SimTime::from_secs;
        let mut metrics = Metrics::default();
        metrics.role(at(1), 1, RaftRole::Leader);
        metrics.leader_lost(at(10), 1);
        let total = |metrics: &Metrics, now| -> Span {
            metrics.leaderless_until(at(now)).map(|(_, span)| span).sum()
        };
        assert_eq!(total(&metrics, 70), Span::secs(60));
        metrics.role(at(80), 2, RaftRole::Leader);
        metrics.leader_lost(at(90), 2);
        assert_eq!(total(&metrics, 95), Span::secs(75));
    }

    #[test]
    fn the_last_requests_are_the_last_ten() {
        let mut counts = RequestCounts::default();
        let mut add = |lost: Option<RequestLost>, times: usize| {
            (0..times).for_each(|_| counts.add(SimTime::ZERO, Span::ZERO, lost));
            counts.lately()
        };
        assert_eq!(add(None, 0), (0, 0));
        assert_eq!(add(Some(RequestLost::TimedOut), 3), (3, 3));
        assert_eq!(add(None, 8), (2, 10));
        assert_eq!(add(None, 20), (0, 10));
    }
}
