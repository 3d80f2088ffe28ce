//! The text of the scenario that an experiment plays.
//!
//! Invariant: it names the dump and the manifests, and copies no pod template from them.

use std::fmt::Write as _;

use crate::api::well_known_constants::{CPU, EPHEMERAL_STORAGE, LABEL_ZONE, MEMORY, PODS};
use crate::api::{Kind, Node, ObjectKey, Quantity, Str};
use crate::kernel::{OrderedMap, SimTime};
use crate::texts::escaping::is_unprintable;

/// How every kept scenario begins. Only a file that begins like this is overwritten.
pub const SIGNATURE: &str = "// prova ask\n";
/// The bookmark at which the dashboard opens.
pub const FIRST_BREAK: &str = "first-break";

/// The end of a run that has not settled yet.
const OPEN_END: &str = "168h";
/// What a kubelet keeps back from a new node's memory: its default eviction threshold.
const RESERVED_MEMORY: i64 = 100 << 20;
/// Labels that tell one node from its equals, or that the scenario's `zone` sets.
const OWN_LABELS: [&str; 2] = ["kubernetes.io/hostname", "failure-domain.beta.kubernetes.io/zone"];

/// A scenario in the making.
#[derive(Clone, Debug, Default)]
pub struct Script {
    pub(super) title: String,
    pub(super) notes: String,
    pub(super) seed: u64,
    pub(super) until: Option<SimTime>,
    pub(super) setup: Setup,
    pub(super) settings: OrderedMap<String, String>,
    pub(super) steps: Vec<Step>,
    pub(super) expect: Vec<String>,
    pub(super) first_break: Option<SimTime>,
}

/// What must be known when a run begins: a run with another setup cannot be forked.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Setup {
    pub(super) nodes: Vec<String>,
    /// The groups of a cluster autoscaler, each with its zone.
    pub(super) autoscaled: Vec<(Option<Str>, String)>,
    pub(super) images: Vec<String>,
    pub(super) traffic: Vec<String>,
}

#[derive(Clone, Debug)]
pub(super) struct Step {
    pub(super) at: SimTime,
    pub(super) action: Words,
    pub(super) note: String,
}

/// What a step does.
#[derive(Clone, Debug)]
pub(super) enum Words {
    Plain(String),
    /// Applies the file of this name, which a kept scenario names from its own folder.
    Apply(String),
}

impl Script {
    /// The text; `path` gives the name by which it mentions a file.
    pub fn text(&self, dump: &[String], path: &dyn Fn(&str) -> String) -> String {
        let Setup { nodes, autoscaled, images, traffic } = &self.setup;
        let until = self.until.map_or_else(|| quoted(OPEN_END), time);
        let mut lines = vec![
            format!("{SIGNATURE}("),
            format!("    title: {},", quoted(&self.title)),
            format!("    notes: {},", quoted(&self.notes)),
            format!("    seed: {},", self.seed),
            format!("    until: {until},"),
            "    cluster: (".to_owned(),
        ];
        let mut list = |indent: usize, (open, close): (&str, char), items: Vec<String>| {
            let pad = " ".repeat(indent);
            if !items.is_empty() {
                lines.push(format!("{pad}{open}"));
                lines.extend(items.iter().map(|item| format!("{pad}    {item},")));
                lines.push(format!("{pad}{close},"));
            }
        };
        list(8, ("from: [", ']'), dump.iter().map(|name| quoted(&path(name))).collect());
        let groups = nodes.iter().chain(autoscaled.iter().map(|(_, group)| group));
        list(8, ("nodes: [", ']'), groups.cloned().collect());
        let addons = (!autoscaled.is_empty()).then(|| "metrics_server, cluster_autoscaler".into());
        list(8, ("addons: [", ']'), addons.into_iter().collect());
        list(8, ("images: {", '}'), images.clone());
        let setting = |(name, value): (&String, &String)| [quoted(name), quoted(value)].join(": ");
        list(8, ("settings: {", '}'), self.settings.iter().map(setting).collect());
        lines.push("    ),".to_owned());
        let mark = |at| format!("(name: {}, at: {})", quoted(FIRST_BREAK), time(at));
        for (name, items) in [
            ("traffic", traffic.clone()),
            ("steps", self.steps.iter().map(|step| step.text(path)).collect()),
            ("expect", self.expect.clone()),
            ("bookmarks", self.first_break.map(mark).into_iter().collect()),
        ] {
            if !items.is_empty() {
                lines
                    .push(format!("    {name}: [\n        {},\n    ],", items.join(",\n        ")));
            }
        }
        lines.join("\n") + "\n)\n"
    }
}

impl Step {
    fn text(&self, path: &dyn Fn(&str) -> String) -> String {
        let action = match &self.action {
            Words::Plain(words) => words.clone(),
            Words::Apply(file) => format!("apply({})", quoted(&path(file))),
        };
        let note = Some(&self.note).filter(|note| !note.is_empty());
        let note = note.map(|note| format!(", note: {}", quoted(note))).unwrap_or_default();
        format!("(at: {}, do: {action}{note})", time(self.at))
    }
}

/// A string of RON.
pub(super) fn quoted(text: &str) -> String {
    let mut out = '"'.to_string();
    for letter in text.chars() {
        if letter.is_control() || is_unprintable(letter) {
            // Writing to a String cannot fail.
            let _ = write!(out, "\\u{{{:x}}}", u32::from(letter));
        } else {
            out.extend(matches!(letter, '"' | '\\').then_some('\\').into_iter().chain([letter]));
        }
    }
    out + "\""
}

/// A time, rounded up to a millisecond.
pub(super) fn time(at: SimTime) -> String {
    match at.as_nanos().div_ceil(1_000_000) {
        millis if millis.is_multiple_of(1_000) => format!("\"{}s\"", millis / 1_000),
        millis => format!("\"{millis}ms\""),
    }
}

/// An object as a scenario names it.
pub(super) fn reference(kind: Kind, key: &ObjectKey) -> String {
    quoted(&format!("{}/{key}", kind.name().to_ascii_lowercase()))
}

/// The step that patches an object; `how` is the type of the patch.
pub(super) fn patch(kind: Kind, key: &ObjectKey, how: &str, body: &serde_json::Value) -> String {
    let word = |text: &str| format!("'{}'", text.replace('\'', r"'\''"));
    let is_plain = |text: &str| text.chars().all(|it| it.is_alphanumeric() || "-.".contains(it));
    let name = |text: &str| if is_plain(text) { text.to_owned() } else { word(text) };
    let (kind, body) = (kind.name().to_ascii_lowercase(), word(&body.to_string()));
    let (namespace, name) = (name(&key.namespace), name(&key.name));
    let command = format!("patch {kind} {name} -n {namespace} --type={how} -p {body}");
    format!("kubectl({})", quoted(&command))
}

/// A group of nodes with the allocatable resources, labels and taints of `like`; `size` is its `count`
/// or `autoscale` field.
pub(super) fn node_group(name: &str, like: &Node, zone: Option<&Str>, size: &str) -> String {
    let amount = |name: &Str| like.status.allocatable.get(name).copied();
    let mut fields = vec![format!("name: {}", quoted(name)), size.to_owned()];
    fields.extend(amount(&CPU).map(|cpu| format!("cpu: \"{}m\"", cpu.milli_value())));
    let memory = amount(&MEMORY).map(|own| own.value().saturating_add(RESERVED_MEMORY));
    fields.extend(memory.map(|bytes| format!("memory: \"{}Ki\"", bytes / 1_024)));
    let disk = like.status.capacity.get(&EPHEMERAL_STORAGE).map(Quantity::value);
    fields.extend(disk.map(|bytes| format!("storage: \"{}Ki\"", bytes / 1_024)));
    fields.extend(amount(&PODS).map(|pods| format!("pods: {}", pods.value())));
    fields.extend(zone.map(|zone| format!("zone: {}", quoted(zone))));
    // Volume drivers repeat the zone in labels of their own.
    let own_zone = super::survey::zone_of(like);
    let labels = like.metadata.labels.iter();
    let labels =
        labels.filter(|(key, _)| **key != LABEL_ZONE && !OWN_LABELS.contains(&key.as_str()));
    let labels = labels.map(|(key, value)| {
        let value =
            zone.filter(|_| key.contains("zone") && Some(value) == own_zone).unwrap_or(value);
        [quoted(key), quoted(value)].join(": ")
    });
    fields.push(format!("labels: {{{}}}", labels.collect::<Vec<_>>().join(", ")));
    let taints = like.spec.taints.iter().filter(|own| !super::capacity::is_transient(own));
    let taints = taints.map(|own| {
        let (key, value) = (quoted(&own.key), quoted(&own.value));
        format!("(key: {key}, value: {value}, effect: {})", own.effect.name())
    });
    let taints = taints.collect::<Vec<_>>().join(", ");
    fields.extend((!taints.is_empty()).then(|| format!("taints: [{taints}]")));
    format!("({})", fields.join(", "))
}
