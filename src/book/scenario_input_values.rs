//! Reads a run's input values from its settings and its scenario, without running it.

use serde::Deserialize;

use crate::cluster::Configs;
use crate::scenario::diagnostic::Diagnostics;
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::{Files, Sources};
use crate::scenario::syntax_tree::{Node, Value};
use crate::scenario::{ron, settings};

use super::scenario_measurements::{WHOLE, plan};
use super::source_loader::scenario_file;

/// A number that a run is given.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Input {
    /// Its name in the prose.
    pub name: String,
    /// The scenario.
    #[serde(default)]
    pub run: String,
    /// Where it stands.
    pub of: Given,
}

/// Where a number stands. A duration counts in seconds.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Given {
    /// A setting, by the name of its flag: the scenario's value, or else the default.
    Setting(String),
    /// Between two renewals of a node's Lease; a kubelet has no flag for it.
    LeaseRenewal,
    /// How many machines the cluster has, with those of the control plane.
    Machines,
    /// A value of the scenario: `steps.0.at`. An item of a list is meant by its place from 0, or by
    /// its name; a list counts as its length.
    Scenario(String),
    /// A value of the file that this stands in, in the same way: `dials.sabir.seeds`.
    Here(String),
    /// The first less the second.
    Difference(Box<Two>),
    /// The first divided by the second.
    Ratio(Box<Two>),
}

/// Two numbers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Two {
    /// One.
    pub first: Given,
    /// The other.
    pub second: Given,
}

/// What an input of the file `here` is \[thousandths\].
///
/// Errors: it is not there, or it is no number.
pub fn value(input: &Input, here: &str, sources: &dyn Sources) -> Result<u64, String> {
    let found = given(&input.of, (&scenario_file(&input.run), here), sources);
    found.map_err(|why| format!("`{}` sayısı: {why}", input.name))
}

fn given(of: &Given, files: (&str, &str), sources: &dyn Sources) -> Result<u64, String> {
    let (scenario, here) = files;
    let both = |two: &Two| -> Result<(u64, u64), String> {
        Ok((given(&two.first, files, sources)?, given(&two.second, files, sources)?))
    };
    let cluster = || plan(scenario, (None, &[]), sources).map(|plan| plan.cluster);
    match of {
        Given::Setting(name) => {
            let setting =
                settings::find(name).map_err(|_| format!("`{name}` diye bir ayar yok"))?;
            let changed = cluster()?.settings.get(&setting.full_name()).cloned();
            amount(&changed.unwrap_or(setting.default))
                .ok_or_else(|| format!("`{name}` sayı değil"))
        }
        Given::LeaseRenewal => {
            let (cluster, mut configs) = (cluster()?, Configs::default());
            for (name, text) in cluster.settings.iter().filter(|it| it.0.starts_with("kubelet.")) {
                configs.set(name, text).map_err(|why| why.to_string())?;
            }
            Ok(configs.kubelet.lease_renew_interval().as_millis())
        }
        Given::Machines => {
            cluster().map(|it| (u64::from(it.control_planes) + it.nodes.len() as u64) * WHOLE)
        }
        Given::Scenario(path) => written(scenario, path, sources),
        Given::Here(path) => written(here, path, sources),
        Given::Difference(two) => {
            let (first, second) = both(two)?;
            first.checked_sub(second).ok_or_else(|| "fark sıfırdan küçük".to_owned())
        }
        Given::Ratio(two) => {
            let (first, second) = both(two)?;
            (first * WHOLE).checked_div(second).ok_or_else(|| "bölen sıfır".to_owned())
        }
    }
}

/// `300` and `5m` \[thousandths\]; what follows a blank does not count.
pub(super) fn amount(text: &str) -> Option<u64> {
    let first = text.split(' ').next()?;
    match first.parse::<u64>() {
        Ok(whole) => whole.checked_mul(WHOLE),
        Err(_) => first.parse().ok().map(|duration: Duration| duration.0.as_millis()),
    }
}

/// The number at the end of a path in a file of RON.
fn written(name: &str, path: &str, sources: &dyn Sources) -> Result<u64, String> {
    let text = sources.read(name).map_err(|_| format!("{name} okunamadı"))?;
    let mut files = Files::new();
    let id = files.add(name, text.as_str());
    let tree = files.get(id).and_then(|file| ron::read(file, id, &mut Diagnostics::default()));
    let node = tree.as_ref().and_then(|tree| path.split('.').try_fold(tree, inside));
    node.and_then(number).ok_or_else(|| format!("{name} içinde `{path}` diye bir sayı yok"))
}

fn inside<'n>(node: &'n Node, step: &str) -> Option<&'n Node> {
    let is_named = |item: &&Node| {
        ["name", "id"].iter().any(|key| item.get(key).and_then(Node::text) == Some(step))
    };
    match step.parse::<usize>() {
        Ok(place) => node.items().get(place),
        Err(_) => node.get(step).or_else(|| node.items().iter().find(is_named)),
    }
}

fn number(node: &Node) -> Option<u64> {
    if let Value::Seq(items) = &node.value {
        return Some(items.len() as u64 * WHOLE);
    }
    match node.int() {
        Some(whole) => u64::try_from(whole).ok()?.checked_mul(WHOLE),
        None => amount(node.text()?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::book::chapter_ron_schema;
    use crate::scenario::source::Texts;

    #[test]
    fn inputs_are_those_of_the_scenario_and_else_the_defaults() {
        let scenario = r#"(title: "t", until: "9m",
            cluster: (nodes: [(name: "n", count: 3)], settings: {"nodeLeaseDurationSeconds": "20s"}),
            steps: [(at: "1m", do: crash(node("n1"))), (at: "90s", do: recover(node("n1")))])"#;
        let here = r#"(inputs: [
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
        let sources = Texts::new().with("scenarios/t.ron", scenario).with("x.ron", here);
        let stages = chapter_ron_schema::parse("x.ron", here).value.expect("readable");
        let found = stages[0].inputs.iter().map(|one| value(one, "x.ron", &sources).ok());
        let found: Vec<Option<u64>> = found.collect();
        let wanted = [20_000, 300_000, 5_000, 4_000, 3_000, 30_000, 1_500, 10_000].map(Some);
        assert_eq!(found, [&wanted[..], &[None, None]].concat());
    }
}
