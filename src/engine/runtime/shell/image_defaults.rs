//! The default commands of well-known images, used where the manifest does not specify everything.
//!
//! Source: the Dockerfiles of the official images (github.com/docker-library).

use crate::api::pod::RestartPolicy;
use crate::api::{Container, PodSpec, Str};
use crate::wire::cri::ContainerIndex;
use crate::wire::image_name::{repository, tag};
use crate::wire::image_user::{may_be_private, official};

use super::filesystem::{PATH, is_no_name, lies_in};
use super::image_contents::Image;
use super::known_commands::is_in;

/// Images whose own program is a shell, or the prompt of a language: without somebody who types it
/// ends at once.
const PROMPTS: &str = "almalinux alpine amazoncorretto amazonlinux archlinux bash buildpack-deps busybox centos \
    clearlinux clojure debian eclipse-temurin elixir erlang fedora gcc golang groovy haskell \
    ibm-semeru-runtimes julia mageia node openjdk oraclelinux perl photon php pypy python \
    rockylinux ruby rust sapmachine swift ubuntu";
/// The same of others, all without an `ENTRYPOINT` of their own.
///
/// Source: their Dockerfiles: alpine-docker/k8s, dotnet/dotnet-docker, nicolaka/netshoot,
/// GoogleCloudPlatform/cloud-sdk-docker, Azure/azure-cli, conda/docker, pytorch/pytorch;
/// catalog.redhat.com (`ubi`).
const FOREIGN: &str = "alpine/k8s azure-cli continuumio/anaconda3 continuumio/miniconda3 dotnet/aspnet \
    dotnet/runtime dotnet/runtime-deps dotnet/sdk google.com/cloudsdktool/cloud-sdk google/cloud-sdk \
    kalilinux/kali-rolling nicolaka/netshoot opensuse/leap opensuse/tumbleweed powershell \
    pytorch/pytorch redhat/ubi8 redhat/ubi9 ubi8 ubi8-minimal ubi8/ubi ubi8/ubi-minimal ubi9 \
    ubi9-minimal ubi9/ubi ubi9/ubi-minimal";
/// Those of them without an `ENTRYPOINT`: of what they are given the first word is the program.
const WITHOUT_ENTRY: &str = "almalinux alpine amazoncorretto amazonlinux archlinux buildpack-deps busybox centos \
    clearlinux debian elixir erlang fedora gcc golang groovy haskell ibm-semeru-runtimes mageia \
    openjdk oraclelinux perl photon pypy python rockylinux ruby rust sapmachine swift ubuntu";
/// Images that serve until somebody ends them.
const SERVERS: &str = "adminer caddy cassandra chronograf consul couchbase couchdb drupal eclipse-mosquitto \
    elasticsearch fluentd ghost grafana haproxy httpd influxdb jenkins jetty joomla kapacitor \
    kibana kong logstash mariadb matomo mediawiki memcached mongo mongo-express mysql nats neo4j \
    nextcloud nginx odoo pause percona phpmyadmin postgres prometheus rabbitmq redis redmine \
    registry solr sonarqube telegraf tomcat tomee traefik varnish vault wordpress zookeeper";

/// The same of others.
const OTHERS: &str = "elasticsearch/elasticsearch grafana/grafana grafana/grafana-enterprise grafana/grafana-oss \
    nginx/nginx-unprivileged nginxinc/nginx-unprivileged";

fn is_one_of(image: &str, names: &str) -> bool {
    official(image).is_some_and(|own| is_in(names, own))
}

/// Whether the own program of an image is a shell, or the prompt of a language.
fn has_prompt(image: &str) -> bool {
    is_one_of(image, PROMPTS) || is_in(FOREIGN, repository(image))
}

/// Whether an image is there to put a program into, and has none to start.
///
/// Source: GoogleContainerTools/distroless:base/README.md. Simplified: containerd refuses to make such a
/// container, and here it is made and does not start.
fn has_nothing(image: &str) -> bool {
    let name = repository(image).strip_prefix("distroless/").unwrap_or_default();
    ["base", "cc", "static"].contains(&name.split('-').next().unwrap_or_default())
}

/// Whether a tag of an image whose program is a prompt has a server instead: `php:8-apache`.
fn has_server(image: &str) -> bool {
    official(image) == Some("php") && (tag(image).contains("apache") || tag(image).contains("fpm"))
}

/// Whether only the image says what a container runs.
const fn is_silent(container: &Container) -> bool {
    container.command.is_empty() && container.args.is_empty()
}

/// The ports that the programs of official images listen on when nobody says otherwise.
///
/// Source: `EXPOSE` in their Dockerfiles, github.com/docker-library and the projects' own; without
/// the ports of what is switched off at first.
const PORTS: &[(&str, &[i32])] = &[
    ("adminer", &[8080]),
    ("caddy", &[80, 2019]),
    ("cassandra", &[7000, 9042]),
    ("consul", &[8300, 8301, 8500, 8600]),
    ("couchdb", &[5984]),
    ("drupal", &[80]),
    ("eclipse-mosquitto", &[1883]),
    ("elasticsearch", &[9200, 9300]),
    ("ghost", &[2368]),
    ("httpd", &[80]),
    ("influxdb", &[8086]),
    ("joomla", &[80]),
    ("kibana", &[5601]),
    ("mariadb", &[3306]),
    ("memcached", &[11211]),
    ("mongo", &[27017]),
    ("mongo-express", &[8081]),
    ("mysql", &[3306, 33060]),
    ("nats", &[4222, 6222, 8222]),
    ("neo4j", &[7474, 7687]),
    ("nginx", &[80]),
    ("odoo", &[8069, 8071, 8072]),
    ("phpmyadmin", &[80]),
    ("postgres", &[5432]),
    ("rabbitmq", &[4369, 5672, 15692, 25672]),
    ("redis", &[6379]),
    ("registry", &[5000]),
    ("solr", &[8983]),
    ("sonarqube", &[9000]),
    ("tomcat", &[8080]),
    // Its own pages and its ping are switched off at first.
    ("traefik", &[80]),
    ("vault", &[8200, 8201]),
    ("zookeeper", &[2181, 8080]),
];

/// The same for images that are not official ones.
///
/// Source: `EXPOSE` in their Dockerfiles, and their manuals; jenkinsci/docker:jenkins.sh
/// (`JENKINS_SLAVE_AGENT_PORT`), prometheus/alertmanager:cmd/alertmanager/main.go `defaultClusterAddr`.
const FAMILIAR: &[(&str, &[i32])] = &[
    ("grafana/grafana", &[3000]),
    ("hashicorp/http-echo", &[5678]),
    ("hpa-example", &[80]),
    // jaegertracing/jaeger:cmd/all-in-one/Dockerfile
    ("jaegertracing/all-in-one", &[4317, 4318, 5778, 14250, 14268, 14269, 16685, 16686]),
    ("jenkins/jenkins", &[8080, 50000]),
    ("nginxdemos/hello", &[80]),
    ("nginxinc/nginx-unprivileged", &[8080]),
    ("prom/alertmanager", &[9093, 9094]),
    ("prom/node-exporter", &[9100]),
    ("prom/prometheus", &[9090]),
    ("traefik/whoami", &[80]),
];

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
pub fn ports(container: &Container) -> Option<Vec<i32>> {
    usual_ports(container).filter(|_| !is_namesake(container))
}

/// Whether a container most probably runs somebody's own image that is only called like an official one: it lies
/// in another registry, and its manifest names none of the ports that the official one would open.
#[must_use]
pub fn is_namesake(container: &Container) -> bool {
    let named = &container.ports;
    let is_unnamed = |usual: Vec<i32>| !named.iter().any(|own| usual.contains(&own.container_port));
    !named.is_empty()
        && may_be_private(&container.image)
        && usual_ports(container).is_some_and(is_unnamed)
}

fn usual_ports(container: &Container) -> Option<Vec<i32>> {
    let image = &container.image;
    if is_set(container) || !is_silent(container) {
        return None;
    }
    let (_, familiar) = image.split_once('/').unwrap_or_default();
    let familiar = [image.as_str(), familiar].map(|own| own.split([':', '@']).next());
    if let Some((_, ports)) = FAMILIAR.iter().find(|(own, _)| familiar.contains(&Some(own))) {
        return Some(ports.to_vec());
    }
    let (name, tag) = (official(image)?, tag(image));
    if ["php", "wordpress", "nextcloud"].contains(&name) {
        return if tag.contains("fpm") {
            Some(vec![9000])
        } else {
            (name != "php" || has_server(image)).then(|| vec![80])
        };
    }
    let (_, ports) = PORTS.iter().find(|(own, _)| *own == name)?;
    let manages = name == "rabbitmq" && tag.contains("management");
    Some(ports.iter().copied().chain(manages.then_some(15672)).collect())
}

/// Entry points that put a program before the arguments: the image, the endings of the first argument with
/// which that happens, and what is put there.
///
/// Source: docker-entrypoint.sh of docker-library/redis and valkey-io/valkey-container;
/// distribution/distribution-library-image:entrypoint.sh.
const LEADS: &[(&str, &str, &[&str])] = &[
    ("redis", ".conf", &["redis-server"]),
    ("registry", ".yaml .yml", &["registry", "serve"]),
    ("registry", "serve", &["registry"]),
    ("valkey/valkey", ".conf", &["valkey-server"]),
];
/// Endings of files that are data and no programs.
const DATA: &str =
    ".cfg .conf .csv .db .env .hcl .html .ini .json .properties .sql .toml .txt .xml .yaml .yml";

/// What the entry point of an image puts before the arguments when this is the first; none: nothing.
fn leads(image: &str, first: &str) -> Option<&'static [&'static str]> {
    let name = official(image).unwrap_or(repository(image));
    let mut rows = LEADS.iter().filter(|(own, ..)| *own == name);
    let (.., program) =
        rows.find(|(_, ends, _)| ends.split(' ').any(|own| first.ends_with(own)))?;
    Some(program)
}

/// Whether the entry point of Node's image puts `node` before the arguments: it does so when the first one is
/// no command, such as `server.ts` or `/app`.
///
/// Source: nodejs/docker-node:docker-entrypoint.sh. Simplified: a shell script is always a command.
fn goes_to_node(container: &Container, first: &str) -> bool {
    let Container { image, env, volume_mounts, .. } = container;
    if official(image) != Some("node") || first.starts_with('-') || is_no_name(first) {
        return false;
    }
    if let Some((folder, _)) = first.rsplit_once('/') {
        return !PATH.contains(&folder) && !first.ends_with(".sh");
    }
    // Somebody may have brought more commands.
    let mut mounts = volume_mounts.iter();
    let has_more = env.iter().any(|own| own.name == "PATH")
        || mounts.any(|own| PATH.iter().any(|folder| lies_in(&own.mount_path, folder)));
    let known = Image::of("node", tag(image));
    let is_command =
        known.and_then(|(own, is_alpine)| own.has(is_alpine, tag(image).contains("slim"), first));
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
pub fn is_told_file(container: &Container) -> bool {
    let first = container.args.first().filter(|own| !own.starts_with('-'));
    let is_run = || command(container).is_some_and(|words| words.first() == first);
    container.command.is_empty() && first.is_some() && !is_run()
}

/// The whole command of a container; none when only its image knows it.
pub(super) fn command(container: &Container) -> Option<Vec<Str>> {
    let Container { image, command, args, .. } = container;
    if !command.is_empty() {
        return Some(command.iter().chain(args).cloned().collect());
    }
    match args.first() {
        // Where the image has a program of its own, these are only its arguments.
        Some(_) if image.split(['@', ':']).next().is_some_and(|own| own.ends_with("/stress")) => {
            Some(std::iter::once(Str::from("stress")).chain(args.iter().cloned()).collect())
        }
        Some(first) => {
            let node: Option<&[&str]> = goes_to_node(container, first).then_some(&["node"]);
            if let Some(program) = node.or_else(|| leads(image, first)) {
                let program = program.iter().map(|own| Str::from(*own));
                return Some(program.chain(args.iter().cloned()).collect());
            }
            let passes = has_prompt(image) || is_one_of(image, SERVERS);
            let is_bare = is_one_of(image, WITHOUT_ENTRY) || is_in(FOREIGN, repository(image));
            let is_program = !first.starts_with('-') || is_bare;
            (names_program(container, first) || passes && is_program).then(|| args.clone())
        }
        None if has_nothing(image) => Some(vec![Str::from("")]),
        None if has_prompt(image) && !has_server(image) => Some(vec![Str::from("sh")]),
        None => None,
    }
}

/// Whether the arguments of an image go to a script of its own.
pub(super) fn has_entry(container: &Container) -> bool {
    is_one_of(&container.image, SERVERS)
}

/// Programs of official images that serve until somebody ends them.
const SERVING: &str =
    "caddy httpd-foreground mariadbd memcached mongod mysqld nginx postgres redis-server";

/// Whether a container surely runs the server that its official image is there for.
#[must_use]
pub fn is_server(container: &Container) -> bool {
    let Container { image, command, args, .. } = container;
    let has_server =
        is_one_of(image, SERVERS) || has_server(image) || is_in(OTHERS, repository(image));
    let first = command.iter().chain(args).next();
    let program = first.map(|own| own.rsplit('/').next().unwrap_or(own));
    let is_told = |own: &str| own.starts_with('-') || leads(image, own).is_some();
    has_server
        && !is_namesake(container)
        && program.is_none_or(|own| command.is_empty() && is_told(own) || is_in(SERVING, own))
}

/// Whether the program of a container serves until somebody ends it, by its image or its manifest.
#[must_use]
pub fn serves(container: &Container) -> bool {
    let probed = container.readiness_probe.is_some() || container.liveness_probe.is_some();
    let is_server = is_one_of(&container.image, SERVERS) || has_server(&container.image);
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
            let words = command(&serde_json::from_value(json).expect("a container"));
            let first = words.as_ref().and_then(|own| own.first()).map(Str::as_str);
            assert_eq!(first, Some(if by_node { "node" } else { args[0] }), "{args:?}");
        }
    }

    #[test]
    fn some_servers_have_several_ports() {
        let found = |image: &str, env: &str, value: &str| {
            let env = serde_json::json!([{"name": env, "value": value}]);
            let json = serde_json::json!({"image": image, "env": env});
            ports(&serde_json::from_value(json).expect("a container"))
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
