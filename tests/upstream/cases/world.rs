//! A small world for one controller: it sees what there is at once, and every call is answered at once.

use std::collections::BTreeMap;

use prova::api::{Kind, Object, ObjectKey, PodPhase, Time};
use prova::client::{InformerId, InformerUpdate};
use prova::controllers::Config;
use prova::controllers::controller_trait::{
    CallResult, Controller, ControllerView, NextStep, PendingEvent,
};
use prova::controllers::informers::Caches;
use prova::kernel::SimTime;
use prova::wire::api::{ApiCall, ApiOk, Patch, Status, StatusReason, WatchChange};

/// More steps than any look needs.
const STEPS_MAX: usize = 20;

/// What there is, and what was done.
pub(crate) struct World {
    pub(crate) caches: Caches,
    pub(crate) config: Config,
    pub(crate) now: SimTime,
    /// Objects that the API server has and the controller has not seen.
    pub(crate) unseen: BTreeMap<(Kind, ObjectKey), Object>,
    /// Every write: the verb and the object's name.
    pub(crate) writes: Vec<(&'static str, String)>,
    /// Every Event.
    pub(crate) said: Vec<PendingEvent>,
}

impl World {
    /// An empty world.
    pub(crate) fn new() -> Self {
        World {
            caches: Caches::new(),
            config: Config::default(),
            now: SimTime::from_secs(1_000_000),
            unseen: BTreeMap::new(),
            writes: Vec::new(),
            said: Vec::new(),
        }
    }

    fn show(&mut self, kind: Kind, change: WatchChange) {
        let id = InformerId(u16::try_from(kind.index()).unwrap_or(u16::MAX));
        self.caches.apply(id, InformerUpdate::Change(change), &mut |_, _| {});
    }

    /// An object comes or changes.
    pub(crate) fn put(&mut self, object: Object) {
        self.show(object.kind(), WatchChange::Modified(object));
    }

    /// An object goes.
    pub(crate) fn remove(&mut self, kind: Kind, key: &ObjectKey) {
        if let Some(object) = self.caches.object(kind, key) {
            self.show(kind, WatchChange::Deleted(object));
        }
    }

    /// Lets `controller` look at `key` until it is done.
    pub(crate) fn look<C: Controller>(&mut self, controller: &mut C, key: &C::Key) {
        let mut before = None;
        for _ in 0..STEPS_MAX {
            let now = Time(self.now);
            let view =
                ControllerView { now, event: None, caches: &self.caches, config: &self.config };
            let plan = match before.take() {
                None => controller.reconcile(&view, key),
                Some((progress, answers)) => controller.resume(&view, key, progress, answers),
            };
            self.said.extend(plan.events);
            let answers: Vec<CallResult> =
                plan.calls.into_iter().map(|call| self.answer(call)).collect();
            let NextStep::Resume(progress) = plan.next else { return };
            before = Some((progress, answers));
        }
        panic!("not done after {STEPS_MAX} steps");
    }

    fn find(&self, kind: Kind, key: &ObjectKey) -> Result<Object, Status> {
        let unseen = self.unseen.get(&(kind, key.clone())).cloned();
        let missing = || Status::new(StatusReason::NotFound, "not found");
        unseen.or_else(|| self.caches.object(kind, key)).ok_or_else(missing)
    }

    fn answer(&mut self, call: ApiCall) -> CallResult {
        let refused = || Err(Status::new(StatusReason::BadRequest, "nobody asks for this here"));
        match call {
            ApiCall::Get { kind, key } => self.find(kind, &key).map(ApiOk::Object),
            ApiCall::Update { object, .. } | ApiCall::Create { object } => {
                self.writes.push(("write", object.key().name.to_string()));
                self.put(object.clone());
                Ok(ApiOk::Object(object))
            }
            ApiCall::Patch { kind, key, patch } => {
                let mut object = self.find(kind, &key)?;
                let Patch::Status(new) = *patch else { return refused() };
                object.take_status(&new);
                let fails =
                    matches!(&object, Object::Pod(own) if own.status.phase == PodPhase::Failed);
                let what = if fails { "patch" } else { "other patch" };
                self.writes.push((what, key.name.to_string()));
                self.put(object.clone());
                Ok(ApiOk::Object(object))
            }
            ApiCall::Delete { kind, key, .. } => {
                let object = self.find(kind, &key)?;
                self.writes.push(("delete", key.name.to_string()));
                self.remove(kind, &key);
                Ok(ApiOk::Object(object))
            }
            ApiCall::List { .. }
            | ApiCall::Bind { .. }
            | ApiCall::Evict { .. }
            | ApiCall::Token { .. } => refused(),
        }
    }
}
