//! Parses and evaluates the label and field selectors of a request.
//!
//! Source: kubernetes/apimachinery:pkg/fields/selector.go; the field label conversions in
//! kubernetes/kubernetes:pkg/apis/*/v1/conversion.go.

use std::borrow::Cow;

use prova_api::label_selector_parser::Selector;
use prova_api::{Event, Kind, Object, Pod};
use prova_apimachinery::message::Response;
use serde_json::Value;

use crate::resource_routing::QueryParams;
use crate::served_resources::ServedResource;
use crate::status_responses;

/// Limits the size of a selector, because each term is evaluated for every object.
const MAX_TERMS: usize = 1_000;

/// The selectable fields of built-in resources, besides the name and the namespace.
const SELECTABLE_FIELDS: [(&str, &str); 13] = [
    (
        "pods",
        "spec.nodeName spec.host spec.restartPolicy spec.schedulerName spec.serviceAccountName \
         spec.hostNetwork status.phase status.podIP status.podIPs status.nominatedNodeName",
    ),
    (
        "events",
        "involvedObject.kind involvedObject.namespace involvedObject.name involvedObject.uid \
         involvedObject.apiVersion involvedObject.resourceVersion involvedObject.fieldPath reason \
         reportingComponent source type",
    ),
    (
        "events.events.k8s.io",
        "regarding.kind regarding.namespace regarding.name regarding.uid regarding.apiVersion \
         regarding.resourceVersion regarding.fieldPath reason reportingController type",
    ),
    ("namespaces", "status.phase"),
    ("nodes", "spec.unschedulable"),
    ("replicationcontrollers", "status.replicas"),
    ("secrets", "type"),
    ("services", "spec.clusterIP spec.type"),
    ("replicasets.apps", "status.replicas"),
    ("jobs.batch", "status.successful"),
    ("certificatesigningrequests.certificates.k8s.io", "spec.signerName"),
    ("clustertrustbundles.certificates.k8s.io", "spec.signerName"),
    ("resourceslices.resource.k8s.io", "spec.nodeName spec.driver"),
];

#[derive(Clone, Debug)]
struct FieldSelectorTerm {
    field: String,
    value: String,
    is_negated: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct RequestSelectors {
    labels: Selector,
    fields: Vec<FieldSelectorTerm>,
}

impl RequestSelectors {
    /// Parses the selectors of a request for a stored resource.
    ///
    /// Errors: 400 for a malformed selector or an unsupported field.
    pub(crate) fn parse(
        resource: &ServedResource,
        query: &QueryParams,
    ) -> Result<RequestSelectors, Response> {
        let selectors = RequestSelectors::parse_unchecked(query)?;
        selectors.fields.iter().try_for_each(|term| check_field(resource, &term.field))?;
        Ok(selectors)
    }

    /// Parses the selectors of a request that supports only metadata fields.
    pub(crate) fn parse_for_metadata(query: &QueryParams) -> Result<RequestSelectors, Response> {
        let selectors = RequestSelectors::parse_unchecked(query)?;
        let unknown = selectors.fields.iter().find(|term| !is_metadata(&term.field));
        unknown.map(|term| unknown_field_response(&term.field)).map_or(Ok(selectors), Err)
    }

    fn parse_unchecked(query: &QueryParams) -> Result<RequestSelectors, Response> {
        let [labels, fields] =
            ["labelSelector", "fieldSelector"].map(|name| query.get(name).unwrap_or(""));
        if [labels, fields].iter().any(|text| text.matches(',').count() >= MAX_TERMS) {
            return Err(status_responses::bad_request(&format!(
                "a selector may have at most {MAX_TERMS} terms"
            )));
        }
        let labels = labels.parse().map_err(|error| {
            status_responses::bad_request(&format!("unable to parse requirement: {error}"))
        })?;
        Ok(RequestSelectors {
            labels,
            fields: parse_field_selector(fields)
                .map_err(|reason| status_responses::bad_request(&reason))?,
        })
    }

    /// Adds a `metadata.name` requirement.
    pub(crate) fn require_name(&mut self, name: &str) {
        let (field, value) = ("metadata.name".to_owned(), name.to_owned());
        self.fields.push(FieldSelectorTerm { field, value, is_negated: false });
    }

    /// Whether the selectors match every object.
    pub(crate) fn is_empty(&self) -> bool {
        self.fields.is_empty() && self.labels.requirements().is_empty()
    }

    pub(crate) fn matches(&self, object: &Object) -> bool {
        let mut json = None;
        self.labels.matches(&object.meta().labels)
            && self.fields.iter().all(|term| {
                (field_value(object, &term.field, &mut json) == term.value) != term.is_negated
            })
    }
}

/// Returns the object name if a field selector requires an exact match on the name.
pub(crate) fn exact_name(selector: &str) -> Option<String> {
    let is_name = |term: &FieldSelectorTerm| term.field == "metadata.name" && !term.is_negated;
    parse_field_selector(selector).ok()?.into_iter().find(is_name).map(|term| term.value)
}

fn parse_field_selector(selector: &str) -> Result<Vec<FieldSelectorTerm>, String> {
    let mut is_escaped = false;
    let parts = selector.split(|ch: char| {
        let separates = ch == ',' && !is_escaped;
        is_escaped = ch == '\\' && !is_escaped;
        separates
    });
    let term = |part: &str| {
        let not_understood =
            || format!("invalid selector: '{selector}'; can't understand '{part}'");
        let (field, value) = part.split_once('=').ok_or_else(not_understood)?;
        let (field, value, is_negated) = match field.strip_suffix('!') {
            Some(field) => (field, value, true),
            None => (field, value.strip_prefix('=').unwrap_or(value), false),
        };
        Ok(FieldSelectorTerm { field: field.to_owned(), value: unescape(value)?, is_negated })
    };
    parts.filter(|part| !part.is_empty()).map(term).collect()
}

fn unescape(value: &str) -> Result<String, String> {
    let (mut plain, mut chars) = (String::new(), value.chars());
    while let Some(ch) = chars.next() {
        plain.push(match ch {
            '\\' => match chars.next() {
                Some(escaped @ ('\\' | ',' | '=')) => escaped,
                other => {
                    let other = other.map(String::from).unwrap_or_default();
                    return Err(format!(
                        "invalid field selector: invalid escape sequence: \\{other}"
                    ));
                }
            },
            '=' => {
                return Err("invalid field selector: unescaped character in value: 61".to_owned());
            }
            other => other,
        });
    }
    Ok(plain)
}

fn is_metadata(field: &str) -> bool {
    matches!(field, "metadata.name" | "metadata.namespace")
}

fn unknown_field_response(field: &str) -> Response {
    status_responses::bad_request(&format!(
        "{field:?} is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
    ))
}

fn check_field(resource: &ServedResource, field: &str) -> Result<(), Response> {
    let name = resource.qualified_name();
    let builtin =
        SELECTABLE_FIELDS.iter().find(|(plural, _)| *plural == name).map(|(_, fields)| *fields);
    let is_custom = matches!(resource.kind, Kind::Custom(_));
    if builtin.is_none() && !is_custom {
        return if is_metadata(field) { Ok(()) } else { Err(unknown_field_response(field)) };
    }
    let selectable =
        resource.definition.as_ref().and_then(|crd| crd["selectableFields"].as_array());
    let paths = selectable.into_iter().flatten().filter_map(|entry| entry["jsonPath"].as_str());
    let mut fields = paths.map(|path| path.trim_start_matches('.'));
    let is_known = field == "metadata.name"
        || field == "metadata.namespace" && resource.namespaced
        || builtin.is_some_and(|fields| fields.split(' ').any(|path| path == field))
        || fields.any(|path| path == field);
    match is_known {
        true => Ok(()),
        false if resource.kind == Kind::Job => Err(status_responses::bad_request(&format!(
            "field label {field:?} not supported for Job"
        ))),
        false => Err(status_responses::bad_request(&format!("field label not supported: {field}"))),
    }
}

/// The value of a selectable field. `json` caches the object's JSON. Pods and Events are read directly,
/// because there are too many to serialise.
fn field_value<'a>(object: &'a Object, field: &str, json: &mut Option<Value>) -> Cow<'a, str> {
    match field {
        "metadata.name" => return object.meta().name.as_str().into(),
        "metadata.namespace" => return object.meta().namespace.as_str().into(),
        _ => {}
    }
    if let Some(pod) = object.as_kind::<Pod>() {
        return pod_field(pod, field);
    }
    if let Some(event) = object.as_kind::<Event>() {
        return event_field(event, field);
    }
    let is_built_in = !matches!(object.kind(), Kind::Custom(_));
    let (path, default) = match field {
        "status.successful" if is_built_in => ("status.succeeded", "0"),
        "status.replicas" if is_built_in => (field, "0"),
        "spec.unschedulable" if is_built_in => (field, "false"),
        _ => (field, ""),
    };
    let root: &Value = json.get_or_insert_with(|| object.to_json());
    match path.split('.').fold(root, |parent, name| &parent[name]) {
        Value::String(text) => text.clone().into(),
        value @ (Value::Bool(_) | Value::Number(_)) => value.to_string().into(),
        Value::Null | Value::Array(_) | Value::Object(_) => default.into(),
    }
}

fn pod_field<'a>(pod: &'a Pod, field: &str) -> Cow<'a, str> {
    match field {
        "spec.nodeName" | "spec.host" => pod.spec.node_name.as_str().into(),
        "spec.restartPolicy" => format!("{:?}", pod.spec.restart_policy).into(),
        "spec.schedulerName" => pod.spec.scheduler_name.as_str().into(),
        "spec.serviceAccountName" => pod.spec.service_account_name.as_str().into(),
        "spec.hostNetwork" => pod.spec.host_network.to_string().into(),
        "status.phase" => format!("{:?}", pod.status.phase).into(),
        "status.podIP" => pod.status.pod_ip.as_str().into(),
        "status.nominatedNodeName" => pod.status.nominated_node_name.as_str().into(),
        _ => "".into(),
    }
}

fn event_field<'a>(event: &'a Event, field: &str) -> Cow<'a, str> {
    let involved = &event.involved_object;
    let raw_field = |pointer: &str| event.metadata.rest.at(pointer).and_then(Value::as_str);
    let (source, reporter) = (event.source.component.as_str(), raw_field("/reportingComponent"));
    let short = field.strip_prefix("involvedObject.").or_else(|| field.strip_prefix("regarding."));
    match short.unwrap_or(field) {
        "kind" => involved.kind.name().into(),
        "namespace" => involved.namespace.as_str().into(),
        "name" => involved.name.as_str().into(),
        "uid" if !involved.uid.is_unset() => {
            crate::convert::written_values::uid_text(&event.metadata, involved.uid).into()
        }
        // Use the value that clients see in API responses. See `convert::derived_fields`.
        "uid" if involved.kind == Kind::Node => involved.name.as_str().into(),
        "apiVersion" => involved.kind.api_version().into(),
        "resourceVersion" => {
            raw_field("/involvedObject/resourceVersion").unwrap_or_default().into()
        }
        "fieldPath" => raw_field("/involvedObject/fieldPath").unwrap_or_default().into(),
        "reason" => event.reason.as_str().into(),
        "source" if !source.is_empty() => source.into(),
        "source" | "reportingComponent" | "reportingController" => {
            reporter.unwrap_or(source).into()
        }
        "type" => format!("{:?}", event.kind).into(),
        _ => "".into(),
    }
}
