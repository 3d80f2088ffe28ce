//! Looks up the objects that existed and the commands that ran at any time in a run.
//!
//! Most queries are answered from the current state, so the run's recorded history is rarely scanned.

use crate::api::command_failure::ErrorDetail;
use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{EndpointSlice, Kind, Object, Service};
use crate::kernel::{OrderedSet, SimTime};
use crate::observe::{FactKind, Observation};
use crate::predicate_evaluation::{derived_endpoints, matching_objects};
use crate::run::Run;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::Action;
use crate::wire::recorded_command::RecordedCommand;

pub(super) struct ObjectHistory<'r> {
    pub(super) run: &'r Run,
    pub(super) observation: &'r Observation,
}

fn is_match(target: &ObjectRef, object: &Object) -> bool {
    target.matches(object.kind(), &object.meta().namespace, &object.meta().name)
}

/// Whether a similar name is a probable typo, as opposed to a sibling such as `db-2` or `web-canary`.
pub(super) fn is_typo(name: &str, similar: &str) -> bool {
    let letters = |text: &str| text.replace(|ch: char| ch.is_ascii_digit(), "");
    name.len().abs_diff(similar.len()) <= 1 && letters(name) != letters(similar)
}

impl<'r> ObjectHistory<'r> {
    pub(super) fn new(run: &'r Run) -> Option<Self> {
        Some(ObjectHistory { run, observation: run.seen()? })
    }

    fn dumped(&self) -> impl Iterator<Item = &Object> {
        self.run.plan().cluster.snapshot.iter().flat_map(|snapshot| &snapshot.objects)
    }

    /// The recorded versions that are no longer current, each with the time at which it was replaced.
    fn replaced(&self) -> impl Iterator<Item = (&Object, SimTime)> {
        let recorded = self.observation.facts.iter().filter_map(|(_, fact)| {
            let FactKind::Changed(change) = &fact.what else { return None };
            // Restoring a snapshot removes objects without recording a change, so newly created versions are
            // included too.
            Some((change.old.as_ref().or(change.new.as_ref())?, fact.at))
        });
        recorded.chain(self.dumped().map(|object| (object, SimTime::ZERO)))
    }

    /// Every known version of the objects of a kind.
    pub(super) fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        let earlier = self.replaced().map(|(object, _)| object);
        self.observation.model.all(kind).chain(earlier.filter(move |object| object.kind() == kind))
    }

    /// Every known version of the matching objects, each with a time at which the object still existed.
    pub(super) fn versions<'a>(
        &'a self,
        target: &'a ObjectRef,
    ) -> impl Iterator<Item = (Object, SimTime)> {
        let stored = self.stored_versions(target).map(|(object, at)| (object.clone(), at));
        self.derived_versions(target).into_iter().chain(stored)
    }

    /// Endpoints that are computed from EndpointSlices have no recorded versions, so this returns one
    /// Endpoints version for each recorded version of an EndpointSlice.
    fn derived_versions(&self, target: &ObjectRef) -> Vec<(Object, SimTime)> {
        if target.kind != Kind::Endpoints {
            return Vec::new();
        }
        let current = derived_endpoints(target, &self.observation.model);
        let mut versions: Vec<_> =
            current.into_iter().map(|object| (object, SimTime::MAX)).collect();
        let services = ObjectRef { kind: Kind::Service, ..target.clone() };
        for (object, at) in self.stored_versions(&services) {
            let Some(service) = object.as_kind::<Service>() else { continue };
            let slices = self.of_kind(Kind::EndpointSlice).filter(|slice| {
                slice.meta().namespace == service.metadata.namespace
                    && slice.meta().labels.get(&SERVICE_NAME_LABEL) == Some(&service.metadata.name)
            });
            for slice in slices.map(Object::as_kind::<EndpointSlice>).chain([None]) {
                let slice: Option<&EndpointSlice> = slice.map(|slice| &**slice);
                let derived = prova_rest_api::derive_endpoints(service, slice.as_slice(), None);
                versions.extend(derived.map(|object| (object, at)));
            }
        }
        versions
    }

    fn stored_versions<'a>(
        &'a self,
        target: &'a ObjectRef,
    ) -> impl Iterator<Item = (&'a Object, SimTime)> {
        let current =
            matching_objects(target, &self.observation.model).map(|object| (object, SimTime::MAX));
        current.chain(self.replaced().filter(move |(object, _)| is_match(target, object)))
    }

    /// Whether a matching object existed at some time from `start` to `end`.
    pub(super) fn existed(&self, target: &ObjectRef, (start, end): (SimTime, SimTime)) -> bool {
        self.versions(target).any(|(object, last_seen)| {
            let created = object.meta().creation_timestamp.map_or(SimTime::ZERO, |time| time.0);
            // The creation timestamps in a dump are not in simulated time, so they cannot be compared with
            // `end`.
            last_seen >= start
                && (created <= end || self.dumped().any(|other| is_match(target, other)))
        })
    }

    /// Whether the scenario tried to create the object. If so, its absence is caused by the cluster and not
    /// by a wrong name.
    pub(super) fn was_requested(&self, target: &ObjectRef) -> bool {
        let plan = self.run.plan();
        let mut declared =
            plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
        let mut rejected = self.observation.steps.errors().filter_map(ErrorDetail::rejected_name);
        let is_owner = |owner: &Object| {
            target.kind == Kind::Pod
                && owner.template().is_some()
                && owner.meta().namespace == target.namespace
                && target.name.strip_prefix(&format!("{}-", owner.meta().name)).is_some_and(
                    |rest| {
                        rest == "*"
                            || owner.kind() == Kind::StatefulSet && rest.parse::<u32>().is_ok()
                    },
                )
        };
        declared.any(|object| is_match(target, object) || is_owner(object))
            || rejected.any(|name| *name == target.name)
    }

    /// The reference that was probably meant: a similar name, a workload's pods, or another namespace.
    pub(super) fn similar_reference(&self, target: &ObjectRef) -> Option<ObjectRef> {
        let mut names = OrderedSet::new();
        for meta in self.of_kind(target.kind).map(Object::meta) {
            let mut add = |name: String| names.insert((name, meta.namespace.to_string()));
            add(format!("{}{}", meta.name, if target.is_pattern() { "*" } else { "" }));
            for (index, _) in meta
                .name
                .match_indices('-')
                .filter(|_| target.is_pattern() || meta.controller().is_some())
            {
                add(format!("{}*", &meta.name[..=index]));
            }
        }
        let similar = find_similar_words(&target.name, names.iter().map(|(name, _)| name.as_str()));
        let named = names.into_iter().filter(|(name, _)| Some(name) == similar.first());
        let (name, namespace) =
            named.min_by_key(|(_, namespace)| *namespace != target.namespace)?;
        Some(ObjectRef { kind: target.kind, namespace, name })
    }

    /// The commands that were started.
    pub(super) fn commands(&self) -> impl Iterator<Item = &RecordedCommand> {
        let pending =
            self.observation.pending_commands().iter().map(|(_, command)| command.as_ref());
        self.observation.answers.iter().map(|(command, _)| command.as_ref()).chain(pending)
    }

    /// The planned and the interactive steps.
    pub(super) fn actions(&self) -> impl Iterator<Item = &Action> {
        let planned = self.run.plan().steps.iter().map(|step| &step.action.value);
        planned.chain(self.run.actions().iter().map(|(_, entry)| &entry.action))
    }
}
