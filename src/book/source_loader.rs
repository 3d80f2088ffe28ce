//! Reads the book's source directory once and reports all errors in it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::course::chapter::{self, Head};
use crate::course::course_note_corrections::{self, Correction};
use crate::course::quiz::{self, Quiz};
use crate::course::topic_to_run_table::{self, Row};
use crate::scenario::Loaded;
use crate::scenario::diagnostic::Severity;
use crate::scenario::render_diagnostics;
use crate::scenario::source::{ReadError, Sources};
use crate::texts::book_pages::Check;
use crate::texts::figures::FigureError;
use crate::texts::{Key as _, Lang};

use super::Fault;
use super::chapter_ron_schema::{self, Stages};
use super::chapter_structure_check::{problems, unfinished};
use super::claim_verification::{Proof, prove_all};
use super::directive_parser::{Directive, directives, words};
use super::hardcoded_number_check::{REASONS, typed_in};
use super::listings::Listings;
use super::page_selection::RunCounter;
use super::run_cache::Played;
use super::search;
use super::topic_coverage::{uncovered, unshown, untaught};

/// A chapter as it stands in its file.
#[derive(Clone, Debug)]
pub struct Chapter {
    /// The file, seen from the folder of the project: `book/src/14-ariza-gunu.md`.
    pub file: String,
    /// What it says of itself.
    pub front: Head,
    /// Its whole text, front matter included, so that lines count right.
    pub text: String,
}

impl Chapter {
    /// Its number, without a zero before it.
    #[must_use]
    pub fn number(&self) -> &str {
        self.front.id.split('-').next().unwrap_or_default().trim_start_matches('0')
    }
}

/// A page without front matter: the introduction, the glossary, an appendix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Appendix {
    /// The file, seen from the folder of the project: `book/src/ek-araclar.md`.
    pub file: String,
    /// Its whole text.
    pub text: String,
}

/// Everything that the book is made of.
#[derive(Clone, Debug, Default)]
pub struct Shelf {
    /// The folder of the project.
    pub root: PathBuf,
    /// The chapters with front matter, sorted by file.
    pub chapters: Vec<Chapter>,
    /// Pages without front matter, sorted by file.
    pub appendices: Vec<Appendix>,
    /// Corrections of the notes.
    pub corrections: Vec<Correction>,
    /// What the notes name, and which run shows it.
    pub rows: Vec<Row>,
    /// All questions.
    pub questions: Vec<Quiz>,
    /// What the chapters play, by file.
    pub stages: Vec<(String, Stages)>,
    /// The texts of these files, with the directives in their sentences.
    pub stage_texts: Vec<(String, String)>,
    /// What came of it; empty before [`Shelf::play`].
    pub played: Played,
    /// What could not be read.
    pub faults: Vec<Fault>,
    /// The language of this edition.
    pub lang: Lang,
    /// The pages to play and check, by file name; all of them when it is empty.
    pub only: Vec<String>,
    /// How far the runs have come.
    pub runs: RunCounter,
}

/// Where the rows stand.
const ROWS_FILE: &str = "book/rows.ron";

/// Where the corrections stand.
const CORRECTIONS_FILE: &str = "book/corrections.ron";

/// A claim and where it stands.
struct Claim<'s> {
    file: &'s str,
    line: usize,
    scenario: String,
    expectation: &'s str,
}

/// What was looked at and found.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// What is wrong.
    pub faults: Vec<Fault>,
    /// How many claims were proven.
    pub proven: usize,
    /// How many chapters have all that the model asks for.
    pub finished: usize,
    /// Rows of the course that no page carries.
    pub uncovered: Vec<String>,
}

/// The texts of a project's folder.
pub struct Disk<'r>(pub &'r Path);

impl Sources for Disk<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        std::fs::read_to_string(self.0.join(name)).map_err(|_| ReadError::NotFound)
    }
}

impl Shelf {
    /// Reads the book in the project's folder; what cannot be read is a fault.
    #[must_use]
    pub fn read(root: &Path) -> Shelf {
        let mut shelf = Shelf { root: root.to_owned(), ..Shelf::default() };
        shelf.read_pages("book/src");
        shelf.corrections = shelf.list(CORRECTIONS_FILE, course_note_corrections::parse);
        shelf.rows = shelf.list(ROWS_FILE, topic_to_run_table::parse);
        shelf.read_quizzes("book/quizzes");
        for name in names(&root.join("book/stages"), "ron") {
            let file = format!("book/stages/{name}");
            let Some(text) = shelf.text(&file) else { continue };
            let loaded = chapter_ron_schema::parse(&file, &search::read(&text, &shelf));
            let more = shelf.value(&file, loaded).unwrap_or_default();
            shelf.stages.extend(more.into_iter().map(|one| (file.clone(), one)));
            shelf.stage_texts.push((file, text));
        }
        shelf
    }

    pub(super) fn read_pages(&mut self, folder: &str) {
        for name in names(&self.root.join(folder), "md") {
            let file = format!("{folder}/{name}");
            if name.starts_with(|first: char| first.is_ascii_digit()) {
                self.chapter(file);
            } else if name != "SUMMARY.md" {
                let text = self.text(&file);
                self.appendices.extend(text.map(|text| Appendix { file, text }));
            }
        }
    }

    pub(super) fn read_quizzes(&mut self, folder: &str) {
        for name in names(&self.root.join(folder), "ron") {
            let more = self.list(&format!("{folder}/{name}"), quiz::parse);
            self.questions.extend(more);
        }
    }

    fn chapter(&mut self, file: String) {
        let Some(text) = self.text(&file) else { return };
        if let Some(chapter) = self.value(&file, chapter::parse(&file, &text)) {
            self.chapters.push(Chapter { file, front: chapter.head, text });
        }
    }

    fn list<T>(&mut self, file: &str, parse: fn(&str, &str) -> Loaded<Vec<T>>) -> Vec<T> {
        let Some(text) = self.text(file) else { return Vec::new() };
        self.value(file, parse(file, &text)).unwrap_or_default()
    }

    /// What was read; every error becomes a fault at its line.
    pub(super) fn value<T>(&mut self, file: &str, loaded: Loaded<T>) -> Option<T> {
        for one in loaded.diagnostics.iter().filter(|one| one.severity == Severity::Error) {
            let line = render_diagnostics::to_json(one, &loaded.files, Lang::Tr)["line"].as_u64();
            let line = line.and_then(|line| usize::try_from(line).ok()).unwrap_or(1);
            let what = one.message(self.lang);
            self.faults.push(Fault { file: file.to_owned(), line, what });
        }
        loaded.value
    }

    pub(super) fn text(&mut self, file: &str) -> Option<String> {
        let read = std::fs::read_to_string(self.root.join(file));
        read.map_err(|why| {
            let what = format!("okunamadı: {why}");
            self.faults.push(Fault { file: file.to_owned(), line: 1, what });
        })
        .ok()
    }

    /// Checks every name and proves every claim; numbers only once everything was played.
    #[must_use]
    pub fn check(&self) -> Findings {
        self.check_with(true)
    }

    /// The same; a translation need not prove the claims that it shares with its original.
    pub fn check_with(&self, proves: bool) -> Findings {
        let mut found = Findings { faults: self.faults.clone(), ..Findings::default() };
        let mut claims = Vec::new();
        for chapter in self.chapters.iter().filter(|one| self.is_selected(&one.file)) {
            self.check_front(chapter, &mut found);
        }
        for (file, text) in self.pages().filter(|(file, _)| self.is_selected(file)) {
            self.check_directives(file, text, &mut found, &mut claims);
            let is_finished = self.chapters.iter().any(|one| one.file == file && !one.front.draft);
            let listings = Listings::of(text, self.lang).problems;
            let all = problems(text, is_finished, self).into_iter().chain(listings);
            found.faults.extend(all.map(|problem| Fault::at(file, problem)));
        }
        found.faults.extend(self.check_numbers());
        if self.only.is_empty() && self.lang == Lang::Tr {
            self.check_rows(&mut found);
            found.uncovered = uncovered(self);
        }
        if self.lang == Lang::Tr {
            self.check_corrections(&mut found);
        }
        claims.retain(|_| proves);
        self.prove(&claims, &mut found);
        found
    }

    /// Every quantity of a chapter and of its stages is the run's, or says why it is not.
    #[must_use]
    pub fn check_numbers(&self) -> Vec<Fault> {
        let chapters = self.chapters.iter().map(|one| (&one.file, &one.text, false));
        let stages = self.stage_texts.iter().map(|(file, text)| (file, text, true));
        let mut faults = Vec::new();
        for (file, text, is_stage) in chapters.chain(stages).filter(|it| self.is_selected(it.0)) {
            let mut wrong = typed_in(self.lang, text);
            // The directives of a chapter are checked with all others of its page.
            for one in directives(text).filter(|_| is_stage) {
                wrong
                    .extend(self.wrong(&one).or_else(|| self.moved(&one)).map(|it| (one.line, it)));
            }
            let fault = |(line, what)| Fault { file: file.clone(), line, what };
            faults.extend(wrong.into_iter().map(fault));
        }
        faults
    }

    /// A stage says its sentences as they are written, so their numbers cannot follow the run.
    fn moved(&self, number: &Directive<'_>) -> Option<String> {
        let written = number.body.filter(|_| number.word == "sayi")?;
        let new = self.played.phrase(number.args, written)?.ok()?;
        (new != written)
            .then(|| Check::Moved.fill(self.lang, &[("written", written), ("new", &new)]))
    }

    /// Holds every row against the scenario that it names.
    fn check_rows(&self, found: &mut Findings) {
        for (id, what) in unshown(&self.rows, &Disk(&self.root)) {
            found.faults.push(self.fault_at(ROWS_FILE, &id, what));
        }
    }

    /// Every correction says why the note was natural, and has a source that can be a link.
    fn check_corrections(&self, found: &mut Findings) {
        for one in &self.corrections {
            let mut say = |what: &str| {
                let what = format!("{}: {what}", one.id);
                found.faults.push(self.fault_at(CORRECTIONS_FILE, &one.id, what));
            };
            if one.natural.is_empty() {
                say("notun neden akla yatkın olduğu (natural) yazılmamış");
            }
            if one.reference.is_empty() || one.reference.contains([' ', ':']) {
                say("kaynak (ref), başında https:// olmayan bir adres olmalı");
            }
            if !one.scenario.is_empty() && !self.root.join(scenario_file(&one.scenario)).exists() {
                say("senaryosu yok");
            }
        }
    }

    /// A fault at the entry of a list that has this id.
    pub(super) fn fault_at(&self, file: &str, id: &str, what: String) -> Fault {
        let text = std::fs::read_to_string(self.root.join(file)).unwrap_or_default();
        let named = format!("id: \"{id}\"");
        let line = text.lines().position(|line| line.contains(&named)).map_or(1, |line| line + 1);
        Fault { file: file.to_owned(), line, what }
    }

    fn check_directives<'s>(
        &self,
        file: &'s str,
        text: &'s str,
        found: &mut Findings,
        claims: &mut Vec<Claim<'s>>,
    ) {
        for directive in directives(text) {
            let line = directive.line;
            let rows = words(directive.args).into_iter().filter(|_| directive.word == "satir");
            let rows = rows.filter_map(|id| untaught(&id, (text, line), self));
            for what in rows.chain(self.wrong(&directive)) {
                found.faults.push(Fault { file: file.to_owned(), line, what });
            }
            let claim = (directive.word == "iddia").then(|| directive.args.split_once(':'));
            if let Some((name, expectation)) = claim.flatten() {
                let scenario = scenario_file(name.trim());
                claims.push(Claim { file, line, scenario, expectation: expectation.trim() });
            }
        }
    }

    /// Proves the claims, those of one scenario in one run.
    fn prove(&self, claims: &[Claim<'_>], found: &mut Findings) {
        let scenarios: BTreeSet<&str> = claims.iter().map(|one| one.scenario.as_str()).collect();
        let disk = Disk(&self.root);
        let proven = self.runs.each(scenarios.into_iter().collect(), |scenario: &str| {
            let ours: Vec<&Claim<'_>> =
                claims.iter().filter(|one| one.scenario == scenario).collect();
            let asked: Vec<&str> = ours.iter().map(|one| one.expectation).collect();
            let proofs = prove_all(scenario, &asked, &disk, self.lang);
            ours.into_iter().zip(proofs).collect::<Vec<_>>()
        });
        for (claim, proof) in proven.into_iter().flatten() {
            let what = match proof {
                Proof::Holds => {
                    found.proven += 1;
                    continue;
                }
                Proof::Fails(seen) => format!("iddia doğru değil; olan: {seen}"),
                Proof::Unreadable(why) => format!("iddia okunamadı: {why}"),
            };
            found.faults.push(Fault { file: claim.file.to_owned(), line: claim.line, what });
        }
        found.faults.sort_by(|one, two| (&one.file, one.line).cmp(&(&two.file, two.line)));
    }

    fn check_front(&self, chapter: &Chapter, found: &mut Findings) {
        let front = &chapter.front;
        // A translation has the structure of its original.
        let lacks = if front.draft || self.lang != Lang::Tr {
            Vec::new()
        } else {
            unfinished(&chapter.text)
        };
        found.finished += usize::from(!front.draft && lacks.is_empty());
        let mut say = |what: String| {
            found.faults.push(Fault { file: chapter.file.clone(), line: 1, what });
        };
        lacks.into_iter().for_each(&mut say);
        for name in &front.scenarios {
            if !self.root.join(scenario_file(name)).exists() {
                say(format!("{name} diye bir senaryo yok"));
            }
        }
        for id in &front.exercises {
            if !self.root.join(format!("scenarios/exercises/{id}/exercise.ron")).exists() {
                say(format!("{id} diye bir alıştırma yok"));
            } else if !chapter.text.contains(&format!("{{{{#alistirma {id}}}}}")) {
                say(format!("{id} alıştırması sayfada yok"));
            }
        }
        let file = format!("{}.md", front.id);
        if file != page_name(&chapter.file) {
            say(format!("`id` dosyanın adı olmalı: {}", front.id));
        }
    }

    /// What is wrong with a directive, if anything.
    fn wrong(&self, directive: &Directive<'_>) -> Option<String> {
        let args = words(directive.args);
        let first = args.first().map(String::as_str).unwrap_or_default();
        match directive.word {
            "iddia" => (!directive.args.contains(':'))
                .then(|| "iddia `senaryo: beklenti` biçiminde olmalı".to_owned()),
            "sayi" => self.no_number(first, directive.body.unwrap_or_default()),
            "elle" => (!REASONS.contains(&directive.args)).then(|| {
                format!("elle yazmanın nedeni şunlardan biri olmalı: {}", REASONS.join(", "))
            }),
            "sahne" | "tahmin" => {
                let mut all = self.stages.iter().flat_map(|(_, one)| &one.stages);
                (!all.any(|one| one.id == first))
                    .then(|| format!("{first} sahnesi book/stages içinde yok"))
            }
            "ayar" => {
                let mut all = self.stages.iter().flat_map(|(_, one)| &one.dials);
                (!all.any(|one| one.id == first))
                    .then(|| format!("{first} ayarı book/stages içinde yok"))
            }
            "dagilim" => {
                let mut all = self.stages.iter().flat_map(|(_, one)| &one.distributions);
                (!all.any(|one| one.id == first))
                    .then(|| format!("{first} dağılımı book/stages içinde yok"))
            }
            "cizim" => {
                let mut all = self.stages.iter().flat_map(|(_, one)| &one.drawings);
                (!all.any(|one| one.id == first))
                    .then(|| format!("{first} çizimi book/stages içinde yok"))
            }
            "sekil" => {
                let mut all = self.stages.iter().flat_map(|(_, one)| &one.figures);
                (!all.any(|one| one.id == first))
                    .then(|| FigureError::Unknown.fill(self.lang, &[("name", first)]))
            }
            "an" => self.no_moment(first, args.get(1).map_or("", String::as_str)),
            "duzeltme" | "duzeltmeler" => {
                let is_known = |id: &&String| self.corrections.iter().any(|one| one.id == **id);
                let unknown = args.iter().find(|id| !is_known(id));
                unknown.map(|id| format!("{id} düzeltmesi {CORRECTIONS_FILE} içinde yok"))
            }
            "sinama" => (!self.questions.iter().any(|one| one.id == first))
                .then(|| format!("{first} sorusu book/quizzes içinde yok")),
            "alistirma" => {
                let name = if self.lang == Lang::En { "text.en.md" } else { "exercise.ron" };
                let folder = format!("scenarios/exercises/{first}/{name}");
                (!self.root.join(folder).exists())
                    .then(|| format!("{first} diye bir alıştırma ({name}) yok"))
            }
            "kagitlar" | "satir" | "terim" | "tuslar" | "yanit" | "manifest" | "kubectl" => None,
            other => Some(format!("`{other}` diye bir yönerge yok")),
        }
    }

    /// What is wrong with the moment that a directive names.
    fn no_moment(&self, scenario: &str, moment: &str) -> Option<String> {
        let file = self.root.join(scenario_file(scenario));
        let text = std::fs::read_to_string(file).unwrap_or_default();
        let known = text.contains(&format!("name: \"{moment}\""));
        let is_time = moment.starts_with(|digit: char| digit.is_ascii_digit());
        (!known && !is_time)
            .then(|| format!("{scenario} senaryosunda `{moment}` diye bir yer imi yok"))
    }

    /// What is wrong with a number of the prose.
    fn no_number(&self, name: &str, written: &str) -> Option<String> {
        let has = |(_, file): &(String, Stages)| {
            file.numbers.iter().any(|one| one.name == name)
                || file.inputs.iter().any(|one| one.name == name)
        };
        if !self.stages.iter().any(has) {
            return Some(format!("{name} sayısı book/stages içinde yok"));
        }
        self.played.phrase(name, written)?.err()
    }
}

/// The file of a scenario, for its short name.
#[must_use]
pub fn scenario_file(name: &str) -> String {
    format!("scenarios/{name}.ron")
}

/// The name of a file without its folder, which the editions share.
pub(crate) fn page_name(file: &str) -> &str {
    file.rsplit('/').next().unwrap_or(file)
}

pub(super) fn names(folder: &Path, ending: &str) -> Vec<String> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries
        .filter(|entry| entry.path().extension().is_some_and(|found| found == ending))
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .collect();
    names.sort();
    names
}
