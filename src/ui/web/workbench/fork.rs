//! The fork of a remedy. It is drawn beside the run and follows the run's clock.

use prova_dashboard::view_context::ViewContext;
use prova_figures::{RenderOptions, draw_live};
use prova_narration::number_format::format_count;
use prova_runner::{SeekTarget, Timeline};
use prova_ui_texts::Key as _;
use serde_json::{Value, json};

use super::Workbench;
use super::explanation::remedy_key;
use crate::texts::WebMessage;

#[derive(Debug)]
pub(super) struct Fork {
    timeline: Timeline,
    /// What the remedy changes.
    change: String,
    /// The measured results of the original run and of the fork.
    results: [String; 2],
    /// Whether the fork has yet to reach the time of the run.
    is_behind: bool,
    reserved_height: i32,
}

impl Workbench {
    /// Opens the fork of the remedy with this key, if the selection has one.
    pub(super) fn open_fork(&mut self, key: &str) -> Result<(), String> {
        let (app, lang) = (&self.host.app, self.host.lang());
        let result = self.explained_subject().and_then(|subject| app.replayed(&subject).result);
        let mut remedies =
            result.into_iter().flat_map(|result| &result.remedies.remedies).enumerate();
        let (Some((_, remedy)), Some((_, original))) =
            (remedies.find(|(index, _)| remedy_key(*index) == key), app.timeline())
        else {
            return Ok(());
        };
        let sides = [(remedy.lost_before, WebMessage::Fails), (remedy.lost, WebMessage::Passes)];
        let results = sides.map(|(lost, verdict)| {
            let lost = WebMessage::LostInAll.fill(lang, &[("count", format_count(lang, lost))]);
            let lost = (remedy.lost_before > 0).then_some(lost.as_str());
            let parts = lost.into_iter().chain(remedy.passes.then(|| verdict.text(lang)));
            parts.collect::<Vec<_>>().join("; ")
        });
        let timeline = original.vary(&remedy.variation()).map_err(|error| error.to_string())?;
        let change = remedy.change(lang);
        self.open.fork =
            Some(Fork { timeline, change, results, is_behind: true, reserved_height: 0 });
        (self.open.selected, self.open.reserved_height) = (None, 0);
        Ok(())
    }

    pub(super) fn close_fork(&mut self) {
        if self.open.fork.take().is_some() {
            (self.open.reserved_height, self.open.drawn) = (0, None);
        }
    }

    pub(super) fn is_fork_behind(&self) -> bool {
        self.open.fork.as_ref().is_some_and(|fork| fork.is_behind)
    }

    /// Moves the fork toward the time of the run by one batch of steps.
    pub(super) fn advance_fork(&mut self) {
        let (now, app) = (self.now(), &self.host.app);
        let Some(fork) = self.open.fork.as_mut().filter(|_| !app.is_chasing()) else { return };
        let is_behind = !fork.timeline.go_on(SeekTarget::Time(now), app.steps_per_tick());
        if std::mem::replace(&mut fork.is_behind, is_behind) != is_behind {
            self.open.drawn = None;
        }
    }

    pub(super) fn fork_view(&mut self) -> Option<Value> {
        let (fork, cx) = (self.open.fork.as_mut()?, self.host.app.visible_state()?);
        let mut view = json!({ "change": fork.change, "results": fork.results, "picture": null });
        let run = fork.timeline.run();
        if let Some(seen) = run.seen().filter(|_| !fork.is_behind) {
            let options = RenderOptions {
                lang: cx.lang,
                narrow: true,
                reserved_height: fork.reserved_height,
            };
            let frame =
                draw_live(&ViewContext { run, seen, known: seen, ..cx }, &self.open.spec, options);
            fork.reserved_height = frame.reserved_height;
            view["picture"] =
                json!({ "svg": frame.svg, "says": frame.headline, "text": frame.text });
        }
        Some(view)
    }
}
