//! The inputs of a container's program: its environment, and its command with `$(NAME)` expanded.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeEnvironmentVariables`,
//! pkg/fieldpath/fieldpath.go `ExtractFieldPathAsString`,
//! third_party/forked/golang/expansion/expand.go.

use crate::Catalog;
use crate::api::pod_env::REDACTED_VALUE;
use crate::api::{Container, ObjectMeta, PodSpec, Str};
use crate::kernel::OrderedMap;

use super::command_duration_models::Argument;
use super::expansion::TEXT_MAX;
use super::service_env_conflicts;
use super::service_env_vars::{self, Links};

/// A longer name of a machine is cut \[letters\].
const HOST_NAME_MAX: usize = 63;

/// The environment of a container, as far as its manifest tells it; none for a value that it does
/// not tell.
#[derive(Clone, Debug, Default)]
pub(super) struct Environment {
    pub(super) variables: OrderedMap<String, Argument>,
    /// Whole ConfigMaps or Secrets bring others.
    pub(super) has_more: bool,
    /// The variables of Services are among them, as far as the command or the program reads them.
    pub(super) has_links: bool,
}

impl Environment {
    pub(super) fn of(
        catalog: &Catalog,
        container: &Container,
        (meta, spec): (&ObjectMeta, &PodSpec),
        links: Option<Links<'_>>,
    ) -> Self {
        let has_more = !container.env_from.is_empty();
        let has_links = links.is_some();
        let mut all = Environment { variables: OrderedMap::new(), has_more, has_links };
        // `env` in the manifest overrides them.
        if let Some(links) = links {
            let names = service_env_vars::named(container)
                .chain(service_env_conflicts::variables(catalog.program(&container.image)));
            let found = names
                .filter_map(|own| Some((own.to_owned(), service_env_vars::value(links, own)?)));
            all.variables = found.map(|(name, value)| (name, Some(value))).collect();
        }
        for variable in &container.env {
            let value = match &variable.value_from {
                None if variable.value == REDACTED_VALUE => None,
                None => all.put_in(&variable.value, false),
                Some(from) => {
                    let field = from.field_ref.as_ref().map(|own| own.field_path.as_str());
                    field.and_then(|field| field_of(field, meta, spec))
                }
            };
            all.variables.insert(variable.name.to_string(), value);
        }
        all
    }

    /// The words of a command as the program gets them.
    pub(super) fn command(&self, words: &[Str]) -> Vec<Argument> {
        // A script sees a variable where a value is not known.
        words.iter().map(|word| self.put_in(word, word.contains([' ', '\n']))).collect()
    }

    /// A text with the values of `$(NAME)`; `$$` stands for a dollar, and a name that nobody knows
    /// stays as it is.
    fn put_in(&self, text: &str, is_script: bool) -> Argument {
        let mut rest = text;
        let mut whole = String::new();
        while let Some(place) = rest.find('$') {
            whole.push_str(&rest[..place]);
            rest = &rest[place + 1..];
            if let Some(after) = rest.strip_prefix('$') {
                whole.push('$');
                rest = after;
                continue;
            }
            // A name ends before the next dollar, or each of many `$(` would search the whole text.
            let name = rest.strip_prefix('(').and_then(|own| {
                let (name, after) = own.split_at(own.find([')', '$'])?);
                Some((name, after.strip_prefix(')')?))
            });
            let Some((name, after)) = name.filter(|(name, _)| self.has(name)) else {
                whole.push('$');
                continue;
            };
            match self.variables.get(name).cloned().flatten() {
                Some(value) => whole.push_str(&value),
                None if is_script => whole.push_str(&format!("${{{name}}}")),
                None => return None,
            }
            rest = after;
            if whole.len() > TEXT_MAX {
                return None;
            }
        }
        whole.push_str(rest);
        Some(whole)
    }

    fn has(&self, name: &str) -> bool {
        let is_usual = |letter: char| letter.is_ascii_uppercase() || "_0123456789".contains(letter);
        let may_come = self.has_more && !name.is_empty() && name.chars().all(is_usual);
        self.variables.contains_key(name) || may_come
    }
}

/// The name of a pod's machine as its programs see it, if it is known.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `GeneratePodHostNameAndDomain`.
pub(super) fn host_name(meta: &ObjectMeta, spec: &PodSpec) -> Option<String> {
    let own = spec.rest.get("hostname").and_then(|own| own.as_str());
    let whole: &str = own.unwrap_or(&meta.name);
    // A name that is cut must not end in `-` or `.`: `truncatePodHostnameIfNeeded`.
    let name = match whole.char_indices().nth(HOST_NAME_MAX) {
        Some((end, _)) => whole.split_at(end).0.trim_end_matches(['-', '.']).to_owned(),
        None => whole.to_owned(),
    };
    (!spec.host_network && !name.is_empty()).then_some(name)
}

/// A field of the pod as its programs read it; none when it is not known here, as an address, or
/// anything but the namespace of a pod that has no name yet.
fn field_of(path: &str, meta: &ObjectMeta, spec: &PodSpec) -> Argument {
    if meta.name.is_empty() && path != "metadata.namespace" {
        return None;
    }
    let subscript = |map: &str| path.strip_prefix(map)?.strip_prefix("['")?.strip_suffix("']");
    if let Some(name) = subscript("metadata.labels") {
        return Some(meta.labels.get(name).map(ToString::to_string).unwrap_or_default());
    }
    if let Some(name) = subscript("metadata.annotations") {
        return Some(meta.annotations.get(name).map(ToString::to_string).unwrap_or_default());
    }
    let value = match path {
        "metadata.name" => meta.name.to_string(),
        "metadata.namespace" => meta.namespace.to_string(),
        "metadata.uid" => meta.uid.to_string(),
        "spec.nodeName" => spec.node_name.to_string(),
        _ => return None,
    };
    Some(value).filter(|value| !value.is_empty())
}
