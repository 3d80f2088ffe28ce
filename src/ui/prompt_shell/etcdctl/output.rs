//! Prints etcd's responses in etcdctl's output formats.
//!
//! Simplified: a member's ID is its number, and an API object is printed as the strings that it contains.
//! Source: etcd-io/etcd v3.7.1:etcdctl/ctlv3/command/printer{,_simple,_table,_json}.go; olekukonko/tablewriter v1.1.4.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_user_commands::CLUSTER_ID;

use crate::kernel::Span;
use crate::wire::etcd::{
    DeleteRangeResponse, EtcdError, EtcdResponse, Event, EventType, KeyValue, MemberInfo,
    PutResponse, ResponseHeader, ResponseOp, StatusResponse, format_stored_value,
};

use super::Reply;
use super::arguments::{Arguments, Format};

/// The version of the image that kubeadm's etcd pods run.
pub(super) const VERSION: &str = "3.7.1";
pub(super) const MINOR_VERSION: &str = "3.7";

const MEMBER_COLUMNS: &str = "ID,STATUS,NAME,PEER ADDRS,CLIENT ADDRS,IS LEARNER";
const STATUS_COLUMNS: &str = "ENDPOINT,ID,VERSION,STORAGE VERSION,DB SIZE,IN USE,PERCENTAGE NOT IN USE,QUOTA,IS LEADER,IS LEARNER,RAFT TERM,RAFT INDEX,RAFT APPLIED INDEX,ERRORS,DOWNGRADE TARGET VERSION,DOWNGRADE ENABLED";

/// The response of one endpoint to `endpoint status`.
pub(super) struct EndpointStatus<'a> {
    pub(super) endpoint: &'a str,
    pub(super) status: StatusResponse,
    pub(super) is_learner: bool,
    pub(super) quota_bytes: u64,
}

/// The result of `endpoint health` for one endpoint, which is healthy if `error` is empty.
pub(super) struct EndpointHealth<'a> {
    pub(super) endpoint: &'a str,
    pub(super) took: String,
    pub(super) error: String,
}

pub(super) fn client_url(member: u64) -> String {
    format!("https://etcd-{member}:2379")
}

fn peer_url(member: u64) -> String {
    format!("https://etcd-{member}:2380")
}

/// Formats a response. `answer` is the step's one-line answer, which is right for most commands.
pub(super) fn format_response(args: &Arguments, response: &EtcdResponse, answer: &str) -> String {
    match (response, args.format) {
        (EtcdResponse::Range(range), Format::Json) => {
            let (more, count) = (range.more.to_string(), range.count.to_string());
            let kvs = array(range.kvs.iter().map(pair_json));
            object(&[
                ("header", header_json(&range.header)),
                ("kvs", kvs),
                ("more", more),
                ("count", count),
            ]) + "\n"
        }
        (EtcdResponse::Range(range), _) if args.has("--print-value-only") => {
            range.kvs.iter().map(|pair| format_stored_value(pair) + "\n").collect()
        }
        (EtcdResponse::Range(range), _) => format_pairs(&range.kvs),
        (EtcdResponse::Put(put), _) => format_put(put),
        (EtcdResponse::DeleteRange(delete), _) => format_delete(delete),
        (EtcdResponse::Txn(txn), _) => {
            let mut parts = vec![if txn.succeeded { "SUCCESS\n" } else { "FAILURE\n" }.to_owned()];
            parts.extend(txn.responses.iter().map(|response| match response {
                ResponseOp::Range(range) => format_pairs(&range.kvs),
                ResponseOp::Put(put) => format_put(put),
                ResponseOp::DeleteRange(delete) => format_delete(delete),
                ResponseOp::Txn(_) => String::new(),
            }));
            parts.join("\n")
        }
        (EtcdResponse::Members(list), _) => format_members(args, &list.header, &list.members),
        (EtcdResponse::Alarm(_) | EtcdResponse::LeaseLeases(_), _) => {
            answer.split_terminator("; ").map(|line| line.to_owned() + "\n").collect()
        }
        _ => format!("{answer}\n"),
    }
}

pub(super) fn format_event(event: &Event) -> String {
    let kind = if event.kind() == EventType::Put { "PUT" } else { "DELETE" };
    format!("{kind}\n{}", format_pairs(event.prev_kv.iter().chain([&event.kv])))
}

fn format_pairs<'a>(pairs: impl IntoIterator<Item = &'a Arc<KeyValue>>) -> String {
    let lines = |pair: &Arc<KeyValue>| format!("{}\n{}\n", pair.key, format_stored_value(pair));
    pairs.into_iter().map(lines).collect()
}

fn format_put(put: &PutResponse) -> String {
    format!("OK\n{}", format_pairs(&put.prev_kv))
}

fn format_delete(delete: &DeleteRangeResponse) -> String {
    format!("{}\n{}", delete.deleted, format_pairs(&delete.prev_kvs))
}

pub(super) fn format_members(
    args: &Arguments,
    header: &ResponseHeader,
    members: &[MemberInfo],
) -> String {
    if args.format == Format::Json {
        let header = header_json(&ResponseHeader { revision: 0, ..*header });
        return object(&[("header", header), ("members", array(members.iter().map(member_json)))])
            + "\n";
    }
    let Some(name) = args.operands.first() else {
        let rows = members.iter().map(|&MemberInfo { id, learner, started }| {
            let if_started = |text: String| if started { text } else { String::new() };
            let status = if started { "started" } else { "unstarted" }.to_owned();
            let (name, url) = (if_started(format!("etcd-{id}")), if_started(client_url(id)));
            vec![format!("{id:x}"), status, name, peer_url(id), url, learner.to_string()]
        });
        return format_rows(args.format, MEMBER_COLUMNS, &rows.collect::<Vec<_>>());
    };
    let id: u64 = name.trim_start_matches("etcd-").parse().unwrap_or_default();
    let line = |change: &str| format!("Member {id:16x} {change} cluster {CLUSTER_ID:16x}\n");
    let peers: Vec<String> = members
        .iter()
        .map(|member| format!("etcd-{}={}", member.id, peer_url(member.id)))
        .collect();
    match args.command {
        "member remove" => line("removed from"),
        "member promote" => line("promoted in"),
        _ => format!(
            "{}\nETCD_NAME={name:?}\nETCD_INITIAL_CLUSTER={:?}\nETCD_INITIAL_ADVERTISE_PEER_URLS={:?}\n\
             ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n",
            line(if args.has("--learner") { "added as learner to" } else { "added to" }),
            peers.join(","),
            peer_url(id)
        ),
    }
}

pub(super) fn format_statuses(format: Format, statuses: &[EndpointStatus<'_>]) -> String {
    if format == Format::Json {
        let json = array(statuses.iter().map(status_json));
        return if statuses.is_empty() { "null\n".to_owned() } else { json + "\n" };
    }
    let rows =
        statuses.iter().map(|EndpointStatus { endpoint, status, is_learner, quota_bytes }| {
            let ResponseHeader { member_id, raft_term, .. } = status.header;
            let mut row =
                vec![(*endpoint).to_owned(), format!("{member_id:x}"), VERSION.to_owned()];
            let unused =
                100_u64.saturating_sub(status.db_size_in_use * 100 / status.db_size.max(1));
            row.push(format!("{MINOR_VERSION}.0"));
            row.extend([status.db_size, status.db_size_in_use].map(format_size));
            row.extend([format!("{unused}%"), format_size(*quota_bytes)]);
            row.extend([status.leader == member_id, *is_learner].map(|flag| flag.to_string()));
            row.extend(
                [raft_term, status.raft_index, status.raft_applied_index]
                    .map(|number| number.to_string()),
            );
            row.push(status_errors(status).collect::<Vec<_>>().join(", "));
            row.extend(["", "false"].map(str::to_owned));
            row
        });
    format_rows(format, STATUS_COLUMNS, &rows.collect::<Vec<_>>())
}

/// The standard output of `endpoint health`.
pub(super) fn format_health(format: Format, results: &[EndpointHealth<'_>]) -> String {
    let (mut lines, mut rows, mut objects) = (String::new(), Vec::new(), Vec::new());
    for EndpointHealth { endpoint, took, error } in results {
        let is_healthy = error.is_empty();
        if is_healthy {
            lines +=
                &format!("{endpoint} is healthy: successfully committed proposal: took = {took}\n");
        }
        rows.push(
            [*endpoint, &is_healthy.to_string(), took, error.trim_end()]
                .map(str::to_owned)
                .to_vec(),
        );
        let error = if is_healthy { String::new() } else { format!(r#","error":{error:?}"#) };
        objects.push(format!(
            r#"{{"endpoint":{endpoint:?},"health":{is_healthy},"took":{took:?}{error}}}"#
        ));
    }
    match format {
        Format::Simple => lines,
        Format::Table => format_rows(format, "ENDPOINT,HEALTH,TOOK,ERROR", &rows),
        Format::Json => array(objects.into_iter()) + "\n",
    }
}

/// The error of `endpoint health` for this reply to `alarm list`. It is empty if no alarm is active.
pub(super) fn alarm_error(reply: &Reply) -> String {
    let Ok(answer) = &reply.answer else { return "Unable to fetch the alarm list".to_owned() };
    let alarms = answer.split("; ").filter_map(|alarm| alarm.rsplit_once(':'));
    let kinds: String = alarms.flat_map(|(_, kind)| [kind, " "]).collect();
    if kinds.is_empty() { kinds } else { format!("Active Alarm(s): {kinds}") }
}

/// Formats a duration of less than a minute as Go does, such as `2.5ms`.
pub(super) fn format_duration(span: Span) -> String {
    let (size, unit) = match span.as_nanos() {
        1..1_000_000 => (1e3, "µs"),
        1_000_000..1_000_000_000 => (1e6, "ms"),
        _ => (1e9, "s"),
    };
    format!("{}{unit}", span.as_nanos() as f64 / size)
}

fn status_errors(status: &StatusResponse) -> impl Iterator<Item = String> {
    let no_leader = (status.leader == 0).then(|| EtcdError::NoLeader.to_string());
    no_leader.into_iter().chain(status.errors.iter().map(prova_user_commands::format_alarm))
}

/// Formats a size in decimal units, with a decimal place below 10.
fn format_size(bytes: u64) -> String {
    let units = [(1_000_000_000, "GB"), (1_000_000, "MB"), (1_000, "kB")];
    let Some((size, unit)) = units.into_iter().find(|(size, _)| bytes >= *size) else {
        return format!("{bytes} B");
    };
    match (bytes + size / 20) / (size / 10) {
        tenths @ ..100 => format!("{}.{} {unit}", tenths / 10, tenths % 10),
        tenths => format!("{} {unit}", (tenths + 5) / 10),
    }
}

fn format_rows(format: Format, columns: &str, rows: &[Vec<String>]) -> String {
    if format != Format::Table {
        return rows.iter().map(|row| row.join(", ") + "\n").collect();
    }
    let (mut rules, mut titles, mut lines) =
        (Vec::new(), String::new(), vec![String::new(); rows.len()]);
    for (index, title) in columns.split(',').enumerate() {
        let width = rows.iter().map(|row| row[index].chars().count()).fold(title.len(), usize::max);
        rules.push("─".repeat(width + 2));
        titles += &format!("│ {title:^width$} ");
        for (line, row) in lines.iter_mut().zip(rows) {
            *line += &format!("│ {:>width$} ", row[index]);
        }
    }
    let lines: String = lines.into_iter().map(|line| line + "│\n").collect();
    let body =
        if rows.is_empty() { lines } else { format!("├{}┤\n{lines}", rules.join("┼")) };
    format!("┌{}┐\n{titles}│\n{body}└{}┘\n", rules.join("┬"), rules.join("┴"))
}

/// Joins fields that are already JSON. Like Go's encoder, it keeps their order and omits zero values.
fn object(fields: &[(&str, String)]) -> String {
    let is_zero = |json: &str| ["", "0", "false", "\"\"", "[]"].contains(&json);
    let fields = fields.iter().filter(|(_, json)| !is_zero(json));
    format!(
        "{{{}}}",
        fields.map(|(name, json)| format!("{name:?}:{json}")).collect::<Vec<_>>().join(",")
    )
}

fn array(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(","))
}

fn header_json(header: &ResponseHeader) -> String {
    object(&[
        ("cluster_id", CLUSTER_ID.to_string()),
        ("member_id", header.member_id.to_string()),
        ("revision", header.revision.to_string()),
        ("raft_term", header.raft_term.to_string()),
    ])
}

fn pair_json(pair: &Arc<KeyValue>) -> String {
    let bytes = |text: &str| format!("{:?}", STANDARD.encode(text));
    object(&[
        ("key", bytes(&pair.key)),
        ("create_revision", pair.create_revision.to_string()),
        ("mod_revision", pair.mod_revision.to_string()),
        ("version", pair.version.to_string()),
        ("value", bytes(&format_stored_value(pair))),
        ("lease", pair.lease.to_string()),
    ])
}

fn member_json(&MemberInfo { id, learner, started }: &MemberInfo) -> String {
    let if_started = |json: String| if started { json } else { String::new() };
    object(&[
        ("ID", id.to_string()),
        ("name", if_started(format!("\"etcd-{id}\""))),
        ("peerURLs", format!("[{:?}]", peer_url(id))),
        ("clientURLs", if_started(format!("[{:?}]", client_url(id)))),
        ("isLearner", learner.to_string()),
    ])
}

fn status_json(
    EndpointStatus { endpoint, status, is_learner, quota_bytes }: &EndpointStatus<'_>,
) -> String {
    let status = object(&[
        ("header", header_json(&status.header)),
        ("version", format!("{VERSION:?}")),
        ("dbSize", status.db_size.to_string()),
        ("leader", status.leader.to_string()),
        ("raftIndex", status.raft_index.to_string()),
        ("raftTerm", status.header.raft_term.to_string()),
        ("raftAppliedIndex", status.raft_applied_index.to_string()),
        ("errors", array(status_errors(status).map(|error| format!("{error:?}")))),
        ("dbSizeInUse", status.db_size_in_use.to_string()),
        ("isLearner", is_learner.to_string()),
        ("storageVersion", format!("\"{MINOR_VERSION}.0\"")),
        ("dbSizeQuota", quota_bytes.to_string()),
        ("downgradeInfo", "{}".to_owned()),
    ]);
    object(&[("Endpoint", format!("{endpoint:?}")), ("Status", status)])
}
