//! Simulates nginx's startup: reading the configuration, and opening certificates, logs and directories.

use prova_shell::files::{Access, FileError, absolute_path};
use prova_shell::{Files, NetworkRequest, NotSimulated, ProgramCall, RequiredRequest};

use super::config::{
    ANY_ADDRESS, Block, CONFIG_DIRECTORY, Listen, NginxConfig, VirtualServer, inherited, setting,
};
use super::directives::{is_ipv4, parse_size};
use super::image_files::{self, HARMLESS_FILES, TEMPORARY_PATHS};
use super::syntax::{self, Directive};
use crate::crash::{CrashKind, CrashReason};

/// The maximum number of included files. The limit prevents endless recursion if a file includes itself.
pub const MAX_FILES: usize = 200;
/// The image links these files to standard output and standard error.
const LINKED_LOGS: [&str; 2] = ["/var/log/nginx/access.log", "/var/log/nginx/error.log"];

/// A configuration with which nginx starts, provided that its upstream host names resolve.
pub(crate) struct Startup {
    pub(crate) config: NginxConfig,
    pub(crate) requests: Vec<RequiredRequest>,
    pub(crate) unknown: Option<NotSimulated>,
    pub(crate) is_daemon: bool,
}

/// The error that nginx prints, and its reason.
pub(crate) struct StartupError {
    pub(crate) message: String,
    pub(crate) reason: CrashReason,
}

impl From<String> for StartupError {
    fn from(message: String) -> Self {
        StartupError { message, reason: CrashKind::InvalidConfiguration.about("nginx") }
    }
}

struct Reader<'r, 'f> {
    files: &'r Files<'f>,
    unknown: Option<NotSimulated>,
    /// Whether an unknown file is included outside all blocks.
    is_main_context_unknown: bool,
    /// The number of blocks around the directive that is being read.
    open_blocks: usize,
    count: usize,
    /// The first file that exceeds one of Prova's limits.
    beyond_limit: Option<String>,
}

fn errno(error: FileError) -> String {
    let numbers = [
        (FileError::NotFound, 2),
        (FileError::Denied, 13),
        (FileError::NotDirectory, 20),
        (FileError::IsDirectory, 21),
        (FileError::ReadOnly, 30),
    ];
    let number = numbers.iter().find(|(known, _)| *known == error).map_or(1, |(_, number)| *number);
    format!("({number}: {error})")
}

/// Whether a log file path refers to standard output or standard error, and therefore to the container's log.
pub(super) fn is_standard_stream(path: &str, is_in_image: bool) -> bool {
    path.starts_with("/dev/")
        || path.starts_with("/proc/")
        || is_in_image && LINKED_LOGS.contains(&path)
}

impl Reader<'_, '_> {
    fn parse(&mut self, path: &str, text: &str, depth: usize) -> Result<Vec<Directive>, String> {
        let is_within_limits = self.count <= MAX_FILES && depth <= syntax::MAX_DEPTH;
        let Some(list) = is_within_limits.then(|| syntax::parse(path, text)).flatten() else {
            self.beyond_limit.get_or_insert(path.to_owned());
            return Ok(Vec::new());
        };
        self.expand(list?, depth)
    }

    fn read(&mut self, path: &str, depth: usize) -> Result<Vec<Directive>, String> {
        self.count += 1;
        match self.files.read(path) {
            // Substitute an empty `types` block, which is valid in the same contexts as these files.
            Err(FileError::Unknown) if HARMLESS_FILES.iter().any(|name| path.ends_with(name)) => {
                self.parse(path, "types {}", 0)
            }
            Ok(bytes) => self.parse(path, &String::from_utf8_lossy(&bytes), depth),
            Err(FileError::Unknown) => {
                self.skip_unknown(path);
                Ok(Vec::new())
            }
            Err(error) => Err(format!("open() \"{path}\" failed {}", errno(error))),
        }
    }

    fn skip_unknown(&mut self, path: &str) {
        self.unknown.get_or_insert(NotSimulated::File(path.to_owned()));
        self.is_main_context_unknown |= self.open_blocks == 0;
    }

    /// Replaces each `include` by the directives of its files.
    fn expand(&mut self, list: Vec<Directive>, depth: usize) -> Result<Vec<Directive>, String> {
        let mut expanded = Vec::new();
        for mut directive in list {
            if let ("include", [pattern], None) =
                (directive.name.as_str(), &directive.args[..], &directive.block)
            {
                for path in self.matching_paths(&absolute_path(CONFIG_DIRECTORY, pattern)) {
                    expanded.extend(self.read(&path, depth + 1)?);
                }
                continue;
            }
            self.open_blocks += 1;
            directive.block =
                directive.block.map(|inner| self.expand(inner, depth + 1)).transpose()?;
            self.open_blocks -= 1;
            expanded.push(directive);
        }
        Ok(expanded)
    }

    fn matching_paths(&mut self, path: &str) -> Vec<String> {
        const WILDCARDS: [char; 3] = ['*', '?', '['];
        let Some((directory, name)) = path.rsplit_once('/').filter(|_| path.contains(WILDCARDS))
        else {
            return vec![path.to_owned()];
        };
        let is_module_list = directory.contains("/modules");
        if directory.contains(WILDCARDS)
            || !is_module_list && self.files.list(directory) == Err(FileError::Unknown)
        {
            self.skip_unknown(directory);
        }
        let names = self.files.known_names(directory).into_iter();
        names
            .filter(|file| !file.starts_with('.') && prova_shell::pattern::matches(name, file))
            .map(|name| format!("{directory}/{name}"))
            .collect()
    }
}

/// How nginx is started.
#[derive(Clone, Copy)]
pub(crate) struct Launch<'a> {
    pub(crate) image: &'a str,
    pub(crate) uses_entrypoint: bool,
}

/// Loads the configuration that this nginx process would read.
pub(crate) fn load(
    call: &ProgramCall<'_>,
    files: &mut Files<'_>,
    Launch { image, uses_entrypoint }: Launch<'_>,
    now: i64,
) -> Result<Startup, StartupError> {
    let option = |name: &str| call.argv.iter().skip_while(|word| *word != name).nth(1);
    let unknown = uses_entrypoint.then(|| image_files::run_entrypoint(call, files, now)).flatten();
    let mut reader = Reader {
        files,
        is_main_context_unknown: unknown.is_some(),
        unknown: unknown.map(NotSimulated::File),
        open_blocks: 0,
        count: 0,
        beyond_limit: None,
    };
    let mut list = reader.parse("command line", option("-g").map_or("", String::as_str), 0)?;
    let path = absolute_path(CONFIG_DIRECTORY, option("-c").map_or("nginx.conf", String::as_str));
    list.extend(reader.read(&path, 0)?);
    let mut config = NginxConfig::new(image, &list);
    if let Some(path) = &reader.beyond_limit {
        config.skip(format!("{path} (> {MAX_FILES} files, or > {} levels)", syntax::MAX_DEPTH));
    } else {
        config.main = config.read_block(&list, "main", &mut VirtualServer::default())?;
    }
    let is_complete = reader.unknown.is_none() && reader.beyond_limit.is_none();
    let is_main_context_known = !reader.is_main_context_unknown && reader.beyond_limit.is_none();
    config.unknown = config.unknown.or(reader.unknown);
    for server in config.servers.iter_mut().filter(|server| server.listens.is_empty()) {
        server.listens.push(Listen {
            address: ANY_ADDRESS.to_owned(),
            port: if files.user.uid == 0 { 80 } else { 8000 },
            ..Listen::default()
        });
    }
    let mut requests = Vec::new();
    if is_complete {
        check_sections(&config)?;
        check_server_names(&mut config);
        open_paths(&config, files, now)?;
        requests
            .extend(config.resolved.iter().filter_map(|upstream| resolution(&config, upstream)));
        requests.dedup_by(|later, earlier| later.request == earlier.request);
    }
    // Assume nginx's default, `daemon on`, only if the main context is known, because an unknown file there
    // could contain `daemon off`.
    let is_daemon = setting(&[&config.main], "daemon")
        .map_or(is_main_context_known, |flag| flag.eq_ignore_ascii_case("on"));
    Ok(Startup { unknown: config.unknown.clone(), config, requests, is_daemon })
}

fn resolution(
    config: &NginxConfig,
    (address, directive): &(String, Directive),
) -> Option<RequiredRequest> {
    let name = address.split(':').next()?.to_owned();
    let is_name = !is_ipv4(&name) && name != "localhost";
    let is_group =
        directive.name != "server" && config.upstreams.contains_key(&name.to_ascii_lowercase());
    let error = directive.error(&format!("host not found in upstream \"{address}\""));
    (is_name && !is_group).then(|| RequiredRequest {
        request: NetworkRequest::Resolve { name },
        needs_name: true,
        error: format!("nginx: [emerg] {error}"),
        exit_code: 1,
    })
}

fn check_sections(config: &NginxConfig) -> Result<(), String> {
    if config.main.get("events").is_none() {
        return Err("no \"events\" section in configuration".to_owned());
    }
    if let Some(error) = &config.undefined_format {
        return Err(error.clone());
    }
    for (address, directive) in config.resolved.iter().filter(|(_, by)| by.name != "server") {
        let needs_port = directive.name != "proxy_pass" && !address.contains(':');
        if needs_port && !config.upstreams.contains_key(&address.to_ascii_lowercase()) {
            return Err(directive.error(&format!("no port in upstream \"{address}\"")));
        }
        let is_group =
            |(name, _): &(&str, &str)| config.upstreams.contains_key(&name.to_ascii_lowercase());
        if let Some((name, port)) = address.split_once(':').filter(is_group) {
            return Err(directive.error(&format!("upstream \"{name}\" may not have port {port}")));
        }
    }
    // Skip these checks if a directive is not simulated, because it may supply the missing setting.
    for server in config.servers.iter().filter(|_| config.unknown.is_none()) {
        let blocks = [&config.http, &server.block];
        let keys = inherited(&blocks, "ssl_certificate_key").len();
        if let Some([path]) = inherited(&blocks, "ssl_certificate").get(keys) {
            return Err(format!(
                "no \"ssl_certificate_key\" is defined for certificate \"{path}\""
            ));
        }
        let tls = server.listens.iter().filter(|listen| listen.is_tls);
        let mut defaults =
            tls.filter_map(|listen| config.server_at(&listen.address, listen.port, None));
        if defaults
            .any(|default| setting(&[&config.http, &default.block], "ssl_certificate").is_none())
        {
            return Err(
                "no \"ssl_certificate\" is defined for the \"listen ... ssl\" directive".to_owned()
            );
        }
        check_proxy_buffers(&blocks).map_err(str::to_owned)?;
    }
    Ok(())
}

/// Checks the proxy buffer sizes in effect in the innermost of `blocks` and in its nested locations.
///
/// Source: nginx/nginx:src/http/modules/ngx_http_proxy_module.c `ngx_http_proxy_merge_loc_conf`.
fn check_proxy_buffers(blocks: &[&Block]) -> Result<(), &'static str> {
    let size = |name: &str, index: usize| parse_size(inherited(blocks, name).first()?.get(index)?);
    let (count, each) =
        (size("proxy_buffers", 0).unwrap_or(8), size("proxy_buffers", 1).unwrap_or(4096));
    let largest = size("proxy_buffer_size", 0).unwrap_or(4096).max(each);
    let busy = size("proxy_busy_buffers_size", 0).unwrap_or(largest.saturating_mul(2));
    if count < 2 {
        Err("there must be at least 2 \"proxy_buffers\"")
    } else if busy < largest {
        Err("\"proxy_busy_buffers_size\" must be equal to or greater than the largest buffer")
    } else if busy > each.saturating_mul(count - 1) {
        Err(
            "\"proxy_busy_buffers_size\" must be less than the size of all \"proxy_buffers\" minus one buffer",
        )
    } else if size("proxy_max_temp_file_size", 0).is_some_and(|max| (1..largest).contains(&max)) {
        Err(
            "\"proxy_max_temp_file_size\" must be equal to zero or not less than the largest buffer",
        )
    } else {
        let mut locations = blocks.last().into_iter().flat_map(|block| &block.locations);
        locations.try_for_each(|(_, inner)| check_proxy_buffers(&[blocks, &[inner]].concat()))
    }
}

/// Marks a long server name as not simulated, because nginx's hash bucket size depends on the CPU.
fn check_server_names(config: &mut NginxConfig) {
    let bucket = setting(&[&config.http], "server_names_hash_bucket_size").and_then(parse_size);
    let max = bucket.unwrap_or(64).max(64) - 18;
    let mut names = config.servers.iter().flat_map(|server| &server.names);
    if let Some(name) = names.find(|name| name.len() as u64 > max && config.servers.len() > 1) {
        config.skip(format!("server_name {name} (server_names_hash_bucket_size)"));
    }
}

fn open_paths(config: &NginxConfig, files: &mut Files<'_>, now: i64) -> Result<(), StartupError> {
    let has_http = config.main.get("http").is_some();
    let temporary = TEMPORARY_PATHS.iter().filter(|_| has_http);
    let defaults =
        temporary.map(|(directive, name)| (*directive, format!("/var/cache/nginx/{name}")));
    let access_log = has_http
        .then(|| ("access_log", LINKED_LOGS[0].to_owned()))
        .filter(|_| config.http.get("access_log").is_none());
    let defaults = defaults.chain(access_log).chain([
        ("error_log", LINKED_LOGS[1].to_owned()),
        ("pid", "/var/run/nginx.pid".to_owned()),
    ]);
    let defaults =
        defaults.filter(|(name, _)| config.paths.iter().all(|(directive, _)| directive != name));
    let given = config.paths.iter().map(|(directive, path)| (directive.as_str(), path.clone()));
    let mut paths: Vec<(&str, String)> = given.chain(defaults).collect();
    // Check the PID file last, because nginx writes it after opening all other files.
    let last: Vec<_> = paths.extract_if(.., |(directive, _)| *directive == "pid").collect();
    paths.extend(last);
    for (directive, path) in paths {
        let (action, result) = if directive.starts_with("ssl_") {
            ("cannot load certificate", files.access(&path, Access::Read).map(drop))
        } else if directive.ends_with("_temp_path") {
            ("mkdir()", files.stat(&path).map(drop).or_else(|_| check_parent(files, &path)))
        } else if directive == "pid" {
            // `/var/run` is a symlink to `/run`, so treat the two paths as equivalent.
            let other =
                path.strip_prefix("/var").map_or_else(|| format!("/var{path}"), str::to_owned);
            let is_linked = path.contains("/run/") && files.mount_point(&other) != Some("/");
            (
                "open()",
                check_parent(files, if is_linked { &other } else { &path }).or_else(|error| {
                    files.access(&path, Access::Write).map(drop).map_err(|_| error)
                }),
            )
        } else if is_standard_stream(&path, files.mount_point(&path) == Some("/")) {
            continue;
        } else {
            ("open()", files.append(&path, &[], now))
        };
        if let Some(error) = result.err().filter(|error| *error != FileError::Unknown) {
            let failure =
                StartupError::from(format!("{action} \"{path}\" failed {}", errno(error)));
            let reason = match files.mount_point(&path) {
                _ if directive.starts_with("ssl_") => failure.reason,
                _ if error == FileError::Denied => {
                    CrashKind::PermissionDenied.about(&path).with_value(files.user.uid)
                }
                Some("/") if error == FileError::ReadOnly => CrashKind::ReadOnlyRoot.about(&path),
                Some(mount) if error == FileError::ReadOnly => {
                    CrashKind::ReadOnlyMount.about(&path).with_value(mount)
                }
                Some(_) | None => failure.reason,
            };
            return Err(StartupError { reason, ..failure });
        }
    }
    Ok(())
}

fn check_parent(files: &Files<'_>, path: &str) -> Result<(), FileError> {
    files.access(&absolute_path(path, ".."), Access::Write).map(drop)
}
