//! A pod's volumes and their mounts.
//!
//! Only the kubelet and admission use these types. As part of a [`PodSpec`], they are shared in memory by all
//! pods of a template.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::meta::Str;
use crate::api::persistent_volume_claim::PersistentVolumeClaim;
use crate::api::pod::{Pod, PodSpec};
use crate::api::pod_resize::OptionalBox;

/// A mount of a volume in a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeMount {
    /// The name of the volume.
    pub name: Str,
    /// Whether the mount is read-only.
    #[serde(skip_serializing_if = "is_false")]
    pub read_only: bool,
    /// The path in the container.
    pub mount_path: Str,
    /// The path within the volume to mount. Empty means its root.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub sub_path: Str,
}

/// A volume of a pod.
///
/// Prova models only `emptyDir` and the volume sources that can prevent a simulated pod from starting. All
/// other sources always mount successfully.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Volume {
    /// The volume name, unique within the pod.
    pub name: Str,
    /// An empty directory that lives as long as the pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub empty_dir: Option<Arc<EmptyDirVolumeSource>>,
    /// Mounts a Secret's keys as files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<Arc<SecretVolumeSource>>,
    /// Mounts a ConfigMap's keys as files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map: Option<Arc<ConfigMapVolumeSource>>,
    /// Several sources projected into one directory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub projected: Option<Arc<ProjectedVolumeSource>>,
    /// The volume bound to a PersistentVolumeClaim.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub persistent_volume_claim: Option<Arc<PersistentVolumeClaimVolumeSource>>,
    /// A volume whose claim is created for this pod.
    #[serde(skip_serializing_if = "OptionalBox::is_none")]
    pub ephemeral: OptionalBox<EphemeralVolumeSource>,
}

/// A claim that is created and deleted with its pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EphemeralVolumeSource {
    /// The claim's metadata and spec as raw JSON.
    pub volume_claim_template: serde_json::Value,
}

impl Volume {
    /// Returns the name of the claim that backs this volume in the pod named `pod`.
    ///
    /// Source: kubernetes/component-helpers:storage/ephemeral/ephemeral.go `VolumeClaimName`.
    pub fn claim_of(&self, pod: &str) -> Option<Str> {
        let named = self.persistent_volume_claim.as_ref().map(|source| source.claim_name.clone());
        named.or_else(|| self.ephemeral.get().map(|_| arcstr::format!("{pod}-{}", self.name)))
    }
}

impl PodSpec {
    /// Whether a mount, or the source of its volume, has `readOnly: true`. For a claim, that is the field in the
    /// pod and not the one in the PersistentVolume.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeMounts`, pkg/volume/nfs/nfs.go
    /// `getVolumeSource`.
    #[doc(hidden)]
    pub fn is_declared_read_only(&self, mount: &VolumeMount) -> bool {
        if mount.read_only {
            return true;
        }
        let Some(position) = self.volumes.iter().position(|volume| volume.name == mount.name)
        else {
            return false;
        };
        if let Some(claim) = &self.volumes[position].persistent_volume_claim {
            return claim.read_only;
        }
        let sources = self.rest.get("volumes").and_then(|volumes| volumes[position].as_object());
        sources.is_some_and(|sources| sources.values().any(|source| source["readOnly"] == true))
    }
}

impl Pod {
    /// Returns the names of the pod's claims, including those of ephemeral volumes.
    pub fn claim_names(&self) -> impl Iterator<Item = Str> {
        self.spec.volumes.iter().filter_map(|volume| volume.claim_of(&self.metadata.name))
    }

    /// Whether this pod is the controlling owner of a claim.
    pub fn owns_claim(&self, claim: &PersistentVolumeClaim) -> bool {
        claim.metadata.controller().is_some_and(|owner| owner.uid == self.metadata.uid)
    }

    /// Returns the error message for an ephemeral volume's claim that this pod does not own.
    ///
    /// Source: the same file, `VolumeIsForPod`.
    pub fn foreign_claim(&self, claim: &str) -> String {
        let namespace = &self.metadata.namespace;
        let pod = &self.metadata.name;
        format!(
            "PVC {namespace}/{claim} was not created for pod {namespace}/{pod} (pod is not owner)"
        )
    }
}

/// An empty directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EmptyDirVolumeSource {
    /// `Memory` for a file system in memory; empty means the node's disk.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub medium: Str,
    /// The maximum size of the volume.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub size_limit: Option<crate::api::Quantity>,
}

/// A volume populated from a Secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SecretVolumeSource {
    /// The name of the Secret.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub secret_name: Str,
    /// Maps keys to files. If empty, each key becomes a file of the same name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<KeyToPath>,
    /// The default file permissions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_mode: Option<i32>,
    /// Whether the Secret may be missing. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// A volume populated from a ConfigMap.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ConfigMapVolumeSource {
    /// The name of the ConfigMap.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Maps keys to files. If empty, each key becomes a file of the same name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<KeyToPath>,
    /// The default file permissions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_mode: Option<i32>,
    /// Whether the ConfigMap may be missing. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// Maps a key to a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct KeyToPath {
    /// The key to project.
    pub key: Str,
    /// The relative path of the file.
    pub path: Str,
    /// The file permissions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mode: Option<i32>,
}

/// A volume that projects several sources into one directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ProjectedVolumeSource {
    /// The sources to project.
    pub sources: Vec<VolumeProjection>,
    /// The default file permissions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_mode: Option<i32>,
}

/// One source of a projected volume. Source types that are not listed never fail in Prova.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeProjection {
    /// Keys of a Secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<SourceProjection>,
    /// Keys of a ConfigMap.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map: Option<SourceProjection>,
    /// A token of the pod's ServiceAccount.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account_token: Option<ServiceAccountTokenProjection>,
}

/// Keys of a ConfigMap or Secret in a projected volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SourceProjection {
    /// The name of the ConfigMap or Secret.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Maps keys to files. If empty, each key becomes a file of the same name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<KeyToPath>,
    /// Whether the object may be missing. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// A ServiceAccount token in a projected volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceAccountTokenProjection {
    /// The token's audience. Empty means the API server.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub audience: Str,
    /// The token's lifetime in seconds. Default: 3600.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expiration_seconds: Option<i64>,
    /// The relative path of the token file.
    pub path: Str,
}

/// A reference to a PersistentVolumeClaim.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaimVolumeSource {
    /// The PersistentVolumeClaim in the pod's namespace.
    pub claim_name: Str,
    /// Whether the volume is read-only.
    #[serde(skip_serializing_if = "is_false")]
    pub read_only: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_false(value: &bool) -> bool {
    !*value
}

impl PodSpec {
    /// Returns the volumes that a container mounts. The kubelet ignores the others.
    pub fn mounted_volumes(&self) -> impl Iterator<Item = &Volume> {
        let mounts = |volume: &&Volume| {
            let containers = self.init_containers.iter().chain(&*self.containers);
            containers
                .flat_map(|container| &container.volume_mounts)
                .any(|mount| mount.name == volume.name)
        };
        self.volumes.iter().filter(mounts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::pod::Container;
    use serde_json::{Value, json};

    #[test]
    fn env_and_volumes_round_trip_through_json() {
        let manifest = json!({
            "containers": [{
                "name": "web",
                "image": "web:1",
                "envFrom": [{"prefix": "DB_", "secretRef": {"name": "db", "optional": true}}],
                "env": [
                    {"name": "A", "value": "1"},
                    {"name": "B", "valueFrom": {"configMapKeyRef": {"name": "c", "key": "k"}}},
                    {"name": "C", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
                ],
                "volumeMounts": [{"name": "conf", "mountPath": "/etc/web", "subPath": "a"}],
                "livenessProbe": {
                    "httpGet": {"path": "/ok", "port": "http"},
                    "periodSeconds": 10,
                    "timeoutSeconds": 1,
                    "successThreshold": 1,
                    "failureThreshold": 3,
                },
                "lifecycle": {"preStop": {"sleep": {"seconds": 5}}},
                "resources": {},
            }],
            "volumes": [
                {"name": "conf", "configMap": {"name": "c", "items": [{"key": "k", "path": "p"}]}},
                {"name": "all", "projected": {"sources": [{"secret": {"name": "s"}}]}},
                {"name": "data", "persistentVolumeClaim": {"claimName": "d"}},
            ],
            "serviceAccountName": "web",
        });
        let spec: PodSpec = serde_json::from_value(manifest.clone()).expect("it is a pod spec");
        let printed = serde_json::to_value(&spec).expect("it has a JSON form");
        let same = |field: &str| assert_eq!(printed.get(field), manifest.get(field), "{field}");
        ["containers", "volumes", "serviceAccountName"].into_iter().for_each(same);
        assert_eq!(printed.get("initContainers"), None::<&Value>);
    }

    #[test]
    fn mounted_volumes_excludes_unused_volumes() {
        let volume = |name: &str| Volume { name: name.into(), ..Volume::default() };
        let mount = VolumeMount { name: "a".into(), ..VolumeMount::default() };
        let container = Container { volume_mounts: vec![mount], ..Container::default() };
        let spec = PodSpec {
            containers: [container].into(),
            volumes: [volume("a"), volume("b")].into(),
            ..PodSpec::default()
        };
        let names: Vec<&str> = spec.mounted_volumes().map(|volume| volume.name.as_str()).collect();
        assert_eq!(names, ["a"]);
    }
}
