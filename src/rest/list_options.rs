//! Parses and validates the options of lists and watches, and encodes continue tokens.
//!
//! Source: kubernetes/apimachinery:pkg/apis/meta/internalversion/validation/validation.go.

use prova_engine::wire::etcd::Revision;
use prova_protocol::message::Response;
use serde_json::Value;

use crate::resource_routing::Query;
use crate::status_responses;

const MATCH: &str = "resourceVersionMatch";

/// Where the next page of a list begins.
#[derive(Clone, Debug)]
pub(crate) struct Continue {
    /// The revision of the first page; 0 stands for the newest one.
    pub(crate) revision: Revision,
    /// The first key of the page, without the collection's prefix.
    pub(crate) start: String,
}

impl Continue {
    /// The token: only digits, letters and a dash, so that clients need not escape it.
    pub(crate) fn encode(&self) -> String {
        let hex = self.start.bytes().flat_map(|byte| [byte >> 4, byte & 15]);
        let hex: String = hex.filter_map(|digit| char::from_digit(digit.into(), 16)).collect();
        format!("{}-{hex}", self.revision)
    }

    fn decode(token: &str) -> Option<Continue> {
        let (revision, hex) = token.split_once('-')?;
        let byte = |at: usize| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok();
        let start = (0..hex.len()).step_by(2).map(byte).collect::<Option<Vec<u8>>>()?;
        Some(Continue { revision: revision.parse().ok()?, start: String::from_utf8(start).ok()? })
    }
}

/// The options of a list or a watch, apart from the selectors.
#[derive(Clone, Debug)]
pub(crate) struct ListOptions {
    /// None asks for the most recent state, 0 for any.
    pub(crate) resource_version: Option<Revision>,
    /// Whether a list must be at exactly that version.
    pub(crate) is_exact: bool,
    /// The most items of a page; `usize::MAX` without a limit.
    pub(crate) limit: usize,
    pub(crate) next_page: Option<Continue>,
    pub(crate) send_initial_events: Option<bool>,
    pub(crate) allows_bookmarks: bool,
}

impl ListOptions {
    /// Errors: 400 for a value that does not parse, 422 for options that do not go together.
    pub(crate) fn parse(query: &Query, is_watch: bool) -> Result<ListOptions, Response> {
        let limit = usize::try_from(integer(query, "limit")?).ok().filter(|limit| *limit > 0);
        integer(query, "timeoutSeconds")?;
        let causes = if is_watch { check_watch(query) } else { check_list(query) };
        if !causes.is_empty() {
            return Err(status_responses::invalid("ListOptions.meta.k8s.io", &causes));
        }
        let resource_version = resource_version(query)?;
        let is_versioned = resource_version.is_some_and(|version| version > 0);
        let invalid_token =
            || status_responses::bad_request("invalid continue token: continue key is not valid");
        let token =
            stated(query, "continue").map(|own| Continue::decode(own).ok_or_else(invalid_token));
        let next_page = token.transpose()?;
        if next_page.is_some() && is_versioned {
            let message = "specifying resource version is not allowed when using continue";
            return Err(status_responses::bad_request(message));
        }
        // The watch cache, which serves version 0, does not page.
        let limit = limit.filter(|_| resource_version != Some(0) || next_page.is_some());
        let is_exact = stated(query, MATCH).map_or(limit.is_some(), |own| own == "Exact");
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

/// The parameter `resourceVersion`.
pub(crate) fn resource_version(query: &Query) -> Result<Option<Revision>, Response> {
    let Some(text) = stated(query, "resourceVersion") else { return Ok(None) };
    let version: u64 = text.parse().map_err(|_| {
        status_responses::bad_request(&format!(
            "invalid resource version: resourceVersion: Invalid value: {text:?}: \
             strconv.ParseUint: parsing {text:?}: invalid syntax"
        ))
    })?;
    Ok(Some(Revision::try_from(version).unwrap_or(Revision::MAX)))
}

fn stated<'a>(query: &'a Query, name: &str) -> Option<&'a str> {
    query.get(name).filter(|value| !value.is_empty())
}

fn integer(query: &Query, name: &str) -> Result<i64, Response> {
    let Some(text) = stated(query, name) else { return Ok(0) };
    let message = || format!("strconv.ParseInt: parsing {text:?}: invalid syntax");
    text.parse().map_err(|_| status_responses::bad_request(&message()))
}

fn forbidden(field: &str, why: &str) -> Value {
    status_responses::cause("FieldValueForbidden", field, &format!("Forbidden: {why}"))
}

fn unsupported(value: &str, supported: &str) -> Value {
    let message = format!("Unsupported value: {value:?}: supported values: {supported}");
    status_responses::cause("FieldValueNotSupported", MATCH, &message)
}

fn check_list(query: &Query) -> Vec<Value> {
    let mut causes = Vec::new();
    if let Some(matching) = stated(query, MATCH) {
        let version = stated(query, "resourceVersion");
        if version.is_none() {
            let why = "resourceVersionMatch is forbidden unless resourceVersion is provided";
            causes.push(forbidden(MATCH, why));
        }
        if stated(query, "continue").is_some() {
            causes.push(forbidden(
                MATCH,
                "resourceVersionMatch is forbidden when continue is provided",
            ));
        }
        if !matches!(matching, "Exact" | "NotOlderThan") {
            causes.push(unsupported(matching, r#""Exact", "NotOlderThan", """#));
        }
        if matching == "Exact" && version == Some("0") {
            let why = r#"resourceVersionMatch "exact" is forbidden for resourceVersion "0""#;
            causes.push(forbidden(MATCH, why));
        }
    }
    if query.get("sendInitialEvents").is_some() {
        causes.push(forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
    }
    causes
}

fn check_watch(query: &Query) -> Vec<Value> {
    let mut causes = Vec::new();
    let (matching, has_initial) = (stated(query, MATCH), query.get("sendInitialEvents").is_some());
    if has_initial && matching != Some("NotOlderThan") {
        let why = "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
        causes.push(forbidden(MATCH, why));
    }
    if matching.is_some() && !has_initial {
        let why =
            "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided";
        causes.push(forbidden(MATCH, why));
    }
    if let Some(other) = matching.filter(|own| *own != "NotOlderThan") {
        causes.push(unsupported(other, r#""NotOlderThan""#));
    }
    causes
}
