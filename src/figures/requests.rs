//! The JSON interface through which a page plays its figures.
//!
//! A request carries the whole state of a figure, so an answer never depends on earlier requests;
//! the runs that are kept only make it faster. Requests are untrusted.

use serde::Deserialize;
use serde_json::{Value, json};

use crate::course::embedded_assets::EmbeddedSources;
use crate::scenario::{Overrides, load};
use crate::texts::figures::FigureError;
use crate::texts::{Key as _, Lang};

use super::player::{Frame, Player, View};
use super::spec::{Spec, TimedStep};

/// The most runs that are kept.
const PLAYERS_MAX: usize = 4;
/// The most items of each list in a figure, and the most bytes of the whole.
const ITEMS_MAX: usize = 12;
const SPEC_BYTES_MAX: usize = 16_000;
/// The steps of one break follow each other by so many milliseconds, so that each has taken effect.
const STEP_GAP: u64 = 300;
/// A break at the end of the slider extends it by so many seconds of playing.
const AFTERMATH_SECS: u64 = 15;

/// The figures of a page.
#[derive(Debug, Default)]
pub struct Figures {
    /// By scenario and kind, the last used last.
    players: Vec<((String, String), Player)>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Request {
    spec: Spec,
    narrow: bool,
    room: u16,
    at: u64,
    actions: Vec<TimedStep>,
    /// The key of a break to do at `at`. Later actions are dropped.
    press: Option<String>,
}

impl Figures {
    /// Draws a frame. The answer is `{"error": text}` when the request is wrong.
    pub fn handle(&mut self, request: &Value) -> Value {
        let lang = if request["lang"] == "en" { Lang::En } else { Lang::Tr };
        let malformed = |why| FigureError::Request.fill(lang, &[("why", format!("{why}"))]);
        let request = Request::deserialize(request).map_err(malformed);
        let answer = request.and_then(|request| self.answer(request, lang));
        answer.unwrap_or_else(|error| json!({ "error": error }))
    }

    fn answer(&mut self, request: Request, lang: Lang) -> Result<Value, String> {
        let Request { mut spec, narrow, room, mut at, mut actions, press } = request;
        let lists = [spec.keys.len(), spec.buttons.len(), spec.switches.len()];
        if lists.iter().any(|items| *items > ITEMS_MAX)
            || json!(spec).to_string().len() > SPEC_BYTES_MAX
        {
            return Err(FigureError::TooLarge.text(lang).to_owned());
        }
        actions.retain(|(own, _)| press.is_none() || *own <= at);
        let view = View { lang, narrow, room: i32::from(room.min(1_000)) };
        // After an error the run is not put back: it may be half changed.
        let mut player = self.take(&spec, &actions, lang)?;
        let mut frame = player.frame(&spec, at, view)?;
        // What was clicked may be gone by now; then nothing happens.
        if let Some(pressed) = frame.breaks.iter().find(|own| Some(&own.key) == press.as_ref()) {
            for words in &pressed.steps {
                player.act(&(at, words.clone()), lang)?;
                at = (at + if pressed.steps.len() > 1 { STEP_GAP } else { 0 }).min(player.end());
            }
            let aftermath = at.saturating_add(spec.pace.saturating_mul(AFTERMATH_SECS));
            spec.until = spec.until.max(aftermath).min(player.end());
            frame = player.frame(&spec, at, view)?;
        }
        let answer = answer(&frame, &spec, at, player.actions());
        self.players.push(((spec.scenario, spec.kind), player));
        if self.players.len() > PLAYERS_MAX {
            self.players.remove(0);
        }
        Ok(answer)
    }

    /// A run with exactly these actions.
    fn take(&mut self, spec: &Spec, actions: &[TimedStep], lang: Lang) -> Result<Player, String> {
        spec.topic(lang)?;
        let key = (spec.scenario.clone(), spec.kind.clone());
        let place = self.players.iter().position(|(own, _)| *own == key);
        let kept = place.map(|place| self.players.remove(place).1);
        let mut player = match kept.filter(|own| actions.starts_with(own.actions())) {
            Some(player) => player,
            None => begin(spec, lang)?,
        };
        for action in actions.iter().skip(player.actions().len()) {
            player.act(action, lang)?;
        }
        Ok(player)
    }
}

fn begin(spec: &Spec, lang: Lang) -> Result<Player, String> {
    let name = &spec.scenario;
    // No folders: the large scenarios and the exercises are out of reach.
    let is_plain = name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-');
    let file = format!("scenarios/{name}.ron");
    let plan =
        is_plain.then(|| load(&[file.as_str()], &Overrides::default(), &EmbeddedSources).value);
    let plan = plan.flatten().ok_or_else(|| FigureError::NoScenario.fill(lang, &[("name", name)]));
    Player::new(plan?, spec, lang)
}

fn answer(frame: &Frame, spec: &Spec, at: u64, actions: &[TimedStep]) -> Value {
    let breaks: Vec<Value> = frame
        .breaks
        .iter()
        .map(|own| json!({ "key": own.key, "label": own.label, "repairs": own.repairs }))
        .collect();
    json!({
        "svg": frame.svg, "says": frame.says, "more": frame.more, "text": frame.text,
        "clock": frame.clock, "link": frame.link, "steps": frame.steps,
        "room": frame.room, "breaks": breaks,
        "at": at, "until": spec.until, "actions": actions,
    })
}
