//! `kubectl version`.

use crate::api_client::VERSION;
use crate::context::Context;
use crate::error::{Result, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::Verb;

pub(super) const VERB: Verb = Verb {
    name: "version",
    aliases: &[],
    usage: "",
    summary: "Print the client and server version information",
    flags: &["client !o/output="],
    run,
};

/// The version suffix shows that this is not the real kubectl. No Kustomize version is printed.
fn run(cx: &mut Context<'_>) -> Result {
    if !cx.args.operands.is_empty() {
        return fail(format!("extra arguments: [{}]", cx.args.operands.join(" ")));
    }
    cx.println(format!("Client Version: {VERSION}+prova"))?;
    if cx.args.is_flag_enabled("client") {
        return Ok(());
    }
    let version = cx.get("/version")?;
    cx.println(format!("Server Version: {}", version.str_at("gitVersion")))
}
