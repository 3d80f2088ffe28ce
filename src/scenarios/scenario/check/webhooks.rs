//! Checks a scenario's admission webhooks against those that the manifests register.

use super::ScenarioChecker;
use crate::api::cel::Expression;
use crate::api::{Kind, Object};
use crate::diagnostic::Diagnostic;
use crate::did_you_mean::find_similar_words;
use crate::kernel::OrderedSet;
use crate::manifest::Manifest;
use crate::schema::Cluster;
use crate::simulation_texts::diagnostics::webhooks as texts;
use crate::source::SourceLocation;

/// The variables available in a webhook expression.
const VARIABLES: [&str; 3] = ["object", "oldObject", "request"];

/// Checks the configured webhook responses, and notes which webhooks are assumed to allow everything.
pub(crate) fn check_webhooks(
    cluster: &Cluster,
    manifests: &[&Manifest],
    check: &mut ScenarioChecker<'_>,
) {
    let mut registered = OrderedSet::new();
    let is_configured = |name: &str| cluster.webhooks.keys().any(|key| key.value == name);
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        let names = webhook_names(&item.object);
        let unconfigured: Vec<&str> =
            names.iter().map(String::as_str).filter(|name| !is_configured(name)).collect();
        if !unconfigured.is_empty() {
            let kind = item.node.get("kind").map_or(item.place.span, |node| node.span);
            let location = SourceLocation { span: kind, ..item.place };
            let diagnostic = Diagnostic::note(&texts::WEBHOOK_ASSUMED_TO_ALLOW, location);
            check.push_diagnostic(diagnostic.arg("names", unconfigured.join(", ")));
        }
        registered.extend(names);
    }
    for (name, config) in &cluster.webhooks {
        if !registered.contains(&name.value) && !check.inventory.from_dump {
            let suggestions =
                find_similar_words(&name.value, registered.iter().map(String::as_str));
            let diagnostic =
                Diagnostic::warning(&texts::UNKNOWN_WEBHOOK, check.location(name.span));
            check.push_diagnostic(diagnostic.arg("name", name.value.as_str()).suggest(suggestions));
        }
        if let Some(when) = &config.when
            && let Some(error) = expression_error(&when.value)
        {
            let diagnostic = Diagnostic::error(&texts::WEBHOOK_WHEN, check.location(when.span));
            check.push_diagnostic(diagnostic.arg("why", error));
        }
        if let Some(patch) = &config.patch
            && let Err(error) = serde_json::from_str::<json_patch::Patch>(&patch.value)
        {
            let diagnostic = Diagnostic::error(&texts::WEBHOOK_PATCH, check.location(patch.span));
            check.push_diagnostic(diagnostic.arg("why", error.to_string()));
        }
    }
}

fn webhook_names(object: &Object) -> Vec<String> {
    let is_configuration = matches!(
        object.kind(),
        Kind::MutatingWebhookConfiguration | Kind::ValidatingWebhookConfiguration
    );
    if !is_configuration {
        return Vec::new();
    }
    let json = object.to_json();
    let all = json["webhooks"].as_array().into_iter().flatten();
    all.filter_map(|webhook| webhook["name"].as_str().map(str::to_owned)).collect()
}

fn expression_error(text: &str) -> Option<String> {
    let expression = match Expression::read(text) {
        Ok(expression) => expression,
        Err(error) => return Some(error),
    };
    let undeclared = expression.undeclared(&VARIABLES);
    let undeclared = undeclared.map(|name| format!("undeclared reference to '{name}'"));
    undeclared.or_else(|| expression.lacks().into_iter().next())
}
