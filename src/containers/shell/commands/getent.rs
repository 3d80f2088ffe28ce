//! `getent hosts`: resolves a host name with the DNS search list, as applications do.

use super::support::*;

/// The exit code for a key that is not in the database.
const NOT_FOUND: i32 = 2;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let name = match args {
        [database, name] if database == "hosts" => name.clone(),
        _ => return Err(NotSimulated::Program([&["getent".to_owned()], args].concat()).into()),
    };
    exchange(cx, NetworkRequest::Resolve { name }, 20 * SECOND_NANOS, |cx, reply| {
        let records = if let NetworkReply::Records(records) = reply { records } else { Vec::new() };
        let addresses = records.iter().filter(|record| record.kind == "A");
        let lines: String =
            addresses.map(|record| format!("{:<15} {}\n", record.data, record.name)).collect();
        if let Some(other) = records.last().filter(|_| lines.is_empty()) {
            return Err(NotSimulated::Host(other.data.clone()).into());
        }
        cx.print(&lines);
        Ok(Step::Exit(if lines.is_empty() { NOT_FOUND } else { 0 }))
    })
}
