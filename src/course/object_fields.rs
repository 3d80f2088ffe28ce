//! Objects as lists of the fields that a person decides, and the patterns that select among them.

use serde_json::Value;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::OrderedMap;

/// Kinds that only the control plane writes.
const GENERATED: [&str; 3] = ["Event", "Lease", "Endpoints"];
/// Kinds that a controller writes, where they have an owner.
const OWNED: [&str; 5] = ["Pod", "ReplicaSet", "Job", "ControllerRevision", "EndpointSlice"];
/// Fields that the API server, a controller or kubectl keeps for itself.
const BOOKKEEPING: [&str; 12] = [
    "status",
    "metadata.uid",
    "metadata.resourceVersion",
    "metadata.generation",
    "metadata.creationTimestamp",
    "metadata.managedFields",
    "metadata.annotations['deployment.kubernetes.io/revision']",
    "metadata.annotations['deprecated.daemonset.template.generation']",
    "metadata.annotations['kubectl.kubernetes.io/last-applied-configuration']",
    "metadata.annotations['kubernetes.io/change-cause']",
    "spec.template.metadata.annotations['kubectl.kubernetes.io/restartedAt']",
    "spec.clusterIPs",
];

/// The keys and list indexes that lead to a field.
pub(super) type Path = Vec<String>;

/// An object and its fields.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Fields {
    pub(super) kind: Kind,
    pub(super) key: ObjectKey,
    pub(super) values: OrderedMap<Path, Value>,
}

/// The objects that people write. Of two with one name the later counts.
pub(super) fn of_all<'o>(objects: impl Iterator<Item = &'o Object>) -> Vec<Fields> {
    let is_written = |object: &&Object| {
        let (kind, is_owned) = (object.kind().name(), !object.meta().owner_references.is_empty());
        !(GENERATED.contains(&kind) || is_owned && OWNED.contains(&kind))
    };
    let mut all = OrderedMap::new();
    for object in objects.filter(is_written) {
        all.insert((object.kind(), object.key()), Fields::of(object));
    }
    all.into_values().collect()
}

impl Fields {
    pub(super) fn of(object: &Object) -> Fields {
        let ignored: Vec<Path> = BOOKKEEPING.into_iter().map(path).collect();
        let (mut values, mut open) = (OrderedMap::new(), vec![(Path::new(), object.to_json())]);
        while let Some((at, value)) = open.pop() {
            // A Service that is made anew gets another address.
            let is_address = at == ["spec", "clusterIP"] && value != "None";
            let is_empty_map = at.last().is_some_and(|it| it == "annotations" || it == "labels");
            if ignored.contains(&at) || is_address {
                continue;
            }
            let below = |step: String| [at.as_slice(), &[step]].concat();
            match value {
                Value::Object(map) if !map.is_empty() || is_empty_map => {
                    open.extend(map.into_iter().map(|(key, value)| (below(key), value)));
                }
                Value::Array(list) => {
                    open.extend(
                        list.into_iter().enumerate().map(|(n, it)| (below(n.to_string()), it)),
                    );
                }
                Value::Null => {}
                Value::Object(_) | Value::Bool(_) | Value::Number(_) | Value::String(_) => {
                    values.insert(at, value);
                }
            }
        }
        Fields { kind: object.kind(), key: object.key(), values }
    }

    /// `deployment/web`, `role/shop/reader`.
    pub(super) fn name(&self) -> String {
        crate::narration::fact_sentence::object(self.kind, &self.key)
    }

    /// Whether a pattern selects it: `*`, `deployment/web`, `role/shop/*`, or `role/*` in any namespace.
    pub(super) fn is(&self, pattern: &str) -> bool {
        let fits = |pattern: &str, name: &str| {
            pattern.strip_suffix('*').map_or(pattern == name, |lead| name.starts_with(lead))
        };
        let (kind, rest) = pattern.split_once('/').unwrap_or((pattern, "*"));
        let usual = if rest == "*" || !self.kind.is_namespaced() { "*" } else { "default" };
        let (namespace, name) = rest.split_once('/').unwrap_or((usual, rest));
        let is_kind = kind == "*"
            || kind.eq_ignore_ascii_case(self.kind.name())
            || kind.parse::<Kind>().is_ok_and(|kind| kind == self.kind);
        is_kind && fits(namespace, &self.key.namespace) && fits(name, &self.key.name)
    }

    /// Whether a field lies at or below a written path. `pod` leads to the pod's spec in any workload.
    pub(super) fn is_under(&self, field: &Path, written: &str) -> bool {
        let mut wanted = path(written);
        if wanted.first().is_some_and(|first| first == "pod") {
            let spec = match self.kind.name() {
                "Pod" => "spec",
                "CronJob" => "spec.jobTemplate.spec.template.spec",
                _ => "spec.template.spec",
            };
            wanted.splice(..1, path(spec));
        }
        wanted.len() <= field.len() && wanted.iter().zip(field).all(|(a, b)| a == "*" || a == b)
    }
}

/// The steps of `a.b[0].c['d.e/f']`.
fn path(text: &str) -> Path {
    let mut steps = Path::new();
    for (number, part) in text.split(['[', ']']).enumerate() {
        if number % 2 == 1 {
            steps.push(part.trim_matches(['\'', '"']).to_owned());
        } else {
            steps.extend(part.split('.').filter(|step| !step.is_empty()).map(str::to_owned));
        }
    }
    steps
}

/// A path as people write it.
pub(super) fn shown(path: &Path) -> String {
    let is_bracketed = |step: &str| step.contains('.') || step.parse::<usize>().is_ok();
    let step =
        |step: &String| if is_bracketed(step) { format!("[{step}]") } else { format!(".{step}") };
    path.iter().map(step).collect::<String>().trim_start_matches('.').to_owned()
}
