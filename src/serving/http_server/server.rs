//! The server's interface: the owner receives events and responds by request ID.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::mpsc::{Receiver, channel};
use std::thread::JoinHandle;
use std::time::Duration;

use prova_apimachinery::message::{Request, Response};
use tokio::sync::{Notify, oneshot};

use crate::accept_connections::{Acceptor, CloseSignal};
use crate::bearer_tokens::BearerTokenAuthority;
use crate::certificate_signer::CertificateSigner;
use crate::kubeconfig::Kubeconfig;
use crate::listening_port::ListeningPort;
use crate::request_handler::{
    ClientReplyChannel, OwnerMessage, OwnerResponse, ServerState, too_many_requests_response,
};
use crate::response_body::StreamSender;
use crate::server_limits;
use crate::tls_certificates::ServerTls;

/// The administrator's requests under this path do not count toward the bound on requests, so that
/// the clock can be driven while the simulated control plane hangs.
pub const CONTROL_PREFIX: &str = "/prova/";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServerEvent {
    /// A request with its unique ID. IDs start at 1.
    Request(u64, Box<Request>),
    /// The client of a pending request or open stream disconnected or was dropped.
    Closed(u64),
}

/// A server on 127.0.0.1. Dropping it closes its ports and every connection.
///
/// Responses to closed requests are ignored.
#[derive(Debug)]
pub struct HttpServer {
    port: ListeningPort,
    /// The control port, which serves the same requests as `port` but stays open when `port` is closed.
    control: Option<ListeningPort>,
    messages: Receiver<OwnerMessage>,
    pending: BTreeMap<u64, ClientReplyChannel>,
    streams: BTreeMap<u64, OpenStream>,
    signer: Option<CertificateSigner>,
    all_backlogs: Arc<AtomicUsize>,
    dropped: VecDeque<u64>,
    stop: Arc<Notify>,
    thread: Option<JoinHandle<()>>,
}

#[derive(Debug)]
struct OpenStream {
    feed: StreamSender,
    hangup: Arc<CloseSignal>,
    has_certificates: bool,
}

impl HttpServer {
    /// Serves HTTPS with a new CA and a new token per user. The first user is the administrator. Port 0 picks
    /// a free port, as the control port always does.
    ///
    /// Errors: the port cannot be bound, random number generation fails, or a thread cannot be spawned.
    pub fn start_https(port: u16, users: &[String]) -> io::Result<(HttpServer, Kubeconfig)> {
        let (tls, signer) = crate::tls_certificates::generate_tls_config()?;
        let (tokens, issued) = BearerTokenAuthority::generate(users)?;
        let mut server = HttpServer::start(port, Some(&tls), tokens)?;
        let control = server.control.as_ref().unwrap_or(&server.port).address;
        let kubeconfig = Kubeconfig::new(server.address(), control, &signer.root, issued);
        server.signer = Some(signer);
        Ok((server, kubeconfig))
    }

    /// Serves plain HTTP to anonymous callers.
    ///
    /// Errors: as for [`HttpServer::start_https`].
    pub fn start_http(port: u16) -> io::Result<HttpServer> {
        HttpServer::start(port, None, BearerTokenAuthority::generate(&[])?.0)
    }

    fn start(
        port: u16,
        tls: Option<&ServerTls>,
        tokens: BearerTokenAuthority,
    ) -> io::Result<HttpServer> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let (sender, messages) = channel();
        let shared = Arc::new(ServerState::new(sender, tokens));
        let listen = |number, connections| {
            let acceptor = Acceptor::new(tls.cloned(), shared.clone(), connections);
            ListeningPort::listen(number, runtime.handle(), acceptor)
        };
        let port = listen(port, server_limits::MAX_CONNECTIONS)?;
        let control =
            tls.is_some().then(|| listen(0, server_limits::MAX_CONTROL_CONNECTIONS)).transpose()?;
        let stop = Arc::new(Notify::new());
        let stopped = stop.clone();
        let thread = std::thread::Builder::new().name("http".to_owned()).spawn(move || {
            runtime.block_on(async {
                stopped.notified().await;
                // Allow time for the last responses to be written.
                tokio::time::sleep(Duration::from_millis(5)).await;
            });
        })?;
        Ok(HttpServer {
            port,
            control,
            messages,
            pending: BTreeMap::new(),
            streams: BTreeMap::new(),
            signer: None,
            all_backlogs: Arc::default(),
            dropped: VecDeque::new(),
            stop,
            thread: Some(thread),
        })
    }

    pub fn address(&self) -> SocketAddr {
        self.port.address
    }

    /// Sets how many seconds the clients' clock is ahead of the virtual one, for the dates in certificates.
    pub fn set_time_offset(&mut self, seconds: i64) {
        if let Some(signer) = &mut self.signer {
            signer.time_offset = seconds;
        }
    }

    /// Opens or closes the port before returning. The control port and open connections are unaffected. If
    /// another program has taken the port, the next call retries.
    pub fn set_listening(&mut self, is_listening: bool) {
        if is_listening {
            let _ = self.port.open();
        } else {
            self.port.close();
        }
    }

    /// Waits for the next event; returns `None` on timeout.
    pub fn wait_for_event(&mut self, timeout: Duration) -> Option<ServerEvent> {
        if let Some(id) = self.dropped.pop_front() {
            return Some(ServerEvent::Closed(id));
        }
        loop {
            match self.messages.recv_timeout(timeout).ok()? {
                OwnerMessage::Request(id, request, reply) => {
                    self.pending.insert(id, reply);
                    return Some(ServerEvent::Request(id, request));
                }
                OwnerMessage::Disconnected(id) => {
                    if self.pending.remove(&id).is_some() || self.streams.remove(&id).is_some() {
                        return Some(ServerEvent::Closed(id));
                    }
                }
            }
        }
    }

    pub fn respond(&mut self, id: u64, mut response: Response) {
        if let Some(reply) = self.pending.remove(&id) {
            if let Some(signer) = self.signer.as_mut().filter(|_| reply.has_certificates) {
                signer.sign_body(&mut response.body);
            }
            send_owner_response(reply.answer, OwnerResponse::Full(response));
        }
    }

    /// Sends the headers of a streaming response. If too many streams are open, the client gets 429 and
    /// [`ServerEvent::Closed`] is emitted.
    pub fn begin_stream(&mut self, id: u64, head: Response) {
        let Some(reply) = self.pending.remove(&id) else { return };
        if self.streams.len() >= server_limits::MAX_STREAMS {
            self.dropped.push_back(id);
            return send_owner_response(
                reply.answer,
                OwnerResponse::Full(too_many_requests_response()),
            );
        }
        let (feed, chunks) = StreamSender::new(self.all_backlogs.clone());
        self.streams.insert(
            id,
            OpenStream { feed, hangup: reply.hangup, has_certificates: reply.has_certificates },
        );
        send_owner_response(reply.answer, OwnerResponse::Stream(head, chunks));
    }

    /// Sends a chunk of a streaming response. A client that lags too far behind is dropped, and
    /// [`ServerEvent::Closed`] is emitted.
    pub fn send_chunk(&mut self, id: u64, mut bytes: Vec<u8>) {
        let Some(OpenStream { feed, hangup, has_certificates }) = self.streams.get_mut(&id) else {
            return;
        };
        if let Some(signer) = self.signer.as_mut().filter(|_| *has_certificates) {
            signer.sign_body(&mut bytes);
        }
        if !bytes.is_empty() && !feed.try_send_chunk(bytes) {
            hangup.close();
            self.streams.remove(&id);
            self.dropped.push_back(id);
        }
    }

    /// Ends a stream once the queued data is sent.
    pub fn end_stream(&mut self, id: u64) {
        self.streams.remove(&id);
    }

    /// Closes the connection of a request or stream, as if the server had crashed.
    pub fn abort_connection(&mut self, id: u64) {
        if let Some(reply) = self.pending.remove(&id) {
            send_owner_response(reply.answer, OwnerResponse::Refused);
        } else if let Some(OpenStream { hangup, .. }) = self.streams.remove(&id) {
            hangup.close();
        }
    }
}

/// Sends a response to the network thread, ignoring the error if the client has disconnected.
fn send_owner_response(to: oneshot::Sender<OwnerResponse>, answer: OwnerResponse) {
    let _ = to.send(answer);
}

impl Drop for HttpServer {
    fn drop(&mut self) {
        self.pending.clear();
        self.streams.clear();
        self.stop.notify_one();
        let _ = self.thread.take().map(JoinHandle::join);
    }
}
