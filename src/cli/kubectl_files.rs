//! Reads and edits the files that a command of the built-in kubectl asks for.
//!
//! The messages are kubectl's own, in English.

use std::fs::File;
use std::io::{self, ErrorKind, Read as _};
use std::path::Path;

use crate::scenario::limits::OBJECT_BYTES;
use crate::scenario::load::is_manifest;

use crate::cli::editor_command;
use crate::cli::environment::variable;
use crate::cli::output::{atomic_write, owner_only_file};
use crate::cli::read_text_file;

/// The names and contents of files, or kubectl's message.
pub(in crate::cli) type Files = Result<Vec<(String, Vec<u8>)>, String>;

pub(in crate::cli) fn unreadable(name: &str, why: &io::Error) -> String {
    if why.kind() == ErrorKind::NotFound {
        format!("the path {name:?} does not exist")
    } else {
        format!("the path {name:?} cannot be accessed: {why}")
    }
}

/// The manifests in a folder, sorted; any other name stands for itself.
fn expanded(name: &str) -> Result<Vec<String>, String> {
    if !Path::new(name).is_dir() {
        return Ok(vec![name.to_owned()]);
    }
    let entries = std::fs::read_dir(name).map_err(|why| unreadable(name, &why))?;
    let paths = entries.flatten().map(|entry| entry.path()).filter(|path| path.is_file());
    let mut names: Vec<String> = paths.map(|path| path.to_string_lossy().into_owned()).collect();
    names.retain(|name| is_manifest(name) == Some(true));
    names.sort_unstable();
    Ok(names)
}

/// What `-f` names: a file, or the manifests in a folder.
pub(in crate::cli) fn manifests(name: &str) -> Files {
    if name.starts_with("http://") || name.starts_with("https://") {
        return Err(format!("unable to read URL {name:?}: download it and name the file"));
    }
    let names = expanded(name)?;
    if names.is_empty() {
        let endings = "[.json .yaml .yml]";
        return Err(format!("error reading [{name}]: recognized file extensions are {endings}"));
    }
    let read = |name: String| {
        let text = read_text_file::read(&name).map_err(|why| unreadable(&name, &why))?;
        Ok((name, text.into_bytes()))
    };
    names.into_iter().map(read).collect()
}

/// The bytes of a file.
pub(in crate::cli) fn file(name: &str) -> Files {
    let mut bytes = Vec::new();
    let limited = File::open(name).map(|file| file.take(OBJECT_BYTES as u64 + 1));
    match limited.and_then(|mut file| file.read_to_end(&mut bytes)) {
        Ok(count) if count <= OBJECT_BYTES => Ok(vec![(name.to_owned(), bytes)]),
        Ok(_) => Err(unreadable(name, &ErrorKind::FileTooLarge.into())),
        Err(why) => Err(unreadable(name, &why)),
    }
}

/// A text after the user has edited it. The editor needs the terminal.
pub(in crate::cli) fn edited(text: &str) -> Files {
    let usual = if cfg!(windows) { "notepad" } else { "vi" };
    let program = ["KUBE_EDITOR", "EDITOR"].into_iter().find_map(variable);
    let program = program.unwrap_or_else(|| usual.to_owned());
    let path =
        atomic_write::temporary_name(&std::env::temp_dir().join("edit")).with_extension("yaml");
    let name = path.to_string_lossy().into_owned();
    owner_only_file::create_in_place(&path, text.as_bytes())
        .map_err(|why| unreadable(&name, &why))?;
    let files = match editor_command::command(&program, &name).status() {
        Ok(status) if status.success() => manifests(&name),
        Ok(_) => Err(format!("there was a problem with the editor {program:?}")),
        Err(_) => Err(format!("unable to launch the editor {program:?}")),
    };
    let _ = std::fs::remove_file(&path);
    files
}
