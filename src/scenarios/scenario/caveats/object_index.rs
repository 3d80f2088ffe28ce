//! An index of the objects of all manifests, by name and by label.

use std::ops::Deref;

use crate::api::{Kind, Labels, Object, Service};
use crate::images::Catalog;
use crate::kernel::OrderedMap;
use crate::manifest::{Manifest, is_selected_by_service};

/// A pod label, represented as a (namespace, key, value) tuple.
type PodLabel<'m> = (&'m str, &'m str, &'m str);

/// All objects, in the order of the manifests.
pub(crate) struct ObjectIndex<'m> {
    all: Vec<&'m Object>,
    pub(super) catalog: &'m Catalog,
    /// The objects of the cluster dump over which the manifests are applied. They are not indexed.
    pub(super) dumped: &'m [Object],
    by_name: OrderedMap<(Kind, &'m str, &'m str), &'m Object>,
    /// Pods and workloads, by pod label.
    pods: OrderedMap<PodLabel<'m>, Vec<&'m Object>>,
    /// Services, by the most selective label in their selector.
    services: OrderedMap<PodLabel<'m>, Vec<&'m Object>>,
}

impl<'m> Deref for ObjectIndex<'m> {
    type Target = [&'m Object];

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl<'m> ObjectIndex<'m> {
    pub(crate) fn new(all: Vec<&'m Object>) -> ObjectIndex<'m> {
        let mut by_name = OrderedMap::new();
        let mut pods: OrderedMap<PodLabel<'m>, Vec<&'m Object>> = OrderedMap::new();
        for object in all.iter().copied() {
            let meta = object.meta();
            let key = (object.kind(), meta.namespace.as_str(), meta.name.as_str());
            // For duplicate names, the first object wins.
            by_name.entry(key).or_insert(object);
            for label in pod_labels(object).into_iter().flat_map(Labels::iter) {
                pods.entry(namespaced_label(&meta.namespace, label)).or_default().push(object);
            }
        }
        let mut services: OrderedMap<PodLabel<'m>, Vec<&'m Object>> = OrderedMap::new();
        for object in all.iter().copied() {
            let Some(service) = object.as_kind::<Service>() else { continue };
            let qualify = |label| namespaced_label(&service.metadata.namespace, label);
            let labels = service.spec.selector.iter().map(qualify);
            if let Some(label) = labels.min_by_key(|label| pods.get(label).map_or(0, Vec::len)) {
                services.entry(label).or_default().push(object);
            }
        }
        ObjectIndex { all, catalog: Catalog::built_in(), dumped: &[], by_name, pods, services }
    }

    pub(super) fn with_catalog(self, catalog: &'m Catalog) -> ObjectIndex<'m> {
        ObjectIndex { catalog, ..self }
    }

    pub(super) fn with_dump(self, dumped: &'m [Object]) -> ObjectIndex<'m> {
        ObjectIndex { dumped, ..self }
    }

    pub(crate) fn from_manifests(
        manifests: impl IntoIterator<Item = &'m Manifest>,
    ) -> ObjectIndex<'m> {
        let items = manifests.into_iter().flat_map(|manifest| &manifest.objects);
        ObjectIndex::new(items.map(|item| &item.object).collect())
    }

    pub(crate) fn find_by_name(
        &self,
        kind: Kind,
        (namespace, name): (&str, &str),
    ) -> Option<&'m Object> {
        self.by_name.get(&(kind, namespace, name)).copied()
    }

    /// All objects of a kind, by namespace and name.
    pub(super) fn objects_of_kind(&self, kind: Kind) -> impl Iterator<Item = &'m Object> {
        let rest = self.by_name.range((kind, "", "")..);
        rest.take_while(move |((other, ..), _)| *other == kind).map(|(_, object)| *object)
    }

    /// The pods and workloads that a Service selects.
    pub(crate) fn workloads_selected_by(&self, service: &Service) -> Vec<&'m Object> {
        let lookup = |label| self.pods.get(&namespaced_label(&service.metadata.namespace, label));
        let lists =
            service.spec.selector.iter().map(|label| lookup(label).map_or(&[][..], |list| list));
        let fewest = lists.min_by_key(|list| list.len()).unwrap_or_default();
        fewest
            .iter()
            .copied()
            .filter(|candidate| is_selected_by_service(service, candidate))
            .collect()
    }

    /// The Services that select the pods of an object.
    pub(super) fn services_selecting(&self, object: &Object) -> Vec<&'m Object> {
        let namespace = &object.meta().namespace;
        let labels = pod_labels(object).into_iter().flat_map(Labels::iter);
        let candidates =
            labels.filter_map(|label| self.services.get(&namespaced_label(namespace, label)));
        let is_match = |candidate: &&Object| {
            candidate
                .as_kind::<Service>()
                .is_some_and(|service| is_selected_by_service(service, object))
        };
        candidates.flatten().copied().filter(is_match).collect()
    }
}

fn namespaced_label<'l>(
    namespace: &'l str,
    (key, value): (&'l crate::api::Str, &'l crate::api::Str),
) -> PodLabel<'l> {
    (namespace, key, value)
}

/// The labels of a pod or of a workload's pod template.
fn pod_labels(object: &Object) -> Option<&Labels> {
    let labels = (object.kind() == Kind::Pod).then(|| &object.meta().labels);
    labels.or_else(|| Some(&object.template()?.metadata.labels))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn index_maps_services_to_pods_and_back() {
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
        for (selector, expected) in rows {
            let service = service(selector);
            let all = ObjectIndex::new(pods.iter().chain([&service]).collect());
            let expected: Vec<&Object> =
                expected.into_iter().map(|index: usize| &pods[index]).collect();
            let typed = service.as_kind::<Service>().expect("a Service");
            assert_eq!(all.workloads_selected_by(typed), expected);
            let is_selected = |pod: &&Object| !all.services_selecting(pod).is_empty();
            assert_eq!(pods.iter().filter(is_selected).collect::<Vec<_>>(), expected);
        }
    }
}
