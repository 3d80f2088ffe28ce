//! Limits a check to some pages, and counts the runs for a progress display.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::directive_parser::directives;
use super::source_loader::{Shelf, page_name};

/// How many runs have ended and how many are planned so far. Clones count together.
#[derive(Clone, Debug, Default)]
pub struct RunCounter(Arc<[AtomicUsize; 2]>);

impl RunCounter {
    /// The runs that have ended, and those planned.
    #[must_use]
    pub fn read(&self) -> [usize; 2] {
        self.0.each_ref().map(|count| count.load(Ordering::Relaxed))
    }

    /// Does `work` to each in parallel, and counts it.
    pub(super) fn each<T: Send, R: Send>(
        &self,
        all: Vec<T>,
        work: impl Fn(T) -> R + Send + Sync,
    ) -> Vec<R> {
        let [ended, planned] = &*self.0;
        planned.fetch_add(all.len(), Ordering::Relaxed);
        crate::lab::each(all, |one| {
            let result = work(one);
            ended.fetch_add(1, Ordering::Relaxed);
            result
        })
    }
}

/// The number that a file of a chapter begins with: `book/stages/04.ron` has 4.
fn number(file: &str) -> Option<u32> {
    page_name(file).split(['-', '.']).next()?.parse().ok()
}

impl Shelf {
    /// The file and the text of every page.
    pub(super) fn pages(&self) -> impl Iterator<Item = (&str, &str)> {
        let chapters = self.chapters.iter().map(|one| (one.file.as_str(), one.text.as_str()));
        chapters.chain(self.appendices.iter().map(|one| (one.file.as_str(), one.text.as_str())))
    }

    /// Whether a page, or the stage file or quiz of a chapter, is among those to check.
    #[must_use]
    pub fn is_selected(&self, file: &str) -> bool {
        let is_it = |page: &String| {
            page == page_name(file) || number(page).is_some_and(|it| number(file) == Some(it))
        };
        self.only.is_empty() || self.only.iter().any(is_it)
    }

    /// Plays and checks only these pages: chapters by number, any page by the name of its file.
    ///
    /// Errors: the word that names no page.
    pub fn select(&mut self, names: &[String]) -> Result<(), String> {
        let mut only = Vec::new();
        for name in names {
            // A chapter whose front matter is broken is known by its faults alone.
            let broken = self.faults.iter().map(|fault| fault.file.as_str());
            let found = self.pages().map(|(file, _)| file).chain(broken).find(|file| {
                page_name(file).trim_end_matches(".md") == page_name(name).trim_end_matches(".md")
                    || name.parse().is_ok_and(|it| number(file) == Some(it))
            });
            only.push(page_name(found.ok_or_else(|| name.clone())?).to_owned());
        }
        self.only = only;
        if !self.only.is_empty() {
            self.drop_unselected();
        }
        Ok(())
    }

    /// Of other chapters' stage files only what the selected pages name is kept.
    fn drop_unselected(&mut self) {
        let stages = self.stage_texts.iter().map(|(file, text)| (file.as_str(), text.as_str()));
        let texts = self.pages().chain(stages).filter(|(file, _)| self.is_selected(file));
        let mut named = BTreeSet::new();
        for (_, text) in texts {
            named.extend(directives(text).map(|one| one.args.to_owned()));
            let placeholders = text.split('{').filter_map(|part| part.split_once('}'));
            named.extend(placeholders.map(|(name, _)| name.to_owned()));
        }
        let mut stages = std::mem::take(&mut self.stages);
        for (_, other) in stages.iter_mut().filter(|(file, _)| !self.is_selected(file)) {
            other.numbers.retain(|one| named.contains(&one.name));
            other.inputs.retain(|one| named.contains(&one.name));
            other.stages.retain(|one| named.contains(&one.id));
            other.dials.retain(|one| named.contains(&one.id));
            other.distributions.retain(|one| named.contains(&one.id));
            other.figures.retain(|one| named.contains(&one.id));
            other.drawings.retain(|one| named.contains(&one.id));
        }
        self.stages = stages;
        let mut faults = std::mem::take(&mut self.faults);
        faults.retain(|fault| self.is_selected(&fault.file) || number(&fault.file).is_none());
        self.faults = faults;
    }
}
