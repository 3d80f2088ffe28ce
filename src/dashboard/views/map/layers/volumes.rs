//! Builds the volumes layer: each pod's claims and folders, the disk behind them, and its data.

use crate::api::volume_source::StorageMedium;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{
    Kind, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, Resource as _, Str,
    VolumeAttachment,
};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Card, Chain, Cluster, Link, State, Tile};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::shown;
use crate::kernel::OrderedMap;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::map_layers::LayerLabel as W;

use super::written_data::{Fate, Store, Write, database_pods, lost_orders, store_at, stores};
use super::{OBJECTS_MAX, application_pods, pod_tile};

fn claim<'s>(scene: &Scene<'s>, key: &ObjectKey) -> Option<&'s PersistentVolumeClaim> {
    PersistentVolumeClaim::of(scene.seen.model.get(Kind::PersistentVolumeClaim, key)?)
        .map(AsRef::as_ref)
}

fn volume<'s>(scene: &Scene<'s>, claim: &PersistentVolumeClaim) -> Option<&'s PersistentVolume> {
    let key = ObjectKey::new("", claim.spec.volume_name.clone());
    PersistentVolume::of(scene.seen.model.get(Kind::PersistentVolume, &key)?).map(AsRef::as_ref)
}

fn attached_to<'s>(scene: &Scene<'s>, volume: &PersistentVolume) -> Vec<&'s str> {
    let all = scene.seen.model.of::<VolumeAttachment>();
    let own = all.filter(|own| {
        own.status.attached && own.spec.source.persistent_volume_name == volume.metadata.name
    });
    own.map(|own| own.spec.node_name.as_str()).collect()
}

/// Whether a pod cannot use a claim now: it is missing, unbound, another pod's, or its disk is elsewhere.
fn is_out_of_reach(scene: &Scene<'_>, pod: &Pod, key: &ObjectKey) -> bool {
    let Some(volume) = claim(scene, key).and_then(|own| volume(scene, own)) else { return true };
    let node = pod.spec.node_name.as_str();
    volume.attacher().is_some() && !node.is_empty() && !attached_to(scene, volume).contains(&node)
}

/// Whether a pod waits for one of its claims.
pub(super) fn lacks_storage(scene: &Scene<'_>, pod: &Pod) -> bool {
    stores(pod)
        .any(|(_, store)| matches!(&store, Store::Claim(key) if is_out_of_reach(scene, pod, key)))
}

/// A store and whose it is: pods share a claim, and have every other store for themselves.
type Place = (Option<ObjectKey>, Store);

fn place(pod: &Pod, store: Store) -> Place {
    ((!matches!(store, Store::Claim(_))).then(|| pod.metadata.key()), store)
}

/// Who uses a place, and what was written there.
#[derive(Default)]
struct Use<'s> {
    pods: Vec<&'s Pod>,
    writes: Vec<&'s Write<'s>>,
    keeps_orders: bool,
}

pub(super) fn chains<'s>(
    scene: &Scene<'s>,
    cluster: &Cluster,
    writes: &'s [Write<'s>],
) -> Vec<Chain> {
    fn used_by<'m, 's>(
        places: &'m mut OrderedMap<Place, Use<'s>>,
        pod: &'s Pod,
        store: Store,
    ) -> &'m mut Use<'s> {
        let own = places.entry(place(pod, store)).or_default();
        if own.pods.iter().all(|known| known.metadata.uid != pod.metadata.uid) {
            own.pods.push(pod);
        }
        own
    }
    let mut places: OrderedMap<Place, Use<'s>> = OrderedMap::new();
    let claims = scene
        .seen
        .model
        .keys(Kind::PersistentVolumeClaim)
        .filter(|key| key.namespace != NS_KUBE_SYSTEM);
    places.extend(
        claims.take(OBJECTS_MAX).map(|key| ((None, Store::Claim(key.clone())), Use::default())),
    );
    for pod in application_pods(scene) {
        for (_, store) in stores(pod) {
            used_by(&mut places, pod, store);
        }
    }
    for write in writes {
        let own = match write.heir {
            Some(pod) => used_by(&mut places, pod, write.store.clone()),
            None => places.entry(place(write.writer, write.store.clone())).or_default(),
        };
        own.writes.push(write);
    }
    for pod in database_pods(scene) {
        // A database keeps its orders in its first mount.
        let mount = pod.spec.containers.first().and_then(|own| own.volume_mounts.first());
        if let Some(store) = store_at(pod, None, mount.map_or("/", |own| own.mount_path.as_str())) {
            used_by(&mut places, pod, store).keeps_orders = true;
        }
    }
    places.into_iter().map(|((_, store), own)| chain(scene, cluster, &store, &own)).collect()
}

fn chain(scene: &Scene<'_>, cluster: &Cluster, store: &Store, own: &Use<'_>) -> Chain {
    let word = |key: W| key.text(scene.lang).to_owned();
    let node = own.pods.first().map(|pod| pod.spec.node_name.to_string()).unwrap_or_default();
    let plain = |kind: &str, name: &str, place: W, footer: String| {
        let card = Card { kind: kind.to_owned(), lines: vec![name.to_owned()], ..Card::default() };
        (card, Some(Card { kind: word(place), footer, ..Card::default() }))
    };
    let (card, mut disk) = match store {
        Store::Container => plain(&word(W::Container), "/", W::InContainer, String::new()),
        Store::EmptyDir(name) => plain("emptyDir", name, W::InPod, String::new()),
        Store::HostPath(path) => plain("hostPath", path, W::OnMachine, node),
        Store::Server(server) => plain("nfs", server, W::OnServer, String::new()),
        Store::Claim(key) => of_claim(scene, key, &node),
    };
    let absent = absent(scene, own);
    if let Some(disk) = &mut disk {
        disk.lines = contents(scene, own);
        if disk.lines.is_empty() {
            disk.lines.push(word(if absent.is_some() { W::Empty } else { W::NothingWritten }));
            disk.state = State::Idle;
        }
        if absent.is_some() && disk.kind == word(W::Disk) {
            disk.kind = word(W::NewDisk);
        }
    }
    let tile = |pod: &&Pod| {
        let is_closed = matches!(store, Store::Claim(key) if is_out_of_reach(scene, pod, key));
        Tile { link: if is_closed { Link::Closed } else { Link::Open }, ..pod_tile(cluster, pod) }
    };
    Chain { sources: own.pods.iter().map(tile).collect(), card, sinks: Vec::new(), disk, absent }
}

/// A claim, and the disk that it is bound to.
fn of_claim(scene: &Scene<'_>, key: &ObjectKey, node: &str) -> (Card, Option<Card>) {
    let word = |key: W| key.text(scene.lang).to_owned();
    let mut card = Card { kind: "PVC".to_owned(), lines: vec![shown(key)], ..Card::default() };
    let Some(claim) = claim(scene, key) else {
        return (Card { footer: word(W::Missing), state: State::Broken, ..card }, None);
    };
    card.target = Some(Target::Object(Kind::PersistentVolumeClaim, key.clone()));
    card.lines
        .extend(claim.spec.resources.requests.get(&Str::from("storage")).map(ToString::to_string));
    card.footer = claim.status.phase.to_string();
    if claim.metadata.is_terminating() {
        (card.footer, card.state) = ("Terminating".to_owned(), State::Degraded);
    }
    let Some(volume) = volume(scene, claim) else {
        card.lines.push(word(W::NoDisk));
        return (Card { state: card.state.max(State::Starting), ..card }, None);
    };
    let (kind, footer) = match volume.medium() {
        StorageMedium::Machine(_) => (W::OnMachine, node.to_owned()),
        StorageMedium::Server(_) => (W::OnServer, String::new()),
        StorageMedium::Disk { .. } => match attached_to(scene, volume).join(", ") {
            nodes if nodes.is_empty() => (W::Disk, word(W::Detached)),
            nodes => (W::Disk, W::Attached.fill(scene.lang, &[("node", nodes)])),
        },
    };
    let target = Some(Target::Object(Kind::PersistentVolume, volume.metadata.key()));
    (card, Some(Card { target, kind: word(kind), footer, ..Card::default() }))
}

/// A file as its name and its content.
fn file(write: &Write<'_>) -> String {
    let name = super::excerpt(write.path.rsplit('/').next().unwrap_or(write.path));
    write.text.as_ref().map_or_else(|| name.clone(), |text| format!("{name}: {text}"))
}

/// What the pods of a place find there.
fn contents(scene: &Scene<'_>, own: &Use<'_>) -> Vec<String> {
    let kept = own.writes.iter().filter(|write| write.fate == Fate::Kept);
    let mut lines: Vec<String> = kept.map(|write| format!("■ {}", file(write))).collect();
    lines.dedup();
    if own.keeps_orders {
        // Where orders lie in several places, the observer does not tell whose each is.
        match scene.seen.disks.databases()[..] {
            [] => {}
            [count] => lines.push(format!(
                "■ {}",
                W::Orders.fill(scene.lang, &[("count", number_format::count(scene.lang, count))])
            )),
            _ => lines.push(format!("■ {}", W::OrdersKept.text(scene.lang))),
        }
    }
    lines
}

/// What they no longer find.
fn absent(scene: &Scene<'_>, own: &Use<'_>) -> Option<Card> {
    let word = |key: W| key.text(scene.lang).to_owned();
    let lost: Vec<_> = own.writes.iter().filter(|write| write.fate != Fate::Kept).collect();
    let mut lines: Vec<String> = lost.iter().map(|write| file(write)).collect();
    if own.keeps_orders && lost_orders(scene).is_some() {
        lines.push(word(W::OldOrders));
    }
    let (footer, state) = match lost.first().map(|write| &write.fate) {
        Some(Fate::Left(place)) => {
            (W::DataLeft.fill(scene.lang, &[("place", place)]), State::Degraded)
        }
        Some(Fate::Gone | Fate::Kept) | None => (word(W::DataGone), State::Lost),
    };
    (!lines.is_empty()).then(|| Card { target: None, kind: word(W::OldData), lines, footer, state })
}
