//! The JSON form of network requests and replies.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_apimachinery::message::{JSON, Request, Response};
use prova_shell::network::{NameRecord, NetworkReply, NetworkRequest};
use serde_json::{Value, json};

/// Builds the request with which the workstation reaches node ports, load balancers and Ingresses.
pub fn encode_request(request: &NetworkRequest) -> Request {
    Request::new("POST", super::WORKSTATION_PATH).with_body(JSON, &request_to_json(request))
}

/// Decodes the response to a network request. An API server error is treated as a refused connection.
pub fn decode_reply(response: &Response) -> NetworkReply {
    let json: Value = serde_json::from_slice(&response.body).unwrap_or_default();
    let address = text(&json["address"]);
    match json["outcome"].as_str().unwrap_or_default() {
        "records" => {
            let record = |(name, data)| NameRecord { name, kind: "A", data };
            NetworkReply::Records(pairs(&json["records"]).into_iter().map(record).collect())
        }
        "connected" => NetworkReply::Connected { address },
        "http" => {
            let binary = json["bodyBase64"].as_str().and_then(|text| STANDARD.decode(text).ok());
            let body = binary.unwrap_or_else(|| text(&json["body"]).into_bytes());
            let status = number(&json["status"]).unwrap_or_default();
            NetworkReply::Http { address, status, headers: pairs(&json["headers"]), body }
        }
        "noName" => NetworkReply::NoName,
        "timedOut" => NetworkReply::TimedOut { address },
        "notSimulated" => NetworkReply::NotSimulated(address),
        _ => NetworkReply::Refused { address },
    }
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn number(value: &Value) -> Option<u16> {
    value.as_u64()?.try_into().ok()
}

fn pairs(value: &Value) -> Vec<(String, String)> {
    value.as_array().into_iter().flatten().map(|pair| (text(&pair[0]), text(&pair[1]))).collect()
}

pub(super) fn request_to_json(request: &NetworkRequest) -> Value {
    match request {
        NetworkRequest::Resolve { name } => json!({"resolve": name}),
        NetworkRequest::Ping { host } => json!({"ping": host}),
        NetworkRequest::Connect { host, port } => json!({"host": host, "port": port}),
        // No server in a pod reads the body, so it is not journaled.
        NetworkRequest::Http { host, port, tls, method, path, headers, body: _ } => {
            json!({"host": host, "port": port, "tls": tls, "method": method, "path": path, "headers": headers})
        }
    }
}

pub(super) fn request_from_json(json: &Value) -> Option<NetworkRequest> {
    let field = |name: &str| json[name].as_str().map(str::to_owned);
    if let Some(name) = field("resolve") {
        return Some(NetworkRequest::Resolve { name });
    }
    if let Some(host) = field("ping") {
        return Some(NetworkRequest::Ping { host });
    }
    let (host, port) = (text(&json["host"]), number(&json["port"]).filter(|port| *port > 0)?);
    let Some(method) = field("method") else { return Some(NetworkRequest::Connect { host, port }) };
    let (tls, headers) = (json["tls"] == true, pairs(&json["headers"]));
    let (path, body) = (field("path")?, Vec::new());
    Some(NetworkRequest::Http { host, port, tls, method, path, headers, body })
}

pub(super) fn reply_to_json(reply: NetworkReply) -> Value {
    let failure = |outcome: &str, address: &str, message: &str| json!({"outcome": outcome, "address": address, "message": message});
    match reply {
        NetworkReply::Records(records) => {
            let records: Vec<_> =
                records.into_iter().map(|record| (record.name, record.data)).collect();
            json!({"outcome": "records", "records": records})
        }
        NetworkReply::Connected { address } => json!({"outcome": "connected", "address": address}),
        NetworkReply::Http { address, status, headers, body } => {
            let (field, body) = match String::from_utf8(body) {
                Ok(text) => ("body", text),
                Err(error) => ("bodyBase64", STANDARD.encode(error.as_bytes())),
            };
            json!({"outcome": "http", "address": address, "status": status, "headers": headers, field: body})
        }
        NetworkReply::NoName | NetworkReply::NoServer => failure("noName", "", "no such host"),
        NetworkReply::Refused { address } => {
            failure("refused", &address, "connect: connection refused")
        }
        NetworkReply::TimedOut { address } => failure("timedOut", &address, "i/o timeout"),
        NetworkReply::NotSimulated(subject) => failure(
            "notSimulated",
            &subject,
            &format!("[prova] the response of {subject} is not simulated"),
        ),
    }
}
