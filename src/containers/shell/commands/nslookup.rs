//! `nslookup`: queries the cluster's DNS.

use core::net::Ipv4Addr;

use super::support::*;
use crate::host::Dialect;
use crate::network::NameRecord;

const DNS_SERVICE: &str = "kube-dns.kube-system.svc.cluster.local";
const NO_SERVER: &str = ";; connection timed out; no servers could be reached\n\n";

/// The names that BusyBox's `nslookup` has not queried yet, and the results so far.
#[derive(Clone)]
struct Queries {
    names: Vec<String>,
    kind: String,
    timeout: u64,
    output: String,
    has_failed: bool,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    // The long options of `nslookup` have one dash, so add a second one for the option parser.
    let doubled = |arg: &String| {
        if arg.starts_with('-') {
            format!("-{}", arg.replace("-q=", "-type="))
        } else {
            arg.clone()
        }
    };
    let args: Vec<_> = args.iter().map(doubled).collect();
    let mut options = Options::parse(cx, &args, "type|query|querytype= timeout= retry=")?;
    let name = options.shift()?;
    let default_kind = if name.parse::<Ipv4Addr>().is_ok() { "PTR" } else { "A" };
    let kind = options.value("type").unwrap_or(default_kind).to_ascii_uppercase();
    if !["A", "AAAA", "CNAME", "SRV", "PTR"].contains(&kind.as_str()) {
        return Err(cx.unsupported(format!("-type={kind}")));
    }
    let settings = read_text(cx, "/etc/resolv.conf")?;
    let server = settings
        .lines()
        .find_map(|line| line.strip_prefix("nameserver"))
        .unwrap_or("127.0.0.1")
        .trim()
        .to_owned();
    let is_default = |other: &str| {
        other == server
            || (other.contains('.') && format!("{DNS_SERVICE}.").starts_with(&format!("{other}.")))
    };
    if let Some(other) = options.operands.iter().find(|other| !is_default(other)) {
        return Err(NotSimulated::Host(other.clone()).into());
    }
    let timeout = options.nanos("timeout")?.unwrap_or(5 * SECOND_NANOS);
    let is_address = name.parse::<Ipv4Addr>().is_ok();
    if cx.dialect == Dialect::Ash && cx.flavour == Flavour::Busybox && !is_address {
        let search = settings.lines().find_map(|line| line.strip_prefix("search")).unwrap_or("");
        // BusyBox queries a name that contains a dot unchanged. It tries any other name in every search
        // domain.
        let domains = search.split_whitespace().filter(|_| !name.contains('.'));
        let mut names: Vec<String> = domains.map(|domain| format!("{name}.{domain}")).collect();
        names.extend(names.is_empty().then(|| name.trim_end_matches('.').to_owned()));
        let output = format!("Server:\t\t{server}\nAddress:\t{server}:53\n\n");
        return query_each(cx, Queries { names, kind, timeout, output, has_failed: false });
    }
    exchange(cx, NetworkRequest::Resolve { name: name.clone() }, timeout, move |cx, reply| {
        let records = match (reply == NetworkReply::NoName, reply) {
            (_, NetworkReply::Records(records)) => Some(records),
            (is_answer, _) => is_answer.then(Vec::new),
        };
        if cx.flavour == Flavour::Busybox128 {
            return print_numbered(cx, &server, &name, records.as_deref());
        }
        let Some(records) = records else {
            cx.print(NO_SERVER);
            return exit(false);
        };
        let answer = format_answer(&name, &kind, &records);
        let mark = if is_gnu(cx) { '#' } else { ':' };
        print_line(cx, format!("Server:\t\t{server}\nAddress:\t{server}{mark}53\n\n{answer}"));
        exit(!records.is_empty())
    })
}

/// Queries each remaining name. The command fails if any name does not exist, even if another one resolves.
///
/// Source: busybox:networking/nslookup.c `add_query_with_search`, `send_queries`.
fn query_each(cx: &mut Context, mut queries: Queries) -> Outcome {
    if queries.names.is_empty() {
        cx.print(&queries.output);
        return exit(!queries.has_failed);
    }
    let name = queries.names.remove(0);
    let request = NetworkRequest::Resolve { name: format!("{name}.") };
    exchange(cx, request, queries.timeout, move |cx, reply| {
        let records = if let NetworkReply::Records(records) = reply {
            records
        } else if reply == NetworkReply::NoName {
            Vec::new()
        } else {
            cx.print(NO_SERVER);
            return exit(false);
        };
        queries.output += &(format_answer(&name, &queries.kind, &records) + "\n");
        queries.has_failed |= records.is_empty();
        query_each(cx, queries.clone())
    })
}

fn format_answer(name: &str, kind: &str, records: &[NameRecord]) -> String {
    let shown = records.iter().filter(|record| record.kind == kind || record.kind == "CNAME");
    match shown.map(format_record).collect::<String>() {
        _ if records.is_empty() => format!("** server can't find {name}: NXDOMAIN\n"),
        lines if lines.is_empty() => format!("*** Can't find {name}: No answer\n"),
        lines => lines,
    }
}

fn format_record(NameRecord { name, kind, data }: &NameRecord) -> String {
    match *kind {
        "CNAME" => format!("{name}\tcanonical name = {data}\n"),
        "SRV" => format!("{name}\tservice = {data}\n"),
        "PTR" => format!(
            "{}.in-addr.arpa\tname = {data}\n",
            name.rsplit('.').collect::<Vec<_>>().join(".")
        ),
        _ => format!("Name:\t{name}\nAddress: {data}\n"),
    }
}

/// Prints the result in the format of BusyBox 1.28, which includes a reverse lookup of each address. `None`
/// means that no DNS server responded.
fn print_numbered(
    cx: &mut Context,
    server: &str,
    name: &str,
    records: Option<&[NameRecord]>,
) -> Outcome {
    let server_name = records.map_or(String::new(), |_| format!(" {DNS_SERVICE}"));
    cx.print(format!("Server:    {server}\nAddress 1: {server}{server_name}\n\n"));
    let records = records.unwrap_or_default();
    let reverse = |address: &str| {
        records
            .iter()
            .find(|record| record.kind == "PTR" && record.name == address)
            .map(|record| &record.data)
    };
    let mut entries: Vec<_> =
        reverse(name).map(|host| format!("{name} {host}")).into_iter().collect();
    for NameRecord { name, data, .. } in records.iter().filter(|record| record.kind == "A") {
        entries.push(format!("{data} {}", reverse(data).unwrap_or(name)));
    }
    if entries.is_empty() {
        let alias = records.iter().rfind(|record| record.kind == "CNAME");
        return Err(alias.map_or(failure(format!("can't resolve '{name}'")), |alias| {
            NotSimulated::Host(alias.data.clone()).into()
        }));
    }
    print_line(cx, format!("Name:      {name}"));
    for (entry, number) in entries.iter().zip(1..) {
        print_line(cx, format!("Address {number}: {entry}"));
    }
    exit(true)
}
