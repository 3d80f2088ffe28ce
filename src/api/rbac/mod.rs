//! Role-based access control: policy rules, bindings and authorization decisions.
//!
//! Roles and bindings are stored as they were written; here they are read. The API server asks before
//! each call, and so does whoever wants to know beforehand (`kubectl auth can-i`).
//!
//! | file | what lives there |
//! |---|---|
//! | `mod` | policy rules: matching and coverage |
//! | `authorizer` | authorization over all roles and bindings |
//! | `bindings` | the subjects and the role of a binding |
//! | `bootstrap_policy` | the bootstrap roles and bindings |
//!
//! Source: kubernetes/kubernetes:pkg/apis/rbac/v1/evaluation_helpers.go;
//! kubernetes/component-helpers:auth/rbac/validation/policy_comparator.go.

mod authorizer;
mod bindings;
mod bootstrap_policy;

use serde::{Deserialize, Serialize};

use super::Str;

pub use authorizer::Policy;
pub use bindings::{Binding, Caller};
pub use bootstrap_policy::{is_controller, is_usual, of_kubeadm, usual};

/// What everything is called in a rule.
const ALL: &str = "*";

/// One rule of a role: these verbs on these things.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PolicyRule {
    /// `get`, `list`, `create` …, or `*`.
    pub verbs: Vec<Str>,
    /// Groups of the API; empty text means the core group.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub api_groups: Vec<Str>,
    /// `pods`, `pods/log`, `*/scale`, or `*`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resources: Vec<Str>,
    /// Only objects of these names; none means all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resource_names: Vec<Str>,
    /// Paths that are no objects: `/healthz`, `/metrics`, `/api/*`.
    #[serde(rename = "nonResourceURLs", skip_serializing_if = "Vec::is_empty")]
    pub non_resource_urls: Vec<Str>,
}

/// What somebody wants to do something with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target<'a> {
    /// Objects.
    Resource {
        /// The group of the API; empty for the core group.
        group: &'a str,
        /// `pods`.
        resource: &'a str,
        /// `log`, `status`, `scale` …; empty for the object itself.
        subresource: &'a str,
        /// Which one; empty for many.
        name: &'a str,
    },
    /// A path that is no object.
    Url(&'a str),
}

fn has(words: &[Str], word: &str) -> bool {
    words.iter().any(|own| own == word)
}

fn has_all(words: &[Str], wanted: &[Str]) -> bool {
    wanted.iter().all(|word| has(words, word))
}

/// Whether a path of a rule means another: a star at the end stands for everything that follows.
#[must_use]
pub fn url_covers(rule: &str, asked: &str) -> bool {
    rule == asked || rule.ends_with('*') && asked.starts_with(rule.trim_end_matches('*'))
}

impl PolicyRule {
    /// Whether it allows `verb` on `target`.
    #[must_use]
    pub fn allows(&self, verb: &str, target: Target<'_>) -> bool {
        let verbs = has(&self.verbs, ALL) || has(&self.verbs, verb);
        verbs
            && match target {
                Target::Url(path) => {
                    self.non_resource_urls.iter().any(|rule| url_covers(rule, path))
                }
                Target::Resource { group, resource, subresource, name } => {
                    (has(&self.api_groups, ALL) || has(&self.api_groups, group))
                        && self.means(resource, subresource)
                        && (self.resource_names.is_empty() || has(&self.resource_names, name))
                }
            }
    }

    fn means(&self, resource: &str, subresource: &str) -> bool {
        self.resources.iter().any(|own| match own.split_once('/') {
            _ if own == ALL => true,
            Some((of, part)) => part == subresource && (of == ALL || of == resource),
            None => subresource.is_empty() && own == resource,
        })
    }

    /// The same as rules of one verb and one thing each.
    fn parts(&self) -> Vec<PolicyRule> {
        let one = |word: &Str| vec![word.clone()];
        let mut parts = Vec::new();
        for group in &self.api_groups {
            for resource in &self.resources {
                for verb in &self.verbs {
                    let part = PolicyRule {
                        verbs: one(verb),
                        api_groups: one(group),
                        resources: one(resource),
                        ..PolicyRule::default()
                    };
                    let named = |name| PolicyRule { resource_names: one(name), ..part.clone() };
                    parts.extend(self.resource_names.iter().map(named));
                    if self.resource_names.is_empty() {
                        parts.push(part);
                    }
                }
            }
        }
        for url in &self.non_resource_urls {
            let part = |verb| PolicyRule {
                verbs: one(verb),
                non_resource_urls: one(url),
                ..PolicyRule::default()
            };
            parts.extend(self.verbs.iter().map(part));
        }
        parts
    }

    /// Whether it allows all that `part` does, which has one verb and one thing.
    fn covers(&self, part: &PolicyRule) -> bool {
        let is_sub = |path: &Str| {
            path.split_once('/')
                .is_some_and(|(_, part)| has(&self.resources, &format!("{ALL}/{part}")))
        };
        let resources = has(&self.resources, ALL)
            || part.resources.iter().all(|path| has(&self.resources, path) || is_sub(path));
        let names = self.resource_names.is_empty()
            || !part.resource_names.is_empty()
                && has_all(&self.resource_names, &part.resource_names);
        let urls = |path: &Str| self.non_resource_urls.iter().any(|rule| url_covers(rule, path));
        (has(&self.verbs, ALL) || has_all(&self.verbs, &part.verbs))
            && (has(&self.api_groups, ALL) || has_all(&self.api_groups, &part.api_groups))
            && resources
            && names
            && part.non_resource_urls.iter().all(urls)
    }
}

impl std::fmt::Display for PolicyRule {
    /// `{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}`, as the API server writes it.
    /// Source: kubernetes/kubernetes:pkg/apis/rbac/v1/evaluation_helpers.go `CompactString`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let parts = [
            ("APIGroups", &self.api_groups),
            ("Resources", &self.resources),
            ("NonResourceURLs", &self.non_resource_urls),
            ("ResourceNames", &self.resource_names),
            ("Verbs", &self.verbs),
        ];
        let there = parts.into_iter().filter(|(_, words)| !words.is_empty());
        let text = there.map(|(name, words)| {
            let words: Vec<String> = words.iter().map(|word| format!("{word:?}")).collect();
            format!("{name}:[{}]", words.join(" "))
        });
        write!(f, "{{{}}}", text.collect::<Vec<_>>().join(", "))
    }
}

/// What `granted` allows and `owned` does not, in rules of one verb and one thing each. Who grants more
/// than he has is refused.
#[must_use]
pub fn uncovered(owned: &[PolicyRule], granted: &[PolicyRule]) -> Vec<PolicyRule> {
    let parts = granted.iter().flat_map(PolicyRule::parts);
    parts.filter(|part| !owned.iter().any(|rule| rule.covers(part))).collect()
}
