//! Counts the overloaded pods of a workload or a Service, so that their overload is not told as one pod's fault.

use crate::api::Pod;
use crate::runner::{PodDegradation, Run, degradation};
use crate::simulation_texts::{Key as _, Lang, texts};

texts! {
    enum OverloadedPodsText {
        All { tr: "{total} podun hepsi aşırı yüklü", en: "all {total} pods are overloaded" },
        Several { tr: "{total} poddan {count} tanesi aşırı yüklü", en: "{count} of {total} pods are overloaded" },
    }
}

pub(crate) fn degradation_of(run: &Run, pod: &Pod) -> Option<PodDegradation> {
    let mut hosted = run.sim().world().runtime(&pod.spec.node_name)?.aboard(run.now());
    let (_, activity) = hosted.find(|(other, _)| other.metadata.uid == pod.metadata.uid)?;
    degradation(run, pod, activity)
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct OverloadedPods {
    count: usize,
    total: usize,
}

impl OverloadedPods {
    /// Returns `None` unless several of the pods are overloaded. Pods that have ended or are terminating do not count.
    pub(crate) fn among(run: &Run, pods: &[&Pod]) -> Option<OverloadedPods> {
        let (mut count, mut total) = (0, 0);
        for pod in pods.iter().filter(|pod| !pod.is_terminal() && !pod.metadata.is_terminating()) {
            total += 1;
            count += usize::from(degradation_of(run, pod) == Some(PodDegradation::Overloaded));
        }
        (count > 1).then_some(OverloadedPods { count, total })
    }

    pub(crate) fn describe(self, lang: Lang) -> String {
        let text = if self.count == self.total {
            OverloadedPodsText::All
        } else {
            OverloadedPodsText::Several
        };
        text.fill(lang, &[("count", self.count.to_string()), ("total", self.total.to_string())])
    }
}
