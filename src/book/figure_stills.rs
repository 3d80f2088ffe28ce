//! The stills of the live figures: one run for each, drawn in both languages and both layouts.

use serde::Deserialize;

use crate::figures::{Frame, Player, Spec, Switch, TimedStep, View};
use crate::scenario::scalar_types::Duration;
use crate::texts::figures::FigureError;
use crate::texts::{Key as _, Lang};

use super::Fault;
use super::chapter_ron_schema::Stages;
use super::figure_html;
use super::run_cache::Played;
use super::scenario_measurements::plan;
use super::source_loader::{Disk, Shelf, scenario_file};

/// A live figure.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Figure {
    /// Its name in `{{#sekil …}}`.
    pub id: String,
    /// `map`, `architecture`, `runtime`, `store`, `raft`, `chart` or `request`.
    pub kind: String,
    /// The map's layer: `components`, `services`, `configuration` or `volumes`. Default: the machines.
    #[serde(default)]
    pub layer: String,
    /// The scenario.
    pub run: String,
    /// Where the time slider begins.
    pub from: Duration,
    /// Where it ends.
    pub until: Duration,
    /// The moment of the still, from which it plays.
    pub still: Duration,
    /// The virtual time that passes in one second of playing.
    pub pace: Duration,
    /// Four moments that the page shows in turn before the engine loads.
    #[serde(default)]
    pub frames: Vec<Duration>,
    /// The prefixes of the keys that a `store` shows.
    #[serde(default)]
    pub keys: Vec<String>,
    /// Steps that are done at `from`, besides the scenario's.
    #[serde(default)]
    pub given: Vec<String>,
    /// The breaks that have a button, by key.
    pub buttons: Vec<String>,
    /// Breaks of the author's own.
    #[serde(default)]
    pub switches: Vec<Switch>,
}

/// One moment of a figure in one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Still {
    pub(super) at: u64,
    pub(super) wide: Frame,
    pub(super) narrow: Frame,
}

/// The moments of a figure, in Turkish and in English.
pub(super) type Stills = [Vec<Still>; 2];

impl Figure {
    /// What its page carries.
    #[must_use]
    pub fn spec(&self) -> Spec {
        Spec {
            scenario: self.run.clone(),
            kind: self.kind.clone(),
            layer: self.layer.clone(),
            from: self.from.0.as_millis(),
            until: self.until.0.as_millis(),
            pace: self.pace.0.as_millis().max(1),
            keys: self.keys.clone(),
            buttons: self.buttons.clone(),
            switches: self.switches.clone(),
        }
    }

    /// The actions that it begins with.
    #[must_use]
    pub fn actions(&self) -> Vec<TimedStep> {
        self.given.iter().map(|words| (self.from.0.as_millis(), words.clone())).collect()
    }

    fn stills(&self, disk: &Disk<'_>) -> Result<Stills, String> {
        let (lang, spec) = (Lang::Tr, self.spec());
        if !disk.0.join(scenario_file(&self.run)).is_file() {
            return Err(FigureError::NoScenario.fill(lang, &[("name", &self.run)]));
        }
        let moments = match self.frames.as_slice() {
            [] => std::slice::from_ref(&self.still),
            all @ [_, _, _, _] if all.contains(&self.still) => all,
            _ => return Err(FigureError::Frames.text(lang).to_owned()),
        };
        let mut player =
            Player::new(plan(&scenario_file(&self.run), (None, &[]), disk)?, &spec, lang)?;
        self.actions().iter().try_for_each(|action| player.act(action, lang))?;
        let mut stills = Stills::default();
        for at in moments.iter().map(|own| own.0.as_millis()) {
            for (lang, all) in [Lang::Tr, Lang::En].into_iter().zip(&mut stills) {
                let mut draw = |narrow, before: Option<&Frame>| {
                    player.frame(
                        &spec,
                        at,
                        View { lang, narrow, room: before.map_or(0, |it| it.room) },
                    )
                };
                let wide = draw(false, all.last().map(|own| &own.wide))?;
                let narrow = draw(true, all.last().map(|own| &own.narrow))?;
                all.push(Still { at, wide, narrow });
            }
        }
        self.check_buttons(&stills[0])?;
        Ok(stills)
    }

    /// Every button names something that the still offers, and every switch consists of steps.
    fn check_buttons(&self, stills: &[Still]) -> Result<(), String> {
        let lang = Lang::Tr;
        let still = stills.iter().find(|own| own.at == self.still.0.as_millis());
        let keys = still.iter().flat_map(|own| &own.wide.breaks).map(|own| own.key.as_str());
        let keys: Vec<&str> = keys.collect();
        if let Some(name) = self.buttons.iter().find(|own| !keys.contains(&own.as_str())) {
            return Err(
                FigureError::NoButton.fill(lang, &[("name", name), ("all", &keys.join(", "))])
            );
        }
        if self.buttons.is_empty() {
            return Err(FigureError::NoBreak.text(lang).to_owned());
        }
        let mut steps =
            self.switches.iter().flat_map(|own| own.steps.iter().chain(&own.undo_steps));
        steps.try_for_each(|words| crate::scenario::action(words, lang).map(drop))
    }
}

impl Shelf {
    /// Draws the stills; a figure that cannot be drawn is a fault at its entry.
    pub(super) fn draw_figures(
        &self,
        all: &[(String, Stages)],
        played: &mut Played,
        faults: &mut Vec<Fault>,
    ) {
        let disk = Disk(&self.root);
        let figures =
            all.iter().flat_map(|(file, one)| one.figures.iter().map(move |it| (file, it)));
        let figures: Vec<(&String, &Figure)> = figures.collect();
        let drawn = self.runs.each(figures.clone(), |(_, one)| one.stills(&disk));
        for ((file, figure), stills) in figures.into_iter().zip(drawn) {
            let id = &figure.id;
            match stills {
                Ok(_) if played.figures.contains_key(id) => {
                    faults.push(self.fault_at(
                        file,
                        id,
                        FigureError::Twice.fill(Lang::Tr, &[("name", id)]),
                    ));
                }
                Ok(stills) => {
                    played.figures.insert(id.clone(), figure_html::body(Lang::Tr, figure, &stills));
                    played.recorded.stills.insert(id.clone(), stills);
                }
                Err(why) => faults.push(self.fault_at(file, id, format!("`{id}`: {why}"))),
            }
        }
    }
}
