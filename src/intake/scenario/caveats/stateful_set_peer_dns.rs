//! Caveats for the DNS names of StatefulSet peers, such as `db-0.db-headless`, which resolve only
//! through the StatefulSet's governing Service.
//!
//! Source: kubernetes/endpointslice:util/controller_utils.go `ShouldSetHostname`;
//! coredns/coredns:plugin/kubernetes/kubernetes.go `findServices` (the Service may have an address).

use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::{Kind, Object, PodSpec, Str};

/// How the names of files end that look like those of pods: `db-0.log`.
const FILES: [&str; 21] = [
    "aof", "bak", "conf", "csv", "data", "db", "dump", "gz", "json", "key", "lock", "log", "pem",
    "pid", "rdb", "sock", "sql", "tar", "txt", "yaml", "zip",
];

/// A name of a pod of the StatefulSet that nobody can look up.
pub(super) fn unknown(object: &Object, spec: &PodSpec, objects: &Objects<'_>) -> Option<Caveat> {
    let Object::StatefulSet(set) = object else { return None };
    let namespace = &object.meta().namespace;
    let is_there = |service: &str| objects.named(Kind::Service, (namespace, service)).is_some();
    let is_known = |service: &str| service == set.spec.service_name && is_there(service);
    // No Service begins with a digit; `db-16.4` is a version.
    let is_file = |service: &str| {
        service.starts_with(|letter: char| letter.is_ascii_digit())
            || FILES.contains(&service) && !is_there(service)
    };
    let all = spec.init_containers.iter().chain(&*spec.containers);
    let texts = all.flat_map(|own| {
        let words = own.command.iter().chain(&own.args);
        words.chain(own.env.iter().map(|own| &own.value)).map(Str::as_str)
    });
    let is_between =
        |letter: char| !letter.is_ascii_alphanumeric() && !['-', '.', '/'].contains(&letter);
    let names = texts.flat_map(|own| own.split(is_between)).map(host_of);
    let mut called = names.filter_map(|own| {
        let service = service_of(own, object.meta().name.as_str(), namespace)?;
        (!is_known(service) && !is_file(service)).then_some(own)
    });
    let field = format!("spec.serviceName ({})", called.next()?);
    Some(Caveat::new(object, &field, Turn::Unready))
}

/// The host in a part of an address: `db-0.hl` of `//db-0.hl/x`, and none of the path `/data/db-0.hl`.
fn host_of(part: &str) -> &str {
    // `/dev/tcp/db-0.hl/80` is how Bash opens a connection.
    let rest = ["//", "/dev/tcp/"].iter().find_map(|start| part.strip_prefix(start));
    rest.unwrap_or(part).split('/').next().unwrap_or_default()
}

/// The Service in the name of a pod: `headless` of `db-0.headless`, `db-0.headless.shop` and
/// `db-0.headless.shop.svc.cluster.local`.
fn service_of<'n>(name: &'n str, set: &str, namespace: &str) -> Option<&'n str> {
    let mut labels = name.trim_end_matches('.').split('.');
    let number = labels.next()?.strip_prefix(set)?.strip_prefix('-')?;
    let is_number = !number.is_empty() && number.bytes().all(|own| own.is_ascii_digit());
    let service = labels.next().filter(|_| is_number)?;
    let rest: Vec<&str> = labels.collect();
    // Another end means a name of the world outside.
    let is_inside = match rest.as_slice() {
        [] => true,
        [home] | [home, "svc", ..] => *home == namespace,
        _ => false,
    };
    is_inside.then_some(service)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn pods_are_called_by_the_service_of_their_set() {
        let told = |asks: &str, service: &str| {
            let set = json!({"metadata": {"name": "db", "namespace": "shop"}, "spec": {
                "serviceName": service, "selector": {"matchLabels": {"a": "b"}}, "template": {
                    "metadata": {"labels": {"a": "b"}}, "spec": {"containers": [
                        {"name": "c", "image": "x:1", "env": [{"name": "PEERS", "value": asks}]}]}}}});
            let spec = json!({"selector": {"a": "b"}, "ports": [{"port": 1}]});
            let inner = json!({"metadata": {"name": "hl", "namespace": "shop"}, "spec": spec});
            let read = |kind, json| Object::from_json(kind, json).expect("an object");
            let set = read(Kind::StatefulSet, set);
            let inner = read(Kind::Service, inner);
            let spec = set.pod_spec().expect("a pod");
            unknown(&set, spec, &Objects::of(vec![&set, &inner])).is_some()
        };
        let peers = "1@db-0.hl.shop.svc.cluster.local:9093,2@db-1.hl:9093";
        assert!(!told(peers, "hl"));
        assert!(told(peers, "db"), "another Service is theirs");
        assert!(told("db-0.lh:9093", "hl"), "there is none of this name");
        assert!(!told("db-0.example.com db-x.hl other-0.hl db.hl", "hl"));
        assert!(!told("/data/db-0.dump1 file:///data/db-0.d db-0.log db-16.4", "hl"), "files");
        assert!(told("http://db-0.lh/x", "hl") && told("/dev/tcp/db-0.lh/80", "hl"));
    }
}
