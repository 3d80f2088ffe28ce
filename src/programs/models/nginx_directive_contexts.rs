//! Checks that nginx directives are in a valid context: a top-level `server` in `nginx.conf`, or
//! `http` in a file of `conf.d`, prevents it from starting.
//!
//! Source: nginx.org/en/docs/ngx_core_module.html, nginx/nginx:src/core/ngx_conf_file.c
//! `ngx_conf_handler` ("unknown directive", "directive is not allowed here"), src/event/ngx_event.c
//! `ngx_event_init_conf` ("no \"events\" section in configuration").

use crate::api::pod_volumes::VolumeMount;

/// Where a file is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// `nginx.conf` itself.
    Main,
    /// Inside its `http`.
    Http,
    /// Wherever somebody includes it.
    Anywhere,
}

impl Place {
    /// Where a file with this path in its volume comes to lie.
    #[must_use]
    pub fn of(mount: &VolumeMount, path: &str) -> Self {
        let folder = mount.mount_path.trim_end_matches('/');
        let whole =
            if mount.sub_path.is_empty() { format!("{folder}/{path}") } else { folder.to_owned() };
        match whole.strip_prefix("/etc/nginx/") {
            Some("nginx.conf") => Place::Main,
            Some(rest) if rest.starts_with("conf.d/") => Place::Http,
            _ => Place::Anywhere,
        }
    }
}

/// What may stand outside of all brackets in `nginx.conf`.
const MAIN: &[&str] = &[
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
/// Those of them that may stand in `http`, too.
const ALSO_IN_HTTP: [&str; 2] = ["error_log", "include"];

/// The first directive that nginx does not take where it stands, or the section that is missing.
#[must_use]
pub fn misplaced(text: &str, place: Place) -> Option<String> {
    let names = outermost(text)?;
    let has = |name: &str| names.iter().any(|own| own == name);
    let is_wrong = |name: &&String| {
        let in_main = MAIN.contains(&name.as_str());
        match place {
            // A module may bring sections of its own.
            Place::Main => !in_main && !has("load_module") && !has("include"),
            Place::Http => in_main && !ALSO_IN_HTTP.contains(&name.as_str()),
            Place::Anywhere => false,
        }
    };
    let lacks_events = place == Place::Main && !has("events") && !has("include");
    names.iter().find(is_wrong).cloned().or_else(|| lacks_events.then(|| "events".to_owned()))
}

/// The names of the directives outside of all brackets; none when the brackets do not match.
fn outermost(text: &str) -> Option<Vec<String>> {
    let mut names = Vec::new();
    let (mut depth, mut quote, mut escaped) = (0_usize, None, false);
    let mut statement = String::new();
    for letter in text.chars() {
        let was_escaped = escaped;
        escaped = letter == '\\' && !was_escaped;
        match (quote, letter) {
            _ if was_escaped => {}
            (Some(own), _) if letter == own => quote = None,
            (None, '"' | '\'') => quote = Some(letter),
            (None, ';' | '{') => {
                let name = statement.split_whitespace().next().unwrap_or_default();
                if depth == 0 && !name.is_empty() {
                    names.push(name.to_owned());
                }
                statement.clear();
                depth += usize::from(letter == '{');
            }
            (None, '}') => {
                depth = depth.checked_sub(1)?;
                statement.clear();
            }
            _ if depth == 0 => statement.push(letter),
            _ => {}
        }
    }
    (depth == 0 && quote.is_none()).then_some(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directives_have_their_files() {
        let rows = [
            ("events {} http { server { listen 80; } }", Place::Main, None),
            ("server { listen 80; }", Place::Main, Some("server")),
            ("http { server { listen 80; } }", Place::Main, Some("events")),
            ("events {} htp { }", Place::Main, Some("htp")),
            ("load_module x.so; events {} rtmp { }", Place::Main, None),
            ("events {} http { log_format a '{ \"x\": 1 '; }", Place::Main, None),
            ("server { listen 80; }", Place::Http, None),
            ("upstream a { server b; } gzip on;", Place::Http, None),
            ("events {} http { }", Place::Http, Some("events")),
            ("http { }", Place::Anywhere, None),
            ("server { ", Place::Main, None),
        ];
        for (text, place, wrong) in rows {
            assert_eq!(misplaced(text, place).as_deref(), wrong, "{text} {place:?}");
        }
    }
}
