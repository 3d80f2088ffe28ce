//! Decides where a server's kubeconfig may be written, and how other processes find it.

use std::path::{Path, PathBuf};
use std::time::Duration;

use prova_apimachinery::message::Request;
use prova_http_server::{Kubeconfig, LoopbackClient};

use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::source::SourceFiles;
use crate::scenario::yaml;
use crate::ui_texts::escaping::single_quote;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::clock_endpoints::CLOCK_PATH;
use crate::cli::environment::env_var;
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::{atomic_write, private_files};
use crate::cli::read_text_file;
use crate::cli::workspace_root::locate;

pub(crate) fn default_path() -> String {
    locate(".prova/kubeconfig")
}

/// The absolute path at which the kubeconfig `name` may be written.
///
/// Errors: the path is kubectl's default config, a file that Prova did not write, or in use by a running
/// server.
pub(crate) fn resolve_destination(name: &str, lang: Lang) -> Result<PathBuf, String> {
    let refuse = |message: ServeCommandText| Err(message.fill(lang, &[("file", name)]));
    let absolute =
        std::path::absolute(name).map_err(|error| write_error_mapper(name)(error).text(lang))?;
    let path = atomic_write::resolve_symlinks(&absolute);
    let default =
        std::env::home_dir().map(|home| atomic_write::resolve_symlinks(&home.join(".kube/config")));
    let is_default = [&absolute, &path].iter().any(|path| path.ends_with(".kube/config"));
    if is_default || default.as_ref() == Some(&path) {
        return refuse(ServeCommandText::DefaultKubeconfig);
    }
    let is_empty = std::fs::metadata(&path).is_ok_and(|meta| meta.is_file() && meta.len() == 0);
    if atomic_write::is_path_taken(&path) && !is_empty {
        match read_kubeconfig(&path) {
            None => return refuse(ServeCommandText::ForeignKubeconfig),
            Some(existing) if is_server_running(&existing) => {
                return refuse(ServeCommandText::KubeconfigInUse);
            }
            Some(_) => {}
        }
    }
    // Resolved Windows paths have a prefix that shells do not understand.
    Ok(if absolute.is_symlink() { path } else { absolute })
}

/// Whether the server in this kubeconfig is still running. No other server can complete the TLS handshake.
fn is_server_running(kubeconfig: &Kubeconfig) -> bool {
    LoopbackClient::for_control_port(kubeconfig).is_ok_and(|mut client| {
        client.timeout = Some(Duration::from_secs(5));
        client.send(&Request::new("GET", CLOCK_PATH)).is_ok()
    })
}

/// Writes a kubeconfig to the path returned by [`resolve_destination`].
///
/// Errors: a message with the I/O error.
pub(crate) fn write(path: &Path, kubeconfig: &Kubeconfig, lang: Lang) -> Result<(), String> {
    write_with_namespace(path, kubeconfig, "", lang)
}

/// Like [`write`], with a namespace for the current context unless it is empty.
///
/// Errors: a message with the I/O error.
pub(crate) fn write_with_namespace(
    path: &Path,
    kubeconfig: &Kubeconfig,
    namespace: &str,
    lang: Lang,
) -> Result<(), String> {
    let result = private_files::replace(path, kubeconfig.to_yaml_in(namespace).as_bytes());
    result.map_err(|error| write_error_mapper(&path.to_string_lossy())(error).text(lang))
}

/// Reads the specified kubeconfig. If none is specified, uses the first Prova kubeconfig in `KUBECONFIG`,
/// falling back to the default path.
pub(crate) fn find_kubeconfig(explicit: Option<&str>) -> Option<Kubeconfig> {
    if let Some(name) = explicit {
        return read_kubeconfig(Path::new(name));
    }
    let listed = std::env::var_os("KUBECONFIG").unwrap_or_default();
    std::env::split_paths(&listed)
        .chain([PathBuf::from(default_path())])
        .find_map(|path| read_kubeconfig(&path))
}

/// Reads a kubeconfig written by Prova, even if kubectl has since rewritten it.
fn read_kubeconfig(path: &Path) -> Option<Kubeconfig> {
    Kubeconfig::from_json(&read_as_json(path)?)
}

/// The namespace of a kubeconfig's current context, which is empty if the context sets none.
pub(super) fn current_namespace(path: &Path) -> Option<String> {
    namespace_of(&read_as_json(path)?)
}

/// Like [`current_namespace`], for a parsed kubeconfig.
pub(super) fn namespace_of(config: &serde_json::Value) -> Option<String> {
    let mut contexts = config.get("contexts")?.as_array()?.iter();
    let current = contexts.find(|context| context["name"] == config["current-context"])?;
    Some(current["context"]["namespace"].as_str().unwrap_or_default().to_owned())
}

fn read_as_json(path: &Path) -> Option<serde_json::Value> {
    let text = path.is_file().then(|| read_text_file::read(path))?.ok()?;
    let mut files = SourceFiles::new();
    let id = files.add("kubeconfig", text);
    let file = files.get(id)?;
    let documents = yaml::parse_yaml_documents(file, (id, file.whole()), &mut Diagnostics::new());
    let [document] = documents.as_slice() else { return None };
    Some(document.root.json())
}

/// The lines that set `KUBECONFIG`, one for each shell that the user may be in.
pub(crate) fn export_commands(path: &Path) -> Vec<String> {
    let [sh, powershell, cmd] = shell_assignments(&path.to_string_lossy());
    if cfg!(windows) && env_var("SHELL").is_none() {
        vec![powershell, cmd]
    } else if !cfg!(windows) && env_var("PSModulePath").is_some() {
        vec![sh, powershell]
    } else {
        vec![sh]
    }
}

/// The commands that set `KUBECONFIG` in sh, PowerShell and cmd.
fn shell_assignments(path: &str) -> [String; 3] {
    [
        format!("export KUBECONFIG={}", single_quote(path)),
        format!("$env:KUBECONFIG = '{}'", path.replace('\'', "''").replace('’', "’’")),
        format!("set \"KUBECONFIG={path}\""),
    ]
}

#[cfg(test)]
mod tests {
    #[test]
    fn kubeconfig_path_is_quoted_for_each_shell() {
        let expected = [
            r"export KUBECONFIG='/Ali'\''nin $i & k'",
            "$env:KUBECONFIG = '/Ali''nin $i & k'",
            "set \"KUBECONFIG=/Ali'nin $i & k\"",
        ];
        assert_eq!(super::shell_assignments("/Ali'nin $i & k"), expected);
    }
}
