//! Servers that daemonize: the calling process exits, and if that was the container's first
//! process, the whole container terminates.
//!
//! Source: the manuals of nginx (`daemon`), httpd(8), sshd(8), cron(8), crond(8), lighttpd(8),
//! dnsmasq(8), redis.conf (`daemonize`), mongod(1), memcached(1), haproxy(1), php-fpm(8).

use super::command_duration_models::{Argument, can_listen, option_value};
use super::filesystem::container_filesystem::ContainerFs;

/// Servers that daemonize by default, with the flags that keep them in the foreground.
const FOREGROUND_FLAGS: &[(&str, &[&str])] = &[
    ("apache2", &["FOREGROUND", "NO_DETACH", "-X"]),
    ("apache2ctl", &["FOREGROUND", "NO_DETACH", "-X"]),
    ("apachectl", &["FOREGROUND", "NO_DETACH", "-X"]),
    ("cron", &["-f"]),
    ("crond", &["-f", "-n"]),
    ("dnsmasq", &["-k", "-d", "--keep-in-foreground", "--no-daemon"]),
    ("httpd", &["FOREGROUND", "NO_DETACH", "-X", "-f"]),
    ("lighttpd", &["-D"]),
    ("sshd", &["-D", "-d", "-i"]),
];
/// Servers that run in the foreground by default, with the flags that daemonize them.
const DAEMONIZE_FLAGS: &[(&str, &[&str])] = &[
    ("haproxy", &["-D"]),
    ("memcached", &["-d", "--daemon"]),
    ("mongod", &["--fork"]),
    ("php-fpm", &["-D", "--daemonize"]),
    ("redis-server", &["--daemonize yes"]),
];
/// Flags that run a one-off task instead of the server.
const NON_SERVING_FLAGS: [&str; 9] = ["-t", "-T", "-v", "-V", "-h", "-s", "-S", "-l", "-M"];
const NGINX_CONFIG_DIR: &str = "/etc/nginx";

/// Returns `None` if the program does not listen, and `Some(None)` if it listens on an unknown port.
pub(super) fn listen_port(name: &str, arguments: &[Argument]) -> Option<Option<i32>> {
    let program = name.rsplit('/').next().unwrap_or(name);
    let words = || arguments.iter().flatten().map(String::as_str);
    let number = |text: &str| text.rsplit(':').next()?.parse::<i32>().ok();
    if ["nc", "ncat", "netcat"].contains(&program) {
        let is_listen_flag = |arg: &str| {
            arg == "--listen" || arg.starts_with('-') && !arg.starts_with("--") && arg.contains('l')
        };
        let port = || {
            option_value(arguments, "-p")
                .and_then(number)
                .or_else(|| words().rev().find_map(number))
        };
        return words().any(is_listen_flag).then(port);
    }
    if program.starts_with("python")
        && let Some(index) =
            words().position(|arg| ["http.server", "SimpleHTTPServer"].contains(&arg))
    {
        // Source: docs.python.org/3/library/http.server.html.
        return Some(Some(words().skip(index + 1).find_map(number).unwrap_or(8000)));
    }
    can_listen(name).then_some(None)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Daemonizes {
    /// The command returns immediately and the server continues in the background.
    Yes,
    /// Whether the server moves to the background depends on its configuration.
    Maybe,
}

/// Returns `None` if the program is not a server or stays in the foreground.
pub(super) fn daemon_behavior(
    name: &str,
    arguments: &[Argument],
    fs: Option<ContainerFs<'_>>,
) -> Option<Daemonizes> {
    let program = name.rsplit('/').next().unwrap_or(name);
    let words: Vec<&str> = arguments.iter().flatten().map(String::as_str).collect();
    let text = words.join(" ");
    if name.starts_with("/etc/init.d/") || ["service", "rc-service"].contains(&program) {
        return ["start", "restart"]
            .iter()
            .any(|word| words.contains(word))
            .then_some(Daemonizes::Yes);
    }
    let has_flag = |word: &&str| {
        if word.starts_with('-') && !word.contains(' ') {
            words.contains(word)
        } else {
            text.contains(*word)
        }
    };
    if program == "nginx" {
        if text.contains("daemon off") || NON_SERVING_FLAGS.iter().any(has_flag) {
            return None;
        }
        let is_known =
            fs.is_some_and(|fs| fs.has_known_contents() && !fs.is_mounted(NGINX_CONFIG_DIR));
        let is_configured =
            words.iter().any(|arg| arg.starts_with("-c")) || text.contains("daemon");
        return Some(if is_known && !is_configured { Daemonizes::Yes } else { Daemonizes::Maybe });
    }
    if let Some((_, flags)) = FOREGROUND_FLAGS.iter().find(|(server, _)| *server == program) {
        let in_foreground = flags.iter().chain(&NON_SERVING_FLAGS[..5]).any(has_flag);
        return (!in_foreground).then_some(Daemonizes::Yes);
    }
    let (_, flags) = DAEMONIZE_FLAGS.iter().find(|(server, _)| *server == program)?;
    flags.iter().any(has_flag).then_some(Daemonizes::Yes)
}
