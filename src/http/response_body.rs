//! Response bodies, and the bounded backlog of a stream.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Poll};

use hyper::body::{Bytes, Frame, SizeHint};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::request_handler::Departure;
use crate::server_limits;

/// Up to this backlog a stream does not count as lagging when all backlogs together are too large.
const LAG_BYTES: usize = 64 << 10;

/// Bytes that count toward two backlogs, the stream's and the server's, until they are dropped.
#[derive(Debug)]
pub(crate) struct Chunk {
    bytes: Vec<u8>,
    counted: usize,
    backlogs: [Arc<AtomicUsize>; 2],
}

impl Drop for Chunk {
    fn drop(&mut self) {
        for backlog in &self.backlogs {
            backlog.fetch_sub(self.counted, Ordering::Relaxed);
        }
    }
}

/// The sending end of a stream; dropping it ends the body.
#[derive(Debug)]
pub(crate) struct Feed {
    chunks: UnboundedSender<Chunk>,
    backlogs: [Arc<AtomicUsize>; 2],
    has_begun: bool,
}

impl Feed {
    pub(crate) fn new(all_backlogs: Arc<AtomicUsize>) -> (Feed, UnboundedReceiver<Chunk>) {
        let (chunks, receiver) = unbounded_channel();
        (Feed { chunks, backlogs: [Arc::default(), all_backlogs], has_begun: false }, receiver)
    }

    /// Queues bytes without waiting; false when the client lags too far behind.
    pub(crate) fn push(&mut self, bytes: Vec<u8>) -> bool {
        let [own, all] = self.backlogs.each_ref().map(|it| it.load(Ordering::Relaxed));
        if own > server_limits::BACKLOG_BYTES
            || own > LAG_BYTES && all > server_limits::ALL_BACKLOGS_BYTES
        {
            return false;
        }
        // The initial events of a watch are as large as a list, and say nothing of its reader.
        let counted = if std::mem::replace(&mut self.has_begun, true) { bytes.len() } else { 0 };
        for backlog in &self.backlogs {
            backlog.fetch_add(counted, Ordering::Relaxed);
        }
        // A client that is gone is reported by its `Departure`.
        let _ = self.chunks.send(Chunk { bytes, counted, backlogs: self.backlogs.clone() });
        true
    }
}

/// The body of a response.
#[derive(Debug)]
pub(crate) enum Body {
    Whole(Vec<u8>),
    Stream { chunks: UnboundedReceiver<Chunk>, _departure: Departure },
}

impl hyper::body::Body for Body {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let next = match self.get_mut() {
            Body::Whole(bytes) => {
                Poll::Ready(Some(std::mem::take(bytes)).filter(|bytes| !bytes.is_empty()))
            }
            Body::Stream { chunks, .. } => {
                let next = chunks.poll_recv(cx);
                next.map(|chunk| chunk.map(|mut chunk| std::mem::take(&mut chunk.bytes)))
            }
        };
        next.map(|bytes| bytes.map(|bytes| Ok(Frame::data(bytes.into()))))
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Body::Whole(bytes) => SizeHint::with_exact(bytes.len() as u64),
            Body::Stream { .. } => SizeHint::default(),
        }
    }
}
