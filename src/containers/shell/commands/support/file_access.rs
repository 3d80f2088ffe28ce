//! File operations on the paths given as command operands, and their error messages.

use super::{
    Context, Device, FileError, Inode, NotSimulated, Outcome, Step, Stop, failure, is_gnu,
};
use crate::limits::BYTES_PER_STEP;

/// Builds the error `can't VERB 'NAME': ERROR`, or `NAME: ERROR` if the verb is empty.
pub(crate) fn file_error(cx: &Context, verb: &str, name: &str, error: FileError) -> Stop {
    let cannot = if is_gnu(cx) { "cannot" } else { "can't" };
    if error == FileError::Unknown {
        NotSimulated::File(cx.absolute(name)).into()
    } else if verb.is_empty() {
        failure(format!("{name}: {error}"))
    } else {
        failure(format!("{cannot} {verb} '{name}': {error}"))
    }
}

/// The current command's message and exit code for an operand that it cannot open.
pub(crate) fn open_error(cx: &Context, name: &str, error: FileError) -> Stop {
    let (code, subject) = match (cx.name(), is_gnu(cx)) {
        _ if error == FileError::Unknown => return file_error(cx, "", name, error),
        ("cat" | "tail", false) if error == FileError::IsDirectory => (1, "read error".to_owned()),
        ("cat" | "tail" | "uniq" | "tar", false) => (1, format!("can't open '{name}'")),
        ("diff", false) => (2, format!("can't stat '{name}'")),
        ("head" | "tail", true) => (1, format!("cannot open '{name}' for reading")),
        ("ls", true) => (2, format!("cannot access '{name}'")),
        ("sed", true) => (2, format!("can't read {name}")),
        ("grep" | "egrep" | "sort" | "diff", _) | ("awk" | "tar", true) => (2, name.to_owned()),
        _ => (1, name.to_owned()),
    };
    Stop::Failed(code, format!("{subject}: {error}"))
}

/// Prints an error and returns its exit code, so that the command can continue.
pub(crate) fn warn(cx: &mut Context, stop: Stop) -> Result<i32, Stop> {
    let Stop::Failed(code, message) = stop else { return Err(stop) };
    cx.warn(message);
    Ok(code)
}

/// Applies `action` to every name, even if it fails for an earlier name.
pub(crate) fn for_each(
    cx: &mut Context,
    names: &[String],
    action: &mut dyn FnMut(&mut Context, &str) -> Result<(), Stop>,
) -> Outcome {
    let mut code = 0;
    for name in names {
        cx.charge(BYTES_PER_STEP);
        if let Err(stop) = action(cx, name) {
            code = warn(cx, stop)?;
        }
    }
    Ok(Step::Exit(code))
}

pub(crate) fn stat(cx: &Context, name: &str) -> Result<Inode, FileError> {
    let inode = cx.files.stat(&cx.absolute(name))?;
    if name.ends_with('/') && !inode.is_directory() {
        Err(FileError::NotDirectory)
    } else {
        Ok(inode)
    }
}

pub(crate) fn is_directory(cx: &Context, name: &str) -> bool {
    stat(cx, name).is_ok_and(|inode| inode.is_directory())
}

pub(crate) fn read_text(cx: &mut Context, name: &str) -> Result<String, Stop> {
    let bytes = cx.files.read(&cx.absolute(name)).map_err(|error| open_error(cx, name, error))?;
    cx.charge(bytes.len());
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Writes to a file or a device.
pub(crate) fn write_file(
    cx: &mut Context,
    name: &str,
    bytes: &[u8],
    append: bool,
) -> Result<(), FileError> {
    let path = cx.files.resolve_file(&cx.absolute(name)).into_owned();
    match Device::at(&path) {
        Some(Device::Stdout) => cx.print(bytes),
        Some(Device::Stderr) => cx.eprint(bytes),
        Some(_) => {}
        None if name.ends_with('/') => return Err(FileError::IsDirectory),
        None => {
            let (now, is_new) = (cx.unix_time().0, cx.files.stat(&path).is_err());
            cx.charge(bytes.len());
            if append {
                cx.files.append(&path, bytes, now)
            } else {
                cx.files.write(&path, bytes, now)
            }?;
            if is_new {
                cx.files.set_mode(&path, 0o666 & !cx.umask())?;
            }
        }
    }
    Ok(())
}

pub(crate) fn base_name(name: &str) -> &str {
    name.rsplit('/').find(|part| !part.is_empty()).or(name.get(..1)).unwrap_or("")
}

pub(crate) fn join(directory: &str, name: &str) -> String {
    format!("{}/{name}", directory.strip_suffix('/').unwrap_or(directory))
}

/// Returns the given paths and all their descendants, with parents before children.
pub(crate) fn walk(cx: &mut Context, names: &[String]) -> Result<Vec<String>, Stop> {
    let (mut found, mut size_bytes) = (Vec::new(), 0);
    let mut stack: Vec<_> = names.iter().rev().cloned().collect();
    while let Some(name) = stack.pop() {
        if is_directory(cx, &name) {
            let children =
                cx.files.list(&cx.absolute(&name)).map_err(|error| open_error(cx, &name, error))?;
            stack.extend(children.iter().rev().map(|child| join(&name, child)));
        }
        size_bytes += name.len() + BYTES_PER_STEP;
        super::check_memory(size_bytes)?;
        found.push(name);
    }
    cx.charge(size_bytes);
    Ok(found)
}
