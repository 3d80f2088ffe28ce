//! One sample object of each common kind, from `samples.json`, and the edits that tests apply to it.
//!
//! An edit is a JSON pointer and a value. `changes` alter the meaning of the object, and `spellings` do not.

use super::*;
use crate::situation::{APPLY, JSON_PATCH, with_kind_and_name};
use crate::{array_or_empty, str_or_empty};

pub(super) const NAME: &str = "sample";

/// Each kind, and whether its manifest can replace the stored object in an update. Kinds marked `false`
/// require a resource version, or have immutable fields that the server has set.
const KINDS: [(ResourceKind, bool); 15] = [
    (POD, false),
    (DEPLOYMENT, true),
    (STATEFUL_SET, true),
    (DAEMON_SET, true),
    (JOB, false),
    (CRON_JOB, true),
    (SERVICE, true),
    (CONFIG_MAP, true),
    (SECRET, true),
    (CLAIM, false),
    (NETWORK_POLICY, true),
    (INGRESS, true),
    (ROLE_BINDING, true),
    (LEASE, false),
    (BUDGET, false),
];

type Edit = (String, Value);

pub(super) struct Sample {
    pub(super) kind: ResourceKind,
    is_replaceable: bool,
    pub(super) object: Value,
    pub(super) changes: Vec<Edit>,
    pub(super) spellings: Vec<Edit>,
}

impl Sample {
    pub(super) fn for_seed(rng: &SplitMix64) -> Sample {
        let all: Value = serde_json::from_str(include_str!("samples.json")).expect("valid JSON");
        let (kind, is_replaceable) = KINDS[rng.variant(KINDS.len())];
        let entry = &all[kind.name];
        let mut object = with_kind_and_name(kind, NAME, entry["object"].clone());
        object["metadata"]["labels"] = json!({"app": "a"});
        let edits = |list: &str| {
            [read_edits("", &entry[list]), read_edits("", &all["metadata"][list])].concat()
        };
        let (mut changes, mut spellings) = (edits("changes"), edits("spellings"));
        if let Some(pointer) = entry["podSpec"].as_str()
            && let Some(Value::Object(spec)) = object.pointer_mut(pointer)
        {
            let shared = &all["podSpec"];
            spec.extend(shared["object"].as_object().cloned().unwrap_or_default());
            spellings.extend(read_edits(pointer, &shared["spellings"]));
            // Do not change a Job's template, because the real API server's error contains an internal Go
            // value.
            if kind != JOB {
                changes.extend(read_edits(pointer, &shared["changes"]));
            }
        }
        Sample { kind, is_replaceable, object, changes, spellings }
    }

    pub(super) fn edited(&self, edits: &[Edit]) -> Value {
        let mut object = self.object.clone();
        for (pointer, value) in edits {
            let (parent, field) = pointer.rsplit_once('/').unwrap_or_default();
            object.pointer_mut(parent).expect("an edit within the sample")[field] = value.clone();
        }
        object
    }

    /// Sends the edits as an update, a server-side apply or a JSON patch, and lets the controllers react.
    pub(super) fn write(&self, situation: &mut TestCase, rng: &mut SplitMix64, edits: &[Edit]) {
        match rng.next_below(3) {
            0 if self.is_replaceable => situation.send("PUT", self.kind, NAME, self.edited(edits)),
            1 => {
                let target = format!("{NAME}?fieldManager=test&force=true");
                situation.patch(APPLY, self.kind, &target, self.edited(edits));
            }
            _ => self.patch(situation, edits),
        }
        situation.settle();
    }

    pub(super) fn patch(&self, situation: &mut TestCase, edits: &[Edit]) {
        let add = |(path, value): &Edit| json!({"op": "add", "path": path, "value": value});
        situation.patch(JSON_PATCH, self.kind, NAME, edits.iter().map(add).collect());
    }
}

fn read_edits(prefix: &str, list: &Value) -> Vec<Edit> {
    let edit = |pair: &Value| (format!("{prefix}{}", str_or_empty(&pair[0])), pair[1].clone());
    array_or_empty(list).iter().map(edit).collect()
}
