//! Steps of a dialogue that are several changes of the members.

use serde_json::{Value, json};

use super::answer;
use super::server::Server;

/// A new member joins as a learner, catches up and gets its vote.
pub(super) fn add_learner_and_promote(server: &mut Server, args: &Value) -> Result<Value, String> {
    let name = &args["as_"];
    for (op, args) in [
        ("member_add", json!({"learner": true, "as_": name})),
        ("start", json!({"member": name})),
        ("member_promote", json!({"target": name})),
    ] {
        let got = answer(server, op, &args)?;
        if got["ok"] == false {
            return Ok(got);
        }
    }
    Ok(json!({"ok": true}))
}
