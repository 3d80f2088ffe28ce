//! Prints the grading result of an exercise and the explanation of its solution.

use crate::course::exercise_attempt::{FIRST_SEED, MORE_SEEDS};
use crate::course::grading_texts::GradingMessage;
use crate::course::{CheckResult, Exercise, GradeReport, Submission};
use crate::ui_texts::Key as _;
use crate::ui_texts::course::CourseMessage;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::incidents::IncidentText;

use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};

/// Prints why the solution works and how it applies to real clusters.
pub(super) fn print_debrief(exercise: &Exercise, verdict: &GradeReport, screen: &mut CliScreen) {
    let lang = screen.lang;
    let (explanation, real) = (verdict.why(exercise, lang), exercise.debrief.real.text(lang));
    for (key, text) in [
        (ExercisePanelText::WhyItWorked, explanation.as_str()),
        (ExercisePanelText::InRealClusters, real),
    ] {
        let head = screen.styled(key.text(lang), CliTextStyle::Bold);
        screen.write_line(&format!("  {head}"));
        screen.write_wrapped("    ", text, CliTextStyle::Plain, 4);
    }
}

/// Prints the final verdict of a solved exercise.
pub(super) fn print_pass(exercise: &Exercise, screen: &mut CliScreen) {
    let (lang, total) = (screen.lang, MORE_SEEDS.count().to_string());
    let args = [("id", &exercise.id), ("passed", &total), ("all", &total)];
    let key = if exercise.needs_more_seeds() {
        CourseMessage::PassedSeeds
    } else {
        CourseMessage::Passed
    };
    let text = screen.styled(&key.fill(lang, &args), CliTextStyle::Good);
    screen.write_line(&text);
    if exercise.needs_more_seeds() {
        screen.print_info(ExercisePanelText::SeedsExplained.text(lang));
    }
}

pub(super) fn print_failing_seed(seed: u64, lines: &[CheckResult], screen: &mut CliScreen) {
    let text = ExercisePanelText::SeedBroken.fill(screen.lang, &[("seed", seed.to_string())]);
    screen.write_wrapped("", &text, CliTextStyle::Bad, 2);
    lines.iter().filter(|line| !line.held).for_each(|line| print_check(line, screen));
    screen.print_info(ExercisePanelText::SeedsExplained.text(screen.lang));
}

/// Prints the verdict: the note on a known misconception, if any, then each check.
pub(super) fn print_exercise_verdict(
    exercise: &Exercise,
    submission: &Submission,
    verdict: &GradeReport,
    line_mode: bool,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    if !verdict.passed() {
        let passed = verdict.lines.iter().filter(|line| line.held).count();
        let args = [("held", passed.to_string()), ("all", verdict.lines.len().to_string())];
        let joined = verdict.joined_answers();
        let key = joined.map_or(ExercisePanelText::NotHeld, |_| ExercisePanelText::NotRightYet);
        let head = format!("{}: {}", exercise.id, key.fill(lang, &args));
        let head = screen.styled(&head, CliTextStyle::Bad);
        screen.write_line(&head);
    } else if exercise.needs_more_seeds() {
        let args =
            [("held", verdict.lines.len().to_string()), ("all", MORE_SEEDS.count().to_string())];
        screen.write_wrapped(
            "",
            &GradingMessage::Provisional.fill(lang, &args),
            CliTextStyle::Warning,
            2,
        );
    }
    if let Some((_, note)) = &verdict.note {
        let text = CourseMessage::Note.fill(lang, &[("note", note.as_str())]);
        screen.write_wrapped("  ", &text, CliTextStyle::Warning, 4);
    }
    for line in &verdict.lines {
        // Hide the names of an incident's test cases from the learner, because they are internal to the
        // exercise.
        let case = line.case.clone().filter(|_| exercise.incident.is_none());
        print_check(&CheckResult { case, ..line.clone() }, screen);
    }
    // The learner's file lacks the steps of the further runs, so it cannot show their failures.
    let failed_at =
        verdict.lines.iter().find_map(|line| line.at.filter(|_| !line.held && line.case.is_none()));
    if exercise.has_hidden_scenario() {
        let key = if exercise.incident.is_some() {
            IncidentText::FromShell
        } else {
            IncidentText::InspectHint
        };
        let is_at_prompt = line_mode && exercise.incident.is_some();
        if !verdict.passed() && !is_at_prompt {
            screen.write_suggestion(&key.fill(lang, &[("id", &exercise.id)]));
        }
    } else if let (Some(at), Submission::Scenario(scenario)) = (failed_at, submission) {
        let args = [
            ("file", exercise.desk_file()),
            ("at", format!("{}ms", at.as_nanos().div_ceil(1_000_000))),
        ];
        let seed = (scenario.0.seed != FIRST_SEED).then(|| format!(" --seed {FIRST_SEED}"));
        let text = CourseMessage::GoThere.fill(lang, &args);
        screen.write_line(&format!("  {text}{}", seed.unwrap_or_default()));
    }
}

fn print_check(line: &CheckResult, screen: &mut CliScreen) {
    let lang = screen.lang;
    let sign = screen.status_mark(line.held);
    let paint = if line.held { CliTextStyle::Plain } else { CliTextStyle::Bad };
    let text = match line.at {
        Some(at) if line.held && line.sides.is_none() => {
            let at = number_format::compact_timestamp(lang, at);
            ExercisePanelText::At
                .fill(lang, &[("demand", line.demand.as_str()), ("at", at.as_str())])
        }
        Some(_) | None => line.demand.clone(),
    };
    screen.write_wrapped(&format!("  {sign} "), &text, paint, 4);
    let mut detail = |text: String| screen.write_wrapped("      ", &text, CliTextStyle::Plain, 16);
    if line.sides.is_some() {
        detail(line.seen.to_string());
        return;
    }
    if line.held {
        return;
    }
    if let Some(case) = &line.case {
        detail(ExercisePanelText::InCase.fill(lang, &[("case", case)]));
    }
    match line.at {
        Some(at) => {
            let args = [
                ("at", number_format::compact_timestamp(lang, at)),
                ("seen", line.seen.to_string()),
            ];
            detail(CourseMessage::Seen.fill(lang, &args));
        }
        None if line.seen.is_empty() => {}
        None => detail(CourseMessage::SeenPlain.fill(lang, &[("seen", line.seen.to_string())])),
    }
    if let Some(object) = &line.object {
        detail(CourseMessage::About.fill(lang, &[("object", object.as_str())]));
    }
}
