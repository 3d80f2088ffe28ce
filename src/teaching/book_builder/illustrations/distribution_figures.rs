//! Defines, computes and renders the figures that compare results from many random seeds with published
//! quantiles.

use std::sync::Arc;

use serde::Deserialize;

use crate::figures::distribution::{
    DistributionChart, ReferenceCurve, SampleCurve, render_labelled_svg, render_quantile_table,
};
use crate::runner::{find_measure_by_name, sweep};
use crate::ui_texts::book_pages::BookThemeText;
use crate::ui_texts::{Key as _, Lang};

use crate::BookError;
use crate::loading::chapter_ron_schema::ChapterSpec;
use crate::loading::source_loader::{BookSources, ProjectDirectory, scenario_file};
use crate::page_html::directive_expansion::escape;
use crate::page_html::interactive_widgets::render_figure_opening;
use crate::scenario_runs::run_cache::ChapterResults;
use crate::scenario_runs::scenario_measurements::load_plan;

/// A figure with the cumulative distributions of one measure.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
#[serde(rename = "Distribution")]
pub struct DistributionFigureSpec {
    /// The id used in `{{#dagilim …}}`.
    pub id: String,
    /// The figure's caption.
    pub title: String,
    /// The measure, as named in `prova sweep --measure`.
    pub measure: String,
    /// The axis label.
    pub axis: String,
    /// The number of seeds per curve.
    pub seeds: u64,
    /// The curves.
    pub curves: Vec<CurveSpec>,
    /// The percentiles at which values were published.
    #[serde(default)]
    pub percents: Vec<u8>,
    /// The legend label of the published values.
    #[serde(default)]
    pub published_in: String,
    /// The attribution of the published values, shown below the figure.
    #[serde(default)]
    pub credit: String,
}

/// One curve of a distribution figure.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
#[serde(rename = "Series")]
pub struct CurveSpec {
    /// The legend label. Default: the values of `set`.
    #[serde(default)]
    pub name: String,
    /// The scenario.
    pub run: String,
    /// Setting overrides.
    #[serde(default)]
    pub set: Vec<String>,
    /// The published value at each of `percents`.
    #[serde(default)]
    pub published: Vec<f64>,
    /// Whether to label the widest flat section of this curve as a wasted Raft term, which is a term whose
    /// election produced no leader.
    #[serde(default)]
    pub marks_wasted_term: bool,
}

impl CurveSpec {
    fn label(&self) -> String {
        if !self.name.is_empty() {
            return self.name.clone();
        }
        let values = self.set.iter().filter_map(|set| Some(set.split_once('=')?.1));
        values.collect::<Vec<_>>().join(", ")
    }
}

impl BookSources {
    /// Runs every seed of every curve.
    pub(crate) fn sweep_distributions(
        &self,
        chapters: &[(String, ChapterSpec)],
        results: &mut ChapterResults,
        errors: &mut Vec<BookError>,
    ) {
        for (file, chapter) in chapters {
            for spec in &chapter.distributions {
                let swept = self.runs.parallel_map(spec.curves.iter().collect(), |series| {
                    self.sample_series(spec, series)
                });
                match swept.into_iter().collect::<Result<Vec<_>, _>>() {
                    Ok(values) => {
                        results
                            .distributions
                            .insert(spec.id.clone(), render_figure(Lang::Tr, spec, &values));
                        results.recorded.distributions.insert(spec.id.clone(), values);
                    }
                    Err(error) => errors
                        .push(BookError::in_file(file, (1, format!("`{}`: {error}", spec.id)))),
                }
            }
        }
    }

    fn sample_series(
        &self,
        spec: &DistributionFigureSpec,
        series: &CurveSpec,
    ) -> Result<Vec<u64>, String> {
        let name = &spec.measure;
        let measure =
            find_measure_by_name(name).ok_or_else(|| format!("`{name}` diye bir ölçü yok"))?;
        if ![0, spec.percents.len()].contains(&series.published.len()) {
            return Err("`published`, `percents` ile aynı uzunlukta olmalı".to_owned());
        }
        let plan = load_plan(
            &scenario_file(&series.run),
            (None, &series.set),
            &ProjectDirectory(&self.root),
        )?;
        let swept = sweep(&Arc::new(plan), 1..=spec.seeds, &[measure], &|_| {});
        let values = swept.map_err(|error| error.to_string())?.values(0);
        if values.is_empty() {
            return Err(format!("`{name}` bu koşularda hiç oluşmadı"));
        }
        Ok(values)
    }
}

pub(super) fn build_chart(spec: &DistributionFigureSpec, values: &[Vec<u64>]) -> DistributionChart {
    let curves = spec.curves.iter().zip(values);
    let curves = curves
        .map(|(series, values)| SampleCurve { label: series.label(), values: values.clone() });
    let published =
        spec.curves.iter().enumerate().filter(|(_, series)| !series.published.is_empty());
    let references = published.map(|(index, series)| ReferenceCurve {
        label: format!("{}, {}", series.label(), spec.published_in),
        quantiles: spec
            .percents
            .iter()
            .copied()
            .map(f64::from)
            .zip(series.published.clone())
            .collect(),
        colour_index: Some(index),
    });
    DistributionChart {
        title: spec.axis.clone(),
        is_time: find_measure_by_name(&spec.measure).is_some_and(|measure| measure.unit == "ms"),
        curves: curves.collect(),
        references: references.collect(),
    }
}

/// Renders the figure in a wide and a narrow layout. `values` has the samples of each curve.
pub(crate) fn render_figure(
    lang: Lang,
    spec: &DistributionFigureSpec,
    values: &[Vec<u64>],
) -> String {
    let mut chart = build_chart(spec, values);
    let labels = chart.curves.iter_mut().map(|curve| &mut curve.label);
    for label in labels.chain(chart.references.iter_mut().map(|curve| &mut curve.label)) {
        // Format a setting's range, such as `150ms..155ms`, as `150–155 ms`.
        if let Some((low, high)) = label.split_once("ms..") {
            *label = format!("{low}–{}", high.replacen("ms", " ms", 1));
        }
    }
    let step = spec.curves.iter().position(|curve| curve.marks_wasted_term);
    let step = step.map(|index| (index, BookThemeText::WastedTerm.text(lang)));
    // In Markdown, a blank line would end the HTML block.
    let draw = |narrow| {
        render_labelled_svg(&chart, &spec.published_in, step, narrow, lang).replace('\n', "")
    };
    format!(
        "{}<div class=\"wide\">{}</div><div class=\"narrow\">{}</div>\n<details><summary>{}</summary>\
         <div class=\"table-wrapper\">{}</div></details>\n<p class=\"kaynak\">{}</p></figure>\n\n",
        render_figure_opening(("dagilim", &spec.id), "", &spec.title),
        draw(false),
        draw(true),
        BookThemeText::Numbers.text(lang),
        render_quantile_table(&chart, lang),
        escape(&spec.credit),
    )
}
