//! The exact search for a linearization of one key's history.
//!
//! It visits the ends of the calls in order and keeps every state that the key can be in. No call
//! takes effect before an end forces it to, so a failed write, which has no end, costs nothing
//! until a read needs its value. A forced write has only two useful places: now, or just before
//! the last write so far, where it disturbs no read that is explained already.
//!
//! Invariant: a state is dropped only if one that is kept allows every continuation that it allows.
//! The problem is NP-complete once values repeat, so no bound holds for all histories: states
//! multiply only while overlapping calls leave a choice of which failed writes to use up.

use crate::kernel::OrderedMap;

use super::KeyOperation;

type RegisterValue<'h> = Option<&'h str>;

/// One way to explain the calls that have ended.
#[derive(Clone, Debug, Default)]
struct RegisterState<'h> {
    value: RegisterValue<'h>,
    /// When `value` was written; 0 before the first write.
    written_at: u64,
    /// The indices of the in-flight reads that are already linearized.
    reads: Vec<usize>,
    /// The running writes that have taken effect already.
    writes: Vec<usize>,
    /// How many failed writes of each value have taken effect. Those that began first are used
    /// first, so the count says which.
    spent: OrderedMap<RegisterValue<'h>, usize>,
}

/// The data shared by all candidate states.
struct LinearizationSearch<'c, 'h> {
    calls: &'c [KeyOperation<'h>],
    /// The in-flight calls, excluding failed writes.
    running: Vec<usize>,
    /// When the failed writes of each value began, in order.
    failed: OrderedMap<RegisterValue<'h>, Vec<u64>>,
    /// How many reads of each value have yet to end.
    unread: OrderedMap<RegisterValue<'h>, usize>,
}

/// The earliest-ending read that no linearization explains, or `None` if the history is linearizable.
pub(super) fn first_impossible_read<'h>(calls: &[KeyOperation<'h>]) -> Option<KeyOperation<'h>> {
    let mut ends: Vec<(u64, usize)> =
        calls.iter().enumerate().filter_map(|(index, call)| Some((call.ended?, index))).collect();
    ends.sort_unstable();
    let mut to_begin: Vec<usize> = ends.iter().map(|(_, index)| *index).collect();
    to_begin.sort_by_key(|index| std::cmp::Reverse(calls[*index].began));
    let mut search = LinearizationSearch::new(calls);
    let mut states = vec![RegisterState::default()];
    for (now, index) in ends {
        while let Some(begun) = to_begin.pop_if(|next| calls[*next].began < now) {
            search.running.push(begun);
        }
        let next =
            states.into_iter().flat_map(|state| search.linearize_call(state, index, now)).collect();
        states = search.complete_call(index, next);
        if states.is_empty() {
            return Some(calls[index]);
        }
    }
    None
}

impl<'c, 'h> LinearizationSearch<'c, 'h> {
    fn new(calls: &'c [KeyOperation<'h>]) -> Self {
        let mut failed: OrderedMap<_, Vec<u64>> = OrderedMap::new();
        let mut unread = OrderedMap::new();
        for call in calls {
            if !call.writes {
                *unread.entry(call.value).or_default() += 1;
            } else if call.ended.is_none() {
                failed.entry(call.value).or_default().push(call.began);
            }
        }
        failed.values_mut().for_each(|began| began.sort_unstable());
        LinearizationSearch { calls, running: Vec::new(), failed, unread }
    }

    /// The states that follow when the call at `index` must have taken effect by `now`.
    fn linearize_call(
        &self,
        mut state: RegisterState<'h>,
        index: usize,
        now: u64,
    ) -> Vec<RegisterState<'h>> {
        let present = state.value;
        self.explain_reads(&mut state, present, now);
        if state.reads.contains(&index) || state.writes.contains(&index) {
            return vec![state];
        }
        let call = self.calls[index];
        let moments = [state.written_at, now].into_iter().filter(|at| call.began < *at);
        let with_write = |at: u64| {
            let mut next = state.clone();
            if !call.writes {
                self.use_write(&mut next, call.value, at)?;
            }
            self.explain_reads(&mut next, call.value, at);
            if at == now {
                (next.value, next.written_at) = (call.value, now);
            }
            Some(next)
        };
        moments.filter_map(with_write).collect()
    }

    /// The key holds `value` just before `at`: that explains every running read of it.
    fn explain_reads(&self, state: &mut RegisterState<'h>, value: RegisterValue<'h>, at: u64) {
        for index in &self.running {
            let call = &self.calls[*index];
            if !call.writes
                && call.value == value
                && call.began < at
                && !state.reads.contains(index)
            {
                state.reads.push(*index);
            }
        }
    }

    /// Uses up a write of `value` that began before `at`; none if there is none. The one that ends
    /// first is taken, since any other can stand in for it later.
    fn use_write(
        &self,
        state: &mut RegisterState<'h>,
        value: RegisterValue<'h>,
        at: u64,
    ) -> Option<()> {
        let fits = |index: &usize| {
            let call = &self.calls[*index];
            call.writes && call.value == value && call.began < at && !state.writes.contains(index)
        };
        let running = self.running.iter().copied().filter(fits);
        if let Some(index) = running.min_by_key(|index| self.calls[*index].ended) {
            state.writes.push(index);
            return Some(());
        }
        let spent = state.spent.entry(value).or_default();
        *spent += 1;
        (*spent <= self.failed_before(value, at)).then_some(())
    }

    fn failed_before(&self, value: RegisterValue<'h>, at: u64) -> usize {
        self.failed.get(&value).map_or(0, |all| all.partition_point(|began| *began < at))
    }

    /// Ends the call at `index`, and keeps the states that no other one covers.
    fn complete_call(
        &mut self,
        index: usize,
        states: Vec<RegisterState<'h>>,
    ) -> Vec<RegisterState<'h>> {
        self.running.retain(|other| *other != index);
        let call = self.calls[index];
        if let Some(unread) = self.unread.get_mut(&call.value).filter(|_| !call.writes) {
            *unread -= 1;
        }
        let mut kept: Vec<RegisterState<'h>> = Vec::new();
        for mut state in states {
            state.reads.retain(|other| *other != index);
            state.writes.retain(|other| *other != index);
            // A count is forgotten once enough failed writes are left for all reads to come.
            let written_at = state.written_at;
            state.spent.retain(|value, spent| {
                let unread = self.unread.get(value).copied().unwrap_or(0);
                *spent + unread > self.failed_before(*value, written_at)
            });
            if !kept.iter().any(|other| other.covers(&state)) {
                kept.retain(|other| !state.covers(other));
                kept.push(state);
            }
        }
        kept
    }
}

impl RegisterState<'_> {
    /// Whether this state allows every continuation that `other` allows. A write that only `other`
    /// has used can still vanish here, just before the last write.
    fn covers(&self, other: &Self) -> bool {
        let spent_there = |value| other.spent.get(value).copied().unwrap_or(0);
        self.value == other.value
            && self.written_at >= other.written_at
            && other.reads.iter().all(|read| self.reads.contains(read))
            && self.writes.iter().all(|write| other.writes.contains(write))
            && self.spent.iter().all(|(value, spent)| *spent <= spent_there(value))
    }
}

#[cfg(test)]
mod tests;
