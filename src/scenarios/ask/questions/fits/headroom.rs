//! Measures how many more replicas fit after the manifests are applied.

use crate::api::Kind;
use crate::ask::remedy::find_hpa;
use crate::ask::script::format_object_ref;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::SurveyedWorkload;
use crate::ask::trial::{AskTrial, MAX_WAIT, QUIET_PERIOD, TICK};
use crate::ask::{capacity, localize, shortage, survey};
use crate::ui_texts::ask::AnswerNoteText;

use super::HEADROOM_LIMITS;

/// Uses a copy of the simulation to measure how many more replicas can be scheduled without preemption, and
/// why the next replica cannot be.
pub(super) fn measure_headroom(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
    workload: &SurveyedWorkload,
) -> Result<Option<String>, AskError> {
    let (lang, model, (kind, key)) = (study.lang, trial.committed_state(), &workload.owner);
    let (Some(pod), Some(desired)) = (
        shortage::active_pods(workload, model).pop(),
        survey::desired_replicas(&workload.owner, model),
    ) else {
        return Ok(None);
    };
    let capacity = capacity::count_fitting_pods(&pod.spec, trial).min(HEADROOM_LIMITS.1);
    let placed = |trial: &AskTrial| {
        shortage::active_pods(workload, trial.committed_state())
            .iter()
            .filter(|pod| !pod.spec.node_name.is_empty())
            .count()
    };
    let (mut fork, mut count) = (trial.clone(), desired);
    if let Some(hpa) = find_hpa(&workload.owner, model) {
        let hpa = format_object_ref(Kind::HorizontalPodAutoscaler, &hpa.metadata.key());
        fork.schedule_step(study, format!("delete({hpa})"), String::new())?;
        fork.run_for(TICK + TICK);
    }
    fork.schedule_step(
        study,
        format!("scale({}, {})", format_object_ref(*kind, key), desired + capacity),
        String::new(),
    )?;
    let victims = |trial: &AskTrial| {
        trial.watch.histories().map(|(_, record)| record.preempted.len()).sum::<usize>()
    };
    fork.run_until_done_or_idle((QUIET_PERIOD, MAX_WAIT), &mut |fork| {
        let preempts = victims(fork) > victims(trial);
        count = if preempts { count } else { placed(fork) };
        preempts || count >= desired + capacity
    });
    let count = count.saturating_sub(desired);
    let reason = shortage::diagnose_shortage(&fork, workload, lang)
        .filter(|_| count < capacity)
        .map(|shortage| shortage.text);
    Ok(Some(match reason {
        _ if count >= HEADROOM_LIMITS.1 => {
            localize!(lang, AnswerNoteText::AtLeastMore, object = workload.name(), count = count)
        }
        Some(reason) => localize!(
            lang,
            AnswerNoteText::MoreUntil,
            object = workload.name(),
            count = count,
            why = reason
        ),
        None => localize!(lang, AnswerNoteText::More, object = workload.name(), count = count),
    }))
}
