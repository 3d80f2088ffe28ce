//! The explanation shown for the selected object, with a button for each of its remedies.

use prova_dashboard::page_model::{Block, ChainLink, Role};
use prova_dashboard::view_context::ViewContext;
use prova_dashboard::views::{
    remedy_index, replayed_explanation_blocks, target_subject, whole_chain,
};
use prova_kernel::{SimTime, Span};
use prova_narration::explanation::Subject;
use serde_json::{Value, json};

use super::objects::{find_target, tone_of};
use super::{Source, Workbench};

/// How long remedies are evaluated after the scene's or the student's last step. A failed node's pods are
/// replaced within this time.
const AFTERMATH: Span = Span::mins(10);

pub(super) fn remedy_key(index: usize) -> String {
    format!("remedy/{index}")
}

fn line_view(link: &ChainLink, is_tree: bool) -> Value {
    let is_wait = link.text.0.iter().all(|segment| segment.role == Role::Faint);
    json!({
        "strong": link.text.0.iter().any(|segment| segment.role == Role::Strong),
        "at": link.at,
        "depth": if is_tree { link.depth } else { 0 },
        "text": link.text.letters(),
        "fork": link.target.as_ref().and_then(remedy_index).map(remedy_key),
        "tone": if is_wait { "faint" } else { tone_of(std::slice::from_ref(&link.text)) },
    })
}

impl Workbench {
    /// The subject to explain for the selected object. `None` while the learner has to find the cause or make
    /// a prediction. The object's card then shows only the object's own state.
    pub(super) fn explained_subject(&self) -> Option<Subject> {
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
        self.host.app.request_replays(subject, self.evaluation_end());
    }

    /// The end of the period over which remedies are evaluated.
    pub(super) fn evaluation_end(&self) -> SimTime {
        // A scene's run is extended for experiments, and replaying that extension would use up the search's
        // limit of events.
        let last_step = self.open.known_steps.last().map(|(nanos, _)| SimTime::from_nanos(*nanos));
        let until = self.open.scenario_end.unwrap_or_else(|| self.end()).max(self.now());
        last_step.map_or(until, |at| until.max(at + AFTERMATH))
    }

    pub(super) fn explanation_view(&self) -> Option<Value> {
        let (cx, subject) = (self.host.app.visible_state()?, self.explained_subject()?);
        let replayed = self.host.app.replayed(&subject);
        let [card, whole] = [false, true]
            .map(|raw| replayed_explanation_blocks(&ViewContext { raw, ..cx }, &subject, replayed));
        let (mut heading, mut parts) = (String::new(), Vec::new());
        for block in card {
            if let Block::Heading(text) = &block {
                heading = text.letters();
            } else if let Block::Chain(links) = &block {
                // The page has its own control that opens the whole chain.
                let links = links.iter().filter(|link| link.target != Some(whole_chain()));
                let lines: Value = links.map(|link| line_view(link, true)).collect();
                let heading = std::mem::take(&mut heading);
                if lines[0].is_object() {
                    parts.push(json!({ "heading": heading, "lines": lines }));
                }
            }
        }
        // The causal chain is recognized by its timestamps, and is too deep to indent.
        let chain = whole.iter().find_map(|block| {
            let Block::Chain(links) = block else { return None };
            links.iter().any(|link| !link.at.is_empty()).then_some(links)
        });
        let chain: Value = chain.into_iter().flatten().map(|link| line_view(link, false)).collect();
        Some(json!({ "parts": parts, "chain": chain }))
    }
}
