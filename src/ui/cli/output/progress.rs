//! A terminal progress indicator for loading and long runs.
//!
//! The line appears only after a delay and is erased afterwards, so a short command writes nothing.

use std::io::IsTerminal as _;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::console::CliScreen;
use crate::cli::number_format;
use crate::kernel::SimTime;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::{Key, Lang};

/// The delay before the progress line appears.
const DELAY: Duration = Duration::from_millis(700);
/// The redraw interval.
const TICK: Duration = Duration::from_millis(150);

/// A progress line on stderr, which is cleared on drop.
#[derive(Debug)]
pub(crate) struct ProgressIndicator {
    lang: Lang,
    pub(crate) line: ProgressLine,
    /// The drawing thread, which stops when the sender is dropped.
    draw_thread: Option<(Sender<()>, JoinHandle<()>)>,
}

/// A handle for updating the progress line. It does nothing without a terminal.
#[derive(Clone, Debug, Default)]
pub(crate) struct ProgressLine(Option<ProgressBar>);

impl ProgressIndicator {
    /// Starts showing progress with this label.
    pub(crate) fn start(label: impl Key, screen: &mut CliScreen) -> ProgressIndicator {
        // A program that reads our piped stdout may write to the same terminal without clearing the line.
        let is_visible = std::io::stderr().is_terminal() && std::io::stdout().is_terminal();
        if !is_visible || screen.is_json || screen.options.quiet || screen.options.plain {
            return ProgressIndicator {
                lang: screen.lang,
                line: ProgressLine::default(),
                draw_thread: None,
            };
        }
        screen.flush();
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::hidden());
        set_template(&bar, "{spinner} {wide_msg}");
        bar.set_message(label.text(screen.lang));
        let ((stop, stopped), thread_bar) = (mpsc::channel(), bar.clone());
        let thread = std::thread::Builder::new().spawn(move || {
            let keep_running = |time| stopped.recv_timeout(time) == Err(RecvTimeoutError::Timeout);
            if keep_running(DELAY) {
                thread_bar.set_draw_target(ProgressDrawTarget::stderr());
                while keep_running(TICK) {
                    thread_bar.tick();
                }
            }
        });
        screen.progress = ProgressLine(Some(bar));
        ProgressIndicator {
            lang: screen.lang,
            line: screen.progress.clone(),
            draw_thread: thread.ok().map(|handle| (stop, handle)),
        }
    }

    /// Shows the progress of simulated time.
    pub(crate) fn show_time(&self, now: SimTime, end: SimTime) {
        let Some(bar) = &self.line.0 else { return };
        self.line.set_progress(now.as_nanos(), end.as_nanos());
        let [now, end] = [now, end].map(|time| number_format::format_timestamp(self.lang, time));
        bar.set_message(CliMessage::RunProgress.fill(self.lang, &[("now", now), ("end", end)]));
    }
}

impl Drop for ProgressIndicator {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.draw_thread.take() {
            drop(stop);
            let _ = thread.join();
        }
        if let Some(bar) = &self.line.0 {
            bar.finish_and_clear();
        }
    }
}

impl ProgressLine {
    pub(crate) fn set_progress(&self, done: u64, total: u64) {
        let Some(bar) = &self.0 else { return };
        if bar.length().is_none() {
            set_template(bar, "{spinner} [{bar:20}] {wide_msg}");
        }
        if bar.length() != Some(total) {
            bar.set_length(total);
        }
        bar.set_position(done);
    }

    /// Hides the line while `write` runs. The argument is true if the line will be redrawn, so `write` must
    /// flush.
    pub(crate) fn suspend<T>(&self, write: impl FnOnce(bool) -> T) -> T {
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
