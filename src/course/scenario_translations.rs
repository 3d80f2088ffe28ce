//! English translations of the built-in scenarios (`scenarios/en/texts.ron`) and of their bookmark
//! names (`scenarios/en/bookmarks.ron`).

use crate::kernel::OrderedMap;
use crate::scenario::plan::Plan;
use crate::texts::Lang;

use super::{embedded_assets, ron_loader};

/// English by the Turkish; what is missing stays as it is.
#[derive(Clone, Debug, Default)]
pub struct Texts {
    lang: Lang,
    texts: OrderedMap<String, String>,
}

/// A table of English by the Turkish.
fn table(path: &str) -> OrderedMap<String, String> {
    embedded_assets::text(path)
        .and_then(|text| ron_loader::one(path, text, "texts").value)
        .unwrap_or_default()
}

/// The English names of bookmarks, by the Turkish.
#[must_use]
pub fn bookmark_names() -> OrderedMap<String, String> {
    table("scenarios/en/bookmarks.ron")
}

impl Texts {
    /// The texts for a language; none for Turkish, which the scenarios speak themselves.
    #[must_use]
    pub fn of(lang: Lang) -> Texts {
        let texts = match lang {
            Lang::Tr => OrderedMap::new(),
            Lang::En => table("scenarios/en/texts.ron"),
        };
        Texts { lang, texts }
    }

    /// A text in the language; how its lines are broken does not matter.
    #[must_use]
    pub fn said(&self, text: &str) -> Option<&str> {
        if self.texts.is_empty() {
            return None;
        }
        let key = text.split_whitespace().collect::<Vec<_>>().join(" ");
        self.texts.get(&key).map(String::as_str)
    }

    /// Puts the language's texts into a plan.
    pub fn put_into(&self, plan: &mut Plan) {
        let steps = plan.steps.iter_mut().map(|step| &mut step.note);
        let expect = plan.expect.iter_mut().map(|expect| expect.value.note_mut());
        let bookmarks = plan.bookmarks.iter_mut().map(|bookmark| &mut bookmark.note);
        let whole = [&mut plan.title, &mut plan.notes];
        for text in whole.into_iter().chain(steps).chain(expect).chain(bookmarks) {
            if let Some(own) = self.said(text) {
                own.clone_into(text);
            }
        }
        self.name_bookmarks(plan);
    }

    /// Bookmarks are shown by their name in the language, and found by both.
    fn name_bookmarks(&self, plan: &mut Plan) {
        if plan.bookmarks.is_empty() {
            return;
        }
        let names = bookmark_names();
        for place in 0..plan.bookmarks.len() {
            let Some(english) = names.get(&plan.bookmarks[place].name.value) else { continue };
            // In somebody's own scenario another bookmark may have that name.
            if plan.bookmarks.iter().any(|other| other.is_called(english)) {
                continue;
            }
            let bookmark = &mut plan.bookmarks[place];
            bookmark.alias.clone_from(english);
            if self.lang == Lang::En {
                std::mem::swap(&mut bookmark.name.value, &mut bookmark.alias);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, load};

    #[test]
    fn a_scenario_of_the_shelf_speaks_english() {
        let load = || {
            let overrides = Overrides::default();
            load(&["scenarios/node-failure.ron"], &overrides, &embedded_assets::Shelf)
                .value
                .expect("a plan")
        };
        let (mut turkish, mut english) = (load(), load());
        Texts::of(Lang::Tr).put_into(&mut turkish);
        assert_eq!(english.title, turkish.title);
        Texts::of(Lang::En).put_into(&mut english);
        assert_ne!(english.title, turkish.title);
        assert_ne!(english.notes, turkish.notes);
        let notes =
            |plan: &Plan| plan.steps.iter().map(|step| step.note.clone()).collect::<Vec<_>>();
        assert_ne!(notes(&english), notes(&turkish));
        for (plan, shown) in [(turkish, "fark edildi"), (english, "noticed")] {
            let bookmark = &plan.bookmarks[1];
            assert_eq!(bookmark.name.value, shown);
            assert!(bookmark.is_called("fark edildi") && bookmark.is_called("noticed"));
        }
    }
}
