//! Caveats for a web server's configuration in the manifests: ports, upstream servers and syntax errors.

use super::object_index::ObjectIndex;
use super::service_target_ports::is_closed_in_other_containers;
use super::{Caveat, CaveatKind};
use crate::api::pod_volumes::Volume;
use crate::api::{Container, Kind, Object, PodSpec, Str};
use crate::programs::models::nginx_config_parser::{
    self, DirectiveContext, find_syntax_error, listen_ports, localhost_targets, strip_comments,
    upstream_hosts,
};

/// Caveats for configuration errors that could keep nginx from serving.
pub(super) fn nginx_caveats(
    object: &Object,
    spec: &PodSpec,
    objects: &ObjectIndex<'_>,
) -> Vec<Caveat> {
    let mut caveats = Vec::new();
    for container in spec
        .containers
        .iter()
        .filter(|container| nginx_config_parser::is_nginx_container(objects.catalog, container))
    {
        let files = config_files(object, (spec, container), objects);
        for (source, file, text, context) in &files {
            let field = |reason: &str| format!("data[{file}] ({reason})");
            let mut add_caveat = |reason: &str, turn| {
                caveats.push(Caveat::with_source(object, source, &field(reason), turn));
            };
            if let Some(reason) = find_syntax_error(text)
                .or_else(|| nginx_config_parser::find_misplaced_directive(text, *context))
            {
                add_caveat(&reason, CaveatKind::Unready);
                continue;
            }
            for host in upstream_hosts(text) {
                let is_alias = || {
                    let names = spec.rest.get("hostAliases").map(ToString::to_string);
                    names.is_some_and(|aliases| aliases.contains(&format!("\"{host}\"")))
                };
                if !is_host_possibly_resolvable(&host, &object.meta().namespace, objects)
                    && !is_alias()
                {
                    add_caveat(&host, CaveatKind::Unready);
                }
            }
            for target in localhost_targets(text) {
                let port = target.rsplit(':').next().and_then(|port| port.parse().ok());
                // nginx may proxy to itself.
                let is_self =
                    |port| files.iter().any(|(_, _, text, _)| listen_ports(text).contains(&port));
                if port.is_some_and(|port| {
                    !is_self(port)
                        && is_closed_in_other_containers(objects.catalog, spec, container, port)
                }) {
                    add_caveat(target, CaveatKind::Unready);
                }
            }
        }
        let replaces = nginx_config_parser::replaces_default_server(
            container,
            files.iter().map(|(_, _, text, _)| text.as_str()),
        );
        let all = files.iter().filter(|_| replaces);
        let listens: Vec<i32> = all.flat_map(|(_, _, text, _)| listen_ports(text)).collect();
        let probes =
            [&container.readiness_probe, &container.liveness_probe, &container.startup_probe];
        let probed = probes.into_iter().flatten().filter_map(|probe| {
            let http = probe.http_get.as_ref().map(|action| &action.port);
            container.resolve_port(http.or(probe.tcp_socket.as_ref().map(|action| &action.port))?)
        });
        let mut closed = probed.filter(|port| !listens.is_empty() && !listens.contains(port));
        if let (Some(port), Some((source, file, ..))) = (closed.next(), files.first()) {
            let field = format!("data[{file}] (listen {}, and not {port})", listens[0]);
            caveats.push(Caveat::with_source(object, source, &field, CaveatKind::Unready));
        }
    }
    caveats
}

/// Configuration files that a container gets from ConfigMaps of the manifests.
fn config_files<'m>(
    object: &Object,
    (spec, container): (&PodSpec, &Container),
    objects: &ObjectIndex<'m>,
) -> Vec<(&'m Object, Str, String, DirectiveContext)> {
    let mut files = Vec::new();
    for mount in container
        .volume_mounts
        .iter()
        .filter(|mount| mount.mount_path.starts_with(nginx_config_parser::CONFIG_DIR))
    {
        let volume = spec.volumes.iter().find(|volume| volume.name == mount.name);
        let Some(map) = volume.and_then(|volume: &Volume| volume.config_map.as_ref()) else {
            continue;
        };
        let key = (object.meta().namespace.as_str(), map.name.as_str());
        let Some(found) = objects.find_by_name(Kind::ConfigMap, key) else { continue };
        let Object::ConfigMap(config) = found else { continue };
        for (key, text) in config.data.iter() {
            let path = map.items.iter().find(|item| item.key == *key).map(|item| &item.path);
            let is_listed = map.items.is_empty() || path.is_some();
            let path = path.unwrap_or(key);
            let is_mounted = mount.sub_path.is_empty() || mount.sub_path == *path;
            if is_listed && is_mounted && path.ends_with(".conf") {
                let context = DirectiveContext::for_mounted_file(mount, path);
                files.push((found, key.clone(), strip_comments(text), context));
            }
        }
    }
    files
}

/// Whether the mounted configuration makes an nginx container listen on `port`.
pub(super) fn is_nginx_listening_on(
    (object, spec): (&Object, &PodSpec),
    objects: &ObjectIndex<'_>,
    port: i32,
) -> bool {
    spec.containers
        .iter()
        .filter(|container| nginx_config_parser::is_nginx_container(objects.catalog, container))
        .any(|container| {
            let files = config_files(object, (spec, container), objects);
            files.iter().any(|(_, _, text, _)| listen_ports(text).contains(&port))
        })
}

/// Whether `host` is a Service in the manifests or possibly an external name.
fn is_host_possibly_resolvable(host: &str, namespace: &str, objects: &ObjectIndex<'_>) -> bool {
    let mut parts = host.split('.');
    let (name, qualifier) = (parts.next().unwrap_or_default(), parts.next());
    let rest: Vec<&str> = parts.collect();
    let is_namespace = |ns: &str| {
        objects.iter().any(|object| {
            let meta = object.meta();
            meta.namespace == ns || object.kind() == Kind::Namespace && meta.name == ns
        })
    };
    let is_inside = qualifier.is_none_or(|ns| rest.is_empty() && is_namespace(ns))
        || matches!(rest.as_slice(), ["svc", ..]);
    let key = (qualifier.unwrap_or(namespace), name);
    !is_inside || name == "kubernetes" || objects.find_by_name(Kind::Service, key).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn local_upstream_ports_are_checked_against_other_containers() {
        let text = "upstream php { server 127.0.0.1:9000; } server { listen 80; location / { \
            fastcgi_pass php; } location /a { proxy_pass http://localhost:8080/b; } }";
        assert_eq!(localhost_targets(text), ["localhost:8080", "127.0.0.1:9000"]);
        assert!(upstream_hosts(text).is_empty());
        let pod = |image: &str| -> PodSpec {
            let web = serde_json::json!({"name": "w", "image": "nginx",
                "volumeMounts": [{"name": "v", "mountPath": "/etc/nginx/conf.d"}]});
            let spec = serde_json::json!({"containers": [web, {"name": "c", "image": image}]});
            serde_json::from_value(spec).expect("a pod")
        };
        let is_closed = |image: &str, port: i32| {
            let pod = pod(image);
            is_closed_in_other_containers(
                crate::programs::Catalog::built_in(),
                &pod,
                &pod.containers[0],
                port,
            )
        };
        assert!(!is_closed("php:8.3-fpm", 9000));
        assert!(is_closed("php:8.3-fpm", 9001));
        assert!(!is_closed("shop/web:1", 9001), "unknown");
        let custom = serde_json::json!({"containers": [{"name": "w", "image": "nginx"}, {"name": "c",
            "image": "php:8.3-fpm",
            "volumeMounts": [{"name": "v", "mountPath": "/usr/local/etc/php-fpm.d/z.conf"}]}]});
        let custom: PodSpec = serde_json::from_value(custom).expect("a pod");
        assert!(
            !is_closed_in_other_containers(
                crate::programs::Catalog::built_in(),
                &custom,
                &custom.containers[0],
                9001
            ),
            "a file may set another port"
        );
    }

    #[test]
    fn no_warning_when_proxy_pass_targets_a_port_nginx_listens_on() {
        let count = |listen: &str| {
            let text = format!(
                "server {{ listen 80; location / {{ proxy_pass http://127.0.0.1:8081; }} }} \
                 server {{ listen {listen}; }}"
            );
            let read = |kind, json| Object::from_json(kind, json).expect("an object");
            let named = |name: &str| serde_json::json!({"name": name, "namespace": "a"});
            let data = serde_json::json!({"metadata": named("m"), "data": {"default.conf": text}});
            let pod = serde_json::json!({"metadata": named("p"), "spec": {
                "containers": [{"name": "c", "image": "nginx:1.27",
                    "volumeMounts": [{"name": "v", "mountPath": "/etc/nginx/conf.d"}]}],
                "volumes": [{"name": "v", "configMap": {"name": "m"}}]}});
            let (data, pod) = (read(Kind::ConfigMap, data), read(Kind::Pod, pod));
            let all = ObjectIndex::new(vec![&data, &pod]);
            nginx_caveats(&pod, pod.pod_spec().expect("a pod"), &all).len()
        };
        assert_eq!((count("8081"), count("127.0.0.1:8081"), count("8082")), (0, 0, 1));
    }
}
