//! Files that servers and interpreters read at startup, and without which they exit immediately.

use crate::Model;
use crate::api::Container;
use crate::catalog_rule_types::ConfigFile;
use crate::kernel::Span;
use crate::reference::official;

use super::command_duration_models::{Argument, is_in};
use super::container_filesystem::Inside;
use super::image_defaults::is_told_file;
use super::{Behavior, End, exits_without_command};

/// Modules that Python does not come with, and that run a server.
const MODULES: &str = "celery django flask gunicorn hypercorn jupyter streamlit uvicorn waitress";
/// How long a program looks for its file.
const LOOKS: Span = Span::millis(500);

impl ConfigFile {
    /// The file that a program shall read; none when nobody can tell.
    fn file<'w>(&'w self, words: &[Option<&'w str>]) -> Option<&'w str> {
        if self.options.is_empty() {
            return (*words.first()?).filter(|own| !own.starts_with('-'));
        }
        for (place, word) in words.iter().enumerate() {
            let word = (*word)?;
            for option in &self.options {
                match word.strip_prefix(option.as_str()) {
                    Some("") => return *words.get(place + 1)?,
                    Some(rest) if rest.starts_with('=') => return Some(&rest[1..]),
                    Some(_) | None => {}
                }
            }
        }
        Some(self.default.as_str()).filter(|own| !own.is_empty())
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
    inside: Inside<'w>,
    program: &str,
    words: &[Option<&'w str>],
) -> Option<(&'w str, i32)> {
    if is_of_own_registry(&inside.container.image) {
        return None;
    }
    let entry = inside.program();
    let program = program.rsplit('/').next().unwrap_or(program);
    if entry.is(Model::Python) && program.starts_with("python") {
        let [Some("-m"), Some(module), ..] = words else { return None };
        let is_missing = is_in(MODULES, module) && !has_own_files(inside.container);
        return is_missing.then_some((*module, 1));
    }
    let row = entry.reads.as_ref().filter(|own| own.executable == program)?;
    let file = row.file(words)?;
    // nginx looks for it beside its own (`--prefix=/etc/nginx`).
    let is_own = row.in_image.iter().any(|own| file.starts_with(own.as_str()))
        || entry.is(Model::Nginx) && file == "nginx.conf";
    let is_there = if file.starts_with('/') {
        inside.is_mounted(file) && !inside.is_empty_at(file)
    } else {
        has_own_files(inside.container)
    };
    // `env:NAME` is no file.
    let is_plain = !file.contains(['$', '*', ',', ':']) && !file.starts_with("/dev/");
    (is_plain && !is_own && !is_there).then_some((file, row.exit_code.into()))
}

/// What becomes of an image's own program that is only told options, one of them a file that is not
/// there.
pub(super) fn unread(inside: Inside<'_>, words: &[Argument]) -> Option<Behavior> {
    let Container { image, command, args, .. } = inside.container;
    let first = args.first().filter(|_| command.is_empty())?;
    let is_unknown = official(image).is_none() && is_told_file(inside.catalog, inside.container);
    if is_unknown && inside.has_file(first) == Some(false) {
        // An image of somebody's own may read, make or run this file that is not there: nobody can tell.
        return Some(exits_without_command::course(End::Unknown(Span::ZERO), false));
    }
    let is_told = first.starts_with('-') || first.ends_with(".conf");
    let row = inside.program().reads.as_ref()?;
    let words: Vec<Option<&str>> = words.iter().map(Option::as_deref).collect();
    let (_, code) = missed(inside, &row.executable, &words).filter(|_| is_told)?;
    Some(exits_without_command::course(End::Exits(LOOKS, code), true))
}

#[cfg(test)]
mod tests {
    use crate::aliases::shell::{End, course};
    use crate::api::{ObjectMeta, PodSpec};
    use crate::container_index::ContainerIndex;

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
