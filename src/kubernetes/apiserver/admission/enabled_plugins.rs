//! Selects the admission plugins that have to run for a write.

use std::sync::LazyLock;

use crate::api::Kind;

use super::{Attributes, NamedPlugin, PLUGINS};

/// The plugins that handle one kind.
struct KindPlugins {
    all: Vec<&'static NamedPlugin>,
    /// The plugins that must run even if the cluster has no admission webhooks or policies.
    compiled_in: Vec<&'static NamedPlugin>,
}

/// Indexed by kind. The last entry is for custom resources and contains all plugins.
static PLUGINS_BY_KIND: LazyLock<Vec<KindPlugins>> = LazyLock::new(|| {
    let for_kind = |kind: Option<Kind>| {
        let handles =
            |(_, plugin): &&NamedPlugin| kind.is_none_or(|kind| plugin.handles_kind(kind));
        let all: Vec<_> = PLUGINS.iter().filter(handles).collect();
        let compiled_in = all.iter().copied().filter(|(_, plugin)| !plugin.is_dynamic()).collect();
        KindPlugins { all, compiled_in }
    };
    Kind::ALL.into_iter().map(Some).chain([None]).map(for_kind).collect()
});

/// The enabled plugins that handle the kind of this write.
pub(super) fn enabled_plugins(call: &Attributes<'_>) -> impl Iterator<Item = &'static NamedPlugin> {
    let disabled = call.context.disabled;
    let KindPlugins { all, compiled_in } = &PLUGINS_BY_KIND[call.kind.index()];
    let plugins = if call.context.registrations.is_empty() { compiled_in } else { all };
    plugins.iter().copied().filter(move |(name, _)| !disabled.contains(name))
}
