//! Response bodies, and the bounded backlog of a stream.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Poll};

use hyper::body::{Bytes, Frame, SizeHint};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::request_handler::DisconnectGuard;
use crate::server_limits;

/// A stream with at most this many unsent bytes is not dropped when the server's total backlog exceeds its
/// limit.
const LAG_BYTES: usize = 64 << 10;

/// A chunk of a response body. Until it is dropped, its size counts toward both the stream's backlog and the
/// server's total backlog.
#[derive(Debug)]
pub(crate) struct BodyChunk {
    pub(crate) bytes: Vec<u8>,
    counted: usize,
    backlogs: [Arc<AtomicUsize>; 2],
}

impl Drop for BodyChunk {
    fn drop(&mut self) {
        for backlog in &self.backlogs {
            backlog.fetch_sub(self.counted, Ordering::Relaxed);
        }
    }
}

/// The sending end of a stream; dropping it ends the body.
#[derive(Debug)]
pub(crate) struct StreamSender {
    chunks: UnboundedSender<BodyChunk>,
    backlogs: [Arc<AtomicUsize>; 2],
    has_begun: bool,
}

impl StreamSender {
    pub(crate) fn new(
        all_backlogs: Arc<AtomicUsize>,
    ) -> (StreamSender, UnboundedReceiver<BodyChunk>) {
        let (chunks, receiver) = unbounded_channel();
        (
            StreamSender { chunks, backlogs: [Arc::default(), all_backlogs], has_begun: false },
            receiver,
        )
    }

    /// Queues bytes without blocking. Returns false if the client has fallen too far behind.
    pub(crate) fn try_send_chunk(&mut self, bytes: Vec<u8>) -> bool {
        let [backlog, total] =
            self.backlogs.each_ref().map(|counter| counter.load(Ordering::Relaxed));
        if backlog > server_limits::MAX_BACKLOG_BYTES
            || backlog > LAG_BYTES && total > server_limits::MAX_TOTAL_BACKLOG_BYTES
        {
            return false;
        }
        // A watch's initial events are as large as a list and do not indicate a slow reader.
        let counted = if std::mem::replace(&mut self.has_begun, true) { bytes.len() } else { 0 };
        for backlog in &self.backlogs {
            backlog.fetch_add(counted, Ordering::Relaxed);
        }
        // Ignore send errors, because `DisconnectGuard` reports when the client disconnects.
        let _ = self.chunks.send(BodyChunk { bytes, counted, backlogs: self.backlogs.clone() });
        true
    }
}

#[derive(Debug)]
pub(crate) enum ResponseBody {
    Full(Vec<u8>),
    Stream { chunks: UnboundedReceiver<BodyChunk>, _departure: DisconnectGuard },
}

impl hyper::body::Body for ResponseBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let next = match self.get_mut() {
            ResponseBody::Full(bytes) => {
                Poll::Ready(Some(std::mem::take(bytes)).filter(|bytes| !bytes.is_empty()))
            }
            ResponseBody::Stream { chunks, .. } => {
                let next = chunks.poll_recv(cx);
                next.map(|chunk| chunk.map(|mut chunk| std::mem::take(&mut chunk.bytes)))
            }
        };
        next.map(|bytes| bytes.map(|bytes| Ok(Frame::data(bytes.into()))))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            ResponseBody::Full(bytes) => SizeHint::with_exact(bytes.len() as u64),
            ResponseBody::Stream { .. } => SizeHint::default(),
        }
    }
}
