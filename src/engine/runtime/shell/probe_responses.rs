//! The responses of official images' servers to probe requests.

use crate::api::pod_probes::Probe;
use crate::api::{Container, PodSpec};
use crate::wire::cri::{ContainerIndex, ProbeOutcome};
use crate::wire::image_name::{tag, version};
use crate::wire::image_user::official;

use super::filesystem::Inside;
use super::health_ports;
use super::image_defaults::{is_server, is_set};
use super::known_commands::is_in;

/// Servers that speak no TLS and no gRPC until somebody tells them to.
const PLAIN: &str = "caddy ghost httpd mariadb memcached mongo mysql nextcloud nginx postgres rabbitmq redis \
    registry solr tomcat wordpress";
/// Those of them that speak no HTTP at all.
const NO_HTTP: &str = "mariadb memcached mysql postgres redis";
/// Web servers that have a few pages at first: where others may put theirs, and the pages.
///
/// Source: the Dockerfiles of the images, and the packages of nginx.org.
const PAGES: &[(&str, &[&str], &[&str])] = &[
    ("caddy", &["/usr/share/caddy", "/etc/caddy", "/srv"], &["", "/", "/index.html"]),
    ("httpd", &["/usr/local/apache2"], &["", "/", "/index.html"]),
    ("nginx", &["/usr/share/nginx", "/etc/nginx"], &["", "/", "/index.html", "/50x.html"]),
    // docker-library/tomcat pull request 181: its examples are in another folder since 2019.
    ("tomcat", &["/usr/local/tomcat"], &[]),
];

/// Where their pages lie.
const ROOTS: &[(&str, &str)] = &[
    ("caddy", "/usr/share/caddy"),
    ("httpd", "/usr/local/apache2/htdocs"),
    ("nginx", "/usr/share/nginx/html"),
    ("tomcat", "/usr/local/tomcat/webapps"),
];

/// The bad answer that a probe surely gets; none when it is good, or nobody can tell.
#[must_use]
pub fn refuses((spec, index): (&PodSpec, ContainerIndex), probe: &Probe) -> Option<ProbeOutcome> {
    let container: &Container = index.of(spec)?;
    let own = probe.http_get.as_ref().filter(|own| own.host.is_empty());
    if own.is_some_and(|get| health_ports::is_astray(container, get)) {
        return Some(ProbeOutcome::NotFound);
    }
    let name = own_name(&container.image)?;
    // Whoever runs a command in it may have changed what it answers.
    let is_changed = container.post_start().is_some_and(|hook| hook.exec.is_some());
    if !is_server(container) || is_set(container) || is_changed {
        return None;
    }
    let is_strange = match &probe.http_get {
        Some(get) if !get.host.is_empty() => return None,
        Some(get) => get.scheme == "HTTPS" && is_in(PLAIN, name) || is_in(NO_HTTP, name),
        None => probe.grpc.is_some() && is_in(PLAIN, name),
    };
    if is_strange {
        return Some(ProbeOutcome::Misunderstood);
    }
    let get = probe.http_get.as_ref()?;
    let (_, folders, pages) = PAGES.iter().find(|(own, ..)| *own == name)?;
    if name == "tomcat" && version(tag(&container.image)) < (8, 5) {
        return None;
    }
    let inside = Inside::of(spec, index)?;
    let (_, root) = ROOTS.iter().find(|(own, _)| *own == name)?;
    let is_own = folders.iter().skip(1).any(|folder| inside.is_mounted(folder));
    if inside.is_empty_at(root) && !is_own {
        // Simplified: for the folder itself it is 403.
        return Some(ProbeOutcome::NotFound);
    }
    let path = get.path.split(['?', '#']).next().unwrap_or_default();
    let is_missing =
        !folders.iter().any(|folder| inside.is_mounted(folder)) && !pages.contains(&path);
    is_missing.then_some(ProbeOutcome::NotFound)
}

/// The official image that an image is, or is made from by the same people.
fn own_name(image: &str) -> Option<&str> {
    let is_unprivileged = image.contains("nginxinc/nginx-unprivileged");
    official(image).or_else(|| is_unprivileged.then_some("nginx"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_servers_answer_known_requests() {
        let rows = [
            (
                "nginx",
                r#"{"httpGet": {"path": "/healthz", "port": 80}}"#,
                Some(ProbeOutcome::NotFound),
            ),
            ("nginx", r#"{"httpGet": {"path": "/?x=1", "port": 80}}"#, None),
            (
                "nginx",
                r#"{"httpGet": {"path": "/", "port": 80, "scheme": "HTTPS"}}"#,
                Some(ProbeOutcome::Misunderstood),
            ),
            ("redis", r#"{"httpGet": {"port": 6379}}"#, Some(ProbeOutcome::Misunderstood)),
            ("redis", r#"{"tcpSocket": {"port": 6379}}"#, None),
            ("httpd", r#"{"grpc": {"port": 80}}"#, Some(ProbeOutcome::Misunderstood)),
            ("shop/web", r#"{"httpGet": {"path": "/healthz", "port": 80}}"#, None),
            (
                "tomcat:10",
                r#"{"httpGet": {"path": "/", "port": 8080}}"#,
                Some(ProbeOutcome::NotFound),
            ),
            ("tomcat:8.0", r#"{"httpGet": {"path": "/", "port": 8080}}"#, None),
        ];
        for (image, probe, answer) in rows {
            let json = serde_json::json!({"containers": [{"image": image}]});
            let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
            let probe: Probe = serde_json::from_str(probe).expect("a probe");
            assert_eq!(refuses((&spec, ContainerIndex(0)), &probe), answer, "{image} {probe:?}");
        }
        // Whoever brings pages knows them; an empty folder has none.
        for (source, answer) in [
            (r#"{"name": "v", "configMap": {"name": "c"}}"#, None),
            (r#"{"name": "v", "emptyDir": {}}"#, Some(ProbeOutcome::NotFound)),
        ] {
            let volume: serde_json::Value = serde_json::from_str(source).expect("a volume");
            let json = serde_json::json!({"volumes": [volume], "containers": [{
                "image": "nginx",
                "volumeMounts": [{"name": "v", "mountPath": "/usr/share/nginx/html"}],
            }]});
            let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
            let probe: Probe =
                serde_json::from_str(r#"{"httpGet": {"path": "/", "port": 80}}"#).expect("a probe");
            assert_eq!(refuses((&spec, ContainerIndex(0)), &probe), answer, "{source}");
        }
    }
}
