//! Finds the subjects that an argument of `prova explain` names.

use crate::api::{Kind, Object, ObjectKey, Pod};
use crate::kernel::StableSort as _;
use crate::runner::Run;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::scalar_types::ObjectRef;
use crate::simulation_texts::Lang;

use super::Subject;
use super::explainer::Explainer;

/// The maximum number of objects that are diagnosed to choose among those that match a prefix.
const MAX_RANKED_OBJECTS: usize = 500;

/// The name of a subject as a user wrote it, such as `pod/web`, `prometheus/ana` or `etcd`.
#[derive(Clone, Copy, Debug)]
pub struct SubjectName<'a>(pub &'a str);

impl<'a> SubjectName<'a> {
    /// The name, and the namespace that follows it, as in `deployment/web -n shop`.
    fn split_namespace(self) -> (&'a str, Option<&'a str>) {
        self.0
            .split_once(" -n ")
            .map_or((self.0, None), |(name, namespace)| (name, Some(namespace)))
    }

    /// The kind, namespace and name or prefix. The kind defaults to Pod.
    pub fn object(self, run: &Run) -> Option<ObjectRef> {
        let (text, namespace) = self.split_namespace();
        let text = text.trim_end_matches(['*', '…', '.']);
        let (kind, rest) = text.split_once('/').unwrap_or(("pod", text));
        let rest = match namespace {
            Some(namespace) if !rest.contains('/') => format!("{namespace}/{rest}"),
            Some(_) | None => rest.to_owned(),
        };
        format!("{kind}/{rest}").parse().ok().or_else(|| {
            let (kind, pod) =
                (custom_kind(run, kind)?, format!("pod/{rest}").parse::<ObjectRef>().ok()?);
            let namespace = if kind.is_namespaced() { pod.namespace } else { String::new() };
            Some(ObjectRef { kind, namespace, name: pod.name })
        })
    }

    /// Returns the matching subjects, most likely first. A name without a kind is matched against pod names
    /// and their prefixes first, then against components, clients and objects of other kinds.
    pub fn find(self, run: &Run) -> Vec<Subject> {
        let Some(explainer) = Explainer::new(run, Lang::En) else { return Vec::new() };
        let objects = self.object(run).map(|target| {
            let keys = explainer.matching_objects(&target).into_iter();
            keys.map(|key| Subject::Object(target.kind, key)).collect::<Vec<_>>()
        });
        let matches = objects.unwrap_or_default();
        if !matches.is_empty() || self.0.contains('/') {
            return matches;
        }
        let (name, namespace) = self.split_namespace();
        let is_named = |object: &&Object| {
            let meta = object.meta();
            let is_in_scope = namespace.is_none_or(|namespace| meta.namespace == namespace);
            meta.name == name && (is_in_scope || meta.namespace.is_empty())
        };
        let other = || {
            let object = explainer.model.everything().find(is_named)?;
            Some(Subject::Object(object.kind(), object.key()))
        };
        Subject::named(run, name).or_else(other).into_iter().collect()
    }

    /// The objects to suggest if nothing matches.
    pub fn similar(self, run: &Run) -> Vec<String> {
        let Some((target, observation)) = self.object(run).zip(run.seen()) else {
            return Vec::new();
        };
        let keys: Vec<&ObjectKey> = observation.model.keys(target.kind).collect();
        // If another namespace has an object with the same name, that object is the best suggestion.
        let mut similar: Vec<_> = keys.iter().filter(|key| key.name == target.name).collect();
        if similar.is_empty() {
            let names = find_similar_words(&target.name, keys.iter().map(|key| key.name.as_str()));
            let find_key = |name: &String| keys.iter().find(|key| key.name == *name);
            similar = names.iter().filter_map(find_key).collect();
        }
        if similar.is_empty() {
            similar = keys.iter().take(5).collect();
        }
        let format_ref = |key: &&ObjectKey| {
            let (namespace, name) = (key.namespace.to_string(), key.name.to_string());
            let text = ObjectRef { kind: target.kind, namespace, name }.to_string();
            // With `-n`, a name without its namespace would not lead to `default`.
            if key.namespace == "default" && self.split_namespace().1.is_some() {
                return text.replacen('/', "/default/", 1);
            }
            text
        };
        similar.into_iter().map(format_ref).collect()
    }
}

/// Finds the kind that a CustomResourceDefinition defines under this name, plural or short name. As in
/// kubectl, the API group may follow after a dot.
fn custom_kind(run: &Run, text: &str) -> Option<Kind> {
    let (model, text) = (&run.seen()?.model, text.to_lowercase());
    let (word, group) = text.split_once('.').unwrap_or((&text, ""));
    let kinds = model.all(Kind::CustomResourceDefinition).filter_map(|object| {
        let Object::Stored(stored) = object else { return None };
        let short = stored.at("/spec/names/shortNames").and_then(|names| names.as_array());
        let is_short = short.is_some_and(|names| names.iter().any(|name| name == word));
        Some(stored.definition()?.served().into_iter().filter(move |kind| {
            (is_short || kind.name().eq_ignore_ascii_case(word) || kind.plural() == word)
                && (group.is_empty() || kind.group() == group)
        }))
    });
    kinds.flatten().min_by_key(|kind| model.count(*kind) == 0)
}

impl Explainer<'_> {
    /// Finds the object with this name, even if it was deleted, or else all objects with this name prefix.
    fn matching_objects(&self, target: &ObjectRef) -> Vec<ObjectKey> {
        let kind = target.kind;
        let exact = ObjectKey::new(target.namespace.as_str(), target.name.as_str());
        if self.model.get(kind, &exact).is_some()
            || self.observation.facts.newest(kind, &exact).is_some()
        {
            return vec![exact];
        }
        // List objects with problems first and restarted objects next, since the user most likely wants those
        // explained.
        let urgency = |(index, object): (usize, &Object)| {
            let finding =
                (index < MAX_RANKED_OBJECTS).then(|| self.object_problem(kind, &object.key()));
            let pod = object.as_kind::<Pod>();
            let restarts = pod.map(|pod| {
                pod.status.container_statuses.iter().map(|status| status.restart_count).max()
            });
            let is_unready = pod.is_some_and(|pod| !pod.is_ready());
            let level = finding.flatten().map(|finding| finding.level);
            (std::cmp::Reverse((level, is_unready, restarts)), object.key())
        };
        let objects = self.model.objects_with_name_prefix(kind, (&target.namespace, &target.name));
        let mut keys: Vec<_> = objects.enumerate().map(urgency).collect();
        keys.stable_sort();
        // Include an object that does not exist if the API server rejected its creation.
        if keys.is_empty() && self.refused_command(kind, &exact).is_some() {
            return vec![exact];
        }
        keys.into_iter().map(|(_, key)| key).collect()
    }
}
