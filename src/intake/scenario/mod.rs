//! Loads and checks scenarios and manifests, which describe what a run should do.
//!
//! Manifests (Kubernetes YAML) and scenarios (RON) become trees with places ([`syntax_tree`]), trees
//! become typed values, values are checked against each other, and out comes a plan that the
//! laboratory executes, or every error at once, each at its very word.
//!
//! This module opens no file: texts come in through [`source::Sources`].
//!
//! | file | what lives there |
//! |---|---|
//! | `load` | the entry point: from file names to a plan and diagnostics |
//! | `file` `target` `values` | the scenario language |
//! | `faults` `steps` `expect` | its words, one file each |
//! | `format` | recognizes a file of a later format version |
//! | `context` | what a step can do to a running cluster |
//! | `check` | names, moments, contradictions |
//! | `plan` `implicit` | what the laboratory gets; a scenario for manifests that come alone |
//! | `dump` | a cluster that was there before, as `kubectl get` prints it |
//! | `settings` | a name from a scenario finds its constant |
//! | `manifest` | Kubernetes YAML, strictly |
//! | `yaml` `ron` `syntax_tree` | texts become trees with places, trees become values |
//! | `encoding` `lookalike` `limits` | bytes become text; characters that look like others; all limits on input |
//! | `insert_entry` `remove_entry` | one more entry in a text, and one less |
//! | `generate` | the text of a scenario that plays what the command line named |
//! | `file_names` | file names of Windows |
//! | `source` `diagnostic` `suggest` `render_diagnostics` | places, findings, did-you-mean, how they are shown |
//!
//! Imports: api, programs, cluster, controllers, hosts, kernel, runtime, texts, wire
//! Layer: 5

pub mod caveats;
pub mod check;
pub mod context;
pub mod diagnostic;
pub mod dump;
#[doc(hidden)]
pub mod encoding;
pub mod expect;
pub mod faults;
pub mod file;
#[doc(hidden)]
pub mod file_names;
#[doc(hidden)]
pub mod format;
pub mod generate;
pub mod implicit;
pub mod insert_entry;
#[doc(hidden)]
pub mod limits;
pub mod load;
mod lookalike;
pub mod manifest;
pub mod plan;
pub mod remove_entry;
pub mod render_diagnostics;
pub mod ron;
pub mod settings;
pub mod source;
pub mod steps;
pub mod suggest;
pub mod syntax_tree;
pub mod target;
pub mod values;
pub mod yaml;

#[doc(hidden)]
pub use crate::aliases::scenario::*;

pub use load::{
    Besides, Loaded, Overrides, action, action_now, action_with_objects, findings, load, manifests,
};
pub use plan::Plan;

/// A commented scenario to begin with; what `prova new` writes.
#[must_use]
pub const fn template(lang: crate::texts::Lang) -> &'static str {
    match lang {
        crate::texts::Lang::Tr => include_str!("template.ron"),
        crate::texts::Lang::En => include_str!("template.en.ron"),
    }
}

/// The former name of the Turkish [`template`].
#[doc(hidden)]
pub const TEMPLATE: &str = template(crate::texts::Lang::Tr);
