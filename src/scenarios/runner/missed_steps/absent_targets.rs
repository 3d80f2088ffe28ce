//! Distinguishes a command's target that was deleted from a target that never existed. kubectl gives the same
//! response for both.

use crate::api::label_selector_parser::Selector;
use crate::api::{Kind, Object};
use crate::observe::Observation;
use crate::run::Run;

use super::commands::FLAGS_WITH_VALUE;
use super::unused_names::{all_objects, changed_object};

/// What `wait --for=delete` waits for.
pub(super) struct DeletionTarget {
    resource: String,
    name: Option<String>,
    selector: Option<Selector>,
    /// `None` means all namespaces.
    namespace: Option<String>,
}

impl DeletionTarget {
    /// Whether an object of any kind has the target's name, labels and namespace.
    pub(super) fn matches(&self, object: &Object) -> bool {
        let meta = object.meta();
        self.name.as_deref().is_none_or(|name| meta.name.as_str() == name)
            && self.selector.as_ref().is_none_or(|selector| selector.matches(&meta.labels))
            && (meta.namespace.is_empty()
                || self.namespace.as_deref().is_none_or(|name| meta.namespace.as_str() == name))
    }
}

/// The words of a kubectl command line.
pub(super) struct Arguments(Vec<String>);

impl Arguments {
    pub(super) fn parse(line: &str) -> Arguments {
        let words = prova_kubectl::split_shell_words(line).unwrap_or_default();
        // Splitting removes the program name. Add it back, because `targets` reads the word before each
        // argument.
        Arguments(std::iter::once("kubectl".to_owned()).chain(words).collect())
    }

    fn value(&self, flags: &[&str]) -> Option<&str> {
        self.0.iter().enumerate().find_map(|(index, word)| {
            let rest = flags.iter().find_map(|flag| word.strip_prefix(*flag))?;
            if rest.is_empty() {
                return self.0.get(index + 1).map(String::as_str);
            }
            Some(rest.trim_start_matches('='))
        })
    }

    /// Returns the resource types and names that follow the verb, which is `verb_words` words long. The name
    /// is `None` if the command gives only a resource type.
    fn targets(&self, verb_words: usize) -> Vec<(&str, Option<&str>)> {
        let plain = self.0.windows(2).filter(|pair| {
            !pair[1].starts_with('-') && !FLAGS_WITH_VALUE.contains(&pair[0].as_str())
        });
        let words: Vec<&str> = plain.map(|pair| pair[1].as_str()).skip(verb_words).collect();
        let mut targets = Vec::new();
        for (index, word) in words.iter().copied().enumerate() {
            if let Some((resource, name)) = word.split_once('/') {
                targets.push((resource, Some(name)));
            } else if index > 0 || words.len() == 1 {
                targets.push((words[0], (index > 0).then_some(word)));
            }
        }
        targets
    }

    /// The targets of `wait --for=delete`. Any other command has none.
    pub(super) fn deletion_targets(&self) -> Vec<DeletionTarget> {
        if !self.value(&["--for"]).is_some_and(|value| value.eq_ignore_ascii_case("delete")) {
            return Vec::new();
        }
        let is_in_all_namespaces =
            self.0.iter().any(|word| word == "-A" || word.starts_with("--all-namespaces"));
        let namespace = self.value(&["-n", "--namespace"]).unwrap_or("default");
        let targets = self.targets(1).into_iter().map(|(resource, name)| DeletionTarget {
            resource: resource.to_owned(),
            name: name.map(str::to_owned),
            selector: self.value(&["-l", "--selector"]).and_then(|text| text.parse().ok()),
            namespace: (!is_in_all_namespaces).then(|| namespace.to_owned()),
        });
        targets.collect()
    }

    /// Whether `wait --for=delete` has a name or selector that matched nothing in the whole run.
    pub(super) fn awaits_unknown_deletion(&self, run: &Run, observation: &Observation) -> bool {
        if run.is_large() {
            return false;
        }
        let objects = || {
            let retained = run.replays.retained_matches.facts().filter_map(changed_object);
            all_objects(run.plan(), observation).chain(retained)
        };
        self.deletion_targets().iter().any(|target| {
            let resource = target.resource.as_str();
            // Simplified: other spellings of a type, and custom resources, are matched by name alone.
            let kind = objects().map(Object::kind).find(|kind| {
                let facts = kind.facts();
                facts.plural.trim_end_matches('s') == resource.trim_end_matches('s')
                    || facts.short.contains(&resource)
            });
            !objects().any(|object| {
                kind.is_none_or(|kind| object.kind() == kind) && target.matches(object)
            })
        })
    }

    /// Whether `rollout undo` names a revision that its workload never reached, as opposed to a pruned one.
    pub(super) fn names_unknown_revision(&self, run: &Run, observation: &Observation) -> bool {
        let wanted = self.value(&["--to-revision"]).and_then(|text| text.parse::<i64>().ok());
        let targets = self.targets(2);
        let mut history = all_objects(run.plan(), observation).filter(|object| {
            let owner = object.meta().name.as_str().rsplit_once('-').map(|(owner, _)| owner);
            matches!(object.kind(), Kind::ReplicaSet | Kind::ControllerRevision)
                && targets.iter().any(|(_, name)| name.is_none() || *name == owner)
        });
        !history.any(|object| revision_of(object) >= wanted)
    }
}

fn revision_of(object: &Object) -> Option<i64> {
    let json = object.to_json();
    let annotation = &json["metadata"]["annotations"]["deployment.kubernetes.io/revision"];
    json["revision"].as_i64().or_else(|| annotation.as_str()?.parse().ok())
}
