//! Checks that nginx directives are in a valid context: a top-level `server` in `nginx.conf`, or
//! `http` in a file of `conf.d`, prevents it from starting.
//!
//! Source: nginx.org/en/docs/ngx_core_module.html, nginx/nginx:src/core/ngx_conf_file.c
//! `ngx_conf_handler` ("unknown directive", "directive is not allowed here"), src/event/ngx_event.c
//! `ngx_event_init_conf` ("no \"events\" section in configuration").

use crate::api::pod_volumes::VolumeMount;

/// The context in which nginx reads a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DirectiveContext {
    /// The top level of the main configuration file, `nginx.conf`.
    Main,
    /// Inside the `http` block.
    Http,
    /// Unknown: the file may be included anywhere.
    Anywhere,
}

impl DirectiveContext {
    /// The context of the file at `path` in a mounted volume.
    pub fn for_mounted_file(mount: &VolumeMount, path: &str) -> Self {
        let folder = mount.mount_path.trim_end_matches('/');
        let full_path =
            if mount.sub_path.is_empty() { format!("{folder}/{path}") } else { folder.to_owned() };
        match full_path.strip_prefix("/etc/nginx/") {
            Some("nginx.conf") => DirectiveContext::Main,
            Some(rest) if rest.starts_with("conf.d/") => DirectiveContext::Http,
            _ => DirectiveContext::Anywhere,
        }
    }
}

/// The directives allowed at the top level of `nginx.conf`.
const MAIN_DIRECTIVES: &[&str] = &[
    "daemon",
    "debug_points",
    "env",
    "error_log",
    "events",
    "google_perftools_profiles",
    "http",
    "include",
    "load_module",
    "lock_file",
    "mail",
    "master_process",
    "pcre_jit",
    "pid",
    "quic_bpf",
    "ssl_engine",
    "ssl_object_cache_inheritable",
    "stream",
    "thread_pool",
    "timer_resolution",
    "user",
    "worker_aio_requests",
    "worker_cpu_affinity",
    "worker_priority",
    "worker_processes",
    "worker_rlimit_core",
    "worker_rlimit_nofile",
    "worker_shutdown_timeout",
    "working_directory",
];
/// The top-level directives that are also allowed in `http`.
const ALSO_IN_HTTP: [&str; 2] = ["error_log", "include"];

/// Reports the first nginx directive that is not allowed in its context, or a required section that is
/// missing.
pub fn find_misplaced_directive(text: &str, context: DirectiveContext) -> Option<String> {
    let names = top_level_directives(text)?;
    let has_directive = |name: &str| names.iter().any(|other| other == name);
    let is_wrong = |name: &&String| {
        let in_main = MAIN_DIRECTIVES.contains(&name.as_str());
        match context {
            // A module can define additional sections.
            DirectiveContext::Main => {
                !in_main && !has_directive("load_module") && !has_directive("include")
            }
            DirectiveContext::Http => in_main && !ALSO_IN_HTTP.contains(&name.as_str()),
            DirectiveContext::Anywhere => false,
        }
    };
    let lacks_events =
        context == DirectiveContext::Main && !has_directive("events") && !has_directive("include");
    names.iter().find(is_wrong).cloned().or_else(|| lacks_events.then(|| "events".to_owned()))
}

/// The names of the top-level directives, or `None` if the braces are unbalanced.
fn top_level_directives(text: &str) -> Option<Vec<String>> {
    let mut names = Vec::new();
    let (mut depth, mut quote, mut escaped) = (0_usize, None, false);
    let mut statement = String::new();
    for ch in text.chars() {
        let was_escaped = escaped;
        escaped = ch == '\\' && !was_escaped;
        match (quote, ch) {
            _ if was_escaped => {}
            (Some(open), _) if ch == open => quote = None,
            (None, '"' | '\'') => quote = Some(ch),
            (None, ';' | '{') => {
                let name = statement.split_whitespace().next().unwrap_or_default();
                if depth == 0 && !name.is_empty() {
                    names.push(name.to_owned());
                }
                statement.clear();
                depth += usize::from(ch == '{');
            }
            (None, '}') => {
                depth = depth.checked_sub(1)?;
                statement.clear();
            }
            _ if depth == 0 => statement.push(ch),
            _ => {}
        }
    }
    (depth == 0 && quote.is_none()).then_some(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn misplaced_directives_are_detected() {
        let cases = [
            ("events {} http { server { listen 80; } }", DirectiveContext::Main, None),
            ("server { listen 80; }", DirectiveContext::Main, Some("server")),
            ("http { server { listen 80; } }", DirectiveContext::Main, Some("events")),
            ("events {} htp { }", DirectiveContext::Main, Some("htp")),
            ("load_module x.so; events {} rtmp { }", DirectiveContext::Main, None),
            ("events {} http { log_format a '{ \"x\": 1 '; }", DirectiveContext::Main, None),
            ("server { listen 80; }", DirectiveContext::Http, None),
            ("upstream a { server b; } gzip on;", DirectiveContext::Http, None),
            ("events {} http { }", DirectiveContext::Http, Some("events")),
            ("http { }", DirectiveContext::Anywhere, None),
            ("server { ", DirectiveContext::Main, None),
        ];
        for (text, context, expected) in cases {
            assert_eq!(
                find_misplaced_directive(text, context).as_deref(),
                expected,
                "{text} {context:?}"
            );
        }
    }
}
