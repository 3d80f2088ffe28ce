//! Programs that fail after startup, because their database is unreachable or by design.

use crate::Catalog;
use crate::ProgramModel;
use crate::addresses::Address;
use crate::api::Container;
use crate::api::omitted_values::OMITTED_VALUE;
use crate::api::pod_probes::Probe;
use crate::catalog_rule_types::Dependency;
use crate::crash::{Crash, CrashKind, CrashReason};
use crate::kernel::Span;
use crate::probe_outcome::ProbeOutcome;
use crate::word_list::ContainsName as _;

use crate::commands::contacted_hosts::classify_host;
use crate::commands::{ServiceDependency, ServiceLookup};

/// How long a program keeps trying to connect to its database before it exits.
const CONNECT_TIMEOUT: Span = Span::secs(20);
/// How long the Kubernetes liveness example reports healthy.
/// Source: kubernetes/kubernetes:test/images/agnhost/liveness/server.go.
const LIVENESS_HEALTHY_PERIOD: Span = Span::secs(10);

/// Names the container's configured database, if it is known to be unreachable.
fn unreachable_dependency(
    container: &Container,
    server: &Dependency,
    lookup: ServiceLookup<'_>,
) -> Option<CrashReason> {
    let value = |name: &str| {
        let mut env = container.env.iter().rev();
        env.find(|var| var.name == name && !(var.value.is_empty() && var.value_from.is_none()))
    };
    let is_exempt =
        |(name, word): &(String, String)| value(name).is_some_and(|var| var.value == *word);
    if server.unless.iter().any(is_exempt) {
        return None;
    }
    let host = server.variables.iter().find_map(|name| value(name));
    // `envFrom` or a mounted file (other than the service account token) may also set the host.
    let mut mounts = container.volume_mounts.iter().map(|mount| mount.mount_path.as_str());
    let is_data = |path: &str| {
        path.starts_with("/var/run/secrets/") || server.data_mounts.has(path.trim_end_matches('/'))
    };
    if host.is_none() && (!container.env_from.is_empty() || mounts.any(|path| !is_data(path))) {
        return None;
    }
    let source = host.map(|var| var.name.as_str()).or(server.variables.first().map(String::as_str));
    let host = host.map_or(server.host.as_str(), |var| var.value.as_str());
    if host.is_empty() || host == OMITTED_VALUE || host.contains("$(") {
        return None;
    }
    // If the port is unknown (0), only check that the name resolves.
    let custom_port = value(&server.port_variable).map(|var| var.value.parse::<i32>().unwrap_or(0));
    let default_port = custom_port.unwrap_or(server.port.into());
    let Address { host, port, .. } = Address::parse(host.trim_matches(['[', ']', '"', '\'']));
    // Of a JSON list, the first item keeps its closing quote.
    let (host, port) = (host.trim_end_matches('"'), port.map(|port| port.trim_end_matches('"')));
    let answers = default_port != 0;
    let number = port.map_or(Some(default_port), |port| port.parse().ok()).filter(|_| answers);
    let need = classify_host(host, number, answers).or_else(|| {
        // Only the cluster knows whether the `dev` of `db.dev` is a namespace.
        let service = (host.matches('.').count() == 1).then(|| host.to_owned())?;
        Some(ServiceDependency { pod: None, service, namespace: None, port: number, answers })
    })?;
    let port = port.map(str::to_owned).or(number.map(|number| number.to_string()));
    let address = port.map_or(host.to_owned(), |port| format!("{host}:{port}"));
    (lookup(&need) == Some(false)).then(|| {
        CrashKind::UnreachableServer.about(address).with_value(source.unwrap_or(&container.image))
    })
}

/// The crash of a program that exits when its database is unreachable.
pub(crate) fn dependency_failure(
    catalog: &Catalog,
    container: &Container,
    lookup: ServiceLookup<'_>,
) -> Option<Crash> {
    let server = catalog.program(&container.image).depends_on.as_ref()?;
    let code = server.exit_code?.into();
    Some(unreachable_dependency(container, server, lookup)?.exits(code, CONNECT_TIMEOUT))
}

/// The probe failure of a program that has run for `age`. `None` if the probe succeeds or the result is
/// unknown.
pub fn runtime_probe_failure(
    catalog: &Catalog,
    (container, age): (&Container, Span),
    probe: &Probe,
    lookup: ServiceLookup<'_>,
) -> Option<ProbeOutcome> {
    let get = probe.http_get.as_ref().filter(|get| get.host.is_empty())?;
    let program = catalog.program(&container.image);
    let mut words = container.command.iter().chain(&container.args);
    let is_liveness_example = program.is(ProgramModel::Liveness)
        || program.is(ProgramModel::Agnhost) && words.any(|arg| arg == "liveness");
    if is_liveness_example {
        return (age > LIVENESS_HEALTHY_PERIOD).then_some(ProbeOutcome::Unhealthy);
    }
    let server = program.depends_on.as_ref().filter(|server| server.exit_code.is_none())?;
    // Static files are served without a database.
    let is_page = !get.path.contains('.') || get.path.contains(".php");
    let is_default = container.command.is_empty();
    (is_default && is_page && unreachable_dependency(container, server, lookup).is_some())
        .then_some(ProbeOutcome::Unhealthy)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probes_fail_when_the_database_is_unreachable() {
        let rows = [
            ("wordpress:6", "WORDPRESS_DB_HOST", "db:3306", "/", true),
            ("wordpress:6", "WORDPRESS_DB_HOST", "db.example.com", "/", false),
            ("wordpress:6", "WORDPRESS_DB_HOST", "db", "/readme.html", false),
            ("docker.elastic.co/kibana/kibana:8.14.0", "A", "", "/api/status", true),
            ("kibana:7.17.0", "ELASTICSEARCH_HOSTS", "[\"http://es:9200\"]", "/", true),
            ("nginx", "WORDPRESS_DB_HOST", "db", "/", false),
        ];
        for (image, variable, value, path, fails) in rows {
            let json = serde_json::json!({"image": image, "env": [{"name": variable, "value": value}], "volumeMounts": [{"name": "t", "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}]});
            let container: Container = serde_json::from_value(json).expect("a container");
            let probe = serde_json::json!({"httpGet": {"path": path, "port": 80}});
            let probe: Probe = serde_json::from_value(probe).expect("a probe");
            let outcome = |reachable: bool| {
                runtime_probe_failure(
                    Catalog::built_in(),
                    (&container, LIVENESS_HEALTHY_PERIOD),
                    &probe,
                    &|_| Some(reachable),
                )
            };
            assert_eq!(outcome(false).is_some(), fails, "{image} {value} {path}");
            assert_eq!(outcome(true), None, "{image} {value} {path}");
        }
    }

    #[test]
    fn programs_exit_when_the_database_is_unreachable() {
        let volume = serde_json::json!([{"name": "d", "mountPath": "/var/lib/odoo"}]);
        let file = serde_json::json!([{"name": "d", "mountPath": "/etc/odoo"}]);
        let none = serde_json::json!([]);
        for (image, env, mounts, code) in [
            ("ghost:5", "database__connection__host=db", &none, Some(2)),
            ("ghost:5", "database__connection__host=db.example.com", &none, None),
            ("ghost:5", "database__client=sqlite3 database__connection__host=db", &none, None),
            ("ghost:5", "A=b", &none, None),
            ("odoo:18", "HOST=postgres", &none, Some(1)),
            ("odoo:18", "A=b", &volume, Some(1)),
            ("odoo:18", "A=b", &file, None),
        ] {
            let variables = env.split(' ').filter_map(|var| var.split_once('='));
            let variables: Vec<serde_json::Value> = variables
                .map(|(name, value)| serde_json::json!({"name": name, "value": value}))
                .collect();
            let json =
                serde_json::json!({"image": image, "env": variables, "volumeMounts": mounts});
            let container: Container = serde_json::from_value(json).expect("a container");
            let found = dependency_failure(Catalog::built_in(), &container, &|_| Some(false))
                .map(|crash| (crash.after, crash.code));
            assert_eq!(found, code.map(|code| (CONNECT_TIMEOUT, code)), "{image} {env} {mounts}");
            assert!(
                dependency_failure(Catalog::built_in(), &container, &|_| Some(true)).is_none(),
                "{image} {env}"
            );
        }
    }

    #[test]
    fn proxy_exits_when_its_built_in_upstream_does_not_resolve() {
        let json = serde_json::json!({"image": "gcr.io/google-samples/hello-frontend:1.0"});
        let container: Container = serde_json::from_value(json).expect("a container");
        // The Service exists, but no backend responds yet.
        let dns_only = |need: &ServiceDependency| Some(need.service == "hello" && !need.answers);
        assert_eq!(dependency_failure(Catalog::built_in(), &container, &dns_only), None);
        assert!(dependency_failure(Catalog::built_in(), &container, &|_| Some(false)).is_some());
    }

    #[test]
    fn agnhost_liveness_probe_fails_after_healthy_period() {
        let json = serde_json::json!({
            "image": "registry.k8s.io/e2e-test-images/agnhost:2.40", "args": ["liveness"],
        });
        let container: Container = serde_json::from_value(json).expect("a container");
        let probe = serde_json::json!({"httpGet": {"path": "/healthz", "port": 8080}});
        let probe: Probe = serde_json::from_value(probe).expect("a probe");
        let after = |age: Span| {
            runtime_probe_failure(Catalog::built_in(), (&container, age), &probe, &|_| None)
        };
        assert_eq!(
            (after(LIVENESS_HEALTHY_PERIOD), after(LIVENESS_HEALTHY_PERIOD * 2)),
            (None, Some(ProbeOutcome::Unhealthy))
        );
    }
}
