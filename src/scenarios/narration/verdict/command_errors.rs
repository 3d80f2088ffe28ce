//! Presents the output of a failed command as the reasons of a verdict.

use crate::api::{Kind, ObjectKey};
use crate::fact_sentence::object_name;
use crate::kernel::OrderedSet;
use crate::observe::FactKind;
use crate::runner::Run;
use crate::shorten_messages::truncate_lines;
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::verdict::{VerdictStatusText, VerdictText};
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;
use crate::wire::recorded_command::RecordedCommand;

use super::fold_repeats::fold_errors;

/// What kubectl prints after the name of an object for which it succeeded.
const SUCCESS_WORDS: [&str; 5] = ["configured", "created", "deleted", "replaced", "unchanged"];

fn facts(run: &Run) -> impl Iterator<Item = &FactKind> {
    run.seen().into_iter().flat_map(|seen| seen.facts.iter()).map(|(_, fact)| &fact.what)
}

/// The command without manifests whose output has these joined lines, and that output.
fn find_command<'r>(joined: &str, run: &'r Run) -> Option<(&'r RecordedCommand, &'r str)> {
    facts(run).find_map(|fact| {
        let FactKind::Noted(Note::Kubectl { command, outcome: Some(Err(output)) }) = fact else {
            return None;
        };
        let is_same =
            !command.has_manifests && output.lines().collect::<Vec<_>>().join("; ") == joined;
        is_same.then_some((command.as_ref(), output.as_str()))
    })
}

/// Tells one error of the command whose output is `joined`, and names that command. The errors of a command that
/// applies files name their objects instead.
pub(super) fn failure_sentence(joined: &str, error: &str, run: &Run, lang: Lang) -> String {
    run.hide_passwords(match find_command(joined, run) {
        Some((command, _)) => NarrationMessage::CommandFailed
            .fill(lang, &[("command", command.shown().as_str()), ("error", error)]),
        None => VerdictText::Refused.fill(lang, &[("why", error)]),
    })
}

/// Splits the joined lines of a command's output into its errors. A command that applies files has one for
/// each refused object. Any other has one, however many lines it prints.
pub(super) fn list_errors(joined: &str, run: &Run, lang: Lang) -> Vec<String> {
    let single = find_command(joined, run).map(|(_, output)| {
        output.lines().find_map(|line| line.strip_prefix("error: ")).unwrap_or(joined)
    });
    let is_success = |line: &&str| {
        let result = line.rsplit_once("\" ").or(line.split_once(' '));
        result.is_some_and(|(object, result)| {
            object.split(' ').count() <= 2
                && SUCCESS_WORDS.iter().any(|word| result.split(" from ").next() == Some(word))
        })
    };
    let failures: Vec<&str> = joined.split("; ").filter(|line| !is_success(line)).collect();
    let joined = if failures.is_empty() { joined.to_owned() } else { failures.join("; ") };
    let errors =
        single.map_or_else(|| fold_errors(&joined, lang), |error| vec![truncate_lines(error)]);
    errors.iter().map(|error| with_order_hint(error, run, lang)).collect()
}

/// Keeps the first of equal errors. kubectl reports a missing Namespace once for each object in it.
pub(crate) fn without_repeats(errors: &str, separator: &str) -> String {
    let mut seen = OrderedSet::new();
    errors.split(separator).filter(|error| seen.insert(*error)).collect::<Vec<_>>().join(separator)
}

/// Adds to an error that the object whose absence it reports was created only afterwards.
pub(crate) fn with_order_hint(error: &str, run: &Run, lang: Lang) -> String {
    let is_named = |kind: Kind, ObjectKey { namespace, name }: &ObjectKey| {
        error.contains(&if kind == Kind::Namespace {
            format!("namespaces \"{name}\" not found")
        } else if kind == Kind::ServiceAccount {
            format!("looking up service account {namespace}/{name}:")
        } else {
            format!("no PriorityClass with name {name} was found")
        })
    };
    let was_deleted = |kind: Kind, key: &ObjectKey| {
        facts(run).any(|fact| {
            matches!(fact, FactKind::Changed(change) if change.new.is_none() && change.kind == kind && change.key == *key)
        })
    };
    let late =
        [Kind::Namespace, Kind::ServiceAccount, Kind::PriorityClass].into_iter().find_map(|kind| {
            let key = run.seen()?.model.keys(kind).find(|key| is_named(kind, key))?;
            (!was_deleted(kind, key)).then(|| object_name(kind, key))
        });
    late.map_or_else(
        || error.to_owned(),
        |object| {
            VerdictStatusText::CreatedLater.fill(lang, &[("error", error), ("object", &object)])
        },
    )
}
