//! The PersistentVolume type, which represents provisioned storage, and the logic that matches volumes to
//! claims.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::{LabelSelector, Labels};
use crate::api::meta::{ObjectKey, ObjectMeta, Str, Uid};
use crate::api::persistent_volume_claim::{BETA_CLASS_ANNOTATION, PersistentVolumeClaim};
use crate::api::pod::NodeSelector;
use crate::api::printer_columns::{self, Column};
use crate::api::quantity::ResourceList;
use crate::api::validation::{self, FieldError};
use crate::api::volume_source::{
    CsiPersistentVolumeSource, HostPathVolumeSource, LocalVolumeSource, NfsVolumeSource,
};
use crate::kernel::StableSort as _;

/// The resource name in capacities and requests.
const STORAGE: &str = "storage";

/// The volume access modes. A mode's index in this array is its bit position in a set of modes.
const ACCESS_MODES: [&str; 4] =
    ["ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"];

/// The annotation that records which provisioner created a volume.
/// Source: kubernetes-sigs/sig-storage-lib-external-provisioner:controller/controller.go
/// `annDynamicallyProvisioned`.
pub const PROVISIONED_BY: Str = arcstr::literal!("pv.kubernetes.io/provisioned-by");

/// The annotation that indicates that a volume or claim was bound by a controller rather than by the user.
pub const BOUND_BY_CONTROLLER: Str = arcstr::literal!("pv.kubernetes.io/bound-by-controller");

/// The phase of a new volume or claim.
pub const PENDING: Str = arcstr::literal!("Pending");
/// The phase of a volume that is not bound.
pub const AVAILABLE: Str = arcstr::literal!("Available");
/// The phase of a bound volume or claim.
pub const BOUND: Str = arcstr::literal!("Bound");
/// The phase of a volume whose claim was deleted.
pub const RELEASED: Str = arcstr::literal!("Released");

/// A piece of provisioned storage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolume {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: PersistentVolumeSpec,
    /// The observed state.
    pub status: PersistentVolumeStatus,
}

/// The observed state of a PersistentVolume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeStatus {
    /// `Pending`, `Available`, `Bound`, `Released` (claim deleted, data kept) or `Failed`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub phase: Str,
    /// A human-readable explanation of the phase.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub message: Str,
}

/// The desired state of a PersistentVolume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeSpec {
    /// The size of the volume.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub capacity: ResourceList,
    /// The supported access modes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_modes: Vec<Str>,
    /// The storage class, or empty for none.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub storage_class_name: Str,
    /// The nodes that can access the volume. Default: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_affinity: Option<VolumeNodeAffinity>,
    /// The claim that the volume is bound to or reserved for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub claim_ref: Option<ClaimReference>,
    /// The action when the claim is deleted: `Retain` or `Delete`. Default: `Retain`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub persistent_volume_reclaim_policy: Str,
    /// `Filesystem` or `Block`. Default: `Filesystem`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_mode: Str,
    /// A path on the node where the pod runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host_path: Option<HostPathVolumeSource>,
    /// Local storage on the nodes selected by `nodeAffinity`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub local: Option<LocalVolumeSource>,
    /// An NFS share outside the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub nfs: Option<NfsVolumeSource>,
    /// A volume managed by a CSI driver.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub csi: Option<Arc<CsiPersistentVolumeSource>>,
}

/// The nodes that can access a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeNodeAffinity {
    /// The selector that nodes must match. Unset matches all nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub required: Option<NodeSelector>,
}

/// A volume's reference to a claim.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClaimReference {
    /// The namespace of the claim.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub namespace: Str,
    /// The name of the claim.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// The UID of the claim. If unset, the volume is reserved but not yet bound.
    #[serde(skip_serializing_if = "Uid::is_unset")]
    pub uid: Uid,
}

/// Assigns each claim the smallest free volume that fits, oldest claims first. Results are in the order of
/// `claims`, with `None` for unmatched ones.
///
/// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
pub fn match_claims_to_volumes<'v>(
    claims: &[&PersistentVolumeClaim],
    volumes: &[&'v PersistentVolume],
) -> Vec<Option<&'v PersistentVolume>> {
    let mut free = volumes.to_vec();
    free.stable_sort_by_key(|volume| {
        (storage_size(&volume.spec.capacity), volume.metadata.name.clone())
    });
    let mut order: Vec<usize> = (0..claims.len()).collect();
    // Match pre-bound claims first, so that no other claim takes their volumes.
    let is_unreserved = |claim: &PersistentVolumeClaim| {
        claim.spec.volume_name.is_empty() && !volumes.iter().any(|pv| pv.is_kept_for(claim))
    };
    order.stable_sort_by_key(|index| {
        let claim = claims[*index];
        let meta = &claim.metadata;
        (is_unreserved(claim), meta.creation_timestamp, meta.key())
    });
    let mut matched = vec![None; claims.len()];
    for index in order {
        let found = free.iter().position(|volume| volume.fits(claims[index]));
        matched[index] = found.map(|found| free.remove(found));
    }
    matched
}

fn storage_size(list: &ResourceList) -> i128 {
    list.get(STORAGE).map_or(0, |size| size.nano)
}

/// Selects the best volume for a claim. Volumes with the fewest access modes are preferred, so that more
/// flexible ones remain for other claims. Ties go to a reserved volume, and then to the smallest. If
/// `delay_binding` is true, only reserved volumes match.
///
/// Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/index.go `findByClaim`,
/// kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
pub fn find_best_volume<'v>(
    claim: &PersistentVolumeClaim,
    volumes: impl Iterator<Item = &'v Arc<PersistentVolume>>,
    delay_binding: bool,
) -> Option<&'v Arc<PersistentVolume>> {
    let can_bind = |pv: &PersistentVolume| {
        pv.is_kept_for(claim) || !delay_binding && pv.status.phase == AVAILABLE
    };
    let candidates =
        volumes.filter(|pv| pv.fits(claim) && !pv.metadata.is_terminating() && can_bind(pv));
    candidates.min_by_key(|pv| {
        let modes = pv.access_mode_bits();
        let rank = (modes.count_ones(), modes, !pv.is_kept_for(claim));
        (rank, storage_size(&pv.spec.capacity), pv.metadata.name.clone())
    })
}

/// Returns the `volumeAttributesClassName` of a claim or volume, or an empty string.
fn attributes_class(meta: &ObjectMeta) -> &str {
    let name = meta.rest.get("spec").and_then(|spec| spec.get("volumeAttributesClassName"));
    name.and_then(Value::as_str).unwrap_or_default()
}

impl PersistentVolume {
    #[doc(hidden)]
    pub fn set_claim_ref(&mut self, claim: &ObjectMeta) {
        let (namespace, name) = (claim.namespace.clone(), claim.name.clone());
        self.spec.claim_ref = Some(ClaimReference { namespace, name, uid: claim.uid });
        let rest = &mut self.metadata.rest;
        let mut spec = rest.get("spec").and_then(Value::as_object).cloned().unwrap_or_default();
        let kind = json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim"});
        spec.insert("claimRef".to_owned(), kind);
        rest.set("spec", Some(Value::Object(spec)));
    }

    /// Binds the volume to a claim. Sets `bound-by-controller` unless it was reserved for that claim.
    ///
    /// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `GetBindVolumeToClaim`.
    #[doc(hidden)]
    pub fn bind_to(&mut self, claim: &PersistentVolumeClaim) {
        if !self.is_kept_for(claim) {
            self.metadata.annotations = self.metadata.annotations.with(BOUND_BY_CONTROLLER, "yes");
        }
        self.set_claim_ref(&claim.metadata);
    }

    /// Whether the volume is bound to or reserved for `claim`.
    pub fn is_kept_for(&self, claim: &PersistentVolumeClaim) -> bool {
        let (claim_ref, meta) = (&self.spec.claim_ref, &claim.metadata);
        claim_ref.as_ref().is_some_and(|target| {
            (&target.namespace, &target.name) == (&meta.namespace, &meta.name)
                && (target.uid.is_unset() || target.uid == meta.uid)
        })
    }

    /// Returns the storage class, or an empty string.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/helpers.go `GetPersistentVolumeClass`.
    pub fn class(&self) -> &str {
        self.metadata
            .annotations
            .get(&BETA_CLASS_ANNOTATION)
            .unwrap_or(&self.spec.storage_class_name)
    }

    /// Returns the claim that the volume is bound to or reserved for.
    pub fn claim(&self) -> Option<ObjectKey> {
        let claim_ref = self.spec.claim_ref.as_ref()?;
        Some(ObjectKey { namespace: claim_ref.namespace.clone(), name: claim_ref.name.clone() })
    }

    /// Returns the Kubernetes error message if the volume does not satisfy a claim that requests it by name.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/volume/persistentvolume/pv_controller.go
    /// `checkVolumeSatisfyClaim`.
    pub fn mismatch(&self, claim: &PersistentVolumeClaim) -> Option<String> {
        let (spec, request) = (&self.spec, &claim.spec);
        let mode = |mode: &Str| *mode == "Block";
        let detail = if self.metadata.is_terminating() {
            return Some(format!("the volume is marked for deletion \"{}\"", self.metadata.name));
        } else if storage_size(&spec.capacity) < storage_size(&request.resources.requests) {
            "requested PV is too small"
        } else if self.class() != claim.class() {
            "storageClassName does not match"
        } else if attributes_class(&self.metadata) != attributes_class(&claim.metadata) {
            "volumeAttributesClassName does not match"
        } else if mode(&spec.volume_mode) != mode(&request.volume_mode) {
            "incompatible volumeMode"
        } else if !self.has_access_modes_for(claim) {
            "incompatible accessMode"
        } else {
            return None;
        };
        Some(detail.to_owned())
    }

    fn access_mode_bits(&self) -> u8 {
        let mode_bit = |(index, mode): (usize, &&str)| {
            u8::from(self.spec.access_modes.iter().any(|name| *name == *mode)) << index
        };
        ACCESS_MODES.iter().enumerate().map(mode_bit).sum()
    }

    fn has_access_modes_for(&self, claim: &PersistentVolumeClaim) -> bool {
        claim.spec.access_modes.iter().all(|mode| self.spec.access_modes.contains(mode))
    }

    /// Checks the size, the volume mode and the attributes class.
    fn satisfies_size_and_mode(&self, claim: &PersistentVolumeClaim) -> bool {
        let (spec, request) = (&self.spec, &claim.spec);
        let block = |mode: &Str| *mode == "Block";
        block(&spec.volume_mode) == block(&request.volume_mode)
            && storage_size(&spec.capacity) >= storage_size(&request.resources.requests)
            && attributes_class(&self.metadata) == attributes_class(&claim.metadata)
    }

    /// Whether the volume is unclaimed and matches the claim's class and selector.
    fn is_eligible_for_claim(&self, claim: &PersistentVolumeClaim) -> bool {
        let request = &claim.spec;
        let selected = |selector: &LabelSelector| selector.matches(&self.metadata.labels);
        self.spec.claim_ref.is_none()
            && self.class() == claim.class()
            && request.selector.as_ref().is_none_or(selected)
    }

    /// Whether the scheduler can bind the volume to a `WaitForFirstConsumer` claim. Access modes are not
    /// checked for a reserved volume.
    ///
    /// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
    pub fn is_for_waiting(&self, claim: &PersistentVolumeClaim) -> bool {
        let is_reserved = self.is_kept_for(claim);
        let is_free = || self.status.phase == AVAILABLE && self.has_access_modes_for(claim);
        // Most volumes belong to other claims, so check that first.
        (is_reserved || self.spec.claim_ref.is_none())
            && self.class() == claim.class()
            && !self.metadata.is_terminating()
            && (is_reserved || is_free() && self.is_eligible_for_claim(claim))
            && self.satisfies_size_and_mode(claim)
    }

    /// Whether a node can access the volume.
    pub fn is_near(&self, node: &str, labels: &Labels) -> bool {
        let affinity =
            self.spec.node_affinity.as_ref().and_then(|affinity| affinity.required.as_ref());
        affinity.is_none_or(|required| required.matches(node, labels))
    }

    /// Whether the volume can be bound to `claim`. Class and labels are not checked for a reserved volume.
    ///
    /// [`match_claims_to_volumes`] resolves conflicts between claims.
    /// Source: kubernetes/component-helpers:storage/volume/pv_helpers.go `FindMatchingVolume`.
    pub fn fits(&self, claim: &PersistentVolumeClaim) -> bool {
        let name = &claim.spec.volume_name;
        if !name.is_empty() {
            return *name == self.metadata.name;
        }
        let is_candidate = || self.is_kept_for(claim) || self.is_eligible_for_claim(claim);
        self.satisfies_size_and_mode(claim) && self.has_access_modes_for(claim) && is_candidate()
    }
}

impl Describe for PersistentVolume {
    const FACTS: KindMetadata = facts!(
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
        Column::new("Capacity", |pv, _| {
            pv.spec.capacity.get(STORAGE).map_or_else(|| "0".to_owned(), ToString::to_string)
        }),
        Column::new("Access Modes", |pv, _| {
            printer_columns::format_access_modes(&pv.spec.access_modes)
        }),
        Column::new("Reclaim Policy", |pv, _| pv.spec.persistent_volume_reclaim_policy.to_string()),
        Column::new("Status", |pv, _| {
            let terminating = pv.metadata.is_terminating();
            (if terminating { "Terminating" } else { &pv.status.phase }).to_owned()
        }),
        Column::new("Claim", |pv, _| pv.claim().map(|key| key.to_string()).unwrap_or_default()),
        Column::new("StorageClass", |pv, _| pv.class().to_owned()),
        Column::new("VolumeAttributesClass", |pv, _| {
            let name = pv.metadata.rest.at("/spec/volumeAttributesClassName");
            name.and_then(Value::as_str).unwrap_or("<unset>").to_owned()
        }),
        Column::new("Reason", |pv, _| {
            let reason = pv.metadata.rest.at("/status/reason");
            reason.and_then(Value::as_str).unwrap_or_default().to_owned()
        }),
        Column::AGE,
        Column::wide("VolumeMode", |pv, _| printer_columns::or_unset(&pv.spec.volume_mode)),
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
            let detail = "Local volume requires node affinity";
            errors.push(FieldError::required("spec.nodeAffinity", detail));
        }
        if let Some(required) =
            self.spec.node_affinity.as_ref().and_then(|affinity| affinity.required.as_ref())
        {
            validation::pods::affinity::check_node_selector(
                required,
                "spec.nodeAffinity.required",
                errors,
            );
        }
    }

    /// The volume mode and node affinity are immutable. The volume source is validated separately.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidatePersistentVolumeUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        let (spec, before) = (&self.spec, &stored.spec);
        let detail = "field is immutable";
        if spec.volume_mode != before.volume_mode {
            errors.push(FieldError::invalid_text("volumeMode", &spec.volume_mode, detail));
        }
        if before.node_affinity.is_some() && spec.node_affinity != before.node_affinity {
            let json = serde_json::to_string(&spec.node_affinity).unwrap_or_default();
            errors.push(FieldError::invalid("nodeAffinity", json, detail));
        }
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }
}

#[cfg(test)]
mod tests;
