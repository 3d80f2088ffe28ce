//! Servers that daemonize: the calling process exits, and if that was the container's first
//! process, the whole container terminates.
//!
//! Source: the manuals of nginx (`daemon`), httpd(8), sshd(8), cron(8), crond(8), lighttpd(8),
//! dnsmasq(8), redis.conf (`daemonize`), mongod(1), memcached(1), haproxy(1), php-fpm(8).

use super::command_duration_models::{Argument, can_listen, value_of};
use super::container_filesystem::Inside;

/// Programs that leave at once, but for those that are given one of these words.
const LEAVE: &[(&str, &[&str])] = &[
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
/// Programs that stay, but for those that are given one of these words.
const STAY: &[(&str, &[&str])] = &[
    ("haproxy", &["-D"]),
    ("memcached", &["-d", "--daemon"]),
    ("mongod", &["--fork"]),
    ("php-fpm", &["-D", "--daemonize"]),
    ("redis-server", &["--daemonize yes"]),
];
/// What asks a program for something else than to serve.
const QUESTIONS: [&str; 9] = ["-t", "-T", "-v", "-V", "-h", "-s", "-S", "-l", "-M"];
/// Where nginx reads whether it is to stay.
const NGINX: &str = "/etc/nginx";

/// Where a program listens: the inner none for a port that its arguments do not tell, the outer one
/// for a program that does not listen.
pub(super) fn listens(name: &str, arguments: &[Argument]) -> Option<Option<i32>> {
    let program = name.rsplit('/').next().unwrap_or(name);
    let words = || arguments.iter().flatten().map(String::as_str);
    let number = |text: &str| text.rsplit(':').next()?.parse::<i32>().ok();
    if ["nc", "ncat", "netcat"].contains(&program) {
        let listens = |own: &str| {
            own == "--listen" || own.starts_with('-') && !own.starts_with("--") && own.contains('l')
        };
        let port = || {
            value_of(arguments, "-p").and_then(number).or_else(|| words().rev().find_map(number))
        };
        return words().any(listens).then(port);
    }
    if program.starts_with("python")
        && let Some(place) =
            words().position(|own| ["http.server", "SimpleHTTPServer"].contains(&own))
    {
        // Source: docs.python.org/3/library/http.server.html.
        return Some(Some(words().skip(place + 1).find_map(number).unwrap_or(8000)));
    }
    can_listen(name).then_some(None)
}

/// What a server does with its caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Server {
    /// It comes back at once, and a process of its own goes on.
    Leaves,
    /// Only its configuration says whether it does.
    MayLeave,
}

/// Whether a program is a server that leaves; none when it is none, or stays.
pub(super) fn leaves(
    name: &str,
    arguments: &[Argument],
    inside: Option<Inside<'_>>,
) -> Option<Server> {
    let program = name.rsplit('/').next().unwrap_or(name);
    let words: Vec<&str> = arguments.iter().flatten().map(String::as_str).collect();
    let text = words.join(" ");
    if name.starts_with("/etc/init.d/") || ["service", "rc-service"].contains(&program) {
        return ["start", "restart"]
            .iter()
            .any(|word| words.contains(word))
            .then_some(Server::Leaves);
    }
    let is_given = |word: &&str| {
        if word.starts_with('-') && !word.contains(' ') {
            words.contains(word)
        } else {
            text.contains(*word)
        }
    };
    if program == "nginx" {
        if text.contains("daemon off") || QUESTIONS.iter().any(is_given) {
            return None;
        }
        let is_known = inside.is_some_and(|own| own.is_known() && !own.is_mounted(NGINX));
        let is_told = words.iter().any(|own| own.starts_with("-c")) || text.contains("daemon");
        return Some(if is_known && !is_told { Server::Leaves } else { Server::MayLeave });
    }
    if let Some((_, stay)) = LEAVE.iter().find(|(own, _)| *own == program) {
        let stays = stay.iter().chain(&QUESTIONS[..5]).any(is_given);
        return (!stays).then_some(Server::Leaves);
    }
    let (_, leave) = STAY.iter().find(|(own, _)| *own == program)?;
    leave.iter().any(is_given).then_some(Server::Leaves)
}
