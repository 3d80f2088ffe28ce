//! Tracks whether written files and stored database orders are still available.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use crate::api::volume_source::StorageMedium;
use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Str};
use crate::images::reference::repository;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{FactId, FactKind, Observation, is_system_pod};
use crate::run::Run;
use crate::scenario::steps::Action;
use crate::wire::{FaultSubject, Note};

/// The maximum number of written files to track.
const WRITES_MAX: usize = 64;

/// The storage that backs a path in a container.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum BackingStore {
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
pub fn volume_stores(pod: &Pod) -> impl Iterator<Item = (&Str, BackingStore)> {
    pod.spec.volumes.iter().enumerate().filter_map(|(index, volume)| {
        let text = |field: &str| {
            Some(first_line(pod.spec.rest.at(&format!("/volumes/{index}/{field}"))?.as_str()?))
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
pub fn backing_store_for_path(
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
pub enum FileOutcome {
    /// The pod or its replacement can read the file.
    Readable,
    /// The file is on this node or volume, which the pod no longer uses.
    Stranded(String),
    /// The storage that held the file was deleted.
    Lost,
}

pub struct WrittenFile<'s> {
    /// The pod that wrote the file, at the time of the write.
    pub writer: &'s Pod,
    /// The current version of the pod that wrote the file, or the pod that replaced it.
    pub successor: Option<&'s Pod>,
    pub store: BackingStore,
    pub path: &'s str,
    /// The file's content, if still known.
    pub text: Option<String>,
    pub outcome: FileOutcome,
}

/// Collects the files that pods have written. A large cluster is searched only if its scenario writes files.
pub fn written_files<'s>(run: &Run, observation: &'s Observation) -> Vec<WrittenFile<'s>> {
    if run.is_large() && !run.plan().steps.iter().any(|step| step.action.value.word() == "write") {
        return Vec::new();
    }
    // Keep only the latest write to each file.
    let mut latest: OrderedMap<(&ObjectKey, &str), FactId> = OrderedMap::new();
    for (id, fact) in observation.facts.faults() {
        if let FactKind::Noted(Note::Fault { target, pods, .. }) = &fact.what
            && let FaultSubject::File { path, .. } = &**target
        {
            latest.extend(pods.iter().map(|pod| ((pod, path.as_str()), id)));
        }
    }
    latest
        .into_iter()
        .rev()
        .take(WRITES_MAX)
        .filter_map(|(file, id)| trace_written_file((run, observation), file, id))
        .collect()
}

/// Returns an object as it was when the history entry `id` was recorded.
fn object_version_at_fact<'s>(
    observation: &'s Observation,
    id: FactId,
    kind: Kind,
    key: &ObjectKey,
) -> Option<&'s Object> {
    let facts = &observation.facts;
    let change = |id: u32| {
        let FactKind::Changed(change) = &facts.get(FactId(id))?.what else { return None };
        (change.kind == kind && change.key == *key).then_some(change)
    };
    let before = (0..id.0).rev().find_map(change).and_then(|change| change.new.as_ref());
    // An object imported from a cluster dump has no recorded history until it first changes.
    let after = || (id.0..u32::try_from(facts.len()).ok()?).find_map(change)?.old.as_ref();
    before.or_else(after).or_else(|| observation.model.get(kind, key))
}

/// The workload that gives a pod's replacement another name.
fn workload_name(observation: &Observation, pod: &Pod) -> Option<ObjectKey> {
    let owner = pod.metadata.controller();
    let owner = owner.filter(|owner| !matches!(owner.kind, Kind::StatefulSet | Kind::Node))?;
    let key = |name: &Str| ObjectKey::new(pod.metadata.namespace.clone(), name);
    let set = observation.model.get(Kind::ReplicaSet, &key(&owner.name));
    Some(key(&set.and_then(|set| set.meta().controller()).unwrap_or(owner).name))
}

fn trace_written_file<'s>(
    (run, observation): (&Run, &'s Observation),
    (key, path): (&ObjectKey, &'s str),
    id: FactId,
) -> Option<WrittenFile<'s>> {
    let (model, at) = (&observation.model, observation.facts.get(id)?.at);
    let Object::Pod(writer) = object_version_at_fact(observation, id, Kind::Pod, key)? else {
        return None;
    };
    let step = run.plan().steps.iter().rev().filter(|step| step.at <= at).find_map(|step| {
        let Action::Write(step) = &step.action.value else { return None };
        (step.path == path).then_some(step)
    });
    let container = step.and_then(|step| step.container.as_deref());
    let store = backing_store_for_path(writer, container, path)?;
    let read = |pod: &Pod| observation.disks.read(model, (pod, container), path);
    let name = workload_name(observation, writer);
    let is_successor = |pod: &&Pod| {
        pod.metadata.key() == *key || name.is_some() && workload_name(observation, pod) == name
    };
    let is_writer = |pod: &Pod| pod.metadata.uid == writer.metadata.uid;
    let successor = model
        .of::<Pod>()
        .filter(|pod| !is_system_pod(pod) && !pod.is_terminal())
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
            match claim_data_location(observation, id, claim, &writer.spec.node_name) {
                Some(location) if is_bound_to_another_volume(observation, id, claim) => {
                    FileOutcome::Stranded(location.to_string())
                }
                Some(location) => stranded_on(&location),
                None => FileOutcome::Lost,
            }
        }
    };
    let text =
        found.map(|text| first_line(text)).or_else(|| step.map(|step| first_line(&step.text.0)));
    Some(WrittenFile { writer, successor, store, path, text, outcome })
}

/// Whether a claim has another volume now than when the history entry `id` was recorded.
fn is_bound_to_another_volume(observation: &Observation, id: FactId, claim: &ObjectKey) -> bool {
    let kind = Kind::PersistentVolumeClaim;
    let (Some(Object::PersistentVolumeClaim(old)), Some(Object::PersistentVolumeClaim(new))) =
        (object_version_at_fact(observation, id, kind, claim), observation.model.get(kind, claim))
    else {
        return false;
    };
    !new.spec.volume_name.is_empty() && new.spec.volume_name != old.spec.volume_name
}

/// The volume or node that holds a claim's data, or `None` if the data was deleted.
fn claim_data_location(
    observation: &Observation,
    id: FactId,
    claim: &ObjectKey,
    node: &Str,
) -> Option<Str> {
    let Object::PersistentVolumeClaim(claim) =
        object_version_at_fact(observation, id, Kind::PersistentVolumeClaim, claim)?
    else {
        return None;
    };
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    let now = observation.model.get(Kind::PersistentVolume, &key);
    let last = || {
        observation
            .facts
            .newest(Kind::PersistentVolume, &key)
            .and_then(|id| object_version_at_fact(observation, id, Kind::PersistentVolume, &key))
    };
    let Object::PersistentVolume(volume) = now.or_else(last)? else { return None };
    // Deleting a PersistentVolume with the `Retain` policy keeps its disk.
    let exists = now.is_some() || volume.spec.persistent_volume_reclaim_policy == "Retain";
    exists.then(|| {
        if matches!(volume.medium(), StorageMedium::Machine(_)) { node.clone() } else { key.name }
    })
}

/// Returns the database Services, which store the orders that simulated clients submit.
fn database_services(run: &Run) -> OrderedSet<&ObjectKey> {
    run.sim()
        .world()
        .clients()
        .iter()
        .filter_map(|traffic| traffic.client().through.last())
        .collect()
}

/// Returns the database pods, which store the orders that simulated clients submit.
pub fn database_pods<'s>(run: &Run, observation: &'s Observation) -> Vec<&'s Pod> {
    let pods = database_services(run)
        .into_iter()
        .flat_map(|key| observation.model.pods_of(Kind::Service, key));
    pods.filter(|pod| !pod.metadata.is_terminating() && !pod.is_terminal()).collect()
}

/// Returns the database Service if it has lost orders. A loss is detected when orders are stored in more
/// locations than the database has pods.
pub fn database_with_lost_orders<'s>(
    run: &'s Run,
    observation: &Observation,
) -> Option<&'s ObjectKey> {
    let locations = observation.disks.databases().len();
    let service = *database_services(run).first()?;
    let pods = || database_pods(run, observation);
    (locations > 1 && locations > pods().len() && is_database(service, &pods())).then_some(service)
}

/// Whether all these pods evidently keep data: they mount a claim, or their image or Service is named like a
/// database. The last Service of `through` may also be stateless, and then a new pod has lost nothing.
fn is_database(service: &ObjectKey, pods: &[&Pod]) -> bool {
    const WORDS: [&str; 8] =
        ["cassandra", "database", "mongo", "postgres", "redis", "sql", "valkey", "veritabani"];
    let is_named = |name: &str| {
        let mut words = name.split(|ch: char| !ch.is_ascii_alphabetic());
        words.any(|word| word.ends_with("db") || WORDS.iter().any(|known| word.contains(known)))
    };
    let keeps_data = |pod: &&Pod| {
        pod.claim_names().next().is_some()
            || is_named(&service.name)
            || pod
                .spec
                .containers
                .first()
                .is_some_and(|container| is_named(repository(&container.image)))
    };
    !pods.is_empty() && pods.iter().all(keeps_data)
}

/// Truncates a user-supplied value to fit on one line.
pub fn first_line(text: &str) -> String {
    let prefix: String = text.trim().chars().take_while(|ch| !ch.is_control()).take(40).collect();
    if prefix.len() < text.trim().len() { format!("{prefix}…") } else { prefix }
}
