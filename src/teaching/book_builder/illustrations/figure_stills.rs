//! Renders the still images of interactive figures in both languages and layouts, with one run per figure.

use serde::Deserialize;

use crate::dashboard::views::raft_parts::RaftPart;
use crate::figures::{FigureFrame, FigureSpec, Player, RenderOptions, Switch, TimedStep};
use crate::scenario::scalar_types::Duration;
use crate::ui_texts::figures::FigureErrorText;
use crate::ui_texts::{Key as _, Lang};

use super::figure_html;
use crate::BookError;
use crate::loading::chapter_ron_schema::ChapterSpec;
use crate::loading::source_loader::{BookSources, ProjectDirectory, scenario_file};
use crate::scenario_runs::run_cache::ChapterResults;
use crate::scenario_runs::scenario_measurements::load_plan;

/// The definition of an interactive figure.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Figure")]
pub struct LiveFigureSpec {
    /// The id used in `{{#sekil …}}`.
    pub id: String,
    /// `map`, `architecture`, `runtime`, `store`, `raft`, `chart` or `request`.
    pub kind: String,
    /// The map's layer: `components`, `services`, `configuration`, `volumes` or `containers`. Default: the machines.
    /// For `raft`, the part to show, such as `votes`. Default: the whole picture.
    #[serde(default)]
    pub layer: String,
    /// The scenario.
    pub run: String,
    /// The start of the time slider.
    pub from: Duration,
    /// The end of the time slider.
    pub until: Duration,
    /// The time of the still image, where playback starts.
    pub still: Duration,
    /// Whether the still image does not reveal the outcome, so that it can also be the chapter's preview.
    #[serde(default)]
    pub preview: bool,
    /// The simulated time per second of playback.
    pub pace: Duration,
    /// The timestamps of four frames that the page shows in a loop until the simulation engine has loaded.
    #[serde(default)]
    pub frames: Vec<Duration>,
    /// The prefixes of the keys to display in a figure of kind `store`.
    #[serde(default)]
    pub keys: Vec<String>,
    /// Extra steps that are executed at `from`.
    #[serde(default)]
    pub given: Vec<String>,
    /// The identifiers of the faults that the reader can trigger with a button.
    pub buttons: Vec<String>,
    /// Custom faults defined by the author.
    #[serde(default)]
    pub switches: Vec<Switch>,
}

/// One frame of a figure in one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FigureStill {
    pub(crate) at: u64,
    /// Whether the workbench shows this still beside the first prediction until the engine has started.
    pub(crate) is_preview: bool,
    pub(crate) wide: FigureFrame,
    pub(crate) narrow: FigureFrame,
}

/// The frames of a figure, in Turkish and in English.
pub(crate) type StillsByLanguage = [Vec<FigureStill>; 2];

impl LiveFigureSpec {
    /// The specification that is embedded in the page.
    pub fn spec(&self) -> FigureSpec {
        FigureSpec {
            scenario: self.run.clone(),
            kind: self.kind.clone(),
            layer: self.layer.clone(),
            from: self.from.0.as_millis(),
            until: self.until.0.as_millis(),
            pace: self.pace.0.as_millis().max(1),
            keys: self.keys.clone(),
            buttons: self.buttons.clone(),
            switches: self.switches.clone(),
            whole_chart: None,
        }
    }

    /// The figure's initial actions.
    pub fn actions(&self) -> Vec<TimedStep> {
        self.given.iter().map(|step| (self.from.0.as_millis(), step.clone())).collect()
    }

    fn render_stills(
        &self,
        disk: &ProjectDirectory<'_>,
        preview: Option<&FigureSpec>,
    ) -> Result<StillsByLanguage, String> {
        let (lang, spec) = (Lang::Tr, self.spec());
        if !disk.0.join(scenario_file(&self.run)).is_file() {
            return Err(FigureErrorText::NoScenario.fill(lang, &[("name", &self.run)]));
        }
        let moments = match self.frames.as_slice() {
            [] => std::slice::from_ref(&self.still),
            frames @ [_, _, _, _] if frames.contains(&self.still) => frames,
            _ => return Err(FigureErrorText::Frames.text(lang).to_owned()),
        };
        let player_of = |spec: &FigureSpec| {
            Player::new(load_plan(&scenario_file(&spec.scenario), (None, &[]), disk)?, spec, lang)
        };
        let mut player = player_of(&spec)?;
        self.actions().iter().try_for_each(|action| player.apply_step(action, lang))?;
        let mut stills = StillsByLanguage::default();
        for time in moments {
            push_still(&mut stills, &mut player, &spec, (time.0.as_millis(), false))?;
        }
        self.check_buttons(&stills[0])?;
        if let Some(preview) = preview {
            push_still(&mut stills, &mut player_of(preview)?, preview, (preview.from, true))?;
        }
        Ok(stills)
    }

    /// Checks that every button refers to an available fault and that every switch has valid steps.
    fn check_buttons(&self, stills: &[FigureStill]) -> Result<(), String> {
        let lang = Lang::Tr;
        let still = stills.iter().find(|still| still.at == self.still.0.as_millis());
        let keys =
            still.iter().flat_map(|still| &still.wide.toggles).map(|action| action.key.as_str());
        let keys: Vec<&str> = keys.collect();
        if let Some(name) = self.buttons.iter().find(|button| !keys.contains(&button.as_str())) {
            return Err(
                FigureErrorText::NoButton.fill(lang, &[("name", name), ("all", &keys.join(", "))])
            );
        }
        if self.buttons.is_empty() {
            return Err(FigureErrorText::NoButtons.text(lang).to_owned());
        }
        let mut steps =
            self.switches.iter().flat_map(|switch| switch.steps.iter().chain(&switch.undo_steps));
        steps.try_for_each(|step| crate::scenario::parse_action(step, lang).map(drop))
    }
}

fn push_still(
    stills: &mut StillsByLanguage,
    player: &mut Player,
    spec: &FigureSpec,
    (at, is_preview): (u64, bool),
) -> Result<(), String> {
    for (lang, frames) in [Lang::Tr, Lang::En].into_iter().zip(stills) {
        let mut draw = |narrow, before: Option<&FigureFrame>| {
            let reserved_height = before.map_or(0, |frame| frame.reserved_height);
            player.render_frame(spec, at, RenderOptions { lang, narrow, reserved_height })
        };
        let previous = frames.last().filter(|_| !is_preview);
        let wide = draw(false, previous.map(|still| &still.wide))?;
        let narrow = draw(true, previous.map(|still| &still.narrow))?;
        frames.push(FigureStill { at, is_preview, wide, narrow });
    }
    Ok(())
}

/// The specification of a chapter's preview image, if this figure provides the preview. The preview shows the
/// start of the first scene, because the figure's own still image may reveal the outcome.
fn preview_spec(chapter: &ChapterSpec, figure: &LiveFigureSpec) -> Option<FigureSpec> {
    let stage =
        chapter.stages.first().filter(|_| !chapter.figures.iter().any(|other| other.preview))?;
    let chosen =
        chapter.figures.iter().find(|other| other.run == stage.run).or(chapter.figures.first())?;
    // Only a map, a Raft diagram or a chart is reused as the preview. The labels of other figures would
    // reveal what the chapter is about to teach.
    let is_neutral =
        figure.run == stage.run && ["map", "raft", "chart"].contains(&figure.kind.as_str());
    let map = FigureSpec {
        scenario: stage.run.clone(),
        // The preview of a chapter about etcd's keys shows the etcd members.
        kind: if figure.kind == "store" { "raft" } else { "map" }.to_owned(),
        pace: 1,
        ..FigureSpec::default()
    };
    let (from, until) = (stage.from.0.as_millis(), stage.until.0.as_millis());
    let mut spec = FigureSpec { from, until, ..if is_neutral { figure.spec() } else { map } };
    // A chapter that shows Raft part by part begins with the first part.
    if spec.raft_part().is_some() {
        spec.layer = RaftPart::Heartbeats.name();
    }
    (chosen.id == figure.id).then_some(spec)
}

impl BookSources {
    /// Renders the stills, and reports an error for each figure that cannot be drawn.
    pub(crate) fn draw_figures(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        let disk = ProjectDirectory(&self.root);
        let figures = chapters.iter().flat_map(|(file, chapter)| {
            chapter.figures.iter().map(move |figure| (file, figure, preview_spec(chapter, figure)))
        });
        let figures: Vec<(&String, &LiveFigureSpec, Option<FigureSpec>)> = figures.collect();
        let drawn = self.runs.parallel_map(figures.clone(), |(_, figure, preview)| {
            figure.render_stills(&disk, preview.as_ref())
        });
        for ((file, figure, _), stills) in figures.into_iter().zip(drawn) {
            let id = &figure.id;
            match stills {
                Ok(_) if results.figures.contains_key(id) => {
                    errors.push(self.error_at_entry(
                        file,
                        id,
                        FigureErrorText::Duplicate.fill(Lang::Tr, &[("name", id)]),
                    ));
                }
                Ok(stills) => {
                    results
                        .figures
                        .insert(id.clone(), figure_html::render_body(Lang::Tr, figure, &stills));
                    results.recorded.stills.insert(id.clone(), stills);
                }
                Err(error) => {
                    errors.push(self.error_at_entry(file, id, format!("`{id}`: {error}")))
                }
            }
        }
    }
}
