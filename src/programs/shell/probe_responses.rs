//! The responses of official images' servers to probe requests.

use crate::Catalog;
use crate::api::pod_probes::Probe;
use crate::api::{Container, PodSpec};
use crate::container_index::ContainerIndex;
use crate::probe_outcome::ProbeOutcome;
use crate::word_list::Names as _;

use super::container_filesystem::Inside;
use super::image_defaults::{is_server, is_set};
use super::known_health_ports;

/// The bad answer that a probe surely gets; none when it is good, or nobody can tell.
#[must_use]
pub fn refuses(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    probe: &Probe,
) -> Option<ProbeOutcome> {
    let container: &Container = index.of(spec)?;
    let own = probe.http_get.as_ref().filter(|own| own.host.is_empty());
    if own.is_some_and(|get| known_health_ports::is_astray(catalog, container, get)) {
        return Some(ProbeOutcome::NotFound);
    }
    let program = catalog.mirrored(&container.image);
    // Whoever runs a command in it may have changed what it answers.
    let is_changed = container.post_start().is_some_and(|hook| hook.exec.is_some());
    if !is_server(catalog, container) || is_set(container) || is_changed {
        return None;
    }
    let is_strange = match &probe.http_get {
        Some(get) if !get.host.is_empty() => return None,
        Some(get) => get.scheme == "HTTPS" && program.no_tls || program.no_http,
        None => probe.grpc.is_some() && program.no_tls,
    };
    if is_strange {
        return Some(ProbeOutcome::Misunderstood);
    }
    let get = probe.http_get.as_ref()?;
    let pages = program.pages.as_ref().filter(|own| own.versions.has_tag_of(&container.image))?;
    let folders = &pages.directories;
    let inside = Inside::of(catalog, spec, index)?;

    let is_own = folders.iter().skip(1).any(|folder| inside.is_mounted(folder));
    if inside.is_empty_at(&pages.root) && !is_own {
        // Simplified: for the folder itself it is 403.
        return Some(ProbeOutcome::NotFound);
    }
    let path = get.path.split(['?', '#']).next().unwrap_or_default();
    let is_missing =
        !folders.iter().any(|folder| inside.is_mounted(folder)) && !pages.paths.has(path);
    is_missing.then_some(ProbeOutcome::NotFound)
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
            assert_eq!(
                refuses(Catalog::built_in(), (&spec, ContainerIndex(0)), &probe),
                answer,
                "{image} {probe:?}"
            );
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
            assert_eq!(
                refuses(Catalog::built_in(), (&spec, ContainerIndex(0)), &probe),
                answer,
                "{source}"
            );
        }
    }
}
