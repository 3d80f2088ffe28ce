//! Loads the manifests of a scenario's steps.

use super::ScenarioLoader;
use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::limits::COPIES;
use crate::manifest::{Manifest, check_static_pods};
use crate::schema::Step;
use crate::simulation_texts::diagnostics::contradictions::TOO_MANY_REPEATED_OBJECTS;
use crate::source::{FileId, SourceLocation};
use crate::steps::Action;

impl ScenarioLoader<'_> {
    /// Returns the manifests by step index. `from` is the scenario's file.
    pub(super) fn load_manifests_of_steps(
        &mut self,
        from: (&str, FileId),
        steps: &[Step],
    ) -> OrderedMap<usize, Vec<Manifest>> {
        let mut by_step: OrderedMap<usize, Vec<Manifest>> = OrderedMap::new();
        let mut repeated_objects: u64 = 0;
        for (number, step) in steps.iter().enumerate() {
            // A repetition copies the manifests of the previous one, so that they are parsed and
            // diagnosed once. After an error the scenario is refused, and needs no copies.
            if step.repetition > 0 {
                let previous =
                    by_step.get(&(number - 1)).filter(|_| !self.diagnostics.has_errors());
                if let Some(manifests) = previous.cloned() {
                    by_step.insert(number, manifests);
                }
                continue;
            }
            let Some(manifests) = self.load_step_manifests(from, step) else { continue };
            if matches!(step.action.value, Action::PutManifest(_)) {
                check_static_pods(&manifests, &mut self.diagnostics);
            }

            if let Some(times) = &step.times {
                let objects: usize = manifests.iter().map(|manifest| manifest.objects.len()).sum();
                let copies = times.value.saturating_mul(objects as u64);
                repeated_objects = repeated_objects.saturating_add(copies);
                if repeated_objects > COPIES {
                    let location = SourceLocation { file: from.1, span: times.span };
                    let error = Diagnostic::error(&TOO_MANY_REPEATED_OBJECTS, location);
                    self.diagnostics.push(error.arg("most", COPIES.to_string()));
                }
            }
            by_step.insert(number, manifests);
        }
        by_step
    }
}
