//! The file system that a command sees: the image's executables and files, and the mounts.
//!
//! Only the contents of well-known images are known. In any other image, every program is assumed to exist.

use crate::Catalog;
use crate::ImageUserSpec;
use crate::Program;
use crate::ProgramModel;
use crate::api::pod_volumes::{Volume, VolumeMount};
use crate::api::{Container, PodSpec};
use crate::catalog_rule_types::ImageContents;
use crate::container_index::ContainerIndex;
use crate::reference::{repository, tag};
use crate::rules::default_user;
use crate::word_list::ContainsName as _;

use crate::commands::command_duration_models::contains_word;

/// The file system of the container in which a command runs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ContainerFs<'s> {
    pub(crate) catalog: &'s Catalog,
    pub(crate) spec: &'s PodSpec,
    pub(crate) index: ContainerIndex,
    pub(crate) container: &'s Container,
}

/// The default search path for executables.
pub(crate) const PATH: [&str; 6] =
    ["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin"];
/// The standard top-level directories.
/// Source: refspecs.linuxfoundation.org/FHS_3.0.
pub(crate) const ROOT_DIRS: &str =
    "bin boot dev etc home lib lib64 media mnt opt proc root run sbin srv sys tmp usr var";
/// Top-level directories that are empty in every image.
const EMPTY_ROOT_DIRS: &str = "boot media mnt srv tmp";

/// Keywords and builtins that do not exist as executables.
const SHELL_KEYWORDS: &str = "! . break case continue eval exec exit export for if local return set shift source trap \
    unset until while { (";

/// Whether an image has no shell or standard utilities.
fn has_no_shell(program: &Program, image: &str) -> bool {
    let (name, tag) = (repository(image), tag(image));
    let is_distroless = name.starts_with("distroless/") || image.contains("/distroless/");
    program.is(ProgramModel::Distroless) && is_distroless && !tag.contains("debug")
        || program.no_shell && !tag.contains("alpine")
}

/// Whether `path` is `folder` or is under it.
pub(crate) fn is_within_dir(path: &str, folder: &str) -> bool {
    let folder = folder.trim_end_matches('/');
    path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Detects mistakes such as `command: ["sleep 3600"]`, where the executable name contains a space.
pub(crate) fn is_invalid_program_name(name: &str) -> bool {
    name.is_empty() || name.contains(char::is_whitespace) && !name.contains('\\')
}

impl<'s> ContainerFs<'s> {
    pub(crate) fn new(
        catalog: &'s Catalog,
        spec: &'s PodSpec,
        index: ContainerIndex,
    ) -> Option<Self> {
        Some(ContainerFs { catalog, spec, index, container: index.of(spec)? })
    }

    /// The catalogue entry of the container's image.
    pub(crate) fn program(&self) -> &'s Program {
        self.catalog.program(&self.container.image)
    }

    /// The catalogue entry, treating a mirror as the official image.
    pub(crate) fn program_or_mirror(&self) -> &'s Program {
        self.catalog.mirrored(&self.container.image)
    }

    pub(crate) fn image_contents(&self) -> Option<&'s ImageContents> {
        let contents = self.program_or_mirror().contents.as_ref();
        contents.filter(|_| {
            !crate::commands::image_defaults::is_private_lookalike(self.catalog, self.container)
        })
    }

    pub(crate) fn has_known_contents(&self) -> bool {
        self.image_contents().is_some()
    }

    /// Whether the image sets no relevant environment variables other than `PATH`.
    pub(crate) fn has_no_variables(&self) -> bool {
        self.program_or_mirror().no_variables
    }

    /// Reads a container field that `Container` does not model.
    pub(crate) fn untyped_field(&self, field: &str) -> Option<&'s str> {
        let mut containers = self.spec.init_containers.iter().chain(&*self.spec.containers);
        let index = containers.position(|container| std::ptr::eq(container, self.container))?;
        let (list, index) = match index.checked_sub(self.spec.init_containers.len()) {
            None => ("initContainers", index),
            Some(rest) => ("containers", rest),
        };
        self.spec.rest.at(&format!("/{list}/{index}/{field}"))?.as_str()
    }

    pub(crate) fn working_dir(&self) -> Option<String> {
        let configured = self.untyped_field("workingDir").map(str::to_owned);
        configured.or_else(|| self.program_or_mirror().working_directory.clone())
    }

    /// Whether a file is mounted from a ConfigMap or Secret without execute permission.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_ConfigMapVolumeSource`.
    pub(crate) fn is_not_executable(&self, path: &str) -> bool {
        let Some(mount) = self.find_mount(path).filter(|_| path.starts_with('/')) else {
            return false;
        };
        let Some(volume) = self.spec.volumes.iter().find(|volume| volume.name == mount.name) else {
            return false;
        };
        let map = volume.config_map.as_ref().map(|source| (&source.items, source.default_mode));
        let secret = volume.secret.as_ref().map(|source| (&source.items, source.default_mode));
        let Some((items, mode)) = map.or(secret) else { return false };
        let inner = path.strip_prefix(mount.mount_path.trim_end_matches('/')).unwrap_or_default();
        let inner = if inner.is_empty() { &*mount.sub_path } else { inner.trim_matches('/') };
        let item = items.iter().find(|entry| entry.path == inner).and_then(|entry| entry.mode);
        item.or(mode).unwrap_or(0o644) & 0o111 == 0
    }

    /// The mount of a whole volume, which is a directory, on a file that the image is known to have.
    pub(super) fn directory_on_file(&self) -> Option<&'s VolumeMount> {
        let mounts = &self.container.volume_mounts;
        mounts.iter().zip(0_usize..).find_map(|(mount, number)| {
            let path = mount.mount_path.trim_end_matches('/');
            (mount.sub_path.is_empty() && self.is_image_file(path)).then_some(())?;
            let is_hidden =
                mounts.iter().filter(|other| is_within_dir(path, &other.mount_path)).count() > 1;
            let is_directory = self.volume_source_field(mount, "hostPath/path").is_none()
                || self
                    .volume_source_field(mount, "hostPath/type")
                    .is_some_and(|kind| kind.starts_with("Directory"));
            let is_whole =
                self.untyped_field(&format!("volumeMounts/{number}/subPathExpr")).is_none();
            let is_official = !crate::commands::is_private_lookalike(self.catalog, self.container);
            (is_directory && is_whole && is_official && !is_hidden).then_some(mount)
        })
    }

    /// The innermost mount that contains `path`.
    fn find_mount(&self, path: &str) -> Option<&'s VolumeMount> {
        let mounts = self.container.volume_mounts.iter();
        let mounts = mounts.filter(|mount| is_within_dir(path, &mount.mount_path));
        mounts.max_by_key(|mount| mount.mount_path.len())
    }

    /// Whether a volume is mounted at, below or above `path`.
    pub(crate) fn is_mounted(&self, path: &str) -> bool {
        let mounts = &self.container.volume_mounts;
        mounts.iter().any(|mount| {
            is_within_dir(path, &mount.mount_path) || is_within_dir(&mount.mount_path, path)
        })
    }

    /// Whether a volume that may contain files is mounted at, below or above `path`.
    pub(crate) fn has_files_at(&self, path: &str) -> bool {
        let is_empty = |mount: &VolumeMount| {
            let volume = self.spec.volumes.iter().find(|volume| volume.name == mount.name);
            let has_objects = volume.is_some_and(|volume| {
                volume.config_map.is_some() || volume.secret.is_some() || volume.projected.is_some()
            });
            !has_objects && self.is_fresh_mount_point(&mount.mount_path)
        };
        let mut mounts = self.container.volume_mounts.iter().filter(|mount| !is_empty(mount));
        mounts.any(|mount| {
            is_within_dir(path, &mount.mount_path) || is_within_dir(&mount.mount_path, path)
        })
    }

    /// A field of the container's `securityContext`, falling back to the pod's.
    pub(crate) fn security_context_field(&self, field: &str) -> Option<&'s serde_json::Value> {
        self.index.secured(self.spec, field)
    }

    pub(crate) fn is_mount_point(&self, path: &str) -> bool {
        let path = path.trim_end_matches('/');
        self.container
            .volume_mounts
            .iter()
            .any(|mount| mount.mount_path.trim_end_matches('/') == path)
    }

    /// Whether the container is known to run as a non-root user.
    pub(crate) fn is_not_root(&self) -> bool {
        let run_as_user =
            self.index.secured(self.spec, "runAsUser").and_then(serde_json::Value::as_i64);
        let is_non_root_image = default_user(self.catalog, &self.container.image)
            .is_some_and(|user| !matches!(user, ImageUserSpec::Root | ImageUserSpec::Uid(0)));
        run_as_user.map_or(is_non_root_image, |user| user != 0)
    }

    /// Whether a mount is read-only. ConfigMap, Secret and projected volumes are always read-only.
    pub(crate) fn is_read_only(&self, mount: &VolumeMount) -> bool {
        let volume = self.spec.volumes.iter().find(|volume| volume.name == mount.name);
        let has_objects = |volume: &Volume| {
            volume.config_map.is_some() || volume.secret.is_some() || volume.projected.is_some()
        };
        self.spec.is_declared_read_only(mount) || volume.is_some_and(has_objects)
    }

    pub(crate) fn reads_message_from_log(&self) -> bool {
        self.untyped_field("terminationMessagePolicy") == Some("FallbackToLogsOnError")
    }

    /// Whether this is the official nginx, whose configuration is simulated.
    pub(crate) fn is_nginx(&self) -> bool {
        self.program_or_mirror().is(ProgramModel::Nginx)
            && !crate::commands::is_private_lookalike(self.catalog, self.container)
    }

    /// Whether the runtime cannot start a program, because it is missing or is a shell keyword rather than an
    /// executable.
    pub(crate) fn lacks_executable(&self, path: &str) -> bool {
        contains_word(SHELL_KEYWORDS, path) || self.has_program(path) == Some(false)
    }

    /// Whether `path` is in a new volume that only root can write to, and that no other container mounts (and
    /// could `chown`).
    ///
    /// Source: kubernetes/kubernetes:pkg/volume/hostpath/host_path.go `makeDir` (`0755`);
    /// pkg/volume/csi/csi_mounter.go `supportsFSGroup`: with `fsGroup` a disk is given to that group.
    pub(crate) fn is_root_only_volume(&self, path: &str) -> bool {
        let Some(mount) = self.find_mount(path).filter(|mount| self.is_exclusive_mount(mount))
        else {
            return false;
        };
        // These directories exist on every node and are world-writable.
        let is_world_writable = ["/tmp", "/var/tmp", "/dev/shm"]
            .map(Some)
            .contains(&self.volume_source_field(mount, "hostPath/path"));
        let is_path = self.volume_source_field(mount, "hostPath/type") == Some("DirectoryOrCreate")
            && !is_world_writable;
        let has_group = self.spec.rest.at("/securityContext/fsGroup").is_some();
        is_path || self.is_disk(mount) && !has_group
    }

    /// Whether `path` is the mount point of a volume still owned by root: it is new or projected from API
    /// objects, and no earlier container mounts it.
    pub(crate) fn is_fresh_mount_point(&self, path: &str) -> bool {
        let Some(mount) = self.find_mount(path).filter(|_| self.is_mount_point(path)) else {
            return false;
        };
        let volume = self.spec.volumes.iter().find(|volume| volume.name == mount.name);
        let is_ephemeral = volume.is_some_and(|volume| {
            volume.empty_dir.is_some()
                || volume.config_map.is_some()
                || volume.secret.is_some()
                || volume.projected.is_some()
        });
        let is_new = is_ephemeral
            || self.is_disk(mount)
            || self.volume_source_field(mount, "local/path").is_some()
            || self.volume_source_field(mount, "hostPath/type") == Some("DirectoryOrCreate");
        let containers = self.spec.init_containers.iter().chain(&*self.spec.containers);
        let mut before = containers.take_while(|container| container.name != self.container.name);
        is_new
            && !before.any(|other| other.volume_mounts.iter().any(|other| other.name == mount.name))
    }

    /// Whether `path` is the root of a new disk, which contains `lost+found`.
    pub(crate) fn is_new_disk(&self, path: &str) -> bool {
        self.find_mount(path).is_some_and(|mount| {
            let is_top = mount.mount_path.trim_end_matches('/') == path.trim_end_matches('/');
            is_top
                && mount.sub_path.is_empty()
                && self.is_disk(mount)
                && self.is_exclusive_mount(mount)
        })
    }

    /// Whether `path` is in a new, empty, root-owned directory that others can write to: a `subPath` of a new
    /// disk, or a directory that a provisioner created on the node.
    ///
    /// Source: kubernetes/kubernetes:pkg/volume/util/subpath/subpath_linux.go `doSafeMakeDir`;
    /// rancher/local-path-provisioner:deploy/local-path-storage.yaml (`mkdir -m 0777`).
    pub(crate) fn is_in_provisioned_dir(&self, path: &str) -> bool {
        self.find_mount(path).filter(|mount| self.is_exclusive_mount(mount)).is_some_and(|mount| {
            let is_sub_path = !mount.sub_path.is_empty() && self.is_disk(mount);
            is_sub_path || self.volume_source_field(mount, "local/path").is_some()
        })
    }

    /// Whether a claim is backed by a new disk. The kubelet marks this with an `fsType` but no driver
    /// (`with_storage` in kubelet/pvc_mount_checks.rs); a `csi` volume in a manifest always has a driver.
    fn is_disk(&self, mount: &VolumeMount) -> bool {
        self.volume_source_field(mount, "csi/fsType")
            .is_some_and(|fs_type| fs_type.starts_with("ext"))
            && self.volume_source_field(mount, "csi/driver").is_none()
    }

    /// A string field of a volume source, such as `hostPath/type`.
    fn volume_source_field(&self, mount: &VolumeMount, field: &str) -> Option<&'s str> {
        let index = self.spec.volumes.iter().position(|volume| volume.name == mount.name)?;
        self.spec.rest.at(&format!("/volumes/{index}/{field}"))?.as_str()
    }

    /// Whether no other container of the pod mounts the same volume.
    fn is_exclusive_mount(&self, mount: &VolumeMount) -> bool {
        let containers = self.spec.init_containers.iter().chain(&*self.spec.containers);
        let mut others = containers.filter(|container| container.name != self.container.name);
        !others.any(|other| other.volume_mounts.iter().any(|other| other.name == mount.name))
    }

    pub(crate) fn is_in_empty_volume(&self, path: &str) -> bool {
        self.find_mount(path).is_some_and(|mount| self.is_private_empty_dir(mount))
    }

    /// Whether the volume is an `emptyDir` that no other container mounts.
    pub(super) fn is_private_empty_dir(&self, mount: &VolumeMount) -> bool {
        let volume = self.spec.volumes.iter().find(|volume| volume.name == mount.name);
        volume.is_some_and(|volume| volume.empty_dir.is_some()) && self.is_exclusive_mount(mount)
    }

    /// Whether a file or directory exists at container start, if known.
    pub(crate) fn has_file(&self, path: &str) -> Option<bool> {
        let path = path.trim_end_matches('/');
        if path.contains(['*', '?', '[', '$']) || !path.is_empty() && !path.starts_with('/') {
            return None;
        }
        if path.is_empty()
            || self
                .container
                .volume_mounts
                .iter()
                .any(|mount| is_within_dir(mount.mount_path.trim_end_matches('/'), path))
        {
            return Some(true);
        }
        if let Some(mount) = self.find_mount(path) {
            return self.is_private_empty_dir(mount).then_some(false);
        }
        let image = self.image_contents()?;
        let (top, rest) = path[1..].split_once('/').unwrap_or((&path[1..], ""));
        if top == "etc"
            && image.has_etc_entry(rest.split('/').next().unwrap_or_default()) == Some(false)
        {
            return Some(false);
        }
        let exists = contains_word(ROOT_DIRS, top) || image.top_level.has(top);
        match (exists, rest) {
            (false, _) => Some(false),
            (true, "") => Some(true),
            (true, _) => contains_word(EMPTY_ROOT_DIRS, top).then_some(false),
        }
    }

    /// Whether the image lacks a program and has no way to install it.
    pub(crate) fn can_never_have_program(&self, program: &str) -> bool {
        let (entry, image) = (self.program(), &self.container.image);
        has_no_shell(entry, image) && ImageContents::is_standard_utility(program)
            || entry.is_executable_removed(image, program)
    }

    /// Whether a program exists, if known.
    pub(crate) fn has_program(&self, name: &str) -> Option<bool> {
        let (folder, program) = name.rsplit_once('/').unwrap_or(("", name));
        let by_path = name.contains('/');
        if is_invalid_program_name(name) || self.is_not_executable(name) {
            return Some(false);
        }
        if self.can_never_have_program(program)
            && !super::image_contents::is_named_like_utility(name)
        {
            return Some(false);
        }
        if by_path && !PATH.contains(&folder) {
            return self.has_file(name).filter(|exists| !exists);
        }
        let has_custom_path = self.container.env.iter().any(|var| var.name == "PATH");
        if has_custom_path && !by_path || PATH.iter().any(|folder| self.is_mounted(folder)) {
            return None;
        }
        let tag = tag(&self.container.image);
        let mut rules =
            self.program_or_mirror().tools.iter().filter(|rule| tag.contains(&rule.tag));
        if let Some(rule) =
            rules.find(|rule| rule.has.contains_name(program) || rule.lacks.contains_name(program))
            && !crate::reference::may_be_private(&self.container.image)
        {
            return Some(rule.has.contains_name(program));
        }
        let image = self.image_contents()?;
        // Treat curl as absent from a plain distribution image, which contains no application that could have
        // installed it as a dependency.
        let is_absent = program == "curl" && self.has_no_variables();
        let is_absent = is_absent || image.absent.contains_name(program) && !tag.contains("alpine");
        image.has_executable(tag, program).or(is_absent.then_some(false))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_pod_spec(container: serde_json::Value, volumes: serde_json::Value) -> PodSpec {
        let json = serde_json::json!({"containers": [container], "volumes": volumes});
        serde_json::from_value(json).expect("a pod's spec")
    }

    #[test]
    fn has_program_returns_whether_executable_exists_in_known_image() {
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
            ("python:3.12-slim", "curl", Some(false)),
            ("node:22-alpine", "curl", Some(false)),
            ("node:22-alpine", "wget", Some(true)),
            ("nginx:1.27-alpine-slim", "curl", Some(false)),
            ("php:8-fpm-alpine", "curl", Some(true)),
            ("mongo:7", "curl", Some(false)),
            ("registry.example.com/ruby:3-slim", "curl", None),
            ("shop/web", "anything", None),
            ("shop/web", "sleep 3600", Some(false)),
            ("nginx", "/app/server", Some(false)),
            ("nginx", "./server", None),
        ];
        for (image, program, exists) in rows {
            let spec = make_pod_spec(serde_json::json!({"image": image}), serde_json::json!([]));
            let fs = ContainerFs::new(Catalog::built_in(), &spec, ContainerIndex(0))
                .expect("a container");
            assert_eq!(fs.has_program(program), exists, "{image} {program}");
        }
    }

    #[test]
    fn file_existence_depends_on_image_and_mounts() {
        let container = serde_json::json!({"name": "a", "image": "busybox", "volumeMounts": [
            {"name": "map", "mountPath": "/config"}, {"name": "own", "mountPath": "/work/dir"},
        ]});
        let volumes = serde_json::json!([
            {"name": "map", "configMap": {"name": "m"}}, {"name": "own", "emptyDir": {}},
        ]);
        let spec = make_pod_spec(container, volumes);
        let fs =
            ContainerFs::new(Catalog::built_in(), &spec, ContainerIndex(0)).expect("a container");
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
        for (path, exists) in rows {
            assert_eq!(fs.has_file(path), exists, "{path}");
        }
    }
}
