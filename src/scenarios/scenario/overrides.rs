//! Applies command-line overrides to a scenario.

use crate::check::{NameInventory, ScenarioChecker, apply_set_options};
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::load::Overrides;
use crate::scalar_types::Duration;
use crate::schema::{Cluster, NodeGroup, Scenario};
use crate::simulation_texts::diagnostics::ron_syntax as ron_texts;
use crate::source::{FileId, SourceFiles, SourceLocation, Span};
use crate::syntax_tree::spanned::Spanned;

/// Returns a node group name (`n`, `nn` and so on) whose node names do not conflict with those of other
/// groups.
fn unused_group_name(others: &[NodeGroup]) -> String {
    let is_taken = |name: &str| {
        let names = others.iter().map(|group| group.name.value.as_str());
        let mut stems = names.map(|other| other.trim_end_matches(|c: char| c.is_ascii_digit()));
        stems.any(|stem| stem == name)
    };
    let mut name = "n".to_owned();
    while is_taken(&name) {
        name.push('n');
    }
    name
}

/// Applies command-line overrides to the scenario.
///
/// Returns a synthetic source file for the command line, if diagnostics may refer to it.
pub(crate) fn apply_overrides(
    scenario: &mut Scenario,
    overrides: &Overrides,
    (files, diagnostics): (&mut SourceFiles, &mut Diagnostics),
) -> Option<FileId> {
    if let Some(seed) = overrides.seed {
        scenario.seed = seed;
    }
    if let Some(count) = overrides.nodes {
        let default = Cluster::default().nodes;
        let template = scenario.cluster.nodes.iter().chain(&default).next().cloned();
        // Autoscaled groups are kept.
        let all = std::mem::take(&mut scenario.cluster.nodes).into_iter().skip(1);
        let autoscaled: Vec<NodeGroup> = all.filter(|group| group.autoscale.is_some()).collect();
        if let Some(mut group) = template {
            group.name = Spanned::bare(unused_group_name(&autoscaled));
            group.count = Some(Spanned::bare(count));
            if let Some(sizes) = &mut group.autoscale {
                sizes.min = sizes.min.min(count);
                sizes.max.value = sizes.max.value.max(count);
            }
            scenario.cluster.nodes.push(group);
        }
        scenario.cluster.nodes.extend(autoscaled);
    }
    let mut line = String::new();
    if let Some(text) = &overrides.until {
        line.push_str("--until ");
        let span = Span::new(line.len(), line.len() + text.len());
        line.push_str(text);
        line.push('\n');
        match text.parse::<Duration>() {
            Ok(value) => scenario.until = Spanned { value, span: Span::default() },
            Err(_) => {
                let location = SourceLocation { file: FileId(files.iter().count()), span };
                let bad = Diagnostic::error(&ron_texts::BAD_DURATION, location);
                diagnostics.push(bad.arg("path", "--until").arg("found", text.as_str()));
            }
        }
    }
    let file = FileId(files.iter().count());
    let mut options = Vec::new();
    for text in &overrides.settings {
        line.push_str("--set ");
        options.push((line.len(), text.as_str()));
        line.push_str(text);
        line.push('\n');
    }
    let mut check = ScenarioChecker {
        inventory: &NameInventory::default(),
        diagnostics,
        file,
        current_span: Span::default(),
    };
    apply_set_options(&options, &mut scenario.cluster.settings, &mut check);
    (!line.is_empty()).then(|| files.add("prova run", line))
}
