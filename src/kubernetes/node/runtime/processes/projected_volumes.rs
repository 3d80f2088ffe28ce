//! The volumes that the kubelet populates: ConfigMaps, Secrets, the downward API and tokens.
//!
//! Simplified: they contain regular files, whereas Kubernetes uses symlinks into a hidden `..data` directory.
//! Source: kubernetes/kubernetes:pkg/volume/projected/projected.go `collectData`.

use prova_shell::Volume;
use prova_shell::files::{Content, Inode};
use serde_json::Value;

use crate::api::omitted_values::{OMITTED_VALUE, is_placeholder};
use crate::api::pod_env::ResourceFieldSelector;
use crate::api::{Container, Kind, Labels, Object, ObjectKey, Pod, PodSpec, Str, base64};
use crate::runtime::{MachineSpec, Runtime};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, SandboxId};
use crate::wire::process_messages::{VolumeSources, referenced_objects};

use super::pod_processes::{PodProcesses, unix_seconds};
use super::storage::fs_group;

/// Whether the kubelet populates the volume at this index in `spec.volumes`.
pub(super) fn is_projected(spec: &PodSpec, position: usize) -> bool {
    let volume = &spec.volumes[position];
    volume.config_map.is_some()
        || volume.secret.is_some()
        || volume.projected.is_some()
        || spec.rest.at(&format!("/volumes/{position}/downwardAPI")).is_some()
}

/// Resolves a `resourceFieldRef`. A missing limit defaults to the node's capacity.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/resource/helpers.go `ExtractContainerResourceValue`.
pub(super) fn resource_value(
    machine: &MachineSpec,
    spec: &PodSpec,
    container: Option<&Container>,
    field: &ResourceFieldSelector,
) -> Option<String> {
    let mut all = spec.init_containers.iter().chain(spec.containers.iter());
    let resources = &all.find(|other| other.name == field.container_name).or(container)?.resources;
    let (list, name) = field.resource.split_once('.')?;
    let (amounts, default) = match (list, name) {
        ("limits", "cpu") => (&resources.limits, Some(machine.cpu_milli)),
        ("limits", "memory") => (&resources.limits, machine.stock.memory.checked_mul(1000)),
        ("limits", _) => (&resources.limits, None),
        _ => (&resources.requests, Some(0)),
    };
    let milli = amounts
        .get(&Str::from(name))
        .map(|amount| amount.milli_value().unsigned_abs())
        .or(default)?;
    let divisor =
        field.divisor.as_ref().map(|quantity| quantity.milli_value()).filter(|milli| *milli > 0);
    Some(milli.div_ceil(divisor.unwrap_or(1000).unsigned_abs()).to_string())
}

/// The inputs of a pod's projected files.
pub(super) struct Projection<'a> {
    pub(super) machine: &'a MachineSpec,
    pub(super) pod: &'a Pod,
    pub(super) objects: &'a [Object],
    pub(super) mtime: i64,
}

/// Simplified: a pod's token is not a JSON Web Token. It authenticates only the requests of that pod.
pub fn placeholder_token(pod: &Pod) -> String {
    format!("prova-placeholder-token.{}.{}", pod.metadata.namespace, pod.spec.service_account_name)
}

impl Projection<'_> {
    fn inode(&self, content: Content, mode: u32) -> Inode {
        Inode { mtime: self.mtime, ..Inode::new(content, mode) }
    }

    /// Creates a file's inode. The content is marked as unknown if `bytes` is `None` or omitted.
    fn file(&self, bytes: Option<Vec<u8>>, mode: Option<u64>) -> Inode {
        let bytes = bytes.filter(|bytes| bytes != OMITTED_VALUE.as_bytes());
        let content = bytes.map_or(Content::ImageFile, |bytes| Content::File(bytes.into()));
        self.inode(content, mode.and_then(|mode| u32::try_from(mode).ok()).unwrap_or(0o644))
    }

    fn token(&self) -> Inode {
        self.file(Some(placeholder_token(self.pod).into_bytes()), None)
    }

    /// The service account token volume, which admission adds to every pod.
    pub(super) fn service_account(&self) -> Volume {
        let mut volume = Volume::new(self.inode(Content::Directory, 0o1777));
        volume.insert("ca.crt", self.file(None, None));
        volume.insert(
            "namespace",
            self.file(Some(self.pod.metadata.namespace.as_bytes().to_vec()), None),
        );
        volume.insert("token", self.token());
        volume
    }

    /// Builds the files of the volume at this index in the pod's `spec.volumes`.
    pub(super) fn volume(&self, position: usize) -> Volume {
        let json = Object::from(self.pod.clone()).to_json();
        let spec = &json["spec"]["volumes"][position];
        let mut volume = Volume::new(self.inode(Content::Directory, 0o777));
        let sources = spec["projected"]["sources"]
            .as_array()
            .map_or(std::slice::from_ref(spec), Vec::as_slice);
        for (kind, source) in sources
            .iter()
            .filter_map(Value::as_object)
            .flatten()
            .filter(|(_, source)| source.is_object())
        {
            let mode = source["defaultMode"].as_u64().or(spec["projected"]["defaultMode"].as_u64());
            if self.add_source(&mut volume, kind, source, mode).is_none() {
                volume.insert("", self.inode(Content::ImageDirectory, 0o777));
            }
        }
        if let Some(group) = fs_group(&self.pod.spec) {
            volume.apply_fs_group(group, true);
        }
        volume
    }

    /// Adds the files of one volume source to `volume`. Returns `None` if they are unknown.
    fn add_source(
        &self,
        volume: &mut Volume,
        kind: &str,
        source: &Value,
        mode: Option<u64>,
    ) -> Option<()> {
        let items = source["items"].as_array().map(Vec::as_slice).unwrap_or_default();
        let data = match kind {
            "configMap" => self.data(Kind::ConfigMap, source)?,
            "secret" => self.data(Kind::Secret, source)?,
            "downwardAPI" => Vec::new(),
            "serviceAccountToken" => {
                return source["path"].as_str().map(|path| volume.insert(path, self.token()));
            }
            _ => return None,
        };
        for (key, bytes) in data.iter().filter(|_| items.is_empty()) {
            volume.insert(key, self.file(bytes.clone(), mode));
        }
        for item in items {
            let bytes = match data.iter().find(|(key, _)| item["key"] == *key) {
                Some((_, bytes)) => bytes.clone(),
                None if kind == "downwardAPI" => {
                    self.downward_api_value(item).map(String::into_bytes)
                }
                None => continue,
            };
            let path = prova_shell::files::absolute_path("/", item["path"].as_str()?);
            volume.insert(&path, self.file(bytes, item["mode"].as_u64().or(mode)));
        }
        // An object from a cluster dump without values may be a placeholder, which has only the keys in use.
        let is_known = |bytes: &Option<Vec<u8>>| bytes.as_deref() != Some(OMITTED_VALUE.as_bytes());
        let is_complete = data.is_empty() || data.iter().any(|(_, bytes)| is_known(bytes));
        let kind = if kind == "secret" { Kind::Secret } else { Kind::ConfigMap };
        let object = self.object(kind, source);
        (is_complete && !object.is_some_and(|object| is_placeholder(object.meta()))).then_some(())
    }

    /// The ConfigMap or Secret that a volume source names.
    fn object(&self, kind: Kind, source: &Value) -> Option<&Object> {
        let name = source["name"].as_str().or(source["secretName"].as_str())?;
        self.objects.iter().find(|object| object.kind() == kind && object.meta().name == name)
    }

    /// The keys and values of a ConfigMap or Secret.
    fn data(&self, kind: Kind, source: &Value) -> Option<Vec<(String, Option<Vec<u8>>)>> {
        let Some(object) = self.object(kind, source) else {
            return (source["optional"] == true).then(Vec::new);
        };
        let json = object.to_json();
        let entries = ["data", "binaryData", "stringData"]
            .into_iter()
            .filter_map(|field| json[field].as_object())
            .flatten();
        let bytes = |key: &str, value: &Value| {
            object
                .text_of(key)
                .map(String::into_bytes)
                .or_else(|| base64::decode_wrapped(value.as_str()?))
        };
        let data: Vec<_> = entries.map(|(key, value)| (key.clone(), bytes(key, value))).collect();
        // Treat an object without keys as unknown, because it may be a placeholder for one that the dump
        // omits or that an operator fills.
        (!data.is_empty()).then_some(data)
    }

    /// Source: kubernetes/kubernetes:pkg/fieldpath/fieldpath.go `ExtractFieldPathAsString`.
    fn downward_api_value(&self, item: &Value) -> Option<String> {
        let meta = &self.pod.metadata;
        let Some(path) = item["fieldRef"]["fieldPath"].as_str() else {
            let field = serde_json::from_value(item["resourceFieldRef"].clone()).ok()?;
            return resource_value(self.machine, &self.pod.spec, None, &field);
        };
        let (path, key) =
            path.strip_suffix("']").and_then(|rest| rest.split_once("['")).unwrap_or((path, ""));
        let text = |map: &Labels| match key {
            "" => map
                .iter()
                .map(|(key, value)| format!("{key}={:?}", value.as_str()))
                .collect::<Vec<_>>()
                .join("\n"),
            _ => map.get(key).map(Str::to_string).unwrap_or_default(),
        };
        match path {
            "metadata.name" => Some(meta.name.to_string()),
            "metadata.namespace" => Some(meta.namespace.to_string()),
            "metadata.uid" => Some(meta.uid.to_string()),
            "metadata.labels" => Some(text(&meta.labels)),
            "metadata.annotations" => Some(text(&meta.annotations)),
            _ => None,
        }
    }
}

impl PodProcesses {
    /// Adds or replaces the API objects that volumes are built from. A deleted object is kept, so its files
    /// remain.
    fn add_objects(&mut self, objects: &[Object]) {
        self.objects.retain(|old| {
            !objects
                .iter()
                .any(|new| new.kind() == old.kind() && new.meta().name == old.meta().name)
        });
        self.objects.extend_from_slice(objects);
    }
}

impl Runtime {
    pub(in crate::runtime) fn mounted_objects(&self, sandbox: SandboxId) -> &[Object] {
        self.processes.pods.get(&sandbox).map_or(&[], |pod| &pod.objects)
    }

    /// Sets up a pod's volumes for its first container.
    pub(in crate::runtime) fn set_up_volumes_once(
        &mut self,
        cx: &mut Cx<'_>,
        sandbox: SandboxId,
        sources: &VolumeSources,
    ) {
        if self.processes.pods.get(&sandbox).is_none_or(|pod| pod.current_pod.is_none()) {
            self.set_up_volumes(cx, sources);
        }
    }

    /// Stores the API objects that the kubelet sent for a pod's volumes, and rewrites the files built from
    /// them.
    pub(super) fn set_up_volumes(&mut self, cx: &mut Cx<'_>, sources: &VolumeSources) {
        let uid = sources.pod.metadata.uid;
        let found =
            self.sandboxes.iter().rev().find(|(_, sandbox)| sandbox.pod.metadata.uid == uid);
        let Some((id, sandbox)) = found.map(|(id, sandbox)| (*id, sandbox.clone())) else { return };
        let is_update = self.processes.pods.get(&id).is_some_and(|pod| pod.current_pod.is_some());
        for container in &sandbox.containers {
            let mounts = self.image_of(*container).map(|image| &image.container().volume_mounts);
            if is_update && mounts.into_iter().flatten().any(|mount| !mount.sub_path.is_empty()) {
                self.enter(cx, *container);
            }
            self.catch_up(cx, *container);
        }
        let pod: &mut PodProcesses = self.processes.pods.entry(id).or_default();
        pod.add_objects(&sources.objects);
        pod.current_pod = Some(sources.pod.clone());
        let mtime = unix_seconds(cx.now());
        let projection =
            Projection { machine: &self.machine, pod: &sources.pod, objects: &pod.objects, mtime };
        for (position, volume) in sandbox.pod.spec.volumes.iter().enumerate() {
            let Some(index) = pod
                .volume_indexes
                .get(&volume.name)
                .filter(|_| is_projected(&sandbox.pod.spec, position))
            else {
                continue;
            };
            // Update the volume in place, so that its version number keeps increasing.
            let (old, new) = (&mut pod.volumes[*index], projection.volume(position));
            old.remove("");
            for (path, inode) in
                new.get("").map(|root| ("", root)).into_iter().chain(new.descendants(""))
            {
                old.insert(path, inode.clone());
            }
        }
        pod.notify_of_write(cx.now(), None);
        if !pod.containers.is_empty() {
            self.wake_probes(cx, id);
            self.run_pod(cx, id, false);
        }
        self.attach_storage(&sources.pod, &sources.objects);
    }

    /// The API objects that are needed to build a container's files but that the kubelet has not fetched.
    /// These are the ServiceAccount, which in Kubernetes is read by admission, and the objects that a pod
    /// from a cluster dump mounted before the simulation started.
    pub fn unread_objects(&self, id: ContainerId) -> Vec<(Kind, ObjectKey)> {
        let Some((_, sandbox)) = self.process_and_sandbox(id).filter(|_| self.shell(id).is_none())
        else {
            return Vec::new();
        };
        let (spec, namespace) = (&sandbox.pod.spec, sandbox.pod.metadata.namespace.as_str());
        let is_mounted =
            !sandbox.pod.metadata.creation_timestamp.is_some_and(|time| time.is_past())
                || self.pod_of(id).is_some_and(|pod| !pod.objects.is_empty());
        let mounted = spec.volumes.iter().filter(|_| !is_mounted).flat_map(referenced_objects);
        let all = mounted.chain([(Kind::ServiceAccount, &spec.service_account_name)]);
        all.map(|(kind, name)| (kind, ObjectKey::new(namespace, name.as_str()))).collect()
    }

    /// Whether a path is in a ConfigMap or Secret volume that has no such file.
    pub(in crate::runtime) fn is_missing_from_volume(
        &self,
        id: ContainerId,
        path: &str,
    ) -> Option<bool> {
        let (pod, mounts) =
            (&self.process_and_sandbox(id)?.1.pod, &self.image_of(id)?.container().volume_mounts);
        let mount = mounts
            .iter()
            .filter(|mount| path.starts_with(mount.mount_path.as_str()))
            .max_by_key(|mount| mount.mount_path.len())?;
        let position = pod.spec.volumes.iter().position(|volume| volume.name == mount.name)?;
        let volume = Projection {
            machine: &self.machine,
            pod,
            objects: &self.pod_of(id)?.objects,
            mtime: 0,
        }
        .volume(position);
        let inner = format!("{}/{}", mount.sub_path, &path[mount.mount_path.len()..]);
        Some(
            volume.get(&prova_shell::files::absolute_path("/", &format!("/{inner}")))
                == Err(prova_shell::files::FileError::NotFound),
        )
    }

    pub fn provide_objects(&mut self, id: ContainerId, objects: &[Object]) {
        if let Some(process) = self.containers.get(&id) {
            self.processes.pods.entry(process.sandbox).or_default().add_objects(objects);
        }
    }
}
