//! Imports a cluster dump, as `kubectl get … -A -o yaml` prints it, as the initial state of a run.
//!
//! A dump is known by its nodes: they have been registered, which those of a manifest never are.
//! Files beside it that came from an API server, too, belong to it; all others are manifests to apply.
//!
//! | file | what lives there |
//! |---|---|
//! | `read_objects` `packed_tree` | a text is read object by object; each waits in a compact form |
//! | `redact_secrets` | values of environments and Secrets are taken out before anybody can see them |
//! | `shift_timestamps` | what has happened before lies before the run, in its order |
//! | `nodes_to_machines` | nodes become machines |
//! | `fill_missing_fields` | fields that old servers do not write, or that were stripped |
//! | `inferred_container_behavior` | what the statuses tell of programs: crashes, work that ends |
//! | `usage_from_hpa` | CPU and memory that autoscalers have measured |
//! | `placeholder_objects` | what the dump leaves out and its pods use |
//! | `link_replica_sets` | the ReplicaSets of Deployments, where the dump leaves them out |
//! | `syntax_tree_to_json` | trees become JSON |
//! | `share_pod_parts` | pods share what is equal in them |
//! | `missing_volumes` | volumes and storage classes that the dump omits |

mod fill_missing_fields;
mod inferred_container_behavior;
mod link_replica_sets;
mod missing_volumes;
mod nodes_to_machines;
mod packed_tree;
pub(super) mod placeholder_objects;
mod read_objects;
mod redact_secrets;
mod share_pod_parts;
mod shift_timestamps;
mod syntax_tree_to_json;
mod usage_from_hpa;

use std::sync::Arc;

use crate::api::{Kind, Object};
use crate::cluster::{InitialSnapshot, NodeSpec};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::scenario::manifest::{Manifest, ManifestObject};
use crate::scenario::schema::{Cluster, Scalar};
use crate::scenario::settings;
use crate::scenario::source::{FileId, Files, Place, Span};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::syntax_tree::{Node, Value};
use crate::texts::diagnostics::cluster_dump as texts;

use fill_missing_fields::Filler;
use inferred_container_behavior::Observed;
use shift_timestamps::Shift;
use syntax_tree_to_json::Unread;

pub(crate) use redact_secrets::{is_dump, is_of_a_dump, read as veiled};

/// How many names a note spells out.
const NAMES_SHOWN: usize = 8;

/// A cluster as it was left.
#[derive(Clone, Debug, Default)]
pub struct Standing {
    /// Its objects, and what is known of its programs.
    pub snapshot: Arc<InitialSnapshot>,
    /// The machines of its control plane; those of a managed one are no nodes.
    pub control_plane: Vec<NodeSpec>,
    /// Members of etcd.
    pub etcd: u32,
    /// Its other machines.
    pub nodes: Vec<NodeSpec>,
    /// The version of its kubelets: `1.33`.
    pub version: String,
    /// Settings that follow from it, by their full names.
    pub settings: OrderedMap<String, String>,
}

/// The oldest version whose defaults are known, and one that is known in any case.
const VERSIONS: [&str; 2] = ["1.31", "1.34"];

impl Standing {
    /// What a scenario does not say of its cluster is as it was.
    pub(crate) fn settle(&self, cluster: &mut Cluster) {
        let usual = Cluster::default();
        // Defaults have no place in the text.
        if cluster.nodes.iter().all(|group| group.name.span == Span::default()) {
            cluster.nodes.clear();
        }
        let planes = u32::try_from(self.control_plane.len()).unwrap_or(1);
        let numbers = [
            (&mut cluster.control_planes, planes, &usual.control_planes),
            (&mut cluster.etcd, self.etcd, &usual.etcd),
        ];
        for (own, was, usual) in numbers {
            if own.span == Span::default() && own == usual {
                own.value = was;
            }
        }
        if cluster.kubernetes.span == Span::default() {
            let minor = |version: &str| version.split_once('.').and_then(|it| it.1.parse().ok());
            let own: Option<u32> = minor(&self.version);
            let newest = minor(VERSIONS[1]).max(minor(&usual.kubernetes.value));
            let within = own.and(own.clamp(minor(VERSIONS[0]), newest));
            cluster.kubernetes.value =
                within.map_or(usual.kubernetes.value, |it| format!("1.{it}"));
        }
        for (name, value) in &self.settings {
            let same = |known: &str| settings::find(known).is_ok_and(|it| it.full_name() == *name);
            if !cluster.settings.keys().any(|known| same(&known.value)) {
                let value = Spanned::bare(Scalar(value.clone()));
                cluster.settings.insert(Spanned::bare(name.clone()), value);
            }
        }
    }

    /// What manifests may refer to, as a manifest beside them; what they apply themselves is theirs.
    pub(crate) fn beside(&self, manifests: &[Manifest]) -> Manifest {
        let theirs = manifests.iter().flat_map(|manifest| &manifest.objects);
        let theirs: OrderedSet<_> =
            theirs.map(|item| (item.object.kind(), item.object.key())).collect();
        let speaks = |object: &&Object| {
            !matches!(object, Object::Service(_) | Object::HorizontalPodAutoscaler(_))
                && !theirs.contains(&(object.kind(), object.key()))
                && !matches!(object.kind(), Kind::Custom(_))
        };
        let objects = self.snapshot.objects.iter().filter(speaks).map(|object| {
            let node = Node { id: 0, span: Span::default(), value: Value::Null };
            ManifestObject { object: object.clone(), place: Place::default(), node }
        });
        Manifest { objects: objects.collect(), ..Manifest::default() }
    }
}

/// What reading a dump brings.
pub(crate) struct Reading {
    /// The cluster.
    pub(crate) standing: Standing,
    /// The texts from which secrets were taken out.
    pub(crate) clean: Vec<FileId>,
    /// Texts that only speak of objects of other texts: somebody has changed these, and wants them
    /// applied.
    pub(crate) changes: Vec<FileId>,
}

/// Reads the texts of one dump; secrets are taken out of them before anything else.
///
/// `progress` hears how many parts of the work are done, and how many there are.
pub(crate) fn read(
    (files, ids): (&mut Files, &[FileId]),
    found: &mut Diagnostics,
    progress: &dyn Fn(u64, u64),
) -> Reading {
    let (mut all, mut clean, mut hidden) = (Vec::new(), Vec::new(), 0);
    let (mut known, mut changes) = (OrderedSet::new(), Vec::new());
    let size = |files: &Files, id: FileId| files.get(id).map_or(0, |file| file.text.len() as u64);
    // Reading and converting take about equally long.
    let (mut done, half) = (0, ids.iter().map(|id| size(files, *id)).sum::<u64>());
    for id in ids {
        let read = |bytes: usize| progress(done + bytes as u64, 2 * half);
        let (mut own, veiled) = read_objects::read((files, *id), found, &read);
        done += size(files, *id);
        hidden += veiled.hidden;
        clean.extend((veiled.hidden > 0).then_some(*id));
        let told = own.len();
        own.retain(|object| known.insert((object.kind, object.key.clone())));
        if told > 0 && own.is_empty() {
            changes.push(*id);
        }
        all.append(&mut own);
    }
    let place = Place { file: ids.first().copied().unwrap_or_default(), span: Span::default() };
    tell_hidden(hidden, place, found);
    let mut shift = Shift::of(all.iter().map(|object| &object.moments));
    let count = all.len() as u64;
    let converted = |done: u64| progress(half + half * done / count, 2 * half);
    let (mut objects, observed) = convert(all, &mut shift, (place, found), &converted);
    let (mut habits, lost_images) = observed.finish();
    usage_from_hpa::settle(&mut objects, &mut habits);
    let assumed = placeholder_objects::add(&mut objects);
    if !assumed.is_empty() {
        let note = Diagnostic::note(&texts::ASSUMED_TO_EXIST, place);
        found.push(note.arg("count", assumed.len().to_string()).arg("names", shown(&assumed)));
    }
    let mut standing = nodes_to_machines::of(&objects);
    let machines = standing.nodes.iter().chain(&standing.control_plane);
    let idle = machines.filter(|own| own.known.is_some() && !own.registers);
    tell_without_kubelet(&idle.map(|own| own.name.to_string()).collect::<Vec<_>>(), place, found);
    standing.settings.insert("kube-controller-manager.wall-clock".to_owned(), shift.clock());
    standing.snapshot = Arc::new(InitialSnapshot { objects, habits, lost_images });
    Reading { standing, clean, changes }
}

/// Converts the objects one at a time, and keeps their order; `progress` hears how many are done.
fn convert(
    all: Vec<Unread>,
    shift: &mut Shift,
    (place, found): (Place, &mut Diagnostics),
    progress: &dyn Fn(u64),
) -> (Vec<Object>, Observed) {
    let (mut filler, mut observed) = (Filler::of(&all), Observed::default());
    let mut results: Vec<Option<Result<Object, Box<Diagnostic>>>> = vec![None; all.len()];
    let (nodes, others): (Vec<_>, Vec<_>) =
        all.into_iter().zip(&mut results).partition(|(unread, _)| unread.kind == Kind::Node);
    let mut before: Option<Object> = None;
    for (done, (unread, result)) in (0..).zip(others.into_iter().chain(nodes)) {
        progress(done);
        let mut json = unread.json();
        filler.fill(&unread, &mut json);
        observed.add(unread.kind, &json, shift.taken);
        shift.apply(&mut json);
        *result = Some(match Object::from_json(unread.kind, json) {
            Ok(mut object) => {
                object.complete();
                before.iter().for_each(|before| share_pod_parts::share(&mut object, before));
                Ok(before.insert(object).clone())
            }
            Err(why) => {
                let warning = Diagnostic::warning(&texts::OBJECT_LEFT_OUT, place);
                let warning = warning.arg("kind", unread.kind.name()).arg("name", unread.key);
                Err(Box::new(warning.arg("detail", why.to_string())))
            }
        });
    }
    let results = results.into_iter().flatten();
    (results.filter_map(|result| result.map_err(|why| found.push(*why)).ok()).collect(), observed)
}

/// Says that secrets were taken out.
pub(crate) fn tell_hidden(count: usize, place: Place, found: &mut Diagnostics) {
    if count > 0 {
        let note = Diagnostic::note(&texts::VALUES_DROPPED, place);
        found.push(note.arg("count", count.to_string()));
    }
}

/// Warns of Nodes for which no kubelet reports.
pub(crate) fn tell_without_kubelet(names: &[String], place: Place, found: &mut Diagnostics) {
    if !names.is_empty() {
        let warning = Diagnostic::warning(&texts::NO_KUBELET, place);
        found.push(warning.arg("count", names.len().to_string()).arg("names", shown(names)));
    }
}

/// The first names, and how many more there are.
pub(crate) fn shown(names: &[String]) -> String {
    let first = names[..names.len().min(NAMES_SHOWN)].join(", ");
    match names.len().checked_sub(NAMES_SHOWN) {
        Some(more) if more > 0 => format!("{first} … (+{more})"),
        _ => first,
    }
}
