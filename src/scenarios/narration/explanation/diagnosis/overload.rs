//! Diagnoses requests and probes that wait for CPU, because of a CPU limit or because a node is full.

use crate::api::{Kind, ObjectKey, Pod, Quantity, Str};
use crate::kernel::{OrderedMap, SimTime, Span, StableSort as _};
use crate::number_format::format_count;
use crate::overloaded_pods::OverloadedPods;
use crate::runner::{CpuDelay, OVERLOAD_LATENCY, SlowRequests};
use crate::simulation_texts::diagnosis::PodDiagnosis;
use crate::wire::cpu_waits::{CpuBottleneck, CpuWait};
use crate::wire::cri::ProbeKind;
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::observer_notes::{RequestLossReason, RequestNote};

use super::containers::PodContainer;
use super::explainer::grouped;
use super::{Args, Condition, Explainer, Finding, FindingLevel, name};

crate::simulation_texts::texts! {
    enum OverloadText {
        Unready { tr: "{pod} aşırı yüklü: {at} anında hazırlık yoklaması, sırada bekleyen isteklerin arkasında zaman aşımına uğradı ({setting})", en: "{pod} is overloaded: at {at}, its readiness probe timed out behind queued requests ({setting})" },
        NoRequest { tr: "işlemci talebi yok", en: "it has no CPU request" },
        NodeFull { tr: "{node} düğümünün işlemcisi ({cpu}m) dolu; en çok {consumer} kullanıyor", en: "the CPU of {node} ({cpu}m) is fully used; {consumer} uses the most" },
        SlowRequests { tr: "süresi {bound} üzerine çıkan {slow} yanıttan {count} tanesi, {object} içinde işlemci beklediği için gecikti (en çok {span})", en: "{count} of the {slow} answer(s) that took longer than {bound} did so by waiting for CPU in {object} (up to {span})" },
        ProbeQueued { tr: "yoklama, {span} boyunca işlemci bekleyen isteklerin arkasında zaman aşımına uğradı", en: "the probe timed out behind requests that had waited {span} for CPU" },
        Throttled { tr: "{container} konteyneri işlemci sınırında kısıldı (resources.limits.cpu: {limit})", en: "container {container} was throttled at its CPU limit (resources.limits.cpu: {limit})" },
        OwnQueue { tr: "{node} düğümünün bütün işlemcisi ({cpu}m) o anlarda konteynerin önceki isteklerine ayrılmıştı", en: "at those times the container's earlier requests had all the CPU of {node} ({cpu}m)" },
        NodeWasFull { tr: "{node} düğümünün işlemcisi ({cpu}m) o anlarda doluydu; {container} konteynerinin payını işlemci talebi belirler (resources.requests.cpu: {request})", en: "the CPU of {node} ({cpu}m) was fully used at those times, and container {container} gets a share by its CPU request (resources.requests.cpu: {request})" },
        NodeWasFullWithoutRequest { tr: "{node} düğümünün işlemcisi ({cpu}m) o anlarda doluydu ve {container} konteynerinin işlemci talebi yok", en: "the CPU of {node} ({cpu}m) was fully used at those times, and container {container} has no CPU request" },
    }
}

const LIMIT_FIELD: &str = "resources.limits.cpu";
/// A workload is named for a missed latency bound if it delayed at least one in this many of the slow requests.
const MIN_SHARE_OF_SLOW_REQUESTS: u64 = 10;
/// At most this many bottlenecks are named for one workload.
const MAX_BOTTLENECKS: usize = 3;

fn cpu_quantity(milli: u64) -> Quantity {
    Quantity::from_milli(i64::try_from(milli).unwrap_or(i64::MAX))
}

impl Explainer<'_> {
    /// Says why the requests of a pod queue, if one of them has waited long for CPU, or if their queue has made the
    /// pod unready.
    pub(super) fn overloaded_pod(&self, pod: &Pod) -> Option<Finding> {
        let version = (pod.metadata.uid, pod.metadata.resource_version);
        let mut overloads = self.overloads.take();
        let finding = overloads.entry(version).or_insert_with(|| self.find_overload(pod)).clone();
        self.overloads.set(overloads);
        finding
    }

    fn find_overload(&self, pod: &Pod) -> Option<Finding> {
        let runtime = self.run.sim().world().runtime(&pod.spec.node_name)?;
        let current = runtime.longest_cpu_wait(pod.metadata.uid, self.now);
        let (unready_at, wait) = match current {
            Some(wait) if wait.duration > OVERLOAD_LATENCY => (None, wait),
            Some(_) | None => {
                let (at, wait) = runtime.cpu_wait_behind_unreadiness(pod.metadata.uid, self.now)?;
                (Some(at), wait)
            }
        };

        let key = pod.metadata.key();
        let setting = match (&wait.bottleneck, &wait.request) {
            (CpuBottleneck::Limit { milli }, _) => {
                format!("{LIMIT_FIELD}: {}", cpu_quantity(*milli))
            }
            (CpuBottleneck::Node { .. }, Some(request)) => {
                format!("resources.requests.cpu: {request}")
            }
            (CpuBottleneck::Node { .. }, None) => self.text(OverloadText::NoRequest, &[]),
        };
        let args: Args<'_> = &[
            ("pod", &name(Kind::Pod, &key)),
            ("span", &self.span(wait.duration)),
            ("at", &self.time(unready_at.unwrap_or(self.now))),
            ("setting", &setting),
        ];
        let finding = match unready_at {
            Some(_) => self.problem(OverloadText::Unready, args),
            None => self.problem(PodDiagnosis::Overloaded, args),
        };

        let finding = self.with_bottleneck(finding, Some(pod), &wait, unready_at.is_none());
        let finding = finding.because(self.blocked_autoscaler(pod, &wait));
        Some(finding.classified(Condition::PodOverloaded).about(Kind::Pod, &key))
    }

    /// Says how many of an object's pods are overloaded, if there are several and `finding` leads to one of them.
    /// That replaces the sentence of a finding that only says that one pod is unhealthy.
    pub(super) fn with_shared_overload(
        &self,
        finding: Finding,
        object: &str,
        pods: &[&Pod],
        is_about_one_pod: bool,
    ) -> Finding {
        if finding.path().all(|reason| reason.condition != Condition::PodOverloaded) {
            return finding;
        }
        let Some(overloaded) = OverloadedPods::among(self.run, pods) else { return finding };
        let text = format!("{object}: {}", overloaded.describe(self.lang));
        if is_about_one_pod {
            Finding { text, ..finding }
        } else {
            finding.because([Finding::new(FindingLevel::Remark, text)])
        }
    }

    /// Explains a request that timed out in a backlog, which may be too short to count as an overload.
    pub(super) fn timeout_in_backlog(&self, request: &RequestNote) -> Option<Finding> {
        if request.lost != Some(RequestLossReason::TimedOut) {
            return None;
        }
        let key = request.pod.as_ref()?;
        self.overloaded_pod(self.get(&key.namespace, &key.name)?)
    }

    /// Adds the origin of a wait's bottleneck: the LimitRange that set the limit, or the workload that fills the node.
    fn with_bottleneck(
        &self,
        finding: Finding,
        pod: Option<&Pod>,
        wait: &CpuWait,
        is_current: bool,
    ) -> Finding {
        match &wait.bottleneck {
            CpuBottleneck::Limit { .. } => {
                let container = Some(wait.container.as_str());
                let default =
                    pod.and_then(|pod| self.limit_range_default(pod, container, "cpu", "limit"));
                finding
                    .field(LIMIT_FIELD)
                    .because(default.map(|default| default.field(LIMIT_FIELD)))
            }
            CpuBottleneck::Node { name, milli, is_shared } => {
                // The present shows who took the CPU of an earlier wait only if the node is still full.
                if is_current || *is_shared && self.is_node_full(name, *milli) {
                    finding.because(self.full_node(name, *milli))
                } else {
                    finding
                }
            }
        }
    }

    fn is_node_full(&self, node: &str, milli: u64) -> bool {
        let Some(runtime) = self.run.sim().world().runtime(node) else { return false };
        let used_milli: u64 = runtime.recent_cpu_usage(self.now).map(|(_, milli)| milli).sum();
        used_milli >= milli - milli / 10
    }

    fn full_node(&self, node: &Str, milli: u64) -> Option<Finding> {
        let consumer = self.largest_consumer(node)?;
        let args: Args<'_> = &[("node", node), ("cpu", &milli), ("consumer", &consumer)];
        let finding = self.problem(OverloadText::NodeFull, args);
        Some(finding.about(Kind::Node, &ObjectKey::new("", node.clone())))
    }

    /// The name of the workload whose pods together use the most CPU on the node.
    fn largest_consumer(&self, node: &str) -> Option<String> {
        let mut totals: OrderedMap<String, u64> = OrderedMap::new();
        for (pod, milli) in self.run.sim().world().runtime(node)?.recent_cpu_usage(self.now) {
            let (kind, key) = self.top_controller(&(Kind::Pod, pod.metadata.key()));
            *totals.entry(name(kind, &key)).or_insert(0) += milli;
        }
        totals.iter().max_by_key(|(_, milli)| **milli).map(|(workload, _)| workload.clone())
    }

    /// Names the limit or the full node behind an earlier wait.
    fn past_bottleneck(&self, pod: Option<&Pod>, wait: &CpuWait) -> Finding {
        match &wait.bottleneck {
            CpuBottleneck::Limit { milli } => {
                let args: Args<'_> =
                    &[("container", &wait.container), ("limit", &cpu_quantity(*milli))];
                self.with_bottleneck(self.problem(OverloadText::Throttled, args), pod, wait, false)
            }
            CpuBottleneck::Node { name, milli, is_shared } => {
                let args: Args<'_> =
                    &[("node", name), ("cpu", milli), ("container", &wait.container)];
                let finding = match &wait.request {
                    // A larger CPU request would not have helped.
                    _ if !is_shared => self.problem(OverloadText::OwnQueue, args),
                    Some(request) => self.problem(
                        OverloadText::NodeWasFull,
                        &[args, &[("request", request)]].concat(),
                    ),
                    None => self.problem(OverloadText::NodeWasFullWithoutRequest, args),
                };
                let finding = self.with_bottleneck(finding, pod, wait, false);
                finding.about(Kind::Node, &ObjectKey::new("", name.clone()))
            }
        }
    }

    /// Explains a probe that timed out behind its container's backlog between `from` and `until`. After a restart
    /// the backlog is gone, so only the runtime's report shows it.
    pub(super) fn probe_behind_backlog(
        &self,
        (pod, container): PodContainer<'_>,
        is_probe: impl Fn(ProbeKind) -> bool,
        from: SimTime,
        until: SimTime,
    ) -> Option<Finding> {
        let reasons = self.reasons(Kind::Pod, &pod.metadata).take_while(|(at, _)| *at >= from);
        let wait = reasons.filter(|(at, _)| *at <= until).find_map(|(_, reason)| {
            let DecisionReason::ProbeWaitedForCpu { probe, wait } = reason else { return None };
            (wait.container == container.name && is_probe(*probe)).then_some(wait)
        })?;
        let finding =
            self.problem(OverloadText::ProbeQueued, &[("span", &self.span(wait.duration))]);
        Some(finding.because([self.past_bottleneck(Some(pod), wait)]))
    }

    /// Names the workloads in which waiting for CPU made requests miss the latency bound of an expectation.
    pub(crate) fn latency_findings(&self, expectation: usize) -> Vec<Finding> {
        let Some(slow) = self.run.slow_requests(expectation) else { return Vec::new() };
        let mut workloads =
            grouped(&slow.cpu_delays, |delay| self.top_controller(&(Kind::Pod, delay.pod.clone())));
        workloads.retain(|(_, delays)| {
            count_requests(delays) * MIN_SHARE_OF_SLOW_REQUESTS >= slow.count
        });
        workloads.stable_sort_by_key(|(_, delays)| u64::MAX - count_requests(delays));

        let findings = workloads.iter().map(|((kind, key), delays)| {
            let finding = self.delayed_workload(&name(*kind, key), delays, &slow);
            finding.because(self.idle_autoscaler(&(*kind, key.clone()))).about(*kind, key)
        });
        findings.collect()
    }

    fn delayed_workload(
        &self,
        workload: &str,
        delays: &[&CpuDelay],
        slow: &SlowRequests,
    ) -> Finding {
        let longest = delays.iter().map(|delay| delay.longest.duration).max().unwrap_or(Span::ZERO);
        let args: Args<'_> = &[
            ("count", &format_count(self.lang, count_requests(delays))),
            ("slow", &format_count(self.lang, slow.count)),
            ("bound", &self.span(slow.bound)),
            ("object", &workload),
            ("span", &self.span(longest)),
        ];

        let mut bottlenecks =
            grouped(delays.iter().copied(), |delay| delay.longest.bottleneck.clone());
        bottlenecks.stable_sort_by_key(|(_, delays)| u64::MAX - count_requests(delays));
        let reasons = bottlenecks.iter().take(MAX_BOTTLENECKS).filter_map(|(_, delays)| {
            let pod =
                delays.iter().find_map(|delay| self.get(&delay.pod.namespace, &delay.pod.name));
            Some(self.past_bottleneck(pod, &delays.first()?.longest))
        });
        self.problem(OverloadText::SlowRequests, args).because(reasons)
    }
}

fn count_requests(delays: &[&CpuDelay]) -> u64 {
    delays.iter().map(|delay| delay.requests).sum()
}
