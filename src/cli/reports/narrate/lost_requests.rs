//! Reports the start and end of each period in which a Service loses requests.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::observe::FactFields;
use crate::texts::narration::NarrationMessage;
use crate::texts::{Key as _, Lang};

use super::ordered_line_buffer::{LineSlot, NarrationLine, OrderedLineBuffer};
use crate::narration::fact_sentence::describe_lost_request;
use crate::narration::{LineSeverity, number_format};

/// The minimum time that must pass without a lost request before an outage is considered over.
const MIN_RECOVERY_TIME: Span = Span::secs(5);
/// At low request rates, an outage ends only after no request is lost for this multiple of the average
/// interval between requests.
const RECOVERY_GAPS: u64 = 12;
/// Losses that recur within this time are reported together.
const RECURRENCE_WINDOW: Span = Span::secs(60);

/// A period in which a Service loses requests.
#[derive(Clone, Debug)]
struct RequestLossPeriod {
    from: SimTime,
    last: SimTime,
    count: u64,
    /// For recurring losses, the slot of their summary line and the number of recurrences.
    recurrence: Option<(LineSlot, u64)>,
    /// Whether the end of the period has been reported.
    is_closed: bool,
}

/// Tracks the periods in which each Service loses requests.
pub(super) struct RequestLossTracker {
    lang: Lang,
    episodes: OrderedMap<String, RequestLossPeriod>,
}

impl RequestLossTracker {
    pub(super) fn new(lang: Lang) -> Self {
        RequestLossTracker { lang, episodes: OrderedMap::new() }
    }

    pub(super) fn record_loss(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        (fact, service): (&FactFields, String),
    ) {
        if let Some(episode) = self.episodes.get_mut(&service) {
            if episode.is_closed {
                // Losses resumed after the end was reported. Summarize all further ones in one line.
                *episode = RequestLossPeriod {
                    recurrence: Some((buffer.reserve(), 0)),
                    ..RequestLossPeriod::new(at)
                };
            }
            if at.since(episode.last) > episode.recovery_time() || episode.count == 0 {
                episode.recurrence = episode.recurrence.map(|(slot, times)| (slot, times + 1));
            }
            episode.last = at;
            episode.count += 1;
            return;
        }
        let reason = describe_lost_request(fact, self.lang);
        let args = [("service", service.clone()), ("why", reason)];
        let text = NarrationMessage::RequestsLost.fill(self.lang, &args);
        buffer.push(NarrationLine { at, tone: LineSeverity::Bad, text, note: String::new() });
        self.episodes.insert(service, RequestLossPeriod { count: 1, ..RequestLossPeriod::new(at) });
    }

    /// Ends each outage in which no request has been lost for long enough, as of `now`.
    pub(super) fn flush_expired(&mut self, buffer: &mut OrderedLineBuffer, now: SimTime) {
        let lang = self.lang;
        let is_final = now == SimTime::MAX;
        for (service, episode) in &mut self.episodes {
            let idle = now.since(episode.last);
            if episode.is_closed || !is_final && idle <= episode.idle_timeout() {
                continue;
            }
            episode.is_closed = true;
            let args = [
                ("service", service.clone()),
                ("count", number_format::format_count(lang, episode.count)),
                ("from", number_format::format_timestamp(lang, episode.from)),
                ("to", number_format::format_timestamp(lang, episode.last)),
                ("times", episode.recurrence.map_or(1, |(_, times)| times).to_string()),
            ];
            let line = |at, tone, key: NarrationMessage| NarrationLine {
                at,
                tone,
                text: key.fill(lang, &args),
                note: String::new(),
            };
            match episode.recurrence {
                Some((slot, _)) => {
                    let summary = line(
                        episode.from,
                        LineSeverity::Warning,
                        NarrationMessage::RequestsLostAgain,
                    );
                    buffer.fill(slot, Some(summary));
                }
                None if is_final => buffer.push(line(
                    episode.last,
                    LineSeverity::Bad,
                    NarrationMessage::RequestsStillLost,
                )),
                None => {
                    let at = episode.last + episode.recovery_time();
                    buffer.push(line(at, LineSeverity::Good, NarrationMessage::RequestsServed));
                }
            }
        }
        self.episodes.retain(|_, episode| {
            !episode.is_closed || now.since(episode.last) <= RECURRENCE_WINDOW
        });
    }
}

impl RequestLossPeriod {
    fn new(at: SimTime) -> Self {
        RequestLossPeriod { from: at, last: at, count: 0, recurrence: None, is_closed: false }
    }

    /// The time without losses after which the episode is closed.
    fn idle_timeout(&self) -> Span {
        if self.recurrence.is_some() { RECURRENCE_WINDOW } else { self.recovery_time() }
    }

    /// A pause indicates recovery only if it is much longer than the interval between requests.
    fn recovery_time(&self) -> Span {
        let gap = self.last.since(self.from).scaled(1, self.count.saturating_sub(1).max(1));
        gap.saturating_mul(RECOVERY_GAPS).max(MIN_RECOVERY_TIME)
    }
}
