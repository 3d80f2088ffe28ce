//! Prints the story of a run. With `--verbose`, every fact (recorded simulation event) gets a line instead.

use crate::narration::LineSeverity;
use crate::narration::client_names::process_name;
use crate::narration::fact_sentence::format_fact;
use crate::narration::story::{Highlight, Story, column_width};
use crate::observe::{Fact, FactId, FactKind, Observation};
use crate::runner::{Checkpoint, Run};
use crate::scenario::Plan;

use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::run_playback_loop::RunReader;

fn tone_style(tone: LineSeverity) -> CliTextStyle {
    match tone {
        LineSeverity::Good | LineSeverity::Lead => CliTextStyle::Good,
        LineSeverity::Neutral => CliTextStyle::Plain,
        LineSeverity::Faint => CliTextStyle::Dim,
        LineSeverity::Warning => CliTextStyle::Warning,
        LineSeverity::Bad => CliTextStyle::Bad,
        LineSeverity::Act | LineSeverity::Mark => CliTextStyle::Bold,
    }
}

/// Prints the timeline of a run.
pub(crate) struct Narrator<'s> {
    screen: &'s mut CliScreen,
    story: Story,
    time_columns: usize,
}

impl<'s> Narrator<'s> {
    pub(crate) fn new(screen: &'s mut CliScreen, plan: &Plan) -> Self {
        let mut story = Story::new(screen.lang, plan);
        if screen.hides_answers {
            story.hide_causes();
        }
        Narrator { story, screen, time_columns: column_width(plan.until) }
    }

    /// Prints the remaining lines. Returns the time and subject to suggest for `prova explain`.
    pub(crate) fn finish(mut self, run: &Run) -> Option<Highlight> {
        self.print_story(run, true);
        self.story.highlight()
    }

    fn print_story(&mut self, run: &Run, is_end: bool) {
        if self.screen.options.verbose {
            return;
        }
        for entry in self.story.take_entries(run, is_end) {
            let stamp = format!("{:>width$}", entry.time, width = self.time_columns);
            let indent = self.print_line(&stamp, entry.tone, &entry.text);
            for detail in &entry.details {
                self.screen.write_wrapped(&" ".repeat(indent), detail, CliTextStyle::Dim, indent);
            }
        }
    }

    fn print_fact(&mut self, fact: &Fact, observation: &Observation) {
        let lang = self.screen.lang;
        for fields in observation.describe(fact) {
            if crate::dashboard::notable_facts::is_unchanged(&fields) {
                continue;
            }
            let (tone, text) = format_fact(&fields, lang);
            let text = match &fact.what {
                // Do not name the process that recorded the change. It is only the first process to apply the
                // change, not the one that requested it.
                FactKind::Changed(_) => text,
                FactKind::Noted(_) => {
                    let name = observation.directory.name(fact.actor);
                    format!("{}: {text}", process_name(lang, &name))
                }
            };
            let format = if self.screen.options.plain {
                number_format::format_timestamp
            } else {
                number_format::log_prefix
            };
            self.print_line(&format(lang, fact.at), tone, &text);
        }
    }

    /// Prints a time, a symbol and a text. Returns the indent for the lines below it.
    fn print_line(&mut self, stamp: &str, tone: LineSeverity, text: &str) -> usize {
        let screen = &mut *self.screen;
        if screen.options.plain {
            screen.write_line(&format!(
                "{} {}: {text}",
                stamp.trim_start(),
                tone.word(screen.lang)
            ));
            return 2;
        }
        let sign = screen.styled(tone.sign(), tone_style(tone));
        let head = format!("{} {sign} ", screen.styled(stamp, CliTextStyle::Dim));
        let indent = stamp.chars().count() + 3;
        screen.write_wrapped(&head, text, tone_style(tone), indent);
        indent
    }
}

impl RunReader for Narrator<'_> {
    fn on_fact(&mut self, id: FactId, observation: &Observation) {
        let Some(fact) = observation.facts.get(id) else { return };
        if self.screen.options.verbose {
            self.print_fact(fact, observation);
        } else {
            self.story.add_fact(id, fact, observation);
        }
    }

    fn on_checkpoint(&mut self, run: &Run, _checkpoint: &Checkpoint) {
        self.print_story(run, false);
        self.screen.flush();
    }

    fn is_done(&self) -> bool {
        self.screen.is_closed()
    }
}
