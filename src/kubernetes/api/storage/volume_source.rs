//! Persistent volume sources: node-local storage, file servers and attachable disks.
//!
//! The source determines what happens to the data when a pod moves or a node fails.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::meta::Str;
use crate::api::persistent_volume::PersistentVolume;

/// A path on the node's file system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HostPathVolumeSource {
    /// The path on the node.
    pub path: Str,
    /// The required type of the path. Empty means no check.
    #[serde(rename = "type", skip_serializing_if = "Str::is_empty")]
    pub kind: Str,
}

/// A disk or directory on a specific node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LocalVolumeSource {
    /// The path on the node.
    pub path: Str,
}

/// An NFS share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NfsVolumeSource {
    /// The address of the NFS server.
    pub server: Str,
    /// The exported path.
    pub path: Str,
}

/// A volume managed by a CSI driver.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CsiPersistentVolumeSource {
    /// The name of the driver.
    pub driver: Str,
    /// The driver's ID for the volume.
    pub volume_handle: Str,
}

/// Where a volume's data is stored.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum StorageMedium {
    /// The data is stored at this path on the node where the pod runs.
    Machine(Str),
    /// The data is stored on a file server that all nodes can reach.
    Server(Str),
    /// The data is stored on a disk that must be attached to the node.
    Disk {
        /// The driver that attaches the disk.
        driver: Str,
        /// The driver's ID for the disk.
        handle: Str,
    },
}

/// In-tree volume sources: the source field, its ID field, the CSI driver that replaces it, and whether it is
/// an attachable disk.
///
/// Source: kubernetes/csi-translation-lib:plugins.
const IN_TREE_SOURCES: [(&str, &str, &str, bool); 6] = [
    ("awsElasticBlockStore", "volumeID", "ebs.csi.aws.com", true),
    ("azureDisk", "diskURI", "disk.csi.azure.com", true),
    ("azureFile", "shareName", "file.csi.azure.com", false),
    ("cinder", "volumeID", "cinder.csi.openstack.org", true),
    ("gcePersistentDisk", "pdName", "pd.csi.storage.gke.io", true),
    ("vsphereVolume", "volumePath", "csi.vsphere.vmware.com", true),
];

/// Substrings that identify the drivers of file servers.
///
/// Simplified: real drivers declare whether their volumes must be attached in
/// `CSIDriver.spec.attachRequired`.
const FILE_SERVER_KEYWORDS: [&str; 8] =
    ["nfs", "efs", "file", "smb", "cifs", "cephfs", "gluster", "juicefs"];

/// Whether a driver provides file shares, which need no attachment.
pub fn is_file_server_driver(driver: &str) -> bool {
    FILE_SERVER_KEYWORDS.iter().any(|keyword| driver.contains(keyword))
}

impl PersistentVolume {
    /// Returns where the volume's data is stored.
    pub fn medium(&self) -> StorageMedium {
        let spec = &self.spec;
        if let Some(source) = &spec.host_path {
            return StorageMedium::Machine(source.path.clone());
        }
        if let Some(source) = &spec.local {
            return StorageMedium::Machine(source.path.clone());
        }
        if let Some(source) = &spec.nfs {
            return StorageMedium::Server(format!("{}:{}", source.server, source.path).into());
        }
        let medium_for = |driver: &str, handle: &str, disk: bool| {
            if disk {
                return StorageMedium::Disk { driver: driver.into(), handle: handle.into() };
            }
            StorageMedium::Server(format!("{driver}:{handle}").into())
        };
        if let Some(source) = spec.csi.as_deref() {
            return medium_for(
                &source.driver,
                &source.volume_handle,
                !is_file_server_driver(&source.driver),
            );
        }
        let rest = &self.metadata.rest;
        let in_tree = IN_TREE_SOURCES.iter().find_map(|(field, name, driver, disk)| {
            let source = rest.at(&format!("/spec/{field}"))?;
            let handle = source.get(name).and_then(Value::as_str).unwrap_or_default();
            Some(medium_for(driver, handle, *disk))
        });
        // The kubelet connects to other sources (iscsi, fc, rbd) directly over the network.
        in_tree.unwrap_or_else(|| StorageMedium::Server(self.metadata.name.clone()))
    }

    /// Returns the driver that attaches the volume, if it needs attaching.
    pub fn attacher(&self) -> Option<Str> {
        if let StorageMedium::Disk { driver, .. } = self.medium() { Some(driver) } else { None }
    }
}

/// Builds a CSI source for a PersistentVolume.
pub fn csi_source(driver: Str, volume_handle: Str) -> Option<Arc<CsiPersistentVolumeSource>> {
    Some(Arc::new(CsiPersistentVolumeSource { driver, volume_handle }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object, Resource as _};
    use serde_json::json;

    #[test]
    fn storage_medium_follows_from_the_volume_source() {
        let medium = |spec: Value| {
            let volume = json!({"metadata": {"name": "v"}, "spec": spec});
            let volume = Object::from_json(Kind::PersistentVolume, volume).expect("a volume");
            PersistentVolume::of(&volume).expect("a volume").medium()
        };
        let path = json!({"hostPath": {"path": "/data"}});
        assert_eq!(medium(path), StorageMedium::Machine("/data".into()));
        let nfs = json!({"nfs": {"server": "s", "path": "/share"}});
        assert_eq!(medium(nfs), StorageMedium::Server("s:/share".into()));
        let disk = StorageMedium::Disk { driver: "ebs.csi.aws.com".into(), handle: "vol-1".into() };
        assert_eq!(medium(json!({"awsElasticBlockStore": {"volumeID": "vol-1"}})), disk);
        let csi = |driver: &str| json!({"csi": {"driver": driver, "volumeHandle": "vol-1"}});
        assert_eq!(medium(csi("ebs.csi.aws.com")), disk);
        assert_eq!(
            medium(csi("efs.csi.aws.com")),
            StorageMedium::Server("efs.csi.aws.com:vol-1".into())
        );
    }
}
