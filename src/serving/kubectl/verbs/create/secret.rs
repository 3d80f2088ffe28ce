//! Implements the `kubectl create secret` subcommands.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail};
use crate::json_field_access::{JsonFieldAccess, go_json};
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};

use super::config_map::{CONFIG_MAP, DataEntries, SOURCE_FLAGS, read_data_sources};

pub(in crate::verbs) const SECRET_GENERIC: Verb = Verb {
    name: "create secret generic",
    aliases: &[],
    summary: "Create a secret from files or literal values",
    flags: &[GENERATOR_FLAGS, SOURCE_FLAGS, "type="],
    run: |cx| {
        let object = new_object(cx.args, "v1", "Secret")?;
        let data = read_data_sources(cx, &object)?;
        create_secret(cx, object, cx.args.get_str("type"), data)
    },
    ..CONFIG_MAP
};

pub(in crate::verbs) const SECRET_TLS: Verb = Verb {
    name: "create secret tls",
    aliases: &[],
    usage: "NAME --cert=FILE --key=FILE",
    summary: "Create a TLS secret",
    flags: &[GENERATOR_FLAGS, "cert= key= !append-hash"],
    run: create_tls_secret,
};

pub(in crate::verbs) const SECRET_REGISTRY: Verb = Verb {
    name: "create secret docker-registry",
    aliases: &[],
    usage: "NAME --docker-username=USER --docker-password=PASSWORD [--docker-server=SERVER]",
    summary: "Create a secret for use with a Docker registry",
    flags: &[
        GENERATOR_FLAGS,
        "docker-username= docker-password= docker-email= docker-server= !from-file= !append-hash",
    ],
    run: create_registry_secret,
};

fn create_secret(
    cx: &mut Context<'_>,
    mut object: Value,
    secret_type: &str,
    data: DataEntries,
) -> Result {
    object.set_unless_empty("type", secret_type);
    for (key, value) in data {
        object.insert("data", &key, BASE64_STANDARD.encode(value));
    }
    create_and_print(cx, "secrets", "secret", object)
}

/// Simplified: kubectl also checks that the key belongs to the certificate.
fn create_tls_secret(cx: &mut Context<'_>) -> Result {
    let (args, mut data) = (cx.args, DataEntries::new());
    let object = new_object(args, "v1", "Secret")?;
    if args.get_str("cert").is_empty() || args.get_str("key").is_empty() {
        return fail("key and cert must be specified");
    }
    for (key, flag, label) in [("tls.crt", "cert", "certificate"), ("tls.key", "key", "key")] {
        let path = args.get_str(flag);
        let bytes = cx
            .read_file(path)
            .map_err_message(|error| format!("Cannot read file {path}, {error}"))?;
        if !String::from_utf8_lossy(&bytes).contains("-----BEGIN ") {
            return fail(format!("tls: failed to find any PEM data in {label} input"));
        }
        data.insert(key.to_owned(), bytes);
    }
    create_secret(cx, object, "kubernetes.io/tls", data)
}

fn create_registry_secret(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let object = new_object(args, "v1", "Secret")?;
    let (user, password) = (args.get_str("docker-username"), args.get_str("docker-password"));
    if user.is_empty() || password.is_empty() {
        return fail(
            "either --from-file or the combination of --docker-username, --docker-password and \
             --docker-server is required",
        );
    }
    let auth = BASE64_STANDARD.encode(format!("{user}:{password}"));
    // Built by hand to match the field order of the Go struct.
    let fields = [
        ("username", user),
        ("password", password),
        ("email", args.get_str("docker-email")),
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
    create_secret(
        cx,
        object,
        "kubernetes.io/dockerconfigjson",
        DataEntries::from([(".dockerconfigjson".to_owned(), config.into())]),
    )
}
