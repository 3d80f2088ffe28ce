//! `kubectl explain`: finds a resource type's schema in the server's OpenAPI documents.
//!
//! Source: kubernetes/kubectl:pkg/cmd/explain/explain.go.

mod plaintext;

use std::sync::Arc;

use serde_json::Value;

use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, fail, not_built_in};
use crate::go_formatting::{escape_terminal, quote, url_encode};
use crate::json_field_access::JsonFieldAccess;
use crate::resource_discovery::{ApiResource, qualified_name};
use crate::verbs::Verb;

pub(super) const VERB: Verb = Verb {
    name: "explain",
    aliases: &[],
    usage: "RESOURCE[.FIELD...]",
    summary: "Describe the fields of a resource type",
    flags: &["api-version= recursive o/output="],
    run,
};

const GVK: &str = "x-kubernetes-group-version-kind";

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let (resource, path) = match &args.operands[..] {
        [operand] => split_operand(cx, operand)?,
        [] => {
            return fail(
                "You must specify the type of resource to explain. Use \"kubectl api-resources\" \
                 for a complete list of supported resources.",
            );
        }
        [..] => return fail("We accept only this format: explain RESOURCE"),
    };
    match args.get("output").unwrap_or("plaintext") {
        "plaintext" => {}
        "plaintext-openapiv2" => {
            return Err(not_built_in("kubectl explain -o plaintext-openapiv2"));
        }
        other => return fail(format!("unrecognized format: {other}")),
    }
    let (document, gvk) = fetch_document(cx, &resource)?;
    let schemas = document.value_at("components.schemas");
    let mut candidates = schemas.as_object().into_iter().flat_map(|schemas| schemas.values());
    let Some(schema) = candidates.find(|schema| schema.array_at(GVK).contains(&gvk)) else {
        return fail(format!("GVK {gvk} not found in OpenAPI schema"));
    };
    if !gvk.str_at("group").is_empty() {
        cx.println(format!("GROUP:      {}", gvk.str_at("group")))?;
    }
    cx.println(format!(
        "KIND:       {}\nVERSION:    {}\n",
        gvk.str_at("kind"),
        gvk.str_at("version")
    ))?;
    let is_recursive = args.is_flag_enabled("recursive");
    let renderer = plaintext::Renderer { schemas, is_recursive, is_turkish: cx.replay.is_turkish };
    match renderer.render(schema, &path) {
        Some(text) => cx.println(escape_terminal(&text)),
        None => fail(format!("field \"{}\" does not exist", path.last().unwrap_or(&""))),
    }
}

/// Splits `deploy.spec.replicas` into the resource type and the field path. An API group is recognized only
/// after a plural resource name, as in `deployments.apps`.
fn split_operand<'a>(
    cx: &mut Context<'_>,
    operand: &'a str,
) -> Result<(Arc<ApiResource>, Vec<&'a str>)> {
    let words: Vec<_> = operand.strip_suffix('.').unwrap_or(operand).split('.').collect();
    if words.iter().any(|word| word.is_empty() || word.contains(['[', '*'])) {
        return fail("invalid jsonpath syntax, first node must be field node");
    }
    let discovery = cx.get_or_fetch_discovery()?;
    let resource = discovery.find_resource(words[0]);
    let resource =
        resource.map_err(|error| error.reword(|error| Error::Exit(error.to_string(), 1)))?;
    let may_have_group = cx.args.get_str("api-version").is_empty();
    for candidate in discovery.resources.iter().filter(|_| may_have_group) {
        let name = qualified_name(&candidate.plural, &candidate.group);
        if let Some(path) = words.get(name.split('.').count()..)
            && name.split('.').zip(&words).all(|(part, word)| part == *word)
        {
            return Ok((candidate.clone(), path.to_vec()));
        }
    }
    Ok((resource, words[1..].to_vec()))
}

/// Returns the OpenAPI document for `--api-version` or the preferred version, and the resource's kind in it.
fn fetch_document(cx: &mut Context<'_>, resource: &ApiResource) -> Result<(Value, Value)> {
    let api_version = cx.args.get_str("api-version");
    let (group, version) = match api_version.split('/').collect::<Vec<_>>()[..] {
        [""] => (resource.group.as_str(), resource.version.as_str()),
        [version] => ("", version),
        [group, version] => (group, version),
        [..] => return fail(format!("unexpected GroupVersion string: {api_version}")),
    };
    let root =
        if group.is_empty() { "/api".to_owned() } else { format!("/apis/{}", url_encode(group)) };
    let (base, plural) = (format!("{root}/{}", url_encode(version)), &resource.plural);
    let gvr = format!("{group}/{version}, Resource={plural}");
    let Some(document) = cx.get(&format!("/openapi/v3{base}")).ignore_not_found()? else {
        return fail(format!("couldn't find resource for {}", quote(&gvr)));
    };
    let gvk = document["paths"][format!("{base}/{plural}")]["get"][GVK].clone();
    if gvk.is_null() {
        return fail(format!("GVR ({gvr}) not found in OpenAPI schema"));
    }
    Ok((document, gvk))
}
