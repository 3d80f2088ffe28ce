//! Runs everything that the chapters need once and caches the results: numbers, animations, sliders
//! and drawings.

use std::collections::BTreeMap;

use crate::texts::Lang;

use super::Fault;
use super::animation_model::{Scene, act};
use super::chapter_ron_schema::{Dial, Number, Stage, Stages};
use super::interactive_widgets;
use super::kubectl_transcripts::Transcripts;
use super::listings::Listings;
use super::scenario_input_values;
use super::scenario_measurements::{measure, plan};
use super::source_loader::{Disk, Shelf, scenario_file};
use super::static_cluster_picture::{Drawing, Picture, framed, picture};
use super::turkish_numbers::renewed_in;

/// What came of it, by the names that the chapters use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Played {
    /// Numbers \[thousandths\].
    pub numbers: BTreeMap<String, u64>,
    /// Numbers that the runs were given \[thousandths\].
    pub inputs: BTreeMap<String, u64>,
    /// Stages as HTML.
    pub stages: BTreeMap<String, String>,
    /// Dials as HTML.
    pub dials: BTreeMap<String, String>,
    /// Drawings as HTML.
    pub drawings: BTreeMap<String, String>,
    /// Live figures as HTML, without their captions.
    pub figures: BTreeMap<String, String>,
    /// Distributions as HTML.
    pub distributions: BTreeMap<String, String>,
    /// Where a scenario's bookmark is to be seen: stage and look.
    pub moments: BTreeMap<(String, String), (String, usize)>,
    /// What the kubectl blocks printed.
    pub transcripts: Transcripts,
    /// The language of the HTML and of the phrases.
    pub lang: Lang,
    /// What the figures were rendered from.
    pub recorded: Recorded,
}

/// What the runs gave for the figures, so that another edition needs no run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recorded {
    pub(super) scenes: BTreeMap<String, Scene>,
    pub(super) dials: BTreeMap<String, Vec<Vec<Option<u64>>>>,
    pub(super) distributions: BTreeMap<String, Vec<Vec<u64>>>,
    pub(super) pictures: BTreeMap<String, Picture>,
    pub(super) stills: BTreeMap<String, super::figure_stills::Stills>,
}

impl Played {
    /// A phrase of the prose with the number of this name; none if there is no such number.
    #[must_use]
    pub fn phrase(&self, name: &str, written: &str) -> Option<Result<String, String>> {
        let given = self.inputs.get(name).map(|value| renewed_in(self.lang, written, *value, true));
        given.or_else(|| {
            self.numbers.get(name).map(|value| renewed_in(self.lang, written, *value, false))
        })
    }
}

/// One run, and what is counted in it.
struct Turn<'s> {
    run: &'s str,
    seed: Option<u64>,
    set: Vec<String>,
    members: Option<u32>,
    numbers: Vec<&'s Number>,
    /// Where the numbers stand, for faults.
    file: &'s str,
}

/// What a turn gave, in the order of its numbers.
type Counted = Result<Vec<Option<u64>>, String>;

impl Shelf {
    /// Plays everything that the chapters show; what cannot be played is a fault.
    pub fn play(&mut self) {
        let (mut played, mut faults) = (Played::default(), Vec::new());
        let all = std::mem::take(&mut self.stages);
        self.count(&all, &mut played, &mut faults);
        self.look_up(&all, &mut played, &mut faults);
        self.turn(&all, &mut played, &mut faults);
        self.stage(&all, &mut played, &mut faults);
        self.draw(&all, &mut played, &mut faults);
        self.draw_figures(&all, &mut played, &mut faults);
        self.sweep_distributions(&all, &mut played, &mut faults);
        let pages = self.pages().filter(|(file, _)| self.is_selected(file));
        let pages: Vec<_> =
            pages.map(|(file, text)| (file, Listings::of(text, self.lang))).collect();
        played.transcripts = self.transcribe(&pages, &mut faults);
        faults.extend(self.check_manifests(&pages));
        (self.stages, self.played) = (all, played);
        self.faults.extend(faults);
    }

    fn counted(&self, turns: &[Turn<'_>]) -> Vec<Counted> {
        let disk = Disk(&self.root);
        self.runs.each(turns.iter().collect(), |turn: &Turn<'_>| {
            let mut plan = plan(&scenario_file(turn.run), (turn.seed, &turn.set), &disk)?;
            plan.cluster.etcd = turn.members.unwrap_or(plan.cluster.etcd);
            measure(plan, &turn.numbers)
        })
    }

    /// The numbers of the prose; those of one scenario come from one run.
    fn count(&self, all: &[(String, Stages)], played: &mut Played, faults: &mut Vec<Fault>) {
        let mut turns: Vec<Turn<'_>> = Vec::new();
        for (file, stages) in all {
            for number in &stages.numbers {
                for seed in seeds_of(number.seeds) {
                    let same = |turn: &&mut Turn<'_>| {
                        turn.run == number.run
                            && turn.set == number.set
                            && (turn.seed, turn.members) == (seed, number.members)
                    };
                    match turns.iter_mut().find(same) {
                        Some(turn) => turn.numbers.push(number),
                        None => turns.push(Turn {
                            run: &number.run,
                            seed,
                            set: number.set.clone(),
                            members: number.members,
                            numbers: vec![number],
                            file,
                        }),
                    }
                }
            }
        }
        let mut found: BTreeMap<&str, (&str, &Number, Vec<Option<u64>>)> = BTreeMap::new();
        for (turn, values) in turns.iter().zip(self.counted(&turns)) {
            let values = values.unwrap_or_else(|why| {
                faults.push(fault(turn.file, why));
                Vec::new()
            });
            for (number, value) in turn.numbers.iter().zip(values) {
                let all = found.entry(&number.name);
                all.or_insert_with(|| (turn.file, number, Vec::new())).2.push(value);
            }
        }
        for (name, (file, number, values)) in found {
            let wanted = seeds_of(number.seeds).len();
            if values.len() > wanted {
                faults.push(fault(file, format!("`{name}` sayısı iki kez var")));
            }
            let values = values.into_iter().collect::<Option<Vec<u64>>>().unwrap_or_default();
            let value = if number.least { values.iter().min() } else { values.iter().max() };
            match value {
                Some(value) => drop(played.numbers.insert(name.to_owned(), *value)),
                None => {
                    let what = format!("`{name}` sayısı bu koşuda hiç oluşmadı");
                    faults.push(fault(file, what));
                }
            }
        }
    }

    /// The numbers that the runs are given.
    fn look_up(&self, all: &[(String, Stages)], played: &mut Played, faults: &mut Vec<Fault>) {
        for (file, stages) in all {
            for one in &stages.inputs {
                if played.numbers.contains_key(&one.name) || played.inputs.contains_key(&one.name) {
                    faults.push(fault(file, format!("`{}` sayısı iki kez var", one.name)));
                }
                match scenario_input_values::value(one, file, &Disk(&self.root)) {
                    Ok(value) => drop(played.inputs.insert(one.name.clone(), value)),
                    Err(why) => faults.push(fault(file, why)),
                }
            }
        }
    }

    /// The dials: one run for each value.
    fn turn(&self, all: &[(String, Stages)], played: &mut Played, faults: &mut Vec<Fault>) {
        let dials: Vec<(&String, &Dial)> = all
            .iter()
            .flat_map(|(file, one)| one.dials.iter().map(move |dial| (file, dial)))
            .collect();
        for (file, dial) in dials {
            let seeds = seeds_of(dial.seeds);
            let turn = |value: &String, seed: Option<u64>| Turn {
                run: &dial.run,
                seed,
                set: vec![format!("{}={value}", dial.setting)],
                members: None,
                numbers: dial.shows.iter().collect(),
                file,
            };
            let turns: Vec<Turn<'_>> = dial
                .values
                .iter()
                .flat_map(|value| seeds.iter().map(move |seed| turn(value, *seed)))
                .collect();
            match self.counted(&turns).into_iter().collect::<Result<Vec<_>, _>>() {
                Ok(all) => {
                    let rows: Vec<_> = all.chunks(seeds.len()).map(worst).collect();
                    played.dials.insert(dial.id.clone(), interactive_widgets::dial(dial, &rows));
                    played.recorded.dials.insert(dial.id.clone(), rows);
                }
                Err(why) => faults.push(fault(file, why)),
            }
        }
    }

    fn draw(&self, all: &[(String, Stages)], played: &mut Played, faults: &mut Vec<Fault>) {
        let disk = Disk(&self.root);
        let drawings: Vec<(&String, &Drawing)> = all
            .iter()
            .flat_map(|(file, one)| one.drawings.iter().map(move |one| (file, one)))
            .collect();
        let with_english = self.root.join("book/src/en").is_dir();
        let drawn = self.runs.each(drawings.clone(), |(_, one)| {
            plan(&scenario_file(&one.run), (None, &[]), &disk)
                .and_then(|plan| picture(plan, one, with_english))
        });
        for ((file, drawing), drawn) in drawings.into_iter().zip(drawn) {
            match drawn {
                Ok(drawn) => {
                    played.drawings.insert(drawing.id.clone(), framed(Lang::Tr, drawing, &drawn));
                    played.recorded.pictures.insert(drawing.id.clone(), drawn);
                }
                Err(why) => faults.push(fault(file, why)),
            }
        }
    }

    fn stage(&self, all: &[(String, Stages)], played: &mut Played, faults: &mut Vec<Fault>) {
        let disk = Disk(&self.root);
        let stages: Vec<(&String, &Stage)> = all
            .iter()
            .flat_map(|(file, one)| one.stages.iter().map(move |one| (file, one)))
            .collect();
        let scenes = self.runs.each(stages.clone(), |(_, stage)| {
            plan(&scenario_file(&stage.run), (None, &[]), &disk).and_then(|plan| act(plan, stage))
        });
        for ((file, stage), scene) in stages.into_iter().zip(scenes) {
            match scene {
                Ok(scene) => {
                    for (name, look) in &scene.bookmarks {
                        let moment = (stage.run.clone(), name.clone());
                        let place = || (stage.id.clone(), *look);
                        played.moments.entry(moment).or_insert_with(place);
                    }
                    let shown = interactive_widgets::stage(stage, &scene, &played.numbers);
                    played.stages.insert(stage.id.clone(), shown);
                    played.recorded.scenes.insert(stage.id.clone(), scene);
                }
                Err(why) => faults.push(fault(file, why)),
            }
        }
    }
}

/// The seeds to play with; none is the scenario's own.
fn seeds_of(many: u64) -> Vec<Option<u64>> {
    if many == 0 { vec![None] } else { (1..=many).map(Some).collect() }
}

/// The worst of each number over some seeds; what never came with one of them is the worst.
fn worst(runs: &[Vec<Option<u64>>]) -> Vec<Option<u64>> {
    let columns = runs.first().map_or(0, Vec::len);
    let worst = |column: usize| {
        let all: Option<Vec<u64>> = runs.iter().map(|row| row[column]).collect();
        all.and_then(|all| all.into_iter().max())
    };
    (0..columns).map(worst).collect()
}

fn fault(file: &str, what: String) -> Fault {
    Fault { file: file.to_owned(), line: 1, what }
}
