//! Adds the objects that every cluster has but a dump omits: ServiceAccounts and CA certificates of
//! namespaces, node Leases, the endpoints of Services, and the revision histories of workloads.
//!
//! The controllers would make all of it within seconds; but a set without its history would replace
//! every pod, since the names of revisions are hashes of what only the real controller has seen.

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::small_core_kinds::LeaseSpec;
use crate::api::well_known_constants::ANNOTATION_REVISION;
use crate::api::{
    ControllerRevision, DaemonSet, Deployment, EndpointSlice, Kind, Lease, Namespace, Node, Object,
    ObjectKey, ObjectMeta, OwnerReference, PersistentVolume, Pod, PodTemplateSpec, Resource,
    Service, ServiceAccount, StatefulSet, Str, Time, Uid, VolumeAttachment, well_known_constants,
};
use crate::controllers::attach_detach::{attachment, needs_disks};
use crate::controllers::controller_revisions::{LABEL_HASH, LABEL_REVISION, Wanted};
use crate::controllers::deployment::template_hash::equal_ignore_hash;
use crate::controllers::endpoint_slice::changes_since_sync::Extent;
use crate::controllers::endpoint_slice::pods_to_endpoints::{selects, wanted};
use crate::controllers::endpoint_slice::reconciler;
use crate::controllers::pods_by_pvc::claims;
use crate::controllers::root_ca_publisher::root_ca;
use crate::controllers::service_account::SYSTEM_ACCOUNTS;
use crate::kernel::{OrderedMap, OrderedSet, fnv};

/// What `kubectl rollout restart` writes into a template.
const RESTARTED_AT: Str = arcstr::literal!("kubectl.kubernetes.io/restartedAt");
/// Most endpoints in a slice: the controller's default, `--max-endpoints-per-slice`.
const MAX_ENDPOINTS: usize = 100;

/// ReplicaSets of older revisions whose templates look like the present one differ in what was dropped
/// while reading, or in a restart. They must not be taken for the present one, which has no other mark.
///
/// Source: kubernetes/kubernetes:pkg/controller/deployment/util/deployment_util.go `FindNewReplicaSet`.
pub(super) fn tell_apart(objects: &mut [Object]) {
    let deployments = objects.iter().filter_map(Deployment::of);
    let deployments: OrderedMap<Uid, Arc<Deployment>> =
        deployments.map(|own| (own.metadata.uid, own.clone())).collect();
    let revision = |meta: &ObjectMeta| meta.annotations.get(&ANNOTATION_REVISION).cloned();
    for object in objects {
        let Object::ReplicaSet(set) = object else { continue };
        let owner = set.metadata.controller().and_then(|owner| deployments.get(&owner.uid));
        let Some(owner) = owner else { continue };
        let (own, present) = (revision(&set.metadata), revision(&owner.metadata));
        let alike = || equal_ignore_hash(&owner.spec.template, &set.spec.template);
        if let Some(own) = own.filter(|own| present.is_some_and(|it| it != *own) && alike()) {
            let template = &mut Arc::make_mut(set).spec.template.metadata;
            template.annotations = template.annotations.with(RESTARTED_AT, format!("before {own}"));
        }
    }
}

/// Adds what is missing; `first` is what every cluster has.
pub(super) fn add(objects: &mut Vec<Object>, first: Vec<Object>) {
    let mut more = first;
    for object in &mut more {
        object.prepare_for_create();
        object.complete();
    }
    let homes: OrderedSet<ObjectKey> = objects
        .iter()
        .chain(&more)
        .filter_map(Namespace::of)
        .map(|home| home.metadata.key())
        .collect();
    for ObjectKey { name, .. } in homes {
        let metadata = ObjectMeta::named(name.clone(), DEFAULT_SERVICE_ACCOUNT);
        more.extend([root_ca(&name).into(), ServiceAccount { metadata }.into()]);
        let system =
            if name == well_known_constants::NS_KUBE_SYSTEM { SYSTEM_ACCOUNTS } else { &[] };
        more.extend(
            system.iter().map(|own| {
                ServiceAccount { metadata: ObjectMeta::named(name.clone(), *own) }.into()
            }),
        );
    }
    for object in objects.iter() {
        more.extend(Node::of(object).map(|node| lease(node).into()));
    }
    more.extend(attachments(objects).into_iter().map(Object::from));
    more.extend(histories(objects).into_iter().map(Object::from));
    more.extend(slices(objects).into_iter().map(Object::from));
    let known: OrderedSet<(Kind, ObjectKey)> =
        objects.iter().map(|object| (object.kind(), object.key())).collect();
    more.retain(|object| !known.contains(&(object.kind(), object.key())));
    for object in &mut more {
        let uid = identity(object.kind(), &object.key());
        let meta = object.meta_mut();
        (meta.uid, meta.creation_timestamp) = (uid, Some(Time::default()));
    }
    objects.append(&mut more);
}

/// An identity that follows from the name.
pub(in crate::cluster) fn identity(kind: Kind, key: &ObjectKey) -> Uid {
    Uid::new(fnv::hash_64(&format!("{kind}/{key}")))
}

/// The heart-beat of a node.
fn lease(node: &Node) -> Lease {
    let name = &node.metadata.name;
    let owner = OwnerReference {
        kind: Kind::Node,
        name: name.clone(),
        uid: node.metadata.uid,
        controller: false,
        block_owner_deletion: false,
    };
    let metadata = ObjectMeta {
        owner_references: vec![owner].into(),
        ..ObjectMeta::named(well_known_constants::NS_KUBE_NODE_LEASE, name.clone())
    };
    let spec = LeaseSpec {
        holder_identity: name.clone(),
        lease_duration_seconds: 40,
        renew_time: Some(Time::default()),
        ..LeaseSpec::default()
    };
    Lease { metadata, spec }
}

/// The disks of pods that are on machines: each is attached there.
fn attachments(objects: &[Object]) -> Vec<VolumeAttachment> {
    let volumes = objects.iter().filter_map(PersistentVolume::of);
    let mut by_claim: OrderedMap<ObjectKey, &Arc<PersistentVolume>> = OrderedMap::new();
    for volume in volumes.filter(|own| own.attacher().is_some()) {
        by_claim.extend(volume.claim().map(|key| (key, volume)));
    }
    let mut made = OrderedMap::new();
    let pods = objects.iter().filter_map(Pod::of);
    for pod in pods.filter(|pod| !by_claim.is_empty() && needs_disks(pod)) {
        let own = claims(pod).filter_map(|key| by_claim.get(&key));
        for (volume, attacher) in own.filter_map(|own| Some((own, own.attacher()?))) {
            let node = &pod.spec.node_name;
            let mut own = attachment(&volume.metadata.name, node, attacher);
            own.status.attached = true;
            made.insert(own.metadata.name.clone(), own);
        }
    }
    made.into_values().collect()
}

/// The slices of the Services that have none.
fn slices(objects: &[Object]) -> Vec<EndpointSlice> {
    let nodes = objects.iter().filter_map(Node::of);
    let nodes: OrderedMap<&Str, &Arc<Node>> =
        nodes.map(|node| (&node.metadata.name, node)).collect();
    let mut pods: OrderedMap<&Str, Vec<&Arc<Pod>>> = OrderedMap::new();
    for pod in objects.iter().filter_map(Pod::of) {
        pods.entry(&pod.metadata.namespace).or_default().push(pod);
    }
    let listed = objects.iter().filter_map(EndpointSlice::of);
    let served: OrderedSet<Uid> =
        listed.filter_map(|slice| Some(slice.metadata.controller()?.uid)).collect();
    let mut made = Vec::new();
    for service in objects.iter().filter_map(Service::of) {
        let metadata = &service.metadata;
        if !selects(service) || served.contains(&metadata.uid) {
            continue;
        }
        let own = pods.get(&metadata.namespace).into_iter().flatten().copied();
        let own = own.filter(|pod| pod.metadata.labels.contains_all(&service.spec.selector));
        let wanted = wanted(service, own, |name| nodes.get(name).copied());
        let changes = reconciler::changes(service, &[], (wanted, &Extent::All), MAX_ENDPOINTS);
        for (number, mut slice) in (0..).zip(changes.create) {
            let name = &metadata.name;
            let hash = fnv::hash_64(&format!("{}/{name}/{number}", metadata.namespace));
            slice.metadata.name = format!("{name}-{:05x}", hash & 0xf_ffff).into();
            made.push(slice);
        }
    }
    made
}

/// The histories of the sets that have none.
fn histories(objects: &[Object]) -> Vec<ControllerRevision> {
    let listed = objects.iter().filter_map(ControllerRevision::of);
    let known: OrderedSet<Uid> =
        listed.filter_map(|own| Some(own.metadata.controller()?.uid)).collect();
    let mut pods: OrderedMap<Uid, Vec<&Arc<Pod>>> = OrderedMap::new();
    for pod in objects.iter().filter_map(Pod::of) {
        if let Some(owner) = pod.metadata.controller() {
            pods.entry(owner.uid).or_default().push(pod);
        }
    }
    let mut made = Vec::new();
    for object in objects.iter().filter(|object| !known.contains(&object.meta().uid)) {
        let meta = object.meta();
        let own = pods.get(&meta.uid).map(Vec::as_slice).unwrap_or_default();
        // A set whose status was stripped counts as rolled out.
        let all = i32::try_from(own.len()).unwrap_or(i32::MAX);
        if let Some(set) = StatefulSet::of(object) {
            let said = Some(set.status.update_revision.clone()).filter(|name| !name.is_empty());
            let wanted = Past {
                owner: (Kind::StatefulSet, meta),
                template: &set.spec.template,
                pods: own,
                present: said.unwrap_or_else(|| present_hash(own, all)),
                lead: "",
            };
            made.extend(wanted.revisions());
        } else if let Some(set) = DaemonSet::of(object) {
            let has_status = set.status.desired_number_scheduled > 0;
            let updated = if has_status { set.status.updated_number_scheduled } else { all };
            let wanted = Past {
                owner: (Kind::DaemonSet, meta),
                template: &set.spec.template,
                pods: own,
                present: present_hash(own, updated),
                lead: &format!("{}-", meta.name),
            };
            made.extend(wanted.revisions());
        }
    }
    made
}

/// The revision of the pods that a DaemonSet counts as new: so many have it; of several the one of
/// the youngest pod.
fn present_hash(pods: &[&Arc<Pod>], updated: i32) -> Str {
    let mut counts: OrderedMap<&Str, (i32, Option<Time>)> = OrderedMap::new();
    for pod in pods {
        if let Some(hash) = pod.metadata.labels.get(&LABEL_REVISION) {
            let (count, youngest) = counts.entry(hash).or_default();
            *count += 1;
            *youngest = (*youngest).max(pod.metadata.creation_timestamp);
        }
    }
    let near = |(count, youngest): &(i32, Option<Time>)| (-(count - updated).abs(), *youngest);
    let found = counts.iter().filter(|_| updated > 0).max_by_key(|(_, own)| near(own));
    found.map(|(hash, _)| (*hash).clone()).unwrap_or_default()
}

/// A set, and what its pods tell of its history.
struct Past<'a> {
    owner: (Kind, &'a ObjectMeta),
    template: &'a PodTemplateSpec,
    pods: &'a [&'a Arc<Pod>],
    /// The mark of the pods of the present template; empty when there is none yet.
    present: Str,
    /// What stands before that mark in the name of a revision.
    lead: &'a str,
}

impl Past<'_> {
    /// One revision for each mark of the pods, that of the present template last.
    fn revisions(&self) -> Vec<ControllerRevision> {
        let marked = self.pods.iter().filter_map(|pod| {
            let mark = pod.metadata.labels.get(&LABEL_REVISION)?;
            (*mark != self.present).then_some((mark, *pod))
        });
        let old: OrderedMap<&Str, &Arc<Pod>> = marked.collect();
        let mut made: Vec<ControllerRevision> = Vec::new();
        for (mark, pod) in old {
            made.push(self.revision(mark, &self.earlier(pod), made.len()));
        }
        if !self.present.is_empty() {
            made.push(self.revision(&self.present, self.template, made.len()));
        }
        made
    }

    fn revision(
        &self,
        mark: &Str,
        template: &PodTemplateSpec,
        before: usize,
    ) -> ControllerRevision {
        let mut revision = Wanted::new(self.owner, template, None).object();
        let name = format!("{}{mark}", self.lead);
        let own = format!("{}-", self.owner.1.name);
        let hash = name.strip_prefix(&own).unwrap_or(&name);
        revision.metadata.labels = revision.metadata.labels.with(LABEL_HASH, hash);
        revision.metadata.name = name.into();
        revision.revision = i64::try_from(before + 1).unwrap_or(i64::MAX);
        revision
    }

    /// The template that an older pod was made from, as far as the pod tells: its images. Where these
    /// are the same, the set was restarted in between.
    fn earlier(&self, pod: &Pod) -> PodTemplateSpec {
        let mut template = self.template.clone();
        for (place, own) in
            (template.spec.init_containers.len()..).zip(&*self.template.spec.containers)
        {
            let old = pod.spec.containers.iter().find(|old| old.name == own.name);
            if let Some(old) = old.filter(|old| old.image != own.image) {
                let container = crate::api::Container { image: old.image.clone(), ..own.clone() };
                template.spec = template.spec.with_container(place, container).into();
            }
        }
        if template == *self.template {
            let annotations = &template.metadata.annotations;
            template.metadata.annotations = annotations.with(RESTARTED_AT, "before");
        }
        template
    }
}
