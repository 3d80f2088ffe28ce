//! `prova run`: runs a scenario or manifests and gives the verdict.

#![expect(
    clippy::disallowed_types,
    reason = "how long a run took in real time is of interest to people"
)]

use std::io::{ErrorKind, Write as _};
use std::time::Instant;

use crate::kernel::SimTime;
use crate::kernel::Span;
use crate::lab::Run;
use crate::texts::Key as _;
use crate::texts::cli::Talk;

use crate::cli::exit::Exit;
use crate::cli::options::RunArgs;
use crate::cli::output::console::Screen;
use crate::cli::output::io_errors::reason;
use crate::cli::output::narrate::Narrator;
use crate::cli::output::recording::Writer;
use crate::cli::playback::{Reader, play};
use crate::cli::prepare::{Prepared, begin, load_given};
use crate::cli::{
    number_format, output::destination, output::junit, output::report, output::verdict,
};

/// Plays, tells, judges.
pub(in crate::cli) fn run(wishes: &RunArgs, screen: &mut Screen) -> Exit {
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
    let mut file = destination::open_junit(name, wishes, screen)?;
    let loaded = load(wishes, screen);
    if let Ok(staged) = &loaded {
        destination::check_junit_is_no_input(name, staged.shelf.read_so_far().keys(), screen)?;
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
    let mut writers = destination::open_all(wishes, staged, run.sim().seed(), screen)?;
    let started = Instant::now();
    tell(staged, &mut run, wishes, &mut writers, screen);
    let end = run.report();
    if wishes.json {
        let value = report::to_json(staged, &run, &end, screen.lang);
        screen.line(&value.to_string());
    } else if !screen.closed() {
        verdict::closing(staged, &run, &end, screen);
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
    let exit = report::exit_of(&end.verdict);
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
        verdict::opening(staged, run.sim().seed(), screen);
    }
    let mut readers: Vec<&mut dyn Reader> = Vec::new();
    for (_, writer) in writers.iter_mut() {
        readers.push(writer);
    }
    if story {
        let mut narrator = Narrator::new(screen, &staged.plan);
        readers.push(&mut narrator);
        play(run, None, &mut readers);
        narrator.finish();
    } else {
        play(run, None, &mut readers);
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
