//! Messages to an API server: client requests and watches, etcd responses, and its own timers.

use crate::kernel::{Digest, Slot};

use crate::admission_webhook_messages::AdmissionWebhookCall;
use crate::api::{ApiRequest, WatchId, WatchStartRequest};
use crate::etcd::EtcdReply;

/// A message to an API server.
#[derive(Clone, Debug)]
pub enum ApiServerIn {
    /// Opens a connection, replacing the client's previous one and its watches. The reply is
    /// `ApiReply::Opened`. Other messages without a connection get `ApiReply::Refused`.
    Open,
    /// Closes a client's connection and its watches.
    Close,
    /// A client request. The reply is `ApiReply::Response`.
    Request(Box<ApiRequest>),
    /// Starts a watch.
    Watch(Box<WatchStartRequest>),
    /// Stops a watch.
    StopWatch(WatchId),
    /// A keepalive. The reply is `ApiReply::Pong`.
    Ping,
    /// The load balancer's health check. The reply is `BalancerIn::Healthy`.
    Healthz,
    /// The client's process is down, so its calls and watches end.
    Refused(Slot),
    /// An etcd response or watch event.
    Etcd(EtcdReply),
    /// An admission webhook call has finished.
    Reviewed(Box<AdmissionWebhookCall>),
    /// The response of the authorization webhook (`authorization-mode: Webhook`).
    AccessReviewed {
        /// The review's ID.
        number: u64,
        /// The decision, or `None` if the connection was refused.
        allowed: Option<bool>,
    },
    Outside(ExternalChange),
    Timer(ApiServerTimer),
    /// A write from a client outside the simulation.
    External(std::sync::Arc<crate::external_writes::ExternalWrite>),
    /// An Event that is an [addition](crate::additions). It needs no connection and gets no reply.
    AddedEvent(Box<crate::additions::AddedEvent>),
    /// The timer after which the waiting added Events are written, if etcd is idle.
    WriteAddedEvents,
}

/// A change to a dependency that is not a simulated component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExternalChange {
    /// The cluster's initial certificates were renewed.
    ///
    /// Simplified: components identify themselves only by name, so the API server tracks the age of their
    /// certificates.
    CertificatesRenewed,
}

/// The API server's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApiServerTimer {
    /// A request's processing time has elapsed.
    Proceed(u64),
    /// The queueing timeout of a request.
    GiveUp(u64),
    /// The timeout of an admission webhook call.
    WebhookDeadline(u64),
    /// The timeout of an authorization webhook call.
    AuthorizerDeadline(u64),
    /// The timeout of the oldest pending etcd request.
    EtcdDeadline,
    /// Send bookmarks, close old watches and request etcd progress.
    Housekeeping,
    /// Retry a failed etcd operation: listing a kind (by [`prova_api::Kind::index`]) or creating the
    /// bootstrap objects.
    Retry(u8),
    /// Compact old etcd revisions.
    Compact,
    /// Renew this server's endpoint registration.
    RenewEndpoint,
    /// Flush the batched watch events of a kind (by [`prova_api::Kind::index`]).
    Gathered(u8),
}

impl ApiServerIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            ApiServerIn::Open => "Open",
            ApiServerIn::Close => "Close",
            ApiServerIn::Request(request) => request.call.verb(),
            ApiServerIn::External(write) => write.request.spelling().0,
            ApiServerIn::Watch(_) => "watch",
            ApiServerIn::StopWatch(_) => "StopWatch",
            ApiServerIn::Ping => "Ping",
            ApiServerIn::Healthz => "Healthz",
            ApiServerIn::Refused(_) => "Refused",
            ApiServerIn::Etcd(EtcdReply::Response { .. }) => "EtcdResponse",
            ApiServerIn::Etcd(EtcdReply::Watch(_)) => "EtcdWatch",
            ApiServerIn::Etcd(EtcdReply::Refused) => "EtcdRefused",
            ApiServerIn::Reviewed(_) => "AdmissionAnswer",
            ApiServerIn::AccessReviewed { .. } => "AccessAnswer",
            ApiServerIn::Outside(_) => "Outside",
            ApiServerIn::AddedEvent(event) => event.request.call.verb(),
            ApiServerIn::Timer(_) | ApiServerIn::WriteAddedEvents => "Timer",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ApiServerIn::Open => digest.fold(0xf5),
            ApiServerIn::Close => digest.fold(0xf6),
            ApiServerIn::Request(request) => {
                digest.fold(request.id << 8 | request.call.kind().index() as u64);
                request.call.digest(digest);
                if let Some(login) = &request.login {
                    digest.fold_content(login);
                }
            }
            ApiServerIn::External(write) => digest.fold_content(&write.fingerprint),
            ApiServerIn::AddedEvent(event) => event.request.call.digest(digest),
            ApiServerIn::WriteAddedEvents => digest.fold(0xeb),
            ApiServerIn::Watch(start) => digest.fold(start.from << 8 | 0xf1),
            ApiServerIn::StopWatch(watch) => digest.fold(u64::from(*watch) << 8 | 0xf2),
            ApiServerIn::Ping => digest.fold(0xf3),
            ApiServerIn::Healthz => digest.fold(0xf4),
            ApiServerIn::Refused(slot) => digest.fold(u64::from(slot.0) << 8 | 0xf5),
            ApiServerIn::Etcd(reply) => reply.digest(digest),
            ApiServerIn::Outside(ExternalChange::CertificatesRenewed) => digest.fold(0xf7),
            ApiServerIn::Reviewed(review) => review.digest(digest),
            ApiServerIn::AccessReviewed { number, allowed } => {
                digest.fold_content(&(number, allowed))
            }
            ApiServerIn::Timer(timer) => digest.fold(match timer {
                ApiServerTimer::Proceed(call) => call << 8 | 0xe1,
                ApiServerTimer::GiveUp(call) => call << 8 | 0xe7,
                ApiServerTimer::WebhookDeadline(call) => call << 8 | 0xe8,
                ApiServerTimer::AuthorizerDeadline(number) => number << 8 | 0xe9,
                ApiServerTimer::EtcdDeadline => 0xe2,
                ApiServerTimer::Retry(target) => u64::from(*target) << 8 | 0xe5,
                ApiServerTimer::Housekeeping => 0xe3,
                ApiServerTimer::Compact => 0xe4,
                ApiServerTimer::RenewEndpoint => 0xea,
                ApiServerTimer::Gathered(kind) => u64::from(*kind) << 8 | 0xe6,
            }),
        }
    }
}
