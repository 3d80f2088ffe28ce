//! A short sequence diagram of the messages that components exchanged about one object.
//!
//! The diagram is built from the recorded history, which is kept for the whole run. Individual messages are
//! discarded within seconds.
//!
//! Simplified: the history does not record who made a change, so it is attributed to the component that owns
//! the changed field. A watch event is drawn, without a time, once its receiver has acted on it.

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::dashboard::page_model::{
    Block, ChainLink, LaneArrow, Page, Role, SequenceDiagram, Target, Text,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::StableSort as _;
use crate::narration::fact_sentence::{field, object_name};
use crate::narration::number_format;
use crate::observe::{Fact, FactFields, FactId, FactKind, ObjectChange};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::object_story::ObjectHistoryText;
use crate::wire::Note;

use crate::views::headline::text_without_icon;
use crate::views::shared_helpers::{fact_fields, fact_summary, fact_text};
use crate::views::system_objects::is_in_system_namespace;

pub(crate) const ALL_MESSAGES_PAGE: &str = "all";
/// The maximum number of arrows in the diagram, which is enough to show a pod's startup.
const ARROWS_MAX: usize = 6;
/// The maximum number of recent facts to scan.
const FACTS_MAX: usize = 50_000;
/// Kinds that only track the state of other objects.
const BOOKKEEPING_KINDS: [Kind; 5] =
    [Kind::Event, Kind::Lease, Kind::EndpointSlice, Kind::ReplicaSet, Kind::ControllerRevision];

/// The participants of the diagram, in lane order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Participant {
    User,
    Controller,
    Scheduler,
    Api,
    Kubelet(Str),
    Runtime,
}

struct SequenceStep {
    /// The recorded fact that this step shows, or `None` for a watch event.
    fact: Option<FactId>,
    from: Participant,
    to: Participant,
    label: String,
}

/// Iterates over the most recently recorded facts, newest first.
fn latest_facts<'s>(cx: &ViewContext<'s>) -> impl Iterator<Item = (FactId, &'s Fact)> {
    let facts = &cx.seen.facts;
    let count = u32::try_from(facts.len()).unwrap_or(u32::MAX);
    (0..count).rev().take(FACTS_MAX).filter_map(|id| Some((FactId(id), facts.get(FactId(id))?)))
}

/// Returns the selected object. Falls back to the user object most recently involved in a change, a fault or
/// a denied request.
pub(crate) fn focused_object(cx: &ViewContext<'_>) -> Option<(Kind, ObjectKey)> {
    if let Some(Target::Object(kind, key)) = cx.chosen {
        return Some((*kind, key.clone()));
    }
    latest_facts(cx).find_map(|(id, fact)| match &fact.what {
        FactKind::Changed(change) => {
            let is_user_object =
                !BOOKKEEPING_KINDS.contains(&change.kind) && !is_in_system_namespace(&change.key);
            // A workload's counts change after every pod change. Prefer the pod, which is more informative.
            let is_notable = |fields: &FactFields| {
                !["deployment.progress", "object.changed", "object.columns"].contains(&fields.what)
            };
            (is_user_object && fact_fields(fact, cx).iter().any(is_notable))
                .then(|| (change.kind, change.key.clone()))
        }
        FactKind::Noted(Note::Denied(denial)) => Some(denial.object.clone()),
        FactKind::Noted(Note::Fault { .. }) => {
            let mut nodes = cx.seen.model.keys(Kind::Node);
            let faulted = nodes.find(|node| cx.seen.facts.fault_on(&node.name) == Some(id));
            faulted.map(|node| (Kind::Node, node.clone()))
        }
        FactKind::Noted(_) => None,
    })
}

/// Builds a page that shows the latest messages about the selected object, with a link to all messages.
pub(crate) fn build_page(cx: &ViewContext<'_>) -> Page {
    let lang = cx.lang;
    let mut steps =
        focused_object(cx).map(|(kind, key)| object_steps(cx, kind, &key)).unwrap_or_default();
    let earlier = steps.drain(..steps.len().saturating_sub(ARROWS_MAX)).count();
    let mut parties: Vec<&Participant> =
        steps.iter().flat_map(|step| [&step.from, &step.to]).collect();
    parties.stable_sort();
    parties.dedup();
    let lane = |party: &Participant| parties.iter().position(|other| *other == party).unwrap_or(0);
    let arrow = |step: &SequenceStep| {
        let at = step.fact.and_then(|id| cx.seen.facts.get(id)).map(|fact| fact.at);
        LaneArrow {
            target: step.fact.map(Target::Fact),
            at: at.map(|at| number_format::format_timestamp(lang, at)).unwrap_or_default(),
            from: lane(&step.from),
            to: lane(&step.to),
            label: step.label.clone(),
            took: String::new(),
            lost: false,
            lit: false,
        }
    };
    let diagram = if steps.is_empty() {
        Block::Prose(vec![Text::plain(ObjectHistoryText::Nothing.text(lang))])
    } else {
        let lanes = parties.iter().map(|party| participant_name(cx, party)).collect();
        Block::Lanes(SequenceDiagram { lanes, arrows: steps.iter().map(arrow).collect() })
    };
    let all_link = ChainLink {
        target: Some(Target::Named(ALL_MESSAGES_PAGE.to_owned())),
        depth: 0,
        at: String::new(),
        text: Text::new(Role::Faint, ObjectHistoryText::Everything.text(lang)),
    };
    let title = match earlier {
        0 => Text::default(),
        _ => Text::new(Role::Faint, ObjectHistoryText::LastSteps.text(lang)),
    };
    Page { title, blocks: vec![diagram, Block::Chain(vec![all_link])] }
}

fn participant_name(cx: &ViewContext<'_>, party: &Participant) -> String {
    let key = match party {
        Participant::User => ObjectHistoryText::User,
        Participant::Controller => ObjectHistoryText::Controller,
        Participant::Scheduler => ObjectHistoryText::Scheduler,
        Participant::Api => ObjectHistoryText::Api,
        Participant::Kubelet(node) => return format!("kubelet@{node}"),
        Participant::Runtime => return "containerd".to_owned(),
    };
    key.text(cx.lang).to_owned()
}

/// Returns all sequence diagram steps that involve an object, oldest first.
fn object_steps(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Vec<SequenceStep> {
    let is_event = |change: &ObjectChange| {
        matches!(&change.new, Some(Object::Event(event))
            if event.involved_object.kind == kind && event.involved_object.name == key.name
                && event.involved_object.key() == *key)
    };
    let is_dependent = |change: &ObjectChange| {
        let owner = change.either().and_then(|object| object.meta().controller());
        change.key.namespace == key.namespace
            && owner.is_some_and(|owner| owner.name == key.name && owner.kind == kind)
    };
    let is_related = |(_, fact): &(FactId, &Fact)| {
        fact.is_about(kind, key)
            || matches!(&fact.what, FactKind::Changed(change) if is_event(change) || is_dependent(change))
    };
    let mut facts: Vec<(FactId, &Fact)> = latest_facts(cx).filter(is_related).collect();
    let node = node_name_for_object(kind, key, &facts);
    let fault = cx.seen.facts.fault_on(&node).filter(|id| {
        // Ignore faults that predate the pod.
        kind == Kind::Node || facts.last().is_some_and(|(first, _)| first < id)
    });
    facts.extend(fault.and_then(|id| Some((id, cx.seen.facts.get(id)?))));
    facts.stable_sort_by_key(|(id, _)| *id);
    let mut steps: Vec<SequenceStep> = Vec::new();
    let mut was_count = false;
    for (id, fact) in facts {
        let Some((from, to, label)) = step_from_fact(cx, id, fact, kind, key, &node) else {
            continue;
        };
        if steps.last().is_some_and(|last| last.label == label) {
            continue;
        }
        // Keep only the last of consecutive replica count updates.
        let is_count = matches!(fact_fields(fact, cx).as_slice(), [fields] if fields.what == "deployment.progress");
        if std::mem::replace(&mut was_count, is_count) && is_count {
            steps.pop();
        }
        let watch = steps.last().and_then(|last| watch_event_label(&last.from, &from));
        steps.extend(watch.map(|key| SequenceStep {
            fact: None,
            from: Participant::Api,
            to: from.clone(),
            label: key.text(cx.lang).to_owned(),
        }));
        steps.push(SequenceStep { fact: Some(id), from, to, label });
    }
    steps
}

/// The name of a Node, or of a pod's node. Empty for other kinds.
fn node_name_for_object(kind: Kind, key: &ObjectKey, newest_first: &[(FactId, &Fact)]) -> Str {
    if kind == Kind::Node {
        return key.name.clone();
    }
    let pod_node = |(_, fact): &(FactId, &Fact)| {
        let FactKind::Changed(change) = &fact.what else { return None };
        let Object::Pod(pod) = change.either()? else { return None };
        (kind == Kind::Pod).then(|| pod.spec.node_name.clone())
    };
    newest_first.iter().find_map(pod_node).unwrap_or_default()
}

/// The label of the watch event that notifies the reader of the writer's change.
fn watch_event_label(writer: &Participant, reader: &Participant) -> Option<ObjectHistoryText> {
    match (writer, reader) {
        (Participant::User | Participant::Controller, Participant::Scheduler) => {
            Some(ObjectHistoryText::SeesUnbound)
        }
        (Participant::Scheduler, Participant::Kubelet(_)) => Some(ObjectHistoryText::SeesBound),
        (Participant::User, Participant::Controller) => Some(ObjectHistoryText::SeesChange),
        _ => None,
    }
}

/// Uses the cause of a write to infer whether the user or a component made it.
fn infer_writer(cx: &ViewContext<'_>, id: FactId) -> Participant {
    let facts = &cx.seen.facts;
    match facts.causes(id).next().and_then(|cause| facts.get(cause)).map(|cause| &cause.what) {
        None | Some(FactKind::Noted(Note::Kubectl { .. })) => Participant::User,
        Some(FactKind::Noted(Note::Decision(_))) => Participant::Scheduler,
        Some(FactKind::Noted(_) | FactKind::Changed(_)) => Participant::Controller,
    }
}

/// Converts a recorded event to a sequence diagram arrow with a sender, a receiver and a label.
fn step_from_fact(
    cx: &ViewContext<'_>,
    id: FactId,
    fact: &Fact,
    kind: Kind,
    key: &ObjectKey,
    node: &Str,
) -> Option<(Participant, Participant, String)> {
    let kubelet = || Participant::Kubelet(node.clone());
    let change = match &fact.what {
        FactKind::Changed(change) => change,
        FactKind::Noted(Note::Fault { .. }) => {
            return Some((kubelet(), kubelet(), text_without_icon(&fact_summary(fact, cx))));
        }
        FactKind::Noted(Note::Denied(denial)) => {
            let args =
                [("user", denial.user.to_string()), ("code", denial.reason.code().to_string())];
            return Some((
                Participant::Api,
                Participant::User,
                ObjectHistoryText::Denied.fill(cx.lang, &args),
            ));
        }
        FactKind::Noted(Note::EvictionRefused { .. }) => {
            return Some((
                Participant::Api,
                Participant::User,
                ObjectHistoryText::EvictionRefused.text(cx.lang).to_owned(),
            ));
        }
        FactKind::Noted(_) => return None,
    };
    let is_dependent = change.kind != Kind::Event && !fact.is_about(kind, key);
    fact_fields(fact, cx).iter().find_map(|fields| {
        let has_owner = fields.field("owner").is_some();
        let sender = || {
            if has_owner || is_dependent { Participant::Controller } else { infer_writer(cx, id) }
        };
        let (from, to, key) = match fields.what {
            "object.created" if kind == Kind::Node && !is_dependent => {
                (kubelet(), Participant::Api, ObjectHistoryText::Register)
            }
            "object.created" => (sender(), Participant::Api, ObjectHistoryText::Create),
            "object.scaled" => (sender(), Participant::Api, ObjectHistoryText::Scale),
            "object.terminating" => (sender(), Participant::Api, ObjectHistoryText::Delete),
            _ if is_dependent => return None,
            "object.deleted" => (Participant::Api, Participant::Api, ObjectHistoryText::Deleted),
            "deployment.template" => (sender(), Participant::Api, ObjectHistoryText::Template),
            "deployment.progress" => {
                (Participant::Controller, Participant::Api, ObjectHistoryText::Progress)
            }
            "node.cordoned" if field(fields, "cordoned") == "true" => {
                (sender(), Participant::Api, ObjectHistoryText::Cordon)
            }
            "node.cordoned" => (sender(), Participant::Api, ObjectHistoryText::Uncordon),
            "node.tainted" => (sender(), Participant::Api, ObjectHistoryText::Taint),
            "node.untainted" => (sender(), Participant::Api, ObjectHistoryText::Untaint),
            "object.changed"
                if sender() == Participant::User && !matches!(kind, Kind::Pod | Kind::Node) =>
            {
                (Participant::User, Participant::Api, ObjectHistoryText::Update)
            }
            "object.columns" | "budget.counted" | "quota.used" | "endpoints.ready" => {
                return Some((
                    Participant::Controller,
                    Participant::Api,
                    text_without_icon(&fact_text(fields, cx)),
                ));
            }
            _ => step_from_status_update(fields, change, kubelet())?,
        };
        let mut args: Vec<(&str, String)> = fields.fields.clone();
        args.push(("object", object_name(change.kind, &change.key)));
        Some((from, to, key.fill(cx.lang, &args)))
    })
}

/// Converts an update by the scheduler, kubelet or node controller into an arrow of the sequence diagram.
fn step_from_status_update(
    fields: &FactFields,
    change: &ObjectChange,
    kubelet: Participant,
) -> Option<(Participant, Participant, ObjectHistoryText)> {
    // The node controller marks a pod unready without changing its container statuses.
    let is_marked = matches!(&change.new, Some(Object::Pod(pod))
        if pod.status.container_statuses.iter().all(|status| status.ready));
    let is_from_kubelet = change.kind == Kind::Event
        && field(fields, "source") == "kubelet"
        && fields.object.as_ref().is_some_and(|(kind, _)| *kind == Kind::Pod);
    let (from, key) = match fields.what {
        "pod.bound" => (Participant::Scheduler, ObjectHistoryText::Bind),
        "pod.unschedulable" => (Participant::Scheduler, ObjectHistoryText::Unschedulable),
        "pod.ready" if field(fields, "ready") == "true" => (kubelet, ObjectHistoryText::Ready),
        "pod.ready" if is_marked => (Participant::Controller, ObjectHistoryText::MarkedUnready),
        "pod.ready" => (kubelet, ObjectHistoryText::Unready),
        "pod.restarted" => (kubelet, ObjectHistoryText::Restarted),
        "pod.phase" if ["Succeeded", "Failed"].contains(&field(fields, "to")) => {
            (kubelet, ObjectHistoryText::Ended)
        }
        "node.ready" if field(fields, "status") == "Unknown" => {
            (Participant::Controller, ObjectHistoryText::NodeUnknown)
        }
        "node.ready" => (kubelet, ObjectHistoryText::NodeStatus),
        "event" if is_from_kubelet && field(fields, "reason") == "Started" => {
            return Some((kubelet, Participant::Runtime, ObjectHistoryText::Start));
        }
        "event" if is_from_kubelet && field(fields, "type") == "Warning" => {
            (kubelet, ObjectHistoryText::Problem)
        }
        _ => return None,
    };
    Some((from, Participant::Api, key))
}
