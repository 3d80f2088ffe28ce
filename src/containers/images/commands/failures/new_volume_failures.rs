//! Programs that exit because of a new volume: root owns it and they run as another user, or it is
//! a disk whose `lost+found` directory makes it non-empty.
//!
//! Simplified: existing host directories, network volumes and previously formatted disks are assumed to be
//! writable.

use crate::ProgramModel;
use crate::api::{Container, Str};
use crate::crash::{Crash, CrashKind};
use crate::kernel::Span;
use crate::reference::tag;
use crate::version_range::database_version;

use crate::commands::filesystem::container_filesystem::ContainerFs;
use crate::commands::listeners::known_health_ports::setting_value;

/// The option that makes MySQL ignore `lost+found`.
const MYSQL_IGNORE_OPTION: &str = "ignore-db-dir";
const MYSQL_CONFIG_PATHS: [&str; 3] = ["/etc/my.cnf", "/etc/my.cnf.d", "/etc/mysql"];
const ENTRYPOINT_SCRIPT: &str = "docker-entrypoint.sh";
/// The time until the program exits. Simplified: one typical value is used for all programs.
const TIME_TO_EXIT: Span = Span::secs(1);

/// The crash of a program whose new volume is not writable or not empty.
pub(crate) fn new_volume_failure(fs: ContainerFs<'_>) -> Option<Crash> {
    let container = fs.container;
    let unwritable = fs.program().data_directory.as_ref().and_then(|dir| {
        let folder = setting_value(container, &dir.moved_by).unwrap_or(&dir.path);
        let fails = is_running_main_program(container, &dir.executable)
            && fs.is_not_root()
            && fs.is_root_only_volume(folder);
        fails.then(|| {
            CrashKind::RootOnlyVolume.about(folder).exits(dir.exit_code.into(), TIME_TO_EXIT)
        })
    });
    unwritable.or_else(|| lost_and_found_failure(fs))
}

/// The crash of a database that needs an empty directory and is initialized at the root of a new disk.
fn lost_and_found_failure(fs: ContainerFs<'_>) -> Option<Crash> {
    let container = fs.container;
    let program = fs.program();
    let rule = program.empty_directory.as_ref();
    let rule =
        rule.filter(|rule| rule.versions.contains(database_version(tag(&container.image))))?;
    let mut words = container.command.iter().chain(&container.args);
    // Simplified: mounted configuration files are not read.
    let may_ignore = program.is(ProgramModel::Mysql)
        && MYSQL_CONFIG_PATHS.iter().any(|path| fs.is_mounted(path));
    let folder = setting_value(container, &rule.moved_by).unwrap_or(&rule.path);
    let fails = is_running_main_program(container, &rule.executable)
        && !may_ignore
        && !words.any(|arg| arg.contains(MYSQL_IGNORE_OPTION))
        && fs.is_new_disk(folder);
    let setting = if rule.moved_by.is_empty() { "subPath" } else { &rule.moved_by };
    fails.then(|| {
        CrashKind::DirectoryNotEmpty.about(folder).with_value(setting).exits(1, TIME_TO_EXIT)
    })
}

/// Whether a container runs its image's main program, directly or through the entrypoint.
pub(crate) fn is_running_main_program(container: &Container, program: &str) -> bool {
    let is_program = |arg: &str| arg.rsplit('/').next() == Some(program);
    let mut words = container.command.iter().chain(&container.args).peekable();
    let is_entry = |arg: &&Str| arg.rsplit('/').next() == Some(ENTRYPOINT_SCRIPT);
    let by_entry = words.next_if(is_entry).is_some();
    let takes_options = by_entry || container.command.is_empty();
    // Without arguments the entrypoint has nothing to start.
    words.next().map_or(!by_entry, |arg| takes_options && arg.starts_with('-') || is_program(arg))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use crate::container_index::ContainerIndex;
    use serde_json::{Value, json};

    /// The exit code of a container with a volume at `path`.
    fn exit_code(image: &str, path: &str, (volume, extra): (&Value, Value)) -> Option<i32> {
        let mut volume = volume.clone();
        volume["name"] = json!("v");
        let mut spec = json!({
            "containers": [{
                "name": "c", "image": image, "volumeMounts": [{"name": "v", "mountPath": path}],
            }],
            "volumes": [volume],
        });
        for (field, value) in extra.as_object().into_iter().flatten() {
            match field.as_str() {
                "args" | "command" | "env" => spec["containers"][0][field] = value.clone(),
                _ => spec[field] = value.clone(),
            }
        }
        let pod = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("a pod");
        let spec = pod.pod_spec().expect("a pod's spec");
        let first = u16::try_from(spec.init_containers.len()).expect("few containers");
        let crash = new_volume_failure(ContainerFs::new(
            crate::Catalog::built_in(),
            spec,
            ContainerIndex(first),
        )?)?;
        Some(crash.code)
    }

    #[test]
    fn new_host_path_is_writable_only_by_root() {
        let new = json!({"hostPath": {"path": "/data/x", "type": "DirectoryOrCreate"}});
        let old = json!({"hostPath": {"path": "/data/x"}});
        let data = "/var/lib/grafana";
        let opened = json!({"initContainers": [{
            "name": "i", "image": "busybox", "volumeMounts": [{"name": "v", "mountPath": "/v"}],
        }]});
        let as_root = json!({"securityContext": {"runAsUser": 0}});
        let grouped = json!({"securityContext": {"fsGroup": 472}});
        let elsewhere = json!({"env": [{"name": "GF_PATHS_DATA", "value": "/tmp"}]});
        for (image, path, volume, extra, code) in [
            ("grafana/grafana:11.1.0", data, &new, json!({}), Some(1)),
            ("grafana/grafana:11.1.0", data, &old, json!({}), None),
            ("grafana/grafana:11.1.0", data, &json!({"emptyDir": {}}), json!({}), None),
            ("grafana/grafana:11.1.0", "/etc/grafana", &new, json!({}), None),
            ("grafana/grafana:11.1.0", data, &new, opened, None),
            ("grafana/grafana:11.1.0", data, &new, as_root, None),
            // `fsGroup` does not apply to hostPath volumes.
            ("grafana/grafana:11.1.0", data, &new, grouped, Some(1)),
            ("grafana/grafana:11.1.0", data, &new, elsewhere, None),
            ("prom/prometheus:v2.53.0", "/prometheus", &new, json!({}), Some(2)),
            (
                "prom/prometheus:v2.53.0",
                "/data",
                &new,
                json!({"args": ["--storage.tsdb.path=/data"]}),
                Some(2),
            ),
            (
                "prom/prometheus:v2.53.0",
                "/data",
                &new,
                json!({"args": ["--storage.tsdb.path", "/data"]}),
                Some(2),
            ),
            ("prom/prometheus:v2.53.0", "/prometheus", &new, json!({"args": ["sh"]}), None),
            ("nginx", "/usr/share/nginx/html", &new, json!({}), None),
            ("postgres:16", "/var/lib/postgresql/data", &new, json!({}), None),
        ] {
            assert_eq!(
                exit_code(image, path, (volume, extra.clone())),
                code,
                "{image} {path} {extra}"
            );
        }
    }

    #[test]
    fn containers_fail_on_new_ext4_volume_without_fs_group_or_data_subdirectory() {
        let disk = json!({"persistentVolumeClaim": {"claimName": "c"}, "csi": {"fsType": "ext4"}});
        let other = json!({"persistentVolumeClaim": {"claimName": "c"}});
        let folder = json!({"env": [{"name": "PGDATA", "value": "/var/lib/postgresql/data/db"}]});
        let group = json!({"securityContext": {"fsGroup": 472}});
        let (postgres, mysql) = ("/var/lib/postgresql/data", "/var/lib/mysql");
        for (image, path, volume, extra, code) in [
            ("postgres:16", postgres, &disk, json!({}), Some(1)),
            ("postgres:16", postgres, &other, json!({}), None),
            ("postgres:16", postgres, &disk, folder, None),
            ("postgres:18", "/var/lib/postgresql", &disk, json!({}), None),
            ("mysql:5.7", mysql, &disk, json!({}), Some(1)),
            ("mysql:5.7", mysql, &disk, json!({"args": ["--ignore-db-dir=lost+found"]}), None),
            ("mysql:8.4", mysql, &disk, json!({}), None),
            ("grafana/grafana:11.1.0", "/var/lib/grafana", &disk, json!({}), Some(1)),
            ("grafana/grafana:11.1.0", "/var/lib/grafana", &disk, group, None),
        ] {
            assert_eq!(
                exit_code(image, path, (volume, extra.clone())),
                code,
                "{image} {path} {extra}"
            );
        }
    }

    #[test]
    fn postgres_startup_on_new_volume_depends_on_image_command_and_user() {
        let disk = json!({"persistentVolumeClaim": {"claimName": "c"}, "csi": {"fsType": "ext4"}});
        let folder = json!([{"name": "PGDATA", "value": "/var/lib/postgresql/data/db"}]);
        let (entry, user) = ("docker-entrypoint.sh", json!({"runAsUser": 999}));
        let grouped = json!({"runAsUser": 999, "fsGroup": 999});
        for (image, extra, code) in [
            ("postgres:16", json!({"command": [entry, "postgres"]}), Some(1)),
            ("postgres:16", json!({"command": [entry], "args": ["-c", "a=b"]}), Some(1)),
            ("postgres:16", json!({"command": [entry]}), None),
            ("postgres:16", json!({"command": [entry, "sleep", "9"]}), None),
            ("timescale/timescaledb:latest-pg16", json!({}), Some(1)),
            ("pgvector/pgvector:pg17", json!({}), Some(1)),
            ("pgvector/pgvector:pg17", json!({"env": folder}), None),
            ("postgres:16", json!({"env": folder, "securityContext": user}), Some(1)),
            ("postgres:16", json!({"env": folder, "securityContext": grouped}), None),
        ] {
            let found = exit_code(image, "/var/lib/postgresql/data", (&disk, extra.clone()));
            assert_eq!(found, code, "{image} {extra}");
        }
    }

    #[test]
    fn mysql_starts_on_new_ext4_volume_when_custom_config_is_mounted() {
        let starts_with_mount = |path: &str| {
            let spec = json!({
                "containers": [{"name": "c", "image": "mysql:5.7", "volumeMounts": [
                    {"name": "v", "mountPath": "/var/lib/mysql"}, {"name": "m", "mountPath": path},
                ]}],
                "volumes": [
                    {"name": "v", "persistentVolumeClaim": {"claimName": "c"}, "csi": {"fsType": "ext4"}},
                    {"name": "m", "configMap": {"name": "m"}},
                ],
            });
            let pod = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("a pod");
            let spec = pod.pod_spec().expect("a pod's spec");
            new_volume_failure(
                ContainerFs::new(crate::Catalog::built_in(), spec, ContainerIndex(0))
                    .expect("a container"),
            )
            .is_none()
        };
        assert!(starts_with_mount("/etc/mysql/conf.d") && starts_with_mount("/etc/my.cnf"));
        assert!(!starts_with_mount("/docker-entrypoint-initdb.d"));
    }
}
