//! Tests the output directory, engine and dashboard links of `prova book build`.

use std::path::Path;

use super::{
    assert_exit_code, file_contains, file_names, read, stderr_text, stdout_text, test_dir,
    write_file,
};

/// The glossary runs no scenario, but every page is still written.
const BUILD: &str = "prova book build --only sozluk";

fn copy_dir(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for name in file_names(from) {
        let (from, to) = (from.join(&name), to.join(&name));
        if from.is_dir() {
            copy_dir(&from, &to);
        } else {
            std::fs::copy(from, to).unwrap();
        }
    }
}

/// Writes a fake engine with a mismatched version to `web`.
fn write_fake_engine(dir: &Path) {
    for name in ["editor.js", "terminal.js", "THIRD-PARTY-LICENSES.txt"] {
        write_file(dir, &format!("web/{name}"), name);
    }
    write_file(dir, "web/engine.js", "head = {\"id\": \"a1\"}\nfirst\nsecond\n");
    write_file(dir, "web/version.txt", "0.0.1\n0123\n");
}

#[test]
fn student_site_has_no_page_link_or_search_entry_for_solutions_and_guide() {
    let dir = test_dir("site-students");
    assert_exit_code(2, "prova book check --students", &dir);
    assert_exit_code(0, &format!("{BUILD} --students --out site"), &dir);
    for folder in ["site", "site/theme", "site/en", "site/en/theme"].map(|name| dir.join(name)) {
        for name in file_names(&folder) {
            let text = std::fs::read_to_string(folder.join(&name)).unwrap_or_default() + &name;
            assert!(!text.contains("ek-cozumler") && !text.contains("ek-ogretmen"), "{name}");
        }
    }
    assert!(file_contains(&dir, "site/en/theme/dizin.js", "ek-araclar"));
    assert!(!file_contains(&dir, "site/en/index.html", "Teach a class"));
}

#[test]
fn site_build_reports_missing_or_mismatched_web_engine() {
    let dir = test_dir("site-engine");
    write_fake_engine(&dir);
    let with_engine = format!("{BUILD} --out a/site --engine web");
    let stderr = stderr_text(&assert_exit_code(6, &with_engine, &dir));
    assert!(stderr.contains("0.0.1 0123") && stderr.contains(".ci/web-engine"), "{stderr}");
    assert!(!dir.join("a").exists());

    let version = stderr.split("this program: ").nth(1).and_then(|rest| rest.split(')').next());
    write_file(&dir, "web/version.txt", &version.unwrap().replace(' ', "\r\n"));
    let built = assert_exit_code(0, &with_engine, &dir);
    assert!(
        stdout_text(&built).contains("a/site/en/index.html")
            && !stderr_text(&built).contains("no engine")
    );
    let site = dir.join("a/site");
    assert!(
        file_names(&dir.join("web")).iter().all(|name| site.join("engine").join(name).is_file())
    );
    assert!(
        read(&site, "engine/part-1.js") == "second"
            && !file_contains(&site, "engine/engine.js", "first")
    );
    for name in ["14-ariza-gunu.html", "theme/prova.css", "../engine/terminal.js?v=a1"] {
        assert!(file_contains(&site, "en/offline.js", &format!("{name:?}")), "{name}");
    }
    for page in ["index.html", "dashboard.html", "14-ariza-gunu.html"] {
        let unquoted = |name: &str| read(&site, name).replace('"', "");
        assert!(unquoted(page).contains("data-engine-id=a1 data-engine=engine/"), "{page}");
        assert!(unquoted(&format!("en/{page}")).contains("data-engine=../engine/"), "{page}");
    }
    assert!(!file_contains(&site, "en/index.html", "has no engine"));
    let tasks = read(&site, "en/theme/tasks-01.js");
    assert!(tasks.contains("01-a-sefe-devredin") && tasks.contains("`bilet.yaml`"), "{tasks}");
    assert!(!tasks.contains("\"hints\"") && !tasks.contains("\"debrief\""), "{tasks}");
    for (page, script) in [("sozluk", "site"), ("14-ariza-gunu", "chapter"), ("exam", "task")] {
        let (page, script) =
            (read(&site, &format!("en/{page}.html")), format!("theme/{script}.js"));
        assert!(page.contains(&script), "{script}");
        assert_eq!(page.contains("<aside id=bench"), script != "theme/site.js");
        // The script must have no module syntax, because modules do not load from `file://`. The English
        // edition must also have no Turkish text.
        let text = read(&site, &format!("en/{script}"));
        assert!(["\nimport ", "\nexport ", "{{", "ı"].iter().all(|part| !text.contains(part)));
    }

    let stderr = stderr_text(&assert_exit_code(0, &format!("{BUILD} --out a/site"), &dir));
    assert!(stderr.contains("no engine") && stderr.contains("--engine"), "{stderr}");
    assert!(!site.join("engine").exists() && !file_contains(&site, "index.html", "data-engine"));
    assert!(file_contains(&site, "en/index.html", "has no engine"));

    write_file(&site, "en/mine.html", "mine");
    let stderr = stderr_text(&assert_exit_code(6, &format!("{BUILD} --out a/site"), &dir));
    assert!(
        stderr.contains("en/mine.html") && file_contains(&site, "en/mine.html", "mine"),
        "{stderr}"
    );
}

#[test]
fn invalid_directory_is_rejected_and_left_unchanged() {
    let dir = test_dir("site-refused");
    // This file exists in a book's source directory as well as in a built site.
    write_file(&dir, "sources/theme/prova.css", "mine");
    write_fake_engine(&dir);
    write_file(&dir, "web/editor.js", "");
    let before = file_names(&dir);
    for (code, line, reason) in [
        (6, "build --out sources", "other than a built book"),
        (6, "build --out new/../sources", "other than a built book"),
        (6, "build --out web.yaml", "other than a built book"),
        (6, "build --out .", "--out site"),
        (6, "serve --out sources/..", "--out site"),
        (6, "build --engine nowhere", "engine.js"),
        (6, "build --engine web", "editor.js"),
        (2, "check --out site", "book build"),
    ] {
        let stderr = stderr_text(&assert_exit_code(code, &format!("prova book {line}"), &dir));
        assert!(stderr.contains(reason), "{line}: {stderr}");
    }
    assert!(file_names(&dir) == before && file_contains(&dir, "sources/theme/prova.css", "mine"));
}

#[test]
fn book_build_generates_dashboard_links_and_preserves_output_on_failure() {
    let dir = test_dir("site-links");
    for name in ["book", "scenarios"] {
        copy_dir(&Path::new(env!("CARGO_MANIFEST_DIR")).join(name), &dir.join(name));
    }
    let linked = [
        (
            "`prova dashboard node-failure --at \"iki söz\" --seed 2 --lang en`",
            "scenario=node-failure&amp;at=iki%20s%C3%B6z&amp;seed=2",
        ),
        ("```\nprova run partition  # a comment\n```", "scenario=partition"),
        ("`prova dashboard --lesson 14`", "lesson=14"),
        ("`prova learn 06-a-beklemede`", "exercise=06-a"),
        ("(03-x'te)", "exercise=03-x"),
        ("`prova quiz 03`", "quiz=3"),
    ];
    let unlinked = "`prova run partition --set a=b` `prova run mine.ron` `prova learn 05-d` \
                    `prova quiz 99` 06-z web-06-a [06-a](sozluk.md)";
    let text = linked.map(|(source, _)| source).join("\n\n");
    write_file(&dir, "book/src/ek-kubectl.md", &format!("# K\n\n{text}\n\n{unlinked}\n"));
    assert_exit_code(0, BUILD, &dir);
    let site = dir.join("target/book");
    let page = read(&site, "ek-kubectl.html");
    let fragments = page
        .split_once("<main")
        .unwrap()
        .1
        .split(".html#")
        .skip(1)
        .filter_map(|rest| rest.split('"').next());
    assert_eq!(fragments.collect::<Vec<_>>(), linked.map(|(_, fragment)| fragment));
    assert!(page.contains("dashboard.html#scenario=") && !page.contains("dashboard.html#exercise"));
    for part in ["class=button href=\"workbench.html#exercise=06-a\"", "id=sinama-6-1 data-input="]
    {
        assert!(file_contains(&site, "en/06-kim-nereye.html", part), "{part}");
    }
    assert!(file_contains(&site, "ek-cozumler.html", "workbench.html#exercise=01-a"));

    write_file(&dir, "book/theme/index.hbs", "{{#if");
    assert_exit_code(6, BUILD, &dir);
    assert_eq!(read(&site, "ek-kubectl.html"), page);
    assert_eq!(file_names(&dir.join("target")), ["book"]);
}

#[cfg(unix)]
#[test]
fn serve_prints_the_address_first_and_leaves_no_audit_and_no_files() {
    use std::io::{BufRead as _, Read as _, Write as _};

    let dir = test_dir("site-serve");
    std::fs::create_dir(dir.join("tmp")).unwrap();
    let before = file_names(&dir);
    let mut command = super::command("prova book serve --only sozluk --port 0", &dir);
    let mut child = command.env("TMPDIR", dir.join("tmp")).spawn().unwrap();
    let mut lines =
        std::io::BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
    let first = lines.next().unwrap_or_default();
    let get = || {
        let mut stream = std::net::TcpStream::connect(first.split('/').nth(2)?).ok()?;
        stream.write_all(b"GET /en/ HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n").ok()?;
        let mut page = String::new();
        stream.read_to_string(&mut page).ok().map(|_| page)
    };
    let (early, second, late) =
        (get().unwrap_or_default(), lines.next(), get().unwrap_or_default());
    crate::send_signal("TERM", &child);
    child.wait().unwrap();
    assert!(first.starts_with("the book is at http://127.0.0.1:"), "{first}");
    // The site may be ready before the first request arrives.
    assert!(
        early.contains("being prepared") && early.contains("refresh")
            || early.contains("14-ariza-gunu"),
        "{early}"
    );
    assert_eq!(second.as_deref(), Some("the book is ready"));
    assert!(late.contains("14-ariza-gunu") && lines.next().is_none(), "{late}");
    assert!(file_names(&dir) == before && file_names(&dir.join("tmp")).is_empty());
}
