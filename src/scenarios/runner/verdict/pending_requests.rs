//! Requests still pending at the end of a run. They count as neither served nor lost, so they make a
//! `requests` expectation inconclusive.

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::run::Run;
use crate::scenario::expect::Expectation;

/// The age at which a pending request is considered overdue.
const OVERDUE_AFTER: Span = Span::secs(10);

/// The first client with overdue requests in the window of a `requests` expectation, and their count.
pub(super) fn find_overdue_client(expectation: &Expectation, run: &Run) -> Option<(Str, usize)> {
    let Expectation::Requests(spec) = expectation else { return None };
    let from = SimTime::ZERO + spec.from.value.0;
    let until = spec.until.as_ref().map_or(SimTime::MAX, |until| SimTime::ZERO + until.value.0);
    let is_overdue =
        |sent: &SimTime| (from..=until).contains(sent) && run.now().since(*sent) > OVERDUE_AFTER;
    run.sim().world().clients().iter().find_map(|traffic| {
        let name = &traffic.client().name;
        let is_selected = spec.traffic.as_ref().is_none_or(|client| client.value == name.as_str());
        let count =
            traffic.under_way(run.now()).map(|(_, _, sent)| sent).filter(is_overdue).count();
        (is_selected && count > 0).then(|| (name.clone(), count))
    })
}
