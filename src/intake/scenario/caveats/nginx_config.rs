//! Caveats for a web server's configuration in the manifests: ports, upstream servers and syntax errors.

use super::object_index::Objects;
use super::service_target_ports::is_shut_inside;
use super::{Caveat, Turn};
use crate::api::pod_volumes::Volume;
use crate::api::{Container, Kind, Object, PodSpec, Str};
use crate::programs::models::nginx_config_parser::{
    self, Place, beside, ports, unreadable, upstreams, without_comments,
};

/// Everything in the configuration of an object's web servers that could keep them from serving.
pub(super) fn mistakes(object: &Object, spec: &PodSpec, objects: &Objects<'_>) -> Vec<Caveat> {
    let mut doubts = Vec::new();
    for own in
        spec.containers.iter().filter(|own| nginx_config_parser::is_run_by(objects.catalog, own))
    {
        let files = files(object, (spec, own), objects);
        for (source, file, text, place) in &files {
            let field = |why: &str| format!("data[{file}] ({why})");
            let mut doubt = |why: &str, turn| {
                doubts.push(Caveat::about(object, source, &field(why), turn));
            };
            if let Some(why) =
                unreadable(text).or_else(|| nginx_config_parser::misplaced(text, *place))
            {
                doubt(&why, Turn::Unready);
                continue;
            }
            for host in upstreams(text) {
                let is_named = || {
                    let names = spec.rest.get("hostAliases").map(ToString::to_string);
                    names.is_some_and(|own| own.contains(&format!("\"{host}\"")))
                };
                if !is_found(&host, &object.meta().namespace, objects) && !is_named() {
                    doubt(&host, Turn::Unready);
                }
            }
            for target in beside(text) {
                let port = target.rsplit(':').next().and_then(|own| own.parse().ok());
                // It may pass on to itself.
                let is_own = |port| files.iter().any(|(_, _, text, _)| ports(text).contains(&port));
                if port.is_some_and(|port| {
                    !is_own(port) && is_shut_inside(objects.catalog, spec, own, port)
                }) {
                    doubt(target, Turn::Unready);
                }
            }
        }
        let replaces = nginx_config_parser::replaces_server(
            own,
            files.iter().map(|(_, _, text, _)| text.as_str()),
        );
        let all = files.iter().filter(|_| replaces);
        let listens: Vec<i32> = all.flat_map(|(_, _, text, _)| ports(text)).collect();
        let probes = [&own.readiness_probe, &own.liveness_probe, &own.startup_probe];
        let asked = probes.into_iter().flatten().filter_map(|probe| {
            let http = probe.http_get.as_ref().map(|own| &own.port);
            own.resolve_port(http.or(probe.tcp_socket.as_ref().map(|own| &own.port))?)
        });
        let mut closed = asked.filter(|port| !listens.is_empty() && !listens.contains(port));
        if let (Some(port), Some((source, file, ..))) = (closed.next(), files.first()) {
            let field = format!("data[{file}] (listen {}, and not {port})", listens[0]);
            doubts.push(Caveat::about(object, source, &field, Turn::Unready));
        }
    }
    doubts
}

/// Configuration files that a container gets from ConfigMaps of the manifests.
fn files<'m>(
    object: &Object,
    (spec, container): (&PodSpec, &Container),
    objects: &Objects<'m>,
) -> Vec<(&'m Object, Str, String, Place)> {
    let mut files = Vec::new();
    for mount in container
        .volume_mounts
        .iter()
        .filter(|own| own.mount_path.starts_with(nginx_config_parser::DIRECTORY))
    {
        let volume = spec.volumes.iter().find(|own| own.name == mount.name);
        let Some(map) = volume.and_then(|own: &Volume| own.config_map.as_ref()) else { continue };
        let key = (object.meta().namespace.as_str(), map.name.as_str());
        let Some(found) = objects.named(Kind::ConfigMap, key) else { continue };
        let Object::ConfigMap(own) = found else { continue };
        for (key, text) in own.data.iter() {
            let path = map.items.iter().find(|item| item.key == *key).map(|item| &item.path);
            let is_listed = map.items.is_empty() || path.is_some();
            let path = path.unwrap_or(key);
            let is_meant = mount.sub_path.is_empty() || mount.sub_path == *path;
            if is_listed && is_meant && path.ends_with(".conf") {
                let place = Place::of(mount, path);
                files.push((found, key.clone(), without_comments(text), place));
            }
        }
    }
    files
}

/// Whether a web server of a pod opens that port by the configuration that the manifests bring.
pub(super) fn opens((object, spec): (&Object, &PodSpec), objects: &Objects<'_>, port: i32) -> bool {
    spec.containers.iter().filter(|own| nginx_config_parser::is_run_by(objects.catalog, own)).any(
        |own| {
            let files = files(object, (spec, own), objects);
            files.iter().any(|(_, _, text, _)| ports(text).contains(&port))
        },
    )
}

/// Whether a Service of the manifests has a name, or somebody outside the cluster may have it.
fn is_found(host: &str, namespace: &str, objects: &Objects<'_>) -> bool {
    let mut parts = host.split('.');
    let (name, own) = (parts.next().unwrap_or_default(), parts.next());
    let rest: Vec<&str> = parts.collect();
    let is_home = |home: &str| {
        objects.iter().any(|it| {
            let meta = it.meta();
            meta.namespace == home || it.kind() == Kind::Namespace && meta.name == home
        })
    };
    let is_inside = own.is_none_or(|home| rest.is_empty() && is_home(home))
        || matches!(rest.as_slice(), ["svc", ..]);
    let key = (own.unwrap_or(namespace), name);
    !is_inside || name == "kubernetes" || objects.named(Kind::Service, key).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_web_server_passes_on_to_others_of_its_pod() {
        let text = "upstream php { server 127.0.0.1:9000; } server { listen 80; location / { \
            fastcgi_pass php; } location /a { proxy_pass http://localhost:8080/b; } }";
        assert_eq!(beside(text), ["localhost:8080", "127.0.0.1:9000"]);
        assert!(upstreams(text).is_empty());
        let pod = |image: &str| -> PodSpec {
            let web = serde_json::json!({"name": "w", "image": "nginx",
                "volumeMounts": [{"name": "v", "mountPath": "/etc/nginx/conf.d"}]});
            let own = serde_json::json!({"containers": [web, {"name": "c", "image": image}]});
            serde_json::from_value(own).expect("a pod")
        };
        let is_shut = |image: &str, port: i32| {
            let pod = pod(image);
            is_shut_inside(crate::programs::Catalog::built_in(), &pod, &pod.containers[0], port)
        };
        assert!(!is_shut("php:8.3-fpm", 9000));
        assert!(is_shut("php:8.3-fpm", 9001));
        assert!(!is_shut("shop/web:1", 9001), "nobody knows");
        let told = serde_json::json!({"containers": [{"name": "w", "image": "nginx"}, {"name": "c",
            "image": "php:8.3-fpm",
            "volumeMounts": [{"name": "v", "mountPath": "/usr/local/etc/php-fpm.d/z.conf"}]}]});
        let told: PodSpec = serde_json::from_value(told).expect("a pod");
        assert!(
            !is_shut_inside(crate::programs::Catalog::built_in(), &told, &told.containers[0], 9001),
            "a file may say another port"
        );
    }

    #[test]
    fn a_web_server_may_pass_on_to_itself() {
        let told = |listen: &str| {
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
            let all = Objects::of(vec![&data, &pod]);
            mistakes(&pod, pod.pod_spec().expect("a pod"), &all).len()
        };
        assert_eq!((told("8081"), told("127.0.0.1:8081"), told("8082")), (0, 0, 1));
    }
}
