//! Reports each period in which a Service loses requests.

use crate::api::{Kind, ObjectKey};
use crate::fact_sentence::describe_lost_request;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};
use crate::{LineSeverity, number_format};

use super::StoryFact;
use super::stops::unfolding::StopText;
use super::story_line::{StoryLine, list_names};
use super::timeline::Timeline;

/// The minimum time that must pass without a lost request before an outage is considered over.
const MIN_RECOVERY_TIME: Span = Span::secs(5);
/// At low request rates, an outage ends only after no request is lost for this multiple of the average
/// interval between losses.
const RECOVERY_GAPS: u64 = 12;
/// Request losses that recur within this time are merged into one period, unless a scenario step occurs
/// between them.
const RECURRENCE_WINDOW: Span = Span::secs(60);
/// An outage longer than this gets separate lines for its start and its end, so that it does not delay the
/// printing of later lines.
const MAX_SILENCE: Span = Span::mins(20);

/// The ongoing period of request loss for each Service.
#[derive(Debug, Default)]
pub(super) struct RequestLosses(OrderedMap<String, LossPeriod>);

#[derive(Debug, Default)]
struct LossPeriod {
    from: SimTime,
    last: SimTime,
    count: u64,
    reasons: Vec<String>,
    service: Option<(Kind, ObjectKey)>,
    /// Whether the start of the period has already been reported on a separate line.
    is_announced: bool,
}

impl RequestLosses {
    pub(super) fn record(&mut self, fact: StoryFact<'_>, timeline: &mut Timeline, lang: Lang) {
        // A step that is at most a second old has not ended the earlier period yet.
        if timeline.reading.is_some() {
            let is_over = |period: &LossPeriod| {
                timeline.last_step > period.last
                    && fact.at.since(period.last) > period.recovery_time()
            };
            if self.0.get(fact.name()).is_some_and(is_over)
                && let Some(period) = self.0.remove(fact.name())
            {
                // The end of a period is no part of the request that is lost now.
                timeline.read_at(fact.at, None);
                timeline.add(period.recovery_line(fact.name(), lang));
                timeline.read_at(fact.at, Some(fact.id));
            }
        }

        let begin = || LossPeriod {
            from: fact.at,
            service: fact.fields.object.clone(),
            ..LossPeriod::default()
        };
        let period = self.0.entry(fact.name().to_owned()).or_insert_with(begin);
        (period.last, period.count) = (fact.at, period.count + 1);
        let reason = describe_lost_request(fact.fields, lang);
        // A step during an outage can begin another problem, which shows in the reason.
        let is_new_problem = timeline.last_step > period.from && !period.reasons.contains(&reason);
        if (period.count == 1 || is_new_problem) && timeline.reading.is_some() {
            let args = [("service", fact.name().to_owned()), ("why", reason.clone())];
            let mut line =
                StoryLine::new(fact.at, LineSeverity::Bad, NarrationMessage::RequestsLost, &args);
            line.object.clone_from(&period.service);
            timeline.add(line);
        }
        if !period.reasons.contains(&reason) {
            period.reasons.push(reason);
        }
    }

    /// The earliest timestamp that a future line about the ongoing request losses can have.
    pub(super) fn since(&self) -> Option<SimTime> {
        self.0
            .values()
            .map(|period| if period.is_announced { period.last } else { period.from })
            .min()
    }

    pub(super) fn close(
        &mut self,
        timeline: &mut Timeline,
        (now, is_end): (SimTime, bool),
        lang: Lang,
    ) {
        self.0.retain(|service, period| {
            let idle = now.since(period.last);
            let has_recovered = idle > period.recovery_time();
            let is_over = is_end
                || has_recovered && (idle > RECURRENCE_WINDOW || timeline.last_step > period.last);
            if timeline.reading.is_some() {
                if is_over && has_recovered {
                    timeline.add(period.recovery_line(service, lang));
                }
                return !is_over;
            }
            if !is_over && (period.is_announced || period.last.since(period.from) < MAX_SILENCE) {
                return true;
            }
            let lost = number_format::format_count(lang, period.count);
            let args = [
                ("service", service.clone()),
                ("why", list_names(lang, &period.reasons)),
                ("lost", lost.clone()),
                ("count", lost),
                ("from", number_format::compact_timestamp(lang, period.from)),
                ("to", number_format::compact_timestamp(lang, period.last)),
            ];
            let line =
                |at, tone, message: NarrationMessage| StoryLine::new(at, tone, message, &args);
            timeline.add(match (is_over, period.is_announced) {
                (false, _) => line(period.from, LineSeverity::Bad, NarrationMessage::RequestsLost),
                (true, true) if has_recovered => {
                    line(period.last, LineSeverity::Good, NarrationMessage::RequestsServed)
                }
                (true, true) => {
                    line(period.last, LineSeverity::Bad, NarrationMessage::RequestsStillLost)
                }
                (true, false) => {
                    let mut line = StoryLine::new(
                        period.from,
                        LineSeverity::Bad,
                        StoryText::RequestsLost,
                        &args,
                    );
                    line.to = period.last;
                    // Treat the outage as ongoing only if the last loss is recent. When losses are
                    // infrequent, `recovery_time` is too long to decide this alone.
                    let goes_on = !has_recovered && idle <= RECURRENCE_WINDOW;
                    line.clauses
                        .extend(goes_on.then(|| StoryText::StillLost.text(lang).to_owned()));
                    line
                }
            });
            period.is_announced = true;
            !is_over
        });
    }
}

impl LossPeriod {
    /// The stop at which the losses are seen to be over.
    fn recovery_line(&self, service: &str, lang: Lang) -> StoryLine {
        let args = [
            ("service", service.to_owned()),
            ("lost", number_format::format_count(lang, self.count)),
            ("from", number_format::rounded_duration(lang, self.from.since(SimTime::ZERO))),
        ];
        let at = self.last + self.recovery_time();
        let mut line = StoryLine::new(at, LineSeverity::Good, StopText::LossesEnded, &args);
        line.object.clone_from(&self.service);
        line
    }

    /// Returns how long no request must be lost before the Service is considered recovered. This is a
    /// multiple of the average interval between losses, and at least `MIN_RECOVERY_TIME`.
    fn recovery_time(&self) -> Span {
        let gap = self.last.since(self.from).scaled(1, self.count.saturating_sub(1).max(1));
        gap.saturating_mul(RECOVERY_GAPS).max(MIN_RECOVERY_TIME)
    }
}
