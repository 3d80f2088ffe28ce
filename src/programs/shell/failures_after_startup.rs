//! Programs that start but fail at their work: their database is unreachable, or they fail by
//! design.

use crate::Catalog;
use crate::Model;
use crate::api::Container;
use crate::api::pod_env::REDACTED_VALUE;
use crate::api::pod_probes::Probe;
use crate::catalog_rule_types::Dependency;
use crate::kernel::Span;
use crate::probe_outcome::ProbeOutcome;
use crate::word_list::Names as _;

use super::contacted_hosts::{Asked, of_url};
use super::{Behavior, End, Need, ServiceLookup, exits_without_command};

/// How long a program tries to reach its database before it ends.
const TRIES: Span = Span::secs(20);
/// So long Kubernetes' own example of an illness is well.
/// Source: kubernetes/kubernetes:test/images/agnhost/liveness/server.go.
const WELL: Span = Span::secs(10);

/// Whether the database that the program of a container is told to use surely does not answer.
fn is_alone(container: &Container, server: &Dependency, sight: ServiceLookup<'_>) -> bool {
    let value = |name: &str| {
        let mut env = container.env.iter().rev();
        env.find(|own| own.name == name && !(own.value.is_empty() && own.value_from.is_none()))
    };
    let is_spared =
        |(name, word): &(String, String)| value(name).is_some_and(|own| own.value == *word);
    if server.unless.iter().any(is_spared) {
        return false;
    }
    let told = server.variables.iter().find_map(|name| value(name));
    // A mounted file or a whole ConfigMap may say it, too; the token that every pod has does not.
    let mut mounts = container.volume_mounts.iter().map(|own| own.mount_path.as_str());
    let is_data = |own: &str| {
        own.starts_with("/var/run/secrets/") || server.data_mounts.has(own.trim_end_matches('/'))
    };
    if told.is_none() && (!container.env_from.is_empty() || mounts.any(|own| !is_data(own))) {
        return false;
    }
    let told = told.map_or(server.host.as_str(), |own| own.value.as_str());
    if told.is_empty() || told == REDACTED_VALUE || told.contains("$(") {
        return false;
    }
    // If the port is told by a value that is unknown (0), only the name is looked up.
    let moved = value(&server.port_variable).map(|own| own.value.parse::<i32>().unwrap_or(0));
    let usual = moved.unwrap_or(server.port.into());
    let place = told.trim_matches(['[', ']', '"', '\'']);
    let place = place.split_once("://").map_or(place, |(_, rest)| rest);
    let place = place.split(['/', '?']).next().unwrap_or_default();
    let place = place.rsplit('@').next().unwrap_or_default();
    let port = if place.contains(':') { String::new() } else { format!(":{usual}") };
    match of_url(&format!("tcp://{place}{port}")) {
        Asked::Known(need) if usual == 0 => {
            sight(&Need { port: None, answers: false, ..need }) == Some(false)
        }
        Asked::Known(need) => sight(&need) == Some(false),
        Asked::Other => false,
    }
}

/// What becomes of a program that ends when it does not find its database.
pub(super) fn gives_up(
    catalog: &Catalog,
    container: &Container,
    sight: ServiceLookup<'_>,
) -> Option<Behavior> {
    let server = catalog.program(&container.image).depends_on.as_ref()?;
    let code = server.exit_code?.into();
    is_alone(container, server, sight)
        .then(|| exits_without_command::course(End::Exits(TRIES, code), true))
}

/// The bad answer that a program gives which has run for so long; none when it is good, or nobody can
/// tell.
#[must_use]
pub fn falters(
    catalog: &Catalog,
    (container, age): (&Container, Span),
    probe: &Probe,
    sight: ServiceLookup<'_>,
) -> Option<ProbeOutcome> {
    let get = probe.http_get.as_ref().filter(|own| own.host.is_empty())?;
    let program = catalog.program(&container.image);
    let mut words = container.command.iter().chain(&container.args);
    let is_ill = program.is(Model::Liveness)
        || program.is(Model::Agnhost) && words.any(|own| own == "liveness");
    if is_ill {
        return (age > WELL).then_some(ProbeOutcome::Unhealthy);
    }
    let server = program.depends_on.as_ref().filter(|own| own.exit_code.is_none())?;
    // Files are there without a database.
    let is_page = !get.path.contains('.') || get.path.contains(".php");
    let is_own = container.command.is_empty();
    (is_own && is_page && is_alone(container, server, sight)).then_some(ProbeOutcome::Unhealthy)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_without_their_database_do_not_work() {
        let rows = [
            ("wordpress:6", "WORDPRESS_DB_HOST", "db:3306", "/", true),
            ("wordpress:6", "WORDPRESS_DB_HOST", "db.example.com", "/", false),
            ("wordpress:6", "WORDPRESS_DB_HOST", "db", "/readme.html", false),
            ("docker.elastic.co/kibana/kibana:8.14.0", "A", "", "/api/status", true),
            ("kibana:7.17.0", "ELASTICSEARCH_HOSTS", "[\"http://es:9200\"]", "/", true),
            ("nginx", "WORDPRESS_DB_HOST", "db", "/", false),
        ];
        for (image, variable, value, path, falters_at) in rows {
            let json = serde_json::json!({"image": image, "env": [{"name": variable, "value": value}], "volumeMounts": [{"name": "t", "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}]});
            let container: Container = serde_json::from_value(json).expect("a container");
            let probe = serde_json::json!({"httpGet": {"path": path, "port": 80}});
            let probe: Probe = serde_json::from_value(probe).expect("a probe");
            let found = |there: bool| {
                falters(Catalog::built_in(), (&container, WELL), &probe, &|_| Some(there))
            };
            assert_eq!(found(false).is_some(), falters_at, "{image} {value} {path}");
            assert_eq!(found(true), None, "{image} {value} {path}");
        }
    }

    #[test]
    fn some_programs_end_without_their_database() {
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
            let variables = env.split(' ').filter_map(|own| own.split_once('='));
            let variables: Vec<serde_json::Value> = variables
                .map(|(name, value)| serde_json::json!({"name": name, "value": value}))
                .collect();
            let json =
                serde_json::json!({"image": image, "env": variables, "volumeMounts": mounts});
            let container: Container = serde_json::from_value(json).expect("a container");
            let found =
                gives_up(Catalog::built_in(), &container, &|_| Some(false)).map(|own| own.end);
            assert_eq!(found, code.map(|code| End::Exits(TRIES, code)), "{image} {env} {mounts}");
            assert!(
                gives_up(Catalog::built_in(), &container, &|_| Some(true)).is_none(),
                "{image} {env}"
            );
        }
    }

    #[test]
    fn a_proxy_ends_when_it_does_not_find_the_name_that_it_has_built_in() {
        let json = serde_json::json!({"image": "gcr.io/google-samples/hello-frontend:1.0"});
        let container: Container = serde_json::from_value(json).expect("a container");
        // The Service is there, and nobody answers yet.
        let named = |need: &Need| Some(need.service == "hello" && !need.answers);
        assert_eq!(gives_up(Catalog::built_in(), &container, &named), None);
        assert!(gives_up(Catalog::built_in(), &container, &|_| Some(false)).is_some());
    }

    #[test]
    fn an_example_of_an_illness_falls_ill() {
        let json = serde_json::json!({
            "image": "registry.k8s.io/e2e-test-images/agnhost:2.40", "args": ["liveness"],
        });
        let container: Container = serde_json::from_value(json).expect("a container");
        let probe = serde_json::json!({"httpGet": {"path": "/healthz", "port": 8080}});
        let probe: Probe = serde_json::from_value(probe).expect("a probe");
        let after = |age: Span| falters(Catalog::built_in(), (&container, age), &probe, &|_| None);
        assert_eq!((after(WELL), after(WELL * 2)), (None, Some(ProbeOutcome::Unhealthy)));
    }
}
