//! Compares the network settings of a pod with those of a pod that was ready in a cluster dump.

use serde_json::Value;

use crate::api::{Container, PodSpec};

use super::dump_containers::startup_texts;

fn list<'s>(spec: &'s PodSpec, pointer: &str) -> &'s [Value] {
    spec.rest.at(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// Each host name of `hostAliases` with its address, in the order of `/etc/hosts`.
fn host_aliases(spec: &PodSpec) -> Vec<(&str, &Value)> {
    let mut aliases = Vec::new();
    for alias in list(spec, "/hostAliases") {
        let names = alias["hostnames"].as_array().into_iter().flatten().filter_map(Value::as_str);
        aliases.extend(names.map(|name| (name, &alias["ip"])));
    }
    aliases
}

fn alias_addresses<'s>(spec: &'s PodSpec, host: &str) -> Vec<&'s Value> {
    let aliases = host_aliases(spec).into_iter().filter(|(name, _)| *name == host);
    aliases.map(|(_, address)| address).collect()
}

fn has_same_nameservers(new: &PodSpec, old: &PodSpec) -> bool {
    let policy = |spec: &PodSpec| {
        spec.rest.get("dnsPolicy").filter(|policy| **policy != "ClusterFirst").cloned()
    };
    new.host_network == old.host_network
        && policy(new) == policy(old)
        && list(new, "/dnsConfig/nameservers") == list(old, "/dnsConfig/nameservers")
}

/// Whether two pods have the same network and resolve names in the same way.
pub(super) fn has_same_network(new: &PodSpec, old: &PodSpec) -> bool {
    has_same_nameservers(new, old)
        && new.rest.get("hostAliases") == old.rest.get("hostAliases")
        && new.rest.get("dnsConfig") == old.rest.get("dnsConfig")
}

/// Whether the names that a container resolved in the pod `old` have the same addresses in the pod `new`.
/// `files` holds the contents of the container's mounted files.
///
/// Simplified: `dnsConfig.options` and an appended search domain are assumed to change no answer. A container is
/// assumed to need only the names that it, its files or an init container mentions.
pub(super) fn keeps_name_resolution(
    new: &PodSpec,
    old: &PodSpec,
    container: &Container,
    files: &[String],
) -> bool {
    if !has_same_nameservers(new, old)
        || !list(new, "/dnsConfig/searches").starts_with(list(old, "/dnsConfig/searches"))
    {
        return false;
    }
    for (host, _) in host_aliases(old).into_iter().chain(host_aliases(new)) {
        let old_addresses = alias_addresses(old, host);
        if old_addresses == alias_addresses(new, host) {
            continue;
        }
        // A new alias overrides the address that DNS gave for the name.
        let is_mentioned = mentions_host(container, host)
            || new.init_containers.iter().any(|init| mentions_host(init, host))
            || files.iter().any(|text| contains_host(text, host));
        if !old_addresses.is_empty() || is_mentioned {
            return false;
        }
    }
    true
}

fn mentions_host(container: &Container, host: &str) -> bool {
    let values = container.env.iter().map(|var| &var.value);
    startup_texts(container).chain(values).any(|text| contains_host(text, host))
}

/// Whether `host` occurs in a text, other than inside a longer word.
fn contains_host(text: &str, host: &str) -> bool {
    let text = text.to_lowercase();
    text.match_indices(host).any(|(start, _)| {
        !text[..start].ends_with(char::is_alphanumeric)
            && !text[start + host.len()..].starts_with(char::is_alphanumeric)
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn dumped_spec() -> PodSpec {
        let container = json!({
            "command": ["serve", "queue.corp"],
            "args": ["--mail=MAIL.corp"],
            "env": [{"name": "URL", "value": "http://db.corp:80"}],
            "lifecycle": {"postStart": {"exec": {"command": ["wget", "hook.corp"]}}},
        });
        let init = json!({"command": ["wget", "init.corp"]});
        let mut spec: PodSpec =
            serde_json::from_value(json!({"containers": [container], "initContainers": [init]}))
                .unwrap();
        spec.rest.set("hostAliases", Some(json!([{"ip": "192.0.2.1", "hostnames": ["old.corp"]}])));
        spec.rest.set("dnsConfig", Some(json!({"searches": ["a"]})));
        spec
    }

    fn is_kept_with(field: &str, value: Value) -> bool {
        let (mut new, old) = (dumped_spec(), dumped_spec());
        new.rest.set(field, Some(value));
        keeps_name_resolution(&new, &old, &new.containers[0], &["url=file.corp".to_owned()])
    }

    #[test]
    fn an_added_alias_matters_only_if_its_name_is_in_use() {
        for name in ["unused", "old", "queue", "mail", "db", "hook", "init", "file"] {
            let aliases = json!([
                {"ip": "192.0.2.2", "hostnames": [format!("{name}.corp")]},
                {"ip": "192.0.2.1", "hostnames": ["old.corp"]},
            ]);
            assert_eq!(is_kept_with("hostAliases", aliases), name == "unused", "{name}");
        }
    }

    #[test]
    fn a_host_name_is_not_found_inside_a_longer_word() {
        let texts = ["mongodb", "dbus", "${HOST:-db}", "cd /\ndb"];
        assert_eq!(texts.map(|text| contains_host(text, "db")), [false, false, true, true]);
    }

    #[test]
    fn the_old_aliases_search_order_and_nameservers_must_stay() {
        for (field, value, expected) in [
            ("hostAliases", json!([]), false),
            ("hostAliases", json!([{"ip": "192.0.2.2", "hostnames": ["old.corp"]}]), false),
            ("dnsConfig", json!({"searches": ["a", "b"]}), true),
            ("dnsConfig", json!({"searches": ["b", "a"]}), false),
            ("dnsConfig", json!({}), false),
            ("dnsConfig", json!({"searches": ["a"], "options": [{"name": "edns0"}]}), true),
            ("dnsConfig", json!({"searches": ["a"], "nameservers": ["192.0.2.3"]}), false),
            ("dnsPolicy", json!("ClusterFirst"), true),
            ("dnsPolicy", json!("Default"), false),
        ] {
            assert_eq!(is_kept_with(field, value.clone()), expected, "{field}: {value}");
        }
    }
}
