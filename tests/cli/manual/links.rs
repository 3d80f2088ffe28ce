//! Relative links in the READMEs and the manual.

use std::path::Path;

use super::{READMES, manual_pages, pages, read, root};

/// A page without its code blocks.
fn prose(page: &str) -> String {
    page.split("```").step_by(2).collect()
}

/// The targets of a page's links and images, other than URLs.
fn targets(page: &str) -> Vec<String> {
    let outside_code: String = prose(page).split('`').step_by(2).collect();
    let all = outside_code.split("](").skip(1).filter_map(|rest| rest.split(')').next());
    all.filter(|target| !target.contains("://")).map(str::to_owned).collect()
}

/// The anchors that GitHub gives to a page's headings.
fn anchors(page: &str) -> Vec<String> {
    let anchor = |heading: &str| {
        let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title.replace(|c: char| !c.is_alphanumeric() && c != '-' && c != '_', "")
    };
    prose(page).lines().filter(|line| line.starts_with('#')).map(anchor).collect()
}

fn resolves(page: &str, target: &str) -> bool {
    let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
    let page = root().join(page);
    let file = if file.is_empty() { page } else { page.parent().unwrap().join(Path::new(file)) };
    file.exists() && (anchor.is_empty() || anchors(&read(file)).iter().any(|own| own == anchor))
}

#[test]
fn every_relative_link_resolves() {
    let mut broken = Vec::new();
    for page in pages() {
        let targets = targets(&read(&page));
        let missing = targets.iter().filter(|target| !resolves(&page, target));
        broken.extend(missing.map(|target| format!("{page}: {target}")));
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}

#[test]
fn the_readmes_and_the_index_link_every_page() {
    let readmes = READMES.into_iter().map(|name| (name, "book/manual/"));
    for (index, folder) in readmes.chain([("book/manual/README.md", "")]) {
        let targets = targets(&read(index));
        for page in manual_pages().iter().filter(|page| *page != "README.md") {
            assert!(targets.contains(&format!("{folder}{page}")), "{index} does not link {page}");
        }
    }
}
