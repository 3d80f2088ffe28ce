//! The health check ports of well-known programs, which probes use and manifests seldom list. Some
//! programs open theirs only when configured to.

use super::server_arguments::words_outside_script;
use crate::Catalog;
use crate::ProgramModel;
use crate::api::Container;
use crate::api::omitted_values::OMITTED_VALUE;
use crate::api::pod_probes::HttpGetAction;
use crate::reference::{parse_tag_version, tag};

const KEYCLOAK_CONFIG_DIR: &str = "/opt/keycloak/conf";
/// The first Keycloak version that serves health checks on management port 9000.
const KEYCLOAK_MANAGEMENT_PORT_SINCE: (u32, u32) = (25, 0);
const KEYCLOAK_HEALTH_SETTINGS: [&str; 2] = ["--health-enabled", "KC_HEALTH_ENABLED"];

/// The settings that keep Keycloak's health checks on the main port. The first does so when set to `false`,
/// and the second when set to `true`. Each can be given as an option or an environment variable.
/// Source: keycloak.org/observability/health, keycloak.org/docs/latest/upgrading (25.0.0).
const KEYCLOAK_MAIN_PORT_SETTINGS: [&[&str]; 2] = [
    &["--http-management-health-enabled", "KC_HTTP_MANAGEMENT_HEALTH_ENABLED"],
    &["--legacy-observability-interface", "KC_LEGACY_OBSERVABILITY_INTERFACE"],
];

/// Whether the container serves health checks on `port`. `None` if it is not the health port of a well-known
/// image.
pub fn is_serving_health_checks(
    catalog: &Catalog,
    container: &Container,
    port: i32,
) -> Option<bool> {
    let program =
        Some(catalog.program(&container.image)).filter(|program| program.has_health_port(port))?;
    let Some(switch) =
        program.health_switch.as_ref().filter(|switch| i32::from(switch.port) == port)
    else {
        return Some(true);
    };
    if !switch.versions.matches_image(&container.image) {
        return Some(switch.otherwise_open);
    }
    let is_enabled =
        |name: &String| setting_value(container, name).is_some_and(|value| value != "false");
    Some(
        may_have_external_config(container, &switch.directory)
            || switch.opened_by.iter().any(is_enabled),
    )
}

/// Options that open the `traefik` entry point on port 8080, which serves ping, the dashboard and metrics.
const TRAEFIK_INTERNAL_OPTIONS: [&str; 4] =
    ["--api.insecure", "--metrics.prometheus", "--ping", "--providers.rest.insecure"];

/// Whether the options of MinIO, NATS or Traefik open `port`. `None` for other programs and ports, or if a
/// file or variable may override the options.
pub fn is_port_opened_by_options(
    catalog: &Catalog,
    container: &Container,
    port: i32,
) -> Option<bool> {
    let has_setting =
        |names: &[&str]| names.iter().any(|option| setting_value(container, option).is_some());
    let uses_model = |model| catalog.program(&container.image).is(model);
    match port {
        9000 if uses_model(ProgramModel::Minio) => {
            let is_moved = has_setting(&["--address", "MINIO_ADDRESS"]);
            (is_minio_server(container) && !is_moved).then_some(true)
        }
        // Without an address, the console listens on a random port.
        9001 if uses_model(ProgramModel::Minio) => {
            let is_moved = has_setting(&["--address", "MINIO_ADDRESS"]);
            let has_console = has_setting(&["--console-address", "MINIO_CONSOLE_ADDRESS"]);
            (is_minio_server(container) && !is_moved && !has_console).then_some(false)
        }
        // Any option replaces the image's default configuration file, which opens this port.
        8222 if uses_model(ProgramModel::Nats) => {
            let first = words_outside_script(container).next()?;
            let is_server = first.starts_with('-') || first.ends_with("nats-server");
            let opens = ["-m", "-ms", "-c", "--http_port", "--https_port", "--config"];
            (is_server && !has_setting(&opens)).then_some(false)
        }
        8080 if uses_model(ProgramModel::Traefik) => traefik_opens_internal_port(container),
        _ => None,
    }
}

/// Whether the container runs the MinIO server with no external configuration.
///
/// Source: minio/minio:cmd/globals.go `GlobalMinioDefaultPort`; min.io/docs/minio/linux/reference/
/// minio-server/minio-server.html (`--console-address`).
fn is_minio_server(container: &Container) -> bool {
    let mut words = words_outside_script(container);
    words.any(|arg| arg.split_whitespace().any(|arg| arg == "server"))
        && !may_have_external_config(container, "/etc")
}

/// Whether the `traefik` entry point listens on port 8080. `None` if a file, variable or option may change
/// the port.
///
/// Source: traefik/traefik:pkg/config/static/static_config.go `SetEffectiveConfiguration`.
fn traefik_opens_internal_port(container: &Container) -> Option<bool> {
    let Container { image, env, .. } = container;
    let has_only_args = words_outside_script(container).count()
        == container.command.len() + container.args.len()
        && !may_have_external_config(container, "/etc/traefik")
        && !env.iter().any(|var| var.name.starts_with("TRAEFIK_"));
    if !has_only_args || parse_tag_version(tag(image)) < (2, 0) {
        return None;
    }
    let words = words_outside_script(container).flat_map(|arg| arg.split_whitespace());
    let words: Vec<String> = words.map(str::to_lowercase).collect();
    let has_prefix = |start: &str| words.iter().any(|arg| arg.starts_with(start));
    let has_variable =
        words.iter().any(|arg| arg.starts_with("--entrypoints") && arg.contains('$'));
    if has_variable || has_prefix("--configfile") || has_prefix("--entrypoints.traefik") {
        return None;
    }
    let is_on = |name: &&str| {
        let enables = |arg: &String| {
            arg.strip_prefix(name).is_some_and(|value| ["", "=true"].contains(&value))
        };
        let is_elsewhere = ["entrypoint", "manualrouting"]
            .iter()
            .any(|option| has_prefix(&format!("{name}.{option}")));
        words.iter().any(enables) && !is_elsewhere
    };
    if TRAEFIK_INTERNAL_OPTIONS.iter().any(is_on) {
        return Some(true);
    }
    (!TRAEFIK_INTERNAL_OPTIONS.iter().any(|option| has_prefix(option))).then_some(false)
}

/// Whether the request is for `/ping` on Traefik's internal port, which is open but has ping disabled.
///
/// Source: doc.traefik.io/traefik/operations/ping.
fn is_traefik_ping_disabled(container: &Container, get: &HttpGetAction) -> bool {
    let mut words = words_outside_script(container);
    get.path == "/ping"
        && container.resolve_port(&get.port) == Some(8080)
        && traefik_opens_internal_port(container) == Some(true)
        && !words.any(|arg| arg.to_lowercase().contains("--ping"))
}

/// Whether a health check targets a Keycloak or Traefik port that does not serve it.
pub(crate) fn health_check_returns_404(
    catalog: &Catalog,
    container: &Container,
    get: &HttpGetAction,
) -> bool {
    let program = catalog.program(&container.image);
    if program.is(ProgramModel::Traefik) && is_traefik_ping_disabled(container, get) {
        return true;
    }
    let port = container.resolve_port(&get.port).unwrap_or_default();
    if !program.is(ProgramModel::Keycloak)
        || !get.path.split('/').any(|segment| segment == "health")
        || program.has_health_port(port)
        || may_have_external_config(container, KEYCLOAK_CONFIG_DIR)
    {
        return false;
    }
    let is_set_to = |names: &[&str], word: &str| {
        names.iter().any(|name| {
            setting_value(container, name).is_some_and(|value| value == word || value.is_empty())
        })
    };
    let has_management_port = parse_tag_version(tag(&container.image))
        >= KEYCLOAK_MANAGEMENT_PORT_SINCE
        && !is_set_to(KEYCLOAK_MAIN_PORT_SETTINGS[0], "false")
        && !is_set_to(KEYCLOAK_MAIN_PORT_SETTINGS[1], "true");
    has_management_port || !is_set_to(&KEYCLOAK_HEALTH_SETTINGS, "true")
}

/// Whether `envFrom` or a mount under `folder` may configure the program. Neither is read here.
fn may_have_external_config(container: &Container, folder: &str) -> bool {
    let mut mounts = container.volume_mounts.iter();
    !container.env_from.is_empty() || mounts.any(|mount| mount.mount_path.starts_with(folder))
}

/// The value of an option (`--name=value` or `--name value`) or environment variable. Empty if the value is
/// unknown.
pub(crate) fn setting_value<'a>(container: &'a Container, name: &str) -> Option<&'a str> {
    if !name.starts_with('-') {
        // If an environment variable is defined more than once, the last definition is used.
        let var = container.env.iter().rev().find(|var| var.name == name)?;
        let is_known =
            var.value_from.is_none() && var.value != OMITTED_VALUE && !var.value.contains("$(");
        return Some(if is_known { var.value.as_str() } else { "" });
    }
    let all = words_outside_script(container);
    let mut words = all.flat_map(|arg| arg.split_whitespace());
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

    fn make_container(image: &str, extra: &Value) -> Container {
        let mut all = json!({"name": "c", "image": image});
        let fields = extra.as_object().expect("fields").clone();
        all.as_object_mut().expect("fields").extend(fields);
        serde_json::from_value(all).expect("a container")
    }

    #[test]
    fn server_options_determine_open_ports() {
        for (image, args, port, open) in [
            ("minio/minio", json!(["server", "/data"]), 9000, Some(true)),
            ("minio/minio", json!(["server", "/data"]), 9001, Some(false)),
            ("minio/minio", json!(["server", "/data", "--console-address", ":9001"]), 9001, None),
            ("nats:2.10", json!(["-js"]), 8222, Some(false)),
            ("nats:2.10", json!(["-js", "-m", "8222"]), 8222, None),
            ("nats:2.10", json!([]), 8222, None),
        ] {
            let found = is_port_opened_by_options(
                Catalog::built_in(),
                &make_container(image, &json!({"args": args})),
                port,
            );
            assert_eq!(found, open, "{image} {args} {port}");
        }
    }

    #[test]
    fn health_ports_open_only_when_enabled() {
        let keycloak = "quay.io/keycloak/keycloak:26.0";
        let otel = "otel/opentelemetry-collector-contrib:0.120.0";
        let enabled = json!({"env": [{"name": "KC_HEALTH_ENABLED", "value": "true"}]});
        let off = json!({"env": [{"name": "KC_HEALTH_ENABLED", "value": "false"}]});
        let other = json!({"env": [{"name": "KC_HEALTH_ENABLED",
            "valueFrom": {"configMapKeyRef": {"name": "m", "key": "k"}}}]});
        let file = json!({"volumeMounts": [{"name": "v", "mountPath": "/etc/otelcol-contrib"}]});
        for (image, extra, port, open) in [
            (keycloak, enabled.clone(), 9000, Some(true)),
            (keycloak, json!({"args": ["start", "--health-enabled=true"]}), 9000, Some(true)),
            (keycloak, json!({"args": ["start", "--metrics-enabled", "true"]}), 9000, Some(true)),
            (keycloak, other, 9000, Some(true)),
            (keycloak, off, 9000, Some(false)),
            (keycloak, json!({}), 9000, Some(false)),
            (keycloak, enabled.clone(), 9001, None),
            ("quay.io/keycloak/keycloak:24.0.5", enabled, 9000, Some(false)),
            (otel, json!({}), 13133, Some(false)),
            (otel, file, 13133, Some(true)),
            (otel, json!({"args": ["--config=/conf/relay.yaml"]}), 13133, Some(true)),
            ("otel/opentelemetry-collector:0.100.0", json!({}), 13133, Some(true)),
            ("ghcr.io/kedacore/keda:2.17.0", json!({}), 8081, Some(true)),
            ("shop/web", json!({}), 8081, None),
        ] {
            assert_eq!(
                is_serving_health_checks(Catalog::built_in(), &make_container(image, &extra), port),
                open,
                "{image} {extra} {port}"
            );
        }
    }

    #[test]
    fn traefik_ping_opens_the_internal_port() {
        for (args, open) in [
            (json!(["--ping", "--entrypoints.web.address=:80"]), Some(true)),
            (json!(["--ping=true", "--ping.entryPoint=web"]), None),
            (json!(["--api.insecure=true"]), Some(true)),
            (json!(["--api.insecure=false"]), None),
            (json!(["--ping", "--entryPoints.traefik.address=:9000"]), None),
            (json!(["--providers.kubernetesingress"]), Some(false)),
        ] {
            let traefik = make_container("traefik:v3.0", &json!({"args": args}));
            assert_eq!(
                is_port_opened_by_options(Catalog::built_in(), &traefik, 8080),
                open,
                "{args}"
            );
            assert_eq!(
                is_port_opened_by_options(Catalog::built_in(), &traefik, 8081),
                None,
                "{args}"
            );
        }
        let other = make_container("nginx", &json!({"args": ["--ping"]}));
        assert_eq!(is_port_opened_by_options(Catalog::built_in(), &other, 8080), None);
    }

    #[test]
    fn traefik_ping_returns_404_unless_enabled() {
        for (args, expected) in [
            (json!(["--api.insecure=true"]), true),
            (json!(["--api.insecure=true", "--ping"]), false),
            (json!(["--api.insecure=true", "--entrypoints.traefik.address=:8080"]), false),
        ] {
            let get = serde_json::from_value(json!({"path": "/ping", "port": 8080}));
            let traefik = make_container("traefik:v3.0", &json!({"args": args}));
            assert_eq!(
                health_check_returns_404(Catalog::built_in(), &traefik, &get.expect("a request")),
                expected,
                "{args}"
            );
        }
    }

    #[test]
    fn minio_listens_on_9000_unless_overridden() {
        for (args, open) in [
            (json!(["server", "/data", "--console-address", ":9001"]), Some(true)),
            (json!(["server", "/data", "--address", ":9100"]), None),
        ] {
            let minio = make_container("minio/minio", &json!({"args": args}));
            assert_eq!(
                is_port_opened_by_options(Catalog::built_in(), &minio, 9000),
                open,
                "{args}"
            );
            assert_eq!(
                is_port_opened_by_options(Catalog::built_in(), &minio, 9001),
                None,
                "{args}"
            );
        }
    }

    #[test]
    fn keycloak_health_returns_404_on_the_main_port() {
        let enabled = json!({"env": [{"name": "KC_HEALTH_ENABLED", "value": "true"}]});
        let together = json!({"args": [
            "start", "--health-enabled=true", "--http-management-health-enabled=false",
        ]});
        for (image, extra, path, port, expected) in [
            ("keycloak/keycloak:26.0", enabled.clone(), "/health/ready", 8080, true),
            ("keycloak/keycloak:26.0", enabled.clone(), "/health/ready", 9000, false),
            ("keycloak/keycloak:26.0", enabled.clone(), "/realms/master", 8080, false),
            ("keycloak/keycloak:26.4", together, "/health/ready", 8080, false),
            ("keycloak/keycloak:24.0", enabled, "/health/ready", 8080, false),
            ("keycloak/keycloak:24.0", json!({}), "/health/ready", 8080, true),
            ("shop/web", json!({}), "/health/ready", 8080, false),
        ] {
            let get = serde_json::from_value(json!({"path": path, "port": port}));
            let get: HttpGetAction = get.expect("a request");
            let found =
                health_check_returns_404(Catalog::built_in(), &make_container(image, &extra), &get);
            assert_eq!(found, expected, "{image} {extra} {path} {port}");
        }
    }
}
