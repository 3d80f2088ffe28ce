//! The `drain-all` question: determines how long a node-by-node upgrade takes, and what blocks
//! it.

use std::sync::Arc;

use crate::api::label_selector_parser::Selector;
use crate::api::well_known_constants::CPU;
use crate::api::{Node, Str};
use crate::ask::answer::{AnswerAssumption, Experiment, QuestionAnswer, answer_experiments};
use crate::ask::capacity::is_transient_taint;
use crate::ask::outcome::{ExperimentOutcome, OutcomeMetric, describe_objects, must_recover};
use crate::ask::savepoint::Savepoint;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{SurveyedWorkload, is_control_plane, is_ready, natural_sort_key};
use crate::ask::trial::{AskTrial, TICK};
use crate::ask::{format_duration, format_names, localize};
use crate::kernel::{OrderedMap, Span, StableSort as _};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::{
    AnswerNoteText, AnswerSummaryText, AskCommandText, AskQuestionText, AssumptionText,
};
use crate::ui_texts::escaping::quote_ron_string;

use super::QuestionSpec;
use super::drains::{self, DrainResults};

pub(super) const QUESTION: QuestionSpec = QuestionSpec {
    name: "drain-all",
    arguments: &[],
    about: AskQuestionText::DrainAll,
    options: &["selector", "in-place", "force", "fail-on"],
    failure_is_risk: true,
    ask: answer_question,
};

/// The time that a node is unavailable during an in-place upgrade.
const DEFAULT_NODE_DOWNTIME: Span = Span::secs(30);

/// The key suffixes of the labels that identify a node pool.
const POOL_LABEL_SUFFIXES: [&str; 3] = ["pool", "nodegroup", "node-group"];

struct Upgrade {
    /// The nodes, in drain order.
    nodes: Vec<Arc<Node>>,
    selector: Option<String>,
    /// The time until a drained node returns, or `None` if it stays cordoned.
    downtime: Option<Span>,
}

fn answer_question(
    study: &ClusterDumpStudy,
    _: &[String],
) -> Result<Vec<QuestionAnswer>, AskError> {
    let options = &study.options;
    // An upgrade that leaves every node cordoned can never succeed, so the full report simulates an in-place
    // upgrade instead.
    let is_unrestricted = options.is_full_report && options.selector.is_none();
    let mut upgrades =
        vec![plan_upgrade(study, options.selector.as_ref(), options.in_place || is_unrestricted)?];
    if let Some(pool) =
        (is_unrestricted && !options.in_place).then(|| find_replaced_pool(study)).flatten()
    {
        upgrades.insert(0, plan_upgrade(study, Some(&pool), false)?);
    }
    let mut answers = answer_experiments(study, &upgrades, study.seed_count(3))?;
    if let [guess, _] = answers.as_mut_slice() {
        (guess.is_guess, guess.is_brief) = (true, true);
        let hint =
            localize!(study.lang, AnswerSummaryText::Guessed, question = guess.args.join(" "));
        guess.outcome.summary = format!("{} {hint}", guess.outcome.summary);
    }
    Ok(answers)
}

/// Returns the oldest node pool if a newer pool with the same node size and taints appears to replace it.
fn find_replaced_pool(study: &ClusterDumpStudy) -> Option<Selector> {
    let workers = || study.nodes().filter(|node| is_ready(node) && !is_control_plane(node));
    let created = |node: &&Arc<Node>| node.metadata.creation_timestamp;
    let oldest = workers().min_by_key(created)?;
    let is_pool = |key: &Str| POOL_LABEL_SUFFIXES.iter().any(|suffix| key.ends_with(suffix));
    let (key, pool) = oldest.metadata.labels.iter().find(|(key, _)| is_pool(key))?;
    let (old, others): (Vec<_>, Vec<_>) =
        workers().partition(|node| node.metadata.labels.get(key) == Some(pool));
    let shape = |node: &Node| {
        let taints = node.spec.taints.iter().filter(|taint| !is_transient_taint(taint));
        (node.status.capacity.get(&CPU).copied(), taints.cloned().collect::<Vec<_>>())
    };
    let mut similar = others.into_iter().filter(|node| shape(node) == shape(oldest)).peekable();
    let last = old.iter().map(created).max()?;
    let is_replaced = similar.peek().is_some() && similar.all(|node| created(&node) > last);
    format!("{key}={pool}").parse().ok().filter(|_| is_replaced)
}

fn plan_upgrade(
    study: &ClusterDumpStudy,
    selector: Option<&Selector>,
    in_place: bool,
) -> Result<Upgrade, AskError> {
    let has_workers = study.nodes().any(|node| !is_control_plane(node));
    let is_selected = |node: &&Arc<Node>| match selector {
        Some(selector) => selector.matches(&node.metadata.labels),
        None => !has_workers || !is_control_plane(node),
    };
    let mut nodes: Vec<Arc<Node>> =
        study.nodes().filter(|node| is_ready(node)).filter(is_selected).cloned().collect();
    let selector = selector.map(ToString::to_string);
    if nodes.is_empty() {
        return Err(match selector {
            Some(selector) => AskError::Usage(localize!(
                study.lang,
                AskCommandText::NoneSelected,
                selector = selector
            )),
            None => AskError::NotApplicable(localize!(study.lang, AskCommandText::NoReadyNodes)),
        });
    }
    // Nodes whose names differ only in a trailing number form a pool.
    let mut created = OrderedMap::new();
    for meta in nodes.iter().map(|node| &node.metadata) {
        let first =
            created.entry(natural_sort_key(&meta.name).0).or_insert(meta.creation_timestamp);
        *first = meta.creation_timestamp.min(*first);
    }
    nodes.stable_sort_by_key(|node| {
        let name = natural_sort_key(&node.metadata.name);
        (created.get(&name.0).copied(), name)
    });
    let downtime = in_place.then(|| study.options.node_time.unwrap_or(DEFAULT_NODE_DOWNTIME));
    Ok(Upgrade { nodes, selector, downtime })
}

impl Upgrade {
    /// Drains every node, continuing after a stuck drain, so that a single answer lists all blockers.
    fn drain_nodes(
        &self,
        study: &ClusterDumpStudy,
        trial: &mut AskTrial,
    ) -> Result<DrainResults, AskError> {
        let mut results = DrainResults::default();
        drains::delete_waived_budgets(study, trial)?;
        let mut savepoint = Savepoint::new(trial);
        for node in &self.nodes {
            let name = &node.metadata.name;
            let mut stuck = drains::drain_node(study, trial, name)?;
            if let Some(drain) = stuck.as_ref().filter(|drain| drain.is_retrying) {
                // Repeat the drain with a timeout. Otherwise it would keep evicting pods during the next
                // drain.
                let timeout = trial.now().since(drain.started_at);
                savepoint.roll_back(study, trial)?;
                if let Some(Ok(_)) = drains::run_drain(study, trial, name, Some(timeout))? {
                    stuck = None;
                }
            }
            results.add(name, stuck);
            if let Some(downtime) = self.downtime.filter(|_| !node.spec.unschedulable) {
                trial.run_for(Span::secs(downtime.as_secs()).saturating_sub(TICK));
                trial.schedule_step(
                    study,
                    format!("uncordon({})", quote_ron_string(name)),
                    String::new(),
                )?;
                trial.run_for(TICK);
            }
            savepoint.advance(trial);
        }
        Ok(results)
    }

    fn describe_blockers(
        &self,
        results: &DrainResults,
        outcome: &ExperimentOutcome,
        lang: Lang,
    ) -> Option<String> {
        let (stuck, first) = results.deciding_blocker(outcome)?;
        let (node, budget, all) = (&stuck.node, &first.id.1, self.nodes.len());
        let number = self.nodes.iter().position(|other| other.metadata.name == *node)? + 1;
        let is_budget = first.blocker.kind == "budget";
        let text =
            if is_budget { AnswerSummaryText::StuckOnBudget } else { AnswerSummaryText::Stuck };
        let mut parts =
            vec![localize!(lang, text, node = node, number = number, all = all, budget = budget)];
        let others = outcome.blockers.iter().map(|blocker| blocker.object.as_str());
        let others: Vec<&str> = others.filter(|name| *name != first.blocker.object).collect();
        parts.extend(describe_objects(&others, AnswerSummaryText::MoreBlockers, lang));
        Some(parts.join(" "))
    }

    fn describe_end(
        trial: &AskTrial,
        outcome: &ExperimentOutcome,
        elapsed: Span,
        lang: Lang,
    ) -> String {
        let text = if outcome.blockers.is_empty() {
            AnswerSummaryText::Drained
        } else {
            AnswerSummaryText::MayFinish
        };
        let mut parts = vec![localize!(lang, text, time = format_duration(elapsed, lang))];
        let is_short = |workload: &&SurveyedWorkload| {
            must_recover(trial, workload)
                && trial.watch.serving_count(&workload.owner)
                    < workload.required_pod_count(trial.committed_state())
        };
        let short: Vec<String> = trial
            .survey
            .evaluated_workloads()
            .filter(is_short)
            .map(SurveyedWorkload::name)
            .collect();
        let degraded = outcome.rows.iter().filter(|row| short.contains(&row.object));
        let degraded: Vec<String> =
            degraded.map(|row| format!("{} {}/{}", row.object, row.ready, row.desired)).collect();
        if !degraded.is_empty() {
            parts.push(localize!(
                lang,
                AnswerSummaryText::ReplicasMissing,
                names = format_names(degraded, lang)
            ));
        }
        parts.extend(drains::describe_side_effects(outcome, lang));
        parts.join(" ")
    }
}

impl Experiment for Upgrade {
    fn title(&self, lang: Lang) -> String {
        let count = self.nodes.len();
        match (self.downtime, &self.selector) {
            (Some(_), _) => localize!(lang, AskQuestionText::InPlaceTitle, count = count),
            (None, Some(selector)) => {
                localize!(
                    lang,
                    AskQuestionText::DrainSelectedTitle,
                    count = count,
                    selector = selector
                )
            }
            (None, None) => localize!(lang, AskQuestionText::DrainTitle, count = count),
        }
    }

    fn args(&self) -> Vec<String> {
        let mut args = vec![QUESTION.name.to_owned()];
        args.extend(
            self.selector.iter().flat_map(|selector| ["--selector".to_owned(), selector.clone()]),
        );
        args.extend(self.downtime.map(|_| "--in-place".to_owned()));
        args
    }

    fn run(
        &self,
        study: &ClusterDumpStudy,
        mut trial: AskTrial,
    ) -> Result<ExperimentOutcome, AskError> {
        let lang = study.lang;
        let initial = trial.clone();
        let results = self.drain_nodes(study, &mut trial)?;
        let elapsed = trial.elapsed_at(trial.now());
        trial.run_until_settled();
        let mut outcome = drains::evaluate_drains(study, (&initial, &mut trial), &results)?;
        let cordoned = results.stuck.iter().filter(|_| self.downtime.is_none());
        let upcoming: Vec<Str> = cordoned.map(|stuck| stuck.node.clone()).collect();
        drains::explain_failure(&trial, &mut outcome, &results, &upcoming, lang);
        outcome.summary = self
            .describe_blockers(&results, &outcome, lang)
            .unwrap_or_else(|| Upgrade::describe_end(&trial, &outcome, elapsed, lang));
        outcome.measure =
            results.stuck.is_empty().then(|| (OutcomeMetric::DurationSeconds, elapsed.as_secs()));
        if self.downtime.is_none() && self.selector.is_none() {
            outcome.notes.push(localize!(lang, AnswerNoteText::NoNodeLeft));
        }
        Ok(outcome)
    }

    fn assumptions(&self, study: &ClusterDumpStudy) -> Vec<AnswerAssumption> {
        let lang = study.lang;
        let name = self.nodes.first().map_or("", |node| node.metadata.name.as_str());
        let afterwards = match self.downtime {
            Some(downtime) => AnswerAssumption::new(
                localize!(lang, AssumptionText::ComesBack, time = format_duration(downtime, lang)),
                "--node-time",
            ),
            None => {
                AnswerAssumption::new(localize!(lang, AssumptionText::StaysCordoned), "--in-place")
            }
        };
        let mut assumptions = vec![
            AnswerAssumption::new(
                localize!(lang, AssumptionText::DrainOrder, name = name),
                "--selector",
            ),
            afterwards,
        ];
        assumptions.extend(drains::drain_assumptions(study));
        assumptions
    }
}
