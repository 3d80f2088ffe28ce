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
        // Without a class, `+` applies the umask.
        super::chmod::change_mode(cx, name, options.value("m").unwrap_or("a-rwx,+rwx"))
    })
}
