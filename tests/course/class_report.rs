//! Tests what the class report shows, with and without the exam's secret word.

use std::path::Path;

use prova_course::exam::ExamCode;
use prova_course::practice;
use prova_ui_texts::Lang;
use prova_ui_texts::escaping::escape_xml;

use crate::exams::{file_with, run_at_prompt};
use crate::handed_in::issue_codes;
use crate::teachers::{run_prova, test_dir, write_file};

fn page(options: &str, dir: &Path) -> String {
    let (exit, printed) = run_prova(&format!("grade in --html page.html {options}"), &[], dir);
    assert_eq!(exit, 0, "{printed}");
    std::fs::read_to_string(dir.join("page.html")).unwrap()
}

fn cause_of(code: ExamCode) -> String {
    practice::cause_names(&code.requests().unwrap()[0]).concat()
}

fn repair_of(code: ExamCode) -> String {
    practice::repair_script(&code.requests().unwrap()[0]).unwrap()
}

#[test]
fn causes_appear_only_for_codes_that_the_secret_word_fits() {
    let dir = test_dir("class-report-secret");
    let codes = issue_codes("=Ada Er\n\u{200e}Can Ak\n", &dir);
    std::fs::create_dir(dir.join("in")).unwrap();
    let hidden = page("--exam codes.csv", &dir)
        + &run_prova("grade in --exam codes.csv --json", &[], &dir).1;
    assert!(!hidden.contains("<article>"), "no task is shown before the clock starts: {hidden}");
    assert!(codes.iter().all(|code| !hidden.contains(&cause_of(*code))), "{hidden}");
    let shown = page("--exam codes.csv --secret plum --lang en", &dir);
    assert!(codes.iter().all(|code| shown.contains(&cause_of(*code))), "{shown}");
    assert!(!shown.contains("does not fit"), "{shown}");
    let (exit, printed) = run_prova("grade in --exam codes.csv --secret pear --lang en", &[], &dir);
    assert!(exit == 2 && printed.contains("fits no code"), "{printed}");

    // A student adds the real code to a list of their own.
    write_file(&dir, "me.csv", "Me\n");
    let list = run_prova("exam me.csv -q --secret pear --topics storage", &[], &dir).1;
    write_file(&dir, "mixed.csv", &format!("{list}=Ada Er,,,,{}\n", codes[0]));
    let mixed = page("--exam mixed.csv --secret pear --lang en", &dir);
    assert!(mixed.contains("does not fit") && !mixed.contains(&cause_of(codes[0])), "{mixed}");
    assert!(!mixed.contains(&escape_xml(repair_of(codes[0]).trim())), "{mixed}");
    write_file(&dir, "own.json", &crate::exams::repaired(codes[0]).to_text());
    assert_eq!(run_prova("grade own.json --secret pear --details-for me", &[], &dir).0, 2);
}

#[test]
fn the_page_shows_what_an_appeal_needs() {
    let dir = test_dir("class-report-appeal");
    let codes = issue_codes("Ada Er\nCan Ak\n", &dir);
    let (repair, request) = (repair_of(codes[0]), codes[0].requests().unwrap().remove(0));
    let kubectl = repair.split(' ').take(3).collect::<Vec<_>>().join(" ");
    let long = format!("{kubectl} annotate deployments --all note={}end", "x".repeat(200));
    let manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: from-heredoc}}";
    let weaken = format!("{kubectl} set resources deployment --all --limits=memory=1Gi");
    run_at_prompt(
        codes[0],
        &format!("{long}\nkubectl apply -f - <<Y\n{manifest}\nY\n{weaken}\n"),
        &dir.join("desk"),
    );
    let text = std::fs::read_to_string(dir.join("desk").join(codes[0].file_name())).unwrap();
    write_file(&dir, "in/Ada Er/a.json", &text);
    write_file(&dir, "in/Can Ak/a.json", &file_with(codes[0], "").to_text());

    let [plain, full] = ["", " --secret plum"]
        .map(|secret| page(&format!("--exam codes.csv --lang en{secret}"), &dir));
    let title = practice::generate(&request, Lang::En).unwrap().title;
    for page in [&plain, &full] {
        for expected in [
            &title,
            &long,
            "from-heredoc",
            "limits.memory",
            "made for another code",
            "href=\"#student-2\"",
            "id=\"student-2\"",
            "break-before: page",
        ] {
            assert!(page.contains(expected), "{expected}: {page}");
        }
        assert!(
            ["other-code", "█", "<script", "url("].iter().all(|text| !page.contains(text)),
            "{page}"
        );
    }
    // The attempt repairs nothing, so only the reference repair gives the chart something to compare.
    assert!(full.contains("<svg") && !plain.contains("<svg"));
    let why = practice::explain_causes(&request, Lang::En).remove(0).1;
    for secret in [
        why.split('`').max_by_key(|piece| piece.len()).unwrap(),
        repair.trim(),
        &cause_of(codes[0]),
    ] {
        assert!(
            full.contains(&escape_xml(secret)) && !plain.contains(&escape_xml(secret)),
            "{secret}"
        );
    }
    // Checks that fail because of the fault itself are listed without observed values, which would be hints.
    let bare = |page: &str| page.matches("</b></li>").count();
    assert!(bare(&plain) > 0 && bare(&full) == 0, "{plain}");
}

#[test]
fn the_page_has_the_colours_of_the_site() {
    let read = |path: &str| {
        std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
    };
    let (site, report) =
        (read("book/theme/prova.css"), read("src/ui/cli/commands/grade/report.css"));
    let colours: Vec<&str> =
        report.split([';', '{']).map(str::trim).filter(|rule| rule.starts_with("--")).collect();
    assert!(colours.len() > 20);
    for colour in colours {
        assert!(site.contains(&format!("{colour};")), "{colour}");
    }
}
