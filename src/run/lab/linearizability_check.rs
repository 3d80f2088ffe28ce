//! Checks the client history of an etcd key for linearizability.
//!
//! It could if the commands can be put into one order in which each takes effect between its
//! beginning and its end, and each read finds what was written last.
//! Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990);
//! etcd-io/etcd:tests/robustness/validate holds etcd against the same.
//!
//! Simplified: one key, which only `etcdctl` writes; `get`, `put` and `del`, and no transactions.

mod search;

use crate::observe::Operation;
use crate::scenario::expect::predicate::Linearizable;

/// Reads that do not show the present value of one key.
const OTHER_READS: [&str; 4] = ["--limit", "--keys-only", "--count-only", "--rev"];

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
pub(super) fn linearizable(what: &Linearizable, history: &[Operation]) -> (bool, String) {
    let left_out = |one: &&Operation| {
        what.without.as_ref().is_some_and(|part| one.command.contains(part.as_str()))
    };
    let all = history.iter().filter(|one| !left_out(one));
    let calls: Vec<Call<'_>> = all.filter_map(|one| call(one, &what.key)).collect();
    if calls.iter().all(|call| call.writes) {
        return (true, "not seen".to_owned());
    }
    match search::first_impossible_read(&calls) {
        Some(read) => (false, format!("{} → {}", read.command, read.value.unwrap_or("-"))),
        None => (true, "seen".to_owned()),
    }
}

/// What a command does with the key; none if nothing, or if it is a read without an answer.
fn call<'h>(operation: &'h Operation, key: &str) -> Option<Call<'h>> {
    let command = operation.command.as_str();
    let (flags, words): (Vec<&str>, Vec<&str>) =
        command.split_whitespace().skip(1).partition(|word| word.starts_with("--"));
    let has = |name: &str| flags.iter().any(|flag| flag.starts_with(name));
    let covers = |own: &str| own == key || has("--prefix") && key.starts_with(own);
    let answer = operation.ended.as_ref();
    let answer = answer.and_then(|(at, outcome)| Some((*at, outcome.as_ref().ok()?.as_str())));
    let (writes, value) = match words[..] {
        ["put", own, value] if own == key => (true, Some(value)),
        ["del", own] if covers(own) => (true, None),
        ["get", own] if covers(own) && !OTHER_READS.into_iter().any(has) => (
            false,
            answer?.1.split("; ").find_map(|pair| pair.strip_prefix(key)?.strip_prefix("  ")),
        ),
        _ => return None,
    };
    Some(Call { command, writes, value, began: operation.began, ended: answer.map(|(at, _)| at) })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Words, beginning, end and answer; the answer `!` is an error.
    fn holds(history: &[(&str, u64, u64, &str)]) -> bool {
        let operation = |&(words, began, ended, answer): &(&str, u64, u64, &str)| Operation {
            command: format!("etcdctl {words}").into(),
            began,
            ended: Some((
                ended,
                if answer == "!" { Err(answer.into()) } else { Ok(answer.into()) },
            )),
        };
        let history: Vec<Operation> = history.iter().map(operation).collect();
        let what = Linearizable { key: "k".to_owned(), without: Some("--left-out".to_owned()) };
        linearizable(&what, &history).0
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
    fn a_history_without_a_read_of_the_key_is_linearizable() {
        assert!(holds(&[]));
        let one = ("put k 1", 1, 2, "OK");
        assert!(holds(&[one, ("get k", 3, 4, "!"), ("get other", 5, 6, "0 keys")]));
        assert!(holds(&[one, ("get k --left-out", 3, 4, "0 keys"), ("get k", 5, 6, "k  1")]));
    }
}
