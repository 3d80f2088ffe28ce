//! `prova new`: creates a scenario from a commented template, a built-in scenario with its
//! manifests, the last session, or a cluster dump.

mod translation;

use std::io::ErrorKind;
use std::path::Path;

use clap::ArgMatches;

use crate::course::embedded_assets;
use crate::kernel::OrderedMap;
use crate::scenario::insert_source_entry::{append_list_entry, with_field};
use crate::scenario::load::load;
use crate::scenario::plan::ClusterPlan;
use crate::scenario::source_from_arguments::scenario_source;
use crate::scenario::{Overrides, template};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, option, positional_arg, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::{built_in_path, check_extension, not_found_error};
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::{atomic_write, private_files};
use crate::cli::run_setup::load_inputs;
use crate::cli::scenario_paths::{expand_home, relocate};
use crate::cli::shared_options;
use crate::cli::tui::session_files::{self, latest_session_file};

pub(super) const VERB: SubcommandSpec = SubcommandSpec { name: "new", alias: "yeni", define, run };

struct NewArgs {
    /// The file to write.
    file: String,
    /// Copy this built-in scenario.
    from: Option<String>,
    /// Copy the last session.
    from_session: bool,
    /// The cluster dump to generate the scenario from.
    from_cluster: Option<String>,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, HelpText::New, "DOSYA")
        .arg(positional_arg(lang, "file", "DOSYA", HelpText::NewFile).required(true))
        .arg(
            option(lang, ("from", "senaryodan"), "node-failure", HelpText::FromScenario)
                .conflicts_with_all(["from-session", "from-cluster"]),
        )
        .arg(flag(lang, "from-session", Some("oturumdan"), HelpText::FromSession))
        .arg(
            option(lang, ("from-cluster", "kumeden"), "DOSYA", HelpText::FromCluster)
                .conflicts_with("from-session"),
        )
}

/// Writes a scenario. An existing file is never overwritten.
fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let args = NewArgs {
        file: shared_options::string_value(matches, "file").unwrap_or_default(),
        from: shared_options::string_value(matches, "from"),
        from_session: matches.get_flag("from-session"),
        from_cluster: shared_options::string_value(matches, "from-cluster"),
    };
    create_scenario(&args, screen).err().unwrap_or(CliExit::Success)
}

fn create_scenario(args: &NewArgs, screen: &mut CliScreen) -> Result<(), CliExit> {
    let file = expand_home(&args.file);
    let (lang, file) = (screen.lang, file.as_str());
    if let Some(error) = check_extension(file, lang) {
        return Err(report_error(&error, CliExit::Usage, screen));
    }
    let last = args.from_session.then(latest_session_file);
    let session = last.or_else(|| session_files::find_session(args.from.as_deref()?));
    let (text, siblings) = if let Some(session) = &session {
        (scenario_from_session(session, file, screen)?, OrderedMap::new())
    } else if let Some(name) = &args.from {
        read_builtin_scenario(name, screen)?
    } else if let Some(dump) = &args.from_cluster {
        (scenario_from_dump(dump, file, screen)?, OrderedMap::new())
    } else {
        (template(lang).to_owned(), OrderedMap::new())
    };
    // A session may hold Secrets.
    let create =
        if session.is_some() { private_files::create } else { atomic_write::create_new_file };
    let manifests = write_scenario_and_manifests(file, &text, &siblings, create, screen)?;
    for name in std::iter::once(file).chain(manifests.iter().map(String::as_str)) {
        screen.write_line(&CliMessage::Wrote.fill(lang, &[("file", name)]));
    }
    // A name that begins with a dash would be taken for an option.
    let argument = if file.starts_with('-') { format!("./{file}") } else { file.to_owned() };
    screen.print_info(&CliMessage::RunIt.fill(lang, &[("file", argument)]));
    if let Some((_, previous)) =
        session_files::archived_sessions().pop().filter(|_| args.from_session)
    {
        screen.print_info(&OutputFileText::FormerSession.fill(lang, &[("file", previous)]));
    }
    Ok(())
}

/// Writes a scenario and its manifests, rolling back if any write fails. Returns the names of the manifests.
///
/// Errors: the exit code, after printing the error.
fn write_scenario_and_manifests(
    file: &str,
    text: &str,
    siblings: &OrderedMap<String, String>,
    create: fn(&Path, &[u8]) -> std::io::Result<()>,
    screen: &mut CliScreen,
) -> Result<Vec<String>, CliExit> {
    let lang = screen.lang;
    let folder = file.rsplit_once('/').map(|(folder, _)| format!("{folder}/")).unwrap_or_default();
    let manifests = siblings.iter().map(|(name, text)| (format!("{folder}{name}"), text.as_str()));
    let files: Vec<(String, &str)> =
        [(file.to_owned(), text)].into_iter().chain(manifests).collect();
    let folders = files.iter().flat_map(|(name, _)| Path::new(name).ancestors().skip(1));
    let mut new_folders: Vec<&Path> =
        folders.filter(|folder| !atomic_write::is_path_taken(folder)).collect();
    let mut created_files = Vec::new();
    for (name, text) in &files {
        match create(Path::new(name), text.as_bytes()) {
            Ok(()) => created_files.push(name.clone()),
            Err(error) if error.kind() == ErrorKind::AlreadyExists && name == file => {
                let text = CliMessage::FileThere.fill(lang, &[("file", file)]);
                return Err(report_error(&text, CliExit::Io, screen));
            }
            // Keep an existing manifest, which belongs to the user or an earlier scenario.
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                screen.print_info(&CliMessage::StaysAsItIs.fill(lang, &[("file", name)]));
            }
            Err(error) => {
                // Roll back, because leftover files would block a retry.
                for name in &created_files {
                    let _ = std::fs::remove_file(name);
                }
                new_folders.sort_unstable();
                for folder in new_folders.iter().rev() {
                    let _ = std::fs::remove_dir(folder);
                }
                return Err(write_error_mapper(name)(error).report(screen));
            }
        }
    }
    Ok(created_files.split_off(1))
}

fn report_error(error: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {error}", CliMessage::Error.text(screen.lang)));
    exit
}

/// Reads a saved session and rewrites its manifest paths relative to `file`.
///
/// Errors: the exit code, after printing the error.
fn scenario_from_session(
    session: &str,
    file: &str,
    screen: &mut CliScreen,
) -> Result<String, CliExit> {
    let lang = screen.lang;
    if file.split('/').any(|part| part == "..") {
        return Err(report_error(CliMessage::NoFolderAbove.text(lang), CliExit::Usage, screen));
    }
    let saved = crate::cli::read_text_file::read(session).ok();
    let supported = crate::cli::output::newer_format_files::check_session_version(
        session,
        saved.as_deref().unwrap_or_default().as_bytes(),
    );
    supported.map_err(|error| error.report(screen))?;
    let text =
        saved.and_then(|text| relocate(&crate::runner::session_as_scenario(&text), session, file));
    text.ok_or_else(|| {
        report_error(&CliMessage::NoSession.fill(lang, &[("file", session)]), CliExit::Io, screen)
    })
}

/// Returns the text of a built-in scenario and the files that it reads, keyed by relative path.
/// Their notes and comments are in the language of `screen`.
///
/// Errors: the exit code, after printing the error.
fn read_builtin_scenario(
    name: &str,
    screen: &mut CliScreen,
) -> Result<(String, OrderedMap<String, String>), CliExit> {
    let Some(path) = built_in_path(name) else {
        let text = if Path::new(name).exists() {
            CliMessage::NotBuiltInScenario.fill(screen.lang, &[("file", name)])
        } else {
            not_found_error(name, screen.lang).0
        };
        return Err(report_error(&text, CliExit::Io, screen));
    };
    let loaded = load(&[path.as_str()], &Overrides::default(), &embedded_assets::EmbeddedSources);
    let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let mut siblings = OrderedMap::new();
    for file in loaded.files.iter() {
        // The copies that `many` expands have names such as `app.yaml {n}=1`.
        let source = file.name.split(" {").next().unwrap_or_default();
        // A scenario in a subfolder may use the shared manifests above it. Its copy gets them beside it.
        let name = source.strip_prefix(folder).or(source.strip_prefix("scenarios"));
        if let Some(name) = name.map(|name| name.trim_start_matches('/'))
            && atomic_write::is_contained_path(name)
            && let Some(text) = embedded_assets::text(source)
        {
            let text = text.replace("\"../manifests/", "\"manifests/");
            siblings.insert(name.to_owned(), translation::translate_file(name, &text, screen.lang));
        }
    }

    let scenario = path.strip_prefix(folder).unwrap_or(&path).trim_start_matches('/');
    Ok((siblings.remove(scenario).unwrap_or_default(), siblings))
}

/// Selects the node to drain: the first worker, or the first control plane node if there are no workers. A
/// single-node cluster is not drained, because its pods could not be rescheduled.
fn node_to_drain(cluster: &ClusterPlan) -> Option<&str> {
    let workers = cluster.nodes.iter().map(|node| node.name.as_str());
    let planes = cluster.control_plane.iter().filter(|node| node.registers);
    let mut nodes = workers.chain(planes.map(|node| node.name.as_str()));
    nodes.next().filter(|_| nodes.next().is_some())
}

/// Generates a scenario that starts from a cluster dump, drains a node, and expects the cluster to stay
/// healthy.
///
/// Errors: the exit code, after printing the error.
fn scenario_from_dump(dump: &str, file: &str, screen: &mut CliScreen) -> Result<String, CliExit> {
    let prepared = load_inputs(&[dump.to_owned()], &Overrides::default(), false, screen)?;
    let names: Vec<&str> = prepared.names.iter().map(String::as_str).collect();
    let first = node_to_drain(&prepared.plan.cluster);
    let drain = |name: &str| format!("(at: \"1m\", do: drain({name:?}))");
    let text = (!prepared.plan.cluster.dumps.is_empty())
        .then(|| scenario_source(&names, &prepared.overrides, &prepared.plan, &prepared.sources))
        .flatten()
        .and_then(|scenario| match first {
            Some(node) => append_list_entry(&scenario.text, "steps", &drain(node)),
            None => Some(scenario.text),
        })
        .and_then(|text| with_field(&text, &["until"], "\"20m\""))
        .and_then(|text| relocate(&text, "dump.ron", file));
    text.ok_or_else(|| {
        let text = CliMessage::NoDump.fill(screen.lang, &[("file", dump)]);
        screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
        CliExit::Invalid
    })
}
