//! A harness for one controller, with immediate cache updates and API responses.

use std::collections::BTreeMap;

use prova_api::{Kind, Object, ObjectKey, PodPhase, Time};
use prova_client::{InformerId, InformerUpdate};
use prova_controllers::Config;
use prova_controllers::controller_trait::{
    CallResult, Controller, ControllerView, NextStep, PendingEvent,
};
use prova_controllers::informers::Caches;
use prova_kernel::SimTime;
use prova_wire::api::{ApiCall, ApiOk, Patch, Status, StatusReason, WatchChange};

const MAX_STEPS: usize = 20;

pub(crate) struct ControllerHarness {
    pub(crate) caches: Caches,
    pub(crate) config: Config,
    pub(crate) now: SimTime,
    /// Objects that exist in the API server but not in the controller's cache.
    pub(crate) uncached: BTreeMap<(Kind, ObjectKey), Object>,
    /// A log of all write requests, each with its verb and object name.
    pub(crate) writes: Vec<(&'static str, String)>,
    pub(crate) events: Vec<PendingEvent>,
}

impl ControllerHarness {
    pub(crate) fn new() -> Self {
        ControllerHarness {
            caches: Caches::new(),
            config: Config::default(),
            now: SimTime::from_secs(1_000_000),
            uncached: BTreeMap::new(),
            writes: Vec::new(),
            events: Vec::new(),
        }
    }

    fn apply_to_cache(&mut self, kind: Kind, change: WatchChange) {
        let id = InformerId(u16::try_from(kind.index()).unwrap_or(u16::MAX));
        self.caches.apply(id, InformerUpdate::Change(change), &mut |_, _| {});
    }

    /// Adds or updates an object.
    pub(crate) fn put(&mut self, object: Object) {
        self.apply_to_cache(object.kind(), WatchChange::Modified(object));
    }

    pub(crate) fn remove(&mut self, kind: Kind, key: &ObjectKey) {
        if let Some(object) = self.caches.object(kind, key) {
            self.apply_to_cache(kind, WatchChange::Deleted(object));
        }
    }

    /// Reconciles `key` until the controller is done.
    pub(crate) fn sync<C: Controller>(&mut self, controller: &mut C, key: &C::Key) {
        let mut before = None;
        for _ in 0..MAX_STEPS {
            let now = Time(self.now);
            let view =
                ControllerView { now, event: None, caches: &self.caches, config: &self.config };
            let plan = match before.take() {
                None => controller.reconcile(&view, key),
                Some((progress, answers)) => controller.resume(&view, key, progress, answers),
            };
            self.events.extend(plan.events);
            let answers: Vec<CallResult> =
                plan.calls.into_iter().map(|call| self.handle_call(call)).collect();
            let NextStep::Resume(progress) = plan.next else { return };
            before = Some((progress, answers));
        }
        panic!("not done after {MAX_STEPS} steps");
    }

    fn find(&self, kind: Kind, key: &ObjectKey) -> Result<Object, Status> {
        let uncached = self.uncached.get(&(kind, key.clone())).cloned();
        let missing = || Status::new(StatusReason::NotFound, "not found");
        uncached.or_else(|| self.caches.object(kind, key)).ok_or_else(missing)
    }

    fn handle_call(&mut self, call: ApiCall) -> CallResult {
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
                    matches!(&object, Object::Pod(pod) if pod.status.phase == PodPhase::Failed);
                let verb = if fails { "patch" } else { "other patch" };
                self.writes.push((verb, key.name.to_string()));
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
