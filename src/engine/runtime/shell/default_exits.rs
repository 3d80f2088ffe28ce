//! Images that exit when their manifest names no command: some immediately, some for lack of
//! configuration.
//!
//! Source: Dockerfile and entry point of each image: github.com/docker-library/NAME for official
//! ones, else the repository that is named beside it.

use crate::api::Container;
use crate::kernel::Span;
use crate::wire::image_facts::{Facts, facts_of};
use crate::wire::image_name::{repository, tag, version};
use crate::wire::image_user::official;

use super::arguments::{Told, refused};
use super::environment::Environment;
use super::filesystem::Inside;
use super::image_contents::ENTRY;
use super::image_defaults::is_server;
use super::known_commands::{Argument, is_in};
use super::{Behavior, End, Files, Load, Term};

/// Images that say something and end, with their exit codes.
const ENDING: &[(&str, i32)] = &[
    // alpine-docker/git
    ("alpine/git", 0),
    // aws/aws-cli: docker/Dockerfile
    ("amazon/aws-cli", 252),
    // bitnami/containers: bitnami/kubectl
    ("bitnami/kubectl", 0),
    ("composer", 0),
    // cloudflare/cloudflared: Dockerfile
    ("cloudflare/cloudflared", 0),
    // curl/curl-container: Dockerfile
    ("curlimages/curl", 2),
    // denoland/deno_docker: debian.dockerfile
    ("denoland/deno", 0),
    // flyway/flyway-docker
    ("flyway/flyway", 0),
    ("gradle", 0),
    // grafana/k6: Dockerfile
    ("grafana/k6", 0),
    // hashicorp/terraform: Dockerfile
    ("hashicorp/terraform", 127),
    ("hello-world", 0),
    // keycloak/keycloak: quarkus/container/Dockerfile
    ("keycloak/keycloak", 0),
    // kubernetes/release: images/build/kubectl
    ("kubectl", 0),
    ("liquibase", 0),
    ("liquibase/liquibase", 0),
    ("maven", 1),
    // golang-migrate/migrate: Dockerfile (`--help`)
    ("migrate/migrate", 0),
    // minio/minio: Dockerfile
    ("minio/minio", 0),
    // minio/mc: cmd/main.go `showAppHelpAndExit`
    ("minio/mc", 1),
    // oven-sh/bun: dockerhub/debian/Dockerfile
    ("oven/bun", 0),
    // rocker-org/rocker: `R` without a terminal wants to know whether it shall save
    ("r-base", 2),
    ("rancher/kubectl", 0),
];

/// An image that ends with an error when it was not told enough.
struct Needs {
    image: &'static str,
    /// Of each list one variable must be set.
    variables: &'static [&'static [&'static str]],
    /// Where its configuration must lie; empty: it has one.
    folder: &'static str,
    /// The first version that minds.
    since: (u32, u32),
    /// Where a file may say it instead; empty: nowhere.
    files: &'static str,
    /// The line of its log that says so; empty: it is not known.
    says: &'static str,
}

const fn needs(image: &'static str, variables: &'static [&'static [&'static str]]) -> Needs {
    Needs { image, variables, folder: "", since: (0, 0), files: "", says: "" }
}

/// Source: docker-library/postgres:docker-entrypoint.sh `docker_verify_minimum_env`.
const fn postgres(image: &'static str) -> Needs {
    let says = "Error: Database is uninitialized and superuser password is not specified.";
    Needs { says, ..needs(image, &[POSTGRES]) }
}

/// Source: docker-library/mysql:docker-entrypoint.sh `docker_verify_minimum_env`; a time stands before it.
const NO_PASSWORD: &str =
    "… [ERROR] [Entrypoint]: Database is uninitialized and password option is not specified";
/// Source: docker-library/postgres:docker-entrypoint.sh `docker_error_old_databases`.
const OTHER_FOLDER: &str =
    "Error: in 18+, these Docker images are configured to store database data in a";

const MYSQL: &[&str] = &[
    "MYSQL_ROOT_PASSWORD",
    "MYSQL_ROOT_PASSWORD_FILE",
    "MYSQL_ALLOW_EMPTY_PASSWORD",
    "MYSQL_RANDOM_ROOT_PASSWORD",
];
const POSTGRES: &[&str] =
    &["POSTGRES_PASSWORD", "POSTGRES_PASSWORD_FILE", "POSTGRES_HOST_AUTH_METHOD"];
const NEEDY: &[Needs] = &[
    // bitnami/containers: bitnami/NAME/*/rootfs/opt/bitnami/scripts/libNAME.sh
    needs(
        "bitnami/mariadb",
        &[&["MARIADB_ROOT_PASSWORD", "ALLOW_EMPTY_PASSWORD", "MARIADB_ROOT_PASSWORD_FILE"]],
    ),
    needs(
        "bitnami/mysql",
        &[&["MYSQL_ROOT_PASSWORD", "ALLOW_EMPTY_PASSWORD", "MYSQL_ROOT_PASSWORD_FILE"]],
    ),
    needs(
        "bitnami/postgresql",
        &[&[
            "POSTGRESQL_PASSWORD",
            "POSTGRES_PASSWORD",
            "ALLOW_EMPTY_PASSWORD",
            "POSTGRESQL_PASSWORD_FILE",
            "POSTGRES_PASSWORD_FILE",
        ]],
    ),
    needs("bitnami/redis", &[&["REDIS_PASSWORD", "ALLOW_EMPTY_PASSWORD", "REDIS_PASSWORD_FILE"]]),
    // confluentinc/kafka-images: kafka/include/etc/confluent/docker/configure
    needs("confluentinc/cp-kafka", &[&["KAFKA_ZOOKEEPER_CONNECT", "KAFKA_PROCESS_ROLES"]]),
    // confluentinc/schema-registry-images
    needs("confluentinc/cp-schema-registry", &[&["SCHEMA_REGISTRY_HOST_NAME"]]),
    needs(
        "confluentinc/cp-zookeeper",
        &[&["ZOOKEEPER_CLIENT_PORT", "ZOOKEEPER_SECURE_CLIENT_PORT"]],
    ),
    // apache/couchdb-docker:3.3.3/docker-entrypoint.sh; version 2 only warns
    Needs {
        since: (3, 0),
        files: "/opt/couchdb/etc",
        ..needs("couchdb", &[&["COUCHDB_USER"], &["COUCHDB_PASSWORD"]])
    },
    // pgadmin-org/pgadmin4: pkg/docker/entrypoint.sh
    needs(
        "dpage/pgadmin4",
        &[
            &["PGADMIN_DEFAULT_EMAIL"],
            &["PGADMIN_DEFAULT_PASSWORD", "PGADMIN_DEFAULT_PASSWORD_FILE"],
        ],
    ),
    Needs { folder: "/usr/local/etc/haproxy", ..needs("haproxy", &[]) },
    needs(
        "mariadb",
        &[&[
            "MARIADB_ROOT_PASSWORD",
            "MARIADB_ROOT_PASSWORD_FILE",
            "MARIADB_ROOT_PASSWORD_HASH",
            "MARIADB_ROOT_PASSWORD_HASH_FILE",
            "MARIADB_ALLOW_EMPTY_ROOT_PASSWORD",
            "MARIADB_RANDOM_ROOT_PASSWORD",
            "MYSQL_ROOT_PASSWORD",
            "MYSQL_ROOT_PASSWORD_FILE",
            "MYSQL_ALLOW_EMPTY_PASSWORD",
            "MYSQL_RANDOM_ROOT_PASSWORD",
        ]],
    ),
    // learn.microsoft.com/sql/linux/sql-server-linux-configure-environment-variables; without a
    // password it runs (microsoft/mssql-docker issue 465)
    needs("mssql/server", &[&["ACCEPT_EULA"]]),
    Needs { says: NO_PASSWORD, ..needs("mysql", &[MYSQL]) },
    needs("percona", &[MYSQL]),
    // pgvector/pgvector, postgis/docker-postgis, timescale/timescaledb-docker: made from `postgres`
    postgres("pgvector/pgvector"),
    postgres("postgis/postgis"),
    postgres("postgres"),
    postgres("timescale/timescaledb"),
];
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
    let refuses = |own: &Facts| own.refuses(&container.image, variables, options);
    let first = container.command.iter().chain(&container.args).next();
    // Where no script of the image stands before its program, every option is the program's.
    let is_told = official(&container.image).is_none()
        && first.is_some_and(|own| {
            own.starts_with('-') || OWN.contains(&own.rsplit('/').next().unwrap_or_default())
        });
    if (is_server(container) || is_told) && facts_of(&container.image).is_some_and(refuses) {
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
pub(super) fn ends(
    container: &Container,
    given: &Environment,
    inside: Option<Inside<'_>>,
) -> Option<Behavior> {
    let name = repository(&container.image);
    // `server /data`, `start-dev`: what it is told it does.
    let is_silent = container.args.is_empty();
    if let Some((_, code)) = ENDING.iter().find(|(own, _)| is_silent && is_same(own, name)) {
        return Some(course(End::Exits(Span::ZERO, *code), true));
    }
    let is_set = |variable: &&str| {
        given.variables.get(*variable).is_some_and(|value| value.as_deref() != Some(""))
    };
    if is_lonely_ghost(container, &is_set) {
        return Some(course(End::Exits(LOOKS, 2), !given.has_more));
    }
    if misses_data(container) && !is_set(&"PGDATA") {
        return Some(course(End::Exits(LOOKS, 1), true).saying(OTHER_FOLDER, inside));
    }
    let needy = NEEDY.iter().find(|own| is_same(own.image, name))?;
    let has_files = |folder: &str| inside.is_some_and(|inside| inside.has_files_at(folder));
    if version(tag(&container.image)) < needy.since
        || !needy.files.is_empty() && has_files(needy.files)
    {
        return None;
    }
    // Its options may name a file elsewhere: `configs` looks for that one.
    let lacks_file = is_silent && !needy.folder.is_empty() && !has_files(needy.folder);
    if lacks_file {
        return Some(course(End::Exits(LOOKS, 1), true));
    }
    if needy.variables.iter().all(|any| any.iter().any(is_set)) {
        return None;
    }
    let is_sure = !given.has_more;
    let end = if is_sure { End::Exits(LOOKS, 1) } else { End::Unknown(Span::ZERO) };
    Some(course(end, is_sure).saying(needy.says, inside))
}

/// Whether two names mean one image: older versions of Bitnami's are kept under another name.
/// Source: bitnami/containers issue 83267.
fn is_same(known: &str, name: &str) -> bool {
    let kept = name.strip_prefix("bitnamilegacy/");
    known == name || kept.is_some() && known.strip_prefix("bitnami/") == kept
}

/// Ghost looks for a database of its own since version 5, unless it is told to play.
fn is_lonely_ghost(container: &Container, is_set: &dyn Fn(&&str) -> bool) -> bool {
    let first = tag(&container.image).split(['.', '-']).next().unwrap_or_default();
    let told = ["NODE_ENV", "database__client", "database__connection__host", "url__database"];
    repository(&container.image) == "ghost" && !is_in("1 2 3 4", first) && !told.iter().any(is_set)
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
    repository(&container.image) == "postgres"
        && is_new
        && mounts.any(|own| own.mount_path.trim_end_matches('/') == "/var/lib/postgresql/data")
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
    use crate::api::{ObjectMeta, PodSpec};
    use crate::runtime::shell::{End, course};
    use crate::wire::cri::ContainerIndex;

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
