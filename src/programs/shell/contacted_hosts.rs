//! Finds the hosts that a command contacts: init containers often wait until a Service resolves or
//! responds.

use super::Need;
use super::command_duration_models::{Argument, is_in};

/// Programs that look a name up, and their options that have a value.
const FINDS: &[(&str, &str)] = &[
    ("dig", "-b -c -f -k -p -q -t -x -y"),
    ("getent", "-s --service"),
    ("host", "-c -m -N -p -R -t -W"),
    ("nslookup", ""),
];
/// Programs that need an answer of a server: the options for its name and its port, and the port
/// that they ask when nothing is said.
const ASKS: &[(&str, &str, &str, i32)] = &[
    ("mariadb", "-h --host", "-P --port", 3306),
    ("mariadb-admin", "-h --host", "-P --port", 3306),
    ("mysql", "-h --host", "-P --port", 3306),
    ("mysqladmin", "-h --host", "-P --port", 3306),
    ("pg_isready", "-h --host", "-p --port", 5432),
    ("psql", "-h --host", "-p --port", 5432),
    ("redis-cli", "-h", "-p", 6379),
];
/// Clients that ask `localhost` unless they are told a host: the program, the options that name a host, the
/// options that name a port, and the usual port. Clients of MySQL are not among them: they use a socket file.
///
/// Source: the manuals of mongosh(1), pg_isready(1), psql(1) and redis-cli(1).
const AT_HOME: &[(&str, &str, &str, i32)] = &[
    ("mongo", "--host", "--port", 27017),
    ("mongosh", "--host", "--port", 27017),
    ("pg_isready", "-h --host", "-p --port", 5432),
    ("psql", "-h --host", "-p --port", 5432),
    ("redis-cli", "-h -s -u", "-p", 6379),
    ("valkey-cli", "-h -s -u", "-p", 6379),
];
/// Variables that name another server to the clients of PostgreSQL.
/// Source: postgresql.org/docs/current/libpq-envars.html.
pub(super) const ELSEWHERE: [&str; 3] = ["PGHOST", "PGPORT", "PGSERVICE"];
/// Options of programs that fetch something or connect, where a value follows.
///
/// Source: the manuals of curl(1), wget(1) and ncat(1); busybox.net/downloads/BusyBox.html.
const VALUED: &[(&str, &str)] = &[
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
/// Last parts of names that are looked up outside of the cluster.
const OUTSIDE: &str = "ai app at au be biz br ca cc ch cloud cn co com cz de dev dk edu es eu fi fm fr \
    gg gov gr in info int io it jp kr local me mil net nl no nz online org pl pt ru se sh site so \
    tech to tr tv uk us xyz";

/// Who is asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Asked {
    /// A Service, or the container's own pod.
    Known(Need),
    /// Somebody outside of the cluster, or nobody knows who.
    Other,
}

/// The arguments of a program that are neither options nor their values; an inner none for one that
/// is not known.
fn plain<'a>(arguments: &'a [Argument], valued: &str) -> Vec<Option<&'a str>> {
    let is_valued = |option: &str| is_in(valued, option);
    let mut plain = Vec::new();
    let mut rest = arguments.iter().map(Option::as_deref);
    while let Some(argument) = rest.next() {
        let Some(option) = argument.filter(|own| own.starts_with('-') && own.len() > 1) else {
            plain.push(argument);
            continue;
        };
        // `-sSo file`: the last letter may have a value; `-ofile` has it already.
        let letters = option.strip_prefix('-').filter(|own| !own.starts_with('-'));
        let ends_valued = letters.is_some_and(|letters| {
            let first = letters.char_indices().find(|(_, own)| is_valued(&format!("-{own}")));
            first.is_some_and(|(place, own)| place + own.len_utf8() == letters.len())
        });
        if ends_valued || is_valued(option) {
            rest.next();
        }
    }
    plain
}

/// The value of one of these options: `-h db`, `-hdb`, `--host=db`. The inner none: not known.
fn value_of<'a>(arguments: &'a [Argument], options: &str) -> Option<Option<&'a str>> {
    let mut rest = arguments.iter().map(Option::as_deref);
    while let Some(argument) = rest.next() {
        let Some(text) = argument else { continue };
        for option in options.split_whitespace() {
            match text.strip_prefix(option) {
                Some("") => return rest.next(),
                Some(close) if !option.starts_with("--") => return Some(Some(close)),
                Some(close) if close.starts_with('=') => return Some(Some(&close[1..])),
                Some(_) | None => {}
            }
        }
    }
    None
}

/// Whom a command asks; none when it asks nobody.
pub(super) fn asked(name: &str, arguments: &[Argument]) -> Option<Asked> {
    if let Some((_, valued)) = FINDS.iter().find(|(own, _)| *own == name) {
        let mut words = plain(arguments, valued).into_iter();
        let is_host = |own: &Option<&str>| {
            own.is_none_or(|own| {
                !["hosts", "ahosts", "ahostsv4"].contains(&own) && !own.starts_with(['@', '+'])
            })
        };
        return Some(need(words.find(is_host)??, None, false));
    }
    if let Some((_, host, port, usual)) = ASKS.iter().find(|(own, ..)| *own == name) {
        let host = value_of(arguments, host)?;
        let port = value_of(arguments, port).map_or(Some(*usual), |port| port?.parse().ok());
        return Some(host.map_or(Asked::Other, |host| need(host, port, true)));
    }
    let name = if ["ncat", "netcat"].contains(&name) { "nc" } else { name };
    let (_, valued) = VALUED.iter().find(|(own, _)| *own == name)?;
    let mut words = plain(arguments, valued);
    if name == "nc" {
        // The port is the last word, the host the one before it.
        let port = words.pop()?;
        let host = words.pop()?;
        let port = port.and_then(|port| port.parse().ok());
        return Some(host.map_or(Asked::Other, |host| need(host, port, true)));
    }
    let url = value_of(arguments, "--url").or_else(|| words.first().copied())?;
    Some(url.map_or(Asked::Other, of_url))
}

/// The server at `localhost` that a command asks because it is told no host; none when it is told one, or
/// asks no server.
pub(super) fn at_home(name: &str, arguments: &[Argument]) -> Option<Need> {
    let name = name.rsplit('/').next().unwrap_or(name);
    let (_, others, port, usual) = AT_HOME.iter().find(|(own, ..)| *own == name)?;
    let named = |own: &str| own.contains("://") || own.contains("host=") || own.contains("port=");
    let is_named = arguments.iter().flatten().any(|own| named(own));
    let asks_itself = |own: &str| ["--version", "--help"].contains(&own);
    if is_named
        || value_of(arguments, others).is_some()
        || arguments.iter().flatten().any(|own| asks_itself(own))
    {
        return None;
    }
    let port = value_of(arguments, port).map_or(Some(*usual), |port| port?.parse().ok())?;
    let service = super::HERE.to_owned();
    Some(Need { pod: None, service, namespace: None, port: Some(port), answers: true })
}

/// Whom an address means.
pub(super) fn of_url(url: &str) -> Asked {
    let (scheme, rest) = url.split_once("://").unwrap_or(("http", url));
    let place = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let place = place.rsplit('@').next().unwrap_or_default();
    let (host, port) = place.split_once(':').unwrap_or((place, ""));
    let usual = match scheme {
        "http" => Some(80),
        "https" => Some(443),
        _ => None,
    };
    need(host, port.parse().ok().or(usual), true)
}

/// A Service by its name in the cluster's DNS, `db`, `db.prod`, `db.prod.svc.cluster.local`, or one
/// of its pods: `db-0.db.prod.svc`. Of `one.other` nobody can say here which of them it is.
///
/// Source: kubernetes/dns:docs/specification.md.
fn need(host: &str, port: Option<i32>, answers: bool) -> Asked {
    let labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
    let is_name = labels[0].starts_with(|letter: char| letter.is_ascii_lowercase());
    let last = labels.last().copied().unwrap_or_default();
    let inside = labels.iter().position(|label| *label == "svc");
    let (pod, service, namespace) = match (inside, labels.as_slice()) {
        _ if !is_name && host != "127.0.0.1" => return Asked::Other,
        (_, _) if host == "127.0.0.1" => (None, super::HERE, None),
        (None | Some(0), [service]) => (None, *service, None),
        (None, [service, namespace]) if !is_in(OUTSIDE, last) => (None, *service, Some(*namespace)),
        (Some(2), [service, namespace, ..]) => (None, *service, Some(*namespace)),
        (Some(3), [pod, service, namespace, ..]) => (Some(*pod), *service, Some(*namespace)),
        _ => return Asked::Other,
    };
    let [pod, namespace] = [pod, namespace].map(|own| own.map(str::to_owned));
    Asked::Known(Need { pod, service: service.to_owned(), namespace, port, answers })
}

#[cfg(test)]
mod tests {
    use crate::aliases::shell::{Files, HERE, Need, beside};
    use crate::api::{PodSpec, Str};
    use crate::container_index::ContainerIndex;

    #[test]
    fn who_names_nobody_asks_the_server_of_the_own_pod() {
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
            let usual = [Some(5432), Some(6379), Some(27017)];
            let sight = |need: &Need| {
                (need.service == HERE && !usual.contains(&need.port)).then_some(false)
            };
            let found = beside((&spec, ContainerIndex(0)), &words, Files::default(), &sight).1;
            assert_eq!(found, code, "{image} {command} {name}");
        }
    }
}
