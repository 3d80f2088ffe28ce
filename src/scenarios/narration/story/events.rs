//! Selects the Events to report, and translates the messages of Kubernetes' components.

use crate::LineSeverity;
use crate::api::{Kind, ObjectKey, Pod, Resource as _};
use crate::fact_sentence::{format_fact, object_name, workload_of};
use crate::observe::FactFields;

use crate::simulation_texts::story::{ComponentMessage, StoryText};
use crate::simulation_texts::{Key as _, Lang};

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

impl Story {
    pub(super) fn on_event(&mut self, fact: StoryFact<'_>) {
        let Some((kind, key)) = &fact.fields.object else { return };
        let (reason, message) = (fact.field("reason"), fact.field("message"));
        let stored = || {
            Some(NarratedPod::new(
                Pod::of(fact.observation.model.get(*kind, key)?)?,
                fact.observation,
            ))
        };
        let pod = self.pods.get(key).filter(|_| *kind == Kind::Pod).cloned().or_else(stored);
        let is_warning =
            fact.field("type") == "Warning" || message.ends_with("probe, will be restarted");
        // Also check the message, because the Event for a canceled eviction has the same reason.
        let is_eviction = reason == "TaintManagerEviction" && message.starts_with("Marking");
        let is_told = is_eviction
            || NOTABLE_EVENTS.contains(&(*kind, reason))
            || is_warning && !REDUNDANT_REASONS.contains(&reason);
        let is_routine =
            pod.as_ref().map_or(reason == "Unhealthy", |pod| is_routine(pod, reason, message));
        let is_about_trial = reason == "UnexpectedJob"
            && self.tried_cron_jobs.contains(key)
            && message.ends_with(&format!(" {}-manual", key.name));
        if !is_told || is_routine || is_about_trial {
            return;
        }
        let subject =
            match (&pod, cron_job_of(key, fact.observation).filter(|_| *kind == Kind::Job)) {
                (Some(pod), _) => pod.owner.clone(),
                (None, Some(cron_job)) => object_name(Kind::CronJob, &cron_job),
                (None, None) if *kind == Kind::ReplicaSet => {
                    workload_of(*kind, key, None, fact.observation)
                }
                (None, None) => object_name(*kind, key),
            };
        if is_eviction {
            return self.on_eviction(fact, subject);
        }
        let tone = if is_warning { LineSeverity::Warning } else { LineSeverity::Neutral };
        let text = translate_message(message, self.lang);
        let text = match reason {
            "Failed" if message.starts_with("Failed to pull") => {
                format!("ImagePullBackOff: {text}")
            }
            "Failed" | "Unhealthy" => text,
            _ => format!("{reason}: {text}"),
        };
        let folding = if is_warning { Folding::Lasting } else { Folding::Similar };
        let mut line = StoryLine::sentence(fact.at, (tone, format!("{subject}: {text}")))
            .about(&subject, folding);
        // Leave names, numbers and addresses out of the pattern, so that Events that differ only in those are
        // merged as repeats.
        let message = shorten_message(message);
        let words = message
            .split(' ')
            .filter(|word| !word.contains(|ch: char| ch == '-' || ch.is_ascii_digit()));
        line.pattern = words.fold(reason.to_owned(), |pattern, word| pattern + word);
        if let Some(pod) = &pod {
            line = line.with_member(fact.name(), &pod.node);
        }
        line.withdrawal = match &pod {
            Some(pod) if reason == "Unhealthy" && !pod.was_ready => Withdrawal::IfReady,
            Some(_) if reason == "FailedMount" => self.start_up_withdrawal(),
            // Drop this warning if a scaling decision follows soon, because an autoscaler has no metrics
            // until its first pods have been measured.
            None if reason == "FailedGetResourceMetric" => Withdrawal::IfReady,
            Some(_) | None => Withdrawal::Never,
        };
        self.timeline.add(fact.as_outcome(line));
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
        let since = fact.at.saturating_sub(CONSEQUENCE_WINDOW);
        if let Some(earlier) =
            self.timeline.latest(since, |earlier| earlier.pattern == line.pattern)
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

/// Whether an Event about a pod is an expected consequence of what was already reported about the pod.
fn is_routine(pod: &NarratedPod, reason: &str, message: &str) -> bool {
    let is_known_unready = pod.was_ready && !pod.is_ready && message.starts_with("Readiness");
    pod.is_system
        || reason == "Unhealthy" && (pod.is_ending || is_known_unready)
        // A failed image pull causes three Events. Report only the first, which contains the error.
        || message.ends_with("Error: ErrImagePull")
        || message.ends_with("Error: ImagePullBackOff")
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
