//! The descriptions of ConfigMaps and Secrets.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use crate::context::Context;
use crate::error::Result;
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::describe::output_templates::{METADATA, fill_template};

fn decode_base64(text: &str) -> Vec<u8> {
    BASE64_STANDARD.decode(text).unwrap_or_default()
}

pub(super) fn describe_config_map(_: &mut Context<'_>, object: &Value) -> Result<String> {
    let data: String = object
        .string_entries_at("data")
        .iter()
        .map(|(key, value)| format!("{key}:\n----\n{value}\n\n"))
        .collect();
    let binary = object
        .string_entries_at("binaryData")
        .into_iter()
        .map(|(key, value)| format!("{key}: {} bytes\n", decode_base64(value).len()));
    Ok(format!(
        "{}\nData\n====\n{data}\nBinaryData\n====\n{}\n",
        fill_template(object, METADATA),
        binary.collect::<String>()
    ))
}

pub(super) fn describe_secret(_: &mut Context<'_>, secret: &Value) -> Result<String> {
    let entry = |(key, value): (&str, &str)| match (key, secret.str_at("type")) {
        ("token", "kubernetes.io/service-account-token") => {
            format!("{key}:\t{}\n", String::from_utf8_lossy(&decode_base64(value)))
        }
        _ => format!("{key}:\t{} bytes\n", decode_base64(value).len()),
    };
    let data: String = secret.string_entries_at("data").into_iter().map(entry).collect();
    Ok(fill_template(secret, &[METADATA, "\nType:\t{type}\n\nData\n====\n"].concat()) + &data)
}
