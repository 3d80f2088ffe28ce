//! Writable volumes (`emptyDir`, `hostPath`, `nfs` and PVCs), including possible writes by programs that are
//! not simulated.
//!
//! A volume that outlives its pod has a storage name: `host:PATH` on this machine, or `pv:UID` and
//! `nfs:SERVER:PATH` anywhere.
//! Simplified: two `hostPath` or `nfs` volumes share files only if their paths are identical.
//!
//! A mount is read-only if the pod's volume has `readOnly: true`, as in `nfs`, `csi` or `persistentVolumeClaim`.
//! That field of a PersistentVolume has no effect.
//!
//! A program that is not simulated may have written to any of its volumes, and a known server only to its own
//! paths. There, `>` makes an unknown file known and `>>` does not, and `ls` prints the known names and says that
//! the rest is not simulated. The same holds in an image's directories, except that `>>` and `touch` are assumed to
//! create a new file in `/home`, `/opt`, `/root`, `/var` and `/var/log`.

use prova_shell::files::{Content, FileError, Inode, absolute_path};
use prova_shell::limits::{MAX_FILE_BYTES, MAX_VOLUME_BYTES, MAX_VOLUME_FILES};
use prova_shell::{Files, User, Volume};
use serde_json::Value;

use crate::api::persistent_volume::PROVISIONED_BY;
use crate::api::{
    Object, PersistentVolume, PersistentVolumeClaim, Pod, PodSpec, Resource as _, Str,
};
use crate::images::commands::{ContainerImage, MainProgram, allow_unknown_files};
use crate::images::servers::Page;
use crate::kernel::SimTime;
use crate::runtime::Runtime;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, SandboxId};
use crate::wire::process_messages::ProcessMessage;

use super::NodeProcesses;
use super::pod_processes::{FILE_EVENT_DELAY, PodProcesses, unix_seconds};
use super::projected_volumes::{Projection, is_projected};

/// The top-level directories that contain the node's operating system files.
const SYSTEM_DIRECTORIES: &str =
    "bin boot dev etc home lib lib64 opt proc root run sbin sys usr var";

/// The content of a path in a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileContent {
    Bytes(Vec<u8>),
    Directory,
    Missing,
    /// The content depends on the image or on a program that is not simulated.
    Unknown,
}

pub(super) fn is_storage(name: &str) -> bool {
    name.contains(':')
}

fn network_storage_name(volume: &PersistentVolume) -> Str {
    arcstr::format!("pv:{}", volume.metadata.uid)
}

/// The storage name of the pod's volume at `position`, if that is an `nfs` volume.
fn nfs_storage_name(pod: &Pod, position: usize) -> Option<Str> {
    let source = pod.spec.rest.at(&format!("/volumes/{position}/nfs"))?;
    let path = absolute_path("/", source["path"].as_str()?);
    Some(arcstr::format!("nfs:{}:{path}", source["server"].as_str()?))
}

/// The key under which a pod's `emptyDir` is saved while its node reboots.
fn saved_name(pod: &Pod, volume: &str) -> Str {
    arcstr::format!("pod:{}/{volume}", pod.metadata.uid)
}

pub(super) fn fs_group(spec: &PodSpec) -> Option<u32> {
    u32::try_from(spec.rest.at("/securityContext/fsGroup")?.as_u64()?).ok()
}

fn directory(is_empty: bool, mode: u32) -> Inode {
    Inode::new(if is_empty { Content::Directory } else { Content::ImageDirectory }, mode)
}

/// The storage key and the initial root directory of a `hostPath` volume. `is_unused` means that the node has
/// no files at that path.
///
/// Source: kubernetes/kubernetes:pkg/volume/hostpath/host_path.go `makeDir`.
fn host_path(path: &str, kind: &str, is_unused: bool) -> (Str, Inode) {
    let path = absolute_path("/", path);
    // A version number, as in `engine-v1.2.2`, is not a file name extension.
    let mut extensions = path.rsplit('/').next().unwrap_or_default().split('.').skip(1);
    let is_file = !path.ends_with(".d")
        && extensions.any(|extension| !extension.starts_with(|ch: char| ch.is_ascii_digit()));
    let root = match kind {
        "DirectoryOrCreate" => {
            directory(is_unused, if path.ends_with("/tmp") { 0o1777 } else { 0o755 })
        }
        "FileOrCreate" if is_unused => Inode::file(&[]),
        "Directory" => directory(false, 0o777),
        "" if !is_file => directory(is_unused, 0o777),
        _ => Inode::new(Content::ImageFile, 0o777),
    };
    (arcstr::format!("host:{path}"), root)
}

/// The storage name and the initial root directory of a PVC, `hostPath` or `nfs` volume.
fn find_storage(pod: &Pod, position: usize, objects: &[Object]) -> Option<(Str, Inode)> {
    if let Some(name) = nfs_storage_name(pod, position) {
        return Some((name, directory(false, 0o777)));
    }
    let Some(name) = pod.spec.volumes[position].claim_of(&pod.metadata.name) else {
        let source = pod.spec.rest.at(&format!("/volumes/{position}/hostPath"))?;
        let path = source["path"].as_str()?;
        let top = path.split('/').find(|name| !name.is_empty());
        let is_unused =
            top.is_some_and(|top| !SYSTEM_DIRECTORIES.split(' ').any(|name| name == top));
        return Some(host_path(path, source["type"].as_str().unwrap_or_default(), is_unused));
    };
    let claim = objects
        .iter()
        .filter_map(PersistentVolumeClaim::of)
        .find(|claim| claim.metadata.name == name)?;
    let volume = objects
        .iter()
        .filter_map(PersistentVolume::of)
        .find(|volume| volume.metadata.name == claim.spec.volume_name)?;
    let is_provisioned = volume.metadata.annotations.get(&PROVISIONED_BY).is_some();
    let is_new = volume.metadata.creation_timestamp.is_some_and(|time| !time.is_past());
    if let Some(source) = volume.spec.host_path.as_ref().filter(|_| !is_provisioned) {
        return Some(host_path(&source.path, &source.kind, is_new));
    }
    let is_clone = ["/spec/dataSource", "/spec/dataSourceRef"]
        .iter()
        .any(|field| claim.metadata.rest.at(field).is_some());
    let is_empty = is_new && is_provisioned && !is_clone;
    let is_disk = volume.metadata.rest.at("/spec/csi/fsType").and_then(Value::as_str).is_some();
    let default = if is_empty && is_disk { 0o755 } else { 0o777 };
    Some((network_storage_name(volume), directory(is_empty, mount_mode(volume).unwrap_or(default))))
}

/// The mode that a volume's mount options give its root directory.
///
/// Source: util-linux's mount(8), `X-mount.mode`.
fn mount_mode(volume: &PersistentVolume) -> Option<u32> {
    let mut options = volume.metadata.rest.at("/spec/mountOptions")?.as_array()?.iter();
    let mode = options.find_map(|option| option.as_str()?.strip_prefix("X-mount.mode="))?;
    u32::from_str_radix(mode, 8).ok()
}

impl PodProcesses {
    /// Adds or replaces the volume with this name, and returns its index.
    pub(super) fn replace_volume(&mut self, name: &str, volume: Volume) -> usize {
        let index = *self.volume_indexes.entry(name.into()).or_insert(self.volumes.len());
        match self.volumes.get_mut(index) {
            Some(old) => *old = volume,
            None => self.volumes.push(volume),
        }
        index
    }

    /// Reads a path as root.
    pub(super) fn read(&self, id: ContainerId, path: &str) -> FileContent {
        let Some(shell) = self.containers.get(&id) else { return FileContent::Unknown };
        let files = Files {
            volumes: &mut self.volumes.clone(),
            mounts: &shell.setup.mounts,
            user: &User::default(),
        };
        match files.read(&absolute_path("/", path)) {
            Ok(bytes) => FileContent::Bytes(bytes.to_vec()),
            Err(FileError::IsDirectory) => FileContent::Directory,
            Err(FileError::Unknown) => FileContent::Unknown,
            Err(_) => FileContent::Missing,
        }
    }
}

impl Runtime {
    /// The index in `processes` of the pod's volume at `position`, which is created at its first use.
    pub(super) fn open_volume(
        &mut self,
        processes: &mut PodProcesses,
        pod: &Pod,
        position: usize,
        mtime: i64,
    ) -> usize {
        let spec = &pod.spec.volumes[position];
        let is_restored = pod.metadata.creation_timestamp.is_some_and(|time| time.is_past());
        let (name, root) = find_storage(pod, position, &processes.objects).unwrap_or_else(|| {
            (spec.name.clone(), directory(spec.empty_dir.is_some() && !is_restored, 0o777))
        });
        if let Some(index) = processes.volume_indexes.get(&name) {
            return *index;
        }
        if is_projected(&pod.spec, position) {
            let pod = processes.current_pod.as_deref().unwrap_or(pod);
            let volume =
                Projection { machine: &self.machine, pod, objects: &processes.objects, mtime }
                    .volume(position);
            return processes.replace_volume(&name, volume);
        }
        let storage = &mut self.processes.storage;
        let stored =
            storage.get(&name).cloned().or_else(|| storage.remove(&saved_name(pod, &name)));
        // The kubelet represents a new disk as a `csi` volume with an `fsType` and no `driver`.
        let csi = pod
            .spec
            .rest
            .at(&format!("/volumes/{position}/csi"))
            .filter(|csi| csi.get("driver").is_none());
        let is_ext =
            csi.and_then(|csi| csi["fsType"].as_str()).is_some_and(|kind| kind.starts_with("ext"));
        let mut volume = stored.unwrap_or_else(|| {
            let mut volume = Volume::new(Inode { mtime, ..root });
            // Simplified: `lost+found` is created only if the pod's database requires an empty directory.
            let mut images = (0..u16::MAX).map_while(|index| {
                ContainerImage::new(&self.config.catalog, pod, ContainerIndex(index))
            });
            if is_ext && images.any(|image| image.needs_empty_directory()) {
                volume.insert("lost+found", Inode { mtime, ..directory(true, 0o700) });
            }
            volume
        });
        if let Some(group) = fs_group(&pod.spec).filter(|_| !name.starts_with("host:")) {
            volume.apply_fs_group(group, false);
        }
        processes.replace_volume(&name, volume)
    }

    /// Records that a program that is not simulated may write to the volumes of its container.
    pub(super) fn expose_volumes_to_program(&mut self, cx: &mut Cx<'_>, id: ContainerId) {
        let Some(((process, sandbox), image)) = self.process_and_sandbox(id).zip(self.image_of(id))
        else {
            return;
        };
        let (pod, sandbox, mut written) = (sandbox.pod.clone(), process.sandbox, Vec::new());
        let mounts = image.container().volume_mounts.iter();
        for mount in mounts.filter(|mount| !pod.spec.is_declared_read_only(mount)) {
            let position = pod.spec.volumes.iter().position(|volume| volume.name == mount.name);
            let users = pod.spec.containers.iter().chain(
                pod.spec.init_containers.iter().filter(|init| init.restart_policy.is_some()),
            );
            let users = users
                .filter(|other| other.volume_mounts.iter().any(|other| other.name == mount.name));
            written.extend(position.filter(|position| !is_projected(&pod.spec, *position)).filter(
                |_| match process.main_program(image) {
                    MainProgram::Sleep | MainProgram::Script => false,
                    MainProgram::Unknown if !image.has_known_writes() => true,
                    MainProgram::KnownServer | MainProgram::Unknown => {
                        image.server_may_write(&mount.mount_path, users.count() > 1)
                    }
                },
            ));
        }
        if written.is_empty() {
            return;
        }
        // An init container is often used to change a volume's owner, so assume that it makes the volume
        // writable for everyone.
        let mode = if process.index.is_init(&pod.spec) { 0o777 } else { 0 };
        self.catch_up(cx, id);
        let mut processes = self.processes.pods.remove(&sandbox).unwrap_or_default();
        for position in written {
            let index = self.open_volume(&mut processes, &pod, position, unix_seconds(cx.now()));
            allow_unknown_files(&mut processes.volumes[index], "", mode, true);
        }
        processes.notify_of_write(cx.now(), None);
        self.processes.pods.insert(sandbox, processes);
        self.run_pod(cx, sandbox, false);
    }

    /// Records that the rest of a script, which is not run, may write anywhere.
    pub(super) fn expose_files_to_script(&mut self, now: SimTime, id: ContainerId) {
        let Some(setup) = self.shell(id).map(|shell| shell.setup.clone()) else { return };
        let Some(pod) = self.pod_mut(id) else { return };
        for mount in setup
            .mounts
            .iter()
            .filter(|mount| !mount.read_only && !mount.sub_path.starts_with("dev/"))
        {
            let is_volume = mount.path != "/";
            allow_unknown_files(
                &mut pod.volumes[mount.volume],
                &mount.sub_path,
                if is_volume { 0o777 } else { 0 },
                is_volume,
            );
        }
        pod.notify_of_write(now, None);
    }

    /// Whether a write in a container may have failed because of the simulator's limits.
    pub(super) fn has_reached_file_limit(&self, id: ContainerId) -> bool {
        let Some((pod, shell)) = self.pod_of(id).zip(self.shell(id)) else { return false };
        shell.setup.mounts.iter().filter(|mount| !mount.read_only).any(|mount| {
            let volume = &pod.volumes[mount.volume];
            let files = volume.descendants("");
            volume.size_bytes() > MAX_VOLUME_BYTES - MAX_FILE_BYTES
                || files.len() > MAX_VOLUME_FILES / 10 * 9
                || files.iter().any(|(_, inode)| inode.bytes().len() > MAX_FILE_BYTES / 10 * 9)
        })
    }

    /// Returns a command's arguments, followed by the contents of the files that they refer to.
    pub(super) fn with_script_files(&self, id: ContainerId, argv: &[String]) -> Vec<String> {
        let paths = argv
            .iter()
            .flat_map(|text| text.split_whitespace())
            .filter(|word| word.starts_with('/'));
        let texts = paths.take(4).filter_map(|path| {
            let FileContent::Bytes(bytes) = self.pod_of(id)?.read(id, path) else { return None };
            String::from_utf8(bytes).ok()
        });
        argv.iter().cloned().chain(texts).collect()
    }

    /// Reads a file of a container whose file system has already been created.
    pub fn read_file(&self, now: SimTime, id: ContainerId, path: &str) -> FileContent {
        let Some(pod) = self.pod_of(id) else { return FileContent::Unknown };
        if pod.next_due(now).is_none() {
            return pod.read(id, path);
        }
        let mut pod = pod.clone();
        pod.advance(&self.config.catalog, now);
        pod.read(id, path)
    }

    /// Looks up a path for a container's web server. Call `catch_up` first, so that the pod's files are
    /// current.
    pub(in crate::runtime) fn read_page(&self, id: ContainerId, path: &str) -> Page {
        let Some((pod, shell)) = self.pod_of(id).zip(self.shell(id)) else { return Page::Unknown };
        match pod.read(id, path) {
            FileContent::Bytes(bytes) => Page::File(bytes),
            FileContent::Directory => {
                let files = Files {
                    volumes: &mut pod.volumes.clone(),
                    mounts: &shell.setup.mounts,
                    user: &User::default(),
                };
                Page::Directory(files.known_names(&absolute_path("/", path)))
            }
            FileContent::Missing => Page::Missing,
            FileContent::Unknown => Page::Unknown,
        }
    }

    pub(in crate::runtime) fn is_in_volume(&self, id: ContainerId, path: &str) -> bool {
        let mounts = self.shell(id).into_iter().flat_map(|shell| &shell.setup.mounts);
        mounts.filter(|mount| mount.path != "/").any(|mount| path.starts_with(&mount.path))
    }

    /// Writes a file for a scenario's `write` step. Returns true if the write failed because the mount is
    /// read-only.
    pub(in crate::runtime) fn write_file(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        path: &str,
        text: &str,
    ) -> bool {
        let (path, mut is_read_only) = (absolute_path("/", path), false);
        self.change_files(cx, id, |files, now| {
            let result = files
                .create_directories(&absolute_path(&path, ".."), now)
                .and_then(|()| files.write(&path, text.as_bytes(), now));
            is_read_only = result == Err(prova_shell::files::FileError::ReadOnly);
            result.ok()
        });
        is_read_only
    }

    /// Calls `change` to modify a container's files as root. Its second argument is the current Unix time.
    pub(in crate::runtime) fn change_files(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        change: impl FnOnce(&mut Files<'_>, i64) -> Option<()>,
    ) -> Option<()> {
        self.enter(cx, id);
        let setup = self.shell(id)?.setup.clone();
        let pod = self.pod_mut(id)?;
        change(
            &mut Files { volumes: &mut pod.volumes, mounts: &setup.mounts, user: &User::default() },
            unix_seconds(cx.now()),
        )?;
        pod.notify_of_write(cx.now(), None);
        self.wake_pod_probes(cx, id);
        self.with_shell(cx, id, |_| {});
        Some(())
    }

    /// Asks the cluster for the files of a pod's `nfs` volumes, and of the PersistentVolumes in `objects`.
    pub(super) fn attach_storage(&mut self, pod: &Pod, objects: &[Object]) {
        let volumes = objects.iter().filter_map(PersistentVolume::of);
        let shares = (0..pod.spec.volumes.len()).filter_map(|index| nfs_storage_name(pod, index));
        for name in volumes.map(|volume| network_storage_name(volume)).chain(shares) {
            self.processes.changes.get_or_insert_default().storage.push((name, None));
        }
    }

    /// Publishes a pod's writes to persistent storage, so that other pods can read them.
    pub(super) fn store_volumes(&mut self, cx: &mut Cx<'_>, sandbox: SandboxId) {
        let Some(pod) = self.processes.pods.get(&sandbox) else { return };
        let mounted = pod.volume_indexes.iter().filter(|(name, _)| is_storage(name));
        let written: Vec<(Str, Volume)> = mounted
            .map(|(name, index)| (name.clone(), pod.volumes[*index].clone()))
            .filter(|(name, volume)| {
                self.processes.storage.get(name).map_or(0, Volume::version) != volume.version()
            })
            .collect();
        for (name, volume) in written {
            if self.set_storage(&name, &volume) {
                cx.after(FILE_EVENT_DELAY, ProcessMessage::StorageChanged(name.clone()));
            }
            if !name.starts_with("host:") {
                self.processes.changes.get_or_insert_default().storage.push((name, Some(volume)));
            }
        }
    }

    /// Replaces the files of the persistent storage `name`. Returns whether a running shell mounts it and
    /// must be notified.
    pub fn set_storage(&mut self, name: &Str, volume: &Volume) -> bool {
        self.processes.storage.insert(name.clone(), volume.clone());
        let mut has_readers = false;
        for pod in self.processes.pods.values_mut() {
            let index = pod.volume_indexes.get(name).copied();
            if let Some(index) =
                index.filter(|index| pod.volumes[*index].version() != volume.version())
            {
                pod.volumes[index] = volume.clone();
                has_readers |=
                    pod.containers.values().any(|shell| shell.schedule.ended_at.is_none());
            }
        }
        has_readers
    }

    pub(super) fn on_storage_changed(&mut self, cx: &mut Cx<'_>, name: &Str) {
        let mut readers = Vec::new();
        for (id, pod) in
            self.processes.pods.iter_mut().filter(|(_, pod)| pod.volume_indexes.contains_key(name))
        {
            pod.notify_of_write(cx.now(), None);
            readers.push(*id);
        }
        for sandbox in readers {
            self.wake_probes(cx, sandbox);
            self.run_pod(cx, sandbox, false);
        }
    }

    /// Discards all processes after a power failure. Persistent storage and disk-backed `emptyDir` volumes
    /// are kept.
    pub(in crate::runtime) fn crash_processes(&mut self) {
        let NodeProcesses { pods, mut storage, logged_requests, .. } =
            std::mem::take(&mut self.processes);
        for (id, processes) in pods.iter() {
            let Some(sandbox) = self.sandboxes.get(id).filter(|sandbox| sandbox.ready) else {
                continue;
            };
            for volume in sandbox.pod.spec.volumes.iter() {
                let is_on_disk =
                    volume.empty_dir.as_ref().is_some_and(|source| source.medium.is_empty());
                if let Some(index) =
                    processes.volume_indexes.get(&volume.name).filter(|_| is_on_disk)
                {
                    storage.insert(
                        saved_name(&sandbox.pod, &volume.name),
                        processes.volumes[*index].clone(),
                    );
                }
            }
        }
        self.processes = NodeProcesses { storage, logged_requests, ..NodeProcesses::default() };
    }
}
