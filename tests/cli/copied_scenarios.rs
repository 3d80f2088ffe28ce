//! The language of the files that `prova new --from` writes.

use std::path::{Path, PathBuf};

use prova_course::embedded_assets::{self, EmbeddedSources};
use prova_course::scenario_translations::ScenarioTranslations;
use prova_scenario::plan::Plan;
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;
use serde_json::Value;

use crate::{FolderSources, folder, process_exit_code, prova, stderr_text};

/// Copies a built-in scenario to `copy.ron` in an empty folder, which it returns.
fn copy_scenario(test: &str, name: &str, lang: &str) -> PathBuf {
    std::fs::remove_dir_all(folder(test)).unwrap();
    let dir = folder(test);
    let output = prova(&["new", "copy.ron", "--from", name, "--lang", lang], &dir);
    assert_eq!(process_exit_code(&output), 0, "{name}: {}", stderr_text(&output));
    dir
}

/// The names of the listed scenarios, and of those in subfolders.
fn scenario_names() -> Vec<String> {
    let mut names: Vec<String> =
        embedded_assets::scenarios().into_iter().map(|(name, _)| name).collect();
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios");
    for subfolder in ["bugs", "raft", "scale", "sessions"] {
        for entry in std::fs::read_dir(root.join(subfolder)).unwrap() {
            let file = entry.unwrap().file_name().into_string().unwrap();
            if let Some(name) = file.strip_suffix(".ron") {
                names.push(format!("{subfolder}/{name}"));
            }
        }
    }
    names
}

/// The title and all notes, with normalized whitespace.
fn texts(mut plan: Plan) -> Vec<String> {
    let mut texts = vec![plan.title.clone(), plan.notes.clone()];
    texts.extend(plan.steps.iter().map(|step| step.note.clone()));
    texts.extend(plan.expect.iter_mut().map(|expect| expect.value.note_mut().clone()));
    texts.extend(plan.bookmarks.iter().map(|bookmark| bookmark.note.clone()));
    texts.iter().map(|text| text.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

fn has_turkish_letters(text: &str) -> bool {
    text.replace("Ayşe", "").chars().any(|character| "çğıöşüÇĞİÖŞÜ".contains(character))
}

#[test]
fn english_copy_of_every_scenario_loads_with_english_notes_and_comments() {
    let translations = ScenarioTranslations::of(Lang::En);
    for name in scenario_names() {
        let dir = copy_scenario("copy-english", &name, "en");
        let copy = load(&["copy.ron"], &Overrides::default(), &FolderSources(&dir));
        for file in copy.files.iter() {
            // An inline manifest has no file of its own.
            let Ok(source) = std::fs::read_to_string(dir.join(&file.name)) else { continue };
            let marker = if file.name.ends_with(".ron") { "// " } else { "# " };
            for (_, comment) in source.lines().filter_map(|line| line.split_once(marker)) {
                assert!(!has_turkish_letters(comment), "add to en/comments.ron: {comment}");
            }
        }

        let path = format!("scenarios/{name}.ron");
        let mut original =
            load(&[path.as_str()], &Overrides::default(), &EmbeddedSources).value.expect(&name);
        translations.put_into(&mut original);
        let copied_texts = texts(copy.value.expect(&name));
        assert_eq!(copied_texts, texts(original), "{name}");
        for text in copied_texts {
            assert!(!has_turkish_letters(&text), "add to en/texts.ron: {text}");
        }
    }
}

#[test]
fn english_copy_has_the_digest_of_the_original() {
    for name in ["first-pod", "leader-election"] {
        let dir = copy_scenario("copy-digest", name, "en");
        let [original, copy] = [name, "copy.ron"].map(|scenario| {
            let output = prova(&["run", scenario, "--json"], &dir);
            let report: Value = serde_json::from_slice(&output.stdout).unwrap();
            report["digest"].as_str().unwrap().to_owned()
        });
        assert_eq!(copy, original, "{name}");
    }
}

#[test]
fn turkish_copy_equals_the_original() {
    let dir = copy_scenario("copy-turkish", "node-failure", "tr");
    let manifest = "manifests/shop/frontend.yaml";
    for (copy, original) in [("copy.ron", "node-failure.ron"), (manifest, manifest)] {
        let source = std::fs::read_to_string(dir.join(copy)).unwrap();
        assert_eq!(Some(source.as_str()), embedded_assets::text(&format!("scenarios/{original}")));
    }
}
