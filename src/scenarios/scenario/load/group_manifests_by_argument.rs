//! Groups manifests by command-line argument, since each argument is applied separately.

use std::path::Path;

use super::ScenarioLoader;
use crate::manifest::Manifest;

impl ScenarioLoader<'_> {
    /// Loads the named manifests, numbering the arguments from `first`. A directory counts as one argument,
    /// as in `kubectl apply -f folder`.
    pub(super) fn load_arguments(
        &mut self,
        names: &[&str],
        folders: &[String],
        first: usize,
    ) -> Vec<Manifest> {
        let names = self.filter_out_helm_charts(names);
        let mut manifests = Vec::new();
        let mut argument = first;
        for (index, name) in names.iter().enumerate() {
            let before = index.checked_sub(1).and_then(|index| names.get(index));
            let is_same = before.is_some_and(|before| in_same_listed_folder(before, name, folders));
            argument += usize::from(before.is_some() && !is_same);
            manifests
                .extend(self.load_manifest(name).map(|manifest| Manifest { argument, ..manifest }));
        }
        manifests
    }
}

fn in_same_listed_folder(first: &str, other: &str, folders: &[String]) -> bool {
    let folder = |name| Path::new(name).parent();
    let contains = |dir: &String| folder(first) == Some(Path::new(dir));
    folder(first) == folder(other) && folders.iter().any(contains)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::load::{Overrides, load};
    use crate::source::InMemorySources;

    const DEFINITION: &str = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
        metadata: {name: shops.example.com}\nspec:\n  group: example.com\n  scope: Namespaced\n  \
        names: {kind: Shop, plural: shops, singular: shop, listKind: ShopList}\n  versions:\n  \
        - name: v1\n    served: true\n    storage: true\n    schema: {openAPIV3Schema: {type: object, \
        x-kubernetes-preserve-unknown-fields: true}}\n";
    const SHOP: &str = "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\n";
    const SETTINGS: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";

    /// Returns the number of objects in each `kubectl apply` call.
    fn count_objects_per_apply(names: &[&str], folders: &[&str]) -> Vec<usize> {
        let sources = InMemorySources::new()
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
    fn custom_resources_are_applied_after_earlier_crds() {
        assert_eq!(
            count_objects_per_apply(&["setup/shop.yaml", "app/a.yaml", "app/b.yaml"], &[]),
            [2, 1]
        );
        assert_eq!(
            count_objects_per_apply(&["setup/shop.yaml", "app/a.yaml", "app/b.yaml"], &["app/"]),
            [1, 2]
        );
        assert_eq!(
            count_objects_per_apply(&["app/a.yaml", "app/b.yaml", "setup/shop.yaml"], &[]),
            [3]
        );
        assert_eq!(count_objects_per_apply(&["s.ron"], &[]), [1, 1]);
        assert_eq!(count_objects_per_apply(&["s.ron", "app/a.yaml"], &[]), [1, 2]);
    }

    #[test]
    fn directory_with_crd_and_custom_resources_is_applied_in_one_call() {
        assert_eq!(
            count_objects_per_apply(&["app/shop.yaml", "app/a.yaml", "app/b.yaml"], &["app"]),
            [3]
        );
        assert!(in_same_listed_folder("a.yaml", "b.yaml", &[String::new()]));
        assert!(!in_same_listed_folder("a/a.yaml", "b.yaml", &[String::new()]));
    }
}
