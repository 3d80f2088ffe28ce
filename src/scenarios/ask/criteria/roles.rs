//! Guesses from names, ports and volumes whether a workload is a database, an operator or an add-on.

use serde_json::Value;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Pod, Service};
use crate::ask::survey::{SurveyedWorkload, WorkloadClass, resolve_pod_workload};
use crate::observe::CommittedState;

const DATABASE_WORDS: &str = "cassandra clickhouse cockroach couchdb database elasticsearch etcd influxdb \
    kafka mariadb memcached minio mongo mongodb mssql mysql nats neo4j opensearch postgis postgres \
    postgresql rabbitmq redis timescaledb valkey zookeeper";
const DATABASE_PORTS: [u64; 10] = [1433, 1521, 2379, 3306, 5432, 5672, 6379, 9042, 9092, 27017];
const CONTROLLER_WORDS: &str = "autoscaler cainjector controller controllers manager operator provisioner \
    scheduler velero";
/// Words that identify a workload as being on the request path, regardless of the rest of its name.
const DATA_PLANE_WORDS: &str = "coredns dns gateway ingress ingressgateway router traefik tunnel";

/// Whether the name of the workload, or of its first image, contains one of `words`.
fn has_word(workload: &SurveyedWorkload, words: &str) -> bool {
    let container = workload.pods.first().and_then(|pod| pod.spec.containers.first());
    let image =
        container.and_then(|container| container.image.rsplit('/').next()?.split(':').next());
    let names = image.into_iter().chain([workload.owner.1.name.as_str()]);
    names
        .flat_map(|name| name.split(|ch: char| !ch.is_ascii_alphabetic()))
        .any(|part| words.split(' ').any(|word| word == part))
}

fn has_port(workload: &SurveyedWorkload, is_match: impl Fn(&Value) -> bool) -> bool {
    let mut containers = workload.pods.iter().take(1).flat_map(|pod| pod.spec.containers.iter());
    containers.any(|container| {
        let json = serde_json::to_value(container).unwrap_or_default();
        json["ports"].as_array().into_iter().flatten().any(&is_match)
    })
}

pub(crate) fn has_volume_claim(workload: &SurveyedWorkload) -> bool {
    let mut volumes = workload.pods.iter().flat_map(|pod| pod.spec.volumes.iter());
    volumes.any(|volume| volume.persistent_volume_claim.is_some())
}

/// Whether a container may write to a volume such as `hostPath` or `nfs`, which outlives the pod.
///
/// Simplified: every volume source that Prova does not model is included, because such sources cannot be
/// distinguished from each other.
pub(crate) fn has_writable_inline_volume(workload: &SurveyedWorkload) -> bool {
    workload.pods.iter().any(|pod| {
        let containers = pod.spec.containers.iter();
        containers.flat_map(|container| container.volume_mounts.iter()).any(|mount| {
            !mount.read_only
                && pod.spec.volumes.iter().any(|volume| {
                    volume.name == mount.name
                        && volume.empty_dir.is_none()
                        && volume.secret.is_none()
                        && volume.config_map.is_none()
                        && volume.projected.is_none()
                        && volume.persistent_volume_claim.is_none()
                        && volume.ephemeral.is_none()
                })
        })
    })
}

/// Whether the workload looks like a database, for which an added replica would have its own separate data.
pub(crate) fn is_database(workload: &SurveyedWorkload) -> bool {
    let is_database_port = |port: &Value| {
        port["containerPort"].as_u64().is_some_and(|number| DATABASE_PORTS.contains(&number))
    };
    workload.desired == 1 && (workload.owner.0 == Kind::StatefulSet || has_volume_claim(workload))
        || has_word(workload, DATABASE_WORDS) && !has_word(workload, "exporter operator ui")
        || has_port(workload, is_database_port)
}

fn is_platform_namespace(workload: &SurveyedWorkload) -> bool {
    let namespace = &workload.owner.1.namespace;
    *namespace == NS_KUBE_SYSTEM || namespace.starts_with("openshift-")
}

/// Whether the workload looks like an operator or add-on that is designed to run with a single replica.
pub(crate) fn is_single_add_on(workload: &SurveyedWorkload) -> bool {
    let is_system =
        is_platform_namespace(workload) || workload.owner.1.namespace.ends_with("-system");
    workload.desired == 1
        && workload.class == WorkloadClass::Replicated
        && (is_system || has_word(workload, CONTROLLER_WORDS))
        && (!has_word(workload, DATA_PLANE_WORDS)
            || has_word(workload, "autoscaler external operator"))
}

/// Whether the workload is a single-replica add-on that backs no Service except for metrics. The result
/// affects verdicts, so the criteria are stricter than those of [`is_single_add_on`].
pub(crate) fn is_background_add_on(workload: &SurveyedWorkload, model: &CommittedState) -> bool {
    is_single_add_on(workload)
        && (is_platform_namespace(workload) || has_word(workload, "operator"))
        && !is_database(workload)
        && !has_port(workload, |port| port["hostPort"].as_u64().is_some_and(|number| number > 0))
        && workload.services(model).iter().all(|service| {
            let pods = model.pods_of(Kind::Service, &service.metadata.key());
            let is_peer =
                |pod: &&Pod| pod.is_ready() && resolve_pod_workload(pod, model).0 != workload.owner;
            is_for_metrics(service) || pods.iter().any(is_peer)
        })
}

pub(crate) fn is_for_metrics(service: &Service) -> bool {
    let ports = &service.spec.ports;
    !ports.is_empty() && ports.iter().all(|port| port.name.ends_with("metrics"))
}
