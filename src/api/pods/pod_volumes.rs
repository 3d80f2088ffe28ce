//! A pod's volumes and their mounts.
//!
//! Only the kubelet and admission look at these. Whatever is shared by all pods of a template is
//! shared in memory, since it hangs below the containers and volumes of a
//! [`PodSpec`].

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::meta::Str;
use crate::api::persistent_volume_claim::PersistentVolumeClaim;
use crate::api::pod::{Pod, PodSpec};
use crate::api::pod_resize::Rare;

/// Where a container sees a volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct VolumeMount {
    /// The pod's volume.
    pub name: Str,
    /// Whether the container may only read it.
    #[serde(skip_serializing_if = "is_false")]
    pub read_only: bool,
    /// The path in the container.
    pub mount_path: Str,
    /// The part of the volume that is meant; empty means all of it.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub sub_path: Str,
}

/// A volume of a pod.
///
/// Only the sources that can keep a pod from starting in Prova are here, and the plainest one;
/// whatever is not listed is mounted without further ado.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Volume {
    /// Unique in the pod.
    pub name: Str,
    /// An empty directory that lives as long as the pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub empty_dir: Option<Arc<EmptyDirVolumeSource>>,
    /// Keys of a Secret as files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<Arc<SecretVolumeSource>>,
    /// Keys of a ConfigMap as files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_map: Option<Arc<ConfigMapVolumeSource>>,
    /// Several of those in one directory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub projected: Option<Arc<ProjectedVolumeSource>>,
    /// What a claim was given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub persistent_volume_claim: Option<Arc<PersistentVolumeClaimVolumeSource>>,
    /// What a claim was given that is made for this pod alone.
    #[serde(skip_serializing_if = "Rare::is_none")]
    pub ephemeral: Rare<EphemeralVolumeSource>,
}

/// A claim that comes and goes with its pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct EphemeralVolumeSource {
    /// Labels, annotations and spec of the claim, as they were written.
    pub volume_claim_template: serde_json::Value,
}

impl Volume {
    /// The claim behind it, in the pod called `pod`.
    ///
    /// Source: kubernetes/component-helpers:storage/ephemeral/ephemeral.go `VolumeClaimName`.
    #[must_use]
    pub fn claim_of(&self, pod: &str) -> Option<Str> {
        let named = self.persistent_volume_claim.as_ref().map(|own| own.claim_name.clone());
        named.or_else(|| self.ephemeral.get().map(|_| arcstr::format!("{pod}-{}", self.name)))
    }
}

impl Pod {
    /// The names of the claims that it mounts, those that are made for it among them.
    pub fn claim_names(&self) -> impl Iterator<Item = Str> {
        self.spec.volumes.iter().filter_map(|own| own.claim_of(&self.metadata.name))
    }

    /// Whether a claim was made for this pod.
    #[must_use]
    pub fn owns_claim(&self, claim: &PersistentVolumeClaim) -> bool {
        claim.metadata.controller().is_some_and(|owner| owner.uid == self.metadata.uid)
    }

    /// What is said of a claim that has the name of one for this pod, and is not.
    ///
    /// Source: the same file, `VolumeIsForPod`.
    #[must_use]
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
    /// The most it may hold.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub size_limit: Option<crate::api::Quantity>,
}

/// Keys of a Secret as files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SecretVolumeSource {
    /// The Secret.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub secret_name: Str,
    /// Which keys, and as which files; none means all, by their names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<KeyToPath>,
    /// Rights of the files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_mode: Option<i32>,
    /// Whether the pod starts without it. Default: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// Keys of a ConfigMap as files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ConfigMapVolumeSource {
    /// The ConfigMap.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Which keys, and as which files; none means all, by their names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<KeyToPath>,
    /// Rights of the files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_mode: Option<i32>,
    /// Whether the pod starts without it. Default: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// A key and the file it becomes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct KeyToPath {
    /// The key.
    pub key: Str,
    /// The file.
    pub path: Str,
    /// Rights of the file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mode: Option<i32>,
}

/// Several sources in one directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ProjectedVolumeSource {
    /// The sources.
    pub sources: Vec<VolumeProjection>,
    /// Rights of the files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_mode: Option<i32>,
}

/// One source of a projected volume; others than these cannot fail in Prova.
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
    /// The object.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// Which keys, and as which files; none means all, by their names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<KeyToPath>,
    /// Whether the pod starts without it. Default: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub optional: Option<bool>,
}

/// A token for whoever the pod calls.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceAccountTokenProjection {
    /// For whom the token is; empty means the API server.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub audience: Str,
    /// How long it lasts \[s\]. Default: 3600.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expiration_seconds: Option<i64>,
    /// The file.
    pub path: Str,
}

/// What a claim was given.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PersistentVolumeClaimVolumeSource {
    /// The PersistentVolumeClaim in the pod's namespace.
    pub claim_name: Str,
    /// Whether the pod may only read it.
    #[serde(skip_serializing_if = "is_false")]
    pub read_only: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands a reference")]
fn is_false(value: &bool) -> bool {
    !*value
}

impl PodSpec {
    /// The volumes that some container mounts; the kubelet leaves the others alone.
    pub fn mounted_volumes(&self) -> impl Iterator<Item = &Volume> {
        let mounts = |volume: &&Volume| {
            let all = self.init_containers.iter().chain(&*self.containers);
            all.flat_map(|container| &container.volume_mounts).any(|own| own.name == volume.name)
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
    fn a_pod_spec_comes_back_as_it_was_written() {
        let written = json!({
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
        let spec: PodSpec = serde_json::from_value(written.clone()).expect("it is a pod spec");
        let printed = serde_json::to_value(&spec).expect("it has a JSON form");
        let same = |field: &str| assert_eq!(printed.get(field), written.get(field), "{field}");
        ["containers", "volumes", "serviceAccountName"].into_iter().for_each(same);
        assert_eq!(printed.get("initContainers"), None::<&Value>);
    }

    #[test]
    fn only_volumes_that_a_container_mounts_are_mounted() {
        let volume = |name: &str| Volume { name: name.into(), ..Volume::default() };
        let mount = VolumeMount { name: "a".into(), ..VolumeMount::default() };
        let container = Container { volume_mounts: vec![mount], ..Container::default() };
        let spec = PodSpec {
            containers: [container].into(),
            volumes: [volume("a"), volume("b")].into(),
            ..PodSpec::default()
        };
        let names: Vec<&str> = spec.mounted_volumes().map(|own| own.name.as_str()).collect();
        assert_eq!(names, ["a"]);
    }
}
