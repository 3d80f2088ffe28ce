//! Shows on a terminal that loading or a long run is advancing.
//!
//! The line appears only after a delay and is erased afterwards, so a short command writes nothing.

use std::io::IsTerminal as _;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::console::Screen;
use crate::cli::number_format;
use crate::kernel::SimTime;
use crate::texts::cli::Talk;
use crate::texts::{Key as _, Lang};

/// Work that ends sooner shows nothing.
const DELAY: Duration = Duration::from_millis(700);
/// The time between two drawings.
const TICK: Duration = Duration::from_millis(150);

/// A line on stderr, until this is dropped.
#[derive(Debug)]
pub(in crate::cli) struct Progress {
    lang: Lang,
    /// What the line shows.
    pub(in crate::cli) line: Line,
    /// The thread that draws, and the channel whose closing ends it.
    painter: Option<(Sender<()>, JoinHandle<()>)>,
}

/// The means to update the line; without a terminal it does nothing.
#[derive(Clone, Debug, Default)]
pub(in crate::cli) struct Line(Option<ProgressBar>);

impl Progress {
    /// Begins work that `what` names.
    pub(in crate::cli) fn begin(what: Talk, screen: &mut Screen) -> Progress {
        // A program behind a pipe writes to the same terminal, and nobody could erase the line first.
        let is_seen = std::io::stderr().is_terminal() && std::io::stdout().is_terminal();
        if !is_seen || screen.is_json || screen.look.quiet || screen.look.plain {
            return Progress { lang: screen.lang, line: Line::default(), painter: None };
        }
        screen.flush();
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::hidden());
        set_template(&bar, "{spinner} {wide_msg}");
        bar.set_message(what.text(screen.lang));
        let ((stop, stopped), drawn) = (mpsc::channel(), bar.clone());
        let thread = std::thread::Builder::new().spawn(move || {
            let goes_on = |time| stopped.recv_timeout(time) == Err(RecvTimeoutError::Timeout);
            if goes_on(DELAY) {
                drawn.set_draw_target(ProgressDrawTarget::stderr());
                while goes_on(TICK) {
                    drawn.tick();
                }
            }
        });
        screen.progress = Line(Some(bar));
        Progress {
            lang: screen.lang,
            line: screen.progress.clone(),
            painter: thread.ok().map(|it| (stop, it)),
        }
    }

    /// Shows how far virtual time has come.
    pub(in crate::cli) fn show_time(&self, now: SimTime, end: SimTime) {
        let Some(bar) = &self.line.0 else { return };
        self.line.show(now.as_nanos(), end.as_nanos());
        let [now, end] = [now, end].map(|time| number_format::moment(self.lang, time));
        bar.set_message(Talk::PlayedUntil.fill(self.lang, &[("now", now), ("end", end)]));
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.painter.take() {
            drop(stop);
            let _ = thread.join();
        }
        if let Some(bar) = &self.line.0 {
            bar.finish_and_clear();
        }
    }
}

impl Line {
    /// Shows which part of the work is done.
    pub(in crate::cli) fn show(&self, done: u64, total: u64) {
        let Some(bar) = &self.0 else { return };
        if bar.length().is_none() {
            set_template(bar, "{spinner} [{bar:20}] {wide_msg}");
        }
        if bar.length() != Some(total) {
            bar.set_length(total);
        }
        bar.set_position(done);
    }

    /// Writes something else while the line is out of the way; `write` learns whether the line may
    /// be drawn again, so that nothing must stay in a buffer.
    pub(in crate::cli) fn aside<T>(&self, write: impl FnOnce(bool) -> T) -> T {
        match self.0.as_ref().filter(|bar| !bar.is_finished()) {
            Some(bar) => bar.suspend(|| write(true)),
            None => write(false),
        }
    }
}

fn set_template(bar: &ProgressBar, template: &str) {
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style.tick_chars("|/-\\ ").progress_chars("=> "));
    }
}
