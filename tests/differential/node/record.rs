//! A record of the real node: a situation's objects and steps, and the timeline of each pod.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::timeline::{PodRow, PodTimeline, PodTimelines};
use crate::{Result, array_or_empty, package_path, read, str_or_empty};

/// A row in a file: the second, READY, STATUS and RESTARTS.
type StoredRow = (f64, String, String, u32);

pub(super) struct NodeRecord {
    path: PathBuf,
    fields: BTreeMap<String, Value>,
    /// The length of the situation in seconds.
    pub(super) duration: f64,
}

/// A step of a scenario, and the second at which it runs.
pub(super) struct TimedStep {
    pub(super) at: f64,
    pub(super) text: String,
}

pub(super) fn directory() -> PathBuf {
    package_path("node/records")
}

/// The sorted names of a folder's files with this extension. Fails if there is none.
pub(super) fn file_stems(folder: &Path, extension: &str) -> Result<Vec<String>> {
    let failed = |error: std::io::Error| format!("{}: {error}", folder.display());
    let suffix = format!(".{extension}");
    let mut stems = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(failed)? {
        let name = entry.map_err(failed)?.file_name();
        stems.extend(name.to_string_lossy().strip_suffix(&suffix).map(str::to_owned));
    }
    if stems.is_empty() {
        return Err(format!("{} has no {suffix} file", folder.display()));
    }
    stems.sort();
    Ok(stems)
}

impl NodeRecord {
    pub(super) fn load(name: &str) -> Result<NodeRecord> {
        let path = directory().join(format!("{name}.json"));
        NodeRecord::parse(&read(&path)?, path)
    }

    pub(super) fn parse(text: &str, path: PathBuf) -> Result<NodeRecord> {
        let fields: BTreeMap<String, Value> =
            serde_json::from_str(text).map_err(|error| format!("{}: {error}", path.display()))?;
        let duration = fields.get("duration").and_then(Value::as_f64);
        let duration = duration.ok_or(format!("{}: no duration in seconds", path.display()))?;
        Ok(NodeRecord { path, fields, duration })
    }

    fn list(&self, field: &str) -> &[Value] {
        self.fields.get(field).map_or(&[], array_or_empty)
    }

    pub(super) fn objects(&self) -> &[Value] {
        self.list("objects")
    }

    pub(super) fn steps(&self) -> Result<Vec<TimedStep>> {
        let mut steps = Vec::new();
        for step in self.list("steps") {
            let command = step.get("kubectl").map(|command| format!("kubectl({command})"));
            let text = step["do"].as_str().map(str::to_owned).or(command);
            let (Some(at), Some(text)) = (step["at"].as_f64(), text) else {
                return Err(format!("the step {step} needs `at`, and `do` or `kubectl`"));
            };
            steps.push(TimedStep { at, text });
        }
        Ok(steps)
    }

    /// Whether only the existence of this pod is compared.
    pub(super) fn ignores(&self, pod: &str) -> bool {
        self.list("ignored").iter().any(|name| name == pod)
    }

    /// What the real node did.
    pub(super) fn pods(&self) -> Result<PodTimelines> {
        let path = self.path.display();
        let stored = self.fields.get("pods").and_then(Value::as_object);
        let stored = stored.filter(|pods| !pods.is_empty());
        let mut pods = PodTimelines::new();
        for (name, pod) in
            stored.ok_or(format!("{path} has no pods; .ci/real-node records them"))?
        {
            let rows: Vec<StoredRow> = serde_json::from_value(pod["rows"].clone())
                .map_err(|error| format!("{path}: the rows of {name}: {error}"))?;
            let rows = rows.into_iter();
            let exits = array_or_empty(&pod["exits"]).iter();
            let timeline = PodTimeline {
                rows: rows
                    .map(|(at, ready, status, restarts)| PodRow { at, ready, status, restarts })
                    .collect(),
                phase: str_or_empty(&pod["phase"]).to_owned(),
                exits: exits.map(|exit| str_or_empty(exit).to_owned()).collect(),
            };
            pods.insert(name.clone(), timeline);
        }
        Ok(pods)
    }

    /// The file with these pods. Each field has one line, so a new recording changes one line.
    pub(super) fn to_text(&self, pods: &PodTimelines) -> String {
        let mut stored = json!({});
        for (name, PodTimeline { rows, phase, exits }) in pods {
            let rows = rows.iter().map(|row| json!([row.at, row.ready, row.status, row.restarts]));
            stored[name] = json!({"exits": exits, "phase": phase, "rows": Value::from_iter(rows)});
        }
        let mut fields = self.fields.clone();
        fields.insert("pods".to_owned(), stored);
        let lines: Vec<String> =
            fields.iter().map(|(name, value)| format!("{name:?}:{value}")).collect();
        format!("{{{}}}\n", lines.join(",\n"))
    }

    pub(super) fn store(&self, pods: &PodTimelines) -> Result<()> {
        std::fs::write(&self.path, self.to_text(pods))
            .map_err(|error| format!("{}: {error}", self.path.display()))
    }
}
