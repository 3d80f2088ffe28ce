//! Relative links in the READMEs and the manual.

use std::path::Path;

use super::{READMES, documentation_page_paths, manual_pages, read_page, repository_root};

/// Returns the text of a page with its code blocks removed.
fn strip_code_blocks(page: &str) -> String {
    page.split("```").step_by(2).collect()
}

/// The targets of a page's links and images, other than URLs.
fn link_targets(page: &str) -> Vec<String> {
    let outside_code: String = strip_code_blocks(page).split('`').step_by(2).collect();
    let all = outside_code.split("](").skip(1).filter_map(|rest| rest.split(')').next());
    all.filter(|target| !target.contains("://")).map(str::to_owned).collect()
}

/// The anchors that GitHub gives to a page's headings.
fn anchors(page: &str) -> Vec<String> {
    let anchor = |heading: &str| {
        let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title.replace(|c: char| !c.is_alphanumeric() && c != '-' && c != '_', "")
    };
    strip_code_blocks(page).lines().filter(|line| line.starts_with('#')).map(anchor).collect()
}

fn link_resolves(page: &str, target: &str) -> bool {
    let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
    let page = repository_root().join(page);
    let file = if file.is_empty() { page } else { page.parent().unwrap().join(Path::new(file)) };
    file.exists()
        && (anchor.is_empty()
            || anchors(&read_page(file)).iter().any(|candidate| candidate == anchor))
}

#[test]
fn every_relative_link_resolves() {
    let mut broken = Vec::new();
    for page in documentation_page_paths() {
        let targets = link_targets(&read_page(&page));
        let missing = targets.iter().filter(|target| !link_resolves(&page, target));
        broken.extend(missing.map(|target| format!("{page}: {target}")));
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}

#[test]
fn the_index_links_every_page() {
    let targets = link_targets(&read_page("book/manual/README.md"));
    for page in manual_pages().iter().filter(|page| *page != "README.md") {
        assert!(targets.contains(page), "the index does not link {page}");
    }
}

#[test]
fn the_readmes_link_every_section_of_the_index() {
    let sections = &anchors(&read_page("book/manual/README.md"))[1..];
    assert_eq!(sections, ["start", "guides", "reference", "internals"]);
    for readme in READMES {
        let targets = link_targets(&read_page(readme));
        for section in sections {
            let link = format!("book/manual/README.md#{section}");
            assert!(targets.contains(&link), "{readme} does not link {link}");
        }
    }
}

#[test]
fn the_ci_readme_links_every_script() {
    let targets = link_targets(&read_page(".ci/README.md"));
    for entry in std::fs::read_dir(repository_root().join(".ci")).unwrap() {
        let name = entry.unwrap().file_name().to_string_lossy().into_owned();
        assert!(name == "README.md" || targets.contains(&name), ".ci/README.md lacks {name}");
    }
    for target in targets {
        assert!(link_resolves(".ci/README.md", &target), "broken link: {target}");
    }
}
