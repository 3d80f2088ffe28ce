//! Determines which server a well-known client connects to, and which Service a host name refers to.

use prova_shell::{NetworkRequest, RequiredRequest};

use crate::addresses::{Address, Resolution, SearchList};

use super::ServiceDependency;
use super::command_duration_models::{Argument, contains_word};
use super::process_model::Process;

/// DNS lookup tools and their options that take a value.
const DNS_TOOLS: &[(&str, &str)] = &[
    ("dig", "-b -c -f -k -p -q -t -x -y"),
    ("getent", "-s --service"),
    ("host", "-c -m -N -p -R -t -W"),
];
/// The known database clients. Each entry has the executable names, the host options, the port options, the
/// default port, and the exit code if the server is unreachable.
///
/// Source: the manuals of mongosh(1), mysql(1), pg_isready(1), psql(1) and redis-cli(1).
const DATABASE_CLIENTS: [(&str, &str, &str, u16, i32); 5] = [
    (
        "mariadb mariadb-admin mariadb-dump mysql mysqladmin mysqldump",
        "-h --host",
        "-P --port",
        3306,
        1,
    ),
    ("mongo mongodump mongorestore mongosh", "--host", "--port", 27017, 1),
    ("pg_isready psql", "-h --host", "-p --port", POSTGRES_PORT, 2),
    (
        "createdb dropdb pg_basebackup pg_dump pg_dumpall pg_restore pgbench",
        "-h --host",
        "-p --port",
        POSTGRES_PORT,
        1,
    ),
    ("redis-benchmark redis-cli valkey-cli", "-h", "-p", 6379, 1),
];
const POSTGRES_PORT: u16 = 5432;

/// The arguments that are neither options nor option values. Unknown arguments are `None`.
fn positional_args<'a>(arguments: &'a [Argument], value_options: &str) -> Vec<Option<&'a str>> {
    let takes_value = |option: &str| contains_word(value_options, option);
    let mut positional = Vec::new();
    let mut rest = arguments.iter().map(Option::as_deref);
    while let Some(argument) = rest.next() {
        let Some(option) = argument.filter(|arg| arg.starts_with('-') && arg.len() > 1) else {
            positional.push(argument);
            continue;
        };
        // In `-sSo file` the last flag takes the next argument. In `-ofile` the value is attached.
        let chars = option.strip_prefix('-').filter(|arg| !arg.starts_with('-'));
        let last_takes_value = chars.is_some_and(|chars| {
            let first = chars.char_indices().find(|(_, flag)| takes_value(&format!("-{flag}")));
            first.is_some_and(|(index, flag)| index + flag.len_utf8() == chars.len())
        });
        if last_takes_value || takes_value(option) {
            rest.next();
        }
    }
    positional
}

/// The value of any of `options`: `-h db`, `-hdb`, `--host=db`. `Some(None)` if the value is unknown.
fn option_value<'a>(arguments: &'a [Argument], options: &str) -> Option<Option<&'a str>> {
    let mut rest = arguments.iter().map(Option::as_deref);
    while let Some(argument) = rest.next() {
        let Some(text) = argument else { continue };
        for option in options.split_whitespace() {
            match text.strip_prefix(option) {
                Some("") => return rest.next(),
                Some(attached) if !option.starts_with("--") => return Some(Some(attached)),
                Some(attached) if attached.starts_with('=') => return Some(Some(&attached[1..])),
                Some(_) | None => {}
            }
        }
    }
    None
}

/// Whether a program is a known DNS or database client.
pub(super) fn is_client(name: &str) -> bool {
    DNS_TOOLS.iter().any(|(tool, _)| *tool == name)
        || DATABASE_CLIENTS.iter().any(|(names, ..)| contains_word(names, name))
}

/// The server that a client connects to if its arguments specify no host.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum DefaultServer {
    /// The server is unknown, because the image may configure a default.
    Unknown,
    Localhost,
    /// The client connects to the default local socket, because no configuration file overrides the path.
    LocalSocket,
}

/// The output of `redis-cli ping`. `has_password` returns whether the server in the client's container
/// requires a password.
pub(super) fn ping_output(
    process: &Process<'_>,
    has_password: impl Fn() -> bool,
) -> Option<String> {
    let arguments = process.arguments;
    let is_ping = arguments.last()?.as_ref()?.eq_ignore_ascii_case("ping")
        && process.name().ends_with("-cli");
    let is_refused = is_ping
        && has_password()
        && option_value(arguments, "-h")
            .is_none_or(|host| matches!(host, Some("localhost" | "127.0.0.1")))
        && option_value(arguments, "-a --pass -u").is_none()
        && !process.variables.contains_key("REDISCLI_AUTH");
    let output = if is_refused { "NOAUTH Authentication required.\n" } else { "PONG\n" };
    is_ping.then(|| output.to_owned())
}

/// Returns the request that a known client must complete to succeed. Returns `None` if the process is not a
/// known client, and `Some(None)` if its server is unknown.
pub(super) fn required_request(
    process: &Process<'_>,
    default: DefaultServer,
) -> Option<Option<RequiredRequest>> {
    let (name, arguments) = (process.name(), process.arguments);
    if arguments.iter().flatten().any(|word| contains_word("--help --version -V", word)) {
        return None;
    }
    if let Some((_, value_options)) = DNS_TOOLS.iter().find(|(program, _)| *program == name) {
        let is_host = |word: &Option<&str>| {
            word.is_none_or(|word| {
                !contains_word("hosts ahosts ahostsv4", word) && !word.starts_with(['@', '+'])
            })
        };
        let host = positional_args(arguments, value_options).into_iter().find(is_host).flatten();
        let is_lookup =
            name != "getent" || arguments.iter().flatten().any(|word| word.contains("hosts"));
        // `dig` succeeds whenever a DNS server responds, even if the name does not exist.
        let (needs_name, exit_code) = match name {
            "dig" => (false, 9),
            "getent" => (true, 2),
            _ => (true, 1),
        };
        return Some(host.filter(|_| is_lookup).map(|host| RequiredRequest {
            request: NetworkRequest::Resolve { name: host.to_owned() },
            needs_name,
            error: format!("[prova] {name} cannot resolve {host}"),
            exit_code,
        }));
    }
    let (address, exit_code) = match (name, arguments) {
        ("ncat" | "netcat", [.., Some(host), Some(port)]) if !host.starts_with('-') => {
            (port.parse().ok().map(|port| (host.clone(), port)), 1)
        }
        _ => {
            let (_, hosts, ports, port, exit_code) =
                DATABASE_CLIENTS.iter().find(|(names, ..)| contains_word(names, name))?;
            (database_address(process, (hosts, ports, *port), default), *exit_code)
        }
    };
    Some(address.map(|(host, port)| RequiredRequest {
        error: format!("[prova] {name} cannot connect to {host}:{port}"),
        request: NetworkRequest::Connect { host, port },
        needs_name: true,
        exit_code,
    }))
}

/// Returns the host and port that a database client connects to.
///
/// Simplified: a Unix socket is treated as `localhost`.
/// Source: postgresql.org/docs/current/libpq-envars.html.
fn database_address(
    process: &Process<'_>,
    (hosts, ports, default_port): (&str, &str, u16),
    default: DefaultServer,
) -> Option<(String, u16)> {
    let arguments = process.arguments;
    if let Some(url) = arguments.iter().flatten().find(|word| word.contains("://")) {
        let Address { host, port, suffix, .. } = Address::parse(url);
        let port = port.map_or(Some(default_port), |port| port.parse().ok())?;
        return (!host.is_empty() && !suffix.starts_with(',')).then(|| (host.to_owned(), port));
    }
    let is_postgres = default_port == POSTGRES_PORT;
    let variable =
        |name: &str| process.variables.get(name).filter(|_| is_postgres).map(Option::as_deref);
    let names_server = arguments.iter().any(|word| {
        word.as_ref()
            .is_none_or(|word| word.contains("host=") || word.contains("port=") || word == "-s")
    });
    // MySQL clients read the socket path from a configuration file, so the path may be unknown.
    let has_unknown_socket = default_port == 3306
        && (default != DefaultServer::LocalSocket
            || option_value(arguments, "-S --socket --defaults-file --defaults-extra-file")
                .is_some());
    // Looks up a key in a libpq connection string, such as `host=db port=5433`.
    let keyword = |key: &str| {
        let mut pairs = arguments.iter().flatten().flat_map(|word| word.split_whitespace());
        pairs
            .find_map(|pair| pair.strip_prefix(key))
            .filter(|_| is_postgres)
            .map(|value| Some(value.trim_matches('\'')))
    };
    let has_default = default != DefaultServer::Unknown
        && !has_unknown_socket
        && !process.variables.contains_key("MYSQL_HOST")
        && !names_server
        && !process.has_more
        && variable("PGSERVICE").is_none();
    let host = keyword("host=")
        .or(option_value(arguments, hosts))
        .or(variable("PGHOST"))
        .unwrap_or(has_default.then_some(super::LOCALHOST))?;
    let port = keyword("port=")
        .or(option_value(arguments, ports))
        .or(variable("PGPORT"))
        .map_or(Some(default_port), |port| port?.parse().ok())?;
    let is_socket = host.starts_with('/') || host.is_empty();
    let is_unknown = host.contains([',', ':'])
        || !is_socket && host.contains('/')
        || has_unknown_socket && host == super::LOCALHOST;
    (!is_unknown).then(|| (if is_socket { super::LOCALHOST } else { host }.to_owned(), port))
}

/// The Service or pod that a host would resolve to, for a caller that does not see the cluster. In a name of two
/// labels, such as `db-0.db`, the second is returned as the namespace.
pub fn classify_host(host: &str, port: Option<i32>, answers: bool) -> Option<ServiceDependency> {
    if [super::LOCALHOST, "127.0.0.1"].contains(&host) {
        let service = super::LOCALHOST.to_owned();
        return Some(ServiceDependency { pod: None, service, namespace: None, port, answers });
    }
    let resolution = SearchList::of_namespace("").resolve(host, &|_| false, &|_| false);
    let Resolution::Missing(name) = resolution else { return None };
    let service = name.service.name.to_string();
    let namespace = Some(name.service.namespace.to_string()).filter(|name| !name.is_empty());
    Some(ServiceDependency { pod: name.pod, service, namespace, port, answers })
}

#[cfg(test)]
mod tests {
    use crate::Catalog;
    use crate::api::{PodSpec, Str};
    use crate::commands::{FileChanges, LOCALHOST, ServiceDependency, predict_exec};
    use crate::container_index::ContainerIndex;

    #[test]
    fn client_without_a_host_connects_to_localhost() {
        let unset = ("A", "b");
        let rows = [
            ("redis:7", "redis-cli -p 6380 ping", unset, Some(1)),
            ("redis:7", "redis-cli ping", unset, None),
            ("redis:7", "redis-cli -a $PASSWORD -p 6380 ping", unset, Some(1)),
            ("redis:7", "sh -c|redis-cli -p 6380 ping | grep PONG", unset, Some(1)),
            ("redis:7", "sh -c|redis-cli -p 6380 ping | grep -v PONG", unset, Some(1)),
            ("redis:7", "sh -c|redis-cli ping | grep PONG", unset, None),
            ("redis:7", "redis-cli -h cache -p 6380 ping", unset, None),
            ("postgres:16", "pg_isready -U postgres -p 5433", unset, Some(2)),
            ("postgres:16", "pg_isready -U postgres -p 5433", ("PGHOST", "db"), None),
            ("mongo:7", "mongosh --port 27018 --eval db.version()", unset, Some(1)),
        ];
        for (image, command, (name, value), code) in rows {
            let (first, script) =
                command.split_once('|').map_or((command, None), |(a, b)| (a, Some(b)));
            let words: Vec<Str> = first.split(' ').chain(script).map(Str::from).collect();
            let json = serde_json::json!({"containers": [{
                "image": image, "env": [{"name": name, "value": value}],
            }]});
            let spec: PodSpec = serde_json::from_value(json).expect("a pod's spec");
            let default_ports = [Some(5432), Some(6379), Some(27017)];
            let lookup = |need: &ServiceDependency| {
                (need.service == LOCALHOST && !default_ports.contains(&need.port)).then_some(false)
            };
            let found = predict_exec(
                Catalog::built_in(),
                (&spec, ContainerIndex(0)),
                &words,
                FileChanges::default(),
                &lookup,
            )
            .1;
            assert_eq!(found, code, "{image} {command} {name}");
        }
    }
}
