//! `cp`: copies files and trees. Simplified: `-p` and `-a` preserve the mode and time, not the owner.

use super::support::*;
use crate::files::relative_to;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(
        cx,
        args,
        "r|R|recursive a|archive p f|force n|no-clobber v|verbose L|dereference T",
    )?;
    for_each_source(cx, &options, |cx, options, source, target| {
        let inode = stat(cx, source).map_err(|error| file_error(cx, "stat", source, error))?;
        if inode.is_directory() && !options.has("r") && !options.has("a") {
            return Err(failure(format!("omitting directory '{source}'")));
        }
        if inode.is_directory() && stat(cx, target).is_ok_and(|old| old.is_file()) {
            return Err(file_error(
                cx,
                "stat",
                &join(target, base_name(source)),
                FileError::NotDirectory,
            ));
        }
        match relative_to(&cx.absolute(target), &cx.absolute(source)) {
            Some("") => Err(failure(format!("'{source}' and '{target}' are the same file"))),
            Some(_) => Err(failure(format!("recursion detected, omitting directory '{target}'"))),
            None => walk(cx, &[source.to_owned()])?.iter().try_for_each(|name| {
                let rest = relative_to(name, source).filter(|rest| !rest.is_empty());
                copy(cx, options, name, &rest.map_or(target.to_owned(), |rest| join(target, rest)))
            }),
        }
    })
}

/// Calls `action` with each source operand of `cp` or `mv` and its destination path.
pub(super) fn for_each_source(
    cx: &mut Context,
    options: &Options,
    action: fn(&mut Context, &Options, &str, &str) -> Result<(), Stop>,
) -> Outcome {
    let (target, sources) = options
        .operands
        .split_last()
        .filter(|(_, sources)| !sources.is_empty())
        .ok_or_else(|| failure("missing operand"))?;
    // An unknown target is assumed to be a directory of the image, unless its name looks like a file name.
    let name = base_name(target);
    let is_file_name = !target.ends_with('/')
        && (name.trim_end_matches(".d").contains('.') || name == base_name(&sources[0]));
    let is_unknown_directory = !is_file_name && stat(cx, target) == Err(FileError::Unknown);
    let is_into = !options.has("T")
        && (sources.len() > 1 || is_directory(cx, target) || is_unknown_directory);
    for_each(cx, sources, &mut |cx, source| {
        action(
            cx,
            options,
            source,
            &if is_into { join(target, base_name(source)) } else { target.clone() },
        )
    })
}

fn copy(cx: &mut Context, options: &Options, source: &str, target: &str) -> Result<(), Stop> {
    let inode = stat(cx, source).map_err(|error| file_error(cx, "stat", source, error))?;
    let (path, now, exists) = (cx.absolute(target), cx.unix_time().0, stat(cx, target).is_ok());
    if exists && options.has("n") || inode.is_directory() && is_directory(cx, target) {
        return Ok(());
    }
    let mut result = if inode.is_directory() {
        cx.files.create_directory(&path, now)
    } else {
        let bytes = cx
            .files
            .read(&cx.absolute(source))
            .map_err(|error| file_error(cx, "open", source, error))?;
        match write_file(cx, target, &bytes, false) {
            Err(FileError::Denied) if options.has("f") && cx.files.remove(&path).is_ok() => {
                write_file(cx, target, &bytes, false)
            }
            result => result,
        }
    };
    // Keep a new directory writable, so that its files can be copied into it.
    let mode = inode.mode | if inode.is_directory() { 0o700 } else { 0 };
    if options.has("p") || options.has("a") {
        result = result
            .and_then(|()| cx.files.touch(&path, inode.mtime))
            .and_then(|()| cx.files.set_mode(&path, mode));
    } else if !exists {
        result = result.and_then(|()| cx.files.set_mode(&path, mode & !cx.umask()));
    }
    result.map_err(|error| file_error(cx, "create", target, error))?;
    if options.has("v") {
        print_line(cx, format!("'{source}' -> '{target}'"));
    }
    Ok(())
}
