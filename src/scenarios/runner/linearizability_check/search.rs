//! The exact search for a linearization of one key's history.
//!
//! The search visits call completions in order and tracks every possible state of the key. A call is
//! linearized only when a completion requires it, so a failed write, which never completes, costs nothing
//! until a read needs its value. A required write has only two useful positions: now, or just before the
//! latest write, where it cannot invalidate a linearized read.
//!
//! Invariant: a state is dropped only if a retained state allows every future history that the dropped state
//! allows. The problem is NP-complete when values repeat, so the number of states has no general bound. It
//! grows only while overlapping calls leave a choice of which failed writes took effect.

use crate::kernel::{OrderedMap, StableSort as _};

use super::KeyOperation;

type RegisterValue<'h> = Option<&'h str>;

/// One possible linearization of the completed calls.
#[derive(Clone, Debug, Default)]
struct RegisterState<'h> {
    value: RegisterValue<'h>,
    /// When `value` was written; 0 before the first write.
    written_at: u64,
    /// The indices of the in-flight reads that are already linearized.
    reads: Vec<usize>,
    /// The in-flight writes that are already linearized.
    writes: Vec<usize>,
    /// The number of linearized failed writes per value. They are consumed in start order, so the count
    /// identifies them.
    spent: OrderedMap<RegisterValue<'h>, usize>,
}

/// The data shared by all candidate states.
struct LinearizationSearch<'c, 'h> {
    calls: &'c [KeyOperation<'h>],
    /// The in-flight calls, excluding failed writes.
    running: Vec<usize>,
    /// The sorted start times of the failed writes, by value.
    failed: OrderedMap<RegisterValue<'h>, Vec<u64>>,
    /// The number of unfinished reads, by value.
    pending_reads: OrderedMap<RegisterValue<'h>, usize>,
}

/// The earliest-ending read that no linearization explains, or `None` if the history is linearizable.
pub(super) fn first_impossible_read<'h>(calls: &[KeyOperation<'h>]) -> Option<KeyOperation<'h>> {
    let mut ends: Vec<(u64, usize)> =
        calls.iter().enumerate().filter_map(|(index, call)| Some((call.ended?, index))).collect();
    ends.sort_unstable();
    let mut to_begin: Vec<usize> = ends.iter().map(|(_, index)| *index).collect();
    to_begin.stable_sort_by_key(|index| std::cmp::Reverse(calls[*index].began));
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
        let mut pending_reads = OrderedMap::new();
        for call in calls {
            if !call.writes {
                *pending_reads.entry(call.value).or_default() += 1;
            } else if call.ended.is_none() {
                failed.entry(call.value).or_default().push(call.began);
            }
        }
        failed.values_mut().for_each(|began| began.sort_unstable());
        LinearizationSearch { calls, running: Vec::new(), failed, pending_reads }
    }

    /// Returns the successor states in which the call at `index` has taken effect by `now`.
    fn linearize_call(
        &self,
        mut state: RegisterState<'h>,
        index: usize,
        now: u64,
    ) -> Vec<RegisterState<'h>> {
        let present = state.value;
        self.linearize_reads(&mut state, present, now);
        if state.reads.contains(&index) || state.writes.contains(&index) {
            return vec![state];
        }
        let call = self.calls[index];
        let moments = [state.written_at, now].into_iter().filter(|at| call.began < *at);
        let with_write = |at: u64| {
            let mut next = state.clone();
            if !call.writes {
                self.consume_write(&mut next, call.value, at)?;
            }
            self.linearize_reads(&mut next, call.value, at);
            if at == now {
                (next.value, next.written_at) = (call.value, now);
            }
            Some(next)
        };
        moments.filter_map(with_write).collect()
    }

    /// Linearizes every in-flight read of `value`, which the key holds just before `at`.
    fn linearize_reads(&self, state: &mut RegisterState<'h>, value: RegisterValue<'h>, at: u64) {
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

    /// Consumes a write of `value` that started before `at`, if any. Picks the earliest to finish, because
    /// the others remain usable longer.
    fn consume_write(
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
        (*spent <= self.count_failed_writes_before(value, at)).then_some(())
    }

    fn count_failed_writes_before(&self, value: RegisterValue<'h>, at: u64) -> usize {
        self.failed.get(&value).map_or(0, |all| all.partition_point(|began| *began < at))
    }

    /// Completes the call at `index` and drops subsumed states.
    fn complete_call(
        &mut self,
        index: usize,
        states: Vec<RegisterState<'h>>,
    ) -> Vec<RegisterState<'h>> {
        self.running.retain(|other| *other != index);
        let call = self.calls[index];
        if let Some(pending_reads) =
            self.pending_reads.get_mut(&call.value).filter(|_| !call.writes)
        {
            *pending_reads -= 1;
        }
        let mut retained: Vec<RegisterState<'h>> = Vec::new();
        for mut state in states {
            state.reads.retain(|other| *other != index);
            state.writes.retain(|other| *other != index);
            // Stop counting the failed writes used for a value once enough remain to explain all future
            // reads.
            let written_at = state.written_at;
            state.spent.retain(|value, spent| {
                let pending_reads = self.pending_reads.get(value).copied().unwrap_or(0);
                *spent + pending_reads > self.count_failed_writes_before(*value, written_at)
            });
            if !retained.iter().any(|other| other.subsumes(&state)) {
                retained.retain(|other| !state.subsumes(other));
                retained.push(state);
            }
        }
        retained
    }
}

impl RegisterState<'_> {
    /// Whether every sequence of future calls that is valid after `other` is also valid after this state. A
    /// write that only `other` has linearized can still be placed just before the latest write, where it has
    /// no effect.
    fn subsumes(&self, other: &Self) -> bool {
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
