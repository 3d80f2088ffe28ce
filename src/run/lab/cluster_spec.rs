//! Builds a cluster's specification from a checked plan.

use std::sync::Arc;

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Str;
use crate::api::storage_class::DEFAULT_STORAGE_CLASS;
use crate::cluster::ClusterSpec;
use crate::cluster::DEFAULT_ZONE;
use crate::cluster::GroupSpec;
use crate::cluster::ImageSpec;
use crate::cluster::NodeSpec;
use crate::cluster::OUTSIDE_LINK;
use crate::cluster::OUTSIDE_ZONE;
use crate::cluster::ZONE_LINK;
use crate::cluster::ZoneLink;
use crate::cluster::{CONTAINERD, CRI_O};
use crate::cluster::{ClientLocation, TrafficSpec};
use crate::kernel::SimTime;
use crate::scenario::plan::{GroupPlan, NodePlan, Plan};
use crate::scenario::schema::{Addon, Image, Link, RuntimeName, Traffic, Webhook};
use crate::scenario::steps::Action;
use crate::scenario::target::FaultTarget;
use crate::wire::admission_webhook_messages::WebhookResponseSpec;
use crate::wire::ingress_routing_table::Url;
use crate::wire::node_machine_messages::AppModelOverrides;

/// The cluster that a plan wants.
#[must_use]
pub fn stage(plan: &Plan) -> ClusterSpec {
    let cluster = &plan.cluster;
    let images = cluster.images.iter().map(|(name, said)| (name.as_str().into(), image(said)));
    ClusterSpec {
        kubernetes: cluster.kubernetes,
        control_planes: cluster.control_planes,
        etcd_members: cluster.etcd,
        external_etcd: cluster.external_etcd,
        control_plane_nodes: cluster.control_plane.clone(),
        snapshot: cluster.snapshot.clone(),
        control_plane_zones: cluster.control_plane_zones.iter().map(Str::from).collect(),
        nodes: cluster
            .nodes
            .iter()
            .map(|own| NodeSpec { joins_later: joins_later(plan, &own.name), ..node(own) })
            .chain(cluster.groups.iter().flat_map(|group| group.spares.iter().map(spare)))
            .collect(),
        node_groups: cluster.groups.iter().map(group).collect(),
        links: cluster.links.iter().map(link).collect(),
        images: images.collect(),
        catalog: cluster.catalog.clone(),
        webhooks: cluster.webhooks.iter().map(|(name, own)| (name.into(), webhook(own))).collect(),
        registrations: has(plan, is_registration),
        flow_control: has(plan, is_flow_control),
        network_policies: has(plan, is_network_policy),
        ingresses: has(plan, is_ingress),
        gateways: has(plan, is_gateway),
        traffic: plan.traffic.iter().map(|client| traffic(plan, client)).collect(),
        settings: cluster
            .settings
            .iter()
            .map(|(name, value)| (name.as_str().into(), value.as_str().into()))
            .collect(),
        by_hand: plan.by_hand.clone(),
        metrics_server: cluster.addons.contains(&Addon::MetricsServer),
        // Who brings a class of that name means a cluster without it.
        default_storage_class: !plan.objects.iter().any(|own| {
            own.kind() == Kind::StorageClass && own.meta().name == DEFAULT_STORAGE_CLASS
        }),
    }
}

/// A machine of a cloud that nobody has ordered yet.
fn spare(plan: &NodePlan) -> NodeSpec {
    NodeSpec { joins_later: true, is_spare: true, ..node(plan) }
}

fn group(plan: &GroupPlan) -> GroupSpec {
    let spares = plan.spares.iter().map(|own| &own.name);
    GroupSpec {
        name: plan.name.as_str().into(),
        min: plan.sizes.min,
        max: plan.sizes.max.value,
        boots_in: plan.sizes.boot.0,
        available: plan.sizes.available,
        machines: plan.there.iter().chain(spares).map(Str::from).collect(),
    }
}

/// Whether a machine is off when the run begins: then it joins the cluster when it is switched on.
fn joins_later(plan: &Plan, name: &str) -> bool {
    let mut first = plan.steps.iter().take_while(|step| step.at == SimTime::ZERO);
    first.any(|step| {
        let Action::Crash(crash) = &step.action.value else { return false };
        matches!(&crash.target.value, FaultTarget::Node(own) if own.value == name)
    })
}

/// Whether an object registers a webhook or a policy.
pub(super) fn is_registration(object: &Object) -> bool {
    object.kind().group() == Kind::ValidatingAdmissionPolicy.group()
}

/// Whether an object says whose turn it is at the API servers.
pub(super) fn is_flow_control(object: &Object) -> bool {
    object.kind().group() == Kind::FlowSchema.group()
}

/// Whether an object says whose packets arrive.
pub(super) fn is_network_policy(object: &Object) -> bool {
    object.kind() == Kind::NetworkPolicy
}

/// Whether an object leads clients from outside to Services.
pub(super) fn is_ingress(object: &Object) -> bool {
    object.kind() == Kind::Ingress
}

/// Whether an object belongs to the Gateway API.
pub(super) fn is_gateway(object: &Object) -> bool {
    object.kind().group() == crate::api::gateway::GROUP
}

/// Whether such an object plays a role in a plan, now or later.
pub(super) fn has(plan: &Plan, is_it: fn(&Object) -> bool) -> bool {
    let stands = plan.cluster.snapshot.iter().flat_map(|it| &it.objects);
    let comes = plan.steps.iter().flat_map(|step| &step.objects);
    plan.objects.iter().chain(comes).chain(stands).any(is_it)
}

fn webhook(said: &Webhook) -> WebhookResponseSpec {
    // The checks have refused what is no JSON.
    let patch = said.patch.as_ref().and_then(|own| serde_json::from_str(&own.value).ok());
    WebhookResponseSpec {
        latency: said.latency.map(|span| span.0),
        when: said.when.as_ref().map(|own| own.value.as_str().into()),
        deny: said.deny.as_deref().map(Str::from),
        patch: patch.map(Arc::new),
    }
}

fn signed(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

fn node(plan: &NodePlan) -> NodeSpec {
    if let Some(known) = &plan.known {
        return NodeSpec::clone(known);
    }
    NodeSpec {
        cpu_milli: signed(plan.cpu_milli),
        memory: signed(plan.memory),
        pods: i64::from(plan.pods),
        ephemeral_storage: signed(plan.storage),
        zone: plan.zone.as_deref().map_or(DEFAULT_ZONE, Str::from),
        tells_zone: plan.zone.is_some(),
        labels: plan.labels.iter().map(|(key, value)| (key.as_str(), value.as_str())).collect(),
        taints: plan.taints.to_vec(),
        devices: plan.devices.to_vec(),
        runtime: match plan.runtime {
            RuntimeName::Containerd => CONTAINERD,
            RuntimeName::CriO => CRI_O,
        },
        ..NodeSpec::named(plan.name.as_str())
    }
}

fn link(said: &Link) -> ZoneLink {
    let (a, b) = (&said.between.0.value, &said.between.1.value);
    let outside = [a, b].iter().any(|name| name.as_str() == OUTSIDE_ZONE);
    let mut link = if outside { OUTSIDE_LINK } else { ZONE_LINK };
    if let Some(latency) = said.latency {
        link.latency = latency.0;
    }
    if let Some(jitter) = said.jitter {
        link.jitter = jitter.0;
    }
    link.loss_ppm = said.loss.map_or(link.loss_ppm, |ratio| ratio.0);
    link.duplicate_ppm = said.duplicate.map_or(link.duplicate_ppm, |ratio| ratio.0);
    link.reorder_ppm = said.reorder.map_or(link.reorder_ppm, |ratio| ratio.0);
    ZoneLink { a: a.as_str().into(), b: b.as_str().into(), link }
}

fn image(said: &Image) -> ImageSpec {
    ImageSpec {
        size: said.size.map(|size| signed(size.0)),
        pull: said.pull.map(|span| span.0),
        app: AppModelOverrides {
            listens_after: said.start.map(|span| span.0),
            ready_after: said.ready.map(|span| span.0),
            stops_after: said.stop.map(|span| span.0),
            cpu_per_request: said.request_cpu.map(|span| span.0),
            wait_per_request: said.request_wait.map(|span| span.0),
            memory: said.memory.map(|size| size.0),
            ports: said.ports.as_ref().map(|ports| ports.iter().copied().map(i32::from).collect()),
            runs_for: said.runs_for.map(|span| span.0),
            exit_code: said.exit_code.map(i32::from),
            ignores_sigterm: said.ignores_sigterm,
            idle_cpu_milli: None,
        },
    }
}

fn traffic(plan: &Plan, said: &Traffic) -> TrafficSpec {
    // Who is let in by an Ingress calls its controller.
    let entry = plan.entry(said);
    let (service, url) = match &entry {
        Some(entry) => (entry.service.clone(), Some(entry.url.clone())),
        None => {
            let url = said.url.as_ref().and_then(|url| Url::read(&url.value));
            (service_key(&said.service.value), url)
        }
    };
    let url = url.map(|url| Url { headers: headers(said), ..url });
    let from = match (&said.via, said.from.as_ref().map(|from| &from.value)) {
        (Some(node), _) => ClientLocation::OutsideAt(node.value.as_str().into()),
        (None, Some(FaultTarget::Node(name))) => ClientLocation::Node(name.value.as_str().into()),
        (None, Some(_)) => ClientLocation::Outside,
        (None, None) => ClientLocation::Anywhere,
    };
    TrafficSpec {
        name: said.name.value.as_str().into(),
        service,
        url: url.map(Arc::new),
        port: said
            .port
            .as_ref()
            .filter(|_| entry.is_none())
            .map_or(0, |port| i32::from(port.value)),
        from,
        sources: said.sources.as_ref().map_or(1, |count| count.value),
        through: said.through.iter().map(|service| service_key(&service.value)).collect(),
        curve: said.rate.value.curve(said.even),
        timeout: said.timeout.0,
        start: said.start.value.0,
        until: said.until.as_ref().map(|until| until.value.0),
    }
}

/// What clients say of themselves; names count whatever their case.
fn headers(said: &Traffic) -> Vec<(Str, Str)> {
    let all = said.headers.iter();
    all.map(|(name, value)| (name.to_ascii_lowercase().into(), value.into())).collect()
}

/// `frontend` or `shop/frontend`.
pub(super) fn service_key(text: &str) -> ObjectKey {
    let text = text.strip_prefix("service/").unwrap_or(text);
    let (namespace, name) = text.split_once('/').unwrap_or(("default", text));
    ObjectKey::new(namespace, name)
}
