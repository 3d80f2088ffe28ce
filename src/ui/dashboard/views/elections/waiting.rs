//! Describes what Kubernetes waits for while it has no leader.

use crate::cluster::ElectionGroup;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Span;
use crate::observe::election_log::{ElectionEventKind, WaitingRequest};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::ElectionText;

use super::Election;

/// The age at which an unanswered request counts as waiting. A healthy cluster answers sooner.
const MIN_WAIT: Span = Span::millis(50);

/// Returns whether anything is waiting for a leader, and a description of what is waiting. `None` if the run
/// has no API server or does not record API requests, or if the picture `shows_waiting_write` and that write
/// is no API request.
pub(in crate::dashboard::views) fn describe_waiting(
    cx: &ViewContext<'_>,
    election: &Election<'_>,
    shows_waiting_write: bool,
) -> Option<(bool, String)> {
    if cx.run.plan().is_etcd_alone() || cx.run.is_large() {
        return None;
    }
    let fill = |key: ElectionText, count: usize| {
        (count > 0).then(|| key.fill(cx.lang, &[("count", count.to_string())]))
    };
    let pods = fill(ElectionText::PodsWait, cx.seen.model.backlog().waiting().count());
    if let Some(pods) = pods.filter(|_| election.group == ElectionGroup::Scheduler) {
        return Some((true, pods));
    }
    let count = |matches: &dyn Fn(&WaitingRequest) -> bool| {
        let requests = cx.seen.elections.waiting_requests();
        requests
            .filter(|request| {
                cx.run.now().since(request.at) >= MIN_WAIT
                    || shows_waiting_write && request.is_write
            })
            .filter(|request| matches(request))
            .count()
    };
    let requests = [
        fill(ElectionText::Reads, count(&|request| !request.is_write)),
        fill(ElectionText::Writes, count(&|request| request.is_write)),
    ];
    let requests = requests.into_iter().flatten().collect::<Vec<_>>().join(", ");
    if requests.is_empty() {
        let text = ElectionText::NothingWaits.text(cx.lang);
        return (!shows_waiting_write).then(|| (false, text.to_owned()));
    }
    // Until a member campaigns, every member forwards its writes to the leader that it knows.
    let mut events = election.events.iter();
    let campaign = events.find(|event| matches!(event.kind, ElectionEventKind::Campaigned { .. }));
    let is_forwarded = |request: &WaitingRequest| {
        let period = election.phase.opened..campaign.map_or(cx.run.now(), |event| event.at);
        request.is_write && period.contains(&request.at)
    };
    let is_raft_takeover = election.group == ElectionGroup::Etcd && election.is_takeover();
    let forwarded =
        fill(ElectionText::SentToOldLeader, count(&is_forwarded)).filter(|_| is_raft_takeover);
    let text = ElectionText::Waiting.fill(cx.lang, &[("requests", requests)]);
    Some((true, forwarded.map_or(text.clone(), |forwarded| format!("{text}; {forwarded}"))))
}
