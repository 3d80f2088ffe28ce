//! The endpoints under `/prova/v1/`, through which the administrator drives the clock.

use prova_protocol::message::{Credential, Request, Response};
use serde_json::{Value, json};

use crate::kernel::{SimTime, Span};
use crate::lab::{Timeline, UserAction};
use crate::scenario::check::Now;
use crate::scenario::insert_source_entry::has_comment;
use crate::scenario::load::{action_now, action_with_objects};
use crate::texts::cli::Talk;
use crate::texts::serve::Serve;
use crate::texts::{Key as _, Lang};

use super::Serving;
use super::real_time_pacing::{Speed, advance, later};
use super::save_as_scenario::Saved;
use crate::cli::input_sources::Shelf;

/// The path of the clock; its commands lie below it.
pub(in crate::cli) const CLOCK: &str = "/prova/v1/clock";

/// What a request asks for.
enum Command {
    Status,
    Pause,
    Play(Option<Speed>),
    Goto(SimTime),
    Do(Box<UserAction>),
    Save(String),
}

fn bad_request(message: String) -> Response {
    Response::failure(400, "BadRequest", &message)
}

impl Serving {
    /// Answers a request under the control prefix, or begins the jump that will.
    pub(super) fn control(&mut self, id: u64, request: &Request, timeline: &mut Timeline) {
        let body = if request.body.is_empty() { b"{}".as_slice() } else { &request.body };
        let response = self.authorize(request).and_then(|()| {
            let body: Value = serde_json::from_slice(body)
                .map_err(|why| bad_request(format!("the body is not JSON: {why}")))?;
            let lang = body.get("lang").and_then(Value::as_str).and_then(Lang::from_code);
            let lang = lang.unwrap_or(Lang::En);
            let command = self.command(request, &body, timeline, lang)?;
            self.carry_out(id, command, timeline, lang)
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

    fn command(
        &self,
        request: &Request,
        body: &Value,
        timeline: &Timeline,
        lang: Lang,
    ) -> Result<Command, Response> {
        let text = |name: &str| {
            let missing = || bad_request(format!("the body needs the string field {name:?}"));
            body.get(name).and_then(Value::as_str).ok_or_else(missing)
        };
        let span = |name: &str| {
            let word = text(name)?;
            let wrong = |_| bad_request(Serve::BadDuration.fill(lang, &[("word", word)]));
            word.parse::<Span>().map_err(wrong)
        };
        let path = request.target.split('?').next().unwrap_or_default().trim_end_matches('/');
        let now = timeline.run().now();
        Ok(match (request.method.as_str(), path.strip_prefix(CLOCK)) {
            ("GET", Some("")) => Command::Status,
            ("POST", Some("/pause")) => Command::Pause,
            ("POST", Some("/play")) => Command::Play(speed(body, lang)?),
            ("POST", Some("/back")) => Command::Goto(now.saturating_sub(span("duration")?)),
            ("POST", Some("/forward")) => Command::Goto(later(timeline, span("duration")?)),
            ("POST", Some("/goto")) => Command::Goto(
                SimTime::ZERO + span("time")?.min(timeline.end().since(SimTime::ZERO)),
            ),
            ("POST", Some("/do")) => {
                let action = self.action(text("step")?, timeline, lang).map_err(bad_request)?;
                Command::Do(Box::new(action))
            }
            ("POST", Some("/save")) => Command::Save(text("file")?.to_owned()),
            _ => {
                let message = format!(
                    "use GET {CLOCK}, or POST {CLOCK}/ with pause, play, back, forward, goto, do or save"
                );
                return Err(Response::failure(404, "NotFound", &message));
            }
        })
    }

    /// Reads a scenario step and checks it against the cluster as it is.
    fn action(&self, words: &str, timeline: &Timeline, lang: Lang) -> Result<UserAction, String> {
        let run = timeline.run();
        let done = run.actions().iter().map(|(_, action)| &action.action).collect();
        action_now(words, &Now { plan: run.plan(), done, cluster: run.sim().world() }, lang)?;
        if has_comment(words) {
            // It would swallow the rest of its line in the saved session.
            return Err(Serve::NoComment.text(lang).to_owned());
        }
        let (action, objects) =
            action_with_objects(words, self.session.name(), &Shelf::new(lang), lang)?;
        Ok(UserAction { objects, ..UserAction::new(action, words) })
    }

    /// The response; none while the clock is on its way.
    fn carry_out(
        &mut self,
        id: u64,
        command: Command,
        timeline: &mut Timeline,
        lang: Lang,
    ) -> Result<Option<Response>, Response> {
        if matches!(command, Command::Pause | Command::Goto(_))
            && let Some((waiting, _)) = self.jump.take()
        {
            let message = "another clock command interrupted this one";
            self.server.respond(waiting, Response::failure(409, "Conflict", message));
        }
        match command {
            Command::Status => {}
            Command::Pause => self.clock.is_paused = true,
            Command::Play(speed) => {
                self.clock.is_paused = false;
                self.clock.speed = speed.unwrap_or(self.clock.speed);
            }
            Command::Goto(at) if at >= timeline.run().now() => {
                self.jump = Some((id, at));
                return Ok(None);
            }
            // In one piece: no client may see the checkpoint from which the way is played again.
            Command::Goto(at) => {
                timeline.seek(at);
                self.rewound(timeline);
            }
            Command::Do(action) => {
                if let Some(left) = timeline.act_on_new_branch(*action) {
                    self.session.keep_branch(&left);
                }
            }
            Command::Save(file) => {
                let saved = self.session.save(timeline, &file, lang);
                let saved = saved.map_err(|why| Response::failure(409, "Conflict", &why))?;
                let files: Vec<Value> = saved.iter().map(Saved::to_json).collect();
                let body = json!({"schema": "prova.saved/1", "files": files});
                return Ok(Some(Response::json(200, &body)));
            }
        }
        Ok(Some(self.status(timeline)))
    }

    /// Plays one slice of a jump forward. Watches see everything that happens on the way.
    pub(super) fn go_forward(&mut self, timeline: &mut Timeline) {
        let Some((id, goal)) = self.jump else { return };
        let before = timeline.run().now();
        let is_there = advance(timeline, goal);
        if timeline.run().now() != before {
            self.anchor(timeline);
        }
        if is_there {
            self.jump = None;
            let status = self.status(timeline);
            self.server.respond(id, status);
        }
    }

    /// Invariant: whoever has this answer finds the port as it is at the moment that the answer names.
    fn status(&mut self, timeline: &Timeline) -> Response {
        self.follow_api_server(timeline);
        let now = timeline.run().now();
        let status = json!({
            "schema": "prova.clock/1",
            "now_ns": now.as_nanos(),
            "furthest_ns": timeline.frontier().at.max(now).as_nanos(),
            "paused": self.clock.is_paused,
            "speed": self.clock.speed.to_string(),
            "steps": timeline.actions().len(),
            "branches": self.session.branches(),
            "digest": timeline.run().sim().digest().to_string(),
        });
        Response::json(200, &status)
    }
}

/// The field `speed`, a number or a string.
fn speed(body: &Value, lang: Lang) -> Result<Option<Speed>, Response> {
    let Some(speed) = body.get("speed").filter(|speed| !speed.is_null()) else { return Ok(None) };
    let word = speed.as_str().map_or_else(|| speed.to_string(), str::to_owned);
    word.parse().map(Some).map_err(|word: String| {
        bad_request(Talk::BadValue.fill(lang, &[("option", "speed"), ("word", &word)]))
    })
}
