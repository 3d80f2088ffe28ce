//! Requests that still wait at the end of a run. They are counted neither as served nor as lost, so a
//! `requests` expectation cannot be said to hold over them.

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::lab::run::Run;
use crate::scenario::expect::Expectation;

/// A request that is younger is simply in flight; some always are.
const IN_FLIGHT: Span = Span::secs(10);

/// The first client with such requests from the window of a `requests` expectation, and how many.
pub(super) fn in_window(expectation: &Expectation, run: &Run) -> Option<(Str, usize)> {
    let Expectation::Requests(it) = expectation else { return None };
    let from = SimTime::ZERO + it.from.value.0;
    let until = it.until.as_ref().map_or(SimTime::MAX, |until| SimTime::ZERO + until.value.0);
    let waits =
        |sent: &SimTime| (from..=until).contains(sent) && run.now().since(*sent) > IN_FLIGHT;
    run.sim().world().clients().iter().find_map(|traffic| {
        let name = &traffic.client().name;
        let is_meant = it.traffic.as_ref().is_none_or(|meant| meant.value == name.as_str());
        let count = traffic.under_way().map(|(_, _, sent)| sent).filter(waits).count();
        (is_meant && count > 0).then(|| (name.clone(), count))
    })
}
