//! The JSON interface that pages use to render figures.
//!
//! A request carries a figure's whole state, so responses never depend on earlier requests; cached runs only
//! speed them up. Requests are untrusted.

use serde::Deserialize;
use serde_json::{Value, json};

use crate::course::embedded_assets::EmbeddedSources;
use crate::scenario::{Overrides, load};
use crate::texts::figures::FigureErrorText;
use crate::texts::{Key as _, Lang};

use super::player::{FigureFrame, Player, RenderOptions};
use super::spec::{FigureSpec, TimedStep};

/// The maximum number of cached runs.
const PLAYERS_MAX: usize = 4;
/// Limits on the length of each list in a spec, and on its total size.
const ITEMS_MAX: usize = 12;
const SPEC_BYTES_MAX: usize = 16_000;
/// The delay between a toggle's steps, so that each takes effect before the next.
const STEP_GAP_MILLIS: u64 = 300;
/// When a fault is injected near the end of the time slider, the slider is extended by this many seconds of
/// playback.
const EXTENSION_SECS: u64 = 15;

/// The figures of a page.
#[derive(Debug, Default)]
pub struct FigurePlayerCache {
    /// The cached players, keyed by scenario and figure kind. The most recently used player is last.
    players: Vec<((String, String), Player)>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Request")]
struct FrameRequest {
    spec: FigureSpec,
    narrow: bool,
    #[serde(rename = "room")]
    available_width: u16,
    at: u64,
    actions: Vec<TimedStep>,
    /// The key of a toggle to apply at `at`. Later actions are dropped.
    press: Option<String>,
}

impl FigurePlayerCache {
    /// Renders a frame. Returns `{"error": text}` for an invalid request.
    pub fn handle_frame_request(&mut self, request: &Value) -> Value {
        let lang = if request["lang"] == "en" { Lang::En } else { Lang::Tr };
        let malformed = |error| FigureErrorText::Request.fill(lang, &[("why", format!("{error}"))]);
        let request = FrameRequest::deserialize(request).map_err(malformed);
        let answer = request.and_then(|request| self.render_frame(request, lang));
        answer.unwrap_or_else(|error| json!({ "error": error }))
    }

    fn render_frame(&mut self, request: FrameRequest, lang: Lang) -> Result<Value, String> {
        let FrameRequest { mut spec, narrow, available_width, mut at, mut actions, press } =
            request;
        let lists = [spec.keys.len(), spec.buttons.len(), spec.switches.len()];
        if lists.iter().any(|items| *items > ITEMS_MAX)
            || json!(spec).to_string().len() > SPEC_BYTES_MAX
        {
            return Err(FigureErrorText::TooLarge.text(lang).to_owned());
        }
        actions.retain(|(time, _)| press.is_none() || *time <= at);
        let view =
            RenderOptions { lang, narrow, reserved_height: i32::from(available_width.min(1_000)) };
        // After an error the run is not cached again, since it may be partly modified.
        let mut player = self.take_player(&spec, &actions, lang)?;
        let mut frame = player.render_frame(&spec, at, view)?;
        // The click is ignored if its target no longer exists.
        if let Some(pressed) =
            frame.toggles.iter().find(|toggle| Some(&toggle.key) == press.as_ref())
        {
            for step in &pressed.steps {
                player.apply_step(&(at, step.clone()), lang)?;
                at = (at + if pressed.steps.len() > 1 { STEP_GAP_MILLIS } else { 0 })
                    .min(player.end_millis());
            }
            let aftermath = at.saturating_add(spec.pace.saturating_mul(EXTENSION_SECS));
            spec.until = spec.until.max(aftermath).min(player.end_millis());
            frame = player.render_frame(&spec, at, view)?;
        }
        let answer = frame_to_json(&frame, &spec, at, player.actions());
        self.players.push(((spec.scenario, spec.kind), player));
        if self.players.len() > PLAYERS_MAX {
            self.players.remove(0);
        }
        Ok(answer)
    }

    /// Returns a player that has applied exactly these actions, reusing a cached one if possible.
    fn take_player(
        &mut self,
        spec: &FigureSpec,
        actions: &[TimedStep],
        lang: Lang,
    ) -> Result<Player, String> {
        spec.parse_layer(lang)?;
        let key = (spec.scenario.clone(), spec.kind.clone());
        let index = self.players.iter().position(|(cached_key, _)| *cached_key == key);
        let cached = index.map(|index| self.players.remove(index).1);
        let mut player = match cached.filter(|player| actions.starts_with(player.actions())) {
            Some(player) => player,
            None => new_player(spec, lang)?,
        };
        for action in actions.iter().skip(player.actions().len()) {
            player.apply_step(action, lang)?;
        }
        Ok(player)
    }
}

fn new_player(spec: &FigureSpec, lang: Lang) -> Result<Player, String> {
    let name = &spec.scenario;
    // Reject directories, which excludes the large scenarios and the exercises.
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    let file = format!("scenarios/{name}.ron");
    let plan =
        is_plain.then(|| load(&[file.as_str()], &Overrides::default(), &EmbeddedSources).value);
    let plan =
        plan.flatten().ok_or_else(|| FigureErrorText::NoScenario.fill(lang, &[("name", name)]));
    Player::new(plan?, spec, lang)
}

fn frame_to_json(frame: &FigureFrame, spec: &FigureSpec, at: u64, actions: &[TimedStep]) -> Value {
    let breaks: Vec<Value> = frame
        .toggles
        .iter()
        .map(
            |toggle| json!({ "key": toggle.key, "label": toggle.label, "repairs": toggle.repairs }),
        )
        .collect();
    json!({
        "svg": frame.svg, "says": frame.headline, "more": frame.detail, "text": frame.text,
        "clock": frame.clock, "link": frame.link, "steps": frame.steps,
        "room": frame.reserved_height, "breaks": breaks,
        "at": at, "until": spec.until, "actions": actions,
    })
}
