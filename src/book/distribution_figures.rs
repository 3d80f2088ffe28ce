//! Distributions over many seeds beside published quantiles: their schema, their runs and their HTML.

use std::sync::Arc;

use serde::Deserialize;

use crate::figures::distribution::{Chart, Curve, Reference, svg};
use crate::lab::{measure, sweep};
use crate::texts::Lang;

use super::Fault;
use super::chapter_ron_schema::Stages;
use super::directive_expansion::escape;
use super::interactive_widgets::figure;
use super::run_cache::Played;
use super::scenario_measurements::plan;
use super::source_loader::{Disk, Shelf, scenario_file};

/// Cumulative curves of one measure.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct Distribution {
    /// Its name in `{{#dagilim …}}`.
    pub id: String,
    /// What to see.
    pub title: String,
    /// What is measured, as `prova sweep --measure` names it.
    pub measure: String,
    /// The same in words.
    pub axis: String,
    /// With how many seeds each curve is played.
    pub seeds: u64,
    /// The curves.
    pub curves: Vec<Series>,
    /// The percentiles at which values were published.
    #[serde(default)]
    pub percents: Vec<u8>,
    /// What the legend calls the published values.
    #[serde(default)]
    pub published_in: String,
    /// Whose they are, in a sentence below the picture.
    #[serde(default)]
    pub credit: String,
}

/// One curve.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct Series {
    /// Its name in the legend. Default: the values of `set`.
    #[serde(default)]
    pub name: String,
    /// The scenario.
    pub run: String,
    /// Settings that are not the scenario's.
    #[serde(default)]
    pub set: Vec<String>,
    /// The published value at each of `percents`.
    #[serde(default)]
    pub published: Vec<f64>,
}

impl Series {
    fn label(&self) -> String {
        if !self.name.is_empty() {
            return self.name.clone();
        }
        let values = self.set.iter().filter_map(|set| Some(set.split_once('=')?.1));
        values.collect::<Vec<_>>().join(", ")
    }
}

impl Shelf {
    /// Plays every seed of every curve.
    pub(super) fn sweep_distributions(
        &self,
        all: &[(String, Stages)],
        played: &mut Played,
        faults: &mut Vec<Fault>,
    ) {
        for (file, stages) in all {
            for one in &stages.distributions {
                let swept = self.runs.each(one.curves.iter().collect(), |it| self.values(one, it));
                match swept.into_iter().collect::<Result<Vec<_>, _>>() {
                    Ok(values) => {
                        played.distributions.insert(one.id.clone(), framed(Lang::Tr, one, &values));
                        played.recorded.distributions.insert(one.id.clone(), values);
                    }
                    Err(why) => faults.push(Fault::at(file, (1, format!("`{}`: {why}", one.id)))),
                }
            }
        }
    }

    fn values(&self, of: &Distribution, series: &Series) -> Result<Vec<u64>, String> {
        let name = &of.measure;
        let measure = measure(name).ok_or_else(|| format!("`{name}` diye bir ölçü yok"))?;
        if ![0, of.percents.len()].contains(&series.published.len()) {
            return Err("`published`, `percents` ile aynı uzunlukta olmalı".to_owned());
        }
        let plan = plan(&scenario_file(&series.run), (None, &series.set), &Disk(&self.root))?;
        let swept = sweep(&Arc::new(plan), 1..=of.seeds, &[measure], &|_| {});
        let values = swept.map_err(|why| why.to_string())?.values(0);
        if values.is_empty() {
            return Err(format!("`{name}` bu koşularda hiç oluşmadı"));
        }
        Ok(values)
    }
}

/// The figure in a wide and a narrow layout; `values` are those of each curve.
pub(super) fn framed(lang: Lang, of: &Distribution, values: &[Vec<u64>]) -> String {
    let curves = of.curves.iter().zip(values);
    let curves = curves.map(|(it, values)| Curve { label: it.label(), values: values.clone() });
    let published = of.curves.iter().enumerate().filter(|(_, it)| !it.published.is_empty());
    let references = published.map(|(place, it)| Reference {
        label: format!("{}, {}", it.label(), of.published_in),
        quantiles: of.percents.iter().copied().map(f64::from).zip(it.published.clone()).collect(),
        beside: Some(place),
    });
    let chart = [Chart {
        title: of.measure.clone(),
        is_time: measure(&of.measure).is_some_and(|measure| measure.unit == "ms"),
        curves: curves.collect(),
        references: references.collect(),
    }];
    // A blank line would end the HTML.
    let drawn = |narrow| svg(&of.axis, &chart, narrow, lang).replace('\n', "");
    format!(
        "{}<div class=\"wide\">{}</div><div class=\"narrow\">{}</div>\n<p class=\"kaynak\">{}</p></figure>\n\n",
        figure(("dagilim", &of.id), "", &of.title),
        drawn(false),
        drawn(true),
        escape(&of.credit),
    )
}
