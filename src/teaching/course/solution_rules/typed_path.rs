//! Resolves the path of a field to the Kubernetes types that it passes through.

use prova_apimachinery::schema::builtin_type_table::{BuiltinType, kinds};

use crate::api::Kind;

/// The types whose fields operators commonly copy into the `spec` of a custom resource.
static EMBEDDED_TYPES: [BuiltinType; 3] = [
    BuiltinType::Struct("apps.v1.DeploymentSpec"),
    BuiltinType::Struct("core.v1.PodSpec"),
    BuiltinType::Struct("core.v1.Container"),
];

/// The keys of a path without list indexes, each paired with the name of the type that declares the key.
#[derive(Debug)]
pub(super) struct TypedPath<'p>(Vec<(&'static str, &'p str)>);

impl<'p> TypedPath<'p> {
    pub(super) fn new(kind: Kind, path: &'p [String]) -> Self {
        let row = kinds()
            .iter()
            .find(|row| row.kind == kind.name() && row.api_version == kind.api_version());
        let (mut shape, keys) = match (row, path) {
            (None, [spec, field, ..]) if spec == "spec" => {
                (EMBEDDED_TYPES.iter().find(|shape| shape.child_type(field).is_some()), &path[1..])
            }
            _ => (row.map(|row| &row.shape), path),
        };
        let mut fields = Vec::new();
        for key in keys {
            let Some(parent) = shape else { break };
            shape = if let BuiltinType::List(item) = parent {
                Some(&**item)
            } else {
                fields.push((parent.name(), key.as_str()));
                parent.child_type(key)
            };
        }
        TypedPath(fields)
    }

    /// Whether the field is at or below one of the space-separated `names`, such as `Probe.httpGet.host`.
    pub(super) fn is_within(&self, names: &str) -> bool {
        self.remainders(names).next().is_some()
    }

    /// Whether the field is exactly one of `names`.
    pub(super) fn is(&self, names: &str) -> bool {
        self.remainders(names).any(|count| count == 0)
    }

    /// For each match of a name, the number of keys that follow it.
    fn remainders(&self, names: &str) -> impl Iterator<Item = usize> {
        names.split_whitespace().flat_map(move |name| {
            (0..self.0.len()).filter_map(move |start| {
                let (mut words, mut keys) = (name.split('.'), self.0[start..].iter());
                let is_match = words.next() == Some(self.0[start].0)
                    && words.all(|word| keys.next().is_some_and(|(_, key)| *key == word));
                is_match.then_some(keys.len())
            })
        })
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::solution_rules::object_fields::parse_path;

    /// Fails unless each name is a type of a built-in kind, followed by a chain of its fields.
    pub(crate) fn assert_known(names: &str) {
        let mut types: Vec<&'static BuiltinType> = kinds().iter().map(|row| &row.shape).collect();
        let item = |mut shape: &'static BuiltinType| {
            while let BuiltinType::List(inner) = shape {
                shape = inner;
            }
            shape
        };
        let (mut seen, mut next) = (crate::kernel::OrderedSet::new(), 0);
        while let Some(shape) = types.get(next).copied() {
            next += 1;
            if let (BuiltinType::Struct(name), Some(definition)) = (shape, shape.as_struct())
                && seen.insert(*name)
            {
                types.extend(definition.fields.iter().map(|field| item(&field.shape)));
            }
        }
        for name in names.split_whitespace() {
            let resolves = |shape: &&'static BuiltinType| {
                let mut words = name.split('.');
                words.next() == Some(shape.name())
                    && words
                        .try_fold(*shape, |shape, key| shape.child_type(key).map(item))
                        .is_some()
            };
            assert!(types.iter().any(resolves), "{name}");
        }
    }

    #[test]
    fn a_key_counts_only_in_its_own_type() {
        let is_image = |kind, path| TypedPath::new(kind, &parse_path(path)).is("Container.image");
        assert!(is_image(Kind::CronJob, "spec.jobTemplate.spec.template.spec.containers[1].image"));
        assert!(is_image(Kind::in_version("example.com/v1", "Database"), "spec.image"));
        assert!(!is_image(Kind::ConfigMap, "data.image"));
        assert!(!is_image(Kind::Service, "spec.selector.image"));
    }
}
