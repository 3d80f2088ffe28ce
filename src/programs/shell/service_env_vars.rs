//! The Service environment variables of a container's namespace: `DB_SERVICE_HOST`, `DB_PORT` …
//!
//! Each is made only when somebody asks for its name: a namespace with a thousand Services brings ten
//! thousand of them into each of its containers, and a program reads one or two.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/envvars/envvars.go `FromServices`.

use std::sync::Arc;

use crate::api::service::{ServicePort, ServiceSpec};
use crate::api::{Container, Service};

use super::lexer::is_name;

/// Finds a Service by its name, if a container gets the variables of that Service.
pub type Links<'s> = &'s dyn Fn(&str) -> Option<Arc<Service>>;

/// What follows the name of the Service in the name of a variable.
const MARKS: [&str; 2] = ["_PORT", "_SERVICE_"];

/// Whether a Service may have brought a variable.
pub(super) fn may_be_one(variable: &str) -> bool {
    MARKS.iter().any(|own| variable.contains(own))
}

/// All names in a container's command and variables that may be those of such variables.
pub(super) fn named(container: &Container) -> impl Iterator<Item = &str> {
    let values = container.env.iter().map(|own| own.value.as_str());
    let words = container.command.iter().chain(&container.args).map(|own| own.as_str());
    let texts = words.chain(values).filter(|text| may_be_one(text));
    texts.flat_map(|text| text.split(|letter| !is_name(letter))).filter(|own| may_be_one(own))
}

/// The value of a variable that a Service has brought.
///
/// Simplified: where two Services bring the same variable, as `db` and `db-service` do, chance decides
/// in reality; here it is the Service with the shorter name.
pub(super) fn value(links: Links<'_>, variable: &str) -> Option<String> {
    let parts = variable.match_indices('_').map(|(place, _)| variable.split_at(place));
    let mut parts = parts.filter(|(_, rest)| MARKS.iter().any(|own| rest.starts_with(own)));
    parts.find_map(|(first, rest)| {
        let name = first.trim_start_matches('_').to_ascii_lowercase().replace('_', "-");
        let service = links(&name)?;
        (in_capitals(&service.metadata.name) == first).then(|| told(&service.spec, rest))?
    })
}

/// Every variable that a Service brings, with its value.
pub(super) fn variables(service: &Service) -> Vec<(String, String)> {
    let mut ends = ["_SERVICE_HOST", "_SERVICE_PORT", "_PORT"].map(str::to_owned).to_vec();
    for port in &service.spec.ports {
        let protocol = if port.protocol.is_empty() { "TCP" } else { port.protocol.as_str() };
        ends.push(format!("_SERVICE_PORT_{}", in_capitals(&port.name)));
        let of_port = |end: &str| format!("_PORT_{}_{protocol}{end}", port.port);
        ends.extend(["", "_PROTO", "_PORT", "_ADDR"].map(of_port));
    }
    let name = in_capitals(&service.metadata.name);
    ends.iter()
        .filter_map(|end| Some((format!("{name}{end}"), told(&service.spec, end)?)))
        .collect()
}

/// The name of a Service or a port as it stands in that of a variable: `MY_DB` for `my-db`.
fn in_capitals(name: &str) -> String {
    let own = name.to_ascii_uppercase().replace(['-', '.'], "_");
    if own.starts_with(|letter: char| letter.is_ascii_digit()) { format!("_{own}") } else { own }
}

/// The value of the variable whose name is that of the Service and `end`, such as `_PORT_80_TCP`.
fn told(spec: &ServiceSpec, end: &str) -> Option<String> {
    let host = spec.cluster_ip.as_str();
    let protocol = |port: &ServicePort| {
        if port.protocol.is_empty() { "tcp".to_owned() } else { port.protocol.to_ascii_lowercase() }
    };
    let url = |port: &ServicePort| {
        let host = if host.contains(':') { format!("[{host}]") } else { host.to_owned() };
        format!("{}://{host}:{}", protocol(port), port.port)
    };
    let first = spec.ports.first()?;
    match end {
        "_SERVICE_HOST" => return Some(host.to_owned()),
        "_SERVICE_PORT" => return Some(first.port.to_string()),
        "_PORT" => return Some(url(first)),
        _ => {}
    }
    if let Some(name) = end.strip_prefix("_SERVICE_PORT_") {
        let mut ports = spec.ports.iter().filter(|own| !own.name.is_empty());
        return ports.find(|own| in_capitals(&own.name) == name).map(|own| own.port.to_string());
    }
    let end = end.strip_prefix("_PORT_")?;
    spec.ports.iter().find_map(|port| {
        let own = format!("{}_{}", port.port, protocol(port).to_ascii_uppercase());
        match end.strip_prefix(&own)? {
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
    fn services_bring_the_variables_of_docker_and_of_kubernetes() {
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
        for (variable, value_told) in [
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
            assert_eq!(value(&links, variable).as_deref(), value_told, "{variable}");
        }
    }
}
