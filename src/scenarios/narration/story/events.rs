//! Selects the Events to report, and translates the messages of Kubernetes' components.

use std::borrow::Cow;

use crate::LineSeverity;
use crate::api::{Event, Kind, ObjectKey, Pod, Resource as _, Str, Uid};
use crate::fact_sentence::{format_fact, object_name, workload_of};
use crate::kernel::{OrderedMap, SimTime};
use crate::observe::{FactFields, FactKind, Observation};
use prova_client::CorrelateConfig;

use crate::simulation_texts::story::{ComponentMessage, StoryText};
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::cri::ProbeKind;
use crate::wire::decision_reasons::DecisionReason;

use super::pods::{NarratedPod, cron_job_of};
use super::story_line::{Folding, StoryLine, Withdrawal};
use super::{CONSEQUENCE_WINDOW, Story, StoryFact};

/// The reasons of warnings that duplicate a reported object change or another Event.
const REDUNDANT_REASONS: [&str; 4] =
    ["FailedScheduling", "NodeNotReady", "BackOff", "FailedComputeMetricsReplicas"];
/// Events that are not warnings, but are reported because they describe an outcome.
const NOTABLE_EVENTS: [(Kind, &str); 8] = [
    (Kind::Pod, "Preempted"),
    (Kind::Pod, "Evicted"),
    (Kind::Pod, "DeviceTaintManagerEviction"),
    (Kind::Pod, "NotTriggerScaleUp"),
    (Kind::Job, "Completed"),
    (Kind::Job, "Suspended"),
    (Kind::Job, "Resumed"),
    (Kind::CronJob, "JobAlreadyActive"),
];

/// Follows the rate limit that each component applies to its Events about one object. Once it is reached, a failure
/// can go on for minutes without an Event.
#[derive(Debug, Default)]
pub(super) struct EventRateLimits {
    /// The time at which the whole burst is available again, by object and component.
    refilled_at: OrderedMap<(Uid, Str), SimTime>,
    next_cleanup: SimTime,
}

impl EventRateLimits {
    /// Counts the write of an Event. Returns whether it has used up the burst.
    fn record(&mut self, event: &Event, at: SimTime) -> bool {
        let CorrelateConfig { burst, refill, .. } = CorrelateConfig::default();
        if at >= self.next_cleanup {
            self.refilled_at.retain(|_, refilled| *refilled > at);
            self.next_cleanup = at + refill;
        }
        let key = (event.involved_object.uid, event.source.component.clone());
        let refilled = self.refilled_at.entry(key).or_default();
        *refilled = at.max(*refilled) + refill;
        refilled.since(at) > refill.saturating_mul(u64::from(burst - 1))
    }
}

/// A Kubernetes Event, and the object that it is about.
struct ObservedEvent<'f> {
    kind: Kind,
    key: &'f ObjectKey,
    /// What is known about the object, if it is a pod.
    pod: Option<NarratedPod>,
    reason: &'f str,
    message: Cow<'f, str>,
    is_warning: bool,
}

impl ObservedEvent<'_> {
    fn is_eviction(&self) -> bool {
        // The Event for a canceled eviction has the same reason.
        self.reason == "TaintManagerEviction" && self.message.starts_with("Marking")
    }

    fn is_metrics_outage(&self) -> bool {
        capture(ComponentMessage::MetricsUnavailable.pair().en, &self.message).is_some()
    }

    fn is_notable(&self) -> bool {
        if self.is_eviction() || NOTABLE_EVENTS.contains(&(self.kind, self.reason)) {
            return true;
        }
        self.is_warning && !REDUNDANT_REASONS.contains(&self.reason)
    }

    /// Whether the Event is an expected consequence of what was already reported about its pod.
    fn is_routine(&self) -> bool {
        let is_failed_probe = self.reason == "Unhealthy";
        // The Event of a probe can arrive after its pod was deleted.
        let Some(pod) = &self.pod else { return is_failed_probe };

        let is_known_unready =
            pod.was_ready && !pod.is_ready && self.message.starts_with("Readiness");
        // A failed image pull causes three Events. Only the first contains the error.
        let repeats_pull_error = self.message.ends_with("Error: ErrImagePull")
            || self.message.ends_with("Error: ImagePullBackOff");
        pod.is_system
            || repeats_pull_error
            || (is_failed_probe && (pod.is_ending || is_known_unready))
    }

    /// The name under which the Event is reported. Users know their workloads, not the objects that
    /// controllers create for them.
    fn subject(&self, observation: &Observation) -> String {
        if let Some(pod) = &self.pod {
            return pod.owner.clone();
        }
        if self.kind == Kind::Job
            && let Some(cron_job) = cron_job_of(self.key, observation)
        {
            return object_name(Kind::CronJob, &cron_job);
        }
        if self.kind == Kind::ReplicaSet {
            return workload_of(self.kind, self.key, None, observation);
        }
        object_name(self.kind, self.key)
    }

    fn text(&self, lang: Lang) -> String {
        let text = translate_message(&self.message, lang);
        match self.reason {
            // This is the status that `kubectl get pods` shows, and so the term that users search for.
            "Failed" if self.message.starts_with("Failed to pull") => {
                format!("ImagePullBackOff: {text}")
            }
            "Failed" | "Unhealthy" => text,
            reason => format!("{reason}: {text}"),
        }
    }

    /// The reason and the message without names, numbers and addresses, so that Events that differ only in
    /// those are merged as repeats.
    fn pattern(&self) -> String {
        let mut pattern = self.reason.to_owned();
        for word in shorten_message(&self.message).split(' ') {
            if !word.contains(|ch: char| ch == '-' || ch.is_ascii_digit()) {
                pattern.push_str(word);
            }
        }
        pattern
    }
}

/// The message for a `Killing` Event about a container that failed its probe under the restart policy `Never`. If it
/// was the pod's last container, the Event does not mention the probe, so the kubelet's report is read.
fn probe_kill_without_restart(fact: &StoryFact<'_>, pod: &ObjectKey) -> Option<String> {
    if fact.field("reason") != "Killing" {
        return None;
    }
    fact.observation.reasons.about(Kind::Pod, pod).find_map(|(at, reason)| {
        let DecisionReason::ProbeKill { container, probe, restarts: false, .. } = reason else {
            return None;
        };
        let probe = if *probe == ProbeKind::Startup { "startup" } else { "liveness" };
        let failure = format!("Container {container} failed {probe} probe");
        let message = fact.field("message");
        let is_same_container =
            message == failure || message == format!("Stopping container {container}");
        let is_recent = (at..=at + CONSEQUENCE_WINDOW).contains(&fact.at);
        (is_same_container && is_recent).then(|| format!("{failure}, will be stopped"))
    })
}

impl Story {
    pub(super) fn on_event(&mut self, fact: StoryFact<'_>) {
        let Some(event) = self.read_event(&fact) else { return };
        if event.is_notable() && !event.is_routine() && !self.is_about_trial_job(&event) {
            let subject = event.subject(fact.observation);
            if event.is_eviction() {
                self.on_eviction(fact, subject);
            } else {
                let line = self.event_line(fact.at, &event, &subject);
                self.timeline.add(fact.as_outcome(line));
            }
        }
        if self.reaches_rate_limit(fact) {
            self.hide_ends_of_warnings(&event, fact);
        }
    }

    fn reaches_rate_limit(&mut self, fact: StoryFact<'_>) -> bool {
        let what = fact.observation.facts.get(fact.id).map(|fact| &fact.what);
        let Some(FactKind::Changed(change)) = what else { return false };
        let stored = change.new.as_ref().and_then(Event::of);
        stored.is_some_and(|event| self.event_limits.record(event, fact.at))
    }

    /// Marks the recent warnings about an Event's object, whose last Event no longer tells when they ended.
    fn hide_ends_of_warnings(&mut self, event: &ObservedEvent<'_>, fact: StoryFact<'_>) {
        let subject = event.subject(fact.observation);
        let since = fact.at.saturating_sub(CorrelateConfig::default().refill);
        // The failed readiness probes of a pod that has become unready are not added to their line.
        let has_untold_repeats =
            event.pod.as_ref().is_some_and(|pod| pod.was_ready && !pod.is_ready);
        let is_limited = |line: &StoryLine| {
            line.folding == Folding::Lasting
                && !line.has_unknown_end
                && line.concerns(&subject)
                && (has_untold_repeats || line.may_repeat_after(fact.at))
        };
        while let Some(line) = self.timeline.latest(since, is_limited) {
            line.has_unknown_end = true;
        }
    }

    fn read_event<'f>(&self, fact: &'f StoryFact<'_>) -> Option<ObservedEvent<'f>> {
        let (kind, key) = fact.fields.object.as_ref()?;
        let final_kill = probe_kill_without_restart(fact, key);
        // The kubelet records a kill after a failed probe as a Normal Event.
        let is_warning = fact.field("type") == "Warning"
            || fact.field("message").ends_with("probe, will be restarted")
            || final_kill.is_some();
        Some(ObservedEvent {
            kind: *kind,
            key,
            pod: if *kind == Kind::Pod { self.involved_pod(key, fact.observation) } else { None },
            reason: fact.field("reason"),
            message: final_kill.map_or(Cow::Borrowed(fact.field("message")), Cow::Owned),
            is_warning,
        })
    }

    fn involved_pod(&self, key: &ObjectKey, observation: &Observation) -> Option<NarratedPod> {
        if let Some(pod) = self.pods.get(key) {
            return Some(pod.clone());
        }
        // The story tracks a pod only from its first change, which a pod of a dump may never have.
        let stored = Pod::of(observation.model.get(Kind::Pod, key)?)?;
        Some(NarratedPod::new(stored, observation))
    }

    /// Whether the CronJob controller warns about a Job that Prova itself started to try the CronJob.
    fn is_about_trial_job(&self, event: &ObservedEvent<'_>) -> bool {
        event.reason == "UnexpectedJob"
            && self.tried_cron_jobs.contains(event.key)
            && event.message.ends_with(&format!(" {}-manual", event.key.name))
    }

    fn event_line(&self, at: SimTime, event: &ObservedEvent<'_>, subject: &str) -> StoryLine {
        let text = format!("{subject}: {}", event.text(self.lang));
        let mut line = if event.is_warning {
            StoryLine::sentence(at, (LineSeverity::Warning, text)).about(subject, Folding::Lasting)
        } else {
            StoryLine::sentence(at, (LineSeverity::Neutral, text)).about(subject, Folding::Similar)
        };
        line.pattern = event.pattern();
        if let Some(pod) = &event.pod {
            line = line.with_member(&event.key.name, &pod.node);
        }

        line.withdrawal = match &event.pod {
            // A probe may fail while the pod starts. That matters only if the pod does not become ready.
            Some(pod) if event.reason == "Unhealthy" && !pod.was_ready => Withdrawal::IfReady,
            Some(_) if event.reason == "FailedMount" => self.start_up_withdrawal(),
            // Drop this warning if a scaling decision follows soon, because an autoscaler has no metrics
            // until its first pods have been measured.
            None if event.reason == "FailedGetResourceMetric" && !event.is_metrics_outage() => {
                Withdrawal::IfReady
            }
            Some(_) | None => Withdrawal::Never,
        };
        line
    }

    /// Reports that a CronJob has created a Job. This uses the creation of the Job object, because the
    /// corresponding Event is rate-limited and would give too low a count.
    pub(super) fn on_job_created(&mut self, fact: StoryFact<'_>) {
        let Some((Kind::Job, key)) = &fact.fields.object else { return };
        let Some(cron_job) = fact.field("owner").strip_prefix("CronJob/") else { return };
        let subject = object_name(Kind::CronJob, &ObjectKey::new(key.namespace.clone(), cron_job));
        let line = StoryLine::new(
            fact.at,
            LineSeverity::Neutral,
            StoryText::JobCreated,
            &[("subject", subject.clone())],
        );
        self.timeline.add(line.about(&subject, Folding::Similar));
    }

    /// Reports an eviction. Workloads that lose pods to a taint at the same time share a line.
    fn on_eviction(&mut self, fact: StoryFact<'_>, workload: String) {
        let line = StoryLine::new(fact.at, LineSeverity::Warning, StoryText::Evicted, &[])
            .about("", Folding::Never);
        let is_eviction = |earlier: &StoryLine| earlier.pattern == line.pattern;
        if let Some(earlier) =
            self.timeline.line_to_extend(fact.at, CONSEQUENCE_WINDOW, is_eviction)
        {
            // If the workload's replacement pods are also evicted, extend the line's time range.
            if earlier.members.contains_key(&workload) {
                earlier.to = fact.at;
            }
            earlier.members.entry(workload).or_insert((String::new(), 1));
        } else {
            self.timeline.add(fact.as_outcome(line.with_member(&workload, "")));
        }
    }
}

/// Returns the severity and the sentence for a recorded simulation event. Any message from a Kubernetes
/// component in it is translated.
pub(super) fn translate_fact(fields: &FactFields, lang: Lang) -> (LineSeverity, String) {
    let mut fields = fields.clone();
    for (_, message) in fields.fields.iter_mut().filter(|(name, _)| *name == "message") {
        *message = translate_message(message, lang);
    }
    format_fact(&fields, lang)
}

/// Removes the redundant parts of a component's message, and translates it. In Turkish, an unknown message is
/// quoted untranslated.
pub(super) fn translate_message(message: &str, lang: Lang) -> String {
    let message = shorten_message(message);
    match lang {
        Lang::En => message,
        Lang::Tr => translate(&message).unwrap_or_else(|| format!("“{message}”")),
    }
}

/// Translates the component message at the end of a status, if the message is recognized.
pub fn translate_status(status: &str, lang: Lang) -> String {
    let mut starts = status.match_indices(": ").map(|(at, _)| status.split_at(at + ": ".len()));
    let translated = starts
        .find_map(|(head, message)| Some(head.to_owned() + &translate(&shorten_message(message))?));
    translated.filter(|_| lang == Lang::Tr).unwrap_or_else(|| status.to_owned())
}

fn shorten_message(message: &str) -> String {
    let message = [". preemption: ", " (Client.Timeout exceeded"]
        .iter()
        .fold(message, |text, tail| text.split(tail).next().unwrap_or(text));
    let message =
        message.trim_start_matches("(combined from similar events): ").trim_end_matches([' ', '.']);
    if let Some([(_, image), .., (_, why)]) =
        capture("{image}: rpc error: {_}: failed to resolve reference \"{_}\": {why}", message)
            .as_deref()
    {
        return format!("{image}: {why}");
    }
    if let Some([_, (_, error)]) = capture("Pod resize {_}\"error\":\"{why}\"}", message).as_deref()
    {
        return (*error).to_owned();
    }
    // Remove the parenthesized advice that PodSecurity appends to each violated rule.
    if let Some((head, rules)) = message.split_once("PodSecurity \"") {
        let parts =
            rules.split(" (").map(|part| part.rsplit_once(')').map_or(part, |(_, rest)| rest));
        return format!("{head}PodSecurity \"{}", parts.collect::<String>());
    }
    message.to_owned()
}

fn translate(message: &str) -> Option<String> {
    let translate_part = |part: &str| translate(part).unwrap_or_else(|| format!("“{part}”"));
    ComponentMessage::ALL.iter().find_map(|known| {
        let args = capture(known.pair().en, message)?.into_iter().map(|(name, value)| match name {
            "why" => (name, translate_part(value)),
            "list" => (name, value.split(", ").map(translate_part).collect::<Vec<_>>().join(", ")),
            "resource" if value == "memory" => (name, "bellek".to_owned()),
            _ => (name, value.to_owned()),
        });
        Some(known.fill(Lang::Tr, &args.collect::<Vec<_>>()))
    })
}

/// Matches the whole of `text`, and returns the value of each placeholder. A `{count}` must be a number.
fn capture<'t>(pattern: &'static str, text: &'t str) -> Option<Vec<(&'static str, &'t str)>> {
    let Some((literal, rest)) = pattern.split_once('{') else {
        return (pattern == text).then(Vec::new);
    };
    let (text, (name, rest)) = (text.strip_prefix(literal)?, rest.split_once('}')?);
    let mut ends = (0..=text.len()).filter(|end| text.is_char_boundary(*end));
    let next = rest.split('{').next().unwrap_or_default();
    let end =
        if rest.is_empty() { text.len() } else { ends.find(|end| text[*end..].starts_with(next))? };
    let mut values = capture(rest, &text[end..])
        .filter(|_| name != "count" || text[..end].parse::<u64>().is_ok())?;
    values.insert(0, (name, &text[..end]));
    Some(values)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_messages_are_translated_and_others_are_quoted() {
        for (message, turkish) in [
            (
                "0/3 nodes are available: 1 node(s) had untolerated taint {a: b}, 2 Insufficient cpu. preemption: 0/3 nodes are available: 3 No victims.",
                "3 düğümün hiçbiri uygun değil: 1 düğümdeki {a: b} lekesine podun toleransı yok, 2 düğümde cpu yetmiyor",
            ),
            ("Error: configmap \"tarif\" not found", "tarif adlı configmap yok"),
            (
                "Readiness probe failed: no such file",
                "Readiness yoklaması başarısız: “no such file”",
            ),
            ("Çok Insufficient words", "“Çok Insufficient words”"),
        ] {
            assert_eq!(translate_message(message, Lang::Tr), turkish);
        }
    }
}
