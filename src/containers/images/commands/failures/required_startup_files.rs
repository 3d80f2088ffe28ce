//! Files that servers and interpreters read at startup, and without which they exit immediately.

use crate::ProgramModel;
use crate::api::Container;
use crate::catalog_rule_types::ConfigFile;
use crate::crash::{Crash, CrashKind};
use crate::kernel::Span;
use crate::reference::official_name;

use crate::commands::command_duration_models::{Argument, contains_word};
use crate::commands::filesystem::container_filesystem::ContainerFs;
use crate::commands::image_defaults::first_arg_is_operand;

/// Server modules that are not in Python's standard library.
const PYTHON_SERVER_MODULES: &str =
    "celery django flask gunicorn hypercorn jupyter streamlit uvicorn waitress";
const TIME_TO_EXIT: Span = Span::millis(500);

impl ConfigFile {
    /// The path of the file that the program reads, if known.
    fn path_from_args<'w>(&'w self, words: &[Option<&'w str>]) -> Option<&'w str> {
        if self.options.is_empty() {
            return (*words.first()?).filter(|path| !path.starts_with('-'));
        }
        for (index, word) in words.iter().enumerate() {
            let word = (*word)?;
            for option in &self.options {
                match word.strip_prefix(option.as_str()) {
                    Some("") => return *words.get(index + 1)?,
                    Some(rest) if rest.starts_with('=') => return Some(&rest[1..]),
                    Some(_) | None => {}
                }
            }
        }
        Some(self.default.as_str()).filter(|path| !path.is_empty())
    }
}

/// Whether a volume may provide files that are not in the image.
fn has_custom_mounts(container: &Container) -> bool {
    // Ignore the service account token, which every pod mounts.
    container.volume_mounts.iter().any(|mount| !mount.mount_path.starts_with("/var/run/secrets/"))
}

/// An image from a private registry may be a custom build that includes the file.
fn is_from_private_registry(image: &str) -> bool {
    const PUBLIC: [&str; 4] = ["docker.io", "index.docker.io", "quay.io", "registry.k8s.io"];
    let host = image.split_once('/').map_or("", |(host, _)| host);
    (host.contains(['.', ':']) || host == "localhost") && !PUBLIC.contains(&host)
}

/// Returns a required file that is known to be missing, and the resulting exit code.
pub(crate) fn find_missing_file<'w>(
    fs: ContainerFs<'w>,
    program: &str,
    words: &[Option<&'w str>],
) -> Option<(&'w str, i32)> {
    if is_from_private_registry(&fs.container.image) {
        return None;
    }
    let entry = fs.program();
    let program = program.rsplit('/').next().unwrap_or(program);
    if entry.is(ProgramModel::Python) && program.starts_with("python") {
        let [Some("-m"), Some(module), ..] = words else { return None };
        let is_missing =
            contains_word(PYTHON_SERVER_MODULES, module) && !has_custom_mounts(fs.container);
        return is_missing.then_some((*module, 1));
    }
    let config = entry.reads.as_ref().filter(|config| config.executable == program)?;
    let file = config.path_from_args(words)?;
    // nginx resolves relative paths against `--prefix=/etc/nginx`.
    let is_in_image = config.in_image.iter().any(|path| file.starts_with(path.as_str()))
        || entry.is(ProgramModel::Nginx) && file == "nginx.conf";
    let is_mounted = if file.starts_with('/') {
        fs.is_mounted(file) && !fs.is_in_empty_volume(file)
    } else {
        has_custom_mounts(fs.container)
    };
    // `env:NAME` is not a file path.
    let is_plain = !file.contains(['$', '*', ',', ':']) && !file.starts_with("/dev/");
    (is_plain && !is_in_image && !is_mounted).then_some((file, config.exit_code.into()))
}

/// The crash of an image's main program when its `args` refer to a missing file.
pub(crate) fn missing_file_failure(fs: ContainerFs<'_>, words: &[Argument]) -> Option<Crash> {
    let Container { image, command, args, .. } = fs.container;
    let first = args.first().filter(|_| command.is_empty())?;
    let is_unknown =
        official_name(image).is_none() && first_arg_is_operand(fs.catalog, fs.container);
    if is_unknown && fs.has_file(first) == Some(false) {
        // An unknown image could read, create or execute the missing file.
        return Some(
            CrashKind::MissingFile
                .about(first)
                .with_value(image)
                .exits(1, TIME_TO_EXIT)
                .possible_if(true),
        );
    }
    let is_config_arg = first.starts_with('-') || first.ends_with(".conf");
    let config = fs.program().reads.as_ref()?;
    let words: Vec<Option<&str>> = words.iter().map(Option::as_deref).collect();
    let (file, code) =
        find_missing_file(fs, &config.executable, &words).filter(|_| is_config_arg)?;
    Some(
        CrashKind::MissingFile.about(file).with_value(&config.executable).exits(code, TIME_TO_EXIT),
    )
}

#[cfg(test)]
mod tests {
    use crate::api::{ObjectMeta, PodSpec};
    use crate::commands::{ProcessEnd, predict_behavior};
    use crate::container_index::ContainerIndex;

    #[test]
    fn programs_exit_when_a_required_file_is_missing() {
        let conf = "/usr/local/etc/redis/redis.conf";
        let shell = "sleep 1; redis-server /a.conf";
        type StartupFileCase<'a> = (&'a str, &'a [&'a str], &'a [&'a str], &'a str, Option<i32>);
        let rows: [StartupFileCase<'_>; 37] = [
            ("redis:7", &["redis-server", conf], &[], "", Some(1)),
            ("redis:7", &["redis-server", conf], &[], "/usr/local/etc/redis", None),
            ("redis:7", &["redis-server", conf], &[], conf, None),
            ("redis:7", &["redis-server", "--appendonly", "yes"], &[], "", None),
            ("redis:7", &["sh", "-c", shell], &[], "", Some(1)),
            ("redis:7", &["sh", "-c", "echo > /a.conf; redis-server /a.conf"], &[], "", None),
            ("redis:7", &[], &[conf], "", Some(1)),
            ("shop/redis", &["redis-server", conf], &[], "", None),
            ("prom/prometheus", &[], &["--config.file=/etc/x.yml"], "", Some(2)),
            ("prom/prometheus", &[], &["--config.file=/etc/prometheus/prometheus.yml"], "", None),
            ("prom/prometheus", &[], &["--config.file=/config/x.yml"], "/config", None),
            // `args` replaces the image's default arguments.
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
            // The entrypoint prepends the server executable.
            ("redis:7", &[], &[conf], "/usr/local/etc/redis", None),
            ("registry:2", &[], &["/config/config.yml"], "/config", None),
            ("registry:2", &[], &["/config/config.yml"], "", Some(1)),
            ("registry:2", &[], &["serve", "/config/config.yml"], "", Some(1)),
            ("node:22", &[], &["/app/server.js"], "/app", None),
            // The nginx entrypoint executes its first argument.
            ("nginx", &[], &["/etc/nginx/nginx.conf"], "/etc/nginx", Some(127)),
            // For unknown images, the first argument goes to the entrypoint unless it is clearly an
            // executable.
            ("acme/server:1", &[], &["/secrets/k.json", "--port=80"], "/secrets", None),
            ("acme/server:1", &[], &["/config/settings"], "/config", None),
            ("acme/server:1", &[], &["/bin/false"], "/config", Some(1)),
            ("acme/server:1", &[], &["/config/run.sh"], "/config", Some(128)),
        ];
        for (image, command, args, mount, expected) in rows {
            let mounts: &[&str] = if mount.is_empty() { &[] } else { &[mount] };
            let mounts =
                mounts.iter().map(|path| serde_json::json!({"name": "v", "mountPath": path}));
            let spec = serde_json::json!({
                "containers": [{
                    "name": "a", "image": image, "command": command, "args": args,
                    "volumeMounts": mounts.collect::<Vec<_>>(),
                    "env": [{"name": "POSTGRES_PASSWORD", "value": "x"}],
                }],
                "volumes": [{"name": "v", "configMap": {"name": "m"}}],
            });
            let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
            let behavior = predict_behavior(
                crate::Catalog::built_in(),
                (&spec, ContainerIndex(0)),
                &ObjectMeta::default(),
                &|_| None,
            );
            let code = behavior.and_then(|behavior| match behavior.end {
                ProcessEnd::Exits(_, code) => Some(code),
                ProcessEnd::Never | ProcessEnd::Unknown(_) => None,
            });
            assert_eq!(code, expected, "{image} {command:?} {args:?} {mount}");
        }
    }
}
