//! Manifests in a scenario: files, texts, and many copies of either.

use serde::Deserialize;

use crate::kernel::OrderedMap;
use crate::scenario::syntax_tree::spanned::Spanned;

/// A manifest: the name of a file, the text itself, or many copies of either.
///
/// `"manifests/shop.yaml"`, `inline(r#"…"#)`, `many("manifests/app.yaml", {"ns": 50, "app": 30})`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Apply {
    /// A file, seen from the folder of the scenario.
    File(String),
    /// The text itself.
    Inline(String),
    /// Copies with numbers put in.
    Many(Many),
}

/// The files of a dump, or its text: `"cluster.yaml"`, `["nodes.yaml", "pods.yaml"]`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dump(pub Vec<Apply>);

impl<'de> Deserialize<'de> for Dump {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Visitor;
        impl<'de> serde::de::Visitor<'de> for Visitor {
            type Value = Dump;
            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("a manifest")
            }
            fn visit_str<E>(self, name: &str) -> Result<Dump, E> {
                Ok(Dump(vec![Apply::File(name.to_owned())]))
            }
            fn visit_seq<A: serde::de::SeqAccess<'de>>(self, mut all: A) -> Result<Dump, A::Error> {
                let mut files = Vec::new();
                while let Some(file) = all.next_element()? {
                    files.push(file);
                }
                Ok(Dump(files))
            }
            fn visit_enum<A: serde::de::EnumAccess<'de>>(self, data: A) -> Result<Dump, A::Error> {
                let own = serde::de::value::EnumAccessDeserializer::new(data);
                Ok(Dump(vec![Apply::deserialize(own)?]))
            }
        }
        from.deserialize_any(Visitor)
    }
}

/// One manifest, copied for every combination of some numbers.
///
/// In the text `{ns}` stands for the number called `ns`, which runs from 1 to its value.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Many {
    /// The manifest; not itself a `many`.
    pub manifest: Box<Spanned<Apply>>,
    /// The numbers by name, and how far each runs. Most copies: 100,000.
    pub numbers: OrderedMap<Spanned<String>, Spanned<u32>>,
}

impl<'de> Deserialize<'de> for Apply {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        /// The form with a word in front.
        #[derive(Deserialize)]
        #[serde(rename_all = "snake_case")]
        enum Named {
            File(String),
            Inline(String),
            Many(Many),
        }
        struct Visitor;
        impl<'de> serde::de::Visitor<'de> for Visitor {
            type Value = Apply;
            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("a manifest")
            }
            fn visit_str<E>(self, name: &str) -> Result<Apply, E> {
                Ok(Apply::File(name.to_owned()))
            }
            fn visit_enum<A: serde::de::EnumAccess<'de>>(self, data: A) -> Result<Apply, A::Error> {
                let named =
                    Named::deserialize(serde::de::value::EnumAccessDeserializer::new(data))?;
                Ok(match named {
                    Named::File(name) => Apply::File(name),
                    Named::Inline(text) => Apply::Inline(text),
                    Named::Many(many) => Apply::Many(many),
                })
            }
        }
        from.deserialize_any(Visitor)
    }
}
