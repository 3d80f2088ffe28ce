//! `lose-zone [NAME]`: which workloads go down when a zone is lost, and for how long.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{Node, Str};
use crate::ask::answer::{QuestionAnswer, answer_experiments};
use crate::ask::localize;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::zone_of;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::ui_texts::ask::{AskCommandText, AskQuestionText};

use super::QuestionSpec;
use super::losses::NodeLoss;

pub(super) const QUESTION: QuestionSpec = QuestionSpec {
    name: "lose-zone",
    arguments: &["[AD]"],
    about: AskQuestionText::LoseZone,
    options: &["fail-on"],
    failure_is_risk: true,
    ask: answer_question,
};

fn answer_question(
    study: &ClusterDumpStudy,
    arguments: &[String],
) -> Result<Vec<QuestionAnswer>, AskError> {
    let mut zones: OrderedMap<&Str, Vec<Arc<Node>>> = OrderedMap::new();
    for (zone, node) in study.nodes().filter_map(|node| Some((zone_of(node)?, node))) {
        zones.entry(zone).or_default().push(node.clone());
    }
    if zones.is_empty() {
        return Err(AskError::NotApplicable(localize!(study.lang, AskCommandText::NoZones)));
    }
    if let Some(name) = arguments.first() {
        let names = zones.keys().map(ToString::to_string).collect();
        zones.retain(|zone, _| zone.as_str() == name);
        if zones.is_empty() {
            return Err(study.unknown_name_error(
                localize!(study.lang, AskCommandText::NoZone, name = name),
                name,
                names,
            ));
        }
    }
    let loss = |(zone, nodes): (&Str, _)| NodeLoss {
        nodes,
        zone: Some(zone.clone()),
        equivalents: Vec::new(),
    };
    let losses: Vec<NodeLoss> = zones.into_iter().map(loss).collect();
    let mut results = answer_experiments(study, &losses, study.seed_count(3))?;
    results.stable_sort_by_key(|answer| Reverse(answer.outcome.severity()));
    for answer in &mut results {
        answer.is_brief = study.options.is_full_report && answer.outcome.is_total_loss;
    }
    Ok(results)
}
