//! The explanation shown for the selected object, and the fork that reruns the scenario with a different
//! setting for the delay in that explanation.

use prova_dashboard::page_model::{Block, ChainLink, Role};
use prova_dashboard::views::{explain_target, explanation_blocks};
use prova_narration::explanation::{Explanation, Wait};
use prova_ui_texts::Key as _;
use prova_ui_texts::dashboard::views::why::CauseViewText;
use serde_json::{Value, json};

use super::objects::{find_target, tone_of};
use super::{Source, Workbench};

const FORK: &str = "fork";
const RETURN: &str = "return";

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
    fn explain_selection(&self) -> Option<Explanation> {
        let cx = self.host.app.visible_state()?;
        // Give no explanation while the learner has to find the cause. The selected object's card then shows
        // only its own state.
        let target =
            find_target(&cx, self.open.selected.as_ref()?).filter(|_| !cx.hides_answers)?;
        Some(explain_target(&cx, &target))
    }

    /// The delay in the explanation whose setting can be changed by forking the run. Exercises cannot be
    /// forked, because they must be graded as the student left them.
    fn forkable_wait<'e>(&self, explanation: &'e Explanation) -> Option<&'e Wait> {
        explanation.adjustable_wait().filter(|_| !matches!(self.open.source, Source::Exercise))
    }

    pub(super) fn explanation_view(&self) -> Option<Value> {
        let (cx, explanation) = (self.host.app.visible_state()?, self.explain_selection()?);
        let (mut heading, mut parts) = (String::new(), Vec::new());
        for block in explanation_blocks(&cx, &explanation) {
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
        let button = |key: &str, text: CauseViewText, assignment: &str| json!({ "key": key, "label": text.fill(cx.lang, &[("assignment", assignment)]) });
        let fork = self.forkable_wait(&explanation).and_then(Wait::assignment);
        let fork = fork.map(|assignment| button(FORK, CauseViewText::Try, &assignment));
        let back = self.open.fork.iter().map(|fork| button(RETURN, CauseViewText::Back, fork));
        Some(json!({ "parts": parts, "buttons": fork.into_iter().chain(back).collect::<Value>() }))
    }

    /// Replays the run up to the same time with another value of a setting, or returns to the original run.
    pub(super) fn fork_or_return(&mut self, key: &str) -> Result<(), String> {
        let explanation = self.explain_selection().unwrap_or_default();
        let wait = self.forkable_wait(&explanation).filter(|_| key == FORK);
        if let Some(wait @ Wait { setting: Some(name), alternative: Some(value), .. }) = wait {
            self.host.app.fork_with_setting(name, value)?;
            self.open.fork = wait.assignment();
        } else if key == RETURN && self.open.fork.take().is_some() {
            self.host.app.leave_fork();
        } else {
            return Ok(());
        }
        (self.open.is_playing, self.host.expected_digest) = (false, None);
        self.finish_seek();
        Ok(())
    }
}
