//! The caveat of a dump with objects that could not be read.
//!
//! A missing node, pod or policy can change the answer to any question, so every expectation is open.

use super::{Caveat, Turn};
use crate::api::Kind;
use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::scalar_types::ObjectRef;
use crate::texts::diagnostics::cluster_dump::{self, OBJECT_LEFT_OUT};
use crate::texts::{Key as _, Lang};

/// One caveat for each kind of which the dump's reader has left objects out. No controller acts on Events and
/// custom resources, so they are no reason for one.
pub(in crate::scenario) fn of(found: &Diagnostics) -> Vec<Caveat> {
    let mut by_kind: OrderedMap<Kind, Caveat> = OrderedMap::new();
    for one in found.iter().filter(|one| one.code.code == OBJECT_LEFT_OUT.code) {
        let words: OrderedMap<&str, String> = one.words(Lang::En).into_iter().collect();
        let (Some(kind), Some(key)) = (words.get("kind"), words.get("name")) else { continue };
        let Some(kind) = kind.parse::<Kind>().ok().filter(|kind| *kind != Kind::Event) else {
            continue;
        };
        let (namespace, name) = key.split_once('/').unwrap_or(("", key));
        let first = || Caveat {
            object: format!("{kind}/{key}"),
            field: kind.to_string(),
            turn: Turn::Waits,
            of: ObjectRef { kind, namespace: namespace.to_owned(), name: name.to_owned() },
            client: None,
            left_out: 0,
        };
        by_kind.entry(kind).or_insert_with(first).left_out += 1;
    }
    by_kind.into_values().collect()
}

impl Caveat {
    /// Whether it is about objects of a dump that could not be read.
    #[doc(hidden)]
    #[must_use]
    pub fn is_left_out(&self) -> bool {
        self.left_out > 0
    }

    /// The sentence of a caveat about objects of a dump that could not be read; `None` for any other.
    #[doc(hidden)]
    #[must_use]
    pub fn left_out_text(&self, lang: Lang) -> Option<String> {
        let count = self.left_out.to_string();
        let args = [("count", &count), ("kind", &self.field), ("object", &self.object)];
        self.is_left_out().then(|| cluster_dump::DumpCaveat::Skipped.fill(lang, &args))
    }
}
