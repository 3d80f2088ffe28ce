//! VolumeAttachment: the intended or actual attachment of a volume to a node. CSINode: a node's
//! attach limit.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::meta::{ObjectMeta, Str};
use crate::api::printer_columns::Column;
use crate::api::validation::FieldError;

/// A disk is to be attached to a machine, or is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachment {
    /// Its name, which follows from disk, driver and machine.
    pub metadata: ObjectMeta,
    /// What is to be attached where.
    pub spec: VolumeAttachmentSpec,
    /// Whether it is.
    pub status: VolumeAttachmentStatus,
}

/// What is to be attached where.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachmentSpec {
    /// The driver that does it.
    pub attacher: Str,
    /// The machine.
    pub node_name: Str,
    /// The disk.
    pub source: VolumeAttachmentSource,
}

/// A disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachmentSource {
    /// Its PersistentVolume.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub persistent_volume_name: Str,
}

/// Whether a disk is attached.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachmentStatus {
    /// Whether it is.
    pub attached: bool,
}

/// The name of the attachment of a volume to a machine.
///
/// Simplified: upstream takes a hash of the driver's handle, the driver and the machine.
/// Source: kubernetes/kubernetes:pkg/volume/csi/csi_attacher.go `getAttachmentName`.
#[must_use]
pub fn name_of(volume: &str, node: &str) -> Str {
    format!("csi-{volume}-{node}").into()
}

impl Describe for VolumeAttachment {
    const FACTS: Facts = facts!(
        VolumeAttachment,
        "volumeattachments",
        [],
        "storage.k8s.io/v1",
        CLUSTER,
        "volumeattachments",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Attacher", |it, _| it.spec.attacher.to_string()),
        Column::new("PV", |it, _| it.spec.source.persistent_volume_name.to_string()),
        Column::new("Node", |it, _| it.spec.node_name.to_string()),
        Column::new("Attached", |it, _| it.status.attached.to_string()),
        Column::AGE,
    ];

    fn take_status(&mut self, from: &Self) {
        self.status = from.status.clone();
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    /// Source: kubernetes/kubernetes:pkg/apis/storage/validation/validation.go
    /// `validateVolumeAttachmentSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let VolumeAttachmentSpec { attacher, node_name, source } = &self.spec;
        let named = [("spec.attacher", attacher), ("spec.nodeName", node_name)];
        for (path, _) in named.into_iter().filter(|(_, name)| name.is_empty()) {
            errors.push(FieldError::required(path, ""));
        }
        let is_inline = self.metadata.rest.at("/spec/source/inlineVolumeSpec").is_some();
        if is_inline != source.persistent_volume_name.is_empty() {
            let why = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
            errors.push(FieldError::required("spec.source", why));
        }
    }
}

/// What the storage drivers of a machine say of it.
///
/// Simplified: only those that somebody writes are there; a kubelet makes none. Without one, as many
/// disks as one likes can be attached.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CSINode {
    /// Its name is that of the machine.
    pub metadata: ObjectMeta,
    /// What the drivers say.
    pub spec: CSINodeSpec,
}

/// What the drivers of a machine say.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CSINodeSpec {
    /// One for each driver.
    pub drivers: Vec<CSINodeDriver>,
}

/// What one driver says of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CSINodeDriver {
    /// The driver.
    pub name: Str,
    /// How much of it the machine bears.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allocatable: Option<VolumeNodeResources>,
}

/// How much a machine bears.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeNodeResources {
    /// The most disks. Default: no bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
}

impl Describe for CSINode {
    const FACTS: Facts = facts!(
        CSINode,
        "csinodes",
        [],
        "storage.k8s.io/v1",
        CLUSTER,
        "csinodes",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Drivers", |it, _| it.spec.drivers.len().to_string()),
        Column::AGE,
    ];

    /// Source: kubernetes/kubernetes:pkg/apis/storage/validation/validation.go `validateCSINodeDriver`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let drivers = &self.spec.drivers;
        for (place, driver) in drivers.iter().enumerate() {
            let path = format!("spec.drivers[{place}].name");
            if driver.name.is_empty() {
                errors.push(FieldError::required(path, ""));
            } else if drivers[..place].iter().any(|other| other.name == driver.name) {
                errors.push(FieldError::duplicate(path, &driver.name));
            }
        }
    }
}
