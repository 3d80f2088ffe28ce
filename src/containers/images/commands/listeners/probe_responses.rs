//! The responses of official images' servers to probe requests.

use crate::Catalog;
use crate::api::pod_probes::Probe;
use crate::api::{Container, PodSpec};
use crate::container_index::ContainerIndex;
use crate::probe_outcome::ProbeOutcome;
use crate::rules::probe_port;
use crate::word_list::ContainsName as _;

use super::known_health_ports;
use crate::commands::filesystem::container_filesystem::ContainerFs;
use crate::commands::image_defaults::{is_server, may_override_ports};

/// Returns the outcome if the probe is certain to fail.
pub fn known_probe_failure(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    probe: &Probe,
) -> Option<ProbeOutcome> {
    let container: &Container = index.of(spec)?;
    // With `hostNetwork`, a probe to the node's loopback address also reaches the pod.
    let reaches_pod =
        |host: &str| host.is_empty() || spec.host_network && crate::commands::is_loopback(host);
    let get = probe.http_get.as_ref().filter(|get| reaches_pod(&get.host));
    if get.is_some_and(|get| known_health_ports::health_check_returns_404(catalog, container, get))
    {
        return Some(ProbeOutcome::NotFound);
    }
    let program = catalog.mirrored(&container.image);
    let port = probe_port(container, probe);
    // Predict the result only for the program's own ports, because another container of the pod may listen on
    // any other port.
    let is_own_port = program.ports.iter().any(|open| Some(i32::from(*open)) == port);
    if !program.http_paths.is_empty() && is_own_port && container.command.is_empty() {
        if program.no_tls && (probe.grpc.is_some() || get.is_some_and(|get| get.scheme == "HTTPS"))
        {
            return Some(ProbeOutcome::Misunderstood);
        }
        // Source: kubernetes/kubernetes:pkg/probe/http/request.go `formatURL`: the first slash is optional.
        let path = get?.path.split(['?', '#']).next()?.trim_start_matches('/');
        let is_served =
            program.http_paths.iter().any(|served| served.trim_start_matches('/') == path);
        return (!is_served).then_some(ProbeOutcome::NotFound);
    }
    // A `postStart` command may change what the server returns.
    let is_changed = container.post_start().is_some_and(|hook| hook.exec.is_some());
    if !is_server(catalog, container) || may_override_ports(container) || is_changed {
        return None;
    }
    let is_wrong_protocol = match &probe.http_get {
        Some(get) if !reaches_pod(&get.host) => return None,
        Some(get) => get.scheme == "HTTPS" && program.no_tls || program.no_http,
        None => probe.grpc.is_some() && program.no_tls,
    };
    if is_wrong_protocol {
        return Some(ProbeOutcome::Misunderstood);
    }
    let get = probe.http_get.as_ref()?;
    let pages =
        program.pages.as_ref().filter(|pages| pages.versions.matches_image(&container.image))?;
    let folders = &pages.directories;
    let fs = ContainerFs::new(catalog, spec, index)?;

    let is_customized = folders.iter().skip(1).any(|folder| fs.is_mounted(folder));
    let lists_directory = get.path.ends_with('/') && crate::servers::lists_directories(program);
    if fs.is_in_empty_volume(&pages.root) && !is_customized && !lists_directory {
        // Simplified: a real server returns 403 when the directory itself is requested.
        return Some(ProbeOutcome::NotFound);
    }
    let path = get.path.split(['?', '#']).next().unwrap_or_default();
    let is_missing = !folders.iter().any(|folder| fs.is_mounted(folder)) && !pages.paths.has(path);
    is_missing.then_some(ProbeOutcome::NotFound)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_servers_fail_probes_with_wrong_path_or_protocol() {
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
        for (image, probe, expected) in rows {
            let json = serde_json::json!({"containers": [{"image": image}]});
            let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
            let probe: Probe = serde_json::from_str(probe).expect("a probe");
            assert_eq!(
                known_probe_failure(Catalog::built_in(), (&spec, ContainerIndex(0)), &probe),
                expected,
                "{image} {probe:?}"
            );
        }
        // A mounted volume is assumed to contain the requested page, unless it is an `emptyDir`.
        for (source, expected) in [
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
                known_probe_failure(Catalog::built_in(), (&spec, ContainerIndex(0)), &probe),
                expected,
                "{source}"
            );
        }
    }
}
