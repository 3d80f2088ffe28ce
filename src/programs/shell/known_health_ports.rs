//! The health check ports of well-known programs, which probes use and manifests seldom list. Some
//! programs open theirs only when configured to.

use crate::Catalog;
use crate::Model;
use crate::api::Container;
use crate::api::pod_env::REDACTED_VALUE;
use crate::api::pod_probes::HttpGetAction;
use crate::reference::{tag, version};

const KEYCLOAK_FILES: &str = "/opt/keycloak/conf";
/// Since this version it answers health checks on a port of their own, 9000.
const KEYCLOAK_APART: (u32, u32) = (25, 0);
const HEALTH: [&str; 2] = ["--health-enabled", "KC_HEALTH_ENABLED"];

/// Settings with which Keycloak answers health checks on its usual port all the same: the first when it is
/// `false`, the second when it is `true`; each as an option and as a variable.
/// Source: keycloak.org/observability/health, keycloak.org/docs/latest/upgrading (25.0.0).
const TOGETHER: [&[&str]; 2] = [
    &["--http-management-health-enabled", "KC_HTTP_MANAGEMENT_HEALTH_ENABLED"],
    &["--legacy-observability-interface", "KC_LEGACY_OBSERVABILITY_INTERFACE"],
];

/// Whether the program of a container answers health checks on `port`; none when that is no port for health
/// checks of a well-known image.
#[must_use]
pub fn answers(catalog: &Catalog, container: &Container, port: i32) -> Option<bool> {
    let program =
        Some(catalog.program(&container.image)).filter(|own| own.has_health_port(port))?;
    let Some(switch) = program.health_switch.as_ref().filter(|own| i32::from(own.port) == port)
    else {
        return Some(true);
    };
    if !switch.versions.has_tag_of(&container.image) {
        return Some(switch.otherwise_open);
    }
    let told = |name: &String| said(container, name).is_some_and(|own| own != "false");
    Some(may_say(container, &switch.directory) || switch.opened_by.iter().any(told))
}

/// Options that open the entry point `traefik` of Traefik, port 8080: there are its ping, its dashboard and
/// its metrics.
const INNER: [&str; 4] =
    ["--api.insecure", "--metrics.prometheus", "--ping", "--providers.rest.insecure"];

/// Whether MinIO, NATS or Traefik listens on a port that its manifest need not list, by its options; none for
/// all other programs and ports, and when a file or a variable may decide it.
#[must_use]
pub fn opens_by_options(catalog: &Catalog, container: &Container, port: i32) -> Option<bool> {
    let is_told = |names: &[&str]| names.iter().any(|own| said(container, own).is_some());
    let is = |model| catalog.program(&container.image).is(model);
    match port {
        9000 if is(Model::Minio) => {
            let is_moved = is_told(&["--address", "MINIO_ADDRESS"]);
            (serves_files(container) && !is_moved).then_some(true)
        }
        // Without an address the console takes any free port.
        9001 if is(Model::Minio) => {
            let is_moved = is_told(&["--address", "MINIO_ADDRESS"]);
            let is_there = is_told(&["--console-address", "MINIO_CONSOLE_ADDRESS"]);
            (serves_files(container) && !is_moved && !is_there).then_some(false)
        }
        // The first option takes the place of the image's own file, which opens it.
        8222 if is(Model::Nats) => {
            let first = container.command.iter().chain(&container.args).next()?;
            let is_server = first.starts_with('-') || first.ends_with("nats-server");
            let opens = ["-m", "-ms", "-c", "--http_port", "--https_port", "--config"];
            (is_server && !is_told(&opens)).then_some(false)
        }
        8080 if is(Model::Traefik) => opens_inner(container),
        _ => None,
    }
}

/// Whether a container runs MinIO's server, and no file or variable tells it more than is read here.
///
/// Source: minio/minio:cmd/globals.go `GlobalMinioDefaultPort`; min.io/docs/minio/linux/reference/
/// minio-server/minio-server.html (`--console-address`).
fn serves_files(container: &Container) -> bool {
    let mut words = container.command.iter().chain(&container.args);
    words.any(|own| own.split_whitespace().any(|own| own == "server"))
        && !may_say(container, "/etc")
}

/// Whether Traefik opens its entry point `traefik` at port 8080; none when a file, a variable or an option
/// may move it.
///
/// Source: traefik/traefik:pkg/config/static/static_config.go `SetEffectiveConfiguration`.
fn opens_inner(container: &Container) -> Option<bool> {
    let Container { image, command, args, env, .. } = container;
    let is_silent = !may_say(container, "/etc/traefik")
        && !env.iter().any(|own| own.name.starts_with("TRAEFIK_"));
    if !is_silent || version(tag(image)) < (2, 0) {
        return None;
    }
    let words = command.iter().chain(args).flat_map(|own| own.split_whitespace());
    let words: Vec<String> = words.map(str::to_lowercase).collect();
    let names = |start: &str| words.iter().any(|own| own.starts_with(start));
    let is_open = words.iter().any(|own| own.starts_with("--entrypoints") && own.contains('$'));
    if is_open || names("--configfile") || names("--entrypoints.traefik") {
        return None;
    }
    let is_on = |name: &&str| {
        let says =
            |own: &String| own.strip_prefix(name).is_some_and(|it| ["", "=true"].contains(&it));
        let is_elsewhere =
            ["entrypoint", "manualrouting"].iter().any(|own| names(&format!("{name}.{own}")));
        words.iter().any(says) && !is_elsewhere
    };
    if INNER.iter().any(is_on) {
        return Some(true);
    }
    (!INNER.iter().any(|own| names(own))).then_some(false)
}

/// Whether Traefik is asked for its ping at its inner port, where it has only other pages.
///
/// Source: doc.traefik.io/traefik/operations/ping.
fn has_no_ping(container: &Container, get: &HttpGetAction) -> bool {
    let mut words = container.command.iter().chain(&container.args);
    get.path == "/ping"
        && container.resolve_port(&get.port) == Some(8080)
        && opens_inner(container) == Some(true)
        && !words.any(|own| own.to_lowercase().contains("--ping"))
}

/// Whether a health check goes to a port of Keycloak or Traefik that does not answer health checks: it gets a 404.
pub(super) fn is_astray(catalog: &Catalog, container: &Container, get: &HttpGetAction) -> bool {
    let program = catalog.program(&container.image);
    if program.is(Model::Traefik) && has_no_ping(container, get) {
        return true;
    }
    let port = container.resolve_port(&get.port).unwrap_or_default();
    if !program.is(Model::Keycloak)
        || !get.path.split('/').any(|own| own == "health")
        || program.has_health_port(port)
        || may_say(container, KEYCLOAK_FILES)
    {
        return false;
    }
    let has = |names: &[&str], word: &str| {
        names
            .iter()
            .any(|name| said(container, name).is_some_and(|own| own == word || own.is_empty()))
    };
    let is_apart = version(tag(&container.image)) >= KEYCLOAK_APART
        && !has(TOGETHER[0], "false")
        && !has(TOGETHER[1], "true");
    is_apart || !has(&HEALTH, "true")
}

/// Whether `envFrom` or a file that is mounted in `folder` may tell a program more: neither is read here.
fn may_say(container: &Container, folder: &str) -> bool {
    let mut mounts = container.volume_mounts.iter();
    !container.env_from.is_empty() || mounts.any(|own| own.mount_path.starts_with(folder))
}

/// What a container is told by an option, `--name=value` or `--name value`, or by a variable; empty when
/// nobody knows the value.
pub(super) fn said<'a>(container: &'a Container, name: &str) -> Option<&'a str> {
    if !name.starts_with('-') {
        // Of two variables with one name the last counts.
        let own = container.env.iter().rev().find(|own| own.name == name)?;
        let is_known =
            own.value_from.is_none() && own.value != REDACTED_VALUE && !own.value.contains("$(");
        return Some(if is_known { own.value.as_str() } else { "" });
    }
    let all = container.command.iter().chain(&container.args);
    let mut words = all.flat_map(|own| own.split_whitespace());
    while let Some(word) = words.next() {
        match word.strip_prefix(name) {
            Some("") => return Some(words.next().unwrap_or_default()),
            Some(rest) if rest.starts_with('=') => return Some(&rest[1..]),
            Some(_) | None => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn container(image: &str, more: &Value) -> Container {
        let mut all = json!({"name": "c", "image": image});
        let fields = more.as_object().expect("fields").clone();
        all.as_object_mut().expect("fields").extend(fields);
        serde_json::from_value(all).expect("a container")
    }

    #[test]
    fn the_options_of_a_server_open_ports_or_leave_them_shut() {
        for (image, args, port, open) in [
            ("minio/minio", json!(["server", "/data"]), 9000, Some(true)),
            ("minio/minio", json!(["server", "/data"]), 9001, Some(false)),
            ("minio/minio", json!(["server", "/data", "--console-address", ":9001"]), 9001, None),
            ("nats:2.10", json!(["-js"]), 8222, Some(false)),
            ("nats:2.10", json!(["-js", "-m", "8222"]), 8222, None),
            ("nats:2.10", json!([]), 8222, None),
        ] {
            let found = opens_by_options(
                Catalog::built_in(),
                &container(image, &json!({"args": args})),
                port,
            );
            assert_eq!(found, open, "{image} {args} {port}");
        }
    }

    #[test]
    fn some_ports_are_opened_when_somebody_says_so() {
        let keycloak = "quay.io/keycloak/keycloak:26.0";
        let otel = "otel/opentelemetry-collector-contrib:0.120.0";
        let on = json!({"env": [{"name": "KC_HEALTH_ENABLED", "value": "true"}]});
        let off = json!({"env": [{"name": "KC_HEALTH_ENABLED", "value": "false"}]});
        let other = json!({"env": [{"name": "KC_HEALTH_ENABLED",
            "valueFrom": {"configMapKeyRef": {"name": "m", "key": "k"}}}]});
        let file = json!({"volumeMounts": [{"name": "v", "mountPath": "/etc/otelcol-contrib"}]});
        for (image, more, port, open) in [
            (keycloak, on.clone(), 9000, Some(true)),
            (keycloak, json!({"args": ["start", "--health-enabled=true"]}), 9000, Some(true)),
            (keycloak, json!({"args": ["start", "--metrics-enabled", "true"]}), 9000, Some(true)),
            (keycloak, other, 9000, Some(true)),
            (keycloak, off, 9000, Some(false)),
            (keycloak, json!({}), 9000, Some(false)),
            (keycloak, on.clone(), 9001, None),
            ("quay.io/keycloak/keycloak:24.0.5", on, 9000, Some(false)),
            (otel, json!({}), 13133, Some(false)),
            (otel, file, 13133, Some(true)),
            (otel, json!({"args": ["--config=/conf/relay.yaml"]}), 13133, Some(true)),
            ("otel/opentelemetry-collector:0.100.0", json!({}), 13133, Some(true)),
            ("ghcr.io/kedacore/keda:2.17.0", json!({}), 8081, Some(true)),
            ("shop/web", json!({}), 8081, None),
        ] {
            assert_eq!(
                answers(Catalog::built_in(), &container(image, &more), port),
                open,
                "{image} {more} {port}"
            );
        }
    }

    #[test]
    fn traefik_opens_its_inner_port_for_its_ping() {
        for (args, open) in [
            (json!(["--ping", "--entrypoints.web.address=:80"]), Some(true)),
            (json!(["--ping=true", "--ping.entryPoint=web"]), None),
            (json!(["--api.insecure=true"]), Some(true)),
            (json!(["--api.insecure=false"]), None),
            (json!(["--ping", "--entryPoints.traefik.address=:9000"]), None),
            (json!(["--providers.kubernetesingress"]), Some(false)),
        ] {
            let own = container("traefik:v3.0", &json!({"args": args}));
            assert_eq!(opens_by_options(Catalog::built_in(), &own, 8080), open, "{args}");
            assert_eq!(opens_by_options(Catalog::built_in(), &own, 8081), None, "{args}");
        }
        let other = container("nginx", &json!({"args": ["--ping"]}));
        assert_eq!(opens_by_options(Catalog::built_in(), &other, 8080), None);
    }

    #[test]
    fn traefik_has_no_ping_until_it_is_told() {
        for (args, astray) in [
            (json!(["--api.insecure=true"]), true),
            (json!(["--api.insecure=true", "--ping"]), false),
            (json!(["--api.insecure=true", "--entrypoints.traefik.address=:8080"]), false),
        ] {
            let get = serde_json::from_value(json!({"path": "/ping", "port": 8080}));
            let own = container("traefik:v3.0", &json!({"args": args}));
            assert_eq!(
                is_astray(Catalog::built_in(), &own, &get.expect("a request")),
                astray,
                "{args}"
            );
        }
    }

    #[test]
    fn minio_answers_where_nobody_moves_it() {
        for (args, open) in [
            (json!(["server", "/data", "--console-address", ":9001"]), Some(true)),
            (json!(["server", "/data", "--address", ":9100"]), None),
        ] {
            let own = container("minio/minio", &json!({"args": args}));
            assert_eq!(opens_by_options(Catalog::built_in(), &own, 9000), open, "{args}");
            assert_eq!(opens_by_options(Catalog::built_in(), &own, 9001), None, "{args}");
        }
    }

    #[test]
    fn keycloak_says_nothing_of_its_health_at_its_usual_port() {
        let on = json!({"env": [{"name": "KC_HEALTH_ENABLED", "value": "true"}]});
        let together = json!({"args": [
            "start", "--health-enabled=true", "--http-management-health-enabled=false",
        ]});
        for (image, more, path, port, astray) in [
            ("keycloak/keycloak:26.0", on.clone(), "/health/ready", 8080, true),
            ("keycloak/keycloak:26.0", on.clone(), "/health/ready", 9000, false),
            ("keycloak/keycloak:26.0", on.clone(), "/realms/master", 8080, false),
            ("keycloak/keycloak:26.4", together, "/health/ready", 8080, false),
            ("keycloak/keycloak:24.0", on, "/health/ready", 8080, false),
            ("keycloak/keycloak:24.0", json!({}), "/health/ready", 8080, true),
            ("shop/web", json!({}), "/health/ready", 8080, false),
        ] {
            let get = serde_json::from_value(json!({"path": path, "port": port}));
            let get: HttpGetAction = get.expect("a request");
            let found = is_astray(Catalog::built_in(), &container(image, &more), &get);
            assert_eq!(found, astray, "{image} {more} {path} {port}");
        }
    }
}
