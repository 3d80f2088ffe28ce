//! VolumeAttachment: the intended or actual attachment of a volume to a node. CSINode: a node's
//! attach limit.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::meta::{ObjectMeta, Str};
use crate::api::printer_columns::Column;
use crate::api::validation::FieldError;

/// The requested or completed attachment of a volume to a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachment {
    /// Standard object metadata. The name is derived from the volume and the node.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: VolumeAttachmentSpec,
    /// The observed state.
    pub status: VolumeAttachmentStatus,
}

/// The volume to attach and the target node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachmentSpec {
    /// The driver that attaches the volume.
    pub attacher: Str,
    /// The node to attach the volume to.
    pub node_name: Str,
    /// The volume to attach.
    pub source: VolumeAttachmentSource,
}

/// The volume of an attachment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachmentSource {
    /// The name of the PersistentVolume.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub persistent_volume_name: Str,
}

/// The observed state of an attachment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeAttachmentStatus {
    /// Whether the volume is attached.
    pub attached: bool,
}

/// Returns the name of the VolumeAttachment for a volume and node.
///
/// Simplified: upstream hashes the volume handle, the driver and the node name.
/// Source: kubernetes/kubernetes:pkg/volume/csi/csi_attacher.go `getAttachmentName`.
pub fn attachment_name(volume: &str, node: &str) -> Str {
    format!("csi-{volume}-{node}").into()
}

impl Describe for VolumeAttachment {
    const FACTS: KindMetadata = facts!(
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
        Column::new("Attacher", |attachment, _| attachment.spec.attacher.to_string()),
        Column::new("PV", |attachment, _| {
            attachment.spec.source.persistent_volume_name.to_string()
        }),
        Column::new("Node", |attachment, _| attachment.spec.node_name.to_string()),
        Column::new("Attached", |attachment, _| attachment.status.attached.to_string()),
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
        let required = [("spec.attacher", attacher), ("spec.nodeName", node_name)];
        for (path, _) in required.into_iter().filter(|(_, name)| name.is_empty()) {
            errors.push(FieldError::required(path, ""));
        }
        let is_inline = self.metadata.rest.at("/spec/source/inlineVolumeSpec").is_some();
        if is_inline != source.persistent_volume_name.is_empty() {
            let detail = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
            errors.push(FieldError::required("spec.source", detail));
        }
    }
}

/// Information about the CSI drivers on a node.
///
/// Simplified: kubelets do not create these objects. A node without one has no attach limit.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CSINode {
    /// Standard object metadata. A CSINode has the same name as its node.
    pub metadata: ObjectMeta,
    /// The drivers installed on the node.
    pub spec: CSINodeSpec,
}

/// The CSI drivers installed on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CSINodeSpec {
    /// One entry for each driver.
    pub drivers: Vec<CSINodeDriver>,
}

/// A CSI driver installed on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CSINodeDriver {
    /// The name of the driver.
    pub name: Str,
    /// The driver's volume limit on the node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allocatable: Option<VolumeNodeResources>,
}

/// The volume limit of a driver on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeNodeResources {
    /// The maximum number of volumes. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
}

impl Describe for CSINode {
    const FACTS: KindMetadata = facts!(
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
        Column::new("Drivers", |node, _| node.spec.drivers.len().to_string()),
        Column::AGE,
    ];

    /// Source: kubernetes/kubernetes:pkg/apis/storage/validation/validation.go `validateCSINodeDriver`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let drivers = &self.spec.drivers;
        for (index, driver) in drivers.iter().enumerate() {
            let path = format!("spec.drivers[{index}].name");
            if driver.name.is_empty() {
                errors.push(FieldError::required(path, ""));
            } else if drivers[..index].iter().any(|other| other.name == driver.name) {
                errors.push(FieldError::duplicate(path, &driver.name));
            }
        }
    }
}
