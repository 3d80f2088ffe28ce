//! The Service environment variables of a container's namespace: `DB_SERVICE_HOST`, `DB_PORT` …
//!
//! Variables are computed on demand: a thousand Services add ten thousand variables to each container, and a
//! program reads only one or two.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/envvars/envvars.go `FromServices`.

use std::sync::Arc;

use prova_shell::grammar::is_name_char;

use crate::api::service::{ServicePort, ServiceSpec};
use crate::api::{Container, Service};

/// Looks up, by name, a Service whose variables are injected into the container.
pub type ServiceLinks<'s> = &'s dyn Fn(&str) -> Option<Arc<Service>>;

/// Substrings that follow the Service name in a variable name.
const NAME_MARKERS: [&str; 2] = ["_PORT", "_SERVICE_"];

pub(super) fn may_be_service_variable(variable: &str) -> bool {
    NAME_MARKERS.iter().any(|marker| variable.contains(marker))
}

/// The possible Service variable names in a container's command and environment values.
pub(super) fn referenced_variables(container: &Container) -> impl Iterator<Item = &str> {
    let values = container.env.iter().map(|var| var.value.as_str());
    let words = container.command.iter().chain(&container.args).map(|arg| arg.as_str());
    let texts = words.chain(values).filter(|text| may_be_service_variable(text));
    texts
        .flat_map(|text| text.split(|ch| !is_name_char(ch)))
        .filter(|name| may_be_service_variable(name))
}

/// The value of a Service environment variable.
///
/// Simplified: if two Services define the same variable (`db` and `db-service`), the shorter name wins. In a
/// real cluster the result is random.
pub(super) fn lookup_variable(links: ServiceLinks<'_>, variable: &str) -> Option<String> {
    let parts = variable.match_indices('_').map(|(index, _)| variable.split_at(index));
    let mut parts =
        parts.filter(|(_, rest)| NAME_MARKERS.iter().any(|marker| rest.starts_with(marker)));
    parts.find_map(|(first, rest)| {
        let name = first.trim_start_matches('_').to_ascii_lowercase().replace('_', "-");
        let service = links(&name)?;
        (to_env_var_name(&service.metadata.name) == first)
            .then(|| value_for_suffix(&service.spec, rest))?
    })
}

/// The names and values of a Service's environment variables.
pub(super) fn service_env_variables(service: &Service) -> Vec<(String, String)> {
    let mut suffixes = ["_SERVICE_HOST", "_SERVICE_PORT", "_PORT"].map(str::to_owned).to_vec();
    for port in &service.spec.ports {
        let protocol = if port.protocol.is_empty() { "TCP" } else { port.protocol.as_str() };
        suffixes.push(format!("_SERVICE_PORT_{}", to_env_var_name(&port.name)));
        let port_suffix = |suffix: &str| format!("_PORT_{}_{protocol}{suffix}", port.port);
        suffixes.extend(["", "_PROTO", "_PORT", "_ADDR"].map(port_suffix));
    }
    let name = to_env_var_name(&service.metadata.name);
    suffixes
        .iter()
        .filter_map(|suffix| {
            Some((format!("{name}{suffix}"), value_for_suffix(&service.spec, suffix)?))
        })
        .collect()
}

/// Converts a Service or port name such as `my-db` to `MY_DB`.
fn to_env_var_name(name: &str) -> String {
    let upper = name.to_ascii_uppercase().replace(['-', '.'], "_");
    if upper.starts_with(|ch: char| ch.is_ascii_digit()) { format!("_{upper}") } else { upper }
}

/// The value of the Service variable with the given suffix, such as `_PORT_80_TCP`.
fn value_for_suffix(spec: &ServiceSpec, suffix: &str) -> Option<String> {
    let host = spec.cluster_ip.as_str();
    let protocol = |port: &ServicePort| {
        if port.protocol.is_empty() { "tcp".to_owned() } else { port.protocol.to_ascii_lowercase() }
    };
    let url = |port: &ServicePort| {
        let host = if host.contains(':') { format!("[{host}]") } else { host.to_owned() };
        format!("{}://{host}:{}", protocol(port), port.port)
    };
    let first = spec.ports.first()?;
    match suffix {
        "_SERVICE_HOST" => return Some(host.to_owned()),
        "_SERVICE_PORT" => return Some(first.port.to_string()),
        "_PORT" => return Some(url(first)),
        _ => {}
    }
    if let Some(name) = suffix.strip_prefix("_SERVICE_PORT_") {
        let mut ports = spec.ports.iter().filter(|port| !port.name.is_empty());
        return ports
            .find(|port| to_env_var_name(&port.name) == name)
            .map(|port| port.port.to_string());
    }
    let suffix = suffix.strip_prefix("_PORT_")?;
    spec.ports.iter().find_map(|port| {
        let prefix = format!("{}_{}", port.port, protocol(port).to_ascii_uppercase());
        match suffix.strip_prefix(&prefix)? {
            "" => Some(url(port)),
            "_PROTO" => Some(protocol(port)),
            "_PORT" => Some(port.port.to_string()),
            "_ADDR" => Some(host.to_owned()),
            _ => None,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn service_defines_docker_link_and_kubernetes_variables() {
        let service = |name: &str| {
            let json = serde_json::json!({"metadata": {"name": name}, "spec": {
                "clusterIP": "10.96.0.9",
                "ports": [{"name": "sql", "port": 5432}, {"name": "http-x", "port": 80, "protocol": "UDP"}],
            }});
            serde_json::from_value::<Service>(json).expect("a Service")
        };
        let links = |name: &str| {
            ["my-db", "my-db-service"].contains(&name).then(|| Arc::new(service(name)))
        };
        for (variable, expected) in [
            ("MY_DB_SERVICE_HOST", Some("10.96.0.9")),
            ("MY_DB_SERVICE_PORT", Some("5432")),
            ("MY_DB_SERVICE_PORT_SQL", Some("5432")),
            ("MY_DB_SERVICE_PORT_HTTP_X", Some("80")),
            ("MY_DB_PORT", Some("tcp://10.96.0.9:5432")),
            ("MY_DB_PORT_5432_TCP", Some("tcp://10.96.0.9:5432")),
            ("MY_DB_PORT_5432_TCP_ADDR", Some("10.96.0.9")),
            ("MY_DB_PORT_80_UDP_PORT", Some("80")),
            ("MY_DB_PORT_80_UDP_PROTO", Some("udp")),
            ("MY_DB_SERVICE_SERVICE_HOST", Some("10.96.0.9")),
            ("MY_DB_PORT_80_TCP", None),
            ("MY_DB_PORTS", None),
            ("my_db_PORT", None),
            ("DB_PORT", None),
            ("MY_DB_HOST", None),
        ] {
            assert_eq!(lookup_variable(&links, variable).as_deref(), expected, "{variable}");
        }
    }
}
