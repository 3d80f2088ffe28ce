//! The inputs of a container's program: its environment, and its command with `$(NAME)` expanded.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeEnvironmentVariables`,
//! pkg/fieldpath/fieldpath.go `ExtractFieldPathAsString`,
//! third_party/forked/golang/expansion/expand.go.

use std::borrow::Cow;

use crate::Catalog;
use crate::api::omitted_values::OMITTED_VALUE;
use crate::api::{Container, ObjectMeta, PodSpec, Str};
use crate::kernel::OrderedMap;

use super::command_duration_models::Argument;
use super::failures::service_env_conflicts;
use super::service_env_vars::{self, ServiceLinks};

/// The maximum size of an environment variable's value. A longer value is treated as unknown, so that the
/// expansion of variable references cannot use unbounded memory.
const MAX_VALUE_BYTES: usize = 64 << 10;
/// Longer hostnames are truncated.
const MAX_HOSTNAME_LEN: usize = 63;

/// A container's environment according to its manifest. Unknown values are `None`.
#[derive(Clone, Debug, Default)]
pub(super) struct Environment {
    pub(super) variables: OrderedMap<String, Argument>,
    /// Whether `envFrom` may add further variables.
    pub(super) has_more: bool,
}

impl Environment {
    pub(super) fn for_container(
        catalog: &Catalog,
        container: &Container,
        (meta, spec): (&ObjectMeta, &PodSpec),
        links: Option<ServiceLinks<'_>>,
    ) -> Self {
        let has_more = !container.env_from.is_empty();
        let mut env = Environment { variables: OrderedMap::new(), has_more };
        // `env` in the manifest overrides Service links.
        if let Some(links) = links {
            let names = service_env_vars::referenced_variables(container).chain(
                service_env_conflicts::conflicting_variables(catalog.program(&container.image)),
            );
            let found = names.filter_map(|name| {
                Some((name.to_owned(), service_env_vars::lookup_variable(links, name)?))
            });
            env.variables = found.map(|(name, value)| (name, Some(value))).collect();
        }
        for variable in &container.env {
            let value = match &variable.value_from {
                None if variable.value == OMITTED_VALUE => None,
                None => env.expand_references(&variable.value, false),
                Some(source) => {
                    let field =
                        source.field_ref.as_ref().map(|selector| selector.field_path.as_str());
                    field.and_then(|field| resolve_field_ref(field, meta, spec))
                }
            };
            env.variables.insert(variable.name.to_string(), value);
        }
        env
    }

    pub(super) fn expand_command(&self, words: &[Str]) -> Vec<Argument> {
        // In a script, an unknown value is replaced with a shell variable reference.
        words.iter().map(|word| self.expand_references(word, word.contains([' ', '\n']))).collect()
    }

    fn expand_references(&self, text: &str, is_script: bool) -> Argument {
        expand_references(text, &|name| {
            self.may_define(name).then(|| {
                let value = self.variables.get(name).cloned().flatten();
                value.or_else(|| is_script.then(|| format!("${{{name}}}")))
            })
        })
    }

    fn may_define(&self, name: &str) -> bool {
        let is_name_char = |ch: char| ch.is_ascii_uppercase() || "_0123456789".contains(ch);
        let may_be_imported = self.has_more && !name.is_empty() && name.chars().all(is_name_char);
        self.variables.contains_key(name) || may_be_imported
    }
}

/// Expands `$(NAME)` references. `$$` is a literal dollar sign. `lookup` returns `None` for an undefined name,
/// which is left unchanged, and `Some(None)` for an unknown value, which makes the result unknown.
pub fn expand_references(text: &str, lookup: &dyn Fn(&str) -> Option<Argument>) -> Argument {
    let mut rest = text;
    let mut expanded = String::new();
    while let Some(index) = rest.find('$') {
        expanded.push_str(&rest[..index]);
        rest = &rest[index + 1..];
        if let Some(after) = rest.strip_prefix('$') {
            expanded.push('$');
            rest = after;
            continue;
        }
        // Stop at the next `$`, to avoid quadratic time on repeated `$(`.
        let reference = rest.strip_prefix('(').and_then(|inner| {
            let (name, after) = inner.split_at(inner.find([')', '$'])?);
            Some((after.strip_prefix(')')?, lookup(name)?))
        });
        let Some((after, value)) = reference else {
            expanded.push('$');
            continue;
        };
        expanded.push_str(&value?);
        rest = after;
        if expanded.len() > MAX_VALUE_BYTES {
            return None;
        }
    }
    expanded.push_str(rest);
    Some(expanded)
}

/// The value that a container of `pod` gets for a variable of its `env`. Returns `None` if there is no such
/// variable, or if its value depends on something outside the pod's spec, such as a Service's variables.
pub fn variable_value<'c>(
    pod: &crate::api::Pod,
    container: &'c Container,
    name: &str,
) -> Option<Cow<'c, str>> {
    let variable = container.env.iter().rfind(|variable| variable.name == name)?;
    // This runs for every request of a client, and few values have a reference.
    if variable.value_from.is_none() && !variable.value.contains('$') {
        return Some(Cow::Borrowed(variable.value.as_str()));
    }
    let spec: &PodSpec = &pod.spec;
    let env =
        Environment::for_container(Catalog::built_in(), container, (&pod.metadata, spec), None);
    let value = env.variables.get(name)?.clone()?;
    let mut references = value.split("$(").skip(1);
    let needs_link = references.any(service_env_vars::may_be_service_variable);
    (!needs_link).then_some(Cow::Owned(value))
}

/// The pod's hostname, if known.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `GeneratePodHostNameAndDomain`.
pub(super) fn host_name(meta: &ObjectMeta, spec: &PodSpec) -> Option<String> {
    let hostname = spec.rest.get("hostname").and_then(|hostname| hostname.as_str());
    let full_name: &str = hostname.unwrap_or(&meta.name);
    // A truncated name must not end in `-` or `.`: `truncatePodHostnameIfNeeded`.
    let name = match full_name.char_indices().nth(MAX_HOSTNAME_LEN) {
        Some((end, _)) => full_name.split_at(end).0.trim_end_matches(['-', '.']).to_owned(),
        None => full_name.to_owned(),
    };
    (!spec.host_network && !name.is_empty()).then_some(name)
}

/// Resolves a downward API field. Returns `None` for unknown values: IP addresses, and all fields but the
/// namespace while the pod has no name.
fn resolve_field_ref(path: &str, meta: &ObjectMeta, spec: &PodSpec) -> Argument {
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
