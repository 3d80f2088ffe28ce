//! Builds the response to a request from the directives of its `server` and `location` blocks.

use prova_shell::files::absolute_path;
use prova_shell::network::ASSUMED_HEADER;

use super::config::{self, Block, CONFIG_DIRECTORY, Matcher, NginxConfig, VirtualServer};
use super::proxy::Upstream;
use super::selection::{find_locations, host};
use super::uri::{decode_path, encode_path};
use crate::servers::{HttpRequest, HttpResponse, Page, status_page, with_content_type};

/// nginx answers 500 after this many internal redirects.
const MAX_INTERNAL_REDIRECTS: usize = 10;
const REDIRECTS: [u16; 5] = [301, 302, 303, 307, 308];
const UPSTREAM_MODULES: [&str; 6] = ["fastcgi", "grpc", "memcached", "proxy", "scgi", "uwsgi"];
/// The inherited directives whose effect on a request is not simulated.
const NOT_SIMULATED: &str = "alias auth_basic auth_request dav_methods deny empty_gif fastcgi_pass grpc_pass \
    limit_conn limit_except limit_rate limit_req mirror scgi_pass ssi stub_status sub_filter uwsgi_pass";
/// The directives that are not simulated and concern only the requests that `proxy_pass` sends.
const NOT_SIMULATED_IN_PROXY: &str = "proxy_cache proxy_cookie_domain proxy_cookie_path proxy_intercept_errors \
    proxy_method proxy_pass_request_body proxy_pass_request_headers";

/// The action that nginx takes for a request.
#[derive(Clone, Debug)]
pub enum NginxAction {
    Respond(HttpResponse, Option<StatusSource>),
    Proxy(Box<Upstream>),
}

/// Why the action for a request is unknown.
#[derive(Clone, Debug)]
pub enum UnknownAction {
    /// It depends on a file whose content is unknown, or on a configuration that was not fully read.
    File,
    /// The action depends on this unsupported construct.
    Feature(String),
}

pub type NginxOutcome = Result<NginxAction, UnknownAction>;

/// The cause of an error status that did not come from an upstream server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StatusSource {
    /// A directive of the configuration, such as `return`.
    Directive(&'static str),
    /// The path of a file that does not exist.
    MissingFile(String),
    /// The path of a directory that has no index file.
    NoIndex(String),
}

/// The changes that nginx makes to a response before it sends it.
#[derive(Clone, Debug)]
pub(super) struct ResponseFilter {
    /// The status that `error_page` keeps or sets.
    status: Option<u16>,
    /// The scheme, host and port with which a relative `Location` is completed.
    origin: String,
    /// The headers of `add_header`, each with its `always` flag.
    headers: Vec<((String, String), bool)>,
}

impl ResponseFilter {
    pub(super) fn apply(&self, (status, mut headers, mut body): HttpResponse) -> HttpResponse {
        let status = self.status.unwrap_or(status);
        for (_, url) in
            headers.iter_mut().filter(|(name, url)| name == "Location" && url.starts_with('/'))
        {
            url.insert_str(0, &self.origin);
        }
        let is_success = REDIRECTS.contains(&status) || [200, 201, 204, 206, 304].contains(&status);
        let added = self.headers.iter().filter(|(_, is_always)| is_success || *is_always);
        headers.extend(added.map(|(header, _)| header.clone()));
        if [204, 304].contains(&status) {
            body.clear();
        }
        (status, headers, body)
    }
}

/// The state of one request while it is routed through a `server` block.
#[derive(Clone)]
pub(super) struct Routing<'a> {
    pub(super) config: &'a NginxConfig,
    server: &'a VirtualServer,
    /// The request. An `error_page` may change its method.
    pub(super) request: HttpRequest<'a>,
    port: i32,
    hostname: &'a str,
    read: &'a dyn Fn(&str) -> Page,
    /// The decoded path.
    pub(super) path: String,
    /// The query with its `?`, or an empty string.
    pub(super) query: String,
    /// Whether an internal redirect has replaced the path.
    pub(super) is_redirected: bool,
    redirects: usize,
    /// The blocks from `http` to the innermost location.
    pub(super) blocks: Vec<&'a Block>,
    /// The innermost location's prefix.
    pub(super) prefix: &'a str,
    /// The groups of the regular expression that matched last.
    captures: Vec<String>,
    is_error_page: bool,
    /// The status that `error_page` keeps or sets.
    status: Option<u16>,
    source: Option<StatusSource>,
}

pub(super) fn not_simulated<T>(what: &str) -> Result<T, UnknownAction> {
    Err(UnknownAction::Feature(format!("nginx {what}")))
}

impl NginxConfig {
    /// Returns the action that nginx takes for a request to a port.
    pub fn route(
        &self,
        (request, port): (&HttpRequest<'_>, i32),
        hostname: &str,
        read: &dyn Fn(&str) -> Page,
    ) -> NginxOutcome {
        let server = self.find_server(request, port).filter(|_| self.unknown.is_none());
        let server = server.ok_or(UnknownAction::File)?;
        let Some(path) = decode_path(request.path()) else {
            return Ok(NginxAction::Respond(status_page(400), None));
        };
        let query = request.target.find('?').map_or("", |start| &request.target[start..]);
        let mut routing = Routing {
            config: self,
            server,
            request: *request,
            port,
            hostname,
            read,
            path,
            query: if query == "?" { "" } else { query }.to_owned(),
            is_redirected: false,
            redirects: 0,
            blocks: Vec::new(),
            prefix: "",
            captures: Vec::new(),
            is_error_page: false,
            status: None,
            source: None,
        };
        routing.enter_server()
    }
}

impl<'a> Routing<'a> {
    pub(super) fn inherited(&self, name: &str) -> Vec<&'a [String]> {
        config::inherited(&self.blocks, name)
    }

    pub(super) fn setting(&self, name: &str) -> Option<&'a str> {
        config::setting(&self.blocks, name)
    }

    pub(super) fn is_set_to(&self, name: &str, value: &str) -> bool {
        self.setting(name).is_some_and(|given| given.eq_ignore_ascii_case(value))
    }

    fn variable(&self, name: &str) -> Option<String> {
        let (request, args) = (&self.request, self.query.get(1..).unwrap_or_default());
        let server_name = self.server.names.first().map_or("", |name| name.trim_start_matches('.'));
        let value = match name {
            "uri" | "document_uri" => &self.path,
            "request_uri" => request.target,
            "args" | "query_string" => args,
            "is_args" => self.query.get(..1).unwrap_or_default(),
            "host" if !host(request).is_empty() => return Some(host(request)),
            "host" | "server_name" => server_name,
            "hostname" => self.hostname,
            "server_addr" if !request.address.is_empty() => request.address,
            "server_port" => return Some(self.port.to_string()),
            "scheme" if self.config.is_tls(self.port)? => "https",
            "scheme" => "http",
            "remote_addr" if self.setting("set_real_ip_from").is_none() => request.client,
            "proxy_add_x_forwarded_for" => {
                let earlier = request.header("X-Forwarded-For").map(|list| format!("{list}, "));
                return Some(earlier.unwrap_or_default() + &self.variable("remote_addr")?);
            }
            "proxy_host" => config::split_url(self.setting("proxy_pass")?)?.1,
            "request_method" => request.method,
            _ => match name.split_once('_') {
                Some(("http", header)) => request.header(&header.replace('_', "-")),
                Some(("arg", key)) => args.split('&').find_map(|pair| {
                    pair.split_once('=')
                        .filter(|pair| pair.0.eq_ignore_ascii_case(key))
                        .map(|pair| pair.1)
                }),
                Some(_) | None => {
                    self.captures.get(name.parse::<usize>().ok()?).map(String::as_str)
                }
            }
            .unwrap_or_default(),
        };
        Some(value.to_owned())
    }

    pub(super) fn expand(&self, text: &str) -> Result<String, UnknownAction> {
        let mut parts = text.split('$');
        let mut result = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let is_capture = part.starts_with(|ch: char| ch.is_ascii_digit());
            let end = part.find(|ch| !prova_shell::grammar::is_name_char(ch)).unwrap_or(part.len());
            let braced = part.strip_prefix('{').and_then(|inner| inner.split_once('}'));
            let (name, rest) = braced.unwrap_or(part.split_at(if is_capture { 1 } else { end }));
            match self.variable(&name.to_ascii_lowercase()) {
                Some(value) if result.len() < prova_shell::limits::MAX_FILE_BYTES => {
                    result += &(value + rest)
                }
                Some(_) | None => return not_simulated(&format!("${name}")),
            }
        }
        Ok(result)
    }

    /// Expands variables in text that does not affect the status. The error is a "not simulated" notice.
    pub(super) fn expand_or_notice(&self, text: &str) -> Result<String, String> {
        self.expand(text).map_err(|_| format!("[prova] the value of {text:?} is not simulated"))
    }

    fn file_path(&self, path: &str) -> Result<String, UnknownAction> {
        let root = self.expand(self.setting("root").unwrap_or("html"))?;
        // nginx joins the root and the path without a slash, so a bare `index.html` is outside the root.
        Ok(absolute_path(
            CONFIG_DIRECTORY,
            &format!("{}{path}", root.strip_suffix('/').unwrap_or(&root)),
        ))
    }

    fn page(&self, path: &str) -> Result<Page, UnknownAction> {
        match (self.read)(&self.file_path(path)?) {
            Page::Unknown => Err(UnknownAction::File),
            Page::File(_) if path.ends_with('/') => Ok(Page::Missing),
            page @ (Page::File(_) | Page::Directory(_) | Page::Missing) => Ok(page),
        }
    }

    pub(super) fn filter(&self) -> Result<ResponseFilter, UnknownAction> {
        let is_named = self.is_set_to("server_name_in_redirect", "on");
        let mut origin =
            self.expand(if is_named { "$scheme://$server_name" } else { "$scheme://$host" })?;
        let default_port = if origin.starts_with("https") { 443 } else { 80 };
        if self.is_set_to("absolute_redirect", "off") {
            origin.clear();
        } else if self.port != default_port && !self.is_set_to("port_in_redirect", "off") {
            origin += &format!(":{}", self.port);
        }
        let headers = self.inherited("add_header").into_iter().filter_map(|args| {
            let value = self.expand_or_notice(&args[1]).unwrap_or_else(|notice| notice);
            (!value.is_empty()).then(|| ((args[0].clone(), value), args.len() > 2))
        });
        Ok(ResponseFilter { status: self.status, origin, headers: headers.collect() })
    }

    fn respond(&self, response: HttpResponse) -> NginxOutcome {
        Ok(NginxAction::Respond(self.filter()?.apply(response), self.source.clone()))
    }

    /// Responds with nginx's own page for a status, or with the `error_page` for it.
    ///
    /// Source: nginx/nginx:src/http/ngx_http_special_response.c `ngx_http_send_error_page`.
    pub(super) fn respond_with_status(
        &mut self,
        status: u16,
        location: Option<String>,
    ) -> NginxOutcome {
        if matches!(status, ..300 | 408 | 494..=499) {
            return not_simulated(&format!("status {status}"));
        }
        let pages = self.inherited("error_page").into_iter().filter_map(<[String]>::split_last);
        let mut pages = pages.filter(|(_, codes)| codes.contains(&status.to_string()));
        let Some((target, codes)) = pages.next().filter(|_| !self.is_error_page && status != 444)
        else {
            let mut response = status_page(status);
            response.1.extend(location.map(|url| ("Location".to_owned(), url)));
            self.status = None;
            return self.respond(response);
        };
        let given = codes.last().and_then(|code| code.strip_prefix('='));
        (self.is_error_page, self.status) =
            (true, given.map_or(Some(status), |code| code.parse().ok()));
        let target = self.expand(target)?;
        if !target.starts_with(['/', '@']) {
            let status = self.status.filter(|status| given.is_some() && REDIRECTS.contains(status));
            return self.respond_with_status(status.unwrap_or(302), Some(target));
        } else if target.starts_with('/') && self.request.method != "HEAD" {
            self.request.method = "GET";
        }
        match self.redirect_internally(&target) {
            // Simplified: an error page whose content is unknown is assumed to exist.
            Err(UnknownAction::File) if given.is_none() => self.respond(status_page(status)),
            outcome => outcome,
        }
    }

    fn fail(&mut self, status: u16, source: StatusSource) -> NginxOutcome {
        self.source.get_or_insert(source);
        self.respond_with_status(status, None)
    }

    fn redirect_to_directory(&mut self) -> NginxOutcome {
        self.respond_with_status(301, Some(format!("{}/{}", encode_path(&self.path), self.query)))
    }

    /// Continues with a named location, or with another path and query.
    fn redirect_internally(&mut self, target: &str) -> NginxOutcome {
        self.redirects += 1;
        if self.redirects > MAX_INTERNAL_REDIRECTS {
            self.is_error_page = true;
            return self.respond_with_status(500, None);
        } else if !target.starts_with('@') {
            let (path, query) = target.split_at(target.find('?').unwrap_or(target.len()));
            self.query = if query == "?" { "" } else { query }.to_owned();
            (self.path, self.is_redirected) = (path.to_owned(), true);
            return self.enter_server();
        }
        let mut locations = self.server.block.locations.iter();
        match locations
            .find(|(matcher, _)| matches!(matcher, Matcher::Named(name) if name == target))
        {
            Some((_, block)) => {
                self.blocks = vec![&self.config.http, &self.server.block, block];
                self.enter_location(block)
            }
            None => self.respond_with_status(500, None),
        }
    }

    /// Executes the `rewrite` and `return` directives of a block. Returns `None` if the request continues.
    fn rewrite(&mut self, block: &Block) -> Option<NginxOutcome> {
        if let Some((_, what)) =
            block.unknown_paths.iter().find(|(paths, _)| paths.is_match(&self.path))
        {
            return Some(not_simulated(what));
        }
        // The directives of a module such as `fastcgi` concern only the requests that it passes on.
        let applies = |name: &&String| {
            let module = name.split('_').next().unwrap_or_default();
            !UPSTREAM_MODULES.contains(&module) || block.get(&format!("{module}_pass")).is_some()
        };
        let mut others = self.blocks.iter().flat_map(|outer| &outer.other_directives);
        if let Some(name) = others.find(applies) {
            return Some(not_simulated(name));
        }
        let args = block.get("return")?;
        self.source.get_or_insert(StatusSource::Directive("return"));
        let (status, text) =
            args[0].parse().map_or((302, args.first()), |status| (status, args.get(1)));
        let text = text.map_or("", String::as_str);
        Some(if REDIRECTS.contains(&status) {
            self.expand(text).and_then(|url| self.respond_with_status(status, Some(url)))
        } else if status < 200 || status >= 400 && text.is_empty() {
            self.respond_with_status(status, None)
        } else {
            let body = self.expand_or_notice(text);
            let notice = body.clone().err().map(|notice| (ASSUMED_HEADER.to_owned(), notice));
            let mut response =
                with_content_type(status, body.unwrap_or_else(|notice| notice + "\n").into_bytes());
            response.1.extend(notice);
            self.respond(response)
        })
    }

    fn enter_server(&mut self) -> NginxOutcome {
        let mut innermost = &self.server.block;
        (self.blocks, self.prefix) = (vec![&self.config.http, innermost], "");
        if let Some(outcome) = self.rewrite(innermost) {
            return outcome;
        }
        for (matcher, block) in find_locations(innermost, &self.path) {
            self.blocks.push(block);
            innermost = block;
            match matcher {
                Matcher::Exact(name) | Matcher::Prefix(name, _) | Matcher::Named(name) => {
                    self.prefix = name
                }
                Matcher::Pattern(regex) => {
                    let groups = regex.captures(&self.path);
                    let groups = groups.iter().flat_map(|groups| groups.iter());
                    self.captures = groups
                        .map(|group| group.map_or("", |group| group.as_str()).to_owned())
                        .collect();
                }
            }
        }
        if self.redirects == 0 && !self.inherited("internal").is_empty() {
            return self.fail(404, StatusSource::Directive("internal"));
        } else if self.prefix.len() > self.path.len() {
            return self.redirect_to_directory();
        }
        self.enter_location(innermost)
    }

    fn enter_location(&mut self, block: &'a Block) -> NginxOutcome {
        if let Some(outcome) = self.rewrite(block) {
            return outcome;
        }
        let is_active = |name: &&str| {
            let default = if name.starts_with("proxy_pass_") { "on" } else { "off" };
            !self.inherited(name).is_empty() && self.setting(name) != Some(default)
        };
        let in_proxy =
            NOT_SIMULATED_IN_PROXY.split(' ').filter(|_| block.get("proxy_pass").is_some());
        if let Some(name) = NOT_SIMULATED.split(' ').chain(in_proxy).find(is_active) {
            return not_simulated(name);
        }
        if let Some((fallback, candidates)) =
            block.get("try_files").and_then(<[String]>::split_last)
        {
            match (self.find_file(candidates)?, fallback.strip_prefix('=').map(str::parse)) {
                (Some(path), _) => self.path = path,
                (None, Some(Ok(status))) => {
                    return self.fail(status, StatusSource::Directive("try_files"));
                }
                (None, Some(Err(_)) | None) => {
                    return self.redirect_internally(&self.expand(fallback)?);
                }
            }
        }
        if let Some([url]) = block.get("proxy_pass") {
            return Ok(NginxAction::Proxy(Box::new(self.upstream(url)?)));
        } else if !matches!(self.request.method, "GET" | "HEAD" | "POST") {
            return self.respond_with_status(405, None);
        } else if self.path.ends_with('/') {
            return self.serve_index();
        }
        match self.page(&self.path)? {
            Page::File(_) if self.request.method == "POST" => self.respond_with_status(405, None),
            Page::File(bytes) => self.respond(with_content_type(200, bytes)),
            Page::Directory(_) => self.redirect_to_directory(),
            Page::Missing | Page::Unknown => {
                self.fail(404, StatusSource::MissingFile(self.file_path(&self.path)?))
            }
        }
    }

    fn serve_index(&mut self) -> NginxOutcome {
        let (mut names, directory) =
            (self.inherited("index").concat(), self.file_path(&self.path)?);
        names.extend(names.is_empty().then(|| "index.html".to_owned()));
        for name in names {
            let name = self.expand(&name)?;
            let path =
                if name.starts_with('/') { name.clone() } else { format!("{}{name}", self.path) };
            if name.starts_with('/') || !matches!(self.page(&path)?, Page::Missing) {
                return self.redirect_internally(&(path + &self.query));
            } else if matches!(self.page(&self.path)?, Page::Missing) {
                return self.fail(404, StatusSource::MissingFile(directory));
            }
        }
        if self.is_set_to("autoindex", "on") {
            return not_simulated("autoindex");
        }
        self.fail(403, StatusSource::NoIndex(directory))
    }

    /// Returns the first path in `try_files` that exists.
    fn find_file(&self, candidates: &[String]) -> Result<Option<String>, UnknownAction> {
        for candidate in candidates {
            let path = self.expand(candidate.strip_suffix('/').unwrap_or(candidate))?;
            match self.page(&path)? {
                Page::File(_) if !candidate.ends_with('/') => return Ok(Some(path)),
                Page::Directory(_) if candidate.ends_with('/') => return Ok(Some(path)),
                Page::File(_) | Page::Directory(_) | Page::Missing | Page::Unknown => {}
            }
        }
        Ok(None)
    }
}
