//! The reflector: lists, then watches, to keep an informer's store in sync with the API server.

use crate::api::Kind;
use crate::kernel::{Purpose, SimTime, Span};
use crate::wire::Cx;
use crate::wire::api::{CallId, ListWatchScope, WatchChange, WatchEvent, WatchId, WatchRateLimit};

use super::backoff::ExponentialBackoff;
use super::config::ClientConfig;
use super::deadline_timer::DeadlineTimer;
use super::informer::{InformerId, InformerUpdate};

/// A watch that closes sooner than this with no events counts as a failure (upstream's "very short watch").
///
/// Source: kubernetes/client-go:tools/cache/reflector.go.
const VERY_SHORT_WATCH: Span = Span::secs(1);

/// The maximum number of times to retry a list whose resource version is older than the highest version seen.
const MAX_STALE_LISTS: u8 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReflectorPhase {
    /// The reflector was stopped by a process crash. It is kept only so that its outdated timer tokens can be
    /// recognized.
    Retired,
    Disconnected,
    Listing,
    Watching {
        watch: WatchId,
        /// The sequence number of the next expected event.
        sequence: u32,
        since: SimTime,
    },
    /// Waiting to retry after a failure.
    BackingOff,
}

/// The action to take for a watch event.
#[derive(Debug)]
pub(super) enum WatchAction {
    Ignore,
    /// Apply this change to the store.
    Change(WatchChange),
    /// Events were missed, so the connection is broken.
    Gap,
    RestartNow,
    /// Restart after a backoff.
    RestartLater,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ReflectorRequest {
    List,
    /// A watch request that starts from this resource version.
    Watch(u64),
}

/// The list-and-watch state of one informer.
#[derive(Clone, Debug)]
pub(super) struct Reflector {
    pub(super) id: InformerId,
    pub(super) kind: Kind,
    pub(super) scope: ListWatchScope,
    /// Whether lists bypass the client's rate limit.
    pub(super) unlimited: bool,
    /// The rate limit for batched watch events.
    pub(super) pace: Option<WatchRateLimit>,
    pub(super) retry_alarm: DeadlineTimer,
    pub(super) resync: Option<Span>,
    pub(super) resync_alarm: DeadlineTimer,
    phase: ReflectorPhase,
    /// The store's resource version, or `None` if a list is needed.
    version: Option<u64>,
    /// The highest resource version seen so far. A list response with a lower version is stale.
    highest_version: u64,
    stale_lists: u8,
    backoff: ExponentialBackoff,
}

impl Reflector {
    pub(super) fn new(
        id: InformerId,
        (kind, scope): (Kind, ListWatchScope),
        config: &ClientConfig,
    ) -> Self {
        Reflector {
            id,
            kind,
            scope,
            unlimited: false,
            pace: None,
            retry_alarm: DeadlineTimer::default(),
            resync: None,
            resync_alarm: DeadlineTimer::default(),
            phase: ReflectorPhase::Disconnected,
            version: None,
            highest_version: 0,
            stale_lists: 0,
            backoff: ExponentialBackoff::new(config.relist),
        }
    }

    pub(super) const fn is_watching(&self) -> bool {
        matches!(self.phase, ReflectorPhase::Watching { .. })
    }

    /// Stops the reflector after a process crash.
    pub(super) fn stop_after_crash(&mut self) {
        self.phase = ReflectorPhase::Retired;
        self.retry_alarm.stop();
        self.resync_alarm.stop();
    }

    pub(super) fn is_retired(&self) -> bool {
        self.phase == ReflectorPhase::Retired
    }

    /// Takes over the timers of a reflector that was stopped by a crash, so that outdated timer tokens are
    /// not mistaken for new ones.
    pub(super) fn inherit_timers(&mut self, retired: &Reflector) {
        assert!(retired.is_retired(), "an informer registers once per start");
        self.retry_alarm = retired.retry_alarm;
        self.resync_alarm = retired.resync_alarm;
    }

    /// Returns a list request if the store has no resource version yet, and a watch request otherwise.
    pub(super) const fn next_request(&self) -> ReflectorRequest {
        match self.version {
            Some(version) => ReflectorRequest::Watch(version),
            None => ReflectorRequest::List,
        }
    }

    pub(super) fn mark_listing(&mut self) {
        self.phase = ReflectorPhase::Listing;
    }

    pub(super) fn mark_watching(&mut self, watch: WatchId, now: SimTime) {
        self.phase = ReflectorPhase::Watching { watch, sequence: 0, since: now };
    }

    pub(super) fn on_disconnected(&mut self) {
        if !self.is_retired() {
            self.retry_alarm.stop();
            self.phase = ReflectorPhase::Disconnected;
        }
    }

    /// Enters backoff and returns the delay.
    pub(super) fn start_backoff(&mut self, cx: &mut Cx<'_>) -> Span {
        self.phase = ReflectorPhase::BackingOff;
        let now = cx.now();
        self.backoff.next(now, cx.chance(Purpose::named("client.relist")))
    }

    /// Records a list result. Returns `None` if the list is stale and must be retried.
    pub(super) fn accept_list(
        &mut self,
        feed: InformerUpdate,
        version: u64,
    ) -> Option<InformerUpdate> {
        let stale = version < self.highest_version && self.stale_lists < MAX_STALE_LISTS;
        if stale {
            self.stale_lists += 1;
            return None;
        }
        self.stale_lists = 0;
        self.version = Some(version);
        self.highest_version = version;
        Some(feed)
    }

    /// Checks a watch event's ID and sequence number, and decides what to do with it.
    pub(super) fn handle_event(&mut self, event: WatchEvent, now: SimTime) -> WatchAction {
        let ReflectorPhase::Watching { watch, sequence, since } = &mut self.phase else {
            return WatchAction::Ignore;
        };
        if *watch != event.watch {
            return WatchAction::Ignore;
        }
        if *sequence != event.place {
            return WatchAction::Gap;
        }
        *sequence += 1;
        let very_short = *sequence == 1 && now.since(*since) < VERY_SHORT_WATCH;
        match event.change {
            WatchChange::Bookmark(version) => {
                self.advance_version(version);
                WatchAction::Ignore
            }
            WatchChange::Expired => {
                self.version = None;
                WatchAction::RestartLater
            }
            WatchChange::Closed if very_short => WatchAction::RestartLater,
            WatchChange::Closed => WatchAction::RestartNow,
            change @ (WatchChange::Added(_)
            | WatchChange::Modified(_)
            | WatchChange::Deleted(_)
            | WatchChange::Several(_)) => {
                self.advance_version(change.version());
                WatchAction::Change(change)
            }
        }
    }

    fn advance_version(&mut self, version: u64) {
        let reached = self.version.unwrap_or(0).max(version);
        self.version = Some(reached);
        self.highest_version = reached;
    }

    pub(super) fn has_watch(&self, id: WatchId) -> bool {
        matches!(self.phase, ReflectorPhase::Watching { watch, .. } if watch == id)
    }
}

/// Call and watch IDs keep increasing across restarts, so a response to a request sent before a restart is
/// never mistaken for a current response.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RequestIds {
    call: CallId,
    watch: WatchId,
}

impl RequestIds {
    pub(super) fn allocate_call_id(&mut self) -> CallId {
        self.call += 1;
        self.call
    }

    pub(super) fn allocate_watch_id(&mut self) -> WatchId {
        self.watch = self.watch.wrapping_add(1);
        self.watch
    }
}
