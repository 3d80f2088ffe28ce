//! The endpoints under `/prova/v1/`, through which the administrator drives the clock.

use prova_apimachinery::message::{Credential, Request, Response};
use serde_json::{Value, json};

use crate::kernel::{SimTime, Span};
use crate::runner::{Session, Timeline};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::TimelineServer;
use super::real_time_pacing::{Speed, advance_one_slice, time_after};
use super::save_as_scenario::{SavedScenarioFile, save_session};
use super::session_recorder::SessionRecorder;

/// The base path of the clock endpoints.
pub(crate) const CLOCK_PATH: &str = "/prova/v1/clock";

enum ClockRequest {
    Status,
    Pause,
    Play(Option<Speed>),
    Goto(SimTime),
    Do(String),
    Save(String),
}

pub(super) fn bad_request(message: String) -> Response {
    Response::failure(400, "BadRequest", &message)
}

impl TimelineServer {
    /// Handles a request to a clock control endpoint. For a forward jump, the response is sent when the jump
    /// completes.
    pub(super) fn handle_control_request(
        &mut self,
        id: u64,
        request: &Request,
        session: &mut Session,
    ) {
        let body = if request.body.is_empty() { b"{}".as_slice() } else { &request.body };
        let response = self.authorize(request).and_then(|()| {
            let body: Value = serde_json::from_slice(body)
                .map_err(|error| bad_request(format!("the body is not JSON: {error}")))?;
            let lang = body.get("lang").and_then(Value::as_str).and_then(Lang::from_code);
            let lang = lang.unwrap_or(Lang::En);
            let command = Self::parse_command(request, &body, session.timeline(), lang)?;
            self.execute(id, command, session, lang)
        });
        if let Ok(Some(response)) | Err(response) = response {
            self.server.respond(id, response);
        }
    }

    fn authorize(&self, request: &Request) -> Result<(), Response> {
        let caller = &request.caller;
        let is_administrator =
            matches!(&caller.credential, Credential::Context(user) if *user == self.administrator);
        if caller.credential == Credential::Anonymous {
            Err(Response::failure(401, "Unauthorized", "Unauthorized"))
        } else if is_administrator && caller.impersonate_user.is_empty() {
            Ok(())
        } else {
            let message = format!("only the context {:?} may use the clock", self.administrator);
            Err(Response::failure(403, "Forbidden", &message))
        }
    }

    fn parse_command(
        request: &Request,
        body: &Value,
        timeline: &Timeline,
        lang: Lang,
    ) -> Result<ClockRequest, Response> {
        let text = |name: &str| {
            let missing = || bad_request(format!("the body needs the string field {name:?}"));
            body.get(name).and_then(Value::as_str).ok_or_else(missing)
        };
        let span = |name: &str| {
            let value = text(name)?;
            let invalid =
                |_| bad_request(ServeCommandText::BadDuration.fill(lang, &[("word", value)]));
            value.parse::<Span>().map_err(invalid)
        };
        let path = request.target.split('?').next().unwrap_or_default().trim_end_matches('/');
        let now = timeline.run().now();
        Ok(match (request.method.as_str(), path.strip_prefix(CLOCK_PATH)) {
            ("GET", Some("")) => ClockRequest::Status,
            ("POST", Some("/pause")) => ClockRequest::Pause,
            ("POST", Some("/play")) => ClockRequest::Play(parse_speed(body, lang)?),
            ("POST", Some("/back")) => ClockRequest::Goto(now.saturating_sub(span("duration")?)),
            ("POST", Some("/forward")) => {
                ClockRequest::Goto(time_after(timeline, span("duration")?))
            }
            ("POST", Some("/goto")) => ClockRequest::Goto(
                SimTime::ZERO + span("time")?.min(timeline.end().since(SimTime::ZERO)),
            ),
            ("POST", Some("/do")) => ClockRequest::Do(text("step")?.to_owned()),
            ("POST", Some("/save")) => ClockRequest::Save(text("file")?.to_owned()),
            _ => {
                let message = format!(
                    "use GET {CLOCK_PATH}, or POST {CLOCK_PATH}/ with pause, play, back, forward, goto, do or save"
                );
                return Err(Response::failure(404, "NotFound", &message));
            }
        })
    }

    /// Executes a clock command. Returns `None` if the response is deferred until the clock reaches the
    /// target time.
    fn execute(
        &mut self,
        id: u64,
        command: ClockRequest,
        session: &mut Session,
        lang: Lang,
    ) -> Result<Option<Response>, Response> {
        if matches!(command, ClockRequest::Pause | ClockRequest::Goto(_))
            && let Some((waiting, _)) = self.jump.take()
        {
            let message = "another clock command interrupted this one";
            self.server.respond(waiting, Response::failure(409, "Conflict", message));
        }
        if matches!(command, ClockRequest::Goto(_)) {
            self.recorder.iter_mut().for_each(SessionRecorder::on_clock_moved);
        }
        match command {
            ClockRequest::Status => {}
            ClockRequest::Pause => self.clock.is_paused = true,
            ClockRequest::Play(speed) => {
                self.clock.is_paused = false;
                self.clock.speed = speed.unwrap_or(self.clock.speed);
            }
            ClockRequest::Goto(at) if at >= session.timeline().run().now() => {
                self.jump = Some((id, at));
                return Ok(None);
            }
            // Rewind in one step, so that no client sees the checkpoint from which the run is replayed.
            ClockRequest::Goto(at) => {
                session.timeline_mut().seek(at);
                self.on_rewind(session.timeline());
            }
            ClockRequest::Do(step) => return self.do_step(id, &step, session, lang),
            ClockRequest::Save(file) => {
                // The dashboard and an incident store their sessions themselves.
                let saved = match self.recorder {
                    Some(_) => save_session(session, &self.prompt_files, &file, lang),
                    None => Err(ServeCommandText::Unsavable.text(lang).to_owned()),
                };
                let saved = saved.map_err(|error| Response::failure(409, "Conflict", &error))?;
                let files: Vec<Value> = saved.iter().map(SavedScenarioFile::to_json).collect();
                let body = json!({"schema": "prova.saved/1", "files": files});
                return Ok(Some(Response::json(200, &body)));
            }
        }
        Ok(Some(Response::json(200, &self.status(session))))
    }

    /// Advances the simulation toward the requested time for one time slice. Watch clients receive all
    /// intermediate events.
    pub(super) fn continue_jump(&mut self, session: &mut Session) {
        let Some((id, goal)) = self.jump else { return };
        let timeline = session.timeline_mut();
        let before = timeline.run().now();
        let is_reached = advance_one_slice(timeline, goal);
        if timeline.run().now() != before {
            self.update_time_offset(timeline);
        }
        if is_reached {
            self.jump = None;
            let status = Response::json(200, &self.status(session));
            self.server.respond(id, status);
        }
    }

    /// Invariant: when a client receives this response, the state of the API port (open or closed) matches
    /// the reported time.
    pub(super) fn status(&mut self, session: &Session) -> Value {
        self.recorder.iter_mut().for_each(SessionRecorder::on_command_ended);
        self.record(session);
        let timeline = session.timeline();
        self.sync_listening_state(timeline);
        let now = timeline.run().now();
        json!({
            "schema": "prova.clock/1",
            "now_ns": now.as_nanos(),
            "furthest_ns": timeline.frontier().at.max(now).as_nanos(),
            "paused": self.clock.is_paused,
            "speed": self.clock.speed.to_string(),
            "steps": timeline.actions().len(),
            "branches": session.left_branches().count(),
            "digest": timeline.run().sim().digest().to_string(),
        })
    }
}

/// Parses the `speed` field, which is a number or a string.
fn parse_speed(body: &Value, lang: Lang) -> Result<Option<Speed>, Response> {
    let Some(speed) = body.get("speed").filter(|speed| !speed.is_null()) else { return Ok(None) };
    let value = speed.as_str().map_or_else(|| speed.to_string(), str::to_owned);
    value.parse().map(Some).map_err(|value: String| {
        bad_request(CliMessage::BadValue.fill(lang, &[("option", "speed"), ("word", &value)]))
    })
}
