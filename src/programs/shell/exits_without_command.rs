//! Images that exit when their manifest names no command: some immediately, some for lack of
//! configuration.

use crate::Model;
use crate::api::Container;
use crate::kernel::Span;
use crate::reference::{official, tag};

use super::command_duration_models::{Argument, is_in};
use super::container_filesystem::Inside;
use super::environment::Environment;
use super::image_contents::ENTRY;
use super::image_defaults::is_server;
use super::program_argument_checks::{Told, refused};
use super::{Behavior, End, Files, Load, Term};

/// Source: docker-library/postgres:docker-entrypoint.sh `docker_error_old_databases`.
const OTHER_FOLDER: &str =
    "Error: in 18+, these Docker images are configured to store database data in a";

/// Servers of other images whose options are known.
const OWN: [&str; 2] = ["postgres", "prometheus"];
/// How long such a program runs before it ends. Simplified: a typical time for all of them.
const LOOKS: Span = Span::secs(1);

/// What becomes of a server that is told something that it does not take, or not all that it needs.
pub(super) fn misled(inside: Inside<'_>, given: &Environment) -> Option<Behavior> {
    let container = inside.container;
    let variables = given.variables.iter();
    let variables = variables.filter_map(|(name, value)| Some((name.as_str(), value.as_deref()?)));
    let options = container.command.iter().chain(&container.args).map(|own| own.as_str());
    let refuses = || inside.program().refuses(&container.image, variables, options);
    let first = container.command.iter().chain(&container.args).next();
    // Where no script of the image stands before its program, every option is the program's.
    let is_told = official(&container.image).is_none()
        && first.is_some_and(|own| {
            own.starts_with('-') || OWN.contains(&own.rsplit('/').next().unwrap_or_default())
        });
    if (is_server(inside.catalog, container) || is_told) && refuses() {
        return Some(course(End::Exits(LOOKS, 1), true));
    }
    let command = given.command(&container.command);
    let program = command.first().map(|own| own.as_deref().unwrap_or_default());
    let name = program.map(|own| own.rsplit('/').next().unwrap_or(own));
    let name = name.filter(|own| *own != ENTRY);
    let mut words: Vec<Argument> = command.iter().skip(1).cloned().collect();
    words.extend(given.command(&container.args));
    let (variables, has_more) = (&given.variables, given.has_more);
    let (code, is_sure) = refused(inside, Told { name, words: &words, variables, has_more })?;
    let end = if is_sure { End::Exits(LOOKS, code) } else { End::Unknown(Span::ZERO) };
    Some(course(end, is_sure))
}

/// What a container does whose image alone says what it runs, if it surely ends.
///
/// Simplified: a volume that another database has filled before needs no password.
pub(super) fn ends(inside: Inside<'_>, given: &Environment) -> Option<Behavior> {
    let (container, program) = (inside.container, inside.program());
    // `server /data`, `start-dev`: what it is told it does.
    let is_silent = container.args.is_empty();
    if let Some(code) = program.exit_code.filter(|_| is_silent) {
        return Some(course(End::Exits(Span::ZERO, code.into()), true));
    }
    let is_set = |variable: &str| {
        given.variables.get(variable).is_some_and(|value| value.as_deref() != Some(""))
    };
    if program.is(Model::Ghost) && is_lonely_ghost(container, &is_set) {
        return Some(course(End::Exits(LOOKS, 2), !given.has_more));
    }
    if program.is(Model::PostgresImage) && misses_data(container) && !is_set("PGDATA") {
        return Some(course(End::Exits(LOOKS, 1), true).saying(OTHER_FOLDER, Some(inside)));
    }
    let setup = program.setup.as_ref().filter(|own| own.versions.has_tag_of(&container.image))?;
    if !setup.unless_mounted.is_empty() && inside.has_files_at(&setup.unless_mounted) {
        return None;
    }
    // Its options may name a file elsewhere: `configs` looks for that one.
    let lacks_file =
        is_silent && !setup.directory.is_empty() && !inside.has_files_at(&setup.directory);
    if lacks_file {
        return Some(course(End::Exits(LOOKS, 1), true));
    }
    if setup.variables.iter().all(|any| any.iter().any(|name| is_set(name))) {
        return None;
    }
    let is_sure = !given.has_more;
    let end = if is_sure { End::Exits(LOOKS, 1) } else { End::Unknown(Span::ZERO) };
    Some(course(end, is_sure).saying(&setup.message, Some(inside)))
}

/// Ghost looks for a database of its own since version 5, unless it is told to play.
fn is_lonely_ghost(container: &Container, is_set: &dyn Fn(&str) -> bool) -> bool {
    let first = tag(&container.image).split(['.', '-']).next().unwrap_or_default();
    let told = ["NODE_ENV", "database__client", "database__connection__host", "url__database"];
    !is_in("1 2 3 4", first) && !told.into_iter().any(is_set)
}

/// PostgreSQL 18 keeps its data in another folder, and ends when a volume is where it was.
///
/// Source: docker-library/postgres:docker-entrypoint.sh `docker_error_old_databases`.
fn misses_data(container: &Container) -> bool {
    let tag = tag(&container.image);
    let version = tag.split(['.', '-']).next().unwrap_or_default().parse::<u32>();
    // Who names only a digest has most probably taken the newest one.
    let is_newest = || ["latest", "alpine"].contains(&tag) || tag.contains(':');
    let is_new = version.map_or_else(|_| is_newest(), |version| version >= 18);
    let mut mounts = container.volume_mounts.iter();
    is_new && mounts.any(|own| own.mount_path.trim_end_matches('/') == "/var/lib/postgresql/data")
}

pub(super) fn course(end: End, is_sure: bool) -> Behavior {
    Behavior {
        starts: true,
        ports: None,
        end,
        is_sure,
        hangs_on: None,
        term: Term::Unknown,
        serves: (!is_sure).then_some(Span::ZERO),
        load: Load::default(),
        in_vain: None,
        asks: None,
        heard: Vec::new(),
        files: Files::default(),
        last_words: None,
    }
}

#[cfg(test)]
mod tests {
    use crate::aliases::shell::{End, course};
    use crate::api::{ObjectMeta, PodSpec};
    use crate::container_index::ContainerIndex;

    #[test]
    fn images_end_when_they_are_not_told_enough() {
        let code = |container: serde_json::Value| {
            let spec: PodSpec =
                serde_json::from_value(serde_json::json!({"containers": [container]}))
                    .expect("a pod's spec");
            let course = course((&spec, ContainerIndex(0)), &ObjectMeta::default(), &|_| None);
            course.and_then(|course| match course.end {
                End::Exits(_, code) => Some(code),
                End::Never | End::Unknown(_) => None,
            })
        };
        for (image, ends) in [
            ("hello-world", Some(0)),
            ("curlimages/curl:8.10.1", Some(2)),
            ("quay.io/minio/minio", Some(0)),
            ("haproxy:3", Some(1)),
            ("mcr.microsoft.com/mssql/server:2022-latest", Some(1)),
            ("confluentinc/cp-kafka:7.6.0", Some(1)),
            ("couchdb:3", Some(1)),
            ("couchdb:2.3.1", None),
            ("bitnamilegacy/postgresql:16", Some(1)),
            ("ghost:5-alpine", Some(2)),
            ("ghost:4", None),
            ("redis:7", None),
            ("mongo", None),
            ("registry.k8s.io/pause:3.10", None),
            ("shop/mysql", None),
        ] {
            assert_eq!(code(serde_json::json!({"image": image})), ends, "{image}");
        }
        let env = serde_json::json!([
            {"name": "CLUSTER_ID", "value": "MkU3OEVBNTcwNTJENDM2Qk"},
            {"name": "KAFKA_ADVERTISED_LISTENERS", "value": "PLAINTEXT://a:9092"},
            {"name": "KAFKA_CONTROLLER_LISTENER_NAMES", "value": "CONTROLLER"},
            {"name": "KAFKA_CONTROLLER_QUORUM_VOTERS", "value": "1@a:9093"},
            {"name": "KAFKA_NODE_ID", "value": "1"},
            {"name": "KAFKA_PROCESS_ROLES", "value": "broker"},
        ]);
        let kafka = serde_json::json!({"image": "confluentinc/cp-kafka", "env": env});
        assert_eq!(code(kafka), None);
        let args = serde_json::json!({"image": "minio/minio", "args": ["server", "/data"]});
        assert_eq!(code(args), None);
        let at = |image: &str, path: &str, args: &[&str]| {
            let mounts = [serde_json::json!({"name": "v", "mountPath": path})];
            code(serde_json::json!({"image": image, "args": args, "volumeMounts": mounts}))
        };
        assert_eq!(at("haproxy:2.9", "/c", &["-f", "/c/haproxy.cfg"]), None);
        assert_eq!(at("haproxy:2.9", "/c", &["-f", "/d/haproxy.cfg"]), Some(1));
        assert_eq!(at("haproxy:2.9", "/c", &[]), Some(1));
        assert_eq!(at("couchdb:3.3", "/opt/couchdb/etc/local.d", &[]), None);
        assert_eq!(at("couchdb:3.3", "/opt/couchdb/data", &[]), Some(1));
    }
}
