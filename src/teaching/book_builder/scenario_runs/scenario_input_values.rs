//! Reads a run's input values from its settings and its scenario, without running it.

use serde::Deserialize;

use crate::cluster::Configs;
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::{SourceFiles, Sources};
use crate::scenario::syntax_tree::{SyntaxNode, Value};
use crate::scenario::{ron, settings};

use super::scenario_measurements::{SCALE, load_plan};
use crate::loading::source_loader::scenario_file;

/// A number that is an input of a run.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Input")]
pub struct InputNumber {
    /// The name used in the prose.
    pub name: String,
    /// The scenario.
    #[serde(default)]
    pub run: String,
    /// The source of the value.
    pub of: InputExpr,
}

/// The source of an input value. Durations are in seconds.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Given")]
pub enum InputExpr {
    /// The value of a setting, identified by its flag name. The default is used if the scenario does not set
    /// it.
    Setting(String),
    /// The renewal interval of a node's Lease, for which the kubelet has no flag.
    LeaseRenewal,
    /// The number of machines, including the control plane.
    Machines,
    /// A path in the scenario, such as `steps.0.at`. List items are selected by index or name; a list
    /// evaluates to its length.
    Scenario(String),
    /// A path in the chapter's own RON file, such as `dials.sabir.seeds`.
    Here(String),
    /// The first operand minus the second.
    Difference(Box<InputOperands>),
    /// The first divided by the second.
    Ratio(Box<InputOperands>),
}

/// The operands of a difference or ratio.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Two")]
pub struct InputOperands {
    /// The left operand.
    pub first: InputExpr,
    /// The right operand.
    pub second: InputExpr,
}

/// Evaluates an input that is defined in `chapter_file`. The result is in thousandths.
///
/// Errors: the value is missing or not a number.
pub fn value(
    input: &InputNumber,
    chapter_file: &str,
    sources: &dyn Sources,
) -> Result<u64, String> {
    let found = evaluate_expression(&input.of, (&scenario_file(&input.run), chapter_file), sources);
    found.map_err(|error| format!("`{}` sayısı: {error}", input.name))
}

fn evaluate_expression(
    expr: &InputExpr,
    files: (&str, &str),
    sources: &dyn Sources,
) -> Result<u64, String> {
    let (scenario, chapter_file) = files;
    let both = |operands: &InputOperands| -> Result<(u64, u64), String> {
        Ok((
            evaluate_expression(&operands.first, files, sources)?,
            evaluate_expression(&operands.second, files, sources)?,
        ))
    };
    let cluster = || load_plan(scenario, (None, &[]), sources).map(|plan| plan.cluster);
    match expr {
        InputExpr::Setting(name) => {
            let setting =
                settings::find(name).map_err(|_| format!("`{name}` diye bir ayar yok"))?;
            let changed = cluster()?.settings.get(&setting.full_name()).cloned();
            parse_amount(&changed.unwrap_or(setting.default))
                .ok_or_else(|| format!("`{name}` sayı değil"))
        }
        InputExpr::LeaseRenewal => {
            let (cluster, mut configs) = (cluster()?, Configs::default());
            for (name, text) in
                cluster.settings.iter().filter(|setting| setting.0.starts_with("kubelet."))
            {
                configs.set(name, text).map_err(|error| error.to_string())?;
            }
            Ok(configs.kubelet.lease_renew_interval().as_millis())
        }
        InputExpr::Machines => cluster().map(|cluster| {
            (u64::from(cluster.control_planes) + cluster.nodes.len() as u64) * SCALE
        }),
        InputExpr::Scenario(path) => read_ron_number(scenario, path, sources),
        InputExpr::Here(path) => read_ron_number(chapter_file, path, sources),
        InputExpr::Difference(operands) => {
            let (first, second) = both(operands)?;
            first.checked_sub(second).ok_or_else(|| "fark sıfırdan küçük".to_owned())
        }
        InputExpr::Ratio(operands) => {
            let (first, second) = both(operands)?;
            (first * SCALE).checked_div(second).ok_or_else(|| "bölen sıfır".to_owned())
        }
    }
}

/// Parses `300` or `5m` into thousandths, ignoring anything after a space.
pub(super) fn parse_amount(text: &str) -> Option<u64> {
    let first = text.split(' ').next()?;
    match first.parse::<u64>() {
        Ok(integer) => integer.checked_mul(SCALE),
        Err(_) => first.parse().ok().map(|duration: Duration| duration.0.as_millis()),
    }
}

/// Reads the number at `path` in a RON file.
fn read_ron_number(name: &str, path: &str, sources: &dyn Sources) -> Result<u64, String> {
    let text = sources.read(name).map_err(|_| format!("{name} okunamadı"))?;
    let mut files = SourceFiles::new();
    let id = files.add(name, text.as_str());
    let tree =
        files.get(id).and_then(|file| ron::parse_ron_file(file, id, &mut Diagnostics::default()));
    let node = tree.as_ref().and_then(|tree| path.split('.').try_fold(tree, child_node));
    node.and_then(node_to_number).ok_or_else(|| format!("{name} içinde `{path}` diye bir sayı yok"))
}

fn child_node<'n>(node: &'n SyntaxNode, step: &str) -> Option<&'n SyntaxNode> {
    let is_named = |item: &&SyntaxNode| {
        ["name", "id"].iter().any(|key| item.get(key).and_then(SyntaxNode::text) == Some(step))
    };
    match step.parse::<usize>() {
        Ok(index) => node.items().get(index),
        Err(_) => node.get(step).or_else(|| node.items().iter().find(is_named)),
    }
}

fn node_to_number(node: &SyntaxNode) -> Option<u64> {
    if let Value::Seq(items) = &node.value {
        return Some(items.len() as u64 * SCALE);
    }
    match node.int() {
        Some(integer) => u64::try_from(integer).ok()?.checked_mul(SCALE),
        None => parse_amount(node.text()?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::loading::chapter_ron_schema;
    use crate::scenario::source::InMemorySources;

    #[test]
    fn input_values_are_read_from_scenario_with_fallback_to_defaults() {
        let scenario = r#"(title: "t", until: "9m",
            cluster: (nodes: [(name: "n", count: 3)], settings: {"nodeLeaseDurationSeconds": "20s"}),
            steps: [(at: "1m", do: crash(node("n1"))), (at: "90s", do: recover(node("n1")))])"#;
        let chapter_file = r#"(inputs: [
            (name: "a", run: "t", of: setting("nodeLeaseDurationSeconds")),
            (name: "b", run: "t", of: setting("default-unreachable-toleration-seconds")),
            (name: "c", run: "t", of: lease_renewal),
            (name: "d", run: "t", of: machines),
            (name: "e", run: "t", of: scenario("cluster.nodes.n.count")),
            (name: "f", run: "t", of: difference(scenario("steps.1.at"), scenario("steps.0.at"))),
            (name: "g", run: "t", of: ratio(scenario("steps.1.at"), scenario("steps.0.at"))),
            (name: "h", of: here("inputs")),
            (name: "i", run: "t", of: scenario("steps.2.at")),
            (name: "j", run: "t", of: setting("no-such-flag")),
        ])"#;
        let sources =
            InMemorySources::new().with("scenarios/t.ron", scenario).with("x.ron", chapter_file);
        let stages =
            chapter_ron_schema::parse_chapter_specs("x.ron", chapter_file).value.expect("readable");
        let found = stages[0].inputs.iter().map(|input| value(input, "x.ron", &sources).ok());
        let found: Vec<Option<u64>> = found.collect();
        let expected = [20_000, 300_000, 5_000, 4_000, 3_000, 30_000, 1_500, 10_000].map(Some);
        assert_eq!(found, [&expected[..], &[None, None]].concat());
    }
}
