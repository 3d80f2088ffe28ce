//! Hides the values of a run's Secrets, because slides are made to be passed on.

use crate::api::{Kind, Object, Secret};
use crate::kernel::{OrderedSet, StableSort as _};
use crate::narration::story::stops::{Stop, StopKind, StopLine};
use crate::observe::FactKind;
use crate::prompt_shell::{kubectl_text, values_of_secret};
use crate::runner::Run;
use crate::ui_texts::escaping::escape_xml;
use crate::wire::Note;
use crate::wire::etcd::EtcdRequest;
use crate::wire::recorded_command::CommandTool;

const HIDDEN: &str = "***";
/// Where etcd keeps Secrets. Its answer is cut to a few lines, so it can end in the middle of a value.
const SECRETS_PREFIX: &str = "/registry/secrets/";

pub(super) struct SecretMask {
    /// Every value that a Secret of the run has had or was to have, longest first.
    values: Vec<String>,
    /// Those that are also the name of an object, such as the user `postgres` beside the Deployment `postgres`.
    /// Prova's own words, such as `leader`, count as names too: hiding them in a known sentence would give them away.
    names: OrderedSet<String>,
}

impl SecretMask {
    /// Collects the values of a run that has been simulated to its end.
    pub(super) fn new(run: &Run, stops: &[Stop]) -> SecretMask {
        let (plan, seen) = (run.plan(), run.seen());
        let changes =
            seen.into_iter().flat_map(|seen| seen.facts.iter()).filter_map(|(_, fact)| {
                let FactKind::Changed(change) = &fact.what else { return None };
                Some(change.old.iter().chain(&change.new))
            });
        let dumped = plan.cluster.snapshot.iter().flat_map(|dump| dump.objects.iter());
        let planned =
            plan.objects.iter().chain(plan.steps.iter().flat_map(|step| step.objects.iter()));
        let stored = seen.into_iter().flat_map(|seen| seen.model.all(Kind::Secret));
        let objects: Vec<&Object> =
            changes.flatten().chain(dumped).chain(planned).chain(stored).collect();

        let secrets = objects.iter().filter_map(|object| object.as_kind::<Secret>());
        let values: OrderedSet<String> =
            secrets.flat_map(|secret| values_of_secret(secret)).collect();
        let names = objects.iter().map(|object| object.meta().name.as_str());
        let own_lines =
            stops.iter().flat_map(|stop| &stop.lines).filter(|line| is_in_own_words(line, run));
        let own_words =
            own_lines.flat_map(|line| line.sentence.split(|ch: char| !ch.is_alphanumeric()));
        let names = names
            .chain(own_words)
            .filter(|name| values.contains(*name))
            .map(str::to_owned)
            .collect();
        // A file in a Secret can also be shown line by line.
        let lines =
            values.iter().filter(|value| value.contains('\n')).flat_map(|value| value.lines());
        let lines = lines.map(str::trim).filter(|line| line.len() >= 8).map(str::to_owned);
        let mut values: Vec<String> = values.iter().cloned().chain(lines).collect();
        values.stable_sort_by_key(|value| std::cmp::Reverse(value.len()));
        SecretMask { values, names }
    }

    fn values_except_names(&self) -> impl Iterator<Item = &String> {
        self.values.iter().filter(|value| !self.names.contains(*value))
    }

    pub(super) fn hide(&self, text: &str) -> String {
        self.values_except_names().fold(text.to_owned(), |text, value| text.replace(value, HIDDEN))
    }

    /// Hides the values in the text of an SVG, and leaves its tags alone.
    pub(super) fn hide_in_markup(&self, markup: &str) -> String {
        if self.values.is_empty() {
            return markup.to_owned();
        }
        let escaped: Vec<String> =
            self.values_except_names().map(|value| escape_xml(value)).collect();
        let mut out = String::new();
        for piece in markup.split_inclusive('>') {
            let (text, tag) = piece.split_at(piece.find('<').unwrap_or(piece.len()));
            out += &hide_whole_or_cut(text, &escaped);
            out += tag;
        }
        out
    }

    /// A line's main clause. A kubectl command is shown as the prompt would journal it, so that it also hides a value
    /// that was never stored.
    pub(super) fn hide_in_main_clause(&self, line: &StopLine, run: &Run) -> String {
        let fact = line.fact.and_then(|id| run.seen()?.facts.get(id));
        let Some(FactKind::Noted(Note::Kubectl { command, .. })) = fact.map(|fact| &fact.what)
        else {
            return self.hide(line.parts().0);
        };

        let mut sentence = line.parts().0.to_owned();
        if command.shown().starts_with("kubectl ")
            && let Ok(args) = prova_kubectl::split_shell_words(command.shown())
            && let shown = kubectl_text(command.shown(), &args, run)
            && shown.contains(HIDDEN)
        {
            // The error about a patch can quote it in another form. That about a literal names only the object.
            let has_literals = args.iter().any(|arg| arg.starts_with("--from-literal"));
            let error = sentence.split_once(command.shown().as_str()).filter(|_| has_literals);
            let before = sentence.split_once("kubectl ").map_or("", |(before, _)| before);
            sentence = format!("{before}{shown}{}", error.map_or("", |(_, error)| error));
        }
        // What follows a Secret's key is its value, in a `put` and in an answer.
        if command.tool == CommandTool::Etcdctl
            && let Some(start) = sentence.find(SECRETS_PREFIX)
        {
            let length = sentence[start..].find(char::is_whitespace);
            let has_value = line.kind == StopKind::Answer
                || matches!(command.etcd_request(), Some(request) if !matches!(request, EtcdRequest::Range(_)));
            if let Some(length) = length.filter(|_| has_value) {
                sentence = format!("{} {HIDDEN}", sentence[..start + length].trim_end_matches(';'));
            }
        }
        self.hide(&sentence)
    }
}

/// Whether a line quotes nothing that a user or a program wrote, as a command, an Event or a bookmark does.
fn is_in_own_words(line: &StopLine, run: &Run) -> bool {
    let fact = line.fact.and_then(|id| run.seen()?.facts.get(id));
    matches!(line.kind, StopKind::Timer | StopKind::Request | StopKind::Vote | StopKind::Result)
        || fact.is_some_and(
            |fact| matches!(&fact.what, FactKind::Changed(change) if change.kind == Kind::Node),
        )
}

/// A figure cuts a long text, and ends it with an ellipsis.
fn hide_whole_or_cut(text: &str, values: &[String]) -> String {
    let text = values.iter().fold(text.to_owned(), |text, value| text.replace(value, HIDDEN));
    let Some((kept, rest)) = text.split_once('…') else { return text };
    let is_cut_value = |start: &usize| {
        let part = &kept[*start..];
        part.len() >= 3 && values.iter().any(|value| value.starts_with(part))
    };
    match kept.char_indices().map(|(start, _)| start).find(is_cut_value) {
        Some(start) => format!("{}{HIDDEN}{rest}", &kept[..start]),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_hidden_in_the_text_of_a_figure_but_not_in_its_tags() {
        let mask = SecretMask {
            values: vec!["a<b-secret".into(), "wide".into()],
            names: OrderedSet::new(),
        };
        let svg = "<svg class=\"wide\"><text>k=a&lt;b-secret</text><text>k=a&lt;b-s…</text><text>wide</text></svg>";
        assert_eq!(
            mask.hide_in_markup(svg),
            "<svg class=\"wide\"><text>k=***</text><text>k=***</text><text>***</text></svg>"
        );
    }
}
