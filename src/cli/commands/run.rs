//! `prova run`: runs a scenario or manifests and gives the verdict.

#![expect(
    clippy::disallowed_types,
    reason = "how long a run took in real time is of interest to people"
)]

use std::io::{ErrorKind, Write as _};
use std::time::Instant;

use clap::{Arg, ArgMatches};

use crate::kernel::SimTime;
use crate::kernel::Span;
use crate::lab::Run;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};
use crate::texts::minor_commands::Commands;

use super::Verb;
use crate::cli::clap_command_tree::{flag, option, place, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::Screen;
use crate::cli::output::io_error_messages::reason;
use crate::cli::output::progress::Progress;
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::narrate::Narrator;
use crate::cli::reports::output_files::RunArgs;
use crate::cli::reports::recording_format::Writer;
use crate::cli::reports::{junit, output_files, print_verdict, run_summary};
use crate::cli::run_playback_loop::{ForgetFacts, Reader, play};
use crate::cli::run_setup::{begin, load_given};
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "run", alias: "calistir", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let junit = Arg::new("junit").long("junit").value_name(place(lang, "DOSYA"));
    sub(lang, names, Help::Run, "DOSYA…")
        .arg(positional(lang, "files", "DOSYA", Help::Files).num_args(1..))
        .arg(shared_options::kustomize_arg(lang))
        .args(shared_options::override_args(lang))
        .arg(option(lang, ("trace", "iz"), "DOSYA", Help::Trace))
        .arg(option(lang, ("record", "kayit"), "DOSYA", Help::Record))
        .arg(junit.help(Commands::Junit.text(lang)))
        .arg(flag(lang, "json", None, Help::Json))
}

fn parse(matches: &ArgMatches) -> RunArgs {
    RunArgs {
        files: shared_options::files_or_default(matches),
        overrides: shared_options::overrides(matches),
        trace: shared_options::text(matches, "trace"),
        record: shared_options::text(matches, "record"),
        junit: shared_options::text(matches, "junit"),
        json: shared_options::is_set(matches, "json"),
    }
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let wishes = &parse(matches);
    let ended = match &wishes.junit {
        Some(name) => with_junit(name, wishes, screen),
        None => load(wishes, screen)
            .and_then(|staged| judge(&staged, wishes, screen))
            .map(|(exit, _)| exit),
    };
    ended.unwrap_or_else(|exit| exit)
}

fn load(wishes: &RunArgs, screen: &mut Screen) -> Result<Prepared, Exit> {
    load_given(&wishes.files, &wishes.overrides, wishes.json, screen)
}

/// Writes the report even if there is no verdict, so that CI never reads that of an earlier run.
fn with_junit(name: &str, wishes: &RunArgs, screen: &mut Screen) -> Result<Exit, Exit> {
    let mut file = output_files::open_junit(name, wishes, screen)?;
    let loaded = load(wishes, screen);
    if let Ok(staged) = &loaded {
        output_files::check_junit_is_no_input(name, staged.shelf.read_so_far().keys(), screen)?;
    }
    let (exit, xml) = loaded
        .and_then(|staged| judge(&staged, wishes, screen))
        .unwrap_or_else(|exit| (exit, None));
    let xml = xml.unwrap_or_else(|| junit::of_error(&wishes.files, exit, &screen.errors));
    match file.write_all(xml.as_bytes()).and_then(|()| file.commit()) {
        Ok(()) => screen.talk(&Talk::Wrote.fill(screen.lang, &[("file", name)])),
        // A reader that goes away is no error.
        Err(why) if why.kind() == ErrorKind::BrokenPipe => {}
        Err(why) => return Err(unwritable(name, &why, screen)),
    }
    Ok(exit)
}

/// Runs the plan; gives the exit code of the verdict, and the JUnit report if one is wanted.
///
/// Errors: the exit code, after the reason was shown.
fn judge(
    staged: &Prepared,
    wishes: &RunArgs,
    screen: &mut Screen,
) -> Result<(Exit, Option<String>), Exit> {
    let mut run = begin(staged, screen)?;
    run.skip_inspection();
    let mut writers = output_files::open_all(wishes, staged, run.sim().seed(), screen)?;
    // Only the header of a recording needs the texts, and a dump is large.
    staged.shelf.release();
    let started = Instant::now();
    tell(staged, &mut run, wishes, &mut writers, screen);
    if run.lacks_facts() {
        // The same seed gives the same run, this time with the causes of the failure.
        run = begin(staged, screen)?;
        run.skip_inspection();
        play(&mut run, None, &mut [], &Progress::begin(Talk::Playing, screen));
    }
    let end = run.report();
    if wishes.json {
        let value = run_summary::to_json(staged, &run, &end, screen.lang);
        screen.line(&value.to_string());
    } else if !screen.closed() {
        print_verdict::closing(staged, &run, &end, screen);
    }
    for (path, writer) in writers {
        if let Err(why) = writer.close() {
            return Err(unwritable(&path, &why, screen));
        }
        screen.talk(&Talk::Wrote.fill(screen.lang, &[("file", path)]));
    }
    took(
        &run,
        Span::nanos(u64::try_from(started.elapsed().as_nanos()).unwrap_or(u64::MAX)),
        screen,
    );
    let exit = run_summary::exit_of(&end.verdict);
    let xml = wishes.junit.is_some().then(|| junit::of_run(staged, &run, &end, screen.lang));
    // The process ends: the system takes all memory back at once, while freeing millions of objects
    // one by one takes seconds.
    std::mem::forget(run);
    Ok((exit, xml))
}

/// Plays with the readers that were wished for.
fn tell(
    staged: &Prepared,
    run: &mut Run,
    wishes: &RunArgs,
    writers: &mut [(String, Writer)],
    screen: &mut Screen,
) {
    let story = !wishes.json && !screen.look.quiet;
    if story {
        print_verdict::opening(staged, run.sim().seed(), screen);
    }
    let mut forget = ForgetFacts;
    let mut readers: Vec<&mut dyn Reader> = Vec::new();
    if writers.is_empty() {
        readers.push(&mut forget);
    }
    for (_, writer) in writers.iter_mut() {
        readers.push(writer);
    }
    let progress = Progress::begin(Talk::Playing, screen);
    if story {
        let mut narrator = Narrator::new(screen, &staged.plan);
        readers.push(&mut narrator);
        play(run, None, &mut readers, &progress);
        narrator.finish();
    } else {
        play(run, None, &mut readers, &progress);
    }
    // The readers may have gone, but the exit code is the verdict on the whole run.
    if run.now() < staged.plan.until {
        run.play_until(staged.plan.until);
    }
}

fn took(run: &Run, real: Span, screen: &mut Screen) {
    let lang = screen.lang;
    let simulated = number_format::span(lang, run.now().since(SimTime::ZERO));
    let args = [("virtual", simulated), ("real", number_format::span(lang, real))];
    screen.talk(&Talk::Took.fill(lang, &args));
}

fn unwritable(path: &str, why: &std::io::Error, screen: &mut Screen) -> Exit {
    let args = [("file", path.to_owned()), ("reason", reason(why, screen.lang))];
    let text = Talk::FileUnwritable.fill(screen.lang, &args);
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    Exit::Files
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::commands::argument_parsing::read;

    fn parsed(line: &str) -> RunArgs {
        let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
        let read = read(&words, Lang::Tr).expect(line);
        assert_eq!(read.verb.name, "run");
        parse(&read.matches)
    }

    #[test]
    fn turkish_and_english_words_mean_the_same() {
        let english = parsed("prova run a.ron --seed 7 --until 3m --set x=1 --plain");
        let turkish = parsed("prova calistir a.ron --tohum 7 --bitis 3m --ayar x=1 --duz");
        assert_eq!(format!("{english:?}"), format!("{turkish:?}"));
        assert_eq!(english.overrides.seed, Some(7));
    }

    #[test]
    fn folders_for_kustomize_are_files_of_their_own() {
        let args = parsed("prova run a.yaml -k shop/prod --create-namespace");
        assert_eq!(args.files, ["a.yaml", "kustomize://shop/prod"]);
        assert!(args.overrides.namespaces);
    }

    #[test]
    fn no_command_plays_the_default_scenario() {
        assert_eq!(parsed("prova --plain").files, ["node-failure"]);
    }
}
