//! Steps that consist of several membership changes.

use serde_json::{Value, json};

use super::execute_step;
use super::server::ReplayServer;

/// Adds a learner, lets it catch up, and promotes it.
pub(super) fn add_learner_and_promote(
    server: &mut ReplayServer,
    args: &Value,
) -> Result<Value, String> {
    let name = &args["as_"];
    for (op, args) in [
        ("member_add", json!({"learner": true, "as_": name})),
        ("start", json!({"member": name})),
        ("member_promote", json!({"target": name})),
    ] {
        let got = execute_step(server, op, &args)?;
        if got["ok"] == false {
            return Ok(got);
        }
    }
    Ok(json!({"ok": true}))
}
