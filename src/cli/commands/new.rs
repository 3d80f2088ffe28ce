//! `prova new`: creates a scenario from a commented template, a built-in scenario with its
//! manifests, the last session, or a cluster dump.

use std::io::ErrorKind;
use std::path::Path;

use clap::ArgMatches;

use crate::course::embedded_assets;
use crate::kernel::OrderedMap;
use crate::scenario::insert_source_entry::{moved, with_entry, with_field};
use crate::scenario::load::load;
use crate::scenario::normalize_windows_paths::portable;
use crate::scenario::plan::ClusterPlan;
use crate::scenario::source_from_arguments::written;
use crate::scenario::{Overrides, template};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};
use crate::texts::output_files::Output;

use super::Verb;
use crate::cli::clap_command_tree::{flag, option, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::{not_found, short, wrong_ending};
use crate::cli::output::atomic_write;
use crate::cli::output::console::Screen;
use crate::cli::output::file_error::trouble;
use crate::cli::run_setup::load_given;
use crate::cli::shared_options;
use crate::cli::tui::session_files::{self, SESSION};

pub(super) const VERB: Verb = Verb { name: "new", alias: "yeni", define, run };

/// The arguments of `new`.
struct NewArgs {
    /// The file to write.
    file: String,
    /// Copy this built-in scenario.
    from: Option<String>,
    /// Copy the last session.
    from_session: bool,
    /// Convert this cluster dump.
    from_cluster: Option<String>,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Help::New, "DOSYA")
        .arg(positional(lang, "file", "DOSYA", Help::NewFile).required(true))
        .arg(
            option(lang, ("from", "senaryodan"), "node-failure", Help::FromScenario)
                .conflicts_with_all(["from-session", "from-cluster"]),
        )
        .arg(flag(lang, "from-session", Some("oturumdan"), Help::FromSession))
        .arg(
            option(lang, ("from-cluster", "kumeden"), "DOSYA", Help::FromCluster)
                .conflicts_with("from-session"),
        )
}

/// Writes a scenario; a file that is there is never written over.
fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let args = NewArgs {
        file: shared_options::text(matches, "file").unwrap_or_default(),
        from: shared_options::text(matches, "from"),
        from_session: matches.get_flag("from-session"),
        from_cluster: shared_options::text(matches, "from-cluster"),
    };
    create(&args, screen).err().unwrap_or(Exit::Fine)
}

fn create(wishes: &NewArgs, screen: &mut Screen) -> Result<(), Exit> {
    let file = portable(&wishes.file);
    let (lang, file) = (screen.lang, file.as_str());
    if let Some(why) = wrong_ending(file, lang) {
        return Err(refused(&why, Exit::Usage, screen));
    }
    let last = wishes.from_session.then(|| SESSION.to_owned());
    let session = last.or_else(|| session_files::named(wishes.from.as_deref()?));
    let (text, beside) = if let Some(session) = &session {
        (of_session(session, file, screen)?, OrderedMap::new())
    } else if let Some(name) = &wishes.from {
        copied(name, screen)?
    } else if let Some(dump) = &wishes.from_cluster {
        (of_cluster(dump, file, screen)?, OrderedMap::new())
    } else {
        (template(lang).to_owned(), OrderedMap::new())
    };
    let manifests = write_all(file, &text, &beside, screen)?;
    for name in std::iter::once(file).chain(manifests.iter().map(String::as_str)) {
        screen.line(&Talk::Wrote.fill(lang, &[("file", name)]));
    }
    // A name that begins with a dash would be taken for an option.
    let argument = if file.starts_with('-') { format!("./{file}") } else { file.to_owned() };
    screen.talk(&Talk::RunIt.fill(lang, &[("file", argument)]));
    if let Some((_, former)) = session_files::former().pop().filter(|_| wishes.from_session) {
        screen.talk(&Output::FormerSession.fill(lang, &[("file", former)]));
    }
    Ok(())
}

/// Writes a scenario and the manifests beside it, all or none; gives the names of the manifests.
///
/// Errors: the exit code, after the reason was shown.
fn write_all(
    file: &str,
    text: &str,
    beside: &OrderedMap<String, String>,
    screen: &mut Screen,
) -> Result<Vec<String>, Exit> {
    let lang = screen.lang;
    let folder = file.rsplit_once('/').map(|(folder, _)| format!("{folder}/")).unwrap_or_default();
    let manifests = beside.iter().map(|(name, text)| (format!("{folder}{name}"), text.as_str()));
    let all: Vec<(String, &str)> = [(file.to_owned(), text)].into_iter().chain(manifests).collect();
    let folders = all.iter().flat_map(|(name, _)| Path::new(name).ancestors().skip(1));
    let mut new_folders: Vec<&Path> = folders.filter(|it| !atomic_write::is_taken(it)).collect();
    let mut written = Vec::new();
    for (name, text) in &all {
        match session_files::create(Path::new(name), text.as_bytes()) {
            Ok(()) => written.push(name.clone()),
            Err(why) if why.kind() == ErrorKind::AlreadyExists && name == file => {
                let text = Talk::FileThere.fill(lang, &[("file", file)]);
                return Err(refused(&text, Exit::Files, screen));
            }
            // The reader's own copy stays; so does one of an earlier scenario.
            Err(why) if why.kind() == ErrorKind::AlreadyExists => {
                screen.talk(&Talk::StaysAsItIs.fill(lang, &[("file", name)]));
            }
            Err(why) => {
                // What is left would block the next try.
                for name in &written {
                    let _ = std::fs::remove_file(name);
                }
                new_folders.sort_unstable();
                for folder in new_folders.iter().rev() {
                    let _ = std::fs::remove_dir(folder);
                }
                return Err(trouble(name)(why).told(screen));
            }
        }
    }
    Ok(written.split_off(1))
}

fn refused(why: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {why}", Talk::Error.text(screen.lang)));
    exit
}

/// A kept session, with its manifests named as `file` sees them.
///
/// Errors: the exit code, after the reason was shown.
fn of_session(session: &str, file: &str, screen: &mut Screen) -> Result<String, Exit> {
    let lang = screen.lang;
    if file.split('/').any(|part| part == "..") {
        return Err(refused(Talk::NoFolderAbove.text(lang), Exit::Usage, screen));
    }
    let kept = crate::cli::read_text_file::read(session).ok();
    let later = crate::cli::output::newer_format_files::refuse_session(
        session,
        kept.as_deref().unwrap_or_default().as_bytes(),
    );
    later.map_err(|it| it.told(screen))?;
    let text = kept.and_then(|text| moved(&text, session, file));
    text.ok_or_else(|| {
        refused(&Talk::NoSession.fill(lang, &[("file", session)]), Exit::Files, screen)
    })
}

/// The text of a built-in scenario, and the files that it reads, by their paths beside it.
///
/// Errors: the exit code, after the reason was shown.
fn copied(name: &str, screen: &mut Screen) -> Result<(String, OrderedMap<String, String>), Exit> {
    let Some(path) = short(name) else {
        let text = not_found(name, screen.lang).0;
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        return Err(Exit::Files);
    };
    let loaded = load(&[path.as_str()], &Overrides::default(), &embedded_assets::Shelf);
    let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let beside = loaded.files.iter().filter_map(|file| {
        let name = file.name.strip_prefix(folder)?.trim_start_matches('/');
        let text =
            embedded_assets::text(&file.name).filter(|_| atomic_write::stays_inside(name))?;
        Some((name.to_owned(), text.to_owned()))
    });
    let mut beside: OrderedMap<String, String> = beside.collect();
    let own = path.strip_prefix(folder).unwrap_or(&path).trim_start_matches('/');
    Ok((beside.remove(own).unwrap_or_default(), beside))
}

/// The first worker, or else the first control plane node. The only node of a cluster is not drained: its pods
/// would have nowhere to go.
fn node_to_drain(cluster: &ClusterPlan) -> Option<&str> {
    let workers = cluster.nodes.iter().map(|node| node.name.as_str());
    let planes = cluster.control_plane.iter().filter(|node| node.registers);
    let mut nodes = workers.chain(planes.map(|node| node.name.as_str()));
    nodes.next().filter(|_| nodes.next().is_some())
}

/// A scenario that begins with a dumped cluster, expects that all stays well, and drains a node.
///
/// Errors: the exit code, after the reason was shown.
fn of_cluster(dump: &str, file: &str, screen: &mut Screen) -> Result<String, Exit> {
    let staged = load_given(&[dump.to_owned()], &Overrides::default(), false, screen)?;
    let names: Vec<&str> = staged.names.iter().map(String::as_str).collect();
    let first = node_to_drain(&staged.plan.cluster);
    let drain = |name: &str| format!("(at: \"1m\", do: drain({name:?}))");
    let text = (!staged.plan.cluster.dumps.is_empty())
        .then(|| written(&names, &staged.overrides, &staged.plan, &staged.shelf))
        .flatten()
        .and_then(|written| match first {
            Some(node) => with_entry(&written.text, "steps", &drain(node)),
            None => Some(written.text),
        })
        .and_then(|text| with_field(&text, &["until"], "\"20m\""))
        .and_then(|text| moved(&text, "dump.ron", file));
    text.ok_or_else(|| {
        let text = Talk::NoDump.fill(screen.lang, &[("file", dump)]);
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        Exit::Invalid
    })
}
