//! Parses `etcdctl` arguments and flags into key operations.
//!
//! Source: etcd-io/etcd:etcdctl/ctlv3/command/{get,put,del,watch}_command.go.

use super::{LAST_LEASE, OUTPUT_FORMAT_ERROR};
use crate::etcd::{
    DeleteRangeRequest, KeyRange, LeaseId, NO_LEASE, PutRequest, RangeRequest, RequestOp,
    WatchCreateRequest,
};
use crate::kernel::Span;

pub(super) type Error = &'static str;

/// The flags whose value can be passed as a separate argument.
const VALUE_FLAGS: [&str; 7] =
    ["--endpoints", "--rev", "--limit", "--consistency", "--lease", "--peer-urls", "--for"];

/// The flags that have not been consumed yet.
pub(super) struct UnconsumedFlags {
    flags: Vec<String>,
    /// The flags whose value was a separate argument.
    spaced: Vec<String>,
}

impl UnconsumedFlags {
    /// Splits a line into positional arguments and flags.
    pub(super) fn parse(line: &str) -> Result<(Vec<String>, UnconsumedFlags), Error> {
        let mut plain = Vec::new();
        let mut arguments = UnconsumedFlags { flags: Vec::new(), spaced: Vec::new() };
        let mut words = split_words(line)?.into_iter();
        while let Some(word) = words.next() {
            if is_output_flag(&word) {
                return Err(OUTPUT_FORMAT_ERROR);
            } else if VALUE_FLAGS.contains(&word.as_str()) {
                let value = words.next().ok_or("a flag lacks its value")?;
                arguments.flags.push(format!("{word}={value}"));
                arguments.spaced.push(word);
            } else if word.starts_with("--") {
                arguments.flags.push(word);
            } else {
                plain.push(word);
            }
        }
        Ok((plain, arguments))
    }

    /// Rewrites `--rev 3` as `--rev=3`, so that flag values are distinguishable from keys.
    pub(super) fn join_flag_values(&self, line: &str) -> String {
        self.spaced.iter().fold(line.to_owned(), |line, flag| {
            let Some((before, after)) = line.split_once(&format!("{flag} ")) else { return line };
            format!("{before}{flag}={}", after.trim_start())
        })
    }

    pub(super) fn take_flag(&mut self, name: &str) -> bool {
        let index = self.flags.iter().position(|flag| flag == name);
        index.map(|index| self.flags.remove(index)).is_some()
    }

    pub(super) fn take_value(&mut self, name: &str) -> Option<String> {
        let value_of = |flag: &String| Some(flag.strip_prefix(name)?.strip_prefix('=')?.to_owned());
        let index = self.flags.iter().position(|flag| value_of(flag).is_some())?;
        value_of(&self.flags.remove(index))
    }

    pub(super) fn reject_unknown_flags(&self) -> Result<(), Error> {
        if self.flags.is_empty() { Ok(()) } else { Err("this flag is not known here") }
    }

    /// Consumes the `--for` flag, a Prova extension that sets how long the command runs before the user
    /// presses Ctrl-C.
    pub(super) fn take_duration(&mut self) -> Result<Option<Span>, Error> {
        let text = self.take_value("--for");
        text.map(|text| text.parse().map_err(|_| "--for is a duration such as 20s")).transpose()
    }

    /// Parses a `get`, `put` or `del` operation.
    pub(super) fn parse_operation(&mut self, words: &[&str]) -> Result<RequestOp, Error> {
        Ok(match words {
            ["get", keys @ ..] => RequestOp::Range(self.parse_get(keys)?),
            ["put", key, value] => RequestOp::Put(self.parse_put(key, value)?),
            ["put", key] if self.take_flag("--ignore-value") => {
                RequestOp::Put(PutRequest { ignore_value: true, ..self.parse_put(key, "")? })
            }
            ["put", ..] => return Err("put needs a key and a value"),
            ["del", keys @ ..] => {
                let (range, prev_kv) = (self.parse_key_range(keys)?, self.take_flag("--prev-kv"));
                RequestOp::DeleteRange(DeleteRangeRequest { range, prev_kv })
            }
            _ => return Err("a request in a txn is get, put or del"),
        })
    }

    /// Source: etcd-io/etcd:etcdctl/ctlv3/command/watch_command.go, `getWatchChan`.
    pub(super) fn parse_watch(&mut self, keys: &[&str]) -> Result<WatchCreateRequest, Error> {
        Ok(WatchCreateRequest {
            start_revision: self.take_number("--rev", "a revision is a number")?,
            prev_kv: self.take_flag("--prev-kv"),
            progress_notify: self.take_flag("--progress-notify"),
            require_leader: true,
            ..WatchCreateRequest::new(self.parse_key_range(keys)?)
        })
    }

    fn take_number(&mut self, name: &str, error: Error) -> Result<i64, Error> {
        self.take_value(name).map_or(Ok(0), |text| text.parse().map_err(|_| error))
    }

    fn parse_key_range(&mut self, keys: &[&str]) -> Result<KeyRange, Error> {
        match (keys, self.take_flag("--prefix"), self.take_flag("--from-key")) {
            ([key], false, false) => Ok(KeyRange::single(*key)),
            ([key], true, false) => Ok(KeyRange::prefix(*key)),
            ([key], false, true) => Ok(KeyRange::from_key(*key)),
            ([key, end], false, false) => Ok(KeyRange::until(*key, *end)),
            _ => Err("give a key, and at most one of a range end, --prefix and --from-key"),
        }
    }

    fn parse_get(&mut self, keys: &[&str]) -> Result<RangeRequest, Error> {
        let mut request = RangeRequest::new(self.parse_key_range(keys)?);
        request.keys_only = self.take_flag("--keys-only");
        request.count_only = self.take_flag("--count-only");
        request.revision = self.take_number("--rev", "a revision is a number")?;
        request.limit = self.take_number("--limit", "a limit is a number")?;
        request.serializable = match self.take_value("--consistency").as_deref() {
            None | Some("l") => false,
            Some("s") => true,
            Some(_) => return Err("--consistency is l (linearizable) or s (serializable)"),
        };
        Ok(request)
    }

    fn parse_put(&mut self, key: &str, value: &str) -> Result<PutRequest, Error> {
        Ok(PutRequest {
            lease: self.take_value("--lease").map_or(Ok(NO_LEASE), |id| parse_lease_id(&id))?,
            prev_kv: self.take_flag("--prev-kv"),
            ignore_lease: self.take_flag("--ignore-lease"),
            ..PutRequest::new(key, value)
        })
    }
}

/// Whether a word is the flag `-w`, which would otherwise be taken for a key or a value.
fn is_output_flag(word: &str) -> bool {
    let format = word.strip_prefix("--write-out").or_else(|| word.strip_prefix("-w"));
    let formats = ["", "simple", "json", "table", "fields", "protobuf"];
    format.is_some_and(|format| format.starts_with('=') || formats.contains(&format))
}

/// Parses a hexadecimal lease ID. Also accepts `$lease` for the most recent lease and `$lease1` for the first
/// lease.
pub(super) fn parse_lease_id(text: &str) -> Result<LeaseId, Error> {
    let id = match text.strip_prefix("$lease") {
        Some("") => Some(LAST_LEASE),
        Some(nth) => nth.parse::<u32>().ok().map(|nth| LAST_LEASE - LeaseId::from(nth)),
        None => LeaseId::from_str_radix(text, 16).ok().filter(|id| *id >= 0),
    };
    id.ok_or("a lease is an ID in hex, $lease for the newest, or $lease1 for the first")
}

/// Splits a command line at whitespace. A quoted argument extends to the matching closing quote.
///
/// Source: etcd-io/etcd:etcdctl/ctlv3/command/util.go, `Argify`.
pub(super) fn split_words(line: &str) -> Result<Vec<String>, Error> {
    let mut words = Vec::new();
    let mut rest = line.trim_start();
    while !rest.is_empty() {
        let (word, after) = next_word(rest, char::is_whitespace)?;
        words.push(word);
        rest = after.trim_start();
    }
    Ok(words)
}

/// Returns the first word and the rest. An unquoted word stops at a character that matches `ends`.
pub(super) fn next_word(text: &str, ends: fn(char) -> bool) -> Result<(String, &str), Error> {
    let mut chars = text.chars();
    let Some(quote @ ('"' | '\'')) = chars.next() else {
        let (word, rest) = text.split_at(text.find(ends).unwrap_or(text.len()));
        return Ok((word.to_owned(), rest));
    };
    let mut word = String::new();
    loop {
        match chars.next().ok_or("a quote is not closed")? {
            ch if ch == quote => return Ok((word, chars.as_str())),
            '\\' if quote == '"' => word.extend(chars.next()),
            ch => word.push(ch),
        }
    }
}
