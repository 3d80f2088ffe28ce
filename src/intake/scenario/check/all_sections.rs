//! Checks each section of a scenario in turn.

use super::first_count;
use super::name_inventory::{NODES_REFUSED, machine_names, spare_names};
use super::without_kubernetes::by_hand;
use super::{Check, contradictions};
use crate::cluster::KubernetesVersion;
use crate::kernel::{OrderedMap, SimTime};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::expect::Demand;
use crate::scenario::manifest::Manifest;
use crate::scenario::manifest::rules::{is_dns_subdomain, is_label_key, is_label_value};
use crate::scenario::plan::APPLY_AT;
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::{
    Addon, Bookmark, Cluster, LANGUAGE_VERSION, NodeGroup, Scenario, Traffic,
};
use crate::scenario::source::Span;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::diagnostics::{SecondaryLabel, api_validation, contradictions, unknown_names};
use crate::wire::ingress_routing_table::Url;

const NODES_MAX: usize = crate::scenario::limits::NODES_WARNING;

/// Checks the whole scenario.
pub(crate) fn scenario(scenario: &Scenario, manifests: &[&Manifest], check: &mut Check<'_>) {
    version(scenario, check);
    unique(scenario.traffic.iter().map(|traffic| &traffic.name), "traffic", check);
    unique(scenario.bookmarks.iter().map(|mark| &mark.name), "bookmarks", check);
    scenario.traffic.iter().for_each(|one| traffic(one, check));
    for step in &scenario.steps {
        check.here = step.action.span;
        let until = &scenario.until;
        if step.at.value > until.value {
            let place = check.place(until.span);
            let late = check
                .beyond_end(&contradictions::STEP_AFTER_END, step.at.span)
                .arg("at", step.at.value.to_string())
                .arg("until", until.value.to_string())
                .also_if(place, SecondaryLabel::UntilHere);
            check.push(late);
        }
        step.action.value.check(check);
        if SimTime::ZERO + step.at.value.0 < APPLY_AT && step.action.value.is_of_objects() {
            let early =
                Diagnostic::warning(&contradictions::STEP_TOO_EARLY, check.place(step.at.span));
            let begun = Duration(APPLY_AT.since(SimTime::ZERO));
            check.push(early.arg("at", step.at.value.to_string()).arg("begun", begun.to_string()));
        }
    }
    by_hand(scenario, check);
    super::etcd_alone::sections(scenario, manifests, check);
    contradictions(&scenario.steps, check);
    for expectation in &scenario.expect {
        check.here = expectation.span;
        expectation.value.check(check);
    }
    scenario.bookmarks.iter().for_each(|mark| bookmark(mark, check));
    if !check.world.stands {
        capacity(scenario, manifests, check);
    }
}

fn version(scenario: &Scenario, check: &mut Check<'_>) {
    let version = &scenario.version;
    if version.value == 0 || version.value > LANGUAGE_VERSION {
        let found = Diagnostic::error(&unknown_names::LANGUAGE_VERSION, check.place(version.span))
            .arg("found", version.value.to_string())
            .arg("known", LANGUAGE_VERSION.to_string());
        check.push(found);
    }
    if scenario.until.value.0.is_zero() {
        let found =
            Diagnostic::error(&contradictions::ZERO_DURATION, check.place(scenario.until.span));
        check.push(found);
    }
}

fn unique<'a>(all: impl Iterator<Item = &'a Spanned<String>>, list: &str, check: &mut Check<'_>) {
    let mut first: OrderedMap<&str, Span> = OrderedMap::new();
    for name in all {
        if let Some(span) = first.get(name.value.as_str()) {
            let place = check.place(*span);
            let again = Diagnostic::error(&unknown_names::DUPLICATE_NAME, check.place(name.span))
                .arg("name", name.value.as_str())
                .arg("list", list)
                .also(place, SecondaryLabel::FirstHere);
            check.push(again);
        } else {
            first.insert(&name.value, name.span);
        }
    }
}

/// Checks the cluster: machines, links, settings.
pub(crate) fn cluster(cluster: &Cluster, check: &mut Check<'_>) {
    let version = &cluster.kubernetes;
    if version.value.parse::<KubernetesVersion>().is_err() {
        let known: Vec<String> =
            KubernetesVersion::known().map(|version| version.to_string()).collect();
        let found =
            Diagnostic::error(&unknown_names::KUBERNETES_VERSION, check.place(version.span))
                .arg("found", version.value.as_str())
                .suggest(nearest(&version.value, known.iter().map(String::as_str)));
        check.push(found.arg("known", known.join(", ")));
    }
    members(cluster, check);
    machines(&cluster.nodes, check);
    autoscaled(cluster, check);
    for link in &cluster.links {
        for zone in [&link.between.0, &link.between.1] {
            if zone.value != "outside" {
                check.zone(zone);
            }
        }
    }
    super::flags::settings(&cluster.settings, check);
}

fn members(cluster: &Cluster, check: &mut Check<'_>) {
    let etcd = &cluster.etcd;
    if super::etcd_alone::members(cluster, check) {
        return;
    }
    if !(1..=7).contains(&etcd.value) {
        let found = Diagnostic::error(&unknown_names::ETCD_MEMBERS, check.place(etcd.span));
        check.push(found.arg("found", etcd.value.to_string()));
    } else if etcd.value.is_multiple_of(2) {
        let found = Diagnostic::warning(&unknown_names::ETCD_EVEN, check.place(etcd.span));
        let less = (etcd.value - 1).to_string();
        check.push(found.arg("found", etcd.value.to_string()).arg("less", less));
    }
    let planes = &cluster.control_planes;
    if !(1..=7).contains(&planes.value) {
        let found = Diagnostic::error(&unknown_names::CONTROL_PLANES, check.place(planes.span));
        check.push(found.arg("found", planes.value.to_string()));
    }
}

fn machines(groups: &[NodeGroup], check: &mut Check<'_>) {
    let total: usize = groups.iter().map(count).fold(0, usize::saturating_add);
    let mut first: OrderedMap<String, Span> = OrderedMap::new();
    for group in groups {
        let name = &group.name;
        if !is_dns_subdomain(&name.value) {
            let found = Diagnostic::error(&api_validation::BAD_NAME, check.place(name.span));
            check.push(found.arg("path", "cluster.nodes.name").arg("found", name.value.as_str()));
        }
        for (key, value) in &group.labels {
            if !is_label_key(&key.value) {
                let found =
                    Diagnostic::error(&api_validation::BAD_LABEL_KEY, check.place(key.span));
                check.push(
                    found.arg("path", "cluster.nodes.labels").arg("found", key.value.as_str()),
                );
            }
            if !is_label_value(&value.value) {
                let found =
                    Diagnostic::error(&api_validation::BAD_LABEL_VALUE, check.place(value.span));
                let path = format!("cluster.nodes.labels.{key}");
                check.push(found.arg("path", path).arg("found", value.value.as_str()));
            }
        }
        let span = group.count.as_ref().map_or(name.span, |count| count.span);
        if count(group) > NODES_REFUSED {
            let found = Diagnostic::error(&contradictions::TOO_MANY_NODES, check.place(span));
            check
                .push(found.arg("count", total.to_string()).arg("most", NODES_REFUSED.to_string()));
            continue;
        }
        // Also those that it has only when it grows.
        for machine in machine_names(group).into_iter().chain(spare_names(group)) {
            if let Some(before) = first.get(&machine) {
                let place = check.place(*before);
                let again =
                    Diagnostic::error(&unknown_names::DUPLICATE_NAME, check.place(name.span))
                        .arg("name", machine)
                        .arg("list", "cluster.nodes")
                        .also(place, SecondaryLabel::FirstHere);
                check.push(again);
                break;
            }
            first.insert(machine, name.span);
        }
    }
    if let Some(group) = groups.last().filter(|_| total > NODES_MAX && total <= NODES_REFUSED) {
        let span = group.count.as_ref().map_or(group.name.span, |count| count.span);
        let found = Diagnostic::warning(&contradictions::MANY_NODES, check.place(span));
        check.push(found.arg("count", total.to_string()));
    }
}

fn count(group: &NodeGroup) -> usize {
    first_count(group).map_or(1, |count| usize::try_from(count).unwrap_or(usize::MAX))
}

/// Groups whose size may change, and who changes it.
fn autoscaled(cluster: &Cluster, check: &mut Check<'_>) {
    for group in &cluster.nodes {
        let Some(sizes) = &group.autoscale else { continue };
        let (least, most) = (sizes.min, sizes.max.value);
        let there = first_count(group).unwrap_or(1);
        if least > there || there > most || most == 0 {
            let found = Diagnostic::error(&unknown_names::GROUP_SIZES, check.place(sizes.max.span));
            let found = found.arg("min", least.to_string()).arg("max", most.to_string());
            check.push(found.arg("count", there.to_string()));
        } else if most as usize > NODES_REFUSED {
            let found =
                Diagnostic::error(&contradictions::TOO_MANY_NODES, check.place(sizes.max.span));
            check.push(found.arg("count", most.to_string()).arg("most", NODES_REFUSED.to_string()));
        }
    }
    let orders = cluster.addons.iter().find(|own| own.value == Addon::ClusterAutoscaler);
    if let Some(addon) = orders.filter(|_| cluster.nodes.iter().all(|own| own.autoscale.is_none()))
    {
        check.push(Diagnostic::error(&unknown_names::NO_GROUP, check.place(addon.span)));
    }
}

fn traffic(traffic: &Traffic, check: &mut Check<'_>) {
    check.service(&traffic.service);
    traffic.through.iter().for_each(|service| check.service(service));
    if let Some(port) = &traffic.port {
        check.port(&traffic.service, port);
    }
    if let Some(url) = traffic.url.as_ref().filter(|url| Url::read(&url.value).is_none()) {
        let found = Diagnostic::error(&unknown_names::BAD_URL, check.place(url.span));
        check.push(found.arg("found", url.value.as_str()));
    }
    traffic.via.iter().for_each(|node| check.node(node));
    if let Some(from) = &traffic.from {
        check.target(from);
        // Who calls a node's port stands outside.
        let inside = matches!(from.value, Target::Node(_)) && traffic.via.is_none();
        if !inside && from.value != Target::Outside {
            let found =
                Diagnostic::error(&unknown_names::BAD_CLIENT_LOCATION, check.place(from.span));
            check.push(found.arg("target", from.value.to_string()));
        }
    }
    check.rate(&traffic.rate);
    check.window(&traffic.start, traffic.until.as_ref().map(|until| (until, false)));
}

fn bookmark(bookmark: &Bookmark, check: &mut Check<'_>) {
    check.here = bookmark.name.span;
    if bookmark.at.is_some() == bookmark.first.is_some() {
        let found =
            Diagnostic::error(&contradictions::BOOKMARK_MOMENT, check.place(bookmark.name.span));
        check.push(found.arg("name", bookmark.name.value.as_str()));
    }
    if let Some(at) = bookmark.at.as_ref().filter(|at| at.value > check.world.until.value) {
        let until = check.world.until.clone();
        let late = check
            .beyond_end(&contradictions::STEP_AFTER_END, at.span)
            .arg("at", at.value.to_string())
            .arg("until", until.value.to_string());
        check.push(late);
    }
    if let Some(first) = &bookmark.first {
        check.here = first.span;
        first.value.check(check);
    }
}

/// More CPU, memory or pods asked for than the machines have: some pods will stay Pending.
fn capacity(scenario: &Scenario, manifests: &[&Manifest], check: &mut Check<'_>) {
    let (mut cpu, mut memory, mut pods) = (0i128, 0i128, 0i128);
    let grows = scenario.cluster.addons.iter().any(|own| own.value == Addon::ClusterAutoscaler);
    for group in &scenario.cluster.nodes {
        let most = group.autoscale.as_ref().filter(|_| grows).map(|own| own.max.value as usize);
        let count = i128::try_from(most.unwrap_or(count(group))).unwrap_or(i128::MAX);
        cpu += i128::from(group.cpu.0) * count;
        memory += i128::from(group.memory.0) * count;
        pods += i128::from(group.pods) * count;
    }
    let (mut asked_cpu, mut asked_memory, mut asked_pods) = (0i128, 0i128, 0i128);
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    for object in objects.map(|item| &item.object) {
        let replicas = i128::from(super::numeric_limits::pods_at_once(object));
        let Some(spec) = object.pod_spec() else { continue };
        asked_pods += replicas;
        for container in spec.containers.iter() {
            let request = |name: &str| container.resources.requests.get(name);
            asked_cpu +=
                replicas * request("cpu").map_or(0, |amount| i128::from(amount.milli_value()));
            asked_memory +=
                replicas * request("memory").map_or(0, |amount| i128::from(amount.value()));
        }
    }
    let rows = [
        (contradictions::ResourceLabel::Cpu, asked_cpu, cpu, 1000),
        (contradictions::ResourceLabel::Memory, asked_memory, memory, 1 << 20),
        (contradictions::ResourceLabel::Pods, asked_pods, pods, 1),
    ];
    let span = scenario.cluster.nodes.first().map_or(Span::default(), |group| group.name.span);
    for (what, asked, there, unit) in rows {
        if asked > there {
            let over = Diagnostic::warning(&contradictions::OVER_CAPACITY, check.place(span))
                .arg("what", what)
                .arg("asked", amount(asked, unit, what))
                .arg("there", amount(there, unit, what));
            check.push(over);
        }
    }
}

fn amount(number: i128, unit: i128, what: contradictions::ResourceLabel) -> String {
    let whole = (number + unit - 1) / unit;
    if what == contradictions::ResourceLabel::Memory {
        format!("{whole}Mi")
    } else {
        whole.to_string()
    }
}
