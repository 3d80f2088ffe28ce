//! The scenario reference against the types that scenarios are read into.
//!
//! Serde hands a deserializer the field and variant names of each type, so a deserializer that only
//! follows one path and notes the names at its end can walk the whole language.

use std::cell::Cell;
use std::iter::once;

use prova::scenario::schema::{Many, Scenario};
use serde::de::value::{Error, MapAccessDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Deserializer, Error as _, IntoDeserializer, Visitor};

use super::read;

type Names = &'static [&'static str];

#[derive(Clone, Copy)]
enum Shape {
    Struct(Names),
    Enum(Names),
}

/// Follows `path` through fields and variants, and stores the shape at its end.
#[derive(Clone, Copy)]
struct Probe<'p> {
    path: &'p [&'static str],
    found: &'p Cell<Option<Shape>>,
}

impl<'p> Probe<'p> {
    /// The next name of the path with the probe for its value; an error that ends the walk at the end.
    fn descend(self, shape: Shape) -> Result<(&'static str, Probe<'p>), Error> {
        let Some((&name, path)) = self.path.split_first() else {
            self.found.set(Some(shape));
            return Err(Error::custom("arrived"));
        };
        Ok((name, Probe { path, ..self }))
    }
}

impl IntoDeserializer<'_, Error> for Probe<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Probe<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_str("")
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(SeqDeserializer::new(once(self)))
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(MapDeserializer::new(once((self, self))))
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: Names,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_map(MapDeserializer::new(once(self.descend(Shape::Struct(fields))?)))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: Names,
        visitor: V,
    ) -> Result<V::Value, Error> {
        let variant = MapDeserializer::new(once(self.descend(Shape::Enum(variants))?));
        visitor.visit_enum(MapAccessDeserializer::new(variant))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct
        tuple tuple_struct identifier ignored_any
    }
}

/// What the page must say for one part of the language.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Entry {
    /// A variant, as `` `word` `` or `` `word(…)` ``.
    Word(&'static str),
    /// A variant's arguments in their order, which matters when they are given without names.
    Call(&'static str, Names),
    /// A struct: a row for each field under one heading, or `(a, b)`.
    Record(Names),
}

impl Entry {
    fn is_on(self, page: &str) -> bool {
        match self {
            Entry::Word(word) => {
                ["`", "("].iter().any(|end| page.contains(&format!("`{word}{end}")))
            }
            Entry::Call(word, fields) => {
                let fields = fields.join(", ");
                page.contains(&format!("`{word}({fields})`"))
                    || page.contains(&format!("`{word}([({fields}), …])`"))
            }
            Entry::Record(fields) => {
                let has_rows = |section: &str| {
                    fields.iter().all(|field| section.contains(&format!("\n| `{field}` |")))
                };
                page.contains(&format!("({})", fields.join(", ")))
                    || page.split("\n#").any(has_rows)
            }
        }
    }
}

/// Adds the entries for what lies below `path` in `T`; `word` is the variant that `path` ends with.
fn walk<T: DeserializeOwned>(
    path: &[&'static str],
    word: Option<&'static str>,
    entries: &mut Vec<Entry>,
) {
    let found = Cell::new(None);
    // The value is never complete; only `found` matters.
    let _ = T::deserialize(Probe { path, found: &found });
    match found.get() {
        None => {}
        Some(Shape::Struct(fields)) => {
            entries.push(word.map_or(Entry::Record(fields), |word| Entry::Call(word, fields)));
            for &field in fields {
                walk::<T>(&[path, &[field]].concat(), None, entries);
            }
        }
        // Predicates nest without end, so a variant that is on the path already is not entered again.
        Some(Shape::Enum(variants)) if word.is_some_and(|word| variants.contains(&word)) => {}
        Some(Shape::Enum(variants)) => {
            for &variant in variants {
                entries.push(Entry::Word(variant));
                walk::<T>(&[path, &[variant]].concat(), Some(variant), entries);
            }
        }
    }
}

/// The entries that a page lacks. A `?` after a name marks it as optional and is ignored.
fn missing(page: &str) -> Vec<Entry> {
    let mut entries = Vec::new();
    walk::<Scenario>(&[], None, &mut entries);
    // A manifest may be a bare string, which hides its other forms from the walk.
    walk::<Many>(&[], Some("many"), &mut entries);
    entries.extend(["file", "inline"].map(Entry::Word));
    let page = page.replace('?', "");
    let mut missing = Vec::new();
    for entry in entries {
        if !missing.contains(&entry) && !entry.is_on(&page) {
            missing.push(entry);
        }
    }
    missing
}

#[test]
fn the_scenario_reference_has_every_name_of_the_language() {
    assert_eq!(missing(&read("book/manual/scenarios.md")), []);
}

#[test]
fn a_name_that_the_reference_lacks_is_noticed() {
    let page = read("book/manual/scenarios.md");
    for name in ["one_way", "ignores_sigterm", "host_of", "without", "secretbox", "boot", "rps"] {
        assert_ne!(missing(&page.replace(name, "")), [], "{name}");
    }
}

#[test]
fn the_catalogue_page_has_every_field_and_keyword_of_an_entry() {
    use prova::programs::Program;
    let page = read("book/manual/catalog.md").replace('?', "");
    let found = Cell::new(None);
    let _ = <Program as serde::Deserialize>::deserialize(Probe { path: &[], found: &found });
    let Some(Shape::Struct(fields)) = found.get() else { panic!("an entry is a struct") };
    let mut entries = Vec::new();
    for &field in fields {
        assert!(page.contains(&format!("\n| `{field}` |")), "{field}");
        // A variant is an entry again.
        if field != "variants" {
            walk::<Program>(&[field], None, &mut entries);
        }
    }
    assert!(entries.contains(&Entry::Word("pflag")));
    entries.retain(|entry| !entry.is_on(&page));
    assert_eq!(entries, []);
    let example = page.split_once("```text\n").and_then(|(_, rest)| rest.split_once("```"));
    assert!(prova::programs::CatalogEntry::parse(example.unwrap().0).is_ok());
}
