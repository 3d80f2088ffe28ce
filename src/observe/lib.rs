//! Read-only observation of a run: facts, causes, metrics and invariants.
//!
//! An [`Observation`] is fed by the kernel with every delivery and every note. It changes nothing
//! of the play, so a run with observers and one without have the same digest.
//!
//! | file | what lives there |
//! |---|---|
//! | `committed_state` | the committed truth: all objects at the last revision, as etcd decided them |
//! | `pod_counts_by_node` | its pods by node and state, kept up with every change |
//! | `pods_by_owner` `endpoint_slice_index` | its pods by controller, its EndpointSlices by Service, kept up with every change |
//! | `unsettled_workloads` | its pods that wait or fail and its rollouts, kept up with every change |
//! | `etcd_prefix_counts` | etcd's keys by folder, where they are too many to be counted at every look |
//! | `facts` `notable_changes` `causal_graph` | notable facts, and which caused which |
//! | `written_volume_data` | what programs have written, by where it lies |
//! | `api_call_boundaries` | which messages begin and end a call |
//! | `service_requests_per_second` | requests second by second, and of late by machine |
//! | `request_network_paths` | the whole way of each client's last requests, and which pods answered |
//! | `active_faults` | which fault silences whom |
//! | `fact_fields` | what a fact says, in words for programs and named values |
//! | `message_log` `timer_names` | the last messages and API calls, one by one; what timers are for |
//! | `etcd_nospace_alarm` | when etcd is full |
//! | `json_trace` | facts as JSON lines |
//! | `audit_log` | the audit trail as JSON |
//! | `availability_stats` `latency_histogram` | counts and durations: requests, leaderless time, recovery |
//! | `invalidation_journal` | the latest changes, for readers that evaluate incrementally |
//! | `etcd_operation_history` | what clients asked etcd and were told |
//! | `operating_cost` | commands that people typed, and how long the shop was closed |
//! | `invariants` `raft_log_terms` | laws of Raft and of the cluster, checked at every step |
//! | `etcd_checks` | all safety properties of Raft and etcd, in the runs that are about etcd |
//! | `causal_chain` | chains of causes in answer to "why is this so?" |
//!
//! Causes: every event names the event that sent it. Most events are not notable, so each one
//! inherits the nearest notable fact from its cause. Three ways would lead to a stranger, and are
//! cut: a watch message takes the fact of the revision it carries, since etcd batches writes; the
//! answer to a call goes on from whatever the call was made for, so that what one command makes
//! does not look like a chain; and work that waited in a queue goes on from what brought it there
//! ([`Note::Because`]), not from whatever set the timer.
//!
//! Layer: 5
//! Imports: kernel, api, wire, cluster, raft, etcd

#![warn(missing_docs)]

// A package of its own, since it hears of every event; its paths are spelled as in the other packages.
extern crate self as observe;
use prova_engine::{api, cluster, etcd, kernel, raft, wire};

mod active_faults;
mod aliases;
mod api_call_boundaries;
mod audit_log;
mod availability_stats;
mod causal_chain;
mod causal_graph;
mod committed_state;
mod endpoint_slice_index;
mod etcd_checks;
mod etcd_nospace_alarm;
mod etcd_operation_history;
mod etcd_prefix_counts;
mod fact_fields;
mod facts;
#[doc(hidden)]
pub mod invalidation_journal;
mod invariants;
mod json_trace;
mod latency_histogram;
mod message_log;
mod notable_changes;
mod operating_cost;
mod pod_counts_by_node;
mod pods_by_owner;
mod raft_log_terms;
mod request_network_paths;
mod service_requests_per_second;
mod timer_names;
mod unsettled_workloads;
mod written_volume_data;

pub use audit_log::audit_json;
pub use availability_stats::{Metrics, RequestCounts};
pub use causal_chain::{Reason, chain, explain, explain_held};
pub use committed_state::{Change, Model, is_of_system};
#[doc(hidden)]
pub use etcd_checks::{Base, EtcdChecks, Evidence, Inspect, LoadCounts, Marks};
pub use etcd_checks::{BrokenProperty, Situation};
#[doc(hidden)]
pub use etcd_nospace_alarm::ETCD_FULL;
pub use etcd_operation_history::{History, Operation};
pub use etcd_prefix_counts::{Folder, Folders};
pub use fact_fields::{FactFields, columns, lost_name, role_name, tell, used};
pub use facts::{Fact, FactId, Facts, What};
pub use invariants::{Invariants, Violation};
pub use json_trace::{TRACE_SCHEMA, trace_lines};
pub use latency_histogram::Latency;
pub use message_log::{Call, Delivery, MessageLog};
pub use operating_cost::Upkeep;
pub use pod_counts_by_node::{Alike, Asked, Health, PodState, Tally};
pub use request_network_paths::{ClientWays, Way, Ways};
pub use service_requests_per_second::{Answers, Flow};
pub use unsettled_workloads::Backlog;
pub use written_volume_data::Disks;

use std::sync::Arc;

use crate::api::Str;
use crate::cluster::ActorRole;
use crate::cluster::Cluster;
use crate::cluster::Directory;
use crate::kernel::Chunks;
use crate::kernel::Detail;
use crate::kernel::Event;
use crate::kernel::KernelNote;
use crate::kernel::NoteRecord;
use crate::kernel::Observer;
use crate::kernel::Sim;
use crate::kernel::SimTime;
use crate::kernel::Slot;
use crate::wire::Msg;
use crate::wire::Note;
use crate::wire::audit_event::AuditEvent;
use crate::wire::observer_notes::{AppliedRevision, RaftNote};
use invalidation_journal::{Entry, Journal};

#[doc(hidden)]
pub use crate::aliases::root::*;

/// Everything that is observed of one run; a value, like the run itself.
#[derive(Clone, Debug)]
pub struct Observation {
    /// Who is who.
    pub directory: Directory,
    /// The committed truth.
    pub model: Model,
    /// etcd's keys by folder; kept only where somebody has asked for it.
    pub folders: Option<Folders>,
    /// What happened, and why.
    pub facts: Facts,
    /// How much.
    pub metrics: Metrics,
    /// What it took to keep the clients served.
    pub upkeep: Upkeep,
    /// Requests second by second.
    pub flow: Flow,
    /// The ways that requests took.
    pub ways: Ways,
    /// Whether the laws held.
    pub invariants: Invariants,
    /// The last messages and calls, one by one.
    pub tape: MessageLog,
    /// What programs have written.
    pub disks: Disks,
    /// What typed commands were answered.
    pub answers: Chunks<(Str, Result<Str, Str>)>,
    /// What clients asked etcd and were told.
    pub history: History,
    /// The audit trails of all API servers, each entry with its moment.
    pub trail: Chunks<(SimTime, Arc<AuditEvent>)>,
    /// Notes that may have changed the answer to a question.
    changes: u64,
    journal: Journal,
    alarm: etcd_nospace_alarm::Alarm,
    last_receiver: Slot,
    etcd_checks: Option<Box<EtcdChecks>>,
    /// The setting that excuses stale reads, for checks that begin later.
    lease_reads: Option<&'static str>,
}

impl Observation {
    /// Nothing has been seen yet. Without full detail, Events and Leases are counted but not kept,
    /// and the story leaves out what happens to single pods.
    #[must_use]
    pub fn new(directory: Directory, detail: Detail) -> Self {
        let brief = detail != Detail::Full;
        Observation {
            directory,
            model: Model::new(brief),
            folders: None,
            facts: Facts::new(brief),
            metrics: Metrics::new(brief),
            upkeep: Upkeep::default(),
            flow: Flow::default(),
            ways: Ways::new(brief),
            invariants: Invariants::default(),
            tape: MessageLog::new(brief),
            disks: Disks::default(),
            answers: Chunks::default(),
            history: History::default(),
            trail: Chunks::default(),
            changes: 0,
            journal: Journal::default(),
            alarm: etcd_nospace_alarm::Alarm::default(),
            last_receiver: Slot::OUTSIDE,
            etcd_checks: None,
            lease_reads: None,
        }
    }

    /// Keeps Events, Leases and the pods that answered requests, also without full detail. It must be
    /// called before anything is observed.
    #[doc(hidden)]
    pub fn keep_details(&mut self) {
        (self.model, self.metrics) = (Model::new(false), Metrics::new(false));
    }

    /// Drops the facts that a verdict does not read, and keeps further Events only if `counts_events`.
    #[doc(hidden)]
    pub fn forget(&mut self, now: SimTime, counts_events: bool) {
        self.facts.forget(now);
        self.metrics.drops_events = !counts_events;
    }

    /// The latest changes.
    #[doc(hidden)]
    #[inline]
    #[must_use]
    pub fn journal(&self) -> &Journal {
        &self.journal
    }

    /// The actor that handled the latest event.
    #[doc(hidden)]
    #[inline]
    #[must_use]
    pub fn last_receiver(&self) -> Slot {
        self.last_receiver
    }

    /// Keeps no log of single messages and calls, and no paths of requests.
    #[doc(hidden)]
    pub fn skip_message_log(&mut self) {
        (self.tape, self.ways) = (MessageLog::new(true), Ways::new(true));
    }

    /// Takes in what was there before the run: it is true, and no news.
    pub fn know(&mut self, standing: &AppliedRevision) {
        for change in self.model.apply(SimTime::ZERO, standing) {
            self.invariants.know(&change);
            self.metrics.know(&change);
        }
        self.journal.invalidate();
    }

    /// From now on etcd's keys are counted by folder; `standing` is what is there so far.
    pub fn count_keys(&mut self, standing: &AppliedRevision) {
        self.folders.insert(Folders::default()).apply(standing);
    }

    /// A process died: whatever it led, nobody leads, though nobody says so yet.
    fn crashed(&mut self, at: SimTime, slot: Slot) {
        let host = self.directory.machine_of(slot).map(|machine| machine.name.clone());
        let host = host.unwrap_or_default();
        match self.directory.role(slot) {
            // Members are numbered from 1, as etcd's Raft wants it.
            Some(ActorRole::Etcd(number)) => self.metrics.leader_lost(at, u64::from(number) + 1),
            Some(ActorRole::Scheduler(_)) => self.metrics.holder_lost(&host, "kube-scheduler"),
            Some(ActorRole::Controllers(_)) => {
                self.metrics.holder_lost(&host, "kube-controller-manager");
            }
            Some(
                ActorRole::Kubectl
                | ActorRole::Balancer
                | ActorRole::Metrics
                | ActorRole::ApiServer(_)
                | ActorRole::Kubelet(_)
                | ActorRole::Runtime(_)
                | ActorRole::Proxy(_)
                | ActorRole::Traffic(_)
                | ActorRole::Autoscaler
                | ActorRole::Authorizer
                | ActorRole::Cloud,
            )
            | None => {}
        }
    }

    /// Grows with everything that may change the answer to a question.
    #[inline]
    #[must_use]
    pub fn changes(&self) -> u64 {
        self.changes
    }

    /// Watches the next event of a run; false when there is none. Since the loop is compiled here, it is
    /// optimised as the observers are.
    pub fn watch_step(&mut self, sim: &mut Sim<Cluster>) -> bool {
        sim.step(self)
    }

    /// Takes one note in.
    fn take(&mut self, noted: &NoteRecord<Note>) {
        self.invariants.note(noted);
        self.metrics.note(noted);
        self.upkeep.note(noted);
        self.tape.note(noted);
        self.ways.note(noted);
        self.history.note(&noted.note);
        self.changes += u64::from(matters(&noted.note));
        if let Note::Request(request) = &noted.note {
            self.flow.note(noted.at, request, (&self.model, &self.directory));
            if request.lost.is_none()
                && service_requests_per_second::is_near(request, &self.model, &self.directory)
            {
                self.metrics.near(request);
            }
            if let Some(pod) = request.pod.as_ref().filter(|_| request.keeps) {
                self.disks.keep_order(&self.model, pod);
            }
        }
        if let Note::Wrote { pod, container, path, text } = &noted.note {
            self.disks.write(&self.model, (pod, container), (path, text));
            self.journal.push(Entry::File);
        }
        if let Note::Kubectl { command, outcome: Some(outcome) } = &noted.note {
            self.answers.push((command.clone(), outcome.clone()));
        }
        if matches!(noted.note, Note::Kubectl { .. }) {
            self.journal.push(Entry::Command);
        }
        if matches!(noted.note, Note::Leading { .. } | Note::Raft(RaftNote::Role { .. })) {
            self.journal.push(Entry::Leaders);
        }
        if let Note::Audited(event) = &noted.note {
            self.journal.push(Entry::Audit(event.clone()));
            self.trail.push((noted.at, event.clone()));
        }
        if let Note::Kernel(KernelNote::Crashed(slot)) = &noted.note {
            self.crashed(noted.at, *slot);
            self.journal.push(Entry::Leaders);
        }
        if let Note::Restored(restored) = &noted.note {
            let changes = self.model.restore(noted.at, restored);
            for change in &changes {
                self.invariants.change(noted.at, change, &self.model);
                self.metrics.count_unready(noted.at, change);
            }
            self.journal.invalidate();
            self.facts.restored(noted, restored.revision, &changes);
            self.folders.iter_mut().for_each(|folders| folders.restore(restored));
        } else if let Note::Applied(applied) = &noted.note {
            self.folders.iter_mut().for_each(|folders| folders.apply(applied));
            for change in self.model.apply(noted.at, applied) {
                self.invariants.change(noted.at, &change, &self.model);
                self.metrics.change(noted.at, &change);
                self.facts.change(noted, &change, &self.directory);
                self.journal.push(Entry::Object(change));
            }
        } else {
            self.facts.note(noted, &self.directory);
        }
    }
}

impl Observer<Cluster> for Observation {
    fn before(&mut self, event: &Event<Msg>) {
        self.last_receiver = event.to.slot;
        self.facts.delivery(event);
        self.tape.before(event);
        self.alarm.before(event);
        if let Some(checks) = &mut self.etcd_checks {
            checks.before(event, &self.directory);
        }
    }

    fn after(&mut self, world: &Cluster, notes: &mut Vec<NoteRecord<Note>>) {
        self.journal.trim();
        self.run_etcd_checks(world, notes);
        for noted in notes.iter() {
            self.take(noted);
        }
        notes.clear();
        self.look_at_alarm(world);
    }
}

/// Whether a note may change what is true: calls and most of Raft's steps do not.
fn matters(note: &Note) -> bool {
    match note {
        Note::Raft(raft) => matches!(raft, RaftNote::Role { .. }),
        Note::Kubectl { outcome, .. } => outcome.is_some(),
        Note::Applied(_)
        | Note::Kernel(_)
        | Note::Leading { .. }
        | Note::Fault { .. }
        | Note::Restored(_)
        | Note::Wrote { .. }
        | Note::Audited(_)
        | Note::Request(_) => true,
        Note::Call(_)
        | Note::EtcdClient(_)
        | Note::Decision(_)
        | Note::Rules { .. }
        | Note::Hop(_)
        | Note::Files { .. }
        | Note::Waits { .. }
        | Note::Hand(_)
        | Note::Machine(_)
        | Note::EvictionRefused { .. }
        | Note::Denied(_)
        | Note::Warned(_)
        | Note::Bookmark(_)
        | Note::Because(_) => false,
    }
}
