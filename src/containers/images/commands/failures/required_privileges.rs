//! Images that fail to start when their container lacks privileges that they need.
//!
//! Simplified: only failures that are guaranteed to occur are modeled. All other images are assumed to start.

use serde_json::Value;

use crate::Catalog;
use crate::ProgramModel;
use crate::api::{Container, PodSpec};
use crate::catalog_rule_types::StartupWrites;
use crate::container_index::ContainerIndex;
use crate::crash::{Crash, CrashKind, CrashReason};
use crate::kernel::Span;
use crate::reference::{parse_tag_version, tag};

use crate::commands::filesystem::container_filesystem::ContainerFs;
use crate::commands::image_defaults;

const TIME_TO_EXIT: Span = Span::millis(500);

/// The value of `variable` if it is set, otherwise `path`.
fn path_with_override<'a>(container: &'a Container, (path, variable): (&'a str, &str)) -> &'a str {
    let configured = container.env.iter().rev().find(|var| var.name == variable);
    configured.map(|var| var.value.as_str()).filter(|value| !value.is_empty()).unwrap_or(path)
}

/// Whether a default capability was dropped and not added back.
fn is_capability_dropped(capabilities: Option<&Value>, capability: &str) -> bool {
    let is_listed = |field: &str, word: &str| {
        let list = capabilities.and_then(|caps| caps.get(field)?.as_array());
        let matches = |name: &Value| {
            name.as_str().is_some_and(|name| name.trim_start_matches("CAP_") == word)
        };
        list.is_some_and(|all| all.iter().any(matches))
    };
    (is_listed("drop", "ALL") || is_listed("drop", capability))
        && !is_listed("add", capability)
        && !is_listed("add", "ALL")
}

/// The crash of a container that is known to lack a required privilege.
pub(crate) fn privilege_failure(
    catalog: &Catalog,
    spec: &PodSpec,
    index: ContainerIndex,
) -> Option<Crash> {
    let container = index.of(spec)?;
    let security = |field: &str| index.secured(spec, field);
    let user = security("runAsUser").and_then(Value::as_i64).unwrap_or(0);
    let is_read_only = security("readOnlyRootFilesystem").and_then(Value::as_bool) == Some(true);
    let capabilities = security("capabilities");
    let image = container.image.as_str();
    let binds = catalog
        .program(image)
        .needs_net_bind_service
        .is_some_and(|versions| versions.matches_image(image));
    if binds
        && container.command.is_empty()
        && is_capability_dropped(capabilities, "NET_BIND_SERVICE")
    {
        return Some(CrashKind::DroppedCapability.about("NET_BIND_SERVICE").exits(1, Span::ZERO));
    }
    if user == 0 && !is_read_only && capabilities.is_none()
        || !image_defaults::is_server(catalog, container)
    {
        return None;
    }
    let program = catalog.mirrored(image);
    // PHP-FPM images do not include Apache.
    if tag(image).contains("fpm") {
        return None;
    }
    let fs = ContainerFs::new(catalog, spec, index)?;
    let writes = program.writes.as_ref().filter(|rule| is_read_only || user != 0 && rule.root_only);
    let kind = if is_read_only { CrashKind::ReadOnlyRoot } else { CrashKind::PermissionDenied };
    let unwritable = writes
        .and_then(|rule| unmounted_paths(rule, fs))
        .map(|paths| kind.about(paths).with_value(user));
    let not_owner = || {
        let folder = root_owned_pgdata(container, fs)
            .filter(|_| program.is(ProgramModel::PostgresImage) && user != 0)?;
        Some(CrashKind::NotOwner.about(folder).with_value(user))
    };
    Some(unwritable.or_else(|| dropped_capability(fs)).or_else(not_owner)?.exits(1, TIME_TO_EXIT))
}

/// Lists the paths that the program writes outside any volume. Returns `None` if volumes cover all of its
/// writes, or if a mounted file may configure it to write elsewhere.
fn unmounted_paths(writes: &StartupWrites, fs: ContainerFs<'_>) -> Option<String> {
    // `/var/run` is a symlink to `/run`.
    let is_covered = |path: &str| {
        let other = path.strip_prefix("/var").unwrap_or(path);
        fs.is_mounted(path) || fs.is_mounted(other) || fs.is_mounted(&format!("/var{other}"))
    };
    let paths =
        writes.paths.iter().map(|path| path_with_override(fs.container, (path, &writes.moved_by)));
    let paths: Vec<&str> = paths.filter(|path| !is_covered(path)).collect();
    let is_exempt = !writes.unless_mounted.is_empty() && fs.is_mounted(&writes.unless_mounted);
    (!is_exempt && !paths.is_empty()).then(|| paths.join(", "))
}

/// PostgreSQL's data directory, if it is the root of a new, root-owned volume. `initdb` must `chmod` the
/// directory, which only its owner can do.
///
/// Source: postgres/postgres:src/bin/initdb/initdb.c `create_data_directory`;
/// kubernetes/kubernetes:pkg/volume/volume_linux.go `changeFilePermission` (the group alone changes);
/// goharbor/harbor-helm issue 330, docker-library/postgres issue 1270.
fn root_owned_pgdata<'c>(container: &'c Container, fs: ContainerFs<'_>) -> Option<&'c str> {
    let mut env = container.env.iter().rev();
    let configured = env.find(|var| var.name == "PGDATA").map(|var| var.value.as_str());
    let has_legacy_path = parse_tag_version(tag(&container.image)) < (18, 0);
    let folder = configured.or(has_legacy_path.then_some("/var/lib/postgresql/data"))?;
    let mut mounts = container.volume_mounts.iter();
    let is_volume =
        mounts.any(|mount| mount.mount_path.trim_end_matches('/') == folder.trim_end_matches('/'));
    (is_volume && (fs.is_in_empty_volume(folder) || fs.is_in_provisioned_dir(folder)))
        .then_some(folder)
}

/// Names the capabilities that the program needs as root and that the container drops, if there are any.
pub(crate) fn dropped_capability(fs: ContainerFs<'_>) -> Option<CrashReason> {
    let (container, capabilities) = (fs.container, fs.security_context_field("capabilities"));
    let rule = fs.program_or_mirror().capabilities.as_ref().filter(|rule| {
        fs.security_context_field("runAsUser").and_then(Value::as_i64).unwrap_or(0) == 0
            && rule.versions.matches_image(&container.image)
            && (rule.with_command || container.command.is_empty())
    })?;
    let names = rule.names.iter().map(String::as_str);
    let dropped: Vec<&str> =
        names.filter(|name| is_capability_dropped(capabilities, name)).collect();
    (!dropped.is_empty()).then(|| CrashKind::DroppedCapability.about(dropped.join(", ")))
}

/// Whether the container lacks the `CHOWN` capability, so that even root cannot change a file's owner.
pub(crate) fn lacks_chown(fs: ContainerFs<'_>) -> bool {
    fs.security_context_field("privileged").and_then(Value::as_bool) != Some(true)
        && is_capability_dropped(fs.security_context_field("capabilities"), "CHOWN")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Test cases: image, security context, mount paths, and whether the container fails.
    const PRIVILEGE_CASES: &[(&str, &str, &str, bool)] = &[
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
    fn postgres_must_own_its_data_directory() {
        let path = "/var/lib/postgresql/data";
        let fails = |source: &Value, sub_path: &str, folder: &str| {
            let mut volume = source.clone();
            volume["name"] = serde_json::json!("v");
            volume["persistentVolumeClaim"] = serde_json::json!({"claimName": "c"});
            let json = serde_json::json!({"spec": {
                "containers": [{
                    "name": "c", "image": "postgres:16", "env": [{"name": "PGDATA", "value": folder}],
                    "volumeMounts": [{"name": "v", "mountPath": path, "subPath": sub_path}],
                }],
                "securityContext": {"runAsUser": 999, "fsGroup": 999}, "volumes": [volume],
            }});
            let pod = crate::api::Object::from_json(crate::api::Kind::Pod, json).expect("a pod");
            privilege_failure(
                Catalog::built_in(),
                pod.pod_spec().expect("a pod's spec"),
                ContainerIndex(0),
            )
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
    fn official_images_fail_without_required_privileges() {
        for &(image, context, mounts, fails) in PRIVILEGE_CASES {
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
            let found = privilege_failure(Catalog::built_in(), spec, ContainerIndex(0));
            assert_eq!(found.is_some(), fails, "{image} {context} {mounts:?}");
        }
    }
}
