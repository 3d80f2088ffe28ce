//! Serves a timeline to Kubernetes clients, for any front end that owns one.
//!
//! The front end calls [`Serving::wait`], moves the clock (by [`Clock::play`] or in its own way) and
//! calls [`Serving::pump`], over and over.
//!
//! | file | what lives there |
//! |---|---|
//! | `mod` | requests between the HTTP server and the timeline; timeouts; the time offset |
//! | `real_time_pacing` | pacing virtual time against the wall clock |
//! | `clock_endpoints` | the endpoints under `/prova/v1/` |
//! | `kubeconfig_location` | writing and finding the kubeconfig |
//! | `kubectl_driver` `shutdown_signals` | running the built-in kubectl; signals that stop the server |
//! | `save_as_scenario` `boot_served_cluster` | saving a session and its branches; a timeline without an end |

#![expect(clippy::disallowed_types, reason = "clients live by the wall clock")]

pub(super) mod boot_served_cluster;
pub(super) mod clock_endpoints;
pub(super) mod kubeconfig_location;
pub(super) mod kubectl_driver;
pub(super) mod real_time_pacing;
pub(super) mod save_as_scenario;
pub(super) mod shutdown_signals;

use std::collections::BTreeMap;
use std::time::{Duration, Instant, SystemTime};

use prova_http::{CONTROL_PREFIX, Event, Kubeconfig, Server};
use prova_protocol::message::{Request, Response};

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::kernel::SimTime;
use crate::lab::{Clients, Output, Timeline};

use real_time_pacing::Clock;
use save_as_scenario::Session;

/// Source: kubernetes/apiserver:pkg/server/config.go `RequestTimeout`.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// For so long an unanswered request is expected to be answered at any moment.
const EAGER: Duration = Duration::from_secs(1);
/// The time offset stays while it is wrong by at most so many seconds.
const DRIFT_SECS: u64 = 5;
/// Events of one pump, so that a flood of requests does not stop the clock.
const EVENTS_MAX: usize = 64;

/// A server with its clients.
#[derive(Debug)]
pub(super) struct Serving {
    /// Whether and how fast virtual time passes; clients change it too.
    pub(super) clock: Clock,
    session: Session,
    server: Server,
    clients: Clients,
    administrator: String,
    /// The event that ended the last wait.
    woken_by: Option<Event>,
    open: BTreeMap<u64, Open>,
    /// The request that waits for the clock to go forward, and where to.
    jump: Option<(u64, SimTime)>,
    time_offset: i64,
}

/// An unanswered request or an open stream.
#[derive(Debug)]
struct Open {
    since: Instant,
    is_stream: bool,
    /// The parameter `timeoutSeconds`.
    stream_timeout: Option<Duration>,
}

impl Serving {
    /// Listens on a port of 127.0.0.1.
    ///
    /// Errors: the system's reason.
    pub(super) fn start(
        port: u16,
        timeline: &Timeline,
        clock: Clock,
        session: Session,
    ) -> std::io::Result<(Serving, Kubeconfig)> {
        let users = prova_rest::contexts(timeline.run().plan());
        let (server, kubeconfig) = Server::secure(port, &users)?;
        let mut serving = Serving {
            clock,
            session,
            server,
            clients: Clients::default(),
            administrator: users.into_iter().next().unwrap_or_default(),
            woken_by: None,
            open: BTreeMap::new(),
            jump: None,
            time_offset: 0,
        };
        serving.anchor(timeline);
        serving.follow_api_server(timeline);
        Ok((serving, kubeconfig))
    }

    /// Sleeps until a client wants something or the clock must move on.
    pub(super) fn wait(&mut self) {
        let is_due = |open: &Open| !open.is_stream && open.since.elapsed() < EAGER;
        let patience = if self.jump.is_some() {
            Duration::ZERO
        } else if self.open.values().any(is_due) {
            self.clock.patience().min(Duration::from_millis(1))
        } else {
            self.clock.patience()
        };
        if self.woken_by.is_none() {
            self.woken_by = self.server.receive(patience);
        }
    }

    /// Takes new requests and answers what can be answered. It does not wait.
    pub(super) fn pump(&mut self, timeline: &mut Timeline) {
        if !self.clock.is_paused {
            self.anchor(timeline);
        }
        for _ in 0..EVENTS_MAX {
            match self.woken_by.take().or_else(|| self.server.receive(Duration::ZERO)) {
                Some(Event::Request(id, request)) => self.accept(id, *request, timeline),
                Some(Event::Closed(id)) => self.forget(id),
                None => break,
            }
        }
        self.go_forward(timeline);
        self.answer(timeline);
        self.follow_api_server(timeline);
        self.time_out();
    }

    /// Must be called after the cursor has gone back or to another branch.
    pub(super) fn rewound(&mut self, timeline: &Timeline) {
        self.clients.rewound();
        self.anchor(timeline);
    }

    /// Closes the port and every connection.
    pub(super) fn into_session(self) -> Session {
        self.session
    }

    fn accept(&mut self, id: u64, request: Request, timeline: &mut Timeline) {
        if request.target.starts_with(CONTROL_PREFIX) {
            return self.control(id, &request, timeline);
        }
        let stream_timeout = stream_timeout(&request.target);
        self.open.insert(id, Open { since: Instant::now(), is_stream: false, stream_timeout });
        self.clients.accept(id, request);
    }

    fn forget(&mut self, id: u64) {
        self.open.remove(&id);
        self.clients.cancel(id);
        self.jump.take_if(|(waiting, _)| *waiting == id);
    }

    fn answer(&mut self, timeline: &mut Timeline) {
        let is_paused = self.clock.is_paused && self.jump.is_none();
        for (id, output) in self.clients.poll(timeline, is_paused) {
            if !matches!(output, Output::Head(_) | Output::Data(_)) {
                self.open.remove(&id);
            }
            match output {
                Output::Response(response) => self.server.respond(id, response),
                Output::Head(head) => {
                    self.open.entry(id).and_modify(|open| open.is_stream = true);
                    self.server.begin_stream(id, head);
                }
                Output::Data(bytes) => self.server.stream(id, bytes),
                Output::End => self.server.end_stream(id),
                Output::Refused => self.server.refuse(id),
            }
        }
        for branch in self.clients.take_branches() {
            self.session.keep_branch(&branch);
        }
    }

    fn time_out(&mut self) {
        let is_over = |open: &Open| {
            let limit = if open.is_stream { open.stream_timeout } else { Some(REQUEST_TIMEOUT) };
            limit.is_some_and(|limit| open.since.elapsed() >= limit)
        };
        let over = self.open.iter().filter(|(_, open)| is_over(open));
        for (id, is_stream) in over.map(|(id, open)| (*id, open.is_stream)).collect::<Vec<_>>() {
            self.forget(id);
            if is_stream {
                self.server.end_stream(id);
            } else {
                let message = "Timeout: request did not complete within the allotted timeout";
                self.server.respond(id, Response::failure(504, "Timeout", message));
            }
        }
    }

    /// Closes the port while no API server is alive, so that clients get the system's own refusal.
    fn follow_api_server(&mut self, timeline: &Timeline) {
        self.server.set_listening(prova_rest::is_listening(timeline.run().rest_env(0)));
    }

    /// Keeps served timestamps near the wall clock, from which clients compute ages.
    ///
    /// Invariant: it is not called while the clock stands, so a paused moment always answers the same.
    fn anchor(&mut self, timeline: &Timeline) {
        let wall = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        let simulated = EPOCH_UNIX_SECS + timeline.run().now().as_secs();
        let offset = wall.cast_signed() - simulated.cast_signed();
        if offset.abs_diff(self.time_offset) > DRIFT_SECS {
            self.time_offset = offset;
            self.clients.set_time_offset(offset);
        }
    }
}

/// The parameter `timeoutSeconds` of a target; zero means none.
fn stream_timeout(target: &str) -> Option<Duration> {
    let mut parameters = target.split_once('?')?.1.split('&');
    let seconds = parameters.find_map(|it| it.strip_prefix("timeoutSeconds="))?.parse().ok()?;
    (seconds > 0).then(|| Duration::from_secs(seconds))
}
