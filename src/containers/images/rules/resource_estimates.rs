//! Estimates a program's memory usage and startup time.
//!
//! Programs are not run, so these are estimates. A scenario's `images` can override them.

use crate::Catalog;
use crate::ProgramModel;
use crate::api::{Container, ResourceList, Str, well_known_constants};
use crate::catalog_rule_types::MemoryRule;
use crate::kernel::Span;

/// Memory usage in bytes without a request or limit. Simplified: assumes a small server.
const DEFAULT_MEMORY: u64 = 48 << 20;

/// The memory in bytes needed to start any container.
/// Source: moby/moby:daemon/daemon_unix.go `linuxMinMemory`.
const MIN_MEMORY: u64 = 6 << 20;

/// Estimates a container's memory usage in bytes. If the catalogue has no value, the estimate is half of the
/// request, or half of the limit if there is no request.
pub fn estimate_memory_bytes(catalog: &Catalog, container: &Container) -> u64 {
    let amount = |list: &ResourceList| {
        let bytes = list.get(&well_known_constants::MEMORY)?.value();
        u64::try_from(bytes).ok().filter(|bytes| *bytes > 0)
    };
    let resources = &container.resources;
    let request = amount(&resources.requests).or_else(|| amount(&resources.limits));
    let Container { image, command, args, env, .. } = container;
    let words = command.iter().chain(args).chain(env.iter().map(|var| &var.value));
    let heap =
        pretouched_heap_bytes(catalog, image, words.map(|word| word.as_str())).unwrap_or_default();
    // If the container has a custom command, assume that it runs a client, or a server configured to use
    // little memory.
    let program = catalog.program(image);
    let default_heap = if may_set_heap_size(container) {
        0
    } else {
        memory_for_version(program.default_heap, image)
    };
    let is_full_server = command.is_empty()
        && !(program.is(ProgramModel::Mysql) && may_disable_performance_schema(container));
    let min = if is_full_server {
        memory_for_version(program.memory, image).max(default_heap)
    } else {
        0
    };
    let idle = match program.idle_mebibytes {
        Some(mebibytes) => u64::from(mebibytes) << 20,
        None if min > 0 || command.first().is_some_and(|name| name == "sleep") => 0,
        None => request.map_or(DEFAULT_MEMORY, |bytes| bytes / 2),
    };
    idle.max(MIN_MEMORY).max(min).max(heap)
}

/// Whether an option or a mounted file (not read here) may disable MySQL's performance schema, which uses
/// most of its memory.
///
/// Source: dev.mysql.com/doc/refman/8.4/en/performance-schema-startup-configuration.html.
fn may_disable_performance_schema(container: &Container) -> bool {
    let disables = |arg: &Str| {
        let option = arg.to_lowercase().replace('_', "-");
        let value = option.strip_prefix("--performance-schema=").unwrap_or_default();
        ["0", "off", "false"].contains(&value) || option.starts_with("--skip-performance-schema")
    };
    let mut mounts = container.volume_mounts.iter();
    container.args.iter().any(disables)
        || mounts.any(|mount| {
            let path = mount.mount_path.trim_end_matches('/');
            path == "/etc/mysql" || path.contains(".cnf") || path.ends_with("conf.d")
        })
}

/// Whether a variable, an argument or a mounted file may set the heap size of a container's program.
fn may_set_heap_size(container: &Container) -> bool {
    let Container { args, env, env_from, volume_mounts, .. } = container;
    let names = ["HEAP", "JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JVM_"];
    let folders = ["/conf", "/config", "/etc/cassandra"];
    let is_config_dir =
        |path: &Str| folders.iter().any(|end| path.trim_end_matches('/').ends_with(end));
    !env_from.is_empty()
        || env.iter().any(|var| names.iter().any(|name| var.name.contains(name)))
        || args.iter().any(|arg| arg.contains("-Xm"))
        || volume_mounts
            .iter()
            .any(|mount| mount.mount_path.contains("jvm") || is_config_dir(&mount.mount_path))
}

/// Returns the extra time, beyond the default startup time, that the program needs before it starts
/// listening.
pub fn extra_startup_time(catalog: &Catalog, container: &Container) -> Span {
    let seconds = catalog.program(&container.image).startup_seconds;
    seconds
        .filter(|_| container.command.is_empty())
        .map_or(Span::ZERO, |seconds| Span::secs(seconds.into()))
}

/// Converts `memory` to bytes, or returns 0 if it does not apply to this image version.
pub(crate) fn memory_for_version(memory: Option<MemoryRule>, image: &str) -> u64 {
    memory
        .filter(|memory| memory.versions.matches_image(image))
        .map_or(0, |memory| u64::from(memory.mebibytes) << 20)
}

/// The heap size in bytes that the JVM options commit at startup.
pub fn pretouched_heap_bytes<'a>(
    catalog: &Catalog,
    image: &str,
    args: impl Iterator<Item = &'a str>,
) -> Option<u64> {
    let words: Vec<&str> = args.flat_map(str::split_whitespace).collect();
    let touches = catalog.program(image).touches_heap
        || words.iter().any(|word| word.ends_with("+AlwaysPreTouch"));
    let size = words.iter().find_map(|word| word.strip_prefix("-Xms")).filter(|_| touches)?;
    let end = size.find(|ch: char| !ch.is_ascii_digit()).unwrap_or(size.len());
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
    fn estimated_memory_usage_defaults_to_half_of_memory_request() {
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
                estimate_memory_bytes(Catalog::built_in(), &container(requests, limits)),
                mebibytes << 20,
                "{requests} {limits}"
            );
        }
    }

    #[test]
    fn default_heap_applies_without_heap_options() {
        let usage_mib = |image: &str, env: &str| {
            let json = serde_json::json!({
                "image": image, "env": [{"name": env, "value": "-Xms200m -Xmx200m"}],
                "resources": {"limits": {"memory": "256Mi"}},
            });
            estimate_memory_bytes(
                Catalog::built_in(),
                &serde_json::from_value(json).expect("a container"),
            ) >> 20
        };
        assert!(usage_mib("apache/kafka:3.8.0", "A") > 256);
        assert!(usage_mib("apache/kafka:3.8.0", "KAFKA_HEAP_OPTS") < 256);
        assert!(usage_mib("elasticsearch:7.10.2", "A") > 1024);
        assert!(usage_mib("elasticsearch:7.10.2", "ES_JAVA_OPTS") < 1024);
    }

    #[test]
    fn mysql_uses_less_memory_without_performance_schema() {
        let usage_mib = |image: &str, extra: serde_json::Value| {
            let mut json = extra;
            json["image"] = image.into();
            json["resources"] = serde_json::json!({"limits": {"memory": "320Mi"}});
            estimate_memory_bytes(
                Catalog::built_in(),
                &serde_json::from_value(json).expect("a container"),
            ) >> 20
        };
        let off = serde_json::json!({"args": ["--performance-schema=OFF"]});
        let file = serde_json::json!({"volumeMounts": [{"name": "v", "mountPath": "/etc/my.cnf"}]});
        let enabled = serde_json::json!({"args": ["--performance-schema=ON"]});
        assert!(usage_mib("mysql:8.0", off) < 320 && usage_mib("mysql:8.0", file) < 320);
        assert!(
            usage_mib("mysql:8.0", enabled) > 320
                && usage_mib("mysql:8.0", serde_json::json!({})) > 320
        );
    }
}
