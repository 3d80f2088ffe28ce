//! PersistentVolumeClaim: a request for storage that outlives its pods.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::persistent_volume::{BOUND, PENDING};
use crate::api::pod::ResourceRequirements;
use crate::api::printer_columns::{self, Column};
use crate::api::quantity::ResourceList;
use crate::api::validation::FieldError;

const STORAGE: Str = arcstr::literal!("storage");

/// The annotation with the node that the scheduler selected for provisioning a claim's volume.
pub const SELECTED_NODE: Str = arcstr::literal!("volume.kubernetes.io/selected-node");
/// The annotation that names the provisioner of a claim.
pub const PROVISIONER: Str = arcstr::literal!("volume.kubernetes.io/storage-provisioner");
/// The legacy storage class annotation. It takes precedence over `storageClassName`.
pub const BETA_CLASS_ANNOTATION: Str = arcstr::literal!("volume.beta.kubernetes.io/storage-class");
/// The annotation that indicates that a claim's binding is complete. Such a claim is never bound again.
pub const BIND_COMPLETED: Str = arcstr::literal!("pv.kubernetes.io/bind-completed");

/// A request for storage that pods can mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaim {
    /// Standard object metadata. Pods use this claim by setting `claimName` to its name.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: PersistentVolumeClaimSpec,
    /// The observed state.
    pub status: PersistentVolumeClaimStatus,
}

/// The observed state of a claim.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaimStatus {
    /// `Pending`, `Bound` or `Lost`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub phase: Str,
    /// The access modes of the bound volume.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_modes: Vec<Str>,
    /// The capacity of the bound volume.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub capacity: ResourceList,
}

/// The desired state of a claim.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaimSpec {
    /// `ReadWriteOnce`, `ReadOnlyMany`, `ReadWriteMany`, `ReadWriteOncePod`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_modes: Vec<Str>,
    /// Selects eligible volumes by label.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// The requested amount of storage.
    pub resources: ResourceRequirements,
    /// The name of the bound or requested volume.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_name: Str,
    /// The storage class. Unset means the default class, and empty means no class.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storage_class_name: Option<Str>,
    /// `Filesystem` or `Block`. Default: `Filesystem`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_mode: Str,
}

/// Returns the storage class of a claim template, if it sets one.
pub fn template_storage_class(template: &Value) -> Option<&str> {
    let annotations = template.pointer("/metadata/annotations");
    let old = annotations.and_then(|map| map.get(BETA_CLASS_ANNOTATION.as_str()));
    old.or_else(|| template.pointer("/spec/storageClassName"))?.as_str()
}

impl PersistentVolumeClaim {
    /// Whether the claim is bound to a volume.
    pub fn is_bound(&self) -> bool {
        !self.spec.volume_name.is_empty() && self.status.phase == BOUND
    }

    /// Whether binding is complete, even if the status is not updated yet.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go
    /// `isPVCFullyBound`.
    pub fn is_fully_bound(&self) -> bool {
        let is_complete = self.metadata.annotations.get(&BIND_COMPLETED).is_some();
        self.is_bound() || is_complete && !self.spec.volume_name.is_empty()
    }

    /// Returns the storage class, or an empty string.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/helpers.go `GetPersistentVolumeClaimClass`.
    pub fn class(&self) -> &str {
        let old = self.metadata.annotations.get(&BETA_CLASS_ANNOTATION);
        old.or(self.spec.storage_class_name.as_ref()).map_or("", Str::as_str)
    }

    /// Whether the claim sets a storage class. If not, it gets the default class.
    pub fn names_class(&self) -> bool {
        self.spec.storage_class_name.is_some()
            || self.metadata.annotations.get(&BETA_CLASS_ANNOTATION).is_some()
    }

    /// Whether an access mode allows mounting on several nodes.
    pub fn is_shared(&self) -> bool {
        self.spec.access_modes.iter().any(|mode| mode.ends_with("Many"))
    }
}

impl Describe for PersistentVolumeClaim {
    const FACTS: KindMetadata = facts!(
        PersistentVolumeClaim,
        "persistentvolumeclaims",
        ["pvc"],
        "v1",
        NAMESPACED,
        "persistentvolumeclaims",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Status", |pvc, _| {
            let terminating = pvc.metadata.is_terminating();
            (if terminating { "Terminating" } else { &pvc.status.phase }).to_owned()
        }),
        Column::new("Volume", |pvc, _| pvc.spec.volume_name.to_string()),
        Column::new("Capacity", |pvc, _| match pvc.status.capacity.get(&STORAGE) {
            _ if pvc.spec.volume_name.is_empty() => String::new(),
            Some(size) => size.to_string(),
            None => "0".to_owned(),
        }),
        Column::new("Access Modes", |pvc, _| match pvc.spec.volume_name.as_str() {
            "" => String::new(),
            _ => printer_columns::format_access_modes(&pvc.status.access_modes),
        }),
        Column::new("StorageClass", |pvc, _| pvc.class().to_owned()),
        Column::new("VolumeAttributesClass", |pvc, _| {
            let name = pvc.metadata.rest.at("/spec/volumeAttributesClassName");
            name.and_then(Value::as_str).unwrap_or("<unset>").to_owned()
        }),
        Column::AGE,
        Column::wide("VolumeMode", |pvc, _| printer_columns::or_unset(&pvc.spec.volume_mode)),
    ];

    fn complete(this: &mut Arc<Self>) {
        if this.spec.volume_mode.is_empty() {
            Arc::make_mut(this).spec.volume_mode = arcstr::literal!("Filesystem");
        }
    }

    fn prepare_for_create(&mut self) {
        self.status = PersistentVolumeClaimStatus {
            phase: PENDING,
            ..PersistentVolumeClaimStatus::default()
        };
    }

    fn take_status(&mut self, from: &Self) {
        self.status = from.status.clone();
        self.metadata.rest.set("status", from.metadata.rest.get("status").cloned());
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidatePersistentVolumeClaimSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        if self.spec.access_modes.is_empty() {
            let detail = "at least 1 access mode is required";
            errors.push(FieldError::required("spec.accessModes", detail));
        }
        if !self.spec.resources.requests.contains_key(&STORAGE) {
            errors.push(FieldError::required("spec.resources[storage]", ""));
        }
    }

    /// The spec is immutable, except that a bound claim can grow.
    ///
    /// Source: the same file, `ValidatePersistentVolumeClaimUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        let size = |claim: &Self| claim.spec.resources.requests.get(&STORAGE).copied();
        let old_class =
            |claim: &Self| claim.metadata.annotations.get(&BETA_CLASS_ANNOTATION).cloned();
        // The annotation may be replaced by `storageClassName` with the same value.
        if old_class(self) != old_class(stored) && self.class() != stored.class() {
            let path = format!("metadata.annotations.{BETA_CLASS_ANNOTATION}");
            let value = old_class(self).unwrap_or_default();
            errors.push(FieldError::invalid_text(path, &value, "field is immutable"));
        }
        let mut masked = self.spec.clone();
        masked.resources = stored.spec.resources.clone();
        if stored.spec.volume_name.is_empty() {
            masked.volume_name = Str::new();
        }
        if stored.spec.storage_class_name.is_none() {
            masked.storage_class_name = None;
        }
        let resized = size(self) != size(stored);
        if masked != stored.spec || resized && !stored.is_bound() {
            let detail = "spec is immutable after creation except resources.requests and \
                       volumeAttributesClassName for bound claims";
            errors.push(FieldError::forbidden("spec", detail));
        } else if size(self).map(|amount| amount.nano) < size(stored).map(|amount| amount.nano) {
            let detail = "field can not be less than status.capacity";
            errors.push(FieldError::forbidden("spec.resources.requests.storage", detail));
        }
        if self.spec.volume_mode != stored.spec.volume_mode {
            errors.push(FieldError::invalid_text(
                "volumeMode",
                &self.spec.volume_mode,
                "field is immutable",
            ));
        }
    }
}
