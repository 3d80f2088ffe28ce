//! Finds the variables and the Ingress paths that worked before a repair and are lost after it.

use serde_json::Value;

use crate::api::ingress::{IngressRules, PathRule, PathType};
use crate::api::{Kind, Object, ObjectKey, Service};
use crate::images::commands::expand_references;
use crate::kernel::OrderedMap;
use crate::runner::{Run, is_bare_word};
use crate::simulation_texts::Key as _;

use super::safeguards::Weakening;
use super::{Comparison, Finding};
use crate::grader::grading_texts::GradingMessage;
use crate::solution_rules::object_fields::ObjectFields;
use crate::solution_rules::object_links::{Variable, find_named, serves, variables};
use crate::solution_rules::object_rules::find_same_object;

fn ingress_rules(object: &ObjectFields) -> Option<IngressRules> {
    let Object::Stored(stored) = &object.source else { return None };
    (object.kind == Kind::Ingress).then(|| IngressRules::of(stored))?
}

/// The reference to the variable in which the kubelet gives a pod the `HOST` or `PORT` of a Service.
fn service_link(service: &ObjectFields, part: &str) -> String {
    format!("$({}_SERVICE_{part})", service.key.name.to_uppercase().replace('-', "_"))
}

/// Expands the `$(NAME)` references in a variable. Returns `None` if one has a value that only a pod knows:
/// that of a field of the pod, or of a Service link.
fn expand<'o>(variable: &Variable<'o>, all: &[Variable<'o>]) -> Option<Variable<'o>> {
    let value_of = |variable: &Variable<'_>, values: &OrderedMap<&str, Option<String>>| {
        // The kubelet expands no value that comes from a ConfigMap or a Secret.
        if matches!(variable.source.kind, Kind::ConfigMap | Kind::Secret) {
            return Some(variable.text.clone());
        }
        expand_references(&variable.text, &|name| values.get(name).cloned())
    };
    // A variable refers only to those that are defined before it, which `all` lists after it.
    let mut values = OrderedMap::new();
    for earlier in all.iter().rev().take_while(|other| !std::ptr::eq(*other, variable)) {
        let value = value_of(earlier, &values).filter(|value| !value.is_empty());
        values.insert(earlier.name.as_str(), value);
    }
    let text = value_of(variable, &values)?;
    (!text.contains("_SERVICE_")).then(|| Variable {
        name: variable.name.clone(),
        text,
        source: variable.source,
    })
}

impl Comparison<'_> {
    /// The Service that a workload called through the variable `name`, if the run can no longer follow that address.
    fn abandoned_service(
        &self,
        workload: &ObjectFields,
        name: &str,
        run: &Run,
    ) -> Option<&ObjectFields> {
        let world = run.sim().world();
        let find = |objects, key: &ObjectKey| {
            find_named(objects, Kind::Service, &key.namespace, &key.name)
        };
        world.clients().iter().map(|traffic| traffic.client()).find_map(|client| {
            let callers = [&client.service].into_iter().chain(client.through.iter());
            callers.zip(client.through.iter()).find_map(|(caller, service)| {
                let address = world.client_address(&client.name, service)?;
                let is_abandoned = address.is_still_unfollowed
                    && address.unfollowed.as_ref()?.0 == name
                    && serves(find(self.after, caller)?, workload);
                find(self.before, service).filter(|_| is_abandoned)
            })
        })
    }

    /// Whether a new value still leads to the pods of `service`. If the run could not follow it (`is_abandoned`),
    /// it may yet be right as a Service link or an ExternalName alias.
    fn keeps_address(
        &self,
        [earlier, later]: [&Variable<'_>; 2],
        service: &ObjectFields,
        is_abandoned: bool,
    ) -> bool {
        let ([old_prefix, _, old_port, old_path], [prefix, host, port, path]) =
            (earlier.address_parts(), later.address_parts());
        let is_link = |text: &str, part: &str| {
            service.key.namespace == later.source.key.namespace
                && text == service_link(service, part)
        };
        let target = later.service(self.after).filter(|other| {
            other.key == service.key
                || self.after.iter().any(|pods| serves(service, pods) && serves(other, pods))
        });
        let offered = target.and_then(|target| target.source.as_kind::<Service>());
        let is_open = port == old_port
            || is_link(port, "PORT")
            || offered.is_some_and(|service| {
                service.spec.ports.iter().any(|open| port.parse() == Ok(open.port))
            });
        // The rest of a Secret's value may hold a password or a token.
        let is_secret = earlier.source.kind == Kind::Secret && !self.is_lenient;
        (target.is_some() || is_link(host, "HOST"))
            && (is_open || !is_abandoned && !is_secret)
            && (!is_secret || (prefix, path) == (old_prefix, old_path))
    }

    /// Reports an environment variable that is gone, that had its value from a Secret and has another now, or
    /// that held the address of a Service and no longer points to a Service for the same pods.
    pub(super) fn lost_variable(&self, old: &ObjectFields, run: &Run) -> Option<Finding> {
        let is_protected =
            old.source.template().is_some() && !self.allowances.allows_variables(old);
        let new = find_same_object(old, self.after).filter(|_| is_protected)?;
        let current = variables(new, self.after);
        variables(old, self.before).iter().find_map(|earlier| {
            let namesakes = || current.iter().filter(|later| later.name == earlier.name);
            let is_secret = earlier.source.kind == Kind::Secret;
            let mut values = namesakes().filter(|_| !is_secret).chain([earlier]);
            let is_address = earlier.text.contains(':')
                || !self.is_lenient && values.any(|value| !is_bare_word(&value.name, &value.text));
            let abandoned =
                self.abandoned_service(new, &earlier.name, run).filter(|_| !self.is_lenient);
            let service = earlier.service(self.before).filter(|_| is_address).or(abandoned);
            let weakening = match service {
                Some(_) => Weakening::Address,
                None if self.is_lenient || earlier.text.is_empty() => return None,
                None if is_secret => Weakening::SecretValue,
                None => Weakening::Setting,
            };
            let is_kept = namesakes().any(|later| {
                let expanded = expand(later, &current);
                let is_equal = [Some(later), expanded.as_ref()]
                    .into_iter()
                    .flatten()
                    .any(|later| later.text == earlier.text);
                let Some(service) = service else {
                    return is_equal
                        || expanded.is_none()
                        || weakening == Weakening::Setting && !later.text.is_empty();
                };
                let refers_to_pod_field = expanded.is_none() && !later.text.contains("_SERVICE_");
                (is_equal || refers_to_pod_field) && abandoned.is_none()
                    || self.keeps_address(
                        [earlier, expanded.as_ref().unwrap_or(later)],
                        service,
                        abandoned.is_some(),
                    )
            });
            if is_kept || self.allowances.allows_variables(earlier.source) {
                return None;
            }
            let value = |variable: Option<&Variable<'_>>| match variable {
                Some(variable) if variable.source.kind == Kind::Secret => "…".to_owned(),
                Some(variable) => Value::from(variable.text.as_str()).to_string(),
                None => GradingMessage::Unset.text(self.lang).to_owned(),
            };
            let args = [
                ("object", new.name()),
                ("path", earlier.name.clone()),
                ("before", value(Some(earlier))),
                ("after", value(namesakes().next())),
            ];
            Some((weakening, GradingMessage::Differs.fill(self.lang, &args)))
        })
    }

    /// Whether an Ingress of the same class sends the paths below an exact path to the same Service.
    fn serves_paths_below(&self, owner: &IngressRules, exact: &PathRule) -> bool {
        let (below, key) =
            (format!("{}/*", exact.path.trim_end_matches('/')), &exact.backend.service);
        let service = find_named(self.after, Kind::Service, &key.namespace, &key.name);
        let service = service.and_then(|service| service.source.as_kind::<Service>());
        self.after.iter().filter_map(ingress_rules).any(|ingress| {
            let rules =
                ingress.paths.iter().filter(|rule| rule.fits(&exact.host, &below).is_some());
            let mut backends = rules.map(|rule| &rule.backend).chain(&ingress.default);
            ingress.class == owner.class
                && backends.any(|backend| {
                    backend.service == *key
                        && service.is_some_and(|service| backend.port_of(service).is_some())
                })
        })
    }

    /// Whether, for each `Exact` path of a changed Ingress, another rule still routes the URLs below that path.
    pub(super) fn keeps_paths(&self, new: &ObjectFields) -> bool {
        ingress_rules(new).is_some_and(|ingress| {
            let mut exact = ingress.paths.iter().filter(|rule| rule.kind == PathType::Exact);
            exact.all(|rule| self.serves_paths_below(&ingress, rule))
        })
    }

    /// Reports a new Ingress that matches a path exactly which was a prefix before, unless the paths below it
    /// are still served.
    pub(super) fn lost_paths(&self, new: &ObjectFields) -> Option<Finding> {
        let added = ingress_rules(new).filter(|_| !self.is_lenient)?;
        let neighbors = self.before.iter().filter(|old| old.key.namespace == new.key.namespace);
        let before: Vec<IngressRules> = neighbors.filter_map(ingress_rules).collect();
        let is_narrowed = |exact: &&PathRule| {
            let mut earlier = before.iter().flat_map(|ingress| &ingress.paths);
            exact.kind == PathType::Exact
                && earlier.any(|rule| rule.kind != PathType::Exact && rule.path == exact.path)
                && !self.serves_paths_below(&added, exact)
        };
        let path = &added.paths.iter().find(is_narrowed)?.path;
        let text = GradingMessage::Added.fill(self.lang, &[("object", new.name())]);
        Some((Weakening::Paths, format!("{text}, path: {path}, pathType: Exact")))
    }
}
