//! Accepts connections, and closes those that stall or that the server's owner drops.

use std::fmt;
use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use prova_apimachinery::message::Credential;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::time::{Sleep, sleep, timeout};

use crate::request_handler::{ServerState, serve};
use crate::server_limits;
use crate::tls_certificates::ServerTls;

/// A signal with which another task can close a connection.
#[derive(Debug, Default)]
pub(crate) struct CloseSignal {
    signal: Notify,
}

impl CloseSignal {
    pub(crate) fn close(&self) {
        self.signal.notify_one();
    }
}

/// State shared by the connections of one port.
#[derive(Clone)]
pub(crate) struct Acceptor {
    tls: Option<ServerTls>,
    shared: Arc<ServerState>,
    connections: Arc<Semaphore>,
}

impl fmt::Debug for Acceptor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Acceptor").field("connections", &self.connections).finish_non_exhaustive()
    }
}

impl Acceptor {
    pub(crate) fn new(
        tls: Option<ServerTls>,
        shared: Arc<ServerState>,
        connections: usize,
    ) -> Self {
        Acceptor { tls, shared, connections: Arc::new(Semaphore::new(connections)) }
    }

    pub(crate) async fn run_accept_loop(self, listener: TcpListener) {
        while let Ok(permit) = self.connections.clone().acquire_owned().await {
            let Ok((stream, _)) = listener.accept().await else {
                // The process has run out of file descriptors, so wait for another connection to close.
                sleep(Duration::from_millis(50)).await;
                continue;
            };
            let _ = stream.set_nodelay(true);
            let socket = WriteTimeoutSocket { stream, stalled: None, _permit: permit };
            let (tls, shared) = (self.tls.clone(), self.shared.clone());
            tokio::spawn(async move {
                let Some(tls) = tls else {
                    return serve_connection(Box::new(socket), shared, Some(Credential::Anonymous))
                        .await;
                };
                if let Ok(Ok(stream)) =
                    timeout(server_limits::HANDSHAKE_TIMEOUT, tls.acceptor.accept(socket)).await
                {
                    let certificate = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
                    let peer = certificate
                        .map_or(Some(Credential::Anonymous), |der| tls.clients.authenticate(der));
                    serve_connection(Box::new(stream), shared, peer).await;
                }
            });
        }
    }
}

/// Abstracts over plain and TLS connections, so that hyper's generic code is compiled only once.
trait Transport: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Transport for T {}

/// `peer` is the credential of the client's certificate, or `None` if the certificate is not trusted.
async fn serve_connection(
    transport: Box<dyn Transport>,
    shared: Arc<ServerState>,
    peer: Option<Credential>,
) {
    let hangup = Arc::new(CloseSignal::default());
    let handle = hangup.clone();
    let service = service_fn(move |request| {
        Box::pin(serve(request, shared.clone(), handle.clone(), peer.clone()))
    });
    let mut connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(server_limits::IDLE_TIMEOUT)
        .max_buf_size(server_limits::MAX_HEAD_BYTES)
        .title_case_headers(true)
        .serve_connection(TokioIo::new(transport), service)
        .with_upgrades();
    let mut signal = pin!(hangup.signal.notified());
    poll_fn(|cx| match signal.as_mut().poll(cx) {
        Poll::Ready(()) => Poll::Ready(()),
        // A protocol error only closes that client's connection.
        Poll::Pending => Pin::new(&mut connection).poll(cx).map(drop),
    })
    .await;
}

/// A socket whose writes fail when the client has accepted nothing for [`server_limits::STALL_TIMEOUT`].
struct WriteTimeoutSocket {
    stream: TcpStream,
    stalled: Option<Pin<Box<Sleep>>>,
    /// The connection permit. The socket owns it so that it is still held after a WebSocket upgrade.
    _permit: OwnedSemaphorePermit,
}

impl AsyncRead for WriteTimeoutSocket {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl AsyncWrite for WriteTimeoutSocket {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let result = Pin::new(&mut self.stream).poll_write(cx, bytes);
        if result.is_ready() {
            self.stalled = None;
            return result;
        }
        let deadline =
            self.stalled.get_or_insert_with(|| Box::pin(sleep(server_limits::STALL_TIMEOUT)));
        ready!(deadline.as_mut().poll(cx));
        Poll::Ready(Err(ErrorKind::TimedOut.into()))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
