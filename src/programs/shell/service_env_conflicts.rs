//! Programs that exit because a Service environment variable collides with one of their settings:
//! with a Service `kafka`, every container has `KAFKA_PORT=tcp://10.96.0.9:9092`, where Kafka
//! expects a number. `enableServiceLinks: false` in the pod's `spec` prevents it.

use std::sync::LazyLock;

use crate::Program;
use crate::catalog_rule_types::ServiceConflict;
use crate::word_list::Names as _;

use super::container_filesystem::Inside;
use super::program_argument_checks::Told;
use super::service_env_vars;

/// The conflict of `celery flower`, which people put into their own images.
/// Source: mher/flower issues 738, 948.
static CELERY: LazyLock<ServiceConflict> = LazyLock::new(|| ServiceConflict {
    variable: "FLOWER_PORT".to_owned(),
    executables: vec!["celery".to_owned()],
    only_by_command: true,
    when: vec!["flower".to_owned()],
    exit_code: 1,
    ..ServiceConflict::default()
});

fn conflicts(program: &Program) -> impl Iterator<Item = &ServiceConflict> {
    program.service_conflicts.iter().chain([&*CELERY])
}

/// The variables of Services that decide how a program ends.
pub(super) fn variables(program: &Program) -> impl Iterator<Item = &str> {
    let conditions = program.requires.iter().flat_map(|own| &own.when);
    let conditions = conditions.filter(|own| service_env_vars::may_be_one(own));
    conflicts(program).map(|own| &own.variable).chain(conditions).map(String::as_str)
}

/// The exit code of a program that takes the address of a Service for a setting of its own; none when it
/// does not end because of that.
pub(super) fn ended(inside: Inside<'_>, told: &Told<'_>) -> Option<i32> {
    let found = conflicts(inside.program()).find(|own| own.strikes(&inside.container.image, told));
    found.map(|own| own.exit_code.into())
}

impl ServiceConflict {
    fn strikes(&self, image: &str, told: &Told<'_>) -> bool {
        let value = told.variables.get(&self.variable).and_then(|own| own.as_deref());
        let is_bad =
            value.is_some_and(|own| own.contains("://") || self.any_value && !own.is_empty());
        is_bad
            && self.versions.has_tag_of(image)
            && self.runs(told)
            && told.meets((&self.when, &self.unless))
    }

    /// Whether it is this program that runs.
    fn runs(&self, told: &Told<'_>) -> bool {
        let first = told.words.first().map(|own| own.as_deref().unwrap_or_default());
        let is_it = |own: &str| self.executables.has(own.rsplit('/').next().unwrap_or(own));
        match (told.name, first) {
            (Some(name), _) => is_it(name),
            (None, None) => !self.only_by_command,
            (None, Some(first)) => is_it(first) || !self.only_by_command && first.starts_with('-'),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::aliases::shell::{End, course_among};
    use crate::api::{ObjectMeta, PodSpec, Service};
    use crate::container_index::ContainerIndex;
    use crate::shell::tests::ends;

    /// How a container ends beside a Service.
    fn ends_beside(service: &str, image: &str, told: [&str; 3]) -> Option<i32> {
        let json = serde_json::json!({
            "metadata": {"name": service}, "spec": {"clusterIP": "10.96.0.9", "ports": [{"port": 80}]},
        });
        let known: Arc<Service> = Arc::new(serde_json::from_value(json).expect("a Service"));
        let links = |name: &str| (name == service).then(|| known.clone());
        ends(image, told, Some(&links))
    }

    #[test]
    fn a_service_can_keep_its_own_program_from_starting() {
        let kafka = "KAFKA_PROCESS_ROLES=controller KAFKA_NODE_ID=1 CLUSTER_ID=a \
            KAFKA_LISTENERS=C://:9093 KAFKA_CONTROLLER_LISTENER_NAMES=C KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093";
        let set = "KAFKA_PORT=9092";
        let master = "/opt/spark/bin/spark-class org.apache.spark.deploy.master.Master";
        let run = "/etc/confluent/docker/run";
        for (image, told, service, code) in [
            ("confluentinc/cp-kafka:7.6.0", ["", "", kafka], "kafka", Some(1)),
            ("confluentinc/cp-kafka:7.6.0", ["", "", kafka], "broker", None),
            ("confluentinc/cp-kafka:7.6.0", [run, "", kafka], "kafka", Some(1)),
            ("apache/kafka:3.9.0", ["", "", ""], "kafka", Some(1)),
            ("apache/kafka:3.9.0", ["", "", ""], "broker", None),
            ("apache/kafka:3.9.0", ["", "", kafka], "kafka", None),
            ("wurstmeister/kafka", ["", "", ""], "kafka", Some(1)),
            ("wurstmeister/kafka", ["", "", set], "kafka", None),
            ("docker.n8n.io/n8nio/n8n:1.40.0", ["", "", ""], "n8n", Some(1)),
            ("n8nio/n8n", ["", "", ""], "n8n", None),
            ("ghcr.io/mlflow/mlflow:v2.20.0", ["mlflow", "server", ""], "mlflow", Some(2)),
            ("ghcr.io/mlflow/mlflow:v2.20.0", ["mlflow", "server --port 80", ""], "mlflow", None),
            ("apache/spark:3.5.1", [master, "", ""], "spark-master", Some(1)),
            ("apache/spark:3.5.1", [master, "", ""], "spark", None),
            ("apache/superset:4.0.0", ["", "", ""], "superset", Some(1)),
            ("osixia/openldap:1.5.0", ["", "", ""], "ldap", Some(1)),
            ("authelia/authelia:4.38", ["", "", ""], "authelia", Some(1)),
            ("authelia/authelia:4.38", ["", "", ""], "login", None),
            ("mher/flower:2.0", ["", "", ""], "flower", Some(1)),
            ("mher/flower:2.0", ["celery", "flower", ""], "flower", Some(1)),
            ("mher/flower:2.0", ["celery", "worker", ""], "flower", None),
            ("shop/jobs:1", ["celery -A shop flower", "", ""], "flower", Some(1)),
            ("shop/jobs:1", ["celery -A shop worker", "", ""], "flower", None),
            ("ghcr.io/paperless-ngx/paperless-ngx:2.7", ["", "", ""], "paperless", Some(1)),
            (
                "ghcr.io/paperless-ngx/paperless-ngx:2.7",
                ["", "", "PAPERLESS_PORT=8000"],
                "paperless",
                None,
            ),
            ("verdaccio/verdaccio:5", ["", "", ""], "verdaccio", Some(1)),
            ("verdaccio/verdaccio:5", ["", "", ""], "npm", None),
        ] {
            assert_eq!(ends_beside(service, image, told), code, "{image} {told:?} {service}");
        }
    }

    #[test]
    fn a_script_can_take_the_variable_away() {
        let image = "confluentinc/cp-schema-registry:7.6.0";
        let spec = |script: &str| {
            let command = ["bash", "-c", script];
            serde_json::json!({"containers": [{"image": image, "command": command}]})
        };
        let json = serde_json::json!({
            "metadata": {"name": "schema-registry"},
            "spec": {"clusterIP": "10.96.0.9", "ports": [{"port": 8081}]},
        });
        let known: Arc<Service> = Arc::new(serde_json::from_value(json).expect("a Service"));
        let links = |name: &str| (name == "schema-registry").then(|| known.clone());
        for (script, fails) in [
            ("exec /etc/confluent/docker/run", true),
            ("unset SCHEMA_REGISTRY_PORT; exec /etc/confluent/docker/run", false),
            ("exec env SCHEMA_REGISTRY_PORT= /etc/confluent/docker/run", false),
        ] {
            let spec: PodSpec = serde_json::from_value(spec(script)).expect("a pod's spec");
            let place = (&spec, ContainerIndex(0));
            let course = course_among(place, &ObjectMeta::default(), (&|_| None, Some(&links)));
            let end = course.map(|own| own.end);
            assert_eq!(matches!(end, Some(End::Exits(_, 1))), fails, "{script} {end:?}");
        }
    }
}
