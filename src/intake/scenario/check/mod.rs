//! Semantic checks of a scenario: every name is known, and every time lies within the run.
//!
//! The reader has made sure of the shape; here the values are held against each other and against
//! the objects of the manifests. Every finding points at the word that the writer must change.

mod all_sections;
mod contradictory_steps;
mod etcd_alone;
mod etcd_operations;
mod flags;
mod interactive_step;
mod known_event_reasons;
mod name_inventory;
mod name_resolution;
mod numeric_limits;
mod partition_sides;
mod unsatisfiable_predicates;
mod webhooks;
mod without_kubernetes;

#[doc(hidden)]
pub use super::steps::{Act, Effect};
pub(crate) use all_sections::{cluster, scenario};
use contradictory_steps::contradictions;
pub(crate) use flags::set_options;
pub use interactive_step::Now;
use name_inventory::first_count;
pub(crate) use name_inventory::{World, machine_names, spare_names};
pub(crate) use name_resolution::split_service;
pub(crate) use numeric_limits::amounts;
pub(crate) use webhooks::webhooks;

use crate::api::Kind;
use crate::kernel::OrderedSet;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::{FileId, Place, Span};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::diagnostics::CodeText;
use crate::texts::diagnostics::{component_flags, contradictions as physics};

/// Whether controllers create objects of this kind, so that their names cannot be checked before a run.
#[doc(hidden)]
#[must_use]
pub const fn is_made_by_a_run(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Pod
            | Kind::ReplicaSet
            | Kind::EndpointSlice
            | Kind::Lease
            | Kind::Event
            | Kind::PersistentVolumeClaim
            | Kind::PersistentVolume
            | Kind::VolumeAttachment
    )
}

/// Names that steps bring, for other steps to use.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// Of partitions and slow links.
    pub faults: OrderedSet<String>,
    /// Of images.
    pub images: OrderedSet<String>,
    /// Of snapshots of etcd.
    pub snapshots: OrderedSet<String>,
    /// Of nodes that get manifests of static pods, whose names end with theirs.
    pub folders: OrderedSet<String>,
}

/// The checks of one scenario.
pub struct Check<'w> {
    /// What there is.
    pub(crate) world: &'w World,
    /// What has been found.
    pub(crate) found: &'w mut Diagnostics,
    /// The text of the scenario.
    pub(crate) file: FileId,
    /// The step or expectation under check, for findings that concern the whole of it.
    pub(crate) here: Span,
}

impl Check<'_> {
    pub(crate) fn place(&self, span: Span) -> Place {
        Place { file: self.file, span }
    }

    pub(crate) fn push(&mut self, found: Diagnostic) {
        self.found.push(found);
    }

    /// A window must begin before it ends and lie within the run.
    ///
    /// `end` is a length counted from the beginning (`true`) or a moment of the run (`false`).
    pub fn window(&mut self, from: &Spanned<Duration>, end: Option<(&Spanned<Duration>, bool)>) {
        let until = self.world.until.value;
        let end_of_run = self.place(self.world.until.span);
        if from.value >= until && from.value.0.as_nanos() > 0 {
            let late = self
                .beyond_end(&physics::WINDOW_AFTER_END, from.span)
                .arg("from", from.value.to_string())
                .arg("until", until.to_string());
            return self.push(
                late.also_if(end_of_run, crate::texts::diagnostics::SecondaryLabel::UntilHere),
            );
        }
        let Some((end, relative)) = end else { return };
        let base = if relative { from.value.0.as_nanos() } else { 0 };
        let moment = base.saturating_add(end.value.0.as_nanos());
        if moment <= from.value.0.as_nanos() {
            let empty = Diagnostic::error(&physics::WINDOW_EMPTY, self.place(end.span));
            self.push(empty.arg("from", from.value.to_string()).arg("end", end.value.to_string()));
        } else if moment > until.0.as_nanos() {
            let over = Diagnostic::warning(&physics::WINDOW_PAST_END, self.place(end.span))
                .arg("until", until.to_string());
            self.push(
                over.also_if(end_of_run, crate::texts::diagnostics::SecondaryLabel::UntilHere),
            );
        }
    }

    /// What lies after the end is a slip of the scenario, but no surprise when the command line
    /// ended the run before the scenario did: then it is left out with a warning.
    pub(crate) fn beyond_end(&self, code: &'static CodeText, span: Span) -> Diagnostic {
        if self.world.shortened {
            Diagnostic::warning(code, self.place(span))
        } else {
            Diagnostic::error(code, self.place(span))
        }
    }

    /// What somebody may do is read from roles and bindings; where others decide, too, that is no answer.
    pub fn roles_alone(&mut self) {
        if let Some(mode) = self.world.other_authorizers.clone() {
            let place = self.place(self.here);
            self.push(
                Diagnostic::error(&component_flags::ONLY_RBAC_CHECKED, place).arg("mode", mode),
            );
        }
    }

    /// What was written down is known only where somebody writes.
    pub fn trail(&mut self) {
        if !self.world.is_audited {
            let place = self.place(self.here);
            self.push(Diagnostic::error(&component_flags::NO_AUDIT_LOG, place));
        }
    }

    /// At least one bound must be written, and they must leave room.
    pub fn bounds<const N: usize>(&mut self, bounds: [Option<u64>; N]) {
        if bounds.iter().all(Option::is_none) {
            let place = self.place(self.here);
            self.push(Diagnostic::error(&physics::NO_BOUND, place));
        }
        if let [Some(least), Some(most), ..] = bounds.as_slice()
            && N == 3
            && least > most
        {
            let place = self.place(self.here);
            let empty = Diagnostic::error(&physics::BOUNDS_EMPTY, place);
            self.push(empty.arg("least", least.to_string()).arg("most", most.to_string()));
        }
    }

    /// A partition with nothing on one side.
    pub fn empty_side(&mut self) {
        let place = self.place(self.here);
        self.push(Diagnostic::error(&physics::EMPTY_SIDE, place));
    }

    /// A fault that changes nothing. A value that could not be read counts as 0, so after an error in
    /// the step this would mislead.
    pub fn does_nothing(&mut self, fields: &str) {
        let (place, step) = (self.place(self.here), self.here.start..self.here.end);
        let is_inside = |own: &Diagnostic| {
            own.severity == Severity::Error
                && own.place.file == place.file
                && step.contains(&own.place.span.start)
        };
        if !self.found.iter().any(is_inside) {
            self.push(Diagnostic::warning(&physics::DOES_NOTHING, place).arg("fields", fields));
        }
    }
}
