//! `lose-zone [NAME]`: which workloads go down when a zone is lost, and for how long.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{Node, Str};
use crate::ask::answer::{Answer, answers};
use crate::ask::say;
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::zone_of;
use crate::kernel::OrderedMap;
use crate::texts::ask::{Asking, Command};

use super::Question;
use super::losses::Loss;

pub(super) const QUESTION: Question = Question {
    name: "lose-zone",
    arguments: &["[AD]"],
    about: Asking::LoseZone,
    options: &[],
    is_a_risk: true,
    ask,
};

fn ask(study: &Study, arguments: &[String]) -> Result<Vec<Answer>, Refusal> {
    let mut zones: OrderedMap<&Str, Vec<Arc<Node>>> = OrderedMap::new();
    for (zone, node) in study.nodes().filter_map(|node| Some((zone_of(node)?, node))) {
        zones.entry(zone).or_default().push(node.clone());
    }
    if zones.is_empty() {
        return Err(Refusal::Moot(say!(study.lang, Command::NoZones)));
    }
    if let Some(name) = arguments.first() {
        let known = zones.keys().map(ToString::to_string).collect();
        zones.retain(|zone, _| zone.as_str() == name);
        if zones.is_empty() {
            return Err(study.unknown(say!(study.lang, Command::NoZone, name = name), name, known));
        }
    }
    let loss =
        |(zone, nodes): (&Str, _)| Loss { nodes, zone: Some(zone.clone()), equals: Vec::new() };
    let losses: Vec<Loss> = zones.into_iter().map(loss).collect();
    let mut all = answers(study, &losses, study.seeds(3))?;
    all.sort_by_key(|answer| Reverse(answer.outcome.severity()));
    Ok(all)
}
