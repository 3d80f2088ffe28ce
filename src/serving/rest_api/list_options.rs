//! Parses and validates the options of lists and watches, and encodes continue tokens.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/internalversion/validation/validation.go.

use prova_apimachinery::message::Response;
use prova_wire::etcd::Revision;
use serde_json::Value;

use crate::resource_routing::QueryParams;
use crate::status_responses;

const MATCH: &str = "resourceVersionMatch";

/// The start of the next page of a list.
#[derive(Clone, Debug)]
pub(crate) struct ContinueToken {
    /// The revision of the first page; 0 means the latest.
    pub(crate) revision: Revision,
    /// The first key of the page, without the collection's prefix.
    pub(crate) start: String,
}

impl ContinueToken {
    /// Encodes the token with only digits, letters and a dash, so that clients need not escape it.
    pub(crate) fn encode(&self) -> String {
        let hex = self.start.bytes().flat_map(|byte| [byte >> 4, byte & 15]);
        let hex: String = hex.filter_map(|digit| char::from_digit(digit.into(), 16)).collect();
        format!("{}-{hex}", self.revision)
    }

    fn decode(token: &str) -> Option<ContinueToken> {
        let (revision, hex) = token.split_once('-')?;
        let byte = |at: usize| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok();
        let start = (0..hex.len()).step_by(2).map(byte).collect::<Option<Vec<u8>>>()?;
        Some(ContinueToken {
            revision: revision.parse().ok()?,
            start: String::from_utf8(start).ok()?,
        })
    }
}

/// The options of a list or a watch, apart from the selectors.
#[derive(Clone, Debug)]
pub(crate) struct ListOptions {
    /// `None` requests the most recent state, and 0 accepts any version.
    pub(crate) resource_version: Option<Revision>,
    /// Whether a list must be at exactly that version.
    pub(crate) is_exact: bool,
    /// The page size, or `usize::MAX` if there is no limit.
    pub(crate) limit: usize,
    pub(crate) next_page: Option<ContinueToken>,
    pub(crate) send_initial_events: Option<bool>,
    pub(crate) allows_bookmarks: bool,
}

impl ListOptions {
    /// Errors: 400 for a malformed value, 422 for conflicting options.
    pub(crate) fn parse(query: &QueryParams, is_watch: bool) -> Result<ListOptions, Response> {
        let limit = usize::try_from(integer_param(query, "limit")?).ok().filter(|limit| *limit > 0);
        integer_param(query, "timeoutSeconds")?;
        let causes = if is_watch { check_watch(query) } else { check_list(query) };
        if !causes.is_empty() {
            return Err(status_responses::invalid_object_response(
                "ListOptions.meta.k8s.io",
                &causes,
            ));
        }
        let resource_version = resource_version(query)?;
        let is_versioned = resource_version.is_some_and(|version| version > 0);
        let invalid_token =
            || status_responses::bad_request("invalid continue token: continue key is not valid");
        let token = non_empty_param(query, "continue")
            .map(|value| ContinueToken::decode(value).ok_or_else(invalid_token));
        let next_page = token.transpose()?;
        if next_page.is_some() && is_versioned {
            let message = "specifying resource version is not allowed when using continue";
            return Err(status_responses::bad_request(message));
        }
        // Requests for resource version 0 are served from the watch cache, which does not support
        // pagination.
        let limit = limit.filter(|_| resource_version != Some(0) || next_page.is_some());
        let is_exact =
            non_empty_param(query, MATCH).map_or(limit.is_some(), |value| value == "Exact");
        Ok(ListOptions {
            resource_version,
            is_exact: is_exact && is_versioned,
            limit: limit.unwrap_or(usize::MAX),
            next_page,
            send_initial_events: query.flag("sendInitialEvents"),
            allows_bookmarks: query.flag("allowWatchBookmarks") == Some(true),
        })
    }
}

/// Parses the `resourceVersion` parameter.
pub(crate) fn resource_version(query: &QueryParams) -> Result<Option<Revision>, Response> {
    let Some(text) = non_empty_param(query, "resourceVersion") else { return Ok(None) };
    let version: u64 = text.parse().map_err(|_| {
        status_responses::bad_request(&format!(
            "invalid resource version: resourceVersion: Invalid value: {text:?}: \
             strconv.ParseUint: parsing {text:?}: invalid syntax"
        ))
    })?;
    Ok(Some(Revision::try_from(version).unwrap_or(Revision::MAX)))
}

fn non_empty_param<'a>(query: &'a QueryParams, name: &str) -> Option<&'a str> {
    query.get(name).filter(|value| !value.is_empty())
}

fn integer_param(query: &QueryParams, name: &str) -> Result<i64, Response> {
    let Some(text) = non_empty_param(query, name) else { return Ok(0) };
    let message = || format!("strconv.ParseInt: parsing {text:?}: invalid syntax");
    text.parse().map_err(|_| status_responses::bad_request(&message()))
}

fn forbidden_cause(field: &str, reason: &str) -> Value {
    status_responses::build_status_cause(
        "FieldValueForbidden",
        field,
        &format!("Forbidden: {reason}"),
    )
}

fn unsupported_value_cause(value: &str, supported: &str) -> Value {
    let message = format!("Unsupported value: {value:?}: supported values: {supported}");
    status_responses::build_status_cause("FieldValueNotSupported", MATCH, &message)
}

fn check_list(query: &QueryParams) -> Vec<Value> {
    let mut causes = Vec::new();
    if let Some(matching) = non_empty_param(query, MATCH) {
        let version = non_empty_param(query, "resourceVersion");
        if version.is_none() {
            let reason = "resourceVersionMatch is forbidden unless resourceVersion is provided";
            causes.push(forbidden_cause(MATCH, reason));
        }
        if non_empty_param(query, "continue").is_some() {
            causes.push(forbidden_cause(
                MATCH,
                "resourceVersionMatch is forbidden when continue is provided",
            ));
        }
        if !matches!(matching, "Exact" | "NotOlderThan") {
            causes.push(unsupported_value_cause(matching, r#""Exact", "NotOlderThan", """#));
        }
        if matching == "Exact" && version == Some("0") {
            let reason = r#"resourceVersionMatch "exact" is forbidden for resourceVersion "0""#;
            causes.push(forbidden_cause(MATCH, reason));
        }
    }
    if query.get("sendInitialEvents").is_some() {
        causes
            .push(forbidden_cause("sendInitialEvents", "sendInitialEvents is forbidden for list"));
    }
    causes
}

fn check_watch(query: &QueryParams) -> Vec<Value> {
    let mut causes = Vec::new();
    let (matching, has_initial) =
        (non_empty_param(query, MATCH), query.get("sendInitialEvents").is_some());
    if has_initial && matching != Some("NotOlderThan") {
        let reason = "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
        causes.push(forbidden_cause(MATCH, reason));
    }
    if matching.is_some() && !has_initial {
        let reason =
            "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided";
        causes.push(forbidden_cause(MATCH, reason));
    }
    if let Some(other) = matching.filter(|value| *value != "NotOlderThan") {
        causes.push(unsupported_value_cause(other, r#""NotOlderThan""#));
    }
    causes
}
