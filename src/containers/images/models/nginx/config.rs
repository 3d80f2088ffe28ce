//! The `server` and `location` blocks of an nginx configuration.

use prova_shell::NotSimulated;
use prova_shell::files::absolute_path;
use regex_lite::{Regex, RegexBuilder};

use super::directives;
use super::syntax::Directive;
use crate::kernel::OrderedMap;
use crate::reference::contains_word;

/// The directory against which relative paths are resolved.
pub(crate) const CONFIG_DIRECTORY: &str = "/etc/nginx";
/// The parameters of `listen` that take no value and do not affect the simulation.
const LISTEN_FLAGS: &str = "bind default default_server deferred http2 quic reuseport ssl";

/// A configuration that nginx has accepted.
#[derive(Clone, Debug, Default)]
pub struct NginxConfig {
    pub(super) http: Block,
    pub(super) servers: Vec<VirtualServer>,
    /// The addresses of each `upstream` block.
    pub(super) upstreams: OrderedMap<String, Vec<String>>,
    /// The first directive that is not simulated, or the first file that is unknown.
    pub(super) unknown: Option<NotSimulated>,
    /// The addresses that nginx resolves at startup, each with the error to print if the lookup fails.
    pub(super) resolved: Vec<(String, String)>,
    /// The directive and the path of each file or directory that nginx opens when it starts.
    pub(super) paths: Vec<(String, String)>,
    log_formats: Vec<String>,
    /// The error to report if a log format is used but not defined in any known file.
    pub(super) undefined_format: Option<String>,
    pub(super) is_daemon: Option<bool>,
    /// The blocks of the main context.
    pub(super) sections: Vec<String>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct VirtualServer {
    pub(super) listens: Vec<Listen>,
    pub(super) names: Vec<String>,
    pub(super) block: Block,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Listen {
    pub(super) port: i32,
    pub(super) is_loopback: bool,
    pub(super) is_default: bool,
    pub(super) is_tls: bool,
}

/// The settings of `http`, a `server` or a `location`.
#[derive(Clone, Debug, Default)]
pub(super) struct Block {
    /// The arguments of each simulated directive.
    settings: OrderedMap<String, Vec<String>>,
    pub(super) locations: Vec<(Matcher, Block)>,
}

#[derive(Clone, Debug)]
pub(super) enum Matcher {
    Exact(String),
    /// A prefix, and whether it takes precedence over regular expressions.
    Prefix(String, bool),
    Pattern(Regex),
    Named(String),
}

impl Block {
    pub(super) fn get(&self, name: &str) -> Option<&[String]> {
        self.settings.get(name).map(Vec::as_slice)
    }
}

/// Splits a URL such as `http://api:8080/v1` into an HTTPS flag, the address and the path.
pub(super) fn split_url(url: &str) -> Option<(bool, &str, &str)> {
    let rest = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"))?;
    let (address, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    Some((url.starts_with("https"), address, path))
}

impl NginxConfig {
    /// The ports that nginx listens on at the pod's IP address, or `None` if they are unknown.
    pub(crate) fn ports(&self) -> Option<Vec<i32>> {
        let external = self.listens().filter(|listen| !listen.is_loopback);
        self.unknown.is_none().then(|| external.map(|listen| listen.port).collect())
    }

    /// Whether nginx listens on `port` at any address, including the loopback address.
    pub fn has_port(&self, port: i32) -> bool {
        self.listens().any(|listen| listen.port == port)
    }

    /// Whether nginx may proxy requests to an upstream server.
    pub const fn is_proxy(&self) -> bool {
        !self.resolved.is_empty()
    }

    pub(super) fn listens(&self) -> impl Iterator<Item = &Listen> {
        self.servers.iter().flat_map(|server| &server.listens)
    }

    fn skip(&mut self, feature: String) {
        self.unknown.get_or_insert(NotSimulated::Feature { command: "nginx".to_owned(), feature });
    }

    /// Reads the directives of one context. `server` is the enclosing `server` block.
    pub(super) fn read_block(
        &mut self,
        list: &[Directive],
        context: &'static str,
        server: &mut VirtualServer,
    ) -> Result<Block, String> {
        let mut block = Block::default();
        for directive in list {
            let Directive { name, args, .. } = directive;
            if !directives::check(directive, context)? {
                let spelling =
                    directives::likely_spelling(name).map(|likely| format!(" → {likely}?"));
                self.skip(directive.error(name) + &spelling.unwrap_or_default());
                continue;
            } else if let Some(variable) = directives::unknown_variable(directive) {
                self.skip(directive.error(&format!("${variable}")));
            }
            let is_repeated = block.get(name).is_some() || self.sections.contains(name);
            if is_repeated && directives::is_single(name) {
                return Err(directive.error(&format!("\"{name}\" directive is duplicate")));
            }
            match &directive.block {
                Some(inner) => self.read_section((directive, inner), &mut block, server)?,
                None => {
                    self.read_statement(directive, server)?;
                    let key = if name == "proxy_set_header" {
                        args[0].to_ascii_lowercase()
                    } else {
                        name.clone()
                    };
                    let values = block.settings.entry(key).or_default();
                    if values.is_empty() || contains_word("index server", name) {
                        values.extend(
                            args.iter()
                                .take(if name == "server" { 1 } else { usize::MAX })
                                .cloned(),
                        );
                    }
                }
            }
        }
        Ok(block)
    }

    fn read_section(
        &mut self,
        (directive, inner): (&Directive, &[Directive]),
        parent: &mut Block,
        server: &mut VirtualServer,
    ) -> Result<(), String> {
        match directive.name.as_str() {
            "events" => drop(self.read_block(inner, "events", server)?),
            "http" => self.http = self.read_block(inner, "http", server)?,
            "server" => {
                let mut server = VirtualServer::default();
                server.block = self.read_block(inner, "server", &mut server)?;
                let is_default = |listen: &&Listen| listen.is_default && !listen.is_loopback;
                let is_taken = |listen: &&Listen| {
                    self.listens().filter(is_default).any(|other| other.port == listen.port)
                };
                if let Some(listen) = server.listens.iter().filter(is_default).find(is_taken) {
                    return Err(directive.error(&format!(
                        "a duplicate default server for 0.0.0.0:{}",
                        listen.port
                    )));
                }
                self.servers.push(server);
            }
            "upstream" => {
                let block = self.read_block(inner, "upstream", server)?;
                let addresses = block
                    .get("server")
                    .ok_or_else(|| directive.error("no servers are inside upstream"))?;
                self.upstreams.insert(directive.args[0].clone(), addresses.to_vec());
            }
            "location" => {
                let block = self.read_block(inner, "location", server)?;
                let url = block
                    .get("proxy_pass")
                    .and_then(<[String]>::first)
                    .filter(|url| !url.contains('$'));
                let has_uri =
                    url.and_then(|url| split_url(url)).is_some_and(|(.., path)| !path.is_empty());
                if has_uri && directive.args[0].starts_with(['~', '@']) {
                    let message = "\"proxy_pass\" cannot have URI part in location given by regular expression, or inside named location";
                    return Err(directive.error(message));
                }
                if let Some(matcher) = self.read_matcher(directive, parent)? {
                    parent.locations.push((matcher, block));
                }
            }
            _ => {}
        }
        self.sections
            .extend(contains_word("events http", &directive.name).then(|| directive.name.clone()));
        Ok(())
    }

    fn read_matcher(
        &mut self,
        directive: &Directive,
        parent: &Block,
    ) -> Result<Option<Matcher>, String> {
        let text = directive.args.concat();
        let modifier = ["=", "^~", "~*", "~"]
            .into_iter()
            .find(|modifier| text.starts_with(modifier))
            .unwrap_or("");
        if directive.args.len() == 2 && directive.args[0] != modifier {
            return Err(
                directive.error(&format!("invalid location modifier \"{}\"", directive.args[0]))
            );
        }
        let path = text[modifier.len()..].to_owned();
        let is_duplicate = parent.locations.iter().any(|(other, _)| match other {
            Matcher::Exact(other) => modifier == "=" && *other == path,
            Matcher::Prefix(other, _) => ["", "^~"].contains(&modifier) && *other == path,
            Matcher::Pattern(_) | Matcher::Named(_) => false,
        });
        Ok(match modifier {
            _ if is_duplicate => {
                return Err(directive.error(&format!("duplicate location \"{path}\"")));
            }
            "=" => Some(Matcher::Exact(path)),
            "" if path.starts_with('@') => Some(Matcher::Named(path)),
            "" | "^~" => Some(Matcher::Prefix(path, modifier == "^~")),
            _ => {
                let pattern = RegexBuilder::new(&path).case_insensitive(modifier == "~*").build();
                pattern
                    .inspect_err(|_| self.skip(format!("location {text}")))
                    .ok()
                    .map(Matcher::Pattern)
            }
        })
    }

    fn read_statement(
        &mut self,
        directive: &Directive,
        server: &mut VirtualServer,
    ) -> Result<(), String> {
        let Directive { name, args, .. } = directive;
        let Some(first) = args.first() else { return Ok(()) };
        let is_path = name.ends_with("_temp_path")
            || contains_word("access_log error_log pid ssl_certificate ssl_certificate_key", name);
        let is_location = is_path || contains_word("index listen proxy_pass root server", name);
        let is_url = name == "return"
            && args.len() == 1
            && (first.contains("://") || first.starts_with("$scheme"));
        let format = args
            .get(1)
            .filter(|format| name == "access_log" && first != "off" && *format != "combined");
        if let Some(format) =
            format.filter(|format| !self.log_formats.contains(format) && self.unknown.is_none())
        {
            self.undefined_format
                .get_or_insert(directive.error(&format!("unknown log format \"{format}\"")));
        }
        match name.as_str() {
            "log_format" => self.log_formats.push(first.clone()),
            _ if is_location && (first.contains('$') || first.contains("unix:")) => {
                self.skip(format!("{name} {first}"))
            }
            _ if is_path => {
                let is_file = !contains_word("off stderr", first) && !first.contains(':');
                self.paths.extend(
                    is_file.then(|| (name.clone(), absolute_path(CONFIG_DIRECTORY, first))),
                );
            }
            "daemon" => self.is_daemon = Some(first == "on"),
            "listen" => server.listens.push(self.read_listen(directive)?),
            "server_name" => server.names.extend(args.iter().map(|name| name.to_ascii_lowercase())),
            "server" | "proxy_pass" => {
                let address = if name == "server" {
                    Some(first.as_str())
                } else {
                    split_url(first).map(|url| url.1)
                };
                let address = address.ok_or_else(|| directive.error("invalid URL prefix"))?;
                let error = directive.error(&format!("host not found in upstream \"{address}\""));
                self.resolved.push((address.to_owned(), error));
            }
            "return" if !is_url && !first.parse::<u16>().is_ok_and(|status| status < 1000) => {
                return Err(directive.error(&format!("invalid return code \"{first}\"")));
            }
            _ => {}
        }
        if name == "server_name" && args.iter().any(|name| name.starts_with('~')) {
            self.skip("server_name ~".to_owned());
        }
        Ok(())
    }

    fn read_listen(&mut self, directive: &Directive) -> Result<Listen, String> {
        let (address, flags) = (directive.args[0].as_str(), &directive.args[1..]);
        let (host, port) = match address.rsplit_once(':').filter(|_| !address.ends_with(']')) {
            Some(parts) => parts,
            None if address.bytes().all(|byte| byte.is_ascii_digit()) => ("*", address),
            None => (address, "80"),
        };
        let port = port.parse::<u16>().ok().filter(|port| *port > 0);
        let port = port.ok_or_else(|| {
            directive.error(&format!("invalid port in \"{address}\" of the \"listen\" directive"))
        })?;
        let has = |flag: &str| flags.iter().any(|given| given == flag);
        let is_loopback = host.starts_with("127.") || contains_word("localhost [::1]", host);
        if has("proxy_protocol") || !is_loopback && !contains_word("* 0.0.0.0 [::]", host) {
            self.skip(format!("listen {}", directive.args.join(" ")));
        } else if let Some(flag) =
            flags.iter().find(|flag| !flag.contains('=') && !contains_word(LISTEN_FLAGS, flag))
        {
            return Err(directive.error(&format!("invalid parameter \"{flag}\"")));
        }
        // Simplified: pods have only IPv4 addresses, so an IPv6-only listener is treated like a loopback
        // listener.
        let is_loopback = is_loopback || host == "[::]" && !has("ipv6only=off");
        Ok(Listen {
            port: port.into(),
            is_loopback,
            is_default: has("default_server") || has("default"),
            is_tls: has("ssl"),
        })
    }
}
