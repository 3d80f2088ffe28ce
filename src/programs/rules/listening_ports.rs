//! Whether a program listens on a port, by its entry and its manifest.

use crate::Catalog;
use crate::api::pod_probes::Probe;
use crate::api::{Container, Str};
use crate::shell;

/// The port that a probe asks; none when it asks no port, 0 when the container has none of that name.
#[must_use]
pub fn probe_port(container: &Container, probe: &Probe) -> Option<i32> {
    let http = probe.http_get.as_ref().map(|own| &own.port);
    let port = http.or_else(|| probe.tcp_socket.as_ref().map(|own| &own.port));
    let port = port.map(|port| container.resolve_port(port).unwrap_or_default());
    port.or_else(|| probe.grpc.as_ref().map(|own| own.port))
}

/// Whether the program of a container listens on `port`, by what is known of its image and by its manifest.
/// None when that is unknown: only a probe or a hook asks at this port, the manifest names others, and the
/// image does not decide it.
///
/// Simplified: a port that the manifest lists is open unless the options of a known program say otherwise,
/// though the list is no promise: programs open others, and people mistake numbers.
#[must_use]
pub fn listens(catalog: &Catalog, container: &Container, port: i32) -> Option<bool> {
    if let Some(own) = shell::answers_health(catalog, container, port) {
        return Some(own);
    }
    if shell::is_local(container) {
        return Some(false);
    }
    // Whatever names the number may open the port all the same.
    let by_options = shell::opens_by_options(catalog, container, port);
    if let Some(opens) = by_options.filter(|opens| *opens || !is_told(container, port)) {
        return Some(opens);
    }
    if port > 0 && container.ports.iter().any(|own| own.container_port == port) {
        return Some(true);
    }
    let probes = [&container.startup_probe, &container.readiness_probe, &container.liveness_probe];
    let probed =
        || probes.into_iter().flatten().any(|probe| probe_port(container, probe) == Some(port));
    let hooked = || {
        let hooks = [container.post_start(), container.pre_stop()].into_iter().flatten();
        let mut requests = hooks.filter_map(|hook| hook.http_get.as_ref());
        requests.any(|own| container.resolve_port(&own.port) == Some(port))
    };
    if port <= 0 || !probed() && !hooked() {
        return Some(false);
    }
    if is_told(container, port) || !listens_elsewhere(container) {
        return Some(true);
    }
    opens_by_image(catalog, container, port)
}

/// Servers that listen only on the port that their options name. Without such an option a file or a variable may
/// name it.
/// Source: docs.gunicorn.org (`bind`), hypercorn.readthedocs.io (`bind`), uvicorn.org (`--port`).
const TOLD: [&str; 3] = ["gunicorn", "hypercorn", "uvicorn"];

/// Whether the program of an image listens on a port that the manifest does not list; none when that is
/// unknown, as with a mounted file of settings, which is not read here.
fn opens_by_image(catalog: &Catalog, container: &Container, port: i32) -> Option<bool> {
    let words = container.command.iter().chain(&container.args);
    let mut names = words.flat_map(|own| own.split_whitespace());
    if names.any(|own| TOLD.contains(&own.rsplit('/').next().unwrap_or(own))) {
        return names_port(container, &["--bind", "--port", "-b"]).then_some(false);
    }
    let image = Container { image: container.image.clone(), ..Container::default() };
    let usual = shell::ports(catalog, &image).unwrap_or_default();
    let listed = &container.ports;
    // A list of other ports than the usual ones means that the program was told to use those.
    let is_moved =
        listed.is_empty() || listed.iter().any(|own| !usual.contains(&own.container_port));
    if container.command.is_empty() && usual.contains(&port) && !is_moved {
        return Some(true);
    }
    shell::ports(catalog, container).is_some().then_some(false)
}

/// Whether a number stands in what a container is told.
fn is_told(container: &Container, port: i32) -> bool {
    let number = port.to_string();
    let Container { command, args, env, env_from, .. } = container;
    let mut words = command.iter().chain(args).chain(env.iter().map(|own| &own.value));
    let says =
        |text: &Str| text.split(|letter: char| !letter.is_ascii_digit()).any(|own| own == number);
    // Nobody sees here what whole ConfigMaps say.
    !env_from.is_empty() || words.any(says)
}

/// Whether a text is a port, or an address with one.
fn is_port(text: &str) -> bool {
    text.rsplit(':').next().is_some_and(|own| own.parse::<u16>().is_ok())
}

/// Whether one of these options tells the program of a container a port.
fn names_port(container: &Container, options: &[&str]) -> bool {
    let Container { command, args, .. } = container;
    let words = command.iter().chain(args).flat_map(|own| own.split_whitespace());
    let words: Vec<&str> = words.collect();
    let is_told = |place: usize, word: &str| {
        let mut values = options.iter().filter_map(|option| {
            let rest = word.strip_prefix(option)?;
            if rest.is_empty() { words.get(place + 1).copied() } else { rest.strip_prefix('=') }
        });
        values.any(is_port)
    };
    words.iter().enumerate().any(|(place, word)| is_told(place, word))
}

/// Whether a container lists ports, or tells its program one in the usual words.
fn listens_elsewhere(container: &Container) -> bool {
    let Container { env, ports, .. } = container;
    ports.iter().any(|own| own.container_port > 0 && own.protocol != "UDP")
        || names_port(container, &["--bind", "--listen", "--port"])
        || env.iter().any(|own| own.name == "PORT" && is_port(&own.value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_open_ports_whatever_the_list_says() {
        let minio = ["server", "/data", "--console-address", ":9001"];
        let ping = serde_json::json!({"httpGet": {"path": "/ping", "port": 8080}});
        for (image, args, listed, port, probe, there) in [
            ("minio/minio", &minio[..], 9001, 9000, None, true),
            ("traefik:v3.0", &["--api.insecure=true"][..], 80, 8080, None, true),
            (
                "traefik:v3.0",
                &["--providers.kubernetesingress"][..],
                8080,
                8080,
                Some(&ping),
                false,
            ),
            ("traefik:v3.0", &["--entrypoints.web.address=:8080"][..], 8080, 8080, None, true),
            ("traefik:v3.0", &["--entrypoints.web.address=:$(A)"][..], 8080, 8080, None, true),
        ] {
            let json = serde_json::json!({
                "image": image, "args": args, "ports": [{"containerPort": listed}],
                "readinessProbe": probe,
            });
            let container = serde_json::from_value(json).expect("a container");
            assert_eq!(
                listens(Catalog::built_in(), &container, port),
                Some(there),
                "{image} {args:?}"
            );
        }
    }

    #[test]
    fn ports_are_named_by_the_list_or_by_who_asks() {
        let asks = serde_json::json!({
            "livenessProbe": {"httpGet": {"port": 8081}},
            "readinessProbe": {"tcpSocket": {"port": "web"}},
            "lifecycle": {"preStop": {"httpGet": {"port": 9000}}},
        });
        let (yes, no) = (Some(true), Some(false));
        let rows = [
            (serde_json::json!({}), [no, yes, yes, no]),
            (
                serde_json::json!({"ports": [{"name": "web", "containerPort": 80}]}),
                [yes, None, None, no],
            ),
            (
                serde_json::json!({
                    "ports": [{"containerPort": 80}], "args": ["--health=:8081"],
                }),
                [yes, yes, None, no],
            ),
            (
                serde_json::json!({"command": ["gunicorn", "--bind", "0.0.0.0:8000"]}),
                [no, no, no, no],
            ),
            (serde_json::json!({"env": [{"name": "PORT", "value": "9000"}]}), [no, None, yes, no]),
            (
                serde_json::json!({
                    "ports": [{"containerPort": 80}], "envFrom": [{"configMapRef": {"name": "m"}}],
                }),
                [yes, yes, yes, no],
            ),
        ];
        for (more, expected) in rows {
            let mut json = asks.clone();
            let fields = more.as_object().expect("fields").clone();
            json.as_object_mut().expect("fields").extend(fields);
            let container: Container = serde_json::from_value(json).expect("a container");
            let named =
                [80, 8081, 9000, 8080].map(|port| listens(Catalog::built_in(), &container, port));
            assert_eq!(named, expected, "{more}");
        }
    }

    #[test]
    fn settings_may_open_other_ports() {
        let asked = |image: &str, listed: i32, port: i32, more: serde_json::Value| {
            let mut json = serde_json::json!({
                "image": image, "ports": [{"containerPort": listed}],
                "readinessProbe": {"httpGet": {"port": port}},
            });
            let fields = more.as_object().expect("fields").clone();
            json.as_object_mut().expect("fields").extend(fields);
            listens(Catalog::built_in(), &serde_json::from_value(json).expect("a container"), port)
        };
        let at =
            |path: &str| serde_json::json!({"volumeMounts": [{"name": "v", "mountPath": path}]});
        let (rabbit, search) = ("rabbitmq:3.13-management", "elasticsearch:8.14.0");
        let otel = "otel/opentelemetry-collector:0.120.0";
        for (image, listed, port, more, there) in [
            ("nginx:1.27", 80, 8080, at("/etc/nginx/nginx.conf"), None),
            ("nginx:1.27", 80, 8080, serde_json::json!({}), Some(false)),
            ("nginx:1.27", 8080, 80, at("/etc/nginx/conf.d"), None),
            (rabbit, 5672, 15672, at("/etc/rabbitmq/conf.d"), Some(true)),
            (rabbit, 5672, 15673, at("/etc/rabbitmq/conf.d"), None),
            (search, 9300, 9200, at("/usr/share/elasticsearch/config/a.yml"), Some(true)),
            ("postgres:16", 5433, 5432, serde_json::json!({"args": ["-p", "5433"]}), None),
            (otel, 4317, 13134, at("/etc/otelcol"), None),
            // Where it answers about its health is known, and not what else it opens.
            (otel, 4317, 13134, serde_json::json!({}), None),
            ("jaegertracing/all-in-one:1.57", 4317, 16686, serde_json::json!({}), Some(true)),
            ("shop/api", 9102, 8000, serde_json::json!({"args": ["gunicorn", "a:b"]}), None),
            // It listens on 127.0.0.1.
            (
                "shop/api",
                9102,
                8000,
                serde_json::json!({"command": ["uvicorn", "a:b"]}),
                Some(false),
            ),
            (
                "shop/api",
                9102,
                8000,
                serde_json::json!({"command": ["gunicorn", "-b", ":8080", "a:b"]}),
                Some(false),
            ),
        ] {
            let found = asked(image, listed, port, more.clone());
            assert_eq!(found, there, "{image} {listed} {port} {more}");
        }
    }

    #[test]
    fn of_known_images_the_ports_are_known() {
        let asked = |image: &str, port: i32| {
            let json = serde_json::json!({
                "image": image, "ports": [{"containerPort": 8080}],
                "readinessProbe": {"httpGet": {"port": port}},
            });
            listens(Catalog::built_in(), &serde_json::from_value(json).expect("a container"), port)
        };
        for (image, port, there) in [
            ("haproxytech/kubernetes-ingress:3.1", 1042, Some(true)),
            ("haproxytech/kubernetes-ingress:3.1", 1043, None),
            ("ghcr.io/kedacore/keda:2.17.0", 8081, Some(true)),
            ("quay.io/keycloak/keycloak:26.0", 9000, Some(false)),
            ("tomcat:10", 80, Some(false)),
            ("shop/web:1", 8081, None),
            ("shop/web:1", 8080, Some(true)),
        ] {
            assert_eq!(asked(image, port), there, "{image} {port}");
        }
    }
}
