//! Custom resources, and the operators that act on them.

use crate::api::{Kind, Object, Pod, gateway, prometheus_operator};
use crate::controllers::prometheus_operator::{operator_container, stateful_set_key};
use crate::dashboard::picture::{ElementState, ObjectCard};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::narration::explanation::Finding;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::{LayerHeadline, LayerLabel};

use super::pod_states::display_name;

const CARDS_MAX: usize = 4;

/// Builds cards for up to `CARDS_MAX` custom resources. Gateway API resources are excluded, because they do
/// not belong in the view of the machines.
pub(in crate::dashboard::views) fn build_cards(cx: &ViewContext<'_>) -> Vec<ObjectCard> {
    let model = &cx.seen.model;
    let kinds = model.all(Kind::CustomResourceDefinition).filter_map(|object| {
        let Object::Stored(definition) = object else { return None };
        Some(definition.definition()?.kind())
    });
    let objects =
        kinds.filter(|kind| kind.group() != gateway::GROUP).flat_map(|kind| model.all(kind));
    objects.take(CARDS_MAX).map(|object| build_card(cx, object)).collect()
}

fn build_card(cx: &ViewContext<'_>, object: &Object) -> ObjectCard {
    let (lang, label) = (cx.lang, LayerLabel::CustomResource.text(cx.lang));
    let mut card =
        ObjectCard { kind: title(object), lines: vec![label.to_owned()], ..ObjectCard::default() };
    if !prometheus_operator::KINDS.contains(&object.kind()) {
        return card;
    }
    let [ready, wanted] = pod_counts(cx, object).map(|count| count.to_string());
    let pods = LayerLabel::ReadyPods.fill(lang, &[("ready", ready), ("wanted", wanted)]);
    card.lines = vec![format!("{label} · {pods}")];
    if let Some(pod) = ready_operator(cx) {
        let args = [("name", display_name(cx, pod)), ("node", pod.spec.node_name.to_string())];
        card.footer = LayerLabel::Operator.fill(lang, &args);
    } else if !cx.hides_answers {
        (card.footer, card.state) =
            (LayerLabel::NoOperator.text(lang).to_owned(), ElementState::Degraded);
    }
    card
}

pub(super) fn is_about_custom_resource(finding: &Finding) -> bool {
    finding.object.as_ref().is_some_and(|(kind, _)| prometheus_operator::KINDS.contains(kind))
}

/// Describes a custom resource that has too few ready pods while its operator is not running.
pub(super) fn describe_missing_operator(cx: &ViewContext<'_>) -> Option<String> {
    let lacks_pods = |object: &&Object| {
        let [ready, wanted] = pod_counts(cx, object);
        ready < wanted
    };
    let kinds = prometheus_operator::KINDS.into_iter();
    let object = kinds.flat_map(|kind| cx.seen.model.all(kind)).find(lacks_pods)?;
    let args = [("kind", object.kind().name().to_string()), ("name", display_key(&object.key()))];
    (!cx.hides_answers && ready_operator(cx).is_none())
        .then(|| LayerHeadline::AwaitsOperator.fill(cx.lang, &args))
}

fn title(object: &Object) -> String {
    format!("{} {}", object.kind().name(), display_key(&object.key()))
}

/// The ready and desired pod counts of a Prometheus or Alertmanager resource.
fn pod_counts(cx: &ViewContext<'_>, object: &Object) -> [usize; 2] {
    let pods = cx.seen.model.pods_of(Kind::StatefulSet, &stateful_set_key(object));
    let replicas = object.meta().rest.at("/spec/replicas").and_then(serde_json::Value::as_u64);
    let wanted = usize::try_from(replicas.unwrap_or(1)).unwrap_or(usize::MAX);
    [pods.iter().filter(|pod| pod.is_ready()).count(), wanted]
}

fn ready_operator<'s>(cx: &ViewContext<'s>) -> Option<&'s Pod> {
    let model = &cx.seen.model;
    let operators =
        model.all(Kind::Deployment).filter(|object| operator_container(object).is_some());
    let mut pods = operators.flat_map(|object| model.pods_of(Kind::Deployment, &object.key()));
    pods.find(|pod| pod.is_ready() && !pod.metadata.is_terminating())
}
