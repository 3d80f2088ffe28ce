//! `whoami`: prints the user's name.

use super::id::{USERS, name_of};
use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    if let Some(arg) = args.first() {
        return Err(cx.unsupported(arg));
    }
    let uid = cx.files.user.uid;
    let message = if is_gnu(cx) { "cannot find name for user ID" } else { "unknown uid" };
    let name = name_of(cx, USERS, uid).ok_or_else(|| failure(format!("{message} {uid}")))?;
    print_line(cx, name);
    exit(true)
}
