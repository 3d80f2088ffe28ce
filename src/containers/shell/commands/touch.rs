//! `touch`: creates files and sets their modification time.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "c|no-create m d|date=")?;
    let (time, _) = super::date::chosen_time(cx, &options)?;
    for_each(cx, options.required()?, &mut |cx, name| {
        let created = match stat(cx, name) {
            Ok(_) => Ok(()),
            Err(_) if options.has("c") => return Ok(()),
            Err(_) => write_file(cx, name, &[], true),
        };
        let touched = created.and_then(|()| cx.files.touch(&cx.absolute(name), time));
        touched.map_err(|error| file_error(cx, if is_gnu(cx) { "touch" } else { "" }, name, error))
    })
}
