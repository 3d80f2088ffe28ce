//! Builds the volumes layer: each pod's claims and folders, the disk behind them, and its data.

use crate::api::volume_source::StorageMedium;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{
    Kind, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource as _, Str,
    VolumeAttachment,
};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, ObjectCard, PodOrClientTile, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::OrderedMap;
use crate::narration::number_format;
use crate::narration::written_data::{
    BackingStore, FileOutcome, WrittenFile, backing_store_for_path, database_pods,
    database_with_lost_orders, first_line, volume_stores,
};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

use super::{OBJECTS_MAX, application_pods, pod_tile};

fn get_claim<'s>(cx: &ViewContext<'s>, key: &ObjectKey) -> Option<&'s PersistentVolumeClaim> {
    PersistentVolumeClaim::of(cx.seen.model.get(Kind::PersistentVolumeClaim, key)?)
        .map(AsRef::as_ref)
}

fn bound_volume<'s>(
    cx: &ViewContext<'s>,
    claim: &PersistentVolumeClaim,
) -> Option<&'s PersistentVolume> {
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    PersistentVolume::of(cx.seen.model.get(Kind::PersistentVolume, &key)?).map(AsRef::as_ref)
}

fn attached_nodes<'s>(cx: &ViewContext<'s>, volume: &PersistentVolume) -> Vec<&'s str> {
    let attachments = cx.seen.model.of::<VolumeAttachment>();
    let attached = attachments.filter(|attachment| {
        attachment.status.attached
            && attachment.spec.source.persistent_volume_name == volume.metadata.name
    });
    attached.map(|attachment| attachment.spec.node_name.as_str()).collect()
}

/// Whether a claim is missing or unbound, or its disk is not attached to the pod's node.
fn is_claim_unavailable(cx: &ViewContext<'_>, pod: &Pod, key: &ObjectKey) -> bool {
    let Some(volume) = get_claim(cx, key).and_then(|claim| bound_volume(cx, claim)) else {
        return true;
    };
    let node = pod.spec.node_name.as_str();
    volume.attacher().is_some() && !node.is_empty() && !attached_nodes(cx, volume).contains(&node)
}

pub(super) fn is_waiting_for_claim(cx: &ViewContext<'_>, pod: &Pod) -> bool {
    volume_stores(pod)
        .any(|(_, store)| matches!(&store, BackingStore::Claim(key) if is_claim_unavailable(cx, pod, key)))
}

/// Identifies a storage location by its owning pod and backing store. PersistentVolumeClaims are shared, so
/// they have no owning pod.
type StorageKey = (Option<ObjectKey>, BackingStore);

fn storage_key(pod: &Pod, store: BackingStore) -> StorageKey {
    ((!matches!(store, BackingStore::Claim(_))).then(|| pod.metadata.key()), store)
}

/// The pods that use a storage location, and the files that they have written to it.
#[derive(Default)]
struct StorageUsage<'s> {
    pods: Vec<&'s Pod>,
    writes: Vec<&'s WrittenFile<'s>>,
    stores_orders: bool,
}

pub(super) fn build_storage_diagrams<'s>(
    cx: &ViewContext<'s>,
    cluster: &ClusterPicture,
    writes: &'s [WrittenFile<'s>],
) -> Vec<ConnectionChain> {
    fn record_usage<'m, 's>(
        usages: &'m mut OrderedMap<StorageKey, StorageUsage<'s>>,
        pod: &'s Pod,
        store: BackingStore,
    ) -> &'m mut StorageUsage<'s> {
        let usage = usages.entry(storage_key(pod, store)).or_default();
        if usage.pods.iter().all(|other| other.metadata.uid != pod.metadata.uid) {
            usage.pods.push(pod);
        }
        usage
    }
    let mut usages: OrderedMap<StorageKey, StorageUsage<'s>> = OrderedMap::new();
    let claims = cx
        .seen
        .model
        .keys(Kind::PersistentVolumeClaim)
        .filter(|key| key.namespace != NS_KUBE_SYSTEM);
    usages.extend(
        claims
            .take(OBJECTS_MAX)
            .map(|key| ((None, BackingStore::Claim(key.clone())), StorageUsage::default())),
    );
    for pod in application_pods(cx) {
        for (_, store) in volume_stores(pod) {
            record_usage(&mut usages, pod, store);
        }
    }
    for write in writes {
        let usage = match write.successor {
            Some(pod) => record_usage(&mut usages, pod, write.store.clone()),
            None => usages.entry(storage_key(write.writer, write.store.clone())).or_default(),
        };
        usage.writes.push(write);
    }
    for pod in database_pods(cx.run, cx.seen) {
        // A database stores its orders in its first volume mount.
        let mount =
            pod.spec.containers.first().and_then(|container| container.volume_mounts.first());
        if let Some(store) =
            backing_store_for_path(pod, None, mount.map_or("/", |mount| mount.mount_path.as_str()))
        {
            record_usage(&mut usages, pod, store).stores_orders = true;
        }
    }
    usages
        .into_iter()
        .map(|((_, store), usage)| build_storage_diagram(cx, cluster, &store, &usage))
        .collect()
}

fn build_storage_diagram(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    store: &BackingStore,
    usage: &StorageUsage<'_>,
) -> ConnectionChain {
    let text = |key: LayerLabel| key.text(cx.lang).to_owned();
    let node = usage.pods.first().map(|pod| pod.spec.node_name.to_string()).unwrap_or_default();
    let simple_cards = |kind: &str, name: &str, location: LayerLabel, footer: String| {
        let card = ObjectCard {
            kind: kind.to_owned(),
            lines: vec![name.to_owned()],
            ..ObjectCard::default()
        };
        (card, Some(ObjectCard { kind: text(location), footer, ..ObjectCard::default() }))
    };
    let (card, mut disk) = match store {
        BackingStore::Container => {
            simple_cards(&text(LayerLabel::Container), "/", LayerLabel::InContainer, String::new())
        }
        BackingStore::EmptyDir(name) => {
            simple_cards("emptyDir", name, LayerLabel::InPod, String::new())
        }
        BackingStore::HostPath(path) => simple_cards("hostPath", path, LayerLabel::OnMachine, node),
        BackingStore::Server(server) => {
            simple_cards("nfs", server, LayerLabel::OnServer, String::new())
        }
        BackingStore::Claim(key) => claim_cards(cx, key, &node),
    };
    let absent = lost_data_card(cx, usage);
    if let Some(disk) = &mut disk {
        disk.lines = content_lines(cx, usage);
        if disk.lines.is_empty() {
            disk.lines.push(text(if absent.is_some() {
                LayerLabel::Empty
            } else {
                LayerLabel::NothingWritten
            }));
            disk.state = ElementState::Idle;
        }
        if absent.is_some() && disk.kind == text(LayerLabel::Disk) {
            disk.kind = text(LayerLabel::NewDisk);
        }
    }
    let tile = |pod: &&Pod| {
        let is_closed =
            matches!(store, BackingStore::Claim(key) if is_claim_unavailable(cx, pod, key));
        PodOrClientTile {
            link: if is_closed { WireState::Closed } else { WireState::Open },
            ..pod_tile(cluster, pod)
        }
    };
    ConnectionChain {
        containers: Vec::new(),
        sources: usage.pods.iter().map(tile).collect(),
        card,
        sinks: Vec::new(),
        disk,
        absent,
    }
}

/// Builds the cards of a claim and of its bound volume.
fn claim_cards(
    cx: &ViewContext<'_>,
    key: &ObjectKey,
    node: &str,
) -> (ObjectCard, Option<ObjectCard>) {
    let text = |key: LayerLabel| key.text(cx.lang).to_owned();
    let mut card = ObjectCard {
        kind: "PVC".to_owned(),
        lines: vec![display_key(key)],
        ..ObjectCard::default()
    };
    let Some(claim) = get_claim(cx, key) else {
        return (
            ObjectCard { footer: text(LayerLabel::Missing), state: ElementState::Broken, ..card },
            None,
        );
    };
    card.target = Some(Target::Object(Kind::PersistentVolumeClaim, key.clone()));
    card.lines
        .extend(claim.spec.resources.requests.get(&Str::from("storage")).map(ToString::to_string));
    card.footer = claim.status.phase.to_string();
    if claim.metadata.is_terminating() {
        (card.footer, card.state) = ("Terminating".to_owned(), ElementState::Degraded);
    }
    let Some(volume) = bound_volume(cx, claim) else {
        card.lines.push(text(LayerLabel::NoDisk));
        return (ObjectCard { state: card.state.max(ElementState::Starting), ..card }, None);
    };
    let (kind, footer) = match volume.medium() {
        StorageMedium::Machine(_) => (LayerLabel::OnMachine, node.to_owned()),
        StorageMedium::Server(_) => (LayerLabel::OnServer, String::new()),
        StorageMedium::Disk { .. } => match attached_nodes(cx, volume).join(", ") {
            nodes if nodes.is_empty() => (LayerLabel::Disk, text(LayerLabel::Detached)),
            nodes => (LayerLabel::Disk, LayerLabel::Attached.fill(cx.lang, &[("node", nodes)])),
        },
    };
    let target = Some(Target::Object(Kind::PersistentVolume, volume.metadata.key()));
    (card, Some(ObjectCard { target, kind: text(kind), footer, ..ObjectCard::default() }))
}

/// Formats a file as `name: content`.
fn format_file(write: &WrittenFile<'_>) -> String {
    let name = first_line(write.path.rsplit('/').next().unwrap_or(write.path));
    write.text.as_ref().map_or_else(|| name.clone(), |text| format!("{name}: {text}"))
}

/// Lists the data that the pods can read from a store.
fn content_lines(cx: &ViewContext<'_>, usage: &StorageUsage<'_>) -> Vec<String> {
    let readable = usage.writes.iter().filter(|write| write.outcome == FileOutcome::Readable);
    let mut lines: Vec<String> =
        readable.map(|write| format!("■ {}", format_file(write))).collect();
    lines.dedup();
    if usage.stores_orders {
        // If there are several databases, the observer cannot determine which order count belongs to which.
        match cx.seen.disks.databases()[..] {
            [] => {}
            [count] => lines.push(format!(
                "■ {}",
                LayerLabel::Orders
                    .fill(cx.lang, &[("count", number_format::format_count(cx.lang, count))])
            )),
            _ => lines.push(format!("■ {}", LayerLabel::OrdersKept.text(cx.lang))),
        }
    }
    lines
}

/// Builds a card for the data that the pods can no longer read.
fn lost_data_card(cx: &ViewContext<'_>, usage: &StorageUsage<'_>) -> Option<ObjectCard> {
    let text = |key: LayerLabel| key.text(cx.lang).to_owned();
    let lost: Vec<_> =
        usage.writes.iter().filter(|write| write.outcome != FileOutcome::Readable).collect();
    let mut lines: Vec<String> = lost.iter().map(|write| format_file(write)).collect();
    if usage.stores_orders && database_with_lost_orders(cx.run, cx.seen).is_some() {
        lines.push(text(LayerLabel::OldOrders));
    }
    let (footer, state) = match lost.first().map(|write| &write.outcome) {
        Some(FileOutcome::Stranded(location)) => {
            (LayerLabel::DataLeft.fill(cx.lang, &[("place", location)]), ElementState::Degraded)
        }
        Some(FileOutcome::Lost | FileOutcome::Readable) | None => {
            (text(LayerLabel::DataGone), ElementState::Lost)
        }
    };
    (!lines.is_empty()).then(|| ObjectCard {
        target: None,
        kind: text(LayerLabel::OldData),
        lines,
        footer,
        state,
    })
}
