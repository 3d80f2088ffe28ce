//! `etcdctl` commands, which go to etcd directly, bypassing the API server.

use std::str::FromStr;

use super::etcd::{
    AlarmAction, AlarmRequest, CompactRequest, DeleteRangeRequest, EtcdRequest, KeyRange,
    MemberChange, PutRequest, RangeRequest, Revision,
};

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
    /// The first that lives; for a change of the members the leader, to which the others would pass it
    /// on.
    First,
    /// These, numbered from 1: `--endpoints=etcd-1,etcd-3`.
    Members(Vec<u32>),
    /// All: `--cluster`.
    All,
}

/// What a command asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EtcdctlRequest {
    /// Something that the words alone say.
    Plain(EtcdRequest),
    /// `compact $rev`: up to the newest revision, which people put into a variable before.
    CompactAll,
}

impl FromStr for Etcdctl {
    type Err = &'static str;

    /// Reads the words behind `etcdctl`.
    ///
    /// # Errors
    /// What is wrong or missing, in a few words.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().trim_start_matches("etcdctl ").trim();
        let (flags, words): (Vec<&str>, Vec<&str>) =
            text.split_whitespace().partition(|word| word.starts_with("--"));
        let mut flags = Flags(flags);
        let endpoints = flags.endpoints()?;
        let request = match words.as_slice() {
            ["get", key] => EtcdRequest::Range(flags.get(key)?),
            ["put", key, value] => EtcdRequest::Put(PutRequest::new(*key, *value)),
            ["del", key] => EtcdRequest::DeleteRange(DeleteRangeRequest::new(flags.range(key))),
            ["compact", "$rev"] => {
                flags.end()?;
                let request = EtcdctlRequest::CompactAll;
                return Ok(Etcdctl { text: text.to_owned(), endpoints, request });
            }
            ["compact", revision] => {
                let revision = revision.parse().map_err(|_| "a revision is a number, or $rev")?;
                EtcdRequest::Compact(CompactRequest { revision, physical: false })
            }
            ["defrag"] => EtcdRequest::Defragment,
            ["alarm", "list"] => alarm(AlarmAction::Get),
            ["alarm", "disarm"] => alarm(AlarmAction::Deactivate),
            ["endpoint", "status"] => EtcdRequest::Status,
            ["move-leader", member] => EtcdRequest::MoveLeader(u64::from(number(member)?)),
            ["member", "list"] => EtcdRequest::MemberList,
            ["member", "add", member] => {
                let _address = flags.value("--peer-urls");
                let (id, learner) = (u64::from(number(member)?), flags.has("--learner"));
                EtcdRequest::Member(MemberChange::Add { id, learner })
            }
            ["member", "remove", member] => {
                EtcdRequest::Member(MemberChange::Remove(u64::from(number(member)?)))
            }
            ["member", "promote", member] => {
                EtcdRequest::Member(MemberChange::Promote(u64::from(number(member)?)))
            }
            _ => {
                return Err(
                    "get, put, del, compact, defrag, alarm, endpoint status, member, move-leader",
                );
            }
        };
        flags.end()?;
        Ok(Etcdctl { text: text.to_owned(), endpoints, request: EtcdctlRequest::Plain(request) })
    }
}

/// With neither member nor kind of alarm, all are meant.
fn alarm(action: AlarmAction) -> EtcdRequest {
    EtcdRequest::Alarm(AlarmRequest { action, member_id: 0, alarm: None })
}

/// `etcd-2` or `2`.
fn number(member: &str) -> Result<u32, &'static str> {
    let number = member.strip_prefix("etcd-").unwrap_or(member).parse();
    number.ok().filter(|number| *number > 0).ok_or("members are called etcd-1, etcd-2, …")
}

/// The words that begin with `--`, as far as nobody has asked for them.
struct Flags<'t>(Vec<&'t str>);

impl<'t> Flags<'t> {
    fn has(&mut self, name: &str) -> bool {
        let place = self.0.iter().position(|flag| *flag == name);
        place.map(|place| self.0.remove(place)).is_some()
    }

    fn value(&mut self, name: &str) -> Option<&'t str> {
        let of = |flag: &'t str| flag.strip_prefix(name)?.strip_prefix('=');
        let place = self.0.iter().position(|flag| of(flag).is_some())?;
        of(self.0.remove(place))
    }

    fn end(&self) -> Result<(), &'static str> {
        if self.0.is_empty() { Ok(()) } else { Err("this flag is not known here") }
    }

    fn endpoints(&mut self) -> Result<Endpoints, &'static str> {
        if self.has("--cluster") {
            return Ok(Endpoints::All);
        }
        match self.value("--endpoints") {
            None => Ok(Endpoints::First),
            Some(names) => {
                names.split(',').map(number).collect::<Result<_, _>>().map(Endpoints::Members)
            }
        }
    }

    fn range(&mut self, key: &str) -> KeyRange {
        if self.has("--prefix") { KeyRange::prefix(key) } else { KeyRange::single(key) }
    }

    fn get(&mut self, key: &str) -> Result<RangeRequest, &'static str> {
        let mut request = RangeRequest::new(self.range(key));
        request.keys_only = self.has("--keys-only");
        request.count_only = self.has("--count-only");
        if let Some(revision) = self.value("--rev") {
            request.revision =
                revision.parse::<Revision>().map_err(|_| "a revision is a number")?;
        }
        if let Some(limit) = self.value("--limit") {
            request.limit = limit.parse().map_err(|_| "a limit is a number")?;
        }
        request.serializable = match self.value("--consistency") {
            None | Some("l") => false,
            Some("s") => true,
            Some(_) => return Err("--consistency is l (linearizable) or s (serializable)"),
        };
        Ok(request)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_lines_are_read_as_etcdctl_reads_them() {
        let read = |text: &str| text.parse::<Etcdctl>();
        let stale = read("get /registry/pods --prefix --consistency=s --endpoints=etcd-2");
        let stale = stale.expect("a good line");
        assert_eq!(stale.endpoints, Endpoints::Members(vec![2]));
        let EtcdctlRequest::Plain(EtcdRequest::Range(range)) = stale.request else { panic!() };
        assert!(range.serializable && !range.range.is_single());
        let all = read("etcdctl defrag --cluster").expect("a good line");
        assert_eq!((all.endpoints, all.text.as_str()), (Endpoints::All, "defrag --cluster"));
        for bad in [
            "",
            "get",
            "get a b",
            "defrag --prefix",
            "compact x",
            "get a --consistency=x",
            "get a --endpoints=web",
            "snapshot save x",
        ] {
            assert!(read(bad).is_err(), "{bad}");
        }
    }
}
