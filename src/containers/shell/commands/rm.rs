//! `rm`: removes files and trees.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "r|R|recursive f|force v|verbose")?;
    let mut stack = if options.has("f") { &options.operands } else { options.required()? }.to_vec();
    let is_dots = |name: &str| matches!(base_name(name), "." | "..");
    let mut names = Vec::new();
    while let Some(name) = stack.pop() {
        if options.has("r") && !is_dots(&name) && cx.files.link(&cx.absolute(&name)).is_none() {
            stack.extend(
                cx.files.known_names(&cx.absolute(&name)).iter().map(|child| join(&name, child)),
            );
        }
        names.push(name);
        check_memory(names.len() * crate::limits::BYTES_PER_STEP)?;
    }
    names.reverse();
    for_each(cx, &names, &mut |cx, name| {
        let path = cx.absolute(name);
        if cx.files.link(&path).is_some() && !name.ends_with('/') && !is_dots(name) {
            cx.files.remove_link(&path).map_err(|error| file_error(cx, "remove", name, error))?;
            if options.has("v") {
                print_line(cx, format!("removed '{name}'"));
            }
            return Ok(());
        }
        let is_directory = match stat(cx, name).map(|inode| inode.is_directory()) {
            _ if is_dots(name) => return Err(failure("can't remove '.' or '..'")),
            Err(FileError::NotFound) if options.has("f") => return Ok(()),
            Err(FileError::Unknown) if options.has("f") => false,
            Err(error) => return Err(file_error(cx, "remove", name, error)),
            Ok(true) if !options.has("r") => {
                return Err(failure(format!("'{name}' is a directory")));
            }
            Ok(is_directory) => is_directory,
        };
        cx.files.remove(&path).map_err(|error| file_error(cx, "remove", name, error))?;
        if options.has("v") {
            print_line(
                cx,
                format!("removed {}'{name}'", if is_directory { "directory: " } else { "" }),
            );
        }
        Ok(())
    })
}
