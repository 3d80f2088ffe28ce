//! The narrator: prints the facts of a run as a human-readable timeline.
//!
//! Without `--verbose`, routine facts are aggregated (three pods of a Deployment that become ready together
//! are one line) and redundant ones are omitted. With it, every fact gets a line.
//!
//! | File | Contents |
//! |---|---|
//! | `ordered_line_buffer` | keeps lines in time order while some are incomplete |
//! | `aggregate_facts` | selects and groups the facts to report |
//! | `fact_group_summaries` | groups of facts and their summary lines |
//! | `pod_tracking` | the tracked state of pods |
//! | `fold_repeats` | collapses the same change to many objects |
//! | `lost_requests` | episodes of lost requests |

mod aggregate_facts;
mod fact_group_summaries;
mod fold_repeats;
mod lost_requests;
mod ordered_line_buffer;
mod pod_tracking;

use crate::kernel::SimTime;
use crate::lab::{Checkpoint, Run};
use crate::narration::LineSeverity;
use crate::narration::client_names::process_name;
use crate::narration::fact_sentence::format_fact;
use crate::narration::shorten_messages::truncate_lines;
use crate::observe::{FactId, FactKind, Observation, describe_fact};
use crate::scenario::Plan;
use crate::wire::Note;

use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::run_playback_loop::RunReader;

use aggregate_facts::FactAggregator;
use ordered_line_buffer::{NarrationLine, OrderedLineBuffer};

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
    buffer: OrderedLineBuffer,
    aggregator: FactAggregator,
}

impl<'s> Narrator<'s> {
    pub(crate) fn new(screen: &'s mut CliScreen, plan: &Plan) -> Self {
        let aggregator = FactAggregator::new(screen.lang, plan);
        Narrator { screen, buffer: OrderedLineBuffer::default(), aggregator }
    }

    /// Closes all open groups and prints the remaining lines.
    pub(crate) fn finish(&mut self) {
        self.aggregator.flush_expired(&mut self.buffer, SimTime::MAX);
        self.print_finished_lines();
    }

    fn print_finished_lines(&mut self) {
        for mut line in self.buffer.take_finished() {
            if !self.screen.options.verbose {
                line.text = truncate_lines(&line.text);
            }
            print_line(self.screen, &line);
        }
    }
}

impl RunReader for Narrator<'_> {
    fn on_fact(&mut self, id: FactId, observation: &Observation) {
        let Some(fact) = observation.facts.get(id) else { return };
        let is_proxy_rules = matches!(&fact.what, FactKind::Noted(Note::Rules { .. }));
        if is_proxy_rules && self.aggregator.is_large_cluster() && !self.screen.options.verbose {
            return;
        }
        for fields in describe_fact(fact, &observation.directory) {
            if self.screen.options.verbose {
                if crate::dashboard::notable_facts::is_unchanged(&fields) {
                    continue;
                }
                let (tone, text) = format_fact(&fields, self.screen.lang);
                let text = match &fact.what {
                    // Omit the actor: it is the first process to apply the change, not the one that
                    // requested it.
                    FactKind::Changed(_) => text,
                    FactKind::Noted(_) => {
                        let name = observation.directory.name(fact.actor);
                        format!("{}: {text}", process_name(self.screen.lang, &name))
                    }
                };
                self.buffer.push(NarrationLine { at: fact.at, tone, text, note: String::new() });
            } else {
                self.aggregator.flush_expired(&mut self.buffer, fact.at);
                self.aggregator.add_fact(&mut self.buffer, fact.at, &fields, observation);
            }
        }
    }

    fn on_checkpoint(&mut self, run: &Run, _checkpoint: &Checkpoint) {
        self.aggregator.flush_expired(&mut self.buffer, run.now());
        self.aggregator.forget_old_events(run.now());
        self.print_finished_lines();
        self.screen.flush();
    }

    fn is_done(&self) -> bool {
        self.screen.is_closed()
    }
}

/// Prints a timeline entry: timestamp, symbol, text, and a note below.
pub(crate) fn print_line(screen: &mut CliScreen, line: &NarrationLine) {
    let lang = screen.lang;
    if screen.options.plain {
        let at = number_format::format_timestamp(lang, line.at);
        screen.write_line(&format!("{at} {}: {}", line.tone.word(lang), line.text));
        if !line.note.is_empty() {
            screen.write_line(&format!("  {}", line.note));
        }
        return;
    }
    let stamp = screen.styled(&number_format::log_prefix(lang, line.at), CliTextStyle::Dim);
    let sign = screen.styled(line.tone.sign(), tone_style(line.tone));
    let head = format!("{stamp} {sign} ");
    let indent = number_format::log_prefix(lang, line.at).chars().count() + 3;
    screen.write_wrapped(&head, &line.text, tone_style(line.tone), indent);
    if !line.note.is_empty() {
        screen.write_wrapped(&" ".repeat(indent), &line.note, CliTextStyle::Dim, indent);
    }
}
