//! Persistent volume sources: local to a node, on an external server, or a disk that attaches to
//! one node at a time.
//!
//! From this alone follows what becomes of data when a pod moves or a machine dies.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::meta::Str;
use crate::api::persistent_volume::PersistentVolume;

/// A path of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HostPathVolumeSource {
    /// The path.
    pub path: Str,
    /// What must be there; empty: nothing is looked at.
    #[serde(rename = "type", skip_serializing_if = "Str::is_empty")]
    pub kind: Str,
}

/// A disk or a path of a certain machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LocalVolumeSource {
    /// The path.
    pub path: Str,
}

/// A folder of a file server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NfsVolumeSource {
    /// The server.
    pub server: Str,
    /// The folder.
    pub path: Str,
}

/// Something that a storage driver knows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CsiPersistentVolumeSource {
    /// The driver.
    pub driver: Str,
    /// The driver's own name for it.
    pub volume_handle: Str,
}

/// Where data lies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Medium {
    /// Under this path of whatever machine the pod is on.
    Machine(Str),
    /// On a server that every machine reaches.
    Server(Str),
    /// On a disk that has to be attached to the machine first.
    Disk {
        /// The driver that attaches it.
        driver: Str,
        /// The driver's name for it.
        handle: Str,
    },
}

/// Volumes that were part of Kubernetes: the field, where the disk is named, the driver of today, and
/// whether it is a disk and not a server.
///
/// Source: kubernetes/csi-translation-lib:plugins.
const FORMER: [(&str, &str, &str, bool); 6] = [
    ("awsElasticBlockStore", "volumeID", "ebs.csi.aws.com", true),
    ("azureDisk", "diskURI", "disk.csi.azure.com", true),
    ("azureFile", "shareName", "file.csi.azure.com", false),
    ("cinder", "volumeID", "cinder.csi.openstack.org", true),
    ("gcePersistentDisk", "pdName", "pd.csi.storage.gke.io", true),
    ("vsphereVolume", "volumePath", "csi.vsphere.vmware.com", true),
];

/// What drivers of file servers have in their names.
///
/// Simplified: upstream a driver says it itself, in `CSIDriver.spec.attachRequired`.
const SERVERS: [&str; 8] = ["nfs", "efs", "file", "smb", "cifs", "cephfs", "gluster", "juicefs"];

/// Whether what this driver provides is a server, which nothing has to be attached for.
#[must_use]
pub fn is_server(driver: &str) -> bool {
    SERVERS.iter().any(|word| driver.contains(word))
}

impl PersistentVolume {
    /// Where its data lies.
    #[must_use]
    pub fn medium(&self) -> Medium {
        let spec = &self.spec;
        if let Some(own) = &spec.host_path {
            return Medium::Machine(own.path.clone());
        }
        if let Some(own) = &spec.local {
            return Medium::Machine(own.path.clone());
        }
        if let Some(own) = &spec.nfs {
            return Medium::Server(format!("{}:{}", own.server, own.path).into());
        }
        let named = |driver: &str, handle: &str, disk: bool| {
            if disk {
                return Medium::Disk { driver: driver.into(), handle: handle.into() };
            }
            Medium::Server(format!("{driver}:{handle}").into())
        };
        if let Some(own) = spec.csi.as_deref() {
            return named(&own.driver, &own.volume_handle, !is_server(&own.driver));
        }
        let rest = &self.metadata.rest;
        let former = FORMER.iter().find_map(|(field, name, driver, disk)| {
            let own = rest.at(&format!("/spec/{field}"))?;
            let handle = own.get(name).and_then(Value::as_str).unwrap_or_default();
            Some(named(driver, handle, *disk))
        });
        // Whatever else there is (iscsi, fc, rbd) the kubelet itself reaches over the network.
        former.unwrap_or_else(|| Medium::Server(self.metadata.name.clone()))
    }

    /// The driver that attaches it, if it has to be attached.
    #[must_use]
    pub fn attacher(&self) -> Option<Str> {
        if let Medium::Disk { driver, .. } = self.medium() { Some(driver) } else { None }
    }
}

/// A source that a driver knows, to be written into a volume.
#[must_use]
pub fn csi(driver: Str, volume_handle: Str) -> Option<Arc<CsiPersistentVolumeSource>> {
    Some(Arc::new(CsiPersistentVolumeSource { driver, volume_handle }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object, Resource as _};
    use serde_json::json;

    #[test]
    fn what_kind_of_storage_a_volume_is_follows_from_its_source() {
        let medium = |spec: Value| {
            let volume = json!({"metadata": {"name": "v"}, "spec": spec});
            let volume = Object::from_json(Kind::PersistentVolume, volume).expect("a volume");
            PersistentVolume::of(&volume).expect("a volume").medium()
        };
        let path = json!({"hostPath": {"path": "/data"}});
        assert_eq!(medium(path), Medium::Machine("/data".into()));
        let nfs = json!({"nfs": {"server": "s", "path": "/share"}});
        assert_eq!(medium(nfs), Medium::Server("s:/share".into()));
        let disk = Medium::Disk { driver: "ebs.csi.aws.com".into(), handle: "vol-1".into() };
        assert_eq!(medium(json!({"awsElasticBlockStore": {"volumeID": "vol-1"}})), disk);
        let csi = |driver: &str| json!({"csi": {"driver": driver, "volumeHandle": "vol-1"}});
        assert_eq!(medium(csi("ebs.csi.aws.com")), disk);
        assert_eq!(medium(csi("efs.csi.aws.com")), Medium::Server("efs.csi.aws.com:vol-1".into()));
    }
}
