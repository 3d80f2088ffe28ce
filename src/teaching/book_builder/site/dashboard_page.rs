//! The standalone dashboard page.
//!
//! Its template has both languages side by side, as `{{Turkish|English}}`.

use std::path::Path;

use crate::ui_texts::Lang;

use super::theme_bundle::{after_storage, compact_script, link};

/// The chapters load this script too, so it counts towards their size limit.
const ENGINE_LOADER: &str = "engine-loader.js";

/// The script that is linked from the modules which the dashboard shares with the other pages.
const SHARED_MODULES: &str = "dashboard-work.js";

/// The theme files that the page loads.
const ASSETS: [&str; 8] = [
    "dashboard.css",
    "my-work.css",
    ENGINE_LOADER,
    SHARED_MODULES,
    "dashboard-screen.js",
    "dashboard-input.js",
    "dashboard-files.js",
    "dashboard.js",
];

/// The paths (relative to the edition) and contents of the page and its assets. `engine` is the relative path
/// to the engine directory, if there is one.
pub(crate) fn page_files(lang: Lang, engine: Option<&str>) -> Vec<(String, String)> {
    let attribute = engine.map(|folder| format!(" data-engine=\"{folder}\"")).unwrap_or_default();
    let page = select_language(theme_file("dashboard.html"), lang)
        .replace(" data-engine=\"\"", &attribute);
    let assets = ASSETS.into_iter().map(|name| {
        let text = match name {
            ENGINE_LOADER => compact_script(theme_file(name)),
            SHARED_MODULES => {
                let read = |file: &Path| Ok(theme_file(file).to_owned());
                let script = link(&Path::new("workbench").join(name), &[], &read, lang);
                after_storage(&script.unwrap_or_default())
            }
            _ => theme_file(name).to_owned(),
        };
        (format!("theme/{name}"), text)
    });
    std::iter::once(("dashboard.html".to_owned(), page)).chain(assets).collect()
}

fn theme_file(name: impl AsRef<Path>) -> &'static str {
    prova_book::THEME.get_file(name).and_then(|file| file.contents_utf8()).unwrap_or_default()
}

pub(super) fn select_language(template: &str, lang: Lang) -> String {
    let mut parts = template.split("{{");
    let mut page = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (pair, rest) = part.split_once("}}").unwrap_or(("", part));
        let (turkish, english) = pair.split_once('|').unwrap_or((pair, pair));
        page.push_str(if lang == Lang::En { english } else { turkish });
        page.push_str(rest);
    }
    page
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_has_one_language_and_includes_all_assets() {
        let files = page_files(Lang::En, Some("../engine/"));
        let page = &files[0].1;
        assert!(page.contains("<html lang=\"en\" data-engine=\"../engine/\">"));
        assert!(!page.contains("{{") && !page.contains("Paylaş"));
        assert_eq!(page.matches("\"theme/").count(), ASSETS.len());
        for (name, text) in &files[1..] {
            assert!(page.contains(name) && !text.is_empty(), "{name}");
        }
        let (_, loader) = files.iter().find(|(name, _)| name.ends_with(ENGINE_LOADER)).unwrap();
        assert!(loader.contains("new Worker(") && !loader.contains("\n "), "{loader}");
        assert!(super::page_files(Lang::Tr, None)[0].1.contains("<html lang=\"tr\">"));
    }
}
