//! Formats the result of a search for causes, and removes a causal chain that contradicts that result.

use crate::explanation::{Explanation, Link, Relation};
use crate::failure_cause::describe_cause;
use crate::kernel::SimTime;
use crate::number_format::{compact_timestamp, format_count};
use crate::observe::{Fact, FactId};
use crate::runner::{MAX_REPLAYED_EVENTS, Run};
use crate::simulation_texts::{Key as _, Lang};

use super::commands::Command;
use super::{Attribution, Conclusion, Problem};

/// The maximum number of steps whose share of the lost requests is printed for one problem.
const MAX_CONTRIBUTIONS: usize = 2;
/// The maximum number of steps that are told as having come after one problem began.
const MAX_LATER_STEPS: usize = 2;

crate::simulation_texts::texts! {
    pub(super) enum CauseText {
        Losses { tr: "kaybolan istekler", en: "lost requests" },
        Contributes { tr: "{at} anındaki adım ({step}) olmayınca {before} yerine {after} istek kayboluyor.", en: "Without the step at {at} ({step}), {after} request(s) (is|are) lost instead of {before}." },
        Step { tr: "neden: {at} anında {step}", en: "cause: at {at}: {step}" },
        Hides { tr: "{cause} (bu adım olmayınca başka bir sorun ortaya çıkıyor)", en: "{cause} (without it, another problem appears)" },
        About { tr: "{cause} (sorun: {problems})", en: "{cause} (problem: {problems})" },
        Unmet { tr: "{cause} (tutmayan beklenti: {problems})", en: "{cause} (unmet expectation: {problems})" },
        Holds { tr: "{cause}; bu adım olmayınca {problems} beklentisi tutuyor", en: "{cause}; without this step, the expectation {problems} holds" },
        AllHold { tr: "{cause}; bu adım olmayınca {problems} beklentileri tutuyor", en: "{cause}; without this step, the expectations {problems} hold" },
        Later { tr: "{at} anındaki adım ({step}) geldiğinde sorun zaten vardı; {since} anında başlamıştı.", en: "The step at {at} ({step}) came after the problem had begun, at {since}." },
        Together { tr: "Sorun, bu adımların hepsi bir araya gelince çıkıyor.", en: "The problem needs all of these steps together." },
        NoStep { tr: "neden: adımlardan hiçbiri değil; sorun adımlar olmadan da çıkıyor", en: "cause: none of the steps; the problem also occurs without them" },
        NoSingleStep { tr: "neden: tek bir adım değil; hangi adım çıkarılırsa çıkarılsın sorun sürüyor", en: "cause: no single step decides; the problem remains whichever step is left out" },
        Chance { tr: "neden: belirlenmedi; bu kadar az istek, koşu yinelenince rastlantıyla da kaybolabilir ya da kurtulabilir", en: "cause: not determined, because a replay can lose or spare so few requests by chance" },
        OverLimit { tr: "neden: belirlenmedi; koşuyu her adımı tek tek çıkararak yinelemek {limit} olaylık sınırı aşıyor", en: "cause: not determined, because a replay without each step would exceed the limit of {limit} events" },
        OverBudget { tr: "neden: belirlenmedi; adım sayısı çok olduğu için arama erken durduruldu", en: "cause: not determined; the search stopped early, because the run has too many steps" },
        Partial { tr: "Adım sayısı çok olduğu için arama erken durduruldu; denenmeyen adımların da payı olabilir.", en: "The search stopped early, because the run has too many steps; those that it did not try may matter too." },
        Large { tr: "neden: belirlenmedi; bu büyüklükte bir küme yeniden çalıştırılmaz", en: "cause: not determined, because a cluster of this size is not replayed" },
    }
}

/// A step that causes a problem. For a typed command with several requests, it is the first.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlamedStep {
    /// The step's number: the plan's steps come first, and then the user's actions.
    pub number: usize,
    pub at: SimTime,
    /// The fact with which the step begins, if it recorded one.
    pub fact: Option<FactId>,
    pub text: String,
}

/// The causes of some problems of a run, as the run recorded them or replays have established them.
#[derive(Clone, Debug, Default)]
pub struct Causes {
    conclusions: Vec<Conclusion>,
    steps: Vec<Command>,
    is_large: bool,
}

impl Attribution {
    pub(super) const fn is_undetermined(&self) -> bool {
        matches!(self, Attribution::OverLimit | Attribution::OverBudget)
    }

    /// Whether both name the same steps, or give the same reason for naming none.
    fn has_same_lines(&self, other: &Attribution) -> bool {
        use Attribution::{Recorded, Steps};
        match (self, other) {
            (Recorded(left), Steps(right)) | (Steps(left), Recorded(right)) => {
                left.len() == 1 && left == right
            }
            _ => self == other,
        }
    }

    pub(super) fn steps(&self) -> &[usize] {
        match self {
            Attribution::Recorded(steps)
            | Attribution::Steps(steps)
            | Attribution::Successive(steps) => steps,
            Attribution::HidingStep(step) => std::slice::from_ref(step),
            Attribution::NoStep
            | Attribution::NeverHappens
            | Attribution::NoSingleStep
            | Attribution::Chance
            | Attribution::OverLimit
            | Attribution::OverBudget
            | Attribution::Unproven => &[],
        }
    }
}

impl Causes {
    pub(super) fn new(run: &Run, steps: &[Command], conclusions: Vec<Conclusion>) -> Causes {
        Causes { conclusions, steps: steps.to_vec(), is_large: run.is_large() }
    }

    fn conclusion(&self, problem: &Problem) -> Option<&Conclusion> {
        self.conclusions.iter().find(|conclusion| conclusion.problem == *problem)
    }

    fn attribution(&self, problem: &Problem) -> Option<&Attribution> {
        self.conclusion(problem).map(|conclusion| &conclusion.attribution)
    }

    /// Whether the search has a result for a problem. It has none if no step came before the problem.
    pub fn has_searched(&self, problem: &Problem) -> bool {
        self.conclusion(problem).is_some()
    }

    /// Whether the run recorded the problem's causes, so that nothing was replayed for it.
    pub fn is_recorded(&self, problem: &Problem) -> bool {
        matches!(self.attribution(problem), Some(Attribution::Recorded(_)))
    }

    /// Whether the search for a problem's causes ended before it had tried every step.
    pub fn has_stopped_early(&self, problem: &Problem) -> bool {
        self.conclusion(problem).is_some_and(|conclusion| {
            conclusion.is_partial || conclusion.attribution.is_undetermined()
        })
    }

    /// The steps that cause a problem, earliest first.
    pub fn steps_of(&self, problem: &Problem, run: &Run, lang: Lang) -> Vec<BlamedStep> {
        let numbers = self.attribution(problem).map_or(&[][..], Attribution::steps);
        self.describe_steps(numbers, run, lang)
    }

    fn describe_steps(&self, numbers: &[usize], run: &Run, lang: Lang) -> Vec<BlamedStep> {
        let steps = self.steps.iter().filter(|step| numbers.contains(&step.number));
        let describe = |step: &Command| {
            let fact = run.seen().and_then(|observation| {
                let mut facts = observation.facts.iter().skip_while(|(_, fact)| fact.at < step.at);
                let is_start = |(id, fact): &(FactId, &Fact)| {
                    observation.facts.is_beginning(*id) && step.has_started(fact)
                };
                facts.find(is_start).map(|(id, _)| id)
            });
            let text = fact.and_then(|fact| Some(describe_cause(fact, run.seen()?, lang)?.1));
            let action = &step.steps[0].action;
            let text =
                text.unwrap_or_else(|| format!("{}({})", action.word(), action.target_text()));
            // A step that had to wait for its target is dated by the time at which it struck.
            let start = fact.and_then(|id| run.seen()?.facts.get(id));
            let late = start.filter(|start| step.has_started_late(start));
            BlamedStep {
                number: step.number,
                at: late.map_or(step.at, |start| start.at),
                fact,
                text,
            }
        };
        steps.map(describe).collect()
    }

    /// The status string of a problem in the JSON output. Programs test for `replayed` to learn whether steps are
    /// named, so recorded causes have that status too.
    pub fn status_of(&self, problem: &Problem) -> &'static str {
        match self.attribution(problem) {
            Some(
                Attribution::Recorded(_)
                | Attribution::Steps(_)
                | Attribution::HidingStep(_)
                | Attribution::Successive(_),
            ) => "replayed",
            Some(Attribution::NoStep | Attribution::NeverHappens) | None => "no-step",
            Some(Attribution::NoSingleStep) => "no-single-step",
            Some(Attribution::OverLimit | Attribution::OverBudget) => "over-limit",
            Some(Attribution::Unproven | Attribution::Chance) => "not-determined",
        }
    }

    /// Formats the lines that begin with `cause:`. Each line names its problems if they have different causes, if
    /// one is a written expectation, or if `is_labeled` is set.
    pub fn lines(
        &self,
        problems: &[Problem],
        is_labeled: bool,
        run: &Run,
        lang: Lang,
    ) -> Vec<String> {
        let mut groups: Vec<(&Attribution, Vec<&Problem>)> = Vec::new();
        for problem in problems {
            let Some(attribution) = self.attribution(problem) else { continue };
            match groups.iter_mut().find(|(other, _)| other.has_same_lines(attribution)) {
                Some((_, problems)) => problems.push(problem),
                None => groups.push((attribution, vec![problem])),
            }
        }
        let mut lines = Vec::new();
        for (attribution, problems) in &groups {
            let mut labels: Vec<String> =
                problems.iter().filter_map(|problem| problem.label(run, lang)).collect();
            labels.dedup();
            let sentences = self.sentences(attribution, problems[0], run, lang);
            let is_joint = sentences.len() > 1
                && matches!(attribution, Attribution::Steps(_))
                && !problems[0].is_per_process();
            let is_written = |problem: &&Problem| problem.written_expectation(run).is_some();
            let holds = |one: &&Problem| self.conclusion(one).is_some_and(|one| one.holds_without);
            let text = match (problems.iter().all(holds), labels.len()) {
                _ if !problems.iter().all(is_written) => CauseText::About,
                (true, 1) => CauseText::Holds,
                (true, _) => CauseText::AllHold,
                (false, _) => CauseText::Unmet,
            };
            let is_named = groups.len() > 1 || is_labeled || problems.iter().any(is_written);
            lines.extend(sentences.into_iter().map(|cause| {
                if !is_named || labels.is_empty() {
                    return cause;
                }
                text.fill(lang, &[("cause", cause), ("problems", labels.join(", "))])
            }));
            lines.extend(is_joint.then(|| CauseText::Together.text(lang).to_owned()));
        }
        let conclusions = problems.iter().filter_map(|problem| self.conclusion(problem));
        let is_partial = conclusions.clone().any(|conclusion| conclusion.is_partial);
        // The symptoms of one problem begin a few milliseconds apart.
        let mut distinct: Vec<&Conclusion> = conclusions.clone().collect();
        distinct.dedup_by(|one, other| one.later == other.later);
        for line in distinct.into_iter().flat_map(|one| self.later_lines(one, run, lang)) {
            lines.extend((!lines.contains(&line)).then_some(line));
        }
        let contributions = conclusions.flat_map(|conclusion| &conclusion.contributions);
        for contribution in contributions.take(MAX_CONTRIBUTIONS) {
            let Some(step) = self.describe_steps(&[contribution.step], run, lang).pop() else {
                continue;
            };
            let args = [
                ("at", compact_timestamp(lang, step.at)),
                ("step", step.text),
                ("after", format_count(lang, contribution.lost_without)),
                ("before", format_count(lang, contribution.lost_with)),
            ];
            let line = CauseText::Contributes.fill(lang, &args);
            lines.extend((!lines.contains(&line)).then_some(line));
        }
        lines.extend(is_partial.then(|| CauseText::Partial.text(lang).to_owned()));
        lines
    }

    /// Tells the steps that came after a problem had begun.
    fn later_lines(&self, conclusion: &Conclusion, run: &Run, lang: Lang) -> Vec<String> {
        let Some(start) = conclusion.problem.start else { return Vec::new() };
        let steps = self.describe_steps(&conclusion.later, run, lang).into_iter();
        let lines = steps.take(MAX_LATER_STEPS).map(|step| {
            let [at, since] = [step.at, start.at].map(|at| compact_timestamp(lang, at));
            CauseText::Later.fill(lang, &[("at", at), ("step", step.text), ("since", since)])
        });
        lines.collect()
    }

    fn sentences(
        &self,
        attribution: &Attribution,
        problem: &Problem,
        run: &Run,
        lang: Lang,
    ) -> Vec<String> {
        let steps = self.steps_of(problem, run, lang).into_iter().map(|step| {
            let at = compact_timestamp(lang, step.at);
            CauseText::Step.fill(lang, &[("at", at), ("step", step.text)])
        });
        let text = match attribution {
            Attribution::Recorded(_) | Attribution::Steps(_) | Attribution::Successive(_) => {
                return steps.collect();
            }
            Attribution::HidingStep(_) => {
                return steps
                    .map(|cause| CauseText::Hides.fill(lang, &[("cause", cause)]))
                    .collect();
            }
            Attribution::Unproven | Attribution::NeverHappens => return Vec::new(),
            Attribution::NoStep => CauseText::NoStep,
            Attribution::NoSingleStep => CauseText::NoSingleStep,
            Attribution::Chance => CauseText::Chance,
            Attribution::OverLimit if self.is_large => CauseText::Large,
            Attribution::OverLimit => CauseText::OverLimit,
            Attribution::OverBudget => CauseText::OverBudget,
        };
        vec![text.fill(lang, &[("limit", format_count(lang, MAX_REPLAYED_EVENTS))])]
    }

    /// Removes a problem's causal chain if it contradicts the `cause:` lines. The causal graph leads to the step that
    /// last modified an object, which may not be the step that broke it.
    pub fn correct_chain(&self, explanation: &mut Explanation, problem: &Problem, run: &Run) {
        let (Some(Conclusion { attribution, contributions, .. }), Some(observation)) =
            (self.conclusion(problem), run.seen())
        else {
            return;
        };
        let step_of = |link: &Link| {
            let fact = observation.facts.get(link.fact).filter(|_| link.is_fact)?;
            let step = self.steps.iter().find(|step| step.has_started(fact));
            step.filter(|_| observation.facts.is_beginning(link.fact)).map(|step| step.number)
        };
        let contributing = contributions.iter().map(|contribution| contribution.step);
        let blamed: Vec<usize> = attribution.steps().iter().copied().chain(contributing).collect();
        let is_cleared = |link: &Link| {
            link.relation != Relation::Later
                && step_of(link).is_some_and(|step| !blamed.contains(&step))
        };
        let reaches_cause =
            explanation.chain.iter().filter_map(step_of).any(|step| blamed.contains(&step));
        let is_root_cleared = explanation.root().is_some_and(is_cleared);
        let is_misleading = match attribution {
            // Without a result, or if any of several steps may cause the problem alone, no step is cleared.
            Attribution::OverLimit
            | Attribution::OverBudget
            | Attribution::Unproven
            | Attribution::Chance
            | Attribution::NoSingleStep => return,
            // No replay has cleared the other steps of a chain that reaches the recorded cause.
            Attribution::Recorded(_) if reaches_cause => return,
            Attribution::Recorded(_)
            | Attribution::Steps(_)
            | Attribution::HidingStep(_)
            | Attribution::Successive(_) => !reaches_cause || is_root_cleared,
            Attribution::NoStep | Attribution::NeverHappens => is_root_cleared,
        };
        explanation.chain.retain(|link| !is_misleading && !is_cleared(link));
    }
}
