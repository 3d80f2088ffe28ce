//! Turns a line of the unfolded story into a line of a stop, with its view, its subject and its label.

use crate::LineSeverity;
use crate::api::{Kind, ObjectKey, Str};
use crate::cluster::{ActorRole, ElectionGroup};
use crate::explanation::{Subject, Wait, WaitKind, waits_before};
use crate::fact_sentence::{describe_target, field, lease_holder_name};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot};
use crate::observe::{Fact, FactFields, FactId, FactKind, Observation};
use crate::runner::Run;
use crate::scenario::steps::{Action, action_label};
use crate::shorten_messages::truncate_lines;
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::recorded_command::CommandTool;
use crate::wire::{ClusterPart, Election, FaultEffect, FaultKind, FaultSubject, Note};

use super::super::entries::{eviction_message, message_with_duration, select_waits};
use super::super::story_line::{StoryLine, Withdrawal, list_names};
use super::super::timeline::START_UP_LIMIT;
use super::{LabelKind, StopKind, StopLabel, StopLine, StopView, on_one_line};

crate::simulation_texts::texts! {
    /// Labels, and the sentences of an unsolved exercise, which give no reason and no duration.
    enum BriefText {
        Fault { tr: "arıza: ", en: "fault: " },
        Leads { tr: "{name} lider", en: "{name} leads" },
        Eviction { tr: "tahliye", en: "eviction" },
        Evicted { tr: "podlar tahliye ediliyor: {names}", en: "pods are evicted: {names}" },
        Ready { tr: "{name}: podlar hazır", en: "{name}: the pods are ready" },
        NoNode { tr: "{name} podu için yer bulunamadı", en: "no node was found for a {name} pod" },
        Lost { tr: "{name} servisine giden istekler kayboluyor", en: "requests to service {name} are being lost" },
    }
}

/// The outcomes that an unsolved exercise tells, as "the pods are ready".
const READY_OUTCOMES: [StoryText; 4] =
    [StoryText::PodsReady, StoryText::PodsReplaced, StoryText::ScaledReady, StoryText::RolledOut];

/// A line, with what it asks of the stop that it joins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PlacedLine {
    pub(super) line: StopLine,
    pub(super) at: SimTime,
    pub(super) subject: Subject,
    pub(super) view: ViewChoice,
    pub(super) label: Option<StopLabel>,
    /// The note of the scenario's step.
    pub(super) note: Option<String>,
    pub(super) in_exercise: Disclosure,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ViewChoice {
    Fixed(StopView),
    /// The pods and requests of a workload, which the chart shows as well as the map does.
    Workload,
    /// The view of the previous stop.
    Unchanged,
}

/// How much of a line is told while explanations are hidden.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Disclosure {
    Nothing,
    MainClause,
    Replacement(String),
}

#[derive(Debug, Default)]
pub(super) struct LineBuilder {
    /// The waits that finished lines have told.
    shown_waits: OrderedSet<(WaitKind, u64)>,
    /// The waits before the outcome of each line that is still open.
    chains: OrderedMap<FactId, Vec<Wait>>,
}

impl LineBuilder {
    /// Converts a line that can no longer change.
    pub(super) fn finish(&mut self, line: &StoryLine, run: &Run, lang: Lang) -> PlacedLine {
        let mut shown = std::mem::take(&mut self.shown_waits);
        let placed = self.build(line, &mut shown, run, lang);
        self.shown_waits = shown;
        line.outcome.iter().for_each(|id| drop(self.chains.remove(id)));
        placed
    }

    /// Converts the lines that the story still holds, except the warnings that it may yet withdraw.
    pub(super) fn preview<'l>(
        &mut self,
        lines: impl Iterator<Item = &'l StoryLine>,
        run: &Run,
        lang: Lang,
    ) -> Vec<PlacedLine> {
        let mut shown = self.shown_waits.clone();
        let known = lines.filter(|line| known_at(line, run) <= run.now());
        known.map(|line| self.build(line, &mut shown, run, lang)).collect()
    }

    fn build(
        &mut self,
        merged: &StoryLine,
        shown: &mut OrderedSet<(WaitKind, u64)>,
        run: &Run,
        lang: Lang,
    ) -> PlacedLine {
        let mut line = merged.stop.opening.as_deref().unwrap_or(merged).clone();
        let chain = line
            .outcome
            .map(|id| self.chains.entry(id).or_insert_with(|| waits_before(run, id, lang)).clone());
        let chain = chain.unwrap_or_default();
        let is_eviction = line.message == StoryText::Evicted.pair();
        let told_message = line.message;
        line.message = eviction_message(&line, &chain);
        let waits = select_waits(&line, chain, shown);
        line.message = message_with_duration(&line, &waits);

        let source = Source::of(&line, run);
        let kind = source.kind(&line);
        let mut main_clauses = std::mem::take(&mut line.stop.main_clauses);
        if kind == StopKind::Start {
            // Its time is that of the readiness, so the log must tell that too.
            main_clauses = vec![(line.from, line.text(lang))];
        } else if main_clauses.is_empty() || line.message != told_message {
            main_clauses = vec![(line.from, line.main_clause(lang))];
        }
        for (_, clause) in &mut main_clauses {
            // The time and the symbol beside a short line already mark it as a fault.
            *clause =
                on_one_line(clause.strip_prefix(BriefText::Fault.text(lang)).unwrap_or(clause));
        }

        let (sentence, main_clause) = (truncate_lines(&line.text(lang)), line.main_clause(lang));
        let stop_line = StopLine {
            kind,
            tone: line.tone,
            since: if kind == StopKind::Start { line.shown_at() } else { line.from },
            known_at: known_at(merged, run),
            consequences_start: if sentence.starts_with(&main_clause) {
                main_clause.len()
            } else {
                sentence.len()
            },
            sentence,
            waits,
            fact: line.stop.fact.or(line.outcome),
            command: source.command(),
            main_clauses,
        };
        let view = source.view(&line, run);
        PlacedLine {
            at: line.shown_at(),
            subject: subject_of(&line, &source, &view),
            label: label(&line, &stop_line, &source, is_eviction, lang),
            note: line.details.first().filter(|_| kind == StopKind::Step).cloned(),
            in_exercise: source.disclosure(&line, is_eviction, lang),
            line: stop_line,
            view,
        }
    }
}

fn label(
    line: &StoryLine,
    stop_line: &StopLine,
    source: &Source<'_>,
    is_eviction: bool,
    lang: Lang,
) -> Option<StopLabel> {
    let at = line.from;
    if !line.is_step {
        let eviction = is_eviction.then(|| BriefText::Eviction.text(lang).to_owned());
        let name = eviction
            .or_else(|| line.stop.label.clone())
            .or_else(|| source.turning_point(line, lang))?;
        return Some(StopLabel { at, kind: LabelKind::Outcome, name });
    }

    let name = match (source.note(), source.step) {
        (Some(Note::Fault { kind: FaultKind::NoTarget, .. }), _) => return None,
        // A label is cut at its end, where a sentence has its verb.
        (Some(Note::Fault { target, .. }), Some(step))
            if line.others.is_empty() && **target != FaultSubject::WholeNetwork =>
        {
            format!("{}: {}", action_label(step.word(), lang), describe_target(target, lang))
        }
        (Some(_) | None, _) => stop_line.main_clause(at).to_owned(),
    };
    let kind = if line.stop.is_action { LabelKind::Action } else { LabelKind::Step };
    Some(StopLabel { at, kind, name })
}

/// A warning that the story may withdraw is known only once that can no longer happen.
fn known_at(line: &StoryLine, run: &Run) -> SimTime {
    let told_at = line.stop.known_at;
    if line.withdrawal == Withdrawal::Never {
        return told_at;
    }
    told_at.max(line.from + START_UP_LIMIT).min(run.plan().until)
}

fn subject_of(line: &StoryLine, source: &Source<'_>, view: &ViewChoice) -> Subject {
    match (view, &line.object) {
        (ViewChoice::Fixed(StopView::Election(group)), _) => {
            line.stop.process.or(source.process()).map_or(Subject::Group(*group), Subject::Process)
        }
        (ViewChoice::Fixed(StopView::Chart(Some(scaler))), _) => {
            Subject::Object(Kind::HorizontalPodAutoscaler, scaler.clone())
        }
        // An EndpointSlice changes only in response to other objects.
        (_, Some((kind, key))) if *kind != Kind::EndpointSlice && !key.name.is_empty() => {
            Subject::Object(*kind, key.clone())
        }
        (_, Some(_) | None) => Subject::Cluster,
    }
}

/// The election's own picture, unless the group has only one member.
pub(super) fn election_view(group: ElectionGroup, seen: &Observation) -> StopView {
    let counts = seen.directory.counts();
    let members =
        if group == ElectionGroup::Etcd { counts.etcd_members } else { counts.control_planes };
    if members > 1 { StopView::Election(group) } else { StopView::Map }
}

/// The fact from which a line was made.
struct Source<'r> {
    fact: Option<&'r Fact>,
    aspects: Vec<FactFields>,
    /// The scenario's step that caused the fact.
    step: Option<&'r Action>,
}

impl<'r> Source<'r> {
    fn of(line: &StoryLine, run: &'r Run) -> Source<'r> {
        let seen = run.seen();
        let fact = seen.zip(line.stop.fact).and_then(|(seen, id)| seen.facts.get(id));
        let both = seen.zip(fact);
        Source {
            fact,
            aspects: both.map(|(seen, fact)| seen.describe(fact)).unwrap_or_default(),
            step: both.and_then(|(seen, fact)| {
                Some(&run.plan().steps.get(seen.steps.step_of(fact.event)?)?.action.value)
            }),
        }
    }

    fn note(&self) -> Option<&'r Note> {
        let FactKind::Noted(note) = &self.fact?.what else { return None };
        Some(note)
    }

    /// The one process that a fault struck, or that reports its new role.
    fn process(&self) -> Option<Slot> {
        if let Note::Fault { actors, .. } = self.note()? {
            return actors.first().copied().filter(|_| actors.len() == 1);
        }
        matches!(self.note()?, Note::Raft(_) | Note::Leading { .. }).then_some(self.fact?.actor)
    }

    fn command(&self) -> Option<Str> {
        let Note::Kubectl { command, .. } = self.note()? else { return None };
        Some(command.sent.clone())
    }

    fn aspect(&self, what: &str) -> Option<&FactFields> {
        self.aspects.iter().find(|fields| fields.what == what)
    }

    /// The change of a node's readiness, if that is what the line tells. The same write can also taint the node.
    fn node_readiness(&self, line: &StoryLine) -> Option<(&ObjectKey, &str)> {
        let fields = self.aspect("node.ready")?;
        let tells_readiness = matches!(line.tone, LineSeverity::Good | LineSeverity::Bad);
        tells_readiness.then_some((&fields.object.as_ref()?.1, field(fields, "status")))
    }

    fn kind(&self, line: &StoryLine) -> StopKind {
        if line.is_step {
            StopKind::Step
        } else if matches!(self.note(), Some(Note::Kubectl { .. })) {
            StopKind::Answer
        } else if line.tone == LineSeverity::Lead {
            StopKind::Result
        } else {
            line.stop.kind
        }
    }

    fn view(&self, line: &StoryLine, run: &Run) -> ViewChoice {
        let Some(seen) = run.seen() else { return ViewChoice::Unchanged };
        if run.plan().is_etcd_alone() {
            return ViewChoice::Fixed(StopView::Election(ElectionGroup::Etcd));
        }
        if run.plan().manual_deployment.is_some() {
            return ViewChoice::Fixed(StopView::Map);
        }
        if let Some(group) = self.election_group(seen) {
            return ViewChoice::Fixed(election_view(group, seen));
        }
        if let Some(view) = &line.stop.view {
            return ViewChoice::Fixed(view.clone());
        }
        if let Some(Note::Fault { effect: FaultEffect::Heals, target, .. }) = self.note()
            && **target == FaultSubject::WholeNetwork
        {
            return ViewChoice::Unchanged;
        }
        if let Some((Kind::HorizontalPodAutoscaler, scaler)) = &line.object {
            return ViewChoice::Fixed(StopView::Chart(Some(scaler.clone())));
        }

        let is_about_machines = matches!(line.object, Some((Kind::Node, _)))
            || matches!(self.note(), Some(Note::Machine(_)))
            || line.message == NarrationMessage::PodsUnschedulable.pair();
        if is_about_machines || self.kind(line) != StopKind::Outcome {
            ViewChoice::Fixed(StopView::Map)
        } else {
            ViewChoice::Workload
        }
    }

    /// The group that elects a leader and that the fact is about.
    fn election_group(&self, seen: &Observation) -> Option<ElectionGroup> {
        let note = self.note()?;
        if let Note::Fault { actors, target, .. } = note {
            let roles = || actors.iter().filter_map(|slot| seen.directory.role(*slot));
            let has_nodes = roles().any(|role| matches!(role, ActorRole::Kubelet(_)));
            let is_etcd = roles().any(|role| matches!(role, ActorRole::Etcd(_)));
            if !has_nodes && is_etcd || is_between_members(target) {
                return Some(ElectionGroup::Etcd);
            }
            return roles().find_map(lease_group).filter(|_| !has_nodes);
        }
        if let Note::Kubectl { command, .. } = note {
            return (command.tool == CommandTool::Etcdctl).then_some(ElectionGroup::Etcd);
        }
        if let Note::Leading { .. } = note {
            return lease_group(seen.directory.role(self.fact?.actor)?);
        }
        matches!(note, Note::Raft(_)).then_some(ElectionGroup::Etcd)
    }

    /// The label of a new leader, or of a node's new status.
    fn turning_point(&self, line: &StoryLine, lang: Lang) -> Option<String> {
        if let Some((node, status)) = self.node_readiness(line) {
            let status = match status {
                "True" => "Ready",
                "False" => "NotReady",
                unknown => unknown,
            };
            return Some(format!("{} {status}", node.name));
        }
        if line.tone != LineSeverity::Lead {
            return None;
        }
        let name = match self.aspect("lease.leader") {
            Some(fields) => lease_holder_name(fields, field(fields, "identity")),
            None => field(self.aspect("raft.role")?, "member").to_owned(),
        };
        Some(BriefText::Leads.fill(lang, &[("name", name)]))
    }

    /// An unsolved exercise tells what was done and what changed, but no reason, count or duration.
    fn disclosure(&self, line: &StoryLine, is_eviction: bool, lang: Lang) -> Disclosure {
        let brief = |text: BriefText, name: &str| {
            let names = list_names(lang, line.members.keys());
            Disclosure::Replacement(text.fill(lang, &[("name", name), ("names", &names)]))
        };
        let is_failure = self.kind(line) == StopKind::Answer && line.tone == LineSeverity::Bad;
        let is_told = line.is_step
            || is_failure
            || self.node_readiness(line).is_some()
            || matches!(self.note(), Some(Note::Hand(_) | Note::Restored(_)));

        if let Some(sentence) = &line.stop.without_answers {
            Disclosure::Replacement(sentence.clone())
        } else if line.stop.kind == StopKind::Start {
            Disclosure::Replacement(line.main_clause(lang))
        } else if is_told {
            Disclosure::MainClause
        } else if is_eviction {
            brief(BriefText::Evicted, "")
        } else if line.message == NarrationMessage::PodsUnschedulable.pair() {
            brief(BriefText::NoNode, &line.subject)
        } else if line.message == NarrationMessage::RequestsLost.pair() {
            brief(BriefText::Lost, line.object.as_ref().map_or("", |(_, key)| key.name.as_str()))
        } else if READY_OUTCOMES.iter().any(|text| line.message == text.pair()) {
            brief(BriefText::Ready, &line.subject)
        } else {
            Disclosure::Nothing
        }
    }
}

fn lease_group(role: ActorRole) -> Option<ElectionGroup> {
    if let ActorRole::Scheduler(_) = role {
        return Some(ElectionGroup::Scheduler);
    }
    matches!(role, ActorRole::Controllers(_)).then_some(ElectionGroup::Controllers)
}

/// Whether a fault of the network lies between members of etcd.
fn is_between_members(target: &FaultSubject) -> bool {
    let has_member = |part: &ClusterPart| {
        matches!(
            part.as_written(),
            ClusterPart::Etcd(_)
                | ClusterPart::ControlPlane(_)
                | ClusterPart::Leader(Election::Etcd)
                | ClusterPart::Follower(Election::Etcd)
        )
    };
    if let FaultSubject::Partition { a, b, .. } = target {
        return a.iter().any(has_member) && b.iter().any(has_member);
    }
    matches!(target, FaultSubject::Link { a, b, .. } if has_member(a) && has_member(b))
}
