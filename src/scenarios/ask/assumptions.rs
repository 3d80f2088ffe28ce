//! Lists the assumptions behind an answer, and determines which of them could change the answer.

use crate::runner::VerdictStatus;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::AssumptionText;
use crate::ui_texts::ask::findings::FindingText;

use super::answer::QuestionAnswer;
use super::localize;
use super::outcome::WorkloadImpact;
use super::study::AskOptions;

/// An assumption and the command-line flag that overrides it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnswerAssumption {
    pub text: String,
    pub flag: Option<&'static str>,
    /// Whether the assumption could change this answer.
    pub is_relevant: bool,
}

impl AnswerAssumption {
    pub(super) fn new(text: String, flag: &'static str) -> AnswerAssumption {
        AnswerAssumption { text, flag: Some(flag), is_relevant: true }
    }

    /// Creates an assumption stating that each experiment was run with between `min` and `max` random seeds.
    pub fn for_seed_count(min: u64, max: u64, lang: Lang) -> AnswerAssumption {
        let text = match max {
            1 => localize!(lang, AssumptionText::OneSeed),
            _ if min == max => localize!(lang, AssumptionText::Seeds, count = max),
            _ => localize!(lang, AssumptionText::SeedsUpTo, least = min, most = max),
        };
        AnswerAssumption::new(text, "--seeds")
    }

    pub fn without_flag(text: String) -> AnswerAssumption {
        AnswerAssumption { text, flag: None, is_relevant: true }
    }
}

/// Marks the general assumptions that cannot change this answer: optimistic assumptions if it is "no",
/// pessimistic assumptions if it is "yes", and assumptions about something that did not happen. All others
/// remain relevant.
pub(super) fn mark_irrelevant_assumptions(answer: &mut QuestionAnswer, options: &AskOptions) {
    let (outcome, lang) = (&answer.outcome, options.lang);
    let question = answer.args.first().map_or("", String::as_str);
    let (is_loss, is_timed) =
        (question.starts_with("lose-"), matches!(question, "rollout" | "spike"));
    let has = |state| !outcome.objects_in_states(&[state]).is_empty();
    let (may_pass, has_outage) =
        (outcome.status != VerdictStatus::Failed, has(WorkloadImpact::Interrupted));
    let lacks_nodes = outcome.lacks_nodes;
    let by_flag = [
        ("--ignore", !options.ignore.is_empty() || may_pass && is_loss),
        ("--start-time", options.start_time.is_some() || is_timed || has_outage && !is_loss),
        ("--autoscale", options.autoscale.is_some() || lacks_nodes),
        ("--set", !options.settings.is_empty()),
        ("--seeds", answer.seeds == 1 && may_pass && is_timed),
        ("--selector", lacks_nodes || question == "remove-nodes"),
        ("--in-place", lacks_nodes),
        ("--node-time", options.node_time.is_some() || has_outage),
        (
            "--force",
            options.force || outcome.blockers.iter().any(|entry| entry.kind == "no-controller"),
        ),
    ];
    let by_text = [
        (AssumptionText::Images, may_pass && (!is_loss || has_outage)),
        (AssumptionText::NoBudgets, may_pass),
        (AssumptionText::ManagedPlane, may_pass && question == "lose-zone"),
        (
            AssumptionText::NodesStayAway,
            has(WorkloadImpact::Down) || has(WorkloadImpact::BelowMinimum),
        ),
    ];
    for assumption in &mut answer.assumptions {
        let flags = by_flag.iter().filter(|rule| Some(rule.0) == assumption.flag);
        let texts = by_text.iter().filter(|rule| localize!(lang, rule.0) == assumption.text);
        assumption.is_relevant =
            flags.map(|rule| rule.1).chain(texts.map(|rule| rule.1)).all(|rule| rule);
    }
    let is_temporary = |row: &&super::WorkloadResult| {
        row.state == WorkloadImpact::Interrupted
            || row.state == WorkloadImpact::BelowMinimum && row.ready >= row.desired
    };
    let mut temporary = outcome.rows.iter().filter(is_temporary).peekable();
    if temporary.peek().is_some() && !is_timed && question != "fits" {
        let decides = temporary.any(|row| outcome.status_of(&row.object) == VerdictStatus::Failed);
        let (text, flag) = match (decides, may_pass) {
            (true, _) => (FindingText::OutageFails, "--fail-on lasting"),
            (false, true) => (FindingText::OutagePasses, "--fail-on outage"),
            (false, false) => return,
        };
        answer.assumptions.insert(0, AnswerAssumption::new(localize!(lang, text), flag));
    }
}
