//! Builds a page's headline, a plain-language summary of its content.
//!
//! A view sets its headline with `View::with_headline`. Pictures and diagrams include theirs. This module
//! provides the headlines of the shared pages: object, process, fact, message and causes.

use crate::api::{Kind, Node, Object, ObjectKey, well_known_constants};
use crate::dashboard::page_model::{Block, Page, Role, Target, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{ActorState, EventId, Span, StableSort as _};
use crate::narration::explanation::Subject;
use crate::narration::verdict::describe_broken_property;
use crate::narration::{fact_sentence, number_format};
use crate::runner::{ControlPlaneOutage, ExpectationOutcome, control_plane_outage};
use crate::scenario::expect::Expectation;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::headlines::ViewHeadline;
use crate::ui_texts::etcd_properties::EtcdRunMessage;

use super::View;
use super::shared_helpers::{
    available_and_desired_replicas, display_key, fact_summary, format_age, natural_sort_key,
    node_state, pod_state, process_name,
};

const MAX_NAMED_OBJECTS: usize = 3;

/// Creates a headline from two sentences. The second may be empty.
pub(super) fn new(summary: impl Into<String>, more: impl Into<String>) -> Headline {
    Headline { says: summary.into(), more: more.into(), ..Headline::default() }
}

impl View {
    /// The headline for a page that this view built.
    pub(crate) fn build_headline(&self, cx: &ViewContext<'_>, page: &Page) -> Headline {
        if let Some(summary) = self.empty_reason(cx) {
            return new(summary, "");
        }
        if let Some(summary) = recent_violation_text(cx) {
            return new(summary, "");
        }
        let has_diagram = matches!(page.blocks.first(), Some(Block::Diagram(_)));
        let from_view = || self.headline.map(|headline| headline(cx));
        let found = match cx.inside {
            _ if page.picture().is_some() => None,
            None | Some(Target::Moment(_)) => from_view(),
            Some(_) if has_diagram => None,
            // When a picture is shown as a list, the list reuses the picture's headline.
            Some(Target::Named(_)) => {
                from_view().or_else(|| Some((self.page)(cx).picture()?.head().clone()))
            }
            Some(target) => headline_for_target(cx, target),
        };
        found.unwrap_or_else(|| headline_for_page(page))
    }
}

/// Describes the first etcd property or Kubernetes guarantee that was violated in the last second. Such
/// violations do not appear in any diagram.
fn recent_violation_text(cx: &ViewContext<'_>) -> Option<String> {
    if cx.inside.is_some() || cx.asks {
        return None;
    }
    let etcd_violation = super::raft_election::recent_violation(cx);
    etcd_violation
        .map(|broken| describe_broken_property(broken, cx.lang))
        .or_else(|| violated_guarantee_text(cx))
}

fn violated_guarantee_text(cx: &ViewContext<'_>) -> Option<String> {
    let (run, lang) = (cx.run, cx.lang);
    let mut expectations = run.plan().expect.iter().map(|expectation| &expectation.value);
    if !expectations.clone().any(|expectation| matches!(expectation, Expectation::Guarantee(_))) {
        return None;
    }
    run.outcomes().into_iter().find_map(|outcome| {
        let (Some(Expectation::Guarantee(guarantee)), ExpectationOutcome::Broken(found)) =
            (expectations.next(), outcome)
        else {
            return None;
        };
        let args = [
            ("property", guarantee.name.value.clone()),
            ("at", number_format::compact_timestamp(lang, found.at)),
            ("seen", found.observed.to_string()),
        ];
        (run.now() < found.at + Span::secs(1)).then(|| EtcdRunMessage::Violated.fill(lang, &args))
    })
}

/// Takes the headline from the page's picture, diagram, title or first paragraph.
pub(crate) fn headline_for_page(page: &Page) -> Headline {
    let title = text_without_icon(&page.title);
    match page.blocks.first() {
        Some(Block::Picture(picture)) => picture.head().clone(),
        Some(Block::Diagram(diagram)) => new(text_without_icon(&diagram.says), ""),
        Some(Block::Prose(texts)) if title.is_empty() => {
            new(texts.first().map(text_without_icon).unwrap_or_default(), "")
        }
        Some(_) | None => new(title, ""),
    }
}

/// Builds the headline of a page of causes: its first sentence or, if nothing is wrong with `subject`, the latest
/// change.
pub(crate) fn headline_for_causes(
    cx: &ViewContext<'_>,
    page: &Page,
    subject: Option<&Subject>,
) -> Headline {
    if let Some(Block::Prose(texts)) = page.blocks.first() {
        return new(texts.first().map(text_without_icon).unwrap_or_default(), "");
    }
    let Some(Block::Chain(links)) = page.blocks.first() else { return headline_for_page(page) };
    let Some(first) = links.first() else { return headline_for_page(page) };
    if !first.at.is_empty() {
        // The clock beside the headline shows the present, so an earlier event needs its own time.
        return new(format!("({}) {}", first.at, text_without_icon(&first.text)), "");
    }
    let explanation = subject.map(|subject| cx.explain(subject));
    let healthy = explanation.filter(|explanation| explanation.diagnosis.is_empty());
    let is_well = first.text.0.first().is_some_and(|segment| segment.role == Role::Good);
    let change =
        healthy.filter(|_| is_well).and_then(|healthy| super::card::last_change(cx, &healthy));
    new(text_without_icon(change.as_ref().unwrap_or(&first.text)), "")
}

pub(super) fn text_without_icon(text: &Text) -> String {
    let plain = text.letters();
    let role = text.0.first().map(|segment| segment.role).unwrap_or_default();
    let strip_icon = |ascii| plain.strip_prefix(role.sign(ascii)?)?.strip_prefix(' ');
    strip_icon(false).or_else(|| strip_icon(true)).unwrap_or(&plain).trim().to_owned()
}

fn headline_for_target(cx: &ViewContext<'_>, target: &Target) -> Option<Headline> {
    let lang = cx.lang;
    match target {
        Target::Object(kind, key) => Some(headline_for_object(cx, *kind, key)),
        Target::Fact(id) => {
            Some(new(text_without_icon(&fact_summary(cx.seen.facts.get(*id)?, cx)), ""))
        }
        Target::Process(slot) => {
            let key = match cx.run.sim().state(*slot) {
                ActorState::Running => ViewHeadline::ProcessRuns,
                ActorState::Paused => ViewHeadline::ProcessPaused,
                ActorState::Crashed => ViewHeadline::ProcessDown,
            };
            Some(new(key.fill(lang, &[("name", cx.seen.directory.name(*slot))]), ""))
        }
        Target::Message(id) => headline_for_message(cx, *id),
        Target::Call(_) | Target::Moment(_) | Target::Named(_) => None,
    }
}

fn headline_for_message(cx: &ViewContext<'_>, id: EventId) -> Option<Headline> {
    let delivery = cx.seen.message_log.delivery(id)?;
    let key = match delivery.lost {
        Some(_) => ViewHeadline::MessageLost,
        None if delivery.is_timer() => ViewHeadline::Timer,
        None => ViewHeadline::MessageArrived,
    };
    let name = |slot| process_name(cx, slot);
    Some(new(key.fill(cx.lang, &[("from", name(delivery.from)), ("to", name(delivery.to))]), ""))
}

fn headline_for_object(cx: &ViewContext<'_>, kind: Kind, key: &ObjectKey) -> Headline {
    let (lang, model) = (cx.lang, &cx.seen.model);
    let name = fact_sentence::object_name(kind, key);
    let Some(object) = model.get(kind, key) else {
        return new(ViewHeadline::ObjectGone.fill(lang, &[("name", name)]), "");
    };
    let summary = match status_text(cx, object) {
        Some(state) => format!("{name}: {state}."),
        None => ViewHeadline::ObjectShown.fill(lang, &[("name", name)]),
    };
    let since = model.changed(kind, key).map(|(at, _)| format_age(Some(at), cx));
    new(
        summary,
        since.map(|age| ViewHeadline::Changed.fill(lang, &[("age", age)])).unwrap_or_default(),
    )
}

/// A short status of a pod, node or workload.
fn status_text(cx: &ViewContext<'_>, object: &Object) -> Option<String> {
    if let Object::Pod(pod) = object {
        let (role, word) = pod_state(pod, &cx.seen.model);
        let is_unknown = role == Role::Unknown;
        return Some(if is_unknown {
            ViewHeadline::LastKnown.fill(cx.lang, &[("word", word)])
        } else {
            word
        });
    }
    if let Object::Node(node) = object {
        return Some(node_state(node).1.to_owned());
    }
    let (available, desired) = available_and_desired_replicas(object)?;
    let args = [("ready", available.to_string()), ("wanted", desired.to_string())];
    Some(ViewHeadline::ReadyOf.fill(cx.lang, &args))
}

/// Lists the nodes, workloads and pods that are not in their desired state, system objects last.
pub(super) fn headline_for_unhealthy_objects(cx: &ViewContext<'_>) -> Headline {
    let (lang, model) = (cx.lang, &cx.seen.model);
    let mut nodes: Vec<&Node> =
        model.of::<Node>().filter(|node| node_state(node).1 != "Ready").collect();
    nodes.stable_sort_by_key(|node| natural_sort_key(&node.metadata.name));
    let nodes = nodes.iter().filter_map(|node| model.get(Kind::Node, &node.metadata.key()));
    let kinds = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];
    let is_short = |object: &&Object| {
        available_and_desired_replicas(object)
            .is_some_and(|(available, desired)| available < desired)
    };
    let (system, workloads): (Vec<&Object>, Vec<&Object>) = (kinds.into_iter())
        .flat_map(|kind| model.all(kind))
        .filter(is_short)
        .partition(|object| object.meta().namespace == well_known_constants::NS_KUBE_SYSTEM);
    let mut unhealthy: Vec<&Object> = nodes.chain(workloads).collect();
    if unhealthy.is_empty() {
        // A standalone pod is not counted by any workload.
        let backlog = model.backlog();
        let pods = backlog.failing().map(|(_, key)| key).into_iter().chain(backlog.waiting());
        unhealthy.extend(pods.take(MAX_NAMED_OBJECTS).filter_map(|key| model.get(Kind::Pod, key)));
        unhealthy.dedup_by_key(|pod| pod.key());
        unhealthy.extend(system);
    }
    let describe = |object: &&Object| {
        format!("{} {}", display_key(&object.key()), status_text(cx, object).unwrap_or_default())
    };
    let mut names: Vec<String> = unhealthy.iter().take(MAX_NAMED_OBJECTS).map(describe).collect();
    let rest = unhealthy.len() - names.len();
    names.extend(
        (rest > 0).then(|| ViewHeadline::Others.fill(lang, &[("count", rest.to_string())])),
    );
    match (unhealthy.is_empty(), model.count(Kind::Node)) {
        (false, _) => {
            new(ViewHeadline::NotInDesiredState.text(lang), format!("{}.", names.join("; ")))
        }
        (true, _) if cx.run.plan().manual_deployment.is_some() => {
            new(ViewHeadline::NoApi.text(lang), "")
        }
        (true, 0) => new(ViewHeadline::NoNodes.text(lang), ""),
        (true, _) if control_plane_outage(cx.run) == Some(ControlPlaneOutage::Writes) => {
            new(ViewHeadline::NotUpdated.text(lang), "")
        }
        (true, _) => new(ViewHeadline::InDesiredState.text(lang), ""),
    }
}
