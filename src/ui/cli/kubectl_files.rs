//! Reads and edits the files that a command of the built-in kubectl asks for.
//!
//! The error messages match those of the real kubectl and are always in English.

use std::fs::File;
use std::io::{self, ErrorKind, IsTerminal as _, Read as _};
use std::path::Path;

use crate::scenario::limits::{FILE_BYTES, OBJECT_BYTES};
use crate::scenario::load::classify_manifest_name;
use crate::scenario::text_encoding::decode;
use crate::ui_texts::Lang;

use crate::cli::environment::env_var;
use crate::cli::output::set_aside::has_bytes;
use crate::cli::output::unsaved_folder::UnsavedFolder;
use crate::cli::windows_support::display_path;
use crate::cli::workspace_root::{STATE_DIR, locate, locate_if_exercise_file};
use crate::cli::{editor_command, read_text_file};

/// The name under which the editor shows the text of `kubectl edit`.
pub(crate) const EDITED_OBJECT_FILE: &str = "kubectl-edit.yaml";

/// The names and contents of files, or kubectl's error message.
pub(crate) type KubectlFileResult = Result<Vec<(String, Vec<u8>)>, String>;

pub(crate) fn read_error_message(name: &str, error: &io::Error) -> String {
    if error.kind() == ErrorKind::NotFound {
        format!("the path {name:?} does not exist")
    } else {
        format!("the path {name:?} cannot be accessed: {error}")
    }
}

/// Expands a directory to its sorted manifests. Any other name is returned unchanged.
fn expand_dir(name: &str) -> Result<Vec<String>, String> {
    if !Path::new(name).is_dir() {
        return Ok(vec![name.to_owned()]);
    }
    let entries = std::fs::read_dir(name).map_err(|error| read_error_message(name, &error))?;
    let paths = entries.flatten().map(|entry| entry.path()).filter(|path| path.is_file());
    let mut names: Vec<String> = paths.map(|path| display_path(&path)).collect();
    names.retain(|name| classify_manifest_name(name) == Some(true));
    names.sort_unstable();
    Ok(names)
}

/// Reads the target of `-f`: a file, or the manifests in a directory.
pub(crate) fn read_manifest_files(name: &str) -> KubectlFileResult {
    if name.starts_with("http://") || name.starts_with("https://") {
        return Err(format!("unable to read URL {name:?}: download it and name the file"));
    }
    let names = expand_dir(&locate_if_exercise_file(name))?;
    if names.is_empty() {
        let extensions = "[.json .yaml .yml]";
        return Err(format!("error reading [{name}]: recognized file extensions are {extensions}"));
    }
    let read = |name: String| {
        let bytes = read_text_file::read_bytes_up_to(&name, FILE_BYTES)
            .map_err(|error| read_error_message(&name, &error))?;
        Ok((name, bytes))
    };
    names.into_iter().map(read).collect()
}

pub(crate) fn read_file(name: &str) -> KubectlFileResult {
    let mut bytes = Vec::new();
    let limited =
        File::open(locate_if_exercise_file(name)).map(|file| file.take(OBJECT_BYTES as u64 + 1));
    match limited.and_then(|mut file| file.read_to_end(&mut bytes)) {
        Ok(count) if count <= OBJECT_BYTES => Ok(vec![(name.to_owned(), bytes)]),
        Ok(_) => Err(read_error_message(name, &ErrorKind::FileTooLarge.into())),
        Err(error) => Err(read_error_message(name, &error)),
    }
}

/// Opens `text` in the user's editor, which needs the terminal, and returns the result.
pub(crate) fn edit_text(text: &str, lang: Lang) -> KubectlFileResult {
    let program = ["KUBE_EDITOR", "EDITOR", "VISUAL"].into_iter().find_map(env_var).or_else(|| {
        editor_command::find_installed_program(editor_command::DEFAULT_EDITORS)
            .inspect(|editor| editor_command::introduce_fallback(editor, lang))
    });
    edit_with(program.as_deref().unwrap_or("vi"), EDITED_OBJECT_FILE, text, lang)
}

/// Reads what the editor has saved, and converts it to UTF-8. A file with invalid bytes is passed
/// on unchanged, so that nothing is lost and kubectl warns about it.
fn read_edited_file(name: &str) -> KubectlFileResult {
    let mut files = read_manifest_files(name)?;
    for (_, bytes) in &mut files {
        let decoded = decode(bytes.clone());
        if !decoded.has_invalid_bytes {
            *bytes = decoded.text.into_bytes();
        }
    }
    Ok(files)
}

/// Lets `program` edit `text` in a file with this name. The file is in a folder for unsaved text, so what the editor
/// has saved stays there if it fails, or if the terminal is closed.
pub(crate) fn edit_with(program: &str, name: &str, text: &str, lang: Lang) -> KubectlFileResult {
    let (folder, path) =
        UnsavedFolder::with_file(Path::new(&locate(STATE_DIR)), name, text.as_bytes())
            .map_err(|error| read_error_message(name, &error))?;
    let path = std::path::absolute(&path).unwrap_or(path);

    let (file, had_terminal) = (path.to_string_lossy(), io::stdin().is_terminal());
    let files = match editor_command::build_editor_command(program, &file).status() {
        Ok(status) if status.success() => read_edited_file(&file),
        Ok(_) => Err(format!("there was a problem with the editor {program:?}")),
        Err(_) => Err(format!("unable to launch the editor {program:?}")),
    };
    if has_bytes(&path, text.as_bytes()) {
        // The editor's own files, such as nano's `NAME.save`, may still hold typed text.
        let _ = std::fs::remove_file(&path);
    }

    match (files, folder.message(lang)) {
        // Nobody would see a message, so the next program reports the folder.
        (files, Some(_)) if had_terminal && !io::stdin().is_terminal() => files,
        (Err(error), Some(message)) => {
            folder.mark_as_reported();
            Err(format!("{error}\n{message}"))
        }
        (files, _) => {
            folder.remove();
            files
        }
    }
}
