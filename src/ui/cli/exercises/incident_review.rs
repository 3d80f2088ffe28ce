//! Prints the review of the learner's commands in an incident exercise, and rewinds the incident to an
//! earlier command.

use crate::course::Exercise;
use crate::course::learner_progress::{ExerciseState, LearnerProgress};
use crate::course::review::{self, Effect, ReviewText};
use crate::ui_texts::Key as _;

use crate::cli::exercises::answer_sources::AnswerSources;
use crate::cli::exercises::learner_workspace;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::serving::boot_served_cluster::report_failure;

pub(crate) fn print_review(exercise: &Exercise, is_at_prompt: bool, screen: &mut CliScreen) {
    let lang = screen.lang;
    screen.flush();
    // A journal that cannot be replayed is ignored here, because the verdict reports it.
    let Ok(Some(review)) =
        review::review(exercise, &exercise.learner_text(&AnswerSources::new(exercise)))
    else {
        return;
    };
    let title = screen.styled(ReviewText::Title.text(lang), CliTextStyle::Bold);
    screen.write_line(&format!("  {title}"));
    screen.write_wrapped("    ", &review.method(lang), CliTextStyle::Plain, 4);
    for command in &review.commands {
        let style = match command.effect {
            Effect::Needed | Effect::Interchangeable => CliTextStyle::Good,
            Effect::Harmful => CliTextStyle::Bad,
            Effect::Partial | Effect::Undone | Effect::Undoes | Effect::Unknown => {
                CliTextStyle::Warning
            }
            Effect::Harmless => CliTextStyle::Plain,
        };
        screen.write_wrapped(
            &format!("   {:>2}. ", command.number),
            &command.label(lang),
            CliTextStyle::Plain,
            7,
        );
        screen.write_wrapped("       ", &command.verdict(lang), style, 7);
    }
    for line in review.chart(lang, screen.options.plain) {
        screen.write_line(&format!("    {line}"));
    }
    let key = if is_at_prompt { ReviewText::RetryAtPrompt } else { ReviewText::RetryInShell };
    let suggestion = screen.with_course_option(&key.fill(lang, &[("id", &exercise.id)]));
    screen.write_wrapped("    ", &suggestion, CliTextStyle::Plain, 4);
}

/// Rewinds an incident by truncating its journal (the log of API writes) to just before a command. The
/// complete journal is saved in a separate file next to it.
pub(crate) fn retry(
    exercise: &Exercise,
    progress: &LearnerProgress,
    number: usize,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let lang = screen.lang;
    let is_finished =
        matches!(progress.state(&exercise.id), ExerciseState::Done | ExerciseState::Skipped);
    let journal = exercise.learner_text(&AnswerSources::new(exercise));
    let (copies, shortened) = match review::retry(exercise, &journal, number, is_finished) {
        Ok(files) => files,
        Err(error) => return Ok(report_failure(screen, &error, CliExit::Usage)),
    };
    let (copy, desk_file) = (copies.last().cloned().unwrap_or_default(), exercise.desk_file());
    for (file, text) in copies.iter().map(|copy| (copy, &journal)).chain([(&desk_file, &shortened)])
    {
        learner_workspace::write_file(file, text)
            .map_err(|error| write_error_mapper(file)(error).report(screen))?;
    }
    screen.write_wrapped(
        "",
        &ReviewText::Retried.fill(lang, &[("number", number.to_string()), ("file", copy)]),
        CliTextStyle::Plain,
        2,
    );
    Ok(CliExit::Success)
}
