//! PersistentVolumeClaim: a request for storage that outlives its pods.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::persistent_volume::{BOUND, PENDING};
use crate::api::pod::ResourceRequirements;
use crate::api::printer_columns::{self, Column};
use crate::api::quantity::ResourceList;
use crate::api::validation::FieldError;

/// What is asked for.
const STORAGE: Str = arcstr::literal!("storage");

/// The node that the scheduler has chosen for the first pod of a claim: the volume is to be there.
pub const SELECTED_NODE: Str = arcstr::literal!("volume.kubernetes.io/selected-node");
/// Who is to make the volume of a claim.
pub const PROVISIONER: Str = arcstr::literal!("volume.kubernetes.io/storage-provisioner");
/// The annotation that named the class of a claim or volume before `storageClassName` did. Where both are
/// there, the annotation counts.
pub const OLD_CLASS: Str = arcstr::literal!("volume.beta.kubernetes.io/storage-class");
/// The claim was bound once; it is never bound again.
pub const BIND_COMPLETED: Str = arcstr::literal!("pv.kubernetes.io/bind-completed");

/// A wish for storage that pods can mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaim {
    /// The name that pods carry in `claimName`.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: PersistentVolumeClaimSpec,
    /// What it got.
    pub status: PersistentVolumeClaimStatus,
}

/// What a claim got.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaimStatus {
    /// `Pending`, `Bound` or `Lost`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub phase: Str,
    /// How the volume can be mounted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_modes: Vec<Str>,
    /// How much the volume holds.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub capacity: ResourceList,
}

/// What a claim wants.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaimSpec {
    /// `ReadWriteOnce`, `ReadOnlyMany`, `ReadWriteMany`, `ReadWriteOncePod`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_modes: Vec<Str>,
    /// Which volumes, by their labels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// How much.
    pub resources: ResourceRequirements,
    /// The volume, once or where it is known.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_name: Str,
    /// Who makes the volume. Unset: the cluster's default class; empty: nobody.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub storage_class_name: Option<Str>,
    /// `Filesystem` or `Block`. Default: `Filesystem`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_mode: Str,
}

/// The class that a template of claims names, if it says anything of one.
#[must_use]
pub fn class_of_template(template: &Value) -> Option<&str> {
    let annotations = template.pointer("/metadata/annotations");
    let old = annotations.and_then(|own| own.get(OLD_CLASS.as_str()));
    old.or_else(|| template.pointer("/spec/storageClassName"))?.as_str()
}

impl PersistentVolumeClaim {
    /// Whether it has its volume.
    #[must_use]
    pub fn is_bound(&self) -> bool {
        !self.spec.volume_name.is_empty() && self.status.phase == BOUND
    }

    /// Whether its binding is complete. Its status says so a little later.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go
    /// `isPVCFullyBound`.
    #[must_use]
    pub fn is_fully_bound(&self) -> bool {
        let is_complete = self.metadata.annotations.get(&BIND_COMPLETED).is_some();
        self.is_bound() || is_complete && !self.spec.volume_name.is_empty()
    }

    /// The class; empty: none.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/helpers.go `GetPersistentVolumeClaimClass`.
    #[must_use]
    pub fn class(&self) -> &str {
        let old = self.metadata.annotations.get(&OLD_CLASS);
        old.or(self.spec.storage_class_name.as_ref()).map_or("", Str::as_str)
    }

    /// Whether it says anything of its class; else it gets the cluster's default one.
    #[must_use]
    pub fn names_class(&self) -> bool {
        self.spec.storage_class_name.is_some()
            || self.metadata.annotations.get(&OLD_CLASS).is_some()
    }

    /// Whether machines can share it: any mode but those of one machine.
    #[must_use]
    pub fn is_shared(&self) -> bool {
        self.spec.access_modes.iter().any(|mode| mode.ends_with("Many"))
    }
}

impl Describe for PersistentVolumeClaim {
    const FACTS: Facts = facts!(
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
        Column::new("Status", |it, _| {
            let leaving = it.metadata.is_terminating();
            (if leaving { "Terminating" } else { &it.status.phase }).to_owned()
        }),
        Column::new("Volume", |it, _| it.spec.volume_name.to_string()),
        Column::new("Capacity", |it, _| match it.status.capacity.get(&STORAGE) {
            _ if it.spec.volume_name.is_empty() => String::new(),
            Some(size) => size.to_string(),
            None => "0".to_owned(),
        }),
        Column::new("Access Modes", |it, _| match it.spec.volume_name.as_str() {
            "" => String::new(),
            _ => printer_columns::access(&it.status.access_modes),
        }),
        Column::new("StorageClass", |it, _| it.class().to_owned()),
        Column::new("VolumeAttributesClass", |it, _| {
            let name = it.metadata.rest.at("/spec/volumeAttributesClassName");
            name.and_then(Value::as_str).unwrap_or("<unset>").to_owned()
        }),
        Column::AGE,
        Column::wide("VolumeMode", |it, _| printer_columns::or_unset(&it.spec.volume_mode)),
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
            let why = "at least 1 access mode is required";
            errors.push(FieldError::required("spec.accessModes", why));
        }
        if !self.spec.resources.requests.contains_key(&STORAGE) {
            errors.push(FieldError::required("spec.resources[storage]", ""));
        }
    }

    /// What a claim wants is settled once it is made, but for its size, which may grow once it has a
    /// volume.
    ///
    /// Source: the same file, `ValidatePersistentVolumeClaimUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        let size = |claim: &Self| claim.spec.resources.requests.get(&STORAGE).copied();
        let old_class = |claim: &Self| claim.metadata.annotations.get(&OLD_CLASS).cloned();
        // It may be replaced by the field, if that names the same class.
        if old_class(self) != old_class(stored) && self.class() != stored.class() {
            let path = format!("metadata.annotations.{OLD_CLASS}");
            let value = old_class(self).unwrap_or_default();
            errors.push(FieldError::invalid_text(path, &value, "field is immutable"));
        }
        let mut settled = self.spec.clone();
        settled.resources = stored.spec.resources.clone();
        if stored.spec.volume_name.is_empty() {
            settled.volume_name = Str::new();
        }
        if stored.spec.storage_class_name.is_none() {
            settled.storage_class_name = None;
        }
        let grows = size(self) != size(stored);
        if settled != stored.spec || grows && !stored.is_bound() {
            let why = "spec is immutable after creation except resources.requests and \
                       volumeAttributesClassName for bound claims";
            errors.push(FieldError::forbidden("spec", why));
        } else if size(self).map(|own| own.nano) < size(stored).map(|own| own.nano) {
            let why = "field can not be less than status.capacity";
            errors.push(FieldError::forbidden("spec.resources.requests.storage", why));
        }
    }
}
