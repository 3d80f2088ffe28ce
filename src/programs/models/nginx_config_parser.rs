//! Parses nginx's configuration: ports, upstream servers and syntax errors.
//!
//! Source: nginx.org/en/docs/beginners_guide.html, nginx/nginx:src/core/ngx_conf_file.c.

use crate::Catalog;
use crate::ProgramModel;
use crate::api::Container;

pub use super::nginx_directive_contexts::{DirectiveContext, find_misplaced_directive};

pub const CONFIG_DIR: &str = "/etc/nginx";

/// Whether a container runs nginx with the configuration in [`CONFIG_DIR`].
pub fn is_nginx_container(catalog: &Catalog, container: &Container) -> bool {
    container.command.is_empty()
        && catalog.with_origin(&container.image).any(|program| program.is(ProgramModel::Nginx))
}

/// Whether the mounted files, whose contents are `texts`, replace the image's default server.
///
/// An additional file does not remove the default port, nor does an `nginx.conf` that still includes the
/// default server.
pub fn replaces_default_server<'t>(
    container: &Container,
    mut texts: impl Iterator<Item = &'t str>,
) -> bool {
    let mounts_any = |paths: &[&str]| {
        let mut mounts = container.volume_mounts.iter();
        mounts.any(|mount| paths.contains(&mount.mount_path.trim_end_matches('/')))
    };
    mounts_any(&[CONFIG_DIR, "/etc/nginx/conf.d", "/etc/nginx/conf.d/default.conf"])
        || mounts_any(&["/etc/nginx/nginx.conf"]) && !texts.any(|text| text.contains("conf.d/"))
}

pub fn strip_comments(text: &str) -> String {
    let lines = text.lines().map(|line| {
        let comment = line
            .match_indices('#')
            .find(|(index, _)| line[..*index].chars().next_back().is_none_or(char::is_whitespace));
        comment.map_or(line, |(index, _)| &line[..index])
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Finds obvious syntax errors: unbalanced braces or a missing semicolon.
pub fn find_syntax_error(text: &str) -> Option<String> {
    // Quoted strings and patterns can contain any character.
    if text.contains(['\'', '"', '~', '\\']) {
        return None;
    }
    let count = |ch: char| text.matches(ch).count();
    if count('{') != count('}') {
        return Some("{ }".to_owned());
    }
    let simple = ["listen", "root", "server_name", "index", "proxy_pass", "return"];
    let mut statements = text.split([';', '{', '}']);
    statements.find_map(|statement| {
        let mut lines = statement.lines().map(str::trim).filter(|line| !line.is_empty());
        let first = lines.next()?;
        let starts =
            |line: &str| line.split_whitespace().next().is_some_and(|name| simple.contains(&name));
        (starts(first) && lines.any(starts)).then(|| first.to_owned())
    })
}

/// Extracts the ports from nginx directives such as `listen 80;` and `listen 0.0.0.0:8080 ssl;`.
pub fn listen_ports(text: &str) -> Vec<i32> {
    let addresses = directive_args(text, "listen");
    addresses
        .iter()
        .map(|address| address.rsplit(':').next().and_then(|port| port.parse().ok()).unwrap_or(80))
        .collect()
}

/// The first argument of every directive called `name`.
fn directive_args<'t>(text: &'t str, name: &str) -> Vec<&'t str> {
    let statements = text.split([';', '{', '}']);
    let args = statements.filter_map(|statement| {
        let mut words = statement.split_whitespace();
        (words.next() == Some(name)).then(|| words.next()).flatten()
    });
    args.collect()
}

/// The hosts that nginx resolves at startup. Names in variables are resolved later.
///
/// Source: nginx.org/en/docs/http/ngx_http_proxy_module.html `proxy_pass`.
pub fn upstream_hosts(text: &str) -> Vec<String> {
    let groups = directive_args(text, "upstream");
    let mut hosts: Vec<String> = Vec::new();
    for target in proxy_targets(text) {
        let host = target.split(['/', ':']).next().unwrap_or_default().to_owned();
        let is_name = host.starts_with(|ch: char| ch.is_ascii_alphabetic());
        if is_name
            && host != "localhost"
            && !groups.contains(&host.as_str())
            && !hosts.contains(&host)
        {
            hosts.push(host);
        }
    }
    hosts
}

/// The addresses that requests are proxied to: `web:8080`, `127.0.0.1:9000/x`.
fn proxy_targets(text: &str) -> impl Iterator<Item = &str> {
    let proxied = ["proxy_pass", "fastcgi_pass", "grpc_pass", "uwsgi_pass"];
    let proxied = proxied.into_iter().flat_map(|name| directive_args(text, name));
    let targets = proxied.chain(directive_args(text, "server"));
    let targets = targets.filter(|target| !target.contains('$') && !target.contains("unix:"));
    targets.map(|target| target.split_once("://").map_or(target, |(_, rest)| rest))
}

/// The proxy targets on `localhost`, which are other containers of the same pod.
pub fn localhost_targets(text: &str) -> Vec<&str> {
    let addresses = proxy_targets(text).filter_map(|target| target.split('/').next());
    let is_local =
        |address: &&str| address.starts_with("127.0.0.1:") || address.starts_with("localhost:");
    addresses.filter(is_local).collect()
}
