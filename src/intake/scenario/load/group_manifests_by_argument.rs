//! Groups manifests by command-line argument, since each argument is applied separately.

use std::path::Path;

use super::Loading;
use crate::scenario::manifest::Manifest;

impl Loading<'_> {
    /// Reads the manifests that the user names; the numbers of their arguments begin with `first`. The
    /// files of a folder that was named whole are one argument, as they are for `kubectl apply -f folder`.
    pub(super) fn arguments(
        &mut self,
        names: &[&str],
        folders: &[String],
        first: usize,
    ) -> Vec<Manifest> {
        let names = self.without_charts(names);
        let mut read = Vec::new();
        let mut argument = first;
        for (place, name) in names.iter().enumerate() {
            let before = place.checked_sub(1).and_then(|place| names.get(place));
            let is_same = before.is_some_and(|before| are_of_one_folder(before, name, folders));
            argument += usize::from(before.is_some() && !is_same);
            read.extend(self.manifest(name).map(|own| Manifest { argument, ..own }));
        }
        read
    }
}

/// Whether two files lie in one of these folders.
fn are_of_one_folder(one: &str, other: &str, folders: &[String]) -> bool {
    let folder = |name| Path::new(name).parent();
    let lies_there = |own: &String| folder(one) == Some(Path::new(own));
    folder(one) == folder(other) && folders.iter().any(lies_there)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::load::{Overrides, load};
    use crate::scenario::source::Texts;

    const DEFINITION: &str = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
        metadata: {name: shops.example.com}\nspec:\n  group: example.com\n  scope: Namespaced\n  \
        names: {kind: Shop, plural: shops, singular: shop, listKind: ShopList}\n  versions:\n  \
        - name: v1\n    served: true\n    storage: true\n    schema: {openAPIV3Schema: {type: object, \
        x-kubernetes-preserve-unknown-fields: true}}\n";
    const SHOP: &str = "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\n";
    const SETTINGS: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";

    /// How many objects each `kubectl apply` has.
    fn applies(names: &[&str], folders: &[&str]) -> Vec<usize> {
        let sources = Texts::new()
            .with("setup/shop.yaml", DEFINITION)
            .with("app/a.yaml", SETTINGS)
            .with("app/b.yaml", SHOP)
            .with("app/shop.yaml", DEFINITION)
            .with("s.ron", "(title: \"t\", apply: [\"setup/shop.yaml\", \"app/b.yaml\"])");
        let folders = folders.iter().map(|name| (*name).to_owned()).collect();
        let loaded = load(names, &Overrides { folders, ..Overrides::default() }, &sources);
        let plan = loaded.value.expect("a plan");
        plan.applies().map(<[_]>::len).collect()
    }

    #[test]
    fn what_uses_kinds_of_an_earlier_argument_is_applied_after_it() {
        assert_eq!(applies(&["setup/shop.yaml", "app/a.yaml", "app/b.yaml"], &[]), [2, 1]);
        assert_eq!(applies(&["setup/shop.yaml", "app/a.yaml", "app/b.yaml"], &["app/"]), [1, 2]);
        assert_eq!(applies(&["app/a.yaml", "app/b.yaml", "setup/shop.yaml"], &[]), [3]);
        assert_eq!(applies(&["s.ron"], &[]), [1, 1]);
        assert_eq!(applies(&["s.ron", "app/a.yaml"], &[]), [1, 2]);
    }

    #[test]
    fn a_folder_is_one_apply_even_if_it_defines_its_own_kinds() {
        assert_eq!(applies(&["app/shop.yaml", "app/a.yaml", "app/b.yaml"], &["app"]), [3]);
        assert!(are_of_one_folder("a.yaml", "b.yaml", &[String::new()]));
        assert!(!are_of_one_folder("a/a.yaml", "b.yaml", &[String::new()]));
    }
}
