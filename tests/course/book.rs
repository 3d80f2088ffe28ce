//! The book keeps its word: every claim holds in its scenario, every name in it exists, and every
//! link of the pages leads somewhere.

use std::path::Path;
use std::sync::LazyLock;

use prova::book::directive_parser::{directives, split_args};
use prova::book::scenario_measurements::load_plan;
use prova::book::source_loader::{BookSources, ProjectDirectory, scenario_file};
use prova::book::static_cluster_picture::draw;
use prova::course::quiz::QuizKind;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The book with everything played, once for all tests.
static PLAYED: LazyLock<BookSources> = LazyLock::new(|| {
    let mut shelf = BookSources::read(root());
    shelf.play();
    shelf
});

#[test]
fn every_claim_of_the_book_is_true_and_every_name_in_it_exists() {
    let found = PLAYED.check();
    let faults: Vec<String> = found.faults.iter().map(ToString::to_string).collect();
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
    assert_eq!(found.finished, 18);
    assert!(found.uncovered.is_empty(), "rows without a page: {}", found.uncovered.join(" "));
    for (id, html) in PLAYED.played.stages.iter().chain(&PLAYED.played.drawings) {
        assert!(!html.trim().contains("\n\n"), "{id}: a blank line would end the HTML");
    }
}

/// The value of the first attribute of this name.
fn attribute<'t>(html: &'t str, name: &str) -> Option<&'t str> {
    html.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

#[test]
fn every_stage_dial_and_drawing_is_a_figure_with_a_name() {
    let played = &PLAYED.played;
    let counts = [played.stages.len(), played.dials.len(), played.drawings.len()];
    assert!(counts[0] >= 21 && counts[1] >= 2 && counts[2] >= 14, "{counts:?}");
    // The other diagrams are live figures, which `figures.rs` checks.
    assert!(played.figures.len() >= 24, "{}", played.figures.len());
    for (id, html) in played.stages.iter().chain(&played.dials).chain(&played.drawings) {
        let (opening, inside) = html.trim().split_once('>').expect(id);
        assert!(opening.starts_with("<figure ") && !opening.contains("role="), "{id}: {opening}");
        let label = attribute(opening, "aria-labelledby").expect(id);
        let caption = inside.split_once(&format!("<figcaption id=\"{label}\">")).expect(id).1;
        assert!(caption.starts_with(|first: char| first != '<'), "{id}: its name is empty");
    }
    // A lane is coloured stretches, so it needs words of its own.
    for stage in PLAYED.stages.iter().flat_map(|(_, one)| &one.stages) {
        let (id, html) = (&stage.id, &played.stages[&stage.id]);
        let lanes = html.split("<div class=\"yol\"").skip(1).filter_map(|it| it.split('>').next());
        let is_told = |lane: &&str| {
            attribute(lane, "role") == Some("img")
                && attribute(lane, "aria-label").is_some_and(|words| words.contains(" s "))
        };
        assert_eq!(lanes.filter(is_told).count(), stage.lanes.len(), "{id}");
        assert_eq!(html.matches("<li data-i=").count(), stage.says.len(), "{id}");
    }
}

/// The faults of a book that has only chapter 14, without its claims, and with one more sentence.
fn faults_of_chapter_14(change: impl FnOnce(&mut BookSources), sentence: &str) -> Vec<String> {
    let mut shelf = BookSources { rows: Vec::new(), ..PLAYED.clone() };
    shelf.appendices.retain(|page| page.file.ends_with("sozluk.md"));
    shelf.chapters.retain(|chapter| chapter.number() == "14");
    let text = &mut shelf.chapters[0].text;
    *text = text.replace("{{#iddia ", "{{#satir ").replace("{{/iddia}}", "") + sentence;
    change(&mut shelf);
    let faults = shelf.check().faults.into_iter().map(|fault| fault.to_string());
    faults.filter(|fault| !fault.contains("satır") && !fault.contains("bölümde")).collect()
}

#[test]
fn a_typed_quantity_fails_the_check_unless_it_says_why() {
    let faults = |sentence| faults_of_chapter_14(|_| (), sentence);
    assert_eq!(faults("\nPod {{#elle ornek}}kırk saniye{{/elle}} bekler.\n"), [""; 0]);
    for sentence in [
        "\nPod kırk saniye bekler.\n",
        "\nPod {{#elle canım istedi}}kırk saniye{{/elle}} bekler.\n",
        "\nPod {{#sayi fark-etme-payi}}kırk saniye{{/sayi}} bekler.\n",
    ] {
        let found = faults(sentence);
        assert!(matches!(&found[..], [one] if one.starts_with("book/src/14-")), "{found:?}");
    }
}

#[test]
fn another_default_fails_the_chapter_and_the_stage_that_name_it() {
    let change = |shelf: &mut BookSources| {
        *shelf.played.inputs.get_mut("fark-etme-payi").expect("the input") += 1000;
    };
    let found = faults_of_chapter_14(change, "");
    for file in ["book/src/14-", "book/stages/14.ron"] {
        assert!(found.iter().any(|it| it.starts_with(file) && it.contains("51")), "{found:?}");
    }
}

/// A phone in a classroom gets it over a bad network.
#[test]
fn the_stages_of_a_page_stay_under_ten_kilobytes() {
    for chapter in &PLAYED.chapters {
        let stages = directives(&chapter.text).filter(|one| one.word == "sahne");
        let bytes: usize = stages.map(|one| PLAYED.played.stages[one.args].len()).sum();
        assert!(bytes < 10_000, "{}: {bytes} bytes", chapter.file);
    }
}

#[test]
fn a_drawing_that_does_not_show_what_it_is_said_to_is_refused() {
    let shelf = BookSources::read(root());
    let all = || shelf.stages.iter().flat_map(|(_, one)| &one.drawings);
    // A moment too early: the node is not dead yet, the scheduler has not spoken yet.
    for (id, early) in [("not-24", "59s"), ("dogum", "5s")] {
        let mut drawing = all().find(|one| one.id == id).expect(id).clone();
        let plan = load_plan(&scenario_file(&drawing.run), (None, &[]), &ProjectDirectory(root()))
            .expect(id);
        assert!(draw(plan.clone(), &drawing).is_ok(), "{id}");
        drawing.at = early.to_owned();
        assert!(draw(plan, &drawing).is_err(), "{id}");
    }
}

#[test]
fn the_page_of_the_notes_names_every_correction_once() {
    let shelf = BookSources::read(root());
    let notes = shelf.appendices.iter().find(|page| page.file.ends_with("ek-notlar.md"));
    let lists = directives(&notes.expect("the page").text).filter(|one| one.word == "duzeltmeler");
    let mut named: Vec<String> = lists.flat_map(|one| split_args(one.args)).collect();
    let mut all: Vec<String> = shelf.corrections.iter().map(|one| one.id.clone()).collect();
    named.sort();
    all.sort();
    assert_eq!(all.len(), 80);
    assert_eq!(named, all);
}

#[test]
fn no_question_is_the_toss_of_a_coin() {
    for quiz in BookSources::read(root()).questions {
        if let QuizKind::Choice(choice) = &quiz.kind {
            assert!(choice.options.len() > 2, "{}", quiz.id);
        }
    }
}

/// The faults and the kubectl output of a page that is added to the book.
fn added_page(text: &str) -> (Vec<String>, String) {
    let mut shelf = BookSources::read(root());
    let (file, text) = ("book/src/added.md".to_owned(), text.to_owned());
    shelf.appendices.push(prova::book::source_loader::Appendix { file, text });
    shelf.select(&["added".to_owned()]).expect("the page");
    shelf.play();
    let faults = shelf.check().faults.iter().map(ToString::to_string).collect();
    let printed = shelf.played.transcripts.values().flat_map(|one| &one.commands);
    (faults, printed.map(|(_, output)| output.as_str()).collect())
}

#[test]
fn a_wrong_manifest_or_command_fails_at_its_line_with_the_real_output() {
    let page = "{{#manifest a.yaml}}\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n{{/manifest}}\n\
                {{#kubectl first-pod \"10s\"}}\nkubectl apply -f a.yaml\n# shows: created\n\
                kubectl get pod none\n# fails: NotFound\n{{/kubectl}}\n";
    let (faults, printed) = added_page(page);
    assert!(faults.is_empty() && printed.contains("configmap/a created"), "{faults:?} {printed}");
    for (from, to, line, said) in [
        ("{name: a}", "{name: a, lables: {}}", 2, "lables"),
        ("a.yaml}}", "a.yaml first-pod}}", 2, "ilk-pod"),
        ("shows: created", "shows: deleted", 7, "configmap/a created"),
        ("# fails: NotFound", "", 9, "NotFound"),
        ("{{/kubectl}}", "", 6, "kubectl"),
    ] {
        let (faults, _) = added_page(&page.replace(from, to));
        let place = format!("book/src/added.md:{line}: ");
        let is_it = |fault: &String| fault.starts_with(&place) && fault.contains(said);
        assert!(faults.iter().any(is_it), "{to}: {faults:?}");
    }
}

#[test]
fn the_english_edition_agrees_with_the_turkish() {
    let faults = PLAYED.english().faults;
    assert!(faults.is_empty(), "{faults:#?}");
}

#[cfg(feature = "book")]
mod links {
    use std::collections::{BTreeMap, BTreeSet};
    use std::path::{Path, PathBuf};

    use prova::book::build::build;

    /// What no page may weigh with all that it loads before the engine.
    const PAGE_BYTES_MAX: u64 = 150_000;

    fn built() -> PathBuf {
        let out = Path::new(env!("CARGO_TARGET_TMPDIR")).join("book-links");
        // Pages of an earlier build would hide dead links.
        drop(std::fs::remove_dir_all(&out));
        build(super::root(), &out, &super::PLAYED).expect("the book builds");
        if super::PLAYED.has_english_edition() {
            build(super::root(), &out.join("en"), &super::PLAYED.english())
                .expect("English builds");
        }
        out.canonicalize().expect("the folder")
    }

    fn pages(folder: &Path, found: &mut BTreeMap<PathBuf, String>) {
        for entry in std::fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() {
                pages(&path, found);
            } else if path.extension().is_some_and(|ending| ending == "html") {
                let text = std::fs::read_to_string(&path).expect("a page");
                found.insert(path, text);
            }
        }
    }

    /// The values of an attribute, in quotes or without.
    fn values<'t>(text: &'t str, attribute: &str) -> Vec<&'t str> {
        let opening = format!(" {attribute}=");
        let parts = text.split(opening.as_str()).skip(1);
        let value = |part: &'t str| match part.strip_prefix('"') {
            Some(quoted) => quoted.split('"').next(),
            None => part.split([' ', '>']).next(),
        };
        parts.filter_map(value).collect()
    }

    /// The bytes of a page, and of the style sheets, scripts and images that it names.
    fn weight(page: &Path, text: &str) -> u64 {
        let sheets = text.split("<link").skip(1).filter_map(|rest| rest.split('>').next());
        let loaded = sheets.flat_map(|tag| values(tag, "href")).chain(values(text, "src"));
        let files = loaded.filter(|it| !it.starts_with("data:")).map(|it| page.with_file_name(it));
        let bytes = |file: PathBuf| match std::fs::metadata(&file) {
            Ok(found) => found.len(),
            Err(why) => panic!("{} loads {}: {why}", page.display(), file.display()),
        };
        files.chain([page.to_owned()]).map(bytes).sum()
    }

    /// `%C4%9F` becomes `ğ`.
    fn plain(address: &str) -> String {
        let bytes = address.as_bytes();
        let (mut out, mut at) = (Vec::new(), 0);
        while at < bytes.len() {
            let code = address.get(at + 1..at + 3).filter(|_| bytes[at] == b'%');
            match code.and_then(|code| u8::from_str_radix(code, 16).ok()) {
                Some(byte) => {
                    out.push(byte);
                    at += 3;
                }
                None => {
                    out.push(bytes[at]);
                    at += 1;
                }
            }
        }
        String::from_utf8_lossy(&out).into_owned()
    }

    #[test]
    fn every_page_is_light_and_none_of_its_links_is_dead() {
        let out = built();
        let mut all = BTreeMap::new();
        pages(&out, &mut all);
        assert!(all.len() >= 26, "{} pages", all.len());
        let ids = |page: &Path| -> BTreeSet<&str> {
            all.get(page).map(|text| values(text, "id").into_iter().collect()).unwrap_or_default()
        };
        let (mut seen, mut dead) = (0, Vec::new());
        for (page, text) in &all {
            let links = values(text, "href").into_iter().chain(values(text, "src"));
            let is_outside = |link: &str| {
                link.contains("://") || link.starts_with("mailto:") || link.starts_with("data:")
            };
            for link in links.filter(|link| !is_outside(link)) {
                seen += 1;
                let link = plain(link);
                let (path, id) = link.split_once('#').unwrap_or((&link, ""));
                let target = match path {
                    "" => page.clone(),
                    path if path.starts_with('/') => panic!("{path} is dead under a sub-path"),
                    path => page.parent().expect("a folder").join(path),
                };
                let target = target.canonicalize().unwrap_or(target);
                let there = target.is_file();
                // The dashboard's fragment names a session, not an element.
                let names_element = !id.is_empty() && !path.ends_with("dashboard.html");
                if !there || names_element && !ids(&target).contains(id) {
                    let name = page.strip_prefix(&out).unwrap_or(page).display();
                    dead.push(format!("{name}: {link}"));
                }
            }
            let bytes = weight(page, text);
            assert!(bytes < PAGE_BYTES_MAX, "{}: {bytes} bytes", page.display());
            assert_eq!(text.contains("sahne.js"), text.contains("class=sahne"), "{page:?}");
            assert!(!text.contains("{{#"), "{}: a directive stands open", page.display());
            let own = values(text, "id");
            let twice = own.iter().filter(|id| own.iter().filter(|other| other == id).count() > 1);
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
        assert!(dead.is_empty(), "{} of {seen} links are dead\n{}", dead.len(), dead.join("\n"));
        assert!(seen > 400, "{seen} links");
    }
}
