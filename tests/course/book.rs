//! Checks the book's claims against their scenarios, and its names and links.

use std::path::Path;
use std::sync::LazyLock;

use prova_book_builder::directive_parser::{parse_all_directives, split_args};
use prova_book_builder::scenario_measurements::load_plan;
use prova_book_builder::source_loader::{BookSources, ProjectDirectory, scenario_file};
use prova_book_builder::static_cluster_picture::draw;
use prova_course::quiz::QuizKind;
use prova_ui_texts::Lang;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The book with all scenarios run, shared by the tests.
static BOOK: LazyLock<BookSources> = LazyLock::new(|| {
    let mut sources = BookSources::read(root());
    sources.play();
    sources
});

#[test]
fn book_check_reports_no_errors_or_uncovered_topics() {
    let found = BOOK.check_with_optional_claims(crate::size::is_full());
    let faults: Vec<String> = found.faults.iter().map(ToString::to_string).collect();
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
    assert_eq!(found.finished, prova_course::embedded_assets::chapter_paths().len());
    assert!(found.uncovered.is_empty(), "rows without a page: {}", found.uncovered.join(" "));
    for (id, html) in BOOK.played.stages.iter().chain(&BOOK.played.drawings) {
        assert!(!html.trim().contains("\n\n"), "{id}: a blank line would end the HTML");
    }
}

/// Checks only three chapters. The test above verifies the claims of all pages, but only at the full test
/// size.
#[test]
fn claims_of_selected_chapters_hold() {
    let mut sources = BookSources::read(root());
    sources.select(&["3", "12", "14"].map(String::from)).expect("the chapters");
    let found = sources.check();
    assert!(found.faults.is_empty() && found.proven > 10, "{found:#?}");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "PROVA_REWRITE updates golden files")]
fn figures_of_the_lessons_are_those_of_the_book() {
    for (folder, figures) in [("", BOOK.lesson_figures()), ("en/", BOOK.english().lesson_figures())]
    {
        let path = root().join(format!("book/stages/{folder}lesson-figures.md"));
        let has_changed = std::fs::read_to_string(&path).unwrap_or_default() != figures;
        if has_changed && std::env::var("PROVA_REWRITE").is_ok_and(|value| value == "1") {
            std::fs::write(&path, &figures).expect("a writable file");
        }
        assert_eq!(
            std::fs::read_to_string(&path).ok(),
            Some(figures),
            ".ci/rewrite-golden-files updates it"
        );
    }
}

/// The value of the first attribute of this name.
fn attribute<'t>(html: &'t str, name: &str) -> Option<&'t str> {
    html.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

#[test]
fn every_figure_has_an_accessible_name() {
    let results = &BOOK.played;
    let counts = [results.stages.len(), results.dials.len(), results.drawings.len()];
    assert!(counts[0] >= 21 && counts[1] >= 2 && counts[2] >= 11, "{counts:?}");
    // The other diagrams are live figures, which `figures.rs` checks.
    assert!(results.figures.len() >= 24, "{}", results.figures.len());
    for (id, html) in results.stages.iter().chain(&results.dials).chain(&results.drawings) {
        let (opening, body) = html.trim().split_once('>').expect(id);
        assert!(opening.starts_with("<figure ") && !opening.contains("role="), "{id}: {opening}");
        let label = attribute(opening, "aria-labelledby").expect(id);
        let caption = body.split_once(&format!("<figcaption id=\"{label}\">")).expect(id).1;
        assert!(caption.starts_with(|first: char| first != '<'), "{id}: its name is empty");
    }
    // A lane has only colored segments, so it needs a text label.
    for stage in BOOK.stages.iter().flat_map(|(_, entry)| &entry.stages) {
        let (id, html) = (&stage.id, &results.stages[&stage.id]);
        let lanes =
            html.split("<div class=\"yol\"").skip(1).filter_map(|text| text.split('>').next());
        let has_label = |lane: &&str| {
            attribute(lane, "role") == Some("img")
                && attribute(lane, "aria-label").is_some_and(|words| words.contains(" s "))
        };
        assert_eq!(lanes.filter(has_label).count(), stage.lanes.len(), "{id}");
        assert_eq!(html.matches("<li data-i=").count(), stage.says.len(), "{id}");
    }
}

/// Validates a book that has only chapter 14, with its claims removed and one sentence added.
fn chapter_14_errors(change: impl FnOnce(&mut BookSources), sentence: &str) -> Vec<String> {
    let mut sources = BookSources { rows: Vec::new(), ..BOOK.clone() };
    sources.appendices.retain(|page| page.file.ends_with("sozluk.md"));
    sources.chapters.retain(|chapter| chapter.number() == "14");
    let text = &mut sources.chapters[0].text;
    *text = text.replace("{{#iddia ", "{{#satir ").replace("{{/iddia}}", "") + sentence;
    // A number that a claim justifies needs another justification once the claim is gone.
    *text = text.replace("{{#elle iddia}}", "{{#elle ornek}}");
    change(&mut sources);
    let faults = sources.check().faults.into_iter().map(|fault| fault.to_string());
    faults.filter(|fault| !fault.contains("satır") && !fault.contains("bölümde")).collect()
}

#[test]
fn hard_coded_number_in_a_chapter_requires_a_justification() {
    let faults = |sentence| chapter_14_errors(|_| (), sentence);
    assert_eq!(faults("\nPod {{#elle ornek}}kırk saniye{{/elle}} bekler.\n"), [""; 0]);
    for sentence in [
        "\nPod kırk saniye bekler.\n",
        "\nPod {{#elle canım istedi}}kırk saniye{{/elle}} bekler.\n",
        "\nPod {{#sayi fark-etme-payi}}kırk saniye{{/sayi}} bekler.\n",
    ] {
        let found = faults(sentence);
        assert!(matches!(&found[..], [entry] if entry.starts_with("book/src/14-")), "{found:?}");
    }
}

#[test]
fn book_check_fails_when_a_cited_default_value_changes() {
    let change = |sources: &mut BookSources| {
        *sources.played.inputs.get_mut("fark-etme-payi").expect("the input") += 1000;
    };
    let found = chapter_14_errors(change, "");
    for file in ["book/src/14-", "book/stages/14.ron"] {
        assert!(
            found.iter().any(|text| text.starts_with(file) && text.contains("51")),
            "{found:?}"
        );
    }
}

/// Pages must load on a phone over a slow network.
#[test]
fn total_figure_size_per_chapter_is_under_10_kb() {
    for chapter in &BOOK.chapters {
        let stages = parse_all_directives(&chapter.text).filter(|entry| entry.word == "sahne");
        let bytes: usize = stages
            .map(|entry| BOOK.played.stages[entry.args.split(' ').next().expect("an id")].len())
            .sum();
        assert!(bytes < 10_000, "{}: {bytes} bytes", chapter.file);
    }
}

#[test]
fn drawing_a_diagram_before_its_event_occurs_returns_an_error() {
    let sources = BookSources::read(root());
    let all = || sources.stages.iter().flat_map(|(_, entry)| &entry.drawings);
    // At these early times, the node has not failed yet and the scheduler has not run yet.
    for (id, early) in [("not-24", "59s"), ("dogum", "5s")] {
        let mut drawing = all().find(|entry| entry.id == id).expect(id).clone();
        let plan = load_plan(&scenario_file(&drawing.run), (None, &[]), &ProjectDirectory(root()))
            .expect(id);
        assert!(draw(Lang::Tr, plan.clone(), &drawing).is_ok(), "{id}");
        drawing.at = early.to_owned();
        assert!(draw(Lang::Tr, plan, &drawing).is_err(), "{id}");
    }
}

#[test]
fn errata_appendix_lists_each_correction_exactly_once() {
    let sources = BookSources::read(root());
    let notes = sources.appendices.iter().find(|page| page.file.ends_with("ek-notlar.md"));
    let lists = parse_all_directives(&notes.expect("the page").text)
        .filter(|entry| entry.word == "duzeltmeler");
    let mut named: Vec<String> = lists.flat_map(|entry| split_args(entry.args)).collect();
    let mut all: Vec<String> = sources.corrections.iter().map(|entry| entry.id.clone()).collect();
    named.sort();
    all.sort();
    assert_eq!(all.len(), 80);
    assert_eq!(named, all);
}

#[test]
fn choice_questions_have_at_least_three_options() {
    for quiz in BookSources::read(root()).questions {
        if let QuizKind::Choice(choice) = &quiz.kind {
            assert!(choice.options.len() > 2, "{}", quiz.id);
        }
    }
}

/// Adds a page to the book and returns its errors and kubectl output.
fn check_added_page(text: &str) -> (Vec<String>, String) {
    let mut sources = BookSources::read(root());
    let (file, text) = ("book/src/added.md".to_owned(), text.to_owned());
    sources.appendices.push(prova_book_builder::source_loader::Appendix { file, text });
    sources.select(&["added".to_owned()]).expect("the page");
    sources.play();
    let faults = sources.check().faults.iter().map(ToString::to_string).collect();
    let printed = sources.played.transcripts.values().flat_map(|entry| &entry.commands);
    (faults, printed.map(|(_, output)| output.as_str()).collect())
}

#[test]
fn invalid_book_example_is_reported_with_line_number_and_actual_output() {
    let page = "{{#manifest a.yaml}}\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n{{/manifest}}\n\
                {{#kubectl first-pod \"10s\"}}\nkubectl apply -f a.yaml\n# shows: created\n\
                kubectl get pod none\n# fails: NotFound\n\
                echo status $? > s; grep ind a.yaml | tr a-z A-Z >> s\ncat s\n\
                # shows: status 1\n# shows: CONFIGMAP\n# lacks: V1\n{{/kubectl}}\n";
    let (faults, printed) = check_added_page(page);
    assert!(faults.is_empty() && printed.contains("configmap/a created"), "{faults:?} {printed}");
    for (from, to, line, message) in [
        ("{name: a}", "{name: a, lables: {}}", 2, "lables"),
        ("a.yaml}}", "a.yaml first-pod}}", 2, "ilk-pod"),
        ("shows: created", "shows: deleted", 7, "configmap/a created"),
        ("# fails: NotFound", "", 9, "NotFound"),
        ("grep ind", "cat", 12, "APIVERSION"),
        ("cat s", "cat s | grep none", 12, "grep none"),
        ("cat s", "cat <<END", 12, "END"),
        ("{{/kubectl}}", "{{/kubectl}}\n{{#an first-pod \"1s\" view=rafts}}", 17, "raft:list"),
        ("{{/kubectl}}", "", 6, "kubectl"),
    ] {
        let (faults, _) = check_added_page(&page.replace(from, to));
        let location = format!("book/src/added.md:{line}: ");
        let matches = |fault: &String| fault.starts_with(&location) && fault.contains(message);
        assert!(faults.iter().any(matches), "{to}: {faults:?}");
    }
}

#[test]
fn a_built_in_block_is_checked_without_later_steps_unless_it_has_the_mark() {
    let mut sources = BookSources::read(root());
    let block = |mark: &str| {
        format!(
            "{{{{#kubectl first-cluster \"58s\"{mark}}}}}\nsleep 60\nkubectl get node n2\n\
             # shows: NotReady\n{{{{/kubectl}}}}\n"
        )
    };
    let mut pages = sources.appendices.iter_mut();
    let page = pages.find(|page| page.file.ends_with("ek-kubectl.md")).expect("the page");
    page.text = block(" script") + &block("");
    sources.select(&["ek-kubectl".to_owned()]).expect("the page");
    sources.play();
    let faults: Vec<String> = sources.faults.iter().map(ToString::to_string).collect();
    assert!(faults.len() == 1 && faults[0].contains("ek-kubectl.md:8: "), "{faults:?}");
}

#[test]
fn english_book_passes_translation_consistency_check() {
    let faults = BOOK.english().faults;
    assert!(faults.is_empty(), "{faults:#?}");
}

#[cfg(feature = "book")]
mod links {
    use std::collections::{BTreeMap, BTreeSet};
    use std::path::{Path, PathBuf};

    use prova_book_builder::build::build;

    /// The maximum size of a page with its assets, excluding the engine.
    const PAGE_BYTES_MAX: u64 = 150_000;

    fn build_site() -> PathBuf {
        let out = Path::new(env!("CARGO_TARGET_TMPDIR")).join("book-links");
        // Pages of an earlier build would hide dead links.
        drop(std::fs::remove_dir_all(&out));
        build(super::root(), &out, &super::BOOK).expect("the book builds");
        if super::BOOK.has_english_edition() {
            build(super::root(), &out.join("en"), &super::BOOK.english()).expect("English builds");
        }
        out.canonicalize().expect("the folder")
    }

    fn collect_pages(folder: &Path, found: &mut BTreeMap<PathBuf, String>) {
        for entry in std::fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() {
                collect_pages(&path, found);
            } else if path.extension().is_some_and(|ending| ending == "html") {
                let text = std::fs::read_to_string(&path).expect("a page");
                found.insert(path, text);
            }
        }
    }

    /// Returns all values of an HTML attribute, whether quoted or unquoted.
    fn attribute_values<'t>(text: &'t str, attribute: &str) -> Vec<&'t str> {
        let opening = format!(" {attribute}=");
        let parts = text.split(opening.as_str()).skip(1);
        let value = |part: &'t str| match part.strip_prefix('"') {
            Some(quoted) => quoted.split('"').next(),
            None => part.split([' ', '>']).next(),
        };
        parts.filter_map(value).collect()
    }

    /// The size of a page, including its style sheets, scripts and images.
    fn page_bytes(page: &Path, text: &str) -> u64 {
        let sheets = text.split("<link").skip(1).filter_map(|rest| rest.split('>').next());
        let loaded = sheets
            .flat_map(|tag| attribute_values(tag, "href"))
            .chain(attribute_values(text, "src"));
        let files =
            loaded.filter(|text| !text.starts_with("data:")).map(|text| page.with_file_name(text));
        let bytes = |file: PathBuf| match std::fs::metadata(&file) {
            Ok(found) => found.len(),
            Err(error) => panic!("{} loads {}: {error}", page.display(), file.display()),
        };
        files.chain([page.to_owned()]).map(bytes).sum()
    }

    #[test]
    fn pages_fit_the_size_limit_and_have_no_dead_links() {
        let out = build_site();
        let mut all = BTreeMap::new();
        collect_pages(&out, &mut all);
        assert!(all.len() >= 26, "{} pages", all.len());
        let ids = |page: &Path| -> BTreeSet<&str> {
            all.get(page)
                .map(|text| attribute_values(text, "id").into_iter().collect())
                .unwrap_or_default()
        };
        let (mut checked, mut dead) = (0, Vec::new());
        for (page, text) in &all {
            let links =
                attribute_values(text, "href").into_iter().chain(attribute_values(text, "src"));
            let is_outside = |link: &str| {
                link.contains("://") || link.starts_with("mailto:") || link.starts_with("data:")
            };
            for link in links.filter(|link| !is_outside(link)) {
                checked += 1;
                let link =
                    percent_encoding::percent_decode_str(link).decode_utf8().unwrap().into_owned();
                let (path, id) = link.split_once('#').unwrap_or((&link, ""));
                let target = match path {
                    "" => page.clone(),
                    path if path.starts_with('/') => panic!("{path} is dead under a sub-path"),
                    path => page.parent().expect("a folder").join(path),
                };
                let target = target.canonicalize().unwrap_or(target);
                let exists = target.is_file();
                // In these pages, the URL fragment identifies a session rather than an HTML element.
                let is_app = path.ends_with("dashboard.html") || path.ends_with("workbench.html");
                let names_element = !id.is_empty() && !is_app;
                if !exists || names_element && !ids(&target).contains(id) {
                    let name = page.strip_prefix(&out).unwrap_or(page).display();
                    dead.push(format!("{name}: {link}"));
                }
            }
            let bytes = page_bytes(page, text);
            assert!(bytes < PAGE_BYTES_MAX, "{}: {bytes} bytes", page.display());
            assert_eq!(text.contains("recordings.js"), text.contains("class=sahne"), "{page:?}");
            assert!(!text.contains("{{#"), "{}: a directive stands open", page.display());
            let page_ids = attribute_values(text, "id");
            let twice = page_ids
                .iter()
                .filter(|id| page_ids.iter().filter(|other| other == id).count() > 1);
            let twice: BTreeSet<&&str> = twice.collect();
            assert!(twice.is_empty(), "{}: ids that stand twice: {twice:?}", page.display());
        }
        let index = std::fs::read_to_string(out.join("theme/dizin.js"));
        let index = index.expect("the index of the search");
        let json = index.lines().next().and_then(|line| line.strip_prefix("var arama_dizini="));
        let json = json.expect("an index").trim_end_matches(';');
        let index: serde_json::Value = serde_json::from_str(json).expect("JSON");
        for found in index["pages"].as_array().expect("pages") {
            let page = found["page"].as_str().expect("a page");
            assert!(out.join(page).is_file(), "the search leads to {page}");
        }
        assert!(dead.is_empty(), "{} of {checked} links are dead\n{}", dead.len(), dead.join("\n"));
        assert!(checked > 400, "{checked} links");
    }
}
