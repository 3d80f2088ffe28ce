//! Limits what a run records to what its reader needs.

use crate::kernel::NoteDetailLevel;

use super::Run;

impl Run {
    /// Whether an invariant or guarantee has been violated, so that a search can stop early.
    #[doc(hidden)]
    pub fn has_violation(&self) -> bool {
        self.guarantees.as_ref().is_some_and(|guarantees| guarantees.has_violation())
            || self.broken_properties().iter().any(|broken| broken.excuse.is_none())
            || self
                .seen()
                .is_some_and(|observation| !observation.invariants.violations().is_empty())
    }

    /// Stops recording data used only by the dashboard, the book's diagrams and `explain`: individual
    /// messages and calls, request paths, each pod's and machine's requests, and scheduler scores. The digest,
    /// facts, causes and verdict are unaffected.
    #[doc(hidden)]
    pub fn skip_inspection(&mut self) {
        self.sim.world_mut().reduce_note_detail();
        self.sim.limit_notes(NoteDetailLevel::Causes);
        if let Some(observation) = &mut self.observation {
            observation.disable_message_log();
        }
    }

    /// Like [`Run::skip_inspection`], for a run that is never narrated. Also stops recording causes, API call
    /// statistics, scheduling decisions and each node's proxy rule updates. The digest, the history of the
    /// objects and the verdict are unaffected.
    #[doc(hidden)]
    pub fn skip_causes(&mut self) {
        self.skip_causes_and_limit_notes(NoteDetailLevel::Brief);
    }

    /// Like [`Run::skip_inspection`], for a run of which only the verdict and its diagnosis are read, and which
    /// gets no user action.
    ///
    /// A diagnosis follows causes only to a step or from a lost request, so a plan without steps and clients needs
    /// none. Other plans keep them, because a second run to find them would nearly double the cost of a failure.
    #[doc(hidden)]
    pub fn record_only_for_diagnosis(&mut self) {
        if self.plan.steps.is_empty() && self.plan.traffic.is_empty() {
            self.skip_causes_and_limit_notes(NoteDetailLevel::Decisions);
        } else {
            self.skip_inspection();
        }
    }

    fn skip_causes_and_limit_notes(&mut self, detail: NoteDetailLevel) {
        self.skip_inspection();
        if let Some(observation) = &mut self.observation {
            observation.facts.skip_causes();
            self.sim.limit_notes(detail);
        }
    }
}

#[cfg(test)]
impl Run {
    /// A run of 30 s, with these further fields of a scenario.
    pub(crate) fn of_fields(fields: &str) -> Run {
        use crate::scenario::source::InMemorySources;

        let text = format!(r#"(title: "t", until: "30s", {fields})"#);
        let sources = InMemorySources::new().with("a.ron", text);
        let loaded = crate::scenario::load(&["a.ron"], &Default::default(), &sources);
        let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
        Run::new(plan.into(), Default::default()).unwrap()
    }

    pub(crate) fn has_recorded_causes(&self) -> bool {
        let facts = &self.seen().unwrap().facts;
        facts.iter().any(|(id, _)| facts.causes(id).next().is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn diagnosis_needs_causes_only_with_a_step_or_a_client() {
        let service = r#"apply: [inline("{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}]}}")]"#;
        for (further_field, has_causes) in [
            ("", false),
            (r#"steps: [(at: "20s", do: cordon("n1"))]"#, true),
            (r#"traffic: [(name: "users", service: "web", rate: constant(1))]"#, true),
        ] {
            let mut run = Run::of_fields(&format!("{service}, {further_field}"));
            run.record_only_for_diagnosis();
            run.finish();
            assert_eq!(run.has_recorded_causes(), has_causes, "{further_field}");
        }
    }
}
