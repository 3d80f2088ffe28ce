//! Parses nginx's configuration: ports, upstream servers and syntax errors.
//!
//! Source: nginx.org/en/docs/beginners_guide.html, nginx/nginx:src/core/ngx_conf_file.c.

use crate::Catalog;
use crate::Model;
use crate::api::Container;

pub use super::nginx_directive_contexts::{Place, misplaced};

/// Where its configuration lies.
pub const DIRECTORY: &str = "/etc/nginx";

/// Whether a container runs nginx with the configuration in [`DIRECTORY`].
#[must_use]
pub fn is_run_by(catalog: &Catalog, container: &Container) -> bool {
    container.command.is_empty()
        && catalog.with_origin(&container.image).any(|own| own.is(Model::Nginx))
}

/// Whether the mounted files, with these texts, take the place of the image's own server.
///
/// One more file beside the image's own takes no port away, and neither does an `nginx.conf` that still reads
/// the image's server.
pub fn replaces_server<'t>(
    container: &Container,
    mut texts: impl Iterator<Item = &'t str>,
) -> bool {
    let has = |places: &[&str]| {
        let mut mounts = container.volume_mounts.iter();
        mounts.any(|own| places.contains(&own.mount_path.trim_end_matches('/')))
    };
    has(&[DIRECTORY, "/etc/nginx/conf.d", "/etc/nginx/conf.d/default.conf"])
        || has(&["/etc/nginx/nginx.conf"]) && !texts.any(|text| text.contains("conf.d/"))
}

/// A file without its comments.
#[must_use]
pub fn without_comments(text: &str) -> String {
    let lines = text.lines().map(|line| {
        let comment = line
            .match_indices('#')
            .find(|(place, _)| line[..*place].chars().next_back().is_none_or(char::is_whitespace));
        comment.map_or(line, |(place, _)| &line[..place])
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// What nginx cannot read, if that is plain: a bracket too many or too few, a line without its end.
#[must_use]
pub fn unreadable(text: &str) -> Option<String> {
    // Text in quotes and patterns may hold any sign.
    if text.contains(['\'', '"', '~', '\\']) {
        return None;
    }
    let count = |letter: char| text.matches(letter).count();
    if count('{') != count('}') {
        return Some("{ }".to_owned());
    }
    let simple = ["listen", "root", "server_name", "index", "proxy_pass", "return"];
    let mut statements = text.split([';', '{', '}']);
    statements.find_map(|own| {
        let mut lines = own.lines().map(str::trim).filter(|line| !line.is_empty());
        let first = lines.next()?;
        let starts =
            |line: &str| line.split_whitespace().next().is_some_and(|it| simple.contains(&it));
        (starts(first) && lines.any(starts)).then(|| first.to_owned())
    })
}

/// The ports of `listen 80;` and `listen 0.0.0.0:8080 ssl;`.
#[must_use]
pub fn ports(text: &str) -> Vec<i32> {
    let words = directives(text, "listen");
    words
        .iter()
        .map(|own| own.rsplit(':').next().and_then(|port| port.parse().ok()).unwrap_or(80))
        .collect()
}

/// The first argument of every directive of one name.
fn directives<'t>(text: &'t str, name: &str) -> Vec<&'t str> {
    let statements = text.split([';', '{', '}']);
    let own = statements.filter_map(|own| {
        let mut words = own.split_whitespace();
        (words.next() == Some(name)).then(|| words.next()).flatten()
    });
    own.collect()
}

/// Servers that nginx looks up when it starts. A name in a variable it looks up later.
///
/// Source: nginx.org/en/docs/http/ngx_http_proxy_module.html `proxy_pass`.
#[must_use]
pub fn upstreams(text: &str) -> Vec<String> {
    let groups = directives(text, "upstream");
    let mut hosts: Vec<String> = Vec::new();
    for target in targets(text) {
        let host = target.split(['/', ':']).next().unwrap_or_default().to_owned();
        let is_name = host.starts_with(|letter: char| letter.is_ascii_alphabetic());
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

/// Whom requests are passed on to: `web:8080`, `127.0.0.1:9000/x`.
fn targets(text: &str) -> impl Iterator<Item = &str> {
    let passed = ["proxy_pass", "fastcgi_pass", "grpc_pass", "uwsgi_pass"];
    let passed = passed.into_iter().flat_map(|name| directives(text, name));
    let all = passed.chain(directives(text, "server"));
    let all = all.filter(|own| !own.contains('$') && !own.contains("unix:"));
    all.map(|own| own.split_once("://").map_or(own, |(_, rest)| rest))
}

/// Those of them that are on `localhost`: other containers of the same pod.
#[must_use]
pub fn beside(text: &str) -> Vec<&str> {
    let addresses = targets(text).filter_map(|own| own.split('/').next());
    let is_home = |own: &&str| own.starts_with("127.0.0.1:") || own.starts_with("localhost:");
    addresses.filter(is_home).collect()
}
