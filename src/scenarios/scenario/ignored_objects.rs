//! The names of `--ignore`, which select the objects that a verdict leaves out.

use crate::api::{Object, ObjectKey};
use crate::expectation_subjects::subject_of;
use crate::kernel::OrderedSet;
use crate::plan::Plan;

/// The setting that holds the names, separated by commas.
pub const IGNORE_SETTING: &str = "kubeadm.ignore";

/// The name that selects an object. It begins with the slash if the object has no namespace.
pub fn name_to_ignore(key: &ObjectKey) -> String {
    format!("{}/{}", key.namespace, key.name)
}

/// Whether one of the names, each `NAMESPACE/NAME` or `NAMESPACE/*`, selects an object.
pub fn is_ignored(names: &[String], key: &ObjectKey) -> bool {
    let mut names = names.iter().filter_map(|name| name.split_once('/'));
    names.any(|(namespace, name)| key.namespace == namespace && (name == "*" || key.name == name))
}

impl Plan {
    /// The names in the setting `ignore`.
    #[doc(hidden)]
    pub fn ignored_names(&self) -> Vec<String> {
        let list = self.cluster.settings.get(IGNORE_SETTING).map_or("", String::as_str);
        list.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
    }

    /// Every name that selects an object of the dump or the manifests, or the controller of one.
    #[doc(hidden)]
    pub fn ignorable_names(&self) -> OrderedSet<String> {
        let dumped = self.cluster.snapshot.iter().flat_map(|dump| &dump.objects);
        let later = self.steps.iter().flat_map(|step| &step.objects);
        let mut names = OrderedSet::new();
        for meta in dumped.chain(&self.objects).chain(later).map(Object::meta) {
            let owner = meta.controller().map(|owner| owner.name.as_str());
            for name in [meta.name.as_str(), "*"].into_iter().chain(owner) {
                names.insert(format!("{}/{name}", meta.namespace));
            }
        }
        names
    }

    /// Removes the generated expectations about ignored objects, so that no report counts them as held.
    pub(crate) fn remove_ignored_expectations(&mut self) {
        let names = self.ignored_names();
        if self.expects_health && !names.is_empty() {
            self.expect.retain(|expected| {
                subject_of(&expected.value).is_none_or(|(_, key)| !is_ignored(&names, &key))
            });
        }
    }
}
