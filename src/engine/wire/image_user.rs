//! The default users of well-known images, as CRI's ImageStatus reports them.
//!
//! Source: `USER` in the Dockerfiles of the official images, github.com/docker-library.

use super::image_facts::OPEN_TELEMETRY;
use super::image_name::{is_in, repository, tag, version};

/// The user that an image names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImageUser {
    /// Nobody, which means root.
    Root,
    /// A name, of which nobody sees from outside what number it has.
    Named(&'static str),
    /// A number that is not root's.
    Number(u32),
}

/// Official images without a `USER`; what drops its rights later begins as root, too.
const ROOT: &str = "almalinux alpine amazoncorretto amazonlinux archlinux bash buildpack-deps busybox caddy \
    cassandra centos consul couchdb debian drupal eclipse-mosquitto eclipse-temurin elixir erlang \
    fedora gcc ghost golang hello-world httpd joomla mariadb mongo mysql nats neo4j \
    nextcloud nginx node openjdk oraclelinux perl php phpmyadmin postgres pypy python rabbitmq \
    redis registry rockylinux ruby rust swift telegraf tomcat traefik ubuntu vault wordpress \
    zookeeper";

/// Controllers and other programs that serve a cluster. Their manifests often say `runAsNonRoot` without
/// `runAsUser`, so that the user of the image decides whether they start.
///
/// Source: `USER` in the Dockerfiles of kubernetes-sigs/{cluster-api,descheduler}, argoproj/{argo-rollouts,
/// argo-workflows}, cert-manager/cert-manager (pull request 8408), cloudnative-pg/cloudnative-pg,
/// elastic/cloud-on-k8s, external-secrets/external-secrets, grafana/loki, istio/istio (pilot),
/// kedacore/keda, kubernetes/{dashboard,ingress-nginx (kube-webhook-certgen),kube-state-metrics},
/// open-policy-agent/gatekeeper, open-telemetry/opentelemetry-collector-releases,
/// projectcalico/calico, prometheus-operator/prometheus-operator, rabbitmq/cluster-operator,
/// stakater/Reloader, strimzi/strimzi-kafka-operator, vmware-tanzu/velero, zalando/postgres-operator.
const OF_CLUSTERS: &[(&str, ImageUser)] = &[
    ("acid/postgres-operator zalando/postgres-operator", ImageUser::Number(1000)),
    ("argoproj/argo-rollouts argoproj/kubectl-argo-rollouts", ImageUser::Number(999)),
    ("argoproj/argocli argoproj/workflow-controller", ImageUser::Number(8737)),
    ("calico/calico", ImageUser::Number(10001)),
    ("calico/kube-controllers calico/typha", ImageUser::Number(999)),
    ("cloudnative-pg/cloudnative-pg", ImageUser::Number(65532)),
    ("cluster-api/cluster-api-controller", ImageUser::Number(65532)),
    ("coreos/kube-state-metrics", ImageUser::Named("nobody")),
    ("descheduler/descheduler", ImageUser::Number(1000)),
    ("eck/eck-operator", ImageUser::Number(1001)),
    ("external-secrets/external-secrets", ImageUser::Number(65534)),
    ("grafana/loki", ImageUser::Number(10001)),
    ("ingress-nginx/kube-webhook-certgen", ImageUser::Number(65532)),
    ("istio/pilot", ImageUser::Number(1337)),
    (CERT_MANAGER, ImageUser::Number(65532)),
    (
        "kedacore/keda kedacore/keda-admission-webhooks kedacore/keda-metrics-apiserver",
        ImageUser::Number(65532),
    ),
    ("kube-state-metrics/kube-state-metrics", ImageUser::Named("nobody")),
    (
        "kubernetesui/dashboard-api kubernetesui/dashboard-auth \
         kubernetesui/dashboard-metrics-scraper kubernetesui/dashboard-web",
        ImageUser::Named("nonroot"),
    ),
    ("openpolicyagent/gatekeeper", ImageUser::Number(65532)),
    (OPEN_TELEMETRY, ImageUser::Number(10001)),
    ("prometheus-operator/prometheus-config-reloader", ImageUser::Named("nobody")),
    ("prometheus-operator/prometheus-operator", ImageUser::Number(65534)),
    ("rabbitmq/cluster-operator rabbitmqoperator/cluster-operator", ImageUser::Number(1000)),
    ("stakater/reloader", ImageUser::Number(65532)),
    ("strimzi/kafka strimzi/operator", ImageUser::Number(1001)),
    ("velero/velero", ImageUser::Named("cnb")),
];
/// The images of cert-manager.
const CERT_MANAGER: &str = "\
    jetstack/cert-manager-acmesolver jetstack/cert-manager-cainjector jetstack/cert-manager-controller \
    jetstack/cert-manager-ctl jetstack/cert-manager-startupapicheck jetstack/cert-manager-webhook";
/// Bookinfo, the sample application of Istio, whose images are in several registries: how the names of its
/// images begin after `examples-bookinfo-`, and their users.
/// Source: istio/istio:samples/bookinfo/src/*/Dockerfile.
const BOOKS: &[(&str, u32)] =
    &[("details", 1000), ("productpage", 1000), ("ratings", 1000), ("reviews", 1001)];

/// Images that name a user.
/// Source: their Dockerfiles: TimWolla/docker-adminer, apache/kafka, apache/solr-docker,
/// argoproj/argo-cd, dexidp/dex, bitnami/containers, confluentinc/common-docker,
/// confluentinc/kafka-images, docker-library/haproxy, eclipse/jetty.docker, influxdata/influxdata-docker,
/// elastic/elasticsearch, fluent/fluentd-docker-image, grafana/*, hashicorp/*, jenkinsci/docker,
/// keycloak/keycloak, kubernetes-sigs/metrics-server, minio/minio,
/// nginx/docker-nginx-unprivileged, odoo/docker, pgadmin-org/pgadmin4, prometheus/*,
/// SonarSource/docker-sonarqube, traefik/whoami, varnish/docker-varnish.
const USERS: &[(&str, ImageUser)] = &[
    ("adminer", ImageUser::Named("adminer")),
    ("apache/kafka", ImageUser::Named("appuser")),
    ("apache/kafka-native", ImageUser::Named("appuser")),
    ("argoproj/argocd", ImageUser::Number(999)),
    ("confluentinc/cp-kafka", ImageUser::Number(1000)),
    ("confluentinc/cp-zookeeper", ImageUser::Named("appuser")),
    ("dexidp/dex", ImageUser::Named("dex")),
    ("dpage/pgadmin4", ImageUser::Number(5050)),
    ("elasticsearch", ImageUser::Number(1000)),
    ("elasticsearch/elasticsearch", ImageUser::Number(1000)),
    ("fluent/fluent-bit", ImageUser::Root),
    ("fluent/fluentd", ImageUser::Named("fluent")),
    ("fluentd", ImageUser::Named("fluent")),
    ("grafana/grafana", ImageUser::Number(472)),
    ("grafana/promtail", ImageUser::Root),
    ("haproxy", ImageUser::Named("haproxy")),
    ("hashicorp/consul", ImageUser::Root),
    ("hashicorp/vault", ImageUser::Root),
    ("influxdb", ImageUser::Named("influxdb3")),
    ("jenkins/jenkins", ImageUser::Named("jenkins")),
    ("jetty", ImageUser::Named("jetty")),
    ("keycloak/keycloak", ImageUser::Number(1000)),
    ("memcached", ImageUser::Named("memcache")),
    ("metrics-server/metrics-server", ImageUser::Number(65534)),
    ("minio/minio", ImageUser::Root),
    ("nginx/nginx-unprivileged", ImageUser::Number(101)),
    ("nginxinc/nginx-unprivileged", ImageUser::Number(101)),
    ("odoo", ImageUser::Named("odoo")),
    ("prom/alertmanager", ImageUser::Named("nobody")),
    ("prom/node-exporter", ImageUser::Named("nobody")),
    ("prom/prometheus", ImageUser::Named("nobody")),
    ("prometheus-adapter/prometheus-adapter", ImageUser::Number(65534)),
    ("prometheus/alertmanager", ImageUser::Named("nobody")),
    ("prometheus/node-exporter", ImageUser::Named("nobody")),
    ("prometheus/prometheus", ImageUser::Named("nobody")),
    ("solr", ImageUser::Number(8983)),
    ("sonarqube", ImageUser::Named("sonarqube")),
    ("stefanprodan/podinfo", ImageUser::Named("app")),
    ("traefik/whoami", ImageUser::Root),
    ("varnish", ImageUser::Named("varnish")),
];

/// Those of them that had another user before this version. A word in place of a number keeps a
/// container with `runAsNonRoot` from starting: Argo CD's manifests fell into that with Dex 2.45.
/// Source: the history of confluentinc/kafka-images:kafka/Dockerfile.ubi9, dexidp/dex:Dockerfile and
/// pgadmin-org/pgadmin4:Dockerfile; argoproj/argo-cd#26726.
const BEFORE: &[(&str, (u32, u32), ImageUser)] = &[
    (CERT_MANAGER, (1, 20), ImageUser::Number(1000)),
    ("confluentinc/cp-kafka", (8, 3), ImageUser::Named("appuser")),
    ("dexidp/dex", (2, 45), ImageUser::Number(1001)),
    ("dpage/pgadmin4", (9, 4), ImageUser::Named("pgadmin")),
    ("influxdb", (3, 0), ImageUser::Root),
];

/// The name of an image without registry, tag and digest, if it is an official one: `nginx` for
/// `docker.io/library/nginx:1.27`.
#[must_use]
pub fn official(image: &str) -> Option<&str> {
    let name = image.split('@').next()?;
    let (place, last) = name.rsplit_once('/').unwrap_or(("", name));
    let own = last.split(':').next()?;
    let rest =
        place.split('/').skip_while(|part| part.contains(['.', ':']) || *part == "localhost");
    let rest: Vec<&str> = rest.filter(|part| !part.is_empty()).collect();
    matches!(rest.as_slice(), [] | ["library"] | ["docker", "library"]).then_some(own)
}

/// Registries in which an image without an owner is surely the official one, or a copy of it.
const PUBLIC: &str =
    "docker.io index.docker.io k8s.gcr.io mirror.gcr.io registry-1.docker.io registry.k8s.io";

/// Whether an image that is called like an official one may as well be somebody's own: `registry.shop.io/nginx`.
#[must_use]
pub fn may_be_private(image: &str) -> bool {
    let place = image.split('@').next().and_then(|name| name.rsplit_once('/'));
    official(image).is_some()
        && place.is_some_and(|(place, _)| !place.ends_with("library") && !is_in(PUBLIC, place))
}

/// The user of an image, if it is known.
#[must_use]
pub fn user_of(image: &str) -> Option<ImageUser> {
    let name = repository(image);
    let older = BEFORE.iter().find(|own| is_in(own.0, name) && version(tag(image)) < own.1);
    if let Some((_, _, user)) = older {
        return Some(*user);
    }
    if let Some((_, user)) = USERS.iter().chain(OF_CLUSTERS).find(|(own, _)| is_in(own, name)) {
        return Some(*user);
    }
    let book = name.split_once("/examples-bookinfo-").map(|(_, own)| own);
    if let Some((_, number)) = BOOKS.iter().find(|own| book.is_some_and(|it| it.starts_with(own.0)))
    {
        return Some(ImageUser::Number(*number));
    }
    if name.starts_with("bitnami/") || name.starts_with("bitnamilegacy/") {
        return Some(ImageUser::Number(1001));
    }
    if name.contains("distroless/") && tag(image).contains("nonroot") {
        return Some(ImageUser::Number(65532));
    }
    let name = official(image).filter(|_| !may_be_private(image))?;
    is_in(ROOT, name).then_some(ImageUser::Root)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_is_official_under_all_its_names() {
        for image in
            ["nginx", "nginx:1.27", "docker.io/library/nginx:1", "registry.k8s.io/nginx@sha256:0"]
        {
            assert_eq!(official(image), Some("nginx"), "{image}");
            assert_eq!(user_of(image), Some(ImageUser::Root), "{image}");
        }
        for (image, user) in [
            ("memcached:1.6", ImageUser::Named("memcache")),
            ("nginxinc/nginx-unprivileged:1.27", ImageUser::Number(101)),
            ("docker.io/bitnami/redis", ImageUser::Number(1001)),
            ("confluentinc/cp-kafka:7.6.0", ImageUser::Named("appuser")),
            ("ghcr.io/dexidp/dex:v2.44.0", ImageUser::Number(1001)),
            ("ghcr.io/dexidp/dex:v2.45.1", ImageUser::Named("dex")),
            ("dpage/pgadmin4:8.14", ImageUser::Named("pgadmin")),
            ("dpage/pgadmin4", ImageUser::Number(5050)),
            ("gcr.io/distroless/static:nonroot", ImageUser::Number(65532)),
            ("quay.io/jetstack/cert-manager-webhook:v1.16.2", ImageUser::Number(1000)),
            ("quay.io/jetstack/cert-manager-webhook:v1.20.0", ImageUser::Number(65532)),
            ("quay.io/argoproj/argo-rollouts:v1.8.0", ImageUser::Number(999)),
            ("quay.io/argoproj/workflow-controller:v3.6.2", ImageUser::Number(8737)),
            ("quay.io/strimzi/operator:0.45.0", ImageUser::Number(1001)),
            ("quay.io/calico/calico:v3.32.0", ImageUser::Number(10001)),
            ("ghcr.io/rabbitmq/cluster-operator:2.12.0", ImageUser::Number(1000)),
            ("ghcr.io/kedacore/keda:2.17.0", ImageUser::Number(65532)),
            ("registry.k8s.io/descheduler/descheduler:v0.36.0", ImageUser::Number(1000)),
            ("docker.io/istio/examples-bookinfo-details-v1:1.20.3", ImageUser::Number(1000)),
            (
                "registry.istio.io/release/examples-bookinfo-reviews-v3:1.20.3",
                ImageUser::Number(1001),
            ),
            ("bitnamilegacy/redis:7.2", ImageUser::Number(1001)),
        ] {
            assert_eq!(user_of(image), Some(user), "{image}");
        }
        for image in ["shop/nginx", "quay.io/shop/nginx:1", "localhost:5000/shop/nginx"] {
            assert_eq!((official(image), user_of(image)), (None, None), "{image}");
        }
    }
}
