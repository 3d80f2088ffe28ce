//! Programs that exit because a Service environment variable collides with one of their settings:
//! with a Service `kafka`, every container has `KAFKA_PORT=tcp://10.96.0.9:9092`, where Kafka
//! expects a number. `enableServiceLinks: false` in the pod's `spec` prevents it.

use crate::wire::image_name::{EVER, LATEST, repository, tag, version};

use super::arguments::Told;
use super::filesystem::Inside;
use super::known_commands::is_in;
use super::required_settings::DEMANDS;
use super::service_links;

/// A program that ends because of such a variable.
struct Clash {
    /// The repositories of its images; `*`: people put it into their own.
    images: &'static str,
    /// The names of the program, for a `command` that names it; with spaces between them.
    names: &'static str,
    /// Whether the image starts it when the container has no `command`.
    by_itself: bool,
    /// The argument with which it reads the variable, such as `server`; empty: it always does.
    task: &'static str,
    /// The variable that a Service sets.
    variable: &'static str,
    /// The first and the last version that ends, as (major, minor).
    versions: ((u32, u32), (u32, u32)),
    /// Whether any value ends it; else only an address does (`tcp://…`).
    any: bool,
    /// Options and variables that keep it from ending; with spaces between them.
    unless: &'static str,
    /// Its exit code.
    code: i32,
}

const fn clash(images: &'static str, names: &'static str, variable: &'static str) -> Clash {
    Clash {
        images,
        names,
        by_itself: true,
        task: "",
        variable,
        versions: EVER,
        any: false,
        unless: "",
        code: 1,
    }
}

/// One row per program. Source: above each row, as repository:path or as an issue.
const TABLE: &[Clash] = &[
    // authelia.com/integration/kubernetes/introduction: it takes no variable `AUTHELIA_…` that it does not know.
    clash("authelia/authelia", "authelia", "AUTHELIA_PORT"),
    // apache/superset:docker/run-server.sh; benoitc/gunicorn:gunicorn/util.py `parse_address`
    clash("apache/superset", "run-server.sh", "SUPERSET_PORT"),
    // confluentinc/kafka-images:{kafka,server}/include/etc/confluent/docker/configure;
    // confluentinc/cp-docker-images issue 388
    Clash {
        any: true,
        ..clash(
            "confluentinc/cp-enterprise-kafka confluentinc/cp-kafka confluentinc/cp-server",
            "run",
            "KAFKA_PORT",
        )
    },
    // confluentinc/kafka-rest-images:kafka-rest/include/etc/confluent/docker/configure
    Clash {
        any: true,
        unless: "KAFKA_REST_LISTENERS",
        ..clash("confluentinc/cp-kafka-rest", "run", "KAFKA_REST_PORT")
    },
    // confluentinc/schema-registry-images:schema-registry/include/etc/confluent/docker/configure
    Clash { any: true, ..clash("confluentinc/cp-schema-registry", "run", "SCHEMA_REGISTRY_PORT") },
    // elastic/cloud-on-k8s issue 5835
    clash("kibana kibana/kibana", "kibana-docker", "SERVER_PORT"),
    // mher/flower issues 738, 948; its image starts `celery flower`.
    clash("mher/flower", "flower", "FLOWER_PORT"),
    Clash { by_itself: false, task: "flower", ..clash("*", "celery", "FLOWER_PORT") },
    // mlflow/mlflow:mlflow/utils/cli_args.py `PORT`
    Clash {
        by_itself: false,
        task: "server",
        versions: ((2, 14), LATEST),
        unless: "--port -p",
        code: 2,
        ..clash("mlflow/mlflow", "mlflow", "MLFLOW_PORT")
    },
    // n8n-io/n8n issue 8650; since pull request 10223 it warns and goes on.
    Clash { versions: ((0, 0), (1, 52)), ..clash("n8nio/n8n n8n-io/n8n", "n8n start", "N8N_PORT") },
    // osixia/container-openldap:image/service/slapd/process.sh, issue 457
    Clash { versions: ((1, 4), LATEST), ..clash("osixia/openldap", "run", "LDAP_PORT") },
    // paperless-ngx/paperless-ngx issue 264. Simplified: in some versions only its web server ends.
    clash("paperless-ngx/paperless-ngx paperlessngx/paperless-ngx", "", "PAPERLESS_PORT"),
    // apache/spark:core/src/main/scala/org/apache/spark/deploy/master/MasterArguments.scala
    Clash {
        by_itself: false,
        task: "org.apache.spark.deploy.master.Master",
        ..clash("apache/spark spark", "spark-class", "SPARK_MASTER_PORT")
    },
    // verdaccio/charts issues 66, 103; verdaccio/verdaccio:Dockerfile `CMD`
    clash("verdaccio/verdaccio", "", "VERDACCIO_PORT"),
    // wurstmeister/kafka-docker:start-kafka.sh, issue 122; with a map it makes a listener of the port.
    Clash {
        unless: "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
        ..clash("wurstmeister/kafka", "start-kafka.sh", "KAFKA_PORT")
    },
];

/// The variables of Services that decide how the program of an image ends.
pub(super) fn variables(image: &str) -> impl Iterator<Item = &str> {
    let name = repository(image);
    let demands = DEMANDS.iter().filter(move |own| is_in(own.images, name));
    let demanding =
        demands.flat_map(|own| own.told).copied().filter(|own| service_links::may_be_one(own));
    let clashes = TABLE.iter().filter(move |own| own.is_in(name));
    clashes.map(|own| own.variable).chain(demanding)
}

/// The exit code of a program that takes the address of a Service for a setting of its own; none when it
/// does not end because of that.
pub(super) fn ended(inside: Inside<'_>, told: &Told<'_>) -> Option<i32> {
    let image = inside.container.image.as_str();
    let mut own = TABLE.iter().filter(|own| own.is_in(repository(image)));
    own.find(|own| own.meets(version(tag(image)), told)).map(|own| own.code)
}

impl Clash {
    /// Whether an image may have the program.
    fn is_in(&self, repository: &str) -> bool {
        self.images == "*" || is_in(self.images, repository)
    }

    fn meets(&self, version: (u32, u32), told: &Told<'_>) -> bool {
        let (since, until) = self.versions;
        let value = told.variables.get(self.variable).and_then(|own| own.as_deref());
        let is_bad = value.is_some_and(|own| own.contains("://") || self.any && !own.is_empty());
        is_bad
            && (since..=until).contains(&version)
            && self.runs(told)
            && (self.task.is_empty() || told.says(self.task) == Some(true))
            && self.unless.split_whitespace().all(|own| told.says(own) == Some(false))
    }

    /// Whether it is this program that runs.
    fn runs(&self, told: &Told<'_>) -> bool {
        let first = told.words.first().map(|own| own.as_deref().unwrap_or_default());
        let is_it = |own: &str| is_in(self.names, own.rsplit('/').next().unwrap_or(own));
        match (told.name, first) {
            (Some(name), _) => is_it(name),
            (None, None) => self.by_itself,
            (None, Some(first)) => is_it(first) || self.by_itself && first.starts_with('-'),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::api::{ObjectMeta, PodSpec, Service};
    use crate::runtime::shell::tests::ends;
    use crate::runtime::shell::{End, course_among};
    use crate::wire::cri::ContainerIndex;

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
