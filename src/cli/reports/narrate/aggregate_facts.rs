//! Aggregates related facts into one line.
//!
//! Each group (the pods of a workload that became ready, the nodes whose rules were written) grows
//! until nothing was added for a moment, or for too long altogether; then it is told as one line
//! at the moment at which it began.

use crate::api::{Kind, Node, ObjectKey, Resource as _, well_known_constants};
use crate::kernel::Span;
use crate::kernel::{OrderedMap, OrderedSet, SimTime};
use crate::observe::FactFields;
use crate::observe::Observation;
use crate::scenario::Plan;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::etcd_properties::EtcdWords;
use crate::texts::narration::Narration;

use super::fact_group_summaries::{Group, Grown};
use super::fold_repeats::Repeats;
use super::lost_requests::Losses;
use super::ordered_line_buffer::{Line, Page};
use super::pod_tracking::{PodMemo, is_of_machine, memos};
use crate::narration::Tone;
use crate::narration::fact_sentence::{field, object, one_sentence, workload_of};

/// A group is finished when nothing was added for so long.
const QUIET: Span = Span::millis(2_500);
/// … or when it has grown for so long.
const LONGEST: Span = Span::secs(20);
/// How often groups are looked at.
const LOOK_EVERY: Span = Span::millis(200);
/// An Event that returns sooner than this is no news.
const NEWS_AFTER: Span = Span::secs(60);
/// From so many objects on, workloads are told together.
const LARGE: usize = 120;
/// Before this moment the cluster boots: its own nodes and leaders are one line.
const BOOT: SimTime = SimTime::from_secs(5);

/// The reason of the Ready condition of a Node for which no kubelet has ever reported.
const NEVER_REPORTED: &str = "NodeStatusNeverUpdated";
/// Phases of a pod that has ended.
const ENDS: [&str; 2] = ["Failed", "Succeeded"];

/// Folds facts into lines.
pub(super) struct Folder {
    lang: Lang,
    booted: Option<String>,
    notes: Vec<(SimTime, String)>,
    bookmarks: OrderedMap<String, String>,
    groups: OrderedMap<Group, Grown>,
    losses: Losses,
    repeats: Repeats,
    /// Nodes that were ready once, and taints that were told.
    ready_nodes: OrderedSet<String>,
    pods: OrderedMap<ObjectKey, PodMemo>,
    taints: OrderedSet<(String, String)>,
    /// Deployments with a new template: only their progress is of interest.
    rolling: OrderedSet<String>,
    /// Scheduling troubles that were told: a repetition is no news.
    told: OrderedSet<(String, String)>,
    /// Ready endpoints in the rules of each node, by Service.
    rules: OrderedMap<(String, String), String>,
    /// When each kind of Event was seen last.
    events: OrderedMap<(String, String), SimTime>,
    /// So many workloads that they are told together.
    large: bool,
    looked: SimTime,
}

impl Folder {
    /// A folder for runs of `plan`.
    pub(super) fn new(lang: Lang, plan: &Plan) -> Self {
        let counts = [
            ("planes", plan.cluster.control_planes.to_string()),
            ("etcd", plan.cluster.etcd.to_string()),
            ("nodes", plan.cluster.nodes.len().to_string()),
        ];
        let standing = plan.cluster.snapshot.as_deref();
        let nodes = standing.iter().flat_map(|it| &it.objects).filter_map(Node::of);
        let marks = plan.bookmarks.iter().map(|mark| (mark.name.value.clone(), mark.note.clone()));
        Folder {
            lang,
            booted: standing.is_none().then(|| match &plan.by_hand {
                None if plan.is_etcd_alone() => EtcdWords::Started.fill(lang, &counts),
                None => Narration::Booted.fill(lang, &counts),
                Some(own) => {
                    let count = ("count", own.containers.len().to_string());
                    Narration::SetUpByHand.fill(lang, &[count, counts[2].clone()])
                }
            }),
            notes: plan.steps.iter().map(|step| (step.at, step.note.clone())).collect(),
            bookmarks: marks.collect(),
            groups: OrderedMap::new(),
            losses: Losses::new(lang),
            repeats: Repeats::default(),
            ready_nodes: nodes.map(|node| node.metadata.name.to_string()).collect(),
            pods: standing.map(|it| memos(&it.objects)).unwrap_or_default(),
            taints: OrderedSet::new(),
            rolling: OrderedSet::new(),
            told: OrderedSet::new(),
            rules: OrderedMap::new(),
            events: OrderedMap::new(),
            large: plan.objects.len() > LARGE,
            looked: SimTime::ZERO,
        }
    }

    /// Takes one fact.
    pub(super) fn take(
        &mut self,
        page: &mut Page,
        at: SimTime,
        told: &FactFields,
        seen: &Observation,
    ) {
        let named = told.object.as_ref().map(|(_, key)| key.name.to_string()).unwrap_or_default();
        match told.what {
            "fault" | "kubectl" | "bookmark" => self.act(page, at, told),
            "hand.set-up" | "hand.first-table" => self.set_up(page, at),
            hand if hand.starts_with("hand.") => self.act(page, at, told),
            "node.ready" => self.node_ready(page, at, (told, named)),
            "node.tainted" | "node.untainted" => self.taint(page, at, (told, named), seen),
            machine if machine.starts_with("machine.") => self.tell(page, at, told),
            "pod.held" | "node.pressure" | "access.denied" | "access.warned" | "etcd.restored" => {
                self.tell(page, at, told);
            }
            "node.cordoned" | "deployment.template" => {
                if told.what == "deployment.template" {
                    self.rolling.insert(named);
                }
                self.tell(page, at, told);
            }
            "raft.role" if matches!(field(told, "role"), "leader" | "candidate") => {
                self.leader(page, at, told)
            }
            "lease.leader" => self.leader(page, at, told),
            "object.scaled"
                if told.object.as_ref().is_some_and(|(kind, _)| *kind != Kind::ReplicaSet) =>
            {
                self.tell(page, at, told);
            }
            "deployment.progress" if self.rolling.contains(&named) => self.progress(page, at, told),
            "endpoints.ready" | "proxy.rules" => self.service(page, at, told),
            "request.lost" => self.losses.lost(page, at, (told, named)),
            "event" => self.event(page, at, told, seen),
            _ => self.pod(page, at, told, seen),
        }
    }

    /// The whole cluster is too large to tell of each workload.
    pub(super) fn is_large(&self) -> bool {
        self.large
    }

    /// A Service has other endpoints, or a node's rules know it.
    fn service(&mut self, page: &mut Page, at: SimTime, told: &FactFields) {
        // While the cluster boots, rules for its own Service are written.
        if self.large || self.booted.is_some() {
            return;
        }
        if told.what == "endpoints.ready" {
            if at < BOOT && field(told, "service") == "kube-dns" {
                return;
            }
            let (from, to) = (field(told, "from").to_owned(), field(told, "to").to_owned());
            let group = Group::Endpoints(field(told, "service").to_owned());
            if from != to || self.groups.contains_key(&group) {
                self.change(page, at, group, (from, to));
            }
            return;
        }
        let service = told.object.as_ref().map(|(_, key)| key.name.to_string()).unwrap_or_default();
        let node = field(told, "node").to_owned();
        let endpoints = field(told, "endpoints").to_owned();
        let before = self.rules.insert((node.clone(), service.clone()), endpoints.clone());
        // In a cluster that was there before, the first rules say nothing new.
        if at < BOOT {
            return;
        }
        if before.unwrap_or_else(|| "0".to_owned()) == endpoints {
            return;
        }
        let group = Group::Endpoints(service.clone());
        if self.groups.contains_key(&group) {
            self.add(page, at, group, (node.clone(), node));
        } else {
            self.add(page, at, Group::Rules, (format!("{node} {service}"), node));
        }
    }

    /// What a person or the plan did, with the note of the plan.
    fn act(&mut self, page: &mut Page, at: SimTime, told: &FactFields) {
        // kubectl's own answers say nothing more; who asks etcd wants to read what it says.
        let says = field(told, "command").starts_with("etcdctl") && field(told, "answer").len() > 2;
        if told.what == "kubectl" && told.field("answer").is_some() && !says {
            return;
        }
        let (tone, text) = one_sentence(told, self.lang);
        let note = if told.what == "bookmark" {
            self.bookmarks.get(field(told, "name")).cloned().unwrap_or_default()
        } else {
            let found = self.notes.iter().position(|(when, note)| *when == at && !note.is_empty());
            found.map(|place| self.notes.remove(place).1).unwrap_or_default()
        };
        page.put(Line { at, tone, text, note });
    }

    /// What was started by hand before the shop opened: one line for all.
    fn set_up(&mut self, page: &mut Page, at: SimTime) {
        if let Some(text) = self.booted.take() {
            page.put(Line { at, tone: Tone::Act, text, note: String::new() });
        }
    }

    fn tell(&self, page: &mut Page, at: SimTime, told: &FactFields) {
        let (tone, text) = one_sentence(told, self.lang);
        page.put(Line { at, tone, text, note: String::new() });
    }

    fn leader(&mut self, page: &mut Page, at: SimTime, told: &FactFields) {
        if at > BOOT {
            self.tell(page, at, told);
        }
    }

    fn node_ready(&mut self, page: &mut Page, at: SimTime, (told, node): (&FactFields, String)) {
        if self.ready_nodes.contains(&node) || field(told, "reason") == NEVER_REPORTED {
            self.tell_of_node(page, at, told, format!("Ready={}", field(told, "status")));
        } else if field(told, "status") == "True" {
            self.joined(page, at, node);
        }
    }

    /// Taints of a node that has not been ready yet belong to its birth.
    fn taint(
        &mut self,
        page: &mut Page,
        at: SimTime,
        (told, node): (&FactFields, String),
        seen: &Observation,
    ) {
        if told.what == "node.untainted" && !self.ready_nodes.contains(&node) {
            // A Node without conditions loses its taint `not-ready`, too.
            let stored = seen.model.get(Kind::Node, &ObjectKey::new("", node.as_str()));
            let has_reported = stored.and_then(Node::of).is_none_or(|own| {
                let ready = own.status.conditions.get(&well_known_constants::READY);
                ready.is_some_and(|ready| ready.reason != NEVER_REPORTED)
            });
            if has_reported {
                self.joined(page, at, node);
            }
            return;
        }
        let mark = (node, field(told, "taints").to_owned());
        let news = if told.what == "node.tainted" {
            self.ready_nodes.contains(&mark.0) && self.taints.insert(mark)
        } else {
            self.taints.remove(&mark)
        };
        if news {
            let removed = if told.what == "node.tainted" { "" } else { "-" };
            self.tell_of_node(page, at, told, format!("{}{removed}", field(told, "taints")));
        }
    }

    /// Tells what happened to a node, unless `what` has just happened to many others.
    fn tell_of_node(&mut self, page: &mut Page, at: SimTime, told: &FactFields, what: String) {
        let (tone, text) = one_sentence(told, self.lang);
        let name = told.object.as_ref().map_or("", |(_, key)| key.name.as_str());
        if !self.repeats.folds(page, (at, tone), (what, name)) {
            page.put(Line { at, tone, text, note: String::new() });
        }
    }

    /// A node takes pods for the first time.
    fn joined(&mut self, page: &mut Page, at: SimTime, node: String) {
        self.ready_nodes.insert(node.clone());
        if let Some(booted) = self.booted.take() {
            page.put(Line { at, tone: Tone::Neutral, text: booted, note: String::new() });
        }
        self.add(page, at, Group::Nodes, (node, String::new()));
    }

    fn progress(&mut self, page: &mut Page, at: SimTime, told: &FactFields) {
        let Some((kind, key)) = &told.object else { return };
        let (_, text) = one_sentence(told, self.lang);
        self.change(page, at, Group::Rollout(object(*kind, key)), (text.clone(), text));
        let done =
            ["updated", "available"].iter().all(|name| field(told, name) == field(told, "wanted"));
        if done {
            self.rolling.remove(key.name.as_str());
        }
    }

    /// What is known of a pod, brought up to date by this fact.
    fn memo(&mut self, key: &ObjectKey, told: &FactFields, seen: &Observation) -> PodMemo {
        let large = self.large.then(|| Narration::AllWorkloads.text(self.lang).to_owned());
        let memo = self.pods.entry(key.clone()).or_insert_with(|| {
            let owner = || workload_of(Kind::Pod, key, told.field("owner"), seen);
            PodMemo { owner: large.unwrap_or_else(owner), ..PodMemo::default() }
        });
        if let Some(node) = told.field("node").filter(|node| !node.is_empty()) {
            node.clone_into(&mut memo.node);
        }
        // Events of a static pod come before its mirror.
        memo.of_machine |= is_of_machine(key, told, seen);
        memo.ready |= told.what == "pod.ready" && field(told, "ready") == "true";
        memo.ended |= told.what == "pod.phase" && ENDS.contains(&field(told, "to"));
        let before = memo.clone();
        memo.leaving |= told.what == "object.terminating";
        if told.what == "object.deleted" {
            self.pods.remove(key);
        }
        before
    }

    fn pod(&mut self, page: &mut Page, at: SimTime, told: &FactFields, seen: &Observation) {
        let Some((Kind::Pod, key)) = &told.object else { return };
        let PodMemo { owner, node, leaving, ended, of_machine, .. } = self.memo(key, told, seen);
        if of_machine || leaving || (ended && told.what == "pod.ready") {
            return;
        }
        let group = match told.what {
            "object.created" => Group::Created(owner),
            "pod.ready" if field(told, "ready") == "true" => Group::Ready(owner),
            "pod.ready" => Group::Unready(owner),
            "object.terminating" => Group::Terminating(owner),
            "object.deleted" => Group::Deleted(owner),
            "pod.files" => Group::Files(owner, field(told, "source").to_owned()),
            "pod.waits" => Group::Waits(owner, field(told, "service").to_owned()),
            "pod.restarted" => Group::Restarted(owner, field(told, "why").to_owned()),
            "pod.phase" if ENDS.contains(&field(told, "to")) => {
                Group::Ended(owner, field(told, "to").to_owned())
            }
            "pod.unschedulable" => {
                let message = field(told, "message").to_owned();
                if !self.told.insert((key.name.to_string(), message.clone())) {
                    return;
                }
                Group::Unschedulable(owner, message)
            }
            _ => return,
        };
        self.add(page, at, group, (key.name.to_string(), node));
    }

    fn event(&mut self, page: &mut Page, at: SimTime, told: &FactFields, seen: &Observation) {
        // What these say is told by the object itself.
        const SAID_ELSEWHERE: &[&str] = &["FailedScheduling", "NodeNotReady", "BackOff"];
        // These are no warnings, but turning points.
        const TURNS: &[&str] = &[
            "TaintManagerEviction",
            "SuccessfulRescale",
            "Preempted",
            "Evicted",
            "DeviceTaintManagerEviction",
        ];
        // What Jobs and CronJobs say of their own course. (The Jobs a CronJob makes are its pods'
        // owners, and no line speaks of them otherwise.)
        const COURSE: &[(Kind, &str)] = &[
            (Kind::Job, "Completed"),
            (Kind::Job, "Suspended"),
            (Kind::Job, "Resumed"),
            (Kind::CronJob, "SuccessfulCreate"),
            (Kind::CronJob, "JobAlreadyActive"),
        ];
        let Some((kind, key)) = &told.object else { return };
        let reason = field(told, "reason");
        let memo = (*kind == Kind::Pod).then(|| self.memo(key, told, seen));
        // A probe that fails before the first success is how every pod begins, and after SIGTERM
        // how it ends.
        let routine = memo.as_ref().is_some_and(|memo| !memo.ready || memo.leaving);
        if memo.as_ref().is_some_and(|memo| memo.of_machine) {
            return;
        }
        // No warning upstream, and said again at every look.
        let no_machine = reason == "NotTriggerScaleUp";
        let warning = (field(told, "type") == "Warning" || no_machine)
            && !SAID_ELSEWHERE.contains(&reason)
            && !(routine && reason == "Unhealthy");
        if !warning && !TURNS.contains(&reason) && !COURSE.contains(&(*kind, reason)) {
            return;
        }
        let Some(message) = self.with_pull_error(key, field(told, "message")) else { return };
        let owner = memo.map_or_else(|| object(*kind, key), |memo| memo.owner);
        // "Readiness probe failed": how exactly may differ from time to time.
        let words = field(told, "message").split(':').next().unwrap_or_default();
        let news = (owner.clone(), format!("{reason} {words}"));
        let last = self.events.insert(news, at).filter(|_| warning);
        if last.is_some_and(|last| at > last + QUIET && at.since(last) < NEWS_AFTER) {
            return;
        }
        if reason == "TaintManagerEviction" {
            // The Event about a timer that was stopped has the same reason. It ends no pod, and
            // what stopped it is told by itself.
            if field(told, "message").starts_with("Marking for deletion") {
                self.add(page, at, Group::Evicted, (owner, String::new()));
            }
            return;
        }
        if warning && self.repeats.folds(page, (at, Tone::Warning), (reason.to_owned(), &owner)) {
            return;
        }
        let tone = if warning { "Warning" } else { "" };
        let group = Group::Event(owner, reason.to_owned(), tone.to_owned());
        self.add(page, at, group, (key.name.to_string(), message));
    }

    /// Forgets the Events whose repetition would be news again.
    pub(super) fn forget_old_events(&mut self, now: SimTime) {
        self.events.retain(|_, last| now.since(*last) < NEWS_AFTER);
    }

    /// The message of an Event. A failed pull causes three Events: the last one is told, with the error of the
    /// first.
    fn with_pull_error(&mut self, pod: &ObjectKey, message: &str) -> Option<String> {
        let Some(memo) = self.pods.get_mut(pod) else { return Some(message.to_owned()) };
        if message.contains("Failed to pull image") {
            memo.pull_error = Some(message.to_owned());
            return None;
        }
        match &memo.pull_error {
            Some(_) if message.ends_with("Error: ErrImagePull") => None,
            Some(error) if message.ends_with("Error: ImagePullBackOff") => {
                Some(format!("ImagePullBackOff: {error}"))
            }
            Some(_) | None => Some(message.to_owned()),
        }
    }

    fn add(&mut self, page: &mut Page, at: SimTime, group: Group, (name, about): (String, String)) {
        self.grow(page, at, group).members.insert(name, about);
    }

    fn change(&mut self, page: &mut Page, at: SimTime, group: Group, (from, to): (String, String)) {
        let grown = self.grow(page, at, group);
        if grown.from.is_empty() {
            grown.from = from;
        }
        grown.to = to;
    }

    fn grow(&mut self, page: &mut Page, at: SimTime, group: Group) -> &mut Grown {
        let grown = self.groups.entry(group).or_insert_with(|| Grown::new(page.keep(), at));
        grown.last = at;
        grown
    }

    /// Finishes every group that has not grown for a while before `now`.
    pub(super) fn settle(&mut self, page: &mut Page, now: SimTime) {
        if now.since(self.looked) < LOOK_EVERY {
            return;
        }
        self.looked = now;
        let over =
            |grown: &Grown| now.since(grown.last) > QUIET || now.since(grown.began) > LONGEST;
        let done: Vec<Group> = self
            .groups
            .iter()
            .filter(|(_, grown)| over(grown))
            .map(|(group, _)| group.clone())
            .collect();
        for group in done {
            if let Some(grown) = self.groups.remove(&group) {
                let line = grown.line(self.lang, &group);
                page.fill(grown.place, line);
            }
        }
        self.losses.settle(page, now);
        self.repeats.settle(page, now, self.lang);
    }
}
