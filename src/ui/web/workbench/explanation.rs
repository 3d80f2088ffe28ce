//! The explanation shown for the selected object, with a button for each of its remedies.

use prova_dashboard::page_model::{Block, ChainLink, Role};
use prova_dashboard::views::{replayed_explanation_blocks, target_subject};
use prova_kernel::{SimTime, Span};
use prova_narration::explanation::Subject;
use prova_ui_texts::Key as _;
use serde_json::{Value, json};

use super::objects::{find_target, tone_of};
use super::{Source, Workbench};
use crate::texts::WebMessage;

/// How long remedies are evaluated after the scene's or the student's last step. A failed node's pods are
/// replaced within this time.
const AFTERMATH: Span = Span::mins(10);

pub(super) fn remedy_key(index: usize) -> String {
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
        // A scene's run is extended for experiments, and replaying that extension would use up the search's
        // limit of events.
        let last_step = self.open.last_step.as_ref().map(|(nanos, _)| SimTime::from_nanos(*nanos));
        let until = self.open.scenario_end.unwrap_or_else(|| self.end()).max(self.now());
        let until = last_step.map_or(until, |at| until.max(at + AFTERMATH));
        self.host.app.request_replays(subject, until);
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
        let result = self.host.app.replayed(&subject).result;
        let remedies = result.into_iter().flat_map(|result| &result.remedies.remedies).enumerate();
        let buttons = remedies.map(|(index, remedy)| {
            let label = WebMessage::OpenFork.fill(cx.lang, &[("remedy", remedy.change(cx.lang))]);
            json!({ "key": remedy_key(index), "label": label })
        });
        // The buttons follow the list of remedies, which is before the causal chain.
        let heading = result.and_then(|result| result.remedies.heading(cx.lang));
        let heading = heading.map(|heading| heading.trim_end_matches(':'));
        let position = parts.iter().position(|part| part["heading"].as_str() == heading);
        Some(
            json!({ "parts": parts, "buttons": buttons.collect::<Value>(), "buttons_after": position }),
        )
    }
}
