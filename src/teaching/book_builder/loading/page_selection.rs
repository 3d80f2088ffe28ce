//! Limits a check to some pages, and counts the runs for a progress display.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::directive_parser::parse_all_directives;
use super::source_loader::{BookSources, page_name};

/// Counts finished and planned runs. Clones share the counters.
#[derive(Clone, Debug, Default)]
pub struct RunCounter(Arc<[AtomicUsize; 2]>);

impl RunCounter {
    /// Returns the numbers of finished and planned runs.
    pub fn read(&self) -> [usize; 2] {
        self.0.each_ref().map(|count| count.load(Ordering::Relaxed))
    }

    /// Applies `work` to each job in parallel and updates the counters.
    pub(crate) fn parallel_map<T: Send, R: Send>(
        &self,
        jobs: Vec<T>,
        work: impl Fn(T) -> R + Send + Sync,
    ) -> Vec<R> {
        let [finished, planned] = &*self.0;
        planned.fetch_add(jobs.len(), Ordering::Relaxed);
        crate::runner::each(jobs, |job| {
            let result = work(job);
            finished.fetch_add(1, Ordering::Relaxed);
            result
        })
    }
}

/// The chapter number at the start of a file name: 4 for `book/stages/04.ron`.
fn chapter_number(file: &str) -> Option<u32> {
    page_name(file).split(['-', '.']).next()?.parse().ok()
}

impl BookSources {
    /// Iterates over the file path and text of every page.
    pub(crate) fn pages(&self) -> impl Iterator<Item = (&str, &str)> {
        let chapters = self.chapters.iter().map(|page| (page.file.as_str(), page.text.as_str()));
        chapters.chain(self.appendices.iter().map(|page| (page.file.as_str(), page.text.as_str())))
    }

    /// Whether a page, or a chapter's RON file or quiz, is selected for checking.
    pub fn is_selected(&self, file: &str) -> bool {
        let is_match = |page: &String| {
            page == page_name(file)
                || chapter_number(page).is_some_and(|number| chapter_number(file) == Some(number))
        };
        self.only.is_empty() || self.only.iter().any(is_match)
    }

    /// Limits runs and checks to these pages, given by chapter number or file name.
    ///
    /// Errors: a name does not match any page. The error contains that name.
    pub fn select(&mut self, names: &[String]) -> Result<(), String> {
        let mut only = Vec::new();
        for name in names {
            // A chapter with invalid front matter appears only in the error list.
            let broken = self.faults.iter().map(|error| error.file.as_str());
            let found = self.pages().map(|(file, _)| file).chain(broken).find(|file| {
                page_name(file).trim_end_matches(".md") == page_name(name).trim_end_matches(".md")
                    || name.parse().is_ok_and(|number| chapter_number(file) == Some(number))
            });
            only.push(page_name(found.ok_or_else(|| name.clone())?).to_owned());
        }
        self.only = only;
        if !self.only.is_empty() {
            self.drop_unselected();
        }
        Ok(())
    }

    /// Removes definitions that belong to unselected chapters, unless a selected page refers to them.
    fn drop_unselected(&mut self) {
        let stages = self.stage_texts.iter().map(|(file, text)| (file.as_str(), text.as_str()));
        let texts = self.pages().chain(stages).filter(|(file, _)| self.is_selected(file));
        let mut referenced = BTreeSet::new();
        for (_, text) in texts {
            referenced
                .extend(parse_all_directives(text).map(|directive| directive.args.to_owned()));
            let placeholders = text.split('{').filter_map(|part| part.split_once('}'));
            referenced.extend(placeholders.map(|(name, _)| name.to_owned()));
        }
        let mut stages = std::mem::take(&mut self.stages);
        for (_, other) in stages.iter_mut().filter(|(file, _)| !self.is_selected(file)) {
            other.numbers.retain(|spec| referenced.contains(&spec.name));
            other.inputs.retain(|spec| referenced.contains(&spec.name));
            other.stages.retain(|spec| referenced.contains(&spec.id));
            other.dials.retain(|spec| referenced.contains(&spec.id));
            other.distributions.retain(|spec| referenced.contains(&spec.id));
            other.figures.retain(|spec| referenced.contains(&spec.id));
            other.drawings.retain(|spec| referenced.contains(&spec.id));
        }
        self.stages = stages;
        let mut errors = std::mem::take(&mut self.faults);
        errors
            .retain(|error| self.is_selected(&error.file) || chapter_number(&error.file).is_none());
        self.faults = errors;
    }
}
