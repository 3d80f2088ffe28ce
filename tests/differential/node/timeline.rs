//! Condenses watch events and the rows of `kubectl get pods -w` to what a user sees of each pod.

use std::collections::{BTreeMap, BTreeSet};

use regex_lite::Regex;
use serde_json::Value;

use crate::{Result, array_or_empty, str_or_empty};

/// The STATUS and the phase of a pod that was deleted.
const GONE: &str = "gone";
/// Rows and events come from two watches, so a pod's last row can arrive this many seconds after its deletion.
const WATCH_SKEW: f64 = 0.3;

/// A row of `kubectl get pods`, and the second at which it appeared.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PodRow {
    pub(super) at: f64,
    pub(super) ready: String,
    pub(super) status: String,
    pub(super) restarts: u32,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct PodTimeline {
    pub(super) rows: Vec<PodRow>,
    /// The last phase before any deletion began, or `gone`.
    pub(super) phase: String,
    /// How its containers ended before any deletion began, as in `app Error 1`.
    pub(super) exits: BTreeSet<String>,
}

/// The pods by name. The generated names of the workload `w` are `w-#0`, `w-#1`, … in their order of appearance.
pub(super) type PodTimelines = BTreeMap<String, PodTimeline>;

pub(super) enum Observation {
    Row { pod: String, row: PodRow },
    Event { at: f64, pod: Value, is_deleted: bool },
}

impl Observation {
    /// Reads a line that `.ci/real-node` wrote: a watch event or a `row`, with its second in `t`.
    pub(super) fn parse(line: &str) -> Result<Observation> {
        let mut fields: Value = serde_json::from_str(line).map_err(|error| error.to_string())?;
        let at = fields["t"].as_f64().ok_or(format!("no time in {line}"))?;
        if let Some(cells) = fields.get("row") {
            return Observation::from_cells(at, array_or_empty(cells));
        }
        let is_deleted = fields["type"] == "DELETED";
        Ok(Observation::Event { at, pod: fields["object"].take(), is_deleted })
    }

    /// Reads the cells NAME, READY, STATUS and RESTARTS. Of `2 (5s ago)`, only the number counts.
    pub(super) fn from_cells(at: f64, cells: &[Value]) -> Result<Observation> {
        let [pod, ready, status, restarts, ..] = cells else {
            return Err(format!("{cells:?} is not a row of `kubectl get pods`"));
        };
        let first_word = |cell: &Value| {
            let text = cell.as_str().map_or_else(|| cell.to_string(), str::to_owned);
            text.split(' ').next().unwrap_or_default().to_owned()
        };
        let restarts =
            first_word(restarts).parse().map_err(|_| format!("{restarts} is no count"))?;
        let row = PodRow { at, ready: first_word(ready), status: first_word(status), restarts };
        Ok(Observation::Row { pod: first_word(pod), row })
    }
}

fn round_to_tenth(seconds: f64) -> f64 {
    (seconds * 10.0).round() / 10.0
}

impl PodTimeline {
    fn add_row(&mut self, row: &PodRow) {
        let is_repeated =
            self.rows.last().is_some_and(|last| *last == PodRow { at: last.at, ..row.clone() });
        if !is_repeated {
            self.rows.push(PodRow { at: round_to_tenth(row.at), ..row.clone() });
        }
    }

    fn add_deletion(&mut self, at: f64) {
        let at = round_to_tenth(at + WATCH_SKEW);
        self.rows.push(PodRow { at, ready: String::new(), status: GONE.to_owned(), restarts: 0 });
        self.phase = GONE.to_owned();
    }

    fn add_status(&mut self, status: &Value) {
        self.phase = str_or_empty(&status["phase"]).to_owned();
        let init_containers = array_or_empty(&status["initContainerStatuses"]);
        for container in init_containers.iter().chain(array_or_empty(&status["containerStatuses"]))
        {
            for state in ["state", "lastState"] {
                let Some(exit) = container[state].get("terminated") else { continue };
                let name = str_or_empty(&container["name"]);
                let reason = str_or_empty(&exit["reason"]);
                self.exits.insert(format!("{name} {reason} {}", exit["exitCode"]));
            }
        }
    }
}

/// Builds the timelines from what was observed in the first `duration` seconds.
pub(super) fn condense(observations: &[Observation], duration: f64) -> PodTimelines {
    let mut pods: Vec<(&str, PodTimeline)> = Vec::new();
    for observation in observations {
        let (at, name) = match observation {
            Observation::Row { pod, row } => (row.at, pod.as_str()),
            Observation::Event { at, pod, .. } => (*at, str_or_empty(&pod["metadata"]["name"])),
        };
        if at > duration {
            continue;
        }

        let index = pods.iter().position(|(other, _)| *other == name).unwrap_or(pods.len());
        if index == pods.len() {
            pods.push((name, PodTimeline::default()));
        }
        let timeline = &mut pods[index].1;
        match observation {
            Observation::Row { row, .. } => timeline.add_row(row),
            Observation::Event { is_deleted: true, .. } => timeline.add_deletion(at),
            // The status of a terminating pod can last less long than Prova's side waits between two lists.
            Observation::Event { pod, .. } if pod["metadata"]["deletionTimestamp"].is_string() => {}
            Observation::Event { pod, .. } => timeline.add_status(&pod["status"]),
        }
    }

    let generated = Regex::new("^w(-[a-z0-9]{6,10})?-[a-z0-9]{5}$").expect("a valid pattern");
    let mut timelines = PodTimelines::new();
    let mut generated_count = 0;
    for (name, mut timeline) in pods {
        timeline.rows.sort_by(|first, second| first.at.total_cmp(&second.at));
        if generated.is_match(name) {
            timelines.insert(format!("w-#{generated_count}"), timeline);
            generated_count += 1;
        } else {
            timelines.insert(name.to_owned(), timeline);
        }
    }
    timelines
}

/// One indented line for each pod.
pub(super) fn describe(pods: &PodTimelines) -> String {
    let mut text = String::new();
    for (name, pod) in pods {
        let cells =
            |row: &PodRow| format!("{:.0}s {} {} {}", row.at, row.ready, row.status, row.restarts);
        let rows: Vec<String> = pod.rows.iter().map(cells).collect();
        text += &format!("    {name}: {}\n", rows.join(" | "));
    }
    text
}
