//! Selects the `server` and `location` blocks for a request.

use prova_shell::files::absolute_path;

use super::config::{
    self, ANY_ADDRESS, Block, CONFIG_DIRECTORY, Matcher, NginxConfig, VirtualServer,
};
use super::startup::is_standard_stream;
use super::uri::decode_path;
use crate::servers::HttpRequest;

pub(super) fn host(request: &HttpRequest<'_>) -> String {
    let host = request.header("Host").and_then(|host| host.split(':').next());
    host.unwrap_or_default().trim_end_matches('.').to_ascii_lowercase()
}

/// Finds the `location` blocks that match a path, from the outermost to the innermost. A location `/api/`
/// with `proxy_pass` also matches the path `/api`, unless `/api` has its own location.
pub(super) fn find_locations<'a>(block: &'a Block, path: &str) -> Vec<&'a (Matcher, Block)> {
    let (mut longest, mut pattern, mut directory) = (None::<(usize, bool, _)>, None, None);
    for location in &block.locations {
        match &location.0 {
            Matcher::Exact(name) if name == path => return vec![location],
            Matcher::Prefix(prefix, is_final)
                if path.starts_with(prefix)
                    && longest.is_none_or(|(length, ..)| prefix.len() > length) =>
            {
                longest = Some((prefix.len(), *is_final, location));
            }
            Matcher::Prefix(name, _) | Matcher::Exact(name)
                if name.strip_suffix('/') == Some(path)
                    && location.1.get("proxy_pass").is_some() =>
            {
                directory = Some(location);
            }
            Matcher::Pattern(regex) if regex.is_match(path) => pattern = pattern.or(Some(location)),
            Matcher::Exact(_) | Matcher::Named(_) | Matcher::Prefix(..) | Matcher::Pattern(_) => {}
        }
    }
    if let Some(location) =
        directory.filter(|_| longest.is_none_or(|(length, ..)| length < path.len()))
    {
        return vec![location];
    }
    let nested = |location: &'a (Matcher, Block)| {
        [vec![location], find_locations(&location.1, path)].concat()
    };
    let by_prefix = longest.map(|(.., location)| nested(location)).unwrap_or_default();
    let is_open = |matcher: &Matcher| matches!(matcher, Matcher::Prefix(prefix, _) if prefix.len() <= path.len());
    let is_final = longest.is_some_and(|(_, is_final, _)| is_final)
        || by_prefix.last().is_some_and(|(matcher, _)| !is_open(matcher));
    pattern.filter(|_| !is_final).map_or(by_prefix, nested)
}

/// Ranks a `server_name` that matches a host: an exact name, then the longest leading wildcard, then the
/// longest trailing one.
fn rank(name: &str, host: &str) -> Option<(u8, usize)> {
    let suffix = name.strip_prefix('*').or(name.starts_with('.').then_some(name));
    if name.strip_prefix('.').unwrap_or(name) == host {
        Some((2, 0))
    } else if let Some(suffix) = suffix {
        host.ends_with(suffix).then_some((1, suffix.len()))
    } else {
        host.starts_with(name.strip_suffix('*')?).then_some((0, name.len()))
    }
}

impl NginxConfig {
    /// Whether a port expects TLS, if that is known.
    pub fn is_tls(&self, port: i32) -> Option<bool> {
        self.unknown
            .is_none()
            .then(|| self.listens().any(|listen| listen.port == port && listen.is_tls))
    }

    /// Among the servers on this address and port, selects the one for `host`, or else the default server.
    pub(super) fn server_at(
        &self,
        address: &str,
        port: i32,
        host: Option<&str>,
    ) -> Option<&VirtualServer> {
        let servers = self.servers.iter().rev().filter_map(|server| {
            let listen = server
                .listens
                .iter()
                .find(|listen| listen.port == port && listen.address == address)?;
            let best = server.names.iter().filter_map(|name| rank(name, host?)).max();
            Some((server, (best, best.is_none() && listen.is_default)))
        });
        servers.max_by_key(|(_, rank)| *rank).map(|(server, _)| server)
    }

    pub(super) fn find_server(
        &self,
        request: &HttpRequest<'_>,
        port: i32,
    ) -> Option<&VirtualServer> {
        // If the client's address is a loopback address, it is also the destination address.
        let (addresses, host) =
            ([request.client, ANY_ADDRESS, "127.0.0.1", "[::1]", "[::]"], host(request));
        addresses.into_iter().find_map(|address| self.server_at(address, port, Some(&host)))
    }

    /// The value of a directive for a request, taken from the innermost matching block that sets it.
    fn setting(&self, (request, port): (&HttpRequest<'_>, i32), name: &str) -> Option<&str> {
        let server = self.find_server(request, port)?;
        let locations =
            find_locations(&server.block, &decode_path(request.path()).unwrap_or_default());
        let mut blocks = vec![&self.http, &server.block];
        blocks.extend(locations.into_iter().map(|(_, block)| block));
        config::setting(&blocks, name)
    }

    /// The path of the access log for a request, or `None` if it is not logged to a file or stream. An empty
    /// path means the container's log.
    pub fn access_log(
        &self,
        request: (&HttpRequest<'_>, i32),
        is_mounted: &dyn Fn(&str) -> bool,
    ) -> Option<String> {
        let path = self.setting(request, "access_log").unwrap_or("/var/log/nginx/access.log");
        let file = absolute_path(CONFIG_DIRECTORY, path);
        let is_stream = is_standard_stream(&file, !is_mounted(&file));
        (path != "off" && !path.contains(':')).then(|| if is_stream { String::new() } else { file })
    }

    /// The `Server` header, given the name and the version of the image's server.
    pub fn server_header(
        &self,
        request: (&HttpRequest<'_>, i32),
        name: Option<String>,
    ) -> (String, String) {
        let name = name.filter(|_| self.setting(request, "server_tokens") != Some("off"));
        ("Server".to_owned(), name.unwrap_or_else(|| "nginx".to_owned()))
    }
}
