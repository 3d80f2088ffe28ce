//! Runs a teacher's own chapter through the book's checks of commands, manifests, claims and references. The
//! book's editorial rules do not apply.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::course::chapter::{self, Chapter, PassageKind, TextBlock, strip_checkbox};
use crate::course::embedded_assets::{self, EmbeddedSources};
use crate::course::quiz::localized_quiz;
use crate::course::ron_loader::render_load_errors;
use crate::narration::observed_values::describe_value;
use crate::runner::{ExpectationOutcome, Run, RunOptions};
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::plan::Plan;
use crate::scenario::{Overrides, load};
use crate::ui_texts::book_listings::ListingText;
use crate::ui_texts::own_course::OwnCourseText;
use crate::ui_texts::{Key as _, Lang};

use super::chapter_structure_check::check_directives;
use super::claim_verification::ClaimResult;
use super::figure_claims::{split_presses, verify_claims_about};
use crate::BookError;
use crate::loading::chapter_ron_schema::{ChapterSpec, parse_chapter_specs};
use crate::loading::directive_parser::{Directive, parse_all_directives};
use crate::loading::listings::Listings;
use crate::loading::source_loader::{BookSources, page_name, scenario_file};
use crate::scenario_runs::kubectl_transcripts::{build_extended_timeline, resolve_time};

/// The directives that `check_directive` accepts as they are, because they are editorial or checked elsewhere.
const OTHER_DIRECTIVES: [&str; 19] = [
    "an",
    "ayar",
    "cizim",
    "dagilim",
    "duzeltme",
    "duzeltmeler",
    "elle",
    "kagitlar",
    "kisakurs",
    "kubectl",
    "kurulu",
    "manifest",
    "satir",
    "sayi",
    "secmeli",
    "sekil",
    "terim",
    "tuslar",
    "yanit",
];

struct ChapterCheck<'c> {
    file: &'c str,
    chapter: &'c Chapter,
    lang: Lang,
    /// The scenarios that the chapter names. One that does not load is `None`, and has been reported.
    plans: BTreeMap<String, Option<Plan>>,
    errors: Vec<BookError>,
    warnings: Vec<BookError>,
}

#[derive(Debug, Default)]
#[non_exhaustive]
pub struct ChapterFindings {
    pub errors: Vec<BookError>,
    pub warnings: Vec<BookError>,
}

/// Returns the findings on a page of the custom course, or none if the page cannot be parsed.
pub fn check_own_chapter(file: &str, lang: Lang) -> ChapterFindings {
    let text = embedded_assets::text(file).unwrap_or_default();
    let Some(chapter) = &chapter::parse(file, text).value else {
        return ChapterFindings::default();
    };
    let mut check = ChapterCheck {
        file,
        chapter,
        lang,
        plans: BTreeMap::new(),
        errors: Vec::new(),
        warnings: Vec::new(),
    };
    let line_of = |name: &str| {
        text.lines().position(|line| line.contains(&format!("\"{name}\""))).unwrap_or(0) + 1
    };
    for name in &chapter.head.scenarios {
        check.load_scenario(name, line_of(name));
    }
    for id in &chapter.head.exercises {
        check.check_exercise(id, line_of(id));
    }
    for directive in parse_all_directives(text) {
        check.check_directive(&directive);
    }
    check.check_bookmarks();
    check.check_claims(text);
    check.check_listings(text);
    check.errors.sort_unstable_by_key(|error| (error.file.clone(), error.line, error.what.clone()));
    check.errors.dedup();
    ChapterFindings { errors: check.errors, warnings: check.warnings }
}

/// The built-in stage files, which define the figures that a teacher's chapter can show.
fn built_in_stages() -> Vec<(String, ChapterSpec)> {
    let mut stages = Vec::new();
    for file in prova_book::STAGES.files() {
        let name = file.path().to_string_lossy();
        if name.ends_with(".ron") {
            let parsed = parse_chapter_specs(&name, file.contents_utf8().unwrap_or_default());
            stages.extend(parsed.value.into_iter().flatten().map(|spec| (name.to_string(), spec)));
        }
    }
    stages
}

impl ChapterCheck<'_> {
    fn report(&mut self, line: usize, message: String) {
        self.errors.push(BookError::in_file(self.file, (line, message)));
    }

    /// Loads a scenario that this line names. The first time, also runs the teacher's expectations.
    fn load_scenario(&mut self, name: &str, line: usize) -> Option<&Plan> {
        let file = scenario_file(name);
        if embedded_assets::text(&file).is_none() {
            self.report(line, OwnCourseText::NoScenario.fill(self.lang, &[("file", file)]));
            return None;
        }
        if !self.plans.contains_key(name) {
            let loaded = load(&[&file], &Overrides::default(), &EmbeddedSources);
            match &loaded.value {
                None => self.report(line, render_load_errors(&loaded, self.lang)),
                Some(plan) if embedded_assets::is_custom(&file) && !plan.expects_health => {
                    self.errors.extend(check_expectations(&file, plan, self.lang));
                }
                Some(_) => {}
            }
            self.plans.insert(name.to_owned(), loaded.value);
        }
        self.plans.get(name)?.as_ref()
    }

    fn check_exercise(&mut self, id: &str, line: usize) {
        let ids = embedded_assets::exercise_ids();
        if ids.contains(&id) {
            return;
        }
        let message = OwnCourseText::NoExercise.fill(self.lang, &[("name", id)]);
        let Chapter { head, passages } = self.chapter;
        let block = TextBlock::Exercise(id.to_owned());
        // A course that leaves out an exercise of a copied chapter has always verified, and must still do so.
        // Unlike a misspelt ID, that one is the same in the front matter and the text, and resembles no other.
        let is_left_out = head.exercises.iter().any(|listed| listed == id)
            && passages.iter().any(|passage| passage.blocks.contains(&block))
            && find_similar_words(id, ids).is_empty();
        let findings = if is_left_out { &mut self.warnings } else { &mut self.errors };
        findings.push(BookError::in_file(self.file, (line, message)));
    }

    fn check_directive(&mut self, directive: &Directive<'_>) {
        let name = directive.args.split_whitespace().next().unwrap_or_default();
        let number = page_name(self.file).split(['-', '.']).next().unwrap_or_default();
        let (is_valid, text) = match directive.word {
            "alistirma" => return self.check_exercise(name, directive.line),
            "tahmin" => return self.check_prediction(name, directive.line),
            "iddia" => (directive.args.contains(':'), OwnCourseText::ClaimUsage),
            "sinama" => {
                let lang = if self.file.contains("/en/") { Lang::En } else { Lang::Tr };
                // The errors of a quiz that does not load are reported separately.
                let is_known = localized_quiz(number, lang).is_some_and(|quiz| {
                    quiz.value.is_none_or(|all| all.iter().any(|question| question.id == name))
                });
                (is_known, OwnCourseText::NoQuestion)
            }
            "sahne" => {
                let stages = prova_book::STAGES.get_file(format!("{number}.ron"));
                let stages = stages.and_then(|file| file.contents_utf8()).unwrap_or_default();
                (stages.contains(&format!("id: \"{name}\"")), OwnCourseText::NoStage)
            }
            word => (OTHER_DIRECTIVES.contains(&word), OwnCourseText::NoDirective),
        };
        if !is_valid {
            let args = [("name", name), ("number", number), ("word", directive.word)];
            self.report(directive.line, text.fill(self.lang, &args));
        }
    }

    /// Counts the right answers as the lesson reads them, which allows more spellings than the book does.
    fn check_prediction(&mut self, name: &str, line: usize) {
        let (chapter, kind) = (self.chapter, PassageKind::Prediction(name.to_owned()));
        let is_right = |block: &&TextBlock| matches!(block, TextBlock::Item(option) if strip_checkbox(option).1);
        for passage in chapter.passages.iter().filter(|passage| passage.kind == kind) {
            let count = passage.blocks.iter().filter(is_right).count();
            if count != 1 {
                let args = [("count", count.to_string())];
                self.report(line, ListingText::OneMark.fill(self.lang, &args));
            }
        }
    }

    /// Checks that the run of each scene reaches its bookmark or time.
    fn check_bookmarks(&mut self) {
        let (chapter, mut timelines) = (self.chapter, BTreeMap::new());
        for passage in &chapter.passages {
            let (Some(moment), marks) = (&passage.moment, &passage.marks) else { continue };
            let Some(plan) = self.load_scenario(&moment.scenario, marks.line) else { continue };
            let seed = marks.seed.unwrap_or(plan.seed);
            let timeline = timelines.entry((&moment.scenario, seed)).or_insert_with(|| {
                let mut plan = plan.clone();
                plan.seed = seed;
                build_extended_timeline(plan, true)
            });
            let at = marks.after.as_ref().unwrap_or(&moment.bookmark);
            match timeline.as_mut().map(|timeline| resolve_time(timeline, at, plan.until)) {
                Ok(Some(_)) => {}
                Ok(None) => {
                    let names = plan.bookmarks.iter().map(|bookmark| bookmark.name.value.as_str());
                    let names = Vec::from_iter(names).join(", ");
                    let args = [("scenario", &moment.scenario), ("at", at), ("all", &names)];
                    self.report(marks.line, ListingText::NoMoment.fill(self.lang, &args));
                }
                Err(error) => self.report(marks.line, error.clone()),
            }
        }
    }

    fn check_claims(&mut self, text: &str) {
        let mut by_scenario = BTreeMap::<&str, Vec<(usize, &str)>>::new();
        for claim in parse_all_directives(text).filter(|directive| directive.word == "iddia") {
            if let Some((name, expectation)) = claim.args.split_once(':')
                && (split_presses(name).is_some()
                    || self.load_scenario(name.trim(), claim.line).is_some())
            {
                by_scenario.entry(name.trim()).or_default().push((claim.line, expectation.trim()));
            }
        }
        for (name, claims) in by_scenario {
            let (lines, claims): (Vec<usize>, Vec<&str>) = claims.into_iter().unzip();
            let stages = if split_presses(name).is_some() { built_in_stages() } else { Vec::new() };
            let results = verify_claims_about(name, &claims, &stages, &EmbeddedSources, self.lang);
            for (line, result) in lines.into_iter().zip(results) {
                let (text, reason) = match result {
                    ClaimResult::Holds => continue,
                    ClaimResult::Fails(seen) => (OwnCourseText::FalseClaim, seen),
                    ClaimResult::Unreadable(error) => (OwnCourseText::UnreadableClaim, error),
                };
                self.report(line, text.fill(self.lang, &[("why", reason)]));
            }
        }
    }

    fn check_listings(&mut self, text: &str) {
        let book = BookSources { lang: self.lang, ..BookSources::default() };
        let mut listings = Listings::parse(text, self.lang);
        for (line, message) in
            listings.problems.drain(..).chain(check_directives(text, false, &book))
        {
            self.report(line, message);
        }
        listings
            .blocks
            .retain(|(_, block)| self.load_scenario(&block.scenario, block.line).is_some());
        for manifest in &mut listings.manifests {
            manifest.scenario.take_if(|name| self.load_scenario(name, manifest.line).is_none());
        }
        let pages = [(self.file, listings)];
        book.record_transcripts(&pages, &EmbeddedSources, &mut self.errors);
        self.errors.extend(book.check_manifests(&pages, &EmbeddedSources));
    }
}

fn check_expectations(file: &str, plan: &Plan, lang: Lang) -> Vec<BookError> {
    let report = match Run::new(Arc::new(plan.clone()), RunOptions::default()) {
        Ok(mut run) => run.finish(),
        Err(error) => return vec![BookError::in_file(file, (1, error.to_string()))],
    };
    let (text, mut errors) = (embedded_assets::text(file).unwrap_or_default(), Vec::new());
    for (expectation, outcome) in plan.expect.iter().zip(&report.outcomes) {
        let ExpectationOutcome::Broken(failure) = outcome else { continue };
        let line = text.get(..expectation.span.start).unwrap_or_default().matches('\n').count() + 1;
        let args = [("why", describe_value(&failure.observed, lang))];
        errors.push(BookError::in_file(file, (line, OwnCourseText::Unmet.fill(lang, &args))));
    }
    errors
}
