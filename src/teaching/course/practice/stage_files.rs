//! Generates the scenario that sets up an incident's cluster, with its manifests and image catalogue entries.
//! The learner does not see this scenario.

use crate::exercises::exercise_files::HIDDEN_SCENARIO_FILE;
use crate::exercises::incident_journal::MAX_TIME;
use crate::kernel::SimTime;

use super::messages::Problem;
use super::part::Parts;
use super::ron_value::Ron;
use super::templates::Role;
use super::{Files, manifests};

const OBJECTS_FILE: &str = "objects.yaml";

pub(super) fn build(parts: &Parts) -> Result<Files, Problem> {
    let mut files = Files::from([(OBJECTS_FILE.to_owned(), manifests::to_yaml(parts)?)]);
    let mut stage = Ron::record([
        ("title", Ron::text(&parts.application.body.title.tr)),
        ("until", Ron::text(MAX_TIME.since(SimTime::ZERO))),
        ("apply", Ron::texts([OBJECTS_FILE])),
    ]);
    for part in parts.iter() {
        if let Some(fields) = part.field("stage") {
            stage.merge(fields);
        }
        stage.merge(Ron::record([("steps", Ron::List(part.later.to_steps().0))]));
    }
    for role in Role::ALL {
        let (name, mut entry) = (format!("program-{}.ron", role.word()), Ron::record([]));
        let at_role = parts.iter().filter(|part| part.role == role);
        at_role.filter_map(|part| part.field("program")).for_each(|fields| entry.merge(fields));
        stage.push("programs", Ron::text(&name));
        files.insert(name, entry.to_string());
    }
    files.insert(HIDDEN_SCENARIO_FILE.to_owned(), stage.to_string());
    Ok(files)
}
