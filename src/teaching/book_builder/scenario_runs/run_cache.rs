//! Runs everything that the chapters need once and caches the results: numbers, animations, sliders
//! and drawings.

use std::collections::BTreeMap;

use crate::ui_texts::Lang;

use super::animation_model::{RecordedAnimation, record_animation};
use super::kubectl_transcripts::Transcripts;
use super::scenario_input_values;
use super::scenario_measurements::{load_plan, measure_numbers_in_run};
use crate::BookError;
use crate::illustrations::static_cluster_picture::{
    DrawingSpec, RecordedDrawing, record_drawing, render_figure,
};
use crate::languages::turkish_numbers::update_phrase;
use crate::loading::chapter_ron_schema::{AnimationSpec, ChapterSpec, MeasuredNumber, SliderSpec};
use crate::loading::listings::Listings;
use crate::loading::source_loader::{BookSources, ProjectDirectory, scenario_file};
use crate::page_html::interactive_widgets;

/// The results of all runs, keyed by the names that the chapters use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChapterResults {
    /// The measured numbers, in thousandths.
    pub numbers: BTreeMap<String, u64>,
    /// The input values, in thousandths.
    pub inputs: BTreeMap<String, u64>,
    /// Animations as HTML.
    pub stages: BTreeMap<String, String>,
    /// Sliders as HTML.
    pub dials: BTreeMap<String, String>,
    /// Drawings as HTML.
    pub drawings: BTreeMap<String, String>,
    /// Live figures as HTML, without their captions.
    pub figures: BTreeMap<String, String>,
    /// Distributions as HTML.
    pub distributions: BTreeMap<String, String>,
    /// Maps each scenario bookmark to the animation and the sample index at which it is shown.
    pub moments: BTreeMap<(String, String), (String, usize)>,
    /// The output of the `kubectl` blocks.
    pub transcripts: Transcripts,
    /// The language of the rendered HTML and text.
    pub lang: Lang,
    /// The data that the figures were rendered from.
    pub recorded: RecordedResults,
}

/// The raw data of the figures, so that another edition can be rendered without new runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordedResults {
    pub(crate) animations: BTreeMap<String, RecordedAnimation>,
    pub(crate) sliders: BTreeMap<String, Vec<Vec<Option<u64>>>>,
    pub(crate) distributions: BTreeMap<String, Vec<Vec<u64>>>,
    pub(crate) pictures: BTreeMap<String, RecordedDrawing>,
    pub(crate) stills: BTreeMap<String, crate::illustrations::figure_stills::StillsByLanguage>,
}

impl ChapterResults {
    /// Compares the number in `text` with the value called `name`. Returns `None` if there is no value with
    /// that name.
    pub fn phrase(&self, name: &str, text: &str) -> Option<Result<String, String>> {
        let input = self.inputs.get(name).map(|value| update_phrase(self.lang, text, *value, true));
        input.or_else(|| {
            self.numbers.get(name).map(|value| update_phrase(self.lang, text, *value, false))
        })
    }
}

/// One run and the numbers to measure in it.
struct MeasurementJob<'s> {
    run: &'s str,
    seed: Option<u64>,
    set: Vec<String>,
    members: Option<u32>,
    numbers: Vec<&'s MeasuredNumber>,
    /// The file that defines the numbers, for error messages.
    file: &'s str,
}

/// A job's results, in the order of its numbers.
type JobMeasurements = Result<Vec<Option<u64>>, String>;

impl BookSources {
    /// Runs every scenario that the chapters use, and records failures as errors.
    pub fn play(&mut self) {
        let (mut results, mut errors) = (ChapterResults::default(), Vec::new());
        let chapters = std::mem::take(&mut self.stages);
        self.measure_numbers(&chapters, &mut results, &mut errors);
        self.resolve_inputs(&chapters, &mut results, &mut errors);
        self.render_sliders(&chapters, &mut results, &mut errors);
        self.render_animations(&chapters, &mut results, &mut errors);
        self.render_drawings(&chapters, &mut results, &mut errors);
        self.draw_figures(&chapters, &mut results, &mut errors);
        self.sweep_distributions(&chapters, &mut results, &mut errors);
        let pages = self.pages().filter(|(file, _)| self.is_selected(file));
        let pages: Vec<_> =
            pages.map(|(file, text)| (file, Listings::parse(text, self.lang))).collect();
        let disk = ProjectDirectory(&self.root);
        results.transcripts = self.record_transcripts(&pages, &disk, &mut errors);
        errors.extend(self.check_manifests(&pages, &disk));
        (self.stages, self.played) = (chapters, results);
        self.faults.extend(errors);
    }

    fn run_measurements(&self, jobs: &[MeasurementJob<'_>]) -> Vec<JobMeasurements> {
        let disk = ProjectDirectory(&self.root);
        self.runs.parallel_map(jobs.iter().collect(), |job: &MeasurementJob<'_>| {
            let mut plan = load_plan(&scenario_file(job.run), (job.seed, &job.set), &disk)?;
            plan.cluster.etcd = job.members.unwrap_or(plan.cluster.etcd);
            measure_numbers_in_run(plan, &job.numbers)
        })
    }

    /// Measures the numbers in the prose. Numbers from the same scenario share a run.
    fn measure_numbers(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        let mut jobs: Vec<MeasurementJob<'_>> = Vec::new();
        for (file, chapter) in chapters {
            for number in &chapter.numbers {
                for seed in seeds_to_run(number.seeds) {
                    let same = |job: &&mut MeasurementJob<'_>| {
                        job.run == number.run
                            && job.set == number.set
                            && (job.seed, job.members) == (seed, number.members)
                    };
                    match jobs.iter_mut().find(same) {
                        Some(job) => job.numbers.push(number),
                        None => jobs.push(MeasurementJob {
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
        let mut found: BTreeMap<&str, (&str, &MeasuredNumber, Vec<Option<u64>>)> = BTreeMap::new();
        for (job, values) in jobs.iter().zip(self.run_measurements(&jobs)) {
            let values = values.unwrap_or_else(|error| {
                errors.push(file_error(job.file, error));
                Vec::new()
            });
            for (number, value) in job.numbers.iter().zip(values) {
                let entry = found.entry(&number.name);
                entry.or_insert_with(|| (job.file, number, Vec::new())).2.push(value);
            }
        }
        for (name, (file, number, values)) in found {
            let expected = seeds_to_run(number.seeds).len();
            if values.len() > expected {
                errors.push(file_error(file, format!("`{name}` sayısı iki kez var")));
            }
            let values = values.into_iter().collect::<Option<Vec<u64>>>().unwrap_or_default();
            let value = if number.least { values.iter().min() } else { values.iter().max() };
            match value {
                Some(value) => drop(results.numbers.insert(name.to_owned(), *value)),
                None => {
                    let message = format!("`{name}` sayısı bu koşuda hiç oluşmadı");
                    errors.push(file_error(file, message));
                }
            }
        }
    }

    fn resolve_inputs(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        for (file, chapter) in chapters {
            for input in &chapter.inputs {
                if results.numbers.contains_key(&input.name)
                    || results.inputs.contains_key(&input.name)
                {
                    errors.push(file_error(file, format!("`{}` sayısı iki kez var", input.name)));
                }
                match scenario_input_values::value(input, file, &ProjectDirectory(&self.root)) {
                    Ok(value) => drop(results.inputs.insert(input.name.clone(), value)),
                    Err(error) => errors.push(file_error(file, error)),
                }
            }
        }
    }

    /// Renders the sliders, with one run per value and seed.
    fn render_sliders(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        let sliders: Vec<(&String, &SliderSpec)> = chapters
            .iter()
            .flat_map(|(file, spec)| spec.dials.iter().map(move |slider| (file, slider)))
            .collect();
        for (file, slider) in sliders {
            let seeds = seeds_to_run(slider.seeds);
            let job = |value: &String, seed: Option<u64>| MeasurementJob {
                run: &slider.run,
                seed,
                set: vec![format!("{}={value}", slider.setting)],
                members: None,
                numbers: slider.shows.iter().collect(),
                file,
            };
            let jobs: Vec<MeasurementJob<'_>> = slider
                .values
                .iter()
                .flat_map(|value| seeds.iter().map(move |seed| job(value, *seed)))
                .collect();
            match self.run_measurements(&jobs).into_iter().collect::<Result<Vec<_>, _>>() {
                Ok(values) => {
                    let rows: Vec<_> = values.chunks(seeds.len()).map(max_per_column).collect();
                    results.dials.insert(
                        slider.id.clone(),
                        interactive_widgets::render_slider(Lang::Tr, slider, &rows),
                    );
                    results.recorded.sliders.insert(slider.id.clone(), rows);
                }
                Err(error) => errors.push(file_error(file, error)),
            }
        }
    }

    fn render_drawings(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        let disk = ProjectDirectory(&self.root);
        let drawings: Vec<(&String, &DrawingSpec)> = chapters
            .iter()
            .flat_map(|(file, chapter)| chapter.drawings.iter().map(move |spec| (file, spec)))
            .collect();
        let with_english = self.root.join("book/src/en").is_dir();
        let drawn = self.runs.parallel_map(drawings.clone(), |(_, spec)| {
            load_plan(&scenario_file(&spec.run), (None, &[]), &disk)
                .and_then(|plan| record_drawing(plan, spec, with_english))
        });
        for ((file, drawing), drawn) in drawings.into_iter().zip(drawn) {
            match drawn {
                Ok(drawn) => {
                    results
                        .drawings
                        .insert(drawing.id.clone(), render_figure(Lang::Tr, drawing, &drawn));
                    results.recorded.pictures.insert(drawing.id.clone(), drawn);
                }
                Err(error) => errors.push(file_error(file, error)),
            }
        }
    }

    fn render_animations(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        let disk = ProjectDirectory(&self.root);
        let stages: Vec<(&String, &AnimationSpec)> = chapters
            .iter()
            .flat_map(|(file, chapter)| chapter.stages.iter().map(move |spec| (file, spec)))
            .collect();
        let recordings = self.runs.parallel_map(stages.clone(), |(_, stage)| {
            load_plan(&scenario_file(&stage.run), (None, &[]), &disk)
                .and_then(|plan| record_animation(plan, stage))
        });
        for ((file, stage), recording) in stages.into_iter().zip(recordings) {
            match recording {
                Ok(recording) => {
                    for (name, sample) in &recording.bookmarks {
                        let moment = (stage.run.clone(), name.clone());
                        let target = || (stage.id.clone(), *sample);
                        results.moments.entry(moment).or_insert_with(target);
                    }
                    let html = interactive_widgets::render_animation(
                        Lang::Tr,
                        stage,
                        &recording,
                        &results.numbers,
                    );
                    results.stages.insert(stage.id.clone(), html);
                    results.recorded.animations.insert(stage.id.clone(), recording);
                }
                Err(error) => errors.push(file_error(file, error)),
            }
        }
    }
}

/// The seeds to run. `None` means the scenario's own seed.
fn seeds_to_run(count: u64) -> Vec<Option<u64>> {
    if count == 0 { vec![None] } else { (1..=count).map(Some).collect() }
}

/// The maximum of each number across seeds, or `None` if any seed produced no value.
fn max_per_column(runs: &[Vec<Option<u64>>]) -> Vec<Option<u64>> {
    let columns = runs.first().map_or(0, Vec::len);
    let worst = |column: usize| {
        let values: Option<Vec<u64>> = runs.iter().map(|row| row[column]).collect();
        values.and_then(|values| values.into_iter().max())
    };
    (0..columns).map(worst).collect()
}

fn file_error(file: &str, message: String) -> BookError {
    BookError { file: file.to_owned(), line: 1, what: message }
}
