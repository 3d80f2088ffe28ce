//! The fork of a remedy. It is drawn beside the run and follows the run's clock.

use std::sync::OnceLock;

use prova_dashboard::view_context::ViewContext;
use prova_dashboard::views::remedy_gain;
use prova_figures::{FigureSpec, RenderOptions, draw_live};
use prova_kernel::SimTime;
use prova_narration::number_format::format_count;
use prova_narration::verdict::RunComparison;
use prova_runner::{Run, SeekTarget, Timeline, Variation};
use prova_ui_texts::{Key as _, Lang};
use serde_json::{Value, json};

use super::Workbench;
use super::explanation::remedy_key;
use super::player::millis_of;
use crate::texts::WebMessage;

/// The real time in which a fork plays from its start to its end.
const PLAYBACK_SECS: u64 = 20;

#[derive(Debug)]
pub(super) struct Fork {
    timeline: Timeline,
    /// What the remedy changes.
    change: String,
    /// The measured results of the original run and of the fork.
    results: [String; 2],
    /// The time up to which the results were measured.
    end: SimTime,
    /// The comparison with the original, once the player has reached `end`.
    outcome: OnceLock<Option<RunComparison>>,
    /// Whether the fork has yet to reach the time of the run.
    is_behind: bool,
    reserved_height: i32,
    /// The player's range and time before the fork was opened.
    saved_player: (FigureSpec, SimTime),
}

/// Compares the original with its fork. A scene's run is extended for experiments and so has no verdict at
/// `end`, which is why both are replayed as runs that end there.
fn compare(runs: [&Run; 2], end: SimTime, lang: Lang) -> Option<RunComparison> {
    let [original, fork] = runs.map(|run| {
        let mut replay = Variation::default().start_until(run, end)?;
        replay.play_until(end);
        Some(replay)
    });
    RunComparison::between(&original?, &fork?, lang)
}

impl Workbench {
    /// Opens the fork of the remedy with this key, if the selection has one. The player then covers the whole
    /// run, and stands where the two runs begin to differ.
    pub(super) fn open_fork(&mut self, key: &str) -> Result<(), String> {
        let (app, lang) = (&self.host.app, self.host.lang());
        let replayed = self.explained_subject().map(|subject| app.replayed(&subject));
        let replayed = replayed.unwrap_or_default();
        let mut remedies =
            replayed.result.into_iter().flat_map(|result| &result.remedies.remedies).enumerate();
        let (Some((_, remedy)), Some((_, original))) =
            (remedies.find(|(index, _)| remedy_key(*index) == key), app.timeline())
        else {
            return Ok(());
        };
        let lost = [("count", format_count(lang, remedy.lost_before))];
        let lost = (remedy.lost_before > 0).then(|| WebMessage::LostInAll.fill(lang, &lost));
        let verdict = remedy.passes.then(|| WebMessage::Fails.text(lang).to_owned());
        let before = lost.into_iter().chain(verdict).collect::<Vec<_>>().join("; ");
        let results = [before, remedy_gain(remedy, lang)];
        let timeline = original.vary(&remedy.variation()).map_err(|error| error.to_string())?;
        let (change, start) = (remedy.change(lang), remedy.diverges_at);
        let end = self.evaluation_end().min(self.end());
        let until = millis_of(end);
        let earlier = self.open.fork.take().map(|fork| fork.saved_player);
        let saved_player = earlier.unwrap_or_else(|| (self.open.spec.clone(), self.now()));
        self.open.fork = Some(Fork {
            timeline,
            change,
            results,
            end,
            outcome: OnceLock::new(),
            is_behind: true,
            reserved_height: 0,
            saved_player,
        });
        let spec = &mut self.open.spec;
        (spec.from, spec.until, spec.whole_chart) = (0, until, None);
        spec.pace = until.div_ceil(PLAYBACK_SECS);
        (self.open.selected, self.open.reserved_height) = (None, 0);
        self.scrub(millis_of(start));
        Ok(())
    }

    /// Closes the fork, and gives the player the scene's range again. Returns the time at which it was opened.
    pub(super) fn close_fork(&mut self) -> Option<SimTime> {
        let (saved_player, at) = self.open.fork.take()?.saved_player;
        (self.open.reserved_height, self.open.drawn) = (0, None);
        let spec = &mut self.open.spec;
        (spec.from, spec.until, spec.pace) =
            (saved_player.from, saved_player.until, saved_player.pace);
        spec.whole_chart = saved_player.whole_chart;
        Some(at)
    }

    /// Closes the fork, and returns to the time at which it was opened.
    pub(super) fn leave_fork(&mut self) {
        if let Some(at) = self.close_fork() {
            self.scrub(millis_of(at));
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
            let mut frame =
                draw_live(&ViewContext { run, seen, known: seen, ..cx }, &self.open.spec, options);
            if run.now() >= fork.end
                && let Some(outcome) =
                    fork.outcome.get_or_init(|| compare([cx.run, run], fork.end, cx.lang))
            {
                let state = std::mem::replace(&mut frame.headline, outcome.sentence(cx.lang));
                frame.text = frame.text.replacen(&state, &frame.headline, 1);
                let results = [&fork.results[1..], &outcome.differences].concat();
                view["results"][1] = json!(results.join(". "));
            }
            fork.reserved_height = frame.reserved_height;
            view["picture"] =
                json!({ "svg": frame.svg, "says": frame.headline, "text": frame.text });
        }
        Some(view)
    }
}
