//! Images that fail to start when their container lacks privileges that they need.
//!
//! Simplified: only images whose end is sure are here; others start.

use serde_json::Value;

use crate::Catalog;
use crate::Model;
use crate::api::{Container, PodSpec};
use crate::catalog_rule_types::Writes;
use crate::container_index::ContainerIndex;
use crate::kernel::Span;
use crate::reference::{tag, version};

use super::command_duration_models::Argument;
use super::container_filesystem::Inside;
use super::{Behavior, End, Files, exits_without_command, image_defaults};

/// How long they try.
const TRIES: Span = Span::millis(500);

/// Where a program writes instead of `path`, if a variable says so.
fn moved<'a>(container: &'a Container, (path, variable): (&'a str, &str)) -> &'a str {
    let told = container.env.iter().rev().find(|own| own.name == variable);
    told.map(|own| own.value.as_str()).filter(|own| !own.is_empty()).unwrap_or(path)
}

/// Whether a container is without a capability that every container has at first.
fn lacks(capabilities: Option<&Value>, need: &str) -> bool {
    let has = |field: &str, word: &str| {
        let list = capabilities.and_then(|own| own.get(field)?.as_array());
        let named =
            |own: &Value| own.as_str().is_some_and(|own| own.trim_start_matches("CAP_") == word);
        list.is_some_and(|all| all.iter().any(named))
    };
    (has("drop", "ALL") || has("drop", need)) && !has("add", need) && !has("add", "ALL")
}

/// What becomes of a container whose program is denied what it needs; none when nothing is known to
/// be in its way.
pub(super) fn refused(
    catalog: &Catalog,
    spec: &PodSpec,
    index: ContainerIndex,
) -> Option<Behavior> {
    let container = index.of(spec)?;
    let said = |field: &str| index.secured(spec, field);
    let user = said("runAsUser").and_then(Value::as_i64).unwrap_or(0);
    let is_frozen = said("readOnlyRootFilesystem").and_then(Value::as_bool) == Some(true);
    let capabilities = said("capabilities");
    let image = container.image.as_str();
    let binds =
        catalog.program(image).needs_net_bind_service.is_some_and(|own| own.has_tag_of(image));
    if binds && container.command.is_empty() && lacks(capabilities, "NET_BIND_SERVICE") {
        return Some(exits_without_command::course(End::Exits(Span::ZERO, 1), true));
    }
    if user == 0 && !is_frozen && capabilities.is_none()
        || !image_defaults::is_server(catalog, container)
    {
        return None;
    }
    let program = catalog.mirrored(image);
    // Those with PHP's own server of processes have no Apache.
    if tag(image).contains("fpm") {
        return None;
    }
    let inside = Inside::of(catalog, spec, index)?;
    let cannot_write = program
        .writes
        .as_ref()
        .is_some_and(|own| (is_frozen || user != 0 && own.root_only) && !has_room(own, inside));
    let cannot_change = program.capabilities.as_ref().is_some_and(|own| {
        user == 0
            && own.versions.has_tag_of(image)
            && (own.with_command || container.command.is_empty())
            && own.names.iter().any(|need| lacks(capabilities, need))
    });
    let cannot_own =
        program.is(Model::PostgresImage) && user != 0 && is_anothers(container, inside);
    (cannot_write || cannot_change || cannot_own)
        .then(|| exits_without_command::course(End::Exits(TRIES, 1), true))
}

/// Whether volumes cover all that a program writes, or a mounted file may name other places.
fn has_room(writes: &Writes, inside: Inside<'_>) -> bool {
    // `/var/run` is `/run`.
    let has_place = |path: &String| {
        let path = moved(inside.container, (path, &writes.moved_by));
        let other = path.strip_prefix("/var").unwrap_or(path);
        inside.is_mounted(path)
            || inside.is_mounted(other)
            || inside.is_mounted(&format!("/var{other}"))
    };
    !writes.unless_mounted.is_empty() && inside.is_mounted(&writes.unless_mounted)
        || writes.paths.iter().all(has_place)
}

/// Whether the folder of PostgreSQL's data is itself a new volume, which is root's: whoever makes a
/// database there closes the folder to all others, and that only its owner may.
///
/// Source: postgres/postgres:src/bin/initdb/initdb.c `create_data_directory`;
/// kubernetes/kubernetes:pkg/volume/volume_linux.go `changeFilePermission` (the group alone changes);
/// goharbor/harbor-helm issue 330, docker-library/postgres issue 1270.
fn is_anothers(container: &Container, inside: Inside<'_>) -> bool {
    let mut env = container.env.iter().rev();
    let told = env.find(|own| own.name == "PGDATA").map(|own| own.value.as_str());
    let usual = version(tag(&container.image)) < (18, 0);
    let Some(folder) = told.or(usual.then_some("/var/lib/postgresql/data")) else { return false };
    let mut mounts = container.volume_mounts.iter();
    let is_volume =
        mounts.any(|own| own.mount_path.trim_end_matches('/') == folder.trim_end_matches('/'));
    is_volume && (inside.is_empty_at(folder) || inside.is_made_at(folder))
}

/// Whether `chown`, `chgrp` or `chmod` fails with «Operation not permitted»: only its owner may change the
/// mode of a file, and only root with the capability `CHOWN` may give it to another user.
///
/// Source: man7.org/linux/man-pages/man2/{chown,chmod}.2.html (`EPERM`).
/// Simplified: a new volume belongs to root; the owners of older folders and of other files are unknown, and
/// there it succeeds.
pub(super) fn denies(
    inside: Inside<'_>,
    (name, arguments): (&str, &[Argument]),
    files: &Files,
) -> bool {
    let gives = match name.rsplit('/').next().unwrap_or(name) {
        "chgrp" | "chown" => true,
        "chmod" => false,
        _ => return false,
    };
    let mut words = arguments.iter().flatten().filter(|own| !own.starts_with('-'));
    let Some(first) = words.next() else { return false };
    if inside.is_not_root() {
        return words.any(|own| inside.is_new_at(own) && files.is_there(own) != Some(true));
    }
    let has_all = inside.secured("privileged").and_then(Value::as_bool) == Some(true);
    let owner = first.split([':', '.']).next().unwrap_or_default();
    gives
        && !has_all
        && !["", "0", "root"].contains(&owner)
        && words.next().is_some()
        && lacks(inside.secured("capabilities"), "CHOWN")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An image, its security context, the folders where volumes are, and whether it fails.
    const ROWS: &[(&str, &str, &str, bool)] = &[
        ("nginx", r#"{"runAsUser": 1000}"#, "[]", true),
        ("nginx", r#"{"runAsUser": 0}"#, "[]", false),
        ("nginx", r#"{"readOnlyRootFilesystem": true}"#, "[]", true),
        ("nginx", r#"{"readOnlyRootFilesystem": true}"#, r#"["/var/cache/nginx"]"#, true),
        (
            "nginx",
            r#"{"readOnlyRootFilesystem": true}"#,
            r#"["/var/cache/nginx", "/var/run"]"#,
            false,
        ),
        ("nginx", r#"{"runAsUser": 101}"#, r#"["/etc/nginx/nginx.conf"]"#, false),
        ("nginx", r#"{"capabilities": {"drop": ["ALL"]}}"#, "[]", true),
        (
            "nginx",
            r#"{"capabilities": {"drop": ["ALL"], "add": ["CHOWN", "SETGID", "SETUID"]}}"#,
            "[]",
            false,
        ),
        ("nginxinc/nginx-unprivileged", r#"{"runAsUser": 101}"#, "[]", false),
        ("httpd", r#"{"runAsUser": 33}"#, "[]", true),
        ("httpd", r#"{"runAsUser": 33}"#, r#"["/usr/local/apache2/logs"]"#, false),
        ("redis", r#"{"readOnlyRootFilesystem": true}"#, "[]", false),
        ("postgres", r#"{"runAsUser": 999}"#, "[]", false),
        ("postgres", r#"{"capabilities": {"drop": ["ALL"]}}"#, "[]", true),
        ("postgres:16", r#"{"runAsUser": 999}"#, r#"["/var/lib/postgresql/data"]"#, true),
        ("postgres:16", r#"{"runAsUser": 999}"#, r#"["/var/lib/postgresql"]"#, false),
        ("postgres:16", r#"{"runAsUser": 0}"#, r#"["/var/lib/postgresql/data"]"#, false),
        ("mongo:7", r#"{"readOnlyRootFilesystem": true}"#, "[]", true),
        ("mongo:7", r#"{"readOnlyRootFilesystem": true}"#, r#"["/tmp"]"#, false),
        ("rabbitmq", r#"{"capabilities": {"drop": ["ALL"]}}"#, "[]", true),
        ("zookeeper:3.9", r#"{"capabilities": {"drop": ["ALL"]}}"#, "[]", true),
        ("zookeeper:3.9", r#"{"runAsUser": 1000}"#, "[]", false),
        ("caddy:2", r#"{"capabilities": {"drop": ["ALL"]}}"#, "[]", true),
        (
            "caddy:2",
            r#"{"capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}}"#,
            "[]",
            false,
        ),
        ("grafana/grafana:11.1.0", r#"{"readOnlyRootFilesystem": true}"#, "[]", true),
        (
            "grafana/grafana:11.1.0",
            r#"{"readOnlyRootFilesystem": true}"#,
            r#"["/var/lib/grafana"]"#,
            false,
        ),
        ("nginxinc/nginx-unprivileged", r#"{"readOnlyRootFilesystem": true}"#, "[]", true),
        (
            "nginxinc/nginx-unprivileged",
            r#"{"readOnlyRootFilesystem": true}"#,
            r#"["/tmp"]"#,
            false,
        ),
        ("wordpress:6", r#"{"readOnlyRootFilesystem": true}"#, "[]", true),
        ("wordpress:6-fpm", r#"{"readOnlyRootFilesystem": true}"#, "[]", false),
        ("prom/prometheus", r#"{"readOnlyRootFilesystem": true}"#, "[]", false),
    ];

    #[test]
    fn a_database_must_own_its_folder() {
        let path = "/var/lib/postgresql/data";
        let fails = |behind: &Value, part: &str, folder: &str| {
            let mut volume = behind.clone();
            volume["name"] = serde_json::json!("v");
            volume["persistentVolumeClaim"] = serde_json::json!({"claimName": "c"});
            let json = serde_json::json!({"spec": {
                "containers": [{
                    "name": "c", "image": "postgres:16", "env": [{"name": "PGDATA", "value": folder}],
                    "volumeMounts": [{"name": "v", "mountPath": path, "subPath": part}],
                }],
                "securityContext": {"runAsUser": 999, "fsGroup": 999}, "volumes": [volume],
            }});
            let pod = crate::api::Object::from_json(crate::api::Kind::Pod, json).expect("a pod");
            refused(Catalog::built_in(), pod.pod_spec().expect("a pod's spec"), ContainerIndex(0))
                .is_some()
        };
        let disk = serde_json::json!({"csi": {"fsType": "ext4"}});
        let folder = serde_json::json!({"local": {"path": "/opt/v"}});
        let below = "/var/lib/postgresql/data/db";
        assert!(fails(&disk, "db", path) && !fails(&disk, "db", below));
        assert!(fails(&folder, "", path) && !fails(&folder, "", below));
        assert!(!fails(&serde_json::json!({}), "", path));
    }

    #[test]
    fn only_of_new_volumes_the_owner_is_known() {
        let denied = |volume: &Value, before: &str| {
            let mut volume = volume.clone();
            volume["name"] = serde_json::json!("v");
            let mounts = serde_json::json!([{"name": "v", "mountPath": "/data"}]);
            let json = serde_json::json!({"spec": {
                "initContainers": [
                    {"name": "a", "image": before, "volumeMounts": if before.is_empty() {
                        serde_json::json!([])
                    } else {
                        mounts.clone()
                    }},
                    {"name": "b", "image": "busybox", "volumeMounts": mounts},
                ],
                "containers": [{"name": "c", "image": "shop/web", "volumeMounts": mounts}],
                "securityContext": {"runAsUser": 1000}, "volumes": [volume],
            }});
            let pod = crate::api::Object::from_json(crate::api::Kind::Pod, json).expect("a pod");
            let spec = pod.pod_spec().expect("a pod's spec");
            let inside =
                Inside::of(Catalog::built_in(), spec, ContainerIndex(1)).expect("a container");
            let words = ["775", "/data"].map(|own| Some(own.to_owned()));
            denies(inside, ("chmod", &words), &Files::default())
        };
        let path = |kind: &str| serde_json::json!({"hostPath": {"path": "/srv/d", "type": kind}});
        let empty = serde_json::json!({"emptyDir": {}});
        assert!(denied(&empty, "") && denied(&path("DirectoryOrCreate"), ""));
        assert!(!denied(&path("Directory"), "") && !denied(&path(""), ""));
        assert!(!denied(&serde_json::json!({"nfs": {"server": "a", "path": "/"}}), ""));
        // Another one may have given it away.
        assert!(!denied(&empty, "busybox"));
    }

    #[test]
    fn official_images_need_some_rights() {
        for &(image, context, mounts, fails) in ROWS {
            let [context, mounts]: [Value; 2] =
                [context, mounts].map(|text| serde_json::from_str(text).expect("JSON"));
            let paths = mounts.as_array().into_iter().flatten();
            let mounts: Vec<Value> =
                paths.map(|path| serde_json::json!({"name": "v", "mountPath": path})).collect();
            let json = serde_json::json!({"spec": {
                "containers": [{
                    "name": "c", "image": image, "securityContext": context,
                    "volumeMounts": mounts,
                }],
                "volumes": [{"name": "v", "emptyDir": {}}],
            }});
            let pod = crate::api::Object::from_json(crate::api::Kind::Pod, json).expect("a pod");
            let spec = pod.pod_spec().expect("a pod's spec");
            let found = refused(Catalog::built_in(), spec, ContainerIndex(0));
            assert_eq!(found.is_some(), fails, "{image} {context} {mounts:?}");
        }
    }
}
