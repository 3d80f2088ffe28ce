//! An index of the objects of all manifests, by name and by label.

use std::ops::Deref;

use crate::api::{Kind, Labels, Object, Service};
use crate::kernel::OrderedMap;
use crate::programs::Catalog;
use crate::scenario::manifest::{Manifest, selects};

/// A label of pods: namespace, key and value.
type Label<'m> = (&'m str, &'m str, &'m str);

/// All objects, in the order of the manifests.
pub(in crate::scenario) struct Objects<'m> {
    all: Vec<&'m Object>,
    /// What is known of their programs.
    pub(super) catalog: &'m Catalog,
    named: OrderedMap<(Kind, &'m str, &'m str), &'m Object>,
    /// What is a pod or makes some, by each label of these.
    pods: OrderedMap<Label<'m>, Vec<&'m Object>>,
    /// Services, by the label of their selector that the fewest pods have.
    services: OrderedMap<Label<'m>, Vec<&'m Object>>,
}

impl<'m> Deref for Objects<'m> {
    type Target = [&'m Object];

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl<'m> Objects<'m> {
    pub(in crate::scenario) fn of(all: Vec<&'m Object>) -> Objects<'m> {
        let mut named = OrderedMap::new();
        let mut pods: OrderedMap<Label<'m>, Vec<&'m Object>> = OrderedMap::new();
        for object in all.iter().copied() {
            let meta = object.meta();
            let key = (object.kind(), meta.namespace.as_str(), meta.name.as_str());
            // Of two with one name the first counts.
            named.entry(key).or_insert(object);
            for label in labels_of(object).into_iter().flat_map(Labels::iter) {
                pods.entry(label_in(&meta.namespace, label)).or_default().push(object);
            }
        }
        let mut services: OrderedMap<Label<'m>, Vec<&'m Object>> = OrderedMap::new();
        for object in all.iter().copied() {
            let Some(service) = object.as_kind::<Service>() else { continue };
            let of = |label| label_in(&service.metadata.namespace, label);
            let labels = service.spec.selector.iter().map(of);
            if let Some(label) = labels.min_by_key(|own| pods.get(own).map_or(0, Vec::len)) {
                services.entry(label).or_default().push(object);
            }
        }
        Objects { all, catalog: Catalog::built_in(), named, pods, services }
    }

    /// The same with a catalogue that may have added entries.
    pub(super) fn knowing(self, catalog: &'m Catalog) -> Objects<'m> {
        Objects { catalog, ..self }
    }

    /// Those of some manifests.
    pub(in crate::scenario) fn in_all(
        manifests: impl IntoIterator<Item = &'m Manifest>,
    ) -> Objects<'m> {
        let items = manifests.into_iter().flat_map(|manifest| &manifest.objects);
        Objects::of(items.map(|item| &item.object).collect())
    }

    /// The object of a kind with this namespace and name.
    pub(in crate::scenario) fn named(
        &self,
        kind: Kind,
        (namespace, name): (&str, &str),
    ) -> Option<&'m Object> {
        self.named.get(&(kind, namespace, name)).copied()
    }

    /// All objects of a kind, by namespace and name.
    pub(super) fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &'m Object> {
        let rest = self.named.range((kind, "", "")..);
        rest.take_while(move |((own, ..), _)| *own == kind).map(|(_, object)| *object)
    }

    /// The pods that a Service selects, and what makes such pods.
    pub(in crate::scenario) fn behind(&self, service: &Service) -> Vec<&'m Object> {
        let of = |label| self.pods.get(&label_in(&service.metadata.namespace, label));
        let lists = service.spec.selector.iter().map(|label| of(label).map_or(&[][..], |own| own));
        let fewest = lists.min_by_key(|own| own.len()).unwrap_or_default();
        fewest.iter().copied().filter(|own| selects(service, own)).collect()
    }

    /// The Services that select the pods of an object.
    pub(super) fn services_of(&self, object: &Object) -> Vec<&'m Object> {
        let namespace = &object.meta().namespace;
        let labels = labels_of(object).into_iter().flat_map(Labels::iter);
        let near = labels.filter_map(|label| self.services.get(&label_in(namespace, label)));
        let is_of = |own: &&Object| own.as_kind::<Service>().is_some_and(|it| selects(it, object));
        near.flatten().copied().filter(is_of).collect()
    }
}

fn label_in<'l>(
    namespace: &'l str,
    (key, value): (&'l crate::api::Str, &'l crate::api::Str),
) -> Label<'l> {
    (namespace, key, value)
}

/// The labels of the pods that an object is or makes.
fn labels_of(object: &Object) -> Option<&Labels> {
    let own = (object.kind() == Kind::Pod).then(|| &object.meta().labels);
    own.or_else(|| Some(&object.template()?.metadata.labels))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn services_and_their_pods_find_each_other() {
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let pod = |name: &str, namespace: &str| {
            let labels = json!({"team": "a", "app": name});
            let meta = json!({"name": name, "namespace": namespace, "labels": labels});
            read(Kind::Pod, json!({"metadata": meta, "spec": {"containers": []}}))
        };
        let service = |selector: serde_json::Value| {
            let meta = json!({"name": "s", "namespace": "n"});
            read(Kind::Service, json!({"metadata": meta, "spec": {"selector": selector}}))
        };
        let pods = [pod("web", "n"), pod("db", "n"), pod("web", "m")];
        let rows = [
            (json!({"team": "a"}), vec![0, 1]),
            (json!({"team": "a", "app": "web"}), vec![0]),
            (json!({"team": "b", "app": "web"}), vec![]),
            (json!({}), vec![]),
        ];
        for (selector, wanted) in rows {
            let service = service(selector);
            let all = Objects::of(pods.iter().chain([&service]).collect());
            let wanted: Vec<&Object> = wanted.into_iter().map(|own: usize| &pods[own]).collect();
            let own = service.as_kind::<Service>().expect("a Service");
            assert_eq!(all.behind(own), wanted);
            let has = |pod: &&Object| !all.services_of(pod).is_empty();
            assert_eq!(pods.iter().filter(has).collect::<Vec<_>>(), wanted);
        }
    }
}
