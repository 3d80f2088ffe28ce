//! The file system that a command sees: the image's executables and files, and the mounts.
//!
//! Of images that are not well known nothing is said: whoever names a program of theirs knows it.

use crate::Catalog;
use crate::Model;
use crate::Program;
use crate::User;
use crate::api::pod_volumes::{Volume, VolumeMount};
use crate::api::{Container, PodSpec};
use crate::catalog_rule_types::Contents;
use crate::container_index::ContainerIndex;
use crate::reference::{repository, tag};
use crate::rules::user_of;
use crate::word_list::Names as _;

use super::command_duration_models::is_in;

/// Where a command runs.
#[derive(Clone, Copy, Debug)]
pub(super) struct Inside<'s> {
    pub(super) catalog: &'s Catalog,
    spec: &'s PodSpec,
    index: ContainerIndex,
    pub(super) container: &'s Container,
    /// A client reads the container's log.
    pub(super) is_log_read: bool,
}

/// Where a shell looks for programs.
pub(super) const PATH: [&str; 6] =
    ["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin"];
/// Folders at the top of every system.
/// Source: refspecs.linuxfoundation.org/FHS_3.0.
const FOLDERS: &str =
    "bin boot dev etc home lib lib64 media mnt opt proc root run sbin srv sys tmp usr var";
/// Those of them in which no image has anything.
const EMPTY: &str = "boot media mnt srv tmp";

/// Whether an image has no shell and none of the usual programs.
fn is_bare(program: &Program, image: &str) -> bool {
    let (name, tag) = (repository(image), tag(image));
    let is_distroless = name.starts_with("distroless/") || image.contains("/distroless/");
    program.is(Model::Distroless) && is_distroless && !tag.contains("debug")
        || program.no_shell && !tag.contains("alpine")
}

/// Whether `path` is `folder` or lies in it.
pub(super) fn lies_in(path: &str, folder: &str) -> bool {
    let folder = folder.trim_end_matches('/');
    path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Whether no program has such a name: `command: ["sleep 3600"]` asks for a file with a space.
pub(super) fn is_no_name(name: &str) -> bool {
    name.is_empty() || name.contains(char::is_whitespace) && !name.contains('\\')
}

impl<'s> Inside<'s> {
    pub(super) fn of(
        catalog: &'s Catalog,
        spec: &'s PodSpec,
        index: ContainerIndex,
    ) -> Option<Self> {
        Some(Inside { catalog, spec, index, container: index.of(spec)?, is_log_read: false })
    }

    pub(super) const fn with_log_read(self, is_log_read: bool) -> Self {
        Inside { is_log_read, ..self }
    }

    /// The entry of its image.
    pub(super) fn program(&self) -> &'s Program {
        self.catalog.program(&self.container.image)
    }

    /// The same, where a mirror counts as the official image.
    pub(super) fn mirrored(&self) -> &'s Program {
        self.catalog.mirrored(&self.container.image)
    }

    fn image(&self) -> Option<&'s Contents> {
        let contents = self.mirrored().contents.as_ref();
        contents.filter(|_| !super::image_defaults::is_namesake(self.catalog, self.container))
    }

    /// Whether all that its own program makes is known: nothing.
    pub(super) fn is_known(&self) -> bool {
        self.image().is_some()
    }

    /// Whether the image gives its programs no variables but `PATH` and such as nobody asks for.
    pub(super) fn has_no_variables(&self) -> bool {
        self.mirrored().no_variables
    }

    /// A field of the container that its type has no place for.
    pub(super) fn told(&self, field: &str) -> Option<&'s str> {
        let mut all = self.spec.init_containers.iter().chain(&*self.spec.containers);
        let place = all.position(|own| std::ptr::eq(own, self.container))?;
        let (list, place) = match place.checked_sub(self.spec.init_containers.len()) {
            None => ("initContainers", place),
            Some(rest) => ("containers", rest),
        };
        self.spec.rest.at(&format!("/{list}/{place}/{field}"))?.as_str()
    }

    /// The folder in which its programs begin, if that is known.
    pub(super) fn folder(&self) -> Option<String> {
        let told = self.told("workingDir").map(str::to_owned);
        told.or_else(|| self.mirrored().working_directory.clone())
    }

    /// Whether a file comes from a ConfigMap or Secret whose files nobody may run.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_ConfigMapVolumeSource`.
    pub(super) fn is_not_executable(&self, path: &str) -> bool {
        let Some(mount) = self.mount(path).filter(|_| path.starts_with('/')) else { return false };
        let Some(volume) = self.spec.volumes.iter().find(|own| own.name == mount.name) else {
            return false;
        };
        let map = volume.config_map.as_ref().map(|own| (&own.items, own.default_mode));
        let secret = volume.secret.as_ref().map(|own| (&own.items, own.default_mode));
        let Some((items, mode)) = map.or(secret) else { return false };
        let inner = path.strip_prefix(mount.mount_path.trim_end_matches('/')).unwrap_or_default();
        let inner = if inner.is_empty() { &*mount.sub_path } else { inner.trim_matches('/') };
        let item = items.iter().find(|own| own.path == inner).and_then(|own| own.mode);
        item.or(mode).unwrap_or(0o644) & 0o111 == 0
    }

    /// The volume that a path lies in.
    fn mount(&self, path: &str) -> Option<&'s VolumeMount> {
        let mounts = self.container.volume_mounts.iter();
        let mounts = mounts.filter(|own| lies_in(path, &own.mount_path));
        mounts.max_by_key(|own| own.mount_path.len())
    }

    /// Whether something is mounted at a path, in it, or over it.
    pub(super) fn is_mounted(&self, path: &str) -> bool {
        let mounts = &self.container.volume_mounts;
        mounts.iter().any(|own| lies_in(path, &own.mount_path) || lies_in(&own.mount_path, path))
    }

    /// Whether something that may have files is mounted there: no new, empty volume.
    pub(super) fn has_files_at(&self, path: &str) -> bool {
        let is_empty = |mount: &VolumeMount| {
            let volume = self.spec.volumes.iter().find(|own| own.name == mount.name);
            let has_objects = volume.is_some_and(|own| {
                own.config_map.is_some() || own.secret.is_some() || own.projected.is_some()
            });
            !has_objects && self.is_new_at(&mount.mount_path)
        };
        let mut mounts = self.container.volume_mounts.iter().filter(|own| !is_empty(own));
        mounts.any(|own| lies_in(path, &own.mount_path) || lies_in(&own.mount_path, path))
    }

    /// A field of its `securityContext`, or of the pod's.
    pub(super) fn secured(&self, field: &str) -> Option<&'s serde_json::Value> {
        self.index.secured(self.spec, field)
    }

    /// Whether a volume begins at a path.
    pub(super) fn is_volume(&self, path: &str) -> bool {
        let path = path.trim_end_matches('/');
        self.container.volume_mounts.iter().any(|own| own.mount_path.trim_end_matches('/') == path)
    }

    /// Whether its programs surely do not run as root.
    pub(super) fn is_not_root(&self) -> bool {
        let told = self.index.secured(self.spec, "runAsUser").and_then(serde_json::Value::as_i64);
        let own = user_of(self.catalog, &self.container.image)
            .is_some_and(|user| !matches!(user, User::Root | User::Uid(0)));
        told.map_or(own, |user| user != 0)
    }

    /// Whether a program surely may not make a file.
    ///
    /// Simplified: whoever is not root writes into volumes and folders for everybody only.
    pub(super) fn is_locked(&self, file: &str) -> bool {
        if let Some(mount) = self.mount(file) {
            let volume = self.spec.volumes.iter().find(|own| own.name == mount.name);
            let is_fixed = |own: &Volume| {
                own.config_map.is_some() || own.secret.is_some() || own.projected.is_some()
            };
            return mount.read_only || volume.is_some_and(is_fixed);
        }
        let is_frozen = self.index.secured(self.spec, "readOnlyRootFilesystem")
            == Some(&serde_json::Value::Bool(true));
        let is_open = ["/dev", "/proc", "/tmp", "/var/tmp"].iter().any(|own| lies_in(file, own));
        let is_device = lies_in(file, "/dev") || lies_in(file, "/proc");
        is_frozen && !is_device || self.is_known() && self.is_not_root() && !is_open
    }

    /// Whether a path lies in a new volume into which only root may write. No other container mounts it,
    /// which could have changed that.
    ///
    /// Source: kubernetes/kubernetes:pkg/volume/hostpath/host_path.go `makeDir` (`0755`);
    /// pkg/volume/csi/csi_mounter.go `supportsFSGroup`: with `fsGroup` a disk is given to that group.
    pub(super) fn is_roots(&self, path: &str) -> bool {
        let Some(mount) = self.mount(path).filter(|own| self.is_alone_at(own)) else {
            return false;
        };
        // These every machine has, open to all.
        let is_open = ["/tmp", "/var/tmp", "/dev/shm"]
            .map(Some)
            .contains(&self.source(mount, "hostPath/path"));
        let is_path = self.source(mount, "hostPath/type") == Some("DirectoryOrCreate") && !is_open;
        let has_group = self.spec.rest.at("/securityContext/fsGroup").is_some();
        is_path || self.is_disk(mount) && !has_group
    }

    /// Whether a volume begins at a path that surely still belongs to root: it is new or made of API objects,
    /// and no container before this one could give it away.
    pub(super) fn is_new_at(&self, path: &str) -> bool {
        let Some(mount) = self.mount(path).filter(|_| self.is_volume(path)) else { return false };
        let volume = self.spec.volumes.iter().find(|own| own.name == mount.name);
        let is_made = volume.is_some_and(|own| {
            own.empty_dir.is_some()
                || own.config_map.is_some()
                || own.secret.is_some()
                || own.projected.is_some()
        });
        let is_new = is_made
            || self.is_disk(mount)
            || self.source(mount, "local/path").is_some()
            || self.source(mount, "hostPath/type") == Some("DirectoryOrCreate");
        let all = self.spec.init_containers.iter().chain(&*self.spec.containers);
        let mut before = all.take_while(|own| own.name != self.container.name);
        is_new && !before.any(|own| own.volume_mounts.iter().any(|own| own.name == mount.name))
    }

    /// Whether a path is the top folder of a new disk, where its file system has the folder `lost+found`.
    pub(super) fn is_new_disk(&self, path: &str) -> bool {
        self.mount(path).is_some_and(|own| {
            let is_top = own.mount_path.trim_end_matches('/') == path.trim_end_matches('/');
            is_top && own.sub_path.is_empty() && self.is_disk(own) && self.is_alone_at(own)
        })
    }

    /// Whether a path is in a new, empty folder that belongs to root and into which others may write: a
    /// `subPath` of a new disk, or a folder that a provisioner made on the node.
    ///
    /// Source: kubernetes/kubernetes:pkg/volume/util/subpath/subpath_linux.go `doSafeMakeDir`;
    /// rancher/local-path-provisioner:deploy/local-path-storage.yaml (`mkdir -m 0777`).
    pub(super) fn is_made_at(&self, path: &str) -> bool {
        self.mount(path).filter(|own| self.is_alone_at(own)).is_some_and(|own| {
            let is_part = !own.sub_path.is_empty() && self.is_disk(own);
            is_part || self.source(own, "local/path").is_some()
        })
    }

    /// Whether a new disk is behind a claim. The kubelet says so by a file system without a driver
    /// (`with_storage` in kubelet/pvc_mount_checks.rs); a `csi` volume in a manifest always has a driver.
    fn is_disk(&self, mount: &VolumeMount) -> bool {
        self.source(mount, "csi/fsType").is_some_and(|own| own.starts_with("ext"))
            && self.source(mount, "csi/driver").is_none()
    }

    /// The text of a field in the source of a volume, such as `hostPath/type`.
    fn source(&self, mount: &VolumeMount, field: &str) -> Option<&'s str> {
        let place = self.spec.volumes.iter().position(|own| own.name == mount.name)?;
        self.spec.rest.at(&format!("/volumes/{place}/{field}"))?.as_str()
    }

    /// Whether no other container of the pod mounts the same volume.
    fn is_alone_at(&self, mount: &VolumeMount) -> bool {
        let all = self.spec.init_containers.iter().chain(&*self.spec.containers);
        let mut of_others = all.filter(|own| own.name != self.container.name);
        !of_others.any(|own| own.volume_mounts.iter().any(|own| own.name == mount.name))
    }

    /// Whether a path lies in a volume that stays empty.
    pub(super) fn is_empty_at(&self, path: &str) -> bool {
        self.mount(path).is_some_and(|mount| self.is_ours(mount))
    }

    /// Whether a volume is empty at first, and no other container can write there.
    fn is_ours(&self, mount: &VolumeMount) -> bool {
        let volume = self.spec.volumes.iter().find(|own| own.name == mount.name);
        volume.is_some_and(|own| own.empty_dir.is_some()) && self.is_alone_at(mount)
    }

    /// Whether a file or folder is there before anybody makes it, if that is known.
    pub(super) fn has_file(&self, path: &str) -> Option<bool> {
        let path = path.trim_end_matches('/');
        if path.contains(['*', '?', '[', '$']) || !path.is_empty() && !path.starts_with('/') {
            return None;
        }
        if path.is_empty()
            || self
                .container
                .volume_mounts
                .iter()
                .any(|own| lies_in(own.mount_path.trim_end_matches('/'), path))
        {
            return Some(true);
        }
        if let Some(mount) = self.mount(path) {
            return self.is_ours(mount).then_some(false);
        }
        let image = self.image()?;
        let (top, rest) = path[1..].split_once('/').unwrap_or((&path[1..], ""));
        if top == "etc" && image.has_etc(rest.split('/').next().unwrap_or_default()) == Some(false)
        {
            return Some(false);
        }
        let is_there = is_in(FOLDERS, top) || image.top_level.has(top);
        match (is_there, rest) {
            (false, _) => Some(false),
            (true, "") => Some(true),
            (true, _) => is_in(EMPTY, top).then_some(false),
        }
    }

    /// Whether an image is known to come without a program, and without the means to bring it.
    pub(super) fn never_has(&self, program: &str) -> bool {
        let (entry, image) = (self.program(), &self.container.image);
        is_bare(entry, image) && Contents::is_usual(program) || entry.lacks(image, program)
    }

    /// Whether a program is there, if that is known.
    pub(super) fn has_program(&self, name: &str) -> Option<bool> {
        let (folder, program) = name.rsplit_once('/').unwrap_or(("", name));
        let by_path = name.contains('/');
        if is_no_name(name) || self.is_not_executable(name) {
            return Some(false);
        }
        if self.never_has(program) {
            return Some(false);
        }
        if by_path && !PATH.contains(&folder) {
            return self.has_file(name).filter(|there| !there);
        }
        let image = self.image()?;
        let looks_elsewhere = self.container.env.iter().any(|own| own.name == "PATH");
        if looks_elsewhere && !by_path || PATH.iter().any(|folder| self.is_mounted(folder)) {
            return None;
        }
        image.has(tag(&self.container.image), program)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spec(container: serde_json::Value, volumes: serde_json::Value) -> PodSpec {
        let json = serde_json::json!({"containers": [container], "volumes": volumes});
        serde_json::from_value(json).expect("a pod's spec")
    }

    #[test]
    fn well_known_images_have_their_own_programs_only() {
        let rows = [
            ("busybox", "sleep", Some(true)),
            ("busybox:1.36", "/bin/sh", Some(true)),
            ("busybox", "slep", Some(false)),
            ("busybox", "bash", Some(false)),
            ("busybox", "curl", Some(false)),
            ("alpine:3.20", "/bin/bash", Some(false)),
            ("alpine", "apk", Some(true)),
            ("nginx", "java", Some(false)),
            ("nginx", "curl", Some(true)),
            ("nginx", "bash", Some(true)),
            ("nginx:1.27-alpine", "bash", Some(false)),
            ("nginx", "pg_isready", Some(false)),
            ("nginx", "openssl", None),
            ("postgres:16", "pg_isready", Some(true)),
            ("redis:7", "redis-cli", Some(true)),
            ("python:3.12", "python3.12", Some(true)),
            ("python:3.12", "git", Some(true)),
            ("python:3.12-slim", "git", Some(false)),
            ("node:22", "npm", Some(true)),
            ("shop/web", "anything", None),
            ("shop/web", "sleep 3600", Some(false)),
            ("nginx", "/app/server", Some(false)),
            ("nginx", "./server", None),
        ];
        for (image, program, there) in rows {
            let spec = spec(serde_json::json!({"image": image}), serde_json::json!([]));
            let inside =
                Inside::of(Catalog::built_in(), &spec, ContainerIndex(0)).expect("a container");
            assert_eq!(inside.has_program(program), there, "{image} {program}");
        }
    }

    #[test]
    fn files_are_there_where_somebody_brings_them() {
        let container = serde_json::json!({"name": "a", "image": "busybox", "volumeMounts": [
            {"name": "map", "mountPath": "/config"}, {"name": "own", "mountPath": "/work/dir"},
        ]});
        let volumes = serde_json::json!([
            {"name": "map", "configMap": {"name": "m"}}, {"name": "own", "emptyDir": {}},
        ]);
        let spec = spec(container, volumes);
        let inside =
            Inside::of(Catalog::built_in(), &spec, ContainerIndex(0)).expect("a container");
        let rows = [
            ("/config", Some(true)),
            ("/config/x", None),
            ("/work", Some(true)),
            ("/work/dir/x", Some(false)),
            ("/nowhere", Some(false)),
            ("/tmp/x", Some(false)),
            ("/tmp", Some(true)),
            ("/etc/hosts", None),
            ("/nowhere/*", None),
            ("x", None),
        ];
        for (path, there) in rows {
            assert_eq!(inside.has_file(path), there, "{path}");
        }
    }
}
