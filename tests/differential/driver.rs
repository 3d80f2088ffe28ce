//! Plays situations side by side, in rounds: each sends its requests, the server comes to rest, and
//! each observes its namespace.

use std::time::Duration;

use serde_json::Value;

use crate::client::Response;
use crate::kinds::{self, Kind};
use crate::normalize::Normalizer;
use crate::record::{Moment, Record, State};
use crate::situation::{Condition, Detail, LABEL, Pick, Request, Situation, Step};
use crate::{Result, elements, text};

/// All that differs between the two sides.
pub(crate) trait Server {
    fn send(&mut self, request: &Request) -> Result<Response>;
    /// Waits until nothing more happens, and returns the time that has passed in the cluster.
    fn rest(&mut self) -> Result<Duration>;
}

/// How long a rest waits for its conditions. The controllers' retries back off exponentially.
const PATIENCE: Duration = Duration::from_secs(240);

/// The response of a rest whose conditions never held.
pub(crate) const TIMED_OUT: &str = "timed out";

pub(crate) fn play(server: &mut dyn Server, situations: &[Situation]) -> Result<Vec<Record>> {
    let mut players: Vec<Player<'_>> = situations.iter().map(Player::new).collect();
    while players.iter().any(|player| player.next_step().is_some()) {
        let passed = server.rest()?;
        for player in &mut players {
            player.observe(server, passed).map_err(|error| player.blame(&error))?;
        }
        for player in &mut players {
            player.send_requests(server).map_err(|error| player.blame(&error))?;
        }
    }
    Ok(players.into_iter().map(|player| player.record).collect())
}

struct Player<'s> {
    situation: &'s Situation,
    normalizer: Normalizer,
    /// Invariant: it has one moment for each step that has been played.
    record: Record,
    /// Of the current rest: how long it has lasted, and whether its conditions held a round ago.
    waited: Duration,
    has_held: bool,
}

impl<'s> Player<'s> {
    fn new(situation: &'s Situation) -> Self {
        let record = Record {
            name: situation.name.clone(),
            digest: situation.digest(),
            moments: Vec::new(),
        };
        let normalizer = Normalizer::new(&situation.namespace, situation.detail);
        Player { situation, normalizer, record, waited: Duration::ZERO, has_held: false }
    }

    fn blame(&self, error: &str) -> String {
        format!("{}, step {}: {error}", self.situation.name, self.record.moments.len() + 1)
    }

    fn next_step(&self) -> Option<&'s Step> {
        self.situation.steps.get(self.record.moments.len())
    }

    fn send_requests(&mut self, server: &mut dyn Server) -> Result<()> {
        while let Some(Step::Send { label, request, pick }) = self.next_step() {
            let mut state =
                self.record.moments.last().map(|last| last.state.clone()).unwrap_or_default();
            let response = match self.fill_in(server, request, pick.as_ref())? {
                Some(request) => self.note(&server.send(&request)?, &request, &mut state),
                None => "nothing to pick".to_owned(),
            };
            self.record.moments.push(Moment { label: label.clone(), response, state });
        }
        Ok(())
    }

    /// Replaces the request's placeholders, unless there is nothing to pick.
    fn fill_in(
        &self,
        server: &mut dyn Server,
        request: &Request,
        pick: Option<&Pick>,
    ) -> Result<Option<Request>> {
        let mut metadata = Value::Null;
        if let Some(Pick { kind, selector, index }) = pick {
            let mut objects = self.list(server, *kind, selector)?;
            objects.sort_by_cached_key(|object| {
                (self.normalizer.key(object), self.normalizer.object(object).to_string())
            });
            let Some(index) = index.checked_rem(objects.len()) else { return Ok(None) };
            metadata = objects.swap_remove(index)["metadata"].take();
        }
        let fill = |words: &str| {
            let words = words.replace("$NAME", text(&metadata["name"]));
            words.replace("$UID", text(&metadata["uid"])).replace("$NS", &self.situation.namespace)
        };
        Ok(Some(Request { path: fill(&request.path), body: fill(&request.body), ..*request }))
    }

    fn note(&self, response: &Response, request: &Request, state: &mut State) -> String {
        let is_object =
            response.body["metadata"]["name"].is_string() && response.body["kind"] != "Namespace";
        // What a deletion returns depends on how far the controllers have got with the object.
        if is_object && self.situation.detail != Detail::Behavior && request.method != "DELETE" {
            let key = format!("returned:{}", self.normalizer.key(&response.body));
            state.insert(key, self.normalizer.returned(&response.body));
        }
        self.normalizer.response(response)
    }

    fn observe(&mut self, server: &mut dyn Server, passed: Duration) -> Result<()> {
        let Some(Step::Rest(conditions)) = self.next_step() else { return Ok(()) };
        self.waited += passed;
        let mut holds = true;
        for Condition { path, pointer, value } in conditions {
            let body = self.get(server, path)?.body;
            holds &= body.pointer(pointer).unwrap_or(&Value::Null) == value;
        }
        if !holds && self.waited < PATIENCE {
            return Ok(());
        }
        // The first rest follows the creation of the namespace, which is still empty.
        let is_first = self.record.moments.len() == 1;
        // A timer may have fired just now, and what it has started needs a rest of its own.
        if !conditions.is_empty() && !is_first && !std::mem::replace(&mut self.has_held, true) {
            return Ok(());
        }
        let (mut objects, mut events) = (Vec::new(), Vec::new());
        if !is_first {
            for kind in self.situation.observed {
                objects.extend(self.list(server, *kind, "")?);
            }
            events = self.events(server)?;
        }
        let mut state = self.normalizer.observe(&objects, &events);
        let before = self.record.moments.last().into_iter().flat_map(|last| last.state.clone());
        state.extend(before.filter(|(key, _)| key.starts_with("returned:")));
        let response = if holds { "" } else { TIMED_OUT }.to_owned();
        self.record.moments.push(Moment { label: "rest".to_owned(), response, state });
        (self.waited, self.has_held) = (Duration::ZERO, false);
        Ok(())
    }

    fn events(&self, server: &mut dyn Server) -> Result<Vec<Value>> {
        let mut events = self.list(server, kinds::EVENT, "")?;
        if self.situation.observed.contains(&kinds::VOLUME) {
            let path = "/api/v1/namespaces/default/events?fieldSelector=involvedObject.kind%3DPersistentVolume";
            let prefix = format!("{}-", self.situation.namespace);
            let all = self.get(server, path)?.body;
            let is_own =
                |event: &&Value| text(&event["involvedObject"]["name"]).starts_with(&prefix);
            events.extend(elements(&all["items"]).iter().filter(is_own).cloned());
        }
        Ok(events)
    }

    fn get(&self, server: &mut dyn Server, path: &str) -> Result<Response> {
        let path = path.replace("$NS", &self.situation.namespace);
        let response = server.send(&Request::get(path.clone()))?;
        match response.code {
            200 | 404 => Ok(response),
            code => Err(format!("GET {path}: {code} {}", response.body)),
        }
    }

    /// The situation's objects of a kind; none if the kind is not served.
    fn list(&self, server: &mut dyn Server, kind: Kind, selector: &str) -> Result<Vec<Value>> {
        let selector =
            if kind.is_namespaced { selector.to_owned() } else { format!("{LABEL}=$NS") };
        let query = if selector.is_empty() {
            selector
        } else {
            format!("?labelSelector={}", selector.replace('=', "%3D"))
        };
        let mut body = self.get(server, &kind.path(&query))?.body;
        let Some(Value::Array(mut objects)) = body.get_mut("items").map(Value::take) else {
            return Ok(Vec::new());
        };
        // Every namespace has this ConfigMap, with the server's own certificate.
        objects.retain(|object| {
            object.is_object() && object["metadata"]["name"] != "kube-root-ca.crt"
        });
        for object in &mut objects {
            object["kind"] = kind.name.into();
        }
        Ok(objects)
    }
}
