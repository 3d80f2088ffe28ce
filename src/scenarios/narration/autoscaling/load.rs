//! The request rate that clients send to a workload over time, from their curves and `load_change` steps.
//!
//! The load is the sum of the rates of the running clients whose requests pass through a Service of the workload. A
//! client with a `url` counts in full for every Service to which a route has led it.

use crate::api::{Kind, ObjectKey};
use crate::cluster::ActorRole;
use crate::kernel::{KernelNote, SimTime, Slot, Span};
use crate::observe::{FactId, FactKind, Observation};
use crate::runner::Run;
use crate::scenario::schema::Traffic;
use crate::scenario::steps::Action;
use crate::wire::traffic_client_messages::RateCurve;
use crate::wire::{FaultSubject, Note};

/// How many seconds to look back for the start of an increase or decrease in load. This value is specific to
/// Prova.
const TREND_SECS: usize = 3_600;
/// A part of a rise or fall is its cause only if it makes up at least one part in this many of it.
const MIN_SHARE: u64 = 10;

/// The clients whose requests reach a workload. Rates are in thousandths of a request per second.
#[derive(Debug)]
pub struct ClientLoad {
    clients: Vec<ClientRates>,
}

#[derive(Debug)]
struct ClientRates {
    name: String,
    slot: Slot,
    /// The rate curves, with their start times.
    curves: Vec<(SimTime, RateCurve)>,
    /// When the client stopped (false) or ran again (true), together with its node.
    runs: Vec<(SimTime, bool)>,
    /// The `load_change` steps of this client.
    changes: Vec<(SimTime, FactId)>,
}

impl ClientRates {
    fn rate(&self, at: SimTime) -> u64 {
        let is_running = self.runs.iter().rfind(|(from, _)| *from <= at).is_none_or(|run| run.1);
        let curve = self.curves.iter().rfind(|(from, _)| is_running && *from <= at);
        curve.map_or(0, |(from, curve)| curve.at(at.since(*from)))
    }

    /// How far the step at `at` has raised (or lowered) the rate by `until`, or by the client's next step.
    fn effect_of_change(&self, at: SimTime, until: SimTime, rises: bool) -> u64 {
        let just_before = |time: SimTime| time.saturating_sub(Span::nanos(1));
        let next = self.changes.iter().find(|(next, _)| *next > at);
        let end = next.map_or(until, |(next, _)| until.min(just_before(*next)));
        let (before, after) = (self.rate(just_before(at)), self.rate(end));
        if rises { after.saturating_sub(before) } else { before.saturating_sub(after) }
    }

    fn record(&mut self, at: SimTime, note: &KernelNote) {
        let slot = self.slot;
        if [KernelNote::Crashed(slot), KernelNote::Paused(slot)].contains(note) {
            self.runs.push((at, false));
        } else if [KernelNote::Restarted(slot), KernelNote::Resumed(slot)].contains(note) {
            self.runs.push((at, true));
        }
        // A client that restarts begins its curve again.
        let curve = self.curves.last().filter(|_| *note == KernelNote::Restarted(slot));
        self.curves.extend(curve.map(|(_, curve)| (at, curve.clone())));
    }
}

impl ClientLoad {
    /// Returns `None` if no client sends requests to the workload.
    pub fn for_workload(run: &Run, (kind, key): (Kind, &ObjectKey)) -> Option<ClientLoad> {
        let observation = run.seen()?;
        let workload = observation.model.get(kind, key)?.to_json();
        let labels = workload.pointer("/spec/template/metadata/labels")?;
        let selects_workload = |service: &ObjectKey| {
            let found =
                observation.model.get(Kind::Service, service).map(|service| service.to_json());
            let selector =
                found.as_ref().and_then(|service| service["spec"]["selector"].as_object());
            service.namespace == key.namespace
                && selector.is_some_and(|selector| {
                    !selector.is_empty()
                        && selector.iter().all(|(name, value)| labels[name] == *value)
                })
        };
        let mut load = ClientLoad { clients: Vec::new() };
        let clients = run.plan().traffic.iter().zip(run.sim().world().clients());
        for (number, (spec, traffic)) in (0..).zip(clients) {
            let client = traffic.client();
            let routed = routed_services(spec, client.url.is_some(), observation);
            let mut services = [&client.service].into_iter().chain(&*client.through).chain(&routed);
            if services.any(selects_workload) {
                let until = spec.until.as_ref().map(|until| until.value.0);
                let curve = spec.rate.value.curve(spec.even).between(spec.start.value.0, until);
                let slot = observation.directory.slot(ActorRole::Traffic(number));
                let (name, curves) = (spec.name.value.clone(), vec![(SimTime::ZERO, curve)]);
                load.clients.push(ClientRates {
                    name,
                    slot,
                    curves,
                    runs: Vec::new(),
                    changes: Vec::new(),
                });
            }
        }
        load.record_load_changes(run, observation);
        (!load.clients.is_empty()).then_some(load)
    }

    fn record_load_changes(&mut self, run: &Run, observation: &Observation) {
        for (id, fact) in observation.facts.iter() {
            if let FactKind::Noted(Note::Kernel(note)) = &fact.what {
                self.clients.iter_mut().for_each(|client| client.record(fact.at, note));
            }
            let FactKind::Noted(Note::Fault { target, .. }) = &fact.what else { continue };
            let FaultSubject::Client(target) = &**target else { continue };
            let mut clients = self.clients.iter_mut();
            let Some(client) = clients.find(|client| client.name == target.as_str()) else {
                continue;
            };
            let planned = run.plan().steps.iter().map(|step| (step.at, &step.action.value));
            let typed = run.actions().iter().map(|(at, user_action)| (at, &user_action.action));
            let rates = planned.chain(typed).filter_map(|(at, action)| {
                let Action::LoadChange(change) = action else { return None };
                (at <= fact.at && change.traffic.value == target.as_str()).then_some((at, change))
            });
            if let Some((_, change)) = rates.max_by_key(|(at, _)| *at) {
                client.curves.push((fact.at, change.rate.value.curve(false)));
                client.changes.push((fact.at, id));
            }
        }
    }

    pub fn client_rates(&self, at: SimTime) -> impl Iterator<Item = (&str, u64)> {
        self.clients.iter().map(move |client| (client.name.as_str(), client.rate(at)))
    }

    pub fn total_rate(&self, at: SimTime) -> u64 {
        self.client_rates(at).map(|(_, rate)| rate).fold(0, u64::saturating_add)
    }

    /// The time and rate at the start of the last rise (or fall) before `at`. `None` if the last change was
    /// in the other direction.
    pub fn find_trend_start(&self, at: SimTime, rises: bool) -> Option<(SimTime, u64)> {
        let mut later = self.total_rate(at);
        let mut start = None;
        for second in (0..at.as_secs()).rev().take(TREND_SECS).map(SimTime::from_secs) {
            let rate = self.total_rate(second);
            if rate != later && (rate < later) == rises {
                start = Some((second, rate));
            } else if rate != later || start.is_some() {
                break;
            }
            later = rate;
        }
        start
    }

    /// Like `find_trend_start`, but goes back beyond a last rise (or fall) that is a small part of the one since
    /// `since`.
    pub(super) fn find_notable_trend_start(
        &self,
        since: SimTime,
        at: SimTime,
        rises: bool,
    ) -> Option<(SimTime, u64)> {
        let rate = self.total_rate(at);
        let whole = self.total_rate(since).abs_diff(rate);
        let (mut start, mut before) = self.find_trend_start(at, rises)?;
        while start > since && before.abs_diff(rate).saturating_mul(MIN_SHARE) < whole {
            (start, before) = self.find_trend_start(start, rises)?;
        }
        Some((start, before))
    }

    /// Whether the rate is the same in every second from `from` to `to`.
    pub(super) fn is_steady_between(&self, from: SimTime, to: SimTime) -> bool {
        let rate = self.total_rate(to);
        let mut seconds = (from.as_secs()..=to.as_secs()).rev().take(TREND_SECS);
        seconds.all(|second| self.total_rate(SimTime::from_secs(second)) == rate)
    }

    /// The `load_change` step that raised (or lowered) the rate most between `from` and `to`. `None` if no step
    /// made a notable part of that change.
    pub(super) fn main_load_change(
        &self,
        from: SimTime,
        to: SimTime,
        rises: bool,
    ) -> Option<FactId> {
        let mut effects = Vec::new();
        for client in &self.clients {
            for &(at, id) in &client.changes {
                if at + Span::secs(1) >= from && at <= to {
                    effects.push((client.effect_of_change(at, to, rises), id));
                }
            }
        }

        let (effect, id) = effects.into_iter().max()?;
        let whole = self.total_rate(from).abs_diff(self.total_rate(to));
        (effect > 0 && effect.saturating_mul(MIN_SHARE) >= whole).then_some(id)
    }
}

/// The Services that an ingress controller routes a client's requests to.
///
/// Simplified: all traffic of a client with a `url` is attributed to every Service that any route has
/// reached.
fn routed_services(spec: &Traffic, has_url: bool, observation: &Observation) -> Vec<ObjectKey> {
    match (has_url, &spec.url) {
        (false, _) => Vec::new(),
        (true, Some(_)) => observation
            .metrics
            .requests_by_route
            .keys()
            .map(|(.., service)| service.clone())
            .collect(),
        (true, None) => {
            let text = spec.service.value.as_str();
            let text = text.strip_prefix("service/").unwrap_or(text);
            let (namespace, name) = text.split_once('/').unwrap_or(("default", text));
            vec![ObjectKey::new(namespace, name)]
        }
    }
}
