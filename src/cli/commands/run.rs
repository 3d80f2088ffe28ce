//! `prova run`: runs a scenario or manifests and gives the verdict.

#![expect(
    clippy::disallowed_types,
    reason = "how long a run took in real time is of interest to people"
)]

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
use crate::cli::{number_format, output::destination, output::report, output::verdict};

/// Plays, tells, judges.
pub(in crate::cli) fn run(wishes: &RunArgs, screen: &mut Screen) -> Exit {
    let staged = match load_given(&wishes.files, &wishes.overrides, wishes.json, screen) {
        Ok(staged) => staged,
        Err(exit) => return exit,
    };
    let mut run = match begin(&staged, screen) {
        Ok(run) => run,
        Err(exit) => return exit,
    };
    let mut writers = match destination::open_all(wishes, &staged, run.sim().seed(), screen) {
        Ok(writers) => writers,
        Err(exit) => return exit,
    };
    let started = Instant::now();
    tell(&staged, &mut run, wishes, &mut writers, screen);
    let end = run.report();
    if wishes.json {
        let value = report::to_json(&staged, &run, &end, screen.lang);
        screen.line(&value.to_string());
    } else if !screen.closed() {
        verdict::closing(&staged, &run, &end, screen);
    }
    for (path, writer) in writers {
        if let Err(why) = writer.close() {
            return unwritable(&path, &why, screen);
        }
        screen.talk(&Talk::Wrote.fill(screen.lang, &[("file", path)]));
    }
    took(
        &run,
        Span::nanos(u64::try_from(started.elapsed().as_nanos()).unwrap_or(u64::MAX)),
        screen,
    );
    let exit = report::exit_of(&end.verdict);
    // The process ends: the system takes all memory back at once, while freeing millions of objects
    // one by one takes seconds.
    std::mem::forget(run);
    exit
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
