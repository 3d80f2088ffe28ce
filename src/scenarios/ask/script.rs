//! Generates the scenario source that an experiment runs.
//!
//! Invariant: the scenario refers to the dump and the manifests by name and never copies a pod template from
//! them.

use crate::api::well_known_constants::{
    CPU, EPHEMERAL_STORAGE, LABEL_HOSTNAME, LABEL_ZONE, MEMORY, PODS,
};
use crate::api::{Kind, Node, ObjectKey, Quantity, Str};
use crate::cluster::LABEL_RESOURCES_FROM;
use crate::kernel::{OrderedMap, SimTime};
use crate::ui_texts::escaping::{quote_ron_string, quote_word, single_quote};

/// The first line of every saved scenario. Only files that start with it are overwritten.
pub const SIGNATURE: &str = "// prova ask\n";
/// The bookmark at which the dashboard opens.
pub const FIRST_FAILURE: &str = "first-break";

/// The default end time of a scenario, used until its simulation has reached a steady state.
const DEFAULT_UNTIL: &str = "168h";
/// The memory that a kubelet reserves on a new node: its default eviction threshold.
const RESERVED_MEMORY: i64 = 100 << 20;
/// The labels that are specific to one node, or that are set by the scenario's `zone` field.
const PER_NODE_LABELS: [&str; 2] =
    ["kubernetes.io/hostname", "failure-domain.beta.kubernetes.io/zone"];

/// A scenario under construction.
#[derive(Clone, Debug, Default)]
pub struct ScenarioScript {
    pub(super) title: String,
    pub(super) notes: String,
    pub(super) seed: u64,
    pub(super) until: Option<SimTime>,
    pub(super) setup: ScriptSetup,
    pub(super) settings: OrderedMap<String, String>,
    pub(super) steps: Vec<ScriptStep>,
    pub(super) expect: Vec<String>,
    pub(super) first_failure: Option<SimTime>,
}

/// The configuration that cannot change after a simulation starts. A simulation can be cloned only for a
/// scenario with the same configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ScriptSetup {
    pub(super) nodes: Vec<String>,
    /// The cluster autoscaler's node groups, with their zones.
    pub(super) autoscaled: Vec<(Option<Str>, String)>,
    pub(super) images: Vec<String>,
    pub(super) traffic: Vec<String>,
}

#[derive(Clone, Debug)]
pub(super) struct ScriptStep {
    pub(super) at: SimTime,
    pub(super) action: ScriptAction,
    pub(super) note: String,
}

#[derive(Clone, Debug)]
pub(super) enum ScriptAction {
    Plain(String),
    /// Applies this file. A saved scenario refers to it by a relative path.
    Apply(String),
}

impl ScenarioScript {
    /// Renders the scenario as RON. `path` converts each file name to the path that should appear in the
    /// output.
    pub fn to_ron(&self, dump: &[String], path: &dyn Fn(&str) -> String) -> String {
        let ScriptSetup { nodes, autoscaled, images, traffic } = &self.setup;
        let until = self.until.map_or_else(|| quote_ron_string(DEFAULT_UNTIL), time_literal);
        // Allow the steps to have no effect, because the dump may already be in the state that a generated
        // step requests.
        let notes = format!("{} {}", self.notes, crate::runner::MAY_MISS);
        let mut lines = vec![
            format!("{SIGNATURE}("),
            format!("    title: {},", quote_ron_string(&self.title)),
            format!("    notes: {},", quote_ron_string(&notes)),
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
        list(8, ("from: [", ']'), dump.iter().map(|name| quote_ron_string(&path(name))).collect());
        let groups = nodes.iter().chain(autoscaled.iter().map(|(_, group)| group));
        list(8, ("nodes: [", ']'), groups.cloned().collect());
        let addons = (!autoscaled.is_empty()).then(|| "metrics_server, cluster_autoscaler".into());
        list(8, ("addons: [", ']'), addons.into_iter().collect());
        list(8, ("images: {", '}'), images.clone());
        let setting = |(name, value): (&String, &String)| {
            [quote_ron_string(name), quote_ron_string(value)].join(": ")
        };
        list(8, ("settings: {", '}'), self.settings.iter().map(setting).collect());
        lines.push("    ),".to_owned());
        let bookmark =
            |at| format!("(name: {}, at: {})", quote_ron_string(FIRST_FAILURE), time_literal(at));
        for (name, items) in [
            ("traffic", traffic.clone()),
            ("steps", self.steps.iter().map(|step| step.to_ron(path)).collect()),
            ("expect", self.expect.clone()),
            ("bookmarks", self.first_failure.map(bookmark).into_iter().collect()),
        ] {
            if !items.is_empty() {
                lines
                    .push(format!("    {name}: [\n        {},\n    ],", items.join(",\n        ")));
            }
        }
        lines.join("\n") + "\n)\n"
    }
}

impl ScriptStep {
    fn to_ron(&self, path: &dyn Fn(&str) -> String) -> String {
        let action = match &self.action {
            ScriptAction::Plain(source) => source.clone(),
            ScriptAction::Apply(file) => format!("apply({})", quote_ron_string(&path(file))),
        };
        let note = Some(&self.note).filter(|note| !note.is_empty());
        let note =
            note.map(|note| format!(", note: {}", quote_ron_string(note))).unwrap_or_default();
        format!("(at: {}, do: {action}{note})", time_literal(self.at))
    }
}

/// Formats a time, rounded up to a millisecond.
pub(super) fn time_literal(at: SimTime) -> String {
    match at.as_nanos().div_ceil(1_000_000) {
        millis if millis.is_multiple_of(1_000) => format!("\"{}s\"", millis / 1_000),
        millis => format!("\"{millis}ms\""),
    }
}

/// Formats an object reference in scenario syntax.
pub(super) fn format_object_ref(kind: Kind, key: &ObjectKey) -> String {
    quote_ron_string(&format!("{}/{key}", kind.name().to_ascii_lowercase()))
}

/// Builds the step that patches an object.
pub(super) fn build_patch_step(
    kind: Kind,
    key: &ObjectKey,
    patch_type: &str,
    body: &serde_json::Value,
) -> String {
    let (kind, body) = (kind.name().to_ascii_lowercase(), single_quote(&body.to_string()));
    let (namespace, name) = (quote_word(&key.namespace), quote_word(&key.name));
    let command = format!("patch {kind} {name} -n {namespace} --type={patch_type} -p {body}");
    format!("kubectl({})", quote_ron_string(&command))
}

/// Returns the node's GPUs, huge pages and other resources that have no dedicated field in a node group.
pub(super) fn extended_resources(node: &Node) -> Vec<(&Str, i64)> {
    let all = node.status.capacity.iter().map(|(name, amount)| (name, amount.value()));
    all.filter(|(name, amount)| {
        *amount > 0 && ![CPU, EPHEMERAL_STORAGE, MEMORY, PODS].contains(name)
    })
    .collect()
}

/// Formats a node group that has the same allocatable resources, labels and taints as `template`. `size` is
/// the group's `count` or `autoscale` field.
pub(super) fn format_node_group(
    name: &str,
    template: &Node,
    zone: Option<&Str>,
    size: &str,
) -> String {
    let amount = |name: &Str| template.status.allocatable.get(name).copied();
    let mut fields = vec![format!("name: {}", quote_ron_string(name)), size.to_owned()];
    fields.extend(amount(&CPU).map(|cpu| format!("cpu: \"{}m\"", cpu.milli_value())));
    let memory = amount(&MEMORY).map(|memory| memory.value().saturating_add(RESERVED_MEMORY));
    fields.extend(memory.map(|bytes| format!("memory: \"{}Ki\"", bytes / 1_024)));
    let disk = template.status.capacity.get(&EPHEMERAL_STORAGE).map(Quantity::value);
    fields.extend(disk.map(|bytes| format!("storage: \"{}Ki\"", bytes / 1_024)));
    fields.extend(amount(&PODS).map(|pods| format!("pods: {}", pods.value())));
    fields.extend(zone.map(|zone| format!("zone: {}", quote_ron_string(zone))));
    // Volume drivers also record the zone in their own node labels.
    let template_zone = super::survey::zone_of(template);
    let labels = template.metadata.labels.iter();
    let labels =
        labels.filter(|(key, _)| **key != LABEL_ZONE && !PER_NODE_LABELS.contains(&key.as_str()));
    // Drop labels whose value is the node's name. Local volume drivers set such labels, and they must not be
    // copied to new nodes.
    let labels = labels.filter(|(_, value)| **value != template.metadata.name);
    let labels = labels.map(|(key, value)| {
        let value =
            zone.filter(|_| key.contains("zone") && Some(value) == template_zone).unwrap_or(value);
        [quote_ron_string(key), quote_ron_string(value)].join(": ")
    });
    let host = template.metadata.labels.get(&LABEL_HOSTNAME).unwrap_or(&template.metadata.name);
    let needs_model = !extended_resources(template).is_empty()
        && template.metadata.labels.get(LABEL_RESOURCES_FROM).is_none();
    let labels = labels.chain(
        needs_model.then(|| [LABEL_RESOURCES_FROM, host.as_str()].map(quote_ron_string).join(": ")),
    );
    fields.push(format!("labels: {{{}}}", labels.collect::<Vec<_>>().join(", ")));
    let taints =
        template.spec.taints.iter().filter(|taint| !super::capacity::is_transient_taint(taint));
    let taints = taints.map(|taint| {
        let (key, value) = (quote_ron_string(&taint.key), quote_ron_string(&taint.value));
        format!("(key: {key}, value: {value}, effect: {})", taint.effect.name())
    });
    let taints = taints.collect::<Vec<_>>().join(", ");
    fields.extend((!taints.is_empty()).then(|| format!("taints: [{taints}]")));
    format!("({})", fields.join(", "))
}
