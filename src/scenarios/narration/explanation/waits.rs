//! Timeouts and other waits, each with the setting or field that decides its length.
//!
//! The diagnosis, the causal chain and the dashboard's countdowns all take their waits from here.
//!
//! Simplified: a deadline is computed from the API objects in the same way as in the responsible component.
//! If that component restarts, its timer starts over, and the wait may lose its reason in `wait_limits`.

use crate::api::pod::{ContainerStatus, Probe};
use crate::api::well_known_constants::{READY, TAINT_OUT_OF_SERVICE};
use crate::api::{Kind, Lease, Node, Object, ObjectKey, PersistentVolume, Pod, Resource as _};
use crate::api::{Taint, VolumeAttachment};
use crate::controllers::attach_detach::{MAX_WAIT_FOR_UNMOUNT, needs_volumes};
use crate::controllers::job::pod_failure_backoff::{INITIAL_BACKOFF, MAX_BACKOFF};
use crate::controllers::taint_eviction::{TolerationTime, no_execute_taints, toleration_time};
use crate::kernel::{SimTime, Span};
use crate::number_format::rounded_duration;
use crate::observe::{FactId, is_system_pod};
use crate::runner::Run;
use crate::scenario::settings;
use crate::simulation_texts::waits::WaitText;
use crate::simulation_texts::{Key, Lang};
use crate::wire::Note;
use crate::wire::setting_definition::SettingValue;

use super::explainer::{Args, Explainer, versions};
use super::wait_limits::{DelayText, MAX_UNEXPLAINED_DELAY};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WaitKind {
    NodeGracePeriod,
    NodeEvictionRate,
    PressureTransition,
    Toleration,
    Lease,
    ElectionTimeout,
    RestartBackOff,
    ImageBackOff,
    JobBackOff,
    ProbeThreshold,
    FirstProbe,
    StabilizationWindow,
    ImagePull,
    InitContainer,
    Detach,
    Boot,
    TerminationGracePeriod,
    LoadBalancer,
    Schedule,
    TimeToLive,
    ScaleDown,
    /// A wait that has no timer and lasts until another fact ends it.
    Blocked,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait {
    pub kind: WaitKind,
    pub since: SimTime,
    /// When the wait ended. For an open wait, its deadline if it has one.
    pub until: Option<SimTime>,
    pub is_open: bool,
    /// The rule that applies, with its values. It is empty if no rule accounts for the length.
    pub reason: String,
    /// The full name of the setting that decides the length, if a setting does.
    pub setting: Option<String>,
    /// The field that decides the length, or empty.
    pub field: &'static str,
    /// The value of the setting or field, as the user writes it.
    pub value: String,
    /// Another valid value of the setting, to try in a fork.
    pub alternative: Option<String>,
    /// The fact that ended the wait, unless a timer did.
    pub ended_by: Option<FactId>,
}

impl Wait {
    pub fn sentence(&self, lang: Lang) -> String {
        let time = |at: SimTime| rounded_duration(lang, at.since(SimTime::ZERO));
        let until = self.until.unwrap_or(self.since);
        let key = match (self.is_open, self.until) {
            (false, _) => WaitText::Waited,
            (true, Some(_)) => WaitText::WaitingUntil,
            (true, None) => WaitText::Waiting,
        };
        let args = [
            ("span", rounded_duration(lang, until.since(self.since))),
            ("since", time(self.since)),
            ("until", time(until)),
            ("reason", self.reason.clone()),
        ];
        if self.reason.is_empty() { DelayText::Waited.pair() } else { key.pair() }.fill(lang, &args)
    }

    /// The length of a finished wait and the setting or field that determined it, as a short form of the full
    /// sentence.
    pub fn summary(&self, lang: Lang) -> Option<String> {
        let flag = self.setting.as_ref().and_then(|setting| Some(setting.split_once('.')?.1));
        let name = flag.or(self.field.rsplit('.').next().filter(|field| !field.is_empty()))?;
        Some(format!("{}, {name}", rounded_duration(lang, self.until?.since(self.since))))
    }

    /// The assignment for `--set` that changes this wait.
    pub fn assignment(&self) -> Option<String> {
        let setting = self.setting.as_ref()?;
        // A flag that only one component has needs no prefix.
        let flag = setting
            .split_once('.')
            .map(|(_, flag)| flag)
            .filter(|flag| settings::find(flag).is_ok());
        Some(format!("{}={}", flag.unwrap_or(setting), self.alternative.as_ref()?))
    }

    pub(super) fn ended(self, at: SimTime) -> Wait {
        Wait { until: Some(at), is_open: false, ..self }
    }

    pub(super) fn due(self, at: SimTime) -> Wait {
        Wait { until: Some(at), ..self }
    }

    pub(super) fn set_by_field(self, field: &'static str, value: impl ToString) -> Wait {
        Wait { field, value: value.to_string(), ..self }
    }
}

pub(super) fn seconds(count: impl TryInto<u64>) -> Span {
    Span::secs(1).saturating_mul(count.try_into().unwrap_or(0))
}

impl Explainer<'_> {
    /// An open wait without a deadline.
    pub(super) fn wait(
        &self,
        kind: WaitKind,
        since: SimTime,
        key: impl Key,
        args: Args<'_>,
    ) -> Wait {
        Wait {
            kind,
            since,
            until: None,
            is_open: true,
            reason: self.text(key, args),
            setting: None,
            field: "",
            value: String::new(),
            alternative: None,
            ended_by: None,
        }
    }

    /// The value of a setting in this run.
    pub(super) fn setting(&self, name: &str) -> String {
        let cluster = &self.run.plan().cluster;
        let mut older = cluster.kubernetes.older_defaults();
        let older =
            older.find(|(flag, _)| name.ends_with(flag)).map(|(_, value)| value.to_string());
        let default = || Some(settings::find(name).ok()?.default.clone());
        cluster.settings.get(name).cloned().or(older).or_else(default).unwrap_or_default()
    }

    pub(super) fn duration_setting(&self, name: &str) -> Span {
        Span::read(&self.setting(name)).unwrap_or_default()
    }

    /// Attributes a wait to a setting. The suggested alternative is the first valid value of a few
    /// candidates, because settings constrain each other.
    pub(super) fn set_by_setting(&self, wait: Wait, name: &str) -> Wait {
        let value = self.setting(name);
        let candidates = match (value.parse::<u64>(), value.parse::<f64>(), Span::read(&value)) {
            (Ok(number), ..) => {
                vec![(number / 2).to_string(), number.saturating_mul(2).to_string()]
            }
            (_, Ok(number), _) => vec![(number / 2.0).to_string()],
            (.., Some(span)) => [span / 2, span - span / 5, span.saturating_mul(2)]
                .iter()
                .map(Span::write)
                .collect(),
            (.., None) => Vec::new(),
        };
        let current = &self.run.plan().cluster.settings;
        let alternative = candidates.into_iter().find(|candidate| {
            *candidate != value && settings::check_assignment(current, name, candidate).is_none()
        });
        Wait { setting: Some(name.to_owned()), value, alternative, ..wait }
    }

    /// A wait whose length is the duration in a setting. The message gets it as `{value}`.
    pub(super) fn timer(
        &self,
        (kind, key): (WaitKind, impl Key),
        since: SimTime,
        name: &str,
    ) -> Wait {
        let length = self.duration_setting(name);
        let wait = self.wait(kind, since, key, &[("value", &self.span(length))]);
        self.set_by_setting(wait.due(since + length), name)
    }

    /// When a Lease was last renewed. Reads from etcd, because the model omits Leases in large clusters.
    pub(super) fn last_renewal(&self, namespace: &str, name: &str) -> Option<SimTime> {
        let lease = self.run.sim().world().find(Kind::Lease, &ObjectKey::new(namespace, name))?;
        Some(Lease::of(&lease)?.spec.renew_time?.0)
    }

    pub(super) fn node_grace_wait(&self, last_heartbeat: SimTime, before: FactId) -> Wait {
        let name = "kube-controller-manager.node-monitor-grace-period";
        let length = self.duration_setting(name);
        // The controller checks nodes once per period, so it can take one period to notice a heartbeat.
        // The message therefore includes the period.
        let period = self.duration_setting("kube-controller-manager.node-monitor-period");
        let args: Args<'_> = &[
            ("value", &self.span(length)),
            ("period", &self.span(period)),
            ("last", &self.time(last_heartbeat)),
        ];
        // A newly elected controller manager has seen no heartbeat yet, so the grace period restarts at its
        // election.
        let since = self.controller_takeover(last_heartbeat, before);
        let since = since.map_or(last_heartbeat, |takeover| self.time_of(takeover));
        let key =
            if since > last_heartbeat { WaitText::NodeGraceRestarted } else { WaitText::NodeGrace };
        let wait = self.wait(WaitKind::NodeGracePeriod, since, key, args);
        self.set_by_setting(wait.due(since + length), name)
    }

    /// The latest election of a controller manager after `since`.
    pub(super) fn controller_takeover(&self, since: SimTime, before: FactId) -> Option<FactId> {
        let mut recent =
            self.facts(before).take_while(|(_, fact)| fact.at > since).map(|(id, _)| id);
        recent.find(|id| {
            matches!(self.note(*id), Some(Note::Leading { lease, leads: true, .. }) if lease == "kube-controller-manager")
        })
    }

    /// The latest change that put a taint on a node.
    pub(super) fn taint_added(&self, node: &str, taint: &Taint, before: FactId) -> Option<FactId> {
        let is_same = |other: &Taint| other.key == taint.key && other.effect == taint.effect;
        self.transition(before, &ObjectKey::new("", node), |node: &Node| {
            node.spec.taints.iter().any(is_same)
        })
    }

    /// The start and the length of the time for which a pod stays on a node that has a `NoExecute` taint, and the
    /// taint that started the timer.
    fn toleration_period(
        &self,
        pod: &Pod,
        node: &Node,
        before: FactId,
    ) -> Option<(SimTime, Span, Taint)> {
        let limit = |node: &Node| {
            let taints = no_execute_taints(&node.spec.taints);
            let TolerationTime::For(length) = toleration_time(&taints, &pod.spec.tolerations)
            else {
                return None;
            };
            Some((length, taints.into_iter().next()?))
        };
        let present = limit(node)?;
        // `kubectl taint` does not set `timeAdded`, and the timer goes on if one taint replaces another.
        let started =
            self.transition(before, &node.metadata.key(), |node: &Node| limit(node).is_some());
        let stamps = no_execute_taints(&node.spec.taints).into_iter();
        let stamps = stamps.filter_map(|taint| Some(taint.time_added?.0));
        let added = stamps.chain(started.map(|id| self.time_of(id))).min()?;
        let since = pod.metadata.creation_timestamp.map_or(added, |created| created.0.max(added));

        // The timer also keeps its length, unless a new controller manager has started it again.
        let first = started.and_then(|id| limit(self.updated::<Node>(id)?.1)).filter(|first| {
            *first != present && since == added && self.controller_takeover(added, before).is_none()
        });
        let (length, taint) = first.unwrap_or(present);
        Some((since, length, taint))
    }

    pub(super) fn toleration_wait(&self, pod: &Pod, node: &Node, before: FactId) -> Option<Wait> {
        let (since, length, taint) = self.toleration_period(pod, node, before)?;
        let condition = taint.key.strip_prefix("node.kubernetes.io/").unwrap_or_default();
        let flag = format!("default-{condition}-toleration-seconds");
        let args: Args<'_> =
            &[("taint", &taint.key), ("value", &self.span(length)), ("flag", &flag)];
        let takeover = self.controller_takeover(since + MAX_UNEXPLAINED_DELAY, before);
        let since = takeover.map_or(since, |takeover| self.time_of(takeover));
        let wait = |key| {
            let mut wait = self.wait(WaitKind::Toleration, since, key, args).due(since + length);
            if takeover.is_some() {
                wait.reason = self.text(DelayText::StartedOver, &[("text", &wait.reason)]);
            }
            wait
        };
        // Check whether the manifest has its own toleration, because the DefaultTolerationSeconds admission
        // plugin adds the default only if it does not.
        let manifest = || {
            self.run
                .plan()
                .objects
                .iter()
                .find(|object| object.kind() == Kind::Pod && object.key() == pod.metadata.key())
        };
        let template =
            self.controller_of(&pod.metadata).or_else(manifest).and_then(Object::pod_spec);
        let is_explicit = template.is_some_and(|spec| {
            spec.tolerations.iter().any(|toleration| toleration.tolerates(&taint, false))
        });
        let name = format!("kube-apiserver.{flag}");
        Some(if !is_explicit && self.setting(&name) == length.as_secs().to_string() {
            self.set_by_setting(wait(WaitText::DefaultToleration), &name)
        } else {
            wait(WaitText::Toleration)
                .set_by_field("spec.tolerations.tolerationSeconds", length.as_secs())
        })
    }

    /// The wait of the pod that will be evicted from a node next.
    pub(super) fn next_eviction(&self, node: &Node) -> Option<Wait> {
        let pods = self.model.pods_on(&node.metadata.name);
        let pods = pods.filter(|pod| {
            !is_system_pod(pod) && !pod.metadata.is_terminating() && !pod.is_terminal()
        });
        let periods =
            pods.filter_map(|pod| Some((self.toleration_period(pod, node, self.end())?, pod)));
        let (_, pod) = periods.min_by_key(|((since, length, _), _)| *since + *length)?;
        self.toleration_wait(pod, node, self.end())
    }

    /// The time from the deletion of a pod until the kubelet kills its containers.
    pub(super) fn termination_wait(&self, pod: &Pod) -> Option<Wait> {
        let length = seconds(pod.metadata.deletion_grace_period_seconds?);
        let due = pod.metadata.deletion_timestamp?.0;
        let (kind, since) = (WaitKind::TerminationGracePeriod, due.saturating_sub(length));
        let wait =
            self.wait(kind, since, WaitText::TerminationGrace, &[("value", &self.span(length))]);
        Some(wait.due(due).set_by_field("spec.terminationGracePeriodSeconds", length.as_secs()))
    }

    /// The back-off of a container that has been restarted `restarts` times. Its first restart has none.
    pub(super) fn restart_wait(&self, since: SimTime, restarts: i32) -> Wait {
        let name = "kubelet.containerBackOffPeriod";
        let max = self.duration_setting("kubelet.crashLoopBackOff.maxContainerRestartPeriod");
        let first = self.duration_setting(name);
        let args: Args<'_> = &[("value", &self.span(first)), ("max", &self.span(max))];
        let wait = self.wait(WaitKind::RestartBackOff, since, WaitText::RestartBackOff, args);
        let length = first.saturating_mul(1 << (restarts.clamp(1, 32) - 1)).min(max);
        self.set_by_setting(wait.due(since + length), name)
    }

    /// Reads the delay from the kubelet's message: `back-off 1m20s restarting failed container…`.
    pub(super) fn back_off_wait(&self, status: &ContainerStatus) -> Option<Wait> {
        let message = status.state.waiting.as_ref()?.message.strip_prefix("back-off ")?;
        let delay = Span::read(message.split_once(' ')?.0)?;
        let ended = status.last_state.terminated.as_ref()?.finished_at.0;
        Some(self.restart_wait(ended, status.restart_count).due(ended + delay))
    }

    pub(super) fn job_back_off_wait(&self, since: SimTime) -> Wait {
        let args: Args<'_> =
            &[("value", &self.span(INITIAL_BACKOFF)), ("max", &self.span(MAX_BACKOFF))];
        self.wait(WaitKind::JobBackOff, since, WaitText::JobBackOff, args)
    }

    /// The wait for `failureThreshold` consecutive probe failures, after which the probe is considered
    /// failed. If they cannot fill the time until `until`, the probe still succeeded after `since`.
    pub(super) fn probe_wait(
        &self,
        (field, probe): (&str, &Probe),
        since: SimTime,
        until: SimTime,
    ) -> Wait {
        let interval = probe.period_seconds.max(probe.timeout_seconds);
        let length = seconds(i64::from(interval) * i64::from(probe.failure_threshold));
        let fits =
            until.since(since) <= length + seconds(probe.timeout_seconds) + MAX_UNEXPLAINED_DELAY;
        let since = if fits { since } else { until.saturating_sub(length) };
        let period = self.span(seconds(probe.period_seconds));
        let args: Args<'_> =
            &[("probe", &field), ("count", &probe.failure_threshold), ("period", &period)];
        let wait = self.wait(WaitKind::ProbeThreshold, since, WaitText::ProbeThreshold, args);
        wait.set_by_field("failureThreshold", probe.failure_threshold)
    }

    /// The time from the start of a container until a probe first succeeds.
    pub(super) fn first_probe_wait(
        &self,
        (field, probe): (&str, &Probe),
        since: SimTime,
        until: SimTime,
    ) -> Wait {
        let [delay, period] = [probe.initial_delay_seconds, probe.period_seconds].map(seconds);
        let args: Args<'_> =
            &[("probe", &field), ("delay", &self.span(delay)), ("period", &self.span(period))];
        if until.since(since) > delay + period * 2 + MAX_UNEXPLAINED_DELAY {
            return self.wait(WaitKind::FirstProbe, since, DelayText::SlowStart, args);
        } else if probe.initial_delay_seconds == 0 {
            return self
                .wait(WaitKind::FirstProbe, since, WaitText::FirstProbe, args)
                .set_by_field("periodSeconds", probe.period_seconds);
        }
        self.wait(WaitKind::FirstProbe, since, WaitText::DelayedProbe, args)
            .set_by_field("initialDelaySeconds", probe.initial_delay_seconds)
    }

    pub(super) fn image_pull_wait(&self, image: &str, since: SimTime) -> Wait {
        let wait = self.wait(WaitKind::ImagePull, since, WaitText::ImagePull, &[("image", &image)]);
        self.set_by_setting(wait, "containerd.image-pull-bandwidth")
    }

    pub(super) fn init_container_wait(&self, name: &str, since: SimTime) -> Wait {
        self.wait(WaitKind::InitContainer, since, WaitText::InitContainer, &[("name", &name)])
    }

    pub(super) fn boot_wait(&self, group: &str, since: SimTime) -> Option<Wait> {
        let mut groups = self.run.plan().cluster.groups.iter();
        let length = groups.find(|plan| plan.name == group)?.sizes.boot.0;
        let wait =
            self.wait(WaitKind::Boot, since, WaitText::Boot, &[("value", &self.span(length))]);
        Some(wait.due(since + length).set_by_field("autoscale.boot", length))
    }

    pub(super) fn load_balancer_wait(&self, since: SimTime) -> Wait {
        let name = "kube-controller-manager.cloud-balancer-takes";
        self.timer((WaitKind::LoadBalancer, WaitText::LoadBalancer), since, name)
    }

    /// The time for which the attach/detach controller leaves a volume on a node that does not respond.
    pub(super) fn forced_detach_wait(&self, since: SimTime) -> Wait {
        let args: Args<'_> = &[("value", &self.span(MAX_WAIT_FOR_UNMOUNT))];
        self.wait(WaitKind::Detach, since, WaitText::Detach, args).due(since + MAX_WAIT_FOR_UNMOUNT)
    }

    pub(super) fn detach_wait(&self, attachment: &VolumeAttachment) -> Option<Wait> {
        let name = &attachment.spec.node_name;
        let node = self.get::<Node>("", name)?;
        let is_out_of_service =
            node.spec.taints.iter().any(|taint| taint.key == TAINT_OUT_OF_SERVICE);
        if node.status.conditions.is_true(&READY) || is_out_of_service {
            return None;
        }
        let volume = &attachment.spec.source.persistent_volume_name;
        let claim = self.get::<PersistentVolume>("", volume)?.claim()?;
        let needs_volume = |pod: &Pod| {
            pod.spec.node_name == *name
                && pod.metadata.namespace == claim.namespace
                && needs_volumes(pod)
                && pod.claim_names().any(|name| name == claim.name)
        };
        if attachment.metadata.is_terminating() || self.model.pods_on(name).any(needs_volume) {
            return None;
        }
        let mut changes = self.changes(self.end());
        let (last_use, _) =
            changes.find(|(_, change)| versions(change).0.is_some_and(needs_volume))?;
        Some(self.forced_detach_wait(self.time_of(last_use)))
    }
}

/// The next eviction from a node and, with `with_volumes`, the next forced detach from it.
pub fn node_timeouts(run: &Run, node: &Node, with_volumes: bool) -> Vec<Wait> {
    let Some(explainer) = Explainer::new(run, Lang::En) else { return Vec::new() };
    let attachments = explainer.model.of::<VolumeAttachment>().take_while(|_| with_volumes);
    let attachments =
        attachments.filter(|attachment| attachment.spec.node_name == node.metadata.name);
    let detaches = attachments.filter_map(|attachment| explainer.detach_wait(attachment));
    explainer
        .next_eviction(node)
        .into_iter()
        .chain(detaches.min_by_key(|wait| wait.until))
        .collect()
}

/// The wait for the end of a pod's termination grace period, or for its next container restart.
pub fn pod_timeout(run: &Run, pod: &Pod) -> Option<Wait> {
    let explainer = Explainer::new(run, Lang::En)?;
    if pod.metadata.is_terminating() {
        return explainer.termination_wait(pod);
    }
    let statuses = pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
    statuses.filter_map(|status| explainer.back_off_wait(status)).min_by_key(|wait| wait.until)
}
