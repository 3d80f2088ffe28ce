//! Tracks whether written files and stored database orders are still available.

use crate::api::volume_source::StorageMedium;
use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Str};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::narration::fact_sentence::workload_of;
use crate::observe::{FactId, FactKind};
use crate::scenario::steps::Action;
use crate::texts::Key as _;
use crate::texts::dashboard::views::map_layers::LayerHeadline;
use crate::wire::Note;

use super::{HeadlineText, application_pods, short_name, truncate_to_one_line};

/// The maximum number of written files to track.
const WRITES_MAX: usize = 64;

/// The storage that backs a path in a container.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum BackingStore {
    /// The container's own file system.
    Container,
    /// The name of an `emptyDir` volume.
    EmptyDir(Str),
    /// The path of a `hostPath` volume.
    HostPath(String),
    /// The server of an `nfs` volume.
    Server(String),
    Claim(ObjectKey),
}

/// The name and backing store of each of a pod's volumes, except configuration volumes.
pub(super) fn volume_stores(pod: &Pod) -> impl Iterator<Item = (&Str, BackingStore)> {
    pod.spec.volumes.iter().enumerate().filter_map(|(index, volume)| {
        let text = |field: &str| {
            Some(truncate_to_one_line(
                pod.spec.rest.at(&format!("/volumes/{index}/{field}"))?.as_str()?,
            ))
        };
        let claim = volume.claim_of(&pod.metadata.name);
        let store = claim
            .map(|name| BackingStore::Claim(ObjectKey::new(pod.metadata.namespace.clone(), name)));
        let store = store.or_else(|| text("hostPath/path").map(BackingStore::HostPath));
        let store = store.or_else(|| text("nfs/server").map(BackingStore::Server));
        let store = store.or_else(|| {
            volume.empty_dir.as_ref().map(|_| BackingStore::EmptyDir(volume.name.clone()))
        });
        Some((&volume.name, store?))
    })
}

/// The store that backs `path`, or `None` for read-only configuration.
pub(super) fn backing_store_for_path(
    pod: &Pod,
    container: Option<&str>,
    path: &str,
) -> Option<BackingStore> {
    let mut containers = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    let container = containers.find(|spec| container.is_none_or(|name| spec.name == name))?;
    let contains_path = |dir: &str| {
        path.strip_prefix(dir.trim_end_matches('/'))
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let mounts = container.volume_mounts.iter().filter(|mount| contains_path(&mount.mount_path));
    let Some(mount) = mounts.max_by_key(|mount| mount.mount_path.len()) else {
        return Some(BackingStore::Container);
    };
    volume_stores(pod).find(|(name, _)| **name == mount.name).map(|(_, store)| store)
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum FileOutcome {
    /// The pod or its replacement can read the file.
    Readable,
    /// The file is on this node or volume, which the pod no longer uses.
    Stranded(String),
    /// The storage that held the file was deleted.
    Lost,
}

pub(super) struct WrittenFile<'s> {
    /// The pod that wrote the file, at the time of the write.
    pub(super) writer: &'s Pod,
    /// The current version of the pod that wrote the file, or the pod that replaced it.
    pub(super) successor: Option<&'s Pod>,
    pub(super) store: BackingStore,
    pub(super) path: &'s str,
    /// The file's content, if still known.
    pub(super) text: Option<String>,
    pub(super) outcome: FileOutcome,
}

/// Collects the files that pods have written. A large cluster is searched only if its scenario writes files.
pub(super) fn written_files<'s>(cx: &ViewContext<'s>, is_large: bool) -> Vec<WrittenFile<'s>> {
    if is_large && !cx.run.plan().steps.iter().any(|step| step.action.value.word() == "write") {
        return Vec::new();
    }
    // Keep only the latest write to each file.
    let mut latest: OrderedMap<(&ObjectKey, &str), FactId> = OrderedMap::new();
    for (id, fact) in cx.seen.facts.iter() {
        if let FactKind::Noted(Note::Fault { name: "write", target, pods, .. }) = &fact.what
            && let Some((_, path)) = target.split_once(':')
        {
            latest.extend(pods.iter().map(|pod| ((pod, path), id)));
        }
    }
    latest
        .into_iter()
        .rev()
        .take(WRITES_MAX)
        .filter_map(|(file, id)| trace_written_file(cx, file, id))
        .collect()
}

/// Returns an object as it was when the history entry `id` was recorded.
fn object_version_at_fact<'s>(
    cx: &ViewContext<'s>,
    id: FactId,
    kind: Kind,
    key: &ObjectKey,
) -> Option<&'s Object> {
    let facts = &cx.seen.facts;
    let change = |id: u32| {
        let FactKind::Changed(change) = &facts.get(FactId(id))?.what else { return None };
        (change.kind == kind && change.key == *key).then_some(change)
    };
    let before = (0..id.0).rev().find_map(change).and_then(|change| change.new.as_ref());
    // An object imported from a cluster dump has no recorded history until it first changes.
    let after = || (id.0..u32::try_from(facts.len()).ok()?).find_map(change)?.old.as_ref();
    before.or_else(after).or_else(|| cx.seen.model.get(kind, key))
}

fn workload_name(cx: &ViewContext<'_>, pod: &Pod) -> Option<String> {
    let owner = pod.metadata.controller().filter(|owner| owner.kind != Kind::StatefulSet)?;
    let owner = format!("{}/{}", owner.kind.name(), owner.name);
    Some(workload_of(Kind::Pod, &pod.metadata.key(), Some(&owner), cx.seen))
}

fn trace_written_file<'s>(
    cx: &ViewContext<'s>,
    (key, path): (&ObjectKey, &'s str),
    id: FactId,
) -> Option<WrittenFile<'s>> {
    let (model, at) = (&cx.seen.model, cx.seen.facts.get(id)?.at);
    let Object::Pod(writer) = object_version_at_fact(cx, id, Kind::Pod, key)? else { return None };
    let step = cx.run.plan().steps.iter().rev().filter(|step| step.at <= at).find_map(|step| {
        let Action::Write(step) = &step.action.value else { return None };
        (step.path == path).then_some(step)
    });
    let container = step.and_then(|step| step.container.as_deref());
    let store = backing_store_for_path(writer, container, path)?;
    let read = |pod: &Pod| cx.seen.disks.read(model, (pod, container), path);
    let name = workload_name(cx, writer);
    let is_successor =
        |pod: &&Pod| pod.metadata.key() == *key || name.is_some() && workload_name(cx, pod) == name;
    let is_writer = |pod: &Pod| pod.metadata.uid == writer.metadata.uid;
    let successor = application_pods(cx)
        .filter(is_successor)
        .max_by_key(|pod| (is_writer(pod), read(pod).is_some()));
    let found = successor.and_then(read);
    let is_running = successor.is_some_and(|pod| pod.status.phase == PodPhase::Running);
    let stranded_on = |location: &str| {
        if is_running { FileOutcome::Stranded(location.to_owned()) } else { FileOutcome::Readable }
    };
    let outcome = match &store {
        _ if found.is_some() => FileOutcome::Readable,
        // The program receives the write command shortly after the fact is recorded.
        _ if successor.is_some_and(is_writer) && read(writer).is_none() => return None,
        BackingStore::Container | BackingStore::EmptyDir(_) => FileOutcome::Lost,
        BackingStore::HostPath(_) => stranded_on(&writer.spec.node_name),
        BackingStore::Server(server) => stranded_on(server),
        BackingStore::Claim(claim) => {
            match claim_data_location(cx, id, claim, &writer.spec.node_name) {
                Some(location) => stranded_on(&location),
                None => FileOutcome::Lost,
            }
        }
    };
    let text = found
        .map(|text| truncate_to_one_line(text))
        .or_else(|| step.map(|step| truncate_to_one_line(&step.text.0)));
    Some(WrittenFile { writer, successor, store, path, text, outcome })
}

/// The volume or node that holds a claim's data, or `None` if the data was deleted.
fn claim_data_location(
    cx: &ViewContext<'_>,
    id: FactId,
    claim: &ObjectKey,
    node: &Str,
) -> Option<Str> {
    let Object::PersistentVolumeClaim(claim) =
        object_version_at_fact(cx, id, Kind::PersistentVolumeClaim, claim)?
    else {
        return None;
    };
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    let now = cx.seen.model.get(Kind::PersistentVolume, &key);
    let last = || {
        cx.seen
            .facts
            .newest(Kind::PersistentVolume, &key)
            .and_then(|id| object_version_at_fact(cx, id, Kind::PersistentVolume, &key))
    };
    let Object::PersistentVolume(volume) = now.or_else(last)? else { return None };
    // Deleting a PersistentVolume with the `Retain` policy keeps its disk.
    let exists = now.is_some() || volume.spec.persistent_volume_reclaim_policy == "Retain";
    exists.then(|| {
        if matches!(volume.medium(), StorageMedium::Machine(_)) { node.clone() } else { key.name }
    })
}

/// Builds the headline for files that are lost or unreachable.
pub(super) fn describe_lost_files(
    cx: &ViewContext<'_>,
    writes: &[WrittenFile<'_>],
) -> Option<HeadlineText> {
    let lost: Vec<&WrittenFile<'_>> =
        writes.iter().filter(|file| file.outcome == FileOutcome::Lost).collect();
    let first = lost
        .first()
        .copied()
        .or_else(|| writes.iter().find(|file| file.outcome != FileOutcome::Readable))?;
    let name = workload_name(cx, first.writer).unwrap_or_else(|| short_name(first.writer));
    let paths: OrderedSet<String> =
        lost.iter().map(|file| truncate_to_one_line(file.path)).collect();
    let paths: Vec<String> = paths.into_iter().take(2).collect();
    let (summary, detail, path, location) = match &first.outcome {
        FileOutcome::Stranded(location) => (
            LayerHeadline::DataLeft,
            LayerHeadline::DataLeftMore,
            truncate_to_one_line(first.path),
            location.clone(),
        ),
        FileOutcome::Lost | FileOutcome::Readable => {
            (LayerHeadline::DataGone, LayerHeadline::DataGoneMore, paths.join(", "), String::new())
        }
    };
    let args = [("name", name), ("path", path), ("place", location)];
    Some((summary.fill(cx.lang, &args), detail.fill(cx.lang, &args)))
}

/// Returns the database Services, which store the orders that simulated clients submit.
fn database_services<'s>(cx: &ViewContext<'s>) -> OrderedSet<&'s ObjectKey> {
    cx.run
        .sim()
        .world()
        .clients()
        .iter()
        .filter_map(|traffic| traffic.client().through.last())
        .collect()
}

/// Returns the database pods, which store the orders that simulated clients submit.
pub(super) fn database_pods<'s>(cx: &ViewContext<'s>) -> Vec<&'s Pod> {
    let pods =
        database_services(cx).into_iter().flat_map(|key| cx.seen.model.pods_of(Kind::Service, key));
    pods.filter(|pod| !pod.metadata.is_terminating() && !pod.is_terminal()).collect()
}

/// Reports that orders were lost if the storage locations that contain orders outnumber the database pods.
pub(super) fn describe_lost_orders(cx: &ViewContext<'_>) -> Option<HeadlineText> {
    let locations = cx.seen.disks.databases().len();
    let name = display_key(database_services(cx).first()?);
    (locations > 1 && locations > database_pods(cx).len()).then(|| {
        (
            LayerHeadline::OrdersGone.text(cx.lang).to_owned(),
            LayerHeadline::OrdersGoneMore.fill(cx.lang, &[("name", name)]),
        )
    })
}
