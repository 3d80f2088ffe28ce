//! `etcdctl` commands, which go to etcd directly, bypassing the API server.

mod arguments;
mod txn;

use std::str::FromStr;

use super::etcd::{
    AlarmAction, AlarmRequest, CompactRequest, EtcdRequest, LeaseGrantRequest, LeaseId,
    LeaseTimeToLiveRequest, MemberChange, NO_LEASE, RequestOp, WatchCreateRequest,
};
use crate::kernel::Span;

use arguments::{Error, UnconsumedFlags, parse_lease_id};

/// The placeholder ID for `$lease`, the most recently granted lease. The placeholders for `$lease1` (the
/// first lease), `$lease2` and so on count down from this value.
pub const LAST_LEASE: LeaseId = -1;

/// The parse error for `-w` and `--write-out`.
pub const OUTPUT_FORMAT_ERROR: &str =
    "there is one output format here: leave -w and --write-out out";

/// A parsed `etcdctl` command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EtcdctlCommandLine {
    /// The `etcdctl` arguments.
    pub text: String,
    pub endpoints: Endpoints,
    pub request: EtcdctlRequest,
}

/// The members that a command is sent to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Endpoints {
    /// The first available member, or the leader for membership and leadership changes.
    First,
    /// The listed members, numbered from 1, as in `--endpoints=etcd-1,etcd-3`.
    Members(Vec<u32>),
    /// All members of the cluster (`--cluster`).
    All,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum EtcdctlRequest {
    /// A request fully determined by the arguments.
    Plain(EtcdRequest),
    /// `compact $rev`: compacts up to the latest revision.
    CompactAll,
    /// `watch`, until it is canceled or the duration elapses.
    Watch(WatchCreateRequest, Option<Span>),
    /// `lease keep-alive`, until the lease is gone or the duration elapses.
    KeepAlive(LeaseId, Option<Span>),
}

impl FromStr for EtcdctlCommandLine {
    type Err = &'static str;

    /// Parses the `etcdctl` arguments.
    ///
    /// # Errors
    /// A short description of the invalid or missing argument.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().trim_start_matches("etcdctl ").trim();
        let is_txn = |line: &str| line.split_whitespace().any(|word| word == "txn");
        let split = txn::split_heredoc(text)
            .or_else(|| ["<<<", "\n"].into_iter().find_map(|mark| text.split_once(mark)));
        let (line, input) = split.filter(|(line, _)| is_txn(line)).unwrap_or((text, ""));
        let (words, mut flags) = UnconsumedFlags::parse(line)?;
        let mut text = flags.join_flag_values(line.trim());
        let endpoints = parse_endpoints(&mut flags)?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let request = match words.as_slice() {
            ["compact" | "compaction", "$rev"] => EtcdctlRequest::CompactAll,
            ["watch", keys @ ..] => {
                EtcdctlRequest::Watch(flags.parse_watch(keys)?, flags.take_duration()?)
            }
            ["lease", "keep-alive", id] if !flags.take_flag("--once") => {
                EtcdctlRequest::KeepAlive(parse_lease_id(id)?, flags.take_duration()?)
            }
            ["txn"] => {
                let lines = txn::split_lines(input);
                text = format!("{text} <<< {}", lines.join("; "));
                EtcdctlRequest::Plain(EtcdRequest::Txn(txn::parse(&lines)?))
            }
            words => EtcdctlRequest::Plain(parse_request(words, &mut flags)?),
        };
        flags.reject_unknown_flags()?;
        Ok(EtcdctlCommandLine { text, endpoints, request })
    }
}

fn parse_request(words: &[&str], flags: &mut UnconsumedFlags) -> Result<EtcdRequest, Error> {
    let member = |name: &str| parse_member_number(name).map(u64::from);
    Ok(match words {
        ["get" | "put" | "del", ..] => match flags.parse_operation(words)? {
            RequestOp::Range(range) => EtcdRequest::Range(range),
            RequestOp::Put(put) => EtcdRequest::Put(put),
            RequestOp::DeleteRange(delete) => EtcdRequest::DeleteRange(delete),
            RequestOp::Txn(txn) => EtcdRequest::Txn(txn),
        },
        ["compact" | "compaction", revision] => {
            let revision = revision.parse().map_err(|_| "a revision is a number, or $rev")?;
            EtcdRequest::Compact(CompactRequest { revision, physical: false })
        }
        ["lease", "grant", ttl] => {
            let ttl = ttl.parse().map_err(|_| "a TTL is a number of seconds")?;
            EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl, id: NO_LEASE })
        }
        ["lease", "revoke", id] => EtcdRequest::LeaseRevoke(parse_lease_id(id)?),
        ["lease", "keep-alive", id] => EtcdRequest::LeaseKeepAlive(parse_lease_id(id)?),
        ["lease", "timetolive", id] => {
            let (id, keys) = (parse_lease_id(id)?, flags.take_flag("--keys"));
            EtcdRequest::LeaseTimeToLive(LeaseTimeToLiveRequest { id, keys })
        }
        ["lease", "list"] => EtcdRequest::LeaseLeases,
        ["lease", ..] => {
            return Err("lease grant TTL, revoke ID, timetolive ID, keep-alive ID, list");
        }
        ["defrag"] => EtcdRequest::Defragment,
        ["alarm", "list"] => alarm_request(AlarmAction::Get),
        ["alarm", "disarm"] => alarm_request(AlarmAction::Deactivate),
        ["endpoint", "status"] => EtcdRequest::Status,
        ["move-leader", name] => EtcdRequest::MoveLeader(member(name)?),
        ["member", "list"] => EtcdRequest::MemberList,
        ["member", "add", name] => {
            let _address = flags.take_value("--peer-urls");
            let (id, learner) = (member(name)?, flags.take_flag("--learner"));
            EtcdRequest::Member(MemberChange::Add { id, learner })
        }
        ["member", "remove", name] => EtcdRequest::Member(MemberChange::Remove(member(name)?)),
        ["member", "promote", name] => EtcdRequest::Member(MemberChange::Promote(member(name)?)),
        _ => {
            return Err(
                "get, put, del, txn, watch, lease, compact, defrag, alarm, endpoint status, member, move-leader",
            );
        }
    })
}

/// Matches all members and alarm types.
fn alarm_request(action: AlarmAction) -> EtcdRequest {
    EtcdRequest::Alarm(AlarmRequest { action, member_id: 0, alarm: None })
}

/// Parses a member number from `etcd-2`, `2` or `https://etcd-2:2379`.
fn parse_member_number(member: &str) -> Result<u32, &'static str> {
    let member = member.split_once("://").map_or(member, |(_, host)| host);
    let member = member.strip_suffix(":2379").unwrap_or(member);
    let number = member.strip_prefix("etcd-").unwrap_or(member).parse();
    number.ok().filter(|number| *number > 0).ok_or("members are called etcd-1, etcd-2, …")
}

fn parse_endpoints(flags: &mut UnconsumedFlags) -> Result<Endpoints, Error> {
    let names = flags.take_value("--endpoints");
    if flags.take_flag("--cluster") {
        return Ok(Endpoints::All);
    }
    let Some(names) = names else { return Ok(Endpoints::First) };
    names.split(',').map(parse_member_number).collect::<Result<_, _>>().map(Endpoints::Members)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_command_lines_like_etcdctl() {
        let read = |text: &str| text.parse::<EtcdctlCommandLine>();
        let stale =
            read("get /registry/pods --prefix --consistency=s --endpoints=http://etcd-2:2379");
        let stale = stale.expect("a good line");
        assert_eq!(stale.endpoints, Endpoints::Members(vec![2]));
        let EtcdctlRequest::Plain(EtcdRequest::Range(range)) = stale.request else { panic!() };
        assert!(range.serializable && !range.range.is_single());
        let all = read("etcdctl defrag --cluster").expect("a good line");
        assert_eq!((all.endpoints, all.text.as_str()), (Endpoints::All, "defrag --cluster"));
        for bad in [
            "",
            "get",
            "get a b c",
            "del a -w=json",
            "get a -wjson",
            "txn <<< size(a) = 1",
            "lease revoke xyz",
            "put a 'b",
            "defrag --prefix",
            "compact x",
            "get a --consistency=x",
            "get a --endpoints=web",
            "snapshot save x",
        ] {
            assert!(read(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn single_line_txn_and_heredoc_txn_parse_identically() {
        let read = |text: &str| text.parse::<EtcdctlCommandLine>();
        let line = read("txn <<< value(k) = 1; ; put k 2; ; get k").expect("a good line");
        for (start, end) in [("<<EOF", "\nEOF"), ("<< 'END'", "\n\nEND"), ("<<-EOF", "")] {
            let text = format!("txn {start}\nvalue(k) = 1\n\nput k 2\n\nget k{end}");
            assert_eq!(read(&text), Ok(line.clone()), "{text}");
        }
        assert!(read("txn <<< value(k) = 1; put k 2").is_err_and(|error| error.contains("`; ;`")));
    }
}
