//! The health of application clients at the end of a run.

use crate::Run;
use crate::api::Str;
use crate::kernel::Span;

/// A client is reported as losing requests for this long after its last lost request.
pub const RECENT_LOSS: Span = Span::secs(5);
/// The same period for a client with a low request rate, if one of its last ten requests was lost.
const RECENT_LOSS_OF_SLOW_CLIENT: Span = Span::secs(30);
/// Fewer lost requests in a row than this may be a coincidence.
const MIN_CONSECUTIVE_LOSSES: u32 = 3;

/// How many of its requests a client is losing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientLosses {
    /// The client has lost a request recently.
    Some,
    /// The client still sends, and has lost its last ten requests or all those of 30 s.
    All,
}

/// Returns `None` if the client has lost no request, or if its losses have ended.
pub fn client_losses(run: &Run, client: &Str) -> Option<ClientLosses> {
    let counts = run.seen()?.metrics.clients.get(client)?;
    let (last, (lost, total)) = (counts.lost_between?.1, counts.lately());
    let mut clients = run.sim().world().clients().iter();
    let is_total = counts.consecutive_losses.is_some_and(|(since, count)| {
        count >= MIN_CONSECUTIVE_LOSSES
            && (lost == total || last.since(since) >= RECENT_LOSS_OF_SLOW_CLIENT)
    });
    if is_total && clients.any(|traffic| traffic.client().name == *client && traffic.rate() > 0) {
        return Some(ClientLosses::All);
    }
    let period = if lost == 0 { RECENT_LOSS } else { RECENT_LOSS_OF_SLOW_CLIENT };
    (run.now().since(last) <= period).then_some(ClientLosses::Some)
}

/// Whether a client stopped in the middle of an outage, so that nothing shows that it would be served again.
pub(crate) fn has_stopped_unserved(run: &Run, client: &Str) -> bool {
    let counts = run.seen().and_then(|observation| observation.metrics.clients.get(client));
    let losses = counts.and_then(|counts| counts.consecutive_losses);
    let mut clients = run.sim().world().clients().iter();
    losses.is_some_and(|(_, count)| count >= MIN_CONSECUTIVE_LOSSES)
        && !clients.any(|traffic| traffic.client().name == *client && traffic.rate() > 0)
}
