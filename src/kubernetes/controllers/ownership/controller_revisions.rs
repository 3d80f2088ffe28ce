//! The revision history of a StatefulSet's or DaemonSet's template, in ControllerRevisions.
//!
//! The revision for the current template is reused, renumbered as the newest after a rollback, or created.
//! Its name contains a hash of the template; a collision count resolves hash collisions.
//!
//! Source: kubernetes/kubernetes:pkg/controller/history/controller_history.go.

use std::sync::Arc;

use prova_apimachinery::normal_form::is_same_revision_data;
use serde_json::Value;

use crate::api::{
    ControllerRevision, Kind, LabelSelector, Object, ObjectKey, ObjectMeta, PodTemplateSpec,
    Resource, Str,
};
use crate::kernel::StableSort as _;
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart, StatusReason};

use super::controller_ref_manager::{claim_objects, owner_reference};
use super::pod_control::{AdoptionProgress, AdoptionState};
use crate::controller_trait::{CallResult, ControllerView, response_object};
use crate::deployment::template_hash;

/// The ControllerRevision label that holds the hash in its name.
/// Source: kubernetes/kubernetes:pkg/controller/history/controller_history.go.
pub const LABEL_HASH: Str = arcstr::literal!("controller.kubernetes.io/hash");
/// The pod label that identifies the revision from which the pod was created.
/// Source: kubernetes/api:apps/v1/types.go `ControllerRevisionHashLabelKey`.
pub const LABEL_REVISION: Str = arcstr::literal!("controller-revision-hash");

/// The template and owner of the revision to find or create.
#[derive(Clone, Debug)]
pub struct DesiredRevision {
    data: Arc<Value>,
    template: PodTemplateSpec,
    /// Whether an equivalent template that is written differently needs a new revision.
    legacy_templates: bool,
    owner: (Kind, ObjectMeta),
    revision: i64,
    collisions: i32,
}

/// The result of one step of finding or creating the revision.
#[derive(Clone, Debug)]
pub enum RevisionLookup {
    /// The revision was found or created. Holds the revision and the hash collision count.
    There(Arc<ControllerRevision>, i32),
    /// An API call is needed first.
    Asks(ApiCall, Box<PendingRevisionCall>),
    /// The sync must be retried.
    Failed,
}

/// The ControllerRevision operation that is waiting for an API response.
#[derive(Clone, Debug)]
pub enum PendingRevisionCall {
    /// An existing revision is being updated with a new revision number.
    Renumber(DesiredRevision),
    /// Creating a revision.
    Create(DesiredRevision),
    /// Fetching an existing revision of the same name to compare its data.
    Compare(DesiredRevision),
}

/// The StatefulSet or DaemonSet that owns the history.
#[derive(Clone, Copy, Debug)]
pub struct RevisionOwner<'a> {
    pub kind: Kind,
    pub meta: &'a ObjectMeta,
    /// Selects the owner's revisions.
    pub selector: &'a LabelSelector,
    pub template: &'a PodTemplateSpec,
    pub collisions: Option<i32>,
    /// Whether revisions that are no longer selected are released.
    pub releases: bool,
}

/// A revision history that includes the current template.
#[derive(Clone, Debug, Default)]
pub struct RevisionHistory {
    /// The revisions known at the start of the search, oldest first.
    pub revisions: Vec<Arc<ControllerRevision>>,
    /// The revision of the current template.
    pub present: Arc<ControllerRevision>,
    pub collisions: i32,
}

/// The state of the search for the current revision.
#[derive(Clone, Debug)]
pub enum RevisionSearch {
    /// Adopting and releasing revisions.
    Claim(AdoptionState<ControllerRevision>),
    /// The current revision is being created or renumbered. Holds the existing revisions.
    Seek(Vec<Arc<ControllerRevision>>, Box<PendingRevisionCall>),
}

/// The result of one step of the search.
#[derive(Clone, Debug)]
pub enum RevisionSearchStep {
    /// The search is complete.
    There(RevisionHistory),
    /// API calls are needed first.
    Asks(Vec<ApiCall>, RevisionSearch),
    /// The sync must be retried.
    Failed,
}

impl RevisionSearch {
    /// Starts the search from the cached revisions.
    pub fn begin(view: &ControllerView<'_>, owner: &RevisionOwner<'_>) -> RevisionSearchStep {
        let owned = view.caches.controlled_by::<ControllerRevision>(owner.meta.uid);
        let orphans = view
            .caches
            .adoptable_orphans::<ControllerRevision>(&owner.meta.namespace, owner.selector);
        let mut claims = claim_objects(owner.meta, owner.selector, owned, orphans);
        if !owner.releases {
            claims.owned.append(&mut claims.release);
        }
        RevisionSearch::on_revisions_claimed(
            AdoptionState::begin(claims, (owner.kind, owner.meta)),
            owner,
            view.config.legacy_templates,
        )
    }

    /// Continues the search for the current revision after the API responses arrive.
    pub fn answered(self, owner: &RevisionOwner<'_>, answers: &[CallResult]) -> RevisionSearchStep {
        match self {
            RevisionSearch::Claim(claiming) => RevisionSearch::on_revisions_claimed(
                claiming.answered((owner.kind, owner.meta), answers),
                owner,
                false,
            ),
            RevisionSearch::Seek(revisions, pending) => {
                RevisionSearch::on_revision_lookup_result(revisions, pending.answered(answers))
            }
        }
    }

    fn on_revisions_claimed(
        claimed: AdoptionProgress<ControllerRevision>,
        owner: &RevisionOwner<'_>,
        legacy_templates: bool,
    ) -> RevisionSearchStep {
        let mut revisions = match claimed {
            AdoptionProgress::Failed => return RevisionSearchStep::Failed,
            AdoptionProgress::Asks(calls, claiming) => {
                return RevisionSearchStep::Asks(calls, RevisionSearch::Claim(claiming));
            }
            AdoptionProgress::Owned(revisions) => revisions,
        };
        sort_revisions(&mut revisions);
        let desired =
            DesiredRevision::new((owner.kind, owner.meta), owner.template, owner.collisions);
        let lookup = DesiredRevision { legacy_templates, ..desired }.find(&revisions);
        RevisionSearch::on_revision_lookup_result(revisions, lookup)
    }

    fn on_revision_lookup_result(
        revisions: Vec<Arc<ControllerRevision>>,
        lookup: RevisionLookup,
    ) -> RevisionSearchStep {
        match lookup {
            RevisionLookup::Failed => RevisionSearchStep::Failed,
            RevisionLookup::Asks(call, pending) => {
                RevisionSearchStep::Asks(vec![call], RevisionSearch::Seek(revisions, pending))
            }
            RevisionLookup::There(present, collisions) => {
                RevisionSearchStep::There(RevisionHistory { revisions, present, collisions })
            }
        }
    }
}

/// Sorts the revisions from oldest to newest.
pub fn sort_revisions(revisions: &mut [Arc<ControllerRevision>]) {
    revisions.stable_sort_by(|a, b| {
        let meta = |revision: &ControllerRevision| {
            (revision.metadata.creation_timestamp, revision.metadata.name.clone())
        };
        a.revision.cmp(&b.revision).then_with(|| meta(a).cmp(&meta(b)))
    });
}

impl DesiredRevision {
    /// Describes the desired revision for an owner's `template`.
    pub fn new(
        (kind, owner): (Kind, &ObjectMeta),
        template: &PodTemplateSpec,
        collisions: Option<i32>,
    ) -> Self {
        DesiredRevision {
            data: Arc::new(ControllerRevision::data_of(template)),
            template: template.clone(),
            legacy_templates: false,
            owner: (kind, owner.clone()),
            revision: 1,
            collisions: collisions.unwrap_or(0),
        }
    }

    /// Searches the existing revisions, which must be sorted oldest first.
    pub fn find(mut self, revisions: &[Arc<ControllerRevision>]) -> RevisionLookup {
        let last = revisions.last();
        self.revision = last.map_or(1, |last| last.revision + 1);
        let matching = revisions
            .iter()
            .rev()
            .filter(|revision| !self.legacy_templates || revision.data == self.data)
            .find(|revision| is_same_revision_data(&revision.data, &self.data));
        match (matching, last) {
            (Some(matching), Some(last)) if matching.data == last.data => {
                RevisionLookup::There(last.clone(), self.collisions)
            }
            (Some(matching), _) => {
                let mut renumbered = ControllerRevision::clone(matching);
                renumbered.revision = self.revision;
                let call = ApiCall::Update { object: renumbered.into(), part: ObjectPart::Main };
                RevisionLookup::Asks(call, Box::new(PendingRevisionCall::Renumber(self)))
            }
            (None, _) => self.request_revision_creation(),
        }
    }

    fn request_revision_creation(self) -> RevisionLookup {
        let call = ApiCall::Create { object: self.object().into() };
        RevisionLookup::Asks(call, Box::new(PendingRevisionCall::Create(self)))
    }

    /// Builds the ControllerRevision.
    pub fn object(&self) -> ControllerRevision {
        let (kind, owner) = &self.owner;
        // As for a ReplicaSet, the hash is computed after pod defaults are applied to the template.
        let hashed = ControllerRevision::data_of(&self.template.with_pod_defaults());
        let json = serde_json::to_vec(&hashed).unwrap_or_default();
        let hash = template_hash::hash_template_json(&json, Some(self.collisions));
        let metadata = ObjectMeta {
            name: format!("{}-{hash}", owner.name).into(),
            namespace: owner.namespace.clone(),
            labels: self.template.metadata.labels.with(hash_label(*kind), hash),
            annotations: owner.annotations.clone(),
            owner_references: vec![owner_reference(*kind, owner)].into(),
            ..ObjectMeta::default()
        };
        ControllerRevision { metadata, data: self.data.clone(), revision: self.revision }
    }
}

impl PendingRevisionCall {
    /// Continues finding or creating the revision after the API response arrives.
    pub fn answered(self, answers: &[CallResult]) -> RevisionLookup {
        let object = answers.first().and_then(response_object);
        let revision = object.and_then(Object::as_kind::<ControllerRevision>).cloned();
        match (self, revision) {
            (
                PendingRevisionCall::Renumber(desired) | PendingRevisionCall::Create(desired),
                Some(revision),
            ) => RevisionLookup::There(revision, desired.collisions),
            (PendingRevisionCall::Create(desired), None) => {
                let exists = |answer: &CallResult| {
                    answer
                        .as_ref()
                        .is_err_and(|status| status.reason == StatusReason::AlreadyExists)
                };
                if !answers.first().is_some_and(exists) {
                    return RevisionLookup::Failed;
                }
                let key = desired.object().key();
                let call = ApiCall::Get { kind: Kind::ControllerRevision, key };
                RevisionLookup::Asks(call, Box::new(PendingRevisionCall::Compare(desired)))
            }
            (PendingRevisionCall::Compare(desired), Some(revision))
                if revision.data == desired.data =>
            {
                RevisionLookup::There(revision, desired.collisions)
            }
            (PendingRevisionCall::Compare(mut desired), Some(_)) => {
                desired.collisions += 1;
                desired.request_revision_creation()
            }
            (PendingRevisionCall::Renumber(_) | PendingRevisionCall::Compare(_), None) => {
                RevisionLookup::Failed
            }
        }
    }
}

pub fn delete_revision_call(revision: &ControllerRevision) -> ApiCall {
    let key: ObjectKey = revision.key();
    ApiCall::Delete { kind: Kind::ControllerRevision, key, options: DeleteOptions::default() }
}

/// The hash in the name of a revision.
pub fn revision_hash(revision: &ControllerRevision) -> Str {
    let labels = &revision.metadata.labels;
    labels.get(&LABEL_HASH).or_else(|| labels.get(&LABEL_REVISION)).cloned().unwrap_or_default()
}

/// The label that holds the hash of a revision whose owner is of this kind.
///
/// Source: kubernetes/kubernetes:pkg/controller/daemon/update.go `snapshot`.
pub fn hash_label(owner: Kind) -> Str {
    if owner == Kind::DaemonSet { LABEL_REVISION } else { LABEL_HASH }
}
