//! PersistentVolume: provisioned storage, and its matching to claims.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::{LabelSelector, Labels};
use crate::api::meta::{ObjectKey, ObjectMeta, Str, Uid};
use crate::api::persistent_volume_claim::{OLD_CLASS, PersistentVolumeClaim};
use crate::api::pod::NodeSelector;
use crate::api::printer_columns::{self, Column};
use crate::api::quantity::ResourceList;
use crate::api::validation::{self, FieldError};
use crate::api::volume_source::{
    CsiPersistentVolumeSource, HostPathVolumeSource, LocalVolumeSource, NfsVolumeSource,
};

/// The word for size in capacities and requests.
const STORAGE: &str = "storage";

/// The access modes, as bits.
const MODES: [&str; 4] = ["ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"];

/// Annotation of a volume: the driver that made it.
/// Source: kubernetes-sigs/sig-storage-lib-external-provisioner:controller/controller.go
/// `annDynamicallyProvisioned`.
pub const PROVISIONED_BY: Str = arcstr::literal!("pv.kubernetes.io/provisioned-by");

/// Annotation of a volume or a claim: a controller chose the other side, not the user.
#[doc(hidden)]
pub const BOUND_BY_CONTROLLER: Str = arcstr::literal!("pv.kubernetes.io/bound-by-controller");

/// Nobody has looked at it yet.
pub const PENDING: Str = arcstr::literal!("Pending");
/// Nobody has it.
pub const AVAILABLE: Str = arcstr::literal!("Available");
/// A claim has it; a claim that has a volume says the same word.
pub const BOUND: Str = arcstr::literal!("Bound");
/// Its claim is gone.
pub const RELEASED: Str = arcstr::literal!("Released");

/// Storage that is there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolume {
    /// Its name and labels.
    pub metadata: ObjectMeta,
    /// What it is.
    pub spec: PersistentVolumeSpec,
    /// Whether somebody has it.
    pub status: PersistentVolumeStatus,
}

/// Whether somebody has a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeStatus {
    /// `Pending`, `Available`, `Bound`, `Released` (its claim is gone, the data is not) or `Failed`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub phase: Str,
    /// Why it is so.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub message: Str,
}

/// What a volume offers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeSpec {
    /// How much it holds.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub capacity: ResourceList,
    /// How it can be mounted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_modes: Vec<Str>,
    /// Its class; empty: none.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub storage_class_name: Str,
    /// The machines that can reach it. Default: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_affinity: Option<VolumeNodeAffinity>,
    /// The claim that it is kept for, or that has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub claim_ref: Option<ClaimReference>,
    /// What becomes of it without its claim: `Retain` or `Delete`. Default: `Retain`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub persistent_volume_reclaim_policy: Str,
    /// `Filesystem` or `Block`. Default: `Filesystem`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_mode: Str,
    /// A path of whatever machine the pod is on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host_path: Option<HostPathVolumeSource>,
    /// A disk of the machines that `nodeAffinity` names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub local: Option<LocalVolumeSource>,
    /// A server beside the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nfs: Option<NfsVolumeSource>,
    /// A disk or share that a driver knows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub csi: Option<Arc<CsiPersistentVolumeSource>>,
}

/// The machines that can reach a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeNodeAffinity {
    /// Unset: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub required: Option<NodeSelector>,
}

/// A claim, as a volume names it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClaimReference {
    /// Its namespace.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub namespace: Str,
    /// Its name.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Its identity, once it has the volume; without one the volume is only kept for it.
    #[serde(skip_serializing_if = "Uid::is_unset")]
    pub uid: Uid,
}

/// Gives each claim a volume of its own, the smallest that fits, those that came first before the
/// others; none where no volume is left. The answer has the order of the claims.
///
/// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
#[must_use]
pub fn match_volumes<'v>(
    claims: &[&PersistentVolumeClaim],
    volumes: &[&'v PersistentVolume],
) -> Vec<Option<&'v PersistentVolume>> {
    let mut free = volumes.to_vec();
    free.sort_by_key(|volume| (size(&volume.spec.capacity), volume.metadata.name.clone()));
    let mut order: Vec<usize> = (0..claims.len()).collect();
    // A volume that is named, or kept for a claim, is nobody else's.
    let is_free_to_choose = |claim: &PersistentVolumeClaim| {
        claim.spec.volume_name.is_empty() && !volumes.iter().any(|own| own.is_kept_for(claim))
    };
    order.sort_by_key(|place| {
        let claim = claims[*place];
        let meta = &claim.metadata;
        (is_free_to_choose(claim), meta.creation_timestamp, meta.key())
    });
    let mut matched = vec![None; claims.len()];
    for place in order {
        let found = free.iter().position(|volume| volume.fits(claims[place]));
        matched[place] = found.map(|found| free.remove(found));
    }
    matched
}

fn size(list: &ResourceList) -> i128 {
    list.get(STORAGE).map_or(0, |size| size.nano)
}

/// The volume that a claim gets of these. Those with the fewest access modes come first, so that nobody
/// takes what others need; among them one that is kept for the claim, or the smallest that fits. A
/// claim that `waits` for its pod gets only what is kept for it.
///
/// Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/index.go `findByClaim`,
/// kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
pub fn best_match<'v>(
    claim: &PersistentVolumeClaim,
    volumes: impl Iterator<Item = &'v Arc<PersistentVolume>>,
    waits: bool,
) -> Option<&'v Arc<PersistentVolume>> {
    let may_go =
        |own: &PersistentVolume| own.is_kept_for(claim) || !waits && own.status.phase == AVAILABLE;
    let fitting =
        volumes.filter(|own| own.fits(claim) && !own.metadata.is_terminating() && may_go(own));
    fitting.min_by_key(|own| {
        let modes = own.modes();
        let rank = (modes.count_ones(), modes, !own.is_kept_for(claim));
        (rank, size(&own.spec.capacity), own.metadata.name.clone())
    })
}

/// The class of attributes that a claim asks for or a volume has; empty: none.
fn attributes(meta: &ObjectMeta) -> &str {
    let said = meta.rest.get("spec").and_then(|spec| spec.get("volumeAttributesClassName"));
    said.and_then(Value::as_str).unwrap_or_default()
}

impl PersistentVolume {
    /// Names a claim in `claimRef`.
    #[doc(hidden)]
    pub fn refer_to(&mut self, claim: &ObjectMeta) {
        let (namespace, name) = (claim.namespace.clone(), claim.name.clone());
        self.spec.claim_ref = Some(ClaimReference { namespace, name, uid: claim.uid });
        let rest = &mut self.metadata.rest;
        let mut spec = rest.get("spec").and_then(Value::as_object).cloned().unwrap_or_default();
        let kind = json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim"});
        spec.insert("claimRef".to_owned(), kind);
        rest.set("spec", Some(Value::Object(spec)));
    }

    /// Gives the volume to a claim, and notes when it was not reserved for that claim.
    ///
    /// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `GetBindVolumeToClaim`.
    #[doc(hidden)]
    pub fn bind_to(&mut self, claim: &PersistentVolumeClaim) {
        if !self.is_kept_for(claim) {
            self.metadata.annotations = self.metadata.annotations.with(BOUND_BY_CONTROLLER, "yes");
        }
        self.refer_to(&claim.metadata);
    }

    /// Whether it is kept for this claim, or this claim has it.
    #[must_use]
    pub fn is_kept_for(&self, claim: &PersistentVolumeClaim) -> bool {
        let (own, meta) = (&self.spec.claim_ref, &claim.metadata);
        own.as_ref().is_some_and(|it| {
            (&it.namespace, &it.name) == (&meta.namespace, &meta.name)
                && (it.uid.is_unset() || it.uid == meta.uid)
        })
    }

    /// Its class; empty: none.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/helpers.go `GetPersistentVolumeClass`.
    #[must_use]
    pub fn class(&self) -> &str {
        self.metadata.annotations.get(&OLD_CLASS).unwrap_or(&self.spec.storage_class_name)
    }

    /// The claim that it belongs to or is kept for.
    #[must_use]
    pub fn claim(&self) -> Option<ObjectKey> {
        let own = self.spec.claim_ref.as_ref()?;
        Some(ObjectKey { namespace: own.namespace.clone(), name: own.name.clone() })
    }

    /// Why it cannot be given to a claim that names it, in Kubernetes' words.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/pv_controller.go
    /// `checkVolumeSatisfyClaim`.
    #[must_use]
    pub fn mismatch(&self, claim: &PersistentVolumeClaim) -> Option<String> {
        let (own, wanted) = (&self.spec, &claim.spec);
        let mode = |mode: &Str| *mode == "Block";
        let why = if self.metadata.is_terminating() {
            return Some(format!("the volume is marked for deletion \"{}\"", self.metadata.name));
        } else if size(&own.capacity) < size(&wanted.resources.requests) {
            "requested PV is too small"
        } else if self.class() != claim.class() {
            "storageClassName does not match"
        } else if attributes(&self.metadata) != attributes(&claim.metadata) {
            "volumeAttributesClassName does not match"
        } else if mode(&own.volume_mode) != mode(&wanted.volume_mode) {
            "incompatible volumeMode"
        } else if !self.has_modes_of(claim) {
            "incompatible accessMode"
        } else {
            return None;
        };
        Some(why.to_owned())
    }

    /// Its access modes, as bits.
    fn modes(&self) -> u8 {
        let has = |(place, mode): (usize, &&str)| {
            u8::from(self.spec.access_modes.iter().any(|own| *own == *mode)) << place
        };
        MODES.iter().enumerate().map(has).sum()
    }

    /// Whether it can be mounted in every way that the claim asks for.
    fn has_modes_of(&self, claim: &PersistentVolumeClaim) -> bool {
        claim.spec.access_modes.iter().all(|mode| self.spec.access_modes.contains(mode))
    }

    /// Whether it is large enough for the claim, and of the kind that it asks for.
    fn suits(&self, claim: &PersistentVolumeClaim) -> bool {
        let (own, wanted) = (&self.spec, &claim.spec);
        let block = |mode: &Str| *mode == "Block";
        block(&own.volume_mode) == block(&wanted.volume_mode)
            && size(&own.capacity) >= size(&wanted.resources.requests)
            && attributes(&self.metadata) == attributes(&claim.metadata)
    }

    /// Whether nobody has it, and it has the class and the labels that the claim asks for.
    fn is_eligible(&self, claim: &PersistentVolumeClaim) -> bool {
        let wanted = &claim.spec;
        let selected = |selector: &LabelSelector| selector.matches(&self.metadata.labels);
        self.spec.claim_ref.is_none()
            && self.class() == claim.class()
            && wanted.selector.as_ref().is_none_or(selected)
    }

    /// Whether the scheduler could give it to a claim that waits for its pod. One that is kept for the
    /// claim need not even have its access modes.
    ///
    /// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
    #[must_use]
    pub fn is_for_waiting(&self, claim: &PersistentVolumeClaim) -> bool {
        let is_kept = self.is_kept_for(claim);
        let is_free = || self.status.phase == AVAILABLE && self.has_modes_of(claim);
        // Most volumes belong to others: that is looked at first.
        (is_kept || self.spec.claim_ref.is_none())
            && self.class() == claim.class()
            && !self.metadata.is_terminating()
            && (is_kept || is_free() && self.is_eligible(claim))
            && self.suits(claim)
    }

    /// Whether a machine can reach it.
    #[must_use]
    pub fn is_near(&self, node: &str, labels: &Labels) -> bool {
        let affinity = self.spec.node_affinity.as_ref().and_then(|own| own.required.as_ref());
        affinity.is_none_or(|required| required.matches(node, labels))
    }

    /// Whether the volume could be given to `claim`. One that is kept for it needs neither its class
    /// nor its labels.
    ///
    /// Whether another one has it already is for [`match_volumes`] to say.
    /// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
    #[must_use]
    pub fn fits(&self, claim: &PersistentVolumeClaim) -> bool {
        let wanted = &claim.spec.volume_name;
        if !wanted.is_empty() {
            return *wanted == self.metadata.name;
        }
        let is_chosen = || self.is_kept_for(claim) || self.is_eligible(claim);
        self.suits(claim) && self.has_modes_of(claim) && is_chosen()
    }
}

impl Describe for PersistentVolume {
    const FACTS: Facts = facts!(
        PersistentVolume,
        "persistentvolumes",
        ["pv"],
        "v1",
        CLUSTER,
        "persistentvolumes",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Capacity", |it, _| {
            it.spec.capacity.get(STORAGE).map_or_else(|| "0".to_owned(), ToString::to_string)
        }),
        Column::new("Access Modes", |it, _| printer_columns::access(&it.spec.access_modes)),
        Column::new("Reclaim Policy", |it, _| it.spec.persistent_volume_reclaim_policy.to_string()),
        Column::new("Status", |it, _| {
            let leaving = it.metadata.is_terminating();
            (if leaving { "Terminating" } else { &it.status.phase }).to_owned()
        }),
        Column::new("Claim", |it, _| it.claim().map(|key| key.to_string()).unwrap_or_default()),
        Column::new("StorageClass", |it, _| it.class().to_owned()),
        Column::new("VolumeAttributesClass", |it, _| {
            let name = it.metadata.rest.at("/spec/volumeAttributesClassName");
            name.and_then(Value::as_str).unwrap_or("<unset>").to_owned()
        }),
        Column::new("Reason", |it, _| {
            let reason = it.metadata.rest.at("/status/reason");
            reason.and_then(Value::as_str).unwrap_or_default().to_owned()
        }),
        Column::AGE,
        Column::wide("VolumeMode", |it, _| printer_columns::or_unset(&it.spec.volume_mode)),
    ];

    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_PersistentVolume`.
    fn complete(this: &mut Arc<Self>) {
        let spec = &this.spec;
        if spec.persistent_volume_reclaim_policy.is_empty() || spec.volume_mode.is_empty() {
            let spec = &mut Arc::make_mut(this).spec;
            if spec.persistent_volume_reclaim_policy.is_empty() {
                spec.persistent_volume_reclaim_policy = arcstr::literal!("Retain");
            }
            if spec.volume_mode.is_empty() {
                spec.volume_mode = arcstr::literal!("Filesystem");
            }
        }
    }

    fn prepare_for_create(&mut self) {
        self.status =
            PersistentVolumeStatus { phase: PENDING, ..PersistentVolumeStatus::default() };
    }

    fn take_status(&mut self, from: &Self) {
        self.status = from.status.clone();
        self.metadata.rest.set("status", from.metadata.rest.get("status").cloned());
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidatePersistentVolumeSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        if self.spec.access_modes.is_empty() {
            errors.push(FieldError::required("spec.accessModes", ""));
        }
        if !self.spec.capacity.contains_key(STORAGE) {
            errors.push(FieldError::required("spec.capacity", ""));
        }
        if self.spec.local.is_some() && self.spec.node_affinity.is_none() {
            let why = "Local volume requires node affinity";
            errors.push(FieldError::required("spec.nodeAffinity", why));
        }
        if let Some(required) =
            self.spec.node_affinity.as_ref().and_then(|own| own.required.as_ref())
        {
            validation::affinity::check_node_selector(
                required,
                "spec.nodeAffinity.required",
                errors,
            );
        }
    }

    /// What it is stays; whose it is changes. Its source is looked at with the other sources.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidatePersistentVolumeUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        let (own, before) = (&self.spec, &stored.spec);
        let why = "field is immutable";
        if own.volume_mode != before.volume_mode {
            errors.push(FieldError::invalid_text("volumeMode", &own.volume_mode, why));
        }
        if before.node_affinity.is_some() && own.node_affinity != before.node_affinity {
            let shown = serde_json::to_string(&own.node_affinity).unwrap_or_default();
            errors.push(FieldError::invalid("nodeAffinity", shown, why));
        }
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }
}

#[cfg(test)]
mod tests;
