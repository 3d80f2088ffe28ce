//! Finds the answer of a command that `answer(to: …)` names.
//!
//! An etcdctl command for several members has one answer, with a part for each member. A predicate may also name
//! that command without its endpoints, or one member's part, as in `etcdctl defrag --endpoints=etcd-2`.

use crate::api::Str;

/// Whether `to` names this command, or a member's part of it.
pub(crate) fn names_command(to: &str, command: &str) -> bool {
    command.starts_with(to) || named_members(to, command).is_some()
}

/// The answer, or the member's part of it, that `to` names.
pub(crate) fn named_answer<'a>(
    to: &str,
    command: &str,
    outcome: &'a Result<Str, Str>,
) -> Option<Result<&'a str, &'a str>> {
    let whole = outcome.as_ref().map(Str::as_str).map_err(Str::as_str);
    let member = match named_members(to, command) {
        None => return command.starts_with(to).then_some(whole),
        Some(Members::All) => return Some(whole),
        Some(Members::One(member)) => member,
    };
    let (Ok(text) | Err(text)) = whole;
    for part in text.split("; ") {
        if part.ends_with(&format!("({member})")) {
            return Some(Err(part));
        }
        if part.starts_with(&format!("{member}:")) || part.ends_with(&format!("[{member}]")) {
            return Some(Ok(part));
        }
    }
    None
}

enum Members<'a> {
    All,
    One(&'a str),
}

/// The members that `to` names, if `command` goes to each of several members.
fn named_members<'a>(to: &'a str, command: &str) -> Option<Members<'a>> {
    if !command.starts_with("etcdctl ") {
        return None;
    }
    let is_member_list = |word: &&str| {
        *word == "--cluster" || word.starts_with("--endpoints=") && word.contains(',')
    };
    let (lists, words): (Vec<&str>, Vec<&str>) =
        command.split_whitespace().partition(is_member_list);
    let list = lists.first()?;
    let plain = words.join(" ");
    if !words.contains(&"defrag") && !plain.contains("endpoint status") {
        return None;
    }
    let prefix = format!("{plain} --endpoints=");
    if format!("{prefix}etcd-").starts_with(to) {
        return Some(Members::All);
    }
    let member = to.strip_prefix(&prefix)?;
    let is_listed = *list == "--cluster" || list.split(['=', ',']).any(|name| name == member);
    is_listed.then_some(Members::One(member))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_predicate_can_name_one_member_of_a_command_for_several() {
        let (failure, success) = ("Error: timeout (etcd-3)", "Finished member[etcd-1]");
        let whole = format!("{failure}; {success}");
        let outcome = Err(Str::from(whole.as_str()));
        for command in [
            "etcdctl defrag --cluster",
            "etcdctl defrag --endpoints=etcd-1,etcd-3",
            "etcdctl --endpoints=etcd-1,etcd-3 defrag",
        ] {
            for (to, expected) in [
                (command, Some(Err(whole.as_str()))),
                ("etcdctl defrag", Some(Err(whole.as_str()))),
                ("etcdctl defrag --endpoints=etcd-1", Some(Ok(success))),
                ("etcdctl defrag --endpoints=etcd-3", Some(Err(failure))),
                ("etcdctl defrag --endpoints=etcd-2", None),
                ("etcdctl put", None),
            ] {
                assert_eq!(named_answer(to, command, &outcome), expected, "{command}: {to}");
            }
        }
    }
}
