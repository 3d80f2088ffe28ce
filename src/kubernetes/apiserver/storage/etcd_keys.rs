//! Maps objects to etcd keys. `/registry` is the value of `--etcd-prefix`.

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::wire::etcd::{Key, Value};

use super::write_txn;
use crate::service_allocator;

/// The key prefix of a kind, including the trailing slash.
pub const fn key_prefix_for_kind(kind: Kind) -> &'static str {
    kind.facts().etcd
}

/// The etcd key of an object.
pub fn key(kind: Kind, object: &ObjectKey) -> Key {
    let prefix = key_prefix_for_kind(kind);
    let ObjectKey { namespace, name } = object;
    let mut text = String::with_capacity(prefix.len() + namespace.len() + 1 + name.len());
    text.push_str(prefix);
    if kind.is_namespaced() {
        text.push_str(namespace);
        text.push('/');
    }
    text.push_str(name);
    Key::from(text)
}

/// All etcd entries of an object: the object itself and its IP and port allocations.
pub fn etcd_entries(object: &Object) -> impl Iterator<Item = (Key, Value)> {
    let entry = (key(object.kind(), &object.key()), Value::Object(object.clone()));
    let claims = service_allocator::allocation_keys(object)
        .into_iter()
        .map(|claim| (claim, Value::from(write_txn::ALLOCATED)));
    std::iter::once(entry).chain(claims)
}

/// The key prefix of a kind, optionally limited to one namespace.
pub(crate) fn list_prefix(kind: Kind, namespace: Option<&Str>) -> Key {
    match namespace {
        Some(namespace) => Key::from(format!("{}{namespace}/", key_prefix_for_kind(kind))),
        None => Key::from(key_prefix_for_kind(kind)),
    }
}

/// Extracts the namespace and name from an etcd key.
pub(crate) fn parse_key(kind: Kind, key: &str) -> Option<ObjectKey> {
    let rest = key.strip_prefix(key_prefix_for_kind(kind))?;
    if kind.is_namespaced() {
        let (namespace, name) = rest.split_once('/')?;
        Some(ObjectKey::new(namespace, name))
    } else {
        Some(ObjectKey::new("", rest))
    }
}

/// The key that marks a Service IP as allocated.
///
/// Since 1.33, upstream reserves the IP by storing an `IPAddress` object at this key.
pub(crate) fn ip_address_key(address: &str) -> Key {
    Key::from(format!("/registry/ipaddresses/{address}"))
}

/// The key that marks a node port as allocated.
///
/// Simplified: upstream keeps one bitmap under `/registry/ranges/servicenodeports`. One key per port gives
/// the same guarantee without contention between Services.
pub(crate) fn node_port_key(port: i32) -> Key {
    Key::from(format!("/registry/ranges/servicenodeports/{port}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_match_the_upstream_layout_and_round_trip() {
        let check = |kind: Kind, namespace: &str, name: &str, expected: &str| {
            let object_key = ObjectKey::new(namespace, name);
            assert_eq!(key(kind, &object_key), expected);
            assert_eq!(parse_key(kind, expected), Some(object_key));
            assert!(expected.starts_with(&*list_prefix(kind, None)));
        };
        check(Kind::Pod, "default", "web-1", "/registry/pods/default/web-1");
        check(Kind::Node, "", "n1", "/registry/minions/n1");
        check(Kind::Service, "default", "web", "/registry/services/specs/default/web");
        check(Kind::Lease, "kube-node-lease", "n1", "/registry/leases/kube-node-lease/n1");
        assert_eq!(list_prefix(Kind::Event, Some(&"a".into())), "/registry/events/a/");
    }
}
