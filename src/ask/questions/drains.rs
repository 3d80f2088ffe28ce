//! Draining one node, and what it means when that does not finish.

use std::sync::Arc;

use crate::api::{IntOrString, Kind, Pod, PodDisruptionBudget, Resource as _, Str};
use crate::ask::answer::Assumed;
use crate::ask::capacity::is_daemon;
use crate::ask::outcome::{Outcome, State, all_recover, with_pending};
use crate::ask::remedy::{Change, Needs, replicas};
use crate::ask::script::quoted;
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{Class, Workload, owner_of};
use crate::ask::trial::{PATIENCE, QUIET, Subject, TICK, Trial};
use crate::ask::{listed, say, shortage};
use crate::kernel::SimTime;
use crate::narration::shorten_messages::bounded;
use crate::observe::Model;
use crate::texts::Lang;
use crate::texts::ask::{Assuming, Finding, Noting, Summing};

/// A drain that has not ended well.
#[derive(Clone, Debug)]
pub(super) struct Stuck {
    pub(super) node: Str,
    pub(super) began: SimTime,
    /// kubectl's error, if it gave up.
    error: Option<Str>,
}

impl Stuck {
    /// Whether kubectl is still asking.
    pub(super) fn waits(&self) -> bool {
        self.error.is_none()
    }
}

fn command(node: &str) -> String {
    format!("kubectl drain {node} ")
}

/// Drains a node, and waits until that is done or nothing moves any more.
pub(super) fn drain(
    study: &Study,
    trial: &mut Trial,
    node: &Str,
) -> Result<Option<Stuck>, Refusal> {
    let force = if study.options.force { ", force: true" } else { "" };
    let words = format!("drain(node: {}, delete_emptydir_data: true{force})", quoted(node));
    let (known, began, command) = (trial.answered(), trial.now() + TICK, command(node));
    trial.act(study, words, String::new())?;
    trial.settle((QUIET, PATIENCE), &mut |trial| trial.answers(known, &command).next().is_some());
    Ok(match trial.answers(known, &command).next() {
        Some(Ok(_)) => None,
        answer => Some(Stuck {
            node: node.clone(),
            began,
            error: answer.and_then(|own| own.clone().err()),
        }),
    })
}

/// The pods that a drain of the node has to remove.
pub(super) fn movable<'m>(node: &Str, model: &'m Model) -> Vec<&'m Pod> {
    model.pods_on(node).filter(|pod| !is_daemon(pod) && !pod.is_terminal()).collect()
}

/// The budgets that hold pods on a node, each with the workload of such a pod.
pub(super) fn holders<'t>(
    trial: &'t Trial,
    node: &Str,
) -> Vec<(&'t Arc<PodDisruptionBudget>, &'t Workload)> {
    let model = trial.model();
    let holder = |pod: &Pod| {
        let all = model.in_namespace(Kind::PodDisruptionBudget, &pod.metadata.namespace);
        let mut all = all.filter_map(PodDisruptionBudget::of);
        let budget = all.find(|own| own.status.disruptions_allowed == 0 && own.selects(pod))?;
        Some((budget, trial.survey.workloads.get(&owner_of(pod, model).0)?))
    };
    movable(node, model)
        .into_iter()
        .filter(|pod| !pod.metadata.is_terminating())
        .filter_map(holder)
        .collect()
}

/// Judges a trial by its drains, and by whether the workloads end as well as they began.
pub(super) fn judge(
    study: &Study,
    trial: &mut Trial,
    drained: &[Str],
    stuck: Option<&Stuck>,
) -> Result<Outcome, Refusal> {
    let lang = study.lang;
    let finishes = |node: &Str| format!("answer(to: {}, failed: false)", quoted(&command(node)));
    let claim = |node: &Str, that: &str| {
        (
            Subject::Command,
            trial.expects("eventually", that, &say!(lang, Noting::Drained, node = node)),
        )
    };
    let mut claims: Vec<_> = drained.iter().map(|node| claim(node, &finishes(node))).collect();
    if let Some(Stuck { node, error, .. }) = stuck {
        // A budget that waits for replacements names them, so that the verdict sees what they depend on.
        let waits = |own: &Workload| {
            own.class == Class::Operated
                || trial.watch.serving(&own.owner) < own.needs(trial.model())
        };
        let held = holders(trial, node);
        let is_open = error.is_none() && held.iter().all(|(_, own)| waits(own));
        let more = held
            .first()
            .filter(|_| is_open)
            .map(|(_, own)| with_pending(trial, own, own.is_as_before()));
        let that = more
            .map_or_else(|| finishes(node), |more| format!("all([{}, {more}])", finishes(node)));
        claims.push(claim(node, &that));
    }
    let is_given_up = |own: &Workload| study.options.force && own.class == Class::Bare;
    claims.extend(all_recover(trial, &is_given_up, lang));
    trial.judge_by(study, claims)?;
    let mut outcome = Outcome::of(trial, lang);
    outcome.add_harmed(trial, None, lang);
    outcome.note_jobs(trial, &|node| drained.iter().any(|own| own == node), lang);
    Ok(outcome)
}

/// Finds what broke first, and what might help. The pods of the nodes `to_come` will need room, too.
pub(super) fn explain(
    trial: &Trial,
    outcome: &mut Outcome,
    stuck: Option<&Stuck>,
    to_come: &[Str],
    lang: Lang,
) {
    let (model, mut needs) = (trial.model(), Needs::default());
    let failed: Vec<&Workload> = trial.survey.judged().filter(|own| outcome.fails(own)).collect();
    for own in failed {
        let shortage = outcome.lacks_pods(trial, own, lang);
        let pods = shortage::pods_of(own, model);
        let later = pods.iter().filter(|pod| to_come.contains(&pod.spec.node_name)).count();
        needs.add(trial, (&own.owner, &shortage), shortage.unschedulable.len() + later);
    }
    if let Some(stuck) = stuck {
        // The question is where the drain stops; what led to it is the cause.
        outcome.first = None;
        let (text, cause) = why_stuck(trial, stuck, &mut needs, lang);
        outcome.breaks(trial, (stuck.began + TICK, format!("node/{}", stuck.node)), text, cause);
    }
    outcome.remedies = needs.into_changes(trial);
}

fn why_stuck(trial: &Trial, stuck: &Stuck, needs: &mut Needs, lang: Lang) -> (String, String) {
    let model = trial.model();
    if let Some(error) = &stuck.error {
        let why = error.split_once("due to error: ").map_or(error.as_str(), |(_, why)| why);
        let why = why.replacen("cannot delete cannot delete", "cannot delete", 1);
        return (say!(lang, Finding::DrainFails), bounded(&why));
    }
    let mut told = None;
    for (budget, own) in holders(trial, &stuck.node) {
        let (key, status) = (budget.metadata.key(), &budget.status);
        let has_fallen = trial.watch.serving(&own.owner) < own.needs(model);
        let shortage = shortage::of(trial, own, lang)
            .filter(|_| status.current_healthy < status.expected_pods);
        // A looser budget would take the only pod down.
        let more = (own.wanted == 1
            && matches!(budget.spec.min_available, Some(IntOrString::Int(1))))
        .then(|| replicas(own, 2, model))
        .flatten();
        let is_here = |pod: &&Arc<Pod>| pod.spec.node_name == stuck.node;
        let pods = shortage::pods_of(own, model);
        if pods.into_iter().filter(is_here).any(|pod| !pod.is_ready()) {
            needs.push([Change::Unhealthy { key: key.clone() }]);
        } else if !has_fallen {
            let max_unavailable = (status.expected_pods - status.current_healthy).max(0) + 1;
            needs.push(more.or(Some(Change::Budget { key: key.clone(), max_unavailable })));
        }
        let (healthy, needed) = (status.current_healthy, status.desired_healthy);
        let numbers = say!(
            lang,
            Finding::BudgetNumbers,
            healthy = healthy,
            all = status.expected_pods,
            needed = needed
        );
        let cause = match shortage {
            Some(why) => format!("{numbers}; {}: {}", own.name(), why.text),
            None => format!("{numbers}; {}", say!(lang, Finding::BudgetNeverAllows)),
        };
        told.get_or_insert((say!(lang, Finding::BudgetRefuses, budget = key), cause));
    }
    told.unwrap_or_else(|| {
        let pods = movable(&stuck.node, model).into_iter().map(|pod| pod.metadata.key());
        (say!(lang, Finding::DrainHangs), say!(lang, Finding::PodsStay, pods = listed(pods, lang)))
    })
}

/// The sentence about the workloads that were down for a while.
pub(super) fn interruptions(outcome: &Outcome, lang: Lang) -> Option<String> {
    let names = outcome.objects(&[State::Interrupted]);
    let (count, names) = (names.len(), listed(&names, lang));
    (count > 0).then(|| say!(lang, Summing::OnTheWay, count = count, names = names))
}

/// What every drain takes for granted.
pub(super) fn assumptions(study: &Study) -> Vec<Assumed> {
    let text = if study.options.force { Assuming::DrainForced } else { Assuming::DrainFlags };
    let mut all = vec![Assumed::new(say!(study.lang, text), "--force")];
    if study.count(Kind::PodDisruptionBudget) == 0 {
        all.push(Assumed::new(say!(study.lang, Assuming::NoBudgets), "--how"));
    }
    all
}
