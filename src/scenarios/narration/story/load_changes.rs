//! Reports when the clients' request rates rise and fall. The rates are read from the plan.

use crate::client_names::client_name;
use crate::kernel::{OrderedMap, SimTime, Span, StableSort as _};
use crate::runner::Run;
use crate::scenario::Plan;
use crate::scenario::schema::Traffic;
use crate::scenario::steps::Action;
use crate::scenario::steps::load_change::LoadChange;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::traffic_client_messages::RateCurve;
use crate::{LineSeverity, number_format};

use super::story_line::{StoryLine, list_names};

/// How the request rate of one client changes.
struct RateChange<'p> {
    client: &'p str,
    rates: String,
}

/// The changes of a load that the user has made.
pub(super) fn performed_load_changes(run: &Run) -> Vec<(SimTime, &LoadChange)> {
    let changes = run.actions().iter().filter_map(|(at, entry)| {
        let Action::LoadChange(change) = &entry.action else { return None };
        Some((at, change))
    });
    changes.collect()
}

/// The times at which a load begins to rise, in the scenario or by the user's action.
pub fn load_rise_times(run: &Run) -> Vec<SimTime> {
    let lines = load_lines(run.plan(), &performed_load_changes(run), run.plan().until, Lang::En);
    let rises = lines.iter().filter(|line| line.message == StoryText::LoadRises.pair());
    rises.map(|line| line.from).collect()
}

/// One line for each period in which the rates of some clients change in one direction, in time order. The
/// lines include the changes that the user has `performed`, and go no further than `end`.
pub(super) fn load_lines(
    plan: &Plan,
    performed: &[(SimTime, &LoadChange)],
    end: SimTime,
    lang: Lang,
) -> Vec<StoryLine> {
    let rate = |rate: u64| number_format::format_rate(lang, rate);
    let mut changes: OrderedMap<(SimTime, SimTime, StoryText, String), Vec<RateChange>> =
        OrderedMap::new();
    let curves: Vec<_> =
        plan.traffic.iter().map(|client| client_curves(plan, performed, client)).collect();
    let points: Vec<_> = curves.iter().map(|curves| rate_points(curves, end)).collect();
    let first_request =
        points.iter().flatten().filter(|(_, rate)| *rate > 0).map(|(at, _)| *at).min();
    for ((client, curves), points) in plan.traffic.iter().zip(&curves).zip(&points) {
        let name = client_name(lang, &client.name.value);
        for (at, curve) in curves {
            let Some(period) = curve.repeats_every else { continue };
            let rates = curve.points.iter().map(|(_, rate)| *rate);
            let [low, high] =
                [rates.clone().min(), rates.max()].map(|value| rate(value.unwrap_or(0)));
            let key = (
                *at,
                *at,
                StoryText::LoadCycles,
                number_format::approximate_duration(lang, period),
            );
            changes
                .entry(key)
                .or_default()
                .push(RateChange { client: name, rates: format!("{low}–{high}") });
        }
        let segments: Vec<_> = points.windows(2).filter(|pair| pair[0] != pair[1]).collect();
        let direction = |pair: &[(SimTime, u64)]| pair[1].1.cmp(&pair[0].1);
        // Treat a jump from zero within one second as a separate trend from any rise that follows it.
        let is_start =
            |pair: &[(SimTime, u64)]| pair[0].1 == 0 && pair[1].0.since(pair[0].0) <= Span::secs(1);
        for trend in
            segments.chunk_by(|one, next| direction(one) == direction(next) && !is_start(one))
        {
            let ((from, before), (to, after)) = (trend[0][0], trend[trend.len() - 1][1]);
            // The rise from zero when traffic first begins is not a change of load, so it is not reported.
            if before != after && !(is_start(trend[0]) && Some(to) <= first_request) {
                let message =
                    if after > before { StoryText::LoadRises } else { StoryText::LoadFalls };
                let change = RateChange {
                    client: name,
                    rates: format!("{} → {}", rate(before), rate(after)),
                };
                changes.entry((from, to, message, String::new())).or_default().push(change);
            }
        }
    }
    let line = |((from, to, message, span), clients): (
        &(SimTime, SimTime, StoryText, String),
        &Vec<RateChange<'_>>,
    )| {
        let rates = clients.iter().map(|change| format!("{} {}", change.client, change.rates));
        let args = [
            ("names", list_names(lang, rates)),
            ("clients", list_names(lang, clients.iter().map(|change| change.client))),
            ("span", span.clone()),
        ];
        let mut line = StoryLine::new(*from, LineSeverity::Act, *message, &args);
        let steps = plan
            .steps
            .iter()
            .filter(|step| step.at == *from && matches!(step.action.value, Action::LoadChange(_)));
        line.details.extend(steps.map(|step| step.note.clone()).find(|note| !note.is_empty()));
        line.to = *to;
        line.is_step = performed.iter().any(|(at, _)| at == from);
        line
    };
    changes.iter().map(line).collect()
}

/// Returns a client's request rate curves, each with the time from which it applies.
fn client_curves(
    plan: &Plan,
    performed: &[(SimTime, &LoadChange)],
    client: &Traffic,
) -> Vec<(SimTime, RateCurve)> {
    let (start, curve) = (client.start.value.0, client.rate.value.curve(false));
    let until = client.until.as_ref().map(|until| until.value.0);
    let first = match curve.repeats_every {
        Some(_) => (SimTime::ZERO + start, curve),
        None => (SimTime::ZERO, curve.between(start, until)),
    };
    let planned = plan.steps.iter().filter_map(|step| {
        let Action::LoadChange(change) = &step.action.value else { return None };
        Some((step.at, change))
    });
    let mut changes: Vec<(SimTime, &LoadChange)> =
        planned.chain(performed.iter().copied()).collect();
    changes.retain(|(_, change)| change.traffic.value == client.name.value);
    changes.stable_sort_by_key(|(at, _)| *at);
    let later = changes.into_iter().map(|(at, change)| (at, change.rate.value.curve(false)));
    std::iter::once(first).chain(later).collect()
}

/// The points at which the rate curve changes slope during the run. A repeating curve is reported on a
/// separate line, and is treated as flat here.
fn rate_points(curves: &[(SimTime, RateCurve)], end: SimTime) -> Vec<(SimTime, u64)> {
    let ends = curves.iter().skip(1).map(|(at, _)| end.min(*at)).chain([end]);
    let pieces = curves.iter().zip(ends).filter(|((from, _), to)| from <= to).flat_map(
        |((from, curve), to)| {
            let corners = curve.points.iter().map(|(at, _)| *from + *at).filter(move |at| *at < to);
            let times = [*from].into_iter().chain(corners).chain([to]);
            times.map(|at| {
                (
                    at,
                    curve.at(if curve.repeats_every.is_some() {
                        Span::ZERO
                    } else {
                        at.since(*from)
                    }),
                )
            })
        },
    );
    pieces.collect()
}
