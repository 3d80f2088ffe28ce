//! Vault's seal: `vault status` fails until somebody has unsealed the server.
//!
//! Source: developer.hashicorp.com/vault/docs/commands/status, /docs/concepts/seal.

use crate::Catalog;
use crate::Model;
use crate::api::{Container, Object};

/// The command that a sealed server waits for.
pub const UNSEAL: &str = "vault operator unseal";

/// Whether the command of `asks` probes a server that starts sealed, and that none of `objects` unseals.
#[must_use]
pub fn is_sealed(
    catalog: &Catalog,
    container: &Container,
    asks: &Container,
    objects: &[&Object],
) -> bool {
    let words = |own: &Container| own.command.iter().chain(&own.args).cloned().collect::<Vec<_>>();
    let says = |own: &Container, word: &str| {
        words(own).join(" ").split_whitespace().any(|it| it.trim_matches('"') == word)
    };
    // A `seal` in its configuration names a key, often of a cloud, with which Vault unseals itself.
    let opens = |own: &&&Object| {
        let texts = own.to_json();
        let texts = ["data", "stringData"].map(|name| texts[name].to_string());
        texts.iter().any(|own| own.contains("seal \\\""))
    };
    catalog.program(&container.image).is(Model::Vault)
        && says(asks, "status")
        // Without arguments the image starts a server for trying out, which is not sealed.
        && says(container, "server")
        && !says(container, "-dev")
        && !objects.iter().any(|own| opens(&own))
}
