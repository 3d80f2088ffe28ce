//! Programs that exit because of a new volume: root owns it and they run as another user, or it is
//! a disk whose `lost+found` directory makes it non-empty.
//!
//! Simplified: who may write into an older folder of the node, to a file server or to a disk that was
//! formatted before is unknown; here every program may.

use crate::Model;
use crate::api::{Container, Str};
use crate::kernel::Span;
use crate::reference::{tag, version};

use super::container_filesystem::Inside;
use super::known_health_ports::said as told;
use super::{Behavior, End, exits_without_command};

/// The option with which MySQL ignores `lost+found`, and where a mounted file may set it.
const IGNORES: &str = "ignore-db-dir";
const SETTINGS: [&str; 3] = ["/etc/my.cnf", "/etc/my.cnf.d", "/etc/mysql"];
/// The entry point of official images, where a manifest names it.
const ENTRY: &str = "docker-entrypoint.sh";
/// How long such a program runs before it ends. Simplified: a typical time for all of them.
const LOOKS: Span = Span::secs(1);

/// How a program ends that may not write into a new volume, or does not find it empty.
pub(super) fn fails(inside: Inside<'_>) -> Option<Behavior> {
    let container = inside.container;
    let keeper = inside.program().data_directory.as_ref();
    let closed = keeper.filter(|own| {
        let folder = told(container, &own.moved_by).unwrap_or(&own.path);
        runs(container, &own.executable) && inside.is_not_root() && inside.is_roots(folder)
    });
    let code =
        closed.map(|own| own.exit_code.into()).or_else(|| finds_something(inside).then_some(1))?;
    Some(exits_without_command::course(End::Exits(LOOKS, code), true))
}

/// Whether a database is to be created in the top folder of a new disk, where `lost+found` is in its way.
fn finds_something(inside: Inside<'_>) -> bool {
    let container = inside.container;
    let program = inside.program();
    let minds = program.empty_directory.as_ref();
    let Some(maker) = minds.filter(|own| own.versions.contains(base(tag(&container.image)))) else {
        return false;
    };
    let mut words = container.command.iter().chain(&container.args);
    // Simplified: nobody reads here what its files say.
    let may_ignore =
        program.is(Model::Mysql) && SETTINGS.iter().any(|path| inside.is_mounted(path));
    runs(container, &maker.executable)
        && !may_ignore
        && !words.any(|own| own.contains(IGNORES))
        && inside.is_new_disk(told(container, &maker.moved_by).unwrap_or(&maker.path))
}

/// The version of the database in an image: `latest-pg16` has PostgreSQL 16.
fn base(tag: &str) -> (u32, u32) {
    let mut parts = tag.split(['.', '-']);
    let number = parts.find_map(|own| own.strip_prefix("pg")?.parse().ok());
    number.map_or_else(|| version(tag), |number| (number, u32::MAX))
}

/// Whether a container runs its image's own program, by itself or through the entry point.
fn runs(container: &Container, program: &str) -> bool {
    let last = |own: &str| own.rsplit('/').next() == Some(program);
    let mut words = container.command.iter().chain(&container.args).peekable();
    let is_entry = |own: &&Str| own.rsplit('/').next() == Some(ENTRY);
    let by_entry = words.next_if(is_entry).is_some();
    let takes_options = by_entry || container.command.is_empty();
    // Without a word the entry point has nothing to start.
    words.next().map_or(!by_entry, |own| takes_options && own.starts_with('-') || last(own))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use crate::container_index::ContainerIndex;
    use serde_json::{Value, json};

    /// How a container ends that has a volume at `path`.
    fn ends(image: &str, path: &str, (volume, more): (&Value, Value)) -> Option<i32> {
        let mut volume = volume.clone();
        volume["name"] = json!("v");
        let mut spec = json!({
            "containers": [{
                "name": "c", "image": image, "volumeMounts": [{"name": "v", "mountPath": path}],
            }],
            "volumes": [volume],
        });
        for (field, value) in more.as_object().into_iter().flatten() {
            match field.as_str() {
                "args" | "command" | "env" => spec["containers"][0][field] = value.clone(),
                _ => spec[field] = value.clone(),
            }
        }
        let pod = Object::from_json(Kind::Pod, json!({"spec": spec})).expect("a pod");
        let spec = pod.pod_spec().expect("a pod's spec");
        let first = u16::try_from(spec.init_containers.len()).expect("few containers");
        let course = fails(Inside::of(crate::Catalog::built_in(), spec, ContainerIndex(first))?)?;
        if let End::Exits(_, code) = course.end { Some(code) } else { None }
    }

    #[test]
    fn a_new_folder_of_the_machine_is_roots() {
        let new = json!({"hostPath": {"path": "/data/x", "type": "DirectoryOrCreate"}});
        let old = json!({"hostPath": {"path": "/data/x"}});
        let data = "/var/lib/grafana";
        let opened = json!({"initContainers": [{
            "name": "i", "image": "busybox", "volumeMounts": [{"name": "v", "mountPath": "/v"}],
        }]});
        let as_root = json!({"securityContext": {"runAsUser": 0}});
        let grouped = json!({"securityContext": {"fsGroup": 472}});
        let elsewhere = json!({"env": [{"name": "GF_PATHS_DATA", "value": "/tmp"}]});
        for (image, path, volume, more, code) in [
            ("grafana/grafana:11.1.0", data, &new, json!({}), Some(1)),
            ("grafana/grafana:11.1.0", data, &old, json!({}), None),
            ("grafana/grafana:11.1.0", data, &json!({"emptyDir": {}}), json!({}), None),
            ("grafana/grafana:11.1.0", "/etc/grafana", &new, json!({}), None),
            ("grafana/grafana:11.1.0", data, &new, opened, None),
            ("grafana/grafana:11.1.0", data, &new, as_root, None),
            // A group is given to no path of the machine.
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
            assert_eq!(ends(image, path, (volume, more.clone())), code, "{image} {path} {more}");
        }
    }

    #[test]
    fn a_new_disk_is_roots_and_not_empty() {
        let disk = json!({"persistentVolumeClaim": {"claimName": "c"}, "csi": {"fsType": "ext4"}});
        let other = json!({"persistentVolumeClaim": {"claimName": "c"}});
        let folder = json!({"env": [{"name": "PGDATA", "value": "/var/lib/postgresql/data/db"}]});
        let group = json!({"securityContext": {"fsGroup": 472}});
        let (postgres, mysql) = ("/var/lib/postgresql/data", "/var/lib/mysql");
        for (image, path, volume, more, code) in [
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
            assert_eq!(ends(image, path, (volume, more.clone())), code, "{image} {path} {more}");
        }
    }

    #[test]
    fn a_database_begins_in_many_ways() {
        let disk = json!({"persistentVolumeClaim": {"claimName": "c"}, "csi": {"fsType": "ext4"}});
        let folder = json!([{"name": "PGDATA", "value": "/var/lib/postgresql/data/db"}]);
        let (entry, user) = ("docker-entrypoint.sh", json!({"runAsUser": 999}));
        let grouped = json!({"runAsUser": 999, "fsGroup": 999});
        for (image, more, code) in [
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
            let found = ends(image, "/var/lib/postgresql/data", (&disk, more.clone()));
            assert_eq!(found, code, "{image} {more}");
        }
    }

    #[test]
    fn a_file_may_tell_mysql_not_to_mind() {
        let told = |path: &str| {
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
            fails(
                Inside::of(crate::Catalog::built_in(), spec, ContainerIndex(0))
                    .expect("a container"),
            )
            .is_none()
        };
        assert!(told("/etc/mysql/conf.d") && told("/etc/my.cnf"));
        assert!(!told("/docker-entrypoint-initdb.d"));
    }
}
