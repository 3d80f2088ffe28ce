//! Finds the hosts that a command contacts: init containers often wait until a Service resolves or
//! responds.

use super::ServiceDependency;
use super::command_duration_models::{Argument, contains_word};

/// DNS lookup tools and their options that take a value.
const DNS_TOOLS: &[(&str, &str)] = &[
    ("dig", "-b -c -f -k -p -q -t -x -y"),
    ("getent", "-s --service"),
    ("host", "-c -m -N -p -R -t -W"),
    ("nslookup", ""),
];
/// Each client's host options, port options and default port.
const DATABASE_CLIENTS: &[(&str, &str, &str, i32)] = &[
    ("mariadb", "-h --host", "-P --port", 3306),
    ("mariadb-admin", "-h --host", "-P --port", 3306),
    ("mysql", "-h --host", "-P --port", 3306),
    ("mysqladmin", "-h --host", "-P --port", 3306),
    ("pg_isready", "-h --host", "-p --port", 5432),
    ("psql", "-h --host", "-p --port", 5432),
    ("redis-cli", "-h", "-p", 6379),
];
/// Clients that default to `localhost`: program, host options, port options and default port. MySQL clients
/// are excluded because they default to a Unix socket.
///
/// Source: the manuals of mongosh(1), pg_isready(1), psql(1) and redis-cli(1).
const LOCALHOST_CLIENTS: &[(&str, &str, &str, i32)] = &[
    ("mongo", "--host", "--port", 27017),
    ("mongosh", "--host", "--port", 27017),
    ("pg_isready", "-h --host", "-p --port", 5432),
    ("psql", "-h --host", "-p --port", 5432),
    ("redis-cli", "-h -s -u", "-p", 6379),
    ("valkey-cli", "-h -s -u", "-p", 6379),
];
/// Environment variables that point PostgreSQL clients to another server.
/// Source: postgresql.org/docs/current/libpq-envars.html.
pub(super) const POSTGRES_HOST_VARIABLES: [&str; 3] = ["PGHOST", "PGPORT", "PGSERVICE"];
/// The options of network clients that take a value.
///
/// Source: the manuals of curl(1), wget(1) and ncat(1); busybox.net/downloads/BusyBox.html.
const OPTIONS_WITH_VALUES: &[(&str, &str)] = &[
    (
        "curl",
        "-A -b -c -C -d -D -e -E -F -H -K -m -o -P -Q -r -t -T -u -U -w -x -X -y -Y -z \
         --cacert --cert --connect-timeout --cookie --cookie-jar --data --data-binary --data-raw \
         --data-urlencode --form --header --interface --json --key --max-time --oauth2-bearer \
         --output --proxy --referer --request --resolve --retry --retry-delay --retry-max-time \
         --upload-file --user --user-agent --write-out",
    ),
    (
        "wget",
        "-a -A -D -e -i -l -o -O -P -Q -R -t -T -U -w --body-data --ca-certificate --header \
         --method --output-document --output-file --password --post-data --post-file --timeout \
         --tries --user --user-agent --waitretry",
    ),
    ("nc", "-e -i -I -m -O -p -q -s -T -w -x -X --wait --source --source-port --exec"),
];
/// Top-level domains that resolve outside the cluster.
const PUBLIC_TLDS: &str = "ai app at au be biz br ca cc ch cloud cn co com cz de dev dk edu es eu fi fm fr \
    gg gov gr in info int io it jp kr local me mil net nl no nz online org pl pt ru se sh site so \
    tech to tr tv uk us xyz";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ContactedHost {
    /// The host is a Service in the cluster or the container's own pod.
    InCluster(ServiceDependency),
    /// An external or unknown host.
    Other,
}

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

pub(super) fn contacted_host(name: &str, arguments: &[Argument]) -> Option<ContactedHost> {
    if let Some((_, value_options)) = DNS_TOOLS.iter().find(|(program, _)| *program == name) {
        let mut words = positional_args(arguments, value_options).into_iter();
        let is_host = |arg: &Option<&str>| {
            arg.is_none_or(|arg| {
                !["hosts", "ahosts", "ahostsv4"].contains(&arg) && !arg.starts_with(['@', '+'])
            })
        };
        return Some(classify_host(words.find(is_host)??, None, false));
    }
    if let Some((_, host, port, default_port)) =
        DATABASE_CLIENTS.iter().find(|(program, ..)| *program == name)
    {
        let host = option_value(arguments, host)?;
        let port =
            option_value(arguments, port).map_or(Some(*default_port), |port| port?.parse().ok());
        return Some(host.map_or(ContactedHost::Other, |host| classify_host(host, port, true)));
    }
    let name = if ["ncat", "netcat"].contains(&name) { "nc" } else { name };
    let (_, value_options) = OPTIONS_WITH_VALUES.iter().find(|(program, _)| *program == name)?;
    let mut words = positional_args(arguments, value_options);
    if name == "nc" {
        // The port is the last word, the host the one before it.
        let port = words.pop()?;
        let host = words.pop()?;
        let port = port.and_then(|port| port.parse().ok());
        return Some(host.map_or(ContactedHost::Other, |host| classify_host(host, port, true)));
    }
    let url = option_value(arguments, "--url").or_else(|| words.first().copied())?;
    Some(url.map_or(ContactedHost::Other, classify_url))
}

/// The `localhost` server that a client connects to by default. `None` if a host is given or the command
/// makes no connection.
pub(super) fn implicit_localhost_target(
    name: &str,
    arguments: &[Argument],
) -> Option<ServiceDependency> {
    let name = name.rsplit('/').next().unwrap_or(name);
    let (_, host_options, port, default_port) =
        LOCALHOST_CLIENTS.iter().find(|(program, ..)| *program == name)?;
    let names_host =
        |arg: &str| arg.contains("://") || arg.contains("host=") || arg.contains("port=");
    let has_host = arguments.iter().flatten().any(|arg| names_host(arg));
    let is_info_flag = |arg: &str| ["--version", "--help"].contains(&arg);
    if has_host
        || option_value(arguments, host_options).is_some()
        || arguments.iter().flatten().any(|arg| is_info_flag(arg))
    {
        return None;
    }
    let port =
        option_value(arguments, port).map_or(Some(*default_port), |port| port?.parse().ok())?;
    let service = super::LOCALHOST.to_owned();
    Some(ServiceDependency { pod: None, service, namespace: None, port: Some(port), answers: true })
}

pub(super) fn classify_url(url: &str) -> ContactedHost {
    let (scheme, rest) = url.split_once("://").unwrap_or(("http", url));
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let authority = authority.rsplit('@').next().unwrap_or_default();
    let (host, port) = authority.split_once(':').unwrap_or((authority, ""));
    let default_port = match scheme {
        "http" => Some(80),
        "https" => Some(443),
        _ => None,
    };
    classify_host(host, port.parse().ok().or(default_port), true)
}

/// Parses a cluster DNS name of a Service (`db`, `db.prod`, `db.prod.svc.cluster.local`) or of one of its
/// pods (`db-0.db.prod.svc`). A two-label name could be either.
///
/// Source: kubernetes/dns:docs/specification.md.
fn classify_host(host: &str, port: Option<i32>, answers: bool) -> ContactedHost {
    let labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
    let is_name = labels[0].starts_with(|ch: char| ch.is_ascii_lowercase());
    let last = labels.last().copied().unwrap_or_default();
    let svc_index = labels.iter().position(|label| *label == "svc");
    let (pod, service, namespace) = match (svc_index, labels.as_slice()) {
        _ if !is_name && host != "127.0.0.1" => return ContactedHost::Other,
        (_, _) if host == "127.0.0.1" => (None, super::LOCALHOST, None),
        (None | Some(0), [service]) => (None, *service, None),
        (None, [service, namespace]) if !contains_word(PUBLIC_TLDS, last) => {
            (None, *service, Some(*namespace))
        }
        (Some(2), [service, namespace, ..]) => (None, *service, Some(*namespace)),
        (Some(3), [pod, service, namespace, ..]) => (Some(*pod), *service, Some(*namespace)),
        _ => return ContactedHost::Other,
    };
    let [pod, namespace] = [pod, namespace].map(|label| label.map(str::to_owned));
    ContactedHost::InCluster(ServiceDependency {
        pod,
        service: service.to_owned(),
        namespace,
        port,
        answers,
    })
}

#[cfg(test)]
mod tests {
    use crate::aliases::shell::{FileChanges, LOCALHOST, ServiceDependency, beside};
    use crate::api::{PodSpec, Str};
    use crate::container_index::ContainerIndex;

    #[test]
    fn client_without_a_host_connects_to_localhost() {
        let unset = ("A", "b");
        let rows = [
            ("redis:7", "redis-cli -p 6380 ping", unset, Some(1)),
            ("redis:7", "redis-cli ping", unset, None),
            ("redis:7", "redis-cli -a $PASSWORD -p 6380 ping", unset, Some(1)),
            ("redis:7", "sh -c|redis-cli -p 6380 ping | grep PONG", unset, Some(1)),
            ("redis:7", "sh -c|redis-cli -p 6380 ping | grep -v PONG", unset, None),
            ("redis:7", "sh -c|redis-cli ping | grep PONG", unset, None),
            ("redis:7", "redis-cli -h cache -p 6380 ping", unset, None),
            ("postgres:16", "pg_isready -U postgres -p 5433", unset, Some(1)),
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
            let found =
                beside((&spec, ContainerIndex(0)), &words, FileChanges::default(), &lookup).1;
            assert_eq!(found, code, "{image} {command} {name}");
        }
    }
}
