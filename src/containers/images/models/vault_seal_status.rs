//! Vault's seal status: `vault status` fails until the server is unsealed.
//!
//! Source: developer.hashicorp.com/vault/docs/commands/status, /docs/concepts/seal.

use crate::Catalog;
use crate::ProgramModel;
use crate::api::{Container, Object};

pub const UNSEAL_COMMAND: &str = "vault operator unseal";

/// Whether `probe` checks a server that starts sealed and is not auto-unsealed by a configuration in
/// `objects`.
pub fn is_sealed(
    catalog: &Catalog,
    container: &Container,
    probe: &Container,
    objects: &[&Object],
) -> bool {
    let words = |container: &Container| {
        container.command.iter().chain(&container.args).cloned().collect::<Vec<_>>()
    };
    let has_arg = |container: &Container, word: &str| {
        words(container).join(" ").split_whitespace().any(|arg| arg.trim_matches('"') == word)
    };
    // A `seal` stanza names a key, often in a cloud KMS, with which Vault unseals itself.
    let configures_auto_unseal = |object: &&&Object| {
        let texts = object.to_json();
        let texts = ["data", "stringData"].map(|name| texts[name].to_string());
        texts.iter().any(|text| text.contains("seal \\\""))
    };
    if !catalog.program(&container.image).is(ProgramModel::Vault) {
        return false;
    }
    let container = &crate::commands::with_predicted_server(catalog, container);
    has_arg(probe, "status")
        // Without arguments the image starts a dev server, which is not sealed.
        && has_arg(container, "server")
        && !has_arg(container, "-dev")
        && !objects.iter().any(|object| configures_auto_unseal(&object))
}
