//! The Ingresses of the Services layer: the controller's pods, the Ingress, and the Service of each rule.

use crate::api::ingress::{IngressBackend, IngressRules};
use crate::api::{Kind, Object, Pod};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, ObjectCard, PodOrClientTile, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::wire::ingress_routing_table::{IngressTable, controller_for_image};

use super::{CHAINS_MAX, pod_tile};

pub(super) fn build_ingress_diagrams(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<ConnectionChain> {
    let ingresses = cx.seen.model.all(Kind::Ingress).take(CHAINS_MAX).filter_map(|object| {
        let Object::Stored(ingress) = object else { return None };
        IngressRules::of(ingress)
    });
    ingresses.map(|rules| build_ingress_diagram(cx, cluster, &rules)).collect()
}

fn build_ingress_diagram(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    rules: &IngressRules,
) -> ConnectionChain {
    let pods = controller_pods(cx, rules);
    let is_stopped = pods.as_ref().is_some_and(|pods| !pods.iter().any(|pod| pod.is_ready()));
    let rule_tile = |backend: &IngressBackend, rule: String| {
        let state = match cx.seen.model.get(Kind::Service, &backend.service) {
            None => ElementState::Broken,
            Some(_) if is_stopped => ElementState::Idle,
            Some(_) => ElementState::Well,
        };
        PodOrClientTile {
            target: None,
            name: display_key(&backend.service),
            note: rule,
            state,
            link: if state == ElementState::Well { WireState::Open } else { WireState::Closed },
        }
    };
    let paths = rules.paths.iter();
    let paths = paths.map(|rule| rule_tile(&rule.backend, format!("{}{}", rule.host, rule.path)));
    let default = rules.default.iter().map(|backend| rule_tile(backend, "*".to_owned()));
    let mut card = ObjectCard {
        target: Some(Target::Object(Kind::Ingress, rules.key.clone())),
        kind: "Ingress".to_owned(),
        lines: vec![display_key(&rules.key)],
        ..ObjectCard::default()
    };
    if is_stopped {
        LayerLabel::NoController.text(cx.lang).clone_into(&mut card.footer);
        card.state = ElementState::Degraded;
    }
    ConnectionChain {
        sources: pods.into_iter().flatten().map(|pod| pod_tile(cluster, pod)).collect(),
        card,
        sinks: paths.chain(default).collect(),
        ..ConnectionChain::default()
    }
}

/// The pods of the Ingress's controller, or `None` if the controller does not run as a workload in the
/// cluster.
fn controller_pods<'s>(cx: &ViewContext<'s>, rules: &IngressRules) -> Option<Vec<&'s Pod>> {
    let model = &cx.seen.model;
    let mut table = IngressTable::default();
    for object in model.all(Kind::IngressClass) {
        if let Object::Stored(class) = object {
            table.set_class(&class.metadata.name, Some(&**class));
        }
    }
    let is_controller = |workload: &&Object| {
        let containers = workload.pod_spec().into_iter().flat_map(|spec| spec.containers.iter());
        containers
            .filter_map(|container| controller_for_image(&container.image))
            .any(|controller| table.belongs(rules, controller))
    };
    let mut workloads = model.all(Kind::Deployment).chain(model.all(Kind::DaemonSet));
    let workload = workloads.find(is_controller)?;
    Some(model.pods_of(workload.kind(), &workload.key()))
}
