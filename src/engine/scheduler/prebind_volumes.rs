//! PreBind for volumes: claims that waited for their first consumer are bound before the pod is.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go
//! `BindPodVolumes`.

use std::sync::Arc;

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Str, Uid};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Part, Patch, Status};

use super::actor::{Scheduler, Tag};
use super::node_info::PodInfo;
use super::pods_awaiting_volumes::Held;
use super::volume_binder::{Choice, claimed};

/// How long a pod waits for its volumes.
/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go
/// `SetDefaults_VolumeBindingArgs`.
const BIND_TIMEOUT: Span = Span::secs(600);

/// How a pod stands that waits for its volumes.
enum Standing {
    Waits,
    Ready,
    Failed(Str),
    Gone,
}

impl Scheduler {
    /// Carries a decision out: at once, or when the pod's claims have their volumes.
    pub(super) fn place(&mut self, cx: &mut Cx<'_>, pod: Arc<PodInfo>, node: Str) {
        if claimed(&pod.pod).next().is_none() {
            return self.bind(cx, pod, node);
        }
        let labels = self.snapshot.find(&node).and_then(|own| own.labels()).cloned();
        let wishes = self.snapshot.claims.wishes(&pod.pod).unwrap_or_default();
        let choices = wishes.choose(&node, &labels.unwrap_or_default()).unwrap_or_default();
        let mut volumes = Vec::new();
        for (own, choice) in wishes.waiting.iter().zip(choices) {
            let kept = self.snapshot.claims.assume(&own.claim, &choice, &node);
            let call = match (choice, kept) {
                (Choice::Volume(_), Some(volume)) => {
                    volumes.push(volume.metadata.name.clone());
                    ApiCall::Update { object: volume.into(), part: Part::Main }
                }
                _ => {
                    let chosen = vec![(SELECTED_NODE, Some(node.clone()))];
                    let patch = Box::new(Patch::Annotations(chosen));
                    let (kind, key) = (Kind::PersistentVolumeClaim, own.claim.metadata.key());
                    ApiCall::Patch { kind, key, patch }
                }
            };
            self.client.call(cx, Tag::Volume(pod.pod.metadata.uid), call);
        }
        let (until, told) = (cx.now() + BIND_TIMEOUT, OrderedMap::new());
        self.held.insert(Held { pod, node, until, volumes, told, refused: None });
    }

    /// Something was written for the volumes of a pod, or could not be.
    pub(super) fn volume_written(&mut self, pod: Uid, result: Result<ApiOk, Status>) {
        let Some(held) = self.held.touch(pod) else { return };
        match result {
            Ok(ApiOk::Object(object)) => {
                if let Some(claim) = object.as_kind::<PersistentVolumeClaim>() {
                    held.told.insert(claim.metadata.key(), claim.metadata.resource_version);
                }
            }
            Ok(ApiOk::List { .. } | ApiOk::Token(_) | ApiOk::Done) => {}
            Err(status) => held.refused = Some(status.message),
        }
    }

    /// Binds the pods whose volumes are there by now.
    pub(super) fn look_at_held(&mut self, cx: &mut Cx<'_>) {
        for uid in self.held.take_touched(cx.now()) {
            let Some(own) = self.held.get(uid) else { continue };
            let standing = self.standing(own, cx.now());
            if matches!(standing, Standing::Waits) {
                continue;
            }
            let Some(held) = self.held.remove(uid) else { continue };
            match standing {
                Standing::Ready => self.bind(cx, held.pod, held.node),
                Standing::Failed(why) => {
                    self.take_back(&held);
                    self.pre_bind_failed(cx, &held.pod, "VolumeBinding", &why);
                }
                Standing::Gone => {
                    self.take_back(&held);
                    self.queue.remove(uid);
                    if self.snapshot.is_assumed(uid) {
                        self.pod_left(uid, cx.now());
                    }
                }
                Standing::Waits => {}
            }
        }
    }

    /// What was taken for done for the pod's volumes counts no more: only what the API server shows.
    ///
    /// Source: `RevertAssumedPodVolumes`.
    fn take_back(&mut self, held: &Held) {
        for key in held.claims() {
            let shown = self.claims.get(&key).cloned();
            self.snapshot.claims.set_claim(key, shown);
        }
        for name in &held.volumes {
            let shown = self.volumes.get(&ObjectKey::new("", name.clone())).cloned();
            self.snapshot.claims.set_volume(name, shown);
        }
    }

    /// Source: `checkBindings`.
    fn standing(&self, held: &Held, now: SimTime) -> Standing {
        let pod = &held.pod.pod;
        let known = self.pods.get(&pod.metadata.key());
        if known.is_none_or(|own| own.metadata.uid != pod.metadata.uid) {
            return Standing::Gone;
        }
        let failed = |why: &str| Standing::Failed(arcstr::format!("binding volumes: {why}"));
        if let Some(why) = &held.refused {
            return failed(why);
        }
        let Some(node) = self.snapshot.find(&held.node) else {
            let name = &held.node;
            return failed(&format!("failed to get node \"{name}\": node \"{name}\" not found"));
        };
        let claims = &self.snapshot.claims;
        let mut bound = true;
        for name in claimed(pod) {
            let claim = claims.get(&pod.metadata.namespace, &name);
            let Some(claim) = claim.filter(|own| !own.metadata.is_terminating()) else {
                return failed("a claim is gone");
            };
            // Who makes the volume takes the node's name away when it cannot be made there.
            let told = held.told.get(&claim.metadata.key());
            let shown = told.is_some_and(|version| *version <= claim.metadata.resource_version);
            let selected = claim.metadata.annotations.get(&SELECTED_NODE);
            if shown && selected != Some(&held.node) {
                return failed(&format!("provisioning failed for PVC \"{name}\""));
            }
            bound &= claim.is_bound();
        }
        if !bound && now >= held.until {
            return failed("context deadline exceeded");
        } else if !bound {
            return Standing::Waits;
        }
        let labels = node.labels();
        let near = labels.is_some_and(|labels| {
            claims.volumes_of(pod).all(|volume| volume.is_near(&held.node, labels))
        });
        if near { Standing::Ready } else { failed("pv node affinity doesn't match node") }
    }
}
