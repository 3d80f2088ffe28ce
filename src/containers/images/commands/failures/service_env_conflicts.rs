//! Programs that exit because a Service environment variable collides with one of their settings:
//! with a Service `kafka`, every container has `KAFKA_PORT=tcp://10.96.0.9:9092`, where Kafka
//! expects a number. `enableServiceLinks: false` in the pod's `spec` prevents it.

use std::sync::LazyLock;

use crate::Program;
use crate::catalog_rule_types::ServiceConflict;
use crate::crash::{Crash, CrashKind};
use crate::kernel::Span;
use crate::word_list::ContainsName as _;

use super::program_argument_checks::ProgramInvocation;
use crate::commands::filesystem::container_filesystem::ContainerFs;
use crate::commands::service_env_vars;

/// Applies to every image, because `celery flower` often runs in custom images.
/// Source: mher/flower issues 738, 948.
static CELERY_FLOWER_CONFLICT: LazyLock<ServiceConflict> = LazyLock::new(|| ServiceConflict {
    variable: "FLOWER_PORT".to_owned(),
    executables: vec!["celery".to_owned()],
    only_by_command: true,
    when: vec!["flower".to_owned()],
    exit_code: 1,
    ..ServiceConflict::default()
});

fn service_conflicts(program: &Program) -> impl Iterator<Item = &ServiceConflict> {
    program.service_conflicts.iter().chain([&*CELERY_FLOWER_CONFLICT])
}

/// The Service environment variables that can make a program exit.
pub(crate) fn conflicting_variables(program: &Program) -> impl Iterator<Item = &str> {
    let conditions = program.requires.iter().flat_map(|rule| &rule.when);
    let conditions = conditions.filter(|name| service_env_vars::may_be_service_variable(name));
    service_conflicts(program)
        .map(|conflict| &conflict.variable)
        .chain(conditions)
        .map(String::as_str)
}

/// The crash of a program that misreads a Service variable as one of its settings.
pub(crate) fn conflict_failure(
    fs: ContainerFs<'_>,
    invocation: &ProgramInvocation<'_>,
) -> Option<Crash> {
    let found = service_conflicts(fs.program())
        .find(|conflict| conflict.applies_to(&fs.container.image, invocation))?;
    let value = invocation.variables.get(&found.variable)?.as_deref()?;
    // Any other value comes from the manifest and may be a secret, so it is omitted.
    let reason = if value.starts_with("tcp://") || value.starts_with("udp://") {
        CrashKind::ServiceVariable.about(&found.variable).with_value(value)
    } else {
        CrashKind::RejectedVariable.about(&found.variable)
    };
    Some(reason.exits(found.exit_code.into(), Span::ZERO))
}

impl ServiceConflict {
    fn applies_to(&self, image: &str, invocation: &ProgramInvocation<'_>) -> bool {
        let value = invocation.variables.get(&self.variable).and_then(|value| value.as_deref());
        let is_bad =
            value.is_some_and(|value| value.contains("://") || self.any_value && !value.is_empty());
        is_bad
            && self.versions.matches_image(image)
            && self.matches_program(invocation)
            && invocation.meets_conditions((&self.when, &self.unless))
    }

    fn matches_program(&self, invocation: &ProgramInvocation<'_>) -> bool {
        let first = invocation.words.first().map(|arg| arg.as_deref().unwrap_or_default());
        let is_program = |name: &str| self.executables.has(name.rsplit('/').next().unwrap_or(name));
        match (invocation.name, first) {
            (Some(name), _) => is_program(name),
            (None, None) => !self.only_by_command,
            (None, Some(first)) => {
                is_program(first) || !self.only_by_command && first.starts_with('-')
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::Catalog;
    use crate::api::{ObjectMeta, PodSpec, Service};
    use crate::commands::tests::exit_code;
    use crate::commands::{ProcessEnd, predict_behavior_with_links};
    use crate::container_index::ContainerIndex;

    fn exit_code_with_service(service: &str, image: &str, invocation: [&str; 3]) -> Option<i32> {
        let json = serde_json::json!({
            "metadata": {"name": service}, "spec": {"clusterIP": "10.96.0.9", "ports": [{"port": 80}]},
        });
        let object: Arc<Service> = Arc::new(serde_json::from_value(json).expect("a Service"));
        let links = |name: &str| (name == service).then(|| object.clone());
        exit_code(image, invocation, Some(&links))
    }

    #[test]
    fn service_variable_conflict_prevents_startup() {
        let kafka = "KAFKA_PROCESS_ROLES=controller KAFKA_NODE_ID=1 CLUSTER_ID=a \
            KAFKA_LISTENERS=C://:9093 KAFKA_CONTROLLER_LISTENER_NAMES=C KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093";
        let set = "KAFKA_PORT=9092";
        let master = "/opt/spark/bin/spark-class org.apache.spark.deploy.master.Master";
        let run = "/etc/confluent/docker/run";
        for (image, invocation, service, code) in [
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
            assert_eq!(
                exit_code_with_service(service, image, invocation),
                code,
                "{image} {invocation:?} {service}"
            );
        }
    }

    #[test]
    fn unsetting_the_variable_avoids_the_conflict() {
        let image = "confluentinc/cp-schema-registry:7.6.0";
        let spec = |script: &str| {
            let command = ["bash", "-c", script];
            serde_json::json!({"containers": [{"image": image, "command": command}]})
        };
        let json = serde_json::json!({
            "metadata": {"name": "schema-registry"},
            "spec": {"clusterIP": "10.96.0.9", "ports": [{"port": 8081}]},
        });
        let object: Arc<Service> = Arc::new(serde_json::from_value(json).expect("a Service"));
        let links = |name: &str| (name == "schema-registry").then(|| object.clone());
        for (script, fails) in [
            ("exec /etc/confluent/docker/run", true),
            ("unset SCHEMA_REGISTRY_PORT; exec /etc/confluent/docker/run", false),
            ("exec env SCHEMA_REGISTRY_PORT= /etc/confluent/docker/run", false),
        ] {
            let spec: PodSpec = serde_json::from_value(spec(script)).expect("a pod's spec");
            let container = (&spec, ContainerIndex(0));
            let behavior = predict_behavior_with_links(
                Catalog::built_in(),
                container,
                &ObjectMeta::default(),
                (&|_| None, Some(&links)),
            );
            let end = behavior.map(|behavior| behavior.end);
            assert_eq!(matches!(end, Some(ProcessEnd::Exits(_, 1))), fails, "{script} {end:?}");
        }
    }
}
