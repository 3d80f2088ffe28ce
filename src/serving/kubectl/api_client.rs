//! Requests to the API server.

use prova_apimachinery::message::{Caller, JSON, Request, Response};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::argument_parser::DryRun;
use crate::context::{Context, unexpected_reply_error};
use crate::error::{Error, Result, fail};
use crate::go_formatting::{quote, url_encode};
use crate::invocation_state_machine::{IoReply, IoRequest};
use crate::json_field_access::JsonFieldAccess;
use crate::kubeconfig::{SERVER, connection_refused};

pub(crate) const MERGE_PATCH: &str = "application/merge-patch+json";
pub(crate) const STRATEGIC_PATCH: &str = "application/strategic-merge-patch+json";
pub(crate) const JSON_PATCH: &str = "application/json-patch+json";

/// The release of kubectl whose behaviour is reproduced.
pub(crate) const VERSION: &str = "v1.34.3";

/// The number of times client-go retries after `Retry-After`.
const RETRIES_MAX: u32 = 10;

/// Appends the non-empty query parameters to a URL.
pub(crate) fn with_query(target: &str, parameters: &[(&str, &str)]) -> String {
    let mut target = target.to_owned();
    for (name, value) in parameters.iter().filter(|(_, value)| !value.is_empty()) {
        let separator = if target.contains('?') { '&' } else { '?' };
        target += &format!("{separator}{name}={}", url_encode(value));
    }
    target
}

pub(crate) fn decode_json_body(body: &[u8]) -> Result<Value> {
    decode_body(body)
}

fn decode_body<T: DeserializeOwned>(body: &[u8]) -> Result<T> {
    serde_json::from_slice(body)
        .or_else(|error| fail(format!("cannot decode the response: {error}")))
}

/// Returns the items of a list response, adding the `apiVersion` and `kind` fields that the server omits from
/// each item.
pub(crate) fn into_list_items(mut list: Value) -> Vec<Value> {
    let kind = list.str_at("kind").strip_suffix("List").unwrap_or_default().to_owned();
    let api_version = list.str_at("apiVersion").to_owned();
    let mut items: Vec<Value> = list.array_at_mut("items").iter_mut().map(Value::take).collect();
    for item in items.iter_mut().filter(|item| !item.has_value_at("kind") && !kind.is_empty()) {
        item.set_value_at("apiVersion", api_version.as_str());
        item.set_value_at("kind", kind.as_str());
    }
    items
}

fn error_from_response(response: &Response) -> Error {
    let status = decode_json_body(&response.body).ok().filter(|body| body["kind"] == "Status");
    let status = status.unwrap_or_else(|| {
        let body = String::from_utf8_lossy(&response.body);
        let (reason, message) = match response.status {
            400 => ("BadRequest", "the server rejected our request for an unknown reason".into()),
            401 => (
                "Unauthorized",
                "the server has asked for the client to provide credentials".into(),
            ),
            403 => ("Forbidden", body.trim().to_owned()),
            404 => ("NotFound", "the server could not find the requested resource".into()),
            503 => (
                "ServiceUnavailable",
                "the server is currently unable to handle the request".into(),
            ),
            _ => {
                let body = quote(body.trim());
                let suffix = "has prevented the request from succeeding";
                ("InternalError", format!("an error on the server ({body}) {suffix}"))
            }
        };
        json!({"code": response.status, "reason": reason, "message": message})
    });
    Error::Status(status, response.refusal.clone())
}

impl Context<'_> {
    pub(crate) fn caller(&self) -> Result<Caller> {
        let credential = self.credential()?;
        let groups = self.args.get_all("as-group").into_iter().map(str::to_owned);
        let impersonate_user = self.args.get_str("as").to_owned();
        Ok(Caller { credential, impersonate_user, impersonate_groups: groups.collect() })
    }

    /// Sends a request as `IoRequest::Send` or `IoRequest::Open`, without retrying if it fails.
    fn send_once(&mut self, request: &Request, need: fn(Request) -> IoRequest) -> Result<Response> {
        let (caller, user_agent) = (self.caller()?, format!("kubectl/{VERSION} (prova)"));
        let answer = self.request_io(|| need(Request { caller, user_agent, ..request.clone() }))?;
        if *answer == IoReply::Refused {
            return Err(connection_refused(SERVER));
        }
        let IoReply::Response(response) = &*answer else { return Err(unexpected_reply_error()) };
        response.warnings.iter().for_each(|warning| self.warn(warning));
        Ok(response.clone())
    }

    /// Sends a request as `IoRequest::Send` or `IoRequest::Open`, retrying on `Retry-After`.
    pub(crate) fn send_with_retries(
        &mut self,
        request: &Request,
        need: fn(Request) -> IoRequest,
    ) -> Result<Response> {
        let mut retries = 0;
        loop {
            let response = self.send_once(request, need)?;
            match (response.status, response.retry_after) {
                (200..300, _) => return Ok(response),
                (429 | 500.., Some(seconds)) if retries < RETRIES_MAX => {
                    self.sleep(u64::from(seconds) * 1000)?;
                }
                _ => return Err(error_from_response(&response)),
            }
            retries += 1;
        }
    }

    pub(crate) fn send(&mut self, request: Request) -> Result<Value> {
        self.send_typed(&request)
    }

    pub(crate) fn send_typed<T: DeserializeOwned>(&mut self, request: &Request) -> Result<T> {
        decode_body(&self.send_with_retries(request, IoRequest::Send)?.body)
    }

    pub(crate) fn get(&mut self, target: &str) -> Result<Value> {
        self.send(Request::new("GET", target))
    }

    /// The objects of a collection that match a label selector and a field selector.
    pub(crate) fn list(&mut self, path: &str, labels: &str, fields: &str) -> Result<Vec<Value>> {
        let target = with_query(path, &[("fieldSelector", fields), ("labelSelector", labels)]);
        Ok(into_list_items(self.get(&target)?))
    }

    /// Appends the query parameters for `--dry-run`, `--field-manager` and `--validate` to the URL of a write
    /// request.
    fn with_write_params(&self, target: &str, manager: &str) -> Result<String> {
        let flags = crate::argument_parser::Flag::for_verb(self.args.verb);
        let validation = match self.args.get("validate") {
            None if !flags.iter().any(|flag| flag.name == "validate") => "",
            None | Some("strict" | "true") => "Strict",
            Some("warn") => "Warn",
            Some("ignore" | "false") => "Ignore",
            Some(other) => {
                return fail(format!(
                    "invalid - validate option {}; must be one of: strict (or true), warn, ignore \
                     (or false)",
                    quote(other)
                ));
            }
        };
        let dry_run = if self.args.dry_run()? == DryRun::Server { "All" } else { "" };
        let manager = self.args.get("field-manager").unwrap_or(manager);
        let query =
            [("dryRun", dry_run), ("fieldManager", manager), ("fieldValidation", validation)];
        Ok(with_query(target, &query))
    }

    /// Sends a POST or PUT request. `manager` is the subcommand's default field manager.
    pub(crate) fn send_write_request(
        &mut self,
        method: &str,
        target: &str,
        manager: &str,
        body: &Value,
    ) -> Result<Value> {
        self.send(
            Request::new(method, self.with_write_params(target, manager)?).with_body(JSON, body),
        )
    }

    pub(crate) fn patch(
        &mut self,
        target: &str,
        manager: &str,
        patch_type: &str,
        patch: &Value,
    ) -> Result<Value> {
        let target = self.with_write_params(target, manager)?;
        self.send(Request::new("PATCH", target).with_body(patch_type, patch))
    }
}
