//! `prova book build`: the site's folder, its engine and its links into the dashboard.

use std::path::Path;

use super::{ends, err, has, names, out, place, put, read};

/// The glossary plays no scenario, and every page is written all the same.
const BUILD: &str = "prova book build --only sozluk";

/// A folder `web` that stands in for an engine, of a version that no program has.
fn put_engine(here: &Path) {
    for name in ["engine.js", "editor.js", "THIRD-PARTY-LICENSES.txt"] {
        put(here, &format!("web/{name}"), name);
    }
    put(here, "web/version.txt", "0.0.1\n0123\n");
}

#[test]
fn a_site_has_the_engine_of_its_program_or_says_that_it_has_none() {
    let here = place("site-engine");
    put_engine(&here);
    let with_engine = format!("{BUILD} --out a/site --engine web");
    let said = err(&ends(6, &with_engine, &here));
    assert!(said.contains("0.0.1 0123") && said.contains(".ci/web-engine"), "{said}");
    assert!(!here.join("a").exists());

    let wanted = said.split("this program: ").nth(1).and_then(|rest| rest.split(')').next());
    put(&here, "web/version.txt", &wanted.unwrap().replace(' ', "\r\n"));
    let built = ends(0, &with_engine, &here);
    assert!(out(&built).contains("a/site/en/index.html") && !err(&built).contains("no engine"));
    let site = here.join("a/site");
    assert_eq!(names(&site.join("engine")), names(&here.join("web")));
    for page in ["index.html", "dashboard.html", "14-ariza-gunu.html"] {
        let unquoted = |name: &str| read(&site, name).replace('"', "");
        assert!(unquoted(page).contains("data-engine=engine/"), "{page}");
        assert!(unquoted(&format!("en/{page}")).contains("data-engine=../engine/"), "{page}");
    }
    assert!(!has(&site, "en/index.html", "has no engine"));

    let said = err(&ends(0, &format!("{BUILD} --out a/site"), &here));
    assert!(said.contains("no engine") && said.contains("--engine"), "{said}");
    assert!(!site.join("engine").exists() && !has(&site, "index.html", "data-engine"));
    assert!(has(&site, "en/index.html", "has no engine"));

    put(&site, "en/mine.html", "mine");
    let said = err(&ends(6, &format!("{BUILD} --out a/site"), &here));
    assert!(said.contains("en/mine.html") && has(&site, "en/mine.html", "mine"), "{said}");
}

#[test]
fn a_wrong_folder_is_refused_and_stays_as_it_was() {
    let here = place("site-refused");
    // The sources of a book have this file too.
    put(&here, "sources/theme/prova.css", "mine");
    put_engine(&here);
    put(&here, "web/editor.js", "");
    let before = names(&here);
    for (code, line, why) in [
        (6, "build --out sources", "other than a built book"),
        (6, "build --out new/../sources", "other than a built book"),
        (6, "build --out web.yaml", "other than a built book"),
        (6, "build --out .", "--out site"),
        (6, "serve --out sources/..", "--out site"),
        (6, "build --engine nowhere", "engine.js"),
        (6, "build --engine web", "editor.js"),
        (2, "check --out site", "book build"),
    ] {
        let said = err(&ends(code, &format!("prova book {line}"), &here));
        assert!(said.contains(why), "{line}: {said}");
    }
    assert!(names(&here) == before && has(&here, "sources/theme/prova.css", "mine"));
}

#[test]
fn commands_and_exercises_become_links_and_a_failed_build_leaves_the_site() {
    let here = place("site-links");
    let root = env!("CARGO_MANIFEST_DIR");
    ends(0, &format!("cp -r '{root}/book' . && ln -s '{root}/scenarios' ."), &here);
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
    put(&here, "book/src/ek-kubectl.md", &format!("# K\n\n{text}\n\n{unlinked}\n"));
    ends(0, BUILD, &here);
    let site = here.join("target/book");
    let page = read(&site, "ek-kubectl.html");
    let fragments = page.split("dashboard.html#").skip(1).filter_map(|it| it.split('"').next());
    assert_eq!(fragments.collect::<Vec<_>>(), linked.map(|(_, fragment)| fragment));
    for fragment in ["lesson=6", "quiz=6", "exercise=06-a"] {
        let button = format!("class=button href=\"dashboard.html#{fragment}\"");
        assert!(has(&site, "en/06-kim-nereye.html", &button), "{fragment}");
    }
    assert!(has(&site, "ek-cozumler.html", "dashboard.html#exercise=01-a"));

    put(&here, "book/theme/index.hbs", "{{#if");
    ends(6, BUILD, &here);
    assert_eq!(read(&site, "ek-kubectl.html"), page);
    assert_eq!(names(&here.join("target")), ["book"]);
}
