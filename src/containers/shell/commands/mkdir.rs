//! `mkdir`: creates directories.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "p|parents m|mode=")?;
    for_each(cx, options.required()?, &mut |cx, name| {
        if options.has("p") && is_directory(cx, name) {
            return Ok(());
        }
        let (path, now) = (cx.absolute(name), cx.unix_time().0);
        let created = if options.has("p") {
            cx.files.create_directories(&path, now)
        } else {
            cx.files.create_directory(&path, now)
        };
        created.map_err(|error| file_error(cx, "create directory", name, error))?;
        // A symbolic mode without `u`, `g`, `o` or `a` respects the umask, so `+rwx` gives the default
        // permissions.
        super::chmod::change_mode(cx, name, options.value("m").unwrap_or("a-rwx,+rwx"))
    })
}
