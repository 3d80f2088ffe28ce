//! The default command and ports of an image, used where the manifest does not specify everything.

use crate::Catalog;
use crate::Model;
use crate::Program;
use crate::api::pod::RestartPolicy;
use crate::api::{Container, PodSpec, Str};
use crate::catalog_rule_types::{Entrypoint, Runs};
use crate::container_index::ContainerIndex;
use crate::reference::{may_be_private, repository, tag};

use super::command_duration_models::is_in;
use super::container_filesystem::{PATH, is_no_name, lies_in};

/// Whether an image is there to put a program into, and has none to start.
///
/// Source: GoogleContainerTools/distroless:base/README.md. Simplified: containerd refuses to make such a
/// container, and here it is made and does not start.
fn has_nothing(program: &Program, image: &str) -> bool {
    let name = repository(image).strip_prefix("distroless/").unwrap_or_default();
    program.is(Model::Distroless)
        && ["base", "cc", "static"].contains(&name.split('-').next().unwrap_or_default())
}

/// Whether a tag of an image whose program is a prompt has a server instead: `php:8-apache`.
fn has_server(program: &Program, image: &str) -> bool {
    program.server_tags.iter().any(|word| tag(image).contains(word.as_str()))
}

/// Whether only the image says what a container runs.
const fn is_silent(container: &Container) -> bool {
    container.command.is_empty() && container.args.is_empty()
}

/// Whether a file or a variable may tell the program of a container another port.
///
/// Source: 31z4/zookeeper-docker:docker-entrypoint.sh (`ZOO_SERVERS`) and apache/couchdb-docker:
/// docker-entrypoint.sh (`NODENAME`): with these the replicas also open the ports on which they talk to each
/// other; jenkinsci/docker:jenkins.sh (`JENKINS_OPTS`: `--httpPort=…`); doc.traefik.io/traefik/reference/
/// static-configuration/env (`TRAEFIK_…`); influxdata/influxdb:services/graphite (`INFLUXDB_GRAPHITE_ENABLED`).
#[must_use]
pub fn is_set(container: &Container) -> bool {
    let Container { env, env_from, volume_mounts, .. } = container;
    let mut mounts = volume_mounts.iter();
    mounts.any(|own| own.mount_path.contains("/etc") || own.mount_path.contains("/conf"))
        || !env_from.is_empty()
        || env.iter().any(|own| {
            let opens = ["NODENAME", "ZOO_SERVERS"].contains(&own.name.as_str());
            let opens = opens || own.name.starts_with("TRAEFIK_") || own.name.ends_with("_ENABLED");
            opens || own.name.contains("PORT") || own.value.contains("Port=")
        })
}

/// The ports that a container listens on, if its image alone decides that.
#[must_use]
pub fn ports(catalog: &Catalog, container: &Container) -> Option<Vec<i32>> {
    usual_ports(catalog, container).filter(|_| !is_namesake(catalog, container))
}

/// Whether a container most probably runs somebody's own image that is only called like an official one: it lies
/// in another registry, and its manifest names none of the ports that the official one would open.
#[must_use]
pub fn is_namesake(catalog: &Catalog, container: &Container) -> bool {
    let named = &container.ports;
    let is_unnamed = |usual: Vec<i32>| !named.iter().any(|own| usual.contains(&own.container_port));
    !named.is_empty()
        && may_be_private(&container.image)
        && usual_ports(catalog, container).is_some_and(is_unnamed)
}

fn usual_ports(catalog: &Catalog, container: &Container) -> Option<Vec<i32>> {
    let image = &container.image;
    if is_set(container) || !is_silent(container) {
        return None;
    }
    let mut program = catalog.mirrored(image);
    if program.ports.is_empty()
        && let Some((_, rest)) = image.split_once('/')
    {
        // `mirror/prom/prometheus` is a copy, too; `shop/nginx` is not.
        let name = rest.split([':', '@']).next().unwrap_or_default();
        let origin = catalog.named(name);
        if name.contains('/') || origin.is(Model::AnyOwner) {
            program = origin;
        }
    }
    let by_tag = program.tag_ports.iter().find(|own| tag(image).contains(own.tag.as_str()));
    let ports = by_tag.map_or(&program.ports, |own| &own.ports);
    (!ports.is_empty()).then(|| ports.iter().copied().map(i32::from).collect())
}

/// Endings of files that are data and no programs.
const DATA: &str =
    ".cfg .conf .csv .db .env .hcl .html .ini .json .properties .sql .toml .txt .xml .yaml .yml";

/// What the entry point of an image puts before the arguments when this is the first; none: nothing.
fn leads<'p>(program: &'p Program, first: &str) -> Option<&'p [String]> {
    let mut prefixes = program.argument_prefixes.iter();
    let found = prefixes.find(|own| own.endings.iter().any(|end| first.ends_with(end.as_str())))?;
    Some(&found.command)
}

/// Whether the entry point of Node's image puts `node` before the arguments: it does so when the first one is
/// no command, such as `server.ts` or `/app`.
///
/// Source: nodejs/docker-node:docker-entrypoint.sh. Simplified: a shell script is always a command.
fn goes_to_node(program: &Program, container: &Container, first: &str) -> bool {
    let Container { image, env, volume_mounts, .. } = container;
    if !program.is(Model::Node) || first.starts_with('-') || is_no_name(first) {
        return false;
    }
    if let Some((folder, _)) = first.rsplit_once('/') {
        return !PATH.contains(&folder) && !first.ends_with(".sh");
    }
    // Somebody may have brought more commands.
    let mut mounts = volume_mounts.iter();
    let has_more = env.iter().any(|own| own.name == "PATH")
        || mounts.any(|own| PATH.iter().any(|folder| lies_in(&own.mount_path, folder)));
    let is_command = program.contents.as_ref().and_then(|own| own.has(tag(image), first));
    !has_more && is_command == Some(false)
}

/// Whether the first argument of a container is itself the program to run, for an image of which nothing is
/// known. Else the image's own program gets it, as it gets most paths into volumes.
fn names_program(container: &Container, first: &str) -> bool {
    let Some((folder, _)) = first.rsplit_once('/').filter(|_| first.starts_with('/')) else {
        return ["sh", "bash", "sleep", "tail"].contains(&first);
    };
    let mut mounts = container.volume_mounts.iter().map(|own| own.mount_path.as_str());
    let is_brought = mounts.any(|own| lies_in(first, own) || lies_in(own, first));
    let is_data = is_brought || DATA.split(' ').any(|own| first.ends_with(own));
    PATH.contains(&folder) || first.ends_with(".sh") || !is_data
}

/// Whether the first argument of a container is no option and no program, but a word for the program of its
/// image, such as the path of a file.
#[must_use]
pub fn is_told_file(catalog: &Catalog, container: &Container) -> bool {
    let first = container.args.first().filter(|own| !own.starts_with('-'));
    let is_run = || command(catalog, container).is_some_and(|words| words.first() == first);
    container.command.is_empty() && first.is_some() && !is_run()
}

/// The whole command of a container; none when only its image knows it.
pub(super) fn command(catalog: &Catalog, container: &Container) -> Option<Vec<Str>> {
    let Container { image, command, args, .. } = container;
    if !command.is_empty() {
        return Some(command.iter().chain(args).cloned().collect());
    }
    let program = catalog.mirrored(image);
    let has_prompt = program.runs == Some(Runs::Prompt);
    let is_copy = |name: &str| name.ends_with("/stress");
    match args.first() {
        // Where the image has a program of its own, these are only its arguments.
        Some(_)
            if program.is(Model::Stress) && image.split(['@', ':']).next().is_some_and(is_copy) =>
        {
            Some(std::iter::once(Str::from("stress")).chain(args.iter().cloned()).collect())
        }
        Some(first) => {
            if goes_to_node(program, container, first) {
                return Some(
                    std::iter::once(Str::from("node")).chain(args.iter().cloned()).collect(),
                );
            }
            if let Some(prefix) = leads(program, first) {
                return Some(prefix.iter().map(Str::from).chain(args.iter().cloned()).collect());
            }
            let passes = has_prompt || program.entrypoint.is_some();
            let is_bare = program.entrypoint == Some(Entrypoint::Absent);
            let is_program = !first.starts_with('-') || is_bare;
            (names_program(container, first) || passes && is_program).then(|| args.clone())
        }
        None if has_nothing(program, image) => Some(vec![Str::from("")]),
        None if has_prompt && !has_server(program, image) => Some(vec![Str::from("sh")]),
        None => None,
    }
}

/// Whether the arguments of an image go to a script of its own.
pub(super) fn has_entry(catalog: &Catalog, container: &Container) -> bool {
    catalog.mirrored(&container.image).entrypoint == Some(Entrypoint::Script)
}

/// Programs of official images that serve until somebody ends them.
const SERVING: &str =
    "caddy httpd-foreground mariadbd memcached mongod mysqld nginx postgres redis-server";

/// Whether a container surely runs the server that its official image is there for.
#[must_use]
pub fn is_server(catalog: &Catalog, container: &Container) -> bool {
    let Container { image, command, args, .. } = container;
    let entry = catalog.mirrored(image);
    let has_server =
        matches!(entry.runs, Some(Runs::Server | Runs::ServerOrJob)) || has_server(entry, image);
    let first = command.iter().chain(args).next();
    let program = first.map(|own| own.rsplit('/').next().unwrap_or(own));
    let is_told = |own: &str| own.starts_with('-') || leads(entry, own).is_some();
    has_server
        && !is_namesake(catalog, container)
        && program.is_none_or(|own| command.is_empty() && is_told(own) || is_in(SERVING, own))
}

/// Whether the program of a container serves until somebody ends it, by its image or its manifest.
#[must_use]
pub fn serves(catalog: &Catalog, container: &Container) -> bool {
    let probed = container.readiness_probe.is_some() || container.liveness_probe.is_some();
    let program = catalog.mirrored(&container.image);
    let is_server = program.runs == Some(Runs::Server) || has_server(program, &container.image);
    !container.ports.is_empty() || probed || is_server
}

/// Whether a container is wanted to run for ever: whatever ends is started again.
pub(super) fn is_to_stay(spec: &PodSpec, index: ContainerIndex) -> bool {
    let sidecar = index.of(spec).is_some_and(|own| own.restart_policy.is_some());
    sidecar || !index.is_init(spec) && spec.restart_policy == RestartPolicy::Always
}

/// Whether a container's standard input has no end: somebody may type, or a terminal waits for it.
pub(super) fn has_stdin(spec: &PodSpec, index: ContainerIndex) -> bool {
    let place = usize::from(index.0);
    let (list, place) = match place.checked_sub(spec.init_containers.len()) {
        None => ("initContainers", place),
        Some(rest) => ("containers", rest),
    };
    let container = spec.rest.get(list).and_then(|all| all.get(place));
    let says = |field: &str| container.and_then(|own| own.get(field)?.as_bool()) == Some(true);
    says("stdin") || says("tty")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_gets_all_that_is_no_command() {
        for (args, by_node) in [
            (["server.ts", "a"], true),
            (["server.js", "a"], true),
            (["/app", "a"], true),
            (["/app/index", "a"], true),
            (["npm", "start"], false),
            (["sh", "-c"], false),
            (["/usr/local/bin/node", "a.js"], false),
            (["/app/run.sh", "a"], false),
        ] {
            let json = serde_json::json!({"image": "node:24", "args": args});
            let words =
                command(Catalog::built_in(), &serde_json::from_value(json).expect("a container"));
            let first = words.as_ref().and_then(|own| own.first()).map(Str::as_str);
            assert_eq!(first, Some(if by_node { "node" } else { args[0] }), "{args:?}");
        }
    }

    #[test]
    fn some_servers_have_several_ports() {
        let found = |image: &str, env: &str, value: &str| {
            let env = serde_json::json!([{"name": env, "value": value}]);
            let json = serde_json::json!({"image": image, "env": env});
            ports(Catalog::built_in(), &serde_json::from_value(json).expect("a container"))
        };
        for (image, env, value, expected) in [
            ("jenkins/jenkins:lts", "A", "", Some(vec![8080, 50000])),
            ("jenkins/jenkins:lts", "JENKINS_OPTS", "--httpPort=8081", None),
            ("prom/alertmanager:v0.27.0", "A", "", Some(vec![9093, 9094])),
            ("couchdb:3", "A", "", Some(vec![5984])),
            ("couchdb:3", "NODENAME", "a.b", None),
            ("zookeeper:3.9", "A", "", Some(vec![2181, 8080])),
            ("zookeeper:3.9", "ZOO_SERVERS", "server.1=a:2888:3888;2181", None),
        ] {
            assert_eq!(found(image, env, value), expected, "{image} {env}");
        }
    }
}
