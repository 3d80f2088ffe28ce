//! Files that servers and interpreters read at startup, and without which they exit immediately.

use crate::api::Container;
use crate::kernel::Span;
use crate::wire::image_name::repository;
use crate::wire::image_user::official;

use super::filesystem::Inside;
use super::image_defaults::is_told_file;
use super::known_commands::{Argument, is_in};
use super::{Behavior, End, default_exits};

/// A program of well-known images, and the file that it reads.
struct Reads {
    images: &'static str,
    program: &'static str,
    /// The options that name the file; none: it is the first word.
    options: &'static [&'static str],
    /// Where the image has some.
    own: &'static str,
    /// What it reads when nobody names a file; empty: it does without.
    usual: &'static str,
    /// Its result without the file.
    code: i32,
}

/// Source: the Dockerfile of each image, and what each program does there when it gets the name of a
/// file that is not there; redis/redis:src/config.c `loadServerConfig`,
/// prometheus/prometheus:cmd/prometheus/main.go, prometheus/blackbox_exporter:main.go,
/// open-telemetry/opentelemetry-collector-releases:distributions, influxdata/influxdata-docker:telegraf,
/// coredns/coredns:coremain/run.go `confLoader`.
const TABLE: &[Reads] = &[
    reads("coredns/coredns", "coredns", &["-conf"], ("", ""), 1),
    reads("envoyproxy/envoy", "envoy", &["-c", "--config-path"], ("/etc/envoy/envoy.yaml", ""), 1),
    reads("etcd coreos/etcd etcd-development/etcd", "etcd", &["--config-file"], ("", ""), 1),
    reads(
        "fluent/fluent-bit",
        "fluent-bit",
        &["-c", "--config"],
        ("/fluent-bit/etc/ ../etc/", ""),
        1,
    ),
    reads(
        "fluent/fluentd fluentd",
        "fluentd",
        &["-c", "--config"],
        ("/fluentd/etc/fluent.conf", ""),
        1,
    ),
    reads("grafana/loki", "loki", CONFIG_FILE, ("/etc/loki/local-config.yaml", "config.yaml"), 1),
    reads("grafana/promtail", "promtail", CONFIG_FILE, ("/etc/promtail/config.yml", ""), 1),
    reads("haproxy", "haproxy", &["-f"], ("", ""), 1),
    reads("amazoncorretto eclipse-temurin openjdk", "java", &["-jar"], ("", ""), 1),
    reads("mongo", "mongod", &["--config", "-f"], ("", ""), 2),
    reads("mysql percona", "mysqld", &["--defaults-file"], ("/etc/my.cnf", ""), 1),
    reads("nginx", "nginx", &["-c"], ("/etc/nginx/nginx.conf", ""), 1),
    reads(
        "nats",
        "nats-server",
        &["-c", "--config", "-config"],
        ("/etc/nats/nats-server.conf nats-server.conf", ""),
        1,
    ),
    reads(
        "otel/opentelemetry-collector",
        "otelcol",
        &["--config"],
        ("/etc/otelcol/config.yaml", ""),
        1,
    ),
    reads(
        "otel/opentelemetry-collector-contrib",
        "otelcol-contrib",
        &["--config"],
        ("/etc/otelcol-contrib/config.yaml", ""),
        1,
    ),
    reads(
        "postgres",
        "postgres",
        &["config_file", "--config_file"],
        ("/var/lib/postgresql", ""),
        1,
    ),
    reads(
        "prom/alertmanager prometheus/alertmanager",
        "alertmanager",
        CONFIG_FILE,
        ("/etc/alertmanager/alertmanager.yml", "alertmanager.yml"),
        1,
    ),
    reads(
        "prom/blackbox-exporter prometheus/blackbox-exporter",
        "blackbox_exporter",
        CONFIG_FILE,
        ("/etc/blackbox_exporter/config.yml", "blackbox.yml"),
        1,
    ),
    reads(
        "prom/prometheus prometheus/prometheus",
        "prometheus",
        CONFIG_FILE,
        ("/etc/prometheus/prometheus.yml", "prometheus.yml"),
        2,
    ),
    reads("redis", "redis-server", &[], ("", ""), 1),
    // distribution/distribution:registry/registry.go `resolveConfiguration`
    reads("registry", "registry", &["serve"], ("/etc/docker/registry /etc/distribution", ""), 1),
    reads("telegraf", "telegraf", &["--config"], ("/etc/telegraf/telegraf.conf", ""), 1),
];
const CONFIG_FILE: &[&str] = &["--config.file", "-config.file"];
/// Modules that Python does not come with, and that run a server.
const MODULES: &str = "celery django flask gunicorn hypercorn jupyter streamlit uvicorn waitress";
/// How long a program looks for its file.
const LOOKS: Span = Span::millis(500);

const fn reads(
    images: &'static str,
    program: &'static str,
    options: &'static [&'static str],
    (own, usual): (&'static str, &'static str),
    code: i32,
) -> Reads {
    Reads { images, program, options, own, usual, code }
}

impl Reads {
    /// The file that a program shall read; none when nobody can tell.
    fn file<'w>(&self, words: &[Option<&'w str>]) -> Option<&'w str> {
        if self.options.is_empty() {
            return (*words.first()?).filter(|own| !own.starts_with('-'));
        }
        for (place, word) in words.iter().enumerate() {
            let word = (*word)?;
            for option in self.options {
                match word.strip_prefix(option) {
                    Some("") => return *words.get(place + 1)?,
                    Some(rest) if rest.starts_with('=') => return Some(&rest[1..]),
                    Some(_) | None => {}
                }
            }
        }
        Some(self.usual).filter(|own| !own.is_empty())
    }
}

/// Whether somebody may have brought files that the image does not have.
fn has_own_files(container: &Container) -> bool {
    // Every pod has a token.
    container.volume_mounts.iter().any(|own| !own.mount_path.starts_with("/var/run/secrets/"))
}

/// Whether an image comes from a registry of somebody's own, whose build may bring the file.
fn is_of_own_registry(image: &str) -> bool {
    const PUBLIC: [&str; 4] = ["docker.io", "index.docker.io", "quay.io", "registry.k8s.io"];
    let host = image.split_once('/').map_or("", |(host, _)| host);
    (host.contains(['.', ':']) || host == "localhost") && !PUBLIC.contains(&host)
}

/// The result of a program that surely does not find what it must read, and the file.
pub(super) fn missed<'w>(
    inside: Inside<'_>,
    program: &str,
    words: &[Option<&'w str>],
) -> Option<(&'w str, i32)> {
    if is_of_own_registry(&inside.container.image) {
        return None;
    }
    let name = repository(&inside.container.image);
    let program = program.rsplit('/').next().unwrap_or(program);
    if name == "python" && program.starts_with("python") {
        let [Some("-m"), Some(module), ..] = words else { return None };
        let is_missing = is_in(MODULES, module) && !has_own_files(inside.container);
        return is_missing.then_some((*module, 1));
    }
    let row = TABLE.iter().find(|own| own.program == program && is_in(own.images, name))?;
    let file = row.file(words)?;
    // nginx looks for it beside its own (`--prefix=/etc/nginx`).
    let is_own = row.own.split_whitespace().any(|own| file.starts_with(own))
        || row.program == "nginx" && file == "nginx.conf";
    let is_there = if file.starts_with('/') {
        inside.is_mounted(file) && !inside.is_empty_at(file)
    } else {
        has_own_files(inside.container)
    };
    // `env:NAME` is no file.
    let is_plain = !file.contains(['$', '*', ',', ':']) && !file.starts_with("/dev/");
    (is_plain && !is_own && !is_there).then_some((file, row.code))
}

/// What becomes of an image's own program that is only told options, one of them a file that is not
/// there.
pub(super) fn unread(inside: Inside<'_>, words: &[Argument]) -> Option<Behavior> {
    let Container { image, command, args, .. } = inside.container;
    let first = args.first().filter(|_| command.is_empty())?;
    let is_unknown = official(image).is_none() && is_told_file(inside.container);
    if is_unknown && inside.has_file(first) == Some(false) {
        // An image of somebody's own may read, make or run this file that is not there: nobody can tell.
        return Some(default_exits::course(End::Unknown(Span::ZERO), false));
    }
    let is_told = first.starts_with('-') || first.ends_with(".conf");
    let row = TABLE.iter().find(|own| is_in(own.images, repository(image)))?;
    let words: Vec<Option<&str>> = words.iter().map(Option::as_deref).collect();
    let (_, code) = missed(inside, row.program, &words).filter(|_| is_told)?;
    Some(default_exits::course(End::Exits(LOOKS, code), true))
}

#[cfg(test)]
mod tests {
    use crate::api::{ObjectMeta, PodSpec};
    use crate::runtime::shell::{End, course};
    use crate::wire::cri::ContainerIndex;

    #[test]
    fn programs_end_without_the_files_that_they_must_read() {
        let conf = "/usr/local/etc/redis/redis.conf";
        let shell = "sleep 1; redis-server /a.conf";
        type Row<'a> = (&'a str, &'a [&'a str], &'a [&'a str], &'a str, Option<i32>);
        let rows: [Row<'_>; 37] = [
            ("redis:7", &["redis-server", conf], &[], "", Some(1)),
            ("redis:7", &["redis-server", conf], &[], "/usr/local/etc/redis", None),
            ("redis:7", &["redis-server", conf], &[], conf, None),
            ("redis:7", &["redis-server", "--appendonly", "yes"], &[], "", None),
            ("redis:7", &["sh", "-c", shell], &[], "", Some(1)),
            ("redis:7", &["sh", "-c", "echo x > /a.conf; redis-server /a.conf"], &[], "", None),
            ("redis:7", &[], &[conf], "", Some(1)),
            ("shop/redis", &["redis-server", conf], &[], "", None),
            ("prom/prometheus", &[], &["--config.file=/etc/x.yml"], "", Some(2)),
            ("prom/prometheus", &[], &["--config.file=/etc/prometheus/prometheus.yml"], "", None),
            ("prom/prometheus", &[], &["--config.file=/config/x.yml"], "/config", None),
            // Whoever gives arguments takes away those of the image.
            ("prom/prometheus", &[], &["--web.enable-lifecycle"], "", Some(2)),
            ("prom/prometheus", &[], &[], "", None),
            ("prom/prometheus:v2.55.0", &[], &["--storage.path=/x"], "/config", Some(1)),
            ("grafana/loki:2.9.0", &[], &["-config.file=/etc/loki/x.yaml"], "", Some(1)),
            ("coredns/coredns", &[], &["-conf", "/etc/coredns/Corefile"], "", Some(1)),
            ("envoyproxy/envoy:v1.31.0", &[], &["-c", "/x/envoy.yaml"], "", Some(1)),
            ("envoyproxy/envoy:v1.31.0", &[], &["-c", "/etc/envoy/envoy.yaml"], "", None),
            ("nats:2.10", &[], &["-c", "/etc/nats/nats.conf"], "", Some(1)),
            ("nats:2.10", &[], &["--config", "nats-server.conf", "-js"], "", None),
            ("nats:2.10", &[], &["-c", "/config/nats.conf"], "/config", None),
            ("otel/opentelemetry-collector", &[], &["--config=env:CONFIG"], "", None),
            ("eclipse-temurin:21", &["java", "-Xmx1g", "-jar", "/app.jar"], &[], "", Some(1)),
            ("eclipse-temurin:21", &["java", "-jar", "/app/a.jar"], &[], "/app", None),
            ("python:3.12", &["python", "-m", "flask", "run"], &[], "", Some(1)),
            ("python:3.12", &["sh", "-c", "pip install flask; python -m flask"], &[], "", None),
            ("postgres:16", &[], &["-c", "config_file=/etc/x.conf"], "", Some(1)),
            // The entry point puts its program before the file.
            ("redis:7", &[], &[conf], "/usr/local/etc/redis", None),
            ("registry:2", &[], &["/config/config.yml"], "/config", None),
            ("registry:2", &[], &["/config/config.yml"], "", Some(1)),
            ("registry:2", &[], &["serve", "/config/config.yml"], "", Some(1)),
            ("node:22", &[], &["/app/server.js"], "/app", None),
            // This one runs what it is given.
            ("nginx", &[], &["/etc/nginx/nginx.conf"], "/etc/nginx", Some(127)),
            // Of others the first argument is their program's, unless it is surely a program.
            ("acme/server:1", &[], &["/secrets/k.json", "--port=80"], "/secrets", None),
            ("acme/server:1", &[], &["/config/settings"], "/config", None),
            ("acme/server:1", &[], &["/bin/false"], "/config", Some(1)),
            ("acme/server:1", &[], &["/config/run.sh"], "/config", Some(128)),
        ];
        for (image, command, args, mount, wanted) in rows {
            let mounts: &[&str] = if mount.is_empty() { &[] } else { &[mount] };
            let mounts =
                mounts.iter().map(|own| serde_json::json!({"name": "v", "mountPath": own}));
            let spec = serde_json::json!({
                "containers": [{
                    "name": "a", "image": image, "command": command, "args": args,
                    "volumeMounts": mounts.collect::<Vec<_>>(),
                    "env": [{"name": "POSTGRES_PASSWORD", "value": "x"}],
                }],
                "volumes": [{"name": "v", "configMap": {"name": "m"}}],
            });
            let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
            let course = course((&spec, ContainerIndex(0)), &ObjectMeta::default(), &|_| None);
            let code = course.and_then(|course| match course.end {
                End::Exits(_, code) => Some(code),
                End::Never | End::Unknown(_) => None,
            });
            assert_eq!(code, wanted, "{image} {command:?} {args:?} {mount}");
        }
    }
}
