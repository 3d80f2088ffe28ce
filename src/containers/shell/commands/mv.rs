//! `mv`: moves files and trees.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "f|force n|no-clobber v|verbose T")?;
    super::cp::for_each_source(cx, &options, |cx, options, source, target| {
        let verb = if is_gnu(cx) { "move" } else { "rename" };
        let is_directory = cx.files.link(&cx.absolute(source)).is_none()
            && stat(cx, source)
                .map_err(|error| file_error(cx, verb, source, error))?
                .is_directory();
        if options.has("n") && stat(cx, target).is_ok() {
            return Ok(());
        }
        if target.ends_with('/') && !is_directory {
            return Err(file_error(cx, verb, source, FileError::NotDirectory));
        }
        cx.files.rename(&cx.absolute(source), &cx.absolute(target)).map_err(|error| {
            file_error(cx, verb, if error == FileError::Unknown { target } else { source }, error)
        })?;
        if options.has("v") {
            print_line(cx, format!("'{source}' -> '{target}'"));
        }
        Ok(())
    })
}
