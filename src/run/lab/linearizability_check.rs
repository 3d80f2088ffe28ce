//! Checks the client history of an etcd key for linearizability.
//!
//! It could if the commands can be put into one order in which each takes effect between its
//! beginning and its end, and each read finds what was written last.
//! Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990);
//! etcd-io/etcd:tests/robustness/validate holds etcd against the same.
//!
//! Simplified: one key, which only `etcdctl` writes. Of a transaction only the writes count, and a key
//! with a lease may vanish at any later time.

mod search;

use crate::observe::EtcdctlOperation;
use crate::scenario::expect::predicate::Linearizable;
use crate::wire::etcd::{EtcdRequest, NO_LEASE, PutRequest, RangeRequest, RequestOp};

/// A command as the key sees it.
#[derive(Clone, Copy, Debug)]
struct Call<'h> {
    command: &'h str,
    writes: bool,
    /// What it wrote or found; none is "no such key".
    value: Option<&'h str>,
    began: u64,
    /// None for a write that failed or still waits: it may take effect at any later time, or never.
    ended: Option<u64>,
}

/// Whether the history of a key is linearizable; if not, the first answer that cannot be.
///
/// A history without an answered read is linearizable: nothing contradicts any order.
pub(super) fn linearizable<'h>(
    what: &Linearizable,
    history: impl Iterator<Item = (&'h EtcdctlOperation, &'h EtcdRequest)>,
) -> (bool, String) {
    let mut calls = Vec::new();
    for (operation, request) in history {
        if !what.without.as_ref().is_some_and(|part| operation.command.contains(part.as_str())) {
            add_calls(&mut calls, (operation, request), &what.key);
        }
    }
    if calls.iter().all(|call| call.writes) {
        return (true, "not seen".to_owned());
    }
    match search::first_impossible_read(&calls) {
        Some(read) => (false, format!("{} → {}", read.command, read.value.unwrap_or("-"))),
        None => (true, "seen".to_owned()),
    }
}

/// Adds what a command does with the key. A read without an answer does nothing.
fn add_calls<'h>(
    calls: &mut Vec<Call<'h>>,
    (operation, request): (&'h EtcdctlOperation, &'h EtcdRequest),
    key: &str,
) {
    let answer = operation.ended.as_ref();
    let answer = answer.and_then(|(at, outcome)| Some((*at, outcome.as_ref().ok()?.as_str())));
    let (command, ended) = (operation.command.as_str(), answer.map(|(at, _)| at));
    let deletion = Call { command, writes: true, value: None, began: operation.began, ended };
    let add_put = |calls: &mut Vec<Call<'h>>, put: &'h PutRequest| {
        if *put.key == *key {
            calls.extend(
                (!put.ignore_value).then(|| Call { value: put.value.as_text(), ..deletion }),
            );
            calls.extend((put.lease != NO_LEASE).then_some(Call { ended: None, ..deletion }));
        }
    };
    if let EtcdRequest::Put(put) = request {
        add_put(calls, put);
    } else if let EtcdRequest::DeleteRange(delete) = request {
        calls.extend(delete.range.contains(key).then_some(deletion));
    } else if let (EtcdRequest::Range(read), Some((_, text))) = (request, answer) {
        calls.extend(found(read, text, key).map(|value| Call { writes: false, value, ..deletion }));
    } else if let EtcdRequest::Txn(txn) = request {
        // Without an answer, either branch may have run.
        let may_have_run = |word: &str| answer.is_none_or(|(_, text)| text.starts_with(word));
        let branches = [("SUCCESS", &txn.success), ("FAILURE", &txn.failure)];
        for own in branches.into_iter().filter(|(word, _)| may_have_run(word)).flat_map(|it| it.1) {
            if let RequestOp::Put(put) = own {
                add_put(calls, put);
            } else if let RequestOp::DeleteRange(delete) = own {
                calls.extend(delete.range.contains(key).then_some(deletion));
            }
        }
    }
}

/// What a read has printed for the key; none for a read that does not show its present value.
fn found<'h>(read: &RangeRequest, text: &'h str, key: &str) -> Option<Option<&'h str>> {
    let is_whole = !read.keys_only && !read.count_only && read.limit == 0 && read.revision == 0;
    let value = |pair: &'h str| match pair.strip_prefix(key)? {
        "" => Some(""),
        rest => rest.strip_prefix("  "),
    };
    (is_whole && read.range.contains(key)).then(|| {
        if read.range.is_single() { value(text) } else { text.split("; ").find_map(value) }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::etcdctl_commands::{Etcdctl, EtcdctlRequest};

    /// Words, beginning, end and answer; the answer `!` is an error.
    fn holds(history: &[(&str, u64, u64, &str)]) -> bool {
        let operation =
            |&(words, began, ended, answer): &(&str, u64, u64, &str)| EtcdctlOperation {
                command: format!("etcdctl {words}").into(),
                began,
                ended: Some((
                    ended,
                    if answer == "!" { Err(answer.into()) } else { Ok(answer.into()) },
                )),
            };
        let history: Vec<EtcdctlOperation> = history.iter().map(operation).collect();
        let request =
            |own: &EtcdctlOperation| match own.command.parse::<Etcdctl>().map(|it| it.request) {
                Ok(EtcdctlRequest::Plain(request)) => request,
                other => panic!("{other:?}"),
            };
        let requests: Vec<EtcdRequest> = history.iter().map(request).collect();
        let what = Linearizable { key: "k".to_owned(), without: Some("--consistency=s".into()) };
        linearizable(&what, history.iter().zip(&requests)).0
    }

    #[test]
    fn a_read_after_a_write_finds_it_and_one_beside_it_may_find_either() {
        let (one, two) = (("put k 1", 1, 2, "OK"), ("put k 2", 3, 8, "OK"));
        assert!(holds(&[one, two, ("get k", 4, 5, "k  1"), ("get k", 6, 7, "k  2")]));
        assert!(!holds(&[one, two, ("get k", 4, 5, "k  2"), ("get k", 6, 7, "k  1")]));
        assert!(!holds(&[one, two, ("get k", 9, 10, "k  1")]));
        assert!(!holds(&[one, ("get k", 9, 10, "0 keys")]));
        assert!(holds(&[one, ("del k", 3, 4, "1"), ("get k", 9, 10, "0 keys")]));
    }

    #[test]
    fn a_read_of_a_prefix_is_a_read_of_the_key() {
        let (one, two) = (("put k 1", 1, 2, "OK"), ("put k 2", 3, 4, "OK"));
        assert!(holds(&[one, two, ("get k --prefix", 5, 6, "k  2; kk  1")]));
        assert!(!holds(&[one, two, ("get k --prefix", 5, 6, "k  1; kk  2")]));
    }

    #[test]
    fn a_write_that_failed_may_come_late_or_never_but_does_not_go_back() {
        let (one, lost) = (("put k 1", 1, 2, "OK"), ("put k 2", 3, 4, "!"));
        assert!(holds(&[one, lost, ("get k", 5, 6, "k  1")]));
        assert!(holds(&[one, lost, ("get k", 5, 6, "k  1"), ("get k", 7, 8, "k  2")]));
        assert!(!holds(&[one, lost, ("get k", 5, 6, "k  2"), ("get k", 7, 8, "k  1")]));
    }

    #[test]
    fn a_transaction_writes_what_the_branch_says_that_ran() {
        let (one, txn) = (("put k 1", 1, 2, "OK"), "txn <<< value(k) = 1; ; put k 2; ; del k");
        for (answer, possible) in [("SUCCESS; OK", "2"), ("FAILURE; 1", "-"), ("!", "12-")] {
            for (mark, read) in [("1", "k  1"), ("2", "k  2"), ("-", "0 keys")] {
                let history = [one, (txn, 3, 4, answer), ("get k", 5, 6, read)];
                assert_eq!(holds(&history), possible.contains(mark), "{answer}, then {read}");
            }
        }
    }

    #[test]
    fn a_value_may_be_quoted_and_a_key_with_a_lease_may_vanish_once() {
        assert!(holds(&[("put k 'a; b'", 1, 2, "OK"), ("get k", 3, 4, "k  a; b")]));
        let (leased, gone) = (("put k 1 --lease=$lease", 1, 2, "OK"), ("get k", 3, 4, "0 keys"));
        assert!(holds(&[leased, gone]));
        assert!(!holds(&[leased, gone, ("get k", 5, 6, "k  1")]));
    }

    #[test]
    fn a_history_without_a_read_of_the_key_is_linearizable() {
        assert!(holds(&[]));
        let one = ("put k 1", 1, 2, "OK");
        assert!(holds(&[one, ("get k", 3, 4, "!"), ("get other", 5, 6, "0 keys")]));
        assert!(holds(&[one, ("get k --consistency=s", 3, 4, "0 keys"), ("get k", 5, 6, "k  1")]));
    }
}
