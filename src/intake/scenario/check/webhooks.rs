//! Checks a scenario's admission webhooks against those that the manifests register.

use super::Check;
use crate::api::cel::Expression;
use crate::api::{Kind, Object};
use crate::kernel::OrderedSet;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::manifest::Manifest;
use crate::scenario::schema::Cluster;
use crate::scenario::source::Place;
use crate::texts::diagnostics::webhooks as texts;

/// What an expression of a webhook can name.
const VARIABLES: [&str; 3] = ["object", "oldObject", "request"];

/// Checks what is said of webhooks, and tells which ones are believed to let everything pass.
pub(crate) fn webhooks(cluster: &Cluster, manifests: &[&Manifest], check: &mut Check<'_>) {
    let mut known = OrderedSet::new();
    let is_said = |name: &str| cluster.webhooks.keys().any(|own| own.value == name);
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        let names = names(&item.object);
        let unsaid: Vec<&str> =
            names.iter().map(String::as_str).filter(|it| !is_said(it)).collect();
        if !unsaid.is_empty() {
            let kind = item.node.get("kind").map_or(item.place.span, |node| node.span);
            let place = Place { span: kind, ..item.place };
            let found = Diagnostic::note(&texts::WEBHOOK_ASSUMED_TO_ALLOW, place);
            check.push(found.arg("names", unsaid.join(", ")));
        }
        known.extend(names);
    }
    for (name, said) in &cluster.webhooks {
        if !known.contains(&name.value) && !check.world.stands {
            let near = nearest(&name.value, known.iter().map(String::as_str));
            let found = Diagnostic::warning(&texts::UNKNOWN_WEBHOOK, check.place(name.span));
            check.push(found.arg("name", name.value.as_str()).suggest(near));
        }
        if let Some(when) = &said.when
            && let Some(why) = wrong_expression(&when.value)
        {
            let found = Diagnostic::error(&texts::WEBHOOK_WHEN, check.place(when.span));
            check.push(found.arg("why", why));
        }
        if let Some(patch) = &said.patch
            && let Err(why) = serde_json::from_str::<json_patch::Patch>(&patch.value)
        {
            let found = Diagnostic::error(&texts::WEBHOOK_PATCH, check.place(patch.span));
            check.push(found.arg("why", why.to_string()));
        }
    }
}

/// The webhooks of a configuration.
fn names(object: &Object) -> Vec<String> {
    let is_configuration = matches!(
        object.kind(),
        Kind::MutatingWebhookConfiguration | Kind::ValidatingWebhookConfiguration
    );
    if !is_configuration {
        return Vec::new();
    }
    let json = object.to_json();
    let all = json["webhooks"].as_array().into_iter().flatten();
    all.filter_map(|own| own["name"].as_str().map(str::to_owned)).collect()
}

fn wrong_expression(text: &str) -> Option<String> {
    let expression = match Expression::read(text) {
        Ok(expression) => expression,
        Err(why) => return Some(why),
    };
    let undeclared = expression.undeclared(&VARIABLES);
    let undeclared = undeclared.map(|name| format!("undeclared reference to '{name}'"));
    undeclared.or_else(|| expression.lacks().into_iter().next())
}
