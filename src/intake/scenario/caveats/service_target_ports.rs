//! Caveats for Service target ports that no container seems to open.
//!
//! What a container says of its ports is no promise: its program may open others. But it is the best
//! that is known of a program of which nobody else knows anything.

use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::{Container, IntOrString, Kind, Object, PodSpec, Str};
use crate::programs::reference::repository;
use crate::programs::{Catalog, Model, shell};

/// The highest privileged port: by tradition only root can open those up to it.
const PRIVILEGED_MAX: i32 = 1023;

/// How a text calls the machine that it is read on.
const HERE: [&str; 7] = ["", "*", "0.0.0.0", "127.0.0.1", "::", "[::]", "localhost"];

/// Whether a container of an object seems not to listen on a port, by its image, by what its manifest says
/// and by the `texts` that the pod mounts.
fn is_closed(
    catalog: &Catalog,
    (object, spec): (&Object, &PodSpec),
    container: &Container,
    port: i32,
    texts: &[String],
) -> bool {
    // Of known programs the run itself shows it.
    if shell::ports(catalog, container).is_some() {
        return false;
    }
    if catalog.program(&container.image).has_health_port(port) {
        return false;
    }
    if shell::is_local(container) {
        return true;
    }
    // Settings change the port for clients, and hardly ever those through which the replicas talk to each
    // other.
    let image = Container { image: container.image.clone(), ..Container::default() };
    let usual = shell::ports(catalog, &image).unwrap_or_default();
    if usual.len() > 1 && port > PRIVILEGED_MAX && usual.contains(&port) {
        return false;
    }
    let number = port.to_string();
    let is_told =
        |text: &str| text.split(|letter: char| !letter.is_ascii_digit()).any(|own| own == number);
    let words = container.command.iter().chain(&container.args).map(|own| own.as_str());
    let mut told = words.clone().chain(container.env.iter().map(|own| own.value.as_str()));
    let is_switched = || {
        let mut all = words.clone().chain(texts.iter().map(String::as_str));
        let switch = catalog.program(&container.image).switch_of(port);
        switch.is_some_and(|word| all.any(|own| own.contains(word)))
    };
    let declares = container.ports.iter().any(|own| own.container_port > 0);
    // Without a list of ports only a known program is known to open no others.
    let is_known =
        || !usual.is_empty() && !usual.contains(&port) && is_plain(catalog, spec, container, port);
    // Its options count more than the list.
    let is_shut = shell::opens_by_options(catalog, container, port) == Some(false);
    let is_open = !is_shut && container.ports.iter().any(|own| own.container_port == port);
    (declares || is_shut || is_known())
        && !is_open
        && container.env_from.is_empty()
        && !told.any(is_told)
        && !is_switched()
        && !texts.iter().any(|own| is_named(own, &number, &object.meta().name))
}

/// Whether a container runs the program of its well-known image, and all of its settings can be read here
/// and name the ports that they open.
fn is_plain(catalog: &Catalog, spec: &PodSpec, container: &Container, port: i32) -> bool {
    let entry = catalog.mirrored(&container.image);
    let image = repository(&container.image);
    let name = image.rsplit('/').next().unwrap_or_default();
    let first = container.command.iter().chain(&container.args).next();
    let is_own = first.is_none_or(|own| {
        let program = own.rsplit('/').next().unwrap_or_default();
        let rest = program.strip_prefix(name);
        own.starts_with('-') && container.command.is_empty()
            || rest.is_some_and(|rest| ["", "d", "-server"].contains(&rest))
    });
    let is_readable = |name: &str| {
        let volume = spec.volumes.iter().find(|own| own.name == name);
        volume.is_some_and(|own| own.config_map.is_some() || own.secret.is_some())
    };
    let mut mounts = container.volume_mounts.iter().filter(|own| !is_readable(&own.name));
    let is_hidden = mounts.any(|own| ["/etc", "conf"].iter().any(|it| own.mount_path.contains(it)));
    let mut env = container.env.iter();
    let is_variable = env.any(|own| own.name.contains("PORT") && own.value_from.is_some());
    // Traefik opens its inner port by a word of its settings.
    let is_inner = entry.is(Model::Traefik) && port == 8080;
    let is_inner = is_inner && shell::opens_by_options(catalog, container, port) != Some(false);
    is_own && !is_hidden && !is_variable && !is_inner && !entry.opens_more_ports
}

/// Whether a text names a port of the machine that it is read on: `listen 8080` and `0.0.0.0:8080`, and not
/// `db:8080`. `home` begins the names of the pods that read it.
fn is_named(text: &str, number: &str, home: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let is_between = |letter: char| letter.is_whitespace() || "\"'/=,@(".contains(letter);
    text.match_indices(number).any(|(start, _)| {
        let (before, after) = (&text[..start], &text[start + number.len()..]);
        let host = before.strip_suffix(':').and_then(|own| own.rsplit(is_between).next());
        let is_here = host.is_none_or(|own| {
            let is_field = own.to_lowercase().ends_with("port");
            HERE.contains(&own) || own.contains('$') || own.starts_with(home) || is_field
        });
        !before.ends_with(is_digit) && !after.starts_with(is_digit) && is_here
    })
}

/// What stands in the ConfigMaps and Secrets that a pod mounts.
fn texts(object: &Object, spec: &PodSpec, objects: &Objects<'_>) -> Vec<String> {
    let mut named: Vec<(Kind, &Str)> = Vec::new();
    for volume in spec.volumes.iter() {
        named.extend(volume.config_map.as_ref().map(|own| (Kind::ConfigMap, &own.name)));
        named.extend(volume.secret.as_ref().map(|own| (Kind::Secret, &own.secret_name)));
        for source in volume.projected.iter().flat_map(|own| &own.sources) {
            named.extend(source.config_map.as_ref().map(|own| (Kind::ConfigMap, &own.name)));
            named.extend(source.secret.as_ref().map(|own| (Kind::Secret, &own.name)));
        }
    }
    let namespace = &object.meta().namespace;
    let found = named.into_iter().filter_map(|(kind, name)| objects.named(kind, (namespace, name)));
    found.flat_map(Object::texts).collect()
}

/// Whether it is known of all other containers of a pod that they do not listen on a port. The list of
/// ports is no promise: many a program opens more than it names.
pub(super) fn is_shut_inside(
    catalog: &Catalog,
    spec: &PodSpec,
    web: &Container,
    port: i32,
) -> bool {
    let is_shut =
        |own: &Container| shell::ports(catalog, own).is_some_and(|own| !own.contains(&port));
    let beside = spec.init_containers.iter().filter(|own| own.restart_policy.is_some());
    let mut all = spec.containers.iter().chain(beside).filter(|own| own.name != web.name);
    // With `hostNetwork`, other programs of the machine may listen there.
    !spec.host_network && all.all(is_shut)
}

/// Services of an object's pods that seem to ask where nobody listens.
pub(super) fn closed(object: &Object, spec: &PodSpec, objects: &Objects<'_>) -> Vec<Caveat> {
    let mut doubts = Vec::new();
    for service in objects.services_of(object) {
        let Object::Service(own) = service else { continue };
        for port in &own.spec.ports {
            let target = port.target_port.clone().unwrap_or(IntOrString::Int(port.port));
            let number = spec.resolve_port(&target, &port.protocol).filter(|port| *port > 0);
            let is_udp = port.protocol == "UDP";
            // Where it is the only port, nothing is ready behind the Service, and that is red.
            let is_nobodys = || {
                let behind = objects.behind(own);
                let mut specs = behind.iter().filter_map(|it| it.pod_spec());
                let has_it = |it: &PodSpec| it.resolve_port(&target, &port.protocol) > Some(0);
                let is_name = matches!(target, IntOrString::String(_)) && !own.spec.is_headless();
                is_name && own.spec.ports.len() > 1 && !specs.any(has_it)
            };
            let all_closed = |port: i32, texts: &[String]| {
                let mut all = spec.containers.iter();
                all.all(|own| is_closed(objects.catalog, (object, spec), own, port, texts))
            };
            // Texts can only name more ports, and are seldom needed.
            let is_shut = |port| {
                !is_udp && all_closed(port, &[]) && all_closed(port, &texts(object, spec, objects))
            };
            if number.map_or_else(is_nobodys, is_shut) {
                let field = format!("spec.ports[].targetPort ({target})");
                doubts.push(Caveat::about(object, service, &field, Turn::Closed));
            }
        }
    }
    doubts
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn copies_speak_through_ports_that_nobody_declares() {
        let closed = |image: &str, port: i32| {
            let own = json!({"name": "c", "image": image, "ports": [{"containerPort": 5672}],
                "volumeMounts": [{"name": "v", "mountPath": "/etc/rabbitmq"}]});
            let pod = json!({"metadata": {"name": "p"}, "spec": {"containers": [own]}});
            let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
            let spec = pod.pod_spec().expect("a pod");
            is_closed(Catalog::built_in(), (&pod, spec), &spec.containers[0], port, &[])
        };
        assert!(!closed("rabbitmq:3.13-management", 25672));
        assert!(closed("rabbitmq:3.13-management", 8080));
        assert!(closed("shop/queue:1", 25672));
    }

    #[test]
    fn a_port_by_a_name_that_no_container_gives_leads_nowhere() {
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let pod = json!({"metadata": {"name": "p", "namespace": "a", "labels": {"a": "b"}},
            "spec": {"containers": [{"name": "c", "image": "x:1",
                "ports": [{"name": "web", "containerPort": 8000}]}]}});
        let pod = read(Kind::Pod, pod);
        let told = |target: &str| {
            let ports = json!([{"name": "a", "port": 80, "targetPort": target},
                {"name": "b", "port": 81, "targetPort": 8000}]);
            let service = json!({"metadata": {"name": "s", "namespace": "a"},
                "spec": {"selector": {"a": "b"}, "ports": ports}});
            let service = read(Kind::Service, service);
            closed(&pod, pod.pod_spec().expect("a pod"), &Objects::of(vec![&pod, &service])).len()
        };
        assert_eq!((told("web"), told("http")), (0, 1));
    }

    /// Whether a Service's port seems closed, of a container with some arguments and, mounted, some text.
    fn is_doubted(image: &str, args: serde_json::Value, text: &str, port: i32) -> bool {
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let pod = json!({"metadata": {"name": "p", "namespace": "a", "labels": {"a": "b"}}, "spec": {
            "containers": [{"name": "c", "image": image, "args": args,
                "volumeMounts": [{"name": "v", "mountPath": "/etc/app"}]}],
            "volumes": [{"name": "v", "configMap": {"name": "m"}}]}});
        let map = json!({"metadata": {"name": "m", "namespace": "a"}, "data": {"app.conf": text}});
        let service = json!({"metadata": {"name": "s", "namespace": "a"},
            "spec": {"selector": {"a": "b"}, "ports": [{"port": 80, "targetPort": port}]}});
        let (pod, map) = (read(Kind::Pod, pod), read(Kind::ConfigMap, map));
        let service = read(Kind::Service, service);
        let all = Objects::of(vec![&pod, &map, &service]);
        !closed(&pod, pod.pod_spec().expect("a pod"), &all).is_empty()
    }

    #[test]
    fn a_known_program_with_arguments_opens_no_other_port() {
        let rows = [
            ("redis:7", json!(["--appendonly", "yes"]), 6380, true),
            ("redis:7", json!(["--appendonly", "yes"]), 6379, false),
            ("redis:7", json!(["redis-server", "--port", "6380"]), 6380, false),
            ("redis:7", json!(["redis-server", "--save", "60 1"]), 6380, true),
            ("redis:7", json!(["redis-sentinel", "/etc/app/app.conf"]), 26379, false),
            ("mongo:7", json!(["--replSet", "rs0", "--bind_ip_all"]), 27018, true),
            ("mongo:7", json!(["--replSet", "rs0", "--shardsvr"]), 27018, false),
            ("prom/prometheus:v2.53.0", json!(["--config.file=/etc/app/app.conf"]), 9091, true),
            ("traefik:v3.1", json!(["--providers.kubernetesingress"]), 8081, true),
            ("traefik:v3.1", json!(["--api.insecure=true"]), 8080, false),
            ("shop/web:1", json!(["--verbose"]), 8081, false),
        ];
        for (image, args, port, wanted) in rows {
            assert_eq!(is_doubted(image, args.clone(), "", port), wanted, "{image} {args} {port}");
        }
    }

    #[test]
    fn a_mounted_text_names_ports() {
        let rows = [
            ("endpoint: 0.0.0.0:5317", false),
            ("listen 5317;", false),
            ("port: 5317", false),
            ("\"port\":5317", false),
            ("endpoint: ${env:POD_IP}:5317", false),
            ("address = p-0.hl:5317", false),
            ("proxy_pass http://db:5317;", true),
            ("listen 15317;", true),
        ];
        for (text, wanted) in rows {
            assert_eq!(is_doubted("redis:7", json!(["--save", ""]), text, 5317), wanted, "{text}");
        }
    }
}
