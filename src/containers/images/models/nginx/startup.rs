//! Simulates nginx's startup: reading the configuration, and opening certificates, logs and directories.

use prova_shell::files::{Access, FileError, absolute_path};
use prova_shell::{Files, NetworkRequest, NotSimulated, ProgramCall, RequiredRequest};

use super::config::{CONFIG_DIRECTORY, Listen, NginxConfig, VirtualServer};
use super::image_files::{self, HARMLESS_FILES, TEMPORARY_PATHS};
use super::syntax::{self, Directive};
use crate::crash::{CrashKind, CrashReason};

/// The maximum number of included files. The limit prevents endless recursion if a file includes itself.
const MAX_FILES: usize = 200;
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
    count: usize,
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
    fn read(&mut self, path: &str, depth: usize) -> Result<Vec<Directive>, String> {
        self.count += 1;
        match self.files.read(path) {
            Err(FileError::Unknown) if HARMLESS_FILES.iter().any(|name| path.ends_with(name)) => {
                Ok(Vec::new())
            }
            Ok(bytes) if self.count <= MAX_FILES && depth < syntax::MAX_DEPTH => {
                self.expand(syntax::parse(path, &String::from_utf8_lossy(&bytes))?, depth)
            }
            Ok(_) | Err(FileError::Unknown) => {
                self.unknown.get_or_insert(NotSimulated::File(path.to_owned()));
                Ok(Vec::new())
            }
            Err(error) => Err(format!("open() \"{path}\" failed {}", errno(error))),
        }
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
            directive.block =
                directive.block.map(|inner| self.expand(inner, depth + 1)).transpose()?;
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
            self.unknown.get_or_insert(NotSimulated::File(directory.to_owned()));
        }
        let names = self.files.known_names(directory).into_iter();
        names
            .filter(|file| !file.starts_with('.') && prova_shell::pattern::matches(name, file))
            .map(|name| format!("{directory}/{name}"))
            .collect()
    }
}

/// Loads the configuration that this nginx process would read.
pub(crate) fn load(
    call: &ProgramCall<'_>,
    files: &mut Files<'_>,
    uses_entrypoint: bool,
    now: i64,
) -> Result<Startup, StartupError> {
    let option = |name: &str| call.argv.iter().skip_while(|word| *word != name).nth(1);
    let unknown = uses_entrypoint.then(|| image_files::run_entrypoint(call, files, now)).flatten();
    let mut reader = Reader { files, unknown: unknown.map(NotSimulated::File), count: 0 };
    let mut list = syntax::parse("command line", option("-g").map_or("", String::as_str))?;
    let path = absolute_path(CONFIG_DIRECTORY, option("-c").map_or("nginx.conf", String::as_str));
    list.extend(reader.read(&path, 0)?);
    let mut config = NginxConfig::default();
    config.read_block(&list, "main", &mut VirtualServer::default())?;
    let is_complete = reader.unknown.is_none();
    config.unknown = config.unknown.or(reader.unknown);
    for server in config.servers.iter_mut().filter(|server| server.listens.is_empty()) {
        server.listens.push(Listen {
            port: if files.user.uid == 0 { 80 } else { 8000 },
            ..Listen::default()
        });
    }
    let mut requests = Vec::new();
    if is_complete {
        check_sections(&config)?;
        open_paths(&config, files, now)?;
        requests
            .extend(config.resolved.iter().filter_map(|upstream| resolution(&config, upstream)));
        requests.dedup_by(|later, earlier| later.request == earlier.request);
    }
    // Assume nginx's default, `daemon on`, only if all included files are known, because an unknown file
    // could contain `daemon off`.
    let is_daemon = config.is_daemon.unwrap_or(is_complete);
    Ok(Startup { unknown: config.unknown.clone(), config, requests, is_daemon })
}

fn resolution(
    config: &NginxConfig,
    (address, error): &(String, String),
) -> Option<RequiredRequest> {
    let name = address.split(':').next()?.to_owned();
    let is_name = name.starts_with(|ch: char| ch.is_ascii_alphabetic()) && name != "localhost";
    (is_name && !config.upstreams.contains_key(&name)).then(|| RequiredRequest {
        request: NetworkRequest::Resolve { name },
        needs_name: true,
        error: format!("nginx: [emerg] {error}"),
        exit_code: 1,
    })
}

fn check_sections(config: &NginxConfig) -> Result<(), String> {
    if !config.sections.iter().any(|name| name == "events") {
        return Err("no \"events\" section in configuration".to_owned());
    }
    if let Some(error) = &config.undefined_format {
        return Err(error.clone());
    }
    let path_of = |name: &str| config.paths.iter().find(|(directive, _)| directive == name);
    if let (Some((_, path)), None, None) =
        (path_of("ssl_certificate"), path_of("ssl_certificate_key"), &config.unknown)
    {
        return Err(format!("no \"ssl_certificate_key\" is defined for certificate \"{path}\""));
    }
    let has_certificate = path_of("ssl_certificate").is_some();
    if config.unknown.is_none() && !has_certificate && config.listens().any(|listen| listen.is_tls)
    {
        return Err(
            "no \"ssl_certificate\" is defined for the \"listen ... ssl\" directive".to_owned()
        );
    }
    Ok(())
}

fn open_paths(config: &NginxConfig, files: &mut Files<'_>, now: i64) -> Result<(), StartupError> {
    let has_http = config.sections.iter().any(|name| name == "http");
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
