//! Finds out what became of the files that programs wrote, and of the orders that databases kept.

use crate::api::volume_source::StorageMedium;
use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Str};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::shown;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::narration::fact_sentence::workload_of;
use crate::observe::{FactId, What};
use crate::scenario::steps::Action;
use crate::texts::Key as _;
use crate::texts::dashboard::views::map_layers::LayerHeadline as Says;
use crate::wire::Note;

use super::{Said, application_pods, excerpt, short_name};

/// So many of the latest written files are followed.
const WRITES_MAX: usize = 64;

/// What holds the files under a path of a container.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Store {
    /// The container's own file system.
    Container,
    /// An `emptyDir`, by the volume's name.
    EmptyDir(Str),
    /// A `hostPath`, by the path on the machine.
    HostPath(String),
    /// An `nfs` volume, by its server.
    Server(String),
    /// A PersistentVolumeClaim.
    Claim(ObjectKey),
}

/// The stores of a pod's volumes, each with the volume's name. Configuration is none.
pub(super) fn stores(pod: &Pod) -> impl Iterator<Item = (&Str, Store)> {
    pod.spec.volumes.iter().enumerate().filter_map(|(number, volume)| {
        let text = |field: &str| {
            Some(excerpt(pod.spec.rest.at(&format!("/volumes/{number}/{field}"))?.as_str()?))
        };
        let claim = volume.claim_of(&pod.metadata.name);
        let store =
            claim.map(|name| Store::Claim(ObjectKey::new(pod.metadata.namespace.clone(), name)));
        let store = store.or_else(|| text("hostPath/path").map(Store::HostPath));
        let store = store.or_else(|| text("nfs/server").map(Store::Server));
        let store = store
            .or_else(|| volume.empty_dir.as_ref().map(|_| Store::EmptyDir(volume.name.clone())));
        Some((&volume.name, store?))
    })
}

/// The store under a path; none where it is read-only configuration.
pub(super) fn store_at(pod: &Pod, container: Option<&str>, path: &str) -> Option<Store> {
    let mut containers = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    let container = containers.find(|own| container.is_none_or(|name| own.name == name))?;
    let holds = |folder: &str| {
        path.strip_prefix(folder.trim_end_matches('/'))
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let mounts = container.volume_mounts.iter().filter(|own| holds(&own.mount_path));
    let Some(mount) = mounts.max_by_key(|own| own.mount_path.len()) else {
        return Some(Store::Container);
    };
    stores(pod).find(|(name, _)| **name == mount.name).map(|(_, store)| store)
}

/// What became of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    /// It is where its pod, or the next one, finds it.
    Kept,
    /// It exists on this node or volume, which its pod no longer uses.
    Left(String),
    /// The place that held it is gone.
    Gone,
}

/// A file that a program wrote.
pub(super) struct Write<'s> {
    /// The pod that wrote it, as it was then.
    pub(super) writer: &'s Pod,
    /// That pod now, or the one that took its place.
    pub(super) heir: Option<&'s Pod>,
    pub(super) store: Store,
    pub(super) path: &'s str,
    /// Its content, where that is still known.
    pub(super) text: Option<String>,
    pub(super) fate: Fate,
}

/// All written files. A large cluster is searched only if its scenario writes any.
pub(super) fn writes<'s>(scene: &Scene<'s>, is_crowded: bool) -> Vec<Write<'s>> {
    if is_crowded && !scene.run.plan().steps.iter().any(|step| step.action.value.word() == "write")
    {
        return Vec::new();
    }
    // Writing a file again replaces it.
    let mut latest: OrderedMap<(&ObjectKey, &str), FactId> = OrderedMap::new();
    for (id, fact) in scene.seen.facts.iter() {
        if let What::Noted(Note::Fault { name: "write", target, pods, .. }) = &fact.what
            && let Some((_, path)) = target.split_once(':')
        {
            latest.extend(pods.iter().map(|pod| ((pod, path), id)));
        }
    }
    latest
        .into_iter()
        .rev()
        .take(WRITES_MAX)
        .filter_map(|(file, id)| write(scene, file, id))
        .collect()
}

/// An object as it was at a fact.
fn object_at<'s>(scene: &Scene<'s>, id: FactId, kind: Kind, key: &ObjectKey) -> Option<&'s Object> {
    let facts = &scene.seen.facts;
    let change = |id: u32| {
        let What::Changed(change) = &facts.get(FactId(id))?.what else { return None };
        (change.kind == kind && change.key == *key).then_some(change)
    };
    let before = (0..id.0).rev().find_map(change).and_then(|own| own.new.as_ref());
    // An object of a dump has no fact until it changes.
    let after = || (id.0..u32::try_from(facts.len()).ok()?).find_map(change)?.old.as_ref();
    before.or_else(after).or_else(|| scene.seen.model.get(kind, key))
}

fn workload(scene: &Scene<'_>, pod: &Pod) -> Option<String> {
    let owner = pod.metadata.controller().filter(|own| own.kind != Kind::StatefulSet)?;
    let owner = format!("{}/{}", owner.kind.name(), owner.name);
    Some(workload_of(Kind::Pod, &pod.metadata.key(), Some(&owner), scene.seen))
}

fn write<'s>(
    scene: &Scene<'s>,
    (key, path): (&ObjectKey, &'s str),
    id: FactId,
) -> Option<Write<'s>> {
    let (model, at) = (&scene.seen.model, scene.seen.facts.get(id)?.at);
    let Object::Pod(writer) = object_at(scene, id, Kind::Pod, key)? else { return None };
    let step = scene.run.plan().steps.iter().rev().filter(|step| step.at <= at).find_map(|step| {
        let Action::Write(own) = &step.action.value else { return None };
        (own.path == path).then_some(own)
    });
    let container = step.and_then(|own| own.container.as_deref());
    let store = store_at(writer, container, path)?;
    let read = |pod: &Pod| scene.seen.disks.read(model, (pod, container), path);
    let name = workload(scene, writer);
    let is_heir =
        |pod: &&Pod| pod.metadata.key() == *key || name.is_some() && workload(scene, pod) == name;
    let is_writer = |pod: &Pod| pod.metadata.uid == writer.metadata.uid;
    let heir = application_pods(scene)
        .filter(is_heir)
        .max_by_key(|pod| (is_writer(pod), read(pod).is_some()));
    let found = heir.and_then(read);
    let has_looked = heir.is_some_and(|pod| pod.status.phase == PodPhase::Running);
    let left = |place: &str| if has_looked { Fate::Left(place.to_owned()) } else { Fate::Kept };
    let fate = match &store {
        _ if found.is_some() => Fate::Kept,
        // The program gets the order to write a moment after the fact.
        _ if heir.is_some_and(is_writer) && read(writer).is_none() => return None,
        Store::Container | Store::EmptyDir(_) => Fate::Gone,
        Store::HostPath(_) => left(&writer.spec.node_name),
        Store::Server(server) => left(server),
        Store::Claim(claim) => match place_of_claim(scene, id, claim, &writer.spec.node_name) {
            Some(place) => left(&place),
            None => Fate::Gone,
        },
    };
    let text = found.map(|own| excerpt(own)).or_else(|| step.map(|own| excerpt(&own.text.0)));
    Some(Write { writer, heir, store, path, text, fate })
}

/// The volume or the node that holds what was written through a claim; none if that was deleted.
fn place_of_claim(scene: &Scene<'_>, id: FactId, claim: &ObjectKey, node: &Str) -> Option<Str> {
    let Object::PersistentVolumeClaim(claim) =
        object_at(scene, id, Kind::PersistentVolumeClaim, claim)?
    else {
        return None;
    };
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    let now = scene.seen.model.get(Kind::PersistentVolume, &key);
    let last = || {
        scene
            .seen
            .facts
            .newest(Kind::PersistentVolume, &key)
            .and_then(|id| object_at(scene, id, Kind::PersistentVolume, &key))
    };
    let Object::PersistentVolume(volume) = now.or_else(last)? else { return None };
    // Deleting the object of a retained volume leaves its disk alone.
    let exists = now.is_some() || volume.spec.persistent_volume_reclaim_policy == "Retain";
    exists.then(|| {
        if matches!(volume.medium(), StorageMedium::Machine(_)) { node.clone() } else { key.name }
    })
}

/// What the headline says of files that are lost or out of reach.
pub(super) fn concern(scene: &Scene<'_>, writes: &[Write<'_>]) -> Option<Said> {
    let gone: Vec<&Write<'_>> = writes.iter().filter(|own| own.fate == Fate::Gone).collect();
    let first =
        gone.first().copied().or_else(|| writes.iter().find(|own| own.fate != Fate::Kept))?;
    let name = workload(scene, first.writer).unwrap_or_else(|| short_name(first.writer));
    let paths: OrderedSet<String> = gone.iter().map(|own| excerpt(own.path)).collect();
    let paths: Vec<String> = paths.into_iter().take(2).collect();
    let (says, more, path, place) = match &first.fate {
        Fate::Left(place) => {
            (Says::DataLeft, Says::DataLeftMore, excerpt(first.path), place.clone())
        }
        Fate::Gone | Fate::Kept => {
            (Says::DataGone, Says::DataGoneMore, paths.join(", "), String::new())
        }
    };
    let args = [("name", name), ("path", path), ("place", place)];
    Some((says.fill(scene.lang, &args), more.fill(scene.lang, &args)))
}

/// The Services that keep the orders of clients.
fn databases<'s>(scene: &Scene<'s>) -> OrderedSet<&'s ObjectKey> {
    scene.run.sim().world().clients().iter().filter_map(|own| own.client().through.last()).collect()
}

/// The pods that keep the orders of clients.
pub(super) fn database_pods<'s>(scene: &Scene<'s>) -> Vec<&'s Pod> {
    let pods =
        databases(scene).into_iter().flat_map(|key| scene.seen.model.pods_of(Kind::Service, key));
    pods.filter(|pod| !pod.metadata.is_terminating() && !pod.is_terminal()).collect()
}

/// Orders lie in more places than there are databases: some lie where no pod looks any more.
pub(super) fn lost_orders(scene: &Scene<'_>) -> Option<Said> {
    let places = scene.seen.disks.databases().len();
    let name = shown(databases(scene).first()?);
    (places > 1 && places > database_pods(scene).len()).then(|| {
        (
            Says::OrdersGone.text(scene.lang).to_owned(),
            Says::OrdersGoneMore.fill(scene.lang, &[("name", name)]),
        )
    })
}
