//! Selects the `server` and `location` blocks for a request, and builds the response from their directives.

use prova_shell::NetworkRequest;
use prova_shell::files::absolute_path;

use super::config::{Block, CONFIG_DIRECTORY, Matcher, NginxConfig, VirtualServer, split_url};
use super::image_files::substitute;
use super::startup::is_standard_stream;
use crate::servers::{
    HttpRequest, HttpResponse, Page, file_response, redirect, status_page, with_content_type,
};

/// nginx answers 500 after this many internal redirects.
const MAX_INTERNAL_REDIRECTS: usize = 10;

/// The action that nginx takes for a request.
#[derive(Clone, Debug)]
pub enum NginxAction {
    Respond(HttpResponse),
    Proxy(Upstream),
}

/// What decided an error status that nginx did not get from an upstream server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StatusSource {
    /// A directive of the configuration, such as `return`.
    Directive(&'static str),
    /// The path of a file that does not exist.
    MissingFile(String),
    /// The path of a directory that has no index file.
    NoIndex(String),
}

/// One request for each upstream server, in the order in which nginx tries them.
pub type Upstream = Vec<NetworkRequest>;

enum Step {
    Done(NginxAction),
    /// An internal redirect to a path or a named location.
    Redirect(String),
}

/// The state of one request while it is routed through a `server` block.
struct Routing<'a> {
    config: &'a NginxConfig,
    request: &'a HttpRequest<'a>,
    hostname: &'a str,
    read: &'a dyn Fn(&str) -> Page,
    path: String,
    /// The blocks from `http` to the innermost location.
    blocks: Vec<&'a Block>,
    /// The length of the innermost location's prefix.
    prefix_length: usize,
    source: &'a mut Option<StatusSource>,
}

fn host<'a>(request: &HttpRequest<'a>) -> &'a str {
    request.header("Host").and_then(|host| host.split(':').next()).unwrap_or_default()
}

/// Finds the `location` blocks that match a path, from the outermost to the innermost.
fn find_locations<'a>(block: &'a Block, path: &str) -> Vec<&'a (Matcher, Block)> {
    let (mut longest, mut pattern) = (None::<(usize, bool, _)>, None);
    for location in &block.locations {
        match &location.0 {
            Matcher::Exact(name) | Matcher::Named(name) if name == path => return vec![location],
            Matcher::Prefix(prefix, is_final)
                if path.starts_with(prefix)
                    && longest.is_none_or(|(length, ..)| prefix.len() > length) =>
            {
                longest = Some((prefix.len(), *is_final, location));
            }
            Matcher::Pattern(regex) if regex.is_match(path) && !path.starts_with('@') => {
                pattern = pattern.or(Some(location))
            }
            Matcher::Exact(_) | Matcher::Named(_) | Matcher::Prefix(..) | Matcher::Pattern(_) => {}
        }
    }
    let nested = |location: &'a (Matcher, Block)| {
        [vec![location], find_locations(&location.1, path)].concat()
    };
    let by_prefix = longest.map(|(.., location)| nested(location)).unwrap_or_default();
    let is_final = longest.is_some_and(|(_, is_final, _)| is_final)
        || by_prefix.last().is_some_and(|(matcher, _)| !matches!(matcher, Matcher::Prefix(..)));
    pattern.filter(|_| !is_final).map_or(by_prefix, nested)
}

impl NginxConfig {
    /// Whether a port expects TLS, if that is known.
    pub fn is_tls(&self, port: i32) -> Option<bool> {
        self.unknown
            .is_none()
            .then(|| self.listens().any(|listen| listen.port == port && listen.is_tls))
    }

    fn find_server(&self, port: i32, host: &str) -> Option<&VirtualServer> {
        let host = host.to_ascii_lowercase();
        let servers = || {
            self.servers
                .iter()
                .filter(|server| server.listens.iter().any(|listen| listen.port == port))
        };
        let matches = |name: &String| {
            let suffix = name.strip_prefix('*').or(name.starts_with('.').then_some(name));
            suffix.is_some_and(|suffix| host.ends_with(suffix) || name[1..] == host)
                || name.strip_suffix('*').is_some_and(|prefix| host.starts_with(prefix))
        };
        let is_default = |server: &&VirtualServer| {
            server.listens.iter().any(|listen| listen.port == port && listen.is_default)
        };
        servers()
            .find(|server| server.names.contains(&host))
            .or_else(|| servers().find(|server| server.names.iter().any(matches)))
            .or_else(|| servers().find(is_default))
            .or_else(|| servers().next())
    }

    /// The value of a directive for a request, taken from the innermost matching block that sets it.
    fn setting(&self, (request, port): (&HttpRequest<'_>, i32), name: &str) -> Option<&str> {
        let server = self.find_server(port, host(request))?;
        let locations =
            find_locations(&server.block, request.path()).into_iter().map(|(_, block)| block);
        let mut blocks = [&self.http, &server.block].into_iter().chain(locations).rev();
        Some(blocks.find_map(|block| block.get(name))?.first()?)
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

    /// Returns the action that nginx takes for a request to a port, or `None` if the action is unknown.
    /// Sets `source` to what decided the status.
    pub fn route(
        &self,
        (request, port): (&HttpRequest<'_>, i32),
        hostname: &str,
        read: &dyn Fn(&str) -> Page,
        source: &mut Option<StatusSource>,
    ) -> Option<NginxAction> {
        let server = self.find_server(port, host(request)).filter(|_| self.unknown.is_none())?;
        let mut target = request.path().replace("%20", " ");
        if !target.starts_with('/') || target.split('/').any(|part| part == "..") {
            return Some(NginxAction::Respond(status_page(400)));
        }
        let mut routing = Routing {
            config: self,
            request,
            hostname,
            read,
            path: String::new(),
            blocks: Vec::new(),
            prefix_length: 0,
            source,
        };
        for _ in 0..=MAX_INTERNAL_REDIRECTS {
            routing.blocks = vec![&self.http, &server.block];
            let locations = find_locations(&server.block, &target);
            if !target.starts_with('@') {
                routing.path.clone_from(&target);
            } else if locations.is_empty() {
                break;
            }
            routing.prefix_length = match locations.last() {
                Some((Matcher::Prefix(prefix, _) | Matcher::Exact(prefix), _)) => prefix.len(),
                Some(_) | None => 0,
            };
            routing.blocks.extend(locations.iter().map(|(_, block)| block));
            match routing.step(&server.block)? {
                Step::Done(action) => return Some(action),
                Step::Redirect(next) => {
                    target = next.split('?').next().unwrap_or_default().to_owned()
                }
            }
        }
        Some(NginxAction::Respond(status_page(500)))
    }
}

impl<'a> Routing<'a> {
    fn inherited(&self, name: &str) -> Option<&'a [String]> {
        self.blocks.iter().rev().find_map(|block| block.get(name))
    }

    fn query(&self) -> &'a str {
        self.request.target.find('?').map_or("", |start| &self.request.target[start..])
    }

    fn expand(&self, text: &str) -> Option<String> {
        substitute(text, &|name| {
            Some(match name {
                "uri" => Some(self.path.as_str()),
                "request_uri" => Some(self.request.target),
                "args" | "query_string" => Some(self.query().trim_start_matches('?')),
                "is_args" => self.query().get(..1).or(Some("")),
                "host" => Some(host(self.request)),
                "http_host" => self.request.header("Host"),
                "hostname" => Some(self.hostname),
                "remote_addr" => Some(self.request.client),
                "request_method" => Some(self.request.method),
                _ => None,
            })
        })
    }

    fn file_path(&self, path: &str) -> String {
        let root =
            self.inherited("root").and_then(<[String]>::first).map_or("html", String::as_str);
        absolute_path(CONFIG_DIRECTORY, &format!("{root}/{path}"))
    }

    fn page(&self, path: &str) -> Option<Page> {
        let page = (self.read)(&self.file_path(path));
        (!matches!(page, Page::Unknown)).then_some(page)
    }

    fn step(&mut self, server: &'a Block) -> Option<Step> {
        let respond = |response| Some(Step::Done(NginxAction::Respond(response)));
        let block = *self.blocks.last()?;
        // If `/api/` is proxied, nginx redirects `/api` to it, unless `/api` has its own location.
        let is_proxied_directory = server.locations.iter().any(|(matcher, block)| {
            matches!(matcher, Matcher::Prefix(prefix, _) if prefix.strip_suffix('/') == Some(&self.path)) && block.get("proxy_pass").is_some()
        });
        if let Some(args) = server.get("return").or(block.get("return")) {
            *self.source = Some(StatusSource::Directive("return"));
            return respond(self.returned(args)?);
        } else if is_proxied_directory && self.prefix_length < self.path.len() {
            return respond(redirect(self.request, &self.path));
        }
        if let Some((fallback, candidates)) =
            block.get("try_files").and_then(<[String]>::split_last)
        {
            match self.find_file(candidates)? {
                Some(path) => self.path = path,
                None if fallback.starts_with('=') => {
                    *self.source = Some(StatusSource::Directive("try_files"));
                    return respond(status_page(fallback[1..].parse().ok()?));
                }
                None => return self.expand(fallback).map(Step::Redirect),
            }
        }
        if let Some([url]) = block.get("proxy_pass") {
            return Some(Step::Done(NginxAction::Proxy(self.upstream(url)?)));
        } else if !self.path.ends_with('/') {
            let page = self.page(&self.path)?;
            *self.source = matches!(page, Page::Missing)
                .then(|| StatusSource::MissingFile(self.file_path(&self.path)));
            return respond(file_response(self.request, &self.path, page));
        }
        let default = ["index.html".to_owned()];
        for name in self.inherited("index").unwrap_or(&default) {
            let path = absolute_path(&self.path, name);
            if name.starts_with('/') || !matches!(self.page(&path)?, Page::Missing) {
                return Some(Step::Redirect(path));
            }
        }
        let path = self.file_path(&self.path);
        let (status, source) = if matches!(self.page(&self.path)?, Page::Directory(_)) {
            (403, StatusSource::NoIndex(path))
        } else {
            (404, StatusSource::MissingFile(path))
        };
        *self.source = Some(source);
        respond(status_page(status))
    }

    /// Returns the first path in `try_files` that exists. Returns `Some(None)` if no path exists, and `None`
    /// if the result is unknown.
    fn find_file(&self, candidates: &[String]) -> Option<Option<String>> {
        for candidate in candidates {
            let path = self.expand(candidate.strip_suffix('/').unwrap_or(candidate))?;
            match self.page(&path)? {
                Page::File(_) if !candidate.ends_with('/') => return Some(Some(path)),
                Page::Directory(_) if candidate.ends_with('/') => return Some(Some(path)),
                Page::File(_) | Page::Directory(_) | Page::Missing | Page::Unknown => {}
            }
        }
        Some(None)
    }

    fn returned(&self, args: &[String]) -> Option<HttpResponse> {
        let (status, text) =
            args[0].parse().map_or((302, args.first()), |status| (status, args.get(1)));
        // The status code is known even if the body cannot be expanded.
        let text = text.map(|text| {
            self.expand(&text.replace("$scheme", "http")).unwrap_or_else(|| "…".to_owned())
        });
        Some(match text {
            Some(url) if [301, 302, 303, 307, 308].contains(&status) => {
                let mut response = status_page(status);
                response.1.push(("Location".to_owned(), url));
                response
            }
            None if status >= 300 => status_page(status),
            text => with_content_type(status, text.unwrap_or_default().into_bytes()),
        })
    }

    /// Simplified: the names of upstream servers are resolved for each request.
    fn upstream(&self, url: &str) -> Option<Upstream> {
        let (tls, address, prefix) = split_url(url)?;
        let rest =
            if prefix.is_empty() { &self.path } else { self.path.get(self.prefix_length..)? };
        let host_header = self.inherited("host").and_then(|args| self.expand(args.get(1)?));
        let mut headers = self.request.headers.to_vec();
        headers.retain(|(name, _)| !name.eq_ignore_ascii_case("Host"));
        headers.push(("Host".to_owned(), host_header.unwrap_or_else(|| address.to_owned())));
        let group = self.config.upstreams.get(address);
        let default_port = if tls && group.is_none() { "443" } else { "80" };
        let request = |address: &String| {
            let (host, port) = address.rsplit_once(':').unwrap_or((address, default_port));
            let (method, path) =
                (self.request.method.to_owned(), format!("{prefix}{rest}{}", self.query()));
            Some(NetworkRequest::Http {
                host: host.to_owned(),
                port: port.parse().ok()?,
                tls,
                method,
                path,
                headers: headers.clone(),
            })
        };
        group.unwrap_or(&vec![address.to_owned()]).iter().map(request).collect()
    }
}
