//! The pods whose requests make up the CPU usage that an autoscaler measured, from the reports of the servers.

use crate::api::well_known_constants::CPU;
use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey};
use crate::fact_sentence::object_name;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::number_format;
use crate::observe::{FactId, FactKind, ObjectChange, PodRequests};
use crate::runner::Run;
use crate::simulation_texts::{Key as _, Lang};
use crate::story::list_names;

use super::causes::{Change, last_sample_period, sample_period};
use super::decision::ScalingDecision;
use super::formula::ValueUnit;
use super::metric::non_negative;
use super::scale_target;

/// Pods are named if their requests took at least one part in this many of the measured CPU. Each of them must also
/// have caused that share of what the busiest one did. So a pod that only polls is not called a load generator.
const MIN_SHARE: u64 = 10;
/// A pod that sends no request for this long has stopped, and its next request starts a new load.
const MAX_PAUSE: Span = Span::secs(30);
/// A pod's creation or deletion explains the start or the end of its requests if it is at most this much earlier.
const MAX_POD_DELAY: Span = Span::secs(60);

crate::simulation_texts::texts! {
    enum GeneratorText {
        Sends { tr: "istekleri {pods} gönderiyordu", en: "requests came from {pods}" },
        Started { tr: "{pods}, {at} anında istek göndermeye başladı", en: "{pods} began to send requests at {at}" },
        Stopped { tr: "{pods}, {at} anında istek göndermeyi bıraktı", en: "{pods} stopped sending requests at {at}" },
    }
}

/// The requests that other pods have sent to the target of an autoscaler.
pub(super) struct LoadGenerators<'r> {
    run: &'r Run,
    scaler: &'r HorizontalPodAutoscaler,
    /// Oldest first.
    requests: Vec<&'r PodRequests>,
    lang: Lang,
}

impl<'r> LoadGenerators<'r> {
    /// Returns `None` if no pod has sent a request to the target.
    pub(super) fn of(
        run: &'r Run,
        scaler: &'r HorizontalPodAutoscaler,
        lang: Lang,
    ) -> Option<Self> {
        let observation = run.seen()?;
        let target = scale_target(scaler);
        let is_target = |(kind, key): &(Kind, ObjectKey)| {
            let server = observation.model.get(*kind, key);
            let owner = server.and_then(|server| server.meta().controller());
            let (kind, name) = match owner {
                Some(owner) if *kind != target.0 => (owner.kind, &owner.name),
                Some(_) | None => (*kind, &key.name),
            };
            kind == target.0 && key.namespace == target.1.namespace && *name == target.1.name
        };
        let requests = observation.reasons.pod_requests();
        let requests: Vec<_> = requests.filter(|requests| is_target(&requests.server)).collect();
        (!requests.is_empty()).then_some(LoadGenerators { run, scaler, requests, lang })
    }

    /// Names the load generators that a decision measured, if there are any.
    pub(super) fn describe(&self, decision: &ScalingDecision) -> Option<String> {
        let pods = self.measured_pods(decision, sample_period(decision));
        (!pods.is_empty()).then(|| self.sentence(GeneratorText::Sends, &pods, decision.at))
    }

    /// The start of those load generators that a decision measured and that had not run before `since`.
    pub(super) fn start_since(&self, since: SimTime, decision: &ScalingDecision) -> Option<Change> {
        let period = sample_period(decision);
        let mut pods = self.measured_pods(decision, period);
        pods.retain(|pod| self.started_at(pod, period.1) >= since);
        let starts = pods.iter().map(|pod| (self.started_at(pod, period.1), *pod));
        let (at, first) = starts.min()?;

        let fact = self.pod_change_before(first, at, |change| change.old.is_none());
        Some(Change { at, fact, text: self.sentence(GeneratorText::Started, &pods, at) })
    }

    /// The end of those load generators that the sync `settled` measured, and that had stopped by `decision`.
    pub(super) fn stop_between(
        &self,
        settled: &ScalingDecision,
        decision: &ScalingDecision,
    ) -> Option<Change> {
        let (_, end) = sample_period(decision);
        let mut pods =
            self.measured_pods(settled, last_sample_period(self.run, self.scaler, settled));
        pods.retain(|pod| {
            self.last_request_at(pod, decision.at) < end.saturating_sub(Span::secs(1))
        });
        let ends = pods.iter().map(|pod| (self.last_request_at(pod, decision.at), *pod));
        let (at, last) = ends.max()?;

        // The pod's last request can precede a deletion that takes effect at once.
        let fact = self.pod_change_before(last, at + Span::secs(1), |change| {
            change.old.as_ref().is_some_and(|old| !old.meta().is_terminating())
                && change.new.as_ref().is_none_or(|new| new.meta().is_terminating())
        });
        Some(Change { at, fact, text: self.sentence(GeneratorText::Stopped, &pods, at) })
    }

    /// The pods whose requests were a notable part of the CPU usage that a decision measured in a period.
    fn measured_pods(
        &self,
        decision: &ScalingDecision,
        (start, end): (SimTime, SimTime),
    ) -> Vec<&'r ObjectKey> {
        let mut cpu_by_pod: OrderedMap<&ObjectKey, Span> = OrderedMap::new();
        for requests in self.requests.iter().copied() {
            if requests.last_at >= start && requests.first_at <= end {
                *cpu_by_pod.entry(&requests.client).or_insert(Span::ZERO) += requests.cpu;
            }
        }
        let total = cpu_by_pod.values().fold(Span::ZERO, |total, cpu| total + *cpu);
        let Some(measured_milli) = self.measured_milli(decision) else { return Vec::new() };
        if total.saturating_mul(MIN_SHARE) < end.since(start).scaled(measured_milli, 1_000) {
            return Vec::new();
        }

        let max = cpu_by_pod.values().max().copied().unwrap_or_default();
        let notable = cpu_by_pod.iter().filter(|(_, cpu)| cpu.saturating_mul(MIN_SHARE) >= max);
        notable.map(|(pod, _)| *pod).collect()
    }

    /// The CPU usage of all the pods that a decision measured, in millicores.
    fn measured_milli(&self, decision: &ScalingDecision) -> Option<u64> {
        let reading = decision.readings.iter().find(|reading| reading.is_cpu())?;
        let total =
            reading.value?.saturating_mul(non_negative(reading.calculation()?.measured_pods));
        if reading.unit != ValueUnit::Percent {
            return Some(total);
        }
        let (kind, key) = scale_target(self.scaler);
        let requests = self.run.seen()?.model.get(kind, &key)?.pod_spec()?.requests();
        Some(total.saturating_mul(non_negative(requests.get(&CPU)?.milli_value())) / 100_000)
    }

    /// The requests of a pod that began by `until`, oldest first.
    fn requests_of(
        &self,
        pod: &ObjectKey,
        until: SimTime,
    ) -> impl Iterator<Item = &'r PodRequests> {
        let all = self.requests.iter().copied();
        all.filter(move |requests| requests.client == *pod && requests.first_at <= until)
    }

    /// The first request after the last pause that a pod made before `until`.
    fn started_at(&self, pod: &ObjectKey, until: SimTime) -> SimTime {
        let mut start = SimTime::ZERO;
        let mut last: Option<SimTime> = None;
        for requests in self.requests_of(pod, until) {
            if last.is_none_or(|last| requests.first_at > last + MAX_PAUSE) {
                start = requests.first_at;
            }
            last = last.max(Some(requests.last_at));
        }
        start
    }

    fn last_request_at(&self, pod: &ObjectKey, until: SimTime) -> SimTime {
        let times = self.requests_of(pod, until).map(|requests| requests.last_at);
        times.max().unwrap_or(SimTime::ZERO)
    }

    /// The latest matching change of a pod shortly before `at`.
    fn pod_change_before(
        &self,
        pod: &ObjectKey,
        at: SimTime,
        matches: impl Fn(&ObjectChange) -> bool,
    ) -> Option<FactId> {
        let facts = self.run.seen()?.facts.iter().take_while(|(_, fact)| fact.at <= at);
        let changes = facts.filter(|(_, fact)| {
            let FactKind::Changed(change) = &fact.what else { return false };
            at.since(fact.at) <= MAX_POD_DELAY && fact.is_about(Kind::Pod, pod) && matches(change)
        });
        changes.last().map(|(id, _)| id)
    }

    fn sentence(&self, text: GeneratorText, pods: &[&ObjectKey], at: SimTime) -> String {
        let names = pods.iter().map(|pod| object_name(Kind::Pod, pod));
        let at = number_format::compact_duration(self.lang, Span::secs(at.as_secs()));
        text.fill(self.lang, &[("pods", list_names(self.lang, names)), ("at", at)])
    }
}
