//! Prints a run as a chronological summary, called the story.
//!
//! Each outcome is one line, into which its expected consequences and its repeats are merged. With
//! `--verbose`, every fact (recorded simulation event) gets a line instead.
//!
//! | File | Contents |
//! |---|---|
//! | `story` | dispatches each recorded event to its handler; reports commands and faults |
//! | `timeline` `story_line` `times` | ordering and merging of lines; one summary line; rounded times |
//! | `start_up` | the start of a run |
//! | `workloads` `pods` | the outcome of a workload's change; pod failures and warnings |
//! | `nodes` | nodes and endpoints |
//! | `events` | Events, and the translation of their messages |
//! | `load_changes` `scaling_series` | changes in request rates; an autoscaler's decisions |
//! | `elections` | etcd leader elections |
//! | `lost_requests` | periods of lost requests |

mod elections;
mod events;
mod load_changes;
mod lost_requests;
mod nodes;
mod pods;
mod scaling_series;
mod start_up;
mod story;
mod story_line;
mod timeline;
mod times;
mod workloads;

use crate::api::{Kind, ObjectKey};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::narration::LineSeverity;
use crate::narration::client_names::process_name;
use crate::narration::explanation::{WaitKind, waits_before};
use crate::narration::fact_sentence::format_fact;
use crate::narration::shorten_messages::truncate_lines;
use crate::observe::{Fact, FactId, FactKind, Observation, describe_fact};
use crate::runner::{Checkpoint, Run};
use crate::scenario::Plan;
use crate::wire::Note;

use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::run_playback_loop::RunReader;

pub(super) use events::translate_status;
use story::Story;
use story_line::StoryLine;
pub(super) use story_line::list_names;

/// The shortest delay that is reported. Shorter delays are normal, because every pod waits a few seconds for
/// its image and its probes.
const MIN_WAIT: Span = Span::secs(5);
const MAX_WAITS: usize = 2;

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

/// A time and an object to pass to the `prova explain` command that is suggested at the end of the report.
pub(crate) type Highlight = (SimTime, (Kind, ObjectKey));

/// Prints the timeline of a run.
pub(crate) struct Narrator<'s> {
    screen: &'s mut CliScreen,
    story: Story,

    time_columns: usize,
    highlight: Option<Highlight>,
    /// The delays that have already been printed, each with the second in which it began.
    shown_waits: OrderedSet<(WaitKind, u64)>,
}

impl<'s> Narrator<'s> {
    pub(crate) fn new(screen: &'s mut CliScreen, plan: &Plan) -> Self {
        Narrator {
            story: Story::new(screen.lang, plan),
            screen,
            time_columns: times::column_width(plan.until),
            highlight: None,
            shown_waits: OrderedSet::new(),
        }
    }

    /// Prints the remaining lines. Returns the time and object to suggest for `prova explain`: those of the
    /// last line that showed a delay, or else of the last line about an object.
    pub(crate) fn finish(mut self, run: &Run) -> Option<Highlight> {
        self.print_story(run, true);
        self.highlight
    }

    fn print_story(&mut self, run: &Run, is_end: bool) {
        if self.screen.options.verbose {
            return;
        }
        let lang = self.screen.lang;
        for mut line in self.story.take_finished(run, is_end) {
            let StoryLine { from, to, tone, .. } = line;
            let time =
                times::format_range(lang, from.since(SimTime::ZERO), to.since(SimTime::ZERO));
            let stamp = format!("{time:>width$}", width = self.time_columns);
            let indent = self.print_line(&stamp, tone, &truncate_lines(&line.text(lang)));
            let waits = self.new_waits(run, &line);
            let has_waits = !waits.is_empty();
            if !has_waits && line.details.is_empty() && !line.bookmark.is_empty() {
                line.details.push(line.bookmark);
            }
            for detail in waits.iter().chain(&line.details) {
                self.screen.write_wrapped(&" ".repeat(indent), detail, CliTextStyle::Dim, indent);
            }
            if let Some(object) = line.object.filter(|_| has_waits || self.shown_waits.is_empty()) {
                self.highlight = Some((from, object));
            }
        }
    }

    /// Describes the delays, such as timeouts and back-offs, that led up to the line's outcome. Delays that
    /// an earlier line has shown are omitted.
    fn new_waits(&mut self, run: &Run, line: &StoryLine) -> Vec<String> {
        let lang = self.screen.lang;
        // Show no delays if recorded events were discarded, as in a long run, because the causal chain is
        // then incomplete.
        let has_causes = run.seen().is_some_and(|seen| !seen.facts.is_incomplete());
        let outcome = line.outcome.filter(|_| has_causes && !self.screen.hides_answers);
        let mut waits = outcome.map(|fact| waits_before(run, fact, lang)).unwrap_or_default();
        waits.retain(|wait| {
            let until = wait.until.unwrap_or(line.from);
            until >= line.waits_from
                && (until.since(wait.since) >= MIN_WAIT || wait.kind == WaitKind::ElectionTimeout)
                && self.shown_waits.insert((wait.kind, wait.since.as_secs()))
        });
        waits.iter().take(MAX_WAITS).rev().map(|wait| wait.sentence(lang)).collect()
    }

    fn print_fact(&mut self, fact: &Fact, observation: &Observation) {
        let lang = self.screen.lang;
        for fields in describe_fact(fact, &observation.directory) {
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
        } else if !matches!(&fact.what, FactKind::Noted(Note::Rules { .. } | Note::Decision(_))) {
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
