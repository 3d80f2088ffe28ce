//! `proxy_pass`: the request to an upstream server, the choice of that server, and the response.
//!
//! Simplified: nginx has one worker, does not track failures (`max_fails`), and resolves the names of
//! upstream servers for each request. `least_conn` and `random` use round-robin, like the default method.

use prova_shell::NetworkRequest;

use super::config::{is_static_address, split_url};
use super::directives::{parse_number, parse_time};
use super::routing::{
    NginxAction, NginxOutcome, ResponseFilter, Routing, UnknownAction, not_simulated,
};
use super::uri::encode_path;
use crate::kernel::Span;
use crate::servers::HttpResponse;

#[derive(Clone, Debug)]
struct Server {
    request: NetworkRequest,
    weight: usize,
    is_backup: bool,
    is_down: bool,
}

impl Server {
    /// `args` are the arguments of the `server` directive.
    fn new(request: NetworkRequest, args: &[String]) -> Server {
        let weight = args.iter().rev().find_map(|word| word.strip_prefix("weight=")?.parse().ok());
        let has = |flag: &str| args[1..].iter().any(|word| word == flag);
        Server {
            request,
            weight: weight.unwrap_or(1),
            is_backup: has("backup"),
            is_down: has("down"),
        }
    }
}

/// A request that nginx passes to the servers of an upstream, one after the other.
#[derive(Clone, Debug)]
pub struct Upstream {
    /// The name of the `upstream` block, or the address in `proxy_pass` if it names no block.
    pub name: String,
    pub connect_timeout: Span,
    pub read_timeout: Span,
    /// The servers that have not been tried yet.
    servers: Vec<Server>,
    /// The first three octets of the client's address, if `ip_hash` selects the server.
    hashed_client: Option<Vec<usize>>,
    /// The conditions of `proxy_next_upstream`, and the maximum number of attempts.
    retries: (Vec<String>, usize),
    /// Whether a request that one server has received may be sent to another.
    may_resend: bool,
    /// The replacements of `proxy_redirect`.
    redirects: Vec<(String, String)>,
    hidden_headers: Vec<String>,
    filter: ResponseFilter,
    /// The outcomes if the last server refuses the connection, and if it times out.
    failures: [NginxOutcome; 2],
}

/// The result of a request to one upstream server.
pub enum Attempt {
    Answered(HttpResponse),
    Refused,
    /// No connection was made in time, so the request was not sent.
    Unreachable,
    TimedOut,
}

/// Moves to the front the server that smooth weighted round-robin selects for request number `turn`.
fn rotate(mut servers: Vec<Server>, turn: usize) -> Vec<Server> {
    let total: usize = servers.iter().map(|server| server.weight).sum();
    let Some(position) = turn.checked_rem(total) else { return servers };
    let (mut credits, mut chosen) = (vec![total; servers.len()], 0);
    for _ in 0..=position {
        credits.iter_mut().zip(&servers).for_each(|(credit, server)| *credit += server.weight);
        chosen = (0..servers.len()).rev().max_by_key(|index| credits[*index]).unwrap_or(0);
        credits[chosen] -= total;
    }
    servers.swap(0, chosen);
    // Rotate the fallback order, so that a failed server's requests are spread over all other servers.
    let others = servers.len() - 1;
    servers[1..].rotate_left(turn / total % others.max(1));
    servers
}

impl Upstream {
    /// Chooses the order of the servers, given the number of earlier requests to this upstream.
    pub fn start(&mut self, turn: usize) {
        let hashed = self.hashed_client.as_ref().and_then(|octets| {
            let slots =
                self.servers.iter().flat_map(|server| std::iter::repeat_n(server, server.weight));
            let next = |hash: &usize| {
                Some(octets.iter().fold(*hash, |hash, octet| (hash * 113 + octet) % 6271))
            };
            let (hashes, count) =
                (std::iter::successors(Some(89), next).skip(1).take(20), slots.clone().count());
            let mut chosen = hashes.filter_map(|hash| slots.clone().nth(hash % count));
            Some(chosen.find(|server| !server.is_down)?.request.clone())
        });
        let available = self.servers.drain(..).filter(|server| !server.is_down);
        let (backups, primaries) = available.partition(|server| server.is_backup);
        self.servers = [rotate(primaries, turn), rotate(backups, turn)].concat();
        if let Some(index) =
            self.servers.iter().position(|server| Some(&server.request) == hashed.as_ref())
        {
            self.servers.swap(0, index);
        }
        self.servers.truncate(self.retries.1);
    }

    /// The request to the next server, or `None` if all are down.
    pub fn next_request(&mut self) -> Option<NetworkRequest> {
        (!self.servers.is_empty()).then(|| self.servers.remove(0).request)
    }

    /// Returns what nginx does after an attempt, or `None` if it tries the next server.
    pub fn conclude(&self, attempt: Attempt) -> Option<NginxOutcome> {
        let condition = match &attempt {
            Attempt::Answered((status, ..)) => format!("http_{status}"),
            Attempt::Refused => "error".to_owned(),
            Attempt::Unreachable | Attempt::TimedOut => "timeout".to_owned(),
        };
        // Source: nginx/nginx:src/http/ngx_http_upstream.c `ngx_http_upstream_next`.
        let may_retry =
            self.may_resend || matches!(attempt, Attempt::Refused | Attempt::Unreachable);
        if may_retry && !self.servers.is_empty() && self.retries.0.contains(&condition) {
            return None;
        }
        let Attempt::Answered(mut response) = attempt else {
            return Some(self.failures[usize::from(condition == "timeout")].clone());
        };
        response.1.retain(|(name, _)| {
            !self.hidden_headers.iter().any(|hidden| hidden.eq_ignore_ascii_case(name))
        });
        for (_, url) in response.1.iter_mut().filter(|(name, _)| name == "Location") {
            if let Some((from, to)) = self.redirects.iter().find(|(from, _)| url.starts_with(from))
            {
                url.replace_range(..from.len(), to);
            }
        }
        Some(Ok(NginxAction::Respond(self.filter.apply(response), None)))
    }
}

impl Routing<'_> {
    /// The headers to send upstream. A block with its own `proxy_set_header` ignores those of outer blocks.
    fn upstream_headers(&self, address: &str) -> Result<Vec<(String, String)>, UnknownAction> {
        let mut headers = self.request.headers.to_vec();
        let keeps_underscores = self.is_set_to("underscores_in_headers", "on");
        headers.retain(|(name, _)| keeps_underscores || !name.contains('_'));
        let default =
            ["Host".to_owned(), address.strip_suffix(":80").unwrap_or(address).to_owned()];
        for args in [&default[..]].into_iter().chain(self.inherited("proxy_set_header")) {
            let value = if args[0].eq_ignore_ascii_case("Host") {
                self.expand(&args[1])?
            } else {
                self.expand_or_notice(&args[1]).unwrap_or_else(|notice| notice)
            };
            headers.retain(|(name, _)| !name.eq_ignore_ascii_case(&args[0]));
            headers.extend((!value.is_empty()).then(|| (args[0].clone(), value)));
        }
        Ok(headers)
    }

    fn upstream_redirects(
        &self,
        url: &str,
        has_uri: bool,
    ) -> Result<Vec<(String, String)>, UnknownAction> {
        let default = if has_uri {
            (url.to_owned(), self.prefix.to_owned())
        } else {
            (format!("{url}/"), "/".to_owned())
        };
        let given = self.inherited("proxy_redirect");
        let mut redirects = Vec::from_iter(given.is_empty().then(|| default.clone()));
        for args in given {
            match args {
                [from, to] => redirects.push((self.expand(from)?, self.expand(to)?)),
                _ => redirects.extend((args[0] == "default").then(|| default.clone())),
            }
        }
        Ok(redirects)
    }

    pub(super) fn upstream(&self, url: &str) -> Result<Upstream, UnknownAction> {
        if !is_static_address(url) {
            return not_simulated(&format!("proxy_pass {url}"));
        }
        let (tls, address, uri) = split_url(url).ok_or(UnknownAction::File)?;
        let rest =
            self.path.get(if uri.is_empty() { 0 } else { self.prefix.len() }..).unwrap_or_default();
        let path = if uri.is_empty() && !self.is_redirected {
            self.request.target.to_owned()
        } else {
            format!("{uri}{}{}", encode_path(rest), self.query)
        };
        let (name, headers) = (address.to_ascii_lowercase(), self.upstream_headers(address)?);
        let (group, single) = (self.config.upstreams.get(&name), [address.to_owned()]);
        let default_port = if tls && group.is_none() { "443" } else { "80" };
        let server = |args: &[String]| {
            let (host, port) = args[0].split_once(':').unwrap_or((&args[0], default_port));
            let (host, port, method) =
                (host.to_owned(), port.parse().ok()?, self.request.method.to_owned());
            let (path, headers, body) = (path.clone(), headers.clone(), Vec::new());
            let request = NetworkRequest::Http { host, port, tls, method, path, headers, body };
            Some(Server::new(request, args))
        };
        let servers = group.map_or(vec![&single[..]], |group| group.all("server"));
        let uses = |method: &str| group.is_some_and(|group| group.get(method).is_some());
        if servers.len() > 1 && uses("hash") {
            return not_simulated("hash");
        }
        let mut conditions = self.inherited("proxy_next_upstream").concat();
        if conditions.is_empty() {
            conditions = vec!["error".to_owned(), "timeout".to_owned()];
        }
        let has = |name: &str| conditions.iter().any(|condition| condition == name);
        let is_off = has("off");
        let may_resend =
            has("non_idempotent") || !matches!(self.request.method, "LOCK" | "PATCH" | "POST");
        conditions.retain(|_| !is_off);
        let tries = self
            .setting("proxy_next_upstream_tries")
            .and_then(parse_number)
            .filter(|tries| *tries > 0);
        let timeout = |name: &str| {
            let millis = self.setting(name).and_then(|text| parse_time(text, true));
            Span::millis(millis.unwrap_or(60_000).min(u32::MAX.into()))
        };
        let octets = self.request.client.split('.').take(3).filter_map(|octet| octet.parse().ok());
        Ok(Upstream {
            name,
            connect_timeout: timeout("proxy_connect_timeout"),
            read_timeout: timeout("proxy_read_timeout"),
            servers: servers.into_iter().filter_map(server).collect(),
            hashed_client: uses("ip_hash").then(|| octets.collect()),
            retries: (
                conditions,
                tries.and_then(|tries| tries.try_into().ok()).unwrap_or(usize::MAX),
            ),
            may_resend,
            redirects: self.upstream_redirects(url, !uri.is_empty())?,
            hidden_headers: self.inherited("proxy_hide_header").concat(),
            filter: self.filter()?,
            failures: [502, 504].map(|status| self.clone().respond_with_status(status, None)),
        })
    }
}
