//! `etcdctl watch`: prints events, and resumes after the last one when its connection breaks.
//!
//! Source: etcd-io/etcd:etcdctl/ctlv3/command/watch_command.go; client/v3/watch.go.

use std::sync::Arc;

use super::{EtcdctlLog, EtcdctlOutput, output, record_command_output};
use crate::kernel::{OrderedMap, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::etcd::{
    EtcdError, EtcdIn, PROGRESS_WATCH_ID, WatchCreateRequest, WatchId, WatchRequest, WatchResponse,
};
use crate::wire::kubectl_messages::KubectlIn;
use crate::wire::recorded_command::RecordedCommand;

/// The ping interval and timeout.
/// Source: etcd-io/etcd:etcdctl/ctlv3/ctl.go, `defaultKeepAliveTime`, `defaultKeepAliveTimeOut`.
const KEEPALIVE_TIME: Span = Span::secs(2);
const KEEPALIVE_TIMEOUT: Span = Span::secs(6);

/// The running watch commands. Watches on the same member share a stream.
#[derive(Clone, Debug, Default)]
pub(super) struct WatchCommands {
    running: OrderedMap<u64, WatchCommand>,
    /// The expected sequence number of the next response on each stream.
    next_sequence: OrderedMap<Slot, u32>,
    last_watch_id: WatchId,
}

#[derive(Clone, Debug)]
struct WatchCommand {
    recorded: Arc<RecordedCommand>,
    /// The etcd members to connect to, starting with the one in use.
    endpoints: Vec<Slot>,
    /// The start revision is the first revision not yet printed.
    request: WatchCreateRequest,
    /// When the last response arrived, or `None` if a message on the stream was lost.
    last_response_at: Option<SimTime>,
    /// Whether the member has confirmed the watch.
    is_created: bool,
    interrupted_at: Option<SimTime>,
}

impl WatchCommands {
    pub(super) fn start_watch(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        recorded: Arc<RecordedCommand>,
        endpoints: Vec<Slot>,
        request: WatchCreateRequest,
        duration: Option<Span>,
    ) {
        let interrupted_at = duration.map(|span| cx.now() + span);
        let watch = WatchCommand {
            recorded,
            endpoints,
            request,
            last_response_at: None,
            is_created: false,
            interrupted_at,
        };
        self.running.insert(id, watch);
        self.on_timer(cx, id);
    }

    /// Ends the newest watch with this command line.
    pub(super) fn interrupt(&mut self, cx: &mut Cx<'_>, text: &str) {
        if let Some((&id, watch)) =
            self.running.iter().rfind(|(_, watch)| watch.recorded.sent == text)
        {
            watch.send(cx, WatchRequest::Cancel(watch.request.watch_id));
            self.running.remove(&id);
        }
    }

    /// Ends the command, reconnects, or sends a ping.
    pub(super) fn on_timer(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(watch) = self.running.get_mut(&id) else { return };
        let now = cx.now();
        let remaining = watch.interrupted_at.map_or(KEEPALIVE_TIME, |at| at.since(now));
        if remaining.is_zero() {
            watch.send(cx, WatchRequest::Cancel(watch.request.watch_id));
            self.running.remove(&id);
            return;
        }
        cx.after(remaining.min(KEEPALIVE_TIME), KubectlIn::GiveUp(id));
        if watch
            .last_response_at
            .is_some_and(|at| now.since(at) < KEEPALIVE_TIME + KEEPALIVE_TIMEOUT)
        {
            return watch.send(cx, WatchRequest::Progress);
        }
        if watch.request.watch_id != 0 && !watch.endpoints.is_empty() {
            watch.send(cx, WatchRequest::Cancel(watch.request.watch_id));
            watch.endpoints.rotate_left(1);
        }
        self.last_watch_id += 1;
        (watch.request.watch_id, watch.last_response_at, watch.is_created) =
            (self.last_watch_id, Some(now), false);
        watch.send(cx, WatchRequest::Create(watch.request.clone()));
    }

    /// Marks the watches on this member as possibly having missed events.
    pub(super) fn on_stream_broken(&mut self, member: Slot) {
        self.next_sequence.remove(&member);
        let affected =
            self.running.values_mut().filter(|watch| watch.endpoints.first() == Some(&member));
        affected.for_each(|watch| watch.last_response_at = None);
    }

    pub(super) fn on_response(
        &mut self,
        cx: &mut Cx<'_>,
        from: Slot,
        response: &WatchResponse,
        log: &mut EtcdctlLog,
    ) {
        if self.next_sequence.get(&from).copied().unwrap_or(0) != response.place {
            self.on_stream_broken(from);
        }
        self.next_sequence.insert(from, response.place.wrapping_add(1));
        self.running.retain(|id, watch| {
            let has_id = response.watch_id == watch.request.watch_id;
            // A watch cannot have missed anything before its first response.
            let is_intact = watch.last_response_at.is_some() || has_id && response.created;
            if watch.endpoints.first() != Some(&from) || !is_intact {
                return true;
            }
            watch.is_created |= has_id;
            if has_id || watch.is_created && response.watch_id == PROGRESS_WATCH_ID {
                watch.last_response_at = Some(cx.now());
            }
            // A rejected watch has no ID.
            let is_refusal = response.created && response.canceled;
            let is_addressed = has_id || is_refusal && watch.is_invalid();
            !is_addressed
                || watch.on_response(cx, response, |output| log.push((*id, output.into())))
        });
    }
}

impl WatchCommand {
    fn send(&self, cx: &mut Cx<'_>, request: WatchRequest) {
        if let Some(member) = self.endpoints.first() {
            cx.stream(*member, EtcdIn::Watch(Box::new(request)));
        }
    }

    fn is_invalid(&self) -> bool {
        self.request.start_revision < 0 || self.request.range.is_void()
    }

    /// Prints a response. Returns whether the command keeps running.
    fn on_response(
        &mut self,
        cx: &mut Cx<'_>,
        response: &WatchResponse,
        log: impl FnOnce(EtcdctlOutput),
    ) -> bool {
        if response.canceled {
            let reason = response.cancel_reason.unwrap_or(EtcdError::Compacted);
            let error = arcstr::format!(
                "watch was canceled ({reason}); Error: watch is canceled by the server"
            );
            log(EtcdctlOutput::Exited(Err(error.clone()), None));
            record_command_output(cx, &self.recorded, Some(Err(error)));
            return false;
        }
        if let Some(last) = response.events.last() {
            self.request.start_revision = last.kv.mod_revision + 1;
            log(EtcdctlOutput::Events(response.events.to_vec()));
            record_command_output(
                cx,
                &self.recorded,
                Some(Ok(output::format_events(&response.events).into())),
            );
        } else if response.is_progress() {
            let text = arcstr::format!("progress notify: {}", response.revision);
            log(EtcdctlOutput::Line(text.clone()));
            record_command_output(cx, &self.recorded, Some(Ok(text)));
        } else if self.request.start_revision == 0 {
            self.request.start_revision = response.revision + 1;
        }
        true
    }
}
