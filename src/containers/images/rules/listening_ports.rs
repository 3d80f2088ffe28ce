//! Determines whether a program listens on a port, from its catalogue entry and its manifest.

use crate::Catalog;
use crate::api::pod_probes::Probe;
use crate::api::{Container, Str};
use crate::commands::{self, words_outside_script};

/// The target port of a probe. `None` if the probe uses no port, 0 if the named port does not exist.
pub fn probe_port(container: &Container, probe: &Probe) -> Option<i32> {
    let http = probe.http_get.as_ref().map(|action| &action.port);
    let port = http.or_else(|| probe.tcp_socket.as_ref().map(|action| &action.port));
    let port = port.map(|port| container.resolve_port(port).unwrap_or_default());
    port.or_else(|| probe.grpc.as_ref().map(|action| action.port))
}

/// The `host` of a probe, which is empty if the probe goes to the pod's address.
pub fn probe_host(probe: &Probe) -> &str {
    let http = probe.http_get.as_ref().map(|action| &action.host);
    http.or(probe.tcp_socket.as_ref().map(|action| &action.host)).map_or("", Str::as_str)
}

/// Whether the container listens on `port`, based on its image and manifest. `None` if unknown: only a probe
/// or hook uses the port, the manifest declares other ports, and the image is inconclusive.
///
/// The address on which it listens is not considered here.
/// Simplified: a declared port is open unless the options of a known program show otherwise. In reality,
/// declared ports can be incomplete or wrong.
pub fn is_listening_on(catalog: &Catalog, container: &Container, port: i32) -> Option<bool> {
    if let Some(is_open) = commands::is_serving_health_checks(catalog, container, port) {
        return Some(is_open);
    }

    // Any argument or variable that mentions the number may still open the port.
    let by_options = commands::is_port_opened_by_options(catalog, container, port);
    if let Some(opens) = by_options.filter(|opens| *opens || !is_port_mentioned(container, port)) {
        return Some(opens);
    }
    if port > 0 && container.ports.iter().any(|declared| declared.container_port == port) {
        return Some(true);
    }
    let probes = [&container.startup_probe, &container.readiness_probe, &container.liveness_probe];
    let probed =
        || probes.into_iter().flatten().any(|probe| probe_port(container, probe) == Some(port));
    let hooked = || {
        let hooks = [container.post_start(), container.pre_stop()].into_iter().flatten();
        let mut requests = hooks.filter_map(|hook| hook.http_get.as_ref());
        requests.any(|action| container.resolve_port(&action.port) == Some(port))
    };
    if port <= 0 || !probed() && !hooked() {
        return Some(false);
    }
    if is_port_mentioned(container, port) || !declares_any_port(container) {
        return Some(true);
    }
    is_image_listening_on(catalog, container, port)
}

/// Whether a container declares no port, and neither the catalogue nor its arguments or probes suggest `port`.
pub fn is_portless(catalog: &Catalog, container: &Container, port: i32) -> bool {
    let image = Container { image: container.image.clone(), ..Container::default() };
    // A number in a URL or after a host's name is the port of another server.
    let number = port.to_string();
    let is_local = |word: &Str| {
        let value = word.rsplit(['=', ' ']).next().unwrap_or(word);
        value
            .strip_suffix(&number)
            .is_some_and(|host| ["", ":", "0.0.0.0:", "[::]:"].contains(&host))
    };
    container.ports.is_empty()
        && commands::known_ports(catalog, &image).is_none_or(|ports| !ports.contains(&port))
        && !words_outside_script(container).any(is_local)
        && is_listening_on(catalog, container, port) == Some(false)
}

/// Whether the catalogue lists the ports of an image.
pub fn has_catalogued_ports(catalog: &Catalog, image: &Str) -> bool {
    let unconfigured = Container { image: image.clone(), ..Container::default() };
    commands::known_ports(catalog, &unconfigured).is_some()
}

/// Whether `port` is open only if some setting moves a known image's server there, although nothing names it.
/// `texts` holds the content of the mounted files, and the container's variables must be resolved. A declared port
/// is no evidence, because no program reads it.
pub fn is_port_assumed(
    catalog: &Catalog,
    container: &Container,
    port: i32,
    texts: &[String],
) -> bool {
    let (image, ports) = (container.image.clone(), container.ports.clone());
    let unconfigured = Container { image, ports, ..Container::default() };
    let Some(defaults) = commands::known_ports(catalog, &unconfigured) else { return false };
    if defaults.contains(&port)
        || commands::is_serving_health_checks(catalog, container, port).is_some()
        || commands::is_port_opened_by_options(catalog, container, port) == Some(true)
    {
        return false;
    }

    let number = port.to_string();
    let switch = catalog.program(&container.image).switch_of(port);
    let words = container.command.iter().chain(&container.args);
    let values = container.env.iter().map(|variable| &variable.value);
    let mut settings = words.chain(values).map(Str::as_str).chain(texts.iter().map(String::as_str));
    !settings.any(|text| {
        contains_number(text, &number) || switch.is_some_and(|word| text.contains(word))
    })
}

fn contains_number(text: &str, number: &str) -> bool {
    text.split(|ch: char| !ch.is_ascii_digit()).any(|digits| digits == number)
}

/// Servers that listen only on the port set by their options. Without such an option, a file or a variable
/// may set the port.
/// Source: docs.gunicorn.org (`bind`), hypercorn.readthedocs.io (`bind`), uvicorn.org (`--port`).
const EXPLICIT_PORT_SERVERS: [&str; 3] = ["gunicorn", "hypercorn", "uvicorn"];

/// Whether the image listens on a port that the manifest does not declare. `None` if unknown, for example
/// with a mounted configuration file, which is not read here.
fn is_image_listening_on(catalog: &Catalog, container: &Container, port: i32) -> Option<bool> {
    let mut names = words_outside_script(container).flat_map(|arg| arg.split_whitespace());
    if names.any(|arg| EXPLICIT_PORT_SERVERS.contains(&arg.rsplit('/').next().unwrap_or(arg))) {
        return has_port_option(container, &["--bind", "--port", "-b"]).then_some(false);
    }
    let image = Container { image: container.image.clone(), ..Container::default() };
    let default_ports = commands::known_ports(catalog, &image).unwrap_or_default();
    let listed = &container.ports;
    // Declaring non-default ports implies that the program is configured to use them.
    let is_overridden = listed.is_empty()
        || listed.iter().any(|declared| !default_ports.contains(&declared.container_port));
    if container.command.is_empty() && default_ports.contains(&port) && !is_overridden {
        return Some(true);
    }
    commands::known_ports(catalog, container).is_some().then_some(false)
}

/// Whether the port number appears in the container's command, arguments or environment.
fn is_port_mentioned(container: &Container, port: i32) -> bool {
    let number = port.to_string();
    let Container { env, env_from, .. } = container;
    let mut words = words_outside_script(container).chain(env.iter().map(|var| &var.value));
    // The contents of `envFrom` sources are not available here.
    !env_from.is_empty() || words.any(|text| contains_number(text, &number))
}

/// Whether `text` is a port or `host:port`.
fn is_port(text: &str) -> bool {
    text.rsplit(':').next().is_some_and(|digits| digits.parse::<u16>().is_ok())
}

/// Whether the container passes a port to one of `options`.
fn has_port_option(container: &Container, options: &[&str]) -> bool {
    let words = words_outside_script(container).flat_map(|arg| arg.split_whitespace());
    let words: Vec<&str> = words.collect();
    let sets_port = |index: usize, word: &str| {
        let mut values = options.iter().filter_map(|option| {
            let rest = word.strip_prefix(option)?;
            if rest.is_empty() { words.get(index + 1).copied() } else { rest.strip_prefix('=') }
        });
        values.any(is_port)
    };
    words.iter().enumerate().any(|(index, word)| sets_port(index, word))
}

/// Whether the container declares a port, or sets one through a common option or `PORT`.
fn declares_any_port(container: &Container) -> bool {
    let Container { env, ports, .. } = container;
    ports.iter().any(|declared| declared.container_port > 0 && declared.protocol != "UDP")
        || has_port_option(container, &["--bind", "--listen", "--port"])
        || env.iter().any(|var| var.name == "PORT" && is_port(&var.value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_override_declared_ports() {
        let minio = ["server", "/data", "--console-address", ":9001"];
        let ping = serde_json::json!({"httpGet": {"path": "/ping", "port": 8080}});
        for (image, args, listed, port, probe, expected) in [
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
                is_listening_on(Catalog::built_in(), &container, port),
                Some(expected),
                "{image} {args:?}"
            );
        }
    }

    #[test]
    fn ports_are_inferred_from_declarations_probes_and_hooks() {
        let probes = serde_json::json!({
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
        for (extra, expected) in rows {
            let mut json = probes.clone();
            let fields = extra.as_object().expect("fields").clone();
            json.as_object_mut().expect("fields").extend(fields);
            let container: Container = serde_json::from_value(json).expect("a container");
            let actual = [80, 8081, 9000, 8080]
                .map(|port| is_listening_on(Catalog::built_in(), &container, port));
            assert_eq!(actual, expected, "{extra}");
        }
    }

    #[test]
    fn container_configuration_can_open_undeclared_ports() {
        let check = |image: &str, listed: i32, port: i32, extra: serde_json::Value| {
            let mut json = serde_json::json!({
                "image": image, "ports": [{"containerPort": listed}],
                "readinessProbe": {"httpGet": {"port": port}},
            });
            let fields = extra.as_object().expect("fields").clone();
            json.as_object_mut().expect("fields").extend(fields);
            is_listening_on(
                Catalog::built_in(),
                &serde_json::from_value(json).expect("a container"),
                port,
            )
        };
        let mounted_at =
            |path: &str| serde_json::json!({"volumeMounts": [{"name": "v", "mountPath": path}]});
        let (rabbit, search) = ("rabbitmq:3.13-management", "elasticsearch:8.14.0");
        let otel = "otel/opentelemetry-collector:0.120.0";
        for (image, listed, port, extra, expected) in [
            ("nginx:1.27", 80, 8080, mounted_at("/etc/nginx/nginx.conf"), None),
            ("nginx:1.27", 80, 8080, serde_json::json!({}), Some(false)),
            ("nginx:1.27", 8080, 80, mounted_at("/etc/nginx/conf.d"), None),
            (rabbit, 5672, 15672, mounted_at("/etc/rabbitmq/conf.d"), Some(true)),
            (rabbit, 5672, 15673, mounted_at("/etc/rabbitmq/conf.d"), None),
            (search, 9300, 9200, mounted_at("/usr/share/elasticsearch/config/a.yml"), Some(true)),
            ("postgres:16", 5433, 5432, serde_json::json!({"args": ["-p", "5433"]}), None),
            (otel, 4317, 13134, mounted_at("/etc/otelcol"), None),
            // Only the health port of this image is known.
            (otel, 4317, 13134, serde_json::json!({}), None),
            ("jaegertracing/all-in-one:1.57", 4317, 16686, serde_json::json!({}), Some(true)),
            ("shop/api", 9102, 8000, serde_json::json!({"args": ["gunicorn", "a:b"]}), None),
            (
                "shop/api",
                9102,
                8000,
                serde_json::json!({"command": ["gunicorn", "-b", ":8080", "a:b"]}),
                Some(false),
            ),
        ] {
            let actual = check(image, listed, port, extra.clone());
            assert_eq!(actual, expected, "{image} {listed} {port} {extra}");
        }
    }

    #[test]
    fn known_images_listen_on_their_catalog_ports() {
        let check = |image: &str, port: i32| {
            let json = serde_json::json!({
                "image": image, "ports": [{"containerPort": 8080}],
                "readinessProbe": {"httpGet": {"port": port}},
            });
            is_listening_on(
                Catalog::built_in(),
                &serde_json::from_value(json).expect("a container"),
                port,
            )
        };
        for (image, port, expected) in [
            ("haproxytech/kubernetes-ingress:3.1", 1042, Some(true)),
            ("haproxytech/kubernetes-ingress:3.1", 1043, None),
            ("ghcr.io/kedacore/keda:2.17.0", 8081, Some(true)),
            ("quay.io/keycloak/keycloak:26.0", 9000, Some(false)),
            ("tomcat:10", 80, Some(false)),
            ("shop/web:1", 8081, None),
            ("shop/web:1", 8080, Some(true)),
        ] {
            assert_eq!(check(image, port), expected, "{image} {port}");
        }
    }
}
