//! The explanation shown for the selected object, and the forks of its remedies.

use prova_dashboard::page_model::{Block, ChainLink, Role};
use prova_dashboard::views::{replayed_explanation_blocks, target_subject};
use prova_kernel::{SimTime, Span};
use prova_narration::explanation::{Subject, top_level_owner};
use prova_ui_texts::Key as _;
use prova_ui_texts::dashboard::views::why::CauseViewText;
use serde_json::{Value, json};

use super::objects::{find_target, tone_of};
use super::{Source, Workbench};

const RETURN: &str = "return";
/// How long remedies are judged after the last step of a scene or a student. A failed node's pods are replaced
/// within this time.
const AFTERMATH: Span = Span::mins(10);

fn remedy_key(index: usize) -> String {
    format!("remedy/{index}")
}

fn line_view(link: &ChainLink, is_tree: bool) -> Value {
    let is_wait = link.text.0.iter().all(|segment| segment.role == Role::Faint);
    json!({
        "at": link.at,
        "depth": if is_tree { link.depth } else { 0 },
        "text": link.text.letters(),
        "tone": if is_wait { "faint" } else { tone_of(std::slice::from_ref(&link.text)) },
    })
}

impl Workbench {
    /// Returns `None` while the learner has to find the cause or to make a prediction. The selected object's
    /// card then shows only its own state.
    fn explained_subject(&self) -> Option<Subject> {
        let is_predicting =
            matches!(&self.open.source, Source::Scene(request) if request.predicting);
        let cx = self.host.app.visible_state().filter(|cx| !cx.hides_answers && !is_predicting)?;
        target_subject(&cx, &find_target(&cx, self.open.selected.as_ref()?)?)
    }

    /// Requests the replays for the selection. An exercise gets none: it may be part of an exam, and it cannot
    /// be forked, because it must be graded as the student left it.
    pub(super) fn request_replays(&mut self) {
        let is_allowed = !self.open.is_playing && !matches!(self.open.source, Source::Exercise);
        let subject = is_allowed.then(|| self.explained_subject()).flatten();
        // A scene's run is extended for experiments, and replaying that extension would use up the search's
        // limit of events.
        let last_step = self.open.last_step.as_ref().map(|(nanos, _)| SimTime::from_nanos(*nanos));
        let until = self.open.scenario_end.unwrap_or_else(|| self.end()).max(self.now());
        let until = last_step.map_or(until, |at| until.max(at + AFTERMATH));
        self.host.app.request_replays(subject, until);
    }

    /// Each remedy with its measured effect, the best first.
    fn remedies(&self, subject: &Subject) -> Vec<String> {
        let result = self.host.app.replayed(subject).result;
        let remedies = result.into_iter().flat_map(|result| &result.remedies.remedies);
        remedies.map(|remedy| remedy.text(self.host.lang())).collect()
    }

    pub(super) fn explanation_view(&self) -> Option<Value> {
        let (cx, subject) = (self.host.app.visible_state()?, self.explained_subject()?);
        let (mut heading, mut parts) = (String::new(), Vec::new());
        for block in replayed_explanation_blocks(&cx, &subject, self.host.app.replayed(&subject)) {
            if let Block::Heading(text) = &block {
                heading = text.letters();
            } else if let Block::Chain(links) = &block {
                // Indent only a diagnosis tree. A causal chain, recognized by its timestamps, is too deep to
                // indent.
                let is_tree = links.iter().all(|link| link.at.is_empty());
                let lines: Value = links.iter().map(|link| line_view(link, is_tree)).collect();
                parts.push(json!({ "heading": heading, "lines": lines }));
            }
        }
        let button = |key: &str, text: CauseViewText, remedy: &str| json!({ "key": key, "label": text.fill(cx.lang, &[("remedy", remedy)]) });
        let forks = self.remedies(&subject).into_iter().enumerate();
        let forks = forks
            .map(|(index, remedy)| button(&remedy_key(index), CauseViewText::OpenFork, &remedy));
        let back = self.open.fork.iter().map(|fork| button(RETURN, CauseViewText::Back, fork));
        Some(json!({ "parts": parts, "buttons": forks.chain(back).collect::<Value>() }))
    }

    /// The key that selects the workload of the selected object.
    fn owner_key(&self) -> Option<String> {
        let Subject::Object(kind, key) = self.explained_subject()? else { return None };
        let (kind, key) = top_level_owner(self.host.app.visible_state()?.run, (kind, key));
        Some(format!("{}/{}/{}", kind.name(), key.namespace, key.name))
    }

    /// Replays the run up to the same time with a remedy, or returns to the original run.
    pub(super) fn fork_or_return(&mut self, key: &str) -> Result<(), String> {
        let (owner, subject) = (self.owner_key(), self.explained_subject());
        let remedies = subject.map(|subject| self.remedies(&subject)).unwrap_or_default();
        let chosen = remedies.into_iter().enumerate().find(|(index, _)| remedy_key(*index) == key);
        if let Some((index, remedy)) = chosen {
            self.host.app.fork_with_remedy(index)?;
            self.open.fork = Some(remedy);
        } else if key == RETURN && self.open.fork.take().is_some() {
            self.host.app.leave_fork();
        } else {
            return Ok(());
        }
        (self.open.is_playing, self.host.expected_digest) = (false, None);
        self.finish_seek();
        // The other run may have other pods, and the card must stay open for the way back.
        if self.explained_subject().is_none() {
            self.open.selected = owner;
        }
        Ok(())
    }
}
