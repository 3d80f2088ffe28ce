//! `etcdctl` commands, which go to etcd directly, bypassing the API server.

mod arguments;
mod txn;

use std::str::FromStr;

use super::etcd::{
    AlarmAction, AlarmRequest, CompactRequest, EtcdRequest, LeaseGrantRequest, LeaseId,
    LeaseTimeToLiveRequest, MemberChange, NO_LEASE, RequestOp, WatchCreate,
};
use crate::kernel::Span;

use arguments::{Arguments, Error, lease_id};

/// What `$lease` stands for until the command runs: the lease that was granted last. `$lease1`, the
/// first one, is one less, and so on.
pub(crate) const LAST_LEASE: LeaseId = -1;

/// The parse error for `-w` and `--write-out`.
#[doc(hidden)]
pub const OUTPUT_FORMAT_ERROR: &str =
    "there is one output format here: leave -w and --write-out out";

/// A command line, read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Etcdctl {
    /// The words behind `etcdctl`.
    pub text: String,
    /// Who is asked.
    pub endpoints: Endpoints,
    /// What is asked.
    pub request: EtcdctlRequest,
}

/// Which members a command asks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Endpoints {
    /// The first that serves; for a change of the members or of the leader, the leader.
    First,
    /// These, numbered from 1: `--endpoints=etcd-1,etcd-3`.
    Members(Vec<u32>),
    /// All: `--cluster`.
    All,
}

/// What a command asks for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum EtcdctlRequest {
    /// Something that the words alone say.
    Plain(EtcdRequest),
    /// `compact $rev`: up to the newest revision, which people put into a variable before.
    CompactAll,
    /// `watch`, until it is cancelled, or interrupted after so long.
    Watch(WatchCreate, Option<Span>),
    /// `lease keep-alive`, until the lease is gone, or interrupted after so long.
    KeepAlive(LeaseId, Option<Span>),
}

impl FromStr for Etcdctl {
    type Err = &'static str;

    /// Reads the words behind `etcdctl`.
    ///
    /// # Errors
    /// What is wrong or missing, in a few words.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().trim_start_matches("etcdctl ").trim();
        let is_txn = |line: &str| line.split_whitespace().any(|word| word == "txn");
        let split = txn::here_document(text)
            .or_else(|| ["<<<", "\n"].into_iter().find_map(|mark| text.split_once(mark)));
        let (line, input) = split.filter(|(line, _)| is_txn(line)).unwrap_or((text, ""));
        let (words, mut flags) = Arguments::read(line)?;
        let mut text = flags.with_equals_signs(line.trim());
        let endpoints = endpoints(&mut flags)?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let request = match words.as_slice() {
            ["compact" | "compaction", "$rev"] => EtcdctlRequest::CompactAll,
            ["watch", keys @ ..] => EtcdctlRequest::Watch(flags.watch(keys)?, flags.lasting()?),
            ["lease", "keep-alive", id] if !flags.has("--once") => {
                EtcdctlRequest::KeepAlive(lease_id(id)?, flags.lasting()?)
            }
            ["txn"] => {
                let lines = txn::lines(input);
                text = format!("{text} <<< {}", lines.join("; "));
                EtcdctlRequest::Plain(EtcdRequest::Txn(txn::read(&lines)?))
            }
            words => EtcdctlRequest::Plain(request(words, &mut flags)?),
        };
        flags.end()?;
        Ok(Etcdctl { text, endpoints, request })
    }
}

/// The commands that are one request.
fn request(words: &[&str], flags: &mut Arguments) -> Result<EtcdRequest, Error> {
    let member = |name: &str| number(name).map(u64::from);
    Ok(match words {
        ["get" | "put" | "del", ..] => match flags.operation(words)? {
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
        ["lease", "revoke", id] => EtcdRequest::LeaseRevoke(lease_id(id)?),
        ["lease", "keep-alive", id] => EtcdRequest::LeaseKeepAlive(lease_id(id)?),
        ["lease", "timetolive", id] => {
            let (id, keys) = (lease_id(id)?, flags.has("--keys"));
            EtcdRequest::LeaseTimeToLive(LeaseTimeToLiveRequest { id, keys })
        }
        ["lease", "list"] => EtcdRequest::LeaseLeases,
        ["lease", ..] => {
            return Err("lease grant TTL, revoke ID, timetolive ID, keep-alive ID, list");
        }
        ["defrag"] => EtcdRequest::Defragment,
        ["alarm", "list"] => alarm(AlarmAction::Get),
        ["alarm", "disarm"] => alarm(AlarmAction::Deactivate),
        ["endpoint", "status"] => EtcdRequest::Status,
        ["move-leader", name] => EtcdRequest::MoveLeader(member(name)?),
        ["member", "list"] => EtcdRequest::MemberList,
        ["member", "add", name] => {
            let _address = flags.value("--peer-urls");
            let (id, learner) = (member(name)?, flags.has("--learner"));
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

/// With neither member nor kind of alarm, all are meant.
fn alarm(action: AlarmAction) -> EtcdRequest {
    EtcdRequest::Alarm(AlarmRequest { action, member_id: 0, alarm: None })
}

/// `etcd-2`, `2` or `https://etcd-2:2379`.
fn number(member: &str) -> Result<u32, &'static str> {
    let member = member.split_once("://").map_or(member, |(_, host)| host);
    let member = member.strip_suffix(":2379").unwrap_or(member);
    let number = member.strip_prefix("etcd-").unwrap_or(member).parse();
    number.ok().filter(|number| *number > 0).ok_or("members are called etcd-1, etcd-2, …")
}

fn endpoints(flags: &mut Arguments) -> Result<Endpoints, Error> {
    let names = flags.value("--endpoints");
    if flags.has("--cluster") {
        return Ok(Endpoints::All);
    }
    let Some(names) = names else { return Ok(Endpoints::First) };
    names.split(',').map(number).collect::<Result<_, _>>().map(Endpoints::Members)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_lines_are_read_as_etcdctl_reads_them() {
        let read = |text: &str| text.parse::<Etcdctl>();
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
    fn a_transaction_is_the_same_in_one_line_and_as_a_here_document() {
        let read = |text: &str| text.parse::<Etcdctl>();
        let line = read("txn <<< value(k) = 1; ; put k 2; ; get k").expect("a good line");
        for (start, end) in [("<<EOF", "\nEOF"), ("<< 'END'", "\n\nEND"), ("<<-EOF", "")] {
            let text = format!("txn {start}\nvalue(k) = 1\n\nput k 2\n\nget k{end}");
            assert_eq!(read(&text), Ok(line.clone()), "{text}");
        }
        assert!(read("txn <<< value(k) = 1; put k 2").is_err_and(|why| why.contains("`; ;`")));
    }
}
