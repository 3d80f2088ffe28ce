//! The revision history of a StatefulSet's or DaemonSet's template, in ControllerRevisions.
//!
//! The revision with the present template is found, brought to the end of the history when the
//! template came back, or made. Its name is a hash; when two templates have one hash, a count makes
//! it another.
//!
//! Source: kubernetes/kubernetes:pkg/controller/history/controller_history.go.

use std::sync::Arc;

use serde_json::Value;

use crate::api::{
    ControllerRevision, Kind, LabelSelector, Labels, Object, ObjectKey, ObjectMeta,
    PodTemplateSpec, Resource, Str,
};
use crate::wire::api::{ApiCall, DeleteOptions, Part, StatusReason};

use super::controller_ref_manager::{claim, owner_reference};
use super::controller_trait::{Answer, View, answered_object};
use super::deployment::template_hash;
use super::pod_control::{Claimed, Claiming};

/// Label of a revision: the hash in its name.
/// Source: kubernetes/kubernetes:pkg/controller/history/controller_history.go.
pub const LABEL_HASH: Str = arcstr::literal!("controller.kubernetes.io/hash");
/// Label of a pod: the revision that it was made from.
/// Source: kubernetes/api:apps/v1/types.go `ControllerRevisionHashLabelKey`.
pub const LABEL_REVISION: Str = arcstr::literal!("controller-revision-hash");

/// The template whose revision is looked for, and whose it is.
#[derive(Clone, Debug)]
pub struct Wanted {
    data: Arc<Value>,
    labels: Labels,
    owner: (Kind, ObjectMeta),
    revision: i64,
    collisions: i32,
}

/// How the revision comes about.
#[derive(Clone, Debug)]
pub enum Found {
    /// This is it; how many collisions there were so far.
    There(Arc<ControllerRevision>, i32),
    /// A call to make first.
    Asks(ApiCall, Box<Seeking>),
    /// It must be tried again.
    Failed,
}

/// What the call under way is for.
#[derive(Clone, Debug)]
pub enum Seeking {
    /// An old revision gets a new number.
    Renumber(Wanted),
    /// A new one is made.
    Create(Wanted),
    /// One of that name exists; is it the same?
    Compare(Wanted),
}

/// Whose history it is.
#[derive(Clone, Copy, Debug)]
pub struct Subject<'a> {
    /// The kind of the set.
    pub kind: Kind,
    /// Its metadata.
    pub meta: &'a ObjectMeta,
    /// Which revisions are its own.
    pub selector: &'a LabelSelector,
    /// The present template.
    pub template: &'a PodTemplateSpec,
    /// How many collisions there were so far.
    pub collisions: Option<i32>,
    /// Whether revisions that are no longer selected are released.
    pub releases: bool,
}

/// A history in which the present template has its place.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// What was known when it was looked for, the oldest first.
    pub revisions: Vec<Arc<ControllerRevision>>,
    /// The revision of the present template.
    pub present: Arc<ControllerRevision>,
    /// How many collisions there were so far.
    pub collisions: i32,
}

/// Where the search for the present revision stands.
#[derive(Clone, Debug)]
pub enum Search {
    /// Revisions are adopted and released.
    Claim(Claiming<ControllerRevision>),
    /// The known ones are these; the right one comes about.
    Seek(Vec<Arc<ControllerRevision>>, Box<Seeking>),
}

/// What comes of one step of it.
#[derive(Clone, Debug)]
pub enum Searched {
    /// It is there.
    There(History),
    /// Calls to make first.
    Asks(Vec<ApiCall>, Search),
    /// It must be tried again.
    Failed,
}

impl Search {
    /// Begins with what the caches know.
    #[must_use]
    pub fn begin(view: &View<'_>, of: &Subject<'_>) -> Searched {
        let owned = view.caches.controlled_by::<ControllerRevision>(of.meta.uid);
        let orphans = view.caches.adoptable::<ControllerRevision>(&of.meta.namespace, of.selector);
        let mut claims = claim(of.meta, of.selector, owned, orphans);
        if !of.releases {
            claims.owned.append(&mut claims.release);
        }
        Search::claimed(Claiming::begin(claims, (of.kind, of.meta)), of)
    }

    /// Goes on after the answers.
    #[must_use]
    pub fn answered(self, of: &Subject<'_>, answers: &[Answer]) -> Searched {
        match self {
            Search::Claim(claiming) => {
                Search::claimed(claiming.answered((of.kind, of.meta), answers), of)
            }
            Search::Seek(known, seeking) => Search::found(known, seeking.answered(answers)),
        }
    }

    fn claimed(claimed: Claimed<ControllerRevision>, of: &Subject<'_>) -> Searched {
        let mut known = match claimed {
            Claimed::Failed => return Searched::Failed,
            Claimed::Asks(calls, claiming) => {
                return Searched::Asks(calls, Search::Claim(claiming));
            }
            Claimed::Owned(revisions) => revisions,
        };
        sort(&mut known);
        let found = Wanted::new((of.kind, of.meta), of.template, of.collisions).find(&known);
        Search::found(known, found)
    }

    fn found(revisions: Vec<Arc<ControllerRevision>>, found: Found) -> Searched {
        match found {
            Found::Failed => Searched::Failed,
            Found::Asks(call, seeking) => {
                Searched::Asks(vec![call], Search::Seek(revisions, seeking))
            }
            Found::There(present, collisions) => {
                Searched::There(History { revisions, present, collisions })
            }
        }
    }
}

/// Older first.
pub fn sort(revisions: &mut [Arc<ControllerRevision>]) {
    revisions.sort_by(|a, b| {
        let meta =
            |of: &ControllerRevision| (of.metadata.creation_timestamp, of.metadata.name.clone());
        a.revision.cmp(&b.revision).then_with(|| meta(a).cmp(&meta(b)))
    });
}

impl Wanted {
    /// The revision of `template` for its owner.
    #[must_use]
    pub fn new(
        (kind, owner): (Kind, &ObjectMeta),
        template: &PodTemplateSpec,
        collisions: Option<i32>,
    ) -> Self {
        Wanted {
            data: Arc::new(ControllerRevision::data_of(template)),
            labels: template.metadata.labels.clone(),
            owner: (kind, owner.clone()),
            revision: 1,
            collisions: collisions.unwrap_or(0),
        }
    }

    /// Looks for it among the known ones, the oldest first.
    #[must_use]
    pub fn find(mut self, known: &[Arc<ControllerRevision>]) -> Found {
        let last = known.last();
        self.revision = last.map_or(1, |last| last.revision + 1);
        let same = known.iter().rev().find(|revision| revision.data == self.data);
        match (same, last) {
            (Some(same), Some(last)) if same.data == last.data => {
                Found::There(last.clone(), self.collisions)
            }
            (Some(same), _) => {
                let mut again = ControllerRevision::clone(same);
                again.revision = self.revision;
                let call = ApiCall::Update { object: again.into(), part: Part::Main };
                Found::Asks(call, Box::new(Seeking::Renumber(self)))
            }
            (None, _) => self.create(),
        }
    }

    fn create(self) -> Found {
        let call = ApiCall::Create { object: self.object().into() };
        Found::Asks(call, Box::new(Seeking::Create(self)))
    }

    /// The new revision.
    #[must_use]
    pub fn object(&self) -> ControllerRevision {
        let (kind, owner) = &self.owner;
        let json = serde_json::to_vec(&self.data).unwrap_or_default();
        let hash = template_hash::hash(&json, Some(self.collisions));
        let metadata = ObjectMeta {
            name: format!("{}-{hash}", owner.name).into(),
            namespace: owner.namespace.clone(),
            labels: self.labels.with(LABEL_HASH, hash),
            annotations: owner.annotations.clone(),
            owner_references: vec![owner_reference(*kind, owner)].into(),
            ..ObjectMeta::default()
        };
        ControllerRevision { metadata, data: self.data.clone(), revision: self.revision }
    }
}

impl Seeking {
    /// Goes on after the answer.
    #[must_use]
    pub fn answered(self, answers: &[Answer]) -> Found {
        let object = answers.first().and_then(answered_object);
        let revision = object.and_then(Object::as_kind::<ControllerRevision>).cloned();
        match (self, revision) {
            (Seeking::Renumber(wanted) | Seeking::Create(wanted), Some(revision)) => {
                Found::There(revision, wanted.collisions)
            }
            (Seeking::Create(wanted), None) => {
                let exists = |answer: &Answer| {
                    answer.as_ref().is_err_and(|it| it.reason == StatusReason::AlreadyExists)
                };
                if !answers.first().is_some_and(exists) {
                    return Found::Failed;
                }
                let key = wanted.object().key();
                let call = ApiCall::Get { kind: Kind::ControllerRevision, key };
                Found::Asks(call, Box::new(Seeking::Compare(wanted)))
            }
            (Seeking::Compare(wanted), Some(revision)) if revision.data == wanted.data => {
                Found::There(revision, wanted.collisions)
            }
            (Seeking::Compare(mut wanted), Some(_)) => {
                wanted.collisions += 1;
                wanted.create()
            }
            (Seeking::Renumber(_) | Seeking::Compare(_), None) => Found::Failed,
        }
    }
}

/// Deletes a revision.
#[must_use]
pub fn delete(revision: &ControllerRevision) -> ApiCall {
    let key: ObjectKey = revision.key();
    ApiCall::Delete { kind: Kind::ControllerRevision, key, options: DeleteOptions::default() }
}

/// The hash in the name of a revision.
#[must_use]
pub fn hash_of(revision: &ControllerRevision) -> Str {
    revision.metadata.labels.get(&LABEL_HASH).cloned().unwrap_or_default()
}
