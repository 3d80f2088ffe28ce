//! The memory and the startup time of a program.
//!
//! Programs are not run, so these are rules of thumb; the `images` of a scenario say it better.

use crate::Catalog;
use crate::Model;
use crate::api::{Container, ResourceList, Str, well_known_constants};
use crate::catalog_rule_types::Memory;
use crate::kernel::Span;

/// What a program holds that asks for no memory \[bytes\]. Simplified: a small server.
const MEMORY: u64 = 48 << 20;

/// No program gets along with less \[bytes\]: starting a container takes it already.
/// Source: moby/moby:daemon/daemon_unix.go `linuxMinMemory`.
const MEMORY_MIN: u64 = 6 << 20;

/// What the program of a container holds \[bytes\]: half of what it asks for, or half of its limit.
#[must_use]
pub fn memory(catalog: &Catalog, container: &Container) -> u64 {
    let amount = |list: &ResourceList| {
        let bytes = list.get(&well_known_constants::MEMORY)?.value();
        u64::try_from(bytes).ok().filter(|bytes| *bytes > 0)
    };
    let resources = &container.resources;
    let asked = amount(&resources.requests).or_else(|| amount(&resources.limits));
    let Container { image, command, args, env, .. } = container;
    let words = command.iter().chain(args).chain(env.iter().map(|own| &own.value));
    let heap = heap(catalog, image, words.map(|own| own.as_str())).unwrap_or_default();
    // Who is given a command is a client, or a server that is told to be small.
    let program = catalog.program(image);
    let unbound = if bounds_heap(container) { 0 } else { bytes(program.default_heap, image) };
    let is_whole = command.is_empty() && !(program.is(Model::Mysql) && is_made_small(container));
    let least = if is_whole { bytes(program.memory, image).max(unbound) } else { 0 };
    asked.map_or(MEMORY, |bytes| bytes / 2).max(MEMORY_MIN).max(least).max(heap)
}

/// Whether MySQL may be told not to watch itself, which takes most of its memory: by an option, or by a mounted
/// file, which is not read here.
///
/// Source: dev.mysql.com/doc/refman/8.4/en/performance-schema-startup-configuration.html.
fn is_made_small(container: &Container) -> bool {
    let says = |own: &Str| {
        let option = own.to_lowercase().replace('_', "-");
        let value = option.strip_prefix("--performance-schema=").unwrap_or_default();
        ["0", "off", "false"].contains(&value) || option.starts_with("--skip-performance-schema")
    };
    let mut mounts = container.volume_mounts.iter();
    container.args.iter().any(says)
        || mounts.any(|own| {
            let path = own.mount_path.trim_end_matches('/');
            path == "/etc/mysql" || path.contains(".cnf") || path.ends_with("conf.d")
        })
}

/// Whether a variable, an argument or a mounted file may set the heap size of a container's program.
fn bounds_heap(container: &Container) -> bool {
    let Container { args, env, env_from, volume_mounts, .. } = container;
    let names = ["HEAP", "JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JVM_"];
    let folders = ["/conf", "/config", "/etc/cassandra"];
    let says = |own: &Str| folders.iter().any(|end| own.trim_end_matches('/').ends_with(end));
    !env_from.is_empty()
        || env.iter().any(|own| names.iter().any(|name| own.name.contains(name)))
        || args.iter().any(|own| own.contains("-Xm"))
        || volume_mounts.iter().any(|own| own.mount_path.contains("jvm") || says(&own.mount_path))
}

/// How long the program of a container takes until it listens, beside what is usual.
#[must_use]
pub fn warms_up(catalog: &Catalog, container: &Container) -> Span {
    let seconds = catalog.program(&container.image).startup_seconds;
    seconds
        .filter(|_| container.command.is_empty())
        .map_or(Span::ZERO, |own| Span::secs(own.into()))
}

/// An amount of an entry \[bytes\]; 0 when it has none for this version of the image.
pub(crate) fn bytes(memory: Option<Memory>, image: &str) -> u64 {
    memory
        .filter(|own| own.versions.has_tag_of(image))
        .map_or(0, |own| u64::from(own.mebibytes) << 20)
}

/// The heap that a program takes at once \[bytes\], by the words that it is told.
#[must_use]
pub fn heap<'a>(
    catalog: &Catalog,
    image: &str,
    told: impl Iterator<Item = &'a str>,
) -> Option<u64> {
    let words: Vec<&str> = told.flat_map(str::split_whitespace).collect();
    let touches = catalog.program(image).touches_heap
        || words.iter().any(|own| own.ends_with("+AlwaysPreTouch"));
    let size = words.iter().find_map(|own| own.strip_prefix("-Xms")).filter(|_| touches)?;
    let end = size.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(size.len());
    let shift = match size[end..].to_ascii_lowercase().as_str() {
        "k" => 10,
        "m" => 20,
        "g" => 30,
        _ => 0,
    };
    size[..end].parse::<u64>().ok()?.checked_mul(1 << shift)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_holds_half_of_what_it_asks_for() {
        let container = |requests: &str, limits: &str| {
            let json =
                format!("{{\"resources\": {{\"requests\": {requests}, \"limits\": {limits}}}}}");
            serde_json::from_str::<Container>(&json).expect("a container")
        };
        for (requests, limits, mebibytes) in [
            ("{}", "{}", 48),
            (r#"{"memory": "100Mi"}"#, r#"{"memory": "400Mi"}"#, 50),
            ("{}", r#"{"memory": "40Mi"}"#, 20),
            ("{}", r#"{"memory": "1Mi"}"#, 6),
        ] {
            assert_eq!(
                memory(Catalog::built_in(), &container(requests, limits)),
                mebibytes << 20,
                "{requests} {limits}"
            );
        }
    }

    #[test]
    fn a_heap_that_nobody_bounds_is_large() {
        let held = |image: &str, env: &str| {
            let json = serde_json::json!({
                "image": image, "env": [{"name": env, "value": "-Xms200m -Xmx200m"}],
                "resources": {"limits": {"memory": "256Mi"}},
            });
            memory(Catalog::built_in(), &serde_json::from_value(json).expect("a container")) >> 20
        };
        assert!(held("apache/kafka:3.8.0", "A") > 256);
        assert!(held("apache/kafka:3.8.0", "KAFKA_HEAP_OPTS") < 256);
        assert!(held("elasticsearch:7.10.2", "A") > 1024);
        assert!(held("elasticsearch:7.10.2", "ES_JAVA_OPTS") < 1024);
    }

    #[test]
    fn mysql_can_be_made_small() {
        let held = |image: &str, more: serde_json::Value| {
            let mut json = more;
            json["image"] = image.into();
            json["resources"] = serde_json::json!({"limits": {"memory": "320Mi"}});
            memory(Catalog::built_in(), &serde_json::from_value(json).expect("a container")) >> 20
        };
        let off = serde_json::json!({"args": ["--performance-schema=OFF"]});
        let file = serde_json::json!({"volumeMounts": [{"name": "v", "mountPath": "/etc/my.cnf"}]});
        let on = serde_json::json!({"args": ["--performance-schema=ON"]});
        assert!(held("mysql:8.0", off) < 320 && held("mysql:8.0", file) < 320);
        assert!(held("mysql:8.0", on) > 320 && held("mysql:8.0", serde_json::json!({})) > 320);
    }
}
