//! Builds the configuration layer: ConfigMaps and Secrets, and which version each pod has.
//!
//! Invariant: the value of a Secret is never shown.

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Container, Kind, Labels, Object, ObjectKey, Pod, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, ObjectCard, PodOrClientTile, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::{OrderedMap, SimTime};
use crate::narration::written_data::first_line;
use crate::observe::FactKind;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::wire::Note;

use super::{OBJECTS_MAX, application_pods, pod_tile};

/// Every namespace has this ConfigMap, and every pod mounts it.
const ROOT_CA: &str = "kube-root-ca.crt";
/// The maximum number of keys listed on a card.
const KEYS_MAX: usize = 3;

type ConfigSourceKey = (Kind, ObjectKey);

/// A container's reference to a ConfigMap or a Secret.
struct ConfigReference<'p> {
    source: ConfigSourceKey,
    container: &'p Str,
    /// The referenced keys. Empty means all keys.
    keys: Vec<&'p Str>,
    is_optional: bool,
    is_file: bool,
    /// Whether the kubelet updates the value, as it does for files mounted without `subPath`.
    is_synced: bool,
}

fn container_references<'p>(pod: &'p Pod, container: &'p Container) -> Vec<ConfigReference<'p>> {
    let mut references = Vec::new();
    let mut add = |kind: Kind,
                   name: &Str,
                   keys: Vec<&'p Str>,
                   optional: Option<bool>,
                   synced: Option<bool>| {
        references.push(ConfigReference {
            source: (kind, ObjectKey::new(pod.metadata.namespace.clone(), name.clone())),
            container: &container.name,
            keys,
            is_optional: optional == Some(true),
            is_file: synced.is_some(),
            is_synced: synced == Some(true),
        });
    };
    for from in &container.env_from {
        for (kind, reference) in
            [(Kind::ConfigMap, &from.config_map_ref), (Kind::Secret, &from.secret_ref)]
        {
            reference.iter().for_each(|reference| {
                add(kind, &reference.name, Vec::new(), reference.optional, None)
            });
        }
    }
    for from in container.env.iter().filter_map(|var| var.value_from.as_ref()) {
        for (kind, reference) in
            [(Kind::ConfigMap, &from.config_map_key_ref), (Kind::Secret, &from.secret_key_ref)]
        {
            reference.iter().for_each(|reference| {
                add(kind, &reference.name, vec![&reference.key], reference.optional, None)
            });
        }
    }
    for mount in &container.volume_mounts {
        let Some(volume) = pod.spec.volumes.iter().find(|volume| volume.name == mount.name) else {
            continue;
        };
        let map = volume
            .config_map
            .iter()
            .map(|source| (Kind::ConfigMap, &source.name, &source.items, source.optional));
        let secret = volume
            .secret
            .iter()
            .map(|source| (Kind::Secret, &source.secret_name, &source.items, source.optional));
        let projected =
            volume.projected.iter().flat_map(|projected| &projected.sources).flat_map(|source| {
                let both = [(Kind::ConfigMap, &source.config_map), (Kind::Secret, &source.secret)];
                both.into_iter().filter_map(|(kind, source)| {
                    source
                        .as_ref()
                        .map(|source| (kind, &source.name, &source.items, source.optional))
                })
            });
        for (kind, name, items, optional) in map.chain(secret).chain(projected) {
            add(
                kind,
                name,
                items.iter().map(|item| &item.key).collect(),
                optional,
                Some(mount.sub_path.is_empty()),
            );
        }
    }
    references.retain(|reference| reference.source.1.name != ROOT_CA);
    references
}

fn pod_references(pod: &Pod) -> impl Iterator<Item = ConfigReference<'_>> {
    let containers = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    containers.flat_map(|container| container_references(pod, container))
}

fn config_data(object: &Object) -> Option<&Labels> {
    if let Object::ConfigMap(config_map) = object {
        return Some(&config_map.data);
    }
    if let Object::Secret(secret) = object { Some(&secret.data) } else { None }
}

/// A missing ConfigMap, Secret or key that a pod requires.
enum MissingConfig<'p> {
    Object,
    Key(&'p Str),
}

fn find_missing_config<'p>(
    cx: &ViewContext<'_>,
    reference: &ConfigReference<'p>,
) -> Option<MissingConfig<'p>> {
    if reference.is_optional {
        return None;
    }
    let Some(object) = cx.seen.model.get(reference.source.0, &reference.source.1) else {
        return Some(MissingConfig::Object);
    };
    let is_binary = |key: &str| matches!(object, Object::ConfigMap(config_map) if config_map.binary_data.get(key).is_some());
    let has_key = |key: &str| {
        config_data(object).is_some_and(|data| data.get(key).is_some()) || is_binary(key)
    };
    reference.keys.iter().find(|key| !has_key(key)).map(|key| MissingConfig::Key(key))
}

/// Whether a pod needs a ConfigMap, a Secret or a key that does not exist.
pub(super) fn has_missing_config(cx: &ViewContext<'_>, pod: &Pod) -> bool {
    pod_references(pod).any(|reference| find_missing_config(cx, &reference).is_some())
}

/// All versions of each ConfigMap and Secret, and when each pod's files were last synced from them.
#[derive(Default)]
struct ConfigHistory<'s> {
    versions: OrderedMap<ConfigSourceKey, Vec<(SimTime, &'s Labels)>>,
    synced: OrderedMap<(&'s ObjectKey, &'s ConfigSourceKey), SimTime>,
}

impl<'s> ConfigHistory<'s> {
    fn from_facts(cx: &ViewContext<'s>) -> Self {
        let mut history = ConfigHistory::default();
        for (_, fact) in cx.seen.facts.iter() {
            if let FactKind::Noted(Note::Files { pod, source, .. }) = &fact.what {
                history.synced.insert((pod, source), fact.at);
            }
            let FactKind::Changed(change) = &fact.what else { continue };
            let Some(new) = change.new.as_ref().and_then(config_data) else { continue };
            let versions = history.versions.entry((change.kind, change.key.clone())).or_default();
            // An object imported from a cluster dump already existed before the first recorded change.
            if versions.is_empty() {
                versions.extend(
                    change.old.as_ref().and_then(config_data).map(|old| (SimTime::ZERO, old)),
                );
            }
            versions.push((fact.at, new));
        }
        history
    }

    /// Finds a key that is outdated in a running container, and returns it with the outdated value.
    fn find_stale_key(
        &self,
        pod: &Pod,
        reference: &ConfigReference<'_>,
    ) -> Option<(Str, Option<Str>)> {
        let status = pod
            .status
            .container_statuses
            .iter()
            .find(|status| status.name == *reference.container)?;
        let started = status.state.running.as_ref()?.started_at.0;
        let key = pod.metadata.key();
        let synced = self
            .synced
            .iter()
            .find(|((pod_key, source), _)| **pod_key == key && **source == reference.source);
        let read_at =
            synced.filter(|_| reference.is_synced).map_or(started, |(_, at)| started.max(*at));
        let versions = self.versions.get(&reference.source)?;
        let (_, loaded) = versions.iter().rev().find(|(at, _)| *at <= read_at)?;
        let (_, current) = versions.last()?;
        let keys = loaded.iter().chain(current.iter()).map(|(key, _)| key);
        let mut keys = keys.filter(|key| reference.keys.is_empty() || reference.keys.contains(key));
        keys.find(|key| loaded.get(key) != current.get(key))
            .map(|key| (key.clone(), loaded.get(key).cloned()))
    }
}

pub(super) fn build_config_diagrams(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<ConnectionChain> {
    let history = ConfigHistory::from_facts(cx);
    let mut consumers: OrderedMap<ConfigSourceKey, Vec<PodOrClientTile>> = OrderedMap::new();
    for kind in [Kind::ConfigMap, Kind::Secret] {
        let keys = cx.seen.model.keys(kind).filter(|key| key.name != ROOT_CA);
        let keys =
            keys.filter(|key| key.namespace != NS_KUBE_SYSTEM && key.namespace != "kube-public");
        consumers.extend(keys.take(OBJECTS_MAX).map(|key| ((kind, key.clone()), Vec::new())));
    }
    for pod in application_pods(cx) {
        for reference in pod_references(pod) {
            let tile = consumer_tile(cx, &history, (pod, pod_tile(cluster, pod)), &reference);
            let tiles = consumers.entry(reference.source).or_default();
            // If a pod references the same ConfigMap or Secret several times, show the reference with the
            // most severe problem.
            match tiles.last_mut().filter(|last| last.target == tile.target) {
                Some(last) if (last.link, tile.link) == (WireState::Open, WireState::Closed) => {
                    *last = tile
                }
                Some(_) => {}
                None => tiles.push(tile),
            }
        }
    }
    let chain = |(source, sinks): (ConfigSourceKey, Vec<PodOrClientTile>)| ConnectionChain {
        card: source_card(cx, source, &sinks),
        sinks,
        ..ConnectionChain::default()
    };
    consumers.into_iter().map(chain).collect()
}

/// Builds the tile of a pod that uses a ConfigMap or Secret.
fn consumer_tile(
    cx: &ViewContext<'_>,
    history: &ConfigHistory<'_>,
    (pod, mut tile): (&Pod, PodOrClientTile),
    reference: &ConfigReference<'_>,
) -> PodOrClientTile {
    let lang = cx.lang;
    let usage = if reference.is_file { LayerLabel::AsFile } else { LayerLabel::AsEnv }.text(lang);
    let note = match (find_missing_config(cx, reference), history.find_stale_key(pod, reference)) {
        (Some(MissingConfig::Key(key)), _) => LayerLabel::NoKey.fill(lang, &[("key", key)]),
        (Some(MissingConfig::Object), _) => LayerLabel::Missing.text(lang).to_owned(),
        (None, Some((key, value))) => {
            tile.state = tile.state.max(ElementState::Degraded);
            let value = value
                .filter(|_| reference.source.0 == Kind::ConfigMap)
                .map(|value| format!("{key}={}", first_line(&value)));
            value.map_or_else(
                || LayerLabel::Stale.text(lang).to_owned(),
                |value| LayerLabel::StaleValue.fill(lang, &[("value", value)]),
            )
        }
        (None, None) => return PodOrClientTile { note: usage.to_owned(), ..tile },
    };
    PodOrClientTile { note: format!("{note} ({usage})"), link: WireState::Closed, ..tile }
}

fn source_card(
    cx: &ViewContext<'_>,
    (kind, key): ConfigSourceKey,
    consumers: &[PodOrClientTile],
) -> ObjectCard {
    let mut card = ObjectCard {
        kind: kind.name().to_string(),
        lines: vec![display_key(&key)],
        ..ObjectCard::default()
    };
    let Some(object) = cx.seen.model.get(kind, &key) else {
        // A missing ConfigMap or Secret is not an error if all references to it are optional.
        let is_needed = consumers.iter().any(|tile| tile.link == WireState::Closed);
        let state = if is_needed { ElementState::Broken } else { ElementState::Idle };
        return ObjectCard {
            footer: LayerLabel::DoesNotExist.text(cx.lang).to_owned(),
            state,
            ..card
        };
    };
    for (key, value) in config_data(object).into_iter().flat_map(Labels::iter).take(KEYS_MAX) {
        let value = if kind == Kind::Secret { "****".to_owned() } else { first_line(value) };
        card.lines.push(format!("{key}={value}"));
    }
    if consumers.is_empty() {
        LayerLabel::Unused.text(cx.lang).clone_into(&mut card.footer);
    }
    ObjectCard { target: Some(Target::Object(kind, key)), ..card }
}
