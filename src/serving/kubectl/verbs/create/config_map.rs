//! Implements `kubectl create configmap`, and the data source flags shared with `kubectl create secret`.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};

pub(super) const SOURCE_FLAGS: &str = "from-literal= from-file= from-env-file= !append-hash";

pub(in crate::verbs) const CONFIG_MAP: Verb = Verb {
    name: "create configmap",
    aliases: &["cm"],
    usage: "NAME [--from-literal=KEY=VALUE] [--from-file=[KEY=]FILE]",
    summary: "Create a config map from files or literal values",
    flags: &[GENERATOR_FLAGS, SOURCE_FLAGS],
    run: create_config_map,
};

pub(super) type DataEntries = BTreeMap<String, Vec<u8>>;

/// Reads the data entries specified with `--from-file`, `--from-literal` and `--from-env-file`.
pub(super) fn read_data_sources(cx: &mut Context<'_>, object: &Value) -> Result<DataEntries> {
    let (args, mut entries) = (cx.args, Vec::new());
    if args.get("from-env-file").is_some()
        && args.get("from-file").or(args.get("from-literal")).is_some()
    {
        return fail("from-env-file cannot be combined with from-file or from-literal");
    }
    for source in args.get_list("from-file") {
        let (key, path) =
            source.split_once('=').unwrap_or((source.rsplit('/').next().unwrap_or(source), source));
        entries.push((
            key.to_owned(),
            cx.read_file(path).map_err_message(|error| format!("error reading {path}: {error}"))?,
        ));
    }
    for source in args.get_all("from-literal") {
        let pair = source.split_once('=').filter(|(key, _)| !key.is_empty());
        let (key, value) =
            pair.ok_or(format!("invalid literal source {source}, expected key=value"))?;
        entries.push((key.to_owned(), value.into()));
    }
    for path in args.get_list("from-env-file") {
        let bytes =
            cx.read_file(path).map_err_message(|error| format!("error reading {path}: {error}"))?;
        let text = String::from_utf8_lossy(&bytes);
        let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim_start);
        for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let (key, value) = line.split_once('=').unwrap_or((line, ""));
            entries.push((key.to_owned(), value.into()));
        }
    }
    let (mut data, kind) = (DataEntries::new(), object.str_at("kind"));
    for (key, value) in entries {
        if key.is_empty() || !key.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c)) {
            let article = if kind == "Secret" { "" } else { "a " };
            return fail(format!(
                "{} is not {article}valid key name for a {kind}{} a valid config key must consist \
                 of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  \
                 or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')",
                quote(&key),
                if kind == "Secret" { "" } else { ":" }
            ));
        }
        if data.insert(key.clone(), value).is_some() {
            let problem = "another key by that name already exists";
            return fail(match kind {
                "Secret" => format!("cannot add key {key}, {problem}"),
                _ => format!(
                    "cannot add key {}, {problem} in Data for ConfigMap {}",
                    quote(&key),
                    quote(object.name())
                ),
            });
        }
    }
    Ok(data)
}

fn create_config_map(cx: &mut Context<'_>) -> Result {
    let mut object = new_object(cx.args, "v1", "ConfigMap")?;
    for (key, value) in read_data_sources(cx, &object)? {
        match String::from_utf8(value) {
            Ok(text) => object.insert("data", &key, text),
            Err(binary) => {
                object.insert("binaryData", &key, BASE64_STANDARD.encode(binary.as_bytes()))
            }
        }
    }
    create_and_print(cx, "configmaps", "configmap:", object)
}
