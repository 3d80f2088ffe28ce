//! Sends the packets of client requests and health checks, and sends a lost one again after Linux's timeouts.
//!
//! Each retransmission is a timer of the sender. It is therefore subject to the network faults that
//! are active when it fires, and a crash of the sender cancels it.
//!
//! Simplified: a request and its response are one packet each. A packet that a partition drops, or that reaches a
//! dead machine, is not sent again. The timeouts do not grow with the round-trip time.

use crate::kernel::{Digest, Message as _, Slot, Span};
use crate::node_machine_messages::RuntimeIn;
use crate::traffic_client_messages::TrafficIn;
use crate::{Cx, Msg};

/// TCP waits 200 ms, and then twice as long each time.
///
/// Simplified: every packet is repeated as on an established connection, which most requests reuse. A new
/// connection's first packet is repeated only after 1 s (`TCP_TIMEOUT_INIT`), and its DNS query after 5 s.
/// Source: torvalds/linux:include/net/tcp.h `TCP_RTO_MIN`.
const TCP_TIMEOUTS_MS: &[u64] = &[200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600, 51_200];

/// A message that only tells the client its request's route has no real counterpart. It is sent
/// again at once, so that it does not arrive after the response.
const ROUTE_TIMEOUTS_MS: &[u64] = &[0; 16];

/// A packet that a lossy link dropped, and that its sender keeps for the next attempt.
#[derive(Clone, Debug)]
pub struct LostPacket {
    to: Slot,
    message: Msg,
    /// How often it has been lost.
    losses: usize,
}

impl LostPacket {
    /// Sends the packet again.
    pub fn retransmit(self, cx: &mut Cx<'_>) {
        if let Some(message) = cx.try_send(self.to, self.message) {
            LostPacket { to: self.to, message, losses: self.losses + 1 }.schedule(cx);
        }
    }

    /// Sets the retransmission timer, unless the sender has no retries left.
    #[cold]
    fn schedule(self, cx: &mut Cx<'_>) {
        let Some(timeout) = timeouts_ms(&self.message).get(self.losses - 1) else { return };
        let wait = Span::millis(*timeout);

        if matches!(self.message, Msg::Runtime(RuntimeIn::Dial(_) | RuntimeIn::CheckHealth(_))) {
            cx.after(wait, TrafficIn::Retransmit(Box::new(self)));
        } else {
            cx.after(wait, RuntimeIn::Retransmit(Box::new(self)));
        }
    }

    pub(crate) fn digest(&self, digest: &mut Digest) {
        digest.fold((self.losses as u64) << 8 | 0xa9);
        self.message.digest(digest);
    }
}

/// Sends a packet from a traffic client or a machine, and repeats it if it is lost.
#[inline]
pub fn send_packet(cx: &mut Cx<'_>, to: Slot, message: impl Into<Msg>) {
    if let Some(message) = cx.try_send(to, message) {
        LostPacket { to, message, losses: 1 }.schedule(cx);
    }
}

/// The wait before each retransmission of a message.
const fn timeouts_ms(message: &Msg) -> &'static [u64] {
    let is_route = matches!(
        message,
        Msg::Traffic(TrafficIn::Routed { .. } | TrafficIn::Led { .. } | TrafficIn::Barred { .. })
    );
    if is_route { ROUTE_TIMEOUTS_MS } else { TCP_TIMEOUTS_MS }
}
