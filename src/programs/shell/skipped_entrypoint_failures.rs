//! Servers that a manifest starts without their image's entrypoint, which would have initialized
//! their data and switched the user.

use crate::kernel::Span;
use crate::word_list::Names as _;

use super::container_filesystem::Inside;
use super::{Behavior, End, exits_without_command};

/// What tells such a server to make its data, or that they are elsewhere.
const TOLD: [&str; 5] = ["--initialize", "--datadir", "--help", "--version", "-D"];
/// How long it looks around.
const LOOKS: Span = Span::millis(500);

/// What becomes of a server whose image would have helped it; none when it gets along.
pub(super) fn fails(inside: Inside<'_>) -> Option<Behavior> {
    let container = inside.container;
    let (own, command) = (inside.program().direct_start.as_ref()?, &container.command);
    let program = command.first().map(|own| own.rsplit('/').next().unwrap_or(own));
    let is_direct = program.is_some_and(|name| own.executables.has(name));
    let words = || command.iter().skip(1).chain(&container.args);
    let says = |option: &str| words().any(|word| word.starts_with(option));
    // An entry point that only runs the program leaves the user as it is.
    let runs_itself = is_direct || own.data.is_empty() && command.is_empty();
    let is_root = runs_itself
        && !inside.is_not_root()
        && own
            .not_root_unless
            .as_ref()
            .is_some_and(|options| !options.iter().any(|option| says(option)));
    let has_data = own.data.is_empty()
        || inside.is_mounted(&own.data) && !inside.is_empty_at(&own.data)
        || container.env.iter().any(|own| own.name == "PGDATA");
    let ends = is_root || is_direct && !has_data && !TOLD.into_iter().any(says);
    ends.then(|| exits_without_command::course(End::Exits(LOOKS, own.exit_code.into()), true))
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;
    use crate::api::{Kind, Object};
    use crate::container_index::ContainerIndex;

    #[test]
    fn some_servers_need_the_entry_point_of_their_image() {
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
        for (image, command, path, source, user, ends) in rows {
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
            let inside = Inside::of(crate::Catalog::built_in(), spec, ContainerIndex(0))
                .expect("a container");
            assert_eq!(fails(inside).is_some(), ends, "{image} {command:?} {path} {user}");
        }
    }
}
