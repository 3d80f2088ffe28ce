//! The generators of ConfigMaps and Secrets.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use crate::error::{Catch, Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::{Json, go_json};
use crate::suspend_and_resume::Context;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR, finish, named};

const SOURCES: &str = "from-literal= from-file= from-env-file= !append-hash";

pub(in crate::verbs) const CONFIG_MAP: Verb = Verb {
    name: "create configmap",
    aliases: &["cm"],
    usage: "NAME [--from-literal=KEY=VALUE] [--from-file=[KEY=]FILE]",
    summary: "Create a config map from files or literal values",
    flags: &[GENERATOR, SOURCES],
    run: config_map,
};

pub(in crate::verbs) const SECRET_GENERIC: Verb = Verb {
    name: "create secret generic",
    aliases: &[],
    summary: "Create a secret from files or literal values",
    flags: &[GENERATOR, SOURCES, "type="],
    run: |cx| {
        let object = named(cx.args, "v1", "Secret")?;
        let data = data(cx, &object)?;
        secret(cx, object, cx.args.text("type"), data)
    },
    ..CONFIG_MAP
};

pub(in crate::verbs) const SECRET_TLS: Verb = Verb {
    name: "create secret tls",
    aliases: &[],
    usage: "NAME --cert=FILE --key=FILE",
    summary: "Create a TLS secret",
    flags: &[GENERATOR, "cert= key= !append-hash"],
    run: tls,
};

pub(in crate::verbs) const SECRET_REGISTRY: Verb = Verb {
    name: "create secret docker-registry",
    aliases: &[],
    usage: "NAME --docker-username=USER --docker-password=PASSWORD [--docker-server=SERVER]",
    summary: "Create a secret for use with a Docker registry",
    flags: &[
        GENERATOR,
        "docker-username= docker-password= docker-email= docker-server= !from-file= !append-hash",
    ],
    run: registry,
};

type Data = BTreeMap<String, Vec<u8>>;

/// The entries of `--from-file`, `--from-literal` and `--from-env-file`.
fn data(cx: &mut Context<'_>, object: &Value) -> Result<Data> {
    let (args, mut entries) = (cx.args, Vec::new());
    if args.get("from-env-file").is_some()
        && args.get("from-file").or(args.get("from-literal")).is_some()
    {
        return fail("from-env-file cannot be combined with from-file or from-literal");
    }
    for source in args.list("from-file") {
        let (key, path) =
            source.split_once('=').unwrap_or((source.rsplit('/').next().unwrap_or(source), source));
        entries.push((
            key.to_owned(),
            cx.file(path).or_say(|error| format!("error reading {path}: {error}"))?,
        ));
    }
    for source in args.every("from-literal") {
        let pair = source.split_once('=').filter(|(key, _)| !key.is_empty());
        let (key, value) =
            pair.ok_or(format!("invalid literal source {source}, expected key=value"))?;
        entries.push((key.to_owned(), value.into()));
    }
    for path in args.list("from-env-file") {
        let bytes = cx.file(path).or_say(|error| format!("error reading {path}: {error}"))?;
        let text = String::from_utf8_lossy(&bytes);
        let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim_start);
        for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let (key, value) = line.split_once('=').unwrap_or((line, ""));
            entries.push((key.to_owned(), value.into()));
        }
    }
    let (mut data, kind) = (Data::new(), object.text("kind"));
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

fn config_map(cx: &mut Context<'_>) -> Result {
    let mut object = named(cx.args, "v1", "ConfigMap")?;
    for (key, value) in data(cx, &object)? {
        match String::from_utf8(value) {
            Ok(text) => object.insert("data", &key, text),
            Err(binary) => {
                object.insert("binaryData", &key, BASE64_STANDARD.encode(binary.as_bytes()))
            }
        }
    }
    finish(cx, "configmaps", "configmap:", object)
}

fn secret(cx: &mut Context<'_>, mut object: Value, secret_type: &str, data: Data) -> Result {
    object.set_unless_empty("type", secret_type);
    for (key, value) in data {
        object.insert("data", &key, BASE64_STANDARD.encode(value));
    }
    finish(cx, "secrets", "secret", object)
}

/// Simplified: kubectl also checks that the key belongs to the certificate.
fn tls(cx: &mut Context<'_>) -> Result {
    let (args, mut data) = (cx.args, Data::new());
    let object = named(args, "v1", "Secret")?;
    if args.text("cert").is_empty() || args.text("key").is_empty() {
        return fail("key and cert must be specified");
    }
    for (key, flag, what) in [("tls.crt", "cert", "certificate"), ("tls.key", "key", "key")] {
        let path = args.text(flag);
        let bytes = cx.file(path).or_say(|error| format!("Cannot read file {path}, {error}"))?;
        if !String::from_utf8_lossy(&bytes).contains("-----BEGIN ") {
            return fail(format!("tls: failed to find any PEM data in {what} input"));
        }
        data.insert(key.to_owned(), bytes);
    }
    secret(cx, object, "kubernetes.io/tls", data)
}

fn registry(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let object = named(args, "v1", "Secret")?;
    let (user, password) = (args.text("docker-username"), args.text("docker-password"));
    if user.is_empty() || password.is_empty() {
        return fail(
            "either --from-file or the combination of --docker-username, --docker-password and \
             --docker-server is required",
        );
    }
    let auth = BASE64_STANDARD.encode(format!("{user}:{password}"));
    // The order of the fields is that of Go's type, so the text is put together here.
    let fields = [
        ("username", user),
        ("password", password),
        ("email", args.text("docker-email")),
        ("auth", &auth),
    ];
    let fields = fields.iter().filter(|(_, value)| !value.is_empty());
    let fields = crate::go_formatting::join(
        fields.map(|(key, value)| format!("\"{key}\":{}", go_json(&json!(value)))),
        ",",
    );
    let server =
        go_json(&json!(args.get("docker-server").unwrap_or("https://index.docker.io/v1/")));
    let config = format!("{{\"auths\":{{{server}:{{{fields}}}}}}}");
    secret(
        cx,
        object,
        "kubernetes.io/dockerconfigjson",
        Data::from([(".dockerconfigjson".to_owned(), config.into())]),
    )
}
