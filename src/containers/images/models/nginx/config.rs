//! Reads the `server`, `location` and `upstream` blocks of an nginx configuration.

use prova_shell::NotSimulated;
use prova_shell::files::absolute_path;
use regex_lite::{Regex, RegexBuilder};

use super::directives::{self, Rejection, has_type};
use super::syntax::Directive;
use crate::kernel::OrderedMap;
use crate::reference::{self, contains_word};

/// The directory against which relative paths are resolved.
pub(crate) const CONFIG_DIRECTORY: &str = "/etc/nginx";
/// The address of a `listen` directive that accepts connections to the pod's IP address.
pub(super) const ANY_ADDRESS: &str = "0.0.0.0";

/// A configuration that nginx has accepted.
#[derive(Clone, Debug, Default)]
pub struct NginxConfig {
    pub(super) image: String,
    pub(super) main: Block,
    pub(super) http: Block,
    pub(super) servers: Vec<VirtualServer>,
    /// The `upstream` blocks, by their lowercase names.
    pub(super) upstreams: OrderedMap<String, Block>,
    /// The first directive whose validity is unknown, or the first file whose content is unknown.
    pub(super) unknown: Option<NotSimulated>,
    /// The first file with a directive that nginx is only assumed to accept.
    pub(crate) assumed: Option<String>,
    /// The variables that the configuration defines.
    variables: Vec<String>,
    /// The directives such as `proxy_pass` and the servers of `upstream` blocks, each with its address.
    pub(super) resolved: Vec<(String, Directive)>,
    /// The directive and the path of each file or directory that nginx opens when it starts.
    pub(super) paths: Vec<(String, String)>,
    /// The size of each shared memory zone.
    zones: OrderedMap<String, String>,
    log_formats: Vec<String>,
    /// The error to report if a log format is used but not defined in any known file.
    pub(super) undefined_format: Option<String>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct VirtualServer {
    pub(super) listens: Vec<Listen>,
    pub(super) names: Vec<String>,
    pub(super) block: Block,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Listen {
    pub(super) address: String,
    pub(super) port: i32,
    pub(super) is_default: bool,
    pub(super) is_tls: bool,
    /// Whether the directive sets socket options. Only one `listen` per address may set them.
    pub(super) has_options: bool,
}

/// The settings of one context, such as a `server` or a `location`.
#[derive(Clone, Debug, Default)]
pub(super) struct Block {
    /// The name and the arguments of each directive.
    settings: Vec<(String, Vec<String>)>,
    pub(super) locations: Vec<(Matcher, Block)>,
    /// The paths for which the block's effect is not simulated, each with the unsupported construct.
    pub(super) unknown_paths: Vec<(Regex, String)>,
    /// The directives of which only the name is known. Nested blocks inherit them.
    pub(super) other_directives: Vec<String>,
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
    /// The arguments of each directive with this name.
    pub(super) fn all(&self, name: &str) -> Vec<&[String]> {
        let named = self.settings.iter().filter(|(key, _)| key == name);
        named.map(|(_, args)| args.as_slice()).collect()
    }

    pub(super) fn get(&self, name: &str) -> Option<&[String]> {
        self.settings.iter().find(|(key, _)| key == name).map(|(_, args)| args.as_slice())
    }
}

/// The arguments of each `name` directive in the innermost block that contains such a directive.
pub(super) fn inherited<'a>(blocks: &[&'a Block], name: &str) -> Vec<&'a [String]> {
    let block = blocks.iter().rfind(|block| block.get(name).is_some());
    block.map(|block| block.all(name)).unwrap_or_default()
}

/// The first argument of an inherited directive.
pub(super) fn setting<'a>(blocks: &[&'a Block], name: &str) -> Option<&'a str> {
    Some(blocks.iter().rev().find_map(|block| block.get(name))?.first()?)
}

/// Splits a URL such as `http://api:8080/v1` into an HTTPS flag, the address and the path.
pub(super) fn split_url(url: &str) -> Option<(bool, &str, &str)> {
    let (scheme, rest) = url.split_once("://")?;
    let (address, path) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
    let is_tls = scheme.eq_ignore_ascii_case("https");
    (is_tls || scheme.eq_ignore_ascii_case("http")).then_some((is_tls, address, path))
}

/// Compiles a regular expression, and returns whether it matches exactly the same paths as `pattern`. A
/// pattern with a lookahead is approximated by an expression that matches a superset of its paths.
fn compile(pattern: &str, ignores_case: bool) -> Option<(Regex, bool)> {
    let build = |text: &str| RegexBuilder::new(text).case_insensitive(ignores_case).build().ok();
    let Some(end) = ["(?!", "(?="].iter().filter_map(|start| pattern.find(start)).min() else {
        return Some((build(pattern)?, true));
    };
    let start = build(&pattern[..end]).filter(|_| !pattern[end..].contains('|'));
    Some((start.or_else(|| build("")).filter(|_| has_type(pattern, "regex"))?, false))
}

fn is_valid_server_name(name: &str) -> bool {
    let inner = name.strip_prefix("*.").or_else(|| name.strip_suffix(".*"));
    !inner.unwrap_or(name).contains('*') && !name.contains("..") && name != "." && inner != Some("")
}

fn refuse<T>(message: String) -> Result<T, Rejection> {
    Err(Rejection::Refused(message))
}

impl NginxConfig {
    /// The ports that nginx listens on at the pod's IP address, or `None` if they are unknown.
    pub(crate) fn ports(&self) -> Option<Vec<i32>> {
        let external = self.listens().filter(|listen| listen.address == ANY_ADDRESS);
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

    pub(super) fn new(image: &str, list: &[Directive]) -> NginxConfig {
        let (log_formats, variables) =
            (vec!["combined".to_owned()], directives::defined_variables(list));
        NginxConfig { image: image.to_owned(), log_formats, variables, ..NginxConfig::default() }
    }

    pub(super) fn skip(&mut self, feature: String) {
        self.unknown.get_or_insert(NotSimulated::Feature { command: "nginx".to_owned(), feature });
    }

    /// Reads the directives of one context. `server` is the enclosing `server` block.
    pub(super) fn read_block(
        &mut self,
        list: &[Directive],
        context: &str,
        server: &mut VirtualServer,
    ) -> Result<Block, String> {
        let mut block = Block::default();
        for directive in list {
            let Directive { name, args, .. } = directive;
            let mut result =
                directives::check(directive, context, block.get(name).is_some(), &self.variables);
            if result.is_ok() {
                let is_other = directives::is_other(name, context);
                block.other_directives.extend(is_other.then(|| name.clone()));
                if is_other || directives::is_assumed(name) {
                    self.assumed.get_or_insert_with(|| directive.location.0.to_string());
                }
                if contains_word("break if", name) {
                    let every_path = compile("", false);
                    block
                        .unknown_paths
                        .extend(every_path.map(|(all, _)| (all, directive.error(name))));
                }
                result = match &directive.block {
                    Some(inner) if contains_word("geo map split_clients types", name) => {
                        let nested = inner.iter().find(|entry| entry.block.is_some());
                        nested.map_or(Ok(()), |_| refuse("unexpected \"{\"".to_owned()))
                    }
                    Some(inner) if name == "server" => {
                        let mut server = VirtualServer::default();
                        server.block = self.read_block(inner, name, &mut server)?;
                        self.servers.push(server);
                        Ok(())
                    }
                    Some(inner) => {
                        // Simplified: these blocks may hold any directive of a location.
                        let is_nested = contains_word("if limit_except", name);
                        let context = if is_nested { "location" } else { name };
                        let inner = self.read_block(inner, context, server)?;
                        self.add_section(directive, inner, &mut block)
                    }
                    None => self.read_statement(directive, &mut block, server),
                };
            }
            match result {
                Ok(()) => {}
                Err(Rejection::Refused(message)) => return Err(directive.error(&message)),
                Err(Rejection::NotSimulated(what)) => {
                    let likely = directives::likely_spelling(name);
                    let hint = likely.map(|likely| format!(" → {likely}?")).unwrap_or_default();
                    self.skip(directive.error(&what) + &hint);
                }
            }
            block.settings.push((name.clone(), args.clone()));
        }
        Ok(block)
    }

    fn add_section(
        &mut self,
        directive: &Directive,
        block: Block,
        parent: &mut Block,
    ) -> Result<(), Rejection> {
        match directive.name.as_str() {
            "http" => self.http = block,
            "location" => return add_location(&directive.args, block, parent),
            "upstream" => {
                let (name, servers) = (&directive.args[0], block.all("server"));
                if servers.iter().all(|args| args.iter().any(|word| word == "backup")) {
                    return refuse(format!("no servers in upstream \"{name}\""));
                } else if self.upstreams.insert(name.to_ascii_lowercase(), block).is_some() {
                    return refuse(format!("duplicate upstream \"{name}\""));
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Reads a directive, and runs the checks that depend on other directives or on the image.
    fn read_statement(
        &mut self,
        directive: &Directive,
        block: &mut Block,
        server: &mut VirtualServer,
    ) -> Result<(), Rejection> {
        let Directive { name, args, .. } = directive;
        let Some(first) = args.first() else { return Ok(()) };
        let has = |start: &str| args.iter().any(|word| word.starts_with(start));
        let follows = |names: &str| names.split(' ').any(|name| block.get(name).is_some());
        let is_path = name.ends_with("_temp_path")
            || contains_word("access_log error_log pid ssl_certificate ssl_certificate_key", name);
        let is_address = contains_word("listen server", name);
        let is_known = match name.as_str() {
            // nginx finds such a server only when a request arrives.
            _ if name.ends_with("_pass") && !is_static_address(first) => {
                self.assumed.get_or_insert_with(|| directive.location.0.to_string());
                true
            }
            _ if (is_path || is_address) && (first.contains('$') || first.contains("unix:")) => {
                false
            }
            "access_log" => !has("flush=") || has("buffer=") || has("gzip"),
            "alias" | "root" => !follows("alias root"),
            // The directive exists since nginx 1.25.1.
            "http2" => {
                let minor =
                    reference::tag(&self.image).strip_prefix("1.").and_then(|rest| rest.get(..2));
                !minor.is_some_and(|minor| has_type(minor, "0..24"))
            }
            // Alpine has no user `www-data`, and Debian has no group `nobody`.
            "user" if self.image.contains("alpine") => first != "www-data",
            "user" => args.last().is_some_and(|group| group != "nobody"),
            "server" => !has("backup") || !follows("hash ip_hash random"),
            "proxy_redirect" if first == "default" => follows("proxy_pass") && !follows(name),
            "proxy_redirect" => block.get(name).is_none_or(|other| other.len() + args.len() == 4),
            "server_name" => args.iter().all(|name| is_valid_server_name(name)),
            "zone" | "ssl_session_cache" => {
                let shared =
                    args.iter().find_map(|word| word.strip_prefix("shared:")?.split_once(':'));
                let zone = shared.or((name == "zone").then(|| (first.as_str(), args[1].as_str())));
                zone.is_none_or(|(zone, size)| {
                    self.zones
                        .insert(zone.to_owned(), size.to_owned())
                        .is_none_or(|old| old == size)
                })
            }
            _ => true,
        };
        if !is_known {
            return Err(Rejection::NotSimulated(format!("{name} {}", args.join(" "))));
        } else if is_path && !contains_word("off stderr", first) && !first.contains(':') {
            self.paths.push((name.clone(), absolute_path(CONFIG_DIRECTORY, first)));
        }
        match name.as_str() {
            "log_format" if self.log_formats.contains(first) => {
                return refuse(format!("duplicate \"log_format\" name \"{first}\""));
            }
            "log_format" => self.log_formats.push(first.clone()),
            "access_log" if self.unknown.is_none() => {
                if let Some(format) = args.get(1).filter(|name| !self.log_formats.contains(name)) {
                    let error = directive.error(&format!("unknown log format \"{format}\""));
                    self.undefined_format.get_or_insert(error);
                }
            }
            "listen" => server.listens.push(self.read_listen(args, server)?),
            "server_name" => server.names.extend(args.iter().map(|name| name.to_ascii_lowercase())),
            _ if name == "server" || name.ends_with("_pass") && is_static_address(first) => {
                self.resolved.push((read_address(directive)?, directive.clone()))
            }
            "rewrite" => block
                .unknown_paths
                .extend(compile(first, false).map(|(paths, _)| (paths, directive.error(name)))),
            _ => {}
        }
        Ok(())
    }

    fn read_listen(&self, args: &[String], server: &VirtualServer) -> Result<Listen, Rejection> {
        let (text, flags) = (args[0].as_str(), &args[1..]);
        let (host, port) = match text.rsplit_once(':').filter(|_| !text.ends_with(']')) {
            Some(parts) => parts,
            None if text.bytes().all(|byte| byte.is_ascii_digit()) => ("*", text),
            None => (text, "80"),
        };
        let Some(port) = port.parse().ok().filter(|_| has_type(port, "1..65535")) else {
            return refuse(format!("invalid port in \"{text}\" of the \"listen\" directive"));
        };
        let has = |names: &str| flags.iter().any(|flag| contains_word(names, flag));
        // Simplified: pods have only IPv4 addresses, so an IPv6-only listener is treated like a loopback
        // listener.
        let address = match host {
            "*" | ANY_ADDRESS => ANY_ADDRESS,
            "[::]" if has("ipv6only=off") => ANY_ADDRESS,
            "localhost" => "127.0.0.1",
            "[::]" | "[::1]" | "127.0.0.1" => host,
            _ => return Err(Rejection::NotSimulated(format!("listen {text}"))),
        };
        let listen = Listen {
            address: address.to_owned(),
            port,
            is_default: has("default default_server"),
            is_tls: has("ssl"),
            has_options: flags
                .iter()
                .any(|flag| !contains_word("default default_server http2 ssl", flag)),
        };
        let is_same = |other: &&Listen| other.address == address && other.port == port;
        let others = || self.listens().filter(is_same);
        let conflict = if server.listens.iter().any(|other| is_same(&other)) {
            "a duplicate listen"
        } else if listen.has_options && others().any(|other| other.has_options) {
            "duplicate listen options for"
        } else if listen.is_default && others().any(|other| other.is_default) {
            "a duplicate default server for"
        } else {
            return Ok(listen);
        };
        refuse(format!("{conflict} {address}:{port}"))
    }
}

/// Whether the address in a directive such as `proxy_pass` names a host, not a variable or a Unix socket.
pub(super) fn is_static_address(address: &str) -> bool {
    !address.contains('$') && !address.contains("unix:")
}

/// The host and port of a directive such as `proxy_pass`, or of an upstream server.
fn read_address(Directive { name, args, .. }: &Directive) -> Result<String, Rejection> {
    let address = match split_url(&args[0]) {
        _ if name == "server" => args[0].as_str(),
        _ if name != "proxy_pass" => args[0].split_once("://").map_or(&*args[0], |(_, rest)| rest),
        Some((_, address, _)) => address,
        None => return refuse("invalid URL prefix".to_owned()),
    };
    let (host, port) = address.split_once(':').unwrap_or((address, "80"));
    if host.starts_with('[') {
        Err(Rejection::NotSimulated(format!("{name} {address}")))
    } else if host.is_empty() || address.contains('/') {
        refuse(format!("invalid host in upstream \"{address}\""))
    } else if !has_type(port, "1..65535") {
        refuse(format!("invalid port in upstream \"{address}\""))
    } else {
        Ok(address.to_owned())
    }
}

/// Source: nginx/nginx:src/http/ngx_http_core_module.c `ngx_http_core_location`.
fn add_location(args: &[String], mut block: Block, parent: &mut Block) -> Result<(), Rejection> {
    let text = args.concat();
    let modifier =
        ["=", "^~", "~*", "~"].into_iter().find(|modifier| args[0].starts_with(modifier));
    if args.len() == 2 && modifier != Some(&args[0]) {
        return refuse(format!("invalid location modifier \"{}\"", args[0]));
    }
    let path = &text[modifier.unwrap_or_default().len()..];
    let matcher = match modifier {
        Some("=") => Matcher::Exact(path.to_owned()),
        None if path.starts_with('@') => Matcher::Named(path.to_owned()),
        None | Some("^~") => Matcher::Prefix(path.to_owned(), modifier.is_some()),
        Some(_) => {
            let what = format!("location {}", args.join(" "));
            let (pattern, is_exact) = compile(path, modifier == Some("~*"))
                .ok_or_else(|| Rejection::NotSimulated(what.clone()))?;
            block.unknown_paths.extend((!is_exact).then(|| (pattern.clone(), what)));
            Matcher::Pattern(pattern)
        }
    };
    let is_duplicate = parent.locations.iter().any(|(other, _)| {
        matches!((other, &matcher), (Matcher::Exact(other), Matcher::Exact(_)) | (Matcher::Prefix(other, _), Matcher::Prefix(..)) if other == path)
    });
    let outside = block.locations.iter().find_map(|(inner, _)| match inner {
        Matcher::Pattern(inner) => {
            matches!(matcher, Matcher::Exact(_) | Matcher::Named(_)).then(|| inner.as_str())
        }
        Matcher::Exact(inner) | Matcher::Prefix(inner, _) | Matcher::Named(inner) => {
            (!inner.starts_with(path) || matches!(matcher, Matcher::Exact(_) | Matcher::Named(_)))
                .then_some(inner.as_str())
        }
    });
    let url = setting(&[&block], "proxy_pass").filter(|url| !url.contains('$'));
    let has_uri = url.and_then(split_url).is_some_and(|(.., path)| !path.is_empty());
    if is_duplicate {
        return refuse(format!("duplicate location \"{path}\""));
    } else if let Some(inner) = outside {
        return refuse(format!("location \"{inner}\" is outside location \"{path}\""));
    } else if has_uri && matches!(matcher, Matcher::Pattern(_) | Matcher::Named(_)) {
        return refuse("\"proxy_pass\" cannot have URI part in location given by regular expression, or inside named location".to_owned());
    } else if block.get("alias").is_some() && matches!(matcher, Matcher::Named(_)) {
        return refuse(
            "the \"alias\" directive cannot be used inside the named location".to_owned(),
        );
    }
    parent.locations.push((matcher, block));
    Ok(())
}
