//! Summarizes all consequences of one change to a workload as a single outcome.
//!
//! An episode begins when a workload is created, scaled or given a new template, or when its pods are created
//! or removed. It is reported when the workload reaches its desired state again, or when it has stalled.

use crate::LineSeverity;
use crate::api::{Kind, Object, ObjectKey, WorkloadProgress};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::number_format::rounded_duration;
use crate::observe::{FactId, ObjectChange};
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};

use super::story_line::{Folding, StoryLine, list_nodes};
use super::timeline::START_UP_LIMIT;
use super::{Story, StoryFact};

/// A completed workload change is reported after this long without further changes. Controllers react within
/// this time.
pub(super) const QUIET_TIME: Span = Span::millis(2_500);

/// A controller that nothing blocks creates the pods of a scale-up within this time.
const MAX_CREATION_TIME: Span = Span::secs(10);

crate::simulation_texts::texts! {
    enum TemplateText {
        OnlyNewPods { tr: "{subject}: şablon değişti ({images}); {kind}, çalışan podları yenilemez", en: "{subject}: the template changed ({images}); a {kind} does not replace running pods" },
    }
}

crate::simulation_texts::texts! {
    /// The outcomes of a change that had stalled. Its length is left out, because the waits below the line are only
    /// those of its last pod, and may not account for it.
    enum ResumedText {
        PodsReady { tr: "{subject}: {pods} pod hazır oldu ({to})", en: "{subject}: {pods} pod(s) ready ({to})" },
        PodsReplaced { tr: "{subject}: {pods} podun yerine yenisi geldi ({from} → {to}) ve hazır oldu", en: "{subject}: {pods} pod(s) replaced ({from} → {to}) and ready" },
        ScaledReady { tr: "{subject}: {before} → {wanted} pod; hepsi hazır", en: "{subject}: {before} → {wanted} pod(s), all ready" },
    }
}

#[derive(Debug, Default)]
pub(super) struct Workloads {
    /// Each workload's object and latest status, by the name under which its pods are reported.
    known: OrderedMap<String, ((Kind, ObjectKey), WorkloadProgress)>,
    episodes: OrderedMap<String, Episode>,
}

#[derive(Debug, Default)]
pub(super) struct Episode {
    since: SimTime,
    /// The time of the latest progress.
    last: SimTime,
    /// Whether the workload itself was created.
    is_new: bool,
    is_start_up: bool,
    pub(super) is_autoscaled: bool,
    /// Whether the workload's pods are expected to terminate, as those of a Job are.
    pub(super) is_batch: bool,
    /// Whether a pod was evicted. Under a PodDisruptionBudget, a drain evicts the next one only after a pause.
    pub(super) has_evictions: bool,
    /// Whether the change to the workload was reported as stalled.
    is_stalled: bool,
    /// Whether the change has ever stalled, even if it has made progress since.
    has_stalled: bool,
    /// Since when the workload has had fewer pods than it wants.
    short_since: Option<SimTime>,
    /// Whether pods were created late, so that their start times do not tell how long the change took.
    has_late_pods: bool,
    replicas_before: Option<i32>,
    /// The container images of the new pod template, if the template changed.
    images: Option<String>,
    /// The new pods that are not ready yet, with the times of their creation.
    starting: OrderedMap<ObjectKey, SimTime>,
    /// The node of each pod that became ready, and the time that the pod took.
    ready: Vec<(String, Span)>,
    /// The node of each pod that was removed.
    removed: Vec<String>,
    /// The ID of the most recent recorded event in which a new pod became ready.
    outcome: Option<FactId>,
}

impl Workloads {
    /// Whether a workload of the initial manifests is still making progress.
    pub(super) fn is_starting_up(&self, now: SimTime) -> bool {
        self.episodes
            .values()
            .any(|episode| episode.is_start_up && now.since(episode.last) <= START_UP_LIMIT)
    }

    /// Returns the workloads of the initial manifests that are not ready. Each gets its own line later.
    pub(super) fn end_start_up(&mut self) -> Vec<String> {
        let open = self.episodes.iter_mut().filter(|(_, episode)| episode.is_start_up);
        open.map(|(name, episode)| {
            (episode.is_start_up, episode.is_stalled) = (false, true);
            let progress = self.known.get(name).map(|(_, progress)| progress);
            progress.map_or(name.clone(), |progress| {
                format!("{name} {}/{}", progress.ready, progress.wanted)
            })
        })
        .collect()
    }
}

/// The name under which a workload is reported.
pub(super) fn workload_name(key: &ObjectKey) -> String {
    if key.namespace == "default" {
        key.name.to_string()
    } else {
        format!("{}/{}", key.namespace, key.name)
    }
}

impl Story {
    /// Returns the workload's ongoing change (its episode), and records that it made progress at `at`.
    pub(super) fn episode(&mut self, workload: &str, at: SimTime) -> &mut Episode {
        let is_start_up =
            self.start_up.since().is_some_and(|since| self.timeline.last_step <= since);
        let begin = || Episode { since: at, is_start_up, ..Episode::default() };
        let episode = self.workloads.episodes.entry(workload.to_owned()).or_insert_with(begin);
        episode.last = at;
        episode
    }

    pub(super) fn on_workload_change(&mut self, at: SimTime, change: &ObjectChange) {
        let Some((object, progress)) =
            change.either().and_then(|object| Some((object, progress_of(object)?)))
        else {
            return;
        };
        if object.meta().controller().is_some_and(|owner| owner.kind == Kind::Deployment) {
            return;
        }
        let name = workload_name(&change.key);
        if change.new.is_none() || object.meta().is_terminating() {
            self.workloads.known.remove(&name);
            return;
        }
        let state = ((change.kind, change.key.clone()), progress);
        let before = self.workloads.known.insert(name.clone(), state).map(|(_, before)| before);
        let Some(old) = &change.old else {
            self.episode(&name, at).is_new = true;
            return;
        };
        let mut has_new_template = old.template() != object.template();
        if has_new_template && matches!(change.kind, Kind::ReplicaSet | Kind::ReplicationController)
        {
            // No rollout follows, so there is no outcome to wait for.
            has_new_template = false;
            let args = [
                ("subject", name.clone()),
                ("kind", change.kind.name().to_string()),
                ("images", template_images(object)),
            ];
            let line = StoryLine::new(at, LineSeverity::Neutral, TemplateText::OnlyNewPods, &args);
            self.timeline.add(line.about(&name, Folding::Similar));
        }
        if has_new_template || old.replicas() != object.replicas() {
            self.begin_change(&name, at, has_new_template);
            let episode = self.episode(&name, at);
            if has_new_template {
                episode.images = Some(template_images(object));
            } else {
                episode.replicas_before = episode.replicas_before.or(old.replicas());
            }
        } else if before != Some(progress) && self.workloads.episodes.contains_key(&name) {
            self.episode(&name, at);
        }
        let Some(episode) = self.workloads.episodes.get_mut(&name) else { return };
        episode.note_shortage(at, progress.have < progress.wanted);

        // Report a confirmed outcome without waiting for `QUIET_TIME`, because the map's log shows it live.
        if episode.is_confirmed_by(progress)
            && self.is_unfolded()
            && let Some(mut episode) = self.workloads.episodes.remove(&name)
        {
            self.report_episode(&name, &mut episode, Span::MAX);
        }
    }

    /// Starts tracking a new change in place of the unfinished one if the workload gets a new pod template,
    /// or is rescaled after the earlier change has stalled.
    fn begin_change(&mut self, name: &str, at: SimTime, has_new_template: bool) {
        let Some(episode) = self.workloads.episodes.get_mut(name) else { return };
        if !episode.is_start_up && (episode.is_stalled || has_new_template) {
            let starting = std::mem::take(&mut episode.starting);
            let short_since = episode.short_since;
            *episode = Episode { since: at, starting, short_since, ..Episode::default() };
        }
    }

    pub(super) fn on_pod_created(&mut self, workload: &str, pod: &ObjectKey, at: SimTime) {
        self.episode(workload, at).starting.insert(pod.clone(), at);
    }

    /// Records that a new pod became ready, or that it terminated without becoming ready.
    pub(super) fn on_pod_started(
        &mut self,
        workload: &str,
        fact: StoryFact<'_>,
        node: Option<&str>,
    ) {
        let Some(episode) = self.workloads.episodes.get_mut(workload) else { return };
        let pod = fact.fields.object.as_ref();
        let Some(created) = pod.and_then(|(_, key)| episode.starting.remove(key)) else { return };
        episode.last = fact.at;
        if let Some(node) = node {
            episode.ready.push((node.to_owned(), fact.at.since(created)));
            episode.outcome = Some(fact.id);
            // Clear `is_stalled` (except for a batch workload), so that the pods that are still missing are
            // reported again.
            episode.is_stalled &= episode.is_batch;
        }
    }

    pub(super) fn on_pod_removed(&mut self, workload: &str, fact: StoryFact<'_>, node: &str) {
        self.on_pod_started(workload, fact, None);
        self.episode(workload, fact.at).removed.push(node.to_owned());
    }

    /// Reports the workload changes that are complete or have stalled.
    pub(super) fn close_episodes(&mut self, now: SimTime, is_end: bool) {
        let mut episodes = std::mem::take(&mut self.workloads.episodes);
        episodes.retain(|name, episode| {
            let idle = if is_end { Span::MAX } else { now.since(episode.last) };
            !self.report_episode(name, episode, idle)
        });
        self.workloads.episodes = episodes;
    }

    /// Reports a change that has made no progress for `idle`, if it is complete or has stalled. Returns whether it
    /// is complete.
    fn report_episode(&mut self, name: &str, episode: &mut Episode, idle: Span) -> bool {
        let (object, progress) =
            self.workloads.known.get(name).map(|(object, progress)| (object, *progress)).unzip();
        let is_complete = idle > QUIET_TIME && episode.is_complete(progress);
        let has_stalled = idle > START_UP_LIMIT && !episode.is_stalled && !episode.is_start_up;
        if !is_complete && !has_stalled {
            return false;
        }
        episode.is_stalled |= !is_complete;
        episode.has_stalled |= !is_complete;
        let is_trouble = |line: &StoryLine| line.tone.is_trouble() && line.concerns(name);
        let has_warning = self.timeline.latest(episode.since, is_trouble).is_some();
        let has_failed = progress.is_none() && episode.ready.is_empty();
        let is_late = has_warning && (has_failed || self.timeline.last_step > episode.since);
        if is_complete && episode.is_start_up && !is_late {
            let wanted = progress.and_then(|progress| usize::try_from(progress.wanted).ok());
            self.start_up.on_ready(episode.last, name, wanted.unwrap_or(episode.ready.len()));
            return true;
        }
        if is_complete && episode.is_start_up {
            self.start_up.on_late(name);
        }
        let start_times = episode.ready.iter().map(|(_, took)| *took);
        let is_delayed = episode.has_late_pods || episode.short_since.is_some();
        if is_delayed && episode.is_autoscaled {
            self.series.on_pods_late(name);
        }
        let is_folded = is_complete
            && episode.is_autoscaled
            && !is_delayed
            && self.series.on_pods_ready(name, start_times);
        let message = if is_complete {
            episode.outcome_message(progress, has_warning)
        } else {
            episode.stall_message(progress.is_some(), has_warning)
        };
        if let Some((tone, message)) = message.filter(|_| !is_folded) {
            let mut line =
                episode.line(name, tone, message, progress.unwrap_or_default(), self.lang);
            line.object = object.cloned();
            self.timeline.add(line);
        }
        is_complete
    }
}

/// The status of any workload. Deployments and ReplicaSets do not implement [`Object::progress`].
pub(crate) fn progress_of(workload: &Object) -> Option<WorkloadProgress> {
    let (have, ready, available, updated, observed) =
        if let Object::Deployment(deployment) = workload {
            let status = &deployment.status;
            (
                status.replicas,
                status.ready_replicas,
                status.available_replicas,
                status.updated_replicas,
                status.observed_generation,
            )
        } else if let Object::ReplicaSet(set) = workload {
            let status = &set.status;
            (
                status.replicas,
                status.ready_replicas,
                status.available_replicas,
                status.replicas,
                status.observed_generation,
            )
        } else {
            return workload.progress();
        };
    let wanted = workload.replicas()?;
    let rolled_out = observed >= workload.meta().generation && updated.min(available) >= wanted;
    Some(WorkloadProgress { wanted, have, ready, available, updated, rolled_out })
}

fn template_images(workload: &Object) -> String {
    let containers =
        workload.template().into_iter().flat_map(|template| template.spec.containers.iter());
    containers.map(|container| container.image.as_str()).collect::<Vec<_>>().join(", ")
}

impl Episode {
    fn note_shortage(&mut self, at: SimTime, lacks_pods: bool) {
        let since = self.short_since.unwrap_or(at);
        self.has_late_pods |= at.since(since) > MAX_CREATION_TIME;
        self.short_since = lacks_pods.then_some(since);
    }

    fn is_complete(&self, progress: Option<WorkloadProgress>) -> bool {
        self.starting.is_empty()
            && progress.is_none_or(|progress| {
                progress.have == progress.wanted
                    && (!self.is_new || progress.ready >= progress.wanted)
                    && (self.images.is_none() || progress.rolled_out)
            })
    }

    /// Whether the workload's status already shows the outcome, so that no controller has anything left to do.
    fn is_confirmed_by(&self, progress: WorkloadProgress) -> bool {
        let is_scaled = self.replicas_before.is_some_and(|before| before != progress.wanted);
        (is_scaled || !self.ready.is_empty())
            && !self.is_start_up
            && !self.is_batch
            && !self.has_evictions
            && progress.available >= progress.wanted
            && self.is_complete(Some(progress))
    }

    fn outcome_message(
        &self,
        progress: Option<WorkloadProgress>,
        has_warning: bool,
    ) -> Option<(LineSeverity, StoryText)> {
        let exists = progress.is_some();
        let is_scaled =
            progress.zip(self.replicas_before).is_some_and(|(now, before)| now.wanted != before);
        Some(match (self.ready.is_empty(), self.removed.is_empty()) {
            (false, _) if self.images.is_some() && exists => {
                (LineSeverity::Good, StoryText::RolledOut)
            }
            (true, _) if self.images.is_some() && exists => {
                (LineSeverity::Good, StoryText::TemplateTaken)
            }
            (false, _) if is_scaled => (LineSeverity::Good, StoryText::ScaledReady),
            (true, _) if is_scaled => (LineSeverity::Neutral, StoryText::Scaled),
            // The start of a Job's pods is not reported, because the outcome of a Job is their completion.
            (false, _) if self.is_batch && !self.is_stalled => return None,
            (false, false) if !self.is_batch => (LineSeverity::Good, StoryText::PodsReplaced),
            (false, _) => (LineSeverity::Good, StoryText::PodsReady),
            (true, false) if !has_warning => (LineSeverity::Neutral, StoryText::PodsRemoved),
            (true, _) => return None,
        })
    }

    /// The message for a stalled workload change. It may be `None` if a warning about the workload already
    /// explains the stall.
    fn stall_message(&self, exists: bool, has_warning: bool) -> Option<(LineSeverity, StoryText)> {
        let message = match (self.starting.is_empty(), self.ready.is_empty()) {
            _ if self.images.is_some() && exists => StoryText::RolloutStands,
            (_, false) if exists => StoryText::PodsMissing,
            _ if has_warning => return None,
            (false, _) => StoryText::PodsStarting,
            (true, _) if self.removed.is_empty() => StoryText::PodsMissing,
            (true, _) => StoryText::PodsRemoved,
        };
        Some((LineSeverity::Warning, message))
    }

    fn line(
        &self,
        name: &str,
        tone: LineSeverity,
        message: StoryText,
        progress: WorkloadProgress,
        lang: Lang,
    ) -> StoryLine {
        let args = [
            ("subject", name.to_owned()),
            ("pods", self.ready.len().to_string()),
            ("removed", self.removed.len().to_string()),
            ("starting", self.starting.len().to_string()),
            ("from", list_nodes(lang, &self.removed)),
            ("to", list_nodes(lang, self.ready.iter().map(|(node, _)| node))),
            ("span", rounded_duration(lang, self.last.since(self.since))),
            ("before", self.replicas_before.unwrap_or(0).to_string()),
            ("wanted", progress.wanted.to_string()),
            ("updated", progress.updated.to_string()),
            ("ready", progress.ready.to_string()),
            ("images", self.images.clone().unwrap_or_default()),
        ];
        let mut line =
            StoryLine::new(self.last, tone, message, &args).about(name, Folding::Outcome);
        line.pattern = format!("{message:?}");
        let resumed = [
            (StoryText::PodsReady, ResumedText::PodsReady),
            (StoryText::PodsReplaced, ResumedText::PodsReplaced),
            (StoryText::ScaledReady, ResumedText::ScaledReady),
        ];
        if self.has_stalled
            && let Some((_, text)) = resumed.iter().find(|(timed, _)| *timed == message)
        {
            line.timed_message = Some((self.last.since(self.since), line.message));
            line.message = text.pair();
        }
        line.waits_from = self.since + QUIET_TIME;
        line.is_rollout = message == StoryText::RolledOut;
        line.outcome = self.outcome.filter(|_| tone == LineSeverity::Good);
        line
    }
}
