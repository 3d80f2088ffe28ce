//! Servers that a manifest starts without their image's entrypoint, which would have initialized
//! their data and switched the user.

use crate::crash::{Crash, CrashKind};
use crate::kernel::Span;
use crate::word_list::ContainsName as _;

use crate::commands::filesystem::container_filesystem::ContainerFs;

/// Command-line options that let the server start even if its default data directory has not been
/// initialized.
const EXEMPT_OPTIONS: [&str; 5] = ["--initialize", "--datadir", "--help", "--version", "-D"];
const TIME_TO_EXIT: Span = Span::millis(500);

/// The crash of a server that fails without its entrypoint, or `None` if it starts.
pub(crate) fn direct_start_failure(fs: ContainerFs<'_>) -> Option<Crash> {
    let container = fs.container;
    let (rule, command) = (fs.program().direct_start.as_ref()?, &container.command);
    let program = command.first().map(|path| path.rsplit('/').next().unwrap_or(path));
    let is_direct = program.is_some_and(|name| rule.executables.has(name));
    let words = || command.iter().skip(1).chain(&container.args);
    let has_option = |option: &str| words().any(|word| word.starts_with(option));
    // An entrypoint that only runs the program does not switch the user.
    let runs_itself = is_direct || rule.data.is_empty() && command.is_empty();
    let is_root = runs_itself
        && !fs.is_not_root()
        && rule
            .not_root_unless
            .as_ref()
            .is_some_and(|options| !options.iter().any(|option| has_option(option)));
    let has_data = rule.data.is_empty()
        || fs.is_mounted(&rule.data) && !fs.is_in_empty_volume(&rule.data)
        || container.env.iter().any(|var| var.name == "PGDATA");
    let reason = if is_direct && !has_data && !EXEMPT_OPTIONS.into_iter().any(has_option) {
        CrashKind::Uninitialized.about(&rule.data)
    } else {
        is_root.then(|| CrashKind::RefusesRoot.about(program.unwrap_or(&container.image)))?
    };
    Some(reason.exits(rule.exit_code.into(), TIME_TO_EXIT))
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;
    use crate::api::{Kind, Object};
    use crate::container_index::ContainerIndex;

    #[test]
    fn servers_fail_without_their_entrypoint() {
        let claim = r#"{"persistentVolumeClaim": {"claimName": "c"}}"#;
        let empty = r#"{"emptyDir": {}}"#;
        let rows = [
            ("mysql:8.4", "mysqld", "/var/lib/mysql", empty, 0, true),
            ("mysql:8.4", "mysqld", "/var/lib/mysql", claim, 0, false),
            ("mysql:8.4", "mysqld", "/etc/x", claim, 0, true),
            ("mysql:8.4", "", "/etc/x", claim, 0, false),
            ("postgres:16", "postgres", "/var/lib/postgresql/data", claim, 0, true),
            ("postgres:16", "postgres", "/var/lib/postgresql/data", claim, 999, false),
            ("postgres:16", "", "/var/lib/postgresql/data", claim, 0, false),
            ("memcached:1.6", "", "/x", empty, 0, true),
            ("memcached:1.6", "", "/x", empty, 11211, false),
            ("memcached:1.6", "memcached -u nobody", "/x", empty, 0, false),
        ];
        for (image, command, path, source, user, fails) in rows {
            let command: Vec<&str> = command.split_whitespace().collect();
            let mut volume: Value = serde_json::from_str(source).expect("a volume");
            volume["name"] = "v".into();
            let json = serde_json::json!({"spec": {"volumes": [volume], "containers": [{
                "name": "c", "image": image, "command": command,
                "securityContext": {"runAsUser": user},
                "volumeMounts": [{"name": "v", "mountPath": path}],
            }]}});
            let pod = Object::from_json(Kind::Pod, json).expect("a pod");
            let spec = pod.pod_spec().expect("a pod's spec");
            let fs = ContainerFs::new(crate::Catalog::built_in(), spec, ContainerIndex(0))
                .expect("a container");
            assert_eq!(
                direct_start_failure(fs).is_some(),
                fails,
                "{image} {command:?} {path} {user}"
            );
        }
    }
}
