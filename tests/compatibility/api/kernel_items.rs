//! What rustdoc shows under `prova::kernel` in release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::kernel { ActorId ActorState Chance Chunks Core CutId Cx Detail Digest Dist Event EventId Few FixedMap Iter KernelNote LinkSpec
        Links LostWhy Members Message Noted Observer OrderedMap OrderedSet ParseSpanError Purpose Queue Quiet Shared SharedMap Sim SimTime
        SiteId Slot SortedMap Span Standstill Start Stream Ticket Timer World }
}

exhaustive_enums! {
    [] kernel::ActorState { Running {} Paused {} Crashed {} }
    [] kernel::Detail { Nothing {} Brief {} Full {} }
    [] kernel::Dist { Constant { 0: kernel::Span } Uniform { low: kernel::Span, high: kernel::Span } Exponential { mean: kernel::Span }
        LogNormal { median: kernel::Span, spread_percent: u32 } }
    [] kernel::KernelNote { Lost { event: kernel::EventId, from: kernel::Slot, to: kernel::Slot, why: kernel::LostWhy } Held { event:
        kernel::EventId, to: kernel::Slot } Crashed { 0: kernel::Slot } Restarted { 0: kernel::Slot } Paused { 0: kernel::Slot } Resumed {
        0: kernel::Slot } }
    [] kernel::LostWhy { Dead {} Cut {} Lossy {} }
    [] kernel::ParseSpanError { Empty {} Number {} Unit {} TooLong {} }
    [] kernel::Start { Boot {} Restart {} }
}

exhaustive_structs! {
    [] kernel::ActorId { slot: kernel::Slot, life: u32 }
    [] kernel::CutId { 0: u32 }
    [M] kernel::Event<M> { at: kernel::SimTime, id: kernel::EventId, cause: kernel::EventId, from: kernel::ActorId, to: kernel::ActorId,
        msg: M }
    [] kernel::EventId { 0: u64 }
    [] kernel::LinkSpec { latency: kernel::Span, jitter: kernel::Span, loss_ppm: u32, duplicate_ppm: u32, reorder_ppm: u32 }
    [N] kernel::Noted<N> { at: kernel::SimTime, event: kernel::EventId, actor: kernel::Slot, note: N }
    [] kernel::Quiet {}
    [] kernel::SiteId { 0: u32 }
    [] kernel::Slot { 0: u32 }
    [] kernel::Standstill { at: kernel::SimTime, slot: kernel::Slot, deliveries: u64 }
    [] kernel::Ticket { 0: u32 }
}

implements! {
    kernel::ActorId: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display, Hash;
    kernel::ActorState: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::Chance: Clone, Send, Sync, Debug;
    kernel::CutId: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    kernel::Detail: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    kernel::Digest: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display, Hash;
    kernel::Dist: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::EventId: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    kernel::KernelNote: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::LinkSpec: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::Links: Clone, Default, Send, Sync, Debug;
    kernel::LostWhy: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::ParseSpanError: Clone, Copy, Eq, PartialEq, Send, Sync, Debug, Display;
    kernel::Purpose: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    kernel::Quiet: Clone, Copy, Default, Send, Sync, Debug;
    kernel::SimTime: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display, Hash, std::ops::Add<kernel::Span>,
        std::ops::AddAssign<kernel::Span>;
    kernel::SiteId: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    kernel::Slot: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    kernel::Span: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display, Hash, std::iter::Sum, std::ops::Add,
        std::ops::AddAssign, std::ops::Div<u64>, std::ops::Mul<u64>, std::ops::Sub, std::str::FromStr;
    kernel::Standstill: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::Start: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    kernel::Stream: Clone, Send, Sync, Debug;
    kernel::Ticket: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    kernel::Timer: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
}

items! {
    fn check(a: u64) -> kernel::Chance { kernel::Chance::new(a) }
    const fn check(a: &kernel::Chance) -> u64 { kernel::Chance::seed(a) }
    fn check(a: &mut kernel::Chance, b: kernel::Slot, c: kernel::Purpose) -> &mut kernel::Stream { kernel::Chance::stream(a, b, c) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>) -> usize { <kernel::Chunks<T, N>>::len(a) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>) -> bool { <kernel::Chunks<T, N>>::is_empty(a) }
    fn check<T: Clone, const N: usize>(a: &mut kernel::Chunks<T, N>, b: T) { <kernel::Chunks<T, N>>::push(a, b) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>, b: usize) -> Option<&T> { <kernel::Chunks<T, N>>::get(a, b) }
    fn check<T: Clone, const N: usize>(a: &mut kernel::Chunks<T, N>, b: usize) -> Option<&mut T> { <kernel::Chunks<T, N>>::get_mut(a, b) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>) -> Option<&T> { <kernel::Chunks<T, N>>::first(a) }
    fn check<T: Clone, const N: usize>(a: &mut kernel::Chunks<T, N>) { <kernel::Chunks<T, N>>::drop_first(a) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>) -> impl DoubleEndedIterator<Item = &T> { <kernel::Chunks<T, N>>::iter(a) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>, b: usize) -> impl DoubleEndedIterator<Item = &T> { <kernel::Chunks<T,
        N>>::from(a, b) }
    fn check<T: Clone, const N: usize>(a: &kernel::Chunks<T, N>, b: impl Fn(&T) -> bool) -> usize { <kernel::Chunks<T,
        N>>::partition_point(a, b) }
    fn check<T: Clone, const N: usize>(a: &mut kernel::Chunks<T, N>, b: usize, c: T, d: &T) { <kernel::Chunks<T, N>>::set(a, b, c, d) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &kernel::Cx<'any, M, N>) -> kernel::SimTime { <kernel::Cx<'any, M,
        N>>::now(a) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &kernel::Cx<'any, M, N>) -> kernel::Slot { <kernel::Cx<'any, M,
        N>>::me(a) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &kernel::Cx<'any, M, N>) -> kernel::EventId { <kernel::Cx<'any, M,
        N>>::event(a) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &kernel::Cx<'any, M, N>) -> Option<kernel::EventId> {
        <kernel::Cx<'any, M, N>>::event_in_detail(a) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: kernel::Slot, c: impl Into<M>) {
        <kernel::Cx<'any, M, N>>::send(a, b, c) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: kernel::Slot, c: impl Into<M>) {
        <kernel::Cx<'any, M, N>>::stream(a, b, c) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: kernel::Span, c: impl Into<M>) {
        <kernel::Cx<'any, M, N>>::after(a, b, c) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: kernel::Slot, c: kernel::Span, d:
        impl Into<M>) { <kernel::Cx<'any, M, N>>::hand_over(a, b, c, d) }
    fn check<'this, 'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &'this mut kernel::Cx<'any, M, N>, b: kernel::Purpose) ->
        &'this mut kernel::Stream { <kernel::Cx<'any, M, N>>::chance(a, b) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: impl FnOnce() -> N) {
        <kernel::Cx<'any, M, N>>::note(a, b) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: impl FnOnce() -> N) {
        <kernel::Cx<'any, M, N>>::note_in_detail(a, b) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &kernel::Cx<'any, M, N>) -> bool { <kernel::Cx<'any, M,
        N>>::tells_details(a) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: kernel::Slot, c: bool) {
        <kernel::Cx<'any, M, N>>::switch(a, b, c) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &kernel::Cx<'any, M, N>, b: kernel::Slot) -> bool { <kernel::Cx<'any,
        M, N>>::is_up(a, b) }
    fn check<'any, M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Cx<'any, M, N>, b: (kernel::Slot, kernel::Slot), c:
        kernel::Span) -> bool { <kernel::Cx<'any, M, N>>::is_near(a, b, c) }
    fn check(a: &mut kernel::Digest, b: u64) { kernel::Digest::fold(a, b) }
    fn check(a: &mut kernel::Digest, b: &str) { kernel::Digest::fold_str(a, b) }
    fn check(a: &mut kernel::Digest, b: &impl Hash) { kernel::Digest::fold_content(a, b) }
    const fn check(a: kernel::Digest) -> u64 { kernel::Digest::value(a) }
    fn check(a: &kernel::Dist, b: &mut kernel::Stream) -> kernel::Span { kernel::Dist::draw(a, b) }
    fn check(a: &kernel::Dist) -> kernel::Span { kernel::Dist::median(a) }
    fn check() { let _: kernel::EventId = kernel::EventId::NONE; }
    fn check<'this, K: Eq + Hash, V, Q>(a: &'this kernel::FixedMap<K, V>, b: &Q) -> Option<&'this V> where K: std::borrow::Borrow<Q>, Q: Eq
        + Hash + ?Sized { <kernel::FixedMap<K, V>>::get::<Q>(a, b) }
    fn check<'this, K: Eq + Hash, V, Q>(a: &'this mut kernel::FixedMap<K, V>, b: &Q) -> Option<&'this mut V> where K:
        std::borrow::Borrow<Q>, Q: Eq + Hash + ?Sized { <kernel::FixedMap<K, V>>::get_mut::<Q>(a, b) }
    fn check<K: Eq + Hash, V, Q>(a: &kernel::FixedMap<K, V>, b: &Q) -> bool where K: std::borrow::Borrow<Q>, Q: Eq + Hash + ?Sized {
        <kernel::FixedMap<K, V>>::contains::<Q>(a, b) }
    fn check<K: Eq + Hash, V>(a: &mut kernel::FixedMap<K, V>, b: K, c: V) -> Option<V> { <kernel::FixedMap<K, V>>::insert(a, b, c) }
    fn check<K: Eq + Hash, V, Q>(a: &mut kernel::FixedMap<K, V>, b: &Q) -> Option<V> where K: std::borrow::Borrow<Q>, Q: Eq + Hash + ?Sized
        { <kernel::FixedMap<K, V>>::remove::<Q>(a, b) }
    fn check<K: Eq + Hash, V>(a: &mut kernel::FixedMap<K, V>, b: K, c: impl FnOnce() -> V) -> &mut V { <kernel::FixedMap<K,
        V>>::entry_or_insert_with(a, b, c) }
    fn check<K: Eq + Hash, V>(a: &kernel::FixedMap<K, V>) -> usize { <kernel::FixedMap<K, V>>::len(a) }
    fn check<K: Eq + Hash, V>(a: &kernel::FixedMap<K, V>) -> bool { <kernel::FixedMap<K, V>>::is_empty(a) }
    fn check<K: Eq + Hash, V>(a: &mut kernel::FixedMap<K, V>) { <kernel::FixedMap<K, V>>::clear(a) }
    const fn check(a: kernel::Span, b: kernel::Span) -> kernel::LinkSpec { kernel::LinkSpec::clean(a, b) }
    fn check(a: &mut kernel::Links, b: Option<(kernel::SiteId, kernel::LinkSpec)>) -> kernel::SiteId { kernel::Links::add_site(a, b) }
    fn check(a: &mut kernel::Links, b: kernel::SiteId, c: kernel::SiteId, d: kernel::LinkSpec) { kernel::Links::join(a, b, c, d) }
    fn check(a: &kernel::Links, b: kernel::SiteId) -> Option<kernel::SiteId> { kernel::Links::parent(a, b) }
    fn check(a: &mut kernel::Links, b: kernel::Slot, c: kernel::SiteId) { kernel::Links::place(a, b, c) }
    fn check(a: &kernel::Links, b: kernel::Slot) -> kernel::SiteId { kernel::Links::site_of(a, b) }
    fn check(a: &mut kernel::Links, b: &[kernel::SiteId], c: &[kernel::SiteId], d: bool) -> kernel::CutId { kernel::Links::cut(a, b, c, d) }
    fn check(a: &mut kernel::Links, b: &[kernel::SiteId], c: &[kernel::SiteId], d: kernel::LinkSpec) -> kernel::CutId {
        kernel::Links::slow(a, b, c, d) }
    fn check(a: &mut kernel::Links, b: kernel::CutId) -> bool { kernel::Links::heal(a, b) }
    fn check(a: &mut kernel::Links) { kernel::Links::heal_all(a) }
    fn check(a: &mut kernel::Links, b: kernel::Slot, c: kernel::Slot) -> bool { kernel::Links::is_cut(a, b, c) }
    fn check(a: &kernel::Links, b: kernel::Slot, c: kernel::Slot) -> bool { kernel::Links::severs(a, b, c) }
    fn check<'a, T>(a: &mut kernel::Members<'a, T>, b: std::iter::Map<kernel::Iter<'a, T, ()>, fn((&'a T, &'a ())) -> &'a T>) { *a = b }
    fn check<This: kernel::Message>(a: &This, b: &mut kernel::Digest) { <This as kernel::Message>::digest(a, b) }
    impl<This: kernel::Message> kernel::Message for MinimalTraitImpl<This> where Self: Clone + Debug { fn digest(&self, _: &mut
        kernel::Digest) { unreachable!() } }
    fn check<This: kernel::Observer<W>, W: kernel::World>(a: &mut This, b: &kernel::Event<W::Msg>) { <This as
        kernel::Observer<W>>::before(a, b) }
    fn check<This: kernel::Observer<W>, W: kernel::World>(a: &mut This, b: &W, c: &mut Vec<kernel::Noted<W::Note>>) { <This as
        kernel::Observer<W>>::after(a, b, c) }
    impl<W: kernel::World, This: kernel::Observer<W>> kernel::Observer<W> for MinimalTraitImpl<This> { fn before(&mut self, _:
        &kernel::Event<W::Msg>) { unreachable!() } fn after(&mut self, _: &W, _: &mut Vec<kernel::Noted<W::Note>>) { unreachable!() }
        }
    const fn check<K, V>() -> kernel::OrderedMap<K, V> { <kernel::OrderedMap<K, V>>::new() }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> usize { <kernel::OrderedMap<K, V>>::len(a) }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> bool { <kernel::OrderedMap<K, V>>::is_empty(a) }
    fn check<K, V>(a: &mut kernel::OrderedMap<K, V>) { <kernel::OrderedMap<K, V>>::clear(a) }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> kernel::Iter<'_, K, V> { <kernel::OrderedMap<K, V>>::iter(a) }
    fn check<K, V>(a: &mut kernel::OrderedMap<K, V>) -> impl DoubleEndedIterator<Item = (&K, &mut V)> { <kernel::OrderedMap<K,
        V>>::iter_mut(a) }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone { <kernel::OrderedMap<K,
        V>>::keys(a) }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone { <kernel::OrderedMap<K,
        V>>::values(a) }
    fn check<K, V>(a: &mut kernel::OrderedMap<K, V>) -> impl DoubleEndedIterator<Item = &mut V> { <kernel::OrderedMap<K, V>>::values_mut(a)
        }
    fn check<K, V>(a: kernel::OrderedMap<K, V>) -> impl DoubleEndedIterator<Item = K> { <kernel::OrderedMap<K, V>>::into_keys(a) }
    fn check<K, V>(a: kernel::OrderedMap<K, V>) -> impl DoubleEndedIterator<Item = V> { <kernel::OrderedMap<K, V>>::into_values(a) }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> Option<(&K, &V)> { <kernel::OrderedMap<K, V>>::first_key_value(a) }
    fn check<K, V>(a: &kernel::OrderedMap<K, V>) -> Option<(&K, &V)> { <kernel::OrderedMap<K, V>>::last_key_value(a) }
    fn check<K, V>(a: &mut kernel::OrderedMap<K, V>) -> Option<(K, V)> { <kernel::OrderedMap<K, V>>::pop_first(a) }
    fn check<K, V>(a: &mut kernel::OrderedMap<K, V>, b: impl FnMut(&K, &mut V) -> bool) { <kernel::OrderedMap<K, V>>::retain(a, b) }
    fn check<'this, K: Ord, V, Q: Ord + ?Sized>(a: &'this kernel::OrderedMap<K, V>, b: &Q) -> Option<&'this V> where K:
        std::borrow::Borrow<Q> { <kernel::OrderedMap<K, V>>::get::<Q>(a, b) }
    fn check<'this, K: Ord, V, Q: Ord + ?Sized>(a: &'this mut kernel::OrderedMap<K, V>, b: &Q) -> Option<&'this mut V> where K:
        std::borrow::Borrow<Q> { <kernel::OrderedMap<K, V>>::get_mut::<Q>(a, b) }
    fn check<K: Ord, V, Q: Ord + ?Sized>(a: &kernel::OrderedMap<K, V>, b: &Q) -> bool where K: std::borrow::Borrow<Q> {
        <kernel::OrderedMap<K, V>>::contains_key::<Q>(a, b) }
    fn check<K: Ord, V>(a: &mut kernel::OrderedMap<K, V>, b: K, c: V) -> Option<V> { <kernel::OrderedMap<K, V>>::insert(a, b, c) }
    fn check<K: Ord, V, Q: Ord + ?Sized>(a: &mut kernel::OrderedMap<K, V>, b: &Q) -> Option<V> where K: std::borrow::Borrow<Q> {
        <kernel::OrderedMap<K, V>>::remove::<Q>(a, b) }
    fn check<K: Ord, V>(a: &mut kernel::OrderedMap<K, V>, b: K) { <kernel::OrderedMap<K, V>>::entry(a, b); }
    fn check<K: Ord, V, Q: Ord + ?Sized, R: std::ops::RangeBounds<Q>>(a: &kernel::OrderedMap<K, V>, b: R) -> kernel::Iter<'_, K, V> where K:
        std::borrow::Borrow<Q> { <kernel::OrderedMap<K, V>>::range::<Q, R>(a, b) }
    fn check<K: Ord, V, Q: Ord + ?Sized>(a: &mut kernel::OrderedMap<K, V>, b: impl std::ops::RangeBounds<Q>) -> impl
        DoubleEndedIterator<Item = (&K, &mut V)> where K: std::borrow::Borrow<Q> { <kernel::OrderedMap<K, V>>::range_mut::<Q>(a, b) }
    fn check<K: Ord, V, Q: Ord + ?Sized>(a: &mut kernel::OrderedMap<K, V>, b: &Q) -> kernel::OrderedMap<K, V> where K:
        std::borrow::Borrow<Q> { <kernel::OrderedMap<K, V>>::split_off::<Q>(a, b) }
    const fn check<T>() -> kernel::OrderedSet<T> { <kernel::OrderedSet<T>>::new() }
    fn check<T>(a: &kernel::OrderedSet<T>) -> usize { <kernel::OrderedSet<T>>::len(a) }
    fn check<T>(a: &kernel::OrderedSet<T>) -> bool { <kernel::OrderedSet<T>>::is_empty(a) }
    fn check<T>(a: &mut kernel::OrderedSet<T>) { <kernel::OrderedSet<T>>::clear(a) }
    fn check<T>(a: &kernel::OrderedSet<T>) -> kernel::Members<'_, T> { <kernel::OrderedSet<T>>::iter(a) }
    fn check<T>(a: &kernel::OrderedSet<T>) -> Option<&T> { <kernel::OrderedSet<T>>::first(a) }
    fn check<T>(a: &kernel::OrderedSet<T>) -> Option<&T> { <kernel::OrderedSet<T>>::last(a) }
    fn check<T>(a: &mut kernel::OrderedSet<T>) -> Option<T> { <kernel::OrderedSet<T>>::pop_first(a) }
    fn check<T>(a: &mut kernel::OrderedSet<T>, b: impl FnMut(&T) -> bool) { <kernel::OrderedSet<T>>::retain(a, b) }
    fn check<T: Ord, Q: Ord + ?Sized>(a: &kernel::OrderedSet<T>, b: &Q) -> bool where T: std::borrow::Borrow<Q> {
        <kernel::OrderedSet<T>>::contains::<Q>(a, b) }
    fn check<T: Ord>(a: &mut kernel::OrderedSet<T>, b: T) -> bool { <kernel::OrderedSet<T>>::insert(a, b) }
    fn check<T: Ord, Q: Ord + ?Sized>(a: &mut kernel::OrderedSet<T>, b: &Q) -> bool where T: std::borrow::Borrow<Q> {
        <kernel::OrderedSet<T>>::remove::<Q>(a, b) }
    fn check<T: Ord, Q: Ord + ?Sized, R: std::ops::RangeBounds<Q>>(a: &kernel::OrderedSet<T>, b: R) -> kernel::Members<'_, T> where T:
        std::borrow::Borrow<Q> { <kernel::OrderedSet<T>>::range::<Q, R>(a, b) }
    fn check<'a, T: Ord>(a: &'a kernel::OrderedSet<T>, b: &'a kernel::OrderedSet<T>) -> impl Iterator<Item = &'a T> {
        <kernel::OrderedSet<T>>::difference(a, b) }
    fn check<T: Ord>(a: &kernel::OrderedSet<T>, b: &kernel::OrderedSet<T>) -> bool { <kernel::OrderedSet<T>>::is_subset(a, b) }
    fn check() { let _: kernel::Purpose = kernel::Purpose::LINK; }
    const fn check(a: &str) -> kernel::Purpose { kernel::Purpose::named(a) }
    fn check<T>() -> kernel::Queue<T> { <kernel::Queue<T>>::new() }
    const fn check<T>(a: &kernel::Queue<T>) -> usize { <kernel::Queue<T>>::len(a) }
    const fn check<T>(a: &kernel::Queue<T>) -> bool { <kernel::Queue<T>>::is_empty(a) }
    fn check<T>(a: &mut kernel::Queue<T>, b: kernel::SimTime, c: T) { <kernel::Queue<T>>::push(a, b, c) }
    fn check<T>(a: &mut kernel::Queue<T>) -> Option<(kernel::SimTime, T)> { <kernel::Queue<T>>::pop(a) }
    fn check<T>(a: &kernel::Queue<T>) -> Option<kernel::SimTime> { <kernel::Queue<T>>::next_at(a) }
    fn check<T>(a: T) -> kernel::Shared<T> { <kernel::Shared<T>>::new(a) }
    fn check<T>(a: &kernel::Shared<T>, b: &kernel::Shared<T>) -> bool { <kernel::Shared<T>>::is(a, b) }
    fn check<T: Clone>(a: kernel::Shared<T>) -> T { <kernel::Shared<T>>::into_inner(a) }
    fn check<'this, K: Eq + Hash + Clone, V: Clone, Q: kernel::Equivalent<K> + Hash + ?Sized>(a: &'this kernel::SharedMap<K, V>, b: &Q) ->
        Option<&'this V> { <kernel::SharedMap<K, V>>::get::<Q>(a, b) }
    fn check<'this, K: Eq + Hash + Clone, V: Clone, Q: kernel::Equivalent<K> + Hash + ?Sized>(a: &'this mut kernel::SharedMap<K, V>, b: &Q)
        -> Option<&'this mut V> { <kernel::SharedMap<K, V>>::get_mut::<Q>(a, b) }
    fn check<K: Eq + Hash + Clone, V: Clone>(a: &mut kernel::SharedMap<K, V>, b: K, c: V) -> Option<V> { <kernel::SharedMap<K,
        V>>::insert(a, b, c) }
    fn check<'this, K: Eq + Hash + Clone, V: Clone>(a: &'this mut kernel::SharedMap<K, V>, b: &K) -> &'this mut V where V: Default {
        <kernel::SharedMap<K, V>>::get_or_default(a, b) }
    fn check<K: Eq + Hash + Clone, V: Clone, Q: kernel::Equivalent<K> + Hash + ?Sized>(a: &mut kernel::SharedMap<K, V>, b: &Q) -> Option<V>
        { <kernel::SharedMap<K, V>>::remove::<Q>(a, b) }
    fn check<K: Eq + Hash + Clone, V: Clone>(a: &kernel::SharedMap<K, V>) -> usize { <kernel::SharedMap<K, V>>::len(a) }
    fn check<K: Eq + Hash + Clone, V: Clone>(a: &kernel::SharedMap<K, V>) -> bool { <kernel::SharedMap<K, V>>::is_empty(a) }
    fn check<K: Eq + Hash + Clone, V: Clone>(a: &mut kernel::SharedMap<K, V>) { <kernel::SharedMap<K, V>>::clear(a) }
    fn check<W: kernel::World>(a: W, b: usize, c: kernel::Links, d: u64) -> kernel::Sim<W> { <kernel::Sim<W>>::new(a, b, c, d) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> kernel::SimTime { <kernel::Sim<W>>::now(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> &W { <kernel::Sim<W>>::world(a) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>) -> &mut W { <kernel::Sim<W>>::world_mut(a) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>) -> &mut kernel::Links { <kernel::Sim<W>>::links_mut(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> &kernel::Links { <kernel::Sim<W>>::links(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> kernel::Digest { <kernel::Sim<W>>::digest(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> u64 { <kernel::Sim<W>>::delivered(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> usize { <kernel::Sim<W>>::pending(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> u64 { <kernel::Sim<W>>::seed(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> Option<kernel::SimTime> { <kernel::Sim<W>>::next_at(a) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> kernel::EventId { <kernel::Sim<W>>::last_event(a) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Detail) { <kernel::Sim<W>>::observe(a, b) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>, b: kernel::Slot) -> kernel::ActorState { <kernel::Sim<W>>::state(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot) { <kernel::Sim<W>>::leave_out(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>) { <kernel::Sim<W>>::boot(a) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: &mut impl kernel::Observer<W>) -> bool { <kernel::Sim<W>>::step(a, b) }
    fn check<W: kernel::World>(a: &kernel::Sim<W>) -> Option<kernel::Standstill> { <kernel::Sim<W>>::standstill(a) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::SimTime, c: &mut impl kernel::Observer<W>) {
        <kernel::Sim<W>>::run_until(a, b, c) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::SimTime) { <kernel::Sim<W>>::advance_to(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot, c: impl Into<W::Msg>) -> kernel::EventId {
        <kernel::Sim<W>>::inject(a, b, c) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::EventId, c: kernel::Slot, d: impl Into<W::Msg>) -> kernel::EventId {
        <kernel::Sim<W>>::inject_because(a, b, c, d) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot) { <kernel::Sim<W>>::crash(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot) { <kernel::Sim<W>>::restart(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot) { <kernel::Sim<W>>::pause(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot) { <kernel::Sim<W>>::resume(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Slot, c: u64) -> kernel::EventId { <kernel::Sim<W>>::intervene(a, b, c) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::EventId, c: W::Note) { <kernel::Sim<W>>::note(a, b, c) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: &mut impl kernel::Observer<W>) { <kernel::Sim<W>>::flush(a, b) }
    fn check<W: kernel::World>(a: &mut kernel::Sim<W>, b: kernel::Span) { <kernel::Sim<W>>::run_for(a, b) }
    fn check() { let _: kernel::SimTime = kernel::SimTime::ZERO; }
    fn check() { let _: kernel::SimTime = kernel::SimTime::MAX; }
    const fn check(a: u64) -> kernel::SimTime { kernel::SimTime::from_nanos(a) }
    const fn check(a: u64) -> kernel::SimTime { kernel::SimTime::from_secs(a) }
    const fn check(a: kernel::SimTime) -> u64 { kernel::SimTime::as_nanos(a) }
    const fn check(a: kernel::SimTime) -> u64 { kernel::SimTime::as_secs(a) }
    fn check(a: kernel::SimTime) -> f64 { kernel::SimTime::as_secs_f64(a) }
    const fn check(a: kernel::SimTime, b: kernel::SimTime) -> kernel::Span { kernel::SimTime::since(a, b) }
    const fn check(a: kernel::SimTime, b: kernel::Span) -> kernel::SimTime { kernel::SimTime::saturating_sub(a, b) }
    fn check() { let _: kernel::Slot = kernel::Slot::OUTSIDE; }
    const fn check(a: kernel::Slot) -> usize { kernel::Slot::index(a) }
    fn check<K: Ord + Clone, V: Clone>(a: &kernel::SortedMap<K, V>) -> usize { <kernel::SortedMap<K, V>>::len(a) }
    fn check<K: Ord + Clone, V: Clone>(a: &kernel::SortedMap<K, V>) -> bool { <kernel::SortedMap<K, V>>::is_empty(a) }
    fn check<'this, K: Ord + Clone, V: Clone, Q>(a: &'this kernel::SortedMap<K, V>, b: &Q) -> Option<&'this V> where K:
        std::borrow::Borrow<Q>, Q: Ord + ?Sized { <kernel::SortedMap<K, V>>::get::<Q>(a, b) }
    fn check<K: Ord + Clone, V: Clone>(a: &mut kernel::SortedMap<K, V>, b: K, c: V) { <kernel::SortedMap<K, V>>::add(a, b, c) }
    fn check<'this, K: Ord + Clone, V: Clone, Q>(a: &'this mut kernel::SortedMap<K, V>, b: &Q) -> Option<&'this mut V> where K:
        std::borrow::Borrow<Q>, Q: Ord + ?Sized { <kernel::SortedMap<K, V>>::get_mut::<Q>(a, b) }
    fn check<K: Ord + Clone, V: Clone>(a: &mut kernel::SortedMap<K, V>) -> Option<(K, V)> { <kernel::SortedMap<K, V>>::pop_first(a) }
    fn check<K: Ord + Clone, V: Clone>(a: &mut kernel::SortedMap<K, V>, b: K, c: V) -> Option<V> { <kernel::SortedMap<K, V>>::insert(a, b,
        c) }
    fn check<K: Ord + Clone, V: Clone, Q>(a: &mut kernel::SortedMap<K, V>, b: &Q) -> Option<V> where K: std::borrow::Borrow<Q>, Q: Ord +
        ?Sized { <kernel::SortedMap<K, V>>::remove::<Q>(a, b) }
    fn check<K: Ord + Clone, V: Clone>(a: &kernel::SortedMap<K, V>) -> impl Iterator<Item = (&K, &V)> { <kernel::SortedMap<K, V>>::iter(a) }
    fn check<K: Ord + Clone, V: Clone>(a: &kernel::SortedMap<K, V>) -> impl Iterator<Item = &K> { <kernel::SortedMap<K, V>>::keys(a) }
    fn check<K: Ord + Clone, V: Clone>(a: kernel::SortedMap<K, V>) -> impl Iterator<Item = K> { <kernel::SortedMap<K, V>>::into_keys(a) }
    fn check<'this, K: Ord + Clone, V: Clone, Q>(a: &'this kernel::SortedMap<K, V>, b: &Q) -> impl Iterator<Item = (&'this K, &'this V)> +
        use<'this, K, V, Q> where K: std::borrow::Borrow<Q>, Q: Ord + ?Sized { <kernel::SortedMap<K, V>>::from::<Q>(a, b) }
    fn check() { let _: kernel::Span = kernel::Span::ZERO; }
    fn check() { let _: kernel::Span = kernel::Span::MAX; }
    const fn check(a: u64) -> kernel::Span { kernel::Span::nanos(a) }
    const fn check(a: u64) -> kernel::Span { kernel::Span::micros(a) }
    const fn check(a: u64) -> kernel::Span { kernel::Span::millis(a) }
    const fn check(a: u64) -> kernel::Span { kernel::Span::secs(a) }
    const fn check(a: u64) -> kernel::Span { kernel::Span::mins(a) }
    const fn check(a: u64) -> kernel::Span { kernel::Span::hours(a) }
    const fn check(a: kernel::Span) -> u64 { kernel::Span::as_nanos(a) }
    const fn check(a: kernel::Span) -> u64 { kernel::Span::as_millis(a) }
    const fn check(a: kernel::Span) -> u64 { kernel::Span::as_secs(a) }
    fn check(a: kernel::Span) -> f64 { kernel::Span::as_secs_f64(a) }
    const fn check(a: kernel::Span) -> bool { kernel::Span::is_zero(a) }
    const fn check(a: kernel::Span, b: kernel::Span) -> kernel::Span { kernel::Span::saturating_sub(a, b) }
    const fn check(a: kernel::Span, b: u64) -> kernel::Span { kernel::Span::saturating_mul(a, b) }
    fn check(a: kernel::Span, b: u64, c: u64) -> kernel::Span { kernel::Span::scaled(a, b, c) }
    fn check(a: u64, b: kernel::Slot, c: kernel::Purpose) -> kernel::Stream { kernel::Stream::new(a, b, c) }
    fn check(a: &mut kernel::Stream) -> u64 { kernel::Stream::bits(a) }
    fn check(a: &mut kernel::Stream, b: u64) -> u64 { kernel::Stream::below(a, b) }
    fn check(a: &mut kernel::Stream, b: usize) -> usize { kernel::Stream::index(a, b) }
    fn check(a: &mut kernel::Stream, b: u64, c: u64) -> u64 { kernel::Stream::between(a, b, c) }
    fn check(a: &mut kernel::Stream, b: u32) -> bool { kernel::Stream::happens(a, b) }
    fn check<M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Timer, b: &mut kernel::Cx<'_, M, N>, c: kernel::Span, d: impl
        FnOnce(kernel::Ticket) -> M) { kernel::Timer::arm::<M, N>(a, b, c, d) }
    fn check(a: &mut kernel::Timer) { kernel::Timer::stop(a) }
    const fn check(a: &kernel::Timer) -> bool { kernel::Timer::armed(a) }
    fn check(a: &mut kernel::Timer, b: kernel::Ticket) -> bool { kernel::Timer::rings(a, b) }
    fn check<This: kernel::World>(a: &mut This, b: &mut kernel::Cx<'_, This::Msg, This::Note>, c: kernel::Event<This::Msg>) { <This as
        kernel::World>::deliver(a, b, c) }
    fn check<This: kernel::World>(a: &mut This, b: &mut kernel::Cx<'_, This::Msg, This::Note>, c: kernel::Slot, d: kernel::Start) { <This as
        kernel::World>::start(a, b, c, d) }
    fn check<This: kernel::World>(a: &mut This, b: kernel::Slot) { <This as kernel::World>::crash(a, b) }
    fn check<This: kernel::World>(a: &mut This, b: &mut kernel::Cx<'_, This::Msg, This::Note>, c: &kernel::Event<This::Msg>) { <This as
        kernel::World>::refused(a, b, c) }
    impl<This: kernel::World> kernel::World for MinimalTraitImpl<This> where Self: Clone { type Msg = This::Msg; type Note = This::Note; fn
        deliver(&mut self, _: &mut kernel::Cx<'_, Self::Msg, Self::Note>, _: kernel::Event<Self::Msg>) { unreachable!() } fn
        start(&mut self, _: &mut kernel::Cx<'_, Self::Msg, Self::Note>, _: kernel::Slot, _: kernel::Start) { unreachable!() } fn
        crash(&mut self, _: kernel::Slot) { unreachable!() } fn refused(&mut self, _: &mut kernel::Cx<'_, Self::Msg,
        Self::Note>, _: &kernel::Event<Self::Msg>) { unreachable!() } }
}
